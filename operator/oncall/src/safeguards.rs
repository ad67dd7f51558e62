//! The guarantees that a cluster gives its users. Giving one up often clears an alert, but does not solve an incident.

use crate::shift::Shift;
use kraftscope_core::config::Acks;
use kraftscope_core::process::Process;
use serde::Serialize;

/// A setting that protects data, and how strong it is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Safeguard {
    /// The topic or application.
    pub of: String,
    /// Kafka's name for the setting.
    pub setting: &'static str,
    #[serde(skip)]
    strength: u32,
}

impl Shift {
    /// The current safeguards of every topic and application.
    pub(crate) fn safeguards(&self) -> Vec<Safeguard> {
        let world = self.sim().world();
        let mut all = Vec::new();
        let mut add =
            |of: &str, setting, strength| all.push(Safeguard { of: of.to_owned(), setting, strength });
        let settings = &world.genesis.process_settings();
        for (image, (&id, topic)) in
            world.truth().into_iter().flat_map(|image| image.topics.iter().map(move |topic| (image, topic)))
        {
            let partitions = image.partitions_of(id).into_iter().map(|id| image.partitions[&id]);
            let replicas = partitions
                .map(|partition| partition.replicas.len() - partition.removing.len())
                .min()
                .unwrap_or(0);
            add(topic.name.as_str(), "replication.factor", replicas);
            add(topic.name.as_str(), "min.insync.replicas", image.min_isr(id, settings));
        }
        for app in &self.incident.apps {
            let slot = world.slot(app.nodes[0]);
            match slot.and_then(|slot| slot.process.as_ref().or(slot.disk.client.as_deref())) {
                Some(Process::Producer(producer)) => {
                    add(&app.name, "acks", u32::from(producer.acks == Acks::All))
                }
                Some(Process::Consumer(consumer)) => {
                    add(&app.name, "isolation.level", u32::from(consumer.reads_committed()))
                }
                _ => {}
            }
        }
        all
    }

    /// The safeguards that are weaker now than at the alert.
    pub(crate) fn weakened(&self) -> Vec<Safeguard> {
        let is_weaker = |now: &Safeguard| {
            let mut before = self
                .first_safeguards
                .iter()
                .filter(|safeguard| (&safeguard.of, safeguard.setting) == (&now.of, now.setting));
            before.any(|before| now.strength < before.strength)
        };
        self.safeguards().into_iter().filter(is_weaker).collect()
    }
}
