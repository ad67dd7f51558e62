//! The simulator: the world, the messages in flight, and the only function that changes them.
//!
//! [`Sim::next`] is the timed scheduler and [`Sim::enabled`] lists every legal action; both read the same state.
//! [`Sim::apply`] performs an action and reports its effects. Randomness comes from four independent streams (latency,
//! timers, faults, choices), so that changing one parameter does not affect the others.
//!
//! At the same instant, messages come before timers, and lower packet numbers come first.
//!
//! Some functions that run for every event are `#[inline(always)]`. `cargo xtask speed --instructions` shows the effect.

pub mod acked_records;
mod administrator;
mod clocks;
mod closed_connections;
mod connections;
mod cut_links;
mod decisions;
mod effects;
mod faults;
mod inputs;
mod machines;
mod memory;
mod random_faults;
mod setup;
mod skipped;

pub use crate::world::step::{Delivered, NotEnabled, Step};
pub use cut_links::MAX_HELD_MESSAGES;
pub use faults::talks;

use crate::check::Checker;
use crate::measure::Meter;
use crate::world::action::{Action, Rate};
use crate::world::genesis::{Genesis, GenesisError};
use crate::world::net::Net;
use crate::world::queue::{Due, InFlight, Queue};
use crate::world::{Health, World};
use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::id::{CallId, NodeId, PacketId, StepId};
use kraftscope_protocol::node::Out;
use kraftscope_protocol::rng::Rng;
use kraftscope_protocol::rule::Override;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::Time;

/// A message held at a cut link. TCP retransmits it when the link heals.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Held {
    /// The packet id.
    pub id: PacketId,
    /// When it would have arrived.
    pub due: Time,
    /// The packet.
    pub packet: InFlight,
    /// When its sender's kernel gives it up, once the connection is closed.
    pub expires: Option<Time>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Streams {
    latency: Rng,
    timers: Rng,
    faults: Rng,
    choices: Rng,
}

/// A running cluster.
#[derive(Clone, Debug)]
pub struct Sim {
    world: World,
    queue: Queue,
    net: Net,
    rates: ShortMap<Rate, u32>,
    streams: Streams,
    /// Actions that the simulator has queued itself: starting processes, creating topics and random faults.
    pending: VecDeque<Action>,
    setup: setup::Setup,
    next_roll: Option<Time>,
    /// Timed pauses: the end time, the node and the event that started the pause.
    pauses: Vec<(Time, NodeId, StepId)>,
    /// Processes that are starting: the end time, the node and the event that started it.
    starts: Vec<(Time, NodeId, StepId)>,
    /// The requests that administrators are waiting on, oldest first.
    admin_requests: Vec<administrator::Request>,
    /// The arrival time of the last message in each direction, by the slot indexes of both ends. This preserves message
    /// order. Rows stay short because clients come last and do not talk to each other.
    last_arrival: Vec<Vec<Time>>,
    /// Messages held at a cut link until it heals.
    held: Vec<Held>,
    /// The connections that were closed behind links that are still cut, and so cannot have been opened again.
    closed: Vec<closed_connections::Connection>,
    /// The overrides whose cases have not come up yet, at most one per node.
    overrides: Vec<Override>,
    next_call: CallId,
    event: StepId,
    /// The time of the last event. The clock is later after [`Sim::wait`].
    event_time: Time,
    handled: u64,
    messages: u64,
    acked_records: acked_records::AckedRecords,
    first_positions: Arc<Vec<skipped::FirstPosition>>,
    forward_resets: Vec<skipped::ForwardReset>,
    checker: Option<Checker>,
    meter: Option<Box<Meter>>,
    out: Out,
}

impl Sim {
    /// Creates the cluster described by `genesis`, with no process started. Errors name the invalid field and how to
    /// fix it.
    pub fn new(genesis: Genesis) -> Result<Sim, GenesisError> {
        genesis.validate()?;
        let genesis = Arc::new(genesis);
        let seed = genesis.seed;
        let mut pending: VecDeque<Action> =
            genesis.controller_ids().chain(genesis.zookeeper_ids()).map(Action::Start).collect();
        pending.extend(genesis.first_broker_ids().map(Action::Start));
        let mut sim = Sim {
            world: World::new(genesis.clone()),
            queue: Queue::default(),
            net: Net { latency: genesis.latency, ..Net::default() },
            rates: genesis.rates.clone(),
            streams: Streams {
                latency: Rng::stream(seed, 1),
                timers: Rng::stream(seed, 2),
                faults: Rng::stream(seed, 3),
                choices: Rng::stream(seed, 4),
            },
            pending,
            setup: setup::Setup::default(),
            next_roll: None,
            pauses: Vec::new(),
            starts: Vec::new(),
            admin_requests: Vec::new(),
            last_arrival: Vec::new(),
            held: Vec::new(),
            closed: Vec::new(),
            overrides: Vec::new(),
            next_call: CallId(1),
            event: StepId(0),
            event_time: Time::ZERO,
            handled: 0,
            messages: 0,
            acked_records: acked_records::AckedRecords::default(),
            checker: genesis.checks.then(|| Checker::new(&genesis)),
            first_positions: Arc::default(),
            forward_resets: Vec::new(),
            meter: None,
            out: Out::default(),
        };
        sim.schedule_roll();
        Ok(sim)
    }

    /// The processes.
    pub const fn world(&self) -> &World {
        &self.world
    }

    /// Messages in flight and armed timers.
    pub const fn queue(&self) -> &Queue {
        &self.queue
    }

    /// Messages held at cut links.
    pub fn held(&self) -> &[Held] {
        &self.held
    }

    /// The messages in flight, followed by those held at cut links.
    pub fn packets(&self) -> impl Iterator<Item = (PacketId, &InFlight)> {
        let held = self.held.iter().map(|held| (held.id, &held.packet));
        self.queue.packets().map(|(_, id, packet)| (id, packet)).chain(held)
    }

    /// The network conditions.
    pub const fn net(&self) -> &Net {
        &self.net
    }

    /// The rates of random faults.
    pub const fn rates(&self) -> &ShortMap<Rate, u32> {
        &self.rates
    }

    /// The checker, if checks are enabled.
    pub const fn checker(&self) -> Option<&Checker> {
        self.checker.as_ref()
    }

    /// Drops the checker. This does not affect the simulation or its digests.
    pub fn stop_checking(&mut self) {
        self.checker = None;
    }

    /// Starts measuring the figures used to compare runs. This does not affect the simulation or its digests.
    pub fn measure(&mut self) {
        self.meter.get_or_insert_default();
    }

    /// The measurements, if enabled.
    pub fn meter(&self) -> Option<&Meter> {
        self.meter.as_deref()
    }

    /// The records that have been acknowledged to producers.
    pub const fn promises(&self) -> &acked_records::AckedRecords {
        &self.acked_records
    }

    /// Virtual time.
    pub const fn now(&self) -> Time {
        self.world.now
    }

    /// Whether this process has been started but is still in its startup delay.
    pub fn is_starting(&self, node: NodeId) -> bool {
        self.starts_at(node).is_some()
    }

    /// The end of this process's startup delay, while it is in one.
    pub fn starts_at(&self, node: NodeId) -> Option<Time> {
        self.starts.iter().find(|start| start.1 == node).map(|start| start.0)
    }

    /// The number of the last event.
    pub const fn event(&self) -> StepId {
        self.event
    }

    /// The id of the next call to a node.
    pub const fn next_call(&self) -> CallId {
        self.next_call
    }

    /// The number of inputs that nodes have handled.
    pub const fn handled(&self) -> u64 {
        self.handled
    }

    /// The number of messages sent.
    pub const fn messages(&self) -> u64 {
        self.messages
    }

    /// The next message or timer.
    #[inline]
    pub(crate) fn due(&self) -> Option<Due> {
        let paused = |node| self.world.health(node) == Health::Paused;
        self.queue.earliest(paused, |node| self.world.stands_still(node))
    }

    /// Whether the next action can only be a message, a timer or a roll for random faults, as it nearly always is.
    pub(crate) fn has_no_plans(&self) -> bool {
        self.pending.is_empty()
            && self.pauses.is_empty()
            && self.starts.is_empty()
            && self.admin_requests.is_empty()
    }

    #[inline]
    fn upcoming(&self) -> Option<(Time, Action)> {
        let due = self.due();
        if !self.has_no_plans()
            && let Some(planned) = self.planned_before(due)
        {
            return Some(planned);
        }
        match (due, self.next_roll) {
            (due, Some(roll)) if due.is_none_or(|due| roll < due.time()) => Some((roll, Action::Roll)),
            (Some(Due::Packet(time, id)), _) => Some((time, Action::Deliver(id))),
            (Some(Due::Timer(time, node, timer)), _) => Some((time, Action::Fire(node, timer))),
            (None, _) => None,
        }
    }

    /// The simulator's own next action, if it comes before `due` and before the next roll.
    fn planned_before(&self, due: Option<Due>) -> Option<(Time, Action)> {
        if let Some(&action) = self.pending.front() {
            return Some((self.world.now, action));
        }
        self.promised().filter(|&(time, _)| {
            due.is_none_or(|due| time < due.time()) && self.next_roll.is_none_or(|roll| time <= roll)
        })
    }

    /// The next scheduled end of a pause, a startup delay or an admin request timeout.
    fn promised(&self) -> Option<(Time, Action)> {
        let pause = self.pauses.first().map(|&(time, node, _)| (time, Action::Resume(node)));
        let start = self.starts.first().map(|&(time, node, _)| (time, Action::Start(node)));
        let admin =
            self.admin_requests.first().map(|request| (request.deadline, Action::Ask(request.command)));
        [pause, start, admin].into_iter().flatten().min_by_key(|(time, _)| *time)
    }

    /// The action that happens next without intervention.
    pub fn next(&self) -> Option<Action> {
        self.upcoming().map(|(_, action)| action)
    }

    /// The time of the next action.
    pub fn next_due(&self) -> Option<Time> {
        self.upcoming().map(|(time, _)| time.max(self.world.now))
    }

    /// Performs the next action. Returns `None` if there is none.
    pub fn step(&mut self) -> Option<Step> {
        let mut step = Step::default();
        self.step_into(&mut step).then_some(step)
    }

    /// Advances the clock to `time` or to the next event, whichever is earlier. Time passes even if no process is
    /// running.
    pub fn wait(&mut self, time: Time) {
        let due = self.next_due().unwrap_or(time);
        self.world.now = self.world.now.max(time.min(due));
    }

    /// Whether the clock has moved on since the last event.
    pub(crate) fn has_waited(&self) -> bool {
        self.world.now > self.event_time
    }

    /// Sets the clock back to the last event, which gives the state that a replay of that event produces.
    pub(crate) const fn undo_wait(&mut self) {
        self.world.now = self.event_time;
    }

    /// A copy of the state just after the last event.
    pub(crate) fn at_last_event(&self) -> Sim {
        let mut copy = self.clone();
        copy.undo_wait();
        copy
    }

    /// Like [`Sim::step`], but reuses the memory of `step`. Returns whether anything happened.
    pub fn step_into(&mut self, step: &mut Step) -> bool {
        while let Some((time, action)) = self.upcoming() {
            self.world.now = self.world.now.max(time);
            if self.apply_into(action, step).is_ok() {
                return true;
            }
            // A queued action may have become impossible, for example if the user has already started the process, so
            // drop it. All other upcoming actions are possible.
            if self.pending.pop_front().is_none() {
                return false;
            }
        }
        false
    }

    /// Every legal action. The explorer branches over these, and the context menu offers them.
    pub fn enabled(&self) -> Vec<Action> {
        let mut actions: Vec<Action> = self.pending.front().copied().into_iter().collect();
        for (_, id, packet) in self.queue.packets() {
            if self.world.health(packet.to) != Health::Paused {
                actions.push(Action::Deliver(id));
            }
            actions.extend([Action::Drop(id), Action::Duplicate(id)]);
        }
        for slot in &self.world.slots {
            match slot.health {
                Health::Up => {
                    actions.extend(
                        self.queue.armed(slot.id).iter().map(|armed| Action::Fire(slot.id, armed.timer)),
                    );
                    actions.push(Action::Crash(slot.id, kraftscope_protocol::node::Loss::Nothing));
                    actions.push(Action::Pause(slot.id));
                }
                Health::Paused => actions.push(Action::Resume(slot.id)),
                Health::Down => actions.push(Action::Start(slot.id)),
            }
        }
        actions
    }

    /// Performs an action at the current time.
    pub fn apply(&mut self, action: Action) -> Result<Step, NotEnabled> {
        let mut step = Step::default();
        self.apply_into(action, &mut step).map(|()| step)
    }

    /// Performs an action at `time`, which must be between the last event and the next.
    pub fn apply_at(&mut self, time: Time, action: Action) -> Result<Step, NotEnabled> {
        let too_late = self.next_due().is_some_and(|due| time > due);
        if time < self.world.now || too_late {
            return Err(NotEnabled::WrongTime);
        }
        let before = core::mem::replace(&mut self.world.now, time);
        let done = self.apply(action);
        if done.is_err() {
            self.world.now = before;
        }
        done
    }

    /// Like [`Sim::apply`], but reuses the memory of `step`. A rejected action changes nothing.
    #[inline]
    pub fn apply_into(&mut self, action: Action, step: &mut Step) -> Result<(), NotEnabled> {
        self.begin_step(action, step);
        if let Err(refusal) = self.perform(action, step) {
            self.event = StepId(step.event.0 - 1);
            return Err(refusal);
        }
        if self.pending.front() == Some(&action) {
            self.pending.pop_front();
        }
        self.end_step(step);
        Ok(())
    }

    #[inline]
    fn begin_step(&mut self, action: Action, step: &mut Step) {
        step.event = self.event.next();
        step.time = self.world.now;
        step.action = Some(action);
        step.node = None;
        step.cause = None;
        step.delivered = None;
        step.notes.clear();
        step.replies.clear();
        step.rule_calls.clear();
        self.event = step.event;
        self.world.begin_step();
    }

    #[inline(always)]
    fn end_step(&mut self, step: &mut Step) {
        self.event_time = self.world.now;
        self.queue.refresh(self.world.now);
        if let Some(node) = step.node {
            self.world.follow_ensemble(node, &mut step.notes);
        }
        // Cancel the timed pauses of processes that have resumed or died.
        let world = &self.world;
        if !self.pauses.is_empty() {
            self.pauses.retain(|&(_, node, _)| world.health(node) == Health::Paused);
        }
        self.maybe_share_metadata();
        self.pass_on_requests();
        self.setup_progress(step);
        if !step.notes.is_empty() {
            self.acked_records.observe(&self.world, step);
            self.note_resets(step);
        }
        self.note_first_positions(step);
        if let Some(checker) = &mut self.checker {
            checker.observe_touched(&self.world, step);
        }
        let ready = self.is_set_up();
        if let Some(meter) = &mut self.meter {
            meter.observe(&self.world, &self.net, step, ready);
        }
    }

    #[inline(always)]
    fn perform(&mut self, action: Action, step: &mut Step) -> Result<(), NotEnabled> {
        match action {
            Action::Deliver(id) => self.deliver(id, step),
            Action::Fire(node, timer) => self.fire(node, timer, step),
            Action::Call(node, command) => self.call(node, command, step),
            Action::Drop(id) => self.drop_packet(id, step),
            Action::Duplicate(id) => self.duplicate(id, step),
            Action::Delay(id, by) => self.delay(id, by, step),
            Action::SetTimer(node, timer, span) => self.set_timer(node, timer, span, step),
            Action::Crash(node, loss) => self.crash(node, loss, step),
            Action::Start(node) => self.start(node, step),
            Action::ReplaceDisk(node) => self.replace_disk(node, step),
            Action::ReplaceDir(node, dir) => self.replace_dir(node, dir, step),
            Action::FailDisk(node, dir) => self.fail_disk(node, dir, step),
            Action::Pause(node) => self.pause(node, step),
            Action::PauseFor(node, long) => self.pause_for(node, long, step),
            Action::Resume(node) => self.resume(node, step),
            Action::Cut(link) => self.set_cut(link, true, step),
            Action::Heal(link) => self.set_cut(link, false, step),
            Action::Isolate(node) => self.isolate(node, true, step),
            Action::Rejoin(node) => self.isolate(node, false, step),
            Action::HealAll => self.heal_all(step),
            Action::Override(rule_override) => self.impose(rule_override, step),
            Action::Configure(change) => self.configure(change, step),
            Action::Roll => self.roll(step),
            Action::Baseline => Ok(()),
            Action::Ask(command) => self.ask(command, step),
        }
    }

    /// A hash of the entire state just after the last event. Equal runs have equal digests, both natively and in
    /// WebAssembly. Digests are comparable only within one release of kraftscope.
    pub fn digest(&self) -> u64 {
        if self.has_waited() {
            return self.at_last_event().digest();
        }
        let mut hasher = kraftscope_protocol::digest::Digest::default();
        use core::hash::{Hash, Hasher};
        self.world.hash(&mut hasher);
        self.queue.hash(&mut hasher);
        self.net.hash(&mut hasher);
        self.rates.hash(&mut hasher);
        self.streams.hash(&mut hasher);
        self.pending.hash(&mut hasher);
        self.held.hash(&mut hasher);
        self.closed.hash(&mut hasher);
        self.next_roll.hash(&mut hasher);
        if !self.pauses.is_empty() {
            self.pauses.hash(&mut hasher);
        }
        if !self.starts.is_empty() || !self.admin_requests.is_empty() {
            (&self.starts, &self.admin_requests).hash(&mut hasher);
        }
        if !self.overrides.is_empty() {
            self.overrides.hash(&mut hasher);
        }
        (self.event, self.handled, self.messages).hash(&mut hasher);
        hasher.finish()
    }
}
