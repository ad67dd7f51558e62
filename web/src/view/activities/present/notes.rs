//! The speaker notes, in a separate window: the card's full text with answers and explanations, what comes next, and a
//! clock.
//!
//! The notes are part of the page but rendered into another document, so there is nothing to synchronise.

use crate::activities::demonstration;
use crate::activities::lesson::LessonState;
use crate::activities::lesson::stops::{self, Stop};
use crate::i18n::{Lang, t, tr};
use crate::model::Model;
use crate::platform::dom;
use crate::view::activities;
use crate::view::props::Dispatcher;
use crate::view::screens::plan;
use crate::widgets::prose::{ProseRenderer, blocks, runs};
use kraftscope_tutorials::{Card, CardContent, Goal, Predict, first_sentence};
use yew::prelude::*;

/// The notes for the current point in the lecture.
pub(super) fn notes(model: &Model, send: &Dispatcher) -> Html {
    let lang = model.lang;
    if model.shows_whiteboard() {
        let key = crate::view::screens::whiteboard::answer_key(&send.store().screens().whiteboard, model);
        return html! { <div class="notes" data-testid="notes"><p class="notes-clock"><Elapsed send={send.clone()} /></p>{ key }</div> };
    }
    let stop = stops::stop(model);
    let lesson_state = stop.and(model.activity.lesson());
    let coming = stops::coming_beat(model).map(|beat| model.caption_of(&beat).sentence());
    let coming =
        if model.shows_slide() { None } else { coming.or_else(|| demonstration::coming_sentence(model)) };
    let minutes = lesson_state
        .map(|lesson_state| t(lang, "notes.of", &[("n", lesson_state.lesson.minutes().to_string())]));
    html! {
        <div class="notes" data-testid="notes" data-stop={stop.map(Stop::name)}>
            if model.presentation.plan.is_some() {
                { plan::notes(&send.store().screens().plan, model) }
            } else {
                <p class="notes-clock"><Elapsed send={send.clone()} />{ for minutes.map(|minutes| html! { <span>{ minutes }</span> }) }</p>
                if lesson_state.is_none() { <p>{ tr(lang, "notes.free") }</p> }
            }
            { for lesson_state.map(|lesson_state| card(lang, lesson_state, stop, stops::planned_cards(model))) }
            { for coming.map(|sentence| html! { <p class="notes-beat" data-testid="notes-beat"><b>{ tr(lang, "notes.beat") }</b>{ " " }{ sentence }</p> }) }
            { activities::what_if::suggestions(model, send) }
            <p class="note">{ tr(lang, "notes.keys") }</p>
        </div>
    }
}

/// The current card, and the next one unless it is the last of the `planned` cards.
fn card(lang: Lang, lesson_state: &LessonState, stop: Option<Stop>, planned: Option<(usize, usize)>) -> Html {
    let (first, last) = planned.unwrap_or((0, lesson_state.cards.len() - 1));
    let now = lesson_state.now();
    let renderer = ProseRenderer::presenting(&lesson_state.figures);
    let here = |stops: &[Stop]| stop.is_some_and(|stop| stops.contains(&stop)).to_string();
    let place = [
        ("n", (lesson_state.index + 1).saturating_sub(first).to_string()),
        ("of", (last + 1 - first).to_string()),
    ];
    let next_card =
        if lesson_state.index < last { lesson_state.lesson.cards.get(lesson_state.index + 1) } else { None };
    html! {
        <>
            <h1>{ &now.title }</h1>
            <p class="caps">{ &lesson_state.lesson.title }{ " · " }{ t(lang, "lesson.step", &place) }</p>
            <section data-here={here(&[Stop::Opening, Stop::Asked, Stop::Sequence, Stop::Summary])}>
                { scene(&now.before, &renderer) }
            </section>
            { for now.predict.as_ref().map(|asked| html! {
                <section data-here={here(&[Stop::Asked, Stop::Watched, Stop::Answered])}>
                    { question(now, asked, &renderer) }
                </section>
            }) }
            <section data-here={here(&[Stop::Seen])}>
                { scene(&now.after, &ProseRenderer::presenting(&lesson_state.figures_after)) }
            </section>
            { for now.goal.as_ref().map(|goal| html! {
                <section data-here={here(&[Stop::Goal])}>{ task(lang, goal) }</section>
            }) }
            { for next_card.map(|next| coming(lang, next)) }
        </>
    }
}

fn scene(scene: &CardContent, renderer: &ProseRenderer<'_>) -> Html {
    html! { <>{ renderer.blocks(&scene.text) }<div class="notes-more">{ renderer.blocks(&scene.more) }</div></> }
}

fn question(card: &Card, asked: &Predict, renderer: &ProseRenderer<'_>) -> Html {
    let choice = |i: usize| {
        let choice = &asked.answers[i];
        html! {
            <li key={i} data-right={choice.right.to_string()}>{ renderer.runs(&choice.text) }{ " " }<small>{ renderer.runs(&choice.explanation) }</small></li>
        }
    };
    html! {
        <>
            <p><b>{ renderer.runs(&asked.question) }</b></p>
            <ol>{ for card.option_order().into_iter().map(choice) }</ol>
        </>
    }
}

/// The goal for the class, and its solution.
fn task(lang: Lang, goal: &Goal) -> Html {
    html! {
        <>
            <p><b>{ runs(&goal.text) }</b></p>
            { for goal.hints.iter().map(|hint| html! { <p>{ runs(hint) }</p> }) }
            <p>{ tr(lang, "notes.solution") }{ " " }<code>{ goal.solution.join("; ") }</code></p>
        </>
    }
}

fn coming(lang: Lang, next: &Card) -> Html {
    let asked = next.predict.as_ref().map(|asked| asked.question.clone());
    let first = match asked {
        Some(question) if next.before.text.is_empty() => question,
        _ => first_sentence(&next.before.text),
    };
    let first = if next.sums_up() {
        blocks(&next.before.text)
    } else {
        html! { <p>{ runs(&first) }</p> }
    };
    html! { <section class="notes-next"><p class="caps">{ tr(lang, "notes.next") }</p><h2>{ &next.title }</h2>{ first }</section> }
}

#[derive(Clone, Debug, PartialEq, Properties)]
struct ElapsedProps {
    send: Dispatcher,
}

/// The time since the lecture began, updated outside the virtual DOM.
#[component]
fn Elapsed(props: &ElapsedProps) -> Html {
    let node = use_node_ref();
    {
        let node = node.clone();
        let store = props.send.store().clone();
        use_effect_with((), move |()| {
            let frames = store.frames.clone();
            let guard =
                frames.subscribe(move |tick| dom::set_text(&node, &clock(tick.wall - store.lecture_began())));
            move || drop(guard)
        });
    }
    html! { <b data-testid="notes-clock" ref={node} /> }
}

/// Milliseconds as minutes and seconds.
fn clock(passed: f64) -> String {
    let seconds = (passed.max(0.0) / 1000.0) as u64;
    format!("{}:{:02}", seconds / 60, seconds % 60)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clock_counts_minutes_and_seconds() {
        assert_eq!([clock(-5.0), clock(61_900.0), clock(3_600_000.0)], ["0:00", "1:01", "60:00"]);
    }
}
