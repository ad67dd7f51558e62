//! Turns the cards of a lesson into the sections of a page.

use crate::anchors;
use crate::body::Body;
use crate::clips;
use crate::document::simulator_url;
use crate::pages::Topic;
use crate::prose::styled;
use crate::sequence;
use kraftscope_core::mode::Mode;
use kraftscope_tutorials::card_names::CardNames;
use kraftscope_tutorials::{ArticleText, Block, CardText, Control, Lesson, Predict};
use kraftscope_words::{Lang, side_title, t, tr};
use maud::{Html, html};

/// Adds every card of a lesson. The reader can try its goals in the topic's lesson.
pub(crate) fn add(body: &mut Body, text: &ArticleText, english: &Lesson, topic: Topic) -> Result<(), String> {
    let name = topic.lesson();
    let lang = body.lang;
    let cards = text.lesson.card_texts()?;
    for (index, card) in cards.iter().enumerate() {
        let (anchor, aliases) = anchors::of_card(&topic.name(), index);
        body.heading_at(&card.title, anchor, &aliases);
        body.text(&card.before);
        let url = simulator_url(&format!("lesson={name}&card={}", CardNames::of(name).label(index)), lang);
        let figures = match text.controls.get(&index) {
            Some(control) => figure_with_control(body, control, card.asked.is_some()),
            None if text.lesson.chart(index).is_some() => {
                Ok(html! { p { a href=(url) { (tr(lang, "article.chart")) } } })
            }
            None => figures(body, &text.lesson, index),
        };
        let figures = figures.map_err(|error| format!("'{}': {error}", card.title))?;
        let more = card.more.concat();
        let outcome = html! {
            (body.prose.blocks(&card.after))
            @if !more.is_empty() { div.more { (body.prose.blocks(&more)) } }
            @if !card.goal.is_empty() { (goal(card, &url, lang)) }
        };
        body.push(html! {
            @if let Some(predict) = &card.asked {
                div.predict {
                    (question(predict, lang))
                    (figures)
                    div.outcome { (outcome) }
                }
            } @else {
                (figures)
                (outcome)
            }
        });
        if let Some(sequence) = sequence::after_card(&topic.name(), english, index, lang)? {
            body.push(sequence);
        }
    }
    body.push(answer_key(&cards, lang));
    Ok(())
}

/// The verdicts on all options, for print. With JavaScript, each is shown in its option instead.
fn answer_key(cards: &[CardText], lang: Lang) -> Html {
    let questions: Vec<&Predict> = cards.iter().filter_map(|card| card.asked.as_ref()).collect();
    html! {
        @if !questions.is_empty() {
            section.answer-key {
                h2 id="answer-key" { (tr(lang, "print.answers")) }
                @for predict in &questions {
                    p { (styled(&predict.question)) }
                    (reasons(predict, lang))
                }
            }
        }
    }
}

/// A figure if the card shows anything new, and a second one if it compares two clusters.
fn figures(body: &mut Body, lesson: &Lesson, card: usize) -> Result<Html, String> {
    let step = &lesson.cards[card];
    let has_question = step.predict.is_some();
    let is_same =
        step.script.is_empty() && step.genesis.is_empty() && step.scene.is_empty() && step.knob.is_none();
    if step.sums_up() || (is_same && card > 0 && !has_question) {
        return Ok(html! {});
    }
    let clips::CardClips { own, other } = clips::of_card(lesson, card)?;
    let Some(other) = other else { return body.figure(&[own.source], &html! {}, has_question) };
    let compared = other.mode;
    let differs_in_size = own.partitions != other.partitions;
    let lang = body.lang;
    let name = |side: &clips::Side| {
        if differs_in_size {
            t(lang, "compare.partition-count", &[("n", side.partitions.to_string())])
        } else {
            mode_title(side.mode, compared, lang)
        }
    };
    Ok(html! {
        @for side in [own, other] {
            @let title = html! { p.figure-title { (name(&side)) } };
            (body.figure(&[side.source], &title, has_question)?)
        }
    })
}

/// A figure below its options and their outcomes. Without JavaScript, all outcomes are listed.
fn figure_with_control(body: &mut Body, control: &Control, has_question: bool) -> Result<Html, String> {
    let mut sources = Vec::new();
    let mut outcomes = Vec::new();
    for option in &control.options {
        sources.push(clips::of_card(&option.lesson, 0)?.own.source);
        let text: Vec<_> =
            option.lesson.card_texts()?[0].after.iter().flat_map(Block::runs).cloned().collect();
        outcomes.push(html! { b { (styled(&option.label)) } " " (styled(&text)) });
    }
    let name = format!("control-{}", body.figures.len() + 1);
    let header = html! {
        fieldset.control {
            legend { (styled(&control.label)) }
            div.options {
                @for (index, option) in control.options.iter().enumerate() {
                    label {
                        input type="radio" name=(name) autocomplete="off" checked[index == 0];
                        span { (styled(&option.label)) }
                    }
                }
            }
            ul.results aria-live="polite" {
                @for (index, outcome) in outcomes.iter().enumerate() { li.is-current[index == 0] { (outcome) } }
            }
        }
    };
    body.figure(&sources, &header, has_question)
}

/// The title of one side of a comparison.
fn mode_title(mode: Mode, compared: Mode, lang: Lang) -> String {
    side_title(lang, mode, compared).unwrap_or_else(|| tr(lang, &format!("mode.{}", mode.name())))
}

fn question(predict: &Predict, lang: Lang) -> Html {
    html! {
        div.question {
            p { b { (tr(lang, "article.predict")) } " " (styled(&predict.question)) }
            ol { @for answer in &predict.answers { li { button { (styled(&answer.text)) } } } }
            button.reveal { (tr(lang, "article.reveal")) }
        }
    }
}

fn reasons(predict: &Predict, lang: Lang) -> Html {
    html! {
        ol.reasons {
            @for answer in &predict.answers {
                @let verdict = if answer.right { "right" } else { "wrong" };
                li class={ "is-" (verdict) } {
                    b { (tr(lang, &format!("lesson.{verdict}"))) } " " (styled(&answer.explanation))
                }
            }
        }
        "\n"
    }
}

/// A card's goal without its solution.
fn goal(card: &CardText, url: &str, lang: Lang) -> Html {
    html! {
        div.goal {
            p { b { (tr(lang, "lesson.goal")) } " " (styled(&card.goal)) }
            ul { @for part in &card.parts { li { (styled(part)) } } }
            a href=(url) { (tr(lang, "article.try")) }
        }
    }
}
