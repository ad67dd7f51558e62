//! Every task against a student's natural wrong moves: too early, too late, on another node, and only waiting.
//!
//! Each is the task's solution with one change. `harmless_moves.txt` lists the changes that still solve their task.

use super::pacing_tests::{main_label, open, state, watch};
use super::{Attempt, LessonMsg};
use crate::i18n::Lang;
use crate::model::experiment;
use crate::model::{ActMsg, Model};
use kraftscope_core::id::NodeId;
use kraftscope_core::scenario::Condition;
use kraftscope_core::time::Span;
use kraftscope_tutorials::{CHAPTERS, Chapter, Goal, actions_since};

const HARMLESS: &str = include_str!("harmless_moves.txt");
/// Longer than a session, a flush and a transaction.
const DELAY: Span = Span::secs(65);
/// Longer than the interval at which Kafka moves leaders back by itself.
const LONG_WAIT: Span = Span::secs(320);

#[derive(Clone, Debug)]
enum Move {
    Line(String),
    Wait(Span),
}

/// A solution with one change.
struct Variation {
    name: String,
    moves: Vec<Move>,
    /// Whether it stops before the solution's last action.
    is_partial: bool,
}

fn variations(goal: &Goal, nodes: &[NodeId]) -> Vec<Variation> {
    let solution: Vec<Move> = goal.solution.iter().cloned().map(Move::Line).collect();
    let actions = goal.solution.iter().enumerate().filter(|(_, line)| goal.actions().any(|own| own == *line));
    let mut all = Vec::new();
    let mut previous = None;
    for (number, (index, line)) in (1..).zip(actions) {
        let (before, rest) = solution.split_at(index);
        let mut add = |change: &str, parts: &[&[Move]]| {
            all.push(Variation {
                name: format!("{number}:{change}"),
                moves: parts.concat(),
                is_partial: change == "never",
            });
        };
        add("never", &[before, &[Move::Wait(LONG_WAIT)]]);
        add("late", &[before, &[Move::Wait(DELAY)], rest]);
        if let Some(previous) = previous.replace(index) {
            add("first", &[&before[..previous], &rest[..1], &before[previous..], &rest[1..]]);
            if previous + 1 < index {
                add("early", &[&before[..=previous], rest]);
            }
        }
        let Some(own) = nodes.iter().copied().find(|node| line.contains(&node.to_string())) else { continue };
        for other in nodes.iter().filter(|node| node.kind() == own.kind() && **node != own) {
            let moved = Move::Line(line.replace(&own.to_string(), &other.to_string()));
            add(&other.to_string(), &[before, &[moved], &rest[1..]]);
        }
    }
    all
}

/// Waits for at most `span`. Returns whether the goal was reached or missed meanwhile.
fn wait(model: &mut Model, goal: &Goal, span: Span, until: Option<&str>) -> bool {
    let session = &mut model.session;
    let parse = |text: &str| session.condition(text).ok();
    let parts: Vec<Option<Condition>> = goal.parts.iter().map(|part| parse(&part.condition)).collect();
    let failures: Vec<Condition> = goal.failures().filter_map(parse).collect();
    let until = until.and_then(parse);
    let end = session.now() + span;
    loop {
        let holds = |condition: &Condition| session.history().holds(condition);
        let is_decided =
            failures.iter().any(holds) || parts.iter().all(|part| part.as_ref().is_some_and(holds));
        if is_decided || until.as_ref().is_some_and(holds) || session.now() >= end || !session.roll() {
            session.arrive();
            return is_decided;
        }
    }
}

/// Makes the moves until the attempt is decided. Returns whether all of them were possible.
fn play(model: &mut Model, goal: &Goal, moves: &[Move]) -> bool {
    let start = model.session.event();
    for next in moves {
        let is_decided = match next {
            Move::Wait(span) => wait(model, goal, *span, None),
            Move::Line(line) if line.starts_with("until ") => {
                wait(model, goal, DELAY, line.strip_prefix("until "))
            }
            Move::Line(line) => {
                if model.session.play(std::slice::from_ref(line)).is_err() {
                    return false;
                }
                let history = model.session.history();
                goal.mistake(history, &actions_since(history, start)).is_some() || goal.is_reached(history)
            }
        };
        if is_decided {
            break;
        }
    }
    true
}

/// What the card says once waiting changes nothing more.
fn verdict(model: &mut Model, goal: &Goal) -> &'static str {
    model.follow();
    model.report_move();
    while state(model).mistake().is_none() && experiment::advances_by_waiting(model) {
        wait(model, goal, DELAY, None);
        model.report_move();
    }
    // The verdict waits until the picture shows the new leader.
    while state(model).met_since.is_some() && model.session.roll() {
        model.session.arrive();
        model.report_move();
    }
    match state(model) {
        state if state.progress().reached => "solved",
        state if state.mistake().is_some() && main_label(model) == "lesson.retry" => "mistake",
        state if state.setback(false).is_some() => "setback",
        _ => "open",
    }
}

fn problems(chapter: &Chapter) -> Vec<String> {
    let lesson = chapter.lesson(Lang::English).expect("a lesson");
    let card = lesson.cards.iter().position(|card| card.goal.is_some()).expect("a task");
    let goal = lesson.cards[card].goal.as_ref().expect("a task");
    let harmless = HARMLESS.lines().find_map(|line| line.strip_prefix(chapter.name)).unwrap_or_default();
    let mut model = open(Lang::English, chapter.name, card);
    model.send(LessonMsg::Retry);
    let start = model.session.history().digest();
    let nodes: Vec<NodeId> = model.session.history().sim().world().slots.iter().map(|slot| slot.id).collect();
    let mut problems = Vec::new();
    for Variation { name, moves, is_partial } in variations(goal, &nodes) {
        if play(&mut model, goal, &moves) {
            let found = verdict(&mut model, goal);
            let is_expected = match found {
                _ if is_partial => found != "solved",
                _ if harmless.split(' ').any(|listed| listed == name) => found == "solved",
                _ => found == "mistake" || found == "setback",
            };
            println!("{} {name} {found} {:?}", chapter.name, state(&model).progress().attempt);
            problems.extend((!is_expected).then(|| format!("{} {name} is {found}", chapter.name)));
        }
        model.send(LessonMsg::Retry);
        assert_eq!(state(&model).progress().attempt, Attempt::Untouched, "{} {name}", chapter.name);
        assert_eq!(model.session.history().digest(), start, "{} {name}", chapter.name);
    }
    problems
}

#[test]
fn no_task_solves_itself_and_a_wrong_move_gets_a_verdict_and_a_way_back() {
    let found: Vec<String> = test_support::sample(CHAPTERS, 3).into_iter().flat_map(problems).collect();
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn no_result_is_offered_beyond_a_deadline() {
    let mut model = open(Lang::English, "06-epochs-all-the-way-down", 8);
    model.session.play(&["crash broker-1", "run 200s"].map(str::to_owned)).expect("the script runs");
    model.follow();
    model.send(ActMsg::Line("start broker-1".into()));
    assert_eq!(main_label(&model), "lesson.skip-task");
}

#[test]
fn the_next_move_is_not_requested_before_the_solution_could_make_it() {
    let mut model = open(Lang::English, "16-retries", 7);
    model.send(ActMsg::Line("start broker-2".into()));
    watch(&mut model, &mut Vec::new());
    assert!(experiment::prompt(&model).is_some() && model.session.holds("isr orders-0 has broker-2"));
    assert_eq!(state(&model).setback(false), None);
}

#[test]
fn a_power_cut_between_the_copies_and_the_acknowledgement_is_too_early() {
    let name = "05-acknowledged-and-lost";
    let lesson = Chapter::named(name).and_then(|it| it.lesson(Lang::English).ok()).expect("a lesson");
    let card = lesson.cards.iter().position(|card| card.goal.is_some()).expect("a task");
    let goal = lesson.cards[card].goal.as_ref().expect("a task");
    let mut model = open(Lang::English, name, card);
    let lines =
        ["send producer-1 orders-0 - 1", "until leo orders-0 broker-2 = 3", "crash broker-1 unflushed"];
    assert!(play(&mut model, goal, &lines.map(|line| Move::Line(line.to_owned()))));
    assert_eq!(verdict(&mut model, goal), "setback");
    assert!(wait(&mut model, goal, DELAY, None));
    assert_eq!(verdict(&mut model, goal), "mistake");
}
