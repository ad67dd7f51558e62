//! The frame of a page: its metadata, the header and the table of contents.

use crate::pages::{Page, lesson_button};
use crate::prose::{anchor, symbols};
use crate::{Site, Topic, preview};
use kraftscope_scenes::svg::DEFS;
use kraftscope_tutorials::html_text;
use kraftscope_words::{Lang, tr};

/// The simulator's page, relative to an article.
pub(crate) const ROOT: &str = "../../";
/// Allows requests only to the site itself, and no inline script or style.
const POLICY: &str =
    "default-src 'self'; font-src data:; object-src 'none'; base-uri 'none'; form-action 'none'";
/// The sections of the simulator's page, as its links name them.
const SECTIONS: [&str; 4] = ["learn", "practice", "sandbox", "teach"];

/// A text of the language file, as HTML.
pub(crate) fn text(lang: Lang, key: &str) -> String {
    html_text(&tr(lang, key))
}

/// The page as an HTML document.
pub(crate) fn write(site: &Site<'_>, page: &Page) -> String {
    let (lang, title) = (page.body.lang, html_text(&page.title));
    let crumbs = page.topic.section().map(|key| {
        let (all, section) = (text(lang, "article.all"), anchor(&tr(Lang::English, &key)));
        format!(
            "<a href=\"index.html\">{all}</a> › <a href=\"index.html#{section}\">{}</a>",
            text(lang, &key)
        )
    });
    let contents: String = page
        .body
        .headings
        .iter()
        .map(|(id, html)| format!("<li><a href=\"#{id}\">{html}</a></li>"))
        .collect();
    format!(
        "<!doctype html>\n<html lang=\"{}\">\n<head>\n{}</head>\n<body>\n{}\
         <svg class=\"hidden-words\" aria-hidden=\"true\">{DEFS}{}</svg>\n\
         <main>\n<nav class=\"contents\" aria-labelledby=\"contents\"><p id=\"contents\">{}</p><ol>{contents}</ol>{}</nav>\n\
         <article>\n<p class=\"crumbs\">{}</p>\n<h1>{title}</h1>\n{}</article>\n</main>\n</body>\n</html>\n",
        lang.tag(),
        head(site, page),
        header(page),
        symbols(),
        text(lang, "article.contents"),
        lesson_button(page.topic, lang),
        crumbs.unwrap_or_default(),
        page.body.html,
    )
}

fn head(site: &Site<'_>, page: &Page) -> String {
    let (lang, title, description) = (page.body.lang, html_text(&page.title), html_text(&page.description));
    let mut tags = vec![
        "<meta charset=\"utf-8\">".to_owned(),
        format!("<meta http-equiv=\"Content-Security-Policy\" content=\"{POLICY}\">"),
        "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">".to_owned(),
        format!("<title>{title} | kraftscope</title>"),
        format!("<meta name=\"description\" content=\"{description}\">"),
        "<link rel=\"icon\" href=\"../icon.svg\">".to_owned(),
        "<link rel=\"stylesheet\" href=\"../style.css\">".to_owned(),
        "<script type=\"module\" src=\"../article.js\"></script>".to_owned(),
    ];
    let mut properties = vec![
        ("type", "article".to_owned()),
        ("site_name", "kraftscope".to_owned()),
        ("title", title),
        ("description", description),
    ];
    // Search engines accept only absolute URLs in these tags.
    if site.address.is_some() {
        let alternates =
            Lang::WRITTEN.map(|it| (it.tag(), it)).into_iter().chain([("x-default", Lang::English)]);
        tags.extend(alternates.map(|(tag, lang)| {
            format!("<link rel=\"alternate\" hreflang=\"{tag}\" href=\"{}\">", site.url(page.topic, lang))
        }));
        tags.push(format!("<link rel=\"canonical\" href=\"{}\">", site.url(page.topic, lang)));
        properties.push(("url", site.url(page.topic, lang)));
    }
    if site.has_previews {
        tags.push("<meta name=\"twitter:card\" content=\"summary_large_image\">".to_owned());
        properties.extend([
            ("image", format!("{}articles/previews/{}.png", site.root(), page.topic.name())),
            ("image:width", preview::WIDTH.to_string()),
            ("image:height", preview::HEIGHT.to_string()),
        ]);
    }
    tags.extend(
        properties.iter().map(|(name, value)| format!("<meta property=\"og:{name}\" content=\"{value}\">")),
    );
    tags.join("\n") + "\n"
}

fn header(page: &Page) -> String {
    let (lang, tag) = (page.body.lang, page.body.lang.tag());
    let section = |name: &str| {
        let current = if name == SECTIONS[0] { " aria-current=\"true\"" } else { "" };
        let label = text(lang, &format!("nav.{name}"));
        format!("<a class=\"nav-link\" href=\"{ROOT}#{name}&amp;lang={tag}\"{current}>{label}</a>")
    };
    let translations: String =
        Lang::WRITTEN.into_iter().filter(|it| *it != lang).map(|it| translation(page.topic, it)).collect();
    let pause = format!(
        "<button class=\"button quiet pause\" aria-pressed=\"false\" aria-label=\"{0}\" title=\"{0}\">\
         <svg viewBox=\"0 0 16 16\"><path d=\"M3.5 3h3v10h-3zM9.5 3h3v10h-3z\"/></svg></button>",
        text(lang, "article.pause")
    );
    format!(
        "<header class=\"header\"><a class=\"brand\" href=\"{ROOT}#home&amp;lang={tag}\"><span class=\"brand-mark\"></span>\
         <span class=\"brand-name\">kraftscope</span></a><nav class=\"nav\" aria-label=\"{}\">{}</nav>\
         <span class=\"header-title\"></span>{}{translations}</header>\n",
        text(lang, "nav.label"),
        SECTIONS.map(section).concat(),
        if page.body.figures.is_empty() { "" } else { &pause },
    )
}

fn translation(topic: Topic, lang: Lang) -> String {
    let (tag, name) = (lang.tag(), topic.name());
    format!(
        "<a class=\"button quiet\" lang=\"{tag}\" hreflang=\"{tag}\" href=\"../{tag}/{name}.html\">{}</a>",
        lang.own_name()
    )
}
