//! The public error types work with `?` in a function that returns a boxed error, as with `anyhow`.

use kraftscope_core::config::Settings;
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::rule::{Point, Rule};
use kraftscope_core::scenario::target::Inapplicable;
use kraftscope_core::sim::Sim;
use kraftscope_core::wire::ErrorCode;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::znode::ZooKeeperError;
use std::error::Error;

/// Passes the error through `?` and returns its message.
fn message<T, E: Error + Send + Sync + 'static>(result: Result<T, E>) -> String {
    let propagate = || -> Result<T, Box<dyn Error + Send + Sync>> { Ok(result?) };
    let error = propagate().err().expect("the call fails");
    assert!(error.is::<E>());
    error.to_string()
}

#[test]
fn errors_from_the_simulator_can_be_boxed() {
    assert!(message(History::from_text("brokers many\n")).starts_with("line 1: "));
    assert!(message(Sim::new(Genesis { brokers: u8::MAX, ..Genesis::default() })).contains("brokers"));
    let mut sim = Sim::new(Genesis::default()).unwrap();
    assert_eq!(message(sim.apply(Action::Pause(NodeId::broker(9)))), "there is no such process");
    assert!(message(Err::<(), _>(Inapplicable::NoZooKeeper)).contains("no ZooKeeper"));
}

#[test]
fn errors_from_the_protocol_can_be_boxed() {
    assert!(message(Settings::default().set("acks", "many")).contains("acks"));
    assert!(message(Rule::new(Point::ALL[0], "no_such_input")).contains("no_such_input"));
    assert_eq!(message(Err::<(), _>(ErrorCode::NotController)), "NOT_CONTROLLER");
    assert_eq!(message(Err::<(), _>(ZooKeeperError::NoNode)), "NONODE");
}
