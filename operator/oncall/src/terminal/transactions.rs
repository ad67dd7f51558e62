//! `kafka-transactions` (KIP-664).

use super::args::Args;
use super::{Printed, Tool, table};
use crate::shift::Shift;
use kraftscope_core::id::{Offset, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::replication::transactions::Transactions;
use kraftscope_core::sequence::ProducerId;
use kraftscope_core::time::Span;
use kraftscope_core::view::TransactionView;
use kraftscope_tools::print::timestamp;

/// The default of `--max-transaction-timeout`, in minutes.
const DEFAULT_MAX_TIMEOUT: u16 = 15;

pub(super) const TRANSACTIONS: Tool = Tool {
    name: "kafka-transactions",
    about: "Inspects transactions, and aborts one that no coordinator will end.",
    options: &[
        ("list", "The transactions that the coordinators know."),
        ("describe", "One of them, with --transactional-id."),
        ("describe-producers", "The producers of a partition, with the start of their open transactions."),
        ("find-hanging", "Open transactions that no coordinator knows, on a broker or in a topic."),
        ("abort", "Aborts the transaction that starts at --start-offset."),
        ("--transactional-id ID", "For describe."),
        ("--topic NAME", "The topic."),
        ("--partition NUMBER", "The partition."),
        ("--broker-id ID", "For find-hanging."),
        (
            "--max-transaction-timeout MINUTES",
            "find-hanging ignores younger transactions. The default is 15.",
        ),
        ("--start-offset OFFSET", "For abort."),
    ],
    run: transactions,
};

fn transactions(shift: &mut Shift, args: &Args) -> Printed {
    shift.metadata()?;
    match args.word_list()[..] {
        ["list"] => {
            shift.look();
            let row = |transaction: TransactionView| {
                [
                    transaction.id.to_string(),
                    transaction.coordinator.number().to_string(),
                    transaction.producer_id.0.to_string(),
                    format!("{:?}", transaction.state),
                ]
            };
            Ok(table(
                ["TransactionalId", "Coordinator", "ProducerId", "TransactionState"],
                shift.sim().view(0).transactions.into_iter().map(row),
            ))
        }
        ["describe"] => describe(shift, args.required("--transactional-id")?),
        ["describe-producers"] => describe_producers(shift, shift.partition(args)?),
        ["find-hanging"] => find_hanging(shift, args),
        ["abort"] => {
            let partition = shift.partition(args)?;
            let offset = Offset(args.number("--start-offset")?);
            if shift
                .leader_log(partition)
                .is_none_or(|log| log.producers.transactions().open().values().all(|first| *first != offset))
            {
                shift.look();
                return Err(format!(
                    "Could not find any open transactions starting at offset {offset} on partition {}",
                    shift.names.show(partition)
                ));
            }
            shift.request([Command::AbortTransaction { partition, offset }]).map(|()| String::new())
        }
        _ => Err(args.usage("Expected one subcommand.")),
    }
}

fn describe(shift: &mut Shift, id: &str) -> Printed {
    shift.look();
    let found =
        shift.sim().view(0).transactions.into_iter().find(|transaction| transaction.id.as_str() == id);
    let described = found.ok_or_else(|| {
        format!("Failed to describe transaction state of transactional-id `{id}`: it does not exist")
    })?;
    let partitions: Vec<String> = described.partitions.iter().map(|&id| shift.names.show(id)).collect();
    let genesis = shift.history.genesis();
    let mut producers = genesis.producer_ids().zip(&genesis.producers);
    let producer = producers.find(|(_, spec)| spec.transactional.is_some_and(|own| own.id == described.id));
    let timeout = producer.map(|(node, _)| shift.sim().settings_of(node).transaction_timeout.as_millis());
    let or_none = |number: Option<u64>| number.map_or_else(|| "None".to_owned(), |number| number.to_string());
    let row = [
        described.coordinator.number().to_string(),
        described.id.to_string(),
        described.producer_id.0.to_string(),
        described.epoch.0.to_string(),
        format!("{:?}", described.state),
        or_none(timeout),
        or_none(described.started.map(timestamp)),
        or_none(described.started.map(|time| shift.now.since(time).as_millis())),
        partitions.join(","),
    ];
    Ok(table(
        [
            "CoordinatorId",
            "TransactionalId",
            "ProducerId",
            "ProducerEpoch",
            "TransactionState",
            "TransactionTimeoutMs",
            "CurrentTransactionStartTimeMs",
            "TransactionDurationMs",
            "TopicPartitions",
        ],
        [row],
    ))
}

/// The epoch of the coordinator that wrote the producer's last marker, or -1.
fn coordinator_epoch(transactions: &Transactions, producer: ProducerId) -> String {
    transactions
        .last_marker(producer)
        .map_or_else(|| "-1".to_owned(), |marker| marker.coordinator_epoch.to_string())
}

fn describe_producers(shift: &mut Shift, id: TopicPartition) -> Printed {
    shift.look();
    let state = &shift.leader_log(id).ok_or("The partition has no leader.")?.producers;
    let rows = state.producers().iter().map(|(producer, entry)| {
        let open =
            state.transactions().open().get(producer).map_or_else(|| "None".to_owned(), ToString::to_string);
        let sequence = if entry.last_sequence().is_some() {
            entry.last_sequence().0.to_string()
        } else {
            "-1".to_owned()
        };
        [
            producer.0.to_string(),
            entry.epoch.0.to_string(),
            coordinator_epoch(state.transactions(), *producer),
            sequence,
            timestamp(entry.last_timestamp).to_string(),
            open,
        ]
    });
    Ok(table(
        [
            "ProducerId",
            "ProducerEpoch",
            "LatestCoordinatorEpoch",
            "LastSequence",
            "LastTimestamp",
            "CurrentTransactionStartOffset",
        ],
        rows,
    ))
}

fn find_hanging(shift: &mut Shift, args: &Args) -> Printed {
    if !args.has("--topic") && !args.has("--broker-id") {
        return Err("The `find-hanging` command requires either --topic or --broker-id to limit the scope \
                    of the search"
            .to_owned());
    }
    let broker = args.get("--broker-id").map(|id| shift.broker(id)).transpose()?;
    let partitions = shift.partitions_in(args)?;
    let minutes = args.number_or("--max-transaction-timeout", DEFAULT_MAX_TIMEOUT)?;
    shift.look();
    let known = shift.sim().view(0).transactions;
    let image = shift.metadata()?;
    let mut rows = Vec::new();
    for id in partitions
        .into_iter()
        .filter(|id| broker.is_none_or(|broker| image.partitions[id].replicas.contains(broker)))
    {
        let Some(state) = shift.leader_log(id).map(|log| &log.producers) else { continue };
        for (producer, first) in state.transactions().open().iter() {
            let Some(entry) = state.producers().get(producer) else { continue };
            let age = shift.now.since(entry.last_timestamp);
            let is_known =
                known.iter().any(|entry| entry.producer_id == *producer && entry.partitions.contains(&id));
            if !is_known && age > Span::secs(60 * u64::from(minutes)) {
                let coordinator = coordinator_epoch(state.transactions(), *producer);
                let numbers = [
                    u64::from(id.partition),
                    u64::from(producer.0),
                    u64::from(entry.epoch.0),
                    first.0,
                    timestamp(entry.last_timestamp),
                    age.as_millis() / 60_000,
                ];
                let [partition, producer, epoch, first, last, age] = numbers.map(|number| number.to_string());
                rows.push([
                    shift.names.name(id.topic),
                    partition,
                    producer,
                    epoch,
                    coordinator,
                    first,
                    last,
                    age,
                ]);
            }
        }
    }
    let note = format!(
        "# Only transactions older than {minutes} minutes are listed; see --max-transaction-timeout.\n"
    );
    let note = if rows.is_empty() { note } else { String::new() };
    let header = [
        "Topic",
        "Partition",
        "ProducerId",
        "ProducerEpoch",
        "CoordinatorEpoch",
        "StartOffset",
        "LastTimestamp",
        "Duration(min)",
    ];
    Ok(table(header, rows) + &note)
}
