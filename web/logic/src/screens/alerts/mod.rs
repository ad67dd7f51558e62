//! Messages from outside the app: a new version, a course system's problems, and a build that is still running.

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
pub enum Update {
    Cached,
    Online,
}

/// The alerts that are shown.
#[derive(Debug, Default)]
pub struct Alerts {
    /// `None` unless the page is hosted.
    pub offline: Option<OfflineCopy>,
    pub update: Option<Update>,
    pub problem: String,
    /// The number of waits for the build.
    pub waits: u32,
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
