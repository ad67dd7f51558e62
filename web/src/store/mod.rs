//! The store owns the model and the screens. It dispatches messages, performs their effects in the browser, and triggers renders.
//!
//! In each animation frame the player advances virtual time and steps the session, and the subscribers draw whatever
//! moves. The page is re-rendered only if the session's event has changed.
//!
//! State that changes with time alone belongs in `Store::needs_frames`. In a large cluster, building the view, each
//! stage of taking a snapshot, and rendering are too slow to share a frame, so playback spreads them over several.

mod commands;
mod jobs;
pub mod router;
pub mod saving;
mod speech;
pub mod startup;
mod ticks;
mod viewpoint;
mod words;
mod workers;

use crate::address::{Address, Place};
use crate::browser::clock;
use crate::i18n::{Lang, tr};
use crate::input::keys::{self, Press};
use crate::model::activity::Intent;
use crate::model::job::SYNC_SLICES;
use crate::model::{Effect, Model, Msg, PageMsg, PresentMsg, Tab, TextMsg, Theme};
use crate::platform::frame::{FrameTimes, Frames, Layout, Tick};
use crate::platform::speaker::SpeakerWindow;
use crate::platform::{dom, files, frame_loop, history, keyboard};
use crate::run::announcer::Announcer;
use crate::screens::{AppMsg, Input, Screens, audience};
use crate::{links, platform, storage};
use gloo_timers::callback::Timeout;
use router::Router;
use startup::{Opening, width_class};
use std::cell::{Cell, Ref, RefCell};
use std::fmt;
use std::rc::Rc;
use yew::Callback;

/// The time budget for events, in milliseconds per frame.
const EVENTS_PER_FRAME: f64 = 7.0;
/// The budget while beats play, measured from the start of the page's own work. The rest of the frame is needed to draw
/// the scene.
const BEATS_PER_FRAME: f64 = 2.5;
/// While beats play, a frame that has taken this many milliseconds leaves drawing the page to the next one.
const BUSY_FRAME: f64 = 2.0;
/// The maximum delay before a user action is saved, in milliseconds.
const MAX_SAVE_DELAY_MS: f64 = 500.0;

/// Runs an export that draws pictures, given its format and a handout's HTML. It needs the layers above the store.
pub type Draw = fn(&Rc<Store>, &str, &str);

/// The single owner of the page's state.
pub struct Store {
    export: Draw,
    model: RefCell<Model>,
    screens: RefCell<Screens>,
    draw: RefCell<Callback<()>>,
    draw_progress: RefCell<Callback<()>>,
    /// Continues a job between two frames.
    job_timer: RefCell<Option<Timeout>>,
    /// Sends the message of the latest `Command::Debounce`.
    debounce_timer: RefCell<Option<Timeout>>,
    /// The page has been rendered since a job last ran.
    is_rendered: Cell<bool>,
    beliefs: RefCell<viewpoint::BeliefCache>,
    /// The subscribers that draw each frame.
    pub frames: Frames,
    /// The subscribers for the second cluster of a lesson's card.
    pub beside_frames: Frames,
    /// The durations of recent frames.
    pub frame_times: FrameTimes,
    /// The start of the current frame. Like all times here, it is in milliseconds since navigation.
    frame_time: Cell<f64>,
    /// The start and the end of the frame that is being measured; 0 before the first frame.
    frame_began: Cell<f64>,
    frame_ended: Cell<f64>,
    /// The end of the first render; 0 until then.
    first_render_time: Cell<f64>,
    has_unsaved_changes: Cell<bool>,
    /// The last frame was too busy to draw the page, so this one does.
    has_deferred_render: Cell<bool>,
    /// The number of frames since a large cluster was last laid out.
    layout_age: Cell<u32>,
    /// The time at which the run is next saved.
    next_save_time: Cell<f64>,
    /// The next frame paints the result of a user action, and leaves saving to the frame after it.
    is_save_deferred: Cell<bool>,
    workers: RefCell<Vec<workers::Running>>,
    router: Router,
    run_slot: RefCell<storage::RunSlot>,
    speaker: RefCell<Option<SpeakerWindow>>,
    lecture_began: Cell<f64>,
    message_before_mount: RefCell<Option<Msg>>,
    /// Dispatched once the initial content has loaded.
    message_at_mount: RefCell<Option<Msg>>,
    /// A download has failed, so the page mounts without waiting for its initial content.
    has_failed_download: Cell<bool>,
    /// Assets are fetched synchronously.
    fetch_sync: Cell<bool>,
    announcer: RefCell<Announcer>,
    /// Set until the whole language file has loaded.
    missing_words: RefCell<Option<words::MissingWords>>,
}

impl fmt::Debug for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Store")
    }
}

impl Store {
    /// Creates the store from the URL, or from the state stored in this browser. `words` is the language's file;
    /// without it, call `Store::fetch_words`.
    pub fn open(lang: Lang, words: Option<String>, export: Draw) -> Store {
        // The loader has already chosen the theme, from storage or at the request of an embedding page.
        let theme = dom::root_value("data-theme").unwrap_or_default();
        let (opening, screens, run_slot) = startup::open(lang, Theme::of(&theme));
        let store = Store::of(opening, screens, run_slot, export);
        store.missing_words.replace(words.is_none().then(words::MissingWords::default));
        store.model.borrow_mut().sync_slices = SYNC_SLICES;
        if let Some(words) = words {
            store.model.borrow_mut().update(TextMsg::Loaded(crate::i18n::file(lang), words).into());
        }
        if let Some(playback) = platform::welcome::playback() {
            store.model.borrow_mut().continue_welcome(playback);
        }
        store.apply_appearance();
        store
    }

    pub(crate) fn of(opening: Opening, screens: Screens, run_slot: storage::RunSlot, export: Draw) -> Store {
        let Opening { model, message_before_mount, message_at_mount } = opening;
        Store {
            export,
            router: Router::at_start(&model),
            screens: RefCell::new(screens),
            model: RefCell::new(model),
            draw: RefCell::new(Callback::noop()),
            draw_progress: RefCell::default(),
            job_timer: RefCell::default(),
            debounce_timer: RefCell::default(),
            beliefs: RefCell::default(),
            is_rendered: Cell::new(false),
            frames: Frames::default(),
            beside_frames: Frames::default(),
            frame_times: FrameTimes::default(),
            frame_time: Cell::new(clock()),
            frame_began: Cell::new(0.0),
            frame_ended: Cell::new(0.0),
            first_render_time: Cell::new(0.0),
            has_unsaved_changes: Cell::new(false),
            has_deferred_render: Cell::new(false),
            layout_age: Cell::new(0),
            next_save_time: Cell::new(0.0),
            is_save_deferred: Cell::new(false),
            workers: RefCell::default(),
            run_slot: RefCell::new(run_slot),
            speaker: RefCell::new(None),
            lecture_began: Cell::new(0.0),
            message_before_mount: RefCell::new(message_before_mount),
            message_at_mount: RefCell::new(message_at_mount),
            has_failed_download: Cell::new(false),
            fetch_sync: Cell::new(false),
            announcer: RefCell::default(),
            missing_words: RefCell::default(),
        }
    }

    /// Takes the model and the screens back from a store that has rendered them.
    #[cfg(test)]
    pub(crate) fn swap_state(&self, model: &mut Model, screens: &mut Screens) {
        std::mem::swap(model, &mut self.model.borrow_mut());
        std::mem::swap(screens, &mut self.screens.borrow_mut());
    }

    /// Borrows the model for rendering.
    pub fn model(&self) -> Ref<'_, Model> {
        self.model.borrow()
    }

    /// Borrows the screens for rendering.
    pub(crate) fn screens(&self) -> Ref<'_, Screens> {
        self.screens.borrow()
    }

    /// Lets `work` modify the model, then re-renders.
    pub fn with<T>(&self, work: impl FnOnce(&mut Model) -> T) -> T {
        let result = work(&mut self.model.borrow_mut());
        self.redraw();
        result
    }

    /// Registers the callback that triggers a render.
    pub(crate) fn on_change(&self, draw: Callback<()>) {
        *self.draw.borrow_mut() = draw;
    }

    /// Records that rendering has finished, which ends the frame.
    pub(crate) fn drawn(self: &Rc<Self>) {
        let store = Rc::clone(self);
        keyboard::after_render(move || store.follow_render());
        frame_loop::wake();
        self.frame_ended.set(clock());
        if self.first_render_time.get() == 0.0 {
            self.first_render_time.set(clock());
            platform::js::ready();
        }
    }

    /// Milliseconds from navigation to the first frame.
    pub(crate) const fn opened(&self) -> f64 {
        self.first_render_time.get()
    }

    /// Applies a message and performs its effects.
    pub fn dispatch(self: &Rc<Self>, msg: AppMsg) {
        let Some(msg) = self.defer_for_words(msg) else { return };
        self.feed(Input::Message(msg));
        self.has_unsaved_changes.set(true);
        self.redraw();
    }

    /// Like `dispatch`, but synchronous: any assets that the message needs are fetched before this returns.
    pub(crate) fn dispatch_now(self: &Rc<Self>, msg: Msg) {
        self.fetch_sync.set(true);
        self.dispatch(msg.into());
        self.fetch_sync.set(false);
        self.with(|model| model.work(|| true));
    }

    fn open_notes(self: &Rc<Self>) {
        if self.speaker.borrow().is_some() {
            return;
        }
        let keys = Rc::clone(self);
        let title = tr(self.model().lang, "notes.title");
        let opened = SpeakerWindow::open(&title, move |press| keys.press(press));
        if opened.is_none() {
            self.dispatch(PresentMsg::NotesRefused.into());
        }
        *self.speaker.borrow_mut() = opened;
    }

    /// The element for the speaker's notes, if that window is open.
    pub(crate) fn notes_place(&self) -> Option<web_sys::Element> {
        self.speaker.borrow().as_ref().map(|speaker| speaker.root().clone())
    }

    /// The start time of the presentation, on the frame clock.
    pub(crate) const fn lecture_began(&self) -> f64 {
        self.lecture_began.get()
    }

    /// Handles a key press. Returns whether it matched a shortcut.
    fn press(self: &Rc<Self>, press: &Press<'_>) -> bool {
        if press.is_character() && !self.model().has_letter_keys {
            return false;
        }
        let is_presenting = self.model().presentation.is_on;
        let is_page = self.model().page.is_some() || !self.model().permissions().shortcuts;
        let msg = if is_page { keys::message_on_page(*press) } else { keys::message(*press, is_presenting) };
        let msg = audience::key_message(*press, &self.model()).or(msg.map(AppMsg::from));
        let msg = msg.or_else(|| self.screens().plan.key_message(*press, &self.model()));
        let msg = self.screens().whiteboard.key_message(*press, &self.model()).or(msg);
        let taken = msg.is_some();
        if let Some(msg) = msg {
            self.dispatch(msg);
        }
        taken
    }

    /// The link to the run at its cursor.
    pub(crate) fn link(&self) -> String {
        let model = self.model.borrow();
        links::link(
            &Address {
                scene: model.view_name(),
                explanation: model.explanation(),
                ..Place::Run(model.text()).into()
            }
            .to_string(),
        )
    }

    fn redraw(&self) {
        frame_loop::wake();
        let draw = self.draw.borrow().clone();
        draw.emit(());
    }

    /// Applies the language, theme and presentation mode to the document.
    pub(crate) fn apply_appearance(&self) {
        let model = self.model.borrow();
        dom::set_root("lang", model.lang.tag());
        dom::set_root("data-theme", if model.theme == Theme::Auto { "" } else { model.theme.name() });
        dom::set_root("data-present", if model.presentation.is_on { "true" } else { "" });
        if !model.presentation.is_on {
            self.lecture_began.set(0.0);
        } else if self.lecture_began.get() == 0.0 {
            self.lecture_began.set(clock());
        }
    }

    /// Starts the frame loop, listens for keys and URL changes, and calls `mount` once the initial content has loaded
    /// or a download has failed.
    pub(crate) fn run(self: &Rc<Self>, mount: fn(Rc<Store>)) {
        let store = Rc::clone(self);
        frame_loop::run(move |wall, has_slept| {
            if has_slept {
                store.frame_time.set(wall);
                store.frame_began.set(0.0);
            }
            // Until a pending render has removed the picture, the frame would still draw it.
            if store.model().shows_sequence() {
                keyboard::catch_up();
            }
            store.frame(wall);
            if store.needs_frames() {
                frame_loop::wake();
            }
        });
        let store = Rc::clone(self);
        keyboard::on_key(move |press| store.press(press));
        let store = Rc::clone(self);
        dom::on_resize(move || {
            let width_class = width_class();
            if store.model().panels.width != width_class {
                store.dispatch(PageMsg::WidthClass(width_class).into());
            }
        });
        let store = Rc::clone(self);
        history::on_change(move || store.dispatch(store.router.follow().into()));
        let store = Rc::clone(self);
        history::on_entry_change(move || {
            if store.router.has_same_url() {
                store.dispatch(store.router.follow().into());
            }
        });
        let store = Rc::clone(self);
        files::on_leave(move || store.save_on_leave());
        let store = Rc::clone(self);
        files::on_visibility_change(move || store.save_on_hide());
        let store = Rc::clone(self);
        crate::platform::areas::on_change(move || {
            store.feed(Input::Storage);
            store.redraw();
        });
        let store = Rc::clone(self);
        files::on_failed_download(move || {
            store.has_failed_download.set(true);
            store.redraw();
        });
        let store = Rc::clone(self);
        self.on_change(Callback::from(move |()| {
            if store.has_failed_download.get() || !store.model().assets.is_waiting() {
                store.on_change(Callback::noop());
                if let Some(msg) = store.message_at_mount.take() {
                    // A page from the URL already has its history entry.
                    if matches!(msg.intent(), Some(Intent::Visit(_))) {
                        store.router.begin();
                    }
                    store.dispatch(msg.into());
                }
                // The screens load their own state with their first input.
                store.feed(Input::Storage);
                mount(Rc::clone(&store));
                store.prepare_search();
            }
        }));
        match self.message_before_mount.take() {
            Some(msg) => {
                self.router.begin();
                self.dispatch(msg.into());
            }
            None => self.redraw(),
        }
    }

    /// Whether anything changes with time alone.
    fn needs_frames(&self) -> bool {
        self.model().is_in_motion()
            || self.router.is_behind()
            || self.speaker.borrow().is_some()
            || (self.has_unsaved_changes.get() && self.keeps_run())
    }

    /// Advances the page to `wall` milliseconds since navigation, and draws it.
    pub fn frame(self: &Rc<Self>, wall: f64) {
        if self.speaker.borrow().as_ref().is_some_and(SpeakerWindow::is_closed) {
            self.dispatch(PresentMsg::NotesClosed.into());
        }
        if self.frame_began.get() > 0.0 {
            self.frame_times.add((self.frame_ended.get() - self.frame_began.get()).max(0.0));
        }
        self.frame_began.set(wall);
        if self.catches_up() {
            return;
        }
        let passed = wall - self.frame_time.replace(wall);
        if self.job_frame(wall) {
            return self.save_if_due(wall);
        }
        let solved = self.model.borrow_mut().judge();
        let is_solved = solved.is_some();
        if let Some(Effect::Progress(record)) = solved {
            self.screens.borrow_mut().records.save(record, &mut self.model.borrow_mut());
        }
        let is_deferred = self.has_deferred_render.take();
        let (changed, layout) = {
            let mut model = self.model.borrow_mut();
            model.player.reduces_motion = dom::prefers_reduced_motion();
            let worked = model.work(|| clock() - wall < jobs::WORK_PER_FRAME);
            let is_copying = model.session.continue_snapshot();
            let flows = model.flows();
            let layout = (!flows).then(|| self.choose_layout(&model, is_copying));
            let for_beats = if is_deferred || is_copying || layout == Some(Layout::Renewed) {
                0.0
            } else {
                BEATS_PER_FRAME
            };
            let has_slices = model.plays_beats() || flows;
            let until = if has_slices { clock() + for_beats } else { wall + EVENTS_PER_FRAME };
            let happened = model.pass(passed, || clock() < until);
            let found = model.panels.tab == Tab::Events && model.panels.dock_open && model.search_events();
            let faded = model.fade(passed);
            let checked = model.continue_checks(|| clock() - wall < jobs::CHECKS_PER_FRAME);
            let layout = layout.unwrap_or_else(|| {
                self.choose_running_layout(is_deferred || clock() - wall > BUSY_FRAME / 2.0)
            });
            (worked || happened || found || faded || checked || is_solved, layout)
        };
        let has_news = self.feed(Input::Frame(wall));
        let tick = self.tick(wall);
        // A paused picture stays on the screen, so it must be exact.
        let tick = if tick.playing { Tick { layout, ..tick } } else { tick };
        self.frames.show(&tick);
        self.show_beside(&tick);
        self.frame_ended.set(clock());
        if changed {
            self.has_unsaved_changes.set(true);
        }
        let is_late = clock() - wall > BUSY_FRAME || self.model().session.is_large();
        let is_busy = is_late
            && self.model().playback.is_playing()
            && (self.model().plays_beats() || self.model().flows());
        if is_deferred || ((changed || has_news) && !is_busy) {
            self.redraw();
        } else {
            self.has_deferred_render.set(changed || has_news);
        }
        self.save_if_due(wall);
    }
}
