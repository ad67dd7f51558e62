//! The Metadata scene: the store on the left, and each broker's own copy on the right.
//!
//! `focus` finds what a beat concerns, and `plan` divides the stage. The store is KRaft's `log`, with its `lines` and
//! the controllers' `bars`, or ZooKeeper's `tree`, with its `rows`. The `routes` end at its `ports`.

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

use crate::Stage;
use crate::geometry::Rect;
use crate::parts::canvas::{Anchor, Canvas, Scene};
use crate::picture::layout::{radius, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Layer, Paint, Shape};
use crate::state::metadata::state::{Metadata, Store};
use crate::text::{bold_width_of, width_of};
use focus::Focus;
use kraftscope_words::words::Words;
use plan::Plan;
use ports::Ports;
use std::rc::Rc;

/// The ground of a record or a znode: the pale form of the control plane's colour.
const GROUND: Paint = Paint::Record(3);

/// What the parts of the scene draw from.
struct Context<'c> {
    scene: &'c Scene<'c, 'c>,
    /// The scene's stage, with the names of topics that are still being created.
    stage: Stage<'c>,
    metadata: &'c Metadata,
    /// The metadata at the end of the beat, which decides what is on screen throughout it.
    outcome: &'c Metadata,
    focus: Focus,
}

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let Some(metadata) = Metadata::among(scene.machines) else { return crate::parts::absent(scene) };
    let outcome = scene.script.metadata.as_ref().map_or(metadata, |(_, after)| after);
    let names = if outcome.names.0.len() >= scene.stage.words.topics.0.len() {
        &outcome.names
    } else {
        scene.stage.words.topics
    };
    let stage = Stage { words: Words { topics: names, ..scene.stage.words }, ..scene.stage.plain };
    let context = Context { scene, stage, metadata, outcome, focus: Focus::of(scene, outcome) };
    let (mut canvas, plan) = Plan::new(scene);

    steps::draw(scene, &mut canvas, plan.steps);
    let panel = Shape::rect(plan.store, radius::CARD, Paint::Panel).edged(Paint::Heart, stroke::THIN);
    canvas.add("store", Layer::Ground, None, vec![panel]);
    let place = match metadata.store {
        Store::Log(_) => Place::Controllers,
        Store::Tree(_) => Place::ZooKeeper,
    };
    let ports = canvas.attribute_all(place, |canvas| match &metadata.store {
        Store::Log(log) => log::draw(&context, canvas, log, &plan),
        Store::Tree(tree) => tree::draw(&context, canvas, tree, &plan),
    });
    draw_focus(&context, &mut canvas, &ports, plan.store);
    canvas.anchors.push(Anchor { place, area: plan.store });
    let cards = brokers::draw(&context, &mut canvas, &plan);
    canvas.tracks = Rc::new(routes::Routes::new(&context, &plan, cards, ports));
    canvas
}

/// A band behind the rows that the beat is about. It reaches the store's edge, where their wires end.
fn draw_focus(context: &Context<'_>, canvas: &mut Canvas<'_>, ports: &Ports, store: Rect) {
    let focus = &context.focus;
    let runs = ports.rows.chunk_by(|upper, lower| focus.has(&upper.0) && focus.has(&lower.0));
    for (index, run) in runs.filter(|run| focus.has(&run[0].0)).enumerate() {
        let top = run[0].1.y;
        let band = Rect { y: top, h: run[run.len() - 1].1.bottom() - top, ..store }.inset(1.0, 0.0);
        canvas.add(
            format!("focus {index}"),
            Layer::Ground,
            None,
            vec![Shape::rect(band, 0.0, GROUND).faded(0.4)],
        );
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

/// The store's name, followed by a remark if that fits.
fn draw_title(canvas: &mut Canvas<'_>, mut line: Rect, title: String, remark: &str, tone: Paint) {
    let fonts = canvas.fonts;
    let name = line.cut_left(bold_width_of(&title, fonts.name) + space::NORMAL);
    let mut shapes = vec![Shape::text(name.at(0.0, 0.5), title, fonts.name, Paint::Heart).bold()];
    if width_of(remark, fonts.small) <= line.w {
        shapes.push(Shape::text(line.at(0.0, 0.5), remark, fonts.small, tone));
    }
    canvas.add("store title", Layer::Note, None, shapes);
    canvas.attribute(Place::Scene);
}
