//! The context menu for the selection: next to the pointer, or a sheet on a phone.

use super::super::props::Dispatcher;
use crate::i18n::{Lang, tr};
use crate::menu::Item;
use crate::model::PageMsg;
use crate::platform::dom;
use crate::select::WindowPoint;
use std::rc::Rc;
use yew::prelude::*;

/// The number of items in a brief menu.
const BRIEF_MENU_ITEMS: usize = 5;

#[derive(Clone, Debug, PartialEq, Properties)]
pub(super) struct MenuProps {
    pub(super) lang: Lang,
    pub(super) at: WindowPoint,
    pub(super) items: Rc<Vec<Item>>,
    pub(super) subject: String,
    /// Whether only the first few items are shown initially.
    pub(super) brief: bool,
    pub(super) send: Dispatcher,
}

#[component]
pub(super) fn Menu(props: &MenuProps) -> Html {
    let MenuProps { lang, at, items, subject, brief, send } = props.clone();
    let node = use_node_ref();
    let is_open = use_state(|| !brief || items.len() <= BRIEF_MENU_ITEMS + 1);
    let open = is_open.setter();
    let shown = if *is_open { items.len() } else { BRIEF_MENU_ITEMS };
    {
        let node = node.clone();
        use_effect_with((at, shown), move |(at, _)| {
            dom::place(&node, at.x, at.y);
            dom::focus("menu-first");
        });
    }
    html! {
        <div class="veil clear" data-testid="menu-veil" onclick={send.on_click(PageMsg::Close)}>
            <ul class="menu" role="menu" aria-label={subject.clone()} ref={node} data-testid="menu" onkeydown={dom::walk_list}
                onclick={|event: MouseEvent| event.stop_propagation()}>
                <li class="caps" role="presentation">{ subject }</li>
                if items.is_empty() {
                    <li class="note" role="presentation">{ tr(lang, "menu.nothing") }</li>
                }
                { for items.iter().take(shown).enumerate().map(|(i, item)| line(lang, i, item, &send)) }
                if shown < items.len() {
                    <li role="presentation">
                        <button role="menuitem" class="menu-item" data-testid="menu-more" onclick={move |_| open.set(true)}>{ tr(lang, "menu.more") }</button>
                    </li>
                }
            </ul>
        </div>
    }
}

fn line(lang: Lang, number: usize, item: &Item, send: &Dispatcher) -> Html {
    let text = item.label(lang);
    html! {
        <li role="presentation" key={number}>
            <button role="menuitem" class="menu-item" id={(number == 0).then_some("menu-first")}
                data-testid={format!("do-{}", item.name)} data-harm={item.harm.to_string()}
                onclick={send.on_click(item.msg())}>{ text }</button>
        </li>
    }
}
