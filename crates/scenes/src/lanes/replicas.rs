//! The lanes of the Partition scene: the replicas, the ISR around them and the high watermark through them.

use super::{CELL_GAP, Sizes, Window, framed, high_watermark, readers, records, ruler};
use crate::canvas::{Canvas, Outline, Scene, TEXT};
use crate::gauges;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::{self, CROWN};
use crate::picture::{BOLD, Hit, Layer, Paint, Shape};
use crate::text::{fit_partition, width_of};
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::switches::Truncation;
use kraftscope_core::view::{Health, PartitionView, RaftRoleView, ReplicaRole, ReplicaView};
use kraftscope_tutorials::Sign;

/// The replicas of one partition, those in the ISR first.
pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    first: Rect,
    sizes: Sizes,
) {
    let logs = || framed(scene.framing, row).copies.iter().map(|copy| &copy.log);
    let start = logs().map(|log| log.tiering.map_or(log.start, |it| it.start)).min().unwrap_or_default();
    let window = Window::new(first, sizes, start, logs().map(|log| log.end).max().unwrap_or_default());
    let has_isr = scene.view.mode.replication() == ReplicationPlane::Isr && scene.shows(Sign::Isr);
    let (inside, outside): (Vec<&ReplicaView>, Vec<&ReplicaView>) =
        row.copies.iter().partition(|copy| copy.in_isr || !has_isr);
    let lane = |place: usize| {
        let extra = if place < inside.len() { 0.0 } else { sizes.outside };
        Rect { y: first.y + place as f64 * (sizes.lane + sizes.gap) + extra, ..first }
    };
    let heading = if canvas.narrow { 24.0 } else { 30.0 };
    if has_isr {
        enclosure(
            canvas,
            row,
            Rect { h: (inside.len() as f64 * (sizes.lane + sizes.gap) - sizes.gap).max(0.0), ..first },
            heading,
        );
    }
    let y = first.y
        - if has_isr || canvas.narrow { heading } else { 20.0 }
        - if canvas.narrow { 10.0 } else { 13.0 };
    let titled = title(canvas, row, first, y);
    ruler(canvas, "", window, y, !canvas.narrow);
    for (place, copy) in inside.iter().chain(&outside).enumerate() {
        broker(scene, canvas, (row, copy), (lane(place), sizes), place >= inside.len());
        records(scene, canvas, (row, copy), lane(place), (sizes, window));
        own_high_watermark(scene, canvas, (row, copy), lane(place), window);
    }
    if scene.shows(Sign::HighWatermark)
        && !scene.is_bare()
        && row.copies.iter().any(|copy| copy.health != Health::Down)
    {
        let key = if scene.view.mode.replication() == ReplicationPlane::Isr { "hw" } else { "commit-index" };
        let (x, text) =
            (window.edge(high_watermark(row)) - CELL_GAP / 2.0, canvas.count(key, high_watermark(row)));
        let (half, left) = (
            parts::pill_width(&text) / 2.0,
            if canvas.narrow { first.x - 8.0 } else { titled.right() + 8.0 },
        );
        let centre = Point::new(
            x.min(first.right() - half).max(left + half),
            y - if canvas.narrow { 23.0 } else { 28.0 },
        );
        let line = |from: f64, to: f64| {
            Shape::curve(Curve::line(Point::new(x, from), Point::new(x, to)), Paint::Ink, 3.0)
        };
        let lowest = lane(inside.len().saturating_sub(1)).bottom() + 6.0;
        let mut shapes = vec![line(centre.y, if canvas.narrow { y + 8.0 } else { lowest })];
        // On a phone the line would cross the names, so each lane has a piece of it.
        shapes.extend((0..row.copies.len()).filter(|_| canvas.narrow).map(|place| {
            line(lane(place).y + sizes.inset.1 - 1.0, lane(place).bottom())
                .faded(f64::from(u8::from(place < inside.len())))
        }));
        shapes.extend(parts::pill(centre, &text, Paint::Ink, true));
        canvas.add("hw", Layer::Front, None, shapes);
    }
    for (place, copy) in inside.iter().chain(&outside).enumerate() {
        gauges::draw(scene, canvas, (row.partition, copy.broker), sizes.strip(lane(place), canvas.narrow));
    }
    readers(scene, canvas, row, window, y);
}

/// A follower's own high watermark, in the releases in which it decides where the follower truncates.
fn own_high_watermark(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    (row, copy): (&PartitionView, &ReplicaView),
    lane: Rect,
    window: Window,
) {
    let decides = scene.view.release.features().truncation == Truncation::HighWatermark;
    let is_shown = decides && scene.shows(Sign::HighWatermark) && crowned(row) != Some(copy.broker);
    let Some(own) = copy.log.hw.filter(|own| is_shown && *own < high_watermark(row)) else { return };
    let (x, owner) = (window.edge(own) - CELL_GAP / 2.0, Some(copy.broker));
    let top = lane.y + if canvas.narrow { 24.0 } else { -16.0 };
    let line = Curve::line(Point::new(x, top), Point::new(x, lane.bottom()));
    canvas.add(
        format!("own hw {}", copy.broker),
        Layer::Marker,
        owner,
        vec![Shape::curve(line, Paint::Blue, 3.0).dashed()],
    );
    let text = canvas.count("own-hw", own);
    let at =
        if canvas.narrow { lane.at(1.0, 0.0).by(-4.0, 13.0) } else { Point::new(x - 7.0, lane.y - 11.0) };
    canvas.annotate(
        format!("own hw text {}", copy.broker),
        owner,
        Shape::text(at, text, TEXT, Paint::Blue).aligned(1.0),
    );
}

/// Writes the partition's name above the `first` lane, whose ruler is at `y`, and returns its area.
fn title(canvas: &mut Canvas<'_>, row: &PartitionView, first: Rect, y: f64) -> Rect {
    let name = fit_partition(&canvas.stage.words.partition(row.partition), 130.0, 20.0);
    let title = if canvas.narrow {
        Shape::text(Point::new(first.right() - 4.0, first.y - 12.0), name.clone(), TEXT, Paint::Ink)
            .aligned(1.0)
    } else {
        Shape::text(Point::new(first.x - 4.0, y - 6.0), name.clone(), 20.0, Paint::Ink)
    }
    .bold();
    let area = title.text_area().unwrap_or_default();
    canvas.target(Hit::Partition(row.partition), area.grow(6.0), name);
    canvas.add("title", Layer::Body, None, vec![title]);
    area
}

/// The frame around the `lanes` of the ISR, with its title in a heading of this height.
fn enclosure(canvas: &mut Canvas<'_>, row: &PartitionView, lanes: Rect, heading: f64) {
    let pad = if canvas.narrow { 5.0 } else { 12.0 };
    let fence = Rect::new(lanes.x - pad, lanes.y - heading, lanes.w + 2.0 * pad, lanes.h + heading + pad);
    let (title, paint) = match row.isr.len() < row.min_isr {
        true => (canvas.count("isr.short", row.min_isr), Paint::Bad),
        false => (
            canvas.say(if lanes.w < 700.0 || !canvas.stage.hidden.contains(&Sign::Epochs) {
                "isr.brief"
            } else {
                "isr"
            }),
            Paint::Ok,
        ),
    };
    let title = Shape::text(Point::new(lanes.x + 4.0, fence.y + heading / 2.0), title, TEXT, paint).bold();
    let title = title.fitted(lanes.w - if canvas.narrow { 120.0 } else { 0.0 });
    canvas.add(
        "isr",
        Layer::Ground,
        None,
        vec![Shape::rect(fence, 16.0, Paint::OkBed).edged(Paint::Ok, 2.5), title],
    );
}

/// The leader: once it knows of its role, or until it is replaced if it is down.
pub(crate) fn crowned(row: &PartitionView) -> Option<NodeId> {
    let believers = row.copies.iter().filter(|copy| copy.role == ReplicaRole::Leader && copy.is_true_leader);
    believers.map(|copy| copy.broker).next().or_else(|| {
        row.copies
            .iter()
            .find(|copy| copy.is_true_leader && copy.health == Health::Down)
            .map(|copy| copy.broker)
    })
}

/// What is written under a broker's name.
fn status(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    row: &PartitionView,
    copy: &ReplicaView,
) -> (String, Paint) {
    let state = scene.view.brokers.iter().find(|broker| broker.id == copy.broker);
    let role = match copy.raft.as_ref().map(|raft| raft.role) {
        _ if crowned(row) == Some(copy.broker) => ("leader", Paint::Lead),
        _ if copy.role == ReplicaRole::Leader => ("stale-leader", Paint::Bad),
        Some(RaftRoleView::Candidate | RaftRoleView::Prospective) => ("candidate", Paint::Lead),
        _ if state.is_some_and(|it| it.fenced) && scene.shows(Sign::Sessions) => ("fenced", Paint::Bad),
        _ => ("follower", Paint::Quiet),
    };
    let is_slow = state.is_some_and(|it| it.slowed.0 > 0);
    let ailment = gauges::ailment(scene, canvas, (row.partition, copy.broker), copy.health);
    match ailment.or_else(|| is_slow.then(|| (canvas.say("slow"), Paint::Bad))) {
        // A recovering broker is nearly always fenced, and both words would not fit.
        Some((text, paint)) if role.0 == "fenced" && paint != Paint::Lead => {
            (canvas.count("and-fenced", text), paint)
        }
        Some(ailment) => ailment,
        None => match copy.raft.as_ref().filter(|_| scene.shows(Sign::Epochs)) {
            Some(raft) => (format!("{} · e{}", canvas.say(role.0), raft.epoch), role.1),
            None => (canvas.say(role.0), role.1),
        },
    }
}

/// The site or the rack of a replica. The leader, or else a site's first replica, counts the records that are only there.
fn location(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: &PartitionView, (id, lane): (NodeId, Rect)) {
    if let Some(site) = scene.view.site_of(id) {
    } else if let Some(rack) = scene.view.brokers.iter().find(|it| it.id == id).and_then(|it| it.rack_name) {
        let at = lane.at(1.0, 0.0).by(-8.0, if canvas.narrow { 13.0 } else { -11.0 });
        let tag = Shape::text(at, canvas.count("cluster.rack", rack), TEXT, Paint::Quiet).aligned(1.0);
        canvas.annotate(format!("rack {id}"), Some(id), tag);
    }
}

/// The head of a replica's lane.
fn broker(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    (row, copy): (&PartitionView, &ReplicaView),
    (area, sizes): (Rect, Sizes),
    is_outside: bool,
) {
    let (id, owner, name) = (copy.broker, Some(copy.broker), canvas.name(copy.broker));
    let (leads, believes) = (crowned(row) == Some(id), copy.role == ReplicaRole::Leader);
    let (text, paint) = status(scene, canvas, row, copy);
    let key = if row.elr.contains(id) && scene.shows(Sign::Elr) { "eligible" } else { "outside" };
    let place = if is_outside { canvas.say(key) } else { String::new() };
    let (health, limits) =
        (scene.health(row.partition, copy), gauges::describe(scene, canvas, (Some(row.partition), id)));
    let facts = [text.clone(), place.clone(), canvas.count("log-end", copy.log.end), limits];
    let port = Outline::Card;
    canvas.anchor(id, area, port, &facts.each_ref().map(String::as_str));
    let (ring, named, below, size, right) = if canvas.narrow {
        let line = area.at(0.0, 0.0).by(0.0, 13.0);
        let below = line.by(44.0 + width_of(&name, TEXT) * BOLD, 0.0);
        ((line.by(17.0, 0.0), 9.0), line.by(34.0, 0.0), below, TEXT, area.right() - 4.0)
    } else {
        let (line, radius) = (area.at(0.0, 0.5), (area.h / 2.0 - 9.0).min(22.0));
        let x = 2.0 * radius + 24.0;
        (
            (line.by(radius + 12.0, 0.0), radius),
            line.by(x, -12.0),
            line.by(x, 13.0),
            20.0,
            area.x + sizes.inset.0 - 2.0,
        )
    };
    let body = parts::body(area, health);
    let below_crown = below.by(if leads || believes { 27.0 } else { 0.0 }, 0.0);
    let body = if is_outside { body.edged(Paint::Bad, 1.5).dashed() } else { body };
    canvas.add(format!("lane {id}"), Layer::Body, owner, vec![body]);
    // The epoch is the first thing to go if the status is too long.
    let room = right - below_crown.x;
    let brief = gauges::brief(canvas, text.clone());
    let text =
        if width_of(&text, TEXT) <= room { &text } else { brief.split(" · ").next().unwrap_or(&text) };
    let mut shapes = vec![
        parts::head(area, sizes.head(), health),
        Shape::text(named, name, size, Paint::Ink).bold(),
        Shape::text(below_crown, text, TEXT, paint).fitted(room),
    ];
    let left = parts::session_left(scene, id).filter(|_| scene.shows(Sign::Sessions));
    shapes.extend(parts::vitals(canvas, (id, copy.health), ring, left));
    canvas.add(format!("head {id}"), Layer::Front, owner, shapes);
    if leads || believes {
        let paint = if leads && health == Health::Up { Paint::Lead } else { Paint::Faint };
        // On a phone there is no room for the crown to pass the names on its way to the next leader.
        let key = if leads && !canvas.narrow { "crown".to_owned() } else { format!("crown {id}") };
        canvas.add(key, Layer::Front, owner, vec![Shape::icon(CROWN, below.by(11.0, 0.0), 1.0, paint)]);
    }
    location(scene, canvas, row, (id, area));
    if is_outside && !canvas.narrow {
        let tag = Shape::text(area.at(0.0, 0.0).by(16.0, -13.0), place, TEXT, Paint::Bad);
        canvas.add(format!("outside {id}"), Layer::Body, owner, vec![tag]);
    }
}
