//! The journey of the followed record: five pictures that show what happened, when, and what each stage is waiting for.

use super::props::Dispatcher;
use crate::i18n::words::Words;
use crate::i18n::{Lang, capital, t, tr};
use crate::model::journey::describe_moment;
use crate::model::{Model, PageMsg, TimeMsg};
use crate::run::select::Selection;
use crate::widgets::icon::icon;
use crate::widgets::memo::memo;
use kraftscope_core::account::journey::{Journey, Moment, Picture, Wait};
use kraftscope_core::id::StepId;
use kraftscope_core::mode::Mode;
use kraftscope_core::world::words::Names;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Clone, Debug, PartialEq)]
struct StripProps {
    lang: Lang,
    mode: Mode,
    names: Rc<Names>,
    journey: Rc<Journey>,
    /// The event at the cursor.
    event: StepId,
    /// Whether the journey's beats are being replayed.
    replaying: bool,
    send: Dispatcher,
}

/// Renders the strip, or nothing if no record is being followed.
pub(crate) fn journey(model: &Model, send: &Dispatcher) -> Html {
    let Some(followed) = &model.followed else { return Html::default() };
    let props = StripProps {
        lang: model.lang,
        mode: model.session.genesis().mode,
        names: model.session.names(),
        journey: Rc::clone(followed.journey()),
        event: reached(followed.journey(), model.session.event()),
        replaying: model.playback.end().is_some(),
        send: send.clone(),
    };
    memo(strip, props)
}

/// The journey's last event at or before the cursor. The strip re-renders only when this changes.
fn reached(journey: &Journey, cursor: StepId) -> StepId {
    let passed = journey.moments.iter().map(|moment| moment.event).take_while(|event| *event <= cursor);
    passed.last().unwrap_or_default()
}

fn strip(props: &StripProps) -> Html {
    let StripProps { lang, journey, replaying, send, .. } = props;
    let words = Words { lang: *lang, mode: props.mode, topics: &props.names };
    let track = journey.track;
    let args = [
        ("producer", words.node(track.producer)),
        ("value", track.value.to_string()),
        ("partition", words.partition(track.partition)),
    ];
    let title = t(*lang, "journey.title", &args);
    let play = tr(*lang, if *replaying { "journey.film.end" } else { "journey.film" });
    html! {
        <section class="journey" aria-label={title.clone()} data-testid="journey">
            <div class="journey-head">
                <b>{ title }</b>
                <button class="button small" data-testid="journey-film" disabled={journey.moments.is_empty()}
                    onclick={send.on_click(TimeMsg::Replay)}>{ play }</button>
                <button class="button quiet small" data-testid="journey-close" aria-label={tr(*lang, "close")}
                    onclick={send.on_click(PageMsg::Unfollow)}>{ icon("close") }</button>
            </div>
            <ol class="journey-strip">{ for Picture::ALL.map(|picture| card(props, &words, picture)) }</ol>
        </section>
    }
}

/// One picture, with what has and has not happened yet.
fn card(props: &StripProps, words: &Words<'_>, picture: Picture) -> Html {
    let journey = &props.journey;
    let mut lines: Vec<Html> = Vec::new();
    for moment in journey.moments.iter().filter(|moment| moment.picture == picture) {
        let drawn = lines.is_empty().then(|| sketch(journey, picture));
        lines.push(line(props, words, moment, drawn));
    }
    let happened = !lines.is_empty();
    let waits = journey.waits.iter().filter(|wait| wait.picture == picture);
    let waits: Vec<Html> =
        waits.map(|wait| html! { <p class="journey-wait">{ waiting(journey, words, wait) }</p> }).collect();
    let passed =
        journey.moments.iter().any(|moment| moment.picture == picture && moment.event <= props.event);
    html! {
        <li class="journey-card" data-picture={format!("{picture:?}")} data-happened={happened.to_string()} data-passed={passed.to_string()}>
            if !happened { { sketch(journey, picture) } }
            if !happened && waits.is_empty() { <p class="journey-wait">{ tr(words.lang, "journey.wait") }</p> }
            { for lines }
            { for waits }
        </li>
    }
}

/// One step of the journey. Clicking it seeks there and selects the record at that location.
fn line(props: &StripProps, words: &Words<'_>, moment: &Moment, drawn: Option<Html>) -> Html {
    let Moment { event, node, offset, .. } = *moment;
    let journey = &props.journey;
    let from = journey.moments.first().map_or(moment.time, |first| first.time);
    let at = match moment.time.since(from) {
        since if since.0 == 0 => words.time(moment.time),
        since => format!("+{}", words.span(since)),
    };
    let partition = journey.track.partition;
    let place = if moment.picture < Picture::Read { offset } else { None };
    let selected =
        place.map_or(Selection::Node(node), |offset| Selection::Record { partition, broker: node, offset });
    let send = props.send.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        send.now(TimeMsg::Seek(event));
        send.now(PageMsg::Select(Some(selected)));
    });
    html! {
        <button class="journey-line" aria-current={(event == props.event).then_some("step")} data-note={moment.note.row().key} {onclick}>
            { for drawn }
            <span><b>{ at }</b>{ " " }{ describe_moment(words, moment) }</span>
        </button>
    }
}

/// What a picture is waiting for, as a sentence.
pub(crate) fn waiting(journey: &Journey, words: &Words<'_>, wait: &Wait) -> String {
    let args = [
        ("nodes", words.nodes(&wait.nodes)),
        ("n", wait.nodes.len().to_string()),
        ("producer", words.node(journey.track.producer)),
        ("partition", words.partition(journey.track.partition)),
    ];
    capital(&words.tell(&format!("journey.wait.{}", wait.key), &args))
}

/// The small picture of one stage. The line next to it says the same in words.
fn sketch(journey: &Journey, picture: Picture) -> Html {
    let markup = kraftscope_scenes::svg::document(&kraftscope_scenes::thumbnail(journey, picture));
    Html::from_html_unchecked(markup.replacen("<svg ", "<svg aria-hidden=\"true\" ", 1).into())
}
