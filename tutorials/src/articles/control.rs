//! The `control` block of an article, which lets the reader switch a figure between variants of its card.
//!
//! ```text
//! ? The producer's `acks`
//! - all :: The record survives.
//! - 1 :: The record is lost.
//!   replace acks all => acks 1
//!   holds lost = 1
//!   key leader
//! ```
//!
//! Each option becomes a lesson of one card, so it is run and checked like any other.

use crate::lesson::{Card, Lesson};
use crate::markdown::{self, Element, Fence, Line};
use crate::parse::{self, LessonError};
use crate::prose::{self, Inline};
use kraftscope_core::short::ShortMap;
use kraftscope_scenes::storyboard::is_direction;

/// An article in one language.
#[derive(Clone, Debug)]
pub struct ArticleText {
    /// Its sections, as cards.
    pub lesson: Lesson,
    /// The controls, by the index of their card.
    pub controls: ShortMap<usize, Control>,
}

/// A choice between runs.
#[derive(Clone, Debug)]
pub struct Control {
    /// What the reader chooses.
    pub label: Vec<Inline>,
    /// At least two options. The first is the card's own run.
    pub options: Vec<ControlOption>,
}

/// One of the runs.
#[derive(Clone, Debug)]
pub struct ControlOption {
    /// The text of its button.
    pub label: Vec<Inline>,
    /// A single card, whose text after the script states the outcome.
    pub lesson: Lesson,
}

impl From<Lesson> for ArticleText {
    fn from(lesson: Lesson) -> ArticleText {
        ArticleText { lesson, controls: ShortMap::new() }
    }
}

impl ArticleText {
    /// Parses an article. Errors include the line number.
    pub fn read(source: &str) -> Result<ArticleText, LessonError> {
        let sections = parse::sections(source)?;
        let mut lesson_lines: Vec<&str> = markdown::lines(source).map(|line| line.raw).collect();
        let mut blocks = Vec::new();
        for (card, section) in sections[1..].iter().enumerate() {
            for element in &section.elements {
                if let Element::Fence(fence) = element
                    && fence.kind() == "control"
                {
                    let end = fence.end.ok_or_else(|| error(fence.line, "close this block with '```'"))?;
                    // Blank lines keep the line numbers of the lesson's errors.
                    lesson_lines[fence.line as usize - 1..end as usize].fill("");
                    blocks.push((card, fence));
                }
            }
        }
        let mut text = ArticleText::from(Lesson::read(&lesson_lines.join("\n"))?);
        for (card, fence) in blocks {
            let mut step = text.lesson.cards[card].clone();
            if card == 0 && step.genesis.is_empty() {
                step.genesis.clone_from(&text.lesson.genesis);
            }
            if text.controls.insert(card, read_control(fence, &step)?).is_some() {
                return Err(error(fence.line, "a figure has only one control: remove this block"));
            }
        }
        Ok(text)
    }
}

fn error(line: u32, message: &str) -> LessonError {
    LessonError { line, message: message.to_owned() }
}

fn read_control(fence: &Fence<'_>, card: &Card) -> Result<Control, LessonError> {
    if card.genesis.is_empty() || card.scene.is_empty() {
        return Err(error(fence.line, "a card with a control needs its own 'genesis' and 'scene' blocks"));
    }
    let lines: Vec<Line<'_>> = fence.entries().collect();
    let Some(label) = lines.first().and_then(|line| line.text.strip_prefix("? ")) else {
        return Err(error(fence.line, "start the control with '? label'"));
    };
    let groups: Vec<_> = lines[1..].chunk_by(|_, next| !next.text.starts_with("- ")).collect();
    if groups.len() < 2 {
        return Err(error(fence.line, "a control needs at least two options: add '- label :: outcome'"));
    }
    if let Some(line) = groups[0].get(1) {
        return Err(error(line.number, "the first option is the card's own run: change the card instead"));
    }
    let mut options = Vec::new();
    for group in groups {
        let heading = group[0].text.strip_prefix("- ").and_then(|rest| rest.split_once(" :: "));
        let (label, outcome) =
            heading.ok_or_else(|| error(group[0].number, "expected '- label :: outcome'"))?;
        let mut step = if options.is_empty() { card.clone() } else { vary(card, &group[1..])? };
        if step.after.holds.is_empty() {
            return Err(error(group[0].number, "add a 'holds' condition that checks this outcome"));
        }
        step.predict = None;
        step.after.text = prose::read(outcome);
        let genesis = std::mem::take(&mut step.genesis);
        let lesson = Lesson {
            title: label.to_owned(),
            summary: Vec::new(),
            genesis,
            cards: vec![step],
            old_timing: None,
        };
        options.push(ControlOption { label: prose::line(label), lesson });
    }
    Ok(Control { label: prose::line(label), options })
}

/// The card with an option's changes. Without beats of its own, the option has the card's.
fn vary(card: &Card, changes: &[Line<'_>]) -> Result<Card, LessonError> {
    let mut blocks = [card.genesis.clone(), card.script.join("\n"), card.scene.join("\n")];
    let mut holds = Vec::new();
    let mut beats = Vec::new();
    for line in changes {
        let text = line.text.trim_start();
        match text.split_once(' ') {
            Some(("replace", rule)) => {
                replace(&mut blocks, rule).map_err(|message| error(line.number, &message))?
            }
            Some(("holds", condition)) => holds.push(condition.to_owned()),
            _ if is_direction(text) => beats.push(text.to_owned()),
            _ => return Err(error(line.number, "expected 'replace', 'holds', 'key', 'fold' or 'caption'")),
        }
    }
    if beats.is_empty() {
        beats = card.beats.clone();
    }
    let [genesis, script, scene] = blocks;
    let mut step = card.clone();
    step.genesis = genesis;
    step.script = script.lines().map(str::to_owned).collect();
    step.scene = scene.lines().map(str::to_owned).collect();
    step.beats = beats;
    step.after.holds = holds;
    Ok(step)
}

/// Applies `OLD => NEW`, in which `; ` separates lines.
fn replace(blocks: &mut [String], rule: &str) -> Result<(), String> {
    let rule = rule.replace("; ", "\n");
    let (old, new) = rule.split_once(" => ").ok_or("expected 'replace OLD => NEW'")?;
    let count: usize = blocks.iter().map(|block| block.matches(old).count()).sum();
    if count != 1 {
        return Err(format!(
            "{old:?} must occur once in the card's genesis, scenario and scene, not {count} times"
        ));
    }
    for block in blocks {
        *block = block.replace(old, new);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An article whose control starts at line 17.
    fn article(control: &str) -> Result<ArticleText, LessonError> {
        ArticleText::read(&format!(
            "# A\n```genesis\nbrokers 3\n----\nuntil ready\n```\n## B\n```scene\ncluster\n```\n\
             ```scenario\ncrash broker-1\n```\n```holds\ndown broker-1\n```\n```control\n{control}\n```\n"
        ))
    }

    #[test]
    fn each_option_is_checked_against_its_own_run() {
        let change = "replace broker-1 => broker-2; crash broker-3";
        let control = format!(
            "? C\n- a :: A\n- b :: B\n{change}\nholds down broker-3\n- c :: C\n{change}\nholds down broker-1"
        );
        let text = article(&control).expect("a valid control");
        let is_true = text.controls[&0].options.iter().map(|option| option.lesson.check_run().is_empty());
        assert_eq!(is_true.collect::<Vec<_>>(), [true, true, false]);
    }

    #[test]
    fn every_error_is_reported_at_its_line() {
        for (control, expected) in [
            ("", "line 17: start the control"),
            ("? C\n- a :: A", "line 17: a control needs at least two"),
            ("? C\n- a :: A\nholds ready\n- b :: B", "line 20: the first option"),
            ("? C\n- a :: A\n- b", "line 20: expected '- label"),
            ("? C\n- a :: A\n- b :: B", "line 20: add a 'holds'"),
            ("? C\n- a :: A\n- b :: B\nreplace broker => x", "line 21: \"broker\" must occur once"),
            ("? C\n- a :: A\n- b :: B\nreplace broker", "line 21: expected 'replace OLD"),
            ("? C\n- a :: A\n- b :: B\ncrash broker-2", "line 21: expected 'replace', "),
            ("```\n```other", "line 19: unknown block"),
        ] {
            let error = article(control).expect_err(control).to_string();
            assert!(error.starts_with(expected), "{error}");
        }
    }
}
