//! Recognises a network that has split into two sides, and names them.

use super::{Draft, distinct, length};
use kraftscope_core::beats::{Beat, Fact, Kind, Subject};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::world::action::Action;

/// A caption counts the servers if their names take more words than this.
const MAX_NAME_WORDS: usize = 19;

/// Two groups of processes. Every link between them is cut in both directions, and no link within them is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sides {
    /// The side with fewer processes, or else the side of the first process.
    pub smaller: Vec<NodeId>,
    /// The other side.
    pub larger: Vec<NodeId>,
}

impl Sides {
    /// The sides into which these directed cuts divide `nodes`. Cuts that end at other processes are ignored.
    pub fn of(nodes: &[NodeId], cuts: impl Iterator<Item = (NodeId, NodeId)>) -> Option<Sides> {
        let cuts = distinct(cuts.filter(|(from, to)| nodes.contains(from) && nodes.contains(to)));
        let first = *nodes.first()?;
        let is_far = |node: &NodeId| cuts.binary_search(&(first, *node)).is_ok();
        let (far, near): (Vec<NodeId>, Vec<NodeId>) = nodes.iter().copied().partition(is_far);
        let is_complete = !far.is_empty() && cuts.len() == 2 * far.len() * near.len();
        if !is_complete || cuts.iter().any(|(from, to)| is_far(from) == is_far(to)) {
            return None;
        }
        Some(if far.len() < near.len() {
            Sides { smaller: far, larger: near }
        } else {
            Sides { smaller: near, larger: far }
        })
    }

    /// The groups of servers that these actions separate, if each has several.
    pub fn of_actions(actions: &[Action]) -> Option<Sides> {
        let cuts = actions.iter().filter_map(|action| match action {
            Action::Cut(link) => Some((link.from, link.to)),
            _ => None,
        });
        let servers = distinct(cuts.clone().map(|(from, _)| from).filter(|node| !node.is_client()));
        Sides::of(&servers, cuts).filter(|sides| sides.smaller.len() > 1)
    }

    /// The same for the actions of a beat.
    pub fn of_beat(beat: &Beat) -> Option<Sides> {
        if beat.kind != Kind::Cut || !beat.sites.is_empty() {
            return None;
        }
        let actions = beat.parts.iter().filter_map(|part| match part.fact {
            Fact::Action(action) => Some(action),
            Fact::Note(_) => None,
        });
        Sides::of_actions(&actions.collect::<Vec<_>>())
    }

    /// Whether the two processes are on different sides.
    pub fn separates(&self, a: NodeId, b: NodeId) -> bool {
        let crosses = |from, to| self.smaller.contains(&from) && self.larger.contains(&to);
        crosses(a, b) || crosses(b, a)
    }

    /// Only the processes of one kind, if both sides have some.
    fn of_kind(&self, kind: NodeKind) -> Option<Sides> {
        let pick = |side: &[NodeId]| side.iter().copied().filter(|node| node.kind() == kind).collect();
        let sides = Sides { smaller: pick(&self.smaller), larger: pick(&self.larger) };
        (!sides.smaller.is_empty() && !sides.larger.is_empty()).then_some(sides)
    }
}

impl Draft<'_> {
    /// The text for a split. A close-up names only the kind of server that it is about.
    pub(super) fn split(&mut self) -> Option<&'static str> {
        let all = Sides::of_beat(self.beat)?;
        let (shown, key) = match self.beat.subject {
            Subject::Quorum => (all.of_kind(NodeKind::Controller), "cut.sides.voters"),
            Subject::Voters(_) => (all.of_kind(NodeKind::Broker), "cut.sides.voters"),
            Subject::Cluster => (None, "cut.sides"),
            _ => (all.of_kind(NodeKind::Broker), "cut.sides"),
        };
        let Sides { smaller, larger } = shown.as_ref().unwrap_or(&all);
        let [a, b] = [smaller, larger].map(|side| self.words.list(side));
        if length(&a) + length(&b) > MAX_NAME_WORDS {
            self.args.extend([("n", smaller.len().to_string()), ("m", larger.len().to_string())]);
            return Some("cut.sides.counted");
        }
        self.args.extend([("a", a), ("b", b)]);
        Some(if shown.is_some() { key } else { "cut.sides" })
    }
}
