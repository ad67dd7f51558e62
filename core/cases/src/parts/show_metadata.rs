//! The output of `show metadata`. Its first line says whose copy follows.

use super::cluster::{health, is_wanted};
use crate::command::show_broker;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use alloc::{format, vec};
use kraftscope_protocol::id::{NodeId, TopicPartition};
use kraftscope_protocol::process::{Broker, Process};
use kraftscope_protocol::record::MetadataRecord;
use kraftscope_protocol::sort::Order;
use kraftscope_protocol::znode::Path;
use kraftscope_protocol::zookeeper::Database;
use kraftscope_simulator::sim::Sim;
use kraftscope_simulator::view::records::{self, Field, MetadataLog};
use kraftscope_simulator::view::show_path;
use kraftscope_simulator::world::Slot;

/// Formats the metadata on the node that the first argument names. The default is the active controller's log, or
/// ZooKeeper's committed tree. Arguments that name partitions hide all other partitions.
pub(super) fn metadata(sim: &Sim, arguments: &[&str]) -> Result<String, String> {
    let names = sim.world().names();
    let is_node = |text: &&str| NodeId::parse(text).is_ok() || !text.contains('-');
    let name = arguments.first().copied().filter(is_node);
    let partitions = arguments.iter().skip(usize::from(name.is_some())).map(|text| names.partition(text));
    let wanted = &partitions.collect::<Result<Vec<_>, _>>()?;
    let lines = match (name, sim.world().ensemble()) {
        (Some(name), _) => of_server(sim, server(sim, name)?, wanted),
        (None, Some(ensemble)) => tree(sim, "zookeeper", ensemble.database(), wanted),
        (None, None) => {
            let slot = records::default_log_node(sim).and_then(|node| sim.world().slot(node));
            of_server(sim, slot.ok_or("the cluster has no controller")?, wanted)
        }
    };
    Ok(lines.join("\n"))
}

fn server<'a>(sim: &'a Sim, name: &str) -> Result<&'a Slot, String> {
    let node = if name == "controller" { sim.world().active_controller() } else { NodeId::parse(name).ok() };
    let problem = match node.and_then(|node| sim.world().slot(node)) {
        Some(slot) if !slot.id.is_client() => return Ok(slot),
        Some(slot) => format!("{} is a client, and does not store the cluster's metadata", slot.id),
        None if name == "controller" => String::from("no controller is active"),
        None => format!("unknown node '{name}'"),
    };
    let servers = sim.world().slots.iter().filter(|slot| !slot.id.is_client());
    let servers: Vec<String> = servers.map(|slot| slot.id.to_string()).collect();
    Err(format!("{problem}: expected one of {}", servers.join(", ")))
}

fn of_server(sim: &Sim, slot: &Slot, wanted: &[TopicPartition]) -> Vec<String> {
    let role = if sim.world().active_controller() == Some(slot.id) { " active" } else { "" };
    let title = format!("{} {}{role}", slot.id, health(slot.health));
    if let Some(replica) = MetadataLog::of(sim, slot.id) {
        return log(sim, &title, replica, wanted);
    }
    if let Some(Process::ZooKeeper(server)) = &slot.process {
        return tree(sim, &title, server.database(), wanted);
    }
    match slot.process.as_ref().and_then(Process::broker) {
        Some(broker) => cache(sim, &title, broker, wanted),
        // Both the tree and the cache are kept in memory.
        None => vec![title],
    }
}

fn log(sim: &Sim, title: &str, replica: MetadataLog<'_>, wanted: &[TopicPartition]) -> Vec<String> {
    let names = replica.names(sim);
    let release = sim.world().genesis.settings.release;
    let record = |record: &MetadataRecord, fields: &[Field]| {
        format!("{} {}", records::record_type_in(release, record), records::json_object(fields))
    };
    let is_shown = |record: &MetadataRecord| match *record {
        MetadataRecord::Partition { partition, .. } | MetadataRecord::PartitionChange { partition, .. } => {
            is_wanted(partition, wanted)
        }
        _ => true,
    };
    let start = replica.disk.log.start();
    let hw = replica.committed.map_or(String::from("unknown"), |hw| hw.to_string());
    let applied = replica.applied.map(|offset| format!(" applied={offset}")).unwrap_or_default();
    let mut lines = vec![format!("{title} start={start} end={} hw={hw}{applied}", replica.disk.log.end())];
    if start.0 > 0
        && let Some(snapshot) = replica.disk.snapshots.iter().find(|snapshot| snapshot.id.end >= start)
    {
        lines.push(format!("snapshot end={} epoch={}", snapshot.id.end, snapshot.id.epoch));
        for (index, body) in snapshot.records.iter().enumerate().filter(|(_, body)| is_shown(body)) {
            let fields =
                records::record_fields_after(sim, &names, body, &mut snapshot.records[..index].iter().rev());
            lines.push(format!("snapshot {}", record(body, &fields)));
        }
    }
    for (offset, entry) in replica.changes().filter(|(_, entry)| is_shown(&entry.body)) {
        let fields = replica.fields(sim, &names, offset).unwrap_or_default();
        let state = if replica.committed.is_some_and(|hw| offset >= hw) { " above-hw" } else { "" };
        lines.push(format!("{offset} epoch={}{state} {}", entry.epoch, record(&entry.body, &fields)));
    }
    lines
}

fn tree(sim: &Sim, title: &str, database: &Database, wanted: &[TopicPartition]) -> Vec<String> {
    let names = sim.world().names();
    let mut lines = Vec::new();
    for (path, znode) in database.tree().iter() {
        let is_hidden = matches!(path, Path::PartitionState(partition) if !is_wanted(partition, wanted));
        if is_hidden || !records::has_znode(sim.world().genesis.settings.release, path, &znode.data) {
            continue;
        }
        let owner = database.sessions().get(&znode.stat.ephemeral_owner);
        let owner = owner.map(|session| format!(" ephemeral={}", session.client)).unwrap_or_default();
        let value = records::znode_value(sim, path, &znode.data);
        let line = format!("{} version={}{owner} {value}", show_path(path, &names), znode.stat.version);
        lines.push(line.trim_end().to_string());
    }
    lines.order();
    lines.insert(0, format!("{title} zxid={}", database.zxid()));
    lines
}

/// A ZooKeeper-mode broker has no copy of the tree, only what the controller sent in UpdateMetadata.
fn cache(sim: &Sim, title: &str, broker: &Broker, wanted: &[TopicPartition]) -> Vec<String> {
    let names = sim.world().names();
    let mut lines = vec![format!("{title} metadata-cache")];
    for (id, partition) in broker.image.partitions.iter().filter(|(id, _)| is_wanted(**id, wanted)) {
        lines.push(format!(
            "{} replicas={} isr={} leader={} leader-epoch={}",
            names.show(*id),
            partition.replicas,
            partition.isr,
            show_broker(partition.leader),
            partition.leader_epoch
        ));
    }
    lines
}
