//! Lessons, played frame by frame by a student who presses the main button.

use super::pacing::{MAX_UNATTENDED_MS, reading_ms};
use super::{Attempt, LessonMsg, LessonState};
use crate::i18n::Lang;
use crate::model::coursework::State;
use crate::model::experiment;
use crate::model::{ActMsg, Model, Theme, TimeMsg};
use kraftscope_core::beats::Kind;
use kraftscope_tutorials::{CHAPTERS, Inline};
use std::collections::BTreeSet;
use std::rc::Rc;

const FRAME: f64 = 100.0;
/// A task plays in one stretch, in milliseconds.
const MAX_TASK_MS: f64 = 150_000.0;

pub(super) fn open(lang: Lang, name: &str, card: usize) -> Model {
    let mut model = Model::opening(lang, Theme::Auto);
    model.send(LessonMsg::OpenAt(name.into(), card));
    model
}

pub(super) fn state(model: &Model) -> &LessonState {
    model.activity.lesson().expect("a lesson is open")
}

pub(super) fn main_label(model: &Model) -> &'static str {
    state(model).buttons(model.playback.end().is_some(), model.playback.is_playing(), false).main.label
}

pub(super) fn press(model: &mut Model) {
    let buttons = state(model).buttons(model.playback.end().is_some(), model.playback.is_playing(), false);
    model.send(buttons.main.msg.expect("the button is enabled"));
}

/// Chooses the first option, and goes on to the card's script, past a story or an act.
pub(super) fn answer_first(model: &mut Model) {
    model.send(LessonMsg::Answer(0));
    model.send(LessonMsg::Run);
}

/// What the student saw of one beat.
#[derive(Debug)]
pub(super) struct Viewing {
    pub(super) sentence: String,
    why: String,
    kind: Kind,
    /// Whether the caption was hidden when the beat began.
    is_last: bool,
    /// The milliseconds before the motion, of the motion, and after it. A pause makes the last infinite.
    phases: [f64; 3],
}

/// Plays until the run stops by itself, and returns how many milliseconds that took.
pub(super) fn watch(model: &mut Model, seen: &mut Vec<Viewing>) -> f64 {
    let mut wall = 0.0;
    let mut last = model.reel.shot().map(|shot| Rc::clone(&shot.beat));
    while model.plays_beats() {
        model.pass(FRAME, || true);
        wall += FRAME;
        let limit = if state(model).is_acting() { MAX_TASK_MS } else { 60_000.0 };
        assert!(wall < limit, "{}: the run does not stop", state(model).chapter.name);
        let Some(shot) = model.reel.shot() else { continue };
        if last.replace(Rc::clone(&shot.beat)).is_none_or(|last| !Rc::ptr_eq(&last, &shot.beat)) {
            let caption = model.caption_of(&shot.beat);
            let sentence = caption.sentence();
            let kind = shot.beat.kind;
            seen.push(Viewing {
                sentence,
                why: caption.why,
                kind,
                is_last: model.reel.is_caption_pending(),
                phases: [0.0; 3],
            });
        }
        if let Some(viewing) = seen.last_mut() {
            viewing.phases[usize::from(shot.progress > 0.0) + usize::from(shot.progress >= 1.0)] += FRAME;
        }
    }
    wall
}

/// Plays, and presses *Continue* as often as needed. Returns the duration of each stretch.
pub(super) fn watch_all(model: &mut Model, seen: &mut Vec<Viewing>) -> Vec<f64> {
    let mut stretches = vec![watch(model, seen)];
    while main_label(model) == "lesson.continue" {
        assert!(!model.reel.is_moving() && stretches.len() < 20);
        if let Some(viewing) = seen.last_mut() {
            viewing.phases[2] = f64::INFINITY;
        }
        press(model);
        stretches.push(watch(model, seen));
    }
    if model.rests_on_key_beat()
        && let Some(viewing) = seen.last_mut()
    {
        viewing.phases[2] = f64::INFINITY;
    }
    stretches
}

fn check_reading(name: &str, seen: &[Viewing]) {
    let mut sentences = BTreeSet::new();
    let mut explanations = BTreeSet::new();
    for viewing @ Viewing { sentence, why, kind, is_last, phases: [lead, _, hold] } in seen {
        let is_new = sentences.insert(sentence.replace(|c: char| !c.is_alphabetic(), ""));
        let needed = reading_ms(why) + if is_new { reading_ms(sentence) } else { 0.0 };
        assert!(
            lead + hold + FRAME >= needed && (!is_new || *is_last != (*lead > FRAME)),
            "{name}: {viewing:?}"
        );
        assert!(why.is_empty() || *kind == Kind::Violation || explanations.insert(why), "{name}: {why}");
    }
}

#[test]
fn every_lesson_waits_for_its_reader_and_explains_each_step_once() {
    for lang in Lang::WRITTEN {
        let mut all = Vec::new();
        for chapter in test_support::sample_unless_ci(CHAPTERS, 6) {
            let mut model = open(lang, chapter.name, 0);
            let mut seen = Vec::new();
            while state(&model).has_next() {
                match main_label(&model) {
                    _ if state(&model).open_question().is_some() => answer_first(&mut model),
                    "lesson.skip-task" => model.send(LessonMsg::Solve),
                    // The button would pass optional cards.
                    "lesson.next" => model.send(LessonMsg::Card(state(&model).index + 1)),
                    _ => press(&mut model),
                }
                let stretches = watch_all(&mut model, &mut seen);
                assert!(model.playback.end().is_none(), "{}: the card does not conclude", chapter.name);
                if state(&model).progress().shown {
                    assert_eq!(stretches.len(), 1, "{}: the solution pauses", chapter.name);
                } else {
                    all.extend(stretches.into_iter().filter(|wall| *wall > 0.0));
                }
            }
            check_reading(chapter.name, &seen);
            assert!(state(&model).is_finished(), "{}", chapter.name);
        }
        let longest = all.iter().copied().fold(0.0, f64::max);
        let total = all.iter().sum::<f64>();
        println!("{lang:?}: {} stretches, {total} ms in all, the longest {longest} ms", all.len());
        assert!(longest <= MAX_UNATTENDED_MS, "{longest} ms");
    }
}

#[test]
fn a_repeated_step_is_shorter_and_has_no_explanation() {
    let lines = CHAPTERS[0].source(Lang::English).lines().filter(|line| !line.starts_with("fold "));
    let mut model = Model::after(LessonMsg::Read(lines.collect::<Vec<_>>().join("\n")));
    let mut seen = Vec::new();
    answer_first(&mut model);
    watch_all(&mut model, &mut seen);
    let [first, _, _, _, second, ..] = seen.as_slice() else { panic!("{seen:?}") };
    assert!(!first.why.is_empty() && second.why.is_empty() && first.kind == second.kind);
    assert!(second.phases.iter().sum::<f64>() < first.phases.iter().sum::<f64>() / 3.0, "{seen:?}");
    model.send(TimeMsg::Play);
    model.pass(FRAME, || true);
    assert_eq!(model.caption().map(|it| it.why).as_ref(), Some(&first.why), "a replay explains it again");
}

#[test]
fn an_authors_caption_appears_when_its_timer_has_run() {
    let mut model = open(Lang::English, "03-leader-dies", 0);
    model.send(TimeMsg::Forward);
    while model.reel.is_moving() {
        assert!(model.reel.is_caption_pending());
        model.pass(FRAME, || true);
    }
    assert_eq!(model.reel.shot().map(|shot| shot.beat.kind), Some(Kind::Idle));
    assert!(!model.reel.is_caption_pending());
}

#[test]
fn after_a_single_step_the_main_button_continues() {
    let mut model = open(Lang::English, "01-partition", 2);
    model.send(TimeMsg::Forward);
    watch(&mut model, &mut Vec::new());
    assert_eq!(main_label(&model), "lesson.continue");
}

#[test]
fn the_first_lesson_has_no_caption_with_a_later_word() {
    let mut model = open(Lang::English, "01-partition", 3);
    let mut seen = Vec::new();
    model.send(LessonMsg::Answer(2));
    watch_all(&mut model, &mut seen);
    let sentences: Vec<_> = seen.iter().map(|it| it.sentence.as_str()).collect();
    assert_eq!(
        sentences,
        [
            "Producer 1 sends an order to the leader.",
            "Both followers asked for position 0. The leader answers with tea."
        ]
    );
}

fn attempt(model: &mut Model, line: &str) {
    model.send(ActMsg::Line(line.into()));
    watch(model, &mut Vec::new());
}

#[test]
fn a_task_plays_to_its_result_with_no_press_but_its_actions() {
    let mut unfinished = Vec::new();
    for chapter in test_support::sample(CHAPTERS, 6) {
        let lesson = chapter.lesson(Lang::English).expect("a lesson");
        let card = lesson.cards.iter().position(|card| card.goal.is_some()).expect("a task");
        let solution = &lesson.cards[card].goal.as_ref().expect("a task").solution;
        let last = solution.iter().rposition(|line| !line.starts_with("until ") && !line.starts_with("run "));
        let last = last.expect("an action");
        let mut model = open(Lang::English, chapter.name, card);
        model.send(LessonMsg::Retry);
        model.session.play(&solution[..last]).expect("the solution runs");
        model.follow();
        model.send(ActMsg::Line(solution[last].clone()));
        let wall = watch(&mut model, &mut Vec::new());
        println!("{}: {wall} ms", chapter.name);
        unfinished.extend((!state(&model).progress().reached).then_some(chapter.name));
    }
    assert!(unfinished.is_empty(), "{unfinished:?}");
}

#[test]
fn a_task_that_needs_another_action_waits_with_the_same_buttons() {
    let mut model = open(Lang::English, "01-partition", 7);
    let buttons = state(&model).buttons(false, false, false);
    attempt(&mut model, "start broker-3");
    assert!(model.session.holds("isr orders-0 has broker-3") && !state(&model).progress().reached);
    for playing in [false, true] {
        assert_eq!(state(&model).buttons(false, playing, false), buttons);
    }
}

#[test]
fn a_task_never_pauses_without_a_prompt() {
    let mut model = open(Lang::English, "06-epochs-all-the-way-down", 8);
    for line in ["shutdown broker-1", "shutdown broker-2"] {
        attempt(&mut model, line);
        assert!(experiment::prompt(&model).is_some(), "{line}");
    }
}

#[test]
fn a_task_is_done_only_when_its_new_leader_knows() {
    let mut model = open(Lang::English, "14-claims-checked", 6);
    model.send(ActMsg::Line("start controller-1".into()));
    model.send(ActMsg::Line("start controller-2".into()));
    while model.plays_beats() && !state(&model).progress().reached {
        model.pass(FRAME, || true);
    }
    assert!(state(&model).progress().reached && model.session.holds("leads broker-2 orders-0"));
}

#[test]
fn a_right_first_move_is_never_answered_with_try_again() {
    for chapter in test_support::sample_unless_ci(CHAPTERS, 6).into_iter().chain(&CHAPTERS[..3]) {
        let lesson = chapter.lesson(Lang::English).expect("a lesson");
        let card = lesson.cards.iter().position(|card| card.goal.is_some()).expect("a task");
        let goal = lesson.cards[card].goal.as_ref().expect("a task");
        for line in goal.actions() {
            let mut model = open(Lang::English, chapter.name, card);
            model.send(LessonMsg::Retry);
            attempt(&mut model, line);
            assert_eq!(state(&model).setback(false), None, "{}: {line}", chapter.name);
        }
    }
}

#[test]
fn a_wrong_action_is_explained_and_the_goal_can_be_tried_again() {
    let mut model = open(Lang::English, "18-rebalance", 7);
    model.send(LessonMsg::Hint);
    attempt(&mut model, "crash consumer-2");
    let text: String = state(&model).mistake().expect("a mistake").iter().map(Inline::text).collect();
    assert!(text.contains("45 seconds") && main_label(&model) == "lesson.retry", "{text}");
    let rest = ["start consumer-3", "shutdown consumer-1", "until down consumer-1 and consumed > 0"];
    model.session.play(&rest.map(str::to_owned)).expect("the partitions move in the end");
    model.report_move();
    assert!(!state(&model).progress().reached);
    press(&mut model);
    assert_eq!((state(&model).progress().hints, state(&model).mistake()), (1, None));
    model.send(ActMsg::Line("start consumer-3".into()));
    model.send(ActMsg::Line("shutdown consumer-1".into()));
    attempt(&mut model, "shutdown consumer-2");
    assert_eq!(main_label(&model), "lesson.next");
}

#[test]
fn an_action_that_the_goal_does_not_need_is_pointed_out() {
    let mut model = open(Lang::English, "08-unclean-election", 5);
    model.send(ActMsg::Line("pause consumer-1".into()));
    watch(&mut model, &mut Vec::new());
    assert_eq!(
        (state(&model).progress().attempt, main_label(&model)),
        (Attempt::Unneeded, "lesson.skip-task")
    );
    attempt(&mut model, "start broker-2");
    assert!(state(&model).progress().reached);
}

#[test]
fn a_goal_plays_on_until_its_new_leader_is_in_the_picture() {
    for (name, card, lines, result) in [
        ("14-claims-checked", 6, &["start controller-1", "start controller-2"], "leads broker-2 orders-0"),
        ("03-leader-dies", 7, &["crash broker-1", "crash broker-2"], "leads broker-3 orders-0"),
    ] {
        let mut model = open(Lang::English, name, card);
        let (last, first) = lines.split_last().expect("an action");
        first.iter().for_each(|line| model.send(ActMsg::Line((*line).into())));
        attempt(&mut model, last);
        assert!(state(&model).progress().reached && model.session.holds(result), "{name}");
    }
}

#[test]
fn closing_the_stuck_consumer_is_not_called_impossible() {
    let mut model = open(Lang::English, "24-consumer-lag", 5);
    model.send(ActMsg::Line("shutdown consumer-1".into()));
    assert!(model.notice().is_none());
}

#[test]
fn a_lesson_with_a_skipped_task_is_not_done_until_the_task_is() {
    let mut model = open(Lang::English, "08-unclean-election", 5);
    assert_eq!(main_label(&model), "lesson.skip-task");
    press(&mut model);
    press(&mut model);
    let record = state(&model).record();
    let mut later = Model::sample();
    later.add_record(record);
    assert_eq!(later.state_of("08-unclean-election"), State::Begun);
    later.send(LessonMsg::Open("08-unclean-election".into()));
    assert_eq!((state(&later).index, main_label(&later)), (7, "lesson.to-task"));
    press(&mut later);
    attempt(&mut later, "start broker-2");
    press(&mut later);
    press(&mut later);
    later.context.add_record(state(&later).record());
    assert_eq!(later.state_of("08-unclean-election"), State::Done);
}

#[test]
fn a_task_before_the_card_of_an_older_record_still_counts() {
    let mut model = Model::sample();
    model.merge_records("36-stalled-uploads v2 6 1,2,0,-,1,-,2,-");
    model.send(LessonMsg::Open("36-stalled".into()));
    model.send(LessonMsg::Next);
    assert!(state(&model).record().ends_with(" done"));
}
