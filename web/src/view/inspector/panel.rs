//! The right panel: the inspector, messages in flight, and other branches of the run.

use super::stored::StoredMetadata;
use super::{InspectorProps, inspector};
use crate::i18n::{Lang, tr};
use crate::model::{ActMsg, PageMsg};
use crate::run::same::Same;
use crate::run::select::Selection;
use crate::run::session::BranchInfo;
use crate::view::overlay::branch_label;
use crate::view::props::Dispatcher;
use crate::widgets::icon::icon;
use kraftscope_core::config::Settings;
use kraftscope_core::view::ClusterView;
use kraftscope_core::world::words::Names;
use std::rc::Rc;
use yew::prelude::*;

/// Props of [`panel`].
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "the names are self-explanatory")]
pub(crate) struct PanelProps {
    pub lang: Lang,
    pub view: Same<ClusterView>,
    pub paused: bool,
    pub selected: Option<Selection>,
    pub stored: StoredMetadata,
    pub settings: Settings,
    pub names: Rc<Names>,
    /// The reasons why nothing is happening.
    pub stuck: Rc<Vec<String>>,
    pub branches: Rc<Vec<BranchInfo>>,
    pub send: Dispatcher,
}

/// The panel.
pub(crate) fn panel(props: &PanelProps) -> Html {
    let PanelProps { lang, view, paused, selected, stored, settings, names, stuck, branches, send } =
        props.clone();
    let on = {
        let send = send.clone();
        Callback::from(move |ask| send.now(PageMsg::Ask(ask)))
    };
    html! {
        <aside class="side right" data-testid="right" aria-label={tr(lang, "right.label")}>
            <button class="button quiet icon side-close" aria-label={tr(lang, "close")} onclick={send.on_click(PageMsg::ToggleRight)}>
                { icon("close") }
            </button>
            { inspector(&InspectorProps { lang, view: view.clone(), selected, stored, settings, names, on }) }
            if !stuck.is_empty() { { waits(lang, &stuck) } }
            if paused { { super::flights::flights(lang, &view, &send) } }
            if branches.len() > 1 { { branch_list(lang, &branches, &send) } }
        </aside>
    }
}

fn waits(lang: Lang, stuck: &[String]) -> Html {
    html! {
        <section class="group" data-testid="stuck">
            <h3 class="caps">{ tr(lang, "right.stuck") }</h3>
            <ul class="waits">{ for stuck.iter().map(|line| html! { <li key={line.clone()} class="stuck">{ line }</li> }) }</ul>
        </section>
    }
}

fn branch_list(lang: Lang, branches: &[BranchInfo], send: &Dispatcher) -> Html {
    let lines = branches.iter().enumerate().map(|(i, branch)| {
        let is_current = branch.end.is_none();
        html! {
            <li key={i}>
                <button class="course" data-testid={format!("branch-{i}")}
                    aria-current={is_current.to_string()} disabled={is_current}
                    onclick={send.on_click(ActMsg::Switch(i as u32))}>
                    { branch_label(lang, branch) }
                </button>
            </li>
        }
    });
    html! {
        <section class="group" data-testid="branches">
            <h3 class="caps">{ tr(lang, "branch.title") }</h3>
            <ul>{ for lines }</ul>
        </section>
    }
}
