//! The limits on this process's memory: those of `ulimit`, of its container, and of the machine.

use std::fs::read_to_string;
use std::path::Path;
use std::sync::LazyLock;

/// Each limit's row in `/proc/self/limits`, the row in `/proc/self/status` that it applies to, and its shell command.
const ULIMITS: [(&str, &str, &str); 2] =
    [("Max address space", "VmSize:", "ulimit -v"), ("Max data size", "VmData:", "ulimit -d")];
/// For versions 2 and 1 of control groups: the controller in `/proc/self/cgroup`, its folder, and the limit's file.
const CONTROL_GROUPS: [(&str, &str, &str); 2] = [
    ("::/", "/sys/fs/cgroup", "memory.max"),
    (":memory:/", "/sys/fs/cgroup/memory", "memory.limit_in_bytes"),
];
/// The row in `/proc/self/status` with the memory that the process occupies.
const RESIDENT: &str = "VmRSS:";

/// A limit on the memory of this process.
pub(super) struct Limit {
    pub(super) bytes: u64,
    usage_row: &'static str,
    /// What sets it, for the user.
    source: &'static str,
}

impl Limit {
    /// The bytes that count towards it now.
    pub(super) fn used(&self) -> Option<u64> {
        Some(number_after(&read_to_string("/proc/self/status").ok()?, self.usage_row)? * 1024)
    }

    /// Ends the process with an error.
    pub(super) fn refuse(&self, needed: &str) -> ! {
        errln!(
            "kraftscope: this process is limited to {} MB of memory ({}), and the run needs {needed}; \
             use a shorter time, fewer records or fewer clients, or allow more memory",
            self.bytes / 1_000_000,
            self.source
        );
        std::process::exit(1);
    }
}

/// The limits at the time of the first call, lowest first.
pub(super) fn limits() -> &'static [Limit] {
    static LIMITS: LazyLock<Vec<Limit>> = LazyLock::new(|| {
        let table = read_to_string("/proc/self/limits").unwrap_or_default();
        let ulimit =
            |(row, usage_row, source)| Some(Limit { bytes: number_after(&table, row)?, usage_row, source });
        let physical =
            [(container_bytes(), "its container's limit"), (available_bytes(), "what this machine has free")];
        let resident =
            |(bytes, source): (Option<u64>, _)| Some(Limit { bytes: bytes?, usage_row: RESIDENT, source });
        let mut all = Vec::from_iter(ULIMITS.into_iter().filter_map(ulimit));
        all.extend(physical.into_iter().filter_map(resident));
        all.sort_by_key(|limit| limit.bytes);
        all
    });
    &LIMITS
}

/// The lowest limit of this process's control group and of those above it.
fn container_bytes() -> Option<u64> {
    let groups = read_to_string("/proc/self/cgroup").ok()?;
    let lowest = |(controller, root, file): (&str, &str, &str)| {
        let (_, group) = groups.lines().find_map(|line| line.split_once(controller))?;
        let read = |group: &Path| read_to_string(Path::new(root).join(group).join(file)).ok();
        Path::new(group).ancestors().filter_map(|group| read(group)?.trim().parse::<u64>().ok()).min()
    };
    CONTROL_GROUPS.into_iter().filter_map(lowest).min()
}

fn available_bytes() -> Option<u64> {
    let table = read_to_string("/proc/meminfo").ok()?;
    Some((number_after(&table, "MemAvailable:")? + number_after(&table, "SwapFree:")?) * 1024)
}

/// The first value in a row of a table. `None` if it is not a number, such as `unlimited`.
fn number_after(table: &str, row: &str) -> Option<u64> {
    table.lines().find_map(|line| line.strip_prefix(row))?.split_whitespace().next()?.parse().ok()
}
