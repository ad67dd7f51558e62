//! A lesson's cards as static text for use outside the web app, with placeholders filled in and the two moments in
//! sequence.

use crate::lesson::{Card, Lesson, Predict, SceneTracker};
use crate::moment::{Figure, Moment};
use crate::prose::{Block, Inline};
use kraftscope_core::beats::{self, Beat, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_words::Sign;

/// One card.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CardText {
    /// The card's heading, which may give away the answer.
    pub title: String,
    /// The text shown before the script runs.
    pub before: Vec<Block>,
    /// The question.
    pub asked: Option<Predict>,
    /// Whether the card advances the run.
    pub moves: bool,
    /// The text shown after the script has run.
    pub after: Vec<Block>,
    /// The instructions for the goal.
    pub goal: Vec<Inline>,
    /// The details shown under *More*, before and after the script.
    pub more: [Vec<Block>; 2],
    /// The parts of the goal that have their own text.
    pub parts: Vec<Vec<Inline>>,
    /// The hints for the goal.
    pub hints: Vec<Vec<Inline>>,
}

/// A card's scene and the beats that a student sees in it.
#[derive(Clone, Debug)]
pub struct CardRun {
    /// The run, computed to the end of the card.
    pub history: History,
    /// The scene.
    pub subject: Subject,
    /// What the card leaves out of the scene.
    pub hidden: Vec<Sign>,
    /// The event at which the card opens, after its premise.
    pub start: StepId,
    /// The event at which its script ends.
    pub script_end: StepId,
    /// The beats of the script, followed by the beats of the goal's solution.
    pub beats: Vec<Beat>,
    /// How many of the beats belong to the script.
    pub script_beats: usize,
}

impl CardRun {
    /// Runs a card's script and solution on `history`, which is at the start of the card.
    fn play(
        card: &Card,
        mut history: History,
        (subject, hidden): (Subject, Vec<Sign>),
    ) -> Result<CardRun, String> {
        Lesson::play(&mut history, card.premise())?;
        let start = history.event();
        let play = |history: &mut History, lines: &[String]| {
            let from = Position::of(history);
            Lesson::play(history, lines)?;
            Ok::<_, String>(beats::between(history, subject, (from, Position::of(history)), false))
        };
        let mut beats = play(&mut history, card.played_lines())?;
        let script_end = history.event();
        let script_beats = beats.len();
        if let Some(goal) = &card.goal {
            beats.extend(play(&mut history, &goal.solution)?);
        }
        Ok(CardRun { history, subject, hidden, start, script_end, beats, script_beats })
    }
}

impl Lesson {
    /// Runs one card, given its zero-based index. The error identifies the script line that failed.
    pub fn card_run(&self, index: usize) -> Result<CardRun, String> {
        let card = self.cards.get(index).ok_or_else(|| format!("there is no card {}", index + 1))?;
        let history = if card.knob.is_some() { self.opening(index)? } else { self.history(index)? };
        let scene = self.scene(index, &history.names())?;
        CardRun::play(card, history, scene)
    }

    /// Calls `visit` with the index and the run of each card. Unlike [`Lesson::card_run`], it continues the run of the
    /// previous card instead of replaying it.
    pub fn for_each_card_run(&self, mut visit: impl FnMut(usize, &CardRun)) -> Result<(), String> {
        let mut previous = None;
        let mut scenes = SceneTracker::default();
        for (index, card) in self.cards.iter().enumerate() {
            let history = match previous {
                Some(history) if card.genesis.is_empty() => history,
                _ => self.history(index)?,
            };
            scenes.enter(card);
            if card.knob.is_some() {
                visit(index, &self.card_run(index)?);
                previous = Some(history);
                continue;
            }
            let scene = scenes.scene(&history.names()).clone()?;
            let run = CardRun::play(card, history, scene)?;
            visit(index, &run);
            previous = Some(run.history);
        }
        Ok(())
    }

    /// All cards as static text. The error identifies the card that failed to run.
    pub fn card_texts(&self) -> Result<Vec<CardText>, String> {
        let mut history = self.history(0)?;
        let mut all = Vec::new();
        for (number, card) in self.cards.iter().enumerate() {
            let place = |what: String| format!("card {} '{}': {what}", number + 1, card.title);
            if !card.genesis.is_empty() {
                history = self.history(number).map_err(place)?;
            }
            Lesson::play(&mut history, card.premise()).map_err(place)?;
            let began = history.now();
            let figures = |history: &History, parts: &[&[Inline]]| {
                let text = Block::Paragraph(parts.concat());
                Moment::of(history, began).figures(&[text]).map_err(place)
            };
            let runs = |text: &[Block]| text.iter().flat_map(Block::runs).cloned().collect::<Vec<_>>();
            let answers = || card.predict.iter().flat_map(|asked| &asked.answers);
            let choices: Vec<Inline> = answers().flat_map(|answer| answer.text.clone()).collect();
            let reasons: Vec<Inline> = answers().flat_map(|answer| answer.explanation.clone()).collect();
            let question = card.predict.as_ref().map(|asked| asked.question.as_slice()).unwrap_or_default();
            let goal = card.goal.as_ref().map(|goal| goal.text.as_slice()).unwrap_or_default();
            let opening = [runs(&card.before.text), runs(&card.before.more)].concat();
            let now = figures(&history, &[&opening, question, &choices])?;
            Lesson::play(&mut history, card.played_lines()).map_err(place)?;
            let closing = [runs(&card.after.text), runs(&card.after.more)].concat();
            let after = figures(&history, &[&closing, &reasons, goal])?;
            let parts = card.goal.iter().flat_map(|goal| &goal.parts).filter(|part| !part.text.is_empty());
            let hints = card.goal.iter().flat_map(|goal| &goal.hints);
            let knob =
                card.knob.as_ref().map(|knob| knob.as_text(self, number)).transpose().map_err(place)?;
            all.push(CardText {
                title: card.title.clone(),
                before: blocks(&card.before.text, &now),
                asked: card.predict.as_ref().map(|asked| asked.filled(&now, &after)),
                moves: !card.script.is_empty() || knob.is_some(),
                after: knob.unwrap_or_else(|| blocks(&card.after.text, &after)),
                goal: filled(goal, &after),
                more: [blocks(&card.before.more, &now), blocks(&card.after.more, &after)],
                parts: parts.map(|part| filled(&part.text, &after)).collect(),
                hints: hints.map(|hint| filled(hint, &after)).collect(),
            });
            if let Some(goal) = &card.goal {
                Lesson::play(&mut history, &goal.solution).map_err(place)?;
            }
        }
        Ok(all)
    }
}

fn filled(runs: &[Inline], figures: &[Figure]) -> Vec<Inline> {
    runs.iter().map(|run| run.filled(figures)).collect()
}

fn blocks(text: &[Block], figures: &[Figure]) -> Vec<Block> {
    let block = |block: &Block| match block {
        Block::Paragraph(runs) => Block::Paragraph(filled(runs, figures)),
        Block::List(items) => Block::List(items.iter().map(|item| filled(item, figures)).collect()),
    };
    text.iter().map(block).collect()
}

impl Predict {
    /// Fills in the placeholders, using `now` for the question and `after` for the explanations.
    fn filled(&self, now: &[Figure], after: &[Figure]) -> Predict {
        let mut asked = self.clone();
        asked.question = filled(&asked.question, now);
        for answer in &mut asked.answers {
            answer.text = filled(&answer.text, now);
            answer.explanation = filled(&answer.explanation, after);
        }
        asked
    }
}
