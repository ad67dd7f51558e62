//! The description of a scene has every fact that its picture shows, under the right broker, and none that it hides.

use crate::checks::Findings;
use crate::runs;
use kraftscope_core::beats::{self, Beat, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::mode::Mode;
use kraftscope_scenes::description::Section;
use kraftscope_scenes::{Form, GAP, Item, Paint, Picture, Shape, Snapshot, Stage};
use kraftscope_tutorials::{CHAPTERS, Lesson};
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, Sign};
use std::collections::BTreeMap;

const ROOM: (f64, f64) = (1366.0, 640.0);
/// Rulers, legends and signs, whose texts the description replaces with words. Their facts are checked separately.
const REWORDED: [&str; 10] = [
    "figure ",
    "bars title",
    "cards title",
    "offset ",
    "ruler ",
    "legend",
    "phase ",
    "tally ",
    "election timer ",
    "epoch ",
];

/// The last frame of a beat, its description, and the labels of that beat.
fn shown(stage: &Stage<'_>, history: &mut History, beat: &Beat) -> (Picture, Vec<Section>, Vec<String>) {
    history.seek(beat.from.event);
    let before = Snapshot::of(history.sim(), stage.subject);
    history.seek(beat.to.event);
    let after = Snapshot::of(history.sim(), stage.subject);
    if beat.is_lapse() {
        return (
            stage.lapse(beat, &after, 1.0),
            stage.describe(Some(beat), &after, beat.to.time),
            Vec::new(),
        );
    }
    let animation = stage.animate(beat, &before, &after);
    (animation.frame(1.0), stage.describe_beat(beat, &before, &after), animation.labels().to_vec())
}

/// The lines of the sections whose titles contain a name, in lower case.
fn lines(sections: &[Section], name: &str) -> Vec<String> {
    let own = sections.iter().filter(|section| section.title.to_lowercase().contains(name));
    own.flat_map(|section| section.lines.iter().chain([&section.title]))
        .map(|line| line.to_lowercase())
        .collect()
}

/// The lines in which a fact of this process can be: for a broker, none that are about another broker.
fn lines_for(sections: &[Section], owner: Option<NodeId>) -> Vec<String> {
    let Some(broker) = owner.filter(|node| node.kind() == NodeKind::Broker) else {
        return lines(sections, "");
    };
    let is_anothers = |section: &Section| {
        let title = words(&section.title);
        title.windows(2).any(|pair| pair[0] == "broker" && pair[1] != broker.number().to_string())
    };
    lines(&Vec::from_iter(sections.iter().filter(|section| !is_anothers(section)).cloned()), "")
}

/// The words of a text, or their parts if it is shortened. `e3` counts as `3`.
fn words(text: &str) -> Vec<String> {
    let all = text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    all.map(|word| {
        word.strip_prefix('e').filter(|rest| rest.parse::<u32>().is_ok()).unwrap_or(word).to_lowercase()
    })
    .collect()
}

fn has_words(lines: &[String], text: &str) -> Result<(), String> {
    let wanted = words(text);
    let is_found = lines.iter().any(|line| wanted.iter().all(|word| line.contains(word)));
    if is_found { Ok(()) } else { Err(format!("{text:?} is missing")) }
}

/// A record has a line in its own log, with its offset, texts, epoch and commit state.
fn has_record(stage: &Stage<'_>, sections: &[Section], item: &Item) -> Result<(), String> {
    let Some(hatch) = item.shapes.iter().find(|shape| shape.fill == Paint::Hatch) else { return Ok(()) };
    let Some(owner) = item.owner else { return Ok(()) };
    let numbers: Vec<u64> = item.key.split(' ').filter_map(|word| word.parse().ok()).collect();
    let is_by_partition = matches!(stage.subject, Subject::Group(_) | Subject::Logs);
    let mut own = lines(sections, &if is_by_partition { String::new() } else { stage.words.node(owner) });
    own.retain(|line| {
        let word = if stage.hidden.contains(&Sign::Terms) { "position" } else { "offset" };
        line.starts_with(&format!("{word} {}:", numbers[0]))
            && line.contains("not committed") == (hatch.opacity > 0.0)
    });
    if let Some(epoch) = numbers.get(1)
        && !stage.hidden.contains(&Sign::Epochs)
        && !matches!(stage.subject, Subject::Log(_) | Subject::Logs)
    {
        own.retain(|line| line.contains(&format!("epoch {epoch}")) || line.contains("removed"));
    }
    let texts: Vec<&str> = item.texts().map(|(text, _)| text).collect();
    has_words(&own, &texts.join(" ")).map_err(|error| format!("{}: {error}", item.key))
}

/// What the description must say about a mark that has no words in the picture.
fn phrases(item: &Item) -> Vec<String> {
    let key = item.key.replace('-', " ");
    let parts: Vec<&str> = key.split(' ').collect();
    let seat = |(text, _): (&str, _)| {
        let number: u32 = text.trim_end_matches([' ', '✓', '✕']).parse().ok()?;
        let answer = match text.chars().last()? {
            '✓' => "yes",
            '✕' => "no",
            _ => "not yet",
        };
        Some(format!("{number} {answer}"))
    };
    let is_gap = |shape: &Shape| matches!(shape.form, Form::Icon(GAP, ..)) && shape.opacity > 0.0;
    let phrase = match parts[..] {
        ["tally", ..] => return item.texts().filter_map(seat).collect(),
        ["link", _, _, kind, number] => format!("link to {kind} {number}"),
        ["reader", _, number, .., offset] => format!("consumer {number} reads offset {offset} next"),
        ["figure", ..] if item.shapes.iter().any(is_gap) => "cut off".into(),
        ["cut", a, first, b, second] => format!("link between {a} {first} and {b} {second}"),
        ["hw", ..] | ["own", "hw", ..] if item.texts().next().is_none() => "high watermark".into(),
        ["lso", ..] => "last stable offset".into(),
        ["lag", ..] => "lag".into(),
        ["committed", ..] => "committed".into(),
        ["isr"] => "isr:".into(),
        ["assignment", ..] => "assigned to consumer".into(),
        ["unflushed", ..] => "not flushed".into(),
        ["segment", base, _] => format!("from offset {base}:"),
        ["tear", ..] => "network is split".into(),
        ["earlier", ..] => "older records".into(),
        _ => return Vec::new(),
    };
    vec![phrase]
}

fn check(
    findings: &mut Findings,
    name: &str,
    history: &mut History,
    stage: &Stage<'_>,
    stretch: (Position, Position),
) {
    history.seek(stretch.1.event);
    for beat in beats::between(history, stage.subject, stretch, false) {
        let (picture, sections, labels) = shown(stage, history, &beat);
        let all = lines(&sections, "");
        let place = || format!("{name}, {:?}, {:?} at {}", stage.subject, beat.kind, beat.to.time);
        for label in labels {
            findings.check("a label is described", place, has_words(&all, &label));
        }
        for (rule, error) in omissions(stage, &picture, &sections) {
            findings.check(rule, place, Err(error));
        }
    }
}

/// What a picture shows and its description lacks, each with the rule that this breaks.
fn omissions(stage: &Stage<'_>, picture: &Picture, sections: &[Section]) -> Vec<(&'static str, String)> {
    let mut found = Vec::new();
    // The labels and highlights of a beat repeat its script, and the caption names a wait's routine messages.
    let is_fact = |item: &&Item| !item.key.ends_with("label") && !item.key.starts_with("mark ");
    let mut by_owner = BTreeMap::new();
    for item in picture.painted().into_iter().filter(is_fact) {
        let own = by_owner.entry(item.owner).or_insert_with(|| lines_for(sections, item.owner));
        if item.key.starts_with("record ") {
            found.extend(
                has_record(stage, sections, item).err().map(|error| ("a record is described", error)),
            );
        }
        let missing =
            phrases(item).into_iter().filter(|phrase| own.iter().all(|line| !line.contains(phrase)));
        found.extend(missing.map(|phrase| ("a mark is described", phrase)));
        // A voter's timer is in its slot, and reworded like the one in a lane.
        let is_timer = item.key.starts_with("idle ") && item.key.ends_with(" timer");
        if !is_timer && !REWORDED.iter().any(|prefix| item.key.starts_with(prefix)) {
            let errors = item.texts().filter_map(|(text, _)| has_words(own, text).err());
            found.extend(errors.map(|error| ("a text is described", format!("{}: {error}", item.key))));
        }
    }
    found
}

#[test]
fn a_fact_under_the_wrong_broker_is_noticed() {
    let mut history = runs::cluster(Mode::KRaft, 1, runs::SMALL);
    runs::play(&mut history, "crash broker-3; run 1s");
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    for scene in ["partition orders-0", "cluster", "metadata"] {
        let stage = Stage::new(words, Subject::parse(scene, words.topics).unwrap(), ROOM);
        let snapshot = Snapshot::of(history.sim(), stage.subject);
        let picture = stage.still(&snapshot, history.now());
        let mut sections = stage.describe(None, &snapshot, history.now());
        assert_eq!(omissions(&stage, &picture, &sections), [], "{scene}");
        let [second, third] = ["Broker 2", "Broker 3"]
            .map(|title| sections.iter().position(|section| section.title == title).unwrap());
        let [running, stopped] = sections.get_disjoint_mut([second, third]).unwrap();
        std::mem::swap(&mut running.lines, &mut stopped.lines);
        assert_ne!(omissions(&stage, &picture, &sections), [], "{scene}");
    }
}

#[test]
fn every_drawn_fact_of_a_random_run_is_described() {
    let mut findings = Findings::default();
    for seed in test_support::sample(1..=4, 1) {
        for mode in [Mode::KRaft, Mode::ZooKeeper, Mode::KafkaRaft] {
            let (mut history, stretch) = runs::with_faults(mode, seed);
            let words = Words { lang: Lang::English, mode, topics: &history.names() };
            for subject in Subject::all(&history.sim().view(0), 1) {
                let name = format!("{} seed {seed}", mode.name());
                check(&mut findings, &name, &mut history, &Stage::new(words, subject, ROOM), stretch);
            }
        }
    }
    findings.assert_none();
}

#[test]
fn every_drawn_fact_of_a_lesson_is_described() {
    let mut findings = Findings::default();
    for chapter in test_support::sample_unless_ci(CHAPTERS, 6) {
        let lesson = chapter.lesson(Lang::English).unwrap();
        for (index, card) in lesson.cards.iter().enumerate().filter(|(_, card)| !card.sums_up()) {
            let mut history = lesson.opening(index).unwrap();
            let from = Position::of(&history);
            Lesson::play(&mut history, card.played_lines()).unwrap();
            let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
            let (subject, hidden) = lesson.scene(index, words.topics).unwrap();
            let stage = Stage { hidden: &hidden, ..Stage::new(words, subject, ROOM) };
            let stretch = (from, Position::of(&history));
            check(
                &mut findings,
                &format!("{} card {}", chapter.name, index + 1),
                &mut history,
                &stage,
                stretch,
            );
        }
    }
    findings.assert_none();
}

#[test]
fn what_a_lesson_hides_is_not_described() {
    let mut history = runs::cluster(Mode::KRaft, 1, &runs::with_partitions(2));
    runs::play(&mut history, "send producer-1 orders-0 - value tea; run 1s");
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    for (scene, section, sign, phrase) in [
        ("partition orders-0", "", Sign::HighWatermark, "high watermark"),
        ("partition orders-0", "", Sign::Epochs, "epoch"),
        ("partition orders-0", "", Sign::Isr, "isr"),
        ("partition orders-0", "", Sign::Sessions, "session"),
        ("partition orders-0", "", Sign::Readers, "reads offset"),
        ("cluster", "orders-0", Sign::HighWatermark, "high watermark"),
        ("cluster", "orders-0", Sign::Epochs, "epoch"),
        ("quorum", "", Sign::MetadataLog, "offset"),
        ("quorum", "", Sign::Votes, "election timer"),
    ] {
        let stage = Stage::new(words, Subject::parse(scene, words.topics).unwrap(), ROOM);
        let snapshot = Snapshot::of(history.sim(), stage.subject);
        let mentions = |hidden: &[Sign]| {
            let sections = Stage { hidden, ..stage }.describe(None, &snapshot, history.now());
            lines(&sections, section).iter().any(|line| line.contains(phrase))
        };
        assert_eq!([mentions(&[]), mentions(&[sign])], [true, false], "{scene}: {phrase}");
    }
}

#[test]
fn records_have_chinese_names_unless_the_user_has_chosen_others() {
    let mut history = runs::cluster(Mode::KRaft, 1, runs::SMALL);
    runs::play(
        &mut history,
        "send producer-1 orders-0 - value milk; send producer-1 orders-0 - value x17; run 1s",
    );
    let words = Words { lang: Lang::Chinese, mode: Mode::KRaft, topics: &history.names() };
    let stage = Stage::new(words, Subject::parse("partition orders-0", words.topics).unwrap(), ROOM);
    let picture = stage.still(&Snapshot::of(history.sim(), stage.subject), history.now());
    let records = picture.items.iter().filter(|item| item.key.starts_with("record "));
    let names: Vec<&str> = records.flat_map(Item::texts).map(|(text, _)| text).collect();
    assert_eq!(names, ["牛奶", "x17"].repeat(3));
    for serial in 2..100 {
        let name = words.record(history.sim().value_of(kraftscope_core::id::NodeId::producer(1), serial));
        assert!(!name.is_ascii(), "{name}");
    }
}

#[test]
fn a_still_of_a_wait_has_the_rings_and_the_clock_of_its_moment() {
    let mut history = runs::cluster(Mode::KRaft, 1, runs::SMALL);
    let beats = runs::story(&mut history, "partition orders-0", "crash broker-1; run 12s");
    let wait = beats.iter().find(|beat| beat.is_lapse() && beat.countdown.is_some()).unwrap();
    history.seek(wait.from.event);
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let stage = Stage::new(words, Subject::parse("partition orders-0", words.topics).unwrap(), ROOM);
    let now = Snapshot::of(history.sim(), stage.subject);
    let clocks = |picture: Picture| -> Vec<Item> {
        picture
            .items
            .into_iter()
            .filter(|item| item.key.starts_with("session ") || item.key == "countdown")
            .collect()
    };
    let still = clocks(stage.lapse_still(wait, &now, 0.1));
    assert_eq!(still.len(), 4);
    assert_eq!(still, clocks(stage.lapse(wait, &now, 0.1)));
}

#[test]
fn a_record_that_a_beat_removes_is_described_where_it_is_still_drawn() {
    let mut history = runs::cluster(Mode::KRaft, 1, runs::SMALL);
    runs::play(
        &mut history,
        "cut broker-1 broker-2; cut broker-1 broker-3; send producer-1 orders-0 - value milk; run 1s; \
            crash producer-1; crash broker-1; run 15s; heal all",
    );
    let beats = runs::story(&mut history, "partition orders-0", "start broker-1; run 5s");
    let beat = beats.iter().find(|beat| beat.kind == beats::Kind::Truncate).unwrap();
    let names = history.names();
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &names };
    let (_, sections, _) = shown(&Stage::new(words, beat.subject, ROOM), &mut history, beat);
    assert!(lines(&sections, "broker 1").contains(&"offset 0: milk, removed".to_owned()), "{sections:#?}");
}
