//! Keeps the page's URL and the browser history in sync with the model.
//!
//! The URL names the displayed page, lesson card, challenge or claim, or else contains the user's own run. Each of these gets
//! a history entry, so the back button goes to the previous card, and from the first card to the user's suspended run.
//! The model's shelf knows what each entry showed when it was left.

use crate::activities::open::{Open, OpenMsg};
use crate::activities::restore::RestoreMsg;
use crate::address::{Address, MAX_FRAGMENT_LEN, Page, Place};
use crate::model::shelf::EntryKind;
use crate::model::{LinkMsg, Model, Msg};
use crate::platform::history;
use crate::storage;
use std::cell::{Cell, RefCell};

/// The storage key for the last fragments that this tab wrote. Its stored state is at least as recent as they are. A
/// reload may land on the second-to-last fragment if it was requested while the page was writing a new one.
const KNOWN_FRAGMENTS: &str = "left";

/// Tracks the target that was last written to the URL.
#[derive(Debug, Default)]
pub(crate) struct Router {
    current_place: RefCell<Option<Place>>,
    /// The kind of the current history entry.
    kind: Cell<EntryKind>,
    /// The next target to open was reached through a link or the back button, so it already has a history entry.
    has_history_entry: Cell<bool>,
    /// The fragment that the page last wrote or handled.
    last_fragment: RefCell<String>,
    /// The model is waiting for a download.
    is_loading: Cell<bool>,
    /// The URL lacks the latest words of a search. Writing it for each key is slow, and browsers limit the rate.
    is_behind: Cell<bool>,
}

/// Whether this tab's stored state is at least as recent as this fragment.
pub(crate) fn is_known(fragment: &str) -> bool {
    storage::load(KNOWN_FRAGMENTS).is_some_and(|left| left.split(' ').any(|known| known == fragment))
}

/// Records that the page shows the run in its URL.
pub(crate) fn arrive(fragment: &str, model: &Model) {
    history::replace(fragment, &EntryKind::OwnRun(model.own_stage().run_id).mark());
}

/// The message that shows the current history entry.
pub(crate) fn entry_message() -> Msg {
    let fragment = history::fragment();
    let Some(mark) = history::mark() else { return message(&fragment).unwrap_or_else(|| Place::Home.open()) };
    let link = Address::read(&fragment).and_then(Result::ok);
    RestoreMsg::Entry(EntryKind::of_mark(&mark), link.map(Box::new)).into()
}

/// The message that a URL fragment requests.
pub(crate) fn message(fragment: &str) -> Option<Msg> {
    Some(match Address::read(fragment)? {
        Ok(address) => OpenMsg::Link(Box::new(address)).into(),
        Err(why) => LinkMsg::Lost(why).into(),
    })
}

impl Router {
    /// A router for a page that has just handled the fragment in its URL.
    pub(crate) fn at_start(model: &Model) -> Router {
        let kind = Cell::new(EntryKind::OwnRun(model.own_stage().run_id));
        Router { last_fragment: RefCell::new(history::fragment()), kind, ..Router::default() }
    }

    /// Records that the page starts at a link's target instead of the user's own run.
    pub(crate) fn begin(&self) {
        self.has_history_entry.set(true);
    }

    /// Records whether the model is waiting for a download. A link stays in the URL until its target has loaded.
    pub(crate) fn set_loading(&self, is_loading: bool) {
        self.is_loading.set(is_loading);
    }

    /// Handles a change of the URL by the user, and returns the message to dispatch.
    pub(crate) fn follow(&self) -> Msg {
        self.has_history_entry.set(true);
        self.is_behind.set(false);
        self.last_fragment.replace(history::fragment());
        entry_message()
    }

    /// Whether Back or Forward has led to another entry with the same URL, such as from a class to its plan. The browser
    /// then reports no change of the URL.
    pub(crate) fn has_same_url(&self) -> bool {
        is_written_by_page() && *self.last_fragment.borrow() == history::fragment()
    }

    /// Writes the page's current target to the URL if it has changed.
    pub(crate) fn turn(&self, model: &Model) {
        // The entry is for the target that is still downloading, and not for what is shown meanwhile.
        if model.assets.is_waiting() && self.has_history_entry.get() {
            return;
        }
        let place = model.place();
        let has_history_entry = self.has_history_entry.replace(false);
        let kind = model.entry_kind();
        // The plan's editor keeps the entry of a class that has ended, so starting it again adds no other.
        let is_same_kind = kind == self.kind.get() || kind == EntryKind::Place;
        if !has_history_entry && *self.current_place.borrow() == place && is_same_kind {
            return;
        }
        let is_search = |place: Option<&Place>| matches!(place, Some(Place::Page(Page::Search(_))));
        if !has_history_entry && is_search(place.as_ref()) && is_search(self.current_place.borrow().as_ref())
        {
            self.current_place.replace(place);
            self.is_behind.set(true);
            return;
        }
        self.catch_up();
        self.kind.set(kind);
        let (fragment, mark) = self.entry(place.as_ref(), || model.text(), model.view_name());
        let previous = self.current_place.replace(place);
        // The edits of a drawing or a plan share one history entry, so that Back leaves its screen.
        let is_edit = matches!(
            (previous, &model.page),
            (Some(Place::Page(Page::Whiteboard(_))), Some(Page::Whiteboard(_)))
                | (Some(Place::Page(Page::Plan(_))), Some(Page::Plan(_)))
        );
        if has_history_entry || is_edit {
            history::replace(&fragment, &mark);
        } else {
            history::push(&fragment, &mark);
        }
        self.last_fragment.replace(history::fragment());
        know(&fragment);
    }

    /// Whether the words of a search are waiting for [`Router::catch_up`].
    pub(crate) fn is_behind(&self) -> bool {
        self.is_behind.get()
    }

    /// Writes those words to the URL.
    pub(crate) fn catch_up(&self) {
        if self.is_behind.take() {
            self.keep("", None);
        }
    }

    /// Updates the URL with the run's current text and scene.
    pub(crate) fn keep(&self, text: &str, scene: Option<String>) {
        if self.is_loading.get() && self.has_history_entry.get() {
            return;
        }
        let before = history::fragment();
        // The browser changes the URL before it reports the change. Writing now would overwrite the entry that the user
        // is going to.
        if *self.last_fragment.borrow() != before {
            return;
        }
        // A link that the page rejected must be rejected again when it is opened, so it is not recorded as known.
        let is_rejected = !before.is_empty() && !is_written_by_page();
        let (fragment, mark) = self.entry(self.current_place.borrow().as_ref(), || text.to_owned(), scene);
        history::replace(&fragment, &mark);
        self.last_fragment.replace(history::fragment());
        storage::save(KNOWN_FRAGMENTS, &if is_rejected { fragment } else { format!("{before} {fragment}") });
    }

    /// The fragment and history tag for this target, or else for the user's own run.
    fn entry(
        &self,
        place: Option<&Place>,
        run: impl Fn() -> String,
        scene: Option<String>,
    ) -> (String, String) {
        let own = || Address { scene, ..Place::Run(run()).into() }.to_string();
        let fragment = place.map_or_else(own, ToString::to_string);
        (if fragment.len() <= MAX_FRAGMENT_LEN { fragment } else { String::new() }, self.kind.get().mark())
    }

    /// Handles the page unloading. It is too late to change the URL, so the URL is recorded as leading to the stored
    /// state. If this tab has no storage, the URL is the only state.
    pub(crate) fn leave(&self, is_kept: bool) {
        if !is_kept {
            storage::forget(KNOWN_FRAGMENTS);
        // A URL that the user typed and the page could not parse stays unknown.
        } else if is_written_by_page() {
            know(&history::fragment());
        }
    }
}

/// Whether the page, rather than the user, wrote the current URL.
pub(crate) fn is_written_by_page() -> bool {
    history::mark().is_some()
}

/// Records that this tab's stored state is at least as recent as this fragment.
fn know(fragment: &str) {
    if !is_known(fragment) {
        let known = storage::load(KNOWN_FRAGMENTS).unwrap_or_default();
        storage::save(KNOWN_FRAGMENTS, &format!("{known} {fragment}"));
    }
}
