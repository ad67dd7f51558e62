//! A replica in a row: a shelf with the sign of its role and its latest records.

use super::legend::Entry;
use super::log;
use super::phrase::{Phrase, align_right};
use super::state::{Row, State};
use super::{Drawing, describe};
use crate::geometry::{Point, Rect};
use crate::parts::figure::{self, CROWN_KEY, Rank};
use crate::parts::ground;
use crate::parts::landmarks::Landmark;
use crate::picture::icons::{CROSS, CROWN, DOT, GAP, PAUSE};
use crate::picture::layout::{space, stroke};
use crate::picture::place::{Place, Replica};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::partitions::crowned;
use kraftscope_core::view::{Health, RaftRoleView, ReplicaRole, ReplicaView};

/// An exclamation mark.
pub(super) const ALERT: &str = "M-2.5-10H2.5L1.5 3H-1.5ZM-2 5.5H2V9.5H-2Z";
/// Three dots, for a replica that waits for votes.
const DOTS: &str = "M-11-2H-6V3H-11ZM-2.5-2H2.5V3H-2.5ZM6-2H11V3H6Z";
/// The width of the sign at the start of a replica.
const SIGN_WIDTH: f64 = 32.0;
/// Below this width, a shelf has that sign on its corner instead.
const CORNER_BELOW: f64 = 124.0;
/// The scales of the sign within a shelf, and on its corner.
pub(super) const SCALE: f64 = 0.8;
const CORNER_SCALE: f64 = 0.62;
/// The height of an icon of scale 1.
const ICON_HEIGHT: f64 = 20.0;
/// The space above and below the records.
const RECORD_MARGIN: f64 = 4.0;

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

    /// The entry of a shelf that has its sign inside, or else on its corner.
    fn legend_entry(self, has_sign_inside: bool) -> Option<Entry> {
        let meaning = match (self.key, self.icon) {
            ("row.stale", _) => "stale-leader",
            ("row.synced", _) => "legend.synced",
            ("row.cut-off", CROWN) => "row.leader-cut-off.short",
            // The legend always has the leader's crown.
            (_, CROWN) => return None,
            _ => self.key,
        };
        let is_bare = self.icon == DOT && !has_sign_inside;
        Some(if is_bare { Entry::InSync(meaning) } else { Entry::Icon(self.icon, self.paint, meaning) })
    }

    /// A leader's shelf is gold.
    fn shelf(self, area: Rect) -> Shape {
        let shelf = ground::shelf(area, if self.is_up { Health::Up } else { Health::Down });
        if self.paint == Paint::Lead {
            Shape { fill: Paint::LeadBed, ..shelf.edged(Paint::Gold, stroke::THIN) }
        } else {
            shelf
        }
    }

    /// The same with an edge that repeats whether it is in sync.
    pub(super) fn edged_shelf(self, area: Rect) -> Shape {
        match self.paint {
            _ if self.is_out_of_sync => ground::outside_isr(self.shelf(area)),
            _ if self.key == "down" => self.shelf(area).edged(Paint::Bad, stroke::THIN),
            Paint::Ok => Shape { fill: Paint::OkBed, ..self.shelf(area).edged(Paint::Ok, 1.0) },
            _ => self.shelf(area),
        }
    }

    /// Draws the sign of a replica. A crown is an item of its own, so that it can travel.
    pub(super) fn draw_sign(self, drawing: &mut Drawing<'_>, replica: Replica, centre: Point, scale: f64) {
        let prefix = if self.icon == CROWN { CROWN_KEY } else { "role" };
        let shapes = vec![sign(self.icon, self.paint, centre, scale)];
        drawing.canvas.add(
            format!("{prefix} {}", Place::from(replica)),
            Layer::Front,
            Some(replica.broker),
            shapes,
        );
    }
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

/// A replica with its records. The last `host_width` of it names its broker.
pub(super) fn open(
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    row: &Row<'_>,
    copy: &ReplicaView,
    mut area: Rect,
    host_width: f64,
) -> Replica {
    let replica = add_target(drawing, row, copy, [area; 3]);
    let role = Role::of(state, row, copy);
    let is_narrow = area.w - host_width < CORNER_BELOW;
    if let Some(entry) = role.legend_entry(!is_narrow) {
        drawing.legend.note(entry);
    }
    if role.is_out_of_sync && role.icon != ALERT {
        drawing.legend.note(Entry::OutOfSync);
    }
    let mut shapes = vec![role.edged_shelf(area)];
    let corner = area.at(0.0, 0.0).by(space::NORMAL, -1.0);
    let start = area.cut_left(if is_narrow { space::NORMAL } else { SIGN_WIDTH });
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
    if !is_narrow {
        role.draw_sign(drawing, replica, start.middle().by(-1.0, 0.0), SCALE);
    } else if role.icon != DOT {
        role.draw_sign(drawing, replica, corner, CORNER_SCALE);
    }
    area.cut_right(space::HAIR);
    log::draw(state, drawing, row, copy, area.inset(0.0, RECORD_MARGIN), None);
    replica
}
