//! Exports: pictures, tables and questions.

use super::{Context, Effect, Handover, Model, Notice, experiment};
use crate::address::Place;
use crate::i18n::Lang;
use crate::i18n::words::Words;
use crate::run::reel::Shot;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::NodeId;
use kraftscope_core::time::Time;
use kraftscope_core::world::words::Names;
use kraftscope_scenes::{Picture, Snapshot, Stage};
use kraftscope_tutorials::CardRun;
use kraftscope_words::Sign;
use std::rc::Rc;

/// A kind of export and its formats. The translations of both
/// are under `export.`.
type Kind = (&'static str, &'static [&'static str]);

/// All exports, in menu order.
const EXPORTS: &[Kind] = &[
    ("picture", &["picture.png", "picture.svg"]),
    ("sequence", &["sequence.mermaid", "sequence.markdown", "print.worksheet"]),
    ("film", &["film.record"]),
    ("print", &["print.picture", "print.lesson"]),
    ("events", &["events.csv", "events.json"]),
    ("commands", &["commands.sh"]),
    ("questions", &["questions.markdown", "questions.gift", "questions.qti"]),
    ("lesson", &["lesson.draft", "lesson.edit", "lesson.copy"]),
];

/// Everything that an exported picture depends on.
#[derive(Clone, Debug)]
pub struct Still {
    /// The scene.
    pub subject: Subject,
    /// The indicators that a lesson hides.
    pub hidden: Rc<Vec<Sign>>,
    /// The names of topics.
    pub names: Rc<Names>,
    /// The cluster's state.
    pub now: Snapshot,
    /// The time that timers show.
    pub time: Time,
    /// The beat, at its last frame.
    pub shot: Option<Shot>,
}

impl Still {
    /// The picture on a stage of this size.
    pub fn draw(&self, lang: Lang, size: (f64, f64)) -> Picture {
        let words = Words { lang, mode: self.now.view.mode, topics: &self.names };
        let stage = Stage { hidden: &self.hidden, ..Stage::new(words, self.subject, size) };
        match &self.shot {
            Some(Shot { beat, ends: Some(ends), .. }) => stage.animate(beat, &ends.0, &ends.1).frame(1.0),
            Some(Shot { beat, .. }) => stage.lapse(beat, &self.now, 1.0),
            None => stage.still(&self.now, self.time),
        }
    }

    /// A card after this many of its beats; 0 is the card's opening picture. With a `viewpoint`, it shows only what
    /// that node knows.
    pub fn of_card(run: &mut CardRun, beats: usize, viewpoint: Option<NodeId>) -> Option<Still> {
        let subject = run.subject;
        let hidden = Rc::new(run.hidden.clone());
        let beat = match beats.checked_sub(1) {
            Some(place) => Some(Rc::new(run.beats.get(place)?.clone())),
            None => None,
        };
        let mut snapshot = |event| {
            run.history.seek(event);
            let seen = viewpoint.and_then(|node| Snapshot::seen_by(&run.history, event, node, subject));
            seen.unwrap_or_else(|| Snapshot::of(run.history.sim(), subject))
        };
        let before = snapshot(beat.as_ref().map_or(run.start, |beat| beat.from.event));
        // As on the page, the script's last beat includes the effects of the events after it.
        let now = match &beat {
            Some(_) if beats == run.script_beats => snapshot(run.script_end),
            Some(beat) => snapshot(beat.to.event),
            None => before.clone(),
        };
        let time = beat.as_ref().map_or(run.history.now(), |beat| beat.to.time.max(run.history.now()));
        let shot = beat.map(|beat| {
            let has_ends = !beat.is_lapse();
            Shot { beat, ends: has_ends.then(|| Rc::new((before, now.clone()))), origin: None, progress: 1.0 }
        });
        Some(Still { subject, hidden, names: Rc::new(run.history.names()), now, time, shot })
    }
}

impl Model {
    /// The exports currently available, each with its formats.
    pub fn exports(&self) -> Vec<(&'static str, Vec<&'static str>)> {
        let offers = |form: &&str| self.offers_export(form);
        let all = EXPORTS.iter().map(|(kind, forms)| (*kind, forms.iter().copied().filter(offers).collect()));
        all.filter(|(_, forms): &(_, Vec<_>)| !forms.is_empty()).collect()
    }

    /// Whether there is something to export in this format, and it would not answer homework or a round of questions.
    fn offers_export(&self, format: &str) -> bool {
        let place = self.profile().card.and_then(|_| self.place_of_activity());
        let is_lesson = !matches!(place, None | Some(Place::Passage(..)));
        let homework = self.coursework.homework.as_ref().zip(place.and_then(|place| place.item()));
        let is_graded = homework.is_some_and(|(homework, item)| homework.task.items.contains(&item));
        match format.split_once('.').unwrap_or_default() {
            ("sequence", _) | (_, "worksheet") => self.offers_sequence(),
            ("questions", _) | (_, "lesson") => is_lesson && !is_graded,
            ("events" | "commands", _) | (_, "draft") => self.permissions().inspect,
            ("lesson", _) => !is_graded,
            _ => true,
        }
    }

    /// Starts an export, unless its answer key covers the open question. Such an export is still offered, so that a
    /// teacher finds it on any card and learns how to get it.
    pub(super) fn start_export(&mut self, format: &'static str) -> Vec<Effect> {
        let has_answer_key = format == "print.lesson" || format.starts_with("questions.");
        if has_answer_key && !self.may_explain() {
            self.overlay = None;
            self.notify(Notice::good("export.unanswered", Vec::new()));
            return Vec::new();
        }
        self.notify(Notice::good("export.busy", Vec::new()));
        vec![Effect::Handover(Handover::Export(format))]
    }

    /// A short description of the page's content, used as a picture's title.
    pub fn title(&self) -> String {
        let lesson = self.profile().card.map(|(lesson, _)| lesson.title.clone());
        lesson.unwrap_or_else(|| format!("kraftscope, {}", self.position().time))
    }

    /// The displayed scene at the last frame of the current beat, or as it is at a stop. Does not move the cursor.
    pub fn still(&self) -> Still {
        let subject = self.subject();
        let shot = if experiment::is_between_beats(self) { None } else { self.reel.shot() };
        let hidden = self.hidden();
        let now = match shot.filter(|shot| shot.beat.to.event > self.session.event()) {
            Some(shot) => {
                let mut history = self.session.history().clone();
                while history.event() < shot.beat.to.event && history.step().is_some() {}
                Snapshot::of(history.sim(), subject)
            }
            None => self.session.snapshot(subject),
        };
        let time = shot.map_or(self.player.time(), |shot| shot.beat.to.time.max(self.player.time()));
        let shot = shot.map(|shot| Shot { progress: 1.0, ..shot.clone() });
        Still { subject, hidden, names: self.session.names(), now, time, shot }
    }
}

impl Context {
    /// The rows of the fully searched event list. Each is an event followed by its note's number, or -1 if it has no
    /// note.
    pub fn shown_events(&self) -> Vec<i64> {
        let number = |number: Option<u64>| number.map_or(-1, |number| number as i64);
        self.filter.found().iter().flat_map(|row| [row.event.0 as i64, number(row.note)]).collect()
    }

    /// Reports the result of an export: the name of the saved file, or an error.
    pub fn taken(&mut self, made: Result<String, String>) {
        self.overlay = None;
        self.notify(match made {
            Ok(name) if name.is_empty() => {
                self.notice = None;
                return;
            }
            Ok(name) => Notice::good("export.done", vec![("name", name)]),
            Err(what) => Notice::bad("export.failed", vec![("what", what)]),
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::has;

    #[test]
    fn every_export_has_a_label() {
        for (kind, forms) in EXPORTS {
            for key in forms.iter().chain([kind, &&*format!("{kind}.what")]) {
                assert!(has(Lang::English, &format!("export.{key}")), "{key}");
            }
        }
    }
}
