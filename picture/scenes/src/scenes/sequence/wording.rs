//! Looks up the texts of a sequence.

use crate::Stage;
use kraftscope_core::id::{NodeId, NodeList, TopicPartition};
use kraftscope_words::{Sign, capital, t};

/// The most partitions that are listed instead of counted.
const MAX_LISTED_PARTITIONS: usize = 6;

#[derive(Clone, Copy, Debug)]
pub(super) struct Wording<'a> {
    pub(super) stage: &'a Stage<'a>,
    is_masked: bool,
}

impl<'a> Wording<'a> {
    pub(super) const fn new(stage: &'a Stage<'a>) -> Wording<'a> {
        Wording { stage, is_masked: false }
    }

    /// The wording that gives no [value](Wording::value) away.
    pub(super) const fn masked(self) -> Wording<'a> {
        Wording { is_masked: true, ..self }
    }

    /// Whether the reader has been taught the high watermark.
    pub(super) fn shows_watermark(self) -> bool {
        !self.stage.hidden.contains(&Sign::HighWatermark)
    }

    /// Whether the reader has been taught the ELR.
    pub(super) fn shows_elr(self) -> bool {
        !self.stage.hidden.contains(&Sign::Elr)
    }

    /// The text under `sequence.KEY`.
    pub(super) fn text(self, key: &str) -> String {
        self.fill(key, &[])
    }

    /// The same with a value for `{n}`.
    pub(super) fn with(self, key: &str, n: impl ToString) -> String {
        self.fill(key, &[("n", n.to_string())])
    }

    pub(super) fn fill(self, key: &str, args: &[(&str, String)]) -> String {
        t(self.stage.words.lang, &format!("sequence.{key}"), args)
    }

    /// Something that a student may be asked to predict.
    pub(super) fn value(self, value: impl ToString) -> String {
        if self.is_masked { "?".to_owned() } else { value.to_string() }
    }

    pub(super) fn renamed(self, text: &str) -> String {
        self.stage.viewer.rename(&self.stage.words, text)
    }

    /// `broker 1`.
    pub(super) fn node(self, node: NodeId) -> String {
        self.renamed(&self.stage.words.node(node))
    }

    /// `Broker 1`.
    pub(super) fn name(self, node: NodeId) -> String {
        self.renamed(&capital(&self.stage.words.node(node)))
    }

    /// `Broker 1: crashes`.
    pub(super) fn named(self, name: impl ToString, label: String) -> String {
        self.stage.fill("named", &[("node", name.to_string()), ("label", label)])
    }

    pub(super) fn leader(self, leader: Option<NodeId>) -> String {
        match leader {
            Some(leader) => self.with("arrow.leads", self.value(self.node(leader))),
            None => self.stage.text("no-leader"),
        }
    }

    pub(super) fn isr(self, isr: NodeList) -> String {
        format!("ISR {}", self.members(isr))
    }

    pub(super) fn elr(self, elr: NodeList) -> String {
        format!("ELR {}", self.members(elr))
    }

    fn members(self, brokers: NodeList) -> String {
        self.value(if brokers.is_empty() {
            "∅".to_owned()
        } else {
            self.stage.words.nodes(&brokers.sorted())
        })
    }

    /// Adds the size of an ISR that is too small to a label.
    pub(super) fn shortfall(self, label: String, [size, minimum]: [u64; 2]) -> String {
        self.fill("shortfall", &[("label", label), ("n", self.value(size)), ("min", minimum.to_string())])
    }

    /// `P0, P2` within one topic, and otherwise their number.
    pub(super) fn partitions(self, partitions: &[TopicPartition]) -> String {
        let Some(first) = partitions.first() else { return self.value(self.text("value.none")) };
        if partitions.len() > MAX_LISTED_PARTITIONS || partitions.iter().any(|id| id.topic != first.topic) {
            return self.value(self.stage.count("member.reading.short", partitions.len()));
        }
        self.value(partitions.iter().map(|id| format!("P{}", id.partition)).collect::<Vec<_>>().join(", "))
    }
}
