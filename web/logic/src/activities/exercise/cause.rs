//! Finds the place near a moment of a debrief at which the picture shows what the story says, and what to mark.

use super::ExerciseState;
use crate::i18n::caption::distinct;
use crate::model::Model;
use kraftscope_core::beats::{Kind, Position, Progress, Search, Stretch};
use kraftscope_core::id::{NodeId, StepId, Text};
use kraftscope_core::time::{Span, Time};
use kraftscope_scenes::{Hit, Stage};

/// A story marks its moment at the last event before a fault, which in a quiet cluster can be this much earlier.
const FAULT_WITHIN: Span = Span::millis(600);
/// A lasting problem, such as a queue, comes and goes with the workload. It is looked for this often in this time.
const SAMPLES: u64 = 30;
const SAMPLED: Span = Span::millis(1500);
/// A room in which every scene has its full layout.
const VIEWPORT: (f64, f64) = (1366.0, 600.0);

/// What a debrief frames as the cause: what its story names, or else where its beat happens.
pub(super) fn causes(model: &Model, exercise: &ExerciseState) -> Vec<Hit> {
    match exercise.causes_at(model.session.event()) {
        Some([]) => {
            let parts = model.reel.shot().into_iter().flat_map(|shot| shot.beat.main());
            distinct(parts.filter_map(|part| part.node)).into_iter().map(Hit::Node).collect()
        }
        names => names.into_iter().flatten().filter_map(|name| hit_named(model, name)).collect(),
    }
}

fn hit_named(model: &Model, name: &str) -> Option<Hit> {
    if let Some(site) = name.strip_prefix("site:") {
        return Text::new(site).map(Hit::Site);
    }
    let partition = || model.session.names().partition(name).ok().map(Hit::Partition);
    NodeId::parse(name).ok().map(Hit::Node).or_else(partition)
}

/// Shows the beat of a fault that follows the cursor at once. If there is none, moves the cursor to the moment soon
/// after it at which the scene shows the most problems.
pub(super) fn show_cause(model: &mut Model) {
    let now = model.session.now();
    if let Some(end) = fault_after(model, now) {
        model.session.seek(end.event);
        return model.show_before(end);
    }
    let end = model.session.end();
    let mut best = (0, model.session.event());
    for sample in 0..SAMPLES {
        let time = now + Span(SAMPLED.0 * sample / SAMPLES);
        model.session.roll_until(end, time, || true);
        let found: (usize, StepId) = (alarms(model), model.session.event());
        if found.0 > best.0 {
            best = found;
        }
    }
    model.session.seek(best.1);
    model.follow();
}

/// The end of the first beat that is not routine, if an action follows `now` at once. Moves the cursor to that action.
fn fault_after(model: &mut Model, now: Time) -> Option<Position> {
    let next = model.session.interventions().iter().find(|it| it.event > model.session.event());
    let (event, time) = next.filter(|it| it.time <= now + FAULT_WITHIN).map(|it| (it.event, it.time))?;
    model.session.seek(StepId(event.0 - 1));
    let history = model.session.history();
    let mut sim = history.sim().clone();
    let mut from = time;
    while from <= time + FAULT_WITHIN {
        let mut search = Search::new(sim, from, model.subject(), Stretch { until: None, workload: false });
        let Progress::Found(beat, Some(after)) = search.advance(history, model.session.slice_events()) else {
            break;
        };
        if beat.kind >= Kind::Other {
            return Some(beat.to);
        }
        sim = *after;
        from = beat.to.time;
    }
    None
}

fn alarms(model: &Model) -> usize {
    let snapshot = model.session.snapshot(model.subject());
    model.words(|words| {
        Stage::new(*words, model.subject(), VIEWPORT).still(&snapshot, model.session.now()).alarms()
    })
}
