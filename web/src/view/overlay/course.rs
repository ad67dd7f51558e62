//! The course overview: every lesson, challenge and claim, listed once with what it teaches.

use super::super::props::Dispatcher;
use super::super::prose::blocks;
use super::dialogue;
use crate::i18n::{Lang, t, tr};
use crate::model::course::{Entry, State};
use crate::model::{ChallengeMsg, ExerciseMsg, LessonMsg, Overlay, PageMsg, PlanMsg, TaskMsg};
use kraftscope_tutorials::{Challenge, Group, TRACKS, Track};
use yew::prelude::*;

/// The list.
pub(super) fn course(lang: Lang, send: &Dispatcher) -> Html {
    let lessons = send.store().model().lessons();
    let challenges = send.store().model().challenges();
    let minutes: u32 = lessons.iter().map(|entry| entry.minutes).sum();
    let sum = [("n", lessons.len().to_string()), ("minutes", minutes.to_string())];
    let body = html! {
        <div class="course">
            <p class="note">{ t(lang, "course.lessons.what", &sum) }</p>
            <div class="row">
                { suggestion(lang, &lessons, send) }
                <button class="button" data-testid="course-plans" onclick={send.on_click(PlanMsg::LIST)}>{ tr(lang, "plan.list") }</button>
                <button class="button" data-testid="course-task" onclick={send.on_click(TaskMsg::Set)}>{ tr(lang, "task.set") }</button>
                <button class="button" data-testid="course-answers" onclick={send.on_click(TaskMsg::Check(String::new()))}>{ tr(lang, "answers") }</button>
            </div>
            { for TRACKS.iter().map(|found| track(lang, found, &lessons, send)) }
            <h3>{ tr(lang, "course.levels") }</h3>
            <p class="note">{ tr(lang, "course.levels.what") }</p>
            { for challenges.iter().map(|found| group(lang, found, send)) }
            <div class="row">
                <button class="button" data-testid="course-make" onclick={send.on_click(PageMsg::Open(Overlay::Make))}>{ tr(lang, "make.title") }</button>
            </div>
            <h3>{ tr(lang, "labs.title") }</h3>
            <p class="note">{ tr(lang, "labs.what") }</p>
            <div class="row"><button class="button" data-testid="course-labs" onclick={send.on_click(ExerciseMsg::LABS)}>{ tr(lang, "labs.open") }</button></div>
            <h3>{ tr(lang, "oncall.title") }</h3>
            <p class="note">{ tr(lang, "oncall.what") }</p>
            <div class="row"><button class="button" data-testid="course-oncall" onclick={send.on_click(ExerciseMsg::INCIDENTS)}>{ tr(lang, "oncall.open") }</button></div>
            <h3>{ tr(lang, "claims.title") }</h3>
            <p class="note">{ tr(lang, "course.claims.what") }</p>
            <div class="row"><button class="button" data-testid="course-claims" onclick={send.on_click(PageMsg::Open(Overlay::Claims))}>{ tr(lang, "claims.title") }</button></div>
        </div>
    };
    dialogue(lang, "course", tr(lang, "course.title"), send, body)
}

/// The button that starts or continues the course.
fn suggestion(lang: Lang, lessons: &[Entry], send: &Dispatcher) -> Html {
    let Some(chapter) = send.store().model().suggested_lesson() else { return Html::default() };
    let is_new = lessons.iter().all(|entry| entry.state == State::New);
    let key = if is_new { "course.start" } else { "course.continue" };
    html! {
        <button class="button primary course-suggestion" data-testid="course-suggestion" onclick={send.on_click(LessonMsg::Open(chapter.name.into()))}>
            { t(lang, key, &[("title", chapter.title(lang).to_owned())]) }
        </button>
    }
}

fn track(lang: Lang, track: &Track, lessons: &[Entry], send: &Dispatcher) -> Html {
    let entries =
        track.chapters().filter_map(|chapter| lessons.iter().find(|entry| entry.chapter == chapter));
    html! {
        <section class="course-track">
            <h3>{ tr(lang, &format!("course.track.{}", track.name)) }</h3>
            <p class="note">{ tr(lang, &format!("course.track.{}.what", track.name)) }</p>
            <ol class="course-list">{ for entries.map(|entry| lesson(lang, entry, send)) }</ol>
        </section>
    }
}

fn group(lang: Lang, group: &Group, send: &Dispatcher) -> Html {
    let challenge = |challenge: &Challenge| {
        let state = send.store().model().state_of(&challenge.name).name();
        html! {
            <button key={challenge.name.clone()} class="button" data-testid={format!("level-{}", challenge.name)} data-state={state}
                title={tr(lang, &format!("course.{state}"))} onclick={send.on_click(ChallengeMsg::Open(challenge.name.clone()))}>
                { if state == "done" { "✓ " } else { "" } }{ &challenge.title }
            </button>
        }
    };
    html! {
        <section class="course-group"><h4>{ &group.title }</h4><div class="row">{ for group.challenges.iter().map(challenge) }</div></section>
    }
}

fn lesson(lang: Lang, entry: &Entry, send: &Dispatcher) -> Html {
    let (name, state) = (entry.chapter.name, entry.state.name());
    let number = entry.chapter.number().unwrap_or_default();
    html! {
        <li key={name}>
            <button class="course-entry" data-testid={format!("course-{name}")} data-state={state} onclick={send.on_click(LessonMsg::Open(name.into()))}>
                <span class="course-number" aria-hidden="true">{ if state == "done" { "✓".to_owned() } else { number.to_string() } }</span>
                <b>{ entry.chapter.title(lang) }</b>
                <span class="note">{ t(lang, "course.minutes", &[("n", entry.minutes.to_string())]) }{ " · " }{ tr(lang, &format!("course.{state}")) }</span>
                <span class="course-what">{ blocks(&entry.summary) }</span>
            </button>
        </li>
    }
}
