//! Tells a teacher whether the page would work without a connection.

use crate::i18n::{Lang, t, tr};
use crate::platform::later;
use crate::screens::alerts::OfflineCopy;
use crate::widgets::{button, row, tagged};
use yew::prelude::*;

pub(super) fn view(copy: &OfflineCopy, lang: Lang) -> Html {
    let status = t(lang, &format!("offline.{}", copy.state), &[("percent", copy.percent.to_string())]);
    let lacks_files = matches!(copy.state.as_str(), "incomplete" | "full" | "metered");
    let mut parts =
        vec![tagged("p", if lacks_files { "warning" } else { "note" }, "offline-copy", status.into())];
    if lacks_files {
        let finish = Callback::from(|_| later::start("offline.finish"));
        parts.push(button("offline-finish", "small", tr(lang, "offline.finish"), finish));
    }
    row(parts)
}
