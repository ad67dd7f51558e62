//! Applies limits and per-node settings to processes, and breaks or replaces single disks and the object store.

use super::Sim;
use crate::world::limits::Limit;
use crate::world::load::time_for;
use crate::world::step::{NotEnabled, Step};
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::{NodeId, NodeKind, Text};
use kraftscope_protocol::node::Loss;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::replication::tiered::StoreCondition;
use kraftscope_protocol::time::Span;

impl Sim {
    /// The settings that this node would start with now.
    pub fn settings_of(&self, node: NodeId) -> Settings {
        self.world.machines.configs.applied(node, self.world.genesis.process_settings())
    }

    pub(super) fn set_limit(
        &mut self,
        node: NodeId,
        limit: Limit,
        value: u64,
        step: &mut Step,
    ) -> Result<(), NotEnabled> {
        if self.world.slot(node).is_none() || !limit.applies_to(node.kind()) {
            return Err(NotEnabled::NoSuchNode);
        }
        self.world.machines.configs.set_limit(node, limit, value);
        self.install_limits(node);
        let text = |text: &str| Text::new(text).expect("a short text");
        step.notes.push(Note::LimitSet { node, limit: text(limit.name()), value: text(&limit.show(value)) });
        Ok(())
    }

    /// Passes on the limits that the node enforces itself: its log directories and throttled partitions, or its
    /// application's speed.
    pub(super) fn install_limits(&mut self, node: NodeId) {
        let limit = |limit| self.world.machines.configs.limit(node, limit);
        let dirs = limit(Limit::LogDirs);
        let size = limit(Limit::DiskSize);
        let record_time = limit(Limit::RecordTime);
        let throttled = self.world.machines.configs.throttled_partitions(node);
        let Some(slot) = self.world.slot_mut(node) else { return };
        slot.logs_mut().set_dirs(dirs.unwrap_or(1) as u8, size);
        match &mut slot.process {
            Some(Process::Consumer(consumer)) => consumer.pace.record_time = Span(record_time.unwrap_or(0)),
            Some(Process::Broker(broker)) => broker.replicas.set_throttled_partitions(throttled),
            _ => {}
        }
    }

    pub(super) fn set_setting(
        &mut self,
        node: NodeId,
        key: Text,
        value: Text,
        step: &mut Step,
    ) -> Result<(), NotEnabled> {
        self.must_exist(node)?;
        self.world.machines.configs.set(node, key, value);
        let settings = self.settings_of(node);
        let throttled = self.world.machines.configs.throttled_partitions(node);
        if let Some(Process::Broker(broker)) =
            self.world.slot_mut(node).and_then(|slot| slot.process.as_mut())
        {
            broker.replicas.set_throttles(&settings);
            broker.replicas.set_transfer_limits(&settings);
            broker.replicas.set_throttled_partitions(throttled);
        }
        step.notes.push(Note::SettingChanged { node, key, value });
        Ok(())
    }

    pub(super) fn set_object_store(&mut self, condition: StoreCondition, step: &mut Step) {
        self.world.remote.iter_mut().for_each(|tier| tier.condition = condition);
        step.notes.push(match condition {
            StoreCondition::Up => Note::ObjectStoreRecovered,
            StoreCondition::Slow(latency) => Note::ObjectStoreSlowed { latency },
            StoreCondition::Down => Note::ObjectStoreFailed,
            StoreCondition::Hanging => Note::UploadsHang,
        });
    }

    /// How long this node needs to recover its logs before it starts, and their number.
    pub fn recovery(&self, node: NodeId) -> Option<(Span, u32)> {
        let speed = self.world.machines.configs.limit(node, Limit::RecoverySpeed)?;
        let disk = &self.world.slot(node)?.disk;
        let bytes = disk.replicas.bytes_to_recover();
        (disk.clean_shutdown_epoch.is_none() && bytes > 0)
            .then(|| (time_for(bytes, speed), disk.replicas.replicas.len() as u32))
    }

    fn must_have_dir(&mut self, node: NodeId, dir: u8) -> Result<(), NotEnabled> {
        self.must_exist(node)?;
        self.install_limits(node);
        let dirs = self.world.slot(node).map_or(0, |slot| slot.logs().dirs.len().max(1));
        if node.kind() == NodeKind::Broker && usize::from(dir) < dirs {
            Ok(())
        } else {
            Err(NotEnabled::NoSuchLogDir)
        }
    }

    pub(super) fn fail_disk(&mut self, node: NodeId, dir: u8, step: &mut Step) -> Result<(), NotEnabled> {
        self.must_have_dir(node, dir)?;
        self.world.slot_mut(node).into_iter().for_each(|slot| slot.logs_mut().break_dir(dir));
        step.node = Some(node);
        step.notes.push(Note::DiskBroke { node, dir: dir + 1 });
        Ok(())
    }

    /// Kills the broker and replaces the disk under one of its directories, other than the first.
    pub(super) fn replace_dir(&mut self, node: NodeId, dir: u8, step: &mut Step) -> Result<(), NotEnabled> {
        self.must_have_dir(node, if dir == 0 { u8::MAX } else { dir })?;
        if self.world.process(node).is_some() {
            self.crash(node, Loss::Nothing, step)?;
        }
        if let Some(slot) = self.world.slot_mut(node) {
            slot.disk.replicas.replace_dir(dir);
            slot.disk.clean_shutdown_epoch = None;
        }
        step.node = Some(node);
        step.notes.push(Note::LogDirReplaced { node, dir: dir + 1 });
        Ok(())
    }
}
