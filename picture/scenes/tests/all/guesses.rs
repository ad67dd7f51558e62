//! The letters of a question's options in the picture.

use crate::checks::{Findings, require};
use crate::stages::SCREENS;
use kraftscope_scenes::geometry::Rect;
use kraftscope_scenes::guess::{Guess, GuessStatus};
use kraftscope_scenes::{Marks, Picture, Snapshot, Stage};
use kraftscope_tutorials::CHAPTERS;
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

/// The texts that the diamond in this square covers, apart from the letters.
fn covered(picture: &Picture, square: Rect) -> Vec<&str> {
    let centre = square.middle();
    let is_covered = |area: &Rect| {
        let near = area.nearest(centre);
        (near.x - centre.x).abs() + (near.y - centre.y).abs() < square.w / 2.0 - 0.01
    };
    let others = picture.items.iter().filter(|item| !item.key.starts_with("guess"));
    others.flat_map(|item| item.texts()).filter(|(_, area)| is_covered(area)).map(|(text, _)| text).collect()
}

#[test]
fn no_letter_of_a_lessons_question_covers_a_text() {
    let mut findings = Findings::default();
    let mut letters = 0;
    for chapter in test_support::sample_unless_ci(CHAPTERS, 6) {
        let lesson = chapter.lesson(Lang::English).unwrap();
        for (number, card) in lesson.cards.iter().enumerate() {
            let options = Vec::from_iter(card.option_order().into_iter().filter(|it| card.has_spots(*it)));
            if options.is_empty() {
                continue;
            }
            let history = lesson.opening(number).unwrap();
            let names = history.names();
            let (subject, hidden) = lesson.scene(number, &names).unwrap();
            let guess =
                |&option| Guess { option, spots: card.spots(option, &names), status: GuessStatus::Open };
            let guesses = Vec::from_iter(options.iter().map(guess));
            let snapshot = Snapshot::of(history.sim(), subject);
            for screen in
                SCREENS.iter().filter(|it| it.name.contains("question") || it.name.contains("present-task"))
            {
                let words = Words { lang: screen.lang, mode: history.genesis().mode, topics: &names };
                let stage = Stage { hidden: &hidden, ..Stage::new(words, subject, screen.size) };
                let picture = Stage { marks: Marks { guesses: &guesses, ..Marks::default() }, ..stage }
                    .still(&snapshot, history.now());
                for (_, [_, square]) in picture.guesses() {
                    letters += 1;
                    let texts = covered(&picture, square);
                    let place = || {
                        format!("{} card {}, {} {}", chapter.name, number + 1, screen.lang.tag(), screen.name)
                    };
                    findings.check(
                        "a letter covers no text",
                        place,
                        require(texts.is_empty(), || format!("{texts:?}")),
                    );
                }
            }
        }
    }
    assert!(letters > 100, "{letters}");
    findings.assert_none();
}
