//! A run that continues a drawing of the whiteboard: free play from the drawn state, or the replay of an answer.
//!
//! Its link names the drawing, so opening the link first shows the whiteboard, whose worker finds the run.

mod moment;

pub use moment::may_edit_moment;

use crate::address::{Continuation, Page, Place};
use crate::model::activity::{Act, Activity, Handled, Permissions, Profile};
use crate::model::excursion::{Ending, Excursion, Origin};
use crate::model::job::Job;
use crate::model::navigation::Section;
use crate::model::opening::OpenError;
use crate::model::saved::place_of;
use crate::model::saved::{SavedActivity, SavedStage};
use crate::model::{ActivityMsg, Context, Effect, Handover, Model, Msg, PageMsg, RunMsg};
use crate::run::session::Session;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::id::{StepId, TopicPartition};
use kraftscope_core::mode::Mode;
use serde::{Deserialize, Serialize};

/// The kind under which it is stored.
pub(crate) const KIND: &str = "drawn";
/// The element id of the caption of an answer's replay.
pub const STRIP: &str = "drawn-strip";

/// Messages that lead from the whiteboard to a run, and back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DrawnMsg {
    /// Have the whiteboard find this run of the drawing with this address.
    Find(String, Continuation),
    /// Show the run with this text.
    Open(DrawnState, String),
    /// Put the logs on the stage onto the whiteboard.
    EditMoment,
}

/// A drawing's run on the stage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrawnState {
    /// The value of the whiteboard's link.
    pub address: String,
    /// How the run continues.
    pub continuation: Continuation,
}

/// A [`DrawnState`] as it is stored.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct SavedDrawn {
    pub(crate) link: String,
    /// The whole run of an answer. Without it, the whiteboard finds the answer again.
    pub(crate) answer: Option<String>,
}

impl DrawnState {
    /// The message that returns to the drawing.
    pub fn way_back(&self) -> Msg {
        PageMsg::Show(Page::Whiteboard(self.address.clone())).into()
    }

    /// An answer plays from the drawn state, but skips the reassignments and restarts that arrange an election.
    fn start_of_answer(&self, cx: &Context) -> Option<Position> {
        let is_raft = cx.session.genesis().mode == Mode::KafkaRaft;
        let last = cx.session.interventions().last()?;
        match self.continuation {
            Continuation::Start | Continuation::Why => None,
            Continuation::Candidate(_) | Continuation::Loss if !is_raft => {
                Some(Position { event: last.event, time: last.time })
            }
            // The last action is the winner's timeout.
            Continuation::Loss => Some(Position { event: StepId(last.event.0 - 1), time: last.time }),
            Continuation::Candidate(_) | Continuation::Crash | Continuation::Next => cx.session.drawn_start(),
        }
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

    fn intercept(&mut self, cx: &mut Context, msg: &Msg) -> Handled {
        let is_loading = matches!(cx.job, Some(Job::Read(..)));
        let returns = match msg {
            // A replay has nothing to keep beneath a page.
            Msg::Page(PageMsg::Show(_)) if self.continuation.is_answer() || is_loading => {
                cx.job = None;
                cx.request(Model::leave_guided);
                false
            }
            Msg::Page(PageMsg::Return) => !cx.presentation.lecture.black,
            Msg::Run(RunMsg::Stop) => is_loading,
            _ => false,
        };
        if !returns {
            return Handled::No;
        }
        let way_back = self.way_back();
        cx.request_effects(|model| model.update(way_back));
        Handled::Yes
    }

    fn on_loaded(&mut self, cx: &mut Context, is_loaded: bool) {
        if !is_loaded {
            return cx.request(Model::leave_guided);
        }
        cx.session.arrive();
        cx.follow();
        if let Some(start) = self.start_of_answer(cx) {
            let origin = Some(Origin::closed(None, Some(self.way_back())));
            cx.excursion = Some(Excursion { origin, ending: Ending::Verdict, ..Excursion::default() });
            cx.start_excursion(scene(), start, cx.session.event());
            cx.playback.play();
        }
    }

    fn place(&self, _: &Model) -> Option<Place> {
        Some(Place::Drawn(self.address.clone(), self.continuation))
    }

    fn save(&self, model: &Model) -> SavedActivity {
        let link = Place::Drawn(self.address.clone(), self.continuation).to_string();
        let answer = self.continuation.is_answer().then(|| match model.bounds().end {
            Some(end) => model.session.history().fork(end).to_text(),
            None => model.run_text(),
        });
        SavedActivity::of(KIND, &SavedDrawn { link, answer })
    }

    fn derives_run(&self) -> bool {
        self.continuation.is_answer()
    }

    fn leaves_run(&self, model: &Model) -> bool {
        // The drawing cannot reproduce the user's actions.
        !self.continuation.is_answer() && model.session.has_actions_after_drawing()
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

/// Opens the stored run of the drawing with this link.
pub(crate) fn restore(model: &mut Model, saved: SavedDrawn, stage: SavedStage) -> Result<(), OpenError> {
    let Some(Place::Drawn(address, continuation)) = place_of(&saved.link) else {
        return Err(OpenError::Unknown(saved.link));
    };
    if continuation.is_answer() {
        let Some(run) = saved.answer else {
            let effects = DrawnMsg::Find(address, continuation).apply(model);
            model.outbox.extend(effects);
            return Ok(());
        };
        open(model, DrawnState { address, continuation }, run);
        model.await_stage(stage.without_run());
        return Ok(());
    }
    let session = stage.session().map_err(OpenError::Invalid)?;
    model.enter(DrawnState { address, continuation }, session);
    model.reel.subject = scene();
    model.await_stage(stage);
    Ok(())
}
