//! The stack of frames. A frame is an activity and the stage that it drives.
//!
//! The bottom of the stack is the user's own run. Every other activity has its own stage, and a [`Rank`].
//! Only this module changes the activity, mainly in `Model::enter`, `Model::leave` and `Model::adopt_run`.
//!
//! Invariant: the stack holds at most one guided activity, apart from an excursion at its top, and never two
//! comparisons in a row, so its depth is at most five.
//!
//! The model knows an activity through the trait [`Activity`]: its `permissions` say what the user may do, and its
//! `profile` how the shell shows it. Code that shows an activity's state matches the [`OpenActivity`]. Other code reads
//! the permissions or the profile.

mod contract;
mod drive;
mod message;
mod open;
mod permissions;

pub use contract::{Activity, Attempt, Handled, Profile, Rank, Sandbox, Status};
pub(super) use drive::Request;
pub use message::{ActivityMsg, Envelope, Intent};
pub use open::OpenActivity;
pub use permissions::{Act, Explain, Permissions, Seek};

use super::Model;
use super::saved::SavedFrame;
use super::stage::Stage;
use crate::run::playback::Report;
use crate::run::session::Session;
use std::mem;

/// The id of the primary button of a card.
pub const MAIN_BUTTON: &str = "lesson-main";
/// The id of a card's heading, which gets the focus when the card opens.
pub const CARD_HEADING: &str = "card-heading";

/// An activity and its stage. It resumes exactly as it was when the user leaves the frame above it.
#[derive(Debug)]
pub(super) struct Frame {
    activity: OpenActivity,
    stage: Stage,
    /// What a reload restores.
    pub(super) saved: SavedFrame,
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

    /// Whether the only frame above the user's own run is a lesson, a challenge or the like.
    pub fn has_only_guided_frame(&self) -> bool {
        self.suspended.len() == 1 && self.profile().rank == Rank::Guided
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
    pub fn stack(&self) -> impl Iterator<Item = &OpenActivity> {
        std::iter::once(&self.activity).chain(self.suspended.iter().rev().map(|below| &below.activity))
    }

    /// The same activities, to change them.
    pub fn stack_mut(&mut self) -> impl Iterator<Item = &mut OpenActivity> {
        let beneath = self.suspended.iter_mut().rev().map(|below| &mut below.activity);
        std::iter::once(&mut self.activity).chain(beneath)
    }

    /// The stage of the user's own run.
    pub fn own_stage(&self) -> &Stage {
        self.suspended.first().map_or(&self.stage, |bottom| &bottom.stage)
    }

    /// Starts an activity on this run. It suspends the frames that its rank does not replace.
    pub fn enter(&mut self, activity: impl Into<OpenActivity>, session: Session) {
        let activity = activity.into();
        let Profile { rank, is_narrated, sidebar, .. } = activity.profile();
        self.forget_welcome();
        while self.is_replaced_by(rank) {
            self.pop();
        }
        self.welcome &= rank == Rank::Excursion;
        self.playback.pause();
        self.shelf.close_attempt();
        let saved = self.save_frame();
        let mut stage = Stage::of(session);
        stage.panels = self.panels.above(rank);
        // Only a what-if continues in the view that it started from.
        if rank == Rank::Excursion && is_narrated {
            stage.sequence_view.is_open = self.sequence_view.is_open;
            stage.sequence_view.hides_values = self.sequence_view.is_open && self.sequence_view.hides_values;
        }
        let below = self.swap_frame(Frame { activity, stage, saved });
        self.suspended.push(below);
        if self.is_guided() {
            self.suspended_card = None;
            self.show_left(sidebar.is_some());
        }
        self.overlay = None;
        self.reset_view();
    }

    /// Ends the current activity and resumes the one beneath it, paused. Does nothing at the bottom of the stack.
    pub fn leave(&mut self) {
        self.assets.forget();
        if self.pop().is_none() {
            return;
        }
        self.page = None;
        self.playback.report(Report::Jumped);
        // After a reload, a run beneath a lesson is loaded only now.
        if self.restoring.is_some() {
            self.finish_job();
        }
    }

    /// Ends the lesson, challenge or claim, and any comparison above it.
    pub fn leave_guided(&mut self) {
        self.assets.forget();
        while self.has_guided() {
            self.leave();
        }
    }

    /// Ends every activity above the user's own run.
    pub fn leave_all(&mut self) {
        while !self.suspended.is_empty() {
            self.leave();
        }
    }

    /// Ends every activity, and makes the displayed run the user's own. The run that it replaces is kept.
    pub fn adopt_run(&mut self) {
        let Some(below) = self.suspended.pop() else { return };
        let mut shown = self.swap_frame(below);
        while self.pop().is_some() {}
        self.set_own_run_aside();
        shown.stage.succeed(&mut self.stage);
        shown.stage.run_id = self.shelf.new_run_id();
        shown.stage.panels = self.panels.clone();
        shown.stage.excursion = None;
        shown.stage.beside = None;
        shown.stage.reel.playlist = None;
        shown.stage.playback.lift_limit();
        self.stage = shown.stage;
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

    /// Opens a frame, and returns the one that was open.
    fn swap_frame(&mut self, mut frame: Frame) -> Frame {
        frame.stage.succeed(&mut self.stage);
        mem::swap(&mut self.activity, &mut frame.activity);
        mem::swap(&mut self.stage, &mut frame.stage);
        frame
    }

    /// Removes the open frame, unless it is the only one.
    fn pop(&mut self) -> Option<Frame> {
        self.keep_abandoned_run();
        let below = self.suspended.pop()?;
        Some(self.swap_frame(below))
    }

    /// The run of the activity directly beneath the current one.
    pub fn suspended_session(&self) -> Option<&Session> {
        Some(&self.suspended.last()?.stage.session)
    }

    /// The activity of the user's own run.
    pub(crate) fn bottom_mut(&mut self) -> &mut OpenActivity {
        self.suspended.first_mut().map_or(&mut self.activity, |bottom| &mut bottom.activity)
    }

    /// The text of the run that *Sandbox* leads to, and its scene if the run is on the stage.
    pub fn sandbox_run(&self) -> (String, Option<String>) {
        (self.own_stage().text(), if self.suspended.is_empty() { self.scene_name() } else { None })
    }
}
