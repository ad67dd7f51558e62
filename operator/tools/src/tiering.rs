//! Makes the tiered topics of an imported cluster valid. The input often has their configs, but not the brokers'.

use crate::draft::Draft;
use crate::known::Topic;
use crate::remark;
use kraftscope_core::release::Release;
use kraftscope_core::scenario::Scenario;

pub(crate) const SYSTEM_ENABLE: &str = "remote.log.storage.system.enable";
const TOPIC_ENABLE: &str = "remote.storage.enable";

impl Draft {
    /// Enables tiered storage if a topic needs it, and imports a topic that cannot be tiered as an ordinary one.
    pub(crate) fn complete_tiering(&mut self) {
        let is_tiered = |topic: &Topic| topic.logs.get(TOPIC_ENABLE).is_some_and(|value| value == "true");
        let tiered: Vec<String> =
            self.topics.iter().filter(|(_, topic)| is_tiered(topic)).map(|(name, _)| name.clone()).collect();
        let is_too_old = self.release.is_before(Release::V3_6);
        if is_too_old && self.settings.remove(SYSTEM_ENABLE).is_some() {
            self.remarks.push(remark::unplayed(SYSTEM_ENABLE));
        }
        if !is_too_old && !tiered.is_empty() && !self.settings.contains_key(SYSTEM_ENABLE) {
            self.settings.insert(SYSTEM_ENABLE.into(), "true".into());
            self.remarks.push(remark::assumed_tiering());
        }
        for name in tiered {
            if is_too_old || !self.can_be_tiered(&self.topics[&name]) {
                self.topics.entry(name.clone()).or_default().logs.remove(TOPIC_ENABLE);
                self.remarks.push(remark::untiered(name));
            }
        }
    }

    /// Whether the simulator accepts this topic's configs together with the brokers' defaults.
    fn can_be_tiered(&self, topic: &Topic) -> bool {
        let configs: String = topic.logs.iter().map(|(key, value)| format!(" {key} {value}")).collect();
        let defaults =
            self.settings.iter().filter(|(key, _)| key.starts_with("log.") || *key == SYSTEM_ENABLE);
        let defaults: String = defaults.map(|(key, value)| format!("set {key} {value}\n")).collect();
        let text = format!("production\nbrokers 1\ntopic tiered replicas 1{configs}\n{defaults}");
        Scenario::parse(&text).is_ok_and(|scenario| scenario.genesis.validate().is_ok())
    }
}
