//! The page on which a lecturer builds or adapts a plan, and starts the class.

use super::list::{failure, list};
use super::{picker, step};
use crate::address::{Page, Place};
use crate::i18n::{Lang, t, tr};
use crate::links;
use crate::model::{Model, PageMsg};
use crate::screens::Screens;
use crate::screens::drafts::Kind;
use crate::screens::export::ExportMsg;
use crate::screens::plan::bookmark::Bookmark;
use crate::screens::plan::controls::UNDO_BUTTON;
use crate::screens::plan::{Entry, PlanEditorMsg, Plans, handout, link_to, memory, outline, shelf};
use crate::view::screens::drafts::Chooser;
use crate::view::screens::{Link, teach};
use crate::widgets::prose::blocks;
use crate::widgets::{self, button, checkbox, count, labelled, message, note, parent, row, tagged, text};
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::plan::Plan;
use yew::prelude::*;

/// The editor's page.
pub(crate) fn view(screens: &Screens, model: &Model, link: &Link) -> Html {
    let plans = &screens.plan;
    let lang = model.lang;
    let (title, body) = match &plans.open {
        Some(Ok(open)) => {
            let plan = outline::of(open, lang);
            (plan.title.clone(), vec![editor(screens, open, &plan, model, link)])
        }
        Some(Err(why)) => (tr(lang, "plan.list"), vec![failure(why, lang), list(plans, lang, link)]),
        None => (tr(lang, "plan.list"), vec![widgets::busy(tr(lang, "labs.loading"))]),
    };
    teach::subpage("plan", "is-narrow plan", title, body, lang, link)
}

/// `plan` is the outline of `open`.
fn editor(screens: &Screens, open: &OpenPlan, plan: &Plan, model: &Model, link: &Link) -> Html {
    let plans = &screens.plan;
    let lang = model.lang;
    let title = html! {
        <input class="field" data-testid="plan-title" placeholder={open.plan.title.clone()} value={open.annotations.title.clone()} oninput={link.on_input(PlanEditorMsg::Title)} />
    };
    let topic = html! {
        <input class="field mono" id="plan-topic" data-testid="plan-topic" spellcheck="false" autocapitalize="none" aria-invalid={plans.memory.fields.topic_error.is_some().to_string()}
            value={plans.topic_name().to_owned()} oninput={link.on_input(PlanEditorMsg::TypeTopic)}
            onchange={link.on(PlanEditorMsg::RenameTopic.into())}
            onblur={plans.has_unchecked_topic().then(|| link.on(PlanEditorMsg::RenameTopic.into()))} />
    };
    let topic = vec![
        parent("label", "", vec![tr(lang, "plan.topic").into(), topic]),
        message("status", "plan-total", "plan-total", count(lang, "course.minutes", plan.minutes())),
        message(
            "alert",
            "error",
            "plan-topic-wrong",
            plans.memory.fields.topic_error.as_ref().map(|key| tr(lang, key)).unwrap_or_default(),
        ),
    ];
    let steps = (0..plan.steps.len()).map(|index| step::view(plans, open, plan, index, lang, link));
    let chooser = Chooser {
        kind: Kind::Plan,
        open: &plans.memory.draft,
        title: &|address| format!("{}: {}", tr(lang, "backup.kind.plan"), memory::base_of(address)),
        wrap: |msg| PlanEditorMsg::Drafts(msg).into(),
        lang,
        link,
    };
    let parts = vec![
        chooser.status(),
        plans.later_version().map(|latest| outdated(latest, lang, link)).unwrap_or_default(),
        tagged("div", "lead", "", blocks(&plan.summary)),
        labelled(tr(lang, "plan.field.title"), title),
        parent("div", "row plan-topic", topic),
        note(tr(lang, "plan.how")),
        parent("ol", "plan-steps", steps.collect()),
        plans.memory.fields.removal.iter().map(|removal| removed(&removal.title, lang, link)).collect(),
        ending(open, model, link),
        picker::view(&plans.memory.picker, &plans.rehearsal, lang, link),
        sharing(screens, open, plan, lang, link),
        address_warning(lang),
        actions(plans, plan, lang, link),
    ];
    parent("div", "stack", parts)
}

/// The warning above an earlier version, with a way to the latest one.
fn outdated(latest: String, lang: Lang, link: &Link) -> Html {
    let open = link.on_click(PageMsg::Show(Page::Plan(latest)));
    let parts = vec![
        message("status", "", "plan-outdated", tr(lang, "plan.outdated")),
        button("plan-latest", "small", tr(lang, "plan.latest"), open),
    ];
    parent("div", "row warning", parts)
}

/// Says which step has been removed, with a way to bring it back.
fn removed(title: &str, lang: Lang, link: &Link) -> Html {
    let undo = html! {
        <button type="button" class="button small" id={UNDO_BUTTON} data-testid={UNDO_BUTTON} onclick={link.on_click(PlanEditorMsg::UndoRemove)}>{ tr(lang, "notice.undo") }</button>
    };
    let words = t(lang, "plan.removed", &[("title", title.to_owned())]);
    row(vec![message("status", "", "plan-removed", words), undo])
}

/// What the lecturer should know before sharing or leaving the plan.
pub(super) fn warning(plans: &Plans, lang: Lang) -> Option<String> {
    if plans.is_unstored() {
        Some(tr(lang, "plan.not-stored"))
    } else if plans.is_too_long() {
        Some(tr(lang, "plan.too-long"))
    } else {
        widgets::long_link_warning(lang, links::shared_link("").len() + plans.fragment_len)
    }
}

/// The switches for the summary and the homework, and the homework's items.
fn ending(open: &OpenPlan, model: &Model, link: &Link) -> Html {
    let switch = |name: &str, is_omitted: bool, msg: PlanEditorMsg| {
        checkbox(
            format!("plan-with-{name}"),
            tr(model.lang, &format!("plan.with.{name}")),
            !is_omitted,
            link.on(msg.into()),
        )
    };
    let items = outline::homework(open).map(|task| task.items).unwrap_or_default();
    let titles: Vec<_> = items.iter().map(|item| model.coursework.catalog.title(item)).collect();
    let parts = vec![
        switch("summary", open.annotations.omits_summary, PlanEditorMsg::ToggleSummary),
        switch("homework", open.annotations.omits_homework, PlanEditorMsg::ToggleHomework),
        note(titles.join(" · ")),
    ];
    parent("div", "plan-ending", parts)
}

fn sharing(screens: &Screens, open: &OpenPlan, plan: &Plan, lang: Lang, link: &Link) -> Html {
    let mut before = vec![text("span", "note", tr(lang, "plan.before"))];
    for (title, place) in handout::preparation(open, lang) {
        before.push(link.to(place, "plan-before", "chip-link", false, title.into()));
    }
    let mut buttons = vec![
        button("plan-handout", "", tr(lang, "plan.handout"), link.on_click(PlanEditorMsg::Print)),
        button("plan-save", "", tr(lang, "plan.save"), link.on_click(PlanEditorMsg::Download)),
    ];
    if !plan.homework.is_empty() {
        buttons.extend([
            button(
                "plan-homework",
                "",
                tr(lang, "plan.homework.copy"),
                link.on_click(PlanEditorMsg::Copy(true)),
            ),
            button(
                "scorm-export",
                "",
                tr(lang, "scorm.export"),
                link.on_click(ExportMsg::Scorm(plan.homework.clone())),
            ),
            message("status", "note", "set-status", screens.export.scorm_status.clone()),
        ]);
    }
    parent("div", "stack plan-sharing", vec![row(before), row(buttons)])
}

fn actions(plans: &Plans, plan: &Plan, lang: Lang, link: &Link) -> Html {
    let present =
        |id, look, label, entry| button(id, look, label, link.on_click(PlanEditorMsg::Present(entry)));
    let stopped = Bookmark::of(plan)
        .and_then(|bookmark| bookmark.index_in(plan))
        .map(|index| t(lang, "plan.continue", &[("title", plan.steps[index].title.clone())]));
    let is_edited = plans.key.as_ref().is_some_and(|(address, _)| *address != plan.name);
    let discard = if shelf::is_own(&plan.name) { "plan.delete" } else { "plan.reset" };
    let (look, status) = match warning(plans, lang) {
        _ if plans.checking.is_some() => ("note", tr(lang, "plan.topic.checking")),
        Some(warning) => ("warning", warning),
        None => ("note", String::new()),
    };
    let buttons = vec![
        stopped
            .clone()
            .map(|label| present("plan-continue", "primary", label, Entry::Bookmark))
            .unwrap_or_default(),
        present(
            "plan-present-notes",
            if stopped.is_none() { "primary" } else { "" },
            tr(lang, "plan.present.notes"),
            Entry::Title(true),
        ),
        present("plan-present", "", tr(lang, "plan.present"), Entry::Title(false)),
        if plans.is_too_long() {
            button("plan-save-instead", "", tr(lang, "plan.save"), link.on_click(PlanEditorMsg::Download))
        } else {
            button("plan-copy", "", tr(lang, "plan.copy"), link.on_click(PlanEditorMsg::Copy(false)))
        },
        if is_edited && plans.later_version().is_none() {
            button("plan-reset", "quiet", tr(lang, discard), link.on_click(PlanEditorMsg::Reset))
        } else {
            Html::default()
        },
        message("status", look, "plan-status", status),
    ];
    parent("div", "row page-actions", buttons)
}

/// The warning that students could not open the homework, if the page has only a local address.
pub(in crate::view::screens) fn address_warning(lang: Lang) -> Html {
    if links::is_local(&link_to(&Place::Home)) {
        text("p", "warning", tr(lang, "plan.nowhere"))
    } else {
        Html::default()
    }
}
