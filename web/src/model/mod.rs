//! The page's state and its transitions: `Model`, `Msg` and the pure `update`.
//!
//! The model is independent of the browser and returns browser work as [`Effect`]s. Each kind of message has its own
//! module: [`time`] (playback), [`act`] (actions on the cluster), [`run`] (loading and replacing the run), [`page`]
//! (panels and appearance), [`lesson`], [`claims`], [`exercise`], [`compare`], [`navigation`], [`task`],
//! [`link`], [`present`] (presentation mode), [`plan`], [`live`] (real clients) and [`assets`] (texts loaded on demand).
//! [`activity`] tracks what the user is doing, and long-running work is a [`job`].

pub mod act;
pub mod activity;
pub mod assets;
pub mod authoring;
mod beats;
pub mod catalog;
mod cause;
pub mod challenge;
pub mod claims;
pub mod compare;
pub mod course;
pub mod excerpt;
pub mod exercise;
pub mod export;
pub mod filter;
pub mod homework;
pub mod job;
pub mod journey;
pub mod lesson;
pub mod link;
pub mod live;
pub mod message;
pub mod mode;
pub mod msg;
pub mod navigation;
pub mod page;
pub mod plan;
pub mod present;
pub mod round;
pub mod run;
mod split_vote;
pub mod task;
pub mod time;
pub mod viewpoint;
pub mod what_if;
pub mod why;

pub use act::ActMsg;
pub use activity::Activity;
pub use assets::TextMsg;
pub use challenge::ChallengeMsg;
pub use claims::ClaimMsg;
pub use compare::CompareMsg;
pub use exercise::ExerciseMsg;
pub use lesson::LessonMsg;
pub use link::LinkMsg;
pub use live::LiveMsg;
pub use msg::{Effect, Handover, Msg, Notice, Overlay, Popup, Sheet, StepSize, Tab, Theme, WidthClass};
pub use page::PageMsg;
pub use plan::PlanMsg;
pub use present::PresentMsg;
pub use run::RunMsg;
pub use task::TaskMsg;
pub use time::TimeMsg;
pub use viewpoint::ViewpointMsg;
pub use why::WhyMsg;

use crate::address::{Explanation, Page, Place};
use crate::i18n::words::Words;
use crate::i18n::{Lang, t};
use crate::player::Player;
use crate::reel::Reel;
use crate::select::Selection;
use crate::session::Session;
use activity::{StoredRun, Suspended};
use assets::AssetCache;
use filter::Filter;
use job::Job;
use journey::Followed;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::sim::genesis::Genesis;
use kraftscope_core::time::Time;
use mode::Origin;
use plan::PlanState;
use present::Lecture;
use std::rc::Rc;

/// How long a notice is shown, in milliseconds.
const NOTICE_MS: f64 = 9000.0;

/// The page's entire state.
#[derive(Debug)]
pub struct Model {
    /// What the user is doing.
    activity: Activity,
    /// The page that covers the activity.
    pub page: Option<Page>,
    /// The suspended activities, starting with the user's own run.
    suspended: Vec<Suspended>,
    /// The run of the current activity.
    pub session: Session,
    /// The cluster that a lesson card shows beside its own.
    beside: Option<compare::Beside>,
    /// The previous run.
    previous: Option<Session>,
    /// The user's own run, after a link or an abandoned activity has replaced it.
    own_run: Option<StoredRun>,
    /// The playback clock.
    pub player: Player,
    /// The scene and its beats.
    pub reel: Reel,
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
    /// Presentation mode: large type and no side panels.
    pub present: bool,
    /// The state of the presentation.
    pub lecture: Lecture,
    /// The teaching plan that is being presented.
    pub plan: Option<PlanState>,
    /// The current selection.
    pub selected: Option<Selection>,
    /// The event and note number of the row that was clicked last. It is explained for as long as the cursor stays
    /// there.
    pub asked: Option<(StepId, u64)>,
    /// The Why card, if it is open.
    why: Option<why::WhyCard>,
    /// What a link opens as soon as its run has loaded.
    wanted_explanation: Explanation,
    /// The dock's active tab.
    pub tab: Tab,
    /// The dock is open.
    pub dock_open: bool,
    /// The left panel is open.
    pub left_open: bool,
    /// The right panel is open.
    pub right_open: bool,
    /// The window's width class.
    pub room: WidthClass,
    /// The scene of the activity that is being resumed after a reload.
    pub stored_scene: Option<String>,
    /// The panel that covers the stage when it does not fit beside it.
    pub sheet: Option<Sheet>,
    /// The open dialog or menu.
    pub overlay: Option<Overlay>,
    /// The link in the share dialog is on the clipboard.
    pub is_link_copied: bool,
    /// The current notice.
    pub notice: Option<Notice>,
    /// The remaining display time of the notice, in milliseconds.
    notice_ms_left: f64,
    /// The welcome screen is shown.
    pub welcome: bool,
    /// A lesson is shown with the sandbox's tools around it.
    pub tools: bool,
    /// The lesson card that the user left by changing the mode, release or seed.
    pub suspended_card: Option<Place>,
    /// The filter of the Events tab.
    pub filter: Filter,
    /// The message that was opened last; see [`Model::message_card`].
    message: Option<message::MessageCard>,
    /// The record being followed.
    pub followed: Option<Followed>,
    /// The stored progress records, one line per lesson or challenge.
    pub records: Vec<String>,
    /// The homework that the student is working on.
    pub homework: Option<homework::Homework>,
    /// How often a round of questions has been opened. Opening the same address again counts too.
    pub rounds_opened: u32,
    /// The time range that the timeline shows. `None` shows the whole run.
    pub zoom: Option<(Time, Time)>,
    /// Charts also show rarely useful data: routine messages and metrics that never changed.
    pub more: bool,
    /// The assets loaded so far.
    pub assets: AssetCache,
    /// The list of built-in material.
    pub catalog: catalog::Catalog,
    /// The job in progress.
    pub job: Option<Job>,
    /// The number of slices of a job that run synchronously. Without a frame loop, the whole job does.
    pub sync_slices: u32,
    /// The stage shows the simplified view for beginners.
    pub plain: bool,
    /// The cluster before its mode was changed, and the converted cluster.
    origin: Option<Rc<Origin>>,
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
            activity: Activity::Sandbox,
            page: None,
            catalog: catalog::Catalog::default(),
            suspended: Vec::new(),
            previous: None,
            own_run: None,
            player: Player::default(),
            reel: Reel::default(),
            zoomed: false,
            viewpoint: None,
            discovery: None,
            beside: None,
            step: StepSize::Beat,
            lang,
            theme,
            present: false,
            lecture: Lecture::default(),
            plan: None,
            selected: None,
            asked: None,
            why: None,
            wanted_explanation: Explanation::default(),
            tab: Tab::Timeline,
            dock_open: false,
            left_open: false,
            right_open: false,
            room: WidthClass::Wide,
            stored_scene: None,
            sheet: None,
            overlay: None,
            is_link_copied: false,
            notice: None,
            notice_ms_left: 0.0,
            welcome: false,
            tools: false,
            suspended_card: None,
            filter: Filter::default(),
            message: None,
            followed: None,
            records: Vec::new(),
            homework: None,
            rounds_opened: 0,
            zoom: None,
            more: false,
            assets: AssetCache::default(),
            job: None,
            sync_slices: u32::MAX,
            plain: false,
            origin: None,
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
        model.player.playing = true;
        model
    }

    /// Whether the page uses the quiet shell, the minimal interface of the welcome screen and lessons.
    pub fn is_quiet(&self) -> bool {
        self.welcome || (self.activity.lesson().is_some() && !self.tools)
    }

    /// Applies a message and returns the effects for the browser to perform.
    pub fn update(&mut self, msg: Msg) -> Vec<Effect> {
        self.catch_up();
        if self.intercept_in_exercise(&msg) {
            return Vec::new();
        }
        if let Some(effects) = self.intercept_in_what_if(&msg) {
            return effects;
        }
        if self.is_blocked_by_job(&msg) {
            self.tell(Notice { bad: true, ..Notice::good("notice.busy", Vec::new()) });
            return Vec::new();
        }
        let closes_page = navigation::needs_stage(&msg) && self.page.take().is_some();
        let mut effects = match msg {
            Msg::Time(msg) => self.update_time(msg),
            Msg::Act(msg) => self.update_act(msg),
            Msg::Run(msg) => self.update_run(msg),
            Msg::Page(msg) => self.update_page(msg),
            Msg::Why(msg) => self.update_why(msg),
            Msg::Viewpoint(msg) => self.update_viewpoint(msg),
            Msg::Lesson(msg) => self.update_lesson(msg),
            Msg::Challenge(msg) => self.update_challenge(msg),
            Msg::Claim(msg) => self.update_claim(msg),
            Msg::Exercise(msg) => self.update_exercise(msg),
            Msg::Compare(msg) => self.update_compare(msg),
            Msg::Text(msg) => self.update_text(msg),
            Msg::Link(msg) => self.update_link(msg),
            Msg::Task(msg) => self.update_task(msg),
            Msg::Present(msg) => self.update_present(msg),
            Msg::Plan(msg) => self.update_plan(msg),
            Msg::Live(msg) => self.update_live(msg),
        };
        if self.message_card().is_none() {
            self.message = None;
        }
        effects.extend(closes_page.then_some(Effect::Save));
        effects.extend(self.drain_commands());
        self.open_wanted_explanation();
        self.check_goal();
        effects.extend(self.check_level());
        effects
    }

    /// Whether the left panel is visible.
    pub fn shows_left(&self) -> bool {
        !(self.present || self.welcome || self.activity.lesson().is_some())
            && if self.room == WidthClass::Narrow { self.sheet == Some(Sheet::Left) } else { self.left_open }
    }

    /// Whether the right panel is visible.
    pub fn shows_right(&self) -> bool {
        !(self.present || self.is_quiet())
            && if self.room == WidthClass::Wide { self.right_open } else { self.sheet == Some(Sheet::Right) }
    }

    /// Calls `say` with the localisation context for this run.
    pub fn words<T>(&self, say: impl FnOnce(&Words<'_>) -> T) -> T {
        let names = self.session.names();
        say(&Words { lang: self.lang, mode: self.session.genesis().mode, topics: &names })
    }

    /// Ages the notice by `passed` milliseconds. Returns whether it was dismissed.
    pub fn fade(&mut self, passed: f64) -> bool {
        self.notice_ms_left -= passed.min(200.0);
        self.notice_ms_left <= 0.0 && self.notice.take().is_some()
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
    fn refuse(&mut self, what: String) -> Vec<Effect> {
        self.tell(Notice::refusal(what));
        Vec::new()
    }

    /// Shows a notice.
    pub fn tell(&mut self, notice: Notice) {
        self.notice_ms_left = if notice.bad { 3.0 * NOTICE_MS } else { NOTICE_MS };
        self.notice = Some(notice);
    }

    /// Updates the clock after a manual seek, and clears the selection if its target does not exist at the new
    /// position.
    pub fn follow(&mut self) {
        self.player.jump(self.session.now());
        self.reel.clear();
        self.filter.reset_if_cut(&self.session);
    }
}
