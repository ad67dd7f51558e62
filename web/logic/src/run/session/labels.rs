//! Short labels for the actions of one instant, and the names of branches, which are made of them.

use super::Session;
use super::branches::{Branch, shared_count};
use crate::i18n::caption::ActionGroup;
use crate::i18n::words::Words;
use crate::i18n::{Lang, actions, capital, t, tr};
use kraftscope_core::history::read_recorded;
use kraftscope_core::time::Time;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::words::Names;

/// The most instants that the name of a branch lists.
const MAX_NAMED_INSTANTS: usize = 2;

/// A branch, as the user sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BranchInfo {
    /// What was done in it.
    pub name: String,
    /// When it ends. `None` for the current branch, which keeps growing.
    pub end: Option<Time>,
}

/// What a name is made from.
struct Script<'a> {
    lines: &'a [String],
    actions: &'a [Option<(Time, Action)>],
    names: &'a Names,
    end: Option<Time>,
}

/// Whether an action is a request of a real client, which is not the user's.
pub fn is_external(action: &Action) -> bool {
    matches!(action, Action::Call(_, command) if command.is_external())
}

impl Session {
    /// The labels of actions that were performed together at `time`. If there is a fault, only the faults get one.
    pub fn labels(&self, words: &Words<'_>, time: Time, actions: &[Action]) -> Vec<String> {
        let is_fault = actions.iter().any(Action::is_fault);
        let done = Vec::from_iter(actions.iter().copied().filter(|action| action.is_fault() == is_fault));
        let labels = match (self.joint_sentence(words, time, &done), &done[..]) {
            (Some(sentence), _) => vec![sentence],
            (None, [action]) => vec![actions::label(words, action)],
            (None, _) => ActionGroup::all(&done).iter().map(|group| capital(&group.phrase(words))).collect(),
        };
        labels.iter().map(|label| label.trim_end_matches(['.', '。']).to_owned()).collect()
    }

    /// All branches in order of creation, or none if the run has not branched.
    pub fn branches(&self, lang: Lang) -> Vec<BranchInfo> {
        if self.branches.others.is_empty() {
            return Vec::new();
        }
        let lines = self.lines();
        let actions = Vec::from_iter(self.interventions().iter().map(|done| Some((done.time, done.action))));
        let current =
            Script { lines: &lines, actions: &actions, names: self.history.script_names(), end: None };
        let mut all = Vec::from_iter(self.branches.others.iter().map(Script::of));
        all.insert(self.branches.current, current);
        let info = |(number, script): (usize, &Script<'_>)| {
            let others = all.iter().enumerate().filter(|(other, _)| *other != number);
            let shared = others.map(|(_, other)| shared_count(script.lines, other.lines)).max();
            BranchInfo { name: self.branch_name(lang, script, shared.unwrap_or(0)), end: script.end }
        };
        all.iter().enumerate().map(info).collect()
    }

    /// Names the run with this text in the same way as a branch. The run is not replayed.
    pub fn name_of(text: &str, lang: Lang) -> Option<String> {
        let (session, _) = Session::begin(text).ok()?;
        let names = session.history.script_names();
        let lines = Vec::from_iter(text.lines().filter(|line| line.starts_with('@')).map(str::to_owned));
        let actions = Vec::from_iter(lines.iter().map(|line| read_recorded(line, names)));
        let script = Script { lines: &lines, actions: &actions, names, end: None };
        Some(session.branch_name(lang, &script, lines.len()))
    }

    /// The name of the branch that was removed to make room, if one was since the last call.
    pub(crate) fn take_dropped_branch(&mut self, lang: Lang) -> Option<String> {
        let dropped = self.branches.dropped.take()?;
        Some(self.branch_name(lang, &Script::of(&dropped), shared_count(&dropped.lines, &self.lines())))
    }

    /// Lists the last actions of a branch, or earlier ones if it differs from the other branches there.
    fn branch_name(&self, lang: Lang, script: &Script<'_>, shared: usize) -> String {
        let words = Words { lang, mode: self.genesis().mode, topics: script.names };
        let prepared = self.interventions().len() - self.shown_interventions().len();
        let own = script.actions.iter().skip(prepared).flatten().filter(|(_, action)| !is_external(action));
        let own = Vec::from_iter(own.copied());
        let instants = Vec::from_iter(own.chunk_by(|one, next| one.0 == next.0));
        if instants.is_empty() {
            return tr(lang, "branch.empty");
        }
        let fork = script.actions.get(shared).copied().flatten();
        let before_fork = instants.partition_point(|instant| fork.is_none_or(|fork| instant[0].0 < fork.0));
        let first = before_fork.min(instants.len().saturating_sub(MAX_NAMED_INSTANTS));
        let end = instants.len().min(first + MAX_NAMED_INSTANTS);
        let mut parts = Vec::from_iter((first > 0).then(|| "…".to_owned()));
        for instant in &instants[first..end] {
            let time = instant[0].0;
            let actions = Vec::from_iter(instant.iter().map(|(_, action)| *action));
            let label = capital(&self.labels(&words, time, &actions).join(" · "));
            parts.push(t(lang, "branch.step", &[("action", label), ("time", time.to_string())]));
        }
        parts.extend((end < instants.len()).then(|| "…".to_owned()));
        parts.join(" → ")
    }
}

impl<'a> Script<'a> {
    fn of(branch: &'a Branch) -> Script<'a> {
        Script {
            lines: &branch.lines,
            actions: &branch.actions,
            names: &branch.names,
            end: Some(branch.end.time),
        }
    }
}
