//! An experiment outlasts *Start over* and a change of the mode.

use super::*;
use crate::model::split_vote;
use kraftscope_core::beats::Subject;
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;

pub(super) fn quiet_sandbox(mode: Mode) -> Model {
    let mut model = Model::idle();
    model.send(RunMsg::Mode(mode));
    model.send(ActMsg::Line("run 15s".into()));
    model
}

pub(super) fn crashed(model: &Model) -> Vec<NodeId> {
    let node = |action| if let Action::Crash(node, _) = action { Some(node) } else { None };
    model.session.interventions().iter().filter_map(|done| node(done.action)).collect()
}

#[test]
fn start_over_keeps_the_set_up_and_the_scene() {
    let mut model = quiet_sandbox(Mode::KafkaRaft);
    let genesis = Genesis { controllers: 5, ..model.session.genesis().clone() };
    model.send(RunMsg::Begin(Box::new(genesis)));
    model.send(PageMsg::Scene("quorum".into()));
    choose_fault(&mut model, "crash-controller");
    choose_fault(&mut model, "healthy");
    assert_eq!(model.refusal(), None);
    let genesis = model.session.genesis();
    assert_eq!((genesis.mode, genesis.controllers, model.subject()), (Mode::KafkaRaft, 5, Subject::Quorum));
    assert_eq!(crashed(&model), []);
}

#[test]
fn a_fault_by_role_follows_the_role_through_every_mode_and_resumes_before_it() {
    let mut victims = Vec::new();
    for fault in ["crash-leader", "crash-controller"] {
        let mut model = quiet_sandbox(Mode::ZooKeeper);
        choose_fault(&mut model, fault);
        step_to_result(&mut model);
        for mode in [Mode::KafkaRaft, Mode::KRaft, Mode::ZooKeeper] {
            model.send(RunMsg::Mode(mode));
            let view = model.session.view();
            let holder =
                if fault == "crash-leader" { view.partitions[0].leader } else { menu::active(&view) };
            assert_eq!(crashed(&model), Vec::from_iter(holder), "{fault} in {mode}");
            assert_eq!(holder.map(|node| model.health(node)), Some(kraftscope_core::view::Health::Up));
            model.send(TimeMsg::Pause);
            let seen = step_to_result(&mut model);
            assert!(seen[0].contains("crashes"), "{fault} in {mode}: {seen:#?}");
            victims.extend(holder);
        }
    }
    assert!(victims[..3].iter().any(|node| *node != victims[0]), "the leaders are all the same: {victims:?}");
}

#[test]
fn a_repair_follows_its_fault_and_a_clicked_node_stays() {
    let mut model = quiet_sandbox(Mode::ZooKeeper);
    choose_fault(&mut model, "crash-leader");
    step_to_result(&mut model);
    choose_fault(&mut model, "start-all");
    model.send(ActMsg::Line("run 20s".into()));
    model.send(ActMsg::Line("crash broker-1".into()));
    model.send(RunMsg::Mode(Mode::KafkaRaft));
    let [leader, clicked] = crashed(&model)[..] else { panic!("{}", model.text()) };
    assert!(leader != clicked && clicked == NodeId::broker(1));
    assert!(model.text().contains(&format!("start {leader}")), "{}", model.text());
}

#[test]
fn one_entry_loses_an_acknowledged_write_in_every_mode() {
    for mode in Mode::ALL {
        let mut model = quiet_sandbox(mode);
        choose_fault(&mut model, "lose-write");
        let seen = step_to_result(&mut model);
        assert!(model.session.holds("lost = 1"), "{mode}: {seen:#?}");
        assert!(whole_result(&model).contains("acknowledged record"), "{}", whole_result(&model));
    }
}

#[test]
fn a_split_vote_of_five_voters_has_two_candidates() {
    for seed in 1..=12 {
        let text = format!("seed {seed}\ncontrollers 5\nbrokers 3\n----\nuntil ready\nrun 3s\n");
        let mut history = History::from_text(&text).expect("a run");
        let (event, actions) = split_vote::plan(&history, Subject::Quorum).expect("a plan");
        history.seek(event);
        for action in actions {
            history.act(history.now(), action).expect("an action");
        }
        history.run_to(history.now() + Span::secs(8), u64::MAX);
        let notes = kraftscope_core::account::notes_after(&history, event);
        let epochs =
            notes.filter_map(
                |log| if let Note::BecameCandidate { epoch } = log.note { Some(epoch) } else { None },
            );
        let epochs = Vec::from_iter(epochs);
        assert_eq!(epochs.iter().filter(|epoch| **epoch == epochs[0]).count(), 2, "seed {seed}: {epochs:?}");
    }
}
