//! What counts as a solution, and how the damage is reported.

use crate::terminal::{incident, start};
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::scenario::Condition;
use kraftscope_oncall::{Debrief, Harm, INCIDENTS, IncidentResult, Shift};

fn debrief(number: &str, commands: &[&str]) -> Debrief {
    Shift::replay(incident(number), commands).expect("it starts").debrief().expect("it is over")
}

/// A default run stops only the first application of three incidents.
#[test]
fn no_incident_is_solved_while_an_application_is_left_stopped() {
    for name in test_support::sample(INCIDENTS, 3) {
        let list = start(name).enter("app list").output;
        let running = list.lines().filter(|row| row.contains("(at most") && !row.contains(" 0 (at most"));
        let apps: Vec<&str> = running.filter_map(|row| row.split(' ').next()).collect();
        assert!(!apps.is_empty(), "{list}");
        for app in test_support::sample(apps, 1) {
            let mut shift = start(name);
            let stop = format!("app stop {app}");
            shift.enter(&stop);
            for command in shift.solution().iter().filter(|line| **line != format!("app start {app}")) {
                shift.enter(command);
            }
            shift.enter("wait 60m");
            let debrief = shift.debrief().expect("it is over");
            assert_ne!(debrief.outcome, IncidentResult::Solved, "{name}: {stop}");
            assert_eq!(debrief.stopped, [app], "{name}");
        }
    }
}

#[test]
fn scaling_to_zero_is_stopping() {
    let commands = ["app scale checkout 0", "app set shipping max.poll.interval.ms=300000", "wait 10m"];
    let debrief = debrief("4", &commands);
    assert_eq!((debrief.outcome, debrief.stopped), (IncidentResult::Costly, vec!["checkout".to_owned()]));
    let graded = Shift::grade("4", 1, &commands.map(str::to_owned)).expect("it replays");
    assert_eq!(graded.failure.as_deref(), Some("an application was left stopped"));
}

#[test]
fn an_application_may_be_stopped_until_the_cause_is_fixed() {
    let mut shift = start("10");
    shift.enter("app stop search");
    assert!(shift.enter("wait 1m").output.contains("search is stopped"));
    let screen = shift.screen();
    assert_eq!((screen.stopped, screen.healthy_for), (vec!["search".to_owned()], None));
    shift.enter(&shift.solution()[0]);
    shift.enter("app start search");
    shift.enter("wait 5m");
    assert_eq!(shift.outcome(), Some(IncidentResult::Solved));

    let unfixed = debrief("10", &["app stop search", "wait 2m", "app start search", "wait 60m"]);
    assert_eq!(unfixed.outcome, IncidentResult::TimeUp);
}

#[test]
fn an_application_that_was_not_running_at_the_alert_may_stay_stopped() {
    let commands = ["app start importer", "app stop importer", "app stop fleet-agent", "wait 10m"];
    assert_eq!(debrief("9", &commands).outcome, IncidentResult::Solved);
}

#[test]
fn the_service_is_down_only_while_records_stop_flowing() {
    let down = [
        "",
        "billing",
        "",
        "shipping",
        "",
        "",
        "orders",
        "",
        "orders",
        "",
        "balances",
        "clicks payments",
        "",
        "",
    ];
    for (name, expected) in INCIDENTS.iter().zip(down) {
        let Debrief { damage, before_first_breakdown, .. } = debrief(name, &["wait 2m", "give-up"]);
        let found: Vec<&str> = before_first_breakdown.down.iter().map(|(name, _)| name.as_str()).collect();
        assert_eq!(found.join(" "), expected, "{name}");
        assert_eq!((damage.down > 0, damage.down + damage.degraded), (!expected.is_empty(), 120), "{name}");
    }
}

#[test]
fn replacing_a_failed_disk_causes_no_outage() {
    let debrief = debrief("1", &[&start("1").solution()[0], "wait 10m"]);
    for damage in [debrief.damage, debrief.decisions[0].damage] {
        assert!(damage.down == 0 && damage.degraded > 60, "{damage:?}");
    }
}

#[test]
fn the_right_and_the_wrong_election_differ_in_their_own_lines() {
    let lost = |commands: &[&str]| -> Vec<(String, Option<u64>)> {
        let records = debrief("12", commands).decisions.remove(0).breakdown.records.into_iter();
        records
            .filter(|record| record.harm == Harm::Lost)
            .map(|record| (record.topic, record.exceeded_limit))
            .collect()
    };
    let clicks = ("clicks".to_owned(), None);
    let payments = ("payments".to_owned(), Some(0));
    let right = "kafka-leader-election --election-type unclean --topic clicks --partition 0";
    assert_eq!(lost(&[right, "give-up"]), std::slice::from_ref(&clicks));
    let wrong = "kafka-leader-election --election-type unclean --all-topic-partitions";
    assert_eq!(lost(&[wrong, "wait 2m"]), [payments, clicks]);
}

#[test]
fn pausing_every_job_is_not_a_solution() {
    let all = "app stop cert-renewer; app stop fleet-agent; app stop log-pruner";
    let blunt = debrief("9", &[all, "wait 10m"]);
    assert_eq!(
        (blunt.outcome, blunt.stopped.join(" ")),
        (IncidentResult::Costly, "cert-renewer log-pruner".into())
    );
    let resumed = debrief("9", &[all, "app start cert-renewer; app start log-pruner", "wait 10m"]);
    assert_eq!(resumed.outcome, IncidentResult::Solved);
}

#[test]
fn the_last_moment_of_a_debrief_shows_the_fault() {
    for (number, condition) in
        [("1", "isr orders-0 size = 2"), ("12", "unfenced broker-1 and leader payments-0 = none")]
    {
        let debrief = debrief(number, &["give-up"]);
        let moment = debrief.story.iter().rev().find_map(|chapter| chapter.moment.as_ref());
        let event = serde_json::to_value(moment).expect("it serializes")["event"].as_u64();
        let mut history = History::from_text(&debrief.run).expect("the run opens");
        history.seek(StepId(event.expect("a moment")));
        let holds = Condition::parse(condition, &history.names()).expect("a condition");
        assert!(history.holds(&holds), "{number}: {}", holds.found(history.sim()));
    }
}
