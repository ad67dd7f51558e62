//! A demonstration: what the audience sees at each press, in order.
//!
//! Which beats the sandbox shows depends on state that a run's text lacks, so each frame has the options of the search
//! that found its beat. Words are stored as they were shown. A release that cannot find one of the beats shows a still
//! picture of that time, with the stored caption.
//!
//! Plans store these types as JSON. Changing a field needs a new format: see `docs/stability.md`.

use kraftscope_core::beats::{Beat, Finder, KeyRecords, Position, Progress, Stretch, Subject};
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The most events that the page replays to show a frame.
pub const MAX_EVENTS: u64 = 400_000;

/// Declares a struct that format 1 stores as an array of its fields, in this order.
macro_rules! stored_as_array {
    ($(#[$attribute:meta])* $name:ident { $($(#[$doc:meta])* $field:ident: $type:ty,)* }) => {
        $(#[$attribute])*
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub struct $name {
            $($(#[$doc])* pub $field: $type,)*
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                ($(&self.$field,)*).serialize(serializer)
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let ($($field,)*) = Deserialize::deserialize(deserializer)?;
                Ok($name { $($field,)* })
            }
        }
    };
}

type Switch = fn(Finder) -> Finder;

/// The options of a [`Finder`] without a value, by their stored names.
const SWITCHES: [(&str, Switch); 6] = [
    ("follower-watermarks", Finder::with_follower_watermarks),
    ("late-messages", Finder::with_late_messages),
    ("no-repeats", Finder::without_repeats),
    ("no-attempts", Finder::without_attempts),
    ("no-routine", Finder::without_routine),
    ("long-wait", |finder| finder.with_idle_span(kraftscope_core::account::HORIZON)),
];

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Demonstration {
    pub title: String,
    /// The text of the run after each action and in each what-if. A later action would change an earlier search.
    pub runs: Vec<String>,
    /// Never empty.
    pub frames: Vec<Frame>,
}

/// One picture with its words.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Frame {
    /// An index into [`Demonstration::runs`].
    pub run: usize,
    /// Where the picture comes to rest.
    pub at: Moment,
    pub view: View,
    /// `None` for a still picture.
    pub beat: Option<BeatSearch>,
    /// The range of the run's interventions whose records stay in view.
    pub key_actions: Option<ActionRange>,
    /// The caption's sentence.
    pub phrases: Vec<CaptionPhrase>,
    pub reason: String,
    /// The question of the what-if that it belongs to, or empty.
    pub what_if: String,
    /// The verdict if it shows a result, or empty.
    pub verdict: String,
    /// The records that the result points at.
    pub marked: Vec<MarkedRecord>,
    /// The result's chart, if that takes the place of the scene.
    pub timeline: Option<Timeline>,
}

stored_as_array! {
    /// A position in a run.
    #[derive(Copy, Default, PartialOrd, Ord)]
    Moment {
        event: u64,
        micros: u64,
    }
}

stored_as_array! {
    /// Indexes into a run's interventions.
    #[derive(Copy)]
    ActionRange {
        first: usize,
        /// One past the last.
        end: usize,
    }
}

stored_as_array! {
    /// A part of a caption.
    CaptionPhrase {
        text: String,
        is_strong: bool,
        /// The node that it names.
        node: Option<String>,
    }
}

stored_as_array! {
    /// One broker's copy of a record.
    MarkedRecord {
        partition: String,
        broker: String,
        offset: u64,
    }
}

/// How the cluster is drawn.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    /// As in a lesson's `scene` block.
    pub scene: String,
    pub hidden: Vec<String>,
    pub viewpoint: Option<String>,
    pub is_sequence: bool,
}

/// A beat, and how to find it again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BeatSearch {
    pub kind: String,
    pub from: Moment,
    pub to: Moment,
    pub until: Option<Moment>,
    pub has_workload: bool,
    pub has_key_records: bool,
    pub switches: Vec<String>,
}

/// The chart of a result. Its lengths are in microseconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timeline {
    pub axis: u64,
    pub lanes: Vec<TimelineLane>,
    /// A line for each run.
    pub ledger: Vec<TimelineLedger>,
    pub remarks: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimelineLane {
    pub header: Option<LaneHeader>,
    pub name: String,
    pub segments: Vec<LaneSegment>,
}

stored_as_array! {
    /// The row above a lane.
    LaneHeader {
        title: String,
        marks: Vec<LaneMark>,
    }
}

stored_as_array! {
    /// A labelled instant in that row.
    LaneMark {
        at: u64,
        label: String,
    }
}

stored_as_array! {
    /// A period in which a lane has one state.
    LaneSegment {
        length: u64,
        tone: String,
        labels: Vec<String>,
    }
}

stored_as_array! {
    /// What has become of one run's records.
    TimelineLedger {
        name: String,
        entries: Vec<LedgerEntry>,
    }
}

stored_as_array! {
    /// A count, a harm or a record in that line.
    LedgerEntry {
        kind: String,
        text: String,
    }
}

impl CaptionPhrase {
    /// A phrase without emphasis.
    pub const fn plain(text: String) -> CaptionPhrase {
        CaptionPhrase { text, is_strong: false, node: None }
    }
}

impl Demonstration {
    /// The index of the frame that makes its point: the last result, preferably outside the what-ifs.
    pub fn deciding_frame(&self) -> usize {
        let rank =
            |frame: &Frame| (!frame.verdict.is_empty(), frame.what_if.is_empty(), frame.timeline.is_none());
        (0..self.frames.len()).max_by_key(|index| rank(&self.frames[*index])).unwrap_or_default()
    }

    /// The results that lead to the deciding one, which is the last. Each covers only the actions since the previous one.
    pub fn results(&self) -> Vec<&Frame> {
        let (earlier, rest) = self.frames.split_at(self.deciding_frame());
        let Some(last) = rest.first().filter(|frame| !frame.verdict.is_empty()) else { return Vec::new() };
        let is_step = |frame: &&Frame| !frame.verdict.is_empty() && frame.what_if == last.what_if;
        let mut results = Vec::from_iter(earlier.iter().filter(is_step).chain([last]));
        // A result appears again with its timeline.
        results.dedup_by(|next, known| next.verdict == known.verdict && next.at == known.at);
        results
    }
}

impl Frame {
    /// The caption as plain text.
    pub fn sentence(&self) -> String {
        self.phrases.iter().map(|phrase| phrase.text.as_str()).collect()
    }

    /// The records that stay in view.
    pub fn key_records(&self, history: &History) -> Option<KeyRecords> {
        let ActionRange { first, end } = self.key_actions?;
        Some(KeyRecords::of(history, history.interventions().get(first..end)?))
    }
}

impl From<Position> for Moment {
    fn from(position: Position) -> Moment {
        Moment { event: position.event.0, micros: position.time.0 }
    }
}

impl Moment {
    pub const fn position(self) -> Position {
        Position { event: StepId(self.event), time: Time(self.micros) }
    }

    /// Moves a run's cursor here. If another release numbers the events differently, the time decides.
    pub fn seek(self, history: &mut History) -> Moment {
        let Position { event, time } = self.position();
        history.seek(event.min(StepId(MAX_EVENTS)));
        if history.now() > time || history.next_due().is_some_and(|due| due < time) {
            history.seek_time(time, MAX_EVENTS.saturating_sub(history.end().0));
        }
        Moment { event: history.event().0, ..self }
    }
}

impl BeatSearch {
    /// The search that has found this beat. `records` are the frame's key records.
    pub fn of(beat: &Beat, finder: Finder, stretch: Stretch, records: Option<KeyRecords>) -> BeatSearch {
        let switches = SWITCHES.iter().filter(|(_, switch)| switch(finder) == finder);
        BeatSearch {
            kind: beat.kind.name().to_owned(),
            from: beat.news_start().into(),
            to: beat.to.into(),
            until: stretch.until.map(Moment::from),
            has_workload: stretch.workload,
            has_key_records: records.is_some_and(|records| finder.with_key_records(records) == finder),
            switches: switches.map(|(name, _)| (*name).to_owned()).collect(),
        }
    }

    /// Finds the beat in a run that has been simulated to its end. `None` if this release has no such beat.
    pub fn find(&self, history: &History, subject: Subject, records: Option<KeyRecords>) -> Option<Beat> {
        let mut finder = Finder::new(subject);
        for (name, switch) in SWITCHES {
            if self.switches.iter().any(|other| other == name) {
                finder = switch(finder);
            }
        }
        if self.has_key_records {
            finder = finder.with_key_records(records?);
        }
        let from = self.from.position();
        let start = Replay::after(history, from.event).into_sim();
        // After a change of scene, the page shows a beat that is cut off at the cursor.
        [self.until, Some(self.to)].into_iter().find_map(|until| {
            let stretch = Stretch { until: until.map(Moment::position), workload: self.has_workload };
            let Progress::Found(mut beat, _) =
                finder.search(start.clone(), from.time, stretch).advance(history, MAX_EVENTS)
            else {
                return None;
            };
            if beat.is_lapse() {
                beat.to = beat.to.max(self.to.position());
            }
            (beat.kind.name() == self.kind && beat.to == self.to.position()).then_some(*beat)
        })
    }
}
