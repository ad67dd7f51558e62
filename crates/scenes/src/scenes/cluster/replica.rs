//! A replica in a row: the sign of its role, and its latest records or that role in words.

use super::legend::Entry;
use super::phrase::{Phrase, advance, align_right};
use super::state::{Condition, Row, State};
use super::{Drawing, SMALL, describe};
use crate::canvas::{Canvas, Cell};
use crate::geometry::{Curve, Rect};
use crate::hearsay;
use crate::icons::{CROSS, CROWN, DOT, HEART, PAUSE};
use crate::landmarks::Landmark;
use crate::layout::{radius, space, stroke};
use crate::partitions::{crowned, high_watermark};
use crate::parts::small_record::record;
use crate::parts::{self, look, record_label};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::place::Replica;
use crate::text::bold_width_of;
use kraftscope_core::beats::{Cargo, Pulse};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::view::{Health, PartitionView, RaftRoleView, ReplicaRole, ReplicaView};

/// An exclamation mark.
pub(super) const ALERT: &str = "M-2.5-10H2.5L1.5 3H-1.5ZM-2 5.5H2V9.5H-2Z";
/// A line that is broken in the middle, for something that is cut off.
pub(super) const BROKEN: &str = "M-12-2H-5V2H-12ZM5-2H12V2H5ZM1.5-10H5L-1.5 10H-5Z";
/// Three dots, for a replica that waits for votes.
const DOTS: &str = "M-11-2H-6V3H-11ZM-2.5-2H2.5V3H-2.5ZM6-2H11V3H6Z";
/// The width of the sign at the start of a replica.
const SIGN_WIDTH: f64 = 32.0;
const OPEN: Style = Style { radius: 10.0, sign_scale: 0.8 };
const THIN: Style = Style { radius: radius::RECORD, sign_scale: 0.65 };
const RECORD_GAP: f64 = 3.0;
/// The space above and below the records.
const RECORD_MARGIN: f64 = 5.0;
/// The least width of a record in a log.
const MIN_RECORD_WIDTH: f64 = 28.0;
/// A greater offset shows only its last digits.
const MAX_WHOLE_OFFSET: u64 = 999_999;
/// How often the heart of a thin replica beats in one wait, its least scale and how much it swells.
const HEARTBEATS: f64 = 8.0;
const HEART_SCALE: f64 = 0.45;
const HEART_SWELL: f64 = 0.2;

struct Style {
    radius: f64,
    sign_scale: f64,
}

#[derive(Clone, Copy)]
struct Role {
    key: &'static str,
    icon: &'static str,
    paint: Paint,
    is_up: bool,
    is_out_of_sync: bool,
}

impl Role {
    fn of(state: &State<'_>, row: &Row<'_>, copy: &ReplicaView) -> Role {
        let health = state.scene.health(row.view.partition, copy);
        let leads = crowned(row.view) == Some(copy.broker);
        let raft_role = copy.raft.as_ref().map(|raft| raft.role);
        let is_candidate = matches!(raft_role, Some(RaftRoleView::Candidate | RaftRoleView::Prospective));
        let is_out_of_sync = !copy.in_isr && !state.is_raft();
        let (key, icon, paint) = match health {
            Health::Down => ("down", if leads { CROWN } else { CROSS }, Paint::Quiet),
            Health::Paused => ("frozen", if leads { CROWN } else { PAUSE }, Paint::Quiet),
            // A red crown is a stale leader's, and this one has no successor yet.
            Health::Up if leads && state.is_isolated(copy.broker) => ("row.cut-off", CROWN, Paint::Quiet),
            Health::Up if leads => ("leader", CROWN, Paint::Lead),
            Health::Up if copy.role == ReplicaRole::Leader => ("row.stale", CROWN, Paint::Bad),
            Health::Up if state.is_isolated(copy.broker) => ("row.cut-off", BROKEN, Paint::Bad),
            Health::Up if state.is_raft() && state.scene.is_peer(copy.broker) && copy.leader.is_none() => {
                ("belief.unknown", crate::icons::QUESTION, Paint::Heart)
            }
            Health::Up if is_candidate => ("candidate", DOTS, Paint::Blue),
            Health::Up if is_out_of_sync => ("row.lagging", ALERT, Paint::Bad),
            Health::Up => (if state.is_raft() { "follower" } else { "row.synced" }, DOT, Paint::Ok),
        };
        Role { key, icon, paint, is_up: health == Health::Up, is_out_of_sync }
    }

    fn legend_entry(self) -> Option<Entry> {
        let meaning = match (self.key, self.icon) {
            ("row.stale", _) => "stale-leader",
            ("row.synced", _) => "legend.synced",
            ("row.cut-off", CROWN) => "row.leader-cut-off.short",
            // The legend always has the leader's crown.
            (_, CROWN) => return None,
            _ => self.key,
        };
        Some(Entry::Icon(self.icon, self.paint, meaning))
    }

    /// The replica's frame and sign.
    fn shapes(self, mut area: Rect, style: Style) -> Vec<Shape> {
        let body = Shape::rect(area, style.radius, if self.is_up { Paint::Panel } else { Paint::Bed });
        let body = match self.paint {
            _ if self.is_out_of_sync => body.edged(Paint::Bad, stroke::THIN),
            Paint::Quiet => body.edged(Paint::Faint, stroke::THIN),
            Paint::Lead => body.edged(self.paint, stroke::MEDIUM),
            _ => body.edged(self.paint, stroke::THIN),
        };
        vec![
            body,
            Shape::icon(
                self.icon,
                area.cut_left(SIGN_WIDTH - space::TIGHT).middle(),
                style.sign_scale,
                self.paint,
            ),
        ]
    }
}

fn add_target(drawing: &mut Drawing<'_>, row: &Row<'_>, copy: &ReplicaView, area: Rect) -> Replica {
    let replica = Replica { partition: row.view.partition, broker: copy.broker };
    let description = describe::replica(&drawing.canvas, row.view, copy);
    drawing.target(replica, Hit::Replica(replica.partition, replica.broker), area, description);
    let sign = if crowned(row.view) == Some(copy.broker) || copy.role == ReplicaRole::Leader {
        Landmark::Crown(Some(replica.partition), copy.broker)
    } else if copy.raft.is_some() {
        Landmark::HighWatermark(replica.partition)
    } else {
        Landmark::Membership(replica.partition, copy.broker)
    };
    // A narrow replica needs all of its area for its menu.
    if area.w > 2.0 * SIGN_WIDTH {
        drawing.canvas.landmark(sign, Rect { w: SIGN_WIDTH - space::TIGHT, ..area });
    }
    replica
}

/// A replica with its role in words.
pub(super) fn thin(
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    row: &Row<'_>,
    copy: &ReplicaView,
    mut area: Rect,
) {
    add_target(drawing, row, copy, area);
    let role = Role::of(state, row, copy);
    let mut shapes = role.shapes(area, THIN);
    area.cut_left(SIGN_WIDTH - space::HAIR);
    let text = Phrase::new([drawing.canvas.stage.text(role.key)], role.paint).optional().regular(area);
    advance(&mut area, &text, space::TIGHT);
    shapes.push(text);
    // A thin row has no gutter, so a Raft follower's heartbeats show as a beating heart.
    let is_heard = |pulse: &Pulse| {
        pulse.cargo == Cargo::Heartbeat && Some(pulse.from) == row.view.leader && pulse.to == copy.broker
    };
    if let Some(beat) = state.scene.beat
        && beat.is_lapse()
        && area.w >= area.h
        && beat.pulses.iter().any(is_heard)
    {
        let progress = 1.0 - parts::remaining(beat.from.time, beat.to.time, state.scene.time);
        let scale = HEART_SCALE + HEART_SWELL * (progress * HEARTBEATS).fract();
        shapes.push(Shape::icon(HEART, area.cut_right(area.h).middle(), scale, Paint::Heart));
    }
    drawing.canvas.add(
        format!("thin {} {}", row.place(), copy.broker),
        Layer::Body,
        Some(copy.broker),
        shapes,
    );
}

/// A replica with its records. The last `host_width` of it names its broker.
pub(super) fn open(
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    row: &Row<'_>,
    copy: &ReplicaView,
    mut area: Rect,
    host_width: f64,
) {
    let replica = add_target(drawing, row, copy, area);
    let role = Role::of(state, row, copy);
    if let Some(entry) = role.legend_entry() {
        drawing.legend.note(entry);
    }
    if role.is_out_of_sync && role.icon != ALERT {
        drawing.legend.note(Entry::OutOfSync);
    }
    let mut shapes = role.shapes(area, OPEN);
    drawing.grid.replicas.push((replica, area.cut_left(SIGN_WIDTH).at(0.5, 0.0)));
    if host_width > 0.0 {
        let line = area.cut_right(host_width).inset(space::NORMAL, 0.0);
        let name = Phrase::new([drawing.canvas.name(copy.broker)], Paint::Quiet);
        shapes.push(align_right(name.regular(line), line));
    }
    drawing.canvas.add(
        format!("replica {} {}", row.place(), copy.broker),
        Layer::Body,
        Some(copy.broker),
        shapes,
    );
    area.cut_right(space::HAIR);
    records(state, drawing, row, copy, area.inset(0.0, RECORD_MARGIN));
}

/// The offsets that a row shows. Its replicas have them in the same places, except for a deposed leader whose log is so
/// long that it would push the leader's records out of view.
struct Window<'v> {
    /// The partition in the view for which logs are scrolled.
    framed: &'v PartitionView,
    /// The least start and the greatest end of its logs.
    start: u64,
    end: u64,
    first: u64,
    count: u64,
    record_width: f64,
}

impl<'v> Window<'v> {
    fn of(state: &State<'v>, row: &Row<'v>, broker: NodeId, width: f64) -> Window<'v> {
        let mut partitions = state.scene.framing.partitions.iter();
        let framed = partitions.find(|other| other.partition == row.view.partition).unwrap_or(row.view);
        let end = framed.copies.iter().map(|copy| copy.log.end.0).max().unwrap_or(0);
        let start = framed.copies.iter().map(|copy| copy.log.start.0).min().unwrap_or(0);
        let text_width = bold_width_of(&end.min(MAX_WHOLE_OFFSET).to_string(), SMALL);
        let record_width = (text_width + space::NORMAL).max(MIN_RECORD_WIDTH).round();
        let count = ((width / (record_width + RECORD_GAP)) as u64).clamp(1, crate::CELLS.into());
        let leader_end =
            framed.shown().filter(|_| state.scene.belief.is_none()).map_or(end, |it| it.log.end.0);
        let sharing =
            framed.copies.iter().filter(|copy| copy.broker == broker || copy.log.end.0 < leader_end + count);
        let end = sharing.map(|copy| copy.log.end.0).max().unwrap_or(end);
        // A point of view has a question mark after the records that it knows of.
        let spare = u64::from(state.scene.belief.is_some() && count > 1);
        let first = (end + spare).saturating_sub(count).max(start.min(end));
        Window { framed, start, end, first, count, record_width }
    }

    fn cell(&self, log: Rect, offset: Offset) -> Rect {
        let x = log.x + (offset.0 - self.first) as f64 * (self.record_width + RECORD_GAP);
        Rect { x, w: self.record_width, ..log }
    }

    /// What a log says if none of its records is in the window.
    fn note(&self, canvas: &Canvas<'_>, row: &Row<'_>, copy: &ReplicaView) -> Option<Phrase> {
        // The note disappears before a record arrives in its place.
        let framed = self.framed.copies.iter().find(|other| other.broker == copy.broker);
        let own_end = copy.log.end.max(framed.unwrap_or(copy).log.end).0;
        // A log must not claim to be behind the record that is travelling to the leader.
        let is_behind =
            own_end <= self.first && row.view.copies.iter().any(|other| other.log.end > copy.log.end);
        let distance =
            self.framed.shown().map_or(0, |leader| leader.log.end.0.saturating_sub(copy.log.end.0));
        if is_behind && self.first > 0 && distance > 0 {
            let texts = [canvas.stage.count("row.behind", distance), canvas.stage.text("row.behind.short")];
            return Some(Phrase::new(texts, if copy.in_isr { Paint::Lead } else { Paint::Bad }));
        }
        let is_empty = own_end + self.first == 0 || self.end == self.start;
        is_empty.then(|| Phrase::new([canvas.stage.text("row.empty")], Paint::Quiet))
    }
}

fn records(state: &State<'_>, drawing: &mut Drawing<'_>, row: &Row<'_>, copy: &ReplicaView, log: Rect) {
    let Drawing { canvas, legend, .. } = drawing;
    let broker = copy.broker;
    let replica = Replica { partition: row.view.partition, broker };
    let window = Window::of(state, row, broker, log.w);
    let mut has_removed = false;
    for offset in (window.first..window.first + window.count).map(Offset) {
        let area = window.cell(log, offset);
        canvas.cells.push(Cell { replica, offset, area });
        if canvas.removed.contains(&(replica, offset)) {
            has_removed = true;
        } else if let Some(cell) = copy.log.cells.iter().find(|cell| cell.offset == offset) {
            let look = look(state.scene, row.view, copy, cell);
            let colour = canvas.palette.colour(cell.epoch.0);
            legend.note_record(cell, colour);
            if look.diverged {
                legend.note(Entry::Diverged(colour));
            }
            let key = format!("record {} {broker} {offset} {}", row.place(), cell.epoch);
            canvas.add(key, Layer::Record, Some(broker), record(area, cell, colour, look));
            canvas.target(
                Hit::Record(replica.partition, broker, offset),
                area,
                record_label(canvas, cell, look),
            );
        } else if state.scene.is_peer(broker) && offset.0 <= copy.log.end.0.max(window.first) {
            hearsay::unknown_records(canvas, replica, area);
        }
    }
    if copy.log.start.0 < window.first && window.first < copy.log.end.0 {
        legend.note(Entry::Earlier);
        parts::earlier_records(canvas, replica, window.cell(log, Offset(window.first)));
    }
    if !has_removed
        && !state.scene.is_peer(broker)
        && let Some(note) = window.note(canvas, row, copy)
    {
        let text = note.optional().regular(log.inset(space::HAIR, 0.0));
        canvas.add(format!("note {} {broker}", row.place()), Layer::Record, Some(broker), vec![text]);
    }
    let hw = high_watermark(row.view);
    let is_in_window = window.end > 0 && (window.first..=window.first + window.count).contains(&hw.0);
    let is_stalled = row.condition == Condition::Waiting && state.scene.stage.hidden.is_empty();
    if (state.has_details() || is_stalled)
        && crowned(row.view) == Some(broker)
        && is_in_window
        && copy.log.hw.is_some()
    {
        legend.note(Entry::Watermark);
        let next = window.cell(log, hw).grow(RECORD_GAP / 2.0);
        let line =
            Shape::curve(Curve::line(next.at(0.0, 0.0), next.at(0.0, 1.0)), Paint::Ink, stroke::MEDIUM);
        canvas.landmark(Landmark::HighWatermark(replica.partition), Rect { w: 0.0, ..next });
        canvas.add(format!("hw {}", row.place()), Layer::Marker, Some(broker), vec![line]);
    }
}
