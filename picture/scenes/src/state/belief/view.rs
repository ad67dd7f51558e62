//! The processes as one node knows them. Whatever it does not know has a neutral value, which `second_hand` draws as unknown.

use super::{Witness, logs};
use kraftscope_core::beats::Subject;
use kraftscope_core::config::Acks;
use kraftscope_core::id::{LeaderEpoch, NodeId, NodeKind, NodeList, Offset, StepId};
use kraftscope_core::kraft::Quorum;
use kraftscope_core::process::Process;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::{
    BrokerPhase, BrokerView, ClusterView, ConsumerView, ControllerView, EnsembleView, Health, LogView,
    ProducerView, QuorumRole, SessionView, TimerView, ZnodeView, ZooKeeperView,
};
use kraftscope_core::wire::ErrorCode;
use kraftscope_core::znode::{Data, Path, Stat, Zxid};

impl Witness<'_> {
    pub(super) fn view(&self, subject: Subject, event: StepId, now: Time) -> ClusterView {
        let me = self.slot.id;
        // Only brokers talk to clients.
        let is_shown = |client: &NodeId| *client == me || me.kind() == NodeKind::Broker;
        let timers = self.timers.iter().map(|armed| TimerView {
            node: me,
            timer: armed.timer,
            armed_at: armed.armed_at,
            due: armed.due,
            earliest: armed.earliest,
            latest: armed.latest,
        });
        let zookeepers: Vec<ZooKeeperView> = self.nodes(NodeKind::ZooKeeper).map(zookeeper).collect();
        ClusterView {
            now,
            event,
            release: self.genesis.settings.release,
            mode: self.genesis.mode,
            controllers: self.voters(subject),
            ensemble: (!zookeepers.is_empty()).then(|| self.ensemble()),
            zookeepers,
            brokers: self.brokers(),
            partitions: self.partitions(subject),
            producers: self.nodes(NodeKind::Producer).filter(is_shown).map(|id| self.producer(id)).collect(),
            consumers: self.nodes(NodeKind::Consumer).filter(is_shown).map(|id| self.consumer(id)).collect(),
            groups: Vec::new(),
            transactions: Vec::new(),
            flights: Vec::new(),
            timers: timers.collect(),
            links: Vec::new(),
            sites: Vec::new(),
            object_store: None,
        }
    }

    /// The controllers. In the Quorum scene, a broker appears among them as the observer that it is.
    fn voters(&self, subject: Subject) -> Vec<ControllerView> {
        let mut voters: Vec<ControllerView> = self.nodes(NodeKind::Controller).map(unknown_voter).collect();
        let Some(quorum) = self.process().and_then(Process::quorum) else { return voters };
        if subject == Subject::Quorum && self.broker().is_some() {
            voters.push(unknown_voter(self.slot.id));
        }
        let log = logs::tail(quorum.log(), &quorum.disk.epochs, quorum.committed());
        let followers = quorum.role().as_leader().map(|leader| leader.replicas()).unwrap_or_default();
        for voter in &mut voters {
            voter.voter = quorum.voters().ids().contains(voter.id);
            voter.epoch = quorum.epoch();
            let follower = followers.iter().find(|follower| follower.key.id == voter.id);
            if voter.id == self.slot.id {
                voter.log = log.clone();
                self.describe_own_role(voter, quorum);
            } else if Some(voter.id) == quorum.leader() {
                voter.role = QuorumRole::Leader;
                voter.active = true;
                voter.log = logs::prefix(&log, logs::shared_with_leader(&log, quorum.epoch()));
            } else if let Some(follower) = follower.filter(|follower| follower.has_acknowledged) {
                voter.role = if voter.voter { QuorumRole::Follower } else { QuorumRole::Observer };
                voter.leader = Some(self.slot.id);
                voter.log = logs::prefix(&log, follower.end);
            } else if quorum.leader().is_none() && quorum.voted().is_some_and(|key| key.id == voter.id) {
                voter.role = QuorumRole::Candidate;
            }
        }
        voters
    }

    fn describe_own_role(&self, own: &mut ControllerView, quorum: &Quorum) {
        own.health = self.slot.health;
        own.role = QuorumRole::of(quorum);
        own.leader = quorum.leader();
        own.voted = quorum.voted().map(|key| key.id);
        own.active = self.is_active_controller();
        if let Some(ballots) = quorum.role().ballots() {
            own.granted = ballots.granted;
            own.refused = ballots.refused;
        }
        if let Some(leader) = quorum.role().as_leader() {
            own.granted = leader.granting;
            own.epoch_start = Some(leader.epoch_start);
        }
    }

    fn brokers(&self) -> Vec<BrokerView> {
        let racks = self.genesis.broker_racks();
        let control = self.process().and_then(Process::control);
        let sessions = control.map(|control| control.sessions()).unwrap_or_default();
        let broker = |id: NodeId| {
            let registration = self.image().and_then(|image| image.brokers.get(&id));
            let session = sessions.iter().rfind(|session| session.broker == id).map(|session| SessionView {
                broker: id,
                last_contact: session.last_contact,
                expires: session.last_contact + self.genesis.settings.broker_session_timeout,
            });
            BrokerView {
                id,
                health: self.health_of(id),
                phase: BrokerPhase::Running,
                rack: racks.get(id.number()).map(|rack| char::from(rack.0)),
                rack_name: racks.name_of(id.number()),
                // A server that has just started knows no brokers, and a client never learns why one is missing.
                fenced: self.image().is_some_and(|image| !image.brokers.is_empty()) && !self.lists(id),
                in_controlled_shutdown: registration.is_some_and(|known| known.in_controlled_shutdown),
                broker_epoch: None,
                controller: None,
                controller_epoch: if self.controller() == Some(id) { self.controller_epoch() } else { None },
                metadata_offset: Offset(0),
                leads: 0,
                replicas: 0,
                session,
                slowed: Span::ZERO,
            }
        };
        self.nodes(NodeKind::Broker).map(broker).collect()
    }

    /// The znodes that a broker has read, or that the controller has reported to it.
    fn ensemble(&self) -> EnsembleView {
        let znode =
            |path, data| ZnodeView { path, data, stat: Stat::default(), owner: None, watchers: Vec::new() };
        let mut znodes = Vec::new();
        znodes.extend(self.controller().map(|node| znode(Path::Controller, Data::Node(node))));
        znodes.extend(self.controller_epoch().map(|epoch| znode(Path::ControllerEpoch, Data::Epoch(epoch))));
        let listed = self.nodes(NodeKind::Broker).filter(|broker| self.lists(*broker));
        znodes.extend(listed.map(|broker| znode(Path::Broker(broker), Data::Node(broker))));
        EnsembleView { zxid: Zxid::default(), znodes, sessions: Vec::new() }
    }

    fn producer(&self, id: NodeId) -> ProducerView {
        let mut view = ProducerView {
            id,
            outside: None,
            health: self.health_of(id),
            acks: Acks::All,
            interval: Span::ZERO,
            queued: 0,
            in_flight: Vec::new(),
            acknowledged: 0,
            failed: 0,
            last_error: ErrorCode::None,
            transaction: None,
        };
        if let Some(Process::Producer(own)) = self.process() {
            view.acks = own.acks;
            view.interval = own.spec.interval;
            view.queued = own.batches().iter().map(|batch| batch.count).sum();
            view.acknowledged = own.acknowledged;
            view.failed = own.failed;
        }
        view
    }

    fn consumer(&self, id: NodeId) -> ConsumerView {
        let mut view = ConsumerView {
            id,
            health: self.health_of(id),
            rack: None,
            rack_name: None,
            positions: Vec::new(),
            read_replicas: Vec::new(),
            consumed: 0,
            group: None,
            membership: None,
            reads_committed: false,
            busy_since: None,
        };
        if let Some(Process::Consumer(own)) = self.process() {
            view.positions =
                own.positions.iter().filter_map(|(id, position)| Some((*id, position.offset?))).collect();
            view.consumed = own.consumed;
            view.reads_committed = own.reads_committed();
        }
        view
    }
}

fn unknown_voter(id: NodeId) -> ControllerView {
    ControllerView {
        id,
        health: Health::Up,
        role: QuorumRole::Unattached,
        epoch: LeaderEpoch::default(),
        leader: None,
        voted: None,
        granted: NodeList::EMPTY,
        refused: NodeList::EMPTY,
        voter: true,
        active: false,
        broker: None,
        log: LogView::default(),
        follower_ends: Vec::new(),
        epoch_start: None,
        sessions: Vec::new(),
    }
}

fn zookeeper(id: NodeId) -> ZooKeeperView {
    ZooKeeperView {
        id,
        health: Health::Up,
        role: QuorumRole::Unattached,
        epoch: LeaderEpoch::default(),
        leader: None,
        voted: None,
        granted: NodeList::EMPTY,
        log: LogView::default(),
        clients: Vec::new(),
    }
}
