//! Puts the open plan into the address and into storage, and hands it out as a link or a file.

use super::shelf::Version;
use super::{Plans, link_to, outline, shelf};
use crate::address::{MAX_FRAGMENT_LEN, Page, Place};
use crate::model::{Effect, Notice, PageMsg};
use crate::screens::drafts::{DraftMsg, Kind, OpenDraft};
use crate::screens::{Command, Context, assign};
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::plan::Edits;

const FILE_NAME: &str = "kraftscope-plan.txt";

/// The length of a plan's link after its `#`.
pub(super) fn fragment_len(address: &str) -> usize {
    Page::Plan(address.to_owned()).to_string().len()
}

/// The text of an edited plan, in the lowest format that can hold it.
pub(super) fn text_of(open: &OpenPlan, edits: &Edits) -> String {
    let mut annotations = open.annotations.clone();
    annotations.adapts_homework &= outline::adapted_items(open) != outline::built_in_task(open).items;
    edits.annotated_text(&annotations)
}

/// Says that a plan was saved as a copy, if that is true. Otherwise the page warns that its storage is full.
fn report_copy(name: &str, key: &'static str, cx: &mut Context<'_>) {
    if shelf::is_stored(name) {
        cx.model.notify(Notice::good(key, Vec::new()));
    }
}

/// Stores an edit: on the shelf if the plan has a name there, and otherwise among the drafts.
fn keep(draft: &mut OpenDraft, own_name: Option<String>, address: &str, is_copy: bool) {
    let Some(name) = own_name else { return draft.edit(Kind::Plan, address.to_owned()) };
    shelf::store(name, address.to_owned(), is_copy);
    // The plan may have been a draft until this edit.
    draft.edit(Kind::Plan, String::new());
    draft.open(Kind::Plan, address.to_owned());
}

impl Plans {
    /// Chooses the text that this address opens, and puts it in the address. That happens in the update that opens the
    /// address, so both share a history entry.
    pub(super) fn resolve(&mut self, address: String, cx: &mut Context<'_>) -> String {
        // Only the first plan that opens after a reload can have an outdated URL.
        let is_outdated =
            self.memory.outdated_url.take().is_some_and(|url| url == address && self.key.is_none());
        let text = if is_outdated { self.memory.draft.text().to_owned() } else { address };
        let (text, is_new_copy) = Self::with_free_id(&text).unwrap_or((text, false));
        self.is_new_copy = is_new_copy;
        cx.model.page = Some(Page::Plan(text.clone()));
        text
    }

    /// The text with the id under which it replaces no other version, and whether that id is new. `None` if it has that id.
    fn with_free_id(text: &str) -> Option<(String, bool)> {
        let (edits, annotations) = Edits::read(text).ok()?;
        match shelf::version_of(&shelf::name(&edits.plan, annotations.id), text)? {
            Version::Known(id) if annotations.id == Some(id) => None,
            Version::Known(id) => Some((shelf::with_id(text, Some(id))?, false)),
            Version::Conflicting => Some((shelf::with_id(text, shelf::unused_id(&edits.plan))?, true)),
        }
    }

    /// Keeps a plan that has come from a link or a file, once it has proved to be valid.
    pub(super) fn adopt(&mut self, open: &OpenPlan, cx: &mut Context<'_>) {
        let is_copy = std::mem::take(&mut self.is_new_copy);
        let name = shelf::name_of(open);
        let Some((address, _)) = &self.key else { return };
        if !shelf::is_own(&name) || shelf::plans().contains_key(&name) {
            return;
        }
        shelf::store(name.clone(), address.clone(), is_copy);
        if is_copy {
            report_copy(&name, "plan.copied", cx);
        }
    }

    /// The stored version of the open plan, if that has been changed since the version that is shown.
    pub fn later_version(&self) -> Option<String> {
        let (address, _) = self.key.as_ref()?;
        shelf::other_version(&shelf::name_of(self.opened()?), address)
    }

    /// Whether the open plan is the lecturer's own, and the browser has not stored it.
    pub fn is_unstored(&self) -> bool {
        self.opened().map(shelf::name_of).is_some_and(|name| shelf::is_own(&name) && !shelf::is_stored(&name))
    }

    /// Whether the address does not fit in a link.
    pub const fn is_too_long(&self) -> bool {
        self.fragment_len > MAX_FRAGMENT_LEN
    }

    pub(super) fn save_edits(&mut self, cx: &mut Context<'_>) {
        self.store_edits(cx);
        cx.run(Command::Effect(Effect::Save));
    }

    /// Saves everywhere but in the browser's URL.
    fn store_edits(&mut self, cx: &mut Context<'_>) {
        let is_outdated = self.later_version().is_some();
        let (Some(Ok(open)), Some((previous, _))) = (&mut self.open, &self.key) else { return };
        let edits = Edits::of(&open.plan);
        let is_own =
            edits.is_own() || open.annotations.has_text() || fragment_len(&edits.text()) > MAX_FRAGMENT_LEN;
        if is_outdated || (is_own && open.annotations.id.is_none()) {
            open.annotations.id = shelf::unused_id(&edits.plan);
        }
        let address = text_of(open, &edits);
        let own_name = open.annotations.id.map(|_| shelf::name_of(open));
        keep(&mut self.memory.draft, own_name, &address, is_outdated);
        self.memory.fields.removal = None;
        if cx.model.page == Some(Page::Plan(previous.clone())) {
            cx.model.page = Some(Page::Plan(address.clone()));
        }
        if is_outdated {
            report_copy(&shelf::name_of(open), "plan.forked", cx);
        }
        self.has_unsaved_text = false;
        self.fragment_len = fragment_len(&address);
        self.key = Some((address, cx.model.lang));
        // The check was for the steps as they were.
        if self.checking.is_some() {
            self.check_topic(cx);
        }
    }

    /// Stores the latest keystrokes. A reload still has the previous address, so the tab records where that leads.
    pub(in crate::screens) fn leave(&mut self, cx: &mut Context<'_>) {
        if !self.has_unsaved_text {
            return;
        }
        let previous = self.latest_address();
        self.store_edits(cx);
        self.memory.outdated_url = Some(previous);
    }

    /// Ends a pause in typing. The page may have been left and shown again meanwhile.
    pub(super) fn update_url(&mut self, cx: &mut Context<'_>) {
        self.memory.outdated_url = None;
        cx.run(Command::Effect(Effect::Save));
    }

    pub(super) fn save_typed_text(&mut self, cx: &mut Context<'_>) {
        if self.has_unsaved_text {
            self.save_edits(cx);
        }
    }

    pub(super) fn copy_link(&self, is_homework: bool, cx: &mut Context<'_>) {
        let place = if is_homework { self.set_homework().map(Place::Task) } else { cx.model.place() };
        if let Some(place) = place {
            cx.copy(link_to(&place));
        }
    }

    /// The plan's homework, which *Check answers* knows from now on.
    pub(super) fn set_homework(&self) -> Option<String> {
        let task = outline::homework(self.opened()?)?.text();
        assign::remember(&task);
        Some(task)
    }

    pub(super) fn download(&self, cx: &mut Context<'_>) {
        if let Some(open) = self.opened() {
            cx.run(Command::Download(
                FILE_NAME.to_owned(),
                text_of(open, &Edits::of(&open.plan)).into_bytes(),
            ));
        }
    }

    pub(super) fn undo_removal(&mut self, cx: &mut Context<'_>) {
        let is_outdated = self.later_version().is_some();
        let (Some(removal), Some(Ok(open))) = (self.memory.fields.removal.take(), &self.open) else { return };
        // If another tab has changed the plan since, the result is a copy.
        let id = if is_outdated { shelf::unused_id(&open.plan.name) } else { open.annotations.id };
        let Some(address) = shelf::with_id(&removal.address, id) else { return };
        let own_name = id.map(|_| shelf::name(&open.plan.name, id));
        keep(&mut self.memory.draft, own_name, &address, is_outdated);
        cx.send(PageMsg::Show(Page::Plan(address)));
    }

    pub(super) fn update_drafts(&mut self, msg: DraftMsg, cx: &mut Context<'_>) {
        self.memory.draft.update(Kind::Plan, msg);
        cx.send(PageMsg::Show(Page::Plan(self.memory.draft.text().to_owned())));
    }

    /// Shows the list if Back has led to a deleted plan. Opening it would store it again, which is left to *Undo*.
    pub(super) fn skip_deleted(&self, cx: &mut Context<'_>) {
        if self.is_returning
            && let (Some(name), Some(Page::Plan(address))) = (&self.deleted, &cx.model.page)
            && let Ok((edits, annotations)) = Edits::read(address)
            && shelf::name(&edits.plan, annotations.id) == *name
            && !shelf::plans().contains_key(name)
        {
            cx.send(PageMsg::Show(Page::Teach));
        }
    }

    /// Returns to the built-in plan, or deletes the lecturer's own. A version that is not on the screen is not deleted.
    pub(super) fn discard(&mut self, cx: &mut Context<'_>) {
        if self.later_version().is_some() {
            return;
        }
        let Some((name, (address, _))) = self.opened().map(shelf::name_of).zip(self.key.clone()) else {
            return;
        };
        if !shelf::is_own(&name) {
            self.memory.draft.update(Kind::Plan, DraftMsg::Delete);
            return cx.send(PageMsg::Show(Page::Plan(name)));
        }
        let deleted = shelf::plans().remove(&name).unwrap_or(address);
        shelf::remove(name.clone());
        self.deleted = Some(name);
        self.memory.draft.open(Kind::Plan, String::new());
        self.key = None;
        self.open = None;
        cx.send(PageMsg::Show(Page::Teach));
        let undo = PageMsg::Show(Page::Plan(deleted));
        cx.model.notify(Notice::good("plan.deleted", Vec::new()).with_button("notice.undo", undo));
    }
}
