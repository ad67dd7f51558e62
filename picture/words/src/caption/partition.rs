//! Says which partition a caption is about, in a scene that can show several.

use super::{Draft, distinct};
use crate::t;
use kraftscope_core::beats::{Beat, Kind, Part};
use kraftscope_core::id::TopicPartition;

/// The beat with only its first partition, if one sentence cannot describe several. Each has its own epochs and offsets.
pub(super) fn narrowed(beat: &Beat) -> Beat {
    use Kind::{
        Ballot, Bootstrap, Candidate, Duplicate, Elected, Follow, PreVote, Reject, Resign, Roll, Truncate,
    };
    let is_election = matches!(beat.kind, PreVote | Candidate | Ballot | Elected | Follow | Resign);
    let mut narrowed = beat.clone();
    if is_election || matches!(beat.kind, Truncate | Bootstrap | Roll | Reject | Duplicate) {
        let first = beat.main().next().and_then(Part::partition);
        narrowed
            .parts
            .retain(|part| part.kind.is_none() || part.partition().is_none() || part.partition() == first);
    }
    narrowed
}

impl Draft<'_> {
    /// The template of a sentence, starting with its partition unless it names that anyway.
    pub(super) fn with_partition(&self, template: &str) -> String {
        let name = self.partition().map(|partition| self.words.partition(partition));
        match name.filter(|name| !crate::fill(template, &self.args).contains(name)) {
            Some(name) => t(self.words.lang, "beat.in-partition", &[("partition", name)]) + template,
            None => template.to_owned(),
        }
    }

    fn partition(&self) -> Option<TopicPartition> {
        let own = self.beat.subject.partition();
        if self.beat.countdown.is_some_and(|countdown| countdown.is_of_replica()) {
            return own;
        }
        match distinct(self.beat.main().map(Part::partition))[..] {
            [partition] if own.is_none() => partition,
            _ => None,
        }
    }
}
