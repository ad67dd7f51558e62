//! How long writes and reads stopped or were slow, for the client and the partition that have suffered most.

use super::finding::{Finding, Study, Topic, count};
use super::{harms, state_reason};
use crate::caption::distinct;
use kraftscope_core::account::{Flow, Interval, Lane, Reader, SHORT_WAIT, State};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::time::Span;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// A shorter stop is the side effect of a change, such as a follower's backoff of 1 s, and the change is the news.
const BRIEF: Span = Span::millis(1500);

/// One lane of the timeline.
pub(super) struct Service<'a> {
    pub(super) topic: Topic,
    pub(super) partition: TopicPartition,
    pub(super) producer: Option<NodeId>,
    pub(super) reader: Option<Reader>,
    /// The client's name, if the partition has several.
    pub(super) name: Option<String>,
    pub(super) lane: &'a Lane,
    pub(super) outline: Vec<Interval>,
}

/// The lanes of the scene for writes or for reads, the worst first.
pub(super) fn services<'a>(study: &'a Study<'_>, topic: Topic) -> Vec<Service<'a>> {
    let mut all = Vec::new();
    let partitions = study.account.timeline().partitions.iter();
    for (&partition, own) in
        partitions.filter(|(id, _)| study.subject.partition().is_none_or(|shown| shown == **id))
    {
        let service = |lane: &'a Lane| Service {
            topic,
            partition,
            producer: None,
            reader: None,
            name: None,
            lane,
            outline: lane.outline(),
        };
        let first = all.len();
        if topic == Topic::Writes {
            all.extend(
                own.writes.iter().map(|(producer, lane)| Service { producer: *producer, ..service(lane) }),
            );
        } else {
            all.extend(own.reads.iter().map(|(reader, lane)| Service { reader: *reader, ..service(lane) }));
        }
        if all[first..].iter().filter(|it| it.has_client()).count() > 1 {
            for it in &mut all[first..] {
                it.name = it
                    .producer
                    .map(|node| study.words.node(node))
                    .or(it.reader.map(|reader| harms::reader_name(study, reader)));
            }
        }
    }
    all.sort_by_cached_key(|it| {
        let seconds = it.time(Flow::Stopped).max(it.time(Flow::Impaired)).0 / BRIEF.0;
        let is_felt = it.outline.iter().any(|part| part.has_records && part.state.flow() > Flow::Normal);
        let stopped = it.time(Flow::Stopped).0 / BRIEF.0;
        Reverse((
            is_felt && seconds > 0,
            stopped,
            seconds,
            Some(it.partition) == study.partition,
            it.has_client(),
        ))
    });
    all
}

pub(super) fn findings(study: &Study<'_>) -> Vec<Finding> {
    let of_topic = |topic| {
        let all = services(study, topic);
        let worst = all.first().filter(|it| it.has_client() || study.subject != Subject::Quorum)?;
        Some(Finding { topic, ..worst.finding(study)? })
    };
    [Topic::Writes, Topic::Reads].into_iter().filter_map(of_topic).collect()
}

/// Whether the reads have a story of their own. Usually they just stop when the writes do.
pub(super) fn do_reads_matter(study: &Study<'_>) -> bool {
    let [writes, reads] = [Topic::Writes, Topic::Reads].map(|topic| services(study, topic));
    let Some((writes, reads)) = writes.first().zip(reads.first()) else { return false };
    let stopped = writes.time(Flow::Stopped);
    let is_longer = reads.has_client() && reads.time(Flow::Stopped) > stopped + stopped / 2 + BRIEF;
    study.find(Topic::Reads).is_some() && (is_longer || study.find(Topic::Writes).is_none())
}

/// The sentence for writes that have had at most a brief stop. `None` if no producer was writing.
pub(super) fn continuity(study: &Study<'_>) -> Option<String> {
    let all = services(study, Topic::Writes);
    let is_present = |it: &Service<'_>| it.time(Flow::Absent) == Span::ZERO;
    if !all.iter().any(Service::has_client)
        || !all.iter().all(is_present)
        || study.find(Topic::Writes).is_some()
    {
        return None;
    }
    let longest = all.iter().flat_map(|it| it.stretches(Flow::Stopped)).map(length).max().unwrap_or_default();
    let has_zombie = all.iter().any(|it| it.time(Flow::Impaired) >= BRIEF);
    let key = if longest < SHORT_WAIT { "flow.unbroken" } else { "flow.brief" };
    (!has_zombie).then(|| study.say(key, &[study.span(longest)]))
}

/// The sentence that counts the partitions whose writes have stopped, if there are several.
pub(super) fn extent(study: &Study<'_>) -> Option<String> {
    let all = services(study, Topic::Writes);
    let stopped = distinct(all.iter().filter(|it| it.time(Flow::Stopped) >= BRIEF).map(|it| it.partition));
    let total = ("of", study.account.timeline().partitions.len().to_string());
    (stopped.len() > 1).then(|| study.say("flow.extent", &[count(stopped.len()), total]))
}

fn length(stretch: &[Interval]) -> Span {
    Span(stretch.iter().map(|interval| interval.span().0).sum())
}

impl Service<'_> {
    pub(super) const fn has_client(&self) -> bool {
        self.producer.is_some() || self.reader.is_some()
    }

    pub(super) fn time(&self, flow: Flow) -> Span {
        Span(self.stretches(flow).map(|stretch| length(stretch).0).sum())
    }

    /// The uninterrupted periods with this flow.
    fn stretches(&self, flow: Flow) -> impl Iterator<Item = &[Interval]> {
        self.outline
            .split(move |interval| interval.state.flow() != flow)
            .filter(|stretch| !stretch.is_empty())
    }

    fn finding(&self, study: &Study<'_>) -> Option<Finding> {
        let own = study
            .account
            .waits()
            .iter()
            .filter(|it| (Some(it.producer), it.partition) == (self.producer, self.partition));
        let wait = own.map(|wait| wait.span()).max().unwrap_or_default();
        let stopped = self.time(Flow::Stopped);
        let slow = self.slow(study, wait);
        if stopped < BRIEF
            || (slow.is_some() && wait > stopped * 2 && self.outline.last()?.state.flow() != Flow::Stopped)
        {
            slow
        } else {
            self.stop(study)
        }
    }

    fn stop(&self, study: &Study<'_>) -> Option<Finding> {
        let stops = Vec::from_iter(self.stretches(Flow::Stopped));
        let last = *stops.last()?;
        let is_open = last.last()?.end == study.run.history.now() && length(last) >= BRIEF;
        let is_old = last[0].start == study.run.start;
        let told = if is_open { last.to_vec() } else { stops.concat() };
        // A reader without a leader has nothing to wait for, but it does poll.
        let is_real = told.iter().any(|it| it.has_records) || self.reader.is_some();
        let key = match (is_open, is_real) {
            (true, false) => "flow.open.idle",
            (true, true) if is_old => "flow.still",
            (true, true) => "flow.open",
            (false, _) if is_old && self.outline.last()?.state.flow() != Flow::Absent => "flow.resumed",
            (false, false) => "flow.stopped.idle",
            (false, true) => "flow.stopped",
        };
        let args = [("what", self.what(study)), study.span(length(&told)), count(stops.len())];
        let reason = self.reason(study, if is_open { &told[told.len() - 1..] } else { &told });
        Some(study.finding(key, &args).because(reason).lasting(if is_open {
            Span::ZERO
        } else {
            length(&told)
        }))
    }

    fn slow(&self, study: &Study<'_>, wait: Span) -> Option<Finding> {
        let impaired = self.stretches(Flow::Impaired).flatten();
        let slow = Vec::from_iter(impaired.filter(|it| !matches!(it.state, State::StaleLeader(_))).copied());
        let is_open = slow.last()?.end == study.run.history.now();
        let (key, span) = match is_open {
            _ if length(&slow) < BRIEF => return None,
            _ if wait >= SHORT_WAIT => ("flow.slow.wait", wait),
            true => ("flow.slow.open", Span::ZERO),
            false => ("flow.slow", length(&slow)),
        };
        let finding = study.finding(key, &[("what", self.what(study)), study.span(span)]);
        Some(finding.because(self.reason(study, &slow)).lasting(span))
    }

    /// Explains the state that has taken the most time.
    fn reason(&self, study: &Study<'_>, intervals: &[Interval]) -> Option<String> {
        let mut totals = BTreeMap::<&str, u64>::new();
        for interval in intervals {
            *totals.entry(interval.state.name()).or_default() += interval.span().0;
        }
        let main = intervals.iter().max_by_key(|it| (totals[it.state.name()], it.span()))?;
        let remedy =
            main.effective_remedy(main.end == study.run.history.now() && main.state.flow() == Flow::Stopped);
        Some(state_reason(&study.words, main.state, remedy, main.client))
    }

    /// "Writes", or "producer 2’s writes to orders-1".
    fn what(&self, study: &Study<'_>) -> String {
        let key = if self.topic == Topic::Writes { "word.writes" } else { "word.reads" };
        let what = match study.place(self.partition) {
            Some(partition) => study.phrase(&format!("{key}.of"), &[("partition", partition)]),
            None => study.phrase(key, &[]),
        };
        match &self.name {
            Some(client) => study.phrase("word.by", &[("what", what), ("client", client.clone())]),
            None => what,
        }
    }
}
