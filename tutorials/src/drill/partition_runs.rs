//! Runs that lead to a decision about a partition.
//!
//! Timeouts are a few seconds, so that a run has few events. A cut link holds its messages, so a follower whose link
//! *to* the leader is cut receives one more batch, and reports it only when the link heals.

use super::run::{Run, Spec, pick, shuffle};
use super::{LEVELS, Rule};
use kraftscope_core::id::{NodeId, NodeList};
use kraftscope_core::rng::Rng;
use std::ops::RangeInclusive;

const MAX_BROKER_ID: u16 = 9;
/// A broker handles one request of a producer at a time, so each waiting batch needs its own producer.
const PRODUCERS: u32 = 3;

struct Partition {
    run: Run,
    leader: NodeId,
    /// The other members of the ISR, in the order of the assignment.
    followers: Vec<NodeId>,
    max_lag_ms: u32,
    batches: u32,
}

impl Partition {
    /// A partition with a few committed records. Its replicas are in random order.
    fn new(mut rng: Rng, spec: Spec, replicas: u32, min_isr: u32) -> Option<Partition> {
        let mut assignment: Vec<NodeId> = (1..=MAX_BROKER_ID).map(NodeId::broker).collect();
        shuffle(&mut rng, &mut assignment);
        assignment.truncate(replicas as usize);
        let leader = assignment[rng.below(replicas) as usize];
        let first = leader.number();
        let ids = id_list(NodeList::of(&assignment).sorted().as_slice());
        let max_lag_ms = if spec.rule == Rule::Isr { 2_000 * pick(&mut rng, 2..=5) } else { 4_000 };
        let special = match spec.rule {
            // A follower that catches up is then checked at every offset.
            Rule::Isr => "set replica.fetch.max.bytes 1",
            // Later releases do not commit a batch below the minimum ISR, so it cannot fail at once.
            Rule::Acknowledgement if spec.is_first_edition && spec.level == LEVELS => "release 3.6",
            _ => "",
        };
        let producers = "producer topics orders\n".repeat(PRODUCERS as usize);
        let cluster = format!(
            "{special}\ncontrollers 1\nbrokers {ids}\n\
             topic orders partitions 1 replicas {replicas} min.insync.replicas {min_isr} first-broker {first}\n\
             {producers}set broker.session.timeout.ms 2000\nset broker.heartbeat.interval.ms 500\n\
             set replica.lag.time.max.ms {max_lag_ms}\nset replica.fetch.backoff.ms 100"
        );
        let mut run = Run::new(rng, &cluster)?;
        run.until("ready")?;
        run.act(&format!("reassign orders-0 {}", id_list(&assignment)))?;
        run.advance(700);
        assignment.retain(|id| *id != leader);
        let mut partition = Partition { run, leader, followers: assignment, max_lag_ms, batches: 0 };
        partition.write(if spec.rule == Rule::Truncation { 9 } else { 3 })?;
        Some(partition)
    }

    const fn next_producer(&self) -> u32 {
        self.batches % PRODUCERS + 1
    }

    /// Appends one batch of at most this many records.
    fn write(&mut self, max: u32) -> Option<()> {
        let count = self.run.pick(1..=max);
        let producer = self.next_producer();
        self.batches += 1;
        self.run.act(&format!("send producer-{producer} orders - {count}"))?;
        self.run.until("note RecordsAppended")
    }

    /// Appends records one by one, so that a follower can have any number of them.
    fn write_singly(&mut self, min: u32, max: u32) -> Option<()> {
        (0..self.run.pick(min..=max)).try_for_each(|_| self.write(1))
    }

    /// From now on, a producer does not wait for the followers.
    fn use_acks_1(&mut self) -> Option<()> {
        (1..=PRODUCERS).try_for_each(|producer| self.run.act(&format!("acks producer-{producer} 1")))
    }

    fn cut(&mut self, follower: NodeId) -> Option<()> {
        self.run.act(&format!("cut {} {follower}", self.leader))
    }

    /// Cuts off this many followers until they have left the ISR, and returns them.
    fn drop_followers(&mut self, count: u32) -> Option<Vec<NodeId>> {
        let dropped: Vec<NodeId> = self.followers.drain(..count as usize).collect();
        if count > 0 {
            dropped.iter().try_for_each(|follower| self.cut(*follower))?;
            self.write(2)?;
            self.run.until(&format!("isr orders-0 size = {}", self.followers.len() + 1))?;
        }
        Some(dropped)
    }

    fn crash_leader(mut self) -> Option<Run> {
        self.run.act(&format!("crash {}", self.leader))?;
        self.run.begin_asking();
        self.run.until(&format!("fenced {}", self.leader))?;
        self.finish(700)
    }

    fn finish(mut self, milliseconds: u32) -> Option<Run> {
        self.run.advance(milliseconds);
        Some(self.run)
    }
}

fn id_list(brokers: &[NodeId]) -> String {
    brokers.iter().map(|id| id.number().to_string()).collect::<Vec<_>>().join(",")
}

/// How many followers are in each state when the leader crashes.
struct Survivors {
    in_isr: u32,
    in_elr: u32,
    /// These have left the ELR too, and lack committed records.
    stale: u32,
    /// How many members of the ELR are down.
    fenced: u32,
}

/// Puts the followers in the order in which they drop out of the ISR.
type DropOrder = fn(&mut Partition);

/// In half of the runs, the followers that drop out come first in the assignment, where they are most tempting.
fn any_order(partition: &mut Partition) {
    if partition.run.pick(0..=1) == 0 {
        shuffle(&mut partition.run.rng, &mut partition.followers);
    }
}

fn fail_over(rng: Rng, spec: Spec, order: DropOrder, survivors: &Survivors) -> Option<Run> {
    let min_isr = 1 + survivors.in_isr + survivors.in_elr;
    let replicas = min_isr + survivors.stale;
    let mut partition = Partition::new(rng, spec, replicas, if survivors.in_elr > 0 { min_isr } else { 1 })?;
    order(&mut partition);
    partition.drop_followers(survivors.stale)?;
    for follower in partition.drop_followers(survivors.in_elr)?.iter().take(survivors.fenced as usize) {
        partition.run.act(&format!("crash {follower}"))?;
        partition.run.until(&format!("fenced {follower}"))?;
    }
    partition.crash_leader()
}

pub(super) fn isr_survives(rng: Rng, spec: Spec) -> Option<Run> {
    fail_over_to_isr(rng, spec, any_order)
}

/// The members of the ISR come before the other followers in the assignment.
pub(super) fn isr_comes_first(rng: Rng, spec: Spec) -> Option<Run> {
    fail_over_to_isr(rng, spec, |partition| partition.followers.reverse())
}

fn fail_over_to_isr(mut rng: Rng, spec: Spec, order: DropOrder) -> Option<Run> {
    let in_elr = u32::from(spec.level == LEVELS);
    let in_isr = pick(&mut rng, 2..=3 - in_elr);
    let stale = pick(&mut rng, 1 - in_elr..=1);
    fail_over(rng, spec, order, &Survivors { in_isr, in_elr, stale, fenced: 0 })
}

pub(super) fn elr_survives(mut rng: Rng, spec: Spec) -> Option<Run> {
    let fenced = u32::from(spec.level == LEVELS);
    let in_elr = fenced + pick(&mut rng, 1..=2);
    fail_over(rng, spec, any_order, &Survivors { in_isr: 0, in_elr, stale: 1, fenced })
}

pub(super) fn only_stale_replicas_survive(mut rng: Rng, spec: Spec) -> Option<Run> {
    let in_elr = if spec.level > 1 { pick(&mut rng, 1..=2) } else { 0 };
    let stale = pick(&mut rng, 3..=4) - in_elr;
    fail_over(rng, spec, any_order, &Survivors { in_isr: 0, in_elr, stale, fenced: in_elr })
}

/// The members of the ISR stop at different offsets, and then report their progress one after another.
pub(super) fn uneven_progress(mut rng: Rng, spec: Spec) -> Option<Run> {
    let in_isr = if spec.level > 1 { pick(&mut rng, 2..=3) } else { 2 };
    let outside = if spec.level == LEVELS { 4 - in_isr } else { pick(&mut rng, 0..=2).min(1) };
    let min_isr = if spec.rule == Rule::Acknowledgement { pick(&mut rng, 2..=in_isr) } else { 1 };
    let mut partition = Partition::new(rng, spec, 1 + in_isr + outside, min_isr)?;
    partition.drop_followers(outside)?;
    let leader = partition.leader;
    let followers = partition.followers.clone();
    for batch in 0..PRODUCERS as usize {
        if batch == 0 {
            partition.run.act(&format!("cut {} -> {leader}", followers[0]))?;
        } else if batch == 2 && partition.run.pick(0..=2) > 0 {
            partition.cut(followers[1])?;
        }
        if batch == 1 {
            partition.run.begin_asking();
        }
        partition.write(2)?;
    }
    partition.run.act(&format!("heal {} -> {leader}", followers[0]))?;
    partition.finish(20)
}

/// The ISR shrinks below its minimum while a batch waits.
pub(super) fn isr_too_small(rng: Rng, spec: Spec) -> Option<Run> {
    shrink_isr(rng, spec, 1)?.finish(0)
}

/// The ISR shrinks to `MISSING` members below its minimum. An `acks=1` write then makes the leader check again whether
/// it can answer a waiting batch.
pub(super) fn isr_shrinks<const MISSING: u32>(rng: Rng, spec: Spec) -> Option<Run> {
    let mut partition = shrink_isr(rng, spec, MISSING)?;
    partition.run.act(&format!("acks producer-{} 1", partition.next_producer()))?;
    partition.write(2)?;
    partition.finish(0)
}

fn shrink_isr(mut rng: Rng, spec: Spec, missing: u32) -> Option<Partition> {
    let replicas = pick(&mut rng, 4..=5);
    let min_isr = pick(&mut rng, 2..=4);
    let mut partition = Partition::new(rng, spec, replicas, min_isr)?;
    partition.write(3)?;
    partition.run.begin_asking();
    partition.drop_followers(replicas + missing - min_isr)?;
    Some(partition)
}

/// A follower stops fetching, and records arrive sooner or later.
pub(super) fn silent_follower(rng: Rng, spec: Spec) -> Option<Run> {
    let mut partition = idle_with_cut_follower(rng, spec)?;
    partition.write(6)?;
    let wait = partition.max_lag_ms * 3 / 2;
    partition.finish(wait)
}

/// A follower stops fetching, but there is nothing to fetch.
pub(super) fn idle_partition(rng: Rng, spec: Spec) -> Option<Run> {
    let partition = idle_with_cut_follower(rng, spec)?;
    let wait = partition.max_lag_ms * 2;
    partition.finish(wait)
}

fn idle_with_cut_follower(rng: Rng, spec: Spec) -> Option<Partition> {
    let mut partition = Partition::new(rng, spec, 3, 1)?;
    let pause = partition.run.pick(0..=partition.max_lag_ms / 2);
    partition.run.advance(pause);
    partition.cut(partition.followers[0])?;
    partition.run.begin_asking();
    Some(partition)
}

/// A follower keeps fetching, but too slowly to catch up.
pub(super) fn slow_follower(rng: Rng, spec: Spec) -> Option<Run> {
    let mut partition = Partition::new(rng, spec, 3, 1)?;
    let max_lag = partition.max_lag_ms;
    let delay = partition.run.pick(max_lag / 3..=max_lag / 2);
    partition.use_acks_1()?;
    partition.run.act(&format!("link-delay {} -> {} {delay}ms", partition.leader, partition.followers[0]))?;
    partition.write_singly(5, 6)?;
    partition.run.begin_asking();
    partition.finish(max_lag * 3 / 2)
}

/// A follower catches up from outside the ISR, while another holds the high watermark back.
pub(super) fn returning_follower(rng: Rng, spec: Spec) -> Option<Run> {
    let mut partition = Partition::new(rng, spec, 3, 1)?;
    let returning = partition.drop_followers(1)?[0];
    partition.write_singly(1, 2)?;
    partition.cut(partition.followers[0])?;
    partition.write_singly(1, 3)?;
    partition.run.begin_asking();
    partition.run.act(&format!("heal {} {returning}", partition.leader))?;
    partition.finish(300)
}

/// A follower catches up with a new leader, which has committed records above its own high watermark.
pub(super) fn returning_to_new_leader(rng: Rng, spec: Spec) -> Option<Run> {
    let mut partition = Partition::new(rng, spec, 4, 1)?;
    let returning = partition.drop_followers(1)?[0];
    let leader = partition.leader;
    let [successor, other] = partition.followers[..] else { return None };
    partition.run.act(&format!("cut {other} -> {leader}"))?;
    partition.write_singly(1, 3)?;
    partition.run.act(&format!("cut {leader} -> {successor}"))?;
    partition.run.act(&format!("heal {other} -> {leader}"))?;
    partition.run.advance(100);
    partition.run.act(&format!("cut {successor} {other}"))?;
    partition.run.act(&format!("cut {successor} {returning}"))?;
    partition.run.act(&format!("crash {leader}"))?;
    partition.run.until(&format!("leads {successor} orders-0"))?;
    partition.write(2)?;
    partition.run.begin_asking();
    partition.run.act(&format!("heal {successor} {returning}"))?;
    partition.finish(300)
}

/// A follower has records that the new leader lacks, and does not know how many of the others are committed.
pub(super) fn ahead_of_new_leader(rng: Rng, spec: Spec) -> Option<Run> {
    ahead_after(rng, spec, 0..=2, |run| run.pick(0..=5) > 0)
}

/// The same, after this many earlier leaders.
pub(super) fn ahead_after(
    mut rng: Rng,
    spec: Spec,
    earlier_leaders: RangeInclusive<u32>,
    is_watermark_stale: fn(&mut Run) -> bool,
) -> Option<Run> {
    let earlier_leaders = pick(&mut rng, earlier_leaders);
    let mut partition = Partition::new(rng, spec, 3 + earlier_leaders, 1)?;
    for _ in 0..earlier_leaders {
        partition.run.act(&format!("shutdown {}", partition.leader))?;
        partition.leader = partition.followers.remove(0);
        partition.run.until(&format!("leads {} orders-0", partition.leader))?;
        partition.write(2)?;
        partition.run.advance(700);
    }
    let leader = partition.leader;
    let [successor, follower] = partition.followers[..] else { return None };
    if is_watermark_stale(&mut partition.run) {
        partition.run.act(&format!("cut {successor} -> {leader}"))?;
        partition.write(3)?;
    }
    partition.run.act(&format!("cut {leader} -> {successor}"))?;
    partition.write(3)?;
    partition.run.act(&format!("cut {leader} -> {follower}"))?;
    partition.run.act(&format!("heal {successor} -> {leader}"))?;
    partition.run.advance(100);
    partition.crash_leader()
}

/// Two replicas lead in turn, and each writes records that the other never sees. Both stay eligible, because nothing is
/// committed below the minimum ISR.
pub(super) fn alternating_leaders<const TURNS: u32>(rng: Rng, spec: Spec) -> Option<Run> {
    let mut partition = Partition::new(rng, spec, 2, 2)?;
    let mut other = partition.followers[0];
    partition.run.act(&format!("cut {other} -> {}", partition.leader))?;
    partition.write(3)?;
    partition.run.act(&format!("cut {} -> {other}", partition.leader))?;
    partition.run.act(&format!("heal {other} -> {}", partition.leader))?;
    partition.run.advance(100);
    partition.cut(other)?;
    partition.use_acks_1()?;
    for turn in 0..TURNS {
        partition.write(if TURNS > 2 { 2 } else { 3 })?;
        partition.run.act(&format!("shutdown {}", partition.leader))?;
        partition.run.until(&format!("down {}", partition.leader))?;
        if turn > 0 {
            partition.run.act(&format!("start {other}"))?;
        }
        std::mem::swap(&mut partition.leader, &mut other);
        partition.run.until(&format!("leads {} orders-0", partition.leader))?;
    }
    partition.run.begin_asking();
    partition.run.act("heal all")?;
    partition.run.act(&format!("start {other}"))?;
    partition.run.until("note LogTruncated")?;
    partition.finish(0)
}
