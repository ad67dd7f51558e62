//! The mark of a lesson or a claim that was reproduced on a real cluster.

use crate::i18n::{Lang, t, tr};
use crate::platform::{files, texts};
use kraftscope_tutorials::Reproduction;
use yew::prelude::*;

/// A link to the recording. The single-file build has no address for it, and downloads it instead.
pub(crate) fn reproduction(lang: Lang, Reproduction { release, file }: Reproduction) -> Html {
    let onclick = move |event: MouseEvent| {
        if let Some(text) = texts::embedded(file) {
            event.prevent_default();
            files::download(file.trim_start_matches("recordings/"), text.as_bytes());
        }
    };
    html! {
        <a class="reproduced" data-testid="reproduced" href={texts::address(file)} target="_blank" title={tr(lang, "reproduced.title")} {onclick}>
            { t(lang, "reproduced", &[("release", release.to_owned())]) }
        </a>
    }
}
