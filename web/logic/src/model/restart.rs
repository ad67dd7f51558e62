//! The changes that need a new run, because a cluster cannot gain a process, and a client reads its settings only once.
//!
//! The new run keeps what the user has set in the picture, so that a menu entry changes only what it names.

use super::{ActMsg, Context, Model, Notice};
use crate::run::sending;
use crate::run::sending::is_send;
use crate::run::session::{COMMIT_SPAN, Session};
use kraftscope_core::account::notes_after;
use kraftscope_core::beats::Subject;
use kraftscope_core::client::ConsumerSpec;
use kraftscope_core::config::{EnableIdempotence, OffsetReset, Semantics, Settings};
use kraftscope_core::history::Intervention;
use kraftscope_core::id::{NodeId, StepId, Text};
use kraftscope_core::node::Command;
use kraftscope_core::note::Note;
use kraftscope_core::view::Health;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;

/// The names of new groups.
const GROUPS: [&str; 4] = ["billing", "shipping", "audit", "search"];
/// The most sends that a run with another consumer repeats.
const MAX_REPEATED_SENDS: usize = 30;

/// What is different in the new run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Restart {
    /// Idempotence is on or off.
    Idempotence(bool),
    /// The topic with this name has this many partitions.
    Partitions(Text, u16),
    /// This consumer is in a group.
    JoinGroup(NodeId),
    /// Another consumer joins the group of this one.
    AddMember(NodeId),
    /// A consumer in a new group reads the topics of this one from the beginning.
    AddGroup(NodeId),
    /// This consumer is in a group of two, of which one crashes between a read and its commit.
    CrashMember(NodeId),
}

impl Model {
    pub(super) fn restart(&mut self, change: Restart) -> Option<()> {
        let mut genesis = self.current_genesis();
        match change {
            Restart::Idempotence(is_on) => {
                // Unlike the default, an explicit `true` rules out weaker acks.
                let default = Settings::of(genesis.settings.release).enable_idempotence;
                genesis.settings.enable_idempotence =
                    if default.is_on() == is_on { default } else { EnableIdempotence::Explicit(is_on) };
                let key = if is_on { "notice.idempotence.on" } else { "notice.idempotence.off" };
                self.begin_in(genesis, self.subject(), Notice::good(key, Vec::new()))
            }
            Restart::Partitions(topic, count) => {
                genesis.topics.iter_mut().find(|spec| spec.name == topic)?.partitions = count;
                sending::spread_workload(&mut genesis);
                let scene =
                    if let Subject::Group(_) = self.subject() { self.subject() } else { Subject::Logs };
                let args = vec![("topic", topic.to_string()), ("n", count.to_string())];
                self.begin_in(genesis, scene, Notice::good("notice.partitions", args))
            }
            Restart::JoinGroup(consumer) => {
                let group = peer_of(&mut genesis, consumer)?.group?;
                self.begin_in(genesis, Subject::Group(group), group_notice("notice.group", group))
            }
            Restart::AddMember(consumer) => {
                let peer = peer_of(&mut genesis, consumer)?;
                self.add_consumer(genesis, Subject::Group(peer.group?), peer)
            }
            Restart::AddGroup(consumer) => {
                let mut peer = peer_of(&mut genesis, consumer)?;
                peer.group = Some(unused_group(&genesis)?);
                genesis.settings.auto_offset_reset = OffsetReset::Earliest;
                self.add_consumer(genesis, Subject::Logs, peer)
            }
            Restart::CrashMember(consumer) => {
                let peer = peer_of(&mut genesis, consumer)?;
                let group = peer.group?;
                genesis.consumers.push(peer);
                self.begin_in(genesis, Subject::Group(group), group_notice("notice.group", group))?;
                self.crash_member(group)
            }
        }
    }

    fn begin_in(&mut self, genesis: Genesis, scene: Subject, notice: Notice) -> Option<()> {
        self.begin(genesis);
        if self.refusal().is_some() {
            return None;
        }
        self.show_scene(scene);
        self.notify(notice.with_way_back());
        Some(())
    }

    /// Starts a run with the records that have been sent so far, which this consumer then joins.
    fn add_consumer(&mut self, mut genesis: Genesis, scene: Subject, consumer: ConsumerSpec) -> Option<()> {
        let notice = group_notice("notice.consumer-added", consumer.group?);
        genesis.consumers.push(consumer);
        let newcomer = NodeId::consumer(genesis.consumers.len() as u16);
        let past = self.session.interventions().iter().take_while(|done| done.event <= self.session.event());
        let sends = Vec::from_iter(
            past.filter(|done| is_send(done.action))
                .take(MAX_REPEATED_SENDS)
                .map(|done| self.to_same_partition(done)),
        );
        let session = Session::before_last_consumer(genesis, &sends);
        let session = session.map_err(|error| self.notify(Notice::refusal(error))).ok()?;
        self.show(session, "notice.new-run");
        self.show_scene(scene);
        self.act(&[Action::Start(newcomer)]);
        self.playback.play();
        self.notify(notice.with_way_back());
        Some(())
    }

    /// Lets the group commit its first record, and crashes the member that reads the next one.
    fn crash_member(&mut self, group: Text) -> Option<()> {
        self.context.stage.session.seek_time(self.context.stage.session.now() + COMMIT_SPAN);
        self.follow();
        let view = self.session.view();
        let owner = view.consumers.iter().find(|it| it.group == Some(group) && !it.positions.is_empty())?;
        let notice = self.notice.take()?;
        self.on_act(ActMsg::CrashBeforeCommit(owner.id));
        self.notify(notice);
        Some(())
    }
}

impl Context {
    /// The cluster with the partitions, `acks`, rates and topic settings that it has at the cursor.
    pub fn current_genesis(&self) -> Genesis {
        let mut genesis = self.session.genesis().clone();
        genesis.settings.set_semantics(Semantics::Current);
        let view = self.session.view();
        for topic in &mut genesis.topics {
            let Some(last) = view.partitions.iter().rfind(|row| row.topic == topic.name) else { continue };
            topic.partitions = last.partition.partition + 1;
            // A Raft group has no ISR. A value that has not changed keeps following the setting.
            let configured = topic.min_insync_replicas.unwrap_or(genesis.settings.min_insync_replicas);
            if last.min_isr > 0 && last.min_isr != configured {
                topic.min_insync_replicas = Some(last.min_isr);
            }
            if last.unclean_election || topic.unclean_leader_election_enable.is_some() {
                topic.unclean_leader_election_enable = Some(last.unclean_election);
            }
        }
        for (spec, producer) in genesis.producers.iter_mut().zip(&view.producers) {
            if producer.health != Health::Down {
                if producer.acks != spec.acks_with(&genesis.settings) {
                    spec.acks = Some(producer.acks);
                }
                spec.interval = producer.interval;
            }
        }
        genesis
    }

    /// A send that names the partition which its records went to. Without a key, another run would choose differently.
    fn to_same_partition(&self, done: &Intervention) -> Action {
        let mut action = done.action;
        if let Action::Call(producer, Command::Send { topic, partition: chosen @ None, key, .. }) =
            &mut action
            && key.is_empty()
        {
            let notes = notes_after(self.session.history(), StepId(done.event.0 - 1));
            *chosen = notes.filter(|log| log.node == Some(*producer)).find_map(|log| match log.note {
                Note::BatchSent { partition, attempt: 1, .. } if partition.topic == *topic => {
                    Some(partition.partition)
                }
                _ => None,
            });
        }
        action
    }
}

/// The name for another group, unless all are taken.
pub fn unused_group(genesis: &Genesis) -> Option<Text> {
    let mut names = GROUPS.into_iter().filter_map(Text::new);
    names.find(|name| genesis.consumers.iter().all(|consumer| consumer.group != Some(*name)))
}

/// Puts a consumer into a group if it has none, and returns another member like it.
fn peer_of(genesis: &mut Genesis, consumer: NodeId) -> Option<ConsumerSpec> {
    let unused = unused_group(genesis).or(Text::new(GROUPS[0]));
    let spec = genesis.consumers.get_mut(usize::from(consumer.number()).checked_sub(1)?)?;
    spec.group = spec.group.or(unused);
    Some(ConsumerSpec { instance: None, ..spec.clone() })
}

fn group_notice(key: &'static str, group: Text) -> Notice {
    Notice::good(key, vec![("group", group.to_string())])
}
