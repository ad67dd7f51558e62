//! Plays the files in `release-0.1.0`, which are unchanged copies from that release. Its `run` stopped at the last
//! event, and they stand for the lessons and challenges that people wrote for it. Never edit them.

use kraftscope_core::history::ScriptTiming;
use kraftscope_tutorials::{Challenge, Lesson};

fn files(prefix: &str) -> Vec<String> {
    let folder = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/release-0.1.0"));
    let entries = folder.expect("the folder exists").map(|entry| entry.expect("it can be read"));
    let wanted = entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(prefix));
    let texts: Vec<String> =
        wanted.map(|entry| std::fs::read_to_string(entry.path()).expect("a text")).collect();
    assert!(!texts.is_empty(), "no file starts with '{prefix}'");
    texts
}

#[test]
fn old_lessons_open_and_reach_every_key_beat_and_goal() {
    for text in files("lesson") {
        assert_eq!(Lesson::rehearse(&text, 100_000), Ok(()));
        let lesson = Lesson::read_custom(&text).expect("a lesson");
        assert_eq!(lesson.check_run(), [""; 0], "{}", lesson.title);
        let played = lesson.for_each_card_run(|card, run| {
            assert_eq!(run.storyboard(&lesson.cards[card]).err(), None, "{}", lesson.title);
        });
        assert_eq!(played, Ok(()));
    }
}

#[test]
fn old_challenges_open_and_their_solutions_work() {
    for text in files("challenge") {
        assert_eq!(Challenge::read(&text).expect("a challenge").review(), [""; 0]);
    }
}

#[test]
fn a_file_gets_the_old_timing_only_if_that_repairs_it() {
    let cluster = "controllers 1\nbrokers 1\n----\nrun 5123ms";
    for (condition, timing, opens) in [
        ("time >= 4s", ScriptTiming::Exact, true),
        ("time = 5123ms", ScriptTiming::Exact, true),
        ("time <= 5122ms", ScriptTiming::LastEvent, true),
        ("time >= 6s", ScriptTiming::Exact, false),
    ] {
        let text = format!("# A\n\nB\n\n```genesis\n{cluster}\n```\n\n## C\n\n```holds\n{condition}\n```\n");
        let lesson = Lesson::read_custom(&text).expect("a lesson");
        assert_eq!(
            (lesson.timing(), Lesson::rehearse(&text, 10_000).is_ok()),
            (timing, opens),
            "{condition}"
        );
        let text = format!("level 1\ngoal down broker-1\n{cluster}\nexpect {condition}\n");
        let challenge = Challenge::read(&text).expect("a challenge");
        assert_eq!((challenge.timing(), challenge.history().is_ok()), (timing, opens), "{condition}");
    }
}

#[test]
fn a_file_gets_the_old_cut_links_only_if_they_repair_it() {
    let cluster = "brokers 1\ntopic t\nproducer topics t acks 0\n----\nuntil ready\nsend producer-1 t k\nrun 3s\n\
                   cut producer-1 broker-1\nsend producer-1 t k\nrun 300ms\nsend producer-1 t k\nrun 300ms\n\
                   heal all\nrun 1s";
    for (condition, timing) in
        [("hw t-0 = 3", ScriptTiming::Exact), ("hw t-0 = 2", ScriptTiming::ExactWithOldCuts)]
    {
        let text = format!("# A\n\nB\n\n```genesis\n{cluster}\n```\n\n## C\n\n```holds\n{condition}\n```\n");
        assert_eq!(Lesson::read_custom(&text).expect("a lesson").timing(), timing);
        assert_eq!(Lesson::rehearse(&text, 10_000), Ok(()));
        let text = format!("level 1\ngoal down broker-1\n{cluster}\nexpect {condition}\n");
        let challenge = Challenge::read(&text).expect("a challenge");
        assert_eq!((challenge.timing(), challenge.history().is_ok()), (timing, true), "{condition}");
    }
}
