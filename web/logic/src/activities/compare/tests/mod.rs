mod results;
mod runner;

use super::setup::{SETTINGS, two_values};
use super::*;
use crate::activities::lesson::LessonMsg;
use crate::activities::open::OpenMsg;
use crate::activities::present::plan::PlanMsg;
use crate::model::presentation::Cue;
use crate::model::{ActMsg, PresentMsg, TimeMsg};
use crate::run::variant::script::SCRIPTS;
use kraftscope_core::config::{Settings, find};
use kraftscope_tutorials::card_names::CardNames;

const CLUSTER: &str = "brokers 3\ntopic orders partitions 1 replicas 3 first-broker 2\nproducer topics orders acks all\n----\nuntil ready\nrun 3s\n";

fn opened(text: &str) -> Model {
    Model::after(OpenMsg::Text(text.to_owned()))
}

fn built_in(name: &str) -> Model {
    opened(&text_of_step(&format!("compare-{name}")).expect("a built-in script"))
}

fn state(model: &Model) -> &Compare {
    model.activity.comparison().expect("a comparison is open")
}

fn press(model: &mut Model, msg: TimeMsg) {
    model.send(msg);
    model.complete_step();
}

fn sentence(model: &Model) -> String {
    caption(model).expect("a caption").sentence()
}

/// The caption before the first press and after each, up to the result.
fn walk(model: &mut Model) -> Vec<String> {
    let mut sentences = vec![sentence(model)];
    while state(model).screen == Screen::Story {
        press(model, TimeMsg::Forward);
        sentences.push(sentence(model));
        assert!(sentences.len() < 60, "{sentences:#?}");
    }
    sentences
}

fn seconds(model: &Model) -> Vec<u64> {
    state(model)
        .runs
        .iter()
        .map(|run| run.findings.wait.as_ref().expect("a wait").span().0 / 1_000_000)
        .collect()
}

fn row(model: &Model, label: &str) -> Vec<String> {
    let (chart, _) = slide(model).expect("a result");
    chart.table.into_iter().find(|row| row[0] == label).expect("the row").split_off(1)
}

#[test]
fn two_designs_take_ten_presses_in_either_direction() {
    let mut model = Model::after(CompareMsg::Toggle);
    let sentences = walk(&mut model);
    assert_eq!(sentences.len() - 1, 10, "{sentences:#?}");
    assert!(sentences[0].contains("ZooKeeper") && sentences[5].contains("KRaft"));
    for expected in sentences.iter().rev().skip(1) {
        press(&mut model, TimeMsg::Back);
        assert_eq!(sentence(&model), *expected);
    }
}

#[test]
fn every_built_in_script_explains_its_wait_in_every_design() {
    let expected = [
        ("leader-crash", "session session election-timeout: sessions"),
        ("controller-crash", "session controller-timeout controller-timeout: controller"),
        ("both-crash", "session new-session election-timeout: sessions"),
        ("follower-crash", "session session -: follower"),
        ("follower-slow", "follower follower -: follower"),
        ("majority-lost", "session session no-majority: no-majority"),
        ("metadata-majority-lost", "no-quorum no-quorum election-timeout: no-quorum"),
        ("leader-freeze", "session request-timeout request-timeout: request"),
        ("controller-cut", "session controller-timeout controller-timeout: controller"),
        ("leader-shutdown", "- - election-timeout: handover"),
        ("kip-101", "- -: none"),
    ];
    let describe = |name: &str| {
        let mut model = built_in(&format!("{name}-all"));
        let sentences = walk(&mut model).join("\n");
        assert!(!sentences.to_lowercase().contains("compare."), "a text is missing:\n{sentences}");
        let compare = state(&model);
        let main = compare.runs.iter().map(|run| {
            run.findings.phases().iter().max_by_key(|it| it.span()).map_or("-", |it| it.kind.name())
        });
        assert_eq!(lessons::rows(compare).next().is_some(), compare.compares_modes(), "{name}");
        let problems = problems::problems(compare, Lang::English).concat();
        format!(
            "{}: {}{problems}",
            main.collect::<Vec<_>>().join(" "),
            lessons::declared(compare, "# lesson ").unwrap_or("none")
        )
    };
    let found: Vec<_> = SCRIPTS.iter().map(|(name, _)| (*name, describe(name))).collect();
    assert_eq!(found, expected.map(|(name, text)| (name, text.to_owned())));
}

#[test]
fn a_moment_between_two_phases_is_not_reported_as_a_cause() {
    let phases = |name: &str, variant: usize| {
        let model = built_in(name);
        state(&model).runs[variant]
            .findings
            .phases()
            .iter()
            .map(|phase| phase.kind.name())
            .collect::<Vec<_>>()
            .join(" ")
    };
    assert_eq!(phases("both-crash", 0), "session controller-election election discovery write");
    assert_eq!(phases("majority-lost", 1), "session election discovery write");
    assert_eq!(phases("follower-slow", 1), "follower");
}

#[test]
fn a_variant_does_not_depend_on_the_others_and_stays_off() {
    let waits =
        |model: &Model| state(model).runs.iter().map(|run| run.findings.wait.clone()).collect::<Vec<_>>();
    let mut model = built_in("both-crash-all");
    let all = waits(&model);
    model.send(CompareMsg::Mode(Mode::KafkaRaft));
    assert_eq!(waits(&model), all[..2]);
    model.send(CompareMsg::Script("controller-crash".into()));
    assert_eq!(row(&model, ""), ["ZooKeeper", "KRaft"]);
}

#[test]
fn the_result_says_that_the_zookeeper_controller_also_had_a_replica() {
    let model = built_in("controller-crash");
    assert_eq!(row(&model, "The fault hit")[0], "broker 1 (controller and follower)");
    let bars = slide(&model).expect("a result").0.bars;
    assert!(
        bars[0].segments[1].labels[0].starts_with("rest of broker 1’s session")
            && bars[1].segments.len() == 1,
        "{bars:?}"
    );
}

#[test]
fn equal_sessions_scale_and_a_lost_majority_are_each_one_press_away() {
    let mut model = built_in("leader-crash");
    model.send(TimeMsg::ToEnd);
    assert!(matches!(seconds(&model)[..], [15..=20, 7..=10]));
    model.send(CompareMsg::EqualSessions);
    assert!(matches!(seconds(&model)[..], [7..=10, 7..=10]));
    assert!(slide(&model).expect("a result").0.axis > Span::secs(15));
    assert!(sentence(&opened(&model.text())).contains("equally fast"));
    model.send(CompareMsg::Scale);
    let (chart, _) = slide(&model).expect("a result");
    let recorded: Vec<u64> = chart
        .bars
        .iter()
        .map(|bar| bar.segments.iter().map(|it| it.span.0).sum::<u64>() / 1_000_000)
        .collect();
    assert!(matches!(recorded[..], [12..=21, 30..=60, 1..=2, 1..=2]), "{recorded:?}");
    model.send(CompareMsg::LoseMajority);
    assert!(sentence(&model).starts_with("Raft stops"));
    assert_eq!(row(&model, "")[2], "kafkaraft (not in Kafka)");
    assert_eq!(row(&model, "A commit needs")[1], "the whole ISR, and at least 1 replica");
    model.send(CompareMsg::Minimum);
    assert!(sentence(&model).contains("min.insync.replicas"));
}

#[test]
fn a_click_on_a_phase_plays_its_beats_and_stops() {
    let mut model = built_in("leader-crash");
    model.send(CompareMsg::Show(1, Some(1)));
    let election = state(&model).runs[1].findings.phases()[1];
    for _ in 0..200 {
        model.pass(100.0, || true);
    }
    assert_eq!((model.playback.is_playing(), model.session.genesis().mode), (false, Mode::KRaft));
    assert!((election.end..election.end + Span::millis(100)).contains(&model.player.time()));
}

#[test]
fn playing_again_from_the_result_leaves_time_to_read_the_opening() {
    let mut model = built_in("leader-crash");
    for msg in [TimeMsg::Play, TimeMsg::ToEnd, TimeMsg::Play] {
        model.send(msg);
    }
    let frames = (0..100).take_while(|_| {
        model.pass(100.0, || true);
        state(&model).is_at_opening(&model)
    });
    assert!((20..40).contains(&frames.count()));
}

#[test]
fn a_link_leads_back_to_every_step() {
    let mut model = built_in("leader-crash");
    for _ in 0..11 {
        let mut other = opened(&model.text());
        other.restore_view(model.scene_name().as_deref());
        assert_eq!((sentence(&other), other.text()), (sentence(&model), model.text()));
        press(&mut model, TimeMsg::Forward);
    }
}

#[test]
fn a_link_from_0_1_0_opens_at_its_time_with_all_its_modes() {
    let mut model = opened(&format!("# at 20s\n{}", include_str!("../../../../../compare/leader-crash.txt")));
    assert_eq!(model.player.time(), Time(20_000_000));
    assert!(matches!(seconds(&model)[..], [12..=21, 7..=10, 0..=3]), "{:?}", seconds(&model));
    model.send(TimeMsg::ToStart);
    let sentences = walk(&mut model);
    assert!(sentences.len() <= 18, "{sentences:#?}");
}

#[test]
fn a_plan_presents_the_whole_comparison_before_it_continues() {
    let cues = vec![Cue::Comparison(text_of_step("compare-leader-crash").expect("built in")), Cue::Slide];
    let mut model = Model::after(PlanMsg::Start("replication".into(), cues, 0));
    for _ in 0..13 {
        assert_eq!(model.cue_index(), Some(0));
        model.send(PresentMsg::Advance(TimeMsg::Forward));
    }
    assert!(model.shows_slide());
    for expected in [(Screen::Scale, true), (Screen::Result, true), (Screen::Result, false)] {
        model.send(PresentMsg::Back(TimeMsg::Back));
        assert_eq!(model.cue_index(), Some(0));
        assert_eq!((state(&model).screen, state(&model).setup.has_equal_sessions()), expected);
    }
}

#[test]
fn an_action_applies_to_every_variant_and_can_be_undone() {
    let mut model = opened(&format!("# compare set broker.session.timeout.ms 3000 9000\n{CLUSTER}"));
    model.send(CompareMsg::Do("crash leader:orders-0".into()));
    assert!(matches!(seconds(&model)[..], [1..=4, 7..=11]), "{:?}", seconds(&model));
    model.send(ActMsg::Undo);
    assert!(state(&model).runs.iter().all(|run| run.findings.victims.is_empty()));
}

#[test]
fn a_line_that_one_mode_cannot_run_is_named_and_the_others_run_it() {
    let model = opened(&format!("# compare modes kraft zookeeper\n{CLUSTER}crash controller-1\nrun 1s\n"));
    let problems = problems::problems(state(&model), Lang::English);
    assert!(
        matches!(&problems[..], [only] if only.starts_with("ZooKeeper, line 8: ‘crash controller-1’")),
        "{problems:?}"
    );
    assert_eq!(state(&model).runs[1].findings.victims.len(), 1);
}

#[test]
fn a_mode_that_cannot_build_the_cluster_names_the_line_and_shows_the_others() {
    let cluster = CLUSTER.replace("acks all", "transactional.id shop");
    let model = opened(&format!("# compare modes kraft kafkaraft\n{cluster}"));
    let problems = problems::problems(state(&model), Lang::English).concat();
    assert!(problems.starts_with("kafkaraft (not in Kafka) cannot run this script: line 4"), "{problems}");
    assert_eq!(Vec::from_iter(model.report().expect("a result").runs.iter().map(|run| &run.name)), ["KRaft"]);
}

#[test]
fn any_script_plays_to_its_result_with_phases_that_cover_the_wait() {
    let send = "send producer-1 orders-0";
    for script in [
        String::new(),
        "crash broker-3\nrun 1s".to_owned(),
        format!("crash brokers\n{send}\nrun 22s\nstart down\nrun 12s"),
        format!("cut broker-2 broker-3\n{send}\nrun 46s"),
        format!("isolate producer-1\n{send}\nrun 3s\nheal all\nrun 3s"),
    ] {
        let mut model = opened(&format!("# compare modes zookeeper kraft kafkaraft\n{CLUSTER}{script}\n"));
        let sentences = walk(&mut model).join("\n");
        assert!(!sentences.to_lowercase().contains("compare."), "a text is missing:\n{sentences}");
        for wait in state(&model).runs.iter().filter_map(|run| run.findings.wait.as_ref()) {
            let end = wait
                .phases
                .iter()
                .try_fold(wait.start, |time, phase| (phase.start == time).then_some(phase.end));
            assert_eq!(end, Some(wait.end.time), "{script}");
        }
    }
}

#[test]
fn a_closed_comparison_reopens_unchanged() {
    let mut model = built_in("follower-slow");
    let text = model.text();
    model.update(CompareMsg::Close.into());
    let back = model.notice().and_then(|notice| notice.back.clone());
    model.update(*back.expect("a button to go back").1);
    assert_eq!(model.text(), text);
}

/// Source: KIP-101, case 1.
#[test]
fn the_acknowledged_record_is_lost_before_0_11_and_kept_today() {
    let (chart, verdict) = slide(&built_in("kip-101")).expect("a result");
    assert_eq!(Vec::from_iter(chart.ledger.iter().map(|line| &line.entries[1].1)), ["1 lost", "none lost"]);
    assert!(verdict.sentence().contains("0.10.2, one acknowledged record was lost"), "{verdict:?}");
}

#[test]
fn a_site_loses_power_in_every_compared_mode() {
    let mut model = opened(
        "# compare modes zookeeper kraft kafkaraft\nbrokers 2\nsite east broker-1 controller-1 controller-3\n\
        site west broker-2 controller-2\ntopic orders partitions 1 replicas 2\n----\nrun 5s\ncrash site:west unflushed\nrun 1s\n",
    );
    for variant in 0..3 {
        model.send(CompareMsg::Show(variant, None));
        press(&mut model, TimeMsg::Forward);
        assert_eq!(
            model.session.view().sites.iter().map(|site| site.powered).collect::<Vec<_>>(),
            [true, false]
        );
    }
}

#[test]
fn a_comparison_of_the_own_run_opens_on_the_scene_that_shows_the_fault() {
    for (fault, is_quorum) in [("crash controller", true), ("crash broker-1", false)] {
        let mut model = Model::after(ActMsg::Line(fault.into()));
        model.send(CompareMsg::Toggle);
        assert_eq!(
            (model.subject() == Subject::Quorum, model.subject().partition().is_none()),
            (is_quorum, is_quorum)
        );
        assert!(state(&model).runs.iter().all(|run| run.findings.victims.len() == 1), "{fault}");
    }
}

/// A lesson whose card has played this script beside kafkaraft.
fn card(script: &str) -> Model {
    let scene = "```scene\npartition orders-0\ncompare modes kafkaraft\n```";
    let mut model =
        opened(&format!("# A\n```genesis\n{CLUSTER}```\n## B\n{scene}\nC\n```scenario\n{script}\n```\n"));
    for msg in [LessonMsg::Run, LessonMsg::Skip] {
        model.send(msg);
        model.follow_beside();
    }
    model
}

#[test]
fn a_card_that_writes_has_a_bar_for_each_cluster() {
    let mut model = card("crash broker-1\ncrash broker-3\nsend producer-1 orders-0\nuntil acked = 1");
    model.send(ShowBeside(1));
    let beside = model.beside.as_ref().expect("the card compares");
    let bars = beside.chart(Lang::English, &model.player, &model.playback).at(model.player.time()).bars;
    assert!(bars[0].segments[0].labels[0].contains("session"), "{bars:?}");
    assert!(bars[1].is_current && bars[1].total.starts_with("still waiting"), "{bars:?}");
}

#[test]
fn the_lessons_show_their_claims_in_the_bars() {
    for (lesson, name, expected) in [
        ("11-zookeeper-to-kraft", "session", ["18.", "8."]),
        ("12-why-not-raft-per-partition", "isr-survivor", ["", "still waiting"]),
    ] {
        let index = CardNames::of(lesson).find(name).expect("the card");
        let mut model = Model::sample();
        for msg in [
            LessonMsg::OpenAt(lesson.to_owned(), index),
            LessonMsg::Answer(0),
            LessonMsg::Run,
            LessonMsg::Skip,
        ] {
            model.send(msg);
            model.follow_beside();
        }
        let bars = model
            .beside
            .as_ref()
            .expect("the card compares")
            .chart(Lang::English, &model.player, &model.playback)
            .chart
            .bars;
        assert!(!bars[0].total.contains("wait"), "{bars:?}");
        assert!(bars.iter().zip(expected).all(|(bar, start)| bar.total.starts_with(start)), "{bars:?}");
    }
}

#[test]
fn any_other_card_has_two_panes_that_count_their_messages() {
    let model = card("run 3s");
    let beside = model.beside.as_ref().filter(|it| !it.has_bars()).expect("two panes");
    assert_eq!(
        beside.titles(Lang::English, model.session.genesis()),
        ["Real Kafka", "Raft per partition (imaginary)"]
    );
    let counts = [&model.session, &beside.session].map(|it| beside.messages(it));
    assert!(counts[0] > 0 && counts[1] > counts[0], "{counts:?}");
}

#[test]
fn a_stand_in_release_is_reported_for_any_file_without_hiding_another_warning() {
    let notice = |text: &str| {
        let mut model = Model::sample();
        model.update(OpenMsg::Text(text.to_owned()).into());
        model.work(|| true);
        let notice = model.notice().expect("a notice");
        crate::i18n::t(Lang::English, notice.key, &notice.args)
    };
    let run = "format 4\nrelease 3.2.1\nset retry.backoff.max.ms 2000\n----\n";
    for text in [
        run,
        "# compare releases 3.2.1 4.0\ntopic t\n----\n",
        "level 1\ngoal down broker-1\nrelease 3.2.1\n----\nuntil ready\n",
        "# A\n```genesis\nrelease 3.2.1\n----\nuntil ready\n```\n## B\nC\n",
    ] {
        assert!(notice(text).contains("Kafka 3.2.1 is simulated as 3.1"), "{text}");
    }
    assert!(notice(run).contains("retry.backoff.max.ms"));
}

#[test]
fn stopping_restores_the_previous_run() {
    let mut model = Model::sample();
    let before = model.text();
    model.update(CompareMsg::Toggle.into());
    assert!(model.activity.comparison().is_some());
    model.update(CompareMsg::Toggle.into());
    assert_eq!((model.activity.comparison().is_none(), model.text()), (true, before));
}

#[test]
fn every_offered_setting_exists() {
    for (key, _) in SETTINGS {
        assert!(find(key).is_some(), "{key}");
    }
}

#[test]
fn every_setting_can_be_compared_with_another_value() {
    let settings = Settings::default();
    for setting in kraftscope_core::config::settings() {
        let values = two_values(setting.key, &settings).unwrap_or_else(|| panic!("{}", setting.key));
        assert_ne!(values[0], values[1], "{}", setting.key);
        assert!(values.iter().all(|value| setting.parse(value).is_ok()), "{}: {values:?}", setting.key);
    }
}
