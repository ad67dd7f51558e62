//! Scenarios as people type them: with a Chinese input method, or with the release number of their own cluster.

use kraftscope_core::compare::Dimension;
use kraftscope_core::history::History;
use kraftscope_core::normalise::fold;
use kraftscope_core::release::{Release, StandIn};
use kraftscope_core::scenario::{Scenario, check};
use kraftscope_core::world::words::fold_line;

/// The text in an input method's full-width mode.
fn full_width(text: &str) -> String {
    let widen = |sign| match sign {
        '\n' => sign,
        ' ' => '\u{3000}',
        '.' => '。',
        '>' => '》',
        _ => char::from_u32(sign as u32 + 0xfee0).unwrap(),
    };
    text.chars().map(widen).collect()
}

#[test]
fn chinese_punctuation_is_folded() {
    assert_eq!(fold("。、“”‘’【】《》……订单"), ".,\"\"''[]<>...订单");
    assert_eq!(fold("read——committed ————consumer——offsets"), "read_committed __consumer_offsets");
    assert_eq!(fold("——list —list broker—1 —1 ————"), "--list --list broker-1 -1 ----");
}

#[test]
fn a_scenario_in_full_width_gives_the_same_run() {
    let plain = "# note\nscenario: a\ncomponent: cluster\nrelease 4.1\nbrokers 1,2,3 # ids\nset linger.ms 7\n\
        topic t replicas 3\nproducer topics t interval 0.5s transactional.id pay\nconsumer topics t group my.app\n\
        ----\nuntil ready and transaction pay is Ongoing\nuntil lag my.app >= 0\n# note\ncreate-topic u 1 1\n\
        until leader u-0 exists\ndelete-group my.app\ncut b1 -> b2\ncrash leader:t-0#now\nrun 1.5s\n";
    let run = |text: &str| History::from_text(text).unwrap().to_text();
    assert_eq!(run(&full_width(plain)), run(plain));
}

#[test]
fn free_text_stays_as_typed() {
    for (typed, expected) in [
        (
            "send p１ t－０ 键：１ value 好，＃２ size １kB ＃注释",
            "send p1 t-0 键：１ value 好，＃２ size 1kB",
        ),
        ("send p1 t ＃１ ５", "send p1 t ＃１ 5"),
        ("send p1 t value ３", "send p1 t value 3"),
        ("＠１s call p1 tombstone t “甲”", "@1s call p1 tombstone t “甲”"),
        ("@57 ４s send p1 t １ １", "@57 4s send p1 t １ 1"),
        ("@1s call c1 create-topic ｔ 1 1", "@1s call c1 create-topic ｔ 1 1"),
        ("consumer topics a，b fails-on 坏！", "consumer topics a,b fails-on 坏！"),
        ("set p1 client。id 店（一）", "set p1 client.id 店（一）"),
        ("crash client：店（一）", "crash client:店（一）"),
        ("until ready and lag 组１ 《 ５", "until ready and lag 组１ < 5"),
    ] {
        assert_eq!(fold_line(typed), expected);
        assert_eq!(fold_line(expected), expected);
    }
}

#[test]
fn a_record_survives_saving_and_loading() {
    let text = "topic t\nproducer\n----\nuntil running p1\nsend p１ t ＃１ value 好，２。\n";
    let saved = History::from_text(text).unwrap().to_text();
    assert!(saved.contains(" send t ＃１ value 好，２。\n"), "{saved}");
    assert_eq!(History::from_text(&saved).unwrap().to_text(), saved);
}

#[test]
fn an_error_keeps_its_line() {
    assert_eq!(Scenario::parse("＃ 注释\nbrokers ３\n————\n＃ 注释\nrun ５\n").unwrap_err().line, 5);
}

#[test]
fn a_component_case_is_folded_except_for_its_title_and_keys() {
    let commands = full_width("component: epoch-cache\nassign 2@10 # one\n 4@15\nshow\n----\n");
    let report = check(&format!("scenario：甲，＃乙\n{commands}[2@10, 4@15]\n")).unwrap();
    assert!(report.passed());
    assert_eq!(report.title, "甲，＃乙");

    let output = |line| check(&format!("component: murmur2\n{line}\n----\n")).unwrap().blocks;
    let typed = output("partition ＃１ \"a ，\" of＝９９");
    assert_eq!(typed, output("partition ＃１ \"a ，\" of=99"));
    assert_ne!(typed, output("partition ＃1 \"a ,\" of=99"));
}

#[test]
fn every_release_line_is_accepted_with_or_without_a_patch_number() {
    let stand_ins = "0.7=0.10.2 0.8.0=0.10.2 0.8.1=0.10.2 0.8.2=0.10.2 0.9.0=0.10.2 0.10.0=0.10.2 0.10.1=0.10.2 \
        0.11.0=1.1 1.0=1.1 2.1=2.3 2.2=2.3 2.7=2.8 3.2=3.1 3.8=3.7";
    let stand_ins = stand_ins.split(' ').map(|pair| pair.split_once('=').unwrap());
    for (line, simulated) in stand_ins.chain(Release::ALL.map(|release| (release.name(), release.name()))) {
        for version in [line.to_owned(), format!("{line}.1")] {
            assert_eq!(Release::of_version(&version).map(Release::name), Ok(simulated));
            assert_eq!(StandIn::of(&version).is_some(), line != simulated, "{version}");
        }
    }
    for version in ["", "3", "3.", "0.6", "0.12", "1.2", "2.9", "3.10", "4.99", "7.5.0", "3.8.1.1", "3.x"] {
        assert!(Release::of_version(version).is_err(), "{version}");
    }
}

#[test]
fn a_run_reports_its_stand_in() {
    let caveats = |release| History::from_text(&format!("release {release}\n----\n")).unwrap().caveats();
    assert_eq!(caveats("3.2.3"), ["Kafka 3.2.3 is simulated as 3.1, so some details may differ"]);
    assert_eq!(caveats("3.1.2"), [""; 0]);
    assert_eq!(
        Dimension::of_text("＃ compare releases ３。８ 4.1.1"),
        Some(Dimension::Releases(vec![Release::V3_7, Release::V4_1]))
    );
}
