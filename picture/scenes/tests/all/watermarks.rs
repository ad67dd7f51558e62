//! A follower's own high watermark in the Partition scene.

use crate::checks::{DESKTOP, Findings, texts};
use crate::runs::{SMALL, cluster, play, told};
use kraftscope_core::beats::{self, Finder, Part, Subject};
use kraftscope_core::mode::Mode;
use kraftscope_scenes::{Snapshot, Stage, Viewer};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

#[test]
fn the_followers_learn_the_high_watermark_in_one_more_beat() {
    let mut findings = Findings::of_sandbox();
    for mode in Mode::ALL {
        let mut history = cluster(mode, 1, SMALL);
        let subject = Subject::parse("partition orders-0", &history.names()).unwrap();
        let stretch = play(&mut history, "send producer-1 orders-0 - 1; run 1s");
        let mut all = Finder::new(subject).with_follower_watermarks().between(&history, stretch, false);
        let story = told(&history, &all);
        let mut usual = beats::between(&history, subject, stretch, false);
        // The heartbeats that confirm a Raft leader for the next read also carry the high watermark.
        if mode == Mode::KafkaRaft {
            assert_eq!([all.pop().unwrap().kind, usual.pop().unwrap().kind], [beats::Kind::ReadCheck; 2]);
        }
        let last = all.pop().unwrap();
        assert!(last.main().all(Part::is_follower_watermark), "{mode:?}: {story}");
        assert!(story.contains("learn that the high watermark is"), "{mode:?}: {story}");
        assert_eq!(all, usual);
        findings.check_frames(mode.name(), &mut history, subject, &[], (last.from, last.to));
    }
    findings.assert_none();
}

#[test]
fn a_steady_workload_does_not_hide_the_followers_high_watermark() {
    for mode in Mode::ALL {
        let mut history = cluster(mode, 1, &SMALL.replace("interval 0ms", "interval 1000ms"));
        let subject = Subject::parse("partition orders-0", &history.names()).unwrap();
        play(&mut history, "run 3s");
        let stretch = play(&mut history, "run 4s");
        let all = Finder::new(subject).with_follower_watermarks().between(&history, stretch, true);
        let updates = all.iter().flat_map(|beat| beat.main()).filter(|part| part.is_follower_watermark());
        // At least three whole writes reach two followers.
        assert!(updates.count() >= 6, "{mode:?}: {}", told(&history, &all));
    }
}

#[test]
fn a_trailing_high_watermark_is_one_of_the_details() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(&mut history, "send producer-1 orders-0 - 1; until acked >= 1");
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let subject = Subject::parse("partition orders-0", &history.names()).unwrap();
    for (details, count) in [(false, 0), (true, 2)] {
        let viewer = Viewer { details, ..Viewer::default() };
        let stage = Stage { viewer, ..Stage::new(words, subject, DESKTOP) };
        let picture = stage.still(&Snapshot::of(history.sim(), subject), history.now());
        let own =
            texts(&picture).into_iter().filter(|(text, _)| text.starts_with("own ") && text.ends_with(" 0"));
        assert_eq!(own.count(), count);
    }
}
