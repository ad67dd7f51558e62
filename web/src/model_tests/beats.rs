//! The beat player, driven frame by frame as the page drives it.

use crate::activities::challenge::ChallengeMsg;
use crate::activities::claim::ClaimMsg;
use crate::activities::lesson::LessonMsg;
use crate::activities::open::Open;
use crate::activities::open::OpenMsg;
use crate::i18n::Lang;
use crate::model::activity::OpenActivity;
use crate::model::{ActMsg, Model, PageMsg, PresentMsg, RunMsg, Theme, TimeMsg};
use crate::run::select::{Ask, Selection, WindowPoint};
use kraftscope_core::beats::{Kind, Position, Subject};
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;

const FRAME: f64 = 16.0;

fn first_screen() -> Model {
    Model::welcoming(Lang::English, Theme::Auto)
}

fn act(model: &mut Model, line: &str) {
    model.send(ActMsg::Line(line.into()));
    assert_eq!(model.refusal(), None);
}

fn kind(model: &Model) -> Option<Kind> {
    model.reel.shot().map(|shot| shot.beat.kind)
}

/// Presses a key and waits for the animation to finish. Returns the end of the beat.
fn press(model: &mut Model, msg: TimeMsg) -> Option<Position> {
    model.send(msg);
    model.complete_step();
    model.reel.shot().map(|shot| shot.beat.to)
}

/// Plays until `done`. Returns the elapsed time and the longest time without motion, in milliseconds.
fn play(model: &mut Model, done: impl Fn(&Model) -> bool) -> (f64, f64) {
    let mut still = 0.0;
    let mut longest = 0.0_f64;
    for frame in 0..20_000 {
        if done(model) {
            return (f64::from(frame) * FRAME, longest);
        }
        model.pass(FRAME, || true);
        still = if model.reel.is_moving() { 0.0 } else { still + FRAME };
        longest = longest.max(still);
    }
    panic!("the expected state was never reached");
}

#[test]
fn the_first_failover_takes_at_most_ten_seconds_whenever_the_leader_is_crashed() {
    for frames in [0, 40, 130, 333, 700] {
        let mut model = first_screen();
        (0..frames).for_each(|_| _ = model.pass(FRAME, || true));
        act(&mut model, "crash broker-1");
        assert_eq!(kind(&model), Some(Kind::Crash));
        let (wall, _) =
            play(&mut model, |model| kind(model) == Some(Kind::Leader) && !model.reel.is_moving());
        assert!(wall <= 10_000.0 && model.welcome, "after {frames} frames it takes {wall} ms");
    }
}

#[test]
fn the_first_screen_has_one_partition_and_is_kept_only_if_the_user_has_touched_it() {
    for (line, actions) in [(None, 0), (Some("crash broker-1"), 1)] {
        let mut model = first_screen();
        let view = model.session.view();
        assert_eq!(
            (view.partitions.len(), view.partitions[0].copies[0].log.hw.map(|it| it.0)),
            (1, Some(view.producers[0].acknowledged.into()))
        );
        if let Some(line) = line {
            act(&mut model, line);
        }
        model.send(PageMsg::Sandbox);
        assert_eq!(model.session.shown_interventions().len(), actions);
        assert_eq!(
            (model.session.view().partitions.len(), model.session.genesis().producers[0].keys),
            (1, 0)
        );
    }
}

#[test]
fn the_picture_never_freezes_for_two_seconds_during_playback() {
    for mode in Mode::ALL {
        for scene in ["cluster", "partition orders-0", "quorum", "log orders-0"] {
            let mut model = Model::after(RunMsg::Mode(mode));
            model.send(PageMsg::Scene(scene.into()));
            model.experiment.begin_call();
            act(&mut model, "crash broker-1");
            model.send(TimeMsg::Play);
            let end = model.session.now().0 + 22_000_000;
            let (_, still) = play(&mut model, |model| {
                model.session.now().0 > end
                    || model.reel.shot().is_some_and(|shot| shot.beat.kind == Kind::Acknowledge)
            });
            assert!(still < 2000.0, "{mode} {scene}: {still} ms");
        }
    }
}

#[test]
fn back_retraces_the_beats_that_forward_has_shown() {
    let mut model = first_screen();
    act(&mut model, "crash broker-1");
    model.finish_beat();
    let forward: Vec<_> = (0..8).map(|_| press(&mut model, TimeMsg::Forward)).collect();
    let back: Vec<_> = (0..7).map(|_| press(&mut model, TimeMsg::Back)).collect();
    assert!(forward.is_sorted_by(|a, b| a < b));
    assert!(back.iter().eq(forward[..7].iter().rev()), "{forward:?} {back:?}");
    press(&mut model, TimeMsg::Back);
    assert_eq!(kind(&model), Some(Kind::Crash));
    assert_eq!(press(&mut model, TimeMsg::Forward), forward[0]);
}

#[test]
fn looking_ahead_computes_no_future_that_an_action_would_fork() {
    let mut model = first_screen();
    (0..50).for_each(|_| _ = model.pass(FRAME, || true));
    assert!(model.reel.is_moving() && model.session.end() == model.session.event());
    act(&mut model, "pause broker-2");
    assert_eq!(model.session.branch_count(), 1);
}

#[test]
fn the_arrow_keys_stay_within_a_card() {
    let mut model = first_screen();
    model.send(LessonMsg::OpenAt("03-leader-dies".into(), 2));
    let card = |model: &Model| model.activity.lesson().map(|lesson_state| lesson_state.index);
    let start = model.session.event();
    assert_eq!(press(&mut model, TimeMsg::Forward), None, "the question comes first");
    model.send(LessonMsg::Answer(1));
    (0..20).for_each(|_| _ = press(&mut model, TimeMsg::Forward));
    let end = model.session.event();
    assert!(card(&model) == Some(2) && model.playback.end().is_none() && end > start);
    press(&mut model, TimeMsg::Back);
    assert!(model.playback.end().is_some() && model.caption().is_some(), "the last beat is shown again");
    (0..20).for_each(|_| _ = press(&mut model, TimeMsg::Back));
    assert_eq!((card(&model), model.session.event()), (Some(2), start));
    (0..20).for_each(|_| _ = press(&mut model, TimeMsg::Forward));
    assert_eq!((card(&model), model.session.event()), (Some(2), end));
}

#[test]
fn a_presentation_shows_the_same_captions_as_a_lesson() {
    let captions = |present: bool| {
        let mut model = first_screen();
        model.send(LessonMsg::OpenAt("03-leader-dies".into(), 2));
        if present {
            model.send(PresentMsg::Toggle);
        } else {
            model.send(LessonMsg::Answer(1));
            model.send(TimeMsg::Pause);
        }
        let mut seen = Vec::new();
        for _ in 0..20 {
            if present {
                model.send(PresentMsg::Advance(TimeMsg::Forward));
            } else {
                model.send(TimeMsg::Forward);
            }
            model.complete_step();
            let is_watched = model.playback.end().is_some()
                && model.activity.lesson().is_some_and(|lesson_state| lesson_state.index == 2);
            if is_watched {
                seen.extend(model.caption().map(|caption| caption.sentence()));
            }
        }
        seen
    };
    assert!(captions(false).len() >= 2);
    assert_eq!(captions(true), captions(false));
}

#[test]
fn a_summary_without_its_own_cluster_shows_the_one_that_the_student_left() {
    let mut model = first_screen();
    model.send(LessonMsg::OpenAt("08-unclean-election".into(), 5));
    let OpenActivity::Lesson(state) = &mut model.activity else { panic!("no lesson is open") };
    let cards = &mut std::rc::Rc::make_mut(&mut state.lesson).cards;
    cards.swap(6, 7);
    cards[6].genesis.clear();
    act(&mut model, "start broker-2");
    while !model.activity.lesson().is_some_and(|lesson_state| lesson_state.progress().reached) {
        model.send(TimeMsg::Play);
        play(&mut model, |model| !model.playback.is_playing());
    }
    model.send(LessonMsg::Next);
    assert!(model.session.holds("down broker-3") && !model.session.holds("down broker-2"));
}

#[test]
fn changing_the_mode_in_a_lesson_leaves_a_way_back_to_its_card() {
    let mut model = first_screen();
    model.send(LessonMsg::OpenAt("04-isr".into(), 2));
    let card = model.place();
    model.send(RunMsg::Mode(Mode::ZooKeeper));
    assert!(model.activity.lesson().is_none());
    model.send(model.suspended_card.clone().expect("a button to go back").open());
    assert_eq!((model.place(), model.suspended_card.clone()), (card, None));
}

#[test]
fn the_menu_zooms_in_and_escape_zooms_out() {
    let mut model = Model::sample();
    let partition = model.session.names().partition("orders-0").expect("it exists");
    let replica = Selection::Replica { partition, broker: NodeId::broker(1) };
    for (target, scene) in [
        (Selection::Partition(partition), Subject::Partition(partition)),
        (Selection::Node(NodeId::controller(1)), Subject::Quorum),
        (replica, Subject::Log(partition)),
    ] {
        model.send(PageMsg::Ask(Ask::Click(target, WindowPoint::default())));
        let menu = crate::input::menu::of(target, &model);
        model.send(menu.first.iter().find(|item| item.name == "zoom").expect("Zoom in").msg());
        assert_eq!(model.subject(), scene);
        model.send(PageMsg::Close);
        assert_eq!(model.subject(), Subject::Cluster);
    }
    model.send(PageMsg::Scene("group nobody".into()));
    assert!(model.refusal().is_some_and(|refusal| refusal.contains("group nobody")));
}

#[test]
fn challenges_and_claims_open_in_the_scene_that_fits() {
    let mut model = Model::sample();
    let scene = |model: &Model| model.subject().show(&model.session.names());
    model.send(ChallengeMsg::Open("02-another-leader".into()));
    assert_eq!(scene(&model), "partition orders-0");
    model.send(ChallengeMsg::Open("19-stuck-reader".into()));
    assert!(scene(&model).starts_with("group "), "{}", scene(&model));
    model.send(ClaimMsg::Open("10-majority-of-the-quorum".into()));
    assert_eq!(scene(&model), "quorum");
    model.send(ClaimMsg::Open(String::new()));
    assert_eq!(scene(&model), "cluster");
}

#[test]
fn a_large_cluster_shows_the_same_beats_when_each_frame_has_time_for_one_step() {
    const RUN: &str = "brokers 4\ntopic orders partitions 210 replicas 2\n\
        producer topics orders interval 400ms\n----\nuntil ready\n";
    let beats = |has_time: bool| {
        let mut model = first_screen();
        model.send(OpenMsg::Text(RUN.into()));
        while model.job.is_some() {
            model.work(|| true);
        }
        assert!(model.session.is_large());
        model.show_scene(Subject::Cluster);
        let next = |_| {
            model.playback.insert_step();
            while model.start_beat(|| has_time) == crate::run::reel::Next::Searching {}
            while model.reel.is_moving() {
                model.pass(FRAME, || has_time);
            }
            let shot = model.reel.shot().unwrap().clone();
            assert_eq!(model.session.view().event, shot.beat.to.event);
            shot
        };
        (0..4).map(next).collect::<Vec<_>>()
    };
    assert_eq!(beats(false), beats(true));
}

#[test]
fn a_link_and_a_change_of_scene_lead_back_to_the_same_beat() {
    for (scene, fault) in [("quorum", "crash controller"), ("partition orders-0", "crash broker-1")] {
        let mut model = Model::sample();
        model.send(PageMsg::Scene(scene.into()));
        act(&mut model, fault);
        for _ in 0..12 {
            press(&mut model, TimeMsg::Forward);
            let seen = |model: &Model| (model.caption(), kind(model), model.position());
            let expected = seen(&model);
            let mut other = Model::reading(model.text(), Lang::English, Theme::Auto).expect("a run");
            other.restore_view(model.scene_name().as_deref());
            other.work(|| true);
            assert_eq!(seen(&other), expected, "a link to {scene}");
            model.send(PageMsg::Scene("cluster".into()));
            model.send(PageMsg::Scene(scene.into()));
            assert_eq!(seen(&model), expected, "back in {scene}");
        }
    }
}

#[test]
fn a_large_cluster_finds_its_beat_over_several_frames() {
    let text = "brokers 3\ntopic orders partitions 210 replicas 2\n----\nuntil ready\ncrash broker-1\n";
    let mut model = loaded(text.to_owned());
    model.send(TimeMsg::ForwardNotable);
    let mut other = loaded(model.text());
    other.restore_view(None);
    assert!(other.session.is_large() && other.caption().is_none() && other.is_in_motion());
    let frames = (0..100_000).take_while(|_| !other.work(|| false)).count();
    assert!(frames > 10 && model.caption().is_some());
    assert_eq!(other.caption(), model.caption());
}

fn loaded(text: String) -> Model {
    let mut model = Model::reading(text, Lang::English, Theme::Auto).expect("a run");
    model.work(|| true);
    model
}

#[test]
fn a_reloaded_challenge_keeps_its_scene_and_its_beat() {
    let mut model = first_screen();
    model.send(ChallengeMsg::Open("02-another-leader".into()));
    model.send(PageMsg::Scene("logs".into()));
    act(&mut model, "crash broker-1");
    model.send(TimeMsg::ForwardNotable);
    let other = crate::activities::open::reloaded(&model);
    assert!(model.caption().is_some());
    assert_eq!((other.subject(), other.caption()), (Subject::Logs, model.caption()));
}

#[test]
fn a_solved_challenge_marks_what_was_acted_on() {
    let mut model = first_screen();
    model.send(ChallengeMsg::Open("02-another-leader".into()));
    act(&mut model, "crash broker-1");
    assert_eq!(model.causes(), []);
    act(&mut model, "run 15s");
    assert_eq!(model.causes(), [kraftscope_scenes::Hit::Node(NodeId::broker(1))]);
}

#[test]
fn the_sandbox_steps_to_a_followers_high_watermark_and_back() {
    let run = "brokers 2\ntopic orders partitions 1 replicas 2 first-broker 1\nproducer topics orders interval 0ms\n\
        ----\nuntil ready\nrun 4s\nsend producer-1 orders-0 - 1\nuntil acked >= 1";
    let mut model = Model::after(RunMsg::Load(run.into()));
    model.send(PageMsg::Scene("partition orders-0".into()));
    let end = press(&mut model, TimeMsg::Forward);
    assert_eq!(model.caption().unwrap().sentence(), "Broker 2 learns that the high watermark is 1.");
    press(&mut model, TimeMsg::Forward);
    assert_eq!(press(&mut model, TimeMsg::Back), end);
}
