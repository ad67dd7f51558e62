//! A stage as it is stored: the text of its run, the cursor, and what is shown there.

use super::SavedFrame;
use crate::address::Explanation;
use crate::model::experiment::SavedExperiment;
use crate::model::filter::{Filter, SavedFilter};
use crate::model::job::Job;
use crate::model::message::{MessageCard, SavedMessage};
use crate::model::panels::Panels;
use crate::model::sequence::{KEYWORD, SavedEpisodes, split_view_name};
use crate::model::stage::Stage;
use crate::model::why::{Fold, SavedVisit};
use crate::model::{Context, Model};
use crate::run::reel::SavedBeat;
use crate::run::select::Selection;
use crate::run::session::{Session, SessionExtras, has_actions};
use kraftscope_core::account::Track;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, StepId, TopicPartition};
use kraftscope_core::time::Time;
use kraftscope_messages::demonstration::Moment;
use serde::{Deserialize, Serialize};

/// A stored [`Stage`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct SavedStage {
    /// The run as scenario text. It is empty if the activity derives its run.
    pub run: String,
    /// Its other branches, and its future.
    pub(in crate::model) extras: SessionExtras,
    pub run_id: u32,
    pub is_borrowed: bool,
    /// The scene, as a link names it.
    pub scene: Option<String>,
    /// `None` if the stage was stored by 0.1, which kept only the run and the scene.
    pub(in crate::model) view: Option<Box<SavedView>>,
}

/// What a stage shows of its run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(in crate::model) struct SavedView {
    cursor: Moment,
    /// The time of the run, which the clock on the screen can be ahead of.
    run_time: Time,
    /// The event at which a script stops playing.
    end: Option<u64>,
    beat: Option<SavedBeat>,
    experiment: SavedExperiment,
    is_playing: bool,
    welcome: bool,
    zoomed: bool,
    hides_values: bool,
    episodes: Option<SavedEpisodes>,
    shows_beside: bool,
    panels: Panels,
    selected: Option<Selection>,
    asked: Option<(u64, u64)>,
    why: Option<String>,
    why_fold: Option<Fold>,
    why_visit: Option<SavedVisit>,
    viewpoint: Option<NodeId>,
    message: Option<SavedMessage>,
    followed: Option<SavedTrack>,
    filter: SavedFilter,
    zoom: Option<(Time, Time)>,
    loop_range: Option<(Time, Time)>,
}

/// The record that is followed.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
struct SavedTrack {
    producer: NodeId,
    value: u32,
    partition: TopicPartition,
    reopens_dock: bool,
}

impl SavedStage {
    /// A stage of which only the run and the scene are known.
    pub fn of_run(run: String, scene: Option<String>) -> SavedStage {
        SavedStage { run, scene, ..SavedStage::default() }
    }

    /// The cluster and the actions, which playback does not change.
    pub fn edits(&self) -> &str {
        self.run.split("\nseek ").next().unwrap_or_default()
    }

    /// Whether the user has built anything in it.
    pub fn is_work(&self) -> bool {
        !self.is_borrowed && (has_actions(&self.run) || self.has_branches())
    }

    /// Whether it has all that was done in the other run.
    pub fn contains(&self, other: &SavedStage) -> bool {
        let rest = self.edits().strip_prefix(other.edits());
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('\n'))
            && self.extras.has_branches_of(&other.extras)
    }

    /// Whether the run has other branches.
    pub fn has_branches(&self) -> bool {
        !SessionExtras::default().has_branches_of(&self.extras)
    }

    /// The same stage, for a run that its activity has built again.
    #[must_use]
    pub fn without_run(self) -> SavedStage {
        SavedStage { run: String::new(), extras: SessionExtras::default(), ..self }
    }

    /// Replays the run at once.
    ///
    /// # Errors
    /// Returns a message if its text is invalid.
    pub fn session(&self) -> Result<Session, String> {
        let mut session = Session::load(&self.run)?;
        session.adopt();
        Ok(session)
    }

    /// Whether a script was still playing. `None` if that was not stored.
    pub fn is_in_script(&self) -> Option<bool> {
        self.view.as_ref().map(|view| view.end.is_some())
    }
}

impl Model {
    /// The stage of the user's own run.
    pub fn save_own_stage(&self) -> SavedStage {
        self.suspended.first().map_or_else(|| self.save_stage(), |bottom| bottom.saved.stage.clone())
    }

    /// The open frame. A suspended one cannot change, so it is saved once, when it is suspended.
    pub fn save_frame(&self) -> SavedFrame {
        SavedFrame { activity: self.activity.save(self), stage: self.save_stage() }
    }

    /// The open stage.
    pub fn save_stage(&self) -> SavedStage {
        let Stage {
            session,
            run_id,
            is_borrowed,
            job,
            restoring,
            beside,
            playback,
            player,
            reel,
            experiment,
            sequence_view,
            zoomed,
            viewpoint,
            panels,
            selected,
            asked,
            why,
            welcome,
            filter,
            message: _,
            followed,
            zoom,
            // The activity sets these up when it opens.
            excursion: _,
            lesson_question: _,
            // These are caches, or steps on the way to the stage above.
            discovery: _,
            news_at_rest: _,
            conversion: _,
            lacks_run: _,
            wanted_explanation: _,
            // These last only while the clock runs.
            flow: _,
            is_pointing_at_message: _,
        } = &self.stage;
        if let Some(restoring) = restoring {
            return (**restoring).clone();
        }
        let followed = followed.as_ref().map(|followed| {
            let Track { producer, value, partition } = followed.journey().track;
            SavedTrack { producer, value, partition, reopens_dock: followed.dock }
        });
        let view = || SavedView {
            cursor: self.position().into(),
            run_time: session.now(),
            end: playback.end().map(|end| end.0),
            beat: reel.save(session, (self.beat_finder(), self.stretch())),
            experiment: experiment.save(session),
            is_playing: playback.is_playing(),
            welcome: *welcome,
            zoomed: *zoomed,
            hides_values: sequence_view.hides_values,
            episodes: self.save_episodes(),
            shows_beside: beside.as_ref().is_some_and(|beside| beside.is_shown),
            panels: panels.clone(),
            // A message and a timer are selected only while their menu is open.
            selected: selected.filter(|it| {
                !matches!(it, Selection::Flight(_) | Selection::Timer(..) | Selection::Znode(_))
            }),
            asked: asked.map(|(event, note)| (event.0, note)),
            why: self.explanation().why,
            why_fold: why.as_ref().and_then(|card| card.unfolded),
            why_visit: self.save_visit(),
            viewpoint: *viewpoint,
            message: self.message_card().map(MessageCard::save),
            followed,
            filter: filter.save(),
            zoom: *zoom,
            loop_range: player.loop_range,
        };
        let is_loading = matches!(job, Some(Job::Read(..) | Job::Stage(_)));
        let scene = self.subject().show(&session.names());
        let has_text = !self.activity.derives_run();
        SavedStage {
            run: if has_text { self.stage.text() } else { String::new() },
            extras: if has_text && !is_loading { session.extras() } else { SessionExtras::default() },
            run_id: *run_id,
            is_borrowed: *is_borrowed,
            scene: Some(if sequence_view.is_open { format!("{KEYWORD} {scene}") } else { scene }),
            view: (!is_loading).then(view).map(Box::new),
        }
    }

    /// Starts to load that run, unless it is there or on its way.
    pub fn load_stored_run(&mut self) {
        if !self.lacks_run || self.job.is_some() {
            return;
        }
        let Some(stored) = &self.restoring else {
            return;
        };
        let text = stored.run.clone();
        match Session::begin(&text) {
            Ok((session, reading)) => {
                self.session = session;
                self.follow();
                self.begin_job(Job::Read(Box::new(reading), text));
            }
            Err(what) => {
                self.abandon_restoring();
                self.not_loaded(what);
            }
        }
    }

    /// Shows the stage that is awaited, if its run is there.
    pub fn continue_restoring(&mut self) {
        if !self.assets.is_waiting() {
            self.load_stored_run();
        }
        if self.job.is_some() || self.lacks_run || !self.activity.has_run() {
            return;
        }
        let Some(saved) = self.restoring.take() else { return };
        if !saved.run.is_empty() {
            self.session.restore_extras(saved.extras);
            self.report_unplayed();
        }
        match saved.view {
            Some(view) => self.show_view(saved.scene.as_deref(), *view),
            None => self.restore_view(saved.scene.as_deref()),
        }
    }

    fn show_view(&mut self, scene: Option<&str>, view: SavedView) {
        self.playback.interrupt();
        // The cursor can be before the scene's partition or group exists.
        if let Some((is_sequence, scene)) = scene.map(split_view_name)
            && let Ok(subject) = Subject::parse(scene, &self.session.names())
        {
            self.show_scene(subject);
            self.sequence_view.is_open = is_sequence;
        }
        match view.end {
            Some(end) => self.playback.limit_to(StepId(end)),
            None => self.playback.lift_limit(),
        }
        self.show_moment(&view);
        self.restore_experiment(view.experiment);
        if let Some(SavedTrack { producer, value, partition, reopens_dock }) = view.followed {
            self.panels.dock_open = reopens_dock;
            self.follow_record(Track { producer, value, partition });
        }
        self.zoomed = view.zoomed;
        self.sequence_view.hides_values = view.hides_values;
        if let Some(episodes) = &view.episodes {
            self.restore_episodes(episodes);
        }
        if let Some(beside) = &mut self.beside {
            beside.is_shown = view.shows_beside;
        }
        self.selected = view.selected;
        self.asked = view.asked.map(|(event, note)| (StepId(event), note));
        self.filter = Filter::restored(view.filter);
        self.zoom = view.zoom;
        self.player.loop_range = view.loop_range;
        self.viewpoint = view.viewpoint;
        self.why = None;
        // A later release may no longer know the question.
        let _ = self.open_explanation(&Explanation { why: view.why, see_as: None });
        if let Some(visit) = view.why_visit {
            self.restore_visit(visit);
        }
        if let Some(fold) = view.why_fold {
            let fetches = self.unfold(fold);
            self.outbox.extend(fetches);
        }
        if let Some(message) = view.message {
            self.reopen_message(message);
        }
        self.panels = Panels { width: self.panels.width, ..view.panels };
        // Anything else waits for the user, who has not seen what happened during the reload.
        let is_untouched = self.has_continuous_pace() && self.session.shown_interventions().is_empty();
        if view.is_playing && (view.welcome || is_untouched) {
            self.playback.play();
        }
    }

    /// Moves the cursor to the stored moment, and shows its beat.
    fn show_moment(&mut self, view: &SavedView) {
        let shown = self.reel.save(&self.session, (self.beat_finder(), self.stretch()));
        let is_shown = shown.zip(view.beat.as_ref()).is_some_and(|(shown, beat)| shown.is_like(beat));
        if is_shown && self.position() == view.cursor.position() && self.session.now() == view.run_time {
            return;
        }
        self.session.seek_moment(view.cursor);
        self.session.wait(view.run_time);
        let cursor = self.session.event();
        self.follow();
        self.player.jump(view.cursor.position().time);
        let Some(beat) = &view.beat else { return };
        if self.restore_beat(beat) {
            self.session.seek(cursor);
            self.session.wait(view.run_time);
            self.player.jump(view.cursor.position().time);
            self.context.stage.reel.set_progress(&self.context.stage.session, beat);
        } else {
            self.recall_beat(true);
        }
    }
}

impl Context {
    /// Makes the open stage stand for a stored one, whose run is loaded when it is first shown.
    pub(in crate::model) fn defer_stage(&mut self, saved: SavedStage) {
        self.playback.pause();
        self.await_stage(saved);
        self.lacks_run = true;
    }

    /// Takes away the stage that is awaited, for a screen that has to fetch another run first.
    pub fn take_awaited_stage(&mut self) -> Option<SavedStage> {
        if self.lacks_run || self.job.is_some() {
            return None;
        }
        self.restoring.take().map(|stage| *stage)
    }

    /// Shows a stored stage as soon as the activity has put its run there.
    pub fn await_stage(&mut self, saved: SavedStage) {
        self.run_id = saved.run_id;
        self.is_borrowed = saved.is_borrowed;
        self.welcome = saved.view.as_ref().map_or(self.welcome, |view| view.welcome);
        self.restoring = Some(Box::new(saved));
    }
}
