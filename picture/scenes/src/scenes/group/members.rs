//! The coordinator, the group's area with its members, and the consumers outside it.

use super::layout::{Areas, GroupAreas, Layout};
use super::state::{self, Group};
use super::tracks::GroupTracks;
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card::{self, Card};
use crate::parts::facts::Fact;
use crate::parts::figure::{Figure, Kind};
use crate::parts::ground::{self, Membership};
use crate::parts::slots::Align;
use crate::parts::wires::Current;
use crate::parts::{self, clients};
use crate::picture::layout::{radius, space};
use crate::picture::place::Place;
use crate::picture::{Form, Hit, Layer, Paint, Shape};
use crate::text::bold_width_of;
use kraftscope_core::client::membership::Phase;
use kraftscope_core::time::Time;
use kraftscope_core::view::{ConsumerView, GroupMemberView, Health};

/// The height of the bar below a member that is processing a batch.
const BAR_HEIGHT: f64 = 4.0;
/// The width of the sign between two phases.
const CHEVRON_WIDTH: f64 = 16.0;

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
    areas: &Areas,
    tracks: &mut GroupTracks,
) {
    coordinator(scene, canvas, group, layout, areas.coordinator, tracks);
    let (members, outsiders): (Vec<&ConsumerView>, Vec<_>) =
        group.consumers.iter().partition(|consumer| group.contains(consumer));
    area(canvas, group, &layout.group(areas.members, members.len()));
    for (index, consumer) in members.iter().chain(&outsiders).enumerate() {
        let body = layout.consumer(areas.members, index, index < members.len());
        let (disc, ring) = member(scene, canvas, group, layout, consumer, body);
        tracks.connect_member(consumer.id, disc, ring);
    }
    let has_coordinator = group.coordinator.is_some_and(|broker| broker.health == Health::Up);
    // A phone has no room for wires that stay.
    for consumer in members {
        if !canvas.narrow && group.member(consumer).is_some() {
            let is_live = has_coordinator && state::is_running(scene, consumer);
            tracks.draw_session(canvas, consumer.id, if is_live { Current::Plain } else { Current::Dead });
        }
    }
}

fn coordinator(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    group: &Group<'_>,
    layout: &Layout,
    body: Rect,
    tracks: &mut GroupTracks,
) {
    let Some(broker) = group.coordinator else {
        let size = canvas.fonts.small;
        let figure = layout.header(body, 0.0).figure;
        let mut shapes = Figure { is_idle: true, ..Figure::new(Kind::Broker) }.shapes(figure, size);
        let end = figure.at(0.0, 0.5).by(-space::NORMAL, 0.0);
        shapes.push(
            Shape::text(end, canvas.stage.text("group.no-coordinator"), size, Paint::Quiet).aligned(1.0),
        );
        return canvas.add("no coordinator", Layer::Front, None, shapes);
    };
    let mut card = Card::new(broker.id, broker.health, canvas.name(broker.id), parts::tone(broker.id));
    card.facts.push(Fact::new(canvas.stage.text("group.coordinator"), Paint::Ink));
    if !layout.has_phases() {
        let current = steps(group).iter().find(|step| step.states.contains(&group.state()));
        card.facts.extend(current.map(|step| Fact::new(canvas.stage.text(step.key), Paint::Quiet)));
    }
    tracks.connect_coordinator(broker.id, super::header(scene, canvas, layout, card, body));
}

/// The group's area with its name and phases. It changes its colour for as long as a rebalance lasts.
fn area(canvas: &mut Canvas<'_>, group: &Group<'_>, areas: &GroupAreas) {
    let mut usual = ground::area(areas.ground, Membership::Group);
    if canvas.narrow {
        usual.form = Form::Box(areas.ground, radius::SHELF);
    }
    let (fill, tone) = match group.state() {
        "Stable" => (usual.fill, Paint::Consumer),
        _ if group.is_empty() => (Paint::Bed, Paint::Quiet),
        _ => (Paint::WarningBed, Paint::Warning),
    };
    canvas.add("group", Layer::Ground, None, vec![Shape { fill, stroke: (tone, usual.stroke.1), ..usual }]);
    let line = areas.title;
    let size = if canvas.narrow { canvas.fonts.text } else { canvas.fonts.name };
    let title = canvas.stage.count("group", group.name);
    let text = if bold_width_of(&title, size) <= line.w { &title } else { group.name.as_str() };
    let name = Shape::text(line.at(0.0, 0.55), text, size, tone).bold().fitted(line.w);
    canvas.add("group name", Layer::Front, None, vec![name]);
    canvas.target(Hit::Group(group.name), line.grow(space::HAIR), title);
    if let Some(line) = areas.phases {
        phases(canvas, group, line, tone);
    }
}

fn steps(group: &Group<'_>) -> &'static [Step] {
    if group.view.is_some_and(|view| view.protocol == "consumer") { CONSUMER_STEPS } else { CLASSIC_STEPS }
}

/// The steps of a rebalance. The narrow layout has only the current one.
fn phases(canvas: &mut Canvas<'_>, group: &Group<'_>, mut line: Rect, tone: Paint) {
    let size = canvas.fonts.small;
    let lacks_coordinator = group.coordinator.is_some_and(|broker| broker.health == Health::Down);
    if lacks_coordinator || group.is_empty() {
        let (key, ink) = if lacks_coordinator {
            ("group.no-coordinator", Paint::Bad)
        } else {
            ("group.empty", Paint::Quiet)
        };
        let text = Shape::text(line.at(0.0, 0.5), canvas.stage.text(key), size, ink);
        return canvas.add("no phase", Layer::Front, None, vec![text]);
    }
    line.cut_left(-space::TIGHT);
    for (index, step) in steps(group).iter().enumerate() {
        let is_current = step.states.contains(&group.state());
        if canvas.narrow && !is_current {
            continue;
        }
        let mut shapes = Vec::new();
        if index > 0 && !canvas.narrow {
            shapes
                .push(Shape::text(line.cut_left(CHEVRON_WIDTH).middle(), "›", size, Paint::Quiet).centred());
        }
        let text = canvas.stage.text(step.key);
        let area = line.cut_left(bold_width_of(&text, size) + 2.0 * space::NORMAL);
        let ink = if is_current { Paint::Panel } else { Paint::Quiet };
        shapes.push(Shape::rect(area, area.h / 2.0, tone).faded(f64::from(u8::from(is_current))));
        let name = Shape::text(area.middle(), text, size, ink).centred();
        shapes.push(if is_current { name.bold() } else { name });
        canvas.add(format!("phase {index} {}", step.key), Layer::Front, None, shapes);
        canvas.omit();
        if is_current {
            canvas
                .explain(Place::Scene, |canvas| canvas.stage.count("say.phase", canvas.stage.text(step.key)));
        }
    }
}

/// Draws a consumer, and returns the squares of its disc and its session ring.
fn member(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    group: &Group<'_>,
    layout: &Layout,
    consumer: &ConsumerView,
    body: Rect,
) -> (Rect, Rect) {
    let id = consumer.id;
    let mut card = clients::client(scene, canvas, id, consumer.health);
    if card.facts.is_empty() && state::is_running(scene, consumer) {
        card.facts.push(activity(canvas, group, consumer));
    }
    // It includes the partitions that the consumer had earlier.
    let total = Fact::new(canvas.stage.count("has-read.total", consumer.consumed), Paint::Quiet)
        .or_brief(canvas.stage.count("has-read", consumer.consumed));
    card.facts.extend(clients::since_start(scene, canvas, consumer, total));
    let (areas, ring) = layout.member(body);
    let disc = areas.figure;
    if let Some((fraction, paint)) = card.progress.take() {
        let above = if canvas.narrow { areas.slot.inset(space::NORMAL, space::TIGHT) } else { disc };
        let track = Rect { y: above.bottom() + space::TIGHT, h: BAR_HEIGHT, ..above };
        card::bar(canvas, id.into(), track, fraction, paint);
    }
    card.draw_in(scene, canvas, body, areas);
    canvas.align_last_slot(Align::BottomLeft);
    let (health, _) = parts::condition(canvas, Some(id), consumer.health);
    let session = group.member(consumer).map(|member| session_left(member, scene.time));
    let shapes = parts::vitals(canvas, id, health, ring.middle(), ring.w / 2.0, session);
    canvas.add(format!("session {id}"), Layer::Front, Some(id), shapes);
    (disc, ring)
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
        return Fact::new(canvas.stage.text("member.waiting"), Paint::Warning);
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
