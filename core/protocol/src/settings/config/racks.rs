//! The racks of brokers and consumers (`broker.rack`, `client.rack`).
//!
//! Kafka configures each process separately. Here one setting lists them all in order: `a,b,c` puts broker 1 in rack a,
//! broker 2 in rack b and broker 3 in rack c, and `-` means no rack. A name consists of letters, digits, `.`, `_` and
//! `-`, such as `eu-west-1a`. If brokers have custom `node.id`s, the list follows their order.

use crate::id::{NodeId, Text};
use crate::sort::Order;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;
use serde::{Deserialize, Serialize};

/// The maximum number of processes of one kind that can be given a rack.
pub const MAX_RACK_ENTRIES: u32 = 64;
const RACK_SLOTS: usize = MAX_RACK_ENTRIES as usize;

/// The code of the first rack whose name is longer than one character.
const FIRST_LONG_NAME: u8 = 128;

/// A rack's code: the character of a one-character name, or 128 and up for the longer names of one [`Racks`], in
/// alphabetical order. [`Racks::name`] gives the name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Rack(pub u8);

/// The racks of all processes of one kind, by number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Racks {
    of: [Option<Rack>; RACK_SLOTS],
    /// Each process number plus one, or all zeros if the processes are numbered 1, 2, 3 and so on.
    numbers: [u16; RACK_SLOTS],
    /// The names that are longer than one character, sorted and separated by commas.
    long_names: Text,
}

impl Default for Racks {
    fn default() -> Racks {
        Racks::NONE
    }
}

impl TryFrom<String> for Racks {
    type Error = String;
    fn try_from(text: String) -> Result<Racks, String> {
        Racks::parse(&text).ok_or_else(|| format!("'{text}' is not a list of racks"))
    }
}

impl From<Racks> for String {
    fn from(racks: Racks) -> String {
        racks.to_string()
    }
}

impl Racks {
    /// Whether some of these nodes have a rack and others have none.
    pub fn is_partial(&self, nodes: impl IntoIterator<Item = NodeId>) -> bool {
        let mut has_rack = nodes.into_iter().map(|id| self.get(id.number()).is_some());
        has_rack.next().is_some_and(|first| has_rack.any(|other| other != first))
    }

    /// No process has a rack.
    pub const NONE: Racks =
        Racks { of: [None; RACK_SLOTS], numbers: [0; RACK_SLOTS], long_names: Text::EMPTY };

    /// Whether this is a valid name for a rack.
    pub fn is_name(name: &str) -> bool {
        name.starts_with(|first: char| first.is_ascii_alphanumeric())
            && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte))
    }

    /// Parses a list of racks; `None` if it is invalid or too long.
    pub fn parse(text: &str) -> Option<Racks> {
        let mut long_names: Vec<&str> =
            text.split(',').take(RACK_SLOTS).filter(|name| name.len() > 1).collect();
        long_names.order();
        long_names.dedup();
        let mut racks = Racks { long_names: Text::new(&long_names.join(","))?, ..Racks::NONE };
        for (place, name) in text.split(',').enumerate() {
            *racks.of.get_mut(place)? = match name {
                "-" => None,
                name if Racks::is_name(name) => racks.code_of(name),
                _ => return None,
            };
        }
        Some(racks)
    }

    /// The code that a rack with this name has in this list; `None` for a long name that is not in it.
    pub fn code_of(&self, name: &str) -> Option<Rack> {
        match name.as_bytes() {
            [] => None,
            [character] => Some(Rack(*character)),
            _ => {
                let place = self.long_names.as_str().split(',').position(|known| known == name)?;
                Some(Rack(FIRST_LONG_NAME + place as u8))
            }
        }
    }

    /// The name of a rack in this list.
    pub fn name(&self, rack: Rack) -> Text {
        let character = [rack.0];
        let name = match rack.0.checked_sub(FIRST_LONG_NAME) {
            Some(place) => self.long_names.as_str().split(',').nth(usize::from(place)),
            None => core::str::from_utf8(&character).ok(),
        };
        name.and_then(Text::new).unwrap_or_default()
    }

    /// The name of the rack of the process with this number.
    pub fn name_of(&self, number: u16) -> Option<Text> {
        self.get(number).map(|rack| self.name(rack))
    }

    /// Applies the same racks to the processes with these numbers.
    #[must_use]
    pub fn of_numbers(mut self, numbers: impl IntoIterator<Item = u16>) -> Racks {
        self.numbers = [0; RACK_SLOTS];
        for (place, number) in self.numbers.iter_mut().zip(numbers) {
            *place = number.saturating_add(1);
        }
        self
    }

    /// The rack of the process with this number.
    pub fn get(&self, number: u16) -> Option<Rack> {
        let place = match self.numbers[0] {
            0 => usize::from(number).checked_sub(1)?,
            _ => self.numbers.iter().position(|&known| known == number.saturating_add(1))?,
        };
        self.of.get(place).copied().flatten()
    }
}

impl super::Settings {
    /// This client's `client.rack`, with the code that it has among the brokers' racks.
    pub fn rack_of_client(&self, number: u16) -> Option<Rack> {
        self.broker_rack.code_of(self.client_rack.name_of(number)?.as_str())
    }

    /// The racks that replica placement considers.
    pub const fn placement_racks(&self) -> &Racks {
        if self.features.placement_by_rack { &self.broker_rack } else { &Racks::NONE }
    }
}

/// Omits trailing processes that have no rack, and prints `-` if none has one.
impl fmt::Display for Racks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let len = self.of.iter().rposition(Option::is_some).map_or(1, |last| last + 1);
        for (place, rack) in self.of[..len].iter().enumerate() {
            let comma = if place > 0 { "," } else { "" };
            let name = rack.map(|rack| self.name(rack));
            write!(f, "{comma}{}", name.as_ref().map_or("-", Text::as_str))?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn racks_are_parsed_and_printed_in_process_order() {
        let racks = Racks::parse("a,-,b").unwrap();
        assert_eq!([1, 2, 3, 4].map(|n| racks.get(n)), [Some(Rack(b'a')), None, Some(Rack(b'b')), None]);
        assert_eq!((racks.to_string(), Racks::NONE.to_string()), ("a,-,b".into(), "-".into()));
        assert_eq!(
            (Racks::parse("-"), Racks::parse("rack 1"), Racks::parse("")),
            (Some(Racks::NONE), None, None)
        );
        assert_eq!(racks.get(0), None);
        let racks = racks.of_numbers([0, 5, 1001]);
        assert_eq!([0, 1, 5, 1001].map(|n| racks.get(n)), [Some(Rack(b'a')), None, None, Some(Rack(b'b'))]);
    }

    #[test]
    fn long_names_match_between_brokers_and_clients() {
        let mut settings = super::super::Settings::default();
        assert_eq!(settings.set("broker.rack", "eu-west-1b,a,eu-west-1a"), Ok(()));
        assert_eq!(settings.set("client.rack", "eu-west-1b,elsewhere"), Ok(()));
        assert_eq!(settings.broker_rack.to_string(), "eu-west-1b,a,eu-west-1a");
        assert_eq!([1, 2].map(|n| settings.rack_of_client(n)), [settings.broker_rack.get(1), None]);
        assert!(settings.broker_rack.get(3) < settings.broker_rack.get(1));
    }
}
