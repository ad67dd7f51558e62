//! The user's moves in an experiment. They are read from the run's script, so they are the same after a reload.

use super::{Scope, scope};
use crate::model::Model;
use crate::run::sending::is_send;
use kraftscope_core::beats::Position;
use kraftscope_core::history::Intervention;
use kraftscope_core::id::{NodeKind, StepId};
use kraftscope_core::node::Command;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::world::action::Action;

/// The user's actions at one instant.
#[derive(Clone, Copy, Debug)]
pub(super) struct Move {
    pub(super) before: Position,
    /// The event of its last intervention.
    pub(super) event: StepId,
    /// Whether the run is an experiment from here on. Free play becomes one with the first disturbance.
    pub(super) is_experiment: bool,
    /// Whether it only sends records.
    pub(super) is_write: bool,
}

/// The moves of the whole run, including those after the cursor.
pub(super) fn all_moves(model: &Model) -> Vec<Move> {
    let mut is_experiment = scope(model) != Some(Scope::Free);
    let moments = own_interventions(model).chunk_by(|one, next| one.time == next.time);
    let moves = moments.map(|done| {
        is_experiment |= done.iter().any(|it| starts_experiment(&it.action));
        Move {
            before: Position { event: StepId(done[0].event.0 - 1), time: done[0].time },
            event: done[done.len() - 1].event,
            is_experiment,
            is_write: done.iter().all(|it| is_send(it.action)),
        }
    });
    moves.collect()
}

/// The moves that have begun by the cursor.
pub(super) fn moves(model: &Model) -> Vec<Move> {
    let mut moves = all_moves(model);
    moves.retain(|it| it.before.event < model.session.event());
    moves
}

/// The latest of them.
pub(super) fn last_move(model: &Model) -> Option<Move> {
    moves(model).pop()
}

/// The latest earlier position at which the user had a choice.
pub(super) fn last_choice(model: &Model) -> Option<Position> {
    let stops = model.experiment.stops.iter().map(|stop| stop.at());
    let positions = stops.chain(moves(model).into_iter().map(|it| it.before));
    let floor = model.permissions().floor.unwrap_or_default();
    positions.filter(|position| (floor..model.position()).contains(position)).max()
}

/// The interventions that have not prepared the run, the lesson's card or the challenge.
fn own_interventions(model: &Model) -> &[Intervention] {
    let permissions = model.permissions();
    let floor = match permissions.limits {
        Some((_, beginning)) => beginning.event(),
        None => permissions.floor.unwrap_or_default().event,
    };
    let shown = model.session.shown_interventions();
    &shown[shown.partition_point(|done| done.event <= floor)..]
}

/// Whether an action is a fault, starts a consumer, which makes its group rebalance, or enables unclean election.
fn starts_experiment(action: &Action) -> bool {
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
