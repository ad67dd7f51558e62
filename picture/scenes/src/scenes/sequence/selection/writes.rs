//! Follows each write that a fault holds up to its end, and shows every duplicate.

use super::Selection;
use crate::sequence::marks;
use crate::sequence::recording::{Event, LONG_WAIT, Recording};
use kraftscope_core::account::Batch;
use kraftscope_core::wire::Message;

impl Selection<'_> {
    pub(super) fn follow_writes(&mut self) {
        let recording = self.recording;
        for batch in &recording.batches {
            let append = batch.append.map(|log| recording.index_of(log.event));
            let is_shown = append.is_some_and(|append| self.choices[append].is_shown);
            // A table with offsets follows every write already.
            let is_followed = !self.table.follows_records
                && ((is_shown && is_delayed(recording, batch)) || is_interrupted(recording, batch));
            if let Some((index, log)) = append.zip(batch.append) {
                // A request that was queued is appended without an arrow.
                let is_deferred = is_shown
                    && !matches!(recording.events[index].message(), Some(Message::ProduceRequest(_)));
                if is_followed || is_deferred || batch.original.is_some() {
                    let mark = marks::append(self.wording, recording, index, batch);
                    self.choices[index].is_shown = true;
                    self.choices[index].note_marks.push((log.note, mark));
                    self.show_exchange(index, batch);
                }
            }
            if is_followed {
                self.follow(batch);
            }
        }
    }

    fn follow(&mut self, batch: &Batch) {
        let recording = self.recording;
        for &copy in &batch.copies {
            self.choices[recording.index_of(copy)].is_shown = true;
        }
        if let Some(log) = batch.commit {
            let index = recording.index_of(log.event);
            let mark = marks::write_commit(self.wording, recording, index, batch);
            self.choices[index].note_marks.push((log.note, mark));
            self.justify_commit(index);
        }
        self.show_acknowledgement(batch);
    }

    /// Shows the request that led to an append, which may have been queued, and its response.
    fn show_exchange(&mut self, append: usize, batch: &Batch) {
        let Recording { events, scope, .. } = self.recording;
        let record = batch.records[0];
        let is_request = |event: &Event| {
            let Some(Message::ProduceRequest(request)) = event.message() else { return false };
            let first =
                request.batches.iter().find(|it| scope.is(it.partition)).and_then(|it| it.records.first());
            event.node == events[append].node
                && event.transfer.as_ref().is_some_and(|transfer| transfer.delivery().is_some())
                && first.is_some_and(|first| (first.producer, first.value) == (record.producer, record.value))
        };
        if let Some(request) = events[..=append].iter().rposition(is_request) {
            self.choices[request].is_shown = true;
        }
        self.show_acknowledgement(batch);
    }

    fn show_acknowledgement(&mut self, batch: &Batch) {
        let recording = self.recording;
        if let Some(event) = batch.acknowledgement {
            self.trace(recording.index_of(event));
        }
    }
}

/// Whether a fault strikes just after the append, before the batch is both committed and acknowledged.
fn is_interrupted(recording: &Recording, batch: &Batch) -> bool {
    let Some(append) = batch.append else { return true };
    let end = batch.commit.zip(batch.acknowledgement).map(|(commit, answer)| commit.event.max(answer));
    let mut meanwhile = recording.events[recording.index_of(append.event)..]
        .iter()
        .take_while(|event| event.at.time <= append.time + LONG_WAIT && Some(event.at.event) != end);
    meanwhile.any(|event| event.is_action && event.action.is_fault())
}

/// Whether its commit takes long, or never happens.
fn is_delayed(recording: &Recording, batch: &Batch) -> bool {
    let end = batch.commit.map(|log| log.time).or(recording.events.last().map(|event| event.at.time));
    batch.append.is_some_and(|append| end > Some(append.time + LONG_WAIT))
}
