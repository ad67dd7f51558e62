//! Prepares the frames of a beat. It knows no scene: each lays out its nodes and wires on a [`Canvas`], and states
//! its [`Conventions`](crate::parts::conventions::Conventions).

mod crowning;
mod easing;
mod frame;
pub(crate) mod highlights;
pub(crate) mod lapse;
mod removal;
pub(crate) mod transit;
pub(crate) mod travel;
mod turns;
mod words;

pub use easing::Easing;
pub use transit::Transit;

use crate::geometry::{Point, Rect};
use crate::motion::highlights::Mark;
use crate::parts::canvas::{Canvas, Cues};
use crate::parts::handles;
use crate::parts::landmarks::{Landmark, Landmarks};
use crate::parts::slots::{self, Label};
use crate::parts::{countdown, second_hand};
use crate::picture::place::Place;
use crate::picture::{Hit, Picture};
use crate::script::{Callout, Phase, Schedule, Script, Token};
use crate::{Snapshot, Stage};
use crowning::Crowning;
use kraftscope_core::beats::{Beat, Kind};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::time::Time;
use kraftscope_core::view::ClusterView;
use removal::Removal;
use travel::Flight;
use words::WireLabels;

/// The part of a beat in which logs scroll to make room.
const SCROLL: (f64, f64) = (0.0, 0.14);
/// The most partitions of a cluster whose logs are seen scrolling.
const MAX_SCROLLED_ROWS: usize = 200;

/// A beat that is ready to be drawn at any progress.
#[derive(Clone, Debug)]
pub struct Animation {
    /// The cluster before the skipped beats, if this is a folded step.
    origin: Option<Picture>,
    /// The cluster before the beat.
    first: Picture,
    /// The same, scrolled as after the beat.
    start: Picture,
    /// The cluster after the beat.
    end: Picture,
    /// The same with the beat's ballots counted, if it has any.
    counted: Option<Picture>,
    schedule: Schedule,
    flights: Vec<Flight>,
    crownings: Vec<Crowning>,
    removals: Vec<Removal>,
    marks: Vec<Mark>,
    /// The marks that are shown before the change.
    warnings: Vec<Mark>,
    labels: Vec<Label>,
    /// The places that move, each with the offset from its final to its initial position.
    moves: Vec<(Place, Point)>,
    /// The card that passes over others, if they change their order.
    lifted: Option<NodeId>,
    texts: Vec<String>,
    /// What a screen reader calls each message of the script.
    message_names: Vec<Option<String>>,
    landmarks: Landmarks,
}

impl Animation {
    /// Prepares a beat in which something happens. `lay_out` draws a cluster at a time, with its logs scrolled and its
    /// clients chosen as for a second one.
    pub(crate) fn new<'a>(
        stage: &Stage<'_>,
        beat: &Beat,
        [before, after]: [&Snapshot; 2],
        lay_out: impl Fn(&Snapshot, &ClusterView, Time, Cues<'_>) -> Canvas<'a>,
    ) -> Animation {
        let beat = &*after.witnessed(beat);
        let script = Script::of(stage, beat, before, after);
        let cues =
            Cues { beat: Some(beat), script: &script, answers: &[], is_after: false, is_described: false };
        let framing = framing(beat, before, after);
        let lay_out_end =
            |answers| lay_out(after, &framing.view, beat.to.time, Cues { answers, is_after: true, ..cues });
        let mut end = lay_out_end(&[]);
        let lay_out_start = |framing: &Snapshot| {
            let cues = Cues { answers: &script.decisive_ballots, ..cues };
            lay_out(before, &framing.view, beat.from.time, cues)
        };
        let mut start = lay_out_start(framing);
        let mut flights = travel::flights(&script, &start, &end);
        let (labels, texts) = labels(&script, &flights, &start, &end);
        second_hand::drop_outdated_notice(&mut start.picture, &end.picture);
        // Laying out a large cluster once more is not worth one row's scrolling.
        let is_large = before.view.partitions.len() > MAX_SCROLLED_ROWS;
        let mut first = if is_large { start.clone() } else { lay_out_start(before) };
        turns::stagger(&mut flights, if first.cells == start.cells { 0.0 } else { SCROLL.1 });
        let moves = moves(&start, &end);
        if let Some(timer) = before.overdue(beat.from.time) {
            let is_running = after.countdowns.contains(&timer);
            // In the footer, only a timer that this beat ends is drawn, because any other would distract from the beat.
            // An acknowledgement in time is not about its timeout.
            let is_wanted = |area: Option<Rect>| match area {
                Some(area) => is_undisturbed(area, &labels, &flights),
                None => !is_running && beat.kind != Kind::Acknowledge,
            };
            let is_footer_free = labels.iter().all(|label| label.place != Some(Place::Scene));
            if is_footer_free && is_wanted(start.tracks.timer_area(&start, timer)) {
                countdown::draw(&mut first, Some(timer), beat.from.time);
                countdown::draw(&mut start, Some(timer), beat.from.time);
                if is_running && moves.is_empty() && end.tracks.timer_area(&end, timer).is_some() {
                    countdown::draw(&mut end, Some(timer), beat.to.time);
                }
            }
        }
        let counted =
            (end.conventions.has_tallies && !script.ballots.is_empty()).then(|| lay_out_end(&script.ballots));
        Animation {
            origin: None,
            landmarks: landmarks(counted.as_ref().unwrap_or(&end), beat, &script, &labels),
            first: first.picture,
            counted: counted.map(|canvas| canvas.picture),
            schedule: script.schedule(!flights.is_empty()),
            crownings: crowning::find(&start.picture, &end.picture, &flights),
            removals: removal::find(&script, &start),
            flights,
            marks: highlights::draw(&end, &script.highlights, "mark"),
            warnings: highlights::draw(&start, &script.warnings, "warning"),
            labels,
            lifted: lifted(&end, &moves),
            moves,
            texts,
            message_names: script
                .messages
                .iter()
                .map(|message| Some(handles::name(stage, &message.arrow?)))
                .collect(),
            start: start.picture,
            end: end.picture,
        }
    }

    /// The same as the last beat of a folded step, which starts at this picture.
    pub(crate) fn after_fold(self, origin: Picture) -> Animation {
        Animation { origin: Some(origin), ..self }
    }
}

/// The cluster for which a beat's logs are scrolled. A log that is cut short stays as it was, so that the records that go
/// can be seen.
pub(crate) fn framing<'s>(beat: &Beat, before: &'s Snapshot, after: &'s Snapshot) -> &'s Snapshot {
    if matches!(beat.kind, Kind::Truncate | Kind::Crash) { before } else { after }
}

/// The labels of a beat, and what those of its last frame say.
fn labels(
    script: &Script,
    flights: &[Flight],
    start: &Canvas<'_>,
    end: &Canvas<'_>,
) -> (Vec<Label>, Vec<String>) {
    let wires: Vec<_> = flights.iter().enumerate().map(|(index, flight)| flight.wire(index)).collect();
    let mut labels = Vec::new();
    // The words of a message whose wire then moves are shown at both of its places, one after the other.
    let has_moving_wire = flights.iter().any(Flight::has_moving_wire);
    if has_moving_wire {
        let mut initial: Vec<_> =
            flights.iter().enumerate().map(|(index, flight)| flight.initial_wire(index)).collect();
        initial.retain(|wire| wire.label.is_some_and(|label| !label.phase.is_outgoing()));
        for (_, mut label) in WireLabels::place(start, &initial, None).0 {
            label.item.key = label.item.key.replace(" label", " initial label");
            labels.push(Label { until: label.until.or(Some(Phase::Result)), ..label });
        }
    }
    let beside = WireLabels::place(end, &wires, None);
    let others = script.labels().into_iter().filter(|callout| !beside.shows(callout));
    let (warnings, mut callouts): (Vec<&Callout>, Vec<&Callout>) =
        others.partition(|callout| callout.phase == Phase::Warning);
    let omitted = omitted_acknowledgements(script, end);
    callouts.extend(&omitted);
    if !crate::parts::split::is_drawn(end) {
        callouts.extend(&script.split);
    }
    labels.extend(slots::fill(end, warnings.into_iter()));
    labels.extend(slots::fill(end, callouts.into_iter()));
    let mut texts = script.texts();
    texts.retain(|text| !beside.is_replaced(text));
    for (_, mut label) in beside.0 {
        if has_moving_wire && !label.phase.is_outgoing() {
            label.phase = Phase::Result;
        }
        labels.push(label);
    }
    (labels, texts)
}

/// A label for each producer that gets an acknowledgement, but for which a crowded scene has no room.
/// It has no wire, so only the footer can name it.
fn omitted_acknowledgements(script: &Script, end: &Canvas<'_>) -> Vec<Callout> {
    if !end.conventions.has_crowds {
        return Vec::new();
    }
    let is_omitted = |node: NodeId| {
        node.kind() == NodeKind::Producer
            && end.picture.targets.iter().all(|target| target.hit != Hit::Node(node))
    };
    let acknowledgements =
        script.messages.iter().filter(|message| message.token == Token::Yes && !message.is_lost);
    acknowledgements
        .filter(|message| message.trip.to.node().is_some_and(is_omitted))
        .filter_map(|message| {
            let mut label = message.label.clone()?;
            label.subject = message.trip.to;
            label.phase = Phase::Result;
            Some(label)
        })
        .collect()
}

/// Whether no label and no token touches an area.
fn is_undisturbed(area: Rect, labels: &[Label], flights: &[Flight]) -> bool {
    labels.iter().all(|label| !label.area.overlaps(&area))
        && flights.iter().all(|flight| flight.initial_wire(0).avoids(area))
}

/// The landmarks of a beat's last frame, in which a voter's label is its ballot.
fn landmarks(end: &Canvas<'_>, beat: &Beat, script: &Script, labels: &[Label]) -> Landmarks {
    let mut landmarks = Landmarks::of(end);
    for ballot in &script.ballots {
        let partition = beat.main().find_map(|part| part.partition());
        for label in
            labels.iter().filter(|label| label.item.owner == Some(ballot.voter) && label.until.is_none())
        {
            landmarks.add(Landmark::Ballot(partition, ballot.voter), label.area);
        }
    }
    landmarks
}

/// The places that move: those with a slot, and then the others.
fn moves(start: &Canvas<'_>, end: &Canvas<'_>) -> Vec<(Place, Point)> {
    let offset = |from: Point, to: Point| (from.distance(to) > 1.0).then(|| from.by(-to.x, -to.y));
    let slots = end.slots.iter().filter_map(|slot| {
        let initial = start.slots.iter().find(|initial| initial.place == slot.place)?;
        Some((slot.place, offset(initial.area.at(0.0, 0.0), slot.area.at(0.0, 0.0))?))
    });
    // Both lists are in the same order, unless the layout has changed too much for anything to slide.
    let pairs =
        start.anchors.iter().zip(&end.anchors).filter(|(initial, anchor)| initial.place == anchor.place);
    let others = pairs.filter_map(|(initial, anchor)| {
        let side = if matches!(anchor.place, Place::Replica(_)) { 0.0 } else { 0.5 };
        Some((anchor.place, offset(initial.area.at(side, 0.5), anchor.area.at(side, 0.5))?))
    });
    slots.chain(others).collect()
}

/// The process that moves farthest, if two change their order.
fn lifted(end: &Canvas<'_>, moves: &[(Place, Point)]) -> Option<NodeId> {
    let shift = |place| moves.iter().find(|entry| entry.0 == place).map_or(Point::default(), |entry| entry.1);
    let passes = |place: Place, offset: Point| {
        let Some(own) = end.slots.iter().find(|slot| slot.place == place) else { return false };
        let mut others =
            end.slots.iter().filter(|other| other.place != place && other.place.node().is_some());
        others.any(|other| {
            let gap = own.area.y - other.area.y;
            (own.area.x - other.area.x).abs() < own.area.w
                && gap * (gap + offset.y - shift(other.place).y) < 0.0
        })
    };
    let passing = moves.iter().filter(|(place, offset)| passes(*place, *offset));
    passing.max_by_key(|(_, offset)| offset.y.abs() as u64)?.0.node()
}
