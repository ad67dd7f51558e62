use super::*;
use crate::catalog::plain;
use kraftscope_core::decision::{Decision, Value};
use kraftscope_core::history::History;
use kraftscope_search::preset::Preset;
use kraftscope_search::run::Run;
use kraftscope_search::swarm::draw;
use kraftscope_tutorials::Card;
use kraftscope_words::capital;

const SEEDS: u64 = 20;
const FAILOVER: &str = "controllers 3\nbrokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n\
    producer topics orders interval 2000ms\n----\nuntil ready\nrun 3s\ncrash broker-1\n";

fn right_answer(card: &Card) -> Option<String> {
    let answer = card.predict.as_ref()?.answers.iter().find(|answer| answer.right)?;
    Some(plain(answer.text.iter()))
}

/// What a node has done, in the words of an option.
fn outcome(words: &Words<'_>, decision: &Decision) -> String {
    match (decision.conclusion.name(), decision.result) {
        ("vote-granted", _) => "It grants the vote".into(),
        ("vote-refused", _) => "It refuses the vote".into(),
        ("election-won", _) => "It becomes the leader".into(),
        ("race-won", _) => "It becomes the controller".into(),
        ("leaves", _) => "It proposes a smaller ISR".into(),
        ("joins", _) => "It proposes a larger ISR".into(),
        ("fenced" | "session-expired", _) => "It treats the broker as failed".into(),
        ("write-refused" | "write-failed", _) => "It returns an error".into(),
        ("acknowledged", _) => "It acknowledges the write".into(),
        ("leader-lost", _) => "No leader for now".into(),
        (_, Value::Offset(offset)) => format!("At offset {offset}"),
        _ => capital(&words.node(decision.subject.expect("the new leader"))),
    }
}

/// Plays a run's draft, compares it with the run, and returns its number of questions.
fn check(run: &str) -> usize {
    let text = lesson(run, Lang::English).unwrap_or_else(|why| panic!("{why}\n{run}"));
    assert!(!text.contains("draft.") && !text.contains('{'), "{text}");
    assert!(text.contains(Lesson::FORMAT_BLOCK), "{text}");
    let draft = Lesson::read(&text).expect("a lesson");
    let mut original = History::from_text(run).expect("a run");
    let played = draft.for_each_card_run(|index, played| {
        let history = &played.history;
        original.seek(history.event());
        assert_eq!(history.digest(), original.digest(), "card {index} of {text}");
        let card = &draft.cards[index];
        let storyboard = played.storyboard(card).unwrap_or_else(|why| panic!("{why}\n{text}"));
        let has_beat = played.beats.iter().any(|beat| !beat.is_lapse());
        assert!(storyboard.key.is_some() || !has_beat, "card {index} of {text}");
        let Some(predict) = &card.predict else { return };
        let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
        let event = played.start.next();
        let decided = history.decisions(event..event.next()).find(|decided| {
            decided.partition == played.subject.partition()
                && decision::card(&words, decided).title == card.title
        });
        let rule = decided.as_ref().map(|decided| decision::card(&words, decided).rule.replace('`', ""));
        for wrong in predict.answers.iter().filter(|answer| !answer.right) {
            assert_ne!(Some(plain(wrong.explanation.iter())), rule, "card {index} of {text}");
        }
        assert_eq!(
            right_answer(card),
            decided.map(|decided| outcome(&words, &decided)),
            "card {index} of {text}"
        );
        assert!((2..=4).contains(&predict.answers.len()), "card {index} of {text}");
    });
    assert_eq!(played, Ok(()), "{text}");
    draft.correct_options().len()
}

fn check_random_runs(preset: &str) {
    let preset = Preset::find(preset).expect("a preset");
    let counted = test_support::fixed_sample(0..SEEDS, 2);
    let mut questions = 0;
    for seed in test_support::sample(0..SEEDS, 2) {
        let (genesis, plan) = draw(seed, preset);
        let refusal = genesis.refusal();
        let run = Run::play((genesis, plan)).expect("a cluster").text();
        // A recording only warns about what is not simulated, but a lesson refuses it.
        if let Some(gap) = refusal {
            assert!(lesson(&run, Lang::English).is_err_and(|why| why.contains(&gap.to_string())), "{run}");
            continue;
        }
        let asked = check(&run);
        if counted.contains(&seed) {
            questions += asked;
        }
    }
    assert!(questions >= 3 * counted.len(), "{questions}");
}

#[test]
fn drafts_of_random_kraft_runs_repeat_them_and_have_the_right_answers() {
    check_random_runs("4.1");
}

#[test]
fn drafts_of_random_zookeeper_runs_repeat_them_and_have_the_right_answers() {
    check_random_runs("zookeeper");
}

#[test]
fn drafts_of_random_kafkaraft_runs_repeat_them_and_have_the_right_answers() {
    check_random_runs("kafkaraft");
}

#[test]
fn a_run_that_ends_with_a_crash_asks_for_the_next_leader_in_either_language() {
    assert!(check(FAILOVER) >= 3);
    let [english, chinese] = [Lang::English, Lang::Chinese]
        .map(|lang| Lesson::read(&lesson(FAILOVER, lang).expect("a draft")).expect("a lesson"));
    assert_eq!(english.cards.iter().find_map(right_answer).as_deref(), Some("Broker 2"));
    assert_eq!(english.cards[0].title, "Broker 1 crashes");
    assert_eq!(english.correct_options(), chinese.correct_options());
    assert!(chinese.cards.iter().all(|card| !card.title.is_ascii()));
}

#[test]
fn a_draft_ends_with_what_was_lost_and_has_no_card_in_which_only_time_passes() {
    let run = FAILOVER.replace("interval 2000ms", "acks 1").replace(
        "crash broker-1\n",
        "cut broker-1 broker-2\ncut broker-1 broker-3\nsend producer-1 orders-0 - value plum\nrun 1s\n\
         crash broker-1\nrun 15s\nheal all\nstart broker-1\n",
    );
    let text = lesson(&run, Lang::English).expect("a draft");
    let (cards, summary) = text.rsplit_once("\n## ").expect("a summary");
    assert!(summary.contains("One acknowledged record was lost.") && summary.contains("“plum”"), "{text}");
    assert!(
        cards.split("\n## ").skip(1).all(|card| card.contains("```predict") || card.contains("\n@")),
        "{text}"
    );
    assert!(
        cards.contains("Broker 1 :: Broker 1 is down")
            && cards.contains("Broker 3 :: Broker 3 is in the ISR"),
        "{text}"
    );
}

#[test]
fn a_run_without_actions_asks_about_its_first_election() {
    assert!(check("controllers 3\nbrokers 1\n----\n") >= 2);
}

#[test]
fn a_run_that_is_too_long_is_rejected_with_a_remedy() {
    let run = FAILOVER.replace("run 3s", "run 5h");
    assert_eq!(lesson(&run, Lang::English), Err(recording::too_long()));
}
