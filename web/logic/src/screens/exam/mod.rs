//! An exam on paper: drill questions in several versions, and their key.
//!
//! Each message generates one question, so the page stays responsive. Only the form is stored, and the
//! questions are generated again from it.

pub mod form;
pub mod paper;
mod reprint;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
#[cfg(test)]
mod tests;

use super::drafts::{DraftMsg, Kind, OpenDraft};
use super::view_state::{View, ViewState};
use super::{Command, Context};
use crate::address::Page;
use crate::i18n::{Lang, t, tr};
use form::Form;
use kraftscope_tutorials::drill::{LEVELS, Rule};
use paper::{Paper, PaperError};
use serde::{Deserialize, Serialize};

const MAX_QUESTIONS: u32 = 40;
const MAX_VERSIONS: u32 = 8;
const MAX_SEED: u32 = 999_999_999;

/// Messages for the exam.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExamMsg {
    /// The title so far.
    Title(String),
    /// Include or exclude a rule.
    Toggle(Rule),
    /// Switch between a new exam and a reprint of one without a check code.
    ToggleReprint,
    /// A field's text so far.
    Type(Field, String),
    /// Check the form, and start generating questions.
    Create,
    /// Generate the next question.
    Advance,
    /// Show only the sheet with this name, or all sheets if it is empty.
    Show(String),
    /// Print the sheets that are shown.
    Print,
    /// Choose or delete an exam.
    Drafts(DraftMsg),
}

/// A field for a whole number from 1 up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant is named after its setting")]
pub enum Field {
    Level,
    Questions,
    Versions,
    Seed,
}

impl Field {
    /// Its name in text keys and ids.
    pub const fn name(self) -> &'static str {
        match self {
            Field::Level => "level",
            Field::Questions => "questions",
            Field::Versions => "versions",
            Field::Seed => "seed",
        }
    }

    pub const fn max(self) -> u32 {
        match self {
            Field::Level => LEVELS as u32,
            Field::Questions => MAX_QUESTIONS,
            Field::Versions => MAX_VERSIONS,
            Field::Seed => MAX_SEED,
        }
    }

    pub fn label(self, lang: Lang) -> String {
        tr(lang, &format!("exam.field.{}", self.name()))
    }
}

/// The page's state.
#[derive(Debug, Default)]
pub struct Exam {
    pub page: ViewState<ExamPage>,
    /// What the open draft says.
    pub form: Form,
    is_loaded: bool,
    /// The exam for the form's current contents.
    pub paper: Option<Paper>,
    /// An [`ExamMsg::Advance`] is on its way.
    is_scheduled: bool,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ExamPage {
    pub draft: OpenDraft,
    pub error: String,
    /// The name of the only sheet that is shown, if any.
    pub shown: String,
}

impl View for ExamPage {
    const KEY: &str = "view.exam";
}

impl Exam {
    /// Loads the form, and continues an unfinished exam, while its page is open.
    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        if cx.model.page == Some(Page::Exam) {
            if !std::mem::replace(&mut self.is_loaded, true) {
                self.page.draft.resume(Kind::Exam);
                self.load(cx.model.lang);
            }
            if !self.is_scheduled && self.paper.as_ref().is_some_and(|paper| !paper.is_complete()) {
                self.is_scheduled = true;
                cx.run(Command::After(0, ExamMsg::Advance.into()));
            }
        }
        self.page.save();
    }

    fn load(&mut self, lang: Lang) {
        self.form = Form::read(self.page.draft.text()).unwrap_or_else(|| {
            let form = Form::new();
            self.page.draft.open(Kind::Exam, form.text());
            form
        });
        self.paper = None;
        if self.form.is_created {
            self.create(lang);
        }
    }

    pub(super) fn update(&mut self, msg: ExamMsg, cx: &mut Context<'_>) {
        let lang = cx.model.lang;
        let is_setting = matches!(msg, ExamMsg::Toggle(_) | ExamMsg::ToggleReprint | ExamMsg::Type(..));
        if is_setting || matches!(msg, ExamMsg::Create | ExamMsg::Drafts(_)) {
            self.paper = None;
            self.page.error.clear();
            self.page.shown.clear();
        }
        // Other settings give another exam, and the key of this one may still be needed.
        if is_setting && std::mem::take(&mut self.form.is_created) {
            self.page.draft.detach();
        }
        let form = &mut self.form;
        match msg {
            ExamMsg::Title(title) => form.title = title,
            ExamMsg::Toggle(rule) if form.rules.contains(&rule) => form.rules.retain(|it| *it != rule),
            ExamMsg::Toggle(rule) => form.rules.insert(form.rules.partition_point(|it| *it < rule), rule),
            ExamMsg::ToggleReprint => form.is_reprint = !form.is_reprint,
            ExamMsg::Type(field, text) => form.fields[field as usize] = text,
            ExamMsg::Create => self.create(lang),
            ExamMsg::Advance => self.advance(lang),
            ExamMsg::Show(name) => self.page.shown = name,
            ExamMsg::Print => cx.run(Command::Print),
            ExamMsg::Drafts(msg) => {
                self.page.draft.update(Kind::Exam, msg);
                return self.load(lang);
            }
        }
        self.page.draft.edit(Kind::Exam, self.form.text());
    }

    fn create(&mut self, lang: Lang) {
        match self.form.settings(lang).and_then(Paper::new) {
            Ok(paper) => self.paper = Some(paper),
            Err(error) => self.page.error = error,
        }
        self.form.is_created = self.paper.is_some();
    }

    fn advance(&mut self, lang: Lang) {
        self.is_scheduled = false;
        let Some(Err(error)) = self.paper.as_mut().map(Paper::advance) else { return };
        self.paper = None;
        self.form.is_created = false;
        self.page.error = match error {
            PaperError::TooFewQuestions => tr(lang, "exam.error.exhausted"),
            PaperError::Simulation(why) => t(lang, "exam.error.failed", &[("why", why)]),
        };
    }
}
