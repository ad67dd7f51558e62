//! The form's contents. They determine the exam and its key, so nothing else has to be stored.

use super::paper::Settings;
use super::{Field, MAX_SEED};
use crate::browser;
use crate::counts::count;
use crate::i18n::{Lang, t, tr};
use kraftscope_core::normalise::fold;
use kraftscope_tutorials::drill::Rule;
use serde::{Deserialize, Serialize};

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct Form {
    pub title: String,
    pub rules: Vec<Rule>,
    /// The text of each [`Field`].
    pub fields: [String; 4],
    pub is_reprint: bool,
    /// The exam has been created, and may have been printed.
    pub is_created: bool,
}

impl Form {
    /// The usual settings, with a random seed.
    pub(super) fn new() -> Form {
        Form {
            rules: Rule::ALL.into(),
            fields: [1, 12, 2, 1 + browser::random(MAX_SEED)].map(|number| number.to_string()),
            ..Form::default()
        }
    }

    pub fn read(text: &str) -> Option<Form> {
        serde_json::from_str(text).ok()
    }

    pub(super) fn text(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    pub fn title(&self, lang: Lang) -> String {
        if self.title.trim().is_empty() { tr(lang, "exam.title") } else { self.title.clone() }
    }

    pub(super) fn settings(&self, lang: Lang) -> Result<Settings, String> {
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
}
