//! The challenge panel: instructions, a picture of the target state, progress and hints.

pub mod authoring;
pub mod goals;
pub mod task;

use crate::activities::challenge::task::TaskMsg;
use crate::activities::challenge::{ChallengeMsg, ChallengeState};
use crate::address::Page;
use crate::i18n::{Lang, capital, goal, has, t, tr};
use crate::model::{Model, PageMsg};
use crate::view::card_header::head;
use crate::view::props::Dispatcher;
use crate::widgets::memo::memo;
use crate::widgets::prose::{blocks, runs};
use goals::picture;
use std::rc::Rc;
use task::HandIn;
use yew::prelude::*;

/// A goal as the panel shows it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct GoalStatus {
    /// The goal as text.
    pub words: String,
    /// Whether the goal is met.
    pub reached: bool,
}

/// A challenge as the panel shows it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ChallengeView {
    /// The user's progress.
    pub attempt: ChallengeState,
    /// The goals.
    pub wanted: Rc<Vec<GoalStatus>>,
    /// The brokers, for the picture of the target state.
    pub brokers: Vec<u16>,
    /// The current replica placement, as (partition, broker) pairs.
    pub placement: Vec<(String, u16)>,
    /// The challenge is an item of homework, so it shows no solution and leads back to the list.
    pub is_homework: bool,
}

/// The panel.
pub(crate) fn challenge_card(lang: Lang, look: &ChallengeView, watching: bool, send: &Dispatcher) -> Html {
    let ChallengeView { attempt, wanted, .. } = look;
    let solved = attempt.solved.is_some() && !watching;
    let homework = attempt.homework.as_ref();
    if let Some((homework, asked)) = homework.and_then(|homework| Some((homework, homework.question()?))) {
        let (question, reply) = asked;
        return task::question(lang, homework, question, reply, send);
    }
    let caps = if homework.is_some() { "task.caps" } else { "challenge.caps" };
    let title = &attempt.words.title;
    let is_named = !title.is_empty() && homework.is_none_or(|homework| homework.task.title != *title);
    html! {
        <article class="lesson challenge" data-testid="challenge" data-solved={solved.to_string()}>
            { head(lang, tr(lang, caps).into(), send) }
            { for homework.map(task::words) }
            if is_named { <h2>{ title }</h2> }
            <div class="prose">{ blocks(&attempt.words.task) }</div>
            <section class="goal" data-reached={solved.to_string()} aria-live="polite">
                <h3 class="caps">{ tr(lang, if solved { "lesson.reached" } else { "challenge.shall-be" }) }</h3>
                { picture(lang, &attempt.definition.goals, &look.brokers, &look.placement) }
                <ul class="challenge-goals">{ for wanted.iter().map(goal) }</ul>
                { for (!attempt.definition.without.is_empty()).then(|| html! {
                    <p class="note">{ t(lang, "challenge.without", &[("verbs", verbs(lang, &attempt.definition.without))]) }</p>
                }) }
            </section>
            <p data-testid="challenge-actions">{ actions(lang, attempt) }</p>
            { for attempt.forbidden.as_ref().map(|line| html! {
                <p class="warning" data-testid="challenge-forbidden">{ t(lang, "challenge.forbidden", &[("line", line.clone())]) }</p>
            }) }
            if attempt.is_before_start { <p class="warning" data-testid="challenge-early">{ tr(lang, "challenge.early") }</p> }
            { for attempt.words.hints.iter().take(if solved { 0 } else { attempt.hints }).map(|hint| html! { <p class="note" data-testid="hint-text">{ runs(hint) }</p> }) }
            if solved && !attempt.words.shows.is_empty() { <div class="look" data-testid="challenge-shows"><p>{ runs(&attempt.words.shows) }</p></div> }
            { for homework.map(|homework| html! {
                <HandIn {lang} enter={homework.task.enter} solved={solved || homework.solved.is_some()}
                    who={homework.who.clone()} link={homework.link.clone()} send={send.clone()} />
            }) }
            { buttons(lang, look, solved, watching, send) }
        </article>
    }
}

/// Translates scenario verbs to their menu labels, where those exist.
fn verbs(lang: Lang, verbs: &[String]) -> String {
    let word = |verb: &String| {
        let key = format!("verb.{verb}");
        if has(lang, &key) { tr(lang, &key) } else { verb.clone() }
    };
    verbs.iter().map(word).collect::<Vec<_>>().join(&tr(lang, "challenge.and"))
}

fn actions(lang: Lang, attempt: &ChallengeState) -> String {
    let args = [("n", attempt.actions.to_string()), ("par", attempt.definition.par.to_string())];
    match attempt.solved {
        Some(_) if attempt.shown => tr(lang, "challenge.shown"),
        Some(n) if n <= attempt.definition.par => t(lang, "challenge.best", &args),
        Some(_) => t(lang, "challenge.solved", &args),
        None => t(lang, "challenge.actions", &args),
    }
}

fn goal(wanted: &GoalStatus) -> Html {
    html! {
        <li data-testid="challenge-goal" data-reached={wanted.reached.to_string()}>
            <span aria-hidden="true">{ if wanted.reached { "✓" } else { "○" } }</span>{ " " }{ &wanted.words }
        </li>
    }
}

fn buttons(lang: Lang, look: &ChallengeView, solved: bool, watching: bool, send: &Dispatcher) -> Html {
    let &ChallengeView { ref attempt, is_homework, .. } = look;
    let quiet = |id: &'static str, key: &str, msg: ChallengeMsg| {
        html! { <button class="button" data-testid={id} onclick={send.on_click(msg)}>{ tr(lang, key) }</button> }
    };
    let next = if solved && !is_homework { attempt.next.as_ref() } else { None };
    html! {
        <div class="onward">
            if is_homework {
                <button class={classes!("button", solved.then_some("primary"))} data-testid="to-homework" onclick={send.on_click(TaskMsg::List)}>{ tr(lang, "homework.back") }</button>
            }
            { for next.map(|(name, title)| html! {
                <button class="button primary" data-testid="challenge-next" onclick={send.on_click(ChallengeMsg::Open(name.clone()))}>
                    { t(lang, "challenge.next", &[("title", title.clone())]) }
                </button>
            }) }
            <div class="row">
                if watching {
                    <button class="button primary" data-testid="challenge-skip" onclick={send.on_click(ChallengeMsg::Skip)}>{ tr(lang, "lesson.skip") }</button>
                }
                { quiet("challenge-again", "lesson.again", ChallengeMsg::Again) }
                if !solved && attempt.hints < attempt.words.hints.len() {
                    { quiet("challenge-hint", "lesson.hint", ChallengeMsg::Hint) }
                } else if !solved && !is_homework && !attempt.definition.solutions.is_empty() {
                    { quiet("challenge-solve", "lesson.solve", ChallengeMsg::Solve) }
                }
                if attempt.homework.is_none() && !is_homework {
                    <button class="button" data-testid="challenge-course" onclick={send.on_click(PageMsg::Show(Page::Challenges))}>{ tr(lang, "challenge.all") }</button>
                }
            </div>
        </div>
    }
}

/// The text to display for the current challenge.
pub(crate) fn challenge_view(model: &Model) -> Option<ChallengeView> {
    let attempt = model.activity.challenge().cloned()?;
    let wanted = model.words(|words| {
        let goals = attempt.definition.goals.iter().zip(&attempt.reached);
        let wanted = goals.map(|(goal, reached)| GoalStatus {
            words: capital(&goal::condition(words, goal)),
            // A solution is judged only at its end, but the list follows the picture.
            reached: if model.playback.end().is_some() { model.session.holds(goal) } else { *reached },
        });
        wanted.collect()
    });
    let brokers = model.session.genesis().broker_ids().map(|id| id.number()).collect();
    let view = model.session.view();
    let placement = model.words(|words| {
        let copies =
            view.partitions.iter().flat_map(|of| of.copies.iter().map(|copy| (of.partition, copy.broker)));
        copies.map(|(partition, broker)| (words.partition(partition), broker.number())).collect()
    });
    let is_homework = model.homework_item().is_some();
    Some(ChallengeView { attempt, wanted: Rc::new(wanted), brokers, placement, is_homework })
}

/// The open challenge, for the sidebar.
pub(crate) fn card(model: &Model, send: &Dispatcher) -> Option<Html> {
    let props = CardProps {
        lang: model.lang,
        challenge: challenge_view(model)?,
        is_watching: model.playback.end().is_some(),
        send: send.clone(),
    };
    Some(memo(
        |props: &CardProps| challenge_card(props.lang, &props.challenge, props.is_watching, &props.send),
        props,
    ))
}

#[derive(Clone, PartialEq)]
struct CardProps {
    lang: Lang,
    challenge: ChallengeView,
    is_watching: bool,
    send: Dispatcher,
}
