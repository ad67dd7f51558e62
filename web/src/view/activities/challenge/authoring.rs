//! Creates a challenge from the user's run: choose the goals, try it, and share it.

use crate::activities::challenge::ChallengeMsg;
use crate::activities::challenge::authoring::Draft;
use crate::activities::challenge::task::TaskMsg;
use crate::i18n::{Lang, capital, goal, tr};
use crate::model::{Model, Msg, PageMsg};
use crate::screens::challenge_draft::{ChallengeDraft, ChallengeDraftMsg};
use crate::screens::drafts::Kind;
use crate::view::screens::Link;
use crate::view::screens::drafts::Chooser;
use crate::widgets::dialog;
use yew::prelude::*;

/// The dialog.
pub(crate) fn view(state: &ChallengeDraft, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let body = match state.reached() {
        None => Html::default(),
        Some([]) if Kind::Challenge.drafts().is_empty() => advice(&[], lang),
        Some(reached) => form(state, reached, model, link),
    };
    dialog(lang, "make", tr(lang, "make.title"), link.on_click(PageMsg::Close), body)
}

fn advice(reached: &[String], lang: Lang) -> Html {
    if reached.is_empty() {
        html! { <p data-testid="make-nothing">{ tr(lang, "make.nothing") }</p> }
    } else {
        html! { <p class="note">{ tr(lang, "make.what") }</p> }
    }
}

fn form(state: &ChallengeDraft, reached: &[String], model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let draft = state.draft();
    let choice = |condition: &String| {
        let label = model.words(|words| capital(&goal::condition(words, condition)));
        let onchange = link.on(ChallengeDraftMsg::Toggle(condition.clone()).into());
        html! {
            <li><label class="inline"><input type="checkbox" data-testid="make-goal" checked={draft.goals.contains(condition)} {onchange} />{ label }</label></li>
        }
    };
    let button = |id: &'static str, key: &str, primary: bool, msg: Msg| {
        html! {
            <button class={classes!("button", primary.then_some("primary"))} data-testid={id} disabled={draft.goals.is_empty()}
                onclick={link.on_click(msg)}>{ tr(lang, key) }</button>
        }
    };
    let chooser = Chooser {
        kind: Kind::Challenge,
        open: state.open_draft(),
        title: &|text| Draft::read(text).title,
        wrap: |msg| ChallengeDraftMsg::Drafts(msg).into(),
        lang,
        link,
    };
    html! {
        <div class="group">
            { chooser.view() }
            { advice(reached, lang) }
            if state.has_goals_of_another_run() {
                <p class="note" data-testid="make-other-run">{ tr(lang, "make.other-run") }</p>
            }
            <ul class="challenge-goals">{ for reached.iter().map(choice) }</ul>
            <input class="field wide-field" data-testid="make-title" placeholder={tr(lang, "make.title-field")} aria-label={tr(lang, "make.title-field")}
                value={draft.title.clone()} oninput={link.on_input(ChallengeDraftMsg::Title)} />
            <input class="field wide-field" data-testid="make-task" placeholder={tr(lang, "make.task")} aria-label={tr(lang, "make.task")}
                value={draft.task.clone()} oninput={link.on_input(ChallengeDraftMsg::Task)} />
            <div class="row">
                { button("make-try", "make.try", false, ChallengeMsg::Make(draft.clone(), true).into()) }
                { button("make-task-set", "task.set", false, TaskMsg::SetMade(draft.clone()).into()) }
                { button("make-share", "make.share", true, ChallengeMsg::Make(draft.clone(), false).into()) }
            </div>
        </div>
    }
}
