//! The playback controls in a lesson. They move within the card's script and never change the card.

use super::{LessonMsg, LessonState};
use crate::model::activity::Handled;
use crate::model::{ActivityMsg, Context, Effect, Model, TimeMsg};
use kraftscope_core::beats::Position;

impl LessonState {
    /// Whether the playback controls work as in the sandbox: during a script or a goal.
    fn runs_freely(&self, cx: &Context) -> bool {
        cx.playback.end().is_some() || self.is_acting()
    }

    /// Whether back, play and forward have an effect on the current card.
    pub fn controls(&self, cx: &Context) -> [bool; 3] {
        let has_moved = cx.reel.shot().is_some() || cx.session.event() > self.start.event;
        let is_free = self.runs_freely(cx);
        let may_run = self.open_question().is_none() && !self.now().script.is_empty();
        [has_moved, is_free || may_run, is_free || (may_run && !self.progress().ran)]
    }

    /// Handles a message that has a different meaning in a lesson.
    pub(super) fn control_playback(&mut self, cx: &mut Context, msg: &TimeMsg) -> Handled {
        self.payoff_until = None;
        let ran = self.progress().ran;
        let LessonState { ends, start, .. } = *self;
        let is_free = self.runs_freely(cx);
        let [back, play, forward] = self.controls(cx);
        match msg {
            TimeMsg::Back | TimeMsg::BackNotable if !back => {}
            // From the card's conclusion back to its last beat.
            TimeMsg::Back | TimeMsg::BackNotable if ran && !is_free && cx.session.event() == ends => {
                cx.playback.limit_to(ends);
                cx.request(|model| model.show_before(Position::of(model.session.history())));
            }
            TimeMsg::ToStart => {
                cx.playback.pause();
                if ran && !is_free {
                    cx.playback.limit_to(ends);
                }
                cx.request(move |model| model.show_before(start));
            }
            TimeMsg::ToEnd if cx.playback.end().is_some() => {
                cx.request_effects(|model| LessonMsg::Skip.apply(model));
                return Handled::Yes;
            }
            _ if is_free => return Handled::No,
            TimeMsg::Forward | TimeMsg::ForwardNotable if forward => {
                cx.request_effects(step_into_script);
                return Handled::Yes;
            }
            TimeMsg::Toggle | TimeMsg::Play if play && !cx.playback.is_playing() => {
                if ran {
                    self.turn_page(cx, 0);
                }
                cx.request_effects(|model| LessonMsg::Run.apply(model));
                return Handled::Yes;
            }
            // With the sandbox's tools the student may also play outside the script.
            _ if cx.panels.has_tools => return Handled::No,
            TimeMsg::Forward | TimeMsg::ForwardNotable | TimeMsg::Toggle | TimeMsg::Play => {}
            _ => return Handled::No,
        }
        cx.emit(Effect::Save);
        Handled::Yes
    }
}

/// Starts the card's script, and plays only its first beat.
fn step_into_script(model: &mut Model) -> Vec<Effect> {
    let effects = LessonMsg::Run.apply(model);
    model.playback.pause();
    if model.playback.end().is_some() {
        model.next_beat();
    }
    effects
}
