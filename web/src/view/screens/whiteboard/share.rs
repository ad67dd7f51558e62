//! The dialog with the drawing's link, and the ways to teach with it.

use crate::i18n::tr;
use crate::links::is_local;
use crate::model::{Model, PageMsg};
use crate::screens::AppMsg;
use crate::screens::editor::EditorMsg;
use crate::screens::plan::PlanEditorMsg;
use crate::screens::whiteboard::{BoardMsg, Errand, Whiteboard};
use crate::view::screens::Link;
use crate::widgets::{button, dialog, message, note, parent, text, text_area};
use kraftscope_whiteboard::Verdict;
use yew::prelude::*;

/// The dialog. `url` is `None` if a link to this page would not work for anyone else.
pub(crate) fn view(board: &Whiteboard, url: Option<&str>, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let mut parts =
        vec![note(tr(lang, if url.is_some() { "board.share.what" } else { "board.share.nowhere" }))];
    if let Some(url) = url {
        parts.extend(is_local(url).then(|| text("p", "warning", tr(lang, "share.loopback"))));
        parts.push(text_area("share-link", tr(lang, "share.link"), url, None));
        let status = if model.is_link_copied { "copy.done" } else { "share.select" };
        parts.push(message("status", "note", "share-copied", tr(lang, status)));
    }
    let offer = |(name, msg): (&str, AppMsg)| {
        let link = link.clone();
        let onclick = Callback::from(move |_| {
            link.now(PageMsg::Close);
            link.now(msg.clone());
        });
        let action = button(&format!("board-{name}"), "", tr(lang, &format!("board.share.{name}")), onclick);
        let mut explanation = tr(lang, &format!("board.share.{name}.what"));
        if name == "print" {
            explanation = format!("{explanation} {}", tr(lang, "export.duplex"));
        }
        parent("div", "export", vec![action, note(explanation)])
    };
    parts.push(parent("div", "board-offers", offers(board).into_iter().map(offer).collect()));
    dialog(
        lang,
        "share-dialogue",
        tr(lang, "header.share"),
        link.on_click(PageMsg::Close),
        parts.into_iter().collect(),
    )
}

fn offers(board: &Whiteboard) -> Vec<(&'static str, AppMsg)> {
    let drawing = board.contents.drawing.to_string();
    let mut offers = Vec::new();
    if let Some(Verdict::Possible(_) | Verdict::Impossible(_)) = board.solver.verdict {
        offers.push(("print", BoardMsg::Request(Errand::Print).into()));
    }
    if board.solver.solution().is_some() {
        offers.push(("lesson", EditorMsg::Drawing(drawing.clone()).into()));
        offers.push(("plan", PlanEditorMsg::AddDrawing(drawing.clone()).into()));
    }
    if board.contents.error.is_none() {
        offers.push((
            "embed",
            PageMsg::Copy(format!("<kraft-scope drawing=\"\n{drawing}\"></kraft-scope>")).into(),
        ));
    }
    offers.push(("file", BoardMsg::Download.into()));
    offers
}
