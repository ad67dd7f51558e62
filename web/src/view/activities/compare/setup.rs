//! The title of a comparison, which chooses its script, and the controls for how its variants differ.

use crate::activities::compare::CompareMsg;
use crate::activities::compare::setup::{SETTINGS, script_title};
use crate::i18n::{Lang, t, tr};
use crate::run::variant::mode_title;
use crate::run::variant::script::SCRIPTS;
use crate::view::props::Dispatcher;
use crate::widgets::icon::icon;
use kraftscope_core::compare::Dimension;
use kraftscope_core::config::settings;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use yew::prelude::*;

#[derive(Clone, Debug, PartialEq)]
pub(super) struct SetupProps {
    pub(super) lang: Lang,
    pub(super) difference: Dimension,
    /// The name of the script, if the screen is about it.
    pub(super) script: Option<String>,
    /// The variant or the screen that is shown.
    pub(super) shown: String,
    pub(super) send: Dispatcher,
}

pub(super) fn setup(props: &SetupProps) -> Html {
    let SetupProps { lang, difference, script, shown, send } = props.clone();
    let kind = match difference {
        Dimension::Modes(_) => "modes",
        Dimension::Releases(_) => "releases",
        Dimension::Setting(..) => "set",
    };
    let names = SCRIPTS.iter().map(|(name, _)| *name).chain([""]);
    html! {
        <div class="cmp-setup">
            if let Some(script) = script {
                <select key={script.clone()} class="field cmp-title" data-testid="compare-script" aria-label={tr(lang, "compare.script")} onchange={send.on_change(CompareMsg::Script)}>
                    { for names.map(|name| html! {
                        <option key={name} value={name} selected={name == script}>{ script_title(lang, name) }</option>
                    }) }
                </select>
            }
            <h2 class="cmp-shown" data-testid="compare-shown">{ shown }</h2>
            <div class="cmp-variants">
                <select class="field cmp-kind" data-testid="compare-kind" aria-label={tr(lang, "compare.what")} onchange={send.on_change(CompareMsg::Kind)}>
                    { for ["modes", "releases", "set"].map(|name| html! {
                        <option key={name} value={name} selected={name == kind}>{ tr(lang, &format!("compare.kind.{name}")) }</option>
                    }) }
                </select>
                { choices(lang, &difference, &send) }
            </div>
            <button class="button quiet icon cmp-close" data-testid="compare-close" aria-label={tr(lang, "compare.close")} title={tr(lang, "compare.close")}
                onclick={send.on_click(CompareMsg::Close)}>{ icon("close") }</button>
        </div>
    }
}

fn choices(lang: Lang, difference: &Dimension, send: &Dispatcher) -> Html {
    match difference {
        Dimension::Modes(chosen) => html! {
            <div class="cmp-modes" role="group" aria-label={tr(lang, "compare.kind.modes")}>
                { for Mode::ALL.map(|mode| html! {
                    <button key={mode.name()} class="button" data-testid={format!("compare-mode-{}", mode.name())}
                        aria-pressed={chosen.contains(&mode).to_string()} title={tr(lang, &format!("mode.{}.what", mode.name()))}
                        onclick={send.on_click(CompareMsg::Mode(mode))}>{ mode_title(lang, mode) }</button>
                }) }
            </div>
        },
        Dimension::Releases(chosen) => html! {
            <div class="row">{ for chosen.iter().enumerate().map(|(place, release)| releases(lang, place, *release, send)) }</div>
        },
        Dimension::Setting(key, values) => html! {
            <div class="row">
                <select class="field" data-testid="compare-setting" aria-label={tr(lang, "compare.kind.set")} onchange={send.on_change(CompareMsg::Setting)}>
                    { for SETTINGS.iter().map(|(name, _)| option(name, key)) }
                    <optgroup label={tr(lang, "compare.setting.all")}>
                        { for settings().iter().map(|setting| setting.key)
                            .filter(is_other).map(|name| option(name, key)) }
                    </optgroup>
                </select>
                { for values.iter().enumerate().map(|(place, value)| html! {
                    <input key={place} class="field number" type="text" data-testid={format!("compare-value-{place}")} value={value.clone()}
                        aria-label={t(lang, "compare.value", &[("n", (place + 1).to_string())])}
                        onchange={send.on_change(move |text| CompareMsg::Value(place, text))} />
                }) }
            </div>
        },
    }
}

/// Whether a setting is outside the suggested ones.
fn is_other(name: &&str) -> bool {
    !SETTINGS.iter().any(|(known, _)| known == name)
}

fn option(name: &'static str, chosen: &str) -> Html {
    html! { <option key={name} value={name} selected={name == chosen}>{ name }</option> }
}

fn releases(lang: Lang, place: usize, chosen: Release, send: &Dispatcher) -> Html {
    html! {
        <select key={place} class="field" data-testid={format!("compare-release-{place}")}
            aria-label={t(lang, "compare.release", &[("n", (place + 1).to_string())])}
            onchange={send.on_change(move |name| CompareMsg::Release(place, name))}>
            { for Release::ALL.map(|release| html! {
                <option key={release.name()} value={release.name()} selected={release == chosen}>
                    { release.name() }
                </option>
            }) }
        </select>
    }
}
