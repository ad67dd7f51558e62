//! Menus: next to the pointer or a button, or a sheet on a phone.

use crate::i18n::{Lang, tr};
use crate::input::menu::{Item, Menu as Items};
use crate::model::PageMsg;
use crate::platform::dom;
use crate::run::select::WindowPoint;
use crate::view::props::Dispatcher;
use yew::prelude::*;

#[derive(Clone, Debug, PartialEq, Properties)]
pub(super) struct PopoverProps {
    pub(crate) id: &'static str,
    /// A menu has only items. Anything else is a dialog.
    pub(super) is_menu: bool,
    pub(crate) label: String,
    pub(super) at: WindowPoint,
    pub(super) entries: Vec<Html>,
    pub(crate) send: Dispatcher,
}

/// A list above the page, whose first control gets the focus. For a setting, its current value does.
#[component]
pub(super) fn Popover(PopoverProps { id, is_menu, label, at, entries, send }: &PopoverProps) -> Html {
    let node = use_node_ref();
    let list = node.clone();
    use_effect_with((*at, entries.len()), move |(at, _)| {
        dom::place(&list, at.x, at.y);
        dom::focus_within(&list);
        dom::focus_first(&list, "[data-testid=setting] [aria-pressed=true]");
    });
    html! {
        <div class="veil clear" data-testid="menu-veil" onclick={send.on_click(PageMsg::Close)}>
            <div class="menu" role={if *is_menu { "menu" } else { "dialog" }} aria-label={label.clone()} ref={node} data-testid={*id} onkeydown={dom::walk_list}
                onclick={|event: MouseEvent| event.stop_propagation()}>
                <ul role={is_menu.then_some("none")}>{ for entries.iter().cloned() }</ul>
            </div>
        </div>
    }
}

/// An entry of a button's menu. A choice shows whether it is the current one.
pub(super) fn entry(id: &str, content: Html, is_chosen: Option<bool>, onclick: Callback<MouseEvent>) -> Html {
    html! { <li><button class="menu-item" data-testid={id.to_owned()} aria-pressed={is_chosen.map(|it| it.to_string())} {onclick}>{ content }</button></li> }
}

/// A field of a record. It is a disabled item, because a screen reader skips any other content of a menu.
fn field((name, value): &(&'static str, String)) -> Html {
    html! {
        <li class="menu-value" role="menuitem" aria-disabled="true"><span>{ *name }</span>{ " " }<b>{ value }</b></li>
    }
}

/// An action as an entry.
pub(super) fn line(label: Html, item: &Item, onclick: Callback<MouseEvent>, is_menu: bool) -> Html {
    html! {
        <li role={is_menu.then_some("none")}>
            <button role={is_menu.then_some("menuitem")} class="menu-item" data-testid={format!("do-{}", item.name)} data-harm={item.harm.to_string()} {onclick}>{ label }</button>
        </li>
    }
}

#[derive(Clone, Debug, PartialEq, Properties)]
pub(super) struct MenuProps {
    pub(crate) lang: Lang,
    pub(super) at: WindowPoint,
    pub(super) menu: Items,
    pub(crate) send: Dispatcher,
}

/// The menu of a thing in the picture, or of a card.
#[component]
pub(super) fn Menu(MenuProps { lang, at, menu, send }: &MenuProps) -> Html {
    let lang = *lang;
    let is_open = use_state(|| false);
    let open = is_open.setter();
    let remark = |class: &'static str, words: String| html! { <li {class} role="none">{ words }</li> };
    let rest = if *is_open { menu.rest.as_slice() } else { &[] };
    let items = menu.first.iter().chain(rest);
    // Capitals would spoil a path or the name of a record type.
    let mut entries =
        vec![remark(if menu.fields.is_empty() { "caps" } else { "menu-title" }, menu.subject.clone())];
    entries.extend(menu.fields.iter().map(field));
    entries.extend(
        menu.writer.map(
            |key| html! { <li class="note" role="menuitem" aria-disabled="true">{ tr(lang, key) }</li> },
        ),
    );
    entries.extend(
        (menu.first.is_empty() && menu.fields.is_empty()).then(|| remark("note", tr(lang, "menu.nothing"))),
    );
    entries
        .extend(items.map(|item| line(menu.label(item, lang).into(), item, send.on_click(item.msg()), true)));
    if !*is_open && !menu.rest.is_empty() {
        let onclick = move |_| open.set(true);
        entries.push(html! {
            <li role="none">
                <button role="menuitem" class="menu-item" data-testid="menu-more" {onclick}>
                    { tr(lang, "menu.more") }
                </button>
            </li>
        });
    }
    html! { <Popover id="menu" is_menu=true label={menu.subject.clone()} at={*at} {entries} send={send.clone()} /> }
}
