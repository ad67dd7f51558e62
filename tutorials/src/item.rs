//! A reference to one piece of built-in material, as homework and the course list it.

use crate::drill::Drill;
use crate::{Chapter, Lesson, files};
use std::fmt;

/// A kind of built-in material.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub enum ItemKind {
    /// A lesson's questions and goals.
    Lesson,
    /// A challenge.
    Challenge,
    /// A round of generated questions on one rule.
    Drill,
    /// A lab, in which the student writes one rule of Kafka.
    Lab,
    /// An incident.
    Incident,
}

impl ItemKind {
    /// All kinds.
    pub const ALL: [ItemKind; 5] =
        [ItemKind::Lesson, ItemKind::Drill, ItemKind::Challenge, ItemKind::Lab, ItemKind::Incident];

    /// The keyword in tasks, answers and links.
    pub const fn name(self) -> &'static str {
        match self {
            ItemKind::Lesson => "lesson",
            ItemKind::Drill => "drill",
            ItemKind::Challenge => "challenge",
            ItemKind::Lab => "lab",
            ItemKind::Incident => "incident",
        }
    }
}

/// One entry in the list of a homework. It is displayed as `lesson 04-isr`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub struct Item {
    /// The kind of material.
    pub kind: ItemKind,
    /// Its name, as in a link.
    pub name: String,
}

impl Item {
    /// The English text of a built-in lesson; `None` for any other item. Only its prose depends on the language.
    pub fn lesson(&self) -> Option<Lesson> {
        if self.kind != ItemKind::Lesson {
            return None;
        }
        let chapter = Chapter::named(&self.name)?;
        Lesson::read(files::english_source(chapter)?).ok()
    }

    /// Parses `lesson 04-isr`. It does not check whether the item exists.
    pub fn read(text: &str) -> Result<Item, String> {
        let (kind, name) = text.trim().split_once(' ').unwrap_or_default();
        let name = name.trim();
        match (kind, name.parse::<Drill>()) {
            ("drill", drill) => return drill.map(Item::from),
            ("lab", Ok(drill)) => return Err(format!("a lab has no level: write 'drill {drill}'")),
            _ => {}
        }
        let is_name = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
        match ItemKind::ALL.into_iter().find(|known| known.name() == kind) {
            Some(kind) if is_name => Ok(Item { kind, name: name.to_owned() }),
            _ => Err(format!(
                "'{text}' is not an item: expected lesson, drill, challenge, lab or incident, and then its name"
            )),
        }
    }

    /// The drill, if the item is one.
    pub fn drill(&self) -> Option<Drill> {
        if self.kind == ItemKind::Drill { self.name.parse().ok() } else { None }
    }
}

impl From<Drill> for Item {
    fn from(drill: Drill) -> Item {
        Item { kind: ItemKind::Drill, name: drill.to_string() }
    }
}

impl fmt::Display for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind.name(), self.name)
    }
}
