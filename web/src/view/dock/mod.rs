//! The dock above the playback controls: tabs, the active tab's tools, and its panel.
//!
//! The user can resize the panel by its top edge, and the height is stored in the browser. Only `state` depends on the
//! model; anything else that a tab needs from a long run (sentences, marks) is read from the store at draw time.

mod axis;
mod checks;
mod events;
mod figure;
mod flag;
mod lanes;
mod plots;
mod state;
mod strip;
mod timeline;
mod tools;
mod track;

pub(crate) use state::{DockView, of};

use super::props::Dispatcher;
use crate::i18n::{Lang, t, tr};
use crate::model::{PageMsg, Tab};
use crate::platform::dom;
use crate::storage;
use checks::Checks;
use events::Events;
use state::Panel;
use timeline::Timeline;
use yew::prelude::*;

/// The panel's default height in CSS pixels.
const HEIGHT: i32 = 132;
/// The minimum and maximum height.
const BOUNDS: (i32, i32) = (88, 560);
/// The heights that double clicks go through, so that resizing needs no drag.
const PRESETS: [i32; 4] = [HEIGHT, 2 * HEIGHT, 3 * HEIGHT, BOUNDS.0];

/// Props of [`Dock`].
#[derive(Clone, Debug, PartialEq, Properties)]
#[allow(missing_docs, reason = "the names are self-explanatory")]
pub(crate) struct DockProps {
    pub lang: Lang,
    pub state: DockView,
    pub send: Dispatcher,
}

/// The tabs and the active tab's panel.
#[component]
pub(crate) fn Dock(props: &DockProps) -> Html {
    let DockProps { lang, state, send } = props;
    let lang = *lang;
    let height = use_state(kept_height);
    let panel = match &state.panel {
        Panel::Timeline(state) => {
            html! { <Timeline key={state.tab.name()} {lang} state={state.clone()} send={send.clone()} /> }
        }
        Panel::Events(state) => html! { <Events {lang} state={state.clone()} send={send.clone()} /> },
        Panel::Checks(states) => {
            html! {
                <Checks {lang} mode={props.state.mode} states={states.clone()}
                    is_deferred={props.state.has_deferred_checks} send={send.clone()} />
            }
        }
        Panel::Screen(screen) => screen.clone(),
    };
    let tabs = Tab::ALL.into_iter().filter(|tab| *tab != Tab::Clients || state.live);
    html! {
        <section class="dock" data-testid="dock" aria-label={tr(lang, "dock.label")}>
            <Handle {lang} height={*height} set={height.setter()} />
            <div class="dock-head">
                <div class="tabs" role="tablist" aria-label={tr(lang, "dock.label")}>
                    { for tabs.map(|tab| tab_button(props, tab)) }
                </div>
                { tools::of(lang, &state.panel, send) }
                <button class="button quiet dock-toggle" data-testid="dock-toggle" title={tr(lang, "dock.collapse")} aria-label={tr(lang, "dock.collapse")}
                    onclick={send.on_click(PageMsg::ToggleDock)}>{ "▾" }</button>
            </div>
            <div class={classes!("panel", (state.tab != Tab::Timeline).then_some("is-list"))} role="tabpanel" id="dock-panel" aria-labelledby={format!("tab-{}", state.tab.name())}
                data-testid={format!("panel-{}", state.tab.name())} style={format!("--dock-height:{}px", *height)}>
                { panel }
            </div>
        </section>
    }
}

fn tab_button(props: &DockProps, tab: Tab) -> Html {
    let DockProps { lang, state, send } = props;
    let chosen = tab == state.tab;
    let broken = tab == Tab::Checks && state.broken.is_some_and(|broken| broken > 0);
    html! {
        <button key={tab.name()} role="tab" id={format!("tab-{}", tab.name())} aria-selected={chosen.to_string()}
            class={classes!("tab", broken.then_some("is-broken"))} aria-controls={chosen.then_some("dock-panel")}
            data-testid={format!("tab-{}", tab.name())} onclick={send.on_click(PageMsg::ShowTab(tab))}>
            { label(*lang, tab, state) }
        </button>
    }
}

fn label(lang: Lang, tab: Tab, state: &DockView) -> String {
    let name = tr(lang, &format!("dock.{}", tab.name()));
    match (tab, state.broken) {
        (Tab::Checks, Some(0)) => format!("{name} {} ✓", checks::of_mode(state.mode).count()),
        (Tab::Checks, Some(n)) => format!("⚠ {}", t(lang, "dock.checks.sum", &[("n", n.to_string())])),
        _ => name,
    }
}

fn kept_height() -> i32 {
    bounded(storage::load("dock").and_then(|text| text.parse().ok()).unwrap_or(HEIGHT))
}

fn bounded(height: i32) -> i32 {
    height.clamp(BOUNDS.0, BOUNDS.1)
}

/// The preset after this height. Any other height is followed by the default.
fn next_preset(height: i32) -> i32 {
    PRESETS.into_iter().skip_while(|preset| *preset != height).nth(1).unwrap_or(HEIGHT)
}

#[derive(Clone, Debug, PartialEq, Properties)]
struct HandleProps {
    lang: Lang,
    height: i32,
    set: UseStateSetter<i32>,
}

/// The resize handle on the top edge. Drag it or use the arrow keys; double-click for the next preset.
#[component]
fn Handle(props: &HandleProps) -> Html {
    let own = use_node_ref();
    let began = use_mut_ref(|| None::<(i32, i32)>);
    let set = {
        let setter = props.set.clone();
        move |height: i32| {
            let height = bounded(height);
            storage::save("dock", &height.to_string());
            setter.set(height);
        }
    };
    let down = {
        let began = began.clone();
        let own = own.clone();
        let height = props.height;
        Callback::from(move |event: PointerEvent| {
            dom::capture(&own, event.pointer_id());
            *began.borrow_mut() = Some((event.client_y(), height));
        })
    };
    let moved = {
        let began = began.clone();
        let set = set.clone();
        Callback::from(move |event: PointerEvent| {
            let from = *began.borrow();
            if let Some((y, height)) = from {
                set(height + y - event.client_y());
            }
        })
    };
    let up = Callback::from(move |_: PointerEvent| *began.borrow_mut() = None);
    let height = props.height;
    let cycle = {
        let set = set.clone();
        Callback::from(move |_: MouseEvent| set(next_preset(height)))
    };
    let key = Callback::from(move |event: KeyboardEvent| {
        match event.key().as_str() {
            "ArrowUp" => set(height + 16),
            "ArrowDown" => set(height - 16),
            "Home" => set(BOUNDS.0),
            "End" => set(BOUNDS.1),
            _ => return,
        }
        event.prevent_default();
    });
    html! {
        <div class="dock-handle" ref={own} role="separator" aria-orientation="horizontal" tabindex="0"
            data-testid="dock-handle" aria-label={tr(props.lang, "dock.resize")} title={tr(props.lang, "dock.resize")}
            aria-valuemin={BOUNDS.0.to_string()} aria-valuemax={BOUNDS.1.to_string()} aria-valuenow={height.to_string()}
            onpointerdown={down} onpointermove={moved} onpointerup={up} ondblclick={cycle} onkeydown={key} />
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn double_clicks_go_through_the_presets_and_reset_a_dragged_height() {
        assert_eq!([132, 264, 396, 88, 200].map(next_preset), [264, 396, 88, 132, 132]);
    }
}
