//! Runs the script in one variant after another, in slices that fit a frame.

use super::findings::Findings;
use super::setup::Setup;
use super::{Compare, Cursor, VariantRun};
use crate::model::job::Job;
use crate::model::{Context, Model, Notice};
use crate::run::session::Session;
use kraftscope_core::beats::Subject;
use kraftscope_core::compare::{MAX_RUN_EVENTS, Runner, Script, Variant};
use kraftscope_core::history::History;
use kraftscope_core::time::Span;
use std::cell::RefCell;

/// The remaining work of preparing a comparison.
#[derive(Debug)]
pub(super) struct Staging {
    /// The run that finds the roles of recorded faults, before any variant can start.
    original: Option<Runner>,
    pending: Vec<(Variant, Runner)>,
    finished: Vec<VariantRun>,
    /// Where to go afterwards.
    pub(super) cursor: Cursor,
}

/// Starts a comparison. A variant that cannot be built is reported beside the others.
pub(super) fn open(model: &mut Model, setup: Setup, cursor: Cursor) {
    let script = &setup.script;
    let mut pending = Vec::new();
    let mut failures = Vec::new();
    for variant in setup.variants() {
        let measured = |genesis| History::measured(genesis).map_err(|error| error.to_string());
        match script.cluster(&variant).and_then(measured) {
            Ok(history) => {
                pending.push((variant, Runner::new(history, script.steps.clone(), MAX_RUN_EVENTS)))
            }
            Err(why) => failures.push((variant, why)),
        }
    }
    let Some((_, first)) = pending.first() else {
        return model.notify(Notice::refusal(failures.pop().map(|(_, why)| why).unwrap_or_default()));
    };
    let placeholder = Session::of(first.history.clone());
    let original = Runner::for_roles(script, MAX_RUN_EVENTS);
    let staging = Some(Staging { original, pending, finished: Vec::new(), cursor });
    let compare = Compare {
        setup,
        runs: Vec::new(),
        failures,
        current: 0,
        screen: cursor.screen,
        story: None,
        is_revealed: false,
        axis: Span::ZERO,
        staging,
        report: RefCell::default(),
    };
    model.enter(compare, placeholder);
    model.begin_job(Job::Stage(0));
}

impl Compare {
    /// Continues for about `events` events. Returns the progress in percent, unless all variants have run.
    pub(super) fn run_variants(&mut self, cx: &mut Context, events: u64) -> Option<u32> {
        let staging = self.staging.as_mut()?;
        if !staging.pending.is_empty() {
            self.failures.extend(staging.advance(&mut self.setup.script, events));
            let done = staging.finished.len();
            return Some((100 * done / (done + staging.pending.len()).max(1)) as u32);
        }
        let Staging { finished, cursor, .. } = self.staging.take()?;
        if finished.is_empty() {
            let (_, why) = self.failures.pop()?;
            cx.request(|model| {
                model.leave();
                model.notify(Notice::refusal(why));
            });
            return None;
        }
        self.runs = finished;
        if self.runs.iter().all(|run| run.findings.is_about_controller()) {
            self.runs.iter_mut().for_each(|run| run.findings.focus_on_controller());
        }
        self.current = cursor.variant.min(self.runs.len() - 1);
        let run = &mut self.runs[self.current];
        cx.session = run.session.take()?;
        // Every activity starts in the Cluster scene, so any other scene was chosen by a link meanwhile.
        if cx.reel.subject == Subject::Cluster || !cx.stage.reel.subject.exists(&cx.stage.session.view()) {
            cx.reel.subject = run.findings.subject;
        }
        self.go_to(cx, cursor);
        None
    }
}

impl Staging {
    /// Continues the first run that has not finished. Returns a variant that has failed, with the reason.
    fn advance(&mut self, script: &mut Script, events: u64) -> Option<(Variant, String)> {
        // An error in the original run recurs in each variant, which reports it.
        if let Some(original) = self.original.take_if(|original| original.advance(events) != Ok(false)) {
            script.steps[..original.steps.len()].clone_from_slice(&original.steps);
            self.pending.iter_mut().for_each(|(_, runner)| runner.steps.clone_from(&script.steps));
            return None;
        }
        if self.original.is_some() {
            return None;
        }
        let (_, runner) = self.pending.first_mut()?;
        match runner.advance(events) {
            Ok(false) => None,
            Ok(true) => {
                let (variant, runner) = self.pending.remove(0);
                self.finished.push(finish(variant, runner));
                None
            }
            Err(why) => Some((self.pending.remove(0).0, why)),
        }
    }
}

fn finish(variant: Variant, runner: Runner) -> VariantRun {
    let Runner { history, steps, skipped, .. } = runner;
    let mut session = Session::of(history);
    session.adopt();
    let findings = Findings::of(&session, &steps);
    VariantRun { variant, session: Some(session), steps, skipped, findings }
}
