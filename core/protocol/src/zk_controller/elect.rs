//! Controller election and resignation. The broker that creates `/controller` becomes the controller.
//!
//! Invariant: a single multi creates `/controller` and increments `/controller_epoch`, so every controller has a unique
//! epoch and later controllers have higher epochs.
//! Source: `KafkaController.elect`, `maybeResign`, `onControllerResignation`, `processExpire`,
//! `KafkaZkClient.registerControllerAndIncrementControllerEpoch`.
//!
//! Left out: before 2.1 these were two separate writes; here they are atomic in every release.

use super::KafkaController;
use super::context::ControllerContext;
use super::thread::{Answers, Continuation, Event, Io, Step};
use crate::decision::report;
use crate::id::NodeId;
use crate::node::{Out, Timer};
use crate::note::{ChangeReason, Note};
use crate::wire::{ZkReply, ZkRequest};
use crate::znode::{CreateMode, Data, EventType, Op, Path, ZooKeeperError};
use alloc::vec::Vec;

/// The initial value of `/controller_epoch` (`InitialControllerEpoch`).
const INITIAL_EPOCH: u32 = 0;

impl KafkaController {
    /// Handles a watch notification.
    pub(super) fn on_watch(&mut self, path: Path, kind: EventType) {
        let event = match (path, kind) {
            (Path::Controller, EventType::NodeDeleted) => Event::Reelect,
            (Path::Controller, _) => Event::ControllerChange,
            (Path::BrokerIds, EventType::NodeChildrenChanged) => Event::BrokerChange,
            (Path::Topics, EventType::NodeChildrenChanged) => Event::TopicChange,
            (Path::Topic(topic), EventType::NodeDataChanged) => Event::PartitionModifications(topic),
            (Path::IsrChanges, EventType::NodeChildrenChanged) => Event::IsrChangeNotification,
            (Path::PartitionState(id), EventType::NodeDataChanged)
                if self.context.reassigning.contains(&id) =>
            {
                Event::ReassignmentIsrChange(id)
            }
            _ => return,
        };
        self.thread.queue.push_back(event);
    }

    /// Handles session expiry, which also deletes `/controller`. Before 2.1, the current event continued in the next
    /// session.
    pub(super) fn on_expired(&mut self, out: &mut Out) {
        if self.settings.features.zk_multi {
            self.preempt(out);
            self.controller = None;
            self.resign(out);
        }
    }

    pub(super) fn read_controller(&mut self, io: &mut Io<'_>) {
        let requests =
            [ZkRequest::Exists(Path::Controller, true), ZkRequest::GetData(Path::Controller, true)];
        self.ask(requests.into(), Continuation::MaybeResign, io);
    }

    /// Resigns unless `/controller` names this broker (`maybeResign`).
    pub(super) fn maybe_resign(&mut self, answers: &Answers, out: &mut Out) {
        self.controller = node_of(answers.get(1));
        if self.controller != Some(self.me) {
            self.resign(out);
        }
    }

    /// Discards all controller state (`onControllerResignation`).
    fn resign(&mut self, out: &mut Out) {
        let epoch = self.context.epoch;
        if epoch == 0 {
            return;
        }
        out.disarm(Timer::LeaderBalance);
        self.channels.shut_down(out);
        self.context = ControllerContext::default();
        self.batch = Default::default();
        out.note(Note::ControllerResigned { epoch });
    }

    pub(super) fn begin_election(&mut self, io: &mut Io<'_>) {
        self.ask([ZkRequest::GetData(Path::Controller, true)].into(), Continuation::Elect, io);
    }

    /// Continues the election only if there is no controller.
    pub(super) fn continue_election(&mut self, answers: &Answers, io: &mut Io<'_>) {
        self.controller = node_of(answers.first());
        if let Some(Err(ZooKeeperError::NoNode)) = answers.first() {
            self.read_epoch(io);
        } else if self.controller.is_some_and(|controller| controller != self.me) {
            report!(
                begin(Procedure::Controller, None)
                    .subject(self.controller)
                    .failed(Question::ControllerVacant, &[Leader.is(self.controller)])
                    .finish(Conclusion::RaceLost)
            );
        }
    }

    pub(super) fn read_epoch(&mut self, io: &mut Io<'_>) {
        self.ask([ZkRequest::GetData(Path::ControllerEpoch, false)].into(), Continuation::EpochRead, io);
    }

    pub(super) fn on_epoch_read(&mut self, answers: &Answers, io: &mut Io<'_>) {
        match answers.first() {
            Some(Ok(ZkReply::Data(Data::Epoch(epoch), stat))) => self.register(*epoch, stat.version, io),
            Some(Err(ZooKeeperError::NoNode)) => {
                let data = Data::Epoch(INITIAL_EPOCH);
                let create = Op::Create(Path::ControllerEpoch, data, CreateMode::Persistent);
                self.ask([ZkRequest::Write(create)].into(), Continuation::EpochCreated, io);
            }
            _ => {}
        }
    }

    pub(super) fn on_epoch_created(&mut self, answers: &Answers, io: &mut Io<'_>) {
        match answers.first() {
            Some(Ok(_)) => self.register(INITIAL_EPOCH, 0, io),
            Some(Err(ZooKeeperError::NodeExists)) => self.read_epoch(io),
            _ => {}
        }
    }

    /// Atomically creates `/controller` and increments `/controller_epoch`.
    fn register(&mut self, epoch: u32, version: u32, io: &mut Io<'_>) {
        let epoch = epoch + 1;
        let create = Op::Create(Path::Controller, Data::Node(self.me), CreateMode::Ephemeral);
        let raise = Op::SetData(Path::ControllerEpoch, Data::Epoch(epoch), Some(version));
        self.ask([ZkRequest::Multi([create, raise].into())].into(), Continuation::Registered { epoch }, io);
    }

    pub(super) fn on_registered_as_controller(&mut self, epoch: u32, answers: &Answers, io: &mut Io<'_>) {
        match answers.first() {
            Some(Ok(ZkReply::Multi(results))) => {
                let version = results.last().map_or(0, |(_, stat)| stat.version);
                self.become_controller(epoch, version, io);
            }
            // Either another broker won, or this broker won and the response was lost.
            Some(
                Ok(ZkReply::MultiRefused(..)) | Err(ZooKeeperError::NodeExists | ZooKeeperError::BadVersion),
            ) => {
                let requests = [
                    ZkRequest::GetData(Path::Controller, true),
                    ZkRequest::GetData(Path::ControllerEpoch, false),
                ];
                self.ask(requests.into(), Continuation::CheckWon { epoch }, io);
            }
            _ => {}
        }
    }

    /// `checkControllerAndEpoch`.
    pub(super) fn check_won(&mut self, epoch: u32, answers: &Answers, io: &mut Io<'_>) {
        let winner = node_of(answers.first());
        match answers.get(1) {
            Some(Ok(ZkReply::Data(Data::Epoch(stored), stat)))
                if winner == Some(self.me) && *stored == epoch =>
            {
                self.become_controller(epoch, stat.version, io);
            }
            _ => {
                if let Some(controller) = winner {
                    report_race(controller, false);
                    io.out.note(Note::ControllerElectionLost { controller });
                }
                self.thread.push([Step::MaybeResign]);
            }
        }
    }

    fn become_controller(&mut self, epoch: u32, version: u32, io: &mut Io<'_>) {
        report_race(self.me, true);
        self.controller = Some(self.me);
        self.context = ControllerContext { epoch, epoch_version: version, ..ControllerContext::default() };
        self.thread.elected_at = io.now;
        self.thread.reason = ChangeReason::ControllerElected;
        io.out.note(Note::ControllerElected { epoch });
        self.thread.push(failover());
    }
}

/// The steps a new controller takes, in the order of `onControllerFailover`.
fn failover() -> Vec<Step> {
    [
        Step::ListIsrChanges { handle: false },
        Step::ListBrokers { load: true },
        Step::ListTopics { load: true },
        Step::ReadStates,
        Step::StartChannels,
        Step::TellEverybody,
        Step::StartReplicas,
        Step::StartPartitions,
        Step::ResumeReassignments(None),
        Step::StartScheduler,
    ]
    .into()
}

fn node_of(answer: Option<&Result<ZkReply, ZooKeeperError>>) -> Option<NodeId> {
    match answer {
        Some(Ok(ZkReply::Data(Data::Node(node), _))) => Some(*node),
        _ => None,
    }
}

/// Reports an attempt to create `/controller`, which a broker makes only after it has found none.
fn report_race(winner: NodeId, has_won: bool) {
    report!(
        begin(Procedure::Controller, None)
            .subject(Some(winner))
            .passed(Question::ControllerVacant, &[])
            .check(Question::CreatedFirst, None, Some(has_won), &[Leader.is(winner)])
            .finish(if has_won { Conclusion::RaceWon } else { Conclusion::RaceLost })
    );
}
