//! The replicas of one broker. The caller acts as the other brokers, the controller and the clients.

use super::Clock;
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::metadata::image::Image;
use kraftscope_protocol::node::{Effect, Out};
use kraftscope_protocol::replication::{Ctx, ReplicaDisk, ReplicaManager};
use kraftscope_protocol::time::Time;

/// A replica manager, whose timers expire at the end of their range.
#[derive(Debug)]
pub struct BrokerHarness {
    /// The replica manager.
    pub manager: ReplicaManager,
    /// The metadata that the broker has replayed.
    pub image: Image,
    /// Its time and timers.
    pub clock: Clock,
}

impl BrokerHarness {
    /// A broker that has not booted, and has replayed no metadata.
    pub fn new(me: NodeId, settings: Settings, disk: ReplicaDisk, now: Time) -> BrokerHarness {
        let manager = ReplicaManager::new(me, Arc::new(settings), disk);
        BrokerHarness { manager, image: Image::default(), clock: Clock::new(now) }
    }

    /// Calls any method of the replica manager, arms its timers, and returns its effects.
    pub fn input(
        &mut self,
        ctx: Ctx,
        input: impl FnOnce(&mut ReplicaManager, Time, &Image, Ctx, &mut Out),
    ) -> Vec<Effect> {
        let mut out = Out::new(7);
        input(&mut self.manager, self.clock.now, &self.image, ctx, &mut out);
        out.effects.iter().for_each(|effect| self.clock.apply(effect, Clock::LATEST));
        out.effects
    }
}
