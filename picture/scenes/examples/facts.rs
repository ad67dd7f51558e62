//! Lists what the scenes show: every line of the description of every beat, in the lessons and in seeded runs.
//!
//! Run it before and after you redraw a scene. Each line is self-contained, so `diff` shows the facts that are gone.
//!
//! ```text
//! cargo run -p kraftscope-scenes --example facts > facts.txt
//! ```

#[allow(dead_code, reason = "the tests use the rest")]
#[path = "../tests/all/runs.rs"]
mod runs;

use kraftscope_core::beats::{self, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_scenes::description::Section;
use kraftscope_scenes::{Snapshot, Stage};
use kraftscope_tutorials::{CHAPTERS, Chapter, Lesson};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const ROOM: (f64, f64) = (1366.0, 640.0);
/// One for each kind of cluster that [`runs::with_faults`] has.
const SEEDS: [u64; 4] = [1, 2, 3, 4];
/// Clusters that need other layouts.
const CROWDS: [(&str, &str); 4] = [
    ("rows", "brokers 4; topic orders partitions 6 replicas 3 first-broker 1; producer topics orders"),
    (
        "thin rows",
        "brokers 5; topic orders partitions 14 replicas 3 first-broker 1; producer topics orders; \
         producer topics orders; producer topics orders; consumer topics orders",
    ),
    ("tiles", "brokers 64; topic orders partitions 64 replicas 3 first-broker 1; producer topics orders"),
    (
        "sites",
        "controllers 3; brokers 4; site east broker-1 broker-2 controller-1 controller-2; \
         site west broker-3 broker-4 controller-3; topic orders partitions 2 replicas 4; producer topics orders",
    ),
];

fn main() -> Result<(), String> {
    for chapter in CHAPTERS {
        list_lesson(chapter)?;
    }
    for seed in SEEDS {
        for mode in [Mode::KRaft, Mode::ZooKeeper, Mode::KafkaRaft] {
            let (history, stretch) = runs::with_faults(mode, seed);
            list_run(&format!("{} seed {seed}", mode.name()), history, stretch);
        }
    }
    for (name, genesis) in CROWDS {
        let mut history = runs::cluster(Mode::KRaft, 1, genesis);
        let stretch = runs::play(&mut history, "crash broker-1; run 11s; start broker-1; run 2s");
        list_run(name, history, stretch);
    }
    Ok(())
}

fn list_lesson(chapter: &Chapter) -> Result<(), String> {
    let lesson = chapter.lesson(Lang::English).map_err(|error| format!("{}: {error}", chapter.name))?;
    for (index, card) in lesson.cards.iter().enumerate().filter(|(_, card)| !card.sums_up()) {
        let mut history = lesson.opening(index)?;
        let from = Position::of(&history);
        Lesson::play(&mut history, card.played_lines())?;
        if let Some(goal) = &card.goal {
            Lesson::play(&mut history, &goal.solution)?;
        }
        let to = Position::of(&history);
        let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
        let (subject, hidden) = lesson.scene(index, words.topics)?;
        let stage = Stage { hidden: &hidden, ..Stage::new(words, subject, ROOM) };
        list_stretch(&format!("{} card {}", chapter.name, index + 1), &stage, &mut history, (from, to));
    }
    Ok(())
}

fn list_run(run: &str, mut history: History, stretch: (Position, Position)) {
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    for subject in Subject::all(&history.sim().view(0), 1) {
        let name = format!("{run} {}", subject.show(words.topics));
        list_stretch(&name, &Stage::new(words, subject, ROOM), &mut history, stretch);
    }
}

/// The picture at the start of a stretch, and at the end of each of its beats.
fn list_stretch(name: &str, stage: &Stage<'_>, history: &mut History, (from, to): (Position, Position)) {
    history.seek(to.event);
    let beats = beats::between(history, stage.subject, (from, to), false);
    let mut snapshot_at = |position: Position| {
        history.seek(position.event);
        Snapshot::of(history.sim(), stage.subject)
    };
    print(&format!("{name}\tstart"), stage.describe(None, &snapshot_at(from), from.time));
    for beat in beats {
        let before = snapshot_at(beat.from);
        let after = snapshot_at(beat.to);
        let sections = if beat.is_lapse() {
            stage.describe(Some(&beat), &after, beat.to.time)
        } else {
            stage.describe_beat(&beat, &before, &after)
        };
        print(&format!("{name}\t{:?} at {}", beat.kind, beat.to.time), sections);
    }
}

fn print(moment: &str, sections: Vec<Section>) {
    for section in sections {
        for line in section.lines {
            println!("{moment}\t{}\t{line}", section.title);
        }
    }
}
