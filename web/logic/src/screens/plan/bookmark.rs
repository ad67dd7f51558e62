//! Where the last class in this tab stopped: its step, what the room has voted, and the card and beat within the step.

use super::class::MINUTE_MS;
use super::minutes_before;
use crate::activities::present::place::CuePlace;
use crate::browser;
use crate::browser::date;
use crate::model::Model;
use crate::screens::view_state::View;
use kraftscope_core::beats::Position;
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;
use kraftscope_tutorials::card_names::CardNames;
use kraftscope_tutorials::drill::Choice;
use kraftscope_tutorials::plan::Plan;
use serde::{Deserialize, Serialize};

/// A class that began longer ago than this cannot be continued.
const MAX_CLASS_MS: f64 = 12.0 * 60.0 * MINUTE_MS;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct Bookmark {
    /// The names of the plan and of its step.
    pub(super) plan: String,
    pub(super) step: String,
    /// The index of the part within the step.
    pub(super) offset: usize,
    /// When the clock started.
    pub(super) began: f64,
    /// The seed of the incidents and drills.
    pub(super) seed: u32,
    /// When the break ends, if the step is one.
    pub(super) break_end: Option<f64>,
    pub(super) votes: Vec<Vote>,
    /// The room's answer to the drill's question, if the part is one.
    pub(super) chosen: Option<Choice>,
    pub(super) is_carried_out: bool,
}

/// The room's choice in one of the lecturer's questions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Vote {
    /// The name of its step.
    pub(super) step: String,
    pub(super) picture: Option<usize>,
    pub(super) choice: usize,
}

impl View for Bookmark {
    const KEY: &str = "view.class";
}

impl Bookmark {
    pub(super) fn at_step(plan: &Plan, index: usize) -> Option<Bookmark> {
        Some(Bookmark {
            step: plan.steps.get(index)?.name.clone(),
            began: date() - f64::from(minutes_before(plan, index)) * MINUTE_MS,
            seed: browser::random(1000),
            ..Bookmark::default()
        })
    }

    /// The bookmark of this plan's last class, if its step is still taught.
    pub fn of(plan: &Plan) -> Option<Bookmark> {
        let bookmark = Bookmark::load();
        let is_taught = !plan.steps[bookmark.index_in(plan)?].skipped;
        (is_taught && bookmark.plan == plan.name && date() - bookmark.began < MAX_CLASS_MS)
            .then_some(bookmark)
    }

    /// The index of its step.
    pub fn index_in(&self, plan: &Plan) -> Option<usize> {
        plan.steps.iter().position(|step| step.name == self.step)
    }
}

/// A [`CuePlace`] in storage, where a card has a name.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub(super) struct StoredPlace {
    step: String,
    card_name: Option<String>,
    /// The card's number in kraftscope 0.1.0, if it has no name.
    card: usize,
    comparison: Option<String>,
    answer: Option<usize>,
    vote: Option<usize>,
    ran: bool,
    solution: bool,
    past_opening: bool,
    past_answer: bool,
    event: Option<u64>,
    time: Option<u64>,
}

impl View for StoredPlace {
    const KEY: &str = "view.class-place";
}

/// The names in the lesson that is being presented.
fn card_names(model: &Model) -> CardNames<'static> {
    model.activity.lesson().map(|state| CardNames::of(state.chapter.name)).unwrap_or_default()
}

pub(super) fn save_place(step: &str, place: &CuePlace, model: &Model) {
    let stored = StoredPlace {
        step: step.to_owned(),
        card_name: Some(card_names(model).label(place.card)),
        card: 0,
        comparison: place.comparison.clone(),
        answer: place.answer,
        vote: place.vote,
        ran: place.has_run,
        solution: place.shows_solution,
        past_opening: place.is_past_opening,
        past_answer: place.is_past_answer,
        event: place.beat.map(|beat| beat.event.0),
        time: place.beat.map(|beat| beat.time.0),
    };
    stored.store();
}

/// The place at which the last class stopped, if that was in this step.
pub(super) fn place(step: &str, model: &Model) -> Option<CuePlace> {
    let stored = Some(StoredPlace::load()).filter(|stored| stored.step == step)?;
    let names = card_names(model);
    let card = match &stored.card_name {
        Some(label) => names.find(label)?,
        None => names.renumber(stored.card),
    };
    let beat = stored.event.zip(stored.time);
    Some(CuePlace {
        comparison: stored.comparison,
        card,
        answer: stored.answer,
        vote: stored.vote,
        has_run: stored.ran,
        shows_solution: stored.solution,
        is_past_opening: stored.past_opening,
        is_past_answer: stored.past_answer,
        beat: beat.map(|(event, time)| Position { event: StepId(event), time: Time(time) }),
    })
}
