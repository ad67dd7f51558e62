//! The page's state and its transitions: `Model`, `Msg` and the pure `update`.
//!
//! The model is independent of the browser and returns browser work as [`Effect`]s. Each kind of message has its own
//! module: [`time`] (playback), [`act`] (actions on the cluster), [`run`] (loading and replacing the run), [`page`]
//! (selection and appearance), [`navigation`], [`link`] and [`assets`] (texts loaded on demand). Long-running work is a
//! [`job`]. [`activity`] defines what an activity tells the model, and how the model calls it.

pub mod act;
pub mod activity;
pub mod assets;
pub mod beats;
mod checks;
mod clients;
mod context;
pub mod coursework;
pub mod elections;
#[cfg(test)]
mod error_tests;
pub mod excursion;
pub mod experiment;
pub mod export;
mod feed;
pub mod filter;
pub mod flow;
pub mod job;
pub mod journey;
pub mod link;
pub mod message;
pub mod mode;
pub mod msg;
pub mod navigation;
#[cfg(test)]
mod notice_tests;
pub mod opening;
pub mod page;
pub mod panels;
pub mod presentation;
mod reports;
pub mod restart;
pub mod result;
pub mod run;
pub mod saved;
pub mod sequence;
pub mod shelf;
pub mod split_vote;
pub mod stage;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod time;
pub mod viewpoint;
pub mod welcome;
pub mod why;

pub use act::ActMsg;
pub use activity::ActivityMsg;
pub use assets::TextMsg;
pub use context::Context;
pub use link::LinkMsg;
pub use msg::{
    BoardMenu, Effect, Handover, Msg, Notice, Overlay, PhonePanel, Popup, StepSize, Tab, Theme, WidthClass,
};
pub use page::PageMsg;
pub use presentation::PresentMsg;
pub use run::RunMsg;
pub use sequence::SequenceMsg;
pub use time::TimeMsg;
pub use viewpoint::ViewpointMsg;
pub use why::WhyMsg;

use crate::i18n::words::Words;
use crate::i18n::{Lang, t};
use crate::run::playback::Report;
use crate::run::session::Session;
use activity::{Frame, OpenActivity, Sandbox};
use kraftscope_core::world::genesis::Genesis;
use std::ops::{Deref, DerefMut};
use std::rc::Rc;

/// How long a notice that fades is shown, in milliseconds.
const NOTICE_MS: f64 = 9000.0;

/// The page's entire state: a stack of frames, and the shell around them.
///
/// It dereferences to its [`Context`], and that to the stage of the open frame. Only a method that consults the open
/// activity, or changes the stack, belongs to the model itself.
#[derive(Debug)]
pub struct Model {
    /// What the user is doing.
    pub activity: OpenActivity,
    /// What the activity works with.
    pub context: Context,
    /// The frames beneath the open one, starting with the user's own run.
    suspended: Vec<Frame>,
}

impl Deref for Model {
    type Target = Context;

    fn deref(&self) -> &Context {
        &self.context
    }
}

impl DerefMut for Model {
    fn deref_mut(&mut self) -> &mut Context {
        &mut self.context
    }
}

/// The opening run of a cluster that the page itself defines.
fn built_in(genesis: Genesis) -> Session {
    Session::opening(genesis).expect("a built-in genesis is valid")
}

impl Model {
    /// Creates a model that shows this session.
    pub fn new(session: Session, lang: Lang, theme: Theme) -> Model {
        Model { activity: Sandbox.into(), context: Context::new(session, lang, theme), suspended: Vec::new() }
    }

    /// Creates a model that plays the default cluster.
    ///
    /// # Panics
    /// If the default genesis is invalid, which a test in the core rules out.
    pub fn opening(lang: Lang, theme: Theme) -> Model {
        Model::playing(Genesis::default(), lang, theme)
    }

    fn playing(genesis: Genesis, lang: Lang, theme: Theme) -> Model {
        let mut model = Model::new(built_in(genesis), lang, theme);
        model.playback.play();
        model
    }

    /// Whether the page uses the quiet shell, the minimal interface of the welcome screen and lessons.
    pub fn is_quiet(&self) -> bool {
        self.welcome || (self.profile().is_narrated && !self.panels.has_tools)
    }

    /// Applies a message and returns the effects for the browser to perform.
    pub fn update(&mut self, msg: Msg) -> Vec<Effect> {
        self.catch_up();
        if let Some(flow) = &mut self.flow {
            flow.unattended_ms = 0.0;
        }
        self.playback.report(Report::Interrupted);
        if matches!(msg, Msg::Present(PresentMsg::Advance(_) | PresentMsg::Back(_))) {
            self.close_menu();
        }
        self.clear_lasting_notice(&msg);

        let steered = self.steer_result(&msg).or_else(|| self.steer_excursion(&msg));
        if let Some(effects) = steered.or_else(|| self.offer_to_activity(&msg)) {
            return effects;
        }
        if self.maybe_refuse(&msg) || self.maybe_confine(&msg) {
            return Vec::new();
        }
        if self.is_blocked_by_job(&msg) {
            self.notify(Notice::bad("notice.busy", Vec::new()));
            return Vec::new();
        }
        let closes_page = navigation::needs_stage(&msg) && self.page.take().is_some();
        let mut effects = match msg {
            Msg::Time(msg) => self.move_within_bounds(msg),
            Msg::Act(msg) => {
                self.is_borrowed = false;
                self.drive(|activity, cx| activity.on_act(cx, msg))
            }
            Msg::Run(msg) => self.update_run(msg),
            Msg::Page(msg) => self.update_page(msg),
            Msg::Why(msg) => self.update_why(msg),
            Msg::Viewpoint(msg) => self.update_viewpoint(msg),
            Msg::Sequence(msg) => self.update_sequence(msg),
            Msg::Text(msg) => self.update_text(msg),
            Msg::Link(msg) => self.update_link(msg),
            Msg::Present(msg) => self.update_present(msg),
            Msg::Activity(msg) => Rc::unwrap_or_clone(msg).apply(self),
        };
        if self.message_card().is_none() {
            self.message = None;
        }
        effects.extend(closes_page.then_some(Effect::Save));
        effects.append(&mut self.outbox);
        self.open_wanted_explanation();
        self.report_move();
        effects.extend(self.judge());
        effects
    }

    /// Removes a notice that does not fade, once its button is pressed or it could cover the caption of a new step.
    fn clear_lasting_notice(&mut self, msg: &Msg) {
        let Some(notice) = self.notice.as_ref().filter(|notice| !fades(notice)) else { return };
        let is_pressed = notice.back.as_ref().is_some_and(|(_, button)| **button == *msg);
        if is_pressed || self.is_narrated_step(msg) {
            self.notice = None;
        }
    }

    /// Whether a message moves through a lesson or a presentation.
    fn is_narrated_step(&self, msg: &Msg) -> bool {
        let is_playback = matches!(msg, Msg::Time(TimeMsg::Toggle | TimeMsg::Forward | TimeMsg::Back));
        let is_remote = matches!(msg, Msg::Present(PresentMsg::Advance(_) | PresentMsg::Back(_)));
        if self.profile().is_narrated {
            return is_playback || is_remote || matches!(msg, Msg::Activity(_));
        }
        self.presentation.is_on && (is_playback || is_remote)
    }
}

impl Context {
    /// Calls `format` with the localisation context for this run.
    pub fn words<T>(&self, format: impl FnOnce(&Words<'_>) -> T) -> T {
        let names = self.session.names();
        format(&Words { lang: self.lang, mode: self.session.genesis().mode, topics: &names })
    }

    /// Removes the notice.
    pub fn dismiss_notice(&mut self) {
        self.notice = None;
    }

    /// Removes and returns the notice, if it meets this condition.
    pub fn take_notice_if(&mut self, condition: impl FnOnce(&Notice) -> bool) -> Option<Notice> {
        self.notice.take_if(|notice| condition(notice))
    }

    /// Shows a notice.
    pub fn notify(&mut self, notice: Notice) {
        // Native tests draw no notices, so this is where they find a missing argument.
        debug_assert!(!t(self.lang, notice.key, &notice.args).is_empty());
        self.notice_ms_left = NOTICE_MS;
        self.is_notice_after_dialog = true;
        self.notice = Some(notice);
    }

    /// Updates the clock and discards the beats, after the cursor has been moved by hand or the run has changed.
    pub fn follow(&mut self) {
        self.stage.player.jump(self.stage.session.now());
        self.stage.reel.clear(&mut self.stage.playback);
        self.stage.news_at_rest.take();
        self.stage.filter.reset_if_cut(&self.stage.session);
    }

    /// Ages the notice by `passed` milliseconds. Returns whether it was dismissed.
    pub fn fade(&mut self, passed: f64) -> bool {
        self.notice_ms_left -= passed.min(200.0);
        self.notice_ms_left <= 0.0 && self.has_fading_notice() && self.notice.take().is_some()
    }

    /// Whether there is a notice that disappears by itself.
    fn has_fading_notice(&self) -> bool {
        self.notice.as_ref().is_some_and(fades)
    }

    /// The text of the current notice, if it is an error.
    pub fn refusal(&self) -> Option<String> {
        let notice = self.notice.as_ref().filter(|notice| notice.bad)?;
        Some(t(self.lang, notice.key, &notice.args))
    }

    /// Scans more notes for the Events tab. Returns whether any were left to scan.
    pub fn search_events(&mut self) -> bool {
        let names = self.session.names();
        self.stage.filter.look(
            &self.stage.session,
            &Words { lang: self.lang, mode: self.stage.session.genesis().mode, topics: &names },
        )
    }

    /// Shows an error notice and returns no effects.
    pub fn refuse(&mut self, what: String) -> Vec<Effect> {
        self.notify(Notice::refusal(what));
        Vec::new()
    }

    /// The current notice.
    pub const fn notice(&self) -> Option<&Notice> {
        self.notice.as_ref()
    }

    /// The error that the open dialog shows, because it was raised there. The dialog hides the rest of the page from the
    /// eye and from screen readers.
    pub fn dialog_error(&self) -> Option<&Notice> {
        let is_in_dialog =
            self.is_notice_after_dialog && self.overlay.as_ref().is_some_and(Overlay::is_modal);
        self.notice.as_ref().filter(|notice| notice.bad && is_in_dialog)
    }

    /// The notice, unless a dialog shows it.
    pub fn page_notice(&self) -> Option<Notice> {
        if self.dialog_error().is_some() { None } else { self.notice.clone() }
    }
}

/// Whether a notice disappears by itself. An error does not, nor does a button that the page has nowhere else
/// (WCAG 2.2.1). *Undo* is also in a menu, the branches are in *Inspect*, and the previous run is in *Search*.
fn fades(notice: &Notice) -> bool {
    let is_elsewhere =
        |msg: &Msg| matches!(msg, Msg::Act(ActMsg::Undo | ActMsg::Switch(_)) | Msg::Run(RunMsg::Swap));
    !notice.bad && notice.back.as_ref().is_none_or(|(_, msg)| is_elsewhere(msg))
}
