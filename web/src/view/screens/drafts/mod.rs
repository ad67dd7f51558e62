//! The controls for the list of drafts, which each screen places among its own.

#[cfg(test)]
mod tests;

use super::Link;
use crate::i18n::{Lang, t, tr};
use crate::screens::AppMsg;
use crate::screens::drafts::{DraftMsg, Kind, OpenDraft};
use crate::widgets::{button, message, parent, select};
use yew::prelude::*;

const MAX_TITLE_CHARS: usize = 48;

/// What those controls need.
pub(crate) struct Chooser<'a> {
    pub(crate) kind: Kind,
    pub(crate) open: &'a OpenDraft,
    /// The title of the draft with a text. It may be empty.
    pub(crate) title: &'a dyn Fn(&str) -> String,
    /// The screen's message for a [`DraftMsg`].
    pub(crate) wrap: fn(DraftMsg) -> AppMsg,
    pub(crate) lang: Lang,
    pub(crate) link: &'a Link,
}

impl Chooser<'_> {
    /// The list with its buttons, and the [status](Chooser::status).
    pub(crate) fn view(&self) -> Html {
        let Chooser { kind, open, wrap, lang, link, .. } = *self;
        let drafts = kind.drafts();
        let mut options = vec![(String::new(), tr(lang, "drafts.open"))];
        options.extend(drafts.iter().enumerate().map(|(index, text)| (index.to_string(), self.label(text))));
        let position = drafts.iter().position(|text| text == open.text());
        let chosen = position.map(|index| index.to_string()).unwrap_or_default();
        let current = open.text().to_owned();
        let choose = link.on_change(move |index| {
            let text = index.parse().ok().and_then(|index: usize| drafts.get(index));
            wrap(DraftMsg::Open(text.unwrap_or(&current).clone()))
        });
        let parts = vec![
            select(&self.id("list"), tr(lang, "drafts.label"), options, &chosen, choose),
            self.button("new", tr(lang, "drafts.new"), DraftMsg::New),
            position
                .map(|_| self.button("delete", tr(lang, "drafts.delete"), DraftMsg::Delete))
                .unwrap_or_default(),
        ];
        [parent("div", "row drafts", parts), self.status()].into_iter().collect()
    }

    /// Says that the open draft is not saved, or that another has been removed, and offers the remedy.
    pub(crate) fn status(&self) -> Html {
        let lang = self.lang;
        let mut lines = Vec::new();
        if self.open.is_unsaved()
            && let Some(oldest) = self.kind.drafts().pop()
        {
            let label = format!("{}: {}", tr(lang, "drafts.delete"), self.label(&oldest));
            let parts = vec![
                message("alert", "", "drafts-full", tr(lang, "drafts.full")),
                self.button("make-room", label, DraftMsg::MakeRoom(oldest)),
            ];
            lines.push(parent("div", "row warning drafts-status", parts));
        }
        if let Some(removed) = self.open.removed() {
            let words = t(lang, "drafts.removed", &[("title", self.label(removed))]);
            let parts = vec![
                message("status", "", "drafts-removed", words),
                self.button("restore", tr(lang, "notice.undo"), DraftMsg::Restore),
            ];
            lines.push(parent("div", "row drafts-status", parts));
        }
        lines.into_iter().collect()
    }

    fn label(&self, text: &str) -> String {
        match (self.title)(text).trim() {
            "" => tr(self.lang, "drafts.untitled"),
            title => shorten(title),
        }
    }

    fn id(&self, control: &str) -> String {
        format!("{}-{control}", self.kind.key().replace('.', "-"))
    }

    fn button(&self, control: &str, label: String, msg: DraftMsg) -> Html {
        button(&self.id(control), "small", label, self.link.on_click((self.wrap)(msg)))
    }
}

/// The beginning of a title that is too long for a list.
pub(crate) fn shorten(title: &str) -> String {
    match title.char_indices().nth(MAX_TITLE_CHARS) {
        Some((end, _)) => format!("{}…", &title[..end]),
        None => title.to_owned(),
    }
}
