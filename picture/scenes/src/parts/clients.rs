//! The cards of clients, and what limits do to them: a throttle, a slow batch, and a record that cannot be read.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card::Card;
use crate::parts::facts::Fact;
use crate::parts::gauges::severity;
use crate::parts::{self, small_record};
use crate::picture::icons::CROSS;
use crate::picture::{Layer, Paint, Shape};
use crate::state::insight::Insight;
use crate::state::partitions::{crowned, high_watermark};
use kraftscope_core::beats::Subject;
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::time::Span;
use kraftscope_core::view::{ConsumerView, Health, PartitionView, ProducerView, ReplicaRole};
use kraftscope_core::wire::Api;
use kraftscope_words::Sign;
use kraftscope_words::caption::rounded;

/// The diameter of the sign on an unreadable record, and the scale of its cross.
const BADGE: f64 = 18.0;
const BADGE_ICON: f64 = 0.6;
/// The most lost records that a producer's card names.
const MAX_NAMED: u32 = 3;

/// What holds this client up at the moment if it is running, and how much of the bar under it is filled.
fn holdup(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    id: NodeId,
    health: Health,
) -> Option<(Fact, Option<f64>)> {
    if health != Health::Up {
        return None;
    }
    let machine = scene.machine(id)?;
    let throttle = rounded(machine.throttled_until.since(scene.time));
    let (text, paint, progress) = match (machine.stuck_at, machine.task) {
        (Some((_, offset)), _) => (canvas.stage.count("stuck", offset), Paint::Bad, None),
        _ if throttle > Span::ZERO => (
            canvas.stage.count("throttled", canvas.stage.words.span(throttle)),
            Paint::Warning,
            Some(severity(throttle)),
        ),
        (_, Some((since, end))) => {
            let done = 1.0 - parts::remaining(since, end, scene.time);
            (canvas.stage.text("processing"), Paint::Consumer, Some(done))
        }
        _ => return None,
    };
    Some((Fact::new(text, paint), progress))
}

/// Whether a consumer is working through a batch, as opposed to being blocked.
pub(crate) fn is_processing(scene: &Scene<'_, '_>, id: NodeId) -> bool {
    scene.machine(id).is_some_and(|machine| machine.task.is_some() && machine.stuck_at.is_none())
}

/// A client's card with its name and what holds it up.
pub(crate) fn client(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, id: NodeId, health: Health) -> Card {
    let mut card = Card::new(id, health, canvas.name(id), parts::tone(id));
    if scene.is_peer(id) {
        card.facts.push(scene.contact(id));
    } else if scene.belief.is_some()
        && scene.stage.subject.partitions(scene.view).all(|row| row.leader.is_none())
    {
        card.facts.push(Fact::new(canvas.stage.text("row.leader-unknown"), Paint::Bad));
    }
    if let Some((fact, progress)) = holdup(scene, canvas, id, health) {
        card.progress = progress.map(|fraction| (fraction, fact.paint));
        card.facts.push(fact);
    }
    if let Some(reply) = scene.stage.viewer.replies.iter().find(|reply| reply.client == id) {
        card.facts.push(Fact::new(&reply.text, if reply.is_error { Paint::Bad } else { Paint::Quiet }));
    }
    card
}

/// Names a producer's lost records, if they are few. The logs have no room for one whose offset is in use again.
fn lost_values(scene: &Scene<'_, '_>, insight: &Insight) -> Option<String> {
    let values = Vec::from_iter(insight.losses.iter().map(|loss| scene.stage.words.record(loss.value)));
    let is_nameable = insight.lost <= MAX_NAMED && !values.is_empty() && !values.iter().any(String::is_empty);
    is_nameable.then(|| scene.stage.count("acked.lost.named", values.join(", ")))
}

/// Names the records that a producer with `acks=0` has sent in vain. It has no other sign of them.
fn unstored_values(scene: &Scene<'_, '_>, producer: NodeId, insight: &Insight) -> Option<Fact> {
    let mut requests = scene.view.flights.iter().filter(|flight| flight.from == producer);
    if scene.belief.is_some() || requests.any(|flight| flight.api == Api::Produce.name()) {
        return None;
    }
    let values = Vec::from_iter(insight.unstored.iter().map(|value| scene.stage.words.record(*value)));
    let count = scene.stage.count("sent.unstored.brief", values.len());
    let is_nameable = values.len() <= MAX_NAMED as usize && !values.iter().any(String::is_empty);
    let text =
        if is_nameable { scene.stage.count("sent.unstored", values.join(", ")) } else { count.clone() };
    (!values.is_empty()).then(|| Fact::new(text, Paint::Bad).or_brief(count))
}

/// A producer's card.
pub(crate) fn producer(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, producer: &ProducerView) -> Card {
    let mut card = client(scene, canvas, producer.id, producer.health);
    if scene.is_peer(producer.id) {
        return card;
    }
    if scene.stage.is_plain() {
        card.facts.push(Fact::new(scene.stage.words.tell("welcome.producer.role", &[]), Paint::Quiet));
        return card;
    }
    if let Some(name) = producer.outside.filter(|name| !name.is_empty()) {
        card.title = name.to_string();
    }
    if scene.shows(Sign::Acks) {
        card.facts.push(Fact::new(canvas.stage.acks(producer.acks), Paint::Quiet));
    }
    let insight = scene.insight(producer.id);
    let mut count = if producer.acks == Acks::Zero && scene.belief.is_none() {
        Fact::new(canvas.stage.count("sent", insight.created.saturating_sub(producer.queued)), Paint::Ink)
    } else {
        acknowledged(scene, canvas, producer.acknowledged)
    };
    let losses = insight.lost;
    if losses > 0 {
        count.paint = Paint::Ink;
    }
    // A stopped producer has no counts and no transaction.
    let is_running = producer.health != Health::Down;
    card.facts.extend(is_running.then_some(count));
    if losses > 0 {
        // A producer that has restarted counts its acknowledgements from zero.
        let key = if losses <= producer.acknowledged { "acked.lost" } else { "acked.lost.brief" };
        let lost = Fact::new(canvas.stage.count(key, losses), Paint::Bad);
        card.facts.push(lost.or_brief(canvas.stage.count("acked.lost.brief", losses)));
        card.facts.extend(lost_values(scene, &insight).map(|text| Fact::new(text, Paint::Bad)));
    }
    if is_running {
        card.facts.extend(unstored_values(scene, producer.id, &insight));
        card.facts.extend(parts::transaction(canvas, producer).map(Fact::from));
    }
    let waiting = producer.queued + producer.in_flight.iter().map(|batch| batch.count).sum::<u32>();
    if waiting > 0 {
        // Followers can copy a record before its acknowledgement arrives, which would look like `acks=all`.
        let mut responses = scene.view.flights.iter().filter(|flight| flight.to == producer.id);
        let is_answered =
            producer.acks != Acks::All && responses.any(|flight| flight.api == Api::Produce.name());
        let text = if is_answered {
            canvas.stage.count("waiting.answered", waiting)
        } else {
            waiting_text(scene, producer.id, waiting)
        };
        card.facts.push(Fact::new(text, Paint::Producer).or_brief(canvas.stage.count("waiting", waiting)));
    }
    let cached = cached_leader(scene, producer.id);
    card.facts.extend(cached.and_then(|cached| outdated_leader(scene, canvas, producer.id, cached)));
    if producer.failed > 0 {
        card.facts.push(Fact::new(canvas.stage.count("failed", producer.failed), Paint::Bad));
    }
    card.facts.extend(idempotence(scene, producer.id).map(|text| Fact::new(text, Paint::Quiet)));
    card
}

/// `2 waiting`. Where the user sends the records, a single one is named, because no log may have it yet.
fn waiting_text(scene: &Scene<'_, '_>, producer: NodeId, count: u32) -> String {
    let insight = scene.insight(producer);
    match insight.waiting_value {
        Some(value) if count == 1 && insight.has_send_button && !value.is_empty() => {
            scene.stage.count("waiting.named", scene.stage.words.record(value))
        }
        _ => scene.stage.count("waiting", count),
    }
}

/// Says that idempotence is off, where no lesson's text does.
fn idempotence(scene: &Scene<'_, '_>, producer: NodeId) -> Option<String> {
    let insight = scene.insight(producer);
    (insight.lacks_idempotence && insight.has_send_button).then(|| scene.stage.text("idempotence-off"))
}

fn acknowledged(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, count: u32) -> Fact {
    if !scene.stage.names_acknowledgements() {
        return Fact::new(canvas.stage.count("written", count), Paint::Ink);
    }
    let [key, brief] = if counts_other_partitions(scene) {
        ["acked.total", "acked.total.brief"]
    } else {
        ["acknowledged", "acked"]
    };
    Fact::new(canvas.stage.count(key, count), Paint::Ok).or_brief(canvas.stage.count(brief, count))
}

/// Whether the scene shows a whole cluster with several partitions.
fn is_overview(scene: &Scene<'_, '_>) -> bool {
    scene.stage.subject == Subject::Cluster && scene.partition.is_none()
}

/// Whether the counts of clients can include partitions that the scene does not show.
fn counts_other_partitions(scene: &Scene<'_, '_>) -> bool {
    let shown = scene.partition;
    shown.is_some() && Subject::Logs.partitions(scene.view).any(|row| Some(row.partition) != shown)
}

/// The leader in a producer's metadata. It is withheld while a question offers that broker, if it is a replaced leader
/// that still accepts writes, because the producer's wire would point at the answer.
pub(crate) fn cached_leader(scene: &Scene<'_, '_>, producer: NodeId) -> Option<NodeId> {
    let cached = scene.insight(producer).cached_leader?;
    let is_zombie = |row: &PartitionView| {
        let mut leaders = row.copies.iter().filter(|copy| copy.role == ReplicaRole::Leader);
        crowned(row) != Some(cached) && leaders.any(|copy| copy.broker == cached && copy.health == Health::Up)
    };
    let is_withheld = scene.stage.marks.guesses.iter().any(|guess| guess.offers(cached))
        && scene.stage.subject.partitions(scene.view).any(is_zombie);
    (!is_withheld).then_some(cached)
}

/// The leader in a producer's metadata, if another broker has taken over.
fn outdated_leader(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    producer: NodeId,
    cached: NodeId,
) -> Option<Fact> {
    let leader = crowned(scene.stage.subject.partitions(scene.view).next()?)?;
    // A producer whose write goes to the new leader in this beat has learned of it.
    let mut ends =
        scene.script.messages.iter().map(|message| [message.trip.from.node(), message.trip.to.node()]);
    let has_learned = ends.any(|ends| ends == [Some(producer), Some(leader)]);
    if leader == cached || has_learned || !scene.shows(Sign::Acks) || is_overview(scene) {
        return None;
    }
    let fact = Fact::new(canvas.stage.count("cached-leader", canvas.stage.words.node(cached)), Paint::Bad);
    Some(fact.or_brief(canvas.stage.count("cached-leader.brief", cached.number())))
}

/// A consumer's card, with its position in `partition`.
pub(crate) fn consumer(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    consumer: &ConsumerView,
    partition: Option<TopicPartition>,
) -> Card {
    let mut card = client(scene, canvas, consumer.id, consumer.health);
    if scene.is_peer(consumer.id) {
        return card;
    }
    if scene.stage.is_plain() {
        card.facts.push(Fact::new(scene.stage.words.tell("welcome.consumer.role", &[]), Paint::Quiet));
        return card;
    }
    if scene.machine(consumer.id).is_some()
        && !is_overview(scene)
        && let Some(lag) = lag(scene, consumer)
    {
        card.facts
            .push(Fact::new(canvas.stage.count("lag", lag), if lag > 0 { Paint::Bad } else { Paint::Quiet }));
    }
    // A label covers the last line, and what sets this consumer apart should stay in view.
    if consumer.reads_committed {
        card.facts.push(Fact::new("read_committed", Paint::Quiet));
    }
    card.facts.extend(
        consumer.rack_name.map(|rack| Fact::new(canvas.stage.count("cluster.rack", rack), Paint::Quiet)),
    );
    let count = if counts_other_partitions(scene) {
        Fact::new(canvas.stage.count("has-read.total", consumer.consumed), Paint::Ink)
            .or_brief(canvas.stage.count("has-read", consumer.consumed))
    } else {
        Fact::new(canvas.stage.count("has-read", consumer.consumed), Paint::Ink)
    };
    card.facts.extend(since_start(scene, canvas, consumer, count));
    let skipped = scene.insight(consumer.id).skipped_count(partition);
    if skipped > 0 {
        let fact = Fact::new(canvas.stage.count("has-skipped.long", skipped), Paint::Warning);
        card.facts.push(fact.or_brief(canvas.stage.count("has-skipped", skipped)));
    }
    if is_overview(scene) {
        card.facts.push(backlog(scene, consumer));
    } else if let Some((_, offset)) = consumer.positions.iter().find(|position| Some(position.0) == partition)
    {
        let mark = if scene.shows(Sign::Readers) { "▼ " } else { "" };
        let [text, brief] = ["next-offset", "next-offset.brief"]
            .map(|key| format!("{mark}{}", canvas.stage.count(key, offset)));
        card.facts.push(Fact::new(text, Paint::Consumer).or_brief(brief));
    } else if consumer.health == Health::Down {
        let offsets = scene.view.groups.iter().filter(|group| Some(group.group) == consumer.group);
        let saved = offsets.flat_map(|group| &group.offsets).find(|entry| Some(entry.0) == partition);
        card.facts.extend(
            saved.map(|entry| Fact::new(canvas.stage.count("saved-offset", entry.1), Paint::Consumer)),
        );
    } else if let Some(partition) = partition
        && consumer.membership.as_ref().is_some_and(|membership| !membership.owned.contains(&partition))
    {
        card.facts.push(Fact::new(canvas.stage.text("not-assigned"), Paint::Quiet));
    }
    card
}

/// The committed records that a consumer has yet to read. It can own partitions before it has positions in them.
fn backlog(scene: &Scene<'_, '_>, consumer: &ConsumerView) -> Fact {
    let stage = scene.stage;
    let counts = stage.subject.partitions(scene.view).filter_map(|row| {
        let (_, position) = consumer.positions.iter().find(|(partition, _)| *partition == row.partition)?;
        let unread = *position..high_watermark(row);
        // A consumer passes the entries of Raft leaders only together with the next record.
        let cells = row.shown().into_iter().flat_map(|copy| &copy.log.cells);
        let no_ops = cells.filter(|cell| unread.contains(&cell.offset) && small_record::is_no_op(cell));
        Some(unread.end.0.saturating_sub(position.0 + no_ops.count() as u64))
    });
    match counts.reduce(|sum, count| sum + count) {
        None => {
            let owned = consumer.membership.as_ref().map_or(0, |membership| membership.owned.len());
            Fact::new(stage.count("member.reading", owned), Paint::Quiet)
                .or_brief(stage.count("member.reading.short", owned))
        }
        Some(0) => Fact::new(stage.text("cluster.no-lag"), Paint::Quiet),
        Some(count) => Fact::new(stage.count("cluster.unread", count), Paint::Consumer),
    }
}

/// A consumer's `count` of records, which is in its memory: a stopped one has none, and once any has restarted, all
/// say so.
pub(crate) fn since_start(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    consumer: &ConsumerView,
    count: Fact,
) -> Option<Fact> {
    if consumer.health == Health::Down {
        return None;
    }
    if !scene.machines.iter().any(|machine| machine.insight.has_restarted) {
        return Some(count);
    }
    let fact = Fact::new(canvas.stage.count("has-read.restarted", consumer.consumed), count.paint);
    Some(fact.or_brief(canvas.stage.count("has-read.restarted.brief", consumer.consumed)))
}

/// A consumer's lag in those partitions of the scene that it reads. As in the Group scene, it is counted from the
/// committed offset, or from the position if there is none.
fn lag(scene: &Scene<'_, '_>, consumer: &ConsumerView) -> Option<u64> {
    let group = scene.view.groups.iter().rfind(|group| Some(group.group) == consumer.group);
    let lags = scene.stage.subject.partitions(scene.view).filter_map(|row| {
        let position = consumer.positions.iter().find(|entry| entry.0 == row.partition)?;
        let committed = group.and_then(|group| group.offsets.iter().find(|entry| entry.0 == row.partition));
        Some(high_watermark(row).0.saturating_sub(committed.unwrap_or(position).1.0))
    });
    lags.reduce(|sum, lag| sum + lag)
}

/// Frames each record that a consumer is stuck on, if it is on the stage.
pub(crate) fn unreadable_records(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>) {
    for machine in scene.machines {
        let slot = machine.stuck_at.and_then(|(partition, offset)| {
            let row = scene.view.partitions.iter().find(|row| row.partition == partition)?;
            let replica = crate::picture::place::Replica { partition, broker: row.shown()?.broker };
            canvas.cells.iter().copied().find(|cell| cell.replica == replica && cell.offset == offset)
        });
        let Some(slot) = slot else { continue };
        let side = BADGE.min(slot.area.h / 2.0);
        // In the Log scene, a record has its age along its top edge.
        let lift = if matches!(scene.stage.subject, Subject::Log(_)) { side / 2.0 - 1.0 } else { 0.0 };
        let corner = slot.area.at(1.0, 0.0).by(0.0, -lift);
        let shapes = vec![
            Shape::rect(slot.area, 7.0, Paint::None).edged(Paint::Bad, 3.5),
            Shape::rect(Rect::around(corner, side, side), side / 2.0, Paint::Bad),
            Shape::icon(CROSS, corner, BADGE_ICON * side / BADGE, Paint::Panel),
        ];
        canvas.add(format!("unreadable {}", machine.node), Layer::Marker, Some(slot.replica.broker), shapes);
        canvas.explain(machine.node, |canvas| canvas.stage.count("say.unreadable", slot.offset));
    }
}
