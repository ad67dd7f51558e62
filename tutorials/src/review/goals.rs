//! Checks that a student can work out a goal, and sees its result.

use crate::goal::actions_since;
use crate::lesson::{Goal, Lesson, Part, Trigger};
use crate::prose::Inline;
use crate::syllabus::{Syllabus, action_kind, is_offered};
use crate::{Clickable, verb};
use kraftscope_core::beats::Subject;
use kraftscope_core::history::History;
use kraftscope_core::id::NodeKind;
use kraftscope_core::scenario::{Condition, value};

/// English numbers, from two.
const NUMBERS: [&str; 11] =
    ["two", "three", "four", "five", "six", "seven", "eight", "nine", "ten", "eleven", "twelve"];
/// The words by which a text can name a consumer group, in the languages of the lessons.
const GROUP_WORDS: [&str; 2] = ["group", "组"];

impl Goal {
    /// Checks what the card tells the student. `text` is all that is shown before any hint.
    pub(super) fn check_instructions(&self, text: &str, syllabus: &Syllabus) -> Vec<String> {
        let mut found = Vec::new();
        for line in self.actions().filter(|line| !syllabus.teaches(line)) {
            let kind = action_kind(line).unwrap_or(line);
            found.push(format!("the solution needs '{kind}', which the course has not taught by this card"));
        }
        let avoided = self.mistakes.iter().flat_map(|mistake| match &mistake.trigger {
            Trigger::Actions(patterns) => patterns.as_slice(),
            Trigger::State(_) => &[],
        });
        for pattern in avoided.chain(&self.alternatives).filter(|choice| !is_offered(choice)) {
            found.push(format!("'{pattern}' is not an action that a lesson's menus offer"));
        }
        let text = text.to_lowercase();
        if self.clickables().contains(&Clickable::Group)
            && !GROUP_WORDS.iter().any(|word| text.contains(word))
        {
            found.push("the solution acts on a group, but the card does not mention the group".to_owned());
        }
        found
    }

    /// Runs the solution on `history`, which is where the student starts, and checks each of its steps.
    pub(super) fn check_solution(
        &self,
        history: &mut History,
        subject: Subject,
    ) -> Result<Vec<String>, String> {
        let mut found: Vec<String> = self.parts.iter().filter_map(|part| miscount(part, history)).collect();
        if self.is_reached(history) {
            found.push("the goal is already reached before the student does anything".to_owned());
        }
        let start = history.event();
        let mut mistake = self.mistake(history, &[]);
        for line in &self.solution {
            let was_reached = self.is_reached(history);
            Lesson::play(history, std::slice::from_ref(line))?;
            if !was_reached && mistake.is_none() {
                mistake = self.mistake(history, &actions_since(history, start));
            }
        }
        if !self.is_reached(history) {
            found.push("the solution does not reach the goal".to_owned());
        }
        if let Some(Trigger::State(condition)) = mistake.map(|index| &self.mistakes[index].trigger) {
            found.push(format!("the solution counts as wrong, because '{condition}' holds"));
        }
        let clauses = self.parts.iter().flat_map(|part| part.condition.split(" and "));
        for problem in clauses.filter_map(|clause| unseen(clause, history, subject)) {
            if !found.contains(&problem) {
                found.push(problem);
            }
        }
        for line in self.actions().filter(|line| !is_drawn(line, subject)) {
            found.push(format!("the scene has nothing to click for '{line}'"));
        }
        Ok(found)
    }
}

/// The problem with a part whose label names one number while its counter runs to another: "both records: 3 of 5".
fn miscount(part: &Part, history: &History) -> Option<String> {
    let (_, target) = Condition::parse(&part.condition, &history.names()).ok()?.count(history.sim())?;
    let label = part.text.iter().map(Inline::text).collect::<String>().to_lowercase().replace("both", "two");
    let number = |word| NUMBERS.iter().position(|number| *number == word).map(|index| index as u64 + 2);
    let named: Vec<u64> = label.split_whitespace().filter_map(number).collect();
    if named.contains(&target) {
        return None;
    }
    let first = named.first()?;
    Some(format!("the label of '{}' says {first}, but its counter runs to {target}", part.condition))
}

/// Why the picture does not show this clause of a goal when the solution ends.
fn unseen(clause: &str, history: &History, subject: Subject) -> Option<String> {
    let names = history.names();
    let name = clause.split_whitespace().nth(1)?;
    let partition = names.partition(name).ok()?;
    if subject == Subject::Quorum || subject.partition().is_some_and(|shown| shown != partition) {
        return Some(format!("the goal is about {name}, which the scene does not show"));
    }
    let leader = value(&format!("leader {name}"), &names, history.sim()).ok()??;
    let leads = Condition::parse(&format!("leads {leader} {name}"), &names).ok()?;
    (verb(clause) == Some("leader") && !history.holds(&leads)).then(|| {
        format!("the solution ends before {leader} is seen to lead: add 'until leads {leader} {name}'")
    })
}

/// Whether the scene draws the thing that this action is on. Left out: hidden signs and crowded pictures.
fn is_drawn(line: &str, subject: Subject) -> bool {
    match Clickable::of(line) {
        Some(Clickable::Group) => matches!(subject, Subject::Group(_) | Subject::Cluster),
        Some(
            Clickable::Partition
            | Clickable::Replica
            | Clickable::Node(NodeKind::Producer | NodeKind::Consumer),
        ) => subject != Subject::Quorum,
        _ => true,
    }
}
