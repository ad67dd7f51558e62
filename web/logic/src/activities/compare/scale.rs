//! Failovers in a cluster that is too large to simulate in class, as `kraftscope measure scale` recorded them.
//!
//! The nightly workflow repeats the measurement, and fails if it differs from the file.

use crate::i18n::caption::{Caption, from_key};
use crate::i18n::words::Words;
use crate::i18n::{Lang, t, tr};
use crate::run::variant::mode_title;
use kraftscope_core::account::NOTICEABLE;
use kraftscope_core::mode::Mode;
use kraftscope_core::time::Span;
use kraftscope_core::world::words::Names;
use kraftscope_scenes::Paint;
use kraftscope_scenes::chart::{Bar, Chart, Segment, duration};
use serde_json::Value;
use std::sync::LazyLock;

const RECORDED: &str = include_str!("../../../../compare/scale.json");
/// The recorded modes, with the colour of their timeout. kafkaraft has KRaft's controllers.
const MODES: [(Mode, Paint); 2] = [(Mode::ZooKeeper, Paint::ZooKeeper), (Mode::KRaft, Paint::Blue)];
/// The numbers of partitions on the slide, with their names in the language files.
const SIZES: [(u64, &str); 2] = [(10, "small"), (100_000, "large")];

/// Every recorded number of partitions.
pub const PARTITION_COUNTS: [u64; 5] = [10, 1000, 10_000, 30_000, 100_000];

static POINTS: LazyLock<Value> = LazyLock::new(|| serde_json::from_str(RECORDED).unwrap_or_default());

/// A bar for each mode with this many partitions, on an axis that fits every recorded size.
pub fn failovers(lang: Lang, partitions: u64) -> Chart {
    let bars = MODES.into_iter().filter_map(|(mode, paint)| bar(lang, mode, paint, partitions)).collect();
    let spans =
        PARTITION_COUNTS.into_iter().filter_map(|count| recorded(Mode::ZooKeeper, count, "controller"));
    Chart {
        bars,
        remarks: vec![kraftscope_words::capital(&tr(lang, "compare.scale.note"))],
        axis: spans.max().unwrap_or_default(),
        ..blank(lang)
    }
}

/// The table has a column for each of `modes`.
pub fn slide(lang: Lang, modes: &[Mode]) -> (Chart, Caption) {
    let topics = Names::default();
    let words = |mode: Mode| Words { lang, mode, topics: &topics };
    let sized = |what: String, size: &str| t(lang, &format!("compare.scale.{size}"), &[("what", what)]);
    let mut chart = Chart { note: tr(lang, "compare.scale.note"), ..blank(lang) };
    for (mode, paint) in MODES {
        for (partitions, size) in SIZES {
            let name = sized(mode_title(lang, mode), size);
            chart.bars.extend(bar(lang, mode, paint, partitions).map(|bar| Bar { name, ..bar }));
        }
    }
    let mut add = |label: String, cell: &dyn Fn(Mode) -> String| {
        chart.table.push([label].into_iter().chain(modes.iter().copied().map(cell)).collect());
    };
    add(String::new(), &|mode| mode_title(lang, mode));
    add(tr(lang, "compare.row.state"), &|mode| words(mode).tell("compare.design.state", &[]));
    for (partitions, size) in SIZES {
        add(
            sized(tr(lang, "compare.scale.broker"), size),
            &|mode| match recorded(mode, partitions, "last") {
                Some(span) => t(lang, "compare.scale.leaders", &[("span", duration(span))]),
                None => tr(lang, "compare.scale.missing"),
            },
        );
    }
    if modes.contains(&Mode::KafkaRaft) {
        add(tr(lang, "compare.row.idle"), &|mode| words(mode).tell("compare.design.idle", &[]));
    }
    add(tr(lang, "compare.row.cost"), &|mode| words(mode).tell("compare.design.cost", &[]));
    (chart, from_key(&words(Mode::KRaft), "compare.verdict.scale", &[], &[]))
}

fn blank(lang: Lang) -> Chart {
    Chart { heading: tr(lang, "compare.scale.question"), is_slide: true, ..Chart::default() }
}

fn bar(lang: Lang, mode: Mode, paint: Paint, partitions: u64) -> Option<Bar> {
    let span = recorded(mode, partitions, "controller")?;
    let small = recorded(mode, SIZES[0].0, "controller")?;
    let segment = |span: Span, paint: Paint, key: &str| Segment { span, paint, labels: vec![tr(lang, key)] };
    // KRaft loads nothing, so its differences come from the timers.
    let segments = if mode == Mode::ZooKeeper && span > small + NOTICEABLE {
        vec![
            segment(small, paint, "compare.scale.same"),
            segment(Span(span.0 - small.0), Paint::Heart, "compare.scale.extra"),
        ]
    } else {
        vec![segment(span, paint, "compare.scale.timeout")]
    };
    Some(Bar { name: mode_title(lang, mode), segments, total: duration(span), ..Bar::default() })
}

fn recorded(mode: Mode, partitions: u64, field: &str) -> Option<Span> {
    let is_wanted = |point: &&Value| {
        let has_mode = point["mode"].as_str().is_some_and(|name| name.eq_ignore_ascii_case(mode.name()));
        has_mode && point["partitions"].as_u64() == Some(partitions)
    };
    POINTS.as_array()?.iter().find(is_wanted)?[field].as_u64().map(Span)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_stop_of_the_slider_has_two_recorded_bars_as_lesson_11_describes_them() {
        let totals = PARTITION_COUNTS.map(|count| {
            let bars = failovers(Lang::English, count).bars;
            format!("{} / {}", bars[0].total, bars[1].total)
        });
        assert_eq!(
            totals,
            ["15.4 s / 1.5 s", "15.0 s / 1.5 s", "17.3 s / 1.7 s", "23.8 s / 1.7 s", "39.2 s / 1.5 s"]
        );
    }
}
