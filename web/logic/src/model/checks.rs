//! Opens a long run sooner by checking its invariants afterwards, in the background.
//!
//! Until then the run may have no checker, so conditions and API calls that depend on one finish the checks first.

use super::job::Job;
use super::{Context, Model};

/// A run is checked while it loads up to this many events. For shorter runs, deferring would save too little.
const MIN_UNCHECKED_EVENT: u64 = 50_000;
/// The number of parts into which a slice of a job is divided for the background, where frames must stay short.
const PARTS_PER_SLICE: u64 = 4;

impl Model {
    /// Loads the rest of a long run without checks, unless its script or the activity depends on them. Only the frame
    /// loop calls this: a caller that waits for the whole job would then have to wait for the checks too.
    pub fn defer_checks(&mut self) {
        if let Some(Job::Read(reading, _)) = &self.job
            && self.is_private_run()
            && self.session.event().0 >= MIN_UNCHECKED_EVENT
            && !reading.needs_checker()
        {
            self.session.defer_checks();
        }
    }
}

impl Context {
    /// Continues the deferred checks while `has_time` allows, and only briefly while something moves. Returns whether
    /// the page must be redrawn.
    pub fn continue_checks(&mut self, has_time: impl Fn() -> bool) -> bool {
        if self.job.is_some() {
            return false;
        }
        let before = self.session.checked_percent();
        let events = self.session.slice_events() / PARTS_PER_SLICE;
        let is_still = self.playback.is_still();
        while self.session.continue_checks(events) && is_still && has_time() {}
        self.session.checked_percent() != before
    }

    /// Finishes the deferred checks.
    pub fn finish_checks(&mut self) {
        let events = self.session.slice_events();
        while self.session.continue_checks(events) {}
    }

    /// Whether the job has a condition that only the checker can answer, and checks are still deferred.
    pub(super) fn is_job_waiting_for_checks(&self) -> bool {
        self.session.has_deferred_checks()
            && match &self.job {
                Some(Job::Line(reading, _)) => reading.needs_checker(),
                Some(Job::Wait(text, _)) => self.session.condition(text).is_ok_and(|it| it.needs_checker()),
                Some(Job::Read(..) | Job::Follow(..) | Job::Branch(_) | Job::Stage(_) | Job::FindOut(_))
                | None => false,
            }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{ActMsg, RunMsg};
    use crate::run::marks::LANES;

    const RUN: &str = "brokers 3\ntopic orders partitions 3 replicas 3\nproducer topics orders interval 10ms\n\
        ----\nuntil ready\nstep 51000\ncrash broker-1\nstep 4000\n";

    /// Loads a run as the frame loop does.
    fn loaded(text: &str) -> Model {
        let mut model = Model::sample();
        model.sync_slices = 1;
        model.update(RunMsg::Load(text.to_owned()).into());
        while model.job.is_some() {
            model.defer_checks();
            model.work(|| false);
        }
        model
    }

    #[test]
    fn a_long_run_is_checked_in_the_background_and_then_looks_as_if_it_had_always_been() {
        let mut model = loaded(RUN);
        assert!(model.session.history().sim().checker().is_none() && model.is_in_motion());
        let mut percents = Vec::new();
        while let Some(percent) = model.session.checked_percent() {
            percents.push(percent);
            model.continue_checks(|| false);
        }
        assert!(percents.is_sorted() && percents.first() < percents.last(), "{percents:?}");
        let checked = loaded(&format!("{RUN}expect lost = 0\n"));
        assert!(!checked.session.has_deferred_checks(), "its script needs the checker");
        assert_eq!(*model.session.view(), *checked.session.view());
        assert!(
            LANES.iter().all(|&lane| model.session.marks().lane(lane) == checked.session.marks().lane(lane))
        );
    }

    #[test]
    fn a_condition_on_lost_records_waits_for_the_checks() {
        let mut model = loaded(RUN);
        model.update(ActMsg::Line("expect lost = 0".to_owned()).into());
        assert_eq!(model.progress().map(|progress| progress.key), Some("busy.check"));
        model.work(|| true);
        assert_eq!(model.notice.as_ref().map(|notice| notice.key), Some("notice.line.done"));
    }
}
