//! Short random scripts for the twin, and the shrinking of one that shows a difference.

use crate::compare::act;
use anyhow::Result;
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;
use kraftscope_core::rng::Rng;
use kraftscope_core::view::Health;

/// The number of actions in a script, not counting the records that it sends and the final repair.
const ACTIONS: usize = 4;
/// With the timeouts below, the effects of an action are over after this wait.
const WAIT: &str = "run 11s";
const TIMEOUTS: &str = "set replica.lag.time.max.ms 5000\n";
const KRAFT_TIMEOUTS: &str = "set broker.session.timeout.ms 4000\nset broker.heartbeat.interval.ms 500\n";
const ZOOKEEPER_TIMEOUTS: &str = "set zookeeper.session.timeout.ms 6000\n";
const GROUP: &str = "consumer topics orders group billing\nset auto.offset.reset earliest\n";

fn pick<T: Copy>(rng: &mut Rng, items: &[T]) -> T {
    items[rng.below(items.len() as u32) as usize]
}

/// The script with this seed. The simulator plays it as it is written, so that every action is possible.
///
/// # Errors
/// Fails if the simulator cannot set up its cluster.
pub fn script(mode: Mode, seed: u64) -> Result<String> {
    let rng = &mut Rng::stream(seed, 0);
    let plane = match mode {
        Mode::ZooKeeper => format!("mode zookeeper\nzookeepers 1\n{ZOOKEEPER_TIMEOUTS}"),
        _ => format!("controllers {}\n{KRAFT_TIMEOUTS}", pick(rng, &[1, 1, 1, 3])),
    };
    let partitions = pick(rng, &[1, 2]);
    let replicas = pick(rng, &[2, 3, 3]);
    let min_isr = pick(rng, &[1, 2, 2]);
    let unclean = pick(rng, &[false, false, true]);
    let acks = pick(rng, &["all", "all", "1"]);
    let kind = rng.below(6);
    let mut in_transaction = kind == 0;
    let begin = if in_transaction { "begin producer-1\nrun 1s\n" } else { "" };
    let clients = match kind {
        0 => "producer topics orders transactional.id shop commit-every 0\n".to_owned(),
        1 | 2 => format!("producer topics orders acks {acks}\n{GROUP}"),
        _ => format!("producer topics orders acks {acks}\n"),
    };
    let mut text = format!(
        "{plane}{TIMEOUTS}seed {seed}\nbrokers 3\n\
         topic orders partitions {partitions} replicas {replicas} first-broker 1 min.insync.replicas {min_isr} \
         unclean.leader.election.enable {unclean}\n\
         {clients}----\nuntil ready\nrun 1s\n{begin}send producer-1 orders-0 - 2\nrun 3s\n"
    );
    let mut history = History::from_text(&text)?;
    let mut add = |history: &mut History, lines: &[&str]| {
        let mut tried = history.clone();
        let is_possible = lines.iter().all(|line| act(&mut tried, line).is_ok());
        if is_possible {
            *history = tried;
            text.extend(lines.iter().map(|line| format!("{line}\n")));
        }
        is_possible
    };
    let mut done = 0;
    while done < ACTIONS {
        let action = action(rng, &history, partitions);
        let partition = rng.below(partitions);
        // Kafka may have made another broker the controller, so no later action could name the right one.
        let is_too_early = mode == Mode::ZooKeeper && action.ends_with(" controller") && done + 1 < ACTIONS;
        if !is_too_early && add(&mut history, &[&action, WAIT]) {
            done += 1;
            if in_transaction && done == ACTIONS / 2 {
                add(&mut history, &[pick(rng, &["commit producer-1", "abort producer-1"]), WAIT]);
                in_transaction = false;
            } else if rng.below(2) == 0 && (kind != 0 || in_transaction) {
                add(&mut history, &[&format!("send producer-1 orders-{partition} - 2"), "run 2s"]);
            }
        }
    }
    Ok(text)
}

/// An action that is likely to be possible now. Repairs are as likely as faults.
fn action(rng: &mut Rng, history: &History, partitions: u32) -> String {
    let world = history.sim().world();
    let genesis = history.genesis();
    let servers: Vec<NodeId> =
        genesis.broker_ids().chain(genesis.controller_ids()).chain(genesis.zookeeper_ids()).collect();
    let unhealthy: Vec<NodeId> =
        servers.iter().copied().filter(|node| world.health(*node) != Health::Up).collect();
    if !unhealthy.is_empty() && rng.below(5) < 2 {
        let node = pick(rng, &unhealthy);
        return format!("{} {node}", if world.health(node) == Health::Down { "start" } else { "resume" });
    }
    let first = rng.below(3);
    let partition = rng.below(partitions);
    let [a, b] = [first, (first + 1 + rng.below(2)) % 3].map(|index| index + 1);
    // The admin client needs every broker and the controller, or it may wait for the wrong one.
    let is_whole = unhealthy.is_empty() && !history.to_text().contains("isolate");
    match rng.below(if is_whole { 14 } else { 10 }) {
        0 => format!("crash broker-{a}"),
        1 => format!("crash broker-{a}{}", pick(rng, &["", " unflushed"])),
        2 => format!("shutdown broker-{a}"),
        3 => format!("pause broker-{a}"),
        4 => format!("replace-disk broker-{a}"),
        5 => format!("cut broker-{a} broker-{b}"),
        6 => format!("isolate broker-{a}"),
        7 => "heal all".to_owned(),
        8 => format!("{} controller", pick(rng, &["crash", "pause"])),
        9 => format!("crash leader:orders-{partition}"),
        10 | 11 => format!("reassign orders-{partition} {a},{b}"),
        12 => format!("elect orders-{partition}"),
        _ => format!("min-isr orders {}", 1 + rng.below(3)),
    }
}

/// Removes each action, with its wait, that the script does not need for `differs` to stay true.
pub fn shrink(text: &str, mut differs: impl FnMut(&str) -> bool) -> String {
    let (head, script) = text.split_once("until ready\nrun 1s\n").unwrap_or((text, ""));
    let lines: Vec<&str> = script.lines().collect();
    let mut steps: Vec<&[&str]> = lines.chunks(2).collect();
    let join = |steps: &[&[&str]]| format!("{head}until ready\nrun 1s\n{}\n", steps.concat().join("\n"));
    for index in (0..steps.len()).rev() {
        let removed = steps.remove(index);
        if !differs(&join(&steps)) {
            steps.insert(index, removed);
        }
    }
    join(&steps)
}
