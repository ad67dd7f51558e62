//! The Cluster scene: the control plane, every broker with its replicas, and the clients.
//!
//! `matrix` draws brokers as columns and partitions as rows. If that does not fit, `tiles` draws each broker as a tile
//! with one square per replica. Both keep lanes free for messages, which `grid` routes along, and a strip at the bottom
//! for the countdown and for labels that have no room next to their subject. The `legend` is below the strip. In both
//! densities, `sites` puts the sites of a stretched cluster side by side.

mod broker;
mod clients;
mod control;
mod describe;
mod grid;
mod legend;
mod links;
mod matrix;
mod rack;
mod row;
mod sites;
mod state;
mod summary;
mod tiles;
pub(crate) mod traffic;

pub(crate) use grid::Grid;
pub(crate) use row::{parcel, record};

use crate::canvas::{Canvas, NARROW_BELOW, Scene};
use crate::geometry::{Point, Rect};
use crate::picture::{Paint, Picture, Shape};
use state::State;

/// The font size of names.
const NAME: f64 = 16.0;
/// The font size of everything else.
const SMALL: f64 = 15.0;
/// The height of a line of text.
const LINE: f64 = 19.0;
/// The scene is enlarged in a room that is larger than this, and shrunk in one that is smaller than [`LEAST_ROOM`].
const USUAL_ROOM: (f64, f64) = (1440.0, 640.0);
const LEAST_ROOM: (f64, f64) = (372.0, 380.0);
/// The scales at which a density is tried before the next one. The last keeps text at 13 px.
const SCALES: [f64; 3] = [1.0, 0.93, 0.87];

/// The least height of a room in which tiles leave space for the legend.
const TILES_WITH_LEGEND: f64 = 500.0;

/// The sizes that every density shares.
#[derive(Clone, Copy, Debug)]
struct Frame {
    /// The size of the picture in units, and CSS pixels per unit.
    width: f64,
    height: f64,
    scale: f64,
    narrow: bool,
    has_legend: bool,
}

impl Frame {
    fn of(scene: &Scene<'_, '_>, shrink: f64, wants_legend: bool) -> Frame {
        let (w, h) = scene.stage.room;
        let fitted = |(width, height): (f64, f64)| (w / width).min(h / height);
        let scale = (fitted(USUAL_ROOM).max(1.0) * shrink).min(fitted(LEAST_ROOM)).max(0.05);
        let narrow = w / scale < NARROW_BELOW;
        // A lesson introduces its signs itself.
        let is_plain = narrow || scene.stage.viewer.is_pane || !scene.stage.hidden.is_empty();
        Frame { width: w / scale, height: h / scale, scale, narrow, has_legend: wants_legend && !is_plain }
    }

    fn margin(self) -> f64 {
        if self.narrow { 3.0 } else { 12.0 }
    }

    /// The width of the lanes in which records travel between the clients and the rows.
    fn bus(self) -> f64 {
        if self.narrow { 16.0 } else { 40.0 }
    }

    /// The strip at the bottom, which has two lines on a phone.
    fn strip(self) -> Rect {
        let height = if self.narrow { 54.0 } else { 30.0 };
        Rect::new(
            6.0,
            self.height - height - if self.has_legend { legend::HEIGHT } else { 0.0 },
            self.width - 12.0,
            height,
        )
    }

    fn canvas<'a>(self, scene: &Scene<'a, '_>) -> Canvas<'a> {
        let picture =
            Picture { width: self.width, height: self.height, scale: self.scale, ..Picture::default() };
        let mut canvas =
            Canvas::blank(scene, picture, Rect::new(0.0, 0.0, self.width, self.strip().y), self.strip());
        canvas.narrow = self.narrow;
        canvas.grid = Some(Grid::new(self.strip(), self.bus() - 4.0));
        let line = Rect::new(14.0, self.strip().bottom(), self.width - 28.0, legend::HEIGHT);
        canvas.grid_mut().legend = self.has_legend.then_some(line);
        canvas
    }
}

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let state = State::of(scene);
    // The legend is left out before the rows become thin.
    let plans = [(false, true), (false, false), (true, true), (true, false)];
    let mut plans = plans
        .into_iter()
        .flat_map(|(is_thin, has_legend)| SCALES.map(|shrink| (is_thin, has_legend, shrink)));
    let plan = plans.find_map(|(is_thin, has_legend, shrink)| {
        matrix::Plan::new(&state, Frame::of(scene, shrink, has_legend), is_thin)
    });
    let mut canvas = match plan {
        Some(plan) => plan.draw(&state),
        None => tiles::draw(&state, Frame::of(scene, 1.0, scene.stage.room.1 >= TILES_WITH_LEGEND)),
    };
    links::draw(&state, &mut canvas);
    if let Some((key, paint)) = crate::tier::problem(scene.view) {
        legend::note(&mut canvas, legend::Entry::Icon(crate::tier::CLOUD, paint, key));
    }
    legend::draw(&mut canvas);
    canvas.isolated = state.isolated;
    canvas
}

/// Wordings of one fact from the longest to the shortest, and its colour.
#[derive(Clone, Debug)]
struct Phrase {
    texts: Vec<String>,
    paint: Paint,
}

impl Phrase {
    fn new(texts: impl IntoIterator<Item = String>, paint: Paint) -> Phrase {
        Phrase { texts: texts.into_iter().collect(), paint }
    }

    /// The longest wording.
    fn whole(&self) -> &str {
        self.texts.first().map_or("", String::as_str)
    }

    /// The longest wording that fits into `room`. A problem is in bold type.
    fn small(&self, at: Point, room: f64) -> Shape {
        self.shape(at, room, SMALL, self.paint == Paint::Bad)
    }

    fn shape(&self, at: Point, room: f64, size: f64, is_bold: bool) -> Shape {
        let shape = |text: &str| {
            let shape = Shape::text(at, text, size, self.paint);
            if is_bold { shape.bold() } else { shape }
        };
        let fits = |shape: &Shape| shape.text_area().is_none_or(|area| area.w <= room);
        let shortest = || shape(self.texts.last().map_or("", String::as_str)).fitted(room);
        self.texts.iter().map(|text| shape(text)).find(fits).unwrap_or_else(shortest)
    }
}

/// A time with a fixed number of decimals, so that its width holds still while it counts.
fn seconds(span: kraftscope_core::time::Span) -> String {
    format!("{:.1} s", span.0 as f64 / 1e6)
}
