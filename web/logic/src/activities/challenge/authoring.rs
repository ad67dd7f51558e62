//! Creates a challenge from the user's own run. It starts before the first action, and its goal is the outcome of the
//! actions.

use super::ChallengeMsg;
use crate::address::Place;
use crate::model::{ActivityMsg, Effect, Model, Notice};
use crate::run::session::Session;
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::time::Span;
use kraftscope_core::world::words::show_span;
use kraftscope_tutorials::Challenge;

/// The author's input for a challenge.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Draft {
    /// The challenge's title.
    pub title: String,
    /// The instructions for the player.
    pub task: String,
    /// The conditions that must hold.
    pub goals: Vec<String>,
}

impl Draft {
    /// Serialises the draft for browser storage.
    pub fn text(&self) -> String {
        [&self.title, &self.task]
            .into_iter()
            .chain(&self.goals)
            .map(String::as_str)
            .collect::<Vec<_>>()
            .join("\n")
    }

    /// Parses the output of [`Draft::text`].
    pub fn read(text: &str) -> Draft {
        let mut lines = text.split('\n').map(str::to_owned);
        let mut next = || lines.next().unwrap_or_default();
        Draft { title: next(), task: next(), goals: lines.collect() }
    }
}

/// The run up to the first user action. The error describes what is missing.
fn before_actions(session: &Session) -> Result<History, String> {
    let first = session.user_interventions().first().map(|done| done.event).ok_or("")?;
    let before = session.interventions().iter().filter(|done| done.event < first).count();
    let text = session.text();
    let (genesis, script) = text.split_once("----\n").unwrap_or((text.as_str(), ""));
    let kept = script.lines().filter(|line| line.starts_with('@')).take(before);
    let text: String = [genesis, "----\n"].into_iter().chain(kept.flat_map(|line| [line, "\n"])).collect();
    let mut history = History::from_text(&text).map_err(|error| error.to_string())?;
    history.seek(StepId(first.0.saturating_sub(1)));
    Ok(history)
}

/// The candidate goals: conditions that hold now but did not hold before the first user action.
pub fn reached_since(session: &Session) -> Vec<String> {
    let Ok(before) = before_actions(session) else { return Vec::new() };
    let view = session.view();
    let mut all = Vec::new();
    for row in &view.partitions {
        let name = format!("{}-{}", row.topic, row.partition.partition);
        let leader = row.leader.map_or_else(|| "none".to_owned(), |leader| leader.to_string());
        let members: Vec<String> = row.isr.iter().map(|id| id.number().to_string()).collect();
        all.push(format!("leader {name} = {leader}"));
        if !members.is_empty() {
            all.push(format!("isr {name} = {}", members.join(",")));
        }
    }
    for id in session.genesis().broker_ids() {
        all.extend([format!("down {id}"), format!("running {id}"), format!("fenced {id}")]);
    }
    all.extend(
        view.controllers
            .iter()
            .filter(|found| found.active)
            .map(|found| format!("controller = {}", found.id)),
    );
    let was =
        |condition: &String| session.condition(condition).is_ok_and(|condition| before.holds(&condition));
    all.retain(|condition| session.holds(condition) && !was(condition));
    all
}

/// Builds the challenge that starts before the first user action.
pub fn definition(session: &Session, draft: Draft) -> Result<Challenge, String> {
    let before = before_actions(session)?;
    let mut now = before.now();
    let mut solution = Vec::new();
    let wait = |solution: &mut Vec<String>, span: Span| {
        if span != Span::ZERO {
            solution.push(format!("run {}", show_span(span)));
        }
    };
    for done in session.user_interventions() {
        wait(&mut solution, done.time.since(now));
        now = done.time;
        solution.push(session.line(&done.action));
    }
    wait(&mut solution, session.now().since(now));
    let Draft { title, task, goals } = draft;
    let mut definition = Challenge {
        title,
        task,
        goals,
        par: session.user_interventions().len() as u32,
        scenario: before.to_text(),
        ..Challenge::default()
    };
    definition.solutions = vec![solution];
    // A solution that depends on exact timing is too fragile to offer.
    if !definition.review().is_empty() {
        definition.solutions.clear();
    }
    // One click cuts a link in both directions.
    definition.par = session.action_count();
    Ok(definition)
}

/// Creates the challenge, then either starts it or shares a link to it.
pub(super) fn make_challenge(model: &mut Model, draft: Draft, tries: bool) -> Vec<Effect> {
    if draft.goals.is_empty() {
        model.notify(Notice::bad("make.no-goal", Vec::new()));
        return Vec::new();
    }
    match definition(&model.session, draft) {
        Ok(definition) if tries => ChallengeMsg::Play(definition.text()).apply(model),
        Ok(definition) => model.link_to(Place::Run(definition.text())),
        Err(what) => model.refuse(what),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::address::Address;
    use crate::i18n::Lang;
    use crate::model::{ActMsg, Theme, TimeMsg};

    #[test]
    fn the_users_actions_become_a_challenge_that_they_solve() {
        let mut model = Model::sample();
        assert_eq!(reached_since(&model.session), Vec::<String>::new());
        model.send(ActMsg::Line("crash broker-1".into()));
        model.send(TimeMsg::Until("leader orders-0 = broker-2".into()));
        let reached = reached_since(&model.session);
        assert!(reached.contains(&"leader orders-0 = broker-2".to_owned()), "{reached:?}");
        let goals = vec!["leader orders-0 = broker-2".to_owned()];
        let draft = Draft { title: "Another leader".into(), task: String::new(), goals };
        assert_eq!([Draft::read(&draft.text()), Draft::read("")], [draft.clone(), Draft::default()]);
        let effects = make_challenge(&mut model, draft, false);
        let [Effect::Link(Address { place: Place::Run(text), .. })] = effects.as_slice() else {
            panic!("{effects:?}")
        };
        assert_eq!(
            kraftscope_core::history::is_whole(text),
            Some(true),
            "the text needs a valid checksum, or its link counts as truncated"
        );
        assert!(text.starts_with("level 2\n"), "{text}");
        let definition = Challenge::read(text).expect("a challenge");
        assert_eq!((definition.par, definition.review()), (1, Vec::new()));
    }

    #[test]
    fn cutting_both_directions_of_a_link_counts_as_one_action() {
        let mut model = Model::sample();
        model.send(ActMsg::Line("cut broker-1 broker-3".into()));
        // The grouping survives a reload.
        let mut model =
            Model::reading(model.text(), Lang::English, Theme::Auto).expect("the stored run is valid");
        assert_eq!((model.session.action_count(), model.session.user_interventions().len()), (1, 2));
        model.send(TimeMsg::Until("isr orders-0 lacks broker-3".into()));
        let goals = vec!["isr orders-0 = 1,2".to_owned()];
        let definition =
            definition(&model.session, Draft { goals, ..Draft::default() }).expect("a challenge");
        let cuts = definition.solutions.concat().iter().filter(|line| line.starts_with("cut ")).count();
        assert_eq!((definition.par, cuts), (1, 2));
    }
}
