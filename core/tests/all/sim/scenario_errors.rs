//! Mistakes in scenario text produce an error that explains the fix, and saved runs that contain them still open.

use kraftscope_core::history::History;
use kraftscope_core::scenario::{Scenario, is_empty, print_genesis};

const CLUSTER: &str = "controllers 1\nbrokers 1\ntopic jobs\nproducer\nconsumer topics jobs\n";

fn error(text: &str) -> String {
    History::from_text(text).err().map(|error| error.to_string()).unwrap_or_default()
}

#[test]
fn an_action_that_can_have_no_effect_is_an_error() {
    for (line, why) in [
        ("busy producer-1 5s", "producer-1 cannot do this; only a consumer can"),
        ("send consumer-1 jobs", "consumer-1 cannot do this; only a producer can"),
        ("resign broker-1", "broker-1 cannot do this; only a KRaft controller can"),
        ("fail-append controller-1 jobs-0", "controller-1 cannot do this; only a broker can"),
        ("snapshot producer-1", "producer-1 cannot do this; only a controller or a broker can"),
        ("begin producer-1", "producer-1 is not transactional; add 'transactional.id NAME' to its line"),
        ("interval producer-1 1s", "producer-1 has no topics to write to; add 'topics NAME' to its line"),
        ("commit-offset consumer-1 jobs-0 1", "consumer-1 has no group; add 'group NAME' to its line"),
        (
            "cut producer-1 controller-1",
            "producer-1 and controller-1 have no connection: clients only talk to brokers",
        ),
    ] {
        assert_eq!(
            error(&format!("{CLUSTER}----\nuntil ready\n{line}\n")),
            format!("line 8: '{line}': {why}")
        );
    }
}

#[test]
fn a_saved_run_with_ineffective_actions_still_opens() {
    let script = "@5s call producer-1 busy 5s\n@6s cut producer-1 -> controller-1\n@7s call producer-1 shutdown\nseek 8s";
    let history = History::from_text(&format!("format 2\n{CLUSTER}----\n{script}\n")).unwrap();
    assert_eq!((history.interventions().len(), history.unplayed().len()), (3, 0));
}

#[test]
fn a_genesis_line_in_the_script_gets_an_error_that_says_to_move_it() {
    for line in
        ["set acks 1", "brokers 5", "topic late", "consumer topics jobs", "switch elr off", "production"]
    {
        let error = error(&format!("{CLUSTER}----\n{line}\n"));
        assert!(
            error.starts_with(&format!("line 7: '{line}' configures the cluster: move it above")),
            "{error}"
        );
    }
}

#[test]
fn a_scenario_with_only_comments_and_separators_is_empty() {
    assert!(["", "\u{feff}\r\n", "# to do\n----\n"].into_iter().all(is_empty));
    assert!(!is_empty("brokers 3") && !is_empty("----\nrun 1s"));
}

/// Source: `Topic.hasCollision`.
#[test]
fn colliding_topics_are_refused_except_in_a_saved_run() {
    let genesis = "brokers 1\ntopic a.b\ntopic a_b\n";
    assert!(error(genesis).starts_with("topic a_b collides with topic a.b"));
    for saved in [format!("format 2\n{genesis}----\nseek 10s\n"), format!("{genesis}----\nseek 2000\n")] {
        let history = History::from_text(&saved).unwrap();
        assert_eq!(history.sim().world().truth().map(|image| image.topics.len()), Some(2));
        assert_eq!(History::from_text(&history.to_text()).unwrap().digest(), history.digest());
    }
}

/// The script of a saved run names brokers, so its replicas must stay where they were when it was recorded.
#[test]
fn a_run_saved_before_racks_were_considered_keeps_its_replicas() {
    let replicas = |header: &str| {
        let history =
            History::from_text(&format!("{header}topic jobs partitions 6 replicas 2\n----\nseek 10s\n"))
                .unwrap();
        let reopened = History::from_text(&history.to_text()).unwrap();
        reopened
            .sim()
            .world()
            .truth()
            .unwrap()
            .partitions
            .values()
            .map(|found| found.replicas)
            .collect::<Vec<_>>()
    };
    assert_eq!(replicas("format 2\nset broker.rack a,a,b\n"), replicas(""));
    assert_ne!(replicas("format 3\nset broker.rack a,a,b\n"), replicas(""));
}

/// Source: `GroupRebalanceConfig`, `ConsumerConfig.checkUnsupportedConfigsPostProcess`.
#[test]
fn member_settings_that_kafka_rejects_are_errors() {
    for (lines, why) in [
        ("consumer group.instance.id a", "needs a group"),
        ("consumer group g group.instance.id a/b", "group.instance.id is invalid"),
        ("release 2.0\nconsumer group g group.instance.id a", "use release 2.3 or later"),
        ("consumer group g group.remote.assignor range", "needs 'set group.protocol consumer'"),
        (
            "consumer group g partition.assignment.strategy range\nset group.protocol consumer",
            "use group.remote.assignor",
        ),
        ("consumer group g partition.assignment.strategy range,fair", "'fair': expected range or roundrobin"),
    ] {
        assert!(error(lines).contains(why), "{lines}: {}", error(lines));
    }
}

#[test]
fn member_settings_and_manual_commits_survive_a_link() {
    for lines in [
        "consumer topics jobs group g group.instance.id a partition.assignment.strategy sticky,range\n",
        "consumer topics jobs group g group.instance.id a group.remote.assignor range\nset group.protocol consumer\n",
    ] {
        let text = format!("topic jobs\n{lines}----\nrun 12s\ncommit-offset consumer-1 jobs-0 3\nrun 1s\n");
        assert!(print_genesis(&Scenario::parse(&text).unwrap().genesis).contains(lines));
        let history = History::from_text(&text).unwrap();
        assert_eq!(History::from_text(&history.to_text()).unwrap().digest(), history.digest());
    }
}
