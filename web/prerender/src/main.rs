//! Renders what a link to a lesson, to a card or to *Learn* opens, with the page's own components, for a new visitor.
//! `static/prerendered.js` shows that markup while the module downloads.
//!
//! The program prints its files as one JSON object, for `cargo xtask`, which links no kraftscope crate.
//!
//! | File | Contents |
//! |---|---|
//! | `LANG/lesson/NAME.bin`, `LANG/lesson/NAME/CARD.bin` | A lesson's first card, and the card with that name |
//! | `LANG/learn.bin`, `LANG/learn/TRACK.bin` | The course |
//!
//! A file has a [`Page`], or else the path of another file that has the same one.
mod page;

use kraftscope_tutorials::card_names::CardNames;
use kraftscope_tutorials::{Chapter, TRACKS, course};
use kraftscope_web::address::{Address, Page as Screen, Place};
use kraftscope_words::Lang;
use launch::parallel;
use page::Page;
use std::collections::BTreeMap;

type Files = BTreeMap<String, String>;

fn main() -> Result<(), String> {
    let mut groups: Vec<_> = course().map(lesson_links).collect();
    groups.push(course_links());
    let jobs: Vec<_> = groups.iter().flat_map(|links| Lang::ALL.map(|lang| (links, lang))).collect();
    let mut all = Files::new();
    for own in parallel::map(&jobs, |(links, lang)| files(links, *lang)) {
        all.extend(own?);
    }
    serde_json::to_writer(std::io::BufWriter::new(std::io::stdout().lock()), &all)
        .map_err(|error| error.to_string())
}

/// The paths of a lesson's links, with the places that they open. Older links have a card's number.
fn lesson_links(chapter: &Chapter) -> Vec<(String, Place)> {
    let lesson = chapter.name;
    let names = CardNames::of(lesson);
    let labels = (0..names.count()).map(|card| names.label(card));
    let numbers = (1..=names.count()).map(|number| number.to_string());
    let mut links = vec![(format!("lesson/{lesson}"), Place::Lesson(lesson.to_owned(), Some(1)))];
    for label in labels.chain(numbers) {
        if let Some(Ok(address)) = Address::read(&format!("lesson={lesson}&card={label}")) {
            links.push((format!("lesson/{lesson}/{label}"), address.place));
        }
    }
    links
}

fn course_links() -> Vec<(String, Place)> {
    let place = |track: &str| Place::Page(Screen::Learn(track.to_owned()));
    let tracks = TRACKS.iter().map(|track| (format!("learn/{}", track.name), place(track.name)));
    [("learn".to_owned(), place(TRACKS[0].name))].into_iter().chain(tracks).collect()
}

/// The files of these links. Only the first link to a place has its page, and one with a card's number has no file.
fn files(links: &[(String, Place)], lang: Lang) -> Result<Files, String> {
    let first_to =
        |place: &Place| links.iter().find(|(_, other)| other == place).map(|(first, _)| first.clone());
    let is_numbered = |path: &str| path.rsplit('/').next().is_some_and(|card| card.parse::<usize>().is_ok());
    let (numbered, named): (Vec<_>, Vec<_>) = links.iter().partition(|(path, _)| is_numbered(path));
    let numbered = numbered.into_iter().filter_map(|(path, place)| Some((path.clone(), first_to(place)?)));
    let mut numbered: BTreeMap<String, String> = numbered.collect();
    let mut files = Files::new();
    for (path, place) in named {
        let json = match first_to(place).filter(|first| first != path) {
            Some(first) => serde_json::to_string(&first),
            None => {
                let mut page = Page::render(place, lang).map_err(|error| format!("{path}: {error}"))?;
                page.numbered = std::mem::take(&mut numbered);
                serde_json::to_string(&page)
            }
        };
        files.insert(format!("{}/{path}.bin", lang.tag()), json.map_err(|error| error.to_string())?);
    }
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_card_has_its_text_its_options_and_its_picture_in_the_readers_language() {
        let files = files(&lesson_links(Chapter::named("03-leader-dies").unwrap()), Lang::Chinese).unwrap();
        let question = files.values().find(|json| json.contains("answer-0")).expect("a card with a question");
        for part in ["data-area", "<text", "下一", "class=\\\"prose\\\""] {
            assert!(question.contains(part), "{part}");
        }
        assert!(!question.contains("data-testid"), "the loader would mistake it for the page");
        let first: serde_json::Value = serde_json::from_str(&files["zh/lesson/03-leader-dies.bin"]).unwrap();
        assert_eq!(first["numbered"]["lesson/03-leader-dies/1"], "lesson/03-leader-dies");
        for path in first["numbered"].as_object().unwrap().values() {
            assert!(files.contains_key(&format!("zh/{}.bin", path.as_str().unwrap())), "{path}");
        }
    }

    #[test]
    fn the_course_lists_its_lessons_with_their_pictures() {
        files(&lesson_links(Chapter::named("03-leader-dies").unwrap())[..1], Lang::English).unwrap();
        let files = files(&course_links()[..1], Lang::English).unwrap();
        let json = &files["en/learn.bin"];
        assert!(!json.contains("begun"), "an earlier page has left its progress");
        assert!(json.contains("#lesson=03-leader-dies"));
        assert_eq!(json.matches("<svg class='sc-svg sketch'").count(), TRACKS[0].chapters().count());
    }
}
