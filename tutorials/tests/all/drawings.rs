//! Lessons that start from a `drawing` block.

use kraftscope_core::history::History;
use kraftscope_tutorials::drawing::{needs_histories, start_of, without_histories};
use kraftscope_tutorials::plan::{Addition, StepKind};
use kraftscope_tutorials::{Chapter, Lesson, LessonError};
use kraftscope_whiteboard::lesson::with_histories;
use kraftscope_words::Lang;
use kraftscope_words::packed::pack;

const LESSON: &str = "\
# Two drawings
```drawing
partition
1 1 2 leader
1 1
```
## A partition
```holds
hw orders-0 = 2
```
## A Raft group
```drawing
raft
1 2
1 2
1
```
```holds
leo orders-0 broker-3 = 1
```
";

fn open(source: &str) -> Result<Lesson, LessonError> {
    let text = with_histories(source)?;
    Lesson::rehearse(&text, 20_000)?;
    Lesson::read(&text)
}

#[test]
fn each_card_starts_at_its_drawing_in_the_partition_scene() {
    let lesson = open(LESSON).expect("a lesson");
    assert_eq!(lesson.check_run(), Vec::<String>::new());
    for (card, brokers) in [(0, 2), (1, 3)] {
        let history = lesson.history(card).expect("a run");
        assert_eq!(history.genesis().brokers, brokers);
        assert_eq!(start_of(&history).map(|start| start.event), Some(history.event()));
        let (scene, _) = lesson.scene(card, &history.names()).expect("a scene");
        assert_eq!(scene.show(&history.names()), "partition orders-0");
    }
}

#[test]
fn an_error_in_or_after_a_drawing_has_its_line_and_a_remedy() {
    for (old, new, line, words) in [
        ("1 1 2 leader", "1 1 2 chief", 4, "write a row"),
        ("1 1 2 leader", "1 2 1 leader", 3, "cannot happen"),
        ("```drawing\nraft", "```drawing history-2 abc\nraft", 12, "remove it"),
        ("hw orders-0 = 2", "hw orders-0 = 3", 9, "hw orders-0"),
        ("leo orders-0", "leo grades-0", 19, "grades"),
    ] {
        let error = open(&LESSON.replace(old, new)).expect_err(new);
        assert!(error.line == line && error.message.contains(words), "{new}: {error}");
    }
    let error = open(&LESSON.repeat(11)).expect_err("too many drawings");
    assert!(error.message.contains("at most 20 drawings"), "{error}");
}

#[test]
fn removing_the_histories_restores_the_authors_text() {
    let source = LESSON.replace('\n', "\r\n");
    let text = with_histories(&source).expect("two histories");
    assert!(needs_histories(&source) && !needs_histories(&text));
    assert_eq!(without_histories(&text), source);
}

#[test]
fn a_stored_history_in_format_1_is_used_without_a_search() {
    let stored = "brokers 2\ntopic orders replicas 2\n----\nlatency fixed\nuntil ready\nbaseline\n";
    let text = format!("# A\n```drawing history-1 {}\npartition\n-\n-\n```\n## B\n", pack(stored));
    assert_eq!(open(&text).expect("a lesson").genesis, format!("semantics 0.1\n{stored}"));
}

#[test]
fn the_baseline_of_an_imported_cluster_is_not_a_drawn_state() {
    let history =
        History::from_text("brokers 3\n----\nlatency fixed\nuntil ready\ncrash broker-1\nbaseline\n")
            .expect("a run");
    assert_eq!(start_of(&history), None);
}

#[test]
fn lesson_12_goes_from_frame_b_of_figure_8_to_frame_d() {
    let chapter = Chapter::named("12-why-not-raft-per-partition").expect("a chapter");
    let lesson = chapter.lesson(Lang::English).expect("a lesson");
    let logs_after = |card: usize| {
        let mut history = lesson.history(card).expect("a run");
        Lesson::play(&mut history, &lesson.cards[card].script).expect("the script runs");
        let view = history.sim().view(16);
        let logs = view.partitions[0].copies.iter().map(|copy| &copy.log.cells);
        logs.map(|cells| cells.iter().map(|cell| cell.epoch.to_string()).collect()).collect::<Vec<String>>()
    };
    assert_eq!(logs_after(8), ["12", "12", "1", "1", "13"]);
    assert_eq!(logs_after(9), ["124", "12", "12", "1", "13"]);
    assert_eq!(logs_after(10), ["124", "135", "135", "135", "135"]);
}

#[test]
fn a_stored_plan_keeps_the_summary_of_lesson_12() {
    const LESSON: &str = "12-why-not-raft-per-partition";
    for (stored, cards) in [("1-8", 3..=12), ("8-8", 11..=12), ("2-7", 3..=8), ("9-9", 12..=12)] {
        let name = format!("lesson:{LESSON}:{stored}");
        let step = Addition::parse(&name).expect("an addition").step(5);
        assert_eq!(step.kind, StepKind::Lesson(LESSON.into(), cards), "{name}");
    }
}
