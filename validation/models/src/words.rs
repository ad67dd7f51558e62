//! Formats actions and states for counterexamples.
//!
//! A state is one line: the quorum, then each replica. `L` is a leader, `F0` a follower of replica 0, and `-` a replica
//! with no leader. `e1` is the epoch, `{012}` the ISR, `hw1` the high watermark, and `[a0 b1]` a log with record a from
//! epoch 0 and record b from epoch 1.

use crate::async_isr;
use crate::replicas::{LeaderAndIsr, Replica, ReplicaSet, Replicas, members};
use crate::rules::Action;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

/// The legend for the output of [`state`].
pub(crate) const LEGEND: &str = "\
quorum: epoch, leader, {ISR}. Replica: L leads, F0 follows 0, - has no leader; epoch, {its own ISR},
high watermark, [log: record and its epoch].";

/// The legend for the output of [`async_state`].
pub(crate) const ASYNC_LEGEND: &str = "\
controller: version, {ISR}. leader: version, {ISR}, +{pending ISR}. ends: log end offsets by replica; replica 0 leads.";

/// Describes a partition action as a sentence. `after` is the resulting state.
pub(crate) fn action(action: Action, after: &impl Replicas) -> String {
    let leader_of = |epoch| match after.request(epoch).and_then(|request| request.leader) {
        Some(leader) => format!("{leader}"),
        None => "nobody".into(),
    };
    match action {
        Action::ControllerShrinkIsr { replica } => {
            format!("the controller marks {replica} as failed: no longer in the ISR or leader")
        }
        Action::ControllerElectLeader { leader } => format!("the controller elects {leader}"),
        Action::BecomeLeader { epoch } => {
            format!("{} becomes the leader of epoch {epoch}", leader_of(epoch))
        }
        Action::LeaderWrite { leader } => format!("{leader} accepts a record from a producer"),
        Action::LeaderShrinkIsr { leader, replica } => {
            format!("leader {leader} removes {replica} from the ISR")
        }
        Action::LeaderExpandIsr { leader, replica } => {
            format!("leader {leader} adds {replica} to the ISR")
        }
        Action::LeaderIncHighWatermark { leader } => format!("leader {leader} advances its high watermark"),
        Action::BecomeFollower { replica, epoch } => {
            let leader = leader_of(epoch);
            let end = after.end(replica);
            format!("{replica} follows {leader} in epoch {epoch} with log end offset {end}")
        }
        Action::FollowerFetch { follower, leader } => format!("{follower} fetches a record from {leader}"),
        Action::FollowerTruncate { follower, leader } => {
            format!("{follower} truncates to where it diverges from {leader}")
        }
    }
}

/// Formats a partition state as one line.
pub fn state(state: &impl Replicas) -> String {
    let quorum = state.quorum();
    let leader = quorum.leader.map_or_else(|| "-".into(), |leader| format!("{leader}"));
    let mut line = format!("quorum {} {leader} {}", epoch(quorum), set(quorum.isr));
    for replica in 0..state.count() {
        let believed = state.believed(replica);
        let role = match believed.leader {
            Some(leader) if leader == replica => "L".into(),
            Some(leader) => format!("F{leader}"),
            None => "-".into(),
        };
        let isr = set(believed.isr);
        let hw = state.hw(replica);
        line += &format!(" | {replica}:{role} {} {isr} hw{hw} [{}]", epoch(believed), log(state, replica));
    }
    line
}

/// Describes an `AsyncIsr` action as a sentence.
pub(crate) fn async_action(action: async_isr::Action) -> String {
    use async_isr::Action;
    match action {
        Action::ControllerShrinkIsr { replica } => format!("the controller removes {replica} from the ISR"),
        Action::ControllerHandleRequest { isr } => format!("the controller accepts the ISR {}", set(isr)),
        Action::LeaderRequestShrinkIsr { replica } => format!("the leader proposes removing {replica}"),
        Action::LeaderRequestExpandIsr { replica } => format!("the leader proposes adding {replica}"),
        Action::LeaderHandleUpdate { version } => format!("the leader receives version {version}"),
        Action::LeaderWrite => "the leader appends a record".into(),
        Action::FollowerReplicate { replica } => format!("{replica} replicates a record"),
    }
}

/// Formats an `AsyncIsr` state as one line.
pub(crate) fn async_state(state: &async_isr::State, replicas: u32) -> String {
    let (isr, version) = state.controller();
    let (leader_isr, leader_version, pending) = state.leader();
    let ends: Vec<String> =
        (0..replicas).map(|replica| format!("{}", state.end(replica as Replica))).collect();
    let isr = set(isr);
    let leader_isr = set(leader_isr);
    let pending = set(pending);
    let ends = ends.join(" ");
    format!("controller v{version} {isr} | leader v{leader_version} {leader_isr} +{pending} | ends {ends}")
}

fn epoch(of: LeaderAndIsr) -> String {
    of.epoch.map_or_else(|| "e-".into(), |epoch| format!("e{epoch}"))
}

fn set(isr: ReplicaSet) -> String {
    let names: String = members(isr).map(|member| format!("{member}")).collect();
    format!("{{{names}}}")
}

fn log(state: &impl Replicas, replica: Replica) -> String {
    let entries = (0..state.end(replica)).filter_map(|offset| state.entry(replica, offset));
    let names: Vec<String> =
        entries.map(|entry| format!("{}{}", char::from(b'a' + (entry.id % 26) as u8), entry.epoch)).collect();
    names.join(" ")
}
