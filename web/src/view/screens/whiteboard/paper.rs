//! The drawing as an exam question, with its key on a second page.

use super::figure::Figure;
use super::{marked_cells, panel};
use crate::i18n::tr;
use crate::model::Model;
use crate::screens::whiteboard::questions::Question;
use crate::screens::whiteboard::{Whiteboard, sentences};
use crate::widgets::{parent, tagged, text};
use kraftscope_whiteboard::Kind;
use yew::prelude::*;

pub(super) fn view(board: &Whiteboard, model: &Model) -> Html {
    let lang = model.lang;
    let solution = board.solver.solution();
    let mut given = board.state();
    // The question states the high watermark only if the logs do not imply it.
    let is_implied =
        given.leader.is_none() || given.high_watermark == board.contents.drawing.completed().high_watermark;
    if is_implied {
        given.high_watermark = board.contents.drawing.high_watermark;
    }
    // Before a Raft election, the cuts depend on the timers, so that question has no single answer.
    let mut asked = Question::about(&given);
    asked.retain(|&it| it != Question::Followers || given.leader.is_some() || given.kind != Kind::Raft);
    let mut questions = vec![text("li", "", tr(lang, "board.question.possible"))];
    // An impossible drawing gets the same questions, because their number would give away the first answer.
    questions.extend(asked.iter().map(|it| text("li", "", it.title(given.kind, lang))));
    let question = vec![
        text("p", "board-blank", tr(lang, "board.paper.name")),
        text("p", "", tr(lang, &format!("board.paper.{}", given.kind.name()))),
        Figure::of(&given, lang).view(),
        panel::credit(board, lang),
        parent("ol", "board-tasks", questions),
    ];
    let solved = solution.map_or(&given, |solution| &solution.state);
    let figure = Figure { marked: &marked_cells(board), ..Figure::of(solved, lang) }.view();
    let pages = [
        tagged("section", "", "board-paper", question.into_iter().collect()),
        parent(
            "section",
            "",
            vec![text("h2", "", tr(lang, "exam.key")), figure, key_to(&asked, board, model)],
        ),
    ];
    parent("div", "board-paper", pages.into())
}

/// The verdict, the history and every answer, for the speaker's notes.
pub(crate) fn key(board: &Whiteboard, model: &Model) -> Html {
    key_to(&board.questions(), board, model)
}

fn key_to(questions: &[Question], board: &Whiteboard, model: &Model) -> Html {
    let lang = model.lang;
    let state = board.state();
    let mut verdict = vec![panel::finding(board, model)];
    if !board.steps().is_empty() {
        let steps = model.words(|words| {
            (0..board.steps().len())
                .map(|index| text("li", "", sentences::step_with_cause(words, board.steps(), index)))
                .collect()
        });
        verdict.push(text("p", "", tr(lang, "board.history.title")));
        verdict.push(parent("ul", "board-past", steps));
    }
    let mut items = vec![parent("li", "", verdict)];
    for &question in questions {
        if let Some(answer) = model.words(|words| board.answer(question, words)) {
            items.push(parent(
                "li",
                "",
                vec![text("h3", "", question.title(state.kind, lang)), panel::answer(answer, lang, None)],
            ));
        }
    }
    tagged("ol", "board-key", "board-key", items.into_iter().collect())
}
