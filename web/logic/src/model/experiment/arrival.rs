//! How playback gets to a result, whose event is usually in the middle of a beat.

use super::aftermath::Rest;
use super::prompt::shown_rest;
use super::results::{latest_rest, rests_until};
use crate::model::Model;
use crate::model::beats::UNEVENTFUL_SPAN;
use crate::run::reel::Next;
use kraftscope_core::beats::{Beat, Kind, Position, Stretch};
use kraftscope_core::id::StepId;
use kraftscope_core::time::Span;
use std::rc::Rc;

/// How long a result is shown if playback does not stop for it, in milliseconds.
const RESULT_HOLD_MS: f64 = 6000.0;
/// A search of the past finds no idle beat that is shorter.
const MIN_LAPSE_SPAN: Span = Span::millis(1500);

/// Keeps the beat that has just started from passing a result. The part before the result is played if it is worth a
/// beat. Otherwise the result follows the previous beat at once.
pub(super) fn maybe_arrive(model: &mut Model) -> Option<Next> {
    let rest = passed_rest(model)?;
    let beat = Rc::clone(&model.reel.shot()?.beat);
    model.reel.retract();
    let lapse = lapse_before(model, &beat, rest);
    // A beat can collect retries for many seconds.
    let has_earlier_facts = beat.main().any(|part| part.at.event < rest.at.event);
    // A long wait is for its last timer, which may not have started by then.
    let has_later_timer = lapse.countdown.is_some_and(|timer| timer.since > lapse.to.time);
    if has_earlier_facts || (has_later_timer && is_worth_playing(model, &lapse)) {
        let stretch = Stretch { until: Some(rest.previous), ..model.stretch() };
        let next = model.context.stage.reel.next(
            &model.context.stage.session,
            beat.from.time,
            model.beat_finder(),
            stretch,
            || true,
        );
        if next == Next::Started {
            return Some(next);
        }
    }
    if is_worth_playing(model, &lapse) {
        if let Some((.., stretch)) = &mut model.reel.last_search {
            stretch.until = Some(lapse.to);
        }
        model.reel.start(lapse, None);
        return Some(Next::Started);
    }
    model.reel.start(Beat { to: rest.at, ..lapse }, None);
    model.finish_beat();
    if model.player.has_stops {
        model.follow();
        model.context.stage.playback.stop(model.position());
    } else {
        model.reel.prolong(RESULT_HOLD_MS);
    }
    Some(Next::Stopped)
}

/// Where the beat on the reel has to end, if it would pass a result.
pub(in crate::model) fn end_before_rest(model: &Model) -> Option<Position> {
    Some(passed_rest(model)?.previous)
}

/// Prepares a step back from a result, whose beats end one event earlier. Returns that position.
pub(in crate::model) fn leave_rest(model: &mut Model) -> Option<Position> {
    let rest = shown_rest(model)?;
    model.session.seek(rest.previous.event);
    model.follow();
    Some(rest.previous)
}

/// Corrects a step back from this position, so that it retraces the steps forward around a result.
pub(in crate::model) fn after_step_back(model: &mut Model, from: Position) {
    let Some(rest) = latest_rest(model, from) else { return };
    if rest.event < from.event {
        if model.session.event() <= rest.event {
            model.hold(|model| model.session.seek(rest.event));
        }
    } else if let Some(beat) = model.reel.shot().map(|shot| Rc::clone(&shot.beat)) {
        if beat.is_lapse() && beat.to.event.next() == rest.event && !is_worth_playing(model, &beat) {
            model.show_before(beat.from);
        } else {
            maybe_show_short_lapse(model, beat.to, rest.event);
        }
    }
}

/// Shows the time from `from` to a rest at `event`, if playback has a beat for it that is too short for a search of the
/// past. Returns whether it has.
pub(in crate::model) fn maybe_show_short_lapse(model: &mut Model, from: Position, event: StepId) -> bool {
    let until = Position { event, time: from.time + UNEVENTFUL_SPAN };
    let rest = rests_until(model, until).pop().filter(|rest| rest.at.event == event);
    let Some(rest) = rest.filter(|rest| rest.previous.time < from.time + MIN_LAPSE_SPAN) else {
        return false;
    };
    let lapse = bare_lapse(model, from, rest);
    if !is_worth_playing(model, &lapse) {
        return false;
    }
    let time = model.context.stage.reel.show_last(
        &mut model.context.stage.session,
        &mut model.context.stage.playback,
        vec![Rc::new(lapse)],
        None,
    );
    model.player.jump(time);
    true
}

fn passed_rest(model: &Model) -> Option<Rest> {
    let beat = &model.reel.shot()?.beat;
    rests_until(model, beat.to).into_iter().find(|rest| rest.at.event > beat.from.event)
}

fn is_worth_playing(model: &Model, lapse: &Beat) -> bool {
    let is_long = lapse.to.time.since(lapse.from.time) >= UNEVENTFUL_SPAN;
    lapse.from.event < lapse.to.event && (is_long || model.has_news(lapse))
}

/// The time from the start of a beat to a rest, without the facts that come later.
fn lapse_before(model: &Model, beat: &Beat, rest: Rest) -> Beat {
    let mut lapse = bare_lapse(model, beat.from, rest);
    if lapse.to.time < lapse.from.time + MIN_LAPSE_SPAN {
        return lapse;
    }
    if beat.is_lapse() {
        lapse = Beat { to: lapse.to, ..beat.clone() };
    }
    lapse.pulses = beat.pulses.iter().copied().filter(|pulse| pulse.time <= lapse.to.time).collect();
    lapse
}

fn bare_lapse(model: &Model, from: Position, rest: Rest) -> Beat {
    Beat {
        subject: model.subject(),
        kind: Kind::Idle,
        from,
        to: rest.previous.max(from),
        parts: Vec::new(),
        background: Vec::new(),
        countdown: None,
        pulses: Vec::new(),
        sites: Vec::new(),
    }
}
