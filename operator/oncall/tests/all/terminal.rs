//! The terminal, the clock and the debrief.

use kraftscope_core::history::History;
use kraftscope_core::rng::Rng;
use kraftscope_oncall::{Incident, IncidentResult, Shift, builtin};
use kraftscope_words::Lang;

pub(crate) fn incident(number: &str) -> Incident {
    Incident::read(builtin(number, Lang::English).expect("built in"), 1).expect("it parses")
}

pub(crate) fn start(number: &str) -> Shift {
    Shift::start(incident(number)).expect("it starts")
}

/// What a command prints. It has to succeed.
#[track_caller]
pub(crate) fn output(shift: &mut Shift, command: &str) -> String {
    let entry = shift.enter(command);
    assert!(!entry.failed, "{command}: {}", entry.output);
    entry.output
}

/// Only the prompt folds commands, so that a stored answer keeps its score.
#[test]
fn a_stored_command_in_full_width_is_rejected_again() {
    let entry = start("1").enter("wait ５m");
    assert_eq!((entry.failed, entry.took), (true, 0));
}

/// Source: the output of the same commands on Kafka 4.2.0.
#[test]
fn tool_output_matches_kafkas() {
    let mut shift = start("1");
    for (command, expected) in [
        ("bin/kafka-topics.sh --bootstrap-server localhost:9092 --list", "__consumer_offsets\norders\n"),
        ("kafka-topics --describe --topic=orders | head -n 1", "PartitionCount: 6"),
        ("kafka-log-dirs --describe | grep '{' | jq . | grep -i storage", "KafkaStorageException"),
        ("kafka-consumer-groups --describe --group billing", "CURRENT-OFFSET"),
        ("kafka-consumer-groups --describe --group billing --state", "Stable"),
        (
            "kafka-consumer-groups --group billing --reset-offsets --all-topics --to-latest --execute",
            "is inactive",
        ),
        (
            "kafka-configs --alter --client checkout --add-config producer_byte_rate=500000",
            "Completed updating config for client checkout.",
        ),
        (
            "kafka-configs --describe --entity-type clients",
            "client-id 'checkout' are producer_byte_rate=500000.0",
        ),
        ("kafka-configs --describe --topic orders", "min.insync.replicas=2 sensitive=false"),
        ("kafka-configs --alter --topic orders --add-config nope=1", "Unknown topic config name: nope"),
        ("kafka-reassign-partitions --list", "No partition reassignments found."),
        (
            "kafka-leader-election --election-type unclean --topic orders --partition 0",
            "Valid replica already elected",
        ),
        ("kafka-get-offsets --topic orders --time -2", "orders:5:0\n"),
        ("kafka-metadata-quorum describe --status", "LeaderId:"),
        ("kafka-console-consumer --topic orders --max-messages 3", "Processed a total of 3 messages"),
        ("kafka-log-dirs --describe | jq -r '.brokers[].logDirs[1] | .logDir' | grep -c data2", "3\n"),
        ("kafka-configs --describe --broker 1 --all", "replica.lag.time.max.ms=30000"),
        ("kafka-consumer-groups --describe --all-groups | tail -n 1", " billing\n"),
        ("machine list", "/data2 I/O error"),
        ("app status billing", "max.poll.records = 500"),
        ("logs controller-1 | grep offline", "[2026-01-01 00:02:"),
        ("metrics UnderReplicatedPartitions", "orders"),
    ] {
        let output = shift.enter(command).output;
        assert!(output.contains(expected), "{command}: {output}");
    }
}

#[test]
fn a_plan_can_be_written_as_a_file_and_executed() {
    let mut shift = start("6");
    let plan = r#"{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[2,3,1]}]}"#;
    let execute =
        "kafka-reassign-partitions --execute \\\n --reassignment-json-file plan.json --throttle 9000000";
    assert!(shift.enter(&format!("cat > plan.json <<'EOF'\r\n{plan}\r\nEOF\r\n{execute}")).acted);
    let verified =
        shift.enter("kafka-reassign-partitions --verify --reassignment-json-file plan.json").output;
    assert!(verified.contains("is completed") && verified.contains("Clearing"), "{verified}");
    assert_eq!(shift.enter("echo '{\"a\": \"b; c\"}' > x && cat x").output, "{\"a\": \"b; c\"}\n");
}

#[test]
fn queries_and_actions_take_time_but_a_mistyped_command_does_not() {
    let mut shift = start("1");
    for (command, took, failed) in [
        ("help", 0, false),
        ("kafka-topics --help", 0, false),
        ("kubectl get pods", 0, true),
        ("kafka-topics --delete --topic orders", 0, true),
        ("kafka-topics --describe | sed 1d", 0, true),
        ("ssh broker-9 df -h", 0, true),
        ("app set billing heartbeat.interval.ms=90000", 0, true),
        ("ssh root@broker-1 'df -h'", 30, false),
        ("app restart billing", 60, false),
        ("sleep 45", 45, false),
    ] {
        let entry = shift.enter(command);
        assert_eq!((entry.took, entry.failed), (took, failed), "{command}: {}", entry.output);
    }
    assert!(
        shift.entries()[3].output.contains("--describe"),
        "an unsupported option lists the supported ones"
    );
}

#[test]
fn clearing_the_alert_by_giving_up_a_safeguard_is_not_a_solution() {
    for (number, command, setting) in [
        ("8", "app set checkout acks=1", "acks"),
        ("11", "app set balances isolation.level=read_uncommitted", "isolation.level"),
    ] {
        let debrief = Shift::replay(incident(number), &[command, "wait 5m"])
            .expect("it starts")
            .debrief()
            .expect("it is over");
        assert_eq!((debrief.outcome, debrief.weakened[0].setting), (IncidentResult::Costly, setting));
    }
}

#[test]
fn completion_offers_commands_options_and_names() {
    let shift = start("2");
    for (line, expected) in [
        ("kafka-con", &["kafka-configs", "kafka-console-consumer", "kafka-consumer-groups"][..]),
        ("kafka-topics.sh --describe --una", &["--unavailable-partitions"]),
        ("kafka-consumer-groups --group ", &["billing"]),
        ("app set billing max.poll.r", &["max.poll.records="]),
        ("logs billing | g", &["grep"]),
    ] {
        assert_eq!(shift.complete(line), expected, "{line}");
    }
}

/// Builds command lines from completions and junk.
#[test]
fn no_command_line_panics() {
    const JUNK: [&str; 12] =
        ["|", ">", "'", "-1", "0", "2", "18446744073709551615", "é", ";", "<<", "x=1", ""];
    let mut dice = Rng::new(1);
    let mut accepted = 0;
    let mut shift = start("11");
    for _ in 0..3000 {
        let mut line = String::new();
        for _ in 0..=dice.below(7) {
            let words = shift.complete(&line);
            let word = words.get(dice.below(words.len() as u32 * 5 / 4 + 1) as usize);
            line += word.map_or(JUNK[dice.below(JUNK.len() as u32) as usize], String::as_str);
            line.push(' ');
        }
        if !line.contains("give-up") {
            accepted += u32::from(!shift.enter(&line).failed);
        }
        if shift.outcome().is_some() {
            shift = start("11");
        }
    }
    assert!(accepted > 100, "{accepted}");
}

#[test]
fn the_debrief_shows_the_cost_of_each_decision_and_a_branch_replays_the_same_shift() {
    let reset = "kafka-consumer-groups --group billing --reset-offsets --topic orders --to-latest --execute";
    let shift = Shift::replay(
        incident("2"),
        &["wait 90s", "app stop billing", reset, "app start billing", "wait 5m"],
    )
    .expect("it starts");
    let debrief = shift.debrief().expect("the incident is over");
    assert_eq!(debrief.outcome, IncidentResult::Costly);
    let skipped: Vec<bool> =
        debrief.decisions.iter().map(|decision| decision.damage.skipped > 1000).collect();
    assert_eq!((skipped, debrief.before_first.downtime), (vec![false, true, false], 90));
    assert!(History::from_text(&debrief.run).expect("the run opens").unplayed().is_empty());
    assert!(debrief.story.iter().all(|chapter| !chapter.html.contains('{')));

    assert_eq!(shift.commands_until(40), ["wait 40s"]);
    assert_eq!(shift.commands_until(170), ["wait 90s", "app stop billing"]);
    let mut branch =
        Shift::replay(incident("2"), &shift.commands_until(debrief.decisions[1].at)).expect("it starts");
    assert_eq!(branch.entries(), &shift.entries()[..2]);
    for command in branch.solution()[1..].iter().map(String::as_str).chain(["wait 5m"]) {
        branch.enter(command);
    }
    assert_eq!((branch.outcome(), branch.damage().skipped), (Some(IncidentResult::Solved), 1));
}

/// It takes no time, so a stored answer in which `hint` was rejected keeps its score.
#[test]
fn a_hint_names_the_tool_but_not_the_cause() {
    let entry = start("1").enter("hint");
    assert!(
        entry.output.contains("'machine --help'") && !entry.output.contains("broker-"),
        "{}",
        entry.output
    );
    assert_eq!(entry.took, 0);
}
