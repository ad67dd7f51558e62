//! Why a candidate that lacks a committed record cannot win: the majority that has the record and the majority that
//! would elect it share a member.
//!
//! Source: the Raft paper, section 5.4.1.

use super::sides::{self, TINT};
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::ring::Seating;
use crate::parts::voter::Voter;
use crate::picture::layout::{space, stroke};
use crate::picture::place::Place;
use crate::picture::{Paint, Shape};
use crate::text::bold_width_of;
use kraftscope_core::id::NodeId;
use kraftscope_core::sort::Order;

const HOLDERS: Paint = Paint::Ok;
const ELECTORS: Paint = Paint::Blue;
/// The height from which the diagram has a title, in small font sizes, and the title's part of the height.
const MIN_TITLED_HEIGHT: f64 = 3.0;
const TITLE_SHARE: f64 = 0.4;
/// The width of a member, relative to the diagram's height.
const MEMBER_WIDTH: f64 = 1.4;

/// Two majorities of one quorum.
pub(super) struct Overlap {
    /// A committed record that the candidate lacks.
    offset: u64,
    /// The voters that have the record, ending with those that are also electors.
    holders: Vec<NodeId>,
    /// The majority with the fewest holders, starting with those holders.
    electors: Vec<NodeId>,
    /// The number of voters in both; at least one.
    shared: usize,
}

impl Overlap {
    /// `None` unless a voter has just refused a candidate that lacks one of its committed records.
    pub(super) fn of(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Option<Overlap> {
        if scene.belief.is_some() {
            return None;
        }
        let refusal = super::notes::log_refusal(scene)?;
        let electorate = || voters.iter().filter(|voter| !voter.is_observer);
        let refuser = electorate().find(|voter| voter.id == refusal.voter)?;
        let mut offsets = refuser.log.cells.iter().map(|cell| cell.offset.0);
        let offset = offsets.rfind(|offset| refuser.has_committed(*offset, voters))?;
        let mut holders = Vec::new();
        let mut others = Vec::new();
        for voter in electorate().filter(|voter| voter.id != refuser.id) {
            // A snapshot contains only committed records.
            if offset < voter.log.start.0 || voter.epoch_at(offset) == refuser.epoch_at(offset) {
                holders.push(voter.id);
            } else {
                others.push(voter.id);
            }
        }
        holders.order();
        others.order();
        holders.push(refuser.id);
        let majority = electorate().count() / 2 + 1;
        if holders.len() < majority || !others.contains(&refusal.candidate) {
            return None;
        }
        let shared = majority - others.len();
        let electors = [&holders[holders.len() - shared..], others.as_slice()].concat();
        Some(Overlap { offset, holders, electors, shared })
    }

    /// Draws the majorities in the footer.
    pub(super) fn draw(&self, canvas: &mut Canvas<'_>) {
        if let Some(shapes) = self.diagram(canvas, canvas.footer) {
            canvas.add_idle(Place::Scene, shapes);
            canvas.explain(Place::Scene, |canvas| canvas.stage.text("quorum.overlap"));
            for (key, members) in [("quorum.holders", &self.holders), ("quorum.electors", &self.electors)] {
                canvas.mention(Place::Scene, |canvas| {
                    canvas.stage.titled(
                        canvas.stage.count(key, self.offset),
                        [canvas.stage.node_list(members.clone())],
                    )
                });
            }
        }
    }

    /// Tints the ground around the rings of each majority, and between them.
    pub(super) fn surround(&self, canvas: &mut Canvas<'_>, voters: &[Voter<'_>], seating: &Seating) {
        for (key, members, paint, margin) in [
            ("overlap holders", &self.holders, HOLDERS, space::NORMAL),
            ("overlap electors", &self.electors, ELECTORS, space::SNUG),
        ] {
            canvas.picture.items.push(sides::ground(key.to_owned(), voters, seating, members, paint, margin));
        }
    }

    /// The voters in a row, with a labelled outline around each majority. `None` if the area is too narrow.
    fn diagram(&self, canvas: &Canvas<'_>, mut area: Rect) -> Option<Vec<Shape>> {
        let size = canvas.fonts.small;
        let mut shapes = Vec::new();
        if area.h >= MIN_TITLED_HEIGHT * size {
            let title = area.cut_top(area.h * TITLE_SHARE).middle();
            shapes.push(
                Shape::text(title, canvas.stage.text("quorum.overlap"), size, Paint::Ink).bold().centred(),
            );
        }
        let holders_label = canvas.stage.count("quorum.holders", self.offset);
        let electors_label = canvas.stage.text("quorum.electors");
        let label_width =
            bold_width_of(&holders_label, size).max(bold_width_of(&electors_label, size)) + area.h;
        let members = [self.holders.as_slice(), &self.electors[self.shared..]].concat();
        let pitch = (area.h * MEMBER_WIDTH).min((area.w - 2.0 * label_width) / members.len() as f64);
        let width = 2.0 * label_width + pitch * members.len() as f64;
        if pitch < area.h.min(2.0 * size) {
            return None;
        }
        let mut row = Rect::around(area.middle(), width, area.h);
        let holders = Rect { w: label_width + pitch * self.holders.len() as f64, ..row };
        let electors_width = label_width + pitch * self.electors.len() as f64;
        let electors = Rect { x: row.right() - electors_width, w: electors_width, ..row };
        for (set, paint) in [(holders, HOLDERS), (electors, ELECTORS)] {
            shapes.push(Shape::rect(set, set.h / 2.0, paint).faded(TINT));
            shapes.push(Shape::rect(set, set.h / 2.0, Paint::None).edged(paint, stroke::THIN));
        }
        shapes
            .push(Shape::text(row.cut_left(label_width).middle(), holders_label, size, Paint::Ink).centred());
        let number_size = size.max((area.h / 2.0).round());
        for member in members {
            let at = row.cut_left(pitch).middle();
            shapes
                .push(Shape::text(at, member.number().to_string(), number_size, Paint::Ink).bold().centred());
        }
        shapes.push(Shape::text(row.middle(), electors_label, size, Paint::Ink).centred());
        Some(shapes)
    }
}
