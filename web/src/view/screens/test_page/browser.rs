//! What a user does to the page from outside: open it, reload it, go back and forward, and close the browser.
//!
//! The page starts, saves and keeps its URL with the same code as in the store.

use super::TestPage;
use crate::i18n::Lang;
use crate::model::{Effect, Model, Theme};
use crate::platform::history;
use crate::screens::{Command, Input, test_page};
use crate::storage;
use crate::storage::RunSlot;
use crate::store::router::Router;
use crate::store::saving;
use crate::store::startup::{self, Opening};

/// More frames than any beat or search needs.
const MAX_FRAMES: usize = 600;
const FRAME_MS: f64 = 100.0;

/// The parts of the store that outlast an input.
pub(super) struct Tab {
    router: Router,
    slot: RunSlot,
}

impl Tab {
    /// Performs the commands that concern the tab.
    pub(super) fn follow_command(&self, command: &Command, model: &Model) {
        match command {
            Command::Effect(Effect::Save) => self.router.turn(model),
            Command::Effect(Effect::ApplyAppearance) => startup::save_preferences(model),
            _ => {}
        }
    }
}

impl TestPage {
    /// Opens a new tab at this fragment.
    pub(in crate::view::screens) fn start(fragment: &str) -> TestPage {
        history::testing::open(fragment);
        storage::testing::close_tab();
        TestPage::load()
    }

    fn load() -> TestPage {
        let lang = Lang::of_tag(&storage::load("lang").unwrap_or_default());
        let theme = Theme::of(&storage::load("theme").unwrap_or_default());
        let (Opening { model, message_before_mount, message_at_mount }, screens, slot) =
            startup::open(lang, theme);
        let tab = Tab { router: Router::at_start(&model), slot };
        let mut page = TestPage { page: test_page::TestPage::of(model, screens), tab };
        for msg in [message_before_mount, message_at_mount].into_iter().flatten() {
            page.tab.router.begin();
            page.send(msg);
        }
        page.feed(Input::Storage);
        page
    }

    pub(in crate::view::screens) fn reload(&mut self) {
        self.unload();
        *self = TestPage::load();
    }

    /// Closes the browser, and opens the page again at this fragment.
    pub(in crate::view::screens) fn reopen(&mut self, fragment: &str) {
        self.unload();
        *self = TestPage::start(fragment);
    }

    /// Pastes a link into the address bar.
    pub(in crate::view::screens) fn visit(&mut self, fragment: &str) {
        self.save();
        history::testing::push(fragment, None);
        self.follow_url();
    }

    /// Presses the browser's Back button. Returns whether there is an earlier entry.
    pub(in crate::view::screens) fn back(&mut self) -> bool {
        self.travel(true)
    }

    pub(in crate::view::screens) fn forward(&mut self) -> bool {
        self.travel(false)
    }

    fn travel(&mut self, is_back: bool) -> bool {
        self.save();
        let has_moved = history::testing::go(is_back);
        if has_moved {
            self.follow_url();
        }
        has_moved
    }

    fn follow_url(&mut self) {
        let msg = self.tab.router.follow();
        self.send(msg);
        self.play(1);
    }

    /// Lets this many frames pass.
    pub(in crate::view::screens) fn play(&mut self, frames: usize) {
        for _ in 0..frames {
            if let Some(Effect::Progress(record)) = self.page.model.judge() {
                self.page.screens.records.save(record, &mut self.page.model);
            }
            self.page.model.work(|| true);
            self.page.model.pass(FRAME_MS, || true);
            self.feed(Input::Frame(0.0));
        }
    }

    /// Pauses, and waits until nothing moves.
    pub(in crate::view::screens) fn rest(&mut self) {
        self.page.model.playback.pause();
        for _ in 0..MAX_FRAMES {
            let known = self.commands.len();
            let was_moving = self.model.is_moving();
            self.play(1);
            self.page.model.playback.pause();
            if !was_moving && self.page.commands.len() == known {
                break;
            }
        }
    }

    /// What the store does shortly after a change.
    pub(in crate::view::screens) fn save(&mut self) {
        let tab = &mut self.tab;
        tab.router.catch_up();
        if saving::keeps_run(&self.page.model) {
            tab.router.keep(&self.page.model.text(), self.page.model.view_name());
            saving::save(&mut self.page.model, &mut tab.slot);
        }
    }

    fn unload(&mut self) {
        self.save();
        self.feed(Input::Leave);
        storage::flush();
        let tab = &mut self.tab;
        if saving::keeps_run(&self.page.model) {
            let result = saving::save(&mut self.page.model, &mut tab.slot);
            tab.router.leave(result.survives_reload);
        }
    }
}
