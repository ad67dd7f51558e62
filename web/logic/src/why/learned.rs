//! Finds the moment at which a node learned an input of its decision.

use kraftscope_core::decision::{Decision, Operand, Origin, RuleKind, Value};
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::{LeaderEpoch, NodeId, NodeList, Offset, StepId};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::process::Process;
use kraftscope_core::rule;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Time;
use kraftscope_core::view::{ClusterView, LogView, ReplicaView};

/// Whether there is such a moment. There is none for a setting, or for a value that the node has computed itself.
pub fn is_learned(operand: &Operand) -> bool {
    let is_derived = matches!(
        operand.origin,
        Origin::Setting(_)
            | Origin::Majority
            | Origin::MajorityOffset
            | Origin::Reachable
            | Origin::PossibleVotes
            | Origin::ProposedIsr
    );
    !is_derived && operand.value != Value::Unknown
}

/// The event since which the deciding node has known this input without interruption.
pub fn learned_at(history: &History, decision: &Decision, operand: &Operand) -> Option<StepId> {
    // A broker acts on ZooKeeper's answer about `/controller` as it arrives.
    if operand.field.is_some() || decision.rule == RuleKind::Controller {
        return Some(decision.event);
    }
    if let Value::Span(age) = operand.value {
        return event_at(history, decision.node, Time(decision.time.0.saturating_sub(age.0)));
    }
    let input = Input { decision, operand };
    // A decision can change its own input, so the state before its event counts.
    let mut end =
        if decision.is_review { decision.event } else { StepId(decision.event.0.saturating_sub(1)) };
    let mut later_version = None;
    while end.0 > 0 {
        let mut replay = Replay::new(history.kept(|sim| sim.event() < end));
        let start = replay.event();
        let version = Some(input.version(replay.sim()));
        let mut since = input.is_known(replay.sim()).then_some(start);
        let may_have_changed = since.is_none() || version != later_version;
        while may_have_changed && replay.event() < end && replay.advance(history) {
            if replay.step().node == Some(decision.node) {
                since = input.is_known(replay.sim()).then(|| since.unwrap_or(replay.event()));
            }
        }
        match since {
            Some(event) if event > start => return Some(event),
            Some(_) => {}
            None => return input.arrives_with_decision(history, replay).then_some(decision.event),
        }
        end = start;
        later_version = version;
    }
    Some(end)
}

/// The last event of a node at this time.
fn event_at(history: &History, node: NodeId, time: Time) -> Option<StepId> {
    let mut replay = Replay::new(history.kept(|sim| sim.now() < time));
    let mut found = None;
    while replay.advance(history) && replay.step().time <= time {
        if replay.step().node == Some(node) && replay.step().time == time {
            found = Some(replay.event());
        }
    }
    found
}

struct Input<'a> {
    decision: &'a Decision,
    operand: &'a Operand,
}

/// A node's own state as a replica or a voter.
#[derive(Default)]
struct Member<'v> {
    log: Option<&'v LogView>,
    epoch: LeaderEpoch,
    leader: Option<NodeId>,
    voted: Option<NodeId>,
    granted: NodeList,
    refused: NodeList,
    followers: Vec<(NodeId, Option<Offset>)>,
    replica: Option<&'v ReplicaView>,
}

impl<'a> Input<'a> {
    /// Whether the decision's own event brings the input. The vote that ends an election is not kept afterwards.
    fn arrives_with_decision(&self, history: &History, mut before: Replay) -> bool {
        let is_vote = matches!(self.operand.origin, Origin::Vote | Origin::Votes);
        !self.decision.is_review && (is_vote || (before.advance(history) && self.is_known(before.sim())))
    }

    /// Counters that grow whenever an input can return to an earlier value.
    fn version(&self, sim: &Sim) -> impl PartialEq + use<'a> {
        let registration = self.image(sim).and_then(|image| image.partitions.get(&self.decision.partition?));
        (
            sim.world().slot(self.decision.node).map(|slot| slot.incarnation),
            self.member(&sim.view(0)).epoch,
            registration.map(|it| (it.leader_epoch, it.partition_epoch)),
        )
    }

    fn is_known(&self, sim: &Sim) -> bool {
        let is_controller = matches!(
            self.decision.rule,
            RuleKind::Leader | RuleKind::IsrRemoval | RuleKind::AlterPartition | RuleKind::Fencing
        );
        let value = match self.operand.origin {
            Origin::Sequence | Origin::ProducerEpoch => return self.is_in_producer_state(sim) == Some(true),
            Origin::BrokerEpoch if !is_controller => self.fetched_broker_epoch(sim),
            Origin::Liveness | Origin::Registration => self.in_metadata(sim),
            _ if is_controller => self.in_metadata(sim),
            _ => self.in_member(&self.member(&sim.view(0))),
        };
        value == Some(self.operand.value)
    }

    fn image<'s>(&self, sim: &'s Sim) -> Option<&'s Image> {
        match sim.world().process(self.decision.node)? {
            Process::Broker(broker) => {
                let as_controller =
                    sim.world().controller_and_image().filter(|it| it.0 == self.decision.node);
                Some(as_controller.map_or(&broker.image, |it| it.2))
            }
            process => Some(process.control()?.image()),
        }
    }

    fn in_metadata(&self, sim: &Sim) -> Option<Value> {
        let image = self.image(sim)?;
        let id = self.operand.node.or(self.decision.subject);
        let broker = id.and_then(|id| image.brokers.get(&id));
        let partition = self.decision.partition.and_then(|partition| image.partitions.get(&partition));
        Some(match self.operand.origin {
            Origin::Liveness => broker.is_some_and(|it| !it.fenced && !it.in_controlled_shutdown).into(),
            Origin::Registration if matches!(self.operand.value, Value::Offset(_)) => {
                Offset(broker?.broker_epoch.0).into()
            }
            Origin::Registration | Origin::BrokerEpoch => broker?.broker_epoch.0.into(),
            Origin::Isr => self.of_set(partition?.isr),
            Origin::Elr => self.of_set(partition?.elr),
            Origin::Leader => partition?.leader.into(),
            Origin::Epoch => partition?.leader_epoch.into(),
            Origin::PartitionEpoch => partition?.partition_epoch.0.into(),
            _ => return None,
        })
    }

    fn fetched_broker_epoch(&self, sim: &Sim) -> Option<Value> {
        let partition = self.decision.partition?;
        let replicas = &sim.world().process(self.decision.node)?.broker()?.replicas;
        let leader = replicas.partition(partition)?.as_leader()?;
        Some(leader.follower(self.operand.node?)?.broker_epoch?.0.into())
    }

    fn in_member(&self, member: &Member<'_>) -> Option<Value> {
        let log = member.log?;
        let value = self.operand.value;
        Some(match (self.operand.origin, value) {
            (Origin::LogEnd, _) => log.end.into(),
            (Origin::HighWatermark, _) => log.hw.unwrap_or_default().into(),
            (Origin::LastEpoch, _) => log
                .epochs
                .iter()
                .rfind(|entry| entry.start < log.end)
                .map(|it| it.epoch)
                .unwrap_or_default()
                .into(),
            (Origin::BatchEnd | Origin::EpochEnd, Value::Offset(end)) if log.end >= end => value,
            (Origin::EpochStart, _) if member.leader == Some(self.decision.node) => value,
            (Origin::FetchOffset, _) => {
                member.followers.iter().find(|it| Some(it.0) == self.operand.node)?.1.into()
            }
            (Origin::Epoch, _) => member.epoch.into(),
            (Origin::Leader, _) => member.leader.into(),
            (Origin::Vote, Value::Boolean(false)) if member.refused.contains(self.operand.node?) => value,
            (Origin::Vote, Value::Boolean(true)) | (Origin::Votes, _) => self.of_set(member.granted),
            (Origin::Vote, _) => member.voted.into(),
            (Origin::Isr, _) => self.of_set(member.replica?.isr),
            _ => return None,
        })
    }

    fn is_in_producer_state(&self, sim: &Sim) -> Option<bool> {
        let Value::Number(number) = self.operand.value else { return None };
        let log = sim.world().slot(self.decision.node)?.logs().replicas.get(&self.decision.partition?)?;
        // The lab's first input is the batch, which starts with its producer id.
        let rule::Value::Items(batch) = self.decision.inputs.first()? else { return None };
        let mut producers = log.producers.producers().iter();
        let (_, entry) =
            producers.find(|(id, _)| batch.first() == Some(&rule::Value::Number(id.0 as f64)))?;
        if self.operand.origin == Origin::ProducerEpoch {
            return Some(entry.epoch.0 as u64 == number);
        }
        let mut sequences =
            entry.batches().iter().flat_map(|it| [it.first_sequence(), it.last_sequence.plus(1)]);
        Some(sequences.any(|sequence| sequence.0 as u64 == number))
    }

    /// A set in the form of the input: one node's membership, its size, or its members.
    fn of_set(&self, nodes: NodeList) -> Value {
        match self.operand.value {
            Value::Boolean(_) => self.operand.node.is_some_and(|node| nodes.contains(node)).into(),
            Value::Number(_) => nodes.len().into(),
            _ => nodes.into(),
        }
    }

    fn member<'v>(&self, view: &'v ClusterView) -> Member<'v> {
        let node = self.decision.node;
        let row = view.partitions.iter().find(|row| Some(row.partition) == self.decision.partition);
        if let Some(copy) = row.and_then(|row| row.copies.iter().find(|copy| copy.broker == node)) {
            let raft = copy.raft.as_ref();
            let progress =
                raft.into_iter().flat_map(|raft| &raft.progress).map(|it| (it.broker, Some(it.matched)));
            Member {
                log: Some(&copy.log),
                epoch: raft.map_or(copy.leader_epoch, |raft| raft.epoch),
                leader: copy.leader,
                voted: raft.and_then(|raft| raft.voted),
                granted: raft.map(|raft| raft.votes).unwrap_or_default(),
                refused: NodeList::EMPTY,
                followers: progress.chain(copy.followers.iter().map(|it| (it.broker, it.leo))).collect(),
                replica: Some(copy),
            }
        } else if let Some(voter) = view.controllers.iter().find(|it| it.id == node) {
            Member {
                log: Some(&voter.log),
                epoch: voter.epoch,
                leader: voter.leader,
                voted: voter.voted,
                granted: voter.granted,
                refused: voter.refused,
                followers: voter.follower_ends.clone(),
                replica: None,
            }
        } else if let Some(server) = view.zookeepers.iter().find(|it| it.id == node) {
            Member {
                log: Some(&server.log),
                epoch: server.epoch,
                leader: server.leader,
                voted: server.voted,
                granted: server.granted,
                ..Member::default()
            }
        } else {
            Member::default()
        }
    }
}
