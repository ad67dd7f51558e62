//! Properties of whole outcomes, on seeded random runs in all three modes. Each variant of a run is played from its own
//! scenario text, so these tests share no replay with the account.

use super::*;
use kraftscope_core::account::{self, Flow, NOTICEABLE, PhaseKind, State, Timeline};
use kraftscope_core::beats::Recovery;
use kraftscope_core::compare::Summary;
use kraftscope_core::config::Acks;
use kraftscope_core::history::{Replay, play_line};
use kraftscope_core::id::{NodeId, TopicId};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::rng::Rng;
use kraftscope_core::scenario::Line;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Time;
use kraftscope_core::view::{Health, ReplicaRole};
use std::collections::BTreeSet;

const WRITE: &str = "send producer-1 orders-0";
const ORDERS: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };

/// A cluster, and the faults that precede one write.
#[derive(Clone, Debug)]
struct Experiment {
    cluster: String,
    earlier: Vec<String>,
    faults: Vec<String>,
}

fn pick<T: Copy>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.below(choices.len() as u32) as usize]
}

/// The same seeds in each mode.
fn experiments(max_faults: u32) -> impl Iterator<Item = Experiment> {
    let seeds = test_support::sample(0..60, 6).into_iter();
    seeds.flat_map(move |seed| {
        ["kraft", "zookeeper", "kafkaraft"].map(|mode| Experiment::random(mode, seed, max_faults))
    })
}

impl Experiment {
    fn random(mode: &str, seed: u64, max_faults: u32) -> Experiment {
        let rng = &mut Rng::stream(seed, 0);
        let acks = pick(rng, &["all", "all", "all", "1"]);
        let interval = pick(rng, &["0ms", "2s"]);
        let cluster = format!(
            "mode {mode}\nseed {seed}\ntopic orders replicas 3 min.insync.replicas 2 first-broker 1\n\
             producer topics orders acks {acks} interval {interval}\nconsumer topics orders\n"
        );
        let first = rng.below(3);
        let faults = (0..=rng.below(max_faults)).map(|index| {
            let [node, other] = [0, 1].map(|next| format!("broker-{}", (first + index + next) % 3 + 1));
            let kinds = [
                "crash A",
                "crash A unflushed",
                "pause A 5s",
                "isolate A",
                "slow A 1s",
                "cut A B",
                "link-delay A B 1s",
            ];
            pick(rng, &kinds).replace('A', &node).replace('B', &other)
        });
        Experiment { cluster, earlier: Vec::new(), faults: faults.collect() }
    }

    fn play(&self) -> (History, Position) {
        let genesis = History::from_text(&self.cluster).expect("a cluster").genesis().clone();
        let mut history = History::measured(genesis).expect("a cluster");
        let play = |history: &mut History, text: &str| {
            let line = Line::parse(text, &history.names()).expect(text);
            play_line(history, &line).expect(text);
        };
        ["until ready", "run 3s", WRITE, "run 1s"].into_iter().for_each(|text| play(&mut history, text));
        let start = Position::of(&history);
        let lines = self
            .earlier
            .iter()
            .map(String::as_str)
            .chain(["run 2s"])
            .chain(self.faults.iter().map(String::as_str));
        lines.chain([WRITE]).for_each(|text| play(&mut history, text));
        (settled(history), start)
    }

    /// The states that have held up the writes for long.
    fn explanation(&self) -> BTreeSet<String> {
        let (history, start) = self.play();
        let account = Account::new(&history, start);
        let lane = &account.timeline().partitions[&ORDERS].writes[0].1;
        let long =
            lane.outline().into_iter().filter(|it| it.state != State::Works && it.span() > Span::secs(3));
        long.map(|interval| format!("{:?}", interval.state)).collect()
    }
}

/// What a picture of the cluster shows, apart from the length of its logs.
#[derive(Debug, PartialEq)]
struct Picture {
    leader: Option<NodeId>,
    isr: Vec<NodeId>,
    lost: usize,
    duplicates: usize,
    stopped: usize,
}

fn picture(sim: &Sim) -> Picture {
    let view = sim.view(1000);
    let row = &view.partitions[0];
    let leader = row
        .copies
        .iter()
        .find(|it| it.is_true_leader && it.health == Health::Up && it.role == ReplicaRole::Leader);
    let records = leader.into_iter().flat_map(|copy| &copy.log.cells).filter_map(|cell| cell.record);
    let stored = Vec::from_iter(records.filter(|record| !record.is_no_op()).map(|record| record.value));
    let has_isr = view.mode.replication() == ReplicationPlane::Isr;
    Picture {
        leader: leader.map(|copy| copy.broker),
        isr: if has_isr { row.isr.sorted().iter().collect() } else { Default::default() },
        lost: sim.promises().all().filter(|(_, serial)| leader.is_some() && !stored.contains(serial)).count(),
        duplicates: stored.len() - BTreeSet::from_iter(&stored).len(),
        stopped: view.brokers.iter().filter(|broker| broker.health == Health::Down).count(),
    }
}

#[track_caller]
fn report(checked: usize, failures: &[String]) {
    println!("checked {checked} times");
    assert!(failures.is_empty() && checked >= 3, "{} of {checked}:\n{}", failures.len(), failures.join("\n"));
}

#[test]
fn an_unrelated_fault_or_an_earlier_write_does_not_change_the_explanation() {
    let mut checked = 0;
    let mut failures = Vec::new();
    for experiment in experiments(1) {
        let reasons = experiment.explanation();
        for line in [WRITE, "link-loss consumer-1 broker-1 300000", "pause consumer-1 3s"] {
            let others = Experiment { earlier: vec![line.to_owned()], ..experiment.clone() }.explanation();
            checked += usize::from(!reasons.is_empty());
            if others != reasons {
                failures.push(format!("{experiment:?}: {reasons:?}, but after '{line}' {others:?}"));
            }
        }
    }
    report(checked, &failures);
}

#[test]
fn the_same_means_that_no_fact_differs() {
    let mut checked = 0;
    let mut failures = Vec::new();
    for experiment in experiments(2) {
        let one = experiment.play();
        let fewer = Experiment { faults: experiment.faults[1..].to_vec(), ..experiment.clone() };
        let variants = [("acks all", "acks 1"), ("replicas 2", "replicas 1")].map(|(old, new)| Experiment {
            cluster: experiment.cluster.replace(old, new),
            ..experiment.clone()
        });
        for variant in variants.iter().chain([&fewer]) {
            let other = variant.play();
            let [there, back] = [(&one, &other), (&other, &one)].map(|(with, without)| {
                let [with, without] = [with, without].map(|(history, start)| Run::new(history, *start));
                with_words(&one.0, |words| compare(words, Subject::Cluster, with, without, None))
            });
            let is_same = there.headline.starts_with("The result is the same.");
            let looks_the_same =
                picture(one.0.sim()) == picture(other.0.sim()) && there.rows[0].with == there.rows[0].without;
            checked += usize::from(is_same);
            if is_same == there.differs || (is_same && !looks_the_same) {
                failures.push(format!("{experiment:?} and {variant:?}: {there:?}"));
            }
            if is_same && back.rows.iter().any(|row| row.is_worse) {
                failures.push(format!(
                    "{experiment:?} is the same as {variant:?}, but not the reverse: {back:?}"
                ));
            }
        }
    }
    report(checked, &failures);
}

#[test]
fn either_way_covers_only_what_holds_in_both_runs() {
    let wording = |text: &str| text.replace(|c: char| c.is_ascii_digit() || c == '.', "");
    let mut checked = 0;
    let mut failures = Vec::new();
    for sending in ["run 1s", "write; run 1s"] {
        for fault in [
            "crash broker-1",
            "pause broker-1",
            "crash broker-1; run 15s; start broker-2",
            "crash controller",
        ] {
            let line = format!("| crash broker-3; crash broker-2; run 15s; {sending} | {fault}");
            let (history, start) = scripted(&line).expect("a run");
            let usual = left_alone(Run::new(&history, start));
            with_words(&history, |words| {
                let headline = of_actions(words, Subject::Cluster, Run::new(&history, start)).headline;
                let is_offline = picture(history.sim()).leader.is_none();
                if is_offline != headline.contains("is offline") {
                    failures.push(format!("{line}: {headline}"));
                }
                let Some((_, shared)) = headline.split_once("Either way: ") else { return };
                checked += 1;
                for run in [&history, &usual] {
                    let analysis = Analysis::of(words, Subject::Cluster, Run::new(run, start));
                    if analysis.findings.iter().all(|finding| wording(&finding.text) != wording(shared)) {
                        failures.push(format!("{line}: {headline}"));
                    }
                }
            });
        }
    }
    report(checked, &failures);
}

#[test]
fn a_cluster_that_is_left_alone_lacks_exactly_the_later_actions() {
    for experiment in experiments(3) {
        let (history, start) = experiment.play();
        let usual = left_alone(Run::new(&history, start));
        let earlier = history.interventions().iter().filter(|done| done.event <= start.event);
        assert!(earlier.eq(usual.interventions()), "{experiment:?}");
        assert!(usual.now() <= history.now() && usual.next_due() > Some(history.now()), "{experiment:?}");
    }
}

#[test]
fn the_moment_beside_an_outcome_has_the_final_state() {
    for experiment in experiments(3) {
        let (history, start) = experiment.play();
        let last_action = history.interventions().last().expect("a write").event;
        let shown =
            Replay::after(&history, evidence(Subject::Cluster, Run::new(&history, start), last_action));
        assert_eq!(picture(shown.sim()), picture(history.sim()), "{experiment:?}");
        let account = Account::new(&history, start);
        let wait = account.longest_wait(ORDERS).filter(|wait| wait.span() >= NOTICEABLE);
        assert!(wait.is_none_or(|wait| wait.start.time < shown.sim().now()), "{experiment:?}");
    }
}

fn time_without_reads(history: &History) -> Span {
    let timeline = Timeline::between(history, Position::default(), Position::of(history));
    let intervals = timeline.partitions[&ORDERS].reads.iter().flat_map(|(_, lane)| &lane.intervals);
    let stops =
        intervals.skip_while(|it| it.state != State::Works).filter(|it| it.state.flow() == Flow::Stopped);
    Span(stops.map(|it| it.span().0).sum())
}

#[test]
fn two_views_never_give_different_values_for_one_fact() {
    let mut checked = 0;
    let mut failures = Vec::new();
    for experiment in experiments(3) {
        let (history, start) = experiment.play();
        let sim = history.sim();
        let account = Account::new(&history, start);
        let measured = Summary::of(sim).expect("a measured run");
        let mut check = |fact: &str, holds: bool| {
            checked += 1;
            failures.extend((!holds).then(|| format!("{fact}: {experiment:?}")));
        };
        let shown = picture(sim);
        check("lost records", shown.leader.is_none() || measured.lost == shown.lost as u64);
        let longest = account.waits().iter().map(|wait| wait.span()).max().expect("a write");
        check("the longest wait", longest.max(NOTICEABLE) == measured.longest_wait.max(NOTICEABLE));
        let fault = sim.meter().and_then(|meter| meter.fault()).map(|fault| fault.at);
        check("the fault", account.faults().iter().map(|fault| fault.at.time).eq(fault));
        let failovers = account.vacancies().iter().filter(|it| it.successor.is_some());
        check(
            "the controller's failovers",
            failovers.map(|it| it.span(history.now())).eq(measured.controller_failovers.clone()),
        );
        let outages = account::outages(&history, history.now());
        let blocked: u64 = outages.iter().map(|it| it.to.unwrap_or(history.now()).since(it.from).0).sum();
        check("the outages", Span(blocked) + NOTICEABLE >= longest);
        // A Raft group without a majority counts as leaderless. Its leader still acknowledges writes with `acks=1`, so
        // only the reads have to stop.
        let view = sim.view(0);
        let is_exempt = view.mode.replication() != ReplicationPlane::Isr
            && view.producers.iter().all(|producer| producer.acks == Acks::One);
        let stopped = if is_exempt { time_without_reads(&history) } else { Span(blocked) };
        check("the time without a leader", stopped >= measured.leaderless_total);
        let wait = account.waits().iter().max_by_key(|wait| wait.span()).expect("a write");
        let journey = account::fate(
            &history,
            account::Track { producer: wait.producer, value: wait.first, partition: ORDERS },
        );
        check(
            "the acknowledgement",
            journey.acknowledged().map(|it| it.event) == wait.is_acknowledged().then_some(wait.end.event),
        );
        for wait in account.waits() {
            let next = |time: Time, phase: &account::Phase| {
                (phase.start == time && time < phase.end).then_some(phase.end)
            };
            check(
                "the phases",
                wait.phases(&history).iter().try_fold(wait.start.time, next) == Some(wait.end.time),
            );
        }
    }
    report(checked, &failures);
}

#[test]
fn a_cluster_that_has_settled_keeps_its_leader_and_its_isr() {
    let mut early = 0;
    let mut failures = Vec::new();
    for experiment in experiments(2) {
        let (mut history, start) = experiment.play();
        let end = history.now();
        let last = picture(history.sim());
        let mut recovery = Recovery::after(&history, history.interventions().last().expect("a write").event);
        while !recovery.advance(&history) {}
        history.seek(recovery.position().event);
        let shown = picture(history.sim());
        early += usize::from(history.now() < end);
        if history.now() < end && (shown.leader, &shown.isr) != (last.leader, &last.isr) {
            failures.push(format!(
                "{experiment:?} at {}: {shown:?}, then {last:?}",
                history.now().since(start.time)
            ));
        }
    }
    report(early, &failures);
}

/// Source: without check quorum (Ongaro's thesis, section 6.2), a leader that has lost its majority does not step down.
#[test]
fn a_raft_leader_without_a_majority_acknowledges_writes_with_acks_1_but_serves_no_reads() {
    let experiment = Experiment::random("kafkaraft", 12, 3);
    let (history, start) = experiment.play();
    let account = Account::new(&history, start);
    let lanes = &account.timeline().partitions[&ORDERS];
    let last = [&lanes.writes[0].1, &lanes.reads[0].1].map(|lane| lane.outline().pop().map(|it| it.state));
    assert_eq!(last, [Some(State::Works), Some(State::NoMajority)], "{experiment:?}");
    assert!(account.waits().iter().all(|wait| wait.is_acknowledged() && wait.span() < NOTICEABLE));
    assert!(Summary::of(history.sim()).expect("a measured run").leaderless_total > Span::secs(4));
}

/// Source: `request.timeout.ms` is 30 s, and a frozen process keeps its connections open.
#[test]
fn in_every_mode_a_frozen_leader_costs_the_producers_request_timeout() {
    for mode in ["kraft", "zookeeper", "kafkaraft"] {
        let (history, start) =
            scripted(&format!("mode {mode} | | pause leader:orders-0; write")).expect("a run");
        let phases = Account::new(&history, start).longest_wait(ORDERS).expect("a write").phases(&history);
        let long =
            Vec::from_iter(phases.iter().filter(|phase| phase.span() >= NOTICEABLE).map(|phase| phase.kind));
        assert!(
            matches!(
                long[..],
                [PhaseKind::Session(_) | PhaseKind::ElectionTimeout(_), PhaseKind::RequestTimeout]
            ),
            "{mode}: {phases:?}"
        );
    }
}

/// In the first run another replica times out before the winner. In the second, later batches reach the new leader first.
#[test]
fn phases_follow_the_winner_and_the_waiting_batch() {
    let runs = [
        "mode kafkaraft\n\
         topic orders partitions 1 replicas 3 min.insync.replicas 2 first-broker 1\n\
         producer topics orders interval 1s acks 1\n\
         ----\n\
         until ready\n\
         run 4s\n\
         cut b1 b2\n\
         cut b1 b3\n\
         run 12s\n\
         heal all\n\
         run 55s",
        "mode kafkaraft\n\
         topic orders partitions 3 replicas 3 min.insync.replicas 2 first-broker 1\n\
         producer topics orders interval 1s\n\
         consumer topics orders\n\
         consumer topics orders\n\
         ----\n\
         until ready\n\
         run 4s\n\
         run 5s\n\
         shutdown u2\n\
         run 5s\n\
         isolate b2\n\
         run 55s",
    ];
    let [outvoted, overtaken] = runs.map(|text| {
        let history = History::from_text(text).expect("a run");
        let first = history.interventions()[0];
        let account = Account::new(&history, Position { event: first.event, time: first.time });
        let wait =
            account.waits().iter().filter(|wait| wait.is_acknowledged()).max_by_key(|wait| wait.span());
        Vec::from_iter(wait.expect("a write").phases(&history).iter().map(|phase| phase.kind))
    });
    assert!(
        outvoted.windows(2).any(|pair| match pair {
            [PhaseKind::ElectionTimeout(first), PhaseKind::Election(winner)] => first == winner,
            _ => false,
        }),
        "{outvoted:?}"
    );
    assert!(
        overtaken.contains(&PhaseKind::RequestTimeout) && !overtaken.contains(&PhaseKind::Unexplained),
        "{overtaken:?}"
    );
}
