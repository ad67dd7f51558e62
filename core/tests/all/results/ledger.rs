//! The ledger adds up, and equals an independent count, in every ordinary run and in random ones.

use super::naive::{Counts, NaiveCount};
use kraftscope_core::account::{Harm, HarmKind, Ledger, LedgerTracker, Position, Reading};
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::StepId;
use test_support::runs::{Script, ordinary, seeded};
use test_support::sample;

/// A run's ledger, and what it is compared with.
#[derive(Clone)]
struct Measurements {
    ledger: Ledger,
    naive: Counts,
    /// From a tracker that started just before the first action.
    late: Ledger,
    /// The harms since that action, from the tracker that saw the whole run.
    recent_harms: Vec<Harm>,
    /// From the same script with the checks switched the other way.
    other_checks: Ledger,
}

impl Measurements {
    fn of(text: &str) -> Measurements {
        let history = History::from_text(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        let first_action = history.interventions().first().map_or(history.event(), |action| action.event);
        let mut replay = Replay::after(&history, StepId(0));
        let mut naive = NaiveCount::default();
        let mut trackers = vec![LedgerTracker::new(replay.sim())];
        let mut start = Position::default();
        while replay.event() < history.event() && replay.advance(&history) {
            naive.observe(replay.sim(), replay.step());
            trackers.iter_mut().for_each(|tracker| tracker.observe(replay.sim(), replay.step()));
            if replay.event().next() == first_action {
                start = Position { event: replay.event(), time: replay.sim().now() };
                trackers.push(LedgerTracker::new(replay.sim()));
            }
        }
        let checks = if history.sim().checker().is_some() { "checks off\n----" } else { "checks on\n----" };
        let other = text.replace("checks on\n", "").replace("checks off\n", "").replace("----", checks);
        Measurements {
            ledger: trackers[0].finish(replay.sim(), Position::default()),
            naive: naive.finish(replay.sim()),
            late: trackers[1].finish(replay.sim(), start),
            recent_harms: trackers[0].finish(replay.sim(), start).harms,
            other_checks: Ledger::of(&History::from_text(&other).unwrap(), Position::default()),
        }
    }

    /// The checks that fail.
    fn faults(&self) -> Vec<String> {
        let ledger = &self.ledger;
        let mut faults = Vec::new();
        if ledger.sent != ledger.waiting + ledger.failed + ledger.stored + ledger.removed + ledger.lost {
            faults.push("sum".to_owned());
        }
        for (kind, count) in harm_totals(ledger) {
            if ledger.harmed(kind) != count {
                faults.push(format!("harms: {kind:?}"));
            }
        }
        let counts = counts(ledger);
        for (name, count) in self.naive.iter().filter(|(name, count)| counts.get(*name) != Some(count)) {
            faults.push(format!("count: {name} is {count}, not {:?}", counts.get(name)));
        }
        if *ledger != self.other_checks {
            faults.push("checks".to_owned());
        }
        let late = &self.late;
        if (late.stored, late.waiting, &late.harms) != (ledger.stored, ledger.waiting, &self.recent_harms) {
            faults.push("late".to_owned());
        }
        faults
    }
}

fn harm_totals(ledger: &Ledger) -> [(HarmKind, u64); 7] {
    let of_readers = |count: fn(&Reading) -> u64| ledger.readers.iter().map(count).sum();
    [
        (HarmKind::Lost, ledger.lost_acknowledged),
        (HarmKind::LostUnacknowledged, ledger.lost - ledger.lost_acknowledged),
        (HarmKind::Skipped, of_readers(|reading| reading.skipped)),
        (HarmKind::StoredTwice, ledger.stored_twice),
        (HarmKind::Reordered, ledger.reordered),
        (HarmKind::ReadTwice, of_readers(|reading| reading.read_twice)),
        (HarmKind::Failed, ledger.failed),
    ]
}

fn counts(ledger: &Ledger) -> Counts {
    let counts = [
        ("sent", ledger.sent),
        ("acknowledged", ledger.acknowledged),
        ("waiting", ledger.waiting),
        ("failed", ledger.failed),
        ("stored", ledger.stored),
        ("removed", ledger.removed),
        ("lost", ledger.lost),
        ("lost_acknowledged", ledger.lost_acknowledged),
        ("failed_but_written", ledger.failed_but_written),
        ("stored_twice", ledger.stored_twice),
        ("reordered", ledger.reordered),
        ("aborted", ledger.aborted),
    ];
    let readings = ledger.readers.iter().flat_map(|it| {
        [("read", it.read), ("read_twice", it.read_twice), ("missing", it.skipped + it.unread)]
            .map(|(name, count)| (format!("{:?} {name}", it.reader), count))
    });
    counts.into_iter().map(|(name, count)| (name.to_owned(), count)).chain(readings).collect()
}

fn check(scripts: impl IntoIterator<Item = Script>) {
    let mut faults = Vec::new();
    for script in scripts {
        let measurements = Measurements::of(&script.text);
        faults.extend(measurements.faults().iter().map(|fault| format!("{}: {fault}", script.name)));
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn the_ledger_of_every_ordinary_run_is_right() {
    check(sample(ordinary(), 19));
}

#[test]
fn the_ledger_is_right_when_faults_overlap() {
    check(sample(0..300, 7).into_iter().map(seeded));
}

#[test]
fn each_check_fails_on_a_wrong_ledger() {
    let right = Measurements::of(
        "topic orders replicas 3 first-broker 1\nproducer topics orders acks 0 interval 1s\nconsumer topics orders\n\
         ----\nuntil ready\nrun 3s\ncrash broker-1 unflushed\nrun 15s",
    );
    assert_eq!(right.faults(), [""; 0]);
    let fails = |check: &str, tamper: fn(&mut Measurements)| {
        let mut wrong = right.clone();
        tamper(&mut wrong);
        assert!(wrong.faults().iter().any(|fault| fault.starts_with(check)), "{check}: {:?}", wrong.faults());
    };
    fails("sum", |run| run.ledger.waiting += 1);
    fails("harms", |run| run.ledger.harms.clear());
    fails("count: lost", |run| run.ledger.removed = std::mem::take(&mut run.ledger.lost));
    fails("count: Consumer", |run| run.ledger.readers[0].unread += 1);
    fails("checks", |run| run.other_checks.lost = 0);
    fails("late", |run| run.late.harms[0].cause = None);
}
