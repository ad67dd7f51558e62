//! Turns the lessons, the claims, the glossary and the written articles into static web pages.
//!
//! ```
//! let files = kraftscope_articles::files_for("articles/en/claim-8.html").unwrap();
//! assert!(files["articles/en/claim-8.html"].contains("<h1>Are Kafka brokers stateless?</h1>"));
//! ```
//!
//! | File in `articles/` | Contents |
//! |---|---|
//! | `LANG/NAME.html` | A page with all its text, and a picture for each figure |
//! | `LANG/NAME.wide.bin`, `LANG/NAME.narrow.bin` | The last frame of each step of its figures and their variants |
//! | `LANG/NAME.N.wide.bin`, `LANG/NAME.N.narrow.bin` | The keyframes between the steps of its Nth figure and the next few |
//! | `previews/NAME.svg` | The link preview, which `cargo xtask dist` converts to PNG |
//!
//! The bundler adds the style sheet, the scripts and the twin's recordings. All links are relative, so the site works from any
//! folder.
//!
//! The simulator's first screen is a figure too until the simulator has loaded, so its keyframes are also written here.
//!
//! A `.bin` file is generated as JSON, and stored with gzip.
//!
//! `xtask` runs this crate as a program, and `kraftscope open` links it; both local servers generate a page when it
//! is requested. The scripts in `static/articles` are not Yew components, because a figure must step before any
//! WebAssembly has loaded. `index.html` has its links to the articles commented out, and the bundler enables them.

mod anchors;
mod body;
mod cards;
mod clips;
mod compact;
mod document;
mod draft;
mod figure;
mod keyframes;
mod pages;
mod parallel;
mod preview;
mod prose;
mod sequence;
mod strip;
mod welcome;

pub use compact::compact;
pub use draft::check_draft;
pub use pages::Topic;
pub use welcome::welcome_files;

use kraftscope_words::Lang;
use maud::{Html, html};
use std::collections::BTreeMap;
use strip::Layout;

/// Text files by their path from the site's root.
pub type Files = BTreeMap<String, String>;

/// How the articles are published.
#[derive(Clone, Copy, Debug, Default)]
pub struct Site<'a> {
    /// The public URL of the simulator's page. Canonical links and the sitemap need it.
    pub address: Option<&'a str>,
    /// Whether pages have a preview image.
    pub has_previews: bool,
    /// Whether `NAME.sources.json` lists what each figure was drawn from, so that its frames can be checked.
    pub has_sources: bool,
}

/// The file at this path and those that are generated with it, for a local server. It is empty if there is no such file.
///
/// # Errors
/// Fails if a text cannot be parsed or run.
pub fn files_for(path: &str) -> Result<Files, String> {
    let in_language = |lang| Some((lang, path.strip_prefix(&folder(lang))?.split('.').next()?));
    let Some((lang, name)) = Lang::WRITTEN.into_iter().find_map(in_language) else { return Ok(Files::new()) };
    match Topic::all().into_iter().find(|topic| topic.name() == name) {
        // Keyframes take longer than the page, so they wait until they are requested.
        Some(topic) => Site::default().files(topic, lang, |keyframes| keyframes == path),
        None => Ok(Files::new()),
    }
}

fn folder(lang: Lang) -> String {
    format!("articles/{}/", lang.tag())
}

impl Site<'_> {
    /// Every file, generated on all cores.
    ///
    /// # Errors
    /// Fails if a text cannot be parsed or run.
    pub fn all(&self) -> Result<Files, String> {
        self.all_pages(|_| true)
    }

    /// Every page, with only the wanted files of keyframes, which take most of the time.
    pub fn all_pages(&self, is_wanted: impl Fn(&str) -> bool + Sync) -> Result<Files, String> {
        let pages = Topic::all().into_iter().flat_map(|topic| Lang::WRITTEN.map(|lang| (topic, lang)));
        let mut files: Files = self.sitemap().into_iter().collect();
        for page in
            parallel::map(&pages.collect::<Vec<_>>(), |&(topic, lang)| self.files(topic, lang, &is_wanted))
        {
            files.extend(page?);
        }
        Ok(files)
    }

    /// The same, with keyframes only if one of their files is wanted.
    fn files(&self, topic: Topic, lang: Lang, is_wanted: impl Fn(&str) -> bool) -> Result<Files, String> {
        let name = topic.name();
        let stem = folder(lang) + &name;
        let page = topic.page(lang).map_err(|error| format!("{stem}: {error}"))?;
        let html = compact::share_shapes(&document::write(self, &page).into_string());
        let mut files = Files::from([(format!("{stem}.html"), html)]);
        if !page.body.figures.is_empty() {
            let frames =
                |layout| (format!("{stem}.{layout}.bin"), figure::frames(&page.body.figures, layout));
            files.extend(Layout::ALL.map(frames));
        }
        if self.has_sources {
            files.insert(format!("{stem}.sources.json"), figure::sources(&page.body.figures));
        }
        let path = |number: usize, layout: Layout| format!("{stem}.{number}.{layout}.bin");
        let mut numbers = 1..=page.body.figures.len();
        if numbers.any(|number| Layout::ALL.into_iter().any(|layout| is_wanted(&path(number, layout)))) {
            let figures = Vec::from_iter(page.body.figures.iter().map(figure::Figure::keyframes));
            for layout in Layout::ALL {
                let own = Vec::from_iter(figures.iter().map(|both| both[layout as usize].as_str()));
                files.extend(keyframes::files(&own).map(|(number, json)| (path(number, layout), json)));
            }
        }
        if self.has_previews && lang == Lang::English {
            files.insert(format!("articles/previews/{name}.svg"), preview::draw(&page)?.into_string());
        }
        Ok(files)
    }

    /// The URL of the site's root as a page refers to it. It ends in a slash.
    fn root(&self) -> String {
        let root =
            |address: &str| format!("{}/", address.trim_end_matches("index.html").trim_end_matches('/'));
        self.address.map_or_else(|| document::ROOT.to_owned(), root)
    }

    fn url(&self, topic: Topic, lang: Lang) -> String {
        format!("{}{}{}.html", self.root(), folder(lang), topic.name())
    }

    fn sitemap(&self) -> Option<(String, String)> {
        let pages =
            Topic::all().into_iter().flat_map(|topic| Lang::WRITTEN.map(|lang| self.url(topic, lang)));
        let urls = [self.address?.to_owned()].into_iter().chain(pages);
        let sitemap = html! {
            (Html::from_already_escaped_const(r#"<?xml version="1.0" encoding="UTF-8"?>"#))
            urlset xmlns="http://www.sitemaps.org/schemas/sitemap/0.9" {
                @for address in urls { url { loc { (address) } } }
            }
        };
        Some(("sitemap.xml".into(), sitemap.into_string()))
    }
}
