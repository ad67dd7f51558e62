//! Parses the `producer` line of a genesis.

use super::genesis::{field, known, topics};
use crate::world::{action, words};
use alloc::format;
use alloc::string::String;
use kraftscope_protocol::client::{ConsumerSpec, ProducerSpec, Spread, TransactionalSpec};
use kraftscope_protocol::config::parse_ratio;
use kraftscope_protocol::time::Span;

/// The default number of records per transaction.
const DEFAULT_COMMIT_EVERY: u32 = 5;

pub(super) fn parse(rest: &[&str]) -> Result<ProducerSpec, String> {
    known(
        rest,
        &[
            "topics",
            "interval",
            "keys",
            "partitions",
            "acks",
            "transactional.id",
            "commit-every",
            "reads",
            "group",
            "from",
            "burst",
            "size",
            "compression",
        ],
    )?;
    let outside = match field(rest, "from") {
        None => false,
        Some("outside") => true,
        Some(other) => return Err(format!("from '{other}': the only valid form is 'from outside'")),
    };
    let spread = match field(rest, "partitions") {
        None => Spread::One,
        Some("all") => Spread::All,
        Some(other) => return Err(format!("partitions '{other}': the only valid form is 'partitions all'")),
    };
    let records = field(rest, "commit-every").map(words::number).transpose()?;
    let transactional = match field(rest, "transactional.id") {
        Some(id) => Some(TransactionalSpec {
            id: words::short(id)?,
            records: records.unwrap_or(DEFAULT_COMMIT_EVERY),
        }),
        None if records.is_some() => {
            return Err(String::from("commit-every requires a transactional.id"));
        }
        None => None,
    };
    let group = field(rest, "group").map(words::short).transpose()?;
    let reads = match (field(rest, "reads"), group) {
        (None, None) => None,
        (Some(list), Some(_)) => {
            Some(ConsumerSpec { topics: topics(Some(list))?, group, ..ConsumerSpec::default() })
        }
        _ => {
            return Err(String::from(
                "'reads' and 'group' must be used together, as in 'reads orders group billing'",
            ));
        }
    };
    Ok(ProducerSpec {
        topics: topics(field(rest, "topics"))?,
        interval: field(rest, "interval").map_or(Ok(Span::ZERO), words::span)?,
        keys: field(rest, "keys").map_or(Ok(0), words::number)?,
        acks: field(rest, "acks").map(action::parse_acks).transpose()?,
        transactional,
        reads,
        outside,
        spread,
        burst: field(rest, "burst").map(words::number).transpose()?,
        size: field(rest, "size").map(words::size).transpose()?,
        compression: field(rest, "compression").map(compression).transpose()?,
    })
}

/// Parses a compression ratio such as `0.25` into hundredths.
fn compression(text: &str) -> Result<u32, String> {
    let ratio = parse_ratio(text).filter(|&hundredths| hundredths > 0);
    ratio.ok_or_else(|| {
        format!("compression '{text}': expected the compressed size as a fraction from 0.01 to 1")
    })
}
