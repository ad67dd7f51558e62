use crate::{Lesson, TRACKS};
use kraftscope_words::Lang;

const STORY: &str = "option: 2
cut broker-1 broker-2
cut broker-1 broker-3
rule: what-if broker-1 acknowledgement orders-0 0 yes
ask
send producer-1 orders-0 - value tea
until acked = 1 :: Tea is acknowledged.
crash broker-1
until leads broker-2 orders-0 :: Broker 2 takes over.
harm: Tea is lost. :: lost = 1";

/// The block's fence is on line 14.
fn problems(story: &str) -> String {
    let text = format!(
        "# A\n```genesis\ntopic orders replicas 3 first-broker 1\nproducer topics orders\n----\nuntil ready\n```\n\
         ## B\n```predict\n? C\n- [x] D :: E\n- [ ] F :: G\n```\n```story\n{story}\n```\n## H\n- I\n"
    );
    match Lesson::read(&text).and_then(|lesson| Lesson::rehearse(&text, 20_000).map(|()| lesson)) {
        Ok(lesson) => lesson.review(None, &[]).join("\n"),
        Err(error) => error.to_string(),
    }
}

#[test]
fn a_mistake_in_a_story_is_reported_with_its_place() {
    assert_eq!(problems(STORY), "");
    assert_eq!(problems(&STORY.replace("option: 2", "beside: If it did")), "");
    for (old, new, expected) in [
        ("option: 2", "option: 1", "line 14: start with 'option: N'"),
        ("option: 2", "beside: If\nlater", "line 14: a story cannot both wait"),
        ("option: 2", "option: 0", "line 14: start with 'option: N'"),
        ("rule: what-if", "rule: whatever", "line 14: in this story: "),
        ("rule: what-if", "what-if", "line 14: a story needs either"),
        (" :: Broker 2 takes over.", "", "line 14: end the story's last script line"),
        ("harm: Tea is lost. :: lost = 1", "", "line 14: a story needs its result"),
        ("broker-3\n", "broker-3 :: Cut.\n", "line 14: the lines above 'ask'"),
        ("crash broker-1", "crush broker-1", "line 14: in this story: "),
        ("crash broker-1", "run 10h", "line 1: this lesson takes too long"),
        ("lost = 1", "lost = 2", "card 1 'B', the story of option 2: 'lost = 2' does not hold"),
        (
            "lost = 1",
            "down broker-1",
            "card 1 'B', the story of option 2: 'down broker-1' also holds without",
        ),
    ] {
        let found = problems(&STORY.replace(old, new));
        assert!(found.starts_with(expected), "{new}: {found}");
    }
}

#[test]
fn each_story_of_the_core_course_is_short_and_its_harm_needs_the_wrong_answer() {
    let mut counts = Vec::new();
    for chapter in TRACKS[0].chapters() {
        let lesson = chapter.lesson(Lang::English).expect("a lesson");
        let mut count = 0;
        for (index, card) in lesson.cards.iter().enumerate() {
            for story in &card.stories {
                assert_eq!(story.check(&lesson, index), Ok(()), "{} {}", chapter.name, card.title);
                if story.option.is_some() {
                    assert!((2..=5).contains(&story.captions().count()), "{} {}", chapter.name, card.title);
                    count += 1;
                }
            }
        }
        counts.extend((count > 0).then_some(count));
    }
    assert!(counts.len() == 7 && counts.iter().sum::<usize>() >= 25, "{counts:?}");
}
