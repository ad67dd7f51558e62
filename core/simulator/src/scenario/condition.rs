//! Conditions on a cluster, such as `leader orders-0 = broker-2 and isr orders-0 lacks broker-1`. They are used by
//! `until`, `expect` and lesson goals.

use super::count::Count;
use crate::sim::Sim;
use crate::world::genesis::Genesis;
use crate::world::words::{self, Names};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::client::ProducerSpec;
use kraftscope_protocol::client::transactional::Phase as TransactionPhase;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::{LeaderEpoch, NODE_LIST_CAPACITY, NodeId, NodeList, Text, TopicPartition};
use kraftscope_protocol::metadata::image::Image;
use kraftscope_protocol::note::{self, Note};
use kraftscope_protocol::process::Process;
use kraftscope_protocol::time::Span;
use kraftscope_protocol::transaction::TransactionState;
use serde::Serialize;

/// A conjunction of clauses.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Condition(Vec<Clause>);

/// A comparison operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Compare {
    /// `=`
    Equal,
    /// `!=`
    NotEqual,
    /// `>=`
    AtLeast,
    /// `<=`
    AtMost,
    /// `>`
    Above,
    /// `<`
    Below,
}

/// One part of a [`Condition`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Clause {
    /// `leader orders-0 = broker-1`
    Leader(TopicPartition, Compare, Option<NodeId>),
    /// `isr orders-0 = 1,2`
    IsrIs(TopicPartition, Compare, NodeList),
    /// `isr orders-0 has broker-1`; false for `lacks`.
    IsrHas(TopicPartition, NodeId, bool),
    /// `elr orders-0 = 1,2`
    ElrIs(TopicPartition, Compare, NodeList),
    /// `elr orders-0 has broker-1`; false for `lacks`.
    ElrHas(TopicPartition, NodeId, bool),
    /// `controller = controller-1`
    Controller(Compare, Option<NodeId>),
    /// `role controller-1 is leader`, with the role in lower case.
    Role(NodeId, String),
    /// `leads broker-1 orders-0`
    Leads(NodeId, TopicPartition),
    /// `fenced broker-1`; false for `unfenced`.
    Fenced(NodeId, bool),
    /// `running broker-1`; false for `down`.
    Up(NodeId, bool),
    /// A comparison with a number, such as `hw orders-0 >= 5`.
    Counted(Count, Compare, u64),
    /// `note LeaderElected`
    Noted(String),
    /// `ready`
    Ready,
    /// `transaction payments is Ongoing`
    Transaction(Text, TransactionState),
    /// `destroyed = 0`: the acknowledged records that no disk has. Unknown if the checks are off.
    Destroyed(Compare, u64),
}

/// The roles of a metadata log replica. An observer follows the leader but does not vote.
const ROLES: [&str; 7] =
    [OBSERVER, "unattached", "prospective", "candidate", "leader", "follower", "resigned"];
const OBSERVER: &str = "observer";

impl Compare {
    fn parse(text: &str) -> Result<Compare, String> {
        Ok(match text {
            "=" | "==" | "is" => Compare::Equal,
            "!=" => Compare::NotEqual,
            ">=" => Compare::AtLeast,
            "<=" => Compare::AtMost,
            ">" => Compare::Above,
            "<" => Compare::Below,
            _ => {
                return Err(format!("'{text}' is not a comparison operator; expected =, !=, >=, <=, > or <"));
            }
        })
    }

    /// Applies the operator.
    pub fn holds<T: PartialOrd>(self, left: &T, right: &T) -> bool {
        match self {
            Compare::Equal => left == right,
            Compare::NotEqual => left != right,
            Compare::AtLeast => left >= right,
            Compare::AtMost => left <= right,
            Compare::Above => left > right,
            Compare::Below => left < right,
        }
    }
}

impl Condition {
    /// Parses a condition. Errors describe the expected syntax.
    pub fn parse(text: &str, names: &Names) -> Result<Condition, String> {
        let clauses: Result<Vec<Clause>, String> =
            words::fold_line(text).split(" and ").map(|part| clause(part, names)).collect();
        clauses.map(Condition)
    }

    /// The clauses, for evaluating the condition on something other than a simulated cluster.
    pub fn clauses(&self) -> &[Clause] {
        &self.0
    }

    /// Whether the condition currently holds. `notes` are the notes of the last event.
    pub fn holds<'a>(&self, sim: &Sim, notes: impl Iterator<Item = &'a Note> + Clone) -> bool {
        self.0.iter().all(|clause| clause.holds(sim, notes.clone()))
    }
}

impl Condition {
    /// The reason why the condition can never hold, if it needs a kind of client that this cluster lacks.
    pub fn waits_for_nobody(&self, genesis: &Genesis) -> Option<&'static str> {
        let counts = |wanted: &[Count]| {
            self.0.iter().any(|clause| matches!(clause, Clause::Counted(count, ..) if wanted.contains(count)))
        };
        if genesis.producers.is_empty() && counts(&[Count::Acked, Count::Failed]) {
            return Some("there is no producer");
        }
        (genesis.consumers.is_empty() && counts(&[Count::Consumed])).then_some("there is no consumer")
    }

    /// Whether the condition is about the checker's findings, and so cannot be evaluated while checks are deferred.
    pub fn needs_checker(&self) -> bool {
        self.0.iter().any(|clause| match clause {
            Clause::Counted(count, ..) => matches!(count, Count::Broken | Count::Lost),
            Clause::Noted(name) => name == "InvariantBroken",
            Clause::Destroyed(..) => true,
            _ => false,
        })
    }

    /// The current value and the target, if the condition waits for a single number to grow.
    pub fn count(&self, sim: &Sim) -> Option<(u64, u64)> {
        match self.0.as_slice() {
            [Clause::Counted(count, Compare::AtLeast, to)] if *count != Count::Time => {
                Some((count.of(sim)?, *to))
            }
            _ => None,
        }
    }

    /// Describes the actual values of the clauses that do not hold, such as `it is 1,2,3`.
    pub fn found(&self, sim: &Sim) -> String {
        let found = self.0.iter().filter(|clause| !clause.holds(sim, core::iter::empty()));
        let found = found.filter_map(|clause| clause.value(sim));
        found.map(|value| format!("it is {value}")).collect::<Vec<_>>().join("; ")
    }
}

/// Evaluates the left-hand side of a condition, such as `5` for `hw orders-0` or `broker 2` for `leader orders-0`.
/// Errors describe the expected syntax.
pub fn figure(text: &str, names: &Names, sim: &Sim) -> Result<String, String> {
    let found = value(text, names, sim).ok().flatten().ok_or_else(|| no_value(text))?;
    Ok(found.replacen('-', " ", 1))
}

/// Like [`figure`], but formats the value as in a condition: `broker-2`. It is `None` if there is currently no value,
/// such as the high watermark of a partition without a leader.
///
/// # Errors
/// Fails if the text is not the left-hand side of a comparison, or names an unknown topic.
pub fn value(text: &str, names: &Names, sim: &Sim) -> Result<Option<String>, String> {
    let text = &*words::fold_line(text);
    let complete = ["= 0", "= none", "= 0s", "size = 0", "is leader", "is Empty"];
    let complete = complete.map(|rest| format!("{text} {rest}"));
    match complete.iter().find_map(|text| clause(text, names).ok()) {
        Some(clause) => Ok(clause.value(sim)),
        None => {
            let error = clause(&complete[0], names).err();
            Err(error.filter(|error| *error != no_condition(&complete[0])).unwrap_or_else(|| no_value(text)))
        }
    }
}

fn no_value(text: &str) -> String {
    format!(
        "'{text}' is not a known value; try 'hw orders-0', 'leader orders-0', 'epoch orders-0' or 'acked'"
    )
}

fn clause(text: &str, names: &Names) -> Result<Clause, String> {
    let parts: Vec<&str> = text.split_whitespace().collect();
    match parts.as_slice() {
        ["leader", partition, "exists"] => {
            Ok(Clause::Leader(names.partition(partition)?, Compare::NotEqual, None))
        }
        ["leader", partition, compare, who] => {
            Ok(Clause::Leader(names.partition(partition)?, Compare::parse(compare)?, maybe_node(who)?))
        }
        ["isr", partition, "has", node] => {
            Ok(Clause::IsrHas(names.partition(partition)?, NodeId::parse(node)?, true))
        }
        ["isr", partition, "lacks", node] => {
            Ok(Clause::IsrHas(names.partition(partition)?, NodeId::parse(node)?, false))
        }
        ["elr", partition, rest @ ..] => elr(names.partition(partition)?, rest),
        ["isr", partition, "size", compare, n] => {
            counted(Count::IsrSize(names.partition(partition)?), compare, n)
        }
        ["isr", partition, compare @ (">" | ">=" | "<" | "<="), n] => {
            Err(format!("'{text}' compares a list with a number; use 'isr {partition} size {compare} {n}'"))
        }
        ["isr", partition, compare, list] => {
            Ok(Clause::IsrIs(names.partition(partition)?, Compare::parse(compare)?, members(list)?))
        }
        ["controller", "exists"] => Ok(Clause::Controller(Compare::NotEqual, None)),
        ["controller", compare, who] => Ok(Clause::Controller(Compare::parse(compare)?, maybe_node(who)?)),
        ["role", node, _, role] => {
            let role = role.to_ascii_lowercase();
            if !ROLES.contains(&role.as_str()) {
                return Err(format!("'{role}' is not a role; expected one of {}", ROLES.join(", ")));
            }
            Ok(Clause::Role(NodeId::parse(node)?, role))
        }
        ["leads", node, partition] => Ok(Clause::Leads(NodeId::parse(node)?, names.partition(partition)?)),
        ["fenced", node] => Ok(Clause::Fenced(NodeId::parse(node)?, true)),
        ["unfenced", node] => Ok(Clause::Fenced(NodeId::parse(node)?, false)),
        ["running", node] => Ok(Clause::Up(NodeId::parse(node)?, true)),
        ["down", node] => Ok(Clause::Up(NodeId::parse(node)?, false)),
        ["note", name] => noted(name),
        ["ready"] => Ok(Clause::Ready),
        ["broken"] => Ok(Clause::Counted(Count::Broken, Compare::AtLeast, 1)),
        ["time", compare, moment] => {
            Ok(Clause::Counted(Count::Time, Compare::parse(compare)?, words::time(moment)?.0))
        }
        ["hw", what, compare, n] => match NodeId::parse(what) {
            Ok(node) => counted(Count::MetadataHw(node), compare, n),
            Err(_) => counted(Count::HighWatermark(names.partition(what)?), compare, n),
        },
        ["leo", node, compare, n] => counted(Count::MetadataEnd(NodeId::parse(node)?), compare, n),
        ["epoch", what, compare, n] => match NodeId::parse(what) {
            Ok(node) => counted(Count::QuorumEpoch(node), compare, n),
            Err(_) => counted(Count::LeaderEpoch(names.partition(what)?), compare, n),
        },
        ["leo", partition, node, compare, n] => {
            counted(Count::LogEnd(names.partition(partition)?, NodeId::parse(node)?), compare, n)
        }
        ["hw", partition, node, compare, n] => {
            counted(Count::ReplicaHw(names.partition(partition)?, NodeId::parse(node)?), compare, n)
        }
        ["start" | "local-start" | "uploaded" | "removed" | "stable" | "transaction", ..] => {
            of_log(text, &parts, names)
        }
        _ => of_totals(text, &parts),
    }
}

/// Parses a comparison of a total: records, events, a group's lag, or a broker's disks.
fn of_totals(text: &str, parts: &[&str]) -> Result<Clause, String> {
    match parts {
        ["acked", compare, n] => counted(Count::Acked, compare, n),
        ["failed", compare, n] => counted(Count::Failed, compare, n),
        ["lost", compare, n] => counted(Count::Lost, compare, n),
        ["destroyed", compare, n] => Ok(Clause::Destroyed(Compare::parse(compare)?, words::number(n)?)),
        ["in-one-site", compare, n] => counted(Count::InOneSite, compare, n),
        ["consumed", compare, n] => counted(Count::Consumed, compare, n),
        ["lag", group, compare, n] => counted(Count::Lag(words::short(group)?), compare, n),
        ["disk-used", node, compare, n] => counted(Count::DiskUsed(NodeId::parse(node)?), compare, n),
        ["offline-dirs", node, compare, n] => counted(Count::OfflineDirs(NodeId::parse(node)?), compare, n),
        ["event", compare, n] => counted(Count::Event, compare, n),
        _ => Err(no_condition(text)),
    }
}

fn no_condition(text: &str) -> String {
    format!(
        "'{text}' is not a condition; examples: 'leader orders-0 != broker-1', 'isr orders-0 has \
            broker-3', 'hw orders-0 >= 5', 'controller exists', 'note LeaderElected', 'time >= 12s'"
    )
}

/// Parses the clauses about retention, compaction and transactions.
fn of_log(text: &str, parts: &[&str], names: &Names) -> Result<Clause, String> {
    match parts {
        ["start", partition, of @ .., compare, n] => {
            counted(Count::LogStart(names.partition(partition)?, replica(of)?), compare, n)
        }
        ["local-start", partition, of @ .., compare, n] => {
            counted(Count::LocalStart(names.partition(partition)?, replica(of)?), compare, n)
        }
        ["uploaded", partition, of @ .., compare, n] => {
            counted(Count::Uploaded(names.partition(partition)?, replica(of)?), compare, n)
        }
        ["removed", partition, of @ .., compare, n] => {
            counted(Count::Removed(names.partition(partition)?, replica(of)?), compare, n)
        }
        ["stable", partition, compare, n] => {
            counted(Count::LastStable(names.partition(partition)?), compare, n)
        }
        ["transaction", id, "is", state] => {
            let known = TransactionState::ALL.into_iter().find(|known| known.name() == *state);
            let names = TransactionState::ALL.map(TransactionState::name).join(", ");
            let state = known
                .ok_or_else(|| format!("'{state}' is not a transaction state; expected one of {names}"))?;
            Ok(Clause::Transaction(words::short(id)?, state))
        }
        _ => Err(no_condition(text)),
    }
}

fn elr(partition: TopicPartition, rest: &[&str]) -> Result<Clause, String> {
    match rest {
        ["has", node] => Ok(Clause::ElrHas(partition, NodeId::parse(node)?, true)),
        ["lacks", node] => Ok(Clause::ElrHas(partition, NodeId::parse(node)?, false)),
        [compare, "none"] => Ok(Clause::ElrIs(partition, Compare::parse(compare)?, NodeList::EMPTY)),
        [compare, list] => Ok(Clause::ElrIs(partition, Compare::parse(compare)?, members(list)?)),
        _ => Err(String::from(
            "expected an ELR condition such as 'elr orders-0 has broker-3', 'elr orders-0 = 2,3' or 'elr \
                orders-0 = none'",
        )),
    }
}

fn members(text: &str) -> Result<NodeList, String> {
    let ids: Result<Vec<NodeId>, String> = text.split(',').map(NodeId::parse).collect();
    match ids? {
        ids if ids.len() <= NODE_LIST_CAPACITY as usize => Ok(NodeList::of(&ids)),
        ids => Err(format!("'{text}' has {} members; the limit is {NODE_LIST_CAPACITY}", ids.len())),
    }
}

fn counted(count: Count, compare: &str, n: &str) -> Result<Clause, String> {
    Ok(Clause::Counted(count, Compare::parse(compare)?, words::number(n)?))
}

/// Parses an optional broker name.
fn replica(of: &[&str]) -> Result<Option<NodeId>, String> {
    match of {
        [] => Ok(None),
        [node] => NodeId::parse(node).map(Some),
        [_, more, ..] => {
            Err(format!("found '{more}' instead of a comparison operator; expected =, !=, >=, <=, > or <"))
        }
    }
}

fn noted(name: &str) -> Result<Clause, String> {
    if note::KEYS.contains(&name) {
        Ok(Clause::Noted(name.to_string()))
    } else {
        Err(format!("'{name}' is not a note; examples: LeaderElected, IsrChanged, HighWatermarkAdvanced"))
    }
}

fn maybe_node(text: &str) -> Result<Option<NodeId>, String> {
    if text == "none" { Ok(None) } else { NodeId::parse(text).map(Some) }
}

impl Clause {
    fn holds<'a>(&self, sim: &Sim, mut notes: impl Iterator<Item = &'a Note>) -> bool {
        match self {
            Clause::Leader(partition, compare, who) => {
                leader_of(sim, *partition).is_some_and(|(leader, _)| compare.holds(&leader, who))
            }
            Clause::IsrIs(partition, compare, members) => sim
                .world()
                .registration(*partition)
                .is_some_and(|found| compare.holds(&found.isr.same_members(members), &true)),
            Clause::ElrIs(partition, compare, members) => sim
                .world()
                .registration(*partition)
                .is_some_and(|found| compare.holds(&found.elr.same_members(members), &true)),
            Clause::ElrHas(partition, node, has) => {
                sim.world().registration(*partition).is_some_and(|found| found.elr.contains(*node) == *has)
            }
            Clause::IsrHas(partition, node, has) => {
                sim.world().registration(*partition).is_some_and(|found| found.isr.contains(*node) == *has)
            }
            Clause::Controller(compare, who) => compare.holds(&sim.world().active_controller(), who),
            Clause::Role(node, role) => {
                sim.world().process(*node).and_then(Process::quorum).is_some_and(|quorum| {
                    match role.as_str() {
                        OBSERVER => quorum.is_observer(),
                        _ => quorum.role().name().to_ascii_lowercase() == *role,
                    }
                })
            }
            Clause::Leads(node, partition) => {
                let broker = sim.world().process(*node).and_then(Process::broker);
                broker
                    .and_then(|broker| broker.replicas.partition(*partition))
                    .is_some_and(|found| found.as_leader().is_some())
            }
            Clause::Fenced(node, fenced) => truth(sim)
                .is_some_and(|image| image.brokers.get(node).is_none_or(|broker| broker.fenced) == *fenced),
            Clause::Up(node, true) => sim.world().process(*node).is_some(),
            Clause::Up(node, false) => has_ended(sim, *node),
            Clause::Counted(count, compare, n) => count.of(sim).is_some_and(|found| compare.holds(&found, n)),
            Clause::Noted(name) => notes.any(|note| note.row().key == name),
            Clause::Ready => {
                sim.is_set_up() && Count::Acked.of(sim).is_none_or(|acked| acked > 0 || !awaits_acks(sim))
            }
            Clause::Transaction(id, state) => transaction(sim, *id) == Some(*state),
            Clause::Destroyed(compare, n) => destroyed(sim).is_some_and(|found| compare.holds(&found, n)),
        }
    }
}

impl Clause {
    /// The actual value of the clause's left-hand side, if it has a short form.
    fn value(&self, sim: &Sim) -> Option<String> {
        let world = sim.world();
        let ids = |list: NodeList| {
            let ids: Vec<String> = list.iter().map(|id| id.number().to_string()).collect();
            if ids.is_empty() { String::from("empty") } else { ids.join(",") }
        };
        let who = |node: Option<NodeId>| node.map_or_else(|| String::from("none"), |node| node.to_string());
        let found = match self {
            Clause::Leader(partition, ..) => who(leader_of(sim, *partition)?.0),
            Clause::IsrIs(partition, ..) | Clause::IsrHas(partition, ..) => {
                ids(world.registration(*partition)?.isr)
            }
            Clause::ElrIs(partition, ..) | Clause::ElrHas(partition, ..) => {
                ids(world.registration(*partition)?.elr)
            }
            Clause::Controller(..) => who(world.active_controller()),
            Clause::Role(node, _) => world.process(*node)?.quorum()?.role().name().to_ascii_lowercase(),
            Clause::Counted(Count::Time, ..) => words::show_span(Span(sim.now().0)),
            Clause::Counted(count, ..) => count.of(sim)?.to_string(),
            Clause::Destroyed(..) => destroyed(sim)?.to_string(),
            Clause::Transaction(id, _) => transaction(sim, *id)?.name().to_string(),
            Clause::Leads(..) | Clause::Fenced(..) | Clause::Up(..) | Clause::Noted(_) | Clause::Ready => {
                return None;
            }
        };
        Some(found)
    }
}

fn destroyed(sim: &Sim) -> Option<u64> {
    Some(sim.checker()?.destroyed_count(sim.world()))
}

/// Whether a node's process has ended. That of a combined node ends with its second role.
fn has_ended(sim: &Sim, node: NodeId) -> bool {
    let genesis = &sim.world().genesis;
    let other = if genesis.settings.semantics.is_old() { None } else { genesis.other_role(node) };
    other.into_iter().chain([node]).all(|role| sim.world().process(role).is_none())
}

/// Whether any producer sends records on its own and expects acknowledgements.
fn awaits_acks(sim: &Sim) -> bool {
    let genesis = &sim.world().genesis;
    let acks = |producer: &ProducerSpec| producer.acks_with(&genesis.settings);
    let has_failed = |id| match sim.world().process(id) {
        Some(Process::Producer(producer)) => producer
            .transaction
            .as_ref()
            .is_some_and(|transaction| transaction.phase == TransactionPhase::FatalError),
        _ => false,
    };
    let mut producers = genesis.producer_ids().zip(&genesis.producers);
    producers.any(|(id, producer)| producer.interval.0 > 0 && acks(producer) != Acks::Zero && !has_failed(id))
}

/// See [`World::truth`](crate::world::World::truth).
pub fn truth(sim: &Sim) -> Option<&Image> {
    sim.world().truth()
}

/// See [`World::leader_of`](crate::world::World::leader_of).
pub fn leader_of(sim: &Sim, partition: TopicPartition) -> Option<(Option<NodeId>, LeaderEpoch)> {
    sim.world().leader_of(partition)
}

/// The state of the transaction with this id, according to its coordinator.
fn transaction(sim: &Sim, id: Text) -> Option<TransactionState> {
    let id = sim.world().genesis.declared_name(id);
    let brokers =
        sim.world().slots.iter().filter_map(|slot| Some((slot.id, slot.process.as_ref()?.broker()?)));
    let shards =
        brokers.flat_map(|(at, broker)| broker.transactions.shards.iter().map(move |shard| (at, shard)));
    // Two brokers may briefly both believe that they are the coordinator.
    let mut led = shards.filter(|(at, (partition, _))| {
        leader_of(sim, **partition).is_some_and(|(leader, _)| leader == Some(*at))
    });
    led.find_map(|(_, (_, shard))| shard.transactions.get(&id)).map(|found| found.metadata.state)
}
