//! `kafka-metadata-quorum describe`: the leader's view of the metadata quorum.
//!
//! Source: `MetadataQuorumCommand`, `LeaderState.describeQuorum`, `ToolsUtils.prettyPrintTable`.

use super::{DescribeError, hash_map, synthetic};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::kraft::{LeaderState, Quorum, ReplicaState};
use kraftscope_core::mode::MetadataPlane;
use kraftscope_core::release::Release;
use kraftscope_core::sim::Sim;
use kraftscope_core::sort::Order;
use kraftscope_core::time::Span;

/// How long the leader tracks an observer that has stopped fetching (`OBSERVER_SESSION_TIMEOUT_MS`).
const OBSERVER_SESSION_TIMEOUT: Span = Span::secs(300);

/// A replica of the metadata log, as seen by the leader.
struct Replica {
    id: u32,
    directory: Option<String>,
    endpoint: String,
    /// The log end offset; -1 until the replica has fetched.
    end: i64,
    fetched: Option<u64>,
    caught_up: Option<u64>,
}

/// The quorum as its leader sees it.
struct QuorumInfo<'a> {
    quorum: &'a Quorum,
    leader: Replica,
    /// Includes the leader, unless it is being removed from the voter set.
    voters: Vec<Replica>,
    observers: Vec<Replica>,
}

/// `--status`: the leader, the follower lag, and the voters and observers.
///
/// # Errors
/// If there is no quorum, or it has no leader.
pub fn status(sim: &Sim) -> Result<String, DescribeError> {
    let info = QuorumInfo::of(sim)?;
    let genesis = &sim.world().genesis;
    let release = genesis.settings.release;
    // The first voter with the lowest log end offset, which may be the leader.
    let last = info.voters.iter().min_by_key(|voter| voter.end).unwrap_or(&info.leader);
    let behind = match (last.caught_up, info.leader.caught_up) {
        _ if last.id == info.leader.id => 0,
        (Some(last), Some(leader)) => leader as i64 - last as i64,
        _ => -1,
    };
    let high_watermark = info.quorum.high_watermark().map_or(-1, |offset| offset.0 as i64);
    Ok(format!(
        "ClusterId:              {}\n\
         LeaderId:               {}\n\
         LeaderEpoch:            {}\n\
         HighWatermark:          {high_watermark}\n\
         MaxFollowerLag:         {}\n\
         MaxFollowerLagTimeMs:   {behind}\n\
         CurrentVoters:          [{}]\n\
         CurrentObservers:       [{}]\n",
        synthetic::id(genesis.seed, &"cluster"),
        info.leader.id,
        info.quorum.epoch().0,
        info.leader.end - last.end,
        list(&info.voters, release, true),
        list(&info.observers, release, false),
    ))
}

/// `--replication`: one line per replica, leader first.
///
/// # Errors
/// If there is no quorum, or it has no leader.
pub fn replication(sim: &Sim) -> Result<String, DescribeError> {
    let info = QuorumInfo::of(sim)?;
    let has_directories = !sim.world().genesis.settings.release.is_before(Release::V3_9);
    let followers = info.voters.iter().filter(|voter| voter.id != info.leader.id);
    let leader = core::iter::once((&info.leader, "Leader"));
    let rows = leader.chain(followers.map(|voter| (voter, "Follower")));
    let rows = rows.chain(info.observers.iter().map(|observer| (observer, "Observer")));
    let time = |time: Option<u64>| time.map_or_else(|| String::from("-1"), |time| time.to_string());
    let mut table = vec![
        [
            "NodeId",
            "DirectoryId",
            "LogEndOffset",
            "Lag",
            "LastFetchTimestamp",
            "LastCaughtUpTimestamp",
            "Status",
        ]
        .map(String::from),
    ];
    table.extend(rows.map(|(replica, status)| {
        [
            replica.id.to_string(),
            replica.directory.clone().unwrap_or_else(|| synthetic::NO_UUID.into()),
            replica.end.to_string(),
            (info.leader.end - replica.end).to_string(),
            time(replica.fetched),
            time(replica.caught_up),
            status.into(),
        ]
    }));
    let columns: Vec<usize> = (0..7).filter(|column| *column != 1 || has_directories).collect();
    let width = |column: usize| table.iter().map(|row| row[column].len()).max().unwrap_or_default();
    let widths: Vec<(usize, usize)> = columns.into_iter().map(|column| (column, width(column))).collect();
    let line = |row: &[String; 7]| -> String {
        widths
            .iter()
            .map(|&(column, width)| format!("{:width$}\t", row[column]))
            .chain(["\n".into()])
            .collect()
    };
    Ok(table.iter().map(line).collect())
}

/// `{"id": 1, "directoryId": "…", "endpoints": ["…"]}, …`; before 3.9 `1,2,3`.
fn list(replicas: &[Replica], release: Release, has_endpoints: bool) -> String {
    if release.is_before(Release::V3_9) {
        return replicas.iter().map(|replica| replica.id.to_string()).collect::<Vec<_>>().join(",");
    }
    let show = |replica: &Replica| {
        let mut parts = vec![format!("\"id\": {}", replica.id)];
        match &replica.directory {
            Some(directory) => parts.push(format!("\"directoryId\": \"{directory}\"")),
            // KAFKA-19109.
            None if release.is_before(Release::V4_1) => parts.push("\"directoryId\": null".into()),
            None => {}
        }
        if has_endpoints {
            parts.push(format!("\"endpoints\": [\"{}\"]", replica.endpoint));
        }
        format!("{{{}}}", parts.join(", "))
    };
    replicas.iter().map(show).collect::<Vec<_>>().join(", ")
}

impl QuorumInfo<'_> {
    fn of(sim: &Sim) -> Result<QuorumInfo<'_>, DescribeError> {
        let world = sim.world();
        if world.genesis.mode.metadata() == MetadataPlane::ZooKeeper {
            return Err(DescribeError::NoQuorum);
        }
        let quorums = world.of_kind(NodeKind::Controller);
        let quorums = quorums.filter_map(|slot| Some((slot.id, slot.process.as_ref()?.quorum()?)));
        let leading = quorums.filter_map(|(id, quorum)| Some((id, quorum, quorum.role().as_leader()?)));
        let newest = leading.max_by_key(|(_, quorum, _)| quorum.epoch());
        let (me, quorum, state) = newest.ok_or(DescribeError::NoLeader)?;
        let is_me = |found: &&ReplicaState| found.key.id == me;
        let own = state.replicas().iter().find(is_me).ok_or(DescribeError::NoLeader)?;
        let replica = |found: &ReplicaState| replica(sim, quorum, me, found);
        let mut voters: Vec<Replica> = state.voters().iter().map(replica).collect();
        hash_map::order(&mut voters, hash_map::DEFAULT_CAPACITY, |voter| voter.id);
        let mut observers: Vec<Replica> = observers(sim, me, state).map(replica).collect();
        observers.order_by(|observer| observer.id);
        Ok(QuorumInfo { quorum, leader: replica(own), voters, observers })
    }
}

/// The observers that Kafka would list. A combined node has one replica of the metadata log, not two.
fn observers<'a>(
    sim: &'a Sim,
    leader: NodeId,
    state: &'a LeaderState,
) -> impl Iterator<Item = &'a ReplicaState> {
    let is_replica =
        move |id: NodeId| id.kind() == NodeKind::Controller || sim.world().genesis.other_role(id).is_none();
    let is_remembered = move |found: &&ReplicaState| {
        found.last_fetch.is_some_and(|last| sim.now().since(last) < OBSERVER_SESSION_TIMEOUT)
    };
    state
        .observers()
        .iter()
        .filter(is_remembered)
        .filter(move |found| found.key.id != leader && is_replica(found.key.id))
}

fn replica(sim: &Sim, quorum: &Quorum, leader: NodeId, found: &ReplicaState) -> Replica {
    let genesis = &sim.world().genesis;
    let id = found.key.id;
    // A static quorum (kraft.version 0) identifies its voters by id alone.
    let voter = quorum.voters().voter(id);
    let is_known = voter.is_none() || genesis.settings.features.kraft_version_1;
    // The leader always reports the current time for itself.
    let now = |time| if id == leader { Some(sim.now()) } else { time };
    let end = if id == leader { Some(quorum.log().end()) } else { found.end };
    Replica {
        id: synthetic::node_id(genesis, id),
        directory: is_known.then(|| synthetic::id(genesis.seed, &("directory", found.key.directory.0))),
        endpoint: format!("CONTROLLER://{id}:{}", 9093 + voter.map_or(0, |voter| u32::from(voter.address.0))),
        end: end.map_or(-1, |end| end.0 as i64),
        fetched: now(found.last_fetch).map(synthetic::timestamp),
        caught_up: now(found.last_caught_up).map(synthetic::timestamp),
    }
}
