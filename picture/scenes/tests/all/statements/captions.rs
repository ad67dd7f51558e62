//! The conditions of the captions about waits, replication and leadership.

use super::{Moment, Truth, clients, elections, everyone, faults, idle, raft, storage};
use kraftscope_core::config;
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::view::{BrokerPhase, Health};
use test_support::sentences::Sentence;

/// A caption rounds a duration to this many milliseconds.
const ROUNDING: u64 = 100;

pub(super) fn holds(key: &str, sentence: &Sentence, moment: &Moment) -> Option<bool> {
    let families = [
        idle::holds,
        waits,
        timeouts,
        records,
        elections::holds,
        raft::captions,
        faults::processes,
        faults::links,
        faults::sites,
        faults::machines,
        clients::writes,
        clients::groups,
        clients::transactions,
        storage::retention,
        storage::tiers,
        // These need the partition, which does not exist during the first election.
        membership,
        leadership,
    ];
    families.into_iter().find_map(|family| family(key, sentence, moment))
}

/// The limit of a wait is the value of the setting that its caption names.
fn timeouts(key: &str, sentence: &Sentence, Moment { after, .. }: &Moment) -> Option<bool> {
    let timeout = key.strip_prefix("wait.")?.strip_suffix(".why")?;
    if timeout == "retention" {
        return Some(sentence.span("limit") == after.config().retention);
    }
    let name = sentence.text("setting");
    let setting: u64 = config::find(name)?.show(after.settings().get(name)?).parse().ok()?;
    let limit = sentence.span("limit").0 / 1000;
    Some(match timeout {
        "election" => limit <= 2 * setting,
        "check-quorum" => limit.abs_diff(setting * 3 / 2) <= ROUNDING,
        _ => limit.abs_diff(setting) <= ROUNDING,
    })
}

fn waits(key: &str, sentence: &Sentence, Moment { beat, before, after, .. }: &Moment) -> Option<bool> {
    let node = || sentence.node("node");
    let in_touch = |truth: &Truth| {
        truth
            .leader_of(node())
            .is_some_and(|leader| truth.talks(node(), leader) && truth.is(leader, "Leader"))
    };
    Some(match key {
        "wait.zookeeper-session" => before.zookeeper_sessions(node()) + after.zookeeper_sessions(node()) > 0,
        "wait.broker-session" | "wait.misdirected" => {
            [before, after].iter().any(|truth| truth.broker(node()).session.is_some())
        }
        "wait.quorum-fetch" | "wait.raft-election" | "wait.election" => {
            !in_touch(before) || !in_touch(after) || !after.is(node(), "Follower")
        }
        "wait.check-quorum" => {
            let followers = after
                .peers(node())
                .filter(|it| after.talks(node(), *it) && after.leader_of(*it) == Some(node()));
            2 * followers.count() <= after.peers(node()).count()
        }
        "wait.slow-follower" => {
            before.broker(node()).slowed.0 > 0
                || before.view.links.iter().any(|it| it.delay.0 > 0 && [it.from, it.to].contains(&node()))
        }
        "wait.replica-lag" => after.row().copies.iter().any(|leader| {
            leader.followers.iter().any(|it| it.broker == node() && it.leo != Some(leader.log.end))
        }),
        "timer" | "timers" => everyone(sentence, |it| {
            let due = beat.to.time + sentence.span("to");
            after
                .view
                .timers
                .iter()
                .any(|timer| timer.node == it && timer.due.0.abs_diff(due.0) <= ROUNDING * 1000)
        }),
        "wait.request" => !after.producer(node()).in_flight.is_empty(),
        _ => return None,
    })
}

fn records(
    key: &str,
    sentence: &Sentence,
    Moment { beat, before, after, reads, .. }: &Moment,
) -> Option<bool> {
    let at = || sentence.node("at");
    let last = || Offset(sentence.number("last"));
    let has_last = |broker| after.log(broker).end > last();
    let is_committed = || after.log(at()).hw > Some(last());
    // A follower can lose power after it has confirmed a record.
    let isr_has_last = || after.copy(at()).isr.iter().all(|it| has_last(it) || !after.is_up(it));
    let growth = |count: fn(&Truth, NodeId) -> u64| -> u64 {
        sentence.nodes("who").into_iter().map(|it| count(after, it) - count(before, it)).sum()
    };
    let leader_log = || after.leader_of(at()).map(|leader| after.log(leader));
    Some(match key {
        "append" | "append.again" | "append.of" | "append.to" => has_last(at()) && after.is(at(), "Leader"),
        "append.alone" => is_committed(),
        "append.alone.why" => is_committed() && after.copy(at()).isr.len() == 1,
        "replicate" | "replicate.pushed" | "replicate.late" => everyone(sentence, has_last),
        "commit" | "commit.fetch" => is_committed() && isr_has_last(),
        "append.stale" => has_last(at()) && after.is(at(), "Leader") && after.row().leader != Some(at()),
        "append.stale.why" => after.row().leader == Some(sentence.node("leader")),
        "append.frozen" => {
            let first = Offset(sentence.number("offsets"));
            after.log(at()).end > first && after.log(at()).hw <= Some(first)
        }
        "commit.no-op" => is_committed() && after.cell(at(), last().0)?.record?.is_no_op(),
        "truncate.alike" | "truncate.hw.several" | "truncate.several" => everyone(sentence, |it| {
            let old = before.log(it).cells.last().map(|cell| (cell.offset, cell.epoch));
            after.log(it).cells.iter().all(|cell| Some((cell.offset, cell.epoch)) != old)
        }),
        "commit.fetch.why" => is_committed() && has_last(sentence.node("follower")),
        "commit.majority" => is_committed() && after.peers(at()).filter(|it| has_last(*it)).count() >= 2,
        "append.plain" | "replicate.several" | "replicate.pushed.several" => {
            everyone(sentence, |it| after.length(it) > before.length(it))
        }
        "append.several" => {
            after.peers(at()).map(|it| after.length(it) - before.length(it)).sum::<u64>()
                >= sentence.number("count")
        }
        "append.tombstone" => after.cell(at(), last().0)?.tombstone,
        "commit.alone" => is_committed() && after.copy(at()).isr.len() == 1,
        "commit.several" => {
            let committed = |truth: &Truth| -> u64 {
                let rows = truth.view.partitions.iter().filter(|row| row.topic == truth.row().topic);
                rows.filter_map(|row| row.copies.iter().filter_map(|it| it.log.hw).max()).map(|hw| hw.0).sum()
            };
            committed(after) - committed(before) == sentence.number("count")
        }
        "acknowledge" => {
            growth(|truth, it| truth.producer(it).acknowledged.into()) >= sentence.number("count")
        }
        "read" | "read.from" | "read.of" => everyone(sentence, |it| {
            after
                .consumer(it)
                .positions
                .iter()
                .any(|(partition, next)| *partition == after.partition && *next > last())
        }),
        "read.again" | "read.again.why" => {
            let (_, offsets) = beat.reread()?;
            let was_read = |offset: u64| {
                reads.iter().any(|(partition, read)| *partition == after.partition && read.contains(&offset))
            };
            (offsets.start.0..offsets.end.0).all(was_read)
        }
        "read.several" => everyone(sentence, |it| after.consumer(it).consumed > before.consumer(it).consumed),
        "sent-earlier" => before.health[&sentence.node("node")] == Health::Down,
        "duplicate.why" => {
            let stamp = after.cell(at(), sentence.number("offsets"))?.record?.stamp;
            stamp.producer_id.to_string() == sentence.text("producer_id")
                && stamp.sequence.to_string() == sentence.text("sequence")
        }
        "own-watermark" => {
            everyone(sentence, |it| after.log(it).hw > before.log(it).hw && !after.is(it, "Leader"))
        }
        "duplicate" => has_last(at()),
        "give-up" => growth(|truth, it| truth.producer(it).failed.into()) == sentence.number("count"),
        "frozen" | "frozen.why" | "append.frozen.why" => after.copy(at()).isr.len() < after.row().min_isr,
        "truncate" | "truncate.diverged" | "truncate.hw" | "truncate.epoch" | "truncate.epoch-end"
        | "truncate.metadata" => {
            let epochs = |truth: &Truth| {
                truth
                    .log(at())
                    .cells
                    .iter()
                    .find(|it| it.offset.0 + 1 == sentence.number("from"))
                    .map(|it| it.epoch)
            };
            after.log(at()).end.0 == sentence.number("to") || epochs(before) != epochs(after)
        }
        "truncate.epoch-end.why" => leader_log()?.cells.iter().all(|it| {
            it.offset.0 < sentence.number("to") || u64::from(it.epoch.0) > sentence.number("epoch")
        }),
        "truncate.metadata.why" | "truncate.epoch.why" | "truncate.diverged.why" => {
            let removed = before.log(at()).cells.last()?;
            let leader = leader_log()?;
            leader.end <= removed.offset
                || leader.epochs.iter().rfind(|it| it.start <= removed.offset)?.epoch != removed.epoch
        }
        _ => return None,
    })
}

fn membership(key: &str, sentence: &Sentence, Moment { before, after, .. }: &Moment) -> Option<bool> {
    let row = after.row();
    let proposal = || after.copy(sentence.node("at")).pending_isr.map_or(row.isr, |it| it.proposed);
    Some(match key {
        // A broker that has restarted can have a second session.
        "expire" => everyone(sentence, |it| {
            after.broker(it).fenced || after.zookeeper_sessions(it) < before.zookeeper_sessions(it)
        }),
        "fence" | "expire.controller" => everyone(sentence, |it| after.broker(it).fenced),
        "fence.isr" => everyone(sentence, |it| after.broker(it).fenced && !row.isr.contains(it)),
        "fence.elr" => everyone(sentence, |it| before.row().isr.contains(it) && row.elr.contains(it)),
        "unfence" | "register" => everyone(sentence, |it| !after.broker(it).fenced),
        "elr.leave" => everyone(sentence, |it| before.row().elr.contains(it) && !row.elr.contains(it)),
        "propose.shrink" => everyone(sentence, |it| !proposal().contains(it)),
        "propose.expand" => everyone(sentence, |it| proposal().contains(it)),
        "propose.expand.why" => {
            everyone(sentence, |it| Some(after.log(it).end) >= after.log(sentence.node("at")).hw)
        }
        "isr.expand" | "isr.expand.several" => everyone(sentence, |it| row.isr.contains(it)),
        "isr.shrink" | "isr.shrink.several" => everyone(sentence, |it| !row.isr.contains(it)),
        "isr" | "isr.expand.why" | "isr.shrink.why" => {
            row.isr.same_members(&sentence.nodes("isr").into_iter().collect())
        }
        _ => return None,
    })
}

fn leadership(
    key: &str,
    sentence: &Sentence,
    Moment { before, after, earlier, .. }: &Moment,
) -> Option<bool> {
    let row = after.row();
    let leader = || sentence.node("leader");
    let is_available =
        |broker: &NodeId| !after.broker(*broker).fenced && !after.broker(*broker).in_controlled_shutdown;
    let was_chosen_earlier =
        || earlier.world().leader_of(after.partition) == Some((Some(leader()), row.leader_epoch));
    Some(match key {
        "leader.in-sync" | "leader.eligible" => row.leader == Some(leader()) && !was_chosen_earlier(),
        "leader.late" => after.is(leader(), "Leader") && before.row().leader_epoch.0 >= after.epoch(leader()),
        "leader.chosen" | "leader.last-known" => row.leader == Some(leader()),
        "leader.chosen.why" => !after.is(leader(), "Leader") || after.epoch(leader()) < row.leader_epoch.0,
        "leader.in-sync.why" => {
            row.replicas.iter().filter(is_available).find(|it| row.isr.contains(*it)) == Some(leader())
        }
        "leader.eligible.why" => before.row().elr.contains(leader()) || before.row().leader == Some(leader()),
        "leader.unclean" => {
            row.leader == Some(leader())
                && (!before.row().isr.contains(leader()) || before.row().leader == row.leader)
        }
        "leader" => after.is(leader(), "Leader"),
        "leader.moved" => row.leader == Some(leader()) && row.adding.is_empty() && row.removing.is_empty(),
        "leader.moved.why" => before.row().leader.is_some_and(|old| !row.replicas.contains(old)),
        "leader.last-known.why" => {
            // A registration after a crash removes its broker from the ELR before it elects a leader (KIP-966).
            let has_left =
                |it: NodeId| after.broker(it).phase == BrokerPhase::Starting && !row.elr.contains(it);
            let elr = before.row().elr.iter().filter(|it| !has_left(*it));
            // The controller can have chosen it in the previous beat.
            before.row().isr.iter().chain(elr).all(|it| it == leader())
        }
        "leader.known.several" | "leader.chosen.several" => {
            let leaders = sentence.nodes("who");
            let led =
                after.view.partitions.iter().filter_map(|it| it.leader).filter(|it| leaders.contains(it));
            led.clone().count() > 1 && everyone(sentence, |it| led.clone().any(|leader| leader == it))
        }
        "race.open" => before.view.ensemble.as_ref()?.controller().is_none(),
        "leaderless" => row.leader.is_none(),
        "leaderless.why" => {
            !row.isr.iter().chain(row.elr.iter()).any(|it| is_available(&it) && after.is_up(it))
        }
        "resign" | "resign.deposed" | "resign.plain" => !after.is(sentence.node("at"), "Leader"),
        "resign.controller" => after.broker(sentence.node("at")).controller_epoch.is_none(),
        "activate.loaded" => after.broker(sentence.node("at")).controller_epoch.is_some(),
        "race" | "race.lost" => after.view.ensemble.as_ref()?.controller() == Some(sentence.node("winner")),
        _ => return None,
    })
}
