//! The name of a beat: its kind, its actor and, if these are ambiguous, its rank.
//!
//! Unlike an index, a name still finds its beat after a change of timing has added or removed other beats.

use kraftscope_core::beats::{Beat, Kind};
use kraftscope_core::id::NodeId;
use std::fmt;

/// Identifies one of a card's beats: `truncate`, `fence controller-1`, `2nd append` or `last commit`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BeatName {
    rank: Rank,
    kind: Kind,
    actor: Option<NodeId>,
}

/// Which of the beats with the same kind and actor is meant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Rank {
    /// The one that follows this many others.
    After(usize),
    Last,
}

impl BeatName {
    /// The simplest name of `beats[index]`.
    pub fn of(beats: &[Beat], index: usize) -> BeatName {
        let beat = &beats[index];
        let plain = BeatName { rank: Rank::After(0), kind: beat.kind, actor: None };
        let with_actors = actors(beat).map(|actor| BeatName { actor: Some(actor), ..plain });
        let mut candidates = std::iter::once(plain).chain(with_actors);
        if let Some(unique) = candidates.find(|name| name.matches(beats).count() == 1) {
            return unique;
        }
        let earlier = plain.matches(&beats[..index]).count();
        let is_last = plain.matches(beats).next_back() == Some(index);
        BeatName { rank: if is_last { Rank::Last } else { Rank::After(earlier) }, ..plain }
    }

    pub fn parse(text: &str) -> Result<BeatName, String> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let rank = words.first().and_then(|word| Rank::parse(word));
        let (kind, actor) = match words[usize::from(rank.is_some())..] {
            [kind] => (kind, None),
            [kind, actor] => (kind, Some(actor)),
            _ => {
                return Err(format!(
                    "'{text}' does not name a beat: write 'truncate', 'truncate broker-2', '2nd append' or 'last commit'"
                ));
            }
        };
        let Some(&kind) = Kind::ALL.iter().find(|known| known.name() == kind) else {
            let known: Vec<&str> = Kind::ALL.iter().map(|known| known.name()).collect();
            return Err(format!("'{kind}' is not a kind of beat: expected one of {}", known.join(", ")));
        };
        let node =
            |name| NodeId::parse(name).map_err(|_| format!("'{name}' is not a node: write 'broker-1'"));
        Ok(BeatName { rank: rank.unwrap_or(Rank::After(0)), kind, actor: actor.map(node).transpose()? })
    }

    /// Whether it names a beat of the controller.
    pub(super) const fn needs_controller(self) -> bool {
        matches!(self.kind, Kind::Fence | Kind::Unfence | Kind::Activate)
    }

    /// The index of the beat with this name.
    pub fn find(self, beats: &[Beat]) -> Result<usize, String> {
        let found = match self.rank {
            Rank::After(earlier) => self.matches(beats).nth(earlier),
            Rank::Last => self.matches(beats).next_back(),
        };
        found.ok_or_else(|| {
            format!("the beat '{self}' does not occur: `kraftscope lesson --beats` lists this card's beats")
        })
    }

    /// The indices of the beats with this kind and actor.
    fn matches(self, beats: &[Beat]) -> impl DoubleEndedIterator<Item = usize> {
        (0..beats.len()).filter(move |&index| {
            let beat = &beats[index];
            beat.kind == self.kind && self.actor.is_none_or(|actor| actors(beat).any(|node| node == actor))
        })
    }
}

/// The processes at which a beat happens, or the one that it waits for.
fn actors(beat: &Beat) -> impl Iterator<Item = NodeId> {
    beat.main().filter_map(|part| part.node).chain(beat.countdown.map(|timer| timer.node))
}

impl Rank {
    fn parse(word: &str) -> Option<Rank> {
        if word == "last" {
            return Some(Rank::Last);
        }
        let digits = ["st", "nd", "rd", "th"].iter().find_map(|suffix| word.strip_suffix(suffix))?;
        digits.parse::<usize>().ok()?.checked_sub(1).map(Rank::After)
    }
}

impl fmt::Display for BeatName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.rank {
            Rank::After(0) => {}
            Rank::After(earlier) => write!(f, "{}{} ", earlier + 1, ordinal_suffix(earlier + 1))?,
            Rank::Last => f.write_str("last ")?,
        }
        f.write_str(self.kind.name())?;
        self.actor.map_or(Ok(()), |actor| write!(f, " {actor}"))
    }
}

const fn ordinal_suffix(number: usize) -> &'static str {
    match number % 10 {
        _ if number % 100 / 10 == 1 => "th",
        1 => "st",
        2 => "nd",
        3 => "rd",
        _ => "th",
    }
}
