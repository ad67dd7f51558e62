//! The second cluster of a lesson card that compares two. It repeats the actions of the card's own run at the same
//! times and follows its clock. Only the card's own run has captions and takes the user's clicks.
//!
//! A card that compares a write in two modes shows one cluster at a time, above a bar for each.

use super::bars::{GrowingChart, bar};
use super::{mode_title, title};
use kraftscope_core::account::{Account, Breakdown, HORIZON};
use kraftscope_core::mode::Mode;
use kraftscope_core::sort::Order;
use kraftscope_tutorials::compared;

use crate::i18n::words::Words;
use crate::i18n::{Lang, side_title, t, tr};
use crate::run::playback::Playback;
use crate::run::player::Player;
use crate::run::reel::Shot;
use crate::run::session::{MAX_STEP_EVENTS, Session};
use kraftscope_core::beats::{self, Beat, Position, Subject};
use kraftscope_core::compare::{Runner, Step, Variant};
use kraftscope_core::history::{History, MAX_EVENTS_PER_LINE};
use kraftscope_core::id::{NodeId, NodeKind, StepId};
use kraftscope_core::scenario::Line;
use kraftscope_core::scenario::moment::ScriptPosition;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::genesis::Genesis;
use std::rc::Rc;

/// The cluster beside a card's own.
#[derive(Debug)]
pub struct Beside {
    variant: Variant,
    /// Its run.
    pub session: Session,
    /// The start of the card.
    start: Time,
    /// The state of the card's own run that it has repeated: the number of its changes, and its last event.
    repeated: (u64, StepId),
    /// Its waits since the start of the card. Its other beats take no time on the shared clock.
    waits: Vec<Rc<Beat>>,
    /// The time that it shows.
    time: Option<Time>,
    /// The slowest write of each cluster, in the order of the modes. Empty if the card has two panes instead.
    writes: Vec<(Mode, Option<Breakdown>)>,
    /// Whether it takes the place of the card's own cluster above the bars.
    pub is_shown: bool,
}

/// The slowest write from `start` on, which may end after the card.
fn slowest_write(session: &Session, start: Time, end: Time) -> Option<Breakdown> {
    let mut history = session.history().clone();
    history.run_to(start, MAX_STEP_EVENTS);
    let from = Position::of(&history);
    history.run_to(end, MAX_STEP_EVENTS);
    let wait = Account::new(&history, from).slowest_write()?;
    if !wait.is_open {
        return Some(wait);
    }
    history.run_to(end.max(wait.start + HORIZON), MAX_STEP_EVENTS);
    Account::new(&history, from).slowest_write()
}

/// Performs the actions of a card's own run in another. They keep their nodes, because the card's text names them.
fn repeat(own: &Session, history: History) -> History {
    let mut steps = Vec::new();
    for done in own.interventions() {
        steps.push(Step::new(Line::Seek(ScriptPosition::Event(done.event, Some(done.time)))));
        steps.push(Step::new(Line::Act(own.line(&done.action))));
    }
    let max_events = MAX_EVENTS_PER_LINE * steps.len() as u64;
    let mut runner = Runner::new(history, steps, max_events);
    // A cluster that is too busy shows as much as it has run.
    let _ = runner.advance(u64::MAX);
    runner.history
}

impl Beside {
    /// `None` if the card's cluster has no such variant.
    pub fn of(own: &Session, variant: Variant, start: Time, subject: Subject) -> Option<Beside> {
        let history = History::new(variant.of(own.genesis()).ok()?).ok()?;
        let mut session = Session::of(repeat(own, history));
        session.adopt();
        let [from, until] = [start, own.end_time()].map(|time| {
            session.seek_time(time);
            Position { event: session.event(), time }
        });
        let beats = beats::between(session.history(), subject, (from, until), false);
        let waits = beats.into_iter().filter(Beat::is_lapse).map(Rc::new).collect();
        Some(Beside {
            variant,
            session,
            start,
            repeated: (own.past(), own.end()),
            waits,
            time: None,
            writes: Vec::new(),
            is_shown: false,
        })
    }

    /// Replaces the two panes with bars, if the clusters differ in their mode.
    pub fn add_bars(&mut self, own: &Session) {
        if self.variant.mode.is_some() {
            let end = own.end_time().max(self.start);
            self.writes = [own, &self.session]
                .map(|run| (run.genesis().mode, slowest_write(run, self.start, end)))
                .into();
            self.writes.order_by(|(mode, _)| Mode::ALL.iter().position(|other| other == mode));
        }
    }

    /// Whether the card has bars instead of two panes.
    pub fn has_bars(&self) -> bool {
        !self.writes.is_empty()
    }

    /// Whether a bar has anything to show.
    pub fn has_writes(&self) -> bool {
        self.writes.iter().any(|(_, wait)| wait.is_some())
    }

    /// Shows the cluster of the bar with this index.
    pub fn show(&mut self, index: usize) {
        self.is_shown = self.writes.get(index).map(|(mode, _)| *mode) == self.variant.mode;
    }

    /// The bars. Both are whole once the card's own write or its script has ended.
    pub fn chart(&self, lang: Lang, player: &Player, playback: &Playback) -> GrowingChart {
        let is_other = |mode: Mode| Some(mode) == self.variant.mode;
        let own = self.writes.iter().find(|(mode, _)| !is_other(*mode)).and_then(|(_, wait)| wait.as_ref());
        let is_over = own.is_some_and(|wait| {
            player.time() >= wait.end.time || (playback.end().is_none() && player.time() > wait.start)
        });
        let mut growing = GrowingChart::default();
        growing.chart.heading = tr(lang, "compare.question.write");
        for (index, (mode, wait)) in self.writes.iter().enumerate() {
            let words = Words { lang, mode: *mode, topics: &self.session.names() };
            let mut bar = bar(&words, mode_title(lang, *mode), wait.as_ref());
            bar.is_current = is_other(*mode) == self.is_shown;
            match wait {
                None => bar.progress = Some(Span::ZERO),
                Some(wait) if !is_over => growing.periods.push((index, wait.start..wait.end.time)),
                Some(_) => {}
            }
            growing.chart.bars.push(bar);
        }
        growing
    }

    /// Brings it to the time of the card's own run.
    pub(crate) fn follow(
        mut self,
        own: &Session,
        player: &Player,
        playback: &Playback,
        subject: Subject,
    ) -> Option<Beside> {
        // While the user plays on, the run grows in every frame, and only a new action needs a replay.
        let is_scripted = playback.end().is_some() && self.repeated.1 != own.end();
        if self.repeated.0 != own.past() || is_scripted {
            let has_bars = self.has_bars();
            self = Beside::of(own, self.variant, self.start, subject)?;
            if has_bars {
                self.add_bars(own);
            }
        }
        if self.time.replace(player.time()) != Some(player.time()) {
            self.session.seek_time(player.time());
        }
        Some(self)
    }

    /// The wait that it is in at `time`.
    pub fn shot(&self, time: Time) -> Option<Shot> {
        let beat = self.waits.iter().find(|beat| beat.from.time < time && time < beat.to.time)?;
        let progress = time.since(beat.from.time).0 as f64 / beat.to.time.since(beat.from.time).0 as f64;
        Some(Shot { beat: Rc::clone(beat), ends: None, origin: None, progress })
    }

    /// The titles of the card's own cluster and of this one.
    pub fn titles(&self, lang: Lang, own: &Genesis) -> [String; 2] {
        if self.variant.max_partitions.is_some() {
            let counts = [own, self.session.genesis()].map(compared::partition_count);
            return counts.map(|count| t(lang, "compare.partition-count", &[("n", count.to_string())]));
        }
        let value = |key: &String| Some((key.clone(), own.settings.get(key)?.to_string()));
        let same = Variant {
            mode: self.variant.mode.map(|_| own.mode),
            release: self.variant.release.map(|_| own.settings.release),
            settings: self.variant.settings.iter().filter_map(|(key, _)| value(key)).collect(),
            max_partitions: None,
        };
        [(&same, &self.variant), (&self.variant, &same)].map(|(side, other)| {
            let by_mode = side.mode.and_then(|mode| side_title(lang, mode, other.mode?));
            by_mode.unwrap_or_else(|| title(lang, side, own))
        })
    }

    /// How many messages a run's brokers have exchanged between the start of the card and its cursor.
    pub fn messages(&self, session: &Session) -> usize {
        let is_broker = |node: NodeId| node.kind() == NodeKind::Broker;
        let steps = session.history().steps(StepId(1)..session.event().next()).rev();
        steps
            .take_while(|(_, step)| step.time > self.start)
            .filter(|(_, step)| {
                step.node.is_some_and(is_broker) && step.delivered.is_some_and(|it| is_broker(it.from))
            })
            .count()
    }
}
