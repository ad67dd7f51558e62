//! The public error types of the search and the models work with `?` in a function that returns a boxed error.

use kraftscope_core::id::{NodeId, StepId};
use kraftscope_models::seen::OutOfMemory;
use kraftscope_search::explore::global_state::TooManyMessages;
use kraftscope_search::refine::Mismatch;
use std::error::Error;

/// Passes the error through `?` and returns its message.
fn message(error: impl Error + Send + Sync + 'static) -> String {
    let propagate = || -> Result<(), Box<dyn Error + Send + Sync>> { Ok(Err(error)?) };
    propagate().expect_err("the error is propagated").to_string()
}

#[test]
fn errors_from_a_search_can_be_boxed() {
    let event = StepId(7);
    let node = NodeId::broker(2);
    let mismatch = Mismatch { event, node, did: "truncates", model: String::new(), cluster: String::new() };
    assert_eq!(message(mismatch), "event 7: the model does not allow this step of broker-2: truncates");
    assert_eq!(message(OutOfMemory), "not enough memory to store more states");
    assert!(message(TooManyMessages).ends_with("messages are in flight"));
}
