//! Which beats are played, and which are folded into the time between them.

use crate::model::experiment::{self, Scope};
use crate::model::{Context, Model};
use kraftscope_core::account::{self, HORIZON};
use kraftscope_core::beats::{Beat, Finder, Kind, Position, Stretch};
use kraftscope_core::time::Span;
use kraftscope_core::view::PartitionView;

/// How long after a repair a replica is expected back in the ISR.
const CATCH_UP_SPAN: Span = Span::secs(5);

impl Model {
    /// Only free play stops for a follower's high watermark. A prepared run or an experiment has another point to make.
    pub fn beat_finder(&self) -> Finder {
        let mut finder = Finder::new(self.subject());
        if !self.welcome && self.playback.end().is_none() && self.activity.scope().is_some() {
            finder = finder.with_late_messages();
        }
        if let Some(records) = self.session.key_records() {
            finder = finder.with_key_records(records);
        }
        if experiment::scope(self) == Some(Scope::Free) {
            finder = finder.without_repeats();
            // In a healthy cluster, the pauses between records show the heartbeats.
            if experiment::awaits_result(self) {
                finder = finder.without_routine();
                // The result ends such a beat in time, but in a large cluster it is known only a few seconds ahead.
                if !self.session.is_large() {
                    finder = finder.with_idle_span(HORIZON);
                }
            }
        }
        if self.welcome {
            finder = finder.without_attempts();
        }
        let is_prepared = self.welcome || self.is_guided() || self.is_comparing() || self.followed.is_some();
        if is_prepared || experiment::awaits_result(self) {
            finder
        } else {
            finder.with_follower_watermarks()
        }
    }

    /// A script and the first screen's presses are narrated without their workload. A live cluster has no known future.
    pub fn stretch(&self) -> Stretch {
        let end = self.playback.end().or(self.session.is_fed().then(|| self.session.end()));
        let is_script = self.playback.end().is_some() && self.followed.is_none();
        let is_pressed = self.welcome && !self.is_untouched_welcome();
        Stretch {
            until: end.map(|event| self.position_of(event)),
            workload: !is_script
                && !is_pressed
                && !self.is_catching_up()
                && !experiment::folds_workload(self),
        }
    }

    /// A lesson, a comparison and an exercise choose their own beats. The first screen continues its keyframes,
    /// unless the visitor has placed an order.
    pub(in crate::model) fn find_key_records(&mut self) {
        let is_scripted = self.is_guided()
            && self.excursion.is_none()
            && !matches!(experiment::scope(self), Some(Scope::Challenge(_) | Scope::Solved));
        let has_order =
            || kraftscope_scenes::welcome::own_order(self.session.history(), self.session.event()).is_some();
        let is_wanted = if self.welcome { has_order() } else { !is_scripted };
        if is_wanted && !self.is_comparing() {
            self.session.find_key_records();
        }
    }
}

impl Context {
    /// Where the beats of the excursion end, if it skips the rest.
    pub(super) fn skips_from(&self) -> Option<Position> {
        self.excursion.as_ref()?.skips_from
    }

    /// Whether one node's story leaves this beat out: other nodes' traffic, and their votes, whose caption has the final
    /// count.
    pub fn omits(&self, beat: &Beat) -> bool {
        let Some(node) = self.excursion.as_ref().and_then(|excerpt| excerpt.viewpoint) else { return false };
        // A partition's leader takes part in all of its traffic.
        let leads = || self.subject().partitions(&self.session.view()).any(|row| row.leader == Some(node));
        ((beat.kind.is_traffic() && !leads()) || beat.kind == Kind::Ballot)
            && beat.main().all(|part| part.node != Some(node))
    }

    /// Whether a replica is about to rejoin an ISR, which the backlog of records would bury under dozens of beats.
    fn is_catching_up(&self) -> bool {
        let latest = self.session.interventions().iter().rfind(|done| done.event <= self.session.event());
        let has_healed = latest.is_some_and(|done| {
            account::is_repair(done.action) && self.session.now() < done.time + CATCH_UP_SPAN
        });
        let is_short = |row: &PartitionView| (1..row.replicas.len()).contains(&row.isr.len());
        has_healed && self.followed.is_none() && self.session.view().partitions.iter().any(is_short)
    }
}
