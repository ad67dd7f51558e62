//! The Cluster scene, for clusters of every size.

use crate::checks::{DESKTOP, Findings, STAGE_SIZES, texts};
use crate::rules;
use crate::runs::{SMALL, cluster, group, play, with_partitions};
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::mode::Mode;
use kraftscope_core::rng::Rng;
use kraftscope_scenes::{Form, GAP, Hit, Paint, Picture, Snapshot, Stage, Viewer};
use kraftscope_tutorials::Lesson;
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, Sign};

fn still(history: &History, size: (f64, f64), viewer: Viewer<'_>) -> Picture {
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let stage = Stage { viewer, ..Stage::new(words, Subject::Cluster, size) };
    stage.still(&Snapshot::of(history.sim(), Subject::Cluster), history.now())
}

#[track_caller]
fn assert_shows(picture: &Picture, wanted: &[&str]) {
    let seen: Vec<&str> = texts(picture).into_iter().map(|(text, _)| text).collect();
    for text in wanted {
        assert!(seen.iter().any(|line| line.contains(text)), "no '{text}' in {seen:?}");
    }
}

/// A cluster of random size with random faults.
fn random_run(mode: Mode, seed: u64) -> (History, (Position, Position)) {
    let mut rng = Rng::stream(seed, 7 + mode as u64);
    let mut pick = |choices: &[u64]| choices[rng.below(choices.len() as u32) as usize];
    let brokers = pick(&[1, 3, 3, 4, 5, 6, 8, 12, 20]);
    let servers = pick(&[1, 3, 3, 5]);
    let racks = pick(&[0, 0, 2, 3]);
    let control = if mode == Mode::ZooKeeper { "zookeeper" } else { "controller" };
    let mut lines = vec![
        if mode == Mode::ZooKeeper {
            format!("release 3.9; zookeepers {servers}")
        } else {
            format!("controllers {servers}")
        },
        format!("brokers {brokers}"),
        format!(
            "topic orders partitions {} replicas {}",
            pick(&[1, 2, 3, 4, 7, 24]),
            pick(&[1, 2, 3, 3, 5]).min(brokers)
        ),
    ];
    let names: Vec<&str> =
        ["a", "b", "c"][..racks as usize].iter().copied().cycle().take(brokers as usize).collect();
    lines.extend((racks > 0).then(|| format!("set broker.rack {}", names.join(","))));
    lines.extend(
        (0..pick(&[1, 1, 2])).map(|_| format!("producer topics orders interval {}ms", pick(&[0, 0, 2500]))),
    );
    lines.extend(
        (0..pick(&[0, 1, 2, 4]))
            .map(|_| format!("consumer topics orders {}", if brokers > 2 { group(mode) } else { "" })),
    );
    lines.extend((pick(&[0, 0, 1]) == 1).then(|| "limit broker-1 disk-speed 1MB/s".to_owned()));
    let mut history = cluster(mode, seed, &lines.join("; "));
    let from = Position::of(&history);
    for _ in 0..2 {
        let node = match pick(&[0, 1, 1, 1, 2]) {
            0 => format!("{control}-{}", pick(&[1, 2, 3]).min(servers)),
            2 if racks > 0 => "rack:a".to_owned(),
            _ => format!("broker-{}", pick(&[1, 2, 3]).min(brokers)),
        };
        let (fault, repair) = match pick(&[0, 0, 1, 2, 3, 4]) {
            0 => (format!("crash {node}"), "start down".to_owned()),
            1 => (format!("pause {node}"), format!("resume {node}")),
            2 => (format!("isolate {node}"), "heal all".to_owned()),
            3 => (format!("cut {node} broker-{brokers}"), "heal all".to_owned()),
            _ => (format!("shutdown {node}"), "start down".to_owned()),
        };
        let send = "send producer-1 orders-0 - 1".to_owned();
        let script = [
            send.clone(),
            "run 40ms".to_owned(),
            fault,
            send,
            format!("run {}s", pick(&[3, 12, 24])),
            repair,
            "run 3s".to_owned(),
        ];
        // A line is refused if, for example, it cuts a broker from itself.
        script.into_iter().for_each(|line| drop(Lesson::play(&mut history, &[line])));
    }
    let until = Position::of(&history);
    (history, (from, until))
}

#[test]
fn random_clusters_with_random_faults_follow_the_rules() {
    let mut findings = Findings::default();
    let seeds = test_support::sample(1..=8, 1);
    for (mode, seed) in Mode::ALL.into_iter().flat_map(|mode| seeds.iter().map(move |seed| (mode, *seed))) {
        let (mut history, stretch) = random_run(mode, seed);
        for subject in Subject::all(&history.sim().view(0), 1) {
            findings.check_frames(
                &format!("{} seed {seed}", mode.name()),
                &mut history,
                subject,
                &[],
                stretch,
            );
        }
    }
    println!("{} runs, {} frames", 3 * seeds.len(), findings.frames);
    findings.assert_none();
}

#[test]
fn messages_in_flight_cover_nothing_and_can_be_picked() {
    let viewer = Viewer { details: true, is_paused: true, ..Viewer::default() };
    for mode in Mode::ALL {
        let mut history = cluster(mode, 1, &SMALL.replace("0ms", "100ms"));
        let mut picked = 0;
        let mut labelled = 0;
        for _ in 0..60 {
            history.step();
            for picture in STAGE_SIZES.map(|size| still(&history, size, viewer)) {
                assert_eq!(
                    (rules::uncovered(&picture), rules::lines_avoid_others(&picture)),
                    (Ok(()), Ok(())),
                    "{mode:?}"
                );
                let flights = picture.targets.iter().filter(|target| matches!(target.hit, Hit::Flight(_)));
                picked += flights.count();
                labelled += picture.items.iter().filter(|item| item.key.ends_with(" label")).count();
            }
        }
        assert!(picked > 60 && labelled > 10, "{mode:?}: {picked}, {labelled}");
    }
}

#[test]
fn a_lost_rack_is_named_and_its_unwritable_partitions_are_counted() {
    let genesis = "brokers 12; set broker.rack a,b,c,a,b,c,a,b,c,a,b,c; \
        topic orders partitions 36 replicas 3 min.insync.replicas 2; \
        topic audit partitions 12 replicas 1";
    let mut history = cluster(Mode::KRaft, 1, genesis);
    play(&mut history, "crash broker-2; crash broker-5; crash broker-8; crash broker-11; run 12s");
    let offline = history.sim().view(0).partitions.iter().filter(|row| row.leader.is_none()).count();
    assert_eq!(offline, 4);
    assert_shows(
        &still(&history, DESKTOP, Viewer::default()),
        &["Rack b: down", "4 unwritable partitions", "36 under-replicated"],
    );
    assert_shows(&still(&history, (390.0, 520.0), Viewer::default()), &["Rack b: down", "4 "]);
}

#[test]
fn every_broker_of_a_large_cluster_is_on_screen_in_every_room() {
    let mut history = cluster(Mode::KRaft, 1, "brokers 64; topic orders partitions 1000 replicas 3");
    play(&mut history, "crash broker-7");
    for size in STAGE_SIZES.into_iter().chain([(320.0, 400.0), (3840.0, 1900.0)]) {
        let picture = still(&history, size, Viewer::default());
        assert_eq!(rules::uncovered(&picture), Ok(()), "{size:?}");
        assert!(
            (1..=64).all(|n| picture.targets.iter().any(|target| target.hit == Hit::Node(NodeId::broker(n)))),
            "{size:?}"
        );
        let led = history
            .sim()
            .view(0)
            .partitions
            .iter()
            .filter(|row| row.leader == Some(NodeId::broker(7)))
            .count();
        assert_shows(&picture, &[&format!("{led} ")]);
    }
}

#[test]
fn every_tile_has_its_number_on_its_figure() {
    let history = cluster(Mode::KRaft, 1, "brokers 64; topic orders partitions 64 replicas 3");
    let picture = still(&history, DESKTOP, Viewer::default());
    let figures = picture.items.iter().filter(|item| item.key.starts_with("figure broker"));
    let numbers: Vec<&str> = figures.flat_map(|item| item.texts()).map(|(text, _)| text).collect();
    assert_eq!(numbers, Vec::from_iter((1..=64).map(|number| number.to_string())));
}

#[test]
fn zookeeper_servers_are_not_called_controllers() {
    let picture = still(&cluster(Mode::ZooKeeper, 1, &with_partitions(2)), DESKTOP, Viewer::default());
    let third = picture.targets.iter().find(|target| target.hit == Hit::Node(NodeId::zookeeper(3))).unwrap();
    assert!(third.label.starts_with("ZooKeeper 3"), "{third:?}");
    assert_shows(&picture, &["ZooKeeper", "/controller: broker ", "controller"]);
    assert!(texts(&picture).iter().all(|(text, _)| !text.contains("Controller")));
}

#[test]
fn a_heading_says_in_words_how_its_partition_is() {
    let genesis = with_partitions(2).replace("replicas 3", "replicas 3 min.insync.replicas 2");
    let mut history = cluster(Mode::KRaft, 1, &genesis);
    for (script, status) in [
        ("run 1s", "3 of 3 in sync"),
        ("cut broker-1 broker-3; run 100ms", "silent"),
        ("heal all; run 1s", "3 of 3 in sync"),
        ("crash broker-3; send producer-1 orders-0 - 1; run 1s", "waits for broker 3"),
        ("run 11s", "2 of 3 in sync"),
        ("crash broker-2; run 11s", "only 1 of 3"),
        ("crash broker-1; run 1s", "leader is down"),
        ("run 11s", "offline"),
    ] {
        play(&mut history, script);
        assert_shows(&still(&history, DESKTOP, Viewer::default()), &[status]);
    }
}

#[test]
fn every_process_of_the_default_cluster_has_a_slot_on_the_main_stages() {
    for mode in Mode::ALL {
        let history = cluster(mode, 1, &SMALL.replace("partitions 1", "partitions 4"));
        for size in [(1366.0, 558.0), (1024.0, 522.0), (390.0, 456.0)] {
            let picture = still(&history, size, Viewer::default());
            for node in picture.targets.iter().filter_map(|target| target.hit.node()) {
                // The members of a small ring share the slot of its heading.
                let owner = match node.kind() {
                    NodeKind::Controller => "controllers".to_owned(),
                    NodeKind::ZooKeeper => "zookeeper".to_owned(),
                    _ => node.to_string(),
                };
                let has_slot = picture.items.iter().any(|item| item.key == format!("{owner} slot"));
                assert!(has_slot, "{node} in {mode:?} at {size:?}");
            }
        }
    }
}

#[test]
fn one_partition_on_three_brokers_fits_the_smallest_stages() {
    let history = cluster(Mode::KRaft, 1, SMALL);
    for size in [(390.0, 318.0), (358.0, 300.0), (325.0, 318.0), (664.0, 350.0)] {
        let picture = still(&history, size, Viewer::default());
        assert!(picture.height * picture.scale < size.1 + 1.0, "{size:?}");
    }
}

#[test]
fn a_phone_explains_its_squares_and_weak_acks() {
    let genesis =
        "brokers 4; topic orders partitions 6 replicas 3; producer topics orders interval 0ms acks 1";
    let picture = still(&cluster(Mode::KRaft, 1, genesis), (390.0, 456.0), Viewer::default());
    assert_shows(&picture, &["Each square is a replica", "acks=1"]);
}

#[test]
fn a_question_on_a_phone_still_shows_acks_and_says_what_each_figure_is() {
    let picture = still(&cluster(Mode::KRaft, 1, SMALL), (390.0, 353.0), Viewer::default());
    assert_shows(&picture, &["acks=all", "Controller", "Broker"]);
}

#[test]
fn the_square_of_a_follower_is_hollow() {
    let history = cluster(Mode::KRaft, 1, "brokers 12; topic orders partitions 24 replicas 3");
    let picture = still(&history, DESKTOP, Viewer::default());
    let count = |fill: Paint, edge: Paint| -> u32 {
        let tiles = picture.items.iter().filter(|item| item.key.starts_with("squares"));
        let runs = tiles.flat_map(|item| &item.shapes).filter(|run| (run.fill, run.stroke.0) == (fill, edge));
        runs.map(|run| if let Form::Squares { count, .. } = run.form { count } else { 0 }).sum()
    };
    assert_eq!((count(Paint::Ok, Paint::None), count(Paint::None, Paint::Ok)), (24, 48));
    assert_shows(&picture, &["solid square: leader", "hollow square: follower"]);
}

#[test]
fn an_isolated_process_has_a_badge_at_every_density() {
    for brokers in [3, 6, 64] {
        let mut history = cluster(Mode::KRaft, 1, &SMALL.replace("brokers 3", &format!("brokers {brokers}")));
        play(&mut history, "isolate broker-2; isolate controller-2; isolate producer-1");
        let picture = still(&history, DESKTOP, Viewer::default());
        let figures = picture.items.iter().filter(|item| item.key.starts_with("figure"));
        let badged =
            figures.filter(|item| item.shapes.iter().any(|it| matches!(it.form, Form::Icon(GAP, ..))));
        let keys: Vec<&str> = badged.map(|item| item.key.as_str()).collect();
        assert_eq!(keys, ["figure controller-2", "figure broker-2", "figure producer-1"], "{brokers}");
    }
}

#[test]
fn a_producer_counts_its_lost_records() {
    let mut history = cluster(Mode::KRaft, 1, &SMALL.replace("replicas 3", "replicas 1"));
    play(&mut history, "send producer-1 orders-0 - 1; run 100ms; crash broker-1 unflushed");
    assert_shows(&still(&history, DESKTOP, Viewer::default()), &["1 acknowledged", "1 of them lost"]);
    assert_shows(&still(&history, (390.0, 456.0), Viewer::default()), &["1 acked", "1 lost"]);
}

#[test]
fn a_producer_without_acknowledgements_names_a_record_that_is_in_no_log() {
    let genesis =
        "brokers 2; topic orders replicas 2 first-broker 1; producer topics orders interval 0ms acks 0";
    let mut history = cluster(Mode::KRaft, 1, genesis);
    let named = |history: &History| {
        let picture = still(history, DESKTOP, Viewer::default());
        texts(&picture).into_iter().map(|(text, _)| text.to_string()).find(|text| text.contains("in no log"))
    };
    play(
        &mut history,
        "send producer-1 orders-0 - 1; run 1s; send producer-1 orders-0 - 1; until note BatchSent",
    );
    assert_eq!(named(&history), None, "one is stored, and one is on its way");
    play(&mut history, "crash broker-1; run 15s");
    assert_eq!(named(&history).as_deref(), Some("in no log: jam"));
}

#[test]
fn an_open_question_withholds_a_loss_while_the_old_leader_has_the_record() {
    let genesis =
        "brokers 2; topic orders replicas 2 first-broker 1; producer topics orders interval 0ms acks 1";
    let mut history = cluster(Mode::KRaft, 1, genesis);
    play(
        &mut history,
        "cut broker-1 broker-2; send producer-1 orders-0 - 1; run 1s; crash broker-1; run 15s",
    );
    let counts_loss = |history: &History, is_asked: bool| {
        let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
        let stage = Stage { hidden: &[Sign::Elr], ..Stage::new(words, Subject::Cluster, DESKTOP) };
        let mut snapshot = Snapshot::of(history.sim(), Subject::Cluster);
        if is_asked {
            snapshot.withhold_losses();
        }
        let picture = stage.still(&snapshot, history.now());
        texts(&picture).into_iter().any(|(text, _)| text.contains("1 of them lost"))
    };
    assert!(counts_loss(&history, false));
    assert!(!counts_loss(&history, true));
    play(&mut history, "replace-disk broker-1");
    assert!(counts_loss(&history, true));
}

#[test]
fn a_consumer_that_starts_at_the_end_counts_what_it_skipped() {
    let text = "controllers 1\nbrokers 1\ntopic orders partitions 1 replicas 1\nproducer topics orders interval 0ms\n\
        consumer topics orders group billing\n----\nuntil ready\nrun 500ms\nsend producer-1 orders-0 - 2\n\
        run 20s\nsend producer-1 orders-0 - 1\nrun 2s";
    let history = History::from_text(text).unwrap();
    assert_shows(&still(&history, DESKTOP, Viewer::default()), &["1 read", "2 skipped"]);
}

#[test]
fn a_new_leader_shows_its_records_beside_the_long_tail_of_the_old_one() {
    let mut history = cluster(Mode::KRaft, 10, SMALL);
    play(
        &mut history,
        "acks producer-1 1; send producer-1 orders-0 - 12; run 1s; cut broker-1 broker-2; cut broker-1 broker-3; \
         send producer-1 orders-0 - 18; run 1s; crash broker-1; run 15s",
    );
    let picture = still(&history, DESKTOP, Viewer::default());
    assert_shows(&picture, &["11", "differs from leader", "not in the ISR"]);
    assert!(picture.items.iter().any(|item| item.key.starts_with("later broker-1")));
    assert!(texts(&picture).iter().all(|(text, _)| !text.contains("behind")));
}

#[test]
fn a_faulty_link_does_not_follow_the_heartbeats() {
    let mut history = cluster(Mode::KRaft, 10, &with_partitions(2));
    play(&mut history, "cut broker-1 broker-2; link-delay broker-1 broker-3 1s; cut producer-1 broker-2");
    for size in STAGE_SIZES {
        let picture = still(&history, size, Viewer::default());
        let points = |prefix: &str| {
            let items = picture.items.iter().filter(|item| item.key.starts_with(prefix));
            let curves = items.filter_map(|item| match item.shapes[0].form {
                kraftscope_scenes::Form::Curve(curve) => Some(curve),
                _ => None,
            });
            curves
                .flat_map(|curve| (0..200).map(move |step| curve.at(f64::from(step) / 200.0)))
                .collect::<Vec<_>>()
        };
        let wires = points("lane ");
        let links = points("cut ");
        assert_eq!((wires.len(), links.len()), (600, 600));
        // A link may cross a wire.
        let shared = links.iter().filter(|point| wires.iter().any(|wire| wire.distance(**point) < 2.0));
        assert!(shared.count() < 30, "{size:?}");
    }
}

#[test]
fn a_second_label_of_a_replica_stays_at_its_broker() {
    let mut history = cluster(Mode::KRaft, 10, &with_partitions(2));
    let script = "cut broker-1 broker-2; send producer-1 orders-0; run 1s; acks producer-1 1; \
        send producer-1 orders-0; run 30s";
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let stage = Stage::new(words, Subject::Cluster, DESKTOP);
    for beat in crate::runs::story(&mut history, "cluster", script) {
        let picture = stage.sample(&mut history, &beat, std::iter::once(1.0)).remove(0);
        assert!(texts(&picture).iter().all(|(text, _)| !text.starts_with("Broker 1: appends")));
    }
}

#[test]
fn a_commit_that_waits_for_a_slow_follower_shows_the_high_watermark() {
    let mut history = cluster(Mode::KRaft, 10, &with_partitions(2));
    play(&mut history, "link-delay broker-2 broker-1 50s; send producer-1 orders-0; run 5s");
    assert_shows(&still(&history, DESKTOP, Viewer::default()), &["waits for broker 2", "high watermark"]);
}

#[test]
fn a_partition_is_high_enough_for_a_finger_on_a_phone() {
    let history = cluster(Mode::KRaft, 1, SMALL);
    for size in [(390.0, 470.0), (320.0, 330.0)] {
        let picture = still(&history, size, Viewer::default());
        let row = picture.targets.iter().find(|target| matches!(target.hit, Hit::Partition(_))).unwrap();
        assert!(row.area.h * picture.scale > 23.99, "{:?} at {size:?}", row.area);
    }
}
