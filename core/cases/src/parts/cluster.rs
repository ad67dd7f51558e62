//! `component: cluster`: a whole cluster. A case consists of a genesis, ordinary script lines, and `show …` lines that
//! print the state an operator would inspect.
//!
//! Left out: per-message traces (`kraftscope run --trace`).

use super::Part;
use super::partition_change::show_registration;
use super::show_segments;
use crate::command::{Command, Verb};
use crate::plain;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::client::Consumer;
use kraftscope_protocol::id::{NodeId, TopicPartition};
use kraftscope_protocol::mode::ReplicationPlane;
use kraftscope_protocol::process::Process;
use kraftscope_simulator::check::{INVARIANTS, VoidReason};
use kraftscope_simulator::explain;
use kraftscope_simulator::history::History;
use kraftscope_simulator::history::play_line;
use kraftscope_simulator::scenario::{Line, ScenarioError, leader_of, truth};
use kraftscope_simulator::view::{
    CellView, ClusterView, ConsumerView, ControllerView, Health, LogView, ProducerView, RaftRoleView,
    ReplicaRole, ReplicaView,
};
use kraftscope_simulator::world::genesis::Genesis;
use kraftscope_simulator::world::words::{Names, fold_line};

/// The subcommands of `show`.
pub const SHOWS: &[Verb] = &[
    Verb { usage: "time", about: "Virtual time and the number of the last event." },
    Verb {
        usage: "partitions [PARTITION...]",
        about: "The active controller's partition registrations: leader, ISR, ELR and epochs.",
    },
    Verb {
        usage: "replicas [PARTITION...]",
        about: "Each replica's own view: role, leader epoch, log, high watermark, leader-epoch cache.",
    },
    Verb { usage: "log PARTITION NODE", about: "The records of one replica, one per line." },
    Verb {
        usage: "segments [PARTITION...]",
        about: "Each replica's segment boundaries and how far its log has been cleaned; the last segment is \
            the active one.",
    },
    Verb { usage: "sizes [PARTITION...]", about: "The size and the largest timestamp of each segment." },
    Verb { usage: "remote [PARTITION...]", about: "The segments in the remote tier, with their states." },
    Verb {
        usage: "quorum",
        about: "Each controller's role, epoch, leader, vote, metadata log end and high watermark.",
    },
    Verb {
        usage: "metadata [NODE] [PARTITION...]",
        about: "The records of the metadata log without its no-ops, or ZooKeeper's znodes with their versions.",
    },
    Verb { usage: "brokers", about: "Each broker's health and phase, and whether it is fenced." },
    Verb { usage: "disks", about: "Each log directory of each broker: its usage, its state and its logs." },
    Verb { usage: "clients", about: "The results each producer received and what each consumer has read." },
    Verb {
        usage: "groups",
        about: "The coordinator's view of each consumer group: state, epoch and committed offsets, then its members.",
    },
    Verb {
        usage: "transactions",
        about: "The coordinator's view of each transactional id, then each leader log that contains \
            transactions: `?` open, `+` committed, `-` aborted, `C` and `A` commit and abort markers.",
    },
    Verb { usage: "consumed", about: "The last records each consumer read, up to 16." },
    Verb {
        usage: "notes [NAME...]",
        about: "The notes since the last `show notes`, optionally filtered by kind; notes that are filtered \
            out are not shown later.",
    },
    Verb { usage: "broken", about: "Broken invariants, or `none`." },
    Verb {
        usage: "lost",
        about: "Acknowledged records missing from a later leader, by acks, with the reason if the guarantee \
            did not apply; or `none`.",
    },
];

/// Maximum number of entries inspected per log.
const MAX_INSPECTED_ENTRIES: u32 = 100_000;

/// A cluster and the position up to which its notes have been printed.
#[derive(Debug)]
pub(crate) struct Cluster {
    history: History,
    notes_printed: u64,
}

impl Cluster {
    pub(crate) fn new(genesis: Genesis) -> Result<Cluster, ScenarioError> {
        let history = History::new(genesis).map_err(|error| ScenarioError { line: 0, message: error.0 })?;
        Ok(Cluster { history, notes_printed: 0 })
    }
}

impl Part for Cluster {
    fn run(&mut self, command: &Command<'_>) -> Result<String, String> {
        if command.verb != "show" {
            let line = Line::parse(command.text, &self.history.names())?;
            return play_line(&mut self.history, &line).map(|()| String::new());
        }
        show(&self.history, command.text.strip_prefix("show").unwrap_or_default(), &mut self.notes_printed)
    }
}

/// The output of `show WHAT` at the history's cursor.
///
/// `notes_printed` is the number of the first note that `show notes` has not printed yet, which starts at 0.
///
/// # Errors
/// Fails if `what` does not match a usage line in [`SHOWS`], or names something that does not exist.
pub fn show(history: &History, what: &str, notes_printed: &mut u64) -> Result<String, String> {
    let what = fold_line(what);
    if what.trim().is_empty() {
        let known: Vec<&str> = SHOWS.iter().map(Verb::name).collect();
        return Err(format!("'show' needs an argument: expected one of {}", known.join(", ")));
    }
    let what = Command::parse(0, what.trim())?;
    what.fits(SHOWS)?;
    Printer { history, notes_printed }.show(&what)
}

/// Formats the output of `show`.
struct Printer<'a> {
    history: &'a History,
    notes_printed: &'a mut u64,
}

impl Printer<'_> {
    fn show(&mut self, what: &Command<'_>) -> Result<String, String> {
        let names = self.history.names();
        let view = || self.history.sim().view(MAX_INSPECTED_ENTRIES);
        match what.verb {
            "time" => Ok(format!("{} event {}", self.history.now(), self.history.event())),
            "partitions" => self.partitions(&wanted(what, &names)?, &names),
            "disks" => Ok(super::show_disks::disks(self.history.sim(), &names)),
            "replicas" => Ok(replicas(&view(), &wanted(what, &names)?, &names)),
            "log" => {
                let partition = what.read(0, |text| names.partition(text))?;
                let broker = what.read(1, NodeId::parse)?;
                log(&view(), partition, broker)
            }
            "segments" | "sizes" => {
                let line = if what.verb == "sizes" { show_segments::sizes } else { show_segments::segments };
                Ok(show_segments::replicas(&view(), &wanted(what, &names)?, &names, line))
            }
            "remote" => Ok(show_segments::remote(&view(), &wanted(what, &names)?, &names)),
            "quorum" => Ok(lines(view().controllers.iter().map(quorum))),
            "metadata" => super::show_metadata::metadata(self.history.sim(), what.positional()),
            "brokers" => Ok(self.brokers(&view())),
            "clients" => {
                let view = view();
                let producers = view.producers.iter().map(producer);
                Ok(lines(producers.chain(view.consumers.iter().map(|one| consumer(one, &names)))))
            }
            "groups" => Ok(super::show_groups::groups(&view(), &names)),
            "transactions" => Ok(super::show_transactions::transactions(&view(), &names)),
            "consumed" => Ok(self.consumed(&names)),
            "notes" => self.notes(what, &names),
            "lost" => Ok(self.lost(&names)),
            _ => Ok(self.broken(&names)),
        }
    }

    fn partitions(&self, wanted: &[TopicPartition], names: &Names) -> Result<String, String> {
        let image = truth(self.history.sim()).ok_or("no process has any metadata yet")?;
        let shown = image.partitions.iter().filter(|(id, _)| is_wanted(**id, wanted));
        let sim = self.history.sim();
        if sim.world().genesis.mode.replication() == ReplicationPlane::Raft {
            return Ok(lines(shown.map(|(&id, found)| {
                let (leader, epoch) = leader_of(sim, id).unwrap_or_default();
                let replicas = found.replicas;
                format!(
                    "{} replicas={replicas} leader={} leader-epoch={epoch}",
                    names.show(id),
                    number(leader)
                )
            })));
        }
        Ok(lines(shown.map(|(id, found)| {
            let registration = show_registration(found);
            format!("{} {}", names.show(*id), registration.trim_start_matches("partition "))
        })))
    }

    fn brokers(&self, view: &ClusterView) -> String {
        lines(view.brokers.iter().map(|broker| {
            let mut line = format!("{} {}", broker.id, health(broker.health));
            if broker.health != Health::Down {
                line.push_str(&format!(" {:?}", broker.phase));
            }
            line.push_str(if broker.fenced { " fenced" } else { " unfenced" });
            if broker.in_controlled_shutdown {
                line.push_str(" in-controlled-shutdown");
            }
            format!("{line} leads={}", broker.leads)
        }))
    }

    fn consumed(&self, names: &Names) -> String {
        let consumers = self.history.sim().world().slots.iter().filter_map(|slot| match &slot.process {
            Some(Process::Consumer(consumer)) => Some(consumer.as_ref()),
            _ => None,
        });
        let records = |consumer: &Consumer| {
            let id = consumer.id;
            let shown = consumer.last_records.iter().map(move |read| {
                let record = read.record;
                let place = format!("{} offset={}", names.show(read.partition), read.offset);
                format!("{id} {place} epoch={} {}#{}", read.epoch, record.producer, record.value)
            });
            lines(shown)
        };
        lines(consumers.map(records))
    }

    fn notes(&mut self, what: &Command<'_>, names: &Names) -> Result<String, String> {
        if let Some(unknown) = what.positional().iter().find(|name| !explain::KEYS.contains(name)) {
            return Err(format!(
                "unknown note '{unknown}': expected a name like LeaderElected or IsrChanged"
            ));
        }
        let end = self.history.first_note(self.history.event().next());
        let logs = self.history.notes((*self.notes_printed).min(end)..end);
        let kinds = what.positional();
        let shown = logs.filter(|log| kinds.is_empty() || kinds.contains(&explain::key(&log.note)));
        let text = lines(shown.map(|log| {
            let node = log.node.map_or_else(String::new, |node| format!("{node} "));
            format!("{node}{}", plain::note(&log.note, names))
        }));
        *self.notes_printed = end;
        Ok(text)
    }

    fn lost(&self, names: &Names) -> String {
        let Some(checker) = self.history.sim().checker() else { return String::from("checks are off") };
        let mut all = Vec::new();
        for (id, _) in checker.lost() {
            if !all.contains(&id) {
                all.push(id);
            }
        }
        let count = |id, by_all| {
            checker
                .lost()
                .filter(|(of, lost)| *of == id && lost.by_all == by_all)
                .map(|(_, lost)| u64::from(lost.record.count))
                .sum::<u64>()
        };
        let promised = |id| {
            let why = checker.void().find(|(of, _)| *of == id).map(|(_, why)| why);
            let void = why.map_or_else(String::new, |why| format!(" void={}", void(why)));
            format!("C1 NoLostAckedWrite {} acks=all lost={}{void}", names.show(id), count(id, true))
        };
        let plain = |id| format!("{} acks=1 lost={}", names.show(id), count(id, false));
        let text = lines(all.iter().flat_map(|&id| {
            let kept = (count(id, true) > 0).then(|| promised(id));
            kept.into_iter().chain((count(id, false) > 0).then(|| plain(id)))
        }));
        if text.is_empty() { String::from("none") } else { text }
    }

    fn broken(&self, names: &Names) -> String {
        let end = self.history.first_note(self.history.event().next());
        let broken = self.history.notes(0..end).filter_map(|log| match log.note {
            kraftscope_protocol::note::Note::InvariantBroken { invariant, partition, node, .. } => {
                let rule = INVARIANTS.get(usize::from(invariant))?;
                let partition = partition.map_or_else(String::new, |id| format!(" {}", names.show(id)));
                let node = node.map_or_else(String::new, |id| format!(" {id}"));
                Some(format!("{} {}{partition}{node}", rule.id, rule.name))
            }
            _ => None,
        });
        let text = lines(broken);
        if text.is_empty() { String::from("none") } else { text }
    }
}

/// Formats the reason a partition's guarantees no longer apply.
fn void(why: VoidReason) -> String {
    let (name, who) = match why {
        VoidReason::UncleanElection { leader, .. } => ("UncleanElection", Some(leader)),
        VoidReason::LeaderLostRecords { leader, .. } => ("LeaderLostRecords", Some(leader)),
        VoidReason::ForgottenProposal { leader, .. } => ("ForgottenProposal", Some(leader)),
        VoidReason::MinIsrUnheardOf { leader, .. } => ("MinIsrUnheardOf", Some(leader)),
        VoidReason::DroppedReplicaEligible { replica, .. } => ("DroppedReplicaEligible", Some(replica)),
        VoidReason::TooManyLosses { .. } => ("TooManyLosses", None),
        VoidReason::MinIsrNotEnforced => ("MinIsrNotEnforced", None),
        VoidReason::NoAcksAll => ("NoAcksAll", None),
        VoidReason::NoIdempotence => ("NoIdempotence", None),
        VoidReason::Disordered { .. } => ("Disordered", None),
        VoidReason::ElrOff => ("ElrOff", None),
        VoidReason::MemberForgot { replica, .. } => ("MemberForgot", Some(replica)),
        VoidReason::TopicDeleted { .. } => ("TopicDeleted", None),
        VoidReason::NoIsr => ("NoIsr", None),
        VoidReason::NoGroups => ("NoGroups", None),
        VoidReason::ReadsUnconfirmed => ("ReadsUnconfirmed", None),
    };
    who.map_or_else(|| String::from(name), |who| format!("{name} {who}"))
}

fn lines(lines: impl Iterator<Item = String>) -> String {
    lines.collect::<Vec<_>>().join("\n")
}

fn wanted(what: &Command<'_>, names: &Names) -> Result<Vec<TopicPartition>, String> {
    what.positional().iter().map(|text| names.partition(text)).collect()
}

pub(super) fn is_wanted(partition: TopicPartition, wanted: &[TopicPartition]) -> bool {
    wanted.is_empty() || wanted.contains(&partition)
}

fn number(id: Option<NodeId>) -> String {
    id.map_or(String::from("none"), |id| format!("{}", id.number()))
}

fn node(id: Option<NodeId>) -> String {
    id.map_or(String::from("none"), |id| format!("{id}"))
}

pub(super) const fn health(health: Health) -> &'static str {
    match health {
        Health::Up => "up",
        Health::Paused => "paused",
        Health::Down => "down",
    }
}

fn replicas(view: &ClusterView, wanted: &[TopicPartition], names: &Names) -> String {
    let shown = view.partitions.iter().filter(|partition| is_wanted(partition.partition, wanted));
    lines(shown.flat_map(|partition| {
        let name = names.show(partition.partition);
        partition.copies.iter().map(move |copy| format!("{name} {}", replica(copy)))
    }))
}

fn replica(copy: &ReplicaView) -> String {
    let stands = copy.raft.as_ref().is_some_and(|raft| raft.role == RaftRoleView::Candidate);
    let role = match (copy.health, copy.role) {
        (Health::Down, _) => "down",
        (_, ReplicaRole::Leader) => "leader",
        (_, ReplicaRole::Follower) => "follower",
        (_, ReplicaRole::Offline) if stands => "candidate",
        (_, ReplicaRole::Offline) => "offline",
    };
    let mut line = format!("{} {role}", copy.broker);
    if copy.health != Health::Down {
        line.push_str(&format!(" epoch={}", copy.leader_epoch));
    }
    line.push_str(&format!(" {}", log_line(&copy.log)));
    if let Some(pending) = copy.pending_isr {
        line.push_str(&format!(" proposed-isr={}", pending.proposed));
    }
    if copy.failed {
        line.push_str(" failed");
    }
    line
}

/// Formats a log as `start=0 end=4 hw=4 cache=[0@0, 1@3] log=0x3,1x1`. The start is omitted if it is 0.
fn log_line(log: &LogView) -> String {
    let start = if log.start.0 == 0 { String::new() } else { format!("start={} ", log.start) };
    let hw = log.hw.map_or(String::from("unknown"), |hw| format!("{hw}"));
    let cache: Vec<String> =
        log.epochs.iter().map(|entry| format!("{}@{}", entry.epoch, entry.start)).collect();
    format!("{start}end={} hw={hw} cache=[{}] log={}", log.end, cache.join(", "), runs(&log.cells))
}

/// Formats runs of records with the same epoch as `0x3,1x1`, or `-` if there are none.
fn runs(cells: &[CellView]) -> String {
    let mut found: Vec<(u32, u64)> = Vec::new();
    for cell in cells {
        match found.last_mut() {
            Some((epoch, count)) if *epoch == cell.epoch.0 => *count += 1,
            _ => found.push((cell.epoch.0, 1)),
        }
    }
    let shown: Vec<String> = found.iter().map(|(epoch, count)| format!("{epoch}x{count}")).collect();
    if shown.is_empty() { String::from("-") } else { shown.join(",") }
}

fn log(view: &ClusterView, partition: TopicPartition, broker: NodeId) -> Result<String, String> {
    let copies =
        view.partitions.iter().filter(|found| found.partition == partition).flat_map(|found| &found.copies);
    let copy = copies.clone().find(|copy| copy.broker == broker);
    let copy = copy.ok_or_else(|| format!("{broker} has no replica of this partition"))?;
    Ok(lines(copy.log.cells.iter().map(|cell| {
        let mut line = format!("{} epoch={}", cell.offset, cell.epoch);
        if let Some(record) = cell.record {
            line.push_str(&format!(" {}#{}", record.producer, record.value));
            if !record.key.is_empty() {
                line.push_str(&format!(" key={}", record.key));
            }
        }
        line.push_str(if cell.tombstone { " tombstone" } else { "" });
        line.push_str(if cell.committed { " committed" } else { "" });
        line.push_str(if cell.acknowledged { " acknowledged" } else { "" });
        line.push_str(if cell.removed { " removed" } else { "" });
        if let Some(later) = cell.replaced_by {
            line.push_str(&format!(" replaced-by={later}"));
        }
        line
    })))
}

fn quorum(controller: &ControllerView) -> String {
    if controller.health == Health::Down {
        return format!("{} down epoch={} end={}", controller.id, controller.epoch, controller.log.end);
    }
    let hw = controller.log.hw.map_or(String::from("unknown"), |hw| format!("{hw}"));
    format!(
        "{} {:?} epoch={} leader={} voted={} end={} hw={hw}{}",
        controller.id,
        controller.role,
        controller.epoch,
        node(controller.leader),
        node(controller.voted),
        controller.log.end,
        if controller.active { " active" } else { "" }
    )
}

fn producer(producer: &ProducerView) -> String {
    let mut line =
        format!("{} acknowledged={} failed={}", producer.id, producer.acknowledged, producer.failed);
    let in_flight: u32 = producer.in_flight.iter().map(|batch| batch.count).sum();
    if producer.queued + in_flight > 0 {
        line.push_str(&format!(" queued={} in-flight={in_flight}", producer.queued));
    }
    if !producer.last_error.is_none() {
        line.push_str(&format!(" last-error={}", producer.last_error.name()));
    }
    line
}

fn consumer(consumer: &ConsumerView, names: &Names) -> String {
    let positions: Vec<String> = consumer
        .positions
        .iter()
        .map(|(partition, offset)| format!("{}@{offset}", names.show(*partition)))
        .collect();
    format!("{} consumed={} positions=[{}]", consumer.id, consumer.consumed, positions.join(", "))
}
