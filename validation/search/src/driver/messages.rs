//! Faults that drop, duplicate or delay individual messages (F11, F12, F18).

use super::Driver;
use crate::fault::Fault;
use crate::script::{Act, PacketAct, PacketRef};
use kraftscope_core::id::NodeId;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::Span;
use kraftscope_core::wire::Api;

const MESSAGE_FAULTS: [Fault; 5] =
    [Fault::Loss, Fault::ResponseLoss, Fault::Duplicate, Fault::Delay, Fault::StaleControl];

/// Whether this API carries leader and ISR information between the controller and the brokers.
fn is_control(api: Api) -> bool {
    matches!(
        api,
        Api::AlterPartition
            | Api::BrokerRegistration
            | Api::BrokerHeartbeat
            | Api::BeginQuorumEpoch
            | Api::EndQuorumEpoch
            | Api::Vote
            | Api::LeaderAndIsr
            | Api::StopReplica
    )
}

impl Driver {
    /// Chooses how many messages pass before the next message fault.
    pub(super) fn plan_message(&mut self, sim: &Sim) {
        let any = self.present.iter().any(|(fault, _)| MESSAGE_FAULTS.contains(fault));
        self.next_message = if self.faults_active && any {
            let gap = 2 * 1_000_000 / self.plan.messages.max(1);
            sim.messages() + 1 + u64::from(self.rng.below(gap))
        } else {
            u64::MAX
        };
    }

    /// Injects a fault into a message from this step.
    pub(super) fn disturb_message(&mut self, sim: &Sim, step: &Step, acts: &mut Vec<Act>) {
        self.plan_message(sim);
        let kinds: Vec<(Fault, u32)> =
            self.present.iter().copied().filter(|(fault, _)| MESSAGE_FAULTS.contains(fault)).collect();
        let Some(fault) = self.rng.weighted(&kinds) else { return };
        let sent = sim.queue().packets().filter(|(_, _, packet)| packet.cause == step.event);
        let sent: Vec<PacketRef> =
            sent.map(|(_, _, packet)| PacketRef::of(packet)).filter(|packet| fits(fault, packet)).collect();
        self.disturb(fault, &sent, acts);
    }

    /// Injects a fault into an in-flight message, preferring the messages of `near`.
    pub(super) fn message_fault(
        &mut self,
        fault: Fault,
        near: Option<NodeId>,
        sim: &Sim,
        acts: &mut Vec<Act>,
    ) {
        let all: Vec<PacketRef> = sim
            .queue()
            .packets()
            .map(|(_, _, packet)| PacketRef::of(packet))
            .filter(|packet| fits(fault, packet))
            .collect();
        let of_near: Vec<PacketRef> = all
            .iter()
            .copied()
            .filter(|packet| near.is_some_and(|node| packet.from == node || packet.to == node))
            .collect();
        self.disturb(fault, if of_near.is_empty() { &all } else { &of_near }, acts);
    }

    fn disturb(&mut self, fault: Fault, among: &[PacketRef], acts: &mut Vec<Act>) {
        let Some(packet) = self.rng.pick(among) else { return };
        let late = PacketAct::Delay(self.rng.outage());
        let what = match fault {
            Fault::Loss | Fault::ResponseLoss => PacketAct::Drop,
            Fault::Duplicate => PacketAct::Duplicate,
            Fault::StaleControl if self.rng.percent(50) => PacketAct::Duplicate,
            _ => late,
        };
        acts.push(Act::Packet(packet, what));
        // Delay one of the two copies so that it arrives after the state has changed.
        if what == PacketAct::Duplicate && self.rng.percent(70) {
            let by = self.rng.span(Span::millis(5), Span::secs(5));
            acts.push(Act::Packet(packet, PacketAct::Delay(by)));
        }
    }
}

fn fits(fault: Fault, packet: &PacketRef) -> bool {
    let api = Api::from_name(packet.api);
    match fault {
        _ if api == Some(Api::Disconnect) => false,
        Fault::ResponseLoss => !packet.request,
        Fault::StaleControl => api.is_some_and(is_control),
        // The coordinator sends a new assignment only once, in response to the first request that arrives
        // (`GroupMetadataManager.consumerGroupHeartbeat`). This relies on TCP never duplicating a request, and on the
        // client resending its full state after a missed response. UpdateMetadata relies on TCP too: the controller
        // sends one at a time, and a broker applies whichever arrives last (`ZkMetadataCache.updateMetadata`).
        Fault::Duplicate => !matches!(api, Some(Api::ConsumerGroupHeartbeat | Api::UpdateMetadata)),
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::time::Time;

    /// Source: `GroupMetadataManager.consumerGroupHeartbeat` only sends the assignment when it has changed.
    /// `ZkMetadataCache.updateMetadata` lets an older cluster state overwrite a newer one.
    #[test]
    fn messages_that_rely_on_tcp_are_never_duplicated() {
        let from = NodeId::consumer(1);
        let to = NodeId::broker(1);
        let packet =
            |api: Api| PacketRef { from, to, api: api.name(), request: true, sent_at: Time::ZERO, nth: 0 };
        assert!(fits(Fault::Duplicate, &packet(Api::JoinGroup)));
        assert!(fits(Fault::Loss, &packet(Api::ConsumerGroupHeartbeat)));
        assert!(!fits(Fault::Duplicate, &packet(Api::ConsumerGroupHeartbeat)));
        assert!(fits(Fault::Loss, &packet(Api::UpdateMetadata)));
        assert!(!fits(Fault::Duplicate, &packet(Api::UpdateMetadata)));
        assert!(fits(Fault::Duplicate, &packet(Api::LeaderAndIsr)));
    }
}
