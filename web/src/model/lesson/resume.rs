//! Bookmarks the open activity, and resumes it after a reload.

use super::goal::parts;
use super::{LessonMsg, LessonState};
use crate::model::claims::ClaimState;
use crate::model::navigation::HOME;
use crate::model::{Activity, Effect, Model, what_if};
use kraftscope_core::beats::Position;
use kraftscope_tutorials::Chapter;

/// The prefix of a claim's bookmark. No chapter has this name.
const CLAIM: &str = "claim";
/// The prefix of a challenge's bookmark, followed by its progress and its name or text.
const LEVEL: &str = "level";

/// The prefix of a task's bookmark, followed by its progress and its text.
const TASK: &str = "task";

/// The prefix of an incident's or a lab's bookmark, followed by its address.
const EXERCISE: &str = "incident";

impl Model {
    /// The open activity and its progress, for restoring them after a reload.
    pub fn bookmark(&self) -> Option<String> {
        if let Activity::Home = self.activity {
            return Some(HOME.to_owned());
        }
        if let Some(state) = self.activity.what_if() {
            return Some(state.bookmark());
        }
        if let Some(exercise) = self.activity.exercise() {
            return Some(format!("{EXERCISE} {}", exercise.address()));
        }
        if let Some(shown) = self.activity.claim().and_then(ClaimState::shown) {
            return Some(format!("{CLAIM} {}", shown.name));
        }
        if let Some(homework) = self.activity.challenge().and_then(|attempt| attempt.homework.as_ref()) {
            return Some(format!("{TASK} {}", homework.bookmark()));
        }
        if let Some(attempt) = self.activity.challenge() {
            return Some(format!("{LEVEL} {}", attempt.bookmark()));
        }
        let Some(lesson_state) = self.activity.lesson() else { return self.assets.bookmark() };
        let state = match self.player.stop_at {
            Some(_) => "watched",
            None if lesson_state.progress().reached => "reached",
            None if lesson_state.progress().ran => "ran",
            None => "open",
        };
        let own = lesson_state.own.as_ref().map(|text| format!(" {text}")).unwrap_or_default();
        Some(format!("{} {state}{own}", lesson_state.chapter.name))
    }

    /// Resumes a lesson that was open on the displayed run.
    pub(super) fn resume(&mut self, bookmark: &str) -> Result<(), Vec<Effect>> {
        let (name, state) = bookmark.split_once(' ').unwrap_or_default();
        let again = LessonMsg::Resume(bookmark.to_owned());
        if bookmark == HOME {
            self.resume_home();
            return Ok(());
        }
        if name == CLAIM {
            return self.resume_claim(state, again);
        }
        if name == EXERCISE {
            self.resume_exercise(state);
            return Ok(());
        }
        if name == what_if::BOOKMARK {
            self.resume_what_if(state);
            return Ok(());
        }
        if name == TASK {
            return self.resume_task(state, again);
        }
        if name == LEVEL {
            return self.resume_level(state, again);
        }
        let (mut lesson_state, state) = if name == Chapter::OWN.name {
            let (state, text) = state.split_once(' ').unwrap_or_default();
            (LessonState::open(Chapter::OWN, text, self.terms()).map_err(|what| self.refuse(what))?, state)
        } else {
            let Some(chapter) = Chapter::named(name) else { return Ok(()) };
            (self.load_lesson(chapter, again)?, state)
        };
        self.recall(&mut lesson_state);
        lesson_state.progress_mut().reached = state == "reached";
        lesson_state.progress_mut().solved |= state == "reached";
        lesson_state.progress_mut().ran = state == "ran" || state == "reached";
        // Only the text of the run was stored, so the card's start is found by playing the lesson.
        if let Ok(history) = lesson_state.lesson.history(lesson_state.step) {
            lesson_state.start = Position::of(&history);
        }
        lesson_state.ends = self.session.event();
        lesson_state.parts = parts(lesson_state.now().goal.as_ref(), &self.session);
        lesson_state.look(&self.session);
        self.reenter(Activity::Lesson(Box::new(lesson_state)));
        self.stage_card();
        if state == "watched" {
            self.resume_script();
        }
        self.check_goal();
        Ok(())
    }

    /// The stored run lacks the end of a script that was still playing, so this runs the script again and pauses at the
    /// stored cursor. If the cursor is not within the script, the card restarts.
    fn resume_script(&mut self) {
        let cursor = self.session.event();
        self.turn_page(0);
        let start = self.session.event();
        self.run_script();
        if self.player.stop_at.is_some_and(|end| (start..=end).contains(&cursor)) {
            self.player.playing = false;
            self.session.seek(cursor);
            self.follow();
        } else {
            self.turn_page(0);
        }
    }

    /// Shows the scene and the beat at which the user left the activity. A card chooses its own scene.
    pub(super) fn resume_view(&mut self) {
        let scene = self.stored_scene.take();
        if self.activity.lesson().is_some() {
            self.recall_beat(!self.is_card_concluded());
        } else if self.activity.challenge().is_some() || self.activity.claim().is_some() {
            self.restore_view(scene.as_deref());
        }
    }
}
