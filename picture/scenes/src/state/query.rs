//! What a Why card is asked, in the syntax that lessons, links and the JavaScript API share.

use kraftscope_core::decision::{Decision, RuleKind};
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_core::world::words::Names;

/// The word for a query without any part.
const STEP: &str = "step";

/// A question about a decision. Each part that is given narrows it; without any, it is about the current beat.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Query {
    /// The rule.
    pub rule: Option<RuleKind>,
    /// The partition.
    pub partition: Option<TopicPartition>,
    /// The voter, candidate, follower or broker that the question is about.
    pub node: Option<NodeId>,
    /// The offset of a record.
    pub offset: Option<Offset>,
}

impl Query {
    /// The question about the current beat.
    pub const STEP: Query = Query { rule: None, partition: None, node: None, offset: None };

    /// A question about a rule.
    pub const fn new(rule: RuleKind) -> Query {
        Query { rule: Some(rule), ..Query::STEP }
    }

    /// The question that this decision answers.
    pub fn of(decision: &Decision) -> Query {
        let node = match decision.rule {
            RuleKind::Isr | RuleKind::IsrRemoval | RuleKind::Fencing | RuleKind::Leader => decision.subject,
            _ => Some(decision.node),
        };
        Query::new(decision.rule).within(decision.partition).about(node)
    }

    /// The same question in this partition.
    #[must_use]
    pub fn within(self, partition: impl Into<Option<TopicPartition>>) -> Query {
        Query { partition: partition.into(), ..self }
    }

    /// The same question about this node.
    #[must_use]
    pub fn about(self, node: impl Into<Option<NodeId>>) -> Query {
        Query { node: node.into(), ..self }
    }

    /// The same question about the record at this offset.
    #[must_use]
    pub fn at(self, offset: impl Into<Option<Offset>>) -> Query {
        Query { offset: offset.into(), ..self }
    }

    /// Parses `step`, or any of a rule, a partition or record, and a node: `isr orders-0 broker-3`, `orders-0@4`. A
    /// colon may replace a space.
    ///
    /// # Errors
    /// Names the word that is not understood, and lists the rules.
    pub fn parse(text: &str, names: &Names) -> Result<Query, String> {
        let mut query = Query::STEP;
        let words = text.split(|c: char| c.is_whitespace() || c == ':' || c == '@');
        for word in words.filter(|word| !word.is_empty() && *word != STEP) {
            let is_repeated = if let Some(rule) = RuleKind::ALL.iter().find(|rule| rule.name() == word) {
                query.rule.replace(*rule).is_some()
            } else if let (Some(_), Ok(offset)) = (query.partition, word.parse()) {
                query.offset.replace(Offset(offset)).is_some()
            } else if let Ok(partition) = names.partition(word) {
                query.partition.replace(partition).is_some()
            } else if let Ok(node) = NodeId::parse(word) {
                query.node.replace(node).is_some()
            } else {
                let rules: Vec<&str> = RuleKind::ALL.iter().map(|rule| rule.name()).collect();
                return Err(format!(
                    "'{word}' is not a node, a partition or a rule; the rules are {}",
                    rules.join(", ")
                ));
            };
            if is_repeated {
                return Err(format!(
                    "remove '{word}': a question names at most one rule, partition and node"
                ));
            }
        }
        Ok(query)
    }

    /// Formats the query for [`Query::parse`].
    pub fn show(self, names: &Names) -> String {
        let parts = [
            self.rule.map(|rule| rule.name().to_owned()),
            self.partition.map(|partition| names.show(partition)),
            self.partition.and(self.offset).map(|offset| offset.to_string()),
            self.node.map(|node| node.to_string()),
        ];
        let words: Vec<String> = parts.into_iter().flatten().collect();
        if words.is_empty() { STEP.to_owned() } else { words.join(" ") }
    }
}
