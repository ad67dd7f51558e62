//! A lecturer's own question, after a step or on a picture. If it has choices, the room votes on them.

use super::bookmark::Vote;
use super::class::Part;
use super::slides::current;
use super::{Plans, pictures};
use crate::i18n::{Lang, tr};
use crate::model::{Model, PresentMsg};
use crate::screens::Link;
use crate::widgets::text;
use kraftscope_core::normalise::fold;
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::plan::{Field, PlanStep};
use yew::prelude::*;

/// The question as the lecturer has written it. All texts are plain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct OwnQuestion {
    pub(crate) question: String,
    pub(crate) choices: Vec<String>,
    /// The index of the right choice. A poll of opinions has none.
    pub(crate) right: Option<usize>,
    /// The answer, for the speaker.
    pub(super) answer: String,
}

/// Such a question while the room sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct AskedQuestion {
    pub(crate) own: OwnQuestion,
    /// The index of its step, and of its picture.
    pub(crate) place: (usize, Option<usize>),
    /// The index of the room's choice.
    pub(crate) vote: Option<usize>,
    pub(crate) is_revealed: bool,
}

impl OwnQuestion {
    /// The question of a step, or of one of its pictures.
    pub(super) fn of(open: &OpenPlan, step: &PlanStep, picture: Option<usize>) -> Option<OwnQuestion> {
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
    pub(crate) fn asked_question(&self, model: &Model) -> Option<AskedQuestion> {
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

impl AskedQuestion {
    /// The choices, with the room's vote and finally the right one.
    pub(super) fn choices(&self, lang: Lang, link: &Link) -> Html {
        let choice = |(index, words): (usize, &String)| {
            let is_chosen = self.vote == Some(index);
            let number = index + 1;
            let (verdict, sign) = match self.own.right {
                Some(right) if self.is_revealed && right == index => (Some("right"), "✓".to_owned()),
                Some(_) if self.is_revealed && is_chosen => (Some("wrong"), "✗".to_owned()),
                _ => (None, number.to_string()),
            };
            let vote = link.on_click(PresentMsg::Vote(u8::try_from(number).unwrap_or_default()));
            html! {
                <button class="strip-answer" role="radio" data-testid={format!("vote-{number}")} data-verdict={verdict}
                    aria-checked={is_chosen.to_string()} onclick={vote}>
                    <kbd>{ sign }</kbd><span>{ words }</span>
                </button>
            }
        };
        html! {
            if !self.own.choices.is_empty() {
                <div class="strip-answers" role="radiogroup" aria-label={self.own.question.clone()} title={tr(lang, "keys.vote")}>
                    { for self.own.choices.iter().enumerate().map(choice) }
                </div>
            }
        }
    }

    /// The text of the strip below its picture.
    pub(crate) fn below_picture(&self, lang: Lang, link: &Link) -> Html {
        html! {
            <div class="strip-columns">
                <div>{ text("p", "question", &self.own.question) }</div>
                <div>{ self.choices(lang, link) }</div>
            </div>
        }
    }

    /// The question, the right choice and the answer, for the speaker.
    pub(super) fn notes(&self) -> Html {
        let right = self.own.right.map(|index| format!("✓ {}", self.own.choices[index]));
        html! {
            <div data-testid="plan-own-key">
                { text("b", "", &self.own.question) }
                { text("p", "", right.unwrap_or_default()) }
                { text("p", "", &self.own.answer) }
            </div>
        }
    }
}
