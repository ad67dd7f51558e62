//! Moving through a run beat by beat, and choosing the scene.

mod folding;
mod narration;
mod playlist;
mod recall;
mod story;

pub(super) use narration::UNEVENTFUL_SPAN;
pub use story::find_beat;

use super::{Context, Model, StepSize};
use crate::i18n::caption::{Caption, Phrase};
use crate::i18n::{actions, overrides};
use crate::model::experiment;
use crate::run::playback::Report;
use crate::run::reel::{self, Next, Reel};
use crate::run::select::Selection;
use kraftscope_core::beats::{Beat, Fact, Kind, Position, Stretch, Subject};
use kraftscope_core::id::{NodeKind, StepId, TopicPartition};
use kraftscope_scenes::{Hit, Viewer, choice, welcome};
use kraftscope_words::Sign;
use std::rc::Rc;

/// The number of search slices that run synchronously on a key press. The rest run in the following frames.
const SLICES_AT_ONCE: u32 = 320;
/// The maximum number of beats that one key press skips.
const MAX_SKIPPED_BEATS: u32 = 200;
/// How many times the page around a scene is redrawn during a wait, when nearly every frame has new events.
const DRAWINGS_PER_WAIT: f64 = 16.0;

impl Model {
    /// The caption of the beat or the row on the screen.
    pub fn caption(&self) -> Option<Caption> {
        if let Some(caption) = self.row_caption() {
            return Some(caption);
        }
        let shown = self.reel.shot().map(|shot| &*shot.beat);
        shown
            .or_else(|| if self.rests_on_key_beat() { self.key_beat() } else { None })
            .map(|beat| self.caption_of(beat))
    }

    /// The caption of a beat in the current scene.
    pub fn caption_of(&self, beat: &Beat) -> Caption {
        let rule = self.session.history().genesis().settings.rule;
        let caption = self.words(|words| reel::caption(words, self.subject(), &self.hidden(), rule, beat));
        let caption = self.words(|words| overrides::caption(words, self.session.history(), beat, caption));
        let prepared = self.playlist().and_then(|playlist| playlist.step_of(beat)?.caption.clone());
        let caption = prepared.unwrap_or_else(|| self.activity.caption(self, beat, caption));
        let mut caption = self.recording_caption(beat, &caption).unwrap_or(caption);
        caption.why = self.partition_choice(beat).unwrap_or(caption.why);
        let mut caption = self.with_turning_points(beat, caption);
        let viewer = Viewer { applications: self.profile().applications, ..Viewer::default() };
        for text in caption.phrases.iter_mut().map(|phrase| &mut phrase.text).chain([&mut caption.why]) {
            *text = self.words(|words| viewer.rename(words, text));
        }
        caption
    }

    /// Rewords "You broke the disk" in a recording or a comparison, where most actions are not the user's.
    fn recording_caption(&self, beat: &Beat, usual: &Caption) -> Option<Caption> {
        if !self.is_recording() && !self.is_comparing() {
            return None;
        }
        let Fact::Action(action) = beat.main().next()?.fact else { return None };
        let text = self.words(|words| {
            if usual.sentence() == actions::did(words, &action) {
                actions::happened(words, &action)
            } else {
                None
            }
        })?;
        Some(plain(text, usual.why.clone()))
    }

    /// What the picture frames as the cause.
    pub fn causes(&self) -> Vec<Hit> {
        let mut causes = self.activity.causes(self);
        causes.extend(self.current_step().into_iter().flat_map(|step| &step.marks));
        causes.extend(self.harmed_record());
        causes
    }

    /// The indicators that the open activity hides. The first screen hides those that need an explanation.
    pub fn hidden(&self) -> Rc<Vec<Sign>> {
        if self.welcome {
            return Rc::new(welcome::HIDDEN.to_vec());
        }
        let of_excursion = self.excursion.as_ref().map(|excursion| &excursion.hidden);
        of_excursion.or(self.profile().hidden).cloned().unwrap_or_default()
    }

    /// Advances by `wall` milliseconds. Returns whether the page must be redrawn.
    pub(super) fn pass_beats(&mut self, wall: f64, go_on: impl Fn() -> bool) -> bool {
        // A stretch starts with its first beat, not with the search for it.
        if self.reel.is_moving() || self.reel.unattended > 0.0 {
            self.reel.unattended += Reel::scaled(wall, 1.0);
        }
        let wall = Reel::scaled(wall, self.player.pace.beat_speed());
        let was_playing = self.playback.is_playing();
        let part_of_beat = |reel: &Reel| {
            reel.shot()
                .filter(|shot| shot.beat.is_lapse())
                .map(|shot| (shot.progress * DRAWINGS_PER_WAIT) as u32)
        };
        let before = self.session.event();
        let part = part_of_beat(&self.reel);
        let changed = match self.context.stage.reel.advance(&mut self.context.stage.session, wall, &go_on) {
            Some(time) => {
                self.player.jump(time);
                let has_news = if part.is_some() {
                    part != part_of_beat(&self.reel)
                } else {
                    self.session.event() != before && !self.session.is_large()
                };
                if !self.reel.is_moving() {
                    self.playback.end_beat();
                }
                has_news || !self.reel.is_moving()
            }
            None if experiment::waits_for_menu(self) => false,
            None if self.reel.is_searching() || self.hold_step(wall) => {
                self.start_beat(go_on) != Next::Searching
            }
            None => {
                self.playback.report(Report::Held);
                false
            }
        };
        self.report_move();
        changed || was_playing != self.playback.is_playing()
    }

    pub fn start_beat(&mut self, mut go_on: impl FnMut() -> bool) -> Next {
        let stretch = self.stretch();
        let next = self.start_step().unwrap_or_else(|| self.find_told_beat(stretch, &mut go_on));
        if next == Next::Started {
            self.announce(Report::BeatFound);
            self.hold_for_news();
            self.playback.report(Report::BeatStarted);
        } else if next == Next::End {
            self.playback.end_step();
            if let Some(until) = stretch.until.filter(|until| until.event > self.session.event()) {
                self.session.seek(until.event);
                self.context.stage.player.jump(self.context.stage.session.now());
                self.context.stage.reel.extend(&self.context.stage.session);
            }
            self.watched();
        }
        next
    }

    /// Starts the next beat that the excursion, if there is one, neither leaves out nor skips.
    fn find_told_beat(&mut self, stretch: Stretch, go_on: &mut dyn FnMut() -> bool) -> Next {
        let skips_from = self.skips_from();
        let stretch = Stretch { until: skips_from.or(stretch.until), ..stretch };
        let mut next = self.find_beat(stretch, go_on);
        while next == Next::Started && self.reel.shot().is_some_and(|shot| self.omits(&shot.beat)) {
            let is_stepping = self.playback.is_stepping();
            self.finish_beat();
            self.context.stage.reel.clear(&mut self.context.stage.playback);
            if is_stepping {
                self.playback.insert_step();
            }
            next = self.find_beat(stretch, go_on);
        }
        if next == Next::End && skips_from.is_some() {
            self.skip();
        }
        next
    }

    fn find_beat(&mut self, stretch: Stretch, go_on: &mut dyn FnMut() -> bool) -> Next {
        if self.session.skip_preparation() {
            self.context.stage.player.jump(self.context.stage.session.now());
        }
        if self.maybe_start_loss() {
            return Next::Started;
        }
        if self.welcome && !self.reel.is_searching() {
            self.restart_controller();
        }
        self.find_key_records();
        if !experiment::look_ahead(self, go_on) {
            self.context.stage.reel.begin_search(&self.context.stage.session);
            return Next::Searching;
        }
        self.reel.finds_deadlines = experiment::may_stop_for_choice(self);
        let next = self.context.stage.reel.next(
            &self.context.stage.session,
            self.position().time,
            self.beat_finder(),
            stretch,
            go_on,
        );
        if next == Next::Started { experiment::maybe_stop(self) } else { next }
    }

    /// Finishes the current beat's animation immediately.
    pub fn finish_beat(&mut self) {
        if let Some(time) = self.context.stage.reel.finish(&mut self.context.stage.session) {
            self.player.jump(time);
            self.playback.jump();
        }
        self.report_move();
    }

    /// Finishes a step immediately, even if the search for its beat is still running.
    pub fn complete_step(&mut self) {
        if self.reel.is_searching() {
            self.start_beat(|| true);
        }
        self.finish_beat();
        self.playback.end_beat();
        self.deliver_reports();
    }

    /// Pauses and plays the next beat. A beat that was paused halfway is played to its end first.
    pub fn next_beat(&mut self) {
        if self.playback.is_still() && self.reel.is_moving() {
            self.playback.step();
        } else {
            self.playback.pause();
            self.finish_beat();
            let mut left = SLICES_AT_ONCE;
            self.playback.step();
            self.start_beat(|| {
                left -= 1;
                left > 0
            });
        }
    }

    /// Pauses and shows the last frame of the next beat. Returns whether there is one.
    fn jump_beat(&mut self) -> bool {
        self.playback.pause();
        self.finish_beat();
        let started = self.start_beat(|| true) == Next::Started;
        self.finish_beat();
        self.playback.end_step();
        started
    }

    /// Pauses and goes to the next beat that is neither routine traffic nor a wait. Returns whether there is one nearby.
    pub(super) fn jump_to_notable_beat(&mut self) -> bool {
        let is_notable = |reel: &Reel| {
            reel.shot().is_some_and(|shot| !shot.beat.kind.is_traffic() && !shot.beat.is_lapse())
        };
        (0..MAX_SKIPPED_BEATS)
            .map_while(|_| self.jump_beat().then(|| is_notable(&self.reel)))
            .any(|found| found)
    }

    /// Pauses and shows the last frame of the beat before the current one.
    pub(super) fn previous_beat(&mut self) {
        self.playback.pause();
        let from = self.position();
        let until = self.reel.shot().map_or(from, |shot| shot.beat.from);
        let until = experiment::leave_rest(self).unwrap_or(until);
        self.show_before(until);
        experiment::after_step_back(self, from);
        self.announce(Report::SteppedBack);
    }

    /// After a skip to the last event of its script, a card shows the beat that has led there.
    pub(super) fn show_skipped(&mut self, end: StepId) {
        if self.profile().card.is_none() {
            return;
        }
        self.show_before(Position::of(self.session.history()));
        self.session.seek(end);
        self.context.stage.player.jump(self.position().time);
        self.context.stage.reel.extend(&self.context.stage.session);
    }

    /// Shows the last frame of the step or the beat before `until`.
    pub fn show_before(&mut self, until: Position) {
        if !self.maybe_show_step_before(until) {
            self.find_beat_before(self.skips_from().map_or(until, |start| start.min(until)));
        }
        self.fold_shot();
    }

    fn find_beat_before(&mut self, until: Position) {
        let floor = self.permissions().floor.or(self.bounds().start).filter(|start| *start <= until);
        let prepared = self.session.prepared_start();
        let floor = floor.max(prepared);
        let until = until.max(prepared.unwrap_or_default());
        self.find_key_records();
        let workload = self.stretch().workload;
        let finder = self.beat_finder();
        let leaves_loss = self.reel.shot().is_some_and(|shot| shot.beat.kind == Kind::Loss);
        let time = self.context.stage.reel.show_before(
            &mut self.context.stage.session,
            &mut self.context.stage.playback,
            until,
            floor,
            finder,
            workload,
        );
        self.player.jump(time);
        // A search of the past finds only the cause.
        if !leaves_loss && self.maybe_start_loss() {
            self.context.stage.reel.finish(&mut self.context.stage.session);
        }
    }
}

impl Context {
    /// The scene that is drawn.
    pub const fn subject(&self) -> Subject {
        self.stage.reel.subject
    }

    /// Shows another scene at the same cursor.
    pub fn show_scene(&mut self, subject: Subject) {
        if subject != self.reel.subject {
            self.zoomed = [self.reel.subject, subject].contains(&Subject::Cluster);
            self.reel.subject = subject;
            self.stage.reel.clear(&mut self.stage.playback);
        }
    }

    /// Shows the scene with this name, or returns an error message.
    pub fn show_named_scene(&mut self, name: &str) -> Result<(), String> {
        let (is_sequence, scene) = super::sequence::split_view_name(name);
        self.show_scene(self.scene_named(scene)?);
        self.sequence_view.is_open = is_sequence;
        Ok(())
    }

    pub(super) fn scene_named(&self, name: &str) -> Result<Subject, String> {
        let names = self.session.names();
        let view = self.session.view();
        let subject = Subject::parse(name, &names)?;
        // A run that is still loading has no partitions yet.
        if self.job.is_none() && !subject.exists(&view) {
            return Err(self.words(|words| words.tell("picker.unknown", &[("name", name.to_owned())])));
        }
        Ok(subject)
    }

    pub fn position(&self) -> Position {
        Position { event: self.session.event(), time: self.player.time().max(self.session.now()) }
    }

    /// Brings the cluster beside the run to the run's time.
    pub fn follow_beside(&mut self) {
        self.beside = self
            .beside
            .take()
            .and_then(|it| it.follow(&self.session, &self.player, &self.playback, self.subject()));
    }

    /// Shows the logs of a run that starts from a drawing, unless a close-up is open. Returns whether it is such a run.
    pub(super) fn show_drawn_logs(&mut self) -> bool {
        let is_drawn = self.session.drawn_start().is_some();
        if is_drawn && self.subject() == Subject::Cluster {
            self.show_scene(Subject::Partition(TopicPartition::default()));
            self.zoomed = false;
        }
        is_drawn
    }

    /// The close-up of `target`, if it has one.
    pub fn scene_of(&self, target: Selection) -> Option<Subject> {
        let view = self.session.view();
        match target {
            Selection::Partition(partition) => Some(Subject::Partition(partition)),
            Selection::Group(group) => Some(Subject::Group(group)),
            Selection::Node(node) if matches!(node.kind(), NodeKind::Controller | NodeKind::ZooKeeper) => {
                Some(Subject::Quorum)
            }
            Selection::Replica { partition, broker } | Selection::Record { partition, broker, .. } => {
                let leads = view
                    .partitions
                    .iter()
                    .any(|row| row.partition == partition && row.leader == Some(broker));
                Some(if leads { Subject::Log(partition) } else { Subject::Partition(partition) })
            }
            _ => None,
        }
    }

    /// Opens the scene that suits a challenge with these goals, or a claim, which has no goals.
    pub fn show_fitting_scene(&mut self, goals: &[String]) {
        let names = self.session.names();
        let is_named =
            |word: &str| goals.iter().any(|goal| goal.split_whitespace().any(|other| other == word));
        let view = self.session.view();
        let named: Vec<_> =
            Subject::Logs.partitions(&view).filter(|row| is_named(&names.show(row.partition))).collect();
        let subject = match named.as_slice() {
            _ if goals.is_empty() => choice::for_claim(self.session.history(), &view),
            [] if goals.iter().any(|goal| goal.contains("controller")) => Subject::Quorum,
            _ if is_named("controller") => Subject::Cluster,
            [row] if view.groups.is_empty() => Subject::Partition(row.partition),
            _ => choice::whole(&view),
        };
        self.show_scene(subject);
        self.zoomed = false;
    }

    fn position_of(&self, event: StepId) -> Position {
        Position { event, time: self.session.history().time_of(event).unwrap_or_default() }
    }

    /// Whether a step advances by beats, and playback leaves time for them.
    pub(super) fn moves_by_beats(&self) -> bool {
        self.step == StepSize::Beat && self.player.pace.has_beats()
    }
}

/// A caption without highlighted names.
pub fn plain(text: String, why: String) -> Caption {
    Caption { phrases: vec![Phrase { text, strong: false, node: None }], why }
}
