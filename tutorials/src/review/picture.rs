//! Checks that a card's text and its `scene` block agree with the picture.

use crate::lesson::Card;
use kraftscope_core::beats::{self, Beat, Position, Subject};
use kraftscope_core::compare::Variant;
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::time::Span;
use kraftscope_core::world::genesis::Genesis;

/// Durations that differ by less are shown as the same number.
const MAX_ROUNDING: Span = Span::millis(50);

impl Card {
    /// The problem with a `{passed}` that contradicts a timer in the picture: a timer that started before the card has
    /// counted further, or one that is still on screen shows another number. The script ran from `start` to the cursor.
    pub(super) fn check_clock(&self, history: &History, subject: Subject, start: Position) -> Option<String> {
        super::runs(&self.after.text).find(|run| run.text().contains("{passed}"))?;
        let passed = history.now().since(start.time);
        let beats = beats::between(history, subject, (start, Position::of(history)), false);
        let timer = |beat: &Beat| beat.countdown.map(|countdown| beat.to.time.since(countdown.since));
        let longer = beats.iter().filter_map(timer).find(|timer| timer.0 > passed.0 + MAX_ROUNDING.0);
        let last = beats.last().and_then(timer).filter(|timer| timer.0.abs_diff(passed.0) > MAX_ROUNDING.0);
        let [passed, timer] = [passed, longer.or(last)?].map(|span| span.0 as f64 / 1e6);
        Some(format!("{{passed}} is {passed:.1} s, but a timer in the picture shows {timer:.1} s"))
    }
}

/// The problem with a `compare` line for which the page would show no second cluster, or the same one twice.
pub(super) fn check_variant(variant: &Variant, own: &Genesis) -> Option<String> {
    let other = variant.of(own).and_then(|other| match History::new(other.clone()) {
        Ok(_) if other == *own => Err("it is the same as the card's own".to_owned()),
        Ok(_) => Ok(()),
        Err(error) => Err(error.to_string()),
    });
    other.err().map(|why| format!("the cluster of the 'compare' line is not usable: {why}"))
}

/// Reports a node of a `why`, `see-as` or `at` line that the cluster does not have.
pub(crate) fn check_node(node: NodeId, history: &History) -> Option<String> {
    let names: Vec<String> = history.sim().world().slots.iter().map(|slot| slot.id.to_string()).collect();
    if names.contains(&node.to_string()) {
        return None;
    }
    Some(format!("this cluster has no {node}: expected one of {}", names.join(", ")))
}
