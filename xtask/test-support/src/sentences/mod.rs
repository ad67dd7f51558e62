//! Checks generated sentences like invariants.
//!
//! A test records the English texts that some code produces (`kraftscope_words::transcript`), and gives an [`Audit`] a
//! condition for each key. A condition reads the simulator's state, and never calls the code that chose the sentence.

mod runs;

pub use runs::random_run;

use kraftscope_core::id::NodeId;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::view::Health;
use kraftscope_core::world::net::Link;
use kraftscope_core::world::words;
use std::collections::BTreeMap;

/// How many counterexamples are reported for each sentence.
const MAX_EXAMPLES: usize = 3;

type Arguments = Vec<(String, String)>;

/// One use of a text.
#[derive(Debug)]
pub struct Sentence {
    /// The text's key.
    pub key: String,
    args: Arguments,
}

impl Sentence {
    /// Whether it has this argument.
    pub fn has(&self, name: &str) -> bool {
        self.args.iter().any(|(known, _)| known == name)
    }

    /// A duration such as "1.5 s".
    pub fn span(&self, name: &str) -> Span {
        let text = self.text(name).replace(' ', "").replace("min", "m").replace('µ', "u");
        words::span(&text).unwrap_or_else(|error| panic!("{error} in {self:?}"))
    }

    /// An argument as the reader sees it. Like the other accessors, this panics if there is no such argument.
    pub fn text(&self, name: &str) -> &str {
        let found = self.args.iter().find(|(known, _)| known == name);
        &found.unwrap_or_else(|| panic!("no argument '{name}' in {self:?}")).1
    }

    /// The whole numbers in an argument.
    pub fn numbers(&self, name: &str) -> Vec<u64> {
        let text = self.text(name).replace('\u{202f}', "");
        text.split(|c: char| !c.is_ascii_digit()).filter_map(|digits| digits.parse().ok()).collect()
    }

    /// The first of them.
    pub fn number(&self, name: &str) -> u64 {
        *self.numbers(name).first().unwrap_or_else(|| panic!("'{name}' has no number in {self:?}"))
    }

    /// The nodes in an argument such as "brokers 1 and 2 and controller 3". A bare number is a broker.
    pub fn nodes(&self, name: &str) -> Vec<NodeId> {
        let mut of_kind: fn(u16) -> NodeId = NodeId::broker;
        let mut nodes = Vec::new();
        for word in self.text(name).to_lowercase().split(|c: char| !c.is_alphanumeric()) {
            match word.trim_end_matches('s') {
                "broker" => of_kind = NodeId::broker,
                "controller" => of_kind = NodeId::controller,
                "zookeeper" => of_kind = NodeId::zookeeper,
                "producer" => of_kind = NodeId::producer,
                "consumer" => of_kind = NodeId::consumer,
                number => nodes.extend(number.parse().ok().map(of_kind)),
            }
        }
        nodes
    }

    /// The first of them.
    pub fn node(&self, name: &str) -> NodeId {
        *self.nodes(name).first().unwrap_or_else(|| panic!("'{name}' has no node in {self:?}"))
    }

    /// A boolean argument, which selects the second of two forms if it is true.
    pub fn flag(&self, name: &str) -> bool {
        self.text(name) != "1"
    }
}

/// The results for a family of sentences.
#[derive(Debug)]
pub struct Audit {
    tallies: BTreeMap<String, Tally>,
}

#[derive(Debug, Default)]
struct Tally {
    uses: usize,
    failures: usize,
    examples: Vec<String>,
    lacks_condition: bool,
}

impl Audit {
    /// An audit of the texts with these keys. It ignores all others.
    pub fn new(keys: impl IntoIterator<Item = impl Into<String>>) -> Audit {
        let tallies: BTreeMap<_, _> = keys.into_iter().map(|key| (key.into(), Tally::default())).collect();
        assert!(!tallies.is_empty(), "the family has no sentences");
        Audit { tallies }
    }

    /// Evaluates each sentence of a transcript. `condition` returns `None` for a key that it does not know, and `place`
    /// says how to find this moment again.
    pub fn check(
        &mut self,
        transcript: Vec<(String, Arguments, String)>,
        place: impl Fn() -> String,
        mut condition: impl FnMut(&Sentence) -> Option<bool>,
    ) {
        for (key, args, text) in transcript {
            let Some(tally) = self.tallies.get_mut(&key) else { continue };
            tally.uses += 1;
            match condition(&Sentence { key, args }) {
                Some(true) => {}
                Some(false) => {
                    tally.failures += 1;
                    if tally.examples.len() < MAX_EXAMPLES {
                        tally.examples.push(format!("\n    \"{text}\" ({})", place()));
                    }
                }
                None => tally.lacks_condition = true,
            }
        }
    }

    /// Leaves out the sentences that were never produced, for a sample of the runs. Returns how many remain.
    pub fn retain_produced(&mut self) -> usize {
        self.tallies.retain(|_, tally| tally.uses > 0);
        self.tallies.len()
    }

    /// Fails if any sentence was false, has no condition, or was never produced.
    #[track_caller]
    pub fn finish(self) {
        let uses: usize = self.tallies.values().map(|tally| tally.uses).sum();
        println!("{} sentences, checked {uses} times", self.tallies.len());
        let problems: Vec<String> = self
            .tallies
            .iter()
            .filter_map(|(key, tally)| Some(format!("{key} {}", tally.problem()?)))
            .collect();
        assert!(problems.is_empty(), "\n{}", problems.join("\n"));
    }
}

impl Tally {
    fn problem(&self) -> Option<String> {
        if self.uses == 0 {
            Some("was never produced: add a run that reaches it, or delete it".to_owned())
        } else if self.lacks_condition {
            Some("has no condition".to_owned())
        } else if self.failures > 0 {
            Some(format!("was false {} of {} times:{}", self.failures, self.uses, self.examples.concat()))
        } else {
            None
        }
    }
}

/// Whether both nodes are running, and messages pass in both directions.
pub fn can_talk(sim: &Sim, a: NodeId, b: NodeId) -> bool {
    [(a, b), (b, a)].into_iter().all(|(from, to)| {
        sim.world().health(from) == Health::Up && (from == to || !sim.net().is_cut(Link { from, to }))
    })
}
