//! Liveness goals for the clients of a healed cluster: V10, V18 and C14.
//!
//! Clients that cannot be served are exempt:
//!
//! - a producer that cannot get a producer ID from any broker;
//! - a processor whose output partition has no leader in the core;
//! - a group whose coordinator is outside the core, cannot write, or is waiting for a high watermark that will not
//!   advance without another write;
//! - a group whose static member restarted between the two rounds of a cooperative rebalance;
//! - a read_committed consumer behind a transaction that hangs because committed records were lost;
//! - a consumer that requests its starting offset from a leader whose high watermark cannot reach the current epoch;
//! - a consumer of a leader whose high watermark cannot reach the first record that the remote tier still has.

use super::{Goal, UnmetGoal, broker, leader_for_clients, takes_writes};
use crate::deadlines::LivenessDeadlines;
use crate::heal::Core;
use crate::history::is_internal;
use kraftscope_core::client::Consumer;
use kraftscope_core::client::membership::{Membership, Phase};
use kraftscope_core::client::producer::Producer;
use kraftscope_core::client::subscription::Position;
use kraftscope_core::client::transaction::TransactionManager;
use kraftscope_core::config::OffsetReset;
use kraftscope_core::group::classic::State;
use kraftscope_core::group::coordinator::groups::Members;
use kraftscope_core::group::coordinator::partition_of;
use kraftscope_core::id::{LeaderEpoch, NodeId, NodeKind, Offset, Text, TopicPartition};
use kraftscope_core::metadata::image::{Image, TopicImage};
use kraftscope_core::process::Process;
use kraftscope_core::record::{PartitionRegistration, Record, RecordAttributes};
use kraftscope_core::replication::Partition;
use kraftscope_core::sim::Sim;
use kraftscope_core::transaction::{TransactionMetadata, TransactionState};
use kraftscope_core::view::Health;
use kraftscope_core::world::World;

/// The first client goal that has not been reached.
pub(super) fn missing(
    sim: &Sim,
    core: &Core,
    deadlines: &LivenessDeadlines,
    image: &Image,
) -> Option<UnmetGoal> {
    let world = sim.world();
    for slot in &world.slots {
        let missing = match &slot.process {
            Some(Process::Producer(producer)) => {
                let rests = producer.batches().is_empty() && producer.blocked.is_empty();
                let is_exempt = || {
                    cannot_get_producer_id(world, core, producer)
                        || reprocesses_forever(sim, core, image, producer)
                };
                (!rests && !is_exempt()).then(|| UnmetGoal::at(Goal::V10, slot.id))
            }
            Some(Process::Consumer(consumer)) => {
                let answered = consumer
                    .membership
                    .as_ref()
                    .is_none_or(|group| coordinator_responds(world, core, deadlines, image, group));
                shares(world, deadlines, image, consumer, answered)
                    .or_else(|| reads(sim, core, image, consumer, answered))
            }
            _ => None,
        };
        if missing.is_some() {
            return missing;
        }
    }
    (world.slots.iter().any(|slot| slot.id.kind() == NodeKind::Consumer && slot.process.is_none()))
        .then(|| UnmetGoal::of(Goal::C14))
}

/// Whether this producer can never get a producer ID, because it is connected to a broker that cannot reach the
/// controllers and so has no IDs to allocate. The client prefers a connected, idle node to any other
/// (`NetworkClient.leastLoadedNode`). Its records do not even expire in the meantime: `Sender.runOnce` only expires
/// batches once `maybeSendAndPollTransactionalRequest` has nothing left to send.
fn cannot_get_producer_id(world: &World, core: &Core, producer: &Producer) -> bool {
    let named = producer.transactions.as_ref().is_none_or(TransactionManager::has_producer_id);
    let connected = |id: NodeId| producer.network.can_send(id, &world.genesis.settings);
    let vain = |id: NodeId| !core.has(id) && connected(id) && world.health(id) == Health::Up;
    !named && world.genesis.broker_ids().any(vain)
}

/// Whether this is a processor whose output has nowhere to go. Each record does fail at its deadline, but the processor
/// then aborts and reads the same input again, so it is hardly ever without a batch.
fn reprocesses_forever(sim: &Sim, core: &Core, image: &Image, producer: &Producer) -> bool {
    let world = sim.world();
    let is_leaderless = |id| {
        image.partitions.get(&id).is_some_and(|found| leader_for_clients(world, core, id, found).is_none())
    };
    let now = world.time_at(producer.id);
    producer.processor.is_some()
        && producer.failed > 0
        && producer.blocked.is_empty()
        && producer.batches().iter().all(|batch| is_leaderless(batch.partition) && now <= batch.deadline)
}

/// Checks that this member has joined its group and that each partition of its topics is assigned to one member.
fn shares(
    world: &World,
    deadlines: &LivenessDeadlines,
    image: &Image,
    consumer: &Consumer,
    answered: bool,
) -> Option<UnmetGoal> {
    if !answered {
        return None;
    }
    let group = consumer.membership.as_ref()?;
    if group.phase != Phase::Stable {
        return Some(UnmetGoal::at(Goal::V18, consumer.id));
    }
    let owners = |id: TopicPartition| {
        let others = world.of_kind(NodeKind::Consumer).filter_map(|slot| match &slot.process {
            Some(Process::Consumer(other)) => other.membership.as_ref(),
            _ => None,
        });
        others.filter(|other| other.group == group.group && other.owned.contains(&id)).count()
    };
    let mine = image.partitions.keys().copied().filter(|id| subscribes(consumer, image, *id));
    let is_misassigned = |id: &TopicPartition| match owners(*id) {
        0 => {
            !(deadlines.groups_with_replacement.contains(&group.group)
                && awaits_second_round(world, image, group.group, *id))
        }
        1 => false,
        _ => true,
    };
    mine.into_iter().find(is_misassigned).map(|id| UnmetGoal {
        goal: Goal::V18,
        partition: Some(id),
        node: Some(consumer.id),
    })
}

/// Whether a cooperative rebalance has left this partition unassigned until its previous owner rejoins. A static member
/// that restarts first has nothing to revoke, and its return starts no rebalance
/// (`GroupCoordinator.updateStaticMemberAndRebalance`).
fn awaits_second_round(world: &World, image: &Image, group: Text, id: TopicPartition) -> bool {
    let stored = partition_of(image, group).and_then(|shard| {
        let coordinator = broker(world, image.partitions.get(&shard)?.leader?)?;
        coordinator.groups.shards.get(&shard)?.groups.get(&group)
    });
    let Some(Members::Classic(group)) = stored.map(|stored| &stored.members) else { return false };
    group.state == State::Stable
        && group.protocol.is_some_and(|strategy| strategy.is_cooperative())
        && group.members.values().all(|member| !member.assignment.contains(&id))
}

fn subscribes(consumer: &Consumer, image: &Image, id: TopicPartition) -> bool {
    image.topics.get(&id.topic).is_some_and(|topic| consumer.spec.topics.contains(&topic.name))
}

/// Checks that this consumer has read all of its partitions to the end.
fn reads(sim: &Sim, core: &Core, image: &Image, consumer: &Consumer, answered: bool) -> Option<UnmetGoal> {
    let world = sim.world();
    for (&id, found) in &image.partitions {
        // Without a coordinator, a member cannot get a starting offset. If it has one, it keeps reading, unless it has
        // paused the partition for a rebalance (`ConsumerCoordinator.onJoinPrepare`).
        let keeps_reading = || consumer.positions.contains_key(&id) && !consumer.is_revoking(id);
        let reads = match &consumer.membership {
            Some(group) => group.owned.contains(&id) && (answered || keeps_reading()),
            None => subscribes(consumer, image, id),
        };
        if !reads {
            continue;
        }
        let Some(leader) = leader_for_clients(world, core, id, found) else { continue };
        let replicas = &broker(world, leader)?.replicas;
        let mut hw = replicas.partition(id)?.hw;
        // A transaction stays open if the leader or the coordinator cannot write.
        let may_end = |(&other, found): (&TopicPartition, &PartitionRegistration)| {
            let is_asked = other == id || is_internal(image, other);
            !is_asked || (found.leader.is_some() && takes_writes(world, core, image, other, found))
        };
        if consumer.reads_committed()
            && (!image.partitions.iter().all(may_end) || hangs_after_loss(sim, image, id, leader))
        {
            hw = replicas.disk.replicas.get(&id)?.last_stable_offset(hw);
        }
        let position = consumer.positions.get(&id);
        let wants = position.is_none_or(|position| position.offset < Some(hw));
        let asks_for_end =
            |position: &Position| position.awaits_reset() && position.reset_to == Some(OffsetReset::Latest);
        let asks_in_vain = position.is_some_and(asks_for_end)
            && withholds_latest_offset(world, core, image, (id, found), leader);
        let is_unreadable = || {
            is_deleted_past(world, id, replicas.partition(id)) && !takes_writes(world, core, image, id, found)
        };
        if wants && !asks_in_vain && !is_unreadable() {
            return Some(UnmetGoal { goal: Goal::C14, partition: Some(id), node: Some(consumer.id) });
        }
    }
    None
}

/// Whether an earlier leader has deleted remote segments beyond this leader's high watermark. The log start offset cannot
/// pass the watermark (`UnifiedLog.maybeIncrementLogStartOffset`), so consumers keep being reset to a deleted offset.
fn is_deleted_past(world: &World, id: TopicPartition, leader: Option<&Partition>) -> bool {
    let first = world.remote.as_ref().and_then(|tier| tier.segments(id).first());
    first.zip(leader).is_some_and(|(segment, leader)| segment.offsets().start > leader.hw)
}

/// Whether no coordinator can end the partition's first open transaction, after the transaction log may have lost its
/// state or the partition its marker. A coordinator aborts only the transactions that it has as ongoing
/// (`TransactionStateManager.timedOutTransactions`), and gives up on all markers once one is refused
/// (`TransactionMarkerRequestCompletionHandler`), so this one needs an operator.
fn hangs_after_loss(sim: &Sim, image: &Image, id: TopicPartition, leader: NodeId) -> bool {
    let is_log =
        |other: TopicPartition| image.topics.get(&other.topic).is_some_and(TopicImage::is_transaction_log);
    if !sim.checker().is_some_and(|checker| checker.void().any(|(void, _)| void == id || is_log(void))) {
        return false;
    }
    let world = sim.world();
    let Some(replica) = world.slot(leader).and_then(|slot| slot.logs().replicas.get(&id)) else {
        return false;
    };
    let open = replica.producers.transactions().open();
    let Some((&producer, _)) = open.iter().min_by_key(|&(_, first)| first) else { return false };
    let mut shards = image
        .partitions
        .iter()
        .filter_map(|(shard, found)| broker(world, found.leader?)?.transactions.shards.get(shard));
    !shards.any(|shard| {
        shard.transactions.values().any(|transaction| {
            let state = &transaction.metadata;
            let will_end = match state.state.decision() {
                None => state.state == TransactionState::Ongoing && state.partitions.contains(&id),
                Some(_) => {
                    transaction.unmarked.contains(&id)
                        && !transaction
                            .unmarked
                            .iter()
                            .any(|&other| refuses_marker(world, image, other, state, shard.epoch))
                }
            };
            state.producer.producer_id == producer && will_end
        })
    })
}

/// Whether the partition's leader refuses the marker that ends this transaction.
fn refuses_marker(
    world: &World,
    image: &Image,
    id: TopicPartition,
    state: &TransactionMetadata,
    coordinator_epoch: LeaderEpoch,
) -> bool {
    let Some(leader) = image.partitions.get(&id).and_then(|found| found.leader) else { return false };
    let commits = state.state.decision() == Some(true);
    let mut marker = Record::end_of_transaction(state.producer, commits, (leader, coordinator_epoch));
    if state.same_epoch {
        marker.marks = marker.marks.with(RecordAttributes::SAME_EPOCH);
    }
    let replica = world.slot(leader).and_then(|slot| slot.logs().replicas.get(&id));
    replica.is_some_and(|replica| {
        replica.producers.check_marker(&marker, &world.genesis.settings.features).is_err()
    })
}

/// Whether this leader will always answer requests for the latest offset with `OFFSET_NOT_AVAILABLE`: it has committed
/// nothing since it became leader, and has too few replicas to do so (KIP-207).
fn withholds_latest_offset(
    world: &World,
    core: &Core,
    image: &Image,
    (id, found): (TopicPartition, &PartitionRegistration),
    leader: NodeId,
) -> bool {
    let partition = broker(world, leader).and_then(|broker| broker.replicas.partition(id));
    let lags = partition
        .is_some_and(|partition| partition.as_leader().is_some_and(|state| partition.hw < state.epoch_start));
    lags && !takes_writes(world, core, image, id, found)
}

/// Whether a group's coordinator is alive and can write, which members need in order to join and to get their starting
/// offsets. Every response, even to a read, waits for earlier writes to commit, so none is sent while the high
/// watermark is stalled.
fn coordinator_responds(
    world: &World,
    core: &Core,
    deadlines: &LivenessDeadlines,
    image: &Image,
    membership: &Membership,
) -> bool {
    let Some(id) = partition_of(image, membership.group) else { return false };
    image.partitions.get(&id).is_some_and(|found| {
        let min_isr = world.genesis.effective_min_isr(image, id);
        let writes = found.leader.is_some_and(|leader| core.has(leader)) && found.isr.len() >= min_isr;
        writes && !found.leader.is_some_and(|leader| is_hw_stalled(world, deadlines, id, leader))
    })
}

/// Whether this leader's high watermark may stay below its log end offset indefinitely.
pub(super) fn is_hw_stalled(
    world: &World,
    deadlines: &LivenessDeadlines,
    id: TopicPartition,
    leader: NodeId,
) -> bool {
    let Some(replicas) = broker(world, leader).map(|broker| &broker.replicas) else { return false };
    let end = replicas.disk.replicas.get(&id).map_or(Offset(0), |replica| replica.leo());
    let max_lag = world.genesis.settings.replica_lag_time_max;
    let stands = |partition: &Partition| {
        partition.hw < end
            && partition.as_leader().is_some_and(|state| deadlines.stands_still(id, state, end, max_lag))
    };
    replicas.partition(id).is_some_and(stands)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::act;
    use kraftscope_core::config::Settings;
    use kraftscope_core::id::NodeList;
    use kraftscope_core::node::{Command, Loss};
    use kraftscope_core::record::TopicConfig;
    use kraftscope_core::release::Release;
    use kraftscope_core::scenario::truth;
    use kraftscope_core::sim::Step;
    use kraftscope_core::time::Span;
    use kraftscope_core::world::action::Action;
    use kraftscope_core::world::genesis::Genesis;

    /// A cluster with a consumer group, and the partition that stores the group. The release predates ELR, because
    /// changing the minimum ISR clears the ELR, and any partition change makes the leader recompute its high watermark.
    fn with_group() -> (Sim, TopicPartition) {
        let mut genesis = Genesis { settings: Settings::of(Release::V3_9), ..Genesis::default() };
        genesis.settings.min_insync_replicas = 2;
        genesis.consumers[0].group = Text::new("billing");
        let mut sim = Sim::new(genesis).expect("the genesis is valid");
        run(&mut sim, &mut LivenessDeadlines::default(), Span::secs(15));
        let image = truth(&sim).expect("a controller is active");
        let id = partition_of(image, Text::new("billing").expect("a name")).expect("the topic exists");
        (sim, id)
    }

    fn run(sim: &mut Sim, deadlines: &mut LivenessDeadlines, span: Span) {
        let until = sim.now() + span;
        let mut step = Step::default();
        while sim.now() < until && sim.step_into(&mut step) {
            deadlines.hear(&step.notes, sim.now());
            deadlines.look(sim, &Core::default());
        }
    }

    /// Whether the coordinator responds to the only consumer's group, evaluated with and without earlier observations.
    fn answers(sim: &Sim, deadlines: &LivenessDeadlines) -> [bool; 2] {
        let world = sim.world();
        let everybody = Core::whole(sim);
        let Some(Process::Consumer(consumer)) = world.process(NodeId::consumer(1)) else { return [false; 2] };
        let group = consumer.membership.as_ref().expect("the consumer is in a group");
        let image = truth(sim).expect("a controller is active");
        [deadlines, &LivenessDeadlines::default()]
            .map(|deadlines| coordinator_responds(world, &everybody, deadlines, image, group))
    }

    /// Source: `Partition.maybeIncrementLeaderHW` (KIP-966) is not called when a topic is reconfigured, and
    /// `CoordinatorRuntime` completes responses in write order.
    #[test]
    fn a_group_whose_coordinator_cannot_commit_gets_no_response() {
        let (mut sim, id) = with_group();
        let mut deadlines = LivenessDeadlines::default();
        let controller = sim.world().active_controller().expect("a controller is active");
        let leader =
            truth(&sim).and_then(|image| image.partitions[&id].leader).expect("the partition has a leader");
        assert_eq!(answers(&sim, &deadlines), [true; 2]);
        let others: NodeList = sim.world().genesis.broker_ids().filter(|broker| *broker != leader).collect();
        for broker in others.iter() {
            act(&mut sim, Action::Crash(broker, Loss::Nothing));
        }
        run(&mut sim, &mut deadlines, Span::secs(15));
        assert_eq!(answers(&sim, &deadlines), [false; 2], "the ISR is too small");
        let topic = id.topic;
        let key = TopicConfig::MinInsyncReplicas;
        let lower = Command::ConfigureTopic { topic, key, value: 1 };
        let asked = sim.apply(Action::Call(controller, lower)).expect("the command is accepted");
        deadlines.hear(&asked.notes, sim.now());
        run(&mut sim, &mut deadlines, Span::millis(50));
        assert_eq!(
            answers(&sim, &deadlines),
            [false, true],
            "the written record is not committed until the next write"
        );
    }

    /// Source: `ProducerAppendInfo.checkProducerEpoch`. In transaction version 1, a marker has its records' epoch.
    #[test]
    fn a_transaction_whose_marker_will_be_accepted_is_not_exempt_after_a_loss() {
        for release in ["3.9", "4.4"] {
            let text = format!(
                "release {release}\ncontrollers 1\nswitch elr off\n\
                 topic orders replicas 2 first-broker 1 unclean.leader.election.enable true\n\
                 producer topics orders interval 0ms transactional.id shop commit-every 2\n----\n\
                 until ready\nrun 10s\nshutdown broker-2\nrun 5s\ncrash broker-1\nrun 15s\nstart broker-2\nrun 15s\n\
                 start broker-1\nrun 15s\ncall producer-1 interval 100ms\n"
            );
            let history = kraftscope_core::history::History::from_text(&text).expect("a scenario");
            let id = history.names().partition("orders-0").expect("a partition");
            let mut sim = history.sim().clone();
            assert!(sim.checker().expect("a checker").void().any(|(void, _)| void == id));
            let until = sim.now() + Span::secs(2);
            while sim.now() < until && sim.step().is_some() {
                let image = truth(&sim).expect("a controller");
                assert!(!hangs_after_loss(&sim, image, id, NodeId::broker(2)), "{release} at {}", sim.now());
            }
            let log = sim.checker().and_then(|checker| checker.committed(id)).expect("a log");
            assert!(log.iter(Offset(0), log.end()).any(|(_, entry)| entry.body.is_control()));
        }
    }

    /// Source: `ExactlyOnceMessageProcessor` in Kafka's examples aborts and returns to the committed offsets.
    #[test]
    fn a_processor_without_a_leader_is_exempt_once_a_record_has_failed() {
        let is_exempt_after = |span: &str| {
            let text = format!(
                "controllers 1\nbrokers 4\ntopic orders first-broker 1\ntopic results first-broker 4\n\
                 producer topics orders\nproducer topics results transactional.id copy reads orders group copiers\n\
                 ----\nuntil ready\nrun 10s\nshutdown broker-4\nrun 10s\nsend producer-1 orders\nrun {span}\n"
            );
            let history = kraftscope_core::history::History::from_text(&text).expect("a scenario");
            let sim = history.sim();
            let Some(Process::Producer(processor)) = sim.world().process(NodeId::producer(2)) else {
                panic!("the processor has stopped");
            };
            assert!(!processor.batches().is_empty());
            reprocesses_forever(sim, &Core::whole(sim), truth(sim).expect("a controller"), processor)
        };
        assert!(!is_exempt_after("20s"));
        assert!(is_exempt_after("150s"));
    }
}
