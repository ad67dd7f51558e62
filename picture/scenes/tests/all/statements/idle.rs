//! The conditions of idle captions. The captions come from the states, so these look at what happened to records.

use super::Moment;
use kraftscope_core::account::working_controller;
use kraftscope_core::beats::{Beat, Kind, Subject};
use kraftscope_core::history::{History, NoteLog};
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::Health;
use test_support::sentences::Sentence;

/// The precision of an idle caption.
const EDGE: Span = Span::millis(500);

pub(super) fn notes(history: &History, beat: &Beat) -> Vec<NoteLog> {
    if beat.kind != Kind::Idle {
        return Vec::new();
    }
    let all = history.notes(history.first_note(beat.from.event)..history.first_note(beat.to.event));
    all.filter(|log| beat.from.time + EDGE < log.time && log.time + EDGE < beat.to.time).copied().collect()
}

/// The longest time in which one client got no acknowledgement from the partition, or no records.
fn longest_pause(Moment { beat, after, notes, .. }: &Moment, is_of_writes: bool) -> Span {
    let is_progress = |log: &&NoteLog| match log.note {
        Note::ProduceAcknowledged { partition, .. } => is_of_writes && partition == after.partition,
        Note::RecordsConsumed { partition, .. } => !is_of_writes && partition == after.partition,
        _ => false,
    };
    let pause = |client: NodeId| {
        let own = notes.iter().filter(is_progress).filter(|log| log.node == Some(client)).map(|log| log.time);
        let times: Vec<Time> = [beat.from.time].into_iter().chain(own).chain([beat.to.time]).collect();
        times.windows(2).map(|pair| pair[1].since(pair[0])).max()
    };
    let longest = if is_of_writes {
        after.view.producers.iter().filter_map(|it| pause(it.id)).max()
    } else {
        after.view.consumers.iter().filter_map(|it| pause(it.id)).max()
    };
    longest.unwrap_or(beat.to.time.since(beat.from.time))
}

pub(super) fn holds(key: &str, _: &Sentence, moment: &Moment) -> Option<bool> {
    let Moment { beat, before, after, .. } = moment;
    let length = beat.to.time.since(beat.from.time);
    Some(match key {
        "idle" => length > Span::ZERO,
        "idle.blocked" => before.view.links.iter().any(|link| link.cut),
        "idle.heartbeats" => after.view.brokers.iter().any(|it| it.health == Health::Up),
        "idle.fetches" if beat.subject == Subject::Quorum => {
            before.view.controllers.iter().any(|it| before.is(it.id, "Leader"))
        }
        "idle.fetches" => after.row().leader.is_some_and(|leader| after.is_up(leader)),
        "idle.raft" => {
            [before, after].iter().any(|truth| truth.row().replicas.iter().any(|it| truth.is(it, "Leader")))
        }
        "idle.records" => {
            after.row().copies.iter().any(|it| it.log.hw > before.log(it.broker).hw)
                || after.view.consumers.iter().any(|it| it.consumed > before.consumer(it.id).consumed)
        }
        "idle.no-controller" => [before, after].iter().any(|truth| working_controller(&truth.sim).is_none()),
        "idle.stale" => {
            after.row().replicas.iter().any(|old| after.is(old, "Leader") && after.row().leader != Some(old))
        }
        "idle.rejected" => {
            let row = after.row();
            let is_short =
                row.copies.iter().any(|it| after.is(it.broker, "Leader") && it.isr.len() < row.min_isr);
            is_short && longest_pause(moment, true) == length
        }
        "idle.writes" => longest_pause(moment, true) == length,
        "idle.reads" => longest_pause(moment, false) == length,
        "idle.writes.partly" => longest_pause(moment, true) > EDGE,
        "idle.reads.partly" => longest_pause(moment, false) > EDGE,
        _ => return None,
    })
}
