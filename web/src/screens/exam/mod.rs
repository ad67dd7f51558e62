//! An exam on paper: drill questions in several versions, and their key.
//!
//! Each message generates one question, so the page stays responsive. Nothing is stored: the key lists the settings.

mod paper;
mod reprint;
mod sheets;
#[cfg(test)]
mod tests;
mod view;

pub(crate) use view::view;

use super::{Command, Context};
use crate::address::Page;
use crate::i18n::{Lang, t, tr};
use crate::platform;
use crate::widgets::count;
use kraftscope_core::normalise::fold;
use kraftscope_tutorials::drill::{LEVELS, Rule};
use paper::{Paper, PaperError, Settings};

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
    const fn name(self) -> &'static str {
        match self {
            Field::Level => "level",
            Field::Questions => "questions",
            Field::Versions => "versions",
            Field::Seed => "seed",
        }
    }

    const fn max(self) -> u32 {
        match self {
            Field::Level => LEVELS as u32,
            Field::Questions => MAX_QUESTIONS,
            Field::Versions => MAX_VERSIONS,
            Field::Seed => MAX_SEED,
        }
    }

    fn label(self, lang: Lang) -> String {
        tr(lang, &format!("exam.field.{}", self.name()))
    }
}

/// The page's state.
#[derive(Debug)]
pub struct Exam {
    title: String,
    rules: Vec<Rule>,
    /// The text of each [`Field`].
    fields: [String; 4],
    is_reprint: bool,
    error: String,
    /// The exam for the form's current contents.
    paper: Option<Paper>,
    shown: String,
    /// An [`ExamMsg::Advance`] is on its way.
    is_scheduled: bool,
}

impl Default for Exam {
    fn default() -> Exam {
        Exam {
            title: String::new(),
            rules: Rule::ALL.into(),
            fields: [1, 12, 2, 1 + platform::random(MAX_SEED)].map(|number| number.to_string()),
            is_reprint: false,
            error: String::new(),
            paper: None,
            shown: String::new(),
            is_scheduled: false,
        }
    }
}

impl Exam {
    /// Continues an unfinished exam while its page is open.
    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        let is_unfinished = self.paper.as_ref().is_some_and(|paper| !paper.is_complete());
        if is_unfinished && !self.is_scheduled && cx.model.page == Some(Page::Exam) {
            self.is_scheduled = true;
            cx.run(Command::After(0, ExamMsg::Advance.into()));
        }
    }

    pub(super) fn update(&mut self, msg: ExamMsg, cx: &mut Context<'_>) {
        if matches!(msg, ExamMsg::Toggle(_) | ExamMsg::ToggleReprint | ExamMsg::Type(..) | ExamMsg::Create) {
            self.paper = None;
            self.error.clear();
            self.shown.clear();
        }
        match msg {
            ExamMsg::Title(title) => self.title = title,
            ExamMsg::Toggle(rule) if self.rules.contains(&rule) => self.rules.retain(|it| *it != rule),
            ExamMsg::Toggle(rule) => self.rules.insert(self.rules.partition_point(|it| *it < rule), rule),
            ExamMsg::ToggleReprint => self.is_reprint = !self.is_reprint,
            ExamMsg::Type(field, text) => self.fields[field as usize] = text,
            ExamMsg::Create => match self.settings(cx.model.lang).and_then(Paper::new) {
                Ok(paper) => self.paper = Some(paper),
                Err(error) => self.error = error,
            },
            ExamMsg::Advance => self.advance(cx.model.lang),
            ExamMsg::Show(name) => self.shown = name,
            ExamMsg::Print => cx.run(Command::Print),
        }
    }

    fn settings(&self, lang: Lang) -> Result<Settings, String> {
        let number = |field: Field| match fold(self.fields[field as usize].trim()).parse::<u32>() {
            Ok(number) if (1..=field.max()).contains(&number) => Ok(number),
            _ => Err(t(
                lang,
                "exam.error.number",
                &[("field", field.label(lang)), ("n", field.max().to_string())],
            )),
        };
        if self.rules.is_empty() {
            return Err(tr(lang, "exam.error.no-rule"));
        }
        let questions = number(Field::Questions)? as usize;
        if questions < self.rules.len() {
            return Err(count(lang, "exam.error.short", self.rules.len()));
        }
        Ok(Settings {
            rules: self.rules.clone(),
            level: number(Field::Level)? as u8,
            questions,
            versions: number(Field::Versions)? as usize,
            seed: number(Field::Seed)?,
            is_reprint: self.is_reprint,
        })
    }

    fn advance(&mut self, lang: Lang) {
        self.is_scheduled = false;
        let Some(Err(error)) = self.paper.as_mut().map(Paper::advance) else { return };
        self.paper = None;
        self.error = match error {
            PaperError::TooFewQuestions => tr(lang, "exam.error.exhausted"),
            PaperError::Simulation(why) => t(lang, "exam.error.failed", &[("why", why)]),
        };
    }
}
