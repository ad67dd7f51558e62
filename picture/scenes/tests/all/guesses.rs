//! The letters of a question's options and the pins of a summary in the picture.

use crate::checks::{Findings, require};
use crate::stages::SCREENS;
use kraftscope_scenes::geometry::Rect;
use kraftscope_scenes::guess::{Guess, GuessStatus, MarkStyle};
use kraftscope_scenes::{Form, Marks, Picture, Snapshot, Stage};
use kraftscope_tutorials::{CHAPTERS, Lesson, TRACKS};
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

/// A card's picture on a phone, with its pins or the letters of its options.
fn on_phone(lesson: &Lesson, number: usize, style: MarkStyle) -> Picture {
    let card = &lesson.cards[number];
    let history = lesson.opening(number).expect("the card opens");
    let names = history.names();
    let (subject, hidden) = lesson.scene(number, &names).expect("the card has a scene");
    let options = || card.option_order().into_iter().map(|option| card.spots(option, &names)).collect();
    let spots = if style == MarkStyle::Pins { card.pins(&names) } else { options() };
    let guess = |(option, spots)| Guess { option, spots, status: GuessStatus::Right };
    let guesses = Vec::from_iter(spots.into_iter().enumerate().map(guess));
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &names };
    let marks = Marks { guesses: &guesses, style, ..Marks::default() };
    let stage = Stage { hidden: &hidden, marks, ..Stage::new(words, subject, (390.0, 316.0)) };
    stage.still(&Snapshot::of(history.sim(), subject), history.now())
}

/// Whether the disc in this square covers the centre of an icon, such as a crown or the symbol of a client.
fn covers_icon(picture: &Picture, square: Rect) -> bool {
    let centre = square.middle();
    picture.items.iter().flat_map(|item| &item.shapes).any(|shape| {
        matches!(shape.form, Form::Icon(_, at, ..) if (at.x - centre.x).hypot(at.y - centre.y) < square.w / 2.0)
    })
}

#[test]
fn on_a_phone_no_badge_touches_the_edge_and_no_pin_covers_an_icon() {
    let mut count = 0;
    for chapter in TRACKS[0].chapters() {
        let lesson = chapter.lesson(Lang::English).unwrap();
        for (number, card) in
            lesson.cards.iter().enumerate().filter(|(_, it)| it.has_pins() || it.has_spots(0))
        {
            let style = if card.has_pins() { MarkStyle::Pins } else { MarkStyle::Options };
            let picture = on_phone(&lesson, number, style);
            for (_, [_, square]) in picture.guesses() {
                count += 1;
                let place = format!("{} card {}: {square:?}", chapter.name, number + 1);
                assert!(square.x >= 3.0 && square.right() <= picture.width - 3.0, "{place}");
                assert!(style != MarkStyle::Pins || !covers_icon(&picture, square), "{place}");
            }
        }
    }
    assert!(count > 20, "{count}");
}
