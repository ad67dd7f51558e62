//! Plays a harmed record's journey, together with the actions and the changes of role that decide it.
//!
//! A minute of other records' beats can lie between two of its steps, so playback goes straight from one to the next.

use super::VisitState;
use crate::i18n::caption::Caption;
use crate::i18n::outcome::{LaneKind, RunReport, Tone};
use crate::i18n::words::Words;
use crate::i18n::{Lang, capital};
use crate::model::Model;
use crate::model::activity::Hooks;
use crate::model::beats::plain;
use crate::model::journey::describe_moment;
use crate::run::reel::Next;
use crate::run::report::{Destination, Sight, paragraph};
use kraftscope_core::account::fate;
use kraftscope_core::beats::Position;
use kraftscope_core::history::History;
use kraftscope_core::id::NodeKind;
use kraftscope_core::sort::Order;
use kraftscope_scenes::Hit;

/// How long playback rests on a step, in milliseconds.
const HOLD_MILLIS: f64 = 2500.0;

pub(super) const HOOKS: Hooks = Hooks {
    find_beat: |model, _, _| show_next(model),
    hold_beat,
    show_before,
    recall: |_, _| {},
    causes: |model| current(model).map(|step| step.copies.clone()).unwrap_or_default(),
    ..Hooks::USUAL
};

/// One picture of a story.
#[derive(Debug)]
pub(super) struct Step {
    pub(super) at: Position,
    pub(super) caption: Caption,
    /// The places to which the record has been written.
    copies: Vec<Hit>,
}

/// Empty unless the destination is a record.
pub(super) fn steps(
    words: &Words<'_>,
    history: &History,
    sheet: &RunReport,
    destination: &Destination,
) -> Vec<Step> {
    let Sight::Record(value, track) = &destination.sight else { return Vec::new() };
    let words = &Words { mode: history.genesis().mode, ..*words };
    let moments = fate(history, *track).moments;
    let mut texts = Vec::from_iter(
        moments.iter().map(|it| (Position { event: it.event, time: it.time }, describe_moment(words, it))),
    );
    let start = texts.first().map_or(sheet.start, |(at, _)| *at);
    let end = texts.iter().map(|(at, _)| *at).fold(destination.at, Position::max);
    let stop = if words.lang == Lang::Chinese { "。" } else { "." };
    texts.extend(sheet.marks.iter().map(|mark| (mark.at, capital(&mark.label) + stop)));
    let roles = sheet.lanes.iter().filter(|lane| matches!(lane.kind, LaneKind::Leader | LaneKind::Owner));
    for lane in roles.filter(|lane| lane.partition == Some(track.partition)) {
        for tenure in lane.segments.iter().skip(1).filter(|it| it.tone == Tone::Neutral) {
            let Some(node) = tenure.labels.first() else { continue };
            texts.push((
                tenure.start,
                capital(&words.tell("result.story.successor", &[("node", node.clone())])),
            ));
        }
    }
    texts.retain(|(at, _)| (start..=end).contains(at));
    texts.push((end, destination.label.clone()));
    texts.order_by(|(at, _)| at.event);
    let step = |texts: &[(Position, String)]| {
        let at = texts[0].0;
        let mut copies = Vec::new();
        let mut why = words.tell("result.story", &[("value", value.clone())]);
        for moment in moments.iter().filter(|it| it.event <= at.event && it.node.kind() == NodeKind::Broker) {
            let Some(offset) = moment.offset else { continue };
            copies.push(Hit::Record(track.partition, moment.node, offset));
            why = words
                .tell("result.story.offset", &[("value", value.clone()), ("offset", offset.to_string())]);
        }
        let text = paragraph(words.lang, texts.iter().map(|(_, text)| text.clone()));
        Step { at, caption: plain(text, why), copies }
    };
    texts.chunk_by(|one, next| one.0.event == next.0.event).map(step).collect()
}

fn all(model: &Model) -> &[Step] {
    model.activity.get::<VisitState>().map_or(&[], |state| &state.steps)
}

/// The step on the screen.
pub(super) fn current(model: &Model) -> Option<&Step> {
    all(model).iter().rfind(|step| step.at.event <= model.session.event())
}

fn show_next(model: &mut Model) -> Next {
    let Some(step) = all(model).iter().find(|step| step.at.event > model.session.event()) else {
        return Next::End;
    };
    let at = step.at;
    show(model, at);
    Next::Started
}

fn show_before(model: &mut Model, until: Position) {
    if let Some(at) = all(model).iter().map(|step| step.at).rfind(|at| at.event < until.event) {
        show(model, at);
    }
}

fn show(model: &mut Model, at: Position) {
    model.session.seek(at.event);
    model.follow();
    if let Some(state) = model.activity.get_mut::<VisitState>() {
        state.held = 0.0;
    }
}

fn hold_beat(model: &mut Model, wall: f64) -> bool {
    let Some(state) = model.activity.get_mut::<VisitState>() else { return true };
    state.held += wall;
    state.held >= HOLD_MILLIS
}
