//! The lines about the controllers: whether one can act, how it won, and how many more may fail.

use super::changes::Line;
use super::finding::{Analysis, Arg, Finding, Notice, count};
use kraftscope_core::account::{Majority, Remedy, minority, reached, voters, working_controller};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::NodeId;
use kraftscope_core::quorum::majority;
use kraftscope_core::view::Health;
use kraftscope_core::world::action::Action;

pub(super) const LINES: [Line; 5] = [vacancy, size, split, election, spare];

/// A number of voters, with the size of the quorum and of its majority.
fn share(analysis: &Analysis<'_>, number: u32) -> Vec<Arg> {
    let total = voters(analysis.sim()).len();
    vec![count(number), ("of", total.to_string()), ("min", majority(total).to_string())]
}

/// A finding about the time without a controller. If none could act at the start, the run has only the rest of that time.
fn without_controller(analysis: &Analysis<'_>, key: &str, args: &[Arg]) -> Finding {
    let ending = if working_controller(analysis.account.before()).is_none() { ".another" } else { "" };
    analysis.finding(&format!("{key}{ending}"), args).lasting(analysis.account.vacancy())
}

/// No controller can act at the end, or the quorum has been lost meanwhile.
pub(super) fn vacancy(analysis: &Analysis<'_>) -> Option<Finding> {
    let sim = analysis.sim();
    if working_controller(sim).is_none() {
        let is_erased = sim.world().ensemble().is_some_and(|ensemble| ensemble.has_lost_writes());
        let reason = minority(sim, voters(sim))
            .map(|largest| analysis.say("no-controller.why", &share(analysis, largest)))
            .or_else(|| new_disk(analysis));
        return Some(
            analysis
                .finding("no-controller", &[])
                .because(reason.or_else(|| is_erased.then(|| analysis.say("no-controller.erased", &[])))),
        );
    }
    analysis
        .account
        .timeline()
        .vacancy
        .iter()
        .find(|(time, remedy)| *remedy == Some(Remedy::Quorum) && time.0 > 0)?;
    let finding = without_controller(analysis, "vacancy", &[analysis.span(analysis.account.vacancy())]);
    Some(finding.because(analysis.say("vacancy.why", &share(analysis, 0))).noticed(Notice::ShownInLane))
}

/// The reason why a running controller has no vote. Source: KIP-853, where a voter is an ID and a directory ID.
fn new_disk(analysis: &Analysis<'_>) -> Option<String> {
    let is_observer = |node| {
        analysis.view.controllers.iter().any(|it| it.id == node && it.health == Health::Up && !it.voter)
    };
    analysis.run.history.interventions().iter().find_map(|done| match done.action {
        Action::ReplaceDisk(node) if is_observer(node) => {
            Some(analysis.say("no-controller.new-disk", &[analysis.node(node)]))
        }
        _ => None,
    })
}

fn size(analysis: &Analysis<'_>) -> Option<Finding> {
    analysis.view.controllers.first()?;
    let total = voters(analysis.sim()).len();
    let args = share(analysis, total.checked_sub(majority(total))?);
    let notice =
        if voters(analysis.account.before()).len() == total { Notice::Compared } else { Notice::Listed };
    Some(analysis.finding("size", &args).because(analysis.say("size.why", &args)).noticed(notice))
}

/// Running voters that the active controller's whole side cannot reach.
fn split(analysis: &Analysis<'_>) -> Option<Finding> {
    let Majority { leader, side, apart, .. } = analysis.account.majority()?;
    let apart = apart?;
    let epoch =
        |node: NodeId| analysis.view.controllers.iter().find(|it| it.id == node).map_or(0, |it| it.epoch.0);
    Some(if epoch(apart) > epoch(leader) && !analysis.run.history.genesis().settings.features.pre_vote {
        analysis
            .finding("inflated", &[analysis.node(apart), count(epoch(apart))])
            .because(analysis.say("rule.inflated", &[]))
    } else {
        analysis
            .finding("sides", &[analysis.node(leader)])
            .because(analysis.say("split.why", &share(analysis, side.len())))
    })
}

fn election(analysis: &Analysis<'_>) -> Option<Finding> {
    let active = working_controller(analysis.sim())?;
    let span = analysis.account.vacancy();
    let args = [analysis.node(active), analysis.span(span)];
    let Some(election) = analysis.account.controller_election() else {
        let challenge =
            analysis.account.challenger().map(|node| analysis.say("stays.refused", &[analysis.node(node)]));
        let notice = if challenge.is_some() { Notice::ShownInLane } else { Notice::Compared };
        return Some(match analysis.account.vacancies() {
            [] => analysis.finding("stays", &args).because(challenge).noticed(notice),
            _ => analysis.finding("stays.back", &args).lasting(span).noticed(Notice::ShownInLane),
        });
    };
    let reason = match (election.split_epoch, election.behind, election.votes) {
        (Some(epoch), ..) => analysis.say("elected.split", &[count(epoch)]),
        (_, Some(node), _) => analysis.say("elected.behind", &[analysis.node(node)]),
        (.., Some((epoch, nodes))) => {
            let mut args = share(analysis, epoch.0);
            args.push(("nodes", analysis.words.list(nodes.sorted().as_slice())));
            analysis.say("elected.votes", &args)
        }
        (.., None) => analysis.say("rule.race", &[]),
    };
    let is_in_scene = matches!(analysis.subject, Subject::Quorum | Subject::Metadata);
    // With ZooKeeper, the controller is a broker, so its failure has other effects that would hide this one.
    let notice =
        if is_in_scene || analysis.view.ensemble.is_some() { Notice::Stated } else { Notice::ShownInLane };
    Some(without_controller(analysis, "elected.late", &args).because(reason).noticed(notice))
}

fn spare(analysis: &Analysis<'_>) -> Option<Finding> {
    let Majority { leader, side, spare, .. } = analysis.account.majority()?;
    let key = if spare? == 0 { "no-spare-controller" } else { "spare-controllers" };
    let mut args = share(analysis, side.len());
    args.push(analysis.node(leader));
    let before = analysis.account.before();
    let is_same = reached(before, leader, voters(before)).len() == side.len();
    Some(
        analysis.finding(key, &[count(spare?)]).because(analysis.say("support", &args)).noticed(if is_same {
            Notice::Compared
        } else {
            Notice::ShownInLane
        }),
    )
}
