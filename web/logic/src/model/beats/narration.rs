//! The caption on the screen. It is the beat's own, unless that would come too early or say nothing.

use super::plain;
use crate::i18n::caption::{self, Caption};
use crate::i18n::{t, tr};
use crate::model::experiment::{self, Scope};
use crate::model::{Context, Model};
use crate::run::reel::{self, Shot};
use crate::run::sending;
use kraftscope_core::beats::{Beat, Fact, Kind, Pulse, Subject, Timeout, Unsettled};
use kraftscope_core::history::Replay;
use kraftscope_core::node::Command;
use kraftscope_core::time::Span;
use kraftscope_core::view::Health;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;
use kraftscope_scenes::states_result;
use std::rc::Rc;

/// An idle beat of this length leads to nothing in a run without an end: the search for a fact has given up.
pub(in crate::model) const UNEVENTFUL_SPAN: Span = Span::secs(4);

/// What a series of idle beats amounts to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Routine {
    /// The goal is this far ahead, and needs no further action.
    GoalAhead(Span),
    /// The result of the user's action is yet to come.
    Settling,
    /// The producer has nothing to send, so the user is invited to act.
    Invitation,
    /// The cluster works as usual.
    Steady,
}

impl Model {
    /// The caption to show now, if there is a beat, a row or a prompt.
    pub fn shown_caption(&self) -> Option<Caption> {
        let stand_in = || {
            if self.shows_sequence() {
                return None;
            }
            if self.welcome {
                return self.welcome_ending().or_else(|| self.paused_welcome_caption());
            }
            let shot = self.reel.shot()?;
            self.pending_caption(shot).or_else(|| self.routine_caption(&shot.beat))
        };
        let running = || Some(self.ticket()?.caption);
        experiment::prompt_caption(self).or_else(running).or_else(stand_in).or_else(|| self.caption())
    }

    /// Whether the caption will change once the moving picture has reached its result.
    pub fn has_pending_caption(&self) -> bool {
        !self.playback.is_still() && self.reel.shot().and_then(|shot| self.pending_caption(shot)).is_some()
    }

    /// What is happening, while the picture has yet to reach the result. Without motion, it shows that at once.
    fn pending_caption(&self, shot: &Shot) -> Option<Caption> {
        if !self.reel.is_caption_pending() || self.player.reduces_motion || self.welcome {
            return None;
        }
        let beat = &*shot.beat;
        // A folded step plays its last beat in full. After a question, that is no detail to skip.
        let is_asked = self.profile().card.is_some_and(|(lesson, card)| lesson.cards[card].predict.is_some());
        let is_skipping = shot.origin.is_some() && !is_asked;
        let mut pending = self.words(|words| {
            if is_skipping {
                caption::from_key(words, "moment.pending.folded", &[], &[])
            } else if states_result(beat) {
                caption::pending(words, beat)
            } else {
                reel::caption(words, self.subject(), &self.hidden(), None, beat)
            }
        });
        if let Some(syllabus) = self.profile().syllabus {
            if !is_skipping && !states_result(beat) {
                pending = self.words(|words| syllabus.caption(words, beat, pending, true));
            }
            if syllabus.untaught(&pending.sentence()).is_some() {
                pending = plain(tr(self.lang, "moment.pending"), String::new());
            }
        }
        pending.why.clear();
        Some(pending)
    }

    /// One steady sentence for a series of idle beats.
    fn routine_caption(&self, beat: &Beat) -> Option<Caption> {
        Some(match self.routine(beat)? {
            Routine::GoalAhead(span) => {
                let span = self.words(|words| words.span(caption::rounded(span)));
                plain(t(self.lang, "moment.goal-ahead", &[("span", span)]), String::new())
            }
            Routine::Settling => self.settling_caption(beat),
            Routine::Invitation => self.words(|words| caption::from_key(words, "moment.quiet", &[], &[])),
            Routine::Steady => plain(tr(self.lang, "moment.routine"), String::new()),
        })
    }

    fn routine(&self, beat: &Beat) -> Option<Routine> {
        let is_endless =
            self.playback.end().is_none() && (experiment::scope(self).is_some() || !self.is_guided());
        if beat.kind != Kind::Idle || !is_endless || beat.to.time.since(beat.from.time) < UNEVENTFUL_SPAN {
            return None;
        }
        if self.welcome || self.has_news(beat) {
            return None;
        }
        Some(match experiment::time_to_goal(self) {
            Some(span) => Routine::GoalAhead(span),
            None if experiment::awaits_result(self) && self.has_stops(beat) => return None,
            None if experiment::awaits_result(self) => Routine::Settling,
            // In a Raft group, the routine is worth its own caption.
            None if beat.subject.partition().is_some()
                && !beat.pulses.is_empty()
                && beat.pulses.iter().all(Pulse::is_raft_heartbeat) =>
            {
                return None;
            }
            None if self.waits_for_record() => Routine::Invitation,
            None => Routine::Steady,
        })
    }

    /// Whether the picture shows a cluster that has nothing to do until the user acts.
    pub fn invites_action(&self) -> bool {
        let beat = self.reel.shot().map(|shot| &*shot.beat).or(self.reel.latest.beat());
        !self.shows_sequence() && beat.and_then(|beat| self.routine(beat)) == Some(Routine::Invitation)
    }

    /// Whether the scene of a sandbox has a producer with nothing to do.
    pub(in crate::model) fn waits_for_record(&self) -> bool {
        let view = self.session.view();
        let is_idle = sending::producer(&view).is_some_and(|it| it.queued == 0 && it.in_flight.is_empty());
        let has_clients = !matches!(self.subject(), Subject::Quorum | Subject::Voters(_) | Subject::Metadata);
        is_idle && has_clients && !sending::is_steady(&view) && experiment::scope(self) == Some(Scope::Free)
    }

    /// How the producer has chosen among several partitions for the records that the user sends in this beat.
    pub(super) fn partition_choice(&self, beat: &Beat) -> Option<String> {
        let Fact::Action(Action::Call(_, Command::Send { topic, partition: None, key, .. })) =
            beat.parts.first()?.fact
        else {
            return None;
        };
        if beat.kind != Kind::Append || self.is_guided() {
            return None;
        }
        self.session.view().partitions.iter().filter(|row| row.partition.topic == topic).nth(1)?;
        let sends = beat.parts.iter().filter(|part| matches!(part.fact, Fact::Action(_))).count();
        let text = match sends {
            _ if key.is_empty() => "moment.without-key",
            1 => "moment.with-key",
            _ => "moment.with-keys",
        };
        Some(t(self.lang, text, &[("key", key.to_string())]))
    }

    fn settling_caption(&self, beat: &Beat) -> Caption {
        let delayed = self.delayed_message(beat).map(|Link { from, to }| {
            self.words(|words| {
                words.tell("moment.delayed", &[("from", words.node(from)), ("to", words.node(to))])
            })
        });
        let middle = beat.from.time + beat.to.time.since(beat.from.time) / 2;
        let why = delayed.or_else(|| Some(self.unsettled_sentence(experiment::unsettled(self, middle)?)));
        plain(tr(self.lang, "moment.settling"), why.unwrap_or_default())
    }

    /// Whether the beat's reason says more than a warning in its place would: why a dead process's message arrives, how
    /// a repair takes effect, or how a Raft group with a running majority elects its leader.
    pub fn prefers_reason(&self) -> bool {
        let Some(beat) = self.reel.shot().map(|shot| &*shot.beat) else { return false };
        let is_election = beat.countdown.is_some_and(|timer| timer.timeout == Timeout::RaftElection)
            || beat
                .parts
                .iter()
                .any(|part| matches!(part.kind, Some(Kind::PreVote | Kind::Candidate | Kind::Ballot)));
        if !is_election || !self.subject().is_raft_group(self.session.genesis().mode) {
            return beat.stopped_sender().is_some() || (!beat.is_lapse() && experiment::is_recovering(self));
        }
        let view = self.session.view();
        self.subject().partitions(&view).any(|row| {
            2 * row.copies.iter().filter(|copy| copy.health == Health::Up).count() > row.copies.len()
        })
    }

    /// Makes what blocks the cluster the caption of an idle beat, which has nothing else to say.
    pub fn blocked_caption(&self, warning: &str) -> Option<Caption> {
        let beat = self.reel.shot().map(|shot| &*shot.beat).or(self.reel.latest.beat())?;
        let is_idle =
            beat.kind == Kind::Idle && !self.shows_sequence() && experiment::time_to_goal(self).is_none();
        (is_idle && !self.has_news(beat)).then(|| plain(warning.to_owned(), String::new()))
    }

    /// Whether a still picture is described by its events, because the user inspects them or moves by them.
    pub fn shows_events(&self) -> bool {
        !self.moves_by_beats()
            || self.shows_dock()
            || self.session.is_fed()
            || self.player.loop_range.is_some()
    }

    /// A still picture keeps the caption of the beat that led to it, once that beat has been found.
    pub fn still_caption(&self) -> Caption {
        let key = match self.reel.latest.beat() {
            _ if self.session.drawn_start().is_some_and(|it| it.event == self.session.event()) => {
                "drawn.start"
            }
            _ if self.session.event().0 == 0 => "moment.start",
            Some(beat) => return self.routine_caption(beat).unwrap_or_else(|| self.caption_of(beat)),
            None => "moment.still",
        };
        plain(t(self.lang, key, &[("time", self.position().time.to_string())]), String::new())
    }
}

impl Context {
    /// A message that is still delayed at the start of a beat, although its link has been restored.
    fn delayed_message(&self, beat: &Beat) -> Option<Link> {
        let mut actions = self.session.interventions().iter().map(|done| done.action);
        if !actions.any(|action| matches!(action, Action::Configure(_) | Action::Delay(..))) {
            return None;
        }
        let view = if self.session.is_large() {
            self.session.view().0
        } else {
            Rc::new(Replay::after(self.session.history(), beat.from.event).sim().view(0))
        };
        let delayed = view.flights.iter().find(|flight| {
            let is_faulty = view.links.iter().any(|link| (link.from, link.to) == (flight.from, flight.to));
            !is_faulty
                && !flight.lost
                && !flight.blocked
                && flight.deliver_at.since(flight.sent_at) > UNEVENTFUL_SPAN
        })?;
        Some(Link { from: delayed.from, to: delayed.to })
    }

    fn unsettled_sentence(&self, reason: Unsettled) -> String {
        let key = match reason {
            Unsettled::Timeout(timer) => {
                let node = self.words(|words| words.node(timer.node));
                let args = [("node", node), ("setting", timer.timeout.setting().to_owned())];
                return t(self.lang, "moment.settling.timeout", &args);
            }
            Unsettled::Action => "moment.settling.action",
            Unsettled::Start => "moment.settling.start",
            Unsettled::Rebalance => "moment.settling.rebalance",
            Unsettled::Replica => "moment.settling.replica",
            Unsettled::Write => "moment.settling.write",
            Unsettled::Read => "moment.settling.read",
        };
        tr(self.lang, key)
    }
}
