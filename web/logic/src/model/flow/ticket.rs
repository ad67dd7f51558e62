//! The caption of a cluster that runs continuously.

use crate::i18n::caption::{self, Caption, Phrase};
use crate::i18n::{Lang, story};
use crate::model::beats::plain;
use crate::model::{Model, experiment};
use crate::run::flow::Flow;
use crate::run::flow::ticker::Entry;
use crate::run::sending;
use kraftscope_core::account::Passage;
use kraftscope_core::beats::Subject;
use kraftscope_core::view::Health;
use kraftscope_scenes::welcome::narration;

/// The caption of a running cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct Ticket {
    /// The turning points before the latest one, while they are still being read.
    pub earlier: Vec<String>,
    /// The latest turning point, or else what is going on.
    pub caption: Caption,
    /// Whether `caption` is a turning point.
    pub is_news: bool,
}

impl Model {
    /// The caption, while the cluster runs continuously.
    pub fn ticket(&self) -> Option<Ticket> {
        if !self.flows() {
            return None;
        }
        let flow = self.running_flow();
        let entries = flow.into_iter().flat_map(|flow| flow.ticker.entries());
        let mut captions = Vec::from_iter(entries.filter_map(|entry| self.entry_caption(entry)));
        let latest = captions.pop();
        let told_line = if self.welcome { flow.and_then(|flow| flow.steady_line.clone()) } else { None };
        Some(Ticket {
            earlier: captions.iter().map(Caption::sentence).collect(),
            is_news: latest.is_some(),
            caption: latest.or(told_line).unwrap_or_else(|| self.steady_caption(flow)),
        })
    }

    pub(super) fn entry_caption(&self, entry: &Entry) -> Option<Caption> {
        match entry {
            Entry::Actions(_, actions) if self.has_plain_words() => {
                self.words(|words| narration::press(words, *actions.first()?))
            }
            Entry::Points(passage) if self.has_plain_words() => {
                self.words(|words| narration::news(words, passage))
            }
            Entry::Actions(time, actions) => Some(plain(self.action_sentence(*time, actions), String::new())),
            Entry::Points(passage) => {
                self.joined(self.words(|words| story::news(words, self.subject(), passage)))
            }
            Entry::Result(_, lang, report) => {
                (*lang == self.lang).then(|| experiment::result_caption(self, report))
            }
        }
    }

    /// What is going on while there is no news.
    pub(super) fn steady_caption(&self, flow: Option<&Flow>) -> Caption {
        if self.has_plain_words() {
            let quiet = Passage::default();
            let standing = flow.map_or(&quiet, |flow| &flow.standing);
            let meanwhile =
                || self.words(|words| narration::meanwhile(words, &self.session.view(), standing));
            return self.result_of_press().unwrap_or_else(meanwhile);
        }
        let obstacles =
            flow.map(|flow| self.words(|words| story::obstacles(words, self.subject(), &flow.standing)));
        obstacles.and_then(|sentences| self.joined(sentences)).unwrap_or_else(|| {
            let view = self.session.view();
            let servers =
                view.brokers.iter().map(|it| it.health).chain(view.controllers.iter().map(|it| it.health));
            let is_whole =
                servers.chain(view.zookeepers.iter().map(|it| it.health)).all(|it| it == Health::Up);
            let key = match self.subject() {
                _ if experiment::awaits_result(self) => "moment.settling",
                Subject::Quorum | Subject::Voters(_) | Subject::Metadata => "moment.routine",
                _ if self.waits_for_record() => "moment.quiet",
                _ if !sending::is_steady(&view) => "moment.routine",
                _ if is_whole && view.links.is_empty() => "moment.running",
                _ => "moment.running.impaired",
            };
            self.words(|words| caption::from_key(words, key, &[], &[]))
        })
    }

    /// The first screen's caption while it is paused between beats.
    pub(in crate::model) fn paused_welcome_caption(&self) -> Option<Caption> {
        let is_between_beats =
            self.has_plain_words() && self.has_continuous_pace() && self.reel.shot().is_none();
        is_between_beats.then(|| self.steady_caption(None))
    }

    /// These sentences as one caption, if there are any.
    fn joined(&self, sentences: Vec<Caption>) -> Option<Caption> {
        sentences.into_iter().reduce(|mut all, next| {
            if self.lang != Lang::Chinese {
                all.phrases.push(Phrase { text: " ".to_owned(), strong: false, node: None });
            }
            all.phrases.extend(next.phrases);
            all
        })
    }
}
