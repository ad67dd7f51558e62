//! Scenarios for the tests that check the result of a run: every ordinary fault, and random overlapping ones.

use kraftscope_core::account;
use kraftscope_core::history::{History, play_line};
use kraftscope_core::id::NodeId;
use kraftscope_core::process::Process;
use kraftscope_core::rng::Rng;
use kraftscope_core::scenario::Line;

const MODES: [&str; 3] = ["kraft", "zookeeper", "kafkaraft"];
const ACKS: [&str; 3] = ["0", "1", "all"];
/// The name of each fault, its line and its repair. `NODE` is replaced by the node.
const FAULTS: [(&str, &str, &str); 6] = [
    ("crash", "crash NODE", "start NODE"),
    ("power-loss", "crash NODE unflushed", "start NODE"),
    ("shutdown", "shutdown NODE", "until down NODE\nstart NODE"),
    ("pause", "pause NODE", "resume NODE"),
    ("isolate", "isolate NODE", "rejoin NODE"),
    ("slow", "slow NODE 2s", "slow NODE 0ms"),
];
const READERS: [(&str, &str); 2] = [
    ("consumer", "consumer topics orders\n"),
    ("group", "consumer topics orders group billing\nconsumer topics orders group billing\n"),
];

/// A scenario that loads.
#[derive(Clone, Debug)]
pub struct Script {
    /// What distinguishes it, such as `kraft leader crash repair=4s acks=all group`.
    pub name: String,
    /// The scenario.
    pub text: String,
}

/// Every combination of mode, reader, `acks`, role, fault and repair. A producer writes to `orders-0` every 400 ms.
/// The fault comes 12 s after the cluster is ready, and the run ends 55 s after the last action.
pub fn ordinary() -> Vec<Script> {
    let mut scripts = Vec::new();
    for mode in MODES {
        for (reader, consumers) in READERS {
            if reader == "group" && !has_coordinators(mode) {
                continue;
            }
            for acks in ACKS {
                let opening = format!(
                    "mode {mode}\nseed 3\nbrokers 3\ntopic orders replicas 3 min.insync.replicas 2 first-broker 1\n\
                     producer topics orders acks {acks} interval 400ms\n{consumers}----\nuntil ready\nrun 12s\n"
                );
                scripts.extend(faults(&opening).into_iter().map(|fault| Script {
                    name: format!("{mode} {} acks={acks} {reader}", fault.name),
                    text: format!("{opening}{}run 55s\n", fault.text),
                }));
            }
        }
    }
    scripts
}

/// The lines of each fault and repair that can follow an opening.
fn faults(opening: &str) -> Vec<Script> {
    let mut scripts = Vec::new();
    for (role, nodes) in roles(opening) {
        let lines = |line: &str| -> String {
            nodes.iter().map(|node| line.replace("NODE", &node.to_string()) + "\n").collect()
        };
        for (fault, line, repair) in FAULTS {
            if fault == "power-loss" && nodes[0].is_client() {
                continue;
            }
            scripts.push(Script { name: format!("{role} {fault} repair=none"), text: lines(line) });
            scripts.extend(["4s", "25s"].map(|delay| Script {
                name: format!("{role} {fault} repair={delay}"),
                text: format!("{}run {delay}\n{}", lines(line), lines(repair)),
            }));
        }
    }
    scripts
}

/// The nodes in each role at the end of an opening. A selector would name other nodes by the time of the repair.
fn roles(opening: &str) -> [(&'static str, Vec<NodeId>); 11] {
    let history = History::from_text(opening).expect("the cluster starts");
    let sim = history.sim();
    let partition = history.names().partition("orders-0").expect("the topic exists");
    let leader = account::leader(sim, partition).expect("the partition has a leader");
    let controller = sim.world().active_controller().expect("the cluster has a controller");
    let mut followers: Vec<NodeId> = sim.world().genesis.broker_ids().filter(|id| *id != leader).collect();
    followers.sort_by_key(|id| *id == controller);
    let mut voters: Vec<NodeId> = account::voters(sim).iter().collect();
    voters.sort_by_key(|id| *id != controller);
    let owner = sim.world().slots.iter().find(|slot| match &slot.process {
        Some(Process::Consumer(consumer)) => consumer.positions.contains_key(&partition),
        _ => false,
    });
    [
        ("leader", vec![leader]),
        ("follower", vec![followers[0]]),
        ("followers", followers.clone()),
        ("leader+follower", vec![leader, followers[0]]),
        ("replicas", vec![leader, followers[0], followers[1]]),
        ("controller", vec![controller]),
        ("majority", vec![voters[0], voters[1]]),
        ("majority+leader", vec![voters[0], voters[1], leader]),
        ("majority+follower", vec![voters[0], voters[1], followers[0]]),
        ("producer", vec![NodeId::producer(1)]),
        ("consumer", vec![owner.expect("a consumer reads the partition").id]),
    ]
}

/// The clusters and the actions of [`varied`], each with a name. Lines are separated by semicolons.
const SETUPS: [(&str, &str); 5] = [
    (
        "one member",
        "topic orders replicas 3 min.insync.replicas 2 first-broker 1; \
         consumer topics orders group billing fails-on junk",
    ),
    (
        "two groups",
        "topic orders partitions 3 replicas 3 first-broker 1; consumer topics orders group billing; \
         consumer topics orders group billing; consumer topics orders group audit",
    ),
    (
        "single copies",
        "set offsets.topic.replication.factor 1; topic orders replicas 3 first-broker 1; \
         topic payments replicas 1 first-broker 2; producer topics payments interval 700ms; \
         consumer topics orders,payments group billing",
    ),
    (
        "static members",
        "topic orders replicas 3 first-broker 1; consumer topics orders group billing group.instance.id a; \
         consumer topics orders group billing group.instance.id a",
    ),
    (
        "two producers",
        "topic orders replicas 3 first-broker 1; producer topics orders interval 900ms acks 1; \
         consumer topics orders group billing",
    ),
];
const ACTIONS: [&str; 20] = [
    "crash consumer-1",
    "shutdown consumer-1",
    "crash consumer-1; run 4s; start consumer-1",
    "crash consumer-1; run 60s; start consumer-1",
    "isolate consumer-1; run 60s; rejoin consumer-1",
    "busy consumer-1 20s",
    "pause consumer-1 60s",
    "crash broker-2",
    "pause broker-2 40s",
    "crash broker-1; run 30s; start broker-1; run 10s; crash broker-2",
    "cut broker-1 controller",
    "isolate producer-1; run 20s; rejoin producer-1; run 5s; crash broker-3",
    "add-partitions orders 5",
    "reset-offsets billing orders-0 0",
    "delete-group billing",
    "create-topic extra partitions 1 replicas 5",
    "fail-disk broker-1",
    "fail-disk broker-1; fail-disk broker-2; fail-disk broker-3",
    "start down",
    "send producer-1 orders k value junk",
];

/// What [`ordinary`] lacks: members that leave, restart or are fenced, a lost coordinator, several topics, producers and
/// groups, added partitions, refused requests, timed actions, bad records and broken disks. Unlike other scripts, a few
/// cannot be played, such as a start when nothing is down.
pub fn varied() -> Vec<Script> {
    let mut scripts = Vec::new();
    for mode in ["mode kraft", "mode kraft; set group.protocol consumer", "mode zookeeper"] {
        for (setup, cluster) in SETUPS {
            let opening = format!(
                "{mode}; seed 3; {cluster}; producer topics orders interval 400ms; ----; until ready; run 12s"
            );
            for action in ACTIONS {
                scripts.push(Script {
                    name: format!("{mode}, {setup}: {action}"),
                    text: format!("{opening}; {action}; run 70s").replace("; ", "\n"),
                });
            }
        }
    }
    scripts
}

/// What [`ordinary`] and [`varied`] lack: controllers that freeze or hand over, coordinators that move, slow followers
/// and sites, with and without a consumer.
pub fn takeovers() -> Vec<Script> {
    const CLUSTERS: [&str; 4] = [
        "controllers 3",
        "controllers 5",
        "brokers 4; consumer topics orders group billing",
        "site a broker-1 controller-1; site b broker-2 controller-2; site c broker-3 controller-3",
    ];
    const FAULTS: [&str; 9] = [
        "pause controller 8s",
        "pause controller 9s",
        "pause controller 12s",
        "shutdown controller",
        "crash leader:__consumer_offsets-0",
        "cut consumer-1 leader:__consumer_offsets-0",
        "slow follower:orders-0 2s; run 25s; heal all",
        "isolate leader:orders-0; run 40s; heal all",
        "crash site:a unflushed; run 20s; start down",
    ];
    let mut scripts = Vec::new();
    for seed in 1..=4 {
        for cluster in CLUSTERS {
            for fault in FAULTS {
                let text = format!(
                    "seed {seed}; topic orders partitions 2 replicas 3; producer topics orders interval 700ms keys 4; {cluster}; ----; until ready; run 12s; {fault}; run 60s"
                );
                scripts.push(Script {
                    name: format!("seed {seed}, {cluster}: {fault}"),
                    text: text.replace("; ", "\n"),
                });
            }
        }
    }
    scripts
}

/// A run with overlapping faults, three topics and several clients. Every second one has `checks off`.
pub fn seeded(seed: u64) -> Script {
    let rng = &mut Rng::stream(seed, 0);
    let mode = MODES[(seed % 3) as usize];
    let checks = ["on", "off"][(seed % 2) as usize];
    let mut text = format!("mode {mode}\nseed {seed}\nchecks {checks}\n{}", cluster(mode, rng));
    let mut history = History::from_text(&text).expect("the cluster starts");
    let mut lines = Vec::new();
    for _ in 0..12 {
        lines.push(action(mode, rng));
        lines.push(pick(rng, &["run 2ms", "run 700ms", "run 3s", "run 6s", "run 12s"]).to_owned());
    }
    if rng.below(3) > 0 {
        lines.extend(["heal all", "start down", "run 25s"].map(String::from));
    }
    // A line can be impossible by then, such as the crash of a node that is down.
    for line in lines {
        if Line::parse(&line, &history.names()).is_ok_and(|line| play_line(&mut history, &line).is_ok()) {
            text += &(line + "\n");
        }
    }
    Script { name: format!("{mode} seed {seed}"), text }
}

fn cluster(mode: &str, rng: &mut Rng) -> String {
    let mut text = String::from(
        "brokers 4\nset replica.lag.time.max.ms 10000\nset log.retention.check.interval.ms 5000\n",
    );
    let options = [
        "set auto.offset.reset earliest\n",
        "set request.timeout.ms 4000\nset delivery.timeout.ms 12000\nset max.block.ms 5000\n",
        "set session.timeout.ms 10000\n",
        "set kraftscope.record.bytes 100\nproducer topics orders,events interval 2s burst 7\n",
    ];
    for option in options {
        text += pick(rng, &[option, ""]);
    }
    let transactional = "producer topics orders interval 900ms transactional.id shop commit-every 3\n";
    text += pick(
        rng,
        &["set enable.idempotence false\n", if has_coordinators(mode) { transactional } else { "" }],
    );
    let group = if has_coordinators(mode) { " group billing" } else { "" };
    let min_isr = pick(rng, &[1, 2]);
    let unclean = mode != "kafkaraft" && rng.below(2) == 0;
    let isolation = pick(rng, &["read_committed", "read_uncommitted"]);
    text + &format!(
        "topic orders partitions 2 replicas 3 min.insync.replicas {min_isr} unclean.leader.election.enable {unclean}\n\
         topic events replicas 2 segment.ms 4000 retention.ms 8000\n\
         topic prices replicas 3 cleanup.policy compact segment.ms 4000\n\
         producer topics orders,events acks {} interval 400ms keys 5\n\
         producer topics prices,orders acks {} interval 700ms keys 3\n\
         consumer topics orders,events,prices isolation.level {isolation}\n\
         consumer topics orders,events{group}\nconsumer topics orders,events{group}\n\
         ----\nuntil ready\nrun 8s\n",
        pick(rng, &ACKS),
        pick(rng, &ACKS),
    )
}

fn action(mode: &str, rng: &mut Rng) -> String {
    let broker = format!("broker-{}", 1 + rng.below(4));
    let producer = format!("producer-{}", 1 + rng.below(2));
    let consumer = format!("consumer-{}", 1 + rng.below(3));
    let voter =
        format!("{}-{}", if mode == "zookeeper" { "zookeeper" } else { "controller" }, 1 + rng.below(3));
    let node = pick(rng, &[&broker, &broker, &producer, &consumer, &voter]);
    match rng.below(20) {
        0..=2 => format!("crash {node}"),
        3 => format!("crash {broker} unflushed"),
        4 => format!("replace-disk {broker}"),
        5 => format!("shutdown {node}"),
        6 => format!("pause {node} {}", pick(rng, &["3s", "20s"])),
        7 | 8 => format!("isolate {node}"),
        9 => format!("cut leader:orders-0 -> {producer}"),
        10 => "cut leader:orders-0 controller".to_owned(),
        11 => format!("slow {broker} 1s"),
        12 => format!("acks {producer} {}", pick(rng, &ACKS)),
        13 => pick(rng, &["delete-records orders-0 -1", "reassign orders-1 4,1", "delete-topic events"])
            .to_owned(),
        14 | 15 => "heal all".to_owned(),
        _ => "start down".to_owned(),
    }
}

fn has_coordinators(mode: &str) -> bool {
    mode != "kafkaraft"
}

pub(crate) fn pick<T: Copy>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.below(choices.len() as u32) as usize]
}
