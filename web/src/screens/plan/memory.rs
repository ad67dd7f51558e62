//! What a tab remembers beyond the step of a class: each plan's latest edits, and the card and beat within the step.

use super::shelf;
use crate::activities::lesson::LessonState;
use crate::activities::present::place::CuePlace;
use crate::model::Model;
use crate::platform::storage::{self, ReadError};
use crate::screens::json::{self, object};
use kraftscope_core::beats::Position;
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;
use kraftscope_tutorials::card_names::CardNames;
use serde_json::Value;

const KEY: &str = "plans";
const FORMAT: u64 = 1;
/// The field for text that was typed just before the page was left.
const TYPED: &str = "typed";

fn read() -> Result<Value, ReadError> {
    storage::json_entry(&storage::load(KEY).unwrap_or_default(), FORMAT)
}

fn load() -> Value {
    read().unwrap_or_default()
}

fn store(field: &str, value: Value) {
    let Ok(mut entry) = read() else { return };
    entry["format"] = FORMAT.into();
    entry[field] = value;
    storage::save(KEY, &entry.to_string());
}

/// Records the address of a plan as it was last edited or presented.
pub(super) fn save_address(plan: &str, address: &str) {
    store(&format!("plan {plan}"), address.into());
}

/// That address, or else the plan's name.
pub(super) fn address(plan: &str) -> String {
    load()[&format!("plan {plan}")].as_str().unwrap_or(plan).to_owned()
}

/// Records that the URL still has the address `previous`, although the lecturer has typed up to `latest`.
pub(super) fn save_typed(previous: &str, latest: &str) {
    store(TYPED, object(vec![("previous", previous.into()), ("latest", latest.into())]));
}

/// The latest text, if the page was left at this address. Only the first plan that opens after a reload gets it.
pub(super) fn take_typed(address: &str) -> Option<String> {
    let typed = &load()[TYPED];
    forget_typed();
    (typed["previous"] == address).then(|| json::text(&typed["latest"]))
}

pub(super) fn forget_typed() {
    if !load()[TYPED].is_null() {
        store(TYPED, Value::Null);
    }
}

/// The name and the address of each plan that this tab has edited, and of the lecturer's own.
pub(in crate::screens) fn edited_plans() -> Vec<(String, String)> {
    let entry = load();
    let fields = entry.as_object().into_iter().flatten();
    fields
        .filter_map(|(field, address)| Some((field.strip_prefix("plan ")?.to_owned(), json::text(address))))
        .filter(|(plan, address)| plan != address)
        .chain(shelf::plans())
        .collect()
}

/// Records a plan's address from a backup.
pub(in crate::screens) fn import(plan: &str, address: &str) -> Result<(), ReadError> {
    if shelf::is_own(plan) {
        return shelf::import(plan, address);
    }
    read()?;
    save_address(plan, address);
    Ok(())
}

/// The names in the lesson that is being presented.
fn card_names(model: &Model) -> CardNames<'static> {
    model.activity.get::<LessonState>().map(|state| CardNames::of(state.chapter.name)).unwrap_or_default()
}

pub(super) fn save_place(step: &str, place: &CuePlace, model: &Model) {
    let fields = vec![
        ("step", step.into()),
        ("card-name", card_names(model).label(place.card).into()),
        ("comparison", place.comparison.clone().into()),
        ("answer", place.answer.into()),
        ("vote", place.vote.into()),
        ("ran", place.has_run.into()),
        ("solution", place.shows_solution.into()),
        ("past-opening", place.is_past_opening.into()),
        ("past-answer", place.is_past_answer.into()),
        ("event", place.beat.map(|beat| beat.event.0).into()),
        ("time", place.beat.map(|beat| beat.time.0).into()),
    ];
    store("place", object(fields));
}

/// The place at which the last class stopped, if that was in this step.
pub(super) fn place(step: &str, model: &Model) -> Option<CuePlace> {
    let stored = &load()["place"];
    if stored["step"] != step {
        return None;
    }
    let beat = stored["event"].as_u64().zip(stored["time"].as_u64());
    let names = card_names(model);
    let card = match stored["card-name"].as_str() {
        Some(label) => names.find(label)?,
        None => names.renumber(json::index(&stored["card"])?),
    };
    Some(CuePlace {
        comparison: stored["comparison"].as_str().map(str::to_owned),
        card,
        answer: json::index(&stored["answer"]),
        vote: json::index(&stored["vote"]),
        has_run: stored["ran"] == true,
        shows_solution: stored["solution"] == true,
        is_past_opening: stored["past-opening"] == true,
        is_past_answer: stored["past-answer"] == true,
        beat: beat.map(|(event, time)| Position { event: StepId(event), time: Time(time) }),
    })
}
