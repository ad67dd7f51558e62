//! A lecturer's own question, after a step or on a picture. If it has choices, the room votes on them.

use super::bookmark::Vote;
use super::class::Part;
use super::current::current;
use super::{Plans, pictures};
use crate::model::Model;
use kraftscope_core::normalise::fold;
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::plan::{Field, PlanStep};

/// The question as the lecturer has written it. All texts are plain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnQuestion {
    pub question: String,
    pub choices: Vec<String>,
    /// The index of the right choice. A poll of opinions has none.
    pub right: Option<usize>,
    /// The answer, for the speaker.
    pub answer: String,
}

/// Such a question while the room sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AskedQuestion {
    pub own: OwnQuestion,
    /// The index of its step, and of its picture.
    pub(crate) place: (usize, Option<usize>),
    /// The index of the room's choice.
    pub vote: Option<usize>,
    pub is_revealed: bool,
}

impl OwnQuestion {
    /// The question of a step, or of one of its pictures.
    pub fn of(open: &OpenPlan, step: &PlanStep, picture: Option<usize>) -> Option<OwnQuestion> {
        let field = |field| open.annotations.get_at(&step.name, picture, field).trim();
        let question = Some(field(Field::Question)).filter(|text| !text.is_empty())?;
        let lines = field(Field::Choices).lines().map(str::trim).filter(|line| !line.is_empty());
        let choices = Vec::from_iter(lines.map(str::to_owned));
        let right = fold(field(Field::Right)).parse().ok().and_then(|number: usize| number.checked_sub(1));
        Some(OwnQuestion {
            question: question.to_owned(),
            right: right.filter(|index| *index < choices.len()),
            choices,
            answer: field(Field::Answer).to_owned(),
        })
    }

    /// For each of its presses, whether the right choice is marked.
    pub(super) const fn stages(&self) -> &'static [bool] {
        if self.right.is_some() { &[false, true] } else { &[false] }
    }
}

impl Plans {
    /// The lecturer's question that is on the screen.
    pub fn asked_question(&self, model: &Model) -> Option<AskedQuestion> {
        let (class, index, part) = current(self, model)?;
        let step = &class.open.plan.steps[index];
        let (picture, is_revealed) = match part {
            Part::Vote { is_revealed } => (None, is_revealed),
            Part::Material => {
                let frame = model.activity.demonstration()?.index;
                let press = *pictures::presses(&class.open, step).get(frame)?;
                (Some(press.picture), press.is_revealed?)
            }
            _ => return None,
        };
        let place = (index, picture);
        let vote =
            class.votes.iter().find(|it| it.step == step.name && it.picture == picture).map(|it| it.choice);
        Some(AskedQuestion { own: OwnQuestion::of(&class.open, step, picture)?, place, vote, is_revealed })
    }

    /// Records the room's choice, unless the right one is already marked. Returns whether there is such a question.
    pub(in crate::screens) fn maybe_set_own_vote(&mut self, choice: Option<usize>, model: &Model) -> bool {
        let Some(asked) = self.asked_question(model) else { return false };
        if let Some(class) = &mut self.class
            && !asked.is_revealed
            && choice.is_none_or(|index| index < asked.own.choices.len())
        {
            let (index, picture) = asked.place;
            let step = class.open.plan.steps[index].name.clone();
            class.votes.retain(|vote| vote.step != step || vote.picture != picture);
            class.votes.extend(choice.map(|choice| Vote { step, picture, choice }));
        }
        true
    }
}
