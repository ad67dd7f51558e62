//! What a stalled cluster is waiting for.

use crate::cluster::{play, settled};
use expect_test::expect;
use kraftscope_core::explain::stuck;
use kraftscope_core::mode::Mode;
use kraftscope_core::world::genesis::Genesis;

/// What the default cluster waits for after these lines.
fn waits(lines: &[&str]) -> String {
    waits_in(Genesis::default(), lines)
}

fn waits_in(genesis: Genesis, lines: &[&str]) -> String {
    let mut history = settled(genesis);
    play(&mut history, lines);
    let found = stuck(history.sim().world(), history.sim().net());
    found.iter().map(|one| format!("{one:?}\n")).collect()
}

#[test]
fn a_healthy_cluster_waits_for_nothing() {
    assert_eq!(waits(&["run 5s"]), "");
}

#[test]
fn two_of_three_controllers_down_means_no_quorum() {
    expect![[r#"
        NoQuorum { up: 1, needed: 2 }
    "#]]
    .assert_eq(&waits(&["crash controller-1", "crash controller-2"]));
}

#[test]
fn two_of_three_zookeeper_servers_down_means_no_ensemble() {
    expect![[r#"
        NoEnsemble { up: 1, needed: 2 }
    "#]]
    .assert_eq(&waits_in(
        Genesis::default().in_mode(Mode::ZooKeeper),
        &["crash zookeeper-1", "crash zookeeper-2"],
    ));
}

#[test]
fn disconnected_controllers_have_no_quorum() {
    expect![[r#"
        NoQuorum { up: 1, needed: 2 }
    "#]]
    .assert_eq(&waits(&["isolate controller-1", "cut controller-2 controller-3", "run 10s"]));
}

#[test]
fn leaders_are_not_reported_as_unresponsive_when_the_controller_is_paused() {
    assert_eq!(waits(&["pause controller-3", "run 100ms"]), "NoControllerYet\n");
}

#[test]
fn no_active_controller_is_reported_right_after_it_crashes() {
    expect![[r#"
        NoControllerYet
    "#]]
    .assert_eq(&waits(&["crash controller-3", "run 100ms"]));
}

#[test]
fn a_crashed_leader_is_not_detected_until_its_session_expires() {
    expect![[r#"
            LeaderSilent { partition: TopicPartition { topic: TopicId(0), partition: 0 }, leader: NodeId(1), session_until: Some(Time(18402582)) }
            ProduceWaitsForIsr { partition: TopicPartition { topic: TopicId(1), partition: 0 }, waiting_for: Offset(11), member: NodeId(1) }
            HighWatermarkWaitsFor { partition: TopicPartition { topic: TopicId(1), partition: 0 }, member: NodeId(1), its_leo: Some(Offset(10)), leo: Offset(11), lagging_at: Some(Time(39879184)) }
        "#]]
    .assert_eq(&waits(&["crash broker-1", "run 1s"]));
}

#[test]
fn a_broker_that_restarts_too_soon_waits_for_its_own_old_session() {
    expect![[r#"
            BrokerNotRegistered { broker: NodeId(1), session_until: Some(Time(18402582)) }
            LeaderNotAware { partition: TopicPartition { topic: TopicId(0), partition: 0 }, leader: NodeId(1) }
        "#]]
    .assert_eq(&waits(&["crash broker-1", "start broker-1", "run 1s"]));
}

#[test]
fn with_all_in_sync_replicas_down_only_the_last_one_can_help() {
    expect![[r#"
        NoLeaderOnlyIsrMemberDown { partition: TopicPartition { topic: TopicId(0), partition: 0 }, member: NodeId(2), unclean_election: false }
        NoLeaderOnlyIsrMemberDown { partition: TopicPartition { topic: TopicId(0), partition: 1 }, member: NodeId(2), unclean_election: false }
        NoLeaderOnlyIsrMemberDown { partition: TopicPartition { topic: TopicId(0), partition: 2 }, member: NodeId(2), unclean_election: false }
        NoLeaderOnlyIsrMemberDown { partition: TopicPartition { topic: TopicId(1), partition: 0 }, member: NodeId(2), unclean_election: false }
    "#]]
    .assert_eq(&waits(&["crash broker-1", "crash broker-3", "run 20s", "crash broker-2", "run 20s"]));
}

/// Source: KIP-966; broker 2 was killed, so its new incarnation is not eligible.
#[test]
fn with_elr_a_killed_replica_cannot_help_while_an_eligible_one_is_down() {
    let down = ["crash broker-1", "crash broker-3", "run 20s", "crash broker-2", "run 20s"];
    expect![[r#"
        NoLeaderOnlyIsrMemberDown { partition: TopicPartition { topic: TopicId(0), partition: 0 }, member: NodeId(3), unclean_election: false }
        NoLeaderOnlyIsrMemberDown { partition: TopicPartition { topic: TopicId(0), partition: 1 }, member: NodeId(3), unclean_election: false }
        NoLeaderOnlyIsrMemberDown { partition: TopicPartition { topic: TopicId(0), partition: 2 }, member: NodeId(3), unclean_election: false }
        NoLeaderOnlyIsrMemberDown { partition: TopicPartition { topic: TopicId(1), partition: 0 }, member: NodeId(3), unclean_election: false }
    "#]]
    .assert_eq(&waits(&[&down[..], &["start broker-2", "run 20s"]].concat()));
}

#[test]
fn the_last_in_sync_replica_must_be_unfenced_before_it_leads() {
    let down = ["crash broker-1", "crash broker-3", "run 20s", "crash broker-2", "run 20s"];
    let mut genesis = Genesis::default();
    genesis.settings.features.elr = false;
    expect![[r#"
            BrokerNotRegistered { broker: NodeId(2), session_until: None }
            NoLeaderIsrMemberFenced { partition: TopicPartition { topic: TopicId(0), partition: 0 }, member: NodeId(2) }
            NoLeaderIsrMemberFenced { partition: TopicPartition { topic: TopicId(0), partition: 1 }, member: NodeId(2) }
            NoLeaderIsrMemberFenced { partition: TopicPartition { topic: TopicId(0), partition: 2 }, member: NodeId(2) }
            NoLeaderIsrMemberFenced { partition: TopicPartition { topic: TopicId(1), partition: 0 }, member: NodeId(2) }
        "#]]
    .assert_eq(&waits_in(genesis,
        &[&down[..], &["start broker-2", "run 10ms"]].concat()));
}

#[test]
fn a_broker_that_cannot_reach_the_controller_stays_fenced() {
    expect![[r#"
        FencedBroker { broker: NodeId(2), reaches_controller: false }
    "#]]
    .assert_eq(&waits(&["isolate broker-2", "run 20s"]));
}

#[test]
fn below_min_insync_replicas_nothing_is_committed() {
    expect![[r#"
        UnderMinIsr { partition: TopicPartition { topic: TopicId(0), partition: 0 }, isr: [2], min_isr: 2 }
        UnderMinIsr { partition: TopicPartition { topic: TopicId(0), partition: 1 }, isr: [2], min_isr: 2 }
        UnderMinIsr { partition: TopicPartition { topic: TopicId(0), partition: 2 }, isr: [2], min_isr: 2 }
        UnderMinIsr { partition: TopicPartition { topic: TopicId(1), partition: 0 }, isr: [2], min_isr: 2 }
    "#]]
    .assert_eq(&waits(&["crash broker-1", "crash broker-3", "run 20s"]));
}

#[test]
fn a_paused_follower_blocks_commits() {
    expect![[r#"
            ProduceWaitsForIsr { partition: TopicPartition { topic: TopicId(0), partition: 0 }, waiting_for: Offset(4), member: NodeId(3) }
            HighWatermarkWaitsFor { partition: TopicPartition { topic: TopicId(0), partition: 0 }, member: NodeId(3), its_leo: Some(Offset(3)), leo: Offset(4), lagging_at: Some(Time(39683947)) }
            LeaderSilent { partition: TopicPartition { topic: TopicId(0), partition: 2 }, leader: NodeId(3), session_until: Some(Time(18402305)) }
            ProduceWaitsForIsr { partition: TopicPartition { topic: TopicId(1), partition: 0 }, waiting_for: Offset(11), member: NodeId(3) }
            HighWatermarkWaitsFor { partition: TopicPartition { topic: TopicId(1), partition: 0 }, member: NodeId(3), its_leo: Some(Offset(10)), leo: Offset(11), lagging_at: Some(Time(39879066)) }
        "#]]
    .assert_eq(&waits(&["pause broker-3", "run 5s"]));
}

#[test]
fn an_isr_change_needs_a_controller() {
    expect![[r#"
        NoQuorum { up: 0, needed: 2 }
        IsrChangeWaitsForController { partition: TopicPartition { topic: TopicId(0), partition: 0 }, leader: NodeId(1), proposed: [1, 2] }
        ProduceWaitsForIsr { partition: TopicPartition { topic: TopicId(0), partition: 0 }, waiting_for: Offset(5), member: NodeId(3) }
        HighWatermarkWaitsFor { partition: TopicPartition { topic: TopicId(0), partition: 0 }, member: NodeId(3), its_leo: Some(Offset(3)), leo: Offset(5), lagging_at: Some(Time(39683947)) }
        LeaderSilent { partition: TopicPartition { topic: TopicId(0), partition: 2 }, leader: NodeId(3), session_until: None }
        IsrChangeWaitsForController { partition: TopicPartition { topic: TopicId(1), partition: 0 }, leader: NodeId(2), proposed: [1, 2] }
        ProduceWaitsForIsr { partition: TopicPartition { topic: TopicId(1), partition: 0 }, waiting_for: Offset(12), member: NodeId(3) }
        HighWatermarkWaitsFor { partition: TopicPartition { topic: TopicId(1), partition: 0 }, member: NodeId(3), its_leo: Some(Offset(10)), leo: Offset(12), lagging_at: Some(Time(39879066)) }
    "#]]
    .assert_eq(&waits(&[
            "pause broker-3",
            "run 9s",
            "crash controller-1",
            "crash controller-2",
            "crash controller-3",
            "run 40s",
        ]));
}

/// Source: Raft: neither a controller nor an ISR can help a group that has no majority.
#[test]
fn a_raft_group_without_a_majority_waits_only_for_a_majority() {
    expect![[r#"
            NoGroupMajority { partition: TopicPartition { topic: TopicId(0), partition: 0 }, up: 1, needed: 2 }
            NoGroupMajority { partition: TopicPartition { topic: TopicId(0), partition: 1 }, up: 1, needed: 2 }
            NoGroupMajority { partition: TopicPartition { topic: TopicId(0), partition: 2 }, up: 1, needed: 2 }
            NoGroupMajority { partition: TopicPartition { topic: TopicId(1), partition: 0 }, up: 1, needed: 2 }
        "#]]
    .assert_eq(&waits_in(Genesis::default().in_mode(Mode::KafkaRaft),
        &["crash broker-1", "crash broker-2", "run 20s"]));
}

/// Source: KIP-500, "motivation": with ZooKeeper, no broker becomes controller until the old controller's session
/// expires.
#[test]
fn a_crashed_controller_keeps_its_znode_until_its_session_expires() {
    expect![[r#"
        ControllerSilent { controller: NodeId(2), session_until: Some(Time(27000000)) }
        ProduceWaitsForIsr { partition: TopicPartition { topic: TopicId(0), partition: 0 }, waiting_for: Offset(4), member: NodeId(2) }
        HighWatermarkWaitsFor { partition: TopicPartition { topic: TopicId(0), partition: 0 }, member: NodeId(2), its_leo: Some(Offset(3)), leo: Offset(4), lagging_at: Some(Time(39960290)) }
        LeaderSilent { partition: TopicPartition { topic: TopicId(0), partition: 1 }, leader: NodeId(2), session_until: Some(Time(27000000)) }
        LeaderSilent { partition: TopicPartition { topic: TopicId(1), partition: 0 }, leader: NodeId(2), session_until: Some(Time(27000000)) }
    "#]]
    .assert_eq(&waits_in(Genesis::default().in_mode(Mode::ZooKeeper),
        &["crash controller", "run 1s"]));
}

/// Source: a controller that does not know it was replaced (KAFKA-6082) is no evidence of which brokers are
/// unresponsive.
#[test]
fn a_broker_is_not_reported_as_unresponsive_because_a_zombie_controller_cannot_reach_it() {
    expect![[r#"
        NoControllerYet
        BrokerNotRegistered { broker: NodeId(2), session_until: None }
        ProduceWaitsForIsr { partition: TopicPartition { topic: TopicId(0), partition: 0 }, waiting_for: Offset(4), member: NodeId(2) }
        HighWatermarkWaitsFor { partition: TopicPartition { topic: TopicId(0), partition: 0 }, member: NodeId(2), its_leo: Some(Offset(3)), leo: Offset(4), lagging_at: Some(Time(39960290)) }
        LeaderSilent { partition: TopicPartition { topic: TopicId(0), partition: 1 }, leader: NodeId(2), session_until: None }
        ProduceWaitsForIsr { partition: TopicPartition { topic: TopicId(0), partition: 2 }, waiting_for: Offset(5), member: NodeId(2) }
        HighWatermarkWaitsFor { partition: TopicPartition { topic: TopicId(0), partition: 2 }, member: NodeId(2), its_leo: Some(Offset(4)), leo: Offset(5), lagging_at: Some(Time(39551392)) }
        LeaderSilent { partition: TopicPartition { topic: TopicId(1), partition: 0 }, leader: NodeId(2), session_until: None }
    "#]]
    .assert_eq(&waits_in(Genesis::default().in_mode(Mode::ZooKeeper),
        &["isolate controller", "until note SessionExpired"]));
}
