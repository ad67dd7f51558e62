//! Closing a group member whose coordinator does not answer. Source: `KafkaConsumer.close`, KIP-102, KAFKA-18645.

use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Command;
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_core::world::action::Action;

const PROTOCOLS: [&str; 2] = ["classic", "consumer"];
/// Broker 2 is the group's coordinator, and leads no partition of `orders`.
const COORDINATOR: &str = "expect leader __consumer_offsets-1 = broker-2";
const NO_COORDINATOR: &str = "crash broker-2\nrun 15s";
const UNREPLICATED: &str = "set offsets.topic.replication.factor 1";

/// What happens between `shutdown consumer-1` and the end of its process.
struct Close {
    takes: Span,
    notes: Vec<Note>,
}

/// Runs `before`, closes the consumer, runs `after`, and waits for the exit.
fn close(protocol: &str, settings: &str, before: &str, after: &str) -> Close {
    let text = format!(
        "set group.protocol {protocol}\n{settings}\ntopic orders replicas 3 first-broker 1\n\
         producer topics orders interval 300ms\nconsumer topics orders group a\n----\n\
         until ready\nrun 12s\n{COORDINATOR}\n{before}\nshutdown consumer-1\n{after}\nuntil down consumer-1"
    );
    let history = History::from_text(&text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    let shutdown = Action::Call(NodeId::consumer(1), Command::ShutDown);
    let call = history.interventions().iter().find(|done| done.action == shutdown).expect("a shutdown");
    let notes = history.notes(history.first_note(call.event)..history.first_note(history.event().next()));
    Close { takes: history.now().since(call.time), notes: notes.map(|logged| logged.note).collect() }
}

#[test]
fn a_close_without_a_reachable_coordinator_ends_after_30_seconds() {
    for protocol in PROTOCOLS {
        for fault in [NO_COORDINATOR, "isolate consumer-1", "isolate consumer-1\nrun 50s", "pause broker-2"] {
            assert_eq!(close(protocol, UNREPLICATED, fault, "").takes, Span::secs(30), "{protocol}: {fault}");
        }
    }
}

/// Source: `ClassicKafkaConsumer.createTimerForRequest`, `AsyncKafkaConsumer.createTimerForCloseRequests`.
#[test]
fn the_request_timeout_can_shorten_a_close_but_not_extend_it() {
    for protocol in PROTOCOLS {
        for (request_timeout, expected) in [(8, 8), (90, 30)] {
            let settings = format!("set request.timeout.ms {request_timeout}000");
            let takes = close(protocol, &settings, "isolate consumer-1", "").takes;
            assert_eq!(takes, Span::secs(expected), "{protocol}");
        }
    }
}

/// Source: `AbstractCoordinator.maybeLeaveGroup`, `AsyncKafkaConsumer.stopFindCoordinatorOnClose` (KAFKA-18569).
#[test]
fn a_member_with_nothing_to_commit_does_not_look_for_a_coordinator() {
    let settings = format!("{UNREPLICATED}\nset enable.auto.commit false");
    for protocol in PROTOCOLS {
        assert_eq!(close(protocol, &settings, NO_COORDINATOR, "").takes, Span::ZERO, "{protocol}");
    }
}

#[test]
fn the_timeout_starts_when_a_busy_application_returns() {
    for protocol in PROTOCOLS {
        let takes = close(protocol, "", "isolate consumer-1\nbusy consumer-1 40s", "").takes;
        assert_eq!(takes, Span::secs(70), "{protocol}");
    }
}

#[test]
fn a_closing_application_receives_no_more_records() {
    for protocol in PROTOCOLS {
        let notes = close(protocol, UNREPLICATED, NO_COORDINATOR, "").notes;
        assert!(notes.iter().any(|note| matches!(note, Note::ProduceAcknowledged { .. })), "{protocol}");
        assert!(!notes.iter().any(|note| matches!(note, Note::RecordsConsumed { .. })), "{protocol}");
    }
}

/// Source: `ConsumerCoordinator.commitOffsetsSync`.
#[test]
fn the_final_commit_is_retried_at_the_next_coordinator() {
    for protocol in PROTOCOLS {
        let close = close(protocol, "", "pause broker-2\nrun 700ms", "run 100ms\ncrash broker-2");
        assert!(close.notes.iter().any(|note| matches!(note, Note::OffsetCommitted { .. })), "{protocol}");
        assert!(close.takes < Span::secs(30), "{protocol}");
    }
}

#[test]
fn a_processor_closes_its_consumer_within_the_timeout() {
    let text = "topic orders replicas 3\ntopic results replicas 3\n\
                producer topics results transactional.id copy reads orders group copiers\n----\n\
                until ready\nrun 12s\nisolate producer-1\nshutdown producer-1\nrun 29s\nexpect running producer-1\n\
                run 1s\nexpect down producer-1";
    let history = History::from_text(text).expect("the expectations hold");
    assert_eq!(history.notes(0..u64::MAX).filter(|logged| logged.note == Note::Stopped).count(), 1);
}
