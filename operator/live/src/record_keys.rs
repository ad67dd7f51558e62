//! The names under which the simulation knows the keys of real records.
//!
//! Keys are often personal data, and sessions are shared. The simulation only compares keys, and a request names its
//! partition, so a run with `key-1`, `key-2` and so on has the same results.
//!
//! Invariant: two keys have the same name only if they are equal, and a real key is never its own name unless a
//! simulated producer has it too.

use kraftscope_core::id::NodeId;
use kraftscope_core::id::Text;
use kraftscope_core::node::Command;
use kraftscope_core::scenario::Line;
use kraftscope_core::world::action;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::words::Names;
use std::collections::{BTreeMap, BTreeSet};

/// The start of each name, and of the keys that simulated producers generate.
const PREFIX: &str = "key-";

/// The keys of a session.
#[derive(Debug, Default)]
pub(crate) struct RecordKeys {
    /// The name of each real key, by its token.
    names: BTreeMap<Text, Text>,
    /// The keys that script lines send.
    sent: BTreeSet<Text>,
    /// The simulated producers generate the keys with lower numbers.
    generated: u64,
    /// The number in the last name.
    last: u64,
}

impl RecordKeys {
    /// Reserves the keys of a scenario's own producers.
    pub(crate) fn new(genesis: &Genesis, names: &Names, script: &[(u32, Line)]) -> RecordKeys {
        let generated = genesis.producers.iter().map(|producer| u64::from(producer.keys)).max().unwrap_or(0);
        let mut keys = RecordKeys { generated, last: generated.saturating_sub(1), ..RecordKeys::default() };
        for (_, line) in script {
            if let Line::Act(text) | Line::At(_, text) = line {
                let actions = action::parse(text, names, NodeId::controller(1)).unwrap_or_default();
                actions.into_iter().for_each(|action| keys.observe(action));
            }
        }
        keys
    }

    /// Reserves the key of an action that has a simulated producer send a record.
    pub(crate) fn observe(&mut self, action: Action) {
        if let Action::Call(
            _,
            Command::Send { key, .. }
            | Command::SendValue { key, .. }
            | Command::SendWith { key, .. }
            | Command::SendTombstone { key, .. },
        ) = action
        {
            self.sent.insert(key);
        }
    }

    /// The name of the real key with this token. A record without a key stays without one.
    pub(crate) fn name(&mut self, token: Text) -> Text {
        if let Some(name) = self.names.get(&token) {
            return *name;
        }
        if token == Text::EMPTY || self.is_simulated(token) {
            return token;
        }
        loop {
            self.last += 1;
            let name = numbered(self.last);
            if name != token && !self.sent.contains(&name) {
                self.names.insert(token, name);
                return name;
            }
        }
    }

    fn is_simulated(&self, key: Text) -> bool {
        let number = key.as_str().strip_prefix(PREFIX).and_then(|number| number.parse::<u32>().ok());
        let is_generated = |number: u64| number < self.generated && numbered(number) == key;
        // A line can also send one of the names, which then means the real key that has it.
        let is_name = || self.names.values().any(|name| *name == key);
        number.map(u64::from).is_some_and(is_generated) || (self.sent.contains(&key) && !is_name())
    }
}

fn numbered(number: u64) -> Text {
    Text::new(&format!("{PREFIX}{number}")).expect("a short text")
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::scenario::Scenario;

    fn names<const N: usize>(scenario: &str, tokens: [&str; N]) -> [String; N] {
        let Scenario { genesis, lines } = Scenario::parse(scenario).expect("a scenario");
        let topics = Names(genesis.topics.iter().map(|topic| topic.name).collect());
        let mut keys = RecordKeys::new(&genesis, &topics, &lines);
        tokens.map(|token| keys.name(Text::new(token).expect("a token")).to_string())
    }

    #[test]
    fn keys_are_numbered_and_stay_distinct() {
        let found = names("topic t\n", ["ana", "", "key-1", "ana", "bo"]);
        assert_eq!(found, ["key-1", "", "key-2", "key-1", "key-3"]);
    }

    #[test]
    fn a_real_key_equals_a_simulated_one_only_if_they_are_the_same() {
        let scenario =
            "topic t\nproducer topics t keys 3\n----\nsend producer-1 t-0 key-4\nsend producer-1 t-0 tea\n";
        let found = names(scenario, ["ana", "key-2", "tea", "bo", "key-02"]);
        assert_eq!(found, ["key-3", "key-2", "tea", "key-5", "key-6"]);
    }
}
