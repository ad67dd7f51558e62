//! A partition with an ISR: partial fetches, lost responses, unclean elections and power failures.

use super::{State, below, common, walk};
use kraftscope_core::rng::Rng;

struct Model {
    state: State,
    epoch: u32,
    epoch_start: usize,
    /// Each replica's own high watermark.
    hws: Vec<usize>,
    /// Each follower's last fetch offset in this epoch.
    fetched: Vec<Option<usize>>,
    is_unclean: bool,
    loses_power: bool,
}

pub(crate) fn generate(seed: u64) -> State {
    let rng = &mut Rng::stream(seed, 1);
    let rows = 2 + below(rng, 4);
    let state = State {
        logs: vec![Vec::new(); rows],
        down: vec![false; rows],
        out: vec![false; rows],
        leader: Some(below(rng, rows)),
        hw: None,
        min_isr: Some([1, 1, 2, rows.min(3)][below(rng, 4)]),
    };
    let mut model = Model {
        state,
        epoch: 0,
        epoch_start: 0,
        hws: vec![0; rows],
        fetched: vec![None; rows],
        is_unclean: below(rng, 3) == 0,
        loses_power: below(rng, 3) == 0,
    };
    walk(rng, |rng| model.step(rng))
}

impl Model {
    fn step(&mut self, rng: &mut Rng) -> State {
        let row = below(rng, self.hws.len());
        match (below(rng, 40), self.running_leader()) {
            (0..8, Some(leader)) => self.state.logs[leader].push(self.epoch),
            (8..28, Some(leader)) if row != leader && !self.state.down[row] => {
                self.fetch(row, leader, below(rng, 8))
            }
            (28..35, _) => self.elect(row),
            (35, _) if !self.state.down[row] => {
                self.state.down[row] = true;
                let end = self.state.logs[row].len().saturating_sub(if self.loses_power {
                    below(rng, 3)
                } else {
                    0
                });
                self.truncate(row, end);
            }
            (36, _) if self.state.leader != Some(row) || self.state.down[row] => self.fence(row),
            (37.., _) if self.state.down[row] => self.restart(row),
            _ => {}
        }
        self.advance_hw();
        State { hw: self.running_leader().map(|leader| self.hws[leader]), ..self.state.clone() }
    }

    fn running_leader(&self) -> Option<usize> {
        self.state.leader.filter(|&leader| !self.state.down[leader])
    }

    fn isr(&self) -> Vec<usize> {
        (0..self.hws.len()).filter(|&row| !self.state.out[row]).collect()
    }

    /// The response has at most `max` records. With 0, it is lost.
    fn fetch(&mut self, row: usize, leader: usize, max: usize) {
        let log = self.state.logs[leader].clone();
        let offset = common(&self.state.logs[row], &log);
        if offset < self.state.logs[row].len() {
            return self.truncate(row, offset);
        }
        self.fetched[row] = Some(offset);
        self.state.out[row] &= offset < self.hws[leader].max(self.epoch_start);
        if max > 0 {
            self.state.logs[row].extend(log[offset..].iter().take(max));
            self.hws[row] = self.hws[leader].min(self.state.logs[row].len());
        }
    }

    fn truncate(&mut self, row: usize, end: usize) {
        self.state.logs[row].truncate(end);
        self.hws[row] = self.hws[row].min(end);
    }

    fn elect(&mut self, row: usize) {
        let is_eligible = !self.state.out[row] || (self.is_unclean && self.state.leader.is_none());
        if is_eligible && !self.state.down[row] && self.state.leader != Some(row) {
            self.change_leader(Some(row));
        }
    }

    fn change_leader(&mut self, leader: Option<usize>) {
        self.epoch += 1;
        self.state.leader = leader;
        self.fetched.fill(None);
        if let Some(row) = leader {
            self.state.out[row] = false;
            self.epoch_start = self.state.logs[row].len();
        }
    }

    fn fence(&mut self, row: usize) {
        self.state.out[row] = true;
        if self.state.leader == Some(row) {
            self.change_leader(self.isr().first().copied());
        }
    }

    /// A partition without a leader takes the first replica that returns.
    fn restart(&mut self, row: usize) {
        self.fence(row);
        self.state.down[row] = false;
        if self.state.leader.is_none() {
            self.change_leader(Some(row));
        }
    }

    fn advance_hw(&mut self) {
        let Some(leader) = self.running_leader() else { return };
        if Some(self.isr().len()) < self.state.min_isr {
            return;
        }
        self.fetched[leader] = Some(self.state.logs[leader].len());
        let lowest = self.isr().into_iter().map(|row| self.fetched[row].unwrap_or(0)).min();
        self.hws[leader] = self.hws[leader].max(lowest.unwrap_or(0));
    }
}
