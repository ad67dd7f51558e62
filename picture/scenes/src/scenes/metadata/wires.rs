//! The wires that stay: one from each broker to the store. In KRaft mode, it ends where the broker's own log does.

use super::Context;
use super::routes::Routes;
use crate::parts::canvas::Canvas;
use crate::parts::links;
use crate::parts::wires::{self, Current};
use crate::picture::place::Place;
use crate::picture::{Form, Layer, Paint, Shape};
use crate::state::metadata::state::Store;
use crate::state::{network, servers};
use crate::wire::has_failed;
use kraftscope_core::id::NodeId;
use kraftscope_core::znode::Path;

/// The radius of the dot on the store's edge.
const PORT: f64 = 4.0;

pub(super) fn draw(context: &Context<'_>, canvas: &mut Canvas<'_>, routes: &Routes) {
    let view = context.scene.view;
    let (store, server, is_served) = match &context.metadata.store {
        Store::Log(log) => (Place::Controllers, log.owner, !has_failed(view, log.owner)),
        Store::Tree(_) => (Place::ZooKeeper, NodeId::zookeeper(1), servers::has_majority(view)),
    };
    let is_store_isolated = store == Place::Controllers && network::is_isolated(view, server);
    for (broker, path) in routes.standing_wires() {
        if let Store::Tree(tree) = &context.metadata.store
            && has_failed(view, broker)
            && tree.database.tree().get(Path::Broker(broker)).is_none()
        {
            // Its session has ended, so nothing connects it to the tree.
            continue;
        }
        let is_isolated = is_store_isolated || network::is_isolated(view, broker);
        let is_working = is_served && !is_isolated && !has_failed(view, broker);
        let shapes = wires::shapes(path, if is_working { Current::Plain } else { Current::Dead });
        canvas.add(format!("link {broker} {store}"), Layer::Wire, None, shapes);
        canvas.explain(broker, |canvas| {
            let stage = canvas.stage;
            let name = if store == Place::ZooKeeper {
                "ZooKeeper".to_owned()
            } else {
                stage.text("controllers").to_lowercase()
            };
            let idle = (!is_working).then(|| stage.text("say.wire.idle"));
            stage.listed([stage.count("say.wire", name)].into_iter().chain(idle))
        });
        canvas.wires.push(path);
        // A message about a row has an arrowhead there.
        if context.focus.ends.iter().all(|end| end.0 != broker) {
            let paint = if is_isolated { Paint::Bad } else { Paint::Quiet };
            let port = Shape::new(Form::Arc(path.end(), PORT, 1.0), paint);
            canvas.add(format!("port {broker}"), Layer::Marker, None, vec![port]);
        }
        // Other cuts are drawn with those of every scene, which leaves an isolated process to its badge.
        let ends = [broker.min(server), broker.max(server)];
        if is_isolated && let Some(route) = links::route(canvas, ends[0], ends[1]) {
            links::draw_cut(canvas, route, ends);
        }
    }
}
