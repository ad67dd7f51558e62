//! The heading of a stage that shows one node's point of view, with the switch between the nodes.

use super::props::Dispatcher;
use crate::i18n::{capital, t, tr};
use crate::model::{Model, ViewpointMsg};
use crate::widgets::{self, emblem, text};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_scenes::emblem::Emblem;
use kraftscope_scenes::{Viewer, belief};
use yew::prelude::*;

/// The most nodes that get a button each. A larger cluster or a narrow stage has a list instead.
const MAX_BUTTONS: usize = 10;
const KINDS: [(NodeKind, &str); 4] = [
    (NodeKind::Broker, "belief.kind.broker"),
    (NodeKind::Controller, "belief.kind.controller"),
    (NodeKind::Producer, "belief.kind.producer"),
    (NodeKind::Consumer, "belief.kind.consumer"),
];

/// The stage, below a heading if it shows a point of view or is about to.
///
/// A lesson announces its point of view in the same place, so the picture keeps its size when the view changes.
pub(super) fn framed(stage: Html, model: &Model, send: &Dispatcher) -> Html {
    let shown = model.shown_viewpoint();
    let Some(node) = shown.or_else(|| announced(model)) else { return stage };
    let key = if shown.is_some() { "belief.title" } else { "belief.announcement" };
    let title = capital(&t(model.lang, key, &[("node", name(model, node))]));
    let tools =
        shown.map(|node| html! { <>{ worst_difference(model, node) }{ switch(model, node, send) }</> });
    html! {
        <div class="viewpoint" id="viewpoint" role="group" aria-label={title.clone()} data-testid="viewpoint"
            data-shown={shown.is_some().to_string()} tabindex="-1">
            <div class="viewpoint-head">
                { emblem::small(Emblem::of(node)) }
                <h2 data-testid="viewpoint-title" aria-live="polite">{ title }</h2>
                { tools.unwrap_or_default() }
            </div>
            { stage }
        </div>
    }
}

/// The point of view that a lesson shows once its question is answered.
fn announced(model: &Model) -> Option<NodeId> {
    model.activity.lesson()?.open_question()?;
    model.viewpoint.filter(|node| model.is_narrated_viewpoint(*node))
}

/// In a lesson, one line takes the place of the card with all differences.
fn worst_difference(model: &Model, node: NodeId) -> Html {
    let differences = if model.is_narrated_viewpoint(node) { model.differences() } else { Vec::new() };
    let Some(difference) = differences.first() else { return Html::default() };
    let [what, believed, actual] = model.words(|words| difference.describe(words, model.subject()));
    let args = [("what", what), ("believed", believed), ("actual", actual)];
    text("p", "viewpoint-difference", capital(&t(model.lang, "belief.difference", &args)))
}

/// A node's name, or the name of a client's application.
pub(crate) fn name(model: &Model, node: NodeId) -> String {
    let viewer = Viewer { applications: model.profile().applications, ..Viewer::default() };
    model.words(|words| viewer.rename(words, &words.node(node)))
}

fn switch(model: &Model, chosen: NodeId, send: &Dispatcher) -> Html {
    let nodes: Vec<NodeId> = belief::viewpoints(model.session.history().sim()).collect();
    let label = tr(model.lang, "belief.switch");
    let everything = tr(model.lang, "belief.everything");
    let button = |&node: &NodeId| {
        html! {
            <button data-testid={format!("viewpoint-{node}")} aria-label={capital(&name(model, node))}
                aria-pressed={(node == chosen).to_string()} onclick={send.on_click(ViewpointMsg::Set(Some(node)))}>
                { node.number() }
            </button>
        }
    };
    let groups = KINDS.into_iter().filter_map(|(kind, key)| {
        let buttons: Vec<Html> = nodes.iter().filter(|node| node.kind() == kind).map(button).collect();
        (!buttons.is_empty()).then(
            || html! { <span><span aria-hidden="true">{ tr(model.lang, key) }</span>{ for buttons }</span> },
        )
    });
    let mut options = vec![(String::new(), everything.clone())];
    options.extend(nodes.iter().map(|node| (node.to_string(), capital(&name(model, *node)))));
    let onchange = send.on_change(|name| ViewpointMsg::Set(NodeId::parse(&name).ok()));
    html! {
        <>
            if nodes.len() <= MAX_BUTTONS {
                <div class="viewpoint-buttons" role="group" aria-label={label.clone()}>
                    <span><button data-testid="viewpoint-everything" onclick={send.on_click(ViewpointMsg::Set(None))}>{ everything }</button></span>
                    { for groups }
                </div>
            }
            { widgets::select("viewpoint-list", label, options, &chosen.to_string(), onchange) }
        </>
    }
}
