//! ListTransactions: the transactional ids that a broker coordinates.
//!
//! Administrators use it to find hanging transactions (KIP-664). It reads the current state and is not recorded in the
//! run.
//! Source: `KafkaApis.handleListTransactionsRequest`.

use super::pattern::Pattern;
use super::{Answer, Call, Caller, read, text, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::list_transactions_response::TransactionState as Listed;
use kafka_protocol::messages::{
    ListTransactionsRequest, ListTransactionsResponse, ProducerId, TransactionalId,
};
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::transaction::coordinator::Shard;
use kraftscope_core::transaction::{TransactionMetadata, TransactionState};

fn shards(state: &State, broker: NodeId) -> impl Iterator<Item = &Shard> {
    state.broker(broker).into_iter().flat_map(|process| process.transactions.shards.values())
}

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: ListTransactionsRequest = read(&call)?;
    let answer = ListTransactionsResponse::default();
    let pattern = request.transactional_id_pattern.as_ref().filter(|pattern| !pattern.is_empty());
    let covers = pattern.map(|pattern| Pattern::parse(pattern));
    if matches!(covers, Some(None)) {
        let refused = answer.with_error_code(ResponseError::InvalidRegularExpression.code());
        return write(&refused, call.version, "invalid or unsupported regular expression".into());
    }
    let is_covered = |id: &Text| covers.iter().flatten().all(|pattern| pattern.matches(id.as_str()));
    let is_known = |name: &str| TransactionState::ALL.iter().any(|state| state.name() == name);
    let unknown = request.state_filters.iter().filter(|name| !is_known(name.as_str())).cloned().collect();
    let found: Vec<Listed> = caller.cluster.with(|state| {
        let now = state.time();
        let is_wanted = |metadata: &TransactionMetadata| {
            let name = metadata.state.name();
            let id = i64::from(metadata.producer.producer_id.0);
            let lasts = metadata.started.map_or(0, |started| (now.since(started).0 / 1000) as i64);
            (request.state_filters.is_empty() || request.state_filters.iter().any(|one| one.as_str() == name))
                && (request.producer_id_filters.is_empty()
                    || request.producer_id_filters.contains(&ProducerId(id)))
                && (request.duration_filter < 0 || lasts > request.duration_filter)
        };
        let all = shards(state, caller.broker).flat_map(|shard| &shard.transactions);
        let listed = |(id, transaction): (&Text, &kraftscope_core::transaction::coordinator::Transaction)| {
            let metadata = &transaction.metadata;
            (is_covered(id) && is_wanted(metadata)).then(|| {
                Listed::default()
                    .with_transactional_id(TransactionalId(text(id.as_str())))
                    .with_producer_id(ProducerId(i64::from(metadata.producer.producer_id.0)))
                    .with_transaction_state(text(metadata.state.name()))
            })
        };
        all.filter_map(listed).collect()
    });
    let about = format!("{} transactional ids", found.len());
    write(&answer.with_unknown_state_filters(unknown).with_transaction_states(found), call.version, about)
}
