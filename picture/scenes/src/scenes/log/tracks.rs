//! The tracks between the log and the rest, and those between its records.

use super::Log;
use super::grid::Grid;
use super::layout::Areas;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::tracks::{Delivery, LabelArea, Route, Shipment, Tracks, Way};
use crate::parts::wires::{self, Current};
use crate::parts::{tier, token};
use crate::picture::layout::space;
use crate::picture::place::{Place, Replica};
use crate::picture::{Layer, Paint, Shape};
use crate::script::{Load, Replacement, Token, Track, Trip};
use crate::state::partitions::record_name;
use crate::text::bold_width_of;
use kraftscope_core::id::{NodeId, NodeKind, Offset};

/// The size of a record on a wire.
const PARCEL_WIDTH: f64 = 68.0;
const PARCEL_HEIGHT: f64 = 38.0;
/// Its height in the gutter.
const NARROW_PARCEL_HEIGHT: f64 = 24.0;

#[derive(Debug)]
pub(super) struct LogTracks {
    replica: Replica,
    /// The first local offset.
    start: Offset,
    grid: Grid,
    body: Rect,
    /// The strip below the log, or the gutter next to it.
    strip: Rect,
    peers: Vec<Peer>,
    /// Where the next segment will be in the remote tier.
    next_segment: Rect,
    /// The offsets that this beat's messages carry.
    loads: Vec<(Trip, Offset)>,
}

/// A client or the remote tier.
#[derive(Clone, Copy, Debug)]
struct Peer {
    place: Place,
    /// What its wire ends at.
    end: Rect,
    /// The offset at which its wire meets the log, unless a record is on its way.
    offset: Offset,
}

impl LogTracks {
    pub(super) fn new(scene: &Scene<'_, '_>, log: Log<'_>, grid: Grid, areas: &Areas) -> LogTracks {
        let loads = scene
            .script
            .messages
            .iter()
            .filter_map(|message| Some((message.trip, message.load()?.offset()?)));
        LogTracks {
            replica: log.replica(),
            start: log.copy.log.start,
            grid,
            body: areas.log.body,
            strip: areas.track,
            peers: Vec::new(),
            next_segment: Rect::default(),
            loads: loads.collect(),
        }
    }

    pub(super) fn connect(&mut self, client: NodeId, end: Rect, offset: Offset) {
        self.peers.push(Peer { place: client.into(), end, offset });
    }

    pub(super) fn connect_store(&mut self, segments: Rect, next_segment: Rect) {
        self.peers.push(Peer { place: Place::Store, end: segments, offset: self.start });
        self.next_segment = next_segment;
    }

    /// The wire that stays between a client and the offset that it writes or reads next.
    pub(super) fn draw_wire(&self, canvas: &mut Canvas<'_>, client: NodeId, current: Current) {
        let broker = self.replica.broker;
        let (from, to) =
            if client.kind() == NodeKind::Producer { (client, broker) } else { (broker, client) };
        let trip = Trip { from: from.into(), to: to.into(), track: Track::Link };
        let Some(route) = self.route(canvas, trip) else { return };
        canvas.wires.push(route.path);
        canvas.add(
            format!("link {client} {broker}"),
            Layer::Wire,
            Some(client),
            wires::shapes(route.path, current),
        );
        canvas.explain(client, |canvas| {
            let wire = canvas.stage.count("say.wire", canvas.stage.words.node(broker));
            let state = (current == Current::Dead).then(|| canvas.stage.text("say.wire.idle"));
            canvas.stage.listed([wire].into_iter().chain(state))
        });
    }

    fn is_log(&self, place: Place) -> bool {
        place.node() == Some(self.replica.broker)
    }

    /// The other end of a trip to or from the log.
    fn peer(&self, trip: Trip) -> Option<Peer> {
        let is_other_end = |place| {
            (self.is_log(trip.from) && trip.to == place) || (self.is_log(trip.to) && trip.from == place)
        };
        self.peers.iter().copied().find(|peer| is_other_end(peer.place))
    }

    /// The offset of the record that travels between the log and a peer in this beat.
    fn load_offset(&self, peer: Peer) -> Option<Offset> {
        self.loads.iter().find(|(trip, _)| [trip.from, trip.to].contains(&peer.place)).map(|load| load.1)
    }

    /// A trip's wire, from the log to the other end. `segment` is its box in the remote tier, if that is known.
    fn wire(&self, canvas: &Canvas<'_>, trip: Trip, segment: Option<Rect>) -> Option<Curve> {
        let peer = self.peer(trip)?;
        let load = self.load_offset(peer);
        let offset = load.unwrap_or(peer.offset);
        if canvas.narrow {
            let y = self.grid.cell(offset).middle().y;
            let x = self.strip.middle().x;
            let side = peer.end.at(1.0, 0.5);
            let corners = [Point::new(self.body.right(), y), Point::new(x, y), Point::new(x, side.y), side];
            return Some(Curve::bends(&corners));
        }
        let mut to = peer.end.at(0.5, 0.0);
        // A reader at the end of the log shares that cell with the writers.
        let port = match peer.place.node().map(NodeId::kind) {
            Some(NodeKind::Producer) => -space::NORMAL,
            Some(_) => space::NORMAL,
            None => {
                let segment = segment.or_else(|| tier::segment_area(canvas, load?));
                to.x = segment.unwrap_or(self.next_segment).middle().x;
                0.0
            }
        };
        let column = self.grid.column(offset);
        // Below a record, a waiting reader's wire would seem to deliver it.
        let is_waiting =
            load.is_none() && peer.place.node().is_some_and(|node| node.kind() == NodeKind::Consumer);
        let from = if is_waiting {
            Point::new(self.grid.cell(offset).x, column.bottom())
        } else {
            column.at(0.5, 1.0).by(port, 0.0)
        };
        // It leaves and arrives steeply, so that a record on it passes below the others.
        Some(Curve::Smooth([from, Point::new(from.x, to.y), Point::new(to.x, from.y), to]))
    }

    fn directed(&self, trip: Trip, wire: Curve) -> Curve {
        if self.is_log(trip.to) { wire.reversed() } else { wire }
    }

    /// The way of a record through the gutter. It enters its cell or its box if no other is in the way.
    fn narrow_way(&self, canvas: &Canvas<'_>, shipment: Shipment, wire: Curve) -> Way {
        let trip = shipment.trip;
        let in_gutter = |end: Point| Point::new(self.strip.middle().x, end.y);
        let mut corners = [wire.at(0.0), wire.at(0.0), wire.end(), wire.end()].map(in_gutter);
        let segment = if self.is_log(trip.to) { shipment.from_cell } else { shipment.to_cell };
        if let Some(segment) = segment
            && canvas.remote.iter().all(|other| other.area.x <= segment.x)
        {
            corners[3] = segment.middle();
        }
        if let Some(cell) = shipment.to_cell
            && self.is_log(trip.to)
            && trip.from != Place::Store
        {
            corners[0] = cell.middle();
        }
        self.directed(trip, Curve::bends(&corners)).into()
    }
}

impl Tracks for LogTracks {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        Some(Route::along(self.directed(trip, self.wire(canvas, trip, None)?)))
    }

    /// Above the wire's lower end, or else beyond either end.
    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        if canvas.narrow {
            return Vec::new();
        }
        let Some(wire) = self.wire(canvas, trip, None) else { return Vec::new() };
        let focus = wire.end();
        let in_log = wire.at(0.0);
        let clearance = PARCEL_WIDTH / 2.0 + space::TIGHT;
        let mut after = self.strip;
        let before = after.cut_left((in_log.x.min(focus.x) - clearance - after.x).max(0.0));
        after.cut_left(in_log.x.max(focus.x) + clearance - after.x);
        let above = Rect { h: canvas.fonts.label_height(1), ..self.strip };
        let areas = if in_log.x < focus.x { [after, above, before] } else { [before, above, after] };
        areas.map(|area| LabelArea { area, focus }).into()
    }

    /// A record continues from its wire into its cell, and a segment into its box.
    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        let trip = shipment.trip;
        let is_inbound = self.is_log(trip.to);
        let segment = if is_inbound { shipment.from_cell } else { shipment.to_cell };
        let wire = self.wire(canvas, trip, segment)?;
        if canvas.narrow {
            let size = Rect::around(Point::default(), self.strip.w, NARROW_PARCEL_HEIGHT);
            return Some(Delivery { path: self.narrow_way(canvas, shipment, wire), size: Some(size) });
        }
        let mut path = Way::from(self.directed(trip, wire));
        path.end = shipment.to_cell.map_or(path.end, |cell| cell.middle());
        if let Some(cell) = shipment.from_cell {
            path.start = cell.middle();
        }
        Some(Delivery { path, size: Some(Rect::around(Point::default(), PARCEL_WIDTH, PARCEL_HEIGHT)) })
    }

    /// A load whose name is too long for the gutter travels as an icon.
    fn load(&self, canvas: &Canvas<'_>, load: &Load, area: Rect, tone: Paint) -> Option<Vec<Shape>> {
        let name = match load {
            Load::Record { cell, .. } => record_name(canvas.stage, cell),
            Load::Segment(records) => format!("{}–{}", records.from, records.last()),
            Load::Partition(_) => return None,
        };
        let is_too_long = canvas.narrow && bold_width_of(&name, canvas.fonts.small) > area.w;
        is_too_long.then(|| token::sign(canvas, Token::Load(*load), tone))
    }

    fn replacement(&self, canvas: &Canvas<'_>, replacement: Replacement) -> Option<Curve> {
        let Replacement { replica, old, new } = replacement;
        let from = canvas.cell(replica, old)?.at(0.5, 1.0);
        let to = canvas.cell(replica, new)?.at(0.5, 1.0);
        let depth = self.grid.lines.padding + self.grid.lines.below;
        if !canvas.narrow {
            return Some(Curve::Smooth([
                from,
                from.by(0.0, depth),
                to.by(-space::LOOSE, depth + space::LOOSE),
                to,
            ]));
        }
        // Arrows to neighbouring records run side by side.
        let lane = space::HAIR + (new.0 % 2) as f64 * space::TIGHT;
        let below_from = from.by(0.0, depth - lane);
        let below_to = to.by(0.0, depth - lane);
        if self.grid.line(old) == self.grid.line(new) {
            return Some(Curve::bends(&[from, below_from, below_to, to]));
        }
        let x = self.strip.middle().x + lane;
        Some(Curve::bends(&[
            from,
            below_from,
            Point::new(x, below_from.y),
            Point::new(x, below_to.y),
            below_to,
            to,
        ]))
    }
}
