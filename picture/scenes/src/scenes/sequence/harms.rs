//! The harm to records in each episode, according to the run's turning points.

use super::Episode;
use super::wording::Wording;
use kraftscope_core::account::{Harm, HarmCause, HarmKind, LedgerTracker, Reader, Turn, TurningPoint};
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::history::{History, Replay};
use kraftscope_core::sim::Sim;

/// The kinds that a title states, with their texts.
const KINDS: [(HarmKind, &str); 5] = [
    (HarmKind::Lost, "harm.lost"),
    (HarmKind::LostUnacknowledged, "harm.unnoticed"),
    (HarmKind::Skipped, "harm.skipped"),
    (HarmKind::StoredTwice, "harm.twice"),
    (HarmKind::ReadTwice, "harm.reread"),
];

/// The subject's records that were harmed after the previous episode, and before the next.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Harms {
    /// One for each of [`KINDS`]. Of several readers, the one with the most counts.
    counts: [u64; KINDS.len()],
    /// All lost records that were sent with `acks=0`, if the episode has added to them.
    pub(super) missing: Option<u64>,
    /// The acknowledged records that it and the recent episodes before it have lost.
    pub(super) total_lost: u64,
}

impl Harms {
    pub(super) const fn has_loss(self) -> bool {
        self.counts[0] > 0
    }

    pub(super) fn phrases(self, wording: Wording<'_>) -> impl Iterator<Item = String> {
        let harmed = KINDS.into_iter().zip(self.counts).filter(|(_, count)| *count > 0);
        harmed.map(move |((_, key), count)| wording.with(key, count))
    }
}

/// Sets the harms of consecutive episodes, with one replay.
pub(super) fn measure(history: &History, episodes: &mut [Episode]) {
    let Some(first) = episodes.first().filter(|first| first.subject != Subject::Quorum) else { return };
    let subject = first.subject;
    let mut sim = Replay::before(history, first.start.event).into_sim();
    sim.stop_checking();
    let mut tracker = LedgerTracker::new(&sim);
    let mut replay = Replay::new(sim);
    let mut total_lost = 0;
    for episode in episodes {
        let start = Position { event: replay.event(), time: replay.sim().now() };
        while replay.event() < episode.limit.event && replay.advance_or_simulate(history) {
            tracker.observe(replay.sim(), replay.step());
        }
        let since = |start| of_subject(&tracker, replay.sim(), start, subject);
        let harms = since(start);
        total_lost += count(&harms, HarmKind::Lost);
        episode.harms = Harms {
            counts: KINDS.map(|(kind, _)| count(&harms, kind)),
            missing: (missing(&harms) > 0).then(|| missing(&since(Position::default()))),
            total_lost,
        };
    }
}

/// The harms to a subject after `start`, each with the event that has brought it about.
pub(super) fn of_subject(tracker: &LedgerTracker, sim: &Sim, start: Position, subject: Subject) -> Vec<Harm> {
    let own = |point: TurningPoint| match point.turn {
        Turn::Harm(harm) if concerns(&harm, subject) => Some(harm),
        _ => None,
    };
    tracker.finish(sim, start).turning_points().filter_map(own).collect()
}

fn concerns(harm: &Harm, subject: Subject) -> bool {
    match subject {
        Subject::Group(group) => harm.reader == Some(Reader::Group(group)),
        _ => harm.partition == subject.partition(),
    }
}

fn count(harms: &[Harm], kind: HarmKind) -> u64 {
    let own = || harms.iter().filter(|harm| harm.kind == kind);
    let of_reader = |reader| own().filter(|harm| harm.reader == reader).map(|harm| harm.count).sum::<u64>();
    own().map(|harm| of_reader(harm.reader)).max().unwrap_or(0)
}

fn missing(harms: &[Harm]) -> u64 {
    let sent = harms.iter().filter(|harm| !matches!(harm.cause, Some(HarmCause::ProducerCrashed { .. })));
    sent.filter(|harm| harm.kind == HarmKind::LostUnacknowledged).map(|harm| harm.count).sum()
}
