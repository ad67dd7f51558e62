//! Logs that agree have nothing to tell about an election, so a large quorum has one line instead of them.

use super::logs;
use crate::parts::canvas::Scene;
use crate::parts::voter::{LastRecord, Voter};
use kraftscope_core::beats::Kind;
use kraftscope_core::view::{Health, QuorumRole};

/// Up to this many voters leave room for their logs at all times.
const MAX_UNFOLDED: usize = 3;
/// So many of a leader's latest records may be on their way. Otherwise the logs would appear at every routine fetch.
const IN_TRANSIT: u64 = 3;

/// The last record that all logs have in common, if there is one.
#[derive(Clone, Copy)]
pub(super) struct Agreement(Option<LastRecord>);

impl Agreement {
    /// `None` if the logs are drawn. A description always lists them.
    pub(super) fn of(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Option<Agreement> {
        let is_wanted = scene.is_described || scene.belief.is_some() || logs::is_drawn(scene);
        if voters.len() <= MAX_UNFOLDED || is_wanted || is_about_logs(scene) {
            return None;
        }
        let longest = voters.iter().max_by_key(|voter| voter.log.end)?;
        let common = voters.iter().map(|voter| voter.log.end.0).min()?;
        let is_leading = longest_leader(voters, longest).is_some_and(|leader| {
            !leader.is_active
                || voters.iter().all(|voter| voter.has_working_leader && voter.health == Health::Up)
        });
        let allowance = if is_leading && common > 0 { IN_TRANSIT } else { 0 };
        let is_alike = voters.iter().all(|voter| voter.divergence_from(longest).is_none());
        let last = match common.checked_sub(1) {
            Some(offset) => Some(LastRecord { offset, epoch: longest.epoch_at(offset)? }),
            None => None,
        };
        (is_alike && longest.log.end.0 - common <= allowance).then_some(Agreement(last))
    }

    pub(super) fn sentence(self, scene: &Scene<'_, '_>) -> String {
        match self.0 {
            Some(last) => scene
                .stage
                .fill("quorum.agree", &[("n", last.offset.to_string()), ("epoch", last.epoch.to_string())]),
            None => scene.stage.text("quorum.empty"),
        }
    }
}

/// Whether the beat copies, compares or removes records.
fn is_about_logs(scene: &Scene<'_, '_>) -> bool {
    let script = scene.script;
    // A winner appends its first record at once, but that beat is about its votes.
    let kind = scene.beat.map(|beat| beat.kind);
    (script.record.is_some() && kind != Some(Kind::Elected))
        || !script.log_refusals.is_empty()
        || script.messages.iter().any(|message| message.load().is_some())
        || kind == Some(Kind::Truncate)
}

/// The running leader of the latest epoch, if no log is longer than its own.
fn longest_leader<'q, 'v>(voters: &'q [Voter<'v>], longest: &Voter<'_>) -> Option<&'q Voter<'v>> {
    voters.iter().find(|voter| {
        let is_leader = voter.role == QuorumRole::Leader && voter.health == Health::Up && !voter.is_outdated;
        is_leader && voter.log.end == longest.log.end
    })
}
