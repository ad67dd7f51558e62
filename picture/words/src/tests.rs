//! The language files are complete, and placeholders work.

use super::words::Words;
use super::{Lang, Texts, fill, sentence, t, texts};
use kraftscope_core::history::{History, play_line};
use kraftscope_core::id::{LeaderEpoch, NodeId, NodeList, Offset, Text, TopicId, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_core::note::{KEYS, Note};
use kraftscope_core::scenario::Line;
use kraftscope_core::time::Span;
use kraftscope_core::world::words::Names;
use std::sync::LazyLock;

static EN: LazyLock<&Texts> = LazyLock::new(|| texts(Lang::English).expect("the language loads"));

/// Runs this check on every language and returns the problems found.
fn wrong(find: impl Fn(&'static Texts) -> Vec<String>) -> Vec<(&'static str, Vec<String>)> {
    let found = Lang::ALL.map(|lang| (lang.tag(), find(texts(lang).expect("the language loads"))));
    found.into_iter().filter(|(_, wrong)| !wrong.is_empty()).collect()
}

fn holes(text: &str) -> Vec<&str> {
    let mut names: Vec<&str> = text
        .split('{')
        .skip(1)
        .filter_map(|hole| hole.split_once('}'))
        .map(|(hole, _)| hole.split('|').next().unwrap_or(hole))
        .collect();
    names.sort_unstable();
    names.dedup();
    names
}

#[test]
fn all_languages_have_the_same_keys() {
    let missing = |texts: &Texts| EN.keys().filter(|key| !texts.contains_key(*key)).cloned().collect();
    let unknown = |texts: &Texts| texts.keys().filter(|key| !EN.contains_key(*key)).cloned().collect();
    assert_eq!((wrong(missing), wrong(unknown)), (vec![], vec![]), "keys that only one language has");
}

/// The loader fetches the strings before the program has loaded.
#[test]
fn the_loader_knows_every_language() {
    let tags = Lang::ALL.map(|lang| format!("'{}'", lang.tag())).join(", ");
    let loader = include_str!("../../../static/boot.js");
    assert!(loader.contains(&format!("const languages = [{tags}];")), "static/boot.js: write [{tags}]");
}

#[test]
fn all_languages_use_the_same_placeholders() {
    let differs =
        |key: &&String, texts: &Texts| texts.get(*key).is_some_and(|t| holes(t) != holes(&EN[*key]));
    let different = |texts: &'static Texts| EN.keys().filter(|key| differs(key, texts)).cloned().collect();
    assert_eq!(wrong(different), []);
}

#[test]
fn no_text_is_empty_or_has_unbalanced_braces() {
    let is_broken =
        |text: &str| text.trim().is_empty() || text.matches('{').count() != text.matches('}').count();
    let broken = |texts: &Texts| texts.values().filter(|text| is_broken(text)).cloned().collect();
    assert_eq!(wrong(broken), []);
}

#[test]
fn every_note_has_a_sentence_and_a_reason_in_every_language() {
    let keys = || KEYS.iter().flat_map(|name| [format!("note.{name}"), format!("why.{name}")]);
    assert_eq!(wrong(|texts| keys().filter(|key| !texts.contains_key(key)).collect()), []);
}

#[test]
fn every_variant_of_a_translated_enum_has_text_in_every_language() {
    let mut keys = Vec::new();
    for (prefixes, variants) in super::keys::ALL {
        for prefix in *prefixes {
            keys.extend(variants.iter().map(|variant| format!("{prefix}.{variant}")));
        }
    }
    assert_eq!(wrong(|texts| keys.iter().filter(|key| !texts.contains_key(*key)).cloned().collect()), []);
}

#[test]
fn a_placeholder_is_filled_and_a_form_is_chosen_by_number() {
    let lost = |n: u32| fill("lost {n|nothing|# record|# records}", &[("n", n.to_string())]);
    assert_eq!([lost(0), lost(1), lost(7)], ["lost nothing", "lost 1 record", "lost 7 records"]);
    let many = fill("{n|# time|# times}", &[("n", "1\u{202f}234".into())]);
    assert_eq!(many, "1\u{202f}234 times");
    assert_eq!(fill("{a} and {b}", &[("b", "2".into()), ("a", "1".into())]), "1 and 2");
    assert_eq!(fill("{a", &[]), "{a");
}

#[test]
fn an_unknown_key_falls_back_to_the_key() {
    assert_eq!(t(Lang::English, "no.such.key", &[]), "no.such.key");
}

/// Source: `KafkaRaftClient` grants votes and pre-votes by the same rule; the sentence must distinguish them.
#[test]
fn a_sentence_includes_its_numbers_and_is_capitalized() {
    let names = Names(vec![Text::new("orders").unwrap()]);
    let translate = |lang, note: &Note| {
        sentence::note(&Words { lang, mode: Mode::KRaft, topics: &names }, Some(NodeId::controller(1)), note)
    };
    let fenced = Note::BrokerFenced {
        broker: NodeId::broker(3),
        silent: Span::millis(9_100),
        session_timeout: Span::secs(9),
    };
    assert_eq!(
        translate(Lang::English, &fenced),
        "Broker 3 was fenced: no heartbeat for 9.1 s (the limit is 9 s)."
    );
    assert_eq!(translate(Lang::Chinese, &fenced), "Broker 3 被隔离：已 9.1 s 没有心跳（上限为 9 s）。");
    let promised =
        Note::VoteGranted { candidate: NodeId::controller(2), epoch: LeaderEpoch(4), pre_vote: true };
    assert_eq!(
        translate(Lang::English, &promised),
        "Controller 1 granted controller 2 its pre-vote in epoch 4."
    );
    let shrunk = Note::IsrShrinkProposed {
        partition: TopicPartition { topic: TopicId(0), partition: 0 },
        out: NodeList::brokers(&[3]),
        isr: NodeList::brokers(&[1, 2]),
        silent: Span::millis(31_200),
        limit: Span::secs(30),
    };
    assert_eq!(
        translate(Lang::English, &shrunk),
        "Controller 1 proposes removing 3 from orders-0's ISR (currently 1, 2): lagging for 31.2 s (limit 30 s)."
    );
}

#[test]
fn every_mode_specific_text_has_a_general_fallback() {
    let of_modes = |key: &&String| Mode::ALL.iter().any(|mode| key.ends_with(&format!(".{}", mode.name())));
    let note_keys =
        EN.keys().filter(|key| ["note.", "why.", "stuck."].iter().any(|kind| key.starts_with(kind)));
    let alone: Vec<&String> = note_keys
        .filter(of_modes)
        .filter(|key| key.rsplit_once('.').is_none_or(|(general, _)| !EN.contains_key(general)))
        .collect();
    assert_eq!(alone, Vec::<&String>::new());
}

/// Source: `ZkPartitionStateMachine` writes znodes; a Raft group elects its leader itself.
#[test]
fn the_reason_for_leadership_depends_on_the_mode() {
    let names = Names(vec![Text::new("orders").unwrap()]);
    let partition = TopicPartition { topic: TopicId(0), partition: 0 };
    let led = Note::BecameLeader { partition, epoch: LeaderEpoch(1), epoch_start: Offset(0), hw: Offset(0) };
    let why = |mode| {
        sentence::why(&Words { lang: Lang::English, mode, topics: &names }, Some(NodeId::broker(1)), &led)
    };
    assert!(why(Mode::KRaft).contains("metadata log"), "{}", why(Mode::KRaft));
    assert!(why(Mode::ZooKeeper).contains("LeaderAndIsr"), "{}", why(Mode::ZooKeeper));
    assert!(why(Mode::KafkaRaft).contains("voted"), "{}", why(Mode::KafkaRaft));
}

#[test]
#[cfg_attr(debug_assertions, should_panic(expected = "no argument 'n' for the text '{node} has {n}'"))]
fn a_missing_argument_panics_only_with_debug_assertions() {
    assert_eq!(crate::fill("{node} has {n}", &[("node", "Broker 1".into())]), "Broker 1 has ");
}

#[test]
fn a_setting_keeps_its_spelling_at_the_start_of_a_sentence() {
    for text in ["acks=1 时", "min.insync.replicas requires 2"] {
        assert_eq!(super::capital(text), text);
    }
    assert_eq!(super::capital("done."), "Done.");
}

/// Runs script lines. The error identifies the line.
pub(crate) fn play<'a>(history: &mut History, lines: impl Iterator<Item = &'a str>) -> Result<(), String> {
    for line in lines {
        let played = Line::parse(line, &history.names()).and_then(|parsed| play_line(history, &parsed));
        played.map_err(|error| format!("'{line}': {error}"))?;
    }
    Ok(())
}
