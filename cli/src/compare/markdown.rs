//! Markdown tables for `docs/comparing-modes.md`.
//!
//! Some results for the scripts in `web/compare` look like errors, but are not:
//!
//! - In `both-crash` with ZooKeeper, the longest wait does not end. Two of four brokers are down, so partitions with
//!   replicas on both fall below `min.insync.replicas` for the rest of the run.
//! - In the same runs, the first acknowledgement can take 30 s. A batch appended before the ISR shrank waits for
//!   `request.timeout.ms`, because the high watermark cannot advance below the minimum (since 3.7). A broker handles
//!   one request per connection at a time, so later requests queue behind it.
//! - In `metadata-majority-lost`, KRaft has no controller for a minute, until the majority returns. In ZooKeeper mode
//!   the controller is a broker and stays up, but the restarted leader exits: its old session could not expire while
//!   ZooKeeper was down. The other brokers take over once the session expires.
//! - In `follower-slow`, writes wait over 70 s. The follower stays in the ISR until it exceeds the lag limit. Until
//!   then requests time out, and retries queue behind them.

use super::{Column, NOT_ENDED, Run, count_open, label, played, values};
use kraftscope_core::compare::{Figure, Unit};

/// Formats one table with its heading.
pub(super) fn table(path: &str, text: &str, columns: &[Column]) -> String {
    let name = path.rsplit('/').next().unwrap_or(path);
    let mut lines = vec![format!("### {} (`{name}`)", title(text)), String::new()];
    let played = played(columns);
    let heads: String = played.iter().map(|(name, _)| format!(" {name} |")).collect();
    lines.push(format!("| |{heads}"));
    lines.push(format!("|---|{}", "---|".repeat(played.len())));
    for figure in Figure::ALL.into_iter().filter(|&figure| figure != Figure::WithoutLeaderInAll) {
        let cells: String =
            played.iter().map(|(_, outcomes)| format!(" {} |", cell(outcomes, figure))).collect();
        let each = match figure.unit() {
            Unit::PerSecond | Unit::BytesPerSecond => " per second",
            _ => "",
        };
        lines.push(format!("| {}{each} |{cells}", label(figure)));
    }
    lines.push(String::new());
    lines.join("\n")
}

/// The title, taken from the first comment that is not a `compare` directive.
fn title(text: &str) -> &str {
    let mut comments = text.lines().map_while(|line| line.trim().strip_prefix('#')).map(str::trim);
    let description = comments.find(|line| !line.starts_with("compare ")).unwrap_or("A script");
    description.split(['.', ':']).next().unwrap_or(description)
}

fn cell(outcomes: &[Run], figure: Figure) -> String {
    let values = values(outcomes, figure);
    let unit = figure.unit();
    let open = count_open(outcomes, figure);
    let never = outcomes.len() - values.len() - open;
    let text = match values.as_slice() {
        [] if open == 0 => return "–".into(),
        [] if never == 0 => return NOT_ENDED.into(),
        [] => "–".into(),
        [first, .., last] if show(*first, unit) != show(*last, unit) => {
            let median = show(values[values.len() / 2], unit);
            format!("{median} ({} to {})", show(*first, unit), show(*last, unit))
        }
        [only, ..] => show(*only, unit),
    };
    let text = if open > 0 { format!("{text}, {NOT_ENDED} in {open} runs") } else { text };
    if never > 0 { format!("{text}, no value in {never} runs") } else { text }
}

/// Formats a value with its unit, without abbreviating numbers.
fn show(value: u64, unit: Unit) -> String {
    match unit {
        Unit::Time if value == 0 => "0".into(),
        Unit::Time if value < 1_000_000 => format!("{} ms", value.div_ceil(1000)),
        Unit::Time | Unit::Tenths => super::show(value, unit),
        Unit::Count | Unit::PerSecond | Unit::Bytes | Unit::BytesPerSecond => grouped(value),
    }
}

/// Formats `1234567` as `1,234,567`.
pub(crate) fn grouped(value: u64) -> String {
    let digits = value.to_string();
    let mut text = String::new();
    for (place, digit) in digits.chars().enumerate() {
        if place > 0 && (digits.len() - place).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}
