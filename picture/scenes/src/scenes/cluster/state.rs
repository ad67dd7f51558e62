//! What the scene says about the cluster, worked out once for each picture.

use crate::parts::canvas::Scene;
use crate::parts::figure::{Figure, controller_role};
use crate::parts::split;
use crate::picture::place::Place;
use crate::picture::{Hit, Paint};
use crate::state::partitions::crowned;
use crate::state::servers;
use kraftscope_core::beats::Subject;
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::sort::Order;
use kraftscope_core::time::Span;
use kraftscope_core::view::{BrokerView, ClusterView, Health, PartitionView, ReplicaRole, ReplicaView};
use kraftscope_words::caption::Sides;

/// From this delay, a link to a follower visibly holds up commits.
const STALLING_DELAY: Span = Span::secs(5);

/// Whether a partition takes writes, from the worst case to the best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Condition {
    /// Writes fail.
    Unwritable,
    /// Writes are appended, but a member of the ISR does not fetch them.
    Waiting,
    /// Writes succeed with fewer replicas than the partition has.
    Degraded,
    Healthy,
}

impl Condition {
    pub(super) const ALL: [Condition; 4] =
        [Condition::Healthy, Condition::Degraded, Condition::Waiting, Condition::Unwritable];

    pub(super) const fn paint(self) -> Paint {
        match self {
            Condition::Unwritable => Paint::Bad,
            Condition::Waiting | Condition::Degraded => Paint::Warning,
            Condition::Healthy => Paint::Ok,
        }
    }
}

/// A partition and how it is.
#[derive(Clone, Copy, Debug)]
pub(super) struct Row<'v> {
    pub(super) view: &'v PartitionView,
    pub(super) condition: Condition,
    /// The key of its status, under `scene.row.`.
    pub(super) status: &'static str,
    /// How many of its replicas are in the ISR, or in kafkaraft mode are reachable.
    pub(super) sound: u32,
    /// How many members of its ISR the leader cannot reach.
    pub(super) silent: u32,
}

impl Row<'_> {
    pub(super) const fn place(&self) -> Place {
        Place::Partition(self.view.partition)
    }
}

/// The cluster as the scene shows it.
#[derive(Debug)]
pub(super) struct State<'v> {
    pub(super) scene: &'v Scene<'v, 'v>,
    pub(super) view: &'v ClusterView,
    pub(super) rows: Vec<Row<'v>>,
    /// The brokers of each rack. Brokers without a rack form one group. With sites, each site is a group instead.
    pub(super) racks: Vec<(Option<char>, Vec<&'v BrokerView>)>,
    /// The directed links that deliver nothing, in order.
    cuts: Vec<(NodeId, NodeId)>,
    /// How many rows each broker leads, by its id.
    leaderships: Vec<usize>,
    /// The brokers that believe they lead a row of which they are no longer the leader.
    pub(super) stale_leaders: Vec<NodeId>,
    /// The processes that are cut off from every server that they talk to.
    pub(super) isolated: Vec<NodeId>,
    /// The sides of a split network.
    pub(super) sides: Option<Sides>,
}

impl<'v> State<'v> {
    pub(super) fn of(scene: &'v Scene<'v, 'v>) -> Self {
        let view = scene.view;
        let dead = view.links.iter().filter(|link| link.cut || link.loss >= 1_000_000);
        let mut cuts: Vec<(NodeId, NodeId)> = dead.map(|link| (link.from, link.to)).collect();
        cuts.order();
        let mut racks: Vec<(Option<char>, Vec<&BrokerView>)> = Vec::new();
        let racked = if view.sites.is_empty() { &view.brokers[..] } else { &[] };
        for broker in racked {
            match racks.iter_mut().find(|(rack, _)| *rack == broker.rack) {
                Some((_, brokers)) => brokers.push(broker),
                None => racks.push((broker.rack, vec![broker])),
            }
        }
        racks.order_by(|(rack, _)| (rack.is_none(), *rack));
        for site in &view.sites {
            racks
                .push((None, view.brokers.iter().filter(|broker| site.nodes.contains(&broker.id)).collect()));
        }
        let mut state = State {
            scene,
            view,
            rows: Vec::new(),
            racks,
            cuts,
            leaderships: Vec::new(),
            stale_leaders: Vec::new(),
            isolated: Vec::new(),
            sides: split::of_cluster(view),
        };
        state.isolated = state.find_isolated();
        state.rows = state.partitions(view).map(|row| state.assess(row)).collect();
        state.leaderships = count_leaders(&state.rows);
        let copies = state.rows.iter().flat_map(|row| &row.view.copies);
        let stale = copies.filter(|copy| copy.role == ReplicaRole::Leader && !copy.is_true_leader);
        state.stale_leaders = stale.map(|copy| copy.broker).collect();
        state
    }

    /// The partitions of the user's topics and, with details, the internal ones that store a group or a transaction.
    fn partitions(&self, view: &'v ClusterView) -> impl Iterator<Item = &'v PartitionView> + use<'v> {
        let groups = view.groups.iter().map(|group| group.partition);
        let used = groups.chain(view.transactions.iter().map(|transaction| transaction.partition));
        let used: Vec<TopicPartition> =
            if self.scene.stage.viewer.details { used.collect() } else { Vec::new() };
        let internal = view.partitions.iter().filter(move |row| used.contains(&row.partition));
        Subject::Cluster.partitions(view).chain(internal)
    }

    /// How many rows this broker leads.
    pub(super) fn leaderships(&self, broker: NodeId) -> usize {
        self.leaderships.get(usize::from(broker.0)).copied().unwrap_or(0)
    }

    pub(super) fn is_raft(&self) -> bool {
        self.view.mode.replication() == ReplicationPlane::Raft
    }

    /// Whether the scene's point of view cannot tell how many replicas of a partition are in sync.
    pub(super) fn knows_only_leaders(&self) -> bool {
        self.scene.is_seen_by_client() || (self.scene.belief.is_some() && self.is_raft())
    }

    pub(super) fn has_racks(&self) -> bool {
        self.racks.iter().any(|(rack, _)| rack.is_some())
    }

    pub(super) fn has_sites(&self) -> bool {
        !self.view.sites.is_empty()
    }

    /// Whether the link between the two is cut in either direction.
    pub(super) fn is_cut(&self, a: NodeId, b: NodeId) -> bool {
        self.cuts.binary_search(&(a, b)).is_ok() || self.cuts.binary_search(&(b, a)).is_ok()
    }

    /// Whether the tear of a split network runs between the two.
    pub(super) fn is_torn(&self, a: NodeId, b: NodeId) -> bool {
        self.sides.as_ref().is_some_and(|sides| sides.separates(a, b))
    }

    pub(super) fn is_isolated(&self, node: NodeId) -> bool {
        self.isolated.contains(&node)
    }

    /// The figure of a server. The cut links are already indexed here, which matters with dozens of brokers.
    pub(super) fn figure(&self, node: NodeId, health: Health) -> Figure {
        let is_controller = health == Health::Up && controller_role(self.scene, node).is_some();
        Figure { health, is_isolated: self.is_isolated(node), is_controller, ..Figure::of_node(node) }
    }

    /// The controllers or ZooKeeper servers.
    pub(super) fn servers(&self) -> impl Iterator<Item = NodeId> + Clone + use<'v> {
        let view = self.view;
        view.controllers.iter().map(|server| server.id).chain(view.zookeepers.iter().map(|server| server.id))
    }

    fn find_isolated(&self) -> Vec<NodeId> {
        let brokers = self.view.brokers.iter().map(|broker| broker.id);
        let is_alone = |node: &NodeId| {
            let is_unreachable = |other: NodeId| other == *node || self.is_cut(*node, other);
            brokers.clone().all(is_unreachable) && (node.is_client() || self.servers().all(is_unreachable))
        };
        let mut senders: Vec<NodeId> = self.cuts.iter().map(|(from, _)| *from).collect();
        senders.dedup();
        senders.into_iter().filter(is_alone).collect()
    }

    /// Whether this broker's heartbeats cannot reach the control plane.
    pub(super) fn is_cut_from_control(&self, broker: NodeId) -> bool {
        match servers::active_controller(self.view) {
            Some(active) => self.is_cut(broker, active),
            None => !self.cuts.is_empty() && self.servers().all(|server| self.is_cut(broker, server)),
        }
    }

    fn assess(&self, row: &'v PartitionView) -> Row<'v> {
        let health = |copy: &ReplicaView| self.scene.health(row.partition, copy);
        let leader = row.copies.iter().find(|copy| Some(copy.broker) == row.leader);
        let is_reached = |copy: &&ReplicaView| {
            health(copy) == Health::Up
                && !self.is_isolated(copy.broker)
                && leader.is_none_or(|leader| {
                    self.is_isolated(leader.broker) || !self.is_cut(leader.broker, copy.broker)
                })
        };
        let reached = row.copies.iter().filter(is_reached);
        let sound = if self.is_raft() { reached.clone().count() as u32 } else { row.isr.len() };
        let silent = sound.saturating_sub(reached.filter(|copy| copy.in_isr).count() as u32);
        let producers = &self.view.producers;
        let needs_isr = producers.is_empty() || producers.iter().any(|producer| producer.acks == Acks::All);
        let is_stale =
            |copy: &ReplicaView| copy.role == ReplicaRole::Leader && Some(copy.broker) != row.leader;
        let has_stale_leader = row.copies.iter().any(|copy| is_stale(copy) && health(copy) == Health::Up);
        let knows_only_leader = self.knows_only_leaders();
        let (condition, status) = match leader {
            None if knows_only_leader => (Condition::Degraded, "leader-unknown"),
            Some(_) if knows_only_leader => (Condition::Healthy, "leader-known"),
            _ if self.is_raft() && 2 * sound <= row.replicas.len() => (Condition::Unwritable, "no-majority"),
            None if self.is_raft() => (Condition::Unwritable, "electing"),
            None => (Condition::Unwritable, "offline"),
            Some(copy) if copy.health == Health::Up && health(copy) == Health::Down => {
                (Condition::Unwritable, "leader-disk")
            }
            Some(copy) if health(copy) == Health::Down => (Condition::Unwritable, "leader-down"),
            Some(copy) if health(copy) == Health::Paused => (Condition::Unwritable, "leader-frozen"),
            Some(copy) if self.is_isolated(copy.broker) => (Condition::Unwritable, "leader-cut-off"),
            Some(copy) if self.is_raft() && copy.role != ReplicaRole::Leader => {
                (Condition::Unwritable, "electing")
            }
            Some(copy) if copy.role != ReplicaRole::Leader => (Condition::Unwritable, "handover"),
            _ if self.is_raft() && has_stale_leader => (Condition::Degraded, "stale-leader"),
            _ if self.is_raft() && sound < row.replicas.len() => (Condition::Degraded, "reachable"),
            _ if self.is_raft() => (Condition::Healthy, "reachable"),
            _ if sound < row.min_isr && needs_isr => (Condition::Unwritable, "too-few"),
            Some(copy) if silent > 0 => {
                let has_uncommitted = copy.log.hw.is_some_and(|hw| hw < copy.log.end);
                (Condition::Waiting, if has_uncommitted { "commit-waits" } else { "replica-silent" })
            }
            Some(copy) if self.waits_for_slow_link(row, copy) => (Condition::Waiting, "commit-waits"),
            _ if has_stale_leader => (Condition::Degraded, "stale-leader"),
            _ if sound < row.replicas.len() => (Condition::Degraded, "in-sync"),
            _ => (Condition::Healthy, "in-sync"),
        };
        Row { view: row, condition, status, sound, silent }
    }

    /// Whether the leader has uncommitted records, and a very slow link to a member of the ISR.
    fn waits_for_slow_link(&self, row: &PartitionView, leader: &ReplicaView) -> bool {
        let mut slow = self.view.links.iter().filter(|link| link.delay >= STALLING_DELAY);
        leader.log.hw.is_some_and(|hw| hw < leader.log.end)
            && slow.any(|link| link.to == leader.broker && row.isr.contains(link.from))
    }

    /// The row of the beat, or else the selected row.
    pub(super) fn highlighted(&self) -> Option<&Row<'v>> {
        let selected = self.scene.stage.viewer.selected.and_then(Hit::partition);
        let find = |partition| self.rows.iter().find(|row| row.view.partition == partition);
        self.scene.script.partitions.first().copied().and_then(find).or_else(|| selected.and_then(find))
    }

    /// Whether a row is highlighted, or is another one that the beat is about.
    pub(super) fn is_lit(&self, partition: TopicPartition) -> bool {
        self.scene.script.partitions.contains(&partition)
            || self.highlighted().is_some_and(|row| row.view.partition == partition)
    }

    /// The row that shows its records if only one can: the highlighted row, or else the worst. Among equals, it is one
    /// that a broker of the beat leads or follows.
    ///
    /// The choice must not depend on anything that a beat changes, so it is made for the view that frames the beat.
    pub(super) fn open(&self) -> Option<&Row<'v>> {
        let worst = || {
            let framing = self.scene.framing;
            let lacks =
                |row: &PartitionView| row.copies.iter().filter(|copy| copy.health != Health::Up).count();
            let in_cast = |id: NodeId| self.scene.script.cast.contains(&id);
            let rank = |row: &&PartitionView| {
                let is_bystander = (!row.leader.is_some_and(in_cast), !row.replicas.iter().any(in_cast));
                (row.leader.is_some(), row.accepts_acks_all, lacks(row) == 0, is_bystander)
            };
            let worst = self.partitions(framing).min_by_key(rank)?;
            self.rows.iter().find(|row| row.view.partition == worst.partition)
        };
        self.highlighted().or_else(worst).or(self.rows.first())
    }
}

/// How many of the rows each broker leads, by its id.
fn count_leaders(rows: &[Row<'_>]) -> Vec<usize> {
    let mut counts = Vec::new();
    for leader in rows.iter().filter_map(|row| crowned(row.view)) {
        let id = usize::from(leader.0);
        if counts.len() <= id {
            counts.resize(id + 1, 0);
        }
        counts[id] += 1;
    }
    counts
}
