//! The output of `show disks`.

use super::group_text::list;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::id::NodeKind;
use kraftscope_simulator::sim::Sim;
use kraftscope_simulator::world::words::Names;

/// Formats one line per log directory.
pub(super) fn disks(sim: &Sim, names: &Names) -> String {
    let mut lines = Vec::new();
    for slot in sim.world().of_kind(NodeKind::Broker) {
        let disk = slot.logs();
        for index in 0..disk.dirs.len().max(1) as u8 {
            let dir = disk.dirs.get(usize::from(index)).copied().unwrap_or_default();
            let size = dir.size.map(|size| format!(" size={size}")).unwrap_or_default();
            let states =
                [(" broken", dir.broken), (" full", dir.filled.is_some()), (" offline", dir.offline)];
            let state: String = states.into_iter().filter(|state| state.1).map(|state| state.0).collect();
            let logs: Vec<_> = disk.logs_in(index).map(|(id, _)| id).collect();
            let used = disk.used(index);
            let logs = list(names, &logs);
            lines.push(format!("{} dir={} used={used}{size}{state} logs={logs}", slot.id, index + 1));
        }
    }
    lines.join("\n")
}
