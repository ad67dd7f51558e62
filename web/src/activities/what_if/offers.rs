//! The what-ifs that fit a moment, derived from its scene, its beat and the state of the cluster.

use super::premise::{Change, Premise};
use super::variation::Variation;
use kraftscope_core::beats::{Beat, Kind, Position, Subject};
use kraftscope_core::config::Acks;
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind, StepId, Text};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::net::Link;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::note::Note;
use kraftscope_core::scenario;
use kraftscope_core::sim::action::{self, Action};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::{ClusterView, Health, PartitionView, QuorumRole};
use kraftscope_core::wire::Api;

/// How many what-ifs are suggested.
pub(super) const SUGGESTIONS: usize = 3;
/// How many events around the cursor are searched for a message or an election.
const NEARBY_EVENTS: u64 = 1500;
/// Longer than a broker's session and the quorum's timeouts.
const FREEZE: Span = Span::secs(12);
/// The delay of a slow follower, which stays in sync.
const SLOWNESS: Span = Span::secs(2);
/// An election that began this recently is still the topic.
const ELECTION_AGE: Span = Span::secs(1);
/// How much earlier a rival times out.
const HEAD_START: Span = Span::millis(100);

/// What the user is looking at.
pub(super) struct Situation<'a> {
    pub(super) history: &'a History,
    pub(super) view: &'a ClusterView,
    pub(super) subject: Subject,
    pub(super) beat: Option<&'a Beat>,
    /// The run can be repeated on another cluster.
    pub(super) is_repeatable: bool,
    pub(super) shows_consumers: bool,
    pub(super) is_what_if: bool,
}

/// The partition that a scene is mainly about.
pub(super) fn partition(view: &ClusterView, subject: Subject) -> Option<&PartitionView> {
    subject.partitions(view).next().or(view.partitions.first())
}

/// The action that writes one record to that partition.
pub(super) fn send(view: &ClusterView, subject: Subject) -> Option<Action> {
    let producer = view
        .producers
        .first()
        .filter(|producer| producer.health == Health::Up && producer.transaction.is_none())?;
    let target = partition(view, subject)?.partition;
    let command = Command::Send {
        topic: target.topic,
        partition: Some(target.partition),
        key: Text::default(),
        count: 1,
    };
    Some(Action::Call(producer.id, command))
}

/// The faults and repairs that any scene offers at the cursor.
pub(super) fn faults_and_repairs(history: &History, subject: Subject) -> Vec<Premise> {
    let view = &history.sim().view(0);
    let situation = Situation {
        history,
        view,
        subject,
        beat: None,
        is_repeatable: false,
        shows_consumers: false,
        is_what_if: true,
    };
    let mut all = situation.quorum_faults();
    if let Some(row) = partition(view, subject) {
        all.extend(situation.replica_faults(row));
        all.extend(situation.controller_faults(row));
    }
    all.extend(situation.partition_leader_crash());
    all.extend(situation.repairs());
    all
}

/// The position just before an event.
fn before(history: &History, event: StepId) -> Position {
    Position { event: StepId(event.0.saturating_sub(1)), time: history.time_of(event).unwrap_or_default() }
}

fn crashes(nodes: &[NodeId]) -> Vec<Action> {
    nodes.iter().map(|node| Action::Crash(*node, Loss::Nothing)).collect()
}

fn cuts(node: NodeId, others: &[NodeId]) -> Vec<Action> {
    let links =
        others.iter().flat_map(|&other| [Link { from: node, to: other }, Link { from: other, to: node }]);
    links.map(Action::Cut).collect()
}

fn single(action: Action) -> Premise {
    Premise::of_actions(&[action])
}

impl Situation<'_> {
    /// Every what-if that applies.
    pub(super) fn premises(&self) -> Vec<Premise> {
        let mut all = self.lost_messages();
        if self.is_election() {
            all.extend(self.timeouts());
            all.extend(self.quorum_faults());
            all.extend(self.partition_leader_crash());
        } else if let Some(row) = partition(self.view, self.subject) {
            all.extend(self.replica_faults(row));
            all.extend(self.controller_faults(row));
            all.extend(self.client_events());
        }
        all.extend(self.repairs());
        if self.is_repeatable {
            all.extend(self.setups());
        }
        all
    }

    /// The few of `all` that an audience is most likely to ask about.
    pub(super) fn suggest(&self, all: &[Premise]) -> Vec<Premise> {
        let kind = self.beat.map_or(Kind::Idle, |beat| beat.kind);
        let is_stranded = partition(self.view, self.subject).is_some_and(|row| {
            !row.isr.iter().any(|node| self.is_up(node)) && row.replicas.iter().any(|node| self.is_up(node))
        });
        let names: &[&str] = match kind {
            _ if self.is_election() && self.running_voters().len() > 3 => {
                &["crash-two", "crash-three", "isolate-two"]
            }
            Kind::Elected => &["return", "timeout-first", "controllers", "lose-vote"],
            Kind::Candidate | Kind::Ballot => &["lose-vote", "timeout-first", "controllers"],
            _ if self.is_election() => &["timeout-first", "return", "controllers", "crash", "timeout"],
            _ if matches!(self.subject, Subject::Group(_)) => &["crash-consumer", "consumer", "return"],
            _ if is_stranded => &["unclean", "return", "send"],
            _ if self.is_what_if => &["heal", "send", "crash-leader", "return", "crash"],
            Kind::Append | Kind::Send => &["crash-leader", "lose-record", "acks"],
            Kind::Replicate => &["lose", "crash-leader", "replicas"],
            Kind::Commit | Kind::Acknowledge | Kind::Read => &["lose-ack", "crash-leader", "acks"],
            Kind::Propose | Kind::Isr | Kind::Reject => &["min-isr", "crash-leader", "lose"],
            Kind::Crash | Kind::Fence | Kind::Leader => &["return", "crash", "acks"],
            _ => &["crash-leader", "return", "heal", "crash", "acks", "replicas"],
        };
        let preferred = names.iter().filter_map(|name| all.iter().find(|premise| premise.name == *name));
        let mut chosen: Vec<Premise> = Vec::new();
        for premise in preferred.chain(all.iter().filter(|premise| premise.at.is_none())) {
            if chosen.len() < SUGGESTIONS && !chosen.contains(premise) {
                chosen.push(premise.clone());
            }
        }
        chosen
    }

    fn is_election(&self) -> bool {
        self.subject == Subject::Quorum && !self.view.controllers.is_empty()
    }

    fn is_up(&self, node: NodeId) -> bool {
        self.history.sim().world().health(node) == Health::Up
    }

    fn is_linked(&self, from: NodeId, to: NodeId) -> bool {
        !self.history.sim().net().is_cut(Link { from, to })
    }

    fn running_voters(&self) -> Vec<NodeId> {
        let voters = self.view.controllers.iter().filter(|controller| controller.voter);
        voters.map(|voter| voter.id).filter(|node| self.is_up(*node)).collect()
    }

    fn majority(&self) -> usize {
        self.view.controllers.iter().filter(|controller| controller.voter).count() / 2 + 1
    }

    /// The end of the beat, so that the offers hold still while it plays.
    fn event(&self) -> StepId {
        self.beat.map_or(self.history.event(), |beat| beat.to.event)
    }

    /// The beat's own message, and the nearest of each kind that the scene is about.
    fn lost_messages(&self) -> Vec<Premise> {
        let now = self.event().0;
        let nearby = StepId(now.saturating_sub(NEARBY_EVENTS))
            ..StepId(now + NEARBY_EVENTS).min(self.history.end().next());
        let api = if self.is_election() { Api::Vote } else { Api::Produce };
        let nearest = [true, false].map(|is_request| {
            let steps = self.history.steps(nearby.clone());
            let matching = steps.filter(|(_, step)| {
                step.delivered.is_some_and(|via| via.is(api) && via.request == is_request)
            });
            matching.map(|(event, _)| event).min_by_key(|event| event.0.abs_diff(now))
        });
        let own = self
            .beat
            .and_then(|beat| beat.main().filter(|part| part.via.is_some()).last())
            .map(|part| part.at.event);
        let mut premises: Vec<Premise> = Vec::new();
        for premise in
            own.into_iter().chain(nearest.into_iter().flatten()).filter_map(|event| self.lose(event))
        {
            if premises.iter().all(|other| other.name != premise.name) {
                premises.push(premise);
            }
        }
        premises
    }

    /// The loss of the message that this event delivers.
    fn lose(&self, event: StepId) -> Option<Premise> {
        let step = self.history.step_log(event)?;
        let via = step.delivered?;
        let name = match (Api::from_name(via.api), via.request) {
            (Some(Api::Disconnect), _) => return None,
            (Some(Api::Produce), true) => "lose-record",
            (Some(Api::Produce), false) => "lose-ack",
            (Some(Api::Vote), false) => "lose-vote",
            _ => "lose",
        };
        let change = Change::Message {
            action: Action::Drop(step.action.message()?),
            api: via.api,
            is_request: via.request,
        };
        Some(Premise {
            at: Some(before(self.history, event)),
            ..Premise::new(name, &[via.from, step.node?], change)
        })
    }

    /// The controller that started the current election, and a moment shortly before it did.
    fn election_start(&self) -> Option<(NodeId, Position)> {
        let history = self.history;
        let now = self.event().min(history.end());
        let time = history.time_of(now)?;
        let last_action =
            history.interventions().iter().rfind(|done| done.event <= now).map_or(0, |done| done.event.0);
        let floor = StepId(now.0.saturating_sub(NEARBY_EVENTS).max(last_action));
        let is_timeout =
            |note: &Note| matches!(note, Note::BecameProspective { .. } | Note::BecameCandidate { .. });
        let mut recent =
            history.steps(floor.next()..now.next()).filter(|(_, step)| step.time + ELECTION_AGE >= time);
        let (event, step) = recent.find(|(event, _)| history.notes_of(*event).any(is_timeout))?;
        let time =
            Time(step.time.0.saturating_sub(HEAD_START.0)).max(history.time_of(floor).unwrap_or_default());
        let (event, _) = history.steps(floor..event).rfind(|(_, step)| step.time <= time)?;
        Some((step.node?, Position { event, time }))
    }

    fn timeouts(&self) -> Vec<Premise> {
        let (first, at) = self.election_start().unzip();
        let leads = |node: NodeId| {
            self.view.controllers.iter().any(|voter| {
                voter.id == node && matches!(voter.role, QuorumRole::Leader | QuorumRole::Resigned)
            })
        };
        let mut rivals = self.running_voters();
        rivals.retain(|node| at.is_some() || !leads(*node));
        let name = if at.is_some() { "timeout-first" } else { "timeout" };
        let others = rivals.iter().filter(|node| Some(**node) != first);
        let mut premises: Vec<Premise> =
            others.map(|&node| Premise::new(name, &[node], Change::Timeout(node))).collect();
        if rivals.len() >= self.majority().max(2) {
            premises.push(Premise::new("split-vote", &[], Change::SplitVote));
        }
        premises.into_iter().map(|premise| Premise { at, ..premise }).collect()
    }

    fn quorum_faults(&self) -> Vec<Premise> {
        let mut voters = self.running_voters();
        // The leader comes first, or else the one that wants to be.
        let roles = [QuorumRole::Leader, QuorumRole::Candidate, QuorumRole::Prospective];
        let has_role = |node: &NodeId, role| {
            self.view.controllers.iter().any(|voter| voter.id == *node && voter.role == role)
        };
        if let Some(index) =
            roles.into_iter().find_map(|role| voters.iter().position(|node| has_role(node, role)))
        {
            voters.swap(0, index);
        }
        let mut premises: Vec<Premise> = crashes(&voters).into_iter().map(single).collect();
        let [first, second, ..] = voters[..] else { return premises };
        premises.push(Premise::named("crash-two", &[first, second], crashes(&[first, second])));
        if voters.len() > 3 {
            premises.push(Premise::named("crash-three", &[], crashes(&voters[..3])));
            let split = [cuts(first, &voters[2..]), cuts(second, &voters[2..])].concat();
            premises.push(Premise::named("isolate-two", &[first, second], split));
        }
        premises.push(single(Action::PauseFor(first, FREEZE)));
        if self.is_linked(first, second) {
            premises.extend([first, second].map(Action::Isolate).map(single));
            premises.push(Premise::of_actions(&cuts(first, &[second])));
        }
        premises
    }

    /// Shows what the state of the quorum means for a partition.
    fn partition_leader_crash(&self) -> Option<Premise> {
        let row = partition(self.view, Subject::Logs)?;
        let leader = row.leader.filter(|node| self.is_up(*node))?;
        let premise = Premise::named("crash-partition-leader", &[], crashes(&[leader]));
        Some(Premise { scene: Some(Subject::Partition(row.partition)), ..premise })
    }

    /// A fault that only shows when there is something to replicate.
    fn during_write(
        &self,
        name: &'static str,
        nodes: &[NodeId],
        mut actions: Vec<Action>,
    ) -> Option<Premise> {
        actions.push(send(self.view, self.subject)?);
        Some(Premise::named(name, nodes, actions))
    }

    fn replica_faults(&self, row: &PartitionView) -> Vec<Premise> {
        let running: Vec<NodeId> = row.replicas.iter().filter(|node| self.is_up(*node)).collect();
        let leader = row.leader.filter(|node| self.is_up(*node));
        let followers: Vec<NodeId> = running.iter().copied().filter(|node| Some(*node) != leader).collect();
        let in_sync: Vec<NodeId> = row.isr.iter().filter(|node| self.is_up(*node)).collect();
        let mut premises =
            Vec::from_iter(leader.map(|node| Premise::named("crash-leader", &[], crashes(&[node]))));
        premises.extend(crashes(&followers).into_iter().take(2).map(single));
        if in_sync.len() > 1 {
            premises.push(Premise::named("crash-isr", &[], crashes(&in_sync)));
        }
        for node in row
            .replicas
            .iter()
            .filter(|node| self.history.sim().world().health(*node) == Health::Down)
            .take(1)
        {
            premises.push(Premise::named(
                "empty-disk",
                &[node],
                vec![Action::ReplaceDisk(node), Action::Start(node)],
            ));
        }
        let Some(leader) = leader else { return premises };
        premises.extend(self.crash_before_copy(leader, &followers));
        if in_sync.len() == running.len() {
            premises.extend(self.stale_survivor(leader, &followers));
        }
        if followers.len() > 1 {
            let pair = [leader, followers[0]];
            premises.push(Premise::named("crash-two", &pair, crashes(&pair)));
            premises.extend(self.during_write("crash-followers", &[], crashes(&followers)));
        }
        premises.push(single(Action::PauseFor(leader, FREEZE)));
        premises.push(single(Action::Call(leader, Command::ShutDown)));
        let outage = running.iter().map(|node| Action::Crash(*node, Loss::Unflushed));
        premises.push(Premise::named(
            "outage",
            &[],
            outage.chain(running.iter().copied().map(Action::Start)).collect(),
        ));
        premises.push(single(Action::Isolate(leader)));
        let nodes = self.history.sim().world().slots.iter().map(|slot| slot.id);
        let servers: Vec<NodeId> = nodes.filter(|node| !node.is_client() && *node != leader).collect();
        if !followers.is_empty() {
            premises.extend(self.during_write("zombie", &[], cuts(leader, &servers)));
        }
        if let Some(&follower) = followers.iter().rfind(|node| self.is_linked(**node, leader)) {
            let slow = Action::Configure(action::Change::Slow(follower, SLOWNESS));
            premises.extend(self.during_write("slow", &[follower], vec![slow]));
            premises.extend(self.during_write("cut-follower", &[follower], cuts(leader, &[follower])));
        }
        premises
    }

    /// Followers have a Fetch waiting, so a copy leaves with the append unless their links fail first.
    fn crash_before_copy(&self, leader: NodeId, followers: &[NodeId]) -> Option<Premise> {
        let linked = followers.iter().filter(|follower| self.is_linked(leader, **follower));
        linked.clone().next()?;
        let links =
            |verb: &str| Vec::from_iter(linked.clone().map(|follower| format!("{verb} {leader} {follower}")));
        let write = scenario::actions::show(&send(self.view, self.subject)?, &self.history.names());
        let lines =
            [links("cut"), vec![write, "run 300ms".to_owned(), format!("crash {leader}")], links("heal")];
        Some(Premise::new("crash-uncopied", &[], Change::Lines(lines.concat())))
    }

    /// A follower misses a write and leaves the ISR, and then all other replicas crash.
    fn stale_survivor(&self, leader: NodeId, followers: &[NodeId]) -> Option<Premise> {
        let controller = self.history.sim().world().active_controller()?;
        if self.view.mode.replication() == ReplicationPlane::Raft || !self.is_linked(leader, controller) {
            return None;
        }
        let survivor = *followers.iter().find(|node| !self.is_linked(**node, leader)).or(followers.last())?;
        let mut lines =
            Vec::from_iter(self.is_linked(survivor, leader).then(|| format!("cut {leader} {survivor}")));
        lines.push(scenario::actions::show(&send(self.view, self.subject)?, &self.history.names()));
        lines.extend(["until note IsrShrinkProposed", "run 1s"].map(str::to_owned));
        let others = followers.iter().copied().filter(|node| *node != survivor).chain([leader]);
        lines.extend(others.map(|node| format!("crash {node}")));
        lines.push(format!("heal {leader} {survivor}"));
        Some(Premise::new("stale-survivor", &[], Change::Lines(lines)))
    }

    fn controller_faults(&self, row: &PartitionView) -> Vec<Premise> {
        let voters = self.running_voters();
        let mut premises = Vec::new();
        if voters.len() > 1 && voters.len() >= self.majority() {
            let doomed = &voters[self.majority() - 1..];
            premises.extend(self.during_write("no-majority", &[], crashes(doomed)));
        }
        let Some(active) = self.history.sim().world().active_controller().filter(|node| self.is_up(*node))
        else {
            let another =
                voters.first().map(|voter| Premise::named("crash-another", &[], crashes(&[*voter])));
            premises.extend(another.map(|premise| Premise { scene: Some(Subject::Quorum), ..premise }));
            return premises;
        };
        let leader = row.leader.filter(|node| self.is_up(*node));
        if voters.len() != 1 {
            // During a failover, the question is what becomes of the partition.
            let scene = leader.map(|_| Subject::Quorum);
            premises.push(Premise { scene, ..Premise::named("crash-controller", &[], crashes(&[active])) });
        }
        if active.kind() == NodeKind::Controller {
            premises.extend(self.during_write("no-controller", &[], crashes(&voters)));
            if let Some(leader) = leader.filter(|leader| self.is_linked(*leader, active)) {
                premises.push(Premise::named("crash-both", &[], crashes(&[active, leader])));
                premises.push(Premise::named("cut-controller", &[], cuts(leader, &voters)));
            }
        }
        premises
    }

    fn client_events(&self) -> Vec<Premise> {
        let mut premises = Vec::from_iter(send(self.view, self.subject).map(single));
        if self.shows_consumers
            && let Some(consumer) = self.view.consumers.iter().find(|consumer| consumer.health == Health::Up)
        {
            premises.push(Premise::named("crash-consumer", &[consumer.id], crashes(&[consumer.id])));
        }
        premises
    }

    fn repairs(&self) -> Vec<Premise> {
        let brokers = self.view.brokers.iter().map(|broker| (broker.id, broker.health));
        let controllers = self.view.controllers.iter().map(|controller| (controller.id, controller.health));
        let consumers = self.view.consumers.iter().map(|consumer| (consumer.id, consumer.health));
        let shown = brokers
            .chain(controllers)
            .chain(consumers)
            .filter(|(node, _)| !self.is_election() || node.kind() == NodeKind::Controller);
        let returns = shown.filter_map(|(node, health)| match health {
            Health::Up => None,
            Health::Paused => Some(Action::Resume(node)),
            Health::Down => Some(Action::Start(node)),
        });
        let heal = self.view.links.iter().any(|link| link.cut).then_some(Action::HealAll);
        returns.chain(heal).map(single).collect()
    }

    fn setups(&self) -> Vec<Premise> {
        let genesis = self.history.genesis();
        let is_resizable = genesis.sites.is_empty()
            && genesis.node_ids.is_empty()
            && !genesis.combined
            && genesis.spare_brokers == 0
            && genesis.spare_controllers == 0;
        let row = partition(self.view, self.subject);
        let mut variations = Vec::new();
        if self.is_election() {
            variations.extend([5, 4, 3, 2, 1].map(Variation::Controllers));
            variations.push(Variation::NoPreVote);
        } else if let Some(row) = row {
            variations.extend(self.partition_variations(row));
        }
        variations.retain(|variation| {
            let is_size = matches!(variation, Variation::Controllers(_) | Variation::Replicas(_));
            (is_resizable || !is_size) && variation.apply(genesis).is_some()
        });
        let premise = |variation| {
            // The Logs scene draws no followers.
            let needs_close_up = self.subject == Subject::Logs && matches!(variation, Variation::Replicas(_));
            let scene = if needs_close_up { row.map(|row| Subject::Partition(row.partition)) } else { None };
            Premise { scene, ..Premise::of_setup(variation) }
        };
        variations.into_iter().map(premise).collect()
    }

    fn partition_variations(&self, row: &PartitionView) -> Vec<Variation> {
        let mut variations = Vec::new();
        if let Some(producer) = self.view.producers.first().filter(|producer| producer.transaction.is_none())
        {
            let others = [Acks::All, Acks::One, Acks::Zero].into_iter().filter(|acks| *acks != producer.acks);
            variations.extend(others.map(Variation::Acks));
            variations.push(Variation::NoIdempotence);
        }
        variations.extend([3, 5, 2, 1].map(Variation::Replicas));
        if row.replicas.len() > 1 && self.view.mode.replication() != ReplicationPlane::Raft {
            // The first one is on the other side of the ISR's size.
            let counts = if row.accepts_acks_all { [3, 2, 1] } else { [1, 2, 3] };
            let others =
                counts.into_iter().filter(|count| *count != row.min_isr && *count <= row.replicas.len());
            variations.extend(others.map(Variation::MinIsr));
            variations.push(Variation::UncleanElection(!row.unclean_election));
            variations.push(Variation::LagLimit(Span::secs(5)));
            if !self.view.controllers.is_empty() {
                variations.extend([3, 30].map(Span::secs).map(Variation::SessionTimeout));
            }
        }
        if self.shows_consumers {
            variations.push(Variation::AnotherConsumer);
        }
        variations
    }
}
