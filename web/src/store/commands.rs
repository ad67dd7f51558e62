//! Performs the screens' commands and the model's effects in the browser.

use super::startup::save_preferences;
use super::{MAX_SAVE_DELAY_MS, Store};
use crate::activities::challenge::task::TaskMsg;
use crate::browser::clock;
use crate::links;
use crate::model::{Effect, Overlay, PageMsg, TextMsg};
use crate::platform::{clipboard, dom, field, files, focus, keyboard, later, live, texts};
use crate::screens::clients::Signal;
use crate::screens::export::ExportMsg;
use crate::screens::files::FilesMsg;
use crate::screens::{Command, Input};
use gloo_timers::callback::Timeout;
use std::rc::Rc;
use wasm_bindgen::JsValue;

/// How long after the last key the words of a search are saved.
const TYPING_PAUSE_MS: f64 = 200.0;

impl Store {
    /// Updates the model and the screens. Returns whether they had anything to do.
    pub(super) fn feed(self: &Rc<Self>, input: Input) -> bool {
        let takes_focus = || self.model().overlay.is_some() || self.model().message_card().is_some();
        let took_focus = takes_focus();
        let commands = self.screens.borrow_mut().update(&mut self.model.borrow_mut(), input);
        self.router.set_loading(self.model().assets.is_waiting());
        match (took_focus, takes_focus()) {
            (false, true) => focus::remember(),
            (true, false) => keyboard::after_render(focus::restore),
            _ => {}
        }
        let is_changed = !commands.is_empty();
        for command in commands {
            self.execute(command);
        }
        is_changed
    }

    /// Opens an array of files that the user chose or dropped on the page.
    pub(crate) fn open_files(self: &Rc<Self>, chosen: &JsValue) {
        let store = Rc::clone(self);
        files::read(chosen, move |read| store.dispatch(FilesMsg::Read(read).into()));
    }

    fn execute(self: &Rc<Self>, command: Command) {
        let store = Rc::clone(self);
        match command {
            Command::Effect(effect) => self.perform(effect),
            Command::Ask(client, request) => self.ask(client, &request),
            Command::Stop(client) => drop(self.stop_worker(client)),
            Command::After(millis, msg) => drop(Timeout::new(millis, move || store.dispatch(msg)).forget()),
            Command::Debounce(millis, msg) => {
                self.debounce_timer.replace(Some(Timeout::new(millis, move || store.dispatch(msg))));
            }
            Command::Render => {}
            Command::Focus(id) => keyboard::after_render(move || dom::focus(&id)),
            Command::Select(id, from, to) => keyboard::after_render(move || field::select(id, from, to)),
            Command::Scroll(id, to_end) => keyboard::after_render(move || dom::scroll(id, to_end)),
            Command::Reveal(id) => keyboard::after_render(move || dom::reveal(&id)),
            Command::Download(name, bytes) => files::download(&name, &bytes),
            Command::Announce(name, detail) => dom::announce(name, &detail),
            Command::Draw(format, html) => (self.export)(self, format, &html),
            Command::Print => keyboard::after_render(dom::print),
            Command::FetchPage => later::call("scorm/package.page", &JsValue::NULL, move |page| {
                store.dispatch(ExportMsg::Page(page.ok().and_then(|page| page.as_string())).into());
            }),
            Command::ReportToCourse(report) => dom::announce("kraftscope-course", &report.json()),
            Command::Subscribe => live::subscribe(move |signal| store.dispatch(signal.into())),
            Command::Post(text) => live::post(&text, move || store.dispatch(Signal::Unreachable.into())),
        }
    }

    fn copy(self: &Rc<Self>, text: String) {
        let store = Rc::clone(self);
        clipboard::copy(text.clone(), move |is_copied| {
            store.dispatch(PageMsg::Copied(text.clone(), is_copied).into())
        });
    }

    fn perform(self: &Rc<Self>, effect: Effect) {
        match effect {
            Effect::ApplyAppearance => {
                self.apply_appearance();
                save_preferences(&self.model.borrow());
            }
            Effect::Save => {
                self.is_save_deferred.set(true);
                self.has_unsaved_changes.set(true);
                self.next_save_time
                    .set(self.next_save_time.get().min(self.frame_time.get() + MAX_SAVE_DELAY_MS));
                self.router.turn(&self.model.borrow());
                if self.router.is_behind() {
                    self.next_save_time.set(clock() + TYPING_PAUSE_MS);
                }
            }
            Effect::Copy(text) => self.copy(text),
            Effect::Download(name, text) => files::download(&name, text.as_bytes()),
            Effect::PickFile => {
                let store = Rc::clone(self);
                files::pick(move |chosen| store.open_files(&chosen));
            }
            Effect::Link(address) => {
                let link = links::public_link(&address.to_string());
                self.dispatch(PageMsg::Open(Overlay::Share(link.clone())).into());
                if let Some(link) = link {
                    self.copy(link);
                }
            }
            Effect::HandIn(answer) => {
                let link = links::link(&answer.to_string());
                self.dispatch(TaskMsg::Handed(link.clone()).into());
                self.copy(link);
            }
            Effect::Fetch(file) => {
                let store = Rc::clone(self);
                let name = file.clone();
                texts::fetch(&file, self.fetch_sync.get(), move |text| {
                    store.dispatch(
                        text.map_or(TextMsg::Lost(name.clone()), |text| TextMsg::Loaded(name, text)).into(),
                    );
                });
            }
            // A new card is read from its start.
            Effect::Focus(id @ (crate::model::why::CARD | crate::model::message::CARD_ID)) => {
                keyboard::after_render(move || {
                    dom::scroll(crate::model::why::COLUMN, false);
                    dom::focus(id);
                });
            }
            Effect::Focus(id) => keyboard::after_render(move || dom::focus(id)),
            Effect::ShowHeading => keyboard::after_render(|| {
                dom::focus(crate::browser::HEADING);
                dom::scroll("main", false);
            }),
            Effect::OpenNotes => self.open_notes(),
            Effect::CloseNotes => drop(self.speaker.take()),
            // The screens have taken it.
            Effect::Handover(_) | Effect::Progress(_) => {}
        }
    }
}
