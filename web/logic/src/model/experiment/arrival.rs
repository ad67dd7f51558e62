//! How playback gets to a result, whose event is usually in the middle of a beat.

use super::aftermath::Rest;
use super::prompt::shown_rest;
use super::results::{latest_rest, rests_until};
use crate::model::Model;
use crate::model::beats::UNEVENTFUL_SPAN;
use crate::run::reel::Next;
use kraftscope_core::beats::{Beat, Kind, Position, Stretch};
use kraftscope_core::time::Span;
use std::rc::Rc;

/// How long a result is shown if playback does not stop for it, in milliseconds.
const RESULT_HOLD_MS: f64 = 6000.0;
/// A search finds no idle beat that is shorter, so a link or a step back could not show it.
const MIN_LAPSE_SPAN: Span = Span::millis(1500);

/// Keeps the beat that has just started from passing a result. The part before the result is played if it is worth a
/// beat. Otherwise the result follows the previous beat at once.
pub(super) fn maybe_arrive(model: &mut Model) -> Option<Next> {
    let rest = passed_rest(model)?;
    let beat = Rc::clone(&model.reel.shot()?.beat);
    model.reel.retract();
    // A beat can collect retries for many seconds.
    if beat.main().any(|part| part.at.event < rest.at.event) {
        let stretch = Stretch { until: Some(rest.previous), ..model.stretch() };
        let next = model.reel.next(&model.session, beat.from.time, model.beat_finder(), stretch, || true);
        if next == Next::Started {
            return Some(next);
        }
    }
    let lapse = lapse_before(&beat, rest);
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
        model.playback.stop(model.position());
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
    } else if let Some(beat) = model.reel.shot().map(|shot| Rc::clone(&shot.beat))
        && beat.is_lapse()
        && beat.to.event.next() == rest.event
        && !is_worth_playing(model, &beat)
    {
        model.show_before(beat.from);
    }
}

fn passed_rest(model: &Model) -> Option<Rest> {
    let beat = &model.reel.shot()?.beat;
    rests_until(model, beat.to).into_iter().find(|rest| rest.at.event > beat.from.event)
}

fn is_worth_playing(model: &Model, lapse: &Beat) -> bool {
    let span = lapse.to.time.since(lapse.from.time);
    let has_news = || span >= MIN_LAPSE_SPAN && model.has_news(lapse);
    lapse.from.event < lapse.to.event && (span >= UNEVENTFUL_SPAN || has_news())
}

/// The time from the start of a beat to a rest, without the facts that come later.
fn lapse_before(beat: &Beat, rest: Rest) -> Beat {
    let mut lapse = Beat { to: rest.previous.max(beat.from), ..beat.clone() };
    lapse.pulses.retain(|pulse| pulse.time <= lapse.to.time);
    if !lapse.is_lapse() {
        lapse.kind = Kind::Idle;
        lapse.parts.clear();
        lapse.background.clear();
        lapse.sites.clear();
    }
    lapse
}
