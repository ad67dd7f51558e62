//! What the editor shows while a student types: the value on the example, errors and completions.

use crate::catalog::{Messages, NAMES};
use crate::lab::Lab;
use kraftscope_core::rule::{ErrorKind, Program, RuleError, Scalar, Type, Value};
use serde::Serialize;
use std::fmt;

/// An error in a rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Problem {
    /// Where it starts, in UTF-16 code units.
    pub from: usize,
    /// Where it ends.
    pub to: usize,
    /// What is wrong, and how to fix it.
    pub message: String,
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for Problem {}

impl Problem {
    pub(crate) fn of(error: &RuleError, source: &str, lang: &str) -> Problem {
        let units = |bytes: usize| source.get(..bytes).unwrap_or(source).encode_utf16().count();
        Problem { from: units(error.span.start), to: units(error.span.end), message: translate(error, lang) }
    }

    pub(crate) const fn general(message: String) -> Problem {
        Problem { from: 0, to: 0, message }
    }
}

pub(crate) fn translate(error: &RuleError, lang: &str) -> String {
    let messages = Messages::of(lang);
    error.message(messages.get(&format!("error.{}", error.kind.key())).unwrap_or(error.kind.template()))
}

pub(crate) fn find(name: &str, lang: &str) -> Result<Lab, Problem> {
    let unknown =
        || Messages::of(lang).fill("unknown", &[("labs", NAMES.join(", ")), ("name", name.to_owned())]);
    Lab::find(name).ok_or_else(|| Problem::general(unknown()))
}

/// The value of a rule on the lab's example.
///
/// # Errors
/// If the rule is malformed, or fails on the example.
pub fn preview(name: &str, rule: &str, lang: &str) -> Result<String, Problem> {
    let lab = find(name, lang)?;
    let answer = Program::parse(lab.point, rule).and_then(|program| program.evaluate(&lab.example()));
    answer.map(|value| show(&value, lab.point.answer())).map_err(|error| Problem::of(&error, rule, lang))
}

/// The names that can replace the partial name at the end of `before`.
pub fn complete(name: &str, before: &str) -> Vec<String> {
    let stem = before.trim_end_matches(|letter: char| letter.is_ascii_alphanumeric() || letter == '_');
    let partial = before[stem.len()..].to_lowercase();
    // The error for a name that cannot exist lists the names that are valid there.
    let error = Lab::find(name).and_then(|lab| Program::parse(lab.point, &format!("{stem}_unknown_")).err());
    let error = error.filter(|error| {
        error.span.start == stem.len()
            && matches!(error.kind, ErrorKind::UnknownName | ErrorKind::UnknownMember)
    });
    let mut names = error.map(|error| error.choices).unwrap_or_default();
    names.retain(|name| name.to_lowercase().starts_with(&partial));
    names
}

/// Formats a value as JavaScript.
pub(crate) fn show(value: &Value, of: Type) -> String {
    match (value, of) {
        (Value::Boolean(value), _) => value.to_string(),
        (Value::Number(number), _) => (number + 0.0).to_string().replace("inf", "Infinity"),
        (Value::Items(items), Type::List(item)) => {
            let items: Vec<String> = items.iter().map(|value| show(value, Type::One(item))).collect();
            format!("[{}]", items.join(", "))
        }
        (Value::Items(values), Type::One(Scalar::Object(fields))) => {
            let field = |(value, &(name, of))| format!("{name}: {}", show(value, of));
            format!("{{{}}}", values.iter().zip(fields).map(field).collect::<Vec<_>>().join(", "))
        }
        _ => String::from("null"),
    }
}
