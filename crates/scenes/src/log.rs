//! The Log scene: one replica, large, with its segments, their sizes and ages, and what a reader of it ends up with.

use crate::canvas::{Canvas, Cell, Outline, Scene, TEXT};
use crate::geometry::{Curve, Point, Rect};
use crate::picture::{BOLD, Hit, Layer, Paint, Shape};
use crate::text::{fit, fit_number, width_of};
use crate::{clients, gauges, lanes, parts, tier};
use kraftscope_core::id::{Offset, TopicPartition};
use kraftscope_core::time::{Span, Timestamp};
use kraftscope_core::view::{CellView, LogView, PartitionView, ReplicaView, SegmentView};
use kraftscope_tutorials::Sign;

/// The most keys in the reader's table.
const MAX_KEYS: usize = 4;
/// The most offsets before the start of the log that are shown as deleted.
const MAX_DELETED: u64 = 8;
/// The minimum distance from one record to the next in the wide layout.
const MIN_PITCH: f64 = 70.0;
/// The width that the title keeps when gauges are next to it.
const TITLE: f64 = 480.0;

/// Where the records are: in lines of `across`, from the offset `first` on.
#[derive(Clone, Copy, Debug)]
struct Grid {
    origin: Point,
    first: u64,
    across: u64,
    lines: u64,
    pitch: (f64, f64),
    cell: (f64, f64),
}

impl Grid {
    fn area(self, offset: Offset) -> Option<Rect> {
        let place = offset.0.checked_sub(self.first).filter(|place| *place < self.across * self.lines)?;
        let corner = self
            .origin
            .by((place % self.across) as f64 * self.pitch.0, (place / self.across) as f64 * self.pitch.1);
        Some(Rect::new(corner.x, corner.y, self.cell.0, self.cell.1))
    }

    fn offsets(self) -> impl Iterator<Item = Offset> {
        (self.first..self.first + self.across * self.lines).map(Offset)
    }

    /// The largest records with which all of this log and its next offset fit into `area`, if they can.
    fn fitting(log: &LogView, area: Rect, narrow: bool) -> Grid {
        let most = if narrow { 15 } else { ((area.w / MIN_PITCH) as u64).min(crate::CELLS.into()) };
        // Deleted offsets give way before any record does, and so does the free place at the end.
        let start = log.start.0.saturating_sub(MAX_DELETED).max((log.end.0 + 1).saturating_sub(most));
        let first = start.min(log.start.0).max(log.end.0.saturating_sub(most));
        let count = (log.end.0 + 1 - first).min(most);
        let (across, lines) = match count {
            _ if !narrow => (count.next_multiple_of(2).clamp(6, most.max(6)), 1),
            ..=6 => (3, 2),
            7..=8 => (4, 2),
            _ => (count.div_ceil(3).max(4), 3),
        };
        let step = (area.w - 4.0) / across as f64;
        let (pitch, cell) = match lines {
            1 => ((step, 0.0), ((step - 18.0).min(step * 0.86), if across > 10 { 92.0 } else { 108.0 })),
            2 => ((step, 130.0), (step - 14.0, 76.0)),
            _ => ((step, 88.0), (step - 12.0, 40.0)),
        };
        let origin =
            area.at(0.0, 0.0).by(2.0 + (step - cell.0) / 2.0, if narrow { 54.0 } else { 216.0 - cell.1 });
        Grid { origin, first, across, lines, pitch, cell }
    }
}

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>, partition: TopicPartition) -> Canvas<'a> {
    let row = scene.view.partitions.iter().find(|row| row.partition == partition);
    let Some((row, copy)) = row.and_then(|row| Some((row, row.shown()?))) else {
        return parts::absent(scene);
    };
    let (narrow, is_compacted) = (scene.is_narrow(), copy.log.clean_until.is_some());
    // On a phone the gauges get a line of their own below the title.
    let strip = if narrow && scene.has_gauges(copy.broker) { 24.0 } else { 0.0 };
    let is_tiered = row.remote.is_some();
    // On a phone the remote tier pushes the records down, and the clients get smaller.
    let tier = if narrow && is_tiered { tier::height(true) + 4.0 } else { 0.0 };
    let height = if is_tiered { 348.0 + tier } else { 404.0 };
    let mut canvas = Canvas::new(scene, if narrow { height + strip } else { 424.0 });
    canvas.by_key = true;
    let framed = scene.framing.partitions.iter().find(|row| row.partition == partition);
    let area = Rect { y: canvas.area.y + strip + tier, h: canvas.area.h - strip - tier, ..canvas.area };
    let mut grid = Grid::fitting(&framed.and_then(PartitionView::shown).unwrap_or(copy).log, area, narrow);
    if is_tiered && !narrow {
        (grid.origin.y, grid.cell.1) = (area.y + 178.0, 72.0);
    }
    heading(scene, &mut canvas, row, copy, grid);
    tier::draw(scene, &mut canvas, row, Rect { y: area.y - tier + if narrow { 28.0 } else { 34.0 }, ..area });
    for segment in copy.log.segments.iter().filter(|_| scene.shows(Sign::Segments)) {
        draw_segment(scene, &mut canvas, (segment, &copy.log), grid);
    }
    records(scene, &mut canvas, (row, copy), grid);
    let below = match narrow {
        true if is_tiered => Rect::new(area.x, area.y + 298.0, area.w, 48.0),
        true => Rect::new(area.x, area.y + 304.0, area.w, if is_compacted { 48.0 } else { 92.0 }),
        false => Rect::new(area.x, area.y + 318.0, area.w, 96.0),
    };
    let free = client_cards(scene, &mut canvas, partition, below);
    if let Some(until) = copy.log.clean_until {
        cleaner(&mut canvas, grid, until.max(copy.log.start));
        let table = match narrow {
            true => Rect::new(area.x, below.bottom() + 3.0, area.w, 50.0),
            false => {
                Rect::around(Point::new(free.middle().x, area.y + 362.0), (free.w - 16.0).min(380.0), 132.0)
            }
        };
        reader_table(&mut canvas, &copy.log, table);
    }
    canvas
}

/// Draws producers from the left of `area` and consumers from its right, and returns the space between them.
fn client_cards(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    partition: TopicPartition,
    area: Rect,
) -> Rect {
    let most = if canvas.narrow { 1 } else { 2 };
    let mut free = area;
    for producer in scene.pick(scene.view.producers.iter(), |it| it.id, most) {
        clients::producer(scene, canvas, producer).draw(
            scene,
            canvas,
            Rect { w: 180.0, ..free },
            crate::card::CardForm::Tall(1),
        );
        (free.x, free.w) = (free.x + 190.0, free.w - 190.0);
    }
    for consumer in scene.pick(scene.view.consumers.iter(), |it| it.id, most) {
        clients::consumer(scene, canvas, consumer, Some(partition)).draw(
            scene,
            canvas,
            Rect { x: free.right() - 160.0, w: 160.0, ..free },
            crate::card::CardForm::Tall(1),
        );
        free.w -= 170.0;
    }
    free
}

/// The log cleaner, below the end of what it has been through. On a phone it is next to the title.
fn cleaner(canvas: &mut Canvas<'_>, grid: Grid, dirty: Offset) {
    let text = canvas.say("cleaner");
    let (area, half) = (canvas.area, parts::pill_width(&text) / 2.0);
    let last = Offset(grid.first + grid.across * grid.lines - 1);
    let tip = grid.area(dirty.clamp(Offset(grid.first), last)).unwrap_or_default().at(0.0, 1.0);
    let tip = tip.by((grid.cell.0 - grid.pitch.0) / 2.0, 32.0);
    let centre = if canvas.narrow {
        area.at(1.0, 0.0).by(-half, 10.0)
    } else {
        Point::new(tip.x.clamp(area.x + half, area.right() - half), tip.y + 28.0)
    };
    let stem = Shape::curve(Curve::line(tip, tip.by(0.0, 16.0)), Paint::Bad, 3.0);
    let mut shapes = vec![stem.faded(f64::from(u8::from(!canvas.narrow)))];
    shapes.extend(parts::pill(centre, &text, Paint::Bad, false));
    canvas.add("cleaner", Layer::Note, None, shapes);
}

fn heading(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    copy: &ReplicaView,
    grid: Grid,
) {
    let (area, words) = (canvas.area, canvas.stage.words);
    let replica = (row.partition, copy.broker);
    let ailment = gauges::ailment(scene, canvas, replica, copy.health);
    let (strip, room) = match canvas.narrow {
        true => (Rect::new(area.x, area.y + 26.0, area.w, 22.0), area.w),
        false => (Rect::new(area.x + TITLE, area.y, area.w - TITLE, 26.0), TITLE),
    };
    let beside = if copy.log.clean_until.is_some() { 110.0 } else { 4.0 };
    let room = (area.w - beside).min(if scene.has_gauges(copy.broker) { room } else { area.w });
    gauges::draw(scene, canvas, replica, strip);
    let mut text = canvas
        .tell("log-of", &[("partition", words.partition(row.partition)), ("node", words.node(copy.broker))]);
    if has_sizes(&copy.log) && !copy.log.segments.is_empty() {
        text += &format!(" · {}", words.bytes(copy.log.segments.iter().map(|segment| segment.bytes).sum()));
    }
    text.extend(ailment.iter().map(|(ailment, _)| format!(" ({ailment})")));
    let title = Shape::text(
        area.at(0.0, 0.0).by(2.0, 12.0),
        text.clone(),
        if canvas.narrow { TEXT } else { 20.0 },
        ailment.map_or(Paint::Ink, |(_, paint)| paint),
    )
    .bold()
    .fitted(room);
    let height = (grid.lines - 1) as f64 * grid.pitch.1 + grid.cell.1;
    let log = Rect::new(area.x, grid.origin.y - 28.0, area.w, height + 56.0);
    let limits = gauges::describe(scene, canvas, (Some(replica.0), replica.1));
    canvas.anchor(copy.broker, log, Outline::Card, &[&text, &limits]);
    canvas.target(
        Hit::Partition(row.partition),
        title.text_area().unwrap_or_default().grow(6.0),
        words.partition(row.partition),
    );
    canvas.add("title", Layer::Body, Some(copy.broker), vec![title]);
    if grid.first > copy.log.start.0 && !canvas.narrow && row.remote.is_none() {
        let earlier = canvas.count("earlier", grid.first - copy.log.start.0);
        canvas.annotate(
            "earlier".to_owned(),
            None,
            Shape::text(area.at(0.0, 0.0).by(2.0, 38.0), earlier, TEXT, Paint::Quiet),
        );
    }
}

fn has_sizes(log: &LogView) -> bool {
    log.cells.iter().any(|cell| cell.record.is_some_and(|record| record.size.is_some()))
}

/// How old a timestamp is or how far it lies in the future, and whether it is in the future.
fn age(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, timestamp: Timestamp) -> (String, bool) {
    let (now, words) = (Timestamp::of(scene.time), canvas.stage.words);
    match timestamp.since(now) {
        ahead if ahead >= Span::secs(2) => (canvas.count("age.future", words.age(ahead)), true),
        _ => (canvas.count("age", words.age(now.since(timestamp))), false),
    }
}

/// A record's age along its top edge and its size along the bottom, where they fit around its key and value.
fn size_and_age(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, area: Rect, cell: &CellView) {
    let Some(record) = cell.record.filter(|record| !cell.removed && !record.is_no_op()) else { return };
    let is_one_line = record.key.is_empty() && cell.transaction.is_none();
    if area.h < if is_one_line { 70.0 } else { 100.0 } || record.timestamp.is_none() {
        return;
    }
    let (mut age, is_future) = age(scene, canvas, record.timestamp);
    if width_of(&age, TEXT) > area.w - 4.0 && !is_future {
        age = canvas.stage.words.age(Timestamp::of(scene.time).since(record.timestamp));
    }
    let size = record.size.map(|_| canvas.stage.words.bytes(record.bytes())).unwrap_or_default();
    let size = if width_of(&size, TEXT) > area.w { size.replace(' ', "") } else { size };
    let line = |text: String, at: Point, ink| Shape::text(at, text, TEXT, ink).centred().fitted(area.w);
    let shapes = vec![
        line(age, area.at(0.5, 0.0).by(0.0, 13.0), if is_future { Paint::Bad } else { Paint::Ink }),
        line(size, area.at(0.5, 1.0).by(0.0, -13.0), Paint::Ink),
    ];
    canvas.add(format!("size {}", cell.offset), Layer::Note, None, shapes);
}

/// A frame around the records of a segment, in as many pieces as it has lines.
fn draw_segment(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    (segment, log): (&SegmentView, &LogView),
    grid: Grid,
) {
    let end = segment.end.0.max(segment.base.0 + 1);
    let areas: Vec<Rect> = grid
        .offsets()
        .filter(|offset| (segment.base.0..end).contains(&offset.0))
        .filter_map(|offset| grid.area(offset))
        .collect();
    let (name, short) = match segment.active {
        true => (canvas.say("segment.active"), canvas.say("segment.active.short")),
        false if log.tiering.is_some_and(|it| segment.end <= it.uploaded) => {
            (canvas.say("segment.uploaded"), canvas.say("segment.uploaded.short"))
        }
        false => (canvas.say("segment.closed"), canvas.say("segment.closed.short")),
    };
    let size = Some(canvas.stage.words.bytes(segment.bytes)).filter(|_| has_sizes(log));
    let age = segment.newest.map(|newest| age(scene, canvas, newest));
    let is_future = age.as_ref().is_some_and(|(_, is_future)| *is_future);
    let age = age.filter(|_| !segment.active || is_future).map(|(age, _)| age);
    let join = |parts: &[Option<&String>]| {
        parts.iter().flatten().map(|part| part.as_str()).collect::<Vec<_>>().join(" · ")
    };
    let (size, age) = (size.as_ref(), age.as_ref());
    // From the most informative label to the shortest.
    let labels = [
        join(&[Some(&name), size, age]),
        join(&[Some(&short), size, age]),
        join(&[Some(&short), size.or(age)]),
    ];
    for (piece, line) in areas.chunk_by(|a, b| (a.y - b.y).abs() < 1.0).enumerate() {
        let (first, last, pad) = (line[0], line[line.len() - 1], (grid.pitch.0 - grid.cell.0) / 2.0 - 3.0);
        let (above, below) = if canvas.narrow { (22.0, 22.0) } else { (28.0, 32.0) };
        let frame = Rect::new(
            first.x - pad,
            first.y - above,
            last.right() - first.x + 2.0 * pad,
            first.h + above + below,
        );
        let text = labels.iter().find(|label| width_of(label, TEXT) < frame.w - 2.0 * pad).unwrap_or(&short);
        let (edge, ink) =
            if segment.active { (Paint::Ink, Paint::Ink) } else { (Paint::Faint, Paint::Quiet) };
        let ink = if is_future { Paint::Bad } else { ink };
        let label = Shape::text(
            Point::new(first.x, first.bottom() + below / 2.0),
            fit(text, frame.w - pad, TEXT),
            TEXT,
            ink,
        );
        let key = format!("segment {} {piece}", segment.base);
        canvas.add(format!("{key} name"), Layer::Note, None, vec![label]);
        canvas.add(key, Layer::Ground, None, vec![Shape::rect(frame, 12.0, Paint::Panel).edged(edge, 1.5)]);
    }
}

fn records(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    (row, copy): (&PartitionView, &ReplicaView),
    grid: Grid,
) {
    let (partition, broker, log) = (row.partition, copy.broker, &copy.log);
    // A segment on its way to or from the remote tier passes over the small print.
    let print = |usual| if row.remote.is_some() { Layer::Note } else { usual };
    for offset in grid.offsets() {
        let Some(area) = grid.area(offset) else { continue };
        canvas.cells.push(Cell { replica: crate::place::Replica { partition, broker }, offset, area });
        if offset <= log.end {
            let number = Shape::text(
                area.at(0.5, 0.0).by(0.0, if canvas.narrow { -11.0 } else { -14.0 }),
                fit_number(&offset.to_string(), grid.pitch.0 / BOLD - 2.0, TEXT),
                TEXT,
                Paint::Quiet,
            )
            .centred();
            canvas.add(format!("offset {offset}"), print(Layer::Body), None, vec![number]);
        }
        let outline = Shape::rect(area, 7.0, Paint::None).edged(Paint::Faint, 1.5);
        if let Some(cell) = log.cells.iter().find(|cell| cell.offset == offset) {
            parts::stored(canvas, (partition, broker), area, cell, lanes::look(scene, row, copy, cell));
            if scene.shows(Sign::Segments) && !log.segments.is_empty() {
                size_and_age(scene, canvas, area, cell);
            }
        } else if !tier::placeholder(canvas, "", log, offset, area) && offset < log.start {
            let text = Some(canvas.say("deleted")).filter(|it| width_of(it, TEXT) <= area.w);
            let gone = Shape::text(area.middle(), text.unwrap_or_else(|| "✕".to_owned()), TEXT, Paint::Quiet)
                .centred();
            canvas.add(format!("deleted {offset}"), print(Layer::Record), None, vec![outline.dotted(), gone]);
        } else if offset == log.end {
            canvas.add("end", Layer::Record, Some(broker), vec![outline.dashed()]);
        }
        for consumer in scene
            .view
            .consumers
            .iter()
            .filter(|it| scene.shows(Sign::Readers) && it.positions.contains(&(partition, offset)))
        {
            parts::reader_mark(canvas, consumer.id, (partition, offset), area.at(0.0, 0.0).by(-1.0, -8.0));
        }
    }
    if let Some(area) =
        log.last_stable.filter(|stable| *stable < log.end).and_then(|stable| grid.area(stable))
    {
        let top = area.at(0.0, 0.0).by(-7.0, if canvas.narrow { -4.0 } else { -50.0 });
        let mut shapes =
            vec![Shape::curve(Curve::line(top, area.at(0.0, 1.0).by(-7.0, 4.0)), Paint::Lead, 3.0)];
        if !canvas.narrow {
            let text = canvas.say("lso");
            let half = parts::pill_width(&text) / 2.0;
            shapes.extend(parts::pill(
                Point::new((top.x + half - 10.0).min(canvas.area.right() - half), top.y),
                &text,
                Paint::Lead,
                true,
            ));
        }
        canvas.add("lso", Layer::Marker, None, shapes);
    }
}

/// The latest value of each key.
fn reader_table(canvas: &mut Canvas<'_>, log: &LogView, area: Rect) {
    let key = |cell: &CellView| cell.record.map(|record| record.key).unwrap_or_default();
    let mut latest: Vec<&CellView> = Vec::new();
    for cell in
        log.cells.iter().rev().filter(|cell| !cell.removed && cell.marker.is_none() && !key(cell).is_empty())
    {
        if latest.iter().all(|newer| key(newer) != key(cell)) {
            latest.push(cell);
        }
    }
    let counts = [("n", MAX_KEYS.to_string()), ("of", latest.len().to_string())];
    let title = canvas.tell(if latest.len() > MAX_KEYS { "table.some" } else { "table" }, &counts);
    latest.truncate(MAX_KEYS);
    kraftscope_core::sort::by_key(&mut latest, |cell| key(cell));
    let title =
        Shape::text(area.at(0.0, 0.0).by(2.0, 10.0), title, TEXT, Paint::Ink).bold().fitted(area.w + 12.0);
    canvas.add("table", Layer::Note, None, vec![title]);
    let narrow: Vec<Rect> =
        parts::row(Rect::new(area.x, area.y + 21.0, area.w, 26.0), latest.len(), 130.0).collect();
    for (place, cell) in latest.into_iter().enumerate() {
        let line = if canvas.narrow {
            narrow[place]
        } else {
            Rect::new(area.x, area.y + 22.0 + place as f64 * 28.0, area.w, 25.0)
        };
        let chip = Rect { w: (line.w * 0.4).min(90.0), ..line };
        let (value, ink) = if cell.tombstone {
            (if line.w < 140.0 { "∅".to_owned() } else { canvas.say("deleted") }, Paint::Quiet)
        } else {
            (cell.value.to_string(), Paint::Ink)
        };
        let offset = if line.w < 300.0 { String::new() } else { canvas.count("offset-n", cell.offset) };
        let shapes = vec![
            Shape::rect(line, 7.0, Paint::Panel).edged(Paint::Line, 1.0),
            Shape::rect(chip, 7.0, parts::key_paint(key(cell))),
            Shape::text(chip.middle(), key(cell).as_str(), TEXT, Paint::Ink)
                .bold()
                .centred()
                .fitted(chip.w + 2.0),
            Shape::text(
                chip.at(1.0, 0.5).by(6.0, 0.0),
                fit(&value, (line.w - chip.w - 8.0).min(110.0), TEXT),
                TEXT,
                ink,
            ),
            Shape::text(line.at(1.0, 0.5).by(-8.0, 0.0), offset, TEXT, Paint::Quiet).aligned(1.0),
        ];
        canvas.add(format!("table {}", key(cell)), Layer::Front, None, shapes);
    }
}
