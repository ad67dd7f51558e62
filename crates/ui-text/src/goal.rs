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
    let say = |key: &str, args: &[(&str, String)]| t(words.lang, &format!("goal.{key}"), args);
    let count = |key: &str, compare: &str, n: &str, rest: &[(&str, String)]| {
        let how = match compare {
            ">=" => "at-least",
            "=" => "exactly",
            "<=" => "at-most",
            _ => return text.to_owned(),
        };
        let number = say(how, &[("n", n.to_owned())]);
        say(key, &[&[("n", number)], rest].concat())
    };
    match parts.as_slice() {
        ["leader", partition, "exists"] => say("led", &[("partition", (*partition).into())]),
        ["leader", partition, "=", "none"] => say("leaderless", &[("partition", (*partition).into())]),
        ["leader", partition, "=", who] => {
            say("leader", &[("partition", (*partition).into()), ("node", node(who))])
        }
        ["leader", partition, "!=", who] => {
            say("not-leader", &[("partition", (*partition).into()), ("node", node(who))])
        }
        ["isr", partition, "=", list] => {
            say("isr", &[("partition", (*partition).into()), ("nodes", brokers(list))])
        }
        ["isr", partition, "has", who] => {
            say("isr.has", &[("partition", (*partition).into()), ("node", node(who))])
        }
        ["isr", partition, "lacks", who] => {
            say("isr.lacks", &[("partition", (*partition).into()), ("node", node(who))])
        }
        ["isr", partition, "size", compare, n] => {
            count("isr.size", compare, n, &[("partition", (*partition).into())])
        }
        ["elr", partition, "has", who] => {
            say("elr.has", &[("partition", (*partition).into()), ("node", node(who))])
        }
        ["running", who] => say("running", &[("node", node(who))]),
        ["down", who] => say("down", &[("node", node(who))]),
        ["leads", who, partition] => say("leads", &[("node", node(who)), ("partition", (*partition).into())]),
        ["fenced", who] => say("fenced", &[("node", node(who))]),
        ["unfenced", who] => say("unfenced", &[("node", node(who))]),
        ["controller", "exists"] => say("controller.any", &[]),
        ["controller", "=", "none"] => say("controller.none", &[]),
        ["controller", "=", who] => say("controller", &[("node", node(who))]),
        ["controller", "!=", who] => say("controller.not", &[("node", node(who))]),
        ["role", who, _, "leader"] => say("role.leader", &[("node", node(who))]),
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
        ["consumed", compare, n] => count("consumed", compare, n, &[]),
        ["broken"] => say("broken", &[]),
        _ => text.to_owned(),
    }
}
