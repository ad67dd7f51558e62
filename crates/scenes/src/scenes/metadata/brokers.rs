//! The brokers' cards, each with the same few values from its own copy of the metadata.

use super::plan::{Plan, value_height};
use super::{Context, emphasise, status};
use crate::geometry::Rect;
use crate::parts;
use crate::parts::canvas::Canvas;
use crate::parts::facts::{self, Fact};
use crate::parts::slots::Align;
use crate::picture::layout::{line_height, space, stroke};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::metadata::entry::Key;
use crate::state::metadata::state::{BrokerCopy, Store};
use crate::state::metadata::wording;
use crate::state::network;
use crate::text::{bold_width_of, width_of};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::view::{BrokerView, Health};
use kraftscope_words::caption::distinct;

/// The width of the names of the values, in ems, if the values leave that much.
const NAME_EMS: f64 = 6.6;

/// Draws the cards, and returns their areas.
pub(super) fn draw(context: &Context<'_>, canvas: &mut Canvas<'_>, plan: &Plan) -> Vec<(NodeId, Rect)> {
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
    for (broker, copy) in context.scene.view.brokers.iter().zip(&context.metadata.copies) {
        let Some(&(_, card)) = cards.iter().find(|card| card.0 == broker.id) else {
            others.push(copy);
            continue;
        };
        draw_card(context, canvas, broker, copy, card);
    }
    if !others.is_empty() {
        draw_remainder(context, canvas, &others, plan.remainder);
    }
    cards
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

fn draw_card(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    broker: &BrokerView,
    copy: &BrokerCopy,
    card: Rect,
) {
    let node = broker.id;
    let fonts = canvas.fonts;
    canvas.add(format!("body {node}"), Layer::Body, Some(node), vec![parts::body(card, broker.health)]);
    let mut inner =
        if canvas.narrow { card.inset(space::NORMAL, 1.0) } else { card.inset(space::LOOSE, space::HAIR) };
    let mut top = inner.cut_top(fonts.label_height(1) + if canvas.narrow { 0.0 } else { space::TIGHT });
    let bottom = inner.cut_bottom(if canvas.narrow {
        line_height(fonts.small)
    } else {
        fonts.label_height(1) + space::HAIR
    });
    let name = canvas.name(node);
    let at = top.cut_left(bold_width_of(&name, fonts.name) + space::NORMAL).at(0.0, 0.5);
    let ink = if broker.health == Health::Down { Paint::Quiet } else { Paint::Ink };
    canvas.add(
        format!("name {node}"),
        Layer::Front,
        Some(node),
        vec![Shape::text(at, name, fonts.name, ink).bold()],
    );

    let height = value_height(canvas.narrow);
    let keys = context.focus.keys(((inner.h + 0.5) / height) as usize);
    let heading = status::heading(context, broker, copy);
    let summary = status::summary(context, copy, &keys);
    let slot = if canvas.narrow { top } else { bottom };
    canvas.reserve_slot(node, slot, Align::Right);
    parts::fault_sign(canvas, node, broker.health, &mut top);
    let used = facts::in_line(&heading, top, fonts.small).last().and_then(Shape::text_area);
    top.x += used.map_or(0.0, |used| top.right() - used.right());
    for (line, area) in [(&heading, top), (&summary, bottom)] {
        facts::add(canvas, node.into(), slot, facts::in_line(line, area, fonts.small));
    }
    let mut spoken: Vec<String> = heading.into_iter().chain(summary).map(|fact| fact.text).collect();
    if copy.image.is_some() {
        for (key, row) in keys.iter().zip(inner.rows(keys.len(), height, 0.0)) {
            spoken.push(draw_value(context, canvas, copy, *key, row));
        }
    }
    canvas.anchor(node, card, &spoken.iter().map(String::as_str).collect::<Vec<_>>());
}

/// Draws one value: red and dashed while it is stale, and amber if the beat has changed it. Returns it in words.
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
    let (ground, edge, ink) = match (is_stale, is_new || has_new_leader) {
        (true, _) => (Paint::BadBed, Paint::Bad, Paint::Bad),
        (false, true) => (Paint::LeadBed, Paint::Lead, Paint::Ink),
        (false, false) if is_dimmed => (Paint::None, Paint::None, Paint::Ink),
        (false, false) => (Paint::Bed, Paint::None, Paint::Ink),
    };
    let name = wording::key(&context.stage, key);
    let value = describe(context, copy, key);
    let mut spoken = format!("{name} {value}");
    let mut frame = Shape::rect(row.inset(-space::TIGHT, 1.0), space::SNUG, ground).edged(edge, stroke::THIN);
    if is_stale {
        spoken = context.stage.count("say.stale", spoken);
        frame = frame.dashed();
    }
    let mut text = row.inset(space::HAIR, 0.0);
    let wanted = (width_of(&name, size) + space::NORMAL).max(NAME_EMS * size);
    let label = text.cut_left(wanted.min(text.w - bold_width_of(&value, size) - 1.0).max(0.0));
    let shapes = vec![
        frame,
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
