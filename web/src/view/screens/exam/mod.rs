//! The form, with the sheets below it.

mod sheets;
#[cfg(test)]
mod tests;

use super::drafts::Chooser;
use super::{Link, teach};
use crate::address::round::rule_title;
use crate::i18n::{Lang, t, tr};
use crate::model::coursework::catalog::level_title;
use crate::screens::drafts::Kind;
use crate::screens::exam::form::Form;
use crate::screens::exam::paper::Paper;
use crate::screens::exam::{Exam, ExamMsg, Field};
use crate::widgets::{self, button, labelled, message, note, parent, row, share, text};
use kraftscope_tutorials::drill::{LEVELS, Rule};
use yew::prelude::*;

/// The page.
pub(crate) fn view(exam: &Exam, lang: Lang, link: &Link) -> Html {
    let mut parts = vec![form(exam, lang, link)];
    if let Some(paper) = exam.paper.as_ref().filter(|paper| paper.is_complete()) {
        parts.push(print_controls(exam, paper, lang, link));
        parts.push(sheets::view(exam, paper, lang));
    }
    teach::subpage(
        "exam",
        "is-narrow exam",
        tr(lang, "exam"),
        vec![parent("div", "stack", parts)],
        lang,
        link,
    )
}

fn input(name: &str, mode: &'static str, value: &str, oninput: Callback<InputEvent>) -> Html {
    html! { <input class="field" data-testid={format!("exam-{name}")} inputmode={mode} value={value.to_owned()} {oninput} /> }
}

fn form(exam: &Exam, lang: Lang, link: &Link) -> Html {
    let rule = |rule: Rule| {
        let id = format!("exam-rule-{}", rule.name());
        widgets::checkbox(
            id,
            rule_title(lang, rule),
            exam.form.rules.contains(&rule),
            link.on(ExamMsg::Toggle(rule).into()),
        )
    };
    let rules = vec![
        text("legend", "", tr(lang, "exam.rules")),
        parent("div", "hw-options", Rule::ALL.map(rule).into()),
        note(tr(lang, "exam.rules.what")),
    ];
    let level = widgets::select(
        "exam-level",
        Field::Level.label(lang),
        (1..=LEVELS).map(|level| (level.to_string(), level_title(lang, level))).collect(),
        &exam.form.fields[Field::Level as usize],
        link.on_change(|level| ExamMsg::Type(Field::Level, level)),
    );
    let number = |field: Field| {
        let oninput = link.on_input(move |text| ExamMsg::Type(field, text));
        let label = format!("{} (1–{})", field.label(lang), field.max());
        labelled(label, input(field.name(), "numeric", &exam.form.fields[field as usize], oninput))
    };
    let reprint = widgets::checkbox(
        "exam-reprint".to_owned(),
        tr(lang, "exam.reprint"),
        exam.form.is_reprint,
        link.on(ExamMsg::ToggleReprint.into()),
    );
    let chooser = Chooser {
        kind: Kind::Exam,
        open: &exam.page.draft,
        title: &|text| Form::read(text).map(|form| draft_title(&form, lang)).unwrap_or_default(),
        wrap: |msg| ExamMsg::Drafts(msg).into(),
        lang,
        link,
    };
    let progress = exam.paper.as_ref().map(|it| share(lang, "exam.progress", it.questions.len(), it.total()));
    let parts = vec![
        text("p", "lead", tr(lang, "exam.what")),
        chooser.view(),
        labelled(
            tr(lang, "task.set.title"),
            input("title", "text", &exam.form.title, link.on_input(ExamMsg::Title)),
        ),
        parent("fieldset", "stack", rules),
        labelled(Field::Level.label(lang), level),
        parent(
            "div",
            "stack exam-numbers",
            [Field::Questions, Field::Versions, Field::Seed].map(number).into(),
        ),
        note(tr(lang, "exam.seed.what")),
        parent("div", "hw-options exam-reprint", vec![reprint]),
        row(vec![
            widgets::submit(
                "exam-create",
                if exam.paper.is_none() { "primary" } else { "" },
                tr(lang, "exam.create"),
            ),
            message("status", "note", "exam-status", progress.unwrap_or_default()),
        ]),
        message("alert", "error", "exam-error", exam.page.error.clone()),
    ];
    widgets::form("exam-form", "stack", link.on(ExamMsg::Create.into()), parts)
}

/// The title with the seed, and a tick if the exam has been created.
fn draft_title(form: &Form, lang: Lang) -> String {
    let values = [("title", form.title(lang)), ("n", form.fields[Field::Seed as usize].clone())];
    format!("{}{}", if form.is_created { "✓ " } else { "" }, t(lang, "exam.draft", &values))
}

fn print_controls(exam: &Exam, paper: &Paper, lang: Lang, link: &Link) -> Html {
    let mut options = vec![(String::new(), tr(lang, "exam.show.all"))];
    for (letter, _) in sheets::versions(paper) {
        options.push((letter.to_string(), widgets::count(lang, "exam.version", letter)));
    }
    options.push((sheets::KEY.to_owned(), tr(lang, "exam.key")));
    row(vec![
        button("exam-print", "primary", tr(lang, "exam.print"), link.on_click(ExamMsg::Print)),
        widgets::select(
            "exam-show",
            tr(lang, "exam.show"),
            options,
            &exam.page.shown,
            link.on_change(ExamMsg::Show),
        ),
        note(tr(lang, "exam.duplex")),
    ])
}
