//! The message card: a message's fields, its fate, and the ways to change that.

use crate::i18n::message::{self, Section};
use crate::i18n::words::Words;
use crate::input::menu::{self, Item};
use crate::model::message::{CARD_ID, MessageCard};
use crate::model::{Model, PageMsg};
use crate::view::props::Dispatcher;
use kraftscope_core::history::History;
use kraftscope_core::wire::Api;
use kraftscope_scenes::Viewer;
use kraftscope_scenes::packet::{Fate, Packet};
use yew::prelude::*;

/// The most other partitions whose fields are listed.
const MAX_OTHER_PARTITIONS: usize = 50;

pub(super) fn card(model: &Model, send: &Dispatcher) -> Option<Html> {
    let card = model.message_card()?;
    let packet = &card.packet;
    let history = model.session.history();
    let mut actions = menu::of_message(packet, model);
    let duplicate = actions.pop_if(|item| item.name == "duplicate");
    let rewinds = !actions.is_empty() && packet.end(history).is_some_and(|(_, fate)| fate != Fate::Blocked);
    let button = |item: &Item, class: &'static str| {
        html! {
            <button key={item.name} class={classes!(class, item.harm.then_some("is-harm"))} data-testid={format!("message-{}", item.name)}
                onclick={send.on_click(item.msg())}>{ item.label(model.lang) }</button>
        }
    };
    Some(model.words(|words| {
        let viewer = Viewer { applications: model.profile().applications, ..Viewer::default() };
        let route = format!("{} → {}", words.node(packet.flight.from), words.node(packet.flight.to));
        let body = html! {
            <>
                <p class="message-route">
                    <span data-testid="message-route">{ viewer.rename(words, &route) }</span>
                    { counterpart(words, card, send) }
                </p>
                { contents(words, card) }
                <p class="explainer-note" data-testid="message-state">
                    { state(words, packet, history) }
                    if rewinds { { " " }{ words.tell("touch.rewinds", &[]) } }
                </p>
                if !actions.is_empty() {
                    <div class="explainer-actions message-actions">
                        { for actions.iter().map(|item| button(item, "button")) }
                    </div>
                }
                <p class="explainer-note">{ message::purpose(words, packet.api()) }</p>
                { for duplicate.iter().map(|item| button(item, "message-link")) }
            </>
        };
        let title = message::title(words, packet.api(), packet.is_request());
        super::frame(CARD_ID, model.lang, &title, send.on_click(PageMsg::CloseMessage), body)
    }))
}

/// The link from a request to its response, or back.
fn counterpart(words: &Words<'_>, card: &MessageCard, send: &Dispatcher) -> Html {
    let other = if card.packet.is_request() { "response" } else { "request" };
    html! {
        if card.lacks_counterpart {
            <span class="explainer-note" role="status">{ words.tell(&format!("touch.no-{other}"), &[]) }</span>
        } else if !matches!(Api::from_name(card.packet.api()), Some(Api::Disconnect | Api::ZkWatch)) {
            <button class="message-link" data-testid="message-counterpart" onclick={send.on_click(PageMsg::OpenCounterpart)}>
                { words.tell(&format!("touch.to-{other}"), &[]) }
            </button>
        }
    }
}

/// The fields of the partition in the picture, then those of the whole message. Other partitions are folded.
fn contents(words: &Words<'_>, card: &MessageCard) -> Html {
    let sections = card.packet.message().map(|body| message::sections(words, body)).unwrap_or_default();
    let partitions = sections.iter().filter_map(|section| section.partition);
    let shown = partitions.min_by_key(|partition| Some(*partition) != card.partition);
    let (open, folded): (Vec<&Section>, Vec<&Section>) =
        sections.iter().partition(|it| it.partition.is_none() || it.partition == shown);
    html! {
        <>
            { for open.iter().rev().map(|it| section(words, it)) }
            if !folded.is_empty() {
                <details class="message-others">
                    <summary>{ words.tell("touch.others", &[("n", folded.len().to_string())]) }</summary>
                    { for folded.iter().take(MAX_OTHER_PARTITIONS).map(|it| section(words, it)) }
                </details>
            }
        </>
    }
}

fn section(words: &Words<'_>, section: &Section) -> Html {
    let rows = section.fields.iter().map(|field| {
        html! {
            <div data-field={field.name}>
                <dt lang="en">{ field.name }</dt>
                <dd class="message-value">{ &field.value }</dd>
                <dd class="explainer-note">{ &field.meaning }</dd>
            </div>
        }
    });
    html! {
        <div class="message-fields">
            if let Some(partition) = section.partition { <h3>{ words.partition(partition) }</h3> }
            <dl>{ for rows }</dl>
        </div>
    }
}

/// Where the message is at the cursor.
fn state(words: &Words<'_>, packet: &Packet, history: &History) -> String {
    let due = history.sim().queue().packet(packet.id).map(|(due, _)| due.max(history.now()));
    let (key, time) = match (due, packet.end(history)) {
        (Some(due), _) => (if packet.flight.lost { "doomed" } else { "in-flight" }, due),
        _ if packet.flight.cause > history.event() => ("future", packet.flight.sent_at),
        (_, Some((end, Fate::Delivered))) => ("delivered", end.time),
        (_, Some((end, Fate::Refused))) => ("refused", end.time),
        (_, Some((end, Fate::Blocked))) => ("blocked", end.time),
        (_, Some((end, Fate::Lost))) => ("lost", end.time),
        (_, Some((_, Fate::InFlight)) | None) => return String::new(),
    };
    words.tell(&format!("touch.state.{key}"), &[("time", words.time(time))])
}
