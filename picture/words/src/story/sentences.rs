//! The sentences for turning points. Those of one kind share a sentence.

use super::services::{self, Named};
use super::{causes, scope};
use crate::caption::{self, Caption, distinct, rounded};
use crate::outcome::state_label;
use crate::words::{Word, Words};
use kraftscope_core::account::{
    Access, Flow, Harm, HarmCause, HarmKind, Passage, State, Stop, Turn, TurningPoint,
};
use kraftscope_core::beats::{Beat, Kind, Subject};
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;
use kraftscope_core::node::Command;
use kraftscope_core::wire::ErrorCode;

type Args = Vec<(&'static str, String)>;

/// One added sentence, with the turning points that it states.
pub(super) struct Sentence {
    pub(super) caption: Caption,
    pub(super) points: Vec<TurningPoint>,
}

pub(super) struct Narrator<'a> {
    pub(super) words: &'a Words<'a>,
    pub(super) subject: Subject,
    /// The kind of beat that the sentences are added to.
    pub(super) kind: Kind,
    /// The process whose timer that beat waits for.
    pub(super) timer: Option<NodeId>,
    pub(super) passage: &'a Passage,
}

/// What a sentence says about all of its turning points.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Claim {
    key: &'static str,
    /// The processes that it names.
    who: Vec<NodeId>,
    args: Args,
    is_of_reads: bool,
}

impl Narrator<'_> {
    /// The sentences for these turning points in their order, and those for the stops that go on.
    pub(super) fn sentences(&self, points: &[TurningPoint], stops: &[&Stop]) -> [Vec<Sentence>; 2] {
        let mut groups: Vec<(Claim, Vec<TurningPoint>)> = Vec::new();
        let mut begun = Vec::new();
        for point in points {
            let Some(claim) = self.claim(&point.turn, points) else {
                begun.push(point.clone());
                continue;
            };
            match groups.iter_mut().find(|(known, _)| *known == claim) {
                Some((_, own)) => own.push(point.clone()),
                None => groups.push((claim, vec![point.clone()])),
            }
        }
        let news = Vec::from_iter(groups.into_iter().map(|(claim, points)| self.sentence(claim, points)));
        // A stop is repeated only while time passes.
        let is_new =
            |stop: &Stop| begun.iter().any(|point| matches!(&point.turn, Turn::Stop(own) if own == stop));
        let has_news = |stop: &Stop| {
            points
                .iter()
                .any(|point| matches!(point.turn, Turn::Obstacle { service, .. } if service == stop.service))
        };
        let is_repeated = |stop: &Stop| matches!(self.kind, Kind::Wait | Kind::Idle) && !has_news(stop);
        let lasting = Vec::from_iter(stops.iter().copied().filter(|stop| is_repeated(stop) || is_new(stop)));
        let mut sentences = Vec::new();
        for is_absence in [false, true] {
            let own = Vec::from_iter(lasting.iter().copied().filter(|stop| stop.is_absence() == is_absence));
            let is_own = |point: &&TurningPoint| matches!(&point.turn, Turn::Stop(it) if own.contains(&it));
            if !own.is_empty() {
                let points = begun.iter().filter(is_own).cloned().collect();
                sentences.push(Sentence { caption: self.lasting(&own), points });
            }
        }
        if matches!(self.kind, Kind::Wait | Kind::Idle) && stops.is_empty() {
            sentences.extend(self.slowness().map(|caption| Sentence { caption, points: Vec::new() }));
        }
        [news, sentences]
    }

    /// The first sentence of an idle beat in which records do not simply flow.
    pub(super) fn time_passes(&self, beat: &Beat) -> Caption {
        let span = self.words.span(rounded(beat.to.time.since(beat.from.time)));
        caption::from_key(self.words, "beat.idle", &[("span", span)], &[])
    }

    /// Whether a client of the scene is slowed down or does not run.
    pub(super) fn is_hindered(&self) -> bool {
        self.passage.hindrances.iter().any(|(service, _)| scope::has_service(self.subject, *service))
    }

    /// `None` for a stop that goes on, which shares its sentence with the older ones.
    fn claim(&self, turn: &Turn, all: &[TurningPoint]) -> Option<Claim> {
        let claim =
            |key, who: &[NodeId]| Claim { key, who: who.to_vec(), args: Vec::new(), is_of_reads: false };
        let has_begun = |stop: &Stop| all.iter().any(|it| matches!(&it.turn, Turn::Stop(own) if own == stop));
        let has_end = |stop: &Stop| all.iter().any(|it| matches!(&it.turn, Turn::Resume(own) if own == stop));
        let has_returned = |stop: &Stop| self.passage.stops.iter().any(|open| open.service == stop.service);
        let is_fault = matches!(self.kind, Kind::Crash | Kind::Pause | Kind::Cut);
        Some(match turn {
            Turn::Stop(stop) if stop.is_open => return None,
            Turn::Stop(stop) if stop.is_absence() => claim("absent.past", &[]),
            // It has just ended, and a later beat says how long it lasted.
            Turn::Stop(stop) if stop.has_resumed() && !has_end(stop) => claim("blocked.past", &[]),
            Turn::Stop(_) => claim("stopped", &[]),
            // After a new fault, "writes have resumed" could already be false.
            Turn::Resume(stop)
                if (has_begun(stop) || has_returned(stop) || is_fault) && !stop.is_absence() =>
            {
                claim("stopped", &[])
            }
            // Nothing resumes where no record has had to wait.
            Turn::Resume(stop) if stop.service.access.is_write() && !stop.is_felt() => {
                claim("unblocked", &[])
            }
            Turn::Resume(stop) if stop.is_inherited || stop.is_absence() => claim("resumed.late", &[]),
            // Writes and reads differ in their durations, so each has its own sentence.
            Turn::Resume(stop) => {
                Claim { is_of_reads: !stop.service.access.is_write(), ..claim("resumed", &[]) }
            }
            Turn::Obstacle { state: State::OldLeader(leader), .. } => claim("old-leader", &[*leader]),
            Turn::Obstacle { state, .. } => Claim {
                args: vec![("state", state_label(self.words, *state, None))],
                ..claim("obstacle", &[])
            },
            Turn::Coordinator { group, coordinator } => {
                Claim { args: vec![("group", group.to_string())], ..claim("coordinator", &[*coordinator]) }
            }
            Turn::Commits { consumer, obstacle: Some(obstacle), .. } => Claim {
                args: vec![("cause", causes::of_commits(self.words, *obstacle))],
                ..claim("uncommitted", &[*consumer])
            },
            Turn::Commits { consumer, .. } => claim("commits", &[*consumer]),
            Turn::TransactionTimeout { id } => {
                Claim { args: vec![("id", id.to_string())], ..claim("transaction", &[]) }
            }
            Turn::Leader { leader, .. } => claim("leader", &[*leader]),
            Turn::Leaderless { .. } => claim("leaderless", &[]),
            Turn::StepDown { leader, is_deposed: true, .. } => claim("deposed", &[*leader]),
            Turn::StepDown { leader, .. } => claim("steps-down", &[*leader]),
            Turn::Isr { left, joined, .. } if joined.is_empty() => claim("left", left.as_slice()),
            Turn::Isr { left, joined, .. } if left.is_empty() => claim("joined", joined.as_slice()),
            Turn::Isr { left, joined, .. } => Claim {
                args: vec![("other", self.words.list(left.as_slice()))],
                ..claim("replaced", joined.as_slice())
            },
            Turn::Controller(node) => claim("controller", &[*node]),
            Turn::ControllerBack(node) => claim("controller.back", &[*node]),
            Turn::Vacancy { lacks_majority: true } => claim("no-majority", &[]),
            Turn::Vacancy { .. } => claim("vacancy", &[]),
            Turn::Owner { owner, .. } => claim("owner", &[*owner]),
            Turn::Harm(harm) => self.harm(harm),
            Turn::Truncation { broker, .. } => claim("truncated", &[*broker]),
            Turn::Refusal { error: ErrorCode::RequestTimedOut, .. } => claim("timed-out", &[]),
            Turn::Refusal { command, error } => {
                self.failure(["refused", "refused.why"], &[], *command, *error)
            }
            Turn::Exit { client, error } => self.failure(["exit", "exit.why"], &[*client], None, *error),
        })
    }

    fn failure(
        &self,
        [bare, explained]: [&'static str; 2],
        who: &[NodeId],
        command: Option<Command>,
        error: ErrorCode,
    ) -> Claim {
        let cause = causes::of(self.words, command, error);
        let key = if cause.is_some() { explained } else { bare };
        let args = vec![("error", error.word(self.words)), ("cause", cause.unwrap_or_default())];
        Claim { key, who: who.to_vec(), args, is_of_reads: false }
    }

    fn harm(&self, harm: &Harm) -> Claim {
        let (key, who) = match (harm.kind, harm.cause) {
            (
                HarmKind::Lost,
                Some(HarmCause::Unreplicated { successor, .. } | HarmCause::UncleanElection { successor }),
            ) => ("lacks", vec![successor]),
            (HarmKind::Lost, _) => ("lost", Vec::new()),
            (HarmKind::LostUnacknowledged, _) => ("unnoticed", Vec::new()),
            (HarmKind::Skipped, Some(HarmCause::DeletedUnread)) => ("skipped.deleted", Vec::new()),
            (HarmKind::Skipped, _) => ("skipped", Vec::new()),
            (HarmKind::StoredTwice, _) => ("twice", Vec::new()),
            (HarmKind::Reordered, _) => ("reordered", Vec::new()),
            (HarmKind::ReadTwice, _) => ("reread", Vec::new()),
            _ => ("failed", Vec::new()),
        };
        let reader = harm.reader.map(|reader| services::reader_name(self.words, reader));
        Claim { key, who, args: vec![("client", reader.unwrap_or_default())], is_of_reads: false }
    }

    fn sentence(&self, Claim { key, who, mut args, .. }: Claim, points: Vec<TurningPoint>) -> Sentence {
        let turns = || points.iter().map(|point| &point.turn);
        let stops = Vec::from_iter(turns().filter_map(|turn| match turn {
            Turn::Stop(stop) | Turn::Resume(stop) => Some(stop),
            _ => None,
        }));
        let records = turns().map(|turn| if let Turn::Harm(harm) = turn { harm.count } else { 0 });
        let partitions = distinct(turns().filter_map(Turn::partition));
        let count = match &points[0].turn {
            Turn::Harm(_) => records.sum(),
            Turn::Refusal { .. } => points.len() as u64,
            Turn::Leaderless { .. } => partitions.len() as u64,
            _ => who.len() as u64,
        };
        args.extend([("who", self.words.list(&who)), ("n", count.to_string())]);
        let is_obvious = self.is_obvious() || partitions.is_empty();
        args.push(("partition", services::partitions(self.words, partitions)));
        let hindered = Vec::from_iter(turns().filter_map(|turn| match *turn {
            Turn::Obstacle { service, has_peers, .. } => Some(Named { service, is_named: has_peers }),
            _ => None,
        }));
        if !hindered.is_empty() {
            let clients = distinct(hindered.iter().map(|it| it.service.access));
            args.push(("what", services::what(self.words, &hindered, self.is_obvious())));
            args.extend([("m", clients.len().to_string()), ("client", self.names(clients))]);
        }
        let mut key = format!("story.{key}");
        if let Some(longest) = stops.iter().map(|stop| stop.span()).max() {
            args.extend([("what", self.what(&stops)), ("span", self.words.span(rounded(longest)))]);
            args.push(("client", self.clients(&stops)));
            let shortest = stops.iter().map(|stop| stop.span()).min().unwrap_or_default();
            if rounded(shortest) != rounded(longest) && crate::has(self.words.lang, &format!("{key}.several"))
            {
                key += ".several";
            }
        } else if is_obvious && crate::has(self.words.lang, &format!("{key}.here")) {
            key += ".here";
        }
        Sentence { caption: self.say(&key, &args, &who), points }
    }

    /// The sentence for stops that go on, which are all absences or none.
    fn lasting(&self, stops: &[&Stop]) -> Caption {
        let latest = stops[0].latest();
        let has_one_state = stops.iter().all(|stop| stop.latest().state.name() == latest.state.name());
        // A Raft group needs no controller, so there a broker's session explains nothing.
        let is_explained = self.timer.is_some_and(|node| latest.state.nodes().contains(node))
            && !matches!(latest.state, State::OldLeader(_))
            && self.words.mode != Mode::KafkaRaft;
        let key = match self.kind {
            _ if stops[0].is_absence() => "story.absent",
            Kind::Wait if has_one_state && !is_explained => "story.meanwhile.by",
            Kind::Wait => "story.meanwhile",
            _ if has_one_state => "story.blocked.by",
            _ => "story.blocked",
        };
        let state = state_label(self.words, latest.state, None);
        self.say(key, &[("what", self.what(stops)), ("client", self.clients(stops)), ("state", state)], &[])
    }

    /// The sentence for clients that are slowed down.
    fn slowness(&self) -> Option<Caption> {
        let own =
            self.passage.hindrances.iter().filter(|(service, _)| scope::has_service(self.subject, *service));
        let (service, state) = own.clone().find(|(_, state)| state.flow() == Flow::Impaired)?;
        let alike =
            own.filter(|(other, it)| it == state && other.access.is_write() == service.access.is_write());
        let what = Vec::from_iter(alike.map(|(service, _)| Named { service: *service, is_named: true }));
        let args = [
            ("what", services::what(self.words, &what, self.is_obvious())),
            ("state", state_label(self.words, *state, None)),
        ];
        Some(self.say("story.hindered", &args, &[]))
    }

    fn is_obvious(&self) -> bool {
        self.subject.partition().is_some() || self.passage.partitions == 1
    }

    fn what(&self, stops: &[&Stop]) -> String {
        services::what(
            self.words,
            &Vec::from_iter(stops.iter().map(|stop| Named::of(stop))),
            self.is_obvious(),
        )
    }

    fn clients(&self, stops: &[&Stop]) -> String {
        self.names(distinct(stops.iter().map(|stop| stop.service.access)))
    }

    fn names(&self, all: Vec<Access>) -> String {
        self.words
            .join(&Vec::from_iter(all.into_iter().filter_map(|it| services::client_name(self.words, it))))
    }

    /// A partition's name at the start keeps its spelling.
    fn say(&self, key: &str, args: &[(&str, String)], nodes: &[NodeId]) -> Caption {
        let text = self.words.tell(key, args);
        let mut phrases = caption::authored(&text).phrases;
        if let Some(first) = phrases.first_mut()
            && !self.words.starts_with_partition(&text)
        {
            first.text = crate::capital(&first.text);
        }
        Caption { phrases: caption::link(self.words, phrases, nodes), why: String::new() }
    }
}
