//! The starting point of a challenge, and the actions taken since.
//!
//! The web app uses this to count a student's actions, and the grader uses it when it replays the same run.

use kraftscope_core::history::{History, Intervention};
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;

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

    /// The last event before the start.
    pub const fn event(&self) -> StepId {
        self.event
    }

    /// The actions taken since the start, up to the cursor.
    pub fn own<'a>(&self, history: &'a History) -> &'a [Intervention] {
        let all = history.interventions();
        let until = all.partition_point(|done| done.event <= history.event());
        let same = all[..until].iter().zip(&self.done).take_while(|(one, other)| one == other).count();
        &all[same..until]
    }

    /// The number of actions since the start. Like par, it counts a link, a combined node, a site or a rack once.
    /// Losing several copies of a message together is also one action.
    pub fn actions(&self, history: &History) -> u32 {
        let mut rest = self.own(history);
        let mut count = 0;
        while let Some(action) = rest.chunk_by(|one, next| is_one_action(one, next, history.genesis())).next()
        {
            rest = &rest[action.len().max(zone_length(rest, history).unwrap_or(0))..];
            count += 1;
        }
        count
    }

    /// Whether the cursor is at or after the start, and the history before the start is unchanged.
    pub fn is_kept(&self, history: &History) -> bool {
        let first = self.own(history).first();
        history.event() >= self.event && first.is_none_or(|first| first.event > self.event)
    }
}

/// How many of the first interventions crash or start a whole site or rack at one instant.
fn zone_length(interventions: &[Intervention], history: &History) -> Option<usize> {
    let genesis = history.genesis();
    let first = interventions.first()?;
    let (node, is_started) = power(first)?;
    let zone_of = |node| genesis.site_name(node).or_else(|| genesis.rack_name(node));
    let zone = zone_of(node)?;
    let belongs = |done: &&Intervention| {
        done.time == first.time
            && power(done).is_some_and(|(node, is_on)| is_on == is_started && zone_of(node) == Some(zone))
    };
    let length = interventions.iter().take_while(belongs).count();
    let end = interventions[length - 1].event;
    let is_running = |member: NodeId| {
        let mut changes = history.interventions().iter().filter(|done| done.event <= end).filter_map(power);
        changes.rfind(|(node, _)| *node == member).is_none_or(|(_, is_on)| is_on)
    };
    let brokers = genesis.broker_ids().filter(|broker| zone_of(*broker) == Some(zone));
    let mut members = genesis.sites.members(zone).chain(brokers);
    members.all(|member| is_running(member) == is_started).then_some(length)
}

/// The node that an intervention crashes or starts, and whether it runs afterwards.
const fn power(done: &Intervention) -> Option<(NodeId, bool)> {
    match done.action {
        Action::Crash(node, _) => Some((node, false)),
        Action::Start(node) => Some((node, true)),
        _ => None,
    }
}

/// Whether both interventions come from one user action: both directions of a link, both roles of a combined node, or the
/// loss of one sender's messages of one kind.
fn is_one_action(one: &Intervention, other: &Intervention, genesis: &Genesis) -> bool {
    let is_same = std::mem::discriminant(&one.action) == std::mem::discriminant(&other.action);
    let kind = |done: &Intervention| done.message.as_ref().map(|message| (message.from, message.api));
    let belongs = match (one.action.nodes().as_slice(), other.action.nodes().as_slice()) {
        _ if matches!(one.action, Action::Drop(_)) => kind(one) == kind(other),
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
    fn a_whole_site_is_one_action_but_other_simultaneous_crashes_are_not() {
        let text = "controllers 1\nbrokers 4\nsite east broker-1 broker-2 broker-3\nsite west broker-4 controller-1\n\
            ----\nuntil ready\n";
        for (lines, count) in [
            (&["crash site:east"][..], 1),
            (&["crash site:east", "crash broker-4", "start site:east"], 3),
            (&["crash broker-1", "run 1s", "crash site:east"], 2),
            (&["crash broker-1", "crash broker-2"], 2),
        ] {
            let mut history = History::from_text(text).expect("a cluster");
            let begins = Beginning::of(&history);
            played(&mut history, lines);
            assert_eq!(begins.actions(&history), count, "{lines:?}");
        }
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
