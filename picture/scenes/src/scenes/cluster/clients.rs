//! The clients beside the rows or, if width is short, below them.

use super::client::{self, Detail, Pose};
use super::frame::{Frame, Slots};
use super::grid::ClientPort;
use super::phrase::Phrase;
use super::state::State;
use super::{Drawing, LINE, describe, slot};
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::picture::layout::{extent, space};
use crate::picture::{Hit, Layer, Paint, Shape};
use kraftscope_core::id::{NodeId, NodeKind, Text};
use kraftscope_core::sort::Order;
use kraftscope_words::Sign;
use kraftscope_words::caption::distinct;

/// The width of a client beside the rows, and the least and the greatest below them.
const WIDTH_BESIDE: f64 = 144.0;
const MIN_WIDTH: f64 = slot::TWO_LINES + 1.0;
const MAX_WIDTH: f64 = 252.0;
/// The lines below the name of a client beside the rows.
const USUAL_LINES: usize = 2;
const GAP: f64 = space::NORMAL;
/// The height of a group's name, and of the count of the clients that are left out.
const CAPTION: f64 = LINE + space::HAIR;
/// The width of that count below the rows.
const COUNT_WIDTH: f64 = 36.0;

/// Where the clients are, relative to the rows.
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

/// The space for the clients on one side of the rows.
#[derive(Clone, Copy)]
struct Column {
    area: Rect,
    /// The x of their bus.
    bus: f64,
    /// Where they are if it is higher than they are: 0 at its top, and 1 at its bottom.
    align: f64,
    /// The most lines below a name.
    max_lines: usize,
    pose: Pose,
}

/// Clients side by side below the rows.
struct Shelf {
    clients: Vec<Client>,
    /// The x and the width of all of them.
    area: Rect,
    /// The number of clients that are left out.
    omitted: usize,
}

impl Shelf {
    fn cards(&self) -> impl Iterator<Item = (Client, Rect)> {
        self.clients.iter().copied().zip(self.area.columns(self.clients.len(), GAP))
    }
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

/// The area that the clients and their buses leave for the rows.
pub(super) fn area_between(state: &State<'_>, frame: Frame, placement: Placement) -> Rect {
    let width = frame.spacing.bus + if placement == Placement::Below { 0.0 } else { WIDTH_BESIDE };
    let mut area = frame.content();
    area.cut_left(if state.view.producers.is_empty() { space::LOOSE } else { width });
    area.cut_right(if state.view.consumers.is_empty() { space::LOOSE } else { width });
    area
}

/// The x of the bus on a client's side of the rows.
fn bus(frame: Frame, rows: Rect, client: NodeId) -> f64 {
    let buses = rows.grow(frame.spacing.bus / 2.0);
    if client.kind() == NodeKind::Producer { buses.x } else { buses.right() }
}

/// The width that the clients need right of the rows.
pub(super) fn width_right(state: &State<'_>, placement: Placement) -> f64 {
    let has_clients = !state.view.producers.is_empty() || !state.view.consumers.is_empty();
    if placement == Placement::Beside && has_clients { WIDTH_BESIDE } else { 0.0 }
}

/// A shelf of producers and one of consumers, each as near to its bus as the other allows.
fn shelves_by_kind(state: &State<'_>, frame: Frame, rows: Rect) -> Vec<Shelf> {
    let [producers, consumers] = sides(state);
    let content = frame.content();
    let total = producers.len() + consumers.len();
    let is_crowded = extent(total, MIN_WIDTH, GAP) > content.w;
    let count_width = |side: &[Client]| if is_crowded && side.len() > 1 { COUNT_WIDTH } else { 0.0 };
    let width = content.w - count_width(&producers) - count_width(&consumers);
    let shown = (((width + GAP) / (MIN_WIDTH + GAP)) as usize).max(2).min(total);
    let card_width = ((width + GAP) / shown.max(1) as f64 - GAP).min(MAX_WIDTH);
    let left_count = producers.len().min((shown / 2).max(shown.saturating_sub(consumers.len())));
    let right_count = shown - left_count;
    let spare = width - extent(shown, card_width, GAP);
    let mut line = content.inset((rows.x - content.x).min(spare / 2.0), 0.0);
    line.cut_right(count_width(&consumers));
    let shelf = |all: Vec<Client>, count: usize, area: Rect| Shelf {
        omitted: all.len() - count,
        clients: pick(state, all, count),
        area,
    };
    vec![
        shelf(producers, left_count, line.cut_left(extent(left_count, card_width, GAP))),
        shelf(consumers, right_count, line.cut_right(extent(right_count, card_width, GAP))),
    ]
}

/// The height that the clients need below the rows, with their gutter and their slots.
pub(super) fn height_below(state: &State<'_>, frame: Frame, rows: Rect) -> f64 {
    let shelves = shelves_by_kind(state, frame, rows);
    let has_groups = state.view.consumers.iter().any(|client| client.group.is_some());
    let caption = if has_groups { CAPTION } else { 0.0 };
    let heights = shelves.iter().flat_map(Shelf::cards).map(|(_, card)| {
        frame.spacing.gutter
            + client::height(1, Pose::BelowRows)
            + slot::overhang(slot::height(frame, card.w)).max(caption)
    });
    heights.fold(0.0, f64::max) + space::HAIR
}

/// Draws the clients below `rows`.
pub(super) fn draw_below(state: &State<'_>, drawing: &mut Drawing<'_>, rows: Rect) {
    let frame = drawing.frame;
    let detail = Detail { lines: 1, pose: Pose::BelowRows };
    for mut shelf in shelves_by_kind(state, frame, rows) {
        shelf.area.y = rows.bottom() + frame.spacing.gutter;
        shelf.area.h = client::height(detail.lines, detail.pose);
        for (Client { id, group }, card) in shelf.cards() {
            draw_client(state, drawing, id, card, bus(frame, rows, id), detail);
            if let Some(group) = group {
                let line = Rect { y: card.bottom() + space::HAIR, h: CAPTION, ..card };
                let name = group_name(state, &mut drawing.canvas, group, line, detail.pose);
                drawing.canvas.add_idle(id, vec![name]);
            }
        }
        draw_omitted(
            &mut drawing.canvas,
            shelf.omitted,
            Rect { x: shelf.area.right(), w: COUNT_WIDTH, ..shelf.area },
        );
    }
}

/// The least height of rows that have clients beside them.
pub(super) fn min_height_beside(state: &State<'_>, frame: Frame) -> f64 {
    sides(state)
        .iter()
        .zip([producer_lines(state), USUAL_LINES])
        .map(|(side, lines)| column_height(frame, side, side.len().min(1), lines, Pose::RightOfRows))
        .fold(0.0, f64::max)
}

fn producer_lines(state: &State<'_>) -> usize {
    let has_button = state.scene.machines.iter().any(|machine| machine.insight.has_send_button);
    let lines = if state.scene.shows(Sign::Acks) { client::LINES_WITH_ACKS } else { USUAL_LINES };
    lines + usize::from(has_button)
}

/// The space below a client beside the rows.
fn gap_beside(frame: Frame) -> f64 {
    if frame.slots == Slots::None {
        GAP
    } else {
        slot::overhang(slot::height(frame, WIDTH_BESIDE)) + space::TIGHT
    }
}

/// The height of any `count` of these clients, one below the other.
fn column_height(frame: Frame, all: &[Client], count: usize, lines: usize, pose: Pose) -> f64 {
    let groups = distinct(all.iter().filter_map(|client| client.group)).len();
    let captions = groups.min(count) + usize::from(count < all.len());
    count as f64 * (client::height(lines, pose) + gap_beside(frame)) + captions as f64 * CAPTION
}

/// The most lines below a producer's name. A transaction or a real client's reply takes another one.
fn max_producer_lines(state: &State<'_>) -> usize {
    let has_more =
        state.view.producers.iter().any(|client| client.transaction.is_some() || client.outside.is_some());
    producer_lines(state) + usize::from(has_more)
}

/// Draws the producers left of a row, and the consumers right of it.
pub(super) fn draw_beside(state: &State<'_>, drawing: &mut Drawing<'_>, row: Rect) {
    let [producers, consumers] = sides(state);
    let bus = drawing.frame.spacing.bus;
    let [left, right] =
        [row.x - bus - WIDTH_BESIDE, row.right() + bus].map(|x| Rect { x, w: WIDTH_BESIDE, ..row });
    let max_lines = max_producer_lines(state);
    let column = Column { area: left, bus: row.x - bus / 2.0, align: 0.5, max_lines, pose: Pose::LeftOfRows };
    draw_column(state, drawing, producers, column);
    let bus = row.right() + bus / 2.0;
    let column = Column { area: right, bus, align: 0.5, max_lines: USUAL_LINES, pose: Pose::RightOfRows };
    draw_column(state, drawing, consumers, column);
}

/// Draws the producers in the upper corner right of the `rows`, and the consumers in the lower one.
pub(super) fn draw_right(state: &State<'_>, drawing: &mut Drawing<'_>, rows: Rect) {
    let [producers, consumers] = sides(state);
    let frame = drawing.frame;
    let bus = rows.right() + frame.spacing.bus / 2.0;
    let mut area = Rect { x: rows.right() + frame.spacing.bus, w: WIDTH_BESIDE, ..frame.content() };
    let max_lines = max_producer_lines(state);
    let heights = |pose| {
        [(&producers, max_lines), (&consumers, USUAL_LINES)]
            .map(|(side, lines)| column_height(frame, side, side.len(), lines, pose))
    };
    // A large disc never takes the place of a client or of a fact.
    let pose =
        if heights(Pose::Stacked).iter().sum::<f64>() <= area.h { Pose::Stacked } else { Pose::RightOfRows };
    let [upper, lower] = heights(pose);
    let least =
        [&producers, &consumers].map(|side| column_height(frame, side, side.len().min(1), USUAL_LINES, pose));
    let share = (area.h * upper / (upper + lower).max(1.0)).min(area.h - least[1]).max(least[0]);
    let upper = area.cut_top(share);
    draw_column(state, drawing, producers, Column { area: upper, bus, align: 0.0, max_lines, pose });
    draw_column(state, drawing, consumers, Column { area, bus, align: 1.0, max_lines: USUAL_LINES, pose });
}

fn draw_column(state: &State<'_>, drawing: &mut Drawing<'_>, all: Vec<Client>, column: Column) {
    let Column { area, bus, align, max_lines, pose } = column;
    let frame = drawing.frame;
    let height = |count, lines| column_height(frame, &all, count, lines, pose);
    let count = (1..=all.len()).rfind(|count| height(*count, 1) <= area.h).unwrap_or(all.len().min(1));
    let lines = (1..=max_lines).rfind(|lines| height(count, *lines) <= area.h).unwrap_or(1);
    let mut rest =
        Rect { y: area.y + (area.h - height(count, lines)) * align, h: height(count, lines), ..area };
    draw_omitted(&mut drawing.canvas, all.len() - count, rest.cut_bottom(CAPTION));
    for members in pick(state, all, count).chunk_by(|a, b| a.group == b.group) {
        if let Some(group) = members[0].group {
            let line = rest.cut_top(CAPTION);
            let name = group_name(state, &mut drawing.canvas, group, line, pose);
            drawing.canvas.add(format!("group {group}"), Layer::Body, None, vec![name]);
        }
        for member in members {
            let card = rest.cut_top(client::height(lines, pose));
            rest.cut_top(gap_beside(frame));
            draw_client(state, drawing, member.id, card, bus, Detail { lines, pose });
        }
    }
}

fn draw_client(
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    id: NodeId,
    area: Rect,
    bus: f64,
    detail: Detail,
) {
    let disc = client::draw(state, drawing, id, area, detail);
    slot::hang(drawing, id, area, slot::height(drawing.frame, area.w));
    drawing.grid.clients.push((id, ClientPort { disc, bus, is_below: detail.pose == Pose::BelowRows }));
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
fn group_name(state: &State<'_>, canvas: &mut Canvas<'_>, name: Text, line: Rect, pose: Pose) -> Shape {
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
    let mut text = phrase.regular(line.inset(space::HAIR, 0.0));
    if pose == Pose::Stacked {
        text = text.moved_to(line.middle()).centred();
    }
    if canvas.picture.targets.iter().all(|target| target.hit != Hit::Group(name)) {
        let area = text.text_area().unwrap_or(line).grow(space::TIGHT);
        canvas.target(Hit::Group(name), area, describe::group(canvas, state.view, name));
    }
    text
}
