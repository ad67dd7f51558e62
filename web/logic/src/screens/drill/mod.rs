//! Rounds of questions in which the student decides for a node: drills, revision and stories.

pub mod active_round;
mod bookmark;
pub mod digits;
pub mod lessons;
pub mod listed;
pub mod progress;
mod recorded;
mod revision;
pub mod round;
mod story;
#[cfg(test)]
mod tests;

pub use bookmark::Section;
pub(super) use progress::Progress;
pub(crate) use progress::STORAGE_KEY;
pub use round::Reply;

use super::Context;
use super::view_state::View;
use crate::address::round::RoundKind;
use crate::address::{Page, Place};
use crate::browser;
use crate::model::Model;
use active_round::{ActiveRound, Content};
use bookmark::Bookmark;
use kraftscope_tutorials::drill::{Choice, Drill, Question};
use lessons::LessonTracker;
use progress::ProgressStore;
use round::{Answer, QUESTIONS, Round, Source};
use std::rc::Rc;

/// Random seeds stay short enough to read out.
const MAX_RANDOM_SEED: u32 = 1_000_000;

/// Messages for a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DrillMsg {
    /// Answer the open question. The first answer is final.
    Answer(Reply),
    /// Continue after an answer.
    Next,
    /// Leave out a question that cannot be shown.
    Skip,
    /// Open or close a section of the question.
    Toggle(Section),
    /// Replace stored progress that cannot be read.
    Overwrite,
}

/// A round that homework sets and stores.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment {
    /// The rule and the level.
    pub drill: Drill,
    /// The student's seed.
    pub seed: u64,
    /// The number of questions.
    pub count: u32,
    /// The answers so far, and whether each is right.
    pub answers: Vec<(Choice, bool)>,
}

/// An answer in an [`Assignment`].
#[derive(Clone, Debug)]
pub(crate) struct FirstAnswer {
    /// The question's index in the series.
    pub index: u32,
    /// The question.
    pub question: Rc<Question>,
    /// The student's choice.
    pub choice: Choice,
}

/// A drill's question that is on the screen.
#[derive(Debug)]
pub(super) struct OpenQuestion {
    /// The link to this question alone.
    pub(super) place: Place,
    pub(super) question: Rc<Question>,
    pub(super) is_answered: bool,
}

/// The student's progress, and the open round.
#[derive(Debug, Default)]
pub struct Drills {
    pub store: ProgressStore,
    lessons: LessonTracker,
    /// The latest round, which stays after the student has left it.
    pub active_round: Option<ActiveRound>,
    /// While that round is open, its value of [`Model::rounds_opened`].
    opened: Option<u32>,
}

impl Drills {
    pub(super) fn open_question(&self) -> Option<OpenQuestion> {
        self.opened?;
        let ActiveRound { round, content: Content::Figure(question), .. } = self.active_round.as_ref()?
        else {
            return None;
        };
        let Source::Drill(drill, index) = round.source()? else { return None };
        let place =
            Place::Drill(RoundKind::Single(drill, index).to_string(), Some(round.seed.try_into().ok()?));
        Some(OpenQuestion { place, question: Rc::clone(question), is_answered: round.answer().is_some() })
    }

    /// `assigned` gives the homework's round, if it sets the open drill.
    pub(super) fn sync(&mut self, assigned: impl Fn(&Model) -> Option<Assignment>, cx: &mut Context<'_>) {
        self.lessons.follow(cx.model, &mut self.store);
        if let Some(page) = &cx.model.page {
            if matches!(page, Page::Drills | Page::Challenges | Page::Labs | Page::Incidents) {
                self.store.load();
                self.lessons.import(&mut self.store, cx);
            }
            return;
        }
        let Some(Place::Drill(name, seed)) = cx.model.activity.exercise().map(|it| &it.place) else {
            self.opened = None;
            return;
        };
        if self.opened != Some(cx.model.coursework.rounds_opened)
            && let Some(kind) = RoundKind::parse(name)
        {
            self.open(kind, *seed, assigned(cx.model), cx.model);
        }
        self.show_recorded_answers(assigned(cx.model));
        if let Some(active_round) = &mut self.active_round {
            active_round.sync(cx);
        }
    }

    fn open(
        &mut self,
        kind: RoundKind,
        seed: Option<u32>,
        assignment: Option<Assignment>,
        model: &mut Model,
    ) {
        self.store.load();
        let is_homework = assignment.is_some();
        let bookmark = Bookmark::load();
        let round = if let Some(assignment) = assignment {
            let round = assignment.round();
            // Homework does not store whether the student has moved on from the last answer.
            bookmark.round_like(&round).filter(|last| last.answers == round.answers).unwrap_or(round)
        } else {
            let progress = &self.store.progress;
            let stored = seed.map_or(progress.unfinished(kind), |seed| progress.round(kind, seed.into()));
            let round = stored.cloned().unwrap_or_else(|| self.new_round(kind, seed));
            crate::activities::exercise::set_round_seed(model, u32::try_from(round.seed).ok());
            // Only the bookmark has the answer to a single question. A class may vote on one again.
            let keeps_answer = !model.presentation.is_on || self.active_round.is_none();
            match kind {
                RoundKind::Single(..) if keeps_answer => bookmark.round_like(&round).unwrap_or(round),
                _ => round,
            }
        };
        bookmark.apply(self.active_round.insert(ActiveRound::new(round, is_homework)));
        self.opened = Some(model.coursework.rounds_opened);
    }

    fn new_round(&self, kind: RoundKind, seed: Option<u32>) -> Round {
        let progress = &self.store.progress;
        let mut unused = u64::from(browser::random(MAX_RANDOM_SEED));
        while progress.round(kind, unused).is_some() {
            unused += 1;
        }
        let seed = seed.map_or(unused, u64::from);
        let sources = match kind {
            RoundKind::Drill(drill) => return Round::of_drill(drill, seed, QUESTIONS),
            RoundKind::Single(drill, index) => vec![Source::Drill(drill, index)],
            RoundKind::Revision => revision::sources(progress, seed),
            RoundKind::Missed(chapter) => {
                progress.missed_cards().filter(|id| id.chapter == chapter).map(Source::Card).collect()
            }
            // Its decisions are known once it has run.
            RoundKind::Story(_) => Vec::new(),
        };
        Round::new(kind, seed, sources)
    }

    /// Returns an answer that homework has to store.
    pub(super) fn update(&mut self, msg: DrillMsg, cx: &mut Context<'_>) -> Option<FirstAnswer> {
        if msg == DrillMsg::Overwrite {
            self.store.overwrite();
        }
        self.opened?;
        let active_round = self.active_round.as_mut()?;
        let source = active_round.round.source()?;
        let mut answer = None;
        match msg {
            DrillMsg::Answer(reply) => answer = Some(active_round.answer(reply, cx)?),
            DrillMsg::Next => active_round.next(),
            DrillMsg::Skip => {
                if let (Source::Card(id), Content::Failed(_)) = (source, &active_round.content) {
                    self.store.change(move |progress| progress.forget_card(id));
                }
                active_round.skip();
            }
            DrillMsg::Toggle(section) => {
                active_round.toggle(section);
                Bookmark::save(active_round);
                return None;
            }
            DrillMsg::Overwrite => return None,
        }
        Bookmark::save(active_round);
        let is_kept = active_round.is_kept();
        let round = active_round.round.clone();
        self.store.change(move |progress| {
            match (source, answer) {
                (Source::Drill(drill, _), Some(answer)) => progress.record_rule(drill, answer.is_right),
                (Source::Card(id), Some(answer)) => progress.record_card(id, answer.is_right),
                // A story has the same questions every time, so it says little about a rule.
                (Source::Story, _) | (_, None) => {}
            }
            if is_kept {
                progress.keep_round(&round);
            }
        });
        match (source, &active_round.content, answer?.reply) {
            (Source::Drill(_, index), Content::Figure(question), Reply::Choice(choice))
                if active_round.is_homework =>
            {
                Some(FirstAnswer { index, question: Rc::clone(question), choice })
            }
            _ => None,
        }
    }
}

impl Assignment {
    fn round(&self) -> Round {
        let mut round = Round::of_drill(self.drill, self.seed, self.count);
        let answers = self.answers.iter().take(round.sources.len());
        round.answers =
            answers.map(|&(choice, is_right)| Answer { reply: Reply::Choice(choice), is_right }).collect();
        round.position = round.answers.len();
        round
    }
}
