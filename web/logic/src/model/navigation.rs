//! Moves between the first screen, the sandbox and the pages.
//!
//! A page covers the current activity without ending it, so the browser's Back button finds the activity as it was.

use super::activity::{Activity, Intent, Permissions, Profile};
use super::saved::{SavedActivity, SavedStage};
use super::{Context, Effect, Model, Msg, Notice, PageMsg, PresentMsg, RunMsg, Theme, TimeMsg, built_in};
use crate::address::{Page, Place};
use crate::i18n::Lang;
use crate::run::session::has_actions;
use kraftscope_core::beats::Subject;
use kraftscope_core::time::Span;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_scenes::welcome;

/// The stored kind of the first screen above the user's own run.
pub const HOME: &str = "home";

/// A part of the product, as in the header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant is named after its link")]
pub enum Section {
    Learn,
    Practice,
    Sandbox,
    Teach,
}

impl Section {
    /// Each section with its name in keys and test ids, and its address.
    pub const ALL: [(Section, &str, Place); 4] = [
        (Section::Learn, "learn", Place::Page(Page::LEARN)),
        (Section::Practice, "practice", Place::Page(Page::Drills)),
        (Section::Sandbox, "sandbox", Place::Sandbox),
        (Section::Teach, "teach", Place::Page(Page::Teach)),
    ];
}

/// Whether the message's result can only be seen on the stage or around it.
pub(super) fn needs_stage(msg: &Msg) -> bool {
    match msg {
        Msg::Time(msg) => *msg != TimeMsg::Pause,
        Msg::Activity(_) => msg.intent() == Some(Intent::Vary),
        Msg::Act(_) | Msg::Sequence(_) | Msg::Present(PresentMsg::Toggle) => true,
        Msg::Page(msg) => matches!(msg, PageMsg::Scene(_) | PageMsg::ShowTab(_) | PageMsg::ToggleLeft),
        _ => false,
    }
}

/// The first screen, reached from the logo.
#[derive(Debug)]
pub struct Home;

impl Activity for Home {
    fn permissions(&self, model: &Model) -> Permissions<'_> {
        Permissions { consequence: false, ..Permissions::usual(model) }
    }

    fn profile(&self) -> Profile<'_> {
        Profile::guided(Section::Sandbox)
    }

    fn place(&self, _: &Model) -> Option<Place> {
        Some(Place::Home)
    }

    fn save(&self, _: &Model) -> SavedActivity {
        SavedActivity::of(HOME, &())
    }
}

/// A new visitor's cluster, which is the first screen's.
pub fn sandbox_genesis() -> Genesis {
    welcome::genesis()
}

/// The same with a producer that sends only what it is told to.
pub fn idle_genesis() -> Genesis {
    let mut genesis = welcome::genesis();
    genesis.producers.iter_mut().for_each(|producer| producer.interval = Span::ZERO);
    genesis
}

impl Model {
    /// A new visitor's sandbox, which has the first screen's single partition.
    pub fn for_newcomer(lang: Lang, theme: Theme) -> Model {
        Model::playing(sandbox_genesis(), lang, theme)
    }

    /// The first screen of a first visit, whose cluster becomes the user's own once they act on it.
    pub fn welcoming(lang: Lang, theme: Theme) -> Model {
        let mut model = Model::playing(welcome::genesis(), lang, theme);
        model.show_welcome();
        model
    }

    /// Whether a first visit has done nothing to its cluster, which is then not worth keeping.
    pub fn is_untouched_welcome(&self) -> bool {
        let has_acted = if self.lacks_run {
            has_actions(&self.stage.text())
        } else {
            !self.session.shown_interventions().is_empty()
        };
        self.welcome && !self.is_guided() && !has_acted
    }

    /// Replaces an untouched welcome screen's cluster with the sandbox's.
    pub(super) fn forget_welcome(&mut self) {
        if self.is_untouched_welcome() {
            self.session = built_in(sandbox_genesis());
            self.abandon_restoring();
            self.context.stage.reel.clear(&mut self.context.stage.playback);
            self.context.stage.player.jump(self.context.stage.session.now());
        }
    }

    /// The section that the header marks.
    pub fn section(&self) -> Option<Section> {
        match self.page {
            Some(Page::Learn(_) | Page::Search(_) | Page::Claims) => Some(Section::Learn),
            Some(Page::Drills | Page::Challenges | Page::Labs | Page::Incidents) => Some(Section::Practice),
            Some(Page::Teach | Page::Plan(_) | Page::Assign | Page::Grading | Page::Exam) => {
                Some(Section::Teach)
            }
            Some(Page::Whiteboard(_)) => Some(Section::Sandbox),
            None if self.welcome || self.shows_checklist() => None,
            None if self.is_guided() => self.profile().section,
            None => Some(Section::Sandbox),
        }
    }

    pub fn show_page(&mut self, page: Page) -> Vec<Effect> {
        let is_presentable = matches!(page, Page::Whiteboard(_)) && self.presentation.plan.is_none();
        let mut effects =
            if self.presentation.is_on && !is_presentable { self.end_lecture() } else { Vec::new() };
        self.assets.forget();
        // A plan's address changes with every edit.
        let is_edit = matches!((&self.page, &page), (Some(Page::Plan(_)), Page::Plan(_)));
        self.page = Some(page);
        self.overlay = None;
        self.notice = None;
        if !self.session.follows() {
            self.playback.pause();
        }
        effects.extend((!is_edit).then_some(Effect::ShowHeading));
        effects.push(Effect::Save);
        effects
    }

    pub(super) fn show_home(&mut self) -> Vec<Effect> {
        if !self.welcome {
            self.job = None;
            self.assets.forget();
            self.enter(Home, built_in(welcome::genesis()));
            self.follow();
        }
        self.page = None;
        self.overlay = None;
        self.notice = None;
        self.show_welcome();
        vec![Effect::Save]
    }

    /// Opens the stored first screen.
    ///
    /// # Errors
    /// Returns a message if its run is invalid.
    pub fn restore_home(&mut self, stage: SavedStage) -> Result<(), String> {
        self.enter(Home, stage.session()?);
        self.show_welcome();
        self.await_stage(stage);
        Ok(())
    }

    pub(super) fn show_sandbox(&mut self) -> Vec<Effect> {
        let was_away = self.page.take().is_some() || !self.welcome && self.is_guided();
        let is_elsewhere = was_away || self.welcome;
        if self.permissions().abandon_job {
            self.job = None;
        }
        self.overlay = None;
        self.leave_guided();
        self.load_stored_run();
        self.return_from_borrowed_run();
        self.forget_welcome();
        let is_inherited = std::mem::take(&mut self.welcome);
        if is_inherited {
            self.show_scene(Subject::Cluster);
        }
        if is_inherited && was_away && !self.session.shown_interventions().is_empty() {
            self.notify(
                Notice::good("notice.inherited", Vec::new()).with_button("do.healthy", RunMsg::StartOver),
            );
        }
        // A run with actions stays at the moment that the user left, unless it is the first screen's.
        if is_elsewhere
            && !self.is_live()
            && self.job.is_none()
            && !self.player.reduces_motion
            && (is_inherited || self.session.shown_interventions().is_empty())
        {
            self.playback.play();
        }
        vec![Effect::Save]
    }
}

impl Context {
    fn show_welcome(&mut self) {
        self.reel.subject = welcome::subject();
        self.welcome = true;
        self.playback.play();
    }

    /// Whether the page is the whiteboard, the only one that can be presented.
    pub const fn shows_whiteboard(&self) -> bool {
        matches!(self.page, Some(Page::Whiteboard(_)))
    }
}
