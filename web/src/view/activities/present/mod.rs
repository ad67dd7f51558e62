//! Present mode: the audience's text below the picture, and the speaker notes.

mod notes;
mod strip;
mod words;

use crate::activities::lesson::stops;
use crate::activities::lesson::stops::Stop;
use crate::i18n::tr;
use crate::model::{Model, Popup, PresentMsg, WhyMsg};
use crate::view::activities;
use crate::view::activities::challenge::ChallengeView;
use crate::view::activities::lesson::story_buttons;
use crate::view::moment::{Narration, notice_bar};
use crate::view::overlay::popup_button;
use crate::view::props::Dispatcher;
use crate::view::screens::plan;
use crate::view::transport::Clock;
use crate::widgets::memo::memo;
use crate::widgets::{button, toggle};
use notes::notes;
use strip::{StripProps, black, strip, tools};
use yew::prelude::*;

/// The whole page in Present mode: the stage, and the caption or the challenge's text. The speaker notes are in a
/// separate window.
pub(crate) fn lecture(
    model: &Model,
    mut narration: Narration,
    challenge: Option<ChallengeView>,
    stage: Html,
    send: &Dispatcher,
) -> Html {
    if model.shows_slide() {
        return html! {
            <div class="app lecture" data-present="true">
                <main class="places">{ plan::slide(&send.store().screens(), model, send) }</main>
                { remote(model, send) }
            </div>
        };
    }
    let lang = model.lang;
    let stop = stops::stop(model);
    for button in activities::what_if::buttons(model) {
        narration.prompt.get_or_insert_default().push(button);
    }
    let screens = send.store().screens();
    let has_headlines = crate::screens::plan::has_headlines(&screens.plan, model);
    let mut buttons = vec![plan::rehearsal_button(&screens.plan, model, send)];
    if has_headlines {
        buttons.push(toggle(
            "present-text",
            "",
            tr(lang, "present.text"),
            model.presentation.shows_text,
            send.on_click(PresentMsg::Text),
        ));
    }
    if let (Some(state), Some(Stop::Answered | Stop::Seen | Stop::Summary)) = (model.activity.lesson(), stop)
    {
        buttons.extend(story_buttons(lang, state, false, send));
    }
    if model.has_continuous_pace() {
        buttons.push(html! { <Clock send={send.clone()} /> });
    }
    if model.is_private_run() && model.presentation.plan.is_none() {
        let label = tr(lang, "toolbar.break");
        buttons.push(popup_button(Popup::Faults, "break-menu", "quiet", label.clone(), label.into(), send));
    }
    // A result has its own button.
    if model.may_explain() && model.report().is_none() && model.passed_result().is_none() {
        buttons.push(button("present-why", "", tr(lang, "do.why"), send.on_click(WhyMsg::Toggle)));
    }
    let props = StripProps {
        step_title: crate::screens::plan::step_title(&screens.plan, model),
        frame: model
            .activity
            .demonstration()
            .map(|state| (state.index + 1, state.demonstration.frames.len())),
        shows_headline: has_headlines && !model.presentation.shows_text,
        buttons: buttons.into_iter().collect(),
        lang,
        lesson_state: model.activity.lesson().cloned(),
        cards: stops::planned_cards(model),
        takeaway: crate::screens::plan::takeaway(&screens.plan, model),
        stop,
        lecture: model.presentation.lecture.clone(),
        challenge,
        claim: model.activity.claim().cloned(),
        narration,
        notice: model.page_notice(),
        busy: model.progress(),
        what_if: activities::what_if::projected(model).or_else(|| activities::answer_story::projected(model)),
        own_question: screens.plan.asked_question(model).map(|asked| plan::below_picture(&asked, lang, send)),
        is_paused: model.has_continuous_pace() && !model.playback.is_playing(),
        offers_what_ifs: model.offers_what_ifs(),
        values: crate::widgets::values(&model.lesson_values()),
        send: send.clone(),
    };
    html! {
        <div class="app lecture" onpointermove={|event: PointerEvent| crate::platform::svg::light(&event)} data-present="true" data-lesson={model.is_guided().to_string()}>
            <main class="places"><h1 class="hidden-words">{ model.title() }</h1>{ stage }</main>
            { memo(strip, props) }
            { speaker(model, send) }
        </div>
    }
}

/// The presentation's buttons, black screen and speaker notes, for a slide or an incident, which have no strip.
pub(crate) fn remote(model: &Model, send: &Dispatcher) -> Html {
    let notice = if model.shows_slide() { model.page_notice() } else { None };
    html! {
        <aside class="strip-remote" aria-label={tr(model.lang, "present.strip")}>
            { for notice.map(|notice| notice_bar(model.lang, notice, send)) }
            { tools(model.lang, send) }
            { black(model.presentation.lecture.black, send) }
            { speaker(model, send) }
        </aside>
    }
}

fn speaker(model: &Model, send: &Dispatcher) -> Html {
    send.store().notes_place().map(|place| create_portal(notes(model, send), place)).unwrap_or_default()
}
