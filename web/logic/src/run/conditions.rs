//! Common conditions to wait for, by the mode in which they apply.

use kraftscope_core::mode::{MetadataPlane, Mode, ReplicationPlane};

/// A condition's name, which is also its translation key, and its scenario text.
pub type NamedCondition = (&'static str, &'static str);

const OF_ALL: [NamedCondition; 3] = [
    ("log truncated", "note LogTruncated"),
    ("produce fails", "note ProduceFailed"),
    ("invariant breaks", "broken"),
];
const OF_ISR: [NamedCondition; 4] = [
    ("new leader", "note LeaderElected"),
    ("isr changes", "note IsrChanged"),
    ("record committed", "note HighWatermarkAdvanced"),
    ("isr shrinks", "note IsrShrinkProposed"),
];
const OF_RAFT: [NamedCondition; 4] = [
    ("new leader", "note RaftLeaderElected"),
    ("record committed", "note RaftCommitted"),
    ("raft candidate", "note RaftElectionStarted"),
    ("stale read", "note StaleRead"),
];
const OF_KRAFT: [NamedCondition; 3] = [
    ("broker fenced", "note BrokerFenced"),
    ("controller elected", "note ControllerActivated"),
    ("candidate", "note BecameCandidate"),
];
const OF_ZOOKEEPER: [NamedCondition; 5] = [
    ("session expired", "note SessionExpired"),
    ("controller elected", "note ControllerElected"),
    ("watch fires", "note WatchFired"),
    ("controller refused", "note ControllerRefused"),
    ("ensemble leader", "note EnsembleLeaderElected"),
];

/// The conditions that can become true in this mode.
pub fn of(mode: Mode) -> Vec<NamedCondition> {
    let by_replication: &[NamedCondition] = match mode.replication() {
        ReplicationPlane::Isr => &OF_ISR,
        ReplicationPlane::Raft => &OF_RAFT,
    };
    let by_metadata: &[NamedCondition] = match mode.metadata() {
        MetadataPlane::ZooKeeper => &OF_ZOOKEEPER,
        MetadataPlane::KRaft => &OF_KRAFT,
    };
    let all = by_replication.iter().chain(by_metadata).chain(&OF_ALL);
    all.copied().collect()
}

/// Examples of conditions in scenario text.
pub const fn examples(mode: Mode) -> [&'static str; 5] {
    match mode {
        Mode::ZooKeeper => [
            "leader orders-0 != broker-1",
            "isr orders-0 lacks broker-3",
            "hw orders-0 >= 20",
            "controller = broker-2",
            "time >= 30s",
        ],
        Mode::KRaft => [
            "leader orders-0 != broker-1",
            "isr orders-0 lacks broker-3",
            "hw orders-0 >= 20",
            "controller = controller-2",
            "time >= 30s",
        ],
        Mode::KafkaRaft => [
            "leader orders-0 != broker-1",
            "epoch orders-0 >= 3",
            "hw orders-0 >= 20",
            "note RaftVoteRefused",
            "time >= 30s",
        ],
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{self, Lang};
    use crate::run::session::Session;
    use kraftscope_core::world::genesis::Genesis;

    #[test]
    fn every_preset_condition_parses_in_its_mode_and_has_a_label() {
        for mode in Mode::ALL {
            let genesis = crate::model::mode::genesis_in(&Genesis::default(), mode);
            let session = Session::new(genesis).expect("a valid genesis");
            let wrong: Vec<&str> = of(mode)
                .into_iter()
                .filter(|(name, _)| {
                    let key = format!("until.{}", name.replace(' ', "-"));
                    session.condition(name).is_err() || !Lang::ALL.iter().all(|lang| i18n::has(*lang, &key))
                })
                .map(|(name, _)| name)
                .collect();
            assert_eq!(wrong, Vec::<&str>::new(), "{mode}");
        }
    }

    #[test]
    fn kafkaraft_has_no_preset_for_the_high_watermark_note() {
        assert!(of(Mode::KafkaRaft).iter().all(|(_, text)| *text != "note HighWatermarkAdvanced"));
    }
}
