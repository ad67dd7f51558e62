//! Bookmarks a lesson, and resumes it after a reload.

use super::goal::parts;
use super::record::Record;
use super::{LessonMsg, LessonState};
use crate::activities::coursework::name_of;
use crate::model::opening::OpenError;
use crate::model::{Activity, Model};
use kraftscope_core::beats::Position;
use kraftscope_tutorials::Chapter;

impl Model {
    /// The open lesson and the progress on its card.
    pub(crate) fn lesson_bookmark(&self) -> Option<String> {
        let lesson_state = self.activity.lesson()?;
        let state = match self.player.stop_at {
            Some(_) => "watched",
            None if lesson_state.progress().reached => "reached",
            None if lesson_state.progress().ran => "ran",
            None => "open",
        };
        let own = lesson_state.own.as_ref().map(|text| format!(" {text}")).unwrap_or_default();
        Some(format!("{} {state}{own}", lesson_state.chapter.name))
    }

    /// Gives the open lesson the answers and goals that its `stored` record has gained since it was `known`.
    pub(crate) fn catch_up_lesson(&mut self, stored: &str, known: Option<&str>) {
        // Homework and a class ask every question again.
        if self.presentation.is_on || self.homework_item().is_some() {
            return;
        }
        let Some(lesson_state) = self.activity.lesson_mut() else { return };
        if lesson_state.own.is_none() && lesson_state.chapter.name == name_of(stored) {
            let mut record = Record::read(&lesson_state.record());
            record.catch_up(stored, known);
            lesson_state.take_results(&record);
        }
    }

    /// Resumes a lesson that was open on the displayed run.
    pub(crate) fn resume_lesson(
        &mut self,
        name: &str,
        state: &str,
        again: LessonMsg,
    ) -> Result<(), OpenError> {
        let (mut lesson_state, state) = if name == Chapter::OWN.name {
            let (state, text) = state.split_once(' ').unwrap_or_default();
            (LessonState::open(Chapter::OWN, text, self.terms()).map_err(OpenError::Invalid)?, state)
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
        self.lesson_context.storyboard = None;
        match state {
            "watched" => self.resume_script(),
            "ran" => self.resume_conclusion(),
            _ => {}
        }
        self.check_goal();
        Ok(())
    }

    /// A run that was stored at a key beat lacks the rest of the script, which the next card builds on.
    fn resume_conclusion(&mut self) {
        self.load_storyboard();
        if self.rests_on_key_beat() {
            self.turn_page(0);
            self.run_script();
            self.skip();
        } else if self.lesson_context.storyboard.take().is_some()
            && self.is_card_concluded()
            && let Some(lesson_state) = self.activity.lesson_mut()
        {
            // The cursor is elsewhere, so the next card must not continue from it.
            lesson_state.ends = lesson_state.start.event;
        }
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
}
