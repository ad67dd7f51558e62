//! Why an experiment has harmed no record. A result's own reason explains only its delay.

use crate::i18n::capital;
use crate::i18n::words::Words;
use crate::run::report::{Report, paragraph};
use kraftscope_core::account::{self, notes_after};
use kraftscope_core::beats::Position;
use kraftscope_core::config::Acks;
use kraftscope_core::history::History;
use kraftscope_core::note::{LeaderChoice, Note};

/// Credits idempotence or the ISR in the reason of a result without harm.
pub(super) fn explain(words: &Words<'_>, history: &History, start: Position, report: &mut Report) {
    // The picture still shows an earlier loss.
    if account::lost_count(history.sim()) > 0 {
        let [usual, further] =
            ["outcome.word.nothing", "prompt.nothing-further"].map(|key| words.tell(key, &[]));
        report.verdict = report.verdict.replace(&usual, &further);
    }
    let notes = || notes_after(history, start.event).map(|log| log.note);
    let has_lost_message =
        notes().any(|note| matches!(note, Note::MessageDropped { to, .. } if to.is_client()));
    let election = notes().rfind(|note| matches!(note, Note::LeaderElected { .. }));
    // With fewer acks, an acknowledged record need not be committed, so the ISR does not explain why it survived.
    let waits_for_isr = history.sim().view(0).producers.iter().all(|producer| producer.acks == Acks::All);
    match election {
        Some(Note::LeaderElected {
            partition,
            choice: LeaderChoice::InSync | LeaderChoice::Preferred,
            ..
        }) if waits_for_isr && account::lost_count(history.sim()) == 0 => {
            let Some(leader) = account::leader(history.sim(), partition) else { return };
            let credit = capital(&words.tell("prompt.in-sync", &[("node", words.node(leader))]));
            report.reason = paragraph(words.lang, [credit, report.reason.clone()]).trim_end().to_owned();
        }
        None if has_lost_message && notes().any(|note| matches!(note, Note::DuplicateBatch { .. })) => {
            report.reason = capital(&words.tell("outcome.rule.idempotence", &[]));
        }
        _ => {}
    }
}
