//! Creates a challenge from the user's run: choose the goals, try it, and share it.

use crate::activities::challenge::ChallengeMsg;
use crate::activities::challenge::authoring::Draft;
use crate::activities::challenge::task::TaskMsg;
use crate::i18n::{Lang, capital, goal, tr};
use crate::model::Msg;
use crate::platform::storage;
use crate::store::startup::MAKING;
use crate::view::overlay::dialogue;
use crate::view::props::Dispatcher;
use yew::prelude::*;

#[derive(Clone, Debug, PartialEq, Properties)]
pub(crate) struct MakeProps {
    pub(crate) lang: Lang,
    pub(crate) send: Dispatcher,
}

#[component]
pub(crate) fn Make(props: &MakeProps) -> Html {
    let MakeProps { lang, send } = props.clone();
    let draft = use_state(|| Draft::read(&storage::load(MAKING).unwrap_or_default()));
    // Reopen this dialog after a reload.
    use_effect_with((*draft).clone(), |draft| storage::save(MAKING, &draft.text()));
    use_effect_with((), |()| || storage::forget(MAKING));
    // The run's outcome cannot change while this dialog is open.
    let reached = use_memo((), |()| {
        let store = send.store();
        let model = store.model();
        let all = crate::activities::challenge::authoring::reached_since(&model.session);
        model.words(|words| {
            all.into_iter().map(|text| (capital(&goal::condition(words, &text)), text)).collect::<Vec<_>>()
        })
    });
    let edit = |change: fn(&mut Draft, String)| {
        let draft = draft.clone();
        Callback::from(move |event: InputEvent| {
            let mut next = (*draft).clone();
            change(&mut next, crate::platform::dom::typed(&event));
            draft.set(next);
        })
    };
    let choice = |(words, text): &(String, String)| {
        let draft = draft.clone();
        let text = text.clone();
        let checked = draft.goals.contains(&text);
        let onchange = Callback::from(move |_: Event| {
            let mut next = (*draft).clone();
            if !checked {
                next.goals.push(text.clone());
            }
            next.goals.retain(|goal| !checked || *goal != text);
            draft.set(next);
        });
        html! {
            <li><label class="inline"><input type="checkbox" data-testid="make-goal" {checked} {onchange} />{ words }</label></li>
        }
    };
    let button = |id: &'static str, key: &str, primary: bool, msg: Msg| {
        html! {
            <button class={classes!("button", primary.then_some("primary"))} data-testid={id} disabled={draft.goals.is_empty()}
                onclick={send.on_click(msg)}>{ tr(lang, key) }</button>
        }
    };
    let body = if reached.is_empty() {
        html! { <p data-testid="make-nothing">{ tr(lang, "make.nothing") }</p> }
    } else {
        html! {
            <div class="group">
                <p class="note">{ tr(lang, "make.what") }</p>
                <ul class="challenge-goals">{ for reached.iter().map(choice) }</ul>
                <input class="field wide-field" data-testid="make-title" placeholder={tr(lang, "make.title-field")} aria-label={tr(lang, "make.title-field")}
                    value={draft.title.clone()} oninput={edit(|draft, text| draft.title = text)} />
                <input class="field wide-field" data-testid="make-task" placeholder={tr(lang, "make.task")} aria-label={tr(lang, "make.task")}
                    value={draft.task.clone()} oninput={edit(|draft, text| draft.task = text)} />
                <div class="row">
                    { button("make-try", "make.try", false, ChallengeMsg::Make((*draft).clone(), true).into()) }
                    { button("make-task-set", "task.set", false, TaskMsg::SetMade((*draft).clone()).into()) }
                    { button("make-share", "make.share", true, ChallengeMsg::Make((*draft).clone(), false).into()) }
                </div>
            </div>
        }
    };
    dialogue(lang, "make", tr(lang, "make.title"), &send, body)
}
