//! Puts a replica into states that the protocol cannot reach, to show that the invariant checker detects them.

use super::Quorum;
use super::role::Role;
use crate::id::Offset;

/// A change to a replica's memory that no rule makes.
#[derive(Clone, Copy, Debug)]
pub enum Corruption {
    /// Replaces the high watermark.
    HighWatermark(Option<Offset>),
    /// Moves the start of a leader's epoch.
    EpochStart(Offset),
    /// Adopts whatever voter sets the log has.
    UncheckedVoters,
}

impl Quorum {
    /// Applies the change, without any of its usual consequences.
    pub fn corrupt(&mut self, corruption: Corruption) {
        match corruption {
            Corruption::HighWatermark(hw) => self.hw = hw,
            Corruption::EpochStart(offset) => {
                if let Role::Leader(leader) = &mut self.role {
                    leader.epoch_start = offset;
                }
            }
            Corruption::UncheckedVoters => self.voters = self.voters.reread(&self.disk),
        }
    }
}
