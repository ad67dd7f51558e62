//! The Cluster scene of several partitions: the control plane, every broker with its replicas, and the clients.
//!
//! It draws brokers as `rows`, with a column of shelves for each partition. If those do not fit, `tiles` draws each broker
//! as a tile with one square per replica, below the ring of the control plane, and `grid` routes its messages. A
//! cluster with one partition is drawn as that partition's close-up instead: see [`only_partition`].
//!
//! A replica has its own `slot` for labels if there is space, and otherwise uses its broker's. A process that is too
//! small for a slot is named in the footer.

mod broker;
mod clients;
pub(crate) mod describe;
mod frame;
mod grid;
mod legend;
mod links;
mod log;
mod phrase;
mod rack;
mod replica;
mod row;
mod rows;
mod sites;
mod slot;
mod spacious;
mod squares;
mod state;
mod summary;
mod tear;
mod tiles;
mod tiling;
pub(crate) mod traffic;

use crate::Stage;
use crate::geometry::Rect;
use crate::parts::canvas::{Anchor, Canvas, Scene};
use crate::parts::facts::Fact;
use crate::parts::tier;
use crate::picture::Picture;
use crate::picture::layout::{Fonts, Viewport};
use crate::picture::place::Place;
use frame::Frame;
use grid::Grid;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::view::ClusterView;
use legend::{Entry, Legend};
use rows::Rows;
use state::{Condition, State};
use tiles::Tiles;

/// The font size of names.
const NAME: f64 = 16.0;
/// The font size of everything else.
const SMALL: f64 = 15.0;
const FONTS: Fonts = Fonts { name: NAME, text: SMALL, small: SMALL };
/// The height of a line of text.
const LINE: f64 = 19.0;
/// The height that a close-up needs for each broker, and the most brokers that it has on a phone and at all.
const LANE: f64 = 92.0;
const NARROW_LANES: usize = 3;
const MAX_LANES: usize = 5;
/// The most producers, and the most consumers, in a close-up.
const MAX_CLIENTS: usize = 2;

/// The scene while it is being drawn.
struct Drawing<'a> {
    frame: Frame,
    canvas: Canvas<'a>,
    grid: Grid,
    legend: Legend,
}

/// The partition of a cluster that has only one, and few enough brokers and clients for a close-up. Racks and sites
/// need the areas that only rows have.
pub(super) fn only_partition(stage: &Stage<'_>, view: &ClusterView) -> Option<TopicPartition> {
    let mut rows = Subject::Cluster.partitions(view).map(|row| row.partition);
    let only = rows.next().filter(|first| *first == TopicPartition::default() && rows.next().is_none());
    let viewport = Viewport::of(stage);
    let most = if viewport.is_narrow { NARROW_LANES } else { (viewport.content_height() / LANE) as usize };
    let is_small = view.brokers.len() <= most.clamp(NARROW_LANES, MAX_LANES)
        && view.producers.len().max(view.consumers.len()) <= MAX_CLIENTS;
    let is_level = view.sites.is_empty() && view.brokers.iter().all(|broker| broker.rack.is_none());
    if stage.subject == Subject::Cluster && is_small && is_level && !stage.is_bare() { only } else { None }
}

/// What the Cluster scene says of an unhealthy partition (`None`) or broker, for the close-up of its only partition.
pub(super) fn trouble(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, broker: Option<NodeId>) -> Option<Fact> {
    if scene.stage.subject != Subject::Cluster || scene.stage.is_plain() || scene.belief.is_some() {
        return None;
    }
    let state = State::of(scene);
    let phrase = match broker {
        // A faulty link is named at its follower's end.
        Some(id)
            if state.leaderships(id) > 0
                && !state.is_cut_from_control(id)
                && links::fault_of(&state, canvas, id).is_some() =>
        {
            None
        }
        Some(id) => broker::problem(&state, canvas, state.view.brokers.iter().find(|it| it.id == id)?),
        None => state
            .rows
            .iter()
            .find(|row| row.condition != Condition::Healthy)
            .map(|row| row::status(canvas, row)),
    };
    phrase.map(Fact::from)
}

/// Draws the scene at the first density that fits.
pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let state = State::of(scene);
    let drawing = match Rows::fitting(&state) {
        Some(rows) => rows.draw(scene, &state),
        None => Tiles::with_slots(&state).unwrap_or_else(|| Tiles::small(&state)).draw(scene, &state),
    };
    drawing.finish(state)
}

impl<'a> Drawing<'a> {
    fn new(scene: &Scene<'a, '_>, frame: Frame) -> Drawing<'a> {
        let picture =
            Picture { width: frame.width, height: frame.height, scale: frame.scale, ..Picture::default() };
        let mut canvas = Canvas::blank(scene, picture, frame.content(), frame.footer());
        canvas.narrow = frame.is_narrow;
        canvas.fonts = FONTS;
        canvas.has_small_records = !frame.is_spacious;
        Drawing { frame, canvas, grid: Grid::new(frame, scene), legend: Legend::default() }
    }

    /// Lets a beat light up this area when it is about `place`.
    fn anchor(&mut self, place: impl Into<Place>, area: Rect) {
        self.canvas.anchors.push(Anchor { place: place.into(), area });
    }

    fn finish(mut self, state: State<'_>) -> Canvas<'a> {
        links::draw(&state, &mut self);
        if let Some((key, paint)) = tier::problem(state.view) {
            self.legend.note(Entry::Icon(tier::CLOUD, paint, key));
        }
        if let Some(line) = self.frame.legend() {
            self.legend.draw(&mut self.canvas, line);
        }
        self.canvas.isolated = state.isolated;
        self.canvas
    }
}
