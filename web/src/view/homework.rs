//! Homework: the element that `static/later/checklist.mjs` fills with the list, and the button that returns to it.

use super::props::Dispatcher;
use crate::i18n::{Lang, tr};
use crate::model::{Model, TaskMsg};
use crate::platform::later;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Clone, Debug, PartialEq, Properties)]
struct Props {
    lang: Lang,
    task: Rc<str>,
    /// Whether the element is the list instead of the button.
    is_list: bool,
    send: Dispatcher,
}

/// The list, or else the button that leads to it and shows the progress.
pub(super) fn homework(model: &Model, send: &Dispatcher) -> Html {
    let Some(homework) = &model.homework else { return Html::default() };
    html! { <Homework lang={model.lang} task={Rc::clone(&homework.text)} is_list={model.shows_checklist()} send={send.clone()} /> }
}

#[component]
fn Homework(props: &Props) -> Html {
    let host = use_node_ref();
    let element = host.clone();
    use_effect_with(props.clone(), move |Props { task, is_list, send, .. }| {
        let (heard, lost) = (send.clone(), send.clone());
        later::mount(
            if *is_list { "checklist.show" } else { "checklist.count" },
            &element,
            &[task.to_string()],
            move |kind, text| heard.now(if kind == "item" { TaskMsg::Item(text) } else { TaskMsg::Leave }),
            move || lost.now(TaskMsg::Lost),
        );
    });
    if props.is_list {
        return html! { <div class="hw-host" data-testid="homework" ref={host} /> };
    }
    html! {
        <button class="button" data-testid="to-homework" data-task={Rc::clone(&props.task)} onclick={props.send.on_click(TaskMsg::List)}>
            { tr(props.lang, "homework") }<b ref={host} />
        </button>
    }
}
