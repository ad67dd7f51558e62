//! A part of a run that the user watches up to an ending: a what-if, a consequence, an excerpt or a counterexample.
//!
//! Invariant: the playback controls stay within its bounds, and nothing in its origin changes. Only a Why card
//! leads to an earlier event, to show a cause.
//!
//! A what-if ends with an `Outcome`, which is one more step. A consequence ends with a `Verdict`, which replaces the
//! last caption. Returning from either restores the origin's beat, clock and cards. An excerpt or a counterexample is
//! part of its exercise, so it has no origin and ends with a `Pause`.

use super::{Context, Effect, Model, Msg, PageMsg, PresentMsg, RunMsg, TimeMsg};
use crate::address::Place;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_words::Sign;
use std::rc::Rc;

/// The part of the run that plays, and where it leads.
#[derive(Debug, Default)]
pub struct Excursion {
    /// Where it returns to; `None` if it is part of the open activity.
    pub origin: Option<Origin>,
    /// The part that plays.
    pub bounds: Bounds,
    /// What follows its last beat.
    pub ending: Ending,
    /// Where its beats end, if playback skips from there to the end of its bounds.
    pub skips_from: Option<Position>,
    /// The indicators that the scene hides.
    pub hidden: Rc<Vec<Sign>>,
    /// The node from whose point of view it is shown.
    pub viewpoint: Option<NodeId>,
    /// Set while a call of the JavaScript API moves the cursor.
    pub ignores_bounds: bool,
}

/// The limits of playback.
#[derive(Clone, Copy, Debug, Default)]
pub struct Bounds {
    /// Where it starts; `None` for the cluster's startup.
    pub start: Option<Position>,
    /// The last event; `None` until that is known.
    pub end: Option<StepId>,
}

/// What follows the last beat of an excursion.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Ending {
    /// Playback pauses, and the activity may extend the bounds.
    #[default]
    Pause,
    /// A verdict replaces the caption of the last beat.
    Verdict,
    /// An outcome is one more step.
    Outcome,
}

/// The activity that an excursion has suspended.
#[derive(Debug, Default)]
pub struct Origin {
    /// Its address; `None` for the user's own run.
    pub place: Option<Place>,
    /// The message that opens it, if it is not the frame beneath.
    reopen: Option<Msg>,
    /// The id of the element that gets the focus on return.
    pub focus: Option<&'static str>,
    /// The message that continues it on return.
    pub then: Option<Msg>,
}

impl Origin {
    /// An origin that this message has to open again.
    pub const fn closed(place: Option<Place>, reopen: Option<Msg>) -> Origin {
        Origin { place, reopen, focus: None, then: None }
    }
}

impl Model {
    /// The open activity as the origin of an excursion. `focus` is the id of the element to return to.
    pub fn as_origin(&self, focus: Option<&'static str>) -> Origin {
        Origin { place: self.place_of_activity(), reopen: None, focus, then: None }
    }

    /// Returns to the origin, if there is one.
    pub fn leave_excursion(&mut self) -> Vec<Effect> {
        let origin = self.excursion.as_mut().and_then(|excursion| excursion.origin.take());
        let Some(origin) = origin else { return Vec::new() };
        self.overlay = None;
        self.job = None;
        self.notice = None;
        self.leave();
        if let Some(reopen) = origin.reopen {
            return self.update(reopen);
        }
        self.experiment.resume();
        let mut effects = origin.then.map(|msg| self.update(msg)).unwrap_or_default();
        effects.extend(origin.focus.map(Effect::Focus).into_iter().chain([Effect::Save]));
        effects
    }

    /// Handles the ways back to the origin, and lets the remote step through the excursion instead of the
    /// presentation beneath it. Returns the effects if it has handled the message.
    pub(super) fn steer_excursion(&mut self, msg: &Msg) -> Option<Vec<Effect>> {
        let ending = self.excursion.as_ref().filter(|excursion| excursion.origin.is_some())?.ending;
        let is_over = if ending == Ending::Outcome { self.shows_ending() } else { self.is_at_end() };
        Some(match msg {
            Msg::Page(PageMsg::Return) | Msg::Run(RunMsg::Swap) => {
                self.presentation.lecture.black = false;
                self.leave_excursion()
            }
            Msg::Page(PageMsg::Close) if self.has_nothing_to_close() => self.leave_excursion(),
            Msg::Present(_) if self.presentation.lecture.black => return None,
            // A remote has only two keys, so both ends lead back.
            Msg::Present(PresentMsg::Advance(_)) if is_over => self.leave_excursion(),
            Msg::Present(PresentMsg::Back(_)) if self.is_at_start() => self.leave_excursion(),
            Msg::Present(PresentMsg::Advance(step) | PresentMsg::Back(step)) => {
                self.update(step.clone().into())
            }
            Msg::Present(PresentMsg::Begin) => self.update(TimeMsg::ToStart.into()),
            _ => return None,
        })
    }

    fn has_nothing_to_close(&self) -> bool {
        let has_card = self.message_card().is_some() || self.why.is_some() || self.viewpoint.is_some();
        self.overlay.is_none() && !has_card && !self.may_zoom()
    }

    /// Handles a playback control, and brings the cursor back to a bound that it has crossed.
    pub(super) fn move_within_bounds(&mut self, msg: TimeMsg) -> Vec<Effect> {
        let before = self.session.event();
        let effects = self.update_time(msg);
        let Bounds { start, end } = self.bounds();
        let cursor = self.session.event();
        let first = start.map_or(StepId(0), |start| start.event.min(before));
        let allowed = cursor.min(end.unwrap_or(cursor)).max(first);
        if allowed != cursor && self.job.is_none() {
            self.hold(|model| model.session.seek(allowed));
        }
        effects
    }

    /// Makes playing and stepping stop at the bounds. Returns whether the message needs no further handling.
    pub(super) fn maybe_confine(&mut self, msg: &Msg) -> bool {
        let (Msg::Time(msg), Some(excursion), None) = (msg, &self.excursion, &self.job) else { return false };
        let Some(end) = excursion.bounds.end else { return false };
        match (msg, excursion.ending) {
            (TimeMsg::Back, Ending::Outcome) if self.shows_ending() => {
                self.playback.limit_to(end);
                // Skipping to the outcome plays no beat.
                if self.reel.shot().is_none() {
                    self.previous_beat();
                }
            }
            (TimeMsg::Back, Ending::Outcome | Ending::Verdict) if self.is_at_start() => {}
            (TimeMsg::Forward, Ending::Outcome) if self.is_at_end() => self.watched(),
            (TimeMsg::ToEnd, Ending::Outcome) => {
                self.playback.limit_to(end);
                self.skip();
            }
            _ => return self.confine_to(end, msg),
        }
        true
    }
}

impl Context {
    /// Where the excursion returns to.
    pub fn origin(&self) -> Option<&Origin> {
        self.excursion.as_ref()?.origin.as_ref()
    }

    /// The limits of playback. There are none outside an excursion.
    pub fn bounds(&self) -> Bounds {
        let excursion = self.excursion.as_ref().filter(|excursion| !excursion.ignores_bounds);
        excursion.map(|excursion| excursion.bounds).unwrap_or_default()
    }

    /// Sets the excursion's bounds, and shows its start in this scene.
    pub fn start_excursion(&mut self, subject: Subject, start: Position, end: StepId) {
        self.excursion.get_or_insert_default().bounds = Bounds { start: Some(start), end: Some(end) };
        self.reel.subject = subject;
        self.session.seek(start.event);
        self.follow();
        self.player.jump(start.time);
        self.playback.limit_to(end);
    }

    /// Seeks to the end of the cluster's startup. Seeks to the first event instead if the cluster is not ready by `end`,
    /// or if the scene is the quorum, whose first election is part of the story. Some recordings have their own start.
    pub fn rewind(&mut self, end: StepId) {
        if let Some(start) = self.bounds().start {
            return self.session.seek(start.event);
        }
        self.session.seek(StepId(0));
        let limit = end.min(self.session.end()).0;
        if self.subject() != Subject::Quorum && self.session.until("ready", limit) != Ok(true) {
            self.session.seek(StepId(0));
        }
    }

    /// Lifts the limits of playback, or restores them.
    pub fn ignore_bounds(&mut self, is_ignored: bool) {
        if let Some(excursion) = &mut self.excursion {
            excursion.ignores_bounds = is_ignored;
        }
    }

    /// Whether playback has reached the end of its bounds.
    pub fn is_at_end(&self) -> bool {
        self.bounds().end.is_some_and(|end| self.session.event() >= end) && !self.reel.is_moving()
    }

    /// Whether there is no step of the excursion to go back to.
    pub fn is_at_start(&self) -> bool {
        let Some(Excursion { bounds, ending, .. }) = &self.excursion else { return false };
        let shows_step = *ending == Ending::Outcome && self.reel.shot().is_some();
        !shows_step && bounds.start.is_some_and(|start| self.session.event() <= start.event)
    }

    /// Whether the excursion's ending is on the screen.
    pub fn shows_ending(&self) -> bool {
        self.excursion.as_ref().is_some_and(|excursion| match excursion.ending {
            Ending::Pause | Ending::Verdict => self.is_at_end() && !self.playback.is_playing(),
            Ending::Outcome => self.is_at_end() && self.playback.end().is_none(),
        })
    }

    fn confine_to(&mut self, end: StepId, msg: &TimeMsg) -> bool {
        self.playback.limit_to(end);
        let is_over = self.is_at_end();
        let starts = matches!(msg, TimeMsg::Toggle | TimeMsg::Play) && is_over && !self.playback.is_playing();
        match msg {
            TimeMsg::Forward | TimeMsg::ForwardNotable => return is_over,
            TimeMsg::ToEnd => self.session.seek(end),
            _ if starts || *msg == TimeMsg::ToStart => self.rewind(end),
            _ => return false,
        }
        self.follow();
        if starts {
            self.playback.play()
        } else {
            self.playback.pause()
        }
        true
    }
}
