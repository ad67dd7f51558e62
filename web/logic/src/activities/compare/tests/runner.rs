//! The page performs a script as the command does, and a recorded fault hits the same role in every variant.

use super::*;
use crate::activities::compare::findings::Role;
use kraftscope_core::compare::{MAX_RUN_EVENTS, Script, assign_roles, play};
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Loss;
use kraftscope_core::world::action::Action;

const ALL_MODES: &str = "# compare modes zookeeper kraft kafkaraft\n";

/// The text of a run, as the page saves it.
fn recorded(script: &str) -> String {
    History::from_text(&format!("{CLUSTER}{script}\n")).expect("a run").to_text()
}

fn roles(model: &Model) -> Vec<Vec<Role>> {
    let of_run = |run: &VariantRun| run.findings.targets.iter().map(|victim| victim.role).collect();
    state(model).runs.iter().map(of_run).collect()
}

fn assert_no_problems(model: &Model) {
    assert_eq!(problems::problems(state(model), Lang::English), [""; 0], "{}", model.text());
}

#[test]
fn a_script_gives_the_same_results_in_the_page_and_in_the_command() {
    let busy = "topic orders partitions 5 replicas 3\nproducer topics orders interval 250ms\n----\n";
    let every_line = "until ready\nstep 40\n@9s crash leader:orders-4\nexpect acked = 0\nseek 12s\n\
        crash controller-2\nsend producer-1 orders-4\nrun 20s\n@10s start down\nrun 5s\n";
    for text in [
        format!("{ALL_MODES}{busy}{every_line}"),
        format!(
            "{ALL_MODES}{}",
            recorded("isolate broker-2\nsend producer-1 orders-0\nrun 25s\nrejoin broker-2\nrun 9s")
        ),
        format!("# compare releases 2.3 4.1\n{CLUSTER}crash leader:orders-0\nrun 2s\n"),
        include_str!("../../../../../compare/kip-101.txt").to_owned(),
    ] {
        let mut script = Script::parse(&text).expect("a script");
        assign_roles(&mut script, MAX_RUN_EVENTS).expect("a short run");
        let first = opened(&text);
        for model in [&opened(&first.text()), &first] {
            assert!(state(model).runs.len() >= 2, "{text}");
            for run in &state(model).runs {
                let (result, _) = play(&script, &run.variant, MAX_RUN_EVENTS).expect("a short run");
                assert_eq!(run.findings.summary, result.summary, "{text}");
                assert_eq!((run.findings.end.time, run.findings.end.event.0), (result.end, result.events));
                let skipped = run.skipped.iter().map(|line| &line.text);
                assert!(skipped.eq(result.unmet.iter().map(|line| &line.text)), "{text}");
            }
        }
    }
}

#[test]
fn the_faults_and_repairs_of_a_saved_run_hit_the_same_roles_in_every_mode() {
    let text = recorded("crash leader:orders-0\nrun 25s\nstart down\nrun 20s\npause leader:orders-0\nrun 1s");
    let model = opened(&format!("{ALL_MODES}{text}"));
    assert_no_problems(&model);
    for (run, roles) in state(&model).runs.iter().zip(roles(&model)) {
        assert!(
            matches!(
                roles[..],
                [Role::Leader | Role::ControllerAndLeader, Role::Leader | Role::ControllerAndLeader]
            ),
            "{roles:?}"
        );
        let history = result::history(&model, run);
        assert_eq!(history.interventions()[1].action, Action::Start(run.findings.victims[0].node));
    }
}

#[test]
fn a_click_on_a_node_of_one_variant_hits_its_role_in_the_others() {
    for number in 1..=3 {
        let mut model = opened(&format!("{ALL_MODES}{CLUSTER}run 9s\n"));
        model.send(CompareMsg::Show(2, None));
        let node = NodeId::broker(number);
        model.send(ActMsg::Do(vec![Action::Crash(node, Loss::Nothing)]));
        assert_eq!(state(&model).runs[2].findings.victims[0].node, node);
        let leads = |roles: &Vec<Role>| matches!(roles[0], Role::Leader | Role::ControllerAndLeader);
        let all = roles(&model);
        assert!(all.iter().all(|roles| leads(roles) == leads(&all[2])), "{all:?}");
        model.send(ActMsg::Do(vec![Action::Start(node)]));
        assert_no_problems(&model);
    }
}

#[test]
fn a_step_beyond_the_limit_is_refused_with_its_line() {
    let model = opened(&format!("{ALL_MODES}{CLUSTER}step 18446744073709551615\n"));
    assert!(!model.is_comparing());
    assert!(model.refusal().is_some_and(|why| why.contains("line 8: 'step' allows at most")));
}

#[test]
fn a_release_without_kraft_runs_with_zookeeper_unless_the_script_names_its_mode() {
    let modes = |header: &str| {
        let model = opened(&opened(&format!("# compare releases 2.3 4.1\n{header}{CLUSTER}")).text());
        Vec::from_iter(state(&model).runs.iter().map(|run| run.findings.genesis.mode))
    };
    assert_eq!(modes(""), [Mode::ZooKeeper, Mode::KRaft]);
    assert_eq!(modes("release 2.3\n"), [Mode::ZooKeeper, Mode::KRaft]);
    assert_eq!(modes("mode kraft\n"), [Mode::KRaft; 2]);
    assert_eq!(modes("format 4\n"), [Mode::KRaft; 2], "a stored comparison keeps its results");
}
