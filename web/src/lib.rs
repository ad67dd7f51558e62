//! kraftscope's web page.
//!
//! Start with [`model::Model`], which is the page's state, and [`store::Store`], which connects it to the browser. Then
//! read `run::playback`, `run::session` and `view::app`.
//!
//! ```
//! use kraftscope_web::i18n::Lang;
//! use kraftscope_web::model::{ActMsg, Model, Theme};
//!
//! let mut model = Model::opening(Lang::English, Theme::Auto);
//! model.update(ActMsg::Line("crash broker-1".into()).into());
//! assert!(model.text().contains("crash broker-1"));
//! ```
//!
//! The model, the [`run`] that it plays, the [`activities`] on the stage and the other [`screens`] are in
//! `kraftscope-logic`, which needs no browser.
//! The modules below are layers, and each may use only those declared before it; `cargo xtask tidy` checks this.
//! [`platform`] wraps browser APIs. [`store`] owns the model and the screens, runs the frame loop and performs the
//! effects of an update. [`view`] draws the page, and [`bridge`] connects all of it to JavaScript.

pub use kraftscope_logic::{
    activities, address, browser, counts, i18n, input, links, model, run, screens, storage, why,
};

pub mod platform;

pub mod widgets;

pub mod store;

pub mod view;

pub mod bridge;

#[cfg(test)]
mod model_tests;

use i18n::Lang;
use platform::{dom, history, keyboard, prerender, texts, welcome};
use std::rc::Rc;
use store::Store;

/// Starts the page once it has its translations. The first screen needs only those that the loader has fetched.
pub fn start() {
    browser::install(&platform::BROWSER);
    yew::set_custom_panic_hook(Box::new(platform::panic::on_panic));
    let lang = Lang::of_tag(&dom::language());
    let is_welcome = history::fragment().is_empty() && !storage::run::exists();
    if is_welcome && welcome::words().is_some_and(|words| i18n::learn_part(lang, &words).is_ok()) {
        return open(lang, None);
    }
    let learn = move |words: String| i18n::learn(lang, &words).map(|()| words);
    texts::fetch(&i18n::file(lang), false, move |words| match words.and_then(learn) {
        Ok(words) => open(lang, Some(words)),
        Err(why) => texts::give_up(&why),
    });
}

/// `words` is the whole language file, if it has loaded.
fn open(lang: Lang, words: Option<String>) {
    let store = Rc::new(Store::open(lang, words, bridge::export));
    bridge::install(&store);
    store.run(mount);
    store.fetch_words(false);
}

/// Mounts the page on the document's body.
fn mount(store: Rc<Store>) {
    yew::Renderer::<view::app::App>::with_props(view::app::AppProps { store }).render();
    // On a busy machine, Yew would let the browser paint an empty stage between the loader's picture and the scene.
    if welcome::playback().is_some() || prerender::shown_stage().is_some() {
        keyboard::catch_up();
    }
}
