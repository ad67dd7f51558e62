//! Checks that the built-in lessons have little text between pictures, and that their answers cannot be guessed from
//! their form.

use kraftscope_tutorials::{Block, CHAPTERS, Inline, Lesson, count_words, course};
use kraftscope_words::Lang;

/// The maximum score for any blind strategy. Random guessing scores one third.
const MAX_BLIND_SCORE: f64 = 0.42;
/// The maximum number of words between two changes of the picture.
const MAX_WORDS_BETWEEN_PICTURES: f64 = 40.0;
/// The same on a card that introduces an idea, whose name is in bold.
const MAX_INTRODUCTION_WORDS: f64 = 60.0;

fn lessons(language: Lang) -> impl Iterator<Item = Lesson> {
    CHAPTERS.iter().map(move |chapter| chapter.lesson(language).expect("a lesson"))
}

/// Rates an option, given its position, its text and the texts of all options. The best rating is picked.
type Strategy = Box<dyn Fn(usize, &str, &[String]) -> i64>;

fn strategies() -> Vec<(String, Strategy)> {
    let length = |text: &str| text.chars().count() as i64;
    let words = |text: &str| (count_words(&[&Inline::Text(text.into())]) * 10.0).round() as i64;
    let median = move |all: &[String]| {
        let mut lengths: Vec<i64> = all.iter().map(|text| length(text)).collect();
        lengths.sort_unstable();
        lengths[lengths.len() / 2]
    };
    let mut all: Vec<(String, Strategy)> = vec![
        ("shortest".into(), Box::new(move |_, text, _| -length(text))),
        ("longest".into(), Box::new(move |_, text, _| length(text))),
        ("middle length".into(), Box::new(move |_, text, all| -(length(text) - median(all)).abs())),
        ("fewest words".into(), Box::new(move |_, text, _| -words(text))),
        ("most words".into(), Box::new(move |_, text, _| words(text))),
        ("last".into(), Box::new(|place, _, _| place as i64)),
    ];
    for position in 0..3 {
        all.push((
            format!("position {}", position + 1),
            Box::new(move |place, _, _| i64::from(place == position)),
        ));
    }
    for marks in [":：", ",，", ";；", "0123456789"] {
        let has = move |text: &str| i64::from(text.contains(|letter| marks.contains(letter)));
        all.push((format!("with {marks}"), Box::new(move |_, text, _| has(text))));
        all.push((format!("without {marks}"), Box::new(move |_, text, _| -has(text))));
    }
    for starts in [["No", "不"], ["Yes", "是"]] {
        let has = move |text: &str| i64::from(starts.iter().any(|start| text.starts_with(start)));
        all.push((format!("starts with {}", starts[0]), Box::new(move |_, text, _| has(text))));
        all.push((format!("does not start with {}", starts[0]), Box::new(move |_, text, _| -has(text))));
    }
    all
}

#[test]
fn no_blind_strategy_answers_more_than_42_percent_of_the_questions() {
    for language in Lang::WRITTEN {
        let questions: Vec<_> =
            lessons(language).flat_map(|lesson| lesson.cards).filter_map(|card| card.predict).collect();
        assert!(questions.len() >= 100);
        for (name, strategy) in strategies() {
            let mut right = 0.0;
            for question in &questions {
                let texts: Vec<String> = question
                    .answers
                    .iter()
                    .map(|answer| answer.text.iter().map(Inline::text).collect())
                    .collect();
                let ratings: Vec<i64> =
                    texts.iter().enumerate().map(|(place, text)| strategy(place, text, &texts)).collect();
                // Among equally rated options the strategy picks at random.
                let picked: Vec<_> = question
                    .answers
                    .iter()
                    .zip(&ratings)
                    .filter(|(_, rating)| Some(*rating) == ratings.iter().max())
                    .collect();
                right +=
                    picked.iter().filter(|(answer, _)| answer.right).count() as f64 / picked.len() as f64;
            }
            let score = right / questions.len() as f64;
            assert!(score <= MAX_BLIND_SCORE, "{}: '{name}' scores {:.0} %", language.tag(), score * 100.0);
        }
    }
}

#[test]
fn every_lesson_names_its_scene_and_has_long_paragraphs_only_for_new_ideas() {
    let mut found = Vec::new();
    for chapter in course() {
        for language in Lang::WRITTEN {
            let lesson = chapter.lesson(language).expect("a lesson");
            assert!(!lesson.cards[0].scene.is_empty(), "{} has no scene", lesson.title);
            for card in lesson.cards.iter().filter(|card| !card.sums_up()) {
                let texts: [Vec<&Inline>; 2] = [&card.before, &card.after]
                    .map(|scene| scene.text.iter().flat_map(Block::runs).collect());
                let has_new_idea = texts.iter().flatten().any(|run| matches!(run, Inline::Strong(_)));
                let limit = if has_new_idea { MAX_INTRODUCTION_WORDS } else { MAX_WORDS_BETWEEN_PICTURES };
                for words in texts.iter().map(|runs| count_words(runs)).filter(|words| *words > limit + 1e-6)
                {
                    found.push(format!("{}, '{}': {words:.0} words of {limit}", lesson.title, card.title));
                }
            }
        }
    }
    assert_eq!(found, Vec::<String>::new());
}
