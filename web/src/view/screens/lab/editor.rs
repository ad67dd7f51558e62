//! The editor of a rule: a text field that completes names, shows the rule's value and underlines errors.

use crate::browser::byte_offset;
use crate::i18n::tr;
use crate::platform::{dom, field};
use crate::screens::lab::{FIELD, Lab, LabMsg};
use crate::view::screens::Link;
use crate::widgets::{tagged, text};
use yew::prelude::*;

pub(super) fn editor(lab: &Lab, link: &Link) -> Html {
    let lang = lab.lang;
    let problem = lab.value.as_ref().and_then(|value| value.as_ref().err());
    let oninput = link.0.reform(|event: InputEvent| {
        LabMsg::Edit(dom::typed(&event), field::is_insertion(&event).then(|| field::caret(FIELD))).into()
    });
    let value = match &lab.value {
        Some(Ok(value)) => html! { <>{ tr(lang, "lab.value") }{ " " }{ text("code", "", value) }</> },
        Some(Err(problem)) => problem.message.clone().into(),
        None => Html::default(),
    };
    let active =
        (!lab.panel.suggestions.is_empty()).then(|| format!("lab-suggestion-{}", lab.panel.highlighted));
    html! {
        <div class="lab-editor">
            <label class="caps" for={FIELD}>{ tr(lang, "lab.rule") }</label>
            <div class="lab-field">
                <div class="lab-text">
                    <div class="lab-mirror" aria-hidden="true">{ mirror(lab) }</div>
                    <textarea id={FIELD} data-testid={FIELD} rows="2" spellcheck="false" autocapitalize="off" autocomplete="off" autocorrect="off"
                        aria-autocomplete="list" aria-controls="lab-suggestions" aria-describedby="lab-value lab-keys" aria-activedescendant={active}
                        aria-invalid={problem.is_some().to_string()} value={lab.rule.clone()} {oninput}
                        onkeydown={keys(lab, link)}
                        onblur={link.on(LabMsg::Dismiss.into())} onpointerdown={link.on(LabMsg::Dismiss.into())} />
                </div>
                <ul class="lab-suggestions" id="lab-suggestions" data-testid="lab-suggestions" role="listbox" aria-label={tr(lang, "lab.suggestions")}
                    hidden={lab.panel.suggestions.is_empty()} onmousedown={|event: MouseEvent| event.prevent_default()}>
                    { for (0..lab.panel.suggestions.len()).map(|index| suggestion(lab, index)) }
                </ul>
            </div>
            <p class={classes!("lab-value", problem.map(|_| "is-error"), lab.is_stale.then_some("is-stale"))} id="lab-value" data-testid="lab-value" role="status">{ value }</p>
            <p id="lab-keys" hidden=true>{ tr(lang, "lab.keys") }</p>
        </div>
    }
}

/// A transparent copy of the text behind the field. It has the underline, and gives the field its height.
fn mirror(lab: &Lab) -> Html {
    let rule = format!("{} \n", lab.rule);
    let (Some(Err(problem)), false) = (&lab.value, lab.is_stale) else { return rule.into() };
    // Something that is missing has no extent, so the next character is marked.
    let [from, to] = [problem.from, problem.to.max(problem.from + 1)].map(|at| byte_offset(&rule, at));
    html! { <>{ &rule[..from] }{ tagged("mark", "", "lab-mark", rule[from..to].into()) }{ &rule[to..] }</> }
}

fn suggestion(lab: &Lab, index: usize) -> Html {
    let word = lab.panel.suggestions[index].clone();
    let typed = lab.word().len();
    let (known, rest) = word.split_at_checked(typed).unwrap_or((&word, ""));
    let label = html! { <>{ text("b", "", known) }{ rest }</> };
    html! {
        <li role="option" id={format!("lab-suggestion-{index}")} aria-selected={(index == lab.panel.highlighted).to_string()}
            onclick={move |_| field::replace_word(FIELD, typed, &word)}>{ label }</li>
    }
}

fn keys(lab: &Lab, link: &Link) -> Callback<KeyboardEvent> {
    let link = link.clone();
    let typed = lab.word().len();
    let word = lab.panel.suggestions.get(lab.panel.highlighted).cloned();
    let is_checking = lab.checking.is_some();
    Callback::from(move |event: KeyboardEvent| {
        let is_plain = !(event.ctrl_key() || event.meta_key() || event.alt_key() || event.shift_key());
        let suggestion = if is_plain { word.as_ref() } else { None };
        match (event.key().as_str(), suggestion) {
            // macOS and Chinese input methods take Ctrl+Space for themselves.
            ("ArrowDown", _) if event.alt_key() => link.now(LabMsg::Suggest(field::caret(FIELD))),
            (" ", _) if event.ctrl_key() => link.now(LabMsg::Suggest(field::caret(FIELD))),
            (key @ ("ArrowDown" | "ArrowUp"), Some(_)) => link.now(LabMsg::Browse(key == "ArrowDown")),
            ("Enter" | "Tab", Some(word)) => field::replace_word(FIELD, typed, word),
            ("Escape", Some(_)) => link.now(LabMsg::Dismiss),
            // Outside the field, the arrow keys move through the run.
            ("Escape", None) if !is_checking => dom::focus("lab-check"),
            (key, _) if ["Arrow", "Page", "Home", "End", "Enter"].iter().any(|it| key.starts_with(it)) => {
                return link.now(LabMsg::Dismiss);
            }
            _ => return,
        }
        event.prevent_default();
    })
}
