//! The JSON of a student's work on homework, in storage and in suspend data.

use super::form::Form;
use super::state::State;
use crate::model::coursework::homework::{DrillAnswer, Work};
use crate::screens::json;
use kraftscope_core::short::ShortMap;
use serde::{Deserialize, Serialize};

/// The stored form of a [`State`].
#[derive(Serialize, Deserialize)]
pub(super) struct StoredState {
    who: String,
    replies: Vec<(Option<usize>, String)>,
    #[serde(deserialize_with = "json::lenient_map")]
    work: ShortMap<String, StoredWork>,
    #[serde(rename = "handed-in", default, deserialize_with = "json::lenient")]
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_handed_in: bool,
}

/// The stored form of a [`Work`]. Empty fields are left out, because suspend data has little room. Unlike a card's
/// label, its stored number counts from 0.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct StoredWork {
    #[serde(deserialize_with = "json::lenient_map", skip_serializing_if = "ShortMap::is_empty")]
    chose: ShortMap<String, usize>,
    #[serde(deserialize_with = "json::lenient_map", skip_serializing_if = "ShortMap::is_empty")]
    goals: ShortMap<String, String>,
    #[serde(deserialize_with = "json::lenient", skip_serializing_if = "Option::is_none")]
    script: Option<String>,
    #[serde(deserialize_with = "json::lenient", skip_serializing_if = "Option::is_none")]
    rule: Option<String>,
    #[serde(deserialize_with = "json::lenient", skip_serializing_if = "Option::is_none")]
    shift: Option<(u64, Vec<String>)>,
    #[serde(deserialize_with = "json::lenient", skip_serializing_if = "Option::is_none")]
    solved: Option<bool>,
    #[serde(deserialize_with = "json::lenient", skip_serializing_if = "Option::is_none")]
    seed: Option<u64>,
    /// The choice, its result and the situation.
    #[serde(deserialize_with = "json::lenient", skip_serializing_if = "Option::is_none")]
    decided: Option<Vec<(String, bool, String)>>,
}

impl From<StoredState> for State {
    fn from(StoredState { who, replies, work, is_handed_in }: StoredState) -> State {
        let work = work.into_iter().map(|(item, work)| (item, work.into())).collect();
        State { form: Form { who, replies }, work, is_handed_in }
    }
}

impl From<State> for StoredState {
    fn from(State { form: Form { who, replies }, work, is_handed_in }: State) -> StoredState {
        let work = work.into_iter().map(|(item, work)| (item, work.into())).collect();
        StoredState { who, replies, work, is_handed_in }
    }
}

impl From<StoredWork> for Work {
    fn from(StoredWork { chose, goals, script, rule, shift, solved, seed, decided }: StoredWork) -> Work {
        let answer = |(choice, is_right, situation): (String, bool, String)| {
            Some(DrillAnswer { choice: choice.parse().ok()?, is_right, situation })
        };
        Work {
            chose: renumbered(chose, 1).collect(),
            goals: renumbered(goals, 1).collect(),
            script,
            rule,
            shift,
            solved,
            seed,
            decided: decided.into_iter().flatten().map_while(answer).collect(),
        }
    }
}

impl From<Work> for StoredWork {
    fn from(Work { chose, goals, script, rule, shift, solved, seed, decided }: Work) -> StoredWork {
        let answer = |answer: DrillAnswer| (answer.choice.to_string(), answer.is_right, answer.situation);
        StoredWork {
            chose: renumbered(chose, -1).collect(),
            goals: renumbered(goals, -1).collect(),
            script,
            rule,
            shift,
            solved,
            seed,
            decided: seed.map(|_| decided.into_iter().map(answer).collect()),
        }
    }
}

/// Adds to each card's number, and leaves a name as it is.
fn renumbered<T>(
    cards: impl IntoIterator<Item = (String, T)>,
    by: isize,
) -> impl Iterator<Item = (String, T)> {
    cards.into_iter().map(move |(card, value)| {
        let number = card.parse::<usize>().map(|number| number.saturating_add_signed(by).to_string());
        (number.unwrap_or(card), value)
    })
}
