//! Draws the glows and heavier records with which a script points at processes, records and links.

use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::parts::{self, Look, ground, links, tier};
use crate::picture::layout::{radius, stroke};
use crate::picture::place::{Place, Records};
use crate::picture::{Form, Item, Layer, Paint, Shape};
use crate::script::{Highlight, Target};
use kraftscope_core::view::CellView;

/// A highlight as it is drawn.
#[derive(Clone, Debug)]
pub(crate) struct Mark {
    /// What it moves with.
    pub(crate) place: Place,
    pub(crate) item: Item,
}

/// The marks of those highlights whose targets the scene shows.
pub(crate) fn draw(canvas: &Canvas<'_>, highlights: &[Highlight], key: &str) -> Vec<Mark> {
    let mut marks: Vec<Mark> = Vec::new();
    let mut lit = Vec::new();
    for Highlight { target, tone } in highlights {
        let (place, shapes) = match *target {
            Target::Place(place) => {
                let Some(place) = canvas.find(place).map(|anchor| anchor.place) else { continue };
                if !lit.contains(&place) {
                    lit.push(place);
                    let shapes = ground::glow_of(canvas, place, *tone);
                    let item =
                        Item::new(format!("{key} {}", marks.len()), ground::GLOW, place.node(), shapes);
                    marks.push(Mark { place, item });
                }
                continue;
            }
            Target::Records(records) => (records.replica.into(), record_frames(canvas, records, *tone)),
            Target::Removed(replica, ref cell) => {
                let Some(area) = canvas.cell(replica, cell.offset) else { continue };
                (replica.into(), removed_record(canvas, area, cell))
            }
            Target::RemoteSegments(records) => {
                (Place::Store, tier::segment_areas(canvas, records).map(|area| frame(area, *tone)).collect())
            }
            Target::Link(a, b) => {
                let Some(route) = links::route(canvas, a, b) else { continue };
                (Place::Scene, vec![Shape::curve(route.path, *tone, stroke::THICK)])
            }
        };
        if !shapes.is_empty() && marks.iter().all(|mark| mark.item.shapes != shapes) {
            let item = Item::new(format!("{key} {}", marks.len()), Layer::Trail, place.node(), shapes);
            marks.push(Mark { place, item });
        }
    }
    marks
}

fn frame(area: Rect, tone: Paint) -> Shape {
    Shape::rect(area, radius::RECORD, Paint::None).edged(tone, stroke::THICK)
}

fn record_frames(canvas: &Canvas<'_>, records: Records, tone: Paint) -> Vec<Shape> {
    let areas = records.offsets().filter_map(|offset| canvas.cell(records.replica, offset));
    areas.map(|area| frame(area, tone)).collect()
}

/// The text of a record that is gone, in a red dashed outline.
fn removed_record(canvas: &Canvas<'_>, area: Rect, cell: &CellView) -> Vec<Shape> {
    let mut shapes = vec![parts::empty_outline(area)];
    for shape in parts::record(canvas, area, cell, Look::default()) {
        if matches!(shape.form, Form::Text { .. }) {
            shapes.push(Shape { fill: Paint::Bad, ..shape });
        }
    }
    shapes
}
