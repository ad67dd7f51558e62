//! The page as it is stored: its frames, and the shell around them.
//!
//! Saving walks the stack, and stores each frame as a [`SavedActivity`] and a [`SavedStage`]. Every `save` takes its
//! struct apart without `..`, so a new field does not compile until it is stored or named as derived.
//!
//! Restoring has two parts, because the model knows no activity. [`Model::restored`] builds the shell and the bottom
//! frame, whose run is loaded when it is first shown. `activities::restore` then opens the frames above it.

mod stage;

pub use stage::SavedStage;

use super::coursework::homework::Homework;
use super::presentation::{Lecture, Presentation};
use super::shelf::SavedShelf;
use super::{Context, Model, Overlay, StepSize, Theme};
use crate::address::{Address, Place};
use crate::i18n::Lang;
use crate::run::player::Pace;
use crate::run::session::Session;
use kraftscope_core::short::ShortMap;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The number of the format.
pub const FORMAT: u32 = 1;

/// Everything that a tab shows.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct SavedPage {
    pub format: u32,
    /// The fragment of the tab's URL.
    pub address: Option<String>,
    /// The bottom frame.
    pub own: SavedStage,
    /// What is above it.
    pub place: SavedPlace,
    /// The text of the homework that the student is working on.
    pub homework: Option<String>,
    /// What the screens have stored about their own state, by name.
    pub views: ShortMap<String, String>,
    pub shelf: SavedShelf,
    pub controls: Option<SavedControls>,
}

/// What is shown above the user's own run. The browser's history returns to it too.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct SavedPlace {
    /// The frames, from the bottom up.
    pub frames: Vec<SavedFrame>,
    /// The link to the page that covers them.
    pub page: Option<String>,
    pub presentation: SavedPresentation,
    pub dialog: Option<Overlay>,
    /// The link to the card that the user left by replacing its run.
    pub suspended_card: Option<String>,
}

/// An activity and its stage.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SavedFrame {
    pub activity: SavedActivity,
    pub stage: SavedStage,
}

/// An activity's own state.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SavedActivity {
    /// Selects the function that opens it again.
    pub kind: String,
    state: Value,
}

/// Presentation mode.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct SavedPresentation {
    /// `None` while the mode is off.
    pub lecture: Option<Lecture>,
    pub shows_text: bool,
    pub class: Option<SavedClass>,
    /// The link to where the last presentation ended.
    pub ended_at: Option<String>,
}

/// The place in a plan. Its cues are built again from the plan.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct SavedClass {
    pub address: String,
    pub cue: usize,
    pub is_suspended: bool,
}

/// The user's choices for playback and charts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct SavedControls {
    pace: Pace,
    step: StepSize,
    has_stops: bool,
    more: bool,
}

impl SavedActivity {
    pub fn of(kind: &str, state: &impl Serialize) -> SavedActivity {
        SavedActivity { kind: kind.to_owned(), state: serde_json::to_value(state).unwrap_or_default() }
    }

    /// The state, unless it is damaged.
    pub fn state<S: DeserializeOwned>(&self) -> Option<S> {
        // Parsing the text keeps a second deserialiser for every type out of the module.
        serde_json::from_str(&self.state.to_string()).ok()
    }
}

/// The target of a stored link.
pub fn place_of(link: &str) -> Option<Place> {
    Some(Address::read(link)?.ok()?.place)
}

impl Model {
    /// The page for a reload. Its `address` and the screens' `views` are left to the caller.
    pub fn save(&self) -> SavedPage {
        let Model { activity: _, suspended: _, context } = self;
        let Context {
            // These are the open frame and what covers it.
            stage: _,
            page: _,
            overlay: _,
            presentation: _,
            suspended_card: _,
            shelf,
            step,
            more,
            // Progress is stored as it is made, because tabs share it.
            coursework,
            // So are preferences.
            lang: _,
            theme: _,
            plain: _,
            has_letter_keys: _,
            // A notice reports what has just happened.
            notice: _,
            notice_ms_left: _,
            is_notice_after_dialog: _,
            is_link_copied: _,
            // These belong to the running page.
            assets: _,
            outbox: _,
            reports_for_screens: _,
            requests: _,
            sync_slices: _,
        } = context;
        let controls = SavedControls {
            pace: self.player.pace,
            step: *step,
            has_stops: self.player.has_stops,
            more: *more,
        };
        SavedPage {
            format: FORMAT,
            address: None,
            own: self.save_own_stage(),
            place: self.save_place(),
            homework: coursework.homework.as_ref().map(|homework| homework.text.to_string()),
            views: ShortMap::new(),
            shelf: shelf.save(),
            controls: Some(controls),
        }
    }

    /// What is shown above the user's own run, or will be when its texts have arrived.
    pub fn save_place(&self) -> SavedPlace {
        if let Some(awaited) = self.assets.awaited_place() {
            return awaited.clone();
        }
        let below = self.suspended.iter().skip(1).map(|frame| frame.saved.clone());
        let open = (!self.suspended.is_empty()).then(|| self.save_frame());
        SavedPlace {
            frames: below.chain(open).collect(),
            page: self.page.clone().map(|page| Place::Page(page).to_string()),
            presentation: self.presentation.save(),
            dialog: self.overlay.clone().filter(Overlay::is_modal),
            suspended_card: self.suspended_card.as_ref().map(Place::to_string),
        }
    }

    /// A model with the shell and the user's own run of a stored page. That run is loaded when it is first shown.
    ///
    /// # Errors
    /// Returns a message if the run's text is invalid.
    pub fn restored(saved: &SavedPage, lang: Lang, theme: Theme) -> Result<Model, String> {
        let (session, _) = Session::begin(&saved.own.run)?;
        let mut model = Model::new(session, lang, theme);
        model.defer_stage(saved.own.clone());
        model.restore_shell(saved);
        Ok(model)
    }
}

impl Context {
    /// Restores what is not part of a frame.
    pub fn restore_shell(&mut self, saved: &SavedPage) {
        let SavedPage { format: _, address: _, own: _, place: _, views: _, homework, shelf, controls } =
            saved;
        self.coursework.homework = homework.as_deref().and_then(Homework::read);
        self.shelf.restore(shelf.clone());
        if let Some(SavedControls { pace, step, has_stops, more }) = *controls {
            self.player.pace = pace;
            self.player.has_stops = has_stops;
            self.step = step;
            self.more = more;
        }
    }
}

impl SavedPage {
    /// Whether it has the user's pace. A page from before that was stored has not.
    pub const fn has_controls(&self) -> bool {
        self.controls.is_some()
    }
}

impl Presentation {
    fn save(&self) -> SavedPresentation {
        let Presentation { is_on, lecture, shows_text, plan, ended_at } = self;
        let class = plan.as_ref().map(|plan| SavedClass {
            address: plan.address.clone(),
            cue: plan.index,
            is_suspended: plan.is_suspended,
        });
        SavedPresentation {
            lecture: is_on.then(|| lecture.clone()),
            shows_text: *shows_text,
            class,
            ended_at: ended_at.as_ref().map(Place::to_string),
        }
    }

    /// Restores everything but the class, which needs its plan.
    pub fn restore(&mut self, saved: &SavedPresentation) {
        let SavedPresentation { lecture, shows_text, class: _, ended_at } = saved;
        self.is_on = lecture.is_some();
        self.lecture = lecture.clone().unwrap_or_default();
        self.shows_text = *shows_text;
        self.ended_at = ended_at.as_deref().and_then(place_of);
    }
}
