//! Interning tables for node states, messages and ghost states, and a cache of node transitions.
//!
//! States with the same canonical hash get the same ID ([`super::canonical`]), and the first one found represents them
//! all.

use super::canonical::{Names, essence};
use super::world::{CHANNELS, Channel, Facts, Input, MAX_NODES, NodeIndex, World};
use kraftscope_core::id::{Correlation, NodeId};
use kraftscope_core::node::{Effect, Out, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::rng::Rng;
use kraftscope_core::wire::Message;
use kraftscope_models::seen::fold;
use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};
use std::rc::Rc;

/// A range of seeds that covers every outcome of a random choice among up to four options.
const CHOICE_SEEDS: core::ops::Range<u64> = 1..65;

/// A hasher that mixes keys with `fold`.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct FoldHasher(u64);

impl Hasher for FoldHasher {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        for &byte in bytes {
            self.write_u64(u64::from(byte));
        }
    }

    fn write_u8(&mut self, n: u8) {
        self.write_u64(u64::from(n));
    }

    fn write_u32(&mut self, n: u32) {
        self.write_u64(u64::from(n));
    }

    fn write_u64(&mut self, n: u64) {
        self.0 = fold(self.0, n);
    }

    fn write_usize(&mut self, n: usize) {
        self.write_u64(n as u64);
    }
}

pub(super) type Map<K, V> = HashMap<K, V, BuildHasherDefault<FoldHasher>>;

/// A node's state and its armed timers.
#[derive(Clone, Debug)]
pub(super) struct NodeState<N> {
    pub(super) node: N,
    /// Sorted in ascending order.
    pub(super) armed: Vec<Timer>,
    /// The IDs of the armed timers.
    pub(super) timers: Vec<u32>,
    pub(super) facts: Facts,
    /// The node's own correlation ID for its last request, by peer and channel.
    last_sent: [[Correlation; CHANNELS]; MAX_NODES],
    /// The hash under each renaming.
    pub(super) hashes: Vec<u64>,
}

/// An in-flight message.
#[derive(Clone, Debug)]
pub(super) struct InFlight {
    pub(super) from: NodeIndex,
    pub(super) to: NodeIndex,
    /// The request number; see [`super::global_state`].
    pub(super) number: u8,
    pub(super) channel: Channel,
    pub(super) eager: bool,
    pub(super) request: bool,
    pub(super) message: Rc<Message>,
    /// The hash of the payload under each renaming.
    texts: Vec<u64>,
    /// The hash of the whole message under each renaming.
    pub(super) hashes: Vec<u64>,
}

/// An outgoing message that the network has not numbered yet.
#[derive(Clone, Debug)]
pub(super) struct Outgoing {
    pub(super) to: NodeIndex,
    pub(super) channel: Channel,
    pub(super) eager: bool,
    /// For a response, the number of the request.
    pub(super) answers: Option<u8>,
    pub(super) message: Rc<Message>,
    /// The hash under each renaming.
    pub(super) hashes: Vec<u64>,
}

/// The result of giving a node an input.
#[derive(Clone, Debug)]
pub(super) struct Transition {
    pub(super) local: u32,
    pub(super) sends: Vec<Outgoing>,
    pub(super) broken: u64,
    pub(super) shown: u64,
}

/// An input as a cache key: its kind and its ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Key {
    Boot,
    Message(u32),
    Fire(u32),
    Gone(NodeIndex),
    Act(u32),
}

impl Key {
    /// Packs this input and the ID of the node state that handles it into one key.
    fn with(self, local: u32) -> u64 {
        let (kind, number) = match self {
            Key::Boot => (0, 0),
            Key::Message(message) => (1, message),
            Key::Fire(timer) => (2, timer),
            Key::Gone(place) => (3, u32::from(place)),
            Key::Act(act) => (4, act),
        };
        u64::from(local) << 32 | kind << 29 | u64::from(number)
    }
}

/// The tables of one search.
#[derive(Debug)]
pub(super) struct Tables<W: World> {
    ids: Vec<NodeId>,
    pub(super) names: Vec<Names>,
    pub(super) locals: Vec<NodeState<W::Node>>,
    local_of: Map<u64, u32>,
    pub(super) messages: Vec<InFlight>,
    message_of: Map<(u64, u8, u8, u8), u32>,
    pub(super) ghosts: Vec<(W::Ghost, Vec<u64>)>,
    ghost_of: Map<u64, u32>,
    pub(super) acts: Vec<W::Act>,
    act_of: Map<W::Act, u32>,
    pub(super) timers: Vec<Timer>,
    /// Whether any step exceeded the world's bounds.
    pub(super) bounded: bool,
    transitions: Map<u64, Rc<[Transition]>>,
    learned: Map<(u32, u32, u32), (u32, u64)>,
    pairs: Map<u64, u64>,
    dead: Map<u64, bool>,
    /// The fingerprint contribution of outstanding requests, by sender, receiver and renaming.
    waiting: Vec<u64>,
}

impl<W: World> Tables<W> {
    pub(super) fn new(world: &W) -> Tables<W> {
        let mut tables = Tables {
            ids: world.ids().to_vec(),
            names: world.symmetries(),
            locals: Vec::new(),
            local_of: Map::default(),
            messages: Vec::new(),
            message_of: Map::default(),
            ghosts: Vec::new(),
            ghost_of: Map::default(),
            acts: Vec::new(),
            act_of: Map::default(),
            timers: Vec::new(),
            bounded: false,
            transitions: Map::default(),
            waiting: Vec::new(),
            learned: Map::default(),
            pairs: Map::default(),
            dead: Map::default(),
        };
        tables.precompute_waiting();
        tables
    }

    /// Precomputes the fingerprint contributions of outstanding requests.
    fn precompute_waiting(&mut self) {
        for from in 0..MAX_NODES {
            for to in 0..MAX_NODES {
                for names in &self.names {
                    let name = |place: usize| self.ids.get(place).map_or(0, |&id| names.of(id).0);
                    self.waiting.push(fold(21, u64::from(name(from)) << 8 | u64::from(name(to))));
                }
            }
        }
    }

    /// The fingerprint contribution of these outstanding requests from `from` to `to`.
    #[inline]
    pub(super) fn waiting(&self, (from, to): (usize, usize), awaited: u16, renaming: usize) -> u64 {
        let pair = self.waiting[(from * MAX_NODES + to) * self.names.len() + renaming];
        pair.wrapping_mul(u64::from(awaited))
    }

    /// Interns a node state and returns its ID.
    pub(super) fn local(
        &mut self,
        world: &W,
        node: W::Node,
        armed: Vec<Timer>,
        last_sent: [[Correlation; CHANNELS]; MAX_NODES],
    ) -> u32 {
        let hash = |names: &Names| {
            let timers = armed.iter().map(|timer| essence(timer, world.message_rules(), names));
            timers.fold(world.essence(&node, names), |hash, timer| hash.wrapping_add(fold(1, timer)))
        };
        let hashes: Vec<u64> = self.names.iter().map(hash).collect();
        let next = self.locals.len() as u32;
        let number = *self.local_of.entry(hashes[0]).or_insert(next);
        if number == next {
            let facts = world.facts(&node);
            let timers = armed.iter().map(|&timer| self.timer(timer)).collect();
            self.locals.push(NodeState { node, armed, timers, facts, last_sent, hashes });
        }
        number
    }

    /// Interns a message and returns its ID.
    pub(super) fn message(&mut self, from: NodeIndex, sending: &Outgoing, number: u8) -> u32 {
        let next = self.messages.len() as u32;
        let key = (sending.hashes[0], from, sending.to, number);
        let found = *self.message_of.entry(key).or_insert(next);
        if found == next {
            let renamed = |names: &Names| {
                let name = |place: NodeIndex| u64::from(names.of(self.ids[usize::from(place)]).0);
                name(from) << 16 | name(sending.to) << 8 | u64::from(number)
            };
            let links = self.names.iter().map(renamed);
            self.messages.push(InFlight {
                from,
                to: sending.to,
                number,
                channel: sending.channel,
                eager: sending.eager,
                request: sending.answers.is_none(),
                message: sending.message.clone(),
                texts: sending.hashes.clone(),
                hashes: links.zip(&sending.hashes).map(|(link, &text)| fold(fold(22, link), text)).collect(),
            });
        }
        found
    }

    /// The ID of the same message with request number 0.
    pub(super) fn forgotten(&mut self, message: u32) -> u32 {
        let InFlight { from, to, channel, eager, message, texts, .. } =
            self.messages[message as usize].clone();
        self.message(from, &Outgoing { to, channel, eager, answers: None, message, hashes: texts }, 0)
    }

    /// Interns a ghost state and returns its ID.
    pub(super) fn ghost(&mut self, world: &W, ghost: W::Ghost) -> u32 {
        let hashes: Vec<u64> = self.names.iter().map(|names| world.ghost_essence(&ghost, names)).collect();
        let next = self.ghosts.len() as u32;
        let number = *self.ghost_of.entry(hashes[0]).or_insert(next);
        if number == next {
            self.ghosts.push((ghost, hashes));
        }
        number
    }

    /// Interns a timer and returns its ID.
    pub(super) fn timer(&mut self, timer: Timer) -> u32 {
        let known = self.timers.iter().position(|&other| other == timer);
        let number = known.unwrap_or_else(|| {
            self.timers.push(timer);
            self.timers.len() - 1
        });
        number as u32
    }

    /// Interns an action and returns its ID.
    pub(super) fn act(&mut self, act: W::Act) -> u32 {
        let next = self.acts.len() as u32;
        let number = *self.act_of.entry(act.clone()).or_insert(next);
        if number == next {
            self.acts.push(act);
        }
        number
    }

    /// The new ghost state after a node transition, and the invariants that the transition violates.
    pub(super) fn learn(&mut self, world: &W, ghost: u32, before: u32, after: u32) -> (u32, u64) {
        if let Some(&known) = self.learned.get(&(ghost, before, after)) {
            return known;
        }
        let mut next = self.ghosts[ghost as usize].0.clone();
        let old = &self.locals[before as usize].node;
        let new = &self.locals[after as usize].node;
        let broken = world.learn(&mut next, old, new);
        let learned = (self.ghost(world, next), broken);
        self.learned.insert((ghost, before, after), learned);
        learned
    }

    /// The invariants violated by this pair of node states.
    pub(super) fn pair(&mut self, world: &W, one: u32, other: u32) -> u64 {
        let Tables { pairs, locals, .. } = self;
        let judge = || world.judge_pair(&locals[one as usize].node, &locals[other as usize].node);
        *pairs.entry(u64::from(one) << 32 | u64::from(other)).or_insert_with(judge)
    }

    /// Whether this request can no longer have any effect on a node in this state.
    pub(super) fn is_dead(&mut self, world: &W, local: u32, message: u32) -> bool {
        let Tables { dead, locals, messages, .. } = self;
        let ask = || world.is_dead(&locals[local as usize].node, &messages[message as usize].message);
        *dead.entry(u64::from(local) << 32 | u64::from(message)).or_insert_with(ask)
    }

    /// All possible results of giving a node an input, across its random choices.
    pub(super) fn transitions(&mut self, world: &W, local: u32, key: Key) -> Rc<[Transition]> {
        if let Some(known) = self.transitions.get(&key.with(local)) {
            return known.clone();
        }
        let mut transitions: Vec<Transition> = Vec::new();
        for seed in CHOICE_SEEDS {
            let (transition, is_random) = self.run_once(world, local, key, seed);
            let Some(transition) = transition else { if is_random { continue } else { break } };
            let same = |known: &Transition| {
                let hashes = |transition: &Transition| {
                    transition.sends.iter().map(|s| (s.to, s.hashes[0])).collect::<Vec<_>>()
                };
                known.local == transition.local && hashes(known) == hashes(&transition)
            };
            if !transitions.iter().any(same) {
                transitions.push(transition);
            }
            if !is_random {
                break;
            }
        }
        let transitions: Rc<[Transition]> = transitions.into();
        self.transitions.insert(key.with(local), transitions.clone());
        transitions
    }

    fn input(&self, world: &W, local: u32, key: Key) -> Input<W::Act> {
        let id = |place: NodeIndex| world.ids()[usize::from(place)];
        match key {
            Key::Boot => Input::Boot,
            Key::Fire(timer) => Input::Fire(self.timers[timer as usize]),
            Key::Gone(place) => Input::Gone(id(place)),
            Key::Act(act) => Input::Act(self.acts[act as usize].clone()),
            Key::Message(message) => {
                let sent = &self.messages[message as usize];
                let from = id(sent.from);
                let correlation = if sent.request {
                    Correlation(u32::from(sent.number))
                } else {
                    let last_sent = &self.locals[local as usize].last_sent;
                    last_sent[usize::from(sent.from)][usize::from(sent.channel)]
                };
                Input::Message { from, correlation, message: Message::clone(&sent.message) }
            }
        }
    }

    /// Runs the node once. Returns the transition (`None` if out of bounds) and whether it was random.
    fn run_once(&mut self, world: &W, local: u32, key: Key, seed: u64) -> (Option<Transition>, bool) {
        let input = self.input(world, local, key);
        let before = &self.locals[local as usize];
        let mut node = before.node.clone();
        let mut armed = before.armed.clone();
        if let Key::Fire(timer) = key {
            armed.retain(|&other| other != self.timers[timer as usize]);
        }
        let mut out = Out::new(seed);
        let inside = world.step(&mut node, input, &mut out);
        let is_random = out.dice != Rng::new(seed);
        if !inside {
            self.bounded = true;
            return (None, is_random);
        }
        let mut sends = Vec::new();
        let mut last_sent = before.last_sent;
        let mut notes: Vec<Note> = Vec::new();
        for effect in out.effects {
            match effect {
                Effect::Send { to, correlation, message } => {
                    let Some(sending) = self.sending(world, to, correlation, message) else { continue };
                    if sending.answers.is_none() {
                        last_sent[usize::from(sending.to)][usize::from(sending.channel)] = correlation;
                    }
                    sends.push(sending);
                }
                Effect::Arm(timer, _) => {
                    if let Err(place) = armed.binary_search(&timer) {
                        armed.insert(place, timer);
                    }
                }
                Effect::Disarm(timer) => armed.retain(|&other| other != timer),
                Effect::Note(note) => notes.push(note),
                Effect::Reply(..) => {}
                Effect::Exit { .. } => world.exit(&mut node),
            }
        }
        if !world.facts(&node).up {
            armed.clear();
        }
        let (broken, shown) = world.judge_step(&self.locals[local as usize].node, &node, &notes);
        let local = self.local(world, node, armed, last_sent);
        (Some(Transition { local, sends, broken, shown }), is_random)
    }

    /// Converts a message to its network form. Returns `None` if the receiver is not part of the world.
    fn sending(&self, world: &W, to: NodeId, correlation: Correlation, message: Message) -> Option<Outgoing> {
        let place = world.ids().iter().position(|&id| id == to)? as NodeIndex;
        let hashes = self.names.iter().map(|names| essence(&message, world.message_rules(), names)).collect();
        let answers = (!message.is_request()).then_some(correlation.0 as u8);
        let channel = world.channel(&message);
        let eager = world.is_eager(&message);
        Some(Outgoing { to: place, channel, eager, answers, message: Rc::new(message), hashes })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: by definition; a node in a world chooses among at most three others.
    #[test]
    fn the_choice_seeds_cover_every_choice() {
        for choices in 2..=4 {
            let mut seen: Vec<u32> = CHOICE_SEEDS.map(|seed| Rng::new(seed).below(choices)).collect();
            seen.sort_unstable();
            seen.dedup();
            assert_eq!(seen.len(), choices as usize);
        }
    }
}
