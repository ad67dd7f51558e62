//! Producers left of the rows and consumers right of them or, if width is short, both below them.

use super::state::State;
use super::{Frame, LINE, NAME, Phrase, describe, links};
use crate::canvas::{Anchor, Canvas, Outline};
use crate::clients::{bar, holdup};
use crate::geometry::{Point, Rect};
use crate::lanes::high_watermark;
use crate::parts;
use crate::picture::{Hit, Layer, Paint};
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::sort;
use kraftscope_core::view::{ConsumerView, Health, ProducerView};

/// The width of a card beside the rows, and the least and the greatest below them.
const WIDTH: f64 = 148.0;
const WIDTH_BELOW: (f64, f64) = (112.0, 190.0);
/// The height of a card with one line below its name.
const HEIGHT: f64 = 46.0;
const GAP: f64 = 8.0;
/// The height of a group's name, and of the count of the clients that are left out.
const CAPTION: f64 = 22.0;

/// A client.
struct Card {
    id: NodeId,
    health: Health,
    /// Its name with its site, if it has one, and then without.
    names: Vec<String>,
    group: Option<Text>,
    /// The most important first.
    lines: Vec<Phrase>,
    description: String,
}

/// The space that clients and their lanes need left and right of the rows.
pub(super) fn margins(state: &State<'_, '_, '_>, frame: Frame, are_beside: bool) -> (f64, f64) {
    let side = |is_empty: bool| match (is_empty, are_beside) {
        (true, _) => frame.margin() + if frame.narrow { 12.0 } else { 8.0 },
        (false, false) => frame.margin() + frame.bus(),
        (false, true) => frame.margin() + frame.bus() + WIDTH,
    };
    (side(state.view.producers.is_empty()), side(state.view.consumers.is_empty()))
}

/// The height of the lane above clients that are below the rows.
fn floor(frame: Frame) -> f64 {
    if frame.narrow { 18.0 } else { 32.0 }
}

/// The height that clients and their lane need below the rows.
pub(super) fn height_below(state: &State<'_, '_, '_>, frame: Frame) -> f64 {
    let view = state.view;
    let count = view.producers.len() + view.consumers.len();
    let has_captions = view.consumers.iter().any(|it| it.group.is_some()) || count > fitting_below(frame);
    if count == 0 { 0.0 } else { floor(frame) + HEIGHT + if has_captions { CAPTION } else { 0.0 } }
}

fn fitting_below(frame: Frame) -> usize {
    ((frame.width - 2.0 * frame.margin() + GAP) / (WIDTH_BELOW.0 + GAP)) as usize
}

/// The lines about what keeps a client from working, and a real client's last reply.
fn problems(state: &State<'_, '_, '_>, canvas: &Canvas<'_>, (id, health): (NodeId, Health)) -> Vec<Phrase> {
    let plain = |(text, paint): (String, Paint)| Phrase::new([text], paint);
    let isolation = state
        .is_isolated(id)
        .then(|| Phrase::new([canvas.say("no-network"), canvas.say("row.cut-off")], Paint::Bad));
    let held = holdup(state.scene, canvas, (id, health)).map(|it| it.line);
    let reply = canvas.stage.viewer.replies.iter().find(|it| it.client == id);
    let reply = reply.map(|it| (it.text.clone(), if it.is_error { Paint::Bad } else { Paint::Quiet }));
    let lines = [
        parts::condition(canvas, Some(id), health).1.map(plain),
        isolation,
        held.map(plain),
        reply.map(plain),
    ];
    lines.into_iter().flatten().chain(links::fault_of(state, canvas, id)).collect()
}

fn names(state: &State<'_, '_, '_>, id: NodeId, name: String) -> Vec<String> {
    let site =
        state.view.site_of(id).map(|site| format!("{name} · {}", crate::sites::short(state.view, site.name)));
    site.into_iter().chain([name]).collect()
}

fn producer(state: &State<'_, '_, '_>, canvas: &Canvas<'_>, client: &ProducerView, is_brief: bool) -> Card {
    let mut lines = problems(state, canvas, (client.id, client.health));
    let waiting = client.queued + client.in_flight.iter().map(|batch| batch.count).sum::<u32>();
    let counts = ["cluster.acknowledged", "cluster.acked"].map(|key| canvas.count(key, client.acknowledged));
    let mut rest: Vec<Phrase> =
        [(client.failed, "failed", Paint::Bad), (waiting, "waiting", Paint::Producer)]
            .into_iter()
            .filter(|(count, ..)| *count > 0)
            .map(|(count, key, paint)| Phrase::new([canvas.count(key, count)], paint))
            .collect();
    rest.insert(
        if is_brief && (waiting > u32::from(client.interval.0 > 0) || client.failed > 0) {
            rest.len()
        } else {
            0
        },
        Phrase::new(counts, Paint::Ok),
    );
    lines.extend(rest);
    lines.extend(parts::transaction(canvas, client).map(|(text, paint)| Phrase::new([text], paint)));
    let name = client
        .outside
        .filter(|name| !name.is_empty())
        .map_or_else(|| canvas.name(client.id), |it| it.to_string());
    let description = describe::producer(canvas, client, &lines);
    Card {
        id: client.id,
        health: client.health,
        names: names(state, client.id, name),
        group: None,
        lines,
        description,
    }
}

fn consumer(state: &State<'_, '_, '_>, canvas: &Canvas<'_>, client: &ConsumerView) -> Card {
    let mut lines = problems(state, canvas, (client.id, client.health));
    let lag = |row: &super::state::Row<'_>| {
        let (_, position) = client.positions.iter().find(|(it, _)| *it == row.view.partition)?;
        let unread = *position..high_watermark(row.view);
        // A consumer passes the entries of Raft leaders only together with the next record.
        let cells = row.view.shown().into_iter().flat_map(|copy| &copy.log.cells);
        let no_ops =
            cells.filter(|it| unread.contains(&it.offset) && it.record.is_some_and(|it| it.is_no_op()));
        Some(unread.end.0.saturating_sub(position.0 + no_ops.count() as u64))
    };
    if client.health != Health::Down {
        lines.push(Phrase::new([canvas.count("has-read", client.consumed)], Paint::Ink));
    }
    lines.push(match state.rows.iter().filter_map(lag).reduce(|sum, lag| sum + lag) {
        None => Phrase::new([canvas.count("member.reading", 0)], Paint::Quiet),
        Some(0) => Phrase::new([canvas.say("cluster.no-lag")], Paint::Quiet),
        Some(lag) => Phrase::new([canvas.count("cluster.unread", lag)], Paint::Consumer),
    });
    let description = describe::consumer(canvas, client, &lines);
    Card {
        id: client.id,
        health: client.health,
        names: names(state, client.id, canvas.name(client.id)),
        group: client.group,
        lines,
        description,
    }
}

/// At most `most` clients in their order: those in the beat, the selected one, and then the first.
fn pick<'c, T>(
    state: &State<'_, '_, '_>,
    all: &'c [T],
    id: impl Fn(&T) -> NodeId,
    most: usize,
) -> Vec<&'c T> {
    let is_wanted = |it: &&T| {
        state.scene.script.cast.contains(&id(it))
            || state.scene.stage.viewer.selected == Some(Hit::Node(id(it)))
    };
    let mut picked: Vec<&T> =
        all.iter().filter(is_wanted).chain(all.iter().filter(|it| !is_wanted(it))).take(most).collect();
    sort::by_key(&mut picked, |it| id(it));
    picked
}

fn cards(
    state: &State<'_, '_, '_>,
    canvas: &Canvas<'_>,
    most: (usize, usize),
    is_brief: bool,
) -> [Vec<Card>; 2] {
    let producers = pick(state, &state.view.producers, |it| it.id, most.0);
    let mut consumers = pick(state, &state.view.consumers, |it| it.id, most.1);
    sort::by_key(&mut consumers, |it| (it.group, it.id));
    [
        producers.into_iter().map(|it| producer(state, canvas, it, is_brief)).collect(),
        consumers.into_iter().map(|it| consumer(state, canvas, it)).collect(),
    ]
}

/// Whether any client is in a site.
pub(super) fn have_sites(state: &State<'_, '_, '_>) -> bool {
    state.view.sites.iter().flat_map(|site| &site.nodes).any(|node| node.is_client())
}

/// Draws the clients around `rows`, or within the spans of their `sites` if all fit there. Returns the height that they
/// add to a site.
pub(super) fn draw(
    state: &State<'_, '_, '_>,
    canvas: &mut Canvas<'_>,
    (frame, are_beside): (Frame, bool),
    rows: Rect,
    sites: &[Rect],
) -> f64 {
    canvas.grid_mut().buses = (rows.x - frame.bus() / 2.0 - 2.0, rows.right() + frame.bus() / 2.0 + 2.0);
    if have_sites(state) && within_sites(state, canvas, frame, rows, sites).is_some() {
        return height_below(state, frame) + 5.0;
    }
    if are_beside {
        beside(state, canvas, frame, rows)
    } else {
        below(state, canvas, frame, rows.bottom())
    }
    0.0
}

/// Draws each client below the rows in its site, or left of the sites if it has none; `None` if they do not all fit.
fn within_sites(
    state: &State<'_, '_, '_>,
    canvas: &mut Canvas<'_>,
    frame: Frame,
    rows: Rect,
    sites: &[Rect],
) -> Option<()> {
    let outside = Rect { w: sites.first()?.x - rows.x - 18.0, ..rows };
    let mut places: Vec<(Rect, Vec<Card>)> =
        sites.iter().chain([&outside]).map(|it| (*it, Vec::new())).collect();
    let most = fitting_below(frame);
    (state.view.producers.len() + state.view.consumers.len() <= most).then_some(())?;
    for mut card in cards(state, canvas, (most, most), true).into_iter().flatten() {
        let site = state.view.sites.iter().position(|site| site.nodes.contains(&card.id));
        let (span, cards) = &mut places[site.unwrap_or(sites.len())];
        card.names.drain(..card.names.len() - 1);
        cards.push(card);
        (cards.len() as f64 * (WIDTH_BELOW.0 + GAP) <= span.w + GAP).then_some(())?;
    }
    canvas.grid_mut().floor = Some(rows.bottom() + floor(frame) / 2.0);
    for (span, cards) in places {
        // On a phone the titles of the rows lie across the sites.
        let bus = if span.x > sites[0].x { span.x - 7.0 } else { canvas.grid_mut().buses.0 };
        canvas
            .grid_mut()
            .site_buses
            .extend(cards.iter().filter(|_| !frame.narrow).map(|card| (card.id, bus)));
        let w = ((span.w + GAP) / cards.len().max(1) as f64 - GAP).min(WIDTH_BELOW.1);
        side_by_side(
            state,
            canvas,
            &cards,
            Rect::new(span.x, rows.bottom() + floor(frame), w, HEIGHT),
            span.right(),
        );
    }
    Some(())
}

/// Draws cards from `first` to the right, with the names of their groups below them and left of `free`.
fn side_by_side(
    state: &State<'_, '_, '_>,
    canvas: &mut Canvas<'_>,
    cards: &[Card],
    mut first: Rect,
    free: f64,
) {
    for members in cards.chunk_by(|a, b| a.group == b.group) {
        let width = (members.len() as f64 * (first.w + GAP) - GAP).min(free - first.x);
        if let Some(name) = members[0].group {
            group(state, canvas, name, Rect::new(first.x, first.bottom(), width, CAPTION));
        }
        for member in members {
            card(state, canvas, member, first);
            first.x += first.w + GAP;
        }
    }
}

fn beside(state: &State<'_, '_, '_>, canvas: &mut Canvas<'_>, frame: Frame, rows: Rect) {
    let view = state.view;
    let mut groups: Vec<Text> = view.consumers.iter().filter_map(|it| it.group).collect();
    sort::by_key(&mut groups, |it| *it);
    groups.dedup();
    let fitting = |count: usize, groups: usize| {
        let height = |shown: usize| {
            shown as f64 * (HEIGHT + GAP) + (groups.min(shown) + usize::from(shown < count)) as f64 * CAPTION
        };
        (1..=count).rfind(|shown| height(*shown) <= rows.h + GAP).unwrap_or(1)
    };
    let most = (fitting(view.producers.len(), 0), fitting(view.consumers.len(), groups.len()));
    let is_brief = most.0 as f64 * (HEIGHT + LINE + GAP) > rows.h;
    let sides = [
        (rows.x - frame.bus() - WIDTH - 2.0, view.producers.len()),
        (rows.right() + frame.bus() + 2.0, view.consumers.len()),
    ];
    for (cards, (x, count)) in cards(state, canvas, most, is_brief).into_iter().zip(sides) {
        let groups = cards.chunk_by(|a, b| a.group == b.group).filter(|it| it[0].group.is_some()).count();
        let (shown, captions) =
            (cards.len() as f64, (groups + usize::from(cards.len() < count)) as f64 * CAPTION);
        // A count and what is waiting take two lines. A transaction or a real client's reply takes a third.
        let has_more = view.producers.iter().any(|it| it.transaction.is_some() || it.outside.is_some());
        let most = if has_more && x < rows.x { 2.0 } else { 1.0 };
        let extra = (((rows.h + GAP - captions) / shown - GAP - HEIGHT) / LINE).floor().clamp(0.0, most);
        let height = HEIGHT + extra * LINE + 2.0;
        let mut y = rows.middle().y - (shown * (height + GAP) - GAP + captions) / 2.0;
        for members in cards.chunk_by(|a, b| a.group == b.group) {
            if let Some(name) = members[0].group {
                group(state, canvas, name, Rect::new(x, y, WIDTH, CAPTION));
                y += CAPTION;
            }
            for member in members {
                card(state, canvas, member, Rect::new(x, y, WIDTH, height));
                y += height + GAP;
            }
        }
        more(canvas, count - cards.len(), Rect::new(x, y - GAP, WIDTH, CAPTION));
    }
}

fn below(state: &State<'_, '_, '_>, canvas: &mut Canvas<'_>, frame: Frame, top: f64) {
    let (view, fitting) = (state.view, fitting_below(frame));
    let producers = view.producers.len().min((fitting / 2).max(fitting.saturating_sub(view.consumers.len())));
    let [producers, consumers] = cards(state, canvas, (producers, fitting - producers), true);
    let (left, room) = (frame.margin(), frame.width - 2.0 * frame.margin());
    let width = ((room + GAP) / (producers.len() + consumers.len()).max(1) as f64 - GAP).min(WIDTH_BELOW.1);
    let (buses, y) = (canvas.grid_mut().buses, top + floor(frame));
    canvas.grid_mut().floor = Some(top + floor(frame) / 2.0);
    // Each side is as near to its bus as the other side allows.
    let spare = (room + GAP - (producers.len() + consumers.len()) as f64 * (width + GAP)) / 2.0;
    let inset = (buses.0 - left).clamp(0.0, spare.max(0.0));
    let starts = [left + inset, left + room + GAP - inset - consumers.len() as f64 * (width + GAP)];
    for ((cards, count), x) in
        [(producers, view.producers.len()), (consumers, view.consumers.len())].into_iter().zip(starts)
    {
        let (left_out, end) = (count - cards.len(), x + cards.len() as f64 * (width + GAP) - GAP);
        let free = if left_out > 0 { end - 36.0 } else { end };
        side_by_side(state, canvas, &cards, Rect::new(x, y, width, HEIGHT), free);
        more(canvas, left_out, Rect::new(free, y + HEIGHT, 36.0, CAPTION));
    }
}

/// Says how many clients are left out.
fn more(canvas: &mut Canvas<'_>, count: usize, line: Rect) {
    if count > 0 {
        let phrase = Phrase::new([canvas.count("cluster.more", count), format!("+{count}")], Paint::Quiet);
        let text = phrase.small(line.at(0.0, 0.5).by(4.0, 0.0), line.w - 4.0);
        canvas.add(format!("more {}", line.x), Layer::Body, None, vec![text]);
    }
}

fn group(state: &State<'_, '_, '_>, canvas: &mut Canvas<'_>, name: Text, line: Rect) {
    let is_rebalancing =
        describe::coordinated(state.view, name).is_some_and(|it| !["Stable", "Empty"].contains(&it.state));
    let titles = [canvas.count("group", name), name.to_string()];
    let busy = |title: &String| {
        canvas.tell("named", &[("node", title.clone()), ("label", canvas.say("cluster.rebalancing"))])
    };
    let texts = titles.iter().filter(|_| is_rebalancing).map(busy).chain(titles.clone());
    let phrase = Phrase::new(texts, if is_rebalancing { Paint::Lead } else { Paint::Consumer });
    let text = phrase.small(line.at(0.0, 0.5).by(4.0, 0.0), line.w - 4.0);
    canvas.target(
        Hit::Group(name),
        text.text_area().unwrap_or(line).grow(3.0),
        describe::group(canvas, state.view, name),
    );
    canvas.add(format!("group {name}"), Layer::Body, None, vec![text]);
}

fn card(state: &State<'_, '_, '_>, canvas: &mut Canvas<'_>, card: &Card, area: Rect) {
    let (id, corner, room) = (card.id, area.at(0.0, 0.0).by(9.0, 14.0), area.w - 12.0);
    let paint = if card.health == Health::Up { parts::tone(id) } else { Paint::Quiet };
    let mut shapes = vec![
        parts::body(area, parts::condition(canvas, Some(card.id), card.health).0),
        Phrase { texts: card.names.clone(), paint }.shape(corner, room, NAME, true),
    ];
    for place in 0..((area.h - HEIGHT) / LINE) as usize + 1 {
        let at = Point::new(corner.x, corner.y + LINE * (place + 1) as f64);
        shapes.push(
            card.lines
                .get(place)
                .map_or_else(|| Phrase::new([], Paint::Quiet).small(at, room), |it| it.small(at, room)),
        );
    }
    canvas.add(id.to_string(), Layer::Body, Some(id), shapes);
    canvas.anchors.push(Anchor { place: id.into(), area, outline: Outline::Card });
    canvas.grid_mut().clients.push((id, area));
    canvas.target(Hit::Node(id), area, card.description.clone());
    let held = holdup(state.scene, canvas, (id, card.health));
    bar(canvas, id, area, held.as_ref());
}
