//! Runs the script in one variant after another, in slices that fit a frame.

use super::findings::Findings;
use super::setup::Setup;
use super::{Compare, Cursor, VariantRun, playback};
use crate::model::job::Job;
use crate::model::{Model, Notice};
use crate::run::session::{MAX_STEP_EVENTS, Session};
use crate::run::variant::script::Script;
use crate::run::variant::{SkippedLine, act};
use kraftscope_core::beats::Subject;
use kraftscope_core::compare::{Inapplicable, Variant};
use kraftscope_core::time::{Span, Time};
use std::cell::RefCell;

/// The remaining work of preparing a comparison.
#[derive(Debug)]
pub(super) struct Staging {
    pending: Vec<Runner>,
    finished: Vec<VariantRun>,
    /// Where to go afterwards.
    pub(super) cursor: Cursor,
}

/// A variant on its way through the script.
#[derive(Debug)]
struct Runner {
    variant: Variant,
    session: Session,
    script: Script,
    skipped: Vec<SkippedLine>,
    /// The index of the next step.
    step: usize,
    /// When the previous step ended.
    now: Time,
    /// The events that the step may still spend waiting, once it has begun.
    events_left: Option<u64>,
}

/// Starts a comparison. A variant that cannot be built is reported beside the others.
pub(super) fn open(model: &mut Model, setup: Setup, cursor: Cursor) {
    let mut pending = Vec::new();
    let mut failures = Vec::new();
    for variant in setup.variants() {
        match variant.of(&setup.script.base).and_then(Session::measured) {
            Ok(session) => pending.push(Runner {
                variant,
                session,
                script: setup.script.clone(),
                skipped: Vec::new(),
                step: 0,
                now: Time::ZERO,
                events_left: None,
            }),
            Err(why) => failures.push((variant, why)),
        }
    }
    let Some(first) = pending.first() else {
        return model.notify(Notice::refusal(failures.pop().map(|(_, why)| why).unwrap_or_default()));
    };
    let placeholder = Session::of(first.session.history().clone());
    let staging = Some(Staging { pending, finished: Vec::new(), cursor });
    let compare = Compare {
        setup,
        runs: Vec::new(),
        failures,
        current: 0,
        screen: cursor.screen,
        story: None,
        detail: None,
        is_revealed: false,
        held: 0.0,
        axis: Span::ZERO,
        staging,
        report: RefCell::default(),
    };
    model.enter(compare, placeholder);
    model.begin_job(Job::Stage(0));
}

/// Continues for about `events` events. Returns the progress in percent, unless all variants have run.
pub(super) fn stage(model: &mut Model, events: u64) -> Option<u32> {
    let compare = model.activity.get_mut::<Compare>()?;
    let Staging { pending, finished, .. } = compare.staging.as_mut()?;
    if let Some(runner) = pending.first_mut() {
        if runner.advance(events) {
            finished.push(pending.remove(0).finish());
        }
        return Some((100 * finished.len() / (finished.len() + pending.len())) as u32);
    }
    let Staging { finished, cursor, .. } = compare.staging.take()?;
    compare.runs = finished;
    if compare.runs.iter().all(|run| run.findings.is_about_controller()) {
        compare.runs.iter_mut().for_each(|run| run.findings.focus_on_controller());
    }
    compare.current = cursor.variant.min(compare.runs.len() - 1);
    let run = &mut compare.runs[compare.current];
    model.session = run.session.take()?;
    // Every activity starts in the Cluster scene, so any other scene was chosen by a link meanwhile.
    if model.reel.subject == Subject::Cluster || !model.reel.subject.exists(&model.session.view()) {
        model.reel.subject = run.findings.subject;
    }
    playback::go_to(model, cursor);
    None
}

impl Runner {
    /// Returns whether the script has ended.
    fn advance(&mut self, events: u64) -> bool {
        let Some(step) = self.script.steps.get_mut(self.step) else {
            return self.session.travel(self.script.end(), events);
        };
        if self.events_left.is_none() {
            step.at = self.now + step.after;
            if step.after != Span::ZERO && !self.session.travel(step.at, events) {
                return false;
            }
            self.session.wait(step.at);
        }
        let events_left = self.events_left.get_or_insert(MAX_STEP_EVENTS);
        let number = step.number;
        let skipped = match step.line.strip_prefix("until ") {
            Some(condition) => match wait(&mut self.session, step.at, condition, events_left, events) {
                Some(Ok(())) => Vec::new(),
                Some(Err(why)) => vec![SkippedLine { number, line: step.line.clone(), why }],
                None => return false,
            },
            None => act(&mut self.session, step.at, &step.line),
        };
        self.skipped.extend(skipped.into_iter().map(|line| SkippedLine { number, ..line }));
        step.then = step.at.max(self.session.now());
        self.now = step.then;
        self.step += 1;
        self.events_left = None;
        false
    }

    fn finish(self) -> VariantRun {
        let Runner { variant, mut session, script, skipped, .. } = self;
        session.wait(script.end());
        let findings = Findings::of(&session, &script);
        VariantRun { variant, session: Some(session), script, skipped, findings }
    }
}

/// Runs until the condition holds. If it never does, the run stays where it was. Returns `None` while still waiting.
fn wait(
    session: &mut Session,
    from: Time,
    condition: &str,
    events_left: &mut u64,
    events: u64,
) -> Option<Result<(), Inapplicable>> {
    if session.holds(condition) {
        return Some(Ok(()));
    }
    let slice_events = events.min(*events_left);
    match session.until(condition, slice_events) {
        Ok(true) => return Some(Ok(())),
        Ok(false) => *events_left -= slice_events,
        Err(why) => return Some(Err(Inapplicable::NotNow(why))),
    }
    if *events_left > 0 && session.next_due().is_some() {
        return None;
    }
    session.seek_time(from);
    Some(Err(Inapplicable::NotNow(format!("'{condition}' never becomes true"))))
}
