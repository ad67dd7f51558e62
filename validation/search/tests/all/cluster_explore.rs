//! Exhaustive search of one partition on complete processes, within small bounds.
use kraftscope_core::check::InvariantId;
use kraftscope_core::config::Settings;
use kraftscope_core::history::History;
use kraftscope_models::explore::{Explorer, Limits};
use kraftscope_search::explore::cluster::{Bounds, ClusterWorld};
use kraftscope_search::explore::depths::{DEPTHS, Depth};
use kraftscope_search::explore::report::{Breach, Playable, Report};
use kraftscope_search::explore::walk::Walk;
use kraftscope_search::zoo::Bug;

fn explore(bounds: Bounds, settings: &Settings) -> Explorer<Walk<ClusterWorld>> {
    let walk = Walk::new(ClusterWorld::new(bounds, settings));
    Explorer::new(walk, Limits { stop_when_broken: true, ..Limits::default() }).run()
}

fn search(bounds: Bounds, settings: &Settings) -> Report {
    Report::of(&explore(bounds, settings))
}

/// Samples states from across a search, and returns the indexes of those that the simulator cannot replay.
fn astray(search: &Explorer<Walk<ClusterWorld>>) -> Vec<u32> {
    let last = search.states() as u32 - 1;
    let spread = (1..=12).map(|part| last / 12 * part);
    spread.filter(|&index| ClusterWorld::play(search.model(), &search.path(index)).is_none()).collect()
}

/// Searches for a bug in the world and bounds recorded for it.
fn finds(name: &str) -> Report {
    let depth = Depth::of(name).expect("exhaustive search can find the bug");
    let mut bounds = if depth.world == "cluster" { Bounds::CLUSTER } else { Bounds::PARTITION };
    depth.bounds.iter().for_each(|(name, value)| bounds.set(name, *value).expect("a bound"));
    let report = search(bounds, &Bug::find(name).expect("the bug is in the zoo").settings());
    let nearest = &report.breaches[0];
    assert_eq!((nearest.rule, nearest.length), (depth.promise, depth.length));
    assert_eq!(report.states, u64::from(depth.states));
    report
}

/// Each violation found, with its path length and the violations that the simulator's checker reports.
fn found(report: &Report) -> Vec<(InvariantId, u32, Vec<InvariantId>)> {
    let played =
        |breach: &Breach| breach.played.as_ref().expect("the simulator replays the path").broken.clone();
    report.breaches.iter().map(|breach| (breach.rule, breach.length, played(breach))).collect()
}

/// Source: the S group of the checker's table. A live replica, possibly the leader, is fenced and then returns.
#[test]
fn no_message_order_violates_a_partition_invariant() {
    let bounds = Bounds { records: 1, max_leader_epoch: 1, elections: 0, lags: 0, ..Bounds::PARTITION };
    let report = search(bounds, &Settings::default());
    assert!(report.is_complete() && report.breaches.is_empty(), "{report:?}");
    assert_eq!(report.missed, Vec::<&str>::new());
}

/// Source: KIP-320. Nothing relies on a replica outside the ISR that follows the leader of an old epoch, so it may
/// truncate records committed since then (the checker's S10).
#[test]
fn a_replica_outside_the_isr_in_an_old_epoch_may_truncate_its_log() {
    let bounds = Bounds { fences: 2, elections: 0, lags: 0, records: 1, ..Bounds::PARTITION };
    let walk = Walk::new(ClusterWorld::new(bounds, &Settings::default()));
    let limits = Limits { stop_when_broken: true, states: 30_000, ..Limits::default() };
    assert_eq!(Report::of(&Explorer::new(walk, limits).run()).breaches, []);
}

/// Source: KIP-966; one replica loses its log.
#[test]
fn one_power_loss_never_loses_a_record_on_two_replicas() {
    let report = search(Bounds { fences: 0, ..Bounds::CLUSTER }, &Settings::default());
    assert!(report.is_complete() && report.breaches.is_empty(), "{report:?}");
    assert_eq!(report.missed, Vec::<&str>::new());
}

/// Source: KIP-101 (KAFKA-1211). The generated scenario reproduces the violation.
#[test]
fn truncation_to_the_high_watermark_is_found_and_replayed() {
    let report = finds("b01");
    let expected =
        [InvariantId::S1, InvariantId::S2, InvariantId::S10].map(|rule| (rule, 6, vec![InvariantId::S10]));
    assert_eq!(found(&report), expected);
    let scenario = &report.breaches[0].played.as_ref().expect("the simulator replays the path").scenario;
    let history = History::from_text(scenario).expect("the scenario runs");
    assert_eq!(history.sim().checker().map(|checker| checker.broken_count()), Some(1));
}

/// Source: KAFKA-14704.
#[test]
fn a_follower_that_exposes_records_it_then_truncates_is_found() {
    assert_eq!(found(&finds("b11")), [(InvariantId::S3, 9, vec![InvariantId::S3])]);
}

/// Source: KAFKA-13141.
#[test]
fn counting_a_diverging_fetch_as_progress_is_found() {
    let expected =
        [InvariantId::S1, InvariantId::S2].map(|rule| (rule, 7, vec![InvariantId::S1, InvariantId::S2]));
    assert_eq!(found(&finds("b12")), expected);
}

/// Source: KIP-497; the mutant of the abstract model AsyncIsr is found in 7 states.
#[test]
fn a_high_watermark_that_does_not_wait_for_a_pending_member_is_found() {
    let expected =
        [InvariantId::S7, InvariantId::S2].map(|rule| (rule, 6, vec![InvariantId::S7, InvariantId::S2]));
    assert_eq!(found(&finds("b15")), expected);
}

/// Source: KIP-497.
#[test]
fn a_shrink_that_counts_before_it_is_accepted_is_found() {
    let expected = [InvariantId::S7, InvariantId::S1]
        .map(|rule| (rule, 3, vec![InvariantId::S7, InvariantId::S1, InvariantId::S2]));
    assert_eq!(found(&finds("b16")), expected);
}

/// Source: KIP-966. The leader after a power loss is missing records that two replicas had. This is expected without
/// ELR, so the checker excuses it.
#[test]
fn the_last_replica_standing_is_found() {
    let report = finds("b18");
    assert_eq!(found(&report), [(InvariantId::C1, 11, vec![])]);
    assert!(report.breaches[0].played.as_ref().is_some_and(|played| played.excused));
}

/// Source: KIP-966.
#[test]
fn a_high_watermark_below_min_isr_is_found() {
    assert_eq!(found(&finds("b19")), [(InvariantId::S4, 7, vec![InvariantId::S4])]);
}

/// Source: by definition.
#[test]
fn every_bug_with_a_depth_is_in_the_zoo() {
    assert!(DEPTHS.iter().all(|depth| Bug::find(depth.bug).is_ok()));
    assert!(DEPTHS.is_sorted_by_key(|depth| depth.bug));
}

/// Source: the simulator. Its processes match the world's at every step, so the fields that the search ignores make no
/// difference.
#[test]
fn the_simulator_replays_explored_partition_paths() {
    let bounds = Bounds { records: 1, max_leader_epoch: 1, elections: 0, lags: 0, ..Bounds::PARTITION };
    assert_eq!(astray(&explore(bounds, &Settings::default())), Vec::<u32>::new());
}

/// Source: the simulator.
#[test]
fn the_simulator_replays_explored_broker_crashes() {
    let search = explore(Bounds { brokers: 2, crashes: 1, ..Bounds::CLUSTER }, &Settings::default());
    assert_eq!(astray(&search), Vec::<u32>::new());
}
