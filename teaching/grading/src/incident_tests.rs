//! Tasks that set an incident, graded with a stand-in for the `oncall` crate.

use super::*;
use kraftscope_tutorials::incidents::ReplayedShift;

const TEXT: &str = "task 2\ntitle Night shift\nenter name\n? What broke?\nincident 01-disk\n";

/// An incident that is solved by `fix SEED`.
fn replay(name: &str, seed: u64, commands: &[String]) -> Result<ReplayedShift, String> {
    if name != "01-disk" {
        return Err(format!("there is no incident '{name}'"));
    }
    let failure = (!commands.contains(&format!("fix {seed}"))).then(|| "still broken".to_owned());
    Ok(ReplayedShift { failure, decisions: commands.len() as u32, run: "brokers 1\n".into() })
}

fn task() -> Task {
    Task::read(TEXT).expect("a task")
}

fn grade(text: String) -> Mark {
    let grader = Grader::with_incidents(task(), replay).expect("a known incident");
    let mut found = Found::default();
    gather("answer.txt", text.as_bytes(), &mut found);
    grader.grade(&found.answers[0])
}

#[test]
fn only_incidents_use_format_2() {
    let text = task().text();
    assert!(text.starts_with("task 5\n"), "{text}");
    assert_eq!(Task::read(&text), Ok(task()));
    assert_ne!(Task::read(&TEXT.replace("01-disk", "02-lag")).expect("a task").id(), task().id());
    let challenge = Task::read(tests::TEXT).expect("a task");
    assert!(challenge.incident().is_none() && challenge.text().starts_with("task 5\n"));
    assert!(Answer::default().text().starts_with("answer 7\n"));
    let both = tests::TEXT.replace("level 1", "incident 01-disk\nlevel 1");
    assert!(Task::read(&both).is_err_and(|error| error.message.contains("either")));
}

#[test]
fn an_answer_keeps_commands_of_several_lines() {
    let commands = ["cat > a.json <<EOF\n  {}\n\nend of it\nEOF".to_owned(), "wait 1m".to_owned()];
    let text = Answer::of_shift(&task(), "Anna", Vec::new(), 7, &commands).text();
    assert!(text.starts_with("answer 7\n"), "{text}");
    assert_eq!(
        crate::work::read_shift(&Answer::read(&text).expect("an answer").script),
        Some((7, commands.to_vec()))
    );
}

#[test]
fn the_commands_are_replayed_with_the_seed_of_the_answer() {
    let replies = vec![Reply::Wrote("A disk.".into())];
    let answer = |seed| Answer::of_shift(&task(), "Anna", replies.clone(), seed, &["fix 7".to_owned()]);
    let mark = grade(answer(7).text());
    assert_eq!((mark.verdict, mark.actions, mark.who.as_str()), (Verdict::Solved, 1, "Anna"));
    assert_eq!(mark.replies[0].text, "A disk.");
    let mark = grade(answer(8).text());
    assert_eq!((mark.verdict, mark.detail.as_str()), (Verdict::Open, "still broken"));
    let run = Answer { script: vec!["seek 20s".into()], ..answer(7) };
    assert_eq!(grade(run.text()).verdict, Verdict::Unreadable);
}

#[test]
fn an_unknown_incident_cannot_be_set() {
    let unknown = Task::read(&TEXT.replace("01-disk", "99-none")).expect("a task");
    assert!(Grader::with_incidents(unknown, replay).is_err_and(|why| why.contains("99-none")));
    assert!(Grader::new(task()).is_err());
}
