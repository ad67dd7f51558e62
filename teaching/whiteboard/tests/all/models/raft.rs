//! Raft with a no-op for each winner: failed elections, stale leaders, partial appends and lost responses.

use super::{State, below, common, walk};
use kraftscope_core::rng::Rng;

#[derive(Clone, Default)]
struct Server {
    log: Vec<u32>,
    term: u32,
    commit: usize,
    is_down: bool,
    /// A leader's `matchIndex`.
    matched: Option<Vec<usize>>,
}

pub(crate) fn generate(seed: u64) -> State {
    let rng = &mut Rng::stream(seed, 2);
    let mut servers = vec![Server::default(); 3 + below(rng, 5)];
    let appends = 5 + below(rng, 30);
    walk(rng, |rng| {
        let row = below(rng, servers.len());
        let leaders: Vec<usize> = (0..servers.len()).filter(|&row| servers[row].matched.is_some()).collect();
        match (below(rng, 14 + appends), leaders.get(below(rng, leaders.len()))) {
            (0, _) => {
                servers[row] = Server { is_down: true, commit: 0, matched: None, ..servers[row].clone() }
            }
            (1..5, _) => servers[row].is_down = false,
            (5..9, _) if !servers[row].is_down && !leaders.contains(&row) => campaign(&mut servers, row, rng),
            (9..14, Some(&leader)) => servers[leader].write(),
            (14.., Some(&leader)) if row != leader && !servers[row].is_down => {
                append(&mut servers, leader, row, rng)
            }
            _ => {}
        }
        state(&servers)
    })
}

impl Server {
    fn write(&mut self) {
        self.log.push(self.term);
    }

    fn see(&mut self, term: u32) {
        if term > self.term {
            self.term = term;
            self.matched = None;
        }
    }
}

fn campaign(servers: &mut [Server], row: usize, rng: &mut Rng) {
    servers[row].term += 1;
    let Server { term, log, .. } = servers[row].clone();
    let mut votes = 1;
    for voter in servers.iter_mut().filter(|voter| !voter.is_down && voter.term < term && below(rng, 8) > 0) {
        voter.see(term);
        votes += usize::from((voter.log.last(), voter.log.len()) <= (log.last(), log.len()));
    }
    if 2 * votes > servers.len() {
        servers[row].matched = Some(vec![0; servers.len()]);
        servers[row].write();
    }
}

fn append(servers: &mut [Server], leader: usize, row: usize, rng: &mut Rng) {
    let Server { term, log, commit, .. } = servers[leader].clone();
    let follower = &mut servers[row];
    if follower.term > term {
        let later = follower.term;
        return servers[leader].see(later);
    }
    follower.see(term);
    let start = common(&follower.log, &log);
    let end = log.len().min(start + 1 + below(rng, 6));
    if end > start {
        follower.log = log[..end].to_vec();
    }
    follower.commit = follower.commit.max(commit.min(end));
    let Some(matched) = servers[leader].matched.as_mut() else { return };
    if below(rng, 5) == 0 {
        return;
    }
    matched[row] = end;
    matched[leader] = log.len();
    let is_on_majority =
        |index: usize| 2 * matched.iter().filter(|&&end| end >= index).count() > matched.len();
    let highest = (commit + 1..=log.len()).rfind(|&index| log[index - 1] == term && is_on_majority(index));
    servers[leader].commit = highest.unwrap_or(commit);
}

fn state(servers: &[Server]) -> State {
    let leader =
        (0..servers.len()).filter(|&row| servers[row].matched.is_some()).max_by_key(|&row| servers[row].term);
    State {
        logs: servers.iter().map(|server| server.log.clone()).collect(),
        down: servers.iter().map(|server| server.is_down).collect(),
        out: vec![false; servers.len()],
        leader,
        hw: leader.map(|leader| servers[leader].commit),
        min_isr: None,
    }
}
