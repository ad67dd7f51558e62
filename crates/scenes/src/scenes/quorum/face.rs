//! What a card and a row have in common: the body, the timer, the name and the status.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::countdown::time_left;
use crate::parts::landmarks::Landmark;
use crate::parts::voter::Voter;
use crate::parts::{self, sites};
use crate::picture::icons::{CROSS, CROWN, PAUSE};
use crate::picture::layout::{space, stroke};
use crate::picture::{Layer, Paint, Shape};
use crate::text::bold_width_of;
use kraftscope_core::view::{Health, QuorumRole};

/// The width of a dial's rim and the scale of its emblem, for each unit of its diameter.
const RIM: f64 = 0.09;
const EMBLEM_SCALE: f64 = 1.0 / 52.0;
const SITE_WIDTH: f64 = 64.0;

/// A leader and a candidate have a coloured edge. In a point of view, the edge says whose view it is.
pub(super) fn body(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voter: &Voter<'_>, area: Rect) {
    let mut body = parts::body(area, voter.health);
    let is_asking = matches!(voter.role, QuorumRole::Prospective | QuorumRole::Candidate);
    if let Some(paint) = voter.crown().or(is_asking.then_some(Paint::Blue))
        && voter.health == Health::Up
        && scene.belief.is_none()
    {
        body = body.edged(paint, stroke::MEDIUM);
    }
    canvas.add(format!("voter {}", voter.id), Layer::Body, Some(voter.id), vec![body]);
    voter.anchor(scene, canvas, area);
}

/// The election timer, around a crown, the sign of a failure or the time that is left.
pub(super) fn dial(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voter: &Voter<'_>, area: Rect) {
    let centre = area.middle();
    let emblem = |icon, paint| Shape::icon(icon, centre, area.w * EMBLEM_SCALE, paint);
    let mut shapes = voter.dial(scene, area, area.w * RIM);
    shapes.push(match (voter.crown(), voter.health) {
        (Some(paint), _) => {
            canvas.landmark(
                Landmark::Crown(scene.stage.subject.partition(), voter.id),
                area.grow(-area.w / 4.0),
            );
            emblem(CROWN, paint)
        }
        (None, Health::Down) => emblem(CROSS, Paint::Bad),
        (None, Health::Paused) => emblem(PAUSE, Paint::Quiet),
        (None, Health::Up) => {
            let size = canvas.fonts.small;
            let has_room = bold_width_of("0.0 s", size) + space::HAIR <= area.w * (1.0 - 2.0 * RIM);
            let text = match voter.deadline(scene) {
                Some(deadline) if has_room && voter.has_begun(scene) => time_left(deadline.since(scene.time)),
                _ => String::new(),
            };
            Shape::text(centre, text, size, Paint::Ink).bold().centred()
        }
    });
    canvas.add(format!("dial {}", voter.id), Layer::Note, Some(voter.id), shapes);
    canvas.explain(voter.id, |_| voter.describe_timer(scene));
}

/// The name at the left end of a line, and the epoch at its right end.
pub(super) fn title(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    voter: &Voter<'_>,
    line: Rect,
    size: f64,
) {
    let shapes = vec![
        Shape::text(line.at(0.0, 0.5), canvas.name(voter.id), size, voter.ink()).bold(),
        Shape::text(line.at(1.0, 0.5), voter.epoch_text(scene), size, voter.ink()).bold().aligned(1.0),
    ];
    canvas.add(format!("heading {}", voter.id), Layer::Front, Some(voter.id), shapes);
}

/// A voter's status. It leaves out the vote if that `has_own_line`.
pub(super) fn status(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    voter: &Voter<'_>,
    has_own_line: bool,
) -> (String, Paint) {
    let mut voter = voter.clone();
    if has_own_line {
        voter.voted = None;
    }
    voter.status(scene, canvas)
}

/// Names its site, if the cluster has any, and removes that room from the right end of its log.
pub(super) fn site(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voter: &Voter<'_>, log: &mut Rect) {
    if !scene.view.sites.is_empty() {
        sites::tag(canvas, scene.view, voter.id, &mut log.cut_right(SITE_WIDTH));
    }
}
