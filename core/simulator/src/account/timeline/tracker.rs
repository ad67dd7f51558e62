//! Probes a cluster during a replay, and joins equal states into intervals.

use super::{Expiry, Interval, Lane, Tenure, Timeline};
use crate::account::{NOTICEABLE, Reader};
use crate::explain::states::{Flow, Probe, Remedy, Sample, State, consumer_in, member_process};
use crate::history::{Position, is_routine};
use crate::measure::controller_downtime::ControllerDowntime;
use crate::sim::{Sim, Step};
use crate::world::action::Action;
use crate::world::reach::Reach;
use alloc::vec::Vec;
use kraftscope_protocol::config::{Acks, Settings};
use kraftscope_protocol::id::{NodeId, NodeKind, NodeList, Text};
use kraftscope_protocol::node::Timer;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::time::{Span, Time};

/// Up to this many lanes are probed after each event that can change them.
const MAX_EXACT_LANES: u64 = 100;
/// With more, each lane adds this much to the time between two probes, which bounds the cost of a simulated second.
const RESOLUTION_PER_LANE: Span = Span::micros(10);
/// Routine traffic only matters once it stalls, so it is probed this many times less often.
const ROUTINE_FACTOR: u64 = 50;

/// Builds a [`Timeline`] from the events of a replay.
#[derive(Clone, Debug)]
pub struct TimelineTracker {
    pub(crate) timeline: Timeline,
    pub(crate) downtime: ControllerDowntime,
    activation: Option<Time>,
    /// The timeouts that have run out since the last probe.
    expiries: Vec<Expiry>,
    /// Whether more than routine traffic has happened since then.
    has_news: bool,
    /// Whether that probe found an obstacle.
    has_obstacle: bool,
    lanes: u64,
}

impl TimelineTracker {
    /// Starts at the cluster's present state, which it has at this time.
    pub fn new(sim: &Sim, time: Time) -> TimelineTracker {
        let mut tracker = TimelineTracker {
            timeline: Timeline::default(),
            downtime: ControllerDowntime::new(Reach { world: sim.world(), net: sim.net() }, time),
            activation: None,
            expiries: Vec::new(),
            has_news: true,
            has_obstacle: false,
            lanes: 0,
        };
        tracker.probe(sim, time);
        tracker
    }

    /// Adds one event. `sim` is the cluster after it.
    pub(crate) fn observe(&mut self, sim: &Sim, step: &Step) {
        let lost_since = self.downtime.lost_since();
        self.downtime.observe(Reach { world: sim.world(), net: sim.net() }, step);
        self.has_news |= self.downtime.lost_since() != lost_since;
        self.take_notes(sim, step);
        let is_action = !matches!(step.action, Some(Action::Deliver(_) | Action::Fire(..)));
        self.has_news |= is_action || !step.notes.iter().all(is_routine);
        let is_on_path =
            step.node.is_some_and(|node| !matches!(node.kind(), NodeKind::Controller | NodeKind::ZooKeeper));
        let is_urgent = self.has_news || (self.has_obstacle && is_on_path);
        let period = self.lanes.max(MAX_EXACT_LANES)
            * RESOLUTION_PER_LANE.0
            * if is_urgent { 1 } else { ROUTINE_FACTOR };
        let ends_period = || sim.next_due().is_none_or(|next| next.0 / period > step.time.0 / period);
        if (is_urgent && self.lanes <= MAX_EXACT_LANES) || ends_period() {
            self.probe(sim, step.time);
        }
    }

    /// The timeline up to this time, at which the cluster is `sim`.
    pub fn finish(mut self, sim: &Sim, end: Time) -> Timeline {
        self.probe(sim, end);
        self.timeline
    }

    fn take_notes(&mut self, sim: &Sim, step: &Step) {
        if let Some(Action::Fire(client, Timer::ClientRequest(_))) = step.action {
            self.expiries.push(Expiry::Request(client));
        }
        for note in &step.notes {
            match *note {
                Note::BrokerFenced { broker, silent, session_timeout } if silent >= session_timeout => {
                    self.expiries.push(Expiry::Session(broker));
                }
                Note::SessionExpired { client, .. } => self.expiries.push(Expiry::Session(client)),
                Note::GroupMemberExpired { group, member } => {
                    self.expiries.extend(member_process(sim.world(), group, member).map(Expiry::Session))
                }
                Note::IsrShrinkProposed { out, .. } => self.expiries.extend(out.iter().map(Expiry::Lag)),
                Note::ControllerActivated { .. } => self.activation = Some(step.time),
                // With acks=0, a batch can be gone before a probe sees it.
                Note::BatchSent { partition, acks: Acks::Zero, .. } => {
                    let lanes = self.timeline.partitions.get_mut(&partition).map(|own| &mut own.writes);
                    let own = lanes.into_iter().flatten().find(|(client, _)| *client == step.node);
                    if let Some(last) = own.and_then(|(_, lane)| lane.intervals.last_mut()) {
                        last.records_since.get_or_insert(step.time);
                    }
                }
                _ => {}
            }
        }
    }

    /// Samples the states, for a caller that cannot afford to observe each event.
    pub(crate) fn probe(&mut self, sim: &Sim, time: Time) {
        let at = Position { event: sim.event(), time };
        let mut probe = Probe::of(sim);
        probe.activation = self.activation;
        probe.is_controller_loading = self.downtime.is_loading();
        if self.has_news {
            self.add_lanes(sim, time);
            self.note_roles(&probe, at);
        }
        self.has_obstacle = false;
        self.lanes = 0;
        let mut add = |lane: &mut Lane, sample: Sample, usual: fn(Settings) -> Span| {
            let patience = || sample.client.map_or(Span::ZERO, |client| usual(sim.settings_of(client)));
            let state = lane.add(sample, at, patience, &self.expiries);
            self.has_obstacle |= state.flow() > Flow::Normal;
            self.lanes += 1;
        };
        for (&partition, own) in &mut self.timeline.partitions {
            for (producer, lane) in current(&mut own.writes) {
                add(lane, probe.write(*producer, partition), |settings| settings.linger);
            }
            for (reader, lane) in current(&mut own.reads) {
                let sample = match *reader {
                    Some(Reader::Group(group)) => probe.group_read(group, partition),
                    Some(Reader::Consumer(node)) => probe.read(Some(node), partition),
                    None => probe.read(None, partition),
                };
                add(lane, sample, |settings| settings.fetch_max_wait);
            }
        }
        self.expiries.clear();
        self.has_news = false;
    }

    /// Adds the partitions and the running clients that are new.
    fn add_lanes(&mut self, sim: &Sim, time: Time) {
        let Some(image) = sim.world().truth() else {
            return;
        };
        for (&id, topic) in image.topics.iter().filter(|(_, topic)| !topic.is_internal()) {
            let (producers, readers) = clients_of(sim, topic.name);
            for partition in image.partitions_of(id) {
                let own = self.timeline.partitions.entry(partition).or_default();
                admit(&mut own.writes, &producers, time);
                admit(&mut own.reads, &readers, time);
            }
        }
    }

    fn note_roles(&mut self, probe: &Probe<'_>, start: Position) {
        let extend = |tenures: &mut Vec<Tenure>, nodes: NodeList| {
            let nodes = nodes.sorted();
            if tenures.last().is_none_or(|last| last.nodes != nodes) {
                tenures.push(Tenure { nodes, start });
            }
        };
        let controller = if self.downtime.lost_since().is_some() { None } else { self.downtime.holder() };
        extend(&mut self.timeline.controller, NodeList::from_iter(controller));
        let vacancy = probe.vacancy();
        if self.timeline.vacancy.last().is_none_or(|last| last.1 != vacancy) {
            self.timeline.vacancy.push((start.time, vacancy));
        }
        for (&partition, own) in &mut self.timeline.partitions {
            extend(&mut own.leader, NodeList::from_iter(probe.leader(partition)));
            let Some(registration) = probe.registration(partition) else {
                continue;
            };
            extend(&mut own.replicas, registration.replicas);
            if !probe.is_raft() {
                extend(&mut own.isr, registration.isr);
            }
        }
    }
}

impl Lane {
    /// Returns the state. Work that stays for noticeably longer than the client's own `patience` is an obstacle too.
    fn add(
        &mut self,
        sample: Sample,
        at: Position,
        patience: impl Fn() -> Span,
        expiries: &[Expiry],
    ) -> State {
        let Sample { status, client, backlog } = sample;
        let mut state = status.state;
        match (backlog, self.stall) {
            _ if state != State::Works => self.stall = None,
            (Some(backlog), Some((first, since))) if backlog.first == first => {
                let stalled = at.time.since(since);
                if stalled > NOTICEABLE && stalled > NOTICEABLE + patience() {
                    state = backlog.suspect;
                }
            }
            _ => self.stall = backlog.map(|backlog| (backlog.first, at.time)),
        }
        let records_since = backlog.map(|_| at.time);
        if let Some(last) = self.intervals.last_mut() {
            last.end = at.time;
            if (last.state, last.remedy, last.client) == (state, status.remedy, client) {
                last.records_since = last.records_since.or(records_since);
                return state;
            }
            last.expiry = expiries.iter().copied().find(|expiry| last.is_ended_by(*expiry));
        }
        self.intervals.push(Interval {
            state,
            remedy: status.remedy,
            client,
            start: at,
            end: at.time,
            expiry: None,
            records_since,
        });
        state
    }
}

impl Interval {
    fn is_ended_by(&self, expiry: Expiry) -> bool {
        match (expiry, self.remedy) {
            (Expiry::Request(client), _) => {
                self.client == Some(client)
                    && matches!(
                        self.state,
                        State::OldLeader(_) | State::EarlierWrite(_) | State::NoResponse(_)
                    )
            }
            (Expiry::Session(node), Some(Remedy::Session(awaited) | Remedy::NewSession(awaited))) => {
                node == awaited
            }
            (Expiry::Lag(node), Some(Remedy::Lag(awaited) | Remedy::Session(awaited))) => node == awaited,
            _ => false,
        }
    }
}

/// The running producers and readers of a topic.
fn clients_of(sim: &Sim, topic: Text) -> (Vec<NodeId>, Vec<Reader>) {
    let mut producers = Vec::new();
    let mut readers = Vec::new();
    for slot in &sim.world().slots {
        if let Some(Process::Producer(producer)) = &slot.process
            && (producer.spec.topics.contains(&topic) || producer.network.metadata.wanted.contains(&topic))
        {
            producers.push(slot.id);
        }
        if let Some(consumer) = consumer_in(slot).filter(|consumer| consumer.spec.topics.contains(&topic)) {
            readers.push(consumer.spec.group.map_or(Reader::Consumer(slot.id), Reader::Group));
        }
    }
    (producers, readers)
}

/// Gives each of `clients` a lane. The lane without a client ends when the first one appears.
fn admit<C: Copy + PartialEq>(lanes: &mut Vec<(Option<C>, Lane)>, clients: &[C], time: Time) {
    if let [(None, lane)] = &mut lanes[..]
        && let Some(last) = lane.intervals.last_mut()
    {
        last.end = time;
    }
    for (index, &client) in clients.iter().enumerate() {
        let is_own = |lane: &(Option<C>, Lane)| lane.0 == Some(client);
        // A client's lane is usually at the same index.
        if !lanes.get(index).is_some_and(is_own) && !lanes.iter().any(is_own) {
            lanes.push((Some(client), Lane::default()));
        }
    }
    if lanes.is_empty() {
        lanes.push((None, Lane::default()));
    }
}

/// The lanes that have not ended.
fn current<C>(lanes: &mut [(Option<C>, Lane)]) -> &mut [(Option<C>, Lane)] {
    let has_ended = lanes.len() > 1 && lanes[0].0.is_none();
    &mut lanes[usize::from(has_ended)..]
}
