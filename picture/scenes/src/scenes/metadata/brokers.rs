//! The brokers, each with the same few values from its own copy of the metadata.

use super::plan::{Plan, value_height};
use super::{Context, emphasise, status};
use crate::geometry::{Point, Rect};
use crate::parts;
use crate::parts::canvas::Canvas;
use crate::parts::card::cut_figure;
use crate::parts::facts::{self, Fact};
use crate::parts::figure::{Figure, Kind, Rank};
use crate::parts::ground;
use crate::parts::slots::Align;
use crate::picture::icons::CLOCK;
use crate::picture::layout::{line_height, space, stroke};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::metadata::entry::Key;
use crate::state::metadata::state::{BrokerCopy, Store};
use crate::state::metadata::wording;
use crate::state::network;
use crate::state::servers::controller_broker;
use crate::text::{bold_width_of, width_of};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::view::{BrokerView, Health};
use kraftscope_words::caption::distinct;

/// The width of the names of the values, in ems, if the values leave that much.
const NAME_EMS: f64 = 6.6;
/// The least and the greatest size of a figure beside the store.
const FIGURE: (f64, f64) = (46.0, 54.0);
/// The width of a slot, in ems, below which a label may take both lines.
const MIN_SLOT_EMS: f64 = 15.0;
/// The most values of a broker, and the greatest height of one.
const MAX_VALUES: usize = 4;
const MAX_VALUE_HEIGHT: f64 = 29.0;

/// Draws the brokers, and returns the points at which their wires end.
pub(super) fn draw(context: &Context<'_>, canvas: &mut Canvas<'_>, plan: &Plan) -> Vec<(NodeId, Point)> {
    let title = Shape::text(
        plan.cards_title.at(0.0, 0.5),
        context.stage.text("meta.beliefs"),
        canvas.fonts.name,
        Paint::Ink,
    );
    canvas.add("cards title", Layer::Note, None, vec![title.bold()]);
    canvas.omit();
    let cards: Vec<(NodeId, Rect)> =
        choose(context, plan.cards.len()).into_iter().zip(plan.cards.iter().copied()).collect();
    let mut others = Vec::new();
    let mut sockets = Vec::new();
    for (broker, copy) in context.scene.view.brokers.iter().zip(&context.metadata.copies) {
        let Some(&(_, card)) = cards.iter().find(|card| card.0 == broker.id) else {
            others.push(copy);
            continue;
        };
        sockets.push((broker.id, draw_card(context, canvas, broker, copy, card)));
    }
    if !others.is_empty() {
        draw_remainder(context, canvas, &others, plan.remainder);
    }
    sockets
}

/// The brokers that get a card. Every broker takes most steps, so those do not change the choice.
fn choose(context: &Context<'_>, count: usize) -> Vec<NodeId> {
    let scene = context.scene;
    let view = scene.framing;
    let is_shared_step =
        scene.beat.is_some_and(|beat| beat.kind.is_metadata() && beat.metadata_cause().is_some());
    let mut cast = distinct(scene.script.cast.iter().copied().filter(|node| node.kind() == NodeKind::Broker));
    if is_shared_step && cast.len() > 1 {
        cast.clear();
    }
    let mut brokers: Vec<&BrokerView> = view.brokers.iter().collect();
    brokers.sort_by_cached_key(|broker| {
        let is_stale =
            !is_shared_step && context.outcome.copy(broker.id).is_some_and(|copy| !copy.stale.is_empty());
        let reasons = [
            scene.stage.viewer.selected == Some(Hit::Node(broker.id)),
            cast.contains(&broker.id),
            broker.controller_epoch.is_some(),
            broker.health == Health::Paused || (broker.health == Health::Up && broker.fenced),
            network::is_isolated(view, broker.id) || is_stale,
            broker.health != Health::Down,
        ];
        std::cmp::Reverse(reasons)
    });
    distinct(brokers.into_iter().take(count).map(|broker| broker.id))
}

fn draw_remainder(context: &Context<'_>, canvas: &mut Canvas<'_>, others: &[&BrokerCopy], line: Rect) {
    let stage = &context.stage;
    let state = |copy: &BrokerCopy| match copy.image {
        None => "meta.others.down",
        Some(_) if copy.stale.is_empty() => "meta.others.current",
        Some(_) => "meta.others.stale",
    };
    let mut facts = vec![Fact::new(stage.count("meta.others", others.len()), Paint::Ink)];
    for (key, paint) in [
        ("meta.others.stale", Paint::Bad),
        ("meta.others.down", Paint::Bad),
        ("meta.others.current", Paint::Quiet),
    ] {
        let count = others.iter().filter(|copy| state(copy) == key).count();
        facts.extend((count > 0).then(|| Fact::new(stage.count(key, count), paint)));
    }
    canvas.add("more brokers", Layer::Note, None, facts::in_line(&facts, line, canvas.fonts.small));
}

/// Draws a figure with two lines beside it, above its values. Returns the point at which its wires end.
fn draw_card(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    broker: &BrokerView,
    copy: &BrokerCopy,
    card: Rect,
) -> Point {
    let node = broker.id;
    let fonts = canvas.fonts;
    let label = fonts.label_height(1);
    ground::band(canvas, node, card.inset(-space::TIGHT, -1.0), false);
    let mut values = card;
    let mut head = if canvas.narrow {
        values.cut_top(label + line_height(fonts.small))
    } else {
        values.cut_top((card.h * 0.31).clamp(FIGURE.0, FIGURE.1).round())
    };
    let size = if canvas.narrow { head.h - space::SNUG } else { head.h - space::HAIR };
    let square = cut_figure(&mut head, size);
    Figure::of(context.scene, node, broker.health).draw(canvas, node, square);
    let mut top = head.cut_top(if canvas.narrow { label } else { head.h / 2.0 });
    let name = canvas.name(node);
    let at = top.cut_left(bold_width_of(&name, fonts.name) + space::NORMAL).at(0.0, 0.5);
    let ink = if broker.health == Health::Down { Paint::Quiet } else { Paint::Broker };
    let name = Shape::text(at, name, fonts.name, ink).bold();
    canvas.add(format!("name {node}"), Layer::Front, Some(node), vec![name]);

    if canvas.narrow {
        values = Rect { x: head.x, w: head.w, ..values };
    } else {
        values = values.inset(0.0, space::HAIR);
    }
    let count = (((values.h + 0.5) / value_height(canvas.narrow)) as usize).min(MAX_VALUES);
    let height = (values.h / count.max(1) as f64).min(if canvas.narrow {
        value_height(true)
    } else {
        MAX_VALUE_HEIGHT
    });
    let keys = context.focus.keys(count);
    let slot = match copy.image {
        _ if canvas.narrow && top.w < MIN_SLOT_EMS * fonts.small => Rect { h: top.h + head.h, ..top },
        _ if canvas.narrow => top,
        Some(_) => Rect { h: label, ..head },
        None => Rect { y: values.y, h: label, ..head },
    };
    canvas.reserve_slot(
        node,
        slot,
        if canvas.narrow || copy.image.is_some() { Align::Right } else { Align::Left },
    );
    draw_role(context, canvas, broker, &mut top);
    let mut heading = status::heading(context, broker, copy);
    let mut summary = status::summary(context, copy, &keys);
    let fit = |first: &Fact, second: &Fact, line: Rect| {
        width_of(&first.text, fonts.small) + space::LOOSE + width_of(&second.text, fonts.small) <= line.w
    };
    // A fault moves to the second line rather than abbreviate the broker's position.
    if let ([fault, position], [lack]) = (&heading[..], &summary[..])
        && !fit(fault, position, top)
        && fit(fault, lack, head)
    {
        summary.insert(0, heading.remove(0));
    }
    for (line, area) in [(&heading, top), (&summary, head)] {
        facts::add(canvas, node.into(), slot, facts::in_line(line, area, fonts.small));
    }
    let mut spoken: Vec<String> = heading.into_iter().chain(summary).map(|fact| fact.text).collect();
    let first_value = Rect { h: height.min(values.h), ..values };
    if copy.image.is_some() {
        for key in keys {
            spoken.push(draw_value(context, canvas, copy, key, values.cut_top(height)));
        }
    }
    canvas.anchor(node, card, &spoken.iter().map(String::as_str).collect::<Vec<_>>());
    if canvas.narrow { first_value.at(1.0, 0.5) } else { square.at(0.0, 0.5) }
}

/// A broker that takes itself for the controller has a small controller at the start of `line`, pale if it is deposed.
fn draw_role(context: &Context<'_>, canvas: &mut Canvas<'_>, broker: &BrokerView, line: &mut Rect) {
    if broker.controller_epoch.is_none() || broker.health == Health::Down {
        return;
    }
    let rank =
        if controller_broker(context.scene.view) == Some(broker.id) { Rank::Plain } else { Rank::Standby };
    let square = cut_figure(line, canvas.fonts.text);
    line.cut_left(space::HAIR);
    let shapes = Figure::new(Kind::Controller).ranked(rank).shapes(square, canvas.fonts.small);
    canvas.add(format!("role {}", broker.id), Layer::Front, Some(broker.id), shapes);
}

/// Draws one value: red with a clock while it is stale, and green if the beat has updated it. Returns it in words.
fn draw_value(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    copy: &BrokerCopy,
    key: Key,
    row: Rect,
) -> String {
    let scene = context.scene;
    let size = canvas.fonts.small;
    let earlier = scene.script.metadata.as_ref().and_then(|(before, _)| before.copy(copy.node));
    let is_new =
        earlier.is_some_and(|earlier| earlier.image.is_some() && earlier.read(key) != copy.read(key));
    let mut facts = scene.beat.iter().flat_map(|beat| &beat.parts);
    let has_new_leader = scene.is_after
        && facts
            .any(|part| part.node == Some(copy.node) && part.partition().map(Key::RaftLeader) == Some(key));
    let is_dimmed = context.focus.dims && !is_new && !has_new_leader && !context.focus.values.contains(&key);
    let is_stale = copy.stale.contains(&key);
    let name = wording::key(&context.stage, key);
    let value = describe(context, copy, key);
    let mut spoken = format!("{name} {value}");
    let area = row.inset(0.0, row.h / 18.0);
    let mut text = row.inset(space::NORMAL, 0.0);
    let clock = Shape::icon(CLOCK, text.at(1.0, 0.5).by(-size / 3.0, 0.0), size / 26.0, Paint::Bad);
    let (ground, ink) = if is_stale {
        spoken = context.stage.count("say.stale", spoken);
        text.cut_right(size);
        (parts::record_box(area, Paint::BadBed), Paint::Bad)
    } else if is_new || has_new_leader {
        (parts::record_box(area, Paint::OkBed), Paint::Ink)
    } else {
        (context.tile(area, is_dimmed), Paint::Ink)
    };
    let edge = if (is_new || has_new_leader) && !is_stale { Paint::Ok } else { Paint::None };
    let wanted = (width_of(&name, size) + space::NORMAL).max(NAME_EMS * size);
    let label = text.cut_left(wanted.min(text.w - bold_width_of(&value, size) - 1.0).max(0.0));
    let shapes = vec![
        ground,
        parts::record_box(area, Paint::None).edged(edge, stroke::THIN),
        clock.faded(f64::from(u8::from(is_stale))),
        Shape::text(label.at(0.0, 0.5), name, size, Paint::Quiet).fitted(label.w - space::TIGHT),
        emphasise(Shape::text(text.at(0.0, 0.5), value, size, ink), is_dimmed).fitted(text.w),
    ];
    canvas.add(format!("record copy {} {:.0}", copy.node, row.y), Layer::Record, Some(copy.node), shapes);
    spoken
}

fn describe(context: &Context<'_>, copy: &BrokerCopy, key: Key) -> String {
    let stage = &context.stage;
    let hosts = |topic| {
        let mut rows = context.scene.view.partitions.iter();
        rows.any(|row| row.partition.topic == topic && row.replicas.contains(copy.node))
    };
    match key {
        Key::RaftLeader(partition) => match status::replica(context, partition, copy.node) {
            Some(replica) => match replica.leader {
                Some(leader) => stage.count("meta.raft-leader", leader.number()),
                None => stage.text("meta.raft-leaderless"),
            },
            None => stage.text("meta.no-replica"),
        },
        Key::Setting(topic, _) if matches!(context.metadata.store, Store::Tree(_)) && !hosts(topic) => {
            stage.text("meta.no-replica")
        }
        _ => wording::value(stage, &copy.read(key)),
    }
}
