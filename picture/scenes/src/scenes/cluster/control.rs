//! The band above the tiles: the KRaft controllers, or the ZooKeeper servers and their znodes.

use super::frame::{Frame, Slots};
use super::phrase::{Phrase, advance, align_right};
use super::state::State;
use super::{Drawing, FONTS, LINE, SMALL, describe, server};
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::parts::facts::Fact;
use crate::parts::ground::{self, Membership};
use crate::parts::second_hand;
use crate::parts::slots::Align;
use crate::picture::layout::{extent, space};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::scenes::control::majority;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::{EnsembleView, Health};
use kraftscope_core::znode::Path;

const PADDING: f64 = space::TIGHT;
const MAX_SERVER_WIDTH: f64 = 216.0;
/// The space at both ends of a band that is no wider than its servers, and the least width of one with znodes.
const END: f64 = space::LOOSE;
const ZNODES_WIDTH: f64 = 700.0;

/// The measured band. Its rectangles have their final x and width.
#[derive(Debug)]
pub(super) struct Band {
    area: Rect,
    /// The space for the title left of the band, which has no width on a phone.
    title: Rect,
    /// The line above the servers, which has the znodes, and the title on a phone.
    heading_height: f64,
    server_height: f64,
    servers: Vec<(NodeId, Rect)>,
}

impl Band {
    /// `sites` has the columns of each site, if the cluster has any.
    pub(super) fn measure(
        state: &State<'_>,
        frame: Frame,
        mut area: Rect,
        mut title: Rect,
        sites: &[Rect],
    ) -> Band {
        let mut servers = Vec::new();
        let mut spread = |nodes: Vec<NodeId>, span: Rect| {
            let width = extent(nodes.len(), MAX_SERVER_WIDTH, PADDING).min(span.w);
            let cards = Rect::around(span.middle(), width, span.h).columns(nodes.len(), PADDING);
            servers.extend(nodes.into_iter().zip(cards));
        };
        for (site, span) in state.view.sites.iter().zip(sites) {
            spread(state.servers().filter(|node| site.nodes.contains(node)).collect(), *span);
        }
        spread(
            state.servers().filter(|node| state.view.site_of(*node).is_none()).collect(),
            area.inset(PADDING, 0.0),
        );
        if !state.has_sites() {
            let min_width = if state.view.ensemble.is_some() { ZNODES_WIDTH } else { 0.0 };
            let width = (extent(servers.len(), MAX_SERVER_WIDTH, PADDING) + 2.0 * END).max(min_width);
            let spare = (area.w - width).max(0.0) / 2.0;
            area = area.inset(spare, 0.0);
            title.x += (spare - space::NORMAL).max(0.0);
        }
        let server_height = servers.iter().map(|(_, card)| server::height(frame, card.w)).fold(0.0, f64::max);
        // Where height is scarcest, the servers' own names do for a title.
        let needs_title =
            frame.slots != Slots::None || servers.iter().any(|(_, card)| card.w < server::NAME_WIDTH);
        let has_heading = state.view.ensemble.is_some() || (frame.is_narrow && needs_title);
        Band { area, title, heading_height: if has_heading { LINE } else { 0.0 }, server_height, servers }
    }

    pub(super) fn height(&self) -> f64 {
        self.heading_height + self.server_height + 2.0 * PADDING
    }

    /// The areas of the servers in a band that starts at `top`, from left to right.
    fn cards(&self, top: f64) -> Vec<(NodeId, Rect)> {
        let y = top + PADDING + self.heading_height;
        self.servers.iter().map(|(node, card)| (*node, Rect { y, h: self.server_height, ..*card })).collect()
    }

    pub(super) fn draw(&self, state: &State<'_>, drawing: &mut Drawing<'_>, top: f64) {
        let area = Rect { y: top, h: self.height(), ..self.area };
        let ground = match state.view.ensemble {
            // The wires of the sessions end at the ensemble as a whole, so it has its area even across sites.
            Some(_) => Some(ground::area(area, Membership::Location)),
            None if !state.has_sites() => Some(ground::area(area, Membership::Controllers)),
            // The edges of the sites pass behind a heading.
            None => (self.heading_height > 0.0).then(|| {
                Shape::rect(Rect { h: LINE + space::TIGHT, ..area }, space::NORMAL, Paint::HeartBed)
            }),
        };
        drawing.canvas.add("band", Layer::Ground, None, ground.into_iter().collect());
        drawing.grid.band = area.x + space::WIDE..area.right() - space::WIDE;
        drawing
            .anchor(if state.view.ensemble.is_some() { Place::ZooKeeper } else { Place::Controllers }, area);
        let mut heading = area.inset(space::LOOSE, space::HAIR).cut_top(LINE);
        if !drawing.frame.is_narrow {
            title_beside(state, drawing, Rect { y: top, h: area.h, ..self.title });
        } else if self.heading_height > 0.0 {
            let shapes = title(state, &drawing.canvas).map(|phrase| {
                let text = phrase.bold(heading);
                advance(&mut heading, &text, space::LOOSE);
                text
            });
            drawing.canvas.add("band title", Layer::Body, None, shapes.into());
        }
        if let Some(ensemble) = &state.view.ensemble
            && !state.scene.is_seen_by_client()
        {
            draw_znodes(state, &mut drawing.canvas, ensemble, heading);
        }
        let figure_size =
            self.servers.iter().map(|(_, card)| server::figure_size(card.w)).fold(f64::MAX, f64::min);
        for (node, card) in self.cards(top) {
            server::draw(state, drawing, node, card, figure_size);
        }
    }
}

/// The name of the control plane, and whether a majority is left.
fn title(state: &State<'_>, canvas: &Canvas<'_>) -> [Phrase; 2] {
    let view = state.view;
    let majority = match majority(state.scene) {
        Some(fact) => Phrase::new([fact.text.clone(), fact.wording(0.0, SMALL).to_owned()], fact.paint),
        None => Phrase::new([], Paint::Ok),
    };
    let name = match view.ensemble {
        Some(_) => Phrase::new(["ZooKeeper".to_owned()], Paint::ZooKeeper),
        None => Phrase::new([canvas.stage.text("controllers")], Paint::Heart),
    };
    [name, majority]
}

fn title_beside(state: &State<'_>, drawing: &mut Drawing<'_>, mut area: Rect) {
    let canvas = &mut drawing.canvas;
    let [name, majority] = title(state, canvas);
    area.cut_left(space::TIGHT);
    area.cut_right(space::LOOSE);
    // ZooKeeper also acts as a whole, and its label is below its name.
    if state.view.ensemble.is_some() && drawing.frame.slots != Slots::None {
        let slot = Rect { y: area.y + 2.0 * LINE, h: FONTS.label_height(2), ..area };
        canvas.reserve_slot(Place::ZooKeeper, slot, Align::Right);
        area.h = 2.0 * LINE;
    }
    let height = if majority.texts.is_empty() { LINE } else { 2.0 * LINE };
    let mut lines = Rect::around(area.middle(), area.w, height);
    let first = lines.cut_top(LINE);
    let second = lines.cut_top(LINE);
    let shapes = vec![align_right(name.title(first), first), align_right(majority.status(second), second)];
    canvas.add("band title", Layer::Body, None, shapes);
}

/// The controller's znode, the brokers', and with details those that ask for work.
fn znodes(state: &State<'_>, canvas: &Canvas<'_>, ensemble: &EnsembleView) -> Vec<(Path, Phrase)> {
    let paths = || ensemble.znodes.iter().map(|znode| znode.path);
    let registered = paths().filter(|path| matches!(path, Path::Broker(_))).count();
    let count = state.view.brokers.len();
    let is_unaware = |owner: NodeId| {
        state.view.brokers.iter().any(|broker| {
            broker.id == owner
                && broker.health == Health::Up
                && !broker.fenced
                && broker.controller_epoch.is_none()
        })
    };
    let owner = match ensemble.controller() {
        // The race for the znode is shown when its winner learns of it.
        Some(owner) if is_unaware(owner) => {
            Phrase::new([canvas.stage.text("cluster.contested")], Paint::Warning)
        }
        Some(owner) => Phrase::new([canvas.stage.words.node(owner)], Paint::Heart),
        None if state.scene.belief.is_some() => Phrase::new([second_hand::UNKNOWN.to_owned()], Paint::Heart),
        None => Phrase::new([canvas.stage.text("vacant")], Paint::Bad),
    };
    let brokers = Phrase::new(
        [canvas.stage.fill("cluster.n-of", &[("n", registered.to_string()), ("of", count.to_string())])],
        if registered < count { Paint::Bad } else { Paint::Quiet },
    );
    let mut znodes = vec![(Path::Controller, owner), (Path::BrokerIds, brokers)];
    if state.has_details() {
        let requests = paths()
            .filter(|path| matches!(path, Path::IsrChange(_) | Path::Reassignment | Path::PreferredElection));
        znodes.extend(requests.map(|path| (path, Phrase::new([], Paint::Quiet))));
    }
    znodes
}

fn znode_text(canvas: &Canvas<'_>, path: Path, value: &Phrase) -> String {
    match value.whole() {
        "" => path.to_string(),
        value => canvas.stage.fill("named", &[("node", path.to_string()), ("label", value.to_owned())]),
    }
}

/// The znodes, for the heading of a ring.
pub(super) fn znode_facts(state: &State<'_>, canvas: &Canvas<'_>) -> Vec<Fact> {
    if state.scene.is_seen_by_client() {
        return Vec::new();
    }
    let all = state.view.ensemble.iter().flat_map(|ensemble| znodes(state, canvas, ensemble));
    all.map(|(path, value)| Fact::new(znode_text(canvas, path, &value), value.paint)).collect()
}

/// Draws as many znodes as fit on this line.
fn draw_znodes(state: &State<'_>, canvas: &mut Canvas<'_>, ensemble: &EnsembleView, mut line: Rect) {
    for (path, value) in znodes(state, canvas, ensemble) {
        let text = Phrase::new([znode_text(canvas, path, &value)], value.paint).optional().regular(line);
        if text.text_area().is_none() {
            return;
        }
        let area = advance(&mut line, &text, space::WIDE);
        // The position is part of the key, so that a znode does not slide over its neighbour.
        canvas.add(format!("znode {path} {}", area.x), Layer::Body, None, vec![text]);
        canvas.attribute(Place::ZooKeeper);
        canvas.target(
            Hit::Znode(path),
            area.grow(space::HAIR),
            describe::znode(canvas, ensemble, path, value.whole()),
        );
    }
}
