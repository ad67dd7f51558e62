//! The conditions of the captions about producers, consumer groups and transactions.

use super::{Moment, Truth, everyone};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::process::Process;
use kraftscope_core::transaction::TransactionState;
use kraftscope_core::view::{GroupMemberView, GroupView, TransactionFate};
use test_support::sentences::Sentence;

pub(super) fn writes(key: &str, sentence: &Sentence, Moment { before, after, .. }: &Moment) -> Option<bool> {
    let at = || sentence.node("at");
    let waiting = |node| {
        let producer = after.producer(node);
        let without_metadata: u32 = match after.sim.world().process(node) {
            Some(Process::Producer(own)) => own.blocked.iter().map(|send| send.count).sum(),
            _ => 0,
        };
        u64::from(
            without_metadata + producer.queued + producer.in_flight.iter().map(|it| it.count).sum::<u32>(),
        )
    };
    let has_failed =
        || u64::from(after.producer(at()).failed - before.producer(at()).failed) == sentence.number("count");
    let is_refused = |error: &str| {
        let producer = sentence.node("producer");
        after.view.flights.iter().any(|it| (it.from, it.to) == (at(), producer) && it.error.name() == error)
            || after.producer(producer).last_error.name() == error
    };
    Some(match key {
        "send" | "stall" | "stall.sent" => {
            let is_unappended = after.row().replicas.iter().all(|it| after.length(it) == before.length(it));
            is_unappended
                && sentence.nodes("who").into_iter().map(waiting).sum::<u64>() >= sentence.number("count")
        }
        "retry" => everyone(sentence, |it| waiting(it) > 0),
        "append.again.why" => {
            everyone(sentence, |it| after.producer(it).in_flight.iter().any(|it| it.attempts > 1))
        }
        "wait.delivery" => waiting(sentence.node("node")) > 0,
        "split" => waiting(at()) >= sentence.number("count"),
        "too-large" => {
            has_failed() && sentence.number("bytes") > u64::from(after.sim.settings_of(at()).max_request_size)
        }
        "too-large.buffer" => {
            has_failed() && sentence.number("bytes") > u64::from(after.sim.settings_of(at()).buffer_memory)
        }
        "buffer-full" => has_failed() && waiting(at()) > 0,
        "reject" | "reject.why" => is_refused(sentence.text("error")),
        "reject.min-isr" => after.copy(at()).isr.len() < after.row().min_isr,
        "reject.not-leader" => !after.is(at(), "Leader"),
        "reject.timestamp" => is_refused("INVALID_TIMESTAMP"),
        "reject.too-large" => is_refused("MESSAGE_TOO_LARGE"),
        "lost.several" => everyone(sentence, |to| {
            let ends = (sentence.node("node"), to);
            let [sent, left] = [before, after]
                .map(|truth| truth.view.flights.iter().filter(|it| (it.from, it.to) == ends).count());
            left < sent
        }),
        "lost" | "lost.write" | "lost.ack" => {
            let ends = (sentence.node("from"), sentence.node("to"));
            let is_lossy = after.view.links.iter().any(|it| (it.from, it.to) == ends && it.loss > 0);
            let producer = if key == "lost.write" { ends.0 } else { ends.1 };
            is_lossy && (key == "lost" || !after.producer(producer).in_flight.is_empty())
        }
        _ => return None,
    })
}

/// What each coordinator knows of a consumer. One that has restarted can be a member twice.
pub(super) fn memberships(
    truth: &Truth,
    node: NodeId,
) -> impl Iterator<Item = (&GroupView, &GroupMemberView)> {
    let all = truth.view.groups.iter().flat_map(|group| group.members.iter().map(move |it| (group, it)));
    all.filter(move |(_, member)| member.node() == Some(node))
}

/// The numbers of the partitions that a consumer reads.
pub(super) fn owned(truth: &Truth, node: NodeId) -> Vec<u64> {
    truth.consumer(node).membership.iter().flat_map(|it| &it.owned).map(|it| it.partition.into()).collect()
}

pub(super) fn groups(key: &str, sentence: &Sentence, Moment { before, after, .. }: &Moment) -> Option<bool> {
    let node = || sentence.node("node");
    let count = |truth: &Truth, node| memberships(truth, node).count();
    // Whether the named partitions are exactly those that the named consumers own in one state but not in the other.
    let is_difference = |one: &Truth, other: &Truth| {
        let extra = |node| {
            owned(one, node).into_iter().filter(|it| !owned(other, node).contains(it)).collect::<Vec<_>>()
        };
        let mut moved: Vec<u64> = sentence.nodes("who").into_iter().flat_map(extra).collect();
        moved.sort_unstable();
        moved == sentence.numbers("which") && everyone(sentence, |it| !extra(it).is_empty())
    };
    let is_stored = |entry| after.view.groups.iter().any(|it| it.offsets.contains(&entry));
    let position = || (after.partition, Offset(sentence.number("offset")));
    Some(match key {
        "join" => everyone(sentence, |it| count(after, it) > count(before, it)),
        "leave" | "leave.expired" => everyone(sentence, |it| count(after, it) < count(before, it)),
        "leave.former" => everyone(sentence, |it| count(after, it) < count(before, it) && after.is_up(it)),
        "leave.expired.why" => everyone(sentence, |it| {
            memberships(before, it).any(|(group, member)| {
                member.expires.is_some_and(|due| due <= after.view.now) || group.state != "Stable"
            })
        }),
        "assign" | "assign.idle" => is_difference(after, before),
        "revoke" | "revoke.fenced" => is_difference(before, after),
        "plan" | "plan.why" => after.view.groups.iter().any(|group| {
            u64::from(group.epoch) == sentence.number("generation")
                && group.members.len() as u64 == sentence.number("members")
                && group.members.iter().filter(|it| it.leader).count() == 1
        }),
        "offset-commit" => is_stored(position()),
        "offset-commit.several" => sentence.numbers("which").into_iter().all(|number| {
            let members = sentence
                .nodes("who")
                .into_iter()
                .flat_map(|it| [before, after].map(|truth| truth.consumer(it)));
            let mut offsets = members.flat_map(|it| {
                it.positions.iter().chain(it.membership.iter().flat_map(|own| &own.committed))
            });
            offsets.any(|it| u64::from(it.0.partition) == number && is_stored(*it))
        }),
        "wait.initial-rebalance" => {
            after.view.groups.iter().any(|it| it.coordinator == node() && it.gathers_until.is_some())
        }
        "wait.member-session" => memberships(after, node()).any(|(group, member)| {
            !after.talks(node(), group.coordinator)
                || memberships(before, node()).any(|(_, it)| it.expires == member.expires)
        }),
        "wait.former-member" => {
            let own = after.consumer(node()).membership.as_ref().map(|it| it.member);
            after.is_up(node()) && memberships(before, node()).any(|(_, member)| Some(member.member) != own)
        }
        "wait.poll" => [before, after].iter().any(|truth| truth.consumer(node()).busy_since.is_some()),
        "unreadable" => after.cells().any(|it| it.offset == position().1 && it.value.as_str() == "junk"),
        "unreadable.why" => after.consumer(sentence.node("at")).positions.contains(&position()),
        _ => return None,
    })
}

pub(super) fn transactions(key: &str, sentence: &Sentence, Moment { after, .. }: &Moment) -> Option<bool> {
    use TransactionState::{CompleteAbort, CompleteCommit, Ongoing, PrepareAbort, PrepareCommit};
    let at = || sentence.node("at");
    let is_in =
        |states: &[TransactionState]| after.view.transactions.iter().any(|it| states.contains(&it.state));
    let marker = || after.cell(at(), sentence.number("offset"))?.marker;
    Some(match key {
        "decide.commit" | "decide.commit.why" => is_in(&[PrepareCommit, CompleteCommit]),
        "decide.abort" | "decide.abort.why" => is_in(&[PrepareAbort, CompleteAbort]),
        "marker.commit" => marker() == Some(TransactionFate::Committed),
        "marker.abort" => marker() == Some(TransactionFate::Aborted),
        "wait.transaction" => is_in(&[Ongoing]),
        "producer-fenced" => {
            format!("{:?}", after.producer(at()).transaction.as_ref()?.phase) == "FatalError"
        }
        "producer-fenced.why" => {
            let own = after
                .cells()
                .filter(|it| it.marker.is_none())
                .filter_map(|it| it.record)
                .filter(|it| it.producer == at());
            let epoch = own.map(|it| it.stamp.epoch).max();
            after.view.transactions.iter().any(|it| Some(it.epoch) > epoch)
        }
        _ => return None,
    })
}
