//! The form with which a student hands in an answer.

use crate::i18n::{Lang, tr};
use crate::screens::AppMsg;
use crate::screens::homework::form::{Form, FormMsg};
use crate::screens::incident::IncidentMsg;
use crate::view::screens::Link;
use crate::widgets::{self, button, note, row, text};
use kraftscope_grading::{Enter, Question, Task};
use yew::prelude::*;

/// The name's field, the button that hands in, and then the link to the answer.
pub(super) fn hand_in(
    lang: Lang,
    task: &Task,
    form: &Form,
    answer: Option<&str>,
    look: &'static str,
    link: &Link,
    wrap: fn(FormMsg) -> AppMsg,
) -> Html {
    let label = tr(lang, &format!("task.enter.{}", task.enter.name()));
    let identity = (task.enter != Enter::Nothing).then(|| {
        let autocomplete = if task.enter == Enter::Name { "name" } else { "off" };
        let oninput = link.on_input(move |who| wrap(FormMsg::Name(who)));
        html! {
            <input class="field" data-testid="task-who" required=true pattern=".*\\S.*" {autocomplete}
                aria-label={label.clone()} placeholder={label} value={form.who.clone()} {oninput} />
        }
    });
    let receipt = answer.map(|answer| {
        let save = button("answer-file", "", tr(lang, "task.save"), link.on(wrap(FormMsg::Save)));
        [
            note(tr(lang, "task.made")),
            widgets::text_area("answer-link", tr(lang, "task.link"), answer, None),
            row(vec![save]),
        ]
    });
    html! {
        <>
            { row(identity.into_iter().chain([widgets::submit("task-hand-in", look, tr(lang, "task.make"))]).collect()) }
            <div class="group" role="status">{ for receipt.into_iter().flatten() }</div>
        </>
    }
}

/// The whole form of a task that sets an incident.
pub(in crate::view::screens) fn hand_in_form(
    lang: Lang,
    task: &Task,
    form: &Form,
    answer: Option<&str>,
    link: &Link,
) -> Html {
    let wrap: fn(FormMsg) -> AppMsg = |msg| IncidentMsg::Form(msg).into();
    let question = |(number, Question { text: asked, choices }): (usize, &Question)| {
        let (chosen, written) = form.reply(number);
        let mut fields = vec![text("legend", "", asked)];
        fields.extend(choices.iter().enumerate().map(|(option, choice)| {
            html! {
                <label class="inline">
                    <input type="radio" name={format!("question-{number}")}
                        data-testid={format!("answer-{option}")} checked={chosen == Some(option)}
                        onchange={link.on(wrap(FormMsg::Choose(number, option)))} />{ &choice.text }
                </label>
            }
        }));
        let oninput = link.on_input(move |words| wrap(FormMsg::Write(number, words)));
        fields.extend(
            choices
                .is_empty()
                .then(|| widgets::text_area("task-words-field", asked.clone(), written, Some(oninput))),
        );
        widgets::parent("fieldset", "group", fields)
    };
    let title =
        [tr(lang, "task.hand-in"), task.title.clone()].join(if task.title.is_empty() { "" } else { ": " });
    let erase =
        row(vec![button("task-erase", "quiet small", tr(lang, "task.erase"), link.on(wrap(FormMsg::Erase)))]);
    let parts = vec![
        text("h3", "", title),
        task.questions.iter().enumerate().map(question).collect(),
        hand_in(lang, task, form, answer, "primary", link, wrap),
        erase,
    ];
    widgets::form("hand-in", "oc-section", link.on(wrap(FormMsg::HandIn)), parts)
}
