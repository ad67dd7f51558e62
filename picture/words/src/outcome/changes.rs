//! The lines of a run's final state. Each stands alone, and none displaces another.

use super::finding::{Analysis, Finding, Notice, Topic, count};
use super::{controllers, groups, stops};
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

pub(super) type Line = fn(&Analysis<'_>) -> Option<Finding>;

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
const CLIENTS: [Line; 8] =
    [unreadable, groups::commits, groups::coordinator, group, groups::takeover, transaction, quota, absence];
const CLUSTER: [Line; 4] = [failed_start, deletion, creation, stopped];

/// What the scene shows comes first.
pub(super) fn findings(analysis: &Analysis<'_>) -> Vec<Finding> {
    let of = |lines: &[Line]| Vec::from_iter(lines.iter().map(|line| line(analysis)));
    let is_deleted = analysis
        .partition
        .is_some_and(|own| account::partition_status(analysis.sim(), own).state == State::Deleted);
    let mut partition = if is_deleted { vec![None; PARTITION.len()] } else { of(&PARTITION) };
    if let Some(name) = analysis.partition.and_then(|own| analysis.place(own)) {
        for finding in partition.iter_mut().flatten() {
            finding.text =
                analysis.phrase("word.in", &[("partition", name.clone()), ("text", finding.text.clone())]);
        }
    }
    let mut sections = [partition, of(&controllers::LINES), of(&CLIENTS), of(&CLUSTER)];
    match analysis.subject {
        Subject::Quorum | Subject::Metadata => sections.swap(0, 1),
        Subject::Group(_) => sections[..3].rotate_right(1),
        _ => {}
    }
    let lines = sections.into_iter().flatten().enumerate();
    lines.filter_map(|(place, line)| Some(Finding { topic: Topic::State(place), ..line? })).collect()
}

fn listing(analysis: &Analysis<'_>, key: &str, nodes: NodeList) -> Option<Finding> {
    nodes.first()?;
    Some(
        analysis
            .finding(key, &[("nodes", analysis.words.list(nodes.sorted().as_slice())), count(nodes.len())]),
    )
}

/// The verdict on one run reports its stopped writes instead, unless no client is left to be stopped. Two runs can both
/// have those, for different reasons.
fn offline(analysis: &Analysis<'_>) -> Option<Finding> {
    if !analysis.is_offline() {
        return None;
    }
    if analysis.has_lost_clients() {
        return Some(analysis.finding("offline.deserted", &[]).noticed(Notice::Stated));
    }
    Some(analysis.finding("offline", &[]).noticed(Notice::Compared))
}

fn single_copies(analysis: &Analysis<'_>) -> Option<Finding> {
    let row = analysis.row()?;
    // A copy that is on its way is no risk.
    let status = account::partition_status(analysis.sim(), row.partition);
    let is_copying = !status.is_stopped() && (row.isr.len() > 1 || analysis.lanes()?.isr.is_empty());
    let (holder, records) = account::single_copies(analysis.sim(), row.partition)?;
    (records > 0 && !is_copying).then(|| {
        analysis
            .finding("single", &[count(records), analysis.node(holder)])
            .because(analysis.say("rule.one-copy", &[]))
    })
}

fn stale_leader(analysis: &Analysis<'_>) -> Option<Finding> {
    let leader = account::leader(analysis.sim(), analysis.partition?)?;
    let mut others =
        analysis.row()?.copies.iter().filter(|copy| copy.broker != leader && copy.health == Health::Up);
    let stale = others.find(|copy| copy.role == ReplicaRole::Leader && copy.isr.contains(leader))?;
    let args = [analysis.node(leader), analysis.other(stale.broker)];
    Some(analysis.finding("stale", &args).noticed(Notice::Stated).because(analysis.say("stale.why", &args)))
}

fn reassignment(analysis: &Analysis<'_>) -> Option<Finding> {
    let row = analysis.row()?;
    if row.adding.is_empty() && row.removing.is_empty() {
        let has_moved = !analysis.lanes()?.replicas.first()?.nodes.same_members(&row.replicas);
        return if has_moved { listing(analysis, "moved", row.replicas) } else { None };
    }
    let awaited =
        row.replicas.iter().filter(|node| !row.isr.contains(*node) && !row.removing.contains(*node));
    listing(analysis, "moving.waits", awaited.collect())
}

fn leader(analysis: &Analysis<'_>) -> Option<Finding> {
    let own = analysis.partition?;
    let node = account::leader(analysis.sim(), own)?;
    let mut leaders =
        Vec::from_iter(analysis.lanes()?.leader.iter().filter_map(|tenure| tenure.nodes.first()));
    let leadership = analysis.account.leadership(own);
    let is_reelected = leaders.windows(2).any(|pair| pair[0] == pair[1]);
    leaders.dedup();
    // A deposed controller can choose leaders that never take over.
    leaders.truncate(leadership.changes as usize + 1);
    let args = [analysis.node(node), count(leaders.len().saturating_sub(1))];
    let first = analysis.lanes()?.leader.first()?;
    let key = match leaders.len() {
        ..=1 if first.start == analysis.run.start && first.nodes.is_empty() => "leader",
        ..=1 if is_reelected => "leader.again",
        ..=1 => return Some(analysis.finding("leader.stays", &args).noticed(Notice::Compared)),
        2 => "leader",
        _ => "leader.several",
    };
    let reason = match leadership.appointment {
        Some((LeaderChoice::Unclean, _)) => {
            return Some(
                analysis
                    .finding("unclean", &args)
                    .noticed(Notice::Stated)
                    .because(analysis.say("rule.unclean", &[])),
            );
        }
        Some((_, ChangeReason::ControlledShutdown)) => Some(analysis.say("leader.handover", &[])),
        _ => analysis
            .account
            .disruption(own)
            .map(|(node, other)| analysis.say("disrupted", &[analysis.node(node), analysis.other(other)])),
    };
    Some(analysis.finding(key, &args).because(reason).noticed(Notice::ShownInLane))
}

fn truncation(analysis: &Analysis<'_>) -> Option<Finding> {
    let rejoining = analysis.account.rejoining(analysis.partition?)?;
    let args = [analysis.node(rejoining.broker), count(Record::count_of(&rejoining.truncation?.records))];
    Some(analysis.finding("diverged", &args).because(analysis.say("rule.diverged", &[])))
}

fn isr(analysis: &Analysis<'_>) -> Option<Finding> {
    let tenures = &analysis.lanes()?.isr;
    let last = tenures.last()?.nodes;
    let replicas = analysis.row()?.replicas;
    let has_changed =
        |node: &NodeId| tenures.iter().any(|it| it.nodes.contains(*node) != last.contains(*node));
    let changed = |is_member: bool| {
        replicas.iter().filter(has_changed).filter(|node| last.contains(*node) == is_member).collect()
    };
    let left = listing(analysis, "left", changed(false))
        .map(|it| it.because(spare_replicas(analysis).map(|spare| spare.text)));
    let joined = || {
        Some(listing(analysis, "joined.several", changed(true))?.because(analysis.say("rule.rejoin", &[])))
    };
    Some(left.or_else(joined)?.noticed(Notice::ShownInLane))
}

fn repeat(analysis: &Analysis<'_>) -> Option<Finding> {
    let finding = || {
        analysis.finding("once", &[]).noticed(Notice::Stated).because(analysis.say("rule.idempotence", &[]))
    };
    analysis.account.has_recognised_repeat(analysis.partition?).then(finding)
}

fn retention(analysis: &Analysis<'_>) -> Option<Finding> {
    Some(analysis.finding("expired", &[count(analysis.account.retained_from(analysis.partition?)?)]))
}

/// The setting of the main partition's first producer.
fn acks_of(analysis: &Analysis<'_>) -> Option<Acks> {
    let id = analysis.lanes()?.writes.iter().find_map(|(producer, _)| *producer)?;
    analysis.view.producers.iter().find(|producer| producer.id == id).map(|producer| producer.acks)
}

/// The risk of a weak `acks`, in a run that has got away with it.
fn acks(analysis: &Analysis<'_>) -> Option<Finding> {
    let rule = match acks_of(analysis)? {
        _ if analysis.account.ledger().lost > 0 => return None,
        Acks::Zero => "rule.acks-0",
        Acks::One if analysis.row()?.replicas.len() > 1 => "rule.acks-1",
        _ => return None,
    };
    Some(analysis.finding("risk", &[]).because(analysis.say(rule, &[])).noticed(Notice::Compared))
}

fn spare_replicas(analysis: &Analysis<'_>) -> Option<Finding> {
    let sim = analysis.sim();
    let row =
        analysis.row().filter(|row| account::partition_status(sim, row.partition).state == State::Works)?;
    let controller = account::working_controller(sim)?;
    if analysis
        .lanes()?
        .writes
        .iter()
        .any(|(_, lane)| lane.intervals.last().is_some_and(|it| it.state != State::Works))
    {
        return None;
    }
    let (members, needed) = if analysis.lanes()?.isr.is_empty() {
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
    let finding = analysis.finding(if spare == 0 { "no-spare" } else { "spare" }, &[count(spare)]);
    Some(
        finding
            .because(analysis.say("copies", &[count(copies), ("min", needed.to_string())]))
            .noticed(Notice::Compared),
    )
}

fn unreadable(analysis: &Analysis<'_>) -> Option<Finding> {
    account::notes_after(analysis.run.history, analysis.run.start.event).find_map(|log| {
        let Note::RecordUnreadable { offset, .. } = log.note else { return None };
        Some(
            analysis
                .finding("unreadable", &[analysis.node(log.node?), count(offset)])
                .noticed(Notice::Stated),
        )
    })
}

fn group(analysis: &Analysis<'_>) -> Option<Finding> {
    let shown = analysis
        .view
        .groups
        .iter()
        .filter(|it| !matches!(analysis.subject, Subject::Group(name) if name != it.group));
    // A replaced coordinator still has its own view of the group.
    let current = shown.filter(|it| account::leader(analysis.sim(), it.partition) == Some(it.coordinator));
    let before = analysis.account.before().view(0);
    let is_same = |view: &GroupView| {
        before.groups.iter().any(|old| old.group == view.group && old.members.len() == view.members.len())
    };
    let memberships = current.map(|view| (view, analysis.account.membership(view)));
    let (view, group) =
        memberships.min_by_key(|(view, it)| (it.is_settled(), it.departures.is_empty(), is_same(view)))?;
    if let Some(node) = group.stopped {
        return Some(analysis.finding("members.stopped", &[analysis.node(node)]));
    }
    if group.is_rebalancing {
        return Some(analysis.finding("rebalancing", &[]));
    }
    if let Some((node, limit)) = group.departures.iter().find_map(|it| Some((it.consumer, it.missed_poll?))) {
        return Some(analysis.finding("absent.poll", &[analysis.node(node), analysis.span(limit)]));
    }
    let is_new = before.groups.iter().all(|old| old.group != view.group);
    let rule = if is_new && !before.groups.is_empty() { "rule.groups" } else { "rule.group" };
    let finding = analysis.finding(
        "group",
        &[("group", view.group.to_string()), count(group.members), ("idle", group.idle.to_string())],
    );
    Some(finding.because((group.members > 0).then(|| analysis.say(rule, &[]))).noticed(if is_same(view) {
        Notice::Compared
    } else {
        Notice::Listed
    }))
}

fn transaction(analysis: &Analysis<'_>) -> Option<Finding> {
    if let Some(offset) = analysis.account.blocked_offset(&analysis.view, analysis.row()?) {
        return Some(
            analysis
                .finding("transaction.open", &[count(offset)])
                .because(analysis.say("rule.transaction", &[])),
        );
    }
    let reason = analysis
        .account
        .abort()?
        .timeout
        .map(|span| analysis.say("transaction.timeout", &[analysis.span(span)]));
    Some(analysis.finding("transaction.aborted", &[]).because(reason))
}

fn quota(analysis: &Analysis<'_>) -> Option<Finding> {
    let (node, span) = analysis.account.throttling()?;
    Some(analysis.finding("throttled", &[analysis.node(node), analysis.span(span)]).lasting(span))
}

/// The longest time for which a client that is back did not run.
fn absence(analysis: &Analysis<'_>) -> Option<Finding> {
    let gaps = stops::lanes(analysis).into_iter().flat_map(|service| {
        let outline = service.lane.outline();
        let pairs = outline
            .windows(2)
            .filter(|pair| pair[1].state == State::ClientDown && pair[1].end < analysis.view.now);
        Vec::from_iter(pairs.filter_map(|pair| Some((pair[1].span(), pair[0].client?))))
    });
    let (span, node) = gaps.max().filter(|(span, _)| *span >= NOTICEABLE)?;
    Some(analysis.finding("away", &[analysis.node(node), analysis.span(span)]).lasting(span))
}

fn failed_start(analysis: &Analysis<'_>) -> Option<Finding> {
    let brokers = analysis.account.failed_starts();
    let key = if brokers.len() > 1 { "start-failed.several" } else { "start-failed" };
    Some(
        analysis
            .finding(key, &[analysis.node(*brokers.first()?), count(brokers.len())])
            .noticed(Notice::Stated),
    )
}

fn deletion(analysis: &Analysis<'_>) -> Option<Finding> {
    let partitions = &analysis.account.timeline().partitions;
    let ensemble = analysis.sim().world().ensemble();
    if partitions.keys().any(|own| ensemble.is_some_and(|ensemble| ensemble.is_deleting(own.topic))) {
        return Some(analysis.finding("deleting", &[]));
    }
    let notes = || account::notes_after(analysis.run.history, analysis.run.start.event);
    let (end, deleted) = notes().find_map(|log| match log.note {
        Note::TopicDeleted { topic, .. } => Some((log.time, topic)),
        _ => None,
    })?;
    let delay = notes().find_map(|log| match log.note {
        Note::TopicDeletionWaits { topic, brokers } if topic == deleted && log.time + NOTICEABLE < end => {
            Some([("nodes", analysis.words.list(brokers.as_slice())), analysis.span(end.since(log.time))])
        }
        _ => None,
    });
    Some(match delay {
        Some(args) => analysis.finding("deleted.late", &args).noticed(Notice::Stated),
        None => analysis.finding("deleted", &[]),
    })
}

fn creation(analysis: &Analysis<'_>) -> Option<Finding> {
    let partitions = &analysis.account.timeline().partitions;
    let created = partitions
        .values()
        .filter(|own| own.leader.first().is_some_and(|it| it.start > analysis.run.start))
        .count();
    let mut notes = account::notes_after(analysis.run.history, analysis.run.start.event);
    let is_growth = notes.any(|log| matches!(log.note, Note::PartitionsAdded { .. }));
    let reason = is_growth.then(|| analysis.say("rule.refresh", &[]));
    (created > 0).then(|| analysis.finding("created", &[count(created)]).because(reason))
}

/// The processes that are not running, which shows a failure that has no other effect.
fn stopped(analysis: &Analysis<'_>) -> Option<Finding> {
    let slots = analysis.sim().world().slots.iter().filter(|slot| slot.health != Health::Up);
    let nodes = Vec::from_iter(
        slots
            .map(|slot| slot.id)
            .filter(|node| analysis.account.before().world().health(*node) == Health::Up),
    );
    if nodes.len() > MAX_NAMED_NODES {
        return None;
    }
    Some(listing(analysis, "down", NodeList::of(&nodes))?.noticed(Notice::ShownInLane))
}
