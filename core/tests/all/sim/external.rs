//! External clients: the text of their requests, and the sessions that older releases saved.

use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::node::CommandResult;
use kraftscope_core::process::Process;
use kraftscope_core::record::Record;
use kraftscope_core::replication::cleaner::CompactionKey;
use kraftscope_core::scenario::Count;
use kraftscope_core::wire::ErrorCode;
use kraftscope_core::world::action;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::words::Names;

const CLUSTER: &str =
    "brokers 1\ntopic orders partitions 2\nproducer from outside\n----\nuntil running producer-1\nrun 1s\n";
const CALL: &str = "call producer-1 request broker-1";

fn names() -> Names {
    Names(["orders", "-"].map(|name| Text::new(name).unwrap()).to_vec())
}

fn parse(request: &str) -> Result<Action, String> {
    action::parse(&format!("{CALL} {request}"), &names(), NodeId::controller(1)).map(|actions| actions[0])
}

const REQUESTS: &str = "\
metadata
init-producer-id
produce 0 30s ; orders-0 17 ; 1 -
produce all 30s ; orders-0 17 producer=1000/0 sequence=5 ; 3 key-1 ; 1 key-1 tombstone ; orders-1 21 ; 2 tombstone
produce all 5s transactional.id=shop ; --0 0 producer=7/1 sequence=0 transactional same-epoch ; 1 %3B ; 1 %2D ; 1 a%20%23%25
fetch committed ; orders-0 17 1000 epoch=3 ; orders-1 0 1000
list-offsets orders-0 earliest epoch=2 committed
offset-for-leader-epoch ; orders-0 3 epoch=4
find-coordinator billing
join-group billing - 45s 300s instance=shop-1 ; range orders,%2D owned=orders-0,orders-1 generation=3 ; roundrobin -
sync-group billing instance=x 3 ; instance=x orders-0,orders-1 ; other -
heartbeat billing consumer-1-7 3 instance=a=b
leave-group billing - instance=shop-1
consumer-heartbeat billing 3XkaQ 0 rebalance=45s assignor=range topics=orders owned=-
consumer-heartbeat billing 3XkaQ -2 instance=shop-1
offset-commit billing - - ; orders-0 17 epoch=2 metadata=0 ; orders-1 5
offset-delete billing orders-0,orders-1
txn-offset-commit shop 1000/0 billing 3XkaQ 4 same-epoch ; orders-0 17
offset-fetch billing orders-0,orders-1 member=3XkaQ epoch=4
find-txn-coordinator shop
init-transactions shop 60s producer=1000/3
add-partitions-to-txn shop 1000/0 orders-0
add-offsets-to-txn shop - billing
commit-txn shop 1000/0
abort-txn shop 1000/0 same-epoch";

#[test]
fn a_request_round_trips_through_text() {
    for request in REQUESTS.lines() {
        let action = parse(request).unwrap();
        assert_eq!(action::show(&action, &names()), format!("{CALL} {request}"));
    }
}

#[test]
fn an_invalid_request_is_rejected_with_the_reason() {
    let many: String = (0..101).map(|partition| format!(" ; orders-{partition} 0 ; 10000 -")).collect();
    let cases = [
        ("vote", "'vote' is not a client request"),
        ("heartbeat billing", "request 'heartbeat': the member is missing"),
        ("heartbeat billing m 3 color=red", "'color=red' is unknown or repeated"),
        ("metadata ; orders-0", "it has no list"),
        ("fetch ; nothing-0 1 1", "there is no topic 'nothing'"),
        ("find-coordinator 100%", "two hexadecimal digits"),
        (&format!("find-coordinator {}", "g".repeat(250)), "longer than 249 bytes"),
        ("produce all 30s ; 1 key", "records must follow a batch"),
        ("produce all 30s ; orders-0 0", "batches that have records"),
        ("produce all 30s ; orders-0 0 ; 1 a ; 4294967295 b", "a batch has 1 to 65536 records"),
        (&format!("produce all 30s{many}"), "a request at most 1000000"),
    ];
    for (request, reason) in cases {
        let error = parse(request).unwrap_err();
        assert!(error.contains(reason), "{error}");
    }
}

#[test]
fn no_token_at_any_position_of_a_request_causes_a_panic() {
    let mut history = History::from_text(CLUSTER).unwrap();
    let long = "x".repeat(249);
    for request in REQUESTS.lines() {
        let words: Vec<&str> = request.split(' ').collect();
        for (index, other) in
            (0..words.len()).flat_map(|index| ["", ";", "-", "%é", "4294967295", &long].map(|w| (index, w)))
        {
            let mut changed = words.clone();
            changed[index] = other;
            if let Ok(action) = parse(&changed.join(" ")) {
                history.act(history.now(), action).unwrap();
                (0..4).for_each(|_| _ = history.step());
            }
        }
    }
}

#[test]
fn the_records_of_an_external_client_are_counted_checked_and_replayed() {
    let script = format!(
        "call producer-1 client-id shop\n{CALL} produce all 30s ; orders-0 0 ; 3 a ; orders-1 3 ; 1 -\nrun 1s\n\
        expect acked = 4\nexpect hw orders-0 = 3\ncrash producer-1\nstart producer-1\nrun 1s\n"
    );
    let mut history = History::from_text(&format!("{CLUSTER}{script}")).unwrap();
    let Some(Process::External(client)) = history.sim().world().process(NodeId::producer(1)) else {
        panic!("not an external client")
    };
    assert_eq!((client.name.as_str(), client.next_value), ("shop", 4));
    assert_eq!(Count::Broken.of(history.sim()), Some(0));
    let text = history.to_text();
    let end = history.now();
    let digest = history.digest();
    assert_eq!(History::from_text(&text).unwrap().digest(), digest);

    // The run owns its requests, so they outlast any number of others.
    for first in 0..150 {
        parse(&format!("produce 1 1s ; orders-0 {first} ; 10000 -")).unwrap();
    }
    history.seek(Default::default());
    history.run_to(end, 0);
    assert_eq!((history.digest(), history.to_text()), (digest, text));
}

#[test]
fn a_request_that_a_broker_could_not_handle_is_refused() {
    let mut sim = History::from_text(CLUSTER).unwrap().sim().clone();
    let long = "x".repeat(200);
    for request in
        ["produce 1 1s ; orders-0 0 ; 1 a ; orders-0 1 ; 1 b", &format!("heartbeat {long} {long} 1")]
    {
        let step = sim.apply(parse(request).unwrap()).unwrap();
        assert_eq!(step.replies[0].1, CommandResult::Refused(ErrorCode::InvalidRequest));
    }
}

/// Source: `LogCleaner`. Kafka has one record for an offset with its epoch and metadata, so they are cleaned together.
#[test]
fn the_cleaner_keeps_commit_metadata_exactly_as_long_as_its_offset() {
    let classify = |key| CompactionKey::of(&Record::new(Text::new(key).unwrap(), NodeId::broker(1), 0), true);
    let key = Text::new("billing:o0.1").unwrap();
    assert_eq!(classify("billing:M0.1"), CompactionKey::By { key, tombstone: false, replaces: false });
    assert_eq!(classify("billing:O0.1"), CompactionKey::By { key, tombstone: true, replaces: true });
}

/// Both sessions were recorded with librdkafka when requests were written as fragments (`pass`). In the first, an
/// idempotent producer and a static group member survive a leader's crash. The second has an aborted and a committed
/// transaction, and a KIP-848 member whose offsets are committed in a third.
#[test]
fn sessions_with_request_fragments_still_replay_and_can_be_saved_again() {
    let sessions = [
        (include_str!("../../sessions/classic.txt"), 12, [6, 6]),
        (include_str!("../../sessions/transactions.txt"), 8, [6, 5]),
    ];
    for (text, acked, committed) in sessions {
        let history = History::from_text(text).unwrap();
        assert_eq!(history.unplayed(), []);
        assert_eq!(
            [Count::Acked, Count::Broken].map(|count| count.of(history.sim())),
            [Some(acked), Some(0)]
        );
        let brokers = history.sim().world().slots.iter().filter_map(|slot| slot.process.as_ref()?.broker());
        let groups =
            brokers.flat_map(|broker| broker.groups.shards.values()).flat_map(|shard| shard.groups.values());
        let offsets: Vec<u64> =
            groups.flat_map(|group| group.offsets.values()).map(|offset| offset.0).collect();
        assert_eq!(offsets, committed);
        assert_eq!(History::from_text(&history.to_text()).unwrap().digest(), history.digest());
    }
}
