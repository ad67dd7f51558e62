//! The value that a record is displayed with.

use crate::sim::Sim;
use kraftscope_protocol::id::{NodeId, NodeKind, Text};
use kraftscope_protocol::process::Process;

/// Values for records that were sent without one. The count is prime, so that values rarely repeat within a partition
/// however the producer distributes its records.
const WORDS: [&str; 41] = [
    "tea", "jam", "rice", "milk", "eggs", "figs", "salt", "oats", "corn", "kiwi", "soup", "nuts", "pear",
    "cake", "lime", "tofu", "plum", "peas", "mint", "buns", "kale", "cola", "leek", "feta", "ham", "oil",
    "pie", "yams", "tuna", "miso", "brie", "okra", "dill", "wine", "fish", "chai", "naan", "sage", "taco",
    "udon", "beef",
];
/// How far apart in [`WORDS`] two producers start.
const PRODUCER_STRIDE: usize = 13;

impl Sim {
    /// The value of the record with this serial number: the one that `send` gave it, or a word that depends only on
    /// the producer and the number. Empty for a record that a coordinator or an external client wrote.
    pub fn value_of(&self, producer: NodeId, serial: u32) -> Text {
        if producer.kind() != NodeKind::Producer {
            return Text::EMPTY;
        }
        let Some(slot) = self.world().slot(producer) else { return Text::EMPTY };
        match slot.process.as_ref().or(slot.disk.client.as_deref()) {
            Some(Process::External(_)) => return Text::EMPTY,
            Some(Process::Producer(state)) => {
                if let Ok(place) = state.values.binary_search_by_key(&serial, |(serial, _)| *serial) {
                    return state.values[place].1;
                }
            }
            _ => {}
        }
        let start = usize::from(producer.number().saturating_sub(1)) * PRODUCER_STRIDE;
        Text::new(WORDS[(start + serial as usize % WORDS.len()) % WORDS.len()]).expect("a short text")
    }
}
