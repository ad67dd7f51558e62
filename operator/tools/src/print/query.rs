//! Queries the cluster as Kafka's own tools do: they wait for a node that can answer, and time out after a minute.
//!
//! The output shows the cluster at the time of the response. Describing partitions requires an active controller, which
//! is queried for reassignments since 2.6. Describing the quorum requires one too; groups need only their brokers.
//! In ZooKeeper mode, brokers read topic configs from ZooKeeper, and before 2.2 the tool itself reads nothing else.
//! Source: `TopicCommand.describeTopic`, `MetadataQuorumCommand`, `ConsumerGroupCommand`, `KafkaAdminClient`, and their
//! output in these situations.
//!
//! Left out: stack traces, and warnings about failed connections.

use super::{DescribeError, Filter, groups, quorum, synthetic, topics};
use kraftscope_core::id::NodeKind;
use kraftscope_core::mode::MetadataPlane;
use kraftscope_core::release::Release;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::Health;

/// `default.api.timeout.ms`.
pub(super) const API_TIMEOUT: Span = Span::secs(60);
/// How long `kafka-topics --zookeeper` waits for a connection.
const CONNECT_TIMEOUT: Span = Span::secs(30);

/// A query by one of Kafka's tools.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Query {
    /// `kafka-topics --describe`, with these filters.
    Topics(Vec<Filter>),
    /// `kafka-metadata-quorum describe --status`.
    Status,
    /// `kafka-metadata-quorum describe --replication`.
    Replication,
    /// `kafka-consumer-groups --describe`, for one group or all groups.
    Groups(Option<String>),
}

/// The result of a query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// How long the tool waited for a node that could answer.
    pub waited: Span,
    /// The tool's standard output.
    pub printed: String,
    /// The tool's diagnostics: warnings, or a timeout error.
    pub aside: String,
    /// Whether the tool timed out.
    pub failed: bool,
}

/// A request that no node can answer.
struct Unanswered {
    call: &'static str,
    /// Whether there is no node to send the request to.
    is_lost: bool,
}

/// Answers from the current state, whether or not any node could respond.
///
/// # Errors
/// If the tool does not apply to this cluster, or there is nothing to describe.
pub fn known(sim: &Sim, question: &Query) -> Result<Answer, DescribeError> {
    let (printed, aside) = match question {
        Query::Topics(filters) => (topics(sim, filters)?, String::new()),
        Query::Status => (quorum::status(sim)?, String::new()),
        Query::Replication => (quorum::replication(sim)?, String::new()),
        Query::Groups(name) => {
            let found = groups(sim, name.as_deref())?;
            let warnings = found.iter().filter_map(|group| group.warning.as_ref());
            let aside = warnings.map(|warning| format!("\n{warning}\n")).collect();
            (found.into_iter().map(|group| group.table).collect(), aside)
        }
    };
    Ok(Answer { waited: Span::ZERO, printed, aside, failed: false })
}

/// Runs the query, advancing time for as long as the tool would wait.
///
/// # Errors
/// Same as [`known`].
pub fn ask(sim: &Sim, question: &Query) -> Result<Answer, DescribeError> {
    let asked = sim.now();
    let Some(mut unanswered) = unanswered_request(sim, question) else { return known(sim, question) };
    let is_direct = reads_zookeeper(sim, question);
    let timeout = if is_direct { CONNECT_TIMEOUT } else { API_TIMEOUT };
    let mut later = sim.clone();
    let deadline = asked + timeout;
    while later.next_due().is_some_and(|due| due <= deadline) && later.step().is_some() {
        match unanswered_request(&later, question) {
            Some(still) => unanswered = still,
            None => return Ok(Answer { waited: later.now().since(asked), ..known(&later, question)? }),
        }
    }
    let aside = if is_direct {
        String::from(
            "Exception in thread \"main\" kafka.zookeeper.ZooKeeperClientTimeoutException: Timed out \
             waiting for connection while in state: CONNECTING\n",
        )
    } else {
        timeout_message(question, &unanswered, deadline)
    };
    Ok(Answer { waited: timeout, printed: String::new(), aside, failed: true })
}

/// Whether the tool connects to ZooKeeper instead of a broker.
fn reads_zookeeper(sim: &Sim, question: &Query) -> bool {
    let is_old = topics::asks_zookeeper(sim.world().genesis.settings.release);
    is_old && sim.world().ensemble().is_some() && matches!(question, Query::Topics(_))
}

/// Whether a majority of the ZooKeeper servers is running.
fn has_ensemble(sim: &Sim) -> bool {
    let servers = || sim.world().of_kind(NodeKind::ZooKeeper);
    servers().filter(|slot| slot.health == Health::Up).count() * 2 > servers().count()
}

/// Whether a running broker is connected to ZooKeeper.
fn has_connected_broker(sim: &Sim) -> bool {
    let running = sim.world().of_kind(NodeKind::Broker).filter(|slot| slot.health == Health::Up);
    let mut planes = running.filter_map(|slot| slot.process.as_ref()?.broker()?.zookeeper());
    planes.any(|plane| plane.client.is_connected())
}

/// The request that no node can currently answer, if any.
fn unanswered_request(sim: &Sim, question: &Query) -> Option<Unanswered> {
    let world = sim.world();
    let has_quorum = world.genesis.mode.metadata() == MetadataPlane::KRaft;
    let runs = |kind| world.of_kind(kind).any(|slot| slot.health == Health::Up && !sim.is_starting(slot.id));
    let controls = || {
        let active = world.active_controller().and_then(|id| world.slot(id));
        active.is_some_and(|slot| slot.health == Health::Up)
    };
    let first = match question {
        // There is no quorum, so waiting cannot help.
        Query::Status | Query::Replication if !has_quorum => return None,
        Query::Topics(_) => "listTopics",
        Query::Status | Query::Replication => "listNodes",
        Query::Groups(None) => "findAllBrokers",
        Query::Groups(Some(_)) => "findCoordinator",
    };
    if reads_zookeeper(sim, question) {
        return (!has_ensemble(sim)).then_some(Unanswered { call: first, is_lost: true });
    }
    if !runs(NodeKind::Broker) {
        return Some(Unanswered { call: first, is_lost: true });
    }
    let lacks_zookeeper = || world.ensemble().is_some() && !(has_ensemble(sim) && has_connected_broker(sim));
    let call = match question {
        Query::Topics(_) if lacks_zookeeper() => {
            return Some(Unanswered { call: "describeConfigs", is_lost: false });
        }
        Query::Topics(_) if world.genesis.settings.release.is_before(Release::V2_6) => return None,
        Query::Topics(_) => "listPartitionReassignments",
        Query::Status | Query::Replication => "describeMetadataQuorum",
        Query::Groups(_) => return None,
    };
    (!controls()).then_some(Unanswered { call, is_lost: !has_quorum })
}

/// The tool's timeout message.
fn timeout_message(question: &Query, unanswered: &Unanswered, deadline: Time) -> String {
    let Unanswered { call, is_lost } = *unanswered;
    let why = if is_lost {
        format!("Timed out waiting for a node assignment. Call: {call}")
    } else {
        expired(call, deadline)
    };
    let error = format!("org.apache.kafka.common.errors.TimeoutException: {why}");
    match question {
        // The tool itself waits for these requests.
        Query::Topics(_) if matches!(call, "listTopics" | "describeConfigs") => {
            format!("Error while executing topic command : {why}\n")
        }
        Query::Topics(_) => {
            format!(
                "Error while executing topic command : java.util.concurrent.ExecutionException: {error}\n"
            )
        }
        Query::Status | Query::Replication => format!("{error}\n"),
        Query::Groups(None) => "\nError: Executing consumer group command failed due to \
                                java.util.concurrent.ExecutionException: \
                                org.apache.kafka.common.KafkaException: Failed to find brokers to send \
                                ListGroups\n"
            .into(),
        Query::Groups(Some(_)) => {
            format!("\nError: Executing consumer group command failed due to {error}\n")
        }
    }
}

/// The admin client's message for a call that was sent but not answered.
pub(super) fn expired(call: &str, deadline: Time) -> String {
    let at = synthetic::timestamp(deadline);
    let next = at + 100;
    format!(
        "Call(callName={call}, deadlineMs={at}, tries=1, nextAllowedTryMs={next}) timed out at {at} after 1 \
         attempt(s)"
    )
}
