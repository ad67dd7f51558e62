//! Voter changes in whole clusters: manual, automatic, after a disk replacement, and under random faults. The bugs in
//! the old rules are covered by the case files `bugs/b34` to `bugs/b38`.

use crate::cluster::{Calm, Watched, genesis, play, quorum};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind, ReplicaKey};
use kraftscope_core::kraft::Quorum;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::note::{HaltReason, Note};
use kraftscope_core::rng::Rng;
use kraftscope_core::scenario::{Count, truth};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::view::Health;
use kraftscope_core::world::action::Action;

const DATA: &str = "topic orders partitions 2 replicas 3 min.insync.replicas 2\n\
                    producer topics orders interval 100ms\nconsumer topics orders";

fn played(text: &str) -> History {
    let history = History::from_text(text).expect("the scenario runs");
    assert_eq!(Count::Broken.of(history.sim()), Some(0));
    history
}

fn voters(history: &History) -> Vec<u16> {
    history.sim().world().voters().ids().iter().map(NodeId::number).collect()
}

/// Waits until a controller has been active and writing to its log for a while, and returns its number.
fn leader(history: &mut History) -> u16 {
    play(history, &["until controller exists", "run 2s"]);
    history.sim().world().active_controller().expect("a controller is still active").number()
}

/// Source: quorum_reconfiguration_test (ducktape), KIP-853.
#[test]
fn a_cluster_keeps_working_while_its_controllers_are_replaced_one_by_one() {
    let mut history = played(&format!("controllers 3 spare 3\nbrokers 3\n{DATA}\n----\nuntil ready\n"));
    for (old, new) in [(1, 4), (2, 5), (3, 6)] {
        play(&mut history, &[&format!("start controller-{new}"), "run 2s"]);
        leader(&mut history);
        play(&mut history, &[&format!("add-voter controller-{new}"), "run 1s"]);
        leader(&mut history);
        play(&mut history, &[&format!("remove-voter controller-{old}"), "run 4s"]);
        if history.sim().world().health(NodeId::controller(old)) == Health::Up {
            play(&mut history, &[&format!("crash controller-{old}")]);
        }
    }
    assert!(leader(&mut history) > 3);
    assert_eq!((voters(&history), Count::Broken.of(history.sim())), (vec![4, 5, 6], Some(0)));
    let felt = |note: &Note| matches!(note, Note::BrokerFenced { .. } | Note::ProduceFailed { .. });
    assert!(!history.notes(0..u64::MAX).any(|log| felt(&log.note)));
}

/// Source: KIP-853, `controller.quorum.auto.join.enable`; fault F7.
#[test]
fn a_controller_with_a_new_disk_rejoins_automatically() {
    let text = "controllers 3\nbrokers 1\nset controller.quorum.auto.join.enable true\n----\n";
    let mut history = played(text);
    let other = NodeId::controller(leader(&mut history) % 3 + 1);
    let observes = |history: &History| quorum(history.sim(), other).map(Quorum::is_observer);
    play(&mut history, &[&format!("replace-disk {other}"), "run 1s", &format!("start {other}"), "run 2s"]);
    assert_eq!(observes(&history), Some(true));
    play(&mut history, &["run 60s"]);
    assert_eq!(observes(&history), Some(false));
    assert_eq!(quorum(history.sim(), other).map(|quorum| quorum.me().directory.number()), Some(2));
    assert_eq!((voters(&history), Count::Broken.of(history.sim())), (vec![1, 2, 3], Some(0)));
}

/// Source: fault F7; `KIP-858`: a broker's new disk also has a new directory id, and everything is fetched again.
#[test]
fn a_broker_with_a_new_disk_fetches_everything_again() {
    let lines = "until ready\nrun 10s\nreplace-disk broker-2\nstart broker-2\nrun 60s\n";
    let history = played(&format!("controllers 3\nbrokers 3\n{DATA}\n----\n{lines}"));
    let image = truth(history.sim()).expect("metadata");
    assert!(image.partitions.values().all(|partition| partition.isr.len() == 3));
}

/// The exported text of a run with voter changes reproduces the same run.
#[test]
fn a_run_with_voter_changes_is_replayed_from_its_text() {
    let text = "controllers 3 spare 1\nbrokers 1\n----\nrun 5s\nstart controller-4\nrun 3s\n\
                add-voter controller-4\nrun 2s\nreplace-disk controller-2\nstart controller-2\nrun 5s\n";
    let history = played(text);
    let again = played(&history.to_text());
    assert!(history.to_text().contains("\nrelease 4.4\nseed 1\ncontrollers 3 spare 1\n"));
    assert_eq!(history.sim().digest(), again.sim().digest());
}

/// Source: Raft thesis 4.2.2, where a server that is not in its own latest configuration can still be a candidate;
/// `QuorumState.transitionToProspective`, where an observer cannot. Only the removed leader has the record, so it
/// neither starts an election nor votes for the other voter, whose log is shorter.
#[test]
fn a_leader_whose_own_removal_was_not_replicated_blocks_the_quorum_as_in_kafka() {
    let mut history = played("controllers 2 spare 1\nbrokers 0\nseed 3\n----\n");
    let leader = leader(&mut history);
    let other = NodeId::controller(3 - leader);
    let leader = NodeId::controller(leader);
    let unheard = [format!("cut {leader} {other}"), format!("remove-voter {leader}"), "run 1s".into()];
    let back =
        [format!("crash {leader} unflushed"), format!("heal {leader} {other}"), format!("start {leader}")];
    unheard.iter().chain(&back).for_each(|line| play(&mut history, &[line]));
    play(&mut history, &["run 60s"]);
    let quorum = |node| quorum(history.sim(), node).expect("the node is running");
    assert!(quorum(leader).is_observer() && !quorum(other).is_observer());
    assert!(quorum(leader).log().end() > quorum(other).log().end());
    assert_eq!(history.sim().world().active_controller(), None);
    assert_eq!(Count::Broken.of(history.sim()), Some(0));
}

/// A quorum whose size, release and faults depend on the seed.
fn cluster(seed: u64) -> Watched {
    let release = ["3.9", "4.0", "4.1", "4.2"][(seed % 4) as usize];
    let (voters, spare) = [(3, 2), (1, 2), (5, 2), (2, 3), (4, 1)][(seed % 5) as usize];
    let latency = ["datacenter", "zones", "regions"][(seed % 3) as usize];
    let records = ["20", "2000000000"][(seed / 4 % 2) as usize];
    let rates = ["", "rate loss 20000\nrate duplicate 10000\n", "rate cut 10000\nrate delay 20000\n"]
        [(seed / 3 % 3) as usize];
    let mut genesis = genesis(&format!(
        "release {release}\nseed {seed}\ncontrollers {voters} spare {spare}\nbrokers 1\nlatency {latency}\n\
         set metadata.log.max.record.bytes.between.snapshots {records}\n\
         {rates}rate pause 10000\nrate lossy-crash 10000\nrate recover 300000"
    ));
    // A scenario cannot ask for this before 4.2.
    if seed / 2 % 2 == 1 {
        genesis.settings.set("controller.quorum.auto.join.enable", "true").expect("a setting");
    }
    Watched::new(genesis)
}

fn controllers(sim: &Sim) -> Vec<NodeId> {
    sim.world().of_kind(NodeKind::Controller).map(|slot| slot.id).collect()
}

/// Whether the leader's voter set is committed and every other voter still has the disk listed in it.
fn others_are_whole(sim: &Sim, id: NodeId) -> bool {
    let leader = sim.world().active_controller().and_then(|leader| quorum(sim, leader));
    let is_settled =
        |q: &Quorum| q.voters_offset() < q.high_watermark() && q.voters() == &sim.world().voters();
    let has_its_disk =
        |key: ReplicaKey| sim.world().slot(key.id).is_some_and(|slot| slot.directory == key.directory);
    leader.is_some_and(is_settled) && sim.world().voters().keys().all(|key| key.id == id || has_its_disk(key))
}

/// A random administrator action or fault. A voter's disk is replaced only while every other voter still has its own,
/// so that a majority survives.
fn deed(sim: &Sim, rng: &mut Rng, leaders_leave: bool) -> Option<Action> {
    let all = controllers(sim);
    let id = all[rng.below(all.len() as u32) as usize];
    let leader = sim.world().active_controller();
    let health = sim.world().health(id);
    let call = |command| leader.map(|leader| Action::Call(leader, command));
    match rng.below(8) {
        0 | 1 => call(Command::AddVoter(ReplicaKey { id, ..ReplicaKey::default() })),
        2 if leaders_leave || (Some(id) != leader && others_are_whole(sim, id)) => {
            call(Command::RemoveVoter(id))
        }
        3 if health == Health::Up => Some(Action::Crash(id, Loss::Unflushed)),
        4 if others_are_whole(sim, id) && sim.world().voters().len() > 2 => Some(Action::ReplaceDisk(id)),
        5 if health == Health::Up => call(Command::Append(3)),
        6 if health == Health::Up => call(Command::Resign),
        _ if health == Health::Down => Some(Action::Start(id)),
        _ => None,
    }
}

/// Returns the reason if the quorum has not converged.
fn apart(sim: &Sim) -> Option<String> {
    let leader = controllers(sim).into_iter().filter_map(|id| quorum(sim, id)).find(|q| q.is_leader());
    let Some(leader) = leader else { return Some(String::from("no leader")) };
    let (Some(hw), Some(state)) = (leader.high_watermark(), leader.role().as_leader()) else {
        return Some(String::from("a leader without a high watermark"));
    };
    if state.change().is_some() || leader.voters_offset().is_none_or(|offset| offset >= hw) {
        return Some(format!("voters {} are not committed", leader.voters()));
    }
    let behind = |id: &NodeId| {
        quorum(sim, *id).is_none_or(|q| q.leader() != leader.leader() || q.voters() != leader.voters())
    };
    controllers(sim).into_iter().find(behind).map(|id| format!("{id} goes by something else"))
}

/// Runs a minute of random actions.
fn storm(seed: u64, leaders_leave: bool) -> Watched {
    let mut cluster = cluster(seed);
    let mut rng = Rng::new(seed);
    let pauses = Span::millis(100)..=Span::millis(1600);
    cluster.run_with(Span::secs(60), pauses, &mut rng, |sim, rng| deed(sim, rng, leaders_leave));
    cluster
}

/// Asserts that no invariant was violated and no node halted, except one that was named as the leader after getting a
/// new disk, which also halts in Kafka.
fn assert_healthy(seed: u64, cluster: &Watched) {
    let halted = |note: &&Note| match note {
        Note::QuorumHalted { reason, .. } => *reason != HaltReason::InconsistentLeader,
        _ => false,
    };
    let halted: Vec<&Note> = cluster.notes.iter().filter(halted).collect();
    assert!(cluster.broken.is_empty() && halted.is_empty(), "seed {seed}: {:#?} {halted:#?}", cluster.broken);
}

/// Source: invariants K1 to K17 after every step, V1, V3; fault F21 (voter changes under faults), F7.
#[test]
fn voter_changes_under_random_faults_violate_no_invariant_and_converge() {
    let mut committed = 0;
    for seed in 1..=8 {
        let mut cluster = storm(seed, false);
        assert_eq!(
            cluster.heal(&Calm { within: Span::secs(120), restart: None, apart }),
            None,
            "seed {seed}"
        );
        assert_healthy(seed, &cluster);
        let changes = cluster.notes.iter().filter(|note| matches!(note, Note::VotersCommitted { .. }));
        committed += changes.count();
    }
    assert!(committed >= 20, "too few voter changes were committed: {committed}");
}

/// A leader that removed itself and was cut off before replicating the record can neither start an election nor vote
/// for replicas that lack the record, so this test checks only the invariants.
#[test]
fn leaders_that_remove_themselves_under_random_faults_violate_no_invariant() {
    (1..=8).for_each(|seed| assert_healthy(seed, &storm(seed, true)));
}
