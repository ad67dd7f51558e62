//! The frames of a beat.

pub(crate) mod highlights;
pub(crate) mod lapse;
pub(crate) mod travel;
mod turns;
mod words;

use crate::arrow::ArrowId;
use crate::canvas::{Canvas, Cues};
use crate::geometry::{Point, Rect};
use crate::handles::{self, Handles};
use crate::highlights::Mark;
use crate::landmarks::{Landmark, Landmarks};
use crate::layout::space;
use crate::picture::{Item, Layer, MOVE, Picture};
use crate::place::Place;
use crate::script::Callout;
use crate::script::{Phase, Schedule, Script};
use crate::slots::{self, Label};
use crate::timing::{ease, time_at, within};
use crate::{Snapshot, Stage, countdown, hearsay};
use kraftscope_core::beats::{Beat, Kind, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use travel::{Flight, Moment};
use words::WireLabels;

/// The part of a beat in which logs scroll to make room.
const SCROLL: (f64, f64) = (0.0, 0.14);
/// The most partitions of a cluster whose logs are seen scrolling.
const MAX_SCROLLED_ROWS: usize = 200;
/// The part of a beat in which ballots are counted.
const COUNT: (f64, f64) = (0.88, 1.0);
/// The part of a beat that a message's label takes to appear.
const APPEAR: f64 = 0.1;
/// The part of a folded step in which the picture catches up with the beats that it skips.
const CATCH_UP: (f64, f64) = (0.0, 0.28);

/// A beat that is ready to be drawn at any progress.
#[derive(Clone, Debug)]
pub struct Take {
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
    marks: Vec<Mark>,
    /// The marks that are shown before the change.
    warnings: Vec<Mark>,
    labels: Vec<Label>,
    /// The places that move, each with the offset from its final to its initial position.
    moves: Vec<(Place, Point)>,
    /// The process that passes over the others, if they change their order.
    lifted: Option<NodeId>,
    texts: Vec<String>,
    /// What a screen reader calls each message of the script.
    message_names: Vec<Option<String>>,
    landmarks: Landmarks,
}

impl Stage<'_> {
    /// Prepares a beat in which something happens.
    pub fn take(&self, beat: &Beat, before: &Snapshot, after: &Snapshot) -> Take {
        let beat = &*after.witnessed(beat);
        let script = Script::of(self, beat, before, after);
        let cues = Cues { beat: Some(beat), script: &script, answers: &[], is_after: false };
        // A log that is cut short stays scrolled as it was, so that the records that go can be seen.
        let framing = if matches!(beat.kind, Kind::Truncate | Kind::Crash) { before } else { after };
        let lay_out_end = |answers| {
            self.lay_out(after, &framing.view, beat.to.time, Cues { answers, is_after: true, ..cues })
        };
        let mut end = lay_out_end(&[]);
        let lay_out_start = |framing: &Snapshot| {
            let cues = Cues { answers: &script.decisive_ballots, ..cues };
            self.lay_out(before, &framing.view, beat.from.time, cues)
        };
        let mut start = lay_out_start(framing);
        let mut flights = travel::flights(&script, &start, &end);
        let (labels, texts) = labels(&script, &flights, &start, &end);
        hearsay::drop_outdated_notice(&mut start.picture, &end.picture);
        // Laying out a large cluster once more is not worth one row's scrolling.
        let is_large = before.view.partitions.len() > MAX_SCROLLED_ROWS;
        let mut first = if is_large { start.clone() } else { lay_out_start(before) };
        turns::stagger(&mut flights, if first.cells == start.cells { 0.0 } else { SCROLL.1 });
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
                if is_running
                    && moves(&start, &end).is_empty()
                    && end.tracks.timer_area(&end, timer).is_some()
                {
                    countdown::draw(&mut end, Some(timer), beat.to.time);
                }
            }
        }
        let has_tally = self.subject == Subject::Quorum || self.is_raft_group();
        let moves = moves(&start, &end);
        let counted = (has_tally && !script.ballots.is_empty()).then(|| lay_out_end(&script.ballots));
        Take {
            origin: None,
            landmarks: landmarks(counted.as_ref().unwrap_or(&end), beat, &script, &labels),
            first: first.picture,
            counted: counted.map(|canvas| canvas.picture),
            schedule: script.schedule(!flights.is_empty()),
            flights,
            marks: highlights::draw(&end, &script.highlights, "mark"),
            warnings: highlights::draw(&start, &script.warnings, "warning"),
            labels,
            lifted: lifted(&moves),
            moves,
            texts,
            message_names: script
                .messages
                .iter()
                .map(|message| Some(handles::name(self, &message.arrow?)))
                .collect(),
            start: start.picture,
            end: end.picture,
        }
    }

    /// Prepares a folded step, which starts at `origin`. Its messages and labels belong to its last beat, so they wait
    /// until the picture has reached the state `before` that beat.
    pub fn take_folded(&self, step: &Beat, origin: &Snapshot, before: &Snapshot, after: &Snapshot) -> Take {
        let last =
            Beat { from: Position { event: before.view.event, time: before.view.now }, ..step.clone() };
        let origin = self.lay_out_at_rest(None, origin, step.from.time).picture;
        // A wait that has been folded away is not explained, so its timer is left out too.
        let before = Snapshot { countdowns: Vec::new(), ..before.clone() };
        Take { origin: Some(origin), ..self.take(&last, &before, after) }
    }

    /// The frames of a beat at each of these ascending progresses. Leaves the cursor of `history` at the beat's end.
    pub fn sample(
        &self,
        history: &mut History,
        beat: &Beat,
        progress: impl Iterator<Item = f64>,
    ) -> Vec<Picture> {
        self.sample_with(history, beat, progress, |history| Snapshot::of(history.sim(), self.subject))
    }

    /// The same, where `snapshot` decides how the cluster at the cursor is seen.
    pub(crate) fn sample_with(
        &self,
        history: &mut History,
        beat: &Beat,
        progress: impl Iterator<Item = f64>,
        snapshot: impl Fn(&History) -> Snapshot,
    ) -> Vec<Picture> {
        history.seek(beat.from.event);
        let before = snapshot(history);
        if !beat.is_lapse() {
            history.seek(beat.to.event);
            let animation = self.take(beat, &before, &snapshot(history));
            return progress.map(|progress| animation.frame(progress)).collect();
        }
        let frame = |progress| {
            while history.event() < beat.to.event
                && history.next_due().is_some_and(|due| due <= time_at(beat, progress))
            {
                history.step();
            }
            self.lapse(beat, &snapshot(history), progress)
        };
        let frames = progress.map(frame).collect();
        history.seek(beat.to.event);
        frames
    }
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
    if !crate::split::is_drawn(end) {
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

fn moves(start: &Canvas<'_>, end: &Canvas<'_>) -> Vec<(Place, Point)> {
    let mut moves = Vec::new();
    for slot in &end.slots {
        let Some(initial) = start.slots.iter().find(|initial| initial.place == slot.place) else { continue };
        let offset = Point::new(initial.area.x - slot.area.x, initial.area.y - slot.area.y);
        if offset.distance(Point::default()) > 1.0 {
            moves.push((slot.place, offset));
            // Its records move with it.
            let replicas = end.cells.iter().map(|cell| Place::Replica(cell.replica));
            moves.extend(
                replicas
                    .filter(|replica| replica.parent() == Some(slot.place))
                    .take(1)
                    .map(|replica| (replica, offset)),
            );
        }
    }
    if moves.is_empty() && end.stage.subject == Subject::Cluster {
        // Processes that are too small for slots still change places when the network splits.
        for anchor in end.anchors.iter().filter(|anchor| matches!(anchor.place, Place::Node(_))) {
            let Some(initial) = start.find(anchor.place) else { continue };
            let offset = Point::new(initial.area.x - anchor.area.x, initial.area.y - anchor.area.y);
            if offset.x.abs() > anchor.area.w {
                moves.push((anchor.place, offset));
            }
        }
    }
    moves
}

/// The process that moves farthest.
fn lifted(moves: &[(Place, Point)]) -> Option<NodeId> {
    moves.iter().max_by_key(|(_, offset)| offset.y.abs() as u64)?.0.node()
}

impl Take {
    /// The picture at `progress`, from 0 to 1. The last one is a complete still of the beat.
    pub fn frame(&self, progress: f64) -> Picture {
        match &self.origin {
            Some(origin) if progress < CATCH_UP.1 => {
                origin.towards(&self.first, ease(within(progress, CATCH_UP)))
            }
            Some(_) => self.frame_of_beat(within(progress, (CATCH_UP.1, 1.0))),
            None => self.frame_of_beat(progress),
        }
    }

    fn frame_of_beat(&self, progress: f64) -> Picture {
        let changed = ease(within(progress, self.schedule.change));
        let moved = within(changed, MOVE);
        let mut picture = match &self.counted {
            Some(counted) if progress > COUNT.0 => self.end.towards(counted, within(progress, COUNT)),
            _ if changed > 0.0 => self.start.towards(&self.end, changed),
            _ => self.first.towards(&self.start, ease(within(progress, SCROLL))),
        };
        let mut handles = Handles::default();
        let mut tokens = Vec::new();
        for (index, flight) in self.flights.iter().enumerate() {
            picture.items.extend(flight.items(
                index,
                Moment { progress, changed, moved },
                &mut tokens,
                &mut handles,
            ));
        }
        let warned = self.opacity(Phase::Warning, progress);
        picture.items.extend(self.warnings.iter().map(|mark| mark.item.clone().faded(warned)));
        for mark in &self.marks {
            let item = self.follow(&mark.item, mark.place, moved);
            picture.items.push(item.faded(self.opacity(Phase::Result, progress)));
        }
        for label in &self.labels {
            let opacity = match (label.place, label.phase, label.until) {
                // Beside a wire that moves, a label goes before the move and comes back after it.
                (None, Phase::Result, None) => within(changed, (MOVE.1, 1.0)),
                (None, _, Some(Phase::Result)) => {
                    self.opacity(label.phase, progress) - within(changed, (0.0, MOVE.0))
                }
                _ => self.opacity(label.phase, progress) * travel::opacity_until(label.until, progress),
            };
            let mut item = label
                .place
                .map_or_else(|| label.item.clone(), |place| self.follow(&label.item, place, moved));
            // A label was fitted at its final position, and may not fit where its place comes from.
            let (room_left, room_right) = (label.area.x, picture.width - label.area.right());
            item.shift.x = item.shift.x.clamp(-room_left.max(0.0), room_right.max(0.0));
            let area = Rect { x: label.area.x + item.shift.x, y: label.area.y + item.shift.y, ..label.area };
            if let Some(place) = label.place {
                picture.vacate_slot(place, area, opacity);
            }
            picture.items.push(item.faded(within(opacity, (0.5, 1.0))));
            if let Some(id) = label.arrow
                && opacity > 0.5
            {
                handles.area(id, area);
            }
            if label.area.bottom() > picture.height {
                picture.height = label.area.bottom() + space::HAIR;
            }
        }
        for (index, name) in self.message_names.iter().enumerate() {
            handles.name(ArrowId::new(index), name.as_deref().unwrap_or_default());
        }
        handles.add_to(&mut picture);
        if 0.0 < moved && moved < 1.0 {
            self.lift(&mut picture);
        }
        picture
    }

    /// What can be asked about in the last frame.
    pub const fn landmarks(&self) -> &Landmarks {
        &self.landmarks
    }

    /// What the labels of the last frame say, the most important first.
    pub fn labels(&self) -> &[String] {
        &self.texts
    }

    /// How far the labels and marks of a phase have appeared.
    fn opacity(&self, phase: Phase, progress: f64) -> f64 {
        let Schedule { change, reveal, has_travel } = self.schedule;
        match phase {
            Phase::Warning => within(progress, SCROLL) - within(progress, (change.0, reveal.0)),
            Phase::Result => within(progress, reveal),
            _ if !has_travel => within(progress, reveal),
            _ => within(progress, (phase.span().0, phase.span().0 + APPEAR)),
        }
    }

    /// An item at the position that its place has reached.
    fn follow(&self, item: &Item, place: Place, moved: f64) -> Item {
        let offset =
            self.moves.iter().find(|entry| entry.0 == place).map(|entry| entry.1).unwrap_or_default();
        Item { shift: offset.towards(Point::default(), moved), ..item.clone() }
    }

    /// Raises the lane that changes its place above the lanes that it passes.
    fn lift(&self, picture: &mut Picture) {
        let Some(node) = self.lifted else { return };
        let own = picture.painted().into_iter().filter(|item| item.owner == Some(node));
        let raised: Vec<Item> = own.map(|item| Item { layer: Layer::Label, ..item.clone() }).collect();
        picture.items.retain(|item| item.owner != Some(node) || item.opacity <= 0.0);
        picture.items.extend(raised);
    }
}
