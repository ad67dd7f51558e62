//! Ends the fault phase (the *storm*) by healing a random subset of the nodes (the *core*). The rest stay broken
//! permanently.
//!
//! The approach comes from TigerBeetle. The core includes a majority of the controllers or of the ZooKeeper ensemble.
//! Its nodes are running and can reach each other and the clients. Every other node is down or isolated and never
//! recovers. The whole cluster is healed if its setup never finished, since that needs all brokers, or if the voter set
//! has changed. Clocks are corrected too: timers that were postponed repeatedly fire when they should have.

use crate::driver::{MAX_TIMER_LAG, metadata_node_kind, slowed};
use crate::manual_recovery;
use crate::rng::SearchRng;
use crate::script::Act;
use kraftscope_core::id::{DirectoryId, LeaderEpoch, NodeId, NodeKind};
use kraftscope_core::kraft::Role;
use kraftscope_core::kraft::voters::VoterHistory;
use kraftscope_core::mode::MetadataPlane;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::process::Process;
use kraftscope_core::quorum::majority;
use kraftscope_core::scenario::truth;
use kraftscope_core::sim::Sim;
use kraftscope_core::switches::CandidateBackoff;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::Health;
use kraftscope_core::world::Slot;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::queue::Armed;

/// The number of elections after which the random part of a candidate's backoff stops doubling (3.9).
const MAX_BACKOFF_DOUBLINGS: u32 = 20;

/// The nodes that are healed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Core {
    /// The healed servers, sorted by ID.
    pub members: Vec<NodeId>,
    /// The unhealed servers that are permanently down. The other unhealed servers are isolated.
    pub dead: Vec<NodeId>,
}

impl Core {
    /// Picks a random core for this run.
    pub fn draw(sim: &Sim, rng: &mut SearchRng) -> Core {
        let ids = |kind| sim.world().of_kind(kind).map(|slot| slot.id).collect::<Vec<NodeId>>();
        let keepers = ids(metadata_node_kind(sim));
        let brokers = ids(NodeKind::Broker);
        let whole = !sim.is_set_up_for_good();
        let majority = majority(keepers.len() as u32) as usize;
        let whole_quorum = whole || rng.percent(50) || voters_change(sim);
        let mut members = subset(keepers, majority, whole_quorum, rng);
        members.extend(subset(brokers, 1, whole || rng.percent(50), rng));
        members.sort_unstable();
        let servers = sim.world().slots.iter().map(|slot| slot.id).filter(|id| !id.is_client());
        let dead = servers.filter(|id| !members.contains(id) && rng.percent(50)).collect();
        Core { members, dead }
    }

    /// A core that contains every node.
    pub fn whole(sim: &Sim) -> Core {
        let servers = sim.world().slots.iter().map(|slot| slot.id).filter(|id| !id.is_client());
        Core { members: servers.collect(), dead: Vec::new() }
    }

    /// Whether this node is in the core. Clients always are.
    pub fn has(&self, id: NodeId) -> bool {
        id.is_client() || self.members.binary_search(&id).is_ok()
    }

    /// Returns this core without `nodes`.
    #[must_use]
    pub(crate) fn without(&self, nodes: &[NodeId]) -> Core {
        let members = self.members.iter().copied().filter(|id| !nodes.contains(id)).collect();
        Core { members, dead: self.dead.clone() }
    }

    /// Appends the actions that heal the core and break the other nodes.
    pub fn heal(&self, sim: &Sim, acts: &mut Vec<Act>) {
        acts.push(Act::Do(Action::HealAll));
        crate::limits::lift(sim, acts);
        for slot in &sim.world().slots {
            if self.has(slot.id) {
                continue;
            }
            match slot.health {
                Health::Up | Health::Paused if self.dead.contains(&slot.id) => {
                    acts.push(Act::Do(Action::Crash(slot.id, Loss::Nothing)));
                }
                _ => acts.push(Act::Do(Action::Isolate(slot.id))),
            }
        }
        self.raise(sim, acts);
        self.set_clocks(sim, acts);
    }

    /// Resets repeatedly postponed timers to their original deadlines, or fires them now. The storm can postpone the
    /// same timer by 50% again and again, turning half a minute into many minutes, and no deadline could allow for
    /// that. On every poll, Kafka measures a timeout from when the request was sent
    /// (`NetworkClient.handleTimedOutRequests`), so the timeout expires as soon as the clock is correct again.
    fn set_clocks(&self, sim: &Sim, acts: &mut Vec<Act>) {
        for slot in sim.world().slots.iter().filter(|slot| self.has(slot.id)) {
            let late =
                sim.queue().armed(slot.id).iter().filter(|armed| is_overly_postponed(armed, sim.now()));
            acts.extend(late.map(|armed| {
                Act::Do(Action::SetTimer(slot.id, armed.timer, armed.earliest.since(sim.now())))
            }));
        }
    }

    /// Whether this is the first of two candidates that deny each other their votes forever. Up to 3.9, a losing
    /// candidate waits `min(100 ms * random, controller.quorum.election.backoff.max.ms)`, where the random range
    /// doubles with every election (`KafkaRaftClient.binaryExponentialElectionBackoffMs`). After twenty elections, both
    /// wait exactly the maximum and run again at the same time. Only varying latencies can break the tie; fixed ones
    /// never do. 4.0 adds jitter to the maximum (`RaftUtil.binaryExponentialElectionBackoffMs`). A restart resets the
    /// count to 1.
    fn has_rival(&self, sim: &Sim, slot: &Slot) -> bool {
        if sim.world().genesis.settings.features.candidate_backoff != CandidateBackoff::Base100 {
            return false;
        }
        let Some(epoch) = gridlocked(slot) else { return false };
        let slots = || sim.world().of_kind(NodeKind::Controller).filter(|slot| self.has(slot.id));
        let rivals = || slots().filter(|slot| gridlocked(slot) == Some(epoch));
        rivals().count() > 1 && rivals().next().is_some_and(|first| first.id == slot.id)
    }

    /// Within the core, starts nodes that are down, resumes paused ones and unblocks stuck ones. Also stops the
    /// producers' workloads.
    pub fn raise(&self, sim: &Sim, acts: &mut Vec<Act>) {
        acts.extend(manual_recovery::next_intervention(sim, self));
        for slot in sim.world().slots.iter().filter(|slot| self.has(slot.id)) {
            match slot.health {
                Health::Up
                    if is_displaced(sim, slot)
                        || self.has_rival(sim, slot)
                        || !slot.logs().offline_dirs().is_empty() =>
                {
                    acts.push(Act::Do(Action::Crash(slot.id, Loss::Nothing)));
                }
                // The setup starts the clients.
                Health::Down if slot.id.is_client() && !sim.is_set_up() => {}
                Health::Down => acts.push(Act::Do(Action::Start(slot.id))),
                Health::Paused => acts.push(Act::Do(Action::Resume(slot.id))),
                Health::Up if slot.process.as_ref().is_some_and(is_producing) => {
                    let rest = Command::SetRate { interval: Span::ZERO };
                    acts.push(Act::Do(Action::Call(slot.id, rest)));
                }
                Health::Up => {}
            }
        }
    }
}

/// Whether this broker's registration was replaced by a late request from an earlier incarnation, which is possible
/// because the controller cannot order incarnations. Its heartbeats are then rejected with `STALE_BROKER_EPOCH`
/// forever, and Kafka's broker keeps sending them (`BrokerLifecycleManager`), so only a restart helps. The same applies
/// if a duplicated request has re-registered the current incarnation, because that assigns a new broker epoch, and a
/// broker only learns a new epoch by restarting (`ClusterControlManager.registerBroker`).
fn is_displaced(sim: &Sim, slot: &Slot) -> bool {
    if sim.world().genesis.mode.metadata() != MetadataPlane::KRaft {
        return false;
    }
    let mine = slot.process.as_ref().and_then(Process::broker).and_then(|broker| broker.broker_epoch());
    let Some(mine) = mine else { return false };
    let registered = truth(sim).and_then(|image| image.brokers.get(&slot.id));
    registered.is_some_and(|registered| registered.broker_epoch > mine)
}

/// Whether a timer has more time left than a single postponement could explain.
fn is_overly_postponed(armed: &Armed, now: Time) -> bool {
    armed.due.since(now) > slowed(armed.earliest.since(armed.armed_at)) + MAX_TIMER_LAG
}

/// The epoch of a losing candidate whose backoff has reached the maximum.
fn gridlocked(slot: &Slot) -> Option<LeaderEpoch> {
    let quorum = slot.process.as_ref().and_then(Process::quorum)?;
    let Role::Candidate { retries, backing_off: true, .. } = quorum.role() else { return None };
    (*retries >= MAX_BACKOFF_DOUBLINGS).then(|| quorum.epoch())
}

/// Whether this is a producer that is still running its workload.
fn is_producing(process: &Process) -> bool {
    matches!(process, Process::Producer(producer) if producer.spec.interval > Span::ZERO)
}

/// Whether the voter set may differ from the initial one, in which case the majority depends on what was committed.
/// Disks are checked too, because every node that knows of the change may be down.
fn voters_change(sim: &Sim) -> bool {
    let world = sim.world();
    let first = sim.world().genesis.voters();
    if world.genesis.controllers == 0 {
        return false;
    }
    let moved = |slot: &Slot| {
        let voters = match slot.process.as_ref().and_then(Process::quorum) {
            Some(quorum) => *quorum.voters(),
            None => *VoterHistory::read(first, &slot.disk.quorum).last(),
        };
        slot.directory != DirectoryId::first_of(slot.id) || voters != first
    };
    world.genesis.spare_controllers > 0 || world.of_kind(NodeKind::Controller).any(moved)
}

/// All of the nodes if `whole` is set, otherwise a random subset of at least `min`.
fn subset(mut all: Vec<NodeId>, min: usize, whole: bool, rng: &mut SearchRng) -> Vec<NodeId> {
    if whole {
        return all;
    }
    let keep = rng.between(min as u32, all.len() as u32) as usize;
    while all.len() > keep {
        all.swap_remove(rng.below(all.len() as u32) as usize);
    }
    all
}
