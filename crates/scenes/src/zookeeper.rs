//! The Quorum scene in ZooKeeper mode: the ensemble, the ephemeral znodes, and the brokers that own and watch them.

use crate::canvas::{Canvas, Outline, Scene, TEXT};
use crate::geometry::{Curve, Point, Rect};
use crate::parts::{self, CROWN};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::text::{fit, width_of};
use kraftscope_core::view::{BrokerView, Health, QuorumRole, ZnodeView};
use kraftscope_core::znode::{Data, Path};

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let mut canvas = Canvas::new(scene, if scene.is_narrow() { 396.0 } else { 420.0 });
    let (area, view) = (canvas.area, scene.view);
    let brokers = scene.pick(view.brokers.iter(), |it| it.id, if canvas.narrow { 4 } else { 6 });
    let width = area.w.min(230.0 * brokers.len().max(4) as f64);
    let panel = Rect::new(area.middle().x - width / 2.0, area.y, width, 196.0);
    let has_majority = parts::has_majority(view);
    let title = if has_majority {
        "ZooKeeper".to_owned()
    } else {
        format!("ZooKeeper: {}", canvas.say("no-majority"))
    };
    let title = Shape::text(
        panel.at(0.0, 0.0).by(14.0, 20.0),
        title,
        20.0,
        if has_majority { Paint::Heart } else { Paint::Bad },
    )
    .bold();
    canvas.add(
        "ensemble",
        Layer::Ground,
        None,
        vec![Shape::rect(panel, 16.0, Paint::Panel).edged(Paint::Heart, 2.0), title],
    );
    servers(scene, &mut canvas, panel);
    let znodes = view.ensemble.as_ref().map(|ensemble| ensemble.znodes.as_slice()).unwrap_or_default();
    let znode = |path: Path| znodes.iter().find(|znode| znode.path == path);
    let seat = Rect::around(panel.at(0.5, 0.0).by(0.0, 110.0), 260.0, 52.0);
    let epoch = znode(Path::ControllerEpoch)
        .and_then(|znode| if let Data::Epoch(epoch) = znode.data { Some(epoch) } else { None });
    controller_znode(&mut canvas, seat, znode(Path::Controller), epoch.unwrap_or_default());
    let cards = parts::row(
        Rect::new(panel.x + 6.0, area.bottom() - 104.0, panel.w - 12.0, 100.0),
        brokers.len(),
        210.0,
    );
    for (broker, card) in brokers.into_iter().zip(cards) {
        let id = broker.id;
        let is_stale = broker.controller_epoch.is_some() && broker.controller_epoch < epoch;
        let watches = znode(Path::Controller).is_some_and(|znode| znode.watchers.contains(&id));
        draw_broker(scene, &mut canvas, broker, card, (is_stale, watches));
        let entry = Rect::new(card.x, panel.bottom() - 42.0, card.w, 30.0);
        let path = format!("{}ids/{}", if entry.w < 140.0 { "" } else { "/brokers/" }, id.number());
        if znode(Path::Broker(id)).is_some() {
            let shapes = vec![
                Shape::rect(entry, 7.0, Paint::Record(0)),
                Shape::text(entry.middle(), path, TEXT, Paint::Ink).centred(),
            ];
            canvas.add(format!("znode {id}"), Layer::Front, Some(id), shapes);
            canvas.add(
                format!("session {id}"),
                Layer::Wire,
                Some(id),
                vec![Shape::curve(Curve::line(entry.at(0.5, 1.0), card.at(0.5, 0.0)), Paint::Heart, 2.0)],
            );
        } else {
            canvas.add(
                format!("no znode {id}"),
                Layer::Record,
                Some(id),
                vec![Shape::rect(entry, 7.0, Paint::None).edged(Paint::Faint, 1.5).dashed()],
            );
        }
    }
    canvas
}

/// The servers of the ensemble, which messages do not distinguish.
fn servers(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, panel: Rect) {
    let strip = Rect::new(panel.x + 8.0, panel.y + 40.0, panel.w - 16.0, 30.0);
    for (server, area) in
        scene.view.zookeepers.iter().zip(parts::row(strip, scene.view.zookeepers.len(), 180.0))
    {
        let role = if server.role == QuorumRole::Leader {
            (canvas.say("leader"), Paint::Lead)
        } else {
            (canvas.say("follower"), Paint::Quiet)
        };
        let (state, paint) = parts::ailment(canvas, server.health).unwrap_or(role);
        let name = if area.w < 160.0 {
            server.id.number().to_string()
        } else {
            canvas.count("server", server.id.number())
        };
        let text = Some(format!("{name}: {state}")).filter(|it| width_of(it, TEXT) <= area.w - 4.0);
        let text = Shape::text(area.middle(), text.unwrap_or(name), TEXT, paint).centred();
        canvas.target(Hit::Node(server.id), area, format!("{}, {state}", canvas.name(server.id)));
        canvas.add(
            format!("server {}", server.id),
            Layer::Body,
            Some(server.id),
            vec![parts::body(area, server.health), text],
        );
    }
}

fn controller_znode(canvas: &mut Canvas<'_>, area: Rect, znode: Option<&ZnodeView>, epoch: u32) {
    let owner = znode.and_then(|znode| znode.owner);
    let (text, frame) = match owner {
        Some(owner) => {
            let text =
                canvas.tell("owned", &[("node", canvas.stage.words.node(owner)), ("n", epoch.to_string())]);
            (text, Shape::rect(area, 10.0, Paint::LeadBed).edged(Paint::Lead, 2.0))
        }
        None => (canvas.say("vacant"), Shape::rect(area, 10.0, Paint::Panel).edged(Paint::Bad, 2.0).dashed()),
    };
    let shapes = vec![
        frame,
        Shape::text(area.middle().by(0.0, -11.0), "/controller", 18.0, Paint::Ink).bold().centred(),
        Shape::text(
            area.middle().by(0.0, 12.0),
            text,
            TEXT,
            if owner.is_some() { Paint::Lead } else { Paint::Bad },
        )
        .centred(),
    ];
    canvas.add("controller znode", Layer::Record, None, shapes);
}

fn draw_broker(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    broker: &BrokerView,
    area: Rect,
    (is_stale, watches): (bool, bool),
) {
    let (role, paint) =
        parts::ailment(canvas, broker.health).unwrap_or_else(|| match broker.controller_epoch {
            Some(_) if is_stale => {
                (canvas.say(if area.w < 130.0 { "stale" } else { "stale-controller" }), Paint::Bad)
            }
            Some(_) => (canvas.say("controller"), Paint::Lead),
            None if watches => (canvas.say("watching"), Paint::Quiet),
            None => (String::new(), Paint::Quiet),
        });
    canvas.anchor(broker.id, area, Outline::Card, &[&role]);
    let centred = |text: String, y: f64, size: f64, paint| {
        Shape::text(Point::new(area.middle().x, area.y + y), fit(&text, area.w - 4.0, size), size, paint)
            .centred()
    };
    let mut shapes = vec![
        parts::body(area, broker.health),
        centred(canvas.name(broker.id), 60.0, if canvas.narrow { TEXT } else { 20.0 }, Paint::Ink).bold(),
        centred(role, 83.0, TEXT, paint),
    ];
    shapes.extend(parts::vitals(
        canvas,
        (broker.id, broker.health),
        (area.at(0.5, 0.0).by(0.0, 26.0), 17.0),
        parts::session_left(scene, broker.id),
    ));
    canvas.add(format!("broker {}", broker.id), Layer::Body, Some(broker.id), shapes);
    if broker.controller_epoch.is_some() {
        let paint = if is_stale || broker.health != Health::Up { Paint::Faint } else { Paint::Lead };
        let crown = Shape::icon(
            CROWN,
            area.at(0.0, 0.0).by(if canvas.narrow { 13.0 } else { 34.0 }, 24.0),
            if canvas.narrow { 0.9 } else { 1.6 },
            paint,
        );
        canvas.add(format!("crown {}", broker.id), Layer::Marker, Some(broker.id), vec![crown]);
    }
}
