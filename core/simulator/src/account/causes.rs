//! The faults behind the phases of a wait.

use super::repairs::undoes;
use super::{NOTICEABLE, Phase, PhaseKind, Wait, log_of, voters};
use crate::history::{History, Intervention};
use alloc::vec;
use alloc::vec::Vec;
use kraftscope_protocol::id::NodeId;

/// The faults of the nodes that a write waited for, unless they were repaired before that phase. A fault on both
/// directions of a link is listed once.
pub fn causes(history: &History, wait: &Wait) -> Vec<Intervention> {
    let concerns = |phase: &Phase, node: NodeId| match phase.kind {
        PhaseKind::NoQuorum | PhaseKind::ControllerTimeout => voters(history.sim()).contains(node),
        PhaseKind::SmallIsr | PhaseKind::NoMajority | PhaseKind::Leaderless => {
            log_of(history.sim(), node, wait.partition).is_some()
        }
        PhaseKind::ElectionTimeout(_) | PhaseKind::RequestTimeout => wait.leader == Some(node),
        PhaseKind::Other(state) => state.nodes().contains(node),
        kind => kind.node() == Some(node),
    };
    let actions = history.interventions();
    let is_behind = |fault: &Intervention, phase: &Phase| {
        let nodes =
            fault.message.map_or_else(|| fault.action.nodes(), |message| vec![message.from, message.to]);
        let mut later = actions.iter().filter(|done| done.event > fault.event && done.time < phase.start);
        fault.time < phase.end
            && nodes.into_iter().any(|node| concerns(phase, node))
            && !later.any(|done| undoes(done.action, fault.action))
    };
    let mut phases = wait.phases(history);
    phases.retain(|phase| phase.span() >= NOTICEABLE.min(wait.span() / 2));
    let faults = actions.iter().filter(|done| done.action.is_fault());
    let mut causes =
        Vec::from_iter(faults.filter(|done| phases.iter().any(|phase| is_behind(done, phase))).copied());
    causes.dedup_by(
        |next, first| matches!(first.action.nodes()[..], [from, to] if next.action.nodes() == [to, from]),
    );
    causes
}
