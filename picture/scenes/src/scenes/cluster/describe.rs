//! What a screen reader says about each thing in the scene. The page also shows it as a tooltip.

use crate::parts::canvas::Canvas;
use crate::parts::{self, second_hand};
use crate::state::partitions::high_watermark;
use kraftscope_core::id::{NodeId, NodeList, Offset, Text};
use kraftscope_core::view::{
    BrokerView, ClusterView, ControllerView, GroupMemberView, GroupView, Health, LogView, MembershipView,
    PartitionView, ReplicaRole, ReplicaView, ZooKeeperView,
};
use kraftscope_words::keys::Key;
use kraftscope_words::{Sign, t};

/// The text under `stage.KEY`.
fn text(canvas: &Canvas<'_>, key: &str, args: &[(&str, String)]) -> String {
    t(canvas.stage.words.lang, &format!("stage.{key}"), args)
}

fn named(canvas: &Canvas<'_>, kind: &str, value: impl Key) -> String {
    text(canvas, &format!("{kind}.{}", value.key()), &[])
}

pub(super) fn join<'t>(parts: impl IntoIterator<Item = &'t str>) -> String {
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("; ")
}

/// Whether the lesson hides any of these.
fn hides(canvas: &Canvas<'_>, signs: &[Sign]) -> bool {
    signs.iter().any(|sign| canvas.stage.hidden.contains(sign))
}

fn numbers(canvas: &Canvas<'_>, nodes: &NodeList) -> String {
    if nodes.is_empty() { text(canvas, "nobody", &[]) } else { canvas.stage.words.nodes(nodes) }
}

fn offsets(canvas: &Canvas<'_>, log: &LogView) -> [(&'static str, String); 2] {
    let hw = log.hw.map_or_else(|| text(canvas, "unknown", &[]), |hw: Offset| hw.to_string());
    [("end", log.end.to_string()), ("hw", hw)]
}

/// What controllers and ZooKeeper servers have in common, in the sentence `key`.
fn quorum_member(
    canvas: &Canvas<'_>,
    key: &str,
    id: NodeId,
    health: Health,
    role: impl Key,
    epoch: String,
    log: &LogView,
) -> String {
    let [end, hw] = offsets(canvas, log);
    let health = named(canvas, "health", health);
    let role = named(canvas, "role", role);
    if hides(canvas, &[Sign::MetadataLog]) {
        return canvas.stage.titled(canvas.name(id), [health, role]);
    }
    text(
        canvas,
        key,
        &[("n", id.number().to_string()), ("health", health), ("role", role), ("epoch", epoch), end, hw],
    )
}

pub(crate) fn controller(canvas: &Canvas<'_>, server: &ControllerView) -> String {
    let state = quorum_member(
        canvas,
        "say.controller",
        server.id,
        server.health,
        server.role,
        server.epoch.to_string(),
        &server.log,
    );
    let active = if server.active { text(canvas, "active", &[]) } else { String::new() };
    let votes =
        [("granted", numbers(canvas, &server.granted)), ("refused", numbers(canvas, &server.refused))];
    let votes = if server.granted.is_empty() { String::new() } else { text(canvas, "say.votes", &votes) };
    join([state.as_str(), &active, &votes])
}

pub(crate) fn zookeeper(canvas: &Canvas<'_>, server: &ZooKeeperView) -> String {
    quorum_member(
        canvas,
        "say.zookeeper",
        server.id,
        server.health,
        server.role,
        server.epoch.to_string(),
        &server.log,
    )
}

pub(super) fn broker(canvas: &Canvas<'_>, broker: &BrokerView, facts: &[&str]) -> String {
    canvas.stage.fill("named", &[("node", canvas.name(broker.id)), ("label", join(facts.iter().copied()))])
}

pub(super) fn partition(canvas: &Canvas<'_>, row: &PartitionView, status: &str) -> String {
    let is_second_hand =
        canvas.belief.as_ref().is_some_and(|belief| belief.node.is_client() || row.leader.is_none());
    if is_second_hand || hides(canvas, &[Sign::Isr, Sign::Epochs]) {
        let words = &canvas.stage.words;
        let label = row
            .leader
            .map_or_else(|| status.to_owned(), |id| canvas.stage.count("leader-is", words.node(id)));
        return canvas.stage.fill("named", &[("node", words.partition(row.partition)), ("label", label)]);
    }
    let leader = row.leader.map_or_else(|| text(canvas, "nobody", &[]), |id| id.number().to_string());
    let args = [
        ("name", canvas.stage.words.partition(row.partition)),
        ("leader", leader),
        ("epoch", row.leader_epoch.to_string()),
        ("isr", numbers(canvas, &row.isr)),
        ("replicas", numbers(canvas, &row.replicas)),
    ];
    let is_raft = canvas.stage.words.mode.replication() == kraftscope_core::mode::ReplicationPlane::Raft;
    let proposed = row.copies.iter().find_map(|copy| copy.pending_isr);
    let proposed =
        proposed.map(|pending| text(canvas, "say.asked", &[("isr", numbers(canvas, &pending.proposed))]));
    let key = if is_raft { "say.raft.partition" } else { "say.partition" };
    join([text(canvas, key, &args).as_str(), status, proposed.as_deref().unwrap_or("")])
}

pub(super) fn replica(canvas: &Canvas<'_>, row: &PartitionView, copy: &ReplicaView) -> String {
    if canvas.belief.as_ref().is_some_and(|belief| belief.node != copy.broker) {
        let words = &canvas.stage.words;
        let role = if copy.is_true_leader { canvas.stage.text("leader") } else { String::new() };
        let name = format!(
            "{} {}",
            words.partition(row.partition),
            canvas.stage.count("on", words.node(copy.broker))
        );
        return join([name.as_str(), &role, &second_hand::describe_log(canvas, &copy.log)]);
    }
    let [end, hw] = offsets(canvas, &copy.log);
    let (role, membership) = match &copy.raft {
        Some(raft) => (named(canvas, "role", raft.role), canvas.stage.count("epoch", raft.epoch)),
        None => {
            let is_elected =
                copy.is_true_leader && copy.role != ReplicaRole::Leader && copy.health != Health::Down;
            let role =
                if is_elected { text(canvas, "role.named", &[]) } else { named(canvas, "role", copy.role) };
            (role, text(canvas, if copy.in_isr { "isr.in" } else { "isr.out" }, &[]))
        }
    };
    let name = canvas.stage.words.partition(row.partition);
    let stage = canvas.stage;
    let mut facts = vec![role];
    if !hides(canvas, &[Sign::Isr]) {
        facts.push(membership);
    }
    facts.push(stage.count("log-end", end.1));
    if !hides(canvas, &[Sign::HighWatermark]) {
        let differs = copy.log.hw.is_some_and(|own| own != high_watermark(row));
        facts.push(stage.count(if differs { "own-hw" } else { "hw" }, hw.1));
    }
    let title = stage.fill("say.replica", &[("name", name), ("node", stage.words.node(copy.broker))]);
    let fault = parts::fault_label(canvas, copy.health).map(|(text, _)| text);
    let divergence =
        copy.log.diverges_at.map(|at| text(canvas, "say.diverges", &[("offset", at.to_string())]));
    join([
        stage.titled(title, facts).as_str(),
        fault.as_deref().unwrap_or(""),
        divergence.as_deref().unwrap_or(""),
    ])
}

pub(super) fn membership(canvas: &Canvas<'_>, own: &MembershipView) -> String {
    let owned: Vec<String> =
        own.owned.iter().take(12).map(|partition| canvas.stage.words.partition(*partition)).collect();
    let args = [
        ("group", own.group.to_string()),
        ("phase", named(canvas, "group.phase", own.phase)),
        ("epoch", own.epoch.to_string()),
        ("owned", if owned.is_empty() { text(canvas, "group.nothing", &[]) } else { owned.join(", ") }),
    ];
    text(canvas, "say.member", &args)
}

/// A group as its current coordinator sees it.
pub(super) fn coordinated(view: &ClusterView, name: Text) -> Option<&GroupView> {
    let leads = |group: &GroupView| {
        view.partitions
            .iter()
            .any(|row| row.partition == group.partition && row.leader == Some(group.coordinator))
    };
    view.groups.iter().find(|group| group.group == name && leads(group))
}

pub(super) fn group(canvas: &Canvas<'_>, view: &ClusterView, name: Text) -> String {
    let facts = coordinated(view, name).map_or_else(
        || text(canvas, "group.homeless", &[]),
        |group| {
            let key = if group.protocol == "classic" { "group.generation" } else { "group.epoch" };
            let epoch = text(canvas, key, &[("n", group.epoch.to_string())]);
            let coordinator =
                text(canvas, "group.coordinator", &[("n", group.coordinator.number().to_string())]);
            [group.state.to_owned(), epoch, coordinator]
                .into_iter()
                .chain(waits_for(canvas, group))
                .collect::<Vec<_>>()
                .join(", ")
        },
    );
    canvas.stage.fill("named", &[("node", canvas.stage.count("group", name)), ("label", facts)])
}

/// What a rebalance is waiting for.
fn waits_for(canvas: &Canvas<'_>, group: &GroupView) -> Option<String> {
    let waiting = |key: &str, is_late: &dyn Fn(&GroupMemberView) -> bool| {
        let name = |member: &GroupMemberView| {
            member.node().map_or_else(|| member.member.to_string(), |node| canvas.stage.words.node(node))
        };
        let late: Vec<String> = group.members.iter().filter(|member| is_late(member)).map(name).collect();
        let args = [("members", late.join(", ")), ("n", group.epoch.to_string())];
        (!late.is_empty()).then(|| text(canvas, &format!("group.waits.{key}"), &args))
    };
    match (group.state, group.protocol) {
        ("PreparingRebalance", _) => waiting("join", &|member| member.state != "joins")
            .or_else(|| Some(text(canvas, "group.waits.more", &[]))),
        ("CompletingRebalance", _) => waiting("share", &|member| member.leader && member.state != "syncs")
            .or_else(|| Some(text(canvas, "group.waits.log", &[]))),
        (_, "consumer") => waiting("revoke", &|member| member.state == "UNREVOKED_PARTITIONS")
            .or_else(|| waiting("release", &|member| member.state == "UNRELEASED_PARTITIONS"))
            .or_else(|| waiting("epoch", &|member| member.epoch != Some(group.epoch))),
        _ => None,
    }
}
