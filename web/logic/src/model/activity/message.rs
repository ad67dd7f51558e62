//! Carries the messages that activities define.

use crate::address::Place;
use crate::model::saved::SavedPlace;
use crate::model::{Effect, Model, Msg};
use std::any::Any;
use std::fmt::{self, Debug};
use std::rc::Rc;

/// A message that brings its own handler.
pub trait ActivityMsg: ErasedMsg {
    /// Applies the message, and returns the effects for the browser to perform.
    fn apply(self, model: &mut Model) -> Vec<Effect>
    where
        Self: Sized;

    /// What it means to the activity that is open.
    fn intent(&self) -> Intent<'_> {
        Intent::Use
    }

    /// Whether it is refused while a job runs.
    fn waits_for_job(&self, _: &Model) -> bool {
        self.intent() != Intent::Stay
    }
}

/// What a message means to the activity that is open.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Intent<'a> {
    /// It opens or uses an activity.
    Use,
    /// It follows a link to this place.
    Visit(&'a Place),
    /// It restores these frames.
    Restore(&'a SavedPlace),
    /// It runs variants of the cluster.
    Vary,
    /// It ends no excursion and waits for no job.
    Stay,
}

/// Lets [`Msg`] apply and compare a message without knowing its type.
pub trait ErasedMsg: Any {
    /// Applies a copy of the message.
    fn dispatch(&self, model: &mut Model) -> Vec<Effect>;
    /// Whether `other` is the same message.
    fn equals(&self, other: &dyn Any) -> bool;
    /// Prints the message for a native test. In a browser it prints nothing, which keeps `Debug` out of the module.
    fn print(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result;
}

impl<M: ActivityMsg + Clone + Debug + PartialEq> ErasedMsg for M {
    fn dispatch(&self, model: &mut Model) -> Vec<Effect> {
        self.clone().apply(model)
    }

    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(self)
    }

    fn print(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if cfg!(target_arch = "wasm32") { Ok(()) } else { self.fmt(f) }
    }
}

impl Debug for dyn ActivityMsg {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.print(f)
    }
}

impl PartialEq for dyn ActivityMsg {
    fn eq(&self, other: &Self) -> bool {
        self.equals(other)
    }
}

impl<M: ActivityMsg> From<M> for Msg {
    fn from(msg: M) -> Msg {
        Msg::Activity(Rc::new(msg))
    }
}
