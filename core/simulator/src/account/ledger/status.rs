//! What is known about one record, and the rule that gives it its class.

use super::{HarmCause, HarmKind, RecordClass, RecordFate};
use crate::history::Position;
use core::ops::Range;
use kraftscope_protocol::id::{NodeId, NodeKind};
use kraftscope_protocol::record::Record;

/// When and why a record was harmed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Origin {
    pub(super) at: Position,
    pub(super) cause: Option<HarmCause>,
}

/// How far a record's send has got.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Delivery {
    /// The producer has it, and no result.
    #[default]
    Pending,
    /// Only a request has it, because of `acks=0` or because the producer has stopped.
    InTransit,
    /// That request has been appended or lost.
    Unanswered,
    Acknowledged,
    Failed(Origin),
    /// The producer stopped before it had a result.
    Abandoned(Origin),
    /// It has not been acknowledged, and a real client sent it or it was found in a log.
    Unknown,
}

/// The state of a record.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Status {
    pub(super) delivery: Delivery,
    /// Whether it was last sent with `acks=all`.
    pub(super) awaits_replicas: bool,
    pub(super) was_resent: bool,
    /// The number of its offsets in the partition, including removed ones.
    pub(super) copies: u32,
    /// The number of those that have not been removed.
    pub(super) live_copies: u32,
    pub(super) was_removed: bool,
    pub(super) is_aborted: bool,
    /// Why the partition lacks it.
    pub(super) absence: Option<Origin>,
    pub(super) duplication: Option<Origin>,
    pub(super) reordering: Option<Origin>,
}

impl Origin {
    pub(super) const fn new(at: Position, cause: HarmCause) -> Origin {
        Origin { at, cause: Some(cause) }
    }
}

impl Status {
    /// `None` if the record is gone, and it is not known what its application was told.
    fn class(&self) -> Option<RecordClass> {
        Some(match self.delivery {
            Delivery::Pending | Delivery::InTransit => RecordClass::Waiting,
            _ if self.live_copies > 0 => RecordClass::Stored,
            _ if self.was_removed => RecordClass::Removed,
            Delivery::Failed(_) => RecordClass::Failed,
            Delivery::Unanswered | Delivery::Acknowledged | Delivery::Abandoned(_) => RecordClass::Lost,
            Delivery::Unknown => return None,
        })
    }

    pub(super) fn fate(&self) -> Option<RecordFate> {
        Some(RecordFate {
            class: self.class()?,
            is_acknowledged: self.delivery == Delivery::Acknowledged,
            was_resent: self.was_resent,
            is_stored_twice: self.duplication.is_some(),
            cause: self.loss().and_then(|(_, origin)| origin.cause),
        })
    }

    /// The harm of a record that has failed or is lost.
    pub(super) fn loss(&self) -> Option<(HarmKind, Origin)> {
        if !matches!(self.class()?, RecordClass::Failed | RecordClass::Lost) {
            return None;
        }
        let absent_since = self.absence.map(|absence| absence.at).unwrap_or_default();
        let once_absent = |origin: Origin| Origin { at: origin.at.max(absent_since), ..origin };
        Some(match self.delivery {
            Delivery::Failed(origin) => (HarmKind::Failed, once_absent(origin)),
            Delivery::Abandoned(origin) => (HarmKind::LostUnacknowledged, once_absent(origin)),
            Delivery::Acknowledged => (HarmKind::Lost, self.absence?),
            _ => (HarmKind::LostUnacknowledged, self.absence?),
        })
    }

    /// Ends the send. If the partition lacks the record, the harm dates from now.
    pub(super) fn complete(&mut self, delivery: Delivery, at: Position) {
        self.delivery = delivery;
        if self.copies == 0 {
            self.absence = Some(Origin { at, cause: self.absence.and_then(|absence| absence.cause) });
        }
    }

    /// Notes that the partition lacks the record. A lack of replication does not explain that with `acks=all`.
    pub(super) fn set_absent(&mut self, mut origin: Origin) {
        if self.awaits_replicas
            && matches!(origin.cause, Some(HarmCause::Unreplicated { .. } | HarmCause::StaleLeader { .. }))
        {
            origin.cause = None;
        }
        if self.copies == 0 {
            self.absence = Some(origin);
            self.reordering = None;
        }
    }
}

/// A number that identifies a record in the run. One producer's ids are consecutive.
pub(super) fn record_id(producer: NodeId, serial: u32) -> u64 {
    (u64::from(producer.0) << 32) | u64::from(serial)
}

/// The producer of the record with this id.
pub(super) const fn producer_of(id: u64) -> NodeId {
    NodeId((id >> 32) as _)
}

/// The ids of a producer's records from this serial number on.
pub(super) fn ids_from(producer: NodeId, serial: u32) -> Range<u64> {
    record_id(producer, serial)..record_id(producer, u32::MAX)
}

/// The ids of a series. Empty unless an application has sent it.
pub(super) fn ids_of(series: &Record) -> Range<u64> {
    if series.producer.kind() != NodeKind::Producer || series.is_no_op() {
        return 0..0;
    }
    let first = record_id(series.producer, series.value);
    first..first + u64::from(series.count)
}
