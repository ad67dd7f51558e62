//! What is above the records: the broker's figure, the title, the slot, the gauges and the flags.

use super::Log;
use super::grid::Grid;
use super::layout::LogAreas;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::facts::{self, Fact};
use crate::parts::figure::{Figure, Kind, Rank};
use crate::parts::slots::Align;
use crate::parts::{card, gauges, sites};
use crate::picture::layout::{radius, space, stroke};
use crate::picture::place::{Place, Replica};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::{network, partitions};
use crate::text::{bold_width_of, fit_bold};

pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    log: Log<'_>,
    grid: Grid,
    areas: &LogAreas,
) {
    let Replica { partition, broker } = log.replica();
    let words = canvas.stage.words;
    let fonts = canvas.fonts;
    let rank = if partitions::crowned(log.row) == Some(broker) { Rank::Leader } else { Rank::Plain };
    Figure::of(scene, broker, log.copy.health).ranked(rank).draw(canvas, broker, areas.figure);
    canvas.reserve_slot(broker, areas.slot, if canvas.narrow { Align::Right } else { Align::Left });
    canvas.alias(Place::Partition(partition), broker);
    gauges::draw(scene, canvas, partition, broker, areas.gauges);

    let title = canvas
        .stage
        .fill("log-of", &[("partition", words.partition(partition)), ("node", words.node(broker))]);
    let status = status(scene, canvas, log);
    let limits = gauges::describe(scene, canvas, Some(partition), broker);
    let mut description = vec![title.as_str()];
    description.extend(status.iter().map(|fact| fact.text.as_str()));
    description.push(&limits);
    canvas.anchor(broker, areas.body, &description);

    let mut line = areas.title;
    if !canvas.narrow {
        flags(canvas, log, grid, areas.flags);
    } else if log.copy.log.clean_until.is_some() {
        let room = line.w - bold_width_of(&title, fonts.name) - space::NORMAL;
        let width = line.h + flag_width(canvas, "cleaner");
        cleaner(canvas, line.cut_right(if width <= room { width } else { line.h }), None);
    }
    let title = fit_bold(&title, line.w, fonts.name);
    let area = line.cut_left(bold_width_of(&title, fonts.name) + space::NORMAL);
    canvas.target(Hit::Partition(partition), area.grow(space::TIGHT), words.partition(partition));
    let title = Shape::text(area.at(0.0, 0.5), title, fonts.name, Paint::Ink).bold();
    canvas.add("title", Layer::Front, Some(broker), vec![title]);

    line.cut_right(space::TIGHT);
    let mut facts = [status, details(canvas, log, grid), positions(scene, log)].concat();
    facts.extend(sites::tag_or_fact(canvas, scene.view, broker, &mut line));
    let mut texts = facts::in_line(&facts, line, fonts.small);
    let rest = facts.split_off(texts.len());
    texts.extend(facts::in_line(&rest, areas.slot, fonts.small));
    facts::add(canvas, broker.into(), areas.slot, texts);
}

/// What is wrong with the replica, and its size.
fn status(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, log: Log<'_>) -> Vec<Fact> {
    let Replica { partition, broker } = log.replica();
    let mut facts = Vec::from_iter(
        gauges::fault_label(scene, canvas, partition, broker, log.copy.health).map(Fact::from),
    );
    if network::is_isolated(scene.view, broker) {
        facts.push(Fact::new(canvas.stage.text("no-network"), Paint::Bad));
    }
    let segments = &log.copy.log.segments;
    if log.has_sizes() && !segments.is_empty() {
        let bytes = segments.iter().map(|segment| segment.bytes).sum();
        facts.push(Fact::new(canvas.stage.words.bytes(bytes), Paint::Ink));
        if let Some(limit) = scene.insight(broker).retention_bytes {
            let limit = canvas.stage.count("limit", canvas.stage.words.bytes(limit));
            facts.push(Fact::new(limit, Paint::Quiet));
        }
    }
    facts
}

/// What the records and flags do not show.
fn details(canvas: &Canvas<'_>, log: Log<'_>, grid: Grid) -> Vec<Fact> {
    let mut facts = Vec::new();
    if let Some(stable) = log.last_stable()
        && (canvas.narrow || !grid.contains(stable))
    {
        facts.push(Fact::new(format!("{} {stable}", canvas.stage.text("lso")), Paint::Warning));
    }
    let start = log.copy.log.start;
    if grid.first > start {
        facts.push(Fact::new(canvas.stage.count("earlier", grid.first.0 - start.0), Paint::Quiet));
    }
    facts
}

/// The offsets that decide what is read and written next. A lesson that hides marks has not introduced them.
fn positions(scene: &Scene<'_, '_>, log: Log<'_>) -> Vec<Fact> {
    let stage = scene.stage;
    if !stage.hidden.is_empty() || scene.belief.is_some() || scene.is_narrow() {
        return Vec::new();
    }
    let key = if log.copy.raft.is_some() { "commit-index" } else { "hw" };
    let hw = log.copy.log.hw.map(|hw| stage.count(key, hw));
    hw.into_iter()
        .chain([stage.count("log-end", log.copy.log.end)])
        .map(|text| Fact::new(text, Paint::Quiet))
        .collect()
}

/// The cleaner at the end of what it has been through, and the last stable offset, which it never passes.
fn flags(canvas: &mut Canvas<'_>, log: Log<'_>, grid: Grid, mut area: Rect) {
    area.cut_bottom(space::SNUG);
    let mut line = area;
    let stable = log.last_stable().filter(|stable| grid.contains(*stable));
    let stable_width = stable.map_or(0.0, |_| flag_width(canvas, "lso"));
    if let Some(until) = log.copy.log.clean_until {
        let foot = grid.column(until.max(log.copy.log.start)).at(0.0, 0.0);
        let width = line.h + flag_width(canvas, "cleaner");
        let middle = foot.by((width - line.h) / 2.0, 0.0);
        cleaner(canvas, cut_above(&mut line, middle, width, stable_width), Some(foot));
        canvas
            .explain(Place::Scene, |canvas| canvas.stage.count("say.cleaner", until.max(log.copy.log.start)));
    }
    if let Some(stable) = stable {
        let foot = grid.column(stable).at(0.0, 0.0);
        stable_flag(canvas, cut_above(&mut line, foot, stable_width, 0.0), foot);
    }
}

/// Cuts off the piece of `line` that is nearest to `foot`, and leaves at least `reserved` after it.
fn cut_above(line: &mut Rect, foot: Point, width: f64, reserved: f64) -> Rect {
    line.cut_left((foot.x - width / 2.0 - line.x).min(line.w - width - reserved).max(0.0));
    line.cut_left(width)
}

fn flag_width(canvas: &Canvas<'_>, key: &str) -> f64 {
    bold_width_of(&canvas.stage.text(key), canvas.fonts.small) + 2.0 * space::NORMAL
}

/// The cleaner's figure at the start of `area`, and its name if there is room.
fn cleaner(canvas: &mut Canvas<'_>, mut area: Rect, foot: Option<Point>) {
    card::anchor(canvas, Place::Cleaner, area, &[]);
    let size = area.h;
    let square = card::cut_figure(&mut area, size);
    Figure::new(Kind::Cleaner).draw(canvas, Place::Cleaner, square);
    let stem = foot.map(|foot| Curve::upright(square.at(0.5, 1.0), foot));
    let mut shapes = Vec::from_iter(stem.map(|stem| Shape::curve(stem, Paint::Broker, stroke::MEDIUM)));
    if area.w > 0.0 {
        let name =
            Shape::text(area.at(0.0, 0.5), canvas.stage.text("cleaner"), canvas.fonts.small, Paint::Broker);
        shapes.push(name.bold());
    }
    canvas.add("cleaner flag", Layer::Note, None, shapes);
}

fn stable_flag(canvas: &mut Canvas<'_>, area: Rect, foot: Point) {
    let area = Rect::around(area.middle(), area.w, area.h.min(canvas.fonts.label_height(1)));
    let stem = Curve::line(area.inset(radius::RECORD, 0.0).nearest(foot), foot);
    let shapes = vec![
        Shape::curve(stem, Paint::Warning, stroke::THICK),
        Shape::rect(area, radius::RECORD, Paint::Warning),
        Shape::text(area.middle(), canvas.stage.text("lso"), canvas.fonts.small, Paint::Panel)
            .bold()
            .centred(),
    ];
    canvas.add("lso flag", Layer::Note, None, shapes);
}
