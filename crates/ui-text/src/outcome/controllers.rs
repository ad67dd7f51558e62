//! The lines about the controllers: whether one can act, how it won, and how many more may fail.

use super::changes::Line;
use super::finding::{Arg, Finding, Notice, Study, count};
use kraftscope_core::account::{Majority, Remedy, minority, reached, voters, working_controller};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::NodeId;
use kraftscope_core::quorum::majority;

pub(super) const LINES: [Line; 5] = [vacancy, size, split, election, spare];

/// A number of voters, with the size of the quorum and of its majority.
fn share(study: &Study<'_>, number: u32) -> Vec<Arg> {
    let total = voters(study.sim()).len();
    vec![count(number), ("of", total.to_string()), ("min", majority(total).to_string())]
}

/// A finding about the time without a controller. If none could act at the start, the run has only the rest of that time.
fn without_controller(study: &Study<'_>, key: &str, args: &[Arg]) -> Finding {
    let ending = if working_controller(study.account.before()).is_none() { ".another" } else { "" };
    study.finding(&format!("{key}{ending}"), args).lasting(study.account.vacancy())
}

/// No controller can act at the end, or the quorum has been lost meanwhile.
fn vacancy(study: &Study<'_>) -> Option<Finding> {
    let sim = study.sim();
    if working_controller(sim).is_none() {
        let is_erased = sim.world().ensemble().is_some_and(|ensemble| ensemble.has_lost_writes());
        let reason =
            minority(sim, voters(sim)).map(|largest| study.say("no-controller.why", &share(study, largest)));
        return Some(
            study
                .finding("no-controller", &[])
                .because(reason.or_else(|| is_erased.then(|| study.say("no-controller.erased", &[])))),
        );
    }
    study
        .account
        .timeline()
        .vacancy
        .iter()
        .find(|(time, remedy)| *remedy == Some(Remedy::Quorum) && time.0 > 0)?;
    let finding = without_controller(study, "vacancy", &[study.span(study.account.vacancy())]);
    Some(finding.because(study.say("vacancy.why", &share(study, 0))).noticed(Notice::Drawn))
}

fn size(study: &Study<'_>) -> Option<Finding> {
    study.view.controllers.first()?;
    let total = voters(study.sim()).len();
    let args = share(study, total.checked_sub(majority(total))?);
    let notice =
        if voters(study.account.before()).len() == total { Notice::Compared } else { Notice::Listed };
    Some(study.finding("size", &args).because(study.say("size.why", &args)).noticed(notice))
}

/// Running voters that the active controller's whole side cannot reach.
fn split(study: &Study<'_>) -> Option<Finding> {
    let Majority { leader, side, apart, .. } = study.account.majority()?;
    let apart = apart?;
    let epoch =
        |node: NodeId| study.view.controllers.iter().find(|it| it.id == node).map_or(0, |it| it.epoch.0);
    Some(if epoch(apart) > epoch(leader) && !study.run.history.genesis().settings.features.pre_vote {
        study
            .finding("inflated", &[study.node(apart), count(epoch(apart))])
            .because(study.say("rule.inflated", &[]))
    } else {
        study
            .finding("sides", &[study.node(leader)])
            .because(study.say("split.why", &share(study, side.len())))
    })
}

fn election(study: &Study<'_>) -> Option<Finding> {
    let active = working_controller(study.sim())?;
    let span = study.account.vacancy();
    let args = [study.node(active), study.span(span)];
    let Some(election) = study.account.controller_election() else {
        let challenge =
            study.account.challenger().map(|node| study.say("stays.refused", &[study.node(node)]));
        let notice = if challenge.is_some() { Notice::Drawn } else { Notice::Compared };
        return Some(match study.account.vacancies() {
            [] => study.finding("stays", &args).because(challenge).noticed(notice),
            _ => study.finding("stays.back", &args).lasting(span).noticed(Notice::Drawn),
        });
    };
    let reason = match (election.split_epoch, election.behind, election.votes) {
        (Some(epoch), ..) => study.say("elected.split", &[count(epoch)]),
        (_, Some(node), _) => study.say("elected.behind", &[study.node(node)]),
        (.., Some((epoch, nodes))) => {
            let mut args = share(study, epoch.0);
            args.push(("nodes", study.words.list(nodes.sorted().as_slice())));
            study.say("elected.votes", &args)
        }
        (.., None) => study.say("rule.race", &[]),
    };
    let is_in_scene = matches!(study.subject, Subject::Quorum | Subject::METADATA);
    let notice = if is_in_scene { Notice::Stated } else { Notice::Drawn };
    Some(without_controller(study, "elected.late", &args).because(reason).noticed(notice))
}

fn spare(study: &Study<'_>) -> Option<Finding> {
    let Majority { leader, side, spare, .. } = study.account.majority()?;
    let key = if spare? == 0 { "no-spare-controller" } else { "spare-controllers" };
    let mut args = share(study, side.len());
    args.push(study.node(leader));
    let before = study.account.before();
    let is_same = reached(before, leader, voters(before)).len() == side.len();
    Some(study.finding(key, &[count(spare?)]).because(study.say("support", &args)).noticed(if is_same {
        Notice::Compared
    } else {
        Notice::Drawn
    }))
}
