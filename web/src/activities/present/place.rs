//! The exact place within a presented lesson or challenge, which outlasts the activity itself.

use crate::activities::challenge::ChallengeMsg;
use crate::activities::lesson::LessonMsg;
use crate::model::Model;
use kraftscope_core::beats::Position;

/// A card, its stop and its beat.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct CuePlace {
    /// The 0-based card.
    pub(crate) card: usize,
    pub(crate) answer: Option<usize>,
    pub(crate) vote: Option<usize>,
    pub(crate) has_run: bool,
    pub(crate) shows_solution: bool,
    pub(crate) is_past_opening: bool,
    pub(crate) is_past_answer: bool,
    /// The end of the beat on the screen, while a script or a solution is stepped through.
    pub(crate) beat: Option<Position>,
}

impl Model {
    /// The place within the current cue. `None` during a detour, and on a slide.
    pub(crate) fn cue_place(&self) -> Option<CuePlace> {
        if self.shows_slide() {
            return None;
        }
        let beat = self.player.stop_at.map(|_| self.reel.shot().map_or(self.position(), |shot| shot.beat.to));
        if let Some(attempt) = self.activity.challenge() {
            return Some(CuePlace { shows_solution: attempt.shown, beat, ..CuePlace::default() });
        }
        let lesson = self.planned_cards().and(self.activity.lesson())?;
        let lecture = &self.presentation.lecture;
        Some(CuePlace {
            card: lesson.step,
            answer: lesson.progress().answer,
            vote: lecture.vote,
            has_run: lesson.progress().ran,
            shows_solution: lesson.progress().shown,
            is_past_opening: lecture.is_past_opening,
            is_past_answer: lecture.is_past_answer,
            beat,
        })
    }

    /// Goes to a place within the current cue, if it has such a place.
    pub(crate) fn go_to_cue_place(&mut self, place: CuePlace) {
        if self.planned_cards().is_some_and(|(first, last)| (first..=last).contains(&place.card)) {
            self.replay_card(place);
        } else if place.shows_solution && self.activity.challenge().is_some() {
            self.update_challenge(ChallengeMsg::Solve);
        }
        self.player.playing = false;
        match place.beat.zip(self.player.stop_at) {
            Some((beat, end)) if beat.event <= end => {
                while self.player.stop_at.is_some() && self.position() < beat {
                    self.next_beat();
                    self.complete_step();
                }
            }
            _ => self.skip(),
        }
    }

    fn replay_card(&mut self, place: CuePlace) {
        self.update_lesson(LessonMsg::Card(place.card));
        if let Some(lesson) = self.activity.lesson_mut() {
            lesson.progress_mut().answer = place.answer;
            lesson.progress_mut().is_waived = place.has_run && place.answer.is_none();
        }
        if place.shows_solution {
            self.update_lesson(LessonMsg::Solve);
        } else if place.has_run {
            self.update_lesson(LessonMsg::Run);
        }
        let lecture = &mut self.presentation.lecture;
        lecture.vote = place.vote;
        lecture.is_past_opening = place.is_past_opening;
        lecture.is_past_answer = place.is_past_answer;
    }
}
