//! Keeps the episode at the cursor, because finding it and building its rows replay the run.

use crate::i18n::Lang;
use crate::model::Model;
use crate::run::same::Same;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::id::StepId;
use kraftscope_core::world::words::Names;
use kraftscope_messages::demonstration::Moment;
use kraftscope_scenes::sequence::{self, Episode, Horizon, Sequence};
use kraftscope_scenes::{Stage, Viewer};
use kraftscope_words::Sign;
use serde::{Deserialize, Serialize};
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// How many rows one click on a fold adds.
const UNFOLDED_ROWS: usize = 100;
/// How many of those clicks a reload repeats.
const MAX_RESTORED_UNFOLDINGS: usize = 10;

/// An episode that is folded to one line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EarlierEpisode {
    /// Its first event.
    pub start: Position,
    /// Its cause and outcome.
    pub title: String,
}

#[derive(Debug, Default)]
pub(super) struct Cache {
    episodes: RefCell<Option<Episodes>>,
    /// The episodes may be found again although the cursor is moving.
    is_refresh_due: Cell<bool>,
}

/// The episodes up to one event.
#[derive(Clone, Debug)]
pub(super) struct Episodes {
    pub(super) subject: Subject,
    /// `None` if nothing has happened to the subject.
    pub(super) current: Option<Rc<Sequence>>,
    pub(super) earlier: Rc<[EarlierEpisode]>,
    event: StepId,
    horizon: Horizon,
    /// The version of the run's past.
    past: u64,
    key: Key,
}

/// What the episodes are about, and how they are worded.
#[derive(Clone, Debug, PartialEq)]
struct Key {
    /// No two sessions share their names, so these also identify the run.
    names: Same<Names>,
    scene: Subject,
    hidden: Rc<Vec<Sign>>,
    lang: Lang,
}

/// What the open sequence was built from. It depends on how the cursor has got where it is.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(in crate::model) struct SavedEpisodes {
    subject: String,
    event: u64,
    rows: usize,
    /// The end of the current episode.
    limit: Option<Moment>,
}

impl Cache {
    pub(super) fn allow_refresh(&self) {
        self.is_refresh_due.set(true);
    }
}

impl Episodes {
    /// A row can precede its episode, if it shows a request that was already waiting.
    fn covers(&self, cursor: Position) -> bool {
        let has_cursor = |sequence: &Sequence| {
            sequence.episode.contains(cursor) || sequence.rows.iter().any(|row| row.at.event == cursor.event)
        };
        self.event == cursor.event || self.current.as_deref().is_some_and(has_cursor)
    }
}

impl Model {
    /// The episodes up to the cursor. While a clock or a job moves it, they can be a moment old.
    pub(super) fn episodes(&self) -> Option<Episodes> {
        if !self.offers_sequence() {
            return None;
        }
        let cached = self.cached_episodes();
        if self.job.is_some() {
            return cached;
        }
        let cursor = Position::of(self.session.history());
        let is_due = self.sequence_view.cache.is_refresh_due.take();
        let may_lag = self.sequence_follows_clock() && !is_due;
        let usable = cached.filter(|cached| may_lag || (self.is_same_run(cached) && cached.covers(cursor)));
        Some(usable.unwrap_or_else(|| self.load_episodes(cursor.event)))
    }

    /// Finds and keeps the episodes up to this event.
    pub(super) fn load_episodes(&self, event: StepId) -> Episodes {
        let cached = self.cached_episodes().filter(|cached| cached.past == self.session.past());
        // While the sequence of a scene of many partitions is shown, only an action changes its subject.
        let subject = match &cached {
            Some(cached) if self.sequence_view.is_open => cached.subject,
            _ => sequence::subject_at_cursor(self.session.history(), self.subject()),
        };
        self.build_episodes(subject, event, None, cached)
    }

    fn build_episodes(
        &self,
        subject: Subject,
        event: StepId,
        limit: Option<Position>,
        cached: Option<Episodes>,
    ) -> Episodes {
        let history = self.session.history();
        let horizon = self.horizon();
        let past = self.session.past();
        let mut found = sequence::episodes_until(history, subject, event, horizon);
        let is_recap = self.profile().card.is_some_and(|(lesson, card)| lesson.has_recap(card));
        let build = if is_recap { Sequence::recap } else { Sequence::new };
        let current = found.pop().map(|episode| {
            let episode = limit.map_or(episode, |limit| episode.with_limit(limit));
            let built = cached.and_then(|it| it.current).filter(|it| it.episode == episode);
            built.unwrap_or_else(|| Rc::new(self.with_stage(subject, |it| build(history, it, &episode))))
        });
        // The steps that prepare a drawing are not the user's.
        let first = self.session.first_event();
        let current = current.filter(|it| it.rows.last().is_some_and(|row| row.at.event > first));
        let earlier = self.fold_episodes(subject, &found);
        let episodes = Episodes { subject, current, earlier, event, horizon, past, key: self.episodes_key() };
        self.sequence_view.cache.episodes.replace(Some(episodes.clone()));
        episodes
    }

    pub(in crate::model) fn save_episodes(&self) -> Option<SavedEpisodes> {
        let episodes =
            self.cached_episodes().filter(|it| self.sequence_view.is_open && self.is_same_run(it))?;
        let limit = episodes.current.as_ref().map(|sequence| sequence.episode.limit().into());
        let rows = episodes.current.map_or(0, |sequence| sequence.rows.len());
        Some(SavedEpisodes {
            subject: episodes.subject.show(&self.session.names()),
            event: episodes.event.0,
            rows,
            limit,
        })
    }

    pub(in crate::model) fn restore_episodes(&mut self, saved: &SavedEpisodes) {
        let Ok(subject) = Subject::parse(&saved.subject, &self.session.names()) else { return };
        let event = StepId(saved.event).min(self.session.end());
        let episodes = self.build_episodes(subject, event, saved.limit.map(Moment::position), None);
        let rows = episodes.current.map_or(saved.rows, |sequence| sequence.rows.len());
        for _ in 0..saved.rows.saturating_sub(rows).div_ceil(UNFOLDED_ROWS).min(MAX_RESTORED_UNFOLDINGS) {
            self.unfold_episode();
        }
    }

    /// Shows more rows of the current episode. Those above its fold keep their numbers.
    pub(super) fn unfold_episode(&mut self) {
        let Some(folded) = self.sequence() else { return };
        let history = self.session.history();
        let max_rows = folded.rows.len() + UNFOLDED_ROWS;
        let unfolded = self.with_stage(folded.episode.subject, |stage| {
            Sequence::with_max_rows(history, stage, &folded.episode, max_rows)
        });
        if let Some(episodes) = self.sequence_view.cache.episodes.get_mut() {
            episodes.current = Some(Rc::new(unfolded));
        }
    }

    /// The lines of the episodes that the user may go back to.
    fn fold_episodes(&self, subject: Subject, episodes: &[Episode]) -> Rc<[EarlierEpisode]> {
        let floor = self.permissions().floor.max(self.bounds().start).max(self.session.prepared_start());
        let reachable = episodes.iter().filter(|episode| Some(episode.start) > floor);
        self.with_stage(subject, |stage| {
            reachable.map(|it| EarlierEpisode { start: it.start, title: it.title(stage) }).collect()
        })
    }

    fn cached_episodes(&self) -> Option<Episodes> {
        self.sequence_view.cache.episodes.borrow().clone().filter(|cached| cached.key == self.episodes_key())
    }

    fn is_same_run(&self, cached: &Episodes) -> bool {
        cached.past == self.session.past() && cached.horizon == self.horizon()
    }

    fn episodes_key(&self) -> Key {
        Key {
            names: Same(self.session.names()),
            scene: self.subject(),
            hidden: self.hidden(),
            lang: self.lang,
        }
    }

    fn with_stage<T>(&self, subject: Subject, build: impl FnOnce(&Stage<'_>) -> T) -> T {
        let hidden = self.hidden();
        let viewer = Viewer { applications: self.profile().applications, ..Viewer::default() };
        self.words(|words| {
            build(&Stage { hidden: &hidden, viewer, ..Stage::new(*words, subject, (0.0, 0.0)) })
        })
    }
}
