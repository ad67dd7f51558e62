//! Beginning, writing, committing and aborting transactions, and their visibility to consumers.
//!
//! Source: TransactionsTest.testBasicTransactions, TransactionCoordinatorTest, FetchRequestTest.

use super::records::{fetch, list, produce};
use super::topics::{create, placed};
use crate::answers::kafka::{Kafka, topic, word};
use crate::batches::{batch, transactional};
use kafka_protocol::messages::add_partitions_to_txn_request::AddPartitionsToTxnTopic;
use kafka_protocol::messages::{
    AddPartitionsToTxnRequest, EndTxnRequest, FindCoordinatorRequest, InitProducerIdRequest, ProducerId,
    TransactionalId,
};

/// `transactional.id`, producer id and epoch.
type ProducerIdentity = (&'static str, i64, i16);

fn id(name: &str) -> TransactionalId {
    TransactionalId(word(name))
}

fn begin(name: &str) -> InitProducerIdRequest {
    let request = InitProducerIdRequest::default().with_transactional_id(Some(id(name)));
    request.with_transaction_timeout_ms(60_000).with_producer_id(ProducerId(-1)).with_producer_epoch(-1)
}

fn add((name, producer, epoch): ProducerIdentity, to: &str, partition: i32) -> AddPartitionsToTxnRequest {
    let topic = AddPartitionsToTxnTopic::default().with_name(topic(to)).with_partitions(vec![partition]);
    AddPartitionsToTxnRequest::default()
        .with_v3_and_below_transactional_id(id(name))
        .with_v3_and_below_producer_id(ProducerId(producer))
        .with_v3_and_below_producer_epoch(epoch)
        .with_v3_and_below_topics(vec![topic])
}

fn end((name, producer, epoch): ProducerIdentity, committed: bool) -> EndTxnRequest {
    EndTxnRequest::default()
        .with_transactional_id(id(name))
        .with_producer_id(ProducerId(producer))
        .with_producer_epoch(epoch)
        .with_committed(committed)
}

#[test]
fn transactions_are_written_committed_and_aborted() {
    let mut kafka = Kafka::start("transactions");
    kafka.look(1, 4, &create(vec![placed("ledger", &[&[1, 2], &[1, 2]])]));
    kafka.settle(&["ledger"]);
    let [at, elsewhere] = ["teller", "nobody"].map(|name| {
        let find = FindCoordinatorRequest::default().with_key(word(name)).with_key_type(1);
        kafka.until(1, 2, &find, |response| response.error_code == 0).node_id.0 as usize
    });
    kafka.until(at, 4, &begin("teller"), |response| response.error_code == 0);
    // Initialising the same transactional id again bumps the epoch.
    let begun = kafka.until(at, 4, &begin("teller"), |response| response.error_code == 0);
    let who: ProducerIdentity = ("teller", begun.producer_id.0, begun.producer_epoch);
    let (_, producer, epoch) = who;
    let write =
        |sequence, value| produce("ledger", 0, Some(transactional((producer, epoch, sequence), &[value])));
    let write = |sequence, value| write(sequence, value).with_transactional_id(Some(id("teller")));

    kafka.ask(1, "before the partition is added", 8, &write(0, "early"));
    kafka.ask(at, "nothing to commit", 2, &end(who, true));
    kafka.ask(at, "an unknown partition", 2, &add(who, "ledger", 9));
    kafka.ask(at, "an old epoch", 2, &add(("teller", producer, epoch - 1), "ledger", 0));
    kafka.ask(at, "another producer id", 2, &add(("teller", producer + 9, epoch), "ledger", 0));
    kafka.ask(elsewhere, "nobody's id", 2, &add(("nobody", producer, epoch), "ledger", 0));
    for version in kafka.versions::<AddPartitionsToTxnRequest>(0..=3) {
        kafka.until(at, version, &add(who, "ledger", 0), |response| {
            response.results_by_topic_v3_and_below[0].results_by_partition[0].partition_error_code != 51
        });
        kafka.ask(at, "a partition", version, &add(who, "ledger", 0));
    }
    kafka.ask(1, "in a transaction", 8, &write(0, "one"));
    kafka.ask(1, "an open transaction, for whoever reads all", 11, &fetch("ledger", 0, 0));
    kafka.ask(1, "an open transaction, for others", 11, &fetch("ledger", 0, 0).with_isolation_level(1));
    kafka.ask(1, "the end of an open transaction", 2, &list("ledger", 0, -1));
    kafka.ask(1, "where an open transaction begins", 2, &list("ledger", 0, -1).with_isolation_level(1));
    kafka.ask(at, "a commit", 2, &end(who, true));
    let stable = |offset: i64| {
        move |response: &kafka_protocol::messages::ListOffsetsResponse| {
            response.topics[0].partitions[0].offset == offset
        }
    };
    kafka.until(1, 2, &list("ledger", 0, -1).with_isolation_level(1), stable(2));
    kafka.ask(1, "what was committed", 11, &fetch("ledger", 0, 0).with_isolation_level(1));

    kafka.until(at, 2, &add(who, "ledger", 0), |response| {
        response.results_by_topic_v3_and_below[0].results_by_partition[0].partition_error_code == 0
    });
    kafka.ask(1, "in the next transaction", 8, &write(1, "two"));
    kafka.ask(at, "an abort", 2, &end(who, false));
    kafka.until(1, 2, &list("ledger", 0, -1).with_isolation_level(1), stable(4));
    kafka.ask(1, "what was aborted", 11, &fetch("ledger", 0, 2).with_isolation_level(1));
    kafka.ask(1, "no transaction", 8, &produce("ledger", 1, Some(batch((producer, epoch, 0), &["x"]))));
    kafka.end();
}
