//! The bar below the tiles that counts partitions by their condition, and the line that names the worst of them.

use super::frame::Frame;
use super::phrase::{Phrase, advance};
use super::state::{Condition, State};
use super::{Drawing, LINE, SMALL, describe, row};
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::picture::layout::{radius, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::text::{bold_width_of, width_of};

const BAR: f64 = 24.0;
/// The width of the number of all partitions.
const TOTAL_WIDTH: f64 = 150.0;
const GAP: f64 = space::TIGHT;
/// The width that the count of the partitions that are not named needs.
const MORE_WIDTH: f64 = 100.0;

/// The partitions in one condition.
struct Share {
    condition: Condition,
    count: usize,
    /// A long and a short wording.
    phrase: Phrase,
}

impl Share {
    /// Its least width with one of its wordings, including the gap after it.
    fn width(&self, wording: usize) -> f64 {
        bold_width_of(&self.phrase.texts[wording], SMALL) + space::LOOSE + GAP
    }
}

/// On a phone no partitions are named.
pub(super) fn height(frame: Frame) -> f64 {
    if frame.is_narrow { BAR } else { BAR + GAP + LINE }
}

const fn key(condition: Condition) -> &'static str {
    match condition {
        Condition::Unwritable => "cluster.count.unwritable",
        Condition::Waiting => "cluster.count.waiting",
        Condition::Degraded => "cluster.count.degraded",
        Condition::Healthy => "cluster.count.healthy",
    }
}

pub(super) fn draw(state: &State<'_>, drawing: &mut Drawing<'_>, mut area: Rect, has_squares: bool) {
    let Drawing { canvas, frame, .. } = drawing;
    let mut shares = Vec::new();
    for condition in Condition::ALL {
        let count = state.rows.iter().filter(|row| row.condition == condition).count();
        if count > 0 {
            let name = match condition {
                _ if !state.knows_only_leaders() => key(condition),
                Condition::Healthy => "belief.count.known",
                _ => "belief.count.unknown",
            };
            let texts = ["", ".short"].map(|form| canvas.stage.count(&format!("{name}{form}"), count));
            shares.push(Share { condition, count, phrase: Phrase::new(texts, condition.paint()) });
        }
    }
    if !frame.is_narrow || shares.len() <= 1 {
        let line = area.cut_left(TOTAL_WIDTH).cut_top(BAR).inset(row::NAME_PADDING, 0.0);
        let total = Phrase::new([canvas.stage.count("cluster.partitions", state.rows.len())], Paint::Ink);
        canvas.add("total", Layer::Body, None, vec![total.title(line)]);
    }
    draw_bar(canvas, &shares, area.cut_top(BAR));
    match shares.last() {
        _ if frame.is_narrow && !has_squares => {}
        _ if frame.is_narrow => {
            let line = canvas.footer;
            let legend = Phrase::new([canvas.stage.text("cluster.legend")], Paint::Quiet).optional();
            canvas.add_idle(Place::Scene, vec![legend.regular(line).moved_to(line.middle()).centred()]);
        }
        Some(worst) if worst.condition != Condition::Healthy && !state.knows_only_leaders() => {
            draw_names(state, canvas, worst, area)
        }
        _ if frame.has_legend => {}
        _ => {
            let legend = Phrase::new([canvas.stage.text("cluster.legend")], Paint::Quiet);
            canvas.add("legend", Layer::Body, None, vec![legend.regular(area)]);
            canvas.omit();
        }
    }
}

/// Each count gets the width of its wording, and its share of the rest. A bar that is too short keeps the worst.
fn draw_bar(canvas: &mut Canvas<'_>, mut shares: &[Share], mut area: Rect) {
    let available = area.w + GAP;
    let spare =
        |shares: &[Share], wording| available - shares.iter().map(|share| share.width(wording)).sum::<f64>();
    let wording = usize::from(spare(shares, 0) < 0.0);
    while shares.len() > 1 && spare(shares, wording) < 0.0 {
        shares = &shares[1..];
    }
    let total: usize = shares.iter().map(|share| share.count).sum();
    let spare_each = spare(shares, wording) / total as f64;
    for share in shares {
        let mut part = area.cut_left(share.width(wording) + spare_each * share.count as f64);
        part.cut_right(GAP);
        let ground = |paint| Shape::rect(part, radius::RECORD, paint);
        let ground = match share.condition {
            Condition::Unwritable => ground(Paint::BadBed).edged(Paint::Bad, stroke::THIN),
            Condition::Waiting => ground(Paint::WarningBed).edged(Paint::Warning, 1.0),
            Condition::Degraded => ground(Paint::WarningBed),
            Condition::Healthy => ground(Paint::OkBed),
        };
        let text = share.phrase.bold(part.inset(GAP, 0.0)).moved_to(part.middle()).centred();
        canvas.add(
            format!("{} {}", key(share.condition), shares.len()),
            Layer::Body,
            None,
            vec![ground, text],
        );
    }
}

/// As many partitions in this condition as fit on the line.
fn draw_names(state: &State<'_>, canvas: &mut Canvas<'_>, share: &Share, mut line: Rect) {
    let Share { condition, count, .. } = *share;
    let title =
        Phrase::new([canvas.stage.text(&format!("{}.title", key(condition)))], condition.paint()).bold(line);
    advance(&mut line, &title, space::LOOSE);
    let mut shapes = vec![title];
    let mut rows = state.rows.iter().filter(|row| row.condition == condition).peekable();
    let first = rows.peek().map(|row| row.view.partition);
    for (index, row) in rows.enumerate() {
        let name = canvas.stage.words.partition(row.view.partition);
        if width_of(&name, SMALL) + MORE_WIDTH > line.w {
            shapes.push(
                Phrase::new([canvas.stage.count("cluster.more", count - index)], Paint::Quiet).regular(line),
            );
            break;
        }
        let text = Phrase::new([name], Paint::Ink).regular(line);
        let area = advance(&mut line, &text, space::LOOSE).grow(space::HAIR);
        canvas.target(Hit::Partition(row.view.partition), area, describe::partition(canvas, row.view, ""));
        shapes.push(text);
    }
    canvas.add(format!("names {condition:?} {count} {first:?}"), Layer::Body, None, shapes);
}
