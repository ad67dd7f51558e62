//! The question that the audience votes on, from a card, a drill or the lecturer's plan.

use super::open_question;
use crate::activities::lesson::stops::{self, Stop};
use crate::i18n::words::Words;
use crate::model::Model;
use crate::screens::Screens;
use crate::screens::drill::OpenQuestion;
use crate::screens::plan::{AskedQuestion, plain};
use kraftscope_core::mode::Mode;
use kraftscope_tutorials::drill::{Choice, wording};
use kraftscope_tutorials::{Block, Inline};

#[derive(Debug)]
pub struct Ballot {
    /// Identifies the question within a class.
    pub(super) id: String,
    /// The card's text before its question. A drill's stays beside its figure.
    pub premise: Vec<Vec<Inline>>,
    pub question: Vec<Inline>,
    /// Never empty.
    pub options: Vec<Vec<Inline>>,
    /// The options of a drill; otherwise empty.
    pub(super) choices: Vec<Choice>,
    /// The index of each option among the card's answers; otherwise empty.
    pub(super) answers: Vec<usize>,
    /// The vote can still change the class's answer.
    pub is_open: bool,
    /// The right option, once the audience has seen it.
    pub key: Option<usize>,
}

impl Ballot {
    pub(super) fn on_screen(screens: &Screens, model: &Model) -> Option<Ballot> {
        match open_question(screens, model) {
            Some(open) => Some(Ballot::of_drill(&open, model)),
            None if let Some(asked) = screens.plan.asked_question(model) => Ballot::of_own(asked),
            None if model.shows_slide() => None,
            None => Ballot::of_card(model),
        }
    }

    fn of_drill(OpenQuestion { place, question, is_answered }: &OpenQuestion, model: &Model) -> Ballot {
        let words = Words { lang: model.lang, mode: Mode::KRaft, topics: &question.topics };
        let situation = &question.situation;
        let choices = situation.choices();
        Ballot {
            id: place.to_string(),
            premise: Vec::new(),
            question: vec![Inline::Text(wording::prompt(&words, situation).question)],
            options: choices
                .iter()
                .map(|choice| vec![Inline::Text(wording::choice(&words, situation, *choice))])
                .collect(),
            answers: Vec::new(),
            is_open: !is_answered,
            key: choices.iter().position(|choice| *is_answered && *choice == question.key),
            choices,
        }
    }

    fn of_own(AskedQuestion { own, place, is_revealed, .. }: AskedQuestion) -> Option<Ballot> {
        let (step, picture) = place;
        (!own.choices.is_empty()).then(|| Ballot {
            id: format!("{step} {} {}", picture.map_or(0, |index| index + 1), own.choices.len()),
            premise: Vec::new(),
            question: plain(&own.question),
            options: own.choices.iter().map(|choice| plain(choice)).collect(),
            choices: Vec::new(),
            answers: Vec::new(),
            is_open: !is_revealed,
            key: if is_revealed { own.right } else { None },
        })
    }

    fn of_card(model: &Model) -> Option<Ballot> {
        let state = model.activity.lesson()?;
        let predict = state.now().predict.as_ref()?;
        let filled = |line: &[Inline]| line.iter().map(|run| run.filled(&state.figures)).collect::<Vec<_>>();
        let is_open = state.open_question().is_some();
        let is_revealed = !is_open && stops::stop(model) != Some(Stop::Watched);
        let answers = state.now().option_order();
        Some(Ballot {
            id: format!(
                "{} {} {} {}",
                state.lesson.title,
                state.index,
                state.now().title,
                predict.answers.len()
            ),
            premise: state.now().before.text.iter().flat_map(lines).map(|line| filled(line)).collect(),
            question: filled(&predict.question),
            options: answers.iter().map(|&index| filled(&predict.answers[index].text)).collect(),
            choices: Vec::new(),
            is_open,
            key: answers.iter().position(|&index| is_revealed && predict.answers[index].right),
            answers,
        })
    }
}

fn lines(block: &Block) -> &[Vec<Inline>] {
    match block {
        Block::Paragraph(line) => std::slice::from_ref(line),
        Block::List(items) => items,
    }
}
