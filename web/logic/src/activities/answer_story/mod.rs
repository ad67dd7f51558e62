//! Plays the story of a lesson's wrong answer, step by step, up to its harm. The run of a knob plays in the same way.
//!
//! It is an excursion, like a what-if: the page keeps the lesson's address.

#[cfg(test)]
mod tests;

use super::lesson::{LessonMsg, LessonState};
use super::what_if::concerns_origin;
use crate::address::Place;
use crate::i18n::story;
use crate::model::activity::{
    Act, Activity, Explain, Handled, Intent, MAIN_BUTTON, Permissions, Profile, Rank, Status,
};
use crate::model::excursion::{Ending, Excursion};
use crate::model::navigation::Section;
use crate::model::saved::SavedActivity;
use crate::model::{ActivityMsg, Context, Effect, Model, Msg, TimeMsg};
use crate::run::reel::playlist::{Playlist, Step};
use crate::run::session::Session;
use kraftscope_core::account::Story;
use kraftscope_core::beats::{Beat, Kind, Position};
use kraftscope_tutorials::{AnswerStory, Inline, StoryRun};
use std::rc::Rc;

/// How long each step's last frame stays, in milliseconds. Its caption stays in the list anyway.
const HOLD_MILLIS: f64 = 1400.0;

/// The kind under which it is stored.
pub(crate) const KIND: &str = "answer-story";

/// Opens the story of this option of this card, or of this position of its knob.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OpenStory(pub usize, pub usize);

impl ActivityMsg for OpenStory {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        open(model, self, None)
    }

    fn intent(&self) -> Intent<'_> {
        Intent::Stay
    }
}

/// A story on the stage.
#[derive(Debug)]
pub struct StoryState {
    option: OpenStory,
    pub story: AnswerStory,
    /// The text of the option, or the knob's name and position.
    pub answer: Vec<Inline>,
    /// Whether it is the run of a knob.
    pub is_knob: bool,
    /// Whether the student or the class chose it.
    pub is_chosen: bool,
    /// Whether the card has yet to show Kafka's choice.
    pub precedes_answer: bool,
    status: Status,
}

impl Activity for StoryState {
    fn permissions(&self, model: &Model) -> Permissions<'_> {
        Permissions {
            act: Act::Never(None),
            explain: Explain::Never,
            inspect: false,
            close_up: false,
            vary: false,
            ..Permissions::without_excursions(model)
        }
    }

    fn profile(&self) -> Profile<'_> {
        Profile {
            rank: Rank::Excursion,
            section: Some(Section::Learn),
            is_narrated: true,
            ..Profile::default()
        }
    }

    /// The end of a story is its last step. A message for the lesson ends the story first.
    fn intercept(&mut self, cx: &mut Context, msg: &Msg) -> Handled {
        if *msg == TimeMsg::ToEnd.into()
            && let Some(end) = cx.playlist().and_then(|playlist| playlist.steps.last()).map(Step::end)
        {
            cx.playback.pause();
            cx.request(move |model| model.show_before(end));
        } else if concerns_origin(msg) {
            let msg = msg.clone();
            cx.request_effects(Model::leave_excursion);
            cx.request_effects(|model| model.update(msg));
        } else {
            return Handled::No;
        }
        Handled::Yes
    }

    fn place(&self, model: &Model) -> Option<Place> {
        model.origin()?.place.clone()
    }

    fn save(&self, _: &Model) -> SavedActivity {
        SavedActivity::of(KIND, &(self.option.0, self.option.1, self.precedes_answer))
    }

    fn derives_run(&self) -> bool {
        true
    }

    fn status(&self) -> Status {
        self.status.clone()
    }
}

/// How many of the steps have begun.
pub fn progress(model: &Model) -> usize {
    model.step_index().map_or(0, |index| index + 1)
}

pub fn shows_harm(model: &Model) -> bool {
    model.is_at_end() || model.reel.shot().is_some_and(|shot| shot.beat.kind == Kind::Loss)
}

/// Opens a stored story: its card, its option, and whether Kafka's choice follows it.
pub(crate) fn restore(model: &mut Model, (card, option, precedes_answer): (usize, usize, bool)) {
    open(model, OpenStory(card, option), precedes_answer.then(|| LessonMsg::Run.into()));
}

/// Opens a story of the open lesson. `then` shows Kafka's choice on return.
pub fn open(model: &mut Model, OpenStory(card, option): OpenStory, then: Option<Msg>) -> Vec<Effect> {
    let Some(lesson) = model.activity.lesson() else { return Vec::new() };
    let Some((story, answer)) = find(lesson, card, option) else { return Vec::new() };
    let mut run = match story.run(&lesson.lesson, card) {
        Ok(run) => run,
        Err(what) => return model.refuse(what),
    };
    let playlist = playlist(&mut run);
    let start = playlist.start;
    let end = run.history.event();
    let state = StoryState {
        option: OpenStory(card, option),
        answer,
        is_knob: lesson.lesson.cards[card].knob.is_some(),
        is_chosen: lesson.cards[card].answer == Some(option),
        precedes_answer: then.is_some(),
        status: model.activity.status(),
        story,
    };
    let mut origin = model.as_origin(Some(MAIN_BUTTON));
    origin.then = then;
    model.enter(state, Session::of(run.history));
    model.sequence_view.is_open = false;
    let hidden = Rc::new(run.hidden);
    model.excursion =
        Some(Excursion { origin: Some(origin), ending: Ending::Verdict, hidden, ..Excursion::default() });
    model.reel.playlist = Some(playlist);
    model.dismiss_notice();
    model.start_excursion(run.subject, start, end);
    if model.presentation.is_on {
        model.next_beat()
    } else {
        model.playback.play()
    }
    vec![Effect::Focus(MAIN_BUTTON)]
}

/// A story, and the text of its option or position.
fn find(state: &LessonState, card: usize, option: usize) -> Option<(AnswerStory, Vec<Inline>)> {
    let step = state.lesson.cards.get(card)?;
    let Some(knob) = &step.knob else {
        return Some((step.story(option)?.clone(), step.predict.as_ref()?.answers[option].text.clone()));
    };
    let label = Inline::Text(format!(" · {}", knob.positions.get(option)?.label));
    let result = knob.result(&state.lesson, card, option).ok()?;
    Some((knob.story(option, result.text)?, [knob.name.clone(), vec![label]].concat()))
}

/// The story's steps, and then its loss, if there is one.
fn playlist(run: &mut StoryRun) -> Playlist {
    let loss = loss_beat(run).map(|beat| Step::of(beat, None));
    let steps = run.steps.iter().cloned().map(Step::from).chain(loss);
    Playlist {
        start: run.steps[0].beat.from,
        steps: steps.map(|step| Step { hold: Some(HOLD_MILLIS), ..step }).collect(),
        has_captions_first: true,
        ..Playlist::default()
    }
}

/// The beat that marks the records that the story has lost. It gets one more event, so that the run ends with it.
fn loss_beat(run: &mut StoryRun) -> Option<Beat> {
    let from = run.steps.first()?.beat.from;
    let to = run.steps.last()?.beat.to;
    let passage = Story::default().passage(&run.history, from, to);
    let loss = story::loss_beat(run.history.genesis().mode, run.subject, to, &passage)?;
    run.history.step()?;
    Some(Beat { to: Position::of(&run.history), ..loss })
}
