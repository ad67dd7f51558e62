//! The controls that choose files, and the target for dropping them.

use super::Link;
use crate::i18n::{Lang, tr};
use crate::platform::files::{self};
use crate::screens::AppMsg;
use crate::screens::files::{Files, FilesMsg, within_limit};
use crate::widgets::{button, text};
use kraftscope_messages::files::File;
use yew::prelude::*;

/// The hint that is shown while files are dragged over the page.
pub(crate) fn view(files: &Files, lang: Lang) -> Html {
    html! { if files.drag_events > 0 { <div class="drop-here" role="status" data-testid="drop-here">{ text("p", "", tr(lang, "files.drop")) }</div> } }
}

/// What a file chooser accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Accept {
    One,
    Many,
    Folder,
}

/// A button, and the hidden field that it opens. `make` turns the chosen files into a message.
pub(super) fn chooser(
    button_id: &'static str,
    id: &'static str,
    label: String,
    accept: Accept,
    link: &Link,
    make: fn(Vec<File>) -> AppMsg,
) -> Html {
    let link = link.clone();
    let onchange = move |event: Event| {
        let link = link.clone();
        files::read(&files::chosen(&event), move |read| {
            let read = if accept == Accept::One { read.and_then(within_limit) } else { read };
            link.now(read.map_or_else(|error| FilesMsg::Read(Err(error)).into(), make))
        });
    };
    html! {
        <>
            { button(button_id, "", label, Callback::from(move |_| crate::platform::dom::click(id))) }
            <input type="file" hidden=true {id} data-testid={id} multiple={accept != Accept::One} webkitdirectory={accept == Accept::Folder} {onchange} />
        </>
    }
}
