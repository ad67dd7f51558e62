//! The strip or list that names the steps of an election and marks the current one.

use crate::geometry::{Curve, Rect};
use crate::parts::canvas::Canvas;
use crate::picture::layout::{space, stroke};
use crate::picture::place::Place;
use crate::picture::{Form, Layer, Paint, Shape};
use crate::text::bold_width_of;

const MAX_PADDING: f64 = 2.0 * space::WIDE;
const DOT_RADIUS: f64 = 4.5;

/// Draws the steps with the texts `scene.phase.KEY`, and returns their areas. A tall area gets a list.
pub(crate) fn draw(canvas: &mut Canvas<'_>, area: Rect, keys: &[&str], current: usize) -> Vec<Rect> {
    let size = canvas.fonts.small;
    let names: Vec<String> = keys.iter().map(|key| canvas.stage.text(&format!("phase.{key}"))).collect();
    canvas.mention(Place::Scene, |canvas| {
        names.get(current).map(|name| canvas.stage.count("say.phase", name)).unwrap_or_default()
    });
    if area.h > 2.0 * canvas.fonts.label_height(1) {
        return draw_list(canvas, area, names, current);
    }
    let text_width: f64 = names.iter().map(|name| bold_width_of(name, size)).sum();
    let padding = ((area.w - text_width) / names.len() as f64).min(MAX_PADDING);
    let mut strip = Rect::around(area.middle(), text_width + padding * names.len() as f64, area.h);
    let mut steps = Vec::new();
    for (index, name) in names.into_iter().enumerate() {
        let step = strip.cut_left(bold_width_of(&name, size) + padding);
        let ground = if index == current { Paint::Ink } else { Paint::None };
        let ink = if index == current { Paint::Panel } else { Paint::Quiet };
        let shapes = vec![
            Shape::rect(step, step.h / 2.0, ground),
            Shape::text(step.middle(), name, size, ink).bold().centred(),
        ];
        canvas.add(format!("phase {index}"), Layer::Body, None, shapes);
        canvas.omit();
        steps.push(step);
    }
    steps
}

/// The steps as dots on a line, which are filled up to the current one.
fn draw_list(canvas: &mut Canvas<'_>, mut area: Rect, names: Vec<String>, current: usize) -> Vec<Rect> {
    let size = canvas.fonts.small;
    let pitch = (area.h / names.len() as f64).min(canvas.fonts.label_height(1) + space::TIGHT);
    let mut steps = Vec::new();
    for (index, name) in names.into_iter().enumerate() {
        let step = Rect { w: bold_width_of(&name, size) + MAX_PADDING, ..area.cut_top(pitch) };
        let dot = step.at(0.0, 0.5).by(space::LOOSE + space::HAIR, 0.0);
        let progress = if index <= current { Paint::Ink } else { Paint::Line };
        let (ground, mark, ink) = if index == current {
            (Paint::Ink, Paint::Panel, Paint::Panel)
        } else {
            (Paint::None, progress, Paint::Quiet)
        };
        if index > 0 {
            let line = Shape::curve(Curve::bends(&[dot.by(0.0, -pitch), dot]), progress, stroke::THIN);
            canvas.add(format!("step line {index}"), Layer::Wire, None, vec![line]);
        }
        let shapes = vec![
            Shape::rect(step, step.h / 2.0, ground),
            Shape::new(Form::Arc(dot, DOT_RADIUS, 1.0), mark),
            Shape::text(dot.by(space::LOOSE, 0.0), name, size, ink).bold(),
        ];
        canvas.add(format!("phase {index}"), Layer::Body, None, shapes);
        canvas.omit();
        steps.push(step);
    }
    steps
}
