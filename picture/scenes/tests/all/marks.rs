//! Hatching, the crown and the tick each have one meaning, in every scene.

use crate::checks::{DESKTOP, Findings, require, texts};
use crate::runs::{SMALL, cluster, play, story, told};
use kraftscope_core::beats::{Kind, Subject};
use kraftscope_core::history::{History, NoteLog};
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_core::note::Note;
use kraftscope_core::view::{ClusterView, Health, LogView, QuorumRole, ReplicaRole};
use kraftscope_scenes::{CELLS, CROWN, Form, Item, Paint, Picture, Snapshot, Stage};
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, Sign};
use std::collections::BTreeSet;
use test_support::sentences::random_run;

/// The offset and epoch of each record that a leader has reported as committed.
#[derive(Default)]
struct Commits {
    partition: BTreeSet<(u64, u64)>,
    metadata: BTreeSet<(u64, u64)>,
}

impl Commits {
    /// Follows a note. Returns whether it reports a commit.
    fn follow(&mut self, history: &mut History, log: &NoteLog) -> bool {
        let (known, end) = match log.note {
            Note::HighWatermarkAdvanced { to, .. } | Note::RaftCommitted { to, .. } => {
                (&mut self.partition, to)
            }
            Note::MetadataCommitted { to, .. } => (&mut self.metadata, to),
            _ => return false,
        };
        history.seek(log.event);
        let view = history.sim().view(4 * CELLS);
        let cells = log.node.and_then(|node| log_of(&view, node)).into_iter().flat_map(|own| &own.cells);
        known.extend(
            cells.filter(|cell| cell.offset < end).map(|cell| (cell.offset.0, u64::from(cell.epoch.0))),
        );
        true
    }
}

fn log_of(view: &ClusterView, node: NodeId) -> Option<&LogView> {
    view.log_of(node)
        .or_else(|| Some(&view.partitions.first()?.copies.iter().find(|copy| copy.broker == node)?.log))
}

pub(crate) fn still(history: &History, subject: Subject, hidden: &[Sign]) -> Picture {
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let stage = Stage { hidden, ..Stage::new(words, subject, DESKTOP) };
    stage.still(&Snapshot::of(history.sim(), subject), history.now())
}

/// The offset and the epoch of an item that is a record.
fn record(item: &Item) -> Option<(u64, u64)> {
    let mut words = item.key.strip_prefix("record ")?.rsplit(' ');
    let epoch = words.next()?.parse().ok()?;
    Some((words.next()?.parse().ok()?, epoch))
}

fn is_hatched(item: &Item) -> bool {
    item.shapes.iter().any(|shape| shape.fill == Paint::Hatch && shape.opacity > 0.0)
}

/// Whether a process leads the log of this scene or believes so. A dead leader keeps its crown until it is replaced.
fn leads(view: &ClusterView, subject: Subject, node: NodeId) -> bool {
    if subject == Subject::Quorum {
        return view.controllers.iter().any(|it| it.id == node && it.role == QuorumRole::Leader);
    }
    let mut own = view.partitions[0].copies.iter().filter(|copy| copy.broker == node);
    own.any(|copy| copy.role == ReplicaRole::Leader || (copy.is_true_leader && copy.health == Health::Down))
}

fn check_scene(findings: &mut Findings, history: &History, subject: Subject, commits: &Commits) {
    let view = history.sim().view(0);
    let place = || format!("seed {}, event {}, {subject:?}", history.genesis().seed, history.event().0);
    let committed = if subject == Subject::Quorum { &commits.metadata } else { &commits.partition };
    findings.frames += 1;
    for item in
        still(history, subject, &[]).painted().into_iter().filter(|item| !item.key.starts_with("legend"))
    {
        let is_open = record(item).is_some_and(|record| !committed.contains(&record));
        let rule = if is_open { "an uncommitted record is hatched" } else { "nothing else is hatched" };
        findings.check(rule, place, require(is_hatched(item) == is_open, || item.key.clone()));
        let has_crown = item.shapes.iter().any(|shape| matches!(shape.form, Form::Icon(CROWN, ..)));
        let is_leader = item.owner.is_some_and(|node| leads(&view, subject, node));
        findings.check(
            "only a leader has a crown",
            place,
            require(!has_crown || is_leader, || item.key.clone()),
        );
        let has_tick = item.texts().any(|(text, _)| text.contains('✓'));
        let is_vote = item.key.starts_with("tally");
        findings.check("no status has a tick", place, require(!has_tick || is_vote, || item.key.clone()));
    }
}

#[test]
fn every_scene_agrees_on_what_is_committed_and_who_leads() {
    let mut findings = Findings::default();
    let orders = TopicPartition::default();
    for seed in (0..4).chain(test_support::sample(4..=23, 2)) {
        let mut history = random_run(seed);
        let notes: Vec<NoteLog> = history.notes(0..history.first_note(history.end())).copied().collect();
        let mut subjects = vec![
            Subject::Cluster,
            Subject::Quorum,
            Subject::Partition(orders),
            Subject::Log(orders),
            Subject::Logs,
        ];
        subjects.extend((history.genesis().mode == Mode::KafkaRaft).then_some(Subject::Voters(orders)));
        let mut commits = Commits::default();
        for event in notes.chunk_by(|a, b| a.event == b.event) {
            let mut is_notable = false;
            for log in event {
                is_notable |= !commits.follow(&mut history, log) && log.note.row().notable;
            }
            if is_notable && !commits.partition.is_empty() {
                history.seek(event[0].event);
                subjects.iter().for_each(|subject| check_scene(&mut findings, &history, *subject, &commits));
            }
        }
    }
    assert!(findings.frames > 200, "only {} pictures", findings.frames);
    findings.assert_none();
}

#[test]
fn only_a_yes_has_a_tick() {
    let answers = [
        "ack",
        "ack.offset",
        "ack.offset.several",
        "commit",
        "commit.again",
        "commit.majority",
        "commit.offset",
        "commit.offset.several",
        "early.ack",
        "early.ack.offset",
        "early.ack.offset.several",
        "early.commit.offset",
        "early.commit.offset.several",
        "early.isr-agreed",
        "isr-agreed",
        "late.yes",
        "raft.confirms",
        "would",
        "would.leader-silent",
        "yes",
    ];
    let ticked = include_str!("../../../words/i18n/en.json").lines().filter(|line| line.contains('✓'));
    let found: Vec<&str> = ticked.filter_map(|line| line.split('"').nth(1)?.strip_prefix("scene.")).collect();
    assert_eq!(found, answers);
}

#[test]
fn committed_metadata_stays_solid_when_every_controller_has_forgotten_its_high_watermark() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(
        &mut history,
        "until note MetadataCommitted; crash controller-1; crash controller-2; crash controller-3",
    );
    let picture = still(&history, Subject::Quorum, &[]);
    let records: Vec<&Item> = picture.items.iter().filter(|item| record(item).is_some()).collect();
    assert!(records.len() > 9 && !records.into_iter().any(is_hatched));
}

#[test]
fn a_reply_that_outlives_its_broker_says_so() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    play(&mut history, "send producer-1 orders-0; until note HighWatermarkAdvanced");
    let mut beats = story(&mut history, "partition orders-0", "crash broker-1; run 100ms");
    beats.retain(|beat| beat.kind == Kind::Read);
    let text = told(&history, &beats);
    assert!(text.contains("from broker 1. Broker 1 sent this before it went down."), "{text}");
}

#[test]
fn a_partition_without_a_leader_shows_whom_it_waits_for_and_then_who_was_elected() {
    let mut history = cluster(Mode::KRaft, 1, SMALL);
    let script = "crash broker-2; crash broker-3; run 12s; crash broker-1; run 12s; start broker-2; run 5s";
    for (script, wanted) in [
        (script, "waits for broker 1"),
        ("elect orders-0 unclean; until leader orders-0 = broker-2", "just elected"),
    ] {
        play(&mut history, script);
        let picture = still(&history, Subject::Partition(TopicPartition::default()), &[Sign::Elr]);
        assert!(texts(&picture).iter().any(|(text, _)| *text == wanted), "{:?}", texts(&picture));
    }
}
