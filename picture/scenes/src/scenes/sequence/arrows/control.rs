//! The labels of votes, and of the messages to and from controllers.

use super::Labeller;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::LeaderEpoch;
use kraftscope_core::note::Note;
use kraftscope_core::record::MetadataRecord;
use kraftscope_core::wire::{ControlMessage, Fetched, Message, MetadataFetchResponse};
use kraftscope_words::keys::Key;

impl Labeller<'_> {
    pub(super) fn vote_request(&self, epoch: LeaderEpoch, is_pre_vote: bool) -> String {
        if is_pre_vote {
            self.wording.text("arrow.pre-vote")
        } else {
            self.wording.stage.count("ask.vote", self.wording.value(epoch))
        }
    }

    /// The notes of the event that sent the message.
    fn sender_notes(&self) -> &[Note] {
        self.recording.events[self.index].cause.map_or(&[], |cause| &self.recording.events[cause].notes)
    }

    pub(super) fn vote(&self, is_granted: bool, is_pre_vote: bool) -> String {
        let reason = self.sender_notes().iter().find_map(|note| match note {
            Note::VoteRefused { reason, .. } | Note::RaftVoteRefused { reason, .. } => Some(reason.key()),
            _ => None,
        });
        let answer = match reason {
            _ if is_granted => self.wording.stage.text(if is_pre_vote { "would" } else { "yes" }),
            Some(reason) => self.wording.stage.text(&format!("refusal.{reason}")),
            None => self.wording.text("arrow.no"),
        };
        match self.abandoned_epoch() {
            Some(epoch) => {
                self.wording.fill("arrow.old-vote", &[("label", answer), ("n", self.wording.value(epoch))])
            }
            None => answer,
        }
    }

    /// The epoch of the vote that this response belongs to, if its candidate has since started another.
    fn abandoned_epoch(&self) -> Option<LeaderEpoch> {
        let asked = self.sender_notes().iter().find_map(|note| match *note {
            Note::VoteGranted { epoch, pre_vote: false, .. }
            | Note::VoteRefused { epoch, pre_vote: false, .. }
            | Note::RaftVoteGranted { epoch, .. }
            | Note::RaftVoteRefused { epoch, .. } => Some(epoch),
            _ => None,
        })?;
        let events = &self.recording.events;
        let own = events[..self.index].iter().rev().filter(|event| event.node == events[self.index].node);
        let current = own.flat_map(|event| &event.notes).find_map(|note| match *note {
            Note::BecameCandidate { epoch } | Note::RaftElectionStarted { epoch, pre_vote: false, .. } => {
                Some(epoch)
            }
            _ => None,
        })?;
        (asked < current).then_some(asked)
    }

    pub(super) fn of_control(&self, message: &Message) -> Option<String> {
        let wording = self.wording;
        Some(match message {
            Message::VoteRequest(request) => self.vote_request(request.replica_epoch, request.pre_vote),
            Message::VoteResponse(response) => {
                let is_pre_vote = self
                    .sender_notes()
                    .iter()
                    .any(|note| matches!(note, Note::VoteGranted { pre_vote: true, .. }));
                self.vote(response.vote_granted, is_pre_vote)
            }
            Message::BeginQuorumEpochRequest(request) => {
                format!("{} {}", message.api(), wording.value(request.leader_epoch))
            }
            Message::MetadataFetchRequest(_) => wording.text("arrow.fetch-metadata"),
            Message::MetadataFetchResponse(response) => self.of_metadata(response)?,
            Message::BrokerHeartbeatRequest(request) if request.want_shut_down => {
                wording.text("arrow.shutdown")
            }
            Message::BrokerHeartbeatResponse(response) if response.should_shut_down => {
                wording.text("arrow.may-stop")
            }
            Message::AlterPartitionRequest(request) => {
                let own = request.partitions.iter().find(|it| self.is_own(it.partition))?;
                wording.named(message.api(), wording.isr(own.new_isr.iter().map(|member| member.0).collect()))
            }
            Message::AlterPartitionResponse(response) => {
                format!(
                    "✓ {}",
                    wording.isr(response.partitions.iter().find(|it| self.is_own(it.partition))?.isr)
                )
            }
            Message::Control(control) => {
                let partitions = match &**control {
                    ControlMessage::LeaderAndIsrRequest(request) => &request.partitions,
                    ControlMessage::UpdateMetadataRequest(request) => &*request.partitions,
                    _ => return None,
                };
                let own = partitions.iter().find(|it| self.is_own(it.partition))?;
                wording.named(message.api(), wording.leader(own.state.leader))
            }
            _ => return None,
        })
    }

    fn of_metadata(&self, response: &MetadataFetchResponse) -> Option<String> {
        let wording = self.wording;
        let entries = match &response.data {
            Fetched::Records(entries) => entries,
            Fetched::Diverging(end) => return Some(self.divergence(*end)),
        };
        let is_quorum = self.recording.scope.subject == Subject::Quorum;
        let news = entries.iter().rev().find_map(|entry| match entry.body {
            MetadataRecord::LeaderChange { leader, .. } if is_quorum => Some(wording.leader(Some(leader))),
            MetadataRecord::Partition { partition, registration } if self.is_own(partition) => {
                Some(wording.leader(registration.leader))
            }
            MetadataRecord::PartitionChange { partition, change } if self.is_own(partition) => {
                change.leader.map(|leader| wording.leader(leader)).or_else(|| Some(wording.isr(change.isr?)))
            }
            _ => None,
        });
        let is_applied = !is_quorum && self.recording.events[self.index].has_effect();
        match news {
            Some(news) => Some(wording.with("arrow.record", news)),
            None if is_applied => Some(wording.text("arrow.committed")),
            None => (!entries.is_empty()).then(|| wording.text("arrow.metadata")),
        }
    }
}
