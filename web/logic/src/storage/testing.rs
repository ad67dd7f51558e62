//! A browser for native tests, with several tabs and storage that can fill up.

use super::area::{Area, MEMORY};
use super::work::{UNSAVED, Unsaved};
use kraftscope_core::short::ShortMap;
use std::cell::Cell;
use std::mem::swap;

thread_local! {
    /// While this is set, no shared value can grow.
    pub static IS_FULL: Cell<bool> = const { Cell::new(false) };
}

/// What a tab does not share with the others.
#[derive(Default)]
#[expect(missing_debug_implementations, reason = "an unsaved change is a closure")]
pub struct Tab {
    values: ShortMap<String, String>,
    unsaved: ShortMap<String, Unsaved>,
}

impl Tab {
    /// Runs `work` in this tab.
    pub fn enter<T>(&mut self, work: impl FnOnce() -> T) -> T {
        self.switch();
        let result = work();
        self.switch();
        result
    }

    fn switch(&mut self) {
        MEMORY.with_borrow_mut(|areas| swap(&mut areas[Area::Tab as usize], &mut self.values));
        UNSAVED.with_borrow_mut(|unsaved| swap(unsaved, &mut self.unsaved));
    }
}

/// Stores work as another release would have.
pub fn plant(name: &str, text: &str) {
    Area::Shared.set(name, Some(text));
}

/// The work that a new tab would find.
pub fn stored(name: &str) -> Option<String> {
    Area::Shared.get(name)
}

/// The text of everything that a new tab would find.
pub fn all_shared() -> String {
    Area::Shared.names().iter().filter_map(|name| stored(name)).collect()
}

/// Discards what only the current tab has.
pub fn close_tab() {
    Tab::default().switch();
}

/// Runs `work` in another browser, which has stored nothing.
pub fn elsewhere<T>(work: impl FnOnce() -> T) -> T {
    let areas = MEMORY.take();
    let unsaved = UNSAVED.take();
    let result = work();
    MEMORY.set(areas);
    UNSAVED.set(unsaved);
    result
}

/// Switches to a new browser.
pub fn clear() {
    MEMORY.take();
    UNSAVED.take();
    IS_FULL.set(false);
}

pub(super) fn refuses(area: Area, name: &str, text: Option<&str>) -> bool {
    IS_FULL.get() && area == Area::Shared && text.map(str::len) > area.get(name).map(|old| old.len())
}
