//! The active tab's tools in the dock header: zoom, loop and branches for the timeline, and the filter for events.

use super::axis;
use super::events;
use super::state::{EventsView, Panel, TimelineView, end_time};
use crate::i18n::{Lang, t, tr};
use crate::model::filter::FilterMsg;
use crate::model::filter::LANES;
use crate::model::{PageMsg, Tab, TimeMsg};
use crate::run::marks::{Scale, lane_name};
use crate::run::session::BranchInfo;
use crate::view::overlay::branch_button;
use crate::view::props::Dispatcher;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::note::NoteLane;
use kraftscope_core::time::Time;
use yew::prelude::*;

/// The tools of a panel.
pub(super) fn of(lang: Lang, panel: &Panel, send: &Dispatcher) -> Html {
    let tools = match panel {
        Panel::Checks(_) | Panel::Screen(_) => {
            return html! { <div class="spring" /> };
        }
        Panel::Timeline(state) => timeline(lang, state, send),
        Panel::Events(state) => filter(lang, state, send),
    };
    html! { <div class="dock-tools">{ tools }</div> }
}

fn timeline(lang: Lang, state: &TimelineView, send: &Dispatcher) -> Html {
    html! {
        <>
            if state.branches.len() > 1 { { branches(lang, &state.branches, send) } }
            <div class="spring" />
            if state.tab != Tab::Timeline { { more(lang, state, send) } }
            { for state.loop_range.map(|loop_range| circling(lang, loop_range, send)) }
            { zoom_button(lang, "zoom-out", "−", 2.0, send) }
            { zoom_button(lang, "zoom-in", "+", 0.5, send) }
            <button class="button" data-testid="zoom-all" title={tr(lang, "dock.zoom-all.title")} disabled={!state.zoomed}
                onclick={send.on_click(PageMsg::Zoom(None))}>{ tr(lang, "dock.zoom-all") }</button>
        </>
    }
}

/// The toggle for minor details.
fn more(lang: Lang, state: &TimelineView, send: &Dispatcher) -> Html {
    let key = format!("dock.{}.more", state.tab.name());
    html! {
        <button class="button" data-testid="figure-more" aria-pressed={state.more.to_string()}
            title={tr(lang, &format!("{key}.title"))} onclick={send.on_click(PageMsg::ToggleMore)}>{ tr(lang, &key) }</button>
    }
}

/// Zooms around the cursor.
fn zoom_button(lang: Lang, id: &'static str, sign: &'static str, factor: f64, send: &Dispatcher) -> Html {
    let onclick = {
        let send = send.clone();
        Callback::from(move |_: MouseEvent| {
            let zoom = {
                let model = send.store().model();
                let end = end_time(&model);
                let (from, to) = axis::stretch(model.zoom, end);
                let scale = Scale::new(from, to, 1000.0);
                axis::zoomed(&scale, scale.x(model.player.time()).clamp(0.0, 1000.0), factor, end)
            };
            send.now(PageMsg::Zoom(zoom));
        })
    };
    let title = tr(lang, &format!("dock.{id}"));
    html! { <button class="button icon" data-testid={id} title={title.clone()} aria-label={title} {onclick}>{ sign }</button> }
}

fn circling(lang: Lang, (from, to): (Time, Time), send: &Dispatcher) -> Html {
    let words = t(lang, "dock.loop", &[("from", from.to_string()), ("to", to.to_string())]);
    html! {
        <button class="button" data-testid="loop-clear" title={tr(lang, "dock.loop.clear")}
            onclick={send.on_click(TimeMsg::Loop(None))}>{ words }{ " ×" }</button>
    }
}

/// The menu of the branches, and the name of the one that the timeline shows.
fn branches(lang: Lang, branches: &[BranchInfo], send: &Dispatcher) -> Html {
    let current = branches.iter().find(|branch| branch.end.is_none()).map(|branch| branch.name.clone());
    html! {
        <div class="dock-branches">
            { branch_button(lang, "dock-branches", branches.len(), send) }
            <span class="note" data-testid="current-branch" title={current.clone()}>{ current.unwrap_or_default() }</span>
        </div>
    }
}

fn filter(lang: Lang, state: &EventsView, send: &Dispatcher) -> Html {
    let every = {
        let send = send.clone();
        let every = !state.every;
        Callback::from(move |_: MouseEvent| send.now(PageMsg::Filter(FilterMsg::Every(every))))
    };
    html! {
        <>
            <div class="dock-lanes" role="group" aria-label={tr(lang, "dock.lanes")}>
                { for LANES.map(|lane| lane_button(lang, lane, state, send)) }
            </div>
            { nodes(lang, state, send) }
            { partitions(lang, state, send) }
            <input class="field" type="search" data-testid="events-search" value={state.query.clone()}
                placeholder={tr(lang, "dock.search")} aria-label={tr(lang, "dock.search")}
                oninput={send.on_input(PageMsg::FilterText)} />
            <button class="button" data-testid="events-every" aria-pressed={state.every.to_string()}
                title={tr(lang, "dock.every.title")} onclick={every}>{ tr(lang, "dock.every") }</button>
            <span class="note dock-count" data-testid="events-count">{ events::count(lang, state) }</span>
            <div class="spring" />
        </>
    }
}

fn lane_button(lang: Lang, lane: Option<NoteLane>, state: &EventsView, send: &Dispatcher) -> Html {
    let name = lane.map_or("other", lane_name);
    let shown = state.lanes.contains(&lane);
    html! {
        <button key={name} class="button lane" data-testid={format!("lane-{name}")} data-lane={name}
            aria-pressed={shown.to_string()} onclick={send.on_click(PageMsg::FilterLane(lane))}>
            { tr(lang, &format!("dock.lane.{name}")) }
        </button>
    }
}

fn nodes(lang: Lang, state: &EventsView, send: &Dispatcher) -> Html {
    let onchange = send.on_change(|text| PageMsg::Filter(FilterMsg::Node(NodeId::parse(&text).ok())));
    let model = send.store().model();
    let option = |node: NodeId| {
        html! {
            <option key={node.to_string()} value={node.to_string()} selected={state.node == Some(node)}>
                { model.words(|words| words.node(node)) }
            </option>
        }
    };
    html! {
        <select class="field" data-testid="events-node" aria-label={tr(lang, "dock.node")} {onchange}>
            <option value="" selected={state.node.is_none()}>{ tr(lang, "dock.node.all") }</option>
            { for state.nodes.iter().copied().map(option) }
        </select>
    }
}

fn partitions(lang: Lang, state: &EventsView, send: &Dispatcher) -> Html {
    let all: Vec<(TopicPartition, String)> = state.partitions.clone();
    let onchange = send.on_change(move |text| {
        let found = all.iter().find(|(_, name)| *name == text).map(|(partition, _)| *partition);
        PageMsg::Filter(FilterMsg::Partition(found))
    });
    let option = |(partition, name): &(TopicPartition, String)| {
        html! {
            <option key={name.clone()} value={name.clone()} selected={state.partition == Some(*partition)}>
                { name.clone() }
            </option>
        }
    };
    html! {
        <select class="field" data-testid="events-partition" aria-label={tr(lang, "dock.partition")} {onchange}>
            <option value="" selected={state.partition.is_none()}>{ tr(lang, "dock.partition.all") }</option>
            { for state.partitions.iter().map(option) }
        </select>
    }
}
