//! The figures of processes. Each kind has one shape and one colour, and its state changes them.

use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Anchor, Canvas, Scene};
use crate::parts::facts::Fact;
use crate::picture::icons::{BROOM, CROSS, CROWN, DATABASE, EYE, GAP, HEXAGON, PAUSE, PENCIL, PENTAGON};
use crate::picture::layout::stroke;
use crate::picture::place::Place;
use crate::picture::{Form, Layer, Paint, Shape};
use crate::state::{network, servers};
use crate::text::bold_width_of;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::view::Health;

/// The prefixes of the keys of a figure and of its crown.
pub(crate) const KEY: &str = "figure";
pub(crate) const CROWN_KEY: &str = "crown";
/// How far a crown rises above its figure, as a part of the figure's size.
pub(crate) const CROWN_RISE: f64 = 0.36;

/// The size of the paths of icons.
const PATH_SIZE: f64 = 20.0;
/// From this size, a broker has a slot and a light below its number.
const DETAILED_FROM: f64 = 34.0;
/// The radius of a badge, as a part of the figure's size and at least.
const BADGE_SHARE: f64 = 0.21;
const MIN_BADGE_RADIUS: f64 = 6.0;
/// The scale of the controller's hexagon on a broker, for each unit of the figure's size and at least.
const HEXAGON_SHARE: f64 = 0.02;
const MIN_HEXAGON_SCALE: f64 = 0.55;

/// What a figure is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Broker,
    Controller,
    ZooKeeper,
    Producer,
    Consumer,
    Store,
    Cleaner,
}

/// A process's position among its peers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rank {
    /// A follower, a client or the active controller.
    Plain,
    /// A controller or a ZooKeeper server that does not decide. It is pale.
    Standby,
    /// It wears the crown, and a broker is gold.
    Leader,
    /// It believes that it leads, but has a successor. Its crown is red.
    StaleLeader,
}

/// One figure.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Figure {
    pub(crate) kind: Kind,
    /// The number on a server.
    pub(crate) number: Option<u32>,
    pub(crate) health: Health,
    pub(crate) rank: Rank,
    pub(crate) is_isolated: bool,
    /// It is grey, but has not failed: an application that is not running, or a process whose state is unknown.
    pub(crate) is_idle: bool,
    /// A broker that acts as the controller has a small hexagon.
    pub(crate) is_controller: bool,
}

impl Kind {
    pub(crate) const fn of(node: NodeId) -> Kind {
        match node.kind() {
            NodeKind::Broker => Kind::Broker,
            NodeKind::Controller => Kind::Controller,
            NodeKind::ZooKeeper => Kind::ZooKeeper,
            NodeKind::Producer => Kind::Producer,
            NodeKind::Consumer => Kind::Consumer,
        }
    }

    pub(crate) const fn tone(self) -> Paint {
        match self {
            Kind::Broker | Kind::Store | Kind::Cleaner => Paint::Broker,
            Kind::Controller => Paint::Heart,
            Kind::ZooKeeper => Paint::ZooKeeper,
            Kind::Producer => Paint::Producer,
            Kind::Consumer => Paint::Consumer,
        }
    }
}

/// The role of a broker that acts as the controller, in the Cluster scene. Other scenes give that role its own figure.
pub(crate) fn controller_role(scene: &Scene<'_, '_>, node: NodeId) -> Option<Fact> {
    if scene.stage.subject != Subject::Cluster || scene.view.ensemble.is_none() {
        return None;
    }
    scene.view.brokers.iter().find(|broker| broker.id == node)?.controller_epoch?;
    let is_stale = servers::controller_broker(scene.view) != Some(node);
    let (key, paint) = if is_stale { ("stale-controller", Paint::Bad) } else { ("controller", Paint::Heart) };
    Some(Fact::new(scene.stage.text(key), paint))
}

/// The largest square in `area` that has room for a crown above it.
pub(crate) fn below_crown(area: Rect) -> Rect {
    let size = area.w.min(area.h / (1.0 + CROWN_RISE)).floor();
    Rect::around(area.middle().by(0.0, size * CROWN_RISE / 2.0), size, size)
}

/// The area of the crown of the figure in this square.
pub(crate) fn crown_area(square: Rect) -> Rect {
    let height = square.h * CROWN_RISE;
    Rect::around(square.at(0.5, 0.0).by(0.0, -height / 2.0), 1.4 * height, height)
}

/// A crown that fills the height of `area`.
pub(crate) fn crown(area: Rect, rank: Rank, health: Health) -> Shape {
    let (fill, edge) = match (rank, health) {
        (_, Health::Down) => (Paint::Bed, Paint::Faint),
        (Rank::StaleLeader, _) => (Paint::Bad, Paint::Bad),
        _ => (Paint::Gold, Paint::Lead),
    };
    let scale = area.h / (PATH_SIZE - 1.0);
    Shape::icon(CROWN, area.middle(), scale, fill).edged(edge, 1.2 / scale)
}

impl Figure {
    /// A figure without a number that runs.
    pub(crate) const fn new(kind: Kind) -> Figure {
        Figure {
            kind,
            number: None,
            health: Health::Up,
            rank: Rank::Plain,
            is_isolated: false,
            is_idle: false,
            is_controller: false,
        }
    }

    /// The figure of a process, outside any scene.
    pub(crate) fn of_node(node: NodeId) -> Figure {
        Figure { number: Some(node.number().into()), ..Figure::new(Kind::of(node)) }
    }

    /// The figure of a process in a scene. In an incident, an application that is not running is idle, not broken.
    pub(crate) fn of(scene: &Scene<'_, '_>, node: NodeId, health: Health) -> Figure {
        let is_application = scene.stage.viewer.applications.iter().any(|(client, _)| *client == node);
        Figure {
            health,
            is_isolated: network::is_isolated(scene.view, node),
            is_idle: is_application && health == Health::Down,
            is_controller: health == Health::Up && controller_role(scene, node).is_some(),
            ..Figure::of_node(node)
        }
    }

    pub(crate) const fn ranked(self, rank: Rank) -> Figure {
        Figure { rank, ..self }
    }

    /// Draws it in a square, with its crown above that. Glows, guesses and motion find it by its place, which must also
    /// have an anchor.
    pub(crate) fn draw(self, canvas: &mut Canvas<'_>, place: impl Into<Place>, square: Rect) {
        let place = place.into();
        canvas.figures.push(Anchor { place, area: square });
        let shapes = self.shapes(square, canvas.fonts.small);
        canvas.add(format!("{KEY} {place}"), Layer::Front, place.node(), shapes);
        canvas.omit();
        if let Some(crown) = self.crown(square) {
            canvas.add(format!("{CROWN_KEY} {place}"), Layer::Front, place.node(), vec![crown]);
        }
        if self.is_controller {
            // The other corners have the badge, a question's letter and the words.
            let scale = (square.w * HEXAGON_SHARE).max(MIN_HEXAGON_SCALE);
            let mark = Shape::icon(HEXAGON, square.at(0.0, 0.0), scale, Paint::Heart);
            let shapes = vec![mark.edged(Paint::Paper, stroke::THIN / scale)];
            canvas.add(format!("controller {place}"), Layer::Front, place.node(), shapes);
        }
    }

    pub(crate) fn crown(self, square: Rect) -> Option<Shape> {
        let is_crowned = matches!(self.rank, Rank::Leader | Rank::StaleLeader);
        is_crowned.then(|| crown(crown_area(square), self.rank, self.health))
    }

    /// All but its crown. Their number is the same in every state, so that one state can turn into another. The
    /// figure's number is left out if it does not fit at `min_font`.
    pub(crate) fn shapes(self, square: Rect, min_font: f64) -> Vec<Shape> {
        let size = square.w;
        let centre = square.middle();
        let (fill, edge, ink) = self.paints();
        let outline =
            |path, scale: f64| Shape::icon(path, centre, scale, fill).edged(edge, stroke::THIN / scale);
        let client = |icon| {
            let disc = Shape::rect(square, size / 2.0, fill).edged(edge, stroke::THIN);
            vec![disc, Shape::icon(icon, centre, size / 38.0, ink)]
        };
        let mut shapes = match self.kind {
            Kind::Broker => self.server(square, min_font),
            Kind::Controller => vec![outline(HEXAGON, size / 19.0), self.text(square, min_font)],
            Kind::ZooKeeper => vec![outline(PENTAGON, size / 19.0), self.text(square, min_font)],
            Kind::Producer => client(PENCIL),
            Kind::Consumer => client(EYE),
            Kind::Store => client(DATABASE),
            Kind::Cleaner => client(BROOM),
        };
        shapes.extend(self.badge(square));
        shapes
    }

    /// The colours of its body, its edge and what is written on it.
    fn paints(self) -> (Paint, Paint, Paint) {
        let tone = self.kind.tone();
        match (self.rank, self.kind) {
            _ if self.is_idle || self.health == Health::Down => (Paint::Bed, Paint::Faint, Paint::Quiet),
            _ if self.health == Health::Paused => (Paint::Quiet, Paint::Quiet, Paint::Panel),
            (Rank::Leader, Kind::Broker) => (Paint::Gold, Paint::Lead, Paint::OnGold),
            (Rank::Standby, Kind::Controller) => (Paint::HeartBed, tone, tone),
            (Rank::Standby, _) => (Paint::Panel, tone, tone),
            _ => (tone, tone, Paint::Panel),
        }
    }

    fn server(self, square: Rect, min_font: f64) -> Vec<Shape> {
        let size = square.w;
        let (fill, edge, ink) = self.paints();
        let is_detailed = size >= DETAILED_FROM;
        let details = f64::from(u8::from(is_detailed));
        let face = Rect { y: square.y - details * size * 0.11, ..square };
        let slot = Rect::around(square.at(0.4, 0.8), size * 0.36, size * 0.06);
        let light = match fill {
            Paint::Broker => Paint::Light,
            Paint::Gold => Paint::Ok,
            _ => Paint::Line,
        };
        vec![
            Shape::rect(square, size * 0.22, fill).edged(edge, stroke::THIN),
            self.text(face, min_font),
            Shape::rect(slot, slot.h / 2.0, ink).faded(0.5 * details),
            Shape::new(Form::Arc(square.at(0.75, 0.8), size * 0.065, 1.0), light).faded(details),
        ]
    }

    fn text(self, face: Rect, min_font: f64) -> Shape {
        let text = match (self.number, self.kind) {
            (Some(number), _) => number.to_string(),
            (None, Kind::ZooKeeper) => "ZK".to_owned(),
            (None, _) => String::new(),
        };
        let share = if text.len() > 1 { 0.4 } else { 0.5 };
        let size = (face.w * share).round().max(min_font);
        // A pentagon is narrower than its square.
        let margin = if self.kind == Kind::ZooKeeper { 4.0 } else { 2.0 };
        let fits = size + 3.0 <= face.h && bold_width_of(&text, size) + margin <= face.w;
        let (.., ink) = self.paints();
        Shape::text(face.middle(), if fits { text } else { String::new() }, size, ink).bold().centred()
    }

    /// The sign of a crash, a freeze or an isolation. Without one, it has no size, so that it grows when it appears.
    fn badge(self, square: Rect) -> [Shape; 2] {
        let (icon, paint, shown) = match self.health {
            Health::Down if !self.is_idle => (CROSS, Paint::Bad, 1.0),
            Health::Paused => (PAUSE, Paint::Blue, 1.0),
            _ if self.is_isolated => (GAP, Paint::Bad, 1.0),
            Health::Up | Health::Down => (CROSS, Paint::Bad, 0.0),
        };
        let full = (square.w * BADGE_SHARE).max(MIN_BADGE_RADIUS);
        let centre = badge_centre(square, full);
        let radius = full * shown;
        [
            Shape::new(Form::Arc(centre, radius, 1.0), paint).edged(Paint::Paper, stroke::THIN).faded(shown),
            Shape::icon(icon, centre, radius / 15.0, Paint::Panel).faded(shown),
        ]
    }
}

/// The badge of a small figure is farther out, or it would cover the number.
fn badge_centre(square: Rect, radius: f64) -> Point {
    let inset = (square.w * 0.3 - radius).min(square.w * 0.1);
    square.at(1.0, 0.0).by(-inset, inset)
}
