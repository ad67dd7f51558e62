//! Checks that each liveness goal is reported until it is reached. An idle cluster has reached them all, and each test
//! breaks one.

use crate::support::{act, aged, pass};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, PacketId, Text, TopicId, TopicPartition};
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::scenario::truth;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::wire::Message;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::net::Link;
use kraftscope_core::world::queue::Parcel;
use kraftscope_search::converge::{Goal, missing};
use kraftscope_search::deadlines::LivenessDeadlines;
use kraftscope_search::heal::Core;
use kraftscope_search::history::readers;
use kraftscope_search::script::Act;

const LEADER: NodeId = NodeId::broker(1);
const FOLLOWER: NodeId = NodeId::broker(3);
const PRODUCER: NodeId = NodeId::producer(1);
const CONSUMER: NodeId = NodeId::consumer(1);

/// A core with every server except these.
fn core_without(sim: &Sim, left_out: &[NodeId]) -> Core {
    let servers = sim.world().genesis.broker_ids().chain(sim.world().genesis.controller_ids());
    let mut members: Vec<NodeId> = servers.filter(|id| !left_out.contains(id)).collect();
    members.sort_unstable();
    Core { members, dead: Vec::new() }
}

/// An idle cluster of three brokers and three controllers.
fn at_rest() -> Sim {
    let mut sim = aged(Genesis::default(), Span::secs(10));
    act(&mut sim, Action::Call(PRODUCER, Command::SetRate { interval: Span::ZERO }));
    pass(&mut sim, Span::secs(5));
    assert_eq!(missing(&sim, &core_without(&sim, &[]), &LivenessDeadlines::default()), None);
    sim
}

fn goal(sim: &Sim, left_out: &[NodeId]) -> Option<Goal> {
    missing(sim, &core_without(sim, left_out), &LivenessDeadlines::default()).map(|missing| missing.goal)
}

/// Whether `wanted` is the first unreached goal at some point in the next `span`.
fn comes_to(sim: &mut Sim, left_out: &[NodeId], wanted: Goal, span: Span) -> bool {
    let until = sim.now() + span;
    while goal(sim, left_out) != Some(wanted) {
        if sim.now() > until || sim.step().is_none() {
            return false;
        }
    }
    true
}

/// The latest in-flight registration request from broker 3.
fn registration(sim: &mut Sim) -> PacketId {
    loop {
        let found = sim.queue().packets().filter(|(_, _, packet)| {
            let Parcel::Message(_, message) = &packet.parcel else { return false };
            packet.from == FOLLOWER && matches!(message, Message::BrokerRegistrationRequest(_))
        });
        if let Some((_, packet, _)) = found.max_by_key(|(_, id, _)| *id) {
            return packet;
        }
        assert!(sim.step().is_some());
    }
}

fn send(sim: &mut Sim) {
    let topic = TopicId(0);
    let partition = Some(0);
    act(sim, Action::Call(PRODUCER, Command::Send { topic, partition, key: Default::default(), count: 1 }));
}

#[test]
fn v1_is_unmet_while_the_quorum_has_no_leader() {
    let sim = Sim::new(Genesis::default()).expect("a valid genesis");
    assert_eq!(goal(&sim, &[]), Some(Goal::V1));
}

/// Source: KAFKA-15489.
#[test]
fn v14_is_unmet_while_an_isolated_leader_has_not_stepped_down() {
    let mut sim = at_rest();
    let leader = sim.world().active_controller().expect("a controller is active");
    act(&mut sim, Action::Isolate(leader));
    assert!(comes_to(&mut sim, &[leader], Goal::V14, Span::secs(5)));
}

#[test]
fn v5_is_unmet_while_a_broker_is_down() {
    let mut sim = at_rest();
    act(&mut sim, Action::Crash(FOLLOWER, Loss::Nothing));
    assert_eq!(goal(&sim, &[]), Some(Goal::V5));
}

#[test]
fn v6_is_unmet_while_a_broker_has_stale_metadata() {
    let mut sim = at_rest();
    let controller = sim.world().active_controller().expect("a controller is active");
    act(&mut sim, Action::Call(controller, Command::FenceBroker(FOLLOWER)));
    assert!(comes_to(&mut sim, &[], Goal::V6, Span::secs(1)));
}

#[test]
fn v15_is_unmet_while_a_partitions_leader_is_down() {
    let mut sim = at_rest();
    act(&mut sim, Action::Crash(LEADER, Loss::Nothing));
    assert_eq!(goal(&sim, &[LEADER]), Some(Goal::V15));
}

#[test]
fn v7_v8_are_unmet_when_a_follower_cannot_fetch_and_leaves_the_isr() {
    let mut sim = at_rest();
    act(&mut sim, Action::Cut(Link { from: FOLLOWER, to: LEADER }));
    send(&mut sim);
    assert!(comes_to(&mut sim, &[], Goal::V7, Span::secs(60)));
    assert!(comes_to(&mut sim, &[], Goal::V8, Span::secs(1)));
}

#[test]
fn v9_v12_are_unmet_while_a_record_is_being_replicated() {
    let mut sim = at_rest();
    send(&mut sim);
    assert!(comes_to(&mut sim, &[], Goal::V9, Span::secs(1)));
    assert!(comes_to(&mut sim, &[], Goal::V12, Span::secs(1)));
}

/// Source: `Sender.runOnce`, `TransactionManager.InitProducerIdHandler`.
#[test]
fn v10_excuses_a_producer_without_an_id_while_it_is_connected_to_an_unhealed_broker() {
    let mut sim = at_rest();
    act(&mut sim, Action::Crash(PRODUCER, Loss::Nothing));
    act(&mut sim, Action::Start(PRODUCER));
    send(&mut sim);
    while !is_connected(&sim) {
        assert!(sim.step().is_some());
    }
    let brokers = [1, 2, 3].map(NodeId::broker);
    assert_eq!(goal(&sim, &[]), Some(Goal::V10), "all brokers are healed");
    assert_eq!(goal(&sim, &brokers), None, "no broker is healed");
    for broker in brokers {
        act(&mut sim, Action::Crash(broker, Loss::Nothing));
    }
    assert_eq!(goal(&sim, &brokers), Some(Goal::V10), "no broker accepts connections");
}

fn is_connected(sim: &Sim) -> bool {
    let Some(Process::Producer(producer)) = sim.world().process(PRODUCER) else { return false };
    sim.world().genesis.broker_ids().any(|id| producer.network.can_send(id, &sim.world().genesis.settings))
}

/// The same case, but the producer has a producer ID.
#[test]
fn v10_expects_a_producer_with_an_id_to_give_up() {
    let mut sim = at_rest();
    let brokers = [1, 2, 3].map(NodeId::broker);
    send(&mut sim);
    for broker in brokers {
        act(&mut sim, Action::Crash(broker, Loss::Nothing));
    }
    assert_eq!(goal(&sim, &brokers), Some(Goal::V10));
}

#[test]
fn v10_is_unmet_while_a_record_waits_in_its_producer() {
    let mut sim = at_rest();
    act(&mut sim, Action::Cut(Link { from: PRODUCER, to: LEADER }));
    send(&mut sim);
    assert_eq!(goal(&sim, &[]), Some(Goal::V10));
}

#[test]
fn c14_is_unmet_while_a_consumer_is_down_or_behind() {
    let mut sim = at_rest();
    let mut dead = sim.clone();
    act(&mut dead, Action::Crash(CONSUMER, Loss::Nothing));
    assert_eq!(goal(&dead, &[]), Some(Goal::C14));
    act(&mut sim, Action::Cut(Link { from: LEADER, to: CONSUMER }));
    send(&mut sim);
    assert!(comes_to(&mut sim, &[], Goal::C14, Span::secs(1)));
}

/// A cluster whose consumers read the default topic as a group.
fn in_group(consumers: usize, change: impl Fn(&mut Genesis)) -> Sim {
    let mut genesis = Genesis::default();
    genesis.consumers[0].group = Text::new("readers");
    genesis.consumers = vec![genesis.consumers[0].clone(); consumers];
    genesis.settings.session_timeout = Span::secs(6);
    change(&mut genesis);
    aged(genesis, Span::secs(10))
}

/// Source: KIP-62: a dead member is detected when its session expires.
#[test]
fn v18_is_unmet_while_a_departed_member_owns_a_partition() {
    let mut sim = in_group(2, |_| {});
    act(&mut sim, Action::Call(PRODUCER, Command::SetRate { interval: Span::ZERO }));
    pass(&mut sim, Span::secs(5));
    assert_eq!(goal(&sim, &[]), None);
    act(&mut sim, Action::Crash(CONSUMER, Loss::Nothing));
    assert_eq!(goal(&sim, &[]), Some(Goal::V18));
    act(&mut sim, Action::Start(CONSUMER));
    pass(&mut sim, Span::secs(25));
    assert_eq!(goal(&sim, &[]), None);
}

/// Source: `ConsumerCoordinator.onJoinPrepare` pauses the partitions before it commits their offsets (KAFKA-14196).
#[test]
fn a_member_without_a_coordinator_must_keep_reading_unless_it_is_revoking() {
    let after = |steps: &str| {
        let text = format!(
            "controllers 1
            brokers 3
            latency fixed
            topic orders partitions 1 replicas 1 first-broker 3
            producer topics orders
            consumer topics orders group readers
            consumer topics orders group readers
            set offsets.topic.replication.factor 1
            set auto.commit.interval.ms 60000
            ----
            run 10s
            send producer-1 orders-0
            until consumed = 1
            {steps}
            crash broker-2
            send producer-1 orders-0
            run 20s
            expect acked = 2 and consumed = 1"
        );
        let history = History::from_text(&text).expect("a valid scenario");
        (goal(history.sim(), &[NodeId::broker(2)]), readers(history.sim()).len())
    };
    assert_eq!(after("cut broker-3 consumer-1"), (Some(Goal::C14), 1));
    // The coordinator crashes after its heartbeat response has announced the rebalance.
    assert_eq!(after("shutdown consumer-2\nrun 1s\nstart consumer-2\nuntil time >= 12136ms"), (None, 0));
}

/// Source: `GroupCoordinator.updateStaticMemberAndRebalance`. Reduced from fuzz seed 9103986 of `transactions`.
#[test]
fn a_partition_may_lack_an_owner_only_after_a_static_member_restarted_in_this_generation() {
    let text = "controllers 1
        brokers 1
        latency fixed
        topic orders partitions 2 replicas 1
        consumer topics orders group readers group.instance.id a
        consumer topics orders group readers group.instance.id b
        set partition.assignment.strategy cooperative-sticky
        set offsets.topic.replication.factor 1
        set group.initial.rebalance.delay.ms 0
        ----
        until running consumer-2
        pause consumer-2
        run 2s
        resume consumer-2
        until note GenerationBegan
        run 2500us
        crash consumer-1
        start consumer-1";
    let mut sim = History::from_text(text).expect("a valid scenario").sim().clone();
    let mut deadlines = LivenessDeadlines::default();
    let until = sim.now() + Span::millis(60_200);
    while sim.now() < until {
        let step = sim.step().expect("the cluster keeps running");
        deadlines.hear(&step.notes, sim.now());
    }
    let unmet = |deadlines: &LivenessDeadlines| {
        missing(&sim, &core_without(&sim, &[]), deadlines).map(|missing| missing.goal)
    };
    assert_eq!(unmet(&LivenessDeadlines::default()), Some(Goal::V18));
    assert_eq!(unmet(&deadlines), None);
    let group = Text::new("readers").expect("a name");
    let rebalance = Note::GenerationBegan { group, generation: 3, leader: Text::EMPTY, members: 2 };
    deadlines.hear(&[rebalance], sim.now());
    assert_eq!(unmet(&deadlines), Some(Goal::V18));
}

/// Source: KIP-207; `Partition.fetchOffsetForTimestamp`, `OFFSET_NOT_AVAILABLE`.
#[test]
fn a_member_cannot_list_the_log_end_while_the_log_cannot_be_committed() {
    let mut sim = in_group(1, |genesis| {
        genesis.topics[0].min_insync_replicas = Some(3);
        genesis.topics[0].partitions = 1;
        genesis.settings.enable_auto_commit = false;
    });
    act(&mut sim, Action::Crash(FOLLOWER, Loss::Nothing));
    pass(&mut sim, Span::secs(30));
    act(&mut sim, Action::Crash(LEADER, Loss::Nothing));
    act(&mut sim, Action::Crash(CONSUMER, Loss::Nothing));
    pass(&mut sim, Span::secs(20));
    act(&mut sim, Action::Start(LEADER));
    act(&mut sim, Action::Start(CONSUMER));
    act(&mut sim, Action::Call(PRODUCER, Command::SetRate { interval: Span::ZERO }));
    pass(&mut sim, Span::secs(340));
    let Some(Process::Consumer(consumer)) = sim.world().process(CONSUMER) else {
        panic!("the consumer should be running")
    };
    let asks = consumer.positions.get(&TopicPartition::default()).is_some_and(|at| at.awaits_reset());
    assert_eq!((asks, goal(&sim, &[FOLLOWER])), (true, None));
}

/// Source: `ClusterControlManager.registerBroker`, `BrokerLifecycleManager`. An earlier incarnation takes over the
/// registration, a duplicated request from the current one takes it back with a new broker epoch, and the broker never
/// finds out.
#[test]
fn a_broker_whose_registration_was_replaced_without_its_knowledge_is_restarted() {
    let mut sim = at_rest();
    act(&mut sim, Action::Crash(FOLLOWER, Loss::Nothing));
    pass(&mut sim, Span::secs(15));
    act(&mut sim, Action::Start(FOLLOWER));
    let early = registration(&mut sim);
    act(&mut sim, Action::Delay(early, Span::secs(60)));
    act(&mut sim, Action::Crash(FOLLOWER, Loss::Nothing));
    act(&mut sim, Action::Start(FOLLOWER));
    while registration(&mut sim) == early {
        assert!(sim.step().is_some());
    }
    let present = registration(&mut sim);
    act(&mut sim, Action::Duplicate(present));
    act(&mut sim, Action::Deliver(present));
    act(&mut sim, Action::Deliver(early));
    pass(&mut sim, Span::secs(5));
    assert_eq!(goal(&sim, &[]), Some(Goal::V5));
    let registered = truth(&sim).expect("a controller is active").brokers[&FOLLOWER].incarnation;
    assert_eq!(sim.world().slot(FOLLOWER).map(|slot| slot.incarnation), Some(registered));
    let mut acts = Vec::new();
    core_without(&sim, &[]).raise(&sim, &mut acts);
    assert!(acts.contains(&Act::Do(Action::Crash(FOLLOWER, Loss::Nothing))), "{acts:?}");
}

/// Source: `TransactionStateManager.timedOutTransactions`. Reduced from fuzz seed 8100529 of `tiered-transactions`.
#[test]
fn a_consumer_may_stay_behind_an_open_transaction_only_if_its_state_was_lost() {
    let after = |fault: &str| {
        let text = format!(
            "release 3.9
            controllers 1
            brokers 2
            topic orders partitions 1 replicas 1 first-broker 2
            producer topics orders transactional.id billing commit-every 0
            consumer topics orders isolation.level read_committed
            set transaction.state.log.num.partitions 1
            set transaction.state.log.replication.factor 1
            ----
            until ready
            run 2s
            begin producer-1
            send producer-1 orders-0
            until acked = 1
            {fault}
            start broker-1
            run 30s
            expect stable orders-0 = 0"
        );
        let history = History::from_text(&text).expect("a valid scenario");
        goal(history.sim(), &[])
    };
    assert_eq!(after("crash broker-1"), Some(Goal::C14));
    assert_eq!(after("crash broker-1 unflushed"), None);
}

/// Source: `UnifiedLog.maybeIncrementLogStartOffset`.
#[test]
fn a_consumer_may_read_nothing_if_retention_has_passed_a_stalled_high_watermark() {
    let history = History::from_text(include_str!("../runs/deleted-past-the-watermark.txt")).expect("a run");
    let is_reset_in_vain = |note: &Note| matches!(note, Note::PositionReset { from, to, .. } if from == to);
    assert!(history.notes(0..u64::MAX).any(|logged| is_reset_in_vain(&logged.note)));
    let mut core = Core::whole(history.sim());
    core.dead = vec![NodeId::broker(1), NodeId::broker(2)];
    core.members.retain(|id| !core.dead.contains(id) && *id != NodeId::zookeeper(2));
    assert_eq!(missing(history.sim(), &core, &LivenessDeadlines::default()), None);
}

/// Source: `TransactionMarkerRequestCompletionHandler` does not retry after `INVALID_PRODUCER_EPOCH`.
#[test]
fn a_consumer_may_stay_behind_a_transaction_whose_epoch_the_coordinator_lost() {
    let history = History::from_text(include_str!("../runs/marker-with-a-lost-epoch.txt")).expect("a run");
    assert_eq!(goal(history.sim(), &[NodeId::broker(1)]), None);
}
