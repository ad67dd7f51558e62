//! The choreography of what a user, a script or chance does, and of the harm that follows.

use super::writer::{Writer, copy, row};
use super::{Callout, Highlight, Message, Phase, Target, Token};
use crate::picture::place::{Place, Replica};
use crate::picture::{Paint, icons};
use crate::state::machine::Machine;
use crate::state::{network, partitions, servers};
use crate::wire;
use kraftscope_core::beats::{Fact, Kind, Part, Subject};
use kraftscope_core::check::InvariantId;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::note::Note;
use kraftscope_core::record::Record;
use kraftscope_core::view::StoreCondition;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::limits::Limit;
use kraftscope_words::caption::distinct;
use kraftscope_words::{actions, caption};

/// The most repaired links that are drawn one by one.
const MAX_REPAIRED_LINKS: usize = 2;

impl Writer<'_> {
    pub(super) fn action(&mut self, part: &Part, action: Action) {
        let stage = self.stage;
        match (part.kind, action, part.node) {
            (Some(Kind::Send), _, Some(node)) if self.beat.kind == Kind::Send => {
                self.mark(node, stage.text("new-record"), Paint::Producer);
            }
            (Some(Kind::Stall), _, Some(node)) => {
                let has_left = self.beat.notes().any(|(_, note)| matches!(note, Note::BatchSent { .. }));
                let producer = self.after.producers.iter().find(|producer| producer.id == node);
                let is_collecting = producer.is_some_and(|it| it.queued > 0 && it.in_flight.is_empty());
                let (key, tone) = match (has_left, is_collecting) {
                    (true, _) => ("stalled.sent", Paint::Bad),
                    (false, true) => ("stalled.unsent", Paint::Producer),
                    (false, false) => ("stalled", Paint::Bad),
                };
                self.mark(node, stage.text(key), tone);
            }
            (_, Action::Isolate(node), _) => self.label(node, stage.text("isolated"), Paint::Bad),
            (_, Action::Rejoin(node), _) => self.mark(node, stage.text("reconnected"), Paint::Ok),
            (_, Action::HealAll, _) => self.heal_all(),
            (_, Action::Configure(Change::ObjectStore(condition)), _) => {
                let tone = if condition == StoreCondition::Up { Paint::Ok } else { Paint::Bad };
                self.mark(Place::Store, actions::label(&stage.words, &action), tone);
            }
            (Some(Kind::Action), _, Some(node)) if action.message().is_some() => {
                self.intercept(part, action, node)
            }
            // The candidate's own request says it.
            (_, Action::Call(_, Command::ElectLeader { .. }), _)
                if stage.is_raft_group()
                    && self
                        .beat
                        .notes()
                        .any(|(_, note)| matches!(note, Note::RaftElectionStarted { .. })) => {}
            (Some(Kind::Action), _, node) if self.beat.sites.is_empty() => self.intervene(action, node),
            _ => {}
        }
    }

    /// The message that an action drops, delays, duplicates or delivers, unless the beat's other facts draw it.
    fn intercept(&mut self, part: &Part, action: Action, receiver: NodeId) {
        let Some(via) = part.via else { return };
        if self.beat.parts.iter().any(|other| other.kind.is_some_and(|kind| kind != Kind::Action)) {
            return;
        }
        let (icon, _, _) = icons::payload(via.api, via.request);
        let (icon, tone) = match action {
            Action::Drop(_) => (icon, Paint::Bad),
            Action::Delay(..) => (icons::CLOCK, Paint::Warning),
            _ => (icon, Paint::Blue),
        };
        // A message that rests on the wire is intercepted where it is drawn.
        let mut resting = wire::flights(self.before, self.stage.subject).into_iter();
        let flight =
            resting.find(|flight| Some(flight.id) == action.message() && wire::is_about_records(flight.api));
        let partition = flight.and_then(|flight| flight.partitions.first().copied());
        self.script.partitions.extend(partition);
        let [from, to] = [via.from, receiver].map(|node| match partition {
            Some(partition) if node.kind() == NodeKind::Broker => Place::replica(partition, node),
            _ => Place::Node(node),
        });
        let mut message = Message::new(from, to, Phase::Incoming, tone, via.api).with(Token::Icon(icon));
        message.is_lost = matches!(action, Action::Drop(_));
        message.is_delayed = matches!(action, Action::Delay(..));
        let text = actions::label(&self.stage.words, &action);
        self.announce(if via.request { message } else { message.responding() }, text);
    }

    fn intervene(&mut self, action: Action, node: Option<NodeId>) {
        let words = &self.stage.words;
        let mut text = actions::label(words, &action);
        if let Some(old) = self.old_value(action) {
            text = self.stage.fill("was", &[("label", text), ("n", old)]);
        }
        let subject = match action {
            // An administrator does this, whichever process the simulator passes it to.
            Action::Call(_, Command::ResetOffsets { .. } | Command::ConfigureTopic { .. }) => Place::Scene,
            Action::Configure(Change::LinkDelay(link, by)) if by.0 > 0 => {
                text = self.stage.fill("slow-link", &[("node", words.node(link.to)), ("by", words.span(by))]);
                self.highlight(Target::Link(link.from, link.to), Paint::Ink);
                link.from.into()
            }
            Action::Call(node, _)
            | Action::FailDisk(node, _)
            | Action::Override(kraftscope_core::rule::Override { node, .. })
            | Action::Configure(Change::Limit(node, ..) | Change::Setting(node, ..)) => node.into(),
            _ => node.map_or(Place::Scene, Place::Node),
        };
        self.mark(subject, text, Paint::Ink);
    }

    /// What a limit or a rate was before this action, without which a reader cannot tell whether it rose or fell.
    fn old_value(&self, action: Action) -> Option<String> {
        match action {
            Action::Configure(Change::Limit(node, limit, _)) if Machine::are_shown(self.beat.subject) => {
                let machine = self.machines.iter().find(|machine| machine.node == node);
                let old = machine.and_then(|machine| machine.limit(limit));
                // A step that had no duration was not infinitely slow.
                if old.is_none() && matches!(limit, Limit::RecordTime | Limit::RequestTime) {
                    return None;
                }
                Some(old.map_or_else(|| self.stage.text("unlimited"), |old| limit.show(old)))
            }
            Action::Call(node, Command::SetRate { .. }) => {
                let producer = self.before.producers.iter().find(|producer| producer.id == node)?;
                (producer.interval.0 > 0).then(|| self.stage.words.span(producer.interval))
            }
            _ => None,
        }
    }

    fn heal_all(&mut self) {
        self.label(Place::Scene, self.stage.text("healed"), Paint::Ok);
        let broken = self.before.links.iter().filter(|link| link.cut || link.loss > 0);
        for node in distinct(broken.clone().map(|link| link.from)) {
            if network::is_isolated(self.before, node) {
                self.mark(node, self.stage.text("reconnected"), Paint::Ok);
            }
        }
        let pairs = distinct(broken.map(|link| (link.from.min(link.to), link.from.max(link.to))));
        if pairs.len() <= MAX_REPAIRED_LINKS {
            for (a, b) in pairs {
                self.highlight(Target::Link(a, b), Paint::Ok);
            }
        }
    }

    fn has_action(&self, is_wanted: impl Fn(Action) -> bool) -> bool {
        self.beat.parts.iter().any(|part| matches!(part.fact, Fact::Action(action) if is_wanted(action)))
    }

    pub(super) fn fault(&mut self, note: Note) -> bool {
        match note {
            Note::Crashed { node, lost } => self.crash(node, lost > 0),
            Note::DiskReplaced { node, .. } | Note::LogDirReplaced { node, .. } => {
                self.change_health(node, "disk-lost", Paint::Bad);
                self.lose_records(node, "on-old-disk", "on-old-disk.lost");
            }
            Note::Starting { node, .. } => {
                let mut notes = self.beat.notes();
                if notes.any(|(_, note)| matches!(note, Note::LogsRecovering { node: at, .. } if at == node))
                {
                    self.change_health(node, "checks-logs", Paint::Warning);
                } else {
                    self.change_health(node, "starting", Paint::Ok);
                }
            }
            Note::Started { node } => self.change_health(node, "started", Paint::Ok),
            Note::Paused { node } => self.change_health(node, "froze", Paint::Quiet),
            Note::Resumed { node } => self.change_health(node, "resumed", Paint::Ok),
            Note::LinkCut { from, to } => self.change_link(from, to, true),
            Note::LinkHealed { from, to } => self.change_link(from, to, false),
            Note::InvariantBroken { .. } => self.violation(note),
            _ => return false,
        }
        true
    }

    fn change_health(&mut self, node: NodeId, key: &str, tone: Paint) {
        // The Cluster scene draws a site as a whole, so the site's label is enough.
        if self.stage.subject == Subject::Cluster && !self.beat.sites.is_empty() {
            self.highlight(Target::Place(node.into()), tone);
        } else {
            self.mark(node, self.stage.text(key), tone);
        }
    }

    fn crash(&mut self, node: NodeId, has_lost_records: bool) {
        if self.has_action(
            |action| matches!(action, Action::ReplaceDisk(at) | Action::ReplaceDir(at, _) if at == node),
        ) {
            return;
        }
        let is_power_cut = self.has_action(
            |action| matches!(action, Action::Crash(at, loss) if at == node && loss != Loss::Nothing),
        );
        if has_lost_records || is_power_cut {
            self.change_health(node, "power-lost", Paint::Bad);
            self.lose_records(node, "unflushed", "unflushed.lost");
        } else {
            self.change_health(node, "crashed", Paint::Bad);
        }
    }

    /// Opens the rows in which a failed process has left messages.
    pub(super) fn point_out_wire(&mut self) {
        if !matches!(self.beat.kind, Kind::Crash | Kind::Pause) {
            return;
        }
        let subject = self.stage.subject;
        self.script
            .partitions
            .extend(wire::flights(self.after, subject).iter().filter_map(|it| it.partitions.first()));
    }

    /// Names the brokers that miss messages which are dropped together, in a scene that may not draw them.
    pub(super) fn name_missed_brokers(&mut self) {
        let drops = self.beat.main().filter(|part| matches!(part.fact, Fact::Action(Action::Drop(_))));
        let receivers: Vec<NodeId> = drops.filter_map(|part| part.node).collect();
        let brokers = distinct(receivers.iter().copied().filter(|node| node.kind() == NodeKind::Broker));
        let are_drawn =
            matches!(self.stage.subject, Subject::Cluster | Subject::Partition(_) | Subject::Voters(_));
        if receivers.len() > 1 && !brokers.is_empty() && !are_drawn {
            let words = self.stage.words;
            self.label(Place::Scene, words.tell("wire.missed", &[("who", words.list(&brokers))]), Paint::Bad);
        }
    }

    fn change_link(&mut self, from: NodeId, to: NodeId, is_cut: bool) {
        let is_part_of_more = self
            .has_action(|action| matches!(action, Action::Isolate(_) | Action::Rejoin(_) | Action::HealAll));
        if is_part_of_more || self.script.split.is_some() || !self.beat.sites.is_empty() {
            return;
        }
        for end in [from, to] {
            if is_cut {
                self.label(end, self.stage.text("cut"), Paint::Bad);
            } else {
                self.label(end, self.stage.text("link-repaired"), Paint::Ok);
            }
        }
        if !is_cut {
            self.highlight(Target::Link(from.min(to), from.max(to)), Paint::Ok);
        }
    }

    /// Frames the records that a broker is about to lose, and then shows them as removed.
    fn lose_records(&mut self, broker: NodeId, warning_key: &str, loss_key: &str) {
        for row in self.stage.subject.partitions(self.before) {
            let replica = Replica { partition: row.partition, broker };
            let end = |view| copy(view, replica).map(|copy| copy.log.end).unwrap_or_default();
            let records = replica.records(end(self.after), end(self.before));
            if records.from >= records.to {
                continue;
            }
            self.script.warnings.push(Highlight { target: Target::Records(records), tone: Paint::Warning });
            let warning = Callout::new(replica, self.stage.text(warning_key), Paint::Warning);
            self.add(Callout { phase: Phase::Warning, ..warning });
            self.remove(records, self.stage.text(loss_key));
        }
    }

    /// Names the lost records, and frames the copies that a former leader still has.
    pub(super) fn loss(&mut self) {
        let mut total = 0;
        let mut name = String::new();
        for part in self.beat.main() {
            let Some(Note::ProduceFailed { partition, first, count, .. }) = part.note() else { continue };
            total += count;
            self.script.partitions.push(partition);
            let is_lost = |record: Record| {
                Some(record.producer) == part.node && (first..first + count).contains(&record.value)
            };
            for copy in row(self.after, partition).into_iter().flat_map(|row| &row.copies) {
                for cell in copy.log.cells.iter().filter(|cell| cell.record.is_some_and(is_lost)) {
                    name = partitions::record_name(self.stage, cell);
                    let records = Replica { partition, broker: copy.broker }.record(cell.offset);
                    self.highlight(Target::Records(records), Paint::Bad);
                }
            }
        }
        let text = if total == 1 && !name.is_empty() {
            self.stage.count("loss.named", name)
        } else {
            self.stage.count("loss", total)
        };
        self.label(Place::Scene, text, Paint::Bad);
    }

    /// Says what harm was done, and frames the record that it is about.
    fn violation(&mut self, note: Note) {
        let Note::InvariantBroken { partition, node, offset, .. } = note else { return };
        // One fault often violates several invariants. The loss of a named record says most.
        let all = self
            .beat
            .notes()
            .map(|(_, note)| note)
            .filter(|note| matches!(note, Note::InvariantBroken { .. }));
        if all.min_by_key(|note| self.lost_records(*note).is_none()).is_some_and(|chosen| chosen != note) {
            return;
        }
        let loss = self.lost_records(note);
        let names_records = loss.is_some();
        if names_records || self.stage.names_internals() {
            let text = loss.or_else(|| caption::label(&self.stage.words, &note));
            self.label(Place::Scene, text.unwrap_or_default(), Paint::Bad);
        }
        let is_in_zookeeper =
            self.beat.main().any(|part| part.node.is_some_and(|at| at.kind() == NodeKind::ZooKeeper));
        if is_in_zookeeper && let Some(stale) = servers::stale_controller(self.after) {
            let write = Message::new(
                Place::controller(stale.id),
                Place::ZooKeeper,
                Phase::Incoming,
                Paint::Bad,
                "SetData",
            );
            self.ask(write, self.stage.text("stale-write"));
        }
        // The label names lost records, and one frame would single out the first of them.
        if names_records {
            return;
        }
        let Some(row) = partition.and_then(|partition| row(self.after, partition)) else { return };
        let broker = node.filter(|node| row.replicas.contains(*node)).or(row.shown().map(|copy| copy.broker));
        if let Some((broker, offset)) = broker.zip(offset) {
            self.highlight(
                Target::Records(Replica { partition: row.partition, broker }.record(offset)),
                Paint::Bad,
            );
        }
    }

    /// Names the committed records whose loss a violation reports.
    fn lost_records(&self, note: Note) -> Option<String> {
        let Note::InvariantBroken { invariant, partition, offset, .. } = note else { return None };
        if ![InvariantId::C1 as u8, InvariantId::S11 as u8].contains(&invariant) {
            return None;
        }
        let cells = row(self.before, partition?)?.copies.iter().flat_map(|copy| &copy.log.cells);
        let committed = |offset| cells.clone().find(|cell| cell.offset == offset && cell.ever_committed);
        let name = partitions::record_name(self.stage, committed(offset?)?);
        if name.is_empty() {
            return None;
        }
        let key = if committed(offset?.next()).is_some() { "gone.several" } else { "gone" };
        Some(self.stage.count(key, name))
    }
}
