//! The words beside the picture: the verdict with its questions, or the history.

use super::{figure, menus};
use crate::address::Continuation;
use crate::i18n::{Lang, t, tr};
use crate::model::Model;
use crate::screens::whiteboard::edit::Edit;
use crate::screens::whiteboard::questions::{Answer, Line, Question, running_leader};
use crate::screens::whiteboard::tour::{HISTORY_BUTTON, HISTORY_HEADING, TourMsg};
use crate::screens::whiteboard::{BoardMsg, Errand, Whiteboard, sentences};
use crate::view::screens::Link;
use crate::widgets::icon::icon;
use crate::widgets::{button, count, note, parent, share, tagged, text};
use kraftscope_whiteboard::{Cell, Change, Drawing, Hint, Kind, Step, Verdict, Warning};
use yew::prelude::*;

/// The verdict's name in text keys and styles.
pub(super) const fn status(board: &Whiteboard) -> &'static str {
    match board.solver.verdict {
        _ if board.contents.error.is_some() => "unreadable",
        Some(Verdict::Possible(_)) => "possible",
        Some(Verdict::Impossible(_)) => "impossible",
        Some(Verdict::NotFound(_)) => "unknown",
        None if board.solver.failure.is_some() => "failed",
        None => "pending",
    }
}

/// The verdict's title and its reasons.
pub(super) fn finding(board: &Whiteboard, model: &Model) -> Html {
    let lang = model.lang;
    let reasons: Vec<String> = model.words(|words| match (&board.contents.error, &board.solver.verdict) {
        (Some(error), _) => vec![sentences::error(words, error)],
        (_, Some(Verdict::Impossible(violation))) => vec![sentences::rule(words, &violation.rule)],
        // A stale leader looks impossible without this explanation.
        (_, Some(Verdict::Possible(solution))) if board.solver.failure.is_none() => {
            let cut_off = solution.steps.iter().filter(|step| matches!(step.change, Change::CutOff { .. }));
            cut_off.map(|step| sentences::step(words, step)).collect()
        }
        (_, Some(Verdict::NotFound(Some(hint @ Hint::AddNoOp { .. })))) => {
            vec![tr(lang, "board.verdict.unknown.winner"), sentences::hint(words, *hint)]
        }
        (_, Some(Verdict::NotFound(hint))) => [tr(lang, "board.verdict.unknown.what")]
            .into_iter()
            .chain(hint.map(|it| sentences::hint(words, it)))
            .collect(),
        _ => {
            board.solver.failure.iter().map(|why| t(lang, "board.failure", &[("why", why.clone())])).collect()
        }
    });
    let warnings: Vec<Html> = model.words(|words| {
        board
            .contents
            .warnings
            .iter()
            .map(|it| text("p", "board-warning", sentences::warning(words, it)))
            .collect()
    });
    let title = text("h3", "", tr(lang, &format!("board.verdict.{}", status(board))));
    [title]
        .into_iter()
        .chain(reasons.into_iter().map(|reason| text("p", "", reason)))
        .chain(warnings)
        .collect()
}

pub(super) fn verdict(board: &Whiteboard, model: &Model, link: &Link) -> Html {
    let state = board.state();
    let is_pending = board.solver.lacks_result(false);
    // The controls stay in place while the worker checks an edit.
    let mut questions = if is_pending || board.solver.solution().is_some() || board.lacks_history() {
        board.questions()
    } else {
        Vec::new()
    };
    if model.presentation.is_on {
        questions = Vec::from_iter(questions.get(board.tour.position(&questions)).copied());
    }
    let finding = html! {
        <div class="board-finding" role="status" aria-busy={is_pending.to_string()} data-testid="board-verdict">{ finding(board, model) }</div>
    };
    let may_be_offsets = board.contents.warnings.iter().any(|it| matches!(it, Warning::MayBeOffsets { .. }));
    let offer = may_be_offsets.then(|| {
        button(
            "board-offsets",
            "board-link",
            tr(model.lang, "board.remark.offsets.apply"),
            link.on_click(BoardMsg::Edit(Edit::SingleEpoch)),
        )
    });
    let parts = vec![
        parent(
            "div",
            "board-verdict",
            vec![
                finding,
                offer.unwrap_or_default(),
                parent("div", "board-buttons", buttons(board, model.lang, link)),
            ],
        ),
        parent(
            "div",
            "board-questions",
            questions.into_iter().map(|it| question(it, &state, board, model, link)).collect(),
        ),
        footnotes(board, model.lang),
    ];
    parent("section", "board-panel", parts)
}

/// What to do about the verdict.
fn buttons(board: &Whiteboard, lang: Lang, link: &Link) -> Vec<Html> {
    let only = |label, msg: BoardMsg| vec![button("board-remedy", "", label, link.on_click(msg))];
    let amend = |edit| only(tr(lang, "board.hint.apply"), BoardMsg::Edit(edit));
    if let Some(error) = &board.contents.error {
        let place = [("line", error.line.to_string()), ("column", error.column.to_string())];
        return only(t(lang, "board.error.show", &place), BoardMsg::ShowError);
    }
    match board.solver.verdict {
        _ if board.solver.failure.is_some() => only(tr(lang, "board.retry"), BoardMsg::Retry),
        Some(Verdict::NotFound(Some(Hint::AddNoOp { row, epoch }))) => {
            amend(Edit::Write(Cell { row, offset: board.contents.drawing.rows[row].end() }, epoch))
        }
        Some(Verdict::NotFound(Some(Hint::HighWatermark { value }))) => {
            amend(Edit::HighWatermark(Some(value)))
        }
        Some(Verdict::NotFound(_) | Verdict::Impossible(_)) => Vec::new(),
        Some(Verdict::Possible(_)) | None => {
            let has_no_past = board.solver.solution().is_some_and(|solution| solution.steps.is_empty());
            let history = html! {
                <button type="button" class="button" id={HISTORY_BUTTON} data-testid={HISTORY_BUTTON} disabled={has_no_past}
                    onclick={link.on_click(BoardMsg::Request(Errand::History))}>{ tr(lang, "board.history") }</button>
            };
            vec![run_button(Continuation::Start, "primary", tr(lang, "board.run"), link), history]
        }
    }
}

fn run_button(continuation: Continuation, look: &'static str, label: String, link: &Link) -> Html {
    button(
        &format!("board-run-{continuation}"),
        look,
        label,
        link.on_click(BoardMsg::Request(Errand::Run(continuation))),
    )
}

fn question(question: Question, state: &Drawing, board: &Whiteboard, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let is_open = board.tour.open.contains(&question);
    let body = match is_open.then(|| model.words(|words| board.answer(question, words))).flatten() {
        _ if !is_open || board.solver.failure.is_some() => Html::default(),
        None => text("p", "board-answer is-pending", tr(lang, "board.simulating")),
        Some(found) => {
            let mut links = Vec::from_iter(
                found.continuation.map(|it| run_button(it, "board-link", tr(lang, "board.watch"), link)),
            );
            if question == Question::Committed {
                links.extend(commitment_links(state, lang, link));
            }
            let parts = [
                answer(found, lang, board.solver.solution().map(|_| link)),
                parent("div", "board-links", links),
            ];
            tagged(
                "div",
                "board-answer",
                &format!("board-answer-{}", question.name()),
                parts.into_iter().collect(),
            )
        }
    };
    html! {
        <div key={question.name()}>
            <button type="button" class="board-question" data-testid={format!("board-ask-{}", question.name())} aria-expanded={is_open.to_string()}
                onclick={link.on_click(BoardMsg::Tour(TourMsg::Toggle(question)))}>
                { question.title(state.kind, lang) }
            </button>
            { body }
        </div>
    }
}

fn commitment_links(state: &Drawing, lang: Lang, link: &Link) -> Vec<Html> {
    let other = if state.kind == Kind::Raft { Kind::Partition } else { Kind::Raft };
    let mut links = Vec::new();
    if state.kind == Kind::Partition && running_leader(state).is_some() {
        links.push(run_button(Continuation::Why, "board-link", tr(lang, "board.why"), link));
    }
    if state.to_kind(other).is_ok() {
        let label = tr(lang, &format!("board.same.{}", other.name()));
        links.push(button("board-same", "board-link", label, link.on_click(BoardMsg::Kind(other))));
    }
    links
}

/// With a `link`, each candidate's election can be watched.
pub(super) fn answer(answer: Answer, lang: Lang, link: Option<&Link>) -> Html {
    let line = |Line { row, wins, text: words }| {
        let (class, sign) = match wins {
            Some(true) => ("is-winner", "✓ "),
            Some(false) => ("is-loser", "✗ "),
            None => ("", ""),
        };
        let mut parts = vec![
            text("b", class, format!("{sign}{}", count(lang, "board.broker", row + 1))),
            text("span", "", words),
        ];
        parts.extend(wins.and(link).map(|link| {
            run_button(Continuation::Candidate(row), "board-link", tr(lang, "board.watch.brief"), link)
        }));
        parent("li", "", parts)
    };
    let prose = answer.sentences.join(if lang == Lang::Chinese { "" } else { " " });
    [text("p", "", prose), parent("ul", "board-lines", answer.lines.into_iter().map(line).collect())]
        .into_iter()
        .collect()
}

/// The example's question and source, or else how to draw; and how Raft differs from its paper here.
fn footnotes(board: &Whiteboard, lang: Lang) -> Html {
    let mut parts = match board.contents.example {
        Some((example, _)) => vec![
            text("b", "", menus::example_title(example, lang)),
            text("p", "", tr(lang, &format!("board.example.{}.what", example.id))),
            credit(board, lang),
        ],
        None => vec![
            text("p", "note board-help", tr(lang, "board.help")),
            text("p", "note board-keys", tr(lang, "board.keys")),
        ],
    };
    if board.contents.drawing.kind == Kind::Raft {
        parts.push(note(tr(lang, "board.raft-note")));
    }
    parent("div", "board-notes", parts)
}

pub(super) fn credit(board: &Whiteboard, lang: Lang) -> Html {
    let Some(credit) = board.contents.example.and_then(|(example, _)| example.credit) else {
        return Html::default();
    };
    html! {
        <p class="note" data-testid="board-credit">
            { t(lang, "board.credit", &[("authors", credit.authors.to_owned())]) }{ " " }
            <a href={credit.url} target="_blank" rel="noopener" lang="en">{ credit.title }</a>
        </p>
    }
}

/// The steps up to the current one, which the list keeps in view.
pub(super) fn history(board: &Whiteboard, current: usize, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let steps = board.steps();
    let send = |msg| link.on_click(BoardMsg::Tour(msg));
    let control = |sign: &'static str, is_enabled: bool, msg| {
        let title = tr(lang, &format!("transport.{sign}"));
        html! {
            <button type="button" class="button icon" data-testid={format!("board-{sign}")} title={title.clone()} aria-label={title}
                aria-disabled={(!is_enabled).to_string()} onclick={send(msg)}>{ icon(sign) }</button>
        }
    };
    let controls = vec![
        control("back", current > 0, TourMsg::Step(current.saturating_sub(1))),
        control(if board.tour.is_playing { "pause" } else { "play" }, true, TourMsg::Play),
        control("forward", current + 1 < steps.len(), TourMsg::Step(current + 1)),
        button("board-end", "primary", tr(lang, "board.history.end"), send(TourMsg::End)),
    ];
    let colours = board.colours();
    let item = |(index, step): (usize, &Step)| {
        html! {
            <li key={index} style={format!("--fill: {}", figure::colour(&colours, step.epoch))} aria-current={(index == current).then_some("step")}>
                <button type="button" onclick={send(TourMsg::Step(index))}>{ model.words(|words| sentences::step_with_cause(words, steps, index)) }</button>
            </li>
        }
    };
    html! {
        <section class="board-panel">
            <div class="board-verdict">
                <h3 id={HISTORY_HEADING} tabindex="-1">
                    { tr(lang, "board.history.title") }
                    { tagged("small", "", "board-step", share(lang, "board.history.place", current + 1, steps.len()).into()) }
                </h3>
                { parent("div", "board-buttons", controls) }
            </div>
            <div class="board-steps"><ol aria-live="polite">{ for steps[..=current].iter().enumerate().map(item) }</ol></div>
        </section>
    }
}
