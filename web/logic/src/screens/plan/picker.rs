//! The part of the editor that adds a step: text, a rehearsal, a lesson, a drill, a drawing or a saved run.

use super::PlanEditorMsg;
use crate::activities::demonstration::Rehearsal;
use crate::address::{Address, AddressError, Page, Place};
use crate::i18n::{Lang, tr};
use crate::model::Model;
use crate::screens::files::text_of;
use crate::screens::{AppMsg, whiteboard};
use kraftscope_core::compare::Dimension;
use kraftscope_messages::demonstration::Demonstration;
use kraftscope_messages::files::File;
use kraftscope_tutorials::drill::Drill;
use kraftscope_tutorials::plan::{Addition, Edits};
use kraftscope_tutorials::{CHAPTERS, Chapter, Lesson};
use serde::{Deserialize, Serialize};

/// Messages for adding a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PickerMsg {
    /// Select a drill by its name.
    Drill(String),
    /// Select a lesson by its name.
    Lesson(String),
    /// The lesson's cards so far.
    Cards(String),
    /// The run's title so far.
    Title(String),
    /// The link so far.
    Link(String),
    /// The indexes of the first and the last frame to take from the rehearsal.
    Range(usize, usize),
    /// Add a step.
    Add(Source),
}

/// Where a new step comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Source {
    /// The selected lesson.
    Lesson,
    /// The user's own run.
    Sandbox,
    /// The rehearsal, or the open comparison.
    Shown,
    /// The pasted link.
    Link,
    /// A saved run, a custom lesson or a drawing.
    Files(Vec<File>),
    /// The text of the whiteboard's drawing.
    Drawing(String),
}

/// What the worker has to check.
#[derive(Debug)]
pub(super) enum Picked {
    Addition(Addition),
    Rehearsal(Demonstration),
    /// The text of another plan, which opens instead.
    Plan(String),
    /// It becomes a custom lesson.
    Drawing {
        drawing: String,
        title: String,
    },
}

/// Whether a text starts like a drawing, even one with an error.
fn is_drawing(text: &str) -> bool {
    let mut words = text.lines().filter_map(|line| line.split_whitespace().next());
    let first = words.find(|word| !word.starts_with('#')).unwrap_or_default();
    ["drawing", "partition", "raft"].iter().any(|keyword| first.eq_ignore_ascii_case(keyword))
}

impl From<PickerMsg> for AppMsg {
    fn from(msg: PickerMsg) -> AppMsg {
        PlanEditorMsg::Picker(msg).into()
    }
}

/// The contents of the fields.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Picker {
    pub drill: Option<Drill>,
    /// The name of the selected lesson.
    lesson: String,
    pub cards: String,
    pub title: String,
    pub link: String,
    /// `None` for the whole rehearsal, without its idle end.
    pub(super) range: Option<(usize, usize)>,
    /// The worker is checking a step.
    #[serde(skip)]
    pub is_busy: bool,
    /// That step was added on the whiteboard.
    #[serde(skip)]
    pub(super) is_from_whiteboard: bool,
    /// Why the last step was not added.
    pub error: Option<String>,
}

impl Picker {
    pub(super) fn update(&mut self, msg: PickerMsg, model: &Model, rehearsal: &Rehearsal) -> Option<Picked> {
        match msg {
            PickerMsg::Drill(name) => self.drill = name.parse().ok(),
            PickerMsg::Lesson(name) => self.lesson = name,
            PickerMsg::Cards(text) => self.cards = text,
            PickerMsg::Title(text) => self.title = text,
            PickerMsg::Link(text) => self.link = text,
            PickerMsg::Range(first, last) => self.range = Some((first.min(last), first.max(last))),
            PickerMsg::Add(source) => {
                self.is_from_whiteboard = matches!(source, Source::Drawing(_));
                let addition = self.read(source, model, rehearsal);
                self.error = addition.as_ref().err().map(|key| tr(model.lang, key));
                self.is_busy |= addition.is_ok();
                return addition.ok();
            }
        }
        None
    }

    /// Empties the text fields for the next step.
    pub(super) fn clear(&mut self) {
        *self = Picker { drill: self.drill, lesson: std::mem::take(&mut self.lesson), ..Picker::default() };
    }

    pub fn lesson_name(&self) -> &'static str {
        Chapter::named(&self.lesson).unwrap_or(&CHAPTERS[0]).name
    }

    /// The error is a text key.
    fn read(&self, source: Source, model: &Model, rehearsal: &Rehearsal) -> Result<Picked, &'static str> {
        let lang = model.lang;
        match source {
            Source::Lesson => {
                let cards = match self.cards.trim() {
                    "" => None,
                    cards => Some(Addition::parse_cards(cards).ok_or("plan.add.cards.invalid")?),
                };
                Ok(Picked::Addition(Addition::Lesson(self.lesson_name().to_owned(), cards)))
            }
            Source::Sandbox | Source::Shown if model.is_comparing() => {
                Ok(self.read_text(model.text(), None, lang))
            }
            Source::Shown => {
                let title = match self.title.trim() {
                    "" => tr(lang, "plan.kind.shown"),
                    title => title.to_owned(),
                };
                let (first, last) = self.range_in(rehearsal);
                rehearsal
                    .demonstration(title, first..=last)
                    .map(Picked::Rehearsal)
                    .ok_or("plan.add.shown.none")
            }
            Source::Sandbox => {
                let (text, scene) = model.sandbox_run();
                Ok(self.read_text(text, scene, lang))
            }
            Source::Drawing(drawing) => Ok(self.titled(drawing)),
            Source::Link => self.read_link(&self.link, lang),
            Source::Files(files) => match text_of(&files).ok_or("plan.add.file.invalid")? {
                link if link.trim_start().starts_with("http") => self.read_link(&link, lang),
                text if Edits::is_edits(&text) => Ok(Picked::Plan(text)),
                text => Ok(self.read_text(text, None, lang)),
            },
        }
    }

    pub fn range_in(&self, rehearsal: &Rehearsal) -> (usize, usize) {
        self.range.unwrap_or((0, rehearsal.last_index()))
    }

    fn read_link(&self, link: &str, lang: Lang) -> Result<Picked, &'static str> {
        match link.split_once('#').and_then(|(_, fragment)| Address::read(fragment)) {
            Some(Ok(Address { place: Place::Run(text), scene, .. })) => Ok(self.read_text(text, scene, lang)),
            Some(Ok(Address { place: Place::Lesson(name, _), .. })) if Chapter::named(&name).is_some() => {
                Ok(Picked::Addition(Addition::Lesson(name, None)))
            }
            Some(Ok(Address { place: Place::Page(Page::Whiteboard(address)), .. })) => {
                let drawing = whiteboard::drawing_text(&address).ok_or("plan.add.link.invalid")?;
                Ok(self.titled(drawing))
            }
            Some(Err(AddressError::Broken(broken))) => Err(broken.key()),
            _ => Err("plan.add.link.invalid"),
        }
    }

    fn titled(&self, drawing: String) -> Picked {
        Picked::Drawing { drawing, title: self.title.trim().to_owned() }
    }

    fn read_text(&self, text: String, scene: Option<String>, lang: Lang) -> Picked {
        if Lesson::is_lesson(&text) {
            return Picked::Addition(Addition::Custom(text));
        }
        if is_drawing(&text) {
            return self.titled(text);
        }
        let title = match self.title.trim() {
            "" if Dimension::of_text(&text).is_some() => tr(lang, "plan.kind.comparison"),
            "" => tr(lang, "plan.kind.run"),
            title => title.to_owned(),
        };
        let (_, scene) = crate::model::sequence::split_view_name(scene.as_deref().unwrap_or("cluster"));
        let scene = scene.replacen(':', " ", 1);
        Picked::Addition(Addition::Run { title, scene, text })
    }
}
