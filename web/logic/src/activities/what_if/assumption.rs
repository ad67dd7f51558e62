//! What a what-if supposes, and the words for it.

use super::variation::Variation;
use crate::i18n::words::Words;
use crate::i18n::{actions, message};
use crate::model::elections::Election;
use crate::run::roles::targets;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::id::NodeId;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::world::action::Action;

/// One assumption.
#[derive(Clone, Debug, PartialEq)]
pub struct Assumption {
    /// Its text has the key `what-if.if.<name>`.
    pub name: &'static str,
    pub(super) change: Change,
    /// The processes that its text names.
    pub(super) nodes: Vec<NodeId>,
    /// When it happens, if not at the cursor.
    pub(super) at: Option<Position>,
    /// The scene that shows its effect, if the current one does not.
    pub(super) scene: Option<Subject>,
}

/// How a what-if differs from the run that it leaves.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Change {
    Actions(Vec<Action>),
    /// An action on one message.
    Message {
        action: Action,
        api: &'static str,
        is_request: bool,
    },
    /// This controller's timer runs out.
    Timeout(NodeId),
    SplitVote,
    Election(Election),
    /// Scenario text, for an assumption that takes time.
    Lines(Vec<String>),
    /// The same script runs on another cluster.
    Setup(Variation),
}

impl Assumption {
    pub(super) fn new(name: &'static str, nodes: &[NodeId], change: Change) -> Assumption {
        Assumption { name, change, nodes: nodes.to_vec(), at: None, scene: None }
    }

    pub(super) fn named(name: &'static str, nodes: &[NodeId], actions: Vec<Action>) -> Assumption {
        Assumption::new(name, nodes, Change::Actions(actions))
    }

    pub(super) fn of_setup(variation: Variation) -> Assumption {
        Assumption::new(variation.name(), &[], Change::Setup(variation))
    }

    /// The assumption of a menu item, a key or a typed command.
    pub(super) fn of_actions(actions: &[Action]) -> Assumption {
        let (name, nodes) = match *actions {
            [Action::Crash(node, Loss::Nothing)] => ("crash", vec![node]),
            [Action::Crash(node, _)] => ("power", vec![node]),
            [Action::Start(node) | Action::Resume(node) | Action::Rejoin(node)] => ("return", vec![node]),
            [Action::Pause(node)] => ("pause", vec![node]),
            [Action::PauseFor(node, _)] => ("pause-for", vec![node]),
            [Action::Isolate(node)] => ("isolate", vec![node]),
            [Action::Fire(node, _) | Action::Call(_, Command::FenceBroker(node))] => ("timeout", vec![node]),
            [Action::Call(node, Command::ShutDown)] => ("shutdown", vec![node]),
            [Action::Call(node, Command::Send { count: 1, .. })] => ("send", vec![node]),
            [Action::Cut(link), Action::Cut(_)] => ("cut", vec![link.from, link.to]),
            [Action::Cut(_), Action::Cut(_), .., Action::Cut(_)] => ("split", Vec::new()),
            [Action::ReplaceDisk(node)] => ("lose-disk", vec![node]),
            [Action::HealAll] => ("heal", Vec::new()),
            _ => ("other", Vec::new()),
        };
        Assumption::named(name, &nodes, actions.to_vec())
    }

    /// The clause that follows "What if".
    pub fn label(&self, words: &Words<'_>) -> String {
        let value = match &self.change {
            Change::Actions(all) => all
                .first()
                .map(|action| actions::label(words, action).trim_end_matches(['.', '。']).to_owned()),
            Change::Message { api, is_request, .. } => Some(message::title(words, api, *is_request)),
            Change::Setup(variation) => Some(variation.value(words)),
            Change::Timeout(_) | Change::SplitVote | Change::Election(_) | Change::Lines(_) => None,
        };
        let name = |index: usize| self.nodes.get(index).map(|node| words.node(*node)).unwrap_or_default();
        let args = [("node", name(0)), ("other", name(1)), ("value", value.unwrap_or_default())];
        words.tell(&format!("what-if.if.{}", self.name), &args)
    }

    /// The heading under which the list of all assumptions shows it.
    pub const fn group(&self) -> &'static str {
        match &self.change {
            Change::Setup(_) => "setup",
            Change::Actions(actions) => match actions.as_slice() {
                [Action::Cut(_) | Action::Isolate(_) | Action::HealAll | Action::Configure(_), ..] => {
                    "network"
                }
                _ => "processes",
            },
            Change::Message { .. } | Change::Timeout(_) | Change::SplitVote => "network",
            Change::Election(_) | Change::Lines(_) => "processes",
        }
    }

    /// Whether it changes something that one of these variations determines.
    pub(super) fn undoes(&self, variations: &[Variation]) -> bool {
        let Change::Actions(actions) = &self.change else { return false };
        variations.iter().any(|variation| variation.overrides(actions))
    }

    /// Makes an assumption such as "every in-sync replica crashes" act on the nodes that have that role in another cluster.
    pub(super) fn follow_roles(&mut self, offers: &[Assumption]) {
        let names_roles = self.nodes.is_empty() || self.name == "isolate-two";
        if let Some(offer) =
            offers.iter().find(|offer| names_roles && offer.name == self.name && offer.nodes == self.nodes)
        {
            self.change = offer.change.clone();
        }
    }

    /// Its turn among assumptions at one moment. A repair that is not yet on offer is meant for another one's fault.
    pub(super) fn phase(&self, offers: &[Assumption]) -> u8 {
        let is_repair = matches!(self.name, "return" | "heal" | "empty-disk");
        match self.change {
            Change::Message { .. } => 0,
            _ if is_repair && offers.contains(self) => 1,
            _ if is_repair => 5,
            Change::Actions(_) | Change::Setup(_) => 2,
            Change::Timeout(_) | Change::SplitVote => 3,
            Change::Election(_) | Change::Lines(_) => 4,
        }
    }

    /// Exchanges the parts of two controllers.
    pub(super) fn swap(&mut self, first: NodeId, second: NodeId) {
        let mut named: Vec<&mut NodeId> = self.nodes.iter_mut().collect();
        match &mut self.change {
            Change::Actions(actions) => named.extend(actions.iter_mut().flat_map(targets)),
            Change::Timeout(node) => named.push(node),
            Change::Message { .. }
            | Change::Lines(_)
            | Change::SplitVote
            | Change::Election(_)
            | Change::Setup(_) => {}
        }
        for node in named {
            *node = swapped(*node, first, second);
        }
    }
}

pub(super) fn swap_names(text: &str, first: NodeId, second: NodeId) -> String {
    let first = first.to_string();
    let second = second.to_string();
    text.split(' ').map(|word| swapped(word, &first, &second)).collect::<Vec<_>>().join(" ")
}

pub(super) fn swapped<T: PartialEq>(value: T, first: T, second: T) -> T {
    if value == first {
        second
    } else if value == second {
        first
    } else {
        value
    }
}
