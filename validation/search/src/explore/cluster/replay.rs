//! Replays a path from the cluster world in the simulator, with the same processes and one producer per record.
//!
//! The setup that leads to the initial board is replayed too. Before each move, timers that would fire on their own are
//! postponed. A producer requests metadata from a random broker, so seeds are tried until it picks the broker that it
//! must write to.

use super::member::{Act, Member, PACE};
use super::{ClusterWorld, canonical};
use crate::explore::global_state::GlobalState;
use crate::explore::replay::{Path, Played, Replay, ReplayDiverged, controllers, parking_timers};
use crate::explore::walk::Walk;
use crate::explore::world::{NodeIndex, World};
use kraftscope_core::client::ProducerSpec;
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind, PacketId, Text, TopicPartition};
use kraftscope_core::node::{Command, Timer};
use kraftscope_core::process::Process;
use kraftscope_core::time::Span;
use kraftscope_core::wire::Message;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::queue::Parcel;

/// The maximum number of seeds to try.
const MAX_SEEDS: u64 = 2_000;
/// The time between setup moves, short enough that no startup timer fires.
const SETUP_PACE: Span = Span::micros(100);

/// Replays a path. Returns `None` if no seed reproduces it.
pub(super) fn replay(walk: &Walk<ClusterWorld>, path: &Path) -> Option<Played> {
    let prelude = walk.prelude();
    (0..MAX_SEEDS).find_map(|seed| {
        let history = History::new(genesis(walk.world(), seed)).ok()?;
        let mut replay = Replay::new(history).ok()?;
        follow(walk, &prelude, SETUP_PACE, &mut replay).ok()?;
        follow(walk, path.get(1..)?, PACE, &mut replay).ok()?;
        Some(replay.played())
    })
}

fn genesis(world: &ClusterWorld, seed: u64) -> Genesis {
    let bounds = world.bounds();
    let idle = ProducerSpec {
        topics: Vec::new(),
        interval: Span::ZERO,
        keys: 0,
        acks: Some(world.common.acks),
        ..ProducerSpec::default()
    };
    Genesis {
        brokers: bounds.brokers,
        producers: vec![idle; usize::from(bounds.records)],
        ..controllers(seed, world.settings(), bounds.controllers)
    }
}

/// Replays the moves of `path`, `pace` apart.
fn follow(
    walk: &Walk<ClusterWorld>,
    path: &Path,
    pace: Span,
    replay: &mut Replay,
) -> Result<(), ReplayDiverged> {
    for (made, board) in path {
        replay.set_pace(pace);
        if let Some(made) = made {
            replay.make(walk, *made, board, |replay, node, act| match act {
                Act::Crash(loss) => replay.act(Action::Crash(node, loss)).map(|()| true),
                Act::Start => replay.act(Action::Start(node)).map(|()| true),
                Act::Call(command) => replay.act(Action::Call(node, command)).map(|()| false),
                Act::Write(partition, number) => {
                    write(replay, partition, NodeId::producer(u16::from(number)), node).map(|()| false)
                }
            })?;
        }
        settle(walk, board, replay)?;
        agrees(walk, board, replay)?;
    }
    Ok(())
}

/// Makes a producer request metadata from `leader` and then write to it.
fn write(
    replay: &mut Replay,
    partition: TopicPartition,
    producer: NodeId,
    leader: NodeId,
) -> Result<(), ReplayDiverged> {
    let there = (producer, leader);
    let back = (leader, producer);
    replay.deliver(there, |message| matches!(message, Message::MetadataRequest))?;
    replay.deliver(back, |message| matches!(message, Message::MetadataResponse(_)))?;
    let topic = partition.topic;
    let partition = Some(partition.partition);
    let send = Command::Send { topic, partition, key: Text::default(), count: 1 };
    replay.act(Action::Call(producer, send))?;
    replay.deliver(there, |message| matches!(message, Message::ProduceRequest(_)))
}

/// Performs the implicit steps: delivers eager messages and responses to producers, and expires abandoned fetches.
fn settle(walk: &Walk<ClusterWorld>, board: &GlobalState, replay: &mut Replay) -> Result<(), ReplayDiverged> {
    replay.catch_up()?;
    while let Some(packet) = eager(walk, board, replay) {
        replay.act(Action::Deliver(packet))?;
        replay.catch_up()?;
    }
    for (place, &id) in walk.world().ids().iter().enumerate() {
        replay.expire(id, &held_back(&walk.node(board, place as NodeIndex)))?;
    }
    while let Some(answer) = answer_to_producer(replay) {
        replay.act(Action::Deliver(answer))?;
    }
    Ok(())
}

/// An eager message that has been delivered in the world but not yet in the simulator.
fn eager(walk: &Walk<ClusterWorld>, board: &GlobalState, replay: &Replay) -> Option<PacketId> {
    let ids = walk.world().ids();
    let waits = |from, to, message: &Message| {
        let parcels = board.bag().iter().map(|&message| walk.parcel(message));
        parcels.into_iter().any(|parcel| (parcel.from, parcel.to, &*parcel.message) == (from, to, message))
    };
    let packets = replay.history.sim().queue().packets();
    let found = packets.filter_map(|(_, id, packet)| {
        let Parcel::Message(_, message) = &packet.parcel else { return None };
        let known = ids.contains(&packet.from) && ids.contains(&packet.to);
        let eager = known && walk.world().is_eager(message) && !waits(packet.from, packet.to, message);
        eager.then(|| (walk.world().channel(message), id))
    });
    // Order by channel, as the world does.
    found.min().map(|(_, id)| id)
}

fn answer_to_producer(replay: &Replay) -> Option<PacketId> {
    let mut packets = replay.history.sim().queue().packets();
    let answer = packets.find(|(_, _, packet)| {
        let answers = matches!(&packet.parcel, Parcel::Message(_, Message::ProduceResponse(_)));
        answers && packet.to.kind() == NodeKind::Producer
    });
    answer.map(|(_, id, _)| id)
}

/// The timers of the fetches that this member has parked.
fn held_back(member: &Member) -> Vec<Timer> {
    let fetches = member.broker().into_iter().flat_map(|broker| broker.replicas.delayed_fetches().iter());
    let delayed = fetches.map(|(key, _)| Timer::DelayedFetch(key));
    parking_timers(member.process().and_then(Process::quorum)).chain(delayed).collect()
}

/// Checks that every process in the simulator has the same state as in the world.
fn agrees(walk: &Walk<ClusterWorld>, board: &GlobalState, replay: &Replay) -> Result<(), ReplayDiverged> {
    let world = replay.history.sim().world();
    let alike =
        |(place, &id): (usize, &NodeId)| match (walk.node(board, place as NodeIndex), world.process(id)) {
            (mine, Some(theirs)) => mine
                .process()
                .is_some_and(|mine| canonical::of_process(mine) == canonical::of_process(theirs)),
            (mine, None) => mine.process().is_none(),
        };
    walk.world().ids().iter().enumerate().all(alike).then_some(()).ok_or(ReplayDiverged)
}
