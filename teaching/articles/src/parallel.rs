//! Spreads work over all cores.

use std::sync::atomic::{AtomicUsize, Ordering};

/// The results of `work` for all inputs, in no particular order.
pub(crate) fn map<T: Sync, R: Send>(inputs: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let taken = AtomicUsize::new(0);
    let next = || inputs.get(taken.fetch_add(1, Ordering::Relaxed));
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        let spawn = |_| scope.spawn(|| std::iter::from_fn(next).map(&work).collect::<Vec<_>>());
        let threads: Vec<_> = (0..cores).map(spawn).collect();
        let results = threads.into_iter().map(|thread| thread.join());
        results.flat_map(|own| own.unwrap_or_else(|panic| std::panic::resume_unwind(panic))).collect()
    })
}
