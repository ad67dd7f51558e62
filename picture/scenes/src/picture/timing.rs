//! How long a beat takes on the screen, and which simulated time it shows.
//!
//! A caption that states a result (`states_result`, or any that an author wrote) appears when the motion ends.

use crate::picture::strobe::Strobe;
use kraftscope_core::beats::{Beat, Kind};
use kraftscope_core::note::Note;
use kraftscope_core::time::{Span, Time};

/// The part of a beat's motion in which time runs up to its first fact.
const LEAD_IN: f64 = 0.12;
/// How long before the first fact the message that caused it is taken to have left.
const HOP: Span = Span::millis(2);

/// How long a beat moves, in milliseconds.
pub const fn motion_millis(beat: &Beat) -> f64 {
    match beat.kind {
        Kind::Crash if loses_records(beat) => 2600.0,
        // Their change has several steps, which follow a message.
        Kind::Truncate => 3000.0,
        Kind::Commit | Kind::Ballot => 2200.0,
        Kind::Leader | Kind::Isr => 1800.0,
        Kind::Crash => 1400.0,
        Kind::Wait | Kind::Idle | Kind::Replicate | Kind::Reject | Kind::PreVote | Kind::ReadCheck => 2000.0,
        Kind::Start | Kind::Pause | Kind::Resume | Kind::Cut | Kind::Heal | Kind::Send => 800.0,
        Kind::Action | Kind::Other | Kind::Acknowledge | Kind::Read | Kind::Loss => 1200.0,
        Kind::LogFetch | Kind::Apply | Kind::ZnodeRead | Kind::ZnodeRefusal | Kind::Snapshot => 2000.0,
        _ => 1600.0,
    }
}

const fn loses_records(beat: &Beat) -> bool {
    let mut parts = beat.parts.as_slice();
    while let [part, rest @ ..] = parts {
        if matches!(part.note(), Some(Note::Crashed { lost: 1.., .. } | Note::DiskReplaced { .. })) {
            return true;
        }
        parts = rest;
    }
    false
}

/// Whether the beat's caption states an outcome, such as the count of a vote. It then appears when the motion has
/// ended. Other captions describe the motion itself, and accompany it.
pub const fn states_result(beat: &Beat) -> bool {
    match (beat.kind, beat.parts.as_slice()) {
        (Kind::Commit | Kind::Reject | Kind::Duplicate | Kind::Truncate | Kind::Violation, _)
        | (Kind::Isr | Kind::Leader | Kind::Leaderless, _)
        | (Kind::LogCommit | Kind::ZnodeWrite | Kind::ZnodeRefusal, _)
        | (Kind::PreVote | Kind::Ballot | Kind::Elected | Kind::Activate | Kind::Race, _) => true,
        // A follower learns the high watermark.
        (Kind::Replicate, [first, ..]) => matches!(first.note(), Some(Note::HighWatermarkAdvanced { .. })),
        _ => false,
    }
}

/// How long its last frame stays while the run plays, in milliseconds.
pub const fn hold_millis(beat: &Beat) -> f64 {
    match beat.kind {
        _ if states_result(beat) => 1900.0,
        Kind::Idle => 100.0,
        Kind::Loss => 2600.0,
        // Their labels can be read for half of their motion, and a failover should not drag.
        Kind::Crash | Kind::Fence => 1100.0,
        kind if kind.is_traffic() => 900.0,
        Kind::Wait | Kind::Send => 900.0,
        _ => 1500.0,
    }
}

/// The simulated time at `progress`, from 0 to 1. It runs evenly through a wait, and otherwise spends most of the beat
/// on the milliseconds in which its messages travel. Of many Raft heartbeats, it shows only a few.
pub fn time_at(beat: &Beat, progress: f64) -> Time {
    if let Some(strobe) = Strobe::of(beat) {
        return strobe.time_at(progress);
    }
    let between =
        |from: Time, to: Time, t: f64| from + Span((to.since(from).0 as f64 * t.clamp(0.0, 1.0)) as u64);
    let (false, Some(first)) = (beat.is_lapse(), beat.parts.first()) else {
        return between(beat.from.time, beat.to.time, progress);
    };
    let sent = Time(first.at.time.0.saturating_sub(HOP.0)).max(beat.from.time);
    if progress < LEAD_IN {
        between(beat.from.time, sent, progress / LEAD_IN)
    } else {
        between(sent, beat.to.time, within(progress, (LEAD_IN, 0.8)))
    }
}

/// How far `progress` is through this part of a beat, from 0 to 1.
pub(crate) fn within(progress: f64, (from, to): (f64, f64)) -> f64 {
    ((progress - from) / (to - from)).clamp(0.0, 1.0)
}

/// Starts and ends gently.
pub(crate) fn ease(t: f64) -> f64 {
    let t = t.clamp(0.0, 1.0);
    t * t * (3.0 - 2.0 * t)
}
