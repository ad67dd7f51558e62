//! The stage, which shows the model's scene.

use super::chart::ChartView;
use super::props::Dispatcher;
use super::scene::{Fit, Scene, SceneProps};
use crate::activities::compare::ShowBeside;
use crate::activities::lesson::pointing;
use crate::activities::{demonstration, live};
use crate::i18n::{t, tr};
use crate::model::Model;
use crate::model::experiment;
use crate::platform::frame::Frames;
use crate::run::select::Ask;
use crate::run::session::Session;
use kraftscope_core::beats::Subject;
use kraftscope_scenes::chart::Part;
use kraftscope_scenes::guess::GuessStatus;
use kraftscope_scenes::{Reply, lag_history};
use kraftscope_tutorials::Inline;
use yew::prelude::*;

/// The stage, with the second cluster of a lesson's card.
pub(crate) fn stage(model: &Model, send: &Dispatcher, ask: &Callback<Ask>) -> Html {
    let frames = &send.store().frames;
    let second = &send.store().beside_frames;
    let own = with_guesses(scene(model, &model.session, frames.clone(), ask.clone()), model, send);
    let label = tr(model.lang, "stage.label");
    let Some(beside) = model.beside.as_ref() else {
        let success = super::activities::lesson::success(model);
        let contrast = super::activities::lesson::contrast::pane(model, send);
        return html! { <section class="stage" aria-label={label} data-testid="stage"><Scene ..own />{ for success }{ for contrast }</section> };
    };
    if beside.has_bars() {
        let shown = if beside.is_shown {
            SceneProps {
                is_inert: true,
                selected: None,
                ..scene(model, &beside.session, second.clone(), Callback::noop())
            }
        } else {
            own
        };
        let send = send.clone();
        let on = Callback::from(move |part: Part| {
            if let Part::Name(bar) | Part::Segment(bar, _) = part {
                send.now(ShowBeside(bar));
            }
        });
        return html! {
            <div class={classes!("compare", (!beside.has_writes()).then_some("is-unplayed"))}>
                <section class="stage" aria-label={label} data-testid="stage"><Scene ..shown /></section>
                <ChartView chart={beside.chart(model.lang, &model.player, &model.playback)} time={model.player.time()}
                    frames={frames.clone()} is_projected={model.presentation.is_on} {on} />
            </div>
        };
    }
    let own = SceneProps { is_pane: true, ..own };
    let other = SceneProps {
        is_pane: true,
        // The second cluster only illustrates the card's text.
        is_inert: true,
        selected: None,
        ..scene(model, &beside.session, second.clone(), Callback::noop())
    };
    let titles = beside.titles(model.lang, model.session.genesis());
    let panes = [(own, &model.session), (other, &beside.session)].into_iter().zip(titles).enumerate();
    let pane = |(number, ((scene, session), title)): (usize, ((SceneProps, &Session), String))| {
        let messages = || t(model.lang, "compare.messages", &[("n", beside.messages(session).to_string())]);
        html! {
            <section key={number} class="cmp-pane" data-focused={(number == 0).to_string()} aria-label={title.clone()} data-testid={format!("pane-{number}")}>
                <div class="cmp-head">
                    <b>{ title }</b>
                    if scene.subject == Subject::Cluster { <b class="cmp-count">{ messages() }</b> }
                </div>
                <div class="cmp-stage"><Scene ..scene /></div>
            </section>
        }
    };
    html! { <section class="stage cmp-pair" aria-label={label} data-testid="stage">{ for panes.map(pane) }</section> }
}

/// The current scene, drawn for `session`: the main run or a pane's run.
pub(crate) fn scene(model: &Model, session: &Session, frames: Frames, on: Callback<Ask>) -> SceneProps {
    let is_narrated = model.profile().is_narrated;
    let card = model.profile().card.map(|(_, card)| card);
    let predict = model.profile().card.and_then(|(lesson, card)| lesson.cards.get(card)?.predict.as_ref());
    // A premise that ends with a crash would otherwise show envelopes leaving the dead nodes.
    let is_premise =
        model.profile().has_open_question && model.profile().goal.is_none() && model.reel.shot().is_none();
    let has_knob = model.activity.lesson().is_some_and(|state| state.now().knob.is_some());
    let live = if model.session.is_fed() { live::cluster(model) } else { None };
    let guests = live.into_iter().flat_map(|live| live.guests.iter());
    let replies =
        guests.map(|guest| Reply { client: guest.seat, text: guest.summary.clone(), is_error: guest.bad });
    SceneProps {
        subject: model.subject(),
        hidden: model.hidden(),
        card,
        question: predict.iter().flat_map(|predict| &predict.question).map(Inline::text).collect(),
        names: session.names(),
        lang: model.lang,
        frames,
        zoomed: model.zoomed,
        fit: fit(model),
        selected: model.selected,
        frames_selection: model.overlay.is_some() || model.shows_right() || model.panels.dock_open,
        causes: model.causes(),
        details: !model.plain && !is_narrated && model.permissions().inspect,
        note: (model.reel.shot().is_none()
            && !experiment::is_between_beats(model)
            && model.shown_viewpoint().is_none()
            && !is_narrated
            && !model.is_recording())
        .then(|| model.session.latest_notable(model.subject()))
        .flatten()
        .map(|(_, _, note)| note),
        replies: replies.collect(),
        applications: model.profile().applications.to_vec(),
        lag: match model.subject() {
            Subject::Group(group) => lag_history(session.history(), group),
            _ => Vec::new(),
        },
        is_pane: false,
        is_inert: false,
        record_label: model.profile().card.and_then(|(lesson, card)| lesson.record_label(card)),
        opens_messages: model.may_explain(),
        opens_timers: (model.presentation.is_on || !model.is_quiet() || model.invites_touch())
            && !model.is_recording(),
        decision: if std::ptr::eq(session, &model.session) { model.highlighted_decision() } else { None },
        settings: crate::input::menu::setting::changeable(model),
        withholds_losses: model
            .activity
            .lesson()
            .map_or(model.profile().has_open_question, |state| state.awaits_answer_on_cluster() && !has_knob),
        hides_routine: experiment::is_between_beats(model)
            || demonstration::is_still(model)
            || has_knob
            || (is_premise && model.subject() == Subject::Cluster),
        hides_countdowns: has_knob,
        hides_keys: model.profile().hides_keys,
        explains: model.explains_clicks(),
        guesses: Vec::new(),
        mark_style: pointing::style(model),
        on_guess: None,
        on,
    }
}

/// Marks the options of a lesson's question. Exports and a second cluster have no marks.
fn with_guesses(scene: SceneProps, model: &Model, send: &Dispatcher) -> SceneProps {
    let guesses = pointing::guesses(model);
    let on_guess = guesses.iter().any(|guess| guess.status == GuessStatus::Open).then(|| {
        let send = send.clone();
        let choices = pointing::choices(model);
        Callback::from(move |position: usize| {
            if let Some(msg) = choices.get(position) {
                send.now(msg.clone());
            }
        })
    });
    SceneProps { guesses, on_guess, ..scene }
}

fn fit(model: &Model) -> Fit {
    if model.is_comparing() || model.beside.as_ref().is_some_and(|beside| beside.has_bars()) {
        if model.presentation.is_on { Fit::ProjectedAboveBars } else { Fit::AboveBars }
    } else if model.presentation.is_on && model.beside.is_some() {
        Fit::ProjectedPane
    } else if model.presentation.is_on {
        Fit::Projected
    } else if model.welcome {
        Fit::Placeholder
    } else {
        Fit::Exact
    }
}
