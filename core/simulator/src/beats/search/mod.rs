//! Finds the next beat by running a copy of the cluster ahead. The history and its cursor stay unchanged.

mod folding;

use super::classify::Classifier;
use super::grouping::{Grouping, MERGE_WINDOW};
use super::metadata::{self, Observer};
use super::obstacle::StateSampler;
use super::pulse::PulseSampler;
use super::raft::RaftObserver;
use super::repeats::Repeats;
use super::watermarks::Watermarks;
use super::{
    Beat, Countdown, Fact, Finder, Kind, Part, Position, Subject, Timeout, background, countdowns, sites,
};
use crate::account::NOTICEABLE;
use crate::history::{History, NoteLog, Replay};
use crate::sim::Sim;
use crate::view::{ClusterView, Detail};
use crate::world::action::Action;
use crate::world::step::{Delivered, Step};
use alloc::boxed::Box;
use alloc::vec::Vec;
use folding::folds;
use kraftscope_protocol::id::{StepId, TopicPartition};
use kraftscope_protocol::node::Command;
use kraftscope_protocol::note::{Note, NoteLane};
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::Api;

/// The minimum length at which a gap without a countdown becomes a beat.
const MIN_IDLE_SPAN: Span = Span::millis(1500);
/// In a run without a known end, a wait ends after this many events.
pub(super) const MAX_WAIT_EVENTS: u64 = 60_000;
/// The interval between refreshes of the running timers. It grows during a long wait.
const REFRESH: Span = Span::millis(400);
const MAX_PARTS: usize = 96;
/// The sides of a split network are recognised from all of its links, and each has an action and a note.
const MAX_CUT_PARTS: usize = 1024;
/// The number of recent notes to search for what led to a beat.
const RECENT_NOTES: usize = 400;
/// The same for an earlier attempt or read, which can be a whole session timeout ago.
const EARLIER_NOTES: usize = 5000;

/// The part of a run to search for beats.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Stretch {
    /// The end position, or `None` if the run continues indefinitely.
    pub until: Option<Position>,
    /// Whether the records of a steady workload form beats while the cluster is healthy. Records sent individually
    /// always do.
    pub workload: bool,
}

/// The result of [`Search::advance`].
#[derive(Debug)]
pub enum Progress {
    /// The budget is used up. Call again.
    Pending,
    /// The next beat and, unless it is a wait or idle beat, the cluster state at its end.
    Found(Box<Beat>, Option<Box<Sim>>),
    /// The stretch has no more beats.
    End,
}

/// A search for one beat, which can be spread over several frames.
#[derive(Debug)]
pub struct Search {
    classifier: Classifier,
    stretch: Stretch,
    replay: Replay,
    /// The beat so far. Its kind is [`Kind::Idle`] until the first fact is found.
    beat: Beat,
    /// The cluster at `beat.to`.
    after: Option<Box<Replay>>,
    running: Vec<Countdown>,
    /// The latest reading of every timer that has run since the beat began.
    seen: Vec<Countdown>,
    /// Whether records have reached a partition outside the subject during the beat.
    wrote_elsewhere: bool,
    /// The latest batch that a producer retried before the beat's first fact.
    resent: Option<Part>,
    /// The divergences and the successors that leaders have reported since the beat began.
    reports: Vec<NoteLog>,
    /// The time by which the loss that the previous beat has caused is certain. It ends an idle beat.
    loss_due: Option<Time>,
    /// The time at which `running` and `workload_is_routine` become stale.
    refresh_at: Time,
    /// Whether the workload's records count as routine traffic.
    workload_is_routine: bool,
    pub(super) finder: Finder,
    /// The attempts that are left out. They are known from the first event on.
    repeats: Repeats,
    sampler: PulseSampler,
    states: StateSampler,
    /// `None` unless a follower's high watermark can form a beat.
    watermarks: Option<Watermarks>,
    /// `None` unless the subject is the metadata.
    metadata: Option<Observer>,
    /// `None` unless the subject is a Raft group.
    raft: Option<RaftObserver>,
}

impl Search {
    /// Starts a search from the state `sim`, with the clock at `time`.
    pub fn new(sim: Sim, time: Time, subject: Subject, stretch: Stretch) -> Search {
        let from = Position { event: sim.event(), time: time.max(sim.now()) };
        let view = outline(&sim, subject);
        let parts = Vec::new();
        let pulses = Vec::new();
        let sites = Vec::new();
        let beat = Beat {
            subject,
            kind: Kind::Idle,
            from,
            to: from,
            parts,
            background: Vec::new(),
            countdown: None,
            pulses,
            sites,
        };
        let running = countdowns(&sim, &view, subject);
        let workload_is_routine = folds(&view, &running, stretch);
        Search {
            classifier: Classifier { subject, view },
            stretch,
            metadata: (subject == Subject::Metadata).then(|| Observer::new(&sim)),
            raft: RaftObserver::of(subject, &sim),
            replay: Replay::new(sim),
            beat,
            after: None,
            seen: running.clone(),
            wrote_elsewhere: false,
            resent: None,
            reports: Vec::new(),
            loss_due: None,
            running,
            refresh_at: from.time + REFRESH,
            workload_is_routine,
            finder: Finder::new(subject),
            repeats: Repeats::default(),
            sampler: PulseSampler::new(),
            states: StateSampler::new(subject, from),
            watermarks: None,
        }
    }

    pub(super) fn with_follower_watermarks(mut self) -> Search {
        self.watermarks = Watermarks::of(self.classifier.subject, &self.classifier.view);
        self
    }

    /// Examines up to `budget` more events.
    pub fn advance(&mut self, history: &History, budget: u64) -> Progress {
        if self.finder.omits_repeats && self.replay.event() == self.beat.from.event {
            self.find_repeats(history);
        }
        if self.replay.event() == self.beat.from.event {
            self.loss_due = self.find_loss(history);
        }
        for _ in 0..budget {
            let last = Position {
                event: self.replay.event(),
                time: self.replay.sim().now().max(self.beat.from.time),
            };
            if let Some(until) = self.stretch.until.filter(|until| last.event >= until.event) {
                return self.finish(history, until.max(last));
            }
            let has_event = match (&mut self.metadata, &mut self.raft) {
                (Some(observer), _) => observer.advance(&mut self.replay, history),
                (_, Some(observer)) => observer.advance(&mut self.replay, history),
                _ => self.replay.advance_or_simulate(history),
            };
            if !has_event {
                return self.finish(history, last);
            }
            self.note_reports();
            let found = if self.is_open() { self.extend(history) } else { self.open(history, last.event) };
            if let Some(found) = found {
                return found;
            }
        }
        Progress::Pending
    }

    /// The timers that are running after the latest event.
    fn timers(&self) -> Vec<Countdown> {
        self.timers_in(&outline(self.replay.sim(), self.classifier.subject))
    }

    fn timers_in(&self, view: &ClusterView) -> Vec<Countdown> {
        let mut timers = countdowns(self.replay.sim(), view, self.classifier.subject);
        timers.retain(|timer| !self.repeats.has_timer(timer));
        timers
    }

    fn note_reports(&mut self) {
        let Step { event, time, node, .. } = *self.replay.step();
        let notes = self
            .replay
            .step()
            .notes
            .iter()
            .filter(|note| matches!(note, Note::LogDiverged { .. } | Note::SuccessorChosen { .. }));
        self.reports.extend(notes.map(|&note| NoteLog { event, time, node, note }));
    }

    fn is_open(&self) -> bool {
        !self.beat.parts.is_empty()
    }

    /// The facts of the latest event and the kind of the most important one.
    fn facts(&mut self, history: &History) -> (Vec<Part>, Option<Kind>) {
        let script = history.interventions();
        let scripted = script.binary_search_by_key(&self.replay.event(), |done| done.event).ok();
        let mut parts = self.classifier.parts(self.replay.step(), scripted.is_some());
        self.drop_distractions(history, &mut parts);
        // Only the script knows which message was dropped or delayed.
        if let Some(message) = scripted.and_then(|index| script[index].message) {
            for part in &mut parts {
                part.node = Some(message.to);
                part.via = Some(Delivered { from: message.from, api: message.api, request: message.request });
            }
        }
        parts.extend(self.metadata.iter().flat_map(Observer::parts));
        if parts.is_empty() {
            parts.extend(self.raft.as_ref().and_then(|raft| raft.read_check(&self.replay, history)));
        }
        let learned = self.watermarks.as_mut().and_then(|known| known.update(&self.replay));
        // It must neither join nor interrupt another beat.
        if parts.is_empty() && self.beat.parts.first().is_none_or(Part::is_follower_watermark) {
            parts.extend(learned);
        }
        let kind = parts.iter().filter_map(|part| part.kind).max();
        (parts, kind)
    }

    /// Handles an event before the beat's first fact. `previous` is the event before it.
    fn open(&mut self, history: &History, previous: StepId) -> Option<Progress> {
        if let Some(time) = self.loss_due.filter(|due| self.replay.step().time > *due) {
            return Some(self.lapse(Position { event: previous, time }, None, None));
        }
        let (parts, kind) = self.facts(history);
        if self.finder.has_late_messages && previous == self.beat.from.event {
            self.resent = self.retry_in_flight(history);
        }
        let just_before = Position { event: previous, time: self.replay.step().time };
        let Some(kind) = kind.filter(|kind| !self.is_routine(history, *kind, &parts)) else {
            if let Some(limit) = self.idle_deadline().filter(|limit| self.replay.step().time > *limit) {
                let countdown = self.still_running(limit);
                return Some(self.lapse(Position { event: previous, time: limit }, countdown, None));
            }
            self.resent = parts.iter().copied().find(Part::is_resend).or(self.resent);
            if let Some(pulse) = self.classifier.pulse(self.replay.step(), &parts)
                && self.raft.as_ref().is_none_or(|raft| raft.shows(&pulse, self.replay.sim()))
            {
                self.sampler.add(&mut self.beat, pulse);
            }
            self.states.observe(self.replay.sim());
            self.refresh();
            return None;
        };
        let settings = &self.replay.sim().world().genesis.settings;
        let ending = parts.iter().find_map(|part| {
            Some((Countdown::ended_by(part, &self.seen, self.beat.from.time, settings)?, part))
        });
        // A user can fire a timer while messages keep resetting it. Only a voter without a leader waited for it anyway.
        let is_fired = parts.iter().any(|part| {
            matches!(part.fact, Fact::Action(Action::Fire(..) | Action::Call(_, Command::ElectLeader { .. })))
        });
        let (ended, expiry) =
            ending.filter(|(timer, _)| !is_fired || timer.timeout == Timeout::Election).unzip();
        let countdown = ended.or_else(|| self.still_running(just_before.time));
        if self.is_worth_a_beat(just_before.time, countdown) && !self.is_short_pause(just_before, countdown) {
            return Some(self.lapse(just_before, countdown, expiry.and_then(Part::partition)));
        }
        self.absorb(history, kind, parts);
        let sender = self.replay.step().delivered.map(|message| message.from);
        self.beat.parts.extend(self.resent.filter(|part| kind == Kind::Append && part.node == sender));
        None
    }

    /// The timer that was running at `time`, just before the latest event. `running` may be stale, so a timer in it
    /// counts only if it is still running or if that event could have stopped it.
    fn still_running(&self, time: Time) -> Option<Countdown> {
        if time.since(self.beat.from.time) < MERGE_WINDOW {
            return None;
        }
        let now = self.timers();
        let is_intervention =
            self.replay.step().notes.iter().any(|note| note.row().lane == Some(NoteLane::Faults));
        // A process that resumes renews no session but its own.
        let is_resumption = matches!(self.replay.step().action, Some(Action::Resume(_)));
        let stopped = |countdown: &&Countdown| {
            (is_intervention && !(is_resumption && countdown.timeout == Timeout::BrokerSession))
                || self.replay.step().node == Some(countdown.node)
        };
        let known = self.running.iter().find(|timer| now.contains(timer) || stopped(timer));
        // A poll timer starts with an action, so one that is not known yet did not explain the wait.
        let is_older = |countdown: &&Countdown| {
            // The start of a replica's election timer is an estimate, so this event may have started it.
            let is_restarted = countdown.timeout == Timeout::RaftElection && stopped(countdown);
            !is_intervention && !is_restarted && countdown.since < time && countdown.timeout != Timeout::Poll
        };
        known.or_else(|| now.iter().find(is_older)).copied()
    }

    /// Handles an event after the beat's first fact.
    fn extend(&mut self, history: &History) -> Option<Progress> {
        if self.grouping().is_over(self.replay.step().time) {
            return Some(
                self.finish(history, Position { event: self.replay.event(), time: self.replay.step().time }),
            );
        }
        let (mut parts, mut kind) = self.facts(history);
        self.wrote_elsewhere |= kind.is_none()
            && self.replay.step().delivered.is_some_and(|message| message.is(Api::Produce))
            && self.replay.step().notes.iter().any(|note| matches!(note, Note::RecordsAppended { .. }));
        if kind == Some(Kind::Ballot) && self.grouping().is_late(&parts) {
            parts.iter_mut().for_each(|part| part.kind = None);
            kind = None;
        }
        match kind.map(|kind| (kind, self.grouping().merged(kind, &parts))) {
            None if parts.is_empty() => {}
            None => self.absorb(history, self.beat.kind, parts),
            Some((_, Some(merged))) => self.absorb(history, merged, parts),
            Some((kind, None)) if self.is_routine(history, kind, &parts) => {}
            Some((_, None)) => return Some(self.finish(history, self.beat.to)),
        }
        None
    }

    fn grouping(&self) -> Grouping<'_> {
        Grouping {
            beat: &self.beat,
            view: &self.classifier.view,
            net: self.replay.sim().net(),
            metadata: self.metadata.as_ref(),
            is_terse: self.finder.omits_routine,
        }
    }

    fn absorb(&mut self, history: &History, kind: Kind, parts: Vec<Part>) {
        self.beat.kind = kind;
        self.beat.to = Position { event: self.replay.event(), time: self.replay.step().time };
        let limit = if kind == Kind::Cut || kind.is_metadata() { MAX_CUT_PARTS } else { MAX_PARTS };
        let remaining = limit.saturating_sub(self.beat.parts.len());
        let is_first = self.beat.main().next().is_none();
        self.beat.parts.extend(parts.into_iter().take(if is_first { usize::MAX } else { remaining }));
        // Simulating a few events twice costs less than copying a large cluster for every fact.
        let after = self.after.get_or_insert_with(|| Box::new(self.replay.clone()));
        while after.event() < self.replay.event() && after.advance_or_simulate(history) {}
    }

    /// Ends the search, which has examined events up to `reached`.
    fn finish(&mut self, history: &History, reached: Position) -> Progress {
        if !self.is_open() {
            let countdown = self.timers().first().copied();
            return if self.is_worth_a_beat(reached.time, countdown) {
                self.lapse(reached, countdown, None)
            } else {
                Progress::End
            };
        }
        if self.beat.kind == Kind::Send && self.grouping().is_over(reached.time) && !self.wrote_elsewhere {
            self.beat.kind = Kind::Stall;
            self.beat
                .parts
                .iter_mut()
                .filter(|part| part.kind == Some(Kind::Send))
                .for_each(|part| part.kind = Some(Kind::Stall));
        }
        metadata::add_background(&mut self.beat, history);
        if self.beat.kind == Kind::Leader {
            self.recall_election(history);
        }
        let before = &self.classifier.view;
        let stopped_sender = background::stopped_sender(&self.beat, before);
        self.beat.background.extend(stopped_sender);
        let earlier_read = self.beat.main().find_map(|part| self.earlier_read(history, part));
        self.beat.background.extend(earlier_read);
        if let Some(after) = &self.after {
            let state: Vec<_> = self
                .beat
                .main()
                .enumerate()
                .filter_map(|(index, part)| background::of_state(part, index == 0, before, after.sim()))
                .collect();
            self.beat.background.extend(state);
        }
        if self.beat.parts.iter().any(|part| {
            matches!(
                part.kind,
                Some(Kind::PreVote | Kind::Candidate | Kind::Ballot | Kind::Activate | Kind::Truncate)
            )
        }) {
            let mut earlier: Vec<NoteLog> = self.reports.iter().rev().copied().collect();
            // The last commit of the previous leader can be a long outage ago.
            let count = if self.beat.kind == Kind::Activate { EARLIER_NOTES } else { RECENT_NOTES };
            earlier.extend(self.earlier_notes(history).take(count).copied());
            let background = background::of(&self.beat, before, &earlier);
            self.beat.background.extend(background);
        }
        if let Some(after) = &self.after
            && self.beat.kind >= Kind::Action
            && !before.sites.is_empty()
        {
            self.beat.sites =
                sites::affected(&self.beat, before, &after.sim().view_in(Detail::Offsets).sites);
        }
        Progress::Found(
            Box::new(self.beat.clone()),
            self.after.take().map(|after| Box::new(after.into_sim())),
        )
    }

    /// Adds the controller's decision to a beat in which a broker learns that it is the leader. The decision may belong
    /// to the previous beat, in which the old leader was fenced. A much earlier one keeps its own position.
    fn recall_election(&mut self, history: &History) {
        let Some(Note::BecameLeader { partition: led, epoch, .. }) =
            self.beat.main().next().and_then(Part::note)
        else {
            return;
        };
        let found = self.recent_notes(history).into_iter().find(|log| match log.note {
            Note::LeaderElected { partition, leader_epoch, .. } => partition == led && leader_epoch == epoch,
            _ => false,
        });
        if let Some(log) = found {
            let is_old = log.time + NOTICEABLE < self.beat.to.time;
            self.beat.parts.push(Part {
                kind: None,
                at: if is_old { Position { event: log.event, time: log.time } } else { self.beat.from },
                node: log.node,
                fact: Fact::Note(log.note),
                via: None,
            });
        }
    }

    /// The latest notes before the beat, newest first.
    fn recent_notes(&self, history: &History) -> Vec<NoteLog> {
        self.earlier_notes(history).take(RECENT_NOTES).copied().collect()
    }

    fn earlier_notes<'h>(&self, history: &'h History) -> impl Iterator<Item = &'h NoteLog> + use<'h> {
        let end = history.first_note(self.beat.from.event.next().min(history.end().next()));
        history.notes(0..end).rev().take(EARLIER_NOTES)
    }

    fn is_worth_a_beat(&self, until: Time, countdown: Option<Countdown>) -> bool {
        let least = countdown.map_or(MIN_IDLE_SPAN, |countdown| {
            Span(countdown.limit.0 / 8).clamp(MERGE_WINDOW, MIN_IDLE_SPAN)
        });
        until.since(self.beat.from.time) >= least
    }

    /// Ends the search with a wait or an idle beat. `expired` is the partition whose timer runs out at its end.
    fn lapse(&self, to: Position, countdown: Option<Countdown>, expired: Option<TopicPartition>) -> Progress {
        let kind = if countdown.is_some() { Kind::Wait } else { Kind::Idle };
        let mut subject = self.beat.subject;
        if let Some(timer) = countdown.filter(Countdown::is_of_replica)
            && subject.partition().is_none()
        {
            let partition = expired
                .or_else(|| timer.partition(self.replay.sim(), &outline(self.replay.sim(), subject)))
                .or_else(|| timer.partition(self.replay.sim(), &self.classifier.view));
            subject = partition.map_or(subject, Subject::Partition);
        }
        let background = match (kind, self.states.obstacle()) {
            (Kind::Idle, Some(obstacle)) => {
                Vec::from([background::of_obstacle(obstacle, self.beat.from, to)])
            }
            _ => Vec::from_iter(
                countdown
                    .and_then(|it| background::of_wait(it, subject.partition(), &self.classifier.view, to)),
            ),
        };
        Progress::Found(
            Box::new(Beat {
                subject,
                kind,
                to,
                countdown,
                parts: Vec::new(),
                background,
                ..self.beat.clone()
            }),
            None,
        )
    }

    /// The time at which a search in an endless run gives up waiting for a fact.
    fn idle_deadline(&self) -> Option<Time> {
        if self.stretch.until.is_some() {
            return None;
        }
        if self.replay.event().0 - self.beat.from.event.0 > MAX_WAIT_EVENTS {
            return Some(Time(self.replay.step().time.0.saturating_sub(1)).max(self.beat.to.time));
        }
        // Kafka detects some expiries late, by up to half the timeout.
        let waited = self.running.first().map(|timer| timer.due() + Span(timer.limit.0 / 2));
        Some(
            waited
                .unwrap_or_default()
                .max(self.beat.from.time + self.finder.max_idle_span)
                .max(self.beat.to.time),
        )
    }

    fn refresh(&mut self) {
        let now = self.replay.sim().now();
        self.beat.to.time = self.beat.to.time.max(now);
        if now < self.refresh_at {
            return;
        }
        self.refresh_at = now + REFRESH.max(Span(now.since(self.beat.from.time).0 / 4));
        let view = outline(self.replay.sim(), self.classifier.subject);
        self.running = self.timers_in(&view);
        self.seen
            .retain(|old| self.running.iter().all(|new| (new.timeout, new.node) != (old.timeout, old.node)));
        self.seen.splice(0..0, self.running.iter().copied());
        self.workload_is_routine = folds(&view, &self.running, self.stretch);
    }
}

/// The view that a search needs. Segments matter only for the retention timer of a subject that shows them.
pub(super) fn outline(sim: &Sim, subject: Subject) -> ClusterView {
    sim.view_in(if matches!(subject, Subject::Cluster | Subject::Metadata) {
        Detail::Offsets
    } else {
        Detail::Entries(0)
    })
}
