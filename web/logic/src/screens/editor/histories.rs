//! Has the worker find the histories of a custom lesson's drawings, whether it comes from the editor, a file or a link.

use super::Editor;
use crate::screens::{Client, Context};
use kraftscope_messages::{Reply, Request, Response};

impl Editor {
    pub(super) fn request_histories(&mut self, cx: &mut Context<'_>) {
        if let Some(lesson) = cx.model.assets.unsolved.take() {
            self.solving = Some(lesson.clone());
            cx.cancel(Client::Drawings);
            cx.ask(Client::Drawings, Request::Drawings(lesson));
        }
    }

    pub(in crate::screens) fn receive_histories(&mut self, response: Response, cx: &mut Context<'_>) {
        cx.cancel(Client::Drawings);
        let solving = self.solving.take();
        let solved = match response {
            Ok(Reply::Draft(lesson)) => Ok(lesson),
            Ok(_) => return,
            Err(why) => Err(why),
        };
        let Some(effects) = cx.model.receive_histories(solved) else { return };
        cx.perform(effects);
        if let Some(text) = solving.filter(|lesson| self.panel.draft.text() == lesson) {
            self.show_error(&text, cx);
        }
    }
}
