//! What a card invites the student to do beside its question: act in the picture, or watch a wrong answer's story.

use super::LessonProps;
use crate::activities::answer_story::OpenStory;
use crate::activities::lesson::{LessonMsg, LessonState, stories};
use crate::i18n::{Lang, t, tr};
use crate::view::props::Dispatcher;
use crate::widgets::choice::{Choice, choice, choices};
use crate::widgets::emblem;
use crate::widgets::prose::ProseRenderer;
use kraftscope_tutorials::{CardAct, Inline};
use yew::prelude::*;

/// The instruction of an act. A choice among several places is listed too; a single one has the main button.
pub(super) fn act(props: &LessonProps, act: &CardAct, renderer: &ProseRenderer<'_>) -> Html {
    let LessonProps { lang, lesson_state, send, .. } = props;
    let clicked = lesson_state.progress().clicked;
    let is_settled = clicked.is_some_and(|number| act.targets[number].is_right);
    let option = |(number, target): (usize, &kraftscope_tutorials::Target)| {
        let is_chosen = clicked == Some(number);
        let verdict = match (is_chosen, target.is_right) {
            (false, _) => "open",
            (true, true) => "right",
            (true, false) => "wrong",
        };
        let text = html! { <>{ emblem::option(number) }{ &target.label }</> };
        let why = Some(renderer.without_terms().runs(&target.explanation));
        choice(
            *lang,
            Choice { number, text, why, is_chosen, verdict, is_settled },
            send.on_click(LessonMsg::Click(number)),
        )
    };
    html! {
        <div class="predict act" data-testid="act">
            <p><b>{ tr(*lang, "lesson.goal") }</b>{ " " }{ renderer.runs(&act.text) }</p>
            if act.targets.len() > 1 { { choices(tr(*lang, "lesson.goal"), act.targets.iter().enumerate().map(option)) } }
        </div>
    }
}

/// A button for each story that can be watched now.
pub(crate) fn story_buttons(
    lang: Lang,
    state: &LessonState,
    is_homework: bool,
    send: &Dispatcher,
) -> Vec<Html> {
    let button = |story @ OpenStory(card, option): OpenStory| {
        if state.lesson.cards[card].knob.is_some() {
            return html! {
                <button class="story-open is-knob" data-testid="knob-watch" onclick={send.on_click(story)}>
                    <span aria-hidden="true">{ "▶\u{fe0e} " }</span>{ tr(lang, "lesson.knob.watch") }
                </button>
            };
        }
        let answer =
            state.lesson.cards[card].predict.iter().flat_map(|predict| &predict.answers[option].text);
        let answer: String = answer.map(Inline::text).collect();
        // On the summary, the answer would make no sense without its question.
        let label = if card == state.index {
            t(lang, "lesson.story.open", &[("answer", answer)])
        } else {
            t(lang, "lesson.story.open.earlier", &[("title", state.lesson.cards[card].title.clone())])
        };
        html! { <button class="story-open" data-testid="story-open" onclick={send.on_click(story)}>{ label }</button> }
    };
    stories::offered(state, is_homework).into_iter().map(button).collect()
}
