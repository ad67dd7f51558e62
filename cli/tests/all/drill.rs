//! Tests the output and the errors of `kraftscope drill`.

use kraftscope_tutorials::drill::Rule;
use serde_json::Value;
use std::process::Command;

/// Returns the standard output, or the standard error if the command fails.
fn kraftscope<'a>(arguments: impl IntoIterator<Item = &'a str>) -> Result<String, String> {
    let output = Command::new(env!("CARGO_BIN_EXE_kraftscope")).args(arguments).output().expect("it runs");
    let text = |bytes| String::from_utf8(bytes).expect("text");
    if output.status.success() { Ok(text(output.stdout)) } else { Err(text(output.stderr)) }
}

fn drill(arguments: &str) -> Result<String, String> {
    kraftscope(["drill"].into_iter().chain(arguments.split(' ')))
}

#[test]
fn a_seed_selects_the_questions_and_the_key_comes_last() {
    let printed = drill("--rule truncation --seed 5 --count 3").expect("questions");
    let (questions, key) = printed.split_once("Key\n").expect("a key");
    assert_eq!(questions.matches("Where do you cut your log?").count(), 3);
    assert_eq!(key.matches("At offset").count(), 3);
    assert!(drill("--rule truncation --seed 5 --count 4").expect("questions").starts_with(questions));
    assert_ne!(drill("--rule truncation --seed 6 --count 3").expect("questions"), printed);
}

#[test]
fn a_question_in_json_is_a_decision_of_its_run() {
    let file = format!("{}/drill-run.txt", env!("CARGO_TARGET_TMPDIR"));
    for rule in Rule::ALL.map(Rule::name) {
        let printed = drill(&format!("--rule {rule} --count 1 --json")).expect("a question");
        let question: Value = serde_json::from_str(&printed).expect("JSON");
        std::fs::write(&file, question["run"].as_str().expect("a run")).expect("it can be written");
        let decisions =
            kraftscope(["run", &file, "--decisions", "--json", "--rule", rule]).expect("decisions");
        let is_the_question = |line| {
            let decision: serde_json::Map<String, Value> = serde_json::from_str(line).expect("JSON");
            decision.iter().all(|(key, value)| question[key] == *value)
        };
        assert!(decisions.lines().any(is_the_question), "{printed}");
    }
}

#[test]
fn a_bad_argument_gets_an_error_with_the_remedy() {
    for (arguments, remedy) in [
        ("--rule duplicate", "choose one of: vote, leader"),
        ("--rule isr --count 0", "from 1 to 1000"),
        ("--rule isr --count 99999999999999999999", "from 1 to 1000"),
        ("--rule isr --level 4", "from 1 to 3"),
        ("--rule isr --seed -1", "a whole number"),
        ("--count 3", "--rule"),
    ] {
        let error = drill(arguments).expect_err("an error");
        assert!(error.contains(remedy), "{error}");
    }
}
