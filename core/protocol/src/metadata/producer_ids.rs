//! The blocks of producer ids that the active controller allocates to brokers, so that no id is issued twice.
//!
//! Invariant: blocks never overlap, even if brokers fail; the unused part of a block is lost with its broker.
//! Source: `ProducerIdControlManager`, `ProducerIdsBlock` (KIP-730).

use crate::metadata::controller_result::ControllerResult;
use crate::metadata::image::Image;
use crate::note::Note;
use crate::record::MetadataRecord;
use crate::sequence::ProducerId;
use crate::wire::{AllocateProducerIdsRequest, AllocateProducerIdsResponse, ErrorCode};
use serde::Serialize;

/// `ProducerIdsBlock.PRODUCER_ID_BLOCK_SIZE`.
pub const PRODUCER_ID_BLOCK_SIZE: u32 = 1000;

/// A range of ids that one broker may hand out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct ProducerIdsBlock {
    /// The next id.
    next: ProducerId,
    /// The number of ids left.
    left: u32,
    /// The initial number of ids.
    size: u32,
}

impl ProducerIdsBlock {
    /// No ids at all (`EMPTY`).
    pub(crate) const EMPTY: ProducerIdsBlock = ProducerIdsBlock::new(ProducerId(0), 0);

    /// A block of `size` ids starting at `first`.
    pub(crate) const fn new(first: ProducerId, size: u32) -> ProducerIdsBlock {
        ProducerIdsBlock { next: first, left: size, size }
    }

    /// Takes the next id, if there is one (`claimNextId`).
    pub(crate) fn claim_next_id(&mut self) -> Option<ProducerId> {
        self.left = self.left.checked_sub(1)?;
        let id = self.next;
        self.next = ProducerId(id.0 + 1);
        Some(id)
    }

    /// How many ids were taken.
    pub(crate) const fn claimed(&self) -> u32 {
        self.size - self.left
    }

    /// The initial number of ids.
    pub(crate) const fn size(&self) -> u32 {
        self.size
    }
}

/// Allocates the next block to a registered broker (`generateNextProducerId`).
///
/// # Errors
/// `STALE_BROKER_EPOCH` for another incarnation of the broker; `UNKNOWN_SERVER_ERROR` if the ids are exhausted.
pub(super) fn allocate(
    image: &Image,
    request: &AllocateProducerIdsRequest,
    decision: &mut ControllerResult,
) -> Result<AllocateProducerIdsResponse, ErrorCode> {
    let AllocateProducerIdsRequest { broker, broker_epoch } = *request;
    let registered = image.brokers.get(&broker).is_some_and(|known| known.broker_epoch == broker_epoch);
    if !registered {
        return Err(ErrorCode::StaleBrokerEpoch);
    }
    let start = image.next_producer_id;
    let len = PRODUCER_ID_BLOCK_SIZE;
    let next = start.0.checked_add(len).filter(|&next| next < ProducerId::NONE.0);
    let next_producer_id = ProducerId(next.ok_or(ErrorCode::UnknownServerError)?);
    decision.record(MetadataRecord::ProducerIds { broker, broker_epoch, next_producer_id });
    decision.note(Note::ProducerIdsAllocated { broker, start, len });
    Ok(AllocateProducerIdsResponse { error: ErrorCode::None, start, len })
}
