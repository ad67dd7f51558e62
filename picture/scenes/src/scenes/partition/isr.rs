//! The area of the ISR, and the titles of the lanes inside and outside it.
//!
//! Lanes keep their order, so the area has one piece for each run of members. The heading has its title, unless
//! the first lane is outside. One line between the lanes names the second run.

use super::density::Density;
use super::lane::LaneAreas;
use super::shows_isr;
use crate::controls::CARET_WIDTH;
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::facts::{self, Fact};
use crate::parts::ground::{self, Membership};
use crate::parts::landmarks::Landmark;
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::picture::{Layer, Paint, Shape};
use crate::text::bold_width_of;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::{PartitionView, ReplicaView};
use kraftscope_words::Sign;

/// A broker's lane.
#[derive(Clone, Copy)]
pub(super) struct Lane<'v> {
    pub(super) broker: NodeId,
    pub(super) copy: Option<&'v ReplicaView>,
    /// Whether it is in the ISR. If that is not shown, every replica counts as a member.
    pub(super) is_member: bool,
    pub(super) areas: LaneAreas,
}

/// The lanes of a partition.
pub(super) struct Isr<'v> {
    pub(super) row: &'v PartitionView,
    pub(super) density: Density,
    pub(super) lanes: Vec<Lane<'v>>,
    /// The line above the second run, if there is one and the density has room for it.
    pub(super) second_title: Option<Rect>,
}

pub(super) fn is_outside(scene: &Scene<'_, '_>, copy: &ReplicaView) -> bool {
    shows_isr(scene) && !copy.in_isr
}

pub(super) fn is_eligible(scene: &Scene<'_, '_>, row: &PartitionView, copy: &ReplicaView) -> bool {
    is_outside(scene, copy) && scene.shows(Sign::Elr) && row.elr.contains(copy.broker)
}

/// A text on a ground that hides the high watermark's line.
pub(super) fn on_paper(text: Shape) -> [Shape; 2] {
    [Shape::rect(text.text_area().unwrap_or_default().grow(space::HAIR), 0.0, Paint::Paper), text]
}

impl<'v> Isr<'v> {
    fn runs(&self) -> impl Iterator<Item = &[Lane<'v>]> {
        self.lanes.chunk_by(|a, b| a.is_member == b.is_member)
    }

    pub(super) fn last_member(&self) -> Option<&Lane<'v>> {
        self.lanes.iter().rfind(|lane| lane.is_member)
    }

    /// Whether the ISR's title is between the lanes, because the first one is outside.
    fn starts_outside(&self) -> bool {
        self.second_title.is_some() && self.lanes.first().is_some_and(|lane| !lane.is_member)
    }

    /// Whether a title says that this broker is outside the ISR.
    pub(super) fn is_titled(&self, broker: NodeId) -> bool {
        self.second_title.is_some()
            && self.runs().nth(1).is_some_and(|run| run.iter().any(|lane| lane.broker == broker))
    }

    /// Draws the area. If the first lane is a member, that starts at `top`, within the `heading`.
    pub(super) fn draw_area(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, heading: Rect, top: f64) {
        let padding = self.density.frame;
        let margin = padding.min(space::TIGHT);
        let piece = |top: f64, bottom: f64| {
            Rect::spanning(
                Point::new(heading.x - padding, top),
                Point::new(heading.right() + padding, bottom),
            )
        };
        let mut pieces = Vec::new();
        for (index, run) in self.runs().enumerate().filter(|(_, run)| run[0].is_member) {
            let top = if index == 0 { top } else { run[0].areas.body.y - margin };
            pieces.push(piece(top, run[run.len() - 1].areas.body.bottom() + margin));
        }
        if pieces.is_empty() {
            // Without members, it still encloses the ruler.
            pieces.push(piece(top, heading.bottom() + 1.0));
        }
        let members = self.row.copies.iter().filter(|copy| copy.in_isr).map(|copy| copy.broker);
        for (index, area) in pieces.into_iter().enumerate() {
            let key = if index == 0 { "isr".to_owned() } else { format!("isr piece {index}") };
            canvas.add(key, Layer::Ground, None, vec![ground::area(area, Membership::InSync)]);
            canvas.explain(Place::Scene, |canvas| {
                canvas.stage.titled("ISR".to_owned(), [canvas.stage.node_list(members.clone())])
            });
        }
        let outside =
            Vec::from_iter(self.row.copies.iter().filter(|copy| !copy.in_isr).map(|copy| copy.broker));
        if !outside.is_empty() {
            canvas.mention(Place::Scene, |canvas| {
                let remark = self.elr_meaning(scene).map(|fact| fact.text);
                canvas.stage.titled(
                    canvas.stage.text("outside"),
                    [canvas.stage.node_list(outside)].into_iter().chain(remark),
                )
            });
        }
    }

    /// What the heading says, on this line.
    pub(super) fn first_title(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        line: Rect,
    ) -> Vec<Shape> {
        if self.starts_outside() {
            // After the partition's name, "not in the ISR" would seem to be about the partition.
            facts::in_line(&Vec::from_iter(self.elr_meaning(scene)), line, canvas.fonts.small)
        } else {
            Vec::from_iter(self.member_title(scene, canvas, line))
        }
    }

    pub(super) fn draw_second_title(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>) {
        let Some(line) = self.second_title else { return };
        let (key, texts) = if self.starts_outside() {
            ("isr title", Vec::from_iter(self.member_title(scene, canvas, line)))
        } else {
            ("outside", self.outside_title(scene, canvas, line))
        };
        // With its place in its key, it fades instead of sliding over a lane.
        canvas.add(
            format!("{key} {:.0}", line.y),
            Layer::Front,
            None,
            texts.into_iter().flat_map(on_paper).collect(),
        );
    }

    fn elr_meaning(&self, scene: &Scene<'_, '_>) -> Option<Fact> {
        let has_elr = self.row.copies.iter().any(|copy| is_eligible(scene, self.row, copy));
        has_elr.then(|| Fact::new(scene.stage.text("elr.meaning"), Paint::Lead))
    }

    /// The title of the second run, if that has replicas outside the ISR.
    fn outside_title(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, line: Rect) -> Vec<Shape> {
        let row = self.row;
        if self.runs().nth(1).into_iter().flatten().all(|lane| lane.copy.is_none()) {
            return Vec::new();
        }
        let mut facts = vec![Fact::new(canvas.stage.text("outside"), Paint::Bad)];
        facts.extend(self.elr_meaning(scene));
        let texts = facts::in_line(&facts, line, canvas.fonts.small);
        for area in texts.iter().filter_map(Shape::text_area) {
            canvas.landmark(Landmark::Isr(row.partition), area);
        }
        texts
    }

    /// The longest title that fits. It has the minimum once `acks` is known.
    fn member_title(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, line: Rect) -> Option<Shape> {
        let size = canvas.fonts.small;
        let is_too_small = self.row.isr.len() < self.row.min_isr;
        // A minimum of one would mislead a reader who does not know yet what a commit waits for.
        let is_minimum_notable =
            self.row.min_isr > 1 || (self.row.replicas.len() > 1 && scene.shows(Sign::HighWatermark));
        let keys = if is_too_small {
            ["isr.short", "isr.minimum.brief"]
        } else if scene.belief.is_some_and(|belief| !belief.has_sessions) {
            ["belief.isr", "belief.isr.brief"]
        } else if is_minimum_notable && scene.shows(Sign::Acks) {
            ["isr.minimum", "isr.minimum.brief"]
        } else {
            ["isr", "isr.brief"]
        };
        let mut titles =
            keys.into_iter().map(|key| canvas.stage.count(key, self.row.min_isr)).chain(["ISR".to_owned()]);
        let caret = if keys[1] == "isr.minimum.brief" { CARET_WIDTH - space::TIGHT } else { 0.0 };
        let title = titles.find(|title| bold_width_of(title, size) + caret <= line.w)?;
        canvas.landmark(Landmark::Isr(self.row.partition), Rect { w: bold_width_of(&title, size), ..line });
        Some(
            Shape::text(line.at(0.0, 0.5), title, size, if is_too_small { Paint::Bad } else { Paint::Ok })
                .bold(),
        )
    }
}
