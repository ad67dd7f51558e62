//! Splits a run into episodes. It reads the event log, simulates what lies past the run's end, and replays the
//! episodes once for their harms.

use super::harms::{self, Harms};
use super::scope::{Scope, Weight};
use super::subject::subject_for;
use super::title::Headline;
use kraftscope_core::account::{Attribution, Blame};
use kraftscope_core::beats::{self, Countdown, Position, Subject};
use kraftscope_core::config::Acks;
use kraftscope_core::history::{History, NoteLog, Replay};
use kraftscope_core::id::{NodeKind, StepId};
use kraftscope_core::node::Command;
use kraftscope_core::note::Note;
use kraftscope_core::sim::{Delivered, Sim};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::Api;
use kraftscope_core::world::action::Action;

/// How many events are searched on either side of the cursor, and the step in which that window moves.
const WINDOW_EVENTS: u64 = 40_000;
const WINDOW_STEP: u64 = 8192;
/// The most events that are simulated past the end of a run.
const MAX_FUTURE_EVENTS: u64 = 15_000;
/// The longest wait for a consequence. Kafka's default sessions and lag checks take up to 45 s.
const PATIENCE: Span = Span::secs(60);
/// Trouble that never settles is split after this long.
const MAX_DURATION: Span = Span::secs(180);
/// How long an episode lasts after its last note. A follower learns the high watermark without one.
pub(super) const TAIL: Span = Span::secs(2);
/// How long the news of a change takes to spread. Whatever happens meanwhile belongs to the same episode.
const SPREAD: Span = Span::millis(200);
/// Writes within this time of each other are one episode.
const BURST: Span = Span::millis(20);
/// The longest pause within a rebalance or a startup: a little more than a consumer's heartbeat interval.
const MAX_PAUSE: Span = Span::secs(6);

/// How much of a run a sequence may reveal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Horizon {
    /// Nothing after this event affects it, not even the choice of columns. Earlier faults are shown, so an
    /// incident whose cause is secret must not offer a sequence at all.
    Event(StepId),
    /// An unfinished episode is simulated to its end, on a copy of the cluster.
    Future,
}

/// What starts an episode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The start of the run.
    Startup,
    /// A fault, a repair or a command.
    Action(Action),
    /// A record that the user sent.
    Send,
    /// The last of this many consecutive writes that producers made by themselves.
    Writes(u32),
    /// A change without a recent action, such as a preferred leader election.
    Change(NoteLog),
}

/// A part of a run, from an action or a write until things have settled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Episode {
    /// A partition, the quorum or a group.
    pub subject: Subject,
    /// Its first event.
    pub start: Position,
    /// What starts it.
    pub cause: Cause,
    /// It has no event after this one, and none after this time.
    pub(super) limit: Position,
    /// The note that sums it up best.
    pub(super) outcome: Option<NoteLog>,
    pub(super) headline: Headline,
    pub(super) harms: Harms,
}

impl Episode {
    /// Whether a cursor at this position is within the episode, or just before its first event.
    pub fn contains(&self, at: Position) -> bool {
        self.start.event <= at.event.next() && at.event <= self.limit.event && at.time <= self.limit.time
    }

    /// Where it ends. If the cluster never settles, that depends on how far the run had been simulated.
    pub const fn limit(&self) -> Position {
        self.limit
    }

    /// The same episode with another end.
    #[must_use]
    pub const fn with_limit(self, limit: Position) -> Episode {
        Episode { limit, ..self }
    }

    pub(super) const fn is_write(&self) -> bool {
        matches!(self.cause, Cause::Send | Cause::Writes(_))
    }
}

/// The episode at `cursor`, preceded by the recent ones. The work does not depend on the length of the run; for
/// older episodes, ask again with a cursor before the first one.
pub fn episodes_until(history: &History, scene: Subject, cursor: StepId, horizon: Horizon) -> Vec<Episode> {
    let cursor = if let Horizon::Event(last) = horizon { cursor.min(last) } else { cursor };
    let mut splitter = Splitter::new(history, scene);
    splitter.read_around(history, cursor, horizon);
    // Nothing may have happened to the subject for a long time, and then its last action is the place to look.
    if splitter.drafts.first().is_none_or(|draft| draft.episode.start.event > cursor) {
        let mut earlier = history.interventions().iter().filter(|done| done.event <= cursor);
        let scope = &splitter.scope;
        let last = earlier.rfind(|done| scope.has_action(&done.action, true) || scope.is_send(&done.action));
        splitter = Splitter::new(history, scene);
        splitter.read_around(history, last.map_or(StepId(0), |done| done.event), horizon);
    }
    let mut episodes = splitter.finish(history, cursor);
    // The page asks again and again during playback, so an undisturbed workload is not replayed.
    let is_routine = |episode: &&Episode| matches!(episode.cause, Cause::Startup | Cause::Writes(_));
    let first = episodes.iter().take_while(is_routine).count();
    harms::measure(history, &mut episodes[first..]);
    episodes
}

/// The first event of the episode that follows `cursor`, if one starts soon.
pub fn next_start(history: &History, scene: Subject, cursor: StepId, horizon: Horizon) -> Option<StepId> {
    let next = |splitter: &Splitter| {
        splitter.drafts.iter().map(|draft| draft.episode.start.event).find(|start| *start > cursor)
    };
    let known = if horizon == Horizon::Future { Horizon::Event(history.end()) } else { horizon };
    let mut splitter = Splitter::new(history, scene);
    splitter.read_around(history, cursor, known);
    if horizon == Horizon::Future && splitter.reached == history.end() {
        splitter
            .simulate(history, &|splitter, sim| next(splitter).is_some() && splitter.is_settled(sim, cursor));
    }
    next(&splitter)
}

/// Every episode up to the cursor of a run, without anything after it.
pub fn episodes(history: &History, scene: Subject) -> Vec<Episode> {
    let mut splitter = Splitter::new(history, scene);
    splitter.read(history, StepId(1), history.event());
    let mut episodes = splitter.finish(history, history.event());
    harms::measure(history, &mut episodes);
    episodes
}

/// An episode that later events can still join.
#[derive(Debug)]
struct Draft {
    episode: Episode,
    /// The time of its last relevant event.
    active: Time,
    /// The time of its last action or change.
    disturbed: Time,
    /// Whether its actions have changed nothing yet.
    awaits_change: bool,
    /// Whether it has had a write since it was disturbed. The first one shows the outcome.
    has_write: bool,
    /// Whether it has elected a partition's leader that no producer has heard of yet.
    awaits_producer: bool,
    attribution: Attribution,
}

#[derive(Debug)]
struct Splitter {
    scope: Scope,
    drafts: Vec<Draft>,
    blame: Blame,
    /// Whether a producer is waiting for a response.
    is_writing: bool,
    /// When the user last sent a record.
    requested: Option<Time>,
    /// The last event that has been read.
    reached: StepId,
}

impl Splitter {
    fn new(history: &History, scene: Subject) -> Splitter {
        let scope = Scope::new(history, subject_for(history, scene));
        Splitter {
            blame: Blame::new(scope.mode, scope.partition),
            scope,
            drafts: Vec::new(),
            is_writing: false,
            requested: None,
            reached: StepId(0),
        }
    }

    fn read_around(&mut self, history: &History, cursor: StepId, horizon: Horizon) {
        let first = StepId(cursor.0.saturating_sub(WINDOW_EVENTS) / WINDOW_STEP * WINDOW_STEP);
        let last = history.end().min(StepId(cursor.0.saturating_add(WINDOW_EVENTS)));
        self.read(history, first, if let Horizon::Event(limit) = horizon { last.min(limit) } else { last });
        if horizon == Horizon::Future && last == history.end() {
            self.simulate(history, &|splitter, sim| splitter.is_settled(sim, cursor));
        }
    }

    fn read(&mut self, history: &History, first: StepId, last: StepId) {
        let mut notes = history.notes(history.first_note(first)..u64::MAX);
        let mut next_note = notes.next();
        let mut script = history.interventions();
        for (event, step) in history.steps(first..last.next()) {
            let mut is_scripted = false;
            while let [done, later @ ..] = script
                && done.event.0 <= event.0
            {
                is_scripted = done.event == event;
                script = later;
            }
            // Nearly every event is a scheduled message or timer, which matters only through its notes.
            if is_scripted || event.0 == 1 || !matches!(step.action, Action::Deliver(_) | Action::Fire(..)) {
                self.on_event(Position { event, time: step.time }, &step.action, is_scripted);
            }
            while let Some(log) = next_note
                && log.event.0 <= event.0
            {
                self.on_note(log, step.delivered);
                self.blame.observe(log);
                next_note = notes.next();
            }
        }
        self.reached = last;
    }

    /// Runs ahead until `is_done`, which it asks once per simulated second.
    fn simulate(&mut self, history: &History, is_done: &dyn Fn(&Splitter, &Sim) -> bool) {
        let mut replay = Replay::after(history, history.end());
        let mut next_check = replay.sim().now();
        let deadline = next_check + PATIENCE;
        while replay.event().0 < history.end().0 + MAX_FUTURE_EVENTS && replay.sim().now() < deadline {
            if replay.sim().now() >= next_check {
                if is_done(self, replay.sim()) {
                    break;
                }
                next_check = replay.sim().now() + Span::secs(1);
            }
            if !replay.advance_or_simulate(history) {
                break;
            }
            let step = replay.step();
            if let Some(action) = &step.action {
                self.on_event(Position { event: step.event, time: step.time }, action, false);
            }
            for &note in &step.notes {
                let log = NoteLog { event: step.event, time: step.time, node: step.node, note };
                self.on_note(&log, step.delivered);
                self.blame.observe(&log);
            }
        }
        self.reached = replay.event();
    }

    fn is_settled(&self, sim: &Sim, cursor: StepId) -> bool {
        let count = self.drafts.partition_point(|draft| draft.episode.start.event <= cursor);
        let (past, later) = self.drafts.split_at(count);
        let Some(current) = past.last() else { return true };
        if later.iter().any(|draft| !draft.episode.is_write()) {
            return true;
        }
        let is_group = matches!(self.scope.subject, Subject::Group(_));
        let is_shutdown = matches!(current.episode.cause, Cause::Action(Action::Call(_, Command::ShutDown)));
        let pause = if is_group || is_shutdown || current.awaits_change { MAX_PAUSE } else { TAIL };
        if sim.now() < current.active + pause {
            return current.episode.is_write() && !later.is_empty();
        }
        let view = sim.view(0);
        let mut subjects = vec![self.scope.subject];
        if is_group {
            subjects.extend(self.scope.partition.map(Subject::Partition));
        }
        let is_waiting = |subject| beats::countdowns(sim, &view, subject).iter().any(Countdown::is_trouble);
        // A producer that is busy with other partitions finds out when it next writes to this one.
        let will_ask = current.awaits_producer && current.episode.cause != Cause::Startup;
        let has_backlog = self.scope.subject.partition().is_some()
            && view
                .producers
                .iter()
                .any(|producer| producer.queued > 0 || (will_ask && producer.interval > Span::ZERO));
        sim.now() > current.active + PATIENCE || !(has_backlog || subjects.into_iter().any(is_waiting))
    }

    fn on_event(&mut self, at: Position, action: &Action, is_scripted: bool) {
        if at.event == StepId(1) && !is_scripted {
            self.begin(at, Cause::Startup);
        } else if self.scope.is_send(action) {
            self.requested = Some(at.time);
        } else if self.scope.has_action(action, is_scripted) && (is_scripted || at.time > Time::ZERO) {
            self.on_action(at, action);
        }
    }

    fn on_action(&mut self, at: Position, action: &Action) {
        self.blame.actions.push((at, *action));
        let joins = self.open(at.time).is_some_and(|draft| match draft.episode.cause {
            Cause::Startup => false,
            Cause::Send | Cause::Writes(_) => {
                // With acks=0, nobody waits for a write that is still on its way.
                let is_open = self.is_writing || draft.active == draft.episode.start.time;
                is_open && at.time < draft.episode.start.time + SPREAD
            }
            _ => draft.awaits_change || at.time < draft.disturbed + SPREAD,
        });
        if !joins {
            self.begin(at, Cause::Action(*action));
        }
        let draft = self.disturb(at.time);
        draft.awaits_change = true;
        if draft.episode.is_write() {
            draft.episode.cause = Cause::Action(*action);
        }
    }

    fn on_note(&mut self, log: &NoteLog, via: Option<Delivered>) {
        let at = Position { event: log.event, time: log.time };
        match self.scope.weigh(log.node, &log.note) {
            None | Some(Weight::Detail) => return,
            Some(Weight::Change) => self.on_change(at, log),
            Some(Weight::Write) => {
                self.on_write(at);
                self.is_writing = !matches!(log.note, Note::BatchSent { acks: Acks::Zero, .. });
            }
            Some(Weight::WriteEnd) => self.is_writing = false,
            // A real client does not report that it has sent a batch.
            Some(Weight::Progress) if via.is_some_and(|via| via.request && via.is(Api::Produce)) => {
                self.on_write(at);
            }
            Some(Weight::Progress) => {}
        }
        if let Some(draft) = self.drafts.last_mut().filter(|draft| at.time < draft.active + PATIENCE) {
            draft.active = at.time;
            match log.note {
                Note::LeaderElected { .. } | Note::RaftLeaderElected { .. } => draft.awaits_producer = true,
                Note::MetadataUpdated { .. }
                    if log.node.is_some_and(|node| node.kind() == NodeKind::Producer) =>
                {
                    draft.awaits_producer = false;
                }
                _ => {}
            }
        }
    }

    fn on_write(&mut self, at: Position) {
        let joins = self.open(at.time).is_some_and(|draft| match draft.episode.cause {
            Cause::Startup => false,
            _ if self.is_writing => true,
            Cause::Send | Cause::Writes(_) => at.time < draft.episode.start.time + BURST,
            // A producer with a backlog sends its next batch in the event that acknowledges the last one.
            _ if draft.has_write => at.time == draft.active || at.time < draft.disturbed + SPREAD,
            _ => draft.awaits_change || draft.awaits_producer || at.time < draft.active + TAIL,
        });
        if !joins {
            let is_requested = self.requested.is_some_and(|time| at.time < time + TAIL);
            self.begin(at, if is_requested { Cause::Send } else { Cause::Writes(1) });
        }
        self.requested = None;
        if let Some(draft) = self.drafts.last_mut() {
            draft.has_write = true;
        }
    }

    /// A change belongs to the last disturbance, together with the writes that went on in between.
    fn on_change(&mut self, at: Position, log: &NoteLog) {
        let origin = self.drafts.iter().rposition(|draft| !draft.episode.is_write()).filter(|&index| {
            let draft = &self.drafts[index];
            match draft.episode.cause {
                Cause::Startup => index + 1 == self.drafts.len() && at.time < draft.active + MAX_PAUSE,
                _ => draft.is_open(at.time),
            }
        });
        match origin {
            Some(index) => self.drafts.truncate(index + 1),
            None => self.begin(at, Cause::Change(*log)),
        }
        let draft = self.disturb(at.time);
        draft.awaits_change = matches!(
            log.note,
            Note::GroupMemberJoined { .. } | Note::RebalanceBegan { .. } | Note::GenerationBegan { .. }
        );
        let known = draft.episode.outcome.and_then(|known| outcome_rank(&known.note));
        if outcome_rank(&log.note).is_some_and(|rank| Some(rank) >= known) {
            draft.episode.outcome = Some(*log);
        }
        if let Some(draft) = self.drafts.last_mut() {
            self.blame.explain(draft.episode.start.event, log, &mut draft.attribution);
        }
    }

    fn open(&self, now: Time) -> Option<&Draft> {
        self.drafts.last().filter(|draft| draft.is_open(now))
    }

    fn begin(&mut self, start: Position, cause: Cause) {
        self.drafts.push(Draft {
            episode: Episode {
                subject: self.scope.subject,
                start,
                cause,
                limit: start,
                outcome: None,
                headline: Headline::default(),
                harms: Harms::default(),
            },
            active: start.time,
            disturbed: start.time,
            awaits_change: false,
            has_write: false,
            awaits_producer: false,
            attribution: Attribution::default(),
        });
    }

    fn disturb(&mut self, now: Time) -> &mut Draft {
        let draft = self.drafts.last_mut().expect("an episode has begun");
        draft.active = now;
        draft.disturbed = now;
        draft.has_write = false;
        draft
    }

    /// The episodes that start by `cursor`. Of consecutive writes of a workload, only the last is kept.
    fn finish(self, history: &History, cursor: StepId) -> Vec<Episode> {
        let mut episodes: Vec<Episode> = Vec::new();
        for (index, draft) in self.drafts.iter().enumerate() {
            if draft.episode.start.event > cursor {
                break;
            }
            let next = self.drafts.get(index + 1).map(|next| next.episode.start.event);
            let limit = Position {
                event: next.map_or(self.reached, |next| StepId(next.0 - 1)),
                time: draft.active + if draft.awaits_change { PATIENCE } else { TAIL },
            };
            let mut episode = Episode { limit, ..draft.episode };
            if let Cause::Action(_) = episode.cause {
                episode.headline =
                    Headline::new(history, &self.scope, &episode, &self.blame, &draft.attribution);
            }
            if let (Cause::Writes(_), Some(Cause::Writes(count))) =
                (episode.cause, episodes.last().map(|last| last.cause))
            {
                episode.cause = Cause::Writes(count + 1);
                episodes.pop();
            }
            episodes.push(episode);
        }
        episodes
    }
}

impl Draft {
    fn is_open(&self, now: Time) -> bool {
        now < self.active + PATIENCE && now < self.episode.start.time + MAX_DURATION
    }
}

/// How well a note sums up an episode, if at all.
const fn outcome_rank(note: &Note) -> Option<u8> {
    match note {
        Note::IsrChanged { .. } => Some(0),
        Note::LeaderElected { .. }
        | Note::PartitionLeaderless { .. }
        | Note::RaftLeaderElected { .. }
        | Note::BecameQuorumLeader { .. }
        | Note::ControllerElected { .. }
        | Note::RebalanceCompleted { .. } => Some(1),
        _ => None,
    }
}
