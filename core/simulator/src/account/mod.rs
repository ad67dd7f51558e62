//! The account of a run: the facts that every view of it shares, as typed values without words.
//!
//! | Fact | Where |
//! |---|---|
//! | What held up writes and reads, and for how long | [`Account::timeline`] |
//! | What has become of every record | [`Account::ledger`] |
//! | The faults, with simultaneous ones as one | [`faults`] |
//! | What happened to one record, or to each batch | [`fate`], [`BatchTracker`] |
//! | How long each write waited, and its part of the timeline | [`Account::waits`], [`Wait::phases`] |
//! | Leaders, and replicas that return | [`Account::leadership`], [`Account::rejoining`] |
//! | The controller | [`Account::vacancies`], [`Account::controller_election`], [`Account::majority`] |
//! | Groups and transactions | [`Account::membership`], [`Account::abort`] |
//! | The actions behind a change of leader or membership | [`Blame`] |
//! | What the captions and the verdict must tell | `Account::turning_points`, and `Story` for one beat |
//! | The main effects | [`Account::affected`] |
//!
//! Everything is derived on request, from the event log and from replays, so a run that nobody asks about costs nothing.

mod batches;
mod blame;
mod breakdown;
mod controllers;
mod evidence;
mod faults;
mod focus;
mod groups;
pub mod journey;
mod leaders;
mod ledger;
mod open_writes;
mod outages;
mod phases;
mod readers;
mod records;
mod repairs;
mod repeats;
mod requests;
mod returns;
mod state;
mod timeline;
mod transactions;
mod turning;
mod waits;

pub use crate::explain::states::{Flow, Remedy, State, Status, partition_status, write_status};
pub use crate::history::Position;
pub use crate::measure::controller_downtime::Vacancy;
pub use batches::{Batch, BatchTracker};
pub use blame::{Attribution, Blame, Causes, TimedAction};
pub use breakdown::{Breakdown, position_after};
pub use controllers::{ControllerElection, Majority};
pub(crate) use faults::are_one_step;
pub use faults::{Fault, fault_at, faults};
pub use focus::{Focus, SHORT_WAIT};
pub use groups::coordinator_partition;
pub use groups::{Departure, Membership};
pub use journey::{Journey, Track, fate};
pub use leaders::Leadership;
pub use ledger::{
    Harm, HarmCause, HarmKind, Ledger, LedgerTracker, Reader, Reading, RecordClass, RecordFate,
};
pub(crate) use open_writes::open_writes;
pub use outages::{Outage, outages};
pub use phases::{Phase, PhaseKind};
pub use records::{duplicates, lost_count, lost_records, single_copies};
pub use repairs::is_repair;
pub(crate) use repairs::{is_lasting, undoes};
pub use repeats::former_member;
pub use returns::{Rejoining, Truncation};
pub(crate) use state::is_deposed;
pub use state::{are_connected, leader, log_of, minority, reached, voters, working_controller};
pub use timeline::{Expiry, Interval, Lane, PartitionTimeline, Tenure, Timeline, TimelineTracker};
pub use transactions::Abort;
pub use turning::{Access, CommitObstacle, MIN_STOP, Passage, Service, Stop, Story, Turn, TurningPoint};
pub use waits::{Ending, Wait};
pub(crate) use waits::{oldest_open_batch, open_serials};

use crate::history::{History, Intervention, NoteLog, Replay};
use crate::measure::controller_downtime::ControllerDowntime;
use crate::sim::Sim;
use alloc::vec::Vec;
use core::cell::OnceCell;
use kraftscope_protocol::id::{StepId, TopicPartition};
use kraftscope_protocol::time::Span;
use waits::WaitTracker;

/// A shorter delay can be chance, because a Fetch waits for up to 500 ms.
pub const NOTICEABLE: Span = Span::millis(700);
/// How long a cluster with the default settings needs to deal with a fault. A follower leaves the ISR within 45 s, and
/// a crashed consumer its group, which then rebalances.
pub const HORIZON: Span = Span::secs(55);

/// The part of a run from a position to the cursor. It is replayed only when a fact needs that: once for the
/// ledger, and once for the timeline and the waits.
#[derive(Debug)]
pub struct Account<'a> {
    history: &'a History,
    start: Position,
    before: OnceCell<Sim>,
    ledger: OnceCell<Ledger>,
    course: OnceCell<Course>,
}

/// The facts that only a replay shows.
#[derive(Debug)]
struct Course {
    waits: Vec<Wait>,
    downtime: ControllerDowntime,
    timeline: Timeline,
    requests: requests::Undelivered,
    events: turning::EventTracker,
}

/// The retained notes after an event, up to the cursor.
pub fn notes_after(history: &History, event: StepId) -> impl DoubleEndedIterator<Item = &NoteLog> {
    history.notes(history.first_note(event.next())..history.first_note(history.event().next()))
}

/// The retained notes up to and including an event, newest first.
fn notes_back_from(history: &History, event: StepId) -> impl Iterator<Item = &NoteLog> {
    history.notes(0..history.first_note(event.next())).rev()
}

impl<'a> Account<'a> {
    /// The account from `start` to the cursor.
    pub const fn new(history: &'a History, start: Position) -> Account<'a> {
        Account { history, start, before: OnceCell::new(), ledger: OnceCell::new(), course: OnceCell::new() }
    }

    /// The same, for a caller that needs both the ledger and the timeline. One replay finds both.
    pub fn replayed(history: &'a History, start: Position) -> Account<'a> {
        let mut account = Account::new(history, start);
        let (mut tracker, mut replay) = LedgerTracker::until(history, start.event.min(history.event()));
        let course = account.follow(&mut replay, |replay| tracker.observe(replay.sim(), replay.step()));
        account.course = course.into();
        account.ledger = tracker.finish(replay.sim(), start).into();
        account
    }

    /// The cluster at the start.
    pub fn before(&self) -> &Sim {
        self.before.get_or_init(|| Replay::after(self.history, self.start.event).into_sim())
    }

    /// What has become of the run's records, and the harm to them since the start. It needs a replay of its own.
    pub fn ledger(&self) -> &Ledger {
        self.ledger.get_or_init(|| Ledger::of(self.history, self.start))
    }

    /// The user's actions, in order.
    pub fn actions(&self) -> &'a [Intervention] {
        let all = self.history.interventions();
        let count = |event: StepId| all.partition_point(|done| done.event <= event);
        all.get(count(self.start.event)..count(self.history.event())).unwrap_or_default()
    }

    /// The states of the writes and the reads.
    pub fn timeline(&self) -> &Timeline {
        &self.course().timeline
    }

    /// The faults, in order.
    pub fn faults(&self) -> Vec<Fault> {
        faults(self.history, self.start.event.next()..self.history.event().next())
    }

    /// The wait of each batch, in the order of their ends. It includes batches that were already waiting at the start.
    pub fn waits(&self) -> &[Wait] {
        &self.course().waits
    }

    /// The longest wait that ended with an acknowledgement from this partition.
    pub fn longest_wait(&self, partition: TopicPartition) -> Option<&Wait> {
        let own = self.waits().iter().filter(|wait| wait.partition == partition && wait.is_acknowledged());
        own.max_by_key(|wait| wait.span())
    }

    /// The total time without a [`working_controller`], or in which it was loading or reconnecting.
    pub fn vacancy(&self) -> Span {
        self.course().downtime.total(self.start.time, self.history.now())
    }

    /// The periods in which the cluster had lost its controller.
    pub fn vacancies(&self) -> &[Vacancy] {
        self.course().downtime.vacancies()
    }

    fn notes(&self) -> impl DoubleEndedIterator<Item = &'a NoteLog> + use<'a> {
        notes_after(self.history, self.start.event)
    }

    fn course(&self) -> &Course {
        self.course.get_or_init(|| {
            let mut sim = self.before().clone();
            sim.stop_checking();
            self.follow(&mut Replay::new(sim), |_| ())
        })
    }

    /// Advances a replay from the start to the cursor, and calls `observe` after each event.
    fn follow(&self, replay: &mut Replay, mut observe: impl FnMut(&Replay)) -> Course {
        let mut tracker = WaitTracker::new(replay.sim());
        let mut states = TimelineTracker::new(replay.sim(), self.start.time);
        let mut requests = requests::Undelivered::default();
        let mut events = turning::EventTracker::new(replay.sim());
        while replay.event() < self.history.event() && replay.advance(self.history) {
            events.observe(replay.sim(), replay.step());
            requests.observe(replay.step());
            states.observe(replay.sim(), replay.step());
            tracker.observe(replay.sim(), replay.step());
            observe(replay);
        }
        Course {
            waits: tracker.finish(Position::of(self.history)),
            requests,
            events,
            downtime: states.downtime.clone(),
            timeline: states.finish(replay.sim(), self.history.now()),
        }
    }
}
