//! Homework: every kind of item is answered and graded, with stand-ins for the incidents and the labs.

use super::*;
use kraftscope_core::history::History;
use kraftscope_tutorials::incidents::ReplayedShift;
use kraftscope_tutorials::{Beginning, CHAPTERS, Lesson, challenges};
use kraftscope_tutorials::{Challenge, Item, ItemKind};
use kraftscope_words::Lang;
use std::sync::atomic::{AtomicU32, Ordering};

const TEXT: &str = "task 3
title Replication
say Due on Friday.
enter name
? Why?
item lesson 04-isr
item challenge 02-another-leader
item lab high-watermark
item incident 01-missing-copies
";

fn replay(_: &str, seed: u64, commands: &[String]) -> Result<ReplayedShift, String> {
    let failure = (!commands.contains(&format!("fix {seed}"))).then(|| "still broken".to_owned());
    Ok(ReplayedShift { failure, decisions: commands.len() as u32, run: String::new() })
}

fn judge(_: &str, rule: &str) -> Result<bool, String> {
    if rule == "(" { Err("unexpected end".into()) } else { Ok(rule == "min(\n  isr)") }
}

fn task() -> Task {
    Task::read(TEXT).expect("a task")
}

fn grader() -> Grader {
    Grader::with_incidents(task(), replay).expect("known items").with_labs(judge)
}

fn script(mut history: History, lines: &[String]) -> String {
    let begins = Beginning::of(&history);
    Lesson::play(&mut history, lines).expect("it can be played");
    Answer::script_of(&begins, &history).join("\n")
}

/// Correct work on an item.
fn solve(item: &Item) -> Work {
    let mut work = Work::new(item.clone());
    match item.kind {
        ItemKind::Lesson => {
            let lesson = item.lesson().expect("a lesson");
            lesson.correct_options().into_iter().for_each(|(index, option)| work.choose(index, option));
            for (index, card) in lesson.cards.iter().enumerate() {
                let Some(goal) = &card.goal else { continue };
                work.reach(index, &script(lesson.goal_start(index).expect("a run"), &goal.solution));
            }
        }
        ItemKind::Challenge => {
            let level = Challenge::read(kraftscope_tutorials::challenge_source(&item.name).expect("a file"))
                .expect("a level");
            work.play(&script(level.history().expect("a run"), &level.solutions[0]));
        }
        ItemKind::Lab => work.write_rule("min(\n  isr)"),
        ItemKind::Drill => {}
        ItemKind::Incident => work.run_shift(7, &["fix 7".into()]),
    }
    work
}

fn grade(grader: &Grader, who: &str, work: Vec<Work>) -> Mark {
    let text = Answer::of_work(grader.task(), who, vec![Reply::Wrote("So.".into())], work).text();
    assert!(text.starts_with("answer 7\n"), "{text}");
    let mut found = Found::default();
    gather("Anna Schmidt_7_assignsubmission_file/answer.txt", text.as_bytes(), &mut found);
    grader.grade(&found.answers[0])
}

fn all_work() -> Vec<Work> {
    task().items.iter().map(solve).collect()
}

#[test]
fn homework_is_one_text_whose_id_depends_on_the_items_but_not_on_their_order() {
    assert_eq!(Task::read(&task().text()), Ok(task()));
    assert!(task().text().starts_with(&TEXT.replace("task 3", "task 5")));
    let mut other = task();
    other.items.reverse();
    assert_eq!(other.id(), task().id());
    other.items.pop();
    assert_ne!(other.id(), task().id());
    let single = Task::read("task 2\nincident 01-missing-copies\n").expect("a task");
    assert_eq!(single.as_homework().expect("homework").items, task().items[3..]);
}

#[test]
fn invalid_and_unknown_items_are_reported() {
    for (more, said) in [
        ("item quiz 1", "is not an item"),
        ("item lesson", "is not an item"),
        ("item lab vote&lang=zh", "is not an item"),
        ("item lesson 04-isr", "listed twice"),
        ("incident 02-stalled-invoices", "make it an item"),
    ] {
        assert!(
            Task::read(&format!("{TEXT}{more}\n")).is_err_and(|error| error.message.contains(said)),
            "{more}"
        );
    }
    for kind in ["lesson", "challenge", "lab"] {
        let task = Task::read(&format!("task 3\nitem {kind} none\n")).expect("a task");
        assert_eq!(Grader::new(task).err(), Some(format!("there is no {kind} 'none'")));
    }
}

#[test]
fn one_answer_covers_every_kind_of_item_in_any_order() {
    let mut mark = grade(&grader(), "Anna Schmidt", all_work().into_iter().rev().collect());
    let points: Vec<u32> = mark.items.iter().map(|item| item.points).collect();
    assert_eq!((mark.verdict, points), (Verdict::Solved, vec![5, 5, 5, 5]), "{mark:?}");
    assert_eq!((mark.points(), mark.max_points()), (20.0, 21));
    mark.replies[0].percent = Some(50);
    assert_eq!((mark.points(), mark.max_points()), (20.5, 21));
    mark.omit_free_text();
    assert_eq!((mark.points(), mark.max_points()), (20.0, 20));
}

#[test]
fn only_replayed_work_and_first_choices_earn_points() {
    let mut work = all_work();
    let (card, option) = work[0].item.lesson().expect("a lesson").correct_options()[0];
    work[0].lines.insert(0, format!("chose {} {}", card + 1, option + 2));
    work[..2].iter_mut().for_each(|work| work.lines.retain(|line| !line.starts_with('@')));
    work[2].lines = vec!["rule max(isr)".into()];
    work[3].lines.clear();
    let mark = grade(&grader(), "", work);
    let results: Vec<(Verdict, u32)> = mark.items.iter().map(|item| (item.verdict, item.points)).collect();
    assert_eq!(results, [(Verdict::Open, 3), (Verdict::Open, 0), (Verdict::Open, 0), (Verdict::Missing, 0)]);
    assert_eq!((mark.verdict, mark.items[2].rule.as_str()), (Verdict::Open, "max(isr)"));
}

#[test]
fn a_rule_is_judged_once_and_only_with_the_hook() {
    static CALLS: AtomicU32 = AtomicU32::new(0);
    let lab = Task::read("task 3\nitem lab vote\n").expect("a task");
    let work = |rule: &str| vec![Work { item: lab.items[0].clone(), lines: vec![format!("rule {rule}")] }];
    let plain = Grader::new(lab.clone()).expect("a lab");
    assert_eq!(grade(&plain, "", work("x")).items[0].verdict, Verdict::Impossible);
    let grader = plain.with_labs(|name, rule| {
        CALLS.fetch_add(1, Ordering::Relaxed);
        judge(name, rule)
    });
    let verdicts = ["x", "(", "x", "("].map(|rule| grade(&grader, "", work(rule)).items[0].verdict);
    assert_eq!(
        (&verdicts[2..], CALLS.load(Ordering::Relaxed)),
        (&[Verdict::Open, Verdict::Unreadable][..], 2)
    );
}

#[test]
fn the_table_flags_another_name_and_a_copied_item() {
    let grader = grader();
    let copy = Mark { who: "Ben".into(), typed: "ben".into(), ..grade(&grader, "", all_work().split_off(3)) };
    let marks = [grade(&grader, "Cem", all_work()), copy];
    let rows = table(&task(), &marks, &|key, _| key.to_owned());
    assert_eq!((rows[0][5].as_str(), rows[1][0].as_str()), ("lesson 04-isr", "Anna Schmidt"));
    assert_eq!(rows[1][5..10], ["5", "5", "5", "5", "grade.typed; grade.same; grade.unscored"]);
    assert_eq!(rows[2][5..10], ["0", "0", "0", "5", "grade.same; grade.unfinished; grade.unscored"]);
}

#[test]
fn every_lesson_and_challenge_earns_full_points_with_its_solution() {
    let lessons = CHAPTERS.iter().map(|chapter| format!("lesson {}", chapter.name));
    let groups = challenges(Lang::English).expect("the challenges").into_iter();
    let levels =
        groups.flat_map(|group| group.challenges).map(|challenge| format!("challenge {}", challenge.name));
    for item in lessons.chain(levels) {
        let grader =
            Grader::new(Task::read(&format!("task 3\nitem {item}\n")).expect("a task")).expect("known");
        let mark = grade(&grader, "", vec![solve(&grader.task().items[0])]);
        let ItemMark { verdict, detail, points, max, .. } = &mark.items[0];
        assert_eq!((*verdict, points), (Verdict::Solved, max), "{item}: {detail}");
    }
}
