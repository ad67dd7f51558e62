//! The inspector: everything about the selection, using Kafka's names.
//!
//! It shows, in order, the state, timers with their remaining time, relevant settings, the causal chain (supplied by
//! the page) and available actions. It knows nothing about how that state came about.

mod belief;
mod ensemble;
mod facts;
pub mod flights;
mod group;
mod heading;
pub mod panel;
mod process;
mod raft;
mod replica;
pub(super) mod settings;
pub mod stored;
mod timers;

use crate::i18n::keys::Key;
use crate::i18n::words::Words;
use crate::i18n::{Lang, t, tr};
use crate::input::menu::{self, Item};
use crate::run::same::Same;
use crate::run::select::{Ask, Selection};
use facts::{Fact, Tone};
use kraftscope_core::config::Settings;
use kraftscope_core::id::Offset;
use kraftscope_core::view::ClusterView;
use kraftscope_core::world::words::Names;
use std::rc::Rc;
use stored::StoredMetadata;
use yew::prelude::*;

/// What the inspector shows.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct InspectorProps {
    /// The cluster after the last event.
    pub view: Same<ClusterView>,
    /// The selection. If `None`, the inspector explains how to select something.
    pub selected: Option<Selection>,
    /// The selection's part of the stored metadata.
    pub stored: StoredMetadata,
    /// The settings that apply to the selection.
    pub settings: Settings,
    /// Topic names.
    pub names: Rc<Names>,
    /// The language.
    pub lang: Lang,
    /// Receives the user's requests.
    pub on: Callback<Ask>,
}

/// The context needed to build a list of facts.
#[derive(Clone, Copy, Debug)]
pub(super) struct InspectorContext<'a> {
    pub(crate) words: Words<'a>,
    pub(crate) view: &'a ClusterView,
    pub(crate) stored: &'a StoredMetadata,
}

impl InspectorContext<'_> {
    /// The translation of `inspector.key`.
    pub(crate) fn text(&self, key: &str) -> String {
        tr(self.words.lang, &format!("inspector.{key}"))
    }

    /// The name of a role, as the stage shows it.
    pub(crate) fn role(&self, role: impl Key) -> String {
        tr(self.words.lang, &format!("stage.role.{}", role.key()))
    }

    /// The translation of `inspector.key`, with its placeholders filled in.
    pub(crate) fn text_with(&self, key: &str, args: &[(&str, String)]) -> String {
        t(self.words.lang, &format!("inspector.{key}"), args)
    }
}

/// Renders the inspector for the selection.
pub(crate) fn inspector(props: &InspectorProps) -> Html {
    let words = Words { lang: props.lang, mode: props.view.mode, topics: &props.names };
    let ctx = InspectorContext { words, view: &props.view, stored: &props.stored };
    let Some(selected) = props.selected else { return nothing(&ctx) };
    let facts = facts_of(&ctx, selected);
    let settings = settings::settings(selected, props.view.mode, &props.settings);
    let timers = timers::of(&ctx, selected);
    html! {
        <div class="inspector" data-testid="inspector">
            <div class="inspector-head">
                { heading::figure(&ctx, selected).map(crate::widgets::emblem::large).unwrap_or_default() }
                <p class="caps">{ heading::kind(&ctx, selected) }</p>
                <h2 class="inspector-title">{ heading::title(&ctx, selected) }</h2>
            </div>
            if facts.is_empty() {
                <p class="note">{ ctx.text("gone") }</p>
            } else {
                { belief::state(&ctx, selected, &facts) }
            }
            { section(&ctx, "fields", &stored::fields(&ctx)) }
            { section(&ctx, "timers", &timers) }
            <button class="button why-button" data-testid="inspector-why" onclick={props.on.reform(move |_| Ask::Why(selected.query()))}>{ tr(props.lang, "do.why") }</button>
            { actions(&ctx, props, menu::items(selected, &props.view, &words)) }
            { log_entries(&ctx, props, selected) }
            { section(&ctx, "settings", &settings) }
        </div>
    }
}

/// A button for each of the latest entries in the log of a controller or a ZooKeeper server.
fn log_entries(ctx: &InspectorContext<'_>, props: &InspectorProps, selected: Selection) -> Html {
    if ctx.stored.entries.is_empty() {
        return Html::default();
    }
    let Some(controller) = selected.node() else { return Html::default() };
    let button = |&(offset, kind): &(Offset, &str)| {
        let on = props.on.clone();
        let entry = Selection::MetadataRecord { controller, offset };
        html! {
            <li key={offset.0}>
                <button type="button" class="button inspector-do" data-testid="log-entry" onclick={move |_| on.emit(Ask::Select(Some(entry)))}>
                    { format!("{offset} {kind}") }
                </button>
            </li>
        }
    };
    html! {
        <section>
            <h3 class="caps">{ ctx.text("pick.metadata") }</h3>
            <ul class="inspector-actions">{ for ctx.stored.entries.iter().map(button) }</ul>
        </section>
    }
}

/// The empty state, which explains how to select something.
fn nothing(ctx: &InspectorContext<'_>) -> Html {
    html! {
        <div class="inspector" data-testid="inspector">
            <p class="caps">{ ctx.text("nothing") }</p>
            <p class="note">{ ctx.text("nothing.what") }</p>
        </div>
    }
}

fn facts_of(ctx: &InspectorContext<'_>, selected: Selection) -> Vec<Fact> {
    match selected {
        Selection::Node(node) => process::node(ctx, node),
        Selection::Partition(partition) => replica::partition(ctx, partition),
        Selection::Replica { partition, broker } => replica::replica(ctx, partition, broker),
        Selection::Record { partition, broker, offset } => replica::record(ctx, partition, broker, offset),
        Selection::MetadataRecord { .. } => stored::entry(ctx),
        Selection::Group(name) => group::group(ctx, name),
        Selection::Rack(rack) => process::rack(ctx, rack),
        Selection::Site(name) => process::site(ctx, name),
        Selection::Store => process::store(ctx),
        Selection::Znode(path) => ensemble::znode(ctx, path),
        Selection::Flight(_) => Vec::new(),
        Selection::Timer(node, timer) => timers::one(ctx, node, timer),
        Selection::Link { from, to } => process::link(ctx, from, to),
    }
}

fn section(ctx: &InspectorContext<'_>, name: &str, facts: &[Fact]) -> Html {
    if facts.is_empty() {
        return Html::default();
    }
    let class = if name == "settings" { "inspector-facts is-keys" } else { "inspector-facts" };
    html! {
        <section>
            <h3 class="caps">{ ctx.text(name) }</h3>
            { list(facts, class) }
        </section>
    }
}

/// A definition list.
fn list(facts: &[Fact], class: &'static str) -> Html {
    let fact = |fact: &Fact| {
        let tone = match fact.tone {
            Tone::Plain => None,
            Tone::Good => Some("is-ok"),
            Tone::Bad => Some("is-bad"),
            Tone::Lead => Some("is-lead"),
        };
        html! {
            <>
                <dt>{ &fact.name }</dt>
                <dd class={classes!(tone)}>{ &fact.value }</dd>
            </>
        }
    };
    html! { <dl {class}>{ for facts.iter().map(fact) }</dl> }
}

/// Buttons for the available actions.
fn actions(ctx: &InspectorContext<'_>, props: &InspectorProps, items: Vec<Item>) -> Html {
    if items.is_empty() {
        return Html::default();
    }
    let button = |(index, item): (usize, Item)| {
        let text = item.label(props.lang);
        let on = props.on.clone();
        let asks: Vec<Ask> = item.ask.into_iter().chain(item.actions.into_iter().map(Ask::Act)).collect();
        let onclick = Callback::from(move |_: MouseEvent| asks.iter().for_each(|ask| on.emit(*ask)));
        let class = classes!("button", "inspector-do", item.harm.then_some("is-harm"));
        html! { <li><button key={index} type="button" {class} {onclick}>{ text }</button></li> }
    };
    html! {
        <section>
            <h3 class="caps">{ ctx.text("actions") }</h3>
            <ul class="inspector-actions">{ for items.into_iter().enumerate().map(button) }</ul>
        </section>
    }
}

#[cfg(test)]
mod tests;
