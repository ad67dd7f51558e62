//! The conditions of the answers, `decision.conclusion.…` and `decision.because.…`.
//!
//! They take only the nodes and offsets that a sentence names from its decision, and none of the checks.

use super::truth::{LogId, Peer, State, Truth};
use kraftscope_core::config::Acks;
use kraftscope_core::decision::{Decision, Procedure, Value};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::kraft::Role;
use kraftscope_core::mode::Mode;
use kraftscope_core::node::Command;
use kraftscope_core::note::Note;
use kraftscope_core::view::BrokerView;
use kraftscope_core::world::action::Action;
use std::ops::Range;
use test_support::sentences::Sentence;

pub(super) fn holds(sentence: &Sentence, truth: &Truth<'_>, decision: &Decision) -> Option<bool> {
    let key = &sentence.key;
    let name = key.strip_prefix("decision.conclusion.").or(key.strip_prefix("decision.because."))?;
    let case = Case::new(truth, decision);
    match name {
        "leader-silent" => {
            Some(case.before.leader == Some(sentence.node("a")) && case.before.granted.is_empty())
        }
        "vote-available" => {
            Some(case.before.voted == Some(sentence.node("a")) && sentence.node("a") != case.subject)
        }
        "watermark-held" => Some(case.waits_for(&sentence.nodes("who"), Offset(sentence.number("result")))),
        _ => case.holds(name),
    }
}

/// A decision with the true state of its node.
pub(super) struct Case<'a> {
    truth: &'a Truth<'a>,
    decision: &'a Decision,
    node: NodeId,
    subject: NodeId,
    log: LogId,
    offsets: Range<Offset>,
    pub(super) before: Peer,
    pub(super) after: Peer,
}

impl<'a> Case<'a> {
    pub(super) fn new(truth: &'a Truth<'a>, decision: &'a Decision) -> Case<'a> {
        let Decision { node, partition: log, .. } = *decision;
        Case {
            truth,
            decision,
            node,
            subject: decision.subject.unwrap_or(node),
            log,
            offsets: decision.offsets.clone().unwrap_or_default(),
            before: truth.before.peer(node, log),
            after: truth.after.peer(node, log),
        }
    }

    /// The condition of the answer with this name.
    pub(super) fn holds(&self, name: &str) -> Option<bool> {
        [Case::election, Case::commit, Case::session, Case::leader, Case::isr, Case::write, Case::truncation]
            .iter()
            .find_map(|family| family(self, name))
    }

    /// A node can decide several times in one event, so a statement is about the state before or after it.
    fn either(&self, holds: impl Fn(&Peer) -> bool) -> bool {
        holds(&self.before) || holds(&self.after)
    }

    fn sender(&self, holds: impl Fn(&Peer) -> bool) -> bool {
        self.truth.of_sender(self.subject, self.log, holds)
    }

    fn min_isr(&self) -> u32 {
        self.truth.after.row(self.log).map_or(0, |row| row.min_isr)
    }

    pub(super) fn waits_for(&self, followers: &[NodeId], offset: Offset) -> bool {
        !followers.is_empty()
            && offset < self.after.end
            && self.either(|it| {
                it.hw == offset && followers.iter().all(|id| it.confirmed_by(*id) <= Some(offset))
            })
    }

    fn election(&self, name: &str) -> Option<bool> {
        let Case { truth, node, subject, log, ref before, ref after, .. } = *self;
        let is_timer = matches!(truth.step().action, Action::Fire(..));
        let lacks_votes =
            |it: &Peer| !it.leads && !truth.is_majority(log, |voter| it.granted.contains(voter));
        let sender = truth.step().delivered.map(|it| it.from);
        Some(match name {
            "vote-granted" => {
                let was_free = before.epoch < after.epoch || before.voted.is_none_or(|it| it == subject);
                was_free && after.voted == Some(subject) && self.sender(|it| it.rank() >= before.rank())
            }
            "vote-granted.pre-vote" => {
                let is_unbound = after.voted.is_none() || after.voted == before.voted;
                let role =
                    truth.before.sim.world().process(node).and_then(|it| it.quorum()).map(|it| it.role());
                let hears_leader = log.is_none()
                    && before.epoch == after.epoch
                    && matches!(
                        role,
                        Some(Role::Follower { has_fetched_from_leader: true, succeeds_after: None, .. })
                    );
                is_unbound && !hears_leader && !after.leads && self.sender(|it| it.rank() >= before.rank())
            }
            "vote-refused" => after.voted != Some(subject) || before.voted == after.voted,
            // A parked fetch is checked again when the epoch changes.
            "epoch-current" => before.epoch < after.epoch || self.sender(|it| it.epoch < after.epoch),
            "last-epoch-recent" => self.sender(|it| it.last_epoch() < before.last_epoch()),
            "log-long-enough" => self.sender(|it| it.end < before.end),
            "not-leading" => after.leads,
            "not-campaigning" => before.voted == Some(node),
            "pre-vote-won" => {
                let supports = |it| it == node || before.granted.contains(it) || sender == Some(it);
                after.epoch > before.epoch && truth.is_majority(log, supports)
            }
            "election-won" => truth.has_won(node, log),
            "election-lost" => {
                !truth.is_majority(log, |it| !before.refused.contains(it) && sender != Some(it))
            }
            "election-open" => lacks_votes(after),
            "election-abandoned" => is_timer && lacks_votes(before) && before.granted.contains(node),
            "election-started" => is_timer && !before.leads && (after.leads || after.granted.contains(node)),
            "leader-stays" => truth.last_request("EndQuorumEpoch", subject, node).is_some(),
            "resigned" => before.leads && !after.leads && truth.has_lacked_followers(node, log),
            "race-won" => truth.after.sim.world().ensemble().is_some_and(|it| it.controller() == Some(node)),
            "race-lost" => {
                let winner = truth.past().find(|it| matches!(it.note, Note::ControllerElected { .. }));
                let named = truth.after.sim.world().ensemble().and_then(|it| it.controller());
                [named, winner.and_then(|it| it.node)].contains(&Some(subject))
            }
            _ => return None,
        })
    }

    fn commit(&self, name: &str) -> Option<bool> {
        let Case { truth, decision, node, log, ref before, ref after, .. } = *self;
        let Range { start, end } = self.offsets;
        let has_it = |member| truth.has_had(member, log, end);
        let is_committed = decision.is_review || after.hw >= end;
        Some(match name {
            "committed" => is_committed && truth.is_majority(log, has_it),
            "commit-waits" => self.either(|it| {
                it.hw <= start
                    && !truth.is_majority(log, |id| id == node || it.confirmed_by(id) > Some(start))
            }),
            "own-epoch-replicated" => before.hw <= after.epoch_start(),
            "all-committed" => {
                self.either(|it| Value::Offset(it.end) == decision.result && after.hw >= it.end)
            }
            "watermark-advanced" => is_committed && after.isr.iter().all(has_it),
            "watermark-advanced.alone" => is_committed && after.isr.as_slice() == [node],
            "watermark-frozen" => after.hw == before.hw && after.isr.len() < self.min_isr(),
            "watermark-adopted" => {
                Value::Offset(after.hw) == decision.result
                    && after.hw <= after.end
                    && self.sender(|it| it.hw >= after.hw)
            }
            _ => return None,
        })
    }

    fn session(&self, name: &str) -> Option<bool> {
        let Case { truth, node, subject, .. } = *self;
        let now = truth.after.view.now;
        let timeout = truth.history.genesis().settings.broker_session_timeout;
        let is_fenced = || truth.after.image(node).brokers.get(&subject).is_none_or(|it| it.fenced);
        let leads =
            |state: &State<'_>| state.image(node).partitions.values().any(|it| it.leader == Some(subject));
        let broker = truth.after.view.brokers.iter().find(|it| it.id == subject);
        Some(match name {
            "fenced" => {
                let is_late = truth
                    .last_request("BrokerHeartbeat", subject, node)
                    .is_none_or(|it| now.since(it) > timeout);
                is_late && (self.decision.is_review || is_fenced())
            }
            "operator-allows" => matches!(
                truth.step().action,
                Action::Call(_, Command::FenceBroker(it) | Command::ExpireSession(it)) if it == subject
            ),
            "stays-fenced" => is_fenced(),
            "stays-unfenced" => !is_fenced(),
            "unfenced" => {
                let has_read =
                    |it: &BrokerView| it.broker_epoch.is_some_and(|at| it.metadata_offset.0 >= at.0);
                !is_fenced() && broker.is_some_and(has_read)
            }
            "session-alive" => truth.before.expiries(node, subject).iter().any(|it| *it > now),
            "session-expired" => truth.before.expiries(node, subject).iter().any(|it| *it <= now),
            "shutdown-begins" => leads(&truth.before) && !leads(&truth.after),
            "shutdown-waits" => !is_fenced() && !truth.after.image(node).is_active(subject),
            "shutdown-allowed" => {
                is_fenced() && (truth.after.view.mode == Mode::KafkaRaft || !leads(&truth.after))
            }
            _ => return None,
        })
    }

    /// Whether the controller has reason to count a broker as unavailable. A znode shows neither a shutdown nor that
    /// the controller has yet to see a restart.
    fn is_unavailable(&self, broker: NodeId) -> bool {
        let Case { truth, node, log, .. } = *self;
        let image = truth.after.image(node);
        if truth.after.view.ensemble.is_none() {
            return !image.is_active(broker) || !image.is_online(&truth.after.listed(node, log), broker);
        }
        let latest = truth.past().filter(|it| it.node == Some(node)).find_map(|it| match it.note {
            Note::BrokerStarted { broker: id, .. } if id == broker => Some(false),
            Note::BrokerFailed { broker: id }
            | Note::BrokerBounced { broker: id, .. }
            | Note::ControlledShutdownBegan { broker: id }
                if id == broker =>
            {
                Some(true)
            }
            _ => None,
        });
        // A broker that was down when this controller took over has no such note, and is unknown until a watch fires.
        let plane = truth.after.sim.world().process(node).and_then(|it| it.broker()?.zookeeper());
        let is_unknown = plane.is_some_and(|it| !it.controller.context().live_brokers.contains_key(&broker));
        !image.is_active(broker) || latest == Some(true) || is_unknown
    }

    fn may_be_unclean(&self) -> bool {
        matches!(self.truth.step().action, Action::Call(_, Command::ElectLeader { unclean: true, .. }))
            || self.truth.after.row(self.log).is_some_and(|row| row.unclean_election)
    }

    fn leader(&self, name: &str) -> Option<bool> {
        let Case { truth, node, subject, log, .. } = *self;
        log?;
        let old = truth.before.listed(node, log);
        let new = truth.after.listed(node, log);
        let is_unavailable = |id| self.is_unavailable(id);
        let is_written = self.decision.procedure == Procedure::Leader && !self.decision.is_review;
        let is_elected = !is_written || new.leader == Some(subject);
        let mut earlier = new.replicas.iter().take_while(|it| *it != subject);
        Some(match name {
            "first-leader" => {
                earlier.all(is_unavailable)
                    && new.replicas.iter().all(|it| truth.after.peer(it, log).end == Offset(0))
            }
            "elected-preferred" => {
                is_elected && old.replicas.first() == Some(subject) && old.isr.contains(subject)
            }
            "elected-from-isr" => {
                // A reassignment can complete in the event in which its new replica joins the ISR.
                let is_in_sync = old.isr.contains(subject) || old.adding.contains(subject);
                is_elected && is_in_sync && earlier.all(|it| !old.isr.contains(it) || is_unavailable(it))
            }
            "elected-from-elr" => {
                is_elected && old.elr.contains(subject) && old.isr.iter().all(is_unavailable)
            }
            "elected-last-known" => {
                is_elected && old.isr.is_empty() && old.last_known_elr.first() == Some(subject)
            }
            "elected-unclean" => {
                is_elected
                    && !old.isr.contains(subject)
                    && self.may_be_unclean()
                    && old.isr.iter().all(is_unavailable)
            }
            "leader-kept" => new.leader == Some(subject) && truth.after.image(node).is_active(subject),
            "leader-lost" => old.replicas.iter().all(is_unavailable),
            "no-leader" => {
                let qualifies = |it| old.isr.contains(it) && !is_unavailable(it);
                // A preferred election considers only the first replica.
                let considered = if old.leader.is_some_and(qualifies) { 1 } else { usize::MAX };
                new.leader == old.leader && !old.replicas.iter().take(considered).any(qualifies)
            }
            "unclean-allowed" => old.isr.iter().chain(new.elr.iter()).all(is_unavailable),
            "removed" => is_unavailable(subject) && old.isr.contains(subject) && !new.elr.contains(subject),
            "moved-to-elr" => new.elr.contains(subject) && new.isr.len() < self.min_isr(),
            "kept-as-last" => new.isr.as_slice() == [subject],
            "isr-accepted" => {
                old.leader == Some(subject) && self.sender(|it| it.partition_epoch == old.partition_epoch)
            }
            "isr-refused" => new.isr == old.isr,
            _ => return None,
        })
    }

    fn isr(&self, name: &str) -> Option<bool> {
        let Case { truth, decision, node, subject, log, ref before, ref after, .. } = *self;
        let copies = truth.after.row(log).into_iter().flat_map(|row| &row.copies);
        let mut followers = copies.filter(|it| it.broker == node).flat_map(|it| &it.followers);
        let limit = truth.history.genesis().settings.replica_lag_time_max;
        let is_recent = followers
            .any(|it| it.broker == subject && truth.after.view.now.since(it.last_caught_up) <= limit);
        let keeps_up = is_recent || after.confirmed_by(subject) == Some(after.end);
        let proposes = |is_member| {
            decision.is_review || after.proposed.is_some_and(|it| it.contains(subject) == is_member)
        };
        Some(match name {
            "joins" => proposes(true) && truth.has_had(subject, log, before.hw),
            "leaves" => proposes(false) && !keeps_up,
            "stays-in" => after.isr.contains(subject) && keeps_up,
            "stays-out" => {
                let started = truth.after.sim.world().slot(subject).map(|it| it.started_at);
                let is_behind = after.confirmed_by(subject) < Some(after.hw.max(after.epoch_start()));
                !after.isr.contains(subject)
                    && (is_behind || truth.last_request("Fetch", subject, node) < started)
            }
            "broker-active" => !truth.after.believes_available(node, subject),
            "isr-change-pending" | "isr-change-pending.zookeeper" => {
                let latest = truth.past().filter(|it| it.node == Some(node)).find_map(|it| match it.note {
                    Note::IsrShrinkProposed { partition, .. } | Note::IsrExpandProposed { partition, .. }
                        if Some(partition) == log =>
                    {
                        Some(true)
                    }
                    Note::IsrChangeAccepted { partition, .. } if Some(partition) == log => Some(false),
                    _ => None,
                });
                latest == Some(true)
            }
            _ => return None,
        })
    }

    fn write(&self, name: &str) -> Option<bool> {
        let Case { truth, decision, node, subject, log, ref before, ref after, .. } = *self;
        let Range { start, end } = self.offsets;
        let is_appended = after.leads && before.end <= start && end <= after.end;
        let is_unchanged = after.end == before.end;
        // A coordinator writes its own records with acks=all.
        let acks =
            truth.after.view.producers.iter().find(|it| it.id == subject).map_or(Acks::All, |it| it.acks);
        let mut responses =
            truth.after.view.flights.iter().filter(|it| it.cause == decision.event && it.to == subject);
        let author = || {
            let replica = truth.before.sim.world().slot(node)?.logs().replicas.get(&log?)?;
            Some(replica.log.get(start)?.body.producer)
        };
        Some(match name {
            "appended" => is_appended && acks == Acks::All,
            "appended-and-acknowledged" => is_appended && acks == Acks::One,
            "appended-without-reply" => is_appended && acks == Acks::Zero && responses.next().is_none(),
            "new-batch" => is_appended,
            "already-appended" | "duplicate-batch" => end <= before.end && author() == Some(subject),
            "write-refused" | "batch-refused" => is_unchanged
                && truth.noted(
                    |it| matches!(it, Note::ProduceRefused { error, .. } if Some(error) == decision.error),
                ),
            "enough-in-sync" => is_unchanged && after.isr.len() < self.min_isr(),
            "leads" => !after.leads,
            "request-refused" => responses.any(|it| Some(it.error) == decision.error),
            "acknowledged" => after.hw >= end,
            "acknowledgement-waits" | "time-left" => before.hw < end && end <= after.end,
            "write-failed" => end <= before.end && (!after.leads || after.isr.len() < self.min_isr()),
            _ => return None,
        })
    }

    fn truncation(&self, name: &str) -> Option<bool> {
        let Case { truth, before, after, .. } = self;
        let Range { start, end } = self.offsets;
        // A Raft follower appends the leader's records in the same event.
        let is_removed =
            before.end == end && (after.end == start || after.epoch_at(start) != before.epoch_at(start));
        let leader_lacks =
            || self.sender(|it| it.end <= start || it.epoch_at(start) != before.epoch_at(start));
        Some(match name {
            "truncated" => is_removed && leader_lacks(),
            "shares-epoch" => {
                is_removed && before.epochs.iter().any(|it| it.start == start) && leader_lacks()
            }
            "own-watermark" => is_removed && start == after.hw,
            "log-kept" => after.end == before.end,
            "halted" => {
                after.end == before.end
                    && truth.noted(|it| matches!(it, Note::ReplicaHalted { .. } | Note::QuorumHalted { .. }))
            }
            "diverged" => self.sender(|it| {
                after.epoch_at(Offset(it.end.0.saturating_sub(1))) != it.epochs.last().map(|last| last.epoch)
            }),
            _ => return None,
        })
    }
}
