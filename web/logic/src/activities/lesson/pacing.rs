//! The pace of a lesson: a beat's sentence comes first, then its motion, then a hold long enough to read the caption.
//! A sentence that states a result comes after the motion instead.
//!
//! An explanation appears once per lesson, and a step that a card repeats is shortened. After [`MAX_UNATTENDED_MS`]
//! without a press, playback waits on the last frame of a beat. A task plays briskly to its result, and waits only
//! if it needs another action.

use super::{LessonState, Sequel};
use crate::i18n::caption::Caption;
use crate::model::experiment;
use crate::model::{Context, Model};
use crate::run::reel::Timing;
use kraftscope_core::beats::{Beat, Kind, Position};
use kraftscope_core::short::ShortMap;
use kraftscope_messages::demonstration::Moment;
use kraftscope_tutorials::{Inline, count_words};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::rc::Rc;

/// The longest that a lesson plays without a press, in milliseconds.
pub(super) const MAX_UNATTENDED_MS: f64 = 12_000.0;
/// The part of that limit that is kept for the frames between beats, in milliseconds.
const MARGIN_MS: f64 = 400.0;
/// The time to read one word, in milliseconds: 240 words or 400 Chinese characters a minute.
const WORD_MS: f64 = 250.0;
/// The longest that a sentence is shown before its motion starts, in milliseconds.
const MAX_LEAD_MS: f64 = 2000.0;
/// The duration of a repeated step's motion, relative to the first.
const REPEAT_SHARE: f64 = 0.6;
/// The longest hold after a repeated step, in milliseconds.
const MAX_REPEAT_HOLD_MS: f64 = 300.0;
/// The longest hold while a student's own move plays out, in milliseconds.
const MAX_ATTEMPT_HOLD_MS: f64 = 700.0;

/// The time to read a text, in milliseconds.
pub(super) fn reading_ms(text: &str) -> f64 {
    count_words(&[&Inline::Text(text.to_owned())]) * WORD_MS
}

/// Whether the student has read a text before.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Familiarity {
    New,
    EarlierCard,
    SameCard,
}

/// Where each text was first shown on each card. Texts that differ only in their numbers count as one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct ShownTexts(ShortMap<(u32, usize), Position>);

/// [`ShownTexts`] as they are stored: the hash of each text, its card and its position.
pub(crate) type SavedTexts = Vec<(u32, usize, Moment)>;

/// A hash of a text's letters. If another release hashes differently, an explanation is merely shown once more.
fn without_numbers(text: &str) -> u32 {
    let mut hasher = DefaultHasher::new();
    text.chars().filter(|letter| letter.is_alphabetic()).for_each(|letter| letter.hash(&mut hasher));
    hasher.finish() as u32
}

impl ShownTexts {
    pub(super) fn save(&self) -> SavedTexts {
        self.0.iter().map(|(&(text, card), &at)| (text, card, at.into())).collect()
    }

    pub(super) fn restored(saved: SavedTexts) -> ShownTexts {
        ShownTexts(saved.into_iter().map(|(text, card, at)| ((text, card), at.position())).collect())
    }

    fn add(&mut self, text: &str, card: usize, at: Position) {
        let first = self.0.entry((without_numbers(text), card)).or_insert(at);
        *first = at.min(*first);
    }

    /// Only what comes earlier in the lesson counts, so a beat that is watched again keeps its caption.
    fn familiarity(&self, text: &str, card: usize, at: Position) -> Familiarity {
        let key = |card| (without_numbers(text), card);
        if self.0.get(&key(card)).is_some_and(|first| *first < at) {
            Familiarity::SameCard
        } else if self.0.keys().any(|other| (key(0)..key(card)).contains(other)) {
            Familiarity::EarlierCard
        } else {
            Familiarity::New
        }
    }
}

impl LessonState {
    /// A violation is the point of its card, so it never counts as a repeat.
    fn familiarity(&self, text: &str, beat: &Beat) -> Familiarity {
        match beat.kind {
            Kind::Violation => Familiarity::New,
            _ => self.shown_texts.familiarity(text, self.index, beat.from),
        }
    }

    /// Adapts a caption: no untaught words, and no explanation that has been given.
    pub(super) fn reword(&self, model: &Model, beat: &Beat, usual: Caption) -> Caption {
        let is_scripted = model.playback.end().is_some() || !self.is_acting() || self.progress().shown;
        let mut caption = model.words(|words| self.syllabus.caption(words, beat, usual, is_scripted));
        // An attempt and a finished task show only the sentence, so there would be no time to read more.
        let ends_task = self.now().goal.is_some() && model.key_beat() == Some(beat);
        if !is_scripted || ends_task || self.familiarity(&caption.why, beat) != Familiarity::New {
            caption.why.clear();
        }
        caption
    }

    fn timing(&self, beat: &Beat, caption: &Caption, usual: Timing, has_lead: bool) -> Timing {
        let sentence = reading_ms(&caption.sentence());
        let why = reading_ms(&caption.why);
        match self.familiarity(&caption.sentence(), beat) {
            Familiarity::SameCard if usual.is_caption_last => {
                Timing { motion: usual.motion * REPEAT_SHARE, hold: usual.hold * REPEAT_SHARE + why, ..usual }
            }
            _ if usual.is_caption_last => Timing { hold: usual.hold.max(sentence + why), ..usual },
            Familiarity::New => {
                let lead = if has_lead { sentence.min(MAX_LEAD_MS) } else { 0.0 };
                Timing { lead, hold: usual.hold.max(sentence + why - lead), ..usual }
            }
            // A known sentence can be read during its motion.
            Familiarity::EarlierCard => {
                Timing { hold: usual.hold.max((sentence - usual.motion).max(0.0) + why), ..usual }
            }
            Familiarity::SameCard => Timing {
                motion: usual.motion * REPEAT_SHARE,
                hold: usual.hold.min(MAX_REPEAT_HOLD_MS) + why,
                ..usual
            },
        }
    }

    /// Gives the beat on the screen the lesson's timing. A beat that answers a press has no lead.
    pub(super) fn time_beat(&mut self, cx: &mut Context, caption: Caption, has_lead: bool) {
        let Some(shot) = cx.reel.shot() else { return };
        let beat = Rc::clone(&shot.beat);
        let mut usual = Timing::of(&beat);
        let step = cx.playlist().and_then(|playlist| playlist.step_of(&beat));
        // An author describes the last frame, and a folded step has the caption of its last beat.
        usual.is_caption_last |= shot.origin.is_some() || step.is_some_and(|step| step.caption.is_some());
        let is_own_move = cx.playback.end().is_none() && self.is_acting() && !cx.presentation.is_on;
        cx.reel.timing = Some(if is_own_move {
            attempt_timing(&beat, usual)
        } else {
            self.timing(&beat, &caption, usual, has_lead)
        });
        for text in [caption.sentence(), caption.why] {
            Rc::make_mut(&mut self.shown_texts).add(&text, self.index, beat.from);
        }
    }

    /// Decides whether the beat that has just started may play. If not, the previous one returns to the screen.
    pub(super) fn admit_beat(&mut self, cx: &mut Context) {
        let (Some(shot), Some(timing)) = (cx.reel.shot(), cx.reel.timing) else { return };
        let is_too_long = cx.reel.unattended > 0.0 && is_overdue(cx, timing.lead + timing.motion);
        let is_attempt = self.payoff_until.is_none() && self.plays_task(cx);
        let waits = match self.payoff_until {
            Some(until) => shot.beat.is_lapse() || shot.beat.to.time > until,
            None if is_attempt => is_too_long && self.may_need_action(cx, &shot.beat),
            None => is_too_long,
        };
        if !waits {
            return;
        }
        self.payoff_until = None;
        cx.request(move |model| {
            if !(is_attempt && experiment::advances_by_waiting(model)) {
                model.reel.retract();
                wait_for_press(model);
                experiment::prompt_for_move(model);
            }
        });
    }

    /// Whether an attempt or a solution is on its way to its result.
    fn plays_task(&self, cx: &Context) -> bool {
        if cx.playback.end().is_some() {
            return self.progress().shown;
        }
        self.is_acting() && (!self.progress().reached || self.payoff_until.is_some())
    }

    /// Whether an attempt has settled short of its goal, unless waiting brings that nearer. Playing on would use up its
    /// timeouts while the student thinks.
    fn may_need_action(&self, cx: &Context, next: &Beat) -> bool {
        let is_routine = next.is_lapse() || next.kind.is_traffic();
        cx.playback.end().is_none() && is_routine && self.met_since.is_none()
    }

    /// Waits for a press, if a hold has used up the time for unattended playback.
    pub(super) fn limit_hold(&mut self, cx: &mut Context) {
        if is_overdue(cx, 0.0) && !self.plays_task(cx) {
            self.payoff_until = None;
            wait_for_press(cx);
        }
    }
}

/// The student is waiting for the result of their move, so only a turning point is held for its caption.
fn attempt_timing(beat: &Beat, usual: Timing) -> Timing {
    let is_routine = !usual.is_caption_last && (beat.is_lapse() || beat.kind.is_traffic());
    let hold = if is_routine { 0.0 } else { usual.hold.min(MAX_ATTEMPT_HOLD_MS) };
    Timing { motion: usual.motion * REPEAT_SHARE, hold, ..usual }
}

/// Times a beat that playback has not found itself, such as an action's beat, before it plays.
pub(super) fn time_shown_beat(model: &mut Model) {
    if model.job.is_none() && model.plays_beats() {
        caption_for_timing(model, false);
    }
}

/// Times the beat that has just started, and has the lesson decide whether it may play.
pub(super) fn time_found_beat(model: &mut Model) {
    caption_for_timing(model, model.playback.is_playing());
    Sequel::AdmitBeat.apply(model);
}

/// Gives the lesson the caption of the beat on the screen, unless that has its timing.
fn caption_for_timing(model: &mut Model, has_lead: bool) {
    let (Some(shot), None) = (model.reel.shot(), model.reel.timing) else { return };
    Sequel::TimeBeat { caption: model.caption_of(&shot.beat), has_lead }.apply(model);
}

/// Whether playback would exceed its limit after `more` milliseconds at normal speed. A speaker has no limit.
fn is_overdue(cx: &Context, more: f64) -> bool {
    let speed = cx.player.pace.beat_speed();
    let is_limited = cx.playback.is_playing() && !cx.presentation.is_on;
    is_limited && cx.reel.unattended + more / speed > MAX_UNATTENDED_MS - MARGIN_MS
}

fn wait_for_press(cx: &mut Context) {
    cx.playback.interrupt();
    cx.reel.hold(f64::MAX);
}
