//! Turns the facts of a beat into a script.

use super::{Callout, Highlight, Message, Phase, Script, Target, Token, Track};
use crate::arrow::{Arrow, ArrowId};
use crate::picture::Paint;
use crate::picture::place::{Place, Records, Replica};
use crate::state::network;
use crate::{Machine, Snapshot, Stage, wire};
use kraftscope_core::beats::{Beat, Fact, Kind, Part, Subject};
use kraftscope_core::explain::partition_of;
use kraftscope_core::id::{NodeId, NodeKind, Offset, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::view::{CellView, ClusterView, Health, PartitionView, ReplicaView};
use kraftscope_words::{Sign, caption};

/// A script in the making.
pub(super) struct Writer<'w> {
    pub(super) stage: &'w Stage<'w>,
    pub(super) beat: &'w Beat,
    pub(super) before: &'w ClusterView,
    pub(super) after: &'w ClusterView,
    /// The machines before the beat.
    pub(super) machines: &'w [Machine],
    /// The key and the partition of the note that is being written.
    fact: Option<(&'static str, TopicPartition)>,

    pub(super) script: Script,
}

impl Script {
    pub(crate) fn of(stage: &Stage<'_>, beat: &Beat, before: &Snapshot, after: &Snapshot) -> Script {
        match after.belief() {
            Some(belief) => Script::seen_by(belief, stage, beat, before, after),
            None => Script::whole(stage, beat, before, after),
        }
    }

    /// The script of all facts of a beat.
    pub(super) fn whole(stage: &Stage<'_>, beat: &Beat, before: &Snapshot, after: &Snapshot) -> Script {
        let mut writer = Writer {
            stage,
            beat,
            before: &before.view,
            after: &after.view,
            machines: &before.machines,
            fact: None,
            script: Script::default(),
        };
        writer.script.metadata = before.metadata.clone().zip(after.metadata.clone());
        writer.script.split = caption::Sides::of_beat(beat)
            .map(|_| Callout::new(Place::Scene, stage.text("sides"), Paint::Bad));
        if let Some(text) = caption::site_label(&stage.words, beat) {
            let tone = if matches!(beat.kind, Kind::Heal | Kind::Start) { Paint::Ok } else { Paint::Bad };
            writer.label(Place::Scene, text, tone);
        }
        // Every fact of a beat is drawn, also one that another outranks in the caption.
        let others = beat.parts.iter().filter(|part| part.kind.is_some_and(|kind| kind != beat.kind));
        // The parts of a loss are not events.
        if beat.kind == Kind::Loss {
            writer.loss();
            return writer.script;
        }
        for part in beat.main().chain(others) {
            let first_message = writer.script.messages.len();
            writer.write(part);
            writer.identify_messages(part, first_message);
        }
        writer.announce_metadata(&after.machines);
        writer.point_out_wire();
        writer.name_missed_brokers();
        writer.count_ballots();
        writer.name_record(&after.machines);
        let mut script = writer.script;
        let subjects = script.labels().into_iter().map(|callout| callout.subject).collect::<Vec<_>>();
        let ends = script.messages.iter().flat_map(|message| [message.trip.from, message.trip.to]);
        let shown = subjects.into_iter().chain(ends).filter_map(Place::node);
        for node in shown.chain(beat.main().flat_map(actors)) {
            if !script.cast.contains(&node) {
                script.cast.push(node);
            }
        }
        script
    }
}

/// The processes that a fact involves, whether or not they have a label.
fn actors(part: &Part) -> impl Iterator<Item = NodeId> {
    let reader = match part.note() {
        Some(Note::RemoteSegmentRead { consumer, .. } | Note::RemoteReadTimedOut { consumer, .. }) => {
            Some(consumer)
        }
        _ => None,
    };
    [part.node, part.via.map(|via| via.from), reader].into_iter().flatten()
}

pub(super) fn row(view: &ClusterView, partition: TopicPartition) -> Option<&PartitionView> {
    view.partitions.iter().find(|row| row.partition == partition)
}

pub(super) fn copy(view: &ClusterView, replica: Replica) -> Option<&ReplicaView> {
    row(view, replica.partition)?.copies.iter().find(|copy| copy.broker == replica.broker)
}

pub(super) fn cell(view: &ClusterView, replica: Replica, offset: Offset) -> Option<&CellView> {
    copy(view, replica)?.log.cells.iter().find(|cell| cell.offset == offset)
}

impl Writer<'_> {
    fn write(&mut self, part: &Part) {
        self.fact = part.note().and_then(|note| Some((note.row().key, partition_of(&note)?)));
        self.script.partitions.extend(self.partition());
        let note = match part.fact {
            Fact::Action(action) => return self.action(part, action),
            Fact::Note(note) => note,
        };
        let node = part.node.unwrap_or_default();
        let is_written = self.fault(note)
            || self.metadata(part, node, note)
            || self.records(part, node, note)
            || self.read_check(part, node, note)
            || self.membership(part, node, note)
            || self.election(part, node, note)
            || self.group(part, node, note)
            || self.log(part, node, note)
            || self.tier(node, note);
        if !is_written {
            self.remark(node, note);
        }
    }

    /// Labels the process at which something happened that has no choreography of its own.
    fn remark(&mut self, node: NodeId, note: Note) {
        let is_routine = matches!(
            note,
            Note::TopicCreated { .. }
                | Note::PartitionsAdded { .. }
                | Note::ReassignmentBegan { .. }
                | Note::ReassignmentCompleted { .. }
                | Note::TransactionDecided { commit: true, .. }
                | Note::ManualCommitRequested { .. }
                | Note::OffsetsReset { .. }
                | Note::PositionReset { .. }
                | Note::StaticMemberReplaced { .. }
                | Note::VotersCommitted { .. }
                | Note::SnapshotDownloaded { .. }
                | Note::CoordinatorLoaded { .. }
        );
        let has_one_disk = |machine: &Machine| machine.node == node && machine.directories.len() == 1;
        let text = match note {
            Note::LogDirOffline { full: true, .. } if self.machines.iter().any(has_one_disk) => {
                self.stage.text("disk-full")
            }
            _ => caption::label(&self.stage.words, &note).unwrap_or_default(),
        };
        let tone = if is_routine { Paint::Blue } else { Paint::Bad };
        let subject = match note {
            // The note is made where a message is sent, which can be its other end.
            Note::QueueBuiltUp { node, .. } => node.into(),
            Note::OffsetsReset { partition, .. } => Place::Partition(partition),
            Note::ControllerRefused { controller, epoch, .. } => {
                let order =
                    Message::new(Place::controller(controller), node, Phase::Incoming, Paint::Bad, "");
                self.ask(order, self.stage.count("stale-order", epoch));
                node.into()
            }
            _ => self.place(node),
        };
        self.mark(subject, text, tone);
    }

    /// Says how to find the messages of a fact in the run.
    fn identify_messages(&mut self, part: &Part, first_message: usize) {
        let is_ballot = caption::Ballot::of(part).is_some();
        for (index, message) in self.script.messages.iter_mut().enumerate().skip(first_message) {
            message.arrow = Arrow::of(message, part);
            // A voter's label gives its reason, which is not in its response.
            let is_reason = is_ballot && message.trip.from.node() == part.node;
            if let Some(label) = &mut message.label
                && message.arrow.is_some()
                && !is_reason
            {
                label.arrow = Some(ArrowId::new(index));
            }
        }
    }

    /// The partition of the fact that is being written.
    pub(super) fn partition(&self) -> Option<TopicPartition> {
        self.fact.map(|(_, partition)| partition)
    }

    /// A broker's replica of that partition, or else the process itself.
    pub(super) fn place(&self, node: NodeId) -> Place {
        match self.partition() {
            Some(partition) if node.kind() == NodeKind::Broker => Place::replica(partition, node),
            _ => node.into(),
        }
    }

    pub(super) fn hides(&self, sign: Sign) -> bool {
        self.stage.hidden.contains(&sign)
    }

    /// Whether the scene is about the control plane too, and the lesson has introduced it.
    pub(super) fn has_control_plane(&self) -> bool {
        match self.stage.subject {
            Subject::Cluster | Subject::Quorum | Subject::Metadata => true,
            Subject::Partition(_) => !self.hides(Sign::Controller) && !self.stage.is_raft_group(),
            Subject::Voters(_) | Subject::Log(_) | Subject::Logs | Subject::Group(_) => false,
        }
    }

    pub(super) fn add(&mut self, callout: Callout) {
        let callout = self.complete(callout);
        self.script.callouts.extend(callout);
    }

    /// Adapts a label to the stage, and notes which fact it reports.
    fn complete(&self, mut callout: Callout) -> Option<Callout> {
        if callout.text.is_empty() {
            return None;
        }
        // A lesson that hides the brokers has not introduced any server yet.
        if self.hides(Sign::Brokers) && callout.subject.node().is_some_and(|node| !node.is_client()) {
            callout.subject = callout.subject.partition().map_or(Place::Scene, Place::Partition);
        }
        callout.text = self.stage.viewer.rename(&self.stage.words, &callout.text);
        callout.fact = self.fact;
        callout.rank = self.script.callouts.len() + self.script.messages.len();
        Some(callout)
    }

    pub(super) fn label(&mut self, subject: impl Into<Place>, text: String, tone: Paint) {
        self.add(Callout::new(subject, text, tone));
    }

    pub(super) fn highlight(&mut self, target: Target, tone: Paint) {
        self.script.highlights.push(Highlight { target, tone });
    }

    /// Frames something and labels it.
    pub(super) fn mark(&mut self, subject: impl Into<Place>, text: String, tone: Paint) {
        let subject = subject.into();
        self.highlight(Target::Place(subject), tone);
        self.label(subject, text, tone);
    }

    /// Frames some records, and labels their replica.
    pub(super) fn mark_records(&mut self, records: Records, text: String, tone: Paint) {
        self.highlight(Target::Records(records), tone);
        self.label(records.replica, text, tone);
    }

    /// Adds a message without words.
    pub(super) fn send(&mut self, mut message: Message) {
        if message.phase.is_outgoing()
            && let Some((from, to)) = message.trip.from.node().zip(message.trip.to.node())
        {
            message.is_lost = network::is_cut(self.after, from, to) || self.is_down(to);
        }
        message.has_left = !message.phase.is_outgoing() && self.has_failed(message.trip.from);
        self.script.messages.push(message);
    }

    /// Adds a message with this label.
    pub(super) fn say(&mut self, mut message: Message, label: Callout) {
        message.label = self.complete(Callout { phase: message.phase, ..label });
        self.send(message);
    }

    /// Adds an answer or a command.
    pub(super) fn announce(&mut self, message: Message, text: String) {
        let label = Callout::new(message.trip.from, text, message.tone);
        self.say(message, label);
    }

    /// The same for a question.
    pub(super) fn ask(&mut self, mut message: Message, text: String) {
        // It was answered before its receiver failed, and only the response is still on its way.
        if message.phase == Phase::Request && self.has_failed(message.trip.to) {
            return;
        }
        if message.token == Token::Plain && message.trip.track == Track::Request {
            message.token = Token::Question;
        }
        let label = Callout::new(message.trip.from, text, message.tone).outlined();
        self.say(message, label);
    }

    /// Whether a process is down or frozen throughout the beat.
    pub(super) fn has_failed(&self, place: Place) -> bool {
        place
            .node()
            .is_some_and(|node| wire::has_failed(self.before, node) && wire::has_failed(self.after, node))
    }

    pub(super) fn is_down(&self, node: NodeId) -> bool {
        let controllers = self.after.controllers.iter().map(|controller| (controller.id, controller.health));
        let brokers = self.after.brokers.iter().map(|broker| (broker.id, broker.health));
        controllers.chain(brokers).any(|server| server == (node, Health::Down))
    }
}
