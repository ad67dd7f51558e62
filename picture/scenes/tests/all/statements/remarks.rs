//! The condition of each remark and warning in a scene.

use super::Truth;
use super::clients::{memberships, owned};
use crate::motion::believed_leader;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::view::{Health, SegmentState, StoreCondition, TransactionFate};
use std::collections::BTreeSet;
use test_support::sentences::Sentence;

type Condition = fn(&Truth, &Sentence) -> bool;

const STATEMENTS: &[(&[&str], Condition)] = &[
    (&["down"], |truth, said| truth.health[&owner(said)] == Health::Down),
    (&["frozen"], |truth, said| truth.health[&owner(said)] == Health::Paused),
    (&["no-network"], |truth, said| truth.is_isolated(owner(said))),
    (&["fenced", "cluster.no-session"], |truth, said| truth.broker(owner(said)).fenced),
    (&["cluster.link.cut.to"], |truth, said| {
        match truth.view.sites.iter().find(|site| site.name.as_str() == said.text("n")) {
            Some(site) => truth
                .servers()
                .any(|it| site.nodes.iter().all(|far| far.is_client() || truth.is_cut(it, *far))),
            None => !truth.talks(owner(said), said.node("n")),
        }
    }),
    (&["stale-leader"], is_stale_leader),
    (&["none-active", "no-controller"], |truth, _| {
        truth.view.controllers.iter().all(|it| !it.active)
            && truth.view.brokers.iter().all(|it| it.controller_epoch.is_none())
    }),
    (&["elected.unaware.brief"], |truth, said| {
        truth.row().leader == Some(owner(said)) && !truth.is(owner(said), "Leader")
    }),
    (&["isr.pending"], |truth, said| {
        truth.broker(owner(said)).fenced && truth.row().isr.contains(owner(said))
    }),
    (&["isr.listed"], |truth, said| {
        truth.broker(owner(said)).health == Health::Down && truth.row().isr.contains(owner(said))
    }),
    (&["isr.short", "row.too-few"], |truth, _| truth.row().isr.len() < truth.row().min_isr),
    (&["diverges", "forfeited"], has_more_than_the_leader),
    (&["hw.lagging", "commit-index.lagging"], |truth, said| {
        truth
            .row()
            .copies
            .iter()
            .flat_map(|it| &it.log.cells)
            .any(|it| it.ever_committed && it.offset.0 >= said.number("n"))
    }),
    (&["unflushed.count"], |truth, said| {
        truth.log(owner(said)).flushed.0 + said.number("n") == truth.log(owner(said)).end.0
    }),
    (&["behind"], |truth, said| truth.log(owner(said)).end.0 == said.number("n")),
    (&["cached-leader"], |truth, said| truth.row().leader != Some(said.node("n"))),
    (&["learns-leader"], |truth, said| {
        believed_leader(&truth.sim, owner(said), truth.partition)
            .is_some_and(|it| u64::from(it.number()) == said.number("n"))
    }),
    (&["replaces-leader"], |truth, _| truth.row().leader.is_none_or(|it| !truth.is(it, "Leader"))),
    (&["waiting.answered"], |truth, said| {
        truth.view.flights.iter().any(|it| it.to == owner(said) && !it.request)
    }),
    (&["row.offline", "row.electing"], |truth, _| {
        truth.row().leader.is_none_or(|it| !truth.is(it, "Leader"))
    }),
    (&["row.leader-down"], |truth, _| truth.row().leader.is_some_and(|it| truth.health[&it] == Health::Down)),
    (&["row.leader-frozen"], |truth, _| {
        truth.row().leader.is_some_and(|it| truth.health[&it] == Health::Paused)
    }),
    (&["row.leader-cut-off"], |truth, _| truth.row().leader.is_some_and(|it| truth.is_isolated(it))),
    (&["row.handover"], |truth, _| truth.row().leader.is_some_and(|it| !truth.is(it, "Leader"))),
    (&["row.stale-leader"], |truth, _| {
        truth.row().replicas.iter().filter(|it| truth.is(*it, "Leader")).count() > 1
    }),
    (&["row.in-sync"], |truth, said| u64::from(truth.row().isr.len()) == said.number("n")),
    (&["row.commit-waits", "row.replica-silent"], |truth, said| {
        truth.row().leader.is_some_and(|leader| {
            let mut slow = truth.view.links.iter().filter(|link| link.delay.0 > 0 && link.to == leader);
            (said.key.ends_with("commit-waits") && slow.any(|link| truth.row().isr.contains(link.from)))
                || truth
                    .row()
                    .isr
                    .iter()
                    .any(|it| !truth.talks(leader, it) || has_offline_directory(truth, it))
        })
    }),
    (&["cluster.majority"], |truth, _| servers(truth).any(|it| truth.has_majority(it))),
    (&["row.no-majority", "no-majority"], lacks_majority),
    (&["quorum.newest"], |truth, said| {
        let rank = |node| truth.log(node).cells.last().map(|it| (it.epoch, it.offset));
        said.nodes("n").into_iter().all(|named| truth.peers(named).all(|other| rank(other) <= rank(named)))
    }),
    (&["quorum.resigned"], |truth, said| {
        truth.leader_of(said.node("n")).is_none()
            && truth
                .log(said.node("n"))
                .cells
                .last()
                .is_some_and(|it| it.epoch.0 < truth.epoch(said.node("n")))
    }),
    (&["tally.won", "tally.earlier"], |truth, said| truth.is(owner(said), "Leader")),
    (&["voted.itself"], |truth, said| vote(truth, owner(said)) == Some(owner(said))),
    (&["voted.not"], |truth, said| vote(truth, owner(said)).is_none()),
    (&["refusal.voted-for"], |truth, said| {
        vote(truth, owner(said)).is_some_and(|it| u64::from(it.number()) == said.number("n"))
    }),
    (&["quorum.majority"], |truth, said| {
        let voters = truth.view.controllers.iter().filter(|it| it.voter).count() as u64;
        (said.number("of") == voters || said.number("of") == u64::from(truth.row().replicas.len()))
            && said.number("n") == said.number("of") / 2 + 1
    }),
    (&["follows"], |truth, said| names_its_leader(truth, said) && truth.has_working_leader(owner(said))),
    (&["follows.believed"], |truth, said| {
        names_its_leader(truth, said) && !truth.has_working_leader(owner(said))
    }),
    (&["quorum.unanswered"], |truth, said| {
        truth.is(said.node("n"), "Follower") && !truth.has_working_leader(said.node("n"))
    }),
    (&["sent-earlier", "fetch.earlier"], |truth, _| truth.row().replicas.iter().any(|it| !truth.is_up(it))),
    (&["stale-controller"], |truth, said| truth.sim.world().active_controller() != Some(owner(said))),
    (&["isr-believed"], |truth, said| !truth.row().isr.same_members(&said.nodes("n").into_iter().collect())),
    (&["row.reachable"], |truth, said| {
        let replicas = truth.row().replicas;
        truth.row().leader.is_some_and(|leader| {
            replicas.iter().filter(|it| truth.talks(leader, *it)).count() as u64 == said.number("n")
        })
    }),
    (&["row.leader-disk"], |truth, _| truth.row().leader.is_some_and(|it| has_offline_directory(truth, it))),
    (&["replica-offline"], |truth, said| has_offline_directory(truth, owner(said))),
    (&["recovering"], |truth, said| truth.sim.is_starting(owner(said))),
    (&["stuck"], |truth, said| {
        truth.cells().any(|it| it.offset.0 == said.number("n") && it.value.as_str() == "junk")
    }),
    (&["not-read"], |truth, _| {
        truth.view.consumers.iter().all(|it| {
            !owned(truth, it.id).contains(&u64::from(truth.partition.partition))
                || it.busy_since.is_some()
                || truth.is_isolated(it.id)
        })
    }),
    (&["group.empty"], |truth, _| truth.view.groups.iter().all(|it| it.members.is_empty())),
    (&["group.no-coordinator"], |truth, _| truth.view.groups.iter().all(|it| !truth.is_up(it.coordinator))),
    (&["member.outside"], |truth, said| memberships(truth, owner(said)).next().is_none()),
    (&["member.waiting"], |truth, said| memberships(truth, owner(said)).next().is_some()),
    (&["member.busy"], |truth, said| truth.consumer(owner(said)).busy_since.is_some()),
    (&["member.reading"], |truth, said| owned(truth, owner(said)).len() as u64 == said.number("n")),
    (&["member.reading.one"], |truth, said| owned(truth, owner(said)) == said.numbers("n")),
    (&["transaction.committed"], |truth, _| {
        truth.cells().any(|it| it.marker == Some(TransactionFate::Committed))
    }),
    (&["transaction.aborted"], |truth, _| {
        truth.cells().any(|it| it.marker == Some(TransactionFate::Aborted))
    }),
    (&["tier.store.down"], |truth, _| truth.view.object_store == Some(StoreCondition::Down)),
    (&["tier.store.hanging"], |truth, _| truth.view.object_store == Some(StoreCondition::Hanging)),
    (&["tier.store.slow"], |truth, _| matches!(truth.view.object_store, Some(StoreCondition::Slow(_)))),
    (&["tier.store.stuck", "tier.stuck"], |truth, _| {
        truth.row().remote.iter().flatten().any(|it| it.uploading && it.state == SegmentState::CopyStarted)
    }),
    (&["site.no-power"], |truth, _| {
        truth.view.sites.iter().any(|site| site.nodes.iter().all(|it| it.is_client() || !truth.is_up(*it)))
    }),
    (&["ring.active"], |truth, said| {
        truth.is_up(said.node("n"))
            && truth.view.controllers.iter().any(|it| it.id == said.node("n") && it.active)
    }),
    (&["ring.frozen"], |truth, said| truth.health[&said.node("n")] == Health::Paused),
    (&["ring.apart"], |truth, said| {
        let side = said.nodes("n");
        let others = || truth.servers().filter(|it| !side.contains(it));
        side.iter().all(|own| others().all(|other| !truth.talks(*own, other)))
    }),
    (&["site.cut-off"], |truth, _| {
        truth.view.sites.iter().any(|site| site.cut_from.len() + 1 == truth.view.sites.len())
    }),
    (&["site.only", "site.only.brief"], has_records_in_one_site),
];

fn condition(key: &str) -> Option<Condition> {
    STATEMENTS.iter().find(|(keys, _)| keys.contains(&key)).map(|(_, condition)| *condition)
}

pub(super) fn holds(key: &str, sentence: &Sentence, truth: &Truth) -> Option<bool> {
    Some(condition(key)?(truth, sentence))
}

fn owner(sentence: &Sentence) -> NodeId {
    sentence.node("owner")
}

fn servers(truth: &Truth) -> impl Iterator<Item = NodeId> {
    truth.health.keys().copied().filter(|it| matches!(it.kind(), NodeKind::Controller | NodeKind::ZooKeeper))
}

fn names_its_leader(truth: &Truth, sentence: &Sentence) -> bool {
    truth.leader_of(owner(sentence)).is_some_and(|it| u64::from(it.number()) == sentence.number("n"))
}

fn has_offline_directory(truth: &Truth, broker: NodeId) -> bool {
    truth.sim.world().slot(broker).is_some_and(|slot| slot.logs().dirs.iter().any(|it| it.offline))
}

fn has_records_in_one_site(truth: &Truth, sentence: &Sentence) -> bool {
    truth.view.sites.iter().any(|site| {
        let [inside, outside] = [true, false].map(|is_inside| {
            let copies = truth.row().copies.iter().filter(|it| site.nodes.contains(&it.broker) == is_inside);
            let cells = copies.flat_map(|it| &it.log.cells).filter(|it| it.acknowledged);
            cells.filter_map(|it| Some(it.record?.value)).collect::<BTreeSet<_>>()
        });
        inside.difference(&outside).count() as u64 == sentence.number("n")
    })
}

fn is_stale_leader(truth: &Truth, sentence: &Sentence) -> bool {
    let node = owner(sentence);
    let is_replaced = node.kind() == NodeKind::Broker && truth.row().leader != Some(node);
    truth.is(node, "Leader")
        && (is_replaced || truth.peers(node).any(|it| truth.epoch(it) > truth.epoch(node)))
}

fn has_more_than_the_leader(truth: &Truth, sentence: &Sentence) -> bool {
    let Some(leader) = truth.row().leader.map(|leader| truth.log(leader)) else { return false };
    let mut own = truth.log(owner(sentence)).cells.iter();
    own.any(|cell| leader.cells.iter().all(|other| (other.offset, other.epoch) != (cell.offset, cell.epoch)))
}

/// The same words are used for the control plane, for one side of it, and for a partition's Raft group.
fn lacks_majority(truth: &Truth, _: &Sentence) -> bool {
    let is_raft = truth.row().min_isr == 0;
    servers(truth).any(|it| !truth.has_majority(it))
        || (is_raft && truth.row().replicas.iter().all(|it| !truth.has_majority(it)))
}

fn vote(truth: &Truth, voter: NodeId) -> Option<NodeId> {
    truth.controller(voter).map_or_else(|| truth.copy(voter).raft.as_ref()?.voted, |it| it.voted)
}
