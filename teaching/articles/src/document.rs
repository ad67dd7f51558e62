//! The frame of a page: its metadata, the header and the table of contents.

use crate::pages::{Page, lesson_button};
use crate::prose::{anchor, symbols};
use crate::{Site, Topic, preview};
use kraftscope_scenes::svg::DEFS;
use kraftscope_words::{Lang, tr};
use maud::{DOCTYPE, Html, html};

/// The simulator's page, relative to an article.
pub(crate) const ROOT: &str = "../../";
/// Allows requests only to the site itself, and no inline script or style.
const POLICY: &str =
    "default-src 'self'; font-src data:; object-src 'none'; base-uri 'none'; form-action 'none'";
/// The sections of the simulator's page, as its links name them.
const SECTIONS: [&str; 4] = ["learn", "practice", "sandbox", "teach"];

/// The page as an HTML document.
pub(crate) fn write(site: &Site<'_>, page: &Page) -> Html {
    let lang = page.body.lang;
    html! {
        (DOCTYPE)
        html lang=(lang.tag()) {
            head { (metadata(site, page)) (link_preview(site, page)) }
            body {
                (header(page))
                svg.hidden-words aria-hidden="true" { (Html::from_already_escaped_const(DEFS)) (symbols()) }
                main {
                    (contents(page))
                    article {
                        p.crumbs { (breadcrumbs(page.topic, lang)) }
                        h1 { (page.title) }
                        (page.body)
                    }
                }
            }
        }
    }
}

fn metadata(site: &Site<'_>, page: &Page) -> Html {
    html! {
        meta charset="utf-8";
        meta http-equiv="Content-Security-Policy" content=(POLICY);
        meta name="viewport" content="width=device-width, initial-scale=1";
        title { (page.title) " | kraftscope" }
        meta name="description" content=(page.description);
        link rel="icon" href="../icon.svg";
        link rel="stylesheet" href="../style.css";
        script type="module" src="../article.js" {}
        // Search engines accept only absolute URLs in these tags.
        @if site.address.is_some() {
            @for lang in Lang::WRITTEN {
                link rel="alternate" hreflang=(lang.tag()) href=(site.url(page.topic, lang));
            }
            link rel="alternate" hreflang="x-default" href=(site.url(page.topic, Lang::English));
            link rel="canonical" href=(site.url(page.topic, page.body.lang));
        }
    }
}

/// The tags that a chat or a social network reads.
fn link_preview(site: &Site<'_>, page: &Page) -> Html {
    html! {
        @if site.has_previews {
            meta name="twitter:card" content="summary_large_image";
        }
        meta property="og:type" content="article";
        meta property="og:site_name" content="kraftscope";
        meta property="og:title" content=(page.title);
        meta property="og:description" content=(page.description);
        @if site.address.is_some() {
            meta property="og:url" content=(site.url(page.topic, page.body.lang));
        }
        @if site.has_previews {
            meta property="og:image" content={ (site.root()) "articles/previews/" (page.topic.name()) ".png" };
            meta property="og:image:width" content=(preview::WIDTH);
            meta property="og:image:height" content=(preview::HEIGHT);
        }
    }
}

fn header(page: &Page) -> Html {
    let lang = page.body.lang;
    let pause = tr(lang, "article.pause");
    html! {
        header.header {
            a.brand href=(simulator_url("home", lang)) { span.brand-mark {} span.brand-name { "kraftscope" } }
            nav.nav aria-label=(tr(lang, "nav.label")) {
                @for name in SECTIONS {
                    a.nav-link href=(simulator_url(name, lang)) aria-current=[(name == "learn").then_some("true")] {
                        (tr(lang, &format!("nav.{name}")))
                    }
                }
            }
            span.header-title {}
            @if !page.body.figures.is_empty() {
                button.button.quiet.pause aria-pressed="false" aria-label=(pause) title=(pause) {
                    svg viewBox="0 0 16 16" { path d="M3.5 3h3v10h-3zM9.5 3h3v10h-3z" {} }
                }
            }
            @for other in Lang::WRITTEN {
                @if other != lang { (translation(page.topic, other)) }
            }
        }
    }
}

/// A link to the simulator's page. `place` is the start of its fragment, such as `lesson=04-isr`.
pub(crate) fn simulator_url(place: &str, lang: Lang) -> String {
    format!("{ROOT}#{place}&lang={}", lang.tag())
}

fn translation(topic: Topic, lang: Lang) -> Html {
    let tag = lang.tag();
    let url = format!("../{tag}/{}.html", topic.name());
    html! { a.button.quiet lang=(tag) hreflang=(tag) href=(url) { (lang.own_name()) } }
}

fn contents(page: &Page) -> Html {
    html! {
        nav.contents aria-labelledby="contents" {
            p id="contents" { (tr(page.body.lang, "article.contents")) }
            ol {
                @for heading in &page.body.headings {
                    li { a href={ "#" (heading.anchor) } { (heading.text) } }
                }
            }
            (lesson_button(page.topic, page.body.lang))
        }
    }
}

fn breadcrumbs(topic: Topic, lang: Lang) -> Html {
    html! {
        @if let Some(key) = topic.section() {
            a href="index.html" { (tr(lang, "article.all")) }
            " › "
            a href={ "index.html#" (anchor(&tr(Lang::English, &key))) } { (tr(lang, &key)) }
        }
    }
}
