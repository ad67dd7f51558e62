//! A lecturer's own words in a plan, and how the class ends. They are lines among the plan's edits.
//!
//! ```text
//! plan 5
//! from blank
//! id 48151623
//! title Replication in 20 minutes
//! without homework
//! step text-1 2
//! heading Why three copies?
//! line Disks fail.
//! line Networks fail too.
//! note Ask who has lost a disk.
//! ```
//!
//! A [`Field`] belongs to the step above it, and repeats its keyword on each line. All text is plain, not Markdown.

use serde::{Deserialize, Serialize};

/// What a lecturer can write about a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Field {
    /// Replaces the step's title.
    Heading,
    /// The lines of a text step.
    Lines,
    /// A note for the speaker.
    Note,
    /// A question for the room, which follows the step.
    Question,
    /// Its answer, for the speaker.
    Answer,
    /// The step's line in the summary and the handout.
    Point,
}

impl Field {
    /// Every field, in the order of the editor.
    pub const ALL: &[Field] =
        &[Field::Heading, Field::Lines, Field::Note, Field::Question, Field::Answer, Field::Point];

    /// The first word of its lines.
    pub const fn keyword(self) -> &'static str {
        match self {
            Field::Heading => "heading",
            Field::Lines => "line",
            Field::Note => "note",
            Field::Question => "question",
            Field::Answer => "answer",
            Field::Point => "point",
        }
    }
}

/// What a lecturer has added to a plan besides steps. The default describes a plan in formats 1 to 4.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Annotations {
    /// Distinguishes the plans that one browser keeps.
    pub id: Option<u32>,
    /// Replaces the plan's title, unless it is empty.
    pub title: String,
    /// The class ends without a summary.
    pub omits_summary: bool,
    /// The class ends without homework.
    pub omits_homework: bool,
    /// The homework practises the chosen steps. Otherwise it is the built-in plan's, whatever is taught.
    pub adapts_homework: bool,
    /// A step's name, a field, and its text, which is not empty.
    texts: Vec<(String, Field, String)>,
}

impl Annotations {
    /// The text of a step's field, which may be empty.
    pub fn get(&self, step: &str, field: Field) -> &str {
        self.texts
            .iter()
            .find(|(name, other, _)| name == step && *other == field)
            .map_or("", |(.., text)| text)
    }

    /// Replaces that text.
    pub fn set(&mut self, step: &str, field: Field, text: String) {
        self.texts.retain(|(name, other, _)| name != step || *other != field);
        if !text.is_empty() {
            self.texts.push((step.to_owned(), field, text));
        }
    }

    /// Forgets the texts of a step.
    pub fn remove(&mut self, step: &str) {
        self.texts.retain(|(name, ..)| name != step);
    }

    /// Whether the lecturer has written anything.
    pub fn has_text(&self) -> bool {
        !self.title.is_empty() || !self.texts.is_empty()
    }

    /// Returns whether the line is an annotation. `step` is the last step before it.
    pub(super) fn maybe_read_line(&mut self, line: &str, step: Option<&str>) -> Result<bool, String> {
        let line = line.trim();
        let (keyword, text) = line.split_once(' ').unwrap_or((line, ""));
        match (keyword, text) {
            ("id", _) => {
                self.id = Some(text.parse().map_err(|_| "an id is a number with at most nine digits")?)
            }
            ("title", _) => text.clone_into(&mut self.title),
            ("without", "summary") => self.omits_summary = true,
            ("without", "homework") => self.omits_homework = true,
            ("without", _) => return Err("write 'without summary' or 'without homework'".into()),
            ("adapt", "homework") => self.adapts_homework = true,
            _ => {
                let Some(&field) = Field::ALL.iter().find(|field| field.keyword() == keyword) else {
                    return Ok(false);
                };
                let step = step
                    .ok_or_else(|| format!("'{keyword}' belongs to a step: move it below a 'step' line"))?;
                let joined = format!("{}\n{text}", self.get(step, field));
                self.set(step, field, joined.trim().to_owned());
            }
        }
        Ok(true)
    }

    /// The lines about the whole plan.
    pub(super) fn header(&self) -> String {
        let mut text = self.id.map(|id| format!("id {id}\n")).unwrap_or_default();
        text += &lines("title", &self.title.replace('\n', " "));
        for (is_set, line) in [
            (self.omits_summary, "without summary\n"),
            (self.omits_homework, "without homework\n"),
            (self.adapts_homework, "adapt homework\n"),
        ] {
            if is_set {
                text += line;
            }
        }
        text
    }

    pub(super) fn lines_of(&self, step: &str) -> String {
        Field::ALL.iter().map(|field| lines(field.keyword(), self.get(step, *field))).collect()
    }
}

fn lines(keyword: &str, text: &str) -> String {
    text.lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .flat_map(|line| [keyword, " ", line, "\n"])
        .collect()
}
