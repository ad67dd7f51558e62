//! The bar that shows an alert.

use super::Link;
use crate::i18n::{Lang, tr};
use crate::platform::{dom, later};
use crate::screens::alerts::{Alert, Alerts, Update};
use crate::screens::backup;
use crate::widgets::button;
use yew::prelude::*;

/// The most important alert, if there is one.
pub(crate) fn view(alerts: &Alerts, lang: Lang, link: &Link) -> Html {
    let (id, role, key, buttons) = if !alerts.problem.is_empty() {
        let close =
            button("lms-close", "small", tr(lang, "close"), link.on_click(Alert::Course(String::new())));
        ("lms-warning", "alert", format!("scorm.{}", alerts.problem), vec![close])
    } else if let Some(update) = alerts.update {
        let (offer, load) = match update {
            Update::Cached => {
                let reload = Callback::from(|_| dom::reload());
                ("newer.there", button("newer-load", "small", tr(lang, "newer.load"), reload))
            }
            Update::Online => {
                let reload = Callback::from(|_| later::start("offline.useOnline"));
                ("newer.uncached", button("newer-online", "small", tr(lang, "newer.online"), reload))
            }
        };
        let later =
            button("newer-later", "small", tr(lang, "newer.later"), link.on_click(Alert::Newer(false)));
        let key = if backup::is_stored() { offer } else { "newer.unsaved" };
        ("newer", "status", key.to_owned(), vec![load, later])
    } else if alerts.waits > 0 {
        ("building", "status", "building.wait".to_owned(), Vec::new())
    } else {
        return Html::default();
    };
    html! { <div class="notice newer" {role} data-testid={id}>{ tr(lang, &key) }{ for buttons }</div> }
}
