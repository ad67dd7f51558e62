//! One run through a plan: what the audience sees in order, and the clock.

use super::bookmark::{Bookmark, Vote};
use super::own_question::OwnQuestion;
use super::poll::{Poll, question_count};
use super::{link_to, outline, pictures};
use crate::activities::compare;
use crate::address::Place;
use crate::browser::date;
use crate::i18n::Lang;
use crate::model::presentation::Cue;
use crate::screens::view_state::View;
use kraftscope_messages::QrCode;
use kraftscope_messages::plan::{Material, OpenPlan};
use kraftscope_tutorials::drill::Question;
use kraftscope_tutorials::plan::{Field, PlanStep, StepKind};
use std::rc::Rc;

pub(super) const MINUTE_MS: f64 = 60_000.0;

/// What the audience sees of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Title,
    /// The lesson, challenge or incident.
    Material,
    /// The lecturer's heading and lines.
    Text,
    /// A break, or a link to open.
    Sign,
    Question(usize),
    /// The lecturer's question with its choices, before or after the right one is marked.
    Vote {
        is_revealed: bool,
    },
    /// A question of a drill, with or without its answer.
    Drill {
        number: u32,
        is_revealed: bool,
    },
    /// What the class has learned. It belongs to the homework's step.
    Summary,
}

#[derive(Debug)]
pub struct Class {
    /// Its plan is the [outline](outline::of).
    pub open: OpenPlan,
    /// Each cue's step and part.
    pub(super) parts: Vec<(usize, Part)>,
    pub(super) seed: u32,
    /// When the clock started. It starts after the title slide.
    pub began: Option<f64>,
    /// The seconds on the clock.
    pub seconds: u32,
    cue: Option<usize>,
    /// The step of the latest break, and when it ends.
    pub pause: (usize, f64),
    /// The code of each of [`Class::links`].
    pub codes: Vec<Option<QrCode>>,
    /// The latest question of a drill.
    pub poll: Option<Poll>,
    pub(super) votes: Vec<Vote>,
    /// The bookmark that was stored last.
    stored: Bookmark,
}

pub fn material<'a>(open: &'a OpenPlan, step: &PlanStep) -> Option<&'a Material> {
    open.material.iter().find(|material| material.step == step.name)
}

impl Class {
    /// A class, and the index of its first cue.
    pub(super) fn begin(open: OpenPlan, start: Option<&Bookmark>, seed: u32, lang: Lang) -> (Class, usize) {
        let mut parts =
            vec![(open.plan.steps.iter().position(|step| !step.skipped).unwrap_or(0), Part::Title)];
        let mut ending = Vec::new();
        if !outline::summary(&open, lang).is_empty() {
            ending.push(Part::Summary);
        }
        if !open.plan.homework.is_empty() {
            ending.push(Part::Sign);
        }
        for (index, step) in open.plan.steps.iter().enumerate().filter(|(_, step)| !step.skipped) {
            let shown: &[Part] = match step.kind {
                StepKind::Lesson(..) | StepKind::Challenge(_) => &[Part::Material],
                StepKind::Incident(_) => &[Part::Sign, Part::Material],
                StepKind::Discussion if compare::text_of_step(&step.name).is_some() => &[Part::Material],
                StepKind::Discussion if outline::own(&open, step, Field::Lines).is_some() => &[Part::Text],
                // The slide of a question has the heading too.
                StepKind::Discussion if step.is_text() && step.questions.is_empty() => &[Part::Text],
                StepKind::Discussion => &[],
                StepKind::Break => &[Part::Sign],
                StepKind::Homework => &ending,
            };
            let drill = (0..question_count(step))
                .flat_map(|number| [false, true].map(|is_revealed| Part::Drill { number, is_revealed }));
            let mut questions = Vec::from_iter((0..step.questions.len()).map(Part::Question));
            // The lecturer's question is the last one.
            if let Some(own) = OwnQuestion::of(&open, step, None).filter(|own| !own.choices.is_empty()) {
                questions.pop();
                questions.extend(own.stages().iter().map(|&is_revealed| Part::Vote { is_revealed }));
            }
            let all = shown.iter().copied().chain(drill).chain(questions);
            parts.extend(all.map(|part| (index, part)));
        }
        let class = Class {
            open,
            parts,
            seed,
            began: start.map(|it| it.began),
            seconds: 0,
            cue: None,
            pause: (usize::MAX, 0.0),
            codes: Vec::new(),
            poll: None,
            votes: start.map(|it| it.votes.clone()).unwrap_or_default(),
            stored: Bookmark::default(),
        };
        let cue =
            start.and_then(|start| Some(class.first_cue(start.index_in(&class.open.plan)?) + start.offset));
        let first = cue.unwrap_or(0).min(class.parts.len() - 1);
        (class, first)
    }

    fn first_cue(&self, step: usize) -> usize {
        self.parts.iter().position(|(of, part)| *of == step && *part != Part::Title).unwrap_or(0)
    }

    pub(super) fn cues(&self) -> Vec<Cue> {
        let cue = |&(index, part): &(usize, Part)| {
            let step = &self.open.plan.steps[index];
            let text = material(&self.open, step).map(|material| material.text.clone()).unwrap_or_default();
            match (&step.kind, part) {
                (_, Part::Material) if let Some(shown) = pictures::presented(&self.open, step) => {
                    Cue::Demonstration(Rc::new(shown))
                }
                (StepKind::Lesson(name, cards), Part::Material) => {
                    let name = if self.open.plan.topic.is_some() { String::new() } else { name.clone() };
                    Cue::Lesson(name, text, cards.start().saturating_sub(1), cards.end().saturating_sub(1))
                }
                (StepKind::Challenge(_), Part::Material) => Cue::Challenge(text),
                (StepKind::Incident(name), Part::Material) => Cue::Incident(name.clone(), self.seed),
                (StepKind::Discussion, Part::Material) => {
                    compare::text_of_step(&step.name).map_or(Cue::Slide, Cue::Comparison)
                }
                _ => Cue::Slide,
            }
        };
        self.parts.iter().map(cue).collect()
    }

    /// For each step, the link that the students open, or else an empty text.
    pub fn links(&self) -> Vec<String> {
        let link = |step: &PlanStep| match &step.kind {
            StepKind::Incident(name) => link_to(&Place::Incident(name.clone(), Some(self.seed))),
            StepKind::Homework => link_to(&Place::Task(self.open.plan.homework.clone())),
            _ => String::new(),
        };
        self.open.plan.steps.iter().map(link).collect()
    }

    /// Records that the class is at this cue.
    pub(super) fn reach(&mut self, cue: usize) {
        let Some(&(index, part)) = self.parts.get(cue) else { return };
        let previous = self.cue.replace(cue);
        if previous == Some(cue) || cue == 0 {
            return;
        }
        let step = &self.open.plan.steps[index];
        self.began.get_or_insert_with(date);
        if step.kind == StepKind::Break && (self.pause.0 != index || self.pause.1 < date()) {
            self.pause = (index, date() + f64::from(step.minutes) * MINUTE_MS);
        }
        if let (Some(drill), Part::Drill { number, is_revealed }) = (step.drill(), part) {
            let position = (index, number);
            // Going back to a question clears the room's answer.
            if !is_revealed || self.poll.as_ref().is_none_or(|poll| poll.position != position) {
                let question = Question::generate(drill, self.seed.into(), number).map(Rc::new);
                self.poll = Some(Poll { position, question, chosen: None, is_carried_out: false });
            }
        }
        self.tick();
    }

    /// Goes to the cue of a bookmark, with the room's answer and the end of the break as they were.
    pub(super) fn resume(&mut self, cue: usize, bookmark: &Bookmark) {
        self.reach(cue);
        if let Some(poll) = &mut self.poll {
            poll.chosen = bookmark.chosen;
            poll.is_carried_out = bookmark.is_carried_out;
        }
        self.pause.1 = bookmark.break_end.unwrap_or(self.pause.1);
    }

    /// Stores where the class is, unless that is its title.
    pub(super) fn store_bookmark(&mut self) {
        let Some((cue, began)) = self.cue.filter(|cue| *cue > 0).zip(self.began) else { return };
        let (index, part) = self.parts[cue];
        let poll = if matches!(part, Part::Drill { .. }) { self.poll.as_ref() } else { None };
        let bookmark = Bookmark {
            plan: self.open.plan.name.clone(),
            step: self.open.plan.steps[index].name.clone(),
            offset: cue - self.first_cue(index),
            began,
            seed: self.seed,
            break_end: (self.pause.0 == index).then_some(self.pause.1),
            votes: self.votes.clone(),
            chosen: poll.and_then(|poll| poll.chosen),
            is_carried_out: poll.is_some_and(|poll| poll.is_carried_out),
        };
        if bookmark != self.stored {
            bookmark.store();
            self.stored = bookmark;
        }
    }

    /// Updates the clock. Returns whether it has changed.
    pub(super) fn tick(&mut self) -> bool {
        let seconds = self.began.map_or(0, |began| ((date() - began) / 1000.0) as u32);
        std::mem::replace(&mut self.seconds, seconds) != seconds
    }
}
