//! Decides what the editor starts with, and has the worker draft a lesson from a run or a drawing.

use super::{Editor, EditorMsg, FIELD, Opening, fingerprint};
use crate::activities::lesson::{self, LessonMsg};
use crate::address::Place;
use crate::i18n::t;
use crate::model::Notice;
use crate::screens::drafts::Kind;
use crate::screens::{Client, Command, Context};
use kraftscope_messages::{Reply, Request, Response};

/// A request for a draft.
#[derive(Debug)]
pub(super) struct Pending {
    /// Where the user asked.
    place: Option<Place>,
    /// The user wants an editor even if the run gives no draft.
    is_optional: bool,
}

impl Editor {
    /// Starts with a copy of the lesson on the screen. Without one, the latest draft comes first, and then the
    /// sandbox's run if the user has acted in it.
    pub(in crate::screens) fn open(&mut self, cx: &mut Context<'_>) {
        if self.panel.draft.text().is_empty() {
            let latest = Kind::Lesson.drafts().into_iter().next();
            self.panel.draft.open(Kind::Lesson, latest.unwrap_or_default());
            self.on_switch();
        }
        let shown = if cx.model.page.is_none() { lesson::lesson_text(cx.model) } else { None };
        let shows_other = shown.is_some_and(|text| fingerprint(&text) != self.panel.previewed);
        let has_acted = cx.model.is_private_run() && !cx.model.session.shown_interventions().is_empty();
        let has_draft = Kind::Lesson.drafts().iter().any(|text| text == self.panel.draft.text());
        if !shows_other && (has_draft || self.panel.is_open) {
            self.opening = Some(Opening::Draft);
        } else if has_acted {
            self.request_draft(true, cx);
        } else {
            self.opening = Some(Opening::Copy);
        }
    }

    /// Starts with the run on the stage.
    pub(in crate::screens) fn draft(&mut self, cx: &mut Context<'_>) {
        self.request_draft(false, cx);
    }

    /// Starts with a drawing.
    pub(super) fn draft_drawing(&mut self, drawing: String, cx: &mut Context<'_>) {
        self.pending = Some(Pending { place: cx.model.place(), is_optional: false });
        cx.ask(Client::Draft, Request::DraftDrawing { drawing, title: String::new(), texts: cx.texts() });
    }

    fn request_draft(&mut self, is_optional: bool, cx: &mut Context<'_>) {
        let run = if cx.model.page.is_some() { cx.model.sandbox_run().0 } else { cx.model.session.text() };
        self.pending = Some(Pending { place: cx.model.place(), is_optional });
        cx.ask(Client::Draft, Request::Draft(run, cx.texts()));
    }

    pub(in crate::screens) fn receive(&mut self, response: Response, cx: &mut Context<'_>) {
        cx.cancel(Client::Draft);
        let Some(pending) = self.pending.take() else { return };
        match response {
            _ if pending.place != cx.model.place() => {}
            Ok(Reply::Draft(text)) => {
                self.reopen(text);
                self.panel.draft.keep(Kind::Lesson);
                self.update(EditorMsg::Play, cx);
                // All drafts have the same title, so the preview would stay on the card of an earlier one.
                if cx.model.activity.lesson().is_some_and(|open| open.own.is_some()) {
                    cx.send(LessonMsg::Card(0));
                }
                cx.run(Command::Select(FIELD, 0, 0));
            }
            Ok(_) => {}
            Err(why) if pending.is_optional => {
                self.opening = Some(Opening::Copy);
                self.sync(cx);
                self.panel.error = t(cx.model.lang, "draft.failed", &[("why", why)]);
            }
            Err(why) => {
                cx.model.overlay = None;
                cx.model.notify(Notice::bad("draft.failed", vec![("why", why)]));
            }
        }
    }
}
