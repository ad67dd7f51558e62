//! Bounds the time and memory of an import. An input beyond these limits is refused as a whole, because part of a
//! deployment would describe another cluster.
//!
//! Anchors, replicas and shared files may expand to about 30,000 settings over all servers, or about 200,000 YAML keys
//! and values. A line of more than 100,000 bytes is skipped with a remark, except in JSON and YAML.

use super::server::Config;
use crate::remark::{self, Remark};
use serde_json::Value;
use std::cell::Cell;

/// The maximum size of all files of one import together, in bytes.
pub const MAX_INPUT_BYTES: usize = 10_000_000;
const MAX_LINES: usize = 150_000;
const MAX_FILES: usize = 200;
/// The maximum number of configured servers, of which only some are simulated.
pub(super) const MAX_SERVERS: usize = 1000;
/// The maximum length of a line, except in JSON and YAML.
pub(super) const MAX_LINE_BYTES: usize = 100_000;
pub(super) const MAX_YAML_NODES: usize = MAX_COST / NODE_COST;

/// A byte costs 1. The other costs reflect the time that it takes to parse a YAML node and to look up a key.
const MAX_COST: usize = 25_000_000;
const NODE_COST: usize = 100;
const SETTING_COST: usize = 400;

/// Refuses files that are too many or too large to read.
pub(super) fn check_size(files: &[(&str, &[u8])]) -> Result<(), Remark> {
    let bytes: usize = files.iter().map(|(_, bytes)| bytes.len()).sum();
    let count = |end: u8| files.iter().flat_map(|(_, bytes)| *bytes).filter(|byte| **byte == end).count();
    if bytes > MAX_INPUT_BYTES
        || count(b'\n') > MAX_LINES
        || count(b'\r') > MAX_LINES
        || files.len() > MAX_FILES
    {
        return Err(remark::too_large(MAX_INPUT_BYTES / 1_000_000, MAX_LINES, MAX_FILES));
    }
    Ok(())
}

/// The work done so far. Anchors, replicas, variables and shared files multiply a small input, so every copy is
/// charged. Each `spend` method returns whether reading may continue.
#[derive(Debug, Default)]
pub(super) struct Budget(Cell<usize>);

impl Budget {
    pub(super) fn is_exhausted(&self) -> bool {
        self.0.get() > MAX_COST
    }

    pub(super) fn exhaust(&self) {
        self.0.set(usize::MAX);
    }

    pub(super) fn spend(&self, bytes: usize) -> bool {
        self.0.set(self.0.get().saturating_add(bytes));
        !self.is_exhausted()
    }

    pub(super) fn spend_on_settings(&self, count: usize) -> bool {
        self.spend(count.saturating_mul(SETTING_COST))
    }

    pub(super) fn spend_on_config(&self, config: &Config) -> bool {
        self.spend(config.iter().map(|(key, value)| key.len() + value.len()).sum())
            && self.spend_on_settings(config.len())
    }

    pub(super) fn spend_on_yaml(&self, value: &Value) -> bool {
        self.spend(NODE_COST)
            && match value {
                Value::String(text) => self.spend(text.len()),
                Value::Array(items) => items.iter().all(|item| self.spend_on_yaml(item)),
                Value::Object(map) => {
                    map.iter().all(|(key, value)| self.spend(key.len()) && self.spend_on_yaml(value))
                }
                _ => true,
            }
    }
}
