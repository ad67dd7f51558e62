//! Views of the ZooKeeper ensemble: its servers and the znodes of Kafka's control plane. Partition states are shown
//! with their partitions.

use super::records::has_znode;
use super::{Health, LogView, QuorumRole, logs};
use crate::sim::Sim;
use crate::world::Slot;
use alloc::vec::Vec;
use kraftscope_protocol::epochs::LeaderEpochCache;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, NodeKind, NodeList};
use kraftscope_protocol::process::Process;
use kraftscope_protocol::raft::RaftRole;
use kraftscope_protocol::record::Entry;
use kraftscope_protocol::sort::Order;
use kraftscope_protocol::time::Time;
use kraftscope_protocol::wire::{Proposal, Txn};
use kraftscope_protocol::znode::{Data, Op, Path, SessionId, Stat, Zxid};
use kraftscope_protocol::zookeeper::{Database, Session, ZooKeeperServer};
use serde::Serialize;

/// One ZooKeeper server.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ZooKeeperView {
    /// The server's id.
    pub id: NodeId,
    /// Whether it is up, paused or down.
    pub health: Health,
    /// Its role in the ensemble.
    pub role: QuorumRole,
    /// Its epoch.
    pub epoch: LeaderEpoch,
    /// The leader that it currently recognises.
    pub leader: Option<NodeId>,
    /// The candidate that it voted for in this epoch.
    pub voted: Option<NodeId>,
    /// Candidate or prospective only: the votes granted so far, including its own.
    pub granted: NodeList,
    /// Its transaction log. An offset is a transaction's position in the total order.
    pub log: LogView,
    /// Clients that are connected to it.
    pub clients: Vec<NodeId>,
}

/// The ensemble's state as of the last committed write.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct EnsembleView {
    /// The zxid of that write.
    pub zxid: Zxid,
    /// The control plane's znodes, ordered by path, excluding partitions and topics.
    pub znodes: Vec<ZnodeView>,
    /// The sessions known to the leader, ordered by client.
    pub sessions: Vec<ZooSessionView>,
}

/// One znode.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ZnodeView {
    /// The znode's path.
    pub path: Path,
    /// The stored data.
    pub data: Data,
    /// Its versions and zxids.
    pub stat: Stat,
    /// The client whose session owns it, or `None` for a persistent znode.
    pub owner: Option<NodeId>,
    /// Clients that watch its existence, data or children.
    pub watchers: Vec<NodeId>,
}

/// One session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ZooSessionView {
    /// The session id.
    pub session: SessionId,
    /// The client that owns the session.
    pub client: NodeId,
    /// The time of the last contact from the client.
    pub last_heard: Time,
    /// The time at which the session expires without further contact.
    pub expires: Time,
}

/// All servers, ordered by id.
pub(super) fn members(sim: &Sim, cells: u32) -> Vec<ZooKeeperView> {
    let leader =
        servers(sim).filter(|server| server.raft().is_leader()).max_by_key(|server| server.disk.epoch);
    sim.world().of_kind(NodeKind::ZooKeeper).map(|slot| member(slot, leader, cells)).collect()
}

/// The running servers.
fn servers(sim: &Sim) -> impl Iterator<Item = &ZooKeeperServer> + '_ {
    sim.world().of_kind(NodeKind::ZooKeeper).filter_map(server)
}

fn server(slot: &Slot) -> Option<&ZooKeeperServer> {
    match &slot.process {
        Some(Process::ZooKeeper(server)) => Some(server.as_ref()),
        _ => None,
    }
}

fn member(slot: &Slot, leader: Option<&ZooKeeperServer>, cells: u32) -> ZooKeeperView {
    let server = server(slot);
    let disk = server.map_or(&slot.disk.zookeeper, |server| &server.disk);
    let hw = server.map(|server| server.raft().high_watermark());
    let cell = |entry: &Entry<Txn>| (None, Some(kind(&entry.body)), false);
    let mut log = logs::window(
        &disk.log,
        &LeaderEpochCache::default(),
        hw,
        logs::tail(&disk.log, cells),
        |_, entry| cell(entry),
    );
    if let Some(leader) = leader.filter(|leader| leader.me != slot.id) {
        log.diverges_at = logs::parts_from(&log, &disk.log, &leader.disk.log);
    }
    let (role, granted) = server.map_or((QuorumRole::Unattached, NodeList::EMPTY), role);
    ZooKeeperView {
        id: slot.id,
        health: slot.health,
        role,
        epoch: disk.epoch,
        leader: server.and_then(|server| server.raft().leader()),
        voted: disk.voted,
        granted,
        log,
        clients: server
            .map(|server| server.clients().map(|(client, _)| client).collect())
            .unwrap_or_default(),
    }
}

fn role(server: &ZooKeeperServer) -> (QuorumRole, NodeList) {
    match server.raft().role() {
        RaftRole::Leader(_) => (QuorumRole::Leader, NodeList::EMPTY),
        RaftRole::Candidate(granted) => (QuorumRole::Candidate, *granted),
        RaftRole::Prospective(granted) => (QuorumRole::Prospective, *granted),
        RaftRole::Follower if server.raft().leader().is_some() => (QuorumRole::Follower, NodeList::EMPTY),
        RaftRole::Follower => (QuorumRole::Unattached, NodeList::EMPTY),
    }
}

/// The ensemble's state according to the most up-to-date server, or `None` without ZooKeeper.
pub(super) fn ensemble(sim: &Sim) -> Option<EnsembleView> {
    let database = sim.world().zookeeper_database()?;
    let tree = database.tree();
    let sessions = database.sessions();
    let alone = [Path::Controller, Path::ControllerEpoch, Path::BrokerIds, Path::IsrChanges];
    let asked = [Path::Reassignment, Path::PreferredElection, Path::ProducerIdBlock];
    let mut paths: Vec<Path> =
        alone.into_iter().chain(asked).filter(|path| tree.get(*path).is_some()).collect();
    for parent in [Path::BrokerIds, Path::IsrChanges] {
        paths.extend(tree.children(parent).map(|(path, _)| path));
    }
    paths.order();
    let tracker = servers(sim).find_map(ZooKeeperServer::tracker);
    let session = |(id, session): (&SessionId, &Session)| {
        let tracked = tracker?.get(*id)?;
        Some(ZooSessionView {
            session: *id,
            client: session.client,
            last_heard: tracked.heard,
            expires: tracked.expires,
        })
    };
    let mut shown: Vec<ZooSessionView> = sessions.iter().filter_map(session).collect();
    shown.order_by(|session| (session.client, session.session));
    Some(EnsembleView {
        zxid: database.zxid(),
        znodes: paths.into_iter().filter_map(|path| znode_in(sim, database, path)).collect(),
        sessions: shown,
    })
}

/// Any znode, according to the most up-to-date server or, if all are down, the last committed write.
pub fn znode(sim: &Sim, path: Path) -> Option<ZnodeView> {
    let committed = sim.world().ensemble()?.database();
    znode_in(sim, sim.world().zookeeper_database().unwrap_or(committed), path)
}

fn znode_in(sim: &Sim, database: &Database, path: Path) -> Option<ZnodeView> {
    let release = sim.world().genesis.settings.release;
    let found = database.tree().get(path).filter(|found| has_znode(release, path, &found.data))?;
    Some(ZnodeView {
        path,
        data: found.data.clone(),
        stat: found.stat,
        owner: database.sessions().get(&found.stat.ephemeral_owner).map(|session| session.client),
        watchers: servers(sim).flat_map(|server| server.watches().of(path)).collect(),
    })
}

/// ZooKeeper's name for the transaction type.
const fn kind(txn: &Txn) -> &'static str {
    match &txn.proposal {
        None => "NoOp",
        Some(proposal) => kind_of(proposal),
    }
}

/// The name of the proposal type.
pub(super) const fn kind_of(proposal: &Proposal) -> &'static str {
    match proposal {
        Proposal::CreateSession { .. } => "createSession",
        Proposal::CloseSession { .. } => "closeSession",
        Proposal::SessionMoved(_) => "moveSession",
        Proposal::Write { ops, .. } => kind_of_ops(ops.as_slice()),
    }
}

/// The name of the operation type, for one or several operations.
pub(super) const fn kind_of_ops(ops: &[Op]) -> &'static str {
    match ops {
        [Op::Create(..)] => "create",
        [Op::Delete(..)] => "delete",
        [Op::SetData(..)] => "setData",
        [Op::Check(..)] => "check",
        _ => "multi",
    }
}

impl EnsembleView {
    /// The znode at this path.
    pub fn znode(&self, path: Path) -> Option<&ZnodeView> {
        self.znodes.iter().find(|znode| znode.path == path)
    }

    /// The controller according to `/controller`.
    pub fn controller(&self) -> Option<NodeId> {
        match self.znode(Path::Controller)?.data {
            Data::Node(node) => Some(node),
            _ => None,
        }
    }

    /// The controller epoch according to `/controller_epoch`.
    pub fn controller_epoch(&self) -> Option<u32> {
        match self.znode(Path::ControllerEpoch)?.data {
            Data::Epoch(epoch) => Some(epoch),
            _ => None,
        }
    }
}
