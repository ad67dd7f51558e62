//! The text of the built-in challenges: groups, titles, tasks, hints and takeaways.
//!
//! The format of `challenges/{en,zh}.md` is `## Group`, `### 01-name: Title`, the task, a list of two hints, and the
//! takeaway as a block quote. The challenge itself is in `01-name.txt` in the same directory.

use crate::markdown::{self, Section, Syntax};
use crate::parse::LessonError;
use crate::prose::{self, Block, Inline};

/// A group of related challenges.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Group {
    /// The group's title.
    pub title: String,
    /// The challenges, easiest first.
    pub challenges: Vec<ChallengeText>,
}

/// The text of a challenge.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChallengeText {
    /// The file name without its extension: `01-another-leader`.
    pub name: String,
    /// The challenge's title.
    pub title: String,
    /// The instructions.
    pub task: Vec<Block>,
    /// Hints, revealed one at a time.
    pub hints: Vec<Vec<Inline>>,
    /// The takeaway, shown once the challenge is solved.
    pub shows: Vec<Inline>,
}

impl ChallengeText {
    /// The path of the challenge file among the web app's assets.
    pub fn file(name: &str) -> String {
        format!("challenges/{name}.txt")
    }
}

/// Parses the challenges for one language. Errors include the line number.
pub fn read_challenges(source: &str) -> Result<Vec<Group>, LessonError> {
    let mut groups: Vec<Group> = Vec::new();
    for section in markdown::sections(source, Syntax::headings(2..=3)).iter().skip(1) {
        if section.level == 2 {
            groups.push(Group { title: section.title.to_owned(), challenges: Vec::new() });
            continue;
        }
        let error = |message: &str| LessonError { line: section.line, message: message.to_owned() };
        let challenge = challenge(section).ok_or_else(|| error("write '### 01-name: Title'"))?;
        let group =
            groups.last_mut().ok_or_else(|| error("a challenge must be under a '## Group' heading"))?;
        group.challenges.push(challenge);
    }
    Ok(groups)
}

/// `None` if the heading is not `NAME: Title`.
fn challenge(section: &Section<'_>) -> Option<ChallengeText> {
    let (name, title) = section.title.split_once([':', '：'])?;
    let mut challenge = ChallengeText {
        name: name.trim().to_owned(),
        title: title.trim().to_owned(),
        ..ChallengeText::default()
    };
    let mut task = Vec::new();
    for line in section.lines() {
        if let Some(hint) = line.text.strip_prefix("- ") {
            challenge.hints.push(prose::line(hint));
        } else if let Some(takeaway) = line.text.strip_prefix('>') {
            challenge.shows.extend(prose::line(&format!("{} ", takeaway.trim())));
        } else {
            task.push(line);
        }
    }
    challenge.task = prose::read(&markdown::join(task));
    Some(challenge)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_challenge_has_a_task_hints_and_a_takeaway() {
        let text = "# Challenges\n\n## First clicks\n\n### 01-one: One\n\nStop **it**.\n\n- Where?\n- There.\n\n> It went.\n\n### 02-two: Two\n\nGo.\n";
        let groups = read_challenges(text).expect("challenges");
        let first = &groups[0].challenges[0];
        assert_eq!((first.name.as_str(), first.title.as_str(), first.hints.len()), ("01-one", "One", 2));
        assert_eq!((first.task.len(), first.shows.is_empty(), groups[0].challenges.len()), (1, false, 2));
        assert_eq!(read_challenges("### lost: One\n").expect_err("no group").line, 1);
    }
}
