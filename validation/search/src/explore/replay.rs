//! Shared code for replaying a path from any world in the simulator, move by move.
//!
//! A path has no timestamps. Its moves are made at a fixed interval, in a cluster whose links are so slow that no
//! message arrives on its own, and timers that would fire are postponed. Only the nodes' random choices are
//! uncontrolled, so seeds are tried until the simulator's nodes end up in the same states as the world's.

use super::canonical::{Names, essence};
use super::global_state::GlobalState;
use super::walk::{Move, Walk};
use super::world::{NodeIndex, World};
use kraftscope_core::check::InvariantId;
use kraftscope_core::config::Settings;
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, PacketId};
use kraftscope_core::kraft::Quorum;
use kraftscope_core::node::Timer;
use kraftscope_core::note::Note;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::Message;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::net::Latency;
use kraftscope_core::world::queue::Parcel;

/// The default time between two moves.
const PACE: Span = Span::micros(100);
/// The delay added to every node's messages and to postponed timers.
const FREEZE_DELAY: Span = Span::secs(1_000_000);

/// A simulator run that reproduces a path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Played {
    /// The scenario, for `kraftscope run`.
    pub scenario: String,
    /// The violations that the simulator's checker reports, in the order it finds them.
    pub broken: Vec<InvariantId>,
    /// Whether the checker excuses the violation because the guarantees no longer applied.
    pub excused: bool,
}

/// The simulator cannot follow the path: it made different random choices, or the world's rules differ from its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ReplayDiverged;

/// A sequence of moves, each with the resulting board.
pub(super) type Path = [(Option<Move>, GlobalState)];

/// A cluster of controllers only, with the same latency on every link.
pub(super) fn controllers(seed: u64, settings: &Settings, controllers: u8) -> Genesis {
    Genesis {
        seed,
        settings: *settings,
        controllers,
        brokers: 0,
        topics: Vec::new(),
        producers: Vec::new(),
        consumers: Vec::new(),
        latency: Latency::Fixed,
        ..Genesis::default()
    }
}

/// The timers of the fetches that a quorum replica has parked.
pub(super) fn parking_timers(quorum: Option<&Quorum>) -> impl Iterator<Item = Timer> {
    quorum.into_iter().flat_map(Quorum::parked_fetches).map(|parked| Timer::ParkedFetch(parked.from))
}

/// A replay in progress.
#[derive(Debug)]
pub(super) struct Replay {
    pub(super) history: History,
    pace: Span,
}

impl Replay {
    /// Freezes a cluster before anything has started.
    pub(super) fn new(mut history: History) -> Result<Replay, ReplayDiverged> {
        let ids: Vec<NodeId> = history.sim().world().slots.iter().map(|slot| slot.id).collect();
        let now = history.now();
        for id in ids {
            let slow = Action::Configure(Change::Slow(id, FREEZE_DELAY));
            history.act(now, slow).map_err(|_| ReplayDiverged)?;
        }
        Ok(Replay { history, pace: PACE })
    }

    /// Sets the time between subsequent moves.
    pub(super) fn set_pace(&mut self, pace: Span) {
        self.pace = pace;
    }

    /// Performs an action in the simulator.
    pub(super) fn act(&mut self, action: Action) -> Result<(), ReplayDiverged> {
        self.catch_up()?;
        let at = self.history.now() + self.pace;
        self.postpone_timers(at)?;
        self.history.act(at, action).map(|_| ()).map_err(|_| ReplayDiverged)
    }

    /// Replays one move. `act` performs a world's action on a node and returns whether it breaks connections.
    pub(super) fn make<W: World>(
        &mut self,
        walk: &Walk<W>,
        made: Move,
        board: &GlobalState,
        act: impl FnOnce(&mut Replay, NodeId, W::Act) -> Result<bool, ReplayDiverged>,
    ) -> Result<(), ReplayDiverged> {
        let world = walk.world();
        let id = |place: NodeIndex| world.ids()[usize::from(place)];
        match made {
            Move::Deliver(message) | Move::Drop(message) => {
                let parcel = walk.parcel(message);
                let text = |message: &Message| essence(message, world.message_rules(), &Names::identity());
                let link = (parcel.from, parcel.to);
                let meant = text(&parcel.message);
                let packet =
                    self.packet(link, parcel.current, |other| text(other) == meant).ok_or(ReplayDiverged)?;
                if matches!(made, Move::Drop(_)) {
                    return self.act(Action::Drop(packet));
                }
                self.act(Action::Deliver(packet))?;
                // The receiver was not listening, so notify the sender.
                self.disconnect(parcel.to, core::iter::once(parcel.from))
            }
            Move::Fire(place, timer) => self.act(Action::Fire(id(place), timer)),
            Move::Act(place, number) => {
                let breaks = act(self, id(place), walk.act(number))?;
                let silent = world.facts(&walk.node(board, place)).silent;
                if breaks && !silent {
                    self.disconnect(id(place), world.ids().iter().copied())
                } else {
                    Ok(())
                }
            }
        }
    }

    /// Expires the abandoned fetches parked at this node, as the world does.
    pub(super) fn expire(&mut self, node: NodeId, kept: &[Timer]) -> Result<(), ReplayDiverged> {
        let parks = |timer: &Timer| matches!(timer, Timer::ParkedFetch(_) | Timer::DelayedFetch(_));
        let armed = self.history.sim().queue().armed(node).iter().map(|armed| armed.timer);
        let extra: Vec<Timer> = armed.filter(|timer| parks(timer) && !kept.contains(timer)).collect();
        extra.into_iter().try_for_each(|timer| self.act(Action::Fire(node, timer)))
    }

    /// Postpones the timers that would fire before `at`.
    fn postpone_timers(&mut self, at: Time) -> Result<(), ReplayDiverged> {
        let now = self.history.now();
        let sim = self.history.sim();
        let nodes = sim.world().slots.iter().map(|slot| slot.id);
        let early = |node| sim.queue().armed(node).iter().filter(|armed| armed.due < at);
        let timers: Vec<Action> = nodes
            .flat_map(|node| early(node).map(move |armed| Action::SetTimer(node, armed.timer, FREEZE_DELAY)))
            .collect();
        timers
            .into_iter()
            .try_for_each(|off| self.history.act(now, off).map(|_| ()).map_err(|_| ReplayDiverged))
    }

    /// Runs all events that are already due: the simulator's startup events and timers armed with zero delay.
    pub(super) fn catch_up(&mut self) -> Result<(), ReplayDiverged> {
        while self.history.sim().next_due().is_some_and(|due| due <= self.history.now()) {
            self.history.step().ok_or(ReplayDiverged)?;
        }
        Ok(())
    }

    /// Delivers the only matching message on a link.
    pub(super) fn deliver(
        &mut self,
        link: (NodeId, NodeId),
        is_it: impl Fn(&Message) -> bool,
    ) -> Result<(), ReplayDiverged> {
        let packet = self.packet(link, true, is_it).ok_or(ReplayDiverged)?;
        self.act(Action::Deliver(packet))
    }

    /// Finds the latest or earliest matching message in flight from `from` to `to`.
    pub(super) fn packet(
        &self,
        (from, to): (NodeId, NodeId),
        latest: bool,
        is_it: impl Fn(&Message) -> bool,
    ) -> Option<PacketId> {
        let packets = self.history.sim().queue().packets();
        let meant = packets.filter(|(_, _, packet)| {
            let parcel = matches!(&packet.parcel, Parcel::Message(_, message) if is_it(message));
            (packet.from, packet.to) == (from, to) && parcel
        });
        let ids = meant.map(|(_, id, _)| id);
        if latest { ids.max() } else { ids.min() }
    }

    /// Notifies each of `peers`, in order, that its connection to `node` is broken.
    pub(super) fn disconnect(
        &mut self,
        node: NodeId,
        peers: impl Iterator<Item = NodeId>,
    ) -> Result<(), ReplayDiverged> {
        for peer in peers.filter(|&peer| peer != node) {
            let packets = self.history.sim().queue().packets();
            let news = packets.filter(|(_, _, packet)| {
                (packet.from, packet.to) == (node, peer) && packet.parcel == Parcel::Disconnect
            });
            if let Some(id) = news.map(|(_, id, _)| id).max() {
                self.act(Action::Deliver(id))?;
            }
        }
        Ok(())
    }

    /// The result: the scenario, and the violations that the simulator's checker reported, in order.
    pub(super) fn played(&self) -> Played {
        let end = self.history.first_note(self.history.event().next());
        let mut broken: Vec<InvariantId> = Vec::new();
        for log in self.history.notes(0..end) {
            if let Note::InvariantBroken { invariant, .. } = log.note
                && let Some(&rule) = InvariantId::ALL.get(usize::from(invariant))
                && !broken.contains(&rule)
            {
                broken.push(rule);
            }
        }
        let excused = self.history.sim().checker().is_some_and(|checker| checker.void().next().is_some());
        Played { scenario: self.history.to_text(), broken, excused }
    }
}
