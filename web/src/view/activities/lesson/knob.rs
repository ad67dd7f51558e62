//! A card's knob: its result, its slider and its gauges below the picture, and its task on the card.

use crate::activities::lesson::{GaugeReading, LessonMsg, LessonState};
use crate::i18n::{Lang, t, tr};
use crate::model::Model;
use crate::view::props::Dispatcher;
use crate::widgets::prose::runs;
use crate::widgets::slider::{Slider, slider};
use kraftscope_tutorials::Inline;
use yew::prelude::*;

/// The stage, above the knob of the open card if it has one. In Present mode, the knob is in the strip.
pub(crate) fn framed(stage: Html, model: &Model, send: &Dispatcher) -> Html {
    if model.presentation.is_on {
        return stage;
    }
    let Some(panel) = model.activity.lesson().and_then(|state| panel(model.lang, state, send)) else {
        return stage;
    };
    html! { <div class="knob-frame">{ stage }{ panel }</div> }
}

/// The knob of the open card, if it has one.
pub(crate) fn panel(lang: Lang, state: &LessonState, send: &Dispatcher) -> Option<Html> {
    let knob = state.now().knob.as_ref()?;
    let position = state.knob_position()?;
    let result = &state.knob_result()?.text;
    let gauges = state.gauges();
    let figures = gauges.iter().map(|gauge| format!(" {} {}.", gauge.label, gauge.text));
    let contents = Slider {
        id: "knob",
        name: runs(&knob.name),
        labels: knob.positions.iter().map(|it| it.label.clone()).collect(),
        position,
        remark: knob.default.map(|index| (index, tr(lang, "lesson.knob.default"))),
        description: result.iter().map(|run| Inline::text(run).to_owned()).chain(figures).collect(),
    };
    let send = send.clone();
    let on_move = Callback::from(move |position| send.now(LessonMsg::Turn(position)));
    Some(html! {
        <section class="knob" data-found={(position == knob.goal).to_string()} aria-label={tr(lang, "lesson.knob")}>
            <p class="knob-result" data-testid="knob-result">{ runs(result) }</p>
            { slider(contents, &on_move) }
            if let Some(seconds) = state.timeline_seconds() {
                <div class="knob-timeline">
                    { for gauges.into_iter().map(gauge) }
                    <p class="knob-axis" aria-hidden="true"><span>{ "0 s" }</span><span>{ format!("{seconds:.0} s") }</span></p>
                </div>
            } else {
                <div class="knob-gauges">{ for gauges.into_iter().map(gauge) }</div>
            }
        </section>
    })
}

fn gauge(GaugeReading { label, text, bar }: GaugeReading) -> Html {
    html! {
        <p class="knob-gauge" data-empty={bar.is_empty().to_string()} style={format!("--from:{:.3};--to:{:.3}", bar.start, bar.end)}>
            <span>{ label }</span>{ " " }<b data-testid="knob-reading">{ text }</b>
        </p>
    }
}

/// What the student is asked to find.
pub(super) fn task(lang: Lang, state: &LessonState) -> Option<Html> {
    let knob = state.now().knob.as_ref()?;
    let is_found = state.is_knob_found();
    let headline = match (is_found, state.knob_position() == Some(knob.goal)) {
        (false, _) => tr(lang, "lesson.knob.find"),
        (true, true) => tr(lang, "lesson.knob.found"),
        (true, false) => {
            t(lang, "lesson.knob.found.at", &[("label", knob.positions[knob.goal].label.clone())])
        }
    };
    Some(html! {
        <div class="goal" data-testid="knob-task" data-reached={is_found.to_string()}>
            <p><b>{ headline }</b>{ " " }{ runs(&knob.task) }</p>
        </div>
    })
}
