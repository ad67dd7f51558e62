//! The leader's high watermark: the offset up to which records are committed.
//!
//! Invariants: it never exceeds the log end offset of any member of the maximal ISR, and it never decreases on a
//! leader. It does not advance while the committed ISR is below min.insync.replicas (KIP-966, from 3.7 on). Unlike
//! Raft, a leader need not commit in its own epoch first: safety comes from every ISR member having all committed
//! records.
//! Source: `Partition.maybeIncrementLeaderHW`.

use super::isr::IsrEligibility;
use super::leader::{FollowerState, LeaderState};
use super::partition::{Partition, Role};
use super::rule_hooks;
use crate::config::Settings;
use crate::decision::{imposed, is_reporting, meets_min_isr, report};
use crate::id::{LeaderEpoch, Offset, TopicPartition};
use crate::metadata::image::Image;
use crate::node::Out;
use crate::note::Note;
use crate::rule::{Answer, Case, Point};
use crate::time::Time;
use alloc::vec::Vec;

/// What a leader knows when it computes its high watermark.
#[derive(Clone, Copy)]
struct LeaderView<'a> {
    leader: &'a LeaderState,
    epoch: LeaderEpoch,
    leo: Offset,
    now: Time,
    image: &'a Image,
    settings: &'a Settings,
}

impl LeaderView<'_> {
    /// The smallest log end offset among the leader and the followers that it waits for. `None` while one is unknown.
    fn lowest_log_end(&self) -> Option<Offset> {
        let mut lowest = self.leo;
        for follower in &self.leader.followers {
            let known = self.log_end_of(follower);
            if known.is_none_or(|leo| leo < lowest) && self.waits_for(follower) {
                lowest = known?;
            }
        }
        Some(lowest)
    }

    fn log_end_of(&self, follower: &FollowerState) -> Option<Offset> {
        let counts =
            follower.leader_epoch == self.epoch || !self.settings.features.hw_counts_current_epoch_only;
        if counts { follower.leo } else { None }
    }

    /// The leader waits for the maximal ISR, and for eligible replicas that were recently caught up, which a busy leader
    /// would otherwise outrun forever.
    #[inline(always)]
    fn waits_for(&self, follower: &FollowerState) -> bool {
        let features = &self.settings.features;
        self.leader.isr.holds_hw(follower.id, features)
            || (follower.is_caught_up(self.leo, self.now, self.settings.replica_lag_time_max)
                && (!features.ineligible_replicas_ignored_by_hw
                    || IsrEligibility::of(self.image, follower.id).allows(follower, features)))
    }

    /// Begins the report, with the log ends from which `found` was chosen.
    #[cold]
    fn begin_report(self, id: TopicPartition, partition: &Partition, found: Option<Offset>) {
        // This comes first, so that the checks of `waits_for` do not become part of this decision.
        let awaited: Vec<_> =
            self.leader.followers.iter().filter(|follower| self.waits_for(follower)).collect();
        let leo = self.leo;
        report!(
            begin(Procedure::HighWatermark, Some(id))
                .inputs(rule_hooks::watermark_inputs(partition, leo).unwrap_or_default())
                .result(partition.hw.into())
                .offsets(partition.hw..leo)
        );
        if self.settings.rule_for(Point::HighWatermark).is_some() {
            return report!(by_student(found.is_some()));
        }
        report!(term(Question::OwnEnd, LogEnd.is(leo), leo));
        for follower in awaited {
            let in_isr = self.leader.isr.committed().contains(follower.id);
            report!(term(
                if in_isr { Question::FollowerEnd } else { Question::OutsiderEnd },
                FetchOffset.is(self.log_end_of(follower)).of(follower.id),
                leo
            ));
        }
        report!(chosen(found));
    }
}

impl Partition {
    /// Advances a leader's high watermark as far as possible. Returns whether it moved.
    pub(super) fn maybe_increment_hw(
        &mut self,
        partition: TopicPartition,
        leo: Offset,
        now: Time,
        image: &Image,
        settings: &Settings,
        out: &mut Out,
    ) -> bool {
        let Role::Leader(leader) = &self.role else { return false };
        let view = LeaderView { leader, epoch: self.leader_epoch, leo, now, image, settings };
        let found = match settings.rule_for(Point::HighWatermark) {
            None => view.lowest_log_end(),
            Some(rule) => rule_hooks::high_watermark(rule, self, leo, out),
        };
        if is_reporting() {
            view.begin_report(partition, self, found);
        }
        let answer = imposed(settings.what_if(), Case::HighWatermark(partition), &mut out.rule_calls);
        if let Some(Answer::Offset(hw)) = answer {
            return self.impose_hw(partition, hw.min(leo), out);
        }
        let hw = found.unwrap_or(self.hw);
        if hw <= self.hw {
            if hw < self.hw {
                report!(failed(Question::NotBackwards, &[FetchOffset.is(hw), HighWatermark.is(self.hw)]));
            }
            report!(finish(if self.hw < leo { Conclusion::WatermarkHeld } else { Conclusion::AllCommitted }));
            return false;
        }
        let Role::Leader(leader) = &mut self.role else { return false };
        let isr = leader.isr.committed();
        let min_isr = image.effective_min_isr(partition, settings);
        if settings.features.strict_min_isr && !meets_min_isr(isr, min_isr) {
            report!(finish(Conclusion::WatermarkFrozen));
            if !leader.frozen {
                leader.frozen = true;
                out.note(Note::HighWatermarkFrozen { partition, isr, min_isr });
            }
            return false;
        }
        report!(result(hw.into()).offsets(self.hw..hw).finish(Conclusion::WatermarkAdvanced));
        leader.frozen = false;
        out.note(Note::HighWatermarkAdvanced { partition, from: self.hw, to: hw, isr });
        self.hw = hw;
        true
    }

    /// Puts the high watermark where a what-if wants it, even if that is backwards. Returns whether it advanced.
    #[cold]
    fn impose_hw(&mut self, partition: TopicPartition, to: Offset, out: &mut Out) -> bool {
        let from = core::mem::replace(&mut self.hw, to);
        if to <= from {
            report!(result(to.into()).finish(Conclusion::WatermarkHeld));
            return false;
        }
        report!(result(to.into()).offsets(from..to).finish(Conclusion::WatermarkAdvanced));
        out.note(Note::HighWatermarkAdvanced { partition, from, to, isr: self.isr() });
        true
    }
}
