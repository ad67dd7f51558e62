//! The producer fields of a batch: producer id, producer epoch and sequence numbers (KIP-98).
//!
//! This module contains only the arithmetic. Leaders validate these fields in [`crate::replication::producer_state`],
//! and producers assign them in [`crate::client::transaction`].
//! Source: `RecordBatch`, `DefaultRecordBatch.incrementSequence`, `decrementSequence`, `ProducerIdAndEpoch`.
//!
//! The transactional and control flags of a batch are in [`crate::record::RecordAttributes`].
//!
//! Left out: 64-bit producer ids. The 32 bits used here are enough for a million blocks.

use core::fmt;
use serde::{Deserialize, Serialize};

/// A producer id, assigned by a broker.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ProducerId(pub u32);

/// A producer epoch. It is bumped when sequence numbers must restart, so that older batches are rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ProducerEpoch(pub u16);

/// A record's position among the records of one producer id and epoch in one partition. Wraps after 2^31 - 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Sequence(pub u32);

/// A producer id with its epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ProducerIdAndEpoch {
    /// The producer id.
    pub producer_id: ProducerId,
    /// The producer epoch.
    pub epoch: ProducerEpoch,
}

/// The batch header fields that apply to one record. The layout is flat so that it takes only twelve bytes per record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct BatchHeader {
    /// See [`ProducerId`].
    pub producer_id: ProducerId,
    /// The record's own sequence number: the batch's base sequence plus `index`.
    pub sequence: Sequence,
    /// See [`ProducerEpoch`].
    pub epoch: ProducerEpoch,
    /// The record's zero-based index in its batch, so 0 marks the start of a batch.
    pub index: u16,
}

impl ProducerId {
    /// `NO_PRODUCER_ID` (-1).
    pub const NONE: ProducerId = ProducerId(u32::MAX);
}

impl ProducerEpoch {
    /// `NO_PRODUCER_EPOCH` (-1).
    pub(crate) const NONE: ProducerEpoch = ProducerEpoch(u16::MAX);
    /// `Short.MAX_VALUE`: an id with this epoch is exhausted.
    pub const MAX: ProducerEpoch = ProducerEpoch(i16::MAX as u16);

    /// The next epoch.
    #[must_use]
    pub(crate) const fn next(self) -> ProducerEpoch {
        ProducerEpoch(self.0 + 1)
    }
}

/// The number of distinct sequence numbers.
const SEQUENCES: u32 = 1 << 31;

impl Sequence {
    /// `NO_SEQUENCE` (-1).
    pub const NONE: Sequence = Sequence(u32::MAX);
    /// The first sequence number of every producer epoch.
    pub(crate) const FIRST: Sequence = Sequence(0);
    /// `Integer.MAX_VALUE`, after which the sequence wraps to 0.
    pub const MAX: Sequence = Sequence(SEQUENCES - 1);

    /// Adds `count`, wrapping around (`incrementSequence`).
    #[must_use]
    pub const fn plus(self, count: u32) -> Sequence {
        Sequence(self.0.wrapping_add(count) % SEQUENCES)
    }

    /// Subtracts `count`, wrapping around (`decrementSequence`).
    #[must_use]
    pub(crate) const fn minus(self, count: u32) -> Sequence {
        Sequence(self.0.wrapping_add(SEQUENCES).wrapping_sub(count) % SEQUENCES)
    }

    /// Whether this is a valid sequence number.
    pub const fn is_some(self) -> bool {
        self.0 < SEQUENCES
    }
}

impl ProducerIdAndEpoch {
    /// No producer id, as in the batches of a non-idempotent producer.
    pub const NONE: ProducerIdAndEpoch =
        ProducerIdAndEpoch { producer_id: ProducerId::NONE, epoch: ProducerEpoch::NONE };

    /// Whether this is a valid producer id (`isValid`).
    pub const fn is_some(self) -> bool {
        self.producer_id.0 != ProducerId::NONE.0
    }
}

impl Default for ProducerIdAndEpoch {
    fn default() -> ProducerIdAndEpoch {
        ProducerIdAndEpoch::NONE
    }
}

impl BatchHeader {
    /// The stamp of a single-record batch from a non-idempotent producer.
    pub const NONE: BatchHeader = BatchHeader::of(ProducerIdAndEpoch::NONE, Sequence::NONE, 0);

    /// The stamp of record `index` in a batch from `producer` with base sequence `base`.
    pub const fn of(producer: ProducerIdAndEpoch, base: Sequence, index: u16) -> BatchHeader {
        let sequence = if base.is_some() { base.plus(index as u32) } else { base };
        BatchHeader { producer_id: producer.producer_id, sequence, epoch: producer.epoch, index }
    }

    /// Producer id and epoch.
    pub const fn producer(&self) -> ProducerIdAndEpoch {
        ProducerIdAndEpoch { producer_id: self.producer_id, epoch: self.epoch }
    }

    /// Whether the batch has a producer id (`hasProducerId`).
    pub const fn has_producer_id(&self) -> bool {
        self.producer().is_some()
    }
}

impl Default for BatchHeader {
    fn default() -> BatchHeader {
        BatchHeader::NONE
    }
}

impl fmt::Display for ProducerId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if *self == ProducerId::NONE { f.write_str("-1") } else { self.0.fmt(f) }
    }
}

impl fmt::Display for ProducerEpoch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if *self == ProducerEpoch::NONE { f.write_str("-1") } else { self.0.fmt(f) }
    }
}

impl fmt::Display for Sequence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_some() { self.0.fmt(f) } else { f.write_str("-1") }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: DefaultRecordBatchTest.testIncrementSequence.
    #[test]
    fn sequences_wrap_from_the_largest_int_to_zero() {
        assert_eq!(Sequence(0).plus(10), Sequence(10));
        assert_eq!(Sequence::MAX.plus(1), Sequence(0));
        assert_eq!(Sequence(SEQUENCES - 5).plus(10), Sequence(5));
    }

    /// Source: DefaultRecordBatchTest.testDecrementSequence.
    #[test]
    fn sequences_wrap_back_from_zero_to_the_largest_int() {
        assert_eq!(Sequence(5).minus(5), Sequence(0));
        assert_eq!(Sequence(0).minus(1), Sequence::MAX);
        assert_eq!(Sequence(5).minus(10), Sequence(SEQUENCES - 5));
    }

    #[test]
    fn a_stamp_takes_twelve_bytes() {
        assert_eq!(size_of::<BatchHeader>(), 12);
        assert!(!BatchHeader::NONE.has_producer_id() && !BatchHeader::NONE.sequence.is_some());
    }
}
