//! Searches for a run that violates an invariant, and shrinks it.

use crate::SLICE_MS;
use kraftscope_core::check::VoidReason;
use kraftscope_messages::bug_search::{Finding, SearchProgress, SearchQuery, SearchReport, ShrinkProgress};
use kraftscope_search::fault::Fault;
use kraftscope_search::hunt::{Found, Hunt, HuntSpec, HuntState};
use kraftscope_search::shrink::Shrink;
use kraftscope_search::violation::Excuse;

/// The number of events between checks of the clock.
const SLICE_EVENTS: u64 = 5_000;

/// A search in progress.
#[derive(Debug)]
pub(crate) struct BugSearch {
    hunt: Hunt,
    began: Option<f64>,
    found: Option<(Shrink, Found)>,
}

impl BugSearch {
    pub(crate) fn new(query: SearchQuery) -> Result<BugSearch, String> {
        let faults: Result<Vec<Fault>, String> = query.faults.iter().map(|name| Fault::parse(name)).collect();
        let hunt = Hunt::new(HuntSpec {
            mode: query.mode,
            acks: query.acks,
            min_isr: query.min_isr,
            unclean: query.unclean,
            release: query.release,
            switches: query.switch.into_iter().collect(),
            faults: faults?,
            seed: query.seed,
        })?;
        Ok(BugSearch { hunt, began: None, found: None })
    }

    /// Runs one slice.
    pub(crate) fn advance(&mut self, clock: &dyn Fn() -> f64) -> SearchReport {
        let slice = clock();
        let began = *self.began.get_or_insert(slice);
        while clock() - slice < SLICE_MS {
            if let Some((shrink, found)) = &mut self.found {
                if shrink.advance(SLICE_EVENTS) {
                    return SearchReport::Found(finding(shrink, found, self.hunt.progress().seeds));
                }
            } else if let HuntState::Found(found) = self.hunt.advance(SLICE_EVENTS) {
                self.found = Some((Shrink::new(&found), *found));
            }
        }
        if let Some((shrink, _)) = &self.found {
            let so_far = shrink.finding();
            let rule = so_far.violation.rule.to_owned();
            return SearchReport::Shrinking(ShrinkProgress {
                rule,
                left: so_far.steps,
                tried: so_far.tried as u32,
            });
        }
        let progress = self.hunt.progress();
        let rate = progress.events as f64 / ((clock() - began) / 1000.0).max(0.001);
        SearchReport::Searching(SearchProgress { seeds: progress.seeds, events: progress.events, rate })
    }
}

fn finding(shrink: &Shrink, found: &Found, seeds: u64) -> Finding {
    let finding = shrink.finding();
    Finding {
        rule: finding.violation.rule.to_owned(),
        text: finding.scenario_text.clone(),
        event: finding.violation.event.0,
        steps: finding.steps,
        seed: found.seed,
        seeds,
        excuse: finding.violation.excuse.map(|excuse| reason(excuse).to_owned()),
    }
}

const fn reason(excuse: Excuse) -> &'static str {
    match excuse {
        Excuse::AcksOne
        | Excuse::Void(
            VoidReason::NoAcksAll
            | VoidReason::NoIdempotence
            | VoidReason::Disordered { .. }
            | VoidReason::ElrOff
            | VoidReason::NoIsr
            | VoidReason::NoGroups
            | VoidReason::ReadsUnconfirmed
            | VoidReason::MinIsrNotEnforced,
        ) => "acks",
        Excuse::Void(VoidReason::DroppedReplicaEligible { .. }) => "dropped",
        Excuse::Void(VoidReason::TooManyLosses { .. } | VoidReason::MemberForgot { .. }) => "losses",
        Excuse::Void(VoidReason::TopicDeleted { .. }) => "deleted",
        Excuse::Void(VoidReason::UncleanElection { .. }) => "unclean",
        Excuse::Void(VoidReason::LeaderLostRecords { .. }) => "lost",
        Excuse::Void(VoidReason::ForgottenProposal { .. }) => "forgotten",
        Excuse::Void(VoidReason::MinIsrUnheardOf { .. }) => "unheard",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_offers_every_fault_of_the_search() {
        let names: Vec<&str> = Fault::ALL.iter().map(|fault| fault.name()).collect();
        assert_eq!(names, kraftscope_messages::bug_search::FAULTS);
    }
}
