//! Plays a card by its `beats` block: in folded steps, and only as far as its key beat.
//!
//! The steps apply while the stage shows the card's own run in its own scene. Otherwise, and on a card without such a
//! block, the reel finds the beats as it does in the sandbox.

use crate::i18n::caption::{self, Caption};
use crate::model::{Model, Notice};
use crate::run::reel::Next;
use kraftscope_core::beats::{Beat, Position, Subject};
use kraftscope_core::history::Intervention;
use kraftscope_tutorials::Lesson;
use kraftscope_tutorials::storyboard::{BeatStep, Storyboard};
use std::rc::Rc;

/// A card's storyboard, and the run that it describes.
#[derive(Debug)]
pub(super) struct CardStoryboard {
    storyboard: Storyboard,
    subject: Subject,
    interventions: Vec<Intervention>,
}

impl CardStoryboard {
    fn of(lesson: &Lesson, card: usize) -> Result<CardStoryboard, String> {
        let run = lesson.card_run(card)?;
        Ok(CardStoryboard {
            storyboard: run.storyboard(&lesson.steps[card])?,
            subject: run.subject,
            interventions: run.history.interventions().to_vec(),
        })
    }
}

impl Model {
    /// Computes the steps of the open card. If its `beats` block is wrong, the page reports it, and every beat plays.
    pub(super) fn load_storyboard(&mut self) {
        self.lesson_context.storyboard = None;
        let Some(lesson_state) = self.activity.lesson() else { return };
        if lesson_state.now().beat_lines().is_empty() {
            return;
        }
        match CardStoryboard::of(&lesson_state.lesson, lesson_state.step) {
            Ok(storyboard) => self.lesson_context.storyboard = Some(storyboard),
            Err(what) => self.notify(Notice::refusal(what)),
        }
    }

    /// The card's storyboard, if it applies to what is on the stage.
    pub(super) fn storyboard(&self) -> Option<&Storyboard> {
        let lesson_state = self.activity.lesson()?;
        let card = self.lesson_context.storyboard.as_ref()?;
        let is_own_attempt =
            lesson_state.is_acting() && self.player.stop_at.is_none() && !lesson_state.progress().shown;
        let applies = !is_own_attempt
            && self.followed.is_none()
            && self.subject() == card.subject
            && card.interventions.starts_with(self.session.interventions());
        applies.then_some(&card.storyboard)
    }

    /// The beat on which the card rests.
    pub(crate) fn key_beat(&self) -> Option<&Beat> {
        Some(&self.storyboard()?.key_step()?.beat)
    }

    /// Whether the card has concluded, and the cursor is still at its key beat.
    pub(crate) fn rests_on_key_beat(&self) -> bool {
        self.player.stop_at.is_none()
            && self.key_beat().is_some_and(|key| key.to.event == self.session.event())
    }

    /// Whether the key beat is on the screen.
    pub(super) fn shows_key_beat(&self) -> bool {
        self.reel.shot().is_some_and(|shot| self.key_beat() == Some(&shot.beat))
    }

    /// The caption that the author wrote for this step.
    pub(super) fn authored_caption(&self, beat: &Beat) -> Option<Caption> {
        self.step_of(beat)?.caption.as_deref().map(caption::authored)
    }

    /// The steps that the playing script has yet to show, if it has a storyboard.
    pub(crate) fn coming_steps(&self) -> Option<impl Iterator<Item = &BeatStep>> {
        let end = self.player.stop_at?;
        let shown = self.reel.shot().map_or_else(|| self.position(), |shot| shot.beat.to);
        let steps = self.storyboard()?.played().iter();
        Some(steps.filter(move |step| shown < step.beat.to && step.beat.to.event <= end))
    }

    /// Starts the next step. Returns `None` if the reel has to find the next beat instead.
    pub(crate) fn start_card_step(&mut self) -> Option<Next> {
        let next = self.coming_steps()?.next().map(|step| step.beat.clone());
        let Some(beat) = next else { return Some(Next::End) };
        self.reel.start_known(&mut self.session, beat);
        self.fold_shot();
        Some(Next::Started)
    }

    /// Tells the reel if the beat that it has just put on the screen is a folded step.
    pub(crate) fn fold_shot(&mut self) {
        let last_start = self.reel.shot().and_then(|shot| self.step_of(&shot.beat)?.last_start);
        if let Some(last_start) = last_start {
            self.reel.fold(&mut self.session, last_start);
        }
    }

    fn step_of(&self, beat: &Beat) -> Option<&BeatStep> {
        self.storyboard()?.steps.iter().find(|step| step.beat == *beat)
    }

    /// The steps that start before `until`, if the storyboard reaches that far.
    pub(crate) fn card_steps_before(&self, until: Position) -> Option<Vec<Rc<Beat>>> {
        let lesson_state = self.activity.lesson()?;
        if until < lesson_state.start || until.event > lesson_state.ends {
            return None;
        }
        let steps = self.storyboard()?.played().iter().take_while(|step| step.beat.from < until);
        Some(steps.map(|step| Rc::new(step.beat.clone())).collect())
    }

    /// Shows the step that ends at the cursor again. Returns whether there is one.
    pub(crate) fn recall_card_step(&mut self) -> bool {
        let steps = self.storyboard().map(Storyboard::played).unwrap_or_default();
        let Some(step) = steps.iter().rfind(|step| step.beat.to.event == self.session.event()) else {
            return false;
        };
        self.show_beat_before(step.beat.to);
        if self.is_card_concluded() && self.ends_with_idle_wait() {
            self.reel.clear();
        }
        true
    }
}
