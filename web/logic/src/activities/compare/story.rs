//! Folds the beats of one variant into a few steps: its actions, the phases of its wait, and their consequences.

use super::findings::{Findings, is_send, picture_of};
use kraftscope_core::account::{NOTICEABLE, Phase, PhaseKind};
use kraftscope_core::beats::{self, Beat, Fact, Kind, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::sort::Order;
use kraftscope_core::time::Time;

/// The steps of a variant in one scene.
#[derive(Debug)]
pub(super) struct Story {
    pub(super) subject: Subject,
    /// The beats before folding.
    pub(super) beats: Vec<Beat>,
    /// Each starts where the previous one ends.
    pub(super) steps: Vec<Step>,
}

/// What one press plays.
#[derive(Debug)]
pub(super) struct Step {
    pub(super) beat: Beat,
    /// Where the last of several folded beats starts.
    pub(super) last_start: Option<Position>,
    pub(super) topic: Topic,
}

/// What a step's caption is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Topic {
    Action,
    Phase(Phase),
    /// The slowest write is acknowledged, or fails.
    Ending,
    /// The beat itself.
    Consequence,
}

/// When a beat has something to show.
pub(super) fn moment(beat: &Beat) -> Time {
    beat.main().next().map_or(beat.to.time, |part| part.at.time)
}

impl Story {
    pub(super) fn of(history: &History, findings: &Findings, subject: Subject) -> Story {
        let beats = beats::between(history, subject, (findings.start, findings.end), false);
        let mut story = Story { subject, beats, steps: Vec::new() };
        let mut chosen = story.of_wait(history, findings);
        chosen.extend(story.of_actions(findings));
        chosen.order_by(|(beat, _)| beat.to);
        let mut from = findings.start;
        for (beat, topic) in chosen {
            if beat.to > from {
                let last_start = (beat.from > from && !beat.is_lapse()).then_some(beat.from);
                let mut beat = Beat { from, ..beat };
                beat.pulses.retain(|pulse| pulse.time >= from.time);
                from = beat.to;
                story.steps.push(Step { beat, last_start, topic });
            }
        }
        story
    }

    /// The beat that shows each phase. The producer's last attempt and its answer are one step.
    fn of_wait(&self, history: &History, findings: &Findings) -> Vec<(Beat, Topic)> {
        let Some(wait) = &findings.wait else { return Vec::new() };
        let has_ending = wait.write.is_some() && !wait.is_open;
        let mut chosen = Vec::new();
        for phase in findings.phases() {
            let end = picture_of(history, wait, phase);
            let beat = match phase.kind {
                PhaseKind::Write => continue,
                PhaseKind::Discovery if has_ending => continue,
                PhaseKind::Election(_) => {
                    self.fact(&[Kind::Leader, Kind::Elected, Kind::Apply, Kind::Push], phase.start, end)
                }
                PhaseKind::ControllerElection => {
                    self.fact(&[Kind::Activate, Kind::Elected], phase.start, end)
                }
                kind if kind.timeout(&findings.genesis).is_some() => self.lapse(phase.start, end),
                _ => Beat { kind: Kind::Idle, countdown: None, ..self.lapse(phase.start, end) },
            };
            chosen.push((beat, Topic::Phase(*phase)));
        }
        if has_ending {
            chosen.push((
                self.fact(&[Kind::Acknowledge, Kind::GiveUp], wait.end.time, wait.end),
                Topic::Ending,
            ));
        }
        chosen
    }

    /// The last beat of these kinds in a period, extended to its end.
    fn fact(&self, kinds: &[Kind], start: Time, end: Position) -> Beat {
        let fits =
            |beat: &&Beat| kinds.contains(&beat.kind) && beat.to.time >= start && moment(beat) <= end.time;
        match self.beats.iter().rfind(fits) {
            Some(beat) => Beat { to: beat.to.max(end), ..beat.clone() },
            None => self.lapse(end.time, end),
        }
    }

    /// One wait for a whole period. It has the countdown of the wait that overlaps the period most, if that
    /// runs to its end.
    fn lapse(&self, start: Time, end: Position) -> Beat {
        let overlap = |beat: &&Beat| beat.to.time.min(end.time).0.saturating_sub(beat.from.time.max(start).0);
        let lapses = || self.beats.iter().filter(|beat| beat.is_lapse() && overlap(beat) > 0);
        let main = lapses().max_by_key(overlap).filter(|beat| beat.to.time + NOTICEABLE >= end.time);
        Beat {
            subject: main.map_or(self.subject, |beat| beat.subject),
            kind: main.map_or(Kind::Idle, |beat| beat.kind),
            from: end,
            to: end,
            parts: Vec::new(),
            background: Vec::new(),
            countdown: main.and_then(|beat| beat.countdown),
            pulses: lapses()
                .flat_map(|beat| &beat.pulses)
                .filter(|pulse| pulse.time <= end.time)
                .copied()
                .collect(),
            sites: Vec::new(),
        }
    }

    /// Each action, and one beat of each kind that follows from it and that no phase covers.
    fn of_actions(&self, findings: &Findings) -> Vec<(Beat, Topic)> {
        let period = findings
            .phases()
            .first()
            .zip(findings.phases().last())
            .map(|(first, last)| first.start..=last.end);
        let mut chosen: Vec<(Beat, Topic)> = Vec::new();
        let mut acted = findings.start.time;
        let mut told = Vec::new();
        for beat in &self.beats {
            let time = moment(beat);
            if beat.parts.iter().any(|part| matches!(part.fact, Fact::Action(action) if !is_send(action))) {
                chosen.push((beat.clone(), Topic::Action));
                acted = time;
                told.clear();
                continue;
            }
            let is_covered =
                period.as_ref().is_some_and(|period| time >= *period.start() && acted <= *period.end());
            let matters = match beat.kind {
                Kind::Truncate | Kind::Violation | Kind::Race | Kind::Resign => true,
                Kind::Elected => !is_covered || self.subject == Subject::Quorum,
                Kind::Leader | Kind::Leaderless | Kind::Isr | Kind::Follow | Kind::Acknowledge => !is_covered,
                _ => false,
            };
            if matters && !told.contains(&beat.kind) {
                chosen.push((beat.clone(), Topic::Consequence));
                told.push(beat.kind);
            }
        }
        chosen
    }
}
