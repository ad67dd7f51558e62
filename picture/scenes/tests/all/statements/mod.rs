//! What captions and scenes state about the cluster is true, on random runs.
//!
//! Every text of a caption or a scene needs a condition, unless `unchecked.txt` lists it. With all seeds, the runs must
//! also produce each of these texts.

mod captions;
mod clients;
mod elections;
mod faults;
mod idle;
mod modes;
mod raft;
mod remarks;
mod runs;
mod storage;
mod truth;

use crate::checks::DESKTOP;
use kraftscope_core::account::Story;
use kraftscope_core::beats::{Beat, Finder, Kind, Position, Subject};
use kraftscope_core::history::{History, NoteLog, Replay};
use kraftscope_core::id::{NodeId, StepId, TopicPartition};
use kraftscope_core::note::{Note, VoteRefusal};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_scenes::{Picture, Snapshot, Stage, Viewer};
use kraftscope_words::Lang;
use kraftscope_words::story::loss_after;
use kraftscope_words::transcript::{self, Entry};
use kraftscope_words::words::Words;
use runs::Run;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;
use test_support::sentences::{Audit, Sentence, random_run};
use truth::Truth;

const SEEDS: u64 = 32;
/// How many random variants of each scenario in `runs.txt` are checked.
const VARIANTS: u64 = 4;

/// The keys of the texts that are checked.
static STATEMENTS: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/all/statements/unchecked.txt");
    let list = std::fs::read_to_string(path).expect("the list exists");
    let unchecked: BTreeSet<&str> =
        list.lines().filter(|line| !line.starts_with('#')).flat_map(str::split_whitespace).collect();
    let keys = transcript::keys().filter(|key| key.starts_with("beat.") || key.starts_with("scene."));
    // The module `metadata` audits the texts of its scene. An early lesson's text rewords the one with the same key.
    let is_elsewhere = |key: &str| key.contains(".meta.") || key.starts_with("scene.early.");
    keys.filter(|key| !unchecked.contains(key) && !is_elsewhere(key)).collect()
});

/// A beat, and the cluster before and after it.
struct Moment {
    beat: Beat,
    before: Truth,
    after: Truth,
    /// The cluster a second before the end of a beat about a leader, and otherwise at its start.
    earlier: Sim,
    /// The notes of an idle beat, without its edges.
    notes: Vec<NoteLog>,
    /// The offsets that were read before a beat that reads.
    reads: Vec<(TopicPartition, std::ops::Range<u64>)>,
}

impl Moment {
    /// A sentence is about the partition that it or its scene names, or else about any partition.
    fn holds(&mut self, sentence: &Sentence, scene: Subject) -> Option<bool> {
        let subject = if sentence.key.starts_with("beat.") { self.beat.subject } else { scene };
        let rows = subject.partitions(&self.after.view);
        let mut partitions: Vec<TopicPartition> = rows.map(|row| row.partition).collect();
        if sentence.has("partition") {
            partitions = vec![self.after.sim.world().names().partition(sentence.text("partition")).ok()?];
        } else if partitions.is_empty() {
            partitions.push(TopicPartition::default());
        }
        let verdicts = partitions.into_iter().map(|partition| {
            self.before.partition = partition;
            self.after.partition = partition;
            match sentence.key.split_once('.')? {
                (_, "loss" | "loss.named") => Some(self.has_lost_its_records()),
                ("beat", key) => captions::holds(key, sentence, self),
                (_, key) => {
                    raft::remarks(key, sentence, self).or_else(|| remarks::holds(key, sentence, &self.after))
                }
            }
        });
        verdicts.max().flatten()
    }

    /// Whether no running leader has the first record of each loss.
    fn has_lost_its_records(&self) -> bool {
        self.beat.parts.iter().all(|part| {
            let Some(Note::ProduceFailed { partition, first, .. }) = part.note() else { return false };
            let row = self.after.view.partitions.iter().find(|row| row.partition == partition);
            let leader = row.and_then(|row| row.copies.iter().find(|copy| Some(copy.broker) == row.leader));
            let running = leader.filter(|copy| self.after.is_up(copy.broker));
            let mut records = running.iter().flat_map(|copy| &copy.log.cells).filter_map(|cell| cell.record);
            !records.any(|record| Some(record.producer) == part.node && record.value == first)
        })
    }
}

fn everyone(sentence: &Sentence, holds: impl Fn(NodeId) -> bool) -> bool {
    let nodes = sentence.nodes("who");
    !nodes.is_empty() && nodes.into_iter().all(holds)
}

/// The texts that are visible in a picture, each with the process that it belongs to as the argument `owner`.
fn shown(draw: impl FnOnce() -> Picture) -> Vec<Entry> {
    let (picture, entries) = transcript::record(draw);
    let entries: BTreeSet<Entry> =
        entries.into_iter().filter(|entry| STATEMENTS.contains(entry.0.as_str())).collect();
    let mut found = Vec::new();
    for item in picture.painted().into_iter().filter(|item| !item.key.starts_with("legend")) {
        let mut texts: Vec<String> = item.texts().map(|(text, _)| text.to_owned()).collect();
        // The note of an election is one sentence on several lines.
        if item.key == "note" {
            texts.push(texts.join(" "));
        }
        // The status of a voter or of the controllers may be followed by an epoch.
        if item.key.ends_with(" status") || item.key.contains(" controllers ") {
            texts.extend(texts.first().and_then(|text| Some(text.split_once(", ")?.0.to_owned())));
        }
        for entry in
            entries.iter().filter(|entry| texts.iter().any(|text| text.eq_ignore_ascii_case(&entry.2)))
        {
            let mut entry = entry.clone();
            entry.1.push(("owner".to_owned(), item.owner.map(|node| node.to_string()).unwrap_or_default()));
            found.push(entry);
        }
    }
    found
}

/// The texts that are visible in a beat's caption.
fn captioned(stage: &Stage<'_>, beat: &Beat) -> Vec<Entry> {
    let (caption, mut said) = transcript::record(|| stage.caption(beat));
    let is_shown = |text: &str| {
        !text.is_empty() && (text == caption.sentence() || text.eq_ignore_ascii_case(&caption.why))
    };
    said.retain(|(key, _, text)| STATEMENTS.contains(key.as_str()) && is_shown(text));
    said
}

/// A beat's moment, and the texts of its last frame.
fn moment(history: &mut History, stage: &Stage<'_>, beat: Beat) -> (Moment, Vec<Entry>) {
    let [(before, first), (after, last)] = [beat.from, beat.to].map(|position| {
        history.seek(position.event);
        let snapshot = Snapshot::of(history.sim(), stage.subject);
        (Truth::of(history.sim(), &snapshot), snapshot)
    });
    let mut remarks = shown(|| {
        if beat.is_lapse() {
            stage.lapse(&beat, &last, 1.0)
        } else {
            stage.animate(&beat, &first, &last).frame(1.0)
        }
    });
    // Only a narrow stage counts a Raft entry's copies below the lanes.
    if beat.kind.is_traffic() && stage.subject.is_raft_group(stage.words.mode) {
        let phone = Stage { room: (390.0, 456.0), ..*stage };
        let texts = shown(|| phone.animate(&beat, &first, &last).frame(1.0));
        remarks.extend(texts.into_iter().filter(|entry| entry.0 == "scene.tally.entry"));
    }
    // A small pane has a column with a status even for a single partition.
    if stage.subject == Subject::Cluster {
        let pane = Stage { room: (390.0, 400.0), viewer: Viewer { is_pane: true, ..stage.viewer }, ..*stage };
        let texts = shown(|| pane.still(&last, beat.to.time));
        remarks.extend(texts.into_iter().filter(|entry| entry.0.starts_with("scene.row.")));
    }
    let mut past = history.steps(StepId(1)..beat.to.event).rev();
    let earlier = match past.find(|(_, step)| step.time + Span::secs(1) < beat.to.time) {
        Some((event, _)) if beat.kind == Kind::Leader => Replay::after(history, event).into_sim(),
        _ => before.sim.clone(),
    };
    let notes = idle::notes(history, &beat);
    let end = if beat.kind == Kind::Read { history.first_note(beat.from.event.next()) } else { 0 };
    let reads = Vec::from_iter(history.notes(0..end).filter_map(|log| match log.note {
        Note::RecordsConsumed { partition, from, to } => Some((partition, from.0..to.0)),
        _ => None,
    }));
    (Moment { beat, before, after, earlier, notes, reads }, remarks)
}

fn check(audit: &mut Audit, Run { name, mut history, subjects, has_workload_beats, max_repeats }: Run) {
    let end = Position::of(&history);
    let first_fault = history.interventions()[0].event;
    history.seek(first_fault);
    let stretch = (Position::of(&history), end);
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    for subject in subjects {
        history.seek(end.event);
        let stage = Stage::new(words, subject, DESKTOP);
        let mut repeats = BTreeMap::new();
        let finder = Finder::new(subject).with_follower_watermarks().with_key_records(Default::default());
        let mut story = Story::default();
        let mut beats = Vec::new();
        for beat in finder.between(&history, stretch, has_workload_beats) {
            let passage = story.passage(&history, beat.from, beat.to);
            let loss = loss_after(words.mode, subject, &beat, &passage);
            beats.push(beat);
            beats.extend(loss);
        }
        for beat in beats {
            let Beat { kind, from, to, .. } = beat;
            let mut said = captioned(&stage, &beat);
            let count = repeats.entry((kind, said.first().map(|entry| entry.0.clone()))).or_insert(0);
            *count += 1;
            if *count > max_repeats {
                continue;
            }
            let (mut moment, remarks) = moment(&mut history, &stage, beat);
            said.extend(remarks);
            let place = || format!("{name}, {kind:?} in {subject:?}, {} to {}", from.time, to.time);
            audit.check(said, place, |sentence| moment.holds(sentence, subject));
        }
    }
}

#[test]
fn captions_and_remarks_are_true_on_random_runs() {
    let seeds: Vec<u64> = (0..4).chain(test_support::sample(4..=SEEDS - 1, 2)).collect();
    let mut audit = Audit::new(STATEMENTS.clone());
    for &seed in &seeds {
        check(&mut audit, Run::with_faults(seed));
    }
    for run in test_support::sample(1..=VARIANTS, 1).into_iter().flat_map(Run::of_scenarios) {
        check(&mut audit, run);
    }
    if (seeds.len() as u64) < SEEDS {
        let produced = audit.retain_produced();
        assert!(2 * produced > STATEMENTS.len(), "the runs produce only {produced} sentences");
    }
    audit.finish();
}

#[test]
fn candidates_that_meet_with_different_epochs_are_not_a_split_vote() {
    let is_outdated = |(_, note)| matches!(note, Note::RaftVoteRefused { reason: VoteRefusal::OldEpoch, .. });
    let history = random_run(3);
    let stretch = (Position::default(), Position::of(&history));
    let mut beats = Finder::new(Subject::Cluster).between(&history, stretch, false);
    beats.retain(|beat| beat.notes().any(is_outdated));
    let text = crate::runs::told(&history, &beats);
    assert!(!text.is_empty() && !text.contains(" tie "), "{text}");
}
