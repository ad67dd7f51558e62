//! Prints the commits per CPU-second of raft-rs with five voters in memory and one record per commit.
//!
//! Each record is proposed only after every message about the previous one has been delivered. The figure is the median
//! of five rounds of one second, as in `kraftscope bench`.
//!
//! The nodes are driven as in the test harness of raft-rs, which is faster than `RawNode` and its `Ready`. Their logs are
//! compacted, so that they stay in the processor's cache.
use cpu_time::ProcessTime;
use raft::Raft;
use raft::prelude::{Config, Entry, Message, MessageType};
use raft::storage::MemStorage;
use std::collections::VecDeque;
use std::time::Duration;

const VOTERS: [u64; 5] = [1, 2, 3, 4, 5];
/// The number of commits between two compactions.
const BATCH_COMMITS: u32 = 200;

struct Cluster {
    nodes: Vec<Raft<MemStorage>>,
    network: VecDeque<Message>,
}

impl Cluster {
    /// Five voters, of which the first is the leader.
    fn new() -> raft::Result<Cluster> {
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let node = |id| {
            let storage = MemStorage::new_with_conf_state((VOTERS, []));
            Raft::new(&Config { id, ..Config::default() }, storage, &logger)
        };
        let nodes = VOTERS.into_iter().map(node).collect::<raft::Result<_>>()?;
        let mut cluster = Cluster { nodes, network: VecDeque::new() };
        cluster.settle(local_message(MessageType::MsgHup))?;
        Ok(cluster)
    }

    fn commit_record(&mut self) -> raft::Result<()> {
        let mut proposal = local_message(MessageType::MsgPropose);
        proposal.entries.push(Entry { data: vec![1].into(), ..Entry::default() });
        self.settle(proposal)
    }

    /// Delivers a message, and then all that follow from it.
    fn settle(&mut self, first: Message) -> raft::Result<()> {
        self.deliver(first)?;
        while let Some(message) = self.network.pop_front() {
            self.deliver(message)?;
        }
        Ok(())
    }

    /// Passes a message to its receiver, stores the new entries and sends the responses.
    fn deliver(&mut self, message: Message) -> raft::Result<()> {
        let node = &mut self.nodes[message.to as usize - 1];
        node.step(message)?;
        let entries = node.raft_log.unstable_entries();
        if let Some(&Entry { index, term, .. }) = entries.last() {
            node.store().wl().append(entries)?;
            node.raft_log.stable_entries(index, term);
            node.on_persist_entries(index, term);
        }
        self.network.extend(node.msgs.drain(..));
        Ok(())
    }

    fn compact(&mut self) -> raft::Result<()> {
        for node in &mut self.nodes {
            let committed = node.raft_log.committed;
            node.commit_apply(committed);
            node.store().wl().compact(committed)?;
        }
        Ok(())
    }

    fn committed(&self) -> u64 {
        self.nodes[0].raft_log.committed
    }
}

/// A message from the first voter to itself.
fn local_message(msg_type: MessageType) -> Message {
    Message { msg_type, from: VOTERS[0], to: VOTERS[0], ..Message::default() }
}

fn round() -> raft::Result<f64> {
    let mut cluster = Cluster::new()?;
    let before = cluster.committed();
    let start = ProcessTime::now();
    while start.elapsed() < Duration::from_secs(1) {
        for _ in 0..BATCH_COMMITS {
            cluster.commit_record()?;
        }
        cluster.compact()?;
    }
    Ok((cluster.committed() - before) as f64 / start.elapsed().as_secs_f64())
}

fn main() -> raft::Result<()> {
    let mut rates = (0..5).map(|_| round()).collect::<raft::Result<Vec<f64>>>()?;
    rates.sort_by(f64::total_cmp);
    println!("{:.0}", rates[rates.len() / 2]);
    Ok(())
}
