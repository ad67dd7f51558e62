//! The Cluster scene: the control plane, every broker with its replicas, and the clients.
//!
//! `matrix` draws brokers as columns and partitions as rows. If that does not fit, `tiles` draws each broker as a tile
//! with one square per replica. Both reserve a `slot` for each process that is large enough for one, and keep tracks
//! free for messages, which `grid` routes along as `curves`. In both, `sites` puts the sites of a stretched cluster
//! side by side.
//!
//! The **Cluster scene** takes the first density that fits: `spacious` rows with named records and no legend, rows with
//! numbered records, thin rows with the current one open, or one tile per broker with a square for each replica.
//!
//! A message about a partition runs in the gutter above its row, and any other in the lane below the control plane. In
//! a spacious layout, its `words` are beside its wire. A replica has its own slot if there is space, and otherwise uses
//! its broker's. A process that is too small for a slot is named in the footer.

mod broker;
mod client;
mod clients;
mod control;
mod curves;
pub(crate) mod describe;
mod flow;
mod frame;
mod grid;
mod header;
mod legend;
mod links;
mod log;
mod matrix;
mod phrase;
mod rack;
mod replica;
mod row;
mod server;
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
mod words;

use crate::geometry::Rect;
use crate::parts::canvas::{Anchor, Canvas, Scene};
use crate::parts::{split, tier};
use crate::picture::layout::Fonts;
use crate::picture::place::Place;
use crate::picture::{Hit, Picture};
use frame::{Frame, Slots};
use grid::Grid;
use legend::{Entry, Legend};
use matrix::Matrix;
use state::State;
use std::rc::Rc;
use tiles::Tiles;

/// The font size of names.
const NAME: f64 = 16.0;
/// The font size of everything else.
const SMALL: f64 = 15.0;
const FONTS: Fonts = Fonts { name: NAME, text: SMALL, small: SMALL };
/// The height of a line of text.
const LINE: f64 = 19.0;

/// The scene while it is being drawn.
struct Drawing<'a> {
    frame: Frame,
    canvas: Canvas<'a>,
    grid: Grid,
    legend: Legend,
    /// Whether a broker's figure wears the crown of the only partition, instead of its replica.
    crowns_brokers: bool,
}

/// Draws the scene at the first density that fits.
pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let state = State::of(scene);
    let drawing = if let Some(matrix) = Matrix::spacious(&state) {
        matrix.draw(scene, &state)
    } else if let Some(matrix) = Matrix::fitting(&state, &[Slots::Replicas, Slots::Processes]) {
        matrix.draw(scene, &state)
    } else if let Some(tiles) = Tiles::with_slots(&state) {
        tiles.draw(scene, &state)
    } else if let Some(matrix) = Matrix::fitting(&state, &[Slots::None]) {
        matrix.draw(scene, &state)
    } else {
        Tiles::small(&state).draw(scene, &state)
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
        Drawing {
            frame,
            canvas,
            grid: Grid::new(frame, scene),
            legend: Legend::default(),
            crowns_brokers: false,
        }
    }

    /// Lets a beat light up this area when it is about `place`.
    fn anchor(&mut self, place: impl Into<Place>, area: Rect) {
        self.canvas.anchors.push(Anchor { place: place.into(), area });
    }

    /// The same for something that the user can act on.
    fn target(&mut self, place: impl Into<Place>, hit: Hit, area: Rect, description: String) {
        self.anchor(place, area);
        self.canvas.target(hit, area, description);
    }

    fn finish(mut self, state: State<'_>) -> Canvas<'a> {
        if let Some(sides) = &state.sides
            && !split::is_drawn(&self.canvas)
        {
            tear::draw_around(&mut self, &sides.smaller);
        }
        links::draw(&state, &mut self);
        if let Some((key, paint)) = tier::problem(state.view) {
            self.legend.note(Entry::Icon(tier::CLOUD, paint, key));
        }
        if let Some(line) = self.frame.legend() {
            self.legend.draw(&mut self.canvas, line);
        }
        self.canvas.isolated = state.isolated;
        self.canvas.tracks = Rc::new(self.grid);
        self.canvas
    }
}
