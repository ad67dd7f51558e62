//! The frames of a beat.

use crate::canvas::{Anchor, Answer, Canvas, Port, Scene};
use crate::geometry::{Curve, Point, Rect};
use crate::labels::{Space, around};
use crate::parts::{self, ARROW, CROSS, PILL};
use crate::picture::{Form, Item, Layer, Paint, Picture, Shape};
use crate::script::{self, Flight, Mark, Script, Writer};
use crate::timing::{ease, time_at, within};
use crate::{Snapshot, Stage, lapse, links};
use kraftscope_core::beats::{Beat, Fact, Kind};
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::view::{ClusterView, member_node};
use kraftscope_core::wire::Api;
use kraftscope_words::caption::{Ballot, distinct};

/// The part of a beat in which logs scroll to make room.
const SCROLL: (f64, f64) = (0.0, 0.14);
/// The part of a beat in which ballots are counted.
const COUNT: (f64, f64) = (0.88, 1.0);
/// The part of its way on which a label appears, so that it does not hide its sender.
const EMERGE: (f64, f64) = (0.05, 0.45);
/// How far a label rises while it appears.
const RISE: f64 = 12.0;
/// A label that is farther than this from its subject gets a line to it.
const FAR: f64 = 30.0;

/// A beat that is ready to be drawn at any progress.
#[derive(Clone, Debug)]
pub struct Take {
    /// The cluster before the beat, the same scrolled as after it, and the cluster after it.
    stills: [Picture; 3],
    /// The last of these with the beat's ballots counted, if it has any.
    counted: Option<Picture>,
    script: Script,
    /// Where each flight's label comes to rest: how far along its way, and how far beside it.
    parks: Vec<(f64, Point)>,
    /// The marks, in their places.
    marks: Vec<Item>,
    /// The same for the marks that are shown before the change.
    warnings: Vec<Item>,
}

fn cast(beat: &Beat) -> Vec<NodeId> {
    let named = |fact| match fact {
        Fact::Note(Note::GroupMemberExpired { member, .. }) => member_node(member),
        Fact::Note(Note::SessionExpired { client, .. }) => Some(client),
        _ => None,
    };
    let parts = beat.main().flat_map(|part| [part.node, part.via.map(|via| via.from), named(part.fact)]);
    distinct(parts.flatten().chain(beat.countdown.map(|countdown| countdown.node)))
}

/// The ballots that the beat begins with, because they cause it, and those that it ends with.
fn answers(beat: &Beat, after: &ClusterView) -> [Vec<Answer>; 2] {
    let decisive =
        beat.main().filter(|_| matches!(beat.kind, Kind::Candidate | Kind::Elected)).filter_map(|part| {
            let via =
                part.via.filter(|via| !via.request && (via.is(Api::Vote) || via.is(Api::RequestVote)))?;
            Some(Answer { voter: via.from, candidate: part.node?, is_yes: true })
        });
    let arrives = |it: &Ballot| !links::is_cut(after, it.voter, it.candidate);
    let cast = script::ballots(beat).filter(arrives);
    let cast =
        cast.map(|it| Answer { voter: it.voter, candidate: it.candidate, is_yes: it.refusal.is_none() });
    [decisive.collect(), cast.collect()]
}

impl Stage<'_> {
    /// Prepares a beat in which something happens.
    pub fn take(&self, beat: &Beat, before: &Snapshot, after: &Snapshot) -> Take {
        let cast = cast(beat);
        let [decisive, cast_now] = answers(beat, &after.view);
        // Only a timer that this beat ends is drawn, because any other would distract from the beat.
        let ended = before.overdue(beat.from.time).filter(|it| !after.countdowns.contains(it));
        let draw = |framing: &Snapshot| {
            let mut canvas = self.lay_out(before, &framing.view, beat.from.time, (&cast, &decisive));
            // On a phone the labels of the beat need the countdown's place.
            let countdown = ended.filter(|_| !canvas.narrow);
            parts::countdown(&mut canvas, countdown, beat.from.time);
            canvas
        };
        // A log that is cut short stays scrolled as it was, so that the records that go can be seen.
        let framing = if matches!(beat.kind, Kind::Truncate | Kind::Crash) { before } else { after };
        let last = |answers| self.lay_out(after, &framing.view, beat.to.time, (&cast, answers));
        let (first, start, end) = (draw(before), draw(framing), last(&[]));
        let script = Writer {
            beat,
            start: &start,
            end: &end,
            before: &before.view,
            after: &after.view,
            script: Script::default(),
        }
        .write();
        let counted = (!cast_now.is_empty()).then(|| last(&cast_now).picture);
        Take { counted, ..Take::new([first.picture, start.picture, end.picture], script) }
    }

    /// The frames of a beat at each of these ascending progresses. Leaves the cursor of `history` at the beat's end.
    pub fn sample(
        &self,
        history: &mut History,
        beat: &Beat,
        progress: impl Iterator<Item = f64>,
    ) -> Vec<Picture> {
        history.seek(beat.from.event);
        let before = Snapshot::of(history.sim(), self.subject);
        if !beat.is_lapse() {
            history.seek(beat.to.event);
            let take = self.take(beat, &before, &Snapshot::of(history.sim(), self.subject));
            return progress.map(|progress| take.frame(progress)).collect();
        }
        let frame = |progress| {
            while history.event() < beat.to.event
                && history.next_due().is_some_and(|due| due <= time_at(beat, progress))
            {
                history.step();
            }
            self.lapse(beat, &Snapshot::of(history.sim(), self.subject), progress)
        };
        let frames = progress.map(frame).collect();
        history.seek(beat.to.event);
        frames
    }

    /// A frame of a beat in which only time passes. `now` is the cluster at the time that `progress` stands for.
    pub fn lapse(&self, beat: &Beat, now: &Snapshot, progress: f64) -> Picture {
        let time = time_at(beat, progress);
        let mut canvas = self.lay_out(now, &now.view, time, (&cast(beat), &[]));
        lapse::draw(&mut canvas, beat, progress);
        canvas.picture
    }
}

/// The messages and the countdown of a beat, to lie over the overview. `places` says where the processes are, in CSS
/// pixels.
pub fn overlay(
    stage: &Stage<'_>,
    beat: &Beat,
    view: &ClusterView,
    places: &[(NodeId, Rect)],
    progress: f64,
) -> Picture {
    let mut canvas = Canvas::new(
        &Scene { stage, view, machines: &[], framing: view, time: beat.to.time, cast: &[], answers: &[] },
        0.0,
    );
    let (width, height) = stage.room;
    canvas.picture = Picture { width, height, scale: 1.0, ..Picture::default() };
    canvas.area = Rect::new(8.0, 0.0, width - 16.0, height - 80.0);
    canvas.anchors = places.iter().map(|&(node, area)| Anchor { node, area, port: Port::Card }).collect();
    if beat.is_lapse() {
        if beat.countdown.is_some() {
            let panel =
                Shape::rect(canvas.countdown_area().grow(5.0), 10.0, Paint::Panel).edged(Paint::Line, 1.5);
            canvas.add("panel", Layer::Body, None, vec![panel]);
        }
        lapse::draw(&mut canvas, beat, progress);
        return canvas.picture;
    }
    let script =
        Writer { beat, start: &canvas, end: &canvas, before: view, after: view, script: Script::default() }
            .write();
    Take::new([(); 3].map(|()| canvas.picture.clone()), script).frame(progress)
}

/// The items of these marks, with each label at a free place.
fn place(marks: &[Mark], name: &str, space: &mut Space) -> Vec<Item> {
    let mut items = Vec::new();
    for (place, mark) in marks.iter().enumerate().filter(|(_, mark)| !mark.label.is_empty()) {
        let label = space.fit(&mark.label);
        // A label that repeats another is left out of a crowded picture.
        let is_first = marks[..place].iter().all(|other| other.label != mark.label);
        let Some(at) = space.settle(&label, &space.beside(mark.near, &label), is_first) else { continue };
        let nearest = |area: Rect, to: Point| {
            Point::new(to.x.clamp(area.x, area.right()), to.y.clamp(area.y, area.bottom()))
        };
        let end = nearest(mark.near, at);
        let start = nearest(Rect::around(at, parts::pill_width(&label) - PILL, PILL), end);
        if start.distance(end) > FAR && mark.near.w > 0.0 {
            let line = Shape::curve(Curve::line(start, end), mark.tone, 2.0);
            items.push(Item::new(format!("{name} {place} line"), Layer::Trail, mark.mover(), vec![line]));
        }
        let pill = parts::pill(at, &label, mark.tone, true);
        items.push(Item::new(format!("{name} {place} label"), Layer::Label, mark.mover(), pill));
    }
    items
}

/// What these marks draw besides their labels.
fn frames(marks: &[Mark], name: &str) -> Vec<Item> {
    let item = |(place, mark): (usize, &Mark)| {
        Item::new(format!("{name} {place}"), Layer::Trail, mark.mover(), mark.shapes.clone())
    };
    marks.iter().enumerate().filter(|(_, mark)| !mark.shapes.is_empty()).map(item).collect()
}

/// Where a flight's label comes to rest.
fn park(flight: &mut Flight, space: &mut Space) -> (f64, Point) {
    let (reach, width) = (flight.reach(), parts::pill_width(&flight.label));
    let (from, to) = (flight.way.at(0.0), flight.way.at(reach));
    // A message that passes a lane keeps its label next to the sender.
    let passes_lane = flight.passes_lane();
    let rest = if passes_lane { 0.17 } else { 0.55 * reach };
    let on = flight.way.at(rest);
    if flight.label.is_empty() {
        return (rest, Point::default());
    }
    let mut places = [0.55, 0.65, 0.45, 0.75, 0.35].map(|along| flight.way.at(along * reach)).to_vec();
    if passes_lane {
        places = around(Rect::around(on, 14.0, 14.0), &flight.label);
        places.insert(0, on.by(width / 2.0 + 10.0, 0.0));
    }
    // A label must not hide a short arrow.
    if (from.x - to.x).abs() < width * 0.8 + 40.0 && (from.y - to.y).abs() < 2.8 * PILL {
        places.clear();
    }
    places.extend(around(Rect::around(flight.way.at(0.5 * reach), 14.0, 14.0), &flight.label));
    let at = space.settle(&flight.label, &places, true).unwrap_or_else(|| {
        flight.label.clear();
        on
    });
    (rest, Point::new(at.x - on.x, at.y - on.y))
}

impl Take {
    fn new(mut stills: [Picture; 3], mut script: Script) -> Take {
        let is_covered = |item: &Item| {
            item.layer == Layer::Record
                && item
                    .texts()
                    .any(|(_, text)| script.covered.iter().any(|area| area.grow(-3.0).overlaps(&text)))
        };
        stills[2].items.retain(|item| !is_covered(item));
        let mut space = Space::of(&stills[2]);
        let mut marks = frames(&script.marks, "mark");
        marks.iter().for_each(|mark| space.add(mark));
        for flight in &mut script.flights {
            flight.label = space.fit(&flight.label);
            space.reserve(Rect::around(flight.way.at(flight.reach().min(0.97)), 18.0, 18.0));
            if flight.lost {
                space.reserve(Rect::around(flight.way.at(flight.reach() / 2.0), 26.0, 22.0));
            }
        }
        let parks = script.flights.iter_mut().map(|flight| park(flight, &mut space)).collect();
        marks.extend(place(&script.marks, "mark", &mut space));
        let mut warnings = frames(&script.warnings, "warning");
        warnings.extend(place(&script.warnings, "warning", &mut Space::of(&stills[1])));
        Take { stills, counted: None, script, parks, marks, warnings }
    }

    /// The picture at `progress`, from 0 to 1. The last one is a complete still of the beat.
    pub fn frame(&self, progress: f64) -> Picture {
        let changed = ease(within(progress, self.script.change));
        let [first, start, end] = &self.stills;
        let mut picture = if let Some(counted) = self.counted.as_ref().filter(|_| progress > COUNT.0) {
            end.towards(counted, within(progress, COUNT))
        } else if changed > 0.0 {
            start.towards(end, changed)
        } else {
            first.towards(start, ease(within(progress, SCROLL)))
        };
        for (place, (flight, park)) in self.script.flights.iter().zip(&self.parks).enumerate() {
            if progress > flight.span.0 {
                draw_flight(
                    &mut picture,
                    (place, flight, *park),
                    ease(within(progress, flight.span)),
                    changed,
                );
            }
        }
        for (place, parcel) in
            self.script.parcels.iter().enumerate().filter(|(_, parcel)| progress > parcel.span.0)
        {
            let item = Item::new(format!("parcel {place}"), Layer::Cargo, None, parcel.shapes.clone());
            let shift = parcel.way.at(ease(within(progress, parcel.span)));
            picture.items.push(Item { shift, ..item.faded(1.0 - within(changed, (0.5, 1.0))) });
        }
        let warned = within(progress, SCROLL) * (1.0 - within(changed, (0.0, 0.5)));
        let rising = |item: &Item, from: f64, to: f64| {
            let rise = RISE * (1.0 - within(progress, (from, to))).powi(2);
            Item {
                shift: Point::new(0.0, if item.layer == Layer::Label { rise } else { 0.0 }),
                ..item.clone()
            }
        };
        let warnings = self.warnings.iter().filter(|_| warned > 0.0);
        picture.items.extend(warnings.map(|it| rising(it, 0.0, self.script.change.0).faded(warned)));
        let marked = within(progress, self.script.reveal);
        let marks = self.marks.iter().filter(|_| marked > 0.0);
        picture.items.extend(marks.map(|it| rising(it, self.script.reveal.0, 1.0).faded(marked)));
        self.lift(&mut picture, changed);
        picture
    }

    /// A process that changes its place passes above the others, and its marks move with it.
    fn lift(&self, picture: &mut Picture, changed: f64) {
        for item in picture.items.iter_mut().filter(|_| changed < 1.0) {
            let mut movers = self.script.marks.iter().filter_map(|mark| mark.follows);
            let Some((_, by)) = movers.find(|(node, _)| item.owner == Some(*node)) else { continue };
            if item.key.starts_with("mark") {
                item.shift = item.shift.by(by.x * (1.0 - changed), by.y * (1.0 - changed));
            }
            if changed > 0.0 && item.layer >= Layer::Body {
                item.layer = item.layer.max(Layer::Cargo);
            }
        }
    }
}

fn draw_flight(
    picture: &mut Picture,
    (place, flight, (rest, aside)): (usize, &Flight, (f64, Point)),
    along: f64,
    changed: f64,
) {
    let way = flight.way.until(along * flight.reach());
    let mut add = |part: &str, layer, shift, opacity, shapes| {
        let item = Item::new(format!("flight {place} {part}"), layer, None, shapes);
        picture.items.push(Item { shift, opacity, title: flight.api, ..item });
    };
    let (near, tip) = (way.at(0.9), way.0[3]);
    let head = if flight.lost && along >= 1.0 {
        Shape::icon(CROSS, tip, 1.3, Paint::Bad)
    } else {
        Shape::new(
            Form::Icon(ARROW, tip, 1.0, (tip.y - near.y).atan2(tip.x - near.x).to_degrees()),
            flight.tone,
        )
    };
    add(
        "trail",
        Layer::Trail,
        Point::default(),
        1.0,
        vec![Shape::curve(way, flight.tone, 3.0).dotted(), head],
    );
    if let Some(token) = &flight.token {
        // What was lost stays in sight, just before the place where it was stopped.
        let (at, gone) =
            if flight.lost { (way.at(0.5), 0.0) } else { (tip, within(changed.min(along), (0.9, 1.0))) };
        add("token", Layer::Cargo, at, 1.0 - gone, vec![token.clone()]);
    }
    if !flight.label.is_empty() {
        let shift = flight.way.at(rest * along).by(aside.x, aside.y);
        let half = parts::pill_width(&flight.label) / 2.0;
        let shift = Point::new(
            shift.x.min(picture.width - half).max(half),
            shift.y.min(picture.height - PILL / 2.0).max(PILL / 2.0),
        );
        let item = Item::new(
            format!("flight {place} label"),
            Layer::Label,
            None,
            parts::pill(Point::default(), &flight.label, flight.tone, flight.filled),
        );
        picture.items.push(Item { shift, title: flight.api, ..item.faded(within(along, EMERGE)) });
    }
}
