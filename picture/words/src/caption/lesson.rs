//! Captions in a lesson, which use only the words that the course has taught.
//!
//! An explanation with an untaught word is left out. A sentence with one is replaced by `beat.NAME.plain`, and
//! [`review_captions`] reports the sentences that have no such form.

use super::{Caption, Draft, MAX_CAPTION_WORDS, Phrase, from_key, of};
use crate::words::Words;
use crate::{Lang, actions, has};
use kraftscope_core::beats::{Beat, Fact, Kind, Part};
use kraftscope_core::note::Note;
use kraftscope_tutorials::{CardRun, Chapter, Lesson, Sign, Syllabus, Term};

/// The beat without the facts that a scene with these signs hidden does not show.
pub fn without_hidden(beat: &Beat, hidden: &[Sign]) -> Beat {
    let is_hidden = |part: &Part| match part.note() {
        Some(Note::ElrChanged { .. }) => part.kind != Some(beat.kind) && hidden.contains(&Sign::Elr),
        Some(Note::HighWatermarkAdvanced { .. }) => beat.kind == Kind::Append && hidden.contains(&Sign::Isr),
        _ => false,
    };
    Beat { parts: beat.parts.iter().copied().filter(|part| !is_hidden(part)).collect(), ..beat.clone() }
}

/// Adapts the usual `caption` of a beat to a lesson. An action that `is_scripted` is not attributed to the student.
pub fn in_lesson(
    words: &Words<'_>,
    beat: &Beat,
    mut caption: Caption,
    syllabus: &Syllabus,
    is_scripted: bool,
) -> Caption {
    let beat = &super::partition::narrowed(beat);
    let draft = || Draft { words, beat, lab: None, args: Vec::new(), named: Vec::new() };
    if let Some(Part { fact: Fact::Action(action), node, .. }) = beat.main().next()
        && caption.sentence() == actions::did(words, action)
        && (is_scripted || syllabus.untaught(&caption.sentence()).is_some())
        && let Some(text) = actions::happened(words, action)
    {
        caption.phrases =
            super::link(words, vec![Phrase { text, strong: false, node: None }], node.as_slice());
    }
    if syllabus.untaught(&caption.sentence()).is_some() {
        let mut draft = draft();
        let key = draft.lapse().or_else(|| draft.fault()).or_else(|| draft.note());
        if let Some(key) = key.map(|key| format!("{key}.plain")).filter(|key| draft.template(key).is_some()) {
            caption = draft.finish(&key);
        } else if beat.kind == Kind::Idle {
            caption = draft.finish("idle");
        }
    }
    if syllabus.untaught(&caption.why).is_some() {
        caption.why.clear();
    }
    caption
}

/// The caption of a beat of a card's script or solution.
#[doc(hidden)]
pub fn on_card(run: &CardRun, beat: &Beat, syllabus: &Syllabus, lang: Lang) -> Caption {
    let words = Words { lang, mode: run.history.genesis().mode, topics: &run.history.names() };
    let beat = without_hidden(beat, &run.hidden);
    in_lesson(&words, &beat, of(&words, &beat), syllabus, true)
}

/// The caption in the first screen's words, `welcome.beat.NAME`, if it has one for this beat.
#[doc(hidden)]
pub fn plain(words: &Words<'_>, beat: &Beat) -> Option<Caption> {
    let beat = &super::partition::narrowed(beat);
    let mut draft = Draft { words, beat, lab: None, args: Vec::new(), named: Vec::new() };
    let own = draft.key()?;
    // Most beats of one kind share a text.
    let names = [own.as_str(), own.split('.').next()?];
    let key =
        names.map(|name| format!("welcome.beat.{name}")).into_iter().find(|key| has(words.lang, key))?;
    Some(from_key(words, &key, &draft.args, &draft.named))
}

/// A caption from a `beats` block. A phrase between asterisks is emphasised.
#[doc(hidden)]
pub fn authored(text: &str) -> Caption {
    let pieces = text.split('*').enumerate().filter(|(_, piece)| !piece.is_empty());
    let phrases =
        pieces.map(|(place, piece)| Phrase { text: piece.to_owned(), strong: place % 2 == 1, node: None });
    Caption { phrases: phrases.collect(), why: String::new() }
}

/// Lists the captions of a lesson that use a term before it is taught. `chapter` is its position in the course. A
/// lesson that does not run has none; [`Lesson::review`] reports that.
pub fn review_captions(
    lesson: &Lesson,
    chapter: Option<&Chapter>,
    terms: &[Term],
    lang: Lang,
) -> Vec<String> {
    let mut found = Vec::new();
    let _ = lesson.for_each_card_run(|card, run| {
        let step = &lesson.steps[card];
        let place = format!("card {} '{}'", card + 1, step.title);
        let syllabus = lesson.syllabus(card, chapter, terms);
        for shown in run.storyboard(step).unwrap_or_default().steps {
            let sentence = match shown.caption {
                Some(text) => {
                    if super::length(&text) > MAX_CAPTION_WORDS {
                        found.push(format!(
                            "{place}: a caption has more than {MAX_CAPTION_WORDS} words: {text}"
                        ));
                    }
                    authored(&text).sentence()
                }
                None => on_card(run, &shown.beat, &syllabus, lang).sentence(),
            };
            if let Some(word) = syllabus.untaught(&sentence) {
                found.push(format!("{place}: '{word}' is not taught yet, but a caption says: {sentence}"));
            }
        }
    });
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_tutorials::{CHAPTERS, glossary};

    fn review(lesson: &Lesson, chapter: &Chapter, lang: Lang) -> Vec<String> {
        let found = review_captions(lesson, Some(chapter), &glossary(lang).expect("a glossary"), lang);
        found.iter().map(|line| format!("{} {line}", chapter.name)).collect()
    }

    #[test]
    fn no_caption_of_a_built_in_lesson_uses_a_term_before_it_is_taught() {
        let all = test_support::sample_unless_ci(CHAPTERS, 6)
            .into_iter()
            .flat_map(|chapter| Lang::WRITTEN.map(|lang| (chapter, lang)));
        let found = all.flat_map(|(candidate, lang)| {
            review(&candidate.lesson(lang).expect("a lesson"), candidate, lang)
        });
        assert_eq!(found.collect::<Vec<_>>(), Vec::<String>::new());
    }

    #[test]
    fn a_caption_with_a_later_term_is_reported() {
        let lesson = Chapter::named("22-compaction").expect("a chapter").lesson(Lang::English);
        let found = review(&lesson.expect("a lesson"), &CHAPTERS[3], Lang::English).join("\n");
        assert!(found.contains("'tombstone' is not taught yet"), "{found}");
    }
}
