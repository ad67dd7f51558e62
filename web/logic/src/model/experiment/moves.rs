//! The user's actions in an experiment, and which of them still await a result.

use super::{Prompt, Scope, is_experimenting, scope};
use crate::model::Model;
use kraftscope_core::account::is_repair;
use kraftscope_core::beats::Position;
use kraftscope_core::id::{NodeKind, StepId};
use kraftscope_core::node::Command;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::world::action::Action;

/// One action of the user.
#[derive(Clone, Copy, Debug)]
pub(super) struct Move {
    pub(super) before: Position,
    /// The event of its last intervention.
    pub(super) event: StepId,
    /// Whether it turns free play into an experiment.
    pub(super) disturbs: bool,
    /// Whether the page has paused after it.
    pub(super) was_paused: bool,
    /// Records that are sent to a cluster in good order need no verdict.
    pub(super) needs_result: bool,
}

/// The moves that have led to the cursor.
pub(super) fn moves(model: &Model) -> impl DoubleEndedIterator<Item = &Move> {
    let script = model.session.interventions();
    let is_kept = |event| script.binary_search_by_key(&event, |done| done.event).is_ok();
    let floor = model.permissions().floor.unwrap_or_default().event;
    let events = floor.next()..=model.session.event();
    model.experiment.moves.iter().filter(move |it| events.contains(&it.event) && is_kept(it.event))
}

/// Makes the run's actions the user's moves, so that a run that repeats them has their stops and their result.
pub(in crate::model) fn adopt_moves(model: &mut Model) {
    let moments = model.session.interventions().chunk_by(|one, next| one.time == next.time);
    let moves = moments.map(|done| {
        let disturbs = done.iter().any(|it| starts_experiment(&it.action));
        Move {
            before: Position { event: StepId(done[0].event.0 - 1), time: done[0].time },
            event: done[done.len() - 1].event,
            disturbs,
            was_paused: false,
            needs_result: disturbs || done.iter().any(|it| is_repair(it.action)),
        }
    });
    model.experiment.moves = moves.collect();
}

/// The start of the moves since the last result.
pub(in crate::model) fn unreported_start(model: &Model) -> Option<Position> {
    let last = model.experiment.stops.iter().rfind(|stop| matches!(stop.prompt, Prompt::Result(_)));
    let first = moves(model).find(|it| it.needs_result && last.is_none_or(|last| it.before >= last.at))?;
    Some(first.before)
}

/// Whether a result is yet to be reported.
pub(in crate::model) fn awaits_result(model: &Model) -> bool {
    is_experimenting(model) && unreported_start(model).is_some()
}

/// Whether the latest action is a repair whose result is yet to be reported.
pub(in crate::model) fn is_recovering(model: &Model) -> bool {
    let last = model.session.interventions().iter().rfind(|done| done.event <= model.session.event());
    last.is_some_and(|done| is_repair(done.action)) && awaits_result(model)
}

/// Whether the key records represent a steady workload, which would put dozens of beats before the result.
pub(in crate::model) fn folds_workload(model: &Model) -> bool {
    model.followed.is_none() && !matches!(scope(model), Some(Scope::Task(_))) && awaits_result(model)
}

/// The latest earlier position at which the user had a choice.
pub(super) fn last_choice(model: &Model) -> Option<Position> {
    let stops = model.experiment.stops.iter().filter(|stop| !matches!(stop.prompt, Prompt::Result(_)));
    let positions = stops.map(|stop| stop.at).chain(moves(model).map(|it| it.before));
    let floor = model.permissions().floor.unwrap_or_default();
    positions.filter(|position| (floor..model.position()).contains(position)).max()
}

/// Whether an action is a fault, starts a consumer, which makes its group rebalance, or enables unclean election.
pub(super) fn starts_experiment(action: &Action) -> bool {
    action.is_fault()
        || matches!(action, Action::Start(node) if node.kind() == NodeKind::Consumer)
        || matches!(
            action,
            Action::Call(
                _,
                Command::ConfigureTopic { key: TopicConfig::UncleanLeaderElectionEnable, value: 1, .. }
            )
        )
}
