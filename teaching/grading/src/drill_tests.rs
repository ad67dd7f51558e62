//! Drills in homework, and the table of what a class missed.

use super::*;
use kraftscope_tutorials::Item;
use kraftscope_tutorials::drill::{self, Drill};
use kraftscope_words::Lang;

const TEXT: &str = "task 4\n? Who?\n- [x] a\n- [ ] b\nitem drill high-watermark-2\nitem lesson 04-isr\n";

fn task() -> Task {
    Task::read(TEXT).expect("a task")
}

/// A round with this many right answers first. The others fit a misconception where possible.
fn round(name: &str, right: u32) -> Work {
    let drill: Drill = name.parse().expect("a drill");
    let seed = seed_without_repeats(drill, 7);
    let mut work = Work::new(drill.into());
    work.begin_drill(seed);
    let mut series = drill::Series::new(seed);
    for index in 0..DRILL_QUESTIONS {
        let drill::Question { situation, key, .. } = series.question(drill, index).expect("a question");
        let wrong = situation.choices().into_iter().filter(|choice| *choice != key);
        let wrong = wrong.max_by_key(|choice| situation.misconception(*choice).is_some()).expect("a choice");
        work.decide(if index < right { key } else { wrong }, &situation.to_string());
    }
    work
}

fn grade(who: &str, reply: Reply, work: Vec<Work>) -> Mark {
    let text = Answer::of_work(&task(), who, vec![reply], work).text();
    assert!(text.starts_with("answer 7\n"), "{text}");
    let handed = Submission { from: String::new(), who: String::new(), text: Ok(text) };
    Grader::new(task()).expect("known items").grade(&handed)
}

/// The verdict, the points and the unconfirmed answers of a round with three right answers, after this edit.
fn edited(edit: impl FnOnce(&mut Vec<String>)) -> (Verdict, u32, usize) {
    let mut work = round("high-watermark-2", 3);
    edit(&mut work.lines);
    let mark = grade("", Reply::Nothing, vec![work]).items.remove(0);
    assert_eq!(mark.max, 5);
    (mark.verdict, mark.points, mark.unconfirmed())
}

fn translate(key: &str, args: &[(&str, String)]) -> String {
    args.iter().fold(key.to_owned(), |text, (_, value)| format!("{text} {value}"))
}

#[test]
fn a_drill_item_names_its_rule_and_its_level() {
    let mut task = task();
    assert!(task.text().starts_with(&TEXT.replace("task 4", "task 5")));
    task.items[0] = Item::read("lab high-watermark").expect("a lab");
    assert!(task.text().starts_with("task 5\n") && task.items[0].drill().is_none());
    for item in ["drill vote", "drill vote-4", "drill duplicate-1", "lab vote-2"] {
        assert!(Item::read(item).is_err_and(|error| error.contains("level")), "{item}");
    }
}

#[test]
fn each_right_answer_earns_a_point() {
    assert_eq!(edited(|_| ()), (Verdict::Solved, 3, 0));
    assert_eq!(edited(|lines| lines.truncate(3)), (Verdict::Open, 2, 0));
    assert_eq!(edited(Vec::clear), (Verdict::Missing, 0, 0));
}

#[test]
fn an_answer_keeps_its_points_if_its_seed_gives_other_questions() {
    assert_eq!(edited(|lines| lines[0] = "seed 999".into()), (Verdict::Solved, 3, 5));
}

#[test]
fn an_answer_without_its_situation_is_scored_by_replay_alone() {
    let forget = |lines: &mut Vec<String>| {
        for line in &mut lines[1..] {
            line.truncate(line.rfind(' ').expect("a situation"));
        }
    };
    assert_eq!(edited(forget), (Verdict::Solved, 3, 5));
}

#[test]
fn repeated_surplus_and_unrelated_situations_earn_nothing() {
    assert_eq!(edited(|lines| lines[5] = lines[1].clone()), (Verdict::Open, 3, 1));
    let surplus = round("high-watermark-3", 5).lines.split_off(1);
    assert_eq!(edited(|lines| lines.extend(surplus)), (Verdict::Solved, 3, 0));
    assert_eq!(edited(|lines| *lines = round("vote-2", 5).lines), (Verdict::Open, 0, 5));
}

#[test]
fn a_damaged_round_is_unreadable() {
    for (index, line) in [(0, "seed -1"), (1, "decided maybe"), (1, "decided 4 长"), (2, "seek 3s")] {
        assert_eq!(edited(|lines| lines[index] = line.into()), (Verdict::Unreadable, 0, 0), "{line}");
    }
}

#[test]
fn equal_seeds_are_flagged_in_a_large_class_even_with_other_choices() {
    let mut marks = vec![grade("Cem", Reply::Nothing, vec![Work::new(task().items.remove(0))]); 300];
    marks[0] = grade("Anna", Reply::Nothing, vec![round("high-watermark-2", 5)]);
    marks[1] = grade("Ben", Reply::Nothing, vec![round("high-watermark-2", 4)]);
    assert_eq!(resembles(&marks)[..3], [Some((1, Sign::Deeds)), Some((0, Sign::Deeds)), None]);
    assert!(table(&task(), &marks, &translate)[1][7].starts_with("grade.same-drill Ben"));
}

#[test]
fn what_the_class_missed_most_comes_first_and_each_student_counts_once() {
    let mut lesson = Work::new(task().items.remove(1));
    let options = lesson.item.lesson().expect("a lesson").correct_options();
    lesson.choose(options[0].0, options[0].1);
    lesson.choose(options[1].0, usize::from(options[1].1 == 0));
    let marks = [
        grade("Anna", Reply::Chose(1), vec![round("high-watermark-2", 0)]),
        grade("Anna", Reply::Chose(0), vec![round("high-watermark-2", 5)]),
        grade("Ben", Reply::Chose(1), vec![round("high-watermark-2", 1), lesson]),
    ];
    let rows = missed(&task(), &marks, &[], Lang::English, &translate).split_off(1);
    let shares: Vec<&str> = rows.iter().map(|row| row[0].as_str()).collect();
    assert_eq!(shares, ["missed.share 100 1 1", "missed.share 50 1 2", "missed.share 40 4 10"]);
    assert!(rows[0][1].ends_with(&format!(" {}", options[1].0 + 1)) && rows[0][2].ends_with('?'), "{rows:?}");
    assert_eq!(rows[1][2..], ["Who?", "1 × b"]);
    assert!(rows[2][3].contains(" × drill.misconception."), "{rows:?}");
}
