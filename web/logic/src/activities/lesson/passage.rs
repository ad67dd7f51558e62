//! Opens a [passage] that search has found. It changes no progress in its lesson.

use super::{LessonMsg, LessonState, begin_lesson};
use crate::address::Place;
use crate::i18n::Lang;
use crate::model::coursework::{State, glossary_file};
use crate::model::opening::OpenError;
use crate::model::{ActivityMsg, Context, Effect, Model, Msg};
use kraftscope_tutorials::passage::{self, Source};
use kraftscope_tutorials::{Chapter, Item, ItemKind, Lesson};

/// Opens a passage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenPassage {
    /// The name of its lesson or article.
    pub name: String,
    /// Its card, from 1, or 0 for the introduction.
    pub card: usize,
    /// How it opens.
    pub start: Start,
}

/// How a passage opens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Start {
    /// Paused at its key beat.
    Answer,
    /// Playing towards its key beat.
    Playing,
    /// At its key beat, as the user's own run.
    Sandbox,
}

/// The card that an open passage was taken from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Origin {
    source: Source,
    pub card: usize,
}

impl Origin {
    pub fn place(self) -> Place {
        Place::Passage(self.source.name.to_owned(), self.card)
    }

    pub(super) fn files(self, lang: Lang) -> Vec<String> {
        vec![self.source.file(lang), glossary_file(lang)]
    }

    pub(super) fn open_lesson(self) -> LessonMsg {
        LessonMsg::Open(self.source.lesson.to_owned())
    }

    pub(super) fn text(self, cx: &Context) -> Option<String> {
        let lesson = passage::parse(&cx.assets.text(&self.source.file(cx.lang))?).ok()?;
        passage::lesson_text(&lesson, self.card)
    }
}

impl ActivityMsg for OpenPassage {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        if is_withheld(model, &self.name) {
            return LessonMsg::Open(self.name).apply(model);
        }
        match load(model, &self.name, self.card, self.clone().into()) {
            Ok(state) => begin_lesson(model, state),
            Err(error) => return model.on_open_error(error),
        }
        if let Some(plan) = &mut model.presentation.plan {
            plan.is_suspended = true;
        }
        LessonMsg::Run.apply(model);
        if self.start != Start::Playing {
            model.skip();
        }
        if self.start == Start::Sandbox {
            return LessonMsg::PlayOn.apply(model);
        }
        vec![Effect::Save]
    }
}

/// Whether the passages of this lesson would answer the questions of the student's homework.
pub fn is_withheld(model: &Model, name: &str) -> bool {
    let Some(homework) = &model.coursework.homework else { return false };
    let is_at_work = model.homework_item().is_some() || model.shows_checklist();
    homework.task.items.contains(&Item { kind: ItemKind::Lesson, name: name.to_owned() })
        && (is_at_work || model.state_of(name) != State::Done)
}

pub(super) fn load(model: &mut Model, name: &str, card: usize, retry: Msg) -> Result<LessonState, OpenError> {
    let source = Source::named(name).ok_or_else(|| OpenError::Unknown(name.to_owned()))?;
    let origin = Origin { source, card };
    if let Some(fetches) = model.context.fetch(origin.files(model.context.lang), retry) {
        return Err(OpenError::AssetsMissing(fetches));
    }
    let text = origin.text(model).ok_or_else(|| OpenError::Unknown(origin.place().to_string()))?;
    let state = LessonState::open_with(Lesson::read, Chapter::OWN, &text, model.terms())
        .map_err(OpenError::Invalid)?;
    Ok(LessonState { passage: Some(origin), ..state })
}
