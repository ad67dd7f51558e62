//! A connection delivers everything in order, or it breaks. Source: RFC 9293, section 3.8.1.

use kraftscope_core::config::Semantics;
use kraftscope_core::history::{Gap, History};
use kraftscope_core::id::{NodeId, PacketId};
use kraftscope_core::note::Note;
use kraftscope_core::rng::Rng;
use kraftscope_core::sim::{MAX_HELD_MESSAGES, Sim, talks};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::Message;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;
use kraftscope_core::world::queue::Parcel;
use std::collections::BTreeMap;

const TOPIC: &str = "topic orders replicas 3 min.insync.replicas 2 first-broker 1\n";
/// Writes one record, and three more while a link is cut for 0.9 s.
const SHORT_CUT: &str = "until ready\nrun 3s\nsend producer-1 orders k\nrun 1s\ncut producer-1 broker-1\n\
    send producer-1 orders k\nrun 300ms\nsend producer-1 orders k\nrun 300ms\nsend producer-1 orders k\nrun 300ms\n\
    heal all\nrun 40s\n";
/// The shortest timeout after which a node gives up a connection, `controller.quorum.request.timeout.ms`.
const SHORTEST_TIMEOUT: Span = Span::secs(2);

fn run(cluster: &str, script: &str) -> History {
    History::from_text(&format!("{cluster}\n{TOPIC}----\n{script}")).expect("a run")
}

/// The serial numbers of the records on broker 1, in the order of their offsets.
fn stored(sim: &Sim) -> Vec<u32> {
    let broker = sim.world().process(NodeId::broker(1)).and_then(|it| it.broker()).expect("a broker");
    let replica = broker.replicas.disk.replicas.values().next().expect("a replica");
    replica.log.iter(replica.log.start(), replica.log.end()).map(|(_, entry)| entry.body.value).collect()
}

#[test]
fn a_short_cut_neither_loses_nor_reorders_nor_duplicates_records() {
    let responses_only = SHORT_CUT.replace("cut producer-1 broker-1", "cut broker-1 -> producer-1");
    for options in ["", " acks 0", "\nset enable.idempotence false"] {
        for script in [SHORT_CUT, &responses_only] {
            let history = run(&format!("producer topics orders{options}"), script);
            assert_eq!(stored(history.sim()), [0, 1, 2, 3], "{options}");
            let mut notes = history.notes(0..history.first_note(history.event().next()));
            assert!(!notes.any(|log| matches!(log.note, Note::ProduceRetried { .. })), "{options}");
        }
    }
}

/// Follows every message of a run from its sender to its receiver.
#[derive(Default)]
struct Observer {
    /// The link and the sending time of the messages that have not arrived.
    travelling: BTreeMap<PacketId, (Link, Time)>,
    /// The most messages that one run has had held at once.
    most_held: usize,
}

impl Observer {
    /// Runs for `span`. Fails if a message overtakes another, or disappears before its sender can have timed out.
    fn run(&mut self, sim: &mut Sim, span: Span) -> Result<(), String> {
        let end = sim.now() + span;
        while sim.next_due().is_some_and(|due| due <= end) {
            let step = sim.step().expect("an event");
            let messages = sim.packets().filter(|(_, packet)| packet.parcel != Parcel::Disconnect);
            let now = messages.map(|(id, packet)| (id, (packet.link(), packet.sent_at))).collect();
            let mut gone = std::mem::replace(&mut self.travelling, now);
            gone.retain(|id, _| !self.travelling.contains_key(id));
            for (&id, &(link, _)) in &gone {
                let has_timed_out =
                    |&(other, sent): &(Link, Time)| other == link && sent + SHORTEST_TIMEOUT <= step.time;
                if step.action != Some(Action::Deliver(id)) {
                    if !gone.values().any(has_timed_out) {
                        return Err(format!("message {id} disappeared on {link}"));
                    }
                } else if self.travelling.range(..id).any(|(_, earlier)| earlier.0 == link) {
                    return Err(format!("message {id} overtook another on {link}"));
                }
            }
            self.most_held = self.most_held.max(sim.held().len());
        }
        sim.wait(end);
        Ok(())
    }
}

/// Cuts and heals random links of a busy cluster.
fn cut_at_random(seed: u64, rule: &str) -> Result<(), String> {
    let mode = ["kraft", "zookeeper", "kafkaraft"][seed as usize % 3];
    let acks = ["0", "1", "all"][seed as usize / 3 % 3];
    let latency = ["datacenter", "regions"][seed as usize % 2];
    let cluster = format!(
        "{rule}\nseed {seed}\nmode {mode}\nlatency {latency}\nproducer topics orders interval 40ms acks {acks}\n\
         consumer topics orders"
    );
    let mut sim = run(&cluster, "until ready\nrun 3s\n").sim().clone();
    let nodes: Vec<NodeId> = sim.world().slots.iter().map(|slot| slot.id).collect();
    let pairs = nodes.iter().flat_map(|&from| nodes.iter().map(move |&to| Link { from, to }));
    let links: Vec<Link> = pairs.filter(|link| link.from != link.to && talks(link.from, link.to)).collect();
    let mut rng = Rng::stream(seed, 9);
    let mut observer = Observer::default();
    for _ in 0..16 {
        for &link in &links {
            let action = if rng.below(4) == 0 { Action::Cut(link) } else { Action::Heal(link) };
            sim.apply(action).expect("the link exists");
        }
        let longest = [3, 900, 3000][rng.below(3) as usize];
        observer.run(&mut sim, Span::millis(rng.below(longest).into()))?;
    }
    sim.apply(Action::HealAll).expect("always possible");
    let healed = sim.now();
    observer.run(&mut sim, Span::secs(1))?;
    assert!(observer.travelling.values().all(|(_, sent)| *sent > healed), "seed {seed}");
    assert!(observer.most_held > 1, "seed {seed} holds nothing");
    Ok(())
}

#[test]
fn under_random_cuts_every_message_arrives_in_order_unless_its_connection_times_out() {
    for seed in 0..90 {
        assert_eq!(cut_at_random(seed, ""), Ok(()), "seed {seed}");
    }
}

#[test]
fn the_old_rule_fails_under_random_cuts() {
    assert!((0..3).all(|seed| cut_at_random(seed, "cut-links-keep-latest").is_err()));
}

#[test]
fn a_full_link_breaks_its_connection_and_the_producer_keeps_the_remaining_records() {
    let producer = "producer topics orders interval 10ms acks 0";
    let cut = "until ready\nrun 1s\ncut producer-1 broker-1\nrun 15s\n";
    assert_eq!(run(producer, cut).sim().held().len(), MAX_HELD_MESSAGES);
    let history = run(producer, &format!("{cut}heal all\nrun 3s\n"));
    let stored = stored(history.sim());
    assert!(stored.len() > 1800 && stored.iter().copied().eq(0..stored.len() as u32), "{stored:?}");
}

#[test]
fn raft_peers_give_up_a_connection_that_is_stuck() {
    for (mode, node, timeout) in [("kafkaraft", "broker-2", 2), ("zookeeper", "zookeeper-2", 15)] {
        let history =
            run(&format!("mode {mode}"), &format!("until ready\nrun 3s\nisolate {node}\nrun 60s\n"));
        let open = || history.sim().held().iter().filter(|held| held.expires.is_none());
        let packets = || open().map(|held| &held.packet);
        let oldest = packets().find(|it| it.from.kind() == it.to.kind()).expect("a held message");
        let newest = packets().rfind(|it| it.link() == oldest.link()).expect("a held message");
        assert!(newest.sent_at.since(oldest.sent_at) < Span::secs(timeout), "{mode}");
    }
}

#[test]
fn a_machine_without_power_does_not_retransmit() {
    let script = "until ready\nrun 3s\ncut broker-1 -> broker-2\nsend producer-1 orders k\nrun 50ms\n\
                  crash broker-1 unflushed\n";
    let history = run("producer topics orders", script);
    assert_eq!(history.sim().held(), []);
    assert_eq!(run("format 3\nproducer topics orders", script).sim().held().len(), 1);
}

/// Source: plain sockets on Linux 6.18, where such bytes arrived after a cut of 45 s, and not after one of 60 s.
#[test]
fn a_closed_connection_delivers_for_54_seconds_unless_its_machine_loses_power() {
    let producer = "producer topics orders\nset delivery.timeout.ms 31000";
    for (fault, cut, arrives) in [
        ("run 1ms", "45s", true),
        ("run 1ms", "60s", false),
        ("crash producer-1", "45s", true),
        ("crash producer-1", "60s", false),
        ("crash producer-1 unflushed", "1s", false),
    ] {
        let script = format!(
            "until ready\nrun 3s\nsend producer-1 orders k\nrun 1s\nisolate producer-1\nsend producer-1 orders k\n\
             run 100ms\n{fault}\nrun {cut}\nheal all\nrun 5s\n"
        );
        assert_eq!(stored(run(producer, &script).sim()).len(), 1 + usize::from(arrives), "{fault}, {cut}");
    }
}

#[test]
fn a_killed_leader_loses_its_record_only_if_the_cut_outlasts_the_failover() {
    let crash = "until ready\nrun 3s\ncut broker-1 broker-2\ncut broker-1 broker-3\nsend producer-1 orders k\n\
                 run 300ms\ncrash broker-1\n";
    let producer = "producer topics orders acks 1";
    run(producer, &format!("{crash}heal all\nrun 15s\nexpect acked = 1 and lost = 0\n"));
    run(producer, &format!("{crash}run 15s\nheal all\nrun 1s\nexpect lost = 1\n"));
    run(&format!("format 4\n{producer}"), &format!("{crash}heal all\nrun 15s\nexpect lost = 1\n"));
}

/// Source: `NetworkClient.handleTimedOutRequests` closes the connection, and the retries need a new one.
#[test]
fn only_the_first_request_that_a_server_times_out_stays_behind_a_cut() {
    let heartbeats = |seconds: u32| {
        let history = run(
            "controllers 1",
            &format!("until ready\nrun 3s\ncut broker-2 controller-1\nrun {seconds}s\n"),
        );
        let closed = history.sim().held().iter().filter(|held| held.expires.is_some());
        closed
            .filter(|held| {
                matches!(held.packet.parcel, Parcel::Message(_, Message::BrokerHeartbeatRequest(_)))
            })
            .count()
    };
    assert_eq!([30, 70, 100].map(heartbeats), [1, 0, 0]);
}

#[test]
fn a_write_to_a_connection_that_the_broker_has_lost_never_arrives() {
    let script = "until ready\nrun 3s\nsend producer-1 solo k\nrun 1s\ncut producer-1 broker-1\ncrash broker-1\n\
                  start broker-1\nrun 20s\nsend producer-1 solo k\nrun 1s\nheal all\nrun 5s\n";
    let history = run("topic solo replicas 1 first-broker 1\nproducer topics solo acks 1", script);
    assert_eq!(stored(history.sim()), [0, 1]);
}

#[test]
fn an_old_recording_keeps_its_result_when_it_is_opened_and_saved() {
    for format in 1..=3 {
        let history = run(&format!("format {format}\nproducer topics orders acks 0"), SHORT_CUT);
        assert_eq!(stored(history.sim()), [0, 3]);
        assert_eq!(history.gaps(), [Gap::OldSemantics]);
        assert_eq!(History::from_text(&history.to_text()).expect("a run").digest(), history.digest());
    }
}

#[test]
fn only_an_old_recording_that_cuts_a_link_gets_the_old_rule() {
    for (cluster, script, is_old) in [
        ("format 3", "@5s crash broker-1\n", false),
        ("format 3", "@5s+1 isolate broker-1\n", true),
        ("format 3\nrate cut 1000", "", true),
        ("", "@500 5000000us cut broker-1 -> broker-2\nseek 510\n", true),
        ("", "@5s isolate broker-1\n", false),
        ("format 4", "@5s isolate broker-1\n", false),
    ] {
        let semantics = run(cluster, script).genesis().settings.semantics;
        assert_eq!(semantics == Semantics::OldCutLinks, is_old, "{cluster}: {script}");
    }
}
