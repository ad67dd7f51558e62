//! The caption of a beat: one sentence on what happened, and one on why.
//!
//! The texts are `beat.NAME` and `beat.NAME.why` in the language files; a key that ends in the name of a mode overrides
//! the general key in that mode, and one that ends in `lab-NAME` overrides it under a student's rule. A phrase between
//! asterisks is emphasised.

mod action_group;
mod election;
mod faults;
mod harm;
mod idle;
mod lesson;
mod machines;
mod metadata;
mod notes;
mod partition;
mod pending;
mod records;
mod sites;
mod split;
#[cfg(test)]
mod tests;
mod tiers;

pub use action_group::ActionGroup;
pub use election::Ballot;
pub use lesson::{authored, in_lesson, plain, without_hidden};
pub use metadata::principal_request;
pub use pending::pending;
pub use sites::site_label;
pub use split::Sides;

use crate::words::{Word, Words};
use crate::{actions, capital, fill, has, sentence, t, tr};
use kraftscope_core::beats::{Beat, Fact, Kind, Timeout};
use kraftscope_core::check::INVARIANTS;
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::rule::{Point, Rule};
use kraftscope_core::sort::Order;
use kraftscope_core::time::Span;

/// The maximum number of words in a caption. The explanation is omitted if it would exceed this limit.
pub const MAX_CAPTION_WORDS: usize = 25;

/// A piece of a caption.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Phrase {
    /// The text.
    pub text: String,
    /// Whether the phrase is emphasised.
    pub strong: bool,
    /// The process that the phrase names.
    pub node: Option<NodeId>,
}

/// The description of a beat.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Caption {
    /// What happened.
    pub phrases: Vec<Phrase>,
    /// Why it happened; may be empty.
    pub why: String,
}

impl Caption {
    /// The sentence as plain text.
    pub fn sentence(&self) -> String {
        self.phrases.iter().map(|phrase| phrase.text.as_str()).collect()
    }
}

/// The caption of a beat.
pub fn of(words: &Words<'_>, beat: &Beat) -> Caption {
    describe(words, beat, None)
}

/// The caption in a run with a student's rule, if it differs from [`of`]. The usual caption gives Kafka's reason for a
/// decision, which can be false under another rule.
pub fn under_rule(words: &Words<'_>, beat: &Beat, rule: Option<Rule>) -> Option<Caption> {
    Some(describe(words, beat, Some(rule?.program().point()))).filter(|caption| *caption != of(words, beat))
}

fn describe(words: &Words<'_>, beat: &Beat, lab: Option<Point>) -> Caption {
    let beat = &partition::narrowed(beat);
    let mut draft = Draft { words, beat, lab, args: Vec::new(), named: Vec::new() };
    let key = draft.key();
    let mut caption = key.map_or_else(|| draft.generic(), |key| draft.finish(&key));
    if let Some(sender) = beat.stopped_sender() {
        caption.why = capital(&t(words.lang, "beat.sent-earlier", &[("node", words.node(sender))]));
    }
    // The event that violates an invariant is what happened; the violation is its consequence.
    let cause = beat.parts.iter().filter_map(|part| part.kind).filter(|kind| *kind < Kind::Violation).max();
    if beat.kind == Kind::Violation
        && let Some(kind) = cause
    {
        let why = t(words.lang, "beat.violation.caused", &draft.args);
        let caused = Caption { why, ..describe(words, &Beat { kind, ..beat.clone() }, lab) };
        if length(&caused.sentence()) + length(&caused.why) <= MAX_CAPTION_WORDS {
            caption = caused;
        }
    }
    if length(&caption.sentence()) + length(&caption.why) > MAX_CAPTION_WORDS {
        caption.why.clear();
    }
    caption
}

/// The name of the text that [`of`] chooses, without `beat.`.
pub(crate) fn key_of(words: &Words<'_>, beat: &Beat) -> Option<String> {
    let beat = &partition::narrowed(beat);
    Draft { words, beat, lab: None, args: Vec::new(), named: Vec::new() }.key()
}

/// The caption under `key` and, if there is one, `KEY.why`. The names of `nodes` are marked.
pub fn from_key(words: &Words<'_>, key: &str, args: &[(&str, String)], nodes: &[NodeId]) -> Caption {
    let phrases = link(words, authored(&capital(&words.tell(key, args))).phrases, nodes);
    let why = format!("{key}.why");
    Caption { phrases, why: if has(words.lang, &why) { words.tell(&why, args) } else { String::new() } }
}

/// The number of words in a text. Two Chinese characters count as one word.
pub fn length(text: &str) -> usize {
    let is_han = |c: char| ('\u{4e00}'..='\u{9fff}').contains(&c);
    let words = text.split(|c: char| c.is_whitespace() || is_han(c));
    words.filter(|word| word.contains(char::is_alphanumeric)).count()
        + text.matches(is_han).count().div_ceil(2)
}

/// A short scene label for a note that has no animation of its own.
pub fn label(words: &Words<'_>, note: &Note) -> Option<String> {
    let key = format!("scene.note.{}", note.row().key);
    has(words.lang, &key).then(|| t(words.lang, &key, &arguments(words, note)))
}

/// The fields of a note as text, plus the invariant's `name`, `statement` and `harm` for a violation.
fn arguments(words: &Words<'_>, note: &Note) -> Vec<(&'static str, String)> {
    let mut args = sentence::said(words, note).args;
    if let Note::InvariantBroken { invariant, .. } = *note
        && let Some(row) = INVARIANTS.get(usize::from(invariant))
    {
        args.extend(
            ["name", "statement"].map(|part| (part, tr(words.lang, &format!("check.{}.{part}", row.id)))),
        );
        let key = format!("harm.{}", harm::of(invariant).unwrap_or("other"));
        args.push(("harm", t(words.lang, &key, &args)));
    }
    args
}

/// Collects the arguments of a caption.
struct Draft<'a> {
    words: &'a Words<'a>,
    beat: &'a Beat,
    /// The point at which a student's rule decides.
    lab: Option<Point>,
    args: Vec<(&'static str, String)>,
    named: Vec<NodeId>,
}

impl Draft<'_> {
    fn key(&mut self) -> Option<String> {
        if self.beat.kind == Kind::Loss {
            return Some("loss".to_owned());
        }
        self.lapse().or_else(|| self.metadata()).or_else(|| self.fault()).or_else(|| self.note())
    }

    fn set(&mut self, name: &'static str, value: &impl Word) {
        self.args.push((name, value.word(self.words)));
    }

    fn node(&mut self, name: &'static str, node: NodeId) {
        self.named.push(node);
        self.set(name, &node);
    }

    /// Sets `who` to these processes and `n` to their number.
    fn who(&mut self, nodes: impl IntoIterator<Item = NodeId>) {
        let nodes = distinct(nodes);
        self.args.extend([("who", self.words.list(&nodes)), ("n", nodes.len().to_string())]);
        self.named.extend(nodes);
    }

    /// Sets `who` and `n` from the processes at which the beat's main facts happened.
    fn actors(&mut self) {
        self.who(self.beat.main().filter_map(|part| part.node));
    }

    fn lapse(&mut self) -> Option<String> {
        let Beat { from, to, countdown, .. } = *self.beat;
        if !self.beat.is_lapse() {
            return None;
        }
        let Some(countdown) = countdown else {
            self.set("span", &rounded(to.time.since(from.time)));
            return Some(self.idle().to_owned());
        };
        self.node("node", countdown.node);
        self.set("limit", &rounded(countdown.limit));
        self.args.push(("setting", countdown.timeout.setting().to_owned()));
        if countdown.timeout == Timeout::BrokerSession && self.beat.subject.is_raft_group(self.words.mode) {
            return Some("wait.former-session".to_owned());
        }
        if self.beat.breaks_tie() {
            return Some("wait.tie".to_owned());
        }
        if self.beat.awaits_slow_follower() {
            return Some("wait.slow-follower".to_owned());
        }
        if self.beat.awaits_misdirected_heartbeat() {
            return Some("wait.misdirected".to_owned());
        }
        if self.beat.awaits_former_member() {
            return Some("wait.former-member".to_owned());
        }
        Some(format!("wait.{}", countdown.timeout.name()))
    }

    /// The event list's sentence for the beat's first fact.
    fn generic(&self) -> Caption {
        let Some(part) = self.beat.main().next() else { return Caption::default() };
        let (text, why) = match part.fact {
            Fact::Note(note) => {
                let text = sentence::note(self.words, part.node, &note);
                let is_long = length(&text) > MAX_CAPTION_WORDS;
                let short = if is_long { label(self.words, &note).zip(part.node) } else { None };
                let short = short.map(|(label, at)| {
                    capital(&t(
                        self.words.lang,
                        "beat.other",
                        &[("at", self.words.node(at)), ("label", label)],
                    ))
                });
                (short.unwrap_or(text), sentence::why(self.words, part.node, &note))
            }
            Fact::Action(action)
                if self.lab.is_none()
                    && let Some((message, to)) = part.via.zip(part.node) =>
            {
                actions::did_to_message(self.words, &action, message, to)
            }
            Fact::Action(action) => {
                // In a lab, the actions are the search's.
                let happened = self.lab.and_then(|_| actions::happened(self.words, &action));
                (happened.unwrap_or_else(|| actions::did(self.words, &action)), String::new())
            }
        };
        let phrase = Phrase { text, strong: false, node: None };
        let mut named = Vec::from_iter(part.node);
        if let Fact::Action(_) = part.fact {
            named.extend(part.via.map(|via| via.from));
        }
        Caption { phrases: link(self.words, vec![phrase], &named), why }
    }

    /// The text under `beat.KEY` for this mode.
    fn template(&self, key: &str) -> Option<&'static str> {
        let find = |key: String| crate::template(self.words.lang, &key);
        let text = self
            .lab
            .and_then(|lab| find(format!("beat.{key}.lab-{}", lab.name())))
            .or_else(|| find(format!("beat.{key}.{}", self.words.mode.name())))
            .or_else(|| find(format!("beat.{key}")))?;
        let is_known =
            |hole: &str| self.args.iter().any(|(name, _)| hole.split(['|', '}']).next() == Some(*name));
        debug_assert!(text.split('{').skip(1).all(is_known), "beat.{key} lacks an argument");
        Some(text)
    }

    fn finish(&self, key: &str) -> Caption {
        let template = self.with_partition(self.template(key).unwrap_or(key));
        let pieces = template.split('*').enumerate().filter(|(_, piece)| !piece.is_empty());
        let mut phrases: Vec<Phrase> = pieces
            .map(|(place, piece)| Phrase {
                text: fill(piece, &self.args),
                strong: place % 2 == 1,
                node: None,
            })
            .collect();
        // Topic names are never capitalized.
        if !template.starts_with("{partition}")
            && let Some(first) = phrases.first_mut()
        {
            first.text = capital(&first.text);
        }
        let why = self.template(&format!("{key}.why")).map(|why| fill(why, &self.args)).unwrap_or_default();
        let caption = Caption { phrases: link(self.words, phrases, &self.named), why };
        if crate::transcript::is_recording() {
            for (suffix, text) in [("", &caption.sentence()), (".why", &caption.why)] {
                crate::transcript::add(&format!("beat.{key}{suffix}"), &self.args, text);
            }
        }
        caption
    }
}

/// Splits each process's name into its own phrase.
pub(crate) fn link(words: &Words<'_>, mut phrases: Vec<Phrase>, nodes: &[NodeId]) -> Vec<Phrase> {
    for &node in nodes {
        let name = words.node(node);
        let found = phrases.iter().enumerate().filter(|(_, phrase)| phrase.node.is_none()).find_map(
            |(place, phrase)| {
                let at = phrase.text.find(&name).or_else(|| phrase.text.find(&capital(&name)))?;
                let is_whole = !phrase.text[at + name.len()..].starts_with(|c: char| c.is_ascii_digit());
                is_whole.then_some((place, at))
            },
        );
        let Some((place, at)) = found else { continue };
        let Phrase { text, strong, .. } = phrases[place].clone();
        let pieces =
            [(&text[..at], None), (&text[at..at + name.len()], Some(node)), (&text[at + name.len()..], None)];
        let pieces = pieces.into_iter().filter(|(text, _)| !text.is_empty());
        phrases
            .splice(place..=place, pieces.map(|(text, node)| Phrase { text: text.to_owned(), strong, node }));
    }
    phrases
}

/// The items, sorted and deduplicated.
pub fn distinct<T: Ord>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.into_iter().collect();
    items.order();
    items.dedup();
    items
}

/// Rounds a span to a tenth of a second, or to a millisecond if it is under one second.
pub fn rounded(span: Span) -> Span {
    let unit = if span.0 >= 1_000_000 { 100_000 } else { 1000 };
    Span((span.0 + unit / 2) / unit * unit)
}
