//! Replica placement for new topics.
//!
//! Source: `StripedReplicaPlacer`. A partition takes one replica from each rack before it takes a second from any, and
//! each partition starts one rack further than the previous one. Brokers without a rack count as one rack.
//!
//! Within a rack, each partition starts one broker further, and fenced brokers are used after all unfenced ones. The
//! first replica is always unfenced. With a single rack of brokers 0..N-1 and first offset `o`, partition `p` gets
//! `(o+p) mod N, (o+p+1) mod N, ...`. After as many partitions as there are unfenced brokers, racks and brokers are
//! shuffled so that the same assignments do not repeat.

use crate::config::Rack;
use crate::id::{NODE_LIST_CAPACITY, NodeId, NodeList};
use crate::node::Out;
use crate::sort::Order;
use crate::wire::ErrorCode;
use alloc::vec::Vec;

/// Places the replicas of one topic.
#[derive(Clone, Debug)]
pub struct StripedReplicaPlacer {
    racks: Vec<RackBrokers>,
    /// Partitions placed since the last shuffle (`RackList.epoch`).
    epoch: u32,
    /// The index of the rack at which the next partition starts.
    offset: usize,
}

/// The brokers of one rack (`StripedReplicaPlacer.Rack`).
#[derive(Clone, Debug)]
struct RackBrokers {
    fenced: BrokerList,
    unfenced: BrokerList,
}

/// Hands out brokers in turn, starting one further along for each partition (`BrokerList`).
#[derive(Clone, Debug)]
struct BrokerList {
    brokers: Vec<NodeId>,
    offset: u32,
    index: u32,
    epoch: u32,
}

impl StripedReplicaPlacer {
    /// A placer for usable brokers (registered and not shutting down) without racks, with offsets drawn from `out`.
    pub fn new(unfenced: Vec<NodeId>, fenced: Vec<NodeId>, out: &mut Out) -> StripedReplicaPlacer {
        StripedReplicaPlacer::with_racks(&unfenced, &fenced, |_| None, out)
    }

    /// A placer for usable brokers in the racks that `rack_of` returns.
    pub fn with_racks(
        unfenced: &[NodeId],
        fenced: &[NodeId],
        rack_of: impl Fn(NodeId) -> Option<Rack>,
        out: &mut Out,
    ) -> StripedReplicaPlacer {
        let mut names: Vec<Option<Rack>> = unfenced.iter().chain(fenced).map(|&id| rack_of(id)).collect();
        names.order();
        names.dedup();
        let mut list = |brokers: &[NodeId], rack| {
            BrokerList::new(brokers.iter().copied().filter(|&id| rack_of(id) == rack).collect(), out)
        };
        let rack = |&name| RackBrokers { fenced: list(fenced, name), unfenced: list(unfenced, name) };
        let racks: Vec<RackBrokers> = names.iter().map(rack).collect();
        let offset = if racks.len() > 1 { out.pick(racks.len() as u32) as usize } else { 0 };
        StripedReplicaPlacer { racks, epoch: 0, offset }
    }

    fn unfenced(&self) -> u32 {
        self.racks.iter().map(|rack| rack.unfenced.len()).sum()
    }

    /// The replica lists of `partitions` new partitions.
    ///
    /// # Errors
    /// `INVALID_REPLICATION_FACTOR` when it is zero or above the number of usable brokers, or when every broker
    /// is fenced.
    pub fn place(
        mut self,
        partitions: u16,
        replication_factor: u16,
        out: &mut Out,
    ) -> Result<Vec<NodeList>, ErrorCode> {
        let usable = self.unfenced() + self.racks.iter().map(|rack| rack.fenced.len()).sum::<u32>();
        let max = usable.min(NODE_LIST_CAPACITY);
        if replication_factor == 0 || u32::from(replication_factor) > max || self.unfenced() == 0 {
            return Err(ErrorCode::InvalidReplicationFactor);
        }
        Ok((0..partitions).map(|_| self.place_one(replication_factor, out)).collect())
    }

    fn place_one(&mut self, replication_factor: u16, out: &mut Out) -> NodeList {
        if self.epoch == self.unfenced() && self.epoch > 1 {
            shuffle(&mut self.racks, out);
            for rack in &mut self.racks {
                shuffle(&mut rack.fenced.brokers, out);
                shuffle(&mut rack.unfenced.brokers, out);
            }
            self.epoch = 0;
        }
        let epoch = self.epoch;
        let count = self.racks.len();
        let round = (self.offset..self.offset + count).map(|index| index % count);
        let leader = round.clone().find_map(|index| Some((index, self.racks[index].unfenced.next(epoch)?)));
        let mut replicas: NodeList = leader.iter().map(|&(_, broker)| broker).collect();
        // The leader's rack is skipped once, in the first round. Every round yields at least one replica.
        let mut skipped = leader.map(|(index, _)| index);
        for index in round.cycle().take(count * usize::from(replication_factor)) {
            if replicas.len() == u32::from(replication_factor) {
                break;
            }
            let rack = &mut self.racks[index];
            if skipped.take_if(|skipped| *skipped == index).is_none()
                && let Some(broker) = rack.unfenced.next(epoch).or_else(|| rack.fenced.next(epoch))
            {
                replicas.push(broker);
            }
        }
        self.epoch += 1;
        self.offset = (self.offset + 1) % count;
        replicas
    }
}

impl BrokerList {
    fn new(mut brokers: Vec<NodeId>, out: &mut Out) -> BrokerList {
        brokers.order();
        let offset = if brokers.is_empty() { 0 } else { out.pick(brokers.len() as u32) };
        BrokerList { brokers, offset, index: 0, epoch: 0 }
    }

    fn len(&self) -> u32 {
        self.brokers.len() as u32
    }

    /// The next broker of this partition; `None` when all were handed out.
    fn next(&mut self, epoch: u32) -> Option<NodeId> {
        if self.brokers.is_empty() {
            return None;
        }
        if self.epoch != epoch {
            self.epoch = epoch;
            self.index = 0;
            self.offset = (self.offset + 1) % self.len();
        }
        if self.index >= self.len() {
            return None;
        }
        let broker = self.brokers[((self.index + self.offset) % self.len()) as usize];
        self.index += 1;
        Some(broker)
    }
}

/// `Collections.shuffle`.
fn shuffle<T>(list: &mut [T], out: &mut Out) {
    for length in (2..=list.len()).rev() {
        list.swap(length - 1, out.pick(length as u32) as usize);
    }
}
