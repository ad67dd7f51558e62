//! Leaves out the settings that are newer than the simulated release. Such a server ignores them.

use crate::draft::Draft;
use crate::remark;
use kraftscope_core::config::Settings;
use kraftscope_core::history::{Gap, History};
use kraftscope_core::record::TopicConfig;
use kraftscope_core::release::Release;
use kraftscope_core::world::genesis::Genesis;
use std::collections::BTreeMap;

impl Draft {
    pub(crate) fn remove_newer_settings(&mut self) {
        let release = self.release;
        let mut answers: BTreeMap<(String, String), bool> = BTreeMap::new();
        let mut keep = |key: &str, value: &str| {
            let is_newer =
                *answers.entry((key.into(), value.into())).or_insert_with(|| is_newer(release, key, value));
            self.remarks.extend(is_newer.then(|| remark::newer_settings(key)));
            !is_newer
        };
        self.settings.retain(|key, value| keep(key, value));
        for topic in self.topics.values_mut() {
            topic.logs.retain(|key, value| keep(key, value));
        }
    }
}

/// Asks the simulator, which reports such a setting as a gap.
fn is_newer(release: Release, key: &str, value: &str) -> bool {
    let broker_key = TopicConfig::of_log(key).map_or(key, |config| config.names().1);
    let mut settings = Settings::of(release);
    if settings.set(broker_key, value).is_err() {
        return false;
    }
    let history = History::new(Genesis { settings, ..Genesis::default() });
    history.is_ok_and(|history| history.gaps().iter().any(|gap| matches!(gap, Gap::Setting(..))))
}
