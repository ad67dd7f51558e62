//! A run that continues a drawing of the whiteboard: free play from the drawn state, or the replay of an answer.
//!
//! Its link names the drawing, so opening the link first shows the whiteboard, whose worker finds the run.

mod moment;
pub mod view;

pub(crate) use moment::may_edit_moment;

use crate::address::{Address, Continuation, Page, Place};
use crate::model::activity::{Act, Activity, Hooks, Permissions, Profile};
use crate::model::excursion::{Ending, Excursion, Origin};
use crate::model::job::Job;
use crate::model::navigation::Section;
use crate::model::{ActivityMsg, Effect, Handover, Model, Msg, Notice, PageMsg, RunMsg};
use crate::run::session::Session;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::id::{StepId, TopicPartition};
use kraftscope_core::mode::Mode;

/// The prefix of the bookmark. The run's link follows.
pub(crate) const BOOKMARK: &str = "drawn";
/// The element id of the caption of an answer's replay.
const STRIP: &str = "drawn-strip";

/// Messages that lead from the whiteboard to a run, and back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum DrawnMsg {
    /// Have the whiteboard find this run of the drawing with this address.
    Find(String, Continuation),
    /// Show the run with this text.
    Open(DrawnState, String),
    /// Put the logs on the stage onto the whiteboard.
    EditMoment,
    /// Show the run that was kept because the user had acted in it.
    Restore,
}

/// A drawing's run on the stage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct DrawnState {
    /// The value of the whiteboard's link.
    pub address: String,
    /// How the run continues.
    pub continuation: Continuation,
}

impl DrawnState {
    /// The message that returns to the drawing.
    pub(crate) fn way_back(&self) -> Msg {
        PageMsg::Show(Page::Whiteboard(self.address.clone())).into()
    }
}

impl ActivityMsg for DrawnMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        match self {
            DrawnMsg::Find(address, continuation) => {
                let mut effects = model.update(DrawnState { address, continuation }.way_back());
                effects.push(Effect::Handover(Handover::Continuation(continuation)));
                effects
            }
            DrawnMsg::Open(state, run) => open(model, state, run),
            DrawnMsg::EditMoment => moment::edit(model),
            DrawnMsg::Restore => restore(model),
        }
    }
}

impl Activity for DrawnState {
    fn permissions(&self, model: &Model) -> Permissions<'_> {
        if !self.continuation.is_answer() {
            return Permissions {
                vary: false,
                what_if: false,
                abandon_job: true,
                ..Permissions::usual(model)
            };
        }
        let act = Act::Never(Some("board.recording"));
        Permissions {
            act,
            vary: false,
            close_up: false,
            abandon_job: true,
            ..Permissions::without_excursions(model)
        }
    }

    fn profile(&self) -> Profile<'_> {
        Profile { has_fixed_mode: true, ..Profile::guided(Section::Sandbox) }
    }

    fn hooks(&self) -> Hooks {
        let on_ended = if self.continuation.is_answer() { Hooks::USUAL.on_ended } else { keep_if_changed };
        Hooks { intercept, on_loaded, on_ended, ..Hooks::USUAL }
    }

    fn place(&self, _: &Model) -> Option<Place> {
        Some(Place::Drawn(self.address.clone(), self.continuation))
    }

    fn bookmark(&self, model: &Model) -> Option<String> {
        Some(format!("{BOOKMARK} {}", self.place(model)?))
    }
}

/// The scene of a drawing's only partition.
fn scene() -> Subject {
    Subject::Partition(TopicPartition::default())
}

fn open(model: &mut Model, state: DrawnState, run: String) -> Vec<Effect> {
    let (session, reading) = match Session::begin(&run) {
        Ok(begun) => begun,
        Err(what) => return model.not_loaded(what),
    };
    if state.continuation == Continuation::Why {
        model.wanted_explanation.why = Some("high-watermark".to_owned());
    }
    model.dismiss_notice();
    model.enter(state, session);
    model.reel.subject = scene();
    model.begin_job(Job::Read(Box::new(reading), run));
    vec![Effect::Focus(STRIP), Effect::Save]
}

/// The drawing cannot reproduce the user's actions, so a run with any becomes the previous run.
fn keep_if_changed(model: &mut Model, run: Session) {
    if run.has_actions_after_drawing() {
        model.previous = Some(run);
        model.notify(
            Notice::good("board.kept", Vec::new()).with_button("notice.previous.back", DrawnMsg::Restore),
        );
    }
}

fn restore(model: &mut Model) -> Vec<Effect> {
    model.leave_guided();
    let effects = model.update(RunMsg::Swap.into());
    model.show_scene(scene());
    effects
}

fn on_loaded(model: &mut Model, is_loaded: bool) {
    if !is_loaded {
        return model.leave_guided();
    }
    model.session.arrive();
    model.follow();
    if let Some(start) = start_of_answer(model) {
        let reopen = model.activity.get::<DrawnState>().map(DrawnState::way_back);
        let origin = Some(Origin::closed(None, reopen));
        model.excursion = Some(Excursion { origin, ending: Ending::Verdict, ..Excursion::default() });
        model.start_excursion(scene(), start, model.session.event());
        model.playback.play();
    }
}

/// An answer plays from the drawn state, but skips the reassignments and restarts that arrange an election.
fn start_of_answer(model: &Model) -> Option<Position> {
    let is_raft = model.session.genesis().mode == Mode::KafkaRaft;
    let last = model.session.interventions().last()?;
    match model.activity.get::<DrawnState>()?.continuation {
        Continuation::Start | Continuation::Why => None,
        Continuation::Candidate(_) | Continuation::Loss if !is_raft => {
            Some(Position { event: last.event, time: last.time })
        }
        // The last action is the winner's timeout.
        Continuation::Loss => Some(Position { event: StepId(last.event.0 - 1), time: last.time }),
        Continuation::Candidate(_) | Continuation::Crash | Continuation::Next => model.session.drawn_start(),
    }
}

/// Resumes the run after a reload. An answer plays again from its start.
pub(crate) fn resume(model: &mut Model, bookmark: &str) {
    let Some(Ok(Address { place: Place::Drawn(address, continuation), .. })) = Address::read(bookmark) else {
        return;
    };
    model.reenter(DrawnState { address: address.clone(), continuation });
    if continuation.is_answer() {
        let effects = DrawnMsg::Find(address, continuation).apply(model);
        model.outbox.extend(effects);
    } else {
        let scene = model.stored_scene.take();
        model.restore_view(scene.as_deref());
    }
}

fn intercept(model: &mut Model, msg: &Msg) -> Option<Vec<Effect>> {
    let state = model.activity.get::<DrawnState>()?;
    let is_answer = state.continuation.is_answer();
    let is_loading = matches!(model.job, Some(Job::Read(..)));
    let returns = match msg {
        // A replay has nothing to keep beneath a page.
        Msg::Page(PageMsg::Show(_)) if is_answer || is_loading => {
            model.job = None;
            model.leave_guided();
            return None;
        }
        Msg::Page(PageMsg::Return) => !model.presentation.lecture.black,
        Msg::Run(RunMsg::Stop) => is_loading,
        _ => false,
    };
    let way_back = returns.then(|| state.way_back())?;
    Some(model.update(way_back))
}
