//! The Partition scene of a Raft group: its timers, heartbeats, tallies and reads.

use crate::checks::{DESKTOP, Findings, STAGE_SIZES, texts};
use crate::elections::tally;
use crate::runs::{cluster, play, story};
use kraftscope_core::beats::{Beat, Kind, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_core::node::Timer;
use kraftscope_core::note::Note;
use kraftscope_scenes::storyboard::Storyboard;
use kraftscope_scenes::wire::Wire;
use kraftscope_scenes::{CELLS, Form, Hit, Picture, Stage};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const SCENE: &str = "partition orders-0";
const WRITE: &str = "send producer-1 orders-0; run 1s";

fn subject() -> Subject {
    Subject::Partition(TopicPartition::default())
}

/// A cluster with three groups, which share their brokers' links and timers.
fn group(size: u32, seed: u64, settings: &str) -> History {
    let genesis = format!(
        "controllers 1; brokers {size}; topic orders partitions 3 replicas {size}; \
         producer topics orders interval 0ms; consumer topics orders; {settings}"
    );
    cluster(Mode::KafkaRaft, seed, &genesis)
}

fn leader(history: &History) -> NodeId {
    history.sim().world().raft_leader(TopicPartition::default()).expect("a leader").0
}

fn followers(history: &History) -> Vec<NodeId> {
    history.sim().view(0).partitions[0].replicas.without(leader(history)).sorted().iter().collect()
}

fn split_vote(history: &History) -> String {
    let calls: Vec<String> =
        followers(history).iter().map(|it| format!("call {it} elect orders-0")).collect();
    format!("crash leader:orders-0; {}; run 3s", calls.join("; "))
}

fn first(beats: &[Beat], kind: Kind) -> &Beat {
    beats.iter().find(|beat| beat.kind == kind).unwrap_or_else(|| panic!("no {kind:?} beat"))
}

fn frame(history: &History, beat: &Beat, progress: f64) -> Picture {
    let words = Words { lang: Lang::English, mode: Mode::KafkaRaft, topics: &history.names() };
    Stage::new(words, subject(), DESKTOP).sample(&mut history.clone(), beat, [progress].into_iter()).remove(0)
}

/// The fraction of a replica's ring that is left.
fn ring(picture: &Picture, node: NodeId) -> f64 {
    let item =
        picture.items.iter().find(|item| item.key == format!("election timer {node}")).expect("a ring");
    let Form::Arc(_, _, left) = item.shapes[1].form else { panic!("{node} has no arc") };
    left
}

/// The brokers that have a tick, in each tally.
fn ticks(picture: &Picture) -> Vec<Vec<NodeId>> {
    let voter = |text: &str| Some(NodeId::broker(text.strip_suffix('✓')?.parse().ok()?));
    let mut items = picture.painted();
    items.retain(|item| item.key.starts_with("tally"));
    let tallies = items.chunk_by(|_, next| next.key.contains(" seat "));
    tallies
        .map(|tally| tally.iter().flat_map(|item| item.texts()).filter_map(|(text, _)| voter(text)).collect())
        .collect()
}

/// All texts that belong to a process.
fn said(picture: &Picture, node: NodeId) -> String {
    let own = picture.painted().into_iter().filter(|item| item.owner == Some(node));
    own.flat_map(|item| item.texts()).map(|(text, _)| text).collect::<Vec<_>>().join(" ")
}

#[test]
fn elections_writes_and_reads_render_valid_beats() {
    let mut findings = Findings::of_sandbox();
    let settings = [
        "",
        "set kafkaraft.read.mode lease",
        "set kafkaraft.read.mode ask-followers",
        "set kafkaraft.prevote true",
    ];
    let others = settings.into_iter().flat_map(|setting| [2, 3, 5, 7].map(|size| (size, setting)));
    for (size, setting) in [(3, ""), (5, "")].into_iter().chain(test_support::sample(others, 1)) {
        let mut history = group(size, 7, setting);
        let script = format!("{WRITE}; run 2s; {}; start down; run 10s", split_vote(&history));
        let stretch = play(&mut history, &script);
        findings.check_frames(&format!("{size} replicas {setting}"), &mut history, subject(), &[], stretch);
    }
    findings.assert_none();
}

#[test]
fn a_failover_shows_no_controller_and_no_session() {
    let mut history = group(3, 1, "");
    for beat in story(&mut history, SCENE, "crash leader:orders-0; run 12s; start down; run 4s") {
        assert!(!matches!(beat.kind, Kind::Fence | Kind::Unfence));
        assert!(beat.pulses.iter().all(|pulse| pulse.to.kind() != NodeKind::Controller));
        let picture = frame(&history, &beat, 1.0);
        assert!(picture.items.iter().all(|item| !item.key.starts_with("session")));
        for word in ["Controller", "fenced", "session"] {
            assert!(
                texts(&picture).iter().all(|(text, _)| !text.contains(word)),
                "{word} in {:?}",
                beat.kind
            );
        }
    }
}

/// Source: `ClusterControlManager.registerBroker`, which rejects a new incarnation while the old session lasts.
#[test]
fn a_broker_that_restarts_at_once_is_seen_waiting_for_its_old_session() {
    let mut history = group(3, 1, "");
    let follower = followers(&history)[0];
    let beats = story(&mut history, SCENE, &format!("crash {follower}; start {follower}; run 14s"));
    assert!(said(&frame(&history, first(&beats, Kind::Wait), 0.5), follower).contains("unregistered"));
    let text = crate::runs::told(&history, &beats);
    let steps = ["cannot register", "expires", "follows"].map(|words| text.find(words).expect(&text));
    assert!(steps.is_sorted(), "{text}");
}

/// Source: the Raft paper, section 5.2.
#[test]
fn a_timer_drains_until_a_heartbeat_of_its_own_leader_restarts_it() {
    let mut history = group(5, 2, "");
    let beats = story(&mut history, SCENE, "run 4s");
    let idle = first(&beats, Kind::Idle);
    assert!(idle.pulses.iter().all(|pulse| pulse.from == leader(&history)));
    let [early, late, restarted] = [0.3, 0.49, 0.51].map(|progress| frame(&history, idle, progress));
    for follower in followers(&history) {
        let drained = ring(&early, follower) - ring(&late, follower);
        assert!(0.0 < drained && drained < 0.1, "{follower}: {drained}");
        assert!(ring(&restarted, follower) > 0.48);
        assert!(restarted.items.iter().any(|item| item.key == format!("restart {follower}")));
        assert!(said(&late, follower).contains("timer restarts"));
        assert!(late.targets.iter().any(|target| target.hit == Hit::Timer(follower, Timer::Rafts)));
    }
}

/// Source: the Raft paper, section 5.2.
#[test]
fn the_shortest_ring_runs_out_when_it_says_and_its_replica_collects_a_majority() {
    for (size, seed) in [(3, 1), (3, 2), (5, 3), (5, 4)] {
        let mut history = group(size, seed, "");
        let rivals = followers(&history);
        let beats = story(&mut history, SCENE, "crash leader:orders-0; run 3s");
        let wait = first(&beats, Kind::Wait);
        let winner = first(&beats, Kind::Candidate).parts[0].node.unwrap();
        let race = frame(&history, wait, 0.5);
        assert!(rivals.iter().all(|rival| ring(&race, winner) <= ring(&race, *rival)));
        let left = wait.to.time.since(wait.from.time).0 as f64 / 2e6;
        let text = said(&race, winner);
        assert!(text.contains(&format!("timer {left:.1} s")) && text.contains("times out first"), "{text}");
        assert_eq!(ticks(&frame(&history, first(&beats, Kind::Candidate), 1.0)), [[winner]]);
        assert_eq!(ticks(&frame(&history, first(&beats, Kind::Ballot), 0.6)), [[winner]]);
        for progress in [0.5, 1.0] {
            assert!(
                2 * ticks(&frame(&history, first(&beats, Kind::Elected), progress))[0].len() > size as usize
            );
        }
    }
}

#[test]
fn a_timer_on_a_fast_clock_reaches_zero_when_it_runs_out() {
    let mut history = group(3, 1, "");
    let fast = followers(&history)[0];
    play(&mut history, &format!("clock {fast} 250%; run 2s"));
    let beats = story(&mut history, SCENE, "crash leader:orders-0; run 3s");
    let [during, end] =
        [0.5, 1.0].map(|progress| ring(&frame(&history, first(&beats, Kind::Wait), progress), fast));
    assert!(end < 0.05 && end < during && during < 0.25, "{during} {end}");
}

#[test]
fn a_follower_that_is_made_to_time_out_has_not_waited_for_its_timer() {
    let mut history = group(3, 1, "");
    let script = format!("run 2s; call {} elect orders-0", followers(&history)[0]);
    let kinds: Vec<Kind> = story(&mut history, SCENE, &script).iter().map(|beat| beat.kind).collect();
    assert_eq!(kinds, [Kind::Idle, Kind::Action]);
}

#[test]
fn a_split_vote_has_a_tally_for_each_candidate() {
    let mut history = group(3, 1, "latency fixed");
    let rivals = followers(&history);
    let script = split_vote(&history);
    let beats = story(&mut history, SCENE, &script);
    let kinds: Vec<Kind> = beats.iter().map(|beat| beat.kind).collect();
    assert_eq!(kinds[..5], [Kind::Crash, Kind::Action, Kind::Ballot, Kind::Wait, Kind::Candidate]);
    for beat in &beats[1..4] {
        assert_eq!(ticks(&frame(&history, beat, 1.0)), [[rivals[0]], [rivals[1]]]);
    }
}

#[test]
fn four_rivals_have_four_tallies_on_every_stage() {
    let mut history = group(5, 1, "latency fixed");
    let script = split_vote(&history);
    let beats = story(&mut history, SCENE, &script);
    let words = Words { lang: Lang::English, mode: Mode::KafkaRaft, topics: &history.names() };
    for size in STAGE_SIZES {
        let frames = Stage::new(words, subject(), size).sample(
            &mut history,
            first(&beats, Kind::Ballot),
            [1.0].into_iter(),
        );
        assert_eq!(ticks(&frames[0]).len(), 4, "{size:?}");
    }
}

#[test]
fn a_loser_keeps_its_refusals_while_its_rival_wins() {
    let mut history = group(5, 1, "latency fixed");
    let rivals = followers(&history);
    let script = format!(
        "crash leader:orders-0; call {} elect orders-0; call {} elect orders-0; run 1s",
        rivals[0], rivals[1]
    );
    let beats = story(&mut history, SCENE, &script);
    let loser = if leader(&history) == rivals[0] { rivals[1] } else { rivals[0] };
    for kind in [Kind::Ballot, Kind::Elected] {
        let seats = tally(&frame(&history, first(&beats, kind), 1.0), loser);
        assert_eq!(seats.matches('✕').count(), 3, "{kind:?}: {seats}");
    }
}

/// Source: the Raft paper, section 5.3.
#[test]
fn each_tick_of_a_commit_arrives_with_an_acknowledgement() {
    for size in [3, 5] {
        let mut history = group(size, 1, "latency fixed");
        let leader = leader(&history);
        let beats = story(&mut history, SCENE, WRITE);
        let commit = first(&beats, Kind::Commit);
        let Some(Note::RaftCommitted { holders, .. }) = commit.parts[0].note() else { panic!("no commit") };
        assert_eq!(ticks(&frame(&history, commit, 0.5)), [[leader]]);
        let end = frame(&history, commit, 1.0);
        assert_eq!(ticks(&end)[0], holders.as_slice());
        assert!(holders.without(leader).iter().all(|it| said(&end, it).contains("I have offset")));
    }
}

/// Source: the Raft thesis, sections 6.4 and 6.4.1.
#[test]
fn a_read_is_checked_as_its_mode_says_and_an_idle_consumer_has_no_beats() {
    for (mode, label) in [
        ("read-index", "Am I still the leader?"),
        ("lease", "My lease is valid"),
        ("ask-followers", "Who has offset"),
    ] {
        let mut history = group(3, 1, &format!("set kafkaraft.read.mode {mode}"));
        let beats = story(&mut history, SCENE, WRITE);
        let picture = frame(&history, first(&beats, Kind::ReadCheck), 1.0);
        assert!(said(&picture, leader(&history)).contains(label), "{mode}");
        assert_eq!(ticks(&picture).concat().len(), if mode == "read-index" { 2 } else { 0 });
        assert!(story(&mut history, SCENE, "run 3s").iter().all(Beat::is_lapse), "{mode}");
    }
}

#[test]
fn a_vote_or_an_acknowledgement_counts_after_its_sender_has_crashed() {
    for (note, kind) in [("RaftVoteGranted", Kind::Elected), ("RecordsReplicated", Kind::Commit)] {
        let mut history = cluster(Mode::KafkaRaft, 1, "brokers 3; topic orders partitions 1 replicas 3");
        play(&mut history, &format!("crash leader:orders-0; until note {note}"));
        let sender = history.step_log(history.event()).and_then(|step| step.node).unwrap();
        play(&mut history, &format!("crash {sender}"));
        assert_eq!(Wire::of(&history.sim().view(CELLS), subject()).expect(note).packets.len(), 1);
        let beats = story(&mut history, SCENE, "run 20ms");
        let [start, end] = [0.0, 1.0].map(|progress| frame(&history, first(&beats, kind), progress));
        assert!(start.items.iter().any(|item| item.key.starts_with("flight")), "{note}");
        assert!(!ticks(&start)[0].contains(&sender) && ticks(&end)[0].contains(&sender), "{note}");
    }
}

#[test]
fn a_lesson_that_names_the_fencing_of_a_raft_replica_still_plays() {
    let mut history = group(3, 1, "");
    let beats = story(&mut history, SCENE, "crash leader:orders-0; run 12s");
    let storyboard =
        |lines: [&str; 2]| Storyboard::new(&lines.map(String::from), &beats, Position::of(&history));
    assert_eq!(storyboard(["fold 2nd wait to fence", "key fence"]).unwrap().played().len(), beats.len());
    assert!(storyboard(["fold wait to elected", "key truncate"]).is_err());
}
