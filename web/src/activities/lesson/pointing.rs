//! Predictions by pointing: which options are marked in the picture, and what a click on one does.

use super::stops::{self, Stop};
use super::{LessonMsg, LessonState};
use crate::model::{Model, Msg, PresentMsg};
use kraftscope_scenes::guess::{Guess, GuessStatus};

/// Every option while the question is open, then the chosen one, and with the verdict also the correct one.
pub fn guesses(model: &Model) -> Vec<Guess> {
    let Some(state) = model.activity.get::<LessonState>() else { return Vec::new() };
    let Some(predict) = &state.now().predict else { return Vec::new() };
    let is_open = state.open_question().is_some();
    let chosen = if is_open && model.presentation.is_on {
        model.presentation.lecture.vote
    } else {
        state.progress().answer
    };
    let is_judged = match stops::stop(model) {
        Some(stop) => matches!(stop, Stop::Answered | Stop::Seen),
        None => state.progress().ran && model.player.stop_at.is_none(),
    };
    let mut guesses = Vec::new();
    for (option, answer) in predict.answers.iter().enumerate() {
        let status = match (is_judged, chosen == Some(option)) {
            _ if !state.now().has_spots(option) => continue,
            (true, _) if answer.right => GuessStatus::Right,
            (true, true) => GuessStatus::Wrong,
            (false, true) => GuessStatus::Chosen,
            (false, false) if is_open => GuessStatus::Open,
            (_, false) => continue,
        };
        guesses.push(Guess { option, spots: state.now().spots(option, &model.session.names()), status });
    }
    guesses
}

/// The message for a click on an option's mark, which is the same as for the option in the list.
pub fn choose(is_presented: bool, option: usize) -> Msg {
    if is_presented { PresentMsg::Vote((option + 1) as u8).into() } else { LessonMsg::Answer(option).into() }
}

#[cfg(test)]
mod tests {
    use super::GuessStatus::{Chosen, Open, Right, Wrong};
    use super::*;
    use crate::activities::lesson::pacing_tests::{open, state};
    use crate::i18n::Lang;
    use kraftscope_scenes::geometry::Point;
    use kraftscope_scenes::{AnnotatedStage, NARROW_BELOW, Stage};
    use kraftscope_tutorials::{CHAPTERS, Chapter, TRACKS};
    use std::collections::BTreeSet;

    fn marks(model: &Model) -> Vec<(usize, GuessStatus)> {
        guesses(model).iter().map(|guess| (guess.option, guess.status)).collect()
    }

    fn cards_with_spots(chapter: &Chapter) -> Vec<usize> {
        let steps = chapter.lesson(Lang::English).expect("a lesson").steps;
        (0..steps.len()).filter(|card| (0..3).any(|option| steps[*card].has_spots(option))).collect()
    }

    /// The options that a click on their badge chooses.
    fn clickable(model: &Model, size: (f64, f64)) -> BTreeSet<usize> {
        let picture = model.words(|words| {
            let stage = Stage { hidden: &model.hidden(), ..Stage::new(*words, model.subject(), size) };
            let snapshot = model.session.snapshot(model.subject());
            AnnotatedStage::of(&stage).with_guesses(&guesses(model)).still(&snapshot, model.session.now())
        });
        let badges = picture.guesses().map(|(_, [_, badge])| badge.middle());
        badges
            .filter_map(|at| picture.guess_at(Point::new(at.x * picture.scale, at.y * picture.scale)))
            .collect()
    }

    #[test]
    fn a_guess_stays_marked_during_the_run_and_is_judged_after_it() {
        let mut model = open(Lang::English, "03-leader-dies", 3);
        assert_eq!(marks(&model), [(0, Open), (1, Open), (2, Open)]);
        model.send(choose(false, 0));
        assert_eq!(marks(&model), [(0, Chosen)]);
        model.send(LessonMsg::Skip);
        assert_eq!(marks(&model), [(0, Wrong), (2, Right)]);
        assert!(state(&model).record().contains("chose=successor:0"));
    }

    #[test]
    fn in_a_presentation_pointing_is_a_vote_that_can_be_changed() {
        let mut model = open(Lang::English, "03-leader-dies", 3);
        model.send(PresentMsg::Toggle);
        model.send(choose(true, 0));
        model.send(choose(true, 1));
        assert_eq!(marks(&model), [(0, Open), (1, Chosen), (2, Open)]);
    }

    #[test]
    fn each_lesson_of_the_first_two_tracks_has_a_question_to_point_at() {
        for chapter in TRACKS[..2].iter().flat_map(|track| track.chapters()) {
            assert!(!cards_with_spots(chapter).is_empty(), "{}", chapter.name);
        }
    }

    #[test]
    fn every_place_of_a_question_can_be_clicked_on_a_laptop_and_on_a_phone() {
        let mut missing = Vec::new();
        for chapter in test_support::sample_unless_ci(CHAPTERS, 6) {
            for card in cards_with_spots(chapter) {
                let model = open(Lang::English, chapter.name, card);
                for size in [(1020.0, 719.0), (956.0, 671.0), (390.0, 353.0)] {
                    // A phone has scrolled past this question's offset 0, so it offers only the list.
                    let is_scrolled =
                        size.0 < NARROW_BELOW && chapter.name == "19-where-the-offset-is-committed";
                    let expected = if is_scrolled { 0 } else { guesses(&model).len() };
                    if clickable(&model, size).len() != expected {
                        missing.push(format!("{} card {} at {size:?}", chapter.name, card + 1));
                    }
                }
            }
        }
        assert!(missing.is_empty(), "{missing:#?}");
    }
}
