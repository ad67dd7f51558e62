//! The recordings of lessons, claims and incidents, and the two files that are derived from them.

use kraftscope_core::scenario::check;
use kraftscope_tutorials::Chapter;
use kraftscope_twin::course::{self, Run, Subject};
use kraftscope_twin::fingerprint;
use std::path::{Path, PathBuf};

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tutorials/recordings")
}

/// A run's recording, which must be of its current script and must pass.
fn recording(subject: &Subject, run: &Run) -> Option<String> {
    let case = std::fs::read_to_string(folder().join(&run.name).with_extension("txt")).ok()?;
    let option = match subject.name.split_once('-') {
        Some((kind @ ("claim" | "incident"), name)) => format!("--{kind} {name}"),
        _ => format!("--lesson {}:{}", subject.name, run.cards.start()),
    };
    let again = format!("cargo xtask twin {option} --out tutorials/recordings");
    assert!(case.contains(&fingerprint(&run.scenario)), "the script has changed; run `{again}`");
    let report = check(&case).unwrap_or_else(|error| panic!("{}: {error}", run.name));
    assert!(report.passed(), "{}:\n{}", run.name, report.diff(&case));
    Some(case)
}

/// `4.4`, from the first line of a recording.
fn release(case: &str) -> &str {
    let version = case.split(' ').find(|word| word.starts_with(char::is_numeric)).expect("a version");
    version.rsplit_once('.').expect("a patch version").0
}

#[test]
fn every_mark_comes_from_a_passing_recording_of_the_current_script() {
    let mut lessons = String::new();
    let mut others = String::new();
    let mut index = String::new();
    let mut files = ["README.md", "index.txt", "outcomes.txt"].len();
    for subject in course::subjects() {
        let name = &subject.name;
        let is_lesson = Chapter::named(&subject.name).is_some();
        let runs =
            if is_lesson || subject.obstacle.is_none() { subject.runs().expect(name) } else { Vec::new() };
        let mut confirmed = Vec::new();
        let mut unconfirmed = Vec::new();
        for run in &runs {
            let case = recording(&subject, run);
            files += usize::from(case.is_some());
            let cards = case.as_ref().map(|case| run.confirmed_cards(case)).unwrap_or_default();
            let source = |card: &usize| Some((*card, &run.name, release(case.as_ref()?).to_owned()));
            confirmed.extend(cards.iter().filter_map(source));
            unconfirmed.extend(
                run.outcomes
                    .iter()
                    .filter(|(card, _)| !cards.contains(card))
                    .map(|(card, _)| card.to_string()),
            );
        }
        let main: Option<Vec<_>> = subject
            .main_cards
            .iter()
            .map(|card| confirmed.iter().find(|(other, ..)| other == card))
            .collect();
        let result = match (main.as_ref().map(|cards| cards.first().expect("a main card")), subject.obstacle)
        {
            (Some((_, file, release)), None) => {
                index += &format!("{name} {release} recordings/{file}.txt\n");
                format!("[Reproduced on {release}]({file}.txt)")
            }
            (None, Some(obstacle)) => obstacle.to_owned(),
            _ => panic!("outcomes.txt must give a reason for {name} if, and only if, it is not confirmed"),
        };
        if is_lesson {
            let main: Vec<_> = subject.main_cards.iter().map(usize::to_string).collect();
            let links: Vec<_> =
                confirmed.iter().map(|(card, file, _)| format!("[{card}]({file}.txt)")).collect();
            let [main, links, unconfirmed] = [main, links, unconfirmed].map(|items| items.join(", "));
            lessons += &format!("| {name} | {main} | {result} | {links} | {unconfirmed} |\n");
        } else {
            others += &format!("| {name} | {result} |\n");
        }
    }
    assert_eq!(files, folder().read_dir().expect("the recordings").count(), "a recording belongs to no run");
    expect_test::expect_file![folder().join("index.txt")].assert_eq(&index);
    expect_test::expect_file![folder().join("README.md")]
        .assert_eq(&format!("{LESSONS}{lessons}{OTHERS}{others}"));
}

const LESSONS: &str = "# The course on a real Kafka cluster

<!-- Generated: UPDATE_EXPECT=1 cargo test -p kraftscope-twin --test all recordings:: -->

Each file is a run as [the twin](../../validation/twin/README.md) recorded it on Apache Kafka. The page shows its mark
\"Reproduced on Apache Kafka\" for what is listed as reproduced here.

## Lessons

A card is confirmed if everything that it states about its outcome held on Kafka. A lesson is reproduced if all its main
cards, which [outcomes.txt](outcomes.txt) selects, are confirmed. The other cards cannot be played on Kafka
(`cargo xtask twin --lesson NAME --dry-run` says why), describe a moment too short to observe, or have no recording.

| Lesson | Main cards | Result | Confirmed cards | Other cards with an outcome |
|---|---|---|---|---|
";

const OTHERS: &str = "
## Claims and incidents

A claim's run is reproduced if the first `expect` line after its point of interest held on Kafka. An incident is played
with its solution, [under a lighter load](../../validation/twin/README.md#lessons-claims-and-incidents).

| Run | Result |
|---|---|
";
