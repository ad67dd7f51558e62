//! Chooses each of the six elections from the menu, and steps through it as a lecturer would.
//!
//! `-- --nocapture` prints the captions.

use crate::i18n::Lang;
use crate::input::menu::faults;
use crate::model::{Model, Theme, TimeMsg, experiment};
use crate::run::session::Session;

const MAX_PRESSES: usize = 40;

fn cluster(mode: &str, voters: u64, seed: u64) -> Model {
    let (controllers, brokers) = if mode == "kraft" { (voters, 3) } else { (3, voters) };
    let text = format!(
        "mode {mode}\nseed {seed}\ncontrollers {controllers}\nbrokers {brokers}\ntopic orders replicas {brokers}\n\
         producer topics orders interval 2s\n----\nuntil ready\nrun {}ms",
        9000 + 53 * seed
    );
    Model::new(Session::load(&text).expect("a valid cluster"), Lang::English, Theme::Auto)
}

/// The captions from one press in the menu to the result.
fn story(model: &mut Model, name: &str) -> Vec<String> {
    model.send(faults(model).iter().find(|item| item.name == name).expect(name).msg());
    assert_eq!(model.refusal(), None, "{name}");
    let mut captions = Vec::new();
    for _ in 0..MAX_PRESSES {
        model.complete_step();
        captions.extend(model.shown_caption().map(|it| format!("{} | {}", it.sentence(), it.why)));
        if matches!(experiment::prompt(model), Some(experiment::Prompt::Result(_))) {
            return captions;
        }
        model.send(TimeMsg::Forward);
    }
    panic!("{name} has no result: {captions:#?}");
}

fn check(mode: &str, elections: [(&str, &[&str]); 6]) {
    for seed in test_support::sample(1..=24, 12) {
        for voters in [3, 5] {
            for (name, moments) in elections {
                let mut model = cluster(mode, voters, seed);
                let captions = story(&mut model, name);
                println!(
                    "{name}, {mode}, {voters} voters, seed {seed}: {} beats {captions:#?}",
                    captions.len()
                );
                let mut rest = captions.iter();
                for moment in moments {
                    assert!(
                        rest.any(|it| moment.split('|').any(|words| it.contains(words))),
                        "{name}, {voters} voters, seed {seed}: no '{moment}'"
                    );
                }
                let replayed = Session::load(&model.text()).expect("a run");
                assert_eq!(replayed.interventions(), model.session.interventions());
            }
        }
    }
}

/// Source: KIP-595 and KIP-996, and sections 5.2 to 5.4 of the Raft paper.
#[test]
fn each_election_of_the_controllers_has_its_decisive_beats() {
    check(
        "kraft",
        [
            ("crash-controller", &["has a majority", "announces", "is committed"]),
            ("split-vote", &["so nobody wins", "wait a random time", "has a majority"]),
            ("stale-candidate", &["newer", "has a majority"]),
            ("old-leader", &["is committed", "steps down", "truncates"]),
            ("earlier-epoch", &["has a majority", "only with it"]),
            ("lose-quorum", &["majority"]),
        ],
    );
}

#[test]
fn each_election_of_a_raft_group_has_its_decisive_beats() {
    check(
        "kafkaraft",
        [
            ("crash-leader", &["has a majority"]),
            ("split-partition-vote", &["so nobody wins", "wait a random time", "has a majority"]),
            ("stale-candidate", &["newer", "has a majority"]),
            ("old-leader", &["has a majority", "steps down|no longer the leader", "truncates"]),
            ("earlier-epoch", &["has a majority", "empty first record"]),
            ("lose-majority", &["majority"]),
        ],
    );
}

#[test]
fn a_brokers_fault_after_an_election_is_shown_in_the_cluster() {
    let mut model = cluster("kraft", 3, 1);
    story(&mut model, "crash-controller");
    assert_eq!(model.scene_name().as_deref(), Some("quorum"));
    model.send(faults(&model).iter().find(|item| item.name == "crash-leader").expect("a leader").msg());
    assert_eq!(model.subject(), kraftscope_core::beats::Subject::Cluster);
}
