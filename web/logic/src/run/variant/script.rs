//! The scripts of the page's comparisons: the built-in ones, the user's own run, and the changes that the user makes.

use crate::run::roles::Roles;
use crate::run::session::Session;
use kraftscope_core::account::{HORIZON, is_repair};
use kraftscope_core::compare::{Cast, Focus, Script, Step};
use kraftscope_core::history::{Intervention, Replay};
use kraftscope_core::id::StepId;
use kraftscope_core::mode::Mode;
use kraftscope_core::scenario::Line;
use kraftscope_core::time::{Span, Time};

/// The built-in scripts, by name.
pub const SCRIPTS: &[(&str, &str)] = &[
    ("leader-crash", include_str!("../../../../compare/page/leader-crash.txt")),
    ("controller-crash", include_str!("../../../../compare/page/controller-crash.txt")),
    ("both-crash", include_str!("../../../../compare/page/both-crash.txt")),
    ("follower-crash", include_str!("../../../../compare/page/follower-crash.txt")),
    ("follower-slow", include_str!("../../../../compare/page/follower-slow.txt")),
    ("majority-lost", include_str!("../../../../compare/page/majority-lost.txt")),
    ("metadata-majority-lost", include_str!("../../../../compare/page/metadata-majority-lost.txt")),
    ("leader-freeze", include_str!("../../../../compare/page/leader-freeze.txt")),
    ("controller-cut", include_str!("../../../../compare/page/controller-cut.txt")),
    ("leader-shutdown", include_str!("../../../../compare/page/leader-shutdown.txt")),
    ("kip-101", include_str!("../../../../compare/kip-101.txt")),
];

/// The text of the script with this name.
pub fn find(name: &str) -> Option<&'static str> {
    SCRIPTS.iter().find(|(known, _)| *known == name).map(|(_, text)| *text)
}

/// Parses a script. The page always checks its runs.
pub fn of_text(text: &str) -> Result<Script, String> {
    let mut script = Script::parse(text).map_err(|error| error.to_string())?;
    script.base.checks = true;
    Ok(script)
}

/// Builds a script from the displayed run's cluster and its actions up to the cursor.
pub fn of_run(session: &Session) -> Script {
    let base = session.genesis().clone();
    let names = session.names();
    let done = until_cursor(session);
    let lines = session.history().written_since(0).take(done.len());
    let mut steps = Vec::from_iter(
        lines.map(|(_, line)| Step::new(Line::parse(&line, &names).expect("a recorded line"))),
    );
    let mut first = 0;
    let mut replay = None;
    for moment in done.chunk_by(|one, next| one.time == next.time) {
        if moment.iter().any(|it| it.action.is_fault() || is_repair(it.action)) {
            let replay = replay.get_or_insert_with(|| Replay::before(session.history(), moment[0].event));
            replay.seek(session.history(), StepId(moment[0].event.0 - 1));
            let cast = Cast::of(replay.sim(), &done[..first]);
            assign(session, &cast, moment, &mut steps[first..first + moment.len()]);
        }
        first += moment.len();
    }
    if steps.is_empty() {
        let lines =
            [Line::Run(Span(session.now().0)), Line::parse("until ready", &names).expect("a condition")];
        steps.extend(lines.map(Step::new));
    }
    let mut script = Script { names_mode: base.mode != Mode::KRaft, base, steps };
    add_ending(&mut script);
    script
}

/// The steps for lines that the user has aimed at nodes of the shown variant, by their roles at the cursor.
pub fn aimed(session: &Session, lines: Vec<Line>) -> Vec<Step> {
    let mut steps = Vec::from_iter(lines.into_iter().map(Step::new));
    Cast::of(session.history().sim(), until_cursor(session)).assign(&mut steps, None);
    steps
}

/// Replaces everything after `at` with these steps, in a script that has run. Returns their time.
pub fn add(script: &mut Script, at: Time, steps: Vec<Step>) -> Time {
    script.steps.retain(|step| step.start <= at);
    remove_final_waits(script);
    let before = script.steps.last().map_or(Time::ZERO, |step| step.end);
    // Simultaneous steps find their roles together, but these were aimed after the earlier ones had happened.
    let is_aimed = steps.iter().any(|step| !step.roles.is_empty());
    let at = if is_aimed && at == before { at + Span::micros(1) } else { at };
    if at > before {
        script.steps.push(Step::new(Line::Run(at.since(before))));
    }
    script.steps.extend(steps);
    add_ending(script);
    at
}

/// Keeps only the steps before the first disturbance.
pub fn remove_disturbances(script: &mut Script) {
    let count = script.steps.iter().take_while(|step| !is_disturbance(step)).count();
    script.steps.truncate(count);
}

/// Removes the last disturbance at or before `now`, and all steps after it. Returns its time.
pub fn remove_last(script: &mut Script, now: Time) -> Option<Time> {
    let place = script.steps.iter().rposition(|step| step.start <= now && is_disturbance(step))?;
    let at = script.steps[place].start;
    script.steps.truncate(place);
    remove_final_waits(script);
    script.steps.push(Step::new(Line::Run(HORIZON)));
    Some(at)
}

/// Whether a step only lets time pass.
pub const fn is_wait(step: &Step) -> bool {
    matches!(step.line, Line::Run(_) | Line::Seek(_) | Line::Step(_))
}

fn until_cursor(session: &Session) -> &[Intervention] {
    let all = session.interventions();
    &all[..all.partition_point(|done| done.event <= session.event())]
}

/// Gives roles to the steps of simultaneous interventions. A menu may have named the role that it meant.
fn assign(session: &Session, cast: &Cast, moment: &[Intervention], steps: &mut [Step]) {
    let mut first = 0;
    for part in moment.chunk_by(|one, next| session.chosen_roles(one) == session.chosen_roles(next)) {
        let focus = session.chosen_roles(&part[0]).map(|roles| match roles {
            Roles::Controller => Focus::Controller,
            Roles::Replicas(partition) => Focus::Replicas(partition),
        });
        cast.assign(&mut steps[first..first + part.len()], focus);
        first += part.len();
    }
}

/// Lets the cluster deal with the last step. After a disturbance, a first producer that would be idle sends a record.
fn add_ending(script: &mut Script) {
    let idle = script.base.producers.first().filter(|it| it.interval == Span::ZERO);
    if script.steps.last().is_some_and(is_disturbance)
        && let Some(topic) = idle.and_then(|producer| producer.topics.first())
    {
        script.steps.push(Step::new(Line::Act(format!("send producer-1 {topic}-0"))));
    }
    script.steps.push(Step::new(Line::Run(HORIZON)));
}

fn remove_final_waits(script: &mut Script) {
    while script.steps.pop_if(|step| is_wait(step)).is_some() {}
}

/// Whether a step does more than wait or send records.
fn is_disturbance(step: &Step) -> bool {
    step.action().is_some_and(|action| !action.starts_with("send "))
}
