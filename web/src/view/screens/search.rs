//! The box and its results. They form a combobox with a grid, which unlike a listbox may contain links.

use super::Link;
use crate::activities::lesson::passage::{OpenPassage, Start};
use crate::i18n::{Lang, tr};
use crate::model::{Msg, PageMsg};
use crate::platform::files;
use crate::screens::search::results::Row;
use crate::screens::search::{Search, SearchBox, SearchMsg, row_id};
use crate::widgets::memo::memo;
use crate::widgets::prose::blocks;
use crate::widgets::{button, markup, parent, tagged, text};
use kraftscope_messages::catalog::PassageRun;
use kraftscope_tutorials::{Chapter, read_prose};
use std::rc::Rc;
use yew::prelude::*;

#[derive(PartialEq)]
struct BoxProps {
    lang: Lang,
    is_dialog: bool,
    state: SearchBox,
    picture: Option<Rc<str>>,
    link: Link,
}

/// The dialog.
pub(crate) fn dialog(search: &Search, lang: Lang, link: &Link) -> Html {
    html! {
        <div class="veil" onclick={link.on_click(PageMsg::Close)}>
            <section class="search-dialogue search-box" role="dialog" aria-modal="true" aria-label={tr(lang, "nav.search")} data-testid="search-dialogue"
                onclick={|event: MouseEvent| event.stop_propagation()}>
                <crate::widgets::DialogMessages />
                { contents(search, true, lang, link) }
            </section>
        </div>
    }
}

/// The box on a page, with its results below it.
pub(crate) fn on_page(search: &Search, lang: Lang, link: &Link) -> Html {
    html! { <div class="search-box" role="search">{ contents(search, false, lang, link) }</div> }
}

fn contents(search: &Search, is_dialog: bool, lang: Lang, link: &Link) -> Html {
    let open = if is_dialog { &search.dialog } else { &search.page };
    // Comparing the commands of a large cluster would slow every render.
    let state = SearchBox { commands: Rc::default(), ..open.clone().unwrap_or_default() };
    let picture = state.expanded_run().and_then(|run| search.pictures.get(run, lang));
    memo(search_box, BoxProps { lang, is_dialog, state, picture, link: link.clone() })
}

fn search_box(props: &BoxProps) -> Html {
    let &BoxProps { lang, is_dialog, ref state, ref link, .. } = props;
    let (id, list, prompt) = if is_dialog {
        ("search-dialogue-input", "search-dialogue-list", "search.placeholder.commands")
    } else {
        ("search-input", "search-list", "search.placeholder")
    };
    let remarks = state.results.iter().flat_map(|results| &results.remarks);
    let remarks = remarks.map(|(id, words)| tagged("p", "search-remark", id, words.clone().into()));
    let rows = state.rows().iter().enumerate().map(|(index, it)| row(props, index, it));
    let is_empty = state.rows().is_empty();
    html! {
        <>
            <input class="search-input" {id} data-testid={id} value={state.text.clone()} placeholder={tr(lang, prompt)} aria-label={tr(lang, prompt)}
                role="combobox" aria-haspopup="grid" aria-expanded={(!is_empty).to_string()} aria-controls={list}
                aria-activedescendant={state.selected.map(|index| row_id(is_dialog, index))} autocomplete="off" spellcheck="false"
                oninput={link.on_input(SearchMsg::Type)} onkeydown={on_key(link)}
                onfocus={(!is_dialog).then(|| link.on::<FocusEvent>(SearchMsg::Prepare.into()))} />
            <div class="search-results">
                <div role="status">{ for remarks }</div>
                <div id={list} role="grid" aria-label={tr(lang, "search.results")} hidden={is_empty}>{ for rows }</div>
            </div>
        </>
    }
}

fn on_key(link: &Link) -> Callback<KeyboardEvent> {
    let link = link.clone();
    Callback::from(move |event: KeyboardEvent| {
        let msg = match event.key().as_str() {
            "ArrowDown" => SearchMsg::Move(1),
            "ArrowUp" => SearchMsg::Move(-1),
            "Enter" => SearchMsg::Enter,
            _ => return,
        };
        event.prevent_default();
        link.now(msg);
    })
}

fn row(props: &BoxProps, index: usize, row: &Row) -> Html {
    let is_answer = props.state.expanded == Some(index);
    let is_selected = props.state.selected == Some(index);
    let shown_run = if is_answer { row.run.as_ref() } else { None };
    html! {
        <div key={index} role="row" class={if is_answer { "search-answer" } else { "search-row" }} data-testid="search-item" aria-selected={is_selected.to_string()}>
            <div role="gridcell" id={row_id(props.is_dialog, index)}>
                { memo(result, (row.clone(), props.link.clone())) }
                if let Some(run) = shown_run {
                    <div class="search-figure" aria-hidden="true" data-testid="search-picture" onclick={props.link.on_click(SearchMsg::Open(row.msg()))}>
                        { markup("", props.picture.as_deref().unwrap_or_default()) }
                    </div>
                    { actions(props, row, run) }
                }
            </div>
        </div>
    }
}

/// A link. A plain click opens the result or runs the command; any other click is left to the browser.
fn result((row, link): &(Row, Link)) -> Html {
    let open = link.on_click(SearchMsg::Open(row.msg()));
    let onclick = move |event: MouseEvent| {
        if !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
            event.prevent_default();
            open.emit(event);
        }
    };
    html! {
        <a class="search-result" href={format!("#{}", row.address())} tabindex={row.place().is_none().then_some("-1")} data-testid="search-result" {onclick}>
            if row.kind.is_empty() {
                { row.title.clone() }
            } else {
                <span class="search-kind" data-verdict={row.verdict.clone()}>{ row.kind.clone() }</span>
                { text("b", "search-title", row.title.clone()) }
                { text("span", "search-source", row.source.clone()) }
                <div class="search-text">{ blocks(&read_prose(&row.text.join("\n\n"))) }</div>
            }
        </a>
    }
}

fn actions(BoxProps { lang, link, .. }: &BoxProps, row: &Row, run: &PassageRun) -> Html {
    let action =
        |id, look, key, msg: Msg| button(id, look, tr(*lang, key), link.on_click(SearchMsg::Open(msg)));
    let watch = row.run_label;
    let PassageRun::Card(name, card) = run else {
        return parent("div", "search-actions", vec![action("search-watch", "primary", watch, row.msg())]);
    };
    let open = |start| Msg::from(OpenPassage { name: name.clone(), card: *card, start });
    let mut all = vec![
        action("search-watch", "primary", watch, open(Start::Playing)),
        action("search-sandbox", "", "search.sandbox", open(Start::Sandbox)),
    ];
    if Chapter::named(name).is_none()
        && let Some(root) = files::articles()
    {
        let href = format!("{root}{}/{name}.html", lang.of_lessons().tag());
        all.push(html! { <a class="button quiet" {href}>{ tr(*lang, "search.article") }</a> });
    }
    parent("div", "search-actions", all)
}
