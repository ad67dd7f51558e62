//! Removes the inputs that a difference does not need.

use crate::comparison::Comparison;
use crate::difference::Difference;
use crate::oracle::Oracle;
use anyhow::Result;

/// The number of times that one difference may be replayed.
const MAX_REPLAYS: u32 = 1500;

/// Removes ever shorter runs of inputs for as long as the symptom stays. Both sides replay each attempt, so the result
/// still has Kafka's own output.
///
/// # Errors
/// Fails if the JVM does.
pub fn shrink(oracle: &mut Oracle, mut best: Difference) -> Result<Difference> {
    let symptom = best.symptom();
    let mut comparison = Comparison::new(best.component, &best.setup)?;
    let mut length = best.agreed.len().div_ceil(2);
    let mut replays = 0;
    while length > 0 {
        let before = best.agreed.len();
        let mut end = before;
        while end > 0 && replays < MAX_REPLAYS {
            let start = end.saturating_sub(length);
            let mut inputs = best.inputs();
            inputs.drain(start..end);
            replays += 1;
            let found = comparison.compare(oracle.replay(best.component, &inputs)?);
            if let Some(shorter) = found.filter(|candidate| candidate.symptom() == symptom) {
                best = shorter;
            }
            end = start.min(best.agreed.len());
        }
        if length > 1 || best.agreed.len() == before {
            length /= 2;
        }
    }
    Ok(best)
}
