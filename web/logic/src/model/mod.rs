//! The page's state and its transitions: `Model`, `Msg` and the pure `update`.
//!
//! The model is independent of the browser and returns browser work as [`Effect`]s. Each kind of message has its own
//! module: [`time`] (playback), [`act`] (actions on the cluster), [`run`] (loading and replacing the run), [`page`]
//! (selection and appearance), [`navigation`], [`link`] and [`assets`] (texts loaded on demand). Long-running work is a
//! [`job`]. [`activity`] defines what an activity tells the model, which names none of them.

pub mod act;
pub mod activity;
pub mod assets;
pub mod beats;
mod checks;
mod clients;
pub mod coursework;
#[cfg(test)]
mod error_tests;
pub mod excursion;
pub mod experiment;
pub mod export;
mod feed;
pub mod filter;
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
pub mod sequence;
pub mod split_vote;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod time;
pub mod viewpoint;
pub mod welcome;
pub mod why;

pub use act::ActMsg;
pub use activity::ActivityMsg;
pub use assets::TextMsg;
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

use crate::address::{Explanation, Page, Place};
use crate::i18n::words::Words;
use crate::i18n::{Lang, t};
use crate::model::coursework::Coursework;
use crate::run::playback::{Playback, Report};
use crate::run::player::Player;
use crate::run::reel::Reel;
use crate::run::select::Selection;
use crate::run::session::Session;
use crate::run::variant::beside::Beside;
use activity::{OpenActivity, StoredRun, Suspended};
use assets::AssetCache;
use excursion::Excursion;
use filter::Filter;
use job::Job;
use journey::Followed;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::time::Time;
use kraftscope_core::world::genesis::Genesis;
use mode::Conversion;
use panels::Panels;
use presentation::Presentation;
use std::rc::Rc;

/// How long a notice that fades is shown, in milliseconds.
const NOTICE_MS: f64 = 9000.0;

/// The page's entire state.
#[derive(Debug)]
pub struct Model {
    /// What the user is doing.
    pub activity: OpenActivity,
    /// The part of the run to which playback is confined.
    pub excursion: Option<Excursion>,
    /// The page that covers the activity.
    pub page: Option<Page>,
    /// The suspended activities, starting with the user's own run.
    suspended: Vec<Suspended>,
    /// The run of the current activity.
    pub session: Session,
    /// The previous run.
    pub previous: Option<Session>,
    /// The user's own run, after a link or an abandoned activity has replaced it.
    own_run: Option<StoredRun>,
    /// Whether the run is moving, and how far it may go.
    pub playback: Playback,
    /// The reports that the screens have yet to fetch.
    reports_for_screens: Vec<Report>,
    /// The playback clock.
    pub player: Player,
    /// The scene and its beats.
    pub reel: Reel,
    /// The user's own actions in this run, and the stops that follow them.
    pub experiment: experiment::Experiment,
    /// The sequence, which can take the place of the scene.
    pub sequence_view: sequence::SequenceView,
    /// The scene was opened from the Cluster scene, so it zooms in.
    pub zoomed: bool,
    /// The node whose point of view was chosen. See [`Model::shown_viewpoint`].
    pub viewpoint: Option<NodeId>,
    /// The result of the last search for the moment when it finds out.
    discovery: Option<(viewpoint::Situation, viewpoint::Discovery)>,
    /// The size of one step.
    pub step: StepSize,
    /// The language.
    pub lang: Lang,
    /// The colour theme.
    pub theme: Theme,
    /// Presentation mode.
    pub presentation: Presentation,
    /// The cluster that a card shows beside its own.
    pub beside: Option<Beside>,
    /// The card that the user left by changing the mode, release or seed.
    pub suspended_card: Option<Place>,
    /// The effects to return from the next update.
    pub outbox: Vec<Effect>,
    /// The user's progress and homework.
    pub coursework: Coursework,
    /// The panels around the stage.
    pub panels: Panels,
    /// The current selection.
    pub selected: Option<Selection>,
    /// The event and note number of the row that was clicked last. It is explained for as long as the cursor stays
    /// there.
    pub asked: Option<(StepId, u64)>,
    /// The Why card, if it is open.
    pub why: Option<why::WhyCard>,
    /// The question whose deciding values a lesson's card shows.
    lesson_question: Option<why::WhyCard>,
    /// What a link opens as soon as its run has loaded.
    pub wanted_explanation: Explanation,
    /// The scene of the activity that is being resumed after a reload.
    pub stored_scene: Option<String>,
    /// The open dialog or menu.
    pub overlay: Option<Overlay>,
    /// The link in the share dialog is on the clipboard.
    pub is_link_copied: bool,
    /// The current notice. Only [`Model::notify`] sets it, together with the next two fields.
    notice: Option<Notice>,
    /// The remaining display time of the notice in milliseconds, if it fades.
    notice_ms_left: f64,
    /// The notice was raised after the latest dialog had opened.
    is_notice_after_dialog: bool,
    /// The welcome screen is shown.
    pub welcome: bool,
    /// The filter of the Events tab.
    pub filter: Filter,
    /// The message that was opened last; see [`Model::message_card`].
    message: Option<message::MessageCard>,
    /// The record being followed.
    pub followed: Option<Followed>,
    /// The time range that the timeline shows. `None` shows the whole run.
    pub zoom: Option<(Time, Time)>,
    /// Charts also show the metrics that never changed.
    pub more: bool,
    /// The assets loaded so far.
    pub assets: AssetCache,
    /// The job in progress.
    pub job: Option<Job>,
    /// The number of slices of a job that run synchronously. Without a frame loop, the whole job does.
    pub sync_slices: u32,
    /// The stage shows the simplified view for beginners.
    pub plain: bool,
    /// Single characters are shortcuts. Speech input can type them by accident.
    pub has_letter_keys: bool,
    /// The cluster before its mode was changed, and the converted cluster.
    conversion: Option<Rc<Conversion>>,
}

/// The opening run of a cluster that the page itself defines.
fn built_in(genesis: Genesis) -> Session {
    Session::opening(genesis).expect("a built-in genesis is valid")
}

impl Model {
    /// Creates a model that shows this session.
    pub fn new(session: Session, lang: Lang, theme: Theme) -> Model {
        let mut model = Model {
            session,
            activity: OpenActivity::sandbox(),
            excursion: None,
            page: None,
            suspended: Vec::new(),
            previous: None,
            own_run: None,
            playback: Playback::new(),
            reports_for_screens: Vec::new(),
            player: Player::default(),
            reel: Reel::default(),
            experiment: experiment::Experiment::default(),
            sequence_view: sequence::SequenceView::default(),
            zoomed: false,
            viewpoint: None,
            discovery: None,
            step: StepSize::Beat,
            lang,
            theme,
            presentation: Presentation::default(),
            beside: None,
            suspended_card: None,
            outbox: Vec::new(),
            coursework: Coursework::default(),
            panels: Panels::default(),
            selected: None,
            asked: None,
            why: None,
            lesson_question: None,
            wanted_explanation: Explanation::default(),
            stored_scene: None,
            overlay: None,
            is_link_copied: false,
            notice: None,
            notice_ms_left: 0.0,
            is_notice_after_dialog: false,
            welcome: false,
            filter: Filter::default(),
            message: None,
            followed: None,
            zoom: None,
            more: false,
            assets: AssetCache::default(),
            job: None,
            sync_slices: u32::MAX,
            plain: false,
            has_letter_keys: true,
            conversion: None,
        };
        model.player.jump(model.session.now());
        model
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
        self.playback.report(Report::Interrupted);
        if matches!(msg, Msg::Present(PresentMsg::Advance(_) | PresentMsg::Back(_))) {
            self.close_menu();
        }
        self.clear_lasting_notice(&msg);
        let intercept = self.activity.hooks().intercept;
        let steered = self.steer_result(&msg).or_else(|| self.steer_excursion(&msg));
        if let Some(effects) = steered.or_else(|| intercept(self, &msg)) {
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
            Msg::Act(msg) => (self.activity.hooks().on_act)(self, msg),
            Msg::Run(msg) => self.update_run(msg),
            Msg::Page(msg) => self.update_page(msg),
            Msg::Why(msg) => self.update_why(msg),
            Msg::Viewpoint(msg) => self.update_viewpoint(msg),
            Msg::Sequence(msg) => self.update_sequence(msg),
            Msg::Text(msg) => self.update_text(msg),
            Msg::Link(msg) => self.update_link(msg),
            Msg::Present(msg) => self.update_present(msg),
            Msg::Activity(msg) => msg.dispatch(self),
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

    /// Lets the activity judge the run. Returns an effect if its task has just been solved.
    pub fn judge(&mut self) -> Option<Effect> {
        (self.activity.hooks().judge)(self)
    }

    /// Calls `format` with the localisation context for this run.
    pub fn words<T>(&self, format: impl FnOnce(&Words<'_>) -> T) -> T {
        let names = self.session.names();
        format(&Words { lang: self.lang, mode: self.session.genesis().mode, topics: &names })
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
        self.filter.look(
            &self.session,
            &Words { lang: self.lang, mode: self.session.genesis().mode, topics: &names },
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

    /// Updates the clock and discards the beats, after the cursor has been moved by hand or the run has changed.
    pub fn follow(&mut self) {
        self.player.jump(self.session.now());
        self.reel.clear(&mut self.playback);
        self.filter.reset_if_cut(&self.session);
    }
}

/// Whether a notice disappears by itself. An error does not, nor does a button that the page has nowhere else
/// (WCAG 2.2.1). *Undo* is also in a menu, the branches are in *Inspect*, and the previous run is in *Search*.
fn fades(notice: &Notice) -> bool {
    let is_elsewhere =
        |msg: &Msg| matches!(msg, Msg::Act(ActMsg::Undo | ActMsg::Switch(_)) | Msg::Run(RunMsg::Swap));
    !notice.bad && notice.back.as_ref().is_none_or(|(_, msg)| is_elsewhere(msg))
}
