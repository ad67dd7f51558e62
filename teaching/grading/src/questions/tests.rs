//! Exports the questions of a sample lesson in every format.

use super::*;

const LESSON: &str = "# A/B: {who} leads?\n\nIt asks.\n\n```genesis\nbrokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n\
    ----\nuntil ready\n```\n\n## Nobody\n\nNow `{leader orders-0}` leads & <b>rules</b>.\n\n```predict\n\
    ? Who is next, if x = {epoch orders-0}?\n- [ ] broker 1 :: It is **gone**: ~1 s\n- [x] broker 2 :: It is in the ISR, #2\n```\n\n\
    ```scenario\ncrash broker-1\nuntil leader orders-0 = broker-2\n```\n";

fn written(format: Format) -> String {
    let lesson = Lesson::read(LESSON).expect("a lesson");
    String::from_utf8_lossy(&format.write(&[Quiz::of(&lesson).expect("the lesson runs")])).into_owned()
}

#[test]
fn markdown_lists_the_questions_before_the_explanations() {
    let text = written(Format::Markdown);
    let (asked, answered) = text.split_once("\n---\n").expect("a line between them");
    assert!(asked.contains("Now `broker 1` leads") && asked.contains("- [ ] B. broker 2\n"), "{asked}");
    assert!(!asked.contains("ISR") && !asked.contains("Nobody"), "the answer is given away: {asked}");
    assert!(answered.contains("**✓** B. It is in the ISR"), "{answered}");
}

#[test]
fn gift_escapes_special_characters_in_answers() {
    let text = written(Format::Gift);
    assert!(text.starts_with("$CATEGORY: kraftscope/A//B"), "{text}");
    assert!(text.contains("  ~broker 1 #It is <strong>gone</strong>\\: \\~1 s\n"), "{text}");
    assert!(text.contains("  =broker 2 #It is in the ISR, \\#2\n"), "{text}");
    assert!(text.contains("leads &amp; &lt;b&gt;rules") && text.contains("if x \\= "), "{text}");
    // An empty line would end the question.
    assert_eq!(text.trim_end().matches("\n\n").count(), 1, "{text}");
}

#[test]
fn qti_is_a_zip_file_in_which_the_correct_answer_scores() {
    let text = written(Format::Qti);
    assert!(text.starts_with("PK\x03\x04") && text.contains("imsmanifest.xml"));
    let scored = text.split("<setvar").next().and_then(|before| before.rsplit_once("\"response1\">"));
    assert!(scored.is_some_and(|(_, id)| id.starts_with("2<")), "{text}");
    assert!(text.contains("&amp;lt;b&amp;gt;rules"), "{text}");
}

#[test]
fn the_questions_of_every_lesson_can_be_exported() {
    for chapter in kraftscope_tutorials::CHAPTERS {
        for language in kraftscope_words::Lang::WRITTEN {
            let quiz = Quiz::of(&chapter.lesson(language).expect("a lesson")).expect("the lesson runs");
            let text = String::from_utf8_lossy(&Format::Gift.write(&[quiz])).into_owned();
            assert!(!text.contains("\\{"), "{}: a figure is missing: {text}", chapter.name);
        }
    }
}
