//! The action that makes a node give another answer than Kafka's, once: `what-if broker-1 high-watermark orders-0 4`.

use crate::world::World;
use crate::world::words::{self, Names};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, Offset};
use kraftscope_protocol::rule::{Case, Override};

/// Parses the words after the node.
pub(super) fn parse(node: NodeId, words: &[&str], names: &Names) -> Result<Override, String> {
    let partition = |name| names.partition(name);
    let (answer, case) = words.split_last().unwrap_or((&"", &[]));
    let case = match *case {
        ["vote", candidate] => Case::Vote(NodeId::parse(candidate)?),
        ["pre-vote", candidate] => Case::PreVote(NodeId::parse(candidate)?),
        ["leader", name] => Case::Leader(partition(name)?),
        ["high-watermark", name] => Case::HighWatermark(partition(name)?),
        ["isr", name, follower] => Case::Isr(partition(name)?, NodeId::parse(follower)?),
        ["acknowledgement", name, first] => {
            Case::Acknowledgement(partition(name)?, Offset(words::number(first)?))
        }
        ["truncation", name] => Case::Truncation(partition(name)?),
        _ => {
            return Err(format!(
                "expected 'what-if {node}' followed by 'vote CANDIDATE yes|no', 'pre-vote CANDIDATE yes|no', 'leader \
                 PARTITION BROKER|nobody', 'high-watermark PARTITION OFFSET', 'isr PARTITION FOLLOWER yes|no', \
                 'acknowledgement PARTITION OFFSET yes|no|fail' or 'truncation PARTITION OFFSET'"
            ));
        }
    };
    Override::new(node, case, answer.parse()?)
}

/// Formats the words after the node.
pub(super) fn show(rule_override: Override, names: &Names) -> String {
    let mut words = Vec::from([String::from(rule_override.case.name())]);
    words.extend(rule_override.case.partition().map(|partition| names.show(partition)));
    words.extend(rule_override.case.peer().map(|peer| format!("{peer}")));
    if let Case::Acknowledgement(_, first) = rule_override.case {
        words.push(format!("{}", first.0));
    }
    format!("{} {}", words.join(" "), rule_override.answer)
}

impl World {
    /// Checks that this cluster can ever reach the override's case, and act on its answer.
    ///
    /// # Errors
    /// If the mode lacks the rule, or a node, the partition or a replica does not exist.
    pub fn check_override(&self, rule_override: Override) -> Result<(), String> {
        let Override { node, case, answer, .. } = rule_override;
        if !self.genesis.has_point(case.point()) {
            let mode = self.genesis.mode;
            return Err(format!(
                "the {} rule cannot be replaced in mode {mode}; use mode kraft",
                case.name()
            ));
        }
        let mut nodes = [Some(node), case.peer(), answer.broker()].into_iter().flatten();
        if let Some(missing) = nodes.find(|&node| self.slot(node).is_none()) {
            return Err(format!("this cluster has no {missing}"));
        }
        // Without an active controller, the assignment is unknown.
        let Some((partition, image)) = case.partition().zip(self.truth()) else { return Ok(()) };
        let name = self.names().show(partition);
        let Some(registration) = image.partitions.get(&partition) else {
            return Err(format!("there is no partition {name} at this point of the run"));
        };
        match answer.broker().or(case.peer()) {
            Some(broker) if !registration.replicas.contains(broker) => {
                Err(format!("{broker} has no replica of {name}; name a broker that has one"))
            }
            _ => Ok(()),
        }
    }
}
