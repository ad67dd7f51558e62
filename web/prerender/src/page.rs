//! Renders one place.

use futures::FutureExt;
use kraftscope_tutorials::{Chapter, TRACKS, Track};
use kraftscope_web::activities::open::OpenMsg;
use kraftscope_web::address::{Page as Screen, Place};
use kraftscope_web::model::TextMsg;
use kraftscope_web::model::coursework::glossary_file;
use kraftscope_web::platform::prerender;
use kraftscope_web::store::Store;
use kraftscope_web::view::app::{App, AppProps};
use kraftscope_words::Lang;
use serde::Serialize;
use std::collections::BTreeMap;
use std::rc::Rc;
use yew::LocalServerRenderer;

/// A lesson's stage on a laptop, in a lower window, on a tablet, and on a short and a tall phone.
const STAGES: [(f64, f64); 5] =
    [(956.0, 671.0), (1000.0, 560.0), (740.0, 560.0), (390.0, 316.0), (390.0, 470.0)];

/// The markup of a page for several sizes of its stage. What all sizes have in common is stored once.
#[derive(Debug, Serialize)]
pub(crate) struct Page {
    start: String,
    middles: Vec<((f64, f64), String)>,
    end: String,
    /// The text files that the page needs to show the same. The loader fetches them beside the module.
    texts: Vec<String>,
    /// In a lesson's first page, the path of each card by the path with its number.
    pub(crate) numbered: BTreeMap<String, String>,
}

impl Page {
    /// Without a browser, each thread has its own storage. A new one keeps other pages' progress out of this one.
    pub(crate) fn render(place: &Place, lang: Lang) -> Result<Page, String> {
        let page = std::thread::scope(|scope| scope.spawn(|| Page::render_here(place, lang)).join());
        page.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    }

    fn render_here(place: &Place, lang: Lang) -> Result<Page, String> {
        prerender::assume_stage(STAGES[0]);
        let texts = texts_of(place, lang);
        let store = open(place, lang, &texts)?;
        let mut variants = Vec::new();
        for stage in STAGES {
            prerender::assume_stage(stage);
            let renderer = LocalServerRenderer::<App>::with_props(AppProps { store: Rc::clone(&store) });
            let html =
                renderer.hydratable(false).render().now_or_never().ok_or("a component is suspended")?;
            // The loader repeats a click on the control that has this test id.
            variants.push(html.replace("data-testid=", "data-click="));
        }
        let start = common_length(&variants, |html| html.chars());
        let end = common_length(&variants, |html| html[start..].chars().rev());
        let middles = variants.iter().map(|html| html[start..html.len() - end].to_owned());
        let first = &variants[0];
        Ok(Page {
            start: first[..start].to_owned(),
            middles: STAGES.into_iter().zip(middles).collect(),
            end: first[first.len() - end..].to_owned(),
            texts,
            numbered: BTreeMap::new(),
        })
    }
}

fn texts_of(place: &Place, lang: Lang) -> Vec<String> {
    match place {
        Place::Lesson(name, _) => {
            Chapter::named(name).map(|it| it.file(lang)).into_iter().chain([glossary_file(lang)]).collect()
        }
        Place::Page(Screen::Learn(name)) => {
            let chapters = TRACKS.iter().filter(|track| track.name == name).flat_map(Track::chapters);
            chapters.map(|it| it.file(lang)).collect()
        }
        _ => Vec::new(),
    }
}

/// A new visitor's page at this place.
fn open(place: &Place, lang: Lang, texts: &[String]) -> Result<Rc<Store>, String> {
    let store = Rc::new(Store::open(
        lang,
        Some(read(&format!("picture/words/i18n/{}.json", lang.tag()))?),
        |_, _, _| (),
    ));
    for file in texts {
        store.dispatch(TextMsg::Loaded(file.clone(), read(&format!("tutorials/{file}"))?).into());
    }
    store.dispatch(OpenMsg::Link(Box::new(place.clone().into())).into());
    store.with(|model| model.work(|| true));
    // The course draws one lesson's picture in each frame.
    texts.iter().for_each(|_| store.frame(0.0));
    Ok(store)
}

fn read(path: &str) -> Result<String, String> {
    std::fs::read_to_string(format!("{}/../../{path}", env!("CARGO_MANIFEST_DIR")))
        .map_err(|error| format!("{path}: {error}"))
}

/// For how many bytes the `letters` of all texts agree.
fn common_length<'a, Letters: Iterator<Item = char>>(
    texts: &'a [String],
    letters: impl Fn(&'a str) -> Letters,
) -> usize {
    let shared = |text: &'a String| {
        let pairs = letters(&texts[0]).zip(letters(text));
        pairs.take_while(|(first, own)| first == own).map(|(first, _)| first.len_utf8()).sum()
    };
    texts.iter().map(shared).min().unwrap_or_default()
}
