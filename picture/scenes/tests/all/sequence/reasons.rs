//! On random runs, a sequence justifies its decisions, blames only real causes, and agrees with the beats and the account.

use super::LAPTOP;
use crate::checks::{CheckResult, Findings, require};
use crate::runs::{self, cluster, play};
use kraftscope_core::account::{self, Track};
use kraftscope_core::beats::{self, Fact, Position, Subject};
use kraftscope_core::decision::{self, Conclusion, Decision, Origin};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, Offset, StepId, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_core::note::Note;
use kraftscope_core::rng::Rng;
use kraftscope_core::wire::{AppendOutcome, Message, PartitionRaftBody, RaftMessage};
use kraftscope_scenes::Stage;
use kraftscope_scenes::sequence::{self, Quantity, Row, Sequence, Transfer, Value, Variable};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;
use test_support::sentences::random_run;

fn orders() -> Subject {
    Subject::Partition(TopicPartition::default())
}

pub(super) fn sequences(history: &History, subject: Subject) -> Vec<Sequence> {
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let stage = Stage::new(words, subject, LAPTOP);
    sequence::episodes(history, subject)
        .iter()
        .map(|episode| Sequence::unfolded(history, &stage, episode))
        .collect()
}

fn says(row: &Row, text: &str) -> bool {
    row.lines.iter().any(|line| line.label(false).contains(text))
}

fn row_of(sequence: &Sequence, event: StepId) -> Option<&Row> {
    sequence
        .rows
        .iter()
        .find(|row| row.at.event == event || row.messages().any(|it| it.delivery() == Some(event)))
}

fn pick<T: Clone>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.below(choices.len() as u32) as usize].clone()
}

#[test]
fn a_sequence_shows_the_operands_of_each_decision_that_it_shows() {
    // Every fourth seed of these runs has five controllers and five replicas.
    let large = test_support::sample(0..8, 1)
        .into_iter()
        .flat_map(|round| Mode::ALL.map(|mode| runs::with_faults(mode, 4 * round + 2).0));
    let small = test_support::sample(0..8, 1)
        .into_iter()
        .flat_map(|round| (4 * round..4 * round + 4).map(random_run));
    let mut findings = Findings::default();
    for history in large.chain(small) {
        let decisions: Vec<Decision> = history.decisions(StepId(1)..history.end()).collect();
        for sequence in
            [orders(), Subject::Quorum].into_iter().flat_map(|subject| sequences(&history, subject))
        {
            for decision in decisions
                .iter()
                .filter(|it| sequence.episode.contains(Position { event: it.event, time: it.time }))
            {
                let Some(verdict) = is_justified(&sequence, decision) else { continue };
                let genesis = history.genesis();
                let place = || {
                    format!(
                        "{} seed {}, {:?} at {}",
                        genesis.mode.name(),
                        genesis.seed,
                        decision.conclusion,
                        decision.time
                    )
                };
                findings.frames += 1;
                findings.check("decisions are justified", place, verdict);
            }
        }
    }
    println!("{} decisions", findings.frames);
    assert!(findings.frames > 50, "only {} decisions", findings.frames);
    findings.assert_none();
}

/// `None` if the sequence does not show the decision, or it needs nothing.
fn is_justified(sequence: &Sequence, decision: &Decision) -> Option<CheckResult> {
    if decision.event < sequence.episode.start.event {
        return None;
    }
    let row = row_of(sequence, decision.event)?;
    let is_own = decision.partition == sequence.episode.subject.partition();
    let mut operands = decision.checks.iter().flat_map(|check| &check.operands);
    let received = |from: NodeId| {
        sequence.rows.iter().flat_map(Row::messages).filter(move |message| {
            message.route() == [from, decision.node]
                && message.delivery().is_some_and(|event| event <= decision.event)
        })
    };
    let watermark = Variable::of(decision.node, Quantity::HighWatermark);
    let shows_commit = match decision.partition {
        None => says(row, "have it: committed") || (is_own && says(row, "becomes the active")),
        Some(_) => {
            is_own && (says(row, "✓ commits") || sequence.headings.iter().any(|it| it.variable == watermark))
        }
    };
    Some(match (decision.conclusion, decision.result) {
        (Conclusion::Committed | Conclusion::WatermarkAdvanced, decision::Value::Offset(needed))
            if shows_commit =>
        {
            let mut confirmed = operands
                .filter(|it| {
                    it.origin == Origin::FetchOffset
                        && matches!(it.value, decision::Value::Offset(end) if end >= needed)
                })
                .filter_map(|it| it.node);
            confirmed.try_for_each(|follower| {
                let known =
                    sequence.initial.get(Variable::of(decision.node, Quantity::FollowerEnd(follower)));
                let is_shown =
                    received(follower).any(|message| confirmed_end(message, decision) >= Some(needed));
                require(is_shown || matches!(known, Value::Number(end) if *end >= needed.0), || {
                    format!("no confirmation from {follower}")
                })
            })
        }
        (Conclusion::ElectionWon, _)
            if is_own && sequence.rows.iter().any(|row| says(row, "Vote for me")) =>
        {
            let granted =
                operands.filter(|it| it.origin == Origin::Vote && it.value == decision::Value::Boolean(true));
            granted.filter_map(|it| it.node).filter(|voter| *voter != decision.node).try_for_each(|voter| {
                require(received(voter).any(|it| it.packet.api().contains("Vote")), || {
                    format!("no vote from {voter}")
                })
            })
        }
        (Conclusion::ElectedFromElr, _) if is_own => require(says(row, "from the ELR"), String::new),
        (Conclusion::NoLeader, _)
            if is_own
                && operands.any(|it| {
                    it.origin == Origin::Liveness && it.value == decision::Value::Boolean(true)
                }) =>
        {
            require(sequence.rows.iter().any(|row| says(row, "cannot elect")), String::new)
        }
        _ => return None,
    })
}

fn confirmed_end(transfer: &Transfer, decision: &Decision) -> Option<Offset> {
    match transfer.packet.message()? {
        Message::MetadataFetchRequest(request) => Some(request.fetch_offset),
        Message::FetchRequest(request) => {
            Some(request.partitions.iter().find(|it| Some(it.partition) == decision.partition)?.fetch_offset)
        }
        Message::PartitionRaft(message) => match &message.body {
            PartitionRaftBody::Raft(RaftMessage::Appended(response))
                if let AppendOutcome::Matched(end) = response.outcome =>
            {
                Some(end)
            }
            _ => None,
        },
        _ => None,
    }
}

/// A cluster with five replicas that has had a write, its leader, and a follower.
fn five_replicas(mode: Mode, seed: u64, acks: &str) -> (History, NodeId, NodeId) {
    let genesis =
        format!("brokers 5; topic orders replicas 5; producer topics orders interval 0ms acks {acks}");
    let mut history = cluster(mode, seed, &genesis);
    play(&mut history, "send producer-1 orders-0; run 3s");
    let row = &history.sim().view(0).partitions[0];
    let leader = row.leader.expect("a leader");
    (history, leader, row.replicas.without(leader).iter().last().expect("a follower"))
}

#[test]
fn a_title_blames_the_fault_that_moves_the_leader_and_no_other() {
    for mode in Mode::ALL {
        for seed in test_support::sample(0..40, 4) {
            let rng = &mut Rng::stream(seed, mode as u64);
            let (start, leader, follower) = five_replicas(mode, seed, "all");
            let active = start.sim().world().active_controller();
            let standby = account::voters(start.sim()).iter().rfind(|node| Some(*node) != active).unwrap();
            let fault = format!("{} {leader}", pick(rng, &["crash", "pause", "isolate", "shutdown"]));
            let decoy = pick(
                rng,
                &[
                    format!("crash {standby}"),
                    format!("slow {follower} 5ms"),
                    format!("slow {leader} 2ms"),
                    format!("link-delay {leader} {follower} 20ms"),
                    format!("cut {leader} {standby}"),
                    "send producer-1 orders-0".to_owned(),
                ],
            );
            let blamed = |script: &str| {
                let mut history = start.clone();
                play(&mut history, &format!("{script}; run 45s"));
                let words = Words { lang: Lang::English, mode, topics: &history.names() };
                let episodes = sequence::episodes(&history, orders());
                let later = episodes.iter().filter(|episode| episode.start.event > start.event());
                let mut titles = later.map(|episode| episode.title(&Stage::new(words, orders(), LAPTOP)));
                let title = titles.find(|title| title.contains("leads"))?;
                Some(title.split(" → ").next()?.replace(" (earlier)", ""))
            };
            let place = format!("{} seed {seed}: {fault}, {decoy}", mode.name());
            let alone = blamed(&fault);
            assert!(alone.as_ref().is_some_and(|cause| !cause.contains("leads")), "{place}: {alone:?}");
            assert_eq!(blamed(&decoy), None, "{place}");
            let pause = 50 + rng.below(900);
            for [first, second] in [[&decoy, &fault], [&fault, &decoy]] {
                assert_eq!(blamed(&format!("{first}; run {pause}ms; {second}")), alone, "{place}");
            }
        }
    }
}

#[test]
fn a_sequence_the_beats_and_the_account_agree_on_an_interrupted_write() {
    for mode in Mode::ALL {
        for seed in test_support::sample(0..40, 4) {
            let rng = &mut Rng::stream(seed, mode as u64);
            let (mut history, leader, follower) = five_replicas(mode, seed, pick(rng, &["1", "all"]));
            let fault = pick(rng, &["crash", "pause", "isolate"]);
            let script = format!(
                "send producer-1 orders-0 - value plum; until note {}; {fault} {leader}; {fault} {follower}; run 45s",
                pick(rng, &["RecordsAppended", "RecordsReplicated"])
            );
            println!("{} seed {seed}: {script}", mode.name());
            let stretch = play(&mut history, &script);
            let beats = beats::between(&history, orders(), stretch, false);
            let mut shown = sequences(&history, orders());
            shown.retain(|sequence| sequence.episode.start.event > stretch.0.event);
            println!("{}", sequence::mermaid(&shown));

            let [fault] = &account::faults(&history, stretch.0.event..history.end())[..] else {
                panic!("one fault")
            };
            let has_fault = |beat: &&beats::Beat| {
                fault
                    .actions
                    .iter()
                    .all(|(_, action)| beat.parts.iter().any(|part| part.fact == Fact::Action(*action)))
            };
            let caption =
                runs::told(&history, std::slice::from_ref(beats.iter().find(has_fault).expect("its beat")));
            let sentence = caption.split('.').next().unwrap();
            assert!(
                shown.iter().any(|sequence| sequence.title.starts_with(&format!("{sentence} →"))),
                "{sentence}"
            );

            assert_shows_fate(&history, &beats, &shown);
        }
    }
}

/// Checks the second record of the run.
fn assert_shows_fate(history: &History, beats: &[beats::Beat], shown: &[Sequence]) {
    let fate = account::fate(
        history,
        Track { producer: NodeId::producer(1), value: 1, partition: TopicPartition::default() },
    );
    let commit = fate.committed().map(|moment| moment.event);
    let copies = fate.copies().filter(|copy| commit.is_none_or(|commit| copy.event < commit));
    let first_copy =
        copies.take(1).filter(|copy| copy.time.since(fate.appended().expect("an append").time).0 < 100_000);
    for moment in [fate.appended(), fate.acknowledged()].into_iter().flatten().chain(first_copy) {
        let mut parts = beats.iter().flat_map(|beat| &beat.parts);
        assert!(
            parts.any(|part| part.at.event == moment.event && part.note() == Some(moment.note)),
            "no beat: {moment:?}"
        );
        let row = shown.iter().find_map(|sequence| row_of(sequence, moment.event));
        let text =
            if matches!(moment.note, Note::ProduceAcknowledged { .. }) { "acknowledged" } else { "plum" };
        assert!(row.is_some_and(|row| says(row, text)), "no row: {moment:?}");
    }
    let rows = || shown.iter().flat_map(|sequence| &sequence.rows);
    if let Some(row) = rows().find(|row| says(row, "✓ commits plum")) {
        assert_eq!(rows().find(|row| Some(row.at.event) >= commit).map(|row| row.at), Some(row.at));
    }
    let reported = rows().any(|row| says(row, "acknowledged record is lost"));
    assert_eq!(reported, account::lost_records(history.sim()).next().is_some());
}

#[test]
fn the_beats_tell_every_fault_and_never_join_two() {
    for (script, captions) in [
        ("crash b2; crash b3", 1),
        ("crash b2; run 5ms; crash b3", 2),
        ("isolate b1; cut b2 b3", 2),
        ("crash b1; replace-disk b2", 2),
        ("crash b1; replace-disk b1", 1),
    ] {
        let mut history = cluster(Mode::KRaft, 1, runs::SMALL);
        let beats = runs::story(&mut history, "cluster", script);
        assert_eq!(beats.len(), captions, "{script}: {}", runs::told(&history, &beats));
    }
}
