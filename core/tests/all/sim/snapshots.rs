//! Snapshots in whole clusters: which nodes create and load them, and how a broker applies them.

use crate::cluster::{play, settled};
use kraftscope_core::config::Settings;
use kraftscope_core::history::{History, NoteLog};
use kraftscope_core::id::{NodeId, Offset, TopicId, TopicPartition};
use kraftscope_core::kraft::Quorum;
use kraftscope_core::note::Note;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::genesis::Genesis;

const ORDERS: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };

/// The default cluster with a snapshot after every `records` records.
fn genesis(records: u32, retained: u32) -> Genesis {
    let settings = Settings {
        metadata_log_max_records_between_snapshots: records,
        metadata_max_retention_records: retained,
        controller_quorum_fetch_snapshot_max_records: 4,
        ..Settings::default()
    };
    Genesis { settings, ..Genesis::default() }
}

/// Runs these lines after the first ten seconds, checking every invariant along the way.
fn played(genesis: Genesis, lines: &[&str]) -> History {
    let mut history = settled(genesis);
    play(&mut history, lines);
    assert_eq!(history.sim().checker().map(|checker| checker.broken_count()), Some(0));
    history
}

fn quorum(sim: &Sim, node: NodeId) -> &Quorum {
    crate::cluster::quorum(sim, node).expect("the node is running")
}

fn servers() -> [NodeId; 6] {
    let b = NodeId::broker;
    let c = NodeId::controller;
    [b(1), b(2), b(3), c(1), c(2), c(3)]
}

#[test]
fn the_view_shows_where_snapshots_end() {
    let history = played(
        Genesis::default(),
        &["run 1s", "snapshot controller-2 keep-log", "run 1s", "snapshot controller-2"],
    );
    let view = history.sim().view(4);
    let log = &view.controllers[1].log;
    assert_eq!(log.snapshots, [log.start]);
    assert!(view.controllers[0].log.snapshots.is_empty());
}

/// Source: `SnapshotGenerator`: every node creates its own snapshots from the records that it has replayed.
#[test]
fn brokers_and_controllers_create_snapshots_automatically() {
    let history = played(genesis(50, 120), &["run 60s"]);
    for node in servers() {
        let quorum = quorum(history.sim(), node);
        let latest = quorum.snapshots().latest_id().expect("a snapshot exists");
        assert!(quorum.log().end().saturating_sub(latest.end) <= 60, "{node}: {latest:?}");
        assert!(quorum.log().start() > Offset(0), "{node}");
    }
}

/// Source: `MetadataLogConfig`: after an hour, or 20 MiB.
#[test]
fn an_ordinary_run_creates_no_snapshot() {
    let history = played(Genesis::default(), &["run 60s"]);
    assert!(servers().iter().all(|&node| quorum(history.sim(), node).snapshots().latest().is_none()));
}

/// Source: `metadata.log.max.snapshot.interval.ms`.
#[test]
fn a_snapshot_is_made_when_enough_time_has_passed() {
    let mut genesis = Genesis::default();
    genesis.settings.metadata_log_max_snapshot_interval = Span::secs(20);
    let history = played(genesis, &["run 25s"]);
    for node in servers() {
        assert_eq!(quorum(history.sim(), node).snapshots().iter().count(), 1, "{node}");
    }
}

/// Source: `metadata.max.retention.bytes`: the log does not grow with the length of a run.
#[test]
fn a_long_run_needs_no_more_memory_than_a_short_one() {
    let mut quiet = genesis(100, 500);
    quiet.producers.clear();
    quiet.consumers.clear();
    let mut sim = Sim::new(quiet).expect("a valid genesis");
    let mut step = Step::default();
    let mut longest = 0;
    for minute in 1..=20 {
        while sim.now() < Time(minute * 60_000_000) && sim.step_into(&mut step) {}
        for node in servers() {
            let log = quorum(&sim, node).log();
            longest = longest.max(log.end().saturating_sub(log.start()));
        }
    }
    assert!(quorum(&sim, NodeId::controller(1)).log().end() > Offset(2000));
    assert!(longest <= 600, "{longest} records in one log");
    assert_eq!(sim.checker().map(|checker| checker.broken_count()), Some(0));
}

/// Source: `ReplicaManager.applyDelta` on the delta of a snapshot: the broker becomes a follower of the partitions that
/// it led.
#[test]
fn a_running_broker_gives_up_leadership_that_a_snapshot_shows_has_moved() {
    let lines = [
        "isolate broker-1",
        "run 30s",
        "snapshot controller-1",
        "snapshot controller-2",
        "snapshot controller-3",
        "rejoin broker-1",
        "run 10s",
    ];
    let mut genesis = Genesis::default();
    genesis.settings.auto_leader_rebalance_enable = false;
    let history = played(genesis, &lines);
    let process = history.sim().world().process(NodeId::broker(1)).and_then(|process| process.broker());
    let broker = process.expect("the node is running");
    assert!(broker.quorum().expect("in KRaft").log().start() > Offset(0), "the broker has loaded a snapshot");
    assert!(!broker.replicas.partition(ORDERS).expect("hosted").is_leader());
    assert_ne!(broker.image.partitions[&ORDERS].leader, Some(NodeId::broker(1)));
    let view = history.sim().view(4);
    assert!(view.partitions.iter().all(|partition| partition.isr.len() == 3));
}

/// Source: `KafkaRaftClient.updateListenersProgress`: a listener that has read nothing starts from the snapshot.
#[test]
fn a_restart_reads_its_own_snapshot_even_after_a_power_loss() {
    let lines = ["snapshot broker-2", "run 5s", "crash broker-2 unflushed", "run 1s"];
    let mut history = played(Genesis::default(), &lines);
    let down = &history.sim().world().slot(NodeId::broker(2)).expect("the node exists").disk.quorum;
    let at = down.snapshots.latest_id().expect("the snapshot survives").end;
    assert_eq!((down.log.start(), down.log.end()), (at, at));
    play(&mut history, &["start broker-2", "run 15s"]);
    let loaded = |log: &&NoteLog| matches!(log.note, Note::SnapshotLoaded { end, .. } if end == at);
    assert_eq!(history.notes(0..u64::MAX).filter(loaded).count(), 1);
    assert!(history.sim().view(4).partitions.iter().all(|partition| partition.isr.len() == 3));
}

/// Source: KIP-631: a controller that starts from a snapshot makes the same decisions as one that replayed the whole
/// log.
#[test]
fn a_controller_that_read_a_snapshot_takes_over() {
    let lines = [
        "snapshot controller-1",
        "snapshot controller-2",
        "snapshot controller-3",
        "crash controller-1",
        "crash controller-2",
        "crash controller-3",
        "run 2s",
        "start controller-1",
        "start controller-2",
        "start controller-3",
        "run 15s",
        "crash broker-3",
        "run 20s",
    ];
    let history = played(Genesis::default(), &lines);
    let view = history.sim().view(4);
    assert!(view.brokers.iter().all(|broker| broker.fenced == (broker.id == NodeId::broker(3))));
    assert!(view.partitions.iter().all(|partition| partition.isr.len() == 2));
}
