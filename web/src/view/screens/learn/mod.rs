//! The course's page.

mod claims;

pub(crate) use claims::claims;

use super::{Link, backup, search};
use crate::address::{Page, Place};
use crate::i18n::tr;
use crate::model::Model;
use crate::model::coursework::State;
use crate::platform::files;
use crate::screens::Screens;
use crate::screens::learn::{Learn, track_of};
use crate::widgets::prose::blocks;
use crate::widgets::{count, heading, markup, page, parent, section, share, text};
use kraftscope_tutorials::{Article, Chapter, Item, ItemKind, TRACKS, Track, TrackKind, course, incidents};
use yew::prelude::*;

/// The page, showing the named track or the results of its search box.
pub(crate) fn view(screens: &Screens, name: Option<&str>, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let title = parent(
        "div",
        "page-head",
        vec![heading(tr(lang, "learn.title")), text("p", "lead", tr(lang, "learn.what"))],
    );
    let name = name.unwrap_or(&screens.learn.track);
    let has_question = matches!(&model.page, Some(Page::Search(words)) if !words.trim().is_empty());
    let parts = vec![
        parent("div", "learn-head", vec![title, suggestion(&screens.learn, model, link)]),
        search::on_page(&screens.search, lang, link),
        if has_question { Html::default() } else { tracks(&screens.learn, name, model, link) },
    ];
    page("course", "", parts)
}

fn tracks(learn: &Learn, name: &str, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let shown = track_of(name, model);
    let claims =
        [text("b", "", tr(lang, "claims.title")), text("span", "tile-what", tr(lang, "course.claims.what"))];
    let claims =
        link.to(Place::Page(Page::Claims), "course-claims", "tile", false, claims.into_iter().collect());
    let others = |kind: TrackKind| {
        let tracks = TRACKS.iter().filter(move |track| track.kind() == kind && track.name != shown.name);
        tracks.filter(|track| !track.follows_core()).map(move |track| other_track(track, model, link))
    };
    let sequel = TRACKS.iter().filter(|track| track.follows_core() && track.name != shown.name);
    let group = |key: &str, tiles: Vec<Html>| {
        if tiles.is_empty() {
            return Html::default();
        }
        section("stack", tr(lang, key), vec![parent("div", "tiles", tiles)])
    };
    let parts = vec![
        track(learn, shown, model, link),
        group("learn.core", others(TrackKind::Core).collect()),
        group("learn.sequel", sequel.map(|track| other_track(track, model, link)).collect()),
        group("learn.more", others(TrackKind::Topic).chain([claims]).chain(articles(model)).collect()),
        group("learn.history", others(TrackKind::History).collect()),
        backup::reminder(model, link),
    ];
    parent("div", "learn-course", parts)
}

/// The links to the essay and to all articles, if the site has them.
fn articles(model: &Model) -> Vec<Html> {
    let (Some(root), lang) = (files::articles(), model.lang) else { return Vec::new() };
    let tile = |(name, key): (&str, &str)| {
        html! {
            <a class="tile" data-testid={key.replace('.', "-")} href={format!("{root}{}/{name}.html", lang.of_lessons().tag())}>
                { text("b", "", tr(lang, key)) }{ text("span", "tile-what", tr(lang, &format!("{key}.what"))) }
            </a>
        }
    };
    [(Article::ESSAY, "article.essay"), ("index", "article.all")].map(tile).into()
}

fn open(chapter: &Chapter) -> Place {
    Place::Lesson(chapter.name.to_owned(), None)
}

/// The link that starts or continues the course.
fn suggestion(learn: &Learn, model: &Model, link: &Link) -> Html {
    let (Some(chapter), lang) = (model.suggested_lesson(), model.lang) else { return Html::default() };
    let is_new = course().all(|chapter| model.state_of(chapter.name) == State::New);
    let mut above = tr(lang, if is_new { "learn.start" } else { "lesson.continue" });
    if let Some((card, preview)) = model.open_card_of(chapter.name).zip(learn.preview(chapter, lang)) {
        above =
            format!("{above} · {}", share(lang, "lesson.step", (card + 1).min(preview.cards), preview.cards));
    }
    let content = [text("span", "", above), text("b", "", format!("{} →", chapter.title(lang)))];
    link.to(open(chapter), "course-suggestion", "learn-next", false, content.into_iter().collect())
}

fn done(track: &Track, model: &Model) -> String {
    let done = track.chapters().filter(|chapter| model.state_of(chapter.name) == State::Done).count();
    share(model.lang, "homework.done", done, track.chapters().count())
}

fn track(learn: &Learn, track: &Track, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let lesson = |chapter: &Chapter| {
        let preview = learn.preview(chapter, lang);
        let state = model.state_of(chapter.name);
        let status = match state {
            State::New => {
                preview.map(|preview| count(lang, "course.minutes", preview.minutes)).unwrap_or_default()
            }
            State::Begun => tr(lang, "course.begun"),
            State::Done => format!("✓ {}", tr(lang, "course.done")),
        };
        let content = html! {
            <>
                <div aria-hidden="true">{ markup("learn-picture", preview.map_or("", |preview| &preview.picture)) }</div>
                { text("b", "", chapter.title(lang)) }
                <div class="tile-what">{ for preview.map(|preview| blocks(&preview.summary)) }</div>
                { text("span", "note", status) }
            </>
        };
        html! { <li data-state={state.name()}>{ link.to(open(chapter), &format!("course-{}", chapter.name), "tile is-lesson", false, content) }</li> }
    };
    let minutes: Option<u32> =
        track.chapters().map(|chapter| Some(learn.preview(chapter, lang)?.minutes)).sum();
    let total = [Some(done(track, model)), minutes.map(|minutes| count(lang, "course.minutes", minutes))];
    let total = text("span", "note", total.into_iter().flatten().collect::<Vec<_>>().join(" · "));
    let class = if track.kind() == TrackKind::Core { "tiles is-lessons is-core" } else { "tiles is-lessons" };
    let parts = vec![
        parent(
            "div",
            "learn-track",
            vec![text("h3", "", tr(lang, &format!("course.track.{}", track.name))), total],
        ),
        parent("ol", class, track.chapters().map(lesson).collect()),
        practice(track, model, link),
    ];
    parent("section", "stack", parts)
}

/// The links to what practises a track.
fn practice(track: &Track, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let chip = |item: Item| {
        let (class, title) = match item.kind {
            ItemKind::Lab => ("chip-link is-lab", tr(lang, &format!("lab.title.{}", item.name))),
            _ => ("chip-link is-incident", incidents::title(&item.name, lang).unwrap_or_default().to_owned()),
        };
        let label = format!("{} · {title}", tr(lang, &format!("homework.kind.{}", item.kind.name())));
        link.to(item.clone().into(), &format!("practise-{}", item.name), class, false, label.into())
    };
    let challenges = link.to(
        Place::Page(Page::Challenges),
        "practise-challenges",
        "chip-link",
        false,
        tr(lang, "course.challenges").into(),
    );
    parent(
        "div",
        "row",
        [text("span", "note", tr(lang, "learn.practise"))]
            .into_iter()
            .chain(track.practice().map(chip))
            .chain([challenges])
            .collect(),
    )
}

fn other_track(track: &Track, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let key = format!("course.track.{}", track.name);
    let dashes =
        track.chapters().map(|chapter| html! { <i data-state={model.state_of(chapter.name).name()} /> });
    let content = [
        text("b", "", tr(lang, &key)),
        text("span", "tile-what", tr(lang, &format!("{key}.what"))),
        parent("span", "learn-progress", dashes.chain([text("span", "note", done(track, model))]).collect()),
    ];
    link.to(
        Place::Page(Page::Learn(track.name.to_owned())),
        &format!("track-{}", track.name),
        "tile",
        false,
        content.into_iter().collect(),
    )
}
