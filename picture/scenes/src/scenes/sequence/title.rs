//! An episode in one line: the actions that led to its outcome, and that outcome.

use super::scope::Scope;
use super::wording::Wording;
use super::{Cause, Episode};
use crate::Stage;
use kraftscope_core::account::{self, Attribution, Blame, TimedAction};
use kraftscope_core::beats::Subject;
use kraftscope_core::history::{History, NoteLog};
use kraftscope_core::id::{NodeKind, NodeList, StepId};
use kraftscope_core::note::Note;
use kraftscope_core::time::Time;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::adapt::together;
use kraftscope_words::caption::{ActionGroup, distinct};
use kraftscope_words::without_stray_spaces;
use kraftscope_words::{capital, sentence};

/// The most groups of actions that a title names.
const MAX_CLAUSES: usize = 4;
/// The same, after its outcome.
const MAX_OTHERS: usize = 2;

/// What a title says about an episode's actions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Headline {
    clauses: [Option<Clause>; MAX_CLAUSES],
    /// How many more there are.
    omitted: usize,
    /// The rest of a fault of which only a part is a cause.
    others: [Option<ActionGroup>; MAX_OTHERS],
    /// The time of the first clause within the episode.
    time: Option<Time>,
    /// Whether the outcome is only known to follow them.
    is_unexplained: bool,
    /// The final ISR, if some of them explain only that, and not the leader.
    isr: Option<NodeList>,
    /// See [`Attribution::shrunk_isr`].
    shrunk_isr: Option<NodeList>,
    /// Whether the controller has only decided on the outcome.
    is_uncommitted: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Clause {
    group: ActionGroup,
    /// Whether it happens together with the previous clause.
    is_simultaneous: bool,
    /// Whether it precedes the episode.
    is_earlier: bool,
}

impl Headline {
    pub(super) fn new(
        history: &History,
        scope: &Scope,
        episode: &Episode,
        blame: &Blame,
        attribution: &Attribution,
    ) -> Headline {
        let actions =
            &blame.actions[..blame.actions.partition_point(|(at, _)| at.event <= episode.limit.event)];
        let Attribution { leader, members, isr, shrunk_isr, .. } = attribution;
        let causes = match episode.outcome.map(|log| log.note) {
            Some(Note::IsrChanged { .. } | Note::RebalanceCompleted { .. }) => members,
            _ => leader,
        };
        let mut headline = Headline {
            is_unexplained: !causes.are_known(),
            is_uncommitted: episode.outcome.is_some_and(|log| blame.is_uncommitted(&log)),
            shrunk_isr: *shrunk_isr,
            ..Headline::default()
        };
        let mut events = completed(history, scope, actions, &causes.actions);
        if headline.is_unexplained {
            events = actions
                .iter()
                .map(|(at, _)| at.event)
                .filter(|event| *event >= episode.start.event)
                .collect();
        } else if isr.is_some() && members.are_known() {
            let both =
                distinct([&events[..], &completed(history, scope, actions, &members.actions)].concat());
            if both != events {
                headline.isr = *isr;
            }
            events = both;
        }
        let named: Vec<&TimedAction> =
            actions.iter().filter(|(at, _)| events.binary_search(&at.event).is_ok()).collect();
        let own = || named.iter().filter(|(at, _)| at.event >= episode.start.event);
        headline.time = own().next().map(|(at, _)| at.time);
        let others = actions.iter().filter(|(at, action)| {
            action.is_fault()
                && events.binary_search(&at.event).is_err()
                && own().any(|(other, cause)| other.time == at.time && cause.is_fault())
        });
        let mut others = ActionGroup::all(&Vec::from_iter(others.map(|(_, action)| *action))).into_iter();
        headline.others = std::array::from_fn(|_| others.next());
        let mut clauses = named
            .chunk_by(|a, b| a.0.time == b.0.time && a.1.is_fault() == b.1.is_fault())
            .flat_map(|instant| {
                let is_earlier = instant[0].0.event < episode.start.event;
                let actions: Vec<Action> = instant.iter().map(|(_, action)| *action).collect();
                let groups = ActionGroup::all(&actions).into_iter().enumerate();
                groups.map(move |(index, group)| Clause { group, is_simultaneous: index > 0, is_earlier })
            });
        headline.clauses = std::array::from_fn(|_| clauses.next());
        headline.omitted = clauses.count();
        headline
    }

    fn text(&self, wording: Wording<'_>) -> String {
        let mut text = String::new();
        for clause in self.clauses.iter().flatten() {
            let mut phrase = clause.group.phrase(&wording.stage.words);
            if clause.is_earlier {
                phrase = wording.with("episode.earlier", phrase);
            }
            let key = if clause.is_simultaneous { "episode.and" } else { "episode.then" };
            text = if text.is_empty() {
                capital(&phrase)
            } else {
                wording.fill(key, &[("a", text), ("b", phrase)])
            };
        }
        if self.omitted > 0 {
            text = wording.fill("episode.more", &[("a", text), ("n", self.omitted.to_string())]);
        }
        without_stray_spaces(&wording.renamed(&text))
    }
}

/// The events of these causes, with the like parts of each fault, and with the repairs or commands of the same instant.
fn completed(
    history: &History,
    scope: &Scope,
    actions: &[TimedAction],
    causes: &[TimedAction],
) -> Vec<StepId> {
    let mut events = Vec::new();
    for (at, cause) in causes {
        if events.contains(&at.event) {
            continue;
        }
        if let Some(fault) = account::fault_at(history, at.event) {
            let is_bystander = |action: &Action| match action.nodes()[..] {
                [node] => node.kind() == NodeKind::Broker && !scope.is_replica(node),
                _ => false,
            };
            let part = fault.part_with(at.event).into_iter();
            let part = part.filter(|(event, action)| *event == at.event || !is_bystander(action));
            events.extend(part.map(|(event, _)| event));
            // A combined process is a broker and a controller.
            let process = together(vec![*cause], history.sim().world());
            let halves = fault.actions.iter().filter(|(_, action)| process.contains(action));
            events.extend(halves.map(|(event, _)| *event));
        } else {
            let is_alike = |action: Action| ActionGroup::all(&[*cause, action]).len() == 1;
            let alike = actions.iter().filter(|(other, action)| other.time == at.time && is_alike(*action));
            events.extend(alike.map(|(other, _)| other.event));
        }
    }
    distinct(events)
}

impl Episode {
    /// The cause, the outcome and the harm to records in one line: `Broker 1 crashes → broker 2 leads`.
    pub fn title(&self, stage: &Stage<'_>) -> String {
        let wording = Wording::new(stage);
        let parts = [self.story(wording)].into_iter().chain(self.harms.phrases(wording));
        let story = Vec::from_iter(parts).join(" · ");
        let others = Vec::from_iter(self.headline.others.iter().flatten().map(|it| it.phrase(&stage.words)));
        if others.is_empty() {
            return story;
        }
        wording.fill("episode.also", &[("a", story), ("b", wording.renamed(&stage.words.join(&others)))])
    }

    /// The time of the first action in its title, if the episode starts earlier.
    pub(super) fn title_time(&self) -> Option<Time> {
        self.headline.time.filter(|time| *time > self.start.time)
    }

    fn story(&self, wording: Wording<'_>) -> String {
        let stage = wording.stage;
        let cause = match self.cause {
            Cause::Startup => wording.text("episode.startup"),
            Cause::Send => wording.with("episode.writes", 1),
            Cause::Writes(count) => wording.with("episode.writes", count),
            Cause::Change(log) => return wording.renamed(&sentence::note(&stage.words, log.node, &log.note)),
            Cause::Action(_) => self.headline.text(wording),
        };
        let Some(log) = self.outcome else { return cause };
        let mut outcome = self.outcome_text(wording, log);
        if self.headline.is_uncommitted {
            outcome = wording.with("episode.uncommitted", outcome);
        }
        match self.headline.isr {
            _ if self.headline.is_unexplained => {
                wording.fill("episode.later", &[("a", cause), ("b", outcome)])
            }
            Some(isr) => format!("{cause} → {outcome} · {}", wording.isr(isr)),
            None => format!("{cause} → {outcome}"),
        }
    }

    fn outcome_text(&self, wording: Wording<'_>, log: NoteLog) -> String {
        let is_group = matches!(self.subject, Subject::Group(_));
        match log.note {
            Note::LeaderElected { leader, .. } if is_group => {
                wording.fill("before.coordinator", &[("node", wording.node(leader))])
            }
            Note::PartitionLeaderless { .. } if is_group => wording.text("episode.no-coordinator"),
            Note::LeaderElected { leader, .. } => wording.leader(Some(leader)),
            Note::PartitionLeaderless { .. } => wording.leader(None),
            Note::IsrChanged { new, .. } => match self.headline.shrunk_isr.filter(|shrunk| *shrunk != new) {
                Some(shrunk) => {
                    wording.fill("episode.then", &[("a", wording.isr(shrunk)), ("b", wording.isr(new))])
                }
                None => wording.isr(new),
            },
            Note::RebalanceCompleted { members, .. } => wording.with("episode.members", members),
            Note::ControllerElected { .. } if let Some(node) = log.node => {
                wording.fill("before.controller", &[("node", wording.node(node))])
            }
            _ => wording.leader(log.node),
        }
    }
}
