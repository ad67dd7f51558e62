//! A lesson is a sequence of cards, each with its text, its focus and its script.
//!
//! A card has text for two moments: before its script runs and after. Each is a [`CardContent`]. A lesson uses a single run;
//! see `parse` for the file format.

use crate::compared::read_variant;
use crate::extras::Extra;
use crate::migrate::OldTiming;
use crate::moment::Moment;
use crate::prose::{Block, Inline};
use crate::{AnswerStory, CardAct, Ending, Knob};
use kraftscope_core::beats::Subject;
use kraftscope_core::compare::Variant;
use kraftscope_core::history::{History, ScriptTiming, play_line};
use kraftscope_core::id::NodeId;
use kraftscope_core::scenario::{Condition, Line};
use kraftscope_core::world::words::{Names, fold_line};
use kraftscope_scenes::Query;
use kraftscope_words::Sign;

/// A chapter in one language.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lesson {
    /// The lesson's title.
    pub title: String,
    /// What the lesson teaches, in a sentence or two.
    pub summary: Vec<Block>,
    /// The initial cluster, as scenario text.
    pub genesis: String,
    /// The cards, in order.
    pub cards: Vec<Card>,
    /// Set if the lesson plays with the timing of an earlier release.
    pub old_timing: Option<OldTiming>,
}

/// One card.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Card {
    /// The card's heading.
    pub title: String,
    /// A new cluster for this card, as scenario text; if empty, the card continues where the previous one ended.
    pub genesis: String,
    /// The lines of the card's `scene` block; empty if it keeps the previous card's scene. They can name topics, which
    /// only the run knows.
    pub scene: Vec<String>,
    /// The lines of the card's `beats` block.
    pub beats: Vec<String>,
    /// Whether a student passes this card unless they ask for it. It keeps its place in the lesson, so links, ranges of
    /// cards and points do not depend on this.
    pub is_optional: bool,
    /// The content shown before the script runs.
    pub before: CardContent,
    /// A question to be answered before the script runs.
    pub predict: Option<Predict>,
    /// The script lines that advance the run.
    pub script: Vec<String>,
    /// How many of those lines are the [premise](Card::premise).
    pub(crate) premise_lines: usize,
    /// What the student does in the picture.
    pub act: Option<CardAct>,
    /// A slider that takes the place of the card's script.
    pub knob: Option<Knob>,
    /// The stories of the question's wrong options.
    pub stories: Vec<AnswerStory>,
    /// What a summary adds to its list.
    pub ending: Ending,
    /// The content shown after the script has run.
    pub after: CardContent,
    /// A goal for the student to reach.
    pub goal: Option<Goal>,
}

/// The content of a card at one moment of the run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CardContent {
    /// The text. A placeholder such as `{hw orders-0}` is replaced by its value at that moment.
    pub text: Vec<Block>,
    /// The details shown under *More*.
    pub more: Vec<Block>,
    /// What to highlight besides the things named in the text, in the syntax of `Thing`.
    pub focus: String,
    /// The conditions that the text claims are true at that moment.
    pub holds: Vec<String>,
}

/// A multiple-choice question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Predict {
    /// The premise in one line, for a room that does not see the card's paragraph.
    pub given: Option<Vec<Inline>>,
    /// The question.
    pub question: Vec<Inline>,
    /// The answers; exactly one is correct.
    pub answers: Vec<Answer>,
}

/// One answer to a question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The text of the answer.
    pub text: Vec<Inline>,
    /// Whether the answer is correct.
    pub right: bool,
    /// Why the answer is correct, or which misconception it reflects.
    pub explanation: Vec<Inline>,
    /// The [places](kraftscope_scenes::guess::Spot) in the picture that choose it.
    pub places: Option<String>,
}

/// A state that the student must reach by acting on the cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Goal {
    /// The instructions.
    pub text: Vec<Inline>,
    /// The conditions that must all be met.
    pub parts: Vec<Part>,
    /// Hints, revealed one at a time.
    pub hints: Vec<Vec<Inline>>,
    /// Script lines that reach the goal. The tests run them.
    pub solution: Vec<String>,
    /// Other actions that are right, each a verb and any of the words that follow it: `crash broker-1`.
    pub alternatives: Vec<String>,
    /// What ends an attempt without success.
    pub mistakes: Vec<Mistake>,
    /// What the task showed. It gives away the solution, so it is kept apart from the card's prose, which articles and
    /// handouts print.
    pub takeaway: Option<Vec<Inline>>,
}

/// A wrong way to approach a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    /// The sentence that tells the student what went wrong.
    pub text: Vec<Inline>,
    /// How it is recognised.
    pub trigger: Trigger,
}

/// How a [`Mistake`] is recognised.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trigger {
    /// The student takes one of these actions, written like [`Goal::alternatives`].
    Actions(Vec<String>),
    /// This condition holds before the goal is reached.
    State(String),
}

/// One condition of a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// The description; empty if the goal's own text covers it.
    pub text: Vec<Inline>,
    /// The condition, as scenario text.
    pub condition: String,
}

impl Lesson {
    /// The run at the start of this card: the most recent new cluster, plus the effects of every card since. The error
    /// identifies the line.
    pub fn history(&self, step: usize) -> Result<History, String> {
        self.history_with(step, self.timing())
    }

    pub(crate) fn history_with(&self, card: usize, timing: ScriptTiming) -> Result<History, String> {
        let (first, genesis) = self.cluster_of(card);
        let mut history = History::from_text_with(genesis, timing).map_err(|error| error.to_string())?;
        for before in self.cards.iter().take(card).skip(first) {
            Lesson::play(&mut history, &before.script)?;
            if let Some(goal) = &before.goal {
                Lesson::play(&mut history, &goal.solution)?;
            }
        }
        Ok(history)
    }

    /// The first card that uses this card's cluster, and the scenario text that creates the cluster.
    pub fn cluster_of(&self, card: usize) -> (usize, &str) {
        match self.cards.iter().take(card + 1).rposition(|card| !card.genesis.is_empty()) {
            Some(first) => (first, &self.cards[first].genesis),
            None => (0, &self.genesis),
        }
    }

    /// The lines of the scenario that leads to [`Lesson::history`].
    pub(crate) fn scenario_before(&self, card: usize) -> Vec<String> {
        let (first, genesis) = self.cluster_of(card);
        let mut lines: Vec<String> = genesis.lines().map(str::to_owned).collect();
        if !lines.iter().any(|line| fold_line(line.trim()) == "----") {
            lines.push("----".to_owned());
        }
        lines.extend(self.cards[first..card].iter().flat_map(Card::all_lines).cloned());
        lines
    }

    /// The run from which the student tries to reach this card's goal: after the card's script.
    pub fn goal_start(&self, step: usize) -> Result<History, String> {
        self.goal_start_with(step, self.timing())
    }

    /// Like [`Lesson::goal_start`], with this timing.
    pub fn goal_start_with(&self, card: usize, timing: ScriptTiming) -> Result<History, String> {
        let mut history = self.history_with(card, timing)?;
        Lesson::play(&mut history, self.cards.get(card).map_or(&[], |card| &card.script))?;
        Ok(history)
    }

    /// The index of each card with a question, and the index of its correct option.
    pub fn correct_options(&self) -> Vec<(usize, usize)> {
        let correct = |card: &Card| card.predict.as_ref()?.answers.iter().position(|answer| answer.right);
        self.cards.iter().enumerate().filter_map(|(index, card)| Some((index, correct(card)?))).collect()
    }

    /// This card's scene and the signs hidden in it. A lesson without a `scene` block shows the whole cluster. The
    /// error identifies what could not be parsed.
    pub fn scene(&self, step: usize, names: &Names) -> Result<(Subject, Vec<Sign>), String> {
        read_scene(self.scene_block(step), names)
    }

    /// The lines of the `scene` block that applies to this card.
    pub(crate) fn scene_block(&self, card: usize) -> &[String] {
        let staged = self.cards.iter().take(card + 1).rfind(|card| !card.scene.is_empty());
        staged.map_or(&[], |card| &card.scene)
    }

    /// The variant of the cluster that this card shows beside its own, if its `scene` block has a `compare` line.
    pub fn compared(&self, step: usize) -> Option<Variant> {
        self.scene_block(step)
            .iter()
            .rfind(|line| line.starts_with(COMPARE))
            .and_then(|line| read_variant(line).ok())
    }

    /// The question of the Why card that this card opens, if its `scene` block has a `why` line.
    pub fn why(&self, step: usize, names: &Names) -> Option<Query> {
        let text = self.scene_block(step).iter().rev().find_map(|line| argument(line, WHY))?;
        Query::parse(text, names).ok()
    }

    /// The node whose point of view this card shows, if its `scene` block has a `see-as` line.
    pub fn viewpoint(&self, step: usize) -> Option<NodeId> {
        let name = self.scene_block(step).iter().rev().find_map(|line| argument(line, SEE_AS))?;
        NodeId::parse(name).ok()
    }

    /// Whether this card opens as a sequence, because its `scene` block has the line `sequence`.
    pub fn shows_sequence(&self, step: usize) -> bool {
        self.scene_block(step).iter().any(|line| argument(line, SEQUENCE).is_some())
    }

    /// Whether this card is a summary that opens as a sequence.
    pub fn has_recap(&self, card: usize) -> bool {
        self.cards.get(card).is_some_and(Card::sums_up) && self.shows_sequence(card)
    }

    /// Whether the lesson demonstrates an invariant violation, that is, whether a card waits for or expects one.
    pub(crate) fn breaks_a_promise(&self) -> bool {
        let lines = self.cards.iter().flat_map(|card| &card.script);
        lines.into_iter().any(|line| line.split_whitespace().any(|word| word == "broken"))
    }

    /// Runs script lines on `history`. The error identifies the line.
    pub fn play(history: &mut History, lines: &[String]) -> Result<(), String> {
        for line in lines {
            let read = Line::parse(line, &history.names()).map_err(|error| format!("'{line}': {error}"))?;
            play_line(history, &read).map_err(|error| format!("'{line}': {error}"))?;
        }
        Ok(())
    }
}

/// The subject of a `scene` block and the signs that it hides, or the reason why it is invalid.
type ParsedScene = Result<(Subject, Vec<Sign>), String>;

/// [`Lesson::scene`] for consecutive cards, without searching the earlier cards or parsing their blocks again.
#[derive(Debug, Default)]
pub(crate) struct SceneTracker<'a> {
    /// The lines of the latest `scene` block.
    lines: &'a [String],
    /// Their meaning with these topic names.
    cache: Option<(Names, ParsedScene)>,
}

impl<'a> SceneTracker<'a> {
    /// Moves to the next card.
    pub(crate) fn enter(&mut self, card: &'a Card) {
        if !card.scene.is_empty() {
            *self = SceneTracker { lines: &card.scene, cache: None };
        }
    }

    /// The scene of the current card.
    pub(crate) fn scene(&mut self, names: &Names) -> &ParsedScene {
        self.cache.take_if(|(cached, _)| cached != names);
        &self.cache.get_or_insert_with(|| (names.clone(), read_scene(self.lines, names))).1
    }
}

fn read_scene(lines: &[String], names: &Names) -> ParsedScene {
    let mut scene = (Subject::Cluster, Vec::new());
    lines.iter().try_for_each(|line| read_scene_line(line, names, &mut scene))?;
    Ok(scene)
}

/// The start of the line of a `scene` block that shows another cluster beside the card's own.
const COMPARE: &str = "compare ";

/// The keywords of the lines that open a Why card and a point of view.
const WHY: &str = "why";
const SEE_AS: &str = "see-as";

/// The line that shows the sequence instead of the picture.
pub(crate) const SEQUENCE: &str = "sequence";

/// The rest of a line that starts with this keyword.
fn argument<'a>(line: &'a str, keyword: &str) -> Option<&'a str> {
    let (first, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    (first == keyword).then(|| rest.trim())
}

/// Applies one line of a `scene` block to the subject and the hidden signs.
pub(crate) fn read_scene_line(
    line: &str,
    names: &Names,
    (subject, hidden): &mut (Subject, Vec<Sign>),
) -> Result<(), String> {
    if line.starts_with(COMPARE) {
        return read_variant(line).map(drop);
    }
    if let Some(extra) = Extra::parse(line) {
        return extra.map(drop);
    }
    if let Some(text) = argument(line, WHY) {
        return Query::parse(text, names).map(drop);
    }
    if let Some(name) = argument(line, SEE_AS) {
        let error =
            |_| format!("'{line}' must name one node: write 'see-as broker-1' or 'see-as producer-1'");
        return NodeId::parse(name).map(drop).map_err(error);
    }
    match argument(line, SEQUENCE) {
        Some("") => return Ok(()),
        Some(rest) => {
            return Err(format!("'{SEQUENCE}' needs a line of its own: move '{rest}' to the next line"));
        }
        None => {}
    }
    let Some(words) = line.strip_prefix("hide ") else {
        *subject = Subject::parse(line, names)?;
        return Ok(());
    };
    for word in words.split_whitespace() {
        let known = || Sign::ALL.iter().map(|sign| sign.word()).collect::<Vec<_>>().join(", ");
        let sign = Sign::ALL.iter().find(|sign| sign.word() == word);
        hidden.push(*sign.ok_or_else(|| format!("'{word}' cannot be hidden: expected any of {}", known()))?);
    }
    Ok(())
}

impl Card {
    /// The script, followed by the solution of the goal.
    pub(crate) fn all_lines(&self) -> impl Iterator<Item = &String> {
        self.script.iter().chain(self.goal.iter().flat_map(|goal| &goal.solution))
    }

    /// The focus after the script has run, which defaults to the focus before it.
    pub(crate) fn focus_after(&self) -> &str {
        if self.after.focus.is_empty() { &self.before.focus } else { &self.after.focus }
    }

    /// Whether this is a recap, as the last card of a lesson must be.
    pub fn sums_up(&self) -> bool {
        matches!(self.before.text.as_slice(), [Block::List(_)])
            && self.script.is_empty()
            && self.predict.is_none()
            && self.goal.is_none()
            && self.knob.is_none()
    }
}

impl CardContent {
    /// The first claim that is false at this moment.
    pub(crate) fn false_claim(&self, moment: &Moment<'_>) -> Option<&str> {
        self.holds.iter().map(String::as_str).find(|claim| !moment.holds(claim))
    }
}

impl Goal {
    /// Whether the goal is reached at the cursor of `history`.
    pub fn is_reached(&self, history: &History) -> bool {
        let names = history.names();
        self.parts.iter().all(|part| {
            Condition::parse(&part.condition, &names).is_ok_and(|condition| history.holds(&condition))
        })
    }
}
