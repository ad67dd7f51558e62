//! The lockstep comparison. Only CI and a full run start Kafka's classes.

use kraftscope_core::decision::{Procedure, Question};
use kraftscope_core::scenario::check;
use kraftscope_lockstep::{Comparison, Oracle, Step, shrink};
use std::io::Write;

/// The steps of each component. Together with the controls, they take about a minute.
const STEPS: u64 = 60_000;
/// A wrong switch must show within this many seeds.
const MAX_CONTROL_SEEDS: u64 = 20;

fn oracle() -> Option<Oracle> {
    if launch::is_quick() {
        return None;
    }
    // Nothing can be installed to change this, so it is skipped in CI too.
    if !cfg!(target_os = "linux") {
        // The test harness would hide the output of `println!`.
        writeln!(std::io::stdout(), "\n{}lockstep: it needs Linux", launch::SKIPPED)
            .expect("standard output");
        return None;
    }
    let java = launch::Prerequisite::JAVA.check().map_err(anyhow::Error::msg);
    match java.and_then(|()| Oracle::install()) {
        Ok(kafka) => Some(Oracle::start(&kafka).expect("a JVM")),
        Err(error) => {
            launch::skip("lockstep", &format!("{error:#}")).expect("Kafka");
            None
        }
    }
}

fn passes(case: &str) -> bool {
    check(case).expect(case).passed()
}

/// The component must agree with Kafka while `reached` both passes and fails, and must differ with `switch`.
fn agrees_unless_a_switch_is_wrong(component: &str, reached: (Procedure, Question), switch: &str) {
    let Some(mut oracle) = oracle() else { return };
    let mut comparison = Comparison::new(component, &[]).expect("a component");
    let mut seed = 0;
    while comparison.steps < STEPS {
        if let Some(difference) = comparison.compare_seed(&mut oracle, seed).expect("sequences").pop() {
            panic!("{difference}Run `cargo xtask lockstep --component {component} --seed {seed} --steps 1`");
        }
        seed += 1;
    }
    assert!(comparison.coverage.has_both_outcomes(reached.0, reached.1), "{}", comparison.coverage);

    let mut control = Comparison::new(component, &[switch.to_owned()]).expect("a switch");
    let differ = |seed| Some((seed, control.compare_seed(&mut oracle, seed).expect("sequences").pop()?));
    let (seed, found) = (0..MAX_CONTROL_SEEDS).find_map(differ).expect("the wrong switch is noticed");
    let shrunk = shrink(&mut oracle, found.clone()).expect("a shorter difference");
    assert!(shrunk.inputs().len() < found.inputs().len(), "{shrunk}");
    let case = shrunk.case(oracle.version, seed);
    assert!(!passes(&case), "{case}");
    assert!(passes(&case.replace(switch, "")), "{case}");
}

#[test]
fn interop_the_quorum_agrees_with_kafka_unless_a_switch_is_wrong() {
    agrees_unless_a_switch_is_wrong(
        "quorum-node",
        (Procedure::PreVote, Question::LogLongEnough),
        "switch pre_vote_until_fetched off",
    );
}

#[test]
fn interop_the_controller_agrees_with_kafka_unless_a_switch_is_wrong() {
    agrees_unless_a_switch_is_wrong(
        "controller",
        (Procedure::Leader, Question::LastLeaderBack),
        "switch ineligible_replicas_refused off",
    );
}

#[test]
fn interop_a_leader_agrees_with_kafka_unless_a_switch_is_wrong() {
    agrees_unless_a_switch_is_wrong(
        "partition-leader",
        (Procedure::IsrExpansion, Question::ReachedEpochStart),
        "switch strict_min_isr off",
    );
}

#[test]
fn a_sequence_ends_at_its_first_difference_which_becomes_a_failing_case() {
    let step = |input: &str, output: &[&str]| Step {
        input: input.to_owned(),
        output: output.iter().map(ToString::to_string).collect(),
        counts: true,
    };
    let sequence =
        vec![step("broker 1", &[]), step("brokers", &["1 broker-epoch=1001 fenced"]), step("show", &[])];
    let mut comparison = Comparison::new("controller", &[]).expect("a component");
    let difference = comparison.compare(sequence).expect("a difference");
    assert_eq!(comparison.steps, 1);
    assert_eq!(difference.inputs(), ["broker 1", "brokers"]);
    let case = difference.case("4.4.0", 0);
    assert!(!passes(&case), "{case}");
    assert!(passes(&case.replace("broker 1", "broker 1 fenced")), "{case}");
}

#[test]
fn a_misspelled_switch_is_an_error_and_not_a_difference() {
    let error = Comparison::new("controller", &["switch erl off".to_owned()]).expect_err("no such switch");
    assert!(error.to_string().starts_with("'switch erl off': "), "{error}");
}
