//! How long writes and reads stopped or were slow, for the client and the partition that have suffered most.

use super::finding::{Analysis, Finding, Notice, Topic, count};
use super::{harms, state_reason};
use crate::caption::distinct;
use kraftscope_core::account::{Flow, Interval, Lane, NOTICEABLE, Reader, SHORT_WAIT, State, notes_after};
use kraftscope_core::beats::Subject;
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// A shorter stop is the side effect of a change, such as a follower's backoff of 1 s, and the change is the news.
const BRIEF: Span = Span::millis(1500);

/// A shorter stop at the end can be just one of many.
const LASTING: Span = Span::secs(10);
/// A new group or partition is ready within this time.
const MAX_STARTUP: Span = Span::secs(7);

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
    /// The intervals that a verdict counts.
    counted: Vec<Interval>,
}

/// The lanes of the scene for writes or for reads, the worst first.
pub(super) fn services<'a>(analysis: &'a Analysis<'_>, topic: Topic) -> Vec<Service<'a>> {
    let mut all = Vec::new();
    let partitions = analysis.account.timeline().partitions.iter();
    for (&partition, own) in
        partitions.filter(|(id, _)| analysis.subject.partition().is_none_or(|shown| shown == **id))
    {
        let service = |lane: &'a Lane| {
            let outline = lane.outline();
            Service {
                topic,
                partition,
                producer: None,
                reader: None,
                name: None,
                lane,
                counted: without_startups(analysis, partition, &outline),
                outline,
            }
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
                    .map(|node| analysis.words.node(node))
                    .or(it.reader.map(|reader| harms::reader_name(analysis, reader)));
            }
        }
    }
    let harm = harms::worst(analysis);
    all.sort_by_cached_key(|it| {
        let is_harmed = harm.is_some_and(|harm| {
            let producer = harm.records.first().map(|record| record.producer);
            harm.partition == Some(it.partition)
                && if topic == Topic::Writes { producer == it.producer } else { harm.reader == it.reader }
        });
        let seconds = it.time(Flow::Stopped).max(it.time(Flow::Impaired)).0 / BRIEF.0;
        let is_felt = it.outline.iter().any(|part| part.has_records && part.state.flow() > Flow::Normal);
        let stopped = it.time(Flow::Stopped).0 / BRIEF.0;
        Reverse((
            is_harmed && seconds > 0,
            is_felt && seconds > 0,
            stopped,
            seconds,
            Some(it.partition) == analysis.partition,
            it.has_client(),
        ))
    });
    all
}

pub(super) fn findings(analysis: &Analysis<'_>) -> Vec<Finding> {
    let of_topic = |topic| {
        let all = services(analysis, topic);
        let worst = all.first().filter(|it| it.has_client() || analysis.subject != Subject::Quorum)?;
        Some(Finding { topic, ..worst.finding(analysis)? })
    };
    let writes = of_topic(Topic::Writes);
    let reads = if do_reads_matter(analysis, writes.is_some()) { of_topic(Topic::Reads) } else { None };
    writes.into_iter().chain(reads).collect()
}

/// Whether the reads have a story of their own. Usually they just stop when the writes do.
fn do_reads_matter(analysis: &Analysis<'_>, have_writes_suffered: bool) -> bool {
    let [writes, reads] = [Topic::Writes, Topic::Reads].map(|topic| services(analysis, topic));
    let Some((writes, reads)) = writes.first().zip(reads.first()) else { return false };
    let stopped = writes.time(Flow::Stopped);
    let is_longer = reads.time(Flow::Stopped) > stopped + stopped / 2 + BRIEF;
    if have_writes_suffered {
        is_longer && reads.has_client()
    } else {
        is_longer || reads.time(Flow::Impaired) >= BRIEF
    }
}

/// The sentence for writes that have had at most a brief stop. `None` if no producer was writing.
pub(super) fn continuity(analysis: &Analysis<'_>) -> Option<String> {
    let all = services(analysis, Topic::Writes);
    let is_present = |it: &Service<'_>| it.time(Flow::Absent) == Span::ZERO;
    if !all.iter().any(Service::has_client)
        || !all.iter().all(is_present)
        || analysis.find(Topic::Writes).is_some()
    {
        return None;
    }
    if all.iter().any(|it| it.time(Flow::Impaired) >= BRIEF) {
        return None;
    }
    let stops =
        all.iter().flat_map(|it| it.stretches(Flow::Stopped)).filter(|stop| length(stop) >= SHORT_WAIT);
    let are_waits_known = analysis.view.producers.iter().all(|producer| producer.acks != Acks::Zero);
    let waited = analysis.account.waits().iter().map(|wait| wait.span()).max().unwrap_or_default();
    Some(match stops.map(|stop| (stop.iter().any(|it| it.has_records), length(stop))).max() {
        None => analysis.say("flow.unbroken", &[]),
        Some((is_felt, _)) if waited < SHORT_WAIT && (are_waits_known || !is_felt) => {
            analysis.say("flow.brief.idle", &[])
        }
        Some((_, span)) => analysis.say("flow.brief", &[analysis.span(span)]),
    })
}

/// Why writes have had a brief stop, if they have.
pub(super) fn brief_reason(analysis: &Analysis<'_>) -> Option<String> {
    let all = services(analysis, Topic::Writes);
    let worst = all.first()?;
    worst.reason(analysis, worst.stretches(Flow::Stopped).find(|stop| length(stop) >= NOTICEABLE)?)
}

/// The sentence that counts the partitions whose writes have stopped, if there are several.
pub(super) fn extent(analysis: &Analysis<'_>) -> Option<String> {
    let all = services(analysis, Topic::Writes);
    let stopped = distinct(all.iter().filter(|it| it.time(Flow::Stopped) >= BRIEF).map(|it| it.partition));
    let total = ("of", analysis.account.timeline().partitions.len().to_string());
    (stopped.len() > 1).then(|| analysis.say("flow.extent", &[count(stopped.len()), total]))
}

/// The outline without the time that a client or a partition needs to start.
fn without_startups(
    analysis: &Analysis<'_>,
    partition: TopicPartition,
    outline: &[Interval],
) -> Vec<Interval> {
    let is_starting = |it: &&Interval| {
        matches!(
            it.state,
            State::Election(_)
                | State::Registering(_)
                | State::Leaderless(_)
                | State::Discovery
                | State::Coordinator
                | State::Rebalance
        )
    };
    let mut counted: Vec<Interval> = Vec::new();
    for life in outline.split_inclusive(|interval| interval.state == State::ClientDown) {
        let (startup, rest) = life.split_at(life.iter().take_while(is_starting).count());
        let kept = if length(startup) < MAX_STARTUP && !is_inherited(analysis, partition, life) {
            rest
        } else {
            life
        };
        // If the client comes back to an obstacle, its absence is part of that stop.
        if let (Some(absence), Some(next)) = (counted.last_mut(), kept.first())
            && next.state.flow() == Flow::Stopped
        {
            absence.state = next.state;
            absence.remedy = next.remedy;
            absence.client = next.client;
            absence.expiry = next.expiry;
        }
        counted.extend(kept);
    }
    counted
}

/// Whether a stop had begun before the start, so that its length is unknown.
fn is_inherited(analysis: &Analysis<'_>, partition: TopicPartition, stop: &[Interval]) -> bool {
    let Interval { start, state, .. } = stop[0];
    if start == analysis.run.start {
        // A cluster that is only starting has neither of these states.
        return matches!(state, State::OpenTransaction | State::ClientFailed) || has_earlier_fault(analysis);
    }
    // The wait for a workload's next commit is no obstacle, until an action prevents that commit.
    state == State::OpenTransaction
        && start.time == analysis.run.start.time
        && analysis.account.transaction_age(partition) >= Some(BRIEF)
}

fn has_earlier_fault(analysis: &Analysis<'_>) -> bool {
    let mut earlier =
        analysis.run.history.interventions().iter().take_while(|done| done.event <= analysis.run.start.event);
    earlier.any(|done| done.action.is_fault())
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
        self.counted
            .split(move |interval| interval.state.flow() != flow)
            .filter(|stretch| !stretch.is_empty())
    }

    fn finding(&self, analysis: &Analysis<'_>) -> Option<Finding> {
        let own = analysis
            .account
            .waits()
            .iter()
            .filter(|it| (Some(it.producer), it.partition) == (self.producer, self.partition));
        let wait = own.map(|wait| wait.span()).max().unwrap_or_default();
        let felt = self.stretches(Flow::Stopped).filter(|stop| stop.iter().any(|it| it.has_records));
        let is_mostly_slow = wait > felt.map(length).fold(SHORT_WAIT, Span::max) * 2;
        let slow = self.slow(analysis, wait);
        let is_inherited = self
            .stretches(Flow::Stopped)
            .next()
            .is_some_and(|stop| is_inherited(analysis, self.partition, stop));
        if (self.time(Flow::Stopped) < BRIEF && !is_inherited)
            || (slow.is_some() && is_mostly_slow && self.outline.last()?.state.flow() != Flow::Stopped)
        {
            slow
        } else {
            self.stop(analysis)
        }
    }

    fn stop(&self, analysis: &Analysis<'_>) -> Option<Finding> {
        let stops = Vec::from_iter(self.stretches(Flow::Stopped));
        let last = *stops.last()?;
        let is_open = last.last()?.end == analysis.run.history.now()
            && length(last) >= LASTING.min(self.time(Flow::Stopped) / 2);
        let is_old = is_inherited(analysis, self.partition, last);
        let told = if is_open { last.to_vec() } else { stops.concat() };
        // A reader without a leader has nothing to wait for, but it does poll.
        let is_real = told.iter().any(|it| it.has_records) || self.reader.is_some();
        let is_misled = matches!(last.last()?.state, State::OldLeader(_));
        let key = match (is_open, is_real) {
            (true, false) if is_misled => "flow.misled",
            (true, false) => "flow.open.idle",
            (true, true) if is_old => "flow.still",
            (true, true) if self.has_delivered_since(analysis, &last[0]) => "flow.open.mostly",
            (true, true) => "flow.open",
            (false, _) if is_old && self.outline.last()?.state.flow() != Flow::Absent => "flow.resumed",
            (false, false) => "flow.stopped.idle",
            (false, true) => "flow.stopped",
        };
        let args = [("what", self.what(analysis)), analysis.span(length(&told)), count(stops.len())];
        let reason = self.reason(analysis, if is_open { &told[told.len() - 1..] } else { &told });
        let notice = if is_real || (is_open && !is_misled) { Notice::Listed } else { Notice::ShownInLane };
        Some(analysis.finding(key, &args).noticed(notice).because(reason).lasting(if is_open {
            Span::ZERO
        } else {
            length(&told)
        }))
    }

    /// Whether a record has got through after the onset of a stop, in a state too fleeting for the outline.
    fn has_delivered_since(&self, analysis: &Analysis<'_>, onset: &Interval) -> bool {
        notes_after(analysis.run.history, onset.start.event).any(|log| match (log.note, self.topic) {
            (Note::ProduceAcknowledged { partition, .. }, Topic::Writes)
            | (Note::RecordsConsumed { partition, .. }, Topic::Reads) => {
                partition == self.partition
                    && log.time > onset.start.time + SHORT_WAIT
                    && self.lane.at(log.time).is_some_and(|interval| interval.client == log.node)
            }
            _ => false,
        })
    }

    fn slow(&self, analysis: &Analysis<'_>, wait: Span) -> Option<Finding> {
        let impaired = self.stretches(Flow::Impaired).flatten();
        let slow = Vec::from_iter(
            impaired.filter(|it| !matches!(it.state, State::StaleLeader(_) | State::Rejected(_))).copied(),
        );
        let is_open = slow.last()?.end == analysis.run.history.now();
        let (key, span) = match is_open {
            _ if length(&slow) < BRIEF => return None,
            _ if wait >= SHORT_WAIT => ("flow.slow.wait", wait),
            true => ("flow.slow.open", Span::ZERO),
            false => ("flow.slow", length(&slow)),
        };
        let finding = analysis.finding(key, &[("what", self.what(analysis)), analysis.span(span)]);
        Some(finding.because(self.reason(analysis, &slow)).lasting(span))
    }

    /// Explains the state that has taken the most time.
    fn reason(&self, analysis: &Analysis<'_>, intervals: &[Interval]) -> Option<String> {
        let mut totals = BTreeMap::<&str, u64>::new();
        for interval in intervals {
            *totals.entry(interval.state.name()).or_default() += interval.span().0;
        }
        let main = intervals.iter().max_by_key(|it| (totals[it.state.name()], it.span()))?;
        if main.remedy.is_none()
            && matches!(main.state, State::LeaderDown(_) | State::LeaderFrozen(_) | State::LeaderCutOff(_))
        {
            return Some(analysis.say("why.no-successor", &[analysis.node(main.state.nodes().first()?)]));
        }
        let mut unclean = analysis
            .view
            .partitions
            .iter()
            .filter(|row| row.partition == self.partition && row.unclean_election);
        if main.remedy.is_none() && unclean.any(|row| main.state == State::Leaderless(row.replicas.sorted()))
        {
            return Some(analysis.say("why.unclean-check", &[]));
        }
        let is_active = |node| analysis.sim().world().truth().is_some_and(|image| image.is_active(node));
        if let State::Leaderless(candidates) = main.state
            && main.remedy.is_none()
            && main.end == analysis.view.now
            && !candidates.is_empty()
            && candidates.iter().all(is_active)
        {
            return Some(analysis.say("why.distrusted", &[]));
        }
        let remedy = main
            .effective_remedy(main.end == analysis.run.history.now() && main.state.flow() == Flow::Stopped);
        Some(state_reason(&analysis.words, main.state, remedy, main.client))
    }

    /// "Writes", or "producer 2’s writes to orders-1".
    fn what(&self, analysis: &Analysis<'_>) -> String {
        let key = if self.topic == Topic::Writes { "word.writes" } else { "word.reads" };
        let what = match analysis.place(self.partition) {
            Some(partition) => analysis.phrase(&format!("{key}.of"), &[("partition", partition)]),
            None => analysis.phrase(key, &[]),
        };
        match &self.name {
            Some(client) => analysis.phrase("word.by", &[("what", what), ("client", client.clone())]),
            None => what,
        }
    }
}
