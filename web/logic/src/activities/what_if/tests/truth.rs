//! Every offered what-if does what its title says, runs to its end, and ends on a picture of its result.

use super::*;
use kraftscope_core::account::{self, lost_records};
use kraftscope_core::config::Acks;
use kraftscope_core::history::Replay;
use kraftscope_core::id::{NodeId, NodeList, Text, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_core::note::{ChangeReason, Note};
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::Span;
use kraftscope_core::view::Health;
use kraftscope_tutorials::{CHAPTERS, Chapter, Lesson};
use test_support::parallel;

/// Longer than every default timeout, and than the interval of unclean elections.
const AFTERWARDS: Span = Span::secs(320);
const SETTINGS: [&str; 9] = [
    "acks producer-1 1",
    "acks producer-1 0",
    "acks producer-1 1; run 1s; acks producer-1 all",
    "min-isr orders 1",
    "min-isr orders 3",
    "unclean orders on",
    "reassign orders-0 2,3",
    "set producer-1 enable.idempotence true; crash producer-1; start producer-1",
    "set producer-1 enable.idempotence false; crash producer-1; start producer-1",
];
const FAULTS: [&str; 10] = [
    "crash broker-N",
    "crash broker-N; run 25s; start broker-N",
    "pause broker-N",
    "isolate broker-N",
    "shutdown broker-N",
    "cut broker-1 broker-2",
    "crash controller",
    "pause controller",
    "crash consumer-1",
    "busy consumer-1 70s",
];

/// What a result says about the end of a run.
#[derive(Debug, PartialEq)]
struct Facts {
    controller: Option<NodeId>,
    leaders: Vec<(bool, Option<NodeList>)>,
    members: Vec<Text>,
    lost: usize,
}

#[derive(Default)]
struct Sweep {
    checked: usize,
    stopped_early: usize,
    failures: Vec<String>,
}

impl Facts {
    fn of(sim: &Sim) -> Facts {
        let view = sim.view(0);
        let leaders = view.partitions.iter().map(|row| {
            let isr = sim.world().registration(row.partition).map(|found| found.isr.sorted());
            (account::leader(sim, row.partition).is_some(), isr)
        });
        Facts {
            controller: account::working_controller(sim),
            leaders: leaders.collect(),
            members: view.groups.iter().flat_map(|group| &group.members).map(|it| it.member).collect(),
            lost: lost_records(sim).count(),
        }
    }
}

impl Sweep {
    fn check_offers(&mut self, model: &Model, place: &str, rng: &mut Rng) {
        let mut all = what_if_offers(model).all;
        let first = rng.below(all.len().max(1) as u32);
        all.rotate_left(first as usize);
        for assumption in test_support::sample(all, 2) {
            self.checked += 1;
            if let Err(why) = self.check(model, &assumption) {
                self.failures.push(format!("{place}, {}: {why}", label(model, &assumption)));
            }
        }
    }

    fn check(&mut self, model: &Model, assumption: &Assumption) -> Result<(), String> {
        let route = Route::of(choices_with(model, assumption.clone()).0)?;
        let history = &route.run.history;
        let shown = offers::partition(&model.session.view(), model.subject()).map(|row| row.partition);
        if !titles::holds(&route, assumption, shown.unwrap_or_default()) {
            return Err("the title is false".to_owned());
        }
        if let Change::Setup(variation) = assumption.change {
            let mut usual = route.choices.baseline(&route.plan)?.history;
            route::settle(&mut usual);
            let column =
                |run: &History| model.words(|words| variation.column(words, run.sim(), model.subject()));
            if column(history).is_some() && column(history) == column(&usual) {
                return Err("both columns have the same title".to_owned());
            }
        }
        let partition = route.choices.scene().partition();
        let last_picture = picture(Replay::after(history, route.end).sim(), partition);
        same("the picture", &last_picture, &picture(history.sim(), partition))?;
        self.stopped_early += usize::from(!route.is_final);
        if route.is_final { check_afterwards(history) } else { Ok(()) }
    }
}

fn report(sweeps: &[Sweep]) {
    let checked: usize = sweeps.iter().map(|sweep| sweep.checked).sum();
    let stopped_early: usize = sweeps.iter().map(|sweep| sweep.stopped_early).sum();
    let failures = Vec::from_iter(sweeps.iter().flat_map(|sweep| &sweep.failures));
    println!("{checked} what-ifs, {stopped_early} stopped early, {} failed", failures.len());
    assert!(failures.is_empty() && checked - stopped_early >= 8, "{failures:#?}");
}

fn same<T: PartialEq + std::fmt::Debug>(what: &str, earlier: &T, later: &T) -> Result<(), String> {
    if earlier == later { Ok(()) } else { Err(format!("{what}: {earlier:?}, but later {later:?}")) }
}

/// The controller, and what the close-up of a partition draws.
fn picture(sim: &Sim, partition: Option<TopicPartition>) -> String {
    let view = sim.view(0);
    let close_up = view.partitions.iter().find(|row| Some(row.partition) == partition).map(|row| {
        let leader = row.copies.iter().find(|copy| copy.is_true_leader && copy.health == Health::Up);
        let is_committed = leader.map(|copy| copy.log.hw == Some(copy.log.end));
        let failed: u32 = view.producers.iter().map(|producer| producer.failed).sum();
        let harm =
            (lost_records(sim).count(), account::duplicates(sim, row.partition).map(|all| all.len()), failed);
        (row.leader, row.isr.sorted(), is_committed, harm)
    });
    format!("{:?} {close_up:?}", account::working_controller(sim))
}

/// Runs on for minutes, or until housekeeping moves a leader.
fn check_afterwards(history: &History) -> Result<(), String> {
    let mut sim = history.sim().clone();
    let mut step = Step::default();
    let facts = Facts::of(&sim);
    let pace = sim.view(0).producers.iter().map(|producer| producer.interval).max().unwrap_or_default();
    let recent = account::notes_after(history, Default::default())
        .filter(|log| pace > Span::ZERO && log.time + pace + Span::secs(20) >= history.now());
    let answers = BTreeSet::from_iter(recent.filter_map(|log| answer(&log.note)));
    while sim.now() < history.now() + AFTERWARDS && sim.step_into(&mut step) {
        for note in &step.notes {
            if matches!(note, Note::LeaderElected { reason: ChangeReason::PreferredElection, .. }) {
                let later = Facts { leaders: facts.leaders.clone(), ..Facts::of(&sim) };
                return same("the result", &facts, &later);
            }
            let is_news = matches!(note, Note::IsrChanged { .. } | Note::BecameLeader { .. })
                || answer(note).is_some_and(|answer| !answers.contains(&answer));
            if is_news {
                return Err(format!("{} after the end: {note:?}", sim.now().since(history.now())));
            }
        }
    }
    same("the result", &facts, &Facts::of(&sim))
}

/// Whether a write succeeds, if this note ends one.
const fn answer(note: &Note) -> Option<bool> {
    match note {
        Note::ProduceAcknowledged { .. } => Some(true),
        Note::ProduceFailed { .. } | Note::DeliveryTimedOut { .. } => Some(false),
        _ => None,
    }
}

/// A presented sandbox after those of these lines that apply.
fn sandbox(mode: Mode, has_group: bool, script: &str) -> Model {
    let mut genesis = sandbox_genesis().in_mode(mode);
    genesis.consumers.truncate(usize::from(!has_group));
    let group = "consumer topics orders group billing\n".repeat(2 * usize::from(has_group));
    let text = format!("{}{group}----\nuntil acked >= 5\n", print_genesis(&genesis));
    let mut history = History::from_text(&text).expect("a run");
    for line in script.split("; ") {
        Lesson::play(&mut history, &[line.to_owned()]).ok();
    }
    let mut model = Model::sample();
    model.send(RunMsg::Load(history.to_text()));
    assert_eq!(model.session.event(), history.event());
    model.send(PresentMsg::Toggle);
    model.show_scene(Subject::Partition(TopicPartition::default()));
    model
}

fn sweep_cards(chapter: &Chapter) -> Sweep {
    let mut sweep = Sweep::default();
    let mut model = lecture(chapter.name);
    let mut cards = BTreeSet::new();
    while stops::stop(&model) != Some(Stop::Summary) {
        let card = model.activity.lesson().expect("a lesson").index + 1;
        if cards.insert(card) {
            let mut rng = Rng::stream(model.session.event().0, card as u64);
            sweep.check_offers(&model, &format!("{}, card {card}", chapter.name), &mut rng);
        }
        press(&mut model);
    }
    println!("{}: {} what-ifs, {} failed", chapter.name, sweep.checked, sweep.failures.len());
    sweep
}

/// A plan's cards are those of its lessons.
#[test]
fn the_what_ifs_of_every_card_are_true_to_their_end() {
    report(&parallel::map(&test_support::sample(CHAPTERS, 2), |chapter| sweep_cards(chapter)));
}

#[test]
fn the_what_ifs_after_random_actions_are_true_to_their_end() {
    let mut sweep = Sweep::default();
    for seed in test_support::sample(0..48, 6) {
        let mut rng = Rng::stream(seed, 0);
        let mut lines =
            vec![SETTINGS[rng.below(SETTINGS.len() as u32) as usize].to_owned(), "run 3s".to_owned()];
        for _ in 0..rng.below(3) {
            let fault = FAULTS[rng.below(FAULTS.len() as u32) as usize];
            lines.push(fault.replace('N', &(1 + rng.below(3)).to_string()));
            lines.push(format!("run {}ms", 1 + rng.below(15_000)));
        }
        let mode = Mode::ALL[seed as usize % Mode::ALL.len()];
        let script = lines.join("; ");
        let has_group = rng.below(3) == 0 && mode != Mode::KafkaRaft;
        let model = sandbox(mode, has_group, &script);
        sweep.check_offers(&model, &format!("{mode:?}, group {has_group}, {script}"), &mut rng);
    }
    report(&[sweep]);
}

#[test]
fn acks_all_keeps_the_record_that_the_users_acks_1_has_lost() {
    let script = "acks producer-1 1; run 1s; cut broker-1 broker-2; cut broker-1 broker-3; run 2s; crash broker-1; run 15s";
    let mut model = sandbox(Mode::KRaft, false, script);
    choose(&mut model, "acks=all");
    let Route { choices, plan, run, .. } = &model.activity.what_if().expect("a what-if").route;
    let usual = choices.baseline(plan).expect("a run");
    assert_eq!([&usual, &**run].map(|run| lost_records(run.history.sim()).count()), [1, 0]);
    assert_eq!(run.skipped, Vec::<String>::new());
    for later in ["run 1s", "heal all; start broker-1; run 15s; crash broker-3; run 15s"] {
        let mut model = sandbox(Mode::KRaft, false, &format!("{script}; {later}"));
        choose(&mut model, "acks=all");
        let result = outcome(&mut model);
        assert!(result.starts_with("With acks=all, no acknowledged record was lost"), "{result}");
    }
}

#[test]
fn a_split_vote_is_not_offered_with_unequal_logs_or_during_a_handover() {
    let is_offered = |lesson, card| {
        let model = lecture_at_card(lesson, card);
        what_if_offers(&model).all.iter().any(|it| it.name == "split-vote")
    };
    assert!(is_offered("02-election", "1") && is_offered("02-election", "2"));
    assert!(!is_offered("02-election", "6"), "controller 3 has a shorter log");
    assert!(!is_offered("11-zookeeper-to-kraft", "8"), "controller 1 has shut down");
}

#[test]
fn a_crashed_zookeeper_controller_has_a_successor_in_the_last_picture() {
    let mut model = lecture("10-zookeeper");
    let mut tried = 0;
    for _ in 0..16 {
        let running = model.session.view().brokers.iter().filter(|it| it.health == Health::Up).count();
        if running > 1 && what_if_offers(&model).all.iter().any(|it| it.name == "crash-controller") {
            choose(&mut model, "the active controller crashes");
            model.send(TimeMsg::ToEnd);
            assert!(account::working_controller(model.session.history().sim()).is_some());
            model.send(PageMsg::Return);
            tried += 1;
        }
        press(&mut model);
    }
    assert!(tried >= 3, "{tried}");
}

#[test]
fn a_write_without_controllers_is_committed_in_the_last_picture() {
    let (copies, _) = sandbox_ending(&["no controller is up during a write"]);
    assert!(copies.iter().all(|copy| Some(copy.log.end) == copies[0].log.hw), "{copies:?}");
    assert_eq!(copies[0].waiting_produces, 0);
}

#[test]
fn playback_skips_the_retries_of_a_doomed_write_to_its_failure() {
    let mut model = lecture_at_card("04-isr", "2");
    choose(&mut model, "all followers crash");
    while !model.shows_ending() {
        press(&mut model);
    }
    assert_eq!(model.session.view().producers[0].failed, 1);
    let last_picture = model.session.event();
    model.send(PresentMsg::Back(TimeMsg::Back));
    let (number, total) = what_if_progress(&model).expect("a beat");
    assert!(number == total && total < 12 && model.session.event() < last_picture, "{number} of {total}");
    press(&mut model);
    assert!(model.shows_ending() && model.session.event() == last_picture);
}

#[test]
fn a_setting_replaces_an_intervention_on_the_same_thing() {
    let mut model = lecture_at_card("04-isr", "2");
    let own = Assumption::of_actions(&model.session.read("acks producer-1 0").expect("an action"));
    assert_eq!(start_what_if(&mut model, own.clone()), Ok(()));
    choose(&mut model, "acks=1");
    let what_if = model.activity.what_if().expect("a what-if");
    assert_eq!(what_if_title(&model, what_if), "What if the producer uses acks=1?");
    assert_eq!(what_if.route.run.history.sim().view(0).producers[0].acks, Acks::One);
    assert_eq!(start_what_if(&mut model, own), Err(script_run::IMPOSSIBLE));
}
