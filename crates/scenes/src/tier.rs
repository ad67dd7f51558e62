//! The remote tier of a partition: the state of the object store, and a box for each remote segment.

use crate::canvas::{Canvas, Scene, TEXT};
use crate::geometry::Rect;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::text::bold_width_of;
use kraftscope_core::id::Offset;
use kraftscope_core::node::Timer;
use kraftscope_core::view::{
    ClusterView, LogView, PartitionView, RemoteSegmentView, SegmentState, StoreCondition,
};

/// The symbol for the remote tier.
pub(crate) const CLOUD: &str = "M-7 7A5 5 0 0 1-7-3A7 7 0 0 1 6-3A5 5 0 0 1 7 7Z";
const GAP: f64 = 6.0;

/// One or several remote segments in the same state.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SegmentBox {
    pub(crate) first: RemoteSegmentView,
    pub(crate) end: Offset,
    count: u32,
    /// The key of its state, under `scene.tier.`.
    state: &'static str,
    pub(crate) area: Rect,
}

/// The height of the tier, including the line with the start offsets.
pub(crate) const fn height(narrow: bool) -> f64 {
    if narrow { 52.0 } else { 84.0 }
}

/// The key of a segment's state. `start` is the log start offset.
fn state(view: &ClusterView, segment: &RemoteSegmentView, start: Offset) -> &'static str {
    match segment.state {
        SegmentState::CopyFinished if segment.diverges => "diverged",
        SegmentState::CopyFinished => "uploaded",
        SegmentState::DeleteStarted if segment.end > start => "failed",
        SegmentState::DeleteStarted => "to-delete",
        SegmentState::CopyStarted if !segment.uploading => "abandoned",
        // The object store never answers an upload that hangs.
        _ if view.timers.iter().any(|it| it.timer == Timer::RemoteUpload(segment.id)) => "uploading",
        SegmentState::CopyStarted => "stuck",
    }
}

/// The key and the colour of the object store's problem, if it has one.
pub(crate) const fn problem(view: &ClusterView) -> Option<(&'static str, Paint)> {
    match view.object_store {
        Some(StoreCondition::Down) => Some(("tier.store.down", Paint::Bad)),
        Some(StoreCondition::Hanging) => Some(("tier.store.hanging", Paint::Bad)),
        Some(StoreCondition::Slow(_)) => Some(("tier.store.slow", Paint::Lead)),
        _ => None,
    }
}

/// The boxes of a partition's segments. To save `excess` boxes, older segments share one, except for the very first.
fn boxes(view: &ClusterView, row: &PartitionView, mut excess: usize) -> Vec<SegmentBox> {
    let start = row.shown().and_then(|copy| copy.log.tiering).map(|it| it.start).unwrap_or_default();
    let mut boxes: Vec<SegmentBox> = Vec::new();
    for segment in row.remote.iter().flatten() {
        let (state, may_merge) = (state(view, segment, start), excess > 0 && boxes.len() > 1);
        match boxes.last_mut().filter(|it| it.state == state && (may_merge || it.first.base == segment.base))
        {
            Some(last) => {
                (last.end, last.count) = (last.end.max(segment.end), last.count + 1);
                excess = excess.saturating_sub(1);
            }
            None => boxes.push(SegmentBox {
                first: *segment,
                end: segment.end,
                count: 1,
                state,
                area: Rect::default(),
            }),
        }
    }
    boxes.drain(..excess.min(boxes.len()));
    boxes
}

/// The area of the latest remote segment with this offset, preferably in the leader's history.
pub(crate) fn segment_area(canvas: &Canvas<'_>, offset: Offset) -> Option<Rect> {
    let boxes = canvas.remote.iter().filter(|segment| (segment.first.base..segment.end).contains(&offset));
    boxes.max_by_key(|segment| !segment.first.diverges).map(|segment| segment.area)
}

/// The areas of the remote segments that have some of these records.
pub(crate) fn segment_areas(
    canvas: &Canvas<'_>,
    records: crate::place::Records,
) -> impl Iterator<Item = Rect> {
    let boxes = canvas
        .remote
        .iter()
        .filter(move |segment| segment.first.base < records.to && records.from < segment.end);
    boxes.map(|segment| segment.area)
}

/// `4–7`, for the offsets from `from` up to but not including `to`.
fn range(from: Offset, to: Offset) -> String {
    if to > from.next() { format!("{from}–{}", to.0 - 1) } else { from.to_string() }
}

/// Some offsets on their way to or from the tier, in a box of this size around the origin.
pub(crate) fn parcel((from, to): (Offset, Offset), size: Rect) -> Vec<Shape> {
    let area = Rect::around(Default::default(), size.w, size.h);
    vec![
        Shape::rect(area, 7.0, Paint::Blue),
        Shape::text(area.middle(), range(from, to), TEXT, Paint::Panel).bold().centred(),
    ]
}

/// The place of a record that a replica has only in the remote tier. Returns whether this offset is one.
pub(crate) fn placeholder(
    canvas: &mut Canvas<'_>,
    name: &str,
    log: &LogView,
    offset: Offset,
    area: Rect,
) -> bool {
    let is_remote = log.tiering.is_some_and(|it| (it.start..log.start).contains(&offset));
    if is_remote {
        let outline = Shape::rect(area, 7.0, Paint::None).edged(Paint::Blue, 1.5).dotted();
        let cloud = Shape::icon(CLOUD, area.middle(), (area.h / 40.0).min(1.2), Paint::Blue).faded(0.5);
        canvas.add(format!("remote {name} {offset}"), Layer::Body, None, vec![outline, cloud]);
    }
    is_remote
}

/// Draws the tier of `row`, if it has one, along the top of `area`. In the wide layout, its boxes start at `inset`.
pub(crate) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    area: Rect,
    inset: f64,
) {
    let Some(segments) = &row.remote else { return };
    let framed = crate::lanes::framed(scene.framing, row).remote.as_ref().unwrap_or(segments);
    let (narrow, area) = (canvas.narrow, Rect { h: if canvas.narrow { 52.0 } else { 60.0 }, ..area });
    let end = framed.iter().chain(segments).map(|it| it.end).max().unwrap_or_default();
    let width = (2.0 * bold_width_of(&end.to_string(), TEXT) + 22.0).max(if narrow { 60.0 } else { 102.0 });
    let first = match narrow {
        true => Rect::new(area.x + 5.0, area.y + 23.0, width, 25.0),
        false => Rect::new(area.x + inset, area.y + 7.0, width, 46.0),
    };
    let fitting = ((area.right() - first.x) / (width + GAP)) as usize;
    canvas.remote = boxes(scene.view, row, segments.len().max(framed.len()).saturating_sub(fitting.max(1)));
    for place in 0..canvas.remote.len() {
        canvas.remote[place].area = Rect { x: first.x + place as f64 * (width + GAP), ..first };
        segment(canvas, canvas.remote[place]);
    }
    let is_stuck = canvas.remote.iter().any(|it| it.state == "stuck");
    let problem = problem(scene.view).filter(|it| !is_stuck || it.0 == "tier.store.down");
    let problem = problem.or(is_stuck.then_some(("tier.store.stuck", Paint::Bad)));
    let (key, paint) = problem.unwrap_or(("tier.store", Paint::Blue));
    let (name, status, corner) = (canvas.say("tier"), canvas.say(key), area.at(0.0, 0.0));
    canvas.target(Hit::Store, area, format!("{name}, {status}"));
    canvas.add("tier", Layer::Body, None, vec![Shape::rect(area, 12.0, Paint::Panel).edged(paint, 1.5)]);
    let (cloud, named, below) = match narrow {
        true => {
            (corner.by(17.0, 12.0), corner.by(32.0, 12.0), corner.by(42.0 + bold_width_of(&name, TEXT), 12.0))
        }
        false => (corner.by(27.0, 30.0), corner.by(52.0, 19.0), corner.by(52.0, 41.0)),
    };
    let status = if narrow && problem.is_none() { String::new() } else { status };
    let shapes = vec![
        Shape::icon(CLOUD, cloud, if narrow { 0.8 } else { 1.4 }, paint),
        Shape::text(named, name, TEXT, Paint::Ink).bold(),
        Shape::text(below, status, TEXT, problem.map_or(Paint::Quiet, |it| it.1)),
    ];
    canvas.add("tier name", Layer::Front, None, shapes);
    if let Some((log, tiering)) = row.shown().and_then(|copy| Some((&copy.log, copy.log.tiering?))) {
        let args = [("start", tiering.start.to_string()), ("local", log.start.to_string())];
        let (key, at, align) = match narrow {
            true => ("tier.starts.short", area.at(1.0, 0.0).by(-6.0, 12.0), 1.0),
            false => ("tier.starts", area.at(0.0, 1.0).by(4.0, 14.0), 0.0),
        };
        let text = Shape::text(at, canvas.tell(key, &args), TEXT, Paint::Quiet).aligned(align);
        canvas.annotate("tier starts".to_owned(), None, text);
    }
}

fn segment(canvas: &mut Canvas<'_>, SegmentBox { first, end, count, state, area }: SegmentBox) {
    let body = |fill, edge| Shape::rect(area, 7.0, fill).edged(edge, 1.5);
    let colour = Paint::Record(if canvas.by_key { 0 } else { first.epoch.0 as u8 });
    let (body, ink) = match state {
        "uploaded" => (body(colour, Paint::Blue), Paint::Ink),
        "uploading" => (body(Paint::Panel, Paint::Blue).dashed(), Paint::Blue),
        "stuck" => (body(Paint::BadBed, Paint::Bad).dashed(), Paint::Bad),
        "diverged" => (body(colour, Paint::Bad), Paint::Bad),
        _ => (body(Paint::Bed, Paint::Faint).dashed(), Paint::Quiet),
    };
    let state = if count > 1 && state == "uploaded" { "several" } else { state };
    let (text, apart) = if canvas.narrow {
        (String::new(), 0.0)
    } else {
        (canvas.count(&format!("tier.{state}"), count), 10.0)
    };
    let shapes = vec![
        body,
        Shape::text(area.middle().by(0.0, -apart), range(first.base, end), TEXT, ink).bold().centred(),
        Shape::text(area.middle().by(0.0, apart), text, TEXT, ink).centred().fitted(area.w),
    ];
    canvas.add(format!("record remote {}", first.id), Layer::Record, None, shapes);
}
