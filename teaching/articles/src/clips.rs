//! Decides what a figure shows of a card or a claim: the stretch of the run, the folds and the key beat.
//!
//! A card's own run follows its `beats` block. The other side of a comparison and a claim have no block, so they get
//! the same kind of lines from [`default_lines`].

use kraftscope_core::beats::{self, Beat, Kind, Position};
use kraftscope_core::compare::Variant;
use kraftscope_core::compare::target::here;
use kraftscope_core::history::{History, MAX_EVENTS_PER_LINE};
use kraftscope_core::id::StepId;
use kraftscope_core::mode::Mode;
use kraftscope_core::time::Time;
use kraftscope_scenes::clip::ClipSource;
use kraftscope_scenes::storyboard::{BeatName, BeatStep};
use kraftscope_scenes::{CELLS, choice};
use kraftscope_tutorials::{Lesson, compared};

/// The most beats that a claim's figure shows before its point of interest.
const CLAIM_BEATS: usize = 6;
/// The most steps of a figure that has no `beats` block.
const MAX_STEPS: usize = 6;
/// The beats of a write, of a controller election and of an ISR change. Each sequence is folded into one step.
const SEQUENCES: [&[Kind]; 3] = [
    &[Kind::Append, Kind::Replicate, Kind::Commit, Kind::Acknowledge, Kind::Read],
    &[Kind::PreVote, Kind::Candidate, Kind::Ballot, Kind::Elected],
    &[Kind::Propose, Kind::Isr],
];

/// The clips of a card.
#[derive(Debug)]
pub(crate) struct CardClips {
    pub(crate) own: Side,
    /// The cluster that it is compared with.
    pub(crate) other: Option<Side>,
}

#[derive(Debug)]
pub(crate) struct Side {
    pub(crate) source: ClipSource,
    pub(crate) mode: Mode,
    pub(crate) partitions: u32,
}

pub(crate) fn of_card(lesson: &Lesson, card: usize) -> Result<CardClips, String> {
    let step = &lesson.cards[card];
    let mut history = lesson.opening(card)?;
    let from = Position::of(&history);
    Lesson::play(&mut history, step.played_lines())?;
    let (subject, hidden) = lesson.scene(card, &history.names())?;
    let beats_from =
        |history: &History, from| beats::between(history, subject, (from, Position::of(history)), false);
    let lines = if step.beats.is_empty() {
        default_lines(&beats_from(&history, from))
    } else if step.goal.is_some() {
        let run = lesson.card_run(card)?;
        lines_before_task(&run.storyboard(step)?.steps, &run.beats[..run.script_beats])
    } else {
        step.beats.clone()
    };
    let source = ClipSource::new(&history, from, subject, &hidden)
        .with_beats(lines)
        .with_record_label(lesson.record_label(card))
        .with_viewpoint(lesson.viewpoint(card));
    let own = Side {
        source,
        mode: history.genesis().mode,
        partitions: compared::partition_count(history.genesis()),
    };
    let Some(variant) = lesson.compared(card) else { return Ok(CardClips { own, other: None }) };

    let (history, from) = repeat(&history, &variant, from.time)?;
    let lines = default_lines(&beats_from(&history, from));
    let source = ClipSource::new(&history, from, subject, &hidden).with_beats(lines);
    Ok(CardClips {
        own,
        other: Some(Side {
            source,
            mode: history.genesis().mode,
            partitions: compared::partition_count(history.genesis()),
        }),
    })
}

/// The last beats of a claim's run, whose cursor is at the point of interest.
pub(crate) fn of_claim(history: &History) -> ClipSource {
    let end = Position::of(history);
    let subject = choice::for_claim(history, &history.sim().view(CELLS));
    let first =
        history.interventions().first().map_or(end.event, |done| StepId(done.event.0 - 1).min(end.event));
    let first = Position { event: first, time: history.time_of(first).unwrap_or_default() };
    let all = beats::between(history, subject, (first, end), false);
    let from = all.get(all.len().saturating_sub(CLAIM_BEATS)).map_or(end, |beat| beat.from);
    let lines = default_lines(&beats::between(history, subject, (from, end), false));
    ClipSource::new(history, from, subject, &[]).with_beats(lines)
}

/// The folds and captions of a task's script. An article leaves out the solution, so it rests where the task starts.
fn lines_before_task(steps: &[BeatStep], script: &[Beat]) -> Vec<String> {
    let mut lines = Vec::new();
    for step in steps.iter().filter(|step| *step.covers.end() < script.len()) {
        let last = *step.covers.end();
        lines.extend(fold(script, *step.covers.start(), last));
        if let Some(caption) = &step.caption {
            lines.push(format!("caption {} :: {caption}", BeatName::of(script, last)));
        }
    }
    lines.extend(key_at_end(script));
    lines
}

/// Folds the familiar sequences and rests at the end. If too many steps remain, those after the first are joined.
fn default_lines(beats: &[Beat]) -> Vec<String> {
    let continues = |index: usize| {
        let previous = beats[index - 1].kind;
        let is_in = |kinds: &&[Kind]| kinds.contains(&previous) && kinds.contains(&beats[index].kind);
        previous == Kind::Idle || SEQUENCES.iter().any(is_in)
    };
    let mut starts: Vec<usize> = (0..beats.len()).filter(|&index| index == 0 || !continues(index)).collect();
    if starts.len() > MAX_STEPS {
        starts.drain(2..2 + starts.len() - MAX_STEPS);
    }
    starts.push(beats.len());
    let folds = starts.windows(2).filter_map(|pair| fold(beats, pair[0], pair[1] - 1));
    folds.chain(key_at_end(beats)).collect()
}

fn fold(beats: &[Beat], first: usize, last: usize) -> Option<String> {
    (first < last).then(|| format!("fold {} to {}", BeatName::of(beats, first), BeatName::of(beats, last)))
}

fn key_at_end(beats: &[Beat]) -> Option<String> {
    Some(format!("key {}", BeatName::of(beats, beats.len().checked_sub(1)?)))
}

/// A run of another cluster with the same actions at the same times, and its position at `start`.
fn repeat(own: &History, variant: &Variant, start: Time) -> Result<(History, Position), String> {
    let mut other = History::new(variant.of(own.genesis())?).map_err(|error| error.0)?;
    let mut from = None;
    let actions = own.interventions().iter().map(|done| (done.time, Some(done.action)));
    for (time, action) in actions.chain([(own.now(), None)]) {
        if from.is_none() && time >= start {
            other.seek_time(start, MAX_EVENTS_PER_LINE);
            from = Some(Position { event: other.event(), time: start });
        }
        other.seek_time(time, MAX_EVENTS_PER_LINE);
        // As in a comparison, an action that means nothing in the other cluster is left out.
        if let Some(action) = action.and_then(|action| here(action, other.sim().world()).ok()) {
            let _ = other.act(time, action);
        }
    }
    Ok((other, from.unwrap_or_default()))
}
