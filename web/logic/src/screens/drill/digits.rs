//! The number keys with which a lecturer enters the class's answer.

use kraftscope_tutorials::drill::{Choice, Situation};

/// The key of a choice: the last digit of an offset or a broker, 0 for no leader, and otherwise its position. A drill
/// offers at most ten consecutive offsets, and brokers from 1 to 9, so no two choices share a key.
pub fn digit(choice: Choice) -> u8 {
    match choice {
        Choice::Offset(offset) => (offset % 10) as u8,
        Choice::Broker(broker) => (broker.number() % 10) as u8,
        Choice::Nobody => 0,
        Choice::Yes => 1,
        Choice::No => 2,
        Choice::Fail => 3,
    }
}

/// The selection after a key press. The same key again clears it, unless that completes a number such as 11.
pub(crate) fn select(situation: &Situation, selected: Option<Choice>, pressed: u8) -> Option<Choice> {
    let choice = situation.choices().into_iter().find(|choice| digit(*choice) == pressed)?;
    let has_digit_twice = pressed > 0 && choice == Choice::Offset(11 * u64::from(pressed));
    (selected != Some(choice) || has_digit_twice).then_some(choice)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typing_a_number_selects_that_offset_broker_or_button() {
        let long_log = "t3.5.10.1.12.0.8.1.14";
        let election = "l1.7.8.1.0.1.7.0.0.1.6.1.1.0.4.1.1.0";
        for (situation, keys, expected) in [
            (long_log, &[7][..], "7"),
            (long_log, &[1, 0], "10"),
            (long_log, &[1, 1], "11"),
            (long_log, &[7, 7], ""),
            (election, &[4], "broker-4"),
            (election, &[4, 0], "nobody"),
            (election, &[4, 5], ""),
            ("v1.2.8.2.2.8.3.4", &[2], "no"),
        ] {
            let situation = situation.parse().expect("a situation");
            let selected = keys.iter().fold(None, |selected, key| select(&situation, selected, *key));
            assert_eq!(selected, expected.parse().ok(), "{keys:?}");
        }
    }
}
