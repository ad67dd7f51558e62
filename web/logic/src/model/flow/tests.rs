//! Plays seeded runs frame by frame, and checks the rules of the clock.

use super::*;
use crate::i18n::{Lang, story};
use crate::model::restart::Restart;
use crate::model::{ActMsg, PageMsg, RunMsg, Theme, WhyMsg};
use crate::run::select::{Ask, Selection, WindowPoint};
use crate::run::session::Session;
use kraftscope_core::account::{Story, TurningPoint};
use kraftscope_core::beats::Subject;
use kraftscope_core::beats::{Content, Meaning, Urgency};
use kraftscope_core::id::{NodeId, PacketId, Text, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_core::rng::Rng;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::Health;
use kraftscope_core::view::PartitionView;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::{Easing, Hit, Item, Paint, Picture, Stage};

const FRAME_MS: f64 = 25.0;
const FRAMES_PER_SECOND: usize = 40;
const ORDERS: TopicPartition = TopicPartition { topic: kraftscope_core::id::TopicId(0), partition: 0 };

/// What one frame shows.
struct Frame {
    at: Position,
    transits: Vec<Transit>,
    points: Vec<TurningPoint>,
    sentences: Vec<String>,
}

fn running(cluster: &str, subject: Subject) -> Model {
    let text = format!("{cluster}\n----\nuntil ready\nrun 8s");
    let mut model = Model::new(Session::load(&text).expect("a valid cluster"), Lang::English, Theme::Auto);
    model.show_scene(subject);
    model.send(TimeMsg::SetPace(Pace::Continuous(1.0)));
    model.send(TimeMsg::Play);
    model
}

fn sandbox() -> Model {
    let mut model = Model::steady();
    model.send(TimeMsg::SetPace(Pace::Continuous(1.0)));
    model
}

fn frame(model: &mut Model) -> Frame {
    model.pass(FRAME_MS, || true);
    let ticket = model.ticket().expect("the cluster runs");
    let entries = model.running_flow().expect("a flow").ticker.entries();
    let points = entries.flat_map(|entry| if let Entry::Points(it) = entry { &it.points[..] } else { &[] });
    Frame {
        at: model.position(),
        transits: model.transits().expect("messages"),
        points: points.cloned().collect(),
        sentences: ticket
            .earlier
            .into_iter()
            .chain(ticket.is_news.then(|| ticket.caption.sentence()))
            .collect(),
    }
}

fn play(model: &mut Model, seconds: usize) -> Vec<Frame> {
    (0..seconds * FRAMES_PER_SECOND).map(|_| frame(model)).collect()
}

fn play_until(model: &mut Model, is_reached: impl Fn(&Frame) -> bool) -> Vec<Frame> {
    let mut frames = vec![frame(model)];
    while !frames.last().is_some_and(&is_reached) {
        assert!(frames.len() < 120 * FRAMES_PER_SECOND, "not reached: {:?}", model.ticket());
        frames.push(frame(model));
    }
    frames
}

fn says(text: &str) -> impl Fn(&Frame) -> bool {
    move |frame| frame.sentences.iter().any(|sentence| sentence.contains(text))
}

/// The message with this kind of sign that the clock waits for.
fn news(frame: &Frame, is_wanted: impl Fn(Meaning) -> bool) -> Option<&Transit> {
    frame.transits.iter().find(|transit| {
        let Content::News(_, signs) = &transit.hop.content else { return false };
        !transit.is_pulse && signs.iter().any(|sign| is_wanted(sign.meaning))
    })
}

fn has_record(frame: &Frame) -> bool {
    news(frame, |meaning| matches!(meaning, Meaning::Records(..))).is_some()
}

fn picture(model: &Model) -> Picture {
    let transits = model.transits().expect("messages");
    model.words(|words| {
        let mut stage = Stage::new(*words, model.subject(), (1280.0, 500.0));
        stage.viewer.is_paused = !model.playback.is_playing();
        stage.running(&model.session.snapshot(model.subject()), model.player.time(), &transits)
    })
}

fn act(model: &mut Model, line: &str) {
    model.send(ActMsg::Line(line.to_owned()));
    assert_eq!(model.refusal(), None, "{line}");
}

/// A cluster with 1 to 8 partitions and 1 to 50 records a second. Consecutive seeds cover every scene in every mode.
fn seeded(seed: u64) -> Model {
    let mut rng = Rng::new(seed);
    let mode = Mode::ALL[(seed % 3) as usize];
    let is_raft = Subject::Partition(ORDERS).is_raft_group(mode);
    let subjects = [
        Subject::Cluster,
        Subject::Partition(ORDERS),
        if is_raft { Subject::Voters(ORDERS) } else { Subject::Quorum },
        Subject::Metadata,
        Subject::Log(ORDERS),
        Subject::Logs,
        if is_raft { Subject::Cluster } else { Subject::Group(Text::new("billing").expect("a name")) },
    ];
    let cluster = format!(
        "mode {}\nseed {seed}\nbrokers {}\ntopic orders partitions {} replicas 3\n\
         producer topics orders interval {}ms keys 40\nconsumer topics orders{}",
        mode.name(),
        3 + rng.below(4),
        1 + rng.below(8),
        1000 / (1 + rng.below(50)),
        if is_raft { "" } else { " group billing" },
    );
    running(&cluster, subjects[(seed / 3 % 7) as usize])
}

/// Whether the scene draws only records, and none of its partitions has a running leader to take any.
fn lacks_traffic(model: &Model) -> bool {
    let is_down = |row: &PartitionView| row.leader.is_none_or(|leader| model.health(leader) != Health::Up);
    matches!(model.subject(), Subject::Log(_) | Subject::Logs)
        && model.subject().partitions(&model.session.view()).all(is_down)
}

/// Plays for some seconds, and checks that the picture moves in each. The first begins with the action, if there is one.
fn watch(model: &mut Model, mut action: Option<String>, seconds: usize, frames: &mut Vec<Frame>) {
    for second in 0..seconds {
        let first = picture(model);
        if let Some(line) = action.take() {
            act(model, &line);
        }
        let lacked_traffic = lacks_traffic(model);
        let mut has_moved = false;
        for index in 1..=FRAMES_PER_SECOND {
            frames.push(frame(model));
            has_moved = has_moved || (index % 4 == 0 && picture(model).items != first.items);
        }
        assert!(
            has_moved || lacked_traffic,
            "nothing moves in second {second} at {:?}: {:?}, {:?}",
            model.position(),
            model.ticket(),
            model.transits()
        );
    }
}

fn check_causes(frames: &[Frame]) {
    for (index, frame) in frames.iter().enumerate() {
        for Transit { hop, is_pulse, .. } in &frame.transits {
            assert!(hop.departure.event <= frame.at.event, "{hop:?} leaves early");
            assert!(*is_pulse || frame.at.time < hop.arrival.time, "{hop:?} arrives late");
            let Some(next) = frames.get(index + 1) else { continue };
            let has_arrived = next.transits.iter().all(|it| it.hop.id != hop.id);
            let is_cause = |it: &Transit| it.hop.arrival.event == hop.departure.event;
            assert!(!(has_arrived && next.transits.iter().any(is_cause)), "{hop:?} arrives before its cause");
        }
    }
}

fn check_turning_points(model: &Model, frames: &[Frame]) -> usize {
    // The last ones have had no time to be read.
    let end = frames[frames.len() - 12 * FRAMES_PER_SECOND].at;
    let mut passage = Story::default().passage(model.session.history(), frames[0].at, end);
    let mut count = 0;
    for point in std::mem::take(&mut passage.points) {
        passage.points = vec![point.clone()];
        if model.words(|words| !story::has_news(words, model.subject(), &passage)) {
            continue;
        }
        let shows = |frame: &&Frame| frame.points.iter().any(|it| it.at == point.at);
        let shown = frames.iter().filter(shows).count();
        assert!(shown + 1 >= 4 * FRAMES_PER_SECOND, "{point:?} is shown for {shown} frames");
        let passed = frames.iter().position(|frame| point.has_happened(frame.at)).expect("a frame");
        let mut steps = frames[passed..passed + FRAMES_PER_SECOND].windows(FRAMES_PER_SECOND / 2);
        let is_slow = |part: &[Frame]| part[part.len() - 1].at.time.since(part[0].at.time) < Span::millis(10);
        assert!(steps.any(is_slow), "{point:?} passes in real time");
        count += 1;
    }
    count
}

fn check_budget(frames: &[Frame]) {
    let simulated = frames[frames.len() - 1].at.time.since(frames[0].at.time);
    let wall = frames.len() as f64 * FRAME_MS;
    assert!(3.0 * simulated.as_millis() as f64 >= wall, "{simulated:?} take {wall} ms");
}

#[test]
fn the_clock_keeps_its_rules_in_each_scene_and_mode() {
    let mut turning_points = 0;
    let rounds = test_support::fixed_sample(0..5, 1);
    for seed in rounds.iter().flat_map(|round| (0..21).map(move |index| 5000 + 21 * round + index)) {
        let mut model = seeded(seed);
        println!("seed {seed}: {:?} in {:?}", model.subject(), model.session.genesis().mode);
        let mut frames = Vec::new();
        watch(&mut model, None, 25, &mut frames);
        let leader = model.session.view().partitions[0].leader.expect("a leader");
        watch(&mut model, Some(format!("crash {leader}")), 40, &mut frames);
        watch(&mut model, Some(format!("start {leader}")), 35, &mut frames);
        check_causes(&frames);
        check_budget(&frames);
        turning_points += check_turning_points(&model, &frames);
    }
    assert!(turning_points > 21 * rounds.len(), "{turning_points}");
}

#[test]
fn a_write_takes_about_two_seconds_and_has_no_caption() {
    let mut model = sandbox();
    play(&mut model, 3);
    play_until(&mut model, |frame| news(frame, |_| true).is_none());
    play_until(&mut model, has_record);
    let mut frames = play_until(&mut model, |frame| news(frame, |it| it == Meaning::Yes).is_some());
    frames.extend(play_until(&mut model, |frame| news(frame, |it| it == Meaning::Yes).is_none()));
    println!("a write: {} ms", frames.len() as f64 * FRAME_MS);
    assert!((1400.0..2400.0).contains(&(frames.len() as f64 * FRAME_MS)), "{} frames", frames.len());
    assert!(frames.iter().all(|frame| frame.sentences.is_empty()));
}

#[test]
fn the_run_is_the_same_as_at_any_other_pace() {
    let mut model = sandbox();
    play(&mut model, 5);
    act(&mut model, "crash broker-1");
    play(&mut model, 20);
    let replayed = Session::load(&model.text()).expect("a run");
    assert_eq!(replayed.view().partitions, model.session.view().partitions);
}

#[test]
fn a_crash_in_mid_flight_happens_at_the_moment_on_the_screen_and_its_result_passes() {
    let mut model = sandbox();
    let is_halfway = |frame: &Frame| {
        news(frame, |it| matches!(it, Meaning::Records(..)))
            .is_some_and(|it| it.hop.message.from.is_client() && it.along > 0.4)
    };
    let before = play_until(&mut model, is_halfway).pop().expect("a frame");
    let leader = model.session.view().partitions[0].leader.expect("a leader");
    act(&mut model, &format!("crash {leader}"));
    assert_eq!(model.session.interventions().last().map(|done| done.time), Some(before.at.time));
    assert!(has_record(&frame(&mut model)), "the record flies on");
    let frames = play_until(&mut model, says("Result"));
    let leads = frames.iter().position(says("now leads")).expect("a new leader");
    println!("a failover: {} ms", leads as f64 * FRAME_MS);
    let result = model.passed_result().expect("a result");
    play(&mut model, 2);
    assert!(model.playback.is_playing() && model.position() > result);
    model.send(WhyMsg::Toggle);
    assert!(model.shows_form() && model.session.event() == result.event);
}

#[test]
fn a_long_wait_speeds_up_and_slows_down_before_it_ends() {
    let mut model = sandbox();
    let row = model.session.view().partitions[0].clone();
    let leader = row.leader.expect("a leader");
    let follower = row.replicas.iter().find(|it| *it != leader).expect("a follower");
    act(&mut model, &format!("cut {follower} {leader}"));
    let frames = play_until(&mut model, says("ISR"));
    println!("an ISR shrink: {} ms", frames.len() as f64 * FRAME_MS);
    let steps =
        Vec::from_iter(frames.windows(2).map(|it| it[1].at.time.since(it[0].at.time).as_millis() as f64));
    assert!(steps.iter().any(|step| *step > 3.0 * FRAME_MS));
    assert!(steps.iter().rev().take(FRAMES_PER_SECOND).all(|step| *step <= FRAME_MS));
}

#[test]
fn a_vote_can_be_caught_and_lost() {
    let mut model = running("controllers 5\nbrokers 3\ntopic orders", Subject::Quorum);
    let active = model.session.view().controllers.iter().find(|it| it.active).expect("a controller").id;
    act(&mut model, &format!("crash {active}"));
    let frames = play_until(&mut model, |frame| news(frame, |it| it == Meaning::Yes).is_some());
    let vote: PacketId = news(&frames[frames.len() - 1], |it| it == Meaning::Yes).expect("a vote").hop.id;
    model.send(PageMsg::Ask(Ask::Point(true)));
    let caught = model.position();
    assert!(play(&mut model, 2).iter().all(|frame| frame.at == caught));
    assert!(picture(&model).targets.iter().any(|target| target.hit == Hit::Flight(vote)));
    model.send(PageMsg::Ask(Ask::Click(Selection::Flight(vote), WindowPoint::default())));
    model.send(ActMsg::Intercept(Action::Drop(vote)));
    let done = *model.session.interventions().last().expect("an action");
    assert_eq!((done.action, done.time), (Action::Drop(vote), caught.time));
    play_until(&mut model, says("active"));
}

#[test]
fn the_clock_waits_for_a_menu() {
    let mut model = sandbox();
    play(&mut model, 1);
    model.send(PageMsg::Ask(Ask::Click(Selection::Node(NodeId::broker(1)), WindowPoint::default())));
    let opened = model.position();
    assert_eq!(play(&mut model, 1).pop().map(|frame| frame.at), Some(opened));
    model.send(PageMsg::Close);
    assert!(frame(&mut model).at > opened);
}

#[test]
fn a_paused_picture_has_the_same_messages_after_going_back() {
    let mut model = sandbox();
    let is_halfway = |frame: &Frame| news(frame, |_| true).is_some_and(|it| it.along > 0.4);
    let shown = play_until(&mut model, is_halfway).pop().expect("a frame");
    model.send(TimeMsg::Pause);
    let paused = picture(&model);
    assert!(paused.targets.iter().any(|target| matches!(target.hit, Hit::Flight(_))));
    model.send(TimeMsg::Play);
    play(&mut model, 6);
    model.send(TimeMsg::Pause);
    model.send(TimeMsg::SeekTime(shown.at.time));
    assert_eq!(picture(&model), paused);
}

#[test]
fn a_step_gives_a_beat_with_its_caption() {
    let mut model = sandbox();
    play(&mut model, 3);
    model.send(TimeMsg::Forward);
    model.complete_step();
    assert!(model.transits().is_none() && model.caption().is_some() && !model.playback.is_playing());
}

#[test]
fn a_lesson_plays_beat_by_beat_and_the_sandbox_goes_on_continuously() {
    let mut model = sandbox();
    model.send(crate::activities::lesson::LessonMsg::Open("01-partition".into()));
    assert!(model.is_guided() && !model.has_continuous_pace());
    model.send(PageMsg::Sandbox);
    assert!(model.has_continuous_pace());
}

#[test]
fn steady_traffic_reaches_each_partition_that_is_added() {
    let mut model = sandbox();
    let topic = model.session.genesis().topics[0].name;
    model.send(RunMsg::Restart(Restart::Partitions(topic, 3)));
    model.send(TimeMsg::Play);
    play(&mut model, 3);
    play_until(&mut model, |frame| news(frame, |_| true).is_none());
    let frame = play_until(&mut model, has_record).pop().expect("a frame");
    let signs = frame
        .transits
        .iter()
        .flat_map(|it| if let Content::News(_, signs) = &it.hop.content { &signs[..] } else { &[] });
    let mut partitions = Vec::from_iter(signs.filter_map(|sign| Some(sign.partition?.partition)));
    partitions.sort_unstable();
    assert_eq!(partitions, [0, 1, 2]);
    assert!(Session::load(&model.text()).is_ok_and(|it| it.genesis() == model.session.genesis()));
}

#[test]
fn a_typed_record_stands_out_among_steady_traffic() {
    let mut model = sandbox();
    let marked = |model: &Model| {
        let has_edge = |item: &&Item| item.shapes.iter().any(|it| it.stroke.0 == Paint::Producer);
        picture(model).items.iter().filter(|it| it.key.starts_with("record")).filter(has_edge).count()
    };
    play(&mut model, 1);
    assert_eq!(marked(&model), 0);
    let typed = crate::input::menu::sending::own_record(NodeId::producer(1), "latte", &model);
    model.send(ActMsg::Do(Vec::from_iter(typed)));
    play(&mut model, 6);
    assert_eq!(marked(&model), 3);
}

#[test]
fn a_truncated_record_falls_out_of_its_log() {
    let cluster = "brokers 3\ntopic orders replicas 3 first-broker 1\nproducer topics orders acks 1";
    let mut model = running(cluster, Subject::Partition(ORDERS));
    act(&mut model, "cut broker-1 broker-2");
    act(&mut model, "cut broker-1 broker-3");
    act(&mut model, "send producer-1 orders-0");
    play(&mut model, 3);
    act(&mut model, "crash broker-1");
    play_until(&mut model, says("leads"));
    act(&mut model, "heal all");
    act(&mut model, "send producer-1 orders-0");
    play(&mut model, 5);
    act(&mut model, "start broker-1");
    let mut easing = Easing::default();
    let mut depths = Vec::new();
    for index in 0..15 * FRAMES_PER_SECOND {
        frame(&mut model);
        let shown = easing.follow(picture(&model), index as f64 * FRAME_MS);
        let records = shown.items.iter().filter(|it| it.key.starts_with("record"));
        depths.extend(records.map(|it| it.shift.y).filter(|depth| *depth > 0.0));
    }
    assert!(depths.len() > FRAMES_PER_SECOND / 2 && depths.is_sorted(), "{depths:?}");
}

#[test]
fn the_first_screen_runs_on_through_its_three_presses_in_plain_words() {
    let terms = kraftscope_tutorials::glossary(Lang::English).expect("a glossary");
    let plain = ["broker", "leader", "follower", "controller", "producer", "consumer", "in sync", "replica"];
    for wait in 1..=5 {
        let mut model = Model::welcoming(Lang::English, Theme::Auto);
        model.send(TimeMsg::SetPace(Pace::Continuous(1.0)));
        let mut lines: Vec<String> = Vec::new();
        for ending in ["orders survived", "3 copies again", "never stopped"] {
            assert!(play(&mut model, wait + 3).iter().any(has_record), "the orders go on");
            model.send(ActMsg::FollowSuggestion);
            for _ in 0..40 * FRAMES_PER_SECOND {
                frame(&mut model);
                let Ticket { earlier, caption, .. } = model.ticket().expect("the cluster runs");
                assert!(earlier.is_empty());
                lines.push(format!("{} {}", caption.sentence(), caption.why));
                if caption.sentence().contains(ending) {
                    break;
                }
            }
            lines.dedup();
            assert!(lines.last().is_some_and(|it| it.contains(ending)), "{lines:#?}");
        }
        println!("{lines:#?}");
        play(&mut model, 1);
        assert!(model.session.view().controllers.iter().all(|it| it.health == Health::Up));
        for line in &lines {
            let mut found = kraftscope_tutorials::places(line, &terms).into_iter();
            assert!(found.all(|(_, _, term)| plain.contains(&terms[term].name.as_str())), "{line}");
        }
    }
}

#[test]
fn an_unattended_run_pauses_except_in_a_presentation() {
    for is_presented in [false, true] {
        let mut model = sandbox();
        model.presentation.is_on = is_presented;
        for _ in 0..6100 {
            model.pass(100.0, || true);
        }
        assert_eq!(model.playback.is_playing(), is_presented);
    }
}

#[test]
fn heavy_traffic_becomes_pulses_but_some_records_are_followed() {
    let mut model =
        running("brokers 3\ntopic orders\nproducer topics orders interval 20ms", Subject::Cluster);
    let frames = play(&mut model, 20);
    let is_traffic =
        |it: &Transit| it.is_pulse && matches!(it.hop.content, Content::News(Urgency::Traffic, _));
    assert!(frames.iter().any(|frame| frame.transits.iter().any(is_traffic)));
    assert!(frames[15 * FRAMES_PER_SECOND..].iter().any(has_record));
    assert!(model.position().time > Time::ZERO + Span::secs(14));
}

#[test]
fn a_new_leader_gets_its_crown_gradually() {
    let mut model = sandbox();
    let leader = model.session.view().partitions[0].leader.expect("a leader");
    act(&mut model, &format!("crash {leader}"));
    play_until(&mut model, |frame| news(frame, |it| it == Meaning::Leadership).is_some());
    let mut easing = Easing::default();
    let mut is_eased = Vec::new();
    for index in 0..FRAMES_PER_SECOND {
        frame(&mut model);
        let exact = picture(&model);
        let shown = easing.follow(exact.clone(), index as f64 * FRAME_MS);
        let crowns =
            |it: &Picture| Vec::from_iter(it.items.iter().filter(|it| it.key.starts_with("crown")).cloned());
        is_eased.push(crowns(&shown) != crowns(&exact));
    }
    assert!(is_eased.iter().filter(|it| **it).count() > FRAMES_PER_SECOND / 4, "{is_eased:?}");
}
