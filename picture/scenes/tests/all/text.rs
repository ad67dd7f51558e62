//! What a user writes reaches the picture, and stays text.

use crate::checks::{DESKTOP, legible, texts};
use crate::runs::{SMALL, cluster, play};
use kraftscope_core::beats::{self, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::Text;
use kraftscope_core::mode::Mode;
use kraftscope_scenes::{Snapshot, Stage, svg};
use kraftscope_tutorials::Lesson;
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

fn values(history: &History) -> Vec<String> {
    let view = history.sim().view(8);
    view.partitions[0].copies[0].log.cells.iter().map(|cell| cell.value.to_string()).collect()
}

#[test]
fn markup_in_keys_and_values_stays_text() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    let stretch = play(&mut history, "send producer-1 orders-0 <i> value &<u>; run 1s");
    let names = history.names();
    let mut seen = String::new();
    for subject in Subject::all(&history.sim().view(0), 1) {
        let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &names };
        let stage = Stage::new(words, subject, DESKTOP);
        for beat in beats::between(&history, subject, stretch, false) {
            let frames = stage.sample(&mut history, &beat, [0.5, 1.0].into_iter());
            assert_eq!(legible(&frames[1]), Ok(()));
            seen.extend(texts(&frames[1]).into_iter().map(|(text, _)| text));
            for markup in frames.iter().map(svg::document) {
                assert!(["<i>", "<u>", "&<"].iter().all(|raw| !markup.contains(raw)), "{markup}");
            }
        }
    }
    for text in ["<i>", "&<u>"] {
        assert!(seen.contains(text), "{text} is not shown");
    }
}

/// A scenario cannot give a group such a name, but an external client can.
#[test]
fn markup_in_a_group_name_stays_text() {
    let history = cluster(Mode::KRaft, 1, &format!("{SMALL} group billing"));
    let name = Text::new("<b>&").unwrap();
    let mut view = history.sim().view(8);
    view.consumers[0].group = Some(name);
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let stage = Stage::new(words, Subject::Group(name), DESKTOP);
    let snapshot = Snapshot::with_view(history.sim(), view.into(), Subject::Cluster);
    let markup = svg::document(&stage.still(&snapshot, history.now()));
    assert!(markup.contains("Group &lt;b&gt;&amp;") && !markup.contains("<b>"), "{markup}");
}

#[test]
fn a_value_is_printed_as_it_was_written_and_survives_a_restart_of_its_producer() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(&mut history, "send producer-1 orders-0 ada value Rome; run 1s; crash producer-1; run 1s");
    assert_eq!(values(&history), ["Rome"]);
    play(&mut history, "start producer-1; run 1s; send producer-1 orders - value Oslo; run 1s");
    assert_eq!(values(&history), ["Rome", "Oslo"]);
    let text = history.to_text();
    assert!(text.contains("orders-0 ada value Rome") && text.contains("orders - value Oslo"), "{text}");
    assert_eq!(values(&History::from_text(&text).unwrap()), ["Rome", "Oslo"]);
}

#[test]
fn a_value_that_is_missing_or_too_long_has_a_clear_error() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    let mut error =
        |rest: &str| Lesson::play(&mut history, &[format!("send producer-1 orders {rest}")]).unwrap_err();
    for rest in ["ada value", "ada value green tea", "value tea"] {
        assert!(
            error(rest).contains("a value must be a single word after the key"),
            "{rest}: {}",
            error(rest)
        );
    }
    assert!(error(&format!("ada value {}", "x".repeat(2000))).contains("is longer than"));
}
