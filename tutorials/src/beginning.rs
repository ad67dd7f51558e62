//! The starting point of a challenge, and the actions taken since.
//!
//! The web app uses this to count a student's actions, and the grader uses it when it replays the same run.

use kraftscope_core::history::{History, Intervention};
use kraftscope_core::id::StepId;
use kraftscope_core::sim::genesis::Genesis;

/// The event at which a challenge starts, and the actions taken before it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Beginning {
    event: StepId,
    done: Vec<Intervention>,
}

impl Beginning {
    /// Starts the challenge at the cursor.
    pub fn of(history: &History) -> Beginning {
        Beginning { event: history.event(), done: history.interventions().to_vec() }
    }

    /// The actions taken since the start, up to the cursor.
    pub fn own<'a>(&self, history: &'a History) -> &'a [Intervention] {
        let all = history.interventions();
        let until = all.partition_point(|done| done.event <= history.event());
        let same = all[..until].iter().zip(&self.done).take_while(|(one, other)| one == other).count();
        &all[same..until]
    }

    /// The number of actions since the start. Cutting a link in both directions counts as one.
    pub fn actions(&self, history: &History) -> u32 {
        let own = self.own(history);
        let halves =
            own.windows(2).filter(|pair| is_one_action(&pair[0], &pair[1], history.genesis())).count();
        (own.len() - halves) as u32
    }

    /// Whether the cursor is at or after the start, and the history before the start is unchanged.
    pub fn is_kept(&self, history: &History) -> bool {
        let first = self.own(history).first();
        history.event() >= self.event && first.is_none_or(|first| first.event > self.event)
    }
}

/// Whether both interventions come from one user action: both directions of a link, or both roles of a combined node.
fn is_one_action(one: &Intervention, other: &Intervention, genesis: &Genesis) -> bool {
    let is_same = std::mem::discriminant(&one.action) == std::mem::discriminant(&other.action);
    let belongs = match (one.action.nodes().as_slice(), other.action.nodes().as_slice()) {
        ([from, to], [back, forth]) => (from, to) == (forth, back),
        ([node], [role]) => genesis.other_role(*node) == Some(*role),
        _ => false,
    };
    is_same && belongs && one.time == other.time
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Lesson;
    use kraftscope_core::time::Time;

    fn played(history: &mut History, lines: &[&str]) {
        let lines: Vec<String> = lines.iter().map(|line| (*line).to_owned()).collect();
        Lesson::play(history, &lines).expect("the script runs");
    }

    fn cluster() -> (History, Beginning) {
        let text =
            "controllers 1\nbrokers 3\ntopic orders replicas 3\n----\nuntil ready\ncrash broker-3\nrun 1s\n";
        let history = History::from_text(text).expect("a cluster");
        let begins = Beginning::of(&history);
        (history, begins)
    }

    #[test]
    fn only_actions_since_the_start_count_and_a_cut_link_counts_once() {
        let (mut history, begins) = cluster();
        assert_eq!(begins.actions(&history), 0);
        played(&mut history, &["run 1s", "cut broker-1 broker-2", "run 1s", "pause broker-1"]);
        assert_eq!((begins.own(&history).len(), begins.actions(&history)), (3, 2));
        history.seek_time(Time(history.now().0 - 1), 1000);
        assert_eq!(begins.actions(&history), 1, "actions after the cursor do not count");
        assert!(begins.is_kept(&history));
    }

    #[test]
    fn seeking_before_the_start_leaves_the_challenge() {
        let (mut history, begins) = cluster();
        history.back();
        assert!(!begins.is_kept(&history));
        played(&mut history, &["pause broker-2", "run 5s"]);
        assert!(!begins.is_kept(&history), "the history before the start has changed");
    }
}
