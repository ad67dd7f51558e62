//! Parses a chapter.
//!
//! A chapter has a `# Title`, a summary, and fenced `format` and `genesis` blocks, followed by cards. A card has a
//! `## Heading`, which may end with its [names](crate::card_names), prose, and these fenced blocks:
//!
//! - `genesis`: starts the card on a new cluster, for example to repeat a run with another release or setting
//! - `drawing`: like `genesis`, but starts from [drawn logs](crate::drawing)
//! - `scene`: what the picture shows from this card on
//! - `focus`: what to highlight besides the things named in the text
//! - `holds`: conditions that are true at that moment
//! - `predict`: a question, with answers written as `- [x] answer :: explanation`, and their [places](crate::spot)
//! - `scenario`: script lines that advance the run, after the question (if any) is answered; those above a line
//!   `ask` are its [premise](crate::premise)
//! - `beats`: the key beat, and the beats that are folded into one step
//! - `optional`: an empty block that takes the card out of the [main path](Card::is_optional)
//! - `act`: what the student [does in the picture](crate::act)
//! - `story`: how a wrong option [plays out](crate::answer_story)
//! - `ending`: the [pins](crate::ending) of the summary
//! - `goal`: the conditions to meet, hints, a solution, the other right and wrong actions, and a takeaway
//!
//! Prose, `focus` and `holds` after the script or the question refer to the moment after the script has run. Text
//! between `<details>` and `</details>` is optional further reading.

use crate::blocks::{blocks, fail};
use crate::card_names::heading;
use crate::format::FileFormat;
use crate::lesson::{Answer, Card, CardContent, Goal, Lesson, Mistake, Part, Predict, SEQUENCE, Trigger};
use crate::markdown::{self, Element, Fence, Line, Section, Syntax};
use crate::normalise::{entry, split_label};
use crate::premise::{self, ASK};
use crate::{act, answer_story, drawing, ending, format, knob, migrate, prose, script, spot};
use kraftscope_core::scenario::{MAX_ERROR_CHARS, abridge};
use kraftscope_core::short::ShortMap;
use kraftscope_core::world::words::fold_line;
use kraftscope_scenes::storyboard::{Direction, is_direction};
use std::fmt;

/// The maximum size of a lesson's file, in bytes. The longest built-in lesson has about a hundredth of it.
pub const MAX_LESSON_BYTES: usize = 1_000_000;

/// The kind of the block that makes a card [optional](Card::is_optional).
pub(crate) const OPTIONAL: &str = "optional";

/// An error in a chapter's file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonError {
    /// The line number, starting at 1.
    pub line: u32,
    /// What is wrong and how to fix it.
    pub message: String,
}

impl fmt::Display for LessonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, abridge(&self.message, MAX_ERROR_CHARS))
    }
}

impl std::error::Error for LessonError {}

enum Piece<'a> {
    Prose(String),
    /// The details shown under *More*.
    More(String),
    Fence(&'a Fence<'a>),
}

/// Splits a lesson's file into the preamble and one section per card. Fails if the file is too large.
pub(crate) fn sections(source: &str) -> Result<Vec<Section<'_>>, LessonError> {
    if source.len() > MAX_LESSON_BYTES {
        let message = format!(
            "this lesson has {} bytes, but the limit is {MAX_LESSON_BYTES} ({} MB): split it into several \
             lessons",
            source.len(),
            MAX_LESSON_BYTES / 1_000_000
        );
        return Err(LessonError { line: 1, message });
    }
    Ok(markdown::sections(source, Syntax::headings(2..=2)))
}

/// The contents of a section, without the lesson's title and without an unclosed block.
fn pieces<'a>(section: &'a Section<'a>) -> Vec<Piece<'a>> {
    let mut pieces = Vec::new();
    let mut prose = String::new();
    for element in &section.elements {
        match element {
            Element::Fence(fence) => {
                flush(&mut prose, &mut pieces);
                pieces.extend(fence.end.map(|_| Piece::Fence(fence)));
            }
            Element::Text(line) if line.number == 1 || prose::is_translation(line.text) => {}
            Element::Text(line) if line.text.starts_with("<details>") => flush(&mut prose, &mut pieces),
            Element::Text(line) if line.text.trim_start() == "</details>" => {
                pieces.push(Piece::More(std::mem::take(&mut prose)));
            }
            Element::Text(line) => prose.extend([line.text, "\n"]),
        }
    }
    flush(&mut prose, &mut pieces);
    pieces
}

fn flush<'a>(prose: &mut String, pieces: &mut Vec<Piece<'a>>) {
    if !prose.trim().is_empty() {
        pieces.push(Piece::Prose(std::mem::take(prose)));
    }
    prose.clear();
}

fn title(source: &str) -> Option<&str> {
    let (level, title) = markdown::lines(source).next()?.heading()?;
    (level == 1).then_some(title)
}

fn lesson(source: &str) -> Result<Lesson, LessonError> {
    let error = |line: u32, message: &str| LessonError { line, message: message.to_string() };
    let sections = sections(source)?;
    let title = title(source)
        .ok_or_else(|| error(1, "the first line must be '# ' followed by the title"))?
        .to_string();
    let mut lesson =
        Lesson { title, summary: Vec::new(), genesis: String::new(), cards: Vec::new(), old_timing: None };
    // The scene that a drawing before the first card gives to that card.
    let mut opening_scene = None;
    let mut cards_by_name = ShortMap::new();
    for section in &sections {
        if section.level > 0 {
            let (title, names) = heading::split(section.title);
            for name in names {
                if cards_by_name.insert(name, lesson.cards.len()).is_some() {
                    return Err(error(
                        section.line,
                        &format!("the name '{name}' is used twice: choose another one"),
                    ));
                }
            }
            let scene = Vec::from_iter(opening_scene.take());
            lesson.cards.push(Card { title: title.to_string(), scene, ..Card::default() });
        }
        for piece in pieces(section) {
            match (piece, lesson.cards.last_mut()) {
                (Piece::Prose(text), None) => lesson.summary.extend(prose::read(&text)),
                (Piece::Prose(text), Some(card)) => content(card).text.extend(prose::read(&text)),
                (Piece::More(text), Some(card)) => content(card).more.extend(prose::read(&text)),
                (Piece::More(_), None) => {
                    return Err(error(1, "'<details>' must be inside a card: move it below a '## ' heading"));
                }
                (Piece::Fence(fence), None) if fence.kind() == "genesis" => lesson.genesis = text(fence),
                (Piece::Fence(fence), None) if fence.kind() == format::TIMING_KEYWORD => {
                    check_value(fence, format::check_timing)?
                }
                (Piece::Fence(fence), None) if fence.kind() == format::FORMAT_KEYWORD => {
                    check_value(fence, format::check_format)?;
                }
                (Piece::Fence(fence), None) if drawing::is_drawing(fence) => {
                    lesson.genesis = drawing::scenario(fence)?;
                    opening_scene = Some(drawing::SCENE.to_owned());
                }
                (Piece::Fence(fence), None) => {
                    return Err(error(
                        fence.line,
                        "only a 'format', 'genesis' or 'drawing' block is allowed before the first card",
                    ));
                }
                (Piece::Fence(fence), Some(card)) => read_fence(fence, card)?,
            }
        }
        let is_last = lesson.cards.len() + 1 == sections.len();
        let is_first_or_last = is_last || lesson.cards.len() == 1;
        if let Some(card) = lesson.cards.last_mut() {
            read_optional(section, card, is_first_or_last)?;
            card.read_spots(block_lines(section, "predict"))?;
            blocks(section, act::KEYWORD).try_for_each(|fence| card.read_act(fence))?;
            blocks(section, answer_story::KEYWORD).try_for_each(|fence| card.read_story(fence))?;
            blocks(section, ending::KEYWORD).try_for_each(|fence| card.read_ending(fence))?;
            blocks(section, knob::KEYWORD).try_for_each(|fence| card.read_knob(fence))?;
            read_premise(section, card)?;
        }
        let recap = block_lines(section, "scene").find_map(|line| Some((line.number, recapped_card(line)?)));
        if let Some((line, name)) = recap {
            read_recap(&mut lesson, cards_by_name.get(name).copied(), is_last)
                .map_err(|message| error(line, message))?;
        }
    }
    if lesson.cards.is_empty() {
        return Err(error(1, "a lesson needs at least one card: start one with a '## ' heading"));
    }
    let semantics = format_of(&sections).semantics();
    script::check(&sections, semantics)?;
    let own_clusters = lesson.cards.iter_mut().map(|card| &mut card.genesis).filter(|text| !text.is_empty());
    for cluster in own_clusters.chain([&mut lesson.genesis]) {
        *cluster = migrate::with_semantics(cluster, semantics);
    }
    Ok(lesson)
}

/// The format that the blocks before a lesson's first card declare.
pub(crate) fn format_of(sections: &[Section<'_>]) -> FileFormat {
    let has = |kind| sections.first().is_some_and(|section| blocks(section, kind).next().is_some());
    if has(format::FORMAT_KEYWORD) {
        FileFormat::Current
    } else if has(format::TIMING_KEYWORD) {
        FileFormat::ExactTiming
    } else {
        FileFormat::Undeclared
    }
}

/// Checks a block that holds one value.
fn check_value(fence: &Fence<'_>, check: fn(&str) -> Result<(), String>) -> Result<(), LessonError> {
    let values: Vec<&str> = fence.entries().map(|line| line.text).collect();
    let line = fence.entries().last().map_or(fence.line, |line| line.number);
    check(&values.join(" ")).map_err(|message| LessonError { line, message })
}

/// The lines of a section's blocks of one kind.
fn block_lines<'a>(section: &'a Section<'a>, kind: &'a str) -> impl Iterator<Item = Line<'a>> {
    blocks(section, kind).flat_map(|fence| fence.entries())
}

fn read_optional(section: &Section<'_>, card: &mut Card, is_first_or_last: bool) -> Result<(), LessonError> {
    let Some(fence) = blocks(section, OPTIONAL).next() else { return Ok(()) };
    if is_first_or_last || card.goal.is_some() {
        return fail(
            fence.line,
            "the first card, the last card and a task cannot be optional: remove this block",
        );
    }
    card.is_optional = true;
    Ok(())
}

/// Takes the line `ask` out of the card's script.
fn read_premise(section: &Section<'_>, card: &mut Card) -> Result<(), LessonError> {
    let Some(count) = card.script.iter().position(|line| line == ASK) else { return Ok(()) };
    card.script.remove(count);
    if count == card.script.len() || card.script.iter().any(|line| line == ASK) {
        let last = block_lines(section, "scenario").filter(|line| line.text.trim() == ASK).last();
        return Err(LessonError {
            line: last.map_or(section.line, |line| line.number),
            message: format!("write '{ASK}' once, between the premise and the lines that show the answer"),
        });
    }
    card.premise_lines = count;
    Ok(())
}

/// The name in the line `sequence of NAME`.
pub(crate) fn recapped_card(line: Line<'_>) -> Option<&str> {
    Some(line.text.trim().strip_prefix(SEQUENCE)?.trim_start().strip_prefix("of ")?.trim())
}

/// Gives the latest card the lesson's own run up to the end of an earlier `card`.
fn read_recap(lesson: &mut Lesson, index: Option<usize>, is_last: bool) -> Result<(), &'static str> {
    let own = lesson.cards.len() - 1;
    let index = index.filter(|index| *index < own);
    let index = index.ok_or("no earlier card has this name: end its heading with '{#name}'")?;
    let card = &lesson.cards[own];
    if !(is_last && card.genesis.is_empty() && card.script.is_empty() && card.goal.is_none()) {
        return Err(
            "'sequence of' is for a last card without a cluster, a script or a task: write 'sequence'",
        );
    }
    let mut lines = lesson.scenario_before(index);
    lines.extend(lesson.cards[index].all_lines().cloned());
    lesson.cards[own].genesis = lines.join("\n") + "\n";
    Ok(())
}

/// The scene that the text being parsed belongs to.
fn content(card: &mut Card) -> &mut CardContent {
    if card.script.is_empty() && card.predict.is_none() { &mut card.before } else { &mut card.after }
}

fn read_fence(fence: &Fence<'_>, card: &mut Card) -> Result<(), LessonError> {
    let lines =
        || fence.entries().map(|line| fold_line(line.text.trim_start())).filter(|line| !line.is_empty());
    match fence.kind() {
        "genesis" => card.genesis = text(fence),
        "scene" => card.scene = scene_lines(fence)?,
        "beats" => card.beats.extend(beat_lines(fence)?),
        "focus" => content(card).focus = lines().collect::<Vec<_>>().join(" "),
        "holds" => content(card).holds.extend(lines().map(String::from)),
        "scenario" => card.script.extend(lines().map(String::from)),
        "predict" => card.predict = Some(predict(fence)?),
        "goal" => card.goal = Some(goal(fence)?),
        // These are read when the card is complete.
        OPTIONAL | act::KEYWORD | answer_story::KEYWORD | ending::KEYWORD | knob::KEYWORD => {}
        kind @ (format::TIMING_KEYWORD | format::FORMAT_KEYWORD) => {
            let message =
                format!("the {kind} applies to the whole lesson: move this block above the first card");
            return Err(LessonError { line: fence.line, message });
        }
        _ if drawing::is_drawing(fence) => {
            card.genesis = drawing::scenario(fence)?;
            if card.scene.is_empty() {
                card.scene.push(drawing::SCENE.to_owned());
            }
        }
        other => {
            let message = format!(
                "unknown block '{other}': expected genesis, drawing, scene, focus, holds, predict, \
                 scenario, beats, act, knob, story, goal, ending or optional"
            );
            return Err(LessonError { line: fence.line, message });
        }
    }
    Ok(())
}

fn scene_lines(fence: &Fence<'_>) -> Result<Vec<String>, LessonError> {
    if let Some(line) = fence.entries().find(|line| is_direction(line.text.trim_start())) {
        return Err(LessonError { line: line.number, message: "move this line to a 'beats' block".into() });
    }
    let lines = fence.entries().map(|line| if recapped_card(line).is_some() { SEQUENCE } else { line.text });
    Ok(lines.map(|text| fold_line(text.trim_start()).into_owned()).collect())
}

fn beat_lines(fence: &Fence<'_>) -> Result<Vec<String>, LessonError> {
    let mut lines = Vec::new();
    for line in fence.entries() {
        let text = line.text.trim();
        Direction::parse(text).map_err(|message| LessonError { line: line.number, message })?;
        lines.push(text.to_owned());
    }
    Ok(lines)
}

fn text(fence: &Fence<'_>) -> String {
    markdown::join(fence.lines.iter().copied())
}

fn predict(fence: &Fence<'_>) -> Result<Predict, LessonError> {
    let given =
        fence.entries().find_map(|line| premise::given(line.text)).map(|text| prose::line(text.trim()));
    let mut predict = Predict { given, question: Vec::new(), answers: Vec::new() };
    let is_own = |line: &Line<'_>| spot::in_line(line.text).is_none() && premise::given(line.text).is_none();
    for line in fence.entries().filter(is_own) {
        let wrong = LessonError {
            line: line.number,
            message: "expected '? question', followed by '- [x] correct answer :: why' and '- [ ] wrong \
                      answer :: why not'"
                .into(),
        };
        if let Some(question) = line.raw.strip_prefix("? ") {
            predict.question = prose::line(question.trim_end());
            continue;
        }
        let (right, rest) = match (line.raw.strip_prefix("- [x] "), line.raw.strip_prefix("- [ ] ")) {
            (Some(rest), _) => (true, rest),
            (None, Some(rest)) => (false, rest),
            (None, None) => return Err(wrong),
        };
        let (text, explanation) = split_label(rest).ok_or(wrong)?;
        predict.answers.push(Answer {
            text: prose::line(text),
            right,
            explanation: prose::line(explanation.trim_end()),
            places: None,
        });
    }
    if predict.answers.iter().filter(|answer| answer.right).count() != 1 {
        return Err(LessonError {
            line: fence.line,
            message: "exactly one answer must be marked correct with '- [x]'".into(),
        });
    }
    Ok(predict)
}

fn goal(fence: &Fence<'_>) -> Result<Goal, LessonError> {
    let mut goal = Goal::default();
    for line in fence.entries() {
        match entry(line.raw).as_ref().map(|(key, rest)| (key.as_str(), *rest)) {
            Some(("text", rest)) => goal.text = prose::line(rest.trim_end()),
            Some(("reached", rest)) => {
                let (text, condition) = split_label(rest).unwrap_or(("", rest));
                goal.parts
                    .push(Part { text: prose::line(text), condition: fold_line(condition.trim()).into() });
            }
            Some(("hint", rest)) => goal.hints.push(prose::line(rest.trim_end())),
            Some(("solution", rest)) => goal.solution.push(fold_line(rest.trim()).into()),
            Some(("takeaway", _)) if goal.takeaway.is_some() => {
                return fail(line.number, "a task has only one takeaway: join the two lines");
            }
            Some(("takeaway", text)) => goal.takeaway = Some(prose::line(text.trim())),
            Some(("also", rest)) => goal.alternatives.extend(action_list(rest)),
            Some((key @ ("avoid" | "wrong"), rest)) if let Some((text, when)) = split_label(rest) => {
                let trigger = if key == "avoid" {
                    Trigger::Actions(action_list(when))
                } else {
                    Trigger::State(fold_line(when.trim()).into())
                };
                goal.mistakes.push(Mistake { text: prose::line(text), trigger });
            }
            _ => {
                let message = "expected 'text: …', 'reached: text :: CONDITION', 'hint: …', 'solution: \
                               LINE', 'takeaway: …', 'also: ACTIONS', 'avoid: text :: ACTIONS' or 'wrong: \
                               text :: CONDITION'";
                return Err(LessonError { line: line.number, message: message.into() });
            }
        }
    }
    Ok(goal)
}

/// Splits a list of actions. A full-width comma needs no space after it, unless it is part of a record.
fn action_list(text: &str) -> Vec<String> {
    let mut actions = Vec::new();
    for part in text.split(", ") {
        let folded = fold_line(part.trim());
        // Commas also separate brokers and cleanup policies.
        if part.contains(',')
            || folded.contains("reassign ")
            || folded.contains("config ")
            || folded.contains(" on ")
        {
            actions.push(folded.into_owned());
        } else {
            actions.extend(folded.split(',').map(|action| action.trim().to_owned()));
        }
    }
    actions
}

impl Lesson {
    /// Whether this text starts like a lesson. A title alone is not enough, since a scenario comment looks the same.
    pub fn is_lesson(text: &str) -> bool {
        title(text).is_some()
            && markdown::lines(text)
                .any(|line| matches!(line.heading(), Some((2, _))) || line.text.starts_with("```"))
    }

    /// Parses a chapter of at most [`MAX_LESSON_BYTES`]. Errors include the line number.
    pub fn read(source: &str) -> Result<Lesson, LessonError> {
        lesson(source)
    }
}
