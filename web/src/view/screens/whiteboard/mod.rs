//! The page: its toolbar, the palette, the picture with its settings, and the text box.

mod figure;
mod menus;
mod panel;
mod paper;
mod share;
#[cfg(test)]
mod tests;

pub(crate) use menus::menu;
pub(crate) use paper::key as answer_key;
pub(crate) use share::view as share_view;

use super::Link;
use super::drafts::Chooser;
use crate::i18n::{Lang, tr};
use crate::model::{BoardMenu, LinkMsg, Model, PresentMsg};
use crate::screens::drafts;
use crate::screens::whiteboard::contents::{frame_address, frame_letter};
use crate::screens::whiteboard::edit::Edit;
use crate::screens::whiteboard::pen::PenMsg;
use crate::screens::whiteboard::questions::Question;
use crate::screens::whiteboard::{BoardMsg, FIELD, Whiteboard, cells};
use crate::widgets::icon::icon;
use crate::widgets::{button, count, heading, parent, sign_button, text, toggle};
use figure::{Editor, Figure};
use kraftscope_scenes::Palette;
use kraftscope_whiteboard::{Cell, Change, Drawing, Epoch, Kind, MAX_EPOCH, Step, Verdict};
use yew::prelude::*;

/// The page.
pub(crate) fn view(board: &Whiteboard, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let step = board.tour.step.filter(|&step| step < board.steps().len());
    let (picture, words) = match step {
        Some(step) => (past_state(board, step, lang), panel::history(board, step, model, link)),
        None => (drawn_state(board, model, link), panel::verdict(board, model, link)),
    };
    let class =
        classes!("board", step.map(|_| "is-history"), board.pen.epoch.is_none().then_some("is-erasing"));
    let style = board.pen.epoch.map(|epoch| format!("--pen: {}", figure::colour(&pen_colours(board), epoch)));
    html! {
        <div key="whiteboard" {class} {style} data-testid="whiteboard" data-verdict={panel::status(board)}>
            { toolbar(board, lang, link) }
            { palette(board, lang, link) }
            { parent("div", "board-picture", vec![picture]) }
            { settings(board, lang, link) }
            { words }
            <label class="board-text">
                { tr(lang, "board.text") }
                <textarea class="field" id={FIELD} data-testid={FIELD} value={board.contents.text.clone()} placeholder={"1 1 2 2  leader\n1 1 2\n1 1  down"}
                    spellcheck="false" autocapitalize="off" wrap="off" aria-invalid={board.contents.error.is_some().to_string()}
                    oninput={link.on_input(BoardMsg::Type)} onchange={link.on::<Event>(BoardMsg::EndGesture.into())} />
            </label>
            if board.has_paper { { paper::view(board, model) } }
        </div>
    }
}

fn group(class: &'static str, label: String, children: Vec<Html>) -> Html {
    html! { <div {class} role="group" aria-label={label}>{ for children }</div> }
}

fn toolbar(board: &Whiteboard, lang: Lang, link: &Link) -> Html {
    let kind = |kind: Kind| {
        let label = tr(lang, &format!("board.kind.{}", kind.name()));
        let is_current = kind == board.contents.drawing.kind;
        toggle(&format!("board-{}", kind.name()), "", label, is_current, link.on_click(BoardMsg::Kind(kind)))
    };
    let travel = |name: &'static str, is_possible: bool, msg: BoardMsg| {
        let label = tr(lang, &format!("board.{name}"));
        html! {
            <button type="button" class="button icon" data-testid={format!("board-{name}")} title={label.clone()} aria-label={label}
                aria-disabled={(!is_possible).to_string()} onclick={link.on_click(msg)}>{ icon(name) }</button>
        }
    };
    let choices = vec![
        group("board-switch", tr(lang, "board.kind"), [Kind::Partition, Kind::Raft].map(kind).into()),
        menus::opener(
            BoardMenu::Examples,
            "button board-menu",
            tr(lang, menus::list_key(board)).into(),
            link,
        ),
        frames(board, lang, link).unwrap_or_default(),
    ];
    let actions = vec![
        travel("undo", board.undo.latest().is_some(), BoardMsg::Undo),
        travel("redo", board.undo.can_redo(), BoardMsg::Redo),
        button("board-present", "", tr(lang, "header.present"), link.on_click(PresentMsg::Toggle)),
        button("board-share", "", tr(lang, "toolbar.share"), link.on_click(LinkMsg::Share)),
    ];
    let parts = vec![
        heading(tr(lang, "board.title")),
        parent("div", "board-choices", choices),
        parent("div", "board-actions", actions),
    ];
    parent("div", "board-bar", parts)
}

/// The frames of an example that has several.
fn frames(board: &Whiteboard, lang: Lang, link: &Link) -> Option<Html> {
    let (example, current) = board.contents.example.filter(|(example, _)| example.frames.len() > 1)?;
    let frame = |frame| {
        let letter = frame_letter(frame);
        let onclick = link.on_click(BoardMsg::Load(frame_address(example, frame)));
        toggle(&format!("board-frame-{letter}"), "", letter.into(), frame == current, onclick)
    };
    Some(group(
        "board-switch is-frames",
        menus::example_title(example, lang),
        (0..example.frames.len()).map(frame).collect(),
    ))
}

fn pen_colours(board: &Whiteboard) -> Palette {
    board.colours().with(board.pen.palette(&board.contents.drawing))
}

fn palette(board: &Whiteboard, lang: Lang, link: &Link) -> Html {
    let choose = |epoch| link.on_click(BoardMsg::Pen(PenMsg::Choose(epoch)));
    let colours = pen_colours(board);
    let chip = |&epoch: &Epoch| {
        html! {
            <button type="button" class="button board-chip" data-testid={format!("board-epoch-{epoch}")} style={format!("--fill: {}", figure::colour(&colours, epoch))}
                title={count(lang, "scene.epoch", epoch)} aria-pressed={(board.pen.epoch == Some(epoch)).to_string()} onclick={choose(Some(epoch))}>{ format!("e{epoch}") }</button>
        }
    };
    let epochs = board.pen.palette(&board.contents.drawing);
    let next = epochs.last().filter(|&&newest| newest < MAX_EPOCH).map(|newest| choose(Some(newest + 1)));
    let parts = vec![
        text("span", "board-label", tr(lang, "board.palette")),
        parent("div", "board-chips", epochs.iter().map(chip).collect()),
        sign_button("board-new-epoch", "+", tr(lang, "board.new-epoch"), next),
        toggle("board-erase", "board-chip", tr(lang, "board.erase"), board.pen.epoch.is_none(), choose(None)),
    ];
    group("board-palette", tr(lang, "board.palette"), parts)
}

fn settings(board: &Whiteboard, lang: Lang, link: &Link) -> Html {
    let drawing = &board.contents.drawing;
    let setting = |menu, label: String| menus::opener(menu, "button quiet board-menu", label.into(), link);
    let mut parts = vec![
        button("board-add", "board-link", tr(lang, "board.add"), link.on_click(BoardMsg::Edit(Edit::AddRow))),
        setting(
            BoardMenu::HighWatermark,
            count(
                lang,
                &format!("board.hw.{}", drawing.kind.name()),
                menus::watermark_label(drawing.high_watermark, lang),
            ),
        ),
    ];
    if drawing.kind == Kind::Partition {
        parts.push(setting(
            BoardMenu::MinIsr,
            format!("min.insync.replicas = {}", drawing.min_insync_replicas.unwrap_or(1)),
        ));
    }
    let chooser = Chooser {
        kind: drafts::Kind::Drawing,
        open: &board.snapshot.draft,
        title: &menus::summary,
        wrap: |msg| BoardMsg::Drafts(msg).into(),
        lang,
        link,
    };
    parts.push(chooser.status());
    parent("div", "board-settings", parts)
}

fn drawn_state(board: &Whiteboard, model: &Model, link: &Link) -> Html {
    let is_presented = model.presentation.is_on;
    let mut state = board.state();
    let is_impossible = board.contents.drawing.violation().is_some();
    // An assumed high watermark would give a class its answer, and means nothing in a state that cannot happen.
    if is_impossible || (is_presented && !board.tour.open.contains(&Question::Committed)) {
        state.high_watermark = board.contents.drawing.high_watermark;
    }
    let editor = Some(Editor { link, cursor: board.pen.cursor(&state), is_presented });
    Figure { marked: &marked_cells(board), editor, ..Figure::of(&state, model.lang) }.view()
}

/// The cells that break a rule or, while that answer is open, the records that the followers discard.
fn marked_cells(board: &Whiteboard) -> Vec<Cell> {
    if let Some(Verdict::Impossible(violation)) = &board.solver.verdict {
        return violation.cells.clone();
    }
    let mut cells = Vec::new();
    if let Some(answers) = &board.solver.answers
        && board.tour.open.contains(&Question::Followers)
    {
        for repair in &answers.continuation.repairs {
            let end = board.contents.drawing.rows[repair.row].end();
            let cut = repair.cuts.last().copied().unwrap_or(end);
            cells.extend((cut..end).map(|offset| Cell { row: repair.row, offset }));
        }
    }
    cells
}

fn past_state(board: &Whiteboard, index: usize, lang: Lang) -> Html {
    let steps = board.steps();
    let Step { state, change, .. } = &steps[index];
    let blank = Drawing::new(state.kind, Vec::new());
    let figure = Figure {
        columns: steps.iter().map(|step| cells::columns(&step.state)).max().unwrap_or_default(),
        colours: board.colours(),
        before: Some(steps[..index].last().map_or(&blank, |step| &step.state)),
        voters: if let Change::Elected { votes, .. } = change { votes } else { &[] },
        ..Figure::of(state, lang)
    };
    figure.view()
}
