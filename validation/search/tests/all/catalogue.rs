//! Generates `validation/search/CATALOGUE.md` from the tables of invariants, liveness goals and faults.
//!
//! `UPDATE_EXPECT=1 cargo test -p kraftscope-search --test all catalogue` rewrites the page.

use kraftscope_core::check::{INVARIANTS, Precondition};
use kraftscope_search::converge::Goal;
use kraftscope_search::fault::Fault;
use kraftscope_search::history::ClientInvariant;

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/CATALOGUE.md");
const MANUAL: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/invariants.md");

const INTRODUCTION: &str = "\
# Catalogue of invariants

<!-- Generated: UPDATE_EXPECT=1 cargo test -p kraftscope-search --test all catalogue -->

This page lists every property that the simulator and the bug search check. [Invariants](../../docs/invariants.md) in the
manual explains the letters of the codes, and how to see a violation.

## Checked after every step

Many invariants have a [precondition](#preconditions). For example, Kafka does not guarantee that committed records
survive an unclean leader election, so losing them that way is not a violation. `show lost` still reports the loss.
A linked code also has [exemptions](#exemptions), and some can be violated by [Kafka itself](../../docs/invariants.md#hazards-in-kafka).

| Code | Name | Invariant | Precondition | Source |
|---|---|---|---|---|
";

const PRECONDITIONS: &str = "
### Preconditions

| Precondition | The invariant applies |
|---|---|
";

const HISTORY: &str = "
## Checked against the client history

A search also records what every client sent and received, and checks that history at the end of the run.

| Code | Invariant |
|---|---|
";

const LIVENESS: &str = "
## Checked after recovery

When a search has healed all faults, the cluster must reach these goals.

| Code | Goal |
|---|---|
";

const EXEMPTIONS: &str = include_str!("exemptions.txt");

const FAULTS: &str = "
## Faults

A search injects these faults. Comments in the source code refer to them by
their F numbers.

| Name | Effect |
|---|---|
";

fn describe(precondition: Precondition) -> &'static str {
    match precondition {
        Precondition::Always => "In every release, with any settings and faults.",
        Precondition::Clean => {
            "Until the partition has an unclean election, a leader that lost records in a crash, or another event that [voids its guarantees](#what-voids-the-guarantees)."
        }
        Precondition::AcksAll => "Like Clean, to records produced with `acks=all`.",
        Precondition::Idempotent => {
            "Like Clean, to idempotent producers, while connections preserve message order."
        }
        Precondition::Orderly => "Like Clean, while connections preserve message order.",
        Precondition::Elr => "When eligible leader replicas are enabled (KIP-966).",
        Precondition::Enforced => {
            "Like Clean, if the high watermark stops while the ISR is below `min.insync.replicas` (KIP-966)."
        }
        Precondition::Raft => "In `mode kafkaraft`, until a member of the Raft group loses its disk.",
        Precondition::ConfirmedReads => "Like Raft, with the read mode `read-index` or `lease`.",
        Precondition::FewLosses => {
            "Like AcksAll, while fewer than `min.insync.replicas` replicas have lost records at the same time."
        }
    }
}

/// The codes in the first column of the table of exemptions.
fn exempted() -> impl Iterator<Item = &'static str> {
    let rows = EXEMPTIONS.lines().filter_map(|line| line.strip_prefix("| ")?.split_once(" |"));
    rows.skip(1).flat_map(|(codes, _)| codes.split(", "))
}

fn linked(code: &str) -> String {
    if exempted().any(|exempt| exempt == code) { format!("[{code}](#exemptions)") } else { code.to_owned() }
}

fn catalogue() -> String {
    let mut text = String::from(INTRODUCTION);
    let mut preconditions = Vec::new();
    for row in INVARIANTS {
        text += &format!(
            "| {} | {} | {} | {:?} | {} |\n",
            linked(row.id),
            row.name,
            row.statement,
            row.needs,
            row.source
        );
        if !preconditions.contains(&row.needs) {
            preconditions.push(row.needs);
        }
    }
    text += PRECONDITIONS;
    for precondition in preconditions {
        text += &format!("| {precondition:?} | {} |\n", describe(precondition));
    }
    text += HISTORY;
    for promise in ClientInvariant::ALL {
        text += &format!("| {} | {} |\n", linked(promise.id()), promise.statement());
    }
    text += LIVENESS;
    for goal in Goal::ALL {
        text += &format!("| {} | {} |\n", linked(goal.id()), goal.statement());
    }
    text += "\n";
    text += EXEMPTIONS;
    text += FAULTS;
    for &fault in Fault::ALL {
        text += &format!("| {} | {} |\n", fault.name(), fault.about());
    }
    text
}

#[test]
fn the_catalogue_is_up_to_date() {
    const REMEDY: &str = "CATALOGUE.md is out of date: rerun this test with UPDATE_EXPECT=1";
    let wanted = catalogue();
    if std::env::var_os("UPDATE_EXPECT").is_some() {
        std::fs::write(FILE, &wanted).expect("the file can be written");
    }
    let found = std::fs::read_to_string(FILE).unwrap_or_default();
    for (found, wanted) in found.lines().zip(wanted.lines()) {
        assert_eq!(found, wanted, "{REMEDY}");
    }
    assert_eq!(found.lines().count(), wanted.lines().count(), "{REMEDY}");
}

#[test]
fn every_code_has_an_area_and_every_exemption_has_a_code() {
    let mut codes: Vec<&str> = INVARIANTS.iter().map(|row| row.id).collect();
    codes.extend(ClientInvariant::ALL.iter().map(|invariant| invariant.id()));
    codes.extend(Goal::ALL.iter().map(|goal| goal.id()));
    let manual = std::fs::read_to_string(MANUAL).expect("the manual's page exists");
    for code in &codes {
        assert!(manual.contains(&format!("| {} |", &code[..1])), "the area of {code}");
    }
    for code in exempted() {
        assert!(codes.contains(&code), "{code} does not exist");
    }
}
