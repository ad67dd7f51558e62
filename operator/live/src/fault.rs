//! Performs the actions of one line, in which a fault can name a real client by its `client.id`.
//!
//! `client:ID` always names a client, even one that has not connected yet. A bare ID names a client only if the client
//! is known and the line has no other meaning, so `producer-1` is always the node. The run records the client's slot
//! instead of its ID, so a saved session replays without the client.

use crate::client_slots::has_fault;
use crate::cluster::State;
use crate::reply::{Failure, FailureKind, Output, Reply};
use kraftscope_core::history;
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::scenario::Line;
use kraftscope_core::scenario::target::{CLIENT_PREFIX, can_name_clients, with_clients};
use kraftscope_core::world::action;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::words::fold_line;
use std::fmt::Write;

/// Appended to the error for an unknown verb.
const OTHER_COMMANDS: &str =
    "; the other commands are show, get, clients, expect, wait, run, hold, go, step, pace, until and end";
/// Appended to the error for an unknown node.
const CLIENT_HINT: &str = ", or client:ID for a real client";

impl State {
    /// Performs the actions of a line at the current time.
    pub(crate) fn perform(&mut self, line: &str) -> Result<Reply, Failure> {
        let mut warnings = Vec::new();
        let actions = self.read_actions(line, &mut warnings).map_err(|error| match error {
            _ if error.contains("is not an action; examples") => error + OTHER_COMMANDS,
            _ if error.contains("is not a node name") && can_name_clients(line) => error + CLIENT_HINT,
            _ => error,
        })?;
        let mut performed = Vec::new();
        let mut rejection = None;
        for action in actions {
            performed.push(action::show(&action, &self.history.names()));
            self.act(action).map_err(|error| format!("'{line}': {error}"))?;
            rejection = rejection.or(self.rejection());
        }
        match rejection {
            Some(why) => Err(Failure { kind: FailureKind::Rejected, message: format!("'{line}': {why}") }),
            None => Ok(Reply { warnings, ..self.reply(Output::Actions(performed)) }),
        }
    }

    /// Resolves a line to actions. Slots are reserved only if the line is valid.
    fn read_actions(&mut self, line: &str, warnings: &mut Vec<String>) -> Result<Vec<Action>, String> {
        let mut slots = self.client_slots.clone();
        let mut named = Vec::new();
        let line = with_clients(&fold_line(&self.with_prefixes(line)), |id| {
            let id = decode(id)?;
            let is_taken = |node| named.contains(&node) || has_fault(self.history.sim(), node);
            let (node, is_used) = slots.reserve(&id, is_taken)?;
            named.push(node);
            if !is_used {
                warnings.push(format!(
                    "no client with client.id '{id}' has been seen; this applies when it connects"
                ));
            }
            Ok(node)
        })?;
        let actions = history::read(&self.history, &line)?;
        self.client_slots = slots;
        Ok(actions)
    }

    /// Adds `client:` to the bare IDs of known clients, if the line is invalid without it.
    fn with_prefixes(&self, line: &str) -> String {
        if !can_name_clients(&fold_line(line)) || Line::parse(line, &self.history.names()).is_ok() {
            return line.into();
        }
        let is_client =
            |word| NodeId::parse(word).is_err() && self.client_slots.clients().any(|(_, id)| id == word);
        let words = line.split_whitespace().enumerate();
        let words = words
            .map(|(place, word)| if place > 0 && is_client(word) { selector(word) } else { word.into() });
        words.collect::<Vec<_>>().join(" ")
    }

    /// The reason why the last event's command was rejected, if it was.
    fn rejection(&self) -> Option<String> {
        self.history.notes_of(self.history.event()).find_map(|note| match note {
            Note::CommandRefused { node, error } => Some(format!("{node} rejected it with {}", error.name())),
            _ => None,
        })
    }
}

/// Formats a `client.id` as one word of a line, percent-encoding it where necessary.
pub(crate) fn selector(id: &str) -> String {
    let mut word = String::from(CLIENT_PREFIX);
    for letter in id.chars() {
        if letter.is_whitespace() || letter.is_control() || matches!(letter, '#' | '%') {
            for byte in letter.encode_utf8(&mut [0; 4]).bytes() {
                // Writing to a string cannot fail.
                let _ = write!(word, "%{byte:02X}");
            }
        } else {
            word.push(letter);
        }
    }
    word
}

/// Decodes a percent-encoded `client.id`.
fn decode(text: &str) -> Result<String, String> {
    let invalid = || format!("'{text}' has an invalid % escape; write a space as %20, # as %23 and % as %25");
    let mut parts = text.split('%');
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        let (digits, rest) = part.split_at_checked(2).ok_or_else(invalid)?;
        bytes.push(u8::from_str_radix(digits, 16).map_err(|_| invalid())?);
        bytes.extend_from_slice(rest.as_bytes());
    }
    String::from_utf8(bytes).map_err(|_| invalid())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_client_id_can_be_written_as_one_word() {
        assert_eq!(selector("my app #1"), "client:my%20app%20%231");
        for id in ["shop", "", "100%", "订单\u{3000}a\n", "client:x"] {
            assert_eq!(decode(&selector(id)[CLIENT_PREFIX.len()..]).as_deref(), Ok(id));
        }
        for text in ["%", "a%2", "%zz", "%ff", "%订"] {
            assert!(decode(text).is_err(), "{text}");
        }
    }
}
