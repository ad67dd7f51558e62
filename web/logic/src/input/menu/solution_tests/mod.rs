//! Every challenge and lesson task is solved by pointing, at reading speed, and its texts name only controls that exist.

mod reader;
mod texts;

use crate::activities::challenge::ChallengeMsg;
use crate::activities::lesson::LessonMsg;
use crate::i18n::Lang;
use crate::model::Model;
use kraftscope_tutorials::{Block, CHAPTERS, Card, ChallengeText, Inline, TRACKS, read_challenges, verb};
use reader::Reader;

fn challenges(lang: Lang) -> Vec<ChallengeText> {
    let path = format!("{}/../../tutorials/challenges/{}.md", env!("CARGO_MANIFEST_DIR"), lang.tag());
    let groups = read_challenges(&std::fs::read_to_string(path).expect("a file")).expect("challenges");
    groups.into_iter().flat_map(|group| group.challenges).collect()
}

/// What goes wrong with a solution, and with the task's instructions and hints.
fn problems(
    name: &str,
    model: Model,
    solution: &[String],
    text: impl Fn(Lang) -> Vec<Inline>,
) -> Vec<String> {
    let mut reader = Reader { model, seen: Vec::new() };
    if let Err(error) = reader.solve(solution) {
        let session = &reader.model.session;
        let done = session.user_interventions().into_iter();
        let done: Vec<String> = done.map(|it| format!("{} {}", it.time, session.line(&it.action))).collect();
        return vec![format!("{name}: {error}, after: {}", done.join(", "))];
    }
    let mut problems = Vec::new();
    let lines = solution.iter().filter(|line| !matches!(verb(line), Some("run" | "until"))).count() as u32;
    if let Some(actions) = reader.model.activity.challenge().and_then(|attempt| attempt.solved)
        && actions > lines
    {
        problems.push(format!("{name}: a solution of {lines} actions counts as {actions}"));
    }
    for lang in Lang::WRITTEN {
        let text: String = text(lang).iter().map(Inline::text).collect();
        for control in texts::controls(&text) {
            if !reader.seen.iter().any(|seen| seen.0 == lang && seen.1.contains(&control.to_lowercase())) {
                problems.push(format!("{name}: there is no “{control}”"));
            }
        }
    }
    problems
}

#[test]
fn every_challenge_is_solved_by_pointing_at_reading_speed() {
    let mut found = Vec::new();
    for (index, challenge) in
        test_support::sample_unless_ci(challenges(Lang::English).into_iter().enumerate(), 6)
    {
        let open = || Model::after(ChallengeMsg::Open(challenge.name.clone()));
        let text = |lang| {
            let ChallengeText { task, hints, .. } = challenges(lang).swap_remove(index);
            task.iter().flat_map(Block::runs).cloned().chain(hints.concat()).collect()
        };
        for solution in &open().activity.challenge().expect("a challenge").definition.solutions {
            found.extend(problems(&challenge.name, open(), solution, text));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

/// The page when it is the student's turn on this card.
fn at_task(lesson: &str, index: usize, card: &Card) -> Model {
    let mut model = Model::after(LessonMsg::OpenAt(lesson.into(), index));
    if !card.script.is_empty() {
        model.send(LessonMsg::Run);
        model.send(LessonMsg::Skip);
    }
    model
}

/// The tasks of the core course teach the controls, so one click may solve them.
#[test]
fn the_first_item_of_a_menu_solves_no_task_after_the_core_course() {
    let mut found = Vec::new();
    let later = CHAPTERS.iter().filter(|chapter| TRACKS[0].chapters().all(|core| core.name != chapter.name));
    for chapter in test_support::sample_unless_ci(later, 6) {
        let lesson = chapter.lesson(Lang::English).expect("a lesson");
        for (card, step) in lesson.cards.iter().enumerate() {
            let Some(goal) = &step.goal else { continue };
            let reader = Reader { model: at_task(chapter.name, card, step), seen: Vec::new() };
            let mut items = reader.first_items();
            assert!(!items.is_empty(), "{} has no menu", chapter.name);
            items.retain(|item| goal.is_reached_by(reader.model.session.history(), &item.actions));
            found.extend(items.iter().map(|item| format!("{}: {}", chapter.name, item.label(Lang::English))));
        }
    }
    found.dedup();
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn every_lesson_task_is_solved_by_pointing_at_reading_speed() {
    let mut found = Vec::new();
    for chapter in test_support::sample_unless_ci(CHAPTERS, 6) {
        let cards = |lang| chapter.lesson(lang).expect("a lesson").cards;
        for (index, card) in cards(Lang::English).iter().enumerate() {
            let Some(goal) = &card.goal else { continue };
            let model = at_task(chapter.name, index, card);
            let text = |lang| {
                let goal = cards(lang).swap_remove(index).goal.expect("the same task");
                [goal.text, goal.hints.concat()].concat()
            };
            found.extend(problems(chapter.name, model, &goal.solution, text));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}
