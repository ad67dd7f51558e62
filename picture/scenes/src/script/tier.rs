//! The choreography of tiered storage: uploads, deletions in both tiers, remote reads and a follower's bootstrap.

use super::writer::Writer;
use super::{Callout, Highlight, Load, Message, Phase, Target, Token};
use crate::picture::Paint;
use crate::picture::icons::ENVELOPE;
use crate::picture::place::{Place, Records, Replica};
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::view::StoreCondition;
use kraftscope_core::wire::Api;
use kraftscope_words::caption;

impl Writer<'_> {
    pub(super) fn tier(&mut self, node: NodeId, note: Note) -> bool {
        let Some(partition) = self.partition() else { return false };
        let replica = Replica { partition, broker: node };
        let text = caption::label(&self.stage.words, &note).unwrap_or_default();
        let upload = Message::new(replica, Place::Store, Phase::Incoming, Paint::Blue, "");
        let download = Message::new(Place::Store, replica, Phase::Incoming, Paint::Blue, "").responding();
        match note {
            Note::SegmentUploadStarted { from, to, .. } => {
                self.transfer(upload, replica.records(from, to), text)
            }
            Note::RemoteSegmentRead { from, to, .. } => {
                self.transfer(download, replica.records(from, to), text)
            }
            Note::SegmentUploaded { from, to, .. } => {
                self.mark_remote(replica.records(from, to), text, Paint::Ok)
            }
            Note::SegmentUploadFailed { from, to, .. } => {
                self.mark_remote(replica.records(from, to), text, Paint::Bad)
            }
            Note::LocalSegmentsDeleted { from, to, .. } => {
                self.mark_records(replica.records(from, to), text, Paint::Blue)
            }
            Note::LocalSegmentsKept { from, to, .. } => {
                self.mark_records(replica.records(from, to), text, Paint::Bad)
            }
            Note::RemoteSegmentsDeleted { from, to, .. } => {
                let target = Target::RemoteSegments(replica.records(from, to));
                self.script.warnings.push(Highlight { target, tone: Paint::Bad });
                self.highlight(Target::Place(Place::Store), Paint::Bad);
                self.label(replica, text, Paint::Bad);
            }
            // The follower downloads the state of the last remote segment, but none of its records.
            Note::FollowerBootstrapped { start, offset, .. } => {
                let skipped = replica.records(start, offset);
                self.mark_records(skipped, text, Paint::Blue);
                self.highlight(Target::RemoteSegments(replica.record(skipped.last())), Paint::Blue);
                self.announce(download.with(Token::Icon(ENVELOPE)), self.stage.text("tier.state"));
            }
            Note::BootstrapStarted { leader, fetch_offset, .. } => {
                let leader = Replica { partition, broker: leader };
                self.fetch(replica, leader, fetch_offset, Phase::Request);
                self.announce(
                    Message::new(leader, replica, Phase::Response, Paint::Blue, Api::Fetch.name()),
                    text,
                );
                if self.after.object_store == Some(StoreCondition::Down) {
                    let failure = Message { phase: Phase::Outgoing, tone: Paint::Bad, ..download };
                    self.script.messages.push(Message { is_lost: true, ..failure });
                    self.mark(Place::Store, self.stage.text("tier.no-download"), Paint::Bad);
                }
            }
            _ => return false,
        }
        true
    }

    /// Records that travel to the tier, or from it.
    fn transfer(&mut self, message: Message, records: Records, text: String) {
        let label = Callout::new(records.replica, text, Paint::Blue);
        self.say(message.with(Token::Load(Load::Segment(records))), label);
        self.highlight(Target::Records(records), Paint::Blue);
        self.highlight(Target::RemoteSegments(records), Paint::Blue);
    }

    fn mark_remote(&mut self, records: Records, text: String, tone: Paint) {
        self.highlight(Target::RemoteSegments(records), tone);
        self.label(records.replica, text, tone);
    }
}
