//! Runs stock Kafka clients and Kafka's command-line tools against a simulated cluster.
//!
//! The test programs are in `tests/programs`, and `cargo xtask clients` installs the clients. If a client is missing, its
//! tests fail in CI and are reported as skipped elsewhere.

mod clients;
mod program;
mod tools;

use kraftscope_live::Live;
use std::time::Duration;

/// Starting a JVM can be slow on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);

/// `bootstrap.servers`.
fn bootstrap(live: &Live) -> String {
    live.addresses().map(|(_, address)| address.to_string()).collect::<Vec<_>>().join(",")
}
