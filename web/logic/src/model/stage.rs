//! The stage of one frame: the run that an activity drives, and how it is shown.
//!
//! A suspended frame keeps its stage whole, and [`saved`](super::saved) stores it.

use super::excursion::Excursion;
use super::experiment::Experiment;
use super::filter::Filter;
use super::job::Job;
use super::journey::Followed;
use super::message::MessageCard;
use super::mode::Conversion;
use super::panels::Panels;
use super::saved::SavedStage;
use super::sequence::SequenceView;
use super::viewpoint::{Discovery, Situation};
use super::why::WhyCard;
use crate::address::Explanation;
use crate::run::flow::Flow;
use crate::run::playback::Playback;
use crate::run::player::Player;
use crate::run::reel::Reel;
use crate::run::select::Selection;
use crate::run::session::Session;
use crate::run::variant::beside::Beside;
use kraftscope_core::beats::{Hop, Subject};
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::time::Time;
use std::cell::RefCell;
use std::rc::Rc;

/// The version of the past, the cursor and the scene.
type NewsKey = (u64, StepId, Subject);

/// A run, and everything that refers to it.
#[derive(Debug)]
pub struct Stage {
    /// The run and its cursor.
    pub session: Session,
    /// Identifies one of the user's own runs in the browser's history. A run from a link or a file gets a new number.
    pub run_id: u32,
    /// The run came from a link or a file, and the user has not acted in it.
    pub is_borrowed: bool,
    /// The job in progress.
    pub job: Option<Job>,
    /// The stored stage that is shown as soon as the run has loaded. Until then, it is also what is saved.
    pub(super) restoring: Option<Box<SavedStage>>,
    /// The session does not have that stage's run yet. A run beneath a lesson is loaded only when the user returns to it.
    pub(super) lacks_run: bool,
    /// The part of the run to which playback is confined.
    pub excursion: Option<Excursion>,
    /// The cluster that a card shows beside its own.
    pub beside: Option<Beside>,
    /// Whether the run is moving, and how far it may go.
    pub playback: Playback,
    /// The playback clock.
    pub player: Player,
    /// The state of continuous playback, once it has run.
    pub(super) flow: Option<Box<Flow>>,
    /// The news that is in flight at a paused cursor.
    pub(super) news_at_rest: RefCell<Option<(NewsKey, Vec<Rc<Hop>>)>>,
    /// The pointer has caught a moving message, so the clock waits.
    pub(super) is_pointing_at_message: bool,
    /// The scene and its beats.
    pub reel: Reel,
    /// The user's own actions in this run, and the stops that follow them.
    pub experiment: Experiment,
    /// The sequence, which can take the place of the scene.
    pub sequence_view: SequenceView,
    /// The scene was opened from the Cluster scene, so it zooms in.
    pub zoomed: bool,
    /// The node whose point of view was chosen. See [`Model::shown_viewpoint`](super::Model::shown_viewpoint).
    pub viewpoint: Option<NodeId>,
    /// The result of the last search for the moment when it finds out.
    pub(super) discovery: Option<(Situation, Discovery)>,
    /// The panels around the picture.
    pub panels: Panels,
    /// The current selection.
    pub selected: Option<Selection>,
    /// The event and note number of the row that was clicked last. It is explained for as long as the cursor stays
    /// there.
    pub asked: Option<(StepId, u64)>,
    /// The Why card, if it is open.
    pub why: Option<WhyCard>,
    /// The question whose deciding values a lesson's card shows.
    pub(super) lesson_question: Option<WhyCard>,
    /// What a link opens as soon as its run has loaded.
    pub wanted_explanation: Explanation,
    /// The welcome screen is shown.
    pub welcome: bool,
    /// The filter of the Events tab.
    pub filter: Filter,
    /// The message that was opened last; see [`Model::message_card`](super::Model::message_card).
    pub(super) message: Option<MessageCard>,
    /// The record being followed.
    pub followed: Option<Followed>,
    /// The time range that the timeline shows. `None` shows the whole run.
    pub zoom: Option<(Time, Time)>,
    /// The cluster before its mode was changed, and the converted cluster.
    pub(super) conversion: Option<Rc<Conversion>>,
}

impl Stage {
    /// Shows this run at its cursor, paused, in the Cluster scene.
    pub(super) fn of(session: Session) -> Stage {
        let mut player = Player::default();
        player.jump(session.now());
        Stage {
            session,
            run_id: 0,
            is_borrowed: false,
            job: None,
            restoring: None,
            lacks_run: false,
            excursion: None,
            beside: None,
            playback: Playback::new(),
            player,
            flow: None,
            news_at_rest: RefCell::default(),
            is_pointing_at_message: false,
            reel: Reel::default(),
            experiment: Experiment::default(),
            sequence_view: SequenceView::default(),
            zoomed: false,
            viewpoint: None,
            discovery: None,
            panels: Panels::default(),
            selected: None,
            asked: None,
            why: None,
            lesson_question: None,
            wanted_explanation: Explanation::default(),
            welcome: false,
            filter: Filter::default(),
            message: None,
            followed: None,
            zoom: None,
            conversion: None,
        }
    }

    /// The run as scenario text. A run that is still loading is never stored or shared in part.
    pub fn text(&self) -> String {
        match (&self.job, &self.restoring) {
            (Some(Job::Read(_, text)), _) => text.clone(),
            (_, Some(stored)) if self.lacks_run => stored.run.clone(),
            _ => self.session.text(),
        }
    }

    /// Stops waiting for a stored stage.
    pub(super) fn abandon_restoring(&mut self) {
        self.restoring = None;
        self.lacks_run = false;
    }

    /// Takes over from the stage that was shown until now: the user's pace and the window are the same in every frame.
    pub(super) fn succeed(&mut self, shown: &mut Stage) {
        self.player.pace = shown.player.pace;
        self.player.has_stops = shown.player.has_stops;
        self.player.reduces_motion = shown.player.reduces_motion;
        if self.panels.width != shown.panels.width {
            self.panels.width = shown.panels.width;
            self.panels.phone_panel = None;
        }
        while let Some(report) = shown.playback.next_report() {
            self.playback.report(report);
        }
        shown.playback.pause();
    }
}
