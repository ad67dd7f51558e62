//! The paths between the rows.
//!
//! A message about a partition uses the gutter of that column, which a client reaches over a lane above or below the
//! rows. Other messages use the ends of the rows: control on the left, and the rest over a bus on the right.

use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::tracks::{Delivery, Route, Shipment, Tracks, Way};
use crate::picture::layout::space;
use crate::picture::place::{Place, Replica};
use crate::scenes::cluster::grid::{ClientPort, along, find};
use crate::script::Trip;
use kraftscope_core::id::{NodeId, NodeKind};

/// How far the wire of a controller on a broker reaches to the left of the rows.
const CONTROL_REACH: f64 = 18.0;
const TOKEN_HEIGHT: f64 = 24.0;

#[derive(Debug)]
pub(super) struct Gutters {
    /// The port of the ring.
    pub(super) port: Option<Point>,
    /// The x of the track from a ring above the rows.
    pub(super) trunk: Option<f64>,
    /// The y of the lanes above and below the rows.
    pub(super) lanes: [f64; 2],
    pub(super) bus: f64,
    /// The width of a gutter.
    pub(super) gutter: f64,
    /// The ports at the left and the right end of each row.
    pub(super) brokers: Vec<(NodeId, [Point; 2])>,
    /// The port at the open end of each log.
    pub(super) replicas: Vec<(Replica, Point)>,
    pub(super) clients: Vec<(NodeId, ClientPort)>,
}

/// What is at one end of a trip, in the order in which a path is built.
#[derive(Clone, Copy)]
enum End {
    Ring(Point),
    Client(NodeId, ClientPort),
    /// A broker in its role as the controller.
    Controller([Point; 2]),
    /// A broker's row, and its replica if the trip is about one.
    Broker([Point; 2], Option<Point>),
}

impl End {
    const fn rank(self) -> u8 {
        match self {
            End::Ring(_) => 0,
            End::Client(..) => 1,
            End::Controller(_) => 2,
            End::Broker(..) => 3,
        }
    }
}

impl Gutters {
    fn end(&self, canvas: &Canvas<'_>, place: Place) -> Option<End> {
        let row = |node| find(&self.brokers, node);
        canvas.resolve(place, |place| match place {
            Place::Controllers | Place::ZooKeeper => self.port.map(End::Ring),
            Place::ControllerRole(node) => row(node).map(End::Controller),
            Place::Replica(replica) => Some(End::Broker(row(replica.broker)?, find(&self.replicas, replica))),
            Place::Node(node) if node.is_client() => Some(End::Client(node, find(&self.clients, node)?)),
            Place::Node(node) => Some(End::Broker(row(node)?, None)),
            _ => None,
        })
    }

    fn path(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Curve> {
        if trip.from.node().is_some() && trip.from.node() == trip.to.node() {
            return None;
        }
        let from = self.end(canvas, trip.from)?;
        let to = self.end(canvas, trip.to)?;
        if from.rank() <= to.rank() {
            self.between(from, to)
        } else {
            Some(self.between(to, from)?.reversed())
        }
    }

    fn between(&self, first: End, second: End) -> Option<Curve> {
        let via = |from: Point, x: f64, to: Point| {
            Curve::bends(&[from, Point::new(x, from.y), Point::new(x, to.y), to])
        };
        Some(match (first, second) {
            (End::Ring(port), End::Controller([left, _]) | End::Broker([left, _], _)) => match self.trunk {
                Some(x) => via(port, x, left),
                None => Curve::level(port, left),
            },
            (End::Client(id, client), End::Broker(_, Some(port))) => {
                self.over_lane(id, client, port.x + self.gutter / 2.0, port)
            }
            (End::Client(id, client), End::Controller([_, right]) | End::Broker([_, right], None)) => {
                if client.is_below {
                    self.over_lane(id, client, self.bus, right)
                } else {
                    via(client.port(), self.bus, right)
                }
            }
            (End::Controller([from, _]), End::Controller([to, _]) | End::Broker([to, _], _)) => {
                via(from, self.trunk.unwrap_or(from.x - CONTROL_REACH), to)
            }
            (End::Broker(_, Some(from)), End::Broker(_, Some(to))) if from.x == to.x => {
                via(from, from.x + self.gutter / 2.0, to)
            }
            (End::Broker([_, from], _), End::Broker([_, to], _)) => via(from, self.bus, to),
            _ => return None,
        })
    }

    /// The path from a client over its lane, and along the vertical track at `x` to a port.
    fn over_lane(&self, id: NodeId, client: ClientPort, x: f64, port: Point) -> Curve {
        let start = client.port();
        let y = self.lanes[usize::from(client.is_below || id.kind() == NodeKind::Consumer)];
        let mut points = vec![start];
        if client.is_below {
            points.push(Point::new(start.x, y));
        } else {
            points.extend([Point::new(self.bus, start.y), Point::new(self.bus, y)]);
        }
        points.extend([Point::new(x, y), Point::new(x, port.y), port]);
        Curve::bends(&points)
    }
}

impl Tracks for Gutters {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        self.path(canvas, trip).map(along)
    }

    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        let Route { path: wire, entry, exit } = self.route(canvas, shipment.trip)?;
        // Outside a log, a record stops on the wire, so that it covers no text.
        // A record that is read would cover those after it, so it then leaves from the end of its log.
        let is_last = |cell: &Rect| {
            let way = Rect::spanning(cell.at(1.0, 0.0), wire.at(0.0)).grow(-1.0);
            canvas.cells.iter().all(|other| !way.overlaps(&other.area))
        };
        let own = shipment.from_cell.filter(|cell| shipment.to_cell.is_some() || is_last(cell));
        let part = (own.map_or(entry, |_| 0.0), shipment.to_cell.map_or(exit, |_| 1.0));
        let start = own.map_or(wire.at(part.0), |cell| cell.middle());
        let end = shipment.to_cell.map_or(wire.at(part.1), |cell| cell.middle());
        let size =
            |cell: Rect| Rect::around(Point::default(), cell.w.min(self.gutter - space::HAIR), TOKEN_HEIGHT);
        Some(Delivery {
            path: Way { start, wire, part, end },
            size: shipment.to_cell.or(shipment.from_cell).map(size),
        })
    }
}
