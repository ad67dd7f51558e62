//! Each check finds its defect in a small lesson, and accepts the corrected one.

use crate::{Chapter, Lesson, glossary};
use kraftscope_words::Lang;

const CLUSTER: &str = "controllers 1\nbrokers 3\ntopic orders replicas 3 first-broker 1\n\
    producer topics orders interval 0ms\nconsumer topics orders group billing\n----\nuntil ready\nrun 6s";

const NEW_LEADER: &str = "text: Go.\nreached: leader orders-0 = broker-2\nsolution: shutdown broker-1\n\
    solution: until leads broker-2 orders-0";

fn lesson(card: &str) -> Lesson {
    Lesson::read(&format!("# A\n\nB\n\n```genesis\n{CLUSTER}\n```\n\n## C\n\n{card}\n\n## D\n\n- E\n"))
        .expect("a lesson")
}

fn goal(lines: &str) -> String {
    format!("```goal\n{lines}\n```")
}

fn review(card: &str) -> String {
    lesson(card).review(None, &[]).join("\n")
}

#[track_caller]
fn finds(card: &str, problem: &str) {
    let found = review(card);
    assert!(found.contains(problem), "{found}");
}

#[test]
fn an_action_that_also_reaches_the_goal_must_be_accepted_or_explained() {
    let others =
        |more: &str| lesson(&goal(&format!("{NEW_LEADER}\n{more}"))).review_other_actions(None).join("\n");
    assert!(others("").contains("'crash broker-1' also reaches the goal"));
    let found = others("also: crash broker-1\navoid: No. :: pause, isolate, replace-disk, fail-disk");
    assert_eq!(found, "");
}

#[test]
fn a_replaced_step_of_a_longer_solution_is_tried() {
    let lines = "text: Go.\nreached: down consumer-1 and down broker-3\nsolution: crash broker-3\n\
        solution: shutdown consumer-1\nsolution: until down consumer-1";
    let found = lesson(&goal(lines)).review_other_actions(None).join("\n");
    assert!(found.contains("'crash consumer-1' also reaches the goal"), "{found}");
}

#[test]
fn a_goal_that_needs_no_action_is_found() {
    let found = lesson(&goal("text: Go.\nreached: time > 9s\nsolution: run 9s")).review_other_actions(None);
    assert!(found[0].contains("reached by waiting"));
}

#[test]
fn a_solution_must_not_be_one_of_its_own_mistakes() {
    assert_eq!(review(&goal(&format!("{NEW_LEADER}\navoid: No. :: shutdown"))), "");
    finds(&goal(&format!("{NEW_LEADER}\nwrong: No. :: running broker-3")), "the solution counts as wrong");
}

#[test]
fn a_misspelt_mistake_is_an_error_at_its_line() {
    let text = format!("# A\n```genesis\nbrokers 3\n```\n## B\n{}", goal("wrong: No. :: dwon broker-1"));
    assert_eq!(Lesson::read(&text).map_err(|error| error.line), Err(7));
    finds(&goal(&format!("{NEW_LEADER}\navoid: No. :: crush broker-1")), "'crush broker-1' is not an action");
}

#[test]
fn a_solution_may_use_only_actions_that_have_been_taught() {
    let found = |name| lesson(&goal(NEW_LEADER)).review(Chapter::named(name), &[]).join("\n");
    assert!(found("03-leader-dies").contains("needs 'shutdown'"));
    assert_eq!(found("13-zombie-controllers"), "");
}

#[test]
fn a_task_on_a_group_must_mention_the_group() {
    let lines =
        "reached: down consumer-1\nsolution: crash consumer-1\nsolution: reset-offsets billing orders-0 0";
    finds(&goal(&format!("text: Go.\n{lines}")), "does not mention the group");
    assert_eq!(review(&goal(&format!("text: Reset the group.\n{lines}"))), "");
}

#[test]
fn the_picture_must_show_the_result_of_a_goal() {
    finds(
        &format!("```scene\nquorum\n```\n{}", goal(NEW_LEADER)),
        "about orders-0, which the scene does not show",
    );
    let early = NEW_LEADER.replace("leads broker-2 orders-0", "leader orders-0 = broker-2");
    finds(&goal(&early), "ends before broker-2 is seen to lead");
    let crash = goal("text: Go.\nreached: down producer-1\nsolution: crash producer-1");
    finds(&format!("```scene\nquorum\n```\n{crash}"), "nothing to click for 'crash producer-1'");
}

#[test]
fn a_label_must_agree_with_its_counter() {
    let lines = "text: Go.\nreached: both records :: hw orders-0 >= 5\nsolution: send producer-1 orders - 5\nsolution: run 1s";
    finds(&goal(lines), "says 2, but its counter runs to 5");
    assert_eq!(review(&goal(&lines.replace("both", "five"))), "");
}

#[test]
fn a_duration_in_the_text_must_agree_with_the_timer() {
    let card = "```scene\npartition orders-0\n```\n```scenario\nrun 700ms\n```\n## F\n\
        ```scenario\ncrash broker-1\nrun 5s\n```\nAfter {passed}, nothing has happened.";
    finds(card, "{passed} is 5.0 s, but a timer in the picture shows");
    assert_eq!(review(&card.replace("After {passed}", "So far")), "");
}

#[test]
fn a_comparison_must_name_another_cluster_that_exists() {
    let scene = |line: &str| format!("```scene\ncluster\ncompare {line}\n```");
    finds(&scene("set no.such.setting 1"), "'compare' line is not usable");
    finds(&scene("modes kraft"), "the same as the card's own");
    finds(&scene("modes paxos"), "must name one other cluster");
    assert_eq!(review(&scene("modes kafkaraft")), "");
}

#[test]
fn labels_and_mistakes_may_not_use_later_terms() {
    let terms = glossary(Lang::English).expect("a glossary");
    let card = goal(&format!("{NEW_LEADER}\navoid: It needs a tombstone. :: crash"));
    let found = lesson(&card).review(Chapter::named("16-retries"), &terms);
    assert!(found[0].contains("'tombstone' is not introduced until 22-compaction"), "{found:?}");
}
