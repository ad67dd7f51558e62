//! The course: one track with a picture for each lesson, the other tracks, and the claims.

pub mod sketch;

use super::view_state::View;
use super::{Command, Context};
use crate::address::Page;
use crate::i18n::Lang;
use crate::i18n::words::Words;
use crate::model::{Model, coursework};
use kraftscope_scenes::{Snapshot, Stage, svg};
use kraftscope_tutorials::{Block, Card, Chapter, Lesson, TRACKS, Track, verb};
use serde::{Deserialize, Serialize};
use std::rc::Rc;

/// The area that a thumbnail's scene is laid out for.
const THUMBNAIL_SIZE: (f64, f64) = (1020.0, 520.0);
/// The verbs of the faults that show in a picture.
const FAULTS: [&str; 5] = ["crash", "cut", "isolate", "pause", "shutdown"];

/// What the page shows of a lesson besides its title.
#[derive(Debug)]
pub struct Preview {
    name: &'static str,
    lang: Lang,
    pub minutes: u32,
    pub cards: usize,
    pub summary: Vec<Block>,
    /// SVG: the lesson's sketch, or a scene without its text.
    pub picture: Rc<str>,
}

/// The previews that have been drawn.
#[derive(Debug, Default)]
pub struct Learn {
    previews: Vec<Preview>,
    /// The track that the address last named. It returns when the search box is emptied.
    pub track: String,
    /// The stored track has been read.
    is_loaded: bool,
}

#[derive(Default, PartialEq, Serialize, Deserialize)]
struct StoredTrack {
    track: String,
}

impl View for StoredTrack {
    const KEY: &str = "view.learn";
}

/// The track to show: the named one, or else the one with the suggested lesson.
pub fn track_of(name: &str, model: &Model) -> &'static Track {
    let suggested = model.suggested_lesson();
    let current = || TRACKS.iter().find(|track| track.chapters().any(|chapter| Some(chapter) == suggested));
    TRACKS.iter().find(|track| track.name == name).or_else(current).unwrap_or(&TRACKS[0])
}

/// The lesson's first scene after its first fault, or after its last script if it has none.
fn thumbnail(lesson: &Lesson, lang: Lang) -> Option<String> {
    let is_fault =
        |card: &Card| card.script.iter().any(|line| verb(line).is_some_and(|verb| FAULTS.contains(&verb)));
    let index = lesson
        .cards
        .iter()
        .position(is_fault)
        .or_else(|| lesson.cards.iter().rposition(|card| !card.script.is_empty()))?;
    let mut history = lesson.history(index).ok()?;
    Lesson::play(&mut history, &lesson.cards[index].script).ok()?;
    let names = history.names();
    let subject = lesson.scene(0, &names).ok()?.0;
    let hidden = lesson.scene(index, &names).ok()?.1;
    let words = Words { lang, mode: history.genesis().mode, topics: &names };
    let stage = Stage { hidden: &hidden, ..Stage::new(words, subject, THUMBNAIL_SIZE) };
    Some(svg::thumbnail(&stage.still(&Snapshot::of(history.sim(), subject), history.now())))
}

impl Learn {
    pub fn preview(&self, chapter: &Chapter, lang: Lang) -> Option<&Preview> {
        self.previews.iter().find(|preview| (preview.name, preview.lang) == (chapter.name, lang))
    }

    /// Draws one missing preview, so that the page stays responsive.
    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        if !std::mem::replace(&mut self.is_loaded, true) {
            self.track = StoredTrack::load().track;
        }
        let lang = cx.model.lang;
        let track = match &cx.model.page {
            Some(Page::Learn(name)) => {
                if self.track != *name {
                    self.track.clone_from(name);
                    StoredTrack { track: name.clone() }.store();
                }
                Some(track_of(name, cx.model))
            }
            Some(Page::Search(words)) if words.trim().is_empty() => Some(track_of(&self.track, cx.model)),
            Some(Page::Search(_)) => None,
            Some(Page::Claims) => return drop(cx.text(&coursework::claims_file(lang))),
            _ => return,
        };
        // The link that continues a lesson counts its cards.
        let begun =
            cx.model.suggested_lesson().filter(|chapter| cx.model.open_card_of(chapter.name).is_some());
        let shown = track.into_iter().flat_map(Track::chapters).chain(begun);
        let missing = shown.filter(|chapter| self.preview(chapter, lang).is_none());
        let loaded: Vec<_> =
            missing.filter_map(|chapter| Some((chapter.name, cx.text(&chapter.file(lang))?))).collect();
        if let Some((name, lesson)) =
            loaded.iter().find_map(|(name, text)| Some((*name, Lesson::read(text).ok()?)))
        {
            let picture =
                sketch::of_lesson(name).or_else(|| thumbnail(&lesson, lang)).unwrap_or_default().into();
            self.previews.push(Preview {
                name,
                lang,
                minutes: lesson.minutes(),
                cards: lesson.cards.len(),
                summary: lesson.summary,
                picture,
            });
            cx.run(Command::Render);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::screens::Input;
    use crate::screens::test_page::TestPage;

    #[test]
    fn every_lesson_has_its_own_picture() {
        let mut page = TestPage::open("learn");
        for track in TRACKS {
            page.go(&format!("learn={}", track.name));
            track.chapters().for_each(|_| page.feed(Input::Frame(0.0)));
        }
        let pictures: std::collections::BTreeSet<_> =
            page.screens.learn.previews.iter().map(|it| &*it.picture).collect();
        for Preview { name, picture, .. } in &page.screens.learn.previews {
            let is_sketched =
                TRACKS[..2].iter().flat_map(Track::chapters).any(|chapter| chapter.name == *name);
            let has_shapes = picture.contains("<rect") || picture.contains("f-heart");
            assert!(has_shapes && picture.contains("<text") == is_sketched, "{name}");
        }
        assert_eq!(pictures.len(), kraftscope_tutorials::CHAPTERS.len());
    }

    #[test]
    fn the_track_behind_a_search_survives_a_reload() {
        TestPage::open("learn=storage");
        assert_eq!(TestPage::open("search=leader").screens.learn.track, "storage");
    }

    #[test]
    fn the_page_opens_at_the_track_that_the_user_is_working_on() {
        let mut page = TestPage::open("learn");
        assert_eq!(track_of("", &page.model).name, "basics");
        page.model.merge_records("24-consumer-lag 1 0,-");
        assert_eq!(["", "storage"].map(|name| track_of(name, &page.model).name), ["consumers", "storage"]);
    }
}
