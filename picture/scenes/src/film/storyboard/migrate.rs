//! Migrates the `beats` blocks of lessons that were written for kraftscope 0.1.0.

use super::Direction;
use kraftscope_core::beats::{Beat, Subject};
use kraftscope_core::wire::Api;

/// Whether the lines were written for 0.1.0, which showed the controller's beats in a Raft group's scene too. Beats that
/// no longer occur are then skipped, and the last beat replaces such a key beat.
pub(super) fn names_absent_controller(lines: &[String], beats: &[Beat]) -> bool {
    let is_of_raft_group = |beat: &Beat| {
        let messages = beat.parts.iter().filter_map(|part| part.via).map(|via| via.api);
        let mut apis = messages.chain(beat.pulses.iter().map(|pulse| pulse.api));
        matches!(beat.subject, Subject::Partition(_)) && apis.any(|api| api == Api::AppendEntries.name())
    };
    let mut names = lines.iter().filter_map(|line| Direction::parse(line).ok()).flat_map(Direction::names);
    names.any(|name| name.needs_controller() && name.find(beats).is_err())
        && beats.iter().any(is_of_raft_group)
}
