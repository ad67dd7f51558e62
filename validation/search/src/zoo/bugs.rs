//! The list of bugs, sorted by name.
//!
//! To add a bug:
//!
//! 1. Add two cases to `core/tests/scenarios/bugs/`, ending in `-before.txt` and `-after.txt`. The first violates an
//!    invariant with the old switch; the second passes with the fix.
//! 2. Add an entry to `validation/search/src/zoo/bugs.rs` with the release, switches, expected violations, and the
//!    clusters and faults to search.
//! 3. Measure how many seeds it takes to find, as in `kraftscope zoo b01 --seeds 20000`. Record that number with a
//!    margin, or the reason it is not found. A change to the simulator gives every seed another run, so narrow the
//!    search until `kraftscope fuzz --bug NAME` finds the bug several times within that number. With only this bug's
//!    switch fixed, the same seeds must show none of those violations.
//! 4. If `kraftscope explore` can find it, add a row to `validation/search/src/explore/depths.rs`.
//!
//! Two searches overlap with other faults of Kafka:
//!
//! - `b14` needs a release that truncates to the high watermark, and every such release has `b01`. About one seed in
//!   300 therefore violates S10 even with the fix of `b14`.
//! - `b23` runs with `follows_before_registered` off. An unregistered broker fetches with broker epoch -1, which both
//!   the leader and the controller accept. If it then loses its log, a delayed request can add it to the ISR and
//!   violate S9. This follows from Kafka's source and has not been reproduced on a real cluster.

use super::{Bug, Reach, SearchProfile};
use crate::fault::Fault;
use crate::fault::Fault::{
    Blackout, Crash, Cut, Delay, DiskError, Fence, Loss, Operator, Pause, PowerLoss, ReplaceDisk, Resign,
    Shutdown, Slow, StaleControl, Unclean, Voters, Zombie,
};
use kraftscope_core::release::Release::{self, V0_10, V1_1, V2_0, V2_3, V4_0, V4_2};

const fn bug(
    name: &'static str,
    about: &'static str,
    source: &'static str,
    release: Release,
    switches: &'static [(&'static str, &'static str)],
) -> Bug {
    let ground = SearchProfile::partition(MIXED);
    Bug { name, about, source, release, switches, promises: &[], ground, reach: Reach::Seeds(0) }
}

impl Bug {
    const fn breaks(self, promises: &'static [&'static str]) -> Bug {
        Bug { promises, ..self }
    }

    const fn on(self, ground: SearchProfile) -> Bug {
        Bug { ground, ..self }
    }

    const fn within(self, seeds: u64) -> Bug {
        Bug { reach: Reach::Seeds(seeds), ..self }
    }

    const fn not_found(self, reason: &'static str) -> Bug {
        Bug { reach: Reach::Not(reason), ..self }
    }
}

const MIXED: &[Fault] = &[Crash, PowerLoss, Pause, Cut, Delay, Zombie, StaleControl, Fence, Operator];
/// Frequent leader changes that not every broker learns about.
const ELECTIONS: &[Fault] = &[Zombie, StaleControl, Fence, Operator, Delay, Pause, Cut];
const POWER: &[Fault] = &[Crash, PowerLoss, Shutdown];
const QUORUM: &[Fault] = &[Crash, PowerLoss, Pause, Cut, Resign];

/// One partition with a broad mix of faults.
const PLAIN: SearchProfile = SearchProfile::partition(MIXED);
/// Writes with acks=1 continue while any follower that leaves takes the ISR below its minimum.
const BELOW_MIN_ISR: SearchProfile = SearchProfile { min_isr: Some(3), ..PLAIN.brokers(3).leader_only() };
/// Rapid elections among three brokers.
const RAPID_ELECTIONS: SearchProfile = SearchProfile::partition(ELECTIONS).brokers(3).leader_only().hasty();

const VOTERS: &[Fault] = &[Voters, Cut, Crash, Pause, Resign];

/// Controllers add themselves as voters. Unlike an operator, who would wait for an active controller, they also ask a
/// leader that has not committed anything yet.
const JOINING: &[(&str, &str)] = &[("controller.quorum.auto.join.enable", "true")];

/// An isolated controller is replaced quickly, but its brokers keep their sessions, and no metadata is written that
/// would unblock a leader it has responded to. With no writes, the quorum leader holds each fetch for half a second
/// (`MAX_FETCH_WAIT_MS`). Followers must wait at least that long, or they would depose every leader in turn.
const OLD_CONTROLLER: &[(&str, &str)] = &[
    ("metadata.max.idle.interval.ms", "0"),
    ("auto.leader.rebalance.enable", "false"),
    ("broker.session.timeout.ms", "30000"),
    ("broker.heartbeat.interval.ms", "200"),
    ("controller.quorum.fetch.timeout.ms", "1000"),
    ("controller.quorum.election.timeout.ms", "300"),
    ("controller.quorum.request.timeout.ms", "1000"),
];

/// Sessions are short and the controller is slow on each partition, so it gets replaced partway through its work.
const SLOW_CONTROLLER: &[(&str, &str)] =
    &[("zookeeper.session.timeout.ms", "4000"), ("kraftscope.controller.partition.us", "300000")];

/// The controller takes so long over each event that a broker can leave and return meanwhile. That needs a controlled
/// shutdown, which ends the broker's session at once.
const BUSY_CONTROLLER: &[(&str, &str)] =
    &[("zookeeper.session.timeout.ms", "4000"), ("kraftscope.controller.partition.us", "1000000")];

/// A lost AlterPartition request is sent again after 30 s, which leaves its follower time to restart with an empty
/// disk. Any other lost message is retried quickly, because fencing the leader would end the proposal.
const QUICK_RETRIES: &[(&str, &str)] = &[
    ("broker.session.timeout.ms", "6000"),
    ("broker.heartbeat.interval.ms", "1000"),
    ("controller.quorum.request.timeout.ms", "600"),
    ("replica.socket.timeout.ms", "1000"),
    ("replica.fetch.wait.max.ms", "500"),
];

/// Disks are replaced while a lost proposal waits to be sent again.
const RESENT_PROPOSALS: SearchProfile = SearchProfile::partition(&[ReplaceDisk, Loss])
    .brokers(3)
    .promising(1)
    .slowly(1000)
    .hasty()
    .with(QUICK_RETRIES);

/// Followers learn the high watermark almost at once. One that stops before it does shows b01 instead.
const SHORT_FETCHES: &[(&str, &str)] = &[("replica.fetch.wait.max.ms", "10")];

/// Short segments that are uploaded and deleted from the disks almost at once.
const TIERED: &[(&str, &str)] = &[
    ("remote.log.storage.system.enable", "true"),
    ("remote.log.manager.task.interval.ms", "300"),
    ("log.segment.bytes", "2"),
    ("log.local.retention.ms", "0"),
    ("log.retention.check.interval.ms", "200"),
    ("unclean.leader.election.enable", "true"),
];

/// Short ZooKeeper sessions.
const SHORT_SESSIONS: &[(&str, &str)] = &[("zookeeper.session.timeout.ms", "4000")];

/// All bugs in the zoo.
#[rustfmt::skip]
pub const BUGS: &[Bug] = &[
    bug("b01", "truncation to the high watermark loses an acknowledged record", "KAFKA-1211, KIP-101", V0_10, &[])
        .breaks(&["S10", "S11", "C1"]).on(PLAIN).within(10),
    bug("b02", "logs of equal length differ after a power loss", "KIP-101", V0_10, &[])
        .breaks(&["V12", "S3"]).on(PLAIN).within(200),
    bug("b03", "an unknown epoch falls back to the high watermark", "KAFKA-7415, KIP-279", V1_1, &[])
        .breaks(&["S10"]).on(RAPID_ELECTIONS).within(60),
    bug("b04", "a response without an epoch leaves a divergent record", "KAFKA-6361, KIP-279", V1_1, &[])
        .breaks(&["S1", "S2", "S3", "S4"]).on(RAPID_ELECTIONS).within(250),
    bug("b05", "a missed epoch with the same leader goes unnoticed", "KAFKA-7164", V4_2, &[("truncation", "epoch-and-end-offset"), ("truncation_on_missed_epoch", "off")])
        .breaks(&["S1", "S2", "S3"]).on(RAPID_ELECTIONS).within(5000),
    bug("b06", "a zombie follower's fetch is counted", "KIP-320", V2_0, &[])
        .breaks(&["S10"]).on(RAPID_ELECTIONS).within(60),
    bug("b07", "a follower truncates against a leader in another epoch", "KIP-320", V4_2, &[("truncation", "epoch-and-end-offset"), ("truncation_needs_same_epoch", "off")])
        .breaks(&["S1", "S2", "S3", "S10"]).on(RAPID_ELECTIONS).within(200),
    bug("b08", "a lagging high watermark lets an empty replica join the ISR", "KAFKA-7128", V4_2, &[("expansion_waits_for_epoch_start", "off")])
        .breaks(&["S1", "S2", "S4", "S5"]).on(RAPID_ELECTIONS).within(1200),
    bug("b09", "the start of a leader epoch is not stored", "KAFKA-7415", V4_2, &[("truncation", "epoch-and-end-offset"), ("leader_stores_epoch_start", "off")])
        .breaks(&["S10"]).on(RAPID_ELECTIONS).within(100),
    bug("b10", "truncation never finishes", "KAFKA-10706", V4_2, &[("truncation_cleans_epoch_cache", "off")])
        .breaks(&["V8", "V12"]).on(PLAIN.slowly(1000)).within(10),
    bug("b11", "a follower exposes uncommitted records", "KAFKA-14704", V4_2, &[("diverging_answer_hw_ignored", "off")])
        .breaks(&["S3"]).on(PLAIN).within(60),
    bug("b12", "a diverging fetch counts as progress", "KAFKA-13141", V4_2, &[("diverging_fetch_is_no_progress", "off")])
        .breaks(&["S1", "S2", "S4", "S15"]).on(PLAIN).within(200),
    // The second switch enables b36. Only the data loss from that bug makes a follower truncate committed records.
    bug("b13", "the metadata log is truncated below its high watermark", "KAFKA-12460", V4_2, &[("metadata_truncation_guard", "off"), ("flush_before_ack", "off")])
        .breaks(&["K9"]).on(SearchProfile::partition(&[PowerLoss, Blackout, Crash, Cut]).controllers(3).anything()).within(10),
    // Only 0.10 always truncates to the high watermark. Rare writes and clean shutdowns keep the checkpoint current, so b01 seldom interferes.
    bug("b14", "the high watermark checkpoint is not read", "KAFKA-769", V0_10, &[("hw_checkpoint_is_read", "off")])
        .breaks(&["S10"]).on(SearchProfile::partition(&[Shutdown]).brokers(2).slowly(5000).with(SHORT_FETCHES)).within(10),
    bug("b15", "the high watermark does not wait for a pending ISR member", "KIP-497", V4_2, &[("maximal_isr", "off")])
        .breaks(&["S7"]).on(PLAIN).within(800),
    bug("b16", "an ISR shrink takes effect before it is accepted", "KIP-497", V4_2, &[("shrink_waits_for_answer", "off")])
        .breaks(&["S7"]).on(PLAIN).within(60),
    bug("b17", "the high watermark is stuck after an ISR shrink", "KAFKA-13091", V4_2, &[("hw_after_isr_change", "off")])
        .breaks(&["V9"]).on(PLAIN).within(150),
    bug("b18", "the last replica standing loses records that two replicas had", "KIP-966", V4_0, &[])
        .breaks(&["S11"]).on(SearchProfile::partition(POWER).brokers(3).promising(2).hasty().losing()).within(200),
    bug("b19", "the high watermark advances while the ISR is below min.insync.replicas", "KIP-966", V4_2, &[("strict_min_isr", "off")])
        .breaks(&["S4", "S5", "S13"]).on(BELOW_MIN_ISR).within(10),
    bug("b21", "a fenced replica rejoins the ISR", "KIP-841", V4_2, &[("ineligible_replicas_refused", "off")])
        .breaks(&["P5"]).on(PLAIN).within(20),
    // Both predate KIP-858. Recording a new directory raises the partition epoch, which usually invalidates the stale request.
    // An unregistered follower would fetch without a broker epoch, which can violate S9 even with the fixes.
    bug("b22", "a restarted broker joins the ISR on a stale fetch", "KIP-903", V4_2, &[("broker_epoch_checked", "off"), ("directory_assignment", "off"), ("follows_before_registered", "off")])
        .breaks(&["S9"]).on(RESENT_PROPOSALS).within(1000),
    bug("b23", "a broker epoch is read twice", "KAFKA-15221", V4_2, &[("broker_epoch_read_once", "off"), ("directory_assignment", "off"), ("follows_before_registered", "off")])
        .breaks(&["S9"]).on(RESENT_PROPOSALS).within(2000),
    bug("b24", "a departing replica holds back the high watermark", "KAFKA-15021", V4_2, &[("ineligible_replicas_ignored_by_hw", "off")])
        .breaks(&["V9"]).on(SearchProfile::partition(&[Shutdown, Fence]).brokers(3).promising(1)).within(40),
    bug("b27", "a replaced controller writes in its next session", "KAFKA-6082", V2_3, &[("zk_multi", "off")])
        .breaks(&["Z2"]).on(SearchProfile::partition(&[Pause, Cut]).in_zookeeper().brokers(3).slowly(1000).with(SLOW_CONTROLLER)).within(60),
    bug("b28", "a broker accepts requests from a stale controller", "KAFKA-1188", V2_3, &[("controller_epoch_in_requests", "off")])
        .breaks(&["Z3"]).on(SearchProfile::partition(&[Pause, Cut, Delay, Slow, Resign]).in_zookeeper().brokers(3).with(SHORT_SESSIONS)).within(10),
    bug("b29", "a broker restart goes unnoticed", "KIP-380", V2_3, &[("broker_epoch_in_requests", "off"), ("failed_startup_exits", "off")])
        .breaks(&["V8", "V15"]).on(SearchProfile::partition(&[Shutdown, Operator]).in_zookeeper().brokers(3).slowly(200).with(BUSY_CONTROLLER)).within(300),
    bug("b31", "a stale controller responds to a leader", "KAFKA-14154", V4_2, &[("not_controller_when_behind", "off"), ("check_quorum", "off")])
        .breaks(&["V7"]).on(SearchProfile::partition(&[Cut, Fence]).brokers(3).controllers(3).promising(1).slowly(1000).with(OLD_CONTROLLER)).within(800),
    bug("b32", "an isolated leader never resigns", "KAFKA-15489", V4_2, &[("check_quorum", "off")])
        .breaks(&["V14"]).on(SearchProfile::partition(QUORUM).controllers(3)).within(150),
    bug("b33", "a returning voter disrupts the quorum", "KIP-996", V4_2, &[("pre_vote", "off")])
        .not_found("the deposed leader is replaced immediately, which violates no invariant"),
    bug("b34", "a leader changes voters before committing in its own epoch", "KIP-853", V4_2, &[("reconfig_guard", "off")])
        .breaks(&["K11", "K5", "K6"]).on(SearchProfile::quorum(VOTERS).with(JOINING)).within(200),
    bug("b35", "a voter with a replaced disk votes twice", "KIP-853", V4_2, &[("voter_directory_id", "off")])
        .breaks(&["K1", "K2", "K3", "K5", "K6", "L6"]).on(SearchProfile::quorum(VOTERS)).within(10),
    bug("b36", "a replica acknowledges unflushed records", "KAFKA-10533", V4_2, &[("flush_before_ack", "off")])
        .breaks(&["K5", "K6", "K7"]).on(SearchProfile::partition(&[PowerLoss, Blackout, Crash, Cut]).controllers(3)).within(10),
    bug("b37", "a removed leader counts itself", "KAFKA-16530", V4_2, &[("removed_leader_not_counted", "off")])
        .breaks(&["K7"]).on(SearchProfile::quorum(VOTERS)).within(60),
    bug("b38", "a new voter waits for itself", "KIP-1186", V4_2, &[("add_voter_answers_early", "off")])
        .not_found("the leader has to resign, but its successor adds the new voter anyway"),
    bug("b39", "the quorum leader is not the active controller", "KAFKA-13104", V4_2, &[("renounce_resigns", "off")])
        .not_found("no fault makes a controller's state machine fail"),
    bug("b41", "a log accepts appends after a failed append", "KAFKA-10778", V4_2, &[("io_error_fences_log", "off")])
        .breaks(&["S10", "S11", "S5", "C1"]).on(SearchProfile::partition(&[DiskError, Crash]).promising(1)).within(10),
    bug("b43", "a new leader takes another history's uploads for its own", "KAFKA-15241", V4_2, &[("remote_offset_within_epoch", "off")])
        .breaks(&["O2"]).on(SearchProfile::partition(&[Crash, Cut, Unclean]).brokers(2).leader_only().anything().hasty().with(TIERED)).within(100),
];
