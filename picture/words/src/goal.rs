//! Describes the goal conditions of a challenge.

use crate::words::Words;
use crate::{t, tr};
use kraftscope_core::id::NodeId;

/// Describes a condition with one short sentence per clause. A clause without a translation is shown unchanged.
pub fn condition(words: &Words<'_>, text: &str) -> String {
    let parts: Vec<String> = text.split(" and ").map(|part| clause(words, part)).collect();
    parts.join(&tr(words.lang, "goal.and"))
}

fn clause(words: &Words<'_>, text: &str) -> String {
    let parts: Vec<&str> = text.split_whitespace().collect();
    let node = |name: &str| NodeId::parse(name).map_or_else(|_| name.to_owned(), |id| words.node(id));
    let brokers = |list: &str| list.replace(',', ", ");
    let translate = |key: &str, args: &[(&str, String)]| t(words.lang, &format!("goal.{key}"), args);
    let count = |key: &str, compare: &str, n: &str, rest: &[(&str, String)]| {
        let how = match compare {
            ">=" => "at-least",
            "=" => "exactly",
            "<=" => "at-most",
            _ => return text.to_owned(),
        };
        let number = translate(how, &[("n", n.to_owned())]);
        translate(key, &[&[("n", number)], rest].concat())
    };
    match parts.as_slice() {
        ["leader", partition, "exists"] => translate("led", &[("partition", (*partition).into())]),
        ["leader", partition, "=", "none"] => translate("leaderless", &[("partition", (*partition).into())]),
        ["leader", partition, "=", who] => {
            translate("leader", &[("partition", (*partition).into()), ("node", node(who))])
        }
        ["leader", partition, "!=", who] => {
            translate("not-leader", &[("partition", (*partition).into()), ("node", node(who))])
        }
        ["isr", partition, "=", list] => {
            translate("isr", &[("partition", (*partition).into()), ("nodes", brokers(list))])
        }
        ["isr", partition, "has", who] => {
            translate("isr.has", &[("partition", (*partition).into()), ("node", node(who))])
        }
        ["isr", partition, "lacks", who] => {
            translate("isr.lacks", &[("partition", (*partition).into()), ("node", node(who))])
        }
        ["isr", partition, "size", compare, n] => {
            count("isr.size", compare, n, &[("partition", (*partition).into())])
        }
        ["elr", partition, "has", who] => {
            translate("elr.has", &[("partition", (*partition).into()), ("node", node(who))])
        }
        ["running", who] => translate("running", &[("node", node(who))]),
        ["down", who] => translate("down", &[("node", node(who))]),
        ["leads", who, partition] => {
            translate("leads", &[("node", node(who)), ("partition", (*partition).into())])
        }
        ["fenced", who] => translate("fenced", &[("node", node(who))]),
        ["unfenced", who] => translate("unfenced", &[("node", node(who))]),
        ["controller", "exists"] => translate("controller.any", &[]),
        ["controller", "=", "none"] => translate("controller.none", &[]),
        ["controller", "=", who] => translate("controller", &[("node", node(who))]),
        ["controller", "!=", who] => translate("controller.not", &[("node", node(who))]),
        ["role", who, _, "leader"] => translate("role.leader", &[("node", node(who))]),
        ["hw", partition, compare, n] => {
            count("committed", compare, n, &[("partition", (*partition).into())])
        }
        ["hw", partition, who, compare, n] => {
            count("committed.on", compare, n, &[("partition", (*partition).into()), ("node", node(who))])
        }
        ["leo", partition, who, compare, n] => {
            count("log", compare, n, &[("partition", (*partition).into()), ("node", node(who))])
        }
        ["epoch", what, compare, n] => count("epoch", compare, n, &[("what", node(what))]),
        ["acked", compare, n] => count("acked", compare, n, &[]),
        ["failed", compare, n] => count("failed", compare, n, &[]),
        ["destroyed", compare, n] => count("destroyed", compare, n, &[]),
        ["consumed", compare, n] => count("consumed", compare, n, &[]),
        ["broken"] => translate("broken", &[]),
        _ => text.to_owned(),
    }
}
