//! Continuous playback: when it applies, and what it does in each frame.

#[cfg(test)]
mod tests;
mod ticket;

pub use ticket::Ticket;

use super::experiment::{self, Scope};
use super::{Model, Notice, TimeMsg};
use crate::run::flow::ticker::Entry;
use crate::run::flow::{self, Flow};
use crate::run::player::Pace;
use crate::run::reel::Reel;
use crate::run::sending;
use kraftscope_core::beats::Position;
use kraftscope_core::id::StepId;
use kraftscope_scenes::Transit;
use std::rc::Rc;

/// Turning points are looked for after this many milliseconds. Those in between share their sentences.
const TELLING_MS: f64 = 300.0;
/// The page around the picture is drawn after this many milliseconds, and sooner while it shows the cluster's details.
const DRAWING_MS: f64 = 2000.0;
const DETAILED_DRAWING_MS: f64 = 250.0;
/// The caption has room for this many turning points, except on the first screen, which shows one at a time.
const CAPTION_ROOM: usize = 3;
/// A run that nobody attends to pauses after this many milliseconds.
const UNATTENDED_MS: f64 = 600_000.0;

impl Model {
    /// Whether *Play* would run the cluster continuously. Lessons, challenges and classes play beat by beat.
    pub fn has_continuous_pace(&self) -> bool {
        let is_chosen = match self.player.pace {
            Pace::Continuous(_) => !self.player.reduces_motion,
            Pace::Beats(_) => false,
            Pace::Constant(_) => return false,
        };
        // The first screen finishes the beat that its keyframes have begun.
        let is_open =
            if self.welcome { !self.reel.is_moving() } else { self.activity.scope() == Some(Scope::Free) };
        let is_free = is_open
            && self.playback.end().is_none()
            && self.followed.is_none()
            && self.presentation.plan.is_none();
        ((is_chosen && is_free) || self.player.loop_range.is_some())
            && self.session.has_story()
            && self.viewpoint.is_none()
            && !self.shows_sequence()
    }

    /// Whether the cluster runs continuously.
    pub fn flows(&self) -> bool {
        self.playback.is_playing() && !self.playback.is_stepping() && self.has_continuous_pace()
    }

    /// Whether the beat player, rather than a clock, is driving the run.
    pub fn plays_beats(&self) -> bool {
        let by_choice = self.player.pace.has_beats() && self.player.loop_range.is_none();
        self.playback.is_stepping()
            || (self.playback.is_playing() && by_choice && !self.has_continuous_pace())
    }

    /// The state of continuous playback, while it runs.
    fn running_flow(&self) -> Option<&Flow> {
        self.flow.as_deref().filter(|flow| self.flows() && flow.continues_at(self.position()))
    }

    /// The messages to draw, unless the picture belongs to a beat or to another pace.
    pub fn transits(&self) -> Option<Vec<Transit>> {
        if let Some(flow) = self.running_flow() {
            return Some(flow.clock.transits());
        }
        if !self.has_continuous_pace()
            || self.reel.shot().is_some()
            || self.shows_events()
            || self.job.is_some()
        {
            return None;
        }
        let key = (self.session.past(), self.session.event(), self.subject());
        let known = &mut *self.news_at_rest.borrow_mut();
        known.take_if(|(own, _)| *own != key);
        let (_, hops) =
            known.get_or_insert_with(|| (key, flow::news_in_flight(&self.session, self.subject())));
        Some(flow::at_rest(hops, self.position().time))
    }

    /// How many times faster than real time a long wait runs, if it does.
    pub fn hurry(&self) -> Option<u32> {
        let hurry = self.running_flow()?.clock.hurry();
        (hurry >= 2.0).then(|| 1 << hurry.log2() as u32)
    }

    /// The position of the result that the caption states.
    pub fn passed_result(&self) -> Option<Position> {
        self.running_flow()?.ticker.entries().rev().find_map(|entry| match entry {
            Entry::Result(at, ..) => Some(*at),
            Entry::Actions(..) | Entry::Points(_) => None,
        })
    }

    /// Starts continuous playback before its first frame, so that an action at this moment gets its caption.
    pub(super) fn prepare_flow(&mut self) {
        if self.flows() {
            self.flow = Some(self.take_flow());
        }
    }

    /// The state of continuous playback, or a new one if it cannot continue at the cursor.
    fn take_flow(&mut self) -> Box<Flow> {
        let position = self.position();
        let room = if self.welcome { 1 } else { CAPTION_ROOM };
        let known = self.flow.take().filter(|flow| flow.continues_at(position));
        known.unwrap_or_else(|| Box::new(Flow::new(&self.session, self.subject(), position, room)))
    }

    /// Advances by `wall` milliseconds. Returns whether the page must be redrawn.
    pub(super) fn pass_flow(&mut self, wall: f64, go_on: &dyn Fn() -> bool) -> bool {
        let wall = Reel::scaled(wall, 1.0);
        let hurry = self.hurry();
        self.context.stage.reel.clear(&mut self.context.stage.playback);
        let mut has_news = self.running_flow().is_none();
        let mut flow = self.take_flow();
        let limit = flow.look_ahead(&self.session, self.subject(), go_on);
        let is_unsettled = experiment::awaits_result(self);
        if !self.is_pointing_at_message && !experiment::has_menu(self) {
            flow.clock.advance(wall * self.player.pace.factor(), limit, is_unsettled);
            has_news |= self.roll_to_clock(&mut flow);
        }
        self.session.follow_story();
        flow.untold_ms += wall;
        if flow.untold_ms >= TELLING_MS || self.has_untold_actions(&flow) {
            has_news |= self.tell_turning_points(&mut flow);
            if self.welcome {
                has_news |= self.follow_welcome(&mut flow);
            }
        }
        has_news |= flow.ticker.advance(wall, is_unsettled && flow.standing.stops.is_empty());
        flow.undrawn_ms += wall;
        flow.unattended_ms += wall;
        let has_details = self.shows_dock() || self.shows_right();
        has_news |= flow.undrawn_ms >= if has_details { DETAILED_DRAWING_MS } else { DRAWING_MS };
        if has_news {
            flow.undrawn_ms = 0.0;
        }
        if flow.unattended_ms >= UNATTENDED_MS && !self.presentation.is_on {
            flow.unattended_ms = 0.0;
            self.playback.pause();
            self.notify(
                Notice::good("notice.unattended", Vec::new())
                    .with_button("notice.unattended.play", TimeMsg::Play),
            );
        }
        self.flow = Some(flow);
        self.repeat_loop();
        self.report_move();
        has_news || hurry != self.hurry() || !self.playback.is_playing()
    }

    /// Moves the cursor to the clock's time. Returns whether it has passed a result.
    fn roll_to_clock(&mut self, flow: &mut Flow) -> bool {
        let time = flow.clock.time();
        let rest = experiment::next_result(self, time);
        if let Some(rest) = rest {
            self.session.roll_until(rest.event, rest.time, || true);
            self.player.jump(rest.time);
            self.tell_turning_points(flow);
            if let Some(report) = experiment::report_at_cursor(self) {
                flow.ticker.add(Entry::Result(rest, self.lang, report));
            }
        }
        self.session.roll_until(StepId(u64::MAX), time, || true);
        self.player.jump(time);
        rest.is_some()
    }

    /// Keeps the first screen's story going. Returns whether its line between turning points has changed.
    fn follow_welcome(&mut self, flow: &mut Flow) -> bool {
        self.restart_controller();
        let line = Some(self.steady_caption(Some(flow)));
        std::mem::replace(&mut flow.steady_line, line) != flow.steady_line
    }

    fn has_untold_actions(&self, flow: &Flow) -> bool {
        let mut latest = self.session.interventions().iter().rev().map(|done| done.event);
        latest.find(|event| *event <= self.session.event()).is_some_and(|event| event > flow.told.event)
    }

    /// Adds what has happened since the last call to the caption. Returns whether the caption has changed.
    fn tell_turning_points(&mut self, flow: &mut Flow) -> bool {
        let now = self.position();
        let since = std::mem::replace(&mut flow.told, now);
        flow.untold_ms = 0.0;
        let mut entries = Vec::new();
        let actions = self.session.shown_interventions().iter();
        // A record is motion, not a sentence, except for the visitor's own order.
        let is_told = |action| self.has_plain_words() || !sending::is_send(action);
        let actions = Vec::from_iter(
            actions
                .filter(|done| since.event < done.event && done.event <= now.event && is_told(done.action)),
        );
        // What was news before another fault would contradict the picture.
        if actions.iter().any(|done| done.action.is_fault()) {
            flow.ticker.clear();
        }
        for moment in actions.chunk_by(|one, next| one.time == next.time) {
            entries.push(Entry::Actions(moment[0].time, moment.iter().map(|done| done.action).collect()));
        }
        let passage = self.session.passage_between([since, now]).map(Rc::unwrap_or_clone).unwrap_or_default();
        entries.extend((!passage.points.is_empty()).then(|| Entry::Points(passage.clone())));
        entries.retain(|entry| self.entry_caption(entry).is_some());
        let has_news = !entries.is_empty();
        if has_news {
            flow.clock.linger();
        }
        entries.into_iter().for_each(|entry| flow.ticker.add(entry));
        flow.standing = passage;
        has_news
    }
}
