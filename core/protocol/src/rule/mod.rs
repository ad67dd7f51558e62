//! A rule that a student wrote, which replaces Kafka's at one [`Point`] of the protocol.
//!
//! The language is a subset of JavaScript expressions without loops, strings or side effects; `docs/labs.md` describes
//! it. [`Program`] parses, type-checks and evaluates an expression. [`Rule`] is the `Copy` handle that settings hold. A
//! [`Override`] replaces a single answer instead of the whole rule.
//!
//! Invariants: evaluation ends within `MAX_STEPS` steps and never panics. It uses only exactly rounded floating-point
//! operations, so every platform computes the same answer.

mod error;
mod eval;
mod lexer;
mod members;
mod overrides;
mod parser;
mod point;
mod value;

pub use error::{ErrorKind, RuleError};
pub use overrides::{Answer, Case, Override};
pub use parser::Program;
pub use point::{Field, Point, Scalar, Type};
pub use value::Value;

use crate::id::Offset;
use crate::normalise::fold;
use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;
use core::hash::{Hash, Hasher};
use core::ops::RangeInclusive;
use serde::{Deserialize, Serialize};
use std::sync::{Mutex, PoisonError};

/// A parsed rule. Rules are interned in a global table and never freed; equality depends only on the text.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Rule {
    /// `None` only beside an override.
    program: Option<&'static Program>,
    /// Set only during `Process::on_override`, so no code outside this crate sees it.
    pub(crate) rule_override: Option<Override>,
}

static RULES: Mutex<Vec<&'static Program>> = Mutex::new(Vec::new());

/// One evaluation of a rule by a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RuleCall {
    /// The values of [`Point::inputs`].
    pub inputs: Vec<Value>,
    /// What the rule returned.
    pub answer: Result<Value, RuleError>,
    /// The answers that the node can act on: a range of offsets, or 0 to 1 for false and true.
    pub range: RangeInclusive<u64>,
}

impl RuleCall {
    /// What the node does with this answer: numbers are rounded down and clamped to [`RuleCall::range`].
    pub fn effect(&self, answer: &Value) -> u64 {
        let number =
            if let Value::Number(number) = answer { *number as u64 } else { answer.is_truthy().into() };
        number.min(*self.range.end()).max(*self.range.start())
    }
}

impl Rule {
    /// Parses an expression for `point`.
    ///
    /// # Errors
    /// The first syntax or type error.
    pub fn new(point: Point, source: &str) -> Result<Rule, RuleError> {
        Program::parse(point, source)?;
        // Scenario text has one statement per line, and error positions must refer to the stored text.
        let line = fold(source).split_whitespace().collect::<Vec<_>>().join(" ");
        let mut rules = RULES.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = rules.iter().find(|known| known.point() == point && known.source() == line) {
            return Ok(Rule { program: Some(known), rule_override: None });
        }
        let program = Box::leak(Box::new(Program::parse(point, &line)?));
        rules.push(program);
        Ok(Rule { program: Some(program), rule_override: None })
    }

    /// The expression.
    pub const fn program(self) -> &'static Program {
        self.program.expect("a parsed rule has an expression")
    }

    /// The run's rule, if it has one, together with an override.
    pub(crate) fn with_override(rule: Option<Rule>, rule_override: Override) -> Rule {
        Rule { program: rule.and_then(|rule| rule.program), rule_override: Some(rule_override) }
    }

    /// Whether its expression replaces Kafka's rule at this point.
    pub(crate) fn replaces(&self, point: Point) -> bool {
        self.program.is_some_and(|program| program.point() == point)
    }

    /// The point's name and the expression.
    fn text(&self) -> (&'static str, &'static str) {
        self.program.map(|program| (program.point().name(), program.source())).unwrap_or_default()
    }

    /// Asks a yes-or-no question and records the call. A rule that fails answers no.
    pub(crate) fn decide(self, inputs: Vec<Value>, calls: &mut Vec<RuleCall>) -> bool {
        self.call(inputs, 0..=1, calls) == Some(1)
    }

    /// Asks for an offset within bounds and records the call. `None` if the rule fails.
    pub(crate) fn offset(
        self,
        inputs: Vec<Value>,
        (low, high): (Offset, Offset),
        calls: &mut Vec<RuleCall>,
    ) -> Option<Offset> {
        self.call(inputs, low.0..=high.0, calls).map(Offset)
    }

    fn call(self, inputs: Vec<Value>, range: RangeInclusive<u64>, calls: &mut Vec<RuleCall>) -> Option<u64> {
        let call = RuleCall { answer: self.program().evaluate(&inputs), inputs, range };
        let effect = call.answer.as_ref().ok().map(|answer| call.effect(answer));
        calls.push(call);
        effect
    }
}

/// The point's name and the expression, as in a scenario's `rule` line.
impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (point, source) = self.text();
        write!(f, "{point} {source}")
    }
}

impl fmt::Debug for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl PartialEq for Rule {
    fn eq(&self, other: &Rule) -> bool {
        self.text() == other.text()
    }
}

impl Eq for Rule {}

impl Hash for Rule {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.text().hash(state);
    }
}

impl From<Rule> for String {
    fn from(rule: Rule) -> String {
        rule.to_string()
    }
}

impl TryFrom<String> for Rule {
    type Error = String;

    fn try_from(text: String) -> Result<Rule, String> {
        let (name, source) = text.split_once(' ').unwrap_or((&text, ""));
        let point = Point::parse(name).ok_or_else(|| {
            format!("'{name}' is not a rule; expected one of {}", Point::ALL.map(Point::name).join(", "))
        })?;
        Rule::new(point, source).map_err(|error| {
            format!("rule {name}, character {}: {error}", source[..error.span.start].chars().count() + 1)
        })
    }
}
