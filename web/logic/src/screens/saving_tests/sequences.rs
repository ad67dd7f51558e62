//! Seeded random sequences of events in two tabs of one browser. A tab hears of the other's writes late, or never.
//!
//! - Stored work never disappears or changes, except the homework after *Start over*, and its drill if a backup has
//!   more answers to other questions.
//! - A verdict is about the first answer, and that answer is stored unless the page says that it cannot save.
//! - While a tab says that it saves, a new tab would find all of its work.
//!
//! The browser case in `web/browser/src/cases/course_sequences.js` does the same in a course system.

use super::*;
use crate::model::coursework::record::Record;
use crate::screens::grading::Decisions;
use crate::screens::{Input, assign};
use kraftscope_tutorials::card_names::CardNames;
use std::collections::{BTreeMap, BTreeSet};

const EVENTS_PER_SEED: usize = 60;
const GRADES: &str = "grades.00000000";

/// Each recorded piece of work, by a name that starts with its kind.
type Facts = BTreeMap<String, String>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Event {
    Choose,
    Write,
    HomeworkDrill,
    PracticeDrill,
    HomeworkLesson,
    PracticeLesson,
    Lab,
    Incident,
    Score,
    Hear,
    Reload,
    Fill,
    Free,
    SaveBackup,
    LoadBackup,
    StartOver,
}

use Event::*;

const WORK: [Event; 9] =
    [Choose, Write, HomeworkDrill, PracticeDrill, HomeworkLesson, PracticeLesson, Lab, Incident, Score];
const DISTURBANCES: [Event; 9] =
    [Hear, Reload, Fill, Free, Free, SaveBackup, LoadBackup, LoadBackup, StartOver];

/// Reads the stored texts without the page's parsers.
fn facts(load: fn(&str) -> Option<String>) -> Facts {
    let mut facts = Facts::new();
    let mut add = |name: String, value: &Value| {
        if !value.is_null() {
            facts.insert(name, value.as_str().map_or_else(|| value.to_string(), str::to_owned));
        }
    };
    let present = &Value::from("");
    let homework = &parse(load(&homework_key()))["state"];
    let drill = &homework["work"]["drill vote-1"];
    let incident = parse(load(&format!("oncall.{INCIDENT}")));
    for index in 0..EVENTS_PER_SEED {
        add(format!("homework question {index}"), &homework["replies"][index][0]);
        add(format!("homework drill {} {index}", drill["seed"]), &drill["decided"][index][0]);
        add(
            format!("homework card {index}"),
            &homework["work"]["lesson 04-isr"]["chose"][CardNames::of("04-isr").label(index)],
        );
    }
    for attempt in incident["set-aside"].as_array().into_iter().flatten().chain([&incident]) {
        let commands = attempt["progress"]["commands"].as_array().map_or(&[][..], Vec::as_slice);
        for count in 1..=commands.len() {
            add(format!("commands {} {:?}", attempt["progress"]["seed"], &commands[..count]), present);
        }
    }
    for (kind, text) in [
        ("homework text", Some(homework["replies"][ESSAY].to_string())),
        ("rule", load(&format!("lab.{LAB}"))),
        ("score", load(GRADES)),
        ("task", load("tasks")),
    ] {
        for word in text.unwrap_or_default().split('<').filter_map(|rest| rest.split_once('>')) {
            add(format!("{kind} <{}>", word.0), present);
        }
    }
    let line = |name, start| Some(load(name)?.lines().find_map(|line| line.strip_prefix(start))?.to_owned());
    for (index, word) in line("drills", "round vote-2 ").unwrap_or_default().split(' ').skip(2).enumerate() {
        add(format!("practice drill {index}"), &word.split('=').nth(1).into());
    }
    let record = line("progress", "03-leader-dies ").unwrap_or_default();
    for (card, answer) in Record::read(&format!("03-leader-dies {record}")).answers.into_iter().enumerate() {
        add(format!("practice card {card}"), &answer.into());
    }
    facts
}

fn pick<T: Clone>(rng: &mut Rng, all: &[T]) -> T {
    all[rng.below(all.len() as u32) as usize].clone()
}

/// Does some work, and returns the fact that the screen then shows. `word` is new in every call.
fn work(page: &mut TestPage, event: Event, word: &str, rng: &mut Rng) -> Option<(String, String)> {
    match event {
        Choose => {
            let question = pick(rng, &[0, 1]);
            page.send(HomeworkMsg::Form(FormMsg::Choose(question, pick(rng, &[0, 1]))));
            let chosen = page.screens.homework.form().reply(question).0?;
            Some((format!("homework question {question}"), chosen.to_string()))
        }
        Write => {
            let text = |page: &TestPage| page.screens.homework.form().reply(ESSAY).1.to_owned();
            page.send(HomeworkMsg::Form(FormMsg::Write(ESSAY, text(page) + word)));
            text(page).contains(word).then(|| (format!("homework text {word}"), String::new()))
        }
        HomeworkDrill | PracticeDrill => {
            page.send(DrillMsg::Next);
            page.send(DrillMsg::Answer(Reply::Choice(pick(rng, &[Choice::Yes, Choice::No]))));
            let (seed, index, choice) = page.screens.drill.shown_choice()?;
            let kind = if event == PracticeDrill {
                "practice drill".into()
            } else {
                format!("homework drill {seed}")
            };
            Some((format!("{kind} {index}"), choice.to_string()))
        }
        HomeworkLesson | PracticeLesson => {
            let steps = &page.model.activity.lesson()?.lesson.cards;
            let questions: Vec<_> =
                (0..steps.len()).filter(|card| steps[*card].predict.is_some()).take(2).collect();
            let card = pick(rng, &questions);
            page.send(LessonMsg::Card(card));
            page.send(LessonMsg::Answer(pick(rng, &[0, 1])));
            let kind = if event == PracticeLesson { "practice" } else { "homework" };
            Some((
                format!("{kind} card {card}"),
                page.model.activity.lesson()?.progress().answer?.to_string(),
            ))
        }
        Lab => {
            page.send(LabMsg::Edit(format!("{}{word}", page.screens.lab.as_ref()?.rule()), None));
            Some((format!("rule {word}"), String::new()))
        }
        Incident => {
            page.send(IncidentMsg::Run(format!("echo '{word}'")));
            None
        }
        _ => {
            Decisions::decide(GRADES, word, 50.into());
            assign::remember(word);
            Some((format!("score {word}"), String::new()))
        }
    }
}

fn open(page: &mut TestPage, event: Event) {
    match event {
        HomeworkDrill => open_item(page, 0),
        HomeworkLesson => open_item(page, 1),
        PracticeDrill => page.go("drill=vote-2&seed=7"),
        PracticeLesson => page.go("lesson=03-leader-dies"),
        Lab => page.go(&format!("lab={LAB}")),
        Incident => page.go(&format!("incident={INCIDENT}")),
        _ => page.send(TaskMsg::List),
    }
}

#[derive(Clone)]
struct Backup {
    text: String,
    /// The homework's facts in the file.
    facts: Facts,
}

struct Sequence {
    seed: u64,
    rng: Rng,
    trace: Vec<(usize, Event)>,
    backups: Vec<Backup>,
    /// Every answer to the homework's drill that was ever stored.
    drill_answers: Facts,
    /// Storage has been full, so an answer may have been given twice.
    was_full: bool,
}

impl Sequence {
    fn run(seed: u64) {
        testing::clear();
        TEST_RNG.set(Some(Rng::new(!seed)));
        let mut rng = Rng::new(seed);
        // With few kinds of work, the tabs often meet.
        let kinds = [WORK[seed as usize % WORK.len()], pick(&mut rng, &WORK)];
        let disturbances: Vec<_> =
            DISTURBANCES.into_iter().filter(|it| *it != Fill || seed % 5 < 3).collect();
        let mut sequence = Sequence {
            seed,
            rng,
            trace: Vec::new(),
            backups: Vec::new(),
            drill_answers: Facts::new(),
            was_full: false,
        };
        let mut tabs = [(); 2].map(|()| (testing::Tab::default(), student(), Choose));
        for _ in 0..EVENTS_PER_SEED {
            let index = pick(&mut sequence.rng, &[0, 1]);
            let events = pick(&mut sequence.rng, &[&kinds[..], &disturbances[..]]);
            let event = pick(&mut sequence.rng, events);
            sequence.trace.push((index, event));
            let (tab, page, opened) = &mut tabs[index];
            let before = facts(testing::stored);
            if event == Reload {
                tab.enter(storage::flush);
                *tab = testing::Tab::default();
            }
            tab.enter(|| {
                if WORK.contains(&event) && (*opened != event || page.model.shows_checklist()) {
                    open(page, event);
                    *opened = event;
                }
                sequence.apply(page, event);
                sequence.check_storage(before, event);
            });
        }
    }

    fn apply(&mut self, page: &mut TestPage, event: Event) {
        match event {
            Hear => page.feed(Input::Storage),
            Reload => *page = student(),
            Fill | Free => {
                testing::IS_FULL.set(event == Fill);
                self.was_full |= event == Fill;
            }
            SaveBackup => {
                let mut facts = facts(storage::load);
                facts.retain(|name, _| name.starts_with("homework"));
                self.backups.push(Backup { text: save_backup(page), facts });
            }
            LoadBackup if self.backups.is_empty() => {}
            LoadBackup => self.restore(page),
            StartOver => {
                page.send(TaskMsg::List);
                page.send(HomeworkMsg::Form(FormMsg::Erase));
            }
            _ => self.check_work(page, event),
        }
    }

    fn check_work(&mut self, page: &mut TestPage, event: Event) {
        let word = format!("<{}>", self.trace.len());
        let Some((name, shown)) = work(page, event, &word, &mut self.rng) else { return };
        let recorded = facts(storage::load).remove(&name);
        let is_known = recorded.as_ref() == Some(&shown);
        self.check(is_known, || format!("the page shows {shown:?} for {name}, but {recorded:?} counts"));
    }

    fn restore(&mut self, page: &mut TestPage) {
        let file = pick(&mut self.rng, &self.backups);
        load_backup(page, &file.text);
        let now = facts(storage::load);
        // A drill with other questions may have been started since.
        for name in file.facts.keys().filter(|name| !name.contains("drill")) {
            self.check(now.contains_key(name), || format!("{name} was not loaded"));
        }
        let drill = format!("homework drill {} ", stored_homework()["work"]["drill vote-1"]["seed"]);
        for (name, first) in self.drill_answers.iter().filter(|(name, _)| name.starts_with(&drill)) {
            self.check(self.was_full || now.get(name) == Some(first), || format!("the backup undid {name}"));
        }
    }

    fn check_storage(&mut self, before: Facts, event: Event) {
        let stored = facts(testing::stored);
        let answered = |facts: &Facts| facts.keys().filter(|name| name.starts_with("homework drill")).count();
        let is_overtaken = event == LoadBackup && answered(&stored) > answered(&before);
        for (name, value) in before {
            let is_discarded = (event == StartOver && name.starts_with("homework"))
                || (is_overtaken && name.starts_with("homework drill") && !stored.contains_key(&name));
            self.check(is_discarded || stored.get(&name) == Some(&value), || format!("{name} is lost"));
        }
        self.check(!backup::is_stored() || facts(storage::load) == stored, || "\"saved\" is false".into());
        self.check(self.was_full || backup::is_stored(), || "work is not saved".into());
        self.drill_answers.extend(stored.into_iter().filter(|(name, _)| name.starts_with("homework drill")));
    }

    fn check(&self, holds: bool, what: impl FnOnce() -> String) {
        assert!(holds, "seed {}: {} after {:?}", self.seed, what(), self.trace);
    }
}

/// A backup with other commands in an incident, a *Start over* that waits for room, one that a tab misses,
/// a backup with a longer drill that waits for room, and an answer while the other tab plays a story.
const REGRESSIONS: [u64; 5] = [25, 56, 112, 200, 293];

#[test]
fn stored_work_survives_any_order_of_events() {
    let seeds: BTreeSet<u64> = test_support::sample(0..300, 3).into_iter().chain(REGRESSIONS).collect();
    let failure = |&seed: &u64| std::panic::catch_unwind(|| Sequence::run(seed)).is_err().then_some(seed);
    let failures = test_support::parallel::map(&Vec::from_iter(seeds), failure);
    let failed = Vec::from_iter(failures.into_iter().flatten());
    assert!(failed.is_empty(), "seeds {failed:?} failed");
}
