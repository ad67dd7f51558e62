//! A replica in a row: a shelf with the sign of its role, and its latest records or that role in words.

use super::legend::Entry;
use super::log;
use super::phrase::{Phrase, advance, align_right};
use super::state::{Row, State};
use super::{Drawing, describe};
use crate::geometry::{Point, Rect};
use crate::parts::figure::{self, CROWN_KEY, Rank};
use crate::parts::landmarks::Landmark;
use crate::parts::{self, ground};
use crate::picture::icons::{CROSS, CROWN, DOT, GAP, HEART, PAUSE};
use crate::picture::layout::{space, stroke};
use crate::picture::place::{Place, Replica};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::partitions::crowned;
use kraftscope_core::beats::{Cargo, Pulse};
use kraftscope_core::view::{Health, RaftRoleView, ReplicaRole, ReplicaView};

/// An exclamation mark.
pub(super) const ALERT: &str = "M-2.5-10H2.5L1.5 3H-1.5ZM-2 5.5H2V9.5H-2Z";
/// Three dots, for a replica that waits for votes.
const DOTS: &str = "M-11-2H-6V3H-11ZM-2.5-2H2.5V3H-2.5ZM6-2H11V3H6Z";
/// The width of the sign at the start of a replica.
const SIGN_WIDTH: f64 = 32.0;
/// The scales of that sign in a replica with records, and in a thin one.
const OPEN_SCALE: f64 = 0.8;
const THIN_SCALE: f64 = 0.65;
/// The height of an icon of scale 1.
const ICON_HEIGHT: f64 = 20.0;
/// The space above and below the records.
const RECORD_MARGIN: f64 = 5.0;
/// How often the heart of a thin replica beats in one wait, its least scale and how much it swells.
const HEARTBEATS: f64 = 8.0;
const HEART_SCALE: f64 = 0.45;
const HEART_SWELL: f64 = 0.2;

#[derive(Clone, Copy)]
pub(super) struct Role {
    pub(super) key: &'static str,
    pub(super) icon: &'static str,
    pub(super) paint: Paint,
    pub(super) is_up: bool,
    pub(super) is_out_of_sync: bool,
}

impl Role {
    pub(super) fn of(state: &State<'_>, row: &Row<'_>, copy: &ReplicaView) -> Role {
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
            Health::Up if state.is_isolated(copy.broker) => ("row.cut-off", GAP, Paint::Bad),
            Health::Up if state.is_raft() && state.scene.is_peer(copy.broker) && copy.leader.is_none() => {
                ("belief.unknown", crate::picture::icons::QUESTION, Paint::Heart)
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

    /// The rank of a broker that has only this replica.
    pub(super) fn rank(self) -> Rank {
        match (self.icon, self.paint) {
            (CROWN, Paint::Bad) => Rank::StaleLeader,
            (CROWN, _) => Rank::Leader,
            _ => Rank::Plain,
        }
    }

    /// A leader's shelf is gold.
    pub(super) fn shelf(self, area: Rect) -> Shape {
        let shelf = ground::shelf(area, if self.is_up { Health::Up } else { Health::Down });
        if self.paint == Paint::Lead {
            Shape { fill: Paint::LeadBed, ..shelf.edged(Paint::Gold, stroke::THIN) }
        } else {
            shelf
        }
    }

    /// The same with the words of a small cluster on it. Its edge repeats whether it is in sync.
    pub(super) fn worded_shelf(self, area: Rect) -> Shape {
        match self.paint {
            _ if self.is_out_of_sync => outside_isr(self.shelf(area)),
            _ if self.key == "down" => self.shelf(area).edged(Paint::Bad, stroke::THIN),
            Paint::Ok => self.shelf(area).edged(Paint::Ok, 1.0),
            _ => self.shelf(area),
        }
    }

    /// The same in a dense layout, which has no words to say that a replica is not in the ISR.
    fn dense_shelf(self, area: Rect) -> Shape {
        if self.is_out_of_sync { outside_isr(self.shelf(area)) } else { self.shelf(area) }
    }

    fn icon_without_crown(self) -> &'static str {
        match self.key {
            "down" => CROSS,
            "frozen" => PAUSE,
            "row.cut-off" => GAP,
            "row.stale" => ALERT,
            _ => DOT,
        }
    }

    /// Draws the sign of a replica with records. A crown is an item of its own, so that it can travel.
    pub(super) fn draw_sign(self, drawing: &mut Drawing<'_>, replica: Replica, centre: Point) {
        let place = Place::from(replica);
        let (prefix, layer, icon) = match self.icon {
            CROWN if drawing.crowns_brokers => ("role", Layer::Body, self.icon_without_crown()),
            CROWN => (CROWN_KEY, Layer::Front, CROWN),
            icon => ("role", Layer::Body, icon),
        };
        let shapes = vec![sign(icon, self.paint, centre, OPEN_SCALE)];
        drawing.canvas.add(format!("{prefix} {place}"), layer, Some(replica.broker), shapes);
    }
}

/// The shelf of a replica that is not in the ISR.
pub(super) fn outside_isr(shelf: Shape) -> Shape {
    shelf.edged(Paint::Bad, stroke::THIN).dashed()
}

/// An icon in this colour. A crown looks like a figure's crown.
pub(super) fn sign(icon: &'static str, paint: Paint, centre: Point, scale: f64) -> Shape {
    let crown = |rank, health| figure::crown(Rect::around(centre, 0.0, ICON_HEIGHT * scale), rank, health);
    match (icon, paint) {
        (CROWN, Paint::Lead) => crown(Rank::Leader, Health::Up),
        (CROWN, Paint::Bad) => crown(Rank::StaleLeader, Health::Up),
        (CROWN, _) => crown(Rank::Leader, Health::Down),
        _ => Shape::icon(icon, centre, scale, paint),
    }
}

/// All of `area` can be clicked, but only the `shelf` glows. The sign of the replica's role is at the start of `line`.
pub(super) fn add_target(
    drawing: &mut Drawing<'_>,
    row: &Row<'_>,
    copy: &ReplicaView,
    [area, shelf, line]: [Rect; 3],
) -> Replica {
    let replica = Replica { partition: row.view.partition, broker: copy.broker };
    let description = describe::replica(&drawing.canvas, row.view, copy);
    drawing.anchor(replica, shelf);
    drawing.canvas.target(Hit::Replica(replica.partition, replica.broker), area, description);
    let landmark = if crowned(row.view) == Some(copy.broker) || copy.role == ReplicaRole::Leader {
        Landmark::Crown(Some(replica.partition), copy.broker)
    } else if copy.raft.is_some() {
        Landmark::HighWatermark(replica.partition)
    } else {
        Landmark::Membership(replica.partition, copy.broker)
    };
    // A narrow replica needs all of its area for its menu.
    if area.w > 2.0 * SIGN_WIDTH {
        drawing.canvas.landmark(landmark, Rect { w: SIGN_WIDTH - space::TIGHT, ..line });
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
    let replica = add_target(drawing, row, copy, [area; 3]);
    let role = Role::of(state, row, copy);
    let mut shapes = vec![role.dense_shelf(area)];
    shapes.push(sign(role.icon, role.paint, area.cut_left(SIGN_WIDTH - space::HAIR).middle(), THIN_SCALE));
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
    drawing.canvas.attribute(replica);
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
    let replica = add_target(drawing, row, copy, [area; 3]);
    let role = Role::of(state, row, copy);
    if let Some(entry) = role.legend_entry() {
        drawing.legend.note(entry);
    }
    if role.is_out_of_sync && role.icon != ALERT {
        drawing.legend.note(Entry::OutOfSync);
    }
    let mut shapes = vec![role.dense_shelf(area)];
    let start = area.cut_left(SIGN_WIDTH);
    drawing.grid.replicas.push((replica, start.at(0.5, 0.0)));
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
    drawing.canvas.attribute(replica);
    role.draw_sign(drawing, replica, start.middle().by(-1.0, 0.0));
    area.cut_right(space::HAIR);
    log::draw(state, drawing, row, copy, area.inset(0.0, RECORD_MARGIN), None);
}
