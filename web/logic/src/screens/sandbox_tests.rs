//! Work in the sandbox that takes several steps through menus or modes.

use super::test_page::TestPage;
use crate::activities::open::OpenMsg;
use crate::model::{ActMsg, RunMsg};
use crate::run::select::Selection;
use kraftscope_core::id::{NodeId, Text, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_core::view::QuorumRole;

fn load(scenario: &str) -> TestPage {
    let mut page = TestPage::open("sandbox");
    page.send(OpenMsg::Text(scenario.into()));
    page
}

#[test]
fn a_spare_controller_becomes_a_voter_from_its_menu() {
    let mut page = load("controllers 3 spare 1\nbrokers 1\n----\nuntil ready\nstart controller-4\nrun 3s\n");
    assert_eq!(page.model.session.view().controllers[3].role, QuorumRole::Observer);
    page.choose(Selection::Node(NodeId::controller(4)), "add-voter");
    page.run_until("note VotersCommitted");
    assert!(page.model.session.view().controllers[3].voter);
    page.send(ActMsg::Line("replace-disk controller-4".into()));
    assert!(!page.model.session.view().controllers[3].voter);
}

#[test]
fn a_partition_gets_a_replica_from_its_menu_and_moves_by_a_line_of_text() {
    let mut page = load(
        "controllers 3\nbrokers 4\ntopic orders partitions 1 replicas 3 min.insync.replicas 2 first-broker 1\n\
         producer topics orders interval 400ms\n----\nuntil ready\n",
    );
    page.choose(Selection::Partition(TopicPartition::default()), "replica-add");
    assert!(page.model.text().contains("reassign orders-0 1,2,3,4"));
    page.run_until("note ReassignmentCompleted");
    page.run_until("isr orders-0 size = 4");
    page.send(ActMsg::Line("reassign orders-0 4,2,3".into()));
    page.run_until("isr orders-0 size = 3");
    assert!(page.model.session.view().partitions[0].replicas.iter().eq([4, 2, 3].map(NodeId::broker)));
}

#[test]
fn an_empty_groups_offsets_are_reset_from_its_menu_and_deleted() {
    let mut page = load(
        "topic orders partitions 1 replicas 3\nproducer topics orders interval 400ms\n\
         consumer topics orders group shop\n----\nuntil ready\nrun 10s\nshutdown consumer-1\nrun 2s\n",
    );
    let group = Selection::Group(Text::new("shop").expect("a name"));
    page.choose(group, "reset-earliest");
    assert!(page.model.text().contains("reset-offsets shop orders-0 0"));
    page.choose(group, "delete-group");
    page.run_until("time >= 20s");
    assert!(page.model.session.view().groups.is_empty());
}

#[test]
fn each_mode_restarts_the_cluster_with_the_same_seed() {
    let mut page = load("seed 77\ntopic orders replicas 3\nproducer topics orders interval 400ms\n");
    for mode in [Mode::ZooKeeper, Mode::KafkaRaft, Mode::KRaft] {
        page.send(RunMsg::Mode(mode));
        let genesis = page.model.session.genesis();
        assert_eq!((genesis.mode, genesis.seed), (mode, 77));
        page.run_until("acked >= 5");
    }
}
