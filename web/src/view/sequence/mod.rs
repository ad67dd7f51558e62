//! The sequence on the stage: the earlier episodes, and the current one as a diagram or a list.

mod diagram;
mod episodes;
mod fit;
mod spot;
mod switch;
mod text;

pub(super) use switch::switch;

use super::caption::caption;
use super::picker;
use super::props::Dispatcher;
use super::size::use_size;
use crate::i18n::{Lang, tr};
use crate::model::sequence::ROWS_ID;
use crate::model::{Model, SequenceMsg, TimeMsg};
use crate::platform::scroll;
use crate::run::same::Same;
use crate::widgets::{checkbox, tagged};
use episodes::Earlier;
use fit::{Fit, Room};
use kraftscope_core::beats::Subject;
use kraftscope_scenes::sequence::{Options, Sequence};
use text::Table;
use yew::prelude::*;

/// Props of [`Rows`].
#[derive(Clone, Debug, PartialEq, Properties)]
struct RowsProps {
    lang: Lang,
    sequence: Same<Sequence>,
    options: Options,
    is_projected: bool,
    /// A card takes a part of the stage.
    has_card: bool,
    /// A summary is read from its top, although its last row is the current one.
    is_summary: bool,
    send: Dispatcher,
}

/// The stage, while it shows the sequence.
pub(super) fn stage(model: &Model, send: &Dispatcher) -> Html {
    let lang = model.lang;
    let is_projected = model.presentation.is_on;
    let is_summary = model.profile().card.is_some_and(|(lesson, card)| lesson.cards[card].sums_up());
    // A summary's card has no place for the row's caption.
    let own_caption = if is_summary && !is_projected { model.row_caption() } else { None };
    let episode = model.sequence().map(|sequence| {
        let heading = heading(model, &sequence, send);
        let options = model.sequence_options();
        let has_card = model.message_card().is_some() || model.why_contents().is_some();
        let sequence = Same(sequence);
        let send = send.clone();
        html! {
            <>
                { heading }
                <Rows {lang} {sequence} {options} {is_projected} {has_card} {is_summary} {send} />
            </>
        }
    });
    let empty =
        || html! { if model.job.is_none() { <p class="seq-empty">{ tr(lang, "sequence.empty") }</p> } };
    html! {
        <section class="stage" aria-label={tr(lang, "sequence.view")} data-testid="stage">
            <div class="seq" data-testid="sequence">
                if !is_projected { <Earlier {lang} episodes={model.earlier_episodes()} send={send.clone()} /> }
                { episode.unwrap_or_else(empty) }
                { for own_caption.as_ref().map(caption) }
            </div>
        </section>
    }
}

fn heading(model: &Model, sequence: &Sequence, send: &Dispatcher) -> Html {
    let is_hiding = model.sequence_view.hides_values;
    let mut parts = Vec::new();
    if matches!(model.subject(), Subject::Cluster | Subject::Logs | Subject::Metadata) {
        parts.push(model.words(|words| picker::title(words, sequence.episode.subject)));
    }
    // The title names the outcome.
    let is_secret = is_hiding && model.next_row().is_some();
    parts.push(if is_secret { tr(model.lang, "sequence.predict") } else { sequence.title.clone() });
    let onchange = send.on(SequenceMsg::HideValues(!is_hiding).into());
    html! {
        <div class="seq-heading">
            if !model.profile().is_narrated { <span class="seq-time">{ sequence.episode.start.time.to_string() }</span> }
            { tagged("h2", "", "sequence-title", parts.join(" · ").into()) }
            { checkbox("sequence-hide".to_owned(), tr(model.lang, "sequence.hide"), is_hiding, onchange) }
        </div>
    }
}

/// The rows, in the form that fits. They scroll to the current one.
#[component]
fn Rows(props: &RowsProps) -> Html {
    let RowsProps { lang, sequence, options, is_projected, has_card, is_summary, send } = props.clone();
    let frame = use_node_ref();
    let size = use_size(&frame);
    let was_diagram = use_mut_ref(|| false);
    let room = Room { size, is_projected, keeps_diagram: has_card && *was_diagram.borrow() };
    let fit = *use_memo((sequence.clone(), room), |(sequence, room)| Fit::choose(sequence, *room));
    *was_diagram.borrow_mut() = fit != Fit::List;
    let is_untouched = use_mut_ref(|| true);
    *is_untouched.borrow_mut() &= is_summary && options.current == Some(sequence.rows.len() - 1);
    use_effect_with((sequence.clone(), options.current, size), {
        let frame = frame.clone();
        move |_| {
            if !*is_untouched.borrow() {
                scroll::reveal_current(&frame);
            }
        }
    });
    let body = match fit {
        _ if size.0 <= 0.0 => Html::default(),
        Fit::List => text::list(&sequence, options, &send),
        Fit::Diagram { scale } => html! {
            <>
                { diagram::diagram(&sequence, options, is_projected, size, scale, &send) }
                <Table sequence={sequence.clone()} {options} />
            </>
        },
    };
    // In a presentation, these keys belong to the remote.
    let onkeydown =
        (!is_projected).then(|| Callback::from(move |event: KeyboardEvent| on_key(&event, &send)));
    html! {
        <div class="seq-rows" id={ROWS_ID} ref={frame} role="group" tabindex="0" aria-label={tr(lang, "sequence.keys")} {onkeydown}
            data-testid={ROWS_ID} data-row={options.current.map(|row| row.to_string())}>
            { body }
        </div>
    }
}

fn on_key(event: &KeyboardEvent, send: &Dispatcher) {
    let msg = match event.key().as_str() {
        "ArrowDown" => TimeMsg::Forward,
        "ArrowUp" => TimeMsg::Back,
        _ => return,
    };
    event.prevent_default();
    send.now(msg);
}
