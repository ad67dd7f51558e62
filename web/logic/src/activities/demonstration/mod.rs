//! A demonstration in a plan. It shows one stored frame for each press, and an action starts a what-if.
//!
//! Frames can differ in their run and their scene, or share a position, so each is a playlist of its own.
//! `rehearsal` records the frames in the sandbox. The worker derives them for a run that was only saved.

mod rehearsal;
mod timeline;

pub use rehearsal::Rehearsal;

use crate::i18n::caption::{Caption, Phrase};
use crate::model::activity::{Act, Activity, OpenActivity, Permissions, Profile};
use crate::model::beats::find_beat;
use crate::model::navigation::Section;
use crate::model::saved::SavedActivity;
use crate::model::{Context, Model, Notice, PresentMsg, TimeMsg};
use crate::run::reel::playlist::{Content, Step};
use crate::run::session::Session;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_messages::demonstration::{CaptionPhrase, Demonstration, Frame, MarkedRecord};
use kraftscope_scenes::Hit;
use kraftscope_scenes::chart::Chart;
use kraftscope_words::Sign;
use std::rc::Rc;

/// The kind under which it is stored.
pub(crate) const KIND: &str = "demonstration";

/// A demonstration on the stage.
#[derive(Debug)]
pub struct DemonstrationState {
    pub demonstration: Rc<Demonstration>,
    /// The index of the frame on the screen, whose run the model has.
    pub index: usize,
    hidden: Rc<Vec<Sign>>,
}

impl DemonstrationState {
    pub fn frame(&self) -> &Frame {
        &self.demonstration.frames[self.index]
    }

    fn at(demonstration: &Rc<Demonstration>, index: usize) -> DemonstrationState {
        let frame = &demonstration.frames[index];
        let hidden =
            Sign::ALL.iter().copied().filter(|sign| frame.view.hidden.iter().any(|word| word == sign.word()));
        DemonstrationState {
            demonstration: Rc::clone(demonstration),
            index,
            hidden: Rc::new(hidden.collect()),
        }
    }

    /// Starts the motion of another frame.
    fn play(&mut self, cx: &mut Context, index: usize) {
        let next = DemonstrationState::at(&self.demonstration, index);
        if next.frame().run != self.frame().run {
            return cx.request(|model| enter(model, next));
        }
        *self = next;
        let demonstration = Rc::clone(&self.demonstration);
        cx.request(move |model| stage(model, &demonstration.frames[index]));
    }

    /// Shows another frame at rest.
    fn show(&mut self, cx: &mut Context, index: usize) {
        self.play(cx, index);
        cx.request(Model::finish_beat);
    }
}

impl Activity for DemonstrationState {
    fn permissions(&self, model: &Model) -> Permissions<'_> {
        Permissions {
            act: Act::AsWhatIf,
            close_up: self.frame().view.viewpoint.is_some(),
            ..Permissions::usual(model)
        }
    }

    fn profile(&self) -> Profile<'_> {
        Profile { is_narrated: true, hidden: Some(&self.hidden), ..Profile::guided(Section::Teach) }
    }

    fn on_present(&mut self, cx: &mut Context, msg: PresentMsg) {
        match msg {
            PresentMsg::Advance(pressed) | PresentMsg::Back(pressed) if !cx.shows_slide() => {
                self.on_time(cx, pressed)
            }
            msg => cx.request_effects(|model| model.on_present(msg)),
        }
    }

    fn on_time(&mut self, cx: &mut Context, msg: TimeMsg) {
        let index = self.index;
        let last = self.demonstration.frames.len() - 1;
        let is_forward = matches!(msg, TimeMsg::Forward | TimeMsg::ForwardNotable | TimeMsg::Toggle);
        match msg {
            _ if is_forward && index == last => cx.request_effects(|model| model.turn_cue(false)),
            _ if is_forward => self.play(cx, index + 1),
            TimeMsg::Back | TimeMsg::BackNotable if index == 0 => {
                cx.request_effects(|model| model.turn_cue(true))
            }
            TimeMsg::Back | TimeMsg::BackNotable => self.show(cx, index - 1),
            TimeMsg::ToStart => self.show(cx, 0),
            TimeMsg::ToEnd => self.show(cx, last),
            TimeMsg::Play => {}
            _ => cx.request_effects(|model| model.on_time(msg)),
        }
    }

    fn save(&self, _: &Model) -> SavedActivity {
        SavedActivity::of(KIND, &(&self.demonstration, self.index))
    }

    fn derives_run(&self) -> bool {
        true
    }
}

/// Shows a frame at rest. An index beyond the end means the last one.
pub fn show(model: &mut Model, demonstration: &Rc<Demonstration>, index: usize) {
    let index = index.min(demonstration.frames.len() - 1);
    play(model, demonstration, index);
    model.finish_beat();
}

/// Opens a stored demonstration at this frame.
pub(crate) fn restore(model: &mut Model, (demonstration, index): (Rc<Demonstration>, usize)) {
    if demonstration.frames.get(index).is_some_and(|frame| frame.run < demonstration.runs.len()) {
        show(model, &demonstration, index);
    }
}

/// Starts the motion of a frame.
pub fn play(model: &mut Model, demonstration: &Rc<Demonstration>, index: usize) {
    match &mut model.activity {
        OpenActivity::Demonstration(open) if Rc::ptr_eq(&open.demonstration, demonstration) => {
            open.play(&mut model.context, index);
            model.run_requests();
        }
        _ => enter(model, DemonstrationState::at(demonstration, index)),
    }
}

/// Loads the run of a frame, and starts the frame's motion.
fn enter(model: &mut Model, state: DemonstrationState) {
    let demonstration = Rc::clone(&state.demonstration);
    let frame = &demonstration.frames[state.index];
    match Session::load(&demonstration.runs[frame.run]) {
        Ok(session) => {
            model.enter(state, session);
            stage(model, frame);
        }
        Err(what) => model.notify(Notice::refusal(what)),
    }
}

fn stage(model: &mut Model, frame: &Frame) {
    model.reset_view();
    model.playback.pause();
    let at = frame.at.position();
    model.session.seek(at.event);
    let subject = Subject::parse(&frame.view.scene, &model.session.names()).unwrap_or(Subject::Cluster);
    model.reel.subject = subject;
    model.sequence_view.is_open = frame.view.is_sequence;
    model.viewpoint = frame.view.viewpoint.as_deref().and_then(|name| NodeId::parse(name).ok());
    let records = frame.key_records(model.session.history());
    model.session.set_key_records(records);
    let beat =
        frame.beat.as_ref().and_then(|search| find_beat(search, model.session.history(), subject, records));
    let is_past = beat.as_ref().is_some_and(|beat| beat.to.event < at.event);
    let content =
        beat.map_or(Content::Still(at), |beat| Content::Beat { beat: Box::new(beat), last_start: None });
    let marks = frame.marked.iter().filter_map(|record| mark(record, model)).collect();
    model.play_step(Step { content, caption: Some(stored_caption(frame)), hold: None, marks });
    if is_past {
        model.finish_beat();
        model.session.seek(at.event);
        model.context.stage.reel.extend(&model.context.stage.session);
        model.player.jump(at.time);
    }
}

fn mark(MarkedRecord { partition, broker, offset }: &MarkedRecord, model: &Model) -> Option<Hit> {
    let partition =
        Subject::parse(&format!("partition {partition}"), &model.session.names()).ok()?.partition()?;
    Some(Hit::Record(partition, NodeId::parse(broker).ok()?, Offset(*offset)))
}

/// The caption on the screen, unless it has to wait for the end of the motion.
pub fn caption(model: &Model) -> Option<Caption> {
    if model.activity.demonstration().is_none() || model.reel.is_caption_pending() {
        return None;
    }
    model.playlist()?.steps.first()?.caption.clone()
}

/// The chart of a result, if it takes the place of the scene. *Why?* shows the scene instead.
pub fn chart(model: &Model) -> Option<Chart> {
    if model.why.is_some() {
        return None;
    }
    timeline::chart(model.activity.demonstration()?.frame())
}

/// Whether a demonstration has stopped between two beats.
pub fn is_still(model: &Model) -> bool {
    model.activity.demonstration().is_some() && model.reel.shot().is_none()
}

/// The caption that the next press shows.
pub fn coming_sentence(model: &Model) -> Option<String> {
    let state = model.activity.demonstration()?;
    Some(state.demonstration.frames.get(state.index + 1)?.sentence())
}

fn stored_caption(frame: &Frame) -> Caption {
    let phrases = frame.phrases.iter().map(|CaptionPhrase { text, is_strong, node }| Phrase {
        text: text.clone(),
        strong: *is_strong,
        node: node.as_deref().and_then(|name| NodeId::parse(name).ok()),
    });
    Caption { phrases: phrases.collect(), why: frame.reason.clone() }
}
