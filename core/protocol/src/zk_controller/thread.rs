//! The controller's event thread: a queue of events, handled one at a time.
//!
//! Where Kafka's thread would block, an event stores a [`Continuation`] and resumes when ZooKeeper responds. The next
//! event starts only when the current one has no [`Step`] left. A batch of requests is sent as one message, and each
//! response takes `kraftscope.controller.partition.us` of the thread's time before it continues.
//! Source: `ControllerEventManager`, `ControllerEventThread`.
//!
//! Left out: metrics.

use super::KafkaController;
use super::context::{Leadership, LiveBroker};
use super::election::{Elected, Strategy};
use crate::id::{CallId, Correlation, NodeId, NodeList, TopicId, TopicPartition};
use crate::node::{Out, Timer};
use crate::note::ChangeReason;
use crate::time::Time;
use crate::wire::{
    AllocateProducerIdsRequest, AlterPartitionRequest, ControlledShutdownRequest, ErrorCode, IsrAnswer,
    ZkReply, ZkRequest,
};
use crate::znode::{PartitionState, Path, ReplicaAssignment, ZooKeeperError};
use alloc::collections::VecDeque;
use alloc::vec::Vec;
use serde::Serialize;

/// The responses to one batch of requests.
pub(super) type Answers = Vec<Result<ZkReply, ZooKeeperError>>;

/// The controller's interface to a ZooKeeper client.
pub trait ZooKeeper {
    /// Sends requests. The responses are returned with `tag`.
    fn ask(&mut self, now: Time, tag: u32, requests: Vec<ZkRequest>, out: &mut Out);
}

/// The time, ZooKeeper client and output buffer that the event thread uses.
pub(super) struct Io<'a> {
    pub now: Time,
    pub zk: &'a mut dyn ZooKeeper,
    pub out: &'a mut Out,
}

/// A caller waiting for the controller's response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) enum Asker {
    ControlledShutdown(NodeId, Correlation),
    AlterPartition(NodeId, Correlation),
    ProducerIds(NodeId, Correlation),
    Call(CallId),
}

/// An event for the thread to handle (`ControllerEvent`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) enum Event {
    ControllerChange,
    Reelect,
    BrokerChange,
    TopicChange,
    IsrChangeNotification,
    ReassignmentIsrChange(TopicPartition),
    AutoPreferredElection,
    TopicUncleanElectionEnable(TopicId),
    ControlledShutdown(Asker, ControlledShutdownRequest),
    AlterPartition(Asker, AlterPartitionRequest),
    AllocateProducerIds(Asker, AllocateProducerIdsRequest),
    ElectLeader(Asker, TopicPartition, bool),
    Reassign(Asker, TopicPartition, Option<NodeList>),
    PartitionModifications(TopicId),
    ResumeDeletions,
}

impl Event {
    const fn asker(&self) -> Option<Asker> {
        match self {
            Event::ControlledShutdown(asker, _)
            | Event::AlterPartition(asker, _)
            | Event::AllocateProducerIds(asker, _)
            | Event::ElectLeader(asker, ..)
            | Event::Reassign(asker, ..) => Some(*asker),
            Event::ControllerChange
            | Event::Reelect
            | Event::BrokerChange
            | Event::TopicChange
            | Event::IsrChangeNotification
            | Event::ReassignmentIsrChange(_)
            | Event::AutoPreferredElection
            | Event::TopicUncleanElectionEnable(_)
            | Event::PartitionModifications(_)
            | Event::ResumeDeletions => None,
        }
    }
}

/// The target state of a partition transition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) enum PartitionTarget {
    New,
    Online(Strategy),
    Offline,
}

/// The target state of a replica transition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) enum ReplicaTarget {
    New,
    Online,
    Offline,
    /// `ReplicaDeletionStarted`, then straight to `NonExistentReplica` without waiting for the response.
    NonExistent,
}

/// One step of an event.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) enum Step {
    // Controller election.
    MaybeResign,
    Elect,
    // The steps of a new controller's first event, in sequence.
    ListIsrChanges { handle: bool },
    ListBrokers { load: bool },
    ListTopics { load: bool },
    ReadStates,
    StartChannels,
    TellEverybody,
    StartReplicas,
    StartPartitions,
    ResumeReassignments(Option<Vec<NodeId>>),
    StartScheduler,
    // The state machines.
    Partitions(Vec<TopicPartition>, PartitionTarget),
    ElectLeaders(Vec<TopicPartition>, Strategy),
    TriggerOnline(Option<TopicId>),
    Replicas(Vec<(NodeId, Vec<TopicPartition>)>, ReplicaTarget),
    ReplicasOf(NodeId, Vec<TopicPartition>, ReplicaTarget),
    RemoveFromIsr(NodeId, Vec<TopicPartition>),
    StopReplicas(NodeId, Vec<TopicPartition>),
    SetFull,
    SendBatch,
    UpdateMetadata(Vec<NodeId>, Vec<TopicPartition>),
    // Brokers.
    AddBrokers(Vec<(NodeId, LiveBroker)>),
    RemoveBrokers(Vec<NodeId>),
    BrokerStartup(Vec<NodeId>),
    BrokerFailure(Vec<NodeId>),
    // Reassignments.
    OnReassignment(TopicPartition, ReplicaAssignment),
    CheckReassignment(TopicPartition),
    MaybeCompleteReassignment(TopicPartition),
    MoveLeaderIfRequired(TopicPartition),
    UpdateLeaderEpoch(TopicPartition),
    WriteAssignment(TopicPartition, ReplicaAssignment),
    FinishReassignment(TopicPartition),
    StopRemoved(TopicPartition, NodeList),
    ScheduleBalance,
    // Responses.
    RefreshIsrs(Vec<TopicPartition>),
    DeleteIsrChanges(Vec<Path>),
    AnswerShutdown(NodeId),
    AnswerAlterPartition(Vec<IsrAnswer>),
    AnswerElection(TopicPartition, bool),
    AnswerCall,
    AllocateProducerIds(NodeId),
    // Deletions.
    ResumeDeletions,
    DeleteReplicas(TopicId),
    TellDeletionWaits(TopicId, NodeList),
    FinishDeletion(TopicId),
}

/// A partition's state as read from its znode.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) struct Read {
    pub partition: TopicPartition,
    pub known: Leadership,
}

/// An election result that is being written to a partition's znode.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) struct Written {
    pub read: Read,
    pub elected: Elected,
}

/// The continuation to run when ZooKeeper responds.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) enum Continuation {
    // Controller election.
    MaybeResign,
    Elect,
    EpochRead,
    EpochCreated,
    Registered { epoch: u32 },
    CheckWon { epoch: u32 },
    // Loading state and tracking changes to it.
    IsrChangesListed { handle: bool },
    IsrChangesRead(Vec<Path>),
    BrokersListed { load: bool },
    BrokersRead { ids: Vec<NodeId>, load: bool },
    TopicsListed { load: bool },
    TopicsRead { ids: Vec<TopicId>, load: bool },
    StatesRead(Vec<TopicPartition>),
    Deleted,
    // The state machines.
    Initialized(Vec<(TopicPartition, PartitionState)>),
    StatesForElection(Vec<TopicPartition>, Strategy),
    ConfigsForElection(Vec<Read>, Vec<TopicId>, Strategy),
    ElectionWritten(Vec<Written>, Strategy),
    StatesToShrink(NodeId, Vec<TopicPartition>),
    Shrunk(NodeId, Vec<(Read, PartitionState)>),
    // Reassignments.
    ReassignmentChecked(TopicPartition),
    ReassignmentMaybeComplete(TopicPartition),
    StateForEpoch(TopicPartition),
    EpochWritten(Read, PartitionState),
    AssignmentWritten(TopicPartition, ReplicaAssignment),
    // Requests.
    IsrsWritten { asked: Vec<TopicPartition>, written: Vec<(Read, PartitionState)>, answers: Vec<IsrAnswer> },
    ProducerIdsRead(NodeId),
    ProducerIdsWritten(NodeId, u32),
    TopicGrown(TopicId),
}

/// A batch of requests that is in flight, or whose responses the thread is processing.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct Waiting {
    tag: u32,
    then: Continuation,
    /// The requests to retry. Kept only if session expiry does not abort the event
    /// ([`Features::zk_multi`](crate::switches::Features)).
    again: Vec<ZkRequest>,
    answers: Option<Answers>,
}

/// The event queue and the state of the current event.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) struct EventThread {
    pub queue: VecDeque<Event>,
    /// The remaining steps, as a stack: the last one runs next.
    steps: Vec<Step>,
    waiting: Option<Waiting>,
    /// The tag of the most recent batch.
    tag: u32,
    /// The caller waiting for the current event to finish.
    pub asker: Option<Asker>,
    /// The reason reported for the current event's partition changes.
    pub reason: ChangeReason,
    /// The number of leaders elected during the current event.
    pub elected: u32,
    /// When the controller was elected.
    pub elected_at: Time,
}

impl EventThread {
    pub(super) const fn new() -> EventThread {
        EventThread {
            queue: VecDeque::new(),
            steps: Vec::new(),
            waiting: None,
            tag: 0,
            asker: None,
            reason: ChangeReason::ControllerElected,
            elected: 0,
            elected_at: Time::ZERO,
        }
    }

    /// Schedules these steps to run next, in the given order.
    pub(super) fn push<S>(&mut self, steps: S)
    where
        S: IntoIterator<Item = Step, IntoIter: DoubleEndedIterator>,
    {
        self.steps.extend(steps.into_iter().rev());
    }

    /// Abandons the current event.
    pub(super) fn clear_steps(&mut self) {
        self.steps.clear();
        self.waiting = None;
    }

    /// Whether no event is running or queued.
    pub(super) fn is_idle(&self) -> bool {
        self.waiting.is_none() && self.steps.is_empty() && self.queue.is_empty()
    }

    /// Returns an unused batch tag.
    pub(super) const fn next_tag(&mut self) -> u32 {
        self.tag = self.tag.wrapping_add(1);
        self.tag
    }
}

impl KafkaController {
    /// Runs until the thread has to wait.
    pub(super) fn run(&mut self, io: &mut Io<'_>) {
        while self.thread.waiting.is_none() {
            if let Some(step) = self.thread.steps.pop() {
                self.perform(step, io);
            } else if let Some(event) = self.thread.queue.pop_front() {
                self.thread.asker = event.asker();
                self.thread.elected = 0;
                self.begin(event, io);
            } else {
                return;
            }
        }
    }

    /// Sends requests to ZooKeeper and continues with `then`. An empty batch completes immediately.
    pub(super) fn ask(&mut self, requests: Vec<ZkRequest>, then: Continuation, io: &mut Io<'_>) {
        if requests.is_empty() {
            self.answered(then, Vec::new(), io);
            return;
        }
        let tag = self.thread.next_tag();
        let again = if self.settings.features.zk_multi { Vec::new() } else { requests.clone() };
        self.thread.waiting = Some(Waiting { tag, then, again, answers: None });
        io.zk.ask(io.now, tag, requests, io.out);
    }

    /// Handles the responses to a batch. Returns whether the thread was waiting for that batch.
    pub(super) fn on_answers(&mut self, tag: u32, answers: &Answers, io: &mut Io<'_>) -> bool {
        let Some(waiting) =
            self.thread.waiting.take_if(|waiter| waiter.tag == tag && waiter.answers.is_none())
        else {
            return false;
        };
        let expired = answers.contains(&Err(ZooKeeperError::SessionExpired));
        if expired && !waiting.again.is_empty() {
            // Requests that failed with the old session are retried in the new one, as if nothing had happened.
            self.ask(waiting.again, waiting.then, io);
            return true;
        }
        let work = self.settings.controller_partition.0.saturating_mul(answers.len() as u64);
        if work == 0 {
            self.answered(waiting.then, answers.clone(), io);
        } else {
            io.out.arm(Timer::ControllerThread, crate::time::Span(work));
            self.thread.waiting = Some(Waiting { answers: Some(answers.clone()), ..waiting });
        }
        true
    }

    /// Resumes the event once the time to process the responses has elapsed.
    pub(super) fn on_processing_done(&mut self, io: &mut Io<'_>) {
        if let Some(Waiting { then, answers: Some(answers), .. }) =
            self.thread.waiting.take_if(|waiting| waiting.answers.is_some())
        {
            self.answered(then, answers, io);
        }
    }

    /// Abandons the current and queued events, and tells their callers that this broker is not the controller.
    pub(super) fn preempt(&mut self, out: &mut Out) {
        out.disarm(Timer::ControllerThread);
        self.thread.clear_steps();
        let events = core::mem::take(&mut self.thread.queue);
        let askers = self.thread.asker.take().into_iter().chain(events.iter().filter_map(Event::asker));
        for asker in askers {
            refuse(asker, ErrorCode::NotController, out);
        }
    }

    /// Another controller was elected: fails the event and looks up the new controller. `processAlterPartition` and
    /// `processControlledShutdown` catch the exception and only report the failure.
    pub(super) fn controller_moved(&mut self, out: &mut Out) {
        out.note(crate::note::Note::ControllerMoved { epoch: self.context.epoch });
        self.thread.clear_steps();
        self.batch = Default::default();
        match self.thread.asker.take() {
            Some(asker @ Asker::AlterPartition(..)) => refuse(asker, ErrorCode::UnknownServerError, out),
            Some(asker @ Asker::ControlledShutdown(..)) => refuse(asker, ErrorCode::NotController, out),
            Some(asker) => {
                refuse(asker, ErrorCode::NotController, out);
                self.thread.push([Step::MaybeResign]);
            }
            None => self.thread.push([Step::MaybeResign]),
        }
    }
}

/// Sends an error response to the caller.
pub(super) fn refuse(asker: Asker, error: ErrorCode, out: &mut Out) {
    use crate::node::CommandResult;
    use crate::sequence::ProducerId;
    use crate::wire::{AllocateProducerIdsResponse, AlterPartitionResponse, ControlMessage, Message};
    use alloc::boxed::Box;
    match asker {
        Asker::ControlledShutdown(node, correlation) => {
            // This API reports `ControllerMovedException` where the others report `NOT_CONTROLLER`.
            let error =
                if error == ErrorCode::NotController { ErrorCode::StaleControllerEpoch } else { error };
            let response = ControlMessage::ControlledShutdownResponse(error, Vec::new());
            out.respond(node, correlation, Message::Control(Box::new(response)));
        }
        Asker::AlterPartition(node, correlation) => {
            let response = AlterPartitionResponse { error, partitions: Vec::new() };
            out.respond(node, correlation, Message::AlterPartitionResponse(response));
        }
        Asker::ProducerIds(node, correlation) => {
            let response = AllocateProducerIdsResponse { error, start: ProducerId(0), len: 0 };
            out.respond(node, correlation, Message::AllocateProducerIdsResponse(response));
        }
        Asker::Call(call) => out.reply(call, CommandResult::Refused(error)),
    }
}
