//! What the caption says and offers at a stop.

use super::aftermath::Rest;
use super::conditions::impaired_partition;
use super::follow_up::missing_record;
use super::moves::last_choice;
use super::stops::{Choice, Stop};
use super::{Scope, overview, results, scope};
use crate::i18n::caption::{self, Caption, Phrase};
use crate::i18n::outcome::{self, Run};
use crate::i18n::{Lang, t, tr};
use crate::model::beats::plain;
use crate::model::{ActMsg, Model, Msg, TimeMsg};
use crate::run::deadline::Deadline;
use crate::run::report::Report;
use kraftscope_core::account;
use kraftscope_core::beats::{Kind, Position, Timeout};
use kraftscope_core::id::TopicPartition;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::wire::Wire;
use std::rc::Rc;

/// The reason for a stop.
#[derive(Clone, Debug)]
pub enum Prompt {
    /// A process has failed, but these messages had already left it.
    Wire(Wire),
    /// The next beat would skip towards a timeout.
    Deadline(Deadline),
    /// The next beat would skip time, which does not bring the goal nearer. This timer would run meanwhile.
    Turn(Option<Timeout>),
    /// Nothing more happens until the controller's next check for unclean elections.
    UncleanElection(TopicPartition),
    /// The cluster has settled after the moves since this position.
    Result(Position),
}

/// A button beside the caption.
#[derive(Clone, Debug, PartialEq)]
pub struct PromptButton {
    /// The test id.
    pub id: String,
    /// Its text.
    pub label: String,
    /// Its style class.
    pub look: &'static str,
    /// The message that it sends.
    pub msg: Msg,
}

/// The prompt on the screen.
pub fn prompt(model: &Model) -> Option<Prompt> {
    if model.shows_sequence() || scope(model).is_none() {
        return None;
    }
    if let Some(rest) = shown_rest(model) {
        return rest
            .offline
            .map(Prompt::UncleanElection)
            .or_else(|| results::start(model).map(Prompt::Result));
    }
    match shown_stop(model).map(|stop| stop.choice) {
        Some(Choice::Deadline(deadline)) => Some(Prompt::Deadline(deadline)),
        Some(Choice::Turn(timeout)) => Some(Prompt::Turn(timeout)),
        None => wire_prompt(model),
    }
}

/// The rest at the cursor, unless the picture is only passing it.
pub(super) fn shown_rest(model: &Model) -> Option<Rest> {
    let is_passing = model.reel.is_moving() || (model.playback.is_playing() && !model.plays_beats());
    if is_passing { None } else { results::rest_at_cursor(model) }
}

fn shown_stop(model: &Model) -> Option<&Stop> {
    model.experiment.stops.reached(model.session.past()).filter(|stop| stop.at() == model.position())
}

/// Whether the page shows a choice or a result between two beats. The picture then has no beat's arrows and labels.
pub fn is_between_beats(model: &Model) -> bool {
    (shown_stop(model).is_some() && scope(model).is_some()) || shown_rest(model).is_some()
}

/// The offer to lose what is on the wire, for as long as the sender's failure is on the screen.
pub(super) fn wire_prompt(model: &Model) -> Option<Prompt> {
    let beat = &model.reel.shot()?.beat;
    if !matches!(beat.kind, Kind::Crash | Kind::Pause) || model.session.event() < beat.to.event {
        return None;
    }
    Wire::of(&model.session.view(), model.subject()).map(Prompt::Wire)
}

/// The caption of the prompt on the screen.
pub fn prompt_caption(model: &Model) -> Option<Caption> {
    Some(match prompt(model)? {
        Prompt::Wire(wire) => model.words(|words| wire.caption(words)),
        Prompt::Deadline(_) if model.presentation.is_on => model.question_for_room(),
        Prompt::Deadline(deadline) => deadline_caption(model, deadline),
        Prompt::Turn(Some(timeout)) => {
            let args = [("setting", timeout.setting().to_owned())];
            model.words(|words| caption::from_key(words, "prompt.timer", &args, &[]))
        }
        Prompt::Turn(None) => model.words(|words| caption::from_key(words, "prompt.turn", &[], &[])),
        Prompt::UncleanElection(partition) => model.words(|words| {
            let interval = words.span(model.session.genesis().settings.unclean_leader_election_interval);
            let args = [("partition", words.partition(partition)), ("interval", interval)];
            plain(words.tell("stuck.NoLeaderOnlyIsrMemberDown.unclean", &args), String::new())
        }),
        Prompt::Result(_) => result_caption(model, &*report(model)?),
    })
}

fn time_until(model: &Model, deadline: Deadline) -> String {
    model.words(|words| words.span(caption::rounded(deadline.time.since(model.position().time))))
}

fn deadline_caption(model: &Model, deadline: Deadline) -> Caption {
    let timer = deadline.countdown;
    model.words(|words| {
        let args = [
            ("node", words.node(timer.node)),
            ("span", time_until(model, deadline)),
            ("limit", words.span(caption::rounded(timer.limit))),
            ("setting", timer.timeout.setting().to_owned()),
        ];
        let key = format!("prompt.deadline.{}", deadline.expiry.name());
        let rule = || match timer.timeout {
            Timeout::BrokerSession => words.tell("prompt.session-rule", &args),
            timeout => words.tell(&format!("beat.wait.{}.why", timeout.name()), &args),
        };
        let why = records_at_stake(model)
            .or_else(|| crate::why::older_write(&model.session, words))
            .unwrap_or_else(rule);
        Caption { why, ..caption::from_key(words, &key, &args, &[timer.node]) }
    })
}

/// The sentence for acknowledged records of this scene that only one broker has.
pub(in crate::model) fn records_at_stake(model: &Model) -> Option<String> {
    if model.session.is_large() {
        return None;
    }
    let view = model.session.view();
    let rows = model.subject().partitions(&view);
    let mut counts =
        rows.filter_map(|row| account::single_copies(model.session.history().sim(), row.partition));
    let (holder, count) = counts.find(|(_, count)| *count > 0)?;
    Some(model.words(|words| {
        words.tell("outcome.single", &[("n", count.to_string()), ("node", words.node(holder))])
    }))
}

pub(in crate::model) fn result_caption(model: &Model, report: &Report) -> Caption {
    let gap = if model.lang == Lang::Chinese { "" } else { " " };
    let mut caption = plain(report.verdict.clone(), report.reason.clone());
    let key = if is_goal_open(model) { "prompt.missed" } else { "prompt.result" };
    caption.phrases.insert(0, Phrase { text: tr(model.lang, key) + gap, strong: true, node: None });
    caption
}

/// The result on the screen.
pub(in crate::model) fn report(model: &Model) -> Option<Rc<Report>> {
    matches!(prompt(model)?, Prompt::Result(_)).then(|| report_at_cursor(model))?
}

/// The result whose event the cursor is at.
pub(in crate::model) fn report_at_cursor(model: &Model) -> Option<Rc<Report>> {
    let start = results::start(model)?;
    let known = &mut results::aftermath(model)?.report;
    known.take_if(|(lang, subject, _)| (*lang, *subject) != (model.lang, model.subject()));
    let (.., report) =
        known.get_or_insert_with(|| (model.lang, model.subject(), Rc::new(report_since(model, start))));
    Some(Rc::clone(report))
}

fn report_since(model: &Model, start: Position) -> Report {
    let history = model.session.history();
    let mut report = model.words(|words| {
        if model.session.is_large() {
            return overview::report(words, &model.session);
        }
        Report::of(outcome::of_run(words, model.subject(), Run::new(history, start)), &[String::new()])
    });
    if let Some(syllabus) = model.profile().syllabus {
        report.restrict(model.lang, syllabus);
    }
    report
}

fn is_goal_open(model: &Model) -> bool {
    matches!(scope(model), Some(Scope::Challenge(_) | Scope::Task(_)))
}

/// The buttons of the prompt on the screen.
pub fn prompt_buttons(model: &Model) -> Vec<PromptButton> {
    let Some(prompt) = prompt(model) else { return Vec::new() };
    let button = |id: &str, args: &[(&str, String)], look, msg: Msg| {
        let label = t(model.lang, &format!("prompt.button.{id}"), args);
        PromptButton { id: id.to_owned(), label, look, msg }
    };
    let mut buttons = Vec::new();
    let is_missed = matches!(prompt, Prompt::Result(_)) && is_goal_open(model);
    if (is_missed || model.experiment.stops.is_revisited()) && last_choice(model).is_some() {
        buttons.push(button("last-stop", &[], "", ActMsg::LastStop.into()));
    }
    if let Prompt::Result(_) = prompt
        && let Some(send) = impaired_partition(model).and_then(|it| missing_record(model, it))
        && scope(model) == Some(Scope::Free)
    {
        buttons.push(button("send", &[], "", ActMsg::Do(vec![send]).into()));
    }
    let play = TimeMsg::Play.into();
    match prompt {
        Prompt::Wire(wire) => {
            let args = [("n", wire.packets.len().to_string())];
            if model.permissions().limits.is_none_or(|(rules, _)| !rules.forbids("drop")) {
                let lose = ActMsg::Do(wire.packets.iter().copied().map(Action::Drop).collect());
                buttons.push(button(&format!("lose-{}", wire.payload.name()), &args, "is-harm", lose.into()));
            }
            buttons.extend((!model.playback.is_playing()).then(|| button("let-arrive", &args, "", play)));
        }
        Prompt::Deadline(_) if model.presentation.is_on => {
            buttons.push(button("keep-waiting", &[], "", play))
        }
        Prompt::Deadline(deadline) => {
            buttons.push(button("wait", &[("span", time_until(model, deadline))], "primary", play));
        }
        Prompt::Turn(_) => buttons.push(button("keep-waiting", &[], "", play)),
        Prompt::UncleanElection(_) => {
            let skip = ActMsg::SkipUntil("note LeaderElected".to_owned());
            buttons.push(button("next-check", &[], "primary", skip.into()));
        }
        // A presentation has no playback bar, and so no other *Why?*.
        Prompt::Result(_) if model.shows_form() || (model.presentation.is_on && model.may_explain()) => {
            buttons.push(model.form_button())
        }
        Prompt::Result(_) => {}
    }
    buttons
}
