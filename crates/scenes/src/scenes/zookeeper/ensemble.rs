//! ZooKeeper's panel: its servers, the `/controller` znode and the brokers' znodes.

use crate::geometry::Rect;
use crate::parts::canvas::{Anchor, Canvas, Scene};
use crate::parts::slots::Align;
use crate::parts::{self, hearsay, sites};
use crate::picture::layout::{Viewport, extent, line_height, radius, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::{network, servers};
use crate::text::{bold_width_of, width_of};
use kraftscope_core::view::{BrokerView, EnsembleView, QuorumRole, ZooKeeperView};
use kraftscope_core::znode::Path;

const TITLE: &str = "ZooKeeper";
const CONTROLLER_PATH: &str = "/controller";
const BROKERS_PATH: &str = "/brokers/ids";
const SERVERS_PER_LINE: usize = 3;
const MAX_ID_WIDTH: f64 = 44.0;
/// A narrow stage with less height than this gets the compact panel.
const COMPACT_BELOW: f64 = 380.0;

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
    title: 50.0,
    server: 32.0,
    server_lines: 1,
    site: 0.0,
    znode: 104.0,
    ids: 32.0,
};
const NARROW: Panel = Panel { gap: space::SNUG, title: 24.0, server: 22.0, znode: 44.0, ids: 20.0, ..WIDE };
const COMPACT: Panel = Panel { gap: space::TIGHT, title: 22.0, server: 20.0, znode: 24.0, ids: 18.0, ..WIDE };

impl Panel {
    pub(super) fn measure(scene: &Scene<'_, '_>, viewport: Viewport) -> Panel {
        let sizes = match viewport.is_narrow {
            true if viewport.content_height() < COMPACT_BELOW => COMPACT,
            true => NARROW,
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

    /// Draws the panel, and returns the area of `/controller`.
    pub(super) fn draw(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        area: Rect,
        brokers: &[&BrokerView],
    ) -> Rect {
        let mut inner = area.inset(self.gap.max(space::SNUG), self.gap);
        let [mut title, servers, znode, ids] =
            self.parts().map(|height| inner.cut_top(height + self.gap).cut_top(height));
        let has_majority = servers::has_majority(scene.view);
        let tone = if has_majority { Paint::Heart } else { Paint::Bad };
        let name = title.cut_left(bold_width_of(TITLE, canvas.fonts.name) + space::SNUG);
        let shapes = vec![
            Shape::rect(area, radius::CARD, Paint::Panel).edged(tone, stroke::THIN),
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
        let cards = lines.flat_map(|line| line.columns(SERVERS_PER_LINE, space::TIGHT));
        for (server, card) in scene.view.zookeepers.iter().zip(cards) {
            self.draw_server(scene, canvas, server, card);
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
        znode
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
        let role = if scene.is_peer(id) { hearsay::UNKNOWN.to_owned() } else { canvas.stage.text(key) };
        let (status, paint) = parts::fault_label(canvas, server.health).unwrap_or((role, paint));
        canvas.anchor(id, area, &[&status]);
        // The usual status has to fit too, so that the servers are named alike.
        let name = canvas.stage.count("server", id.number());
        let fits = |status: &str| width_of(&format!("{name}: {status}"), size) + space::NORMAL <= area.w;
        let name = if fits(&status) && fits(&canvas.stage.text("follower")) {
            name
        } else {
            id.number().to_string()
        };
        let body = parts::body(area, server.health);
        let text = Shape::text(area.cut_top(self.server).middle(), format!("{name}: {status}"), size, paint);
        canvas.add(format!("server {id}"), Layer::Body, Some(id), vec![body, text.centred()]);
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
        None if scene.belief.is_some() => hearsay::UNKNOWN.to_owned(),
        None if ensemble.is_some() => canvas.stage.text("vacant"),
        None => canvas.stage.text("zookeeper.unavailable"),
    };
    let tone = if owner.is_some() { Paint::Heart } else { Paint::Bad };
    let frame = Shape::rect(area, radius::RECORD, Paint::Panel).edged(tone, stroke::THIN);
    if owner.is_some() {
        let label = canvas.stage.listed([CONTROLLER_PATH.to_owned(), value.clone()]);
        canvas.target(Hit::Znode(Path::Controller), area, label);
    }
    let line = line_height(fonts.name);
    let mut text = Rect::around(area.middle(), area.w, area.h.min(2.0 * line + space::HAIR));
    let path = if text.h >= 2.0 * line {
        text.cut_top(line)
    } else {
        text.cut_left(bold_width_of(CONTROLLER_PATH, fonts.name) + space::WIDE)
    };
    let shapes = vec![
        if owner.is_some() { frame.edged(tone, stroke::MEDIUM) } else { frame.dashed() },
        Shape::text(path.middle(), CONTROLLER_PATH, fonts.name, Paint::Ink).bold().centred(),
        Shape::text(text.middle(), value, fonts.text, tone).bold().centred(),
    ];
    canvas.add("controller znode", Layer::Record, None, shapes);
}

/// The ephemeral znode of each broker that is drawn. A missing one leaves a dashed gap.
fn draw_broker_znodes(
    canvas: &mut Canvas<'_>,
    ensemble: &EnsembleView,
    brokers: &[&BrokerView],
    mut line: Rect,
) {
    let size = canvas.fonts.small;
    let path = line.cut_left(width_of(BROKERS_PATH, size) + space::NORMAL);
    canvas.add(
        "broker znodes",
        Layer::Note,
        None,
        vec![Shape::text(path.at(0.0, 0.5), BROKERS_PATH, size, Paint::Ink)],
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
