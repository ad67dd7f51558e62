//! The Metadata scene: the store on the left, and each broker's own copy on the right.
//!
//! `focus` finds what a beat concerns, and `plan` divides the stage. The store is KRaft's `log`, with its `lines` and
//! the controllers' `bars`, or ZooKeeper's `tree`, with its `rows`. The `routes` and standing `wires` end at its `ports`.

mod bars;
mod brokers;
mod focus;
mod lines;
mod log;
mod plan;
mod ports;
mod routes;
mod rows;
mod status;
mod steps;
mod tree;
mod verdict;
mod wires;

use crate::Stage;
use crate::geometry::Rect;
use crate::parts::canvas::{Anchor, Canvas, Scene};
use crate::parts::facts::Fact;
use crate::parts::ground;
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::picture::{Layer, Paint, Shape};
use crate::state::metadata::state::{Metadata, Store};
use crate::text::{bold_width_of, width_of};
use focus::Focus;
use kraftscope_core::view::Health;
use kraftscope_words::words::Words;
use plan::Plan;
use ports::Ports;
use std::rc::Rc;

/// The opacity of the ground of a record, a znode or a value while the beat is about something else.
const DIMMED: f64 = 0.4;

/// What the parts of the scene draw from.
struct Context<'c> {
    scene: &'c Scene<'c, 'c>,
    /// The scene's stage, with the names of topics that are still being created.
    stage: Stage<'c>,
    metadata: &'c Metadata,
    /// The metadata at the end of the beat, which decides what is on screen throughout it.
    outcome: &'c Metadata,
    focus: Focus,
    /// The store's colour, and its pale form for records, znodes and the brokers' copies of them.
    tone: Paint,
    ground: Paint,
}

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let Some(metadata) = scene.metadata else { return crate::parts::absent(scene) };
    let outcome = scene.script.metadata.as_ref().map_or(metadata, |(_, after)| after);
    let names = if outcome.names.0.len() >= scene.stage.words.topics.0.len() {
        &outcome.names
    } else {
        scene.stage.words.topics
    };
    let stage = Stage { words: Words { topics: names, ..scene.stage.words }, ..*scene.stage };
    let (place, tone, ground) = match metadata.store {
        Store::Log(_) => (Place::Controllers, Paint::Heart, Paint::Record(3)),
        Store::Tree(_) => (Place::ZooKeeper, Paint::ZooKeeper, Paint::Record(10)),
    };
    let context = Context { scene, stage, metadata, outcome, focus: Focus::of(scene, outcome), tone, ground };
    let (mut canvas, plan) = Plan::new(scene);

    steps::draw(scene, &mut canvas, plan.steps);
    let ports = canvas.attribute_all(place, |canvas| match &metadata.store {
        Store::Log(log) => log::draw(&context, canvas, log, &plan),
        Store::Tree(tree) => tree::draw(&context, canvas, tree, &plan),
    });
    canvas.add("store", Layer::Ground, None, vec![ground::shelf(ports.shelf, Health::Up)]);
    draw_focus(&context, &mut canvas, &ports);
    canvas.anchors.push(Anchor { place, area: ports.shelf });
    let sockets = brokers::draw(&context, &mut canvas, &plan);
    let routes = Rc::new(routes::Routes::new(&context, &plan, &sockets, ports));
    canvas.tracks = routes.clone();
    if !canvas.narrow {
        wires::draw(&context, &mut canvas, &routes);
    }
    canvas
}

/// A band behind the rows that the beat is about. It reaches the shelf's edge, where their wires end.
fn draw_focus(context: &Context<'_>, canvas: &mut Canvas<'_>, ports: &Ports) {
    let focus = &context.focus;
    let runs = ports.rows.chunk_by(|upper, lower| focus.has(&upper.0) && focus.has(&lower.0));
    for (index, run) in runs.filter(|run| focus.has(&run[0].0)).enumerate() {
        let top = run[0].1.y;
        let band = Rect { y: top, h: run[run.len() - 1].1.bottom() - top, ..ports.shelf }.inset(1.0, 0.0);
        let shape = Shape::rect(band, space::TIGHT, context.tone).faded(0.08);
        canvas.add(format!("focus {index}"), Layer::Ground, None, vec![shape]);
    }
}

impl Context<'_> {
    /// The ground of a record, a znode or a value.
    fn tile(&self, area: Rect, is_dimmed: bool) -> Shape {
        let strength = if self.tone == Paint::ZooKeeper { 0.55 } else { 0.75 };
        crate::parts::record_box(area, self.ground).faded(if is_dimmed {
            DIMMED * strength
        } else {
            strength
        })
    }
}

/// A value's text. Dimming changes its colour and weight, because a translucent text would lose its contrast.
const fn emphasise(mut text: Shape, is_dimmed: bool) -> Shape {
    if !is_dimmed {
        return text.bold();
    }
    if matches!(text.fill, Paint::Ink) {
        text.fill = Paint::Quiet;
    }
    text
}

/// The store's name, followed by a remark if that fits. Returns the width that they leave.
fn draw_title(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    mut line: Rect,
    title: String,
    remark: &Fact,
) -> f64 {
    let fonts = canvas.fonts;
    let name = line.cut_left(bold_width_of(&title, fonts.name) + space::NORMAL);
    let mut shapes = vec![Shape::text(name.at(0.0, 0.5), title, fonts.name, context.tone).bold()];
    let spare = line.w - width_of(&remark.text, fonts.small);
    if spare >= 0.0 {
        shapes.push(Shape::text(line.at(0.0, 0.5), &remark.text, fonts.small, remark.paint));
    }
    canvas.add("store title", Layer::Note, None, shapes);
    canvas.attribute(Place::Scene);
    spare
}
