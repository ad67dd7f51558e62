//! A one-line summary of the selection, for phones and small windows, where the inspector covers the stage.

use super::props::Dispatcher;
use crate::i18n::words::Words;
use crate::i18n::{Lang, tr};
use crate::model::{Model, Overlay, PageMsg};
use crate::select::{Selection, WindowPoint};
use crate::view::icon::icon;
use yew::prelude::*;

/// Props of [`selection_bar`].
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "the names are self-explanatory")]
pub struct SelectionBarProps {
    pub lang: Lang,
    pub name: String,
    pub target: Selection,
    pub send: Dispatcher,
}

/// The selection's name, with buttons for its actions and its details.
pub fn selection_bar(props: &SelectionBarProps) -> Html {
    let SelectionBarProps { lang, name, target, send } = props.clone();
    let menu = PageMsg::Open(Overlay::Menu(target, WindowPoint::default()));
    html! {
        <div class="chosen" data-testid="chosen">
            <b>{ name }</b>
            <span class="spring" />
            <button class="button small" data-testid="chosen-menu" onclick={send.on_click(menu)}>{ tr(lang, "chosen.do") }</button>
            <button class="button small" data-testid="chosen-inspect" onclick={send.on_click(PageMsg::ToggleRight)}>{ tr(lang, "chosen.inspect") }</button>
            <button class="button quiet small" aria-label={tr(lang, "close")} onclick={send.on_click(PageMsg::Select(None))}>{ icon("close") }</button>
        </div>
    }
}

/// The selection's display name.
pub(super) fn name_of(target: Selection, model: &Model, words: &Words<'_>) -> String {
    match target {
        Selection::Node(node) | Selection::MetadataRecord { controller: node, .. } => {
            crate::i18n::capital(&words.node(node))
        }
        Selection::Partition(partition) => words.partition(partition),
        Selection::Replica { partition, broker } | Selection::Record { partition, broker, .. } => {
            format!("{} · {}", words.partition(partition), words.node(broker))
        }
        Selection::Timer(node, timer) => {
            format!("{} · {}", words.node(node), kraftscope_core::scenario::words::show_timer(timer))
        }
        Selection::Link { from, to } => format!("{} ↔ {}", words.node(from), words.node(to)),
        Selection::Rack(rack) => words.tell("scene.cluster.rack", &[("n", rack.to_string())]),
        Selection::Znode(path) => path.to_string(),
        Selection::Group(name) => crate::i18n::t(words.lang, "stage.group", &[("group", name.to_string())]),
        Selection::Flight(packet) => {
            let view = model.session.view();
            let flight = view.flights.iter().find(|flight| flight.id == packet);
            flight.map_or_else(String::new, |flight| {
                format!("{} {} → {}", flight.api, words.node(flight.from), words.node(flight.to))
            })
        }
    }
}
