//! Records the pictures that the sandbox and its what-ifs show, so that a plan can show them again.
//!
//! Stepping back or undoing an action takes pictures out. Another cluster starts a new rehearsal, and so does the first
//! presentation, because what came before it was preparation.

use super::timeline;
use crate::activities::what_if::what_if_title;
use crate::address::{Address, Place};
use crate::i18n::caption::Caption;
use crate::i18n::{Lang, t};
use crate::model::Model;
use crate::model::beats::plain;
use crate::model::experiment::{self, Prompt};
use crate::run::playback::Report;
use crate::run::sending::is_steady;
use crate::run::session::Session;
use kraftscope_core::beats::{Beat, Kind, Position};
use kraftscope_core::history::Intervention;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_messages::demonstration::{
    ActionRange, BeatSearch, CaptionPhrase, Demonstration, Frame, MarkedRecord, View,
};
use kraftscope_scenes::Hit;
use serde::{Deserialize, Serialize};
use std::ops::RangeInclusive;
use std::rc::Rc;

/// Older frames are dropped.
const MAX_FRAMES: usize = 200;

/// What has been shown.
#[derive(Debug, Default)]
pub struct Rehearsal {
    entries: Vec<Entry>,
    /// The lesson whose what-ifs they are; `None` for the sandbox.
    origin: Option<Place>,
    was_presented: bool,
    /// No report has come since the picture on the stage was last considered.
    is_up_to_date: bool,
    /// The latest picture that was considered, whether or not it has an entry.
    latest: Option<Frame>,
    /// Nothing has changed since [`Rehearsal::take_change`] was last called.
    is_unchanged: bool,
}

/// What a reload keeps of a rehearsal.
#[derive(Debug, Serialize, Deserialize)]
pub struct StoredRehearsal {
    shown: Demonstration,
    /// For each frame, `is_plain_still` and `is_invitation`.
    marks: Vec<(bool, bool)>,
    /// The fragment of its origin, or an empty text.
    origin: String,
    was_presented: bool,
}

#[derive(Debug)]
struct Entry {
    frame: Frame,
    run: Rc<RunVersion>,
    /// It was last seen in motion.
    is_moving: bool,
    /// It has no beat, stop, result or row of a sequence.
    is_plain_still: bool,
    /// Its caption only invites the user to act on an idle cluster.
    is_invitation: bool,
}

/// A run between two changes.
#[derive(Debug)]
struct RunVersion {
    genesis: Genesis,
    /// `None` after a reload, because finding them would take a replay.
    interventions: Option<Vec<Intervention>>,
    text: String,
}

impl Rehearsal {
    pub fn frames(&self) -> impl ExactSizeIterator<Item = &Frame> {
        self.entries.iter().map(|entry| &entry.frame)
    }

    /// The index of the frame that a demonstration ends on, unless the lecturer chooses another one.
    pub fn last_index(&self) -> usize {
        self.entries.iter().rposition(|entry| !entry.is_invitation).unwrap_or_default()
    }

    /// Starts again with the picture on the stage.
    pub fn restart(&mut self) {
        *self = Rehearsal::default();
    }

    /// Starts again with the next picture.
    pub fn clear(&mut self) {
        self.entries.clear();
        self.was_presented = false;
        self.is_unchanged = false;
    }

    /// Whether it has changed since the last call.
    pub const fn take_change(&mut self) -> bool {
        !std::mem::replace(&mut self.is_unchanged, true)
    }

    /// `None` if it has no frame.
    pub fn stored(&self) -> Option<StoredRehearsal> {
        Some(StoredRehearsal {
            shown: self.demonstration(String::new(), 0..=self.entries.len().checked_sub(1)?)?,
            marks: self.entries.iter().map(|entry| (entry.is_plain_still, entry.is_invitation)).collect(),
            origin: self.origin.as_ref().map(Place::to_string).unwrap_or_default(),
            was_presented: self.was_presented,
        })
    }

    /// `None` if one of its runs cannot be read.
    pub fn restore(stored: StoredRehearsal) -> Option<Rehearsal> {
        let mut runs = Vec::new();
        for text in stored.shown.runs {
            let genesis = Session::begin(&text).ok()?.0.genesis().clone();
            runs.push(Rc::new(RunVersion { genesis, interventions: None, text }));
        }
        let mut entries = Vec::new();
        for (frame, (is_plain_still, is_invitation)) in stored.shown.frames.into_iter().zip(stored.marks) {
            let run = Rc::clone(runs.get(frame.run)?);
            entries.push(Entry { frame, run, is_moving: false, is_plain_still, is_invitation });
        }
        Some(Rehearsal {
            entries,
            origin: Address::read(&stored.origin).and_then(Result::ok).map(|address| address.place),
            was_presented: stored.was_presented,
            is_up_to_date: true,
            ..Rehearsal::default()
        })
    }

    /// These frames, with the runs that they need.
    pub fn demonstration(&self, title: String, range: RangeInclusive<usize>) -> Option<Demonstration> {
        let mut runs: Vec<String> = Vec::new();
        let mut frames = Vec::new();
        for Entry { frame, run, .. } in self.entries.get(range)? {
            if runs.last() != Some(&run.text) {
                runs.push(run.text.clone());
            }
            frames.push(Frame { run: runs.len() - 1, ..frame.clone() });
        }
        Some(Demonstration { title, runs, frames })
    }

    /// Records the picture on the stage, if playback has reported a new one. During a search or a job, that has to wait for
    /// a later call.
    pub fn on_reports(&mut self, reports: &[Report], model: &Model) {
        // A beat's motion and its hold belong to its picture, and a recall that changes the picture is a jump too.
        self.is_up_to_date &=
            reports.iter().all(|report| matches!(report, Report::Moved | Report::Held | Report::Recalled));
        if self.is_up_to_date || !is_recordable(model) {
            return;
        }
        if model.presentation.is_on && !self.was_presented {
            self.restart();
            self.was_presented = true;
        }
        // A pause makes the background a picture too.
        if !is_background(model) {
            self.is_up_to_date = true;
            self.record(model);
        }
    }

    fn record(&mut self, model: &Model) {
        self.is_unchanged = false;
        let origin = model.place_of_activity();
        if origin != self.origin {
            self.entries.clear();
            self.origin = origin;
        }
        let frame = self.capture(model, resting_caption(model));
        // After `clear`, the picture that is still on the stage belongs to the previous rehearsal.
        if self.latest.replace(frame.clone()).is_some_and(|it| it == frame) && self.entries.is_empty() {
            return;
        }
        let is_plain_still = frame.beat.is_none()
            && frame.verdict.is_empty()
            && !experiment::is_between_beats(model)
            && !model.shows_sequence();
        let entry = Entry {
            is_invitation: is_invitation(model),
            frame,
            is_plain_still,
            run: self.version(model),
            is_moving: model.reel.is_moving(),
        };
        if let [opening] = &mut self.entries[..]
            && let Some(still) = opening.still_before(&entry, model.lang)
        {
            *opening = still;
        }
        self.add(entry);
    }

    fn add(&mut self, new: Entry) {
        let entries = &mut self.entries;
        let is_own = |entry: &Entry| entry.frame.what_if.is_empty();
        if is_own(&new)
            && entries.iter().find(|old| is_own(old)).is_some_and(|old| old.run.genesis != new.run.genesis)
        {
            entries.clear();
        }
        while entries
            .pop_if(|last| last.frame.what_if == new.frame.what_if && last.gives_way_to(&new))
            .is_some()
        {}
        let is_here =
            |old: &&Entry| old.frame.what_if == new.frame.what_if && old.frame.at.event == new.frame.at.event;
        if !entries.iter().rev().take_while(is_here).any(|old| old.covers(&new)) {
            entries.push(new);
        }
        if entries.len() > MAX_FRAMES {
            entries.remove(0);
        }
    }

    fn version(&self, model: &Model) -> Rc<RunVersion> {
        let session = &model.session;
        match self.entries.last().map(|last| &last.run) {
            Some(run)
                if run.interventions.as_deref() == Some(session.interventions())
                    && run.genesis == *session.genesis() =>
            {
                Rc::clone(run)
            }
            _ => Rc::new(RunVersion {
                genesis: session.genesis().clone(),
                interventions: Some(session.interventions().to_vec()),
                text: session.text(),
            }),
        }
    }

    fn capture(&self, model: &Model, Caption { phrases, why }: Caption) -> Frame {
        let names = model.session.names();
        let mark = |hit| match hit {
            Hit::Record(partition, broker, offset) => Some(MarkedRecord {
                partition: names.show(partition),
                broker: broker.to_string(),
                offset: offset.0,
            }),
            _ => None,
        };
        Frame {
            run: 0,
            at: resting_position(model).into(),
            view: View {
                scene: model.subject().show(&names),
                hidden: model.hidden().iter().map(|sign| sign.word().to_owned()).collect(),
                viewpoint: model.shown_viewpoint().map(|node| node.to_string()),
                is_sequence: model.shows_sequence(),
            },
            beat: drawn_beat(model).map(|beat| self.search_of(beat, model)),
            key_actions: model.session.key_actions().map(|(first, end)| ActionRange { first, end }),
            phrases: phrases
                .into_iter()
                .map(|it| CaptionPhrase {
                    text: it.text,
                    is_strong: it.strong,
                    node: it.node.map(|node| node.to_string()),
                })
                .collect(),
            reason: why,
            what_if: model.activity.what_if().map(|it| what_if_title(model, it)).unwrap_or_default(),
            verdict: model.report().map(|report| report.verdict.clone()).unwrap_or_default(),
            marked: model.causes().into_iter().filter_map(mark).collect(),
            timeline: model.form().map(|form| timeline::of(form.chart)),
        }
    }

    fn search_of(&self, beat: &Beat, model: &Model) -> BeatSearch {
        let records = model.session.key_records();
        if let Some((_, finder, stretch)) = model.reel.last_search.filter(|(from, ..)| *from == beat.from) {
            return BeatSearch::of(beat, finder, stretch, records);
        }
        // The user has stepped back to it, or changed the scene.
        let usual = BeatSearch::of(beat, model.beat_finder(), model.stretch(), records);
        let mut known = self.entries.iter().filter_map(|entry| entry.frame.beat.as_ref());
        known
            .rfind(|it| it.from == usual.from && it.to == usual.to && it.kind == usual.kind)
            .cloned()
            .unwrap_or(usual)
    }
}

impl Entry {
    /// The cluster just before the new picture's action, if that has cut this beat short. The beat itself cannot be
    /// shown, because it never reaches its end.
    fn still_before(&self, new: &Entry, lang: Lang) -> Option<Entry> {
        let start = self.frame.beat.as_ref()?.from;
        let at = new.frame.beat.as_ref()?.from;
        let is_same_run = self.frame.what_if == new.frame.what_if && self.run.genesis == new.run.genesis;
        let has_acted = self.run.interventions != new.run.interventions
            && new.run.interventions.as_ref()?.last()?.event > at.position().event;
        let is_cut_short = self.is_moving && start.event <= at.event && self.gives_way_to(new);
        if !is_same_run || !has_acted || !is_cut_short {
            return None;
        }
        let text = t(lang, "moment.still", &[("time", at.position().time.to_string())]);
        let frame = Frame {
            at,
            view: self.frame.view.clone(),
            phrases: vec![CaptionPhrase::plain(text)],
            what_if: self.frame.what_if.clone(),
            ..Frame::default()
        };
        Some(Entry {
            frame,
            run: Rc::clone(&new.run),
            is_moving: false,
            is_plain_still: true,
            is_invitation: false,
        })
    }

    /// Whether it has been undone, or was only on the way to the new picture.
    fn gives_way_to(&self, new: &Entry) -> bool {
        let event = self.frame.at.position().event;
        let [own_past, new_past] = [self, new].map(|entry| {
            let all = entry.run.interventions.as_ref()?;
            Some(&all[..all.partition_point(|done| done.event <= event)])
        });
        // A run that is resumed lacks the time since its last event.
        let is_later = if new.is_plain_still {
            self.frame.at.event > new.frame.at.event
        } else {
            self.frame.at > new.frame.at
        };
        let is_idle = self.frame.beat.as_ref().is_some_and(|beat| beat.kind == Kind::Idle.name());
        let has_landed =
            self.is_moving && self.frame.at == new.frame.at && (self.frame.beat == new.frame.beat || is_idle);
        let is_scrubbed = self.is_plain_still && new.is_plain_still && self.frame.view == new.frame.view;
        is_later || (own_past.is_some() && own_past != new_past) || has_landed || is_scrubbed
    }

    /// Whether a new picture of the same event adds nothing to this one.
    fn covers(&self, new: &Entry) -> bool {
        let own = &self.frame;
        let other = &new.frame;
        let end = |frame: &Frame| frame.beat.as_ref().map(|beat| (beat.to, beat.kind == Kind::Loss.name()));
        let is_same = end(own) == end(other)
            && (own.beat.is_some() || own.phrases == other.phrases)
            && own.verdict == other.verdict
            && own.timeline.is_some() == other.timeline.is_some();
        own.view == other.view && (is_same || new.is_plain_still)
    }
}

fn is_recordable(model: &Model) -> bool {
    let is_staged = model.page.is_none() && model.presentation.plan.is_none() && !model.welcome;
    let is_busy = model.job.is_some() || model.reel.is_searching() || model.reel.recall.is_some();
    let is_free = model.is_private_run() || model.activity.what_if().is_some();
    is_staged && is_free && !is_busy && !model.session.is_large()
}

/// Whether the run is merely playing, with nothing to demonstrate.
fn is_background(model: &Model) -> bool {
    let is_routine = |beat: &Beat| {
        let is_workload =
            beat.kind.is_traffic() && is_steady(&model.session.view()) && model.stretch().workload;
        beat.kind == Kind::Idle || is_workload || model.session.shown_interventions().is_empty()
    };
    model.playback.is_playing()
        && !experiment::is_between_beats(model)
        && drawn_beat(model).is_none_or(|beat| !model.presentation.is_on && is_routine(beat))
}

fn drawn_beat(model: &Model) -> Option<&Beat> {
    if experiment::is_between_beats(model) || model.shows_form() || model.shows_sequence() {
        return None;
    }
    Some(&model.reel.shot()?.beat)
}

fn resting_position(model: &Model) -> Position {
    model.reel.shot().map(|shot| shot.beat.to).unwrap_or_default().max(model.position())
}

/// What an audience reads once the motion has ended.
fn resting_caption(model: &Model) -> Caption {
    if matches!(experiment::prompt(model), Some(Prompt::Deadline(_) | Prompt::Turn(_))) {
        return model.question_for_room();
    }
    if let Some(caption) = experiment::prompt_caption(model) {
        return caption;
    }
    if let Some(report) = model.report() {
        return plain(report.verdict.clone(), report.reason.clone());
    }
    let shown = if model.reel.is_caption_pending() { model.caption() } else { model.shown_caption() };
    let caption = shown.unwrap_or_else(|| model.still_caption());
    match warning(model) {
        Some(warning) => model.blocked_caption(&warning).unwrap_or(Caption { why: warning, ..caption }),
        None => caption,
    }
}

/// What blocks the cluster, if the caption has room for it.
fn warning(model: &Model) -> Option<String> {
    if model.profile().is_narrated || model.reel.is_moving() || model.prefers_reason() {
        return None;
    }
    model.words(|words| crate::why::stuck(&model.session, words)).into_iter().next()
}

/// Whether the cluster is idle, with no stop, result or warning to show.
fn is_invitation(model: &Model) -> bool {
    model.invites_action()
        && experiment::prompt(model).is_none()
        && model.report().is_none()
        && warning(model).is_none()
}
