//! Stores a tab's page, and a copy with which the next tab starts.
//!
//! Two pages cannot be merged, and there is one copy. Playing, browsing or closing an older tab therefore leaves another
//! tab's page in it; only editing the user's own run takes it over. The run that this displaces is handed back, to be
//! kept.

use super::HAS_SPACE;
use super::area::Area;
use crate::model::saved::{FORMAT, SavedPage, SavedStage};

/// The storage key of the page.
const KEY: &str = "frames";
/// The start of the names under which screens store their own state. These values are part of the copy.
const VIEW: &str = "view.";
/// The keys of 0.1: the displayed run, its scene, the user's own run, the bookmark and the homework.
const OLD_KEYS: [&str; 5] = ["session", "scene", "own", "lesson", "homework"];

/// Converts the values of the `OLD_KEYS`, of which the first exists.
pub type Migrate = fn([Option<String>; 5]) -> SavedPage;

/// A tab's access to the stored page.
#[derive(Debug)]
pub struct RunSlot {
    /// What this tab started with, or last saved.
    known: Edits,
    migrate: Migrate,
}

/// The result of saving a page.
#[derive(Clone, Debug)]
pub struct SaveResult {
    /// This tab has the page after a reload.
    pub survives_reload: bool,
    /// The browser refused the copy for the next tab.
    pub is_refused: bool,
    /// Another tab's run, which the copy no longer has.
    pub displaced: Option<SavedStage>,
}

/// The parts of a stored page that playback does not change.
#[derive(Debug, Default, PartialEq, Eq)]
struct Edits {
    own_run: String,
    is_work: bool,
    /// The kinds and runs of the other frames, the page and the homework.
    rest: Vec<String>,
}

/// Whether any page is stored.
pub fn exists() -> bool {
    [Area::Tab, Area::Shared].into_iter().any(has_page)
}

/// The text of the run that this tab showed when it last saved, or else of the nearest frame beneath it that has one.
pub fn last_text() -> Option<String> {
    let page = read(Area::Tab)?;
    let stages = page.place.frames.into_iter().rev().map(|frame| frame.stage).chain([page.own]);
    stages.map(|stage| stage.run).find(|run| !run.is_empty())
}

impl RunSlot {
    /// Call this when the page starts. Returns this tab's page, or else the copy.
    pub fn open(migrate: Migrate) -> (RunSlot, Option<SavedPage>) {
        let is_new_tab = !has_page(Area::Tab);
        let page = load(if is_new_tab { Area::Shared } else { Area::Tab }, migrate);
        if is_new_tab && let Some(page) = &page {
            for (name, text) in &page.views {
                Area::Tab.set(name, Some(text));
            }
        }
        (RunSlot { known: page.as_ref().map(Edits::of).unwrap_or_default(), migrate }, page)
    }

    pub fn save(&mut self, mut page: SavedPage) -> SaveResult {
        let survives_reload = store(Area::Tab, &page);
        let edits = Edits::of(&page);
        let copy = load(Area::Shared, self.migrate);
        let copied = copy.as_ref().map(Edits::of).unwrap_or_default();
        let mut result = SaveResult { survives_reload, is_refused: false, displaced: None };
        if self.may_replace(&copied, &edits) && !is_newer(Area::Shared) {
            let views = Area::Tab.names().into_iter().filter(|name| name.starts_with(VIEW));
            page.views = views.filter_map(|name| Some((name.clone(), Area::Tab.get(&name)?))).collect();
            // A new tab has no history.
            page.shelf.places.clear();
            result.is_refused = !store(Area::Shared, &page);
            HAS_SPACE.set(Some(!result.is_refused));
            let is_foreign = copied.own_run != self.known.own_run && !result.is_refused;
            result.displaced = copy
                .map(|copy| copy.own)
                .filter(|own| is_foreign && own.is_work() && !page.own.contains(own));
        }
        if !result.is_refused {
            self.known = edits;
        }
        result
    }

    fn may_replace(&self, copy: &Edits, edits: &Edits) -> bool {
        if *copy == self.known || *copy == Edits::default() {
            true
        } else if copy.own_run == self.known.own_run || copy.own_run == edits.own_run {
            *edits != self.known
        } else {
            edits.own_run != self.known.own_run && (edits.is_work || !copy.is_work)
        }
    }
}

impl Edits {
    fn of(page: &SavedPage) -> Edits {
        let frames =
            page.place.frames.iter().map(|frame| format!("{} {}", frame.activity.kind, frame.stage.edits()));
        let rest = frames.chain(page.place.page.clone()).chain(page.homework.clone()).collect();
        Edits { own_run: page.own.edits().to_owned(), is_work: page.own.is_work(), rest }
    }
}

fn has_page(area: Area) -> bool {
    area.get(KEY).or_else(|| area.get(OLD_KEYS[0])).is_some()
}

/// Whether a later release has stored the page, which must then stay as it is.
fn is_newer(area: Area) -> bool {
    area.get(KEY).is_some_and(|text| super::json_entry(&text, FORMAT.into()).is_err())
}

fn load(area: Area, migrate: Migrate) -> Option<SavedPage> {
    // The old keys are removed at each save, so they are newer if both exist.
    if area.get(OLD_KEYS[0]).is_some() {
        return Some(migrate(OLD_KEYS.map(|name| area.get(name))));
    }
    read(area)
}

fn read(area: Area) -> Option<SavedPage> {
    serde_json::from_str(&area.get(KEY)?).ok().filter(|page: &SavedPage| page.format <= FORMAT)
}

fn store(area: Area, page: &SavedPage) -> bool {
    let is_stored = serde_json::to_string(page).is_ok_and(|text| area.set(KEY, Some(&text)));
    if is_stored && area.get(OLD_KEYS[0]).is_some() {
        for name in OLD_KEYS {
            area.set(name, None);
        }
    }
    is_stored
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::saved::{SavedActivity, SavedFrame};
    use crate::storage::testing::{self, Tab};

    fn open() -> RunSlot {
        RunSlot::open(|_| SavedPage::default()).0
    }

    fn stored(area: Area) -> SavedPage {
        load(area, |_| SavedPage::default()).expect("a page")
    }

    fn sandbox(action: &str, cursor: &str) -> SavedPage {
        let own = SavedStage::of_run(format!("----\n@1s {action}\nseek {cursor}\n"), None);
        SavedPage { own, ..SavedPage::default() }
    }

    fn lesson_above(mut page: SavedPage) -> SavedPage {
        page.place
            .frames
            .push(SavedFrame { activity: SavedActivity::of("lesson", &()), ..SavedFrame::default() });
        page
    }

    #[test]
    fn an_older_tab_replaces_the_next_tabs_run_only_when_its_own_is_edited() {
        let mut older = open();
        older.save(sandbox("crash broker-1", "2s"));
        let newer = lesson_above(sandbox("crash broker-2", "2s"));
        Tab::default().enter(|| open().save(newer.clone()));
        assert_eq!(stored(Area::Tab).place.frames, []);
        for page in [sandbox("crash broker-1", "9s"), lesson_above(sandbox("crash broker-1", "9s"))] {
            older.save(page.clone());
            assert_eq!((&stored(Area::Tab), &stored(Area::Shared)), (&page, &newer));
        }
        let result = older.save(sandbox("crash broker-3", "9s"));
        assert_eq!(stored(Area::Shared), sandbox("crash broker-3", "9s"));
        assert_eq!(result.displaced, Some(newer.own));
    }

    #[test]
    fn the_page_of_a_later_release_is_not_overwritten() {
        let newer = r#"{"format":2,"own":7}"#;
        testing::plant(KEY, newer);
        open().save(sandbox("crash broker-1", "2s"));
        assert_eq!(testing::stored(KEY).as_deref(), Some(newer));
    }
}
