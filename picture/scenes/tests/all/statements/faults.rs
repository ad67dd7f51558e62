//! The conditions of the captions about faults and repairs.

use super::{Moment, Truth, everyone};
use kraftscope_core::id::NodeId;
use kraftscope_core::view::{BrokerPhase, Health, LinkView};
use kraftscope_words::caption::rounded;
use test_support::sentences::Sentence;

pub(super) fn processes(
    key: &str,
    sentence: &Sentence,
    Moment { before, after, .. }: &Moment,
) -> Option<bool> {
    Some(match key {
        "crash" | "crash.memory" | "crash.power" => {
            everyone(sentence, |it| after.health[&it] == Health::Down)
        }
        "crash.why" => everyone(sentence, |it| after.log(it).end >= before.log(it).end),
        // A broker that is shutting down can exit and start within one beat.
        "start" => everyone(sentence, |it| {
            before.health[&it] == Health::Down || before.broker(it).phase != BrokerPhase::Running
        }),
        "pause" => everyone(sentence, |it| after.health[&it] == Health::Paused),
        "resume" => everyone(sentence, |it| before.health[&it] == Health::Paused && after.is_up(it)),
        "crash.disk" | "crash.disk.why" => everyone(sentence, |it| after.log(it).end.0 == 0),
        "start.recovery" | "start.recovery.why" => everyone(sentence, |it| {
            after
                .sim
                .starts_at(it)
                .is_some_and(|end| rounded(end.since(after.view.now)) == sentence.span("takes"))
        }),
        _ => return None,
    })
}

pub(super) fn links(key: &str, sentence: &Sentence, Moment { before, after, .. }: &Moment) -> Option<bool> {
    let node = || sentence.node("node");
    let is_severed = |a, b| after.is_cut(a, b) && after.is_cut(b, a);
    let is_whole = |a, b| !after.is_cut(a, b) && !after.is_cut(b, a);
    let has_extra_cut = |one: &Truth, other: &Truth, end| {
        one.view
            .links
            .iter()
            .any(|it| it.cut && !other.is_cut(it.from, it.to) && [it.from, it.to].contains(&end))
    };
    Some(match key {
        "isolate" | "isolate.why" => everyone(sentence, |it| after.is_isolated(it)),
        "rejoin" => everyone(sentence, |it| after.servers().all(|other| is_whole(it, other))),
        "cut" | "cut.why" => everyone(sentence, |it| is_severed(node(), it)),
        "cut.one-way" => everyone(sentence, |it| after.is_cut(node(), it)),
        "cut.several" => everyone(sentence, |it| has_extra_cut(after, before, it)),
        "cut.sides" | "cut.sides.voters" => {
            sentence.nodes("a").into_iter().all(|a| sentence.nodes("b").into_iter().all(|b| is_severed(a, b)))
        }
        "cut.sides.counted" => after.servers().all(|it| {
            let others = after.servers().filter(|other| is_severed(it, *other)).count() as u64;
            [sentence.number("n"), sentence.number("m")].contains(&others)
        }),
        "heal" => everyone(sentence, |it| is_whole(node(), it)),
        "heal.one-way" => everyone(sentence, |it| !after.is_cut(node(), it)),
        "heal.several" => everyone(sentence, |it| has_extra_cut(before, after, it)),
        "heal.all" => after.view.links.is_empty(),
        _ => return None,
    })
}

pub(super) fn sites(key: &str, sentence: &Sentence, Moment { before, after, .. }: &Moment) -> Option<bool> {
    let key = key.strip_prefix("site.")?;
    let site = |node| after.sim.world().genesis.site_name(node).expect("every server has a site");
    let (named, others): (Vec<NodeId>, Vec<NodeId>) =
        after.servers().partition(|it| sentence.text("sites").contains(site(*it).as_str()));
    let far_ends = if key.starts_with("link.") { &named } else { &others };
    let pairs = named.iter().flat_map(|a| far_ends.iter().flat_map(move |b| [(*a, *b), (*b, *a)]));
    let faults: Vec<Option<&LinkView>> = pairs
        .filter(|(a, b)| site(*a) != site(*b))
        .map(|ends| after.view.links.iter().find(|it| (it.from, it.to) == ends))
        .collect();
    let all_links = |holds: &dyn Fn(&LinkView) -> bool| {
        !faults.is_empty() && faults.iter().all(|it| it.is_some_and(holds))
    };
    Some(match key {
        "crash" => named.iter().all(|it| after.health[it] == Health::Down),
        "crash.why" => named.iter().all(|it| after.log(*it).end == after.log(*it).flushed),
        "start" => named.iter().all(|it| after.is_up(*it) || after.sim.is_starting(*it)),
        "isolate" | "link.cut" => all_links(&|it| it.cut),
        "isolate.why" => {
            named.iter().all(|a| named.iter().all(|b| after.is_cut(*a, *b) == before.is_cut(*a, *b)))
        }
        "rejoin" | "link.heal" => faults.iter().flatten().all(|it| !it.cut),
        "link.slow" => all_links(&|it| it.delay == sentence.span("by")),
        "link.undelayed" => faults.iter().flatten().all(|it| it.delay.0 == 0),
        "link.lossless" => faults.iter().flatten().all(|it| it.loss == 0),
        "link.lossy" => all_links(&|it| u64::from(it.loss) == 10_000 * sentence.number("percent")),
        _ => return None,
    })
}

pub(super) fn machines(key: &str, sentence: &Sentence, Moment { after, .. }: &Moment) -> Option<bool> {
    let world = after.sim.world();
    let disk = |name: &str| world.slot(sentence.node(name)).expect("a broker").logs();
    let index = || sentence.number("dir") as u8 - 1;
    Some(match key {
        "crash.dir" => disk("node").used(index()) == 0,
        "dir-offline" | "reject.disk" | "reject.disk.why" => {
            let dir = &disk("at").dirs[usize::from(index())];
            dir.offline && dir.broken != sentence.flag("full")
        }
        // A broker without limits does not track its one directory.
        "dir-failed" => {
            !after.is_up(sentence.node("at")) && disk("at").dirs.first().is_none_or(|it| it.offline)
        }
        "replicas-offline" => disk("broker").dirs.iter().any(|it| it.offline),
        "queue" | "queue.why" => {
            let load = world.machines.loads.get(&sentence.node("node"))?;
            let now = after.view.now;
            let backlog = match sentence.text("limit") {
                "network bandwidth" => load.inbound.backlog(now).max(load.outbound.backlog(now)),
                "disk speed" => load.disk.backlog(now),
                _ => load.requests.backlog(now),
            };
            rounded(backlog) >= sentence.span("wait")
        }
        _ => return None,
    })
}
