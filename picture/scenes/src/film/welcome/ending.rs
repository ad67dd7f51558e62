//! The result of each of the first screen's three presses, read from its run.

use super::subject;
use kraftscope_core::beats::typed_value;
use kraftscope_core::history::{History, Intervention, NoteLog};
use kraftscope_core::id::{NodeKind, StepId, Text};
use kraftscope_core::note::Note;
use kraftscope_core::scenario::Count;
use kraftscope_core::time::Span;
use kraftscope_core::view::{ClusterView, Health};
use kraftscope_core::world::action::Action;
use kraftscope_words::caption::{self, Caption};
use kraftscope_words::words::Words;

/// A press has had its result after this many notes, if it has one at all.
const MAX_NOTES: usize = 2000;
/// A write that nothing delays is acknowledged within this time.
const WRITE_SPAN: Span = Span::millis(100);

/// The latest crash, or start of a broker, up to the cursor.
pub(super) fn last_press(history: &History) -> Option<&Intervention> {
    history.interventions().iter().rfind(|done| {
        let is_press = match done.action {
            Action::Start(node) => node.kind() == NodeKind::Broker,
            action => matches!(action, Action::Crash(..)),
        };
        is_press && done.event <= history.event()
    })
}

/// The result of the latest press, once it is complete. A run that the visitor has led elsewhere has none.
pub fn ending(history: &History, view: &ClusterView, words: &Words<'_>) -> Option<Caption> {
    let press = last_press(history)?;
    let row = subject().partitions(view).next()?;
    let producer = view.producers.first().filter(|it| it.health == Health::Up)?;
    if producer.failed > 0 || Count::Lost.of(history.sim()) != Some(0) {
        return None;
    }
    let since = history.first_note(press.event)..history.first_note(history.event().next());
    let notes = || history.notes(since.clone()).take(MAX_NOTES);
    let first = |is_wanted: fn(&NoteLog) -> bool| notes().find(|it| is_wanted(it));
    let (key, node, count, end) = match press.action {
        Action::Start(broker) if row.isr.len() == row.replicas.len() => {
            ("return", broker, row.isr.len() as u64, press.time)
        }
        Action::Crash(node, _) if node.kind() == NodeKind::Broker => {
            let takeover = first(|log| matches!(log.note, Note::BecameLeader { .. }))?;
            let orders = notes().filter(|log| log.time > takeover.time).find_map(|log| match log.note {
                Note::ProduceAcknowledged { base, count, .. } => Some(base.0 + u64::from(count)),
                _ => None,
            })?;
            ("failover", takeover.node?, orders, takeover.time)
        }
        Action::Crash(..) => {
            let takeover = first(|log| matches!(log.note, Note::ControllerActivated { .. }))?;
            let next_write = first(|log| matches!(log.note, Note::ProduceAcknowledged { .. }));
            if next_write.map_or(history.now(), |it| it.time) > press.time + producer.interval + WRITE_SPAN {
                return None;
            }
            ("election", takeover.node?, 0, takeover.time)
        }
        _ => return None,
    };
    let span = words.span(caption::rounded(end.since(press.time)));
    let order = if key == "election" { None } else { own_order(history, press.event) };
    let key = format!("welcome.ending.{key}{}", if order.is_some() { ".own" } else { "" });
    let order = order.map(|order| words.record(order)).unwrap_or_default();
    let args = [("node", words.node(node)), ("n", count.to_string()), ("span", span), ("order", order)];
    Some(caption::from_key(words, &key, &args, &[node]))
}

/// The latest order that the visitor has named, up to this event.
pub fn own_order(history: &History, until: StepId) -> Option<Text> {
    let mut past = history.interventions().iter().rev().filter(|done| done.event <= until);
    past.find_map(|done| typed_value(history, done))
}

/// Whether a controller has taken over after the third press.
pub fn is_over(history: &History, view: &ClusterView) -> bool {
    let is_last = |done: &Intervention| matches!(done.action, Action::Crash(node, _) if node.kind() == NodeKind::Controller);
    last_press(history).is_some_and(is_last)
        && view.controllers.iter().any(|it| it.active && it.health == Health::Up)
}
