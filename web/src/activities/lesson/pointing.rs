//! Predictions by pointing: which options are marked in the picture, and what a click on one does.

use super::stops::{self, Stop};
use super::{LessonMsg, LessonState};
use crate::model::{Model, Msg, PresentMsg};
use kraftscope_scenes::guess::{Guess, GuessStatus};

/// Every option while the question is open, then the chosen one, and with the verdict also the correct one.
/// The picture knows an option by its position in the list, which gives it its letter.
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
        None => state.progress().ran && model.playback.end().is_none(),
    };
    let mut guesses = Vec::new();
    for (position, option) in state.now().option_order().into_iter().enumerate() {
        let status = match (is_judged, chosen == Some(option)) {
            _ if !state.now().has_spots(option) => continue,
            (true, _) if predict.answers[option].right => GuessStatus::Right,
            (true, true) => GuessStatus::Wrong,
            (false, true) => GuessStatus::Chosen,
            (false, false) if is_open => GuessStatus::Open,
            (_, false) => continue,
        };
        let spots = state.now().spots(option, &model.session.names());
        guesses.push(Guess { option: position, spots, status });
    }
    guesses
}

/// The message for a click on each mark, by its position. It is the same as for the option in the list.
pub fn choices(model: &Model) -> Vec<Msg> {
    let order =
        model.activity.get::<LessonState>().map(|state| state.now().option_order()).unwrap_or_default();
    let choose = |(number, option)| {
        if model.presentation.is_on {
            PresentMsg::Vote(number).into()
        } else {
            LessonMsg::Answer(option).into()
        }
    };
    (1..).zip(order).map(choose).collect()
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

    fn point_at(model: &mut Model, position: usize) {
        let msg = choices(model).swap_remove(position);
        model.send(msg);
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
        point_at(&mut model, 2);
        assert_eq!(marks(&model), [(2, Chosen)]);
        model.send(LessonMsg::Skip);
        assert_eq!(marks(&model), [(1, Right), (2, Wrong)]);
        assert!(state(&model).record().contains("chose=successor:0"));
    }

    #[test]
    fn letters_follow_the_picture_if_the_options_are_of_one_kind() {
        let order = |name| {
            let chapter = Chapter::named(name).expect("a chapter");
            chapter.lesson(Lang::English).expect("a lesson").steps[cards_with_spots(chapter)[0]]
                .option_order()
        };
        assert_eq!(order("03-leader-dies"), [1, 2, 0], "brokers 3, 1 and 2");
        assert_eq!(order("09-zombie-leader"), [2, 1, 0], "broker 2, neither and broker 1");
        assert_eq!(order("19-where-the-offset-is-committed"), [2, 1, 0], "offsets 6, 3 and 0");
        assert_eq!(order("04-isr"), [0, 1, 2], "a controller and two brokers");
    }

    #[test]
    fn in_a_presentation_pointing_is_a_vote_that_can_be_changed() {
        let mut model = open(Lang::English, "03-leader-dies", 3);
        model.send(PresentMsg::Toggle);
        point_at(&mut model, 0);
        point_at(&mut model, 1);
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
