//! Puts the open plan into the address and into storage, and hands it out as a link or a file.

use super::{Plans, link_to, memory, outline, shelf};
use crate::address::{MAX_FRAGMENT_LEN, Page, Place};
use crate::model::{Notice, PageMsg};
use crate::screens::{Command, Context, assign};
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::plan::Edits;

const FILE_NAME: &str = "kraftscope-plan.txt";

pub(super) fn fits_link(address: &str) -> bool {
    Page::Plan(address.to_owned()).to_string().len() <= MAX_FRAGMENT_LEN
}

/// The text of an edited plan, in the lowest format that can hold it.
pub(super) fn text_of(open: &OpenPlan, edits: &Edits) -> String {
    let mut annotations = open.annotations.clone();
    annotations.adapts_homework &= outline::adapted_items(open) != outline::built_in_task(open).items;
    edits.annotated_text(&annotations)
}

/// Keeps a plan that has come from a link or a file, unless the browser has a version of it.
pub(super) fn adopt(open: &OpenPlan, address: &str) {
    let name = shelf::name_of(open);
    if shelf::is_own(&name) && !shelf::plans().contains_key(&name) {
        shelf::store(name, address.to_owned());
    }
}

impl Plans {
    pub(super) fn save_edits(&mut self, cx: &mut Context<'_>) {
        let (Some(Ok(open)), Some((previous, _))) = (&mut self.open, &self.key) else { return };
        let edits = Edits::of(&open.plan);
        let is_outdated = shelf::plans().get(&shelf::name_of(open)).is_some_and(|stored| stored != previous);
        let is_own = edits.is_own() || open.annotations.has_text() || !fits_link(&edits.text());
        if is_outdated || (is_own && open.annotations.id.is_none()) {
            open.annotations.id = shelf::unused_id(&edits.plan);
        }
        let address = text_of(open, &edits);
        if open.annotations.id.is_some() {
            shelf::store(shelf::name_of(open), address.clone());
        } else {
            memory::save_address(&edits.plan, &address);
        }
        if cx.model.page == Some(Page::Plan(previous.clone())) {
            cx.send(PageMsg::Show(Page::Plan(address.clone())));
        }
        if is_outdated {
            cx.model.notify(Notice::good("plan.forked", Vec::new()));
        }
        self.has_unsaved_text = false;
        self.is_too_long = !fits_link(&address);
        self.key = Some((address, cx.model.lang));
        // The check was for the steps as they were.
        if self.checking.is_some() {
            self.check_topic(cx);
        }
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

    /// Returns to the built-in plan, or deletes the lecturer's own.
    pub(super) fn discard(&mut self, cx: &mut Context<'_>) {
        let Some((name, (address, _))) = self.opened().map(shelf::name_of).zip(self.key.clone()) else {
            return;
        };
        if !shelf::is_own(&name) {
            memory::save_address(&name, &name);
            return cx.send(PageMsg::Show(Page::Plan(name)));
        }
        let deleted = shelf::plans().remove(&name).unwrap_or(address);
        shelf::remove(name);
        self.key = None;
        self.open = None;
        cx.send(PageMsg::Show(Page::Teach));
        let undo = PageMsg::Show(Page::Plan(deleted));
        cx.model.notify(Notice::good("plan.deleted", Vec::new()).with_button("notice.undo", undo));
    }
}
