//! What limits do to clients: a throttle, a batch that takes time to process, and a record that cannot be read.

use crate::canvas::{Canvas, Scene};
use crate::gauges::severity;
use crate::geometry::Rect;
use crate::lanes::high_watermark;
use crate::parts::{self, CROSS};
use crate::picture::{GAUGE_KEY, Layer, Paint, Shape};
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::time::Span;
use kraftscope_core::view::{ConsumerView, Health, ProducerView};
use kraftscope_core::world::limits::Limit;
use kraftscope_tutorials::Sign;
use kraftscope_words::caption::rounded;

/// What holds a client up.
#[derive(Clone, Debug)]
pub(crate) struct Holdup {
    pub(crate) line: (String, Paint),
    /// How much of the bar under the client is filled, if it has one.
    progress: Option<f64>,
}

/// What holds this client up at the moment, if it is running.
pub(crate) fn holdup(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    (id, health): (NodeId, Health),
) -> Option<Holdup> {
    let machine = scene.machine(id).filter(|_| health == Health::Up)?;
    let throttle = rounded(machine.throttled_until.since(scene.time));
    let (text, paint, progress) = match (machine.stuck_at, machine.task) {
        (Some((_, offset)), _) => (canvas.count("stuck", offset), Paint::Bad, None),
        _ if throttle > Span::ZERO => (
            canvas.count("throttled", canvas.stage.words.span(throttle)),
            Paint::Lead,
            Some(severity(throttle)),
        ),
        (_, Some((since, end))) => {
            let done = 1.0 - parts::remaining(since, end, scene.time);
            (canvas.say("processing"), Paint::Consumer, Some(done))
        }
        _ => return None,
    };
    Some(Holdup { line: (text, paint), progress })
}

/// Whether a consumer is working through a batch, as opposed to being blocked.
pub(crate) fn is_processing(scene: &Scene<'_, '_>, id: NodeId) -> bool {
    scene.machine(id).is_some_and(|it| it.task.is_some() && it.stuck_at.is_none())
}

/// A bar below the bottom edge of a client's `card`.
pub(crate) fn bar(canvas: &mut Canvas<'_>, id: NodeId, card: Rect, holdup: Option<&Holdup>) {
    let Some(&Holdup { line: (_, paint), progress: Some(progress) }) = holdup else { return };
    // On a phone, the countdown comes right below the cards.
    let below = if canvas.narrow { -1.0 } else { 3.0 };
    let track = Rect::new(card.x + 10.0, card.bottom() + below, card.w - 20.0, 5.0);
    let shapes = vec![
        Shape::rect(track, 2.0, Paint::Line),
        Shape::rect(Rect { w: track.w * progress, ..track }, 2.0, paint),
    ];
    canvas.add(format!("{GAUGE_KEY} {id}"), Layer::Front, Some(id), shapes);
}

/// A producer's card.
pub(crate) fn producer(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, area: Rect, producer: &ProducerView) {
    let holdup = holdup(scene, canvas, (producer.id, producer.health));
    let first = holdup.iter().map(|it| it.line.clone()).collect();
    parts::producer(canvas, area, producer, scene.shows(Sign::Acks), first);
    bar(canvas, producer.id, area, holdup.as_ref());
}

/// A consumer's card. `of` is the partition whose position it shows; without one, its lag is that of the whole scene.
pub(crate) fn consumer(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    area: Rect,
    consumer: &ConsumerView,
    of: Option<TopicPartition>,
) {
    let holdup = holdup(scene, canvas, (consumer.id, consumer.health));
    let mut first: Vec<(String, Paint)> = holdup.iter().map(|it| it.line.clone()).collect();
    if let Some(machine) = scene.machine(consumer.id) {
        if let Some(lag) = lag(scene, consumer) {
            first.push((canvas.count("lag", lag), if lag > 0 { Paint::Bad } else { Paint::Quiet }));
        }
        // A phone has room for one line, and the bar already shows that the consumer is processing.
        if area.h < 70.0
            && machine.limit(Limit::ConsumerByteRate).is_none()
            && is_processing(scene, consumer.id)
        {
            first.reverse();
        }
    }
    parts::consumer(canvas, area, consumer, of, first);
    bar(canvas, consumer.id, area, holdup.as_ref());
}

/// A consumer's lag in those partitions of the scene that it reads. As in the Group scene, it is counted from the
/// committed offset, or from the position if there is none.
fn lag(scene: &Scene<'_, '_>, consumer: &ConsumerView) -> Option<u64> {
    let group = scene.view.groups.iter().rfind(|it| Some(it.group) == consumer.group);
    let lags = scene.stage.subject.partitions(scene.view).filter_map(|row| {
        let position = consumer.positions.iter().find(|it| it.0 == row.partition)?;
        let committed = group.and_then(|group| group.offsets.iter().find(|it| it.0 == row.partition));
        Some(high_watermark(row).0.saturating_sub(committed.unwrap_or(position).1.0))
    });
    lags.reduce(|sum, lag| sum + lag)
}

/// Frames each record that a consumer is stuck on, if it is on the stage.
pub(crate) fn unreadable_records(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>) {
    for machine in scene.machines {
        let slot = machine.stuck_at.and_then(|(partition, offset)| {
            let row = scene.view.partitions.iter().find(|row| row.partition == partition)?;
            let replica = crate::place::Replica { partition, broker: row.shown()?.broker };
            canvas.cells.iter().copied().find(|cell| cell.replica == replica && cell.offset == offset)
        });
        let Some(slot) = slot else { continue };
        let corner = slot.area.at(1.0, 0.0).by(-1.0, 1.0);
        let shapes = vec![
            Shape::rect(slot.area, 7.0, Paint::None).edged(Paint::Bad, 3.5),
            Shape::rect(Rect::around(corner, 18.0, 18.0), 9.0, Paint::Bad),
            Shape::icon(CROSS, corner, 0.6, Paint::Panel),
        ];
        canvas.add(format!("unreadable {}", machine.node), Layer::Marker, Some(slot.replica.broker), shapes);
    }
}
