//! The page for teachers: homework, grading, exams, Present and the teaching plans.

mod offline;

use super::files::{Accept, chooser};
use super::{Link, backup, plan};
use crate::address::{Page, Place};
use crate::i18n::{Lang, tr};
use crate::model::{Model, Msg, Overlay, PageMsg, PresentMsg, RunMsg};
use crate::screens::files::FilesMsg;
use crate::screens::plan::PlanEditorMsg;
use crate::screens::{Screens, learn};
use crate::widgets::{button, heading, markup, page, parent, row, section, text};
use yew::prelude::*;

fn words(lang: Lang, key: &str, what: &str) -> Html {
    [text("b", "", tr(lang, key)), text("span", "tile-what", tr(lang, what))].into_iter().collect()
}

/// The page.
pub(crate) fn view(screens: &Screens, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let to = |page, id, key, what| link.to(Place::Page(page), id, "tile", false, words(lang, key, what));
    // These work on what the page covers.
    let action = |id: &'static str, key, what, msg: Msg| html! { <button class="tile" data-testid={id} onclick={link.on_click(msg)}>{ words(lang, key, what) }</button> };
    let homework = vec![
        to(Page::Assign, "course-task", "task.set", "teach.assign.what"),
        to(Page::Grading, "course-answers", "answers", "teach.grade.what"),
        to(Page::Exam, "teach-exam", "exam", "teach.exam.what"),
    ];
    let own = vec![
        to(Page::Whiteboard(String::new()), "teach-whiteboard", "board.title", "board.teach"),
        action("teach-present", "header.present", "teach.present.what", PresentMsg::Toggle.into()),
        action("course-make", "make.title", "teach.make.what", PageMsg::Open(Overlay::Make).into()),
        action(
            "teach-draft",
            "export.lesson.draft",
            "teach.draft.what",
            RunMsg::ExportAs("lesson.draft").into(),
        ),
        action("teach-lesson", "teach.lesson", "teach.lesson.what", RunMsg::ExportAs("lesson.edit").into()),
    ];
    let file = chooser("teach-open", "teach-file", tr(lang, "plan.open"), Accept::One, link, |files| {
        FilesMsg::Read(Ok(files)).into()
    });
    let parts = vec![
        invitation(lang, link),
        section(
            "stack",
            tr(lang, "plan.list"),
            vec![
                text("p", "note", tr(lang, "plan.list.what")),
                plan::list(&screens.plan, lang, link),
                row(vec![file]),
            ],
        ),
        section("stack", tr(lang, "teach.assess"), vec![parent("div", "tiles", homework)]),
        section("stack", tr(lang, "teach.own"), vec![parent("div", "tiles", own)]),
        screens.alerts.offline.as_ref().map(|copy| offline::view(copy, lang)).unwrap_or_default(),
        backup::reminder(model, link),
    ];
    page("teach", "", parts)
}

/// A question from the first class, and the button that starts it.
fn invitation(lang: Lang, link: &Link) -> Html {
    let words = vec![
        heading(tr(lang, "teach.title")),
        text("p", "lead", tr(lang, "teach.what")),
        button("teach-first", "primary", tr(lang, "teach.first"), link.on_click(PlanEditorMsg::PresentFirst)),
        text("p", "note", tr(lang, "teach.first.what")),
        plan::address_warning(lang),
    ];
    let slide =
        vec![markup("", &learn::sketch::first_class()), text("p", "", tr(lang, "teach.first.question"))];
    parent("div", "teach-first", vec![parent("div", "page-head", words), parent("div", "teach-slide", slide)])
}

/// A page below this one, with a link back.
pub(super) fn subpage(
    id: &'static str,
    look: &'static str,
    title: String,
    body: Vec<Html>,
    lang: Lang,
    link: &Link,
) -> Html {
    let back = link.to(
        Place::Page(Page::Teach),
        "to-teach",
        "page-up",
        false,
        format!("‹ {}", tr(lang, "nav.teach")).into(),
    );
    page(id, look, [parent("div", "page-head", vec![back, heading(title)])].into_iter().chain(body).collect())
}
