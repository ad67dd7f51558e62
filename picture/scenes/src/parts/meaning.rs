//! What the marks of a picture mean, for its [description](crate::description).
//!
//! The code that draws a mark also words it, so a mark that is hidden has no words. An item's own texts are about its
//! owner, or else the whole scene, unless that code attributes them otherwise. Nothing is worded for a frame.

use crate::Stage;
use crate::parts::canvas::Canvas;
use crate::parts::{Look, numbered};
use crate::picture::place::{Place, Replica};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::view::{CellView, TransactionFate};
use kraftscope_words::Sign;
use std::collections::BTreeMap;

/// What a layout has recorded for its description.
#[derive(Clone, Debug, Default)]
pub(crate) struct Meanings {
    pub(crate) facts: Vec<Meaning>,
    /// By the key of the item.
    pub(crate) items: BTreeMap<String, Attribution>,
    /// The buttons of processes that stand for only one of their roles, by their index among the targets.
    pub(crate) roles: BTreeMap<usize, Place>,
}

/// One fact that a picture shows with a shape, a colour or a position.
#[derive(Clone, Debug)]
pub(crate) struct Meaning {
    pub(crate) place: Place,
    /// Its position, if it is a part of a log.
    pub(crate) offset: Option<Offset>,
    pub(crate) text: String,
}

/// What the texts of an item are about.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Attribution {
    Place(Place),
    /// They are small print on this record.
    Record(Replica, Offset),
    /// A [`Meaning`] replaces them, or they mean nothing without the picture.
    Nothing,
}

impl Canvas<'_> {
    /// Adds a fact about a place to the description.
    pub(crate) fn mention(&mut self, place: impl Into<Place>, text: impl FnOnce(&Self) -> String) {
        self.add_meaning(place.into(), None, text);
    }

    /// Words the item that was added last, instead of its own texts.
    pub(crate) fn explain(&mut self, place: impl Into<Place>, text: impl FnOnce(&Self) -> String) {
        self.add_meaning(place.into(), None, text);
        self.omit();
    }

    /// The same for an item at this offset of a log.
    pub(crate) fn explain_at(
        &mut self,
        place: impl Into<Place>,
        offset: Offset,
        text: impl FnOnce(&Self) -> String,
    ) {
        self.add_meaning(place.into(), Some(offset), text);
        self.omit();
    }

    /// Leaves the item that was added last out of the description. Use it for a ruler, a legend or a control.
    pub(crate) fn omit(&mut self) {
        self.attribute_last_item(Attribution::Nothing);
    }

    /// The texts of the item that was added last are about this place.
    pub(crate) fn attribute(&mut self, place: impl Into<Place>) {
        self.attribute_last_item(Attribution::Place(place.into()));
    }

    /// They are small print on this record.
    pub(crate) fn attribute_to_record(&mut self, replica: Replica, offset: Offset) {
        self.attribute_last_item(Attribution::Record(replica, offset));
    }

    /// The texts that `draw` adds are about this place, unless it attributes them otherwise.
    pub(crate) fn attribute_all<T>(&mut self, place: Place, draw: impl FnOnce(&mut Self) -> T) -> T {
        let first = self.picture.items.len();
        let result = draw(self);
        if let Some(meanings) = &mut self.meanings {
            for item in &self.picture.items[first..] {
                meanings.items.entry(item.key.clone()).or_insert(Attribution::Place(place));
            }
        }
        result
    }

    /// The button that was added last represents this role of its process.
    pub(crate) fn attribute_button(&mut self, role: Place) {
        if let Some(meanings) = &mut self.meanings {
            meanings.roles.insert(self.picture.targets.len() - 1, role);
        }
    }

    fn add_meaning(&mut self, place: Place, offset: Option<Offset>, text: impl FnOnce(&Self) -> String) {
        if let Some(mut meanings) = self.meanings.take() {
            meanings.facts.push(Meaning { place, offset, text: text(self) });
            self.meanings = Some(meanings);
        }
    }

    fn attribute_last_item(&mut self, attribution: Attribution) {
        if let (Some(meanings), Some(item)) = (&mut self.meanings, self.picture.items.last()) {
            meanings.items.insert(item.key.clone(), attribution);
        }
    }
}

impl Stage<'_> {
    /// `offset 3: tea, committed`.
    pub(crate) fn at_offset(&self, offset: Offset, facts: impl IntoIterator<Item = String>) -> String {
        self.titled(self.count("offset-n", offset), facts)
    }

    /// `offsets 0 to 3: closed segment`.
    pub(crate) fn at_offsets(&self, first: u64, last: u64, fact: String) -> String {
        if first == last {
            return self.at_offset(Offset(first), [fact]);
        }
        self.titled(self.fill("say.offsets", &[("a", first.to_string()), ("b", last.to_string())]), [fact])
    }

    /// A title with a list of facts. Empty ones are left out.
    pub(crate) fn titled(&self, title: String, facts: impl IntoIterator<Item = String>) -> String {
        self.fill("named", &[("node", title), ("label", self.listed(facts))])
    }

    pub(crate) fn listed(&self, facts: impl IntoIterator<Item = String>) -> String {
        let facts: Vec<String> = facts.into_iter().filter(|fact| !fact.is_empty()).collect();
        facts.join(&self.text("say.comma"))
    }

    pub(crate) fn node_list(&self, nodes: impl IntoIterator<Item = NodeId>) -> String {
        self.listed(nodes.into_iter().map(|node| self.words.node(node)))
    }

    /// A tally with each voter's answer.
    pub(crate) fn answers(
        &self,
        title: String,
        answers: impl Iterator<Item = (NodeId, Option<bool>)>,
    ) -> String {
        let seat = |(voter, answer)| {
            let key = match answer {
                Some(true) => "say.yes",
                Some(false) => "say.no",
                None => "say.pending",
            };
            self.count(key, self.words.node(voter))
        };
        self.titled(title, answers.map(seat))
    }

    pub(crate) fn commit_state(&self, is_committed: bool) -> String {
        self.text(if is_committed { "committed" } else { "uncommitted" })
    }
}

/// Everything that [`record`](super::record) shows.
pub(crate) fn record(canvas: &Canvas<'_>, cell: &CellView, look: Look) -> String {
    let stage = canvas.stage;
    if cell.removed {
        return stage.at_offset(cell.offset, [stage.text("removed")]);
    }
    let mut facts = Vec::new();
    if !canvas.is_drawn {
        facts.push(contents(stage, cell));
    }
    facts.extend(numbered::wordings(canvas, cell).map(|[number, _]| number));
    if canvas.is_drawn || !(canvas.by_key || stage.hidden.contains(&Sign::Epochs)) {
        facts.push(stage.count("epoch", cell.epoch));
        facts.dedup();
    }
    facts.push(stage.commit_state(look.committed));
    match (cell.marker, cell.transaction) {
        (None, Some(TransactionFate::Open)) => facts.push(stage.text("say.open")),
        (None, Some(TransactionFate::Aborted)) => facts.push(stage.text("say.aborted")),
        _ => {}
    }
    if look.diverged {
        facts.push(stage.text("legend.diverged"));
    }
    stage.at_offset(cell.offset, facts)
}

/// A record that a beat has removed, whose text the picture still shows.
pub(crate) fn removed_record(stage: &Stage<'_>, cell: &CellView) -> String {
    stage.at_offset(cell.offset, [contents(stage, cell), stage.text("removed")])
}

fn contents(stage: &Stage<'_>, cell: &CellView) -> String {
    let key = cell.record.map(|record| record.key).unwrap_or_default();
    let name = crate::state::partitions::record_name(stage, cell);
    if cell.marker.is_some() {
        stage.count("say.marker", name)
    } else if cell.tombstone {
        stage.count("say.tombstone", key)
    } else if key.is_empty() || cell.value.is_empty() {
        name
    } else {
        stage.fill("say.keyed", &[("key", key.to_string()), ("value", name)])
    }
}
