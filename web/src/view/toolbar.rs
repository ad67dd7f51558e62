//! The row above the stage: the scene on the left, and the sandbox's tools on the right.

use super::overlay::popup_button;
use super::picker::{PickerProps, picker};
use super::props::Dispatcher;
use super::sequence;
use crate::activities::compare::CompareMsg;
use crate::activities::drawn::DrawnState;
use crate::activities::open::Open;
use crate::address::Place;
use crate::i18n::{Lang, tr};
use crate::model::activity::Profile;
use crate::model::{LinkMsg, Model, Msg, PageMsg, Popup};
use crate::widgets::memo::memo;
use crate::widgets::{button, count, text};
use kraftscope_core::mode::Mode;
use yew::prelude::*;

#[derive(Clone, Debug, PartialEq)]
struct ToolbarProps {
    lang: Lang,
    scenes: PickerProps,
    /// Whether the sequence is shown, if the run has one.
    shows_sequence: Option<bool>,
    /// The mode and the release, if the user may change them here.
    mode: Option<String>,
    /// The key of the left panel's button, and whether the panel is open.
    left: Option<(&'static str, bool)>,
    is_comparing: bool,
    is_inspecting: bool,
    /// The number of violated invariants.
    violations: u64,
    /// The message that returns to a lesson, from its tools or to the card that the user left.
    to_lesson: Option<Msg>,
    /// The message that returns to the drawing that the run continues.
    to_whiteboard: Option<Msg>,
    send: Dispatcher,
}

/// The toolbar.
pub(crate) fn toolbar(model: &Model, send: &Dispatcher) -> Html {
    let Profile { sidebar, is_narrated, has_fixed_mode, .. } = model.profile();
    let genesis = model.session.genesis();
    let is_comparing = model.is_comparing();
    let mode = match genesis.mode {
        // No release of Kafka has it.
        Mode::KafkaRaft => tr(model.lang, "mode.kafkaraft.model"),
        mode => format!(
            "{} · Kafka {}",
            tr(model.lang, &format!("mode.{}", mode.name())),
            genesis.settings.release
        ),
    };
    let left = sidebar.unwrap_or("toolbar.setup");
    // A beginner's lesson that demonstrates a violation explains it itself.
    let checker = if model.plain && is_narrated { None } else { model.session.history().sim().checker() };
    let to_whiteboard = model.activity.drawn().map(DrawnState::way_back);
    // The history of a drawing works only on its own cluster.
    let is_fixed = is_comparing || to_whiteboard.is_some();
    let props = ToolbarProps {
        lang: model.lang,
        scenes: PickerProps::of(model, send),
        shows_sequence: model.offers_sequence().then(|| model.shows_sequence()),
        mode: (!has_fixed_mode).then_some(mode),
        left: (!is_fixed && !is_narrated).then_some((left, model.shows_left())),
        is_comparing,
        is_inspecting: model.shows_dock() || model.shows_right(),
        violations: checker.map_or(0, |checker| checker.broken_count()),
        to_whiteboard,
        to_lesson: if is_narrated {
            Some(PageMsg::ToggleTools.into())
        } else {
            model.suspended_card.clone().map(Place::open)
        },
        send: send.clone(),
    };
    memo(row, props)
}

fn row(props: &ToolbarProps) -> Html {
    let &ToolbarProps { lang, is_comparing, ref send, .. } = props;
    let panel = |id: &'static str, label: String, is_open: bool, msg: PageMsg| {
        html! { <button class="button" data-testid={id} aria-expanded={is_open.to_string()} onclick={send.on_click(msg)}>{ label }</button> }
    };
    let menu = |popup, id, look, label: String, content: Html| {
        popup_button(
            popup,
            id,
            look,
            label,
            html! { <>{ content }<span aria-hidden="true">{ "▾" }</span></> },
            send,
        )
    };
    let faults = html! { <>{ text("span", "roomy", tr(lang, "toolbar.break")) }{ text("span", "cramped", tr(lang, "toolbar.break.short")) }</> };
    let inspect = if props.violations > 0 {
        format!("⚠ {}", count(lang, "dock.checks.sum", props.violations))
    } else {
        tr(lang, "chosen.inspect")
    };
    html! {
        <div class="toolbar" role="region" aria-label={tr(lang, "nav.sandbox")} data-violated={(props.violations > 0).to_string()}>
            { picker(&props.scenes) }
            { for props.shows_sequence.map(|is_on| sequence::switch(lang, is_on, send)) }
            { for props.to_lesson.clone().map(|msg| button("to-lesson", "primary", tr(lang, "header.to-lesson"), send.on_click(msg))) }
            { for props.to_whiteboard.clone().map(|msg| button("to-whiteboard", "", format!("‹ {}", tr(lang, "board.title")), send.on_click(msg))) }
            <span class="spring" />
            { for props.mode.clone().map(|mode| menu(Popup::Mode, "mode-menu", "roomy", mode.clone(), mode.into())) }
            if is_comparing {
                <button class="button roomy" data-testid="compare" aria-pressed="true" title={tr(lang, "compare.open")}
                    onclick={send.on_click(CompareMsg::Toggle)}>{ tr(lang, "toolbar.compare") }</button>
            }
            { menu(Popup::Faults, "break-menu", "is-harm", tr(lang, "toolbar.break"), faults) }
            { for props.left.map(|(key, is_open)| panel("toggle-left", tr(lang, key), is_open, PageMsg::ToggleLeft)) }
            { panel("inspect", inspect, props.is_inspecting, PageMsg::ToggleInspect) }
            <button class="button roomy" data-testid="share" title={tr(lang, "header.share.title")} onclick={send.on_click(LinkMsg::Share)}>{ tr(lang, "toolbar.share") }</button>
        </div>
    }
}
