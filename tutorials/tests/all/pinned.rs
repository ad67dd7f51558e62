//! Pins the behaviour of runs. `pinned.txt` holds the event count, a digest of behaviour and the printed text of every
//! lesson, every claim, the opening cluster in each mode and release, and stored runs.
//!
//! The digest covers what a run prints (times, messages, actions and notes) and not its state, so reordering or adding
//! fields and variants leaves the file unchanged. A change that is meant to alter behaviour must regenerate the file
//! and include the diff: `UPDATE_EXPECT=1 cargo test -p kraftscope-tutorials --test all pinned::`. The texts of the `kept`
//! sections are inputs: they represent runs that users have saved, and must load completely in every release.

use kraftscope_core::config::Settings;
use kraftscope_core::digest::Digest;
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use kraftscope_core::scenario::show_note;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_tutorials::{CHAPTERS, CLAIMS, Chapter, ClaimRun, Lesson};
use kraftscope_words::Lang;
use std::hash::Hasher;
use test_support::parallel;

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/pinned.txt");
/// The prefix of a run's header line.
const HEAD: &str = "== ";
const KEPT: &str = "kept ";
/// The prefix of the line that reports which part of a kept run cannot be replayed.
const GONE: &str = "unplayed: ";
/// How long an opening cluster runs.
const OPENING: Span = Span::secs(15);

/// One run of the file, or all clusters of one lesson.
#[derive(Clone, Copy)]
enum Pinned<'a> {
    Lesson(&'static Chapter),
    Claim(&'static ClaimRun),
    Opening(Mode, Release),
    Kept(&'a str),
}

impl Pinned<'_> {
    fn play(self) -> String {
        match self {
            Pinned::Lesson(chapter) => lesson(chapter),
            Pinned::Claim(run) => {
                let mut history = run.history().expect("a run");
                history.seek(history.end());
                shown(&format!("claim {}", run.name), &history)
            }
            Pinned::Opening(mode, release) => {
                let genesis = Genesis { settings: Settings::of(release), ..Genesis::default() }.in_mode(mode);
                let mut history = History::new(genesis).expect("a cluster");
                assert!(history.seek_time(Time::ZERO + OPENING, u64::MAX));
                shown(&format!("opening {mode} {release}"), &history)
            }
            Pinned::Kept(section) => {
                let (name, rest) = section.split_once('\n').expect("a name");
                let mut text = rest.split_once('\n').expect("the header ends with a newline").1;
                while text.starts_with(GONE) {
                    text = text.split_once('\n').expect("the text itself").1;
                }
                let history = History::from_text(text).unwrap_or_else(|error| panic!("{name}: {error}"));
                let again = History::from_text(&history.to_text()).expect("a text that was just written");
                assert_eq!(again.digest(), history.digest(), "{name} changes when it is saved and loaded");
                let unplayed: String =
                    history.unplayed().iter().map(|error| format!("{GONE}{error}\n")).collect();
                format!("{}{unplayed}{text}", head(name, &history))
            }
        }
    }
}

/// The name, cursor position and text of a run.
fn shown(name: &str, history: &History) -> String {
    head(name, history) + &history.to_text()
}

fn head(name: &str, history: &History) -> String {
    format!("{HEAD}{name}\nevent {}, behaviour {:016x}\n", history.event(), behaviour(history))
}

/// A digest of every event up to the cursor, taken over its printed form.
fn behaviour(history: &History) -> u64 {
    let names = history.names();
    let mut digest = Digest::default();
    let mut add = |line: String| digest.write((line + "\n").as_bytes());
    for (event, step) in history.steps(StepId(1)..history.event().next()) {
        let what = match step.delivered {
            Some(message) => format!("{} {} from {}", message.api, message.request, message.from),
            None => action::show(&step.action, &names),
        };
        let node = step.node.map(|node| node.to_string()).unwrap_or_default();
        add(format!("{} {node} {what}", step.time.0));
        history.notes_of(event).for_each(|note| add(show_note(note, &names)));
    }
    digest.finish()
}

/// Each cluster of a lesson, at its end.
fn lesson(chapter: &Chapter) -> String {
    let lesson = chapter.lesson(Lang::English).expect("a lesson");
    let mut history = lesson.history(0).expect("a cluster");
    let mut all = String::new();
    for (number, card) in lesson.cards.iter().enumerate() {
        if number > 0 && !card.genesis.is_empty() {
            all += &shown(&format!("lesson {}, before step {}", chapter.name, number + 1), &history);
            history = lesson.history(number).expect("a cluster");
        }
        let solution = card.goal.iter().flat_map(|goal| &goal.solution);
        let lines: Vec<String> = card.script.iter().chain(solution).cloned().collect();
        Lesson::play(&mut history, &lines).unwrap_or_else(|error| panic!("{}: {error}", chapter.name));
    }
    all + &shown(&format!("lesson {}, at the end", chapter.name), &history)
}

#[test]
fn every_run_matches_its_pinned_result() {
    let pinned = std::fs::read_to_string(FILE).expect("pinned.txt is readable");
    let kept = pinned.split(HEAD).filter(|section| section.starts_with(KEPT)).map(Pinned::Kept);
    let openings = Mode::ALL
        .into_iter()
        .flat_map(|mode| Release::of_mode(mode).iter().map(move |&release| Pinned::Opening(mode, release)));
    let all: Vec<Pinned<'_>> =
        CHAPTERS.iter().map(Pinned::Lesson).chain(CLAIMS.iter().map(Pinned::Claim)).collect();
    let all: Vec<Pinned<'_>> = all.into_iter().chain(openings).chain(kept).collect();
    let played = parallel::map(&all, |run| run.play()).concat();
    if std::env::var_os("UPDATE_EXPECT").is_some() {
        std::fs::write(FILE, &played).expect("the file can be written");
        return;
    }
    let name = |run: &str| run.lines().next().unwrap_or_default().to_owned();
    for is in played.split(HEAD) {
        let was = pinned.split(HEAD).find(|was| name(was) == name(is));
        let was = was
            .unwrap_or_else(|| panic!("{} is not pinned yet: run with UPDATE_EXPECT=1 to pin it", name(is)));
        assert_eq!(was, is, "this run has changed");
    }
    assert_eq!(pinned.len(), played.len(), "some pinned runs no longer exist");
}

#[test]
fn the_behaviour_digest_depends_on_events_and_ignores_state() {
    let run = |genesis: &str, script: &str| {
        let text = format!(
            "brokers 3\ntopic orders partitions 1 replicas 3\n{genesis}----\nrun 5s\n{script}run 1s\n"
        );
        let history = History::from_text(&text).expect("a run");
        (behaviour(&history), history.digest())
    };
    let plain = run("", "");
    let unused_setting = run("set max.poll.records 7\n", "");
    assert_eq!(plain.0, unused_setting.0, "there is no consumer, so the same events happen");
    assert_ne!(plain.1, unused_setting.1, "the state holds the setting");
    assert_ne!(plain.0, run("", "crash broker-2\n").0);
    assert_ne!(plain.0, run("set broker.heartbeat.interval.ms 1999\n", "").0);
}
