//! Timers and their remaining time.

use super::InspectorContext;
use super::facts::{Fact, Facts, Tone};
use crate::run::select::Selection;
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Timer;
use kraftscope_core::sort::Order;
use kraftscope_core::time::Time;
use kraftscope_core::world::words::show_timer;

/// The armed timers of the selection's process, earliest deadline first.
pub(super) fn of(ctx: &InspectorContext<'_>, selected: Selection) -> Vec<Fact> {
    let node = match selected {
        Selection::Node(node) | Selection::Timer(node, _) => node,
        _ => return Vec::new(),
    };
    let mut own: Vec<_> = ctx.view.timers.iter().filter(|timer| timer.node == node).collect();
    own.order_by(|timer| timer.due);
    let fact = |timer: &&kraftscope_core::view::TimerView| Fact {
        name: show_timer(timer.timer),
        value: left(ctx, timer.due),
        tone: Tone::Plain,
    };
    own.iter().map(fact).collect()
}

fn left(ctx: &InspectorContext<'_>, due: Time) -> String {
    ctx.text_with("in", &[("span", ctx.words.span(due.since(ctx.view.now)))])
}

/// Facts about one timer.
pub(super) fn one(ctx: &InspectorContext<'_>, node: NodeId, timer: Timer) -> Vec<Fact> {
    let found = ctx.view.timers.iter().find(|shown| shown.node == node && shown.timer == timer);
    let Some(shown) = found else { return Vec::new() };
    let words = &ctx.words;
    let mut facts = Facts::new(ctx);
    facts
        .add("due", left(ctx, shown.due))
        .add("armed", super::process::ago(ctx, ctx.view.now.since(shown.armed_at)));
    let low = shown.earliest.since(shown.armed_at);
    let high = shown.latest.since(shown.armed_at);
    let range =
        if low == high { words.span(low) } else { format!("{} – {}", words.span(low), words.span(high)) };
    facts.add("range", range);
    facts.done()
}
