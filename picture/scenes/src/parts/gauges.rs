//! A broker's limits as a strip of gauges: disks that fill, queues that grow, and log recovery.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::{self, ground};
use crate::picture::icons::CROSS;
use crate::picture::layout::{Fonts, line_height, space};
use crate::picture::{GAUGE_KEY, Layer, Paint, Shape};
use crate::state::machine::{Directory, Machine};
use crate::text::width_of;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::Health;
use kraftscope_core::world::limits::Limit;
use kraftscope_words::caption::rounded;

/// A pipe that narrows, a stack of disks, and a processor.
const PIPE: &str = "M-10-9H-6L0-2H10V2H0L-6 9H-10Z";
const DISKS: &str = "M-8-6A8 3 0 0 1 8-6V-3A8 3 0 0 1-8-3ZM-8 0A8 3 0 0 0 8 0V6A8 3 0 0 1-8 6Z";
const CHIP: &str =
    "M-6-6H-4V-9H-2V-6H2V-9H4V-6H6V-4H9V-2H6V2H9V4H6V6H4V9H2V6H-2V9H-4V6H-6V4H-9V2H-6V-2H-9V-4H-6Z";
/// The resources that have a queue, in the order of [`Machine::idle_at`].
const QUEUES: [(Limit, &str); 3] =
    [(Limit::Bandwidth, PIPE), (Limit::DiskSpeed, DISKS), (Limit::RequestTime, CHIP)];

/// The wait, in milliseconds, from which each block of a queue is filled. Waits range from a hop to a timeout, so the
/// scale is roughly logarithmic.
const BLOCKS: [u64; 8] = [10, 40, 100, 250, 600, 1500, 4000, 10_000];
/// A queue of this many blocks is a problem. It is the wait at which the simulator reports one.
const LONG_QUEUE: usize = 4;
/// The percentage from which a disk is nearly full.
const NEARLY_FULL: u64 = 80;
/// The greatest width of a gauge with its text.
const WIDEST: f64 = 380.0;

/// The space that a text leaves before the next gauge, unless it is the shortest.
const GAP: f64 = 8.0;
/// The space on both sides of a dial.
const PADDING: f64 = 5.0;
const DIAL_HEIGHT: f64 = 14.0;
const ICON_WIDTH: f64 = 22.0;

/// The picture in a gauge.
#[derive(Clone, Copy, Debug)]
enum Dial {
    /// A bar that is filled to this fraction, and whether it is crossed out.
    Bar(f64, bool),
    /// This many blocks in front of an icon.
    Queue(usize, &'static str),
}

/// One resource of a broker.
#[derive(Clone, Debug)]
pub(crate) struct Gauge {
    /// Its name, which also identifies it in the next picture.
    pub(crate) key: String,
    dial: Dial,
    pub(crate) paint: Paint,
    /// Its name and value, from the most informative text to the shortest.
    pub(crate) texts: [String; 3],
    /// The same without its name.
    pub(crate) values: [String; 3],
    /// Whether it concerns the partition on the stage. Another log directory does not.
    is_relevant: bool,
}

impl Gauge {
    /// A gauge whose text is its name, its `state` and a `detail`, or as much of that as fits, or else `brief`.
    fn new(
        canvas: &Canvas<'_>,
        name: String,
        dial: Dial,
        paint: Paint,
        [state, detail, brief]: [String; 3],
    ) -> Gauge {
        let named =
            |label: &str| canvas.stage.fill("named", &[("node", name.clone()), ("label", label.to_owned())]);
        let whole = if detail.is_empty() { state.clone() } else { format!("{state} · {detail}") };
        let values = [whole, state, brief];
        Gauge {
            texts: values.each_ref().map(|value| named(value)),
            values,
            key: name,
            dial,
            paint,
            is_relevant: true,
        }
    }

    fn dial_width(&self, width: f64) -> f64 {
        width.max(170.0) * if matches!(self.dial, Dial::Bar(..)) { 0.22 } else { 0.3 }
    }

    /// The space for its text if it is this wide.
    fn text_width(&self, width: f64) -> f64 {
        width - self.dial_width(width) - 2.0 * PADDING
    }

    /// Its most informative text that fits this width. The name goes only if it would cut off the value.
    fn wording(&self, width: f64, size: f64) -> &str {
        let roomy = self.texts.iter().find(|text| width_of(text, size) <= width - GAP);
        let shortest = if width_of(&self.texts[2], size) <= width { &self.texts[2] } else { &self.values[2] };
        roomy.unwrap_or(shortest)
    }

    fn urgency(&self) -> (bool, bool, bool) {
        (self.paint == Paint::Bad, self.paint == Paint::Warning, self.is_relevant)
    }

    /// Its dial in `area`. The number of shapes never changes, so that a bar fills and a queue grows smoothly.
    pub(crate) fn dial(&self, area: Rect) -> Vec<Shape> {
        let shown = |is_shown: bool| f64::from(u8::from(is_shown));
        match self.dial {
            Dial::Bar(fraction, is_crossed) => vec![
                Shape::rect(area, 4.0, if is_crossed { Paint::BadBed } else { Paint::Panel }),
                Shape::rect(Rect { w: area.w * fraction, ..area }, 4.0, self.paint).faded(shown(!is_crossed)),
                Shape::rect(area, 4.0, Paint::None).edged(self.paint, 1.5),
                Shape::icon(CROSS, area.middle(), 0.7, Paint::Bad).faded(shown(is_crossed)),
            ],
            Dial::Queue(length, icon) => {
                let pitch = (area.w - ICON_WIDTH) / BLOCKS.len() as f64;
                let block = |place: usize| {
                    let x = area.right() - ICON_WIDTH - (place + 1) as f64 * pitch;
                    let is_taken = place < length;
                    let (height, paint) = if is_taken { (area.h, self.paint) } else { (3.0, Paint::Faint) };
                    // The blocks touch, because separate ones would be counted as requests.
                    Shape::rect(Rect::new(x, area.bottom() - height, pitch + 0.5, height), 0.0, paint)
                };
                let icon = Shape::icon(icon, area.at(1.0, 0.5).by(-10.0, 0.0), 1.0, self.paint);
                (0..BLOCKS.len()).map(block).chain([icon]).collect()
            }
        }
    }
}

fn directory(canvas: &Canvas<'_>, machine: &Machine, index: usize, dir: &Directory) -> Gauge {
    let size = machine.limit(Limit::DiskSize);
    let percent = size.map(|size| (dir.used.saturating_mul(100) / size).min(100));
    let has_failed = dir.is_broken || percent == Some(100);
    let state = match percent {
        _ if dir.is_broken => canvas.stage.text("gauge.broken"),
        Some(100) => canvas.stage.text("gauge.full"),
        _ if dir.is_offline => canvas.stage.text("gauge.offline"),
        Some(percent) => canvas.stage.count("gauge.used", percent),
        None => canvas.stage.text("gauge.online"),
    };
    let detail = match size {
        _ if has_failed && dir.is_offline => canvas.stage.text("gauge.offline"),
        Some(size) => canvas.stage.count("gauge.size", canvas.stage.words.bytes(size)),
        None => String::new(),
    };
    let (paint, brief) = match percent {
        Some(percent) if !has_failed && !dir.is_offline => {
            (if percent < NEARLY_FULL { Paint::Blue } else { Paint::Warning }, format!("{percent}%"))
        }
        _ => (if has_failed || dir.is_offline { Paint::Bad } else { Paint::Blue }, state.clone()),
    };
    let name = match machine.directories.len() {
        1 => canvas.stage.text("gauge.disk"),
        _ => canvas.stage.count("gauge.disk-n", index + 1),
    };
    let is_crossed = dir.is_broken || (dir.is_offline && !has_failed);
    let dial = Dial::Bar(percent.unwrap_or(0) as f64 / 100.0, is_crossed);
    Gauge::new(canvas, name, dial, paint, [state, detail, brief])
}

/// How many blocks a wait fills.
fn queue_length(wait: Span) -> usize {
    BLOCKS.iter().filter(|&&millis| wait >= Span::millis(millis)).count()
}

/// The same as a fraction of the longest queue.
pub(crate) fn severity(wait: Span) -> f64 {
    queue_length(wait) as f64 / BLOCKS.len() as f64
}

fn queue(canvas: &Canvas<'_>, limit: Limit, icon: &'static str, value: u64, wait: Span) -> Gauge {
    let length = queue_length(wait);
    let value = limit.show(value);
    let wait = canvas.stage.words.span(rounded(wait));
    let speed =
        canvas.stage.count(if limit == Limit::RequestTime { "gauge.each" } else { "gauge.up-to" }, &value);
    let (paint, texts) = match length {
        0 => (Paint::Blue, [speed, String::new(), value]),
        _ => (
            if length < LONG_QUEUE { Paint::Warning } else { Paint::Bad },
            [canvas.stage.count("gauge.wait", &wait), speed, wait.replace(' ', "")],
        ),
    };
    Gauge::new(
        canvas,
        canvas.stage.text(&format!("gauge.{}", limit.name())),
        Dial::Queue(length, icon),
        paint,
        texts,
    )
}

fn recovery(canvas: &Canvas<'_>, machine: &Machine, speed: u64, now: Time) -> Gauge {
    let name = canvas.stage.text("gauge.recovery");
    let speed = Limit::RecoverySpeed.show(speed);
    let Some((since, end)) = machine.task else {
        let empty = Dial::Bar(0.0, false);
        return Gauge {
            is_relevant: false,
            ..Gauge::new(canvas, name, empty, Paint::Faint, [speed.clone(), String::new(), speed])
        };
    };
    let done = 1.0 - parts::remaining(since, end, now);
    let percent = format!("{}%", (done * 100.0) as u32);
    let left = canvas.stage.count("gauge.left", canvas.stage.words.span(rounded(end.since(now))));
    Gauge::new(canvas, name, Dial::Bar(done, false), Paint::Warning, [percent.clone(), left, percent])
}

/// The gauges of a broker, for the scene of one of its partitions or of all.
fn of(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    partition: Option<TopicPartition>,
    broker: NodeId,
) -> Vec<Gauge> {
    let Some(machine) = scene.machine(broker) else { return Vec::new() };
    let mut gauges = Vec::new();
    for (index, dir) in machine.directories.iter().enumerate() {
        let is_relevant = partition.is_none_or(|partition| dir.partitions.contains(&partition));
        gauges.push(Gauge { is_relevant, ..directory(canvas, machine, index, dir) });
    }
    for ((limit, icon), idle_at) in QUEUES.into_iter().zip(machine.idle_at) {
        if let Some(value) = machine.limit(limit) {
            gauges.push(queue(canvas, limit, icon, value, idle_at.since(scene.time)));
        }
    }
    gauges.extend(
        machine.limit(Limit::RecoverySpeed).map(|speed| recovery(canvas, machine, speed, scene.time)),
    );
    gauges
}

/// The gauge of a broker that is nearest to its limit.
pub(crate) fn most_urgent(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, broker: NodeId) -> Option<Gauge> {
    of(scene, canvas, None, broker).into_iter().rev().max_by_key(Gauge::urgency)
}

/// The gauges of a broker that has two disks and no limits, so that neither has anything to measure.
pub(crate) fn two_disks(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, broker: NodeId) -> Option<[Gauge; 2]> {
    let machine = scene.machine(broker)?;
    let is_plain = machine.directories.len() == 2 && machine.limit(Limit::DiskSize).is_none();
    is_plain.then(|| of(scene, canvas, None, broker).try_into().ok()).flatten()
}

/// A broker's gauges in words, for a screen reader. Empty if it has none.
pub(crate) fn describe(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    partition: Option<TopicPartition>,
    broker: NodeId,
) -> String {
    let texts: Vec<String> =
        of(scene, canvas, partition, broker).iter().map(|gauge| gauge.texts[0].clone()).collect();
    canvas.stage.listed(texts)
}

/// Why a replica is out of service, if it is.
pub(crate) fn fault_label(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    partition: TopicPartition,
    broker: NodeId,
    health: Health,
) -> Option<(String, Paint)> {
    match scene.machine(broker) {
        Some(machine) if machine.task.is_some() => Some((canvas.stage.text("recovering"), Paint::Warning)),
        Some(machine) if health == Health::Up && machine.is_offline(partition) => {
            Some((canvas.stage.text("replica-offline"), Paint::Bad))
        }
        _ if health == Health::Down && scene.insight(broker).is_starting => {
            Some((canvas.stage.text("starting"), Paint::Warning))
        }
        _ => parts::broker_label(canvas, broker, health),
    }
}

/// The shortest wording of an [`fault_label`].
pub(crate) fn brief(canvas: &Canvas<'_>, fault: String) -> String {
    let keys = [("replica-offline", "row.offline.short"), ("cluster.stopping", "cluster.stopping.short")];
    let known = keys.into_iter().find(|(long, _)| fault == canvas.stage.text(long));
    known.map_or(fault, |(_, short)| canvas.stage.text(short))
}

/// The height of a strip of gauges.
pub(crate) fn height(fonts: Fonts) -> f64 {
    line_height(fonts.small) + space::TIGHT
}

/// Draws a broker's gauges side by side in `area`. Each has a whole value, and its name if there is room. If they do
/// not all fit, those that show a problem are kept.
pub(crate) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    partition: TopicPartition,
    broker: NodeId,
    area: Rect,
) {
    let size = canvas.fonts.small;
    let mut gauges = of(scene, canvas, Some(partition), broker);
    let fits = |gauge: &Gauge, count: usize| {
        width_of(&gauge.texts[2], size) <= gauge.text_width(area.w / count as f64) - GAP
    };
    while gauges.len() > 1 && !gauges.iter().all(|gauge| fits(gauge, gauges.len())) {
        let least = (0..gauges.len()).rev().min_by_key(|&place| gauges[place].urgency());
        gauges.remove(least.unwrap_or(0));
    }
    if gauges.is_empty() {
        return;
    }
    let key = format!("{}-{} {}", partition.topic.0, partition.partition, broker);
    let owner = Some(broker);
    // The strip is opaque, so that records and the high watermark pass behind its text.
    // It has the colour of its shelf, because a visible strip would look like the empty part of a bar.
    let row = scene.view.partitions.iter().find(|row| row.partition == partition);
    let copy = row.and_then(|row| row.copies.iter().find(|copy| copy.broker == broker));
    let health = copy.map_or(Health::Up, |copy| scene.health(partition, copy));
    let strip = ground::shelf(area, health).edged(Paint::None, 0.0);
    canvas.add(format!("strip {key}"), Layer::Front, owner, vec![strip]);
    let width = (area.w / gauges.len() as f64).min(WIDEST);
    for (place, gauge) in gauges.iter().enumerate() {
        let x = area.x + place as f64 * width + PADDING;
        let dial = Rect::new(x, area.middle().y - DIAL_HEIGHT / 2.0, gauge.dial_width(width), DIAL_HEIGHT);
        let text_width = gauge.text_width(width);
        let text = gauge.wording(text_width, size);
        let ink = match gauge.paint {
            Paint::Bad => Paint::Bad,
            _ if gauge.is_relevant => Paint::Ink,
            _ => Paint::Quiet,
        };
        let mut shapes = gauge.dial(dial);
        shapes.push(Shape::text(dial.at(1.0, 0.5).by(PADDING, 0.0), text, size, ink).fitted(text_width));
        canvas.add(format!("{GAUGE_KEY} {key} {}", gauge.key), Layer::Front, owner, shapes);
    }
}
