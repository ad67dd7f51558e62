//! What the head of a replica's lane says about it.

use super::{marks, names_log_ends, shows_election, shows_isr};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::facts::Fact;
use crate::parts::figure::controller_role;
use crate::parts::{self, gauges, second_hand, sites};
use crate::picture::Paint;
use crate::scenes::cluster;
use crate::state::network;
use crate::state::partitions::crowned;
use kraftscope_core::beats::{Kind, Subject};
use kraftscope_core::id::{NodeId, NodeList};
use kraftscope_core::view::{
    BrokerPhase, BrokerView, Health, PartitionView, RaftRoleView, ReplicaRole, ReplicaView,
};
use kraftscope_words::Sign;

/// A replica's status, followed by the details that matter at the moment.
pub(super) fn facts(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    row: &PartitionView,
    copy: &ReplicaView,
) -> Vec<Fact> {
    let mut facts = vec![status(scene, canvas, row, copy)];
    // A session counts from the last heartbeat, so the age of any other message would seem to contradict its ring.
    if !(scene.shows(Sign::Sessions) && scene.belief.is_some_and(|belief| belief.has_sessions)) {
        facts.extend(scene.age(copy.broker));
    }
    match controller_role(scene, copy.broker) {
        Some(role) if facts[0].paint == Paint::Quiet => facts[0] = role,
        Some(role) if facts[0].paint == Paint::Lead && role.paint != Paint::Bad => {
            let status = facts[0].wording(0.0, canvas.fonts.small).to_owned();
            let both = canvas.stage.fill("cluster.both", &[("a", status.clone()), ("b", role.text)]);
            facts[0] = Fact::new(both, Paint::Lead).or_brief(status);
        }
        role => facts.extend(role),
    }
    // How long a broker has been silent, or which of its links is at fault.
    let is_said =
        |fact: &Fact| facts[0].text.contains(&fact.text) || network::is_isolated(scene.view, copy.broker);
    match cluster::trouble(scene, canvas, Some(copy.broker)).filter(|fact| !is_said(fact)) {
        Some(fact) if copy.health != Health::Up => facts[0] = fact,
        fact => facts.extend(fact),
    }
    if scene.belief.is_some() {
        facts.extend(awaited(canvas, copy));
    }
    if network::is_isolated(scene.view, copy.broker) {
        let isolation = canvas.stage.text("no-network");
        // Another problem comes first, because the figure's badge shows the isolation too.
        if facts[0].paint == Paint::Bad || copy.health != Health::Up {
            facts.push(Fact::new(isolation, Paint::Bad));
        } else {
            facts[0] = Fact::new(format!("{} · {isolation}", facts[0].text), Paint::Bad).or_brief(isolation);
        }
    }
    if shows_isr(scene) && copy.in_isr && row.isr.len() > 1 && is_fenced(scene, copy.broker) {
        facts.push(Fact::new(canvas.stage.text("isr.pending"), Paint::Warning));
    } else if shows_isr(scene) && copy.in_isr && copy.health == Health::Down && scene.belief.is_none() {
        facts.push(Fact::new(canvas.stage.text("isr.listed"), Paint::Warning));
    }
    if copy.log.diverges_at.is_some_and(|offset| offset < copy.log.end) {
        facts.push(Fact::new(canvas.stage.text("diverges"), Paint::Bad));
    }
    if names_log_ends(scene) {
        let [text, brief] = ["log-end", "log-end.brief"].map(|key| canvas.stage.count(key, copy.log.end));
        facts.push(Fact::new(text, Paint::Ink).or_brief(brief));
    }
    if let Some(own) = marks::own_high_watermark(scene, row, copy) {
        facts.push(
            Fact::new(canvas.stage.count("own-hw", own), Paint::Blue)
                .or_brief(canvas.stage.count("own-hw.brief", own)),
        );
    }
    if let Some(first) = marks::first_unflushed(scene, row, copy) {
        facts
            .push(Fact::new(canvas.stage.count("unflushed.count", copy.log.end.0 - first.0), Paint::Warning));
    }
    facts.extend(location(scene, canvas, row, copy.broker));
    facts
}

/// The same for a broker without a replica.
pub(super) fn of_spare(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, broker: &BrokerView) -> Vec<Fact> {
    let stage = canvas.stage;
    let problem = |key| Fact::new(stage.text(key), Paint::Bad);
    let mut facts = Vec::from_iter(parts::broker_label(canvas, broker.id, broker.health).map(Fact::from));
    facts.extend(is_fenced(scene, broker.id).then(|| problem(fencing_key(scene))));
    facts.extend(network::is_isolated(scene.view, broker.id).then(|| problem("no-network")));
    facts.extend(controller_role(scene, broker.id));
    facts.push(Fact::new(stage.text("meta.no-replica"), Paint::Quiet));
    facts
}

fn fencing_key(scene: &Scene<'_, '_>) -> &'static str {
    if scene.view.ensemble.is_some() { "cluster.no-session" } else { "fenced" }
}

/// The followers that keep a leader from committing its last record.
pub(super) fn awaited(canvas: &Canvas<'_>, copy: &ReplicaView) -> Option<Fact> {
    let end = Some(copy.log.end);
    let behind = copy.followers.iter().filter(|follower| follower.counts && follower.leo < end);
    let brokers: NodeList = behind.map(|follower| follower.broker).collect();
    let text = canvas.stage.count("belief.waits-for", canvas.stage.words.nodes(&brokers.sorted()));
    (copy.log.hw < end && !brokers.is_empty()).then(|| Fact::new(text, Paint::Warning))
}

fn is_fenced(scene: &Scene<'_, '_>, id: NodeId) -> bool {
    let is_told = scene.shows(Sign::Sessions) || scene.stage.subject == Subject::Cluster;
    is_told && scene.view.brokers.iter().any(|broker| broker.id == id && broker.fenced)
}

fn status(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, row: &PartitionView, copy: &ReplicaView) -> Fact {
    let broker = scene.view.brokers.iter().find(|broker| broker.id == copy.broker);
    let is_fenced = is_fenced(scene, copy.broker);
    let fencing_key = fencing_key(scene);
    let is_registering = scene.belief.is_none()
        && scene.view.ensemble.is_none()
        && broker.is_some_and(|broker| broker.phase == BrokerPhase::Starting);
    let is_slow = broker.is_some_and(|broker| broker.slowed.0 > 0);
    let fault = gauges::fault_label(scene, canvas, row.partition, copy.broker, copy.health);
    if let Some((text, paint)) = fault.or_else(|| is_slow.then(|| (canvas.stage.text("slow"), Paint::Bad))) {
        let full = if is_fenced {
            canvas.stage.fill("cluster.both", &[("a", text.clone()), ("b", canvas.stage.text(fencing_key))])
        } else {
            text.clone()
        };
        return Fact::new(full, paint).or_brief(gauges::brief(canvas, text));
    }
    // A leader that is restarting is also unaware of its role, but it has not just been elected.
    let is_starting = broker.is_some_and(|broker| broker.phase == BrokerPhase::Starting);
    let is_unaware = row.leader == Some(copy.broker) && copy.role != ReplicaRole::Leader && !is_starting;
    // The election has a beat of its own, after the one that fences the old leader.
    let is_announced = scene
        .beat
        .is_none_or(|beat| beat.kind != Kind::Fence && (beat.kind != Kind::Leader || scene.is_after));
    if is_unaware && is_announced && copy.raft.is_none() && scene.shows(Sign::Controller) {
        return Fact::new(canvas.stage.text("elected.unaware"), Paint::Lead)
            .or_brief(canvas.stage.text("elected.unaware.brief"));
    }
    let (key, paint) = match copy.raft.as_ref().map(|raft| raft.role) {
        _ if crowned(row) == Some(copy.broker) => ("leader", Paint::Lead),
        _ if copy.role == ReplicaRole::Leader => ("stale-leader", Paint::Bad),
        Some(RaftRoleView::Candidate) => ("candidate", Paint::Blue),
        Some(RaftRoleView::Prospective) => ("prospective", Paint::Blue),
        // A broker learns from the metadata log which groups it belongs to.
        None if scene.is_raft_group() && !scene.is_peer(copy.broker) => {
            (if is_registering { "unregistered" } else { "cluster.starting" }, Paint::Warning)
        }
        _ if is_fenced => (fencing_key, Paint::Bad),
        // A restarted broker cannot register, and so sends no heartbeats, while its old session lasts.
        _ if is_registering && scene.shows(Sign::Sessions) => ("unregistered", Paint::Warning),
        _ => ("follower", Paint::Quiet),
    };
    let role = canvas.stage.text(key);
    if scene.is_peer(copy.broker) && key == "follower" {
        // Without an ISR, only its leader knows that a replica follows.
        if scene.is_seen_by_client() || (row.isr.is_empty() && copy.leader.is_none()) {
            return Fact::new(canvas.stage.text("belief.no-role"), Paint::Quiet)
                .or_brief(second_hand::UNKNOWN.to_owned());
        }
    }
    match &copy.raft {
        None if scene.belief.is_some()
            && !scene.is_seen_by_client()
            && key == "leader"
            && scene.shows(Sign::Epochs) =>
        {
            Fact::new(format!("{role} · e{}", row.leader_epoch), paint).or_brief(role)
        }
        None if key == "leader"
            && row.leader_epoch.0 > 0
            && scene.belief.is_none()
            && scene.shows(Sign::Epochs) =>
        {
            let epoch = canvas.stage.count("epoch", row.leader_epoch);
            Fact::new(format!("{role} · {epoch}"), paint).or_brief(role)
        }
        Some(raft) if scene.shows(Sign::Epochs) && !shows_election(scene) => {
            Fact::new(format!("{role} · e{}", raft.epoch), paint).or_brief(role)
        }
        _ => Fact::new(role, paint),
    }
}

/// A broker's rack. In a site, the leader or else the first replica counts the records that are only there.
fn location(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, row: &PartitionView, id: NodeId) -> Option<Fact> {
    let Some(site) = scene.view.site_of(id) else {
        let rack = scene.view.brokers.iter().find(|broker| broker.id == id)?.rack_name?;
        return Some(
            Fact::new(canvas.stage.count("cluster.rack", rack), Paint::Quiet).or_brief(rack.to_string()),
        );
    };
    let mut brokers = row.leader.into_iter().chain(row.copies.iter().map(|copy| copy.broker));
    if site.only_here > 0 && brokers.find(|broker| site.nodes.contains(broker)) == Some(id) {
        let [_, text, brief] = sites::only_here(canvas, site);
        return Some(Fact::new(text, Paint::Bad).or_brief(brief));
    }
    sites::other_rack(scene.view, id)
        .map(|rack| Fact::new(canvas.stage.count("site.rack", rack), Paint::Quiet))
}
