//! One member of a ring: its figure in the dial of its election timer, and the words beside that.

use super::seating::{Seat, Words, alignment};
use super::votes::Votes;
use crate::geometry::Rect;
use crate::parts::canvas::{Anchor, Canvas, Scene};
use crate::parts::countdown::time_left;
use crate::parts::facts::Fact;
use crate::parts::figure::{self, Figure, Rank};
use crate::parts::landmarks::Landmark;
use crate::parts::slots::Align;
use crate::parts::voter::Voter;
use crate::parts::{ground, sites};
use crate::picture::layout::{line_height, space, stroke};
use crate::picture::{Hit, Layer, Paint, Shape, idle_key};
use crate::text::{bold_width_of, width_of};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::node::Timer;
use kraftscope_core::view::Health;
use kraftscope_core::world::words::show_timer;

/// The width of the dial's rim, and the size of a hexagon and of a server in it, for each unit of its diameter.
const RIM: f64 = 0.075;
const HEXAGON: f64 = 0.68;
const SERVER: f64 = 0.54;
/// A smaller figure would have no room for its number, so it fills a small dial.
const MIN_FIGURE: f64 = 20.0;

/// What a ring shows of one process.
#[derive(Clone, Debug)]
pub(crate) struct Member<'v> {
    pub(crate) id: NodeId,
    pub(crate) health: Health,
    pub(crate) rank: Rank,
    /// Its role or its problem.
    pub(crate) status: Fact,
    /// `epoch 2`, or nothing.
    pub(crate) epoch: String,
    /// What a screen reader calls its button.
    pub(crate) description: String,
    /// Its timer and its vote. A ZooKeeper server has none.
    pub(crate) voter: Option<Voter<'v>>,
}

impl Member<'_> {
    pub(super) fn draw(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        seat: &Seat,
        words: Words,
        votes: &Votes,
    ) {
        let id = self.id;
        canvas.anchors.push(Anchor { place: id.into(), area: seat.dial });
        canvas.target(Hit::Node(id), seat.dial, self.description.clone());
        for area in seat.areas().skip(1) {
            canvas.target(Hit::Node(id), area, String::new());
        }
        self.draw_dial(scene, canvas, seat.dial);
        self.draw_figure(scene, canvas, seat.dial);
        self.add_timer_button(scene, canvas, seat.dial);
        if let Some(line) = seat.name {
            self.draw_name(canvas, seat.dial, line);
        }
        match seat.status {
            Some(slot) if words >= Words::Slot => self.draw_slot(scene, canvas, seat, slot, votes),
            Some(line) => {
                let status = self.status_text(canvas, seat, line);
                canvas.add(format!("status {id} {:.0}", line.x), Layer::Front, Some(id), vec![status]);
            }
            None => {}
        }
    }

    /// The wires end at the dial, so it stays when no timer runs. A leader's is a halo.
    fn draw_dial(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, area: Rect) {
        let rim = (area.w * RIM).max(stroke::MEDIUM);
        let plain = |fill| Shape::rect(area.grow(-0.5), area.w / 2.0, fill).edged(Paint::Line, 1.0);
        let mut shapes = match &self.voter {
            Some(voter) => voter.dial(scene, area, rim),
            None => vec![plain(Paint::Panel)],
        };
        if self.health != Health::Up {
            shapes[0] = plain(Paint::Paper);
        } else if self.voter.as_ref().is_some_and(|voter| voter.crown().is_some()) {
            let halo = match self.rank {
                Rank::Leader => Paint::LeadBed,
                _ if self.status.paint == Paint::Bad => Paint::BadBed,
                _ => Paint::Panel,
            };
            shapes[0].fill = halo;
            shapes[0].stroke.0 = halo;
            shapes[1].stroke.0 = halo;
        }
        // A glow is painted over it.
        canvas.add(format!("dial {}", self.id), ground::GLOW, Some(self.id), shapes);
        if let Some(voter) = &self.voter {
            canvas.explain(self.id, |_| voter.describe_timer(scene));
        }
    }

    /// With details, the Cluster scene has a button on the rim for the timer that the dial shows.
    fn add_timer_button(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, dial: Rect) {
        let kinds = [Timer::Election, Timer::ZooKeeperElection, Timer::CandidateBackoff, Timer::QuorumFetch];
        let is_running =
            |kind: &Timer| scene.view.timers.iter().any(|it| (it.node, it.timer) == (self.id, *kind));
        if scene.stage.viewer.details
            && scene.stage.subject == Subject::Cluster
            && let Some(timer) = kinds.into_iter().find(is_running)
        {
            let args = [("name", show_timer(timer)), ("node", scene.stage.words.node(self.id))];
            let area = Rect::around(dial.at(1.0, 0.9), space::LOOSE, space::LOOSE);
            canvas.target(Hit::Timer(self.id, timer), area, scene.stage.fill("cluster.timer", &args));
        }
    }

    fn draw_figure(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, dial: Rect) {
        let share = if self.id.kind() == NodeKind::Broker { SERVER } else { HEXAGON };
        let size = (dial.w * share).round().max(MIN_FIGURE.min(dial.w));
        let square = Rect::around(dial.middle(), size, size);
        let is_idle = self.voter.as_ref().is_some_and(|voter| voter.is_unknown(scene));
        let figure = Figure { is_idle, ..Figure::of(scene, self.id, self.health).ranked(self.rank) };
        figure.draw(canvas, self.id, square);
        if figure.crown(square).is_some() {
            let crown = Landmark::Crown(scene.stage.subject.partition(), self.id);
            canvas.landmark(crown, figure::crown_area(square).grow(space::TIGHT));
        }
    }

    /// The figure has the member's number, so the name is left out where the epoch needs its room.
    fn draw_name(&self, canvas: &mut Canvas<'_>, dial: Rect, mut line: Rect) {
        let fonts = canvas.fonts;
        let name = canvas.name(self.id);
        let tail =
            if self.epoch.is_empty() { 0.0 } else { space::NORMAL + bold_width_of(&self.epoch, fonts.small) };
        let width = bold_width_of(&name, fonts.name) + tail;
        let mut shapes = Vec::new();
        line.cut_left((line.w - if width <= line.w { width } else { tail }) * alignment(dial, line));
        if width <= line.w + 0.01 {
            let ink = if self.health == Health::Up { Paint::Ink } else { Paint::Quiet };
            let area = line.cut_left(width - tail + space::NORMAL);
            shapes.push(Shape::text(area.at(0.0, 0.5), name, fonts.name, ink).bold());
        }
        shapes.push(Shape::text(line.at(0.0, 0.5), &self.epoch, fonts.small, Paint::Quiet).bold());
        canvas.add(format!("heading {}", self.id), Layer::Front, Some(self.id), shapes);
    }

    /// The status, with the epoch if that fits and has no other place.
    fn status_text(&self, canvas: &Canvas<'_>, seat: &Seat, line: Rect) -> Shape {
        let size = canvas.fonts.small;
        let Fact { text, paint, .. } = &self.status;
        let has_epoch = seat.name.is_none() && !self.epoch.is_empty();
        let both = has_epoch
            .then(|| canvas.stage.fill("cluster.both", &[("a", text.clone()), ("b", self.epoch.clone())]));
        let mut wordings = both.into_iter().chain([text.clone(), self.status.wording(0.0, size).to_owned()]);
        let text = wordings.find(|text| bold_width_of(text, size) <= line.w).unwrap_or_default();
        let align = alignment(seat.dial, line);
        let text = Shape::text(line.at(align, 0.5), text, size, *paint).aligned(align);
        if *paint == Paint::Quiet { text } else { text.bold() }
    }

    /// The status, and on the other line the timer, what a tally counts, the age of a peer's news or the site.
    fn draw_slot(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        seat: &Seat,
        slot: Rect,
        votes: &Votes,
    ) {
        let id = self.id;
        let size = canvas.fonts.small;
        let align = alignment(seat.dial, slot);
        let place = [Align::TopLeft, Align::Top, Align::TopRight][(2.0 * align) as usize];
        canvas.reserve_slot(id, slot, place);
        let mut rest = slot;
        let status = self.status_text(canvas, seat, rest.cut_top(canvas.fonts.label_height(1)));
        // With its place in its key, it fades instead of sliding over a figure while the ring grows.
        let key = format!("{} {:.0} {:.0}", idle_key(id.into()), slot.x, slot.y);
        canvas.add(format!("{key} status"), Layer::Front, Some(id), vec![status]);
        canvas.attribute(id);
        let tally = || votes.missing_word(canvas, id, seat.vote?);
        let other = || tally().or_else(|| scene.age(id)).or_else(|| sites::fact(canvas, scene.view, id));
        let timer = self.timer(scene);
        let is_timer = timer.is_some();
        let Some(detail) = timer.or_else(other) else { return };
        let text = detail.wording(rest.w, size);
        if width_of(text, size) <= rest.w {
            let line = Rect { y: rest.y + 1.0, h: line_height(size), ..rest };
            let text = Shape::text(line.at(align, 0.5), text, size, detail.paint).aligned(align);
            canvas.add(
                format!("{key} {}", if is_timer { "timer" } else { "detail" }),
                Layer::Front,
                Some(id),
                vec![text],
            );
            // The dial describes the timer.
            if is_timer { canvas.omit() } else { canvas.attribute(id) }
        }
    }

    /// What is left of its election timer.
    pub(crate) fn timer(&self, scene: &Scene<'_, '_>) -> Option<Fact> {
        let voter = self.voter.as_ref().filter(|voter| voter.has_begun(scene))?;
        let left = time_left(voter.deadline(scene)?.since(scene.time));
        Some(Fact::new(scene.stage.count("quorum.timeout", &left), voter.timer_paint(scene)).or_brief(left))
    }
}
