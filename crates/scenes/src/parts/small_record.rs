//! A record that has room only for its offset.

use super::Look;
use crate::geometry::Rect;
use crate::layout::{Fonts, radius, space, stroke};
use crate::picture::{Paint, Shape};
use crate::text::fit_number;
use kraftscope_core::view::{CellView, TransactionFate};

/// The greatest share of a record's width that a corner takes.
const MAX_ROUNDNESS: f64 = 0.22;
/// The least width at which it shows its offset.
const MIN_LEGIBLE_WIDTH: f64 = 20.0;
const SMALL: f64 = Fonts::WIDE.small;

/// One record with its offset. It always has the same number of shapes, so that it can turn from hatched to solid.
pub(crate) fn record(area: Rect, cell: &CellView, colour: u8, look: Look) -> Vec<Shape> {
    // The entry that a new Raft leader appends is not a record that anybody wrote or reads.
    let is_no_op = cell.marker.is_none() && cell.record.is_some_and(|record| record.is_no_op());
    let text = match cell.marker {
        _ if cell.removed || area.w < MIN_LEGIBLE_WIDTH => String::new(),
        Some(TransactionFate::Committed) => "✓".to_owned(),
        Some(_) => "×".to_owned(),
        None if is_no_op => "–".to_owned(),
        None if cell.tombstone => "∅".to_owned(),
        None => fit_number(&cell.offset.to_string(), area.w - space::HAIR, SMALL),
    };
    let layer = |paint| Shape::rect(area, radius::RECORD.min(area.w * MAX_ROUNDNESS), paint);
    let edge = |paint, width| layer(Paint::None).edged(paint, width);
    let usual_fill = Paint::Record(colour);
    let usual_edge = edge(if look.committed { Paint::None } else { Paint::Blue }, stroke::THIN);
    let (fill, ink, edge) = match (cell.marker, cell.transaction) {
        _ if cell.removed => (Paint::None, Paint::Ink, edge(Paint::Faint, stroke::MEDIUM).dotted()),
        _ if look.diverged => (usual_fill, Paint::Ink, edge(Paint::Bad, stroke::MEDIUM)),
        _ if look.offline => (Paint::Line, Paint::Quiet, layer(Paint::None)),
        _ if is_no_op => (Paint::Bed, Paint::Quiet, usual_edge),
        (Some(_), _) if !look.committed => (usual_fill, Paint::Ink, usual_edge),
        (Some(TransactionFate::Committed), _) => (Paint::Ok, Paint::Panel, usual_edge),
        (Some(_), _) => (Paint::Bad, Paint::Panel, usual_edge),
        (None, Some(TransactionFate::Open)) => {
            (Paint::LeadBed, Paint::Ink, edge(Paint::Lead, stroke::THIN).dashed())
        }
        (None, Some(TransactionFate::Aborted)) => (Paint::BadBed, Paint::Ink, edge(Paint::Bad, stroke::THIN)),
        _ => (usual_fill, Paint::Ink, usual_edge),
    };
    let is_hatched = !look.committed && !cell.removed;
    vec![
        layer(fill),
        layer(Paint::Hatch).faded(f64::from(u8::from(is_hatched))),
        edge,
        Shape::text(area.middle(), text, SMALL, ink).bold().centred(),
    ]
}
