//! On random runs, the picture beside an outcome draws what the outcome's sentences state.

use crate::checks::{DESKTOP, texts};
use crate::runs::{cluster, play};
use kraftscope_core::beats::Subject;
use kraftscope_core::history::Replay;
use kraftscope_core::id::TopicPartition;
use kraftscope_core::mode::Mode;
use kraftscope_core::rng::Rng;
use kraftscope_scenes::{Form, Paint, Picture, Shape, Snapshot, Stage};
use kraftscope_words::outcome::{self, Run};
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, transcript};

const WRITE: &str = "send producer-1 orders-0; run 1s";
/// `A` is the leader, and `B` and `C` follow it.
const FAULTS: [&str; 9] = [
    "crash A",
    "cut A B; cut A C; WRITE; crash A; heal all",
    "crash B; run 22s; start B",
    "isolate A",
    "cut A B",
    "crash B; crash C; run 22s; crash A",
    "pause A 25s",
    "shutdown A; run 5s; crash C",
    "crash A; run 22s; start A",
];

#[test]
fn the_picture_beside_an_outcome_draws_what_it_states() {
    let subject = Subject::Partition(TopicPartition::default());
    let mut checked = 0;
    let mut failures = Vec::new();
    for seed in test_support::sample(0..36, 6) {
        for mode in Mode::ALL {
            let rng = &mut Rng::stream(seed, mode as u64);
            let acks = ["1", "all"][rng.below(2) as usize];
            let interval = 2 * rng.below(2);
            let genesis =
                format!("topic orders replicas 3; producer topics orders interval {interval}s acks {acks}");
            let mut history = cluster(mode, seed, &genesis);
            play(&mut history, WRITE);
            let row = history.sim().view(0).partitions.remove(0);
            let leader = row.leader.unwrap();
            let followers = row.replicas.without(leader);
            let mut script = FAULTS[rng.below(FAULTS.len() as u32) as usize].replace("WRITE", WRITE);
            for (name, node) in ['A', 'B', 'C'].into_iter().zip([leader].into_iter().chain(followers.iter()))
            {
                script = script.replace(name, &node.to_string());
            }
            let (start, _) = play(&mut history, &format!("{script}; {WRITE}; run 54s"));

            let run = Run::new(&history, start);
            let words = Words { lang: Lang::English, mode, topics: &history.names() };
            let (_, sentences) = transcript::record(|| outcome::of_run(&words, subject, run));
            let last_action = history.interventions().last().unwrap().event;
            let sim = Replay::after(&history, outcome::evidence(subject, run, last_action)).into_sim();
            let picture = Stage::new(words, subject, DESKTOP).still(&Snapshot::of(&sim, subject), sim.now());
            for (key, args, text) in sentences {
                let Some(is_drawn) = draws(&picture, &key, &args) else { continue };
                checked += 1;
                failures.extend((!is_drawn).then(|| format!("{mode:?} {seed}, {genesis}; {script}: {text}")));
            }
        }
    }
    println!("{checked} sentences");
    assert!(failures.is_empty() && checked >= 18, "of {checked}: {failures:#?}");
}

/// `None` if the sentence is about something that a picture of one moment cannot show.
fn draws(picture: &Picture, key: &str, args: &[(String, String)]) -> Option<bool> {
    let arg =
        |wanted: &str| args.iter().find(|(name, _)| name == wanted).map_or("", |(_, value)| value.as_str());
    let brokers = |name: &str| Vec::from_iter(arg(name).chars().filter(char::is_ascii_digit));
    let crown = |broker: char| shape(picture, &format!("crown broker-{broker}")).map(|crown| crown.fill);
    let leaders = Vec::from_iter(('1'..='3').filter(|broker| crown(*broker) == Some(Paint::Gold)));
    let is_in_isr = |broker: char| {
        let [frame, lane] =
            ["isr", &format!("lane broker-{broker}")].map(|key| shape(picture, key).map(|it| &it.form));
        matches!((frame, lane), (Some(Form::Box(frame, _)), Some(Form::Box(lane, _))) if frame.encloses(lane))
    };
    let losses = texts(picture).into_iter().map(|(text, _)| text).find(|text| text.ends_with(" lost"));
    Some(match key.strip_prefix("outcome.")? {
        "leader" | "leader.again" | "leader.several" | "leader.stays" | "stale" => leaders == brokers("node"),
        "why.leaderless.all-down" => leaders.is_empty(),
        "stale.why" => crown(brokers("other")[0]) == Some(Paint::Bad),
        "left" => !brokers("nodes").into_iter().any(is_in_isr),
        "joined.several" => brokers("nodes").into_iter().all(is_in_isr),
        "harm.lost" => losses.is_some_and(|text| text.starts_with(&format!("{} ", arg("n")))),
        "intact" | "intact.open" => losses.is_none(),
        _ => return None,
    })
}

fn shape<'a>(picture: &'a Picture, key: &str) -> Option<&'a Shape> {
    picture.items.iter().find(|item| item.key == key && item.opacity > 0.0)?.shapes.first()
}
