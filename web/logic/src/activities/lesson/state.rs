//! The student's progress in a lesson.

use super::contrast::Contrast;
use super::pacing::ShownTexts;
use super::passage::Origin;
use crate::model::coursework::record::Record;
use crate::run::session::Session;
use kraftscope_core::beats::Position;
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;
use kraftscope_tutorials::card_names::CardNames;
use kraftscope_tutorials::{
    Block, Card, CardAct, CardContent, Chapter, Figure, Inline, KnobResult, Lesson, LessonError, Moment,
    Predict, Syllabus, Term,
};
use kraftscope_words::Sign;
use serde::{Deserialize, Serialize};
use std::rc::Rc;

/// The student's progress on one card.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct Progress {
    /// The chosen answer.
    pub answer: Option<usize>,
    /// A presentation has passed the question without a vote.
    pub is_waived: bool,
    /// The latest target of the card's act that was clicked.
    pub clicked: Option<usize>,
    /// The position to which the card's knob was moved.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub knob: Option<usize>,
    /// The knob has been at the position to find.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_knob_found: bool,
    /// The script was started.
    pub ran: bool,
    /// The goal was reached.
    pub reached: bool,
    /// The student asked for the solution.
    pub shown: bool,
    /// The number of hints requested.
    pub hints: usize,
    /// The goal was reached on this or an earlier visit to the card.
    pub solved: bool,
    /// How the student is doing on the goal.
    pub attempt: Attempt,
    /// The attempt has left the solution, or used up its actions, and waiting brings the goal no nearer.
    pub is_stalled: bool,
}

impl Progress {
    /// Makes the card ask its question again.
    pub const fn reopen(&mut self) {
        self.answer = None;
        self.is_waived = false;
    }
}

/// How the student is doing on a goal.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Attempt {
    /// They have not acted yet.
    #[default]
    Untouched,
    /// Their latest action is one that the goal expects.
    Started,
    /// The goal does not need their latest action, but may still be reached.
    Unneeded,
    /// They have to start again.
    Failed {
        /// The index of the goal's mistake.
        mistake: usize,
        /// The event at which it was noticed.
        event: StepId,
    },
}

/// The progress of one part of a goal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum PartProgress {
    /// Whether the condition holds.
    Met(bool),
    /// The current count and the required count.
    Count(u64, u64),
}

impl PartProgress {
    /// Whether this part is complete.
    pub const fn is_met(self) -> bool {
        match self {
            PartProgress::Met(met) => met,
            PartProgress::Count(now, to) => now >= to,
        }
    }
}

/// The state of the active lesson.
#[derive(Clone, Debug, PartialEq)]
pub struct LessonState {
    /// The lesson's chapter.
    pub chapter: &'static Chapter,
    /// The source text, if the lesson is user-written.
    pub own: Option<Rc<str>>,
    /// The card that it was made from, if it is a passage.
    pub passage: Option<Origin>,
    /// The lesson's content in the page's language.
    pub lesson: Rc<Lesson>,
    /// The glossary terms.
    pub terms: Rc<Vec<Term>>,
    /// The 0-based index of the current card.
    pub index: usize,
    /// The progress on each card.
    pub cards: Vec<Progress>,
    /// The indicators that the card hides in its scene.
    pub hidden: Rc<Vec<Sign>>,
    /// The figures referenced by the text before the card's script.
    pub figures: Rc<Vec<Figure>>,
    /// The figures referenced by the text after the script.
    pub figures_after: Rc<Vec<Figure>>,
    /// The result at each position of the card's knob.
    pub(super) knob_results: Rc<Vec<KnobResult>>,
    /// What the card shows beside its conclusion.
    pub(super) contrast: Option<Rc<Contrast>>,
    /// The progress of each part of the goal.
    pub parts: Vec<PartProgress>,
    /// What the course has taught by this card.
    pub syllabus: Rc<Syllabus>,
    /// The sentences and explanations that the student has seen.
    pub(super) shown_texts: Rc<ShownTexts>,
    /// The time until which the run plays on to show the result of the goal that was just reached.
    pub(super) payoff_until: Option<Time>,
    /// Since when the goal's conditions have held while the picture does not show it yet.
    pub(super) met_since: Option<Time>,
    /// The event at which playback ends: the last event of the key beat, or else of the script.
    pub(super) ends: StepId,
    /// The event at which waiting solves the task, once the student has acted.
    pub(super) pending_result: Option<StepId>,
    /// The position at which the card started.
    pub start: Position,
    /// The position at which the card's script or solution ends, once it has been computed.
    pub(super) script_end: Option<Position>,
}

impl LessonState {
    pub fn open(chapter: &'static Chapter, text: &str, terms: Vec<Term>) -> Result<LessonState, String> {
        let read = if chapter == Chapter::OWN { Lesson::read_custom } else { Lesson::read };
        LessonState::open_with(read, chapter, text, terms)
    }

    pub(super) fn open_with(
        read: fn(&str) -> Result<Lesson, LessonError>,
        chapter: &'static Chapter,
        text: &str,
        terms: Vec<Term>,
    ) -> Result<LessonState, String> {
        let lesson = read(text).map_err(|error| error.to_string())?;
        let own = (chapter == Chapter::OWN).then(|| text.into());
        Ok(LessonState {
            chapter,
            own,
            passage: None,
            cards: vec![Progress::default(); lesson.cards.len()],
            lesson: Rc::new(lesson),
            terms: Rc::new(terms),
            index: 0,
            hidden: Rc::default(),
            figures: Rc::default(),
            figures_after: Rc::default(),
            knob_results: Rc::default(),
            contrast: None,
            parts: Vec::new(),
            syllabus: Rc::default(),
            shown_texts: Rc::default(),
            payoff_until: None,
            met_since: None,
            ends: StepId(0),
            pending_result: None,
            start: Position::default(),
            script_end: None,
        })
    }

    /// The current card.
    pub fn now(&self) -> &Card {
        &self.lesson.cards[self.index]
    }

    /// The current card in links and stored work: its name, or its number in a custom lesson.
    pub(crate) fn card_label(&self) -> String {
        CardNames::of(self.chapter.name).label(self.index)
    }

    /// The progress on the current card.
    pub fn progress(&self) -> &Progress {
        &self.cards[self.index]
    }

    pub(crate) fn progress_mut(&mut self) -> &mut Progress {
        &mut self.cards[self.index]
    }

    /// The card's question, if it is still unanswered.
    pub fn open_question(&self) -> Option<&Predict> {
        let progress = self.progress();
        if progress.answer.is_none() && !progress.is_waived { self.now().predict.as_ref() } else { None }
    }

    /// Whether this card or a later one on the same cluster has an unanswered question. *Next* passes an optional
    /// card, so that counts only while it is open.
    pub fn awaits_answer_on_cluster(&self) -> bool {
        let cards = self.lesson.cards.iter().zip(&self.cards).enumerate().skip(self.index);
        let mut own = cards.take_while(|(index, (card, _))| *index == self.index || card.genesis.is_empty());
        own.any(|(index, (card, progress))| {
            let is_asked = card.predict.is_some() && (index == self.index || !card.is_optional);
            is_asked && progress.answer.is_none() && !progress.is_waived
        })
    }

    /// What the student is invited to do in the picture, between the answer and the script.
    pub fn open_act(&self) -> Option<CardAct> {
        if self.open_question().is_some() || self.progress().ran { None } else { self.now().act.clone() }
    }

    /// Whether nothing remains to be done on the card.
    pub fn is_done(&self) -> bool {
        let card = self.now();
        let progress = self.progress();
        self.open_question().is_none()
            && (progress.ran || card.script.is_empty())
            && (progress.reached || card.goal.is_none())
    }

    /// Whether the student is free to act on the cluster: the card has a goal, and its script has been started.
    pub fn is_acting(&self) -> bool {
        self.now().goal.is_some()
            && self.open_question().is_none()
            && (self.progress().ran || self.now().script.is_empty())
    }

    /// Whether there is a card after this one.
    pub fn has_next(&self) -> bool {
        self.index + 1 < self.cards.len()
    }

    /// The sentence that says why the attempt at the goal has failed.
    pub fn mistake(&self) -> Option<&[Inline]> {
        let Attempt::Failed { mistake, .. } = self.progress().attempt else { return None };
        Some(&self.now().goal.as_ref()?.mistakes.get(mistake)?.text)
    }

    /// The key of the remark on an attempt that has no mistake, but is getting nowhere. It comes with *Try again*.
    pub fn setback(&self, is_playing: bool) -> Option<&'static str> {
        let progress = self.progress();
        match progress.attempt {
            _ if progress.reached => None,
            Attempt::Unneeded => Some("lesson.detour"),
            Attempt::Started if progress.is_stalled && !is_playing => Some("lesson.stalled"),
            Attempt::Untouched | Attempt::Started | Attempt::Failed { .. } => None,
        }
    }

    /// What the card's task showed, once its goal is reached.
    pub fn takeaway(&self) -> Option<Vec<Inline>> {
        if self.progress().reached {
            self.now().goal.as_ref().and_then(|goal| goal.takeaway.clone())
        } else {
            None
        }
    }

    /// The earlier cards whose goals have not been reached.
    fn skipped_goals(&self) -> impl Iterator<Item = usize> {
        (0..self.index).filter(|&card| self.lesson.cards[card].goal.is_some() && !self.cards[card].solved)
    }

    /// The first earlier card whose goal has not been reached.
    pub fn skipped_goal(&self) -> Option<usize> {
        self.skipped_goals().next()
    }

    /// Whether the lesson counts as done: the student is at its end and has reached every goal.
    pub fn is_finished(&self) -> bool {
        !self.has_next() && self.is_done() && self.skipped_goal().is_none()
    }

    pub(super) fn update_syllabus(&mut self) {
        self.syllabus = Rc::new(self.lesson.syllabus(self.index, Some(self.chapter), &self.terms));
    }

    /// Replaces the lesson's text with a translation.
    pub(super) fn take_translation(&mut self, text: &str, terms: Vec<Term>) {
        if let Ok(lesson) = Lesson::read(text)
            && lesson.cards.len() == self.cards.len()
        {
            self.lesson = Rc::new(lesson);
            self.terms = Rc::new(terms);
            self.measure_knob();
            self.contrast = self.run_contrast();
            self.update_syllabus();
        }
    }

    /// The progress that the browser stores.
    pub fn record(&self) -> String {
        let answers = self.cards.iter().map(|progress| progress.answer).collect();
        let skipped = self.skipped_goals().collect();
        let is_reached = |&card: &usize| self.lesson.cards[card].goal.is_some() && self.cards[card].solved;
        let reached = (self.index..self.cards.len()).filter(is_reached).collect();
        let done = self.is_finished();
        Record { card: self.index, answers, skipped, reached, done }.write(self.chapter.name)
    }

    /// Restores stored progress, if it fits the lesson. A finished lesson starts at its first card, and keeps its
    /// answers.
    pub(super) fn recall(&mut self, line: &str) {
        let record = Record::read(line);
        if record.answers.len() != self.cards.len() {
            return;
        }
        self.index = if record.done { 0 } else { record.card.min(self.cards.len().saturating_sub(1)) };
        self.take_results(&record);
    }

    /// Takes a record's answers and reached goals.
    pub(super) fn take_results(&mut self, record: &Record) {
        for (card, (progress, answer)) in self.cards.iter_mut().zip(&record.answers).enumerate() {
            progress.answer = *answer;
            progress.solved |= record.has_reached(card);
        }
    }

    /// Computes the figures that the card's text references. The conclusion's figures are computed in advance by
    /// running the script on a copy of the run, because the speaker's notes show the whole card.
    pub fn look(&mut self, session: &Session) {
        let card = &self.lesson.cards[self.index];
        let ran = self.cards[self.index].ran;
        let figures = |history: &History, scene: &CardContent, lines: Vec<Block>| {
            let text = [scene.text.clone(), scene.more.clone(), lines].concat();
            Moment::of(history, self.start.time).figures(&text).unwrap_or_default()
        };
        let goal = || card.goal.iter().map(|goal| Block::Paragraph(goal.text.clone()));
        if ran {
            self.figures_after = Rc::new(figures(session.history(), &card.after, goal().collect()));
            return;
        }
        let question = card.predict.iter().map(|predict| Block::Paragraph(predict.question.clone()));
        let opening = figures(session.history(), &card.before, question.chain(goal()).collect());
        let mut figures_after = Vec::new();
        if card
            .after
            .text
            .iter()
            .chain(&card.after.more)
            .flat_map(Block::runs)
            .any(|run| run.text().contains('{'))
        {
            let mut history = session.history().clone();
            if Lesson::play(&mut history, card.played_lines()).is_ok() {
                figures_after = figures(&history, &card.after, Vec::new());
            }
        }
        self.figures = Rc::new(opening);
        self.figures_after = Rc::new(figures_after);
    }
}
