//! The sentences with which a task ends.

use kraftscope_tutorials::{CHAPTERS, Inline, Lesson, count_words};
use kraftscope_words::Lang;

/// A takeaway replaces the task's text, and has to fit in about the same space.
const MAX_WORDS: f64 = 30.0;

const LESSON: &str = "# A lesson
```genesis
brokers 3
```
## A task
```goal
text: Crash broker 1.
reached: down broker-1
solution: crash broker-1
takeaway: Brokers can fail.
```
Prose below the goal.
```scene
quorum
```
```scenario
run 1s
ask
run 2s
```
";

#[test]
fn every_built_in_task_has_a_short_takeaway() {
    for chapter in CHAPTERS {
        for language in Lang::WRITTEN {
            let lesson = chapter.lesson(language).expect("a lesson");
            for card in lesson.cards.iter().filter(|card| card.goal.is_some()) {
                let words = count_words(&Vec::from_iter(
                    &card.goal.as_ref().and_then(|goal| goal.takeaway.clone()).unwrap_or_default(),
                ));
                assert!((1.0..=MAX_WORDS).contains(&words), "{}: {words} words", chapter.file(language));
            }
        }
    }
}

#[test]
fn a_takeaway_leaves_the_rest_of_its_card_unchanged() {
    let lesson = Lesson::read(LESSON).expect("a lesson");
    let card = &lesson.cards[0];
    assert_eq!(
        card.goal.as_ref().and_then(|goal| goal.takeaway.clone()),
        Some(vec![Inline::Text("Brokers can fail.".into())])
    );
    assert_eq!(card.scene, ["quorum"]);
    assert_eq!(card.premise(), ["run 1s"]);
    assert!(card.beats.is_empty());
}

#[test]
fn the_printed_text_has_the_prose_below_a_goal_but_no_takeaway() {
    let lesson = Lesson::read(LESSON).expect("a lesson");
    let printed = format!("{:?}", lesson.card_texts());
    assert!(printed.contains("Prose below the goal.") && !printed.contains("Brokers can fail."), "{printed}");
}

#[test]
fn a_second_takeaway_is_an_error() {
    let error = Lesson::read(&LESSON.replace("text:", "takeaway:")).expect_err("two takeaways");
    assert_eq!(error.to_string(), "line 10: a task has only one takeaway: join the two lines");
}
