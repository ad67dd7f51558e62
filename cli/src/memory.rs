//! Refuses a run that does not fit into the memory limit of the process, before an allocation fails and aborts it.
//!
//! The limits are those of `ulimit -v` and `ulimit -d`, which only Linux reports in `/proc`. Elsewhere, and without a
//! limit, this module does nothing.

use kraftscope_core::time::Time;
use std::fs::read_to_string;
use std::sync::OnceLock;
use std::time::Duration;

/// Each limit's row in `/proc/self/limits`, the row in `/proc/self/status` that it applies to, and its shell command.
const KINDS: [(&str, &str, &str); 2] =
    [("Max address space", "VmSize:", "ulimit -v"), ("Max data size", "VmData:", "ulimit -d")];
/// How often the watching thread measures the memory in use.
const INTERVAL: Duration = Duration::from_millis(2);
/// The least memory that is kept free, under a small limit.
const MIN_RESERVE_BYTES: u64 = 16_000_000;
/// A forecast needs a growth of this fraction of the limit.
const SAMPLE_DIVISOR: u64 = 16;
/// A forecast refuses a run only if it needs this many times the limit.
const FORECAST_MARGIN: u64 = 2;

/// The part of a limit that is kept free, for what a run allocates between two measurements.
#[derive(Clone, Copy)]
pub(crate) enum Reserve {
    /// A run grows in small pieces.
    Small,
    /// An account has one list with the wait of every batch, and that list doubles at once.
    Large,
}

/// A limit on the memory of this process.
#[derive(Clone, Copy)]
struct Limit {
    bytes: u64,
    usage_row: &'static str,
    command: &'static str,
}

/// Extrapolates the growth of a run while nothing disturbs it, so that a hopeless run is refused early.
#[derive(Default)]
pub(crate) struct Forecast {
    /// The end of the undisturbed stretch that is being measured.
    until: Option<Time>,
    /// The time and the bytes in use at the start of the current sample.
    start: Option<(Time, u64)>,
    /// Whether the previous sample of this stretch was hopeless too.
    was_hopeless: bool,
}

/// Starts a thread that ends the process with an error shortly before it reaches a limit.
pub(crate) fn watch(reserve: Reserve) {
    if limits().is_empty() {
        return;
    }
    // The command can still do its work if the system has no thread to spare.
    let _ = std::thread::Builder::new().spawn(move || {
        loop {
            std::thread::sleep(INTERVAL);
            if let Some(limit) = limits().iter().find(|limit| limit.is_near(reserve)) {
                limit.refuse("more");
            }
        }
    });
}

impl Forecast {
    /// Measures a run that has reached `now`, and will continue undisturbed `until` that time. Ends the process with
    /// an error if two samples in a row show that it cannot get there.
    pub(crate) fn observe(&mut self, now: Time, until: Option<Time>) {
        let Some(limit) = limits().iter().min_by_key(|limit| limit.bytes) else { return };
        if until != self.until {
            *self = Forecast { until, ..Forecast::default() };
        }
        let Some((until, used)) = until.zip(limit.used()) else { return };
        let (since, used_before) = *self.start.get_or_insert((now, used));
        let growth = used.saturating_sub(used_before);
        if growth < limit.bytes / SAMPLE_DIVISOR || now <= since {
            return;
        }
        let samples_left = until.since(now).0 / now.since(since).0;
        let needed = used.saturating_add(growth.saturating_mul(samples_left));
        let is_hopeless = needed / FORECAST_MARGIN > limit.bytes;
        if is_hopeless && self.was_hopeless {
            limit.refuse(&format!("about {} MB", needed / 1_000_000));
        }
        self.start = Some((now, used));
        self.was_hopeless = is_hopeless;
    }
}

impl Limit {
    fn used(&self) -> Option<u64> {
        let kibibytes = number_after(&read_to_string("/proc/self/status").ok()?, self.usage_row)?;
        Some(kibibytes * 1024)
    }

    fn is_near(&self, reserve: Reserve) -> bool {
        let free = match reserve {
            Reserve::Small => self.bytes / 64,
            Reserve::Large => self.bytes / 10,
        };
        self.used().is_some_and(|used| used + free.max(MIN_RESERVE_BYTES) > self.bytes)
    }

    fn refuse(&self, needed: &str) -> ! {
        errln!(
            "kraftscope: this process is limited to {} MB of memory ({}), and the run needs {needed}; \
             use a shorter time, fewer records or fewer clients, or raise the limit",
            self.bytes / 1_000_000,
            self.command
        );
        std::process::exit(1);
    }
}

fn limits() -> &'static [Limit] {
    static LIMITS: OnceLock<Vec<Limit>> = OnceLock::new();
    LIMITS.get_or_init(|| {
        let table = read_to_string("/proc/self/limits").unwrap_or_default();
        let limit =
            |(row, usage_row, command)| Some(Limit { bytes: number_after(&table, row)?, usage_row, command });
        KINDS.into_iter().filter_map(limit).collect()
    })
}

/// The first value in a row of a table. `None` if it is not a number, such as `unlimited`.
fn number_after(table: &str, row: &str) -> Option<u64> {
    table.lines().find_map(|line| line.strip_prefix(row))?.split_whitespace().next()?.parse().ok()
}
