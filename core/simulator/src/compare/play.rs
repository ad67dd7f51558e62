//! Runs a script in a variant in one go, and returns its figures.

use super::{Runner, Script, SkippedLine, Summary, Variant};
use crate::account::{Account, Ledger, Phase};
use crate::history::{History, Position};
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::id::StepId;
use kraftscope_protocol::time::Time;
use serde::Serialize;

/// The result of running a script in one variant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct VariantResult {
    /// The name of the variant.
    pub variant: String,
    /// The figures at the end.
    pub summary: Summary,
    /// The skipped lines and the reasons.
    pub unmet: Vec<SkippedLine>,
    /// Virtual time at the end.
    pub end: Time,
    /// The number of events in the run.
    pub events: u64,
}

/// Finds the roles of the nodes in a script's recorded faults, by repeating it for at most `max_events` events.
///
/// # Errors
/// Fails if the script needs more events.
pub fn assign_roles(script: &mut Script, max_events: u64) -> Result<(), String> {
    if let Some(mut runner) = Runner::for_roles(script, max_events) {
        runner.advance(u64::MAX)?;
        script.steps[..runner.steps.len()].clone_from_slice(&runner.steps);
    }
    Ok(())
}

/// The phases of the longest wait in a variant's run.
pub fn longest_wait(history: &History) -> Vec<Phase> {
    // A write that only waits for the cluster's first election says nothing about a later fault.
    let fault = history.interventions().iter().find(|done| done.action.is_fault());
    let start = fault.map(|done| Position { event: StepId(done.event.0 - 1), time: done.time });
    let slowest = Account::new(history, start.unwrap_or_default()).slowest_write();
    slowest.map(|wait| wait.phases).unwrap_or_default()
}

/// Runs the script in a variant, for at most `max_events` events.
///
/// # Errors
/// Fails if the variant is invalid for this cluster or the script needs more events.
pub fn play(script: &Script, variant: &Variant, max_events: u64) -> Result<(VariantResult, History), String> {
    let history = History::measured(script.cluster(variant)?).map_err(|error| error.0)?;
    let mut runner = Runner::new(history, script.steps.clone(), max_events);
    runner.advance(u64::MAX)?;
    let Runner { history, skipped, .. } = runner;
    let ledger = Ledger::of(&history, Position::default());
    let result = VariantResult {
        variant: variant.name(&script.base),
        summary: Summary::with_ledger(history.sim(), &ledger).expect("the run is measured"),
        unmet: skipped,
        end: history.now(),
        events: history.event().0,
    };
    Ok((result, history))
}
