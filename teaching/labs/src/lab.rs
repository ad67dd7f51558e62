//! A lab's definition, `lab.txt`. tutorials/README.md describes the format.

use crate::catalog::missing;
use kraftscope_core::rule::{Point, Rule, Scalar, Type, Value};
use kraftscope_core::scenario::Scenario;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_tutorials::labs;

/// Every way to give the roles `{A}`, `{B}` and `{C}` to three nodes.
const ALL_ROLES: [&str; 6] = ["1,2,3", "1,3,2", "2,3,1", "2,1,3", "3,1,2", "3,2,1"];

#[derive(Clone, Copy, Debug)]
pub(crate) struct Lab {
    pub(crate) point: Point,
}

/// A scripted attack, with its roles assigned.
#[derive(Clone, Debug)]
pub(crate) struct Attack {
    pub(crate) roles: &'static str,
    /// Lines that are added to the lab's cluster.
    pub(crate) cluster: &'static str,
    pub(crate) script: String,
}

/// Replaces `{A}`, `{B}` and `{C}` with the numbers in `roles`.
pub(crate) fn assign(text: &str, roles: &str) -> String {
    let pairs = ["{A}", "{B}", "{C}"].into_iter().zip(roles.split(','));
    pairs.fold(text.to_owned(), |text, (role, number)| text.replace(role, number))
}

impl Lab {
    pub(crate) fn find(name: &str) -> Option<Lab> {
        Point::parse(name).map(|point| Lab { point })
    }

    /// The values of the lines that start with `key`, before the first section.
    pub(crate) fn values(self, key: &'static str) -> impl Iterator<Item = &'static str> {
        let head = labs::definition(self.point).split("\n[").next().unwrap_or_default();
        head.lines().filter_map(move |line| line.strip_prefix(key)?.strip_prefix(' '))
    }

    pub(crate) fn value(self, key: &'static str) -> &'static str {
        self.values(key).next().unwrap_or_else(|| missing(self.point, &format!("'{key}' line")))
    }

    /// The body of the section `[kind]`, which every lab must have.
    pub(crate) fn section(self, kind: &'static str) -> &'static str {
        self.sections(kind).next().unwrap_or_else(|| missing(self.point, &format!("section '[{kind}]'"))).1
    }

    /// The arguments and the body of each section `[kind arguments]`.
    pub(crate) fn sections(self, kind: &'static str) -> impl Iterator<Item = (&'static str, &'static str)> {
        let sections = labs::definition(self.point).split("\n[").skip(1);
        sections.filter_map(move |section| section.strip_prefix(kind)?.split_once(']'))
    }

    /// The attacks, simplest first.
    pub(crate) fn attacks(self) -> Vec<Attack> {
        let mut attacks = Vec::new();
        for (arguments, body) in self.sections("attack") {
            let (cluster, script) = body.split_once("\n----").unwrap_or(("", body));
            let count = if arguments.trim() == "all" { ALL_ROLES.len() } else { 1 };
            for script in self.expand(script) {
                let attack = |roles: &&'static str| Attack { roles, cluster, script: assign(&script, roles) };
                attacks.extend(ALL_ROLES[..count].iter().map(attack));
            }
        }
        attacks
    }

    /// Replaces each line `use A | B` with one of these parts, in every combination.
    fn expand(self, script: &str) -> Vec<String> {
        let part = |name: &str| match self.sections("part").find(|(known, _)| known.trim() == name.trim()) {
            Some((_, body)) => self.expand(body),
            // Running this line reports the name.
            None => vec![format!("use {name}\n")],
        };
        script.lines().fold(vec![String::new()], |starts, line| {
            let ends = line
                .strip_prefix("use ")
                .map_or_else(|| vec![format!("{line}\n")], |names| names.split('|').flat_map(part).collect());
            starts.iter().flat_map(|start| ends.iter().map(move |end| format!("{start}{end}"))).collect()
        })
    }

    /// The text of the lab's cluster, followed by `extra` lines.
    pub(crate) fn cluster(self, roles: &str, extra: &str) -> String {
        assign(&format!("{}\n{extra}\n", self.section("cluster").trim()), roles)
    }

    pub(crate) fn genesis(self, roles: &str, extra: &str, rule: Option<Rule>) -> Result<Genesis, String> {
        let mut genesis =
            Scenario::parse(&self.cluster(roles, extra)).map_err(|error| error.to_string())?.genesis;
        genesis.settings.rule = rule;
        Ok(genesis)
    }

    /// The inputs on which the editor evaluates the rule.
    pub(crate) fn example(self) -> Vec<Value> {
        let example =
            |name| self.values("example").find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
        let value = |name, of| {
            let json = example(name).and_then(|json| serde_json::from_str(json).ok());
            from_json(
                &json.unwrap_or_else(|| missing(self.point, &format!("valid JSON example of '{name}'"))),
                of,
            )
        };
        self.point.inputs().iter().map(|&(name, of)| value(name, of)).collect()
    }
}

fn from_json(json: &serde_json::Value, of: Type) -> Value {
    use serde_json::Value as Json;
    match (json, of) {
        (Json::Array(items), Type::List(item)) => {
            items.iter().map(|json| from_json(json, Type::One(item))).collect()
        }
        (Json::Object(_), Type::One(Scalar::Object(fields))) => {
            fields.iter().map(|&(name, of)| from_json(&json[name], of)).collect()
        }
        (Json::Bool(value), _) => Value::Boolean(*value),
        _ => json.as_f64().map_or(Value::Null, Value::Number),
    }
}
