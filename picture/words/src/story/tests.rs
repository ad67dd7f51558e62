//! The captions and the verdict of a run tell its turning points, on enumerated runs.
//!
//! Each check reads plain data, so that a test can plant an omission in it. `-- --nocapture` prints how many turning
//! points were told.

use super::*;
use crate::outcome::{self, Outcome, Run};
use kraftscope_core::account::{Account, Flow, HarmKind, Lane, MIN_STOP, State, Story, Tenure, Timeline};
use kraftscope_core::beats::{self, Finder, Position};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, StepId, TopicPartition};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::ErrorCode;
use std::mem::discriminant;
use test_support::runs::{self, Script};

type Check = fn(&Told) -> Result<(), String>;

const CHECKS: [(&str, Check); 5] = [
    ("the turning points are those of the result", matches_result),
    ("the story is complete", is_complete),
    ("nothing contradicts it", is_consistent),
    ("the verdict hides nothing that still matters", hides_nothing),
    ("an open stop has no duration", has_no_open_duration),
];
/// Longer than any start-up that a result excuses.
const LONG_STOP: Span = Span::secs(8);
/// A controller's decision reaches the brokers within this time, unless a fault is in the way.
const SOON: Span = Span::secs(3);

/// Everything that is said about one run.
#[derive(Clone, Debug)]
struct Told {
    points: Vec<TurningPoint>,
    timeline: Timeline,
    end: Time,
    beats: Vec<(Beat, Telling)>,
    /// How many turning points the beats' usual sentences state.
    usually_stated: usize,
    outcome: Outcome,
    /// The names of the partitions.
    names: Vec<(TopicPartition, String)>,
}

impl Told {
    fn of(text: &str) -> Option<Told> {
        let history = History::from_text(text).ok()?;
        let first = history.interventions().first()?;
        let start = Position { event: StepId(first.event.0 - 1), time: first.time };
        let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
        let mut story = Story::default();
        let mut usually_stated = 0;
        let mut told = Vec::new();
        let finder = Finder::new(Subject::Cluster).without_repeats().without_routine();
        for beat in finder.between(&history, (start, Position::of(&history)), false) {
            let passage = story.passage(&history, beat.from, beat.to);
            let key = caption::key_of(&words, &beat).unwrap_or_default();
            usually_stated +=
                passage.points.iter().filter(|it| declared::is_stated(&key, &beat, &it.turn)).count();
            let loss = loss_after(words.mode, Subject::Cluster, &beat, &passage);
            for beat in [beat].into_iter().chain(loss) {
                let passage = story.passage(&history, beat.news_start(), beat.to);
                let telling = tell(&words, Subject::Cluster, &beat, caption::of(&words, &beat), &passage);
                told.push((beat, telling));
            }
        }
        let account = Account::new(&history, start);
        let timeline = account.timeline().clone();
        Some(Told {
            points: account.turning_points(),
            names: timeline.partitions.keys().map(|&id| (id, words.partition(id))).collect(),
            timeline,
            end: history.now(),
            beats: told,
            usually_stated,
            outcome: outcome::of_run(&words, Subject::Cluster, Run::new(&history, start)),
        })
    }

    fn has_point(&self, is_wanted: impl Fn(&TurningPoint) -> bool) -> bool {
        self.points.iter().any(is_wanted)
    }
}

fn require(holds: bool, problem: impl FnOnce() -> String) -> Result<(), String> {
    if holds { Ok(()) } else { Err(problem()) }
}

/// The changes of a role that last, each with the holders before it.
fn changes(tenures: &[Tenure], end: Time) -> impl Iterator<Item = (Tenure, Tenure)> {
    let lasts = move |index: &usize| {
        tenures.get(index + 1).map_or(end, |next| next.start.time) >= tenures[*index].start.time + SOON
    };
    (1..tenures.len()).filter(lasts).map(|index| (tenures[index - 1], tenures[index]))
}

/// The times in which a lane is stopped for at least this long.
fn stops_of(lane: &Lane, least: Span) -> Vec<(Time, Time)> {
    let outline = lane.outline();
    let stretches = outline.split(|it| it.state.flow() != Flow::Stopped).filter(|it| !it.is_empty());
    let spans = stretches.map(|it| (it[0].start.time, it[it.len() - 1].end));
    spans.filter(|(start, end)| end.since(*start) >= least).collect()
}

/// The lanes and the ledger are measured from the cluster's state, and most turning points from its notes.
fn matches_result(told: &Told) -> Result<(), String> {
    for (&id, own) in &told.timeline.partitions {
        for (old, new) in changes(&own.isr, told.end) {
            let moved = old.nodes.iter().chain(new.nodes.iter());
            for node in moved.filter(|it| old.nodes.contains(*it) != new.nodes.contains(*it)) {
                let is_told = told.has_point(|point| {
                    matches!(point.turn, Turn::Isr { partition, left, joined }
                        if partition == id && (left.contains(node) || joined.contains(node)))
                        && point.at.time.0.abs_diff(new.start.time.0) < SOON.0
                });
                require(is_told, || format!("{node} in the ISR at {}", new.start.time))?;
            }
        }
        for (access, lane) in own.lanes().filter(|(access, _)| access.has_client()) {
            for (start, end) in stops_of(lane, LONG_STOP) {
                let is_told = told.has_point(|point| {
                    matches!(&point.turn, Turn::Stop(stop) if (stop.service.partition, stop.service.access) == (id, access)
                        && stop.latest().end >= end && stop.start() < end)
                });
                require(is_told, || format!("the stop of {access:?} at {start}"))?;
            }
        }
        // A leader that has served a write is known to lead.
        let has_served = |tenure: &Tenure| {
            let mut lanes = own.writes.iter().filter_map(|(_, lane)| lane.at(tenure.start.time + SOON));
            lanes.any(|it| it.state == State::Works) && own.leader.last() == Some(tenure)
        };
        for (_, new) in changes(&own.leader, told.end).filter(|(_, new)| has_served(new)) {
            let leaders = told.points.iter().rev().find_map(|point| match point.turn {
                Turn::Leader { partition, leader } if partition == id => Some(leader),
                _ => None,
            });
            let first = own.leader[0].nodes.first();
            require(leaders.or(first) == new.nodes.first(), || format!("the leader at {}", new.start.time))?;
        }
    }
    for entry in &told.outcome.sheets[0].harms {
        let is_told =
            told.has_point(|point| matches!(&point.turn, Turn::Harm(harm) if harm.kind == entry.kind));
        require(is_told, || entry.label.clone())?;
    }
    Ok(())
}

/// A word that any sentence about this turning point has, and the process that it must name.
fn signs(turn: &Turn) -> (&'static [&'static str], Option<NodeId>) {
    match turn {
        Turn::Stop(_) | Turn::Resume(_) => (&["blocked", "resumed", "reading"], None),
        Turn::Obstacle { .. } => (&["still"], None),
        Turn::Coordinator { coordinator, .. } => (&["coordinator"], Some(*coordinator)),
        Turn::Commits { consumer, .. } => (&["commit"], Some(*consumer)),
        Turn::TransactionTimeout { .. } => (&["abort"], None),
        Turn::Leader { leader, .. } => (&["lead"], Some(*leader)),
        Turn::Leaderless { .. } => (&["lead", "offline"], None),
        Turn::StepDown { leader, .. } => (&["steps down", "no longer"], Some(*leader)),
        Turn::Isr { left, joined, .. } => (&["ISR"], left.first().or(joined.first())),
        Turn::Controller(node) | Turn::ControllerBack(node) => (&["controller"], Some(*node)),
        Turn::Vacancy { .. } => (&["can act"], None),
        Turn::Owner { owner, .. } => (&["over"], Some(*owner)),
        Turn::Harm(harm) => match harm.kind {
            HarmKind::Lost | HarmKind::LostUnacknowledged => (&["lost"], None),
            _ => (&["skips", "deleted", "twice", "order", "second time", "not be written"], None),
        },
        Turn::Truncation { broker, .. } => (&["truncate", "discard"], Some(*broker)),
        Turn::Refusal { .. } => (&["refused", "time"], None),
        Turn::Exit { client, .. } => (&["fails for good", "fenced"], Some(*client)),
    }
}

fn is_complete(told: &Told) -> Result<(), String> {
    // A caption does not speak of a client that does not exist.
    let is_real = |point: &&TurningPoint| !matches!(&point.turn, Turn::Stop(stop) | Turn::Resume(stop) if !stop.service.access.has_client());
    for point in told.points.iter().filter(is_real) {
        let is_loss = point.turn.loss().is_some();
        let may_tell = |beat: &Beat| !is_loss || matches!(beat.kind, Kind::Loss | Kind::Idle);
        let mut later = told.beats.iter().filter(|(beat, _)| point.has_happened(beat.to));
        // A loss is told by the beat after its cause.
        let own = later.next().map(|own| if may_tell(&own.0) { own } else { later.next().unwrap_or(own) });
        // The last moment of a run can be too short for a beat.
        let Some((beat, telling)) = own else { continue };
        let is_same = |it: &TurningPoint| {
            (it.at, discriminant(&it.turn), it.turn.partition())
                == (point.at, discriminant(&point.turn), point.turn.partition())
        };
        let text = telling.caption.sentence();
        let (words, node) = signs(&point.turn);
        let is_worded = words.iter().any(|word| text.contains(word))
            && node.is_none_or(|node| {
                text.split(|c: char| !c.is_ascii_digit()).any(|it| it == node.number().to_string())
            });
        require(telling.stated.iter().any(is_same) && is_worded && may_tell(beat), || {
            format!("{:?} at {}: '{text}' omits {point:?}", beat.kind, beat.to.time)
        })?;
    }
    Ok(())
}

fn is_consistent(told: &Told) -> Result<(), String> {
    for (beat, telling) in &told.beats {
        let text = telling.caption.sentence();
        let overlap = |(start, end): &(Time, Time)| end.min(&beat.to.time).since(*start.max(&beat.from.time));
        let lanes = told.timeline.partitions.values().flat_map(|own| own.lanes());
        let mut stops =
            lanes.filter(|(access, _)| access.has_client()).flat_map(|(_, lane)| stops_of(lane, LONG_STOP));
        // A start-up counts as a stop only once it is overdue.
        let is_stopped = stops.any(|stop| overlap(&stop) >= MIN_STOP && beat.to.time >= stop.0 + LONG_STOP);
        for (id, name) in &told.names {
            let mut leaders = told.timeline.partitions[id].leader.iter();
            let has_leader =
                leaders.rfind(|it| it.start.event <= beat.to.event).is_some_and(|it| !it.nodes.is_empty());
            let is_denied = text.contains(&format!("{name} has no leader"));
            require(!(has_leader && is_denied), || format!("at {}: {text}", beat.to.time))?;
        }
        let mut states = told
            .timeline
            .partitions
            .values()
            .flat_map(|own| own.lanes())
            .map(|(_, lane)| lane.at(beat.to.time));
        let has_failed = states.any(|it| it.is_some_and(|it| it.state == State::ClientFailed));
        require(!(has_failed && text.contains("does not poll")), || format!("at {}: {text}", beat.to.time))?;
        require(!(is_stopped && text.contains("more records arrive")), || {
            format!("at {}: {text}", beat.to.time)
        })?;
    }
    for (beat, telling) in
        told.beats.iter().filter(|(_, it)| it.caption.sentence().contains("removes it from the ISR"))
    {
        let mut isrs = told.timeline.partitions.values().flat_map(|own| &own.isr);
        let has_changed = isrs.any(|it| (beat.from.time..=beat.to.time).contains(&it.start.time));
        require(has_changed, || format!("at {}: {}", beat.to.time, telling.caption.sentence()))?;
    }
    for point in told.points.iter().filter(|point| matches!(point.turn, Turn::Refusal { .. })) {
        let request = told
            .beats
            .iter()
            .rfind(|(beat, _)| beat.kind == Kind::Action && beat.from.event < point.at.event);
        let text = request.map(|(_, telling)| telling.caption.sentence()).unwrap_or_default();
        require(
            ["", "You asked", "You told"]
                .iter()
                .any(|it| text.starts_with(it) && it.is_empty() == text.is_empty()),
            || text,
        )?;
    }
    Ok(())
}

fn hides_nothing(told: &Told) -> Result<(), String> {
    let verdict = &told.outcome.headline;
    if verdict.contains("more problem") {
        return Ok(());
    }
    let lasting = ["not resumed", "are blocked", "still stopped", "Nobody reads", "would now go"];
    let open = Vec::from_iter(verdict.split(". ").filter(|it| lasting.iter().any(|sign| it.contains(sign))));
    for point in &told.points {
        let is_named = match &point.turn {
            Turn::Harm(harm) => verdict.contains(match harm.kind {
                HarmKind::Lost => "acknowledged record",
                HarmKind::LostUnacknowledged => "lost without an error",
                HarmKind::Skipped => "skipped",
                HarmKind::StoredTwice => "stored twice",
                HarmKind::Reordered => "out of order",
                HarmKind::ReadTwice => " read ",
                _ => "could not be written",
            }),
            Turn::Stop(stop) if stop.is_open => open.iter().any(|sentence| {
                let role = if stop.service.access.is_write() { "writes" } else { "reads" };
                let mut names = told.names.iter().filter(|(id, _)| *id == stop.service.partition);
                let is_placed = told.names.len() == 1
                    || stop.is_absence()
                    || sentence.contains(" partitions")
                    || names.any(|(_, name)| sentence.contains(name));
                sentence.to_lowercase().contains(role) && is_placed
            }),
            Turn::Refusal { error: ErrorCode::RequestTimedOut, .. } => {
                verdict.contains("timed out") || verdict.contains("TIMED_OUT")
            }
            Turn::Refusal { .. } => verdict.contains("refused"),
            Turn::Exit { .. } => verdict.contains("fatal"),
            _ => true,
        };
        require(is_named, || format!("'{verdict}' omits {point:?}"))?;
    }
    let first_open = open.first().and_then(|sentence| verdict.find(sentence));
    let first_ended = verdict.find(" stopped for ");
    require(first_open.zip(first_ended).is_none_or(|(open, ended)| open < ended), || verdict.clone())?;
    let has_trouble = !open.is_empty() || !told.outcome.sheets[0].harms.is_empty();
    require(!has_trouble || !told.outcome.reasons.is_empty(), || format!("'{verdict}' has no reason"))
}

fn has_no_open_duration(told: &Told) -> Result<(), String> {
    let report = &told.outcome.sheets[0];
    for lane in report
        .lanes
        .iter()
        .filter(|it| matches!(it.kind, outcome::LaneKind::Writes | outcome::LaneKind::Reads))
    {
        let last = &lane.segments[lane.segments.len() - 1];
        let is_open = told.has_point(|point| {
            matches!(&point.turn, Turn::Stop(stop) if stop.is_open && !stop.is_absence()
                && stop.latest().start == last.start && Some(stop.service.partition) == lane.partition)
        });
        require(!is_open || last.labels[0].ends_with("still stopped"), || last.labels[0].clone())?;
    }
    require(!told.outcome.headline.contains("not resumed after"), || told.outcome.headline.clone())
}

fn check_all(scripts: &[Script]) {
    let results = test_support::parallel::map(scripts, |script| {
        let told = Told::of(&script.text)?;
        let failures = CHECKS
            .iter()
            .filter_map(|(name, check)| Some(format!("{}: {name}: {}", script.name, check(&told).err()?)));
        let stated: usize = told.beats.iter().map(|(_, telling)| telling.stated.len()).sum();
        Some((failures.collect::<Vec<_>>(), [told.usually_stated, stated, told.beats.len()]))
    });
    let (failures, counts): (Vec<_>, Vec<_>) = results.into_iter().flatten().unzip();
    let [usual, stated] = [0, 1].map(|index| counts.iter().map(|own| own[index]).sum::<usize>());
    let mut beats = Vec::from_iter(counts.iter().map(|own| own[2]));
    beats.sort_unstable();
    println!("{} runs: {stated} turning points told, {usual} by the beats' usual sentences", counts.len());
    println!("the median run has {} beats", beats[beats.len() / 2]);
    assert!(2 * counts.len() >= scripts.len(), "only {} runs can be played", counts.len());
    let failures = failures.concat();
    assert!(
        failures.is_empty(),
        "{} failures:\n{}",
        failures.len(),
        failures[..failures.len().min(40)].join("\n")
    );
}

#[test]
fn every_ordinary_run_tells_its_turning_points() {
    check_all(&test_support::sample(runs::ordinary(), 31));
}

#[test]
fn runs_with_groups_refusals_and_broken_disks_tell_their_turning_points() {
    check_all(&test_support::sample(runs::varied(), 17));
}

#[test]
fn runs_with_handovers_coordinators_and_sites_tell_their_turning_points() {
    check_all(&test_support::sample(runs::takeovers(), 7));
}

/// The captions of a run's story, one on each line.
fn captions(script: &str) -> String {
    let told = Told::of(&script.replace("; ", "\n")).expect("a run");
    told.beats.iter().map(|(_, telling)| telling.caption.sentence() + "\n").collect()
}

#[test]
fn an_effect_is_told_with_its_cause() {
    let writes = "topic a replicas 3 first-broker 1; producer topics a interval 1s";
    let group = format!("set offsets.topic.num.partitions 1; {writes}; consumer topics a group g");
    let cases = [
        ("seed 2; topic a replicas 3", "run 2s; pause controller 9s; run 14s", "but cannot commit that"),
        (writes, "run 2s; shutdown controller; run 8s", "resigns and names its successors"),
        (writes, "run 2s; shutdown controller; run 8s", "shuts down"),
        (writes, "run 2500ms; isolate broker-1; run 45s", "Producer 1 still uses broker 1"),
        (writes, "run 2500ms; slow broker-3 2s; run 20s", "Broker 3 is slow"),
        (&group, "run 12s; crash leader:__consumer_offsets-0; run 20s", "is now the coordinator of group g"),
        (
            &format!("brokers 4; {}", group.replace("broker 1", "broker 4")),
            "run 20s; cut consumer-1 leader:__consumer_offsets-0; run 20s",
            "cannot commit its offsets",
        ),
    ];
    for (cluster, actions, expected) in cases {
        let text = captions(&format!("{cluster}; ----; until ready; {actions}"));
        assert!(text.to_lowercase().contains(&expected.to_lowercase()), "{actions}:\n{text}");
    }
}

#[test]
fn a_stop_that_ends_just_before_a_short_beat_is_told() {
    let mut scripts = runs::ordinary();
    scripts.retain(|script| script.name == "kraft followers crash repair=4s acks=all group");
    let told = Told::of(&scripts[0].text).expect("a run");
    assert_eq!(is_complete(&told), Ok(()));
    let captions = Vec::from_iter(told.beats.iter().map(|(_, telling)| telling.caption.sentence()));
    assert!(captions.iter().any(|it| it.ends_with("Writes were blocked.")), "{captions:#?}");
    assert_eq!(captions.iter().filter(|it| it.contains("1.7 s")).count(), 1, "{captions:#?}");
}

/// The classic loss with `acks=1`, after which the new leader fails too.
const LOSS: &str = "topic orders replicas 2 first-broker 1\nproducer topics orders acks 1 interval 1s\n----\n\
    until ready\nrun 3s\ncut broker-1 broker-2\nrun 2s\ncrash broker-1\nrun 20s\ncrash broker-2\nrun 30s\n";

#[test]
fn each_check_fails_on_a_planted_omission() {
    let told = Told::of(LOSS).expect("a run");
    let omissions: [fn(&mut Told); 5] = [
        |told| told.points.retain(|point| !matches!(point.turn, Turn::Isr { .. })),
        |told| {
            let phrases = told.beats.iter_mut().flat_map(|(_, telling)| &mut telling.caption.phrases);
            phrases.for_each(|phrase| phrase.text = phrase.text.replace("lost", ""));
        },
        |told| {
            told.beats.last_mut().expect("a beat").1.caption =
                caption::authored("5 s go by while more records arrive.")
        },
        |told| told.outcome.headline = told.outcome.headline.split_inclusive(". ").take(1).collect(),
        |told| {
            let segments = told.outcome.sheets[0].lanes.iter_mut().flat_map(|lane| &mut lane.segments);
            segments
                .for_each(|segment| segment.labels[0] = segment.labels[0].replace("still stopped", "21 s"));
        },
    ];
    for ((name, check), omit) in CHECKS.into_iter().zip(omissions) {
        assert_eq!(check(&told), Ok(()), "{name}");
        let mut planted = told.clone();
        omit(&mut planted);
        assert!(check(&planted).is_err(), "{name}");
    }
}

#[test]
fn a_passage_knows_at_each_moment_what_one_that_ends_there_knows() {
    let history = History::from_text(LOSS).expect("a run");
    let from = Position::default();
    let to = Position::of(&history);
    let whole = Story::default().passage(&history, from, to);
    let outline = |passage: &Passage| {
        let points = Vec::from_iter(passage.points.iter().map(|point| (point.at, discriminant(&point.turn))));
        (points, Vec::from_iter(passage.stops.iter().map(|stop| stop.service)))
    };
    let mut story = Story::default();
    let mut has_stops = false;
    for beat in beats::between(&history, Subject::Cluster, (from, to), false) {
        let expected = story.passage(&history, from, beat.to);
        has_stops |= !expected.stops.is_empty();
        assert_eq!(outline(&whole.until(beat.to)), outline(&expected), "{beat:?}");
    }
    assert!(has_stops);
}

#[test]
fn a_passage_is_the_same_whichever_was_asked_for_before_it() {
    let history = History::from_text(LOSS).expect("a run");
    let all =
        beats::between(&history, Subject::Cluster, (Position::default(), Position::of(&history)), false);
    let mut story = Story::default();
    let forwards = Vec::from_iter(all.iter().map(|beat| story.passage(&history, beat.from, beat.to)));
    assert!(forwards.iter().any(|passage| !passage.points.is_empty()));
    for (beat, expected) in all.iter().zip(&forwards).rev() {
        assert_eq!(&story.passage(&history, beat.from, beat.to), expected, "{beat:?}");
    }
}
