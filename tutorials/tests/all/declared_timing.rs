//! Checks that a mistake in a file that declares its timing is reported, even if the old timing would hide it.

use kraftscope_core::history::{History, ScriptTiming};
use kraftscope_core::mode::Mode;
use kraftscope_core::scenario::Count;
use kraftscope_grading::Task;
use kraftscope_tutorials::{CHAPTERS, Challenge, Lesson};
use kraftscope_words::Lang;

const CLUSTER: &str = "controllers 1\nbrokers 1\n----\nrun 5123ms";

fn lesson(declaration: &str, card: &str) -> String {
    format!("# A\n{declaration}\n```genesis\n{CLUSTER}\n```\n## B\n{card}\n")
}

fn challenge(declaration: &str, goal: &str, setup: &str) -> String {
    format!("level 1\n{declaration}goal {goal}\npar 1\nsolution crash broker-1\n{CLUSTER}\n{setup}")
}

#[test]
fn a_false_statement_is_an_error_at_its_line() {
    let text = lesson(Lesson::FORMAT_BLOCK, "```holds\ntime <= 5122ms\n```");
    assert_eq!(Lesson::rehearse(&text, 10_000).map_err(|error| error.line), Err(13));
    assert_eq!(Lesson::rehearse(&text.replace("<= 5122ms", "= 5123ms"), 10_000), Ok(()));
}

#[test]
fn a_mistake_switches_the_timing_only_of_an_undeclared_lesson() {
    let goal = "```goal\nreached: down broker-1\nreached: time <= 5122ms\nsolution: crash broker-1\n```";
    for card in ["```holds\ntime <= 5122ms\n```", goal] {
        let read = |declaration| Lesson::read_custom(&lesson(declaration, card)).expect("a lesson");
        assert_eq!(read("").timing(), ScriptTiming::LastEvent, "{card}");
        let declared = read(Lesson::FORMAT_BLOCK);
        assert_eq!(declared.timing(), ScriptTiming::Exact, "{card}");
        assert_ne!(declared.check_run(), read("").check_run(), "{card}");
    }
}

#[test]
fn a_mistake_switches_the_timing_only_of_an_undeclared_challenge() {
    for (goal, setup) in
        [("down broker-1", "expect time <= 5122ms\n"), ("down broker-1\ngoal time <= 5122ms", "")]
    {
        let read = |declaration| Challenge::read(&challenge(declaration, goal, setup)).expect("a challenge");
        for undeclared in ["", "# timing exact\n"].map(read) {
            assert_eq!((undeclared.timing(), undeclared.review()), (ScriptTiming::LastEvent, Vec::new()));
        }
        let declared = read("timing exact\n");
        assert_eq!(declared.timing(), ScriptTiming::Exact);
        assert_eq!(declared.history().is_ok(), setup.is_empty());
        assert!(declared.review().concat().contains("5122ms"), "{:?}", declared.review());
    }
}

#[test]
fn a_task_keeps_the_declaration_and_its_id_does_not_depend_on_it() {
    let [declared, undeclared] = ["timing exact\n", ""].map(|declaration| {
        let text = challenge(declaration, "down broker-1", "");
        let task = Task::read(&format!("task 1\n{text}")).expect("a task");
        assert!(task.text().contains(&text), "{}", task.text());
        task.id()
    });
    assert_eq!(declared, undeclared);
}

#[test]
fn an_invalid_declaration_is_reported_with_its_line_and_a_remedy() {
    let error =
        |declaration, card| Lesson::read(&lesson(declaration, card)).expect_err("invalid").to_string();
    assert_eq!(error("```timing\nfast\n```", ""), "line 3: unknown timing 'fast': write 'exact'");
    assert_eq!(
        error("```format\n3\n```", ""),
        "line 3: unknown lesson format '3': write '2', or use a newer kraftscope"
    );
    assert_eq!(error("```timing\n```", ""), "line 2: the timing is missing: write 'exact'");
    assert_eq!(
        error("", Lesson::FORMAT_BLOCK),
        "line 10: the format applies to the whole lesson: move this block above the first card"
    );
    let error = Challenge::read(&challenge("timing fast\n", "down broker-1", "")).expect_err("invalid");
    assert_eq!(error.to_string(), "line 2: unknown timing 'fast': write 'exact'");
}

/// Before format 2, the logs were flushed every 5 s, and every release ran on KRaft.
#[test]
fn a_file_in_format_1_keeps_the_semantics_that_it_was_written_for() {
    let cluster = "release 2.3\ntopic t\nproducer topics t\n----\nuntil ready\nsend producer-1 t\nrun 10s\n\
                   crash brokers unflushed\nrun 15s\nstart down\nrun 40s";
    let outcome = |run: History| (run.genesis().mode, Count::Lost.of(run.sim()));
    let old = (Mode::KRaft, Some(0));
    let current = (Mode::ZooKeeper, Some(1));
    for (declaration, expected) in
        [("", old), ("```timing\nexact\n```", old), (Lesson::FORMAT_BLOCK, current)]
    {
        let genesis = format!("```genesis\n{cluster}\n```");
        let lesson = Lesson::read_custom(&format!("# A\n{declaration}\n{genesis}\n## B\n## C\n{genesis}\n"));
        let lesson = lesson.expect("a lesson");
        assert_eq!([0, 1].map(|card| outcome(lesson.history(card).expect("a run"))), [expected; 2]);
    }
    for (header, expected) in [("level 1", old), ("level 1\ntiming exact", old), ("level 2", current)] {
        let text = format!("{header}\ngoal down broker-1\n{cluster}\n");
        let challenge = Challenge::read(&text).expect("a challenge");
        assert_eq!(challenge.text(), text);
        assert_eq!(outcome(challenge.history().expect("a run")), expected);
    }
}

#[test]
fn a_new_lesson_gets_its_format_once() {
    let added = Lesson::with_format("# A\n\nB\n\n## C\n");
    assert_eq!(added, format!("# A\n\nB\n\n{}\n\n## C\n", Lesson::FORMAT_BLOCK));
    assert_eq!(Lesson::with_format(&added), added);
    let old = lesson("```timing\nexact\n```", "");
    assert_eq!(Lesson::with_format(&old), old);
}

/// Authors start from copies of them.
#[test]
fn every_built_in_lesson_declares_its_timing() {
    for chapter in CHAPTERS {
        for language in Lang::WRITTEN {
            assert!(chapter.source(language).contains(Lesson::FORMAT_BLOCK), "{}", chapter.file(language));
        }
    }
}
