//! The strip that names the steps of an election and marks the current one.

use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::picture::{Layer, Paint, Shape};
use crate::text::bold_width_of;

const MAX_PADDING: f64 = 2.0 * space::WIDE;

/// Draws the steps with the texts `scene.phase.KEY`, and returns their areas.
pub(crate) fn draw(canvas: &mut Canvas<'_>, area: Rect, keys: &[&str], current: usize) -> Vec<Rect> {
    let size = canvas.fonts.small;
    let names: Vec<String> = keys.iter().map(|key| canvas.stage.text(&format!("phase.{key}"))).collect();
    canvas.mention(Place::Scene, |canvas| {
        names.get(current).map(|name| canvas.stage.count("say.phase", name)).unwrap_or_default()
    });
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
