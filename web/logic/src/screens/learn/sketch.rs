//! One idea for each lesson of the first two tracks, in the marks of the scenes. A scene is unreadable at this size.
//!
//! The labels are Kafka's own terms, and are not translated.

use Mark::{Bar, Isr, Label, Log, Node, StoppedLog, Wire};
use kraftscope_core::id::NodeId;
use kraftscope_core::view::Health;
use kraftscope_scenes::emblem::{self, Emblem};
use kraftscope_scenes::geometry::{Point, Rect};

/// The size of a record, and the distance from one to the next.
const RECORD: f64 = 18.0;
const PITCH: f64 = 20.0;
/// How far a shelf reaches beyond its records.
const SHELF_MARGIN: f64 = 4.0;

/// A mark at `x` and `y` on a canvas of 200 × 110. A colour is the name of a scene's paint.
#[derive(Clone, Copy, Debug)]
enum Mark {
    /// A figure by its centre, with its size.
    Node(u8, u8, u8, Emblem),
    /// Records from their left edge, one for each digit. `x` is a lost record, and `_` a missing one.
    Log(u8, u8, &'static str),
    /// The same for a broker that is down.
    StoppedLog(u8, u8, &'static str),
    Label(u8, u8, &'static str, &'static str),
    /// An arrow from the first point to the third, which bends towards the second.
    Wire([(u8, u8); 3], &'static str),
    /// The area of the ISR, with its width and its height.
    Isr(u8, u8, u8, u8),
    /// A duration from its left edge, with its width and its colour.
    Bar(u8, u8, u8, &'static str),
}

const PRODUCER: Emblem = Emblem::of(NodeId::producer(1));
const CONSUMER: Emblem = Emblem::of(NodeId::consumer(1));
const ZOOKEEPER: Emblem = Emblem::of(NodeId::zookeeper(1));

const fn broker(number: u16) -> Emblem {
    Emblem::of(NodeId::broker(number))
}

const fn crashed(number: u16) -> Emblem {
    broker(number).with_health(Health::Down)
}

const fn controller(number: u16) -> Emblem {
    Emblem::of(NodeId::controller(number))
}

#[rustfmt::skip]
const SKETCHES: &[(&str, &[Mark])] = &[
    ("01-partition", &[
        Node(118, 15, 26, PRODUCER), Wire([(131, 15), (175, 15), (175, 40)], "producer"),
        Node(20, 55, 28, broker(1)), Log(46, 55, "012345_"),
        Wire([(75, 68), (75, 95), (109, 95)], "consumer"), Node(124, 95, 26, CONSUMER),
    ]),
    ("03-leader-dies", &[
        Node(50, 24, 30, crashed(1)), StoppedLog(82, 24, "01234"), Wire([(32, 26), (4, 46), (35, 63)], "lead"),
        Node(50, 86, 30, broker(2).leader()), Log(82, 86, "01234"),
    ]),
    ("04-isr", &[
        Isr(3, 1, 194, 76), Node(28, 25, 24, broker(1).leader()), Log(52, 25, "01234"), Label(175, 41, "ok", "ISR"),
        Node(28, 57, 24, broker(2)), Log(52, 57, "01234"), Node(28, 95, 24, broker(3)), Log(52, 95, "01___"),
    ]),
    ("02-election", &[
        Node(100, 34, 36, controller(1).leader()), Label(146, 30, "ok", "2 / 3"), Wire([(44, 71), (46, 38), (80, 35)], "ok"),
        Label(36, 42, "ok", "✓"), Node(44, 88, 32, controller(2).standby()), Node(156, 88, 32, controller(3).standby()),
    ]),
    ("15-acks", &[
        Node(22, 20, 24, PRODUCER), Label(68, 20, "producer", "acks=0"), Log(122, 20, "___"),
        Node(22, 55, 24, PRODUCER), Label(67, 55, "producer", "acks=1"), Log(122, 55, "7__"),
        Node(22, 90, 24, PRODUCER), Label(71, 90, "producer", "acks=all"), Log(122, 90, "777"),
    ]),
    ("09-zombie-leader", &[
        Node(50, 42, 38, broker(1).stale_leader().isolated()), Log(21, 86, "01x"),
        Node(150, 42, 38, broker(2).leader()), Log(121, 86, "012"),
    ]),
    ("08-unclean-election", &[
        Node(36, 24, 30, crashed(1)), StoppedLog(70, 24, "01234"), Node(36, 86, 30, broker(2).leader()), Log(70, 86, "012xx"),
    ]),
    ("10-zookeeper", &[
        Node(24, 55, 40, ZOOKEEPER), Wire([(30, 38), (38, 24), (62, 24)], "zookeeper"), Label(108, 24, "ink", "/controller"),
        Node(178, 24, 26, controller(1)), Wire([(30, 74), (38, 88), (62, 88)], "zookeeper"),
        Label(112, 88, "ink", "/brokers/ids"), Node(178, 88, 26, broker(2)),
    ]),
    ("37-metadata-log", &[
        Label(116, 11, "heart", "__cluster_metadata"), Node(20, 38, 28, controller(1).leader()), Log(47, 38, "0123456"),
        Wire([(96, 51), (96, 90), (76, 92)], "heart"), Node(60, 92, 26, broker(1)),
        Wire([(176, 51), (176, 90), (156, 92)], "heart"), Node(140, 92, 26, broker(2)),
    ]),
    ("11-zookeeper-to-kraft", &[
        Node(16, 28, 28, ZOOKEEPER), Label(74, 12, "ink", "ZooKeeper"), Bar(37, 35, 160, "zookeeper"), Label(117, 35, "panel", "39 s"),
        Node(16, 84, 28, controller(1)), Label(57, 68, "ink", "KRaft"), Bar(37, 91, 7, "heart"), Label(66, 91, "heart", "1.5 s"),
        Label(160, 74, "quiet", "100 000"), Label(160, 91, "quiet", "partitions"),
    ]),
    ("12-why-not-raft-per-partition", &[
        Label(60, 11, "ink", "Raft: 2f+1"), Node(36, 38, 24, broker(1)), Node(68, 38, 24, broker(2)), Node(100, 38, 24, broker(3)),
        Node(132, 38, 24, crashed(4)), Node(164, 38, 24, crashed(5)),
        Label(52, 67, "ok", "ISR: f+1"), Node(36, 94, 24, broker(1)), Node(68, 94, 24, crashed(2)), Node(100, 94, 24, crashed(3)),
    ]),
    ("13-zombie-controllers", &[
        Node(36, 30, 32, controller(1).stale_leader()), Label(36, 57, "bad", "epoch 1"), Wire([(36, 68), (38, 92), (68, 92)], "bad"),
        Label(77, 92, "bad", "✕"), Node(164, 30, 32, controller(2).leader()), Label(164, 57, "heart", "epoch 2"),
        Wire([(164, 68), (162, 92), (118, 92)], "heart"), Node(101, 92, 28, broker(3)),
    ]),
];

#[rustfmt::skip]
const FIRST_CLASS: &[Mark] = &[
    Node(52, 23, 26, crashed(1).leader()), StoppedLog(82, 23, "0123"),
    Label(26, 58, "lead", "?"), Node(52, 58, 26, broker(2)), Log(82, 58, "012_"),
    Label(26, 93, "lead", "?"), Node(52, 93, 26, broker(3)), Log(82, 93, "012_"),
];

/// The lesson's sketch as SVG, if it has one.
pub(super) fn of_lesson(name: &str) -> Option<String> {
    SKETCHES.iter().find(|(lesson, _)| *lesson == name).map(|(_, marks)| draw(marks))
}

/// The picture with which *Teach* opens.
pub fn first_class() -> String {
    draw(FIRST_CLASS)
}

fn draw(marks: &[Mark]) -> String {
    let body: String = marks.iter().map(|mark| markup(*mark)).collect();
    format!("<svg class='sc-svg sketch' viewBox='0 0 200 110' aria-hidden='true'>{body}</svg>")
}

fn markup(mark: Mark) -> String {
    match mark {
        Node(x, y, size, figure) => figure.markup(Rect::around(point(x, y), size.into(), size.into())),
        Log(x, y, records) => log(point(x, y), records, Health::Up),
        StoppedLog(x, y, records) => log(point(x, y), records, Health::Down),
        Label(x, y, colour, text) => format!("<text class='f-{colour}' x='{x}' y='{y}' dy='5'>{text}</text>"),
        Wire([(from_x, from_y), (bend_x, bend_y), (x, y)], colour) => {
            let length = point(bend_x, bend_y).distance(point(x, y));
            let cos = (f64::from(x) - f64::from(bend_x)) / length;
            let sin = (f64::from(y) - f64::from(bend_y)) / length;
            format!(
                "<path class='f-none s-{colour}' d='M{from_x} {from_y}Q{bend_x} {bend_y} {x} {y}'/>\
                 <path class='f-{colour}' transform='matrix({cos} {sin} {} {cos} {x} {y})' d='M2 0-6-4-6 4Z'/>",
                -sin
            )
        }
        Isr(x, y, width, height) => emblem::isr(Rect::new(x.into(), y.into(), width.into(), height.into())),
        Bar(x, y, width, colour) => {
            format!("<rect class='f-{colour}' x='{x}' y='{}' width='{width}' height='20' rx='3.5'/>", y - 10)
        }
    }
}

fn log(start: Point, records: &str, health: Health) -> String {
    let first = Rect::new(start.x, start.y - RECORD / 2.0, RECORD, RECORD);
    let all = Rect { w: RECORD + PITCH * (records.len() - 1) as f64, ..first };
    let mut markup = emblem::shelf(all.grow(SHELF_MARGIN), health);
    for (place, sign) in records.char_indices() {
        let area = Rect { x: first.x + PITCH * place as f64, ..first };
        match sign {
            '_' => {}
            'x' => markup += &emblem::lost_record(area),
            _ => markup += &emblem::record(area, &records[place..=place], health),
        }
    }
    markup
}

fn point(x: u8, y: u8) -> Point {
    Point::new(x.into(), y.into())
}
