//! The user's current activity, and the stack of suspended activities beneath it.
//!
//! The bottom of the stack is the user's own run. Every other activity has its own run, and a [`Rank`].
//! Only this module changes the activity, mainly in `Model::enter`, `Model::leave` and `Model::adopt_run`.
//!
//! Invariant: the stack holds at most one guided activity, apart from an excursion at its top, and never two
//! comparisons in a row, so its depth is at most five.
//!
//! The model knows an activity through the trait [`Activity`]: its `permissions` say what the user may do, its
//! `profile` how the shell shows it, and its `hooks` which steps of the player it replaces. Code that shows or stores
//! an activity's state gets that with `model.activity.get::<State>()`. Other code reads the permissions or the
//! profile.

mod contract;
mod hooks;
mod message;
mod permissions;

pub use contract::{Activity, Profile, Rank, Sandbox, Status};
pub use hooks::{CardScript, Hooks};
pub use message::{ActivityMsg, ErasedMsg, Intent};
pub use permissions::{Act, Explain, Permissions, Seek};

use super::Model;
use super::excursion::Excursion;
use super::panels::Panels;
use crate::run::reel::playlist::Playlist;
use crate::run::session::Session;
use crate::run::variant::beside::Beside;
use kraftscope_core::beats::Subject;
use std::mem;
use std::ops::{Deref, DerefMut};
use std::rc::Rc;

/// The id of the primary button of a card.
pub const MAIN_BUTTON: &str = "lesson-main";
/// The id of a card's heading, which gets the focus when the card opens.
pub const CARD_HEADING: &str = "card-heading";

/// The open activity. Other crates can use and change its state, but only this module can replace it.
#[derive(Debug)]
pub struct OpenActivity(Box<dyn Activity>);

impl OpenActivity {
    pub(super) fn sandbox() -> OpenActivity {
        OpenActivity(Box::new(Sandbox))
    }
}

impl Deref for OpenActivity {
    type Target = dyn Activity;

    fn deref(&self) -> &Self::Target {
        &*self.0
    }
}

impl DerefMut for OpenActivity {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut *self.0
    }
}

/// A run that is not shown.
#[derive(Debug)]
pub struct StoredRun {
    text: Rc<str>,
    /// `None` for a run loaded from browser storage, which is replayed on demand.
    session: Option<Box<Session>>,
}

impl StoredRun {
    fn of(session: Session) -> StoredRun {
        StoredRun { text: session.text().into(), session: Some(Box::new(session)) }
    }

    pub fn into_session(self) -> Option<Session> {
        self.session.map(|session| *session).or_else(|| Session::load(&self.text).ok())
    }
}

/// An activity that resumes when the user leaves the one above it.
#[derive(Debug)]
pub(super) struct Suspended {
    activity: Box<dyn Activity>,
    excursion: Option<Excursion>,
    beside: Option<Beside>,
    playlist: Option<Playlist>,
    /// `None` after a reload if the browser had not stored the run. The displayed run is then kept.
    run: Option<StoredRun>,
    subject: Subject,
    sequence_open: bool,
    left_open: bool,
    right_open: bool,
    dock_open: bool,
}

impl Model {
    /// How the page shows the open activity.
    pub fn profile(&self) -> Profile<'_> {
        self.activity.profile()
    }

    /// Whether the run is a prepared one, and not the user's own or its variants.
    pub fn is_guided(&self) -> bool {
        matches!(self.profile().rank, Rank::Guided | Rank::Excursion)
    }

    /// Whether a lesson, a challenge or an exercise is open, even below an excursion.
    pub(super) fn has_prepared_run(&self) -> bool {
        self.stack().any(|activity| activity.profile().rank == Rank::Guided)
    }

    /// Whether the stage shows several variants of the run.
    pub fn is_comparing(&self) -> bool {
        self.profile().rank == Rank::Comparison
    }

    /// Whether the run is the user's own, and has no real clients.
    pub fn is_private_run(&self) -> bool {
        self.suspended.is_empty() && !self.is_live()
    }

    /// Whether real clients are connected, even while another run is shown.
    pub fn is_live(&self) -> bool {
        self.stack().any(|activity| activity.profile().is_live)
    }

    /// The open activity, and then those beneath it.
    pub fn stack(&self) -> impl Iterator<Item = &dyn Activity> {
        std::iter::once(&*self.activity).chain(self.suspended.iter().rev().map(|below| &*below.activity))
    }

    /// The open activity and its progress, for restoring them after a reload.
    pub fn bookmark(&self) -> Option<String> {
        self.activity.bookmark(self).or_else(|| self.assets.bookmark())
    }

    /// Starts an activity on this run. It suspends the activities that its rank does not replace.
    pub fn enter(&mut self, activity: impl Activity, session: Session) {
        // Interrupting a script would leave its card in an intermediate state.
        self.skip();
        self.forget_welcome();
        let mut shown = Some(StoredRun::of(mem::replace(&mut self.session, session)));
        while self.is_replaced_by(activity.profile().rank) {
            let on_ended = self.activity.hooks().on_ended;
            let Some(below) = self.pop() else { break };
            if let Some(ended) = mem::replace(&mut shown, below).and_then(|run| run.session) {
                on_ended(self, *ended);
            }
        }
        self.push(activity, shown);
        self.overlay = None;
        self.player.loop_range = None;
        self.reset_view();
    }

    /// Restores an activity after a reload. The displayed run belongs to the activity, and the user's own run is in
    /// browser storage.
    pub fn reenter(&mut self, activity: impl Activity) {
        if self.is_guided() {
            self.activity.0 = Box::new(activity);
            self.excursion = None;
            self.beside = None;
            self.reel.playlist = None;
        } else {
            let own = self.own_run.take();
            self.push(activity, own);
        }
        self.welcome = false;
    }

    /// Ends the current activity and resumes the one beneath it, paused. Does nothing at the bottom of the stack.
    pub fn leave(&mut self) {
        self.assets.forget();
        let on_ended = self.activity.hooks().on_ended;
        let Some(run) = self.pop() else { return };
        if let Some(session) = run.and_then(StoredRun::into_session) {
            let ended = mem::replace(&mut self.session, session);
            on_ended(self, ended);
        }
        if self.profile().sidebar.is_some() {
            self.show_left(true);
        }
        self.playback.pause();
        self.reset_view();
        self.follow();
    }

    /// Ends the lesson, challenge or claim, and any comparison above it.
    pub fn leave_guided(&mut self) {
        self.assets.forget();
        while self.has_guided() {
            self.leave();
        }
    }

    /// Ends every activity above the bottom of the stack, but keeps showing the current run. Returns the user's own run,
    /// if it was suspended.
    pub fn adopt_run(&mut self) -> Option<StoredRun> {
        self.playback.lift_limit();
        let subject = self.reel.subject;
        let own = std::iter::from_fn(|| self.pop()).last().flatten();
        self.reel.subject = subject;
        own
    }

    fn is_replaced_by(&self, next: Rank) -> bool {
        match next {
            Rank::Own | Rank::Excursion => false,
            Rank::Guided => self.has_guided(),
            Rank::Comparison => matches!(self.profile().rank, Rank::Comparison | Rank::Excursion),
        }
    }

    fn has_guided(&self) -> bool {
        self.stack().any(|activity| matches!(activity.profile().rank, Rank::Guided | Rank::Excursion))
    }

    /// Suspends the current activity with this run, and closes the panels that the next one does not need.
    fn push(&mut self, next: impl Activity, run: Option<StoredRun>) {
        let Panels { left_open, right_open, dock_open, .. } = self.panels;
        let activity = mem::replace(&mut self.activity.0, Box::new(next));
        self.suspended.push(Suspended {
            activity,
            excursion: self.excursion.take(),
            beside: self.beside.take(),
            playlist: self.reel.playlist.take(),
            run,
            subject: self.reel.subject,
            sequence_open: self.sequence_view.is_open,
            left_open,
            right_open,
            dock_open,
        });
        self.panels.right_open = false;
        self.panels.has_tools = false;
        self.zoomed = false;
        self.reel.subject = Subject::Cluster;
        // Only a what-if continues in the view that it started from.
        self.sequence_view.is_open &= self.profile().rank == Rank::Excursion && self.profile().is_narrated;
        self.sequence_view.hides_values &= self.sequence_view.is_open;
        if self.is_guided() {
            self.panels.dock_open = false;
            // Watching the whiteboard's answers must not discard what the user did with a drawing.
            self.previous.take_if(|run| !run.has_actions_after_drawing());
            self.suspended_card = None;
            self.show_left(self.profile().sidebar.is_some());
        } else {
            self.panels.left_open = false;
            self.panels.phone_panel = None;
        }
    }

    /// Drops the current activity and reopens the panels that it closed. Returns the run of the activity beneath it.
    fn pop(&mut self) -> Option<Option<StoredRun>> {
        let below = self.suspended.pop()?;
        self.panels.right_open = below.right_open;
        self.reel.subject = below.subject;
        self.sequence_view.is_open = below.sequence_open;
        if self.is_guided() {
            self.panels.dock_open = below.dock_open;
        } else {
            self.panels.left_open = below.left_open;
        }
        self.activity.0 = below.activity;
        self.excursion = below.excursion;
        self.beside = below.beside;
        self.reel.playlist = below.playlist;
        Some(below.run)
    }

    /// The run of the activity directly beneath the current one.
    pub fn suspended_session(&self) -> Option<&Session> {
        self.suspended.last()?.run.as_ref()?.session.as_deref()
    }

    /// Gives the user's own run another activity than the sandbox.
    pub fn replace_sandbox(&mut self, activity: impl Activity) {
        let bottom = self.suspended.first_mut().map_or(&mut self.activity.0, |bottom| &mut bottom.activity);
        *bottom = Box::new(activity);
    }

    /// The activity of the user's own run.
    pub fn bottom_mut(&mut self) -> &mut dyn Activity {
        self.suspended.first_mut().map_or(&mut *self.activity, |bottom| &mut *bottom.activity)
    }

    /// The text of the user's own run while another run is shown, for the browser to store.
    pub fn own_text(&self) -> Option<Rc<str>> {
        let suspended = self.suspended.first().and_then(|bottom| bottom.run.as_ref());
        suspended.or(self.own_run.as_ref()).map(|run| Rc::clone(&run.text))
    }

    /// The text of the run that *Sandbox* leads to, and its scene if the run is on the stage.
    pub fn sandbox_run(&self) -> (String, Option<String>) {
        match self.own_text() {
            Some(text) if !self.suspended.is_empty() => (text.to_string(), None),
            _ => (self.session.text(), self.scene_name()),
        }
    }

    /// Restores the user's own run from browser storage.
    pub fn restore_own_run(&mut self, text: String) {
        self.own_run = Some(StoredRun { text: text.into(), session: None });
    }
}
