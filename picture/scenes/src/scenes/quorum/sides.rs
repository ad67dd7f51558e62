//! The two sides of a split quorum, each on its own ground and with its share of the votes.

use crate::geometry::{Curve, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::facts::{self, Fact};
use crate::parts::ring::Seating;
use crate::parts::split;
use crate::parts::voter::{self, Voter};
use crate::picture::layout::space;
use crate::picture::{Item, Layer, Paint, Shape};
use kraftscope_core::id::NodeId;
use kraftscope_core::view::Health;
use kraftscope_words::caption::Sides;

/// The opacity of a group's ground. Where two lie, it is darker.
pub(super) const TINT: f64 = 0.16;

pub(super) fn among(scene: &Scene<'_, '_>) -> Option<Sides> {
    let voters = voter::all(scene.view, scene.partition);
    split::among(scene.view, &voters.iter().map(|voter| voter.id).collect::<Vec<_>>())
}

/// Tints the ground of each side, and names their shares on `line`. Returns whether the quorum is split.
pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    voters: &[Voter<'_>],
    seating: &Seating,
    line: Rect,
) -> bool {
    let Some(sides) = among(scene) else { return false };
    let electorate = || voters.iter().filter(|voter| !voter.is_observer);
    let total = electorate().count();
    let mut titles = Vec::new();
    for (index, side) in [&sides.smaller, &sides.larger].into_iter().enumerate() {
        let running =
            electorate().filter(|voter| side.contains(&voter.id) && voter.health == Health::Up).count();
        let (key, paint) =
            if 2 * running > total { ("sides.majority", Paint::Ok) } else { ("no-majority", Paint::Bad) };
        let stage = canvas.stage;
        let count = stage.fill("sides.count", &[("n", running.to_string()), ("of", total.to_string())]);
        let brief = stage.fill("named", &[("node", count), ("label", stage.text(key))]);
        let numbers: Vec<String> = side.iter().map(|node| format!("#{}", node.number())).collect();
        titles.push(Fact::new(format!("{} · {brief}", numbers.join(" ")), paint).or_brief(brief));
        canvas.picture.items.push(ground(
            format!("side ground {index}"),
            voters,
            seating,
            side,
            paint,
            space::SNUG,
        ));
    }
    let texts = facts::in_line(&titles, line, canvas.fonts.small);
    canvas.add("sides", Layer::Note, None, texts);
    canvas.sides = Some(sides);
    true
}

/// A tint around the dials of some voters, and between them.
pub(super) fn ground(
    key: String,
    voters: &[Voter<'_>],
    seating: &Seating,
    members: &[NodeId],
    paint: Paint,
    margin: f64,
) -> Item {
    let seated = voters.iter().zip(&seating.seats).filter(|(voter, _)| members.contains(&voter.id));
    let dials: Vec<Rect> = seated.map(|(_, seat)| seat.dial.grow(margin)).collect();
    let mut shapes = Vec::new();
    for (index, dial) in dials.iter().enumerate() {
        shapes.push(Shape::rect(*dial, dial.w / 2.0, paint));
        let band = |other: &Rect| Shape::curve(Curve::bends(&[dial.middle(), other.middle()]), paint, dial.w);
        shapes.extend(dials[..index].iter().map(band));
    }
    Item::new(key, Layer::Ground, None, shapes).faded(TINT)
}
