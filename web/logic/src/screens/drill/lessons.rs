//! Lesson questions in revision: notes which ones the student missed, and asks one again with its card's picture.

use super::progress::ProgressStore;
use super::round::CardId;
use crate::activities::exercise::excerpt;
use crate::i18n::{Lang, tr};
use crate::model::Model;
use crate::model::excursion::{Bounds, Excursion};
use crate::screens::Context;
use kraftscope_core::beats::Position;
use kraftscope_tutorials::{Block, CHAPTERS, Chapter, Figure, Lesson, Moment, Predict};
use std::rc::Rc;

/// Copies the results of lesson questions into the progress.
#[derive(Debug, Default)]
pub(super) struct LessonTracker {
    /// The open lesson, and its answers when it was last looked at.
    open: Option<(&'static Chapter, Vec<Option<usize>>)>,
    /// The lessons whose stored answers have been copied.
    imported: Vec<&'static Chapter>,
}

impl LessonTracker {
    /// Records new answers in the open lesson. An audience's answers are not the user's.
    pub(super) fn follow(&mut self, model: &Model, store: &mut ProgressStore) {
        // A wrong answer's story suspends the lesson at once.
        let lesson = model.stack().find_map(|activity| activity.lesson());
        let Some(state) = lesson.filter(|state| state.own.is_none()) else {
            self.open = None;
            return;
        };
        let answers: Vec<_> = state.cards.iter().map(|step| step.answer).collect();
        match self.open.replace((state.chapter, answers.clone())) {
            _ if model.presentation.is_on => {}
            Some((chapter, before)) if chapter == state.chapter => {
                for (card, answer) in
                    answers.iter().enumerate().filter(|(card, it)| before.get(*card) != Some(it))
                {
                    record(&state.lesson, CardId { chapter, card }, *answer, store);
                }
            }
            _ => {
                store.load();
                for (id, answer) in unrecorded(state.chapter, &answers, store) {
                    record(&state.lesson, id, answer, store);
                }
            }
        }
    }

    /// Records answers that only the lessons' own progress has, as after loading a backup. This needs the lessons' texts.
    pub(super) fn import(&mut self, store: &mut ProgressStore, cx: &mut Context<'_>) {
        for chapter in CHAPTERS {
            let answers = unrecorded(chapter, &cx.model.stored_answers(chapter), store);
            if answers.is_empty() || self.imported.contains(&chapter) {
                continue;
            }
            let Some(text) = cx.text(&chapter.file(cx.model.lang)) else { continue };
            self.imported.push(chapter);
            let Ok(lesson) = Lesson::read(&text) else { continue };
            for (id, answer) in answers {
                record(&lesson, id, answer, store);
            }
        }
    }
}

fn unrecorded(
    chapter: &'static Chapter,
    answers: &[Option<usize>],
    store: &ProgressStore,
) -> Vec<(CardId, Option<usize>)> {
    let all = answers.iter().enumerate().map(|(card, answer)| (CardId { chapter, card }, *answer));
    all.filter(|(id, answer)| answer.is_some() && !store.progress.has_card(*id)).collect()
}

fn record(lesson: &Lesson, id: CardId, answer: Option<usize>, store: &mut ProgressStore) {
    let predict = lesson.cards.get(id.card).and_then(|card| card.predict.as_ref());
    if let Some(chosen) = predict.and_then(|predict| predict.answers.get(answer?)) {
        let is_right = chosen.right;
        store.change(move |progress| progress.record_card(id, is_right));
    }
}

/// A lesson's question with its context.
#[derive(Debug)]
pub struct CardQuestion {
    pub id: CardId,
    pub lang: Lang,
    /// The card's text before the question.
    pub premise: Vec<Block>,
    /// The texts of the earlier cards about the same cluster, each with its figures.
    pub earlier: Vec<(Vec<Block>, Vec<Figure>)>,
    pub predict: Predict,
    /// The order in which the lesson lists the options.
    order: Vec<usize>,
    pub figures: Vec<Figure>,
    /// The script that shows the answer.
    pub script: Vec<String>,
}

impl CardQuestion {
    /// The options in an order in which none has its place from the lesson, so that a place cannot be memorised.
    pub fn shuffled(&self, seed: u64) -> Vec<usize> {
        let mut order = self.order.clone();
        if let Some(turns) = seed.checked_rem(order.len() as u64 - 1) {
            order.rotate_left(1 + turns as usize);
        }
        order
    }

    /// Reads the question from the lesson's text, and puts its card's picture on the stage.
    pub(super) fn stage(id: CardId, text: &str, model: &mut Model) -> Result<CardQuestion, String> {
        let lang = model.lang;
        let lesson = Lesson::read(text).map_err(|error| error.to_string())?;
        let predict = lesson.cards.get(id.card).and_then(|card| card.predict.clone());
        let predict = predict.ok_or_else(|| tr(lang, "round.gone"))?;
        let card = &lesson.cards[id.card];
        let first = lesson.cards[..=id.card].iter().rposition(|card| !card.genesis.is_empty()).unwrap_or(0);
        let mut history = lesson.history(first)?;
        let mut earlier = Vec::new();
        for before in &lesson.cards[first..id.card] {
            let figures =
                Moment::of(&history, history.now()).figures(&before.before.text).unwrap_or_default();
            earlier.push((before.before.text.clone(), figures));
            Lesson::play(&mut history, &before.script)?;
            if let Some(goal) = &before.goal {
                Lesson::play(&mut history, &goal.solution)?;
            }
        }
        Lesson::play(&mut history, card.premise())?;
        let premise = card.before.text.clone();
        let blocks = [premise.clone(), vec![Block::Paragraph(predict.question.clone())]].concat();
        let figures = Moment::of(&history, history.now()).figures(&blocks).unwrap_or_default();
        let (subject, hidden) = lesson.scene(id.card, &history.names())?;
        let bounds = Bounds { start: Some(Position::of(&history)), end: Some(history.event()) };
        let excerpt = Excursion { bounds, hidden: Rc::new(hidden), ..Excursion::default() };
        excerpt::show_excerpt(model, history, subject, excerpt, lesson.compared(id.card));
        Ok(CardQuestion {
            id,
            lang,
            premise,
            earlier,
            predict,
            order: card.option_order(),
            figures,
            script: card.played_lines().to_vec(),
        })
    }
}
