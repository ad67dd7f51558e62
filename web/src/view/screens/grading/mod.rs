//! The page: the inputs, and the results below them.

mod gradebook;
mod results;

use super::files::{Accept, chooser};
use super::{Link, teach};
use crate::address::{Page, Place};
use crate::i18n::{Lang, tr};
use crate::model::Model;
use crate::screens::grading::marks::Marks;
use crate::screens::grading::{Grading, GradingMsg};
use crate::widgets::{self, button, message, parent, row, text, toggle};
use yew::prelude::*;

/// The page.
pub(crate) fn view(grading: &Grading, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let buttons = vec![
        button("answers-check", "primary", tr(lang, "answers.check"), link.on_click(GradingMsg::Check)),
        chooser(
            "answers-choose-files",
            "answers-files",
            tr(lang, "answers.files"),
            Accept::Many,
            link,
            |it| GradingMsg::Add(it).into(),
        ),
        chooser(
            "answers-choose-folder",
            "answers-folder",
            tr(lang, "answers.folder"),
            Accept::Folder,
            link,
            |it| GradingMsg::Add(it).into(),
        ),
        chooser(
            "answers-choose-gradebook",
            "answers-gradebook",
            tr(lang, "answers.gradebook"),
            Accept::One,
            link,
            |it| GradingMsg::Gradebook(it).into(),
        ),
        button("answers-clear", "quiet", tr(lang, "answers.clear"), link.on_click(GradingMsg::Clear)),
    ];
    let parts = vec![
        if grading.marks.is_none() { text("p", "lead", tr(lang, "answers.what")) } else { Html::default() },
        widgets::text_area(
            "answers-paste",
            tr(lang, "answers.paste"),
            &grading.layout.pasted,
            Some(link.on_input(GradingMsg::Type)),
        ),
        row(buttons),
        message("alert", "error", "answers-refused", grading.layout.refusal.clone()),
        html! { if grading.lacks_files { { message("status", "warning", "answers-not-kept", tr(lang, "answers.not-kept")) } } },
        message("status", "note", "answers-news", grading.status.clone()),
        grading.marks.iter().map(|marks| outcome(grading, marks, model, link)).collect(),
    ];
    teach::subpage("answers", "", tr(lang, "answers"), vec![parent("div", "stack", parts)], lang, link)
}

fn outcome(grading: &Grading, marks: &Marks, model: &Model, link: &Link) -> Html {
    let (Some(report), lang) = (&marks.report, model.lang) else { return Html::default() };
    let replies = results::replies(marks, lang, link);
    let tab = |id, key, shows| {
        toggle(
            id,
            "",
            tr(lang, key),
            grading.layout.shows_replies == shows,
            link.on_click(GradingMsg::ShowReplies(shows)),
        )
    };
    let tabs = parent(
        "div",
        "segments",
        vec![tab("answers-results", "answers.results", false), tab("answers-score", "answers.score", true)],
    );
    let unsolved = html! {
        <label class="inline">
            <input type="checkbox" data-testid="answers-open" checked={grading.layout.hides_solved} disabled={grading.layout.shows_replies} onchange={link.on(GradingMsg::ToggleUnsolved.into())} />
            { tr(lang, "answers.open") }
        </label>
    };
    let omit = html! {
        if marks.task.questions.iter().any(|question| question.choices.is_empty()) {
            <label class="inline">
                <input type="checkbox" data-testid="answers-omit" checked={marks.omits_free_text()} onchange={link.on(GradingMsg::ToggleFreeText.into())} />
                { tr(lang, "answers.omit") }
            </label>
        }
    };
    let save = button("answers-csv", "", tr(lang, "answers.csv"), link.on_click(GradingMsg::Save(false)));
    html! {
        <>
            { gradebook::view(grading, marks, report, lang, link) }
            { row(vec![if replies.is_empty() { Html::default() } else { tabs }, unsolved, omit, save]) }
            <div class="scroll" tabindex="0" hidden={grading.layout.shows_replies}>{ results::table(grading, marks, report, model, link) }</div>
            <div class="scroll hw-replies" data-testid="answers-replies" hidden={!grading.layout.shows_replies}>{ for replies }</div>
            { results::missed(report, lang) }
        </>
    }
}

/// The way back from a student's run.
pub(crate) fn back_button(grading: &Grading, lang: Lang, link: &Link) -> Html {
    html! { if grading.layout.is_looking { { link.to(Place::Page(Page::Grading), "answers-back", "button primary", false, tr(lang, "answers.back").into()) } } }
}
