//! How the model calls the open activity, and how the activity requests what needs the whole model.
//!
//! An activity's method has `&mut self` and the [`Context`]. It cannot enter or leave a frame, or run a step of the
//! player that reports back to it, so it requests these. They run in order as soon as the method has returned, and
//! therefore always find the activity in its place and up to date.

use super::{Activity, Handled};
use crate::activities::{challenge, what_if};
use crate::model::{Context, Effect, Model, Msg};
use kraftscope_core::world::action::Action;
use std::{fmt, mem};

/// A step on the whole model.
type Step = dyn FnOnce(&mut Model) -> Vec<Effect>;

/// A step that waits until the activity's method has returned.
pub(in crate::model) struct Request(Box<Step>);

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Request")
    }
}

impl Context {
    /// Requests a step that has no effects.
    pub(crate) fn request(&mut self, step: impl FnOnce(&mut Model) + 'static) {
        self.request_effects(|model| {
            step(model);
            Vec::new()
        });
    }

    /// Requests a step, and passes on its effects.
    pub(crate) fn request_effects(&mut self, step: impl FnOnce(&mut Model) -> Vec<Effect> + 'static) {
        self.requests.push(Request(Box::new(step)));
    }

    /// Passes on an effect, after those of the earlier requests.
    pub(crate) fn emit(&mut self, effect: Effect) {
        self.request_effects(|_| vec![effect]);
    }
}

impl Model {
    /// Runs the steps that the activity has just requested, and returns their effects.
    pub(crate) fn run_requests(&mut self) -> Vec<Effect> {
        let mut effects = Vec::new();
        // A step can call the activity again, and that call's requests run before the next step.
        for Request(step) in mem::take(&mut self.context.requests) {
            effects.extend(step(self));
        }
        effects
    }

    /// Calls a method of the open activity, and runs its requests.
    pub(in crate::model) fn drive(
        &mut self,
        call: impl FnOnce(&mut dyn Activity, &mut Context),
    ) -> Vec<Effect> {
        call(&mut *self.activity, &mut self.context);
        self.run_requests()
    }

    /// Shows the activity a message before the model refuses or applies it. Returns the effects if it is handled.
    pub(in crate::model) fn offer_to_activity(&mut self, msg: &Msg) -> Option<Vec<Effect>> {
        if let Some(effects) = what_if::divert_touch(self, msg) {
            return Some(effects);
        }
        let handled = self.activity.intercept(&mut self.context, msg);
        let effects = self.run_requests();
        (handled == Handled::Yes).then_some(effects)
    }

    /// Performs the actions in the way of the open activity.
    pub(crate) fn act(&mut self, actions: &[Action]) {
        if !what_if::maybe_divert_actions(self, actions) {
            self.drive(|activity, cx| activity.act(cx, actions.to_vec()));
        }
    }

    /// Lets a challenge judge the run. Returns an effect if it has just been solved.
    pub fn judge(&mut self) -> Option<Effect> {
        challenge::judge(self)
    }
}
