//! The Group scene: partitions with their committed offset and lag, the members, and a line for each assignment.

use crate::canvas::{Anchor, Canvas, Cell, Outline, Scene, TEXT};
use crate::geometry::{Curve, Point, Rect};
use crate::picture::{BOLD, Hit, Layer, Paint, Shape};
use crate::text::{fit, fit_number, fit_partition, width_of};
use crate::{clients, lag, lanes, parts};
use kraftscope_core::client::membership::Phase;
use kraftscope_core::id::{Offset, Text, TopicId, TopicPartition};
use kraftscope_core::time::Time;
use kraftscope_core::view::{ConsumerView, GroupMemberView, GroupView, Health, PartitionView};
use kraftscope_tutorials::Sign;

const MAX_ROWS: usize = 6;
const MAX_MEMBERS: usize = 5;
/// The height of a partition with its labels, and of a member with the gap below it.
const ROW: f64 = 112.0;
const MEMBER: f64 = 92.0;
/// The height of the phases above the rest.
const TOP: f64 = 42.0;

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>, name: Text) -> Canvas<'a> {
    let view = scene.view;
    let group = view.groups.iter().rfind(|group| group.group == name);
    let rows = rows(scene, name, group);
    let consumers =
        scene.pick(view.consumers.iter().filter(|it| it.group == Some(name)), |it| it.id, MAX_MEMBERS);
    let heading = if scene.is_narrow() { 56.0 } else { 44.0 };
    let height = (rows.len() as f64 * ROW).max(consumers.len() as f64 * MEMBER + heading + 22.0).max(300.0);
    let mut canvas = Canvas::new(scene, TOP + height);
    let area = Rect { y: canvas.area.y + TOP, h: height, ..canvas.area };
    let width = if canvas.narrow { 156.0 } else { 380.0 };
    let panel = Rect::new(area.right() - width, area.y, width, area.h);
    phases(&mut canvas, group, &consumers);
    producer(scene, &mut canvas);
    members(scene, &mut canvas, (name, group), &consumers, (panel, heading));
    let has_curve = !canvas.narrow && scene.shows(Sign::HighWatermark) && !scene.stage.viewer.lag.is_empty();
    let curve =
        Rect { w: if area.w < 1150.0 { 180.0 } else { 270.0 }, h: 200.0, y: area.middle().y - 100.0, ..area };
    let (left, gap) = match (canvas.narrow, has_curve) {
        (true, _) => (0.0, 24.0),
        (false, true) => (curve.w + 26.0, 110.0),
        (false, false) => (0.0, 200.0),
    };
    let room = Rect { x: area.x + left, w: area.w - width - left - gap, ..area };
    let mut total = 0;
    let top = area.middle().y - rows.len() as f64 * ROW / 2.0;
    for (place, row) in rows.into_iter().enumerate() {
        let owner = consumers
            .iter()
            .find(|it| it.membership.as_ref().is_some_and(|own| own.owned.contains(&row.partition)));
        let (port, lag) = partition(
            scene,
            &mut canvas,
            (row, group, owner.copied()),
            Rect { y: top + place as f64 * ROW, h: ROW, ..room },
        );
        assignment(scene, &mut canvas, (row.partition, group, owner.copied()), port);
        total += lag;
    }
    if has_curve {
        lag::draw(&mut canvas, curve, scene.time, total);
    }
    canvas
}

/// The partitions of the topics that the group reads, or of all topics until that is known.
fn rows<'v>(scene: &Scene<'_, 'v>, name: Text, group: Option<&GroupView>) -> Vec<&'v PartitionView> {
    let consumers = scene.view.consumers.iter().filter(|it| it.group == Some(name));
    let offsets = consumers.flat_map(|it| &it.positions).chain(group.iter().flat_map(|it| &it.offsets));
    let topics: Vec<TopicId> = offsets.map(|(partition, _)| partition.topic).collect();
    let is_read = |row: &&PartitionView| topics.is_empty() || topics.contains(&row.partition.topic);
    scene.stage.subject.partitions(scene.view).filter(is_read).take(MAX_ROWS).collect()
}

/// The producer, above the partitions.
fn producer(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>) {
    for producer in scene.pick(scene.view.producers.iter(), |it| it.id, 1) {
        let area = Rect {
            w: if canvas.narrow { 118.0 } else { 140.0 },
            h: if canvas.narrow { 28.0 } else { 38.0 },
            ..canvas.area
        };
        clients::producer(scene, canvas, producer).draw(scene, canvas, area, crate::card::CardForm::OneLine);
    }
}

/// The state of the group. It counts as stable only once the members have received their assignments.
fn state(group: Option<&GroupView>, consumers: &[&ConsumerView]) -> &'static str {
    let is_syncing = |it: &&ConsumerView| {
        it.health == Health::Up && it.membership.as_ref().is_some_and(|own| own.phase == Phase::Syncing)
    };
    match group.map_or("Empty", |group| group.state) {
        "Stable" if consumers.iter().any(is_syncing) => "CompletingRebalance",
        state => state,
    }
}

/// The steps of a rebalance, above the members.
fn phases(canvas: &mut Canvas<'_>, group: Option<&GroupView>, consumers: &[&ConsumerView]) {
    let state = state(group, consumers);
    let is_classic = group.is_none_or(|group| group.protocol != "consumer");
    let all: &[(&str, &[&str])] = if is_classic {
        &[
            ("joining", &["PreparingRebalance"]),
            ("assigning", &["CompletingRebalance"]),
            ("stable", &["Stable"]),
        ]
    } else {
        &[("handing-over", &["Assigning", "Reconciling"]), ("stable", &["Stable"])]
    };
    let narrow = canvas.narrow;
    let mut right = canvas.area.at(1.0, 0.0).by(0.0, 16.0);
    for &(name, states) in all.iter().rev().filter(|(_, states)| states.contains(&state) || !narrow) {
        let (text, is_now) = (canvas.say(&format!("group.{name}")), states.contains(&state));
        let width = parts::pill_width(&text);
        let at = right.by(-width, 0.0);
        let mut shapes = parts::pill(
            at.by(width / 2.0, 0.0),
            &text,
            if is_now { Paint::Ink } else { Paint::Quiet },
            is_now,
        );
        shapes.push(Shape::text(
            at.by(width + 9.0, 0.0),
            if name == "stable" || canvas.narrow { "" } else { "›" },
            TEXT,
            Paint::Quiet,
        ));
        canvas.add(format!("phase {name}"), Layer::Body, None, shapes);
        right = at.by(-26.0, 0.0);
    }
}

/// The members inside the group's frame, and the other consumers below it.
fn members(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    (name, group): (Text, Option<&GroupView>),
    consumers: &[&ConsumerView],
    (panel, heading): (Rect, f64),
) {
    let member = |consumer: &ConsumerView| {
        group.and_then(|group| group.members.iter().rfind(|member| member.node() == Some(consumer.id)))
    };
    let (inside, outside): (Vec<&ConsumerView>, Vec<&ConsumerView>) =
        consumers.iter().partition(|it| member(it).is_some());
    let frame = Rect { h: heading + (inside.len() as f64 * MEMBER).max(8.0), ..panel };
    let is_stable = state(group, consumers) == "Stable";
    let (ground, edge) = if is_stable { (Paint::OkBed, Paint::Ok) } else { (Paint::LeadBed, Paint::Lead) };
    let title = fit(&canvas.count("group", name), if canvas.narrow { 122.0 } else { 130.0 }, TEXT);
    let coordinator = group.map(|group| {
        canvas.count(
            if canvas.narrow { "on" } else { "coordinator" },
            canvas.stage.words.node(group.coordinator),
        )
    });
    let corner = frame.at(0.0, 0.0).by(12.0, 20.0);
    let second = if canvas.narrow {
        Shape::text(corner.by(0.0, 20.0), coordinator.unwrap_or_default(), TEXT, Paint::Quiet)
    } else {
        Shape::text(frame.at(1.0, 0.0).by(-12.0, 20.0), coordinator.unwrap_or_default(), TEXT, Paint::Quiet)
            .aligned(1.0)
    };
    canvas.target(Hit::Group(name), Rect { h: heading - 6.0, ..frame }, title.clone());
    canvas.add(
        "group",
        Layer::Ground,
        None,
        vec![
            Shape::rect(frame, 18.0, ground).edged(edge, 2.0),
            Shape::text(corner, title, TEXT, edge).bold(),
            second,
        ],
    );
    if let Some(group) = group {
        let (x, y) = if canvas.narrow { (8.0, heading - 8.0) } else { (14.0, 36.0) };
        let area = Rect::new(frame.right() - x, frame.y + y, 2.0, 2.0);
        canvas.anchors.push(Anchor { place: group.coordinator.into(), area, outline: Outline::Card });
    }
    for (place, consumer) in inside.iter().chain(&outside).enumerate() {
        let (known, pad) = (member(consumer), if canvas.narrow { 6.0 } else { 14.0 });
        let y = panel.y + heading + place as f64 * MEMBER + if known.is_some() { 0.0 } else { 22.0 };
        draw_member(
            scene,
            canvas,
            (consumer, known),
            Rect::new(
                panel.x + pad,
                y,
                panel.w - 2.0 * pad - if canvas.narrow { 12.0 } else { 36.0 },
                MEMBER - 14.0,
            ),
        );
    }
}

/// A consumer. `known` is what its coordinator knows of it.
fn draw_member(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    (consumer, known): (&ConsumerView, Option<&GroupMemberView>),
    area: Rect,
) {
    let own = consumer.membership.as_ref();
    let owned = own.map_or(0, |own| own.owned.len());
    let holdup = clients::holdup(scene, canvas, (consumer.id, consumer.health));
    let (health, ailment) = parts::condition(canvas, Some(consumer.id), consumer.health);
    let trouble = ailment.or(holdup.as_ref().map(|it| it.line.clone()));
    let (text, paint) = trouble.unwrap_or_else(|| match (consumer.busy_since, own.map(|own| own.phase)) {
        (Some(_), _) => (canvas.say("member.busy"), Paint::Bad),
        _ if known.is_none() => (canvas.say("member.outside"), Paint::Quiet),
        (_, Some(Phase::Joining | Phase::Syncing)) => (canvas.say("member.waiting"), Paint::Lead),
        _ => (
            canvas.count(if canvas.narrow { "member.reading.short" } else { "member.reading" }, owned),
            if owned > 0 { Paint::Consumer } else { Paint::Quiet },
        ),
    });
    // It includes the partitions that the consumer had earlier.
    let key = if canvas.narrow { "has-read" } else { "has-read.total" };
    let read = canvas.count(key, fit_number(&consumer.consumed.to_string(), area.w - 70.0, TEXT));
    canvas.anchor(consumer.id, area, Outline::Card, &[&text, &read]);
    let left = known.map(|known| {
        let left = |expires: Time| expires.since(scene.time).0 as f64 / known.session_timeout.0.max(1) as f64;
        known.expires.map_or(1.0, left)
    });
    let x = if canvas.narrow { 6.0 } else { 72.0 };
    let line = |text: &str, dy: f64, size: f64, paint| {
        Shape::text(area.at(0.0, 0.5).by(x, dy), text, size, paint).fitted(area.w - x)
    };
    let mut shapes = vec![
        parts::body(area, health),
        line(&canvas.name(consumer.id), -22.0, if canvas.narrow { TEXT } else { 19.0 }, Paint::Ink).bold(),
        line(&text, 2.0, TEXT, paint),
    ];
    shapes.extend((consumer.health != Health::Down).then(|| line(&read, 23.0, TEXT, Paint::Quiet)));
    let ring = if canvas.narrow {
        (area.at(1.0, 0.0).by(-17.0, 17.0), 10.0)
    } else {
        (area.at(0.0, 0.5).by(36.0, 0.0), 22.0)
    };
    shapes.extend(parts::vitals(canvas, (consumer.id, health), ring, left));
    canvas.add(format!("member {}", consumer.id), Layer::Front, Some(consumer.id), shapes);
    clients::bar(canvas, consumer.id, area, holdup.as_ref());
}

/// One partition. Returns where its line to a member starts, and its lag.
fn partition(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    (row, group, owner): (&PartitionView, Option<&GroupView>, Option<&ConsumerView>),
    area: Rect,
) -> (Point, u64) {
    let (id, name) = (row.partition, canvas.stage.words.partition(row.partition));
    let size = if canvas.narrow { TEXT } else { 18.0 };
    let title =
        Shape::text(area.at(0.0, 0.0).by(0.0, 11.0), fit_partition(&name, 150.0, size), size, Paint::Ink)
            .bold();
    canvas.target(Hit::Partition(id), title.text_area().unwrap_or_default().grow(5.0), name.clone());
    let beside =
        title.text_area().unwrap_or_default().at(1.0, 0.5).by(if canvas.narrow { 9.0 } else { 16.0 }, 0.0);
    canvas.add(format!("title {name}"), Layer::Body, None, vec![title]);
    if !is_read(scene, owner) {
        let idle = Shape::text(beside, canvas.say("not-read"), TEXT, Paint::Bad)
            .fitted(area.right() + 2.0 - beside.x);
        canvas.add(format!("idle {name}"), Layer::Note, None, vec![idle]);
    }
    let pitch = if canvas.narrow { 38.0 } else { 54.0 };
    let count = ((area.w / pitch) as u64).clamp(2, u64::from(crate::CELLS));
    let port = Point::new(area.x + count as f64 * pitch + 2.0, area.y + 49.0);
    let Some(copy) = row.shown() else { return (port, 0) };
    let framed = scene
        .framing
        .partitions
        .iter()
        .find(|other| other.partition == id)
        .and_then(PartitionView::shown)
        .unwrap_or(copy);
    let first = framed.log.end.0.saturating_sub(count);
    let edge = |offset: Offset| area.x + offset.0.saturating_sub(first).min(count) as f64 * pitch;
    let committed = group
        .and_then(|group| group.offsets.iter().find(|(partition, _)| *partition == id))
        .map(|(_, offset)| *offset);
    let position = owner
        .and_then(|owner| owner.positions.iter().find(|(partition, _)| *partition == id))
        .map(|(_, offset)| *offset);
    let read = position.or(committed).unwrap_or(copy.log.start);
    for offset in (first..first + count).map(Offset) {
        let cell = Rect::new(edge(offset), area.y + 28.0, pitch - 6.0, 42.0);
        canvas.cells.push(Cell {
            replica: crate::place::Replica { partition: id, broker: copy.broker },
            offset,
            area: cell,
        });
        let shapes =
            record(cell, offset, (copy.log.start..copy.log.end).contains(&offset).then_some(offset < read));
        canvas.add(format!("record {name} {offset}"), Layer::Record, Some(copy.broker), shapes);
    }
    let (from, end) = (committed.unwrap_or(read), lanes::high_watermark(row));
    let lag = if scene.shows(Sign::HighWatermark) { end.0.saturating_sub(from.0) } else { 0 };
    let area = Rect { w: port.x - area.x, ..area };
    progress(canvas, &name, area, (committed, lag), (edge(from), edge(end)), from.0 < first);
    if scene.shows(Sign::HighWatermark) {
        high_watermark(canvas, &name, area, edge(end) - 3.0);
    }
    (port, lag)
}

/// The place of an offset. `is_read` is `None` if it has no record. One that was read is paler, but not grey: grey is dead.
fn record(cell: Rect, offset: Offset, is_read: Option<bool>) -> Vec<Shape> {
    let Some(is_read) = is_read else {
        return vec![Shape::rect(cell, 7.0, Paint::None).edged(Paint::Line, 1.0).dashed()];
    };
    let number = fit_number(&offset.to_string(), cell.w + 1.0, TEXT);
    let is_bold = !is_read && width_of(&number, TEXT) * BOLD <= cell.w + 1.0;
    let number =
        Shape::text(cell.middle(), number, TEXT, if is_read { Paint::Quiet } else { Paint::Ink }).centred();
    let ground = Shape::rect(cell, 7.0, Paint::Record(0)).faded(if is_read { 0.4 } else { 1.0 });
    vec![ground, if is_bold { number.bold() } else { number }]
}

/// The line at `x` that lag is counted up to, with its name if there is room.
fn high_watermark(canvas: &mut Canvas<'_>, name: &str, area: Rect, x: f64) {
    let line = Curve::line(Point::new(x, area.y + 22.0), Point::new(x, area.y + 73.0));
    canvas.add(format!("hw {name}"), Layer::Record, None, vec![Shape::curve(line, Paint::Ink, 3.0)]);
    let text = canvas.say("hw.name");
    let at = Point::new(
        (x - width_of(&text, TEXT) / 2.0).min(area.right() - width_of(&text, TEXT)),
        area.y + 11.0,
    );
    // The place is part of the key, so that the name does not slide over the title.
    canvas.annotate(format!("hw name {name} {x}"), None, Shape::text(at, text, TEXT, Paint::Quiet));
}

/// The committed offset, and the lag from there to the high watermark. `from` and `to` are their places.
fn progress(
    canvas: &mut Canvas<'_>,
    name: &str,
    area: Rect,
    (committed, lag): (Option<Offset>, u64),
    (from, to): (f64, f64),
    is_out_of_view: bool,
) {
    let label = |text: String, paint| Shape::text(Point::default(), text, TEXT, paint).bold();
    let width = |text: &Shape| text.text_area().map_or(0.0, |area| area.w);
    let place = |text: Shape, x: f64, y: f64| text.moved_to(Point::new(x, area.y + y));
    let lagging = label(canvas.count("lag", lag), Paint::Bad);
    let last = area.right() - width(&lagging);
    let mut free = area.x;
    if let Some(committed) = committed {
        let arrow = if is_out_of_view { "← " } else { "" };
        let whole = label(format!("{arrow}{}", canvas.count("committed-at", committed)), Paint::Consumer);
        let brief = || label(canvas.count("committed-at.brief", committed), Paint::Consumer).fitted(area.w);
        let text = if width(&whole) <= area.w { whole } else { brief() };
        // A phone has no room for both in one line.
        let (end, y) = match (canvas.narrow, lag) {
            (true, _) => (area.right(), 105.0),
            (false, 0) => (area.right(), 88.0),
            (false, _) => (last - 18.0, 88.0),
        };
        let x = ((from - 8.0).min(end) - width(&text)).max(area.x);
        free = if canvas.narrow { free } else { x + width(&text) + 18.0 };
        let line = Curve::line(Point::new(from - 3.0, area.y + 25.0), Point::new(from - 3.0, area.y + 74.0));
        let shapes = vec![
            Shape::curve(line, Paint::Consumer, 3.5).faded(f64::from(u8::from(!is_out_of_view))),
            place(text, x, y),
        ];
        canvas.add(format!("committed {name}"), Layer::Marker, None, shapes);
    }
    if lag > 0 {
        let (left, right) = (Point::new(from + 2.0, area.y + 76.0), Point::new(to - 7.0, area.y + 76.0));
        // A bracket that starts out of view has an arrowhead instead of an end.
        let (up, down) = if is_out_of_view { ((7.0, -4.0), (7.0, 4.0)) } else { ((0.0, -5.0), (0.0, 0.0)) };
        let ends = [(left, up), (left, down), (right, (0.0, -5.0))].map(|(at, (dx, dy))| (at, at.by(dx, dy)));
        let bracket = ends.into_iter().chain([(left, right)]);
        let mut shapes: Vec<Shape> =
            bracket.map(|(a, b)| Shape::curve(Curve::line(a, b), Paint::Bad, 2.0)).collect();
        let x = ((from + to - width(&lagging)) / 2.0).min(last).max(free);
        shapes.push(place(lagging, x, 88.0));
        canvas.add(format!("lag {name}"), Layer::Marker, None, shapes);
    }
}

/// Whether the owner of a partition is reading it, however slowly.
fn is_read(scene: &Scene<'_, '_>, owner: Option<&ConsumerView>) -> bool {
    owner.is_some_and(|it| {
        it.health == Health::Up && (it.busy_since.is_none() || clients::is_processing(scene, it.id))
    })
}

/// The line from a partition to the member that reads it, or that the coordinator still believes to.
fn assignment(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    (partition, group, owner): (TopicPartition, Option<&GroupView>, Option<&ConsumerView>),
    from: Point,
) {
    let believed = group.and_then(|group| {
        group
            .members
            .iter()
            .find(|member| member.assigned.contains(&partition) || member.revoking.contains(&partition))
    });
    let node = owner.map(|owner| owner.id).or_else(|| believed?.node());
    let key = format!("assignment {}-{}", partition.topic.0, partition.partition);
    if let Some(anchor) = node.and_then(|node| canvas.own(node)) {
        let way = Curve::level(from, anchor.area.at(0.0, 0.5));
        let line = if owner.is_some() {
            Shape::curve(way, if is_read(scene, owner) { Paint::Consumer } else { Paint::Bad }, 4.0)
        } else {
            Shape::curve(way, Paint::Faint, 2.5).dashed()
        };
        canvas.add(key, Layer::Wire, node, vec![line]);
    }
}
