//! Checks that every challenge's solutions work, and that its text exists in every language.

use kraftscope_core::history::ScriptTiming;
use kraftscope_tutorials::{Challenge, ChallengeText, read_challenges};
use kraftscope_words::Lang;
use std::path::Path;
use test_support::parallel;

fn read(file: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(file);
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn words(language: Lang) -> Vec<ChallengeText> {
    let groups =
        read_challenges(&read(&format!("challenges/{}.md", language.tag()))).expect("they can be read");
    groups.into_iter().flat_map(|group| group.challenges).collect()
}

#[test]
fn every_solution_solves_its_challenge_and_none_is_shorter_than_par() {
    let review = |name: &String| {
        let text = read(&ChallengeText::file(name));
        assert!(text.lines().any(|line| line == "level 2"), "{name} needs the line 'level 2'");
        let challenge = Challenge::read(&text).unwrap_or_else(|error| panic!("{name}: {error}"));
        assert_eq!(challenge.timing(), ScriptTiming::Exact, "{name} fails with exact times");
        challenge.review().into_iter().map(|line| format!("{name}: {line}")).collect::<Vec<_>>()
    };
    let names: Vec<String> = words(Lang::English).into_iter().map(|challenge| challenge.name).collect();
    assert_eq!(parallel::map(&names, review).concat(), Vec::<String>::new());
}

#[test]
fn every_challenge_has_a_file_and_text_in_every_language() {
    let folder = std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("challenges"))
        .expect("the folder exists");
    let names = folder.map(|entry| entry.expect("it can be read").file_name().into_string().expect("a name"));
    let mut files: Vec<String> = names.filter_map(|name| Some(name.strip_suffix(".txt")?.into())).collect();
    files.sort();
    for language in Lang::WRITTEN {
        let words = words(language);
        let names: Vec<&str> = words.iter().map(|challenge| challenge.name.as_str()).collect();
        assert_eq!(names, files, "{language:?}");
        let whole = |challenge: &ChallengeText| {
            !challenge.title.is_empty()
                && !challenge.task.is_empty()
                && challenge.hints.len() == 2
                && !challenge.shows.is_empty()
        };
        let lacking: Vec<&str> = words
            .iter()
            .filter(|challenge| !whole(challenge))
            .map(|challenge| challenge.name.as_str())
            .collect();
        assert_eq!(
            lacking,
            Vec::<&str>::new(),
            "{language:?}: expected a title, a task, two hints and a takeaway"
        );
    }
}
