//! Messages from outside the app: a new version, a course system's problems, and a build that is still running.

use super::{Link, backup};
use crate::i18n::{Lang, tr};
use crate::platform::{dom, later};
use crate::widgets::button;
use yew::prelude::*;

/// Shows or dismisses an alert.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Alert {
    /// Whether to offer a new version.
    Newer(bool),
    /// A new version exists, but could not be cached.
    Uncached,
    /// The offline copy has changed.
    Offline(OfflineCopy),
    /// The key of a problem in the course system. An empty key removes it.
    Course(String),
    /// A screen is waiting for a file that `cargo xtask serve` is still building.
    Building,
    /// One such wait has ended.
    Built,
}

/// How much of a hosted page is cached, as `static/later/offline.js` reports it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OfflineCopy {
    /// The end of its text key, such as `complete`.
    pub state: String,
    /// The share of the files that are cached.
    pub percent: u8,
}

/// Where a new version would be loaded from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Update {
    Cached,
    Online,
}

/// The alerts that are shown.
#[derive(Debug, Default)]
pub(crate) struct Alerts {
    /// `None` unless the page is hosted.
    pub(super) offline: Option<OfflineCopy>,
    update: Option<Update>,
    problem: String,
    /// The number of waits for the build.
    waits: u32,
}

impl Alerts {
    pub(super) fn update(&mut self, alert: Alert) {
        match alert {
            Alert::Newer(is_outdated) => self.update = is_outdated.then_some(Update::Cached),
            Alert::Uncached => self.update = Some(Update::Online),
            Alert::Offline(copy) => self.offline = Some(copy),
            Alert::Course(problem) => self.problem = problem,
            Alert::Building => self.waits += 1,
            Alert::Built => self.waits = self.waits.saturating_sub(1),
        }
    }
}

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
