//! DescribeCluster: the cluster's id and its brokers.
//!
//! Source: `AuthHelper.computeDescribeClusterResponse`, `Uuid.randomUuid`; KIP-700, KIP-919, KIP-1073.

use super::acls::{CLUSTER_OPERATIONS, authorized};
use super::metadata::{self, number};
use super::{Answer, Call, Caller, read, text, write};
use crate::cluster::State;
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::describe_cluster_response::DescribeClusterBroker;
use kafka_protocol::messages::{DescribeClusterRequest, DescribeClusterResponse};
use kafka_protocol::protocol::StrBytes;
use kraftscope_core::id::NodeId;
use kraftscope_core::rng::Rng;

/// `EndpointType`.
const BROKER_ENDPOINT: i8 = 1;
const CONTROLLER_ENDPOINT: i8 = 2;

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: DescribeClusterRequest = read(&call)?;
    if request.endpoint_type != BROKER_ENDPOINT {
        let (error, why) = match request.endpoint_type {
            CONTROLLER_ENDPOINT => (
                ResponseError::MismatchedEndpointType.code(),
                "The request was sent to an endpoint of type BROKER, but we wanted an endpoint of type \
                 CONTROLLER"
                    .into(),
            ),
            other => {
                (ResponseError::UnsupportedEndpointType.code(), format!("Unsupported endpoint type {other}"))
            }
        };
        let answer = DescribeClusterResponse::default().with_error_code(error);
        return write(&answer.with_error_message(Some(text(&why))), call.version, format!("error {error}"));
    }
    let known = metadata::fetch(caller, &call)?;
    let answer = caller.cluster.with(|state| {
        let image = state.broker(caller.broker).map(|broker| &broker.image);
        let registered = image.iter().flat_map(|image| image.brokers.keys().copied());
        let listed = registered.filter(|&id| request.include_fenced_brokers || known.brokers.contains(id));
        let brokers = listed.map(|id| {
            let (host, port) = caller.address(id);
            DescribeClusterBroker::default()
                .with_broker_id(number(id))
                .with_host(host)
                .with_port(port)
                .with_rack(rack(state, caller.broker, id))
                .with_is_fenced(!known.brokers.contains(id))
        });
        DescribeClusterResponse::default().with_brokers(brokers.collect()).with_cluster_id(cluster_id(state))
    });
    let operations = authorized(CLUSTER_OPERATIONS, request.include_cluster_authorized_operations);
    let answer = answer
        .with_controller_id(metadata::controller(&known))
        .with_cluster_authorized_operations(operations);
    write(&answer, call.version, format!("{} brokers", answer.brokers.len()))
}

/// The `broker.rack` of a broker, according to the metadata of the broker that was asked.
pub(super) fn rack(state: &State, asked: NodeId, broker: NodeId) -> Option<StrBytes> {
    let rack = state.broker(asked)?.image.brokers.get(&broker)?.rack?;
    Some(text(state.history.genesis().broker_racks().name(rack).as_str()))
}

/// The cluster's id, which depends only on the run's seed.
pub(super) fn cluster_id(state: &State) -> StrBytes {
    text(&id_of(state.history.genesis().seed))
}

/// A version 4 UUID in Kafka's notation. Kafka avoids a leading dash, which tools would read as an option.
fn id_of(seed: u64) -> String {
    let mut rng = Rng::new(seed);
    loop {
        let high = rng.next() & !0xf000 | 0x4000;
        let low = rng.next() >> 2 | 1 << 63;
        let id = BASE64_URL_SAFE_NO_PAD.encode([high.to_be_bytes(), low.to_be_bytes()].concat());
        if !id.starts_with('-') {
            return id;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    /// Source: `UuidTest.testRandomUuid`, `testStringConversion`.
    #[test]
    fn every_seed_has_its_own_cluster_id_in_kafkas_format() {
        let ids: BTreeSet<String> = (0..1000).map(id_of).collect();
        assert_eq!(ids.len(), 1000);
        assert!(ids.iter().all(|id| id.len() == 22 && !id.starts_with('-')) && ids.contains(&id_of(7)));
    }
}
