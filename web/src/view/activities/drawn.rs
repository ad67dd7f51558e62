//! The strip below the replay of an answer, and the way back to the whiteboard.

use crate::activities::drawn::{DrawnState, STRIP};
use crate::address::Continuation;
use crate::i18n::tr;
use crate::model::Model;
use crate::view::caption::{Controls, caption, controls};
use crate::view::cards;
use crate::view::props::Dispatcher;
use crate::widgets::{button, count, parent, text};
use kraftscope_core::mode::Mode;
use yew::prelude::*;

/// The stage of free play, below a way back for a presentation and an embed, which have no toolbar.
pub(crate) fn framed(stage: Html, model: &Model, send: &Dispatcher) -> Html {
    let Some(state) = model.activity.drawn().filter(|it| !it.continuation.is_answer()) else {
        return stage;
    };
    let label = format!("‹ {}", tr(model.lang, "board.back"));
    parent(
        "div",
        "drawn-frame",
        vec![button("drawn-back", "quiet", label, send.on_click(state.way_back())), stage],
    )
}

/// The playback buttons, the question, the caption and the way back.
pub(crate) fn strip(model: &Model, state: &DrawnState, send: &Dispatcher) -> Html {
    let lang = model.lang;
    let enabled = [!model.is_at_start(), true, !model.is_at_end()];
    let is_raft = model.session.genesis().mode == Mode::KafkaRaft;
    let title = match state.continuation {
        Continuation::Candidate(row) if is_raft => count(lang, "board.sequel.timeout", row + 1),
        Continuation::Candidate(row) => count(lang, "board.sequel.preferred", row + 1),
        Continuation::Crash => tr(lang, "board.question.crash"),
        Continuation::Loss => tr(lang, "board.sequel.loss"),
        Continuation::Start | Continuation::Why | Continuation::Next => tr(lang, "board.sequel.next"),
    };
    html! {
        <div class="narration override-strip drawn-strip" data-testid={STRIP}>
            { controls(lang, Controls { playing: model.playback.is_playing(), enabled }, send) }
            <div class="narration-words" id={STRIP} tabindex="0" role="group" aria-label={tr(lang, "stage.caption")}>
                { text("p", "drawn-title", title) }
                { for model.shown_caption().as_ref().map(caption) }
            </div>
            <div class="turn">
                { cards::why::button(lang, model.why_contents().is_some(), send) }
                { button("to-whiteboard", "primary", tr(lang, "board.back"), send.on_click(state.way_back())) }
            </div>
        </div>
    }
}
