//! The things in the picture that the options of a question stand for, from the `at` lines of a `predict` block.
//!
//! Pointing at one chooses its option, so an answer is stored and graded in the same way however it was given.

use crate::markdown::Line;
use crate::{Card, LessonError, Thing};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::world::words::{Names, fold_line};
use kraftscope_scenes::guess::Spot;

/// Parses the text after `at`.
pub(crate) fn parse_list(text: &str, names: &Names) -> Result<Vec<Spot>, String> {
    fold_line(text).split(',').map(|spot| parse(spot.trim(), names)).collect()
}

fn parse(text: &str, names: &Names) -> Result<Spot, String> {
    let expected = || {
        format!(
            "cannot point at '{text}': expected broker-1, orders-0@3, orders-0@3..5 or orders-0@3 on broker-1"
        )
    };
    let (thing, broker) = match text.split_once(" on ") {
        Some((thing, name)) => {
            let broker = NodeId::parse(name.trim()).ok().filter(|node| node.kind() == NodeKind::Broker);
            (thing.trim(), Some(broker.ok_or_else(expected)?))
        }
        None => (text, None),
    };
    match Thing::parse(thing, names) {
        Ok(Thing::Node(node)) if broker.is_none() => Ok(Spot::Node(node)),
        Ok(Thing::Records(partition, first, last)) if first <= last => {
            Ok(Spot::Offsets { partition, offsets: first..=last, broker })
        }
        Err(error) if thing.contains('@') => Err(error),
        _ => Err(expected()),
    }
}

/// The spots in a line of a `predict` block, if it is an `at` line.
pub(crate) fn in_line(line: &str) -> Option<&str> {
    line.trim().strip_prefix("at ").map(str::trim)
}

/// The kind of node or the partition of the first spot in a list, and the numbers that place it among its kind.
fn reading_position(spots: &str) -> Option<(&str, [u64; 3])> {
    let spot = spots.split(',').next()?;
    let (thing, broker) = spot.split_once(" on broker-").unwrap_or((spot, "0"));
    let (kind, range) = thing.rsplit_once('@').or(thing.rsplit_once('-'))?;
    let (first, last) = range.split_once("..").unwrap_or((range, range));
    let number = |text: &str| text.trim().parse().ok();
    Some((kind, [number(broker)?, number(first)?, number(last)?]))
}

impl Card {
    /// Whether the student can choose this option of the card's question by pointing.
    pub fn has_spots(&self, option: usize) -> bool {
        self.spot_text(option).is_some()
    }

    /// What this option stands for. [`Lesson::rehearse`](crate::Lesson::rehearse) reports an invalid line.
    pub fn spots(&self, option: usize, names: &Names) -> Vec<Spot> {
        self.spot_text(option).and_then(|text| parse_list(text, names).ok()).unwrap_or_default()
    }

    /// The indexes of the question's options, in the order in which they are listed and lettered beside a picture.
    ///
    /// Options that stand for things of one kind are in the picture's order: by node, and then by offset. The others
    /// keep their places. An answer is stored by its index, so this order is not part of saved work.
    pub fn option_order(&self) -> Vec<usize> {
        let count = self.predict.as_ref().map_or(0, |predict| predict.answers.len());
        let mut order = Vec::from_iter(0..count);
        let marked = Vec::from_iter((0..count).filter_map(|option| {
            let (kind, numbers) = reading_position(self.spot_text(option)?)?;
            Some((kind, numbers, option))
        }));
        if marked.windows(2).all(|pair| pair[0].0 == pair[1].0) {
            for own in &marked {
                let rank = marked.iter().filter(|other| *other < own).count();
                order[marked[rank].2] = own.2;
            }
        }
        order
    }

    fn spot_text(&self, option: usize) -> Option<&str> {
        self.predict.as_ref()?.answers.get(option)?.places.as_deref()
    }

    /// Reads the lines of the `predict` block.
    pub(crate) fn read_spots<'a>(
        &mut self,
        lines: impl Iterator<Item = Line<'a>>,
    ) -> Result<(), LessonError> {
        let error = |line: u32, message: &str| LessonError { line, message: message.to_owned() };
        let mut options = 0..;
        let mut previous_option = None;
        let mut taken = std::collections::BTreeSet::new();
        let mut numbers = Vec::new();
        for line in lines {
            let Some(text) = in_line(line.text) else {
                previous_option = if line.text.starts_with('-') { options.next() } else { None };
                continue;
            };
            let Some(option) = previous_option.take() else {
                return Err(error(
                    line.number,
                    "write one 'at' line directly below its option, with commas between places",
                ));
            };
            if !text.split(',').all(|spot| taken.insert(spot.trim())) {
                return Err(error(line.number, "a place can stand for only one option: choose another one"));
            }
            if let Some(answer) = self.predict.as_mut().and_then(|predict| predict.answers.get_mut(option)) {
                answer.places = Some(text.to_owned());
            }
            numbers.push(line.number);
        }
        match numbers[..] {
            [only] => Err(error(only, "a single place is no choice: add an 'at' line to another option")),
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::Lesson;

    #[test]
    fn an_invalid_place_is_reported_at_its_line() {
        for (lines, expected) in [
            ("at orders-0@3..5 on broker-2, controller-1", "Ok"),
            ("", "line 12: a single place"),
            ("at broker-2, broker-1", "line 14: a place can stand for only one"),
            ("at broker-2\nat broker-3", "line 15: write one 'at' line"),
            ("at broker-9", "line 14: this cluster has no broker-9"),
            ("at the leader", "line 14: cannot point at 'the leader'"),
            ("at orders-0@5..3", "line 14: cannot point at"),
            ("at orders-0@3 on controller-1", "line 14: cannot point at"),
            ("at orders-0@x", "line 14: invalid offset"),
        ] {
            let text = format!(
                "# A\n```genesis\nbrokers 3\ntopic orders\n----\nuntil ready\n```\n## B\n\
                 ```predict\n? C\n- [x] D :: E\n  at broker-1\n- [ ] F :: G\n{lines}\n```\n"
            );
            let result = Lesson::read(&text).and_then(|_| Lesson::rehearse(&text, 20_000));
            let found = result.map_or_else(|error| error.to_string(), |()| "Ok".to_owned());
            assert!(found.starts_with(expected), "{lines}: {found}");
        }
    }
}
