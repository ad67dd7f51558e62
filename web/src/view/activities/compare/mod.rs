//! The stage of a comparison: its title and setup, and then a scene above the bars, or the result.

mod setup;
mod table;

use crate::activities::compare::problems::problems;
use crate::activities::compare::{Compare, CompareMsg, LOST_MAJORITY, STAGE_ID, Screen};
use crate::i18n::{Lang, tr};
use crate::model::Model;
use crate::view::activities;
use crate::view::chart::ChartView;
use crate::view::props::Dispatcher;
use crate::widgets::memo::memo;
use crate::widgets::{button, parent, toggle};
use kraftscope_scenes::chart::Part;
use setup::{SetupProps, setup};
use yew::prelude::*;

/// Puts the scene into the open comparison, if there is one.
pub(crate) fn framed(scene: Html, model: &Model, send: &Dispatcher) -> Html {
    let Some(compare) = model.activity.comparison() else { return scene };
    let lang = model.lang;
    let is_story = compare.screen == Screen::Story;
    let shown = match compare.screen {
        Screen::Story => compare.run().map(|run| compare.name(lang, run)).unwrap_or_default(),
        Screen::Result => tr(lang, "compare.result"),
        Screen::Scale => tr(lang, "compare.scale"),
    };
    // The recorded figures are about a controller's crash, whichever script is open.
    let script = (compare.screen != Screen::Scale).then(|| compare.setup.name.clone());
    let props =
        SetupProps { lang, difference: compare.setup.difference.clone(), script, shown, send: send.clone() };
    let body = if compare.runs.is_empty() {
        html! { <div class="stage" /> }
    } else if is_story {
        let frames = send.store().frames.clone();
        let send = send.clone();
        let on = Callback::from(move |part: Part| match part {
            Part::Name(variant) => send.now(CompareMsg::Show(variant, None)),
            Part::Segment(variant, phase) => send.now(CompareMsg::Show(variant, Some(phase))),
            Part::Mark(..) | Part::Entry(..) => {}
        });
        html! {
            <>
                { scene }
                <ChartView chart={compare.chart(lang)} time={model.player.time()} {frames}
                    is_projected={model.presentation.is_on} {on} />
            </>
        }
    } else {
        activities::visit::form(compare.slide(model).0, model, send)
    };
    let problems = problems(compare, lang);
    html! {
        <section class="compare" id={STAGE_ID} tabindex="-1" aria-label={tr(lang, "compare.title")} data-testid="comparison">
            { memo(setup, props) }
            { body }
            if !problems.is_empty() {
                <p class="warning cmp-without" data-testid="compare-problems">{ problems.join(" ") }</p>
            }
            if !is_story { { buttons(compare, lang, send) } }
        </section>
    }
}

/// The variations that make the comparison fair, and the full measurements.
fn buttons(compare: &Compare, lang: Lang, send: &Dispatcher) -> Html {
    let setup = &compare.setup;
    let is_scale = compare.screen == Screen::Scale;
    let switch = |name: &str, is_on: bool, msg: CompareMsg| {
        toggle(
            &format!("compare-{name}"),
            "",
            tr(lang, &format!("compare.{name}")),
            is_on,
            send.on_click(msg),
        )
    };
    let mut parts = Vec::new();
    if compare.compares_modes() {
        parts.push(switch("equal", setup.has_equal_sessions() && !is_scale, CompareMsg::EqualSessions));
        parts.push(switch("scale", is_scale, CompareMsg::Scale));
        parts.push(if setup.name == LOST_MAJORITY {
            switch("minimum", setup.minimum() == Some(2) && !is_scale, CompareMsg::Minimum)
        } else {
            button(
                "compare-majority",
                "",
                tr(lang, "compare.majority"),
                send.on_click(CompareMsg::LoseMajority),
            )
        });
    }
    if !is_scale {
        parts.push(button(
            "compare-watch",
            "quiet",
            tr(lang, "compare.watch"),
            send.on_click(CompareMsg::Show(0, None)),
        ));
        parts.push(table::table(compare, lang));
    }
    parent("div", "cmp-buttons", parts)
}
