//! The counts for one question: a first vote, and a second one after discussion.

use kraftscope_core::normalise::fold;
use serde::{Deserialize, Serialize};

const MAX_COUNT: u32 = 999;

/// One count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Field {
    /// 0 for the first vote, and 1 for the second.
    pub round: usize,
    pub option: usize,
}

/// Changes to the counts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TallyMsg {
    /// Move the cursor here.
    Select(Field),
    /// Move it to the next option.
    Next,
    /// Move it to the previous option.
    Previous,
    /// Type a digit. The first one replaces the count.
    Digit(u8),
    /// Remove the last digit.
    Erase,
    /// The text from an on-screen keyboard.
    Text(String),
    /// Start the second vote, or switch between the two.
    VoteAgain,
    /// Forget both votes.
    Clear,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct Tally {
    /// One or two votes, each with a count per option.
    pub rounds: Vec<Vec<u32>>,
    pub cursor: Field,
    /// The count at the cursor has been edited since the cursor got there.
    is_editing: bool,
}

impl Field {
    pub fn id(self) -> String {
        format!("hands-{}-{}", self.round + 1, self.option + 1)
    }
}

impl Tally {
    pub(super) fn new(options: usize) -> Tally {
        Tally { rounds: vec![vec![0; options]], cursor: Field::default(), is_editing: false }
    }

    pub(super) fn update(&mut self, msg: TallyMsg) {
        let Field { round, option } = self.cursor;
        let options = self.rounds[round].len();
        let count = self.rounds[round][option];
        match msg {
            TallyMsg::Select(field) if field == self.cursor => {}
            TallyMsg::Select(field) => self.move_to(field),
            TallyMsg::Next => self.move_to(Field { round, option: (option + 1) % options }),
            TallyMsg::Previous => self.move_to(Field { round, option: (option + options - 1) % options }),
            TallyMsg::Digit(digit) if self.is_editing => self.set(count * 10 + u32::from(digit)),
            TallyMsg::Digit(digit) => self.set(digit.into()),
            TallyMsg::Erase => self.set(count / 10),
            TallyMsg::Text(text) if text.is_empty() => self.set(0),
            TallyMsg::Text(text) => self.set(fold(text.trim()).parse().unwrap_or(count)),
            TallyMsg::VoteAgain => {
                self.rounds.resize(2, vec![0; options]);
                self.move_to(Field { round: 1 - round, option: 0 });
            }
            TallyMsg::Clear => *self = Tally::new(options),
        }
    }

    pub(super) fn move_to(&mut self, field: Field) {
        if self.rounds.get(field.round).is_some_and(|counts| field.option < counts.len()) {
            self.cursor = field;
            self.is_editing = false;
        }
    }

    fn set(&mut self, count: u32) {
        if count <= MAX_COUNT {
            self.rounds[self.cursor.round][self.cursor.option] = count;
            self.is_editing = true;
        }
    }

    /// The highest count of both votes.
    pub fn highest(&self) -> u32 {
        self.rounds.iter().flatten().copied().max().unwrap_or(0)
    }

    /// The most popular option of the latest vote that has any hands. `None` for a tie.
    pub fn winner(&self) -> Option<usize> {
        let counts = self.rounds.iter().rfind(|counts| counts.iter().any(|count| *count > 0))?;
        let (option, most) = counts.iter().enumerate().max_by_key(|(_, count)| **count)?;
        (counts.iter().filter(|count| *count == most).count() == 1).then_some(option)
    }
}
