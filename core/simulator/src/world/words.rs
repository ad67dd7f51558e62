//! Parses and prints the tokens of a scenario: spans, numbers, partitions and timers. Errors describe the expected
//! syntax.

pub use super::normalise::fold_line;

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::config::{is_vendor_key, key_use};
use kraftscope_protocol::id::{PacketId, TEXT_CAPACITY, Text, TopicId, TopicPartition};
use kraftscope_protocol::node::Timer;
use kraftscope_protocol::record::TopicConfig;
use kraftscope_protocol::sizes::MAX_VALUE_BYTES;
use kraftscope_protocol::time::{Span, Time, Timestamp};
use kraftscope_protocol::wire::OffsetSpec;

/// Topic names by id: the first is topic 0.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Names(pub Vec<Text>);

impl Names {
    /// The id of this topic. If it was deleted and recreated, this is the newest id.
    pub fn topic(&self, name: &str) -> Result<TopicId, String> {
        let place = self.0.iter().rposition(|known| known.as_str() == name);
        place.map(|place| TopicId(place as u16)).ok_or_else(|| {
            let known: Vec<&str> = self.0.iter().map(Text::as_str).collect();
            format!("there is no topic '{name}'; the topics are: {}", known.join(", "))
        })
    }

    /// Parses a partition such as `orders-0`.
    pub fn partition(&self, text: &str) -> Result<TopicPartition, String> {
        let wrong = || format!("'{text}' is not a partition; example: orders-0");
        let (name, number) = text.rsplit_once('-').ok_or_else(wrong)?;
        let partition = number.parse().map_err(|_| wrong())?;
        Ok(TopicPartition { topic: self.topic(name)?, partition })
    }

    /// The topic's name, or its id if the name is unknown.
    pub fn name(&self, topic: TopicId) -> String {
        self.0.get(usize::from(topic.0)).map_or_else(|| topic.0.to_string(), Text::to_string)
    }

    /// Formats a partition, such as `orders-0`.
    pub fn show(&self, partition: TopicPartition) -> String {
        format!("{}-{}", self.name(partition.topic), partition.partition)
    }
}

/// The start of the error for a key that a line does not accept. It distinguishes a real Kafka key from a typo.
pub(crate) fn unsupported_key(key: &str) -> String {
    match key_use(key) {
        Some(_) => format!("'{key}' is a Kafka setting, but this line does not support it"),
        None if is_vendor_key(key) => format!("'{key}' is a vendor setting, which is not simulated"),
        None => format!("'{key}' is not a known key"),
    }
}

/// Parses the value of a topic's log setting, in Kafka's syntax.
pub fn log_setting(key: TopicConfig, text: &str) -> Result<u64, String> {
    let value = key.read(text).map_err(|error| error.to_string())?;
    if key.allows(value) {
        Ok(value)
    } else {
        Err(format!("{} {text}: the value is out of range", key.names().0))
    }
}

/// Parses a duration such as `250us`, `1.5ms`, `9s` or `2m`.
pub fn span(text: &str) -> Result<Span, String> {
    let wrong = || format!("'{text}' is not a duration; examples: 250us, 20ms, 1.5s, 2m, 1h, 7d");
    let digits = text.trim_end_matches(|c: char| c.is_ascii_alphabetic());
    let unit = match &text[digits.len()..] {
        "us" => 1,
        "ms" => 1000,
        "s" => 1_000_000,
        "m" => 60_000_000,
        "h" => 3_600_000_000,
        "d" => 86_400_000_000,
        _ => return Err(wrong()),
    };
    let (whole, part) = digits.split_once('.').unwrap_or((digits, ""));
    let whole: u64 = whole.parse().map_err(|_| wrong())?;
    let mut micros = whole.checked_mul(unit).ok_or_else(wrong)?;
    let mut value = unit;
    for digit in part.chars() {
        value /= 10;
        micros += u64::from(digit.to_digit(10).ok_or_else(wrong)?) * value;
    }
    Ok(Span(micros))
}

/// Formats a duration for [`span`].
pub fn show_span(span: Span) -> String {
    match span.0 {
        0 => String::from("0ms"),
        n if n % 1_000_000 == 0 => format!("{}s", n / 1_000_000),
        n if n % 1000 == 0 => format!("{}ms", n / 1000),
        n => format!("{n}us"),
    }
}

/// The largest difference between a timestamp and the true time: 100 years.
const MAX_SHIFT: Span = Span::secs(100 * 365 * 24 * 3600);

/// Parses a duration with a sign, such as `+30m` or `-7d`, into milliseconds.
pub fn shift(text: &str) -> Result<i64, String> {
    let wrong = || format!("'{text}' is not a time difference of at most 100 years; examples: +30m, -7d");
    let (sign, length) = text.split_at_checked(1).ok_or_else(wrong)?;
    let millis =
        span(length).ok().filter(|&length| length <= MAX_SHIFT).ok_or_else(wrong)?.as_millis() as i64;
    match sign {
        "+" => Ok(millis),
        "-" => Ok(-millis),
        _ => Err(wrong()),
    }
}

/// Formats milliseconds for [`shift`].
pub(crate) fn show_shift(millis: i64) -> String {
    format!("{}{}", if millis < 0 { '-' } else { '+' }, show_span(Span::millis(millis.unsigned_abs())))
}

/// Parses the offset to look up: `earliest`, `latest`, `max-timestamp`, or a time since the start of the run, such as
/// `20s` or `-1h`.
pub(crate) fn offset_spec(text: &str) -> Result<OffsetSpec, String> {
    let millis = |text: &str| match text.strip_suffix("ms").and_then(|millis| millis.parse().ok()) {
        Some(millis) => Some(millis),
        None => shift(text).or_else(|_| shift(&format!("+{text}"))).ok(),
    };
    match text {
        "earliest" => Ok(OffsetSpec::Earliest),
        "earliest-local" => Ok(OffsetSpec::EarliestLocal),
        "latest" => Ok(OffsetSpec::Latest),
        "max-timestamp" => Ok(OffsetSpec::MaxTimestamp),
        time => millis(time).map(|millis| OffsetSpec::At(Timestamp(millis))).ok_or_else(|| {
            format!(
                "'{text}' is not a log position; expected earliest, latest, max-timestamp or a time such as \
                 20s"
            )
        }),
    }
}

/// Formats the value for `offset_spec`.
pub fn show_offset_spec(spec: OffsetSpec) -> String {
    match spec {
        OffsetSpec::Earliest => String::from("earliest"),
        OffsetSpec::EarliestLocal => String::from("earliest-local"),
        OffsetSpec::Latest => String::from("latest"),
        OffsetSpec::MaxTimestamp => String::from("max-timestamp"),
        OffsetSpec::At(Timestamp(millis)) => format!("{millis}ms"),
    }
}

/// The units of size, largest first.
const SIZE_UNITS: [(&str, u64); 9] = [
    ("TiB", 1 << 40),
    ("TB", 1_000_000_000_000),
    ("GiB", 1 << 30),
    ("GB", 1_000_000_000),
    ("MiB", 1 << 20),
    ("MB", 1_000_000),
    ("KiB", 1 << 10),
    ("kB", 1000),
    ("B", 1),
];

/// Parses a whole number of bytes with an optional unit, up to 1024 TiB.
pub(crate) fn bytes(text: &str) -> Option<u64> {
    let digits = text.trim_end_matches(|c: char| c.is_ascii_alphabetic());
    let (_, unit) =
        SIZE_UNITS.into_iter().chain([("", 1)]).find(|(name, _)| *name == &text[digits.len()..])?;
    digits.parse::<u64>().ok()?.checked_mul(unit).filter(|&bytes| bytes <= 1 << 50)
}

/// Formats a size for [`bytes`], in the largest unit that divides it.
pub(crate) fn show_bytes(bytes: u64) -> String {
    let unit = SIZE_UNITS.into_iter().find(|(_, unit)| bytes >= *unit && bytes.is_multiple_of(*unit));
    let (name, unit) = unit.unwrap_or(("B", 1));
    format!("{}{name}", bytes / unit)
}

/// Parses the size of a value in bytes, such as `100`, `20kB` or `1MiB`.
pub fn size(text: &str) -> Result<u32, String> {
    bytes(text)
        .and_then(|bytes| u32::try_from(bytes).ok())
        .filter(|&bytes| bytes <= MAX_VALUE_BYTES)
        .ok_or_else(|| format!("'{text}' is not a size of at most 1024MiB; examples: 100, 20kB, 1MiB"))
}

/// Parses a time, written as the duration since the start.
pub fn time(text: &str) -> Result<Time, String> {
    span(text).map(|span| Time(span.0))
}

/// Parses an integer.
pub fn number<N: core::str::FromStr>(text: &str) -> Result<N, String> {
    text.parse().map_err(|_| format!("'{text}' is not an integer in the allowed range"))
}

/// Parses the id of a message in flight.
pub(crate) fn packet(text: &str) -> Result<PacketId, String> {
    number(text).map(PacketId)
}

/// Parses a short string.
pub fn short(text: &str) -> Result<Text, String> {
    Text::new(text).ok_or_else(|| format!("'{text}' is longer than {TEXT_CAPACITY} bytes"))
}

/// Formats a timer, with its node or number after a colon: `QuorumRequest:controller-2`, `DelayedFetch:3`.
pub fn show_timer(timer: Timer) -> String {
    timer.to_string()
}

/// Parses the output of [`show_timer`].
pub fn timer(text: &str) -> Result<Timer, String> {
    Timer::parse(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_span_round_trips_through_text() {
        for micros in [0, 1, 250, 1000, 1500, 20_000, 9_000_000, 31_234_567] {
            assert_eq!(span(&show_span(Span(micros))), Ok(Span(micros)));
        }
        assert_eq!(span("1.5s"), Ok(Span(1_500_000)));
        assert_eq!(span("2m"), Ok(Span(120_000_000)));
        assert_eq!((span("1h"), span("8d")), (span("60m"), span("192h")));
        assert!(span("5").is_err() && span("x").is_err() && span("999999999999999999s").is_err());
    }
}
