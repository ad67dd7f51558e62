//! Which scene is drawn, and for whom.

use crate::guess::{Guess, MarkStyle};
use crate::picture::Hit;
use crate::picture::layout::Viewport;
use kraftscope_core::beats::{Beat, Cargo, Pulse, Subject};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::note::Note;
use kraftscope_core::rule::Rule;
use kraftscope_core::time::Time;
use kraftscope_words::caption::{self, Caption};
use kraftscope_words::words::Words;
use kraftscope_words::{Sign, capital, has, t};

/// What the first screen hides. No lesson lists these in this order.
pub(crate) const PLAIN: [Sign; 7] = [
    Sign::Segments,
    Sign::Transactions,
    Sign::Readers,
    Sign::Elr,
    Sign::Epochs,
    Sign::Acks,
    Sign::MetadataLog,
];

/// Below this height in CSS pixels, a pane leaves out the controller and the consumers.
const BARE_BELOW: f64 = 420.0;

/// Which scene is drawn, and for whom.
#[derive(Clone, Copy, Debug)]
pub struct Stage<'a> {
    /// The language and the names of topics.
    pub words: Words<'a>,
    /// What the scene shows.
    pub subject: Subject,
    /// The available width and height in CSS pixels.
    pub room: (f64, f64),
    /// What a lesson has not introduced yet.
    pub hidden: &'a [Sign],
    /// What the scene needs to know about the page.
    pub viewer: Viewer<'a>,
    /// What a lesson's card adds to the scene.
    pub marks: Marks<'a>,
}

/// The number that records show below their values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum RecordLabel {
    /// `label epochs`: the leader epoch.
    Epoch,
    /// `label sequences`: an idempotent producer's sequence number.
    Sequence,
    /// `label log-ends`: no number on the records, but each replica's log end offset and own high watermark.
    LogEnds,
}

/// The marks of a lesson's card.
#[derive(Clone, Copy, Debug, Default)]
pub struct Marks<'a> {
    /// The number that is shown on each record.
    pub record_label: Option<RecordLabel>,
    /// The options of the card's question that are marked.
    pub guesses: &'a [Guess],
    /// How those options are drawn.
    pub style: MarkStyle,
}

/// The state of the page that shows a scene.
#[derive(Clone, Copy, Debug, Default)]
pub struct Viewer<'a> {
    /// The selection, which is kept on screen.
    pub selected: Option<Hit>,
    /// Whether to show high watermarks, timers and internal partitions.
    pub details: bool,
    /// Whether the run is paused, so that messages in flight can be labelled.
    pub is_paused: bool,
    /// The latest notable note, which the page explains between beats. Its partition is kept on screen while paused.
    pub note: Option<Note>,
    /// The latest replies to real clients.
    pub replies: &'a [Reply],
    /// The names that clients have instead of their numbers.
    pub applications: &'a [(NodeId, String)],
    /// The [`lag_history`](crate::lag_history) of the Group scene's group. Without it, the scene has no curve.
    pub lag: &'a [(Time, u64)],
    /// Whether the scene is one of several that are compared.
    pub is_pane: bool,
}

impl Viewer<'_> {
    /// A text with each client's number replaced by the name of its application.
    pub fn rename(&self, words: &Words<'_>, text: &str) -> String {
        let names = self.applications.iter().flat_map(|(client, name)| {
            let number = words.node(*client);
            [(capital(&number), name), (number, name)]
        });
        names.fold(text.to_owned(), |text, (number, name)| {
            let mut pieces = text.split(&number);
            let first = pieces.next().unwrap_or_default().to_owned();
            // `consumer 1` is not the start of `consumer 12`.
            pieces.fold(first, |done, rest| {
                done + if rest.starts_with(|c: char| c.is_ascii_digit()) { &number } else { name } + rest
            })
        })
    }
}

/// A real client's latest request and its outcome.
#[derive(Clone, Debug, PartialEq)]
pub struct Reply {
    /// The process that represents the client.
    pub client: NodeId,
    /// The request and its outcome in words.
    pub text: String,
    /// Whether the request failed.
    pub is_error: bool,
}

/// The caption of a beat in a scene that omits `hidden`. The page, screen readers, scripts and handouts all use it, so
/// their wording is identical.
pub fn caption(
    words: &Words<'_>,
    subject: Subject,
    hidden: &[Sign],
    rule: Option<Rule>,
    beat: &Beat,
) -> Caption {
    // The size of the stage does not affect a caption.
    let stage = Stage { hidden, ..Stage::new(*words, subject, (0.0, 0.0)) };
    caption::under_rule(words, beat, rule).unwrap_or_else(|| stage.caption(beat))
}

impl<'a> Stage<'a> {
    /// A stage that hides nothing and has no selection.
    pub fn new(words: Words<'a>, subject: Subject, size: (f64, f64)) -> Stage<'a> {
        Stage { words, subject, room: size, hidden: &[], viewer: Viewer::default(), marks: Marks::default() }
    }

    /// The caption of a beat. Unlike [`caption::of`], it does not mention what this stage hides.
    pub fn caption(&self, beat: &Beat) -> Caption {
        if self.is_plain()
            && let Some(caption) = caption::plain(&self.words, beat)
        {
            return caption;
        }
        let pulses = beat.pulses.iter().copied().filter(|pulse| self.shows_pulse(pulse)).collect();
        caption::of(&self.words, &Beat { pulses, ..caption::without_hidden(beat, self.hidden) })
    }

    /// Whether the lesson has introduced this kind of routine message.
    pub(crate) fn shows_pulse(&self, pulse: &Pulse) -> bool {
        let hides = |sign| self.hidden.contains(&sign);
        if self.is_raft_group() && pulse.is_raft_heartbeat() {
            return !hides(Sign::Votes);
        }
        let to_controller = matches!(pulse.to.kind(), NodeKind::Controller | NodeKind::ZooKeeper);
        let lacks_controller = matches!(self.subject, Subject::Partition(_)) && hides(Sign::Controller);
        pulse.cargo != Cargo::Heartbeat || !(hides(Sign::Sessions) || (to_controller && lacks_controller))
    }

    /// Whether it shows one partition's Raft group.
    pub(crate) fn is_raft_group(&self) -> bool {
        self.subject.is_raft_group(self.words.mode)
    }

    /// Whether this is the first screen, which has plain words instead of Kafka's terms.
    pub(crate) fn is_plain(&self) -> bool {
        self.hidden == PLAIN
    }

    /// Whether a timer is labelled with its setting, and a violation with its invariant.
    pub(crate) fn names_internals(&self) -> bool {
        !self.is_plain() && !self.hidden.contains(&Sign::Internals)
    }

    /// Whether this is a pane that has room for the replicas and the producers only.
    pub(crate) fn is_bare(&self) -> bool {
        self.viewer.is_pane && Viewport::of(self).is_narrow && self.room.1 < BARE_BELOW
    }

    /// Whether acknowledgements have been explained. The first lesson has neither them nor a controller.
    pub(crate) fn names_acknowledgements(&self) -> bool {
        let hides = |sign| self.hidden.contains(&sign);
        !(hides(Sign::Acks)
            && (self.subject == Subject::Logs || hides(Sign::Controller) || hides(Sign::Terms)))
    }

    /// The text under `scene.KEY`.
    pub(crate) fn text(&self, key: &str) -> String {
        self.fill(key, &[])
    }

    /// The same with a value for `{n}`.
    pub(crate) fn count(&self, key: &str, n: impl ToString) -> String {
        self.fill(key, &[("n", n.to_string())])
    }

    /// The same with these values.
    pub(crate) fn fill(&self, key: &str, args: &[(&str, String)]) -> String {
        let early = self.hidden.contains(&Sign::Terms).then(|| format!("scene.early.{key}"));
        let plain = self.is_plain().then(|| format!("welcome.scene.{key}")).or(early);
        let plain = plain.filter(|key| has(self.words.lang, key));
        t(self.words.lang, &plain.unwrap_or_else(|| ["scene.", key].concat()), args)
    }
}

impl Viewport {
    pub(crate) fn of(stage: &Stage<'_>) -> Viewport {
        Viewport::new(stage.room)
    }
}
