//! The experiments with clients that take more than an action: they need another cluster, or a later moment.

use super::experiment::Scope;
use super::{Model, Notice};
use crate::run::session::Session;
use kraftscope_core::beats::Subject;
use kraftscope_core::client::ConsumerSpec;
use kraftscope_core::config::{EnableIdempotence, OffsetReset, Settings};
use kraftscope_core::history::Replay;
use kraftscope_core::id::{NodeId, PacketId, StepId, Text};
use kraftscope_core::sim::action::Action;
use kraftscope_core::time::Span;
use kraftscope_core::view::ClusterView;
use kraftscope_core::wire::{Api, ErrorCode};

/// How many events ahead an acknowledgement is searched for: several seconds of a small cluster.
const MAX_EVENTS_AHEAD: u32 = 1500;
/// A healthy cluster answers a write within this time.
const MAX_WRITE_SPAN: Span = Span::millis(100);
/// The name of the group for consumers that have none.
const GROUP: &str = "readers";

impl Model {
    /// A producer reads this setting only when it starts.
    pub(super) fn set_idempotence(&mut self, is_on: bool) {
        let mut genesis = self.session.genesis().clone();
        // Unlike the default, an explicit `true` rules out weaker acks.
        let default = Settings::of(genesis.settings.release).enable_idempotence;
        genesis.settings.enable_idempotence =
            if default.is_on() == is_on { default } else { EnableIdempotence::Explicit(is_on) };
        let subject = self.subject();
        self.begin(genesis);
        if self.refusal().is_none() {
            self.show_scene(subject);
            let key = if is_on { "notice.idempotence.on" } else { "notice.idempotence.off" };
            self.notify(Notice::good(key, Vec::new()).with_way_back());
        }
    }

    /// Puts the consumers into a group, gives their topic a partition for each, and lets the last one join late.
    pub(super) fn add_consumer(&mut self) {
        let mut genesis = self.session.genesis().clone();
        let Some(first) = genesis.consumers.first().cloned() else { return };
        let Some(group) = first.group.or(Text::new(GROUP)) else { return };
        genesis.consumers.push(ConsumerSpec { instance: None, ..first.clone() });
        for consumer in &mut genesis.consumers {
            consumer.group.get_or_insert(group);
        }
        let count = genesis.consumers.len() as u16;
        if let Some(topic) = genesis.topics.iter_mut().find(|topic| first.topics.contains(&topic.name)) {
            topic.partitions = topic.partitions.max(count);
        }
        // Records without a key would stay on one partition for a whole batch.
        for producer in genesis.producers.iter_mut().filter(|producer| producer.keys == 0) {
            producer.keys = 6;
        }
        genesis.settings.auto_offset_reset = OffsetReset::Earliest;
        let newcomer = NodeId::consumer(count);
        let script = [
            &format!("until running {newcomer}"),
            &format!("crash {newcomer}"),
            "until ready",
            "run 10s",
            "baseline",
        ]
        .map(str::to_owned);
        match Session::new(genesis).and_then(|mut session| session.play(&script).map(|()| session)) {
            Ok(session) => self.show(session, "notice.new-run"),
            Err(error) => return self.notify(Notice::refusal(error)),
        }
        self.show_scene(Subject::Group(group));
        self.act(&[Action::Start(newcomer)]);
        self.player.playing = true;
        self.notify(
            Notice::good("notice.consumer-added", vec![("group", group.to_string())]).with_way_back(),
        );
    }

    /// Skips to the answer to a write that is about to be acknowledged. It would keep its old `acks`, and the user would
    /// take it for the first write with the new value.
    pub(super) fn finish_open_write(&mut self, producer: NodeId) {
        let is_waiting = |view: &ClusterView| {
            view.producers.iter().any(|it| it.id == producer && !it.in_flight.is_empty())
        };
        if self.scope() != Some(Scope::Free) || self.session.is_large() || !is_waiting(&self.session.view()) {
            return;
        }
        let limit = self.session.now() + MAX_WRITE_SPAN;
        let mut future = Replay::new(self.session.history().sim().clone());
        while future.advance_or_simulate(self.session.history()) && future.step().time <= limit {
            if future.step().node == Some(producer) && !is_waiting(&future.sim().view(0)) {
                self.session.seek(future.event());
                return self.follow();
            }
        }
    }

    pub(super) fn lose_acknowledgement(&mut self, producer: NodeId) {
        self.close_menu();
        let Some((event, response)) = self.next_acknowledgement(producer) else {
            let args = vec![("node", self.words(|words| words.node(producer)))];
            return self.notify(Notice::good("notice.no-acknowledgement", args));
        };
        self.session.seek(event);
        self.follow();
        self.act(&[Action::Drop(response)]);
    }

    /// The first event from the cursor on after which an acknowledgement is on its way to this producer.
    fn next_acknowledgement(&self, producer: NodeId) -> Option<(StepId, PacketId)> {
        let mut future = self.session.history().clone();
        for _ in 0..MAX_EVENTS_AHEAD {
            let flights = future.sim().view(0).flights;
            let mut responses =
                flights.iter().filter(|it| it.to == producer && it.api == Api::Produce.name());
            if let Some(response) =
                responses.find(|it| it.error == ErrorCode::None && !it.lost && !it.blocked)
            {
                return Some((future.event(), response.id));
            }
            future.step()?;
        }
        None
    }
}
