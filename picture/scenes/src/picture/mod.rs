//! A picture as plain data.

pub(crate) mod blend;
pub mod geometry;
pub(crate) mod icons;
pub(crate) mod layout;
pub(crate) mod palette;
pub(crate) mod place;
pub(crate) mod strobe;
pub mod svg;
pub mod text;
pub(crate) mod timing;

use crate::geometry::{Curve, Point, Rect};
use crate::picture::layout::{MIN_TARGET, space};
use crate::picture::place::Place;
use crate::picture::timing::within;
use crate::text::{bold_width_of, fit, fit_bold, width_of};
use kraftscope_core::beats::METADATA_PARTITION;
use kraftscope_core::id::{NodeId, Offset, PacketId, Text, TopicPartition};
use kraftscope_core::node::Timer;
use kraftscope_core::znode::Path;

/// The prefix of the key of every gauge's item.
pub(crate) const GAUGE_KEY: &str = "gauge";

/// A colour, by its meaning. `static/css/scene.css` has a class for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the style sheet defines them")]
pub enum Paint {
    None,
    Paper,
    Panel,
    Bed,
    Line,
    Faint,
    Quiet,
    Ink,
    Ok,
    OkBed,
    Bad,
    BadBed,
    Lead,
    LeadBed,
    /// Areas that are too small for the dark colour of a warning in words.
    Amber,
    Blue,
    Heart,
    Producer,
    Consumer,
    /// The stripes over a record that is not committed.
    Hatch,
    Broker,
    BrokerBed,
    /// The light of a broker that runs.
    Light,
    /// A leader's figure and crown. [`Paint::Lead`] is for words and lines.
    Gold,
    OnGold,
    ZooKeeper,
    /// Something that is neither safe nor a failure yet.
    Warning,
    WarningBed,
    HeartBed,
    ConsumerBed,
    /// One of the pale colours of records.
    Record(u8),
}

/// The outline of a [`Shape`].
#[derive(Clone, Debug, PartialEq)]
pub enum Form {
    /// A rectangle with this corner radius.
    Box(Rect, f64),
    /// The fraction of a circle with this centre and radius, clockwise from the top.
    Arc(Point, f64, f64),
    /// A curve.
    Curve(Curve),
    /// An SVG path around the origin, with its position, scale and rotation in degrees.
    Icon(&'static str, Point, f64, f64),
    /// A run of small squares in a grid that is filled line by line. So that a problem is not only a colour, an
    /// [amber](Paint::Amber) one lacks a corner and a [red](Paint::Bad) one is a cross, and a follower's is hollow,
    /// unless they are tiny.
    Squares {
        /// The top left corner of the grid.
        corner: Point,
        /// The distance from one square to the next.
        pitch: f64,
        /// The squares in a line.
        columns: u32,
        /// The place of the first square in the grid.
        first: u32,
        /// The number of squares.
        count: u32,
    },
    /// A line of text.
    Text {
        /// The point at half its height that `align` refers to.
        at: Point,
        /// The words.
        text: String,
        /// The font size.
        size: f64,
        /// Whether it is bold.
        bold: bool,
        /// How much of its width is left of `at`: 0, 0.5 or 1.
        align: f64,
    },
}

/// Something that is painted.
#[derive(Clone, Debug, PartialEq)]
pub struct Shape {
    /// Its outline.
    pub form: Form,
    /// Its inside.
    pub fill: Paint,
    /// The colour and width of its edge.
    pub stroke: (Paint, f64),
    /// The dash pattern of its edge; empty for a solid line.
    pub dashes: &'static str,
    /// From 0 to 1.
    pub opacity: f64,
}

/// What lies above what.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs, reason = "from the bottom to the top")]
pub enum Layer {
    Ground,
    Wire,
    Body,
    Record,
    /// Small print around the records.
    Note,
    Marker,
    Trail,
    Cargo,
    /// Cards and names, which travelling records and messages pass behind.
    Front,
    Label,
}

/// Shapes that move and fade together.
#[derive(Clone, Debug, PartialEq)]
pub struct Item {
    /// Identifies the same thing in the next picture.
    pub key: String,
    /// Its layer.
    pub layer: Layer,
    /// The process that it belongs to.
    pub owner: Option<NodeId>,
    /// How far it is moved from where its shapes say.
    pub shift: Point,
    /// From 0 to 1.
    pub opacity: f64,
    /// Its tooltip, such as the name of a Kafka API.
    pub title: &'static str,
    /// Its shapes, the lowest first.
    pub shapes: Vec<Shape>,
}

/// Something that the user can act on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hit {
    /// A process.
    Node(NodeId),
    /// A partition.
    Partition(TopicPartition),
    /// A partition's replica on one broker.
    Replica(TopicPartition, NodeId),
    /// A record on one broker or, with [`METADATA_PARTITION`], in one node's metadata log.
    Record(TopicPartition, NodeId, Offset),
    /// A consumer group.
    Group(Text),
    /// The link between two processes.
    Link(NodeId, NodeId),
    /// A rack.
    Rack(char),
    /// A site.
    Site(Text),
    /// The object store.
    Store,
    /// A znode.
    Znode(Path),
    /// A message in flight, or an [arrow](crate::arrow::ArrowId) of a beat.
    Flight(PacketId),
    /// A running timer, a session or a [countdown](crate::countdown_hit).
    Timer(NodeId, Timer),
}

impl Hit {
    /// The process that it is or belongs to.
    pub const fn node(self) -> Option<NodeId> {
        match self {
            Hit::Node(node) | Hit::Replica(_, node) | Hit::Record(_, node, _) | Hit::Timer(node, _) => {
                Some(node)
            }
            _ => None,
        }
    }

    /// The partition that it is or belongs to.
    pub const fn partition(self) -> Option<TopicPartition> {
        match self {
            Hit::Record(METADATA_PARTITION, ..) => None,
            Hit::Partition(partition) | Hit::Replica(partition, _) | Hit::Record(partition, ..) => {
                Some(partition)
            }
            _ => None,
        }
    }
}

/// Where something can be clicked.
#[derive(Clone, Debug, PartialEq)]
pub struct Target {
    /// What it is.
    pub hit: Hit,
    /// Where it is.
    pub area: Rect,
    /// What a screen reader says. Empty for one of many small things, which only a pointer can reach.
    pub label: String,
}

/// One frame of a scene, in its own units.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Picture {
    /// Its width.
    pub width: f64,
    /// Its height.
    pub height: f64,
    /// CSS pixels per unit.
    pub scale: f64,
    /// What is drawn.
    pub items: Vec<Item>,
    /// What can be clicked; later targets lie above earlier ones.
    pub targets: Vec<Target>,
}

/// The key of what a slot shows while it has no label.
pub(crate) fn idle_key(place: Place) -> String {
    format!("idle {place}")
}

impl Form {
    /// The first point that places it.
    pub(crate) const fn origin(&self) -> Point {
        match *self {
            Form::Box(area, _) => Point::new(area.x, area.y),
            Form::Curve(Curve::Smooth([at, ..]) | Curve::Bends([at, ..]))
            | Form::Arc(at, ..)
            | Form::Icon(_, at, ..)
            | Form::Squares { corner: at, .. }
            | Form::Text { at, .. } => at,
        }
    }

    /// Moves each point that places it.
    pub(crate) fn place(&mut self, moved: impl Fn(Point) -> Point) {
        let shift = |at: &mut Point| *at = moved(*at);
        match self {
            Form::Box(area, _) => {
                let Point { x, y } = moved(area.at(0.0, 0.0));
                *area = Rect { x, y, ..*area };
            }
            Form::Curve(Curve::Smooth(points)) => points.iter_mut().for_each(shift),
            Form::Curve(Curve::Bends(points)) => points.iter_mut().for_each(shift),
            Form::Arc(at, ..)
            | Form::Icon(_, at, ..)
            | Form::Squares { corner: at, .. }
            | Form::Text { at, .. } => shift(at),
        }
    }
}

impl Shape {
    pub(crate) const fn new(form: Form, fill: Paint) -> Shape {
        Shape { form, fill, stroke: (Paint::None, 0.0), dashes: "", opacity: 1.0 }
    }

    pub(crate) const fn rect(area: Rect, radius: f64, fill: Paint) -> Shape {
        Shape::new(Form::Box(area, radius), fill)
    }

    pub(crate) const fn curve(curve: Curve, paint: Paint, width: f64) -> Shape {
        Shape::new(Form::Curve(curve), Paint::None).edged(paint, width)
    }

    pub(crate) fn arc(centre: Point, radius: f64, fraction: f64, paint: Paint, width: f64) -> Shape {
        Shape::new(Form::Arc(centre, radius, fraction.clamp(0.0, 1.0)), Paint::None).edged(paint, width)
    }

    pub(crate) const fn icon(path: &'static str, at: Point, scale: f64, fill: Paint) -> Shape {
        Shape::new(Form::Icon(path, at, scale, 0.0), fill)
    }

    /// Text that starts at `at`.
    pub(crate) fn text(at: Point, text: impl Into<String>, size: f64, fill: Paint) -> Shape {
        Shape::new(Form::Text { at, text: text.into(), size, bold: false, align: 0.0 }, fill)
    }

    pub(crate) const fn bold(mut self) -> Shape {
        if let Form::Text { bold, .. } = &mut self.form {
            *bold = true;
        }
        self
    }

    pub(crate) const fn aligned(mut self, fraction: f64) -> Shape {
        if let Form::Text { align, .. } = &mut self.form {
            *align = fraction;
        }
        self
    }

    /// The same text at another place.
    pub(crate) const fn moved_to(mut self, place: Point) -> Shape {
        if let Form::Text { at, .. } = &mut self.form {
            *at = place;
        }
        self
    }

    /// The same text, shortened to this width.
    pub(crate) fn fitted(mut self, max_width: f64) -> Shape {
        if let Form::Text { text, size, bold, .. } = &mut self.form {
            *text = if *bold { fit_bold(text, max_width, *size) } else { fit(text, max_width, *size) };
        }
        self
    }

    pub(crate) const fn centred(self) -> Shape {
        self.aligned(0.5)
    }

    pub(crate) const fn edged(mut self, paint: Paint, width: f64) -> Shape {
        self.stroke = (paint, width);
        self
    }

    pub(crate) const fn dashed(mut self) -> Shape {
        self.dashes = "7 6";
        self
    }

    pub(crate) const fn dotted(mut self) -> Shape {
        self.dashes = "1 7";
        self
    }

    pub(crate) const fn faded(mut self, opacity: f64) -> Shape {
        self.opacity = opacity;
        self
    }

    /// The area that its letters cover, if it is text.
    pub fn text_area(&self) -> Option<Rect> {
        let Form::Text { at, text, size, bold, align } = &self.form else { return None };
        let width = if *bold { bold_width_of(text, *size) } else { width_of(text, *size) };
        (!text.is_empty()).then(|| Rect::new(at.x - width * align, at.y - size * 0.5, width, *size))
    }
}

impl Item {
    pub(crate) fn new(
        key: impl Into<String>,
        layer: Layer,
        owner: Option<NodeId>,
        shapes: Vec<Shape>,
    ) -> Item {
        Item { key: key.into(), layer, owner, shift: Point::default(), opacity: 1.0, title: "", shapes }
    }

    pub(crate) fn faded(mut self, opacity: f64) -> Item {
        self.opacity *= opacity;
        self
    }

    /// Its lines of text, each with the area that it covers.
    pub fn texts(&self) -> impl Iterator<Item = (&str, Rect)> {
        self.shapes.iter().filter_map(|shape| {
            let Form::Text { text, .. } = &shape.form else { return None };
            let area = shape.text_area()?;
            Some((text.as_str(), Rect { x: area.x + self.shift.x, y: area.y + self.shift.y, ..area }))
        })
    }
}

impl Picture {
    /// The picture at `t` of a zoom, in which each process comes from its place in the scene `before`.
    #[must_use]
    pub fn zoomed_from(mut self, before: &Picture, t: f64) -> Picture {
        let origin = |node| {
            let at = before.targets.iter().find(|target| target.hit == Hit::Node(node))?.area.at(0.2, 0.5);
            Some(Point::new(at.x * before.scale, at.y * before.scale))
        };
        let left = 1.0 - crate::picture::timing::ease(t);
        for item in &mut self.items {
            let target =
                item.owner.and_then(|node| self.targets.iter().find(|target| target.hit == Hit::Node(node)));
            match target.zip(item.owner.and_then(origin)) {
                Some((target, from)) => {
                    let to = target.area.at(0.2, 0.5);
                    item.shift = item
                        .shift
                        .by((from.x / self.scale - to.x) * left, (from.y / self.scale - to.y) * left);
                }
                None => item.opacity *= 1.0 - left,
            }
        }
        self
    }

    /// Replaces what a slot shows while it has no label. Of separate facts, only those go that the `label` touches.
    /// `progress` is how far the label has appeared.
    pub(crate) fn vacate_slot(&mut self, place: Place, label: Rect, progress: f64) {
        let key = idle_key(place);
        let needed = label.inset(-space::TIGHT, -space::HAIR);
        let is_replaced = |item: &Item| match item.key.strip_prefix(&key) {
            Some("") => true,
            Some(rest) => rest.starts_with(' ') && item.texts().any(|(_, text)| text.overlaps(&needed)),
            None => false,
        };
        for item in self.items.iter_mut().filter(|item| is_replaced(item)) {
            item.opacity *= 1.0 - within(progress, (0.0, 0.5));
        }
    }

    /// An area, enlarged until a finger can hit it at this scale.
    pub(crate) fn touchable(&self, area: Rect) -> Rect {
        area.at_least(MIN_TARGET / self.scale.min(1.0))
    }

    /// Frames the selected thing, if it is in the picture.
    pub fn select(&mut self, hit: Hit) {
        // The first target of a link is its handle, and the others only cover its wire.
        let count = if matches!(hit, Hit::Link(..)) { 1 } else { usize::MAX };
        let frames = self.targets.iter().filter(|target| target.hit == hit).take(count);
        let frame = |target: &Target| {
            Shape::rect(target.area.grow(2.0), (target.area.h / 4.0).min(13.0), Paint::None)
                .edged(Paint::Blue, 2.5)
        };
        self.items.push(Item::new("selection", Layer::Marker, None, frames.map(frame).collect()));
    }

    /// How much of it shows a problem: the number of its red shapes.
    pub fn alarms(&self) -> usize {
        self.items
            .iter()
            .flat_map(|item| &item.shapes)
            .filter(|shape| shape.fill == Paint::Bad && shape.opacity > 0.0)
            .count()
    }

    /// The items in the order in which they are painted.
    pub fn painted(&self) -> Vec<&Item> {
        let mut items: Vec<(usize, &Item)> =
            self.items.iter().enumerate().filter(|(_, item)| item.opacity > 0.0).collect();
        items.sort_by_key(|(place, item)| (item.layer, *place));
        items.into_iter().map(|(_, item)| item).collect()
    }

    /// The topmost target at this point, given in CSS pixels.
    pub fn hit(&self, at: Point) -> Option<&Target> {
        let at = Point::new(at.x / self.scale, at.y / self.scale);
        self.targets.iter().rev().find(|target| target.area.contains(at))
    }
}
