//! `cargo run -p kraftscope-core --example inject_fault`

use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Loss;
use kraftscope_core::scenario::Condition;
use kraftscope_core::time::Span;
use kraftscope_core::world::action::Action;

const SCENARIO: &str = "\
brokers 3
topic orders partitions 1 replicas 3 first-broker 1
----
until ready
";
const MAX_EVENTS: u64 = 10_000;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut history = History::from_text(SCENARIO)?;
    let crashed_at = history.now();
    history.act(crashed_at, Action::Crash(NodeId::broker(1), Loss::Nothing))?;

    let new_leader = Condition::parse("leader orders-0 = broker-2", &history.names())?;
    assert!(history.until(&new_leader, MAX_EVENTS));

    // The controller first waits for the broker's session of 9 s to expire.
    let failover = history.now().since(crashed_at);
    assert!(Span::secs(7) < failover && failover < Span::secs(11));
    println!("broker 2 leads after {failover}");
    Ok(())
}
