//! Runs every claim, and checks that its translations match.

use kraftscope_tutorials::{CLAIMS, Claim, ClaimRun, MARK, claims};
use kraftscope_words::Lang;

fn all(language: Lang) -> Vec<Claim> {
    claims(language).unwrap_or_else(|error| panic!("{language:?}: {error}")).1
}

/// Everything except the prose, which must be the same in every language.
fn skeleton(claim: &Claim) -> String {
    let runs: Vec<&str> = claim.runs.iter().map(|run| run.name.as_str()).collect();
    format!("{} {:?} {runs:?}", claim.number, claim.verdict)
}

#[test]
fn every_run_meets_the_expectations_in_its_file() {
    for run in CLAIMS {
        run.check().unwrap_or_else(|differs| panic!("{}: {differs}", run.name));
    }
}

#[test]
fn every_claim_has_the_same_structure_in_every_language() {
    let [first, others @ ..] = Lang::WRITTEN.map(|language| all(language).iter().map(skeleton).collect());
    others.into_iter().for_each(|other: Vec<String>| assert_eq!(first, other));
}

#[test]
fn the_claims_are_numbered_without_a_gap() {
    let numbers: Vec<u32> = all(Lang::English).iter().map(|claim| claim.number).collect();
    assert_eq!(numbers, (1..).take(numbers.len()).collect::<Vec<u32>>());
}

#[test]
fn every_claim_has_an_explanation_and_an_annotated_run() {
    for claim in Lang::WRITTEN.map(all).iter().flatten() {
        assert!(!claim.said.is_empty() && !claim.why.is_empty(), "claim {}", claim.number);
        assert!(!claim.runs.is_empty(), "claim {} has no run", claim.number);
        assert!(
            claim.runs.iter().all(|run| !run.look.is_empty() && !run.title.is_empty()),
            "{}",
            claim.number
        );
    }
}

#[test]
fn every_run_belongs_to_a_claim_and_names_its_number() {
    let shown: Vec<String> = all(Lang::English)
        .iter()
        .flat_map(|claim| claim.runs.iter().map(|run| format!("{:02} {}", claim.number, run.name)))
        .collect();
    let files: Vec<String> = CLAIMS.iter().map(|run| format!("{} {}", &run.name[..2], run.name)).collect();
    assert_eq!(shown.iter().collect::<std::collections::BTreeSet<_>>(), files.iter().collect());
}

#[test]
fn every_run_opens_at_its_mark_with_events_remaining() {
    for run in CLAIMS {
        assert_eq!(run.text.lines().filter(|line| *line == MARK).count(), 1, "{}", run.name);
        let history = run.history().unwrap_or_else(|error| panic!("{}: {error}", run.name));
        assert!(history.event().0 > 0, "{} opens at the beginning", run.name);
        assert!(history.end() >= history.event(), "{}", run.name);
    }
}

#[test]
fn an_unknown_run_is_rejected() {
    assert_eq!(ClaimRun::named("21-nothing"), None);
}
