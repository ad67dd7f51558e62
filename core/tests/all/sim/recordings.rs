//! Recorded runs survive corrections to the simulation: event numbers may change, but times do not.

use kraftscope_core::history::{History, MAX_EVENTS_PER_LINE};
use kraftscope_core::id::StepId;
use kraftscope_core::scenario::{Scenario, print_genesis};

const CLUSTER: &str = "release 4.2\nseed 1\ncontrollers 3\nbrokers 3\ntopic orders partitions 1 replicas 3\n\
                       producer topics orders interval 400ms\n----\n";

fn actions(history: &History) -> Vec<(u64, String)> {
    let done = history.interventions().iter();
    done.map(|done| (done.time.0, format!("{:?}", done.action))).collect()
}

/// The run as format 1 text, with every event number increased by `shift`.
fn of_format_1(history: &History, shift: u64) -> String {
    let done = history.interventions().iter().map(|done| {
        let line = kraftscope_core::world::action::show(&done.action, &history.names());
        format!("@{} {}us {line}\n", done.event.0 + shift, done.time.0)
    });
    format!("{CLUSTER}{}seek {}\n", done.collect::<String>(), history.event().0 + shift)
}

#[test]
fn a_recording_replays_the_same_run_after_event_numbers_change() {
    let script = "until ready\nrun 5s\ncrash broker-1\nrun 12s\nisolate broker-2\nrun 1s\nheal all\nrun 3s\n";
    let history = History::from_text(&format!("cut-links-keep-latest\n{CLUSTER}{script}")).expect("a run");
    for shift in [0, 7, 300] {
        let old = History::from_text(&of_format_1(&history, shift)).expect("a text of format 1");
        assert_eq!((old.unplayed(), actions(&old)), (&[][..], actions(&history)), "shift {shift}");
        assert_eq!((old.event(), old.digest()), (history.event(), history.digest()), "shift {shift}");
    }
}

#[test]
fn lines_that_are_no_longer_possible_are_reported_and_the_rest_are_replayed() {
    let script = "@9000 15s start broker-1\n@9001 16s drop 40\n@9002 16s crash broker-2\n";
    let history = History::from_text(&format!("{CLUSTER}{script}")).expect("a text of format 1");
    let unplayed: Vec<String> = history.unplayed().iter().map(ToString::to_string).collect();
    assert_eq!(
        unplayed,
        [
            "line 8: 'start broker-1': the process is already running",
            "line 9: 'drop 40': this number now refers to a different message",
        ]
    );
    assert_eq!(history.interventions().len(), 1);
}

#[test]
fn actions_with_the_same_timestamp_are_all_performed_in_order() {
    let run = |script: &str| History::from_text(&format!("{CLUSTER}{script}")).expect("a run");
    let plain = run("@1100ms crash broker-1\n@1100ms crash broker-2\n@1100ms start broker-1\n");
    let numbered = run("@1100ms crash broker-1\n@1100ms+1 crash broker-2\n@1100ms+2 start broker-1\n");
    assert_eq!((plain.interventions().len(), actions(&plain)), (3, actions(&numbered)));
}

#[test]
fn a_message_is_found_by_its_description() {
    let mut history = History::from_text(&format!("{CLUSTER}until ready\nrun 2s\n")).expect("a run");
    while history.sim().queue().packets().next().is_none() {
        history.step();
    }
    let (_, id, _) = history.sim().queue().packets().next().expect("a message in flight");
    history
        .act(history.now(), kraftscope_core::world::action::Action::Drop(id))
        .expect("the message is in flight");
    let text = history.to_text();
    assert!(text.contains(" -> ") && !text.contains(&format!("drop {id}")), "{text}");
    assert_eq!(History::from_text(&text).expect("a run").digest(), history.digest());
}

#[test]
fn the_production_line_is_printed_in_expanded_form() {
    let text = "set min.insync.replicas 1\nproduction\nstart-time 9s\nbrokers 3\n----\n";
    let genesis = Scenario::parse(text).expect("a cluster").genesis;
    let printed = print_genesis(&genesis);
    for line in ["start-time 9s", "latency zones", "set offsets.topic.num.partitions 50"] {
        assert!(printed.lines().any(|known| known == line), "{printed}");
    }
    assert!(!printed.contains("production") && !printed.contains("min.insync.replicas"), "{printed}");
    assert_eq!(Scenario::parse(&format!("{printed}----\n")).map(|scenario| scenario.genesis), Ok(genesis));
}

#[test]
fn a_newer_format_is_rejected_with_advice() {
    let error = History::from_text("format 6\nbrokers 3\n----\n").expect_err("the format is too new");
    assert!(error.message.contains("reads formats up to 5"), "{error}");
}

#[test]
fn a_run_longer_than_the_event_limit_per_line_can_be_reopened() {
    let mut history = History::from_text(&format!("{CLUSTER}until ready\n")).expect("a run");
    history.seek(StepId(MAX_EVENTS_PER_LINE + 20_000));
    let again = History::from_text(&history.to_text()).expect("a run");
    assert_eq!((again.event(), again.digest()), (history.event(), history.digest()));
}

#[test]
fn a_line_stops_at_its_event_limit() {
    let error = History::from_text(&format!("{CLUSTER}step {}\n", MAX_EVENTS_PER_LINE + 1))
        .expect_err("the line exceeds the event limit");
    assert!(error.message.contains(&MAX_EVENTS_PER_LINE.to_string()), "{error}");
}

/// Formats 1 and 2 wrote an unlimited `retention.bytes` as 0, which now deletes everything.
#[test]
fn an_old_recording_with_unlimited_retention_keeps_its_records() {
    let run = "controllers 1\nbrokers 1\ntopic orders retention.bytes 0\nproducer topics orders\n----\n\
               @6s call producer-1 send orders-0 - 3\nseek 50s\n";
    for (header, start, saved) in [("format 2\n", 0, "retention.bytes -1"), ("", 3, "retention.bytes 0")] {
        let text = format!("{header}{run}expect hw orders-0 = 3 and start orders-0 = {start}\n");
        let history = History::from_text(&text).unwrap_or_else(|error| panic!("{header}: {error}"));
        let again = history.to_text();
        assert!(again.starts_with("format 5\n") && again.contains(saved), "{again}");
        assert_eq!(History::from_text(&again).expect("a run").digest(), history.digest());
    }
}

#[test]
fn a_recording_in_which_a_broker_retried_its_startup_opens_whole() {
    let text =
        "format 3\nmode zookeeper\n----\n@10s crash broker-2\n@11s start broker-2\n@50s crash broker-2\n";
    let history = History::from_text(text).expect("a run");
    assert_eq!((history.unplayed(), history.interventions().len()), (&[][..], 3));
    assert!(history.to_text().contains("switch failed_startup_exits off"));
    let restarted = History::from_text(&text.replace("@50s crash", "@50s start")).expect("a run");
    assert!(restarted.unplayed().is_empty() && restarted.genesis().settings.features.failed_startup_exits);
}

#[test]
fn a_recording_in_which_a_broker_followed_an_unlisted_leader_opens_whole() {
    let text = "format 3\nrelease 3.6\ncontrollers 5\nvoters broker-1 1,2,3\n----\n\
                @15s fire controller-4 QuorumFetch\n@30s crash broker-1\n";
    let history = History::from_text(text).expect("a run");
    assert_eq!((history.unplayed(), history.interventions().len()), (&[][..], 2));
    assert_eq!(History::from_text(&history.to_text()).expect("a run").digest(), history.digest());
    let restarted = History::from_text(&text.replace("@30s crash", "@30s start")).expect("a run");
    assert!(restarted.unplayed().is_empty() && restarted.genesis().settings.features.failed_startup_exits);
}
