//! One question with its figure and, once it is answered, the feedback and the Why card.

use super::figure::Figure;
use crate::i18n::words::Words;
use crate::i18n::{Lang, decision};
use crate::platform::dom;
use crate::widgets::{Fold, heading, parent, text, values};
use kraftscope_core::mode::Mode;
use kraftscope_tutorials::drill::{Choice, Question, wording};
use std::rc::Rc;
use yew::prelude::*;

/// The properties of [`Exercise`].
#[derive(Debug, PartialEq, Properties)]
pub(crate) struct ExerciseProps {
    pub lang: Lang,
    pub question: Rc<Question>,
    pub chosen: Option<Choice>,
    /// Whether Kafka's answer is shown. A class can see it without having chosen.
    pub is_revealed: bool,
    /// Whether the choices show their number keys.
    #[prop_or_default]
    pub has_digits: bool,
    pub on_choose: Callback<Choice>,
    /// The section with the rule. Without this, only the browser knows whether it is open.
    #[prop_or_default]
    pub rule: Option<Fold>,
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
pub(crate) fn Exercise(props: &ExerciseProps) -> Html {
    let ExerciseProps { lang, question, chosen, is_revealed, .. } = props;
    let response = use_node_ref();
    use_effect_with((*is_revealed, response.clone()), |(is_revealed, response)| {
        if *is_revealed {
            dom::focus_first(response, ".primary");
        }
    });
    let words = Words { lang: *lang, mode: Mode::KRaft, topics: &question.topics };
    let prompt = wording::prompt(&words, &question.situation);
    let head = vec![heading(prompt.title), props.progress.clone(), text("p", "lead", prompt.context)];
    html! {
        <div class="drill-exercise" data-testid="drill-exercise">
            { parent("div", "drill-head", head) }
            { parent("div", "drill-ask", vec![text("h3", "", prompt.question), text("p", "", prompt.hint)]) }
            <Figure lang={*lang} situation={question.situation.clone()} level={question.level} chosen={*chosen}
                key_shown={*is_revealed} has_digits={props.has_digits} on_choose={Some(props.on_choose.clone())} />
            <div class="drill-side">
                <div class="drill-response" ref={response}>
                    <div>{ for is_revealed.then(|| feedback(&words, question, *chosen)) }</div>
                    if *is_revealed { { explanation(&words, question, props.rule.as_ref()) } }
                    { parent("div", "drill-actions", vec![props.actions.clone()]) }
                </div>
                { props.aside.clone() }
            </div>
        </div>
    }
}

fn feedback(words: &Words<'_>, question: &Question, chosen: Option<Choice>) -> Html {
    let (result, title, detail) = if let Some(chosen) = chosen {
        let feedback = wording::feedback(words, &question.situation, chosen);
        // The rule is folded below.
        let is_rule = feedback.text == wording::stated_rule(words, &question.situation);
        let detail = if is_rule && question.key != Choice::Fail { String::new() } else { feedback.text };
        (if chosen == question.key { "right" } else { "wrong" }, feedback.heading, detail)
    } else {
        let answer = wording::choice(words, &question.situation, question.key);
        ("unanswered", words.tell("drill.figure.key", &[("answer", answer)]), String::new())
    };
    html! {
        <div class="drill-feedback" data-testid="drill-feedback" data-result={result}>
            { text("h4", "", title) }
            { text("p", "", detail) }
        </div>
    }
}

/// Kafka's reason, and the values that decided.
fn explanation(words: &Words<'_>, question: &Question, fold: Option<&Fold>) -> Html {
    let card = decision::card(words, &question.decision);
    let mut parts = vec![text("p", "", wording::reason(words, question)), values(&card.values)];
    let summary = words.tell("drill.show-rule", &[]);
    let rule = text("p", "", wording::stated_rule(words, &question.situation));
    parts.push(match fold {
        Some(fold) => fold.view("drill-rule", "drill-rule", summary, rule),
        None => parent("details", "drill-rule", vec![text("summary", "", summary), rule]),
    });
    parent("div", "drill-why", parts)
}
