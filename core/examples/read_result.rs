//! `cargo run -p kraftscope-core --example read_result`

use kraftscope_core::account::{Account, Position};
use kraftscope_core::history::History;

// The leader acknowledges a record that its followers cannot fetch, and then crashes.
const SCENARIO: &str = "\
brokers 3
topic orders partitions 1 replicas 3 first-broker 1
producer topics orders acks 1 interval 0s
----
until ready
cut broker-1 broker-2
cut broker-1 broker-3
send producer-1 orders
until acked = 1
crash broker-1
run 15s
send producer-1 orders
until acked = 2
";

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let history = History::from_text(SCENARIO)?;
    let account = Account::new(&history, Position::default());

    let records = account.ledger();
    assert_eq!(records.acknowledged, 2);
    assert_eq!(records.stored, 1);
    assert_eq!(records.lost_acknowledged, 1);
    println!("lost {} of {} acknowledged records", records.lost_acknowledged, records.acknowledged);
    Ok(())
}
