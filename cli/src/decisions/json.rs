//! The JSON form of a decision, which `docs/decisions.md` describes.

use kraftscope_core::decision::{Check, Decision, Operand, Value};
use kraftscope_core::rule::{self, Scalar, Type};
use kraftscope_words::words::Words;
use serde_json::{Value as Json, json};

pub(crate) fn decision(words: &Words<'_>, decision: &Decision) -> Json {
    json!({
        "time": decision.time.0,
        "event": decision.event.0,
        "node": decision.node.to_string(),
        "rule": decision.rule.name(),
        "source": decision.procedure.source(),
        "partition": decision.partition.map(|partition| words.partition(partition)),
        "subject": decision.subject.map(|subject| subject.to_string()),
        "offsets": decision.offsets.as_ref().map(|offsets| [offsets.start.0, offsets.end.0]),
        "inputs": inputs(decision),
        "checks": decision.checks.iter().map(check).collect::<Json>(),
        "result": value(decision.result),
        "conclusion": decision.conclusion.name(),
        "error": decision.error.map(|error| error.name()),
        "changed": decision.changed,
        "byStudent": decision.by_student,
        "whatIf": decision.rule_override.is_some(),
    })
}

/// The lab's inputs, or else the operands by name, grouped under the node that they describe.
fn inputs(decision: &Decision) -> Json {
    if decision.rule.point().is_some() {
        return decision
            .named_inputs()
            .map(|(&(name, kind), input)| (name, lab_value(kind, input)))
            .collect();
    }
    let mut inputs = json!({});
    for operand in decision.checks.iter().flat_map(|check| &check.operands) {
        let owner = match operand.node {
            Some(node) => &mut inputs[node.to_string()],
            None => &mut inputs,
        };
        owner[operand.origin.name()] = value(operand.value);
    }
    inputs
}

/// The numbers that nodes report are whole and not negative. Infinity becomes the largest exact one.
fn lab_value(kind: Type, input: &rule::Value) -> Json {
    const MAX_SAFE_INTEGER: u64 = (1 << 53) - 1;
    match (input, kind) {
        (rule::Value::Boolean(boolean), _) => json!(boolean),
        (rule::Value::Number(number), _) => json!((*number as u64).min(MAX_SAFE_INTEGER)),
        (rule::Value::Items(items), Type::List(item)) => {
            items.iter().map(|input| lab_value(Type::One(item), input)).collect()
        }
        (rule::Value::Items(items), Type::One(Scalar::Object(fields))) => fields
            .iter()
            .zip(items.iter())
            .map(|(&(name, kind), input)| (name, lab_value(kind, input)))
            .collect(),
        (rule::Value::Null | rule::Value::Items(_), _) => Json::Null,
    }
}

fn check(check: &Check) -> Json {
    json!({
        "name": check.question.name(),
        "node": check.node.map(|node| node.to_string()),
        "status": check.status.name(),
        "decided": check.decided,
        "operands": check.operands.iter().map(operand).collect::<Json>(),
    })
}

fn operand(operand: &Operand) -> Json {
    json!({
        "name": operand.origin.name(),
        "value": value(operand.value),
        "node": operand.node.map(|node| node.to_string()),
        "field": operand.field,
    })
}

fn value(value: Value) -> Json {
    match value {
        Value::Boolean(boolean) => json!(boolean),
        Value::Number(number) => json!(number),
        Value::Offset(offset) => json!(offset.0),
        Value::Epoch(epoch) => json!(epoch.0),
        Value::Span(span) => json!(span.0 as f64 / 1000.0),
        Value::Node(node) => json!(node.to_string()),
        Value::Nodes(nodes) => nodes.iter().map(|node| node.to_string()).collect(),
        _ => Json::Null,
    }
}
