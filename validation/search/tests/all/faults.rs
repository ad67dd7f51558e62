//! Checks that each kind of fault, when it is the only one enabled, has its documented effect on the right nodes.
//!
//! The tests inspect the run's notes, and use seeds that are known to generate the fault.

use kraftscope_core::id::NodeKind;
use kraftscope_core::note::Note;
use kraftscope_core::sim::Sim;
use kraftscope_search::driver::Driver;
use kraftscope_search::fault::Fault;
use kraftscope_search::preset::Preset;
use kraftscope_search::run::Run;
use kraftscope_search::script::Act;
use kraftscope_search::swarm::Swarm;

/// The notes from the storm of a run with only this fault enabled.
fn notes_of(fault: Fault, seed: u64) -> Vec<Note> {
    let any = Swarm::from(Preset::find("4.2").expect("a preset"));
    let swarm = Swarm { faults: vec![fault], consumers: false, ..any };
    let (genesis, mut plan) = swarm.draw(seed);
    plan.faults = vec![(fault, 1)];
    plan.quiet = 0;
    plan.moments = 0;
    plan.messages = 20_000;
    let mut sim = Sim::new(genesis).expect("a valid genesis");
    let mut driver = Driver::new(plan);
    let mut notes = Vec::new();
    let mut acts = Vec::new();
    while sim.event().0 < 4000 {
        let Some(step) = sim.step() else { break };
        notes.extend(step.notes.iter().copied());
        driver.after(&sim, &step, &mut acts);
        for action in acts.drain(..).filter_map(|act: Act| act.resolve(&sim)).collect::<Vec<_>>() {
            notes.extend(sim.apply(action).map(|step| step.notes).unwrap_or_default());
        }
    }
    assert!(!notes.iter().any(|note| matches!(note, Note::InvariantBroken { .. })));
    notes
}

/// Defines one test per line, from a fault, a seed and the notes to expect.
macro_rules! faults {
    ($($test:ident: $fault:ident $seed:literal [$($note:pat),+];)+) => {$(
        #[test]
        fn $test() {
            let notes = notes_of(Fault::$fault, $seed);
            $(assert!(notes.iter().any(|note| matches!(note, $note)), "{}", stringify!($note));)+
        }
    )+};
}

faults! {
    f1_a_process_dies_and_keeps_its_page_cache: Crash 4 [Note::Crashed { lost: 0, .. }, Note::Started { .. }];
    f2_a_machine_loses_its_power_and_records: PowerLoss 4 [Note::Crashed { lost: 1.., .. }];
    f3_several_machines_lose_their_power: Blackout 4 [Note::Crashed { .. }];
    f4_a_broker_is_shut_down_in_order: Shutdown 20 [Note::ControlledShutdownBegan { .. }, Note::BrokerStopped];
    f7_a_broker_gets_an_empty_disk: ReplaceDisk 4 [Note::DiskReplaced { .. }, Note::Started { .. }];
    f8_an_append_fails_and_the_broker_stops: DiskError 4 [Note::AppendFailed { .. }, Note::LogDirFailed];
    f9_a_process_stands_still_and_goes_on: Pause 4 [Note::Paused { .. }, Note::Resumed { .. }];
    f10_links_are_cut_and_heal: Cut 4 [Note::LinkCut { .. }, Note::LinkHealed { .. }];
    f11_messages_are_lost: Loss 4 [Note::MessageDropped { .. }];
    f11_messages_arrive_twice: Duplicate 4 [Note::MessageDuplicated { .. }];
    f11_messages_arrive_late: Delay 4 [Note::MessageDelayed { .. }];
    f11_messages_of_one_link_overtake_each_other: Reorder 4 [Note::NetworkChanged];
    f12_answers_are_lost: ResponseLoss 4 [Note::MessageDropped { .. }];
    f14_a_node_is_slow: Slow 4 [Note::Slowed { .. }];
    f15_the_leader_of_the_quorum_resigns: Resign 4 [Note::BecameResigned { .. }];
    f16_a_broker_does_not_hear_of_the_controllers: Zombie 4 [Note::LinkCut { .. }];
    f18_control_messages_arrive_late: StaleControl 4 [Note::MessageDelayed { .. }];
    f20_a_living_broker_is_fenced: Fence 4 [Note::BrokerFenced { .. }, Note::BrokerUnfenced { .. }];
    f21_voters_come_and_go: Voters 4
        [Note::VotersChanged { .. }, Note::VotersCommitted { .. }, Note::BecameObserver { .. }];
    f22_an_operator_changes_the_minimum: Operator 4 [Note::TopicConfigured { .. }];
    f22_partitions_move: Reassign 4 [Note::ReassignmentBegan { .. }, Note::ReassignmentCompleted { .. }];
}

/// This fault only replaces brokers' disks. Voters' disks are replaced by the `voters` fault.
#[test]
fn f7_does_not_replace_controller_disks() {
    let of_controller =
        |note: &Note| matches!(note, Note::DiskReplaced { node, .. } if node.kind() != NodeKind::Broker);
    assert!(!notes_of(Fault::ReplaceDisk, 4).iter().any(of_controller));
}

#[test]
fn f23_clients_crash_or_pause() {
    let of_client =
        |note: &Note| matches!(note, Note::Crashed { node, .. } | Note::Paused { node } if node.is_client());
    assert!(notes_of(Fault::Client, 4).iter().any(of_client));
}

/// Source: `NetworkClient.handleTimedOutRequests`. On this seed, a busy consumer sends LeaveGroup on a closed connection.
#[test]
fn a_request_on_a_closed_connection_times_out() {
    let swarm = Swarm::from(Preset::find("one-partition").expect("a preset"));
    let (genesis, plan) = swarm.draw(7_700_043_058);
    let mut run = Run::new(genesis, plan).expect("a valid genesis");
    assert!(run.advance(1_000_000), "the run is stuck at {}", run.sim().now());
    assert_eq!(run.violation().map(|violation| violation.rule), None);
}

/// Source: `Partition.makeLeader`. On this seed, repeated metadata makes the leader forget a proposal that completes a
/// reassignment. That is a known bug of Kafka, so the checker must void the guarantee.
#[test]
fn a_forgotten_proposal_may_raise_the_leader_epoch() {
    let swarm = Swarm::from(Preset::find("tiered-unclean").expect("a preset"));
    let (genesis, plan) = swarm.draw(7_700_012_325);
    let mut run = Run::new(genesis, plan).expect("a valid genesis");
    assert!(run.advance(1_000_000), "the run is stuck at {}", run.sim().now());
    assert_eq!(run.violation().map(|violation| violation.rule), None);
}
