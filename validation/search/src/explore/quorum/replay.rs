//! Replays a path from the quorum world in the simulator, using controllers and no brokers.

use super::{Act, QuorumWorld, canonical};
use crate::explore::canonical::Names;
use crate::explore::global_state::GlobalState;
use crate::explore::replay::{Path, Played, Replay, ReplayDiverged, controllers, parking_timers};
use crate::explore::walk::Walk;
use crate::explore::world::{NodeIndex, World};
use kraftscope_core::history::History;
use kraftscope_core::node::{Command, Timer};
use kraftscope_core::world::action::Action;

/// The maximum number of seeds to try.
const MAX_SEEDS: u64 = 20_000;

/// Replays a path. Returns `None` if no seed reproduces it.
pub(super) fn replay(walk: &Walk<QuorumWorld>, path: &Path) -> Option<Played> {
    let world = walk.world();
    (0..MAX_SEEDS).find_map(|seed| {
        let history = History::new(controllers(seed, world.settings(), world.bounds().voters)).ok()?;
        let mut replay = Replay::new(history).ok()?;
        follow(walk, path, &mut replay).ok()?;
        Some(replay.played())
    })
}

fn follow(walk: &Walk<QuorumWorld>, path: &Path, replay: &mut Replay) -> Result<(), ReplayDiverged> {
    let ids = walk.world().ids();
    for _ in ids {
        replay.history.step().ok_or(ReplayDiverged)?;
    }
    for (made, board) in path {
        if let Some(made) = made {
            replay.make(walk, *made, board, |replay, node, act| {
                replay.act(match act {
                    Act::Crash(loss) => Action::Crash(node, loss),
                    Act::Start => Action::Start(node),
                    Act::ReplaceDisk => Action::ReplaceDisk(node),
                    Act::Append => Action::Call(node, Command::Append(1)),
                })?;
                Ok(true)
            })?;
        }
        for (place, &id) in ids.iter().enumerate() {
            let kept: Vec<Timer> = parking_timers(walk.node(board, place as NodeIndex).quorum()).collect();
            replay.expire(id, &kept)?;
        }
        agrees(walk, board, replay).then_some(()).ok_or(ReplayDiverged)?;
    }
    Ok(())
}

/// Whether every node in the simulator has the same state as in the world.
fn agrees(walk: &Walk<QuorumWorld>, board: &GlobalState, replay: &Replay) -> bool {
    let world = replay.history.sim().world();
    let ids = walk.world().ids();
    let names = Names::identity();
    ids.iter().enumerate().all(|(place, &id)| {
        let mine = walk.node(board, place as NodeIndex);
        let theirs = world.process(id).and_then(|process| process.quorum());
        let essence = |quorum| canonical::of_quorum(quorum, ids, &names);
        mine.quorum().map(essence) == theirs.map(essence)
    })
}
