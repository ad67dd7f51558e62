//! The statements about stopped and slow writes and reads. The stops are the run's turning points.

use super::finding::{Analysis, Finding, Notice, Topic, count};
use super::reasons;
use crate::caption::distinct;
use crate::story::services::{self, Named};
use kraftscope_core::account::{
    Access, Flow, Interval, Lane, MIN_STOP, NOTICEABLE, SHORT_WAIT, Service, State, Stop, notes_after,
};
use kraftscope_core::beats::Subject;
use kraftscope_core::config::Acks;
use kraftscope_core::note::Note;
use kraftscope_core::sort::Order;
use kraftscope_core::time::Span;

/// One lane of the timeline.
pub(super) struct ServiceLane<'a> {
    pub(super) service: Service,
    /// Whether the partition has other producers, or other readers.
    pub(super) has_peers: bool,
    pub(super) lane: &'a Lane,
    /// Its outline without the start-ups.
    counted: Vec<Interval>,
}

/// The lanes of the scene's partitions.
pub(super) fn lanes<'a>(analysis: &'a Analysis<'_>) -> Vec<ServiceLane<'a>> {
    let mut all = Vec::new();
    for (&partition, own) in &analysis.account.timeline().partitions {
        if analysis.subject.partition().is_some_and(|shown| shown != partition) {
            continue;
        }
        for (access, lane) in own.lanes() {
            let peers = own.lanes().filter(|(it, _)| it.is_write() == access.is_write() && it.has_client());
            all.push(ServiceLane {
                service: Service { partition, access },
                has_peers: peers.count() > 1,
                lane,
                counted: analysis.account.without_startups(partition, lane),
            });
        }
    }
    all
}

/// The stops that have not ended, then the longest of those that have, and then what is slow.
pub(super) fn findings(analysis: &Analysis<'_>) -> Vec<Finding> {
    let all = &analysis.stops;
    let mut findings = open(analysis);
    let lanes = lanes(analysis);
    for is_write in [true, false] {
        let topic = topic_of(is_write);
        let is_open = |stop: &Stop| all.iter().any(|other| other.service == stop.service && other.is_open);
        let own = all.iter().filter(|stop| stop.service.access.is_write() == is_write);
        let ended = own.filter(|stop| !is_open(stop) && !stop.is_absence() && !stop.follows_writes(all));
        // The last moment of an earlier stop is news only for the writes, which the user has just repaired.
        let ended = ended.filter(|stop| is_write || stop.span() >= MIN_STOP);
        let services = distinct(ended.clone().map(|stop| stop.service));
        let by_service = services
            .iter()
            .rev()
            .map(|service| Vec::from_iter(ended.clone().filter(|it| it.service == *service)));
        let worst = by_service.max_by_key(|stops| (stops.iter().any(|stop| stop.is_felt()), total(stops)));
        let has_stop = findings.iter().any(|it: &Finding| it.topic == topic || it.topic == Topic::Writes);
        let own = lanes
            .iter()
            .filter(|it| it.service.access.is_write() == is_write && is_told(analysis.subject, it.service));
        let slowest = own.rev().max_by_key(|it| it.time(Flow::Impaired));
        findings.extend(match (worst, slowest) {
            (Some(stops), Some(lane)) if lane.is_mostly_slow(analysis, &stops) => lane.slow(analysis),
            (Some(stops), _) => Some(ended_stops(analysis, &stops)),
            (None, Some(lane)) if !has_stop => lane.slow(analysis),
            (None, _) => None,
        });
    }
    findings
}

/// Whether a result in this scene speaks of a service. An election's leaves out clients that do not exist.
pub(super) fn is_told(subject: Subject, service: Service) -> bool {
    subject.partition().is_none_or(|shown| shown == service.partition)
        && (service.access.has_client() || subject != Subject::Quorum)
}

const fn topic_of(is_write: bool) -> Topic {
    if is_write { Topic::Writes } else { Topic::Reads }
}

fn total(stops: &[&Stop]) -> Span {
    Span(stops.iter().map(|stop| stop.span().0).sum())
}

/// The stops that have not ended. Those that the same sentence describes share it.
fn open(analysis: &Analysis<'_>) -> Vec<Finding> {
    let open = || analysis.stops.iter().filter(|stop| stop.is_open);
    let mut groups: Vec<(&str, Vec<&Stop>)> = Vec::new();
    let (followers, own): (Vec<&Stop>, Vec<&Stop>) =
        open().partition(|stop| stop.follows_writes(&analysis.stops));
    for stop in own {
        let key = open_key(analysis, stop);
        match groups.iter_mut().find(|(known, _)| *known == key) {
            Some((_, stops)) => stops.push(stop),
            None => groups.push((key, vec![stop])),
        }
    }
    for stop in followers {
        let is_cause =
            |it: &&Stop| it.service.partition == stop.service.partition && it.service.access.is_write();
        // A producer that only has a wrong leader in mind does not explain a reader's stop.
        match groups.iter_mut().find(|(key, stops)| *key != "flow.misled" && stops.iter().any(is_cause)) {
            Some((_, stops)) => stops.push(stop),
            None => groups.push((open_key(analysis, stop), vec![stop])),
        }
    }
    groups.order_by(|(_, stops)| (!stops[0].is_felt(), !stops[0].service.access.is_write()));
    groups.into_iter().map(|(key, stops)| open_stops(analysis, key, &stops)).collect()
}

fn open_key(analysis: &Analysis<'_>, stop: &Stop) -> &'static str {
    match () {
        () if stop.is_absence() => "flow.absent",
        () if !stop.is_felt() && matches!(stop.latest().state, State::OldLeader(_)) => "flow.misled",
        () if !stop.is_felt() => "flow.open.idle",
        () if stop.is_inherited => "flow.still",
        () if has_delivered_during(analysis, stop) => "flow.open.mostly",
        () => "flow.open",
    }
}

fn open_stops(analysis: &Analysis<'_>, key: &str, stops: &[&Stop]) -> Finding {
    let first = stops[0];
    let named = Vec::from_iter(stops.iter().map(|stop| Named::of(stop)));
    let clients =
        distinct(stops.iter().filter_map(|it| services::client_name(&analysis.words, it.service.access)));
    let args = [
        ("what", analysis.what(&named)),
        ("client", analysis.words.join(&clients)),
        analysis.span(stops.iter().map(|stop| stop.span()).min().unwrap_or_default()),
    ];
    let mut finding = analysis.finding(key, &args);
    let earlier =
        analysis.stops.iter().filter(|it| it.service == first.service && !it.is_open && !it.is_absence());
    let earlier = Vec::from_iter(earlier);
    if !earlier.is_empty() {
        let what = ("what", analysis.what(&named[..1]));
        let before =
            analysis.say("flow.earlier", &[what, count(earlier.len()), analysis.span(total(&earlier))]);
        finding.text = analysis.join(&[finding.text, before]);
    }
    let reason = if first.is_absence() {
        reasons::unread(analysis, first.service)
    } else {
        reasons::of_states(analysis, first.service, std::slice::from_ref(first.latest()))
    };
    let notice = if key == "flow.misled" { Notice::ShownInLane } else { Notice::Listed };
    let services = stops.iter().map(|stop| stop.service).collect();
    let topic = topic_of(first.service.access.is_write());
    Finding { topic, services, ..finding }.noticed(notice).because(reason).lasting(Span::ZERO)
}

/// The stops of one service, which have all ended.
fn ended_stops(analysis: &Analysis<'_>, stops: &[&Stop]) -> Finding {
    let last = stops[stops.len() - 1];
    let service = last.service;
    let is_felt = stops.iter().any(|stop| stop.is_felt());
    let key = match is_felt {
        _ if last.is_inherited && last.has_resumed() => "flow.resumed",
        false => "flow.stopped.idle",
        true => "flow.stopped",
    };
    let args = [("what", analysis.what(&[Named::of(last)])), analysis.span(total(stops)), count(stops.len())];
    let intervals = Vec::from_iter(stops.iter().flat_map(|stop| &stop.intervals).copied());
    let finding = Finding {
        topic: topic_of(service.access.is_write()),
        services: vec![service],
        ..analysis.finding(key, &args)
    };
    finding
        .noticed(if is_felt { Notice::Listed } else { Notice::ShownInLane })
        .because(reasons::of_states(analysis, service, &intervals))
        .lasting(total(stops))
}

/// Whether a record has got through after the onset of a stop, in a state too fleeting for the outline.
fn has_delivered_during(analysis: &Analysis<'_>, stop: &Stop) -> bool {
    let Service { partition: own, access } = stop.service;
    let mut lanes = analysis.account.timeline().partitions[&own].lanes();
    let Some((_, lane)) = lanes.find(|(it, _)| *it == access) else { return false };
    notes_after(analysis.run.history, stop.intervals[0].start.event).any(|log| match (log.note, access) {
        (Note::ProduceAcknowledged { partition, .. }, Access::Writes(_))
        | (Note::RecordsConsumed { partition, .. }, Access::Reads(_)) => {
            partition == own
                && log.time > stop.start() + SHORT_WAIT
                && lane.at(log.time).is_some_and(|interval| interval.client == log.node)
        }
        _ => false,
    })
}

fn write_lanes<'a>(analysis: &'a Analysis<'_>) -> Vec<ServiceLane<'a>> {
    lanes(analysis).into_iter().filter(|it| it.service.access.is_write()).collect()
}

/// The sentence for writes that have had at most a brief stop. `None` if no producer was writing.
pub(super) fn continuity(analysis: &Analysis<'_>) -> Option<String> {
    let all = write_lanes(analysis);
    let is_steady =
        |it: &ServiceLane<'_>| it.time(Flow::Absent) == Span::ZERO && it.time(Flow::Impaired) < MIN_STOP;
    if !all.iter().any(|it| it.service.access.has_client())
        || !all.iter().all(is_steady)
        || analysis.find(Topic::Writes).is_some()
    {
        return None;
    }
    let stops =
        all.iter().flat_map(|it| it.stretches(Flow::Stopped)).filter(|stop| length(stop) >= SHORT_WAIT);
    let are_waits_known = analysis.view.producers.iter().all(|producer| producer.acks != Acks::Zero);
    let waited = analysis.account.waits().iter().map(|wait| wait.span()).max().unwrap_or_default();
    Some(match stops.map(|stop| (stop.iter().any(|it| it.records_since.is_some()), length(stop))).max() {
        None => analysis.say("flow.unbroken", &[]),
        Some((is_felt, _)) if waited < SHORT_WAIT && (are_waits_known || !is_felt) => {
            analysis.say("flow.brief.idle", &[])
        }
        Some((_, span)) => analysis.say("flow.brief", &[analysis.span(span)]),
    })
}

/// Why writes have had a brief stop, if they have.
pub(super) fn brief_reason(analysis: &Analysis<'_>) -> Option<String> {
    let all = write_lanes(analysis);
    let stops = all.iter().flat_map(|it| it.stretches(Flow::Stopped).map(|stop| (it.service, stop)));
    let (service, stop) =
        stops.filter(|(_, stop)| length(stop) >= NOTICEABLE).max_by_key(|(_, stop)| length(stop))?;
    reasons::of_states(analysis, service, stop)
}

/// The sentence that counts the partitions whose writes have stopped, if there are several and one has recovered.
pub(super) fn extent(analysis: &Analysis<'_>) -> Option<String> {
    let writes = analysis.stops.iter().filter(|stop| stop.service.access.is_write());
    let stopped = distinct(writes.clone().map(|stop| stop.service.partition));
    let total = ("of", analysis.account.timeline().partitions.len().to_string());
    let is_news = stopped.len() > 1 && writes.clone().all(|stop| !stop.is_open);
    is_news.then(|| analysis.say("flow.extent", &[count(stopped.len()), total]))
}

fn length(stretch: &[Interval]) -> Span {
    Span(stretch.iter().map(|interval| interval.span().0).sum())
}

impl ServiceLane<'_> {
    pub(super) fn time(&self, flow: Flow) -> Span {
        Span(self.stretches(flow).map(|stretch| length(stretch).0).sum())
    }

    /// The uninterrupted periods with this flow.
    fn stretches(&self, flow: Flow) -> impl Iterator<Item = &[Interval]> {
        self.counted
            .split(move |interval| interval.state.flow() != flow)
            .filter(|stretch| !stretch.is_empty())
    }

    fn longest_wait(&self, analysis: &Analysis<'_>) -> Span {
        let is_own = |producer, partition| Service::writes(partition, producer) == self.service;
        let own = analysis.account.waits().iter().filter(|it| is_own(it.producer, it.partition));
        own.map(|wait| wait.span()).max().unwrap_or_default()
    }

    /// Whether these stops explain only a small part of the time that a write has waited.
    fn is_mostly_slow(&self, analysis: &Analysis<'_>, stops: &[&Stop]) -> bool {
        let felt = stops.iter().filter(|stop| stop.is_felt()).map(|stop| stop.span());
        stops[0].service == self.service
            && self.longest_wait(analysis) > felt.fold(SHORT_WAIT, Span::max) * 2
            && self.slow(analysis).is_some()
    }

    fn slow(&self, analysis: &Analysis<'_>) -> Option<Finding> {
        let impaired = self.stretches(Flow::Impaired).flatten();
        let slow = Vec::from_iter(
            impaired.filter(|it| !matches!(it.state, State::StaleLeader(_) | State::Rejected(_))).copied(),
        );
        let is_open = slow.last()?.end == analysis.run.history.now();
        let wait = self.longest_wait(analysis);
        let (key, span) = match is_open {
            _ if length(&slow) < MIN_STOP => return None,
            _ if wait >= SHORT_WAIT => ("flow.slow.wait", wait),
            true => ("flow.slow.open", Span::ZERO),
            false => ("flow.slow", length(&slow)),
        };
        let what = analysis.what(&[Named { service: self.service, is_named: self.has_peers }]);
        let finding = Finding {
            topic: topic_of(self.service.access.is_write()),
            services: vec![self.service],
            ..analysis.finding(key, &[("what", what), analysis.span(span)])
        };
        Some(finding.because(reasons::of_states(analysis, self.service, &slow)).lasting(span))
    }
}
