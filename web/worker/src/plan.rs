//! Reads teaching plans, and prepares their material.

use crate::catalog::plain;
use crate::{demonstration, draft};
use kraftscope_core::compare::Dimension;
use kraftscope_core::history::{History, is_whole, seal};
use kraftscope_core::scenario::Scenario;
use kraftscope_messages::demonstration::Demonstration;
use kraftscope_messages::plan::{Material, OpenPlan};
use kraftscope_tutorials::plan::{
    Addition, Edits, MAX_STEP_MINUTES, Plan, PlanStep, StepKind, TOPIC, lesson_source, practice, preparation,
    takeaways,
};
use kraftscope_tutorials::rename::{declared_topics, rename_in_lesson, rename_in_scenario};
use kraftscope_tutorials::{Block, Challenge, ChallengeText, Inline, Lesson, challenge_source, challenges};
use kraftscope_words::Lang;

/// The maximum number of events in a lesson whose topic was renamed.
const MAX_LESSON_EVENTS: u64 = 1_000_000;
/// The least time that a new step gets.
const MIN_ADDED_MINUTES: u32 = 3;
/// How many pictures of a demonstration a lecturer explains in a minute.
const FRAMES_PER_MINUTE: usize = 5;

pub(crate) fn open(address: &str, lang: Lang, rehearse: bool) -> Result<OpenPlan, String> {
    let mut plan = Plan::open(address, lang)?;
    let groups = challenges(lang).map_err(|error| error.to_string())?;
    let challenges: Vec<_> = groups.into_iter().flat_map(|group| group.challenges).collect();
    let topic = plan.topic.as_deref().unwrap_or(TOPIC);
    let takeaways = takeaways(&plan.name, lang);
    let mut material = Vec::new();
    for step in &mut plan.steps {
        let mut found = material_of(step, &challenges, lang);
        found.takeaway =
            takeaways.iter().find(|(name, _)| *name == step.name).map(|it| it.1.clone()).unwrap_or_default();
        found.practice = practice(&plan.name, &step.name);
        if let Some(addition) = Addition::parse(&step.name)
            && !maybe_compare(&addition, step)
            && let Err(why) = read_addition(&addition, step, &mut found, lang)
        {
            // A run from another release may no longer play. The rest of the plan still opens.
            step.kind = StepKind::Discussion;
            step.questions = vec![(vec![Inline::Text(why)], Vec::new())];
        }
        apply_topic(step, &mut found, topic, rehearse)?;
        material.push(found);
    }
    // The name of a built-in plan has none.
    let (_, annotations) = Edits::read(address).unwrap_or_default();
    Ok(OpenPlan { preparation: preparation(&plan.name), plan, material, annotations })
}

/// The step for a rehearsal, which has its own words and its own topics.
pub(crate) fn rehearsed_step(rehearsed: &Demonstration) -> Result<(PlanStep, Material), String> {
    new_step(Addition::Shown(demonstration::write(rehearsed)?), None, Lang::English)
}

/// The step for a lesson or a run.
pub(crate) fn new_step(
    mut addition: Addition,
    topic: Option<&str>,
    lang: Lang,
) -> Result<(PlanStep, Material), String> {
    if let Addition::Custom(text) = &mut addition {
        *text = draft::drawing::with_histories(text)?;
    }
    let mut step = addition.step(MIN_ADDED_MINUTES);
    let mut material = material_of(&step, &[], lang);
    let is_comparison = maybe_compare(&addition, &mut step);
    if !is_comparison {
        let minutes = read_addition(&addition, &mut step, &mut material, lang)?;
        step.minutes = minutes.clamp(MIN_ADDED_MINUTES, MAX_STEP_MINUTES);
    }
    // A file may have been edited, but a run in a link must match its checksum.
    if let Addition::Run { text, .. } = &mut addition
        && is_whole(text) != Some(true)
    {
        *text = if is_comparison {
            resealed(text)?
        } else {
            History::from_text(text).map_err(|error| error.to_string())?.to_text()
        };
        step.name = addition.step(step.minutes).name;
        material.step.clone_from(&step.name);
    }
    if Addition::parse(&step.name).is_none() {
        return Err(
            "this text cannot be part of a link: shorten it, and remove any line that starts with 'end'"
                .into(),
        );
    }
    apply_topic(&mut step, &mut material, topic.unwrap_or(TOPIC), true)?;
    Ok((step, material))
}

/// Returns whether an addition is a comparison. The page runs it from the step's name, so it needs no material.
fn maybe_compare(addition: &Addition, step: &mut PlanStep) -> bool {
    match addition {
        Addition::Run { title, text, .. } if Dimension::of_text(text).is_some() => {
            step.title.clone_from(title);
            step.kind = StepKind::Discussion;
            true
        }
        _ => false,
    }
}

/// A valid script with a new checksum. It keeps its comments and its symbolic targets.
fn resealed(text: &str) -> Result<String, String> {
    Scenario::parse(text).map_err(|error| error.to_string())?;
    let lines = text.lines().filter(|line| line.split_whitespace().next() != Some("end"));
    Ok(seal(lines.flat_map(|line| [line, "\n"]).collect()))
}

/// Fills in the title and the material of an added step. Returns the minutes that it needs.
fn read_addition(
    addition: &Addition,
    step: &mut PlanStep,
    material: &mut Material,
    lang: Lang,
) -> Result<u32, String> {
    let shown = match addition {
        Addition::Run { title, scene, text } => {
            step.title.clone_from(title);
            demonstration::of_run(text, title, scene, lang)?
        }
        Addition::Shown(text) => demonstration::read(text)?,
        _ => {
            let lesson = read_lesson(addition, step, material)?;
            // A class needs half as long again as a student who reads alone, and time for its votes.
            return Ok((lesson.minutes() * 3).div_ceil(2).max(lesson.class_minutes()));
        }
    };
    let minutes = 1 + shown.frames.len().div_ceil(FRAMES_PER_MINUTE) as u32;
    step.title.clone_from(&shown.title);
    material.demonstration = Some(shown);
    Ok(minutes)
}

/// Fills in the title, the cards and the text of an added lesson. Returns a lesson with only those cards.
fn read_lesson(addition: &Addition, step: &mut PlanStep, material: &mut Material) -> Result<Lesson, String> {
    if let Addition::Custom(text) = addition {
        Lesson::rehearse(text, draft::MAX_CUSTOM_EVENTS).map_err(|error| error.to_string())?;
        material.text.clone_from(text);
        step.notes = draft::drawing::notes(text);
    }
    let mut lesson = Lesson::read(&material.text).map_err(|error| error.to_string())?;
    step.title.clone_from(&lesson.title);
    if let StepKind::Lesson(_, cards) = &mut step.kind {
        let count = lesson.cards.len();
        if *cards.start() > count {
            return Err(format!("'{}' has {count} cards: choose cards from 1 to {count}", lesson.title));
        }
        *cards = *cards.start()..=count.min(*cards.end());
        lesson.cards = lesson.cards[cards.start().saturating_sub(1)..*cards.end()].to_vec();
    }
    if let Some(recap) = lesson.cards.last().filter(|card| card.sums_up())
        && let [Block::List(points)] = &recap.before.text[..]
    {
        material.takeaway = points.first().cloned().unwrap_or_default();
    }
    Ok(lesson)
}

/// Renames the topic in built-in material. The lecturer's own lessons and runs keep their names.
fn apply_topic(
    step: &mut PlanStep,
    material: &mut Material,
    topic: &str,
    rehearse: bool,
) -> Result<(), String> {
    if topic == TOPIC || matches!(&step.kind, StepKind::Lesson(name, _) if name.is_empty()) {
        return Ok(());
    }
    if rehearse && declared_topics(&material.text).contains(&topic) {
        return Err(format!("the topic '{topic}' already exists"));
    }
    rename(step, material, topic);
    if rehearse && !material.text.is_empty() {
        check(&material.text)?;
    }
    Ok(())
}

fn material_of(step: &PlanStep, challenges: &[ChallengeText], lang: Lang) -> Material {
    let mut material = Material { step: step.name.clone(), ..Material::default() };
    match &step.kind {
        StepKind::Lesson(name, _) => material.text = lesson_source(name, lang).unwrap_or_default().to_owned(),
        StepKind::Challenge(name) => {
            let Some((words, text)) =
                challenges.iter().find(|challenge| challenge.name == *name).zip(challenge_source(name))
            else {
                return material;
            };
            // A challenge that is played from its text takes its words from there too.
            let task = plain(words.task.iter().flat_map(Block::runs));
            let own = |line: &str| match line.starts_with("level ") {
                true => format!("{line}\ntitle {}\ntask {task}\n", step.title),
                false => format!("{line}\n"),
            };
            material.text = text.lines().map(own).collect();
            material.hints = words.hints.iter().chain([&words.shows]).cloned().collect();
        }
        _ => {}
    }
    material
}

fn rename(step: &mut PlanStep, material: &mut Material, topic: &str) {
    let rename =
        if matches!(step.kind, StepKind::Lesson(..)) { rename_in_lesson } else { rename_in_scenario };
    material.text = rename(&material.text, TOPIC, topic);
    let notes = step.notes.iter_mut().flat_map(|block| match block {
        Block::Paragraph(line) => std::slice::from_mut(line),
        Block::List(items) => items,
    });
    let questions = step.questions.iter_mut().flat_map(|(asked, answer)| [asked, answer]);
    let lines = notes.chain(questions).chain(step.card_notes.iter_mut().map(|(_, note)| note));
    for run in lines.chain(&mut material.hints).chain([&mut material.takeaway]).flatten() {
        if let Inline::Code(code) = run {
            *code = rename_in_scenario(code, TOPIC, topic);
        }
    }
}

fn check(text: &str) -> Result<(), String> {
    if Challenge::is_challenge(text) {
        let challenge = Challenge::read(text).map_err(|error| error.to_string())?;
        return challenge.review().into_iter().next().map_or(Ok(()), Err);
    }
    Lesson::rehearse(text, MAX_LESSON_EVENTS).map(drop).map_err(|error| error.to_string())
}
