//! The model, the screens and the real worker without a browser. Storage is per thread, so the next page finds it.

use super::{AppMsg, Client, Command, Input, Screens};
use crate::activities::open::OpenMsg;
use crate::address::Address;
use crate::i18n::Lang;
use crate::input::menu;
use crate::model::{Effect, Model, TextMsg, Theme};
use crate::run::select::Selection;
use kraftscope_messages::Envelope;
use kraftscope_worker::Worker;
use std::cell::Cell;
use std::collections::VecDeque;

#[expect(missing_debug_implementations, reason = "the worker has none")]
pub struct TestPage {
    pub model: Model,
    pub screens: Screens,
    /// The commands that need a browser.
    pub commands: Vec<Command>,
    worker: Worker,
}

impl TestPage {
    pub fn open(fragment: &str) -> TestPage {
        let mut page = TestPage::of(Model::opening(Lang::English, Theme::Auto), Screens::default());
        page.screens.records.load(&mut page.model);
        page.go(fragment);
        page
    }

    pub fn of(model: Model, screens: Screens) -> TestPage {
        TestPage { model, screens, commands: Vec::new(), worker: Worker::default() }
    }

    pub fn go(&mut self, link: &str) {
        let fragment = link.rsplit('#').next().unwrap_or_default();
        self.send(OpenMsg::Link(Box::new(
            Address::read(fragment).expect("a fragment").expect("a valid address"),
        )));
    }

    /// Dispatches a message, and completes every request, fetch, timer and job that follows from it.
    pub fn send(&mut self, msg: impl Into<AppMsg>) {
        self.feed(Input::Message(msg.into()));
    }

    pub fn feed(&mut self, input: Input) {
        self.feed_with(input, &|_, _| ());
    }

    /// Calls `follow` with each command that needs a browser.
    pub fn feed_with(&mut self, input: Input, follow: &dyn Fn(&Command, &Model)) {
        let mut inputs = VecDeque::from([input]);
        while let Some(input) = inputs.pop_front() {
            for command in self.screens.update(&mut self.model, input) {
                match command {
                    Command::Ask(client, request) => inputs.extend(self.work(client, &request.encode())),
                    Command::After(_, msg) | Command::Debounce(_, msg) => {
                        inputs.push_back(Input::Message(msg))
                    }
                    // The build writes this file.
                    Command::Effect(Effect::Fetch(file)) if file == "rules.txt" => {
                        inputs.push_back(Input::Message(TextMsg::Loaded(file, String::new()).into()));
                    }
                    Command::Effect(Effect::Fetch(file)) => {
                        let folder = if file.ends_with(".json") { "picture/words" } else { "tutorials" };
                        let path = format!("{}/../../{folder}/{file}", env!("CARGO_MANIFEST_DIR"));
                        let text = std::fs::read_to_string(path).expect("an asset");
                        inputs.push_back(Input::Message(TextMsg::Loaded(file, text).into()));
                    }
                    other => {
                        follow(&other, &self.model);
                        self.commands.push(other);
                    }
                }
            }
            self.model.work(|| true);
        }
    }

    fn work(&mut self, client: Client, request: &[u8]) -> Vec<Input> {
        let mut job = self.worker.accept(request);
        let now = Cell::new(0.0);
        // The search for a history reads the clock at every event, and would run out of time.
        let tick = if client == Client::Solve { 0.0 } else { 50.0 };
        let responses = std::iter::from_fn(|| job.advance(&|| now.replace(now.get() + tick)));
        responses
            .map(|it| Input::Response(client, Envelope::decode(&it.encode()).expect("a response")))
            .collect()
    }

    /// Starts all screens again from storage, around the same model.
    pub fn restart_screens(&mut self) {
        self.feed(Input::Leave);
        self.screens = Screens::default();
        self.feed(Input::Storage);
    }

    /// Chooses an item from the menu of `target`.
    pub fn choose(&mut self, target: Selection, name: &str) {
        let menu = menu::of(target, &self.model);
        self.send(menu.first.iter().chain(&menu.rest).find(|item| item.name == name).expect(name).msg());
    }

    /// Fails if the run does not reach the condition.
    pub fn run_until(&mut self, condition: &str) {
        assert_eq!(self.model.session.until(condition, 40_000), Ok(true), "{condition}");
    }

    /// The name and contents of the last file that was saved.
    pub fn download(&self) -> (&str, String) {
        let last = self.commands.iter().rev().find_map(|command| match command {
            Command::Download(name, bytes) => {
                Some((name.as_str(), String::from_utf8_lossy(bytes).into_owned()))
            }
            _ => None,
        });
        last.expect("a file was saved")
    }
}
