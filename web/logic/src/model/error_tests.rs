//! Checks that `?` converts the errors of the page and of the libraries below it to a standard error.

use crate::address::Address;
use kraftscope_core::sim::Sim;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_tutorials::Lesson;
use kraftscope_words::packed::unpack;
use std::error::Error;

fn message<T, E: Error + Send + Sync + 'static>(result: Result<T, E>) -> String {
    let propagate = || -> Result<T, Box<dyn Error + Send + Sync>> { Ok(result?) };
    propagate().err().expect("the input is invalid").to_string()
}

#[test]
fn public_errors_work_with_the_question_mark_operator() {
    let sim = Sim::new(Genesis::default()).expect("the default genesis is valid");
    let cases = [
        (message(Lesson::read("no title")), "line 1: the first line must be"),
        (message(unpack("%%%")), "invalid characters"),
        (message(kraftscope_labs::preview("no-such-lab", "true", "en")), "no-such-lab"),
        (message(kraftscope_oncall::Incident::read("", 1)), "an incident needs"),
        (message(kraftscope_tools::import([("empty.txt", &b""[..])])), "kafka-topics"),
        (message(kraftscope_tools::print::groups(&sim, Some("no-such-group"))), "no-such-group"),
        (message(Address::read("nonsense").expect("the fragment is not empty")), "'nonsense'"),
    ];
    for (message, expected) in cases {
        assert!(message.contains(expected), "{message}");
    }
}
