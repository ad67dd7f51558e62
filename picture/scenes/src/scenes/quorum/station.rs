//! One voter: its figure in the ring of its election timer, and beside that its name, its status, its vote and its log.

use super::votes::Votes;
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::countdown::time_left;
use crate::parts::figure::{self, Figure};
use crate::parts::landmarks::Landmark;
use crate::parts::slots::Align;
use crate::parts::voter::Voter;
use crate::parts::{ground, sites};
use crate::picture::layout::{space, stroke};
use crate::picture::{Layer, Paint, Shape};
use crate::text::{bold_width_of, width_of};
use kraftscope_core::id::NodeKind;
use kraftscope_core::view::Health;

/// The width of the ring's rim, and the size of a hexagon and of a server in it, for each unit of its diameter.
const RIM: f64 = 0.075;
const HEXAGON: f64 = 0.68;
const SERVER: f64 = 0.54;
const SITE_WIDTH: f64 = 64.0;

/// The areas of one voter. Each text is aligned towards the ring.
#[derive(Clone, Copy, Debug)]
pub(super) struct Station {
    /// A square.
    pub(super) ring: Rect,
    /// The time that is left.
    pub(super) timer: Rect,
    /// The name, followed by the epoch unless that has an area of its own.
    pub(super) title: Rect,
    pub(super) epoch: Option<Rect>,
    /// The slot, which shows the status while it has no label.
    pub(super) status: Rect,
    /// The tally or the vote. Without it, the status names the vote.
    pub(super) vote: Option<Rect>,
    /// The shelf and the tag of the site.
    pub(super) log: Option<Rect>,
    /// The offsets below the shelf, unless all logs share them.
    pub(super) ruler: Option<Rect>,
    /// The font sizes of the name and of the status.
    pub(super) name_size: f64,
    pub(super) status_size: f64,
}

impl Station {
    /// The areas that no label of a wire may cover.
    pub(super) fn areas(&self) -> impl Iterator<Item = Rect> {
        let optional = [self.epoch, self.vote, self.log, self.ruler];
        [self.ring, self.timer, self.title, self.status].into_iter().chain(optional.into_iter().flatten())
    }

    pub(super) fn bounds(&self) -> Rect {
        self.areas().fold(self.ring, Rect::union)
    }

    /// The area of its texts and its log. In a row, it includes the ring.
    pub(super) fn band(&self) -> Rect {
        if self.ruler.is_none() {
            return self.bounds();
        }
        let optional = [self.vote, self.log, self.ruler].into_iter().flatten();
        optional.fold(self.title.union(self.status), Rect::union).inset(-space::SNUG, -space::HAIR)
    }

    /// The part of the log's area that a site's tag leaves.
    pub(super) fn shelf(&self, scene: &Scene<'_, '_>) -> Option<Rect> {
        let mut log = self.log?;
        if !scene.view.sites.is_empty() {
            self.cut_tag(&mut log);
        }
        Some(log)
    }

    /// Takes the room for a site's tag from the end of `log` that is nearest to the ring.
    fn cut_tag(&self, log: &mut Rect) -> Rect {
        if log.middle().x < self.ring.x {
            log.cut_right(SITE_WIDTH)
        } else {
            log.cut_left(SITE_WIDTH + space::TIGHT).cut_left(SITE_WIDTH)
        }
    }

    /// Draws all but the log.
    pub(super) fn draw(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        voter: &Voter<'_>,
        votes: &Votes,
    ) {
        voter.anchor(scene, canvas, self.bounds());
        self.draw_ring(scene, canvas, voter);
        self.draw_figure(scene, canvas, voter);
        self.draw_title(scene, canvas, voter);
        self.draw_status(scene, canvas, voter);
        if let Some(line) = self.vote {
            // Below the status, the words of a vote follow it like a further line.
            let is_below = line.x == self.status.x && line.y >= self.status.bottom();
            let words = if is_below { Rect { h: line.h.min(self.status.h), ..line } } else { line };
            votes.draw_own(scene, canvas, voter, self.ring, [line, words]);
        }
        if let Some(mut log) = self.log {
            sites::tag(canvas, scene.view, voter.id, &mut self.cut_tag(&mut log));
        }
    }

    /// The wires end at the ring, so it stays when no timer runs. A leader's is a halo.
    fn draw_ring(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voter: &Voter<'_>) {
        let mut shapes = voter.dial(scene, self.ring, (self.ring.w * RIM).max(stroke::THICK));
        let tone = shapes[1].stroke.0;
        if voter.health != Health::Up {
            shapes[0] = Shape::rect(self.ring, self.ring.w / 2.0, Paint::Paper).edged(Paint::Line, 1.0);
        } else if voter.crown().is_some() {
            let halo = if voter.is_outdated { Paint::BadBed } else { Paint::LeadBed };
            shapes[0].fill = halo;
            shapes[0].stroke.0 = halo;
            shapes[1].stroke.0 = halo;
        }
        // A glow is painted over it.
        canvas.add(format!("dial {}", voter.id), ground::GLOW, Some(voter.id), shapes);
        if !voter.has_begun(scene) {
            return;
        }
        let Some(deadline) = voter.deadline(scene) else { return };
        let size = canvas.fonts.small;
        let mut text = time_left(deadline.since(scene.time));
        // The wording does not depend on the digits, or it would flicker while they run.
        if width_of(&canvas.stage.count("quorum.timeout", "0.0 s"), size) <= self.timer.w {
            text = canvas.stage.count("quorum.timeout", text);
        }
        let text = towards(self.ring, self.timer, text, size, tone);
        canvas.add(format!("election timer {}", voter.id), Layer::Front, Some(voter.id), vec![text]);
        canvas.explain(voter.id, |_| voter.describe_timer(scene));
    }

    fn draw_figure(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voter: &Voter<'_>) {
        let share = if voter.id.kind() == NodeKind::Broker { SERVER } else { HEXAGON };
        let size = (self.ring.w * share).round();
        let square = Rect::around(self.ring.middle(), size, size);
        let figure = Figure::of(scene, voter.id, voter.health).ranked(voter.rank());
        Figure { is_idle: voter.is_unknown(scene), ..figure }.draw(canvas, voter.id, square);
        if voter.crown().is_some() {
            let crown = Landmark::Crown(scene.stage.subject.partition(), voter.id);
            canvas.landmark(crown, figure::crown_area(square).grow(space::TIGHT));
        }
    }

    /// The figure has the voter's number, so the name is left out where the epoch needs its room.
    fn draw_title(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voter: &Voter<'_>) {
        let name = canvas.name(voter.id);
        let epoch = voter.epoch_text(scene);
        let epoch_size =
            if self.name_size > canvas.fonts.name { canvas.fonts.text } else { canvas.fonts.small };
        let epoch_width = bold_width_of(&epoch, epoch_size);
        let tail = if self.epoch.is_some() || epoch.is_empty() { 0.0 } else { space::NORMAL + epoch_width };
        let width = bold_width_of(&name, self.name_size) + tail;
        let mut shapes = Vec::new();
        let mut line = self.title;
        if width <= line.w {
            line.cut_left((line.w - width) * alignment(self.ring, line));
            let area = line.cut_left(width - tail + space::NORMAL);
            shapes.push(Shape::text(area.at(0.0, 0.5), name, self.name_size, voter.ink()).bold());
        }
        shapes.push(
            Shape::text(self.epoch.unwrap_or(line).at(0.0, 0.5), epoch, epoch_size, Paint::Quiet).bold(),
        );
        canvas.add(format!("heading {}", voter.id), Layer::Front, Some(voter.id), shapes);
    }

    fn draw_status(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voter: &Voter<'_>) {
        let align = alignment(self.ring, self.status);
        canvas.reserve_slot(
            voter.id,
            self.status,
            [Align::Left, Align::Centre, Align::Right][(2.0 * align) as usize],
        );
        let mut voter = voter.clone();
        if self.vote.is_some() {
            voter.voted = None;
        }
        let (status, paint) = voter.status(scene, canvas);
        let small = canvas.fonts.small;
        let spare = self.status.w - bold_width_of(&status, self.status_size) - space::NORMAL;
        let age = scene.age(voter.id).map(|age| (age.wording(spare, small).to_owned(), age.paint));
        let age = age.filter(|(text, _)| width_of(text, small) <= spare);
        // With an age, each text takes one end of the line.
        let align = if age.is_some() { align.floor() } else { align };
        let status = Shape::text(self.status.at(align, 0.5), status, self.status_size, paint).aligned(align);
        let mut shapes = vec![if paint == Paint::Quiet { status } else { status.bold() }];
        if let Some((text, paint)) = age {
            shapes
                .push(Shape::text(self.status.at(1.0 - align, 0.5), text, small, paint).aligned(1.0 - align));
        }
        canvas.add_idle(voter.id, shapes);
    }
}

/// 0 for an area to the right of a ring, 1 for one to its left, and 0.5 for one above or below it.
pub(super) fn alignment(ring: Rect, area: Rect) -> f64 {
    if area.x >= ring.right() {
        0.0
    } else if area.right() <= ring.x {
        1.0
    } else {
        0.5
    }
}

/// A text at the end of `area` that is nearest to a ring.
pub(super) fn towards(ring: Rect, area: Rect, text: String, size: f64, paint: Paint) -> Shape {
    let align = alignment(ring, area);
    Shape::text(area.at(align, 0.5), text, size, paint).aligned(align)
}
