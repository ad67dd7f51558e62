//! The options of a search for beats.
//!
//! No note reports a follower's high watermark. For the sandbox, a `Finder` reads it from the node and gives it a
//! beat.

use super::{KeyRecords, Search, Stretch, Subject};
use crate::sim::Sim;
use kraftscope_protocol::time::{Span, Time};

pub(super) const USUAL_IDLE_SPAN: Span = Span::secs(4);

/// Which beats to look for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Finder {
    subject: Subject,
    has_follower_watermarks: bool,
    /// Whether a message from a process that has failed is never routine.
    pub(super) has_late_messages: bool,
    pub(super) key_records: Option<KeyRecords>,
    pub(super) omits_repeats: bool,
    pub(super) omits_attempts: bool,
    pub(super) omits_routine: bool,
    /// In a run without a known end, an idle beat ends after this time.
    pub(super) max_idle_span: Span,
}

impl Finder {
    /// Finds the usual beats of a subject.
    pub const fn new(subject: Subject) -> Finder {
        Finder {
            subject,
            has_follower_watermarks: false,
            has_late_messages: false,
            key_records: None,
            omits_repeats: false,
            omits_attempts: false,
            omits_routine: false,
            max_idle_span: USUAL_IDLE_SPAN,
        }
    }

    /// Also finds a beat when a partition's followers learn the high watermark from a message without records.
    #[must_use]
    pub const fn with_follower_watermarks(self) -> Finder {
        Finder { has_follower_watermarks: true, ..self }
    }

    /// Also finds the beats of a steady workload in which a message arrives from a process that has failed, or a
    /// retry is appended.
    #[must_use]
    pub const fn with_late_messages(self) -> Finder {
        Finder { has_late_messages: true, ..self }
    }

    /// Also finds the beats of these records in a steady workload, and those in which a record is read again.
    #[must_use]
    pub const fn with_key_records(self, records: KeyRecords) -> Finder {
        Finder { key_records: Some(records), ..self }
    }

    /// Finds only the first failed write, and the first election without a majority, after each action.
    #[must_use]
    pub const fn without_repeats(self) -> Finder {
        Finder { omits_repeats: true, ..self }
    }

    /// Leaves out attempts, such as a retry, a pre-vote or a proposal, the replies that only confirm a result, and the
    /// last traffic of a failed process.
    #[must_use]
    pub const fn without_attempts(self) -> Finder {
        Finder { omits_attempts: true, ..self }
    }

    /// Leaves out a short pause in which nothing is blocked, and a step that only echoes an earlier one. Lessons and stored
    /// demonstrations count beats, so they keep these.
    #[must_use]
    pub const fn without_routine(self) -> Finder {
        Finder { omits_routine: true, ..self }
    }

    /// Lets an idle beat last this long in a run without a known end.
    #[must_use]
    pub const fn with_idle_span(self, max_idle_span: Span) -> Finder {
        Finder { max_idle_span, ..self }
    }

    /// The subject of its beats.
    pub const fn subject(self) -> Subject {
        self.subject
    }

    /// See [`Search::new`].
    pub fn search(self, sim: Sim, time: Time, stretch: Stretch) -> Search {
        let mut search = Search::new(sim, time, self.subject, stretch);
        search.finder = self;
        if self.has_follower_watermarks { search.with_follower_watermarks() } else { search }
    }
}
