//! Turns the phases of a wait into a bar of a chart.

use crate::i18n::outcome::state_label;
use crate::i18n::words::Words;
use crate::i18n::{Lang, t, tr};
use kraftscope_core::account::{Breakdown, NOTICEABLE, Phase, PhaseKind};
use kraftscope_core::time::Time;
use kraftscope_scenes::Paint;
use kraftscope_scenes::chart::{Bar, Chart, MARKER, Segment, duration};
use std::ops::Range;

/// A chart some of whose bars grow with the clock.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct GrowingChart {
    /// The chart.
    pub chart: Chart,
    /// The index of each growing bar, and the period that it covers.
    pub periods: Vec<(usize, Range<Time>)>,
}

impl GrowingChart {
    /// The chart at this time.
    pub fn at(&self, time: Time) -> Chart {
        let mut chart = self.chart.clone();
        for (index, period) in self.periods.iter().filter(|(_, period)| time < period.end) {
            chart.bars[*index].progress = Some(time.max(period.start).since(period.start));
        }
        chart
    }
}

/// Whether a wait is long enough to have a bar.
pub fn has_bar(wait: &Breakdown) -> bool {
    wait.write.is_none() || wait.span() >= NOTICEABLE
}

/// The whole bar of a variant.
pub fn bar(words: &Words<'_>, name: String, wait: Option<&Breakdown>) -> Bar {
    let phases = wait.filter(|wait| has_bar(wait)).into_iter().flat_map(|wait| &wait.phases);
    let segments = phases.map(|phase| segment(words, phase)).collect();
    Bar { name, segments, total: total(words.lang, wait), ..Bar::default() }
}

/// How long a wait took, and how it ended.
fn total(lang: Lang, wait: Option<&Breakdown>) -> String {
    let Some(wait) = wait else { return tr(lang, "compare.total.nothing") };
    let key = match &wait.write {
        _ if wait.is_open => "compare.total.open",
        Some(write) if !write.is_acknowledged() => "compare.total.failed",
        _ if !has_bar(wait) => "compare.total.none",
        _ => return duration(wait.span()),
    };
    t(lang, key, &[("span", duration(wait.span()))])
}

/// The colour of a phase, and the name of the family of phases that share it.
const fn family(kind: PhaseKind) -> (Paint, &'static str) {
    match kind {
        PhaseKind::Session(_) | PhaseKind::RestartedSession(_) => (Paint::Heart, "session"),
        PhaseKind::ControllerTimeout | PhaseKind::ElectionTimeout(_) => (Paint::Blue, "timer"),
        PhaseKind::ControllerElection | PhaseKind::Election(_) => (MARKER, "election"),
        PhaseKind::RequestTimeout | PhaseKind::Discovery => (Paint::Producer, "producer"),
        PhaseKind::Lag(..) | PhaseKind::Follower(_) | PhaseKind::Write => (Paint::Consumer, "replication"),
        PhaseKind::NoQuorum
        | PhaseKind::NoMajority
        | PhaseKind::Leaderless
        | PhaseKind::MinIsr(_)
        | PhaseKind::SmallIsr => (Paint::Bad, "blocked"),
        _ => (Paint::Warning, "wait"),
    }
}

pub fn segment(words: &Words<'_>, phase: &Phase) -> Segment {
    let lang = words.lang;
    let node = phase.kind.node().map(|node| words.node(node)).unwrap_or_default();
    let label = match phase.kind {
        PhaseKind::Other(state) => state_label(words, state, None),
        kind => t(lang, &format!("compare.label.{}", kind.name()), &[("node", node)]),
    };
    let (paint, name) = family(phase.kind);
    let labels = vec![
        format!("{label} · {}", duration(phase.span())),
        label,
        tr(lang, &format!("compare.family.{name}")),
    ];
    Segment { span: phase.span(), paint, labels }
}
