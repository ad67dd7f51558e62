//! The active controller's periodic tasks and admin commands.
//!
//! Source: `PeriodicTaskControlManager`, `QuorumController.registerMaybeFenceStaleBroker` and its siblings,
//! `createTopics`, `incrementalAlterConfigs`, `electLeaders`. Tasks run only while the controller is active, one period
//! after their last run, or after 10 ms if that run left work undone. Each run fences at most one broker.
//!
//! Left out: the limit of 1000 elections for the unclean task, and the no-op record that Kafka writes when a fenced
//! broker's session expires.

use crate::id::{CallId, NodeId, TopicPartition};
use crate::kraft::Quorum;
use crate::metadata::controller::QuorumController;
use crate::metadata::controller_result::ControllerResult;
use crate::metadata::deferred::Reply;
use crate::metadata::election::{balance_leaders, elect_leader, elect_unclean_leaders};
use crate::metadata::fencing::{BrokerTransition, Fencing, builder, decide_fencing, fence, unregister};
use crate::metadata::reassign::reassign;
use crate::metadata::seam;
use crate::metadata::topic_name::collision;
use crate::metadata::topics::{
    NewTopic, add_partitions, configure_topic, create_topic, create_topic_on, delete_topic,
};
use crate::mode::ReplicationPlane;
use crate::node::{Command, CommandResult, Out, Timer};
use crate::note::{ChangeReason, Note};
use crate::record::MetadataRecord;
use crate::time::{Span, Time};
use crate::wire::ErrorCode;
use alloc::vec;

/// The delay before rerunning a task that left work undone.
const IMMEDIATE: Span = Span::millis(10);

/// The number of checks for stale brokers per session timeout.
const SESSION_SAMPLES: u64 = 8;

/// The maximum number of records per request (`MAX_RECORDS_PER_USER_OP`).
const MAX_RECORDS_PER_USER_OP: u32 = 10_000;

impl QuorumController {
    /// Schedules every task to first run one period after activation.
    pub(super) fn arm_tasks(&self, out: &mut Out) {
        let settings = &self.settings;
        out.arm(Timer::FenceStaleBrokers, settings.broker_session_timeout / SESSION_SAMPLES);
        let elects = settings.replication == ReplicationPlane::Isr;
        if elects && settings.auto_leader_rebalance_enable && settings.features.leader_balance_at_fixed_times
        {
            out.arm(Timer::LeaderBalance, settings.leader_imbalance_check_interval);
        }
        if elects {
            out.arm(Timer::UncleanElection, settings.unclean_leader_election_interval);
        }
        if settings.metadata_max_idle_interval > Span::ZERO {
            out.arm(Timer::NoOp, settings.metadata_max_idle_interval);
        }
    }

    /// Handles a controller timer. Other timers are ignored.
    pub fn on_timer(&mut self, now: Time, quorum: &mut Quorum, timer: Timer, out: &mut Out) {
        if !self.is_active() {
            return;
        }
        match timer {
            Timer::FenceStaleBrokers => self.fence_stale_broker(now, quorum, out),
            Timer::LeaderBalance => self.balance(now, quorum, out),
            Timer::UncleanElection => {
                self.elect_unclean(now, quorum, out);
                out.arm(timer, self.settings.unclean_leader_election_interval);
            }
            Timer::NoOp => {
                let records = vec![MetadataRecord::NoOp];
                self.write(
                    now,
                    quorum,
                    ControllerResult { records, ..ControllerResult::new() },
                    Reply::Nobody,
                    out,
                );
                out.arm(timer, self.settings.metadata_max_idle_interval);
            }
            _ => return,
        }
        self.on_progress(now, quorum, out);
    }

    /// Handles a user's command. Commands for other layers are rejected with `INVALID_REQUEST`.
    pub fn on_command(
        &mut self,
        now: Time,
        quorum: &mut Quorum,
        call: CallId,
        command: Command,
        out: &mut Out,
    ) {
        match self.decide(command, out) {
            Ok(decision) => {
                self.write(now, quorum, decision, Reply::Caller(call, CommandResult::Done), out);
            }
            Err(error) => {
                match command {
                    Command::ElectLeader { partition, .. } => {
                        out.note(Note::ElectionRefused { partition, error });
                    }
                    Command::Reassign { partition, .. } => {
                        out.note(Note::ReassignmentRefused { partition, error });
                    }
                    _ => {}
                }
                out.reply(call, CommandResult::Refused(error));
            }
        }
        self.on_progress(now, quorum, out);
    }

    fn decide(&mut self, command: Command, out: &mut Out) -> Result<ControllerResult, ErrorCode> {
        let active = self.active.as_mut().ok_or(ErrorCode::NotController)?;
        let image = active.current.image();
        let elects = self.settings.replication == ReplicationPlane::Isr;
        let collides = |name: &str| {
            let names = image.topics.values().map(|topic| topic.name.as_str());
            self.settings.features.colliding_topics_refused && collision(name, names).is_some()
        };
        match command {
            Command::CreateTopic { name, .. } | Command::CreateTopicOn { name, .. }
                if collides(name.as_str()) =>
            {
                Err(ErrorCode::InvalidTopicException)
            }
            Command::CreateTopic { name, partitions, replication_factor, first_broker } => {
                let new = NewTopic { name, partitions, replication_factor, first_broker };
                create_topic(image, &active.heartbeats, new, out)
            }
            Command::CreateTopicOn { name, replicas } => create_topic_on(image, name, replicas),
            Command::AddPartitions { topic, count, replicas } => {
                add_partitions(image, &active.heartbeats, topic, (count, replicas), out)
            }
            Command::DeleteTopic(topic) => delete_topic(image, topic),
            Command::ConfigureTopic { topic, key, value } => {
                if image
                    .topics
                    .get(&topic)
                    .is_some_and(|topic| !topic.logs.accepts(&self.settings, key, value))
                {
                    return Err(ErrorCode::InvalidConfig);
                }
                configure_topic(image, &self.settings.features, topic, key, value)
            }
            Command::ElectLeader { .. } | Command::Reassign { .. } if !elects => {
                Err(ErrorCode::InvalidRequest)
            }
            Command::ElectLeader { partition, unclean } => {
                let mut decision = ControllerResult::new();
                elect_leader(image, &self.settings, partition, unclean, &mut decision)?;
                Ok(decision)
            }
            Command::Reassign { partition, ref target } => {
                let mut decision = ControllerResult::new();
                reassign(image, &self.settings, partition, target.as_ref(), &mut decision)?;
                Ok(decision)
            }
            Command::FenceBroker(broker) => self.decide_to_fence(broker),
            Command::UnregisterBroker(broker) => {
                let mut decision = ControllerResult::new();
                if !image.brokers.contains_key(&broker) {
                    return Err(ErrorCode::BrokerIdNotRegistered);
                }
                unregister(image, &self.settings, broker, &mut decision);
                decision.note(Note::BrokerUnregistered { broker });
                Ok(decision)
            }
            Command::Append(count) => {
                let records = vec![MetadataRecord::NoOp; count.min(MAX_RECORDS_PER_USER_OP) as usize];
                Ok(ControllerResult { records, ..ControllerResult::new() })
            }
            _ => Err(ErrorCode::InvalidRequest),
        }
    }

    /// Fences the broker as if its session had expired.
    fn decide_to_fence(&mut self, broker: NodeId) -> Result<ControllerResult, ErrorCode> {
        let active = self.active.as_mut().ok_or(ErrorCode::NotController)?;
        let registration = active.current.image().brokers.get(&broker).copied();
        let registration = registration.ok_or(ErrorCode::BrokerIdNotRegistered)?;
        active.heartbeats.remove_session(broker, registration.broker_epoch);
        let verdict = if registration.fenced { Fencing::AlreadyFenced } else { Fencing::Fence };
        seam::fencing_by_operator(broker, verdict);
        Ok(self.fencing_records(broker, verdict, Span::ZERO))
    }

    fn fence_stale_broker(&mut self, now: Time, quorum: &mut Quorum, out: &mut Out) {
        let timeout = self.settings.broker_session_timeout;
        let expired = self.active.as_mut().and_then(|active| active.heartbeats.remove_expired(now, timeout));
        let Some(session) = expired else {
            return out.arm(Timer::FenceStaleBrokers, timeout / SESSION_SAMPLES);
        };
        let verdict = decide_fencing(&session, self.image(), &self.settings, now);
        seam::fencing(self, &session, verdict, now);
        if verdict != Fencing::Ignore {
            let decision = self.fencing_records(session.broker, verdict, now.since(session.last_contact));
            self.write(now, quorum, decision, Reply::Nobody, out);
        }
        out.arm(Timer::FenceStaleBrokers, IMMEDIATE);
    }

    /// The records that carry out the verdict on a broker that has been `silent` for this long.
    fn fencing_records(&self, broker: NodeId, verdict: Fencing, silent: Span) -> ControllerResult {
        let mut decision = ControllerResult::new();
        if verdict == Fencing::Fence {
            let session_timeout = self.settings.broker_session_timeout;
            decision.note(Note::BrokerFenced { broker, silent, session_timeout });
            fence(self.image(), &self.settings, broker, ChangeReason::Fenced, &mut decision);
        }
        decision
    }

    /// Reports whom it would elect now, if this controller is active and appoints leaders.
    pub(crate) fn review_leader(&self, partition: TopicPartition) {
        let elects = self.is_active() && self.settings.replication == ReplicationPlane::Isr;
        if elects && let Some(registration) = self.image().partitions.get(&partition) {
            builder(self.image(), &self.settings, partition, registration, BrokerTransition::Nobody).build();
        }
    }

    fn balance(&mut self, now: Time, quorum: &mut Quorum, out: &mut Out) {
        let mut decision = ControllerResult::new();
        let is_unfinished = balance_leaders(self.image(), &self.settings, &mut decision);
        self.write(now, quorum, decision, Reply::Nobody, out);
        let interval = self.settings.leader_imbalance_check_interval;
        if self.settings.features.leader_balance_at_fixed_times || is_unfinished {
            out.arm(Timer::LeaderBalance, if is_unfinished { IMMEDIATE } else { interval });
        } else if let Some(active) = &mut self.active {
            active.will_balance = false;
        }
    }

    /// Before 4.0: schedules the next check if any partition is not on its preferred leader
    /// (`arePartitionLeadersImbalanced`).
    pub(super) fn maybe_schedule_balance(&mut self, out: &mut Out) {
        let settings = &self.settings;
        let wanted = settings.auto_leader_rebalance_enable && settings.replication == ReplicationPlane::Isr;
        if settings.features.leader_balance_at_fixed_times || !wanted {
            return;
        }
        let Some(active) = self.active.as_mut().filter(|active| !active.will_balance) else { return };
        if active.balanced_at.0 == Some(active.current.next()) {
            return;
        }
        let mut partitions = active.current.image().partitions.values();
        if partitions.any(|partition| partition.leader != partition.replicas.first()) {
            active.will_balance = true;
            out.arm(Timer::LeaderBalance, settings.leader_imbalance_check_interval);
        } else {
            active.balanced_at.0 = Some(active.current.next());
        }
    }

    fn elect_unclean(&mut self, now: Time, quorum: &mut Quorum, out: &mut Out) {
        let mut decision = ControllerResult::new();
        elect_unclean_leaders(self.image(), &self.settings, &mut decision);
        self.write(now, quorum, decision, Reply::Nobody, out);
    }
}
