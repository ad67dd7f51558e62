//! Checks an incident: doing nothing fails, the tempting mistake does harm, and the solution works.

use crate::damage::Harm;
use crate::incident::{Incident, Line, fill};
use crate::metrics::Metric;
use crate::shift::{IncidentResult, Shift};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::NodeId;

/// A player looks around before acting, so the solution has to work after this delay.
const DIAGNOSIS: &str = "wait 4m";

/// Plays an incident's file with one seed, and lists its problems.
pub fn review(source: &str, seed: u64) -> Vec<String> {
    let problems =
        Incident::read(source, seed).map_err(|error| error.to_string()).and_then(|error| problems(&error));
    problems.unwrap_or_else(|error| vec![error])
}

fn play(incident: &Incident, first: &str, lines: &[Line]) -> Result<Shift, String> {
    let mut shift = Shift::replay(incident.clone(), &[first]).map_err(|error| error.to_string())?;
    for (number, line) in lines {
        let entry = shift.enter(&fill(line, &shift.variables));
        if entry.failed && shift.outcome().is_none() {
            return Err(format!("line {number}: {}", entry.output.trim_end()));
        }
    }
    Ok(shift)
}

/// The damage, or the peak of the metric, that the mistake is said to increase.
fn harm(shift: &Shift) -> Result<f64, String> {
    let name = &shift.incident.harms;
    if let Ok(harm) = Harm::parse(name) {
        return Ok(shift.damage().of(harm) as f64);
    }
    let metric = Metric::parse(name).map_err(|error| format!("harms: {error}, or a kind of damage"))?;
    let total =
        |index: usize| shift.dashboard.all(metric).filter_map(|(_, values)| values[index]).sum::<f64>();
    Ok((0..shift.dashboard.times.len()).map(total).fold(0.0, f64::max))
}

fn problems(incident: &Incident) -> Result<Vec<String>, String> {
    let mut found = Vec::new();
    let mistaken = play(incident, "help", &incident.mistake)?;
    let mut idle = play(incident, "help", &[])?;
    if incident.goals.iter().all(|goal| idle.measure(goal).1) {
        found.push("the service is healthy when the alert fires".to_owned());
    }
    idle.enter(&format!("wait {}s", mistaken.elapsed().max(1)));
    let without = harm(&idle)?;
    let with = harm(&mistaken)?;
    if with <= without {
        found.push(format!(
            "the mistake does no harm: {} is {with} with it and {without} without",
            incident.harms
        ));
    }
    if mistaken.outcome() == Some(IncidentResult::Solved) {
        found.push("the mistake solves the incident".to_owned());
    }
    idle.enter("wait 60m");
    if idle.outcome() != Some(IncidentResult::TimeUp) {
        found.push(format!("the service recovers by itself after {} s", idle.elapsed()));
    }
    let mut solved = play(incident, DIAGNOSIS, &incident.solution)?;
    solved.enter("wait 60m");
    if solved.outcome() != Some(IncidentResult::Solved) {
        let unmet = incident.goals.iter().filter(|goal| !solved.measure(goal).1);
        let unmet: Vec<_> =
            unmet.map(|goal| (goal.metric.definition().name, solved.measure(goal).0)).collect();
        found.push(format!("the solution does not work: unmet {unmet:?}, {:?}", solved.damage()));
    }
    for (mark, scene) in incident.story.iter().filter_map(|passage| passage.moment.as_ref()) {
        if solved.marks.iter().all(|known| known.0 != *mark) {
            found.push(format!("the debrief refers to '{mark}'; add 'mark {mark}' to the scenario"));
        }
        found.extend(Subject::parse(scene, &solved.names).err());
    }
    for name in incident.story.iter().flat_map(|passage| &passage.causes) {
        if !name.starts_with("site:") && NodeId::parse(name).is_err() && solved.names.partition(name).is_err()
        {
            found.push(format!("the cause '{name}' is unknown; expected broker-1, orders-0 or site:east"));
        }
    }
    Ok(found)
}
