use super::*;
use crate::Lesson;
use crate::passage::Source;
use kraftscope_words::Lang;

/// A lesson that has gained a card, moved its task, and replaced the question `b`.
fn rewritten() -> CardNames<'static> {
    CardNames::in_text("# T\n## N {#new}\n## T {#task}\n## A {#a}\n## C {#c #b}\n").with_numbered([
        "a:1",
        "b:2",
        "task:task",
    ])
}

#[test]
fn numbers_and_former_names_follow_their_cards() {
    let names = rewritten();
    let labels = ["1", "2", "3", "a", "b", "c", "0", "x"];
    let found = [Some(2), Some(3), Some(1), Some(2), Some(3), Some(3), None, None];
    assert_eq!(labels.map(|label| names.find(label)), found);
    let same = [Some(2), None, Some(1), Some(2), None, Some(3), None, None];
    assert_eq!(labels.map(|label| names.find_same(label)), same);
    assert_eq!(names.span(&["1", "2", "3"]), Some(2..=4));
}

#[test]
fn names_are_optional_unique_and_not_part_of_the_title() {
    let text = "\u{feff}# T\r\n## A {#a}  \r\n## The set {1, 2}\r\n## 丙{#c}\r\n";
    let titles: Vec<_> = Lesson::read(text).unwrap().cards.into_iter().map(|step| step.title).collect();
    assert_eq!(titles, ["A", "The set {1, 2}", "丙"]);
    assert_eq!([0, 1, 2].map(|card| CardNames::in_text(text).label(card)), ["a", "2", "c"]);
    assert_eq!(Lesson::read("# T\n## A {#a}\n## B {#b #a}\n").unwrap_err().line, 3);
}

#[test]
fn every_built_in_card_has_the_same_names_in_every_language() {
    for source in Source::all() {
        let names = CardNames::of(source.name);
        assert!(!names.cards.contains(&Vec::new()), "{} has a card without a name", source.name);
        for file in Lang::WRITTEN.map(|language| source.file(language)) {
            let text = std::fs::read_to_string(format!("{}/{file}", env!("CARGO_MANIFEST_DIR"))).unwrap();
            assert_eq!(CardNames::in_text(&text).cards, names.cards, "{file}");
        }
    }
}

#[test]
fn every_numbered_card_has_a_successor_and_a_kept_question_keeps_its_correct_option() {
    let mut problems = Vec::new();
    for source in Source::all() {
        let names = CardNames::of(source.name);
        let questions = source.read(Lang::English).unwrap().correct_options();
        for NumberedCard { name, correct_option, .. } in names.numbered() {
            if names.find(name).is_none() {
                problems.push(format!("{}: add '#{name}' to the card that replaces it", source.name));
            }
            let question = questions.iter().find(|(card, _)| names.find_same(name) == Some(*card));
            if question.zip(*correct_option).is_some_and(|((_, now), before)| *now != before) {
                problems.push(format!("{}: restore the order of the options of '#{name}'", source.name));
            }
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}
