//! What a card marks in the picture, and what a click on a mark does: options, the targets of an act, or pins.

use super::stops::{self, Stop};
use super::{LessonMsg, LessonState, contrast};
use crate::model::{Model, Msg, PresentMsg};
use kraftscope_scenes::guess::{Guess, GuessStatus, MarkStyle};
use kraftscope_tutorials::{CardAct, Target};

/// The act whose targets are marked. A speaker only presses on.
fn shown_act(model: &Model) -> Option<CardAct> {
    if model.presentation.is_on { None } else { model.activity.lesson()?.open_act() }
}

/// How the marks look.
pub fn style(model: &Model) -> MarkStyle {
    match model.activity.lesson() {
        Some(state) if state.now().has_pins() => MarkStyle::Pins,
        _ if shown_act(model).is_some_and(|act| act.targets.len() == 1) => MarkStyle::Action,
        _ => MarkStyle::Options,
    }
}

/// The marks of the open card.
pub fn guesses(model: &Model) -> Vec<Guess> {
    let Some(state) = model.activity.lesson() else { return Vec::new() };
    // Half of the stage has no room for them.
    if contrast::shown(model).is_some() {
        return Vec::new();
    }
    let names = model.session.names();
    if let Some(act) = shown_act(model) {
        let clicked = state.progress().clicked;
        let is_settled = clicked.is_some_and(|number| act.targets[number].is_right);
        let guess = |(option, target): (usize, &Target)| {
            let status = match (clicked == Some(option), is_settled) {
                (true, true) => GuessStatus::Right,
                (true, false) => GuessStatus::Wrong,
                (false, true) => return None,
                (false, false) => GuessStatus::Open,
            };
            Some(Guess { option, spots: target.spots(&names), status })
        };
        return act.targets.iter().enumerate().filter_map(guess).collect();
    }
    let pins = state.now().pins(&names).into_iter().enumerate();
    pins.map(|(option, spots)| Guess { option, spots, status: GuessStatus::Right })
        .chain(options(model, state))
        .collect()
}

/// Every option while the question is open, then the chosen one, and with the verdict also the correct one.
/// The picture knows an option by its position in the list, which gives it its letter.
fn options(model: &Model, state: &LessonState) -> Vec<Guess> {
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
    if let Some(act) = shown_act(model) {
        return (0..act.targets.len()).map(|number| LessonMsg::Click(number).into()).collect();
    }
    let order = model.activity.lesson().map(|state| state.now().option_order()).unwrap_or_default();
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
    use kraftscope_scenes::{Marks, NARROW_BELOW, Stage};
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
        let steps = chapter.lesson(Lang::English).expect("a lesson").cards;
        (0..steps.len()).filter(|card| (0..3).any(|option| steps[*card].has_spots(option))).collect()
    }

    /// The options that a click on their badge chooses.
    fn clickable(model: &Model, size: (f64, f64)) -> BTreeSet<usize> {
        let picture = model.words(|words| {
            let stage = Stage { hidden: &model.hidden(), ..Stage::new(*words, model.subject(), size) };
            let snapshot = model.session.snapshot(model.subject());
            let marks = guesses(model);
            let stage =
                Stage { marks: Marks { guesses: &marks, style: style(model), record_label: None }, ..stage };
            stage.still(&snapshot, model.session.now())
        });
        let badges = picture.guesses().map(|(_, [_, badge])| badge.middle());
        badges
            .filter_map(|at| picture.guess_at(Point::new(at.x * picture.scale, at.y * picture.scale)))
            .collect()
    }

    #[test]
    fn a_guess_stays_marked_during_the_run_and_is_judged_after_it() {
        let mut model = open(Lang::English, "09-zombie-leader", 2);
        assert_eq!(marks(&model), [(0, Open), (2, Open)]);
        point_at(&mut model, 2);
        assert_eq!(marks(&model), [(2, Chosen)]);
        model.send(LessonMsg::Skip);
        assert_eq!(marks(&model), [(0, Right), (2, Wrong)]);
        assert!(state(&model).record().contains("writes:0"));
    }

    #[test]
    fn letters_follow_the_picture_if_the_options_are_of_one_kind() {
        let order = |name| {
            let chapter = Chapter::named(name).expect("a chapter");
            chapter.lesson(Lang::English).expect("a lesson").cards[cards_with_spots(chapter)[0]]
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
    fn each_core_lesson_has_an_act_before_its_task_and_every_act_and_pin_is_in_the_picture() {
        for chapter in TRACKS[0].chapters() {
            let steps = chapter.lesson(Lang::English).expect("a lesson").cards;
            assert!(steps.iter().take_while(|card| card.goal.is_none()).any(|card| card.act.is_some()));
            assert!(steps.last().is_some_and(|card| card.has_pins()), "{}", chapter.name);
            for (index, card) in steps.iter().enumerate().filter(|(_, it)| it.act.is_some() || it.has_pins())
            {
                let mut model = open(Lang::English, chapter.name, index);
                if let Some(right) = card.predict.iter().flat_map(|it| &it.answers).position(|it| it.right) {
                    model.send(LessonMsg::Answer(right));
                }
                let count = guesses(&model).len();
                for size in [(1020.0, 719.0), (956.0, 671.0), (390.0, 353.0)] {
                    assert!(
                        count > 0 && clickable(&model, size).len() == count,
                        "{} {index} {size:?}",
                        chapter.name
                    );
                }
            }
        }
    }

    #[test]
    fn only_the_right_cut_starts_the_script_and_no_cut_is_stored() {
        let mut model = open(Lang::English, "03-leader-dies", 5);
        model.send(LessonMsg::Answer(2));
        let record = state(&model).record();
        point_at(&mut model, 0);
        assert_eq!(marks(&model), [(0, Wrong), (1, Open), (2, Open)]);
        assert!(!state(&model).progress().ran);
        point_at(&mut model, 1);
        assert!(state(&model).progress().ran && state(&model).record() == record);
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
