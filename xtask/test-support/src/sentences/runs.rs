//! Random runs with the faults that a student can cause in the sandbox.

use crate::runs::pick;
use kraftscope_core::history::{History, play_line};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::mode::Mode;
use kraftscope_core::rng::Rng;
use kraftscope_core::scenario::Line;
use kraftscope_core::view::Health;

const FAULTS: usize = 10;

/// A run of the partition `orders-0` on three brokers, with its cursor at the end. Of four consecutive seeds, the first
/// two use KRaft, the third ZooKeeper and the fourth kafkaraft.
pub fn random_run(seed: u64) -> History {
    let rng = &mut Rng::stream(seed, 0);
    let mut history = History::from_text(&opening(seed, rng)).expect("the cluster starts");
    for _ in 0..FAULTS {
        let fault = fault(&history, rng);
        play(&mut history, &fault);
        play(&mut history, pick(rng, &["run 3ms", "run 700ms", "run 3s", "run 11s", "run 20s"]));
    }
    for line in ["heal all", "start down", "run 12s"] {
        play(&mut history, line);
    }
    history
}

fn opening(seed: u64, rng: &mut Rng) -> String {
    let mode = match seed % 4 {
        0 => "controllers 3".to_owned(),
        1 => format!("controllers {}\nrelease {}", pick(rng, &[1, 3, 5]), pick(rng, &["3.6", "3.9", "4.2"])),
        2 => format!("mode zookeeper\nrelease {}", pick(rng, &["0.10.2", "2.3", "3.9", "3.9"])),
        _ => "mode kafkaraft\ncontrollers 1".to_owned(),
    };
    let min_isr = pick(rng, &[1, 2, 2]);
    let acks = pick(rng, &["1", "all", "all"]);
    format!(
        "{mode}\nseed {seed}\nbrokers 3\nset replica.lag.time.max.ms 10000\n\
         topic orders partitions 1 replicas 3 min.insync.replicas {min_isr}\n\
         producer topics orders interval 1500ms acks {acks}\nconsumer topics orders\n----\nuntil ready\nrun 3s\n"
    )
}

fn fault(history: &History, rng: &mut Rng) -> String {
    let world = history.sim().world();
    let servers: Vec<NodeId> = world.slots.iter().map(|slot| slot.id).filter(|id| !id.is_client()).collect();
    let node = pick(rng, &servers);
    let other = pick(rng, &servers);
    let has_isr = node.kind() == NodeKind::Broker && world.genesis.mode != Mode::KafkaRaft;
    match (world.health(node), rng.below(14)) {
        (Health::Down, _) => format!("start {node}"),
        (Health::Paused, _) => format!("resume {node}"),
        (_, 0) => "crash leader:orders-0".to_owned(),
        (_, 1) => "crash controller".to_owned(),
        (_, 2) => format!("shutdown {node}"),
        (_, 3) => format!("pause {node}"),
        (_, 4) => format!("isolate {node}"),
        (_, 5 | 6) if node != other => format!("cut {node} {other}"),
        (_, 7) if node != other => format!("cut {node} -> {other}"),
        (_, 8) => format!("crash {node} unflushed"),
        (_, 9) if has_isr => "unclean orders on".to_owned(),
        (_, 10) if has_isr => "elect orders-0".to_owned(),
        (_, 11) => "heal all".to_owned(),
        _ => "start down".to_owned(),
    }
}

/// Skips a line that is impossible now, such as a crash of the leader while there is none.
fn play(history: &mut History, text: &str) {
    let line = Line::parse(text, &history.names()).unwrap_or_else(|error| panic!("{text}: {error}"));
    let _ = play_line(history, &line);
}
