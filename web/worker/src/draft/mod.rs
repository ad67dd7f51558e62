//! Turns a saved run into the text of a lesson.
//!
//! A draft stops just before some of the run's decisions and asks for them. Its scripts use the run's own moments, so
//! the lesson repeats the run exactly, and each right answer is what the node then does.

pub(crate) mod drawing;
mod question;
pub(crate) mod recording;
mod selection;
#[cfg(test)]
mod tests;

use kraftscope_core::beats::{self, Beat, Kind, Subject};
use kraftscope_core::id::StepId;
use kraftscope_core::time::{Span, Time};
use kraftscope_scenes::storyboard::BeatName;
use kraftscope_tutorials::Lesson;
use kraftscope_words::outcome::{self, Run};
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, caption, decision};
use recording::{Recording, before, fence};
use selection::Candidate;

/// The page's limit for a custom lesson.
pub(crate) const MAX_CUSTOM_EVENTS: u64 = 100_000;
/// How long a draft looks for the results of the last action: enough for a follower to leave the ISR.
const DRAFT_AFTERMATH: Span = Span::secs(50);
/// How long a card continues after its decision, so that the other nodes learn of it.
const SETTLING: Span = Span::millis(100);
const MAX_TAKEAWAYS: usize = 3;
/// The number of actions that a card's text mentions.
const MAX_ACTIONS: usize = 3;

/// A card, which ends where the next one starts.
struct Card<'a> {
    start: StepId,
    scene: Subject,
    /// `None` for a card that shows actions.
    question: Option<&'a Candidate>,
}

/// A lesson with questions about the run's decisions.
pub(crate) fn lesson(run: &str, lang: Lang) -> Result<String, String> {
    let mut recording = Recording::read(run, DRAFT_AFTERMATH)?;
    let topics = recording.history.names();
    let words = Words { lang, mode: recording.history.genesis().mode, topics: &topics };
    let questions = selection::select(&recording);
    let (cards, end) = outline(&mut recording, &questions);
    let time = words.time(recording.position(end).time);
    let mut parts = vec![
        format!("# {}", words.tell("draft.title", &[])),
        words.tell("draft.summary", &[("time", time)]),
        Lesson::FORMAT_BLOCK.to_owned(),
        recording.genesis(cards.first().map_or(end, |card| card.start)),
    ];
    for (index, card) in cards.iter().enumerate() {
        let end = cards.get(index + 1).map_or(end, |next| next.start);
        parts.extend(write_card(&words, &mut recording, card, end));
    }
    parts.extend(takeaways(&words, &mut recording, &questions));
    checked(&parts)
}

fn checked(parts: &[String]) -> Result<String, String> {
    let text = parts.join("\n\n") + "\n";
    Lesson::rehearse(&text, MAX_CUSTOM_EVENTS).map_err(|error| error.message)?;
    Ok(text)
}

/// The cards, and the event with which the last one ends.
fn outline<'a>(recording: &mut Recording, questions: &'a [Candidate]) -> (Vec<Card<'a>>, StepId) {
    let mut cards = Vec::new();
    let mut reached = recording.start;
    for question in questions {
        let Candidate { decision, scene, .. } = question;
        let start = before(decision.event);
        // A stretch in which only time passes belongs to the previous card.
        if recording.next_action(reached).is_some_and(|action| action <= start) {
            recording.history.seek(reached);
            let exists = scene.exists(&recording.history.sim().view(0));
            cards.push(Card {
                start: reached,
                scene: if exists { *scene } else { Subject::Cluster },
                question: None,
            });
        }
        cards.push(Card { start, scene: *scene, question: Some(question) });
        recording.history.seek_time(Time(decision.time.0 + SETTLING.0), 0);
        let limit = recording.next_action(decision.event).map_or(recording.end, before);
        reached = recording.history.event().min(limit);
    }
    if cards.is_empty() || recording.next_action(reached).is_some() {
        cards.push(Card { start: reached, scene: Subject::Cluster, question: None });
        reached = recording.end;
    }
    (cards, reached)
}

fn write_card(words: &Words<'_>, recording: &mut Recording, card: &Card<'_>, end: StepId) -> Vec<String> {
    let scene = fence("scene", &card.scene.show(words.topics));
    let script = recording.scenario(card.start, end);
    let from = recording.position(card.start);
    let to = recording.position(end);
    let key = key_beat(&beats::between(&recording.history, card.scene, (from, to), false), card);
    let script = [Some(script), key].into_iter().flatten().collect::<Vec<_>>().join("\n\n");
    if let Some(candidate) = card.question {
        recording.history.seek(card.start);
        let why = decision::card(words, &candidate.decision);
        let question = question::write(words, candidate, recording.history.sim());
        return vec![format!("## {}", why.title), scene, question, script, why.conclusion];
    }
    let beats = beats::between(&recording.history, Subject::Cluster, (from, to), false);
    let is_action = |beat: &&Beat| {
        use Kind::*;
        matches!(beat.kind, Action | Crash | Cut | Heal | Pause | Resume | Start | Send | Append)
    };
    let mut shown: Vec<&Beat> = beats.iter().filter(is_action).take(MAX_ACTIONS).collect();
    if shown.is_empty() {
        shown.extend(beats.iter().find(|beat| !beat.is_lapse()));
    }
    let captions: Vec<_> = shown.iter().map(|beat| caption::of(words, beat)).collect();
    let mut opening: Vec<String> = captions.iter().map(|caption| caption.sentence()).collect();
    // The first action is the title.
    let title = if opening.is_empty() { words.tell("draft.title", &[]) } else { opening.remove(0) };
    opening.extend(captions.last().map(|caption| caption.why.clone()));
    vec![format!("## {}", title.trim_end_matches(['.', '。'])), scene, opening.join(" "), script]
}

/// The `beats` block that makes a card rest on its decision, or else on its last beat.
fn key_beat(beats: &[Beat], card: &Card<'_>) -> Option<String> {
    let index = match card.question {
        Some(question) => {
            beats.iter().position(|beat| !beat.is_lapse() && beat.to.event >= question.decision.event)?
        }
        None => beats.len().checked_sub(1)?,
    };
    Some(fence("beats", &format!("key {}", BeatName::of(beats, index))))
}

/// The last card: what the actions have changed, or else the rules behind the most instructive questions.
fn takeaways(words: &Words<'_>, recording: &mut Recording, questions: &[Candidate]) -> Option<String> {
    let points = difference(words, recording).unwrap_or_else(|| rules(words, questions));
    (!points.is_empty())
        .then(|| format!("## {}\n\n- {}", words.tell("plan.summary", &[]), points.join("\n- ")))
}

/// The outcome of the run, compared with the same cluster left alone. `None` if that is nearly the same, or unknown.
fn difference(words: &Words<'_>, recording: &mut Recording) -> Option<Vec<String>> {
    let start = recording.position(recording.start);
    let last_action = recording.history.interventions().last()?.time;
    recording.history.seek(recording.end);
    if recording.is_cut || recording.history.next_due().is_some_and(|due| due < last_action + DRAFT_AFTERMATH)
    {
        return None;
    }
    let found = outcome::of_actions(words, Subject::Cluster, Run::new(&recording.history, start));
    (!found.is_minor).then(|| [found.headline].into_iter().chain(found.reasons).take(MAX_TAKEAWAYS).collect())
}

fn rules(words: &Words<'_>, questions: &[Candidate]) -> Vec<String> {
    let mut ranked: Vec<&Candidate> = questions.iter().collect();
    ranked.sort_by_key(|question| question.kind);
    let mut rules: Vec<String> =
        ranked.iter().map(|question| decision::card(words, &question.decision).rule).collect();
    rules.dedup();
    rules.truncate(MAX_TAKEAWAYS);
    rules
}
