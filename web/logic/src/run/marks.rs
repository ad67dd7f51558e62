//! The marks on the timeline: the times of the notes in each lane, and their mapping to pixels.
//!
//! This module is pure. The marks grow with the history and are truncated when the past changes; no note is scanned
//! twice.

use kraftscope_core::explain;
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::note::{Note, NoteLane};
use kraftscope_core::time::{Span, Time};
pub use kraftscope_words::keys::lane_name;

/// The lanes from top to bottom.
pub const LANES: [NoteLane; 5] =
    [NoteLane::Elections, NoteLane::Isr, NoteLane::Commits, NoteLane::Clients, NoteLane::Faults];
/// Only this many of the latest milestones are kept.
const MAX_MILESTONES: usize = 200;

/// A note in a lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mark {
    /// The time of the note.
    pub time: Time,
    /// The event that emitted the note.
    pub event: StepId,
    /// Whether the note is notable.
    pub notable: bool,
}

/// All marks, by lane, in time order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Marks {
    milestones: Vec<(Mark, &'static str)>,
    lanes: [Vec<Mark>; 5],
    /// The number of the history's notes scanned so far.
    seen: u64,
}

/// One pixel column of a lane.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Column {
    /// The 0-based column index.
    pub x: u32,
    /// The number of notes in the column.
    pub count: u32,
    /// Whether any of the notes is notable.
    pub notable: bool,
}

/// A linear mapping from a time range to pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Scale {
    /// The time at the left edge.
    pub from: Time,
    /// The time at the right edge. Always after `from`.
    pub to: Time,
    /// The width in pixels.
    pub width: f64,
}

impl Scale {
    /// Creates a scale that is at least a millisecond long and a pixel wide.
    pub fn new(from: Time, to: Time, width: f64) -> Scale {
        Scale { from, to: Time(to.0.max(from.0.saturating_add(1000))), width: width.max(1.0) }
    }

    /// The x coordinate of a time, which may be outside the scale.
    pub fn x(&self, time: Time) -> f64 {
        (time.0 as f64 - self.from.0 as f64) / (self.to.0 - self.from.0) as f64 * self.width
    }

    /// The time at an x coordinate.
    pub fn time(&self, x: f64) -> Time {
        let micros = self.from.0 as f64 + x / self.width * (self.to.0 - self.from.0) as f64;
        Time(micros.max(0.0) as u64)
    }

    /// Zooms by `factor` (below 1 zooms in) around the time at `x`, staying between zero and `end`.
    #[must_use]
    pub fn zoomed(&self, x: f64, factor: f64, end: Time) -> Scale {
        let whole = end.0.max(1000) as f64;
        let span = ((self.to.0 - self.from.0) as f64 * factor).clamp(1000.0, whole);
        let centre = self.time(x).0 as f64;
        let from = (centre - span * x / self.width).clamp(0.0, (whole - span).max(0.0));
        Scale::new(Time(from as u64), Time((from + span) as u64), self.width)
    }
}

/// The maximum number of marks in a lane, which is more than any screen has pixel columns.
const MAX_LANE_MARKS: usize = 60_000;

/// Drops one of each pair of marks in the older half, keeping a notable one if possible. Both map to the same pixel.
fn thin(lane: &mut Vec<Mark>) {
    let newer = lane.split_off(lane.len() / 2);
    let stays = |pair: &[Mark]| *pair.iter().find(|mark| mark.notable).unwrap_or(&pair[0]);
    *lane = lane.chunks(2).map(stays).chain(newer).collect();
}

impl Marks {
    /// Scans the notes added since the last call.
    pub fn extend(&mut self, history: &History) {
        let count = history.note_count();
        for log in history.notes(self.seen.min(count)..count) {
            if let Some(lane) = explain::lane(&log.note) {
                let notable = explain::is_notable(&log.note);
                let mark = Mark { time: log.time, event: log.event, notable };
                self.lanes[place(lane)].push(mark);
                if let Some(kind) = milestone(&log.note) {
                    self.add_milestone(mark, kind);
                }
            }
        }
        self.lanes.iter_mut().filter(|lane| lane.len() > MAX_LANE_MARKS).for_each(thin);
        self.seen = count;
    }

    /// Drops all marks after `event`. The history must have been truncated there and only appended to since.
    pub(crate) fn truncate(&mut self, event: StepId, notes: u64) {
        for lane in &mut self.lanes {
            let kept = lane.partition_point(|mark| mark.event <= event);
            lane.truncate(kept);
        }
        self.milestones.retain(|(mark, _)| mark.event <= event);
        self.seen = self.seen.min(notes);
    }

    /// The usual consequences of faults, each with its name in text keys. Many of one kind at once count as one.
    pub fn milestones(&self) -> &[(Mark, &'static str)] {
        &self.milestones
    }

    fn add_milestone(&mut self, mark: Mark, kind: &'static str) {
        let recent =
            self.milestones.iter().rev().take_while(|(last, _)| mark.time.since(last.time) < Span::secs(1));
        if recent.clone().all(|(_, last)| *last != kind) {
            self.milestones.drain(..usize::from(self.milestones.len() == MAX_MILESTONES));
            self.milestones.push((mark, kind));
        }
    }

    /// The marks of one lane.
    pub fn lane(&self, lane: NoteLane) -> &[Mark] {
        &self.lanes[place(lane)]
    }

    /// The non-empty columns of a lane from left to right, at most one per pixel.
    pub fn columns(&self, lane: NoteLane, scale: &Scale) -> Vec<Column> {
        let mut columns = Vec::new();
        extend_columns(&mut columns, self.lane(lane), scale);
        columns
    }
}

/// Adds later marks to a lane's columns.
pub fn extend_columns(columns: &mut Vec<Column>, marks: &[Mark], scale: &Scale) {
    let first = marks.partition_point(|mark| mark.time < scale.from);
    for mark in marks[first..].iter().take_while(|mark| mark.time <= scale.to) {
        let x = scale.x(mark.time) as u32;
        match columns.last_mut() {
            Some(last) if last.x == x => {
                last.count += 1;
                last.notable |= mark.notable;
            }
            _ => columns.push(Column { x, count: 1, notable: mark.notable }),
        }
    }
}

const fn milestone(note: &Note) -> Option<&'static str> {
    Some(match note {
        Note::BrokerFenced { .. } => "fenced",
        Note::BrokerFailed { .. } => "expired",
        Note::LeaderElected { .. } => "leader",
        Note::PartitionLeaderless { .. } => "offline",
        Note::ControllerActivated { .. } => "controller",
        Note::IsrChangeAccepted { .. } => "isr",
        _ => return None,
    })
}

const fn place(lane: NoteLane) -> usize {
    match lane {
        NoteLane::Elections => 0,
        NoteLane::Isr => 1,
        NoteLane::Commits => 2,
        NoteLane::Clients => 3,
        NoteLane::Faults => 4,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn marks(times: &[u64]) -> Marks {
        let mut marks = Marks::default();
        marks.lanes[0] = times
            .iter()
            .enumerate()
            .map(|(i, &time)| Mark { time: Time(time), event: StepId(i as u64 + 1), notable: i % 2 == 0 })
            .collect();
        marks.seen = times.len() as u64;
        marks
    }

    #[test]
    fn marks_on_the_same_pixel_share_a_column() {
        let marks = marks(&[0, 4_000, 5_000, 90_000]);
        let scale = Scale::new(Time(0), Time(100_000), 10.0);
        let columns = marks.columns(NoteLane::Elections, &scale);
        assert_eq!(
            columns,
            [Column { x: 0, count: 3, notable: true }, Column { x: 9, count: 1, notable: false }]
        );
    }

    #[test]
    fn only_marks_within_the_scale_are_shown() {
        let marks = marks(&[0, 4_000, 5_000, 90_000]);
        let scale = Scale::new(Time(4_500), Time(50_000), 100.0);
        assert_eq!(marks.columns(NoteLane::Elections, &scale).len(), 1);
    }

    #[test]
    fn a_long_lane_drops_only_old_marks() {
        let mut marks = marks(&(0..100).collect::<Vec<_>>());
        thin(&mut marks.lanes[0]);
        let left: Vec<u64> = marks.lanes[0].iter().map(|mark| mark.time.0).collect();
        assert!(left.len() < 100 && left.ends_with(&(50..100).collect::<Vec<_>>()), "{left:?}");
    }

    #[test]
    fn truncating_the_history_drops_its_marks() {
        let mut marks = marks(&[0, 4_000, 5_000, 90_000]);
        marks.truncate(StepId(2), 2);
        assert_eq!(marks.lane(NoteLane::Elections).len(), 2);
        assert_eq!(marks.seen, 2);
    }

    #[test]
    fn time_converts_to_a_pixel_and_back() {
        let scale = Scale::new(Time(1_000_000), Time(3_000_000), 200.0);
        assert!((scale.x(Time(2_000_000)) - 100.0).abs() < 1e-9);
        assert_eq!(scale.time(50.0), Time(1_500_000));
        assert_eq!(scale.time(-1e9), Time(0));
    }

    #[test]
    fn zooming_keeps_the_time_under_the_pointer() {
        let scale = Scale::new(Time(0), Time(10_000_000), 100.0);
        let near = scale.zoomed(30.0, 0.5, Time(10_000_000));
        assert_eq!(near.time(30.0), scale.time(30.0));
        assert_eq!(near.zoomed(30.0, 100.0, Time(10_000_000)), scale);
    }
}
