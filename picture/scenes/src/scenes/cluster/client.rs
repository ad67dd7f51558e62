//! A producer or a consumer: its disc, its name and its counts.

use super::phrase::{Phrase, advance, align_right};
use super::state::{Row, State};
use super::{Drawing, LINE, NAME, SMALL, describe, links};
use crate::controls::{self, CARET_WIDTH};
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::parts::card::cut_figure;
use crate::parts::clients::{bar, holdup, idempotence, waiting_text};
use crate::parts::figure::Figure;
use crate::parts::{self, sites};
use crate::picture::layout::space;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::partitions::high_watermark;
use crate::text::width_of;
use kraftscope_core::config::Acks;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::{ConsumerView, Health, ProducerView};
use kraftscope_words::Sign;

/// From this number of lines, a producer has one for `acks`.
pub(super) const LINES_WITH_ACKS: usize = 3;

/// The sizes of a disc above the name, beside two lines, and on the line of the name.
const LARGE_DISC: f64 = 52.0;
const DISC: f64 = 34.0;
const SMALL_DISC: f64 = 22.0;
/// From this width, a client below the rows has its disc beside both lines.
const DISC_BESIDE_FROM: f64 = 208.0;
/// The space between a name and `acks`.
const ACKS_GAP: f64 = 5.0;

/// Where a client's disc is. Its wire must not cross the words.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pose {
    /// Above the words, which are centred.
    Stacked,
    /// At the end of the name's line that faces the rows.
    LeftOfRows,
    RightOfRows,
    /// Before the words.
    BelowRows,
}

/// What a client shows.
struct Card {
    health: Health,
    name: String,
    /// The most important first.
    lines: Vec<Phrase>,
    description: String,
}

/// How much a client shows, and where.
#[derive(Clone, Copy, Debug)]
pub(super) struct Detail {
    /// The number of lines below the name.
    pub(super) lines: usize,
    pub(super) pose: Pose,
}

/// The height of a client with this many lines below its name.
pub(super) fn height(lines: usize, pose: Pose) -> f64 {
    (lines + 1) as f64 * LINE + 2.0 * space::TIGHT + if pose == Pose::Stacked { LARGE_DISC } else { 0.0 }
}

/// Returns the square of the disc, the line of the name, and the area of the other lines.
fn arrange(mut area: Rect, pose: Pose) -> [Rect; 3] {
    let mut disc = None;
    if pose == Pose::Stacked {
        disc = Some(Rect::around(area.cut_top(LARGE_DISC).middle(), LARGE_DISC, LARGE_DISC));
    } else if pose == Pose::BelowRows && area.w >= DISC_BESIDE_FROM {
        disc = Some(Rect { y: area.y, ..cut_figure(&mut area, DISC) });
    }
    let mut rest = area.inset(space::HAIR, space::TIGHT);
    let mut title = rest.cut_top(LINE);
    let disc = disc.unwrap_or_else(|| {
        let square = if pose == Pose::LeftOfRows {
            Rect::around(
                title.cut_right(SMALL_DISC + space::TIGHT).middle().by(space::TIGHT, 0.0),
                SMALL_DISC,
                SMALL_DISC,
            )
        } else {
            cut_figure(&mut title, SMALL_DISC)
        };
        Rect { y: area.y, ..square }
    });
    [disc, title, rest]
}

/// Returns the square of its disc.
pub(super) fn draw(
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    id: NodeId,
    area: Rect,
    mut detail: Detail,
) -> Rect {
    let [disc, mut title, mut rest] = arrange(area, detail.pose);
    let view = state.view;
    let canvas = &mut drawing.canvas;
    let has_button = state.scene.insight(id).has_send_button;
    // In a low client, the button shares the only line.
    let has_button_line = has_button && detail.lines > 1;
    if has_button_line {
        detail.lines -= 1;
    }
    let producer = view
        .producers
        .iter()
        .find(|client| client.id == id)
        .map(|client| producer(state, canvas, client, detail));
    let consumer =
        view.consumers.iter().find(|client| client.id == id).map(|client| consumer(state, canvas, client));
    let Some(mut card) = producer.or(consumer) else { return disc };
    if state.scene.is_peer(id) {
        card.lines = vec![Phrase::contact(state.scene, id)];
        card.description = describe::client(canvas, canvas.name(id), &card.lines, &[]);
    }
    let mut names = Vec::new();
    if let Some(site) = view.site_of(id) {
        names.push(format!("{} · {}", card.name, sites::short(view, site.name)));
    }
    // A disc on the name's line leaves less width for the name.
    let size = if disc.w > SMALL_DISC { NAME } else { SMALL };
    // The disc says what it is, so a number is enough where the name does not fit.
    let number = card.name.ends_with(char::is_numeric).then(|| id.number().to_string());
    names.extend([card.name].into_iter().chain(number));
    let paint = if card.health == Health::Up { parts::tone(id) } else { Paint::Quiet };
    let figure = Figure::of(state.scene, id, card.health);
    Figure { is_isolated: state.is_isolated(id), ..figure }.draw(canvas, id, disc);
    let is_stacked = detail.pose == Pose::Stacked;
    let is_mirrored = detail.pose == Pose::LeftOfRows;
    let place = |text: Shape, line: Rect| match detail.pose {
        Pose::Stacked => text.moved_to(line.middle()).centred(),
        _ if is_mirrored => align_right(text, line),
        _ => text,
    };
    let name = place(Phrase::new(names, paint).heading(title, size), title);
    // Only a name that starts its line leaves room for `acks`.
    advance(&mut title, &name, if is_stacked || is_mirrored { area.w } else { ACKS_GAP });
    let mut shapes = vec![name];
    if let Some(client) = view.producers.iter().find(|client| client.id == id)
        && !state.scene.is_peer(id)
    {
        shapes.extend(add_acks(state, client, &mut card.lines, title, detail));
    }
    if has_button_line {
        let mut line = rest.cut_bottom(LINE);
        if is_stacked {
            let width = controls::send_width(canvas);
            line = Rect::around(line.middle().by(-space::HAIR, 0.0), width, LINE + space::HAIR);
        }
        controls::draw_send(canvas, id, &mut line);
    } else if has_button {
        controls::draw_send(canvas, id, &mut rest);
    }
    card.lines.resize(detail.lines, Phrase::new([], Paint::Quiet));
    for phrase in &card.lines {
        let line = rest.cut_top(LINE);
        shapes.push(place(phrase.status(line), line));
    }
    canvas.add(id.to_string(), Layer::Body, Some(id), shapes);
    let held = holdup(state.scene, canvas, id, card.health);
    bar(canvas, id, area, held.as_ref());
    drawing.target(id, Hit::Node(id), area, card.description);
    disc
}

/// Shows `acks` on its own line, or else returns it for the rest of the `title` line. Without room for either, a weak
/// setting follows the count, because it means that a record is acknowledged before it is committed.
fn add_acks(
    state: &State<'_>,
    client: &ProducerView,
    lines: &mut Vec<Phrase>,
    title: Rect,
    detail: Detail,
) -> Option<Shape> {
    let stage = state.scene.stage;
    let acks = Phrase::new([stage.acks(client.acks)], Paint::Quiet);
    let is_taught = state.scene.shows(Sign::Acks);
    if is_taught && detail.lines >= LINES_WITH_ACKS {
        lines.insert(0, acks);
    } else if is_taught && width_of(&stage.acks(Acks::All), SMALL) + CARET_WIDTH <= title.w {
        return Some(acks.regular(title));
    } else if client.acks != Acks::All {
        let acked = stage.count("cluster.acked", client.acknowledged);
        let count = lines.iter_mut().find(|line| line.texts.contains(&acked))?;
        count.texts[0] = stage.fill("cluster.both", &[("a", acked), ("b", stage.acks(client.acks))]);
    }
    None
}

/// The lines about what keeps a client from working, and a real client's last reply.
fn problems(state: &State<'_>, canvas: &Canvas<'_>, id: NodeId, health: Health) -> Vec<Phrase> {
    let mut lines = Vec::new();
    if let Some((text, paint)) = parts::condition(canvas, Some(id), health).1 {
        lines.push(Phrase::new([text], paint));
    }
    if state.is_isolated(id) {
        lines.push(Phrase::new(
            [canvas.stage.text("no-network"), canvas.stage.text("row.cut-off")],
            Paint::Bad,
        ));
    }
    if let Some(held) = holdup(state.scene, canvas, id, health) {
        lines.push(Phrase::new([held.line.0], held.line.1));
    }
    if let Some(reply) = canvas.stage.viewer.replies.iter().find(|reply| reply.client == id) {
        lines.push(Phrase::new([reply.text.clone()], if reply.is_error { Paint::Bad } else { Paint::Quiet }));
    }
    lines.extend(links::fault_of(state, canvas, id));
    lines
}

fn producer(state: &State<'_>, canvas: &Canvas<'_>, client: &ProducerView, detail: Detail) -> Card {
    let waiting = client.queued + client.in_flight.iter().map(|batch| batch.count).sum::<u32>();
    let acked = canvas.stage.count("cluster.acked", client.acknowledged);
    let after_acked = |text: String| canvas.stage.fill("cluster.both", &[("a", acked.clone()), ("b", text)]);
    let acknowledged = canvas.stage.count("cluster.acknowledged", client.acknowledged);
    let lost = state.scene.insight(client.id).lost;
    let mut counts =
        vec![Phrase::new([acknowledged, acked.clone()], if lost > 0 { Paint::Ink } else { Paint::Ok })];
    if lost > 0 {
        let brief = canvas.stage.count("acked.lost.brief", lost);
        let whole = if detail.lines == 1 {
            after_acked(brief.clone())
        } else {
            canvas.stage.count("acked.lost", lost)
        };
        counts.push(Phrase::new([whole, brief], Paint::Bad));
    }
    if client.failed > 0 {
        counts.push(Phrase::new([canvas.stage.count("failed", client.failed)], Paint::Bad));
    }
    if waiting > 0 {
        let brief = canvas.stage.count("waiting", waiting);
        let whole = if detail.lines == 1 {
            after_acked(brief.clone())
        } else {
            waiting_text(state.scene, client.id, waiting)
        };
        counts.push(Phrase::new([whole, brief], Paint::Producer));
    }
    // A single line shows trouble first. One waiting record is normal for a producer that writes steadily.
    if detail.lines == 1 && (lost > 0 || client.failed > 0 || waiting > u32::from(client.interval.0 > 0)) {
        counts.rotate_left(1);
    }
    let mut lines = problems(state, canvas, client.id, client.health);
    lines.extend(counts);
    lines.extend(parts::transaction(canvas, client).map(|(text, paint)| Phrase::new([text], paint)));
    lines
        .extend(idempotence(state.scene, client.id).map(|text| Phrase::new([text], Paint::Quiet).optional()));
    let own_name = client.outside.filter(|name| !name.is_empty());
    let name = own_name.map_or_else(|| canvas.name(client.id), |name| name.to_string());
    Card { health: client.health, name, description: describe::producer(canvas, client, &lines), lines }
}

fn consumer(state: &State<'_>, canvas: &Canvas<'_>, client: &ConsumerView) -> Card {
    let mut lines = problems(state, canvas, client.id, client.health);
    if client.health != Health::Down {
        let read = canvas.stage.count("has-read", client.consumed);
        match state.scene.insight(client.id).skipped_count(None) {
            0 => lines.push(Phrase::new([read], Paint::Ink)),
            count => {
                let skipped = canvas.stage.count("has-skipped", count);
                let both = canvas.stage.fill("cluster.both", &[("a", read.clone()), ("b", skipped.clone())]);
                if canvas.narrow {
                    lines.push(Phrase::new([both, read], Paint::Ink));
                } else {
                    lines.push(Phrase::new([read], Paint::Ink));
                    lines.push(Phrase::new(
                        [canvas.stage.count("has-skipped.long", count), skipped],
                        Paint::Warning,
                    ));
                }
            }
        }
    }
    lines.push(match state.rows.iter().filter_map(|row| lag(client, row)).reduce(|sum, lag| sum + lag) {
        // It can own partitions before it has looked up its positions in them.
        None => {
            let owned = client.membership.as_ref().map_or(0, |membership| membership.owned.len());
            Phrase::new(
                ["member.reading", "member.reading.short"].map(|key| canvas.stage.count(key, owned)),
                Paint::Quiet,
            )
        }
        Some(0) => Phrase::new([canvas.stage.text("cluster.no-lag")], Paint::Quiet),
        Some(lag) => Phrase::new([canvas.stage.count("cluster.unread", lag)], Paint::Consumer),
    });
    let description = describe::consumer(canvas, client, &lines);
    Card { health: client.health, name: canvas.name(client.id), lines, description }
}

/// The committed records of a row that a consumer has yet to read, if it reads that row.
fn lag(client: &ConsumerView, row: &Row<'_>) -> Option<u64> {
    let (_, position) = client.positions.iter().find(|(partition, _)| *partition == row.view.partition)?;
    let unread = *position..high_watermark(row.view);
    // A consumer passes the entries of Raft leaders only together with the next record.
    let cells = row.view.shown().into_iter().flat_map(|copy| &copy.log.cells);
    let no_ops = cells
        .filter(|cell| unread.contains(&cell.offset) && cell.record.is_some_and(|record| record.is_no_op()));
    Some(unread.end.0.saturating_sub(position.0 + no_ops.count() as u64))
}
