//! The sizes and settings that a what-if can change.

use super::offers;
use crate::i18n::words::Words;
use kraftscope_core::account::voters;
use kraftscope_core::beats::Subject;
use kraftscope_core::config::Acks;
use kraftscope_core::id::Text;
use kraftscope_core::node::Command;
use kraftscope_core::process::Process;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::view::ClusterView;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::genesis::Genesis;

const IDEMPOTENCE: &str = "enable.idempotence";

/// One difference in a cluster's setup. A topic's or a producer's setting changes for all of them, and for
/// the whole run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Variation {
    Controllers(u8),
    Replicas(u8),
    Acks(Acks),
    MinIsr(u32),
    UncleanElection(bool),
    SessionTimeout(Span),
    LagLimit(Span),
    NoIdempotence,
    NoPreVote,
    AnotherConsumer,
}

impl Variation {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Variation::Controllers(1) => "one-controller",
            Variation::Controllers(_) => "controllers",
            Variation::Replicas(1) => "one-replica",
            Variation::Replicas(_) => "replicas",
            Variation::Acks(_) => "acks",
            Variation::MinIsr(_) => "min-isr",
            Variation::UncleanElection(true) => "unclean",
            Variation::UncleanElection(false) => "no-unclean",
            Variation::SessionTimeout(_) => "session",
            Variation::LagLimit(_) => "lag",
            Variation::NoIdempotence => "no-idempotence",
            Variation::NoPreVote => "no-pre-vote",
            Variation::AnotherConsumer => "consumer",
        }
    }

    pub(super) fn value(self, words: &Words<'_>) -> String {
        match self {
            Variation::Controllers(count) | Variation::Replicas(count) => count.to_string(),
            Variation::MinIsr(count) => count.to_string(),
            Variation::Acks(Acks::Zero) => "0".to_owned(),
            Variation::Acks(Acks::One) => "1".to_owned(),
            Variation::Acks(Acks::All) => "all".to_owned(),
            Variation::SessionTimeout(span) | Variation::LagLimit(span) => words.span(span),
            _ => String::new(),
        }
    }

    /// The name of the text `what-if.rule.…` that says what the setting is for, unless the outcome itself says that.
    pub(super) const fn rule(self) -> Option<&'static str> {
        match self {
            Variation::Acks(Acks::All) => Some("acks-all"),
            Variation::Controllers(2 | 4) => Some("even"),
            Variation::Acks(_)
            | Variation::Controllers(_)
            | Variation::Replicas(1)
            | Variation::AnotherConsumer => None,
            Variation::UncleanElection(_) => Some("unclean"),
            _ => Some(self.name()),
        }
    }

    /// The value that the setting has in a cluster, as the heading of a column.
    pub(super) fn column(self, words: &Words<'_>, sim: &Sim, subject: Subject) -> Option<String> {
        let view = sim.view(0);
        let settings = &sim.world().genesis.settings;
        let (name, count) = match self {
            Variation::Acks(_) => {
                let acks = view.producers.first()?.acks;
                let is_common = view.producers.iter().all(|producer| producer.acks == acks);
                return is_common.then(|| format!("acks={}", Variation::Acks(acks).value(words)));
            }
            Variation::SessionTimeout(_) => return Some(words.span(settings.broker_session_timeout)),
            Variation::LagLimit(_) => return Some(words.span(settings.replica_lag_time_max)),
            Variation::Controllers(_) => ("controllers", voters(sim).len()),
            Variation::Replicas(_) => ("replicas", offers::partition(&view, subject)?.replicas.len()),
            Variation::MinIsr(_) => ("min-isr", offers::partition(&view, subject)?.min_isr),
            Variation::UncleanElection(_) => {
                ("unclean", offers::partition(&view, subject)?.unclean_election.into())
            }
            Variation::NoIdempotence => ("idempotence", has_idempotence(sim, &view).into()),
            Variation::NoPreVote => ("pre-vote", settings.features.pre_vote.into()),
            Variation::AnotherConsumer => return None,
        };
        Some(words.tell(&format!("what-if.column.{name}"), &[("n", count.to_string())]))
    }

    /// The words of the action that it takes to see the difference, if not every action shows it.
    pub(super) const fn trigger(self) -> Option<&'static str> {
        match self {
            Variation::Acks(_) | Variation::MinIsr(_) | Variation::NoIdempotence => Some("send "),
            Variation::SessionTimeout(_) => Some("crash broker"),
            Variation::LagLimit(_) => Some("cut "),
            _ => None,
        }
    }

    pub(super) const fn changes_elections(self) -> bool {
        matches!(self, Variation::Controllers(_) | Variation::NoPreVote)
    }

    /// Whether one of these actions changes the same thing.
    pub(super) fn overrides(self, actions: &[Action]) -> bool {
        let sets_idempotence = |action: &Action| match action {
            Action::Configure(Change::Setting(_, key, _)) => key.as_str() == IDEMPOTENCE,
            _ => false,
        };
        let configures = |wanted| {
            commands(actions).any(|it| matches!(it, Command::ConfigureTopic { key, .. } if key == wanted))
        };
        match self {
            Variation::Acks(_) => commands(actions).any(|it| matches!(it, Command::SetAcks(_))),
            Variation::MinIsr(_) => configures(TopicConfig::MinInsyncReplicas),
            Variation::UncleanElection(_) => configures(TopicConfig::UncleanLeaderElectionEnable),
            Variation::NoIdempotence => actions.iter().any(sets_idempotence),
            Variation::Replicas(count) => commands(actions).any(|it| match it {
                Command::Reassign { target: Some(target), .. } => target.len() != u32::from(count),
                _ => false,
            }),
            Variation::Controllers(_) => {
                commands(actions).any(|it| matches!(it, Command::AddVoter(_) | Command::RemoveVoter(_)))
            }
            // No action changes these.
            Variation::SessionTimeout(_)
            | Variation::LagLimit(_)
            | Variation::NoPreVote
            | Variation::AnotherConsumer => false,
        }
    }

    /// Whether one of these actions has the setting's effect whatever its value is.
    pub(super) fn is_bypassed_by(self, actions: &[Action]) -> bool {
        matches!(self, Variation::UncleanElection(_))
            && commands(actions).any(|it| matches!(it, Command::ElectLeader { unclean: true, .. }))
    }

    /// The changed cluster, or `None` if it has no such setting.
    pub(super) fn apply(self, original: &Genesis) -> Option<Genesis> {
        let mut genesis = original.clone();
        let settings = &mut genesis.settings;
        let topics = genesis.topics.iter_mut();
        let millis = |span: Span| (span.0 / Span::millis(1).0).to_string();
        match self {
            Variation::Controllers(count) => genesis.controllers = count,
            Variation::Replicas(count) => {
                genesis.brokers = genesis.brokers.max(count);
                topics.for_each(|topic| topic.replicas = count.into());
            }
            Variation::Acks(acks) => genesis.producers.iter_mut().for_each(|spec| spec.acks = Some(acks)),
            Variation::MinIsr(count) => topics.for_each(|topic| topic.min_insync_replicas = Some(count)),
            Variation::UncleanElection(is_on) => {
                topics.for_each(|topic| topic.unclean_leader_election_enable = Some(is_on));
            }
            Variation::SessionTimeout(span) => {
                settings.set("broker.session.timeout.ms", &millis(span)).ok()?
            }
            Variation::LagLimit(span) => settings.set("replica.lag.time.max.ms", &millis(span)).ok()?,
            Variation::NoIdempotence => {
                settings.set(IDEMPOTENCE, "false").ok()?;
                for producer in original.producer_ids() {
                    genesis.nodes.set(producer, Text::new(IDEMPOTENCE)?, Text::new("-")?);
                }
            }
            Variation::NoPreVote => settings.features.set("pre_vote", "off").ok()?,
            Variation::AnotherConsumer => {
                let mut spec = original.consumers.last()?.clone();
                // With the same instance id, it would replace the other member.
                spec.instance = None;
                genesis.consumers.push(spec);
            }
        }
        Some(genesis)
    }
}

/// Whether some producer is idempotent, or will be when it starts.
pub(super) fn has_idempotence(sim: &Sim, view: &ClusterView) -> bool {
    view.producers.iter().any(|producer| match sim.world().process(producer.id) {
        Some(Process::Producer(running)) => running.transactions.is_some(),
        _ => sim.settings_of(producer.id).is_idempotent(producer.acks),
    })
}

fn commands(actions: &[Action]) -> impl Iterator<Item = Command> {
    actions.iter().filter_map(|action| match *action {
        Action::Call(_, command) | Action::Ask(command) => Some(command),
        _ => None,
    })
}
