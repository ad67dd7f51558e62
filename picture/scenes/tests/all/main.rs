//! Tests of the scenes: beats, their captions and their frames, for lessons and for runs with random faults.
//!
//! Each beat is sampled at five points, on three stages in English and Chinese, and in turn on the other stages of
//! `stages.txt` and in Portuguese.
//!
//! - No text is covered, clipped or outside the picture, and no message crosses text. The exception is a travelling
//!   record.
//! - In a beat's last frame, no line or edge crosses text, and every label is whole and in its subject's slot or the
//!   footer.
//! - No line passes through a process that it does not concern.
//! - Every process that a caption names is on screen.
//! - Text is at least 13 px, and 15 px in a close-up that is at least 450 px wide.

mod accuracy;
mod belief;
mod checks;
mod cluster;
mod controls;
mod description;
mod drawn_runs;
mod elections;
mod explanations;
mod folds;
mod group_and_log;
mod guesses;
mod key_records;
mod labels;
mod lanes;
mod limits;
mod marks;
mod messages;
mod metadata;
mod moments;
mod motion;
mod outcomes;
mod raft;
mod rules;
mod runs;
mod search;
mod sequence;
mod sites;
mod small_cluster;
mod splits;
mod stages;
mod stale_leaders;
mod statements;
mod stories;
mod text;
mod voters;
mod watermarks;
mod wire;

use checks::Findings;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::mode::Mode;
use kraftscope_tutorials::{CHAPTERS, Lesson};
use kraftscope_words::Lang;

#[test]
fn every_lesson_card_renders_valid_beats() {
    let mut findings = Findings::default();
    for chapter in test_support::sample_unless_ci(CHAPTERS, 6) {
        let lesson = chapter.lesson(Lang::English).unwrap();
        let names = lesson.history(0).unwrap().names();
        for (number, card) in lesson.cards.iter().enumerate().filter(|(_, card)| !card.sums_up()) {
            if lesson.scene(number, &names).is_ok_and(|(subject, _)| !stages::is_selected(subject)) {
                continue;
            }
            let mut history = lesson.opening(number).unwrap();
            let from = Position::of(&history);
            let solution = card.goal.iter().flat_map(|goal| goal.solution.iter().cloned());
            Lesson::play(
                &mut history,
                &card.played_lines().iter().cloned().chain(solution).collect::<Vec<_>>(),
            )
            .unwrap();
            let (subject, hidden) = lesson.scene(number, &history.names()).unwrap();
            let name = format!("{} card {}", chapter.name, number + 1);
            let until = Position::of(&history);
            findings.record_label = lesson.record_label(number);
            findings.check_frames(&name, &mut history, subject, &hidden, (from, until));
        }
    }
    findings.assert_none();
}

fn random_faults(mode: Mode) {
    let mut findings = Findings::default();
    for seed in test_support::sample(1..=4, 1) {
        let (mut history, stretch) = runs::with_faults(mode, seed);
        for subject in Subject::all(&history.sim().view(0), 1) {
            findings.check_frames(
                &format!("{} seed {seed}", mode.name()),
                &mut history,
                subject,
                &[],
                stretch,
            );
        }
    }
    findings.assert_none();
}

#[test]
fn random_faults_in_kraft_mode_render_valid_beats() {
    random_faults(Mode::KRaft);
}

#[test]
fn random_faults_in_zookeeper_mode_render_valid_beats() {
    random_faults(Mode::ZooKeeper);
}

#[test]
fn random_faults_in_kafkaraft_mode_render_valid_beats() {
    random_faults(Mode::KafkaRaft);
}
