//! A class: how a presentation runs on from one part of a teaching plan to the next.
//!
//! The plan's screen starts a class with a list of [`Cue`]s that contain their lessons and challenges, so nothing is
//! fetched during the class except an incident. A plan is not an activity: each cue enters its own.

#[cfg(test)]
mod tests;

use crate::activities::challenge::ChallengeMsg;
use crate::activities::compare;
use crate::activities::lesson::{LessonState, stops};
use crate::activities::{demonstration, exercise, lesson};
use crate::address::Place;
use crate::model::presentation::{Cue, PlanState};
use crate::model::{ActivityMsg, Effect, Model};
use kraftscope_tutorials::Chapter;

/// Messages for plans.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PlanMsg {
    /// Present the plan with this address as these cues, starting at this index.
    Start(String, Vec<Cue>, usize),
}

impl ActivityMsg for PlanMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        if model.maybe_refuse_presenting() {
            return Vec::new();
        }
        let PlanMsg::Start(address, cues, index) = self;
        model.presentation.plan = Some(PlanState { address, cues, index, is_suspended: false, open_cue });
        model.page = None;
        lesson::Sequel::ReopenQuestion.apply(model);
        let mut effects = model.begin_lecture();
        // A lecturer who left in the middle of a lesson continues on the same card.
        let open = stops::planned_cards(model).zip(model.activity.lesson());
        if !open.is_some_and(|((first, last), state)| {
            (first..=stops::closing_sequence(model).unwrap_or(last)).contains(&state.index)
        }) {
            model.show_cue(index, false);
        }
        effects.push(Effect::Save);
        effects
    }

    fn waits_for_job(&self, _: &Model) -> bool {
        false
    }
}

/// Whether the open lesson is at the end of the cards that the current cue shows.
fn has_finished_cards(model: &Model) -> bool {
    let open = stops::planned_cards(model).zip(model.activity.lesson());
    open.is_some_and(|((_, last), state)| {
        state.index == stops::closing_sequence(model).unwrap_or(last) && state.is_done()
    })
}

/// Opens a cue from its start, or a lesson at the end of its last card if `at_end`.
pub(crate) fn open_cue(model: &mut Model, cue: Cue, at_end: bool) {
    match cue {
        // A slide only covers the lesson, which is still as the class left it.
        Cue::Lesson(..) if at_end && has_finished_cards(model) => {}
        Cue::Lesson(name, text, first, last) => {
            let chapter = Chapter::named(&name).unwrap_or(Chapter::OWN);
            match LessonState::open(chapter, &text, model.terms()) {
                Ok(mut state) => {
                    state.index =
                        (if at_end { last } else { first }).min(state.cards.len().saturating_sub(1));
                    lesson::begin_lesson(model, state);
                    if at_end && let Some(summary) = stops::closing_sequence(model) {
                        lesson::LessonMsg::Card(summary).apply(model);
                        model.presentation.lecture.row = usize::MAX;
                    } else if at_end {
                        lesson::Sequel::FinishCard.apply(model);
                    }
                }
                Err(what) => drop(model.refuse(what)),
            }
        }
        Cue::Challenge(text) => drop(ChallengeMsg::Play(text).apply(model)),
        Cue::Incident(name, seed) => exercise::open_exercise(model, Place::Incident(name, Some(seed))),
        Cue::Comparison(text) => compare::present(model, &text, at_end),
        Cue::Demonstration(shown) if at_end => demonstration::show(model, &shown, usize::MAX),
        Cue::Demonstration(shown) => demonstration::play(model, &shown, 0),
        Cue::Slide => {}
    }
}
