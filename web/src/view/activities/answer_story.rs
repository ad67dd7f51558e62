//! A story's banner, and its steps in the place of the lesson's card.

use crate::activities::answer_story::{StoryState, progress, shows_harm};
use crate::i18n::caption::authored;
use crate::i18n::{t, tr};
use crate::model::activity::MAIN_BUTTON;
use crate::model::{Model, Msg, PageMsg, TimeMsg};
use crate::view::caption::{Controls, controls, sentence};
use crate::view::props::Dispatcher;
use crate::widgets::prose::runs;
use crate::widgets::text;
use kraftscope_tutorials::Inline;
use yew::prelude::*;

/// How the story departs from the lesson.
fn departure(model: &Model, state: &StoryState) -> String {
    match &state.story.setting {
        _ if state.is_knob => state.answer.iter().map(Inline::text).collect(),
        Some(setting) => t(model.lang, "lesson.story.setting", &[("setting", setting.clone())]),
        None => tr(model.lang, "lesson.story.rule"),
    }
}

/// The stage, below a banner that says so.
pub(crate) fn framed(stage: Html, model: &Model, state: &StoryState) -> Html {
    html! {
        <div class="what-if-frame" data-testid="story">
            <div class="what-if-banner is-story"><b data-testid="story-departure">{ departure(model, state) }</b></div>
            { stage }
        </div>
    }
}

/// The answer, the steps so far, and at the end the harm.
fn words(model: &Model, state: &StoryState) -> Html {
    let label =
        if state.is_chosen && !model.presentation.is_on { "lesson.chosen" } else { "lesson.story.if" };
    let steps = state.story.captions().take(progress(model));
    html! {
        <div class="story" data-over={shows_harm(model).to_string()} data-knob={state.is_knob.to_string()}>
            if !state.is_knob { <p class="story-answer">{ tr(model.lang, label) }{ " " }<b>{ runs(&state.answer) }</b></p> }
            <ol class="numbered">{ for steps.map(|step| html! { <li data-testid="story-step">{ sentence(&authored(step)) }</li> }) }</ol>
            if shows_harm(model) { <p class="story-harm" data-testid="story-harm">{ runs(&state.story.harm) }</p> }
        </div>
    }
}

fn title(model: &Model, state: &StoryState) -> String {
    tr(model.lang, if state.is_knob { "lesson.knob.steps" } else { "lesson.story.title" })
}

/// The title and the text of a presentation's strip.
pub(crate) fn projected(model: &Model) -> Option<(String, Html)> {
    let state = model.activity.answer_story()?;
    Some((title(model, state), words(model, state)))
}

/// What takes the place of the lesson's card.
pub(crate) fn card(model: &Model, send: &Dispatcher) -> Option<Html> {
    let state = model.activity.answer_story()?;
    let lang = model.lang;
    let title = title(model, state);
    let is_over = shows_harm(model);
    let enabled = [!model.is_at_start(), true, !model.is_at_end()];
    let (id, label, msg): (_, _, Msg) = match (is_over, state.precedes_answer) {
        (false, _) => ("story-skip", "lesson.skip", TimeMsg::ToEnd.into()),
        (true, true) => ("story-return", "lesson.story.rewind", PageMsg::Return.into()),
        (true, false) => ("story-return", "lesson.story.back", PageMsg::Return.into()),
    };
    Some(html! {
        <section class="narration lesson is-story" data-testid="story-card" data-has-question="true" aria-label={title.clone()}>
            { controls(lang, Controls { playing: model.playback.is_playing(), enabled }, send) }
            <div class="narration-words" tabindex="0" role="group" aria-label={tr(lang, "lesson.card")}>
                { text("h2", "caps", title) }
                { text("p", "hidden-words", departure(model, state)) }
                <div class="narration-text">{ words(model, state) }</div>
            </div>
            <div class="turn">
                <button class={classes!("button", is_over.then_some("primary"))} id={MAIN_BUTTON} data-testid={id} aria-disabled="false"
                    onclick={send.on_click(msg)}>{ tr(lang, label) }</button>
            </div>
        </section>
    })
}
