//! Tests the stylesheet's colours for contrast, and for distinguishability under red-green and blue colour blindness.
//!
//! Contrast follows WCAG. Colour blindness is simulated with the matrices of Machado, Oliveira and Fernandes (2009) at
//! full severity. Distance is measured in CIELAB (1976).

use kraftscope_core::short::ShortMap;
const CSS: &str =
    concat!(include_str!("../../../static/css/tokens.css"), include_str!("../../../static/css/scene.css"));

type Colour = [f64; 3];

/// Custom properties of the light theme (0) or the dark one (1).
fn theme(number: usize) -> ShortMap<String, Colour> {
    let pairs = CSS.split([';', '{']).filter_map(|line| line.trim().split_once(": "));
    let of_theme = |value: &'static str| {
        let both = value.strip_prefix("light-dark(").and_then(|rest| rest.strip_suffix(')'));
        both.map_or(value, |both| both.split(", ").nth(number).unwrap())
    };
    pairs
        .filter_map(|(name, value)| Some((name.strip_prefix("--")?, of_theme(value).strip_prefix('#')?)))
        .map(|(name, hex)| (name.to_owned(), linear(hex)))
        .collect()
}

/// Converts `rrggbb` to linear RGB.
fn linear(hex: &str) -> Colour {
    let part = |at: usize| {
        let value = f64::from(u8::from_str_radix(&hex[at..at + 2], 16).unwrap()) / 255.0;
        if value <= 0.04045 { value / 12.92 } else { ((value + 0.055) / 1.055).powf(2.4) }
    };
    [part(0), part(2), part(4)]
}

fn luminance(c: Colour) -> f64 {
    0.2126 * c[0] + 0.7152 * c[1] + 0.0722 * c[2]
}

fn contrast(a: Colour, b: Colour) -> f64 {
    let a = luminance(a) + 0.05;
    let b = luminance(b) + 0.05;
    a.max(b) / a.min(b)
}

fn times(m: [[f64; 3]; 3], c: Colour) -> Colour {
    m.map(|row| row.iter().zip(c).map(|(a, b)| a * b).sum())
}

const EYES: [(&str, [[f64; 3]; 3]); 4] = [
    ("usual", [[1.0, 0.0, 0.0], [0.0, 1.0, 0.0], [0.0, 0.0, 1.0]]),
    (
        "protan",
        [[0.152286, 1.052583, -0.204868], [0.114503, 0.786281, 0.099216], [-0.003882, -0.048116, 1.051998]],
    ),
    (
        "deutan",
        [[0.367322, 0.860646, -0.227968], [0.280085, 0.672501, 0.047413], [-0.011820, 0.042940, 0.968881]],
    ),
    (
        "tritan",
        [[1.255528, -0.076749, -0.178779], [-0.078411, 0.930809, 0.147602], [0.004733, 0.691367, 0.303900]],
    ),
];

fn lab(c: Colour) -> Colour {
    let c = c.map(|part| part.clamp(0.0, 1.0));
    let xyz = times([[0.4124, 0.3576, 0.1805], [0.2126, 0.7152, 0.0722], [0.0193, 0.1192, 0.9505]], c);
    let f = |value: f64, white: f64| {
        let t = value / white;
        if t > 0.008856 { t.cbrt() } else { 7.787 * t + 16.0 / 116.0 }
    };
    let x = f(xyz[0], 0.9505);
    let y = f(xyz[1], 1.0);
    let z = f(xyz[2], 1.089);
    [116.0 * y - 16.0, 500.0 * (x - y), 200.0 * (y - z)]
}

fn distance(a: Colour, b: Colour) -> f64 {
    let a = lab(a);
    let b = lab(b);
    a.iter().zip(b).map(|(a, b)| (a - b) * (a - b)).sum::<f64>().sqrt()
}

/// The text and background colour pairs that need sufficient contrast.
const WORDS: [(&str, &str); 20] = [
    ("ink", "paper"),
    ("ink", "panel"),
    ("ink", "column"),
    ("ink-2", "paper"),
    ("ink-2", "panel"),
    ("ink-2", "column"),
    ("ink-2", "bed"),
    ("ok", "panel"),
    ("ok", "paper"),
    ("ok", "ok-bg"),
    ("bad", "panel"),
    ("bad", "paper"),
    ("bad", "bad-bg"),
    ("warn", "panel"),
    ("warn", "warn-bg"),
    ("lead", "lead-bg"),
    ("grey", "grey-bg"),
    ("family-fetch", "paper"),
    ("family-produce", "paper"),
    ("accent-ink", "accent"),
];

#[test]
fn words_have_enough_contrast_in_both_themes() {
    for number in 0..2 {
        let colours = theme(number);
        for (ink, ground) in WORDS {
            let found = contrast(colours[ink], colours[ground]);
            assert!(
                found >= 4.5 || (ink == "grey" && found >= 3.9),
                "{ink} on {ground}, theme {number}: {found:.2}"
            );
        }
        for family in ["raft", "heartbeat", "fetch", "produce", "consume", "admin", "zookeeper"] {
            let found = contrast(colours[&format!("family-{family}")], colours["paper"]);
            assert!(found >= 4.4, "{family}, theme {number}: {found:.2}");
        }
    }
}

/// What is written on each figure, badge and seat, with its ground.
const ON_FIGURES: [(&str, &str); 13] = [
    ("panel", "broker"),
    ("on-gold", "gold"),
    ("ink-2", "bed"),
    ("panel", "heart"),
    ("heart", "heart-bed"),
    ("panel", "zookeeper"),
    ("zookeeper", "panel"),
    ("panel", "producer"),
    ("panel", "consumer"),
    ("panel", "bad"),
    ("panel", "accent"),
    ("panel", "ok"),
    ("warning", "warning-bed"),
];
/// The colours of the scenes' words and lines, and what they are drawn on.
const TONES: [&str; 12] = [
    "ink",
    "ink-2",
    "ok",
    "bad",
    "lead",
    "warning",
    "accent",
    "broker",
    "heart",
    "zookeeper",
    "producer",
    "consumer",
];
const GROUNDS: [&str; 8] =
    ["paper", "panel", "belief-bg", "ok-bg", "bad-bg", "heart-bed", "consumer-bed", "broker-bed"];

#[test]
fn the_scenes_have_enough_contrast_in_both_themes() {
    let mut weak = Vec::new();
    for number in 0..2 {
        let colours = theme(number);
        let mut check = |ink: &str, ground: &str| {
            let found = contrast(colours[ink], colours[ground]);
            if found < 4.5 {
                weak.push(format!("{ink} on {ground}, theme {number}: {found:.2}"));
            }
        };
        let on_grounds = TONES.into_iter().flat_map(|tone| GROUNDS.map(|ground| (tone, ground)));
        for (ink, ground) in on_grounds.chain(ON_FIGURES) {
            check(ink, ground);
        }
        for record in colours.keys().filter(|name| name.starts_with("record-")) {
            check("ink", record);
        }
    }
    assert!(weak.is_empty(), "{weak:#?}");
}

#[test]
fn colours_with_different_meanings_differ_for_every_eye() {
    let pairs = [("ok", "bad"), ("producer", "bad"), ("zookeeper", "ok"), ("gold", "broker")];
    let mut close = Vec::new();
    for number in 0..2 {
        let colours = theme(number);
        for (eye, matrix) in EYES {
            for (one, other) in pairs {
                let found = distance(times(matrix, colours[one]), times(matrix, colours[other]));
                if found < 12.0 {
                    close.push(format!("{one} and {other}, {eye}, theme {number}: {found:.1}"));
                }
            }
        }
    }
    assert!(close.is_empty(), "{close:#?}");
}
