//! The form, and the task that it produces.

#[cfg(test)]
mod tests;

use super::drafts::Chooser;
use super::{Link, practice, teach};
use crate::i18n::{Lang, t, tr};
use crate::links::is_local;
use crate::model::Model;
use crate::model::coursework::catalog::level_title;
use crate::screens::Screens;
use crate::screens::assign::draft::{Draft, Relation};
use crate::screens::assign::question::DraftQuestion;
use crate::screens::assign::{Assign, AssignMsg, enter_named, remembered};
use crate::screens::drafts::Kind;
use crate::screens::export::ExportMsg;
use crate::widgets::{
    self, button, labelled, message, note, parent, qr_code, row, share, sign_button, tagged, text, toggle,
};
use kraftscope_grading::Enter;
use kraftscope_messages::catalog::Entry;
use kraftscope_messages::grading::Published;
use kraftscope_tutorials::ItemKind;
use yew::prelude::*;

/// The page.
pub(crate) fn view(screens: &Screens, model: &Model, link: &Link) -> Html {
    let assign = &screens.assign;
    let lang = model.lang;
    let body = match &assign.published {
        Some(published) => result(screens, published, lang, link),
        None if assign.page.shows_link => widgets::busy(tr(lang, "labs.loading")),
        None => practice::waiting_for_catalog(model, link).unwrap_or_else(|| form(assign, model, link)),
    };
    let chooser = Chooser {
        kind: Kind::Homework,
        open: &assign.page.draft,
        title: &|text| Draft::read(text).title(model),
        wrap: |msg| AssignMsg::Drafts(msg).into(),
        lang,
        link,
    };
    teach::subpage("task-set", "is-narrow", tr(lang, "task.set"), vec![chooser.view(), body], lang, link)
}

fn area(id: &'static str, number: Option<usize>, value: &str, oninput: Callback<InputEvent>) -> Html {
    html! { <textarea class="field" id={number.map(|number| format!("{id}-{number}"))} data-testid={id} rows="2" required={id == "set-asked"} value={value.to_owned()} {oninput} /> }
}

fn form(assign: &Assign, model: &Model, link: &Link) -> Html {
    let draft = &assign.draft;
    let lang = model.lang;
    let has_items = !(draft.items.is_empty() && draft.own.is_empty());
    let title = html! { <input class="field" id="set-title" data-testid="set-title" required={has_items} value={draft.title(model)} oninput={link.on_input(AssignMsg::Title)} /> };
    let identifiers = [Enter::Name, Enter::Number, Enter::Nothing]
        .map(|it| (it.name().to_owned(), tr(lang, &format!("task.set.enter.{}", it.name()))));
    let enter = widgets::select(
        "set-enter",
        tr(lang, "task.set.enter"),
        identifiers.into(),
        draft.enter.name(),
        link.on_change(|name| AssignMsg::Enter(enter_named(&name))),
    );
    let questions = draft
        .questions
        .iter()
        .enumerate()
        .map(|(index, it)| question(it, index, draft.questions.len(), lang, link));
    let clear = button("set-empty", "quiet", tr(lang, "task.set.empty"), link.on_click(AssignMsg::Clear));
    let parts = vec![
        text("p", "lead", tr(lang, "task.set.what")),
        if draft.own.is_empty() { catalog(assign, model, link) } else { Html::default() },
        chosen(assign, model, link),
        labelled(tr(lang, "task.set.title"), title),
        labelled(
            tr(lang, "task.set.say"),
            area("set-say", None, &draft.instructions, link.on_input(AssignMsg::Instructions)),
        ),
        labelled(tr(lang, "task.set.enter"), enter),
        questions.collect(),
        offers(assign, model, link),
        earlier_answers(draft.relation(&draft.title(model)), lang, link),
        parent(
            "div",
            "row page-actions",
            vec![
                widgets::submit("set-make", "primary", tr(lang, "task.set.make")),
                clear,
                message("alert", "error", "set-wrong", assign.page.error.clone()),
            ],
        ),
    ];
    widgets::form("set-form", "stack", link.on(AssignMsg::Publish.into()), parts)
}

/// What happens to the answers to the task that is being edited.
fn earlier_answers(relation: Relation, lang: Lang, link: &Link) -> Html {
    let keeps = match relation {
        Relation::New => return Html::default(),
        Relation::Restructured => return note(tr(lang, "task.set.restructured")),
        Relation::Resit => false,
        Relation::Correction => true,
    };
    html! {
        <label class="inline">
            <input type="checkbox" data-testid="set-keep" checked={keeps} onchange={link.on(AssignMsg::KeepAnswers(!keeps).into())} />
            { tr(lang, "task.set.keep") }
        </label>
    }
}

/// A checkbox for every built-in item of one kind.
fn catalog(assign: &Assign, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let shown = assign.page.kind.unwrap_or(ItemKind::Lesson);
    let tab = |kind: ItemKind| {
        toggle(
            &format!("set-kind-{}", kind.name()),
            "",
            tr(lang, &format!("homework.kinds.{}", kind.name())),
            kind == shown,
            link.on_click(AssignMsg::Kind(kind)),
        )
    };
    let entries: Vec<&Entry> =
        model.coursework.catalog.entries.iter().filter(|entry| entry.item.kind == shown).collect();
    let option = |Entry { item, title, .. }: &Entry| {
        let id = format!("set-{}-{}", shown.name(), item.name);
        widgets::checkbox(
            id,
            title.clone(),
            assign.draft.items.contains(item),
            link.on(AssignMsg::Toggle(item.clone()).into()),
        )
    };
    let group = |entries: &[&Entry]| -> Html {
        let name = &entries[0].group;
        let title = match shown {
            ItemKind::Lesson => tr(lang, &format!("course.track.{name}")),
            ItemKind::Incident => tr(lang, &format!("oncall.level.{name}")),
            ItemKind::Drill => level_title(lang, name),
            _ => name.clone(),
        };
        [text("p", "caps", title)].into_iter().chain(entries.iter().map(|entry| option(entry))).collect()
    };
    html! {
        <div class="stack">
            { parent("div", "segments", ItemKind::ALL.iter().copied().map(tab).collect()) }
            <div class="hw-options" role="group" aria-label={tr(lang, "task.set.items")}>{ for entries.chunk_by(|a, b| a.group == b.group).map(group) }</div>
        </div>
    }
}

/// The chosen items in their order.
fn chosen(assign: &Assign, model: &Model, link: &Link) -> Html {
    let draft = &assign.draft;
    let lang = model.lang;
    let own_title =
        || Some(draft.own_title()).filter(|it| !it.is_empty()).unwrap_or_else(|| tr(lang, "task.set.own"));
    let own = (!draft.own.is_empty()).then(|| (ItemKind::Challenge, own_title()));
    let all = draft.items.iter().map(|item| (item.kind, model.coursework.catalog.title(item))).chain(own);
    let line = |(index, (kind, title)): (usize, (ItemKind, String))| {
        let action = |name: &str, sign, to: Option<usize>| {
            let onclick =
                to.is_none_or(|to| to < draft.items.len()).then(|| link.on_click(AssignMsg::Move(index, to)));
            sign_button(
                &format!("set-{name}-{index}"),
                sign,
                t(lang, &format!("task.set.item.{name}"), &[("title", title.clone())]),
                onclick,
            )
        };
        let number = format!("{}. {} ", index + 1, tr(lang, &format!("homework.kind.{}", kind.name())));
        let label = parent("span", "", vec![text("span", "note", number), text("b", "", &title)]);
        let parts = [
            label,
            action("up", "↑", Some(index.wrapping_sub(1))),
            action("down", "↓", Some(index + 1)),
            action("remove", "×", None),
        ];
        tagged("li", "", "set-item", parts.into_iter().collect())
    };
    tagged("ol", "hw-chosen", "set-items", all.enumerate().map(line).collect())
}

fn question(question: &DraftQuestion, index: usize, of: usize, lang: Lang, link: &Link) -> Html {
    let parts = [
        text("legend", "", share(lang, "task.question", index + 1, of)),
        labelled(
            tr(lang, "task.set.asked"),
            area(
                "set-asked",
                Some(index),
                &question.asked,
                link.on_input(move |text| AssignMsg::Asked(index, text)),
            ),
        ),
        labelled(
            tr(lang, "task.set.answers"),
            area(
                "set-answers",
                None,
                &question.answers,
                link.on_input(move |text| AssignMsg::Answers(index, text)),
            ),
        ),
        row(vec![button(
            "set-drop",
            "small",
            tr(lang, "task.set.drop"),
            link.on_click(AssignMsg::DropQuestion(index)),
        )]),
    ];
    tagged("fieldset", "stack", "set-question", parts.into_iter().collect())
}

/// The button that adds a question, and a lesson's questions as starting points.
fn offers(assign: &Assign, model: &Model, link: &Link) -> Html {
    let lesson = &assign.page.lesson;
    let questions = &assign.offers;
    let lang = model.lang;
    let lessons = model.coursework.catalog.entries.iter().filter(|entry| entry.item.kind == ItemKind::Lesson);
    let options = [(String::new(), tr(lang, "task.set.from"))]
        .into_iter()
        .chain(lessons.map(|it| (it.item.name.clone(), it.title.clone())));
    let offer = |(asked, answers): &(String, Vec<String>)| {
        let is_taken = assign.draft.questions.iter().any(|question| question.asked == *asked);
        let label = if is_taken {
            format!("✓ {}", tr(lang, "task.set.taken"))
        } else {
            format!("+ {}", tr(lang, "task.set.take"))
        };
        let onclick =
            (!is_taken).then(|| link.on_click(AssignMsg::AddQuestion(asked.clone(), answers.join("\n"))));
        let add_button = html! { <button type="button" class="button small" data-testid="set-take" aria-disabled={is_taken.to_string()} {onclick}>{ label }</button> };
        parent("div", "offer", vec![text("span", "", asked), add_button])
    };
    let add = button(
        "set-add",
        "",
        tr(lang, "task.set.add"),
        link.on_click(AssignMsg::AddQuestion(String::new(), String::new())),
    );
    let choice = widgets::select(
        "set-from",
        tr(lang, "task.set.from"),
        options.collect(),
        lesson,
        link.on_change(AssignMsg::Lesson),
    );
    let found = [note(tr(lang, "task.set.beside"))].into_iter().chain(questions.iter().map(offer));
    let found = (!lesson.is_empty()).then(|| tagged("section", "found stack", "set-found", found.collect()));
    [row(vec![add, choice])].into_iter().chain(found).collect()
}

fn result(screens: &Screens, published: &Published, lang: Lang, link: &Link) -> Html {
    let assign = &screens.assign;
    let is_public = !is_local(&published.link);
    let counts = [
        ("items", assign.draft.items.len().max(1).to_string()),
        ("n", assign.draft.questions.len().to_string()),
    ];
    let change = button("set-change", "", tr(lang, "task.set.change"), link.on_click(AssignMsg::Change));
    let actions = vec![
        html! { <button type="button" class="button primary" id="set-copy" data-testid="set-copy" onclick={link.on_click(AssignMsg::Copy)}>{ tr(lang, "task.set.copy") }</button> },
        html! { <a class="button" data-testid="set-try" href={published.link.clone()} target="_blank">{ tr(lang, "task.set.try") }</a> },
        button("set-save", "", tr(lang, "task.set.save"), link.on_click(AssignMsg::Save)),
        published
            .homework
            .iter()
            .map(|task| {
                button(
                    "scorm-export",
                    "",
                    tr(lang, "scorm.export"),
                    link.on_click(ExportMsg::Scorm(task.clone())),
                )
            })
            .collect(),
        message("status", "note", "set-status", screens.export.scorm_status.clone()),
    ];
    let code = match &published.code {
        _ if !is_public => Html::default(),
        None => text("p", "warning", tr(lang, "task.set.long")),
        Some(code) => {
            let (id, class, key) = if assign.page.is_enlarged {
                ("set-code-large", "code is-large", "close")
            } else {
                ("set-code", "code", "task.set.large")
            };
            let shrink = link.clone();
            let onkeydown = move |event: KeyboardEvent| {
                if event.key() == "Escape" {
                    shrink.now(AssignMsg::Enlarge(false));
                }
            };
            html! {
                <button type="button" {class} {id} data-testid={id} aria-label={format!("{}: {}", tr(lang, "task.set.code"), tr(lang, key))} title={tr(lang, key)}
                    onclick={link.on_click(AssignMsg::Enlarge(!assign.page.is_enlarged))} {onkeydown}>
                    { qr_code(code) }
                </button>
            }
        }
    };
    let forgotten = (!remembered().contains(&published.text))
        .then(|| text("p", "warning", tr(lang, "task.set.not-kept")));
    let (class, key) = if is_public { ("note", "task.set.done") } else { ("warning", "task.set.nowhere") };
    let parts = vec![
        row(vec![tagged("strong", "", "set-has", t(lang, "task.set.has", &counts).into()), change]),
        tagged("p", class, "set-opens", tr(lang, key).into()),
        widgets::text_area("set-link", tr(lang, "task.set.link"), &published.link, None),
        row(actions),
        forgotten.unwrap_or_default(),
        code,
    ];
    parent("div", "stack", parts)
}
