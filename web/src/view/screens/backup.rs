//! The dialog, and the line that leads to it.

use super::Link;
use super::files::{Accept, chooser};
use crate::i18n::{Lang, t, tr};
use crate::model::{Model, Overlay, PageMsg};
use crate::platform::retention;
use crate::screens::backup::file::{self, FileError};
use crate::screens::backup::{Backup, BackupMsg, Choice, Stage, is_available, is_stored, title};
use crate::widgets::{button, dialog, message, note, parent, row, tagged, text};
use yew::prelude::*;

/// Says whether the browser keeps the user's work, and offers the dialog.
pub(crate) fn reminder(model: &Model, link: &Link) -> Html {
    if !is_available(model) {
        return Html::default();
    }
    let open = button(
        "backup-open",
        "small",
        tr(model.lang, "backup.title"),
        link.on_click(PageMsg::Open(Overlay::Backup)),
    );
    parent("div", "backup-reminder", vec![storage_status(model.lang), open])
}

fn storage_status(lang: Lang) -> Html {
    if !is_stored() {
        tagged("p", "warning", "work-not-stored", tr(lang, "backup.not-stored").into())
    } else if retention::expires_in_a_week() {
        tagged("p", "warning", "work-expires", tr(lang, "backup.expires").into())
    } else {
        tagged("p", "note", "homework-stored", tr(lang, "homework.stored").into())
    }
}

/// The dialog.
pub(crate) fn view(backup: &Backup, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let status = |words| actions(message("status", "", "backup-status", words), lang, link);
    let error = |key| actions(message("alert", "error", "backup-error", tr(lang, key)), lang, link);
    let parts = match &backup.stage {
        _ if !is_available(model) => vec![text("p", "", tr(lang, "backup.unavailable"))],
        Stage::Start => actions(Html::default(), lang, link),
        Stage::Downloaded => status(t(lang, "export.done", &[("name", file::NAME.to_owned())])),
        Stage::NothingToSave => status(tr(lang, "backup.nothing")),
        Stage::NothingNew => status(tr(lang, "backup.nothing-new")),
        Stage::Failed(FileError::Foreign) => error("backup.foreign"),
        Stage::Failed(FileError::Damaged) => error("backup.damaged"),
        Stage::Failed(FileError::Newer) => error("backup.newer"),
        Stage::Choosing(choice) => conflicts(choice, model, link),
    };
    dialog(
        lang,
        "backup",
        tr(lang, "backup.title"),
        link.on_click(PageMsg::Close),
        parts.into_iter().collect(),
    )
}

fn actions(outcome: Html, lang: Lang, link: &Link) -> Vec<Html> {
    let save = button("backup-save", "primary", tr(lang, "backup.save"), link.on_click(BackupMsg::Save));
    let load = chooser("backup-load", "backup-file", tr(lang, "backup.load"), Accept::One, link, |files| {
        BackupMsg::Read(files).into()
    });
    vec![text("p", "", tr(lang, "backup.what")), storage_status(lang), row(vec![save, load]), outcome]
}

fn conflicts(choice: &Choice, model: &Model, link: &Link) -> Vec<Html> {
    let lang = model.lang;
    let line = |(name, is_selected): (&String, &bool)| {
        let (kind, title) = title::describe(name, model);
        html! {
            <label class="inline">
                <input type="checkbox" data-testid={format!("backup-{name}")} checked={*is_selected} onchange={link.on(BackupMsg::Toggle(name.clone()).into())} />
                if let Some(title) = title { <span>{ title }{ text("span", "note", kind) }</span> } else { <span>{ kind }</span> }
            </label>
        }
    };
    vec![
        message("alert", "", "backup-differs", tr(lang, "backup.differs")),
        parent("div", "backup-conflicts", choice.conflicts.iter().map(line).collect()),
        note(tr(lang, "backup.differs.rest")),
        row(vec![
            button(
                "backup-replace",
                "is-harm",
                tr(lang, "backup.replace"),
                link.on_click(BackupMsg::Replace),
            ),
            button("backup-keep", "", tr(lang, "backup.keep"), link.on_click(BackupMsg::Keep)),
        ]),
    ]
}
