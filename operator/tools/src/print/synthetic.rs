//! Synthetic values for things that a real cluster has but the simulator does not.
//!
//! UUIDs are derived from the run's seed and the object that they identify. The clock starts at the beginning of 2026.
//! Servers keep their scenario names and listen on Kafka's default ports; consumer 7 connects from 10.0.0.7. Dedicated
//! controllers are numbered from 1 in the simulator, like brokers, so they get the ids 3001, 3002 and so on, or the
//! next block of a thousand that contains no broker id.

use kraftscope_core::digest::Digest;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::time::Time;
use kraftscope_core::world::genesis::Genesis;
use std::hash::{Hash, Hasher};

/// 1 January 2026, in milliseconds since the Unix epoch.
const START_TIMESTAMP_MS: u64 = 1_767_225_600_000;

/// What Kafka prints for a missing UUID.
pub(super) const NO_UUID: &str = "AAAAAAAAAAAAAAAAAAAAAA";

/// A pseudorandom version 4 UUID that identifies this object.
fn uuid(seed: u64, of: &impl Hash) -> u128 {
    let half = |which: u8| {
        let mut digest = Digest::default();
        (seed, which).hash(&mut digest);
        of.hash(&mut digest);
        u128::from(digest.finish())
    };
    let version = 0xf << 76;
    let variant = 0b11 << 62;
    (half(0) << 64 | half(1)) & !version & !variant | 4 << 76 | 0b10 << 62
}

/// The UUID in Kafka's format (`Uuid.toString`): 22 characters, not starting with '-'.
pub(super) fn id(seed: u64, of: &impl Hash) -> String {
    const LETTERS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    let write = |uuid: u128| -> String {
        let bits = (0..22).map(|place| if place < 21 { uuid >> (122 - 6 * place) } else { uuid << 4 });
        bits.map(|bits| char::from(LETTERS[bits as usize & 63])).collect()
    };
    let tries = (0_u8..).map(|nth| write(uuid(seed, &(nth, of))));
    tries.into_iter().find(|id| !id.starts_with('-')).unwrap_or_default()
}

/// The UUID in Java's format: groups of hexadecimal digits.
pub(super) fn long_id(seed: u64, of: &impl Hash) -> String {
    let digits = format!("{:032x}", uuid(seed, of));
    [&digits[..8], &digits[8..12], &digits[12..16], &digits[16..20], &digits[20..]].join("-")
}

/// Milliseconds since the Unix epoch.
pub const fn timestamp(time: Time) -> u64 {
    START_TIMESTAMP_MS + time.0 / 1000
}

/// The `node.id` of a server.
pub(super) fn node_id(genesis: &Genesis, node: NodeId) -> u32 {
    if node.kind() == NodeKind::Broker {
        return u32::from(node.number());
    }
    if let Some(broker) = genesis.other_role(node) {
        return u32::from(broker.number());
    }
    let is_free = |thousand: &u32| genesis.broker_ids().all(|id| u32::from(id.number()) / 1000 != *thousand);
    (3..).find(is_free).unwrap_or_default() * 1000 + u32::from(node.number())
}
