//! What must hold for every beat, its caption and its frames.

use crate::stages::{self, Screen};
use crate::{labels, rules};
use kraftscope_core::beats::{self, Beat, Kind, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::note::Note;
use kraftscope_core::sim::Sim;
use kraftscope_core::wire::Api;
use kraftscope_scenes::geometry::Rect;
use kraftscope_scenes::{
    Animation, Form, Hit, Item, Marks, Picture, Snapshot, Stage, Viewer, lag_history, time_at,
};
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, Sign};
use std::collections::BTreeMap;

pub(crate) const DESKTOP: (f64, f64) = (1366.0, 520.0);
pub(crate) const STAGE_SIZES: [(f64, f64); 3] = [DESKTOP, (1024.0, 520.0), (390.0, 470.0)];
/// Just after a record leaves with a request, once the logs have scrolled, and with a response.
const DEPARTURES: [f64; 3] = [0.081, 0.141, 0.361];
const SAMPLES: [f64; 5] = [0.17, 0.4, 0.66, 0.85, 1.0];

/// For each broken rule, how often it was broken and the first examples.
#[derive(Debug, Default)]
pub(crate) struct Findings {
    broken: BTreeMap<String, (u32, Vec<String>)>,
    /// How many frames were checked.
    pub(crate) frames: usize,
    /// Whether to check the beats and the details that only the sandbox shows.
    is_sandbox: bool,
    /// The number that a lesson shows on each record.
    pub(crate) record_label: Option<kraftscope_scenes::RecordLabel>,
}

pub(crate) type CheckResult = Result<(), String>;

pub(crate) fn require(holds: bool, problem: impl FnOnce() -> String) -> CheckResult {
    if holds { Ok(()) } else { Err(problem()) }
}

impl Findings {
    pub(crate) fn of_sandbox() -> Findings {
        Findings { is_sandbox: true, ..Findings::default() }
    }

    pub(crate) fn assert_none(self) {
        let text = |(rule, (count, examples)): (&String, &(u32, Vec<String>))| {
            format!("{rule} ({count} times)\n  {}\n", examples.join("\n  "))
        };
        assert!(self.broken.is_empty(), "\n{}", self.broken.iter().map(text).collect::<String>());
    }

    pub(crate) fn check(&mut self, rule: &str, place: impl FnOnce() -> String, verdict: CheckResult) {
        let Err(problem) = verdict else { return };
        let (count, examples) = self.broken.entry(rule.to_owned()).or_default();
        *count += 1;
        if examples.len() < 8 && !examples.iter().any(|example| example.starts_with(&problem)) {
            examples.push(format!("{problem} in {}", place()));
        }
    }

    /// Checks every beat of a stretch, on several stages and in several languages.
    pub(crate) fn check_frames(
        &mut self,
        name: &str,
        history: &mut History,
        subject: Subject,
        hidden: &[Sign],
        stretch: (Position, Position),
    ) {
        if !stages::is_selected(subject) {
            return;
        }
        let finder = beats::Finder::new(subject);
        let records = self.is_sandbox.then(|| beats::KeyRecords::of(history, history.interventions()));
        let finder =
            records.map_or(finder, |records| finder.with_follower_watermarks().with_key_records(records));
        let snapshot = |sim: &Sim| match records {
            Some(records) => crate::key_records::snapshot(sim, subject, records),
            None => Snapshot::of(sim, subject),
        };
        let beats = finder.between(history, stretch, false);
        let (from, until) = stretch;
        let names = history.names();
        let mode = history.genesis().mode;
        let mut reached = from;
        for (number, beat) in (stages::first_turn(name)..).zip(beats) {
            let place = format!("{name}, {}, {:?} at {}", subject.show(&names), beat.kind, beat.to.time);
            self.check("beats are contiguous and ordered", || place.clone(), order(&beat, reached, until));
            reached = beat.to;
            let screens = stages::for_beat(number);
            if screens.is_empty() {
                continue;
            }
            let snapshots = snapshots(history, &beat, snapshot);
            let lag =
                if let Subject::Group(group) = subject { lag_history(history, group) } else { Vec::new() };
            for screen in screens {
                let stage = Stage {
                    words: Words { lang: screen.lang, mode, topics: &names },
                    subject,
                    room: screen.size,
                    hidden,
                    viewer: Viewer {
                        lag: &lag,
                        is_pane: screen.is_pane(),
                        details: self.is_sandbox,
                        ..Viewer::default()
                    },
                    marks: Marks { record_label: self.record_label, ..Marks::default() },
                };
                self.frames += SAMPLES.len();
                for (rule, verdict) in verdicts(&stage, screen, &beat, &snapshots) {
                    self.check(rule, || format!("{place}, {} {}", screen.lang.tag(), screen.name), verdict);
                }
            }
        }
    }
}

/// Each rule with its result for one beat on one screen.
fn verdicts(
    stage: &Stage<'_>,
    screen: Screen,
    beat: &Beat,
    snapshots: &[Snapshot],
) -> Vec<(&'static str, CheckResult)> {
    let animation = (!beat.is_lapse()).then(|| stage.animate(beat, &snapshots[0], &snapshots[1]));
    let frames: Vec<Picture> = match &animation {
        Some(animation) => SAMPLES.map(|progress| animation.frame(progress)).into(),
        None => {
            snapshots.iter().zip(SAMPLES).map(|(now, progress)| stage.lapse(beat, now, progress)).collect()
        }
    };
    let last = &frames[SAMPLES.len() - 1];
    let steady_frames = || frames.iter().filter(|frame| !rules::is_reordering(frame));
    vec![
        ("captions are complete and short", caption(stage, beat)),
        ("something changes", require(frames[0].painted() != last.painted(), || format!("{:?}", beat.kind))),
        ("consecutive samples differ", keeps_moving(beat, &frames, stage.subject)),
        ("labels are translated", frames.iter().try_for_each(|frame| translated(frame, screen.lang))),
        ("text is inside and apart", legible(last)),
        ("no text is covered", steady_frames().try_for_each(rules::uncovered)),
        ("no text is clipped", frames.iter().try_for_each(rules::unclipped)),
        ("no text is faded", rules::unfaded(last)),
        ("no line crosses text", rules::uncrossed(last, |_| true)),
        (
            "no message crosses text",
            steady_frames().try_for_each(|frame| rules::uncrossed(frame, rules::is_message)),
        ),
        ("lines avoid other processes", frames.iter().try_for_each(rules::lines_avoid_others)),
        ("the caption's subjects are on screen", rules::on_screen(stage, beat, last)),
        ("actors are on the stage", actors(stage, beat, last)),
        ("the beat is labelled", labelled(beat, last)),
        ("labels are in their slots", labels::in_slots(beat, last)),
        ("slots are free", labels::slots_are_free(last)),
        (
            "no label is dropped",
            animation.iter().try_for_each(|animation| labels::none_dropped(animation.labels(), last)),
        ),
        ("records travel", animation.iter().try_for_each(|animation| travel(stage, beat, animation, last))),
        ("a wait shows its timer", timer(stage, beat, &frames)),
        ("text is large enough", size(stage, last)),
        ("a small cluster needs no scrolling", fits(stage, screen, &snapshots[snapshots.len() - 1], last)),
    ]
}

/// The cluster before and after a beat, or at each sample of one in which only time passes.
fn snapshots(history: &mut History, beat: &Beat, snapshot: impl Fn(&Sim) -> Snapshot) -> Vec<Snapshot> {
    history.seek(beat.from.event);
    if !beat.is_lapse() {
        let before = snapshot(history.sim());
        history.seek(beat.to.event);
        return vec![before, snapshot(history.sim())];
    }
    let sample = |progress| {
        while history.event() < beat.to.event
            && history.next_due().is_some_and(|due| due <= time_at(beat, progress))
        {
            history.step();
        }
        snapshot(history.sim())
    };
    SAMPLES.map(sample).into()
}

pub(crate) fn order(beat: &Beat, reached: Position, until: Position) -> CheckResult {
    let is_ordered =
        beat.from.event <= beat.to.event && beat.from.time <= beat.to.time && beat.from < beat.to;
    let has_facts = beat.is_lapse() == beat.main().next().is_none();
    require(beat.from == reached && is_ordered && beat.to <= until && has_facts, || {
        format!("{:?}..{:?} after {reached:?}", beat.from, beat.to)
    })
}

fn is_han(c: char) -> bool {
    ('\u{4e00}'..='\u{9fff}').contains(&c)
}

fn is_unfilled(text: &str) -> bool {
    let keys = ["scene.", "beat.", "word.", "note.", ".name", "{", "}", "*", "  ", " .", " ,", "()", " 。"];
    text.starts_with(' ') || text.ends_with(' ') || keys.iter().any(|key| text.contains(key))
}

fn caption(stage: &Stage<'_>, beat: &Beat) -> CheckResult {
    let caption = stage.caption(beat);
    let sentence = caption.sentence();
    let all = format!("{} {}", caption.sentence(), caption.why);
    let words = all
        .replace(is_han, " ")
        .split_whitespace()
        .filter(|word| word.contains(char::is_alphanumeric))
        .count();
    let is_translated = sentence.contains(is_han) == (stage.words.lang == Lang::Chinese);
    // The limit is for the languages of the course; Portuguese needs more words for the same sentence.
    let is_short = stage.words.lang == Lang::Portuguese || words + all.matches(is_han).count() / 2 <= 25;
    let is_complete = !sentence.is_empty() && !is_unfilled(&sentence) && !is_unfilled(&caption.why);
    // The explanation of a wait must never be what is left out for brevity.
    let names_setting =
        beat.countdown.is_none_or(|countdown| caption.why.contains(countdown.timeout.setting()));
    require(is_complete && is_translated && is_short && names_setting, || all.clone())
}

/// Every text that can be seen, with its area.
pub(crate) fn texts(picture: &Picture) -> Vec<(&str, Rect)> {
    picture.items.iter().filter(|item| item.opacity > 0.0).flat_map(Item::texts).collect()
}

pub(crate) fn translated(picture: &Picture, lang: Lang) -> CheckResult {
    let labels = picture
        .targets
        .iter()
        .map(|target| target.label.as_str())
        .filter(|text| text.contains("scene.") || text.contains("stage."));
    let is_wrong = |text: &&str| is_unfilled(text) || (lang == Lang::English && text.contains(is_han));
    let wrong = texts(picture).into_iter().map(|(text, _)| text).find(is_wrong);
    wrong.into_iter().chain(labels).next().map_or(Ok(()), |text| Err(format!("'{text}'")))
}

pub(crate) fn legible(picture: &Picture) -> CheckResult {
    let texts = texts(picture);
    let whole = Rect::new(0.0, 0.0, picture.width, picture.height).grow(0.5);
    for (place, (text, area)) in texts.iter().enumerate() {
        require(whole.contains(area.at(0.0, 0.0)) && whole.contains(area.at(1.0, 1.0)), || {
            format!("'{text}' is outside")
        })?;
        if let Some((other, _)) = texts[..place].iter().find(|(_, other)| other.overlaps(area)) {
            return Err(format!("'{text}' covers '{other}'"));
        }
    }
    Ok(())
}

/// In a close-up, a wait or a beat in which something travels is in motion until its end.
fn keeps_moving(beat: &Beat, frames: &[Picture], subject: Subject) -> CheckResult {
    let travels = |item: &Item| item.key.starts_with("flight") || item.key.starts_with("parcel");
    let is_due = subject != Subject::Cluster && (beat.is_lapse() || frames[4].items.iter().any(travels));
    let moves = [0, 1, 2, 4].windows(2).all(|pair| frames[pair[0]].painted() != frames[pair[1]].painted());
    require(!is_due || moves, || format!("{:?}", beat.kind))
}

/// A beat can be read without its caption only if the picture says something about it.
fn labelled(beat: &Beat, last: &Picture) -> CheckResult {
    let has_label =
        last.painted().iter().any(|item| item.key.ends_with("label") && item.texts().next().is_some());
    let key = beat.main().find_map(|part| part.note()).map_or("", |note| note.row().key);
    let has_tear = beat.kind == Kind::Cut && last.items.iter().any(|item| item.key.starts_with("tear"));
    require(beat.is_lapse() || has_label || has_tear, || format!("{:?} {key}", beat.kind))
}

/// An actor has a place of its own, or owns something that is drawn, or is named in a label.
fn actors(stage: &Stage<'_>, beat: &Beat, last: &Picture) -> CheckResult {
    let actor = |part: &beats::Part| match part.note() {
        Some(
            Note::BrokerFenced { broker, .. }
            | Note::BrokerUnfenced { broker }
            | Note::BrokerStarted { broker, .. },
        ) => Some(broker),
        Some(Note::BrokerRegistered { broker, .. }) if beat.kind == Kind::Fence => Some(broker),
        Some(Note::SessionExpired { client, .. }) => Some(client),
        Some(Note::LeaderElected { leader, .. }) => Some(leader),
        Some(
            Note::GroupMemberJoined { member, .. }
            | Note::GroupMemberLeft { member, .. }
            | Note::GroupMemberExpired { member, .. },
        ) => kraftscope_core::view::member_node(member),
        Some(Note::ElrChanged { old, new, .. }) => old.iter().find(|broker| !new.contains(*broker)),
        Some(Note::MessageDropped { from, .. }) => Some(from),
        Some(Note::QueueBuiltUp { node, .. }) => Some(node),
        // These are about a partition or a link, whichever process notes them.
        _ if matches!(beat.kind, Kind::Isr | Kind::Leaderless | Kind::Violation | Kind::Cut | Kind::Heal) => {
            None
        }
        _ => part.node,
    };
    let timer = if is_about_node(beat) { beat.countdown } else { None };
    for node in beat.main().filter_map(actor).chain(timer.map(|timer| timer.node)) {
        let name = stage.words.node(node).to_lowercase();
        // The Cluster scene counts the clients that it has no room for. `rules::on_screen` checks those in the caption.
        let is_shown = area_of(last, node).is_some()
            || (node.kind() == NodeKind::Consumer
                && last.items.iter().any(|item| item.key.starts_with("more")))
            || rules::is_hidden(stage, node)
            || last.items.iter().any(|item| item.owner == Some(node))
            || (node.kind() == NodeKind::ZooKeeper
                && texts(last).iter().any(|(text, _)| text.contains("ZooKeeper")))
            || rules::is_named(last, &name);
        require(is_shown, || format!("'{}' lacks {node}", stage.caption(beat).sentence()))?;
    }
    Ok(())
}

/// Whether the timer of a wait is about one process, as opposed to a transaction or a group.
fn is_about_node(beat: &Beat) -> bool {
    beat.countdown.is_some_and(|countdown| {
        countdown.is_trouble() && countdown.timeout != beats::Timeout::InitialRebalance
    })
}

fn area_of(picture: &Picture, node: NodeId) -> Option<Rect> {
    picture.targets.iter().find(|target| target.hit == Hit::Node(node)).map(|target| target.area)
}

/// A card with the narrower ones that its wire passes. A record enters and leaves in front of them all.
fn corner(picture: &Picture, card: Rect) -> Rect {
    let cards =
        picture.targets.iter().filter(|target| matches!(target.hit, Hit::Node(_))).map(|target| target.area);
    let log = picture.targets.iter().find(|target| matches!(target.hit, Hit::Replica(..)));
    let is_upper = |area: Rect| area.y < log.map_or(picture.height / 2.0, |log| log.area.y);
    let steps =
        cards.filter(|other| other.x == card.x && other.w < card.w && is_upper(*other) == is_upper(card));
    steps.fold(card, |all, step| Rect {
        y: all.y.min(step.y),
        h: all.bottom().max(step.bottom()) - all.y.min(step.y),
        ..all
    })
}

/// Whether a token reaches to within a pixel of an area. It stays outside a card, or it would cover the card's text.
pub(crate) fn touches(token: &Item, area: Rect) -> bool {
    token
        .shapes
        .iter()
        .filter_map(|shape| rules::cover(token, shape))
        .any(|part| part.overlaps(&area.grow(1.0)))
}

/// Some record starts at a sender of the beat, moves, and ends at a receiver.
fn travel(stage: &Stage<'_>, beat: &Beat, animation: &Animation, last: &Picture) -> CheckResult {
    let subject = stage.subject;
    let parcels = |frame: &Picture| -> Vec<_> {
        frame.items.iter().filter(|item| item.key.starts_with("parcel")).cloned().collect()
    };
    let mut expected = beat.main().filter_map(|part| {
        let (log, from, to) = match part.note()? {
            Note::RecordsAppended { partition, base, .. } if part.via?.is(Api::Produce) => {
                ((partition, part.node?, base), part.via?.from, part.node?)
            }
            Note::RecordsReplicated { partition, base, leader, .. } => {
                ((partition, leader, base), leader, part.node?)
            }
            _ => return None,
        };
        let record = last.targets.iter().find(|target| target.hit == Hit::Record(log.0, to, log.2))?;
        let source = if from == log.1 { Hit::Record(log.0, from, log.2) } else { Hit::Node(from) };
        let source = last
            .targets
            .iter()
            .find(|target| target.hit == source && (from == log.1 || from.kind() == NodeKind::Producer));
        Some((source?.area, record.area))
    });
    let early = || -> Vec<_> {
        DEPARTURES.iter().flat_map(|progress| parcels(&animation.frame(*progress))).collect()
    };
    let late = parcels(last);
    let is_close_up = last
        .items
        .iter()
        .any(|item| item.key.starts_with("lane ") && item.layer == kraftscope_scenes::Layer::Body);
    let is_at = |parcel: &Item, area: Rect| match subject {
        // There, every record stops at the same distance from a card.
        Subject::Cluster if !is_close_up => area.grow(20.0).contains(parcel.shift),
        Subject::Group(_) => touches(parcel, area.grow(8.0)),
        // An icon stands for a record that is too wide for its track, and stays in the middle of that.
        _ if matches!(parcel.shapes[0].form, Form::Icon(..)) => area.grow(20.0).contains(parcel.shift),
        _ => touches(parcel, area),
    };
    if beat.kind == Kind::Read && !late.is_empty() {
        let readers: Vec<Rect> =
            beat.main().filter_map(|part| area_of(last, part.node?)).map(|card| corner(last, card)).collect();
        let arrives = late.iter().all(|parcel| readers.iter().any(|area| is_at(parcel, *area)));
        return require(arrives && early().first().map(|first| first.shift) != Some(late[0].shift), || {
            format!("a read in {subject:?}")
        });
    }
    let Some((source, goal)) = expected.next() else { return Ok(()) };
    // The batch's first record may be one of those that are not seen travelling.
    let source =
        if beat.kind == Kind::Replicate { Rect { w: last.width, ..source } } else { corner(last, source) };
    // A copy whose sender has failed continues from the wire, as `wire` checks.
    let has_left = animation.labels().contains(&kraftscope_words::tr(stage.words.lang, "scene.sent-earlier"));
    let leaves = early().iter().any(|parcel| has_left || is_at(parcel, source));
    let arrives = late.iter().any(|parcel| {
        (goal.y..goal.bottom()).contains(&parcel.shift.y) || matches!(subject, Subject::Log(_))
    });
    let is_stored = |at| {
        last.targets.iter().any(|target| matches!(target.hit, Hit::Record(..)) && target.area.contains(at))
    };
    require(leaves && arrives && late.iter().map(|parcel| parcel.shift).any(is_stored), || {
        format!("{:?}", beat.kind)
    })
}

fn timer(stage: &Stage<'_>, beat: &Beat, frames: &[Picture]) -> CheckResult {
    let Some(countdown) = beat.countdown else {
        return require(beat.kind != Kind::Wait, || "no timer".to_owned());
    };
    let shown: Vec<&Item> =
        frames.iter().filter_map(|frame| frame.items.iter().find(|item| item.key == "countdown")).collect();
    let is_named = |item: &&Item| item.texts().any(|(text, _)| text == countdown.timeout.setting());
    let is_whole = |item: &&Item| item.texts().all(|(text, _)| !text.ends_with('…'));
    let needs_name = !stage.hidden.contains(&Sign::Internals);
    let is_sound = shown.len() == frames.len()
        && shown.iter().all(|item| is_named(item) == needs_name)
        && shown.iter().all(is_whole);
    require(is_sound && shown.first() != shown.last(), || format!("{:?}", countdown.timeout))
}

/// No text is below 15 px in a close-up that is wider than a phone, or else below 13 px.
pub(crate) fn size(stage: &Stage<'_>, last: &Picture) -> CheckResult {
    let sizes = last.items.iter().flat_map(|item| &item.shapes).filter_map(|shape| match shape.form {
        Form::Text { size, .. } => Some(size * last.scale),
        _ => None,
    });
    let least = sizes.fold(f64::MAX, f64::min);
    let limit = if stage.subject == Subject::Cluster || stage.room.0 < 450.0 { 13.0 } else { 15.0 };
    require(least + 1e-6 >= limit, || format!("{least:.1} px"))
}

/// A scene with at most three of everything fits the main stages.
fn fits(stage: &Stage<'_>, screen: Screen, snapshot: &Snapshot, last: &Picture) -> CheckResult {
    let view = &snapshot.view;
    let rows = stage.subject.partitions(view);
    let counts = [view.controllers.len(), view.brokers.len(), view.consumers.len(), rows.count()];
    let is_small = counts.iter().all(|count| *count <= 3);
    let excess = last.height * last.scale - stage.room.1;
    require(!is_small || !screen.is_main() || excess < 1.0, || format!("{excess:.0} px too tall"))
}
