//! Grades answers that an earlier release recorded. They solve every challenge and lesson, and stop at the very event
//! that reaches each goal. Never record them again: a correction of the simulator must not cost a student points.

use kraftscope_core::history::{History, ScriptTiming};
use kraftscope_grading::{Answer, Grader, ItemMark, Submission, Task, Verdict, Work};
use kraftscope_tutorials::incidents::{INCIDENTS, ReplayedShift};
use kraftscope_tutorials::plan::{PLANS, Plan};
use kraftscope_tutorials::{Beginning, Challenge, Item, Lesson};
use kraftscope_words::Lang;

fn grade(task: Task, answer: String) -> Vec<ItemMark> {
    let submission = Submission { from: String::new(), who: String::new(), text: Ok(answer) };
    Grader::new(task).expect("known items").grade(&submission).items
}

/// The verdict on a run of a challenge that starts at 8 s, and in which a crashed leader is replaced at 15.75 s.
fn verdict(script: &str) -> Verdict {
    let task = Task::read("task 3\nitem challenge 02-another-leader\nitem lesson 04-isr\n").expect("a task");
    let mut work = Work::new(Item::read("challenge 02-another-leader").expect("an item"));
    work.play(script);
    let answer = Answer::of_work(&task, "", Vec::new(), vec![work]).text();
    grade(task, answer)[0].verdict
}

#[test]
fn answers_of_an_earlier_release_keep_all_their_points() {
    for answer in [include_str!("../answers/at-once.txt"), include_str!("../answers/after-a-pause.txt")] {
        let marks =
            grade(Task::read(include_str!("../answers/task.txt")).expect("a task"), answer.to_owned());
        assert_eq!(marks.len(), 82);
        for mark in marks {
            assert_eq!(mark.points, mark.max, "{}: {:?} {}", mark.item, mark.verdict, mark.detail);
        }
    }
}

#[test]
fn only_a_run_whose_events_have_moved_gets_a_few_seconds_of_tolerance() {
    assert_eq!(verdict("@8s+1 crash broker-1\nseek 15000001us+1"), Verdict::Solved);
    assert_eq!(verdict("@8s+1 crash broker-1\nseek 15s"), Verdict::Open);
    assert_eq!(verdict("@8s+1 crash broker-1\nseek 9000001us+1"), Verdict::Open);
    assert_eq!(verdict("@7999999us+1 crash broker-1\nseek 20s"), Verdict::Solved);
    assert_eq!(verdict("@7999999us crash broker-1\nseek 20s"), Verdict::Early);
    assert_eq!(verdict("@1000001us+1 crash broker-1\nseek 20s"), Verdict::Early);
}

/// Each run would fail if the checks came 30 s later, as they do in a cluster that is set up without `set-timer`.
#[test]
fn exercises_on_retention_keep_the_times_of_their_checks() {
    let task = "task 3\nitem challenge 37-past-its-time\nitem challenge 38-never-read\n";
    let task = Task::read(task).expect("a task");
    let mut kept = Work::new(Item::read("challenge 37-past-its-time").expect("an item"));
    kept.play("@610s call producer-1 send orders - 1\nseek 1301s");
    let mut deleted = Work::new(Item::read("challenge 38-never-read").expect("an item"));
    deleted.play("@60s pause consumer-1\n@61s call producer-1 send orders - 1\nseek 906s");
    let answer = Answer::of_work(&task, "", Vec::new(), vec![kept, deleted]).text();
    let verdicts: Vec<Verdict> = grade(task, answer).iter().map(|mark| mark.verdict).collect();
    assert_eq!(verdicts, [Verdict::Solved, Verdict::Solved]);
}

/// The challenge has `run` lines between the actions of its setup, so each timing gives it another start.
#[test]
fn an_attempt_is_graded_on_the_start_that_it_was_recorded_on() {
    let level = Challenge::read(include_str!("../../../../tutorials/challenges/13-who-may-lead.txt"))
        .expect("a challenge");
    let task = Task::read("task 3\nitem challenge 13-who-may-lead\nitem lesson 04-isr\n").expect("a task");
    for timing in [ScriptTiming::Exact, ScriptTiming::LastEvent] {
        let solution = &level.solutions[0][..];
        let unfinished = [solution[0].clone(), "step 3".to_owned()];
        for (lines, verdict) in [(solution, Verdict::Solved), (&unfinished, Verdict::Open)] {
            let mut history = level.history_with(timing).expect("the setup runs");
            let begins = Beginning::of(&history);
            Lesson::play(&mut history, lines).expect("the lines run");
            let mut work = Work::new(task.items[0].clone());
            work.play(&Answer::script_of(&begins, &history).join("\n"));
            let answer = Answer::of_work(&task, "", Vec::new(), vec![work]).text();
            let mark = grade(task.clone(), answer).remove(0);
            assert_eq!((mark.verdict, mark.run), (verdict, history.to_text()), "{timing:?}");
            assert_eq!(mark.moments, 0, "everybody can act at the very start, so that is no sign of copying");
        }
    }
}

/// Recorded with kraftscope 0.1.2. The write arrives 120 s after the cut, when Linux would have given up its connection.
#[test]
fn an_answer_that_relies_on_a_late_write_keeps_its_points() {
    let task =
        Task::read("task 3\nitem challenge 23-failed-and-written\nitem lesson 04-isr\n").expect("a task");
    let mut work = Work::new(task.items[0].clone());
    work.play(
        "format 4\n@6s+1 cut producer-1 -> broker-1\n@6s+2 cut broker-1 -> producer-1\n\
         @6s+3 call producer-1 send orders - 1\n@126s+3 heal all\nseek 126000996us+1",
    );
    let answer = Answer::of_work(&task, "", Vec::new(), vec![work]).text();
    assert_eq!(grade(task, answer)[0].verdict, Verdict::Solved);
}

/// Up to kraftscope 0.1.2, this setup stopped the broker without a controlled shutdown, so it remained the leader.
#[test]
fn an_answer_keeps_its_start_if_the_setup_shuts_down_a_broker_directly_after_ready() {
    let cluster = "topic orders replicas 3 first-broker 1\nproducer topics orders\n----\n";
    let task = format!(
        "task 1\nlevel 1\ntiming exact\ngoal leader orders-0 = broker-1\ngoal down broker-3\npar 1\n\
         {cluster}until ready\nshutdown broker-1\n"
    );
    let task = Task::read(&task).expect("a task");
    let start = format!("format 4\n{cluster}@1370299us+2 call broker-1 shutdown\n");
    let mut history = History::from_text(&start).expect("a run");
    let begins = Beginning::of(&history);
    let lines = ["run 1s", "crash broker-3"];
    Lesson::play(&mut history, &lines.map(String::from)).expect("the lines run");
    let text = Answer::of(&task, "", Vec::new(), &begins, &history).text();
    let submission = Submission { from: String::new(), who: String::new(), text: Ok(text) };
    let mark = Grader::new(task).expect("a challenge").grade(&submission);
    assert_eq!((mark.verdict, mark.run), (Verdict::Solved, history.to_text()));
}

/// Up to kraftscope 0.1.1, the cut lost one of the two records.
#[test]
fn an_attempt_with_a_cut_link_is_graded_by_the_rules_of_its_format() {
    let task = "task 1\nlevel 1\ngoal hw orders-0 = 3\npar 4\ntopic orders replicas 3 first-broker 1\n\
                producer topics orders acks 0\n----\nuntil ready\nsend producer-1 orders k\nrun 3s\n";
    let task = Task::read(task).expect("a task");
    let send = "send producer-1 orders k";
    let lines = ["cut producer-1 broker-1", send, "run 300ms", send, "run 300ms", "heal all", "run 1s"];
    for (timing, format, verdict) in [
        (ScriptTiming::ExactWithOldCuts, None, Verdict::Open),
        (ScriptTiming::LastEventWithOldCuts, None, Verdict::Open),
        (ScriptTiming::Exact, Some("format 4"), Verdict::Solved),
    ] {
        let mut history = task.definition.history_with(timing).expect("the setup runs");
        let begins = Beginning::of(&history);
        Lesson::play(&mut history, &lines.map(String::from)).expect("the lines run");
        let text = Answer::of(&task, "", Vec::new(), &begins, &history).text();
        assert_eq!(text.lines().find(|line| line.starts_with("format ")), format, "{text}");
        let submission = Submission { from: String::new(), who: String::new(), text: Ok(text) };
        let mark = Grader::new(task.clone()).expect("a challenge").grade(&submission);
        assert_eq!((mark.verdict, mark.run), (verdict, history.to_text()), "{timing:?}");
    }
}

/// The files were saved from a page that had only the first edition. Never regenerate them.
#[test]
fn first_edition_answers_to_every_drill_keep_their_points_and_are_confirmed_by_replay() {
    let task = Task::read(include_str!("../first-edition/task.txt")).expect("a task");
    let text = Ok(include_str!("../first-edition/answer.txt").to_owned());
    let handed = Submission { from: String::new(), who: String::new(), text };
    let mark = Grader::new(task).expect("known items").grade(&handed);
    let points: Vec<u32> = mark.items.iter().map(|item| item.points).collect();
    assert_eq!(points, [3, 3, 2, 0, 0, 1, 0, 0, 0, 5, 3, 2, 1, 4, 2, 0, 0, 0]);
    for item in &mark.items {
        assert_eq!(item.unconfirmed(), 0, "{}", item.item);
    }
}

#[test]
fn the_homework_of_every_plan_can_be_graded() {
    fn replay(name: &str, _: u64, _: &[String]) -> Result<ReplayedShift, String> {
        let shift = ReplayedShift { failure: None, decisions: 0, run: String::new() };
        if INCIDENTS.contains(&name) { Ok(shift) } else { Err(format!("there is no incident '{name}'")) }
    }
    for (name, lang) in PLANS.iter().flat_map(|name| Lang::WRITTEN.map(|lang| (name, lang))) {
        let task = Task::read(&Plan::built_in(name, lang).expect("a plan").homework).expect("a task");
        assert_eq!(Grader::with_incidents(task, replay).err(), None, "{name}");
    }
}
