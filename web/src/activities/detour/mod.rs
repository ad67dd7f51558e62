//! Detours: the answer to a "what if?" in a lesson or a presentation.
//!
//! A detour suspends the activity and plays a changed copy of its run, beat by beat, up to an outcome. A further
//! what-if adds to the same detour. Invariant: nothing beneath a detour changes, and the page's address and stored state
//! remain those of the suspended activity.

mod offers;
mod outcome;
mod premise;
mod route;
mod script;
#[cfg(test)]
mod tests;
mod variation;
pub mod view;

pub use premise::Premise;

use crate::activities::exercise::plain;
use crate::activities::lesson::{LessonState, MAIN_BUTTON};
use crate::activities::present::PresentMsg;
use crate::address::Place;
use crate::i18n::caption::{self, Caption};
use crate::i18n::{capital, t, tr};
use crate::model::activity::SuspendedView;
use crate::model::{ActMsg, Activity, Effect, LinkMsg, Model, Msg, Overlay, PageMsg, RunMsg, TimeMsg};
use crate::run::session::Session;
use kraftscope_core::beats::{Beat, Position};
use kraftscope_core::id::StepId;
use kraftscope_core::sim::action::Action;
use kraftscope_tutorials::{Sign, Syllabus};
use offers::Situation;
use premise::Change;
use route::Route;
use script::Script;
use std::rc::Rc;

/// The element id of a detour's caption.
const CAPTION: &str = "detour-caption";
/// The longest run, in events, that is repeated on another cluster while the user waits.
const MAX_REPEATED_EVENTS: u64 = 50_000;
/// What a detour shows even if the card hides it, because faults and writes make no sense without it.
const REVEALED: [Sign; 5] = [Sign::Brokers, Sign::Acks, Sign::Isr, Sign::Sessions, Sign::Controller];

/// Messages for detours.
#[derive(Clone, Debug, PartialEq)]
pub enum DetourMsg {
    /// Pause, and list every what-if.
    List,
    /// Start a detour with this what-if, or add it to the current one.
    Suppose(Box<Premise>),
    /// Return to where the detour began.
    Return,
}

/// The what-ifs of a moment.
#[derive(Debug, Default)]
pub struct Offers {
    /// The two or three that fit best.
    pub suggested: Vec<Premise>,
    /// All of them.
    pub all: Vec<Premise>,
}

/// A detour on the stage.
#[derive(Debug)]
pub struct DetourState {
    route: Route,
    /// The sentences that follow the last beat.
    outcome: Vec<String>,
    pub(crate) origin: Origin,
    view: SuspendedView,
}

/// What a detour keeps from the activity beneath it.
#[derive(Debug)]
pub(crate) struct Origin {
    pub(crate) place: Option<Place>,
    pub(crate) bookmark: Option<String>,
    /// The text of its run.
    pub(crate) text: String,
    pub(crate) hidden: Rc<Vec<Sign>>,
    syllabus: Rc<Syllabus>,
    /// The number that the page showed for the card.
    card: Option<usize>,
}

impl DetourState {
    /// Where playback starts, and the event at which it ends.
    pub(crate) const fn bounds(&self) -> (Position, StepId) {
        (self.route.start, self.route.end)
    }
}

impl Model {
    /// Whether the page offers what-ifs. A student gets none that could answer a question or solve a task.
    pub fn offers_detours(&self) -> bool {
        if self.page.is_some() || self.shows_slide() || self.job.is_some() || self.session.is_fed() {
            return false;
        }
        match &self.activity {
            Activity::Detour(_) => true,
            Activity::Lesson(_) if self.presentation.is_on => true,
            Activity::Lesson(lesson) => lesson.now().goal.is_none() && !self.awaits_answer(lesson),
            Activity::Sandbox | Activity::Home | Activity::Challenge(_) | Activity::Claim(_) => {
                self.presentation.is_on && !self.session.is_large()
            }
            _ => false,
        }
    }

    /// A detour runs on beyond its card, so in homework the later questions count too.
    fn awaits_answer(&self, lesson: &LessonState) -> bool {
        let mut cards = lesson.lesson.steps.iter().zip(&lesson.steps);
        let has_open_question =
            cards.any(|(card, progress)| card.predict.is_some() && progress.answer.is_none());
        lesson.open_question().is_some() || (has_open_question && self.homework_item().is_some())
    }

    /// Whether an action on the cluster is a what-if, and not the user's own run or their attempt at a goal.
    pub(crate) fn is_action_a_detour(&self) -> bool {
        match &self.activity {
            Activity::Detour(_) => true,
            Activity::Lesson(lesson) if self.presentation.is_on => {
                !lesson.is_acting() || self.player.stop_at.is_some() || lesson.progress().reached
            }
            Activity::Lesson(lesson) => !self.lesson_context.has_tools && lesson.now().goal.is_none(),
            Activity::Challenge(attempt) => self.presentation.is_on && attempt.shown,
            _ => false,
        }
    }

    /// Whether messages and timers can be touched to start a detour.
    pub(crate) fn invites_touch(&self) -> bool {
        self.is_action_a_detour() && self.offers_detours()
    }

    /// The what-ifs of this moment. A student gets only those whose words the course has taught.
    pub fn detour_offers(&self) -> Offers {
        if !self.offers_detours() {
            return Offers::default();
        }
        let touches_message = self.session.interventions().iter().any(|done| done.message.is_some());
        let detour = self.activity.detour();
        let situation = Situation {
            history: self.session.history(),
            view: &self.session.view(),
            subject: self.subject(),
            beat: self.reel.shot().map(|shot| &*shot.beat),
            is_repeatable: self.session.event().0 < MAX_REPEATED_EVENTS
                && (!touches_message || self.activity.lesson().is_some()),
            shows_consumers: !self.hidden().contains(&Sign::Readers),
            is_detour: detour.is_some(),
        };
        let mut all = situation.premises();
        if !self.presentation.is_on {
            let syllabus = self.syllabus();
            all.retain(|premise| syllabus.untaught(&self.words(|words| premise.label(words))).is_none());
            // The glossary has no term for `acks=0`.
            all.retain(|premise| premise.name != "acks" || syllabus.untaught("acks=1").is_none());
        }
        Offers { suggested: situation.suggest(&all), all }
    }

    fn syllabus(&self) -> Rc<Syllabus> {
        let of_detour = self.activity.detour().map(|detour| &detour.origin.syllabus);
        of_detour.or(self.activity.lesson().map(|lesson| &lesson.syllabus)).cloned().unwrap_or_default()
    }

    pub(crate) fn update_detour(&mut self, msg: DetourMsg) -> Vec<Effect> {
        self.presentation.lecture.black = false;
        match msg {
            DetourMsg::List if self.offers_detours() => {
                self.finish_beat();
                self.freeze();
                self.update_page(PageMsg::Open(Overlay::WhatIfs))
            }
            DetourMsg::List => Vec::new(),
            DetourMsg::Suppose(premise) => self.suppose(*premise),
            DetourMsg::Return => self.leave_detour(),
        }
    }

    /// Shows what these actions would lead to.
    pub(crate) fn suppose_actions(&mut self, actions: &[Action]) {
        self.suppose(Premise::of_actions(actions));
    }

    fn suppose(&mut self, premise: Premise) -> Vec<Effect> {
        self.overlay = None;
        if !self.offers_detours() {
            let key = if self.is_card_asking() {
                "detour.answer-first"
            } else if self.homework_item().is_some() {
                "detour.homework"
            } else {
                "detour.impossible"
            };
            return self.refuse(tr(self.lang, key));
        }
        match self.start_detour(premise) {
            Ok(()) => vec![Effect::Focus(CAPTION)],
            Err(what) => self.refuse(what),
        }
    }

    fn start_detour(&mut self, premise: Premise) -> Result<(), String> {
        let shown = self.session.history();
        let mut route = match &self.activity {
            Activity::Detour(detour) => detour.route.clone(),
            Activity::Lesson(lesson) => {
                Route { script: Script::of_lesson(lesson, shown)?, ..Route::default() }
            }
            _ => Route { script: Script::of_history(shown), ..Route::default() },
        };
        let subject = premise.scene.unwrap_or(self.subject());
        let history = route.extend(shown, self.position(), premise, subject, self.lang)?;
        let shows_consumers = !self.hidden().contains(&Sign::Readers);
        let outcome = self
            .words(|words| outcome::describe(&history, route.start.event, subject, shows_consumers, words));
        let Route { start, end, .. } = route;
        self.leave_detour();
        let origin = self.origin_of_detour();
        let view = self.suspend_view();
        self.enter(
            Activity::Detour(Box::new(DetourState { route, outcome, origin, view })),
            Session::of(history),
        );
        self.reel.subject = subject;
        self.notice = None;
        self.session.seek(start.event);
        self.follow();
        self.player.jump(start.time);
        self.player.stop_at = Some(end);
        self.next_beat();
        Ok(())
    }

    fn origin_of_detour(&self) -> Origin {
        let first_card = self.planned_cards().map_or(0, |(first, _)| first);
        Origin {
            place: self.place_of_activity(),
            bookmark: self.bookmark(),
            text: self.stored_text(),
            hidden: Rc::new(self.hidden().iter().copied().filter(|sign| !REVEALED.contains(sign)).collect()),
            syllabus: self.syllabus(),
            card: self.activity.lesson().map(|lesson| (lesson.step + 1).saturating_sub(first_card)),
        }
    }

    fn leave_detour(&mut self) -> Vec<Effect> {
        let Some(detour) = self.activity.detour_mut() else { return Vec::new() };
        let view = std::mem::take(&mut detour.view);
        self.job = None;
        self.notice = None;
        self.overlay = None;
        self.leave();
        self.resume_suspended_view(view);
        vec![Effect::Focus(MAIN_BUTTON), Effect::Save]
    }

    /// Handles the messages that start a detour, or mean something else during one.
    pub(crate) fn intercept_for_detour(&mut self, msg: &Msg) -> Option<Vec<Effect>> {
        if self.is_action_a_detour()
            && let Some(premise) = self.premise_of(msg)
        {
            return Some(self.suppose(premise));
        }
        self.activity.detour()?;
        let has_nothing_open = || {
            self.overlay.is_none()
                && self.message_card().is_none()
                && self.why.is_none()
                && self.viewpoint.is_none()
        };
        match msg {
            Msg::Present(_) if self.presentation.lecture.black => None,
            Msg::Page(PageMsg::Close) if has_nothing_open() => Some(self.leave_detour()),
            Msg::Act(ActMsg::Undo) | Msg::Run(RunMsg::Swap) => Some(self.leave_detour()),
            // A remote has only two keys, so both ends of a detour lead back.
            Msg::Present(PresentMsg::Advance(_)) if self.shows_outcome() => Some(self.leave_detour()),
            Msg::Present(PresentMsg::Back(_)) if self.is_at_detour_start() => Some(self.leave_detour()),
            Msg::Present(PresentMsg::Advance(msg) | PresentMsg::Back(msg)) => {
                Some(self.update(msg.clone().into()))
            }
            Msg::Present(PresentMsg::Begin) => Some(self.update(TimeMsg::ToStart.into())),
            Msg::Time(msg) if self.job.is_none() => self.step_in_detour(msg).then(Vec::new),
            _ => {
                if concerns_origin(msg) {
                    self.leave_detour();
                }
                None
            }
        }
    }

    /// The what-if of a touched message or timer.
    fn premise_of(&self, msg: &Msg) -> Option<Premise> {
        match msg {
            Msg::Act(ActMsg::SkipUntil(condition)) => {
                Some(Premise::new("wait", &[], Change::Wait(condition.clone())))
            }
            Msg::Act(ActMsg::Intercept(action)) => {
                let packet = &self.message_card()?.packet;
                let event = self.interception_point(packet, *action)?;
                let time = self.session.history().time_of(event).unwrap_or(packet.flight.sent_at);
                let name = match action {
                    Action::Drop(_) => "lose",
                    Action::Delay(..) => "delay",
                    Action::Duplicate(_) => "duplicate",
                    _ => "deliver",
                };
                let change =
                    Change::Message { action: *action, api: packet.api(), is_request: packet.is_request() };
                let premise = Premise::new(name, &[packet.flight.from, packet.flight.to], change);
                Some(Premise { at: Some(Position { event, time }), ..premise })
            }
            _ => None,
        }
    }

    /// Keeps playback between the detour's start and its outcome. Returns whether the message has been handled.
    fn step_in_detour(&mut self, msg: &TimeMsg) -> bool {
        let Some(end) = self.recording_end() else { return false };
        match msg {
            TimeMsg::Back if self.shows_outcome() => self.player.stop_at = Some(end),
            TimeMsg::Back if self.is_at_detour_start() => {}
            TimeMsg::Forward if self.is_recording_over() => self.watched(),
            TimeMsg::ToEnd => {
                self.player.stop_at = Some(end);
                self.skip();
            }
            _ => return self.play_until(end, msg),
        }
        true
    }

    fn is_at_detour_start(&self) -> bool {
        self.reel.shot().is_none()
            && self.recording_start().is_some_and(|start| self.session.event() <= start.event)
    }

    fn shows_outcome(&self) -> bool {
        self.player.stop_at.is_none() && self.is_recording_over()
    }

    /// The number of the beat on the screen, and of all beats of the detour. `None` before the first one.
    fn detour_progress(&self) -> Option<(usize, usize)> {
        let starts = &self.activity.detour()?.route.beat_starts;
        let shown = self.reel.shot()?.beat.to;
        Some((starts.partition_point(|start| *start < shown), starts.len()))
    }

    /// Words a caption as the suspended lesson would.
    pub(crate) fn detour_caption(&self, beat: &Beat, usual: Caption) -> Caption {
        let Some(detour) = self.activity.detour() else { return usual };
        self.words(|words| caption::in_lesson(words, beat, usual, &detour.origin.syllabus, true))
    }

    /// The question that the detour answers.
    fn detour_title(&self, detour: &DetourState) -> String {
        let labels: Vec<String> =
            self.words(|words| detour.route.premises().map(|premise| premise.label(words)).collect());
        capital(&t(self.lang, "detour.title", &[("premise", labels.join(&tr(self.lang, "detour.and")))]))
    }

    /// The beat's caption, and after the last beat the outcome.
    fn detour_text(&self, detour: &DetourState) -> Caption {
        match detour.outcome.split_first() {
            Some((first, rest)) if self.shows_outcome() => plain(first.clone(), rest.join(" ")),
            _ => self.caption().unwrap_or_else(|| plain(tr(self.lang, "detour.start"), String::new())),
        }
    }
}

/// Whether the message is meant for the suspended activity, or leaves it.
const fn concerns_origin(msg: &Msg) -> bool {
    match msg {
        Msg::Run(msg) => !matches!(msg, RunMsg::Share | RunMsg::Export | RunMsg::ExportAs(_) | RunMsg::Stop),
        Msg::Page(msg) => matches!(
            msg,
            PageMsg::Show(_) | PageMsg::Home | PageMsg::Sandbox | PageMsg::SetLang(_) | PageMsg::ToggleTools
        ),
        Msg::Present(PresentMsg::Toggle) | Msg::Link(LinkMsg::Go(_)) => true,
        Msg::Lesson(_) | Msg::Challenge(_) | Msg::Claim(_) | Msg::Exercise(_) => true,
        Msg::Compare(_) | Msg::Task(_) | Msg::Plan(_) => true,
        _ => false,
    }
}
