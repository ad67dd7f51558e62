//! The worker's functions for teaching plans. Requests come from `static/later/agenda.mjs`, which also documents the
//! responses. Prose is returned as HTML with its text escaped.

use super::grading::squares;
use crate::address::Place;
use crate::i18n::Lang;
use kraftscope_tutorials::plan::{PLANS, Plan, PlanStep, StepKind};
use kraftscope_tutorials::{Challenge, Lesson, Level, html, html_line, read_challenges};
use qrcodegen::{QrCode, QrCodeEcc};
use serde::Deserialize;
use serde_json::{Value, json};

/// The maximum number of events in a lesson whose topic was renamed.
const MAX_LESSON_EVENTS: u64 = 1_000_000;

/// A request about plans.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub enum PlanRequest {
    /// List the built-in plans in this language.
    Plans(String),
    /// Open a plan.
    Plan {
        /// The value of its link: a name, or the text of an edited plan.
        address: String,
        /// The page's language.
        lang: String,
        /// The file with the challenges' text in that language.
        challenges: String,
    },
    /// Check that these lessons and challenges still run after their topic was renamed.
    Rehearse(Vec<String>),
    /// Encode these links as QR codes.
    Codes(Vec<String>),
}

/// Handles a request.
///
/// # Errors
/// Returns a message if the plan, a lesson or a challenge is invalid.
pub fn handle(request: PlanRequest) -> Result<Value, String> {
    match request {
        PlanRequest::Plans(lang) => {
            PLANS.iter().map(|name| Ok(describe(&Plan::built_in(name, Lang::of_tag(&lang))?, &[]))).collect()
        }
        PlanRequest::Plan { address, lang, challenges } => {
            let groups = read_challenges(&challenges).map_err(|error| error.to_string())?;
            let challenges: Vec<_> = groups.into_iter().flat_map(|group| group.challenges).collect();
            Ok(describe(&Plan::open(&address, Lang::of_tag(&lang))?, &challenges))
        }
        PlanRequest::Rehearse(texts) => {
            texts.iter().try_for_each(|text| rehearse(text)).map(|()| Value::Null)
        }
        PlanRequest::Codes(links) => {
            let code = |link: &String| {
                let code = QrCode::encode_text(link, QrCodeEcc::Low).ok();
                code.map_or(Value::Null, |code| json!([squares(&code), code.size()]))
            };
            Ok(links.iter().map(code).collect())
        }
    }
}

fn rehearse(text: &str) -> Result<(), String> {
    if Level::is_level(text) {
        let level = Level::read(text).map_err(|error| error.to_string())?;
        return level.review().into_iter().next().map_or(Ok(()), Err);
    }
    Lesson::rehearse(text, MAX_LESSON_EVENTS).map(drop).map_err(|error| error.to_string())
}

fn describe(plan: &Plan, challenges: &[Challenge]) -> Value {
    json!({
        "name": plan.name,
        "title": plan.title,
        "summary": html(&plan.summary),
        "topic": plan.topic.as_deref().unwrap_or_default(),
        "task": plan.homework,
        "homework": Place::Task(plan.homework.clone()).to_string(),
        "steps": plan.steps.iter().map(|step| describe_step(step, challenges)).collect::<Value>(),
    })
}

fn describe_step(step: &PlanStep, challenges: &[Challenge]) -> Value {
    let (kind, source, cards) = match &step.kind {
        StepKind::Lesson(name, cards) => ("lesson", name.as_str(), cards.clone()),
        StepKind::Challenge(name) => ("challenge", name.as_str(), 0..=0),
        StepKind::Incident(name) => ("incident", name.as_str(), 0..=0),
        StepKind::Discussion => ("discussion", "", 0..=0),
        StepKind::Break => ("break", "", 0..=0),
        StepKind::Homework => ("homework", "", 0..=0),
    };
    let challenge =
        challenges.iter().find(|found| kind == "challenge" && found.name == source).map(|found| {
            let hints: Vec<_> =
                found.hints.iter().chain([&found.shows]).map(|hint| html_line(hint)).collect();
            json!({ "task": html(&found.task), "hints": hints })
        });
    let questions = step.questions.iter().map(|(asked, answer)| json!([html_line(asked), html_line(answer)]));
    json!({
        "name": step.name,
        "title": step.title,
        "kind": kind,
        "source": source,
        "cards": [cards.start(), cards.end()],
        "minutes": step.minutes,
        "skipped": step.skipped,
        "notes": html(&step.notes),
        "cardNotes": step.card_notes.iter().map(|(card, note)| json!([card, html_line(note)])).collect::<Value>(),
        "questions": questions.collect::<Value>(),
        "challenge": challenge,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_challenge_in_a_plan_comes_with_its_task_and_hints() {
        let challenges = include_str!("../../../tutorials/levels/zh.md").to_owned();
        let request = PlanRequest::Plan { address: "replication".into(), lang: "zh".into(), challenges };
        let plan = handle(request).expect("a plan");
        let steps = plan["steps"].as_array().expect("steps");
        let step = steps.iter().find(|step| step["kind"] == "challenge").expect("a challenge");
        assert_eq!(step["challenge"]["hints"].as_array().map(Vec::len), Some(3));
        assert!(plan["homework"].as_str().is_some_and(|link| link.starts_with("task=")));
    }

    #[test]
    fn a_topic_name_that_breaks_a_lesson_is_reported() {
        let lesson = include_str!("../../../tutorials/chapters/29-disks/en.md");
        assert_eq!(rehearse(lesson), Ok(()));
        assert!(rehearse(&lesson.replace("orders", "audit")).is_err());
    }
}
