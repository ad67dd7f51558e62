//! Long-running work, spread over frames: replaying a run from its text, applying a plan to another cluster, waiting
//! for a condition, or preparing the variants of a comparison.
//!
//! A progress indicator is shown, and the job can be stopped. While it runs, nothing else may move the cursor or act on
//! the cluster, and the view stays behind the cursor until [`Context::catch_up`] is called.

use super::experiment;
use super::mode::Conversion;
use super::viewpoint::{Lookahead, ViewpointMsg};
use super::{Context, Effect, Model, Msg, Notice, PageMsg, PresentMsg, RunMsg, Theme, TimeMsg};
use crate::i18n::Lang;
use crate::model::ActivityMsg;
use crate::run::session::{BranchReplay, Plan, Session};
use kraftscope_core::history::{ScriptRunner, lacks_checksum};
use kraftscope_core::mode::Mode;
use kraftscope_core::time::Time;
use std::ops::Range;
use std::rc::Rc;

/// The number of slices that run synchronously before a job continues across frames: about a tenth of a second.
pub const SYNC_SLICES: u32 = 10;

/// The job in progress.
#[derive(Debug)]
pub enum Job {
    /// Replaying a run from its text.
    Read(Box<ScriptRunner>, String),
    /// Executing a scenario line that advances time.
    Line(Box<ScriptRunner>, String),
    /// Applying another run's actions to this run.
    Follow(Plan, PlanReport),
    /// Replaying a stored branch, to switch to it.
    Branch(Box<BranchReplay>),
    /// Running until the condition holds. The range leads from the number of events so far to their limit.
    Wait(String, Range<u64>),
    /// Preparing the variants of a comparison, with the progress in percent.
    Stage(u32),
    /// Looking for the moment when a node corrects a belief.
    FindOut(Box<Lookahead>),
}

/// What to report after a plan has been applied.
#[derive(Debug)]
pub enum PlanReport {
    /// The number of actions that were impossible.
    Count,
    /// The actions that did not apply in this mode. Also carries the original cluster.
    Mode(Mode, Rc<Conversion>, bool),
}

/// The progress of a job.
#[derive(Clone, Debug, PartialEq)]
pub struct Progress {
    /// The translation key of the progress message.
    pub key: &'static str,
    /// The values for the message's placeholders.
    pub args: Vec<(&'static str, String)>,
    /// The progress in percent, if known.
    pub percent: Option<u32>,
}

impl Model {
    /// Creates a model from scenario text. A long run continues loading as a job.
    ///
    /// # Errors
    /// Returns a message if the text is invalid.
    pub fn reading(text: String, lang: Lang, theme: Theme) -> Result<Model, String> {
        let (mut session, mut reading) = Session::begin(&text)?;
        let mut done = false;
        for _ in 0..SYNC_SLICES {
            let slice_events = session.slice_events();
            done = session.continue_reading(&mut reading, slice_events)?;
            if done {
                break;
            }
        }
        session.arrive();
        let mut model = Model::new(session, lang, theme);
        if done {
            model.session.adopt();
            model.show_drawn_logs();
            model.report_unplayed();
        } else {
            model.job = Some(Job::Read(Box::new(reading), text));
        }
        Ok(model)
    }

    /// Starts a job.
    pub fn begin_job(&mut self, job: Job) {
        self.playback.pause();
        self.job = Some(job);
        for _ in 0..self.sync_slices {
            if !self.go_on() {
                break;
            }
        }
        self.arrive();
        self.continue_restoring();
    }

    /// Continues the current job while `has_time` returns true. Returns whether there was anything to do.
    pub fn work(&mut self, has_time: impl Fn() -> bool) -> bool {
        if self.job.is_none() {
            if self.session.is_far_behind() {
                self.pass(0.0, has_time);
                return true;
            }
            let has_result = experiment::continue_search(self, &mut || has_time());
            return has_result | self.continue_recall(&has_time) | self.trace(&has_time);
        }
        let is_recall_due = self.reel.is_recall_due;
        while self.go_on() && has_time() {}
        if self.job.is_some() {
            self.session.extend_marks();
        } else {
            self.arrive();
        }
        if is_recall_due {
            self.restore_view(None);
        }
        self.continue_restoring();
        self.open_wanted_explanation();
        true
    }

    /// Runs the job to its end, and loads a stored run that has had to wait.
    pub fn finish_job(&mut self) {
        self.load_stored_run();
        if self.job.is_some() {
            self.work(|| true);
        }
    }

    /// Runs one slice of the job. Returns whether work remains.
    fn go_on(&mut self) -> bool {
        let slice_events = self.session.slice_events();
        if self.is_job_waiting_for_checks() {
            self.session.continue_checks(slice_events);
            return true;
        }
        match self.job.take() {
            None => {}
            Some(Job::Read(mut reading, text)) => {
                match self.session.continue_reading(&mut reading, slice_events) {
                    Ok(false) => self.job = Some(Job::Read(reading, text)),
                    Ok(true) if self.lacks_run => {
                        self.lacks_run = false;
                        self.session.adopt();
                    }
                    Ok(true) => {
                        self.drive(|activity, cx| activity.on_loaded(cx, true));
                        self.report_missing_checksum(&text);
                    }
                    Err(what) if self.lacks_run => {
                        let stage = self.save_own_stage();
                        self.keep_run(stage);
                        self.abandon_restoring();
                        self.not_loaded(what);
                    }
                    Err(what) => {
                        self.drive(|activity, cx| activity.on_loaded(cx, false));
                        let _ = self.not_loaded(what);
                    }
                }
            }
            Some(Job::Line(mut reading, line)) => {
                match self.session.continue_reading(&mut reading, slice_events) {
                    Ok(false) => self.job = Some(Job::Line(reading, line)),
                    Ok(true) => {
                        self.follow();
                        self.notify(Notice::good("notice.line.done", vec![("line", line)]));
                    }
                    Err(what) => {
                        self.follow();
                        self.notify(Notice::refusal(format!("'{line}': {what}")));
                    }
                }
            }
            Some(Job::Follow(mut plan, then)) => {
                if self.session.follow_plan(&mut plan, slice_events) {
                    self.followed(&plan, then);
                } else {
                    self.job = Some(Job::Follow(plan, then));
                }
            }
            Some(Job::Branch(replay)) => self.continue_branch(replay, slice_events),
            Some(Job::Wait(condition, left)) => self.continue_wait(condition, left, slice_events),
            Some(Job::FindOut(search)) => self.continue_lookahead(search, slice_events),
            Some(Job::Stage(_)) => {
                let percent = self.activity.prepare(&mut self.context, slice_events);
                self.run_requests();
                self.job = percent.map(Job::Stage);
            }
        }
        self.job.is_some()
    }

    pub(super) fn on_loaded(&mut self, is_loaded: bool) {
        if !is_loaded {
            return self.discard_for_previous_run();
        }
        self.session.adopt();
        self.follow();
        if self.show_drawn_logs() {
            self.notice = None;
        } else {
            let notice = self.loaded_notice().with_way_back();
            self.notify(notice);
        }
        self.report_unplayed();
    }

    fn continue_wait(&mut self, condition: String, events: Range<u64>, slice_events: u64) {
        let left = events.end - events.start;
        match self.session.until(&condition, slice_events.min(left)) {
            Ok(true) => self.waited(&condition, true, events.end),
            Ok(false) if left > slice_events && self.session.next_due().is_some() => {
                self.job = Some(Job::Wait(condition, events.start + slice_events..events.end));
            }
            Ok(false) => self.waited(&condition, false, events.end),
            Err(error) => self.notify(Notice::refusal(error)),
        }
    }

    /// Whether this message must wait until the job is done.
    pub(super) fn is_blocked_by_job(&self, msg: &Msg) -> bool {
        self.job.is_some()
            && match msg {
                Msg::Activity(msg) => msg.waits_for_job(self),
                Msg::Time(msg) => !matches!(
                    msg,
                    TimeMsg::Pause
                        | TimeMsg::SetPace(_)
                        | TimeMsg::SetStep(_)
                        | TimeMsg::Faster
                        | TimeMsg::Slower
                ),
                Msg::Viewpoint(msg) => !matches!(msg, ViewpointMsg::Set(_)),
                Msg::Run(msg) => !matches!(msg, RunMsg::Stop | RunMsg::Share | RunMsg::Export),
                Msg::Act(_) | Msg::Sequence(_) => true,
                Msg::Why(msg) => !matches!(msg, super::WhyMsg::Open(_)),
                Msg::Present(msg) => matches!(msg, PresentMsg::Advance(_) | PresentMsg::Back(_)),
                Msg::Page(PageMsg::Home) => !self.permissions().abandon_job,
                Msg::Page(PageMsg::Sandbox) => self.is_guided() && !self.permissions().abandon_job,
                Msg::Page(_) | Msg::Text(_) | Msg::Link(_) => false,
            }
    }

    /// Stops the current job, and offers to continue it where that is possible.
    pub(super) fn stop_job(&mut self) -> Vec<Effect> {
        let at = vec![("now", self.session.now().to_string())];
        if self.lacks_run {
            self.set_own_run_aside();
            self.abandon_restoring();
        }
        match self.job.take() {
            None | Some(Job::Stage(_) | Job::Branch(_)) => return Vec::new(),
            Some(Job::Read(_, text)) => {
                self.notify(
                    Notice::good("notice.stopped", at).with_button("notice.stopped.on", RunMsg::Load(text)),
                );
            }
            Some(Job::Line(..) | Job::FindOut(_)) => self.notify(Notice::good("notice.stopped", at)),
            Some(Job::Follow(..)) => self.discard_for_previous_run(),
            Some(Job::Wait(condition, _)) => {
                self.notify(
                    Notice::good("notice.stopped", at)
                        .with_button("notice.stopped.on", TimeMsg::Until(condition)),
                );
            }
        }
        self.follow();
        vec![Effect::Save]
    }
}

impl Context {
    /// Updates the view to the point that the job has reached.
    pub fn catch_up(&mut self) {
        if self.job.is_some() {
            self.arrive();
        }
    }

    /// Updates the view and the clock.
    fn arrive(&mut self) {
        self.session.arrive();
        self.stage.player.jump(self.stage.session.now());
    }

    /// Warns that the run which has just loaded may have been cut off. Any other warning stays.
    fn report_missing_checksum(&mut self, text: &str) {
        if lacks_checksum(text)
            && self.notice.as_ref().is_some_and(|notice| notice.key.starts_with("notice.loaded"))
        {
            self.notify(Notice::good("notice.no-checksum", Vec::new()).with_way_back());
        }
    }

    fn continue_branch(&mut self, mut replay: Box<BranchReplay>, slice_events: u64) {
        if !replay.advance(slice_events) {
            self.job = Some(Job::Branch(replay));
            return;
        }
        let unplayed = self.session.unplayed().len();
        self.session.finish_replay(*replay);
        self.follow();
        if self.session.unplayed().len() > unplayed {
            self.report_unplayed();
        }
    }

    /// The progress of the current job.
    pub fn progress(&self) -> Option<Progress> {
        let now = self.session.now();
        let share = |end: Time| (end > Time::ZERO).then(|| (now.0 * 100 / end.0).min(100) as u32);
        let args = |end: Time| vec![("now", now.to_string()), ("end", end.to_string())];
        Some(match self.job.as_ref()? {
            _ if self.is_job_waiting_for_checks() => {
                Progress { key: "busy.check", args: Vec::new(), percent: self.session.checked_percent() }
            }
            Job::Read(reading, _) if reading.end() > Time::ZERO => {
                Progress { key: "busy.read", args: args(reading.end()), percent: share(reading.end()) }
            }
            Job::Read(..) | Job::Line(..) => Progress { key: "busy.script", args: args(now), percent: None },
            Job::Follow(plan, _) => {
                Progress { key: "busy.follow", args: args(plan.until), percent: share(plan.until) }
            }
            Job::Branch(replay) => {
                let args = vec![("now", replay.now().to_string()), ("end", replay.end.to_string())];
                Progress { key: "busy.branch", args, percent: None }
            }
            Job::FindOut(search) => {
                Progress { key: "belief.busy", args: vec![("now", search.now().to_string())], percent: None }
            }
            Job::Wait(condition, _) => {
                let args = vec![("now", now.to_string()), ("condition", condition.clone())];
                Progress { key: "busy.wait", args, percent: None }
            }
            Job::Stage(percent) => Progress { key: "busy.stage", args: Vec::new(), percent: Some(*percent) },
        })
    }
}
