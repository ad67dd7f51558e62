//! Chooses the questions of a revision from the student's results.

use super::progress::{MAX_POINTS, Progress, Skill};
use super::round::{QUESTIONS, Source};
use kraftscope_tutorials::drill::{Drill, Rule};

/// The most lesson questions in one revision.
const MAX_CARDS: usize = 4;

/// Each question goes to the rule with the most weight for the questions that it already has (the Sainte-Laguë method).
/// The seed breaks ties. Missed lesson questions take every second place.
pub(super) fn sources(progress: &Progress, seed: u64) -> Vec<Source> {
    let mut cards = progress.missed_cards().take(MAX_CARDS);
    let mut asked = [0; Rule::ALL.len()];
    let first = (seed % asked.len() as u64) as usize;
    let mut sources = Vec::new();
    for position in 0..QUESTIONS {
        if position % 2 == 1
            && let Some(id) = cards.next()
        {
            sources.push(Source::Card(id));
            continue;
        }
        let claim = |rule: Rule| weight(progress.skill(rule)) / f64::from(2 * asked[rule as usize] + 1);
        let rules = Rule::ALL.into_iter().cycle().skip(first).take(asked.len());
        let rule = rules.max_by(|one, other| claim(*one).total_cmp(&claim(*other))).expect("there are rules");
        sources
            .push(Source::Drill(Drill { rule, level: progress.skill(rule).level() }, asked[rule as usize]));
        asked[rule as usize] += 1;
    }
    sources
}

/// A mastered rule weighs 1 and a new one 3. A recent mistake adds 6.
fn weight(skill: Skill) -> f64 {
    3.0 - 2.0 * f64::from(skill.points) / f64::from(MAX_POINTS) + 3.0 * f64::from(skill.due)
}
