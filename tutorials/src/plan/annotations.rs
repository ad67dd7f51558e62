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
//!
//! Format 6 adds the fields `choice`, `right` and `deleted`, and the line `picture N`. The fields below that line belong
//! to the step's Nth picture, counted from 1 with the deleted ones.

use kraftscope_core::sort::Order;
use serde::{Deserialize, Serialize};

/// What a lecturer can write about a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
    /// The choices of the question, one on each line.
    Choices,
    /// The number of the right choice, counted from 1.
    Right,
    /// Any text leaves a picture out.
    Deleted,
}

impl Field {
    /// Every field, in the order of the editor.
    pub const ALL: &[Field] = &[
        Field::Heading,
        Field::Lines,
        Field::Note,
        Field::Question,
        Field::Choices,
        Field::Right,
        Field::Answer,
        Field::Point,
        Field::Deleted,
    ];

    /// The first word of its lines.
    pub const fn keyword(self) -> &'static str {
        match self {
            Field::Heading => "heading",
            Field::Lines => "line",
            Field::Note => "note",
            Field::Question => "question",
            Field::Answer => "answer",
            Field::Point => "point",
            Field::Choices => "choice",
            Field::Right => "right",
            Field::Deleted => "deleted",
        }
    }
}

/// What a lecturer has added to a plan besides steps. The default describes a plan in formats 1 to 4.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
    texts: Vec<Text>,
}

/// The text of one field.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Text {
    step: String,
    /// The index of one of the step's pictures; `None` for the step itself.
    picture: Option<usize>,
    field: Field,
    /// Never empty.
    text: String,
}

impl Text {
    fn is(&self, step: &str, picture: Option<usize>, field: Field) -> bool {
        (self.picture, self.field) == (picture, field) && self.step == step
    }
}

impl Annotations {
    /// The text of a step's field, which may be empty.
    pub fn get(&self, step: &str, field: Field) -> &str {
        self.get_at(step, None, field)
    }

    /// The same for the step's picture with this index, if there is one.
    pub fn get_at(&self, step: &str, picture: Option<usize>, field: Field) -> &str {
        self.texts.iter().find(|it| it.is(step, picture, field)).map_or("", |it| &it.text)
    }

    /// Replaces the text of a step's field.
    #[cfg(test)]
    pub(crate) fn set(&mut self, step: &str, field: Field, text: String) {
        self.set_at(step, None, field, text);
    }

    /// The same for the step's picture with this index, if there is one.
    pub fn set_at(&mut self, step: &str, picture: Option<usize>, field: Field, text: String) {
        self.texts.retain(|it| !it.is(step, picture, field));
        if !text.is_empty() {
            self.texts.push(Text { step: step.to_owned(), picture, field, text });
        }
    }

    /// Like [`Annotations::set_at`], for a lecturer's edit. The right choice stays right if it moves, and is forgotten
    /// if it is deleted.
    pub fn edit_at(&mut self, step: &str, picture: Option<usize>, field: Field, text: String) {
        if field == Field::Choices
            && let Ok(number) = self.get_at(step, picture, Field::Right).parse::<usize>()
        {
            let old = self.get_at(step, picture, Field::Choices);
            let new = number.checked_sub(1).and_then(|index| follow_choice(index, old, &text));
            let right = new.map(|index| (index + 1).to_string()).unwrap_or_default();
            self.set_at(step, picture, Field::Right, right);
        }
        self.set_at(step, picture, field, text);
    }

    /// Forgets the texts of a step.
    pub fn remove(&mut self, step: &str) {
        self.texts.retain(|it| it.step != step);
    }

    /// Whether the lecturer has written anything.
    pub fn has_text(&self) -> bool {
        !self.title.is_empty() || !self.texts.is_empty()
    }

    /// Returns whether the line is an annotation. `step` is the last step before it, and `picture` follows the
    /// `picture` lines since then.
    pub(super) fn maybe_read_line(
        &mut self,
        line: &str,
        step: Option<&str>,
        picture: &mut Option<usize>,
    ) -> Result<bool, String> {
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
            ("picture", _) => {
                let index = text.trim().parse().ok().and_then(|number: usize| number.checked_sub(1));
                *picture = Some(index.ok_or("write 'picture' and its number, counted from 1")?);
            }
            _ => {
                let Some(&field) = Field::ALL.iter().find(|field| field.keyword() == keyword) else {
                    return Ok(false);
                };
                let step = step
                    .ok_or_else(|| format!("'{keyword}' belongs to a step: move it below a 'step' line"))?;
                let joined = format!("{}\n{text}", self.get_at(step, *picture, field));
                self.set_at(step, *picture, field, joined.trim().to_owned());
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
        let fields = |picture| -> String {
            Field::ALL
                .iter()
                .map(|field| lines(field.keyword(), self.get_at(step, picture, *field)))
                .collect()
        };
        let mut pictures =
            Vec::from_iter(self.texts.iter().filter(|it| it.step == step).filter_map(|it| it.picture));
        pictures.order();
        pictures.dedup();
        let mut text = fields(None);
        for index in pictures {
            text += &format!("picture {}\n{}", index + 1, fields(Some(index)));
        }
        text
    }
}

fn lines(keyword: &str, text: &str) -> String {
    text.lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .flat_map(|line| [keyword, " ", line, "\n"])
        .collect()
}

/// The index of a choice after its list has changed. A choice keeps its place if it is the only one to be reworded.
fn follow_choice(index: usize, old: &str, new: &str) -> Option<usize> {
    let [old, new] =
        [old, new].map(|list| Vec::from_iter(list.lines().map(str::trim).filter(|line| !line.is_empty())));
    let choice = old.get(index)?;
    if new.get(index) == Some(choice) {
        return Some(index);
    }
    let changes = old.iter().zip(&new).filter(|(old, new)| old != new).count();
    let is_reworded = old.len() == new.len() && changes == 1;
    new.iter().position(|other| other == choice).or(is_reworded.then_some(index))
}
