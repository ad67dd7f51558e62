//! Turns a cluster description into a scenario: it starts with the same brokers, topics and clients, then takes the
//! steps that lead to the described state.
//!
//! 1. Partitions get their replicas and leaders. A leader that is not the first replica was elected under a different
//!    replica order, so the scenario does the same.
//! 2. Live followers that are out of sync are cut off from their leader.
//! 3. Brokers that are down crash or shut down (`crashes`). Live followers in an ELR left the ISR last, and are cut off
//!    next.
//! 4. Planned and ongoing reassignments start.
//! 5. Groups fall behind (`lag`).
//! 6. `baseline` keeps these steps out of the commands for the real cluster.

use crate::crashes::CrashOrder;
use crate::draft::Draft;
use crate::read::list;
use crate::recorder::{Goal, Laggard, Recorder};
use crate::remark;
use kraftscope_core::sort::Order;
use std::collections::BTreeSet;
use std::fmt::Write;

/// The longest timeout that an import waits for, in seconds.
const MAX_TIMEOUT_SECONDS: u64 = 600;

/// Forces the election of another controller.
const RESIGN: &str = "resign controller\nrun 3s\n";

const CRASH: &str = "crash controller\nrun 6s\nstart down\nrun 12s\n";

/// The controller elections at the start of the scenario.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Elections {
    /// The seed, which determines the winner.
    pub(crate) seed: u64,
    /// How many times the active controller resigns.
    pub(crate) resignations: u32,
    /// Whether the last step crashes and restarts the active controller. A resigning leader picks its successor, so
    /// some voters are never elected otherwise.
    pub(crate) crashes: bool,
}

impl Default for Elections {
    fn default() -> Elections {
        Elections { seed: 1, resignations: 0, crashes: false }
    }
}

/// A possible sequence of past events that the input does not record.
#[derive(Clone, Debug, Default)]
pub(crate) struct Timeline {
    /// How the metadata quorum reached its current state.
    pub(crate) beginning: Elections,
    /// Whether the current leaders were elected before any broker crashed.
    pub(crate) leads_early: bool,
    /// The order in which brokers crashed.
    pub(crate) deaths: CrashOrder,
    /// Whether they shut down gracefully instead.
    pub(crate) is_graceful: bool,
}

impl Draft {
    /// Writes and runs the scenario for this sequence of events.
    pub(crate) fn write(&self, timeline: &Timeline) -> Result<Recorder, String> {
        let mut run = self.begin(timeline.beginning)?;
        self.place(timeline.leads_early, &mut run)?;
        let (early, late) = self.laggards();
        self.cut_off(&early, &mut run)?;
        let stop = if timeline.is_graceful { "shutdown" } else { "crash" };
        for brokers in &timeline.deaths {
            for broker in brokers {
                run.play(&format!("{stop} broker-{broker}"))?;
            }
            run.wait(self.seconds_until_fenced(), Goal::Removed(brokers))?;
        }
        self.cut_off(&late, &mut run)?;
        for controller in &self.silent {
            run.play(&format!("crash controller-{controller}\nrun 5s"))?;
        }
        // Heal the links so that a restarted broker is reachable.
        for (follower, leader) in links(&early).iter().filter(|(_, leader)| self.dead.contains(leader)) {
            run.play(&format!("heal broker-{follower} -> broker-{leader}"))?;
        }
        for ((topic, partition), target) in &self.moves {
            run.play(&format!("reassign {topic}-{partition} {}", list(target)))?;
        }
        run.play(&self.lag.lines().join("\n"))?;
        let mut script = run.text.lines().skip_while(|line| *line != "----").skip(1);
        if script.any(|line| !line.starts_with("run ") && !line.starts_with("until ")) {
            run.play("baseline")?;
        }
        Ok(run)
    }

    /// A follower of an idle partition stays in sync, so each partition with a lagging follower needs a write. The sample
    /// producer cannot make them all, because its first requests wait for those followers.
    pub(crate) fn add_lag_producer(&mut self) {
        let (early, late) = self.laggards();
        let first = early.iter().chain(&late).find(|laggard| is_writable(laggard));
        if let Some((topic, _)) = first.and_then(|laggard| laggard.partition.rsplit_once('-')) {
            self.clients.push(format!("producer topics {topic} acks 1"));
            // Idempotence requires `acks=all`, so it can apply only to the sample producer.
            if let Some(value) = self.settings.remove("enable.idempotence") {
                self.clients.push(format!("set producer-1 enable.idempotence {value}"));
            }
            self.remarks.push(remark::added_lag_producer());
        }
    }

    /// Cuts followers off from their leaders, and waits until they are out of sync.
    fn cut_off(&self, laggards: &BTreeSet<Laggard>, run: &mut Recorder) -> Result<(), String> {
        if laggards.is_empty() {
            return Ok(());
        }
        for (follower, leader) in links(laggards) {
            run.play(&format!("cut broker-{follower} -> broker-{leader}"))?;
        }
        let partitions: BTreeSet<&String> = laggards
            .iter()
            .filter(|laggard| is_writable(laggard))
            .map(|laggard| &laggard.partition)
            .collect();
        for partition in partitions {
            run.play(&format!("send producer-2 {partition}"))?;
        }
        // The leader checks its followers twice per timeout.
        let timeout = self.timeout_seconds("replica.lag.time.max.ms", 30_000);
        run.wait(timeout + timeout.div_ceil(2), Goal::Lagging(laggards))
    }

    /// The time that a small cluster needs to fence a broker that has just crashed.
    fn seconds_until_fenced(&self) -> u64 {
        let (key, default_ms, margin) = match self.zookeepers {
            // A combined node may be the active controller too. Its successor is elected first, and restarts every session.
            0 if self.is_combined => ("broker.session.timeout.ms", 9_000, 9),
            0 => ("broker.session.timeout.ms", 9_000, 3),
            _ => ("zookeeper.session.timeout.ms", 18_000, 4),
        };
        self.timeout_seconds(key, default_ms) + margin
    }

    fn timeout_seconds(&self, key: &str, default_ms: u64) -> u64 {
        let millis = self.settings.get(key).and_then(|value| value.parse().ok()).unwrap_or(default_ms);
        millis.div_ceil(1000).min(MAX_TIMEOUT_SECONDS)
    }

    /// The scenario up to the point where the described controller is active.
    pub(crate) fn begin(&self, beginning: Elections) -> Result<Recorder, String> {
        let seed = if beginning.seed == 1 { String::new() } else { format!("seed {}\n", beginning.seed) };
        let crash = if beginning.crashes { CRASH } else { "" };
        let resignations = RESIGN.repeat(beginning.resignations as usize);
        let start = if self.rejects_writes { "run 30s" } else { "until ready" };
        let mut run = Recorder::new(&format!("{seed}{}", self.genesis()))?;
        run.play(&format!("{start}\n{resignations}{crash}"))?;
        Ok(run)
    }

    fn genesis(&self) -> String {
        let mut text = format!("release {}\n", self.release);
        let _ = match self.zookeepers {
            0 => {
                let combined = if self.is_combined { " combined" } else { "" };
                writeln!(text, "production\ncontrollers {}{combined}", self.voters.len())
            }
            zookeepers => writeln!(text, "mode zookeeper\nproduction\nzookeepers {zookeepers}"),
        };
        if let Some(is_enabled) = self.elr {
            let _ = writeln!(text, "switch elr {}", if is_enabled { "on" } else { "off" });
        }
        let is_plain = self.brokers.iter().copied().eq(1..=self.brokers.len() as u16);
        let ids = if is_plain { self.brokers.len().to_string() } else { list(&self.brokers) };
        // A single id would be parsed as a count.
        let ids = if self.brokers.len() == 1 && !is_plain { format!("{ids}-{ids}") } else { ids };
        let _ = writeln!(text, "brokers {ids}");
        for (index, (name, topic)) in self.topics.iter().enumerate() {
            let factor = topic.factor.unwrap_or(1);
            let _ = write!(text, "topic {name} partitions {} replicas {factor}", topic.count.unwrap_or(1));
            if let Some(min) = topic.min_isr {
                let _ = write!(text, " min.insync.replicas {min}");
            }
            if let Some(unclean) = topic.unclean {
                let _ = write!(text, " unclean.leader.election.enable {unclean}");
            }
            for (key, value) in &topic.logs {
                let _ = write!(text, " {key} {value}");
            }
            if let Some(first) = self.first_broker(topic).or(self.first_broker_ignoring_sites(index)) {
                let _ = write!(text, " first-broker {first}");
            }
            text.push('\n');
        }
        for client in &self.clients {
            let _ = writeln!(text, "{client}");
        }
        for (site, servers) in &self.sites {
            let _ = writeln!(text, "site {site} {}", servers.join(" "));
        }
        for (key, value) in &self.settings {
            let _ = writeln!(text, "set {key} {value}");
        }
        text
    }

    /// Gives partitions their replicas and their current leaders.
    fn place(&self, leads_early: bool, run: &mut Recorder) -> Result<(), String> {
        let mut place = Vec::new();
        let mut elect = Vec::new();
        let mut order = Vec::new();
        for (name, topic) in &self.topics {
            for (number, replicas) in self.rack_moves(topic) {
                place.push(format!("reassign {name}-{number} {}", list(&replicas)));
            }
            for (number, partition) in &topic.partitions {
                let ring = self.ring(topic, *number);
                let mut leading = partition.replicas.clone();
                if leads_early && let Some(leader) = partition.last_leader() {
                    leading.order_by(|broker| *broker != leader);
                }
                if ring != leading {
                    place.push(format!("reassign {name}-{number} {}", list(&leading)));
                }
                if ring.first() != leading.first() && leading.contains(&ring[0]) {
                    elect.push(format!("elect {name}-{number}"));
                }
                if leading != partition.replicas {
                    order.push(format!("reassign {name}-{number} {}", list(&partition.replicas)));
                }
            }
        }
        for (lines, seconds) in [(place, 5), (elect, 2), (order, 2)] {
            if !lines.is_empty() {
                run.play(&lines.join("\n"))?;
                run.wait(seconds, Goal::Placed)?;
            }
        }
        Ok(())
    }

    /// The live followers that fall out of sync before the crashes, and those that do afterwards. If a partition has no
    /// leader, its last in-sync replica has crashed, and the followers were already lagging.
    fn laggards(&self) -> (BTreeSet<Laggard>, BTreeSet<Laggard>) {
        let partitions = || self.topics.values().flat_map(|topic| topic.partitions.values());
        let in_sync: BTreeSet<(u16, Option<u16>)> = partitions()
            .flat_map(|partition| partition.isr.iter().map(|broker| (*broker, partition.leader)))
            .collect();
        let follows = |broker: u16, leader: u16| in_sync.contains(&(broker, Some(leader)));
        let named = self.topics.iter().flat_map(|(name, topic)| {
            topic.partitions.iter().map(move |(number, partition)| (format!("{name}-{number}"), partition))
        });
        let mut laggards = Vec::new();
        let mut late_links = BTreeSet::new();
        for (name, partition) in named {
            let Some(leader) = partition.last_leader() else { continue };
            let is_lagging = |broker: &&u16| {
                let is_out = !partition.isr.contains(broker) && **broker != leader;
                // If two brokers follow each other, cutting the link would stall both.
                let is_mutual = follows(**broker, leader) || follows(leader, **broker);
                is_out && !is_mutual && !self.dead.contains(broker)
            };
            for &follower in partition.replicas.iter().filter(is_lagging) {
                if partition.leader.is_some() && partition.is_eligible(follower) {
                    late_links.insert((follower, leader));
                }
                laggards.push(Laggard { partition: name.clone(), follower, leader });
            }
        }
        laggards.into_iter().partition(|laggard| !late_links.contains(&(laggard.follower, laggard.leader)))
    }
}

/// Clients cannot write to Kafka's internal topics.
fn is_writable(laggard: &Laggard) -> bool {
    !laggard.partition.starts_with("__")
}

/// The distinct pairs of follower and leader.
fn links(laggards: &BTreeSet<Laggard>) -> BTreeSet<(u16, u16)> {
    laggards.iter().map(|laggard| (laggard.follower, laggard.leader)).collect()
}
