//! The blend of two pictures.
//!
//! Colours change in a fixed order, from which several motions follow. First the figures and the seats of a tally change,
//! and then the logs, from left to right. So a crash drains a broker and then its log, and a commit fills its last seat,
//! moves the high watermark and leaves solid records behind it. Gold comes last, when the crown has arrived.

use crate::geometry::Rect;
use crate::picture::timing::within;
use crate::picture::{Form, Item, Layer, Paint, Picture, Shape};

/// The parts of a change in which things fade out, move and fade in. They do not overlap, so texts do not meet.
const FADE_OUT: (f64, f64) = (0.0, 0.2);
pub(crate) const MOVE: (f64, f64) = (0.2, 0.8);
const FADE_IN: (f64, f64) = (0.8, 1.0);
/// The parts in which colours change.
const LIGHT_OUT: (f64, f64) = (0.0, 0.04);
const FIGURES: (f64, f64) = (0.04, 0.35);
const LOGS: (f64, f64) = (0.25, 1.0);
const GILDING: (f64, f64) = (0.7, 1.0);
/// The time that one record takes of the change of the logs.
const RECORD_SPAN: f64 = 0.25;

impl Picture {
    /// The picture at `t` of the way to `other`: items with the same key move, and the rest fade out and in.
    pub(crate) fn towards(&self, other: &Picture, t: f64) -> Picture {
        if t <= 0.0 || t >= 1.0 {
            return if t <= 0.0 { self.clone() } else { other.clone() };
        }
        let mut items = Vec::with_capacity(other.items.len() + 8);
        let mut matched = vec![false; self.items.len()];
        let gone = within(t, FADE_OUT);
        let new = within(t, FADE_IN);
        let moved = within(t, MOVE);
        // What goes may be outside a picture that has another size.
        let gone = if self.width == other.width { gone } else { 1.0 };
        // Both pictures list their items in nearly the same order, so the search starts after the last match.
        let mut start = 0;
        for next in &other.items {
            let same = |place: &usize| {
                let last = &self.items[*place];
                // A text beyond the edge of a narrower picture fades in at its new place.
                let is_outside = || last.texts().any(|(_, text)| text.right() > other.width);
                last.key == next.key
                    && last.shapes.len() == next.shapes.len()
                    && !(self.width > other.width && is_outside())
            };
            let Some(place) = (start..self.items.len()).chain(0..start).find(same) else {
                items.push(next.clone().faded(new));
                continue;
            };
            matched[place] = true;
            start = place + 1;
            let last = &self.items[place];
            items.push(if last == next { next.clone() } else { last.towards(next, t, other.width) });
        }
        let unmatched = self.items.iter().zip(matched).filter(|(_, matched)| !matched);
        items.extend(unmatched.map(|(item, _)| item.clone().faded(1.0 - gone)));
        // A picture that gets lower shrinks with its items, so that none is cut off on its way up.
        let excess = if self.width == other.width { (self.height - other.height).max(0.0) } else { 0.0 };
        Picture {
            items,
            targets: other.targets.clone(),
            height: other.height + excess * (1.0 - moved),
            ..*other
        }
    }
}

impl Item {
    /// The item at `t` of its change into `next`, in a picture of this width.
    pub(crate) fn towards(&self, next: &Item, t: f64, width: f64) -> Item {
        let moved = within(t, MOVE);
        let turn = tint_span(next, width);
        let ground = |item: &Item| {
            item.shapes
                .first()
                .filter(|shape| !matches!(shape.form, Form::Text { .. }))
                .map(|shape| shape.fill)
        };
        let has_new_ground = ground(self) != ground(next);
        let mut shapes = Vec::with_capacity(next.shapes.len());
        for (from, to) in self.shapes.iter().zip(&next.shapes) {
            let span = if from.fill == Paint::Light { LIGHT_OUT } else { turn };
            let tinted = within(t, span);
            match to.form {
                // Words change with their ground, or they could not be read.
                Form::Text { .. } if has_new_ground => shapes.push(from.rewritten(to, moved, tinted)),
                Form::Text { .. } => shapes.push(from.towards(to, moved)),
                _ => from.blend(to, moved, tinted, &mut shapes),
            }
        }
        let shift = self.shift.towards(next.shift, moved);
        let opacity = self.opacity + (next.opacity - self.opacity) * moved;
        Item { key: next.key.clone(), shift, opacity, shapes, ..*next }
    }
}

/// The part of a change in which an item gets these colours, in a picture of this width.
fn tint_span(item: &Item, width: f64) -> (f64, f64) {
    match item.shapes.first() {
        Some(shape) if shape.fill == Paint::Gold => GILDING,
        Some(&Shape { form: Form::Box(area, _), .. })
            if matches!(item.layer, Layer::Body | Layer::Record) =>
        {
            let start = LOGS.0 + (LOGS.1 - LOGS.0 - RECORD_SPAN) * (area.x / width).clamp(0.0, 1.0);
            (start, start + RECORD_SPAN)
        }
        _ => FIGURES,
    }
}

impl Shape {
    /// Adds the shape on its way to `other`. While its colours change, the new ones fade in over the old ones.
    fn blend(&self, other: &Shape, moved: f64, tinted: f64, shapes: &mut Vec<Shape>) {
        let shape = self.towards(other, moved);
        let painted = |source: &Shape, opacity: f64| Shape {
            form: shape.form.clone(),
            opacity: shape.opacity * opacity,
            ..*source
        };
        if self.fill == Paint::Hatch {
            shapes.push(shape.faded(self.opacity + (other.opacity - self.opacity) * tinted));
        } else if (self.fill, self.stroke, self.dashes) == (other.fill, other.stroke, other.dashes) {
            shapes.push(shape);
        } else if tinted <= 0.0 || tinted >= 1.0 {
            shapes.push(painted(if tinted <= 0.0 { self } else { other }, 1.0));
        } else {
            let is_hidden_later = other.fill != Paint::None;
            shapes.push(painted(self, if is_hidden_later { 1.0 } else { 1.0 - tinted }));
            shapes.push(painted(other, tinted));
        }
    }

    /// A text on its way to the place of `other`, with the words and the colour that go with its ground.
    fn rewritten(&self, other: &Shape, moved: f64, tinted: f64) -> Shape {
        let Form::Text { at, .. } = self.towards(other, moved).form else { return other.clone() };
        (if tinted < 0.5 { self } else { other }).clone().moved_to(at)
    }

    /// The shape part of the way to `other`. What cannot change gradually changes halfway.
    pub(crate) fn towards(&self, other: &Shape, t: f64) -> Shape {
        let mix = |a: f64, b: f64| a + (b - a) * t;
        let mut shape = if t < 0.5 { self.clone() } else { other.clone() };
        shape.opacity = mix(self.opacity, other.opacity);
        match (&mut shape.form, &self.form, &other.form) {
            (Form::Box(area, radius), Form::Box(a, from), Form::Box(b, to)) => {
                *radius = mix(*from, *to);
                *area = Rect::new(mix(a.x, b.x), mix(a.y, b.y), mix(a.w, b.w), mix(a.h, b.h));
            }
            (Form::Arc(at, radius, fraction), Form::Arc(a, first, from), Form::Arc(b, last, to)) => {
                *radius = mix(*first, *last);
                *at = a.towards(*b, t);
                *fraction = mix(*from, *to);
            }
            (Form::Curve(curve), Form::Curve(a), Form::Curve(b)) => *curve = a.towards(*b, t),
            (Form::Icon(_, at, scale, _), Form::Icon(_, a, from, _), Form::Icon(_, b, to, _)) => {
                *at = a.towards(*b, t);
                *scale = mix(*from, *to);
            }
            (
                Form::Squares { corner: at, .. },
                Form::Squares { corner: a, .. },
                Form::Squares { corner: b, .. },
            )
            | (Form::Text { at, .. }, Form::Text { at: a, .. }, Form::Text { at: b, .. }) => {
                *at = a.towards(*b, t)
            }
            _ => {}
        }
        shape
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::geometry::Point;

    #[test]
    fn squares_move_gradually_like_their_tile() {
        let squares = |x| {
            let form =
                Form::Squares { corner: Point::new(x, 0.0), pitch: 20.0, columns: 4, first: 0, count: 3 };
            Shape::new(form, Paint::Ok)
        };
        assert_eq!(squares(0.0).towards(&squares(100.0), 0.25).form, squares(25.0).form);
    }
}
