//! The control plane beside the rows of brokers: the controllers or ZooKeeper's servers in a [`ring`], below a heading.
//!
//! The ring is small while one server leads all others, and grows while that is in doubt. The wires of the brokers end
//! at its edge, and a spoke continues from there to the active controller, so that they pass behind no other.

use super::cluster::describe;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::{Anchor, Canvas, Scene};
use crate::parts::card::{Card, CardForm};
use crate::parts::facts::Fact;
use crate::parts::figure::Rank;
use crate::parts::ground::{self, Membership};
use crate::parts::ring::{self, Member, Seating, Votes, Wires, Wish, Words};
use crate::parts::voter::{self, Voter};
use crate::parts::{self, split, tally};
use crate::picture::layout::{Fonts, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Form, Layer, Paint, Shape};
use crate::script::Message;
use crate::state::{network, servers};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::view::{ClusterView, Health, QuorumRole, ZooKeeperView};
use kraftscope_words::Sign;

/// The widths of the ring, from the largest to the smallest.
const WIDTHS: [f64; 7] = [370.0, 310.0, 250.0, NAMED, LEAST_GROWN, SMALL, 104.0];
const LEAST_GROWN: f64 = 196.0;
/// A settled ring has the first of these if it could still grow to `AMPLE`, and then names the roles of its members.
const NAMED: f64 = 216.0;
const SMALL: f64 = 132.0;
const AMPLE: f64 = WIDTHS[1];
const NAMED_HEIGHT: f64 = 184.0;
const MAX_HEIGHT: f64 = 350.0;
/// The width of the heading beside a low ring, if the tallies have the rest of its line.
const MAX_HEADING_WIDTH: f64 = 440.0;
/// The greatest diameters of a dial in a settled ring, in a grown one, and in a low one above the rows.
const SMALL_DIAL: f64 = 44.0;
const GROWN_DIAL: f64 = 66.0;
const TIGHT_DIAL: f64 = 26.0;
/// The heights of a ring with its heading above the rows, from the greatest to the least: settled, and grown.
const BLOCKS: [f64; 3] = [62.0, 48.0, 46.0];
const GROWN_BLOCKS: [f64; 3] = [170.0, 92.0, 46.0];

/// The control plane of a scene.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ControlPlane {
    /// The controllers, or ZooKeeper.
    pub(crate) place: Place,
    size: Size,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Size {
    /// Settled, on the first screen, which has no words for the roles.
    Plain,
    Settled,
    Grown,
}

/// A ring that is drawn.
pub(crate) struct DrawnRing {
    /// The point on its edge at which the wires of the brokers end.
    pub(crate) port: Point,
    pub(crate) area: Rect,
    pub(crate) wires: Wires,
}

/// The running members of a quorum that one of them reaches, at most, and the number of all members.
fn votes(view: &ClusterView) -> (usize, usize) {
    let controllers =
        view.controllers.iter().filter(|server| server.voter).map(|server| (server.id, server.health));
    let voters = controllers.chain(view.zookeepers.iter().map(|server| (server.id, server.health)));
    let running = voters.clone().filter(|(_, health)| *health == Health::Up).map(|(id, _)| id);
    let reached = |id| running.clone().filter(|other| !network::is_broken(view, id, *other)).count();
    (running.clone().map(reached).max().unwrap_or(0), voters.count())
}

/// Whether a majority is left, unless all members are.
fn majority(scene: &Scene<'_, '_>) -> Option<Fact> {
    let (running, count) = votes(scene.view);
    let stage = scene.stage;
    let args = [("n", running.to_string()), ("of", count.to_string())];
    match running {
        _ if running == count || scene.belief.is_some() => None,
        _ if 2 * running > count => Some(Fact::new(stage.fill("cluster.majority", &args), Paint::Ok)),
        _ => Some(
            Fact::new(stage.fill("row.no-majority", &args), Paint::Bad).or_brief(stage.text("no-majority")),
        ),
    }
}

/// Whether one running server leads, and every other running one can reach it and does not challenge it.
fn is_settled(view: &ClusterView) -> bool {
    let controllers = view.controllers.iter().map(|server| (server.id, server.health, server.role));
    let all = controllers.chain(view.zookeepers.iter().map(|server| (server.id, server.health, server.role)));
    let mut running = all.filter(|(_, health, _)| *health == Health::Up).map(|(id, _, role)| (id, role));
    let Some((leader, _)) = running.clone().find(|(_, role)| *role == QuorumRole::Leader) else {
        return false;
    };
    let follows = |(id, role): (NodeId, QuorumRole)| {
        let is_rival = matches!(role, QuorumRole::Leader | QuorumRole::Candidate | QuorumRole::Prospective);
        id == leader || (!is_rival && !network::is_broken(view, id, leader))
    };
    running.all(follows) && (view.ensemble.is_some() || servers::active_controller(view) == Some(leader))
}

impl ControlPlane {
    /// The heights of a ring above tiles, and above rows that scroll.
    pub(crate) const BLOCK: f64 = BLOCKS[0];
    pub(crate) const LOW_BLOCK: f64 = BLOCKS[1];
    /// The least widths of a ring that has grown, and of any ring.
    pub(crate) const LEAST_WIDTHS: [f64; 2] = [LEAST_GROWN, WIDTHS[WIDTHS.len() - 1]];

    /// `None` if the cluster has no servers besides its brokers.
    pub(crate) fn of(scene: &Scene<'_, '_>) -> Option<ControlPlane> {
        let view = scene.view;
        let count = view.controllers.len() + view.zookeepers.len();
        let place = if view.ensemble.is_some() { Place::ZooKeeper } else { Place::Controllers };
        // Only the Cluster scene has beats for an election, and a point of view does not know how that stands.
        let tells_elections = scene.stage.subject == Subject::Cluster && scene.belief.is_none();
        let size = match scene.stage.is_plain() {
            _ if tells_elections && count > 1 && !is_settled(view) => Size::Grown,
            true => Size::Plain,
            false => Size::Settled,
        };
        (count > 0).then_some(ControlPlane { place, size })
    }

    /// Its width beside the rows, given which widths fit there.
    pub(crate) fn width(self, fits: impl Fn(f64) -> bool) -> Option<f64> {
        let most = WIDTHS.into_iter().find(|width| fits(*width))?;
        Some(match self.size {
            Size::Grown => most,
            Size::Settled if most >= AMPLE => NAMED,
            Size::Settled | Size::Plain => most.min(SMALL),
        })
    }

    /// The heights that the ring can have above the rows, the best first.
    pub(crate) fn block_heights(self) -> [f64; 3] {
        if self.size == Size::Grown { GROWN_BLOCKS } else { BLOCKS }
    }

    /// Draws the ring and its heading in an area above the rows. Its port is at the left (`side` is 0) or the right (1).
    pub(crate) fn draw_block(
        self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        mut area: Rect,
        side: f64,
    ) -> DrawnRing {
        let heading = self.heading(scene);
        let fonts = canvas.fonts;
        if area.h > GROWN_BLOCKS[1] {
            heading.draw(scene, canvas, area.cut_top(CardForm::OneLine.height(fonts)), CardForm::OneLine);
            return self.draw_ring(scene, canvas, area, side);
        }
        let width = area.h + space::NORMAL;
        let ring = if side > 0.5 { area.cut_right(width) } else { area.cut_left(width) };
        area = area.inset(space::HAIR, 0.0);
        let tallies = if area.h > BLOCKS[0] {
            Some(area.cut_bottom(2.0 * fonts.label_height(1)))
        } else {
            (area.w >= MAX_HEADING_WIDTH + WIDTHS[2]).then(|| area.cut_right(area.w - MAX_HEADING_WIDTH))
        };
        if let Some(line) = tallies {
            Votes::of(scene, &voter::all(scene.view, None)).draw_together(scene, canvas, line);
        }
        heading.draw(scene, canvas, area, CardForm::TwoLines);
        self.draw_ring(scene, canvas, ring, side)
    }

    /// Draws the ring in a `column` left of the rows, below a heading of this form and width.
    pub(crate) fn draw_column(
        self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        mut column: Rect,
        (form, width): (CardForm, f64),
    ) -> DrawnRing {
        let area = Rect { w: width, ..column.cut_top(form.height(canvas.fonts)) };
        let ring = self.draw_ring(scene, canvas, column, 1.0);
        // Below a settled ring, a label is nearer to the wires than in the heading.
        column.cut_top(ring.area.h + space::TIGHT);
        let height = canvas.fonts.label_height(2);
        let slot = (column.w >= NAMED && column.h >= height && self.size == Size::Settled)
            .then_some(Rect { h: height, ..column });
        Card { slot, ..self.heading(scene) }.draw(scene, canvas, area, form);
        ring
    }

    /// The card that names it, and has the labels of members without a slot.
    fn heading(self, scene: &Scene<'_, '_>) -> Card {
        let stage = scene.stage;
        let mut card = match self.place {
            Place::ZooKeeper => Card::new(self.place, Health::Up, "ZooKeeper".to_owned(), Paint::ZooKeeper),
            _ => Card::new(self.place, Health::Up, stage.text("controllers"), Paint::Heart),
        };
        card.has_figure = false;
        let mut majority = majority(scene);
        card.facts.extend(majority.take_if(|fact| fact.paint == Paint::Bad));
        card.facts.extend((self.place == Place::Controllers).then(|| active(scene)));
        card.facts.extend(split::of_cluster(scene.view).map(|sides| {
            Fact::new(stage.count("ring.apart", stage.node_list(sides.smaller)), Paint::Bad)
                .or_brief(stage.text("sides"))
        }));
        card.facts.extend(majority);
        card.facts.extend(super::znodes::facts(scene));
        card.facts.extend(
            servers::active_controller(scene.view)
                .filter(|id| scene.is_peer(*id))
                .map(|id| scene.contact(id)),
        );
        card
    }

    /// Draws the ring at the top of `room`, with its port at the left (`side` is 0) or the right (1).
    fn draw_ring(self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, room: Rect, side: f64) -> DrawnRing {
        let voters = voter::all(scene.view, None);
        let controllers = voters.iter().map(|voter| controller(scene, canvas, voter));
        let zookeepers = scene.view.zookeepers.iter().map(|server| zookeeper(scene, canvas, server));
        let members: Vec<Member<'_>> = controllers.chain(zookeepers).collect();
        let has_words = room.w >= LEAST_GROWN && room.h > GROWN_BLOCKS[1];
        let Layout { area, corner, seating, tallies } = match self.size {
            Size::Grown if has_words => Layout::grown(room, members.len(), canvas.fonts, !voters.is_empty()),
            _ if has_words => Layout::named(room, members.len(), canvas.fonts),
            _ => Layout::small(room, members.len(), canvas.fonts),
        };
        let membership =
            if self.place == Place::ZooKeeper { Membership::Location } else { Membership::Controllers };
        let ground = Shape { form: Form::Box(area, corner), ..ground::area(area, membership) };
        canvas.add("ring", Layer::Ground, None, vec![ground]);
        canvas.figures.push(Anchor { place: self.place, area });
        let votes = Votes::of(scene, &voters);
        let wires = ring::draw(scene, canvas, &members, &seating, &votes, seating.area);
        if let Some(line) = tallies {
            votes.draw_together(scene, canvas, line);
        }
        let mut gate = seating.gate(side);
        // In a split ring, the wires start on the side of the active controller.
        let active = members.iter().zip(&seating.seats).find(|(member, _)| member.rank == Rank::Plain);
        if let Some((_, seat)) = active
            && has_words
            && split::of_cluster(scene.view).is_some()
        {
            gate.y += (seat.dial.middle().y - gate.y).clamp(-space::WIDE, space::WIDE);
        }
        let port = Point::new(area.at(side, 0.0).x, if has_words { gate.y } else { area.middle().y });
        for (member, seat) in members.iter().zip(&seating.seats) {
            if self.place == Place::Controllers && speaks(scene, member.id) {
                canvas.alias(member.id, self.place);
            }
            if member.rank == Rank::Plain && self.place == Place::Controllers && member.health != Health::Down
            {
                // A decision has one colour from the controller to its broker.
                let is_decision = |it: &&Message| {
                    it.trip.from.node() == Some(member.id)
                        && it.trip.to.node().is_some_and(|to| to.kind() == NodeKind::Broker)
                };
                let idle = if member.status.paint == Paint::Bad { Paint::Bad } else { Paint::Heart };
                let paint =
                    scene.script.messages.iter().find(is_decision).map_or(idle, |message| message.tone);
                let path = spoke(&seating, seat.dial, port, gate);
                canvas.wires.push(path);
                canvas.add(
                    format!("spoke {}", member.id),
                    Layer::Ground,
                    None,
                    vec![Shape::curve(path, paint, stroke::MEDIUM)],
                );
            }
        }
        DrawnRing { port, area, wires }
    }
}

/// The areas of a ring on its ground.
struct Layout {
    area: Rect,
    corner: f64,
    seating: Seating,
    /// The room for the tallies, unless each is at its member.
    tallies: Option<Rect>,
}

impl Layout {
    /// A disc that just holds the members.
    fn small(room: Rect, count: usize, fonts: Fonts) -> Layout {
        let size = room.w.min(room.h).min(SMALL);
        let is_tight = size <= GROWN_BLOCKS[1];
        let inner = if is_tight {
            room.grow(if size > BLOCKS[0] { -space::TIGHT } else { -1.0 })
        } else {
            Rect::around(Rect { h: size, ..room }.middle(), 0.82 * size, 0.78 * size)
        };
        // The members of a ring above the rows keep room for their messages.
        let max_dial = if is_tight { (size / 3.0).max(TIGHT_DIAL) } else { SMALL_DIAL };
        let wish = Wish { count, fonts, words: Words::None, max_dial, has_names: false };
        let seating = Seating::fit(inner, wish);
        let centre = seating.centre();
        let reaches =
            seating.seats.iter().map(|seat| seat.dial.middle().distance(centre) + seat.dial.w / 2.0);
        let diameter = 2.0 * (reaches.fold(0.0, f64::max) + space::TIGHT).round();
        let area = if is_tight { room } else { Rect::around(centre, diameter, diameter) };
        Layout { area, corner: if is_tight { size / 4.0 } else { diameter / 2.0 }, seating, tallies: None }
    }

    fn named(room: Rect, count: usize, fonts: Fonts) -> Layout {
        let area = Rect { h: room.h.min(NAMED_HEIGHT), ..room };
        let wish = Wish { count, fonts, words: Words::Status, max_dial: SMALL_DIAL, has_names: false };
        Layout {
            area,
            corner: space::LOOSE,
            seating: Seating::fit(area.grow(-space::SNUG), wish),
            tallies: None,
        }
    }

    fn grown(room: Rect, count: usize, fonts: Fonts, has_votes: bool) -> Layout {
        let area = Rect { h: room.h.min(MAX_HEIGHT), ..room };
        let mut inner = area.grow(-space::SNUG);
        let words = if has_votes { Words::Vote } else { Words::Slot };
        let wish = Wish { count, fonts, words, max_dial: GROWN_DIAL, has_names: false };
        let mut seating = Seating::fit(inner, wish);
        let mut tallies = None;
        if has_votes && seating.words < Words::Vote {
            tallies = Some(inner.cut_bottom(tally::height(fonts, inner.w, count)));
            seating = Seating::fit(inner, Wish { words: Words::Slot, ..wish });
        }
        Layout { area, corner: space::LOOSE, seating, tallies }
    }
}

/// The line from the port to a member. It passes through the ring's centre if another member is in its way.
fn spoke(seating: &Seating, dial: Rect, port: Point, gate: Point) -> Curve {
    let direct = Curve::bends(&[port, dial.middle()]);
    let is_clear =
        |area: Rect| area == dial || direct.distance_to(area.grow(-area.w.min(area.h) / 8.0)) > 0.0;
    if seating.seats.iter().flat_map(|seat| seat.areas()).all(is_clear) {
        return direct;
    }
    Curve::bends(&[port, gate, seating.centre(), dial.middle()])
}

/// Whether a controller uses the ring's port and its heading's slot. The links of the others are not drawn there.
fn speaks(scene: &Scene<'_, '_>, id: NodeId) -> bool {
    let script = scene.script;
    let mut ends = script.messages.iter().flat_map(|message| [message.trip.from, message.trip.to]);
    servers::active_controller(scene.view) == Some(id)
        || ends.any(|end| end.node() == Some(id))
        || script.labels().iter().any(|label| label.subject.node() == Some(id))
}

/// Which controller is active.
fn active(scene: &Scene<'_, '_>) -> Fact {
    let stage = scene.stage;
    let id = servers::active_controller(scene.view);
    let Some(active) = scene.view.controllers.iter().find(|server| Some(server.id) == id) else {
        return match scene.belief {
            Some(_) => Fact::new(stage.text("belief.no-controller"), Paint::Heart),
            None => Fact::new(stage.text("none-active"), Paint::Bad),
        };
    };
    if active.health == Health::Paused {
        return Fact::new(stage.count("ring.frozen", stage.words.node(active.id)), Paint::Bad);
    }
    let brief = stage.count("ring.active", stage.words.node(active.id));
    if !scene.shows(Sign::Epochs) {
        return Fact::new(brief, Paint::Heart);
    }
    let both = stage.fill("cluster.both", &[("a", brief.clone()), ("b", stage.count("epoch", active.epoch))]);
    Fact::new(both, Paint::Heart).or_brief(brief)
}

/// What keeps a server from working.
fn problem(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, id: NodeId, health: Health) -> Option<Fact> {
    let isolation = || {
        let fact =
            Fact::new(scene.stage.text("no-network"), Paint::Bad).or_brief(scene.stage.text("row.cut-off"));
        network::is_isolated(scene.view, id).then_some(fact)
    };
    parts::fault_label(canvas, health).map(|(text, _)| Fact::new(text, Paint::Bad)).or_else(isolation)
}

/// The role of a controller, as the key of its text and its colour.
fn role(view: &ClusterView, id: NodeId) -> (&'static str, Paint) {
    let Some(server) = view.controllers.iter().find(|server| server.id == id) else {
        return match view.zookeepers.iter().find(|server| server.id == id).map(|server| server.role) {
            Some(QuorumRole::Leader) => ("leader", Paint::ZooKeeper),
            Some(QuorumRole::Follower) => ("follower", Paint::Quiet),
            _ => ("cluster.voting", Paint::Blue),
        };
    };
    match server.role {
        _ if servers::active_controller(view) == Some(id) => ("active", Paint::Heart),
        _ if server.active => ("row.stale", Paint::Bad),
        QuorumRole::Leader => ("cluster.elected", Paint::Heart),
        QuorumRole::Candidate => ("candidate", Paint::Blue),
        QuorumRole::Prospective => ("prospective", Paint::Blue),
        QuorumRole::Observer => ("observer", Paint::Quiet),
        QuorumRole::Halted => ("halted", Paint::Bad),
        _ => ("cluster.standby", Paint::Quiet),
    }
}

fn status(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, id: NodeId, health: Health) -> Fact {
    let (key, paint) = role(scene.view, id);
    let fact = Fact::new(scene.stage.text(key), paint);
    let fact = if paint == Paint::Blue { fact.or_brief(scene.stage.text("cluster.voting")) } else { fact };
    problem(scene, canvas, id, health).unwrap_or(fact)
}

/// What a screen reader says of a server that the scene's point of view knows only from messages.
fn describe_peer(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, id: NodeId) -> Option<String> {
    let is_active = servers::active_controller(scene.view) == Some(id);
    let role = if is_active { scene.stage.text("active") } else { String::new() };
    scene.is_peer(id).then(|| scene.stage.listed([canvas.name(id), role, scene.contact(id).text]))
}

fn controller<'v>(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, voter: &Voter<'v>) -> Member<'v> {
    let id = voter.id;
    let server = scene.view.controllers.iter().find(|server| server.id == id);
    let own = || server.map(|server| describe::controller(canvas, server)).unwrap_or_default();
    Member {
        id,
        health: voter.health,
        rank: if voter.is_active || id.kind() == NodeKind::Broker { Rank::Plain } else { Rank::Standby },
        status: status(scene, canvas, id, voter.health),
        epoch: voter.epoch_text(scene),
        description: describe_peer(scene, canvas, id).unwrap_or_else(own),
        voter: Some(voter.clone()),
    }
}

fn zookeeper<'v>(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, server: &ZooKeeperView) -> Member<'v> {
    let id = server.id;
    let leads = server.role == QuorumRole::Leader && !scene.is_peer(id);
    Member {
        id,
        health: server.health,
        rank: if leads { Rank::Plain } else { Rank::Standby },
        status: status(scene, canvas, id, server.health),
        epoch: String::new(),
        description: describe_peer(scene, canvas, id).unwrap_or_else(|| describe::zookeeper(canvas, server)),
        voter: None,
    }
}
