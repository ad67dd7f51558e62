//! Parses and prints links: the fragment after `#` in the page's URL.
//!
//! The format is `KIND=VALUE`, followed by options separated by `&`: `lesson=03-leader-dies&card=crash&lang=zh&depth=full`.
//! To add a kind of link, add a variant to [`Place`], print it in the `Display` impl and parse it in `Place::read`.
//! This module is independent of the browser and the model; `model::link` navigates to an address.

pub mod card;
mod continuation;
pub mod round;
mod search;

pub use continuation::Continuation;

use crate::i18n::Lang;
use kraftscope_core::history::{is_whole, seal};
use kraftscope_core::scenario::moment::Moment;
use kraftscope_core::time::Time;
use kraftscope_tutorials::drill::Drill;
use kraftscope_tutorials::{Item, ItemKind};
use kraftscope_words::packed::{Broken, pack, unpack};
use percent_encoding::percent_decode_str;
use std::fmt;

/// The maximum length of a fragment that is written to the URL automatically. Firefox truncates at about 65,000
/// characters.
pub const MAX_FRAGMENT_LEN: usize = 30_000;

/// A link's target and display options.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    /// The target.
    pub place: Place,
    /// The 1-based card of a custom lesson. A built-in lesson has its card in `place`.
    pub card: Option<usize>,
    /// The scene, such as `partition:orders-0`. `None` means the Cluster scene.
    pub scene: Option<String>,
    /// The language. `None` keeps the current one.
    pub lang: Option<Lang>,
    /// Whether to show the simplified view for beginners instead of the full one.
    pub plain: Option<bool>,
    /// What explains the picture.
    pub explanation: Explanation,
}

/// A Why card and a point of view, by name. `None` leaves one as it is, and an empty name closes it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Explanation {
    /// The card's question, such as `isr orders-0 broker-3`.
    pub why: Option<String>,
    /// The node whose point of view is shown.
    pub see_as: Option<String>,
}

impl From<Place> for Address {
    fn from(place: Place) -> Address {
        Address {
            place,
            card: None,
            scene: None,
            lang: None,
            plain: None,
            explanation: Explanation::default(),
        }
    }
}

/// The target of a link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Place {
    /// The text of a run with its cursor, a comparison, or a user-written challenge or lesson.
    Run(String),
    /// A lesson and a 1-based card number. Without a number, the lesson resumes where the user left it.
    Lesson(String, Option<usize>),
    /// A lesson or an article, and the card that is shown on its own as an answer. Card 0 is the introduction.
    Passage(String, usize),
    /// A built-in challenge.
    Challenge(String),
    /// A claim's run, identified by the run's name or the claim's number.
    Claim(String),
    /// The first screen.
    Home,
    /// The user's own run.
    Sandbox,
    /// A page without a stage.
    Page(Page),
    /// An incident and its seed. Without a seed, the stored attempt continues or a random one starts.
    Incident(String, Option<u32>),
    /// A lab, and a rule to put into its editor.
    Lab(String, Option<String>),
    /// A round of questions and its seed. Without a seed, an unfinished round continues or a random one starts.
    Drill(String, Option<u32>),
    /// A run that continues a drawing, which is named as in [`Page::Whiteboard`].
    Drawn(String, Continuation),
    /// The text of an assigned task.
    Task(String),
    /// The text of an answer to a task.
    Answer(String),
}

/// A page without a stage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Page {
    /// The course, showing the named track. Without a name, it shows the track that the user is working on.
    Learn(String),
    /// The course's page, with the results for these words.
    Search(String),
    /// The list of claims.
    Claims,
    /// Revision, and the list of drills and stories.
    Drills,
    /// The list of challenges.
    Challenges,
    /// The list of labs.
    Labs,
    /// The list of incidents.
    Incidents,
    /// The tools for teachers, and the list of plans.
    Teach,
    /// A teaching plan's name, or the text of an edited plan.
    Plan(String),
    /// The form that sets homework.
    Assign,
    /// Grading.
    Grading,
    /// The form that prints an exam.
    Exam,
    /// The whiteboard, with a drawing's text or an example's name. Without either, it shows the latest drawing.
    Whiteboard(String),
}

impl Page {
    /// The course.
    pub const LEARN: Page = Page::Learn(String::new());
}

/// The reason an address could not be parsed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AddressError {
    /// The embedded text is corrupt.
    Broken(Broken),
    /// This part of the address is not recognised.
    Unknown(String),
}

impl fmt::Display for AddressError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AddressError::Broken(broken) => broken.fmt(f),
            AddressError::Unknown(part) => write!(f, "the link has an unknown part '{part}'"),
        }
    }
}

impl std::error::Error for AddressError {}

/// The maximum number of characters of an unrecognised part to show.
const MAX_QUOTED_CHARS: usize = 40;

impl From<Item> for Place {
    fn from(item: Item) -> Place {
        let Item { kind, name } = item;
        match kind {
            ItemKind::Lesson => Place::Lesson(name, None),
            ItemKind::Drill => Place::Drill(name, None),
            ItemKind::Challenge => Place::Challenge(name),
            ItemKind::Lab => Place::Lab(name, None),
            ItemKind::Incident => Place::Incident(name, None),
        }
    }
}

impl Place {
    /// The target as an item of homework. `None` for targets that homework cannot contain.
    pub fn item(self) -> Option<Item> {
        let (kind, name) = match self {
            Place::Lesson(name, _) => (ItemKind::Lesson, name),
            Place::Challenge(name) => (ItemKind::Challenge, name),
            Place::Lab(name, _) => (ItemKind::Lab, name),
            Place::Incident(name, _) => (ItemKind::Incident, name),
            // A link with a seed names other questions than the student's own.
            Place::Drill(name, None) => return name.parse::<Drill>().ok().map(Item::from),
            _ => return None,
        };
        Some(Item { kind, name })
    }

    /// Parses a `KIND=VALUE` pair. `seed` is an option of the address.
    fn read(kind: &str, what: &str, seed: Option<u32>) -> Option<Result<Place, Broken>> {
        Some(match kind {
            "run" => text(what).map(Place::Run),
            // A link that was truncated here has no name.
            "lesson" | "passage" | "challenge" | "claim" | "incident" | "lab" | "drill"
                if what.trim_start_matches('0').is_empty() =>
            {
                return None;
            }
            "lesson" => Ok(Place::Lesson(what.to_owned(), None)),
            "passage" => Ok(Place::Passage(what.to_owned(), 0)),
            "challenge" => Ok(Place::Challenge(what.to_owned())),
            "claim" => Ok(Place::Claim(what.to_owned())),
            "home" => Ok(Place::Home),
            "sandbox" => Ok(Place::Sandbox),
            "learn" => Ok(Place::Page(Page::Learn(what.to_owned()))),
            "search" => Ok(Place::Page(Page::search(what))),
            "claims" => Ok(Place::Page(Page::Claims)),
            "practice" | "drills" => Ok(Place::Page(Page::Drills)),
            "drill" => Ok(Place::Drill(what.to_owned(), seed)),
            "challenges" => Ok(Place::Page(Page::Challenges)),
            "labs" => Ok(Place::Page(Page::Labs)),
            "incidents" => Ok(Place::Page(Page::Incidents)),
            "teach" | "plans" => Ok(Place::Page(Page::Teach)),
            "assign" => Ok(Place::Page(Page::Assign)),
            "grade" => Ok(Place::Page(Page::Grading)),
            "exam" => Ok(Place::Page(Page::Exam)),
            "incident" => Ok(Place::Incident(what.to_owned(), seed)),
            "lab" => Ok(Place::Lab(what.to_owned(), None)),
            "plan" if what.is_empty() => Ok(Place::Page(Page::Teach)),
            "plan" if what.bytes().all(|letter| letter.is_ascii_lowercase() || letter == b'-') => {
                Ok(Place::Page(Page::Plan(what.to_owned())))
            }
            "plan" => text(what).map(Page::Plan).map(Place::Page),
            "whiteboard" if what.bytes().all(|letter| matches!(letter, b'a'..=b'z' | b'0'..=b'9' | b'-')) => {
                Ok(Place::Page(Page::Whiteboard(what.to_owned())))
            }
            "whiteboard" => text(what).map(Page::Whiteboard).map(Place::Page),
            "task" => text(what).map(Place::Task),
            "answer" => text(what).map(Place::Answer),
            _ => return None,
        })
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Place::Run(text) => write!(f, "run={}", pack(text)),
            Place::Lesson(name, None) => write!(f, "lesson={name}"),
            Place::Lesson(name, Some(card)) => write!(f, "lesson={name}&card={}", self.card_label(*card)),
            Place::Passage(name, card) => write!(f, "passage={name}&card={}", self.card_label(*card)),
            Place::Challenge(name) => write!(f, "challenge={name}"),
            Place::Claim(name) => write!(f, "claim={name}"),
            Place::Home => f.write_str("home"),
            Place::Sandbox => f.write_str("sandbox"),
            Place::Page(page) => page.fmt(f),
            Place::Incident(name, None) => write!(f, "incident={name}"),
            Place::Incident(name, Some(seed)) => write!(f, "incident={name}&seed={seed}"),
            Place::Lab(name, None) => write!(f, "lab={name}"),
            Place::Lab(name, Some(rule)) => write!(f, "lab={name}&rule={}", pack(rule)),
            Place::Drill(name, None) => write!(f, "drill={name}"),
            Place::Drill(name, Some(seed)) => write!(f, "drill={name}&seed={seed}"),
            Place::Drawn(drawing, continuation) => {
                write!(f, "{}&play={continuation}", Page::Whiteboard(drawing.clone()))
            }
            Place::Task(text) => write!(f, "task={}", pack(text)),
            Place::Answer(text) => write!(f, "answer={}", pack(text)),
        }
    }
}

impl fmt::Display for Page {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Page::Learn(track) if track.is_empty() => "learn",
            Page::Learn(track) => return write!(f, "learn={track}"),
            Page::Search(words) => return f.write_str(&search::print(words)),
            Page::Claims => "claims",
            Page::Drills => "practice",
            Page::Challenges => "challenges",
            Page::Labs => "labs",
            Page::Incidents => "incidents",
            Page::Teach => "teach",
            Page::Plan(text) if text.contains(' ') => return write!(f, "plan={}", pack(text)),
            Page::Plan(name) => return write!(f, "plan={name}"),
            Page::Assign => "assign",
            Page::Grading => "grade",
            Page::Exam => "exam",
            Page::Whiteboard(name) if name.is_empty() => "whiteboard",
            Page::Whiteboard(text) if text.contains('\n') => return write!(f, "whiteboard={}", pack(text)),
            Page::Whiteboard(name) => return write!(f, "whiteboard={name}"),
        })
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.place)?;
        if let (Place::Run(_), Some(card)) = (&self.place, self.card) {
            write!(f, "&card={card}")?;
        }
        if let Some(scene) = &self.scene {
            // Some mail clients end a link at a colon.
            write!(f, "&scene={}", scene.replace(':', "="))?;
        }
        if let Some(question) = &self.explanation.why {
            write!(f, "&why={}", question.replace(' ', "="))?;
        }
        if let Some(node) = &self.explanation.see_as {
            write!(f, "&see-as={node}")?;
        }
        if let Some(lang) = self.lang {
            write!(f, "&lang={}", lang.tag())?;
        }
        match self.plain {
            Some(true) => f.write_str("&depth=plain"),
            Some(false) => f.write_str("&depth=full"),
            None => Ok(()),
        }
    }
}

impl Address {
    /// Parses a fragment (without `#`). Returns `None` if it is empty.
    pub fn read(fragment: &str) -> Option<Result<Address, AddressError>> {
        if let Some(address) = search::read(fragment) {
            return Some(Ok(address));
        }
        let fragment = clean(fragment);
        if fragment.is_empty() {
            return None;
        }
        let mut parts = fragment.split('&');
        let first = parts.next().unwrap_or_default();
        let mut card = None;
        let mut seed = None;
        let mut scene = None;
        let mut lang = None;
        let mut plain = None;
        let mut rule = None;
        let mut at = None;
        let mut continuation = None;
        let mut explanation = Explanation::default();
        for part in parts.filter(|part| !part.is_empty()) {
            let known = match part.split_once('=') {
                Some(("card", label)) if !label.is_empty() => set(&mut card, Some((label, part))),
                Some(("seed", number)) => set(&mut seed, number.parse().ok()),
                Some(("rule", letters)) => set(&mut rule, Some(text(letters))),
                Some(("at", moment)) => set(&mut at, read_moment(moment)),
                Some(("play", name)) => set(&mut continuation, Continuation::parse(name)),
                Some(("scene", name)) => set(&mut scene, Some(name.replace('=', ":"))),
                Some(("why", question)) => set(&mut explanation.why, Some(question.replace('=', " "))),
                Some(("see-as", node)) => set(&mut explanation.see_as, Some(node.to_owned())),
                Some(("lang", tag)) => {
                    set(&mut lang, Lang::ALL.into_iter().find(|lang| lang.tag().eq_ignore_ascii_case(tag)))
                }
                Some(("depth", "plain")) => set(&mut plain, Some(true)),
                Some(("depth", "full")) => set(&mut plain, Some(false)),
                _ => false,
            };
            if !(known || fragment.ends_with(part) && is_cut(part)) {
                return Some(Err(unknown(part)));
            }
        }
        let (kind, what) = first.split_once('=').unwrap_or((first, ""));
        let place = Place::read(kind, what, seed);
        let card = match (&place, card) {
            (Some(Ok(place)), Some((label, part))) => {
                match place.find_card(label, fragment.ends_with(part)) {
                    None => return Some(Err(unknown(part))),
                    found => found,
                }
            }
            _ => None,
        };
        Some(match place {
            Some(Ok(Place::Lab(name, _))) => match rule.transpose() {
                Ok(rule) => {
                    Ok(Address { place: Place::Lab(name, rule), card: None, scene, lang, plain, explanation })
                }
                Err(broken) => Err(AddressError::Broken(broken)),
            },
            Some(Ok(Place::Run(text))) => Ok(Address {
                place: Place::Run(with_cursor(text, at)),
                card,
                scene,
                lang,
                plain,
                explanation,
            }),
            Some(Ok(Place::Page(Page::Whiteboard(drawing)))) if let Some(continuation) = continuation => {
                Ok(Address { lang, plain, ..Place::Drawn(drawing, continuation).into() })
            }
            Some(Ok(place)) => {
                Ok(Address { place: place.at_card(card), card: None, scene, lang, plain, explanation })
            }
            Some(Err(broken)) => Err(AddressError::Broken(broken)),
            None => Err(unknown(first)),
        })
    }
}

/// Parses `MICROSECONDS-N`: the moment after N events at that time.
fn read_moment(text: &str) -> Option<Moment> {
    let (time, nth) = text.split_once('-')?;
    Some(Moment { time: Time(time.parse().ok()?), nth: nth.parse().ok()? })
}

/// Moves the cursor of a saved run. An article links to every step of a figure this way, with one copy of its run.
fn with_cursor(run: String, at: Option<Moment>) -> String {
    match (run.rsplit_once("\nseek "), at) {
        (Some((script, _)), Some(at)) if is_whole(&run) == Some(true) => {
            seal(format!("{script}\nseek {at}\n"))
        }
        _ => run,
    }
}

/// Undoes the damage that mail and chat clients do to links: percent-encoding, whitespace from line wrapping, and
/// trailing punctuation.
fn clean(fragment: &str) -> String {
    let mut clean = fragment.to_owned();
    // A link that passed through two programs may be percent-encoded twice.
    for _ in 0..3 {
        clean = percent_decode_str(&clean).decode_utf8_lossy().into_owned();
    }
    clean.retain(|letter| !letter.is_whitespace() && !letter.is_control());
    let clean = clean.replace("&amp;", "&");
    clean.trim_end_matches(|letter: char| !is_letter(letter)).to_owned()
}

/// Whether this character can occur in a link.
fn is_letter(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "-_=&".contains(letter)
}

/// Whether this is a truncated display option. The link still works without it.
fn is_cut(part: &str) -> bool {
    let langs = Lang::ALL.map(|lang| format!("lang={}", lang.tag()));
    let all = langs.iter().map(String::as_str).chain([
        "at=",
        "card=",
        "seed=",
        "rule=",
        "play=",
        "scene=",
        "why=",
        "see-as=",
        "depth=plain",
        "depth=full",
    ]);
    all.into_iter().any(|whole| whole.starts_with(part))
}

/// Unpacks the text, retrying without any stray characters if that fails.
fn text(letters: &str) -> Result<String, Broken> {
    unpack(letters).or_else(|broken| {
        let own: String = letters.chars().filter(|letter| is_letter(*letter)).collect();
        unpack(&own).map_err(|_| broken)
    })
}

/// Stores the value and returns whether it is `Some`.
fn set<T>(place: &mut Option<T>, value: Option<T>) -> bool {
    *place = value;
    place.is_some()
}

fn unknown(part: &str) -> AddressError {
    let shown: String = part.chars().take(MAX_QUOTED_CHARS).collect();
    AddressError::Unknown(if shown.len() < part.len() { shown + "…" } else { shown })
}

#[cfg(test)]
mod tests;
