//! The controller and the clients around the lanes.

use crate::canvas::{Canvas, Scene};
use crate::card::{Card, CardForm};
use crate::clients;
use crate::geometry::Rect;
use crate::parts;
use crate::picture::Paint;
use crate::place::Place;
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::view::{BrokerView, ClusterView, Health, PartitionView};
use kraftscope_tutorials::Sign;

/// Draws the controller and the clients around the lanes, and returns the area between them.
pub(super) fn draw(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: Option<&PartitionView>) -> Rect {
    let (area, view) = (canvas.area, scene.view);
    if canvas.narrow {}
    let between_channels = Rect { x: area.x + 14.0, w: area.w - 28.0, ..area };
    if scene.is_bare() {
        return between_channels;
    }
    let has_control = row.is_some() && scene.shows(Sign::Controller);
    let producers = scene.pick(view.producers.iter(), |it| it.id, 3);
    let consumers = scene.pick(view.consumers.iter(), |it| it.id, if canvas.narrow { 3 } else { 4 });
    let (control, writers, readers, middle): (Option<Rect>, Vec<Rect>, Vec<Rect>, Rect) = if canvas.narrow {
        let has_control = has_control && producers.len() < 3;
        let mut top = parts::row(Rect { h: 48.0, ..area }, producers.len() + usize::from(has_control), 184.0);
        let bottom = Rect::new(area.x, area.bottom() - 48.0, area.w, 48.0);
        let control = if has_control { top.next() } else { None };
        (control, top.collect(), parts::row(bottom, consumers.len(), 184.0).collect(), between_channels)
    } else {
        let above = if has_control && view.ensemble.is_some() { ensemble(scene, canvas, view) } else { 0.0 };
        // In ZooKeeper mode, the card also names the controller's broker.
        let height = if view.ensemble.is_some() { 118.0 } else { 98.0 };
        let control = has_control.then(|| Rect::new(area.x, area.y + above, 184.0, height));
        let mut below = if has_control { above + height + 12.0 } else { 0.0 };
        let is_apart = |it: &&BrokerView| has_control && row.is_some_and(|row| !row.replicas.contains(it.id));
        if let Some(stale) = parts::stale_controller(view).filter(is_apart) {
            let (title, line) =
                ((canvas.name(stale.id), Paint::Ink), (canvas.say("stale-controller"), Paint::Bad));
            let card = Rect::new(area.x, area.y + below - 4.0, 184.0, 76.0);
            draw_card(scene, canvas, (Some(stale.id), stale.health), card, title, &[line]);
            below += 84.0;
        }
        let writers =
            parts::column(Rect::new(area.x, area.y + below, 184.0, area.h - below), producers.len(), 96.0);
        let readers =
            parts::column(Rect::new(area.right() - 150.0, area.y, 150.0, area.h), consumers.len(), 96.0);
        let gap = if area.w < 1150.0 { 48.0 } else { 66.0 };
        let left = if has_control || !producers.is_empty() { 190.0 + gap } else { 60.0 };
        let right = if consumers.is_empty() { 46.0 } else { 150.0 + gap };
        (
            control,
            writers.collect(),
            readers.collect(),
            Rect::new(area.x + left, area.y, area.w - left - right, area.h),
        )
    };
    if let Some((area, row)) = control.zip(row) {
        controller(scene, canvas, area, row);
    }
    producers.iter().zip(writers).for_each(|(producer, area)| {
        clients::producer(scene, canvas, producer).draw(scene, canvas, area, CardForm::Tall(1))
    });
    consumers.iter().zip(readers).for_each(|(consumer, area)| {
        clients::consumer(scene, canvas, consumer, row.map(|row| row.partition)).draw(
            scene,
            canvas,
            area,
            CardForm::Tall(1),
        )
    });
    middle
}

/// ZooKeeper's card, above the controller's. Returns the height that it takes.
fn ensemble(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, view: &ClusterView) -> f64 {
    let area = Rect { w: 184.0, h: 58.0, ..canvas.area };
    let line =
        if parts::has_majority(view) { ("sessions", Paint::Quiet) } else { ("no-majority", Paint::Bad) };
    let (title, line) = (("ZooKeeper".to_owned(), Paint::Heart), (canvas.say(line.0), line.1));
    draw_card(scene, canvas, (None, Health::Up), area, title, &[line]);
    area.h + 8.0
}

/// The controller in ZooKeeper mode, where it is one of the brokers. On a phone its card also represents ZooKeeper.
fn zookeeper_controller(
    scene: &Scene<'_, '_>,
    view: &ClusterView,
    canvas: &mut Canvas<'_>,
    (area, row): (Rect, &PartitionView),
    mut lines: Vec<(String, Paint)>,
) {
    let broker = parts::controller_broker(view);
    let state = view.brokers.iter().find(|it| Some(it.id) == broker);
    let (title, line) = match broker {
        _ if canvas.narrow && !parts::has_majority(view) => {
            ("ZooKeeper".to_owned(), (canvas.say("no-majority"), Paint::Bad))
        }
        Some(id) if canvas.narrow => {
            let key = if area.w < 150.0 { "controller-is.short" } else { "controller-is" };
            ("ZooKeeper".to_owned(), (canvas.count(key, id.number()), Paint::Quiet))
        }
        Some(id) => {
            (canvas.say("controller.title"), (canvas.count("on", canvas.stage.words.node(id)), Paint::Ink))
        }
        None => (canvas.say("controller.title"), (canvas.say("none-active"), Paint::Bad)),
    };
    lines.insert(0, line);
    let own = state.filter(|it| !row.replicas.contains(it.id));
    let process = (own.map(|it| it.id), state.filter(|_| !canvas.narrow).map_or(Health::Up, |it| it.health));
    draw_card(scene, canvas, process, area, (title, Paint::Heart), &lines);
}

fn controller(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, area: Rect, row: &PartitionView) {
    let (view, words) = (scene.view, scene.stage.words);
    let leader = row
        .leader
        .map(|leader| if area.w < 150.0 { leader.number().to_string() } else { words.node(leader) })
        .map_or_else(|| canvas.say("no-leader"), |leader| canvas.count("leader-is", leader));
    let mut lines = Vec::new();
    if view.mode.replication() == ReplicationPlane::Isr {
        lines.push((leader, if row.leader.is_some() { Paint::Quiet } else { Paint::Bad }));
        lines.extend(
            scene
                .shows(Sign::Isr)
                .then(|| (canvas.count("isr-is", words.nodes(&row.isr.sorted())), Paint::Quiet)),
        );
    }
    lines.push((canvas.count("replicas-are", words.nodes(&row.replicas)), Paint::Quiet));
    if view.ensemble.is_some() {
        return zookeeper_controller(scene, view, canvas, (area, row), lines);
    }
    match view.controllers.iter().filter(|it| it.active).max_by_key(|it| it.epoch) {
        Some(active) => draw_card(
            scene,
            canvas,
            (Some(active.id), active.health),
            area,
            (canvas.name(active.id), Paint::Heart),
            &lines,
        ),
        None => {
            let (title, line) = (canvas.say("controllers"), (canvas.say("none-active"), Paint::Bad));
            draw_card(scene, canvas, (None, Health::Up), area, (title, Paint::Heart), &[line]);
        }
    }
}

fn draw_card(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    process: (Option<NodeId>, Health),
    area: Rect,
    title: (String, Paint),
    lines: &[(String, Paint)],
) {
    let mut card = Card::new(process.0.map_or(Place::Controllers, Place::Node), process.1, title.0, title.1);
    card.facts.extend(lines.iter().cloned().map(Into::into));
    card.draw(scene, canvas, area, CardForm::Tall(1));
}
