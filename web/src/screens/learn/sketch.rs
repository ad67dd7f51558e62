//! One idea for each lesson of the first two tracks, in the marks of the scenes. A scene is unreadable at this size.
//!
//! The labels are Kafka's own terms, and are not translated.

use Mark::{Arrow, Card, Cross, Crown, Fence, Label, Log};
use kraftscope_scenes::CROWN;

/// The distance between two records.
const CELL: u8 = 21;

/// A mark at `x` and `y` on a canvas of 200 × 110. A colour is the name of a scene's paint.
#[derive(Clone, Copy, Debug)]
enum Mark {
    /// A node by its centre, with its width, its colour and its name.
    Card(u8, u8, u8, &'static str, &'static str),
    /// Records from their left edge, one for each digit. `x` is a lost record, and `_` a missing one.
    Log(u8, u8, &'static str),
    Label(u8, u8, &'static str, &'static str),
    /// From one point to another.
    Arrow(u8, u8, u8, u8, &'static str),
    /// A dashed outline, with its width, its height and its colour.
    Fence(u8, u8, u8, u8, &'static str),
    Crown(u8, u8),
    Cross(u8, u8),
}

#[rustfmt::skip]
const SKETCHES: &[(&str, &[Mark])] = &[
    ("01-partition", &[
        Card(156, 14, 82, "producer", "producer"), Arrow(152, 27, 152, 41, "producer"), Log(38, 55, "012345"),
        Arrow(68, 68, 68, 81, "consumer"), Card(64, 96, 88, "consumer", "consumer"),
    ]),
    ("03-leader-dies", &[
        Card(42, 62, 76, "bad", "broker 1"), Cross(42, 32), Arrow(66, 32, 134, 32, "lead"), Crown(158, 32),
        Card(158, 62, 76, "lead", "broker 2"), Log(11, 90, "012"), Log(127, 90, "012"),
    ]),
    ("04-isr", &[
        Fence(14, 6, 172, 62, "ok"), Label(38, 37, "ok", "ISR"), Log(68, 24, "01234"), Log(68, 50, "01234"),
        Log(68, 92, "01___"), Arrow(38, 56, 38, 96, "bad"),
    ]),
    ("02-election", &[
        Crown(100, 14), Card(100, 39, 56, "lead", "2 / 3"), Arrow(52, 78, 78, 55, "ok"), Card(40, 93, 56, "ok", "✓"),
        Card(160, 93, 56, "faint", "…"),
    ]),
    ("15-acks", &[
        Card(48, 22, 80, "producer", "acks=0"), Log(114, 22, "___"),
        Card(48, 55, 80, "producer", "acks=1"), Log(114, 55, "7__"),
        Card(48, 88, 80, "producer", "acks=all"), Log(114, 88, "777"),
    ]),
    ("09-zombie-leader", &[
        Fence(2, 6, 92, 98, "bad"), Crown(48, 26), Card(48, 54, 76, "lead", "broker 1"), Log(17, 84, "01x"),
        Crown(156, 26), Card(156, 54, 76, "lead", "broker 2"), Log(125, 84, "012"),
    ]),
    ("08-unclean-election", &[
        Cross(32, 26), Log(62, 26, "01234"), Arrow(114, 42, 114, 66, "bad"), Crown(32, 84), Log(62, 84, "012xx"),
    ]),
    ("10-zookeeper", &[
        Card(58, 16, 100, "ok", "ZooKeeper"), Arrow(24, 30, 58, 52, "faint"), Arrow(24, 30, 58, 88, "faint"),
        Card(112, 56, 100, "heart", "/controller"), Crown(180, 55), Card(112, 92, 100, "faint", "/brokers/ids"),
    ]),
    ("37-metadata-log", &[
        Label(100, 12, "heart", "__cluster_metadata"), Log(17, 38, "01234567"),
        Arrow(68, 52, 54, 78, "heart"), Card(48, 93, 76, "faint", "broker 1"),
        Arrow(173, 52, 160, 78, "heart"), Card(152, 93, 76, "faint", "broker 2"),
    ]),
    ("11-zookeeper-to-kraft", &[
        Label(44, 12, "ink", "ZooKeeper"), Card(100, 35, 190, "bad", "39 s"),
        Label(26, 68, "ink", "KRaft"), Card(9, 91, 8, "ok", ""), Label(38, 91, "ok", "1.5 s"),
        Label(156, 74, "quiet", "100 000"), Label(156, 91, "quiet", "partitions"),
    ]),
    ("12-why-not-raft-per-partition", &[
        Label(22, 32, "ink", "Raft"), Log(46, 32, "777xx"), Label(176, 32, "heart", "2f+1"),
        Label(22, 78, "ink", "ISR"), Log(46, 78, "7xx"), Label(176, 78, "ok", "f+1"),
    ]),
    ("13-zombie-controllers", &[
        Crown(42, 12), Card(42, 36, 76, "bad", "epoch 1"), Arrow(44, 50, 54, 62, "bad"), Cross(64, 72),
        Crown(158, 12), Card(158, 36, 76, "heart", "epoch 2"), Arrow(154, 50, 128, 80, "ok"),
        Card(100, 96, 76, "faint", "broker"),
    ]),
];

#[rustfmt::skip]
const FIRST_CLASS: &[Mark] = &[
    Cross(12, 22), Card(64, 22, 72, "bad", "broker 1"), Log(110, 22, "0123"),
    Label(12, 55, "lead", "?"), Card(64, 55, 72, "ok", "broker 2"), Log(110, 55, "012_"),
    Label(12, 88, "lead", "?"), Card(64, 88, 72, "ok", "broker 3"), Log(110, 88, "012_"),
];

/// The lesson's sketch as SVG, if it has one.
pub(super) fn of_lesson(name: &str) -> Option<String> {
    SKETCHES.iter().find(|(lesson, _)| *lesson == name).map(|(_, marks)| draw(marks))
}

/// The picture with which *Teach* opens.
pub(in crate::screens) fn first_class() -> String {
    draw(FIRST_CLASS)
}

fn draw(marks: &[Mark]) -> String {
    let body: String = marks.iter().map(|mark| markup(*mark)).collect();
    format!("<svg class='sc-svg sketch' viewBox='0 0 200 110' aria-hidden='true'>{body}</svg>")
}

fn markup(mark: Mark) -> String {
    match mark {
        Card(x, y, width, colour, name) => {
            rectangle(x - width / 2, y - 11, width, 22, &format!("f-panel s-{colour}"))
                + &markup(Label(x, y, "ink", name))
        }
        Log(x, y, records) => {
            (0..).zip(records.chars()).map(|(place, sign)| record(x + place * CELL, y, sign)).collect()
        }
        Label(x, y, colour, text) => label(x, y, colour, text),
        Arrow(from_x, from_y, x, y, colour) => {
            let across = f64::from(x) - f64::from(from_x);
            let down = f64::from(y) - f64::from(from_y);
            let length = (across * across + down * down).sqrt();
            let cos = across / length;
            let sin = down / length;
            format!(
                "<path class='f-none s-{colour}' transform='matrix({cos} {sin} {} {cos} {x} {y})' d='M-{length} 0H0M-5-4 0 0-5 4'/>",
                -sin
            )
        }
        Fence(x, y, width, height, colour) => {
            rectangle(x, y, width, height, &format!("is-dashed f-none s-{colour}"))
        }
        Crown(x, y) => format!("<path class='f-amber s-lead' transform='translate({x} {y})' d='{CROWN}'/>"),
        Cross(x, y) => format!("<path class='s-bad' stroke-width='3' d='M{x} {y}m-6-6 12 12m0-12-12 12'/>"),
    }
}

fn record(x: u8, y: u8, sign: char) -> String {
    let cell = |class| rectangle(x, y - 10, CELL - 2, 20, class);
    match sign {
        '_' => cell("is-dashed f-none s-faint"),
        'x' => cell("f-bad-bed") + &label(x + 9, y, "bad", "×"),
        digit => cell("is-record") + &label(x + 9, y, "ink", &digit.to_string()),
    }
}

fn rectangle(x: u8, y: u8, width: u8, height: u8, class: &str) -> String {
    format!("<rect class='{class}' x='{x}' y='{y}' width='{width}' height='{height}' rx='5'/>")
}

fn label(x: u8, y: u8, colour: &str, text: &str) -> String {
    format!("<text class='f-{colour}' x='{x}' y='{y}' dy='5'>{text}</text>")
}
