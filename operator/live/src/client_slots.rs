//! Maps external programs to clients in the simulation.
//!
//! A program is identified by its `client.id`. There are only a few slots, and when all are taken, the least recently
//! used slot is reassigned. This does not affect responses.
//!
//! Invariants: a client that a fault names keeps its slot, and shares it with nobody, for as long as the slot has a
//! fault. At least one slot is not named, so every client gets a slot.
//!
//! With more clients than nodes, a fault can also affect a request that is already in flight on that node. A saved
//! session names the node instead of the ID, so it replays to the same digest without the client.
//!
//! On input, `client:` can be omitted once the client has connected, unless the ID is also a node name or a selector.
//! `producer-1` is always the node, and `client:producer-1` is the Java producer with that default ID.

use crate::cluster::State;
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Command;
use kraftscope_core::sim::Sim;
use kraftscope_core::world::Health;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::clock::NORMAL_CLOCK_PERCENT;
use std::time::Instant;

/// The name used for a client without a usable `client.id`.
const DEFAULT_NAME: &str = "client";
/// Client names are truncated to this many characters.
const MAX_NAME_CHARS: usize = 60;

#[derive(Clone, Debug)]
struct Slot {
    node: NodeId,
    /// The `client.id`, or `None` if the slot is free.
    client: Option<String>,
    /// The time of the client's last request, or `None` if it has not sent one since it got this slot.
    used: Option<Instant>,
    /// Whether a fault has named the client.
    is_named: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct ClientSlots(Vec<Slot>);

impl ClientSlots {
    pub(crate) fn new(nodes: impl IntoIterator<Item = NodeId>) -> ClientSlots {
        let free = |node| Slot { node, client: None, used: None, is_named: false };
        ClientSlots(nodes.into_iter().map(free).collect())
    }

    fn find(&self, client: &str) -> Option<usize> {
        self.0.iter().position(|slot| slot.client.as_deref() == Some(client))
    }

    /// The slots that another client may take, best first: free slots, then the least recently used.
    fn available(&self, has_fault: impl Fn(NodeId) -> bool) -> Vec<usize> {
        let is_reserved = |slot: &Slot| slot.is_named && has_fault(slot.node);
        let mut places: Vec<usize> =
            (0..self.0.len()).filter(|&place| !is_reserved(&self.0[place])).collect();
        places.sort_by_key(|&place| (self.0[place].client.is_some(), self.0[place].used));
        places
    }

    /// Gives a slot to this client, unless it already has that slot.
    fn assign(&mut self, place: usize, client: &str) -> &mut Slot {
        let slot = &mut self.0[place];
        if slot.client.as_deref() != Some(client) {
            *slot = Slot { node: slot.node, client: Some(client.into()), used: None, is_named: false };
        }
        slot
    }

    /// Returns the slot for a request from this client, and whether it is the client's first request in that slot.
    fn of(&mut self, client: &str, has_fault: impl Fn(NodeId) -> bool) -> Option<(NodeId, bool)> {
        let place = self.find(client).or_else(|| self.available(has_fault).first().copied())?;
        let slot = self.assign(place, client);
        Some((slot.node, slot.used.replace(Instant::now()).is_none()))
    }

    /// Reserves a slot for a client that a fault names. Returns it and whether the client has used it.
    pub(crate) fn reserve(
        &mut self,
        client: &str,
        has_fault: impl Fn(NodeId) -> bool,
    ) -> Result<(NodeId, bool), String> {
        let available = self.available(has_fault);
        let place = self.find(client).or(available.first().copied());
        let spare = available.iter().copied().find(|&other| Some(other) != place);
        let Some((place, spare)) = place.zip(spare) else {
            return Err(format!(
                "no slot is left for client '{client}': of {} slots, one must remain for clients without faults; \
                    undo another client's fault, or add more 'producer from outside' lines to the scenario",
                self.0.len()
            ));
        };
        // Isolating a broker gives every slot a fault, and other clients need a slot even then.
        if self.0.iter().enumerate().all(|(other, slot)| other == place || slot.is_named) {
            self.0[spare].is_named = false;
        }
        let slot = self.assign(place, client);
        slot.is_named = true;
        Ok((slot.node, slot.used.is_some()))
    }

    /// Each `client.id` that has a slot, with its node.
    pub(crate) fn clients(&self) -> impl Iterator<Item = (NodeId, &str)> {
        self.0.iter().filter_map(|slot| Some((slot.node, slot.client.as_deref()?)))
    }
}

/// Whether a fault currently affects this node or one of its links.
pub(crate) fn has_fault(sim: &Sim, node: NodeId) -> bool {
    let world = sim.world();
    let net = sim.net();
    world.health(node) != Health::Up
        || world.clocks.get(&node).is_some_and(|clock| clock.percent != NORMAL_CLOCK_PERCENT)
        || net.slow.contains_key(&node)
        || net.links.iter().any(|(link, _)| link.from == node || link.to == node)
}

impl State {
    /// Returns the slot for this `client.id`. A new assignment is recorded in the run, so that a replay shows the
    /// client names.
    pub(crate) fn client_slot(&mut self, client: &str) -> Option<NodeId> {
        let (node, is_new) = self.client_slots.of(client, |node| has_fault(self.history.sim(), node))?;
        if is_new {
            let name = self.name(&to_token(client)).or_else(|| self.name(DEFAULT_NAME)).unwrap_or_default();
            // If the node is down, the request that follows fails too.
            let _ = self.act(Action::Call(node, Command::SetClientId(name)));
        }
        Some(node)
    }
}

/// Converts a `client.id` to a single script token.
fn to_token(client: &str) -> String {
    let letter = |letter: char| if letter.is_ascii_graphic() && letter != '#' { letter } else { '-' };
    let word: String = client.chars().take(MAX_NAME_CHARS).map(letter).collect();
    if word.chars().any(char::is_alphanumeric) { word } else { DEFAULT_NAME.into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_least_recently_used_slot_is_reassigned() {
        let one = NodeId::producer(1);
        let two = NodeId::producer(2);
        let mut client_slots = ClientSlots::new([one, two]);
        let mut sit = |client: &str| client_slots.of(client, |_| false).expect("a slot is available");
        assert_eq!([sit("a"), sit("b"), sit("a")], [(one, true), (two, true), (one, false)]);
        assert_eq!([sit("c"), sit("a")], [(two, true), (one, false)]);
    }

    #[test]
    fn a_named_client_keeps_its_slot_while_it_has_a_fault() {
        let one = NodeId::producer(1);
        let two = NodeId::producer(2);
        let mut slots = ClientSlots::new([one, two]);
        assert_eq!(slots.reserve("app", |_| false), Ok((one, false)));
        for other in ["a", "b", "c"] {
            assert_eq!(slots.of(other, |_| true), Some((two, true)));
        }
        assert_eq!(slots.of("app", |_| true), Some((one, true)));
        assert_eq!(slots.reserve("app", |_| true), Ok((one, true)));
        assert!(slots.reserve("c", |node| node == one).is_err_and(|error| error.contains("no slot is left")));
        // Once the fault is undone, another client can be named, and one slot still remains for the rest.
        assert_eq!(slots.reserve("c", |_| false), Ok((two, true)));
        assert_eq!(slots.of("d", |_| true), Some((one, true)));
    }

    #[test]
    fn a_client_name_becomes_a_single_token() {
        assert_eq!(
            ["my app #1", "shop", "", "订单"].map(to_token),
            ["my-app--1", "shop", "client", "client"]
        );
    }
}
