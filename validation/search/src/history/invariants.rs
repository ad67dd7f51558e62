//! The client invariants C1 to C14 and their statements.

use kraftscope_core::wire::ErrorCode;

promises! {
    /// An invariant that is checked against the client history.
    pub enum ClientInvariant {
        C1 NoLostAckedWrite "Every record acknowledged with acks=all is in the final log.";
        C2 NoAbortedRead "No consumer reads a record that was reported to its producer as definitely not written.";
        C3 OneValuePerOffset "Every read of an offset returns the same record.";
        C4 NoDuplicates "A record from an idempotent producer appears in the log at most once, unless it was given a \
            new sequence number while unacknowledged.";
        C5 ConsumerOrder "A consumer reads each partition in offset order without skipping records. It may be reset if its position was deleted, or if it resumes at a deposed leader without a leader epoch.";
        C6 ProducerOrder "If a producer's batch is acknowledged before it sends another, the acknowledged batch comes \
            first in the log.";
        C7 NoReadAboveHw "Consumers read only committed records, and no record disappears after it is read.";
        C8 ReadYourWrites "If a record is acknowledged with acks=all, every consumer that reads its offset gets that record.";
        C9 AckNamesPlace "A record acknowledged with acks=all is in the final log at the offset given in the acknowledgement.";
        C10 LinearizableAppend "Appends are linearizable: only records that were sent are read, and a record sent after \
            another was acknowledged or read comes later in the log.";
        C11 TruncationNoticed "A consumer never continues past a log truncation without detecting it, except after \
            a remote read, or when it reads from a longer log of an older epoch.";
        C12 ShutdownLosesNothing "Controlled shutdowns alone never lose a record acknowledged with acks=all.";
        C13 UnknownAtMostOnce "A batch that was sent only once appears in the log at most once, whatever result its producer received.";
        C14 NothingUnseen "After recovery, every consumer has read every acknowledged record.";
    }
}

/// Whether this error guarantees that the leader wrote nothing.
pub(super) fn is_before_append(error: ErrorCode) -> bool {
    matches!(
        error,
        ErrorCode::NotEnoughReplicas
            | ErrorCode::OutOfOrderSequenceNumber
            | ErrorCode::InvalidProducerEpoch
            | ErrorCode::InvalidRequiredAcks
    )
}
