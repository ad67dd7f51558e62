//! The bar above the tiles that counts partitions by their condition, and the line that names the worst of them.

use super::state::{Condition, Row, State};
use super::{Frame, LINE, NAME, Phrase, SMALL, describe};
use crate::canvas::Canvas;
use crate::geometry::{Point, Rect};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::text::{bold_width_of, width_of};

const BAR: f64 = 28.0;
const GAP: f64 = 4.0;
/// The width of the total left of the bar.
const TOTAL: f64 = 134.0;

/// On a phone the bar has two lines, and no partitions are named.
pub(super) fn height(frame: Frame) -> f64 {
    if frame.narrow { 2.0 * 22.0 + GAP } else { BAR + GAP + LINE }
}

const fn key(condition: Condition) -> &'static str {
    match condition {
        Condition::Unwritable => "cluster.count.unwritable",
        Condition::Waiting => "cluster.count.waiting",
        Condition::Degraded => "cluster.count.degraded",
        Condition::Healthy => "cluster.count.healthy",
    }
}

pub(super) fn draw(state: &State<'_, '_, '_>, canvas: &mut Canvas<'_>, frame: Frame, area: Rect) {
    let count = |condition| (condition, state.rows.iter().filter(|row| row.condition == condition).count());
    let counts: Vec<(Condition, usize)> =
        Condition::ALL.map(count).into_iter().filter(|it| it.1 > 0).collect();
    let total = canvas.count("cluster.partitions", state.rows.len());
    if canvas.narrow {
        let (upper, lower) = counts.split_at(counts.len() / 2);
        let line = Rect { h: 22.0, ..area };
        if upper.is_empty() {
            let total = Shape::text(line.at(0.0, 0.5).by(4.0, 0.0), total, NAME, Paint::Ink).bold();
            canvas.add("total", Layer::Body, None, vec![total]);
        }
        bar(canvas, upper, line);
        return bar(canvas, lower, Rect { y: line.bottom() + GAP, ..line });
    }
    let total = Shape::text(area.at(0.0, 0.0).by(2.0, BAR / 2.0), total, NAME, Paint::Ink).bold();
    canvas.add("total", Layer::Body, None, vec![total]);
    bar(canvas, &counts, Rect::new(area.x + TOTAL, area.y, area.w - TOTAL, BAR));
    let line = Rect::new(area.x + TOTAL, area.bottom() - LINE, area.w - TOTAL, LINE);
    match counts.last().filter(|(condition, _)| *condition != Condition::Healthy) {
        Some(&(condition, count)) => names(state, canvas, (condition, count), line),
        None if frame.has_legend => {}
        None => {
            let legend = Phrase::new([canvas.say("cluster.legend")], Paint::Quiet);
            canvas.add("legend", Layer::Body, None, vec![legend.small(line.at(0.0, 0.5), line.w)]);
        }
    }
}

/// Each count gets the width of its shortest wording, and its share of the rest.
fn bar(canvas: &mut Canvas<'_>, counts: &[(Condition, usize)], area: Rect) {
    let phrase = |&(condition, count): &(Condition, usize)| {
        let texts = [key(condition).to_owned(), format!("{}.short", key(condition))]
            .map(|key| canvas.count(&key, count));
        Phrase::new(texts, condition.paint())
    };
    let phrases: Vec<Phrase> = counts.iter().map(phrase).collect();
    let widths = |form: usize| -> Vec<f64> {
        phrases.iter().map(|it| bold_width_of(&it.texts[form], SMALL) + 14.0).collect()
    };
    let room = area.w - GAP * counts.len().saturating_sub(1) as f64;
    let least = Some(widths(0)).filter(|it| it.iter().sum::<f64>() <= room).unwrap_or_else(|| widths(1));
    let (spare, total) = (room - least.iter().sum::<f64>(), counts.iter().map(|it| it.1).sum::<usize>());
    let mut x = area.x;
    for ((&(condition, count), phrase), least) in counts.iter().zip(&phrases).zip(least) {
        let part = Rect { x, w: least + spare * count as f64 / total as f64, ..area };
        let ground = match condition {
            Condition::Unwritable => Shape::rect(part, 8.0, Paint::BadBed).edged(Paint::Bad, 2.0),
            Condition::Waiting => Shape::rect(part, 8.0, Paint::LeadBed).edged(Paint::Lead, 1.0),
            Condition::Degraded => Shape::rect(part, 8.0, Paint::LeadBed),
            Condition::Healthy => Shape::rect(part, 8.0, Paint::OkBed),
        };
        let text = phrase.shape(part.middle(), part.w - 8.0, SMALL, true).centred();
        canvas.add(format!("{} {}", key(condition), counts.len()), Layer::Body, None, vec![ground, text]);
        x = part.right() + GAP;
    }
}

/// As many partitions in this condition as fit on the line.
fn names(
    state: &State<'_, '_, '_>,
    canvas: &mut Canvas<'_>,
    (condition, count): (Condition, usize),
    line: Rect,
) {
    let (y, paint) = (line.middle().y, condition.paint());
    let title =
        Shape::text(Point::new(line.x, y), canvas.say(&format!("{}.title", key(condition))), SMALL, paint)
            .bold();
    let mut x = title.text_area().unwrap_or_default().right() + 12.0;
    let mut shapes = vec![title];
    let rows = state.rows.iter().filter(|row| row.condition == condition);
    for (place, Row { view, .. }) in rows.enumerate() {
        let name = canvas.stage.words.partition(view.partition);
        if x + width_of(&name, SMALL) + 90.0 > line.right() {
            shapes.push(Shape::text(
                Point::new(x, y),
                canvas.count("cluster.more", count - place),
                SMALL,
                Paint::Quiet,
            ));
            break;
        }
        let text = Shape::text(Point::new(x, y), name, SMALL, Paint::Ink);
        let area = text.text_area().unwrap_or_default();
        canvas.target(Hit::Partition(view.partition), area.grow(2.0), describe::partition(canvas, view, ""));
        shapes.push(text);
        x = area.right() + 16.0;
    }
    let first = state.rows.iter().find(|row| row.condition == condition).map(|row| row.view.partition);
    canvas.add(format!("names {condition:?} {count} {first:?}"), Layer::Body, None, shapes);
}
