//! What the audience can open and vote on at the current cue, and what becomes of its answer to a drill.

use super::class::Part;
use super::current::current;
use super::{Plans, outline};
use crate::activities::lesson::stops;
use crate::activities::open::OpenMsg;
use crate::address::round::RoundKind;
use crate::address::{Page, Place};
use crate::model::Model;
use crate::screens::AppMsg;
use crate::screens::drill::{OpenQuestion, digits};
use crate::screens::overrides::Attempt;
use kraftscope_tutorials::drill::Choice;
use kraftscope_tutorials::plan::StepKind;

impl Plans {
    /// The question on a drill's slide.
    pub(in crate::screens) fn open_question(&self, model: &Model) -> Option<OpenQuestion> {
        let (class, index, Part::Drill { number, is_revealed }) = current(self, model)? else { return None };
        let kind = RoundKind::Single(class.open.plan.steps[index].drill()?, number);
        Some(OpenQuestion {
            place: Place::Drill(kind.to_string(), Some(class.seed)),
            question: class.poll.as_ref()?.question.clone().ok()?,
            is_answered: is_revealed,
        })
    }

    /// The built-in material of the current cue. A class presents a copy, whose own link would be much longer.
    pub(in crate::screens) fn place_for_students(&self, model: &Model) -> Option<Place> {
        let (class, index, part) = current(self, model)?;
        let is_slide = part != Part::Material;
        let step = &class.open.plan.steps[index];
        Some(match &step.kind {
            StepKind::Lesson(name, _)
                if let Some(course) = outline::course_lesson(&class.open, step)
                    && (is_slide || course != name) =>
            {
                Place::Lesson(course.to_owned(), None)
            }
            StepKind::Lesson(name, _) if !name.is_empty() && stops::planned_cards(model).is_some() => {
                Place::Lesson(name.clone(), Some(model.profile().card?.1 + 1))
            }
            StepKind::Challenge(name) if is_slide || model.profile().is_attempt => {
                Place::Challenge(name.clone())
            }
            StepKind::Incident(name) => Place::Incident(name.clone(), Some(class.seed)),
            StepKind::Homework if !class.open.plan.homework.is_empty() => {
                Place::Task(class.open.plan.homework.clone())
            }
            _ if is_slide => Place::Page(Page::LEARN),
            _ => return None,
        })
    }

    /// Records the class's answer without revealing Kafka's.
    pub(in crate::screens) fn set_vote(&mut self, choice: Option<Choice>) {
        if let Some(poll) = self.class.as_mut().and_then(|class| class.poll.as_mut()) {
            poll.chosen = choice;
        }
    }

    /// Selects the class's answer with a number key. Returns whether one of the plan's questions is on the screen.
    pub(in crate::screens) fn type_vote(&mut self, digit: u8, model: &Model) -> bool {
        if model.presentation.lecture.black {
            return false;
        }
        if let Some(asked) = self.asked_question(model) {
            let choice = usize::from(digit).checked_sub(1).filter(|choice| asked.vote != Some(*choice));
            return self.maybe_set_own_vote(choice, model);
        }
        let Some(open) = self.open_question(model) else { return false };
        if let Some(poll) = self.class.as_mut().and_then(|class| class.poll.as_mut())
            && !open.is_answered
        {
            poll.chosen = digits::select(&open.question.situation, poll.chosen, digit);
        }
        true
    }

    /// The message that carries out the class's answer on the slide, unless that has been done already.
    pub(in crate::screens) fn claim_answer(&mut self, model: &Model) -> Option<AppMsg> {
        let open = self.open_question(model)?;
        let poll = self.class.as_mut()?.poll.as_mut()?;
        if !open.is_answered || poll.is_carried_out || model.presentation.lecture.black {
            return None;
        }
        poll.is_carried_out = true;
        let chosen = poll.chosen?;
        if chosen == open.question.key {
            return Some(AppMsg::Model(OpenMsg::Decision(open.question.run.clone()).into()));
        }
        Attempt::of_choice(&open.question, chosen).map(AppMsg::Override)
    }
}
