//! The event channel: server-sent events to every open page, and messages posted back by pages.
use hyper::body::Bytes;
use std::sync::mpsc;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

/// The subscribed pages and the build number that a new subscriber receives.
#[derive(Debug)]
pub(crate) struct EventChannel {
    build: u64,
    pages: Vec<UnboundedSender<Bytes>>,
    program: Option<mpsc::Sender<String>>,
}

impl EventChannel {
    pub(crate) fn new() -> Self {
        // A restarted server must not report the same build number to an open page.
        let build = std::time::UNIX_EPOCH.elapsed().map_or(0, |since| since.as_secs()) * 1000;
        Self { build, pages: Vec::new(), program: None }
    }

    /// Subscribes a page and immediately sends it the current build number.
    pub(crate) fn join(&mut self) -> UnboundedReceiver<Bytes> {
        let (page, events) = unbounded_channel();
        // This cannot fail, because the receiver is still in scope.
        let _ = page.send(self.number());
        self.pages.push(page);
        events
    }

    pub(crate) fn next_build(&mut self) {
        self.build += 1;
        self.send(self.number());
    }

    pub(crate) fn broadcast(&mut self, text: &str) {
        self.send(event(Some("told"), text));
    }

    pub(crate) fn hear(&mut self) -> mpsc::Receiver<String> {
        let (program, said) = mpsc::channel();
        self.program = Some(program);
        said
    }

    /// Forwards a page's message to the application. Returns `false` if there is no receiver.
    pub(crate) fn forward(&self, text: String) -> bool {
        self.program.as_ref().is_some_and(|program| program.send(text).is_ok())
    }

    fn number(&self) -> Bytes {
        event(None, &self.build.to_string())
    }

    /// Sends an event to every page and drops the pages that have closed.
    fn send(&mut self, event: Bytes) {
        self.pages.retain(|page| page.send(event.clone()).is_ok());
    }
}

/// Encodes a server-sent event. Every line gets a `data:` prefix, so that a line break cannot end the event early.
fn event(name: Option<&str>, text: &str) -> Bytes {
    let mut event = name.map_or_else(String::new, |name| format!("event: {name}\n"));
    for line in text.split('\n') {
        event.push_str("data: ");
        event.push_str(line);
        event.push('\n');
    }
    event.push('\n');
    event.into()
}
