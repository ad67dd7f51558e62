//! Chooses the few values that are shown beside an episode, and words them.

use super::recording::{Event, Recording};
use super::wording::Wording;
use super::{Cell, Heading, Lifeline, Quantity, Role, Row, Value, Variable};
use kraftscope_core::beats::Subject;
use kraftscope_core::explain::Clue;
use kraftscope_core::history::NoteLog;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::mode::Mode;
use kraftscope_core::note::Note;
use kraftscope_core::sort::Order;
use kraftscope_core::view::QuorumRole;
use kraftscope_words::caption::distinct;

/// The most nodes whose offsets, and whose other values, are shown.
const MAX_LOGS: usize = 3;
const MAX_NODES: usize = 4;
/// An episode about the ISR also follows its records, if it has at most this many batches.
const MAX_FOLLOWED_BATCHES: usize = 1;

#[derive(Debug)]
pub(super) struct Table {
    pub(super) variables: Vec<Variable>,
    /// Whether every step of replication is shown.
    pub(super) follows_records: bool,
}

impl Table {
    pub(super) fn choose(wording: Wording<'_>, recording: &Recording) -> Table {
        let changes = recording.own_events().iter().flat_map(|event| &event.changes);
        // The partitions of a member that leaves are what a rebalance hands out.
        let news =
            changes.filter(|change| change.1 != Value::Absent || change.0.quantity == Quantity::Partitions);
        let changed = distinct(news.map(|change| change.0));
        let candidates = Candidates { recording, changed };
        let mut variables = match recording.scope.subject {
            Subject::Quorum => [Quantity::Role, Quantity::Controller].map(|it| candidates.views(it)).concat(),
            Subject::Group(_) => candidates.of_group(),
            _ => candidates.of_partition(),
        };
        variables
            .retain(|variable| variable.quantity != Quantity::HighWatermark || wording.shows_watermark());
        Table { follows_records: variables.iter().any(|variable| variable.is_offset()), variables }
    }

    /// The shown variables that an event changes.
    pub(super) fn changed_by(&self, event: &Event) -> Vec<Variable> {
        event
            .changes
            .iter()
            .map(|change| change.0)
            .filter(|variable| self.variables.contains(variable))
            .collect()
    }

    pub(super) fn headings(&self, wording: Wording<'_>, recording: &Recording) -> Vec<Heading> {
        self.variables.iter().map(|variable| heading(wording, recording.scope.mode, *variable)).collect()
    }

    /// Gives each row its cells.
    pub(super) fn fill(&self, wording: Wording<'_>, recording: &Recording, rows: &mut [Row]) {
        let mut before = &recording.initial;
        for row in rows {
            for &variable in &self.variables {
                let value = row.values.get(variable);
                let is_changed = value != before.get(variable) && *value != Value::Absent;
                let reason = if is_changed { reason(recording, variable, row.at.event) } else { None };
                let text = match (before.get(variable), value) {
                    (Value::Partitions(owned), Value::Absent) if !owned.is_empty() => {
                        wording.with("value.had", wording.partitions(owned))
                    }
                    _ => text(wording, value),
                };
                row.cells.push(Cell { text, is_changed, reason });
            }
            before = &row.values;
        }
    }
}

struct Candidates<'a> {
    recording: &'a Recording,
    /// The variables that get a new value in the episode.
    changed: Vec<Variable>,
}

impl Candidates<'_> {
    fn has_change(&self, quantity: Quantity) -> bool {
        self.changed.iter().any(|variable| variable.quantity == quantity)
    }

    /// The variables that change, or have a value at the end.
    fn all(&self) -> Vec<Variable> {
        distinct(self.recording.last.iter().map(|entry| entry.0).chain(self.changed.iter().copied()))
    }

    fn leads(&self, node: NodeId) -> bool {
        Lifeline::of(node, &self.recording.last) == Lifeline::Leading
    }

    /// A few views of one quantity. The authority, the leaders and one client are the most telling.
    fn views(&self, quantity: Quantity) -> Vec<Variable> {
        let mut views = self.all();
        views.retain(|variable| variable.quantity == quantity);
        let client = views
            .iter()
            .filter(|view| self.changed.contains(view))
            .find_map(|view| view.node.filter(|node| node.is_client()));
        if quantity == Quantity::Leader {
            views.retain(|view| view.node == client || view.node.is_none_or(|node| !node.is_client()));
        }
        views.order_by(|view| {
            let is_telling = view.node == client || view.node.is_none_or(|node| self.leads(node));
            (!is_telling, !self.changed.contains(view), view.node)
        });
        distinct(views.into_iter().take(MAX_NODES))
    }

    fn of_group(&self) -> Vec<Variable> {
        let mut variables = self.all();
        variables.retain(|variable| {
            variable.node.is_none()
                && (variable.quantity == Quantity::GroupState || self.changed.contains(variable))
        });
        [variables, self.views(Quantity::Partitions)].concat()
    }

    fn of_partition(&self) -> Vec<Variable> {
        let isr = Variable::official(Quantity::Isr);
        let has_election =
            self.recording.notes().any(|note| matches!(note, Note::RaftElectionStarted { .. }));
        if has_election || self.changed.contains(&Variable::official(Quantity::Leader)) {
            let isr = Vec::from_iter(self.all().contains(&isr).then_some(isr));
            return [self.views(Quantity::Role), self.views(Quantity::Leader), isr].concat();
        }
        let mut variables = self.changed.clone();
        variables.retain(|variable| matches!(variable.quantity, Quantity::Role | Quantity::Leader));
        variables.truncate(MAX_LOGS);
        if !self.changed.contains(&isr)
            && (self.has_change(Quantity::LogEnd) || self.has_change(Quantity::HighWatermark))
        {
            let offsets = self.offsets(variables.is_empty());
            return [variables, offsets].concat();
        }
        if variables.is_empty() && !self.changed.contains(&isr) {
            variables = [self.views(Quantity::Role), self.views(Quantity::Leader)].concat();
        }
        let batches =
            self.recording.notes().filter(|note| matches!(note, Note::RecordsAppended { .. })).count();
        let follows_records = variables.is_empty() && (1..=MAX_FOLLOWED_BATCHES).contains(&batches);
        variables.extend(
            self.views(Quantity::Isr).into_iter().filter(|view| *view == isr || self.changed.contains(view)),
        );
        if follows_records {
            variables.extend(self.offsets(false));
        }
        variables
    }

    /// The offsets of the leader and of the followers that are furthest behind. Without details, they are only each
    /// log's end and the leader's high watermark.
    fn offsets(&self, has_details: bool) -> Vec<Variable> {
        let mut variables = self.all();
        variables.retain(|variable| variable.is_offset());
        let mut replicas = distinct(variables.iter().filter_map(|variable| variable.node));
        replicas.order_by(|&node| {
            let ends = [&self.recording.last, &self.recording.initial].map(|values| {
                if let Value::Number(end) = values.get(Variable::of(node, Quantity::LogEnd)) {
                    *end
                } else {
                    0
                }
            });
            (!self.leads(node), ends, node)
        });
        replicas.truncate(MAX_LOGS);
        let is_of_leader = |variable: &Variable| variable.node.is_some_and(|node| self.leads(node));
        variables.retain(|variable| match variable.quantity {
            _ if variable.node.is_none_or(|node| !replicas.contains(&node)) => false,
            Quantity::FollowerEnd(follower) => has_details && replicas.contains(&follower),
            Quantity::HighWatermark => has_details || is_of_leader(variable),
            _ => true,
        });
        variables.order_by(|variable| (!is_of_leader(variable), *variable));
        variables
    }
}

fn heading(wording: Wording<'_>, mode: Mode, variable: Variable) -> Heading {
    let holder = match variable.node {
        Some(node) => wording.node(node),
        None if mode == Mode::ZooKeeper => "ZooKeeper".to_owned(),
        None => wording.stage.text("controller"),
    };
    let knows = wording.fill("table.knows", &[("node", kraftscope_words::capital(&holder))]);
    let of_group = wording.text("table.group");
    let (group, title) = match variable.quantity {
        Quantity::Role | Quantity::Health => (wording.text("table.role"), holder),
        Quantity::Leader | Quantity::AdvertisedLeader => (wording.text("table.leader"), holder),
        Quantity::Isr => ("ISR".to_owned(), holder),
        Quantity::LogEnd => (knows, "LEO".to_owned()),
        Quantity::FollowerEnd(follower) => (knows, wording.with("table.remote", follower.number())),
        Quantity::HighWatermark => (knows, "HW".to_owned()),
        Quantity::Controller => (wording.text("table.controller"), holder),
        Quantity::Coordinator => (of_group, wording.stage.text("group.coordinator")),
        Quantity::GroupState => (of_group, wording.text("table.state")),
        Quantity::Generation => (of_group, wording.text("table.generation")),
        Quantity::GroupEpoch => (of_group, wording.text("table.epoch")),
        Quantity::Partitions => (wording.text("table.owned"), holder),
    };
    Heading { variable, group, title }
}

fn text(wording: Wording<'_>, value: &Value) -> String {
    match value {
        Value::Absent | Value::Health(_) => "–".to_owned(),
        Value::Number(number) => number.to_string(),
        Value::Node(Some(node)) => node.number().to_string(),
        Value::Nodes(nodes) if !nodes.is_empty() => wording.stage.words.nodes(nodes),
        Value::Node(None) | Value::Nodes(_) => wording.text("value.none"),
        Value::Role(role) => {
            wording.fill("value.role", &[("n", role.epoch.to_string()), ("role", role_text(wording, *role))])
        }
        Value::State(state) => (*state).to_owned(),
        Value::Partitions(partitions) => wording.partitions(partitions),
    }
}

fn role_text(wording: Wording<'_>, role: Role) -> String {
    let key = match role.kind {
        QuorumRole::Leader if role.is_active => "active",
        QuorumRole::Leader => "leader",
        QuorumRole::Follower => "follows",
        QuorumRole::Unattached if role.supports.is_some() => "voted",
        QuorumRole::Unattached => "no-leader",
        QuorumRole::Prospective => "prospective",
        QuorumRole::Candidate => "candidate",
        QuorumRole::Resigned => "resigned",
        QuorumRole::Observer => "observer",
        QuorumRole::Halted => "halted",
    };
    wording.stage.count(key, role.supports.map_or(0, NodeId::number))
}

/// The note behind the last change of a variable up to this event: the decision, or else any note of the change.
fn reason(recording: &Recording, variable: Variable, until: StepId) -> Option<NoteLog> {
    let events = &recording.events;
    let changed = events[..events.partition_point(|event| event.at.event <= until)]
        .iter()
        .rposition(|event| event.changes(variable))?;
    let find = |event: &Event, is_wanted: &dyn Fn(&Note) -> bool| {
        let note = *event.notes.iter().rfind(|note| is_wanted(note))?;
        Some(NoteLog { event: event.at.event, time: event.at.time, node: event.node, note })
    };
    let (_, value) = events[changed].changes.iter().find(|change| change.0 == variable)?;
    let decision = |event| find(event, &|note| decides(note, variable.quantity, value));
    let own = || {
        find(&events[changed], &|note| Clue::of(note).is_some()).or_else(|| find(&events[changed], &|_| true))
    };
    // In ZooKeeper mode, the controller reports a decision once ZooKeeper has stored it.
    if variable.node.is_none() {
        return events[changed..].iter().find_map(decision).or_else(own);
    }
    events[..=changed].iter().rev().find_map(decision).or_else(own)
}

fn decides(note: &Note, quantity: Quantity, value: &Value) -> bool {
    match (*note, quantity, value) {
        (
            Note::HighWatermarkAdvanced { from, .. } | Note::RaftCommitted { from, .. },
            Quantity::HighWatermark,
            Value::Number(offset),
        ) => from.0 < *offset,
        (
            Note::RecordsAppended { base, count, .. },
            Quantity::LogEnd | Quantity::FollowerEnd(_),
            Value::Number(end),
        ) => base.plus(count.into()).0 == *end,
        (Note::LogTruncated { to, .. }, Quantity::LogEnd, Value::Number(end)) => to.0 == *end,
        (Note::LeaderElected { leader, .. }, Quantity::Leader, Value::Node(known)) => *known == Some(leader),
        (
            Note::IsrChanged { new, .. } | Note::LeaderElected { isr: new, .. },
            Quantity::Isr,
            Value::Nodes(isr),
        ) => new.same_members(isr),
        (
            Note::BecameQuorumLeader { epoch, .. } | Note::RaftLeaderElected { epoch, .. },
            _,
            Value::Role(role),
        ) => role.kind == QuorumRole::Follower && role.epoch == epoch,
        (Note::PartitionLeaderless { .. }, Quantity::Leader, Value::Node(None))
        | (Note::RaftLeaderElected { .. }, Quantity::Leader, Value::Node(Some(_)))
        | (Note::SessionExpired { .. }, Quantity::Controller, Value::Node(None))
        | (Note::ControllerElected { .. }, Quantity::Controller, Value::Node(Some(_))) => true,
        _ => false,
    }
}
