//! Decides what the editor starts with, and has the worker draft a lesson from a run or a drawing.

use super::{Editor, EditorMsg, FIELD};
use crate::activities::lesson::{LessonMsg, LessonState};
use crate::address::Place;
use crate::i18n::t;
use crate::model::Notice;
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
    /// Starts with the sandbox's run if the user has acted in it, and otherwise with a copy of a lesson.
    pub(in crate::screens) fn open(&mut self, cx: &mut Context<'_>) {
        let has_acted = cx.model.is_private_run() && !cx.model.session.shown_interventions().is_empty();
        if has_acted && !self.is_open() {
            self.request_draft(true, cx);
        } else {
            self.is_opening = true;
        }
    }

    /// Starts with the run on the stage, unless that would replace the user's text.
    pub(in crate::screens) fn draft(&mut self, cx: &mut Context<'_>) {
        if self.is_open() {
            return refuse("draft.occupied", Vec::new(), cx);
        }
        self.request_draft(false, cx);
    }

    /// Starts with a drawing, unless that would replace the user's text.
    pub(super) fn draft_drawing(&mut self, drawing: String, cx: &mut Context<'_>) {
        if self.is_open() {
            return refuse("draft.occupied", Vec::new(), cx);
        }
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
            _ if self.is_open() || pending.place != cx.model.place() => {}
            Ok(Reply::Draft(text)) => {
                self.update(EditorMsg::Type(text), cx);
                self.update(EditorMsg::Play, cx);
                // All drafts have the same title, so the preview would stay on the card of an earlier one.
                if cx.model.activity.get::<LessonState>().is_some_and(|open| open.own.is_some()) {
                    cx.send(LessonMsg::Card(0));
                }
                cx.run(Command::Select(FIELD, 0, 0));
            }
            Ok(_) => {}
            Err(why) if pending.is_optional => {
                self.is_opening = true;
                self.sync(cx);
                self.error = t(cx.model.lang, "draft.failed", &[("why", why)]);
            }
            Err(why) => refuse("draft.failed", vec![("why", why)], cx),
        }
    }
}

fn refuse(key: &'static str, arguments: Vec<(&'static str, String)>, cx: &mut Context<'_>) {
    cx.model.overlay = None;
    cx.model.notify(Notice::bad(key, arguments));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::States;
    use crate::model::{ActMsg, RunMsg};
    use crate::screens::test_page::TestPage;

    #[test]
    fn both_buttons_draft_the_sandboxs_run_and_neither_loses_the_run_or_an_edited_text() {
        for button in ["lesson.draft", "lesson.edit"] {
            let mut page = TestPage::open("sandbox");
            let before_crash = page.model.session.history().digest();
            page.send(ActMsg::Line("crash controller".into()));
            let run = page.model.session.text();
            page.go("teach");
            page.send(RunMsg::ExportAs(button));
            let lesson = &page.model.activity.lesson().expect("the preview").lesson;
            assert!(lesson.correct_options().len() >= 3);
            assert_eq!(page.model.session.history().digest(), before_crash);
            assert_eq!(page.model.sandbox_run().0, run);
            page.send(EditorMsg::Type("# Mine".into()));
            page.send(RunMsg::ExportAs(button));
            assert_eq!(page.screens.editor.text.as_deref(), Some("# Mine"));
        }
    }
}
