//! The lines of a run's final state. Each stands alone, and none displaces another.

use super::finding::{Finding, Notice, Study, Topic, count};
use super::{controllers, stops};
use kraftscope_core::account::{self, NOTICEABLE, State};
use kraftscope_core::beats::Subject;
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, NodeList};
use kraftscope_core::note::{ChangeReason, LeaderChoice, Note};
use kraftscope_core::quorum::majority;
use kraftscope_core::record::Record;
use kraftscope_core::view::{GroupView, Health, ReplicaRole};

/// The most stopped processes that a sentence names.
const MAX_NAMED_NODES: usize = 7;

pub(super) type Line = fn(&Study<'_>) -> Option<Finding>;

const PARTITION: [Line; 11] = [
    offline,
    reassignment,
    stale_leader,
    single_copies,
    leader,
    truncation,
    isr,
    repeat,
    retention,
    acks,
    spare_replicas,
];
const CLIENTS: [Line; 5] = [unreadable, group, transaction, quota, absence];
const CLUSTER: [Line; 4] = [failed_start, deletion, creation, stopped];

/// What the scene shows comes first.
pub(super) fn findings(study: &Study<'_>) -> Vec<Finding> {
    let of = |lines: &[Line]| Vec::from_iter(lines.iter().map(|line| line(study)));
    let is_deleted = study
        .partition
        .is_some_and(|own| account::partition_status(study.sim(), own).state == State::Deleted);
    let mut partition = if is_deleted { vec![None; PARTITION.len()] } else { of(&PARTITION) };
    if let Some(name) = study.partition.and_then(|own| study.place(own)) {
        for finding in partition.iter_mut().flatten() {
            finding.text =
                study.phrase("word.in", &[("partition", name.clone()), ("text", finding.text.clone())]);
        }
    }
    let mut sections = [partition, of(&controllers::LINES), of(&CLIENTS), of(&CLUSTER)];
    match study.subject {
        Subject::Quorum | Subject::METADATA => sections.swap(0, 1),
        Subject::Group(_) => sections[..3].rotate_right(1),
        _ => {}
    }
    let lines = sections.into_iter().flatten().enumerate();
    lines.filter_map(|(place, line)| Some(Finding { topic: Topic::State(place), ..line? })).collect()
}

fn listing(study: &Study<'_>, key: &str, nodes: NodeList) -> Option<Finding> {
    nodes.first()?;
    Some(study.finding(key, &[("nodes", study.words.list(nodes.sorted().as_slice())), count(nodes.len())]))
}

/// The verdict on one run reports its stopped writes instead. Two runs can both have those, for different reasons.
fn offline(study: &Study<'_>) -> Option<Finding> {
    if !study.is_offline() {
        return None;
    }
    Some(study.finding("offline", &[]).noticed(Notice::Compared))
}

fn single_copies(study: &Study<'_>) -> Option<Finding> {
    let row = study.row()?;
    // A copy that is on its way is no risk.
    let status = account::partition_status(study.sim(), row.partition);
    let is_copying = !status.is_stopped() && (row.isr.len() > 1 || study.lanes()?.isr.is_empty());
    let (holder, records) = account::single_copies(study.sim(), row.partition)?;
    (records > 0 && !is_copying).then(|| {
        study
            .finding("single", &[count(records), study.node(holder)])
            .because(study.say("rule.one-copy", &[]))
    })
}

fn stale_leader(study: &Study<'_>) -> Option<Finding> {
    let leader = account::leader(study.sim(), study.partition?)?;
    let mut others =
        study.row()?.copies.iter().filter(|copy| copy.broker != leader && copy.health == Health::Up);
    let stale = others.find(|copy| copy.role == ReplicaRole::Leader && copy.isr.contains(leader))?;
    let args = [study.node(leader), study.other(stale.broker)];
    Some(study.finding("stale", &args).noticed(Notice::Stated).because(study.say("stale.why", &args)))
}

fn reassignment(study: &Study<'_>) -> Option<Finding> {
    let row = study.row()?;
    if row.adding.is_empty() && row.removing.is_empty() {
        let has_moved = !study.lanes()?.replicas.first()?.nodes.same_members(&row.replicas);
        return if has_moved { listing(study, "moved", row.replicas) } else { None };
    }
    let awaited =
        row.replicas.iter().filter(|node| !row.isr.contains(*node) && !row.removing.contains(*node));
    listing(study, "moving.waits", awaited.collect())
}

fn leader(study: &Study<'_>) -> Option<Finding> {
    let own = study.partition?;
    let node = account::leader(study.sim(), own)?;
    let mut leaders = Vec::from_iter(study.lanes()?.leader.iter().filter_map(|tenure| tenure.nodes.first()));
    let leadership = study.account.leadership(own);
    let is_reelected = leaders.windows(2).any(|pair| pair[0] == pair[1]);
    leaders.dedup();
    // A deposed controller can choose leaders that never take over.
    leaders.truncate(leadership.changes as usize + 1);
    let args = [study.node(node), count(leaders.len().saturating_sub(1))];
    let first = study.lanes()?.leader.first()?;
    let key = match leaders.len() {
        ..=1 if first.start == study.run.start && first.nodes.is_empty() => "leader",
        ..=1 if is_reelected => "leader.again",
        ..=1 => return Some(study.finding("leader.stays", &args).noticed(Notice::Compared)),
        2 => "leader",
        _ => "leader.several",
    };
    let reason = match leadership.appointment {
        Some((LeaderChoice::Unclean, _)) => {
            return Some(
                study
                    .finding("unclean", &args)
                    .noticed(Notice::Stated)
                    .because(study.say("rule.unclean", &[])),
            );
        }
        Some((_, ChangeReason::ControlledShutdown)) => Some(study.say("leader.handover", &[])),
        _ => study
            .account
            .disruption(own)
            .map(|(node, other)| study.say("disrupted", &[study.node(node), study.other(other)])),
    };
    Some(study.finding(key, &args).because(reason).noticed(Notice::Drawn))
}

fn truncation(study: &Study<'_>) -> Option<Finding> {
    let rejoining = study.account.rejoining(study.partition?)?;
    let args = [study.node(rejoining.broker), count(Record::count_of(&rejoining.truncation?.records))];
    Some(study.finding("diverged", &args).because(study.say("rule.diverged", &[])))
}

fn isr(study: &Study<'_>) -> Option<Finding> {
    let tenures = &study.lanes()?.isr;
    let last = tenures.last()?.nodes;
    let replicas = study.row()?.replicas;
    let has_changed =
        |node: &NodeId| tenures.iter().any(|it| it.nodes.contains(*node) != last.contains(*node));
    let changed = |is_member: bool| {
        replicas.iter().filter(has_changed).filter(|node| last.contains(*node) == is_member).collect()
    };
    let left = listing(study, "left", changed(false))
        .map(|it| it.because(spare_replicas(study).map(|spare| spare.text)));
    let joined =
        || Some(listing(study, "joined.several", changed(true))?.because(study.say("rule.rejoin", &[])));
    Some(left.or_else(joined)?.noticed(Notice::Drawn))
}

fn repeat(study: &Study<'_>) -> Option<Finding> {
    let finding =
        || study.finding("once", &[]).noticed(Notice::Stated).because(study.say("rule.idempotence", &[]));
    study.account.has_recognised_repeat(study.partition?).then(finding)
}

fn retention(study: &Study<'_>) -> Option<Finding> {
    Some(study.finding("expired", &[count(study.account.retained_from(study.partition?)?)]))
}

/// The setting of the main partition's first producer.
fn acks_of(study: &Study<'_>) -> Option<Acks> {
    let id = study.lanes()?.writes.iter().find_map(|(producer, _)| *producer)?;
    study.view.producers.iter().find(|producer| producer.id == id).map(|producer| producer.acks)
}

/// The risk of a weak `acks`, in a run that has got away with it.
fn acks(study: &Study<'_>) -> Option<Finding> {
    let rule = match acks_of(study)? {
        _ if study.account.ledger().lost > 0 => return None,
        Acks::Zero => "rule.acks-0",
        Acks::One if study.row()?.replicas.len() > 1 => "rule.acks-1",
        _ => return None,
    };
    Some(study.finding("risk", &[]).because(study.say(rule, &[])).noticed(Notice::Compared))
}

fn spare_replicas(study: &Study<'_>) -> Option<Finding> {
    let sim = study.sim();
    let row =
        study.row().filter(|row| account::partition_status(sim, row.partition).state == State::Works)?;
    let controller = account::working_controller(sim)?;
    if study
        .lanes()?
        .writes
        .iter()
        .any(|(_, lane)| lane.intervals.last().is_some_and(|it| it.state != State::Works))
    {
        return None;
    }
    let (members, needed) = if study.lanes()?.isr.is_empty() {
        (row.replicas, majority(row.replicas.len()))
    } else {
        (row.isr, row.min_isr)
    };
    let holders = account::reached(sim, account::leader(sim, row.partition)?, members);
    let copies = holders.len();
    let spare = copies.checked_sub(needed)?;
    let is_linked = |node| account::reached(sim, node, holders) == holders;
    // A count does not tell what happens with a broken link, or if a replica outside the ISR may take over.
    let is_certain = match spare {
        0 => !row.unclean_election || copies == row.replicas.len(),
        _ => holders.iter().all(is_linked) && is_linked(controller),
    };
    if !is_certain {
        return None;
    }
    let finding = study.finding(if spare == 0 { "no-spare" } else { "spare" }, &[count(spare)]);
    Some(
        finding
            .because(study.say("copies", &[count(copies), ("min", needed.to_string())]))
            .noticed(Notice::Compared),
    )
}

fn unreadable(study: &Study<'_>) -> Option<Finding> {
    account::notes_after(study.run.history, study.run.start.event).find_map(|log| {
        let Note::RecordUnreadable { offset, .. } = log.note else { return None };
        Some(study.finding("unreadable", &[study.node(log.node?), count(offset)]).noticed(Notice::Stated))
    })
}

fn group(study: &Study<'_>) -> Option<Finding> {
    let shown = study
        .view
        .groups
        .iter()
        .filter(|it| !matches!(study.subject, Subject::Group(name) if name != it.group));
    // A replaced coordinator still has its own view of the group.
    let current = shown.filter(|it| account::leader(study.sim(), it.partition) == Some(it.coordinator));
    let before = study.account.before().view(0);
    let is_same = |view: &GroupView| {
        before.groups.iter().any(|old| old.group == view.group && old.members.len() == view.members.len())
    };
    let memberships = current.map(|view| (view, study.account.membership(view)));
    let (view, group) =
        memberships.min_by_key(|(view, it)| (it.is_settled(), it.departures.is_empty(), is_same(view)))?;
    if let Some(node) = group.stopped {
        return Some(study.finding("members.stopped", &[study.node(node)]));
    }
    if group.is_rebalancing {
        return Some(study.finding("rebalancing", &[]));
    }
    if let Some((node, limit)) = group.departures.iter().find_map(|it| Some((it.consumer, it.missed_poll?))) {
        return Some(study.finding("absent.poll", &[study.node(node), study.span(limit)]));
    }
    let is_new = before.groups.iter().all(|old| old.group != view.group);
    let rule = if is_new && !before.groups.is_empty() { "rule.groups" } else { "rule.group" };
    let finding = study.finding(
        "group",
        &[("group", view.group.to_string()), count(group.members), ("idle", group.idle.to_string())],
    );
    Some(finding.because(study.say(rule, &[])).noticed(if is_same(view) {
        Notice::Compared
    } else {
        Notice::Listed
    }))
}

fn transaction(study: &Study<'_>) -> Option<Finding> {
    if let Some(offset) = study.account.blocked_offset(&study.view, study.row()?) {
        return Some(
            study.finding("transaction.open", &[count(offset)]).because(study.say("rule.transaction", &[])),
        );
    }
    let reason =
        study.account.abort()?.timeout.map(|span| study.say("transaction.timeout", &[study.span(span)]));
    Some(study.finding("transaction.aborted", &[]).because(reason))
}

fn quota(study: &Study<'_>) -> Option<Finding> {
    let (node, span) = study.account.throttling()?;
    Some(study.finding("throttled", &[study.node(node), study.span(span)]).lasting(span))
}

/// The longest time for which a client that is back did not run.
fn absence(study: &Study<'_>) -> Option<Finding> {
    let services = [Topic::Writes, Topic::Reads].into_iter().flat_map(|topic| stops::services(study, topic));
    let gaps = services.flat_map(|service| {
        let pairs = service
            .outline
            .windows(2)
            .filter(|pair| pair[1].state == State::ClientDown && pair[1].end < study.view.now);
        Vec::from_iter(pairs.filter_map(|pair| Some((pair[1].span(), pair[0].client?))))
    });
    let (span, node) = gaps.max().filter(|(span, _)| *span >= NOTICEABLE)?;
    Some(study.finding("away", &[study.node(node), study.span(span)]).lasting(span))
}

fn failed_start(study: &Study<'_>) -> Option<Finding> {
    let brokers = study.account.failed_starts();
    let key = if brokers.len() > 1 { "start-failed.several" } else { "start-failed" };
    Some(study.finding(key, &[study.node(*brokers.first()?), count(brokers.len())]).noticed(Notice::Stated))
}

fn deletion(study: &Study<'_>) -> Option<Finding> {
    let partitions = &study.account.timeline().partitions;
    let ensemble = study.sim().world().ensemble();
    if partitions.keys().any(|own| ensemble.is_some_and(|ensemble| ensemble.is_deleting(own.topic))) {
        return Some(study.finding("deleting", &[]));
    }
    let notes = || account::notes_after(study.run.history, study.run.start.event);
    let (end, deleted) = notes().find_map(|log| match log.note {
        Note::TopicDeleted { topic, .. } => Some((log.time, topic)),
        _ => None,
    })?;
    let delay = notes().find_map(|log| match log.note {
        Note::TopicDeletionWaits { topic, brokers } if topic == deleted && log.time + NOTICEABLE < end => {
            Some([("nodes", study.words.list(brokers.as_slice())), study.span(end.since(log.time))])
        }
        _ => None,
    });
    Some(match delay {
        Some(args) => study.finding("deleted.late", &args).noticed(Notice::Stated),
        None => study.finding("deleted", &[]),
    })
}

fn creation(study: &Study<'_>) -> Option<Finding> {
    let partitions = &study.account.timeline().partitions;
    let created = partitions
        .values()
        .filter(|own| own.leader.first().is_some_and(|it| it.start > study.run.start))
        .count();
    (created > 0).then(|| study.finding("created", &[count(created)]))
}

/// The processes that are not running, which shows a failure that has no other effect.
fn stopped(study: &Study<'_>) -> Option<Finding> {
    let slots = study.sim().world().slots.iter().filter(|slot| slot.health != Health::Up);
    let nodes = Vec::from_iter(
        slots.map(|slot| slot.id).filter(|node| study.account.before().world().health(*node) == Health::Up),
    );
    if nodes.len() > MAX_NAMED_NODES {
        return None;
    }
    Some(listing(study, "down", NodeList::of(&nodes))?.noticed(Notice::Drawn))
}
