//! The steps of a harmed record's journey, together with the actions and the changes of role that decide it.
//!
//! A minute of other records' beats can lie between two of its steps, so playback goes straight from one to the next.

use crate::i18n::outcome::{LaneKind, RunReport, Tone};
use crate::i18n::words::Words;
use crate::i18n::{Lang, capital};
use crate::model::beats::plain;
use crate::model::journey::describe_moment;
use crate::run::reel::playlist::{Content, Playlist, Step};
use crate::run::report::{Destination, Sight, paragraph};
use kraftscope_core::account::fate;
use kraftscope_core::beats::Position;
use kraftscope_core::history::History;
use kraftscope_core::id::NodeKind;
use kraftscope_core::sort::Order;
use kraftscope_scenes::Hit;

/// How long playback rests on a step, in milliseconds.
const HOLD_MILLIS: f64 = 2500.0;

/// Each step marks the places to which the record has been written. `None` unless the destination is a record.
pub(super) fn playlist(
    words: &Words<'_>,
    history: &History,
    sheet: &RunReport,
    destination: &Destination,
) -> Option<Playlist> {
    let Sight::Record(value, track) = &destination.sight else { return None };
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
        let mut marks = Vec::new();
        let mut why = words.tell("result.story", &[("value", value.clone())]);
        for moment in moments.iter().filter(|it| it.event <= at.event && it.node.kind() == NodeKind::Broker) {
            let Some(offset) = moment.offset else { continue };
            marks.push(Hit::Record(track.partition, moment.node, offset));
            why = words
                .tell("result.story.offset", &[("value", value.clone()), ("offset", offset.to_string())]);
        }
        let text = paragraph(words.lang, texts.iter().map(|(_, text)| text.clone()));
        let content = Content::Still(Position { time: history.time_of(at.event).unwrap_or(at.time), ..at });
        Step { content, caption: Some(plain(text, why)), hold: Some(HOLD_MILLIS), marks }
    };
    let steps = texts.chunk_by(|one, next| one.0.event == next.0.event).map(step).collect();
    Some(Playlist { start: texts.first()?.0, steps, ..Playlist::default() })
}
