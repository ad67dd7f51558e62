//! Search: answers a question with passages, and finds exercises and commands.
//!
//! The same box is a dialog everywhere, and a part of *Learn*, where the address holds its words. Commands and script
//! lines work at once; the passages load when the box is first used, or in advance if a worker has to compute them.
//!
//! A passage opens as a generated lesson of one card.

mod answers;
mod commands;
mod label;
mod library;
mod material;
mod picture;
pub mod results;
#[cfg(test)]
mod tests;

use super::view_state::View;
use super::{Client, Command, Context};
use crate::address::Page;
use crate::i18n::Lang;
use crate::model::{Effect, Model, Msg, Overlay, PageMsg};
use kraftscope_messages::Response;
use kraftscope_messages::catalog::PassageRun;
use library::Loader;
use picture::Pictures;
use results::{Results, Row, Sources};
use serde::{Deserialize, Serialize};
use std::rc::Rc;

const PAGE_VIEW: &str = "page";
const DIALOG_VIEW: &str = "dialog";
/// A picture needs a simulation, so it waits for a pause between the keys.
const PICTURE_DELAY_MS: u32 = 300;

/// Messages for search.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchMsg {
    /// Load the texts ahead of the first question.
    Prepare,
    /// The box has this text.
    Type(String),
    /// Move the selection by this many rows.
    Move(isize),
    /// Open the selected row.
    Enter,
    /// Close the dialog, and send this message.
    Open(Msg),
    /// The keys have paused, so draw the answer's picture.
    Draw,
}

/// The state of search.
#[derive(Debug, Default)]
pub struct Search {
    loader: Loader,
    pub pictures: Pictures,
    pub page: Option<SearchBox>,
    pub dialog: Option<SearchBox>,
    is_typing: bool,
}

/// A box and its results.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SearchBox {
    pub text: String,
    /// The commands that were available when it opened.
    pub commands: Rc<[Row]>,
    /// The language of those commands. `None` until they are listed.
    pub lang: Option<Lang>,
    /// `None` while they are out of date.
    pub results: Option<Rc<Results>>,
    pub selected: Option<usize>,
    /// The row that is shown with its picture: a clear winner, or the passage that was selected last.
    pub expanded: Option<usize>,
    /// The selected and the expanded row after the user last moved. They return when the results are listed again.
    pub moved_to: Option<(usize, Option<usize>)>,
}

/// What the user has entered in a box.
#[derive(Default, PartialEq, Serialize, Deserialize)]
struct StoredBox {
    text: String,
    moved_to: Option<(usize, Option<usize>)>,
}

impl View for StoredBox {
    const KEY: &str = "view.search";
}

impl SearchBox {
    fn load(name: &str) -> SearchBox {
        let StoredBox { text, moved_to } = StoredBox::load_of(name);
        SearchBox { text, moved_to, ..SearchBox::default() }
    }

    fn save(&self, name: &str) {
        StoredBox { text: self.text.clone(), moved_to: self.moved_to }.store_of(name);
    }

    pub fn rows(&self) -> &[Row] {
        self.results.as_ref().map_or(&[], |results| &results.rows)
    }

    pub fn expanded_run(&self) -> Option<&PassageRun> {
        self.rows().get(self.expanded?)?.run.as_ref()
    }

    fn move_selection(&mut self, by: isize) {
        let next = self.selected.map_or(0, |row| row.saturating_add_signed(by));
        self.selected = self.rows().len().checked_sub(1).map(|last| next.min(last));
        if self.selected.is_some_and(|row| self.rows()[row].run.is_some()) {
            self.expanded = self.selected;
        }
        self.moved_to = self.selected.map(|row| (row, self.expanded));
    }

    fn set_text(&mut self, text: &str) {
        if self.text != text {
            text.clone_into(&mut self.text);
            self.results = None;
            self.selected = None;
            self.moved_to = None;
        }
    }
}

/// The id of the element that shows a row.
pub fn row_id(is_dialog: bool, index: usize) -> String {
    format!("{}-row-{index}", if is_dialog { "search-dialogue" } else { "search" })
}

impl Search {
    pub(super) fn update(&mut self, msg: SearchMsg, cx: &mut Context<'_>) {
        let is_dialog = self.dialog.is_some();
        match (msg, self.dialog.as_mut().or(self.page.as_mut())) {
            (SearchMsg::Prepare, _) => self.loader.request(cx),
            (SearchMsg::Type(text), Some(open)) if is_dialog => {
                open.set_text(&text);
                open.save(DIALOG_VIEW);
            }
            (SearchMsg::Type(text), _) => {
                if matches!(cx.model.page, Some(Page::Learn(_) | Page::Search(_))) {
                    cx.model.page = Some(Page::search(&text));
                    cx.perform(vec![Effect::Save]);
                }
            }
            (SearchMsg::Move(by), Some(open)) => {
                open.move_selection(by);
                open.save(if is_dialog { DIALOG_VIEW } else { PAGE_VIEW });
                cx.run(Command::Reveal(row_id(is_dialog, open.selected.unwrap_or_default())));
                self.delay_picture(cx);
            }
            (SearchMsg::Enter, Some(open)) => {
                if let Some(row) = open.selected.and_then(|index| open.rows().get(index)) {
                    cx.forward(SearchMsg::Open(row.msg()));
                }
            }
            (SearchMsg::Move(_) | SearchMsg::Enter, None) => {}
            (SearchMsg::Open(msg), _) => {
                if is_dialog {
                    cx.send(PageMsg::Close);
                }
                cx.forward(msg);
            }
            (SearchMsg::Draw, _) => self.is_typing = false,
        }
    }

    pub(super) fn receive(&mut self, response: Response, cx: &mut Context<'_>) {
        self.loader.receive(response);
        cx.cancel(Client::Passages);
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        self.follow(cx.model);
        if self.page.is_none() && self.dialog.is_none() {
            // Indexing would drop frames of a run, so it waits for the page with the box.
            if self.loader.is_requested() && matches!(cx.model.page, Some(Page::Learn(_))) {
                self.loader.sync(cx);
            }
            return self.loader.forget_failure();
        }
        if self.loader.sync(cx) {
            for open in self.page.iter_mut().chain(&mut self.dialog) {
                open.results = None;
            }
        }
        if self.search(cx.model) {
            self.delay_picture(cx);
        }
        let answer = self.dialog.iter().chain(&self.page).find_map(SearchBox::expanded_run);
        if !self.is_typing
            && let Some(run) = answer
        {
            self.pictures.draw(run, cx);
        }
    }

    /// Opens and closes the boxes as the model does.
    fn follow(&mut self, model: &Model) {
        match &model.page {
            Some(Page::Search(text)) => {
                let open = self.page.get_or_insert_with(|| SearchBox::load(PAGE_VIEW));
                if open.text != *text {
                    open.set_text(text);
                    open.save(PAGE_VIEW);
                }
            }
            _ => self.page = None,
        }
        if model.overlay == Some(Overlay::Search) {
            self.dialog.get_or_insert_with(|| SearchBox::load(DIALOG_VIEW));
        } else if self.dialog.take().is_some() {
            SearchBox::default().save(DIALOG_VIEW);
        }
    }

    /// Updates the results that are out of date. Returns whether there were any.
    fn search(&mut self, model: &Model) -> bool {
        let mut has_searched = false;
        for (open, is_dialog) in [(&mut self.page, false), (&mut self.dialog, true)] {
            let Some(open) = open.as_mut().filter(|open| open.results.is_none()) else { continue };
            if open.lang != Some(model.lang) {
                open.lang = Some(model.lang);
                open.commands = commands::all(model).into();
            }
            let sources = Sources { model, loader: &self.loader, commands: &open.commands, is_dialog };
            let results = sources.search(&open.text);
            // On the page, the Enter that ends a question leaves its answer in view.
            let opens_first = results.rows.first().is_some_and(|first| is_dialog || first.place().is_none());
            open.selected = opens_first.then_some(0);
            open.expanded = results.answer;
            if let Some((row, expanded)) = open.moved_to.filter(|(row, _)| *row < results.rows.len()) {
                open.selected = Some(row);
                open.expanded = expanded;
            }
            open.results = Some(Rc::new(results));
            has_searched = true;
        }
        has_searched
    }

    fn delay_picture(&mut self, cx: &mut Context<'_>) {
        self.is_typing = true;
        cx.run(Command::Debounce(PICTURE_DELAY_MS, SearchMsg::Draw.into()));
    }
}
