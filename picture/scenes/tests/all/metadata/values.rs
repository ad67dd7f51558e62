//! Reads the values back from a picture, and compares each with the node that it is about.

use crate::checks::{CheckResult, require};
use kraftscope_core::id::{NodeId, NodeKind, NodeList, Offset};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::process::Process;
use kraftscope_core::record::{MetadataRecord, TopicConfig};
use kraftscope_core::sim::Sim;
use kraftscope_core::view::records::{MetadataLog, default_log_node, record_type_in, znode};
use kraftscope_core::view::{Health, show_path};
use kraftscope_core::znode::{Data, Path};
use kraftscope_scenes::geometry::Rect;
use kraftscope_scenes::{Form, Item, Paint, Picture};

pub(super) fn check(sim: &Sim, picture: &Picture, item: &Item) -> CheckResult {
    let texts: Vec<&str> = item.texts().map(|(text, _)| text).collect();
    require(holds(sim, picture, item, &texts) == Some(true), || format!("{}: {texts:?}", item.key))
}

fn holds(sim: &Sim, picture: &Picture, item: &Item, texts: &[&str]) -> Option<bool> {
    let store = || MetadataLog::of(sim, default_log_node(sim)?);
    let numbers = numbers(&texts.join(" "));
    Some(match item.key.split(' ').collect::<Vec<_>>()[..] {
        ["record", "line", _] => {
            let (first, last) = range(texts[0]);
            let is_hatched =
                item.shapes.iter().any(|shape| shape.fill == Paint::Hatch && shape.opacity > 0.0);
            let log = store()?;
            let spoken = picture.targets.iter().find(|target| Some(target.area) == area(item, 0))?;
            let is_true = |offset| {
                log.disk.log.get(Offset(offset)).is_some_and(|entry| {
                    let class = record_type_in(sim.world().genesis.settings.release, &entry.body);
                    spoken.label.contains(&format!(", {class}"))
                        && texts.get(2).is_none_or(|text| text.starts_with(class))
                        && describes(sim, log, texts[1], &entry.body, last + 1 - first)
                })
            };
            (first..=last).all(is_true) && is_hatched == (last >= committed(sim).0)
        }
        ["record", "fold", start] if texts[1].contains("snapshot") => {
            start == "0" && store()?.disk.snapshots.latest().is_some()
        }
        ["record", "fold", start] => {
            let start: u64 = start.parse().ok()?;
            let folds =
                picture.items.iter().filter_map(|item| item.key.strip_prefix("record fold ")?.parse().ok());
            let end = lines(picture)
                .map(|(first, ..)| first)
                .chain(folds)
                .filter(|first| *first > start)
                .min()
                .unwrap_or(u64::MAX);
            let mut hidden = store()?.changes().filter(|(offset, _)| (start..end).contains(&offset.0));
            let is_named = if texts[1] == "start-up records" {
                hidden.all(|(_, entry)| is_startup(&entry.body))
            } else {
                hidden.count() as u64 == self::numbers(texts[1]).first().copied().unwrap_or(0)
            };
            is_named && range(texts[0]) == (start, end.min(store()?.disk.log.end().0) - 1)
        }
        ["record", "snapshot", _] => {
            let snapshot = store()?.disk.snapshots.latest()?;
            let log = store()?;
            let is_in_it = |text: &&str| {
                text.contains("more")
                    || snapshot.records.iter().any(|record| describes(sim, log, text, record, 1))
            };
            let live = list(Image::of(&snapshot.records).alive_brokers().iter());
            range(texts[0]).1 + 1 == snapshot.id.end.0
                && texts[2] == format!("live brokers: {live}")
                && texts[3..].iter().all(is_in_it)
        }
        ["record", "tail", _] => {
            let node = NodeId::controller(*numbers.last()? as u16);
            let (first, last) = range(texts[0]);
            !has(sim, node, first) && MetadataLog::of(sim, node)?.disk.log.end().0 == last + 1
        }
        ["bar", _] => {
            let node = item.owner?;
            let bar = area(item, 1)?;
            lines(picture).all(|(_, last, line)| (bar.bottom() >= line.bottom()) == has(sim, node, last))
        }
        ["verdict", ..] => {
            let controllers = sim.world().of_kind(NodeKind::Controller);
            let holders = controllers.filter(|slot| has(sim, slot.id, numbers[0])).count() as u64;
            if texts[0].starts_with("committed up to") {
                numbers[0] + 1 == committed(sim).0 && numbers.get(1).is_none_or(|count| *count == holders)
            } else {
                numbers[0] >= committed(sim).0 && numbers[1] == holders
            }
        }
        ["idle", "controllers", ..] => {
            let node = NodeId::controller(numbers[0] as u16);
            let is_active =
                sim.world().process(node).and_then(Process::control).is_some_and(|it| it.is_active());
            default_log_node(sim) == Some(node) && is_active == texts[0].starts_with("written by")
        }
        ["record", "copy", ..] => copy(sim, item, texts)?,
        ["fact" | "idle", node, ..] if node.starts_with("broker") => status(sim, item.owner?, texts[0])?,
        ["record", "path", path] => show_path(Path::parse(path)?, &sim.world().names()).ends_with(texts[0]),
        ["record", "value", path] => stored(sim, Path::parse(path)?, item, texts[0]),
        ["record", "remark", path] if texts[0].starts_with("watched by") => {
            let mut watchers = znode(sim, Path::parse(path)?)?.watchers;
            watchers.sort();
            watchers.dedup();
            let controller = sim.world().active_controller().map(|node| u64::from(node.number()));
            let named = if numbers.is_empty() { Vec::from_iter(controller) } else { numbers };
            watchers.iter().map(|node| u64::from(node.number())).eq(named)
        }
        ["record", "remark", path] if !numbers.is_empty() => {
            u64::from(znode(sim, Path::parse(path)?)?.stat.version) == *numbers.last()?
        }
        ["more", "brokers"] => {
            let cards = picture.items.iter().filter(|item| item.key.starts_with("figure broker")).count();
            numbers[0] as usize + cards == sim.world().of_kind(NodeKind::Broker).count()
        }
        _ => true,
    })
}

const fn is_startup(record: &MetadataRecord) -> bool {
    matches!(
        record,
        MetadataRecord::LeaderChange { .. }
            | MetadataRecord::KRaftVersion { .. }
            | MetadataRecord::Voters { .. }
            | MetadataRecord::Config { topic: None, .. }
            | MetadataRecord::RegisterBroker { .. }
            | MetadataRecord::BrokerRegistrationChange { fenced: Some(false), .. }
    )
}

fn numbers(text: &str) -> Vec<u64> {
    text.split(|c: char| !c.is_ascii_digit()).filter_map(|digits| digits.parse().ok()).collect()
}

fn range(text: &str) -> (u64, u64) {
    let numbers = numbers(text);
    (numbers[0], numbers[numbers.len() - 1])
}

fn area(item: &Item, shape: usize) -> Option<Rect> {
    if let Form::Box(area, _) = item.shapes[shape].form { Some(area) } else { None }
}

/// The first and last offset of each line of records, and its box.
fn lines(picture: &Picture) -> impl Iterator<Item = (u64, u64, Rect)> {
    picture.items.iter().filter(|item| item.key.starts_with("record line")).filter_map(|item| {
        let (first, last) = range(item.texts().next()?.0);
        Some((first, last, area(item, 0)?))
    })
}

fn list(nodes: impl Iterator<Item = NodeId>) -> String {
    let numbers: Vec<String> = nodes.map(|node| node.number().to_string()).collect();
    if numbers.is_empty() { "∅".to_owned() } else { numbers.join(", ") }
}

pub(super) fn committed(sim: &Sim) -> Offset {
    let quorums = sim.world().slots.iter().filter_map(|slot| slot.process.as_ref()?.quorum());
    quorums.map(|quorum| quorum.committed()).max().unwrap_or_default()
}

/// Whether a node has the record that the drawn log has at this offset.
fn has(sim: &Sim, node: NodeId, offset: u64) -> bool {
    let log = |node| &MetadataLog::of(sim, node).expect("a log").disk.log;
    let drawn = log(default_log_node(sim).expect("a controller")).get(Offset(offset));
    offset < log(node).start().0 || (drawn.is_some() && log(node).get(Offset(offset)) == drawn)
}

/// Whether every field in a text such as `leader 3 · ISR 1, 3` has this value.
fn has_fields(
    text: &str,
    leader: Option<Option<NodeId>>,
    [isr, elr, replicas]: [Option<NodeList>; 3],
) -> bool {
    text.split(" · ").all(|field| match field.split_once(' ').unwrap_or_default() {
        ("no", "leader") => leader == Some(None),
        ("leader", value) => list(leader.flatten().into_iter()) == value,
        ("ISR", value) => isr.is_some_and(|isr| list(isr.sorted().iter()) == value),
        ("ELR", value) => elr.is_some_and(|elr| list(elr.sorted().iter()) == value),
        ("replicas", value) => replicas.is_some_and(|replicas| list(replicas.iter()) == value),
        _ => ["other fields", "log directories"].contains(&field) && replicas.is_none(),
    })
}

fn describes(sim: &Sim, log: MetadataLog<'_>, title: &str, record: &MetadataRecord, count: u64) -> bool {
    let (name, fields) = title.split_once(": ").unwrap_or_default();
    let is_about =
        |node: NodeId, word| numbers(title).contains(&node.number().into()) && title.contains(word);
    match *record {
        MetadataRecord::Partition { .. } | MetadataRecord::PartitionChange { .. } if count > 1 => {
            numbers(title) == [count]
        }
        MetadataRecord::Partition { partition, registration: new } => {
            name == log.names(sim).show(partition)
                && has_fields(fields, Some(new.leader), [Some(new.isr), None, Some(new.replicas)])
        }
        MetadataRecord::PartitionChange { partition, change } => {
            name == log.names(sim).show(partition)
                && has_fields(fields, change.leader, [change.isr, change.elr, change.replicas])
        }
        MetadataRecord::RegisterBroker { broker, .. } => is_about(broker, " registered"),
        MetadataRecord::BrokerRegistrationChange { broker, fenced, .. } => is_about(
            broker,
            fenced.map_or("shutting down", |fenced| if fenced { " fenced" } else { " unfenced" }),
        ),
        MetadataRecord::LeaderChange { leader, .. } => is_about(leader, "elected"),
        MetadataRecord::ProducerIds { broker, .. } => is_about(broker, "IDs"),
        MetadataRecord::Topic { name, .. } => title == format!("Topic {name} created"),
        MetadataRecord::Config { key, value, .. } => {
            fields == format!("{}={}", key.names().0, key.show(value))
        }
        MetadataRecord::KRaftVersion { level } => numbers(title) == [u64::from(level)],
        _ => numbers(title).is_empty(),
    }
}

/// The committed state, replayed from the store.
fn truth(sim: &Sim) -> Option<Image> {
    let Some(node) = default_log_node(sim) else { return sim.world().truth().cloned() };
    let disk = MetadataLog::of(sim, node)?.disk;
    let mut image = disk.snapshots.latest().map(|snapshot| Image::of(&snapshot.records)).unwrap_or_default();
    for (_, entry) in disk.log.iter(disk.snapshots.latest_id().map_or(Offset(0), |id| id.end), committed(sim))
    {
        image.apply(&entry.body);
    }
    Some(image)
}

/// A value is the broker's own, and is red exactly if the committed state has another.
fn copy(sim: &Sim, item: &Item, texts: &[&str]) -> Option<bool> {
    let broker = sim.world().process(item.owner?)?.broker()?;
    let [name, value] = *texts else { return None };
    let names = default_log_node(sim)
        .and_then(|node| MetadataLog::of(sim, node))
        .map_or_else(|| sim.world().names(), |log| log.names(sim));
    if name == "controller" {
        return Some(
            value
                == broker
                    .controller()
                    .map_or("unknown".to_owned(), |node| node.to_string().replace('-', " ")),
        );
    }
    if value.contains("Raft") || value == "has no replica" {
        let replica =
            names.partition(name).ok().and_then(|partition| broker.replicas.rafts()?.group(partition));
        return Some(
            numbers(value)
                == Vec::from_iter(
                    replica.and_then(|group| group.leader()).map(|node| u64::from(node.number())),
                ),
        );
    }
    let is_in = |image: &Image| {
        let brokers = |fenced| list(image.brokers.iter().filter(|it| it.1.fenced == fenced).map(|it| *it.0));
        if name == "live brokers" {
            return value
                == format!("{} · fenced {}", brokers(false), brokers(true)).trim_end_matches(" · fenced ∅");
        }
        if let Some(topic) = names.0.iter().position(|topic| topic.as_str() == name) {
            let topic = image.topics.get(&kraftscope_core::id::TopicId(topic as u16));
            let mut keys = TopicConfig::LOG_SETTINGS
                .into_iter()
                .chain([TopicConfig::MinInsyncReplicas, TopicConfig::UncleanLeaderElectionEnable]);
            return keys.any(|key| {
                let own = topic.and_then(|topic| topic.config(key));
                value
                    == key.names().0.to_owned()
                        + &own.map_or(": default".to_owned(), |own| format!("={}", key.show(own)))
            });
        }
        match names.partition(name).ok().and_then(|partition| image.partitions.get(&partition)) {
            Some(own) => has_fields(value, Some(own.leader), [Some(own.isr), None, Some(own.replicas)]),
            None => value == "unknown",
        }
    };
    Some(
        name.ends_with('…')
            || (is_in(&broker.image) && is_in(&truth(sim)?) != (item.shapes[0].fill == Paint::BadBed)),
    )
}

fn status(sim: &Sim, node: NodeId, text: &str) -> Option<bool> {
    let broker = sim.world().process(node).and_then(Process::broker);
    let log = || MetadataLog::of(sim, node).map(|log| &log.disk.log);
    let last = |end: Offset| end.0.checked_sub(1).map_or("–".to_owned(), |last| last.to_string());
    let leaders = |image: &Image| {
        image.partitions.iter().map(|(id, it)| (*id, it.leader, it.isr.sorted())).collect::<Vec<_>>()
    };
    Some(match text.split(' ').collect::<Vec<_>>()[..] {
        ["down"] | [.., "memory"] => sim.world().health(node) == Health::Down,
        ["frozen"] => sim.world().health(node) == Health::Paused,
        ["fetched", fetched, _, _, applied] => {
            fetched == last(log()?.end()) && applied == last(broker?.applied())
        }
        ["applied", applied] => applied == last(broker?.applied()),
        [.., "ends", "at", end] => end == last(log()?.end()),
        ["has", "not", "fetched", offsets] => {
            let (first, last) = range(offsets);
            !has(sim, node, first)
                && first <= log()?.end().0
                && last + 1 == MetadataLog::of(sim, default_log_node(sim)?)?.disk.log.end().0
        }
        ["has", offsets, ..] => range(offsets) == (broker?.applied().0, log()?.end().0 - 1),
        [.., "snapshot"] => log()?.end() < MetadataLog::of(sim, default_log_node(sim)?)?.disk.log.start(),
        ["up", "to", "date"] => leaders(&broker?.image) == leaders(&truth(sim)?),
        [.., "follows"] => sim.world().active_controller() == Some(node),
        [.., "stale"] => {
            *broker?.image != truth(sim)? || broker?.controller() != sim.world().active_controller()
        }
        ["acts", ..] => broker?.replicas.partitions().values().any(|replica| replica.is_leader()),
        ["leads", partition] => {
            broker?.replicas.partition(sim.world().names().partition(partition).ok()?)?.is_leader()
        }
        [.., "controller"] => {
            broker?.zookeeper()?.controller.is_active()
                && text.starts_with("deposed") != (sim.world().active_controller() == Some(node))
        }
        _ => text == "cut off",
    })
}

fn stored(sim: &Sim, path: Path, item: &Item, text: &str) -> bool {
    let Some(znode) = znode(sim, path) else { return text.ends_with("deleted") || text == "does not exist" };
    let has_heart = item.shapes.iter().any(|shape| matches!(shape.form, Form::Icon(..)));
    let is_true = match &znode.data {
        Data::Node(node) | Data::ProducerIds { broker: node, .. } => {
            text == format!("broker {}", node.number())
        }
        Data::Epoch(epoch) => text == epoch.to_string(),
        Data::State(state) => has_fields(text, Some(state.leader), [Some(state.isr), None, None]),
        Data::Topic(topic) if topic.partitions.len() > 1 => numbers(text) == [topic.partitions.len() as u64],
        Data::Topic(topic) => has_fields(text, None, [None, None, Some(topic.partitions[0].replicas)]),
        Data::Config(settings) => settings
            .iter()
            .all(|(key, value)| text.contains(&format!("{}={}", key.names().0, key.show(*value)))),
        Data::ChangedTopic(topic) => text == sim.world().names().name(*topic),
        _ => path.to_string().ends_with(text),
    };
    is_true && has_heart == znode.owner.is_some()
}
