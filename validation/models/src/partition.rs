//! The five partition models, as implementations of the explorer's `Model` trait.

use crate::explore::Model;
use crate::invariants::{STRONG, WEAK, strong_isr, weak_isr};
use crate::packed::Packed;
use crate::rules::{Action, Rules, apply, enabled, every_action};
use crate::spec::Size;

/// One of the five models at a given size. `R`, `L` and `E` are upper bounds on the size.
#[derive(Clone, Copy, Debug)]
pub struct Partition<const R: usize, const L: usize, const E: usize> {
    rules: Rules,
    size: Size,
}

/// Fits the sizes used in the published results.
pub type SmallPartition = Partition<3, 4, 4>;
/// Fits larger sizes that are still feasible to explore.
pub type MiddlePartition = Partition<5, 8, 8>;
/// Fits every size up to `Size::MAX`.
pub type LargePartition = Partition<8, 16, 15>;

impl<const R: usize, const L: usize, const E: usize> Partition<R, L, E> {
    /// Creates the model, or returns `None` if `size` does not fit in its state.
    pub fn new(rules: Rules, size: Size) -> Option<Self> {
        let fits = size.check().is_ok()
            && size.replicas as usize <= R
            && size.log as usize <= L
            && (size.max_epoch as usize) < E;
        fits.then_some(Self { rules, size })
    }
}

impl<const R: usize, const L: usize, const E: usize> Model for Partition<R, L, E> {
    type State = Packed<R, L, E>;
    type Action = Action;

    fn initial(&self) -> Self::State {
        Packed::initial(self.size)
    }

    #[inline]
    fn fingerprint(&self, state: &Self::State) -> u64 {
        state.fingerprint()
    }

    #[inline]
    fn successors(&self, state: &Self::State, mut visit: impl FnMut(Action, Self::State)) {
        every_action(state, |action| {
            if enabled(self.rules, state, action) {
                let mut successor = *state;
                apply(self.rules, &mut successor, action);
                visit(action, successor);
            }
        });
    }

    #[inline]
    fn broken(&self, state: &Self::State) -> u64 {
        u64::from(!weak_isr(state)) << WEAK | u64::from(!strong_isr(state)) << STRONG
    }
}
