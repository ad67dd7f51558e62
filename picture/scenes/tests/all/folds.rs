//! A folded step of a lesson catches up with the beats that it skips, and then shows its last beat.

use crate::rules;
use kraftscope_core::beats::Position;
use kraftscope_scenes::storyboard::BeatStep;
use kraftscope_scenes::{Layer, Picture, Snapshot, Stage};
use kraftscope_tutorials::{CHAPTERS, CardRun};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const SIZES: [(f64, f64); 2] = [(1020.0, 719.0), (390.0, 456.0)];
/// Progresses at which the picture is still catching up.
const EARLY: [f64; 3] = [0.0, 0.15, 0.27];

fn has_message(picture: &Picture) -> bool {
    picture
        .items
        .iter()
        .any(|item| item.opacity > 0.0 && (item.layer == Layer::Label || item.key.starts_with("flight")))
}

fn check(place: &str, run: &CardRun, step: &BeatStep, last_start: Position) {
    let mut history = run.history.clone();
    let [origin, before, after] = [step.beat.from, last_start, step.beat.to].map(|at| {
        history.seek(at.event);
        Snapshot::of(history.sim(), run.subject)
    });
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    for size in SIZES {
        let stage = Stage { hidden: &run.hidden, ..Stage::new(words, run.subject, size) };
        let folded = stage.animate_folded(&step.beat, &origin, &before, &after);
        let last = stage.animate(&run.beats[*step.covers.end()], &before, &after);
        for frame in EARLY.map(|progress| folded.frame(progress)) {
            assert!(!has_message(&frame), "{place}");
            assert_eq!(rules::unclipped(&frame), Ok(()), "{place}");
        }
        assert_eq!(folded.labels(), last.labels(), "{place}");
    }
}

#[test]
fn a_folded_step_shows_the_messages_of_its_last_beat_only_after_catching_up() {
    let mut folds = 0;
    for chapter in CHAPTERS {
        let lesson = chapter.lesson(Lang::English).unwrap();
        let played = lesson.for_each_card_run(|card, run| {
            for step in run.storyboard(&lesson.cards[card]).unwrap().played() {
                if !step.beat.is_lapse()
                    && let Some(last_start) = step.last_start
                {
                    check(&format!("{} card {}", chapter.name, card + 1), run, step, last_start);
                    folds += 1;
                }
            }
        });
        played.unwrap();
    }
    assert!(folds > 100, "{folds}");
}
