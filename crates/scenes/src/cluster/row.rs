//! A partition's row: its name and status, and its replicas with their latest records.

use super::grid::OpenRow;
use super::legend::{self, Entry};
use super::state::{Condition, Row, State};
use super::{Frame, LINE, NAME, Phrase, SMALL, describe};
use crate::canvas::{Canvas, Cell};
use crate::geometry::{Curve, Point, Rect};
use crate::lanes::{crowned, high_watermark, look};
use crate::parts::{CROSS, CROWN, Look, PAUSE, TICK, record_label};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::text::{bold_width_of, fit_number, fit_partition};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::view::{CellView, Health, RaftRoleView, ReplicaRole, ReplicaView, TransactionFate};

/// An exclamation mark.
const ALERT: &str = "M-2.5-10H2.5L1.5 3H-1.5ZM-2 5.5H2V9.5H-2Z";
/// A line that is broken in the middle, for a replica that is cut off.
const BROKEN: &str = "M-12-2H-5V2H-12ZM5-2H12V2H5ZM1.5-10H5L-1.5 10H-5Z";
/// Three dots, for a replica that waits for votes.
const DOTS: &str = "M-11-2H-6V3H-11ZM-2.5-2H2.5V3H-2.5ZM6-2H11V3H6Z";
/// The width of the sign at the start of a replica.
const SIGN: f64 = 32.0;
/// The opacity of the band behind the current row.
const HIGHLIGHT: f64 = 0.5;
const RECORD_GAP: f64 = 3.0;
/// The height of a travelling record, which has to fit into a gutter.
const PARCEL: f64 = 26.0;

/// The heights within an open row.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sizes {
    /// The line with its name, on a phone.
    title: f64,
    gutter: f64,
    cell: f64,
    /// From the top of the cells up to the lane.
    lane: f64,
}

impl Sizes {
    /// `stretch` runs from 0 for the least heights to 1 for the greatest.
    pub(super) fn of(frame: Frame, stretch: f64) -> Sizes {
        let between = |least: f64, most: f64| (least + (most - least) * stretch).floor();
        if frame.narrow {
            Sizes {
                title: between(22.0, 30.0),
                gutter: between(22.0, 32.0),
                cell: between(34.0, 40.0),
                lane: 10.0,
            }
        } else {
            Sizes { title: 0.0, gutter: between(33.0, 60.0), cell: between(38.0, 46.0), lane: 17.0 }
        }
    }

    pub(super) fn height(self) -> f64 {
        self.title + self.gutter + self.cell
    }
}

/// Where a row is.
#[derive(Clone, Copy, Debug)]
pub(super) struct Place {
    /// Its top edge, from its label to its last column.
    pub(super) area: Rect,
    /// The widths of its label and of a replica.
    pub(super) label: f64,
    pub(super) cell: f64,
}

fn key(row: &Row<'_>) -> String {
    format!("{}-{}", row.view.partition.topic.0, row.view.partition.partition)
}

/// How a partition is, in words.
fn status(canvas: &Canvas<'_>, row: &Row<'_>) -> Phrase {
    let n = if row.status == "replica-silent" { row.silent } else { row.sound };
    let args = [("n", n.to_string()), ("of", row.view.replicas.len().to_string())];
    let text = |form: &str| canvas.tell(&format!("row.{}{form}", row.status), &args);
    Phrase::new([text(""), text(".short")], row.condition.paint())
}

fn name(canvas: &Canvas<'_>, row: &Row<'_>, at: Point, room: f64) -> Shape {
    let name = fit_partition(&canvas.stage.words.partition(row.view.partition), room, NAME);
    Shape::text(at, name, NAME, Paint::Ink).bold()
}

/// A row with records. `cells` has the left edge of each replica.
pub(super) fn open(
    state: &State<'_, '_, '_>,
    canvas: &mut Canvas<'_>,
    row: &Row<'_>,
    (place, sizes): (Place, Sizes),
    cells: &[(NodeId, f64)],
    is_highlighted: bool,
) {
    let (partition, key, status) = (row.view.partition, key(row), status(canvas, row));
    let line = Rect { y: place.area.y + sizes.title + sizes.gutter, h: sizes.cell, ..place.area };
    let (area, shapes) = if canvas.narrow {
        let title = Rect { y: place.area.y + sizes.title - LINE, h: LINE, ..place.area };
        let name = name(canvas, row, title.at(0.0, 0.5).by(2.0, 0.0), title.w * 0.55);
        let end = name.text_area().unwrap_or_default().right() + 10.0;
        let status = status.shape(Point::new(end, title.middle().y), title.right() - end, SMALL, true);
        // The gutter is between the title and its records, so a line keeps the title from the row above.
        let rule =
            Shape::curve(Curve::line(title.at(0.0, 0.0), title.at(1.0, 0.0)), Paint::Faint, 1.0).faded(0.6);
        (Rect { w: status.text_area().unwrap_or(title).right() - title.x, ..title }, vec![name, status, rule])
    } else {
        let (at, room) = (line.at(0.0, 0.5).by(2.0, 0.0), place.label - 12.0);
        let lines = vec![
            name(canvas, row, at.by(0.0, -9.5), room),
            status.shape(at.by(0.0, 10.0), room, SMALL, true),
        ];
        (Rect { w: room + 4.0, ..line }, lines)
    };
    canvas.add(format!("row {key}"), Layer::Body, None, shapes);
    canvas.target(Hit::Partition(partition), area, describe::partition(canvas, row.view, status.whole()));
    if is_highlighted {
        let top = if canvas.narrow { area.y - 1.0 } else { line.y - (sizes.gutter - 3.0).min(36.0) };
        let pad = if canvas.narrow { 3.0 } else { 8.0 };
        let frame = Rect::new(line.x - pad, top, line.w + 2.0 * pad, line.bottom() + pad.min(6.0) - top);
        // It has no edge, which would look like one more lane.
        canvas.add(
            format!("highlight {key}"),
            Layer::Wire,
            None,
            vec![Shape::rect(frame, 12.0, Paint::Record(0)).faded(HIGHLIGHT)],
        );
    }
    let cells: Vec<(NodeId, Rect)> =
        cells.iter().map(|&(id, x)| (id, Rect { x, w: place.cell, ..line })).collect();
    for (id, area) in &cells {
        let Some(copy) = row.view.copies.iter().find(|copy| copy.broker == *id) else { continue };
        let ((role, icon, paint), shapes) = replica(state, row, copy, *area);
        // Grey stands for a dead process whatever the sign.
        if (icon, paint) != (CROWN, Paint::Quiet) {
            let role = match (role, icon) {
                ("row.stale", _) => "stale-leader",
                ("row.synced", _) => "legend.synced",
                ("row.cut-off", CROWN) => "row.leader-cut-off.short",
                _ => role,
            };
            legend::note(canvas, Entry::Icon(icon, paint, role));
        }
        canvas.add(format!("replica {key} {id}"), Layer::Body, Some(*id), shapes);
        canvas.target(Hit::Replica(partition, *id), *area, describe::replica(canvas, row.view, copy));
        records(state, canvas, (row, copy), *area);
    }
    canvas.grid_mut().rows.push(OpenRow { partition, gutter: line.y - sizes.lane, cells });
}

/// A row in which each replica has only its role.
pub(super) fn thin(
    state: &State<'_, '_, '_>,
    canvas: &mut Canvas<'_>,
    row: &Row<'_>,
    (place, height): (Place, f64),
    cells: &[(NodeId, f64)],
) {
    let (partition, key, line) = (row.view.partition, key(row), Rect { h: height, ..place.area });
    let mut name = name(canvas, row, line.at(0.0, 0.5).by(2.0, 0.0), place.label - 46.0);
    let is_lit = state.is_lit(partition);
    let end = line.at(0.0, 0.5).by(place.label - 12.0, 0.0);
    let sign = match row.condition {
        Condition::Unwritable => {
            name.fill = Paint::Bad;
            legend::note(canvas, Entry::Icon(CROSS, Paint::Bad, "legend.unwritable"));
            Shape::icon(CROSS, end.by(-8.0, 0.0), 0.7, Paint::Bad)
        }
        // The ISR still has all its members, which would look healthy as a number.
        Condition::Waiting => {
            legend::note(canvas, Entry::Icon(ALERT, row.condition.paint(), "legend.silent"));
            Shape::icon(ALERT, end.by(-8.0, 0.0), 0.7, row.condition.paint())
        }
        condition => {
            let count = format!("{}/{}", row.sound, row.view.replicas.len());
            Shape::text(end, count, SMALL, condition.paint()).aligned(1.0)
        }
    };
    let ground = Rect::new(line.x - 6.0, line.y - 1.5, line.w + 12.0, line.h + 3.0);
    let ground = Shape::rect(ground, 8.0, Paint::Record(0)).faded(if is_lit { HIGHLIGHT } else { 0.0 });
    canvas.add(format!("thin {key}"), Layer::Body, None, vec![ground, name, sign]);
    let label = describe::partition(canvas, row.view, status(canvas, row).whole());
    canvas.target(Hit::Partition(partition), Rect { w: place.label - 8.0, ..line }, label);
    for &(id, x) in cells {
        let Some(copy) = row.view.copies.iter().find(|copy| copy.broker == id) else { continue };
        let area = Rect { x, w: place.cell, ..line };
        let ((role, _, paint), mut shapes) = replica(state, row, copy, area);
        let role = Phrase::new([canvas.say(role)], paint);
        shapes.push(role.shape(area.at(0.0, 0.5).by(SIGN - 2.0, 0.0), area.w - SIGN, SMALL, false));
        canvas.add(format!("thin {key} {id}"), Layer::Body, Some(id), shapes);
        canvas.target(Hit::Replica(partition, id), area, describe::replica(canvas, row.view, copy));
        canvas.grid_mut().thin_cells.push(((partition, id), area));
    }
}

/// The key, icon and colour of a replica's role, and its frame and sign.
fn replica(
    state: &State<'_, '_, '_>,
    row: &Row<'_>,
    copy: &ReplicaView,
    area: Rect,
) -> ((&'static str, &'static str, Paint), Vec<Shape>) {
    let (health, leads) =
        (state.scene.health(row.view.partition, copy), crowned(row.view) == Some(copy.broker));
    let is_candidate = copy
        .raft
        .as_ref()
        .is_some_and(|it| matches!(it.role, RaftRoleView::Candidate | RaftRoleView::Prospective));
    let is_out = !copy.in_isr && !state.is_raft();
    let (role, icon, paint) = match health {
        Health::Down => ("down", if leads { CROWN } else { CROSS }, Paint::Quiet),
        Health::Paused => ("frozen", if leads { CROWN } else { PAUSE }, Paint::Quiet),
        Health::Up if leads && state.is_isolated(copy.broker) => ("row.cut-off", CROWN, Paint::Bad),
        Health::Up if leads => ("leader", CROWN, Paint::Lead),
        Health::Up if copy.role == ReplicaRole::Leader => ("row.stale", CROWN, Paint::Bad),
        Health::Up if state.is_isolated(copy.broker) => ("row.cut-off", BROKEN, Paint::Bad),
        Health::Up if is_candidate => ("candidate", DOTS, Paint::Blue),
        Health::Up if is_out => ("row.lagging", ALERT, Paint::Bad),
        Health::Up => (if state.is_raft() { "follower" } else { "row.synced" }, TICK, Paint::Ok),
    };
    let is_thin = area.h < 34.0;
    let body = Shape::rect(
        area,
        if is_thin { 7.0 } else { 10.0 },
        if health == Health::Up { Paint::Panel } else { Paint::Bed },
    );
    let body = match paint {
        _ if is_out => body.edged(Paint::Bad, 1.5),
        Paint::Quiet => body.edged(Paint::Faint, 1.5),
        Paint::Lead => body.edged(paint, 2.5),
        _ => body.edged(paint, 1.5),
    };
    let sign = Shape::icon(icon, area.at(0.0, 0.5).by(17.0, 0.0), if is_thin { 0.65 } else { 0.8 }, paint);
    ((role, icon, paint), vec![body, sign])
}

/// The latest records of a replica. All replicas of a row show the same offsets in the same places.
fn records(
    state: &State<'_, '_, '_>,
    canvas: &mut Canvas<'_>,
    (row, copy): (&Row<'_>, &ReplicaView),
    area: Rect,
) {
    let (partition, broker, key) = (row.view.partition, copy.broker, key(row));
    let framed =
        state.scene.framing.partitions.iter().find(|it| it.partition == partition).unwrap_or(row.view);
    let end = framed.copies.iter().map(|it| it.log.end.0).max().unwrap_or(0);
    let start = framed.copies.iter().map(|it| it.log.start.0).min().unwrap_or(0);
    let width = (bold_width_of(&end.min(999_999).to_string(), SMALL) + 9.0).max(28.0).round();
    let count = (((area.w - SIGN - 2.0) / (width + RECORD_GAP)) as u64).clamp(1, crate::CELLS.into());
    let first = end.saturating_sub(count).max(start.min(end));
    let edge = |offset: u64| area.x + SIGN + (offset - first) as f64 * (width + RECORD_GAP);
    for offset in (first..first + count).map(Offset) {
        let slot = Rect::new(edge(offset.0), area.y + 5.0, width, area.h - 10.0);
        canvas.cells.push(Cell { replica: crate::place::Replica { partition, broker }, offset, area: slot });
        if let Some(cell) = copy.log.cells.iter().find(|cell| cell.offset == offset) {
            let look = look(state.scene, row.view, copy, cell);
            explain(canvas, cell);
            let key = format!("record {key} {broker} {offset} {}", cell.epoch);
            canvas.add(key, Layer::Record, Some(broker), record(slot, cell, look));
            canvas.target(Hit::Record(partition, broker, offset), slot, record_label(canvas, cell, look));
        }
    }
    // The note gives way before a record arrives in its place.
    let framed_end = framed.copies.iter().find(|it| it.broker == broker).map_or(0, |it| it.log.end.0);
    let own_end = copy.log.end.0.max(framed_end);
    // A log must not claim to be behind the record that is on its way to the leader.
    let is_behind = own_end <= first && row.view.copies.iter().any(|it| it.log.end > copy.log.end);
    let note = if is_behind && first > 0 && copy.log.end.0 < end {
        Some(Phrase::new(
            [canvas.count("row.behind", end - copy.log.end.0), canvas.say("row.behind.short")],
            if copy.in_isr { Paint::Lead } else { Paint::Bad },
        ))
    } else {
        (own_end + first == 0 || end == start).then(|| Phrase::new([canvas.say("row.empty")], Paint::Quiet))
    };
    if let Some(note) = note {
        let text = note.shape(area.at(0.0, 0.5).by(SIGN + 2.0, 0.0), area.w - SIGN - 6.0, SMALL, false);
        canvas.add(format!("note {key} {broker}"), Layer::Record, Some(broker), vec![text]);
    }
    let hw = high_watermark(row.view).0;
    if state.has_details()
        && crowned(row.view) == Some(broker)
        && (first..=first + count).contains(&hw)
        && end > 0
    {
        legend::note(canvas, Entry::Watermark);
        let x = edge(hw) - RECORD_GAP / 2.0;
        let line = Curve::line(Point::new(x, area.y + 3.0), Point::new(x, area.bottom() - 3.0));
        canvas.add(
            format!("hw {key}"),
            Layer::Marker,
            Some(broker),
            vec![Shape::curve(line, Paint::Ink, 2.5)],
        );
    }
}

/// Tells the legend how this record looks.
fn explain(canvas: &mut Canvas<'_>, cell: &CellView) {
    if cell.record.is_some_and(|it| it.is_no_op()) {
        return legend::note(canvas, Entry::NoOp);
    }
    legend::note_record(canvas, cell.epoch.0 as u8);
}

/// One record with its offset. It always has the same number of shapes, so that it can turn from hatched to solid.
pub(crate) fn record(area: Rect, cell: &CellView, look: Look) -> Vec<Shape> {
    let (mut fill, mut ink) = (Paint::Record(cell.epoch.0 as u8), Paint::Ink);
    // The entry that a new Raft leader appends is not a record that anybody wrote or reads.
    let is_no_op = cell.marker.is_none() && cell.record.is_some_and(|it| it.is_no_op());
    let mut text = match (is_no_op, cell.tombstone) {
        (true, _) => "–".to_owned(),
        (_, true) => "∅".to_owned(),
        _ => cell.offset.to_string(),
    };
    let edge = Shape::rect(area, 6.0, Paint::None);
    let mut edge = edge.edged(if look.committed { Paint::None } else { Paint::Blue }, 1.5);
    match (cell.marker, cell.transaction) {
        _ if cell.removed => {
            (fill, text, edge) = (Paint::None, String::new(), edge.edged(Paint::Faint, 2.0).dotted())
        }
        _ if look.diverged => edge = edge.edged(Paint::Bad, 2.5),
        _ if look.offline => (fill, ink, edge) = (Paint::Line, Paint::Quiet, edge.edged(Paint::None, 0.0)),
        (None, _) if is_no_op => (fill, ink) = (Paint::Bed, Paint::Quiet),
        (Some(TransactionFate::Committed), _) => {
            (fill, ink, text) = (Paint::Ok, Paint::Panel, "✓".to_owned())
        }
        (Some(_), _) => (fill, ink, text) = (Paint::Bad, Paint::Panel, "×".to_owned()),
        (None, Some(TransactionFate::Open)) => {
            (fill, edge) = (Paint::LeadBed, edge.edged(Paint::Lead, 1.5).dashed())
        }
        (None, Some(TransactionFate::Aborted)) => (fill, edge) = (Paint::BadBed, edge.edged(Paint::Bad, 1.5)),
        _ => {}
    }
    let is_hatched = !look.committed && !cell.removed && cell.marker.is_none();
    let text = if area.w < 20.0 { String::new() } else { fit_number(&text, area.w - 2.0, SMALL) };
    vec![
        Shape::rect(area, 6.0, fill),
        Shape::rect(area, 6.0, Paint::Hatch).faded(f64::from(u8::from(is_hatched))),
        edge,
        Shape::text(area.middle(), text, SMALL, ink).bold().centred(),
    ]
}

/// The size of a record that travels to or from this slot, around the origin.
pub(crate) fn parcel(grid: &super::Grid, slot: Rect) -> Rect {
    Rect::around(Point::default(), slot.w.min(grid.token), PARCEL.min(grid.token))
}
