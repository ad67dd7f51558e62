//! Z5 and Z6.

use super::harness::Harness;
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;
use kraftscope_core::process::Process;
use kraftscope_core::record::Entry;
use kraftscope_core::wire::{Proposal, Txn};
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::znode::{SessionId, Zxid};
use kraftscope_core::zookeeper::{Database, ZooKeeperServer};

const MEMBER: NodeId = NodeId::zookeeper(1);

fn harness() -> Harness {
    Harness::of(Genesis::default().in_mode(Mode::ZooKeeper))
}

fn member(harness: &mut Harness, id: NodeId) -> &mut ZooKeeperServer {
    match harness.process(id) {
        Process::ZooKeeper(member) => member,
        other => panic!("not a ZooKeeper server: {other:?}"),
    }
}

/// Fabricates a transaction that this member considers committed.
fn apply(harness: &mut Harness, id: NodeId, proposal: Option<Proposal>) -> Vec<&'static str> {
    let server = member(harness, id);
    let entry = Entry { epoch: server.disk.epoch, body: Txn { proposal, asked: None } };
    server.disk.log.append(entry);
    let next = Zxid(server.zxid().0 + 1);
    server.database_mut().apply(next, None, &mut Vec::new());
    harness.look(id, vec![])
}

/// Source: `DataTree.killSession`: an ephemeral znode is removed only when its session ends or it is deleted.
#[test]
fn z5_detects_ephemeral_znodes_deleted_during_their_sessions() {
    let mut harness = harness();
    assert!(apply(&mut harness, MEMBER, None).is_empty());
    let server = member(&mut harness, MEMBER);
    let mut without = Database::default();
    for (session, is) in server.database().sessions() {
        let opened = Proposal::CreateSession { client: is.client, timeout: is.timeout };
        without.apply(Zxid(session.0), Some(&opened), &mut Vec::new());
    }
    without.apply(server.zxid(), None, &mut Vec::new());
    *server.database_mut() = without;
    assert_eq!(apply(&mut harness, MEMBER, None), ["Z5"]);
}

/// Source: ZAB, total order.
#[test]
fn z6_detects_members_that_apply_different_transactions() {
    let mut harness = harness();
    assert!(apply(&mut harness, MEMBER, None).is_empty());
    let moved = Some(Proposal::SessionMoved(SessionId(1)));
    assert_eq!(apply(&mut harness, NodeId::zookeeper(2), moved), ["Z6"]);
}

/// Source: ZAB, one leader per epoch.
#[test]
fn z6_detects_two_leaders_in_one_epoch() {
    let mut harness = harness();
    let leads = |harness: &mut Harness, id| member(harness, id).is_leader();
    let ids = [1, 2, 3].map(NodeId::zookeeper);
    let leader = ids.into_iter().find(|&id| leads(&mut harness, id)).expect("the ensemble has a leader");
    let other = ids.into_iter().find(|&id| id != leader).expect("another");
    *member(&mut harness, other) = member(&mut harness, leader).clone();
    assert_eq!(harness.look(other, vec![]), ["Z6"]);
}
