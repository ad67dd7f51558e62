//! The counterexample search: its parameters and its progress.
//!
//! This module does not call the worker directly, but returns effects for it.

use super::mode::releases;
use super::{Effect, Model, Notice, Tab};
use crate::session::Session;
use crate::worker::search::{Finding, SearchProgress, SearchQuery, SearchReport, ShrinkProgress};
use kraftscope_core::config::Acks;
use kraftscope_core::id::StepId;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use kraftscope_search::fault::Fault;

/// Messages for the counterexample search.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchMsg {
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
    Fault(Fault),
    /// Enable or disable all faults.
    Faults(bool),
    /// Invert this switch relative to the release. An empty name inverts none.
    Switch(String),
    /// Start the search.
    Start,
    /// Stop the search.
    Stop,
    /// A report from the worker.
    Received(SearchReport),
    /// The worker failed, for this reason.
    Lost(String),
    /// Open the counterexample.
    Open,
}

/// The progress of the search.
#[derive(Clone, Debug, Default, PartialEq)]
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
#[derive(Clone, Debug, PartialEq)]
pub struct SearchState {
    /// The search parameters.
    pub query: SearchQuery,
    /// The progress of the search.
    pub status: SearchStatus,
}

impl Default for SearchState {
    /// An instructive search that succeeds immediately: acks=1.
    fn default() -> SearchState {
        let unsafe_faults = [Fault::Unclean, Fault::Operator];
        let faults = Fault::ALL.iter().filter(|fault| !unsafe_faults.contains(fault));
        let query = SearchQuery {
            mode: Mode::KRaft,
            release: Release::default(),
            acks: Acks::All,
            min_isr: 1,
            unclean: false,
            faults: faults.map(|fault| fault.name().to_owned()).collect(),
            switch: None,
            seed: 1,
        };
        SearchState { query, status: SearchStatus::Idle }
    }
}

impl SearchState {
    /// Whether a worker is running the search.
    pub const fn is_running(&self) -> bool {
        matches!(
            self.status,
            SearchStatus::Starting | SearchStatus::Searching(_) | SearchStatus::Shrinking(_)
        )
    }

    pub(super) fn change(&mut self, msg: SearchMsg) {
        match msg {
            SearchMsg::Mode(mode) => {
                self.query.mode = mode;
                let known = releases(mode);
                if let (Some(first), Some(last)) = (known.first(), known.last()) {
                    self.query.release = self.query.release.clamp(*first, *last);
                }
            }
            SearchMsg::Release(release) => self.query.release = release,
            SearchMsg::Acks(acks) => self.query.acks = acks,
            SearchMsg::MinIsr(min_isr) => self.query.min_isr = min_isr.clamp(1, 5),
            SearchMsg::Unclean(unclean) => self.query.unclean = unclean,
            SearchMsg::Fault(fault) => {
                let faults = &mut self.query.faults;
                match faults.iter().position(|name| name == fault.name()) {
                    Some(place) => drop(faults.remove(place)),
                    None => faults.push(fault.name().to_owned()),
                }
            }
            SearchMsg::Faults(all) => {
                let names = Fault::ALL.iter().filter(|_| all).map(|fault| fault.name().to_owned());
                self.query.faults = names.collect();
            }
            SearchMsg::Switch(name) => self.query.switch = inverted(&name, self.query.release),
            SearchMsg::Start
            | SearchMsg::Stop
            | SearchMsg::Received(_)
            | SearchMsg::Lost(_)
            | SearchMsg::Open => {}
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
            SearchReport::Ready => SearchStatus::Searching(SearchProgress::default()),
            SearchReport::Searching(progress) => SearchStatus::Searching(progress),
            SearchReport::Shrinking(progress) => SearchStatus::Shrinking(progress),
            SearchReport::Found(finding) => {
                self.query.seed = finding.seed.wrapping_add(1);
                SearchStatus::Found(finding)
            }
            SearchReport::Refused(why) => SearchStatus::Failed(why),
        };
    }
}

/// The named switch with the opposite of its value in this release. `None` if there is no such switch.
fn inverted(name: &str, release: Release) -> Option<(String, String)> {
    let switch = kraftscope_core::switches::SWITCHES.iter().find(|switch| switch.name == name)?;
    let value = if (switch.get)(&release.features()) { "off" } else { "on" };
    Some((name.to_owned(), value.to_owned()))
}

impl Model {
    pub(super) fn update_search(&mut self, msg: SearchMsg) -> Vec<Effect> {
        match msg {
            SearchMsg::Start => {
                self.search.status = SearchStatus::Starting;
                vec![Effect::StartWorker]
            }
            SearchMsg::Stop => {
                self.search.stop();
                vec![Effect::StopWorker]
            }
            SearchMsg::Received(report) => self.on_report(report),
            SearchMsg::Lost(why) => {
                self.search.status = SearchStatus::Failed(why);
                vec![Effect::StopWorker]
            }
            SearchMsg::Open => self.open_finding(),
            change => {
                if !self.search.is_running() {
                    self.search.change(change);
                }
                Vec::new()
            }
        }
    }

    fn on_report(&mut self, report: SearchReport) -> Vec<Effect> {
        if !self.search.is_running() {
            return Vec::new();
        }
        let ready = report == SearchReport::Ready;
        self.search.apply_report(report);
        match &self.search.status {
            SearchStatus::Found(_) => {
                let mut effects = vec![Effect::StopWorker];
                if self.dock_open && self.tab == Tab::Search {
                    effects.extend(self.open_finding());
                }
                effects
            }
            SearchStatus::Failed(_) => vec![Effect::StopWorker],
            _ if ready => {
                let json =
                    serde_json::to_string(&self.search.query).expect("a query has only text and numbers");
                vec![Effect::PostToWorker(json)]
            }
            _ => Vec::new(),
        }
    }

    /// Opens the counterexample at its first intervention and plays it up to the invariant violation.
    fn open_finding(&mut self) -> Vec<Effect> {
        let SearchStatus::Found(finding) = &self.search.status else { return Vec::new() };
        let end = StepId(finding.event);
        match Session::load(&finding.text) {
            Ok(session) => self.show(session, "notice.counterexample"),
            Err(what) => {
                self.tell(Notice::refusal(what));
                return Vec::new();
            }
        }
        let first =
            self.session.interventions().iter().map(|done| done.event.0).filter(|event| *event < end.0);
        let first = first.min().unwrap_or(0).max(1) - 1;
        self.session.seek(StepId(first));
        self.follow();
        self.player.stop_at = Some(end);
        self.player.playing = true;
        vec![Effect::Save]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_switch_is_inverted_relative_to_the_release() {
        let mut search = SearchState::default();
        search.change(SearchMsg::Switch("maximal_isr".to_owned()));
        assert_eq!(search.query.switch, Some(("maximal_isr".to_owned(), "off".to_owned())));
        search.change(SearchMsg::Switch("leader_epoch_bump_on_shrink".to_owned()));
        assert_eq!(search.query.switch.as_ref().map(|(_, value)| value.as_str()), Some("on"));
        search.change(SearchMsg::Switch(String::new()));
        assert_eq!(search.query.switch, None);
    }

    #[test]
    fn a_stopped_search_resumes_at_the_next_seed() {
        let mut search = SearchState::default();
        search.apply_report(SearchReport::Searching(SearchProgress { seeds: 40, events: 9, rate: 1.0 }));
        assert!(search.is_running());
        search.stop();
        assert_eq!((search.query.seed, search.is_running()), (41, false));
    }

    #[test]
    fn progress_is_read_from_the_workers_json() {
        let report = serde_json::from_str(r#"{"Searching":{"seeds":1,"events":2,"rate":3.0}}"#).ok();
        assert_eq!(report, Some(SearchReport::Searching(SearchProgress { seeds: 1, events: 2, rate: 3.0 })));
    }

    #[test]
    fn a_fault_can_be_toggled() {
        let mut search = SearchState::default();
        search.change(SearchMsg::Faults(false));
        search.change(SearchMsg::Fault(Fault::Crash));
        assert_eq!(search.query.faults, ["crash"]);
        search.change(SearchMsg::Fault(Fault::Crash));
        assert!(search.query.faults.is_empty());
    }
}
