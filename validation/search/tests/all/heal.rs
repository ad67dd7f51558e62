//! Checks which nodes are healed, and the cases in which a healed cluster needs manual intervention.

use crate::support::{act, aged, pass};
use kraftscope_core::config::Settings;
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, TopicId, TopicPartition};
use kraftscope_core::kraft::Role;
use kraftscope_core::node::{Command, Loss, Timer};
use kraftscope_core::process::Process;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::release::Release;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::net::{Latency, Link};
use kraftscope_search::heal::Core;
use kraftscope_search::rng::SearchRng;
use kraftscope_search::script::Act;

const FIRST: NodeId = NodeId::controller(1);
const SECOND: NodeId = NodeId::controller(2);
const THIRD: NodeId = NodeId::controller(3);

/// A five-second-old cluster of controllers with no brokers.
fn quorum(controllers: u8, settings: Settings) -> Sim {
    quorum_of(Genesis::default().seed, controllers, settings)
}

fn quorum_of(seed: u64, controllers: u8, settings: Settings) -> Sim {
    let topics = Vec::new();
    let producers = Vec::new();
    let consumers = Vec::new();
    let genesis = Genesis {
        seed,
        settings,
        controllers,
        brokers: 0,
        topics,
        producers,
        consumers,
        ..Genesis::default()
    };
    let sim = aged(Genesis { latency: Latency::Fixed, ..genesis }, Span::secs(5));
    assert!(sim.world().active_controller().is_some());
    sim
}

fn backs_off(sim: &Sim, id: NodeId) -> bool {
    let quorum = sim.world().process(id).and_then(Process::quorum);
    quorum.is_some_and(|quorum| matches!(quorum.role(), Role::Candidate { backing_off: true, .. }))
}

fn restarts(sim: &Sim, members: &[NodeId]) -> Vec<Act> {
    let mut acts = Vec::new();
    Core { members: members.to_vec(), dead: Vec::new() }.raise(sim, &mut acts);
    acts
}

/// Two controllers that have lost more than twenty elections, are reconnected, and run for election at the same time.
/// Uses the first seed for which the tie lasts five minutes.
fn rivals() -> Sim {
    let stays = |sim: &Sim| {
        let mut sim = sim.clone();
        pass(&mut sim, Span::secs(300));
        sim.world().active_controller().is_none()
    };
    (1..20).map(rivals_of).find(stays).expect("some seed keeps the tie")
}

fn rivals_of(seed: u64) -> Sim {
    let mut sim = quorum_of(seed, 2, Settings::of(Release::V3_9));
    act(&mut sim, Action::Isolate(FIRST));
    pass(&mut sim, Span::secs(120));
    while !(backs_off(&sim, FIRST) && backs_off(&sim, SECOND)) {
        assert!(sim.step().is_some());
    }
    assert_eq!(restarts(&sim, &[FIRST]), [], "there is no rival candidate");
    act(&mut sim, Action::HealAll);
    act(&mut sim, Action::SetTimer(FIRST, Timer::CandidateBackoff, Span::millis(1)));
    act(&mut sim, Action::SetTimer(SECOND, Timer::CandidateBackoff, Span::millis(1)));
    sim
}

/// Source: `KafkaRaftClient.binaryExponentialElectionBackoffMs` (3.9). The backoff is capped at
/// `controller.quorum.election.backoff.max.ms`, so after many elections all candidates wait equally long.
#[test]
fn a_restart_breaks_a_permanent_tie_between_candidates() {
    let mut sim = rivals();
    pass(&mut sim, Span::secs(300));
    assert_eq!(sim.world().active_controller(), None);
    while !(backs_off(&sim, FIRST) && backs_off(&sim, SECOND)) {
        assert!(sim.step().is_some());
    }
    assert_eq!(restarts(&sim, &[FIRST, SECOND]), [Act::Do(Action::Crash(FIRST, Loss::Nothing))]);
    act(&mut sim, Action::Crash(FIRST, Loss::Nothing));
    assert_eq!(restarts(&sim, &[FIRST, SECOND]), [Act::Do(Action::Start(FIRST))]);
    act(&mut sim, Action::Start(FIRST));
    pass(&mut sim, Span::secs(10));
    assert!(sim.world().active_controller().is_some());
}

fn heals_all(sim: &Sim) -> bool {
    let all = |seed| {
        [FIRST, SECOND, THIRD].iter().all(|id| Core::draw(sim, &mut SearchRng::stream(seed, 103)).has(*id))
    };
    (0..50).all(all)
}

/// Source: KIP-853. The voter set in the log is what counts, and the nodes that know of the removal may be down.
#[test]
fn a_quorum_is_fully_healed_even_if_a_voter_change_is_only_on_disk() {
    let mut sim = quorum(3, Settings::default());
    assert!(!heals_all(&sim), "any two of the three voters are enough");
    let leader = sim.world().active_controller().expect("a controller is active");
    let removed =
        [FIRST, SECOND, THIRD].into_iter().find(|id| *id != leader).expect("another controller exists");
    act(&mut sim, Action::Isolate(removed));
    act(&mut sim, Action::Call(leader, Command::RemoveVoter(removed)));
    pass(&mut sim, Span::secs(1));
    for id in [FIRST, SECOND, THIRD].into_iter().filter(|id| *id != removed) {
        act(&mut sim, Action::Crash(id, Loss::Nothing));
    }
    assert_eq!(sim.world().voters().len(), 3, "the running voters have not seen the change");
    assert!(heals_all(&sim));
}

/// A broker waiting for a lost response from its leader, with the timeout timer and its remaining time.
fn lost_fetch() -> (Sim, NodeId, Timer, Span) {
    let mut sim = aged(Genesis::default(), Span::secs(10));
    let follower = NodeId::broker(2);
    let fetch = sim.queue().armed(follower).iter().find_map(|armed| match armed.timer {
        Timer::ReplicaFetchRequest(leader) => Some((leader, armed.timer, armed.due.since(sim.now()))),
        _ => None,
    });
    let (leader, timer, left) = fetch.expect("a follower has a fetch timer");
    act(&mut sim, Action::Cut(Link { from: leader, to: follower }));
    (sim, follower, timer, left)
}

fn clocks_set(sim: &Sim, members: &[NodeId]) -> Vec<Act> {
    let mut acts = Vec::new();
    Core { members: members.to_vec(), dead: Vec::new() }.heal(sim, &mut acts);
    acts.retain(|act| matches!(act, Act::Do(Action::SetTimer(..))));
    acts
}

/// Source: `NetworkClient.handleTimedOutRequests`: a timeout is measured from when the request was sent.
#[test]
fn a_repeatedly_postponed_timer_fires_on_time_after_healing() {
    let (mut sim, follower, timer, left) = lost_fetch();
    act(&mut sim, Action::SetTimer(follower, timer, Span::secs(100)));
    assert_eq!(clocks_set(&sim, &[follower]), [Act::Do(Action::SetTimer(follower, timer, left))]);
    assert_eq!(clocks_set(&sim, &[NodeId::broker(1)]), [], "the node is not healed");
    let mut later = sim.clone();
    pass(&mut later, Span::secs(40));
    let at_once = Act::Do(Action::SetTimer(follower, timer, Span::ZERO));
    assert_eq!(clocks_set(&later, &[follower]), [at_once], "the timer was overdue");
    act(&mut sim, Action::Pause(follower));
    assert_eq!(clocks_set(&sim, &[follower]).len(), 1, "a paused node is resumed first");
}

/// A clock may still be wrong when the storm ends; the liveness deadlines allow for that.
#[test]
fn a_timer_postponed_at_most_once_is_unchanged() {
    let (mut sim, follower, timer, left) = lost_fetch();
    let everybody: Vec<NodeId> = sim.world().slots.iter().map(|slot| slot.id).collect();
    assert_eq!(clocks_set(&sim, &everybody), []);
    act(&mut sim, Action::SetTimer(follower, timer, Span(left.0 + left.0 / 2)));
    assert_eq!(clocks_set(&sim, &everybody), []);
}

/// A controller on broker 1 whose writes succeed, but whose responses are lost until it drops the connection.
fn after_a_lost_answer(before: &str, moment: &str) -> Sim {
    let text = format!(
        "release 3.9\nmode zookeeper\nzookeepers 1\nbrokers 3\n\
         topic orders partitions 1 replicas 3 first-broker 2\nproducer topics orders\nset replica.lag.time.max.ms 3000\n----\n\
         until ready\nuntil time >= 30s\nexpect controller = broker-1\n{before}\nuntil note {moment}\n\
         cut zookeeper-1 -> broker-1\nuntil note MemberSilent\nheal all\n"
    );
    History::from_text(&text).expect("the scenario runs to its end").sim().clone()
}

const BROKERS: [NodeId; 3] = [NodeId::broker(1), NodeId::broker(2), NodeId::broker(3)];

/// Source: `KafkaZkClient.updateLeaderAndIsr`, `Partition.handleAlterPartitionError` (3.9), KAFKA-14144.
#[test]
fn a_leader_with_a_stale_zk_version_is_restarted() {
    let before = "cut broker-2 broker-3\nsend producer-1 orders-0";
    let mut sim = after_a_lost_answer(before, "IsrShrinkProposed");
    assert_eq!(restarts(&sim, &BROKERS), [], "the controller has not responded");
    pass(&mut sim, Span::secs(5));
    let again = [Act::Do(Action::Crash(BROKERS[1], Loss::Nothing))];
    assert_eq!(restarts(&sim, &BROKERS), again);
    act(&mut sim, Action::Crash(BROKERS[1], Loss::Nothing));
    // It cannot start until its old session has expired.
    pass(&mut sim, Span::secs(25));
    act(&mut sim, Action::Start(BROKERS[1]));
    pass(&mut sim, Span::secs(30));
    assert_eq!(restarts(&sim, &BROKERS), [], "the partition has a new leader epoch");
}

/// Source: `ZkPartitionStateMachine.initializeLeaderAndIsrForPartitions` (3.x).
#[test]
fn a_controller_that_conflicts_with_its_own_write_is_replaced() {
    let mut sim = after_a_lost_answer("create-topic late 1 3 2", "TopicCreated");
    assert_eq!(restarts(&sim, &BROKERS), [], "the request has no response yet");
    pass(&mut sim, Span::secs(5));
    assert_eq!(restarts(&sim, &BROKERS), [Act::Controller(Command::Resign)]);
    act(&mut sim, Action::Call(BROKERS[0], Command::Resign));
    pass(&mut sim, Span::secs(5));
    assert_eq!(restarts(&sim, &BROKERS), [], "another controller has loaded the state");
}

/// Source: `AdminZkClient.changeTopicConfig` writes the config and the notification separately.
#[test]
fn a_setting_whose_notification_was_never_written_is_changed_again() {
    let text = "release 3.9\nmode zookeeper\nzookeepers 1\nbrokers 3\ntopic orders partitions 1 replicas 3 first-broker 2\n\
                set zookeeper.max.in.flight.requests 1\n----\nuntil ready\nuntil time >= 30s\n\
                call broker-1 min-isr orders 2\nuntil note ZnodeChanged\ncrash broker-1\n";
    let mut sim = History::from_text(text).expect("the scenario runs to its end").sim().clone();
    let others = &BROKERS[1..];
    let setting =
        Command::ConfigureTopic { topic: TopicId(0), key: TopicConfig::MinInsyncReplicas, value: 2 };
    let again = Action::Call(BROKERS[1], setting);
    assert_eq!(restarts(&sim, others), [Act::Do(again)]);
    act(&mut sim, again);
    pass(&mut sim, Span::secs(5));
    assert_eq!(restarts(&sim, others), [], "all brokers have read the change");
}

/// Source: `ControllerChangeHandler`, `KafkaController.processControllerChange`, `maybeResign`. The watch that reported
/// the creation of `/controller` is re-registered only when the thread handles the event, and by then the znode is
/// gone.
#[test]
fn a_broker_is_restarted_when_all_missed_the_controller_deletion() {
    let text = "release 3.9\nmode zookeeper\nzookeepers 1\nbrokers 1\ntopic orders\n\
                set kraftscope.controller.partition.us 1000000\n----\nuntil note ControllerElected\n\
                call broker-1 resign\nuntil note ControllerResigned\nrun 60s\n";
    let mut sim = History::from_text(text).expect("the scenario runs to its end").sim().clone();
    assert_eq!(restarts(&sim, &BROKERS[..1]), [Act::Do(Action::Crash(BROKERS[0], Loss::Nothing))]);
    act(&mut sim, Action::Crash(BROKERS[0], Loss::Nothing));
    pass(&mut sim, Span::secs(25));
    act(&mut sim, Action::Start(BROKERS[0]));
    pass(&mut sim, Span::secs(60));
    assert_eq!(restarts(&sim, &BROKERS[..1]), [], "the broker runs for controller");
    assert!(sim.world().active_controller().is_some());
}

/// Source: `ReplicationControlManager.handleAssignReplicasToDirs` (KIP-858).
#[test]
fn a_replica_on_a_replaced_disk_is_elected_in_any_log_directory() {
    let text = "release 4.0
        controllers 1
        brokers 1
        topic orders partitions 2 replicas 1
        limit broker-1 log-dirs 2
        ----
        run 5s
        replace-disk broker-1
        start broker-1
        run 20s
        elect orders-0
        run 1s
        expect leader orders-0 = broker-1 and leader orders-1 = none";
    let history = History::from_text(text).expect("the scenario runs to its end");
    let partition = TopicPartition { topic: TopicId(0), partition: 1 };
    let elect = Act::Controller(Command::ElectLeader { partition, unclean: false });
    assert_eq!(restarts(history.sim(), &BROKERS[..1]), [elect]);
}
