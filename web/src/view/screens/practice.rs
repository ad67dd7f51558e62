//! The lists of challenges, labs and incidents.

use super::{Link, backup, drill};
use crate::address::{Page, Place};
use crate::i18n::{Lang, tr};
use crate::model::coursework::{State, challenges_file};
use crate::model::{Model, TextMsg};
use crate::screens::drill::Drills;
use crate::screens::incident::{Logbook, duration};
use crate::screens::lab::Notebook;
use crate::widgets::{self, button, count, heading, page, parent, section, share, tagged, text};
use kraftscope_messages::catalog::Entry;
use kraftscope_tutorials::incidents::INCIDENTS;
use kraftscope_tutorials::labs::NAMES;
use kraftscope_tutorials::{ChallengeText, Group, ItemKind};
use yew::prelude::*;

/// The message that something is loading, or that it has failed for this reason.
pub(super) fn waiting(lang: Lang, error: Option<&str>, link: &Link) -> Html {
    let retry =
        || vec![button("page-retry", "primary", tr(lang, "notice.try-again"), link.on_click(TextMsg::Retry))];
    error.map_or_else(
        || widgets::busy(tr(lang, "labs.loading")),
        |why| widgets::failure(lang, "page-failed", why, retry()),
    )
}

/// Like [`waiting`], for a text asset.
pub(super) fn waiting_for(file: &str, model: &Model, link: &Link) -> Html {
    waiting(
        model.lang,
        model.assets.is_lost(file).then(|| tr(model.lang, "notice.not-fetched")).as_deref(),
        link,
    )
}

/// Like [`waiting`], until the catalog has loaded.
pub(super) fn waiting_for_catalog(model: &Model, link: &Link) -> Option<Html> {
    model
        .coursework
        .catalog
        .entries
        .is_empty()
        .then(|| waiting(model.lang, model.coursework.catalog.error.as_deref(), link))
}

/// The page, with one of its four lists.
pub(crate) fn view(shown: &Page, drills: &Drills, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let groups = model.challenges();
    let challenges = groups.iter().flat_map(|group| &group.challenges);
    let solved = challenges.clone().filter(|it| model.state_of(&it.name) == State::Done).count();
    let passed = NAMES.iter().filter(|name| Notebook::load(name).passed).count();
    let resolved = INCIDENTS
        .iter()
        .filter(|name| Logbook::load(name).best.is_some_and(|best| best.result == "solved"))
        .count();
    let tab = |(page, name, key, progress): (Page, &str, &str, String)| {
        let what = text("span", "tile-what", tr(lang, &format!("practice.{name}")));
        let content = [
            text("b", "", tr(lang, key)),
            what,
            tagged("span", "note", &format!("{name}-count"), progress.into()),
        ];
        link.to(
            Place::Page(page.clone()),
            &format!("practice-{name}"),
            "tile is-tab",
            page == *shown,
            content.into_iter().collect(),
        )
    };
    let tabs = [
        (Page::Drills, "drills", "round.drills", drill::mastery(drills, lang)),
        (
            Page::Challenges,
            "challenges",
            "course.challenges",
            share(lang, "homework.done", solved, challenges.count()),
        ),
        (Page::Labs, "labs", "labs.title", share(lang, "labs.passed", passed, NAMES.len())),
        (
            Page::Incidents,
            "incidents",
            "homework.kinds.incident",
            share(lang, "homework.done", resolved, INCIDENTS.len()),
        ),
    ];
    let (id, list) = match shown {
        Page::Drills => ("drills", drill::overview(drills, lang, link)),
        Page::Labs => ("labs-list", labs(lang, link)),
        Page::Incidents => ("oncall-incidents", incidents(model, link)),
        _ if groups.is_empty() => ("", waiting_for(&challenges_file(lang), model, link)),
        _ => ("challenges", groups.iter().map(|group| challenge_group(group, model, link)).collect()),
    };
    let head = parent(
        "div",
        "learn-head",
        vec![heading(tr(lang, "practice.title")), drill::start_link(drills, lang, link)],
    );
    let tabs = html! { <nav class="tiles is-tabs" aria-label={tr(lang, "nav.practice")}>{ for tabs.map(tab) }</nav> };
    let invitation = format!("{} ›", tr(lang, "practice.whiteboard"));
    let whiteboard = link.to(
        Place::Page(Page::Whiteboard(String::new())),
        "practice-whiteboard",
        "page-up",
        false,
        invitation.into(),
    );
    page(
        "practice",
        "",
        vec![head, tabs, whiteboard, tagged("div", "page-list", id, list), backup::reminder(model, link)],
    )
}

/// One entry of a list. `result` is `solved`, another outcome, or empty.
pub(super) fn card(
    place: Place,
    id: &str,
    title: String,
    note: String,
    result: &'static str,
    link: &Link,
) -> Html {
    let sign = match result {
        "" => "",
        "solved" => "✓",
        _ => "…",
    };
    let content = html! { <><span class="oc-number" aria-hidden="true">{ sign }</span>{ text("b", "", title) }{ text("span", "note", note) }</> };
    html! { <li data-result={result}>{ link.to(place, id, "oc-card", false, content) }</li> }
}

fn challenge_group(group: &Group, model: &Model, link: &Link) -> Html {
    let entry = |ChallengeText { name, title, .. }: &ChallengeText| {
        let result = match model.state_of(name) {
            State::New => "",
            State::Begun => "begun",
            State::Done => "solved",
        };
        let note = if result.is_empty() {
            String::new()
        } else {
            tr(model.lang, &format!("course.{}", model.state_of(name).name()))
        };
        card(Place::Challenge(name.clone()), &format!("challenge-{name}"), title.clone(), note, result, link)
    };
    section(
        "stack",
        group.title.clone(),
        vec![parent("ol", "oc-cards", group.challenges.iter().map(entry).collect())],
    )
}

/// What an exercise is, and its three steps.
fn introduction(lang: Lang, prefix: &str, steps: [&str; 3]) -> Html {
    let step = |step| {
        parent(
            "li",
            "",
            vec![
                text("b", "", tr(lang, &format!("{prefix}.step.{step}"))),
                text("p", "", tr(lang, &format!("{prefix}.step.{step}.what"))),
            ],
        )
    };
    parent("ol", "oc-steps", steps.map(step).into())
}

fn labs(lang: Lang, link: &Link) -> Html {
    let entry = |name: &str| {
        let notebook = Notebook::load(name);
        let (key, result) = match notebook.attempts.is_empty() {
            _ if notebook.passed => ("lab.passed", "solved"),
            true => ("labs.new", ""),
            false => ("labs.begun", "begun"),
        };
        card(
            Place::Lab(name.to_owned(), None),
            &format!("labs-{name}"),
            tr(lang, &format!("lab.title.{name}")),
            tr(lang, key),
            result,
            link,
        )
    };
    [
        introduction(lang, "labs", ["write", "check", "learn"]),
        parent("ol", "oc-cards", NAMES.map(entry).into()),
    ]
    .into_iter()
    .collect()
}

fn incidents(model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let entry = |Entry { item, title, minutes, .. }: &Entry| {
        let logbook = Logbook::load(&item.name);
        let is_unfinished = logbook.unfinished().next().is_some()
            || logbook.progress.is_some_and(|it| !it.ended && !it.commands.is_empty());
        let best = logbook.best;
        let mut notes = vec![best.as_ref().map_or_else(
            || count(lang, "oncall.limit", minutes),
            |best| tr(lang, &format!("oncall.result.{}", best.result)),
        )];
        notes.extend(
            best.iter().filter(|best| best.result == "solved").map(|best| duration(lang, best.elapsed)),
        );
        notes.extend(is_unfinished.then(|| tr(lang, "oncall.unfinished")));
        let result = best.map_or("", |best| best.result);
        card(
            item.clone().into(),
            &format!("incident-{}", item.name),
            title.clone(),
            notes.join(" · "),
            result,
            link,
        )
    };
    let level = |level: &str| {
        let entries = model
            .coursework
            .catalog
            .entries
            .iter()
            .filter(|it| it.item.kind == ItemKind::Incident && it.group == level);
        section(
            "stack",
            tr(lang, &format!("oncall.level.{level}")),
            vec![parent("ol", "oc-cards", entries.map(entry).collect())],
        )
    };
    let list =
        waiting_for_catalog(model, link).unwrap_or_else(|| ["1", "2", "3"].map(level).into_iter().collect());
    [introduction(lang, "oncall", ["look", "act", "learn"]), list].into_iter().collect()
}
