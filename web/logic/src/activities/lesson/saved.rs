//! A lesson as it is stored, in addition to its run.
//!
//! Restoring opens the card and plays its script again, so that the card has its steps and figures. The stored run
//! takes the place of that run only if the student has departed from the script.

use super::pacing::{SavedTexts, ShownTexts};
use super::{LessonMsg, LessonState, PartProgress, Progress, begin_lesson, load_lesson, passage, recall};
use crate::address::Place;
use crate::model::activity::{Attempt, OpenActivity};
use crate::model::coursework::glossary_file;
use crate::model::opening::OpenError;
use crate::model::saved::{SavedStage, place_of};
use crate::model::{ActivityMsg, Model, Msg};
use kraftscope_core::history::History;
use kraftscope_core::short::ShortMap;
use kraftscope_messages::demonstration::Moment;
use kraftscope_tutorials::Chapter;
use kraftscope_tutorials::card_names::CardNames;
use serde::{Deserialize, Serialize};
use std::rc::Rc;

/// The kind under which it is stored.
pub(crate) const KIND: &str = "lesson";

/// A stored [`LessonState`].
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub(crate) struct SavedLesson {
    /// The name of a built-in lesson.
    pub(crate) chapter: String,
    /// The text of a lesson that a user has written.
    pub(crate) own: Option<String>,
    /// Whether its terms have tooltips. Such a lesson opens without waiting for the glossary.
    pub(crate) has_terms: bool,
    /// The link to a passage.
    pub(crate) passage: Option<String>,
    /// The label of the open card. Without it, the lesson's record decides.
    pub(crate) card: Option<String>,
    /// The progress on the open card.
    pub(crate) progress: Progress,
    /// The progress on the other cards that have any, by their labels.
    pub(crate) others: ShortMap<String, Progress>,
    pub(crate) parts: Vec<PartProgress>,
    pub(crate) shown_texts: SavedTexts,
    pub(crate) start: Option<Moment>,
}

impl SavedLesson {
    pub(super) fn of(state: &LessonState) -> SavedLesson {
        let LessonState {
            chapter,
            own,
            passage,
            index,
            cards,
            parts,
            shown_texts,
            start,
            terms,
            // These follow from the lesson's text, its script and the run.
            lesson: _,
            hidden: _,
            figures: _,
            figures_after: _,
            knob_results: _,
            syllabus: _,
            ends: _,
            script_end: _,
            pending_result: _,
            // These time a playback, and a reload pauses.
            payoff_until: _,
            met_since: _,
            contrast: _,
        } = state;
        let names = CardNames::of(chapter.name);
        let others =
            cards.iter().enumerate().filter(|(card, it)| card != index && **it != Progress::default());
        SavedLesson {
            chapter: chapter.name.to_owned(),
            own: if passage.is_some() { None } else { own.as_deref().map(str::to_owned) },
            has_terms: !terms.is_empty(),
            passage: passage.map(|origin| origin.place().to_string()),
            card: Some(names.label(*index)),
            progress: cards[*index].clone(),
            others: others.map(|(card, progress)| (names.label(card), progress.clone())).collect(),
            parts: parts.clone(),
            shown_texts: shown_texts.save(),
            start: Some((*start).into()),
        }
    }

    fn load(&self, model: &mut Model, again: Msg) -> Result<LessonState, OpenError> {
        if let Some(Place::Passage(name, card)) = self.passage.as_deref().and_then(place_of) {
            return passage::load(model, &name, card, again);
        }
        match (&self.own, Chapter::named(&self.chapter)) {
            (Some(text), _) => {
                if self.has_terms {
                    model.context.text_of(glossary_file(model.context.lang), again)?;
                }
                let terms = if self.has_terms { model.terms() } else { Vec::new() };
                LessonState::open(Chapter::OWN, text, terms).map_err(OpenError::Invalid)
            }
            (None, Some(chapter)) => load_lesson(model, chapter, again),
            (None, None) => Err(OpenError::Unknown(self.chapter.clone())),
        }
    }

    /// Gives a freshly loaded lesson its card and its progress. What the student has answered since is newer.
    fn apply(&self, state: &mut LessonState, model: &Model) {
        let has_record = !model.presentation.is_on && state.passage.is_none();
        if has_record && (state.own.is_none() || self.card.is_none()) {
            recall(model, state);
        }
        let names = CardNames::of(state.chapter.name);
        let find = |label: &String| names.find(label).filter(|card| *card < state.lesson.cards.len());
        state.index = self.card.as_ref().and_then(find).unwrap_or(state.index);
        let others = self.others.iter().filter_map(|(label, progress)| Some((find(label)?, progress)));
        let open = model.activity.lesson().filter(|open| open.lesson == state.lesson);
        for (card, saved) in Vec::from_iter(others.chain([(state.index, &self.progress)])) {
            state.cards[card] = with_results(saved, &state.cards[card]);
        }
        for (progress, newer) in state.cards.iter_mut().zip(open.iter().flat_map(|open| &open.cards)) {
            *progress = with_results(progress, newer);
        }
    }
}

fn with_results(progress: &Progress, newer: &Progress) -> Progress {
    Progress {
        answer: newer.answer.or(progress.answer),
        solved: progress.solved || newer.solved,
        ..progress.clone()
    }
}

/// The answers to a lesson that a user has written, which has no record of its own. They are kept by its text.
pub(super) fn written_attempt(state: &LessonState, model: &Model) -> Option<Attempt> {
    // Homework stores its own answers.
    if model.homework_item().is_some() {
        return None;
    }
    let text = state.own.as_deref()?;
    let results = state.cards.iter().filter(|card| card.answer.is_some() || card.solved).count();
    Attempt::at(&format!("written {}", Attempt::name_of_text(text)), results as u32, model)
}

/// Gives a written lesson the answers that were kept for it.
pub(super) fn recall_written(state: &mut LessonState, model: &Model) {
    let frame = written_attempt(state, model).and_then(|attempt| model.shelf.attempt(&attempt.key));
    if let Some(saved) = frame.and_then(|frame| frame.activity.state::<SavedLesson>()) {
        saved.apply(state, model);
    }
}

/// Opens a stored lesson.
pub(crate) fn restore(
    model: &mut Model,
    saved: SavedLesson,
    stage: SavedStage,
    again: Msg,
) -> Result<(), OpenError> {
    let mut state = saved.load(model, again)?;
    saved.apply(&mut state, model);
    let Ok(stored) = stage.session() else {
        begin_lesson(model, state);
        return Ok(());
    };
    let progress = state.progress().clone();
    let sums_up = state.now().sums_up();
    let start = if state.is_acting() {
        state.lesson.history_before(state.index, stored.history())
    } else {
        state.opening()
    };
    let is_outdated = !sums_up && start.is_ok_and(|start| !continues(stored.history(), &start));
    begin_lesson(model, state);
    if is_outdated {
        return Ok(());
    }
    if progress.shown {
        LessonMsg::Solve.apply(model);
    } else if progress.ran {
        LessonMsg::Run.apply(model);
    }
    let is_within_script = model.playback.end().is_some_and(|end| stored.event() < end);
    if !stage.is_in_script().unwrap_or(is_within_script && !progress.reached) {
        model.skip();
    }
    let is_scripted = model.session.interventions().starts_with(stored.interventions())
        && model.session.genesis() == stored.genesis();
    let is_stored = !is_scripted
        || stage.has_branches()
        || (model.activity.scope().is_some() || progress.reached) && !progress.shown;
    let cursor = stored.event();
    if is_stored {
        model.session = stored;
        model.playback.lift_limit();
        model.follow();
    } else if stage.is_in_script().is_none() {
        model.hold(|model| model.session.seek(cursor));
    }
    let OpenActivity::Lesson(state) = &mut model.activity else { return Ok(()) };
    *state.progress_mut() = Progress { solved: progress.solved || progress.reached, ..progress };
    state.shown_texts = Rc::new(ShownTexts::restored(saved.shown_texts));
    if saved.parts.len() == state.parts.len() {
        state.parts = saved.parts;
    } else {
        state.parts = super::goal::parts(state.now().goal.as_ref(), &model.context.stage.session);
    }
    if sums_up && is_stored {
        state.start = saved.start.map_or(state.start, Moment::position);
        state.look(&model.context.stage.session);
    }
    model.await_stage(if is_stored { stage } else { stage.without_run() });
    Ok(())
}

/// Whether a stored run has the cluster and the actions of a card's `start`. The lesson may have been rewritten since.
fn continues(run: &History, start: &History) -> bool {
    let actions = |history: &History| Vec::from_iter(history.interventions().iter().map(|done| done.action));
    let mut cluster = run.genesis().clone();
    cluster.settings.set_semantics(start.genesis().settings.semantics);
    cluster == *start.genesis() && actions(run).starts_with(&actions(start))
}
