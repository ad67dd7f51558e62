//! Imports a cluster: turns the output of Kafka's tools into a run with the same state, and shows what one more failure
//! would stop.

use super::view_state::View;
use super::{Client, Context};
use crate::activities::open::OpenMsg;
use crate::model::Overlay;
use crate::storage;
use kraftscope_messages::files::{Advice, File};
use kraftscope_messages::{Reply, Request, Response};
use serde::{Deserialize, Serialize};

/// The browser's storage also has to hold the run.
const MAX_KEPT_BYTES: usize = 200_000;

/// Messages for the dialog.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ImportMsg {
    /// The pasted text so far.
    Type(String),
    /// Switch between importing racks as sites and as racks only.
    ToggleSites,
    /// Open or close the remarks of this kind.
    ToggleRemarks(&'static str),
    /// Import the pasted text.
    Submit,
    /// Import these files.
    Read(Vec<File>),
}

/// The dialog's state.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Import {
    pub pasted: String,
    /// Whether each rack becomes a site.
    pub with_sites: bool,
    pub error: String,
    /// The kind and text of each remark, once a cluster is imported.
    pub remarks: Option<Vec<(String, String)>>,
    /// The kinds of remarks that the user has opened or closed.
    pub toggled: Vec<String>,
    /// The imported run, from which a reload computes the advice again.
    run: String,
    #[serde(skip)]
    pub advice: Option<Advice>,
    /// The dialog was open in the last update.
    #[serde(skip)]
    is_open: bool,
    /// The stored state has been read.
    #[serde(skip)]
    is_loaded: bool,
}

impl View for Import {
    const KEY: &str = "view.import";
}

impl Import {
    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        let is_open = cx.model.overlay == Some(Overlay::Import);
        if is_open && !self.is_loaded {
            *self = Import { is_loaded: true, ..Import::load() };
            self.request_advice(cx);
        }
        if std::mem::replace(&mut self.is_open, is_open) && !is_open {
            self.start_again();
            self.save();
            cx.cancel(Client::Import);
        }
    }

    pub(super) fn update(&mut self, msg: ImportMsg, cx: &mut Context<'_>) {
        // Dropped files arrive in the update that opens the dialog.
        self.sync(cx);
        match msg {
            ImportMsg::Type(pasted) => self.pasted = pasted,
            ImportMsg::ToggleSites => self.with_sites = !self.with_sites,
            ImportMsg::ToggleRemarks(kind) if self.toggled.iter().any(|toggled| toggled == kind) => {
                self.toggled.retain(|toggled| toggled != kind)
            }
            ImportMsg::ToggleRemarks(kind) => self.toggled.push(kind.to_owned()),
            ImportMsg::Submit => {
                self.read(vec![File { name: String::new(), bytes: self.pasted.clone().into_bytes() }], cx)
            }
            ImportMsg::Read(files) => self.read(files, cx),
        }
        self.save();
    }

    fn read(&mut self, files: Vec<File>, cx: &mut Context<'_>) {
        self.start_again();
        let request = if self.with_sites { Request::ImportSites } else { Request::Import };
        cx.ask(Client::Import, request(files, cx.model.lang));
    }

    /// Returns to the form, with any text that has not been imported.
    fn start_again(&mut self) {
        let Import { pasted, with_sites, is_open, is_loaded, .. } = std::mem::take(self);
        *self = Import { pasted, with_sites, is_open, is_loaded, ..Import::default() };
    }

    fn request_advice(&self, cx: &mut Context<'_>) {
        if self.remarks.is_some() {
            cx.ask(Client::Import, Request::Advise(self.run.clone(), cx.model.lang));
        }
    }

    /// Whether the state is small enough to store.
    pub const fn fits(&self) -> bool {
        self.pasted.len() + self.run.len() <= MAX_KEPT_BYTES
    }

    fn save(&self) {
        let is_blank =
            self.pasted.is_empty() && self.error.is_empty() && self.remarks.is_none() && !self.with_sites;
        if is_blank || !self.fits() { storage::forget(Import::KEY) } else { self.store() }
    }

    pub(super) fn receive(&mut self, response: Response, cx: &mut Context<'_>) {
        match response {
            Ok(Reply::Imported(imported)) => {
                cx.model.dismiss_notice();
                cx.send(OpenMsg::Text(imported.text.clone()));
                cx.model.overlay = Some(Overlay::Import);
                match cx.model.refusal() {
                    Some(why) => self.error = why,
                    None => {
                        self.remarks = Some(imported.remarks);
                        self.run = imported.text;
                        self.pasted.clear();
                        self.request_advice(cx);
                        cx.run(super::Command::Focus("overlay-close".into()));
                    }
                }
            }
            Ok(Reply::Advice(advice)) => self.advice = Some(*advice),
            other => self.error = other.err().unwrap_or_default(),
        }
        self.save();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{PageMsg, RunMsg};
    use crate::screens::Input;
    use crate::screens::test_page::TestPage;

    const TOPICS: &str = "Topic: orders\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\n";

    fn with_text(text: &str) -> TestPage {
        let mut page = TestPage::open("sandbox");
        page.send(RunMsg::ImportCluster);
        page.send(ImportMsg::Type(text.into()));
        page
    }

    /// Returns the dialog's earlier state.
    fn reload_screens(page: &mut TestPage) -> Import {
        let before = std::mem::take(&mut page.screens).import;
        page.feed(Input::Frame(0.0));
        before
    }

    #[test]
    fn pasted_text_stays_after_closing_the_dialog_and_a_reload() {
        let mut page = with_text(TOPICS);
        page.send(PageMsg::Close);
        reload_screens(&mut page);
        page.send(RunMsg::ImportCluster);
        assert_eq!(page.screens.import.pasted, TOPICS);
    }

    #[test]
    fn the_result_stays_after_a_reload_until_the_dialog_is_closed() {
        let mut page = with_text(TOPICS);
        page.send(ImportMsg::Submit);
        page.send(ImportMsg::ToggleRemarks("assumed"));
        let before = reload_screens(&mut page);
        assert!(before.advice.is_some() && page.screens.import == before);
        page.send(PageMsg::Close);
        assert_eq!(storage::load(Import::KEY), None);
    }

    #[test]
    fn text_that_is_too_long_is_not_stored() {
        let mut page = with_text(TOPICS);
        page.send(ImportMsg::Type("x".repeat(MAX_KEPT_BYTES + 1)));
        assert!(!page.screens.import.fits() && storage::load(Import::KEY).is_none());
    }
}
