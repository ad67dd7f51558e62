//! The state machine of one transactional id: its producer and its transaction.
//!
//! Methods do not mutate. Each returns the next state, which takes effect once it is committed in the coordinator's
//! log. Invariants: a producer with an older epoch is fenced; a decided outcome never changes.
//! Source: `TransactionMetadata`, `TransactionCoordinator.prepareInitProducerIdTransit`,
//! `handleAddPartitionsToTransaction`, `endTransaction`, `endTransactionWithTV1`.

use crate::id::TopicPartition;
use crate::sequence::{ProducerEpoch, ProducerId, ProducerIdAndEpoch};
use crate::short::ShortSet;
use crate::time::{Span, Time};
use crate::wire::ErrorCode;
use serde::Serialize;

/// The state of a transaction (`TransactionState`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[allow(missing_docs, reason = "the names are Kafka's own")]
pub enum TransactionState {
    #[default]
    Empty,
    Ongoing,
    PrepareCommit,
    PrepareAbort,
    CompleteCommit,
    CompleteAbort,
}

impl TransactionState {
    /// All states.
    pub const ALL: [TransactionState; 6] = [
        TransactionState::Empty,
        TransactionState::Ongoing,
        TransactionState::PrepareCommit,
        TransactionState::PrepareAbort,
        TransactionState::CompleteCommit,
        TransactionState::CompleteAbort,
    ];

    /// The name that Kafka uses, such as `PrepareCommit`.
    pub const fn name(self) -> &'static str {
        match self {
            TransactionState::Empty => "Empty",
            TransactionState::Ongoing => "Ongoing",
            TransactionState::PrepareCommit => "PrepareCommit",
            TransactionState::PrepareAbort => "PrepareAbort",
            TransactionState::CompleteCommit => "CompleteCommit",
            TransactionState::CompleteAbort => "CompleteAbort",
        }
    }

    /// While markers are being written, whether the decision was to commit.
    pub const fn decision(self) -> Option<bool> {
        match self {
            TransactionState::PrepareCommit => Some(true),
            TransactionState::PrepareAbort => Some(false),
            _ => None,
        }
    }

    /// For a completed transaction, whether it committed.
    const fn outcome(self) -> Option<bool> {
        match self {
            TransactionState::CompleteCommit => Some(true),
            TransactionState::CompleteAbort => Some(false),
            _ => None,
        }
    }
}

/// The state of one transactional id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct TransactionMetadata {
    /// The id and epoch of its producer.
    pub producer: ProducerIdAndEpoch,
    /// The previous epoch, if the producer itself requested the bump.
    pub last_epoch: ProducerEpoch,
    /// `transaction.timeout.ms` of its producer.
    pub timeout: Span,
    /// The state of the current transaction.
    pub state: TransactionState,
    /// The partitions in the transaction.
    pub partitions: ShortSet<TopicPartition>,
    /// When the transaction started.
    pub started: Option<Time>,
    /// Whether the producer ended a transaction without an epoch bump, although the coordinator supports version 2
    /// (`ClientTransactionVersion`).
    pub same_epoch: bool,
}

/// The result of an `InitProducerId`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Init {
    /// Write this state, then respond to the producer.
    Next(TransactionMetadata),
    /// Abort the open transaction first; the producer retries.
    Abort,
    /// The producer id has run out of epochs.
    Exhausted,
}

/// The result of an `EndTxn`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End {
    /// The request is a retry; the transaction has already ended this way.
    Done,
    /// Write this state, then send the markers.
    Next(TransactionMetadata),
}

impl TransactionMetadata {
    /// The state of a new transactional id with this producer id.
    pub const fn new(producer_id: ProducerId) -> TransactionMetadata {
        TransactionMetadata {
            producer: ProducerIdAndEpoch { producer_id, epoch: ProducerEpoch::NONE },
            last_epoch: ProducerEpoch::NONE,
            timeout: Span::ZERO,
            state: TransactionState::Empty,
            partitions: ShortSet::new(),
            started: None,
            same_epoch: false,
        }
    }

    fn with_epoch(&self, epoch: ProducerEpoch, last_epoch: ProducerEpoch) -> TransactionMetadata {
        let producer = ProducerIdAndEpoch { epoch, ..self.producer };
        TransactionMetadata { producer, last_epoch, ..self.clone() }
    }

    /// Initializes a producer with this transactional id. A producer that sends its current epoch gets the next one;
    /// any other takes over the id (`prepareInitProducerIdTransit`).
    ///
    /// # Errors
    /// `CONCURRENT_TRANSACTIONS`, `PRODUCER_FENCED`.
    pub(crate) fn init(
        &self,
        expected: Option<ProducerIdAndEpoch>,
        timeout: Span,
    ) -> Result<Init, ErrorCode> {
        let ProducerIdAndEpoch { producer_id, epoch } = self.producer;
        let is_new = epoch == ProducerEpoch::NONE;
        if !is_new && expected.is_some_and(|expected| expected.producer_id != producer_id) {
            return Err(ErrorCode::ProducerFenced);
        }
        if self.state.decision().is_some() {
            return Err(ErrorCode::ConcurrentTransactions);
        }
        if self.state == TransactionState::Ongoing {
            return Ok(Init::Abort);
        }
        let expected = expected.map(|expected| expected.epoch);
        if !is_new && epoch.next() >= ProducerEpoch::MAX && expected.is_none_or(|expected| expected == epoch)
        {
            return Ok(Init::Exhausted);
        }
        let next = if is_new { ProducerEpoch(0) } else { epoch.next() };
        let (epoch, last) = match expected {
            None => (next, ProducerEpoch::NONE),
            Some(expected) if is_new || expected == epoch => (next, epoch),
            // This is a retry after a lost response.
            Some(expected) if expected == self.last_epoch => (epoch, expected),
            Some(_) => return Err(ErrorCode::ProducerFenced),
        };
        let partitions = ShortSet::new();
        let state = TransactionState::Empty;
        let started = None;
        Ok(Init::Next(TransactionMetadata {
            timeout,
            state,
            partitions,
            started,
            ..self.with_epoch(epoch, last)
        }))
    }

    pub(super) fn check_producer(&self, producer: ProducerIdAndEpoch) -> Result<(), ErrorCode> {
        if self.producer.producer_id != producer.producer_id {
            Err(ErrorCode::InvalidProducerIdMapping)
        } else if self.producer.epoch != producer.epoch {
            Err(ErrorCode::ProducerFenced)
        } else {
            Ok(())
        }
    }

    /// Adds partitions, starting the transaction if needed. Returns `None` if they are all in it already.
    ///
    /// # Errors
    /// `INVALID_PRODUCER_ID_MAPPING`, `PRODUCER_FENCED`, `CONCURRENT_TRANSACTIONS`.
    pub(crate) fn add(
        &self,
        producer: ProducerIdAndEpoch,
        partitions: &[TopicPartition],
        now: Time,
    ) -> Result<Option<TransactionMetadata>, ErrorCode> {
        self.check_producer(producer)?;
        if self.state.decision().is_some() {
            return Err(ErrorCode::ConcurrentTransactions);
        }
        let is_ongoing = self.state == TransactionState::Ongoing;
        if is_ongoing && partitions.iter().all(|partition| self.partitions.contains(partition)) {
            return Ok(None);
        }
        let mut all = if is_ongoing { self.partitions.clone() } else { ShortSet::new() };
        all.extend(partitions.iter().copied());
        let started = if is_ongoing { self.started } else { Some(now) };
        let state = TransactionState::Ongoing;
        Ok(Some(TransactionMetadata { state, partitions: all, started, ..self.clone() }))
    }

    /// Checks that all of these partitions are in the transaction (`handleVerifyPartitionsInTransaction`).
    ///
    /// # Errors
    /// The errors of [`TransactionMetadata::add`], and `TRANSACTION_ABORTABLE`.
    pub(crate) fn verify(
        &self,
        producer: ProducerIdAndEpoch,
        partitions: &[TopicPartition],
    ) -> Result<(), ErrorCode> {
        self.check_producer(producer)?;
        if self.state.decision().is_some() {
            return Err(ErrorCode::ConcurrentTransactions);
        }
        let holds = partitions.iter().all(|partition| self.partitions.contains(partition));
        if holds { Ok(()) } else { Err(ErrorCode::TransactionAbortable) }
    }

    /// Commits or aborts at the producer's request. With `bumps`, each transaction gets its own epoch (transaction
    /// version 2, KIP-890).
    ///
    /// # Errors
    /// `INVALID_PRODUCER_ID_MAPPING`, `PRODUCER_FENCED`, `CONCURRENT_TRANSACTIONS`, `INVALID_TXN_STATE`.
    pub(crate) fn end(
        &self,
        producer: ProducerIdAndEpoch,
        commit: bool,
        bumps: bool,
    ) -> Result<End, ErrorCode> {
        let is_again = bumps && producer.epoch.next() == self.producer.epoch;
        let is_late = self.state == TransactionState::Ongoing || self.state == TransactionState::Empty;
        if !is_again || is_late {
            self.check_producer(producer)?;
        } else if self.producer.producer_id != producer.producer_id {
            return Err(ErrorCode::InvalidProducerIdMapping);
        }
        if let Some(decision) = self.state.decision() {
            if bumps && !is_again {
                return Err(ErrorCode::ProducerFenced);
            }
            let same = decision == commit;
            return Err(if same { ErrorCode::ConcurrentTransactions } else { ErrorCode::InvalidTxnState });
        }
        match self.state.outcome() {
            Some(outcome) if outcome == commit && (is_again || !bumps) => return Ok(End::Done),
            Some(_) if is_again || !bumps || commit => return Err(ErrorCode::InvalidTxnState),
            None if self.state == TransactionState::Empty && (commit || !bumps) => {
                return Err(ErrorCode::InvalidTxnState);
            }
            // Version 2 can abort a transaction that the coordinator has not seen yet, which fences in-flight requests.
            _ => {}
        }
        Ok(End::Next(self.decided(commit, bumps)))
    }

    /// The state after deciding to commit or abort (`prepareAbortOrCommit`).
    fn decided(&self, commit: bool, bumps: bool) -> TransactionMetadata {
        let state = if commit { TransactionState::PrepareCommit } else { TransactionState::PrepareAbort };
        let ProducerIdAndEpoch { epoch, .. } = self.producer;
        let next = if bumps { self.with_epoch(epoch.next(), epoch) } else { self.clone() };
        let was_ongoing = self.state == TransactionState::Ongoing;
        let partitions = if was_ongoing { next.partitions } else { ShortSet::new() };
        TransactionMetadata { state, partitions, ..next }
    }

    /// The state after a coordinator-initiated abort, which bumps the epoch to fence the producer
    /// (`prepareFenceProducerEpoch`, KAFKA-19367).
    #[must_use]
    pub(crate) fn fenced(&self) -> TransactionMetadata {
        self.with_epoch(self.producer.epoch.next(), ProducerEpoch::NONE).decided(false, false)
    }

    /// The state after all markers are written (`prepareComplete`).
    pub(crate) fn completed(&self) -> TransactionMetadata {
        let state = match self.state {
            TransactionState::PrepareCommit => TransactionState::CompleteCommit,
            TransactionState::PrepareAbort => TransactionState::CompleteAbort,
            other => other,
        };
        TransactionMetadata { state, partitions: ShortSet::new(), started: None, ..self.clone() }
    }

    /// Whether no transaction is open or being ended, so that the id may expire (`isExpirationAllowed`).
    pub(crate) fn is_idle(&self) -> bool {
        self.state != TransactionState::Ongoing && self.state.decision().is_none()
    }

    /// When the open transaction times out.
    pub fn times_out_at(&self) -> Option<Time> {
        if self.state != TransactionState::Ongoing {
            return None;
        }
        self.started.map(|started| started + self.timeout)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::TopicId;

    const AT: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };
    const LONG: Span = Span::secs(60);

    fn epoch(epoch: u16) -> ProducerIdAndEpoch {
        ProducerIdAndEpoch { producer_id: ProducerId(7), epoch: ProducerEpoch(epoch) }
    }

    fn begun() -> TransactionMetadata {
        match TransactionMetadata::new(ProducerId(7)).init(None, LONG) {
            Ok(Init::Next(next)) => next,
            other => panic!("{other:?}"),
        }
    }

    fn ongoing() -> TransactionMetadata {
        begun()
            .add(epoch(0), &[AT], Time(5))
            .expect("the producer epoch is current")
            .expect("the partition is new to the transaction")
    }

    fn ended(of: &TransactionMetadata, commit: bool, bumps: bool) -> TransactionMetadata {
        match of.end(of.producer, commit, bumps) {
            Ok(End::Next(next)) => next,
            other => panic!("{other:?}"),
        }
    }

    /// Source: TransactionCoordinatorTest.shouldGenerateNewProducerIdIfNoStateAndNoProducerIdAndEpochProvided,
    /// shouldIncrementEpochAndUpdateMetadataInCompleteCommitState.
    #[test]
    fn each_producer_that_takes_over_an_id_gets_the_next_epoch() {
        assert_eq!(begun().producer, epoch(0));
        let Ok(Init::Next(second)) = begun().init(None, LONG) else { panic!("no transaction is open") };
        assert_eq!(second.producer, epoch(1));
        assert_eq!(second.add(epoch(0), &[AT], Time(0)), Err(ErrorCode::ProducerFenced));
    }

    /// Source: TransactionCoordinatorTest.shouldAbortTransactionOnHandleInitPidWhenExistingTransactionInOngoingState,
    /// shouldRespondWithConcurrentTransactionsOnAddPartitionsWhenStateIsPrepareCommit.
    #[test]
    fn taking_over_an_open_transaction_waits_until_it_is_aborted() {
        assert_eq!(ongoing().init(None, LONG), Ok(Init::Abort));
        let aborted = ongoing().fenced();
        assert_eq!((aborted.producer, aborted.state), (epoch(1), TransactionState::PrepareAbort));
        assert_eq!(aborted.init(None, LONG), Err(ErrorCode::ConcurrentTransactions));
        assert_eq!(aborted.completed().init(None, LONG).map(|next| matches!(next, Init::Next(_))), Ok(true));
    }

    /// Source: TransactionMetadataTest.testAttemptedEpochBumpWithNewlyCreatedMetadata, testEpochBumpWithLastEpoch (KIP-360).
    #[test]
    fn a_retried_epoch_bump_bumps_the_epoch_only_once() {
        let Ok(Init::Next(next)) = begun().init(Some(epoch(0)), LONG) else {
            panic!("the current epoch should be bumped")
        };
        assert_eq!((next.producer, next.last_epoch), (epoch(1), ProducerEpoch(0)));
        let Ok(Init::Next(again)) = next.init(Some(epoch(0)), LONG) else {
            panic!("the previous epoch should be accepted as a retry")
        };
        assert_eq!(again.producer, epoch(1));
        let Ok(Init::Next(other)) = again.init(None, LONG) else { panic!("no transaction is open") };
        assert_eq!(other.init(Some(epoch(0)), LONG), Err(ErrorCode::ProducerFenced));
    }

    /// Source: TransactionCoordinatorTest.shouldReplyWithInvalidPidMappingOnAddPartitions…, shouldRespondWithSuccessOnAddPartitions….
    #[test]
    fn partitions_already_in_a_transaction_are_not_written_again() {
        assert_eq!(ongoing().add(epoch(0), &[AT], Time(9)), Ok(None));
        assert_eq!(ongoing().verify(epoch(0), &[AT]), Ok(()));
        assert_eq!(begun().verify(epoch(0), &[AT]), Err(ErrorCode::TransactionAbortable));
    }

    /// Source: TransactionCoordinatorTest.testEndTxnWhenStatusIsCompleteCommitAndResultIsCommitInV1, …IsAbortInV1.
    #[test]
    fn a_retried_end_txn_returns_the_original_result() {
        let decided = ended(&ongoing(), true, false);
        assert_eq!((decided.producer, decided.state), (epoch(0), TransactionState::PrepareCommit));
        assert_eq!(decided.end(epoch(0), true, false), Err(ErrorCode::ConcurrentTransactions));
        assert_eq!(decided.end(epoch(0), false, false), Err(ErrorCode::InvalidTxnState));
        let done = decided.completed();
        assert_eq!(done.end(epoch(0), true, false), Ok(End::Done));
        assert_eq!(done.end(epoch(0), false, false), Err(ErrorCode::InvalidTxnState));
        assert_eq!(begun().end(epoch(0), true, false), Err(ErrorCode::InvalidTxnState));
    }

    /// Source: TransactionCoordinatorTest.testEndTxnWhenStatusIsCompleteCommitAndResultIsCommitInV2, …IsAbortInV2, KIP-890.
    #[test]
    fn in_version_2_each_transaction_has_its_own_epoch() {
        let decided = ended(&ongoing(), true, true);
        assert_eq!(decided.producer, epoch(1));
        assert_eq!(decided.end(epoch(0), true, true), Err(ErrorCode::ConcurrentTransactions));
        let done = decided.completed();
        assert_eq!(done.end(epoch(0), true, true), Ok(End::Done), "a retry after a lost response");
        assert_eq!(
            done.end(epoch(1), true, true),
            Err(ErrorCode::InvalidTxnState),
            "the next transaction is empty"
        );
        assert_eq!(ended(&done, false, true).producer, epoch(2), "an abort fences in-flight requests");
        let next = done
            .add(epoch(1), &[AT], Time(9))
            .expect("the producer epoch is current")
            .expect("the partition is new to the transaction");
        assert_eq!(next.end(epoch(0), true, true), Err(ErrorCode::ProducerFenced), "a late EndTxn request");
    }
}
