//! The coordinator, the group's frame with its members, and the consumers outside it.

use super::layout::{Density, Layout};
use super::state::{self, Group};
use super::tracks::GroupTracks;
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card::Card;
use crate::parts::facts::Fact;
use crate::parts::{self, clients};
use crate::picture::layout::{radius, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::network;
use crate::text::bold_width_of;
use kraftscope_core::client::membership::Phase;
use kraftscope_core::time::Time;
use kraftscope_core::view::{ConsumerView, GroupMemberView, Health};

/// A step of a rebalance, and the states of the group that belong to it.
struct Step {
    key: &'static str,
    states: &'static [&'static str],
}

const STABLE: Step = Step { key: "group.stable", states: &["Stable"] };
const CLASSIC_STEPS: &[Step] = &[
    Step { key: "group.joining", states: &["PreparingRebalance"] },
    Step { key: "group.assigning", states: &["CompletingRebalance"] },
    STABLE,
];
const CONSUMER_STEPS: &[Step] =
    &[Step { key: "group.handing-over", states: &["Assigning", "Reconciling"] }, STABLE];

pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    group: &Group<'_>,
    layout: &Layout,
    mut column: Rect,
    tracks: &mut GroupTracks,
) {
    let Density { member: height, gap, .. } = layout.density;
    let top = column.cut_top(layout.card_height(column.w));
    coordinator(scene, canvas, group, layout, top);
    if let Some(broker) = group.coordinator {
        tracks.connect_coordinator(broker.id, top);
    }
    column.cut_top(gap);

    let (members, outsiders): (Vec<&ConsumerView>, Vec<_>) =
        group.consumers.iter().partition(|consumer| group.contains(consumer));
    let margin = if canvas.narrow { stroke::THICK } else { space::NORMAL };
    let mut inner = column.inset(margin, 0.0);
    let title = inner.cut_top(layout.title_height()).inset(space::SNUG, 0.0);
    if let Some(height) = layout.phases_height() {
        phases(canvas, group, inner.cut_top(height).cut_top(canvas.fonts.label_height(1)));
    }
    let inside = inner.cut_top(members.len() as f64 * (height + gap));
    frame(canvas, group, Rect { h: inside.bottom() - column.y, ..column }, title);
    inner.cut_top(2.0 * gap);
    for (consumers, mut area) in [(members, inside), (outsiders, inner)] {
        for consumer in consumers {
            let body = area.cut_top(height + gap).cut_top(height);
            member(scene, canvas, group, layout, consumer, body);
            tracks.connect_member(consumer.id, body);
        }
    }
}

fn coordinator(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    group: &Group<'_>,
    layout: &Layout,
    area: Rect,
) {
    let Some(broker) = group.coordinator else {
        let shapes = vec![
            Shape::rect(area, radius::CARD, Paint::None).edged(Paint::Faint, stroke::THIN).dashed(),
            Shape::text(
                area.middle(),
                canvas.stage.text("group.no-coordinator"),
                canvas.fonts.small,
                Paint::Quiet,
            )
            .centred(),
        ];
        return canvas.add("no coordinator", Layer::Front, None, shapes);
    };
    let mut card = Card::new(broker.id, broker.health, canvas.name(broker.id), parts::tone(broker.id));
    card.facts.push(Fact::new(canvas.stage.text("group.coordinator"), Paint::Ink));
    if layout.phases_height().is_none() {
        let current = steps(group).iter().find(|step| step.states.contains(&group.state()));
        card.facts.extend(current.map(|step| Fact::new(canvas.stage.text(step.key), Paint::Quiet)));
    }
    layout.draw_card(scene, canvas, card, area);
}

fn frame(canvas: &mut Canvas<'_>, group: &Group<'_>, area: Rect, line: Rect) {
    let (ground, tone) = match group.state() {
        "Stable" => (Paint::OkBed, Paint::Ok),
        _ if group.is_empty() => (Paint::Bed, Paint::Quiet),
        _ => (Paint::LeadBed, Paint::Lead),
    };
    canvas.add(
        "group",
        Layer::Ground,
        None,
        vec![Shape::rect(area, radius::CARD, ground).edged(tone, stroke::THIN)],
    );
    let size = canvas.fonts.text;
    let title = canvas.stage.count("group", group.name);
    let text = if bold_width_of(&title, size) <= line.w { &title } else { group.name.as_str() };
    let name = Shape::text(line.at(0.0, 0.5), text, size, tone).bold().fitted(line.w);
    canvas.add("group name", Layer::Front, None, vec![name]);
    canvas.target(Hit::Group(group.name), line.grow(space::HAIR), title);
}

fn steps(group: &Group<'_>) -> &'static [Step] {
    if group.view.is_some_and(|view| view.protocol == "consumer") { CONSUMER_STEPS } else { CLASSIC_STEPS }
}

/// The steps of a rebalance. The narrow layout has only the current one.
fn phases(canvas: &mut Canvas<'_>, group: &Group<'_>, mut line: Rect) {
    let size = canvas.fonts.small;
    let lacks_coordinator = group.coordinator.is_some_and(|broker| broker.health == Health::Down);
    if lacks_coordinator || group.is_empty() {
        let (key, ink) = if lacks_coordinator {
            ("group.no-coordinator", Paint::Bad)
        } else {
            ("group.empty", Paint::Quiet)
        };
        let text = Shape::text(line.inset(space::SNUG, 0.0).at(0.0, 0.5), canvas.stage.text(key), size, ink);
        return canvas.add("no phase", Layer::Front, None, vec![text]);
    }
    for (index, step) in steps(group).iter().enumerate() {
        let is_current = step.states.contains(&group.state());
        if canvas.narrow && !is_current {
            continue;
        }
        let mut shapes = Vec::new();
        if index > 0 && !canvas.narrow {
            shapes.push(Shape::text(line.cut_left(space::WIDE).middle(), "›", size, Paint::Quiet).centred());
        }
        let text = canvas.stage.text(step.key);
        let area = line.cut_left(bold_width_of(&text, size) + 2.0 * space::NORMAL);
        let ink = if is_current { Paint::Panel } else { Paint::Quiet };
        shapes.push(Shape::rect(area, radius::RECORD, if is_current { Paint::Ink } else { Paint::Panel }));
        shapes.push(Shape::text(area.middle(), text, size, ink).bold().centred());
        canvas.add(format!("phase {index} {}", step.key), Layer::Front, None, shapes);
        canvas.omit();
        if is_current {
            canvas
                .explain(Place::Scene, |canvas| canvas.stage.count("say.phase", canvas.stage.text(step.key)));
        }
    }
}

fn member(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    group: &Group<'_>,
    layout: &Layout,
    consumer: &ConsumerView,
    body: Rect,
) {
    let id = consumer.id;
    let mut card = clients::client(scene, canvas, id, consumer.health);
    if card.facts.is_empty() && consumer.health == Health::Up && !network::is_isolated(scene.view, id) {
        card.facts.push(activity(canvas, group, consumer));
    }
    // It includes the partitions that the consumer had earlier.
    let total = Fact::new(canvas.stage.count("has-read.total", consumer.consumed), Paint::Quiet)
        .or_brief(canvas.stage.count("has-read", consumer.consumed));
    card.facts.extend(clients::since_start(scene, canvas, consumer, total));
    let (areas, ring) = layout.member(body);
    card.draw_in(scene, canvas, body, areas);
    let (health, _) = parts::condition(canvas, Some(id), consumer.health);
    let session = group.member(consumer).map(|member| session_left(member, scene.time));
    let shapes = parts::vitals(canvas, id, health, ring.middle(), ring.w / 2.0, session);
    canvas.add(format!("session {id}"), Layer::Front, Some(id), shapes);
}

/// What a running consumer is doing.
fn activity(canvas: &Canvas<'_>, group: &Group<'_>, consumer: &ConsumerView) -> Fact {
    if consumer.busy_since.is_some() {
        return Fact::new(canvas.stage.text("member.busy"), Paint::Bad);
    }
    if !group.contains(consumer) {
        return Fact::new(canvas.stage.text("member.outside"), Paint::Quiet);
    }
    if matches!(state::phase(consumer), Some(Phase::Joining | Phase::Syncing)) {
        return Fact::new(canvas.stage.text("member.waiting"), Paint::Lead);
    }
    let owned = consumer.membership.as_ref().map_or(&[][..], |membership| &membership.owned);
    let paint = if owned.is_empty() { Paint::Quiet } else { Paint::Consumer };
    let text = match owned {
        [only] => canvas.stage.count("member.reading.one", canvas.stage.words.partition(*only)),
        _ => canvas.stage.count("member.reading", owned.len()),
    };
    Fact::new(text, paint).or_brief(canvas.stage.count("member.reading.short", owned.len()))
}

/// The fraction of a member's session that is left. It does not run while the member waits for a rebalance.
fn session_left(member: &GroupMemberView, now: Time) -> f64 {
    member.expires.map_or(1.0, |expires| expires.since(now).0 as f64 / member.session_timeout.0.max(1) as f64)
}
