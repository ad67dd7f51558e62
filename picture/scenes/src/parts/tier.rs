//! The remote tier of a partition: the object store's figure, and a shelf with a box for each remote segment.
//!
//! Its name and state are below the shelf, so that segments can arrive from above.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::facts::{self, Fact};
use crate::parts::figure::{Figure, Kind};
use crate::parts::slots::Align;
use crate::parts::{self, card, ground};
use crate::picture::layout::{line_height, radius, space, stroke};
use crate::picture::place::{Place, Records, Replica};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::partitions;
use crate::text::bold_width_of;
use kraftscope_core::id::Offset;
use kraftscope_core::node::Timer;
use kraftscope_core::view::{
    ClusterView, Health, LogView, PartitionView, RemoteSegmentView, SegmentState, StoreCondition,
};
use kraftscope_words::Sign;

/// The symbol for the remote tier.
pub(crate) const CLOUD: &str = "M-7 7A5 5 0 0 1-7-3A7 7 0 0 1 6-3A5 5 0 0 1 7 7Z";
/// The height of a record in which that symbol has its full size.
const CLOUD_CELL_HEIGHT: f64 = 40.0;
/// The least width of a segment's box with its offsets only, and with its state too.
const BRIEF_BOX_WIDTH: f64 = 52.0;
const BOX_WIDTH: f64 = 102.0;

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

/// The height of the tier: the segments, above a line with its name and slot.
pub(crate) const fn height(narrow: bool) -> f64 {
    if narrow { 52.0 } else { 76.0 }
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
        _ if view.timers.iter().any(|armed| armed.timer == Timer::RemoteUpload(segment.id)) => "uploading",
        SegmentState::CopyStarted => "stuck",
    }
}

/// The key and the colour of the object store's problem, if it has one.
pub(crate) const fn problem(view: &ClusterView) -> Option<(&'static str, Paint)> {
    match view.object_store {
        Some(StoreCondition::Down) => Some(("tier.store.down", Paint::Bad)),
        Some(StoreCondition::Hanging) => Some(("tier.store.hanging", Paint::Bad)),
        Some(StoreCondition::Slow(_)) => Some(("tier.store.slow", Paint::Warning)),
        _ => None,
    }
}

/// The boxes of a partition's segments. To save `excess` boxes, older segments share one, except for the very first.
fn boxes(view: &ClusterView, row: &PartitionView, mut excess: usize) -> Vec<SegmentBox> {
    let start =
        row.shown().and_then(|copy| copy.log.tiering).map(|tiering| tiering.start).unwrap_or_default();
    let mut boxes: Vec<SegmentBox> = Vec::new();
    for segment in row.remote.iter().flatten() {
        let state = state(view, segment, start);
        let may_merge = excess > 0 && boxes.len() > 1;
        match boxes
            .last_mut()
            .filter(|last| last.state == state && (may_merge || last.first.base == segment.base))
        {
            Some(last) => {
                last.end = last.end.max(segment.end);
                last.count += 1;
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

/// The latest remote segment with this offset, preferably in the leader's history.
fn segment_at(canvas: &Canvas<'_>, offset: Offset) -> Option<SegmentBox> {
    let boxes = canvas.remote.iter().filter(|segment| (segment.first.base..segment.end).contains(&offset));
    boxes.max_by_key(|segment| !segment.first.diverges).copied()
}

/// The area of that segment.
pub(crate) fn segment_area(canvas: &Canvas<'_>, offset: Offset) -> Option<Rect> {
    segment_at(canvas, offset).map(|segment| segment.area)
}

/// The areas of the remote segments that have some of these records, as [`segment_area`] chooses them.
pub(crate) fn segment_areas(canvas: &Canvas<'_>, records: Records) -> impl Iterator<Item = Rect> {
    let boxes = canvas
        .remote
        .iter()
        .filter(move |segment| segment.first.base < records.to && records.from < segment.end);
    boxes.filter_map(move |segment| segment_area(canvas, segment.first.base.max(records.from)))
}

/// `4–7`, for the offsets from `from` up to but not including `to`.
fn range(from: Offset, to: Offset) -> String {
    if to > from.next() { format!("{from}–{}", to.0 - 1) } else { from.to_string() }
}

/// Some offsets on their way to or from the tier.
pub(crate) fn parcel(canvas: &Canvas<'_>, records: Records, area: Rect) -> Vec<Shape> {
    let text = Shape::text(area.middle(), range(records.from, records.to), canvas.fonts.small, Paint::Ink);
    let epoch = segment_at(canvas, records.from).map_or(0, |segment| segment.first.epoch.0);
    let body = Shape::rect(area, radius::RECORD, parts::epoch_paint(canvas, epoch));
    vec![body.edged(Paint::Blue, stroke::MEDIUM), text.bold().centred()]
}

/// The place of a record that a replica has only in the remote tier. Returns whether this offset is one.
pub(crate) fn placeholder(
    canvas: &mut Canvas<'_>,
    replica: Replica,
    log: &LogView,
    offset: Offset,
    area: Rect,
) -> bool {
    let is_remote = log.tiering.is_some_and(|tiering| (tiering.start..log.start).contains(&offset));
    if is_remote {
        let outline =
            Shape::rect(area, radius::RECORD, Paint::None).edged(Paint::Blue, stroke::THIN).dotted();
        let cloud =
            Shape::icon(CLOUD, area.middle(), (area.h / CLOUD_CELL_HEIGHT).min(1.0), Paint::Blue).faded(0.5);
        canvas.add(
            format!("remote {} {offset}", Place::from(replica)),
            Layer::Body,
            None,
            vec![outline, cloud],
        );
        canvas.explain_at(replica, offset, |canvas| {
            canvas.stage.at_offset(offset, [canvas.stage.text("say.remote")])
        });
    }
    is_remote
}

/// Draws the tier of `row`, if it has one, along the top of `area`, with the anchor and the slot of the store.
pub(crate) fn draw(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: &PartitionView, area: Rect) {
    let Some(segments) = &row.remote else { return };
    let area = Rect { h: height(canvas.narrow), ..area };
    let framed = partitions::framed(scene.framing, row).remote.as_ref().unwrap_or(segments);
    let (mut inner, width) = boxes_area(scene, canvas, row, area);
    let has_epochs = scene.shows(Sign::Epochs) && framed.iter().any(|segment| segment.epoch.0 > 0);
    let fitting = ((inner.w + space::SNUG) / (width + space::SNUG)) as usize;
    for mut entry in boxes(scene.view, row, segments.len().max(framed.len()).saturating_sub(fitting.max(1))) {
        entry.area = inner.cut_left(width);
        inner.cut_left(space::SNUG);
        segment(canvas, entry, has_epochs);
        canvas.remote.push(entry);
    }
    store(scene, canvas, row, area);
}

/// The part of the tier's `area` above its name: the figure and the shelf.
pub(crate) fn segment_row(canvas: &Canvas<'_>, area: Rect) -> Rect {
    Rect { h: height(canvas.narrow) - canvas.fonts.label_height(1) - space::HAIR, ..area }
}

/// The square of the store's figure, and its shelf.
fn figure_and_shelf(canvas: &Canvas<'_>, area: Rect) -> (Rect, Rect) {
    let mut shelf = segment_row(canvas, area);
    let size = shelf.h - space::HAIR;
    (card::cut_figure(&mut shelf, size), shelf)
}

/// The part of the shelf that boxes can use, and the width of each.
fn boxes_area(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, row: &PartitionView, area: Rect) -> (Rect, f64) {
    let segments =
        [row, partitions::framed(scene.framing, row)].into_iter().flat_map(|row| row.remote.iter().flatten());
    let end = segments.map(|segment| segment.end).max().unwrap_or_default();
    let range_width = bold_width_of(&format!("{end}–{end}"), canvas.fonts.small) + space::LOOSE;
    let (least, padding) =
        if canvas.narrow { (BRIEF_BOX_WIDTH, stroke::THICK) } else { (BOX_WIDTH, space::TIGHT) };
    (figure_and_shelf(canvas, area).1.inset(space::SNUG, padding), range_width.max(least))
}

/// Where the next segment will be in the tier that was drawn in `area`.
pub(crate) fn next_box(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, row: &PartitionView, area: Rect) -> Rect {
    let (inner, width) = boxes_area(scene, canvas, row, area);
    let last = canvas.remote.last().map(|segment| segment.area);
    let next = Rect { x: last.map_or(inner.x, |last| last.right() + space::SNUG), w: width, ..inner };
    if next.right() > inner.right() { last.unwrap_or(next) } else { next }
}

/// The store's figure and shelf, and below them its name, state and slot.
fn store(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: &PartitionView, area: Rect) {
    let fonts = canvas.fonts;
    let is_stuck = canvas.remote.iter().any(|segment| segment.state == "stuck");
    let is_down = scene.view.object_store == Some(StoreCondition::Down);
    let problem =
        if is_stuck && !is_down { Some(("tier.store.stuck", Paint::Warning)) } else { problem(scene.view) };
    let (key, ink) = problem.unwrap_or(("tier.store", Paint::Quiet));
    let name = canvas.stage.text("tier");
    canvas.target(Hit::Store, area, canvas.stage.listed([name.clone(), canvas.stage.text(key)]));
    card::anchor(canvas, Place::Store, area, &[]);
    let health = if is_down { Health::Down } else { Health::Up };
    let (square, shelf) = figure_and_shelf(canvas, area);
    Figure { health, ..Figure::new(Kind::Store) }.draw(canvas, Place::Store, square);
    canvas.add("tier", Layer::Body, None, vec![ground::shelf(shelf, health)]);
    let mut line = { area }.cut_bottom(fonts.label_height(1));
    let start = line.cut_left(bold_width_of(&name, fonts.text) + space::NORMAL).at(0.0, 0.5);
    canvas.add(
        "tier name",
        Layer::Front,
        None,
        vec![Shape::text(start, name, fonts.text, Paint::Ink).bold()],
    );
    canvas.attribute(Place::Store);

    let mut facts = Vec::new();
    if problem.is_some() || !canvas.narrow {
        facts.push(Fact::new(canvas.stage.text(key), ink));
    }
    if let Some(copy) = row.shown()
        && let Some(tiering) = copy.log.tiering
        && copy.log.start > Offset(0)
    {
        let args = [("start", tiering.start.to_string()), ("local", copy.log.start.to_string())];
        let starts = Fact::new(canvas.stage.fill("tier.starts", &args), Paint::Quiet);
        facts.push(starts.or_brief(canvas.stage.fill("tier.starts.short", &args)));
    }
    let texts = facts::in_line(&facts, line, fonts.small);
    let slot = line.cut_right(card::slot_width(fonts).min(line.w));
    facts::add(canvas, Place::Store, slot, texts);
    canvas.reserve_slot(Place::Store, slot, Align::Right);
}

fn segment(canvas: &mut Canvas<'_>, entry: SegmentBox, has_epochs: bool) {
    let SegmentBox { first, end, count, state, area } = entry;
    let body = |fill, edge| Shape::rect(area, radius::RECORD, fill).edged(edge, stroke::THIN);
    let colour = parts::epoch_paint(canvas, first.epoch.0);
    let (body, ink) = match state {
        "uploaded" => (body(colour, Paint::None), Paint::Ink),
        "uploading" => (body(Paint::Panel, Paint::Blue).dashed(), Paint::Blue),
        "stuck" => (body(Paint::BadBed, Paint::Bad).dashed(), Paint::Bad),
        "diverged" => (body(colour, Paint::Bad), Paint::Bad),
        _ => (body(Paint::Bed, Paint::Faint).dashed(), Paint::Quiet),
    };
    let state = if count > 1 && state == "uploaded" { "several" } else { state };
    let size = canvas.fonts.small;
    let text =
        if canvas.narrow { String::new() } else { canvas.stage.count(&format!("tier.{state}"), count) };
    let apart = if canvas.narrow { 0.0 } else { line_height(size) / 2.0 };
    let mut name = range(first.base, end);
    let with_epoch = format!("{name} · e{}", first.epoch);
    if has_epochs && count == 1 && bold_width_of(&with_epoch, size) + space::NORMAL <= area.w {
        name = with_epoch;
    }
    let shapes = vec![
        body,
        Shape::text(area.middle().by(0.0, -apart), name, size, ink).bold().centred(),
        Shape::text(area.middle().by(0.0, apart), text, size, ink).centred().fitted(area.w),
    ];
    canvas.add(format!("record remote {}", first.id), Layer::Record, None, shapes);
    canvas.attribute(Place::Store);
}
