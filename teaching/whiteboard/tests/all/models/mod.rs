//! Abstract models that take random legal steps. They share no code with the planner or the protocol.

pub(crate) mod partition;
pub(crate) mod raft;

use kraftscope_core::rng::Rng;

/// A state that a model has reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct State {
    pub(crate) logs: Vec<Vec<u32>>,
    pub(crate) down: Vec<bool>,
    pub(crate) out: Vec<bool>,
    pub(crate) leader: Option<usize>,
    /// The high watermark of a running leader.
    pub(crate) hw: Option<usize>,
    /// `None` for Raft.
    pub(crate) min_isr: Option<usize>,
}

impl State {
    pub(crate) fn text(&self) -> String {
        let mut text =
            self.min_isr.map_or("raft".into(), |min| format!("partition / min.insync.replicas {min}"));
        for (row, log) in self.logs.iter().enumerate() {
            text += if log.is_empty() { " / -" } else { " /" };
            text.extend(log.iter().map(|epoch| format!(" e{epoch}")));
            let flags =
                [(self.leader == Some(row), " leader"), (self.out[row], " out"), (self.down[row], " down")];
            text.extend(flags.into_iter().filter_map(|(is_set, flag)| is_set.then_some(flag)));
        }
        text.extend(self.hw.map(|hw| format!(" / high-watermark {hw}")));
        text
    }

    pub(crate) fn epochs(&self) -> usize {
        self.logs.iter().flatten().collect::<std::collections::BTreeSet<_>>().len()
    }

    pub(crate) fn records(&self) -> usize {
        self.logs.iter().map(Vec::len).max().unwrap_or(0)
    }
}

/// Takes up to 200 steps, and returns the last state that is within the whiteboard's limits.
fn walk(rng: &mut Rng, mut step: impl FnMut(&mut Rng) -> State) -> State {
    let states = (0..10 + below(rng, 190)).map(|_| step(rng));
    states.take_while(|state| state.epochs() <= 8 && state.records() <= 16).last().expect("one step fits")
}

fn below(rng: &mut Rng, count: usize) -> usize {
    rng.below(count as u32) as usize
}

fn common(a: &[u32], b: &[u32]) -> usize {
    (0..a.len()).find(|&offset| a.get(offset) != b.get(offset)).unwrap_or(a.len())
}
