//! A drill's question, answers and feedback in words. The page, the printed exam and the command line share them.

mod figure;
#[cfg(test)]
mod rule_tests;
#[cfg(test)]
mod sentence_tests;

pub use figure::{Figure, FigureNode, Mark, Message, Record, Tag, figure};

use crate::drill::{Choice, Question, Situation};
use kraftscope_words::capital;
use kraftscope_words::words::Words;

/// The text around a figure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prompt {
    /// Who the student is: "You are broker 2".
    pub title: String,
    /// What has just happened.
    pub context: String,
    /// What to decide.
    pub question: String,
    /// How to answer on a screen.
    pub hint: String,
}

/// The response to an answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Feedback {
    /// "Correct", or the mistake.
    pub heading: String,
    /// Why it is a mistake; empty for a correct answer.
    pub text: String,
}

/// Asks the question.
pub fn prompt(words: &Words<'_>, situation: &Situation) -> Prompt {
    let rule = situation.rule().name();
    let subject = match situation {
        Situation::Vote(vote) => vote.candidate.id,
        Situation::Leader(election) => election.former,
        Situation::Isr(membership) => membership.follower.id,
        Situation::Truncation(truncation) => truncation.leader,
        Situation::HighWatermark(_) | Situation::Acknowledgement(_) => situation.node(),
    };
    let text = |key: &str| capital(&words.tell(key, &[("node", words.node(subject))]));
    Prompt {
        title: words.tell("drill.you-are", &[("node", words.node(situation.node()))]),
        context: text(&format!("drill.context.{}", variant(situation))),
        question: text(&format!("drill.ask.{}", variant(situation))),
        hint: text(&format!("drill.hint.{rule}")),
    }
}

/// An answer, as on its button.
pub fn choice(words: &Words<'_>, situation: &Situation, choice: Choice) -> String {
    match choice {
        Choice::Offset(offset) => words.tell("drill.choice.offset", &[("n", offset.to_string())]),
        Choice::Broker(broker) => capital(&words.node(broker)),
        _ => words.tell(&format!("drill.choice.{}.{choice}", variant(situation)), &[]),
    }
}

/// Says whether an answer is right, and names the misconception that a wrong one fits.
pub fn feedback(words: &Words<'_>, situation: &Situation, answer: Choice) -> Feedback {
    let text = |key: &str| words.tell(key, &[]);
    if answer == situation.solution() {
        return Feedback { heading: text("drill.feedback.right"), text: String::new() };
    }
    match situation.misconception(answer) {
        // The corrections describe the current release.
        Some(_) if situation.solution() == Choice::Fail => {
            Feedback { heading: text("drill.feedback.wrong"), text: stated_rule(words, situation) }
        }
        Some(misconception) => Feedback {
            heading: text(&format!("drill.misconception.{}", misconception.name())),
            text: text(&format!("drill.correction.{}", misconception.name())),
        },
        None => Feedback { heading: text("drill.feedback.wrong"), text: stated_rule(words, situation) },
    }
}

/// The rule that gives the answer. It mentions the ELR only if a follower is in it.
pub fn stated_rule(words: &Words<'_>, situation: &Situation) -> String {
    let name = match situation {
        Situation::Leader(election)
            if election.replicas.iter().all(|it| !it.in_elr || it.id == election.former) =>
        {
            "leader-from-isr"
        }
        Situation::Acknowledgement(write) if !write.is_strict => "old-acknowledgement",
        _ => situation.rule().name(),
    };
    words.tell(&format!("drill.summary.{name}"), &[])
}

/// Why the node gave its answer, in a sentence.
pub fn reason(words: &Words<'_>, question: &Question) -> String {
    match &question.situation {
        Situation::Acknowledgement(write) if write.is_frozen() => {
            words.tell("decision.conclusion.watermark-frozen", &[])
        }
        _ => kraftscope_words::decision::card(words, &question.decision).conclusion,
    }
}

/// The rule's name in text keys. Joining the ISR and staying in it have different words.
fn variant(situation: &Situation) -> &'static str {
    match situation {
        Situation::Isr(membership) if !membership.follower.in_isr => "join",
        _ => situation.rule().name(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drill::{Drill, LEVELS, Rule, Series};
    use kraftscope_core::mode::Mode;
    use kraftscope_words::Lang;

    /// Everything that a student can read about a question.
    fn all_text(lang: Lang, question: &Question) -> String {
        let Question { situation, level, topics, .. } = question;
        let words = Words { lang, mode: Mode::KRaft, topics };
        let answers = situation.choices().into_iter();
        let answers: Vec<_> = answers
            .map(|answer| (choice(&words, situation, answer), feedback(&words, situation, answer)))
            .collect();
        let values = kraftscope_words::decision::card(&words, &question.decision).values;
        let reason = reason(&words, question);
        format!(
            "{:?} {:?} {answers:?} {reason} {values:?}",
            prompt(&words, situation),
            figure(&words, situation, *level)
        )
    }

    #[test]
    fn every_question_and_answer_has_its_text_and_the_first_level_never_mentions_the_elr() {
        for drill in Rule::ALL.into_iter().flat_map(|rule| [1, LEVELS].map(|level| Drill { rule, level })) {
            let mut series = Series::new(1);
            for index in 0..20 {
                let question = series.question(drill, index).expect("a question");
                for text in Lang::ALL.map(|lang| all_text(lang, &question)) {
                    assert!(!text.contains("rill."), "{text}");
                    assert!(drill.level > 1 || !(text.contains("in-elr") || text.contains("ELR")), "{text}");
                }
            }
        }
    }
}
