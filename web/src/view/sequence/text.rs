//! The rows in words: a numbered list for a narrow stage, and a table for screen readers.

use super::spot::{self, Button};
use crate::run::same::Same;
use crate::view::props::Dispatcher;
use crate::widgets::{emblem, note, parent, text};
use gloo_timers::callback::Timeout;
use kraftscope_scenes::emblem::Emblem;
use kraftscope_scenes::sequence::{Entry, Line, Options, Sequence, Spot};
use yew::prelude::*;

const TABLE_DELAY_MS: u32 = 150;

pub(super) fn list(sequence: &Sequence, options: Options, send: &Dispatcher) -> Html {
    let entries = sequence.entries(options);
    let items = entries.iter().enumerate().map(|(row, entry)| item(sequence, row, entry, options, send));
    html! {
        <div class="seq-list" data-testid="sequence-list">
            if !sequence.premise.is_empty() { { note(sequence.premise.clone()) } }
            <ol>{ for items }</ol>
            { note(sequence.footnote.clone()) }
        </div>
    }
}

fn item(sequence: &Sequence, row: usize, entry: &Entry, options: Options, send: &Dispatcher) -> Html {
    let is_current = options.current == Some(row);
    let button = |spot, label: String| {
        spot::button(
            Button { label: Some(label.clone()), ..Button::of(spot, is_current, send) },
            label.into(),
        )
    };
    let mut parts = Vec::new();
    let mut index = 0;
    for (line, words) in sequence.rows[row].lines.iter().zip(entry.lines.iter().cloned()) {
        let count = line.messages().len();
        let words =
            if count == 0 { text("b", "", words) } else { button(Spot::Message { row, index }, words) };
        parts.push(parent("div", "seq-line", vec![actor(line), words]));
        index += count;
    }
    let value = |&index: &usize| button(Spot::Value { row, index }, sequence.describe_value(entry, index));
    parts.push(parent("div", "seq-values", entry.changed.iter().map(value).collect()));
    let label = sequence.rows[row].is_fold.then(|| entry.lines.concat());
    html! {
        <li aria-current={is_current.then_some("step")}>
            { spot::button(Button { label, ..Button::of(Spot::Row(row), is_current, send) }, Html::default()) }
            { parent("div", "seq-lines", parts) }
            { text("span", "seq-time", entry.time.clone()) }
        </li>
    }
}

/// The figure of the node that sends a line's first message, or that the line is about.
fn actor(line: &Line) -> Html {
    let node = match line {
        Line::Arrow(arrow) => arrow.messages.first().map(|message| message.route()[0]),
        Line::Mark(mark) => mark.node,
    };
    node.map(|node| emblem::small(Emblem::of(node))).unwrap_or_default()
}

/// Props of [`Table`].
#[derive(Clone, Debug, PartialEq, Properties)]
pub(super) struct TableProps {
    pub(super) sequence: Same<Sequence>,
    pub(super) options: Options,
}

/// The table is invisible, so it lets the diagram be painted first.
#[component]
pub(super) fn Table(props: &TableProps) -> Html {
    let is_due = use_state(|| false);
    let setter = is_due.setter();
    use_effect_with((), move |()| {
        let timeout = Timeout::new(TABLE_DELAY_MS, move || setter.set(true));
        move || drop(timeout)
    });
    if *is_due { table(&props.sequence, props.options) } else { Html::default() }
}

fn table(sequence: &Sequence, options: Options) -> Html {
    let heading = |title: String| html! { <th scope="col">{ title }</th> };
    let line = |(row, entry): (usize, Entry)| {
        let value = |(index, value): (usize, &String)| {
            let tag = if entry.changed.contains(&index) { "mark" } else { "span" };
            parent("td", "", vec![text(tag, "", value.clone())])
        };
        html! {
            <tr aria-current={(options.current == Some(row)).then_some("step")}>
                <th scope="row">{ row + 1 }</th>
                { text("td", "", entry.time.clone()) }
                { text("td", "", entry.lines.join("; ")) }
                { for entry.values.iter().enumerate().map(value) }
            </tr>
        }
    };
    let headings = sequence.table_headings().into_iter().map(heading).collect();
    let lines = sequence.entries(options).into_iter().enumerate().map(line).collect();
    let table = crate::widgets::table("sequence-table", headings, lines);
    parent(
        "div",
        "hidden-words",
        vec![note(sequence.premise.clone()), table, note(sequence.footnote.clone())],
    )
}
