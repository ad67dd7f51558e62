//! `component: partition-change`: the changes `PartitionChangeBuilder` computes for one registration.

use super::{Component, Part};
use crate::command::{Command, Verb, broker, brokers, one_of, or_none, show_broker, small, truth};
use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use kraftscope_protocol::id::{LeaderEpoch, NodeList, PartitionEpoch};
use kraftscope_protocol::metadata::change::{Election, PartitionChangeBuilder, PartitionChangeResult};
use kraftscope_protocol::metadata::reassignment::{Reassignment, Revert};
use kraftscope_protocol::note::LeaderChoice;
use kraftscope_protocol::record::{LeaderRecoveryState, PartitionChange, PartitionRegistration};
use kraftscope_protocol::release::Release;
use kraftscope_protocol::switches::Features;

pub(super) const COMPONENT: Component = Component {
    name: "partition-change",
    about: "one partition's registration and the record that changes it (PartitionChangeBuilder)",
    verbs: &[
        Verb {
            usage: "partition replicas=LIST isr=LIST leader=ID|none [leader-epoch=N] [partition-epoch=N] \
                    [recovery=RECOVERED|RECOVERING] [removing=LIST] [adding=LIST] [elr=LIST] \
                    [last-known-elr=LIST]",
            about: "Sets the registration; the epochs default to 100 and 200, as in Kafka's test.",
        },
        Verb {
            usage: "acceptable LIST",
            about: "Sets the active brokers, which are eligible to lead; all replicas by default.",
        },
        Verb { usage: "release NAME", about: "Uses the behaviour of this release; the newest by default." },
        Verb { usage: "switch NAME VALUE", about: "Sets one switch: `switch elr off`." },
        Verb { usage: "min-isr N", about: "Sets the effective min.insync.replicas; 2 by default." },
        Verb {
            usage: "build [election=preferred|online|unclean] [isr=LIST] [recovery=RECOVERED|RECOVERING] \
                    [replicas=LIST] [removing=LIST] [adding=LIST] [reassign=LIST] [unclean-shutdown=LIST] \
                    [use-last-known-leader=on|off] [revert]",
            about: "Prints the record for this target and the resulting registration. `reassign` requests these \
                replicas, `revert` cancels a reassignment, and `unclean-shutdown` lists the brokers that \
                restarted after an unclean shutdown.",
        },
        Verb {
            usage: "apply [election=preferred|online|unclean] [isr=LIST] [recovery=RECOVERED|RECOVERING] \
                    [replicas=LIST] [removing=LIST] [adding=LIST] [reassign=LIST] [unclean-shutdown=LIST] \
                    [use-last-known-leader=on|off] [revert]",
            about: "Like `build`, but keeps the new registration.",
        },
        Verb {
            usage: "elect [election=preferred|online|unclean] [isr=LIST]",
            about: "Prints only the leader that `build` would elect and whether the election is unclean.",
        },
        Verb { usage: "show", about: "Prints the registration." },
    ],
    new: || {
        Box::new(PartitionChangePart {
            registration: None,
            acceptable: None,
            features: Release::default().features(),
            min_isr: 2,
        })
    },
};

#[derive(Debug)]
struct PartitionChangePart {
    registration: Option<PartitionRegistration>,
    acceptable: Option<NodeList>,
    features: Features,
    min_isr: u32,
}

const ELECTIONS: &[(&str, Election)] =
    &[("preferred", Election::Preferred), ("online", Election::Online), ("unclean", Election::Unclean)];

/// Kafka's names for the recovery states.
pub(super) const RECOVERY: &[(&str, LeaderRecoveryState)] =
    &[("RECOVERED", LeaderRecoveryState::Recovered), ("RECOVERING", LeaderRecoveryState::Recovering)];

impl Part for PartitionChangePart {
    fn run(&mut self, command: &Command<'_>) -> Result<String, String> {
        match command.verb {
            "partition" => {
                self.registration = Some(registration(command)?);
                self.acceptable = None;
                Ok(String::new())
            }
            "acceptable" => {
                self.acceptable = Some(command.read(0, brokers)?);
                Ok(String::new())
            }
            "release" => {
                let name = command.at(0).unwrap_or_default();
                let release = Release::of_version(name)?;
                self.features = release.features();
                Ok(String::new())
            }
            "switch" => {
                let name = command.at(0).unwrap_or_default();
                let value = command.at(1).unwrap_or_default();
                self.features.set(name, value).map(|()| String::new())
            }
            "min-isr" => {
                self.min_isr = command.read(0, small)?;
                Ok(String::new())
            }
            "show" => Ok(show_registration(self.registration()?)),
            _ => self.build(command),
        }
    }
}

impl PartitionChangePart {
    fn registration(&self) -> Result<&PartitionRegistration, String> {
        self.registration
            .as_ref()
            .ok_or_else(|| String::from("there is no partition yet: run 'partition …' first"))
    }

    fn build(&mut self, command: &Command<'_>) -> Result<String, String> {
        let old = *self.registration()?;
        let acceptable = self.acceptable.unwrap_or(old.replicas);
        let mut builder = PartitionChangeBuilder::new(old, acceptable, self.min_isr, &self.features);
        set_targets(&mut builder, &old, command)?;
        let built = builder.build();
        let new = built.map_or(old, |built| old.merge(&built.change));
        if command.verb == "elect" {
            let unclean = built.is_some_and(|built| {
                matches!(built.choice, Some(LeaderChoice::Unclean | LeaderChoice::LastKnown))
            });
            return Ok(format!(
                "leader={}{}",
                show_broker(new.leader),
                if unclean { " unclean" } else { "" }
            ));
        }
        let line = built.map_or(String::from("no record"), |PartitionChangeResult { change, choice }| {
            format!("record{}{}", show_change(&change), show_choice(choice))
        });
        if command.verb == "apply" {
            self.registration = Some(new);
        }
        Ok(format!("{line}\n{}", show_registration(&new)))
    }
}

fn set_targets(
    builder: &mut PartitionChangeBuilder<'_>,
    old: &PartitionRegistration,
    command: &Command<'_>,
) -> Result<(), String> {
    let nobody = NodeList::EMPTY;
    if let Some(target) = command.maybe("reassign", brokers)? {
        let to = Reassignment::between(&old.replicas, &target);
        builder.target_replicas = to.replicas;
        builder.target_removing = to.removing;
        builder.target_adding = to.adding;
    }
    if command.has("revert") {
        let revert = Revert::of(old).ok_or("cannot revert: every replica is still being added")?;
        builder.target_replicas = revert.replicas;
        builder.target_isr = revert.isr;
        builder.target_removing = nobody;
        builder.target_adding = nobody;
    }
    builder.election = command.or("election", Election::Online, one_of(ELECTIONS))?;
    builder.target_isr = command.or("isr", builder.target_isr, brokers)?;
    builder.target_recovery = command.or("recovery", old.recovery, one_of(RECOVERY))?;
    builder.target_replicas = command.or("replicas", builder.target_replicas, brokers)?;
    builder.target_removing = command.or("removing", builder.target_removing, brokers)?;
    builder.target_adding = command.or("adding", builder.target_adding, brokers)?;
    builder.unclean_shutdown = command.or("unclean-shutdown", nobody, brokers)?;
    builder.use_last_known_leader = command.or("use-last-known-leader", true, truth)?;
    Ok(())
}

/// Builds the registration that a command describes.
pub(super) fn registration(command: &Command<'_>) -> Result<PartitionRegistration, String> {
    let isr = command.need("isr", brokers)?;
    let mut registration = PartitionRegistration::new(command.need("replicas", brokers)?, isr);
    registration.leader = command.or("leader", isr.first(), or_none(broker))?;
    registration.leader_epoch = LeaderEpoch(command.or("leader-epoch", 100, small)?);
    registration.partition_epoch = PartitionEpoch(command.or("partition-epoch", 200, small)?);
    registration.recovery = command.or("recovery", LeaderRecoveryState::Recovered, one_of(RECOVERY))?;
    registration.removing = command.or("removing", NodeList::EMPTY, brokers)?;
    registration.adding = command.or("adding", NodeList::EMPTY, brokers)?;
    registration.elr = command.or("elr", NodeList::EMPTY, brokers)?;
    registration.last_known_elr = command.or("last-known-elr", NodeList::EMPTY, brokers)?;
    Ok(registration)
}

const fn show_choice(choice: Option<LeaderChoice>) -> &'static str {
    match choice {
        None => "",
        Some(LeaderChoice::Preferred) => " (preferred)",
        Some(LeaderChoice::InSync) => " (clean)",
        Some(LeaderChoice::Eligible) => " (eligible)",
        Some(LeaderChoice::LastKnown) => " (last known leader, unclean)",
        Some(LeaderChoice::Unclean) => " (unclean)",
    }
}

/// Kafka's name for a recovery state.
pub(super) const fn show_recovery(recovery: LeaderRecoveryState) -> &'static str {
    match recovery {
        LeaderRecoveryState::Recovered => "RECOVERED",
        LeaderRecoveryState::Recovering => "RECOVERING",
    }
}

/// Formats the fields of a `PartitionChangeRecord` that are set, in schema order.
pub(super) fn show_change(change: &PartitionChange) -> String {
    let mut text = String::new();
    let mut list = |key: &str, value: Option<NodeList>| {
        if let Some(value) = value {
            text.push_str(&format!(" {key}={value}"));
        }
    };
    list("replicas", change.replicas);
    list("isr", change.isr);
    list("removing", change.removing);
    list("adding", change.adding);
    list("elr", change.elr);
    list("last-known-elr", change.last_known_elr);
    if let Some(leader) = change.leader {
        text.push_str(&format!(" leader={}", show_broker(leader)));
    }
    if let Some(recovery) = change.recovery {
        text.push_str(&format!(" recovery={}", show_recovery(recovery)));
    }
    text
}

/// Formats a registration. Lists that are usually empty are shown only when they have members.
pub(super) fn show_registration(partition: &PartitionRegistration) -> String {
    let mut text = format!(
        "partition replicas={} isr={} leader={} leader-epoch={} partition-epoch={}",
        partition.replicas,
        partition.isr,
        show_broker(partition.leader),
        partition.leader_epoch,
        partition.partition_epoch
    );
    for (key, list) in [
        ("removing", partition.removing),
        ("adding", partition.adding),
        ("elr", partition.elr),
        ("last-known-elr", partition.last_known_elr),
    ] {
        if !list.is_empty() {
            text.push_str(&format!(" {key}={list}"));
        }
    }
    if partition.recovery == LeaderRecoveryState::Recovering {
        text.push_str(" recovery=RECOVERING");
    }
    text
}
