//! Repeats the actions of a run on a variant of its cluster.

use super::session::Session;
use crate::i18n::{Lang, tr};
use kraftscope_core::compare::target::{here, resolve};
use kraftscope_core::compare::{Inapplicable, Variant};
use kraftscope_core::mode::Mode;
use kraftscope_core::sim::genesis::Genesis;
use kraftscope_core::time::Time;

pub mod bars;
pub mod beside;
pub mod script;

/// A script line that did not apply in a variant.
#[derive(Clone, Debug, PartialEq)]
pub struct SkippedLine {
    /// Its number, if it was read from a text.
    pub number: Option<u32>,
    /// The script line.
    pub line: String,
    /// The reason it did not apply.
    pub why: Inapplicable,
}

/// Resolves the line for this variant and executes it. Returns the parts that did not apply.
pub fn act(session: &mut Session, at: Time, line: &str) -> Vec<SkippedLine> {
    let skipped = |line: &str, why: Inapplicable| SkippedLine { number: None, line: line.to_owned(), why };
    let lines = match resolve(line, session.history().sim(), &session.names()) {
        Ok(lines) => lines,
        Err(why) => return vec![skipped(line, why)],
    };
    let mut left = Vec::new();
    for concrete in lines {
        let actions = match session.read(&concrete) {
            Ok(actions) => actions,
            Err(why) => {
                left.push(skipped(&concrete, Inapplicable::NotNow(why)));
                continue;
            }
        };
        let mut meant = Vec::new();
        for action in actions {
            match here(action, session.history().sim().world()) {
                Ok(action) => meant.push(action),
                Err(why) => left.push(skipped(&concrete, why)),
            }
        }
        if !meant.is_empty() {
            let done = session.act(at, &meant).map_err(Inapplicable::NotNow);
            left.extend(done.err().map(|why| skipped(&concrete, why)));
        }
    }
    left
}

/// How a variant differs from the others.
pub fn title(lang: Lang, variant: &Variant, base: &Genesis) -> String {
    variant.mode.map_or_else(|| variant.name(base).replace('=', " = "), |mode| mode_title(lang, mode))
}

/// A mode's name, which marks kafkaraft as not part of Kafka.
pub fn mode_title(lang: Lang, mode: Mode) -> String {
    match mode {
        Mode::KafkaRaft => tr(lang, "compare.kafkaraft"),
        _ => tr(lang, &format!("mode.{}", mode.name())),
    }
}
