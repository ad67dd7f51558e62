//! The area around the brokers of a rack.

use super::phrase::Phrase;
use super::state::State;
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::parts::ground::{self, Membership};
use crate::picture::layout::space;
use crate::picture::{Form, Hit, Layer, Paint, Shape};
use kraftscope_core::view::{BrokerView, Health};

/// The height of the line with a rack's name.
pub(super) const TITLE: f64 = 24.0;
/// A rounder corner would cut through the tile inside it.
const RADIUS: f64 = 16.0;

/// The ground of a rack or a site.
pub(super) fn enclosure(area: Rect, has_failed: bool) -> Shape {
    let ground = ground::area(area, if has_failed { Membership::Failed } else { Membership::Location });
    Shape { form: Form::Box(area, RADIUS), ..ground }
}

/// Draws an enclosure in `area`, with its name on the line `title`.
pub(super) fn draw(state: &State<'_>, canvas: &mut Canvas<'_>, rack: char, area: Rect, title: Rect) {
    let inside = || state.view.brokers.iter().filter(|broker| broker.rack == Some(rack));
    let outside = || state.view.brokers.iter().filter(|broker| broker.rack != Some(rack));
    let is_cut_off = |broker: &BrokerView| {
        let is_on_larger_side = state.sides.as_ref().is_some_and(|sides| sides.larger.contains(&broker.id));
        !is_on_larger_side && outside().all(|other| state.is_cut(broker.id, other.id))
    };
    let failure = if inside().all(|broker| broker.health != Health::Up) {
        Some("down")
    } else {
        (outside().next().is_some() && inside().all(is_cut_off)).then_some("row.cut-off")
    };
    let own = state.view.rack_name(rack);
    let mut name = Phrase::new([canvas.stage.count("cluster.rack", own), own.to_string()], Paint::Ink);
    if let Some(key) = failure {
        let failed = canvas
            .stage
            .fill("named", &[("node", name.whole().to_owned()), ("label", canvas.stage.text(key))]);
        name.texts.insert(0, failed);
        name.paint = Paint::Bad;
    }
    let text = name.title(title);
    canvas.target(
        Hit::Rack(rack),
        text.text_area().unwrap_or(title).grow(space::TIGHT),
        name.whole().to_owned(),
    );
    canvas.add(format!("rack {rack}"), Layer::Ground, None, vec![enclosure(area, failure.is_some())]);
    canvas.add(format!("rack {rack} name"), Layer::Body, None, vec![text]);
}
