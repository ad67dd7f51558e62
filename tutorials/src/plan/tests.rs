use super::*;
use crate::{Challenge, Chapter, Lesson, count_words};
use std::collections::BTreeSet;
use std::path::Path;

fn all() -> impl Iterator<Item = (Plan, Lang)> {
    let languages = |name: &'static &str| Lang::WRITTEN.map(|language| (*name, language));
    PLANS
        .iter()
        .flat_map(languages)
        .map(|(name, language)| (Plan::built_in(name, language).unwrap(), language))
}

fn edited(lines: &str) -> Result<Plan, String> {
    Plan::open(&format!("plan 1\nfrom replication\n{lines}"), Lang::English)
}

fn lesson(name: &str, language: Lang) -> Lesson {
    Lesson::read(lesson_source(name, language).expect(name)).unwrap()
}

fn has_vote(step: &PlanStep) -> bool {
    let StepKind::Lesson(name, cards) = &step.kind else { return false };
    let lesson = lesson(name, Lang::English);
    lesson.cards[cards.start() - 1..*cards.end()].iter().any(|card| card.predict.is_some())
}

#[test]
fn the_minutes_add_up_to_the_length_of_the_class() {
    let minutes: Vec<_> = all().map(|(plan, _)| plan.minutes()).collect();
    assert_eq!(minutes, [45, 45, 45, 45, 45, 45, 90, 90, 240, 240]);
}

#[test]
fn every_step_has_a_name_minutes_notes_and_a_question_and_the_homework_is_last() {
    for (plan, _) in all() {
        let names: BTreeSet<_> = plan.steps.iter().map(|step| &step.name).collect();
        assert_eq!(names.len(), plan.steps.len(), "{}", plan.name);
        assert!(!plan.title.is_empty() && !plan.summary.is_empty() && plan.homework.starts_with("task "));
        for (place, step) in plan.steps.iter().enumerate() {
            let asks = !matches!(step.kind, StepKind::Break | StepKind::Homework);
            assert!(!step.name.is_empty() && step.minutes > 0 && !step.notes.is_empty(), "{}", step.title);
            assert_eq!(!step.questions.is_empty() || has_vote(step), asks, "{}", step.title);
            assert_eq!(step.kind == StepKind::Homework, place + 1 == plan.steps.len(), "{}", step.title);
        }
    }
}

#[test]
fn translations_differ_only_in_their_text() {
    let shape = |plan: Plan| {
        let items =
            plan.homework.lines().filter(|line| !line.starts_with("title ") && !line.starts_with("say "));
        let step = |step: &PlanStep| {
            let cards: Vec<_> = step.card_notes.iter().map(|(card, _)| *card).collect();
            (step.name.clone(), step.kind.clone(), step.minutes, cards, step.questions.len())
        };
        (items.collect::<String>(), plan.steps.iter().map(step).collect::<Vec<_>>())
    };
    for name in PLANS {
        let [english, chinese] = Lang::WRITTEN.map(|language| shape(Plan::built_in(name, language).unwrap()));
        assert_eq!(english, chinese);
    }
}

#[test]
fn every_step_names_material_that_exists_and_has_time_for_it() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    for (plan, language) in all() {
        for step in &plan.steps {
            match &step.kind {
                StepKind::Lesson(name, cards) => {
                    let mut lesson = lesson(name, language);
                    lesson.cards = lesson.cards[cards.start() - 1..*cards.end()].to_vec();
                    assert!(step.card_notes.iter().all(|(card, _)| cards.contains(card)), "{}", step.title);
                    // The core course makes a card optional to be brief, and a later lesson because it is hard.
                    let is_core = crate::TRACKS[0].chapters().any(|chapter| chapter.name == *name);
                    assert!(is_core || !lesson.cards.iter().any(|card| card.is_optional), "{}", step.title);
                    // A class needs longer than a student who reads alone.
                    assert!(step.minutes > lesson.minutes(), "{}", step.title);
                    let needed = lesson.class_minutes() + step.questions.len() as u32;
                    assert!(step.minutes >= needed, "'{}' needs {needed} minutes", step.title);
                }
                StepKind::Challenge(name) => {
                    let text =
                        std::fs::read_to_string(root.join(format!("challenges/{name}.txt"))).expect(name);
                    assert!(!Challenge::read(&text).unwrap().solutions.is_empty(), "{name}");
                }
                StepKind::Incident(name) => assert!(root.join("incidents").join(name).is_dir(), "{name}"),
                StepKind::Discussion | StepKind::Break | StepKind::Homework => {}
            }
        }
    }
}

#[test]
fn the_items_of_the_homework_exist() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    for (plan, _) in all() {
        let lines = plan.homework.lines().filter_map(|line| line.strip_prefix("item "));
        let items: Vec<_> = lines.map(|item| crate::Item::read(item).unwrap()).collect();
        assert!(items.len() >= 4, "{}", plan.name);
        for item in items.iter().map(ToString::to_string) {
            let exists = match item.split_once(' ').unwrap() {
                ("lesson", name) => Chapter::named(name).is_some(),
                ("challenge", name) => root.join(format!("challenges/{name}.txt")).is_file(),
                ("incident", name) => root.join("incidents").join(name).is_dir(),
                (_, name) => kraftscope_core::rule::Point::parse(name).is_some(),
            };
            assert!(exists, "{item}");
            let mut taught = plan.steps.iter().filter(|step| !step.skipped);
            assert!(
                taught.any(|step| practice(&plan.name, &step.name).contains(&item)),
                "no step teaches {item}"
            );
        }
    }
}

#[test]
fn edits_reorder_drop_and_retime_steps_and_keep_the_homework_last() {
    let plan =
        edited("topic grades\nskip homework 4\nstep isr 20\nskip opening 3\nstep failover 15\n").unwrap();
    let taught: Vec<_> = plan.steps.iter().filter(|step| !step.skipped).map(|step| &*step.name).collect();
    assert_eq!((taught, plan.minutes()), (vec!["isr", "failover", "homework"], 39));
    assert_eq!(
        (&*plan.steps[1].name, plan.steps.len(), plan.topic.as_deref()),
        ("opening", 11, Some("grades"))
    );
    assert_eq!(edited("topic grades\n").map(|plan| plan.minutes()), Ok(45));
}

#[test]
fn invalid_edits_are_rejected_with_the_reason() {
    for (lines, reason) in [
        ("picture 0\n", "line 3: write 'picture' and its number"),
        ("plan 7\n", "line 3: plan format '7' needs a newer kraftscope"),
        ("note early\n", "line 3: 'note' belongs to a step"),
        ("id x\n", "line 3: an id is a number"),
        ("without me\n", "write 'without summary'"),
        ("step lesson:nothing 5\n", "the step 'lesson:nothing'"),
        ("step lesson:15-acks:0-2 5\n", "the step 'lesson:15-acks:0-2'"),
        ("step run:a:b:c 5\n", "the step 'run:a:b:c'"),
        ("step drill-vote-4 5\n", "the step 'drill-vote-4'"),
        ("step drill-vote-1 5\nstep drill-vote-1 5\n", "listed twice"),
        ("from nothing\n", "there is no plan 'nothing'"),
        ("step nothing 5\n", "the step 'nothing'"),
        ("step isr 5\nskip isr 5\n", "listed twice"),
        ("step isr 0\n", "1 to 240 minutes"),
        ("step isr 99999999999\n", "1 to 240 minutes"),
        ("topic <b>\n", "a topic name"),
        ("topic two words\n", "a topic name"),
        ("topic __consumer_offsets\n", "a topic name"),
        ("dance\n", "expected 'from PLAN'"),
    ] {
        assert!(edited(lines).is_err_and(|error| error.contains(reason)), "{lines}");
    }
}

#[test]
fn a_bom_crlf_and_trailing_spaces_in_a_plan_are_ignored() {
    let read = |source: &str| super::parse::plan(source, Lang::English).expect("a valid plan");
    for [clean, ..] in super::FILES {
        assert_eq!(read(&format!("\u{feff}{}", clean.replace('\n', " \r\n"))), read(clean));
    }
}

#[test]
fn a_drill_of_format_2_is_written_in_the_newest_format() {
    let text = "plan 2\nfrom replication\nstep isr 10\nstep drill-isr-2 6\n";
    let mut plan = Plan::open(text, Lang::English).unwrap();
    assert!(Edits::of(&plan).text().starts_with(&text.replace("plan 2", "plan 6")));
    assert_eq!(plan.steps.remove(1).drill(), Some("isr-2".parse().unwrap()));
    assert!(Edits::of(&plan).text().starts_with("plan 6\n"));
}

#[test]
fn a_lesson_and_a_run_of_format_3_are_written_in_the_newest_format() {
    let run = Addition::Run { title: "宕机: 1".into(), scene: "quorum".into(), text: "brokers 5\n".into() };
    let text = format!("plan 3\nfrom replication\nstep lesson:15-acks:2-5 8\nstep {} 5\n", run.step(5).name);
    let mut plan = Plan::open(&text, Lang::English).unwrap();
    assert!(Edits::of(&plan).text().starts_with(&text.replace("plan 3", "plan 6")));
    assert_eq!(plan.steps.remove(0).kind, StepKind::Lesson("15-acks".into(), 2..=6));
    assert_eq!(Addition::parse(&plan.steps.remove(0).name), Some(run));
    assert!(Edits::of(&plan).text().starts_with("plan 6\n"));
}

#[test]
fn the_short_plan_elects_a_controller_unless_a_link_lists_its_steps_without_the_election() {
    let taught = |lines| {
        let steps = edited(lines).unwrap().steps.into_iter().filter(|step| !step.skipped);
        steps.map(|step| format!("step {} {}\n", step.name, step.minutes)).collect::<String>()
    };
    let listed = "step opening 3\nstep replicas 11\nstep failover 12\nstep isr 10\nstep challenge 4\nstep review 3\n\
        step homework 2\n";
    assert_eq!(taught(listed), listed);
    assert!(taught("").contains("step majority "));
}

#[test]
fn an_added_range_names_its_cards_in_format_4() {
    let addition = Addition::Lesson("15-acks".into(), Some(3..=7));
    let name = addition.step(8).name;
    assert_eq!((name.as_str(), Addition::parse(&name)), ("lesson:15-acks:cut-off:min-isr", Some(addition)));
    assert!(Edits::of(&edited(&format!("step {name} 8\n")).unwrap()).text().starts_with("plan 6\n"));
}

#[test]
fn a_range_in_format_3_still_has_the_cards_that_had_its_numbers() {
    let lesson = "12-why-not-raft-per-partition";
    let kind =
        |cards: &str| edited(&format!("step lesson:{lesson}:{cards} 8\n")).unwrap().steps.remove(0).kind;
    assert_eq!(kind("3-4"), kind("two-down-raft:two-down-isr"));
    assert_eq!(kind("8"), kind("figure-8:summary"));
}

#[test]
fn the_steps_that_shorter_ones_have_replaced_keep_their_cards_and_questions() {
    for (plan, step, cards) in [
        ("replication", "failover", 1..=7),
        ("replication", "election", 1..=3),
        ("elections", "failover", 1..=7),
        ("designs", "zookeeper", 1..=5),
        ("designs", "log", 1..=5),
        ("designs", "takeover", 1..=5),
        ("designs", "kafkaraft", 1..=6),
    ] {
        let text = format!("plan 1\nfrom {plan}\nstep {step} 9\nstep homework 1\n");
        let plan = Plan::open(&text, Lang::English).unwrap();
        assert!(matches!(&plan.steps[0].kind, StepKind::Lesson(_, found) if *found == cards), "{step}");
        assert!(plan.minutes() == 10 && !plan.steps[0].questions.is_empty(), "{step}");
        assert_eq!(Edits::read(&text).unwrap().1, Annotations::default());
    }
}

#[test]
fn own_words_survive_a_link_even_if_they_look_like_its_keywords() {
    let (edits, _) = Edits::read("plan 5\nfrom blank\nstep text-1 2\n").unwrap();
    let mut annotations = Annotations::default();
    annotations.set("text-1", Field::Lines, "step isr 5\nend 0\n<b>宕机</b>".into());
    annotations.title = "plan 9".into();
    let text = kraftscope_words::packed::unpack(&kraftscope_words::packed::pack(
        &edits.annotated_text(&annotations),
    ))
    .unwrap();
    assert!(text.starts_with("plan 6\n") && Plan::open(&text, Lang::Chinese).unwrap().steps[0].is_text());
    assert_eq!(Edits::read(&text.replace('\n', "\r\n")).unwrap(), (edits, annotations));
}

#[test]
fn choices_and_single_pictures_need_format_6_and_stay_with_their_step() {
    let text = "plan 6\nfrom blank\nstep text-1 2\nquestion Why?\nchoice step a 1\nchoice <b>\nright 2\n\
        picture 2\ndeleted yes\npicture 10\nquestion Now?\nstep text-2 2\nquestion And?\n";
    let (edits, mut annotations) = Edits::read(&text.replace('\n', " \r\n")).unwrap();
    assert_eq!(edits.annotated_text(&annotations), text);
    assert_eq!(annotations.get_at("text-1", Some(9), Field::Question), "Now?");
    assert_eq!(annotations.get("text-2", Field::Question), "And?");
    annotations.remove("text-1");
    assert!(edits.annotated_text(&annotations).starts_with("plan 6\n"));
}

#[test]
fn every_projected_question_has_its_premise_in_one_line() {
    for (plan, language) in all() {
        for step in &plan.steps {
            let StepKind::Lesson(name, cards) = &step.kind else { continue };
            for card in &lesson(name, language).cards[cards.start() - 1..*cards.end()] {
                // A lesson that was written for the room keeps its own text.
                let own = Vec::from_iter(card.before.text.iter().flat_map(Block::runs).cloned());
                let premise = if name == FIRST_CLASS {
                    Some(own)
                } else {
                    card.predict.as_ref().and_then(|predict| predict.given.clone())
                };
                let words = premise.map(|runs| count_words(&Vec::from_iter(&runs)));
                let fits = words.is_some_and(|words| (5.0..=22.0).contains(&words));
                assert!(card.predict.is_none() || fits, "{name}, '{}': {words:?}", card.title);
            }
        }
    }
}

#[test]
fn the_first_class_is_one_run_with_one_rewind_and_passes_the_review() {
    let [english, chinese] = Lang::WRITTEN.map(|language| lesson(FIRST_CLASS, language));
    let rewinds = english.cards.iter().enumerate().filter(|(_, card)| !card.genesis.is_empty());
    let [(rewind, card)] = Vec::from_iter(rewinds)[..] else { panic!("expected one rewind") };
    let crash = crate::card_names::CardNames::of(FIRST_CLASS).find("crash").unwrap();
    let before_crash = english.history(crash).unwrap();
    let mut rewound = english.history(rewind).unwrap();
    rewound.seek(before_crash.event());
    assert_eq!((card.title.as_str(), rewound.digest()), ("Rewind", before_crash.digest()));
    let last = english.cards.len() - 1;
    assert_eq!(english.scenario_before(last), chinese.scenario_before(last));
    for (lesson, language) in [english, chinese].iter().zip(Lang::WRITTEN) {
        assert_eq!(lesson.review(None, &crate::glossary(language).unwrap()), [""; 0]);
    }
}

#[test]
fn the_right_choice_follows_an_edit_of_the_choices() {
    use annotations::{Annotations, Field};
    let right_after = |choices: &str| {
        let mut annotations = Annotations::default();
        annotations.set("text-1", Field::Choices, "Committed\nRejected".into());
        annotations.set("text-1", Field::Right, "2".into());
        annotations.edit_at("text-1", None, Field::Choices, choices.into());
        annotations.get("text-1", Field::Right).to_owned()
    };
    assert_eq!(right_after("Lost\nCommitted\nRejected"), "3");
    assert_eq!(right_after("Committed\nRejected at once"), "2");
    assert_eq!(right_after("Rejected"), "1");
    assert_eq!(right_after("Committed"), "");
}
