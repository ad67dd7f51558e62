//! Checks that runs of current Kafka refine the abstract model, and that runs with a KIP-320 or KIP-497 rule disabled
//! do not.
//!
//! Source: Kip320.tla and its rules for fetches, the high watermark, ISR expansion and truncation; AsyncIsr.tla.

use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::scenario::Scenario;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;
use kraftscope_search::preset::Preset;
use kraftscope_search::refine::{self, Refinement};
use kraftscope_search::run::Run;
use kraftscope_search::swarm::{Swarm, owned};

/// Runs this seed with these switch overrides, checking it against the model.
fn run(seed: u64, switches: &[(&str, &str)]) -> Run {
    let mut swarm = Swarm::from(Preset::find("model").expect("a preset"));
    swarm.switches.extend(owned(switches));
    Run::play(swarm.draw(seed)).expect("a valid genesis")
}

/// The description of the first mismatch found in these seeds.
fn first_mismatch(switches: &[(&str, &str)], seeds: std::ops::Range<u64>) -> Option<&'static str> {
    seeds.filter_map(|seed| run(seed, switches).mismatch().map(|mismatch| mismatch.did)).next()
}

/// Makes leaders accept fetches from any leader epoch, as they did before KIP-320.
const ANY_EPOCH: (&str, &str) = ("fetch_checks_leader_epoch", "off");

#[test]
fn every_step_of_a_correct_run_is_allowed_by_the_model() {
    let runs: Vec<Run> = (0..52).map(|seed| run(seed, &[])).collect();
    assert!(runs.iter().all(|run| run.mismatch().is_none()));
    let steps: u64 = runs.iter().filter_map(Run::refinement).map(|model| model.steps()).sum();
    assert!(steps > 100_000, "{steps} steps of the model");
    let within = runs.iter().filter_map(Run::refinement).filter(|model| !model.is_outside()).count();
    assert!(within > 26, "only {within} of 52 runs stayed within the model's scope");
}

/// Source: KIP-101: a follower keeps the records that it shares with its leader.
#[test]
fn truncating_to_the_high_watermark_is_a_mismatch() {
    let found = first_mismatch(&[("truncation", "high-watermark")], 1..11);
    assert_eq!(found, Some("truncates records that its leader has"));
}

/// Source: KIP-320, rule 1: a fetch must be from the leader's epoch.
#[test]
fn a_fetch_from_another_epoch_is_a_mismatch() {
    let found = first_mismatch(&[ANY_EPOCH], 35..60);
    assert_eq!(found, Some("appends a record to a log that has diverged from its leader's"));
}

/// The broker steps in this scenario that the model does not allow.
fn mismatches_of_case(case: &str) -> Vec<&'static str> {
    let history = History::from_text(case).expect("a case");
    let mut sim = Sim::new(history.genesis().clone()).expect("a cluster");
    let mut model = Refinement::default();
    let mut step = Step::default();
    let mut found = Vec::new();
    let mut done = history.interventions().iter().peekable();
    while sim.event() < history.event() {
        match done.next_if(|done| done.event == sim.event().next()) {
            Some(done) => step = sim.apply_at(done.time, done.action).expect("the recorded action replays"),
            None => assert!(sim.step_into(&mut step)),
        }
        found.extend(model.see(&sim, &step).err().map(|mismatch| mismatch.did));
    }
    found
}

/// Source: KIP-320, rule 2: only fetches in this epoch count towards the high watermark.
#[test]
fn committing_on_a_fetch_from_another_epoch_is_a_mismatch() {
    let before = include_str!("../../../../core/tests/scenarios/bugs/b06-zombie-fetch-is-counted-before.txt");
    let after = before.replace("switch hw_counts_current_epoch_only off\n", "");
    let commits = "commits a record that an ISR member does not have in this epoch";
    assert!(mismatches_of_case(before).contains(&commits));
    assert!(!mismatches_of_case(&after.replace("expect ", "# ")).contains(&commits));
}

/// Source: KIP-320, rule 3: a replica joins the ISR after a fetch in this epoch.
#[test]
fn expanding_on_a_fetch_from_another_epoch_is_a_mismatch() {
    assert_eq!(first_mismatch(&[ANY_EPOCH], 278..288), None);
    let found = first_mismatch(&[ANY_EPOCH, ("expansion_needs_current_epoch", "off")], 278..288);
    assert_eq!(found, Some("adds a follower to the ISR that has not caught up in this epoch"));
}

/// Source: KAFKA-7128.
#[test]
fn expanding_before_the_epoch_start_is_a_mismatch() {
    let found = first_mismatch(&[("expansion_waits_for_epoch_start", "off")], 65..90);
    assert_eq!(found, Some("adds a follower to the ISR that has not caught up in this epoch"));
}

/// Source: KIP-497: a replica still counts while its removal is pending.
#[test]
fn committing_without_a_leaving_member_is_a_mismatch() {
    let found = first_mismatch(&[("shrink_waits_for_answer", "off")], 0..20);
    assert_eq!(found, Some("commits a record that an ISR member does not have in this epoch"));
}

/// Source: KIP-497: a replica already counts while its addition is pending.
#[test]
fn committing_without_a_joining_member_is_a_mismatch() {
    let found = first_mismatch(&[("maximal_isr", "off")], 40..60);
    assert_eq!(found, Some("commits a record that an ISR member does not have in this epoch"));
}

/// The leader of two replicas commits a record and leaves. Its successor, alone in the ISR, does not know that anything
/// was committed.
const LEFT: &str = "release 3.9
controllers 1
brokers 2
latency fixed
topic orders partitions 1 replicas 2 min.insync.replicas 2 first-broker 1
producer topics orders interval 50ms keys 0 acks 1
----
";

/// A run that is checked against the model step by step.
struct CheckedRun {
    sim: Sim,
    model: Refinement,
}

impl CheckedRun {
    fn until(&mut self, time: Time) {
        let mut step = Step::default();
        while self.sim.next_due().is_some_and(|due| due <= time) && self.sim.step_into(&mut step) {
            self.model.see(&self.sim, &step).expect("the model allows the step");
        }
    }

    /// Runs until broker 1 hosts the partition.
    fn until_hosted(&mut self) {
        while self.hw(1).is_none() {
            let next = self.sim.next_due().expect("there is a next event");
            self.until(next);
        }
    }

    fn act(&mut self, action: Action) {
        let step = self.sim.apply(action).expect("the action is enabled");
        self.model.see(&self.sim, &step).expect("the model allows the step");
    }

    fn hw(&self, number: u16) -> Option<Offset> {
        let process = self.sim.world().process(NodeId::broker(number));
        Some(process?.broker()?.replicas.partition(refine::PARTITION)?.hw)
    }
}

/// Source: `UnifiedLog.maybeUpdateHighWatermark`: a follower adopts its leader's high watermark, even a lower one.
/// `Partition.createLog`: a restart restores the checkpointed one.
#[test]
fn a_restart_may_restore_a_high_watermark_that_the_leader_has_not_reached() {
    let genesis = Scenario::parse(LEFT).expect("a scenario").genesis;
    let mut held = CheckedRun { sim: Sim::new(genesis).expect("a cluster"), model: Refinement::default() };
    let left = NodeId::broker(1);
    held.until(Time(200_000));
    held.act(Action::Call(left, Command::ShutDown));
    held.until(Time(3_000_000));
    let disk = &held.sim.world().slot(left).expect("a broker").disk;
    let written = disk.replicas.replicas[&refine::PARTITION].checkpointed_hw;
    held.act(Action::Start(left));
    held.until_hosted();
    // The leader cannot expand the ISR, so its high watermark does not move.
    held.act(Action::Cut(Link { from: NodeId::broker(2), to: NodeId::controller(1) }));
    held.until(held.sim.now() + Span::secs(1));
    assert!(held.hw(1) < Some(written), "the leader's high watermark is lower");
    held.act(Action::Crash(left, Loss::Nothing));
    held.act(Action::Start(left));
    held.until_hosted();
    assert_eq!(held.hw(1), Some(written));
    held.act(Action::HealAll);
    held.until(Time(40_000_000));
    assert!(!held.model.is_outside());
}
