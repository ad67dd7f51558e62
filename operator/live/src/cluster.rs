//! Runs the simulation in real time.
//!
//! One thread processes events as they become due. Client requests are injected at the current time and wait for their
//! responses.
//!
//! Invariant: simulated time never runs ahead of the wall clock, and it slows down if the machine cannot keep up. While
//! the cluster is paused, no events fire on their own and no responses are sent.

use crate::acceptor::Acceptor;
use crate::batch_store::BatchStore;
use crate::client_slots::ClientSlots;
use crate::clock::{Calendar, Clock};
use crate::control::ControlState;
use crate::record_keys::RecordKeys;
use crate::request_log::RequestLog;
use crate::script::Script;
use crate::{Listener, Notification, Session};
use kraftscope_core::client::ProducerSpec;
use kraftscope_core::config::{Acks, RECORD_BYTES, find};
use kraftscope_core::history::{self, History};
use kraftscope_core::id::{CallId, NodeId, NodeKind, StepId, Text};
use kraftscope_core::node::{Command, RequestHandle};
use kraftscope_core::process::{Broker, Process};
use kraftscope_core::scenario::Scenario;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::Message;
use kraftscope_core::world::Health;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::words::Names;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// The number of slots for external clients if the scenario declares none.
const DEFAULT_CLIENT_SLOTS: usize = 6;
/// The size of a simulated producer's values if the scenario sets none.
const DEFAULT_VALUE_BYTES: u32 = 100;
/// The number of startup events after which clients are accepted even if the cluster is not ready.
const MAX_STARTUP_EVENTS: u32 = 200_000;
/// The maximum time spent catching up on due events before the cluster's clock is set back to the last event.
const MAX_CATCH_UP_TIME: Duration = Duration::from_millis(200);
/// The maximum interval between checks for due script lines and stopped brokers.
const TICK: Duration = Duration::from_millis(20);
/// The maximum time that a waiting thread sleeps before checking again.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The number of waiting requests up to which each checks the cluster after every change.
const MAX_EAGER_WAITERS: u32 = 16;
/// With more, a request that was woken in vain sleeps this long for each additional one. This bounds the rate of checks,
/// which would otherwise grow with the square of the number of idle consumers.
const BACKOFF_PER_WAITER: Duration = Duration::from_micros(200);
/// The maximum number of names too long to store inline. Such names are never freed.
const MAX_LONG_NAMES: usize = 10_000;

/// A response, or `None` if the connection was lost.
type Answer = Option<Message>;

/// The simulation and the state that is stored alongside it.
#[derive(Debug)]
pub(crate) struct State {
    pub(crate) history: History,
    pub(crate) batch_store: BatchStore,
    pub(crate) record_keys: RecordKeys,
    pub(crate) client_slots: ClientSlots,
    pub(crate) script: Script,
    /// Whether a client has looked up a group coordinator. Until then, Kafka has no offsets topic.
    pub(crate) has_groups: bool,
    pub(crate) admin_calls: crate::api::AdminCalls,
    /// The data that group members exchange.
    pub(crate) group_data: crate::api::GroupData,
    pub(crate) stored_configs: crate::api::StoredConfigs,
    /// Pending requests and recent responses.
    pub(crate) request_log: RequestLog,
    pub(crate) clock: Clock,
    pub(crate) calendar: Calendar,
    pub(crate) control: ControlState,
    waiting: BTreeMap<CallId, (NodeId, Sender<Answer>)>,
    long_names: BTreeSet<String>,
    pub(crate) over: bool,
}

impl State {
    /// Creates the cluster for a scenario, with slots for external clients. No events have run yet.
    pub(crate) fn new(text: &str, listener: &Listener) -> Result<State, String> {
        let Scenario { mut genesis, lines } = Scenario::parse(text).map_err(|error| error.to_string())?;
        if !genesis.settings.has_record_sizes() {
            let is_size = |key: &str| find(key).is_some_and(|setting| setting.is_stand_in());
            let of_topics =
                genesis.topics.iter().flat_map(|topic| topic.logs.iter()).map(|(key, _)| key.names().1);
            if let Some(key) = genesis
                .settings
                .changed()
                .into_iter()
                .map(|(key, _)| key)
                .chain(of_topics)
                .find(|key| is_size(key))
            {
                listener(Notification::Trouble(format!(
                    "{key} counts bytes with real clients, not records; add 'set {RECORD_BYTES} {DEFAULT_VALUE_BYTES}' to confirm this"
                )));
            }
            genesis.settings.set_record_bytes(DEFAULT_VALUE_BYTES);
        }
        if !genesis.producers.iter().any(|producer| producer.outside) {
            let guest = ProducerSpec { outside: true, ..ProducerSpec::default() };
            genesis.producers.extend(std::iter::repeat_n(guest, DEFAULT_CLIENT_SLOTS));
        }
        let ids = genesis.producer_ids().zip(&genesis.producers);
        let client_slots: Vec<NodeId> = ids.filter(|(_, spec)| spec.outside).map(|(id, _)| id).collect();
        let mut history = History::new(genesis).map_err(|error| error.to_string())?;
        history.stay_small();
        let topics = Names(history.genesis().all_topics().iter().map(|topic| topic.name).collect());
        Ok(State {
            record_keys: RecordKeys::new(history.genesis(), &topics, &lines),
            history,
            batch_store: BatchStore::default(),
            client_slots: ClientSlots::new(client_slots),
            script: Script { lines: lines.into(), ..Script::default() },
            has_groups: false,
            admin_calls: Default::default(),
            group_data: Default::default(),
            stored_configs: Default::default(),
            request_log: RequestLog::default(),
            clock: Clock::default(),
            calendar: Calendar::at(Time::ZERO),
            control: ControlState::default(),
            waiting: BTreeMap::new(),
            long_names: BTreeSet::new(),
            over: false,
        })
    }

    /// Fast-forwards until the cluster is ready.
    pub(crate) fn warm_up(&mut self) {
        for _ in 0..MAX_STARTUP_EVENTS {
            if self.history.sim().is_set_up_for_good() || self.history.step().is_none() {
                break;
            }
            self.deliver_responses();
        }
        self.clock.set(self.history.now());
        self.calendar = Calendar::at(self.history.now());
    }

    /// The current simulated time.
    pub(crate) fn time(&self) -> Time {
        self.clock.time(self.history.now())
    }

    /// Processes all due events and returns any script errors.
    fn advance(&mut self) -> Vec<String> {
        if self.over {
            return Vec::new();
        }
        let begun = Instant::now();
        let mut wrong = self.run_due_lines();
        while !self.clock.is_held() && self.history.next_due().is_some_and(|due| due <= self.time()) {
            if self.history.step().is_none() {
                break;
            }
            self.deliver_responses();
            wrong.extend(self.run_due_lines());
            self.check_conditions();
            if begun.elapsed() > MAX_CATCH_UP_TIME {
                self.clock.set(self.history.now());
                break;
            }
        }
        wrong
    }

    /// Delivers the responses produced by the last event.
    pub(crate) fn deliver_responses(&mut self) {
        self.admin_calls.observe(&self.history);
        let event = self.history.event();
        let Some(node) = self.history.step_log(event).and_then(|step| step.node) else { return };
        if node.kind() != NodeKind::Producer {
            return;
        }
        match self.history.sim().world().process(node) {
            Some(Process::External(client)) => {
                for (call, answer) in &client.answers {
                    if let Some((_, asker)) = self.waiting.remove(call) {
                        // The client may have disconnected.
                        let _ = asker.send(answer.clone());
                    }
                }
            }
            // The simulated client was killed, which closed its connections.
            _ => self.waiting.retain(|_, (client, _)| *client != node),
        }
    }

    /// Performs an action at the current time.
    pub(crate) fn act(&mut self, action: Action) -> Result<(), String> {
        let last = self.history.now();
        let due = self.history.next_due().unwrap_or(Time(u64::MAX));
        // Give each request its own timestamp, so that a long session replays without backtracking.
        let next = self.time().max(last + Span::micros(1));
        let at = next.min(due).max(last);
        self.history.act(at, action).map_err(|refusal| refusal.to_string())?;
        self.record_keys.observe(action);
        self.deliver_responses();
        self.check_waits();
        Ok(())
    }

    /// Executes one script line.
    pub(crate) fn act_line(&mut self, line: &str) -> Result<(), String> {
        for action in history::read(&self.history, line)? {
            self.act(action).map_err(|error| format!("'{line}': {error}"))?;
        }
        Ok(())
    }

    /// Submits a client's request to a broker and returns a receiver for the response. The receiver is disconnected if
    /// the request could not be submitted, or gets no response.
    pub(crate) fn submit(&mut self, client: NodeId, broker: NodeId, request: Message) -> Receiver<Answer> {
        let call = self.history.sim().next_call();
        let (sender, response) = channel();
        let is_one_way = matches!(&request, Message::ProduceRequest(produce) if produce.acks == Acks::Zero);
        let Some(request) = RequestHandle::new(request) else { return response };
        if !is_one_way {
            self.waiting.insert(call, (client, sender));
        }
        if self.act(Action::Call(client, Command::Request(broker, request))).is_err() {
            self.waiting.remove(&call);
        }
        response
    }

    /// The broker with this id, if it is running.
    pub(crate) fn broker(&self, id: NodeId) -> Option<&Broker> {
        self.history.sim().world().process(id)?.broker()
    }

    /// Whether this broker is paused.
    pub(crate) fn is_paused(&self, id: NodeId) -> bool {
        self.history.sim().world().health(id) == Health::Paused
    }

    /// Interns a name. Returns `None` if it is not a valid script token or there are too many long names.
    pub(crate) fn name(&mut self, name: &str) -> Option<Text> {
        let word = name.bytes().all(|letter| letter.is_ascii_graphic() && letter != b'#');
        if name.is_empty() || ["-", ";"].contains(&name) || name.len() > 249 || !word {
            return None;
        }
        if name.len() > 23 && !self.long_names.contains(name) {
            if self.long_names.len() >= MAX_LONG_NAMES {
                return None;
            }
            self.long_names.insert(name.into());
        }
        Text::new(name)
    }

    /// Whether this broker accepts connections, and its incarnation number.
    pub(crate) fn listener_state(&self, broker: NodeId) -> (bool, u32) {
        let life = self.history.sim().world().slot(broker).map_or(0, |slot| slot.incarnation.0);
        (self.broker(broker).is_some_and(Broker::accepts_connections), life)
    }
}

/// The simulation state shared by all threads.
pub(crate) struct Cluster {
    state: Mutex<State>,
    changed: Condvar,
    /// The number of threads in [`Cluster::wait`].
    waiters: AtomicU32,
    listener: Listener,
}

impl fmt::Debug for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Cluster").finish_non_exhaustive()
    }
}

impl Cluster {
    pub(crate) fn new(state: State, listener: Listener) -> Cluster {
        Cluster { state: Mutex::new(state), changed: Condvar::new(), waiters: AtomicU32::new(0), listener }
    }

    pub(crate) fn notify(&self, news: Notification) {
        (self.listener)(news);
    }

    /// Ignores lock poisoning, because the state is consistent after every event.
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Advances the simulation to the current time, then calls `act`.
    pub(crate) fn with<T>(&self, act: impl FnOnce(&mut State) -> T) -> T {
        let mut state = self.lock();
        let wrong = state.advance();
        let done = act(&mut state);
        drop(state);
        self.changed.notify_all();
        wrong.into_iter().for_each(|what| self.notify(Notification::Trouble(what)));
        done
    }

    /// Reads the state without advancing the simulation or waking other threads.
    pub(crate) fn look<T>(&self, look: impl FnOnce(&State) -> T) -> T {
        look(&self.lock())
    }

    /// Waits until `look` returns a value, or returns `None` on timeout. The timeout elapses at the cluster's pace.
    pub(crate) fn wait<T>(&self, until: Instant, mut look: impl FnMut(&mut State) -> Option<T>) -> Option<T> {
        let mut state = self.lock();
        let left = until.saturating_duration_since(Instant::now());
        let end = state.time() + Span::micros(left.as_micros() as u64);
        let mut was_woken = false;
        loop {
            if let Some(found) = look(&mut state) {
                return Some(found);
            }
            let left = end.since(state.time());
            if left == Span::ZERO || state.over {
                return None;
            }
            let wall = state.clock.wall_duration(left, POLL_INTERVAL).max(Duration::from_micros(50));
            let crowd = self.waiters.fetch_add(1, Ordering::Relaxed).saturating_sub(MAX_EAGER_WAITERS);
            if was_woken && crowd > 0 {
                drop(state);
                std::thread::sleep(wall.min(BACKOFF_PER_WAITER * crowd));
                state = self.lock();
                was_woken = false;
            } else {
                state = self.changed.wait_timeout(state, wall).unwrap_or_else(PoisonError::into_inner).0;
                was_woken = true;
            }
            self.waiters.fetch_sub(1, Ordering::Relaxed);
        }
    }

    /// Returns whether a response may be sent, waiting briefly if not. While the cluster is paused, a response is held
    /// back until an event occurs after `event`, the last event before the request arrived.
    pub(crate) fn may_respond(&self, event: StepId) -> bool {
        let may = |state: &State| !state.clock.is_held() || state.history.event() != event || state.over;
        let state = self.lock();
        if may(&state) {
            return true;
        }
        let (state, _) =
            self.changed.wait_timeout(state, POLL_INTERVAL).unwrap_or_else(PoisonError::into_inner);
        may(&state)
    }

    /// Whether the session has ended.
    pub(crate) fn is_over(&self) -> bool {
        self.look(|state| state.over)
    }

    /// Drives the simulation until the session ends.
    pub(crate) fn run(&self, acceptors: &[Acceptor]) {
        let mut state = self.lock();
        let mut known: Vec<(bool, u32)> =
            acceptors.iter().map(|acceptor| state.listener_state(acceptor.broker)).collect();
        while !state.over {
            let before = state.history.event();
            let wrong = state.advance();
            let now: Vec<(bool, u32)> =
                acceptors.iter().map(|acceptor| state.listener_state(acceptor.broker)).collect();
            for (place, acceptor) in acceptors.iter().enumerate() {
                if known.get(place) != Some(&now[place]) {
                    acceptor.close();
                    acceptor.open(now[place].0);
                }
            }
            known = now;
            if state.history.event() != before {
                self.changed.notify_all();
            }
            wrong.into_iter().for_each(|what| self.notify(Notification::Trouble(what)));
            let due = state.history.next_due().map(|due| due.since(state.time()));
            let wait = due.map_or(TICK, |due| state.clock.wall_duration(due, TICK));
            if !wait.is_zero() {
                state = self.changed.wait_timeout(state, wait).unwrap_or_else(PoisonError::into_inner).0;
            }
        }
    }

    /// Ends the run.
    pub(crate) fn end(&self) -> Session {
        let mut state = self.lock();
        state.over = true;
        state.waiting.clear();
        let session = Session { text: state.history.to_text(), digest: state.history.digest() };
        drop(state);
        self.changed.notify_all();
        session
    }
}
