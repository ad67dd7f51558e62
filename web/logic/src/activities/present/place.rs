//! The exact place within a cue of a plan, which outlasts the activity itself.

use crate::activities::challenge::ChallengeMsg;
use crate::activities::compare::CompareMsg;
use crate::activities::demonstration::{self};
use crate::activities::lesson::{LessonMsg, stops};
use crate::model::activity::OpenActivity;
use crate::model::presentation::Cue;
use crate::model::{ActivityMsg, Model};
use kraftscope_core::beats::Position;

/// A card, its stop and its beat.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CuePlace {
    /// The text of a comparison, with its setup and its cursor.
    pub comparison: Option<String>,
    /// The 0-based card, or frame of a demonstration.
    pub card: usize,
    pub answer: Option<usize>,
    pub vote: Option<usize>,
    pub has_run: bool,
    pub shows_solution: bool,
    pub is_past_opening: bool,
    pub is_past_answer: bool,
    /// The end of the beat on the screen, while a script or a solution is stepped through.
    pub beat: Option<Position>,
}

/// The place within the current cue. `None` during a what-if, and on a slide.
pub fn cue_place(model: &Model) -> Option<CuePlace> {
    match model.cue()? {
        Cue::Slide | Cue::Incident(..) => return None,
        Cue::Comparison(_) => {
            return model
                .is_comparing()
                .then(|| CuePlace { comparison: Some(model.text()), ..CuePlace::default() });
        }
        Cue::Demonstration(_) => {
            return Some(CuePlace { card: model.activity.demonstration()?.index, ..CuePlace::default() });
        }
        Cue::Lesson(..) | Cue::Challenge(_) => {}
    }
    let beat = model.playback.end().map(|_| model.reel.shot().map_or(model.position(), |shot| shot.beat.to));
    if let Some(attempt) = model.activity.challenge() {
        return Some(CuePlace { shows_solution: attempt.shown, beat, ..CuePlace::default() });
    }
    let lesson = stops::planned_cards(model).and(model.activity.lesson())?;
    let lecture = &model.presentation.lecture;
    Some(CuePlace {
        comparison: None,
        card: lesson.index,
        answer: lesson.progress().answer,
        vote: lecture.vote,
        has_run: lesson.progress().ran,
        shows_solution: lesson.progress().shown,
        is_past_opening: lecture.is_past_opening,
        is_past_answer: lecture.is_past_answer,
        beat,
    })
}

/// Whether the lecturer has opened something else during a class, such as an answer from *Search*.
pub fn has_left_cue(model: &Model) -> bool {
    let has_place = !matches!(model.cue(), Some(Cue::Slide | Cue::Incident(..)));
    model.cue_index().is_some() && has_place && model.origin().is_none() && cue_place(model).is_none()
}

/// Goes to a place within the current cue, if it has such a place.
pub fn go_to_cue_place(model: &mut Model, place: CuePlace) {
    match model.cue().cloned() {
        Some(Cue::Demonstration(shown)) => demonstration::show(model, &shown, place.card),
        Some(Cue::Comparison(_)) if let Some(text) = place.comparison.clone() => {
            drop(CompareMsg::Load(text).apply(model))
        }
        Some(Cue::Lesson(..) | Cue::Challenge(_)) => go_to_beat(model, &place),
        _ => {}
    }
}

fn go_to_beat(model: &mut Model, place: &CuePlace) {
    let is_planned =
        stops::planned_cards(model).is_some_and(|(first, last)| (first..=last).contains(&place.card));
    if is_planned || stops::closing_sequence(model) == Some(place.card) {
        replay_card(model, place);
    } else if place.shows_solution && model.activity.challenge().is_some() {
        ChallengeMsg::Solve.apply(model);
    }
    model.playback.pause();
    match place.beat.zip(model.playback.end()) {
        Some((beat, end)) if beat.event <= end => {
            while model.playback.end().is_some() && model.position() < beat {
                model.next_beat();
                model.complete_step();
            }
        }
        _ => model.skip(),
    }
}

fn replay_card(model: &mut Model, place: &CuePlace) {
    LessonMsg::Card(place.card).apply(model);
    if let OpenActivity::Lesson(lesson) = &mut model.activity {
        lesson.progress_mut().answer = place.answer;
        lesson.progress_mut().is_waived = place.has_run && place.answer.is_none();
    }
    if place.shows_solution {
        LessonMsg::Solve.apply(model);
    } else if place.has_run {
        LessonMsg::Run.apply(model);
    }
    let lecture = &mut model.presentation.lecture;
    lecture.vote = place.vote;
    lecture.is_past_opening = place.is_past_opening;
    lecture.is_past_answer = place.is_past_answer;
}
