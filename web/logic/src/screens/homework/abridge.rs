//! Makes a copy of the work that fits a course system's limit, and completes such a copy again.
//!
//! The copy has the same score. The browser keeps the whole work (`static/later/scorm/journal.js`).

use super::state::State;
use crate::model::coursework::homework::Work;

/// No longer text fits the limit, unless it repeats itself.
const MAX_REPLY_CHARS: usize = 32_768;

/// Leaves out failed attempts, then the longest details, and last the ends of written answers, until the copy `fits`.
pub(super) fn abridge(state: &State, fits: impl Fn(&State) -> bool) -> Option<State> {
    let mut copy = state.clone();
    copy.work.retain(|(_, work)| work.solved != Some(false));
    while !fits(&copy) {
        if !drop_longest_detail(&mut copy) {
            return shorten_replies(&copy, fits);
        }
    }
    Some(copy)
}

/// Takes the details that an abridged copy of `whole` lacks.
pub(super) fn complete(work: &mut Work, whole: &Work) {
    for (card, run) in work.goals.iter_mut().filter(|(_, run)| run.is_empty()) {
        if let Some((_, kept)) = whole.goals.iter().find(|(other, _)| other == card) {
            run.clone_from(kept);
        }
    }
    if work.seed == whole.seed {
        for (answer, kept) in work.decided.iter_mut().zip(&whole.decided) {
            if answer.situation.is_empty() {
                answer.situation.clone_from(&kept.situation);
            }
        }
    }
    if work.solved != whole.solved {
        return;
    }
    for (text, kept) in [(&mut work.script, &whole.script), (&mut work.rule, &whole.rule)] {
        if text.as_deref() == Some("") {
            text.clone_from(kept);
        }
    }
    if work.shift.is_none() {
        work.shift.clone_from(&whole.shift);
    }
}

/// Drops a run, a rule, a drill's situation or an incident's commands. Returns whether there was any left.
fn drop_longest_detail(state: &mut State) -> bool {
    let mut texts: Vec<&mut String> = Vec::new();
    let mut shifts = Vec::new();
    for (_, Work { goals, script, rule, shift, decided, .. }) in &mut state.work {
        texts.extend(decided.iter_mut().map(|answer| &mut answer.situation));
        texts.extend(goals.iter_mut().map(|(_, run)| run).chain(script).chain(rule));
        shifts.push((shift.as_ref().map_or(0, |(_, commands)| commands.concat().len()), shift));
    }
    let text = texts.into_iter().max_by_key(|text| text.len());
    let length = text.as_ref().map_or(0, |text| text.len());
    match shifts.into_iter().max_by_key(|(size, _)| *size).filter(|(size, _)| *size > length) {
        Some((_, shift)) => shift.take().is_some(),
        None => text.is_some_and(|text| !std::mem::take(text).is_empty()),
    }
}

/// Keeps as much of the start of each written answer as fits. A merge replaces a start with the whole text.
fn shorten_replies(state: &State, fits: impl Fn(&State) -> bool) -> Option<State> {
    let mut best = None;
    let mut fitting = 0;
    let mut too_long = MAX_REPLY_CHARS;
    while too_long - fitting > 1 {
        let length = usize::midpoint(fitting, too_long);
        let mut copy = state.clone();
        for (_, written) in &mut copy.form.replies {
            *written = written.chars().take(length).collect();
        }
        if fits(&copy) {
            fitting = length;
            best = Some(copy);
        } else {
            too_long = length;
        }
    }
    best
}
