//! The playback controls.

use super::picker::{PickerProps, picker};
use super::props::Dispatcher;
use crate::i18n::{Lang, t, tr};
use crate::model::{ActMsg, Msg, Overlay, PageMsg, RunMsg, StepSize, TimeMsg, WidthClass};
use crate::platform::dom;
use crate::player::Pace;
use crate::view::icon::icon;
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;
use yew::prelude::*;

/// Props of [`transport`].
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "the names are self-explanatory")]
pub struct TransportProps {
    pub lang: Lang,
    pub room: WidthClass,
    pub playing: bool,
    pub step: StepSize,
    pub pace: Pace,
    pub event: StepId,
    pub end: StepId,
    pub seed: u64,
    /// Whether the run has no events left.
    pub finished: bool,
    /// The actual speed as a multiple of real time, if the machine cannot sustain the selected speed.
    pub reached: Option<f64>,
    /// Whether the controls drive a live cluster, which runs in real time or slower.
    pub live: bool,
    /// Whether there is something to undo.
    pub can_undo: bool,
    /// The scene picker.
    pub scenes: PickerProps,
    pub send: Dispatcher,
}

/// The bar of buttons below the stage.
pub fn transport(props: &TransportProps) -> Html {
    let TransportProps {
        lang,
        room,
        playing,
        step,
        pace,
        event,
        end,
        seed,
        finished,
        reached,
        live,
        can_undo,
        scenes,
        send,
    } = props.clone();
    let button = |id: &'static str, msg: Msg, off: bool| {
        let title = tr(lang, &format!("transport.{id}"));
        html! {
            <button class="button icon" data-testid={id} title={title.clone()} aria-label={title} disabled={off}
                onclick={send.on_click(msg)}>{ icon(id) }</button>
        }
    };
    let id = if playing { "pause" } else { "play" };
    let at_start = event.0 == 0;
    html! {
        <div class="transport" role="toolbar" aria-label={tr(lang, "transport.label")}>
            { button("to-start", TimeMsg::ToStart.into(), at_start) }
            { button("back", TimeMsg::Back.into(), at_start) }
            <button class="button primary icon play" data-testid="play" data-playing={playing.to_string()}
                title={tr(lang, &format!("transport.{id}"))} aria-label={tr(lang, &format!("transport.{id}"))}
                onclick={send.on_click(TimeMsg::Toggle)}>{ icon(id) }</button>
            { button("forward", TimeMsg::Forward.into(), finished) }
            { button("notable", TimeMsg::ForwardNotable.into(), finished) }
            if room != WidthClass::Narrow { { until(lang, &send) } }
            { button("undo", ActMsg::Undo.into(), !can_undo) }
            if room != WidthClass::Narrow {
                { button("healthy", RunMsg::Fresh.into(), false) }
                { steps(lang, step, &send) }
                { paces(lang, pace, live, &send) }
            }
            if room != WidthClass::Narrow { { picker(&scenes) } }
            <div class="where">
                <Clock send={send.clone()} />
                { for reached.map(|factor| {
                    let digits = if factor < 10.0 { format!("{factor:.1}") } else { format!("{factor:.0}") };
                    html! { <span class="note reached" data-testid="reached" title={tr(lang, "transport.reached.what")}>{ t(lang, "transport.reached", &[("n", digits)]) }</span> }
                }) }
                <span class="note" data-testid="event">
                    { t(lang, "transport.event", &[("n", event.0.to_string()), ("end", end.0.to_string())]) }
                </span>
                <span class="note wide" data-testid="seed">{ t(lang, "transport.seed", &[("n", seed.to_string())]) }</span>
            </div>
        </div>
    }
}

/// The button that runs until a condition holds.
pub(super) fn until(lang: Lang, send: &Dispatcher) -> Html {
    html! {
        <button class="button" data-testid="until" title={tr(lang, "transport.until.title")}
            onclick={send.on_click(PageMsg::Open(Overlay::Until))}>{ tr(lang, "transport.until") }</button>
    }
}

/// The step size selector.
pub(super) fn steps(lang: Lang, chosen: StepSize, send: &Dispatcher) -> Html {
    let onchange = send.on_change(|name| {
        let size = StepSize::ALL.into_iter().find(|size| size.name() == name);
        TimeMsg::SetStep(size.unwrap_or_default())
    });
    html! {
        <label class="inline">
            <span class="note wide">{ tr(lang, "transport.step") }</span>
            <select class="field" data-testid="step-size" aria-label={tr(lang, "transport.step")} {onchange}>
                { for StepSize::ALL.map(|size| html! {
                    <option key={size.name()} value={size.name()} selected={size == chosen}>
                        { tr(lang, &format!("transport.step.{}", size.name())) }
                    </option>
                }) }
            </select>
        </label>
    }
}

/// The option value for a pace, such as `a 2` or `c 0.1`.
fn pace_value(pace: Pace) -> String {
    let kind = match pace {
        Pace::Beats(_) => 'b',
        Pace::Adaptive(_) => 'a',
        Pace::Constant(_) => 'c',
    };
    format!("{kind} {}", pace.factor())
}

fn pace_of(value: &str) -> Pace {
    let (kind, factor) = value.split_once(' ').unwrap_or(("a", "1"));
    let factor = factor.parse().unwrap_or(1.0);
    match kind {
        "a" => Pace::Adaptive(factor),
        "c" => Pace::Constant(factor),
        _ => Pace::Beats(factor),
    }
}

/// The playback speed selector.
pub(super) fn paces(lang: Lang, chosen: Pace, live: bool, send: &Dispatcher) -> Html {
    let onchange = send.on_change(|value| TimeMsg::SetPace(pace_of(&value)));
    let group = |key: &str, paces: Vec<Pace>| {
        let label = tr(lang, key);
        html! {
            <optgroup label={label.clone()}>
                { for paces.into_iter().map(|pace| html! {
                    <option key={pace_value(pace)} value={pace_value(pace)} selected={pace == chosen}>
                        { format!("{label} × {}", pace.factor()) }
                    </option>
                }) }
            </optgroup>
        }
    };
    html! {
        <select class="field" data-testid="pace" aria-label={tr(lang, "transport.pace")} title={tr(lang, "transport.pace.title")} {onchange}>
            if !live { { group("transport.beats", Pace::ADAPTIVE.map(Pace::Beats).to_vec()) } }
            if !live { { group("transport.adaptive", Pace::ADAPTIVE.map(Pace::Adaptive).to_vec()) } }
            { group("transport.constant", Pace::CONSTANT.into_iter().filter(|pace| !live || *pace <= 1.0).map(Pace::Constant).collect()) }
        </select>
    }
}

/// `00:02:30.005`, as in the logs of an incident, whose run starts at midnight.
fn time_of_day(time: Time) -> String {
    let (seconds, millis) = (time.0 / 1_000_000, time.0 / 1000 % 1000);
    format!("{:02}:{:02}:{:02}.{millis:03}", seconds / 3600 % 24, seconds / 60 % 60, seconds % 60)
}

/// Props of [`Clock`].
#[derive(Clone, Debug, PartialEq, Properties)]
pub struct ClockProps {
    /// Gives access to the frame loop.
    pub send: Dispatcher,
}

/// The virtual time, updated every frame outside the virtual DOM.
#[component]
pub fn Clock(props: &ClockProps) -> Html {
    let node = use_node_ref();
    {
        let (node, frames) = (node.clone(), props.send.store().frames.clone());
        let is_on_call = props.send.store().model().activity().exercise().is_some_and(|it| !it.is_lab());
        use_effect_with(is_on_call, move |&is_on_call| {
            let text = move |time: Time| if is_on_call { time_of_day(time) } else { time.to_string() };
            let guard = frames.subscribe(move |tick| dom::set_text(&node, &text(tick.time)));
            move || drop(guard)
        });
    }
    html! { <span class="clock" data-testid="time" ref={node} /> }
}
