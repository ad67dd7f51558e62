//! The racks of brokers and consumers (`broker.rack`, `client.rack`).
//!
//! Kafka configures each process separately. Here one setting lists them all in order: `a,b,c` puts broker 1 in rack a,
//! broker 2 in rack b and broker 3 in rack c, and `-` means no rack. A rack name is one letter or digit. If brokers
//! have custom `node.id`s, the list follows their order.

use alloc::format;
use alloc::string::{String, ToString};
use core::fmt;
use serde::{Deserialize, Serialize};

/// The maximum number of processes of one kind that can be given a rack.
pub const MAX_RACK_ENTRIES: u32 = 64;
const RACK_SLOTS: usize = MAX_RACK_ENTRIES as usize;

/// A rack.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Rack(pub u8);

/// The racks of all processes of one kind, by number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Racks {
    of: [Option<Rack>; RACK_SLOTS],
    /// Each process number plus one, or all zeros if the processes are numbered 1, 2, 3 and so on.
    numbers: [u16; RACK_SLOTS],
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
    /// No process has a rack.
    pub const NONE: Racks = Racks { of: [None; RACK_SLOTS], numbers: [0; RACK_SLOTS] };

    /// Parses a list of racks; `None` if it is invalid or too long.
    pub fn parse(text: &str) -> Option<Racks> {
        let mut racks = Racks::NONE;
        for (place, name) in text.split(',').enumerate() {
            *racks.of.get_mut(place)? = match name.as_bytes() {
                b"-" => None,
                [name] if name.is_ascii_alphanumeric() => Some(Rack(*name)),
                _ => return None,
            };
        }
        Some(racks)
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
            write!(f, "{comma}{}", char::from(rack.map_or(b'-', |rack| rack.0)))?;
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
            (Racks::parse("-"), Racks::parse("rack-1"), Racks::parse("")),
            (Some(Racks::NONE), None, None)
        );
        assert_eq!(racks.get(0), None);
        let racks = racks.of_numbers([0, 5, 1001]);
        assert_eq!([0, 1, 5, 1001].map(|n| racks.get(n)), [Some(Rack(b'a')), None, None, Some(Rack(b'b'))]);
    }
}
