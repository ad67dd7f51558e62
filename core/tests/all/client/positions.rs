//! How a consumer detects that a new leader may have truncated the log below its position (KIP-320), and where it
//! resumes when its position is out of range.

use super::consumer::{reading_of, reading_with};
use super::harness::{Harness, broker, cluster, entry, hint, orders, steady};
use expect_test::expect;
use kraftscope_core::client::Consumer;
use kraftscope_core::config::OffsetReset;
use kraftscope_core::id::{LeaderEpoch, Offset};
use kraftscope_core::node::Input;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, MetadataResponse};

/// A consumer at offset 2 whose last record was in epoch 0. Broker 2 leads epoch 1, and the consumer has asked it for
/// the end of epoch 0.
fn validating(reset: OffsetReset) -> Harness<Consumer> {
    let mut harness = reading_with(reset);
    harness.fetched(ErrorCode::NotLeaderOrFollower, hint(2, 1), &[]);
    harness
}

/// Delivers new metadata immediately.
fn refresh(harness: &mut Harness<Consumer>, news: MetadataResponse) {
    harness.cluster = news;
    harness.client.network.metadata.request_update();
    harness.input(Input::Disconnected(broker(3)));
}

/// Source: `OffsetFetcherTest.testOffsetValidationRequestGrouping`, `SubscriptionState.maybeValidatePosition`.
#[test]
fn a_position_is_validated_against_a_new_leader() {
    let mut harness = validating(OffsetReset::Latest);
    harness.check(expect![[r#"
        1.000 s   MetadataUpdated, partition:orders-0, leader:2, leader_epoch:1
        1.000 s OffsetForLeaderEpoch orders-0 end of epoch 0, current 1 to broker-2
        1.000 s Metadata to broker-1
    "#]]);
    assert!(harness.client.positions[&orders(0)].awaits_validation);
    harness.epoch_ends(ErrorCode::None, Some((0, 2)));
    harness.check(expect![[r#"
        1.000 s Fetch orders-0@2 epoch 1 to broker-2
    "#]]);
    assert!(!harness.client.positions[&orders(0)].awaits_validation);
}

/// Source: `SubscriptionState.TopicPartitionState.validatePosition`: if the leader's epoch is unknown, the consumer
/// fetches without validating.
#[test]
fn a_position_is_not_validated_against_a_leader_with_an_unknown_epoch() {
    let mut harness = reading_with(OffsetReset::Latest);
    let mut guess = cluster(&[(2, 0)]);
    guess.partitions[0].leader_epoch = None;
    refresh(&mut harness, guess);
    harness.fetched(ErrorCode::NotLeaderOrFollower, None, &[]);
    harness.wait_ms(200);
    let position = harness.client.positions[&orders(0)];
    assert_eq!(position.current_leader.and_then(|known| known.leader), Some(broker(2)));
    assert!(!position.awaits_validation);
}

/// Source: `FetcherTest.testTruncationDetected`, `SubscriptionStateTest.testTruncationDetectionWithResetPolicy`.
#[test]
fn a_truncated_position_moves_to_the_diverging_offset() {
    let mut harness = validating(OffsetReset::Latest);
    harness.quiet().epoch_ends(ErrorCode::None, Some((0, 1)));
    harness.check(expect![[r#"
        1.000 s   TruncationDetected, partition:orders-0, position:2, epoch:0, end:1
        1.000 s   PositionReset, partition:orders-0, from:2, to:1
        1.000 s Fetch orders-0@1 epoch 1 to broker-2
    "#]]);
    let position = harness.client.positions[&orders(0)];
    assert_eq!((position.offset, position.offset_epoch), (Some(Offset(1)), Some(LeaderEpoch(0))));
}

/// Source: `SubscriptionStateTest.testTruncationDetectionUnknownDivergentOffsetWithResetPolicy`.
#[test]
fn an_epoch_unknown_to_the_leader_triggers_an_offset_reset() {
    let mut harness = validating(OffsetReset::Earliest);
    harness.quiet().epoch_ends(ErrorCode::None, None).looked_up(ErrorCode::None, 0);
    harness.check(expect![[r#"
        1.000 s   TruncationDetected, partition:orders-0, position:2, epoch:0, end:null
        1.000 s ListOffsets Earliest orders-0 to broker-2
        1.000 s   PositionReset, partition:orders-0, from:2, to:0
        1.000 s Fetch orders-0@0 epoch 1 to broker-2
    "#]]);
}

/// Source: `SubscriptionStateTest.testTruncationDetectionWithoutResetPolicy`, `LogTruncationException`.
#[test]
fn without_a_reset_policy_truncation_is_reported_and_the_position_is_kept() {
    let mut harness = validating(OffsetReset::None);
    harness.quiet().epoch_ends(ErrorCode::None, Some((0, 1))).wait(Span::secs(60));
    harness.check(expect![[r#"
        1.000 s   TruncationDetected, partition:orders-0, position:2, epoch:0, end:1
        1.000 s   OutOfRangeRaised, partition:orders-0, position:2
    "#]]);
    let position = harness.client.positions[&orders(0)];
    assert_eq!((position.offset, position.paused, harness.outbox.len()), (Some(Offset(2)), true, 0));
}

/// Source: `OffsetFetcherTest.testOffsetValidationFencing`, `OffsetsForLeaderEpochUtils.handleResponse`.
#[test]
fn a_failed_validation_is_retried_after_the_backoff() {
    let mut harness = validating(OffsetReset::Latest);
    harness.quiet().wait_ms(500).epoch_ends(ErrorCode::UnknownLeaderEpoch, None).wait_ms(100);
    harness.check(expect![[r#"
        1.500 s Metadata to broker-1
        1.600 s OffsetForLeaderEpoch orders-0 end of epoch 0, current 1 to broker-2
    "#]]);
}

/// Source: `OffsetFetcherUtils.onFailedResponseForValidatingPositions`.
#[test]
fn a_validation_is_retried_after_a_disconnect() {
    let mut harness = validating(OffsetReset::Latest);
    harness.quiet().crash(2).dead.clear();
    harness.wait_ms(200);
    harness.check(expect![[r#"
        1.100 s Metadata to broker-2
        1.100 s Metadata to broker-1
        1.100 s OffsetForLeaderEpoch orders-0 end of epoch 0, current 1 to broker-2
    "#]]);
}

/// Source: `SubscriptionStateTest.testMaybeCompleteValidationAfterPositionChange`,
/// `OffsetFetcherTest.testOffsetValidationFencing`: the response refers to an earlier leader.
#[test]
fn a_validation_response_from_an_earlier_leader_is_ignored() {
    let mut harness = validating(OffsetReset::Latest);
    harness.wait_ms(200).quiet();
    refresh(&mut harness, cluster(&[(3, 2)]));
    harness.quiet().epoch_ends(ErrorCode::None, Some((0, 1)));
    harness.check(expect![[""]]);
    assert!(harness.client.positions[&orders(0)].awaits_validation);
    harness.epoch_ends(ErrorCode::None, Some((0, 2)));
    assert_eq!(harness.client.positions[&orders(0)].fetchable(), Some(Offset(2)));
}

/// Source: `SubscriptionState.validatePosition`: without an epoch there is nothing to compare.
#[test]
fn a_position_needs_no_validation_before_the_first_record_is_read() {
    let mut harness = reading_with(OffsetReset::Latest);
    harness.fetched(ErrorCode::OffsetOutOfRange, None, &[]).looked_up(ErrorCode::None, 7).quiet();
    harness.fetched(ErrorCode::NotLeaderOrFollower, hint(2, 1), &[]);
    harness.check(expect![[r#"
        1.000 s   MetadataUpdated, partition:orders-0, leader:2, leader_epoch:1
        1.000 s Fetch orders-0@7 epoch 1 to broker-2
        1.000 s Metadata to broker-1
    "#]]);
}

/// Source: `SubscriptionState.maybeValidatePosition`: while there is no leader, the position still refers to the old
/// one.
#[test]
fn a_consumer_keeps_fetching_from_the_old_leader_while_there_is_no_new_one() {
    let mut harness = reading_with(OffsetReset::Latest);
    refresh(&mut harness, cluster(&[(0, 1)]));
    harness.quiet().fetched(ErrorCode::None, None, &[entry(0, 2)]);
    harness.check(expect![[r#"
        1.000 s   RecordsConsumed, partition:orders-0, from:2, to:3
        1.000 s Fetch orders-0@3 epoch 0 to broker-1
    "#]]);
    assert_eq!(harness.outbox.back().map(|waiting| waiting.to), Some(broker(1)));
}

/// Source: `auto.offset.reset` = `latest`, `FetcherTest.testFetchOffsetOutOfRange`.
#[test]
fn an_offset_out_of_range_is_reset_to_the_latest() {
    let mut harness = reading_with(OffsetReset::Latest);
    harness.fetched(ErrorCode::OffsetOutOfRange, None, &[]).looked_up(ErrorCode::None, 9);
    harness.check(expect![[r#"
        1.000 s ListOffsets Latest orders-0 to broker-1
        1.000 s   PositionReset, partition:orders-0, from:2, to:9
        1.000 s Fetch orders-0@9 epoch 0 to broker-1
    "#]]);
}

/// Source: `FetcherTest.testFetchedRecordsRaisesOnOffsetOutOfRange...`, `OffsetOutOfRangeException`.
#[test]
fn without_a_reset_policy_an_offset_out_of_range_is_reported_to_the_application() {
    let mut harness = reading_with(OffsetReset::None);
    harness.fetched(ErrorCode::OffsetOutOfRange, None, &[]).wait(Span::secs(60));
    harness.check(expect![[r#"
        1.000 s   OutOfRangeRaised, partition:orders-0, position:2
    "#]]);
}

/// Source: KIP-320; before 2.3, consumers did not validate their position.
#[test]
fn before_2_3_a_consumer_continues_at_the_same_offset() {
    let mut settings = steady();
    settings.features.consumer_detects_truncation = false;
    let mut harness = reading_of(settings);
    harness.fetched(ErrorCode::NotLeaderOrFollower, hint(2, 1), &[]);
    harness.check(expect![[r#"
        1.000 s   MetadataUpdated, partition:orders-0, leader:2, leader_epoch:1
        1.000 s Fetch orders-0@2 epoch 1 to broker-2
        1.000 s Metadata to broker-1
    "#]]);
}
