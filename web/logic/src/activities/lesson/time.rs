//! The playback controls in a lesson. They move within the card's script and never change the card.

use super::{LessonMsg, LessonState, turn_page};
use crate::model::{ActivityMsg, Effect, Model, TimeMsg};
use kraftscope_core::beats::Position;

/// Whether the playback controls work as in the sandbox: during a script or a goal.
fn runs_freely(model: &Model) -> bool {
    model.playback.end().is_some() || model.activity.get::<LessonState>().is_some_and(LessonState::is_acting)
}

/// Whether back, play and forward have an effect on the current card.
pub fn lesson_controls(model: &Model) -> [bool; 3] {
    let Some(state) = model.activity.get::<LessonState>() else { return [true; 3] };
    let has_moved = model.reel.shot().is_some() || model.session.event() > state.start.event;
    let is_free = runs_freely(model);
    let may_run = state.open_question().is_none() && !state.now().script.is_empty();
    [has_moved, is_free || may_run, is_free || (may_run && !state.progress().ran)]
}

/// Handles a message that has a different meaning in a lesson. Returns `None` for all other messages.
pub(super) fn on_time(model: &mut Model, msg: &TimeMsg) -> Option<Vec<Effect>> {
    model.activity.get_mut::<LessonState>()?.payoff_until = None;
    let state = model.activity.get::<LessonState>()?;
    let ran = state.progress().ran;
    let ends = state.ends;
    let start = state.start;
    let is_free = runs_freely(model);
    let [back, play, forward] = lesson_controls(model);
    match msg {
        TimeMsg::Back | TimeMsg::BackNotable if !back => {}
        // From the card's conclusion back to its last beat.
        TimeMsg::Back | TimeMsg::BackNotable if ran && !is_free && model.session.event() == ends => {
            model.playback.limit_to(ends);
            model.show_before(Position::of(model.session.history()));
        }
        TimeMsg::ToStart => {
            model.playback.pause();
            if ran && !is_free {
                model.playback.limit_to(ends);
            }
            model.show_before(start);
        }
        TimeMsg::ToEnd if model.playback.end().is_some() => {
            return Some(LessonMsg::Skip.apply(model));
        }
        _ if is_free => return None,
        TimeMsg::Forward | TimeMsg::ForwardNotable if forward => {
            let effects = LessonMsg::Run.apply(model);
            model.playback.pause();
            if model.playback.end().is_some() {
                model.next_beat();
            }
            return Some(effects);
        }
        TimeMsg::Toggle | TimeMsg::Play if play && !model.playback.is_playing() => {
            if ran {
                turn_page(model, 0);
            }
            return Some(LessonMsg::Run.apply(model));
        }
        // With the sandbox's tools the student may also play outside the script.
        _ if model.panels.has_tools => return None,
        TimeMsg::Forward | TimeMsg::ForwardNotable | TimeMsg::Toggle | TimeMsg::Play => {}
        _ => return None,
    }
    Some(vec![Effect::Save])
}
