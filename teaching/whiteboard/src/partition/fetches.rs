//! Releases the Fetch requests that the filter holds back, one at a time.

use crate::observe::{log_end, node, replica};
use crate::recorder::{ROUND_TRIP, Recorder};
use kraftscope_core::id::PacketId;
use kraftscope_core::node::Timer;
use kraftscope_core::sim::Sim;
use kraftscope_core::wire::Message;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::queue::Parcel;

/// The most fetches for one copy or report.
const MAX_ROUNDS: usize = 4;

/// Lets a follower copy up to `end`, where the leader's log or the follower's fetch limit must end.
pub(super) fn copy(run: &mut Recorder<'_>, row: usize, end: usize) -> Option<()> {
    run.filter.goals[row] = end;
    fetch_until(run, row, &|sim| log_end(sim, row) == end)?;
    run.filter.goals[row] = 0;
    Some(())
}

/// Lets the leader learn where a follower's log ends. Records in the response are lost.
pub(super) fn report(run: &mut Recorder<'_>, row: usize, leader: usize) -> Option<()> {
    let known = |sim: &Sim| replica(sim, leader)?.as_leader()?.follower(node(row))?.leo;
    fetch_until(run, row, &|sim| known(sim).is_some_and(|end| end.0 as usize == log_end(sim, row)))
}

/// Makes the leader answer its parked fetches, which tells those followers the high watermark.
pub(super) fn answer_parked(run: &mut Recorder<'_>, leader: usize) -> Option<()> {
    for armed in run.sim.queue().armed(node(leader)).to_vec() {
        if matches!(armed.timer, Timer::DelayedFetch(_)) {
            run.apply(Action::Fire(node(leader), armed.timer))?;
        }
    }
    run.wait(ROUND_TRIP)
}

/// Times out the requests of these followers, and ends at the instant when they all send new ones.
pub(super) fn renew(run: &mut Recorder<'_>, rows: &[usize], leader: usize) -> Option<()> {
    run.until(&|sim| rows.iter().all(|&row| request(sim, row).is_some()))?;
    for &row in rows {
        run.apply(Action::Fire(node(row), Timer::ReplicaFetchRequest(node(leader))))?;
    }
    let retry = run.sim.now() + run.sim.world().genesis.settings.replica_fetch_backoff;
    run.until(&|sim| sim.next_due().is_none_or(|due| due >= retry))?;
    run.tick()
}

/// A follower needs several rounds if its request is from an earlier epoch, or if it has led epochs without records.
fn fetch_until(run: &mut Recorder<'_>, row: usize, condition: &dyn Fn(&Sim) -> bool) -> Option<()> {
    for _ in 0..MAX_ROUNDS {
        run.until(&|sim| request(sim, row).is_some())?;
        run.apply(Action::Deliver(request(&run.sim, row)?))?;
        run.wait(ROUND_TRIP)?;
        if condition(&run.sim) {
            return Some(());
        }
    }
    None
}

fn request(sim: &Sim, row: usize) -> Option<PacketId> {
    let mut sent = sim.queue().packets().filter(|(_, _, packet)| packet.from == node(row));
    sent.find(|(_, _, packet)| matches!(packet.parcel, Parcel::Message(_, Message::FetchRequest(_))))
        .map(|(_, id, _)| id)
}
