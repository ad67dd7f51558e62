//! How transactions change the tree.

use kraftscope_core::id::{NodeId, Text, TopicId, TopicPartition};
use kraftscope_core::znode::{
    CreateMode, Data, EventType, Op, Path, SessionId, Stat, TopicAssignment, ZooKeeperError, Zxid,
};
use kraftscope_core::zookeeper::tree::{Change, Tree, WriteResult};
use std::sync::Arc;

const TOPIC: Path = Path::Topic(TopicId(0));
const STATE: Path = Path::PartitionState(TopicPartition { topic: TopicId(0), partition: 3 });
const ISR_CHANGE: Path = Path::IsrChange(0);
const S1: SessionId = SessionId(11);
const S2: SessionId = SessionId(12);

fn broker(n: u16) -> Path {
    Path::Broker(NodeId::broker(n))
}

fn create(path: Path) -> Op {
    Op::Create(path, Data::Epoch(1), CreateMode::Persistent)
}

fn ephemeral(path: Path) -> Op {
    Op::Create(path, Data::Empty, CreateMode::Ephemeral)
}

fn sequential() -> Op {
    Op::Create(ISR_CHANGE, Data::Empty, CreateMode::PersistentSequential)
}

fn topic() -> Op {
    let assignment = TopicAssignment { name: Text::default(), partitions: Vec::new() };
    Op::Create(TOPIC, Data::Topic(Arc::new(assignment)), CreateMode::Persistent)
}

fn set(path: Path, epoch: u32, version: Option<u32>) -> Op {
    Op::SetData(path, Data::Epoch(epoch), version)
}

fn delete(path: Path, version: Option<u32>) -> Op {
    Op::Delete(path, version)
}

/// A tree and the changes made by its transactions.
#[derive(Default)]
struct Harness {
    tree: Tree,
    changes: Vec<Change>,
}

impl Harness {
    /// A tree to which session 1 has applied these operations as transactions 1, 2, and so on.
    fn with(ops: &[Op]) -> Harness {
        let mut harness = Harness::default();
        for (zxid, op) in (1..).zip(ops) {
            harness.write(zxid, S1, std::slice::from_ref(op)).unwrap();
        }
        harness.changes.clear();
        harness
    }

    fn write(&mut self, zxid: u64, session: SessionId, ops: &[Op]) -> WriteResult {
        self.tree.write(Zxid(zxid), session, ops, &mut self.changes)
    }

    /// The error for a transaction with this single operation.
    fn refusal(&mut self, op: Op) -> ZooKeeperError {
        self.write(9, S1, &[op]).unwrap_err().1
    }

    fn stat(&self, path: Path) -> Stat {
        self.tree.get(path).unwrap().stat
    }

    fn created(&mut self, zxid: u64, op: Op) -> Path {
        self.write(zxid, S1, &[op]).unwrap()[0].0
    }

    fn children(&self, path: Path) -> Vec<Path> {
        self.tree.children(path).map(|(path, _)| path).collect()
    }

    fn events(&self) -> Vec<(Path, EventType)> {
        self.changes.iter().map(|change| (change.path, change.event)).collect()
    }
}

/// Source: `DataTree.createNode`, `StatPersisted`.
#[test]
fn a_new_znode_has_version_0_and_the_transaction_that_created_it() {
    let mut harness = Harness::default();
    harness.write(7, S1, &[ephemeral(broker(1))]).unwrap();
    let expected =
        Stat { czxid: Zxid(7), mzxid: Zxid(7), pzxid: Zxid(7), ephemeral_owner: S1, ..Stat::default() };
    assert_eq!(harness.stat(broker(1)), expected);
}

/// Source: `PrepRequestProcessor.pRequest2TxnCreate`: NODEEXISTS, and NONODE without a parent.
#[test]
fn a_znode_is_created_once_and_only_below_its_parent() {
    let mut harness = Harness::with(&[create(Path::ControllerEpoch)]);
    assert_eq!(harness.refusal(create(Path::ControllerEpoch)), ZooKeeperError::NodeExists);
    assert_eq!(harness.refusal(create(STATE)), ZooKeeperError::NoNode);
    harness.write(10, S1, &[topic(), create(STATE)]).unwrap();
    assert_eq!(harness.children(TOPIC), [STATE]);
}

/// Source: `DataTree.setData`, `StatPersisted`: version and mzxid change, but czxid does not.
#[test]
fn setting_data_bumps_the_version_and_keeps_the_creating_transaction() {
    let mut harness = Harness::with(&[create(Path::ControllerEpoch)]);
    harness.write(5, S2, &[set(Path::ControllerEpoch, 2, Some(0))]).unwrap();
    harness.write(6, S2, &[set(Path::ControllerEpoch, 3, None)]).unwrap();
    let Stat { czxid, mzxid, version, .. } = harness.stat(Path::ControllerEpoch);
    assert_eq!((czxid, mzxid, version), (Zxid(1), Zxid(6), 2));
    assert_eq!(harness.tree.get(Path::ControllerEpoch).unwrap().data, Data::Epoch(3));
}

/// Source: `PrepRequestProcessor.checkAndIncVersion`: BADVERSION; -1 matches every version.
#[test]
fn a_write_with_the_wrong_version_is_rejected() {
    let mut harness = Harness::with(&[create(Path::ControllerEpoch), set(Path::ControllerEpoch, 2, None)]);
    assert_eq!(harness.refusal(set(Path::ControllerEpoch, 3, Some(0))), ZooKeeperError::BadVersion);
    assert_eq!(harness.refusal(set(Path::ControllerEpoch, 3, Some(2))), ZooKeeperError::BadVersion);
    assert_eq!(harness.refusal(delete(Path::ControllerEpoch, Some(0))), ZooKeeperError::BadVersion);
    assert_eq!(harness.refusal(Op::Check(Path::ControllerEpoch, 0)), ZooKeeperError::BadVersion);
    assert!(harness.write(9, S1, &[Op::Check(Path::ControllerEpoch, 1)]).is_ok());
    assert!(harness.write(9, S1, &[delete(Path::ControllerEpoch, None)]).is_ok());
}

/// Source: `PrepRequestProcessor.getRecordForPath`.
#[test]
fn a_missing_znode_cannot_be_changed_deleted_or_checked() {
    let mut harness = Harness::default();
    assert_eq!(harness.refusal(set(Path::Controller, 1, None)), ZooKeeperError::NoNode);
    assert_eq!(harness.refusal(delete(Path::Controller, None)), ZooKeeperError::NoNode);
    assert_eq!(harness.refusal(Op::Check(Path::Controller, 0)), ZooKeeperError::NoNode);
}

/// Source: `PrepRequestProcessor.pRequest2Txn`, delete: the version is checked before the children.
#[test]
fn a_znode_with_children_cannot_be_deleted() {
    let mut harness = Harness::with(&[topic(), create(STATE)]);
    assert_eq!(harness.refusal(delete(TOPIC, None)), ZooKeeperError::NotEmpty);
    assert_eq!(harness.refusal(delete(TOPIC, Some(4))), ZooKeeperError::BadVersion);
    harness.write(9, S1, &[delete(STATE, None), delete(TOPIC, None)]).unwrap();
    assert_eq!(harness.tree.get(TOPIC), None);
}

/// Source: `KeeperException.NoChildrenForEphemeralsException`: Kafka's ephemeral znodes are leaves.
#[test]
fn an_ephemeral_znode_cannot_have_children() {
    let mut harness = Harness::with(&[ephemeral(Path::Controller), ephemeral(broker(1))]);
    assert!(harness.children(Path::Controller).is_empty());
    assert!(harness.children(broker(1)).is_empty());
    harness.tree.end_session(Zxid(9), S1, &mut harness.changes);
    assert_eq!((harness.tree.get(Path::Controller), harness.tree.get(broker(1))), (None, None));
}

/// Source: `PrepRequestProcessor.rollbackPendingChanges`.
#[test]
fn a_failed_transaction_does_not_consume_a_sequence_number() {
    let mut harness = Harness::default();
    let failing = [sequential(), Op::Check(Path::Controller, 0)];
    assert_eq!(harness.write(1, S1, &failing), Err((1, ZooKeeperError::NoNode)));
    assert_eq!(harness.created(2, sequential()), Path::IsrChange(0));
}

/// Source: `DataNode.copyStat`: the cversion that a client sees counts both creates and deletes; `DataTree.deleteNode`
/// sets pzxid.
#[test]
fn a_parent_counts_the_changes_of_its_children() {
    let mut harness = Harness::with(&[ephemeral(broker(1)), ephemeral(broker(2)), delete(broker(1), None)]);
    let Stat { cversion, pzxid, version, mzxid, .. } = harness.stat(Path::BrokerIds);
    assert_eq!((cversion, pzxid), (3, Zxid(3)));
    assert_eq!((version, mzxid), (0, Zxid(0)));
    harness.write(9, S1, &[set(broker(2), 1, None)]).unwrap();
    assert_eq!(harness.stat(Path::BrokerIds).pzxid, Zxid(3));
}

/// Source: `PrepRequestProcessor.pRequest`, multi; `OpResult.ErrorResult`: KAFKA-6082 relies on it.
#[test]
fn a_multi_with_a_failing_operation_changes_nothing() {
    let mut harness = Harness::with(&[create(Path::ControllerEpoch), ephemeral(broker(2)), topic()]);
    let before = harness.tree.clone();
    let ops = [
        ephemeral(Path::Controller),
        set(Path::ControllerEpoch, 2, Some(0)),
        delete(broker(2), None),
        create(STATE),
        sequential(),
        set(Path::ControllerEpoch, 3, Some(0)),
        ephemeral(broker(3)),
    ];
    assert_eq!(harness.write(9, S2, &ops), Err((5, ZooKeeperError::BadVersion)));
    assert_eq!(harness.tree, before);
    assert!(harness.changes.is_empty());
}

/// Source: `PrepRequestProcessor`: an operation sees the change records of earlier operations (`outstandingChanges`).
#[test]
fn an_operation_in_a_multi_sees_the_earlier_operations() {
    let mut harness = Harness::with(&[ephemeral(broker(1))]);
    let ops = [
        create(Path::ControllerEpoch),
        set(Path::ControllerEpoch, 2, Some(0)),
        Op::Check(Path::ControllerEpoch, 1),
        delete(broker(1), Some(0)),
        ephemeral(broker(1)),
    ];
    let done = harness.write(9, S2, &ops).unwrap();
    assert_eq!((done[1].1.version, done[4].1.czxid), (1, Zxid(9)));
    assert_eq!(harness.stat(broker(1)).ephemeral_owner, S2);
    use EventType::{NodeCreated, NodeDataChanged, NodeDeleted};
    let epoch = Path::ControllerEpoch;
    let one = broker(1);
    let expected = [(epoch, NodeCreated), (epoch, NodeDataChanged), (one, NodeDeleted), (one, NodeCreated)];
    assert_eq!(harness.events(), expected);
}

/// Source: `DataTree.killSession`.
#[test]
fn closing_a_session_deletes_only_its_own_ephemeral_znodes() {
    let mut harness =
        Harness::with(&[ephemeral(broker(1)), create(Path::ControllerEpoch), ephemeral(Path::Controller)]);
    harness.write(4, S2, &[ephemeral(broker(2))]).unwrap();
    harness.changes.clear();
    harness.tree.end_session(Zxid(5), S1, &mut harness.changes);
    let gone = [(Path::Controller, EventType::NodeDeleted), (broker(1), EventType::NodeDeleted)];
    assert_eq!(harness.events(), gone);
    assert_eq!(harness.children(Path::BrokerIds), [broker(2)]);
    assert_eq!(harness.tree.ephemerals().collect::<Vec<_>>(), [(S2, broker(2))]);
    assert_eq!(harness.stat(Path::BrokerIds).pzxid, Zxid(5));
}

/// Source: `DataTree.deleteNode` removes the path from `ephemerals`; KIP-380: a broker epoch is a czxid.
#[test]
fn a_recreated_ephemeral_znode_belongs_to_its_new_session() {
    let mut harness = Harness::with(&[ephemeral(broker(1)), delete(broker(1), None)]);
    harness.write(3, S2, &[ephemeral(broker(1))]).unwrap();
    harness.tree.end_session(Zxid(4), S1, &mut harness.changes);
    assert_eq!((harness.stat(broker(1)).czxid, harness.stat(broker(1)).ephemeral_owner), (Zxid(3), S2));
}
