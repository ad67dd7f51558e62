//! Runs the generated scenario and compares its final state with the input. The input rarely shows which broker crashed
//! first, so the simplest sequence of events that explains the state is chosen.

use crate::draft::Draft;
use crate::known::{Clues, ClusterDescription, Quorum};
use crate::read::show;
use crate::remark::{self, Kind, Remark};
use crate::replay::{Elections, Timeline};
use crate::{Imported, SitePlan};
use kraftscope_core::id::NodeList;
use kraftscope_core::view::ClusterView;

/// The maximum number of controller elections to run to reach an epoch, and of seeds to try.
const MAX_ELECTIONS: u32 = 12;
const MAX_SEEDS: u64 = 12;

/// Finds the run that best matches the cluster description.
pub(crate) fn best_match(
    mut known: ClusterDescription,
    clues: &Clues,
    sites: Option<&SitePlan>,
) -> Result<Imported, Remark> {
    let mut draft = Draft::of(&mut known, clues);
    match sites {
        Some(plan) => draft.add_sites(plan, &known, &clues.origins)?,
        None => draft.report_unused_racks(&known, &clues.origins),
    }
    draft.report_placement();
    let quorum = known.quorum;
    if !draft.dead.is_empty() {
        draft.remarks.push(remark::taken_for_dead(show(&draft.dead)));
    }
    let mut best: Option<(Vec<Remark>, String)> = None;
    for timeline in timelines(&draft, &quorum) {
        let (differs, text) = match draft.write(&timeline) {
            Ok(run) => {
                let view = run.view();
                let text = run.finish(&draft.all_assumptions(&quorum, &view));
                ([compare(&draft, &view), compare_quorum(&draft, &quorum, &view)].concat(), text)
            }
            Err(why) => (vec![remark::refused(why)], String::new()),
        };
        let is_better = best.as_ref().is_none_or(|(min, _)| weight(&differs) < weight(min));
        let is_exact = differs.is_empty();
        if is_better {
            best = Some((differs, text));
        }
        if is_exact {
            break;
        }
    }
    let (mut remarks, text) = best.unwrap_or_default();
    if let Some(refusal) = remarks.iter().find(|remark| remark.kind == Kind::Wrong) {
        return Err(refusal.clone());
    }
    remarks.append(&mut draft.remarks);
    Ok(Imported { text, remarks: remark::grouped(remarks) })
}

/// The sequences of events to try. The simplest come first: the current leaders took over because other brokers crashed.
fn timelines(draft: &Draft, quorum: &Quorum) -> Vec<Timeline> {
    let mut orders = draft.crash_orders();
    let needs_elections = !crashes_explain_leaders(draft);
    let beginning = if draft.zookeepers > 0 && needs_elections && !draft.dead.is_empty() {
        surviving_controller(draft)
    } else if draft.is_cut {
        Elections::default()
    } else {
        beginning(draft, quorum)
    };
    let is_graceful = draft.loses_quorum();
    // Runs at the simulator's limits are slow, so a cluster that was cut gets only the most general explanation.
    if draft.is_cut {
        return vec![Timeline { beginning, leads_early: true, deaths: orders.swap_remove(0), is_graceful }];
    }
    let with = |leads_early| {
        orders.iter().cloned().map(move |deaths| Timeline { beginning, leads_early, deaths, is_graceful })
    };
    with(needs_elections).chain(with(!needs_elections)).collect()
}

/// Whether each leader is its partition's first running replica.
fn crashes_explain_leaders(draft: &Draft) -> bool {
    draft.topics.values().flat_map(|topic| topic.partitions.values()).all(|partition| {
        let first = partition.replicas.iter().copied().find(|broker| !draft.dead.contains(broker));
        partition.leader.is_none() || partition.leader == first
    })
}

fn weight(remarks: &[Remark]) -> (bool, usize) {
    (remarks.iter().any(|remark| remark.kind == Kind::Wrong), remarks.len())
}

/// Finds a seed for which the ZooKeeper-based controller does not crash. Its successor would restore the preferred
/// leaders within seconds.
fn surviving_controller(draft: &Draft) -> Elections {
    let survives = |beginning: &Elections| {
        let controller = draft.begin(*beginning).ok().and_then(|run| run.controller());
        controller.is_some_and(|controller| !draft.dead.contains(&controller.number()))
    };
    (1..=MAX_SEEDS).map(|seed| Elections { seed, ..Elections::default() }).find(survives).unwrap_or_default()
}

/// Finds elections that make the described controller active, in the described epoch if it is reachable. The winner is
/// random, so it depends on the seed.
fn beginning(draft: &Draft, said: &Quorum) -> Elections {
    let leader = said.leader.and_then(|leader| draft.voters.iter().position(|voter| *voter == leader));
    let Some(leader) = leader else { return Elections::default() };
    let epoch = said.epoch.filter(|epoch| (1..=MAX_ELECTIONS).contains(epoch));
    let elections = epoch.unwrap_or(1) - 1;
    let beginnings = [false, true].into_iter().flat_map(|crashes| {
        let resignations = elections.saturating_sub(u32::from(crashes));
        (1..=MAX_SEEDS).map(move |seed| Elections { seed, resignations, crashes })
    });
    let is_right = |beginning: &Elections| {
        let view = draft.begin(*beginning).ok().map(|run| run.view());
        let active =
            view.as_ref().and_then(|view| view.controllers.iter().find(|controller| controller.active));
        active.is_some_and(|active| {
            usize::from(active.id.number()) == leader + 1 && epoch.is_none_or(|epoch| active.epoch.0 == epoch)
        })
    };
    beginnings.into_iter().find(is_right).unwrap_or_default()
}

/// Reports where the run's final state differs from the input.
fn compare(draft: &Draft, view: &ClusterView) -> Vec<Remark> {
    let numbers = |nodes: &NodeList| nodes.iter().map(|node| node.number()).collect::<Vec<u16>>();
    let sorted = |mut brokers: Vec<u16>| {
        brokers.sort_unstable();
        brokers
    };
    let name =
        |leader: Option<u16>| leader.map_or_else(|| "–".to_owned(), |leader| format!("broker {leader}"));
    let mut differs = Vec::new();
    for found in &view.partitions {
        let number = u32::from(found.partition.partition);
        let topic = draft.topics.get(found.topic.as_str());
        let Some(said) = topic.and_then(|topic| topic.partitions.get(&number)) else { continue };
        let partition = format!("{}-{number}", found.topic);
        let leader = found.leader.map(|leader| leader.number());
        if leader != said.leader {
            differs.push(remark::other_leader(&partition, name(said.leader), name(leader)));
        }
        let wanted = sorted(said.isr.clone());
        let got = sorted(numbers(&found.isr));
        if wanted != got {
            differs.push(remark::other_isr(&partition, show(&wanted), show(&got)));
        }
        if let Some(elr) = &said.elr {
            let wanted = sorted(elr.clone());
            let got = sorted(numbers(&found.elr));
            if wanted != got {
                differs.push(remark::other_elr(&partition, show(&wanted), show(&got)));
            }
        }
    }
    differs
}

/// Reports a different active controller or epoch.
fn compare_quorum(draft: &Draft, said: &Quorum, view: &ClusterView) -> Vec<Remark> {
    let Some(leader) = said.leader else { return Vec::new() };
    let active = view.controllers.iter().find(|controller| controller.active);
    let found = active.and_then(|active| draft.voters.get(usize::from(active.id.number()) - 1));
    let mut differs = Vec::new();
    if found != Some(&leader) {
        differs.push(remark::other_controller(leader, found.map_or("-".to_owned(), u16::to_string)));
    }
    let epochs = said.epoch.zip(active.map(|active| active.epoch.0));
    if let Some((wanted, got)) = epochs.filter(|(wanted, got)| wanted != got) {
        differs.push(remark::other_epoch(wanted, got));
    }
    differs
}
