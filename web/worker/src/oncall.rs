//! Plays incidents.

use kraftscope_messages::Reply;
use kraftscope_messages::incident::{
    Attempt, Chapter, Chart, Damage, Debrief, Decision, Entry, Goal, IncidentResult, Moment, Period, Screen,
    TopicDamage,
};
use kraftscope_oncall::{self as oncall, Incident, Shift, builtin};
use kraftscope_words::Lang;

/// The shift that was played last. It is replayed from the start only if an attempt does not continue it.
#[derive(Debug, Default)]
pub(crate) struct LastShift(Option<(Attempt, Shift)>);

impl LastShift {
    pub(crate) fn play(&mut self, attempt: Attempt) -> Result<&Shift, String> {
        let is_continued = |(last, _): &(Attempt, Shift)| {
            (&last.name, last.seed, last.lang) == (&attempt.name, attempt.seed, attempt.lang)
                && attempt.commands.starts_with(&last.commands)
        };
        let (done, mut shift) = match self.0.take().filter(is_continued) {
            Some((last, shift)) => (last.commands.len(), shift),
            None => {
                let incident = read(&attempt.name, attempt.lang, attempt.seed)?;
                (0, Shift::start(incident).map_err(|error| error.to_string())?)
            }
        };
        for command in &attempt.commands[done..] {
            shift.enter(command);
        }
        // The shift drops commands that arrive after its end.
        let commands = shift.entries().iter().map(|entry| entry.command.clone()).collect();
        Ok(&self.0.insert((Attempt { commands, ..attempt }, shift)).1)
    }
}

pub(crate) fn read(name: &str, lang: Lang, seed: u64) -> Result<Incident, String> {
    let source = builtin(name, lang).ok_or_else(|| format!("there is no incident '{name}'"))?;
    Incident::read(source, seed).map_err(|error| error.to_string())
}

pub(crate) fn describe(shift: &Shift) -> Reply {
    Reply::Shift(
        Box::new(screen(shift.screen())),
        shift.debrief().map(|result| debrief(shift, result)).map(Box::new),
    )
}

fn screen(it: oncall::Screen) -> Screen {
    let goal = |goal: oncall::GoalState| Goal {
        metric: goal.metric.into(),
        series: goal.series,
        unit: goal.unit.into(),
        at_least: goal.at_least,
        bound: goal.bound,
        value: goal.value,
        met: goal.met,
    };
    let chart = |chart: oncall::Chart| Chart {
        section: chart.section.into(),
        name: chart.name.into(),
        unit: chart.unit.into(),
        source: chart.source.into(),
        series: chart.series,
    };
    let entry = |oncall::Entry { command, output, at, took, acted, failed, .. }| Entry {
        command,
        output,
        at,
        took,
        acted,
        failed,
    };
    Screen {
        title: it.title,
        brief_html: it.brief,
        alert: it.alert,
        alerted: it.alerted,
        now: it.now,
        deadline: it.deadline,
        goals: it.goals.into_iter().map(goal).collect(),
        stopped: it.stopped,
        healthy_for: it.healthy_for,
        hold: it.hold,
        times: it.times,
        charts: it.charts.into_iter().map(chart).collect(),
        alert_metric: it.alert_metric,
        logs: it.logs,
        entries: it.entries.into_iter().map(entry).collect(),
    }
}

fn debrief(shift: &Shift, it: oncall::Debrief) -> Debrief {
    let moment = |oncall::Moment { clock, event, scene, applications, .. }| Moment {
        clock,
        event,
        scene,
        causes: Vec::new(),
        applications,
    };
    let chapter = |(number, oncall::Chapter { heading, html, text, links, moment: at })| Chapter {
        heading,
        html,
        text,
        links,
        moment: at.map(|at| Moment { causes: shift.causes(number).to_vec(), ..moment(at) }),
    };
    let decision = |decision: oncall::Decision| Decision {
        command: decision.command,
        at: decision.at,
        after: period(decision.damage, decision.breakdown),
        moment: moment(decision.moment),
    };
    let exceeded = |(harm, topic, records, limit): (oncall::Harm, _, _, _)| TopicDamage {
        harm: harm as usize,
        topic,
        records,
        limit: Some(limit),
    };
    Debrief {
        outcome: match it.outcome {
            oncall::IncidentResult::Solved => IncidentResult::Solved,
            oncall::IncidentResult::Costly => IncidentResult::Costly,
            oncall::IncidentResult::TimeUp => IncidentResult::TimeUp,
        },
        elapsed: it.elapsed,
        damage: damage(it.damage),
        exceeded: it.exceeded.into_iter().map(exceeded).collect(),
        weakened: it.weakened.into_iter().map(|change| (change.of, change.setting.into())).collect(),
        stopped: it.stopped,
        story: it.story.into_iter().enumerate().map(chapter).collect(),
        decisions: it.decisions.into_iter().map(decision).collect(),
        before_first: period(it.before_first, it.before_first_breakdown),
        solution: it.solution,
        run: it.run,
    }
}

const fn damage(it: oncall::Damage) -> Damage {
    Damage { down: it.down, degraded: it.degraded, records: [it.lost, it.skipped, it.duplicated, it.failed] }
}

fn period(total: oncall::Damage, breakdown: oncall::Breakdown) -> Period {
    let topic = |damage: oncall::TopicDamage| TopicDamage {
        harm: damage.harm as usize,
        topic: damage.topic,
        records: damage.records,
        limit: damage.exceeded_limit,
    };
    Period {
        damage: damage(total),
        down: breakdown.down,
        topics: breakdown.records.into_iter().map(topic).collect(),
    }
}
