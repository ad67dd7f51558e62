//! Plays the harm that another answer than Kafka's does, from just before the decision. In class, it also
//! plays the answer that Kafka gives.
//!
//! The recording suspends the current activity, even a guided one, and leaving it restores the beat and
//! the Why card.

pub mod view;

use crate::activities::detour::DetourMsg;
use crate::activities::exercise::plain;
use crate::activities::lesson::LessonMsg;
use crate::activities::present::PresentMsg;
use crate::address::{Address, Place};
use crate::i18n::caption::Caption;
use crate::i18n::{capital, tr, what_if};
use crate::model::activity::SuspendedView;
use crate::model::job::Job;
use crate::model::why::CARD;
use crate::model::{Activity, Effect, LinkMsg, Model, Msg, Notice, PageMsg, RunMsg, TimeMsg};
use crate::run::session::Session;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::id::StepId;
use kraftscope_core::time::Span;
use kraftscope_tutorials::consequence::{Consequence, Harm};

/// The prefix of the bookmark. The address to return to follows, and then the run on the next line.
pub(crate) const BOOKMARK: &str = "what-if";
/// The element id of the strip with the caption.
pub const STRIP: &str = "what-if-strip";
/// How long Kafka's own decision plays on, so that the other nodes learn of it.
const AFTERMATH: Span = Span::millis(10);

/// A consequence on the stage.
#[derive(Debug)]
pub struct WhatIfState {
    /// The text of the run, which ends with the harm, or else with Kafka's own decision.
    pub run: String,
    /// The harm that the other answer does.
    pub harm: Option<Harm>,
    /// The position just before the decision, and the last event that plays. `None` while the run loads.
    pub(crate) bounds: Option<(Position, StepId)>,
    /// Where the user came from; `None` for their own run.
    pub origin: Option<Place>,
    /// `None` after a reload.
    view: Option<SuspendedView>,
}

impl WhatIfState {
    /// Whether leaving returns to a Why card.
    pub fn is_from_card(&self) -> bool {
        self.view.as_ref().is_some_and(|view| view.why.is_some())
    }

    pub(crate) fn bookmark(&self) -> String {
        let origin = self.origin.as_ref().map(Place::to_string).unwrap_or_default();
        format!("{BOOKMARK} {origin}\n{}", self.run)
    }
}

impl Model {
    /// Whether a Why card may offer other answers: the run is Kafka's own, and can be suspended and restored.
    pub fn may_ask_what_if(&self) -> bool {
        let history = self.session.history();
        matches!(
            self.activity,
            Activity::Sandbox | Activity::Lesson(_) | Activity::Claim(_) | Activity::Challenge(_)
        ) && history.genesis().settings.rule.is_none()
            && history.what_if().is_none()
    }

    pub(crate) fn open_what_if(&mut self, run: String, harm: Option<Harm>) -> Vec<Effect> {
        let (session, reading) = match Session::begin(&run) {
            Ok(begun) => begun,
            Err(what) => return self.not_loaded(what),
        };
        self.leave_what_if();
        let view = self.suspend_view();
        let text = run.clone();
        let view = (!self.welcome).then_some(view);
        let state = WhatIfState { run, harm, bounds: None, origin: self.place_of_activity(), view };
        self.enter(Activity::WhatIf(Box::new(state)), session);
        self.notice = None;
        self.player.playing = false;
        self.begin_job(Job::Read(Box::new(reading), text));
        vec![Effect::Focus(STRIP), Effect::Save]
    }

    /// Resumes a consequence after a reload, which has loaded its run.
    pub(crate) fn resume_what_if(&mut self, bookmark: &str) {
        let (origin, run) = bookmark.split_once('\n').unwrap_or_default();
        let Ok(session) = Session::load(run) else { return };
        let origin = Address::read(origin).and_then(Result::ok).map(|address| address.place);
        self.session = session;
        self.reenter(Activity::WhatIf(Box::new(WhatIfState {
            run: run.to_owned(),
            harm: Consequence::read(run).map(|consequence| consequence.harm),
            bounds: None,
            origin,
            view: None,
        })));
        self.start_what_if();
    }

    /// Plays the run that has just loaded.
    pub(crate) fn start_what_if(&mut self) {
        self.session.arrive();
        let Some((event, subject)) = self.played_decision() else {
            self.leave_what_if();
            self.not_loaded(tr(self.lang, "what-if.missing"));
            return;
        };
        if self.session.history().what_if().is_none() {
            self.session.seek_time(self.session.now() + AFTERMATH);
        }
        let end = self.session.event();
        let start = Position {
            event: StepId(event.0 - 1),
            time: self.session.history().time_of(event).unwrap_or_default(),
        };
        if let Some(state) = self.activity.what_if_mut() {
            state.bounds = Some((start, end));
        }
        self.reel.subject = subject;
        self.session.seek(start.event);
        self.follow();
        self.player.jump(start.time);
        self.player.stop_at = Some(end);
        self.player.playing = true;
        self.report_unplayed();
    }

    /// The event of the decision that the loaded run is about, and the scene that shows it.
    fn played_decision(&self) -> Option<(StepId, Subject)> {
        let history = self.session.history();
        let (event, partition) = if self.activity.what_if()?.harm.is_some() {
            history.what_if().map(|(event, what_if)| (event, what_if.case.partition()))?
        } else {
            let event = history.event();
            let decisions: Vec<_> = history.decisions(event..event.next()).collect();
            let partition = decisions.iter().find_map(|decision| decision.partition);
            (decisions.first()?.event, partition)
        };
        Some((event, partition.map_or(Subject::Quorum, Subject::Partition)))
    }

    /// Returns to where the user came from, if a consequence is open.
    pub(crate) fn leave_what_if(&mut self) -> Vec<Effect> {
        let Some(state) = self.activity.what_if_mut() else { return Vec::new() };
        let focus = state.is_from_card().then_some(Effect::Focus(CARD));
        let view = state.view.take();
        let origin = state.origin.take();
        self.job = None;
        self.notice = None;
        self.leave();
        let Some(view) = view else {
            return origin.map_or_else(|| vec![Effect::Save], |place| self.update(place.open()));
        };
        self.resume_suspended_view(view);
        focus.into_iter().chain([Effect::Save]).collect()
    }

    /// Handles the messages that mean something else during a consequence.
    pub(crate) fn intercept_in_what_if(&mut self, msg: &Msg) -> Option<Vec<Effect>> {
        let state = self.activity.what_if()?;
        let is_staged = self.page.is_none();
        match msg {
            Msg::Run(RunMsg::Swap | RunMsg::Stop) | Msg::Detour(DetourMsg::Return) => {
                Some(self.leave_what_if())
            }
            Msg::Page(PageMsg::Close)
                if self.shows_slide() && self.overlay.is_none() && self.why.is_none() =>
            {
                Some(self.leave_what_if())
            }
            Msg::Present(PresentMsg::Toggle) if self.shows_slide() => {
                Some([self.leave_what_if(), self.end_lecture()].concat())
            }
            // The browser's Back button sends one of these two.
            Msg::Link(LinkMsg::Go(address)) if is_staged && state.origin.as_ref() == Some(&address.place) => {
                Some(self.leave_what_if())
            }
            Msg::Lesson(LessonMsg::Open(name)) if name.is_empty() && state.origin.is_none() => {
                Some(self.leave_what_if())
            }
            Msg::Present(PresentMsg::Advance(_)) if self.presentation.is_on && self.is_recording_over() => {
                Some(self.leave_what_if())
            }
            Msg::Present(PresentMsg::Advance(msg) | PresentMsg::Back(msg)) => {
                Some(self.update(msg.clone().into()))
            }
            Msg::Present(PresentMsg::Begin) => Some(self.update(TimeMsg::ToStart.into())),
            Msg::Act(_) | Msg::Compare(_) => {
                self.notify(Notice::good("what-if.recording", Vec::new()));
                Some(Vec::new())
            }
            Msg::Time(msg) if self.job.is_none() => {
                let (start, end) = state.bounds?;
                let is_at_start = self.session.event() <= start.event && *msg == TimeMsg::Back;
                (is_at_start || self.play_until(end, msg)).then(Vec::new)
            }
            _ => None,
        }
    }

    /// Whether a consequence has been played, and its last beat has been read.
    pub fn shows_harm(&self) -> bool {
        let has_harm = self.activity.what_if().is_some_and(|state| state.harm.is_some());
        has_harm && self.is_recording_over() && !self.player.playing
    }

    /// The text below a consequence: who is about to decide, then each beat's caption, and finally the harm.
    pub fn what_if_caption(&self) -> Option<Caption> {
        let Some(harm) = self.activity.what_if()?.harm else { return self.caption() };
        if self.shows_harm() {
            return Some(self.words(|words| what_if::harm(words, harm)));
        }
        let (event, what_if) = self.session.history().what_if()?;
        let before = self.words(|words| words.tell("what-if.before", &[("node", words.node(what_if.node))]));
        self.caption()
            .or_else(|| (self.session.event() < event).then(|| plain(capital(&before), String::new())))
    }
}
