//! One question with its figure and, once it is answered, the feedback and the Why card.

use super::figure::Figure;
use crate::i18n::words::Words;
use crate::i18n::{Lang, decision, drill};
use crate::platform::dom;
use crate::widgets::{check, heading, parent, text};
use kraftscope_core::decision::Status;
use kraftscope_core::mode::Mode;
use kraftscope_tutorials::drill::{Choice, Question};
use std::rc::Rc;
use yew::prelude::*;

/// The properties of [`Exercise`].
#[derive(Debug, PartialEq, Properties)]
pub struct ExerciseProps {
    pub lang: Lang,
    pub question: Rc<Question>,
    pub chosen: Option<Choice>,
    /// Whether Kafka's answer is shown. A class can see it without having chosen.
    pub is_revealed: bool,
    /// Whether the choices show their number keys.
    #[prop_or_default]
    pub has_digits: bool,
    pub on_choose: Callback<Choice>,
    /// Shown beside the heading.
    #[prop_or_default]
    pub progress: Html,
    /// The buttons below the feedback. The primary one gets the focus after an answer.
    #[prop_or_default]
    pub actions: Html,
    /// Shown last.
    #[prop_or_default]
    pub aside: Html,
}

/// A question that is answered in its figure.
#[function_component]
pub fn Exercise(props: &ExerciseProps) -> Html {
    let ExerciseProps { lang, question, chosen, is_revealed, .. } = props;
    let response = use_node_ref();
    use_effect_with((*is_revealed, response.clone()), |(is_revealed, response)| {
        if *is_revealed {
            dom::focus_first(response, ".primary");
        }
    });
    let words = Words { lang: *lang, mode: Mode::KRaft, topics: &question.topics };
    let prompt = drill::prompt(&words, &question.situation);
    let head = vec![heading(prompt.title), props.progress.clone(), text("p", "lead", prompt.context)];
    html! {
        <div class="drill-exercise" data-testid="drill-exercise">
            { parent("div", "drill-head", head) }
            { parent("div", "drill-ask", vec![text("h3", "", prompt.question), text("p", "", prompt.hint)]) }
            <Figure lang={*lang} situation={question.situation.clone()} level={question.level} chosen={*chosen}
                key_shown={*is_revealed} has_digits={props.has_digits} on_choose={Some(props.on_choose.clone())} />
            <div class="drill-side">
                <div class="drill-response" ref={response}>
                    <div role="status">{ for is_revealed.then(|| feedback(&words, question, *chosen)) }</div>
                    if *is_revealed { { explanation(&words, question) } }
                    { parent("div", "drill-actions", vec![props.actions.clone()]) }
                </div>
                { props.aside.clone() }
            </div>
        </div>
    }
}

fn feedback(words: &Words<'_>, question: &Question, chosen: Option<Choice>) -> Html {
    let (result, title, detail) = if let Some(chosen) = chosen {
        let feedback = drill::feedback(words, &question.situation, chosen);
        (if chosen == question.key { "right" } else { "wrong" }, feedback.heading, feedback.text)
    } else {
        let answer = drill::choice(words, &question.situation, question.key);
        ("unanswered", words.tell("drill.figure.key", &[("answer", answer)]), String::new())
    };
    html! {
        <div class="drill-feedback" data-testid="drill-feedback" data-result={result}>
            { text("h4", "", title) }
            { text("p", "", detail) }
        </div>
    }
}

/// The Why card, without the checks that were routine or not reached.
fn explanation(words: &Words<'_>, question: &Question) -> Html {
    let mut card = decision::card(words, &question.decision);
    // The card crosses out a formula's term that is below the log end. Beside an answer, that would read as "wrong".
    for (row, check) in card.rows.iter_mut().zip(&question.decision.checks) {
        if card.formula.is_some() && check.operands.len() == 1 {
            row.status = Status::Passed;
        }
    }
    card.rows.retain(|row| !row.routine && row.status != Status::NotReached);
    // With an empty ISR, the checks are about the ELR, which the first level leaves out.
    if question.level == 1 && question.key == Choice::Nobody {
        card.rows.clear();
    }
    let rows = card.rows.iter().map(|row| check(words.lang, row, Vec::new()));
    let mut parts = vec![parent("div", "why-checks", rows.collect())];
    parts.extend(card.formula.map(|formula| text("p", "why-formula", formula)));
    parts.push(text("p", "", drill::reason(words, question)));
    let rule = vec![
        text("summary", "", words.tell("drill.show-rule", &[])),
        text("p", "", drill::stated_rule(words, &question.situation)),
    ];
    parts.push(parent("details", "drill-rule", rule));
    parent("div", "drill-why", parts)
}
