//! A task: the instructor's text, one question at a time, and the submission form below the challenge.

use crate::activities::challenge::task::{TaskMsg, TaskState};
use crate::i18n::{Lang, t, tr};
use crate::view::props::Dispatcher;
use crate::widgets::{choice, on_submit};
use kraftscope_grading::{Choice, Enter, Question, Reply};
use yew::prelude::*;

/// The instructor's text.
pub(crate) fn words(homework: &TaskState) -> Html {
    let paragraph = |text: &String| html! { <p>{ text }</p> };
    html! {
        <>
            if !homework.task.title.is_empty() { <h2 data-testid="task-title">{ &homework.task.title }</h2> }
            if !homework.task.say.is_empty() { <div class="prose" data-testid="task-words">{ for homework.task.say.iter().map(paragraph) }</div> }
        </>
    }
}

/// The panel while a question is open.
pub(super) fn question(
    lang: Lang,
    homework: &TaskState,
    question: &Question,
    reply: &Reply,
    send: &Dispatcher,
) -> Html {
    let of = homework.task.questions.len();
    let place = [("n", (homework.step + 1).to_string()), ("of", of.to_string())];
    let chosen = if let Reply::Chose(number) = reply { Some(*number) } else { None };
    let is_answered = *reply != Reply::Nothing;
    let label = tr(lang, "task.own-words");
    let oninput = send.on_input(|words| TaskMsg::Reply(Reply::Wrote(words)));
    let written = if let Reply::Wrote(words) = reply { words.clone() } else { String::new() };
    html! {
        <article class="lesson" data-testid="task" data-step={homework.step.to_string()}>
            <p class="caps">{ tr(lang, "task.caps") }</p>
            if homework.step == 0 { { words(homework) } }
            <section class="predict" data-testid="task-question" data-answered={is_answered.to_string()}>
                <h3 class="caps">{ t(lang, "task.question", &place) }</h3>
                <p class="question">{ &question.text }</p>
                if question.choices.is_empty() {
                    <textarea class="field wide-field" rows="5" data-testid="task-words-field" placeholder={label.clone()} aria-label={label} value={written} {oninput} />
                } else {
                    { choice::choices(t(lang, "task.question", &place), question.choices.iter().enumerate().map(|(number, choice)| answer(lang, number, choice, chosen, send))) }
                }
            </section>
            <div class="turn">
                <span class="spring" />
                <button class="button primary" data-testid="task-next" disabled={!is_answered} onclick={send.on_click(TaskMsg::Next)}>
                    { tr(lang, if homework.step + 1 == of { "task.play" } else { "task.next" }) }
                </button>
            </div>
            if homework.is_begun() { <div class="row">{ reset_button(lang, send.on_click(TaskMsg::Restart)) }</div> }
        </article>
    }
}

/// A button that clears the previous student's answers, for shared machines.
fn reset_button(lang: Lang, onclick: Callback<MouseEvent>) -> Html {
    html! { <button type="button" class="button quiet small" data-testid="task-erase" {onclick}>{ tr(lang, "task.erase") }</button> }
}

fn answer(lang: Lang, number: usize, given: &Choice, chosen: Option<usize>, send: &Dispatcher) -> Html {
    let is_chosen = chosen == Some(number);
    let verdict = match (chosen, given.right) {
        (Some(_), true) => "right",
        (Some(_), false) if is_chosen => "wrong",
        _ => "open",
    };
    let shown = choice::Choice {
        number,
        text: given.text.clone().into(),
        why: Some(given.why.clone().into()),
        is_chosen,
        verdict,
        is_settled: chosen.is_some(),
    };
    choice::choice(lang, shown, send.on_click(TaskMsg::Reply(Reply::Chose(number))))
}

#[derive(Clone, Debug, PartialEq, Properties)]
pub(super) struct HandInProps {
    pub(crate) lang: Lang,
    pub(super) enter: Enter,
    pub(super) solved: bool,
    /// The student's name or number, as entered so far.
    pub(super) who: String,
    /// The link to the submitted answer.
    pub(super) link: Option<String>,
    pub(crate) send: Dispatcher,
}

/// The submission form below the challenge: the student's identity, and the answer to hand in.
#[component]
pub(super) fn HandIn(props: &HandInProps) -> Html {
    let HandInProps { lang, enter, solved, who, link, send } = props.clone();
    let oninput = send.on_input(TaskMsg::Enter);
    let onsubmit = on_submit(send.on(TaskMsg::HandIn(who.clone()).into()));
    let label = tr(lang, &format!("task.enter.{}", enter.name()));
    html! {
        <form class="hand-in" data-testid="hand-in" {onsubmit}>
            <h3 class="caps">{ tr(lang, "task.hand-in") }</h3>
            if !solved { <p class="note">{ tr(lang, "task.open") }</p> }
            <div class="row">
                if enter != Enter::Nothing {
                    <input class="field" id="task-who" data-testid="task-who" autocomplete="name" placeholder={label.clone()} aria-label={label} value={who} {oninput} />
                }
                <button class={classes!("button", solved.then_some("primary"))} data-testid="task-hand-in">{ tr(lang, "task.make") }</button>
            </div>
            if let Some(link) = link {
                <p class="note" role="status">{ tr(lang, "task.made") }</p>
                <textarea class="field link" readonly=true rows="3" data-testid="answer-link" aria-label={tr(lang, "task.link")} value={link} />
                <div class="row">
                    <button type="button" class="button" data-testid="answer-file" onclick={send.on_click(TaskMsg::Save)}>{ tr(lang, "task.save") }</button>
                </div>
            }
            <div class="row">{ reset_button(lang, send.on_click(TaskMsg::Restart)) }</div>
        </form>
    }
}
