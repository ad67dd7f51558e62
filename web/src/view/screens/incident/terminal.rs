//! The terminal of a shift: its transcript, the prompt, and buttons for the logs.

use crate::i18n::{Lang, tr};
use crate::platform::{dom, field};
use crate::run::same::Same;
use crate::screens::incident::desk::Desk;
use crate::screens::incident::prompt::is_unfinished;
use crate::screens::incident::units::{clock, duration};
use crate::screens::incident::{INPUT, IncidentMsg, TRANSCRIPT};
use crate::view::screens::Link;
use crate::widgets::memo::memo;
use crate::widgets::{button, parent, row, text};
use kraftscope_messages::incident::{Entry, Screen};
use yew::prelude::*;

/// Commands that are a good start in any incident.
const STARTERS: [&str; 4] = ["help", "changes", "kafka-topics.sh --describe", "hint"];

/// `extra` goes at the end of the toolbar.
pub(super) fn terminal(lang: Lang, screen: &Same<Screen>, desk: &Desk, extra: Html, link: &Link) -> Html {
    let run = |id: &str, look, label: &str, command: String| {
        button(id, look, label.to_owned(), link.on_click(IncidentMsg::Run(command)))
    };
    let logs = screen
        .logs
        .iter()
        .map(|name| run(&format!("oncall-log-{name}"), "small quiet", name, format!("logs {name}")));
    let starters = STARTERS.map(|command| run("oncall-starter", "small", command, command.to_owned()));
    let running = desk.pending.iter().map(|command| (command, "oncall.running"));
    let pending = running.chain(desk.failed.iter().map(|command| (command, "oncall.failed")));
    let onclick = |_| {
        if !dom::has_selection() && dom::media("(pointer: fine)") {
            dom::focus(INPUT);
        }
    };
    html! {
        <section class="oc-terminal" aria-label={tr(lang, "oncall.terminal")}>
            <div class="oc-toolbar">
                { text("h3", "caps", tr(lang, "oncall.terminal")) }
                <div class="oc-choices" role="group" aria-label={tr(lang, "oncall.logs")}>{ text("span", "note", tr(lang, "oncall.logs")) }{ for logs }</div>
                { extra }
            </div>
            <div class="oc-transcript" id={TRANSCRIPT} data-testid={TRANSCRIPT} tabindex="0" role="group" aria-label={tr(lang, "oncall.output")} {onclick}>
                <div class="oc-welcome">
                    { text("p", "", tr(lang, "oncall.welcome")) }
                    <p id="oncall-keys">{ tr(lang, "oncall.keys") }</p>
                    { row([tr(lang, "oncall.try").into()].into_iter().chain(starters).collect()) }
                </div>
                <div role="log">{ for (0..screen.entries.len()).map(|at| memo(entry, EntryProps { lang, screen: screen.clone(), index: at })) }</div>
                <div class="oc-pending" role="status">{ for pending.map(|(command, key)| command_line(String::new(), command, tr(lang, key))) }</div>
            </div>
            { prompt(lang, desk, link) }
        </section>
    }
}

fn command_line(time: String, command: &str, cost: String) -> Html {
    parent(
        "div",
        "oc-command",
        vec![text("span", "oc-time", time + " $"), text("b", "", command), text("span", "oc-cost", cost)],
    )
}

#[derive(Clone, PartialEq)]
struct EntryProps {
    lang: Lang,
    screen: Same<Screen>,
    index: usize,
}

fn entry(props: &EntryProps) -> Html {
    let EntryProps { lang, screen, index } = props;
    let Entry { command, output, at, took, acted, failed } = &screen.entries[*index];
    let cost = [
        acted.then(|| tr(*lang, "oncall.changed")),
        (*took > 0).then(|| format!("+{}", duration(*lang, *took))),
    ];
    html! {
        <div class={classes!("oc-entry", failed.then_some("is-failed"), acted.then_some("is-decision"))} data-testid="oncall-entry">
            { command_line(clock(screen.alerted + at), command, cost.into_iter().flatten().collect::<Vec<_>>().join(" · ")) }
            { for output.trim_end().lines().map(output_line) }
        </div>
    }
}

/// A line of output. Tables keep their columns, and everything else wraps.
fn output_line(line: &str) -> Html {
    let level =
        line.strip_prefix('[').map(|rest| rest.split_once("] ").and_then(|(_, rest)| rest.split(' ').next()));
    let class = match level {
        Some(Some("WARN")) => "oc-wrapped is-warn",
        Some(Some("ERROR" | "FATAL")) => "oc-wrapped is-error",
        None if line.trim_start().contains('\t') || line.trim_start().contains("  ") => "oc-columns",
        _ => "oc-wrapped",
    };
    // Kafka's tools print English, but a hint is in the language of the incident.
    let is_english = line.chars().filter(|it| it.is_alphabetic()).all(|it| it.is_ascii());
    let line = if line.is_empty() { " " } else { line };
    html! { <div {class} lang={is_english.then_some("en")}>{ line.to_owned() }</div> }
}

fn prompt(lang: Lang, desk: &Desk, link: &Link) -> Html {
    let line = desk.prompt.line.clone();
    let candidates = match desk.prompt.candidates.as_deref() {
        Some([]) => vec![tr(lang, "oncall.no-completion").into()],
        words => {
            let word = |word: &String| {
                button(
                    "oncall-candidate",
                    "small",
                    word.clone(),
                    link.on_click(IncidentMsg::Insert(word.clone())),
                )
            };
            words.into_iter().flatten().map(word).collect()
        }
    };
    let keys = link.clone();
    let typed = line.clone();
    let onkeydown = move |event: KeyboardEvent| {
        let (before, after) = typed.split_at_checked(field::caret(INPUT)).unwrap_or((&typed, ""));
        match event.key().as_str() {
            _ if event.shift_key() || event.alt_key() || event.ctrl_key() || event.meta_key() => {
                return;
            }
            "Enter" if !is_unfinished(&typed) => keys.now(IncidentMsg::Enter),
            "Tab" if !typed.trim().is_empty() => keys.now(IncidentMsg::Complete(before.len())),
            "Escape" => dom::focus("oncall-run"),
            "ArrowUp" if !before.contains('\n') => keys.now(IncidentMsg::Recall(true)),
            "ArrowDown" if !after.contains('\n') => keys.now(IncidentMsg::Recall(false)),
            _ => return,
        }
        event.prevent_default();
    };
    let rows = line.split('\n').count().min(8).to_string();
    html! {
        <>
            <div class="oc-candidates" role="status">{ for candidates }</div>
            <div class="oc-prompt">
                <span aria-hidden="true">{ "$" }</span>
                <textarea id={INPUT} data-testid={INPUT} {rows} spellcheck="false" autocapitalize="off" autocomplete="off"
                    autocorrect="off" enterkeyhint="send" aria-label={tr(lang, "oncall.input")} placeholder={tr(lang, "oncall.input.hint")}
                    aria-describedby="oncall-keys" value={line} oninput={link.on_input(IncidentMsg::Type)} {onkeydown} />
                <button class="button small" data-testid="oncall-complete" title={tr(lang, "oncall.complete")}
                    onclick={link.0.reform(|_| IncidentMsg::Complete(field::caret(INPUT)).into())}>{ "Tab" }</button>
                <button class="button small" id="oncall-run" data-testid="oncall-run" onclick={link.on_click(IncidentMsg::Enter)}>{ tr(lang, "oncall.run") }</button>
            </div>
        </>
    }
}
