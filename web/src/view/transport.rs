//! The playback bar: the buttons, the caption, the clock with its speed menu, and the scrubber.

use super::caption::{Controls, controls};
use super::moment::{MomentProps, Narration, moment, notice_bar};
use super::overlay::popup_button;
use super::props::Dispatcher;
use super::scrubber::scrubber;
use crate::i18n::{Lang, tr};
use crate::model::{Model, Popup, StepSize, TimeMsg};
use crate::platform::dom;
use crate::run::player::Pace;
use crate::widgets::memo::memo;
use crate::widgets::{count, select};
use kraftscope_core::time::Time;
use std::cell::Cell;
use yew::prelude::*;

/// The bar below the stage.
pub(crate) fn transport(model: &Model, narration: Narration, send: &Dispatcher) -> Html {
    let lang = model.lang;
    let session = &model.session;
    let enabled =
        [session.event() > session.first_event(), true, session.next_due().is_some() || session.follows()];
    let buttons = (lang, Controls { playing: model.playback.is_playing(), enabled }, send.clone());
    // A prompt needs the room, and its buttons must not move when the notice fades.
    let notice =
        model.page_notice().filter(|notice| narration.prompt.is_none() || notice.key != "notice.done");
    let moment_props = MomentProps {
        lang,
        narration,
        busy: model.progress(),
        checked: session.checked_percent(),
        send: send.clone(),
    };
    let time_props = TimeProps {
        lang,
        pace: model.player.pace,
        reached: if model.playback.is_playing() { model.player.reached() } else { None },
        hurry: model.hurry(),
        send: send.clone(),
    };
    html! {
        <div class="transport">
            { memo(|(lang, state, send)| controls(*lang, *state, send), buttons) }
            { memo(moment, moment_props) }
            { super::cards::why::button(lang, model.is_explaining(), send) }
            { notice.map(|notice| notice_bar(lang, notice, send)).unwrap_or_default() }
            { memo(time, time_props) }
            if !model.is_comparing() { { scrubber(model, send) } }
        </div>
    }
}

#[derive(Clone, PartialEq)]
struct TimeProps {
    lang: Lang,
    pace: Pace,
    reached: Option<f64>,
    /// How many times faster a long wait runs.
    hurry: Option<u32>,
    send: Dispatcher,
}

/// The clock and the speed. `reached` is the actual speed, if the machine cannot sustain the chosen one.
fn time(props: &TimeProps) -> Html {
    let TimeProps { lang, pace, reached, hurry, send } = props;
    let reached =
        reached.map(|factor| if factor < 10.0 { format!("{factor:.1}") } else { format!("{factor:.0}") });
    let speed = match hurry {
        Some(hurry) => count(*lang, "transport.hurry", pace.factor() * f64::from(*hurry)),
        None => format!("{} {}×", tr(*lang, "transport.speed"), pace.factor()),
    };
    html! {
        <div class="where">
            <Clock send={send.clone()} />
            { popup_button(Popup::Speed, "speed-menu", "quiet small", speed.clone(), format!("{speed} ▾").into(), send) }
            if let Some(digits) = reached { <span class="note" data-testid="reached" title={tr(*lang, "transport.reached.what")}>{ count(*lang, "transport.reached", digits) }</span> }
        </div>
    }
}

/// The step size selector.
pub(crate) fn steps(lang: Lang, chosen: StepSize, send: &Dispatcher) -> Html {
    let onchange = send.on_change(|name| {
        let size = StepSize::ALL.into_iter().find(|size| size.name() == name);
        TimeMsg::SetStep(size.unwrap_or_default())
    });
    let options = StepSize::ALL
        .map(|size| (size.name().to_owned(), tr(lang, &format!("transport.step.{}", size.name()))));
    select("step-size", tr(lang, "transport.step"), options.into(), chosen.name(), onchange)
}

/// The selector of the pace.
pub(super) fn paces(lang: Lang, chosen: Pace, send: &Dispatcher) -> Html {
    let onchange = send.on_change(move |name| {
        TimeMsg::SetPace(Pace::ALL.into_iter().find(|pace| pace.name() == name).unwrap_or(chosen))
    });
    let options =
        Pace::ALL.map(|pace| (pace.name().to_owned(), tr(lang, &format!("transport.{}", pace.name()))));
    select("pace", tr(lang, "transport.pace"), options.into(), chosen.name(), onchange)
}

/// The selector of the speed within a pace.
pub(super) fn speeds(lang: Lang, pace: Pace, is_live: bool, send: &Dispatcher) -> Html {
    let onchange =
        send.on_change(move |value| TimeMsg::SetPace(value.parse().map_or(pace, |it| pace.at(it))));
    let options = pace.factors(is_live).iter().map(|factor| (factor.to_string(), format!("× {factor}")));
    select(
        "speed-factor",
        tr(lang, "transport.speed"),
        options.collect(),
        &pace.factor().to_string(),
        onchange,
    )
}

/// `00:02:30.005`, as in the logs of an incident, whose run starts at midnight.
fn time_of_day(time: Time) -> String {
    let seconds = time.0 / 1_000_000;
    let millis = time.0 / 1000 % 1000;
    format!("{:02}:{:02}:{:02}.{millis:03}", seconds / 3600 % 24, seconds / 60 % 60, seconds % 60)
}

/// Props of [`Clock`].
#[derive(Clone, Debug, PartialEq, Properties)]
pub(crate) struct ClockProps {
    /// Gives access to the frame loop.
    pub send: Dispatcher,
}

/// The virtual time, updated every frame outside the virtual DOM. The style sheet labels slow motion.
#[component]
pub(crate) fn Clock(props: &ClockProps) -> Html {
    let node = use_node_ref();
    {
        let node = node.clone();
        let frames = props.send.store().frames.clone();
        let is_on_call = props.send.store().model().profile().has_time_of_day;
        use_effect_with(is_on_call, move |&is_on_call| {
            let text = move |time: Time| if is_on_call { time_of_day(time) } else { time.to_string() };
            let was_slow = Cell::new(false);
            let guard = frames.subscribe(move |tick| {
                dom::set_text(&node, &text(tick.time));
                let is_slow =
                    tick.playing && tick.transits.iter().flat_map(|all| all.iter()).any(|it| !it.is_pulse);
                if was_slow.replace(is_slow) != is_slow {
                    dom::set_attribute(&node, "data-slow", &is_slow.to_string());
                }
            });
            move || drop(guard)
        });
    }
    let label = tr(props.send.store().model().lang, "transport.slow");
    html! { <span class="clock" data-testid="time" data-label={label} ref={node} /> }
}
