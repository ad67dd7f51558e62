//! The ensemble's area: its servers, and on shelves the `/controller` znode and the brokers' znodes.

use crate::geometry::Rect;
use crate::parts::canvas::{Anchor, Canvas, Scene};
use crate::parts::figure::{Figure, Kind, Rank};
use crate::parts::ground::{self, Membership};
use crate::parts::slots::Align;
use crate::parts::{self, card, second_hand, sites};
use crate::picture::layout::{Viewport, extent, line_height, radius, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::{network, servers};
use crate::text::{bold_width_of, width_of};
use kraftscope_core::view::{BrokerView, EnsembleView, Health, QuorumRole, ZooKeeperView};
use kraftscope_core::znode::Path;

const TITLE: &str = "ZooKeeper";
const CONTROLLER_PATH: &str = "/controller";
const BROKERS_PATH: &str = "/brokers/ids";
const SERVERS_PER_LINE: usize = 3;
const MAX_ID_WIDTH: f64 = 44.0;
/// A narrow stage with less height than this gets the compact panel.
const COMPACT_BELOW: f64 = 380.0;
/// From this height, a wide stage has large figures for up to three servers.
const LARGE_FROM: f64 = 400.0;
/// The opacity of the area, which has the colour of its members.
const TINT: f64 = 0.1;
const MAX_FIGURE: f64 = 56.0;
/// The part of a server's width that its figure may take beside the status.
const FIGURE_SHARE: f64 = 0.25;

/// The heights of the panel's parts.
pub(super) struct Panel {
    gap: f64,
    title: f64,
    server: f64,
    server_lines: usize,
    /// The line of a server that names its site.
    site: f64,
    znode: f64,
    ids: f64,
}

const WIDE: Panel = Panel {
    gap: space::LOOSE,
    title: 46.0,
    server: 32.0,
    server_lines: 1,
    site: 0.0,
    znode: 72.0,
    ids: 44.0,
};
const LARGE: Panel = Panel { server: 100.0, ..WIDE };
const NARROW: Panel = Panel { gap: space::SNUG, title: 24.0, server: 28.0, znode: 34.0, ids: 28.0, ..WIDE };
const COMPACT: Panel =
    Panel { gap: space::HAIR + 1.0, title: 22.0, server: 20.0, znode: 24.0, ids: 22.0, ..WIDE };

impl Panel {
    pub(super) fn measure(scene: &Scene<'_, '_>, viewport: Viewport) -> Panel {
        let sizes = match viewport.is_narrow {
            true if viewport.content_height() < COMPACT_BELOW => COMPACT,
            true => NARROW,
            false
                if viewport.content_height() >= LARGE_FROM
                    && scene.view.zookeepers.len() <= SERVERS_PER_LINE =>
            {
                LARGE
            }
            false => WIDE,
        };
        Panel {
            server_lines: scene.view.zookeepers.len().div_ceil(SERVERS_PER_LINE),
            site: if scene.view.sites.is_empty() { 0.0 } else { viewport.fonts.label_height(1) },
            ..sizes
        }
    }

    fn parts(&self) -> [f64; 4] {
        [self.title, extent(self.server_lines, self.server + self.site, space::TIGHT), self.znode, self.ids]
    }

    pub(super) fn height(&self) -> f64 {
        self.parts().iter().map(|height| height + self.gap).sum::<f64>() + self.gap
    }

    /// Draws it in `area`, with the znodes of these brokers.
    pub(super) fn draw(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        area: Rect,
        brokers: &[&BrokerView],
    ) {
        let mut inner = area.inset(self.gap.max(space::LOOSE), self.gap);
        let [mut title, servers, znode, ids] =
            self.parts().map(|height| inner.cut_top(height + self.gap).cut_top(height));
        let has_majority = servers::has_majority(scene.view);
        let tone = if has_majority { Paint::ZooKeeper } else { Paint::Bad };
        let mut outline = ground::area(area, Membership::Location);
        outline.fill = Paint::None;
        outline.stroke.0 = tone;
        let name = title.cut_left(bold_width_of(TITLE, canvas.fonts.name) + space::SNUG);
        let shapes = vec![
            Shape::new(outline.form.clone(), tone).faded(TINT),
            outline,
            Shape::text(name.at(0.0, 0.5), TITLE, canvas.fonts.name, tone).bold(),
        ];
        canvas.add("ensemble", Layer::Ground, None, shapes);
        canvas.anchors.push(Anchor { place: Place::ZooKeeper, area });
        canvas.reserve_slot(Place::ZooKeeper, title, Align::Right);
        if let Some([age, _]) = scene.last_heard(Place::ZooKeeper) {
            let text = Shape::text(title.at(1.0, 0.5), age, canvas.fonts.small, Paint::Heart);
            canvas.add_idle(Place::ZooKeeper, vec![text.aligned(1.0)]);
        } else {
            // Servers that have only a number could be taken for brokers.
            let count = canvas.stage.count("zookeeper.servers", scene.view.zookeepers.len());
            let text = Shape::text(title.at(0.0, 0.5), count, canvas.fonts.small, Paint::Quiet);
            canvas.add_idle(Place::ZooKeeper, vec![text]);
        }
        let lines = servers.rows(self.server_lines, self.server + self.site, space::TIGHT);
        let cells = lines.flat_map(|line| line.columns(SERVERS_PER_LINE, space::TIGHT));
        for (server, cell) in scene.view.zookeepers.iter().zip(cells) {
            self.draw_server(scene, canvas, server, cell);
        }
        let ensemble = scene.view.ensemble.as_ref();
        draw_controller_znode(scene, canvas, znode);
        match ensemble {
            Some(ensemble) if has_majority => draw_broker_znodes(canvas, ensemble, brokers, ids),
            _ => {
                let text = Shape::text(
                    ids.middle(),
                    canvas.stage.text("no-majority"),
                    canvas.fonts.text,
                    Paint::Bad,
                );
                canvas.add("no majority", Layer::Note, None, vec![text.bold().centred()]);
            }
        }
    }

    fn draw_server(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        server: &ZooKeeperView,
        mut area: Rect,
    ) {
        let id = server.id;
        let size = canvas.fonts.small;
        let (key, paint) = match server.role {
            _ if network::is_isolated(scene.view, id) => ("no-network", Paint::Bad),
            QuorumRole::Leader => ("leader", Paint::Lead),
            QuorumRole::Follower => ("follower", Paint::Quiet),
            _ => ("cluster.voting", Paint::Quiet),
        };
        let role = if scene.is_peer(id) { second_hand::UNKNOWN.to_owned() } else { canvas.stage.text(key) };
        let (status, paint) = parts::fault_label(canvas, server.health).unwrap_or((role, paint));
        canvas.anchor(id, area, &[&status]);
        let mut lines = area.cut_top(self.server);
        let mut shapes = Vec::new();
        let square;
        if lines.h >= MAX_FIGURE {
            square = Rect::around(lines.cut_top(MAX_FIGURE + space::SNUG).middle(), MAX_FIGURE, MAX_FIGURE);
            let name = canvas.stage.count("server", id.number());
            shapes.push(
                Shape::text(lines.cut_top(lines.h / 2.0).middle(), name, size, Paint::Ink).bold().centred(),
            );
            shapes.push(Shape::text(lines.middle(), status, size, paint).centred());
        } else {
            square = card::cut_figure(&mut lines, self.server.min(area.w * FIGURE_SHARE));
            shapes.push(Shape::text(lines.at(0.0, 0.5), status, size, paint));
        }
        // The leader is solid. A crown would be taken for the controller's.
        let rank =
            if server.role == QuorumRole::Leader && !scene.is_peer(id) { Rank::Plain } else { Rank::Standby };
        Figure::of(scene, id, server.health).ranked(rank).draw(canvas, id, square);
        canvas.add(format!("server {id}"), Layer::Body, Some(id), shapes);
        canvas.attribute(id);
        sites::tag(canvas, scene.view, id, &mut area.inset(space::SNUG, 0.0));
    }
}

fn draw_controller_znode(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, area: Rect) {
    let fonts = canvas.fonts;
    let ensemble = scene.view.ensemble.as_ref();
    let owner = super::znode_owner(scene);
    let epoch = ensemble.and_then(EnsembleView::controller_epoch).unwrap_or_default();
    let value = match owner {
        Some(owner) => {
            canvas.stage.fill("owned", &[("node", canvas.stage.words.node(owner)), ("n", epoch.to_string())])
        }
        None if scene.belief.is_some() => second_hand::UNKNOWN.to_owned(),
        None if ensemble.is_some() => canvas.stage.text("vacant"),
        None => canvas.stage.text("zookeeper.unavailable"),
    };
    let tone = if owner.is_some() { Paint::Heart } else { Paint::Bad };
    if owner.is_some() {
        let label = canvas.stage.listed([CONTROLLER_PATH.to_owned(), value.clone()]);
        canvas.target(Hit::Znode(Path::Controller), area, label);
    }
    let line = line_height(fonts.name);
    let mut text = area.inset(space::LOOSE, 0.0);
    let mut shapes = vec![ground::shelf(area, Health::Up)];
    let path = if area.h >= 2.0 * line {
        // The place of the controller's hexagon is empty while the znode does not exist.
        let square = card::cut_figure(&mut text, 2.0 * line);
        let role = owner.map_or(Figure { is_idle: true, ..Figure::new(Kind::Controller) }, |owner| Figure {
            kind: Kind::Controller,
            ..Figure::of_node(owner)
        });
        canvas.add("figure of the controller", Layer::Note, None, role.shapes(square, fonts.small));
        canvas.omit();
        text = Rect::around(text.middle(), text.w, 2.0 * line);
        text.cut_top(line)
    } else {
        text.cut_left(bold_width_of(CONTROLLER_PATH, fonts.name) + space::LOOSE)
    };
    shapes.push(Shape::text(path.at(0.0, 0.5), CONTROLLER_PATH, fonts.name, Paint::Ink).bold());
    shapes.push(Shape::text(text.at(0.0, 0.5), value, fonts.text, tone).bold());
    canvas.add("controller znode", Layer::Record, None, shapes);
}

/// The ephemeral znode of each broker that is drawn. A missing one leaves a dashed gap.
fn draw_broker_znodes(
    canvas: &mut Canvas<'_>,
    ensemble: &EnsembleView,
    brokers: &[&BrokerView],
    shelf: Rect,
) {
    let size = canvas.fonts.small;
    let mut line = shelf.inset(space::LOOSE, (shelf.h / 8.0).floor());
    let path = line.cut_left(width_of(BROKERS_PATH, size) + space::NORMAL);
    canvas.add(
        "broker znodes",
        Layer::Body,
        None,
        vec![
            ground::shelf(shelf, Health::Up),
            Shape::text(path.at(0.0, 0.5), BROKERS_PATH, size, Paint::Ink),
        ],
    );
    let is_left_out = |path| matches!(path, Path::Broker(id) if brokers.iter().all(|broker| broker.id != id));
    let others = ensemble.znodes.iter().filter(|znode| is_left_out(znode.path)).count();
    if others > 0 {
        let text = format!("+{others}");
        let area = line.cut_right(width_of(&text, size) + space::SNUG);
        canvas.add(
            "more znodes",
            Layer::Note,
            None,
            vec![Shape::text(area.middle(), text, size, Paint::Quiet).centred()],
        );
    }
    line.w = line.w.min(extent(brokers.len(), MAX_ID_WIDTH, space::TIGHT));
    for (broker, area) in brokers.iter().zip(line.columns(brokers.len(), space::TIGHT)) {
        let id = broker.id;
        if ensemble.znode(Path::Broker(id)).is_some() {
            let shapes = vec![
                Shape::rect(area, radius::RECORD, Paint::Record(0)),
                Shape::text(area.middle(), id.number().to_string(), size, Paint::Ink).centred(),
            ];
            canvas.add(format!("znode {id}"), Layer::Record, None, shapes);
            canvas.explain(Place::ZooKeeper, |canvas| canvas.stage.count("say.znode", Path::Broker(id)));
        } else {
            let gap = Shape::rect(area, radius::RECORD, Paint::None).edged(Paint::Bad, stroke::THIN).dashed();
            canvas.add(format!("no znode {id}"), Layer::Record, None, vec![gap]);
            canvas.explain(Place::ZooKeeper, |canvas| canvas.stage.count("say.no-znode", Path::Broker(id)));
        }
    }
}
