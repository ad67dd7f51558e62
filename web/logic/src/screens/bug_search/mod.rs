//! The counterexample search: its parameters and its progress.

use super::view_state::View;
use super::{Client, Context};
use crate::model::mode::releases;
use crate::model::{RunMsg, Tab};
use kraftscope_core::config::Acks;
use kraftscope_core::id::StepId;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use kraftscope_messages::bug_search::{
    FAULTS, Finding, SearchProgress, SearchQuery, SearchReport, ShrinkProgress,
};
use kraftscope_messages::{Reply, Request, Response};
use serde::{Deserialize, Serialize};

/// Messages for the counterexample search.
#[derive(Clone, Debug, PartialEq)]
pub enum BugSearchMsg {
    /// Search clusters in this mode.
    Mode(Mode),
    /// Search this release.
    Release(Release),
    /// Set the producers' `acks`.
    Acks(Acks),
    /// Set the topics' `min.insync.replicas`.
    MinIsr(u32),
    /// Set whether replicas outside the ISR may become leader.
    Unclean(bool),
    /// Toggle this fault.
    Fault(&'static str),
    /// Enable or disable all faults.
    Faults(bool),
    /// Invert this switch relative to the release. An empty name inverts none.
    Switch(String),
    /// Start the search.
    Start,
    /// Stop the search.
    Stop,
    /// Open the counterexample.
    Open,
}

/// The progress of the search.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub enum SearchStatus {
    /// No search is running.
    #[default]
    Idle,
    /// The worker is loading.
    Starting,
    /// The worker is trying seeds.
    Searching(SearchProgress),
    /// A counterexample was found and is being shrunk.
    Shrinking(ShrinkProgress),
    /// A counterexample was found.
    Found(Finding),
    /// The search was stopped without a result.
    Stopped(SearchProgress),
    /// The search failed, for this reason.
    Failed(String),
}

/// The page's state for the counterexample search.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct BugSearch {
    /// The search parameters.
    pub query: SearchQuery,
    /// The progress of the search.
    pub status: SearchStatus,
    /// The mode of the displayed run, which the query follows when it changes.
    run_mode: Mode,
    /// The stored state has been read.
    #[serde(skip)]
    is_loaded: bool,
}

impl View for BugSearch {
    const KEY: &str = "view.bug-search";
}

impl Default for BugSearch {
    /// An instructive search that succeeds immediately: acks=1.
    fn default() -> BugSearch {
        let unsafe_faults = ["unclean", "operator"];
        let faults = FAULTS.iter().copied().filter(|fault| !unsafe_faults.contains(fault));
        let query = SearchQuery {
            mode: Mode::KRaft,
            release: Release::default(),
            acks: Acks::All,
            min_isr: 1,
            unclean: false,
            faults: faults.map(str::to_owned).collect(),
            switch: None,
            seed: 1,
        };
        BugSearch { query, status: SearchStatus::Idle, run_mode: Mode::KRaft, is_loaded: false }
    }
}

impl BugSearch {
    /// Whether a worker is running the search.
    pub const fn is_running(&self) -> bool {
        matches!(
            self.status,
            SearchStatus::Starting | SearchStatus::Searching(_) | SearchStatus::Shrinking(_)
        )
    }

    fn change(&mut self, msg: BugSearchMsg) {
        match msg {
            BugSearchMsg::Mode(mode) => {
                self.query.mode = mode;
                let known = releases(mode);
                if let (Some(first), Some(last)) = (known.first(), known.last()) {
                    self.query.release = self.query.release.clamp(*first, *last);
                }
            }
            BugSearchMsg::Release(release) => self.query.release = release,
            BugSearchMsg::Acks(acks) => self.query.acks = acks,
            BugSearchMsg::MinIsr(min_isr) => self.query.min_isr = min_isr.clamp(1, 5),
            BugSearchMsg::Unclean(unclean) => self.query.unclean = unclean,
            BugSearchMsg::Fault(fault) => {
                let faults = &mut self.query.faults;
                match faults.iter().position(|name| name == fault) {
                    Some(place) => drop(faults.remove(place)),
                    None => faults.push(fault.to_owned()),
                }
            }
            BugSearchMsg::Faults(false) => self.query.faults.clear(),
            BugSearchMsg::Faults(true) => {
                self.query.faults = FAULTS.iter().copied().map(str::to_owned).collect()
            }
            BugSearchMsg::Switch(name) => self.query.switch = inverted(&name, self.query.release),
            BugSearchMsg::Start | BugSearchMsg::Stop | BugSearchMsg::Open => {}
        }
        let name = self.query.switch.take().map(|(name, _)| name);
        self.query.switch = name.and_then(|name| inverted(&name, self.query.release));
    }

    fn stop(&mut self) {
        let SearchStatus::Searching(progress) = self.status else {
            self.status = SearchStatus::Idle;
            return;
        };
        self.status = SearchStatus::Stopped(progress);
        // The next search continues from the seed where this one ended.
        self.query.seed = self.query.seed.wrapping_add(progress.seeds);
    }

    fn apply_report(&mut self, report: SearchReport) {
        self.status = match report {
            SearchReport::Searching(progress) => SearchStatus::Searching(progress),
            SearchReport::Shrinking(progress) => SearchStatus::Shrinking(progress),
            SearchReport::Found(finding) => {
                self.query.seed = finding.seed.wrapping_add(1);
                SearchStatus::Found(finding)
            }
        };
    }
}

/// The named switch with the opposite of its value in this release. `None` if there is no such switch.
fn inverted(name: &str, release: Release) -> Option<(String, String)> {
    let switch = kraftscope_core::switches::SWITCHES.iter().find(|switch| switch.name == name)?;
    let value = if (switch.get)(&release.features()) { "off" } else { "on" };
    Some((name.to_owned(), value.to_owned()))
}

impl BugSearch {
    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        if !self.is_loaded {
            *self = BugSearch { is_loaded: true, ..BugSearch::load() };
            // A search that a reload has interrupted starts again only where the user can see it.
            if self.is_running() {
                self.update(if is_shown(cx) { BugSearchMsg::Start } else { BugSearchMsg::Stop }, cx);
            }
        }
        let mode = cx.model.session.genesis().mode;
        if std::mem::replace(&mut self.run_mode, mode) != mode && !self.is_running() {
            self.change(BugSearchMsg::Mode(mode));
            self.save();
        }
    }

    fn save(&self) {
        BugSearch { is_loaded: false, ..self.clone() }.store();
    }

    pub(super) fn update(&mut self, msg: BugSearchMsg, cx: &mut Context<'_>) {
        match (msg, &self.status) {
            (BugSearchMsg::Start, _) => {
                self.status = SearchStatus::Starting;
                cx.cancel(Client::BugSearch);
                cx.ask(Client::BugSearch, Request::BugSearch(self.query.clone()));
            }
            (BugSearchMsg::Stop, _) => {
                self.stop();
                cx.cancel(Client::BugSearch);
            }
            (BugSearchMsg::Open, SearchStatus::Found(found)) => {
                cx.send(RunMsg::Counterexample(found.text.clone(), StepId(found.event)))
            }
            (_, _) if self.is_running() => {}
            (change, _) => self.change(change),
        }
        self.save();
    }

    pub(super) fn receive(&mut self, response: Response, cx: &mut Context<'_>) {
        match response {
            Ok(Reply::BugSearch(report)) => self.apply_report(report),
            other => self.status = SearchStatus::Failed(other.err().unwrap_or_default()),
        }
        if !self.is_running() {
            cx.cancel(Client::BugSearch);
            self.save();
            if is_shown(cx) {
                self.update(BugSearchMsg::Open, cx);
            }
        }
    }
}

fn is_shown(cx: &Context<'_>) -> bool {
    cx.model.shows_dock() && cx.model.panels.tab == Tab::BugSearch && cx.model.page.is_none()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_switch_is_inverted_relative_to_the_release() {
        let mut search = BugSearch::default();
        search.change(BugSearchMsg::Switch("maximal_isr".to_owned()));
        assert_eq!(search.query.switch, Some(("maximal_isr".to_owned(), "off".to_owned())));
        search.change(BugSearchMsg::Switch("leader_epoch_bump_on_shrink".to_owned()));
        assert_eq!(search.query.switch.as_ref().map(|(_, value)| value.as_str()), Some("on"));
        search.change(BugSearchMsg::Switch(String::new()));
        assert_eq!(search.query.switch, None);
    }

    #[test]
    fn a_stopped_search_resumes_at_the_next_seed() {
        let mut search = BugSearch::default();
        search.apply_report(SearchReport::Searching(SearchProgress { seeds: 40, events: 9, rate: 1.0 }));
        assert!(search.is_running());
        search.stop();
        assert_eq!((search.query.seed, search.is_running()), (41, false));
    }

    #[test]
    fn a_counterexample_is_found_and_played_from_its_first_action() {
        let mut page = crate::screens::test_page::TestPage::open("sandbox");
        page.send(crate::model::PageMsg::ShowTab(Tab::BugSearch));
        page.send(BugSearchMsg::Acks(Acks::One));
        page.send(BugSearchMsg::Start);
        let SearchStatus::Found(found) = &page.screens.bug_search.status else {
            panic!("{:?}", page.screens.bug_search.status)
        };
        assert_eq!(page.model.playback.end(), Some(StepId(found.event)));
    }

    #[test]
    fn a_reload_keeps_the_parameters_and_the_counterexample() {
        let open = || crate::screens::test_page::TestPage::open("sandbox");
        let mut page = open();
        page.send(BugSearchMsg::Acks(Acks::One));
        page.send(BugSearchMsg::Start);
        assert!(matches!(page.screens.bug_search.status, SearchStatus::Found(_)));
        assert_eq!(open().screens.bug_search, page.screens.bug_search);
    }

    #[test]
    fn a_fault_can_be_toggled() {
        let mut search = BugSearch::default();
        search.change(BugSearchMsg::Faults(false));
        search.change(BugSearchMsg::Fault("crash"));
        assert_eq!(search.query.faults, ["crash"]);
        search.change(BugSearchMsg::Fault("crash"));
        assert!(search.query.faults.is_empty());
    }
}
