//! Tries the other actions that a student could choose against each goal.
//!
//! A trial is one taught action on its own, or the solution with one of its actions replaced by another on the same
//! process. Left out: longer detours, links between single processes, and other orders of the solution's actions.

use crate::challenge::is_waiting;
use crate::goal::actions_since;
use crate::lesson::{Goal, Lesson};
use crate::syllabus::Syllabus;
use crate::{Chapter, Clickable};
use kraftscope_core::history::{self, History};
use kraftscope_core::id::NodeId;
use kraftscope_core::scenario::Condition;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::{ClusterView, PartitionView};
use kraftscope_core::world::action::Action;

/// How long a trial waits at least: longer than a broker's session in any mode.
const MIN_WAIT: Span = Span::secs(22);
/// The same in a cluster with a consumer group, whose members' sessions are longer.
const MIN_GROUP_WAIT: Span = Span::secs(55);
/// The maximum number of events in one wait.
const MAX_WAIT_EVENTS: u32 = 30_000;
/// The maximum number of actions tried at one point.
const MAX_CANDIDATES: usize = 150;

impl Lesson {
    /// Lists the goals that are reached by waiting, or by an action that their author has not considered. This runs each
    /// goal dozens of times, so it is separate from [`Lesson::review`], which reports a lesson that does not run.
    pub fn review_other_actions(&self, chapter: Option<&Chapter>) -> Vec<String> {
        let mut found = Vec::new();
        for (index, card) in self.cards.iter().enumerate() {
            let Some(goal) = &card.goal else { continue };
            let Some(trials) = self.goal_start(index).ok().and_then(|start| Trials::new(goal, start)) else {
                continue;
            };
            let problems = trials.problems(&self.syllabus(index, chapter, &[]));
            found.extend(
                problems.iter().map(|problem| format!("card {} '{}': {problem}", index + 1, card.title)),
            );
        }
        found
    }
}

impl Goal {
    /// Whether these actions and a wait reach the goal from its `start`, without a mistake.
    pub fn is_reached_by(&self, start: &History, actions: &[Action]) -> bool {
        let mut history = start.clone();
        actions.iter().all(|action| history.act(history.now(), *action).is_ok())
            && Trials::new(self, start.clone()).is_some_and(|trials| trials.succeeds(history, None, &[]))
    }
}

/// The trials of one goal.
struct Trials<'a> {
    goal: &'a Goal,
    start: History,
    /// The conditions of the goal's parts.
    parts: Vec<Condition>,
    /// The conditions of its mistakes.
    failures: Vec<Condition>,
    /// How long to wait for a condition.
    patience: Span,
}

impl<'a> Trials<'a> {
    /// `None` if the solution does not run.
    fn new(goal: &'a Goal, start: History) -> Option<Trials<'a>> {
        let mut solved = start.clone();
        Lesson::play(&mut solved, &goal.solution).ok()?;
        let min = if start.sim().view(0).groups.is_empty() { MIN_WAIT } else { MIN_GROUP_WAIT };
        let parse = |text: &str| Condition::parse(text, &solved.names()).ok();
        Some(Trials {
            parts: goal.parts.iter().map(|part| parse(&part.condition)).collect::<Option<_>>()?,
            failures: goal.failures().filter_map(parse).collect(),
            patience: min.max(solved.now().since(start.now())),
            goal,
            start,
        })
    }

    fn problems(&self, syllabus: &Syllabus) -> Vec<String> {
        if self.succeeds(self.start.clone(), None, &[]) {
            return vec!["the goal is reached by waiting, without any action".to_owned()];
        }
        let untried = |history: &History| {
            let all = candidates(&history.sim().view(0)).into_iter();
            all.filter(|line| syllabus.teaches(line) && !self.goal.expects(line)).take(MAX_CANDIDATES)
        };
        let mut accepted: Vec<String> =
            untried(&self.start).filter(|line| self.succeeds(self.start.clone(), Some(line), &[])).collect();
        let mut history = self.start.clone();
        for (index, own) in self.goal.solution.iter().enumerate() {
            let rest = &self.goal.solution[index + 1..];
            for line in untried(&history).filter(|line| !is_waiting(own) && has_same_object(own, line)) {
                if !accepted.contains(&line) && self.succeeds(history.clone(), Some(&line), rest) {
                    accepted.push(line);
                }
            }
            if Lesson::play(&mut history, std::slice::from_ref(own)).is_err() {
                break;
            }
        }
        let advice = "accept it with 'also:', or explain it with 'avoid:' or 'wrong:'";
        accepted.iter().map(|line| format!("'{line}' also reaches the goal: {advice}")).collect()
    }

    /// Whether the goal is reached without a mistake after this action, the lines of `rest`, and a wait.
    fn succeeds(&self, mut history: History, action: Option<&str>, rest: &[String]) -> bool {
        if action.is_some_and(|line| !act(&mut history, line)) {
            return false;
        }
        if self.goal.mistake(&history, &actions_since(&history, self.start.event())).is_some() {
            return false;
        }
        for line in rest {
            let until = line.strip_prefix("until ").map(|text| Condition::parse(text, &history.names()));
            match until {
                Some(Ok(until)) => {
                    if let Some(verdict) = self.wait(&mut history, Some(&until)) {
                        return verdict;
                    }
                }
                // A step that is no longer possible is skipped, as a student would.
                _ => drop(Lesson::play(&mut history, std::slice::from_ref(line))),
            }
        }
        self.wait(&mut history, None) == Some(true)
    }

    /// Runs until the goal is reached or missed, and returns which. `None` if `until` holds or time runs out first.
    fn wait(&self, history: &mut History, until: Option<&Condition>) -> Option<bool> {
        let deadline: Time = history.now() + self.patience;
        for _ in 0..MAX_WAIT_EVENTS {
            if self.failures.iter().any(|failure| history.holds(failure)) {
                return Some(false);
            }
            if self.parts.iter().all(|part| history.holds(part)) {
                return Some(true);
            }
            if until.is_some_and(|condition| history.holds(condition)) || history.now() > deadline {
                break;
            }
            history.step()?;
        }
        None
    }
}

/// Performs the action in this line now. Returns whether it is possible.
fn act(history: &mut History, line: &str) -> bool {
    let actions = history::read(history, line).unwrap_or_default();
    actions.into_iter().filter(|action| history.act(history.now(), *action).is_ok()).count() > 0
}

/// Whether both lines act on the same process, or on the same kind of other thing.
fn has_same_object(one: &str, other: &str) -> bool {
    let object = |line| (Clickable::of(line), str::split_whitespace(line).nth(1));
    match (object(one), object(other)) {
        ((Some(Clickable::Node(_)), one), (_, other)) => one == other,
        ((one, _), (other, _)) => one == other,
    }
}

/// The script lines for the actions that menus can offer in this cluster. Some are impossible at the moment.
fn candidates(view: &ClusterView) -> Vec<String> {
    let mut lines = Vec::new();
    let mut add = |nodes: Vec<NodeId>, own: &[&str]| {
        let common = ["start #", "resume #", "rejoin #", "crash #", "pause #", "isolate #"];
        for node in nodes {
            lines.extend(common.iter().chain(own).map(|line| line.replace('#', &node.to_string())));
        }
    };
    let server = ["crash # unflushed", "replace-disk #"];
    add(
        view.brokers.iter().map(|broker| broker.id).collect(),
        &[server, ["shutdown #", "fail-disk #"]].concat(),
    );
    add(view.controllers.iter().map(|controller| controller.id).collect(), &server);
    add(view.zookeepers.iter().map(|server| server.id).collect(), &server);
    add(view.consumers.iter().map(|consumer| consumer.id).collect(), &["shutdown #", "busy # 330s"]);
    let producer = ["acks # 0", "acks # 1", "acks # all", "begin #", "commit #", "abort #"];
    add(view.producers.iter().map(|producer| producer.id).collect(), &producer);
    for row in view.partitions.iter().filter(|row| !row.topic.as_str().starts_with("__")) {
        lines.extend(partition_candidates(row, view));
    }
    lines
}

fn partition_candidates(row: &PartitionView, view: &ClusterView) -> Vec<String> {
    let topic = row.topic;
    let name = format!("{}-{}", row.topic, row.partition.partition);
    let mut lines = vec![format!("elect {name}"), format!("elect {name} unclean")];
    for group in view.groups.iter().map(|group| group.group) {
        lines.extend(["0", "latest"].map(|offset| format!("reset-offsets {group} {name} {offset}")));
    }
    let number = |id: NodeId| id.to_string().replace("broker-", "");
    for free in view.brokers.iter().map(|broker| broker.id).filter(|id| !row.replicas.contains(*id)) {
        for moved in row.replicas.iter() {
            let list: Vec<_> =
                row.replicas.iter().map(|id| number(if id == moved { free } else { id })).collect();
            lines.push(format!("reassign {name} {}", list.join(",")));
        }
    }
    if row.partition.partition == 0 {
        let count = view.partitions.iter().filter(|partition| partition.topic == topic).count();
        lines.extend([format!("min-isr {topic} 1"), format!("add-partitions {topic} {}", count + 1)]);
        for producer in view.producers.iter().map(|producer| producer.id) {
            lines.extend(["- 1", "- 20"].map(|rest| format!("send {producer} {topic} {rest}")));
        }
    }
    lines
}
