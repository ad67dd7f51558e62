//! The output of Kafka's tools for commands that change something.
//!
//! Each line matches the 4.2 tool, without stack traces. The outcome is read from the run: the request reaches the
//! responsible node, and any rejection is traced back to that event.
//! Source: `LeaderElectionCommand`, `ReassignPartitionsCommand`, `TopicCommand`, `ConfigCommand`,
//! `ConsumerGroupCommand`, `Errors`.

use super::LazyReplay;
use super::query::{API_TIMEOUT, expired};
use kraftscope_core::history::{History, Intervention};
use kraftscope_core::id::{NodeList, StepId};
use kraftscope_core::node::Command;
use kraftscope_core::note::Note;
use kraftscope_core::wire::ErrorCode;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::words::Names;

/// The maximum length of the causal chain from a rejection back to its request.
const MAX_CAUSE_DEPTH: u32 = 16;
/// The number of events after a request that are searched for its rejection.
const MAX_EVENTS_SEARCHED: u64 = 20_000;

/// The outcome of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RequestStatus {
    Done,
    Refused(ErrorCode),
    /// No node could handle the request within a minute.
    TimedOut,
    /// The request is still pending.
    Open,
}

/// The result of an administrator's request.
#[derive(Clone, Debug, Default)]
pub(crate) struct Reply {
    /// What the tool prints, if anything.
    pub(crate) output: Option<String>,
    /// Whether the simulated cluster rejected the request, or it timed out.
    pub(crate) failed: bool,
    /// The first broker in a reassignment that the tool cannot find, in which case it never sends the request.
    pub(crate) unknown_broker: Option<u16>,
}

/// The tool's output for this action, if any.
pub fn outcome(history: &History, done: &Intervention, names: &Names) -> Option<String> {
    reply(&mut LazyReplay::new(history), done, names).output
}

pub(crate) fn reply(replay: &mut LazyReplay<'_>, done: &Intervention, names: &Names) -> Reply {
    let (Action::Call(_, command) | Action::Ask(command)) = &done.action else { return Reply::default() };
    let outcome = find(replay.history(), done, command);
    let unknown_broker = match *command {
        // Without a controller the tool times out before it checks the brokers.
        Command::Reassign { target: Some(target), .. } if outcome != RequestStatus::TimedOut => {
            unknown_broker(replay, done, target)
        }
        _ => None,
    };
    let output = match unknown_broker {
        Some(broker) => Some(format!("Error: Unknown broker id {broker}")),
        None => output(command, outcome, done, names),
    };
    // The tools exit with 0 when there is nothing to do.
    let failed = !matches!(
        outcome,
        RequestStatus::Done
            | RequestStatus::Open
            | RequestStatus::Refused(ErrorCode::ElectionNotNeeded | ErrorCode::NoReassignmentInProgress)
    );
    Reply { output, failed, unknown_broker }
}

/// `ReassignPartitionsCommand.verifyBrokerIds`: `describeCluster` omits fenced brokers, although the controller accepts them.
fn unknown_broker(replay: &mut LazyReplay<'_>, done: &Intervention, target: NodeList) -> Option<u16> {
    let image = replay.before(done.event).world().truth()?;
    let unknown = target.iter().filter(|broker| image.brokers.get(broker).is_none_or(|found| found.fenced));
    unknown.map(|broker| broker.number()).min()
}

fn output(command: &Command, outcome: RequestStatus, done: &Intervention, names: &Names) -> Option<String> {
    let timed_out = |call| expired(call, done.time + API_TIMEOUT);
    if outcome == RequestStatus::Open {
        return None;
    }
    match *command {
        Command::ElectLeader { partition, unclean } => {
            let of = format!("{}-{}", names.name(partition.topic), partition.partition);
            Some(elected(outcome, if unclean { "UNCLEAN" } else { "PREFERRED" }, &of))
        }
        Command::Reassign { partition, target } => {
            let of = format!("{}-{}", names.name(partition.topic), partition.partition);
            Some(reassigned(outcome, target.is_some(), &of, timed_out("listPartitionReassignments")))
        }
        Command::CreateTopic { name, .. } | Command::CreateTopicOn { name, .. } => Some(match outcome {
            RequestStatus::Done => format!("Created topic {name}."),
            RequestStatus::Refused(ErrorCode::TopicAlreadyExists) => {
                format!("Error while executing topic command : Topic '{name}' already exists.")
            }
            other => topic_error(other, timed_out("createTopics")),
        }),
        Command::AddPartitions { .. } if outcome != RequestStatus::Done => {
            Some(topic_error(outcome, timed_out("createPartitions")))
        }
        Command::DeleteTopic(_) if outcome != RequestStatus::Done => {
            Some(topic_error(outcome, timed_out("deleteTopics")))
        }
        Command::ConfigureTopic { topic, .. } => Some(match outcome {
            RequestStatus::Done => format!("Completed updating config for topic {}.", names.name(topic)),
            RequestStatus::Refused(error) => {
                format!("java.util.concurrent.ExecutionException: {}", exception(error))
            }
            _ => format!(
                "java.util.concurrent.ExecutionException: {}",
                timeout_exception(&timed_out("incrementalAlterConfigs"))
            ),
        }),
        Command::UnregisterBroker(broker) if outcome == RequestStatus::Done => {
            Some(format!("Broker {} is no longer registered.", broker.number()))
        }
        Command::DeleteGroup(group) => Some(match outcome {
            RequestStatus::Done => {
                format!("Deletion of requested consumer groups ('{group}') was successful.")
            }
            RequestStatus::Refused(error) => format!(
                "Error: Deletion of some consumer groups failed:\n* Group '{group}' could not be deleted due to: {}",
                exception(error)
            ),
            _ => timeout_exception("Timed out waiting for a node assignment. Call: findCoordinator"),
        }),
        _ => None,
    }
}

/// `LeaderElectionCommand` for one partition.
fn elected(outcome: RequestStatus, kind: &str, of: &str) -> String {
    match outcome {
        RequestStatus::Done => format!("Successfully completed leader election ({kind}) for partitions {of}"),
        RequestStatus::Refused(ErrorCode::ElectionNotNeeded) => {
            format!("Valid replica already elected for partitions {of}")
        }
        RequestStatus::Refused(error) => {
            format!("Error completing leader election ({kind}) for partition: {of}: {}", exception(error))
        }
        RequestStatus::TimedOut | RequestStatus::Open => "Timeout waiting for election results".into(),
    }
}

/// `ReassignPartitionsCommand` output for starting or cancelling the reassignment of one partition.
fn reassigned(outcome: RequestStatus, begins: bool, of: &str, timed_out: String) -> String {
    match outcome {
        RequestStatus::Done if begins => format!("Successfully started partition reassignment for {of}"),
        RequestStatus::Done => format!("Successfully cancelled partition reassignment for: {of}"),
        RequestStatus::Refused(ErrorCode::NoReassignmentInProgress) => {
            "None of the specified partition reassignments are active.".into()
        }
        RequestStatus::Refused(error) => format!("Error reassigning partition(s):\n{of}: {}", message(error)),
        RequestStatus::TimedOut | RequestStatus::Open => format!("Error: {}", timeout_exception(&timed_out)),
    }
}

fn topic_error(outcome: RequestStatus, timed_out: String) -> String {
    let why = match outcome {
        RequestStatus::Refused(error) => message(error).to_owned(),
        _ => timed_out,
    };
    format!("Error while executing topic command : {why}")
}

/// Finds this intervention's request and its outcome as of the cursor.
fn find(history: &History, done: &Intervention, command: &Command) -> RequestStatus {
    let last = StepId(history.event().0.min(done.event.0 + MAX_EVENTS_SEARCHED));
    let waits = matches!(done.action, Action::Ask(_));
    let mut asked = (!waits).then_some(done.event);
    let notes = history.notes(history.first_note(done.event)..history.first_note(last.next()));
    for log in notes {
        let step = history.step_log(log.event);
        let is_ours = |action: &Action| matches!(action, Action::Ask(other) if other == command);
        if matches!(log.note, Note::AdminTimedOut { .. }) && step.is_some_and(|step| is_ours(&step.action)) {
            return RequestStatus::TimedOut;
        }
        let Note::CommandRefused { error, .. } = log.note else { continue };
        if asked.is_none() {
            asked = reached(history, done.event, log.event, command);
        }
        if asked.is_some_and(|asked| is_caused_by(history, log.event, asked)) {
            return RequestStatus::Refused(error);
        }
    }
    match asked.or_else(|| reached(history, done.event, last, command)) {
        Some(_) => RequestStatus::Done,
        None => RequestStatus::Open,
    }
}

/// The event at which the request reached the responsible node.
fn reached(history: &History, from: StepId, to: StepId, command: &Command) -> Option<StepId> {
    let is_it = |action: &Action| matches!(action, Action::Call(_, other) if other == command);
    history.steps(from..to.next()).find(|(_, step)| is_it(&step.action)).map(|(event, _)| event)
}

/// Whether `event` was caused by `origin`.
fn is_caused_by(history: &History, event: StepId, origin: StepId) -> bool {
    let mut at = Some(event);
    for _ in 0..MAX_CAUSE_DEPTH {
        match at {
            Some(event) if event == origin => return true,
            Some(event) if event > origin => at = history.step_log(event).and_then(|step| step.cause),
            _ => return false,
        }
    }
    false
}

fn timeout_exception(why: &str) -> String {
    format!("org.apache.kafka.common.errors.TimeoutException: {why}")
}

/// An error as Java prints it.
fn exception(error: ErrorCode) -> String {
    let name = match error {
        ErrorCode::NonEmptyGroup => "GroupNotEmpty".into(),
        ErrorCode::InvalidTopicException => "InvalidTopic".into(),
        _ => error.name().split('_').map(capital).collect::<String>(),
    };
    format!("org.apache.kafka.common.errors.{name}Exception: {}", message(error))
}

fn capital(word: &str) -> String {
    let (first, rest) = word.split_at(1);
    first.to_owned() + &rest.to_lowercase()
}

/// The error's message in `Errors`.
const fn message(error: ErrorCode) -> &'static str {
    match error {
        ErrorCode::PreferredLeaderNotAvailable => "The preferred leader was not available.",
        ErrorCode::EligibleLeadersNotAvailable => "Eligible topic partition leaders are not available.",
        ErrorCode::UnknownTopicOrPartition => "This server does not host this topic-partition.",
        ErrorCode::InvalidReplicationFactor => {
            "Replication factor is below 1 or larger than the number of available brokers."
        }
        ErrorCode::InvalidReplicaAssignment => "Replica assignment is invalid.",
        ErrorCode::InvalidPartitions => "Number of partitions is below 1.",
        ErrorCode::InvalidTopicException => {
            "The request attempted to perform an operation on an invalid topic."
        }
        ErrorCode::InvalidConfig => "Configuration is invalid.",
        ErrorCode::NotController => "This is not the correct controller for this cluster.",
        ErrorCode::NonEmptyGroup => "The group is not empty.",
        ErrorCode::GroupIdNotFound => "The group id does not exist.",
        _ => error.name(),
    }
}
