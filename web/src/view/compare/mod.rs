//! Compare mode: the setup, the panes and the statistics table.
//!
//! Everything here is rendered from a [`CompareView`], which the root builds from the model.

mod chart;
mod figures;
mod pane;
mod setup;
mod table;

pub use figures::{Figures, Row, TimeSeries, figures};
pub use pane::PaneView;

use super::memo::{keyed, memo};
use super::props::Dispatcher;
use crate::i18n::words::Words;
use crate::i18n::{Lang, sentence, t, tr};
use crate::model::compare::{Pane, SkippedLine};
use crate::model::{CompareMsg, Model};
use crate::same::Same;
use crate::select::{Ask, Selection};
use kraftscope_core::compare::{Dimension, Inapplicable, Variant};
use pane::{PaneProps, pane};
use setup::{SetupProps, setup};
use std::rc::Rc;
use table::{TableProps, table};
use yew::prelude::*;

/// The view state of a comparison.
#[derive(Clone, Debug, PartialEq)]
pub struct CompareView {
    /// What differs between the panes.
    pub difference: Dimension,
    /// The name of the script.
    pub script: String,
    /// The focused pane.
    pub focus: usize,
    /// Whether only the focused pane is drawn.
    pub alone: bool,
    /// The panes.
    pub panes: Vec<PaneView>,
    /// The partition that the buttons act on.
    pub partition: String,
    /// The statistics.
    pub figures: Same<Figures>,
    /// The selection in the focused pane.
    pub selected: Option<Selection>,
    /// Whether playback is paused.
    pub paused: bool,
}

/// Builds the view state from the model; `None` outside compare mode.
pub fn of(model: &Model, figures: Same<Figures>) -> Option<CompareView> {
    let compare = model.activity().comparison()?;
    let panes = compare.panes.iter().enumerate().map(|(number, pane)| look_of(model, number, pane)).collect();
    let partition = model.selected.and_then(Selection::partition).unwrap_or_default();
    Some(CompareView {
        difference: compare.difference.clone(),
        script: compare.name.clone(),
        focus: compare.focus,
        alone: compare.alone,
        panes,
        partition: model.session.names().show(partition),
        figures,
        selected: model.selected,
        paused: !model.player.playing,
    })
}

fn look_of(model: &Model, number: usize, pane: &Pane) -> PaneView {
    let session = model.pane_session(number);
    let names = session.names();
    let words = Words { lang: model.lang, mode: session.genesis().mode, topics: &names };
    let latest = session.latest_notable().map(|(_, node, note)| sentence::note(&words, node, &note));
    let shown = pane.skipped.iter().filter(|skipped| skipped.at <= model.player.time());
    PaneView {
        title: title(
            model.lang,
            &pane.variant,
            &model
                .activity()
                .comparison()
                .map_or_else(String::new, |compare| pane.variant.name(&compare.script.base)),
        ),
        view: session.view(),
        names: session.names(),
        sentence: latest.unwrap_or_default(),
        skipped: shown.map(|skipped| without(model.lang, skipped)).collect(),
    }
}

/// A variant's display title. `name` is its name in scenario text.
fn title(lang: Lang, variant: &Variant, name: &str) -> String {
    match variant.mode {
        Some(mode) => {
            let release = name.strip_prefix(mode.name()).unwrap_or_default();
            format!("{}{release}", tr(lang, &format!("mode.{}", mode.name())))
        }
        None => name.replace('=', " = "),
    }
}

fn without(lang: Lang, skipped: &SkippedLine) -> String {
    let why = match &skipped.why {
        Inapplicable::NotNow(why) if lang == Lang::English => why.clone(),
        why => tr(lang, &format!("compare.why.{}", why.key())),
    };
    t(lang, "compare.without", &[("action", skipped.line.clone()), ("why", why)])
}

/// Props of [`comparison`].
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "the names are self-explanatory")]
pub struct ComparisonProps {
    pub lang: Lang,
    pub state: CompareView,
    /// The callback for each pane's stage.
    pub asks: Rc<Vec<Callback<Ask>>>,
    pub send: Dispatcher,
}

/// The whole comparison, which replaces the stage and panels.
pub fn comparison(props: &ComparisonProps) -> Html {
    let ComparisonProps { lang, state, asks, send } = props.clone();
    let titles = state.panes.iter().map(|pane| pane.title.clone()).collect();
    let shown = state.panes.iter().enumerate().filter(|(number, _)| !state.alone || *number == state.focus);
    html! {
        <section class="compare" aria-label={tr(lang, "compare.title")} data-testid="comparison">
            { memo(setup, SetupProps { lang, difference: state.difference.clone(), script: state.script.clone(), send: send.clone() }) }
            { actions(lang, &state, &send) }
            <div class="cmp-panes" data-panes={if state.alone { 1 } else { state.panes.len() }.to_string()} data-alone={state.alone.to_string()}>
                { for shown.map(|(number, look_of_pane)| keyed(number, pane, PaneProps {
                    lang,
                    number,
                    state: look_of_pane.clone(),
                    focused: number == state.focus,
                    alone: state.alone,
                    selected: state.selected.filter(|_| number == state.focus),
                    paused: state.paused,
                    on: asks.get(number).cloned().unwrap_or_default(),
                    send: send.clone(),
                })) }
            </div>
            { memo(table, TableProps { lang, titles, figures: state.figures.clone() }) }
        </section>
    }
}

/// Buttons for actions that apply to every pane.
fn actions(lang: Lang, state: &CompareView, send: &Dispatcher) -> Html {
    let partition = &state.partition;
    let actions = [
        ("leader", format!("crash leader:{partition}")),
        ("controller", "crash controller".to_owned()),
        ("majority", format!("crash majority:{partition}")),
        ("metadata", "crash majority:metadata".to_owned()),
        ("slow", format!("slow follower:{partition} 2s")),
        ("start", "start down".to_owned()),
        ("heal", "heal all".to_owned()),
    ];
    html! {
        <div class="cmp-deeds" role="toolbar" aria-label={tr(lang, "compare.deeds")}>
            <span class="note">{ t(lang, "compare.deeds.on", &[("partition", partition.clone())]) }</span>
            { for actions.into_iter().map(|(name, line)| html! {
                <button key={name} class="button small" data-testid={format!("deed-{name}")} title={line.clone()}
                    onclick={send.on_click(CompareMsg::Do(line))}>
                    { tr(lang, &format!("compare.deed.{name}")) }
                </button>
            }) }
        </div>
    }
}
