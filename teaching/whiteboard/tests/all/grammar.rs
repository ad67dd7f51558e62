//! Properties of the grammar, on random drawings in random notations.

use kraftscope_core::rng::Rng;
use kraftscope_whiteboard::{Drawing, Kind, Row};
use test_support::sample;

/// `N` is the row's number, `O` a record's offset and `E` its epoch.
const LABELS: &[&str] = &["SN :", "Broker #N :", "副本N ：", "- node-N :", "BN", "| SN |"];
const RECORDS: &[&str] =
    &["E", "eE", "[E]", "O:eE", "[O:tE]", "O(eE)", "(O,eE)", "mO@eE", "[index=O,term=E]"];
const SEPARATORS: &[&str] = &[" ", " , ", " ; ", " | ", " \t ", " ， "];
const ROLES: &[&str] = &["R", "( R )", "<- R"];
/// Each of these says something that no generated text says.
const INTRUDERS: &[&str] = &[
    "9",
    "e9",
    "9:e9",
    "(9)",
    "x9",
    "lagging",
    "(slow)",
    "落后",
    "down",
    "crashed",
    "LEO=15",
    "HW=9",
    "term 9",
    "not leader",
    "...",
    "?",
    "✓",
    "-9",
    "9.5",
    "<- why",
    "# down",
];

fn pick<'a>(rng: &mut Rng, choices: &[&'a str]) -> &'a str {
    choices[rng.below(choices.len() as u32) as usize]
}

/// A drawing and its text, with spaces around each token or record.
fn generate(rng: &mut Rng) -> (Drawing, String) {
    let [label, record, separator, role] =
        [LABELS, RECORDS, SEPARATORS, ROLES].map(|choices| pick(rng, choices));
    let mut drawing = Drawing::new(Kind::Partition, Vec::new());
    let mut text = String::from("partition");
    drawing.leader = Some(rng.below(2) as usize);
    for index in 0..2 + rng.below(4) as usize {
        let log: Vec<u32> = (0..1 + rng.below(6)).map(|_| 1 + rng.below(5)).collect();
        let write = |(offset, epoch): (usize, &u32)| {
            record.replace('O', &offset.to_string()).replace('E', &epoch.to_string())
        };
        let records: Vec<String> = log.iter().enumerate().map(write).collect();
        let mut row = Row::new(&log);
        let name = if drawing.leader == Some(index) { "leader" } else { pick(rng, &["follower", "out"]) };
        row.out = name == "out";
        drawing.rows.push(row);
        let label = label.replace('N', &(index + 1).to_string());
        text += &format!(" \n {label} {} {}", records.join(separator), role.replace('R', name));
    }
    drawing.high_watermark = Some(1);
    (drawing, text + " \n hw = 1 ")
}

#[test]
fn every_notation_gives_the_drawing_that_was_written() {
    for seed in sample(0..2000, 150) {
        let (drawing, text) = generate(&mut Rng::new(seed));
        assert_eq!(Drawing::parse(&text), Ok(drawing), "{text}");
    }
}

#[test]
fn a_token_at_any_place_changes_the_drawing_or_gets_a_warning_or_an_error() {
    for seed in sample(0..200, 12) {
        let mut rng = Rng::new(seed);
        let (_, text) = generate(&mut rng);
        let original = Drawing::parse_with_warnings(&text, None);
        for (at, _) in text.match_indices(' ') {
            let intruder = pick(&mut rng, INTRUDERS);
            let is_outside_rows = text[..at].ends_with("partition") || at + 1 == text.len();
            if intruder.starts_with('#') && is_outside_rows {
                continue;
            }
            let changed = format!("{} {intruder}{}", &text[..at], &text[at..]);
            assert_ne!(Drawing::parse_with_warnings(&changed, None), original, "{changed}");
        }
    }
}

#[test]
fn a_damaged_text_is_refused_at_a_place_in_it_or_can_be_stored() {
    let signs: Vec<char> = "()[]:=|;,#-_/@<*\t\n 0e空".chars().collect();
    for seed in sample(0..5000, 300) {
        let mut rng = Rng::new(seed);
        let mut text: Vec<char> = generate(&mut rng).1.chars().collect();
        for _ in 0..=rng.below(3) {
            let start = rng.below(text.len() as u32) as usize;
            let end = text.len().min(start + rng.below(6) as usize);
            text.splice(start..end, [signs[rng.below(signs.len() as u32) as usize]]);
        }
        let text = String::from_iter(text);
        match crate::parse_as(&text, Kind::Partition) {
            Ok(drawing) => assert_eq!(Drawing::parse(&drawing.to_stored_text()), Ok(drawing), "{text}"),
            Err(error) => {
                let place =
                    text.lines().nth(error.line - 1).and_then(|line| line.chars().nth(error.column - 1));
                assert!(place.is_some(), "{text}: {error}");
            }
        }
    }
}
