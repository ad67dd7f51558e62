//! Random interleavings of everything that can happen to three replicas, with a minimal controller.
//!
//! After every step, nothing has panicked, the logs are well formed (L1 to L3), and, unless something unclean has
//! happened, no committed record is lost or changed (K6, S4, S5, S7 for the leader). These runs found two holes in
//! Kafka itself, which are closed here (`features.repeated_metadata_ends_proposal`,
//! `features.leader_across_epochs_keeps_log_ends`); `metadata.rs` has a test for each.

use super::network::*;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{BrokerEpoch, LeaderEpoch, NodeId, NodeList, Offset};
use kraftscope_core::node::Loss;
use kraftscope_core::record::PartitionChange;
use kraftscope_core::rng::Rng;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{
    AlterPartitionRequest, AlterPartitionResponse, Envelope, ErrorCode, IsrAnswer, IsrProposal, Message,
};

/// The kinds of fault to inject.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Chaos {
    /// Crashes preserve the page cache, and leaders are elected from the ISR.
    Clean,
    /// Also injects power losses and unclean elections.
    Unclean,
}

struct Run {
    network: Network,
    rng: Rng,
    chaos: Chaos,
    /// Whether the network drops one in ten controller responses.
    lossy: bool,
    committed: Vec<(u32, u32)>,
}

impl Run {
    fn new(seed: u64, chaos: Chaos) -> Run {
        let mut rng = Rng::new(seed);
        let mut settings = Settings { min_insync_replicas: 1 + rng.below(2), ..Settings::default() };
        settings.features.repeated_metadata_ends_proposal = false;
        settings.features.leader_across_epochs_keeps_log_ends = false;
        let network = Network::with(settings, &[1, 2, 3], &[1, 2, 3], &[1, 2, 3]);
        Run { network, rng, chaos, lossy: true, committed: Vec::new() }
    }

    fn any_broker(&mut self) -> NodeId {
        NodeId::broker(1 + self.rng.below(3) as u16)
    }

    fn step(&mut self) {
        match self.rng.below(100) {
            0..50 => self.deliver_one(),
            50..52 => {
                let index = self.rng.below(self.network.in_flight_count() as u32) as usize;
                self.network.pick_up(index);
            }
            52..70 => self.produce(),
            70..76 => self.answer_proposals(),
            76..84 => {
                let broker = self.any_broker();
                if self.network.brokers.contains_key(&broker) {
                    self.network.publish_to(broker);
                }
            }
            84..93 => {
                let span = Span::millis(1 << self.rng.below(15));
                self.network.wait(span);
            }
            93..96 => self.crash(),
            96..99 => self.restart(),
            _ => self.elect_anybody(),
        }
        self.check();
    }

    fn deliver_one(&mut self) {
        let index = self.rng.below(self.network.in_flight_count() as u32) as usize;
        let Some(envelope) = self.network.pick_up(index) else { return };
        let again = self.rng.below(20) == 0;
        let copy = envelope.clone();
        self.network.deliver(envelope);
        if again {
            self.network.deliver(copy);
        }
    }

    fn produce(&mut self) {
        let broker = self.any_broker();
        if self.network.brokers.contains_key(&broker) {
            let acks = [Acks::Zero, Acks::One, Acks::All][self.rng.below(3) as usize];
            let count = 1 + self.rng.below(3);
            self.network.produce(broker, acks, count);
        }
        self.network.acks();
    }

    /// The controller's side of section 2.7.
    fn answer_proposals(&mut self) {
        for envelope in std::mem::take(&mut self.network.outside) {
            let Message::AlterPartitionRequest(request) = envelope.message else { continue };
            let partitions = vec![self.decide(&request, &request.partitions[0])];
            if self.rng.below(10) > 0 || !self.lossy {
                let response = AlterPartitionResponse { error: ErrorCode::None, partitions };
                let message = Message::AlterPartitionResponse(response);
                let to = envelope.from;
                let correlation = envelope.correlation;
                self.network.deliver(Envelope { from: CONTROLLER, to, correlation, message });
            }
        }
    }

    fn decide(&mut self, request: &AlterPartitionRequest, proposal: &IsrProposal) -> IsrAnswer {
        let now = self.network.image.partitions[&TP];
        let epoch_of = |id: NodeId| self.network.image.brokers[&id].broker_epoch;
        let is_eligible = |&(id, epoch): &(NodeId, Option<BrokerEpoch>)| {
            let broker = self.network.image.brokers[&id];
            !broker.fenced && epoch.is_none_or(|epoch| epoch == broker.broker_epoch)
        };
        let error = if request.broker_epoch != epoch_of(request.broker) {
            ErrorCode::StaleBrokerEpoch
        } else if proposal.leader_epoch < now.leader_epoch {
            ErrorCode::FencedLeaderEpoch
        } else if proposal.partition_epoch < now.partition_epoch {
            ErrorCode::InvalidUpdateVersion
        } else if !proposal.new_isr.iter().all(is_eligible) {
            ErrorCode::IneligibleReplica
        } else {
            let isr: NodeList = proposal.new_isr.iter().map(|&(id, _)| id).collect();
            self.network.decide(PartitionChange { isr: Some(isr), ..PartitionChange::default() });
            ErrorCode::None
        };
        let isr: Vec<u16> = self.network.image.partitions[&TP].isr.iter().map(|id| id.0).collect();
        self.network.isr_answer(error, &isr, self.network.image.partitions[&TP].partition_epoch.0)
    }

    /// A broker crashes and is fenced: it loses leadership, and leaves the ISR unless it is the last member.
    fn crash(&mut self) {
        let broker = self.any_broker();
        if !self.network.brokers.contains_key(&broker) {
            return;
        }
        let loss = match self.chaos {
            Chaos::Clean => Loss::Nothing,
            Chaos::Unclean => Loss::AtMost(self.rng.below(4)),
        };
        self.network.crash(broker, loss);
        self.network.image.brokers.get_mut(&broker).unwrap().fenced = true;
        let now = self.network.image.partitions[&TP];
        let rest = now.isr.without(broker);
        let isr = (!rest.is_empty() && rest != now.isr).then_some(rest);
        let leader = (now.leader == Some(broker)).then_some(rest.first());
        self.network.decide(PartitionChange { isr, leader, ..PartitionChange::default() });
    }

    fn restart(&mut self) {
        let down = self.network.down();
        if down.is_empty() {
            return;
        }
        let broker = down[self.rng.below(down.len() as u32) as usize];
        self.network.image.brokers.get_mut(&broker).unwrap().fenced = false;
        let now = self.network.image.partitions[&TP];
        if now.leader.is_none() && now.isr.contains(broker) {
            let leader = Some(Some(broker));
            self.network.decide(PartitionChange { leader, ..PartitionChange::default() });
        }
        self.network.restart(broker);
    }

    /// Runs a preferred election or, in unclean runs, elects any broker.
    fn elect_anybody(&mut self) {
        let broker = self.any_broker();
        let now = self.network.image.partitions[&TP];
        let alive = !self.network.image.brokers[&broker].fenced;
        if alive && now.isr.contains(broker) {
            let leader = Some(Some(broker));
            self.network.decide(PartitionChange { leader, ..PartitionChange::default() });
        } else if alive && self.chaos == Chaos::Unclean {
            let leader = Some(Some(broker));
            let isr = Some(NodeList::of(&[broker]));
            self.network.decide(PartitionChange { leader, isr, ..PartitionChange::default() });
        }
    }

    fn check(&mut self) {
        for broker in [B1, B2, B3] {
            self.check_log(broker);
        }
        if self.chaos == Chaos::Clean {
            for broker in self.network.brokers.keys().copied().collect::<Vec<_>>() {
                self.check_committed(broker);
            }
        }
    }

    /// L1 to L3.
    fn check_log(&self, broker: NodeId) {
        let epochs = self.network.log(broker);
        let lines = self.network.cache(broker);
        assert!(epochs.windows(2).all(|pair| pair[0].0 <= pair[1].0), "{broker}: {epochs:?}");
        let mut expected: Vec<(u32, u64)> = Vec::new();
        for (offset, (epoch, _)) in (0..).zip(&epochs) {
            if expected.last().is_none_or(|last| last.0 != *epoch) {
                expected.push((*epoch, offset));
            }
        }
        let written: Vec<_> = lines.iter().copied().filter(|line| line.1 < epochs.len() as u64).collect();
        assert_eq!(written, expected, "{broker}");
        assert!(lines.len() <= expected.len() + 1, "{broker}: {lines:?}");
        if let Some(manager) = self.network.brokers.get(&broker).map(|it| &it.manager) {
            assert!(manager.partitions()[&TP].hw <= self.network.disk(broker).leo());
        }
    }

    /// Checks that each leader's committed records extend those committed earlier, and that a new leader has all of
    /// them.
    fn check_committed(&mut self, broker: NodeId) {
        let state = self.network.partition(broker);
        let hw = state.hw.0 as usize;
        let leads = state.is_leader();
        let newest = state.leader_epoch == self.network.image.partitions[&TP].leader_epoch;
        let log = self.network.log(broker);
        if !leads {
            return;
        }
        let both = hw.min(self.committed.len());
        assert_eq!(log[..both], self.committed[..both], "{broker} changed a committed record");
        if newest {
            assert!(log.len() >= self.committed.len(), "{broker} leads without all committed records");
            assert_eq!(log[..self.committed.len()], self.committed[..], "{broker}");
        }
        if hw > self.committed.len() {
            self.committed = log[..hw].to_vec();
        }
    }

    /// Ends all faults: every broker restarts, the ISR is complete again and the logs match.
    fn heal(&mut self) {
        self.lossy = false;
        while !self.network.down().is_empty() {
            self.restart();
        }
        for _ in 0..40 {
            self.network.publish();
            self.network.advance(Span::millis(3_000));
            self.answer_proposals();
            self.check();
        }
        self.network.advance(Span::millis(3_000));
        let leader = self.network.image.partitions[&TP].leader.expect("all replicas are back");
        assert_eq!(self.network.image.partitions[&TP].isr.len(), 3);
        for broker in [B1, B2, B3] {
            assert_eq!(self.network.log(broker), self.network.log(leader));
            assert_eq!(Offset(self.network.hw(broker)), self.network.disk(leader).leo());
        }
        assert!(self.network.leader(leader).epoch_start <= self.network.disk(leader).leo());
        assert!(self.network.partition(leader).leader_epoch >= LeaderEpoch(0));
    }
}

fn run(seeds: std::ops::Range<u64>, chaos: Chaos) {
    for seed in test_support::sample_unless_ci(seeds, 50) {
        let mut run = Run::new(seed, chaos);
        (0..400).for_each(|_| run.step());
        run.heal();
    }
}

/// Source: KafkaReplication.tla WeakIsr and LeaderInIsr, KIP-101, KIP-497; Jepsen's "lost write".
#[test]
fn without_power_loss_and_unclean_elections_nothing_committed_is_lost() {
    run(0..400, Chaos::Clean);
}

/// Source: KIP-101 for the structure of the logs; their contents are not guaranteed.
#[test]
fn logs_stay_well_formed_and_converge_after_power_losses_and_unclean_elections() {
    run(1000..1400, Chaos::Unclean);
}
