//! Finds the coordinator of a group or a transactional id.

use crate::client::{Client, wait_for, word};
use kafka_protocol::messages::{ApiKey, FindCoordinatorRequest, FindCoordinatorResponse};
use std::net::SocketAddr;

/// Connects to the coordinator of `key`. `kind` is 0 for a group and 1 for a transactional id.
pub(crate) fn coordinator(addresses: &[SocketAddr], kind: i8, key: &str, name: &'static str) -> Client {
    let request =
        FindCoordinatorRequest::default().with_key_type(kind).with_coordinator_keys(vec![word(key)]);
    wait_for(|| {
        let mut any = addresses.iter().find_map(|address| Client::try_to(*address, name))?;
        let found: FindCoordinatorResponse = any.try_ask(ApiKey::FindCoordinator, 4, &request)?;
        let found = &found.coordinators[0];
        assert_eq!(found.key, word(key));
        if found.error_code != 0 {
            return None;
        }
        let place = usize::try_from(found.node_id.0 - 1).ok()?;
        Client::try_to(*addresses.get(place)?, name)
    })
}
