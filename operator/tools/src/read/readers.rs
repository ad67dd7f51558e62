//! Which kind of node reads each simulated server setting.
//!
//! A different value on the kind of node that does not read a setting is reported as a problem. It is only listed as
//! not imported if it is Kafka's default, or if it is on a controller and the brokers set their own. If the input
//! lacks the nodes that read a setting, they are assumed to have the same value, with a remark.
//!
//! Source: the settings that `ControllerServer` passes to `QuorumController.Builder`, and those that `SharedServer`
//! uses on every KRaft node, in 3.1 to 4.2. The other settings belong to components that only a broker starts.
//!
//! Left out: secondary uses. A controller derives the deadline of a heartbeat from `broker.heartbeat.interval.ms`, and
//! validates topic configs against its own log defaults. Older brokers derive request timeouts from
//! `broker.session.timeout.ms`.

use crate::tiering::SYSTEM_ENABLE;
use kraftscope_core::config::{Group, Setting};

pub(super) const MIN_ISR: &str = "min.insync.replicas";

/// The nodes whose value of a setting takes effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Readers {
    Brokers,
    Controllers,
    /// Each node applies its own value to itself.
    EachNode,
    /// A feature that works only if both brokers and controllers enable it.
    BothKinds,
    /// The setting belongs to the other metadata mode.
    Nobody,
}

pub(super) fn with_kraft(setting: &Setting, has_elr: bool) -> Readers {
    match setting.key {
        // `ActivationRecordsGenerator` stores the controller's value as the cluster default, which outranks the
        // brokers' files.
        MIN_ISR if has_elr => Readers::Controllers,
        // `ControllerConfigurationValidator` accepts a tiered topic, and `RemoteLogManager` uploads it.
        SYSTEM_ENABLE => Readers::BothKinds,
        // Brokers only observe the metadata log: they are never elected, and never append to it.
        "controller.quorum.election.timeout.ms"
        | "controller.quorum.election.backoff.max.ms"
        | "controller.quorum.append.linger.ms"
        | "controller.quorum.auto.join.enable"
        | "metadata.max.idle.interval.ms" => Readers::Controllers,
        "max.connections" => Readers::EachNode,
        "leader.imbalance.per.broker.percentage" => Readers::Nobody,
        _ => match setting.group {
            Group::Quorum => Readers::EachNode,
            Group::Controller => Readers::Controllers,
            Group::Broker | Group::Replication | Group::Coordinator => Readers::Brokers,
            Group::ZooKeeper | Group::Producer | Group::Consumer => Readers::Nobody,
        },
    }
}

/// Any broker can be the controller, so brokers read its settings too.
pub(super) fn with_zookeeper(setting: &Setting) -> Readers {
    let kraft_only = [
        "broker.session.timeout.ms",
        "broker.heartbeat.interval.ms",
        "initial.broker.registration.timeout.ms",
        "unclean.leader.election.interval.ms",
    ];
    if setting.group == Group::Quorum || kraft_only.contains(&setting.key) {
        return Readers::Nobody;
    }
    Readers::Brokers
}
