//! Feature switches: one for each behaviour that differs between releases or that a past bug got wrong.
//!
//! Protocol modules check a switch, never a release number, so a test, lesson or search can flip one switch on its own.
//! On means current Kafka unless the description says "old behaviour".

use crate::release::Release;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use serde::{Deserialize, Serialize};

/// What a candidate does after losing an election.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum CandidateBackoff {
    /// Up to 3.9: `min(100 ms * nextInt(2^retries), backoff.max)`, then a new epoch.
    Base100,
    /// 4.0: `min(50 ms * (1 + nextInt(2^retries)), backoff.max + nextInt(50))`, then prospective.
    Base50,
    /// From 4.1: waits for the rest of its election timeout, then prospective.
    None,
}

/// How a new follower finds the point where its log diverges from the leader's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Truncation {
    /// Up to 0.10.2: truncates to its own high watermark without asking the leader.
    HighWatermark,
    /// 0.11 to 1.1 (KIP-101): asks for the end offset of its last epoch; the response has no epoch.
    LeaderEpoch,
    /// 2.0 to 2.7 (KIP-279): the response includes the epoch, and the follower asks again if needed.
    EpochAndEndOffset,
    /// From 2.8 (KAFKA-10554): no separate request; a fetch carries the last fetched epoch, and the response a diverging
    /// epoch.
    OnFetch,
}

/// A boolean switch.
#[derive(Clone, Copy, Debug)]
pub struct Switch {
    /// Its name in scenario text.
    pub name: &'static str,
    /// KIP, Kafka issue or class.
    pub source: &'static str,
    /// Reads the switch.
    pub get: fn(&Features) -> bool,
    /// Sets the switch.
    pub set: fn(&mut Features, bool),
}

macro_rules! switches {
    (
        $($(#[$doc:meta])* $name:ident: $when:ident $($since:ident)*, $source:literal;)*
        @fixed
        $($(#[$fixed_doc:meta])* $fixed:ident: from $fixed_since:ident;)*
    ) => {
        /// One switch per behaviour.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
        pub struct Features {
            /// See [`CandidateBackoff`].
            pub candidate_backoff: CandidateBackoff,
            /// See [`Truncation`].
            pub truncation: Truncation,
            $($(#[$doc])* pub $name: bool,)*
            $($(#[$fixed_doc])* pub $fixed: bool,)*
        }

        /// The boolean switches, grouped by component.
        pub const SWITCHES: &[Switch] = &[$(Switch {
            name: stringify!($name),
            source: $source,
            get: |features| features.$name,
            set: |features, on| features.$name = on,
        },)*];

        impl Features {
            /// The switches of this release.
            pub const fn of(release: Release) -> Features {
                Features {
                    candidate_backoff: backoff_of(release),
                    truncation: truncation_of(release),
                    $($name: switches!(@value release, $when $($since)*),)*
                    $($fixed: switches!(@value release, from $fixed_since),)*
                }
            }
        }
    };
    (@value $release:ident, from $since:ident) => { $release as u8 >= Release::$since as u8 };
    (@value $release:ident, until $since:ident) => { ($release as u8) < Release::$since as u8 };
    (@value $release:ident, between $since:ident $until:ident) => {
        $release as u8 >= Release::$since as u8 && ($release as u8) < Release::$until as u8
    };
    (@value $release:ident, always) => { true };
}

impl Release {
    /// The switches of this release.
    pub const fn features(self) -> Features {
        Features::of(self)
    }
}

const fn backoff_of(release: Release) -> CandidateBackoff {
    if release.is_before(Release::V4_0) {
        CandidateBackoff::Base100
    } else if release.is_before(Release::V4_1) {
        CandidateBackoff::Base50
    } else {
        CandidateBackoff::None
    }
}

const fn truncation_of(release: Release) -> Truncation {
    if release.is_before(Release::V1_1) {
        Truncation::HighWatermark
    } else if release.is_before(Release::V2_0) {
        Truncation::LeaderEpoch
    } else if release.is_before(Release::V2_8) {
        Truncation::EpochAndEndOffset
    } else {
        Truncation::OnFetch
    }
}

switches! {
    // The quorum.
    /// PreVote and the Prospective state.
    pre_vote: from V4_0, "KIP-996";
    /// A follower grants a pre-vote unless it has fetched successfully since it became a follower. Off: it rejects
    /// pre-votes as long as it knows a leader, so two voters can block each other.
    pre_vote_until_fetched: from V4_0, "KIP-996";
    /// An unattached voter also sends Fetch to find the leader. Off: only observers do.
    unattached_voter_fetches: from V4_0, "KAFKA-17030";
    /// Old behaviour: a resigned leader that times out becomes Candidate. Off: it becomes Unattached in the next epoch.
    resigned_becomes_candidate: until V4_0, "ResignedState";
    /// The metadata fetch carries the follower's high watermark.
    fetch_carries_hw: from V4_1, "KIP-1166";
    /// BeginQuorumEpoch is re-sent only to voters that have not fetched within half the fetch timeout.
    begin_quorum_to_silent_voters_only: from V4_2, "LeaderState";
    /// A node accepts a candidate or a quorum leader that is not in its own voter list.
    unlisted_voters_accepted: from V3_9, "QuorumState";
    /// A leader resigns when no majority has fetched within 1.5 fetch timeouts.
    check_quorum: from V3_7, "KAFKA-15489";
    /// Truncating the metadata log below its high watermark halts the replica. Off: it truncates silently.
    metadata_truncation_guard: from V3_0, "KAFKA-12460";
    /// A controller that fails also resigns as quorum leader. Off: it stays leader without being active.
    renounce_resigns: from V3_1, "KAFKA-13104";
    /// Voters can be added and removed (kraft.version 1).
    kraft_version_1: from V3_9, "KIP-853";
    /// No voter change is allowed before the leader has committed in its own epoch. Off: the membership change bug in
    /// the Raft thesis.
    reconfig_guard: always, "KIP-853";
    /// The leader of a partition's Raft group commits by counting replicas only for entries of its own epoch
    /// (kafkaraft). Off: it commits any entry that a majority has, which the next leader may overwrite.
    raft_counts_own_epoch_only: always, "the Raft paper, section 5.4.2, figure 8";
    /// Voters and votes are identified by (id, directory id). Off: by id alone.
    voter_directory_id: from V3_9, "KIP-853";
    /// A controller flushes before it fetches again, votes or responds, even as an observer (KAFKA-17332). Off: it
    /// acknowledges from memory.
    flush_before_ack: always, "KAFKA-10533";
    /// A leader that is no longer a voter does not count itself. Off: it does.
    removed_leader_not_counted: from V3_9, "KAFKA-16530";
    /// AddRaftVoter may be answered as soon as it is appended, which frees the new voter's only request slot for
    /// fetching.
    add_voter_answers_early: from V4_2, "KIP-1186";

    // Truncation and epochs of partitions.
    /// A leader rejects a fetch with a different leader epoch (FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH).
    fetch_checks_leader_epoch: from V2_3, "KIP-320";
    /// The high watermark counts only what followers have fetched in this leader epoch.
    hw_counts_current_epoch_only: from V2_3, "KIP-320";
    /// A replica joins the ISR only after a fetch in this leader epoch.
    expansion_needs_current_epoch: from V2_3, "KIP-320";
    /// A replica joins the ISR only when it has reached the start offset of this leader epoch.
    expansion_waits_for_epoch_start: from V2_3, "KAFKA-7128";
    /// A follower truncates only against a leader of the same leader epoch.
    truncation_needs_same_epoch: from V2_3, "KIP-320";
    /// A new leader stores (leader epoch, log end offset) before it has written anything.
    leader_stores_epoch_start: from V2_3, "KAFKA-7415";
    /// A follower that has missed an epoch truncates even if its leader is unchanged.
    truncation_on_missed_epoch: from V2_3, "KAFKA-7164";
    /// Truncation removes the epochs that start at the log end even if it removes no records.
    truncation_cleans_epoch_cache: from V2_8, "KAFKA-10706";
    /// A follower ignores the high watermark in a response that tells it to truncate.
    diverging_answer_hw_ignored: from V3_5, "KAFKA-14704";
    /// A fetch that is answered with a diverging epoch does not count as progress.
    diverging_fetch_is_no_progress: from V3_0, "KAFKA-13141";
    /// A follower appends no record of an epoch later than the one in which it fetched.
    follower_refuses_later_epochs: from V3_9, "KAFKA-18723";
    /// Old behaviour: a broker whose log is longer than its leader's halts, unless unclean election is allowed.
    out_of_range_halts: until V2_3, "AbstractFetcherThread.handleOffsetOutOfRange";
    /// A broker reads its high watermark checkpoint at startup. Off: it starts at 0.
    hw_checkpoint_is_read: always, "KAFKA-769";
    /// A leader may redirect a consumer to a replica in its rack, and followers serve consumers up to their high
    /// watermark. Off: consumers read from the leader.
    fetch_from_follower: from V2_4, "KIP-392";
    /// A failed append fences the log against further appends.
    io_error_fences_log: from V2_8, "KAFKA-10778";

    // ISR, high watermark and broker lifecycle.
    /// The high watermark waits for a replica as soon as it is proposed for the ISR (maximal ISR).
    maximal_isr: always, "KIP-497";
    /// A member whose removal is proposed still counts until the controller has agreed.
    shrink_waits_for_answer: always, "KIP-497";
    /// A leader proposes an ISR sorted by broker id. Off: it keeps the order and appends a new member.
    proposed_isr_sorted: from V4_2, "Partition.prepareIsrExpand";
    /// The high watermark is recomputed when an ISR change is accepted.
    hw_after_isr_change: from V3_1, "KAFKA-13091";
    /// The high watermark does not advance while the ISR is below min.insync.replicas.
    strict_min_isr: from V3_7, "KIP-966";
    /// min.insync.replicas is capped at the replication factor.
    effective_min_isr: from V3_7, "KAFKA-15583";
    /// The controller rejects fenced and shutting-down brokers in an ISR (INELIGIBLE_REPLICA), and leaders do not
    /// propose them.
    ineligible_replicas_refused: from V3_3, "KIP-841";
    /// An ISR proposal carries each member's broker epoch, which both the controller and the leader check.
    broker_epoch_checked: from V3_5, "KIP-903";
    /// A leader reads a follower's broker epoch once for both the decision and the proposal, and rejects fetches from
    /// an earlier incarnation.
    broker_epoch_read_once: from V3_7, "KAFKA-15221";
    /// Old behaviour: every ISR shrink starts a new leader epoch.
    leader_epoch_bump_on_shrink: until V3_6, "KAFKA-15021";
    /// A caught-up replica that may not join the ISR does not hold the high watermark back.
    ineligible_replicas_ignored_by_hw: from V3_6, "KAFKA-15021";
    /// The controller responds with NOT_CONTROLLER if a request has a newer epoch than it knows.
    not_controller_when_behind: from V3_4, "KAFKA-14154";
    /// A fenced broker's session blocks a new incarnation until it expires, at which point the broker is fenced again.
    /// Off: only unfenced brokers have sessions, so a broker can return immediately after a controlled shutdown.
    fenced_session_keeps_out: from V4_0, "KAFKA-17793";
    /// The metadata records the log directory of each replica, and a replica cannot be elected while its broker is
    /// registered with a different directory. Off: a broker with an empty disk is elected like any other.
    directory_assignment: from V3_7, "KIP-858";
    /// Brokers can move closed segments to an object store. Off: `remote.log.storage.system.enable` has no effect.
    tiered_storage: from V3_6, "KIP-405";
    /// A replica counts an epoch's remote segments only up to where that epoch ends in its own log. Off: after an
    /// unclean election, it takes the old leader's uploads for its own records.
    remote_offset_within_epoch: from V3_7, "KAFKA-15241";
    /// New replicas are spread over racks. Off: `broker.rack` is ignored for placement, as in runs that were saved before
    /// this was simulated.
    placement_by_rack: always, "KIP-36";
    /// A new topic is refused if its name differs from an existing one only in '.' and '_'. Off: both can exist, as
    /// in runs that were saved before this was checked.
    colliding_topics_refused: always, "Topic.hasCollision";
    /// A starting broker follows leaders before the controller has registered it. Off: it waits until the controller
    /// considers it caught up.
    follows_before_registered: from V3_5, "BrokerServer.startup";
    /// An unclean election marks the partition as RECOVERING.
    leader_recovery_state: from V3_3, "KIP-704";
    /// The KRaft controller honours `unclean.leader.election.enable`. Off: an unclean election happens only on request.
    /// The ZooKeeper-based controller always honoured it.
    unclean_election_by_config: from V3_9, "KAFKA-12670";
    /// The KRaft controller checks for preferred leader imbalance at fixed intervals. Off: one interval after the first
    /// partition loses its preferred leader.
    leader_balance_at_fixed_times: from V4_0, "QuorumController.maybeScheduleNextBalancePartitionLeaders";
    /// Eligible leader replicas: a replica that left the ISR while it was below min.insync.replicas may still lead.
    elr: from V4_1, "KIP-966";
    /// When ISR and ELR are both empty, the last known leader is elected only if it is unfenced and not shutting down.
    /// Off: it is elected on any change to the partition, alive or not (ELR in 4.0; invariant P3).
    last_known_leader_must_be_active: from V4_1, "KAFKA-19522";
    /// A replica that a reassignment drops stays in the ELR while the ISR is below min.insync.replicas (every
    /// release). If another reassignment brings it back with an empty log, it counts as eligible and may lead:
    /// committed records are lost (invariants P2, S4, S5). Off: only replicas are eligible.
    dropped_replicas_stay_in_elr: always, "PartitionChangeBuilder.maybePopulateTargetElr";
    /// A reassignment that shortens the replica list completes only when all remaining replicas are in the ISR, so that
    /// it cannot shrink the ISR. Off: as soon as all added replicas are in it.
    reassignment_keeps_isr: from V3_9, "KAFKA-15665";
    /// Old behaviour: a reassignment waits for all remaining replicas, even those that were out of sync before it
    /// started.
    reassignment_waits_for_all: between V3_9 V4_3, "KAFKA-19975";
    /// A record that repeats an AlterPartition response (same partition epoch) cancels any ISR change that the leader
    /// has proposed since (every release). That change may still be accepted, and until its own record arrives the
    /// leader does not wait for the added replica, so an ISR member can lack a committed record (invariants S1, S6).
    /// Off: the proposal stays pending.
    repeated_metadata_ends_proposal: always, "Partition.makeLeader";
    /// A broker that replays two elections at once, and is the leader both before and after them, keeps its followers'
    /// log end offsets (every release). An intermediate leader may have made them truncate, so it can commit records
    /// that they lack (invariants S1, S7). Off: log end offsets are kept across only one leader epoch.
    leader_across_epochs_keeps_log_ends: always, "Partition.makeLeader";

    // ZooKeeper.
    /// Every controller write is a multi that checks the `/controller_epoch` version from its election, and unfinished
    /// operations are dropped with the session. Off: a controller whose session expired resumes its work in the next
    /// session and overwrites its successor's writes.
    zk_multi: from V2_3, "KAFKA-6082";
    /// A broker rejects LeaderAndIsr, UpdateMetadata and StopReplica with a controller epoch lower than one it has
    /// seen. Off: the last request wins.
    controller_epoch_in_requests: always, "KAFKA-1188";
    /// Controller requests carry the epoch of the target broker, and other incarnations reject them.
    broker_epoch_in_requests: from V2_3, "KIP-380";
    /// StopReplica carries the leader epoch, and a replica with a later epoch rejects it.
    stop_replica_epoch: from V2_6, "KIP-570";
    /// Leaders request ISR changes from the controller (AlterPartition). Off (ZooKeeper only): they write them to the
    /// partition's znode directly.
    alter_isr: from V2_8, "KIP-497";
    /// A new controller removes dead brokers from every ISR. Off: each leader does, after `replica.lag.time.max.ms`.
    failover_removes_dead_replicas: from V2_3, "KAFKA-3143";
    /// A stopping broker finds the controller in its metadata cache. Off: it asks ZooKeeper, and waits for the answer.
    shutdown_uses_metadata_cache: from V3_0, "KafkaServer.controlledShutdown";
    /// A starting broker exits if its znode still exists or ZooKeeper is unreachable. Off: it keeps trying, as if a
    /// supervisor restarted it.
    failed_startup_exits: always, "KafkaServer.startup";
    /// With ZooKeeper, preferred leader rebalancing also runs while partitions are being reassigned.
    rebalance_during_reassignment: from V3_4, "KAFKA-10149";
    /// A broker requests producer id blocks from the controller. Off (ZooKeeper only): it allocates them in ZooKeeper
    /// directly.
    producer_ids_by_rpc: from V3_0, "KIP-730";

    // Groups.
    /// A coordinator that has just loaded its log serves all of it, including records above the high watermark (every
    /// release). If the next election truncates them, two members may hold the same partitions in one member epoch
    /// (invariant G2). A transaction may also end before its decision is committed (invariant T2). Off: such responses wait until the loaded records are committed.
    coordinator_tells_uncommitted: always, "CoordinatorLoaderImpl";

    // Clients.
    /// Before resuming, a consumer asks a new leader where the epoch of its last record ends, and so detects truncation
    /// below its position. Off: it continues at the same offset, whatever record is there now.
    consumer_detects_truncation: from V2_3, "KIP-320";
    /// A leader remembers a producer whose records have all been deleted. Off: it forgets the producer with them.
    producer_state_outlives_records: from V2_4, "KAFKA-7190";
    /// A leader accepts any sequence number from a producer that it does not know. Off: it answers UNKNOWN_PRODUCER_ID
    /// unless the number is 0.
    unknown_producers_accepted: from V2_5, "KIP-360";
    /// A batch that is still too large after a split is halved. Off: it is split by `batch.size` again, until it expires.
    split_batches_halved: from V4_2, "KAFKA-8350";
    /// A fetch that exceeds a quota gets no records. Off: it gets them.
    throttled_fetch_is_empty: from V2_0, "KIP-219";
    /// A consumer's fetch is limited to ten seconds of its quota, so that it can succeed.
    fetch_capped_by_quota: from V2_5, "KAFKA-9677";

    // Transactions.
    /// A leader verifies with the coordinator that a batch belongs to a transaction before accepting the first one.
    /// Off: a batch that arrives after its transaction ended opens a new one that no coordinator knows about, and it
    /// hangs forever.
    transactions_verified: from V3_6, "KIP-890";
    /// Each transaction has its own epoch, and leaders add partitions to it implicitly (`transaction.version` 2). Off:
    /// all of a producer's transactions share one epoch, so a late request from one may become part of the next.
    transaction_version_2: from V4_0, "KIP-890";
    /// In version 2, a leader rejects a marker that has the epoch of the open transaction, because it belongs to the
    /// previous one. Off: the marker ends the wrong transaction.
    late_ends_refused: from V4_2, "KIP-1228";
    /// INVALID_PRODUCER_ID_MAPPING is fatal for a producer. Off: it aborts the transaction and asks for a new producer id.
    unknown_transactional_id_is_fatal: from V4_0, "KAFKA-18019";

    // These follow the release alone. A scenario cannot name them.
    @fixed
    /// A client waits out a throttle, which does not count towards its request timeout (KIP-219).
    client_waits_out_throttle: from V2_0;
    /// A heartbeat times out within the broker's session instead of after 30 s (KAFKA-14392, 3.3.2).
    heartbeat_timeout_within_session: from V3_3;
    /// Only a member of the ISR can be a preferred read replica (KAFKA-14372, 3.3.2).
    read_replica_in_isr: from V3_3;
    /// An active segment that exceeds the local retention is rolled (KAFKA-15047).
    expired_segment_rolls: from V3_7;
    /// A remote read is limited by `remote.fetch.max.wait.ms` instead of `fetch.max.wait.ms` (KAFKA-15776, 3.8).
    remote_fetch_timeout: from V3_9;
    /// A broker with tiered storage can have several log directories (`KafkaConfig`, 3.8).
    tiering_with_log_dirs: from V3_9;
    /// The age of a quota's sample counts from its last use instead of its start (`SampledStat`, 3.8).
    sample_age_from_last_use: from V3_9;
    /// A heartbeat times out after one interval, and is repeated after another (KAFKA-19294).
    fixed_heartbeat_retry: from V4_1;
    /// A fetch reads all its remote partitions instead of the first (`ReplicaManager.processRemoteFetches`).
    parallel_remote_reads: from V4_2;
    /// An observer keeps fetching from its leader after the fetch timeout (`KafkaRaftClient.pollFollowerAsObserver`).
    observer_returns_to_leader: from V4_2;
    /// A lookup by time waits at most 30 s for the object store (KIP-1075).
    remote_lookup_timeout: from V4_0;
    /// A returning static leader is told to skip the assignment, instead of taking itself for a follower (KIP-814, 3.2).
    static_leader_skips_assignment: from V3_3;
    /// A batch expires after `delivery.timeout.ms` in total, instead of `request.timeout.ms` in the queue (KIP-91, 2.1).
    delivery_timeout: from V2_3;
}

impl Features {
    /// Every switch with its value as text, `candidate_backoff` and `truncation` first.
    pub fn lines(&self) -> Vec<(&'static str, String)> {
        let named = [
            ("candidate_backoff", backoff_name(self.candidate_backoff).to_string()),
            ("truncation", truncation_name(self.truncation).to_string()),
        ];
        let on_off =
            |switch: &Switch| (switch.name, if (switch.get)(self) { "on" } else { "off" }.to_string());
        named.into_iter().chain(SWITCHES.iter().map(on_off)).collect()
    }

    /// The switches that differ from those of `release`.
    pub fn changed_from(&self, release: Release) -> Vec<(&'static str, String)> {
        let usual = Features::of(release).lines();
        self.lines()
            .into_iter()
            .zip(usual)
            .filter(|(mine, usual)| mine != usual)
            .map(|(mine, _)| mine)
            .collect()
    }

    /// Sets the switch with this name.
    ///
    /// # Errors
    /// A message that names the invalid switch or value and lists the valid ones.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), String> {
        match name {
            "candidate_backoff" => {
                self.candidate_backoff = choose(&BACKOFFS, backoff_name, name, value)?;
            }
            "truncation" => self.truncation = choose(&TRUNCATIONS, truncation_name, name, value)?,
            _ => {
                let switch = SWITCHES.iter().find(|switch| switch.name == name).ok_or_else(|| {
                    let known: Vec<&str> = SWITCHES.iter().map(|switch| switch.name).collect();
                    format!(
                        "unknown switch '{name}': use one of truncation, candidate_backoff, {}",
                        known.join(", ")
                    )
                })?;
                match value {
                    "on" => (switch.set)(self, true),
                    "off" => (switch.set)(self, false),
                    _ => return Err(format!("invalid value '{value}' for switch {name}: use on or off")),
                }
            }
        }
        Ok(())
    }
}

const BACKOFFS: [CandidateBackoff; 3] =
    [CandidateBackoff::Base100, CandidateBackoff::Base50, CandidateBackoff::None];
const TRUNCATIONS: [Truncation; 4] =
    [Truncation::HighWatermark, Truncation::LeaderEpoch, Truncation::EpochAndEndOffset, Truncation::OnFetch];

fn backoff_name(backoff: CandidateBackoff) -> &'static str {
    match backoff {
        CandidateBackoff::Base100 => "base-100",
        CandidateBackoff::Base50 => "base-50",
        CandidateBackoff::None => "none",
    }
}

fn truncation_name(truncation: Truncation) -> &'static str {
    match truncation {
        Truncation::HighWatermark => "high-watermark",
        Truncation::LeaderEpoch => "leader-epoch",
        Truncation::EpochAndEndOffset => "epoch-and-end-offset",
        Truncation::OnFetch => "on-fetch",
    }
}

fn choose<T: Copy>(all: &[T], print: fn(T) -> &'static str, name: &str, value: &str) -> Result<T, String> {
    all.iter().copied().find(|one| print(*one) == value).ok_or_else(|| {
        let known: Vec<&str> = all.iter().map(|one| print(*one)).collect();
        format!("invalid value '{value}' for switch {name}: use one of {}", known.join(", "))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: KIP-996 (4.0), KIP-1166 (4.1), `CandidateState` of 4.1, `LeaderState` of 4.2.
    #[test]
    fn each_kraft_release_sets_its_own_switches() {
        let [v3_9, v4_0, v4_1, v4_2, v4_3, v4_4] = Release::KRAFT.map(Features::of);
        assert!(!v3_9.pre_vote && v4_0.pre_vote && v4_1.pre_vote && v4_2.pre_vote);
        assert!(!v3_9.unattached_voter_fetches && v4_0.unattached_voter_fetches);
        assert!(v3_9.resigned_becomes_candidate && !v4_0.resigned_becomes_candidate);
        assert!(!v4_0.fetch_carries_hw && v4_1.fetch_carries_hw);
        assert_eq!(v3_9.candidate_backoff, CandidateBackoff::Base100);
        assert_eq!(v4_0.candidate_backoff, CandidateBackoff::Base50);
        assert_eq!(v4_1.candidate_backoff, CandidateBackoff::None);
        assert!(!v4_1.begin_quorum_to_silent_voters_only && v4_2.begin_quorum_to_silent_voters_only);
        assert!(!v4_0.elr && v4_1.elr && v3_9.strict_min_isr);
        assert!(v4_2.reassignment_waits_for_all && !v4_3.reassignment_waits_for_all);
        assert!(!v4_1.late_ends_refused && v4_2.late_ends_refused);
        assert_eq!(v4_3, v4_4);
    }

    /// Source: KIP-101 (0.11), KIP-279 (2.0), KIP-320 (2.1), KIP-595 (2.7).
    #[test]
    fn old_releases_use_their_original_truncation_rules() {
        let truncation = |release| Features::of(release).truncation;
        assert_eq!(truncation(Release::V0_10), Truncation::HighWatermark);
        assert_eq!(truncation(Release::V1_1), Truncation::LeaderEpoch);
        assert_eq!(truncation(Release::V2_0), Truncation::EpochAndEndOffset);
        assert_eq!(truncation(Release::V2_8), Truncation::OnFetch);
        assert!(!Features::of(Release::V2_0).fetch_checks_leader_epoch);
        assert!(Features::of(Release::V2_3).fetch_checks_leader_epoch);
    }

    /// Source: KIP-841 (3.3), KAFKA-14154 (3.4), KIP-903 (3.5), KAFKA-15021 (3.6), KAFKA-15221 (3.7).
    #[test]
    fn isr_eligibility_rules_are_introduced_release_by_release() {
        let [v3_1, v3_3, v3_4, v3_5, v3_6, v3_7] =
            [Release::V3_1, Release::V3_3, Release::V3_4, Release::V3_5, Release::V3_6, Release::V3_7]
                .map(Features::of);
        assert!(!v3_1.ineligible_replicas_refused && v3_3.ineligible_replicas_refused);
        assert!(!v3_3.not_controller_when_behind && v3_4.not_controller_when_behind);
        assert!(!v3_4.broker_epoch_checked && v3_5.broker_epoch_checked);
        assert!(!v3_5.ineligible_replicas_ignored_by_hw && v3_6.ineligible_replicas_ignored_by_hw);
        assert!(!v3_6.broker_epoch_read_once && v3_7.broker_epoch_read_once);
    }

    /// Source: KAFKA-6082 (2.1), KIP-380 (2.2), KIP-570 (2.6), KIP-497 (2.7), KAFKA-10149 (3.4).
    #[test]
    fn zookeeper_mode_rules_are_introduced_release_by_release() {
        let [v2_0, v2_3, v2_6, v2_8, v3_3, v3_4] =
            [Release::V2_0, Release::V2_3, Release::V2_6, Release::V2_8, Release::V3_3, Release::V3_4]
                .map(Features::of);
        assert!(!v3_3.rebalance_during_reassignment && v3_4.rebalance_during_reassignment);
        assert!(v2_0.controller_epoch_in_requests);
        assert!(!v2_0.zk_multi && v2_3.zk_multi);
        assert!(!v2_0.broker_epoch_in_requests && v2_3.broker_epoch_in_requests);
        assert!(!v2_3.stop_replica_epoch && v2_6.stop_replica_epoch);
        assert!(!v2_6.alter_isr && v2_8.alter_isr);
    }

    #[test]
    fn a_switch_can_be_set_and_read_by_name() {
        let mut features = Features::of(Release::V4_2);
        assert_eq!(features.set("elr", "off"), Ok(()));
        assert_eq!(features.set("truncation", "high-watermark"), Ok(()));
        let changed = features.changed_from(Release::V4_2);
        assert_eq!(changed, [("truncation", "high-watermark".to_string()), ("elr", "off".to_string())]);
        for (name, value) in Features::of(Release::V3_9).lines() {
            assert_eq!(features.set(name, &value), Ok(()));
        }
        assert_eq!(features.lines(), Features::of(Release::V3_9).lines());
        assert!(features.set("elf", "on").unwrap_err().contains("elr"));
        assert!(features.set("elr", "yes").unwrap_err().contains("on or off"));
    }
}
