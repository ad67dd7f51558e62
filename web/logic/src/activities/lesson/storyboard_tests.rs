//! Key beats and folded steps, as a student sees them.

use super::LessonMsg;
use super::pacing_tests::{answer_first, open, state, watch_all};
use crate::activities::compare::CompareMsg;
use crate::i18n::Lang;
use crate::model::activity::OpenActivity;
use crate::model::{Model, PageMsg, TimeMsg};
use kraftscope_tutorials::CHAPTERS;

/// The press that starts a card, and one on *Continue*.
const MAX_PRESSES: usize = 2;

fn sentence(model: &Model) -> String {
    model.caption().map(|caption| caption.sentence()).unwrap_or_default()
}

/// Plays the open card, and returns what is wrong with the way to its key beat.
fn play_card(model: &mut Model) -> Option<String> {
    let card = state(model).now().clone();
    let mut presses = 0;
    if !card.script.is_empty() {
        answer_first(model);
        presses = watch_all(model, &mut Vec::new()).len();
    }
    if card.goal.is_some() {
        model.send(LessonMsg::Solve);
        presses = presses.max(watch_all(model, &mut Vec::new()).len());
    }
    if presses == 0 {
        None
    } else if !model.rests_on_key_beat() || !state(model).is_done() || sentence(model).is_empty() {
        Some("does not rest on a key beat".to_owned())
    } else {
        (presses > MAX_PRESSES).then(|| format!("needs {presses} presses"))
    }
}

/// Each card is played as if it were opened from a link, when none of its captions is familiar.
#[test]
fn every_card_rests_on_its_key_beat_within_two_presses() {
    let mut problems = Vec::new();
    for lang in Lang::WRITTEN {
        for chapter in test_support::sample_unless_ci(CHAPTERS, 6) {
            let mut model = open(lang, chapter.name, 0);
            while state(&model).has_next() {
                let next = state(&model).index + 1;
                let place = format!("{} {} card {next}", chapter.name, lang.tag());
                let OpenActivity::Lesson(lesson) = &mut model.activity else { panic!("no lesson is open") };
                lesson.shown_texts = std::rc::Rc::default();
                problems.extend(play_card(&mut model).map(|problem| format!("{place} {problem}")));
                model.send(LessonMsg::Card(next));
                let start = state(&model).lesson.opening(next).expect("the lesson runs");
                assert!(state(&model).now().sums_up() || model.session.text() == start.to_text(), "{place}");
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_custom_lesson_that_needs_the_old_timing_plays_every_card() {
    let text = include_str!("../../../../../tutorials/tests/release-0.1.0/lesson-08.txt");
    let mut model = Model::after(LessonMsg::Read(text.to_owned()));
    while state(&model).has_next() {
        assert_eq!(play_card(&mut model), None, "{}", state(&model).now().title);
        model.send(LessonMsg::Next);
    }
    assert_eq!(state(&crate::activities::open::reloaded(&model)).lesson, state(&model).lesson);
}

#[test]
fn an_election_is_one_step_in_both_directions() {
    let mut model = open(Lang::English, "32-two-sites", 1);
    let mut seen = Vec::new();
    model.send(LessonMsg::Answer(0));
    watch_all(&mut model, &mut seen);
    assert_eq!(seen.len(), 3);
    assert_eq!(seen[1].sentence, "East elects controller 2, which fences West's brokers.");
    for viewing in seen.iter().rev() {
        model.send(TimeMsg::Back);
        assert_eq!(sentence(&model), viewing.sentence);
    }
}

#[test]
fn skipping_rests_on_the_key_beat_and_the_next_card_starts_after_the_script() {
    let mut model = open(Lang::English, "07-last-replica-standing", 6);
    model.send(LessonMsg::Answer(0));
    model.send(LessonMsg::Skip);
    model.send(TimeMsg::Forward);
    assert!(sentence(&model).contains("leaves the ELR") && model.session.holds("fenced broker-1"));
    model.send(LessonMsg::Next);
    assert!(model.session.holds("unfenced broker-1"));
}

#[test]
fn an_authored_caption_follows_the_language() {
    let mut model = open(Lang::English, "20-scaling-out", 0);
    model.send(LessonMsg::Answer(0));
    model.send(LessonMsg::Skip);
    assert_eq!(sentence(&model), "A minute later, broker 4 is still empty.");
    model.send(PageMsg::SetLang(Lang::Chinese));
    assert_eq!(sentence(&model), "一分钟后，broker 4 仍然是空的。");
}

#[test]
fn a_card_without_a_valid_key_beat_plays_every_beat() {
    for (block, has_notice) in [("", false), ("```beats\nkey truncate\n```", true)] {
        let mut model = Model::sample();
        model.send(LessonMsg::Read(format!(
            "# A\n```genesis\nbrokers 3\n----\nuntil ready\n```\n## B\n\
             ```scenario\ncrash broker-1\nuntil fenced broker-1\n```\n{block}\n"
        )));
        model.send(LessonMsg::Run);
        assert_eq!(model.notice().is_some(), has_notice);
        let mut seen = Vec::new();
        watch_all(&mut model, &mut seen);
        assert!(seen.len() >= 3 && model.session.holds("fenced broker-1"), "{seen:?}");
    }
}

#[test]
fn a_solution_ticks_each_goal_as_soon_as_the_picture_shows_it() {
    let mut model = open(Lang::English, "20-scaling-out", 5);
    model.send(LessonMsg::Solve);
    let mut counts = Vec::new();
    while model.playback.end().is_some() {
        counts.push(state(&model).parts.iter().filter(|part| part.is_met()).count());
        model.send(TimeMsg::Forward);
        model.complete_step();
    }
    assert_eq!(counts.first(), Some(&0));
    assert!(counts.last() > Some(&0), "{counts:?}");
}

#[test]
fn the_timer_race_plays_unfolded_and_no_step_after_a_question_is_called_skipped() {
    let mut model = open(Lang::English, "12-why-not-raft-per-partition", 1);
    model.send(LessonMsg::Answer(1));
    model.pass(100.0, || true);
    assert!(model.reel.shot().is_some_and(|shot| shot.beat.is_lapse() && shot.origin.is_none()));
    while model.plays_beats() {
        assert!(model.shown_caption().is_none_or(|caption| !caption.sentence().starts_with("Skipping")));
        model.pass(100.0, || true);
    }
}

#[test]
fn a_step_can_be_shown_again_by_its_index() {
    let mut model = open(Lang::English, "03-leader-dies", 0);
    model.send(TimeMsg::Forward);
    model.complete_step();
    let shown = (model.step_index(), model.position(), sentence(&model));
    assert_eq!(shown.0, Some(0));
    model.send(TimeMsg::ToStart);
    assert_eq!(model.step_index(), None);
    model.show_step(0);
    assert_eq!((model.step_index(), model.position(), sentence(&model)), shown);
}

#[test]
fn a_card_keeps_its_key_beat_beneath_a_comparison() {
    let mut model = open(Lang::English, "03-leader-dies", 0);
    model.send(LessonMsg::Run);
    model.send(LessonMsg::Skip);
    let key = model.key_beat().cloned().expect("a key beat");
    model.send(CompareMsg::Toggle);
    assert!(model.is_comparing() && model.key_beat().is_none());
    model.send(CompareMsg::Close);
    assert_eq!(model.key_beat(), Some(&key));
}
