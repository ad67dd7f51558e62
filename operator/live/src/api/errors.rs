//! Converts the simulator's errors to those of the wire protocol.
//!
//! Source: `Errors`.

use kafka_protocol::error::ResponseError;
use kraftscope_core::wire::ErrorCode;

/// The value of a response's `error_code` field, which is 0 for success.
pub(super) fn code(error: ErrorCode) -> i16 {
    if error.is_none() { 0 } else { response_error(error).code() }
}

/// The error of an operation that failed. A failure without a cause is an unknown server error.
pub(super) const fn response_error(error: ErrorCode) -> ResponseError {
    match error {
        ErrorCode::None | ErrorCode::UnknownServerError => ResponseError::UnknownServerError,
        ErrorCode::OffsetOutOfRange => ResponseError::OffsetOutOfRange,
        ErrorCode::UnknownTopicOrPartition => ResponseError::UnknownTopicOrPartition,
        ErrorCode::LeaderNotAvailable => ResponseError::LeaderNotAvailable,
        ErrorCode::NotLeaderOrFollower => ResponseError::NotLeaderOrFollower,
        ErrorCode::RequestTimedOut => ResponseError::RequestTimedOut,
        ErrorCode::BrokerNotAvailable => ResponseError::BrokerNotAvailable,
        ErrorCode::StaleBrokerEpoch => ResponseError::StaleBrokerEpoch,
        ErrorCode::StaleControllerEpoch => ResponseError::StaleControllerEpoch,
        ErrorCode::NotEnoughReplicas => ResponseError::NotEnoughReplicas,
        ErrorCode::NotEnoughReplicasAfterAppend => ResponseError::NotEnoughReplicasAfterAppend,
        ErrorCode::InvalidRequiredAcks => ResponseError::InvalidRequiredAcks,
        ErrorCode::TopicAlreadyExists => ResponseError::TopicAlreadyExists,
        ErrorCode::InvalidPartitions => ResponseError::InvalidPartitions,
        ErrorCode::InvalidReplicationFactor => ResponseError::InvalidReplicationFactor,
        ErrorCode::InvalidReplicaAssignment => ResponseError::InvalidReplicaAssignment,
        ErrorCode::InvalidConfig => ResponseError::InvalidConfig,
        ErrorCode::NotController => ResponseError::NotController,
        ErrorCode::InvalidRequest => ResponseError::InvalidRequest,
        ErrorCode::UnsupportedVersion => ResponseError::UnsupportedVersion,
        ErrorCode::NetworkException => ResponseError::NetworkException,
        ErrorCode::FencedLeaderEpoch => ResponseError::FencedLeaderEpoch,
        ErrorCode::UnknownLeaderEpoch => ResponseError::UnknownLeaderEpoch,
        ErrorCode::PreferredLeaderNotAvailable => ResponseError::PreferredLeaderNotAvailable,
        ErrorCode::EligibleLeadersNotAvailable => ResponseError::EligibleLeadersNotAvailable,
        ErrorCode::ElectionNotNeeded => ResponseError::ElectionNotNeeded,
        ErrorCode::InvalidUpdateVersion => ResponseError::InvalidUpdateVersion,
        ErrorCode::UnknownTopicId => ResponseError::UnknownTopicId,
        ErrorCode::DuplicateBrokerRegistration => ResponseError::DuplicateBrokerRegistration,
        ErrorCode::BrokerIdNotRegistered => ResponseError::BrokerIdNotRegistered,
        ErrorCode::IneligibleReplica => ResponseError::IneligibleReplica,
        ErrorCode::NewLeaderElected => ResponseError::NewLeaderElected,
        ErrorCode::NoReassignmentInProgress => ResponseError::NoReassignmentInProgress,
        ErrorCode::OperationNotAttempted => ResponseError::OperationNotAttempted,
        ErrorCode::InvalidVoterKey => ResponseError::InvalidVoterKey,
        ErrorCode::OffsetNotAvailable => ResponseError::OffsetNotAvailable,
        ErrorCode::KafkaStorageError => ResponseError::KafkaStorageError,
        ErrorCode::OutOfOrderSequenceNumber => ResponseError::OutOfOrderSequenceNumber,
        ErrorCode::InvalidProducerEpoch => ResponseError::InvalidProducerEpoch,
        ErrorCode::CoordinatorLoadInProgress => ResponseError::CoordinatorLoadInProgress,
        ErrorCode::SnapshotNotFound => ResponseError::SnapshotNotFound,
        ErrorCode::PositionOutOfRange => ResponseError::PositionOutOfRange,
        ErrorCode::DuplicateVoter => ResponseError::DuplicateVoter,
        ErrorCode::VoterNotFound => ResponseError::VoterNotFound,
        ErrorCode::UnknownMemberId => ResponseError::UnknownMemberId,
        ErrorCode::IllegalGeneration => ResponseError::IllegalGeneration,
        ErrorCode::InconsistentGroupProtocol => ResponseError::InconsistentGroupProtocol,
        ErrorCode::InvalidSessionTimeout => ResponseError::InvalidSessionTimeout,
        ErrorCode::RebalanceInProgress => ResponseError::RebalanceInProgress,
        ErrorCode::MemberIdRequired => ResponseError::MemberIdRequired,
        ErrorCode::GroupMaxSizeReached => ResponseError::GroupMaxSizeReached,
        ErrorCode::FencedInstanceId => ResponseError::FencedInstanceId,
        ErrorCode::NotCoordinator => ResponseError::NotCoordinator,
        ErrorCode::CoordinatorNotAvailable => ResponseError::CoordinatorNotAvailable,
        ErrorCode::FencedMemberEpoch => ResponseError::FencedMemberEpoch,
        ErrorCode::UnreleasedInstanceId => ResponseError::UnreleasedInstanceId,
        ErrorCode::StaleMemberEpoch => ResponseError::StaleMemberEpoch,
        ErrorCode::GroupIdNotFound => ResponseError::GroupIdNotFound,
        ErrorCode::NonEmptyGroup => ResponseError::NonEmptyGroup,
        ErrorCode::InvalidRecord => ResponseError::InvalidRecord,
        ErrorCode::PolicyViolation => ResponseError::PolicyViolation,
        ErrorCode::InvalidTopicException => ResponseError::InvalidTopicException,
        ErrorCode::UnknownProducerId => ResponseError::UnknownProducerId,
        ErrorCode::InvalidTransactionTimeout => ResponseError::InvalidTransactionTimeout,
        ErrorCode::ConcurrentTransactions => ResponseError::ConcurrentTransactions,
        ErrorCode::InvalidTxnState => ResponseError::InvalidTxnState,
        ErrorCode::InvalidProducerIdMapping => ResponseError::InvalidProducerIdMapping,
        ErrorCode::ProducerFenced => ResponseError::ProducerFenced,
        ErrorCode::TransactionCoordinatorFenced => ResponseError::TransactionCoordinatorFenced,
        ErrorCode::TransactionAbortable => ResponseError::TransactionAbortable,
        ErrorCode::UnstableOffsetCommit => ResponseError::UnstableOffsetCommit,
        ErrorCode::MessageTooLarge => ResponseError::MessageTooLarge,
        ErrorCode::RecordListTooLarge => ResponseError::RecordListTooLarge,
        ErrorCode::InvalidTimestamp => ResponseError::InvalidTimestamp,
        ErrorCode::OffsetMovedToTieredStorage => ResponseError::OffsetMovedToTieredStorage,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_have_kafkas_numbers() {
        assert_eq!(code(ErrorCode::None), 0);
        assert_eq!(code(ErrorCode::NotLeaderOrFollower), 6);
        assert_eq!(code(ErrorCode::MemberIdRequired), 79);
        assert_eq!(code(ErrorCode::UnknownServerError), -1);
        assert_eq!(code(ErrorCode::TopicAlreadyExists), 36);
        assert_eq!(code(ErrorCode::RebalanceInProgress), 27);
    }
}
