//! Text assets that are loaded on demand: translations, lessons, claims and their runs.
//!
//! A message that needs a missing asset requests it ([`Effect::Fetch`]) and is dispatched again when the asset arrives.
//! Only the latest such message is kept. The page shows that it is loading while the loader retries a download. Only
//! the synchronous fetch of an API call can fail, and the page then offers to repeat the message.

use super::activity::Intent;
use super::saved::SavedPlace;
use super::{Context, Effect, Model, Msg, Notice};
use crate::model::ActivityMsg;
use crate::model::opening::OpenError;
use kraftscope_tutorials::drawing;
use std::rc::Rc;

/// The name under which a message waits for the histories of a lesson's drawings. They come from the worker.
const HISTORIES: &str = "histories";

/// The outcome of fetching an asset.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TextMsg {
    /// The file's name and contents.
    Loaded(String, String),
    /// This file could not be fetched.
    Lost(String),
    /// Let the screens request their files and the catalog again.
    Retry,
}

/// The assets loaded so far.
#[derive(Debug, Default)]
pub struct AssetCache {
    texts: Vec<(String, Rc<str>)>,
    /// The files being fetched.
    in_flight: Vec<String>,
    /// The files that could not be fetched.
    lost: Vec<String>,
    waiting: Option<Deferred>,
    /// A lesson with drawings that is yet to be sent to the worker.
    pub unsolved: Option<String>,
    /// The worker's result, while the deferred message is repeated.
    solved: Option<Result<String, String>>,
}

/// A deferred message and the files that it needs.
#[derive(Debug)]
struct Deferred {
    retry: Msg,
    files: Vec<String>,
}

impl AssetCache {
    /// The contents of this file, if it is loaded.
    pub fn text(&self, file: &str) -> Option<Rc<str>> {
        self.texts.iter().find(|(known, _)| known == file).map(|(_, text)| Rc::clone(text))
    }

    /// Requests a file without deferring a message. A file that could not be fetched waits for [`TextMsg::Retry`].
    pub fn request(&mut self, file: &str) -> Option<Effect> {
        let is_asked = self.in_flight.iter().chain(&self.lost).any(|known| known == file);
        (!is_asked && self.text(file).is_none()).then(|| {
            self.in_flight.push(file.to_owned());
            Effect::Fetch(file.to_owned())
        })
    }

    /// Whether this file could not be fetched.
    pub fn is_lost(&self, file: &str) -> bool {
        self.lost.iter().any(|lost| lost == file)
    }

    /// Whether a deferred message is waiting for a fetch in progress.
    pub fn is_waiting(&self) -> bool {
        self.waiting
            .as_ref()
            .is_some_and(|waiting| waiting.files.iter().any(|file| self.in_flight.contains(file)))
    }

    /// The frames that are restored when their texts arrive.
    pub(crate) fn awaited_place(&self) -> Option<&SavedPlace> {
        match &self.waiting.as_ref()?.retry {
            Msg::Activity(msg) if let Intent::Restore(place) = msg.intent() => Some(place),
            _ => None,
        }
    }

    fn put(&mut self, msg: TextMsg) {
        match msg {
            TextMsg::Loaded(file, text) => self.texts.push((file, text.into())),
            TextMsg::Lost(file) => self.lost.push(file),
            TextMsg::Retry => self.lost.clear(),
        }
    }

    /// Drops the deferred message.
    pub fn forget(&mut self) {
        self.waiting = None;
    }
}

impl Model {
    /// Repeats the message that waits for histories. Returns `None` if the user has gone elsewhere.
    pub fn receive_histories(&mut self, solved: Result<String, String>) -> Option<Vec<Effect>> {
        self.assets.in_flight.retain(|file| file != HISTORIES);
        let waiting = self.assets.waiting.take_if(|waiting| waiting.files == [HISTORIES])?;
        self.notice = None;
        self.assets.solved = Some(solved);
        let effects = self.update(waiting.retry);
        self.assets.solved = None;
        Some(effects)
    }

    pub(super) fn update_text(&mut self, msg: TextMsg) -> Vec<Effect> {
        let (TextMsg::Loaded(file, _) | TextMsg::Lost(file)) = &msg else {
            self.assets.put(msg);
            self.coursework.catalog.lang = None;
            return Vec::new();
        };
        self.assets.in_flight.retain(|in_flight| in_flight != file);
        let Some(waiting) = self.assets.waiting.take_if(|waiting| waiting.files.contains(file)) else {
            self.assets.put(msg);
            return Vec::new();
        };
        if let TextMsg::Lost(_) = msg {
            let lost = Notice::bad("notice.not-fetched", Vec::new());
            self.notify(lost.with_button("notice.try-again", waiting.retry.clone()));
            self.assets.waiting = Some(waiting);
            return Vec::new();
        }
        self.assets.put(msg);
        self.notice = None;
        self.update(waiting.retry)
    }
}

impl Context {
    /// Requests any of `files` that are missing and defers `retry` until they arrive. Returns `None` if all are loaded.
    pub fn fetch(&mut self, files: Vec<String>, retry: impl Into<Msg>) -> Option<Vec<Effect>> {
        if files.is_empty() {
            return None;
        }
        let assets = &mut self.assets;
        assets.forget();
        let missing: Vec<String> = files.into_iter().filter(|file| assets.text(file).is_none()).collect();
        if missing.is_empty() {
            return None;
        }
        let asked: Vec<String> =
            missing.iter().filter(|file| !assets.in_flight.contains(file)).cloned().collect();
        assets.in_flight.extend(asked.iter().cloned());
        assets.waiting = Some(Deferred { retry: retry.into(), files: missing });
        self.notify(Notice::good("notice.fetching", Vec::new()));
        Some(asked.into_iter().map(Effect::Fetch).collect())
    }

    /// The contents of this file. If it is not loaded yet, `retry` is deferred and the error holds the effects that
    /// fetch it.
    pub fn text_of(&mut self, file: String, retry: impl Into<Msg>) -> Result<Rc<str>, OpenError> {
        if let Some(fetches) = self.fetch(vec![file.clone()], retry) {
            return Err(OpenError::AssetsMissing(fetches));
        }
        Ok(self.assets.text(&file).unwrap_or_default())
    }

    /// A custom lesson with the histories of its drawings. If they have to be found, `retry` is deferred.
    pub fn with_histories(&mut self, text: &str, retry: impl Into<Msg>) -> Result<String, OpenError> {
        if !drawing::needs_histories(text) {
            return Ok(text.to_owned());
        }
        if let Some(solved) = self.assets.solved.clone() {
            return solved.map_err(OpenError::InvalidLesson);
        }
        self.fetch(vec![HISTORIES.to_owned()], retry);
        self.assets.unsolved = Some(text.to_owned());
        Err(OpenError::AssetsMissing(Vec::new()))
    }
}
