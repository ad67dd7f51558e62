//! A run's turning points in its captions.
//!
//! A beat's own caption says what its events do. [`tell`] adds a short sentence for each turning point of the beat that
//! this caption does not state, and says during a wait what is stopped meanwhile. A loss has a
//! beat of its own, which [`loss_beat`] makes. The texts are `story.NAME`.

pub(crate) mod causes;
mod declared;
mod loss;
mod scope;
mod sentences;
pub(crate) mod services;
#[cfg(test)]
mod tests;

pub use loss::{loss_after, loss_beat};

use crate::Lang;
use crate::caption::{self, Caption, MAX_CAPTION_WORDS, Phrase};
use crate::words::Words;
use kraftscope_core::account::{Passage, Turn, TurningPoint};
use kraftscope_core::beats::{Beat, Kind, Subject};
use sentences::{Narrator, Sentence};

/// A beat's caption with the turning points that it states.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Telling {
    /// The caption.
    pub caption: Caption,
    /// The turning points, in the order of their sentences.
    pub stated: Vec<TurningPoint>,
}

/// Whether a passage has a turning point of this scene.
pub fn has_news(words: &Words<'_>, subject: Subject, passage: &Passage) -> bool {
    passage.points.iter().any(|point| scope::has_turn(subject, words.mode, &point.turn))
}

/// Whether a client of this scene is stopped at the end of a passage.
pub fn has_stops(subject: Subject, passage: &Passage) -> bool {
    passage.stops.iter().any(|stop| scope::has_service(subject, stop.service))
}

/// One sentence for each kind of turning point in a passage, for a playback without beats.
pub fn news(words: &Words<'_>, subject: Subject, passage: &Passage) -> Vec<Caption> {
    let is_told = |point: &&TurningPoint| {
        scope::has_turn(subject, words.mode, &point.turn) && !is_overtaken(point, passage)
    };
    let points = Vec::from_iter(passage.points.iter().filter(is_told).cloned());
    standalone(Narrator { words, subject, kind: Kind::Other, timer: None, passage }, &points)
}

/// The sentences for what is stopped or slowed down at the end of a passage.
pub fn obstacles(words: &Words<'_>, subject: Subject, passage: &Passage) -> Vec<Caption> {
    standalone(Narrator { words, subject, kind: Kind::Idle, timer: None, passage }, &[])
}

fn standalone(narrator: Narrator<'_>, points: &[TurningPoint]) -> Vec<Caption> {
    let stops =
        narrator.passage.stops.iter().filter(|stop| scope::has_service(narrator.subject, stop.service));
    let sentences = narrator.sentences(points, &Vec::from_iter(stops));
    sentences.into_iter().flatten().map(|sentence| sentence.caption).collect()
}

/// Completes the `usual` caption of a beat in the scene `subject`, except for what its [`loss_beat`] tells. `passage`
/// must be the beat's, from its [`Beat::news_start`].
pub fn tell(words: &Words<'_>, subject: Subject, beat: &Beat, usual: Caption, passage: &Passage) -> Telling {
    let mut own = passage.clone();
    if beat.kind == Kind::Loss {
        own.points
            .retain(|point| point.turn.loss().is_some() && beat.parts.iter().any(|it| it.at == point.at));
        own.stops.clear();
    } else if loss::defers_losses(beat) {
        own.points.retain(|point| point.turn.loss().is_none());
    }
    tell_all(words, subject, beat, usual, &own)
}

/// Like [`tell`], for a playback that has no beats for losses.
pub fn tell_all(
    words: &Words<'_>,
    subject: Subject,
    beat: &Beat,
    usual: Caption,
    passage: &Passage,
) -> Telling {
    let key = caption::key_of(words, beat).unwrap_or_default();
    // Another sentence has taken the place of the beat's own, as after an override.
    let is_own = usual.sentence() == caption::of(words, beat).sentence();
    let points =
        passage.points.iter().filter(|point| scope::has_turn(subject, words.mode, &point.turn)).cloned();
    let (mut stated, untold): (Vec<_>, Vec<_>) = points.partition(|point| {
        (is_own && declared::is_stated(&key, beat, &point.turn)) || is_overtaken(point, passage)
    });
    let narrator =
        Narrator { words, subject, kind: beat.kind, timer: beat.countdown.map(|it| it.node), passage };
    let stops = Vec::from_iter(passage.stops.iter().filter(|stop| scope::has_service(subject, stop.service)));
    let [news, lasting] = narrator.sentences(&untold, &stops);
    let is_about_flow = untold
        .iter()
        .any(|point| matches!(point.turn, Turn::Stop(_) | Turn::Resume(_) | Turn::Obstacle { .. }));
    let is_flowing = !is_about_flow && stops.is_empty() && !(key == "idle.records" && narrator.is_hindered());
    if is_flowing && news.is_empty() && lasting.is_empty() {
        return Telling { caption: usual, stated };
    }
    let own = if beat.kind == Kind::Idle && !is_flowing { narrator.time_passes(beat) } else { usual };
    let why = causes::of_harms(words, &untold).unwrap_or_else(|| own.why.clone());
    let own = Sentence { caption: own, points: Vec::new() };
    let has_owners = untold.iter().any(|point| matches!(point.turn, Turn::Owner { .. }));
    let mut sentences = news;
    match beat.kind {
        // The news says all that their own sentence would.
        Kind::Loss => {}
        Kind::Assign if has_owners && is_own => {}
        Kind::Idle if !sentences.is_empty() => {}
        Kind::Idle => sentences.push(own),
        _ => sentences.insert(0, own),
    }
    let mut phrases = Vec::new();
    for sentence in sentences.into_iter().chain(lasting) {
        if !phrases.is_empty() && words.lang != Lang::Chinese {
            phrases.push(Phrase { text: " ".to_owned(), strong: false, node: None });
        }
        phrases.extend(sentence.caption.phrases);
        stated.extend(sentence.points);
    }
    let mut caption = Caption { phrases, why };
    if caption::length(&caption.sentence()) + caption::length(&caption.why) > MAX_CAPTION_WORDS {
        caption.why.clear();
    }
    Telling { caption, stated }
}

/// Whether a partition that has lost its leader gets one in the same beat, which is then the only news.
fn is_overtaken(point: &TurningPoint, passage: &Passage) -> bool {
    let Turn::Leaderless { partition: own } = point.turn else { return false };
    let mut later = passage.points.iter().filter(|other| other.at.event > point.at.event);
    later.any(|other| matches!(other.turn, Turn::Leader { partition, .. } if partition == own))
}
