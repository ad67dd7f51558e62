//! The captions of a lesson's beats, which use only the words that the course has taught.

use crate::{CardRun, Chapter, Lesson, Syllabus, Term};
use kraftscope_core::beats::Beat;
use kraftscope_words::Lang;
use kraftscope_words::caption::{self, Caption, MAX_CAPTION_WORDS};
use kraftscope_words::words::Words;

impl Syllabus {
    /// Adapts the `usual` caption of a beat. An action that `is_scripted` is not attributed to the student.
    pub fn caption(&self, words: &Words<'_>, beat: &Beat, usual: Caption, is_scripted: bool) -> Caption {
        caption::in_lesson(words, beat, usual, &|text| self.untaught(text).is_some(), is_scripted)
    }
}

/// The caption of a beat of a card's script or solution.
pub fn on_card(run: &CardRun, beat: &Beat, syllabus: &Syllabus, lang: Lang) -> Caption {
    let words = Words { lang, mode: run.history.genesis().mode, topics: &run.history.names() };
    let beat = caption::without_hidden(beat, &run.hidden);
    syllabus.caption(&words, &beat, caption::of(&words, &beat), true)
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
        let step = &lesson.cards[card];
        let place = format!("card {} '{}'", card + 1, step.title);
        let syllabus = lesson.syllabus(card, chapter, terms);
        for shown in run.storyboard(step).unwrap_or_default().steps {
            let sentence = match shown.caption {
                Some(text) => {
                    if caption::length(&text) > MAX_CAPTION_WORDS {
                        found.push(format!(
                            "{place}: a caption has more than {MAX_CAPTION_WORDS} words: {text}"
                        ));
                    }
                    caption::authored(&text).sentence()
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
    use crate::{CHAPTERS, glossary};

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
