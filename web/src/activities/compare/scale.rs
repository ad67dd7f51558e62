//! Failovers in a cluster that is too large to simulate in class, as `kraftscope measure scale` recorded them.
//!
//! The nightly workflow repeats the measurement, and fails if it differs from the file.

use crate::i18n::caption::{Caption, from_key};
use crate::i18n::words::Words;
use crate::i18n::{Lang, t, tr};
use crate::run::variant::mode_title;
use kraftscope_core::account::NOTICEABLE;
use kraftscope_core::mode::Mode;
use kraftscope_core::scenario::words::Names;
use kraftscope_core::time::Span;
use kraftscope_scenes::Paint;
use kraftscope_scenes::chart::{Bar, Chart, Segment, duration};
use serde_json::Value;

const RECORDED: &str = include_str!("../../../compare/scale.json");
/// The recorded modes, with the colour of their timeout. kafkaraft has KRaft's controllers.
const MODES: [(Mode, Paint); 2] = [(Mode::ZooKeeper, Paint::Heart), (Mode::KRaft, Paint::Blue)];
/// The recorded numbers of partitions, with their names in the language files.
const SIZES: [(u64, &str); 2] = [(10, "small"), (100_000, "large")];

/// The table has a column for each of `modes`.
pub(super) fn slide(lang: Lang, modes: &[Mode]) -> (Chart, Caption) {
    let points: Value = serde_json::from_str(RECORDED).unwrap_or_default();
    let recorded = |mode: Mode, partitions: u64, field: &str| {
        let is_wanted = |point: &&Value| {
            let has_mode = point["mode"].as_str().is_some_and(|name| name.eq_ignore_ascii_case(mode.name()));
            has_mode && point["partitions"].as_u64() == Some(partitions)
        };
        let point = points.as_array().and_then(|all| all.iter().find(is_wanted));
        point.and_then(|point| point[field].as_u64()).map(Span)
    };
    let topics = Names::default();
    let words = |mode: Mode| Words { lang, mode, topics: &topics };
    let sized = |what: String, size: &str| t(lang, &format!("compare.scale.{size}"), &[("what", what)]);
    let mut chart = Chart {
        heading: tr(lang, "compare.scale.question"),
        note: tr(lang, "compare.scale.note"),
        is_slide: true,
        ..Chart::default()
    };
    for (mode, paint) in MODES {
        for (partitions, size) in SIZES {
            let Some(span) = recorded(mode, partitions, "controller") else { continue };
            let small = recorded(mode, SIZES[0].0, "controller").unwrap_or(span);
            let segment =
                |span: Span, paint: Paint, key: &str| Segment { span, paint, labels: vec![tr(lang, key)] };
            let segments = if span > small + NOTICEABLE {
                vec![
                    segment(small, paint, "compare.scale.same"),
                    segment(Span(span.0 - small.0), Paint::Lead, "compare.scale.extra"),
                ]
            } else {
                vec![segment(span, paint, "compare.scale.timeout")]
            };
            chart.bars.push(Bar {
                name: sized(mode_title(lang, mode), size),
                segments,
                total: duration(span),
                ..Bar::default()
            });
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
