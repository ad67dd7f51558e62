//! Advice on an import must hold for every cluster that the input allows.

use super::{end, leaders, read, remarked, trouble};
use kraftscope_core::history::History;
use kraftscope_tools::advice::{Advisor, Assessment, Impact, outlooks};
use kraftscope_tools::remark::Kind;
use std::collections::BTreeSet;

pub(super) fn assess(scenario: &str) -> Vec<Assessment> {
    let advisor = Advisor::new(scenario).expect("a scenario");
    advisor.brokers().into_iter().map(|broker| advisor.assess(broker).expect("a running broker")).collect()
}

pub(super) fn safe(input: &str) -> Vec<u16> {
    assess(&read(input).text).iter().filter(|it| it.is_restart_safe()).map(|it| it.certain.broker).collect()
}

pub(super) fn caveats(scenario: &str) -> Vec<&'static str> {
    Advisor::new(scenario).expect("a scenario").caveats().iter().map(|caveat| caveat.key).collect()
}

fn list(brokers: &[u16]) -> String {
    brokers.iter().map(u16::to_string).collect::<Vec<_>>().join(",")
}

pub(super) fn header(name: &str, count: usize, factor: usize, min_isr: usize) -> String {
    format!(
        "Topic: {name} TopicId: a PartitionCount: {count} ReplicationFactor: {factor} Configs: min.insync.replicas={min_isr}\n"
    )
}

pub(super) fn row(name: &str, number: usize, replicas: &[u16], isr: &[u16]) -> String {
    format!(
        "Topic: {name} Partition: {number} Leader: {} Replicas: {} Isr: {}\n",
        isr[0],
        list(replicas),
        list(isr)
    )
}

pub(super) const DESCRIBE: &str = "$ kafka-topics.sh --describe\n";

/// The status of a healthy quorum.
pub(super) fn quorum(voters: &[u16], observers: &[u16]) -> String {
    format!(
        "LeaderId: {}\nHighWatermark: 500\nMaxFollowerLag: 0\nMaxFollowerLagTimeMs: 0\nCurrentVoters: [{}]\n\
         CurrentObservers: [{}]\n",
        voters[0],
        list(voters),
        list(observers)
    )
}

/// The start of an unfiltered list of topics: one with a replica on each broker, which tolerates any restart.
pub(super) fn healthy(brokers: &[u16]) -> String {
    DESCRIBE.to_owned() + &header("wide", 1, brokers.len(), 1) + &row("wide", 0, brokers, brokers)
}

/// Every set of this many of four brokers, with each of its members as the leader.
fn placements(factor: usize) -> Vec<Vec<u16>> {
    let sets = (0..16).map(|bits| Vec::from_iter((1..=4).filter(|broker| bits & (1 << (broker - 1)) != 0)));
    let rotations = |set: Vec<u16>| (0..factor).map(move |first| [&set[first..], &set[..first]].concat());
    sets.filter(|set| set.len() == factor).flat_map(rotations).collect()
}

/// The number of a topic's partitions, or mentions of the whole topic, that go offline and that reject writes.
fn hits(impact: &Impact, topic: &str) -> [usize; 2] {
    [&impact.leaders, &impact.writes].map(|names| names.iter().filter(|name| name.starts_with(topic)).count())
}

/// Imports a topic for each factor and minimum twice: without replicas, and with a partition for each placement.
/// The advice on the first must be the worst of the simulated results for the second.
fn check_against_all_placements(cluster: &str, faults: &str) {
    let shapes = (1..=4).flat_map(|factor| (1..=3).map(move |min_isr| (factor, min_isr)));
    let mut unlisted = format!("{cluster}\n\n{}", healthy(&[1, 2, 3, 4]));
    let mut listed = unlisted.clone();
    let mut topics = Vec::new();
    for (factor, min_isr) in shapes {
        let name = format!("r{factor}m{min_isr}");
        let all = placements(factor);
        unlisted += &header(&name, 1, factor, min_isr);
        listed += &header(&name, all.len(), factor, min_isr);
        listed
            .extend(all.iter().enumerate().map(|(number, replicas)| row(&name, number, replicas, replicas)));
        topics.push((name, all.len()));
    }
    let listed = read(&listed);
    assert!(listed.remarks.iter().all(|remark| remark.kind != Kind::Differs), "{:?}", trouble(&listed));
    assert!(caveats(&listed.text).iter().all(|caveat| *caveat == "unknown_voters"));
    let simulated = Vec::from_iter(assess(&(listed.text + faults)).into_iter().map(|it| it.certain));
    let advised = assess(&(read(&unlisted).text + faults));
    assert!(advised.len() == simulated.len() && advised.len() >= 2);
    for (Assessment { certain, possible, .. }, truth) in advised.iter().zip(&simulated) {
        for (certain, possible, actual) in [
            (&certain.restart, &possible.restart, &truth.restart),
            (&certain.death, &possible.death, &truth.death),
        ] {
            for (topic, count) in &topics {
                let expected = match hits(actual, topic) {
                    [0, 0] => ([0, 0], [0, 0]),
                    [offline, _] if offline == *count => ([1, 0], [0, 0]),
                    [_, rejecting] if rejecting == *count => ([0, 1], [0, 0]),
                    [0, _] => ([0, 0], [0, 1]),
                    _ => ([0, 0], [1, 0]),
                };
                let found = (hits(certain, topic), hits(possible, topic));
                assert_eq!(found, expected, "{topic}, broker {}\n{cluster}\n{faults}", truth.broker);
                assert!(certain.heirs.iter().all(|(partition, _)| !partition.starts_with(topic)));
            }
        }
    }
}

const FAULTS: [&str; 3] =
    ["", "crash broker-2\nrun 30s\n", "crash broker-2\nrun 30s\ncrash broker-4\nrun 30s\n"];

#[test]
fn advice_is_the_worst_case_of_all_placements_with_kraft() {
    for faults in FAULTS {
        check_against_all_placements("$ kafka_2.13-4.1.0/bin/kafka-topics.sh --describe", faults);
    }
}

#[test]
fn advice_is_the_worst_case_of_all_placements_with_zookeeper() {
    for faults in FAULTS {
        check_against_all_placements(
            "$ kafka_2.13-2.8.0/bin/kafka-topics.sh --zookeeper z --describe",
            faults,
        );
    }
}

const COMBINED: &str =
    "node.id=1\nprocess.roles=broker,controller\ncontroller.quorum.voters=1@a:1,2@b:1,3@c:1\n";

#[test]
fn advice_is_the_worst_case_of_all_placements_if_the_quorum_is_at_stake() {
    check_against_all_placements(COMBINED, FAULTS[1]);
}

/// Source: `StripedReplicaPlacer`.
#[test]
fn topics_start_at_different_brokers_and_are_listed_as_assumed() {
    let topics: String = (0..20).map(|number| header(&format!("t{number}"), 1, 1, 1)).collect();
    let imported = read(&format!("{COMBINED}\n{topics}"));
    assert_eq!(BTreeSet::from_iter(leaders(&end(&imported))).len(), 3);
    assert_eq!(remarked(&imported, "assumed_placement").split(", ").count(), 20);
}

#[test]
fn a_saved_run_keeps_its_assumptions() {
    let text = read(&format!("{COMBINED}\n{}", header("t", 1, 1, 1))).text;
    let saved = History::from_text(&text).expect("a scenario").to_text();
    assert_eq!(History::from_text(&saved).expect("a run").to_text(), saved);
    assert_eq!(assess(&saved.replace('\n', "\r\n")), assess(&text));
    assert!(outlooks(&saved).expect("a run").iter().all(|outlook| outlook.restart.leaders == ["t", "*"]));
    for (from, to) in [("import 2:", "import 3:"), ("partitions all", "partitions some")] {
        let error = Advisor::new(&saved.replace(from, to)).expect_err("an unreadable comment");
        assert!(error.contains(to) && error.ends_with("import the cluster again"), "{error}");
    }
}

#[test]
fn the_requested_output_settles_the_advice() {
    let cluster = format!("{}{DESCRIBE}", quorum(&[1, 2, 3], &[]));
    let input = format!("{cluster}{}{}", header("t", 2, 1, 1), row("t", 0, &[1], &[1]));
    assert_eq!(safe(&input), [0; 0]);
    assert_eq!(safe(&(input + &row("t", 1, &[3], &[3]))), [2]);
    // Filtered output does not say how many partitions there are.
    assert_eq!(safe(&format!("{cluster}{}", row("t", 0, &[1], &[1]))), [0; 0]);
}

#[test]
fn the_requested_output_can_be_pasted_next_to_a_manifest() {
    let values = "kraft: {enabled: true}\ncontroller:\n  replicaCount: 3\nprovisioning: {enabled: true, topics: [{name: t}]}\n";
    let output =
        format!("{DESCRIBE}{}\t{}{}", header("t", 1, 1, 1), row("t", 0, &[1], &[1]), quorum(&[0, 1, 2], &[]));
    for input in [format!("{values}{output}"), format!("{output}{values}")] {
        assert_eq!(safe(&input), [0, 2], "{input}");
    }
}

#[test]
fn a_sample_topic_or_a_guessed_replication_factor_makes_no_restart_safe() {
    assert_eq!(
        (safe(COMBINED), caveats(&read(COMBINED).text)),
        (vec![], vec!["unknown_topics", "unknown_voters"])
    );
    let group = "GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID\ng t 0 5 5 0 - - -";
    let plan = r#"{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2,3]}]}"#;
    for input in [group, plan] {
        assert_eq!(safe(input), [0; 0], "{input}");
    }
}

#[test]
fn the_internal_topics_of_a_deployment_count() {
    let input =
        |factor| format!("{COMBINED}offsets.topic.replication.factor={factor}\n\n{}", header("t", 1, 3, 2));
    let at_risk = |factor| assess(&read(&input(factor)).text).remove(0).possible.restart.leaders;
    assert!(at_risk(3).is_empty());
    assert_eq!(at_risk(1), ["__consumer_offsets"]);
}

#[test]
fn a_broker_that_lags_may_also_lag_in_unlisted_partitions() {
    let input = header("t", 1, 3, 1) + &row("t", 0, &[1, 2, 3], &[1, 2]) + &header("u", 1, 2, 1);
    let found = assess(&read(&input).text);
    assert!(found[..2].iter().all(|it| it.possible.restart.leaders.contains(&"u".to_owned())), "{found:?}");
}

#[test]
fn an_isr_that_the_simulation_does_not_reproduce_counts() {
    let input =
        healthy(&[1, 2, 3]) + &header("t", 1, 2, 1) + &row("t", 0, &[1, 2], &[1]) + &quorum(&[9], &[1, 2, 3]);
    let text = read(&input).text;
    assert_eq!((safe(&input), caveats(&text)), (vec![], vec!["faulty_partitions"]));
    let offline: Vec<Vec<String>> = assess(&text).into_iter().map(|it| it.possible.restart.leaders).collect();
    assert_eq!(offline, [vec!["t-0"], vec![], vec![]]);
}

#[test]
fn a_replica_that_is_still_being_added_makes_no_restart_safe() {
    let moving =
        "Topic: t Partition: 0 Leader: 1 Replicas: 1,2,3 Isr: 1,2 Adding Replicas: 3 Removing Replicas:";
    assert_eq!(safe(&(quorum(&[9], &[1, 2, 3]) + DESCRIBE + &header("t", 1, 2, 2) + moving)), [3]);
}

#[test]
fn partitions_beyond_the_limit_are_recorded() {
    let input =
        header("a", 1000, 1, 1) + &header("y", 1, 1, 1) + &header("z", 1, 1, 1) + &row("z", 0, &[1], &[1]);
    let text = read(&input).text;
    for comment in ["unlisted partitions of y replicas 1 min-isr 1", "actual z-0 isr 1 replicas 1 min-isr 1"]
    {
        assert!(text.contains(&format!("\n# kraftscope-import 2: {comment}\n")), "{text}");
    }
}

#[test]
fn thousands_of_placements_beyond_the_limit_leave_no_fact_unknown() {
    let brokers = Vec::from_iter(1..=24);
    let triples = (1..=24).flat_map(|a| (a + 1..=24).flat_map(move |b| (b + 1..=24).map(move |c| [a, b, c])));
    let rows =
        Vec::from_iter(triples.enumerate().map(|(number, replicas)| row("t", number, &replicas, &replicas)));
    let lone = header("z", 1, 1, 1) + &row("z", 0, &[7], &[7]);
    let text =
        read(&(quorum(&[99], &brokers) + DESCRIBE + &header("t", rows.len(), 3, 2) + &rows.concat() + &lone))
            .text;
    assert!(text.contains(": representative partitions\n") && !text.contains(": unknown "), "{text}");
    assert!(text.contains(": actual z-0 isr 7 "), "{text}");
}

#[test]
fn a_voter_that_is_simulated_apart_from_its_broker_counts() {
    assert_eq!(safe(&(quorum(&[3], &[1, 2]) + &healthy(&[1, 2, 3]))), [1, 2]);
}
