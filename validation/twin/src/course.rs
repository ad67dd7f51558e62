//! The runs of the lessons, claims and incident solutions, as scenarios whose `expect` lines state their outcome.

use anyhow::{Context, Result, bail};
use kraftscope_core::scenario::case::RULE;
use kraftscope_core::scenario::{Line, Scenario};
use kraftscope_oncall::INCIDENTS;
use kraftscope_tutorials::{CHAPTERS, CLAIMS, Chapter, ClaimRun, MARK};
use kraftscope_words::Lang;
use std::ops::RangeInclusive;

/// The main cards of each lesson, and the reason for everything that Kafka has not confirmed.
const OUTCOMES: &str = include_str!("../../../tutorials/recordings/outcomes.txt");

/// A lesson, a claim's run, or an incident.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Subject {
    /// `03-leader-dies`, `claim-05-stale-reads` or `incident-07-rejected-orders`.
    pub name: String,
    /// The cards that state its main outcome. A claim or an incident has only card 1.
    pub main_cards: Vec<usize>,
    /// Why Kafka has not confirmed them.
    pub obstacle: Option<&'static str>,
}

/// Every lesson, claim and incident.
pub fn subjects() -> Vec<Subject> {
    let lessons = CHAPTERS.iter().map(|chapter| chapter.name.to_owned());
    let claims = CLAIMS.iter().map(|claim| format!("claim-{}", claim.name));
    let incidents = INCIDENTS.iter().map(|name| format!("incident-{name}"));
    let subject = |name: String| {
        let line =
            OUTCOMES.lines().find_map(|line| line.strip_prefix(&format!("{name} "))).unwrap_or_default();
        let (cards, obstacle) =
            line.split_once(":: ").map_or((line, None), |(cards, why)| (cards, Some(why)));
        let main_cards = match Chapter::named(&name) {
            Some(_) => cards.split(' ').filter_map(|card| card.parse().ok()).collect(),
            None => vec![1],
        };
        Subject { name, main_cards, obstacle }
    };
    lessons.chain(claims).chain(incidents).map(subject).collect()
}

impl Subject {
    /// Its runs, in order.
    ///
    /// # Errors
    /// Fails if its file is invalid, or it is an incident that Kafka cannot play.
    pub fn runs(&self) -> Result<Vec<Run>> {
        if let Some(chapter) = Chapter::named(&self.name) {
            return of_lesson(chapter);
        }
        if let Some(claim) = self.name.strip_prefix("claim-").and_then(ClaimRun::named) {
            return Ok(vec![of_case(&self.name, claim.text)?]);
        }
        if let Some(obstacle) = self.obstacle {
            bail!("{} cannot be played on Kafka. {obstacle}", self.name);
        }
        let name = self.name.strip_prefix("incident-").context("not an incident")?;
        Ok(vec![of_case(&self.name, &crate::incident::solution(name)?)?])
    }
}

/// The run of a case whose outcome is the first `expect` line after [`MARK`]. Comments and `show` lines are left out, so
/// they can change without a new recording.
fn of_case(name: &str, case: &str) -> Result<Run> {
    let lines: Vec<&str> = case.lines().collect();
    let genesis = lines.iter().take_while(|line| **line != RULE).filter(|line| !line.starts_with('#'));
    let mut scenario: String = genesis.chain([&RULE]).map(|line| format!("{line}\n")).collect();
    let mut mark = lines.iter().position(|line| *line == MARK);
    let mut outcomes = Vec::new();
    let mut statements = Vec::new();
    for (number, line) in
        Scenario::parse(case)?.lines.into_iter().filter(|(_, line)| !matches!(line, Line::Show))
    {
        scenario += &format!("{}\n", lines[number as usize - 1]);
        if let Line::Expect(_, text) = line {
            let is_outcome = mark.take_if(|mark| *mark < number as usize).is_some();
            outcomes.extend(is_outcome.then(|| (1, vec![text.clone()])));
            statements.push((usize::from(is_outcome), text));
        }
    }
    Ok(Run { name: name.to_owned(), cards: 1..=1, scenario, outcomes, statements })
}

/// The cards that share one cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The name of its recording: `03-leader-dies-1`.
    pub name: String,
    /// The numbers of its cards, counted from 1.
    pub cards: RangeInclusive<usize>,
    /// The cluster, the script of each card, and the solution of each task.
    pub scenario: String,
    /// Each card that does something and states the outcome, with its statements.
    pub outcomes: Vec<(usize, Vec<String>)>,
    /// The card and the condition of every `expect` line, in order.
    statements: Vec<(usize, String)>,
}

/// The comments with which a case file says whether an `expect` line of its scenario held on Kafka.
pub(crate) const CONFIRMED: &str = "Confirmed on Kafka: ";
pub(crate) const NOT_SEEN: &str = "Not seen on Kafka: ";

impl Run {
    /// The cards whose whole outcome held on Kafka, according to a recording of this run.
    pub fn confirmed_cards(&self, case: &str) -> Vec<usize> {
        let comments = case.lines().filter_map(|line| line.strip_prefix("# "));
        let verdicts = comments.filter_map(|comment| {
            comment
                .strip_prefix(CONFIRMED)
                .map(|text| (text, true))
                .or(comment.strip_prefix(NOT_SEEN).map(|text| (text, false)))
        });
        // The verdicts are in the order of the statements, but those that cannot be observed have none.
        let mut verdicts = verdicts.peekable();
        let mut confirmed = Vec::new();
        for statement in &self.statements {
            if verdicts.next_if(|(text, _)| *text == statement.1).is_some_and(|(_, held)| held) {
                confirmed.push(statement.clone());
            }
        }
        let is_confirmed = |(card, all): &&(usize, Vec<String>)| {
            all.iter().all(|condition| confirmed.contains(&(*card, condition.clone())))
        };
        self.outcomes.iter().filter(is_confirmed).map(|(card, _)| *card).collect()
    }
}

fn of_lesson(chapter: &Chapter) -> Result<Vec<Run>> {
    let lesson = chapter.lesson(Lang::English)?;
    let mut runs: Vec<Run> = Vec::new();
    for (index, card) in lesson.cards.iter().enumerate() {
        // A summary's own cluster has no statements to confirm.
        if index == 0 || !(card.genesis.is_empty() || card.sums_up()) {
            let genesis = if card.genesis.is_empty() { &lesson.genesis } else { &card.genesis }.trim_end();
            let rule = if genesis.lines().any(|line| line == RULE) { "" } else { "----\n" };
            let scenario = format!("{genesis}\n{rule}");
            let name = format!("{}-{}", chapter.name, index + 1);
            let cards = index + 1..=index + 1;
            runs.push(Run { name, cards, scenario, outcomes: Vec::new(), statements: Vec::new() });
        }
        let Some(run) = runs.last_mut() else { continue };
        run.cards = *run.cards.start()..=index + 1;
        let solution = card.goal.iter().flat_map(|goal| &goal.solution);
        let reached: Vec<String> =
            card.goal.iter().flat_map(|goal| &goal.parts).map(|part| part.condition.clone()).collect();
        let expect = |conditions: &[String]| {
            conditions.iter().map(|condition| format!("expect {condition}")).collect::<Vec<_>>()
        };
        let lines = [
            expect(&card.before.holds),
            card.script.clone(),
            expect(&card.after.holds),
            solution.cloned().collect(),
            expect(&reached),
        ]
        .concat();
        run.scenario.extend(lines.iter().map(|line| format!("{line}\n")));
        run.statements.extend(
            lines.iter().filter_map(|line| Some((index + 1, line.strip_prefix("expect ")?.to_owned()))),
        );
        let outcome = [&card.after.holds[..], &reached].concat();
        run.outcomes.extend((!outcome.is_empty()).then_some((index + 1, outcome)));
    }
    Ok(runs)
}
