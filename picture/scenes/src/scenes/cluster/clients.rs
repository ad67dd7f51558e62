//! The clients' cards, right of the brokers or, if width is short, below them.

use super::frame::{Frame, Slots};
use super::grid::ClientPort;
use super::phrase::Phrase;
use super::state::State;
use super::{Drawing, FONTS, LINE, describe, links};
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::parts::card::{CardForm, TALL_WIDTH};
use crate::parts::facts::Fact;
use crate::parts::slots::Align;
use crate::parts::{clients, portrait};
use crate::picture::layout::{Stack, extent, fitting_or_last, space};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::text::bold_width_of;
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::sort::Order;

/// The least width of a client below the brokers, the width from which its slot is beside its name, and the greatest.
const MIN_WIDTH: f64 = 152.0;
const LOW_WIDTH: f64 = 340.0;
const MAX_WIDTH: f64 = 400.0;
/// The most lines of facts above the slot of a client beside the brokers.
const MAX_LINES: usize = 2;
/// The part of a card that its name cannot use.
const DISC_WIDTH: f64 = 44.0;
const GAP: f64 = space::NORMAL;
/// The height of a group's name, and of the count of the clients that are left out.
const CAPTION: f64 = LINE + space::HAIR;
/// The width of that count below the brokers.
const COUNT_WIDTH: f64 = 36.0;

/// Where the clients are, relative to the brokers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Placement {
    Beside,
    Below,
}

#[derive(Clone, Copy, Debug)]
struct Client {
    id: NodeId,
    group: Option<Text>,
}

/// How a client's card is arranged.
#[derive(Clone, Copy)]
enum Form {
    /// A large disc above its words, which have this many lines of facts above the slot.
    Portrait(usize),
    Card(CardForm),
}

impl Form {
    fn height(self) -> f64 {
        match self {
            Form::Portrait(lines) => portrait::height(FONTS, lines),
            Form::Card(form) => form.height(FONTS),
        }
    }
}

/// A part of the column beside the brokers.
#[derive(Clone, Copy)]
enum Part {
    Group(Text),
    Card(NodeId, Form),
    /// The number of clients that are left out.
    Omitted(usize),
}

/// The producers and the consumers.
fn sides(state: &State<'_>) -> [Vec<Client>; 2] {
    [
        state.view.producers.iter().map(|client| Client { id: client.id, group: None }).collect(),
        state.view.consumers.iter().map(|client| Client { id: client.id, group: client.group }).collect(),
    ]
}

/// At most `count` clients, by group: those in the beat, the selected one, and then the first.
fn pick(state: &State<'_>, mut clients: Vec<Client>, count: usize) -> Vec<Client> {
    clients.order_by(|client| {
        let role = state.scene.script.cast.iter().position(|node| *node == client.id);
        let is_selected = state.scene.stage.viewer.selected == Some(Hit::Node(client.id));
        (role.unwrap_or(usize::MAX), !is_selected, client.id)
    });
    clients.truncate(count);
    clients.order_by(|client| (client.group, client.id));
    clients
}

/// The width that the clients need right of the brokers.
pub(super) fn width_right(state: &State<'_>, placement: Placement) -> f64 {
    let has_clients = !state.view.producers.is_empty() || !state.view.consumers.is_empty();
    if placement == Placement::Beside && has_clients { TALL_WIDTH } else { 0.0 }
}

/// The clients side by side below the brokers.
struct Shelf {
    /// The numbers of producers and of consumers that are shown.
    counts: [usize; 2],
    card_width: f64,
    form: Form,
}

impl Shelf {
    fn measure(state: &State<'_>, frame: Frame) -> Shelf {
        let totals = [state.view.producers.len(), state.view.consumers.len()];
        let total = totals[0] + totals[1];
        // Where height is scarcest, a low card matters more than a further client.
        let least = if frame.slots == Slots::None { LOW_WIDTH } else { MIN_WIDTH };
        let mut width = frame.content().w - space::NORMAL;
        if extent(total, least, GAP) > width {
            width -= COUNT_WIDTH * totals.iter().filter(|count| **count > 1).count() as f64;
        }
        let shown = (((width + GAP) / (least + GAP)) as usize).max(2).min(total);
        let card_width = ((width + GAP) / shown.max(1) as f64 - GAP).min(MAX_WIDTH);
        let producers = totals[0].min((shown / 2).max(shown.saturating_sub(totals[1])));
        let form = Form::Card(if card_width >= LOW_WIDTH { CardForm::TwoLines } else { CardForm::Tall(0) });
        Shelf { counts: [producers, shown - producers], card_width, form }
    }
}

/// The height that the clients need below the brokers, with their lane and the names of their groups.
pub(super) fn height_below(state: &State<'_>, frame: Frame) -> f64 {
    let Shelf { counts, form, .. } = Shelf::measure(state, frame);
    let has_groups = state.view.consumers.iter().any(|client| client.group.is_some());
    let caption = if has_groups { CAPTION } else { 0.0 };
    if counts == [0, 0] { space::HAIR } else { frame.spacing.gutter + form.height() + caption }
}

/// Draws the producers below the left end of the `brokers`, and the consumers below their right end.
pub(super) fn draw_below(state: &State<'_>, drawing: &mut Drawing<'_>, brokers: Rect, bus: f64) {
    let frame = drawing.frame;
    let Shelf { counts, card_width, form } = Shelf::measure(state, frame);
    let content = frame.content().inset(space::TIGHT, 0.0);
    let mut line = Rect { y: brokers.bottom() + frame.spacing.gutter, h: form.height(), ..content };
    let sides = sides(state);
    let count_width = |side: usize| if sides[side].len() > counts[side] { COUNT_WIDTH } else { 0.0 };
    let widths = [0, 1].map(|side| extent(counts[side], card_width, GAP) + count_width(side));
    line.cut_left((brokers.x - line.x).clamp(0.0, (line.w - widths[0] - widths[1] - GAP).max(0.0)));
    let areas = [line.cut_left(widths[0]), line.cut_right(widths[1])];
    for (side, mut area) in areas.into_iter().enumerate() {
        draw_omitted(
            &mut drawing.canvas,
            sides[side].len() - counts[side],
            area.cut_right(count_width(side)),
        );
        let shown = pick(state, sides[side].clone(), counts[side]);
        for (Client { id, group }, card) in shown.into_iter().zip(area.columns(counts[side], GAP)) {
            draw_client(state, drawing, (id, form), card, (bus, Placement::Below));
            if let Some(group) = group {
                let line = Rect { y: card.bottom(), h: CAPTION, ..card };
                let name = group_name(state, &mut drawing.canvas, group, line);
                drawing.canvas.add(format!("group {group} {id}"), Layer::Body, Some(id), vec![name]);
            }
        }
    }
}

/// At most `count` of these clients, each group below its name.
fn column(state: &State<'_>, all: &[Client], count: usize, form: Form) -> Stack<Part> {
    let mut parts = Vec::new();
    for members in pick(state, all.to_vec(), count).chunk_by(|a, b| a.group == b.group) {
        parts.extend(members[0].group.map(|group| (Part::Group(group), CAPTION)));
        parts.extend(members.iter().map(|member| (Part::Card(member.id, form), form.height())));
    }
    parts.extend((all.len() > count).then(|| (Part::Omitted(all.len() - count), CAPTION)));
    Stack::new(parts, space::HAIR)
}

/// Draws the producers in the upper right corner of the scene, and the consumers in the lower one.
pub(super) fn draw_right(state: &State<'_>, drawing: &mut Drawing<'_>, bus: f64) {
    let sides = sides(state);
    let frame = drawing.frame;
    let mut area = Rect { x: bus + frame.spacing.bus / 2.0, w: TALL_WIDTH, ..frame.content() };
    let most = sides[0].len().max(sides[1].len()).max(1);
    // A consumer has fewer facts than a producer. A large disc never takes the place of a client or of a fact.
    let tall = |lines: usize| [lines, lines.min(1)].map(|lines| Form::Card(CardForm::Tall(lines)));
    let forms = [[MAX_LINES, 1].map(Form::Portrait)].into_iter().chain((1..=MAX_LINES).rev().map(tall));
    let densities = forms.map(|forms| (most, forms)).chain((1..=most).rev().map(|count| (count, tall(0))));
    let columns =
        densities.map(|(count, forms)| [0, 1].map(|side| column(state, &sides[side], count, forms[side])));
    let [upper, lower] =
        fitting_or_last(columns, area.h, |columns| columns.iter().map(Stack::outer_height).sum());
    let mut parts = upper.cut_from(&mut area);
    parts.extend(lower.cut_from(&mut area.cut_bottom(lower.height())));
    for (part, area) in parts {
        match part {
            Part::Group(group) => {
                let name = group_name(state, &mut drawing.canvas, group, area);
                drawing.canvas.add(format!("group {group}"), Layer::Body, None, vec![name]);
            }
            Part::Card(id, form) => draw_client(state, drawing, (id, form), area, (bus, Placement::Beside)),
            Part::Omitted(count) => draw_omitted(&mut drawing.canvas, count, area),
        }
    }
}

fn draw_client(
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    (id, form): (NodeId, Form),
    area: Rect,
    (bus, placement): (f64, Placement),
) {
    let Drawing { canvas, grid, .. } = drawing;
    let scene = state.scene;
    let producer = state.view.producers.iter().find(|client| client.id == id);
    let consumer = state.view.consumers.iter().find(|client| client.id == id);
    let card = producer.map(|client| clients::producer(scene, canvas, client));
    let Some(mut card) = card.or_else(|| Some(clients::consumer(scene, canvas, consumer?, None))) else {
        return;
    };
    card.facts.splice(0..0, links::fault_of(state, canvas, id).map(Fact::from));
    // The disc says what it is, so a number is enough where the name does not fit.
    if card.title == canvas.name(id) && bold_width_of(&card.title, FONTS.name) + DISC_WIDTH > area.w {
        card.title = id.number().to_string();
    }
    match form {
        Form::Portrait(_) => {
            portrait::draw(scene, canvas, card, area, portrait::areas(FONTS, area), Align::Bottom)
        }
        Form::Card(form) => card.draw(scene, canvas, area, form),
    }
    if let Some(membership) = consumer.and_then(|client| client.membership.as_ref()) {
        let text = describe::membership(canvas, membership);
        let button = canvas.picture.targets.iter_mut().rfind(|target| target.hit == Hit::Node(id));
        button.into_iter().for_each(|button| button.label = describe::join([button.label.as_str(), &text]));
    }
    let is_below = placement == Placement::Below;
    grid.clients.extend(canvas.figure(id.into()).map(|disc| (id, ClientPort { disc, bus, is_below })));
}

/// Says how many clients are left out.
fn draw_omitted(canvas: &mut Canvas<'_>, count: usize, mut line: Rect) {
    if count > 0 {
        line.cut_left(space::TIGHT);
        let phrase =
            Phrase::new([canvas.stage.count("cluster.more", count), format!("+{count}")], Paint::Quiet);
        canvas.add(format!("more {}", line.x), Layer::Body, None, vec![phrase.regular(line)]);
    }
}

/// A group's name, which is a target where it first appears.
fn group_name(state: &State<'_>, canvas: &mut Canvas<'_>, name: Text, line: Rect) -> Shape {
    let mut phrase = Phrase::new([canvas.stage.count("group", name), name.to_string()], Paint::Consumer);
    if describe::coordinated(state.view, name)
        .is_some_and(|group| !["Stable", "Empty"].contains(&group.state))
    {
        let busy = |title: &String| {
            canvas.stage.fill(
                "named",
                &[("node", title.clone()), ("label", canvas.stage.text("cluster.rebalancing"))],
            )
        };
        phrase = Phrase::new(phrase.texts.iter().map(busy).chain(phrase.texts.clone()), Paint::Warning);
    }
    let text = phrase.regular(line.inset(space::HAIR, 0.0));
    if canvas.picture.targets.iter().all(|target| target.hit != Hit::Group(name)) {
        let area = text.text_area().unwrap_or(line).grow(space::TIGHT);
        canvas.target(Hit::Group(name), area, describe::group(canvas, state.view, name));
    }
    text
}
