//! Stores a tab's run and its open activity, and a copy with which the next tab starts.
//!
//! Two runs cannot be merged, and there is one copy. Playing, browsing or closing an older tab therefore leaves another
//! tab's run in it; only editing the user's own run takes it over.

use super::HAS_SPACE;
use super::area::Area;

/// The storage key of the displayed run.
pub(crate) const SESSION: &str = "session";
/// The storage key of its scene.
pub(crate) const SCENE: &str = "scene";
/// The storage key of the user's own run while a lesson, claim or challenge is shown.
pub(crate) const OWN: &str = "own";
/// The storage key of the open lesson.
pub(crate) const LESSON: &str = "lesson";
/// The storage key of the homework that the student is working on.
pub(crate) const HOMEWORK: &str = "homework";
/// The values that are stored together.
pub(crate) const KEYS: [&str; 5] = [SESSION, SCENE, OWN, LESSON, HOMEWORK];

/// The value of each of the `KEYS`.
pub type Texts = [Option<String>; 5];

/// A tab's access to the stored run.
#[derive(Debug)]
pub(crate) struct RunSlot {
    /// What this tab started with, or last saved.
    known: Edits,
}

/// The result of saving a run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SaveResult {
    /// This tab has the run after a reload.
    pub survives_reload: bool,
    /// The browser refused the copy for the next tab.
    pub is_refused: bool,
}

/// The parts of the stored values that playback does not change.
#[derive(Debug, Default, PartialEq, Eq)]
struct Edits {
    own_run: String,
    activity: [Option<String>; 3],
}

impl RunSlot {
    /// Call this when the page starts.
    pub(crate) fn open() -> RunSlot {
        RunSlot { known: Edits::of(&load(area())) }
    }

    /// Stores all values, or none if they do not fit.
    pub(crate) fn save(&mut self, texts: &Texts) -> SaveResult {
        let survives_reload = store(Area::Tab, texts);
        let edits = Edits::of(texts);
        let mut is_refused = false;
        if self.may_replace(&Edits::of(&load(Area::Shared)), &edits) {
            is_refused = !store(Area::Shared, texts);
            HAS_SPACE.set(Some(!is_refused));
        }
        if !is_refused {
            self.known = edits;
        }
        SaveResult { survives_reload, is_refused }
    }

    fn may_replace(&self, copy: &Edits, edits: &Edits) -> bool {
        if *copy == self.known || *copy == Edits::default() {
            true
        } else if copy.own_run == self.known.own_run || copy.own_run == edits.own_run {
            *edits != self.known
        } else {
            edits.own_run != self.known.own_run && (edits.has_actions() || !copy.has_actions())
        }
    }
}

impl Edits {
    fn of([session, _, own, lesson, homework]: &Texts) -> Edits {
        let without_cursor = |run: &Option<String>| run.as_ref()?.split("\nseek ").next().map(str::to_owned);
        Edits {
            own_run: without_cursor(if lesson.is_some() { own } else { session }).unwrap_or_default(),
            activity: [without_cursor(session), lesson.clone(), homework.clone()],
        }
    }

    fn has_actions(&self) -> bool {
        crate::run::session::has_actions(&self.own_run)
    }
}

/// Where this tab's values are. They all come from one area, or the tab's run would get another tab's lesson.
pub(super) fn area() -> Area {
    if Area::Tab.get(SESSION).is_some() { Area::Tab } else { Area::Shared }
}

fn load(area: Area) -> Texts {
    KEYS.map(|name| area.get(name))
}

fn store(area: Area, texts: &Texts) -> bool {
    let put = |texts: &Texts| KEYS.iter().zip(texts).all(|(name, text)| area.set(name, text.as_deref()));
    let before = load(area);
    let is_stored = put(texts);
    if !is_stored {
        // Remove the new values first, to free space for the old ones.
        put(&Texts::default());
        put(&before);
    }
    is_stored
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::platform::storage::{self, testing::Tab};

    fn sandbox(action: &str, cursor: &str) -> Texts {
        [Some(format!("----\n@1s {action}\nseek {cursor}\n")), None, None, None, None]
    }

    fn lesson_above([own, ..]: Texts) -> Texts {
        [Some("----\nseek 1s\n".into()), None, own, Some("04-isr open".into()), None]
    }

    #[test]
    fn an_older_tab_replaces_the_next_tabs_run_only_when_its_own_is_edited() {
        let mut older = RunSlot::open();
        older.save(&sandbox("crash broker-1", "2s"));
        let newer = lesson_above(sandbox("crash broker-2", "2s"));
        Tab::default().enter(|| RunSlot::open().save(&newer));
        assert_eq!(storage::load(LESSON), None);
        for texts in [sandbox("crash broker-1", "9s"), lesson_above(sandbox("crash broker-1", "9s"))] {
            older.save(&texts);
            assert_eq!((&load(Area::Tab), &load(Area::Shared)), (&texts, &newer));
        }
        older.save(&sandbox("crash broker-3", "9s"));
        assert_eq!(load(Area::Shared), sandbox("crash broker-3", "9s"));
    }
}
