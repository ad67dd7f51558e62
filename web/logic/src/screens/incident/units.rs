//! Formats the times and quantities of an incident, and chooses the ticks of an axis.

use crate::counts::count;
use crate::i18n::Lang;

/// `03:07:20`, for seconds since midnight.
pub fn clock(seconds: u64) -> String {
    format!("{:02}:{:02}:{:02}", seconds / 3600 % 24, seconds / 60 % 60, seconds % 60)
}

/// `7:20`, for a number of seconds.
pub fn minutes(seconds: u64) -> String {
    format!("{}:{:02}", seconds / 60, seconds % 60)
}

/// `1 min 30 s`.
pub fn duration(lang: Lang, seconds: u64) -> String {
    match (seconds / 60, seconds % 60) {
        (0, seconds) => count(lang, "oncall.seconds", seconds),
        (minutes, 0) => count(lang, "oncall.minutes", minutes),
        (minutes, seconds) => {
            format!("{} {}", count(lang, "oncall.minutes", minutes), count(lang, "oncall.seconds", seconds))
        }
    }
}

/// A value to three digits, with a decimal prefix and its unit: `1.5 MB/s`, `12k`.
pub fn quantity(value: Option<f64>, unit: &str) -> String {
    let Some(mut value) = value else { return "–".to_owned() };
    let mut power = 0;
    while value.abs() >= 999.5 && power < if unit == "ms" { 1 } else { 3 } {
        value /= 1000.0;
        power += 1;
    }
    let scale =
        [(1.0, 1000.0), (10.0, 100.0), (100.0, 10.0)].into_iter().find(|(below, _)| value.abs() < *below);
    let scale = scale.map_or(1.0, |(_, scale)| scale);
    let number = (value * scale).round() / scale;
    let prefix = ["", "k", "M", "G"][power];
    match unit {
        "ms" => format!("{number} {}", ["ms", "s"][power]),
        "B/s" => format!("{number} {prefix}B/s"),
        "%" => format!("{number}{prefix}%"),
        _ if unit.ends_with("/s") => format!("{number}{prefix}/s"),
        _ => format!("{number}{prefix}"),
    }
}

/// Round ticks from 0 to at least `most`. Counts get whole numbers.
pub fn value_ticks(max: f64, unit: &str) -> Vec<f64> {
    if unit == "%" && max <= 100.0 {
        return vec![0.0, 50.0, 100.0];
    }
    let mut steps = (0..18).flat_map(|power| [1, 2, 5].map(|factor| (factor * 10_u64.pow(power)) as f64));
    let step = steps.find(|step| *step >= max / 3.0).unwrap_or(max);
    (0..=((max / step).ceil() as u32).max(1)).map(|index| f64::from(index) * step).collect()
}

/// At most four round times between two others, in seconds.
pub fn time_ticks(from: u64, to: u64) -> Vec<u64> {
    let step = 60 * [1, 2, 5, 10, 15].into_iter().find(|minutes| to - from < 4 * 60 * minutes).unwrap_or(30);
    (from.div_ceil(step)..=to / step).map(|index| index * step).collect()
}
