//! The stored form of a rehearsed demonstration: the line `demonstration 1`, and JSON.

mod saved_run;

pub(crate) use saved_run::of_run;

use kraftscope_core::beats::Subject;
use kraftscope_core::history::{History, ScriptRunner};
use kraftscope_messages::demonstration::{Demonstration, Frame, MAX_EVENTS, Timeline};

const HEADER: &str = "demonstration 1";
/// A year. No length in a chart is near it, so sums of lengths cannot overflow.
const MAX_MICROS: u64 = 365 * 24 * 3600 * 1_000_000;

pub(crate) fn write(demonstration: &Demonstration) -> Result<String, String> {
    let json = serde_json::to_string(demonstration).map_err(|error| error.to_string())?;
    Ok(format!("{HEADER}\n{json}"))
}

/// Parses the text, and checks that the page can show every frame.
pub(crate) fn read(text: &str) -> Result<Demonstration, String> {
    let Some((HEADER, json)) = text.split_once('\n') else {
        return Err("this demonstration has an unknown format: open the plan with a newer kraftscope".into());
    };
    let mut demonstration: Demonstration =
        serde_json::from_str(json).map_err(|error| damaged(&error.to_string()))?;
    let Demonstration { runs, frames, .. } = &mut demonstration;
    if frames.is_empty() {
        return Err(damaged("it has no pictures"));
    }
    for frames in frames.chunk_by_mut(|one, next| one.run == next.run) {
        let mut history = replay(runs.get(frames[0].run).ok_or_else(|| damaged("a run is missing"))?)?;
        frames.iter_mut().try_for_each(|frame| locate(frame, &mut history))?;
    }
    Ok(demonstration)
}

fn replay(run: &str) -> Result<History, String> {
    let (mut history, mut runner) = ScriptRunner::begin(run).map_err(|error| damaged(&error.to_string()))?;
    if !runner.go_on(&mut history, MAX_EVENTS).map_err(|error| damaged(&error.to_string()))? {
        return Err(too_long());
    }
    match history.unplayed().first() {
        Some(error) => Err(damaged(&error.to_string())),
        None => Ok(history),
    }
}

/// Gives a frame's moments the event numbers of this release.
fn locate(frame: &mut Frame, history: &mut History) -> Result<(), String> {
    let mut moments = Vec::new();
    if let Some(beat) = &mut frame.beat {
        if beat.from > beat.to || beat.to > frame.at {
            return Err(damaged("a beat ends before it starts"));
        }
        moments.extend([&mut beat.from, &mut beat.to]);
    }
    for moment in moments.into_iter().chain([&mut frame.at]) {
        *moment = moment.seek(history);
        if moment.event >= MAX_EVENTS || moment.micros > MAX_MICROS {
            return Err(too_long());
        }
    }
    Subject::parse(&frame.view.scene, &history.names()).map_err(|why| damaged(&why))?;
    if frame.timeline.as_ref().is_none_or(is_drawable) {
        Ok(())
    } else {
        Err(damaged("a timeline is too long"))
    }
}

fn is_drawable(timeline: &Timeline) -> bool {
    let marks = timeline
        .lanes
        .iter()
        .flat_map(|lane| &lane.header)
        .flat_map(|header| &header.marks)
        .map(|mark| mark.at);
    let segments = timeline.lanes.iter().flat_map(|lane| &lane.segments).map(|it| it.length);
    marks.chain(segments).fold(timeline.axis, u64::saturating_add) <= MAX_MICROS
}

fn damaged(why: &str) -> String {
    format!("this demonstration cannot be played ({why}): rehearse it again")
}

fn too_long() -> String {
    format!("the run has more than {MAX_EVENTS} events: rehearse it again in a new run")
}
