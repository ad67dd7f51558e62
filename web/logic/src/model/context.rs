//! Everything that the open activity works with: its stage, the shell around that, and the user's library.
//!
//! An activity changes itself and the context at once. The steps that consult an activity, or replace it, need the whole
//! model, so the activity requests them.

use super::activity::Request;
use super::assets::AssetCache;
use super::coursework::Coursework;
use super::presentation::Presentation;
use super::shelf::Shelf;
use super::stage::Stage;
use super::{Effect, Notice, Overlay, StepSize, Theme};
use crate::address::{Page, Place};
use crate::i18n::Lang;
use crate::run::playback::Report;
use crate::run::session::Session;
use std::ops::{Deref, DerefMut};

/// The model without its activities. It dereferences to the [`Stage`] of the open frame.
#[derive(Debug)]
pub struct Context {
    /// The run that the activity drives, and how it is shown.
    pub stage: Stage,
    /// What the activity has requested during the current call.
    pub(super) requests: Vec<Request>,
    /// The page that covers the activity.
    pub page: Option<Page>,
    /// The runs and attempts that have left the stack.
    pub shelf: Shelf,
    /// The reports that the screens have yet to fetch.
    pub(super) reports_for_screens: Vec<Report>,
    /// The size of one step.
    pub step: StepSize,
    /// The language.
    pub lang: Lang,
    /// The colour theme.
    pub theme: Theme,
    /// Presentation mode.
    pub presentation: Presentation,
    /// The card that the user left by changing the mode, release or seed.
    pub suspended_card: Option<Place>,
    /// The effects to return from the next update.
    pub outbox: Vec<Effect>,
    /// The user's progress and homework.
    pub coursework: Coursework,
    /// The open dialog or menu.
    pub overlay: Option<Overlay>,
    /// The link in the share dialog is on the clipboard.
    pub is_link_copied: bool,
    /// The current notice. Only [`Context::notify`] sets it, together with the next two fields.
    pub(super) notice: Option<Notice>,
    /// The remaining display time of the notice in milliseconds, if it fades.
    pub(super) notice_ms_left: f64,
    /// The notice was raised after the latest dialog had opened.
    pub(super) is_notice_after_dialog: bool,
    /// Charts also show the metrics that never changed.
    pub more: bool,
    /// The assets loaded so far.
    pub assets: AssetCache,
    /// The number of slices of a job that run synchronously. Without a frame loop, the whole job does.
    pub sync_slices: u32,
    /// The stage shows the simplified view for beginners.
    pub plain: bool,
    /// Single characters are shortcuts. Speech input can type them by accident.
    pub has_letter_keys: bool,
}

impl Context {
    pub(super) fn new(session: Session, lang: Lang, theme: Theme) -> Context {
        Context {
            stage: Stage::of(session),
            requests: Vec::new(),
            page: None,
            shelf: Shelf::default(),
            reports_for_screens: Vec::new(),
            step: StepSize::Beat,
            lang,
            theme,
            presentation: Presentation::default(),
            suspended_card: None,
            outbox: Vec::new(),
            coursework: Coursework::default(),
            overlay: None,
            is_link_copied: false,
            notice: None,
            notice_ms_left: 0.0,
            is_notice_after_dialog: false,
            more: false,
            assets: AssetCache::default(),
            sync_slices: u32::MAX,
            plain: false,
            has_letter_keys: true,
        }
    }
}

impl Deref for Context {
    type Target = Stage;

    fn deref(&self) -> &Stage {
        &self.stage
    }
}

impl DerefMut for Context {
    fn deref_mut(&mut self) -> &mut Stage {
        &mut self.stage
    }
}
