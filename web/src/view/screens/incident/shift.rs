//! The screen of a running shift: the clock, the alert and the conditions of health, around the dashboard and the
//! terminal.

use super::{dashboard, debrief, terminal};
use crate::activities::challenge::task::TaskMsg;
use crate::activities::open::Open;
use crate::address::{Page, Place};
use crate::i18n::{Lang, t, tr};
use crate::model::Model;
use crate::run::same::Same;
use crate::screens::incident::logbook::{MAX_SET_ASIDE, Progress};
use crate::screens::incident::units::{clock, minutes, quantity};
use crate::screens::incident::{Incident, IncidentMsg};
use crate::view::screens::Link;
use crate::widgets::{self, button, count, markup, note, parent, row, share, tagged, text};
use kraftscope_messages::incident::{Goal, Screen};
use yew::prelude::*;

/// The time left turns red below this many seconds.
const URGENT_SECONDS: u64 = 180;

/// The shift, or its debrief once it is over.
pub(crate) fn view(incident: &Incident, model: &Model, link: &Link) -> Html {
    let lang = incident.opened.1;
    let is_homework = model.homework_item().is_some();
    let (label, list) = if is_homework {
        ("homework", TaskMsg::List.into())
    } else {
        ("oncall.all", Place::Page(Page::Incidents).open())
    };
    let back = button("oncall-list", "quiet", format!("‹ {}", tr(lang, label)), link.on_click(list));
    match (&incident.screen, &incident.debrief) {
        (None, _) => widgets::busy(tr(lang, "oncall.loading")),
        (Some(Err(why)), _) => {
            let retry = button(
                "oncall-retry",
                "primary",
                tr(lang, "oncall.retry"),
                link.on_click(IncidentMsg::Retry),
            );
            let again =
                button("oncall-again", "", tr(lang, "oncall.again"), link.on_click(IncidentMsg::Again));
            widgets::failure(lang, "oncall-error", why, vec![retry, again, back])
        }
        (Some(Ok(screen)), Some(result)) => {
            debrief::debrief(incident, screen, result, is_homework, back, link)
        }
        (Some(Ok(screen)), None) => shift(incident, screen, back, link),
    }
}

fn shift(incident: &Incident, screen: &Same<Screen>, back: Html, link: &Link) -> Html {
    let lang = incident.opened.1;
    let desk = &incident.desk;
    let enlarge = |part| {
        let id = format!("oncall-enlarge-{part}");
        let onclick = link.on_click(IncidentMsg::Enlarge(part));
        widgets::toggle(
            &id,
            "small oc-enlarge",
            tr(lang, "oncall.enlarge"),
            desk.enlarged.as_deref() == Some(part),
            onclick,
        )
    };
    let met = screen.goals.iter().filter(|goal| goal.met).count();
    let left = minutes(screen.deadline.saturating_sub(screen.now));
    let spoken = t(
        lang,
        "oncall.spoken",
        &[("left", left), ("n", met.to_string()), ("of", screen.goals.len().to_string())],
    );
    html! {
        <div class="oc-shift" data-testid="oncall-shift" aria-busy={(!desk.pending.is_empty()).to_string()}>
            { bar(lang, screen, back, link) }
            <section class="oc-briefing" tabindex="0" aria-label={tr(lang, "oncall.situation")}>{ for briefing(incident, screen, link) }</section>
            <div class="oc-desk" data-large={desk.enlarged.clone()}>
                { dashboard::dashboard(lang, screen, desk, enlarge("dashboard"), link) }
                { terminal::terminal(lang, screen, desk, enlarge("terminal"), link) }
            </div>
            { widgets::message("status", "hidden-words", "oncall-spoken", spoken) }
            if desk.is_confirming { { confirmation(lang, link) } }
        </div>
    }
}

fn bar(lang: Lang, screen: &Screen, back: Html, link: &Link) -> Html {
    let left = screen.deadline.saturating_sub(screen.now);
    let reading = |key, id, value: String| {
        parent(
            "p",
            "oc-reading",
            vec![text("span", "note", tr(lang, key)), " ".into(), tagged("b", "", id, value.into())],
        )
    };
    let used = 100 - 100 * left / (screen.deadline - screen.alerted).max(1);
    let parts = vec![
        back,
        widgets::heading(screen.title.clone()),
        reading("oncall.now", "oncall-clock", clock(screen.now)),
        reading("oncall.left", "oncall-left", minutes(left)),
        row(vec![
            button(
                "oncall-wait",
                "",
                tr(lang, "oncall.wait"),
                link.on_click(IncidentMsg::Run("wait 1m".into())),
            ),
            button(
                "oncall-give-up",
                "quiet",
                tr(lang, "oncall.give-up"),
                link.on_click(IncidentMsg::Confirm(true)),
            ),
        ]),
        html! { <div class="oc-used" style={format!("width:{used}%")} /> },
    ];
    parent("div", if left < URGENT_SECONDS { "oc-bar is-urgent" } else { "oc-bar" }, parts)
}

fn confirmation(lang: Lang, link: &Link) -> Html {
    let close = link.on_click(IncidentMsg::Confirm(false));
    let yes = button(
        "oncall-give-up-yes",
        "primary",
        tr(lang, "oncall.give-up.yes"),
        link.on_click(IncidentMsg::Run("give-up".into())),
    );
    let buttons =
        row(vec![yes, button("oncall-give-up-no", "", tr(lang, "oncall.give-up.no"), close.clone())]);
    let body = [text("p", "", tr(lang, "oncall.give-up.what")), buttons].into_iter().collect();
    let keys = link.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            keys.now(IncidentMsg::Confirm(false));
        }
    };
    html! { <div {onkeydown}>{ widgets::dialog(lang, "oncall-confirm", tr(lang, "oncall.give-up"), close, body) }</div> }
}

fn briefing(incident: &Incident, screen: &Screen, link: &Link) -> Vec<Html> {
    let lang = incident.opened.1;
    let (headline, details) = screen.alert.trim().split_once('\n').unwrap_or((&screen.alert, ""));
    let caps = |words| text("h3", "caps", words);
    let when = caps(format!("{} · {}", tr(lang, "oncall.alert"), clock(screen.alerted)));
    let alert = [when, tagged("b", "", "", breakable(headline)), text("p", "", details)];
    let task = incident.task.as_ref().map(|task| {
        let words =
            tagged("div", "oc-prose", "", task.say.iter().map(|words| text("p", "", words)).collect());
        let parts = [
            caps(tr(lang, "task.caps")),
            text("b", "", &task.title),
            words,
            note(tr(lang, "oncall.hand-in-later")),
        ];
        tagged("div", "group", "task-words", parts.into_iter().collect())
    });
    let state = match screen.healthy_for {
        None => note(count(lang, "oncall.hold", screen.hold)),
        Some(seconds) => {
            text("p", "oc-holding", share(lang, "oncall.holding", seconds as usize, screen.hold as usize))
        }
    };
    let goals = parent("ul", "oc-goals", screen.goals.iter().map(|goal| condition(lang, goal)).collect());
    let stopped = screen
        .stopped
        .iter()
        .map(|name| text("p", "warning", t(lang, "oncall.stopped.now", &[("name", name.clone())])));
    vec![
        tagged("div", "oc-alert", "oncall-alert", alert.into_iter().collect()),
        other_attempts(incident, link),
        task.unwrap_or_default(),
        parent("div", "group", vec![caps(tr(lang, "oncall.goals")), goals, stopped.collect(), state]),
        parent(
            "div",
            "group",
            vec![caps(tr(lang, "oncall.situation")), markup("oc-prose", &screen.brief_html)],
        ),
    ]
}

/// The ways back to the unfinished attempts that a link or a backup has replaced.
pub(super) fn other_attempts(incident: &Incident, link: &Link) -> Html {
    let lang = incident.opened.1;
    let resume = |(index, progress): (usize, &Progress)| {
        let label = count(lang, "oncall.resume", progress.commands.len());
        button("oncall-resume", "small", label, link.on_click(IncidentMsg::Resume(index)))
    };
    let buttons: Vec<Html> = incident.logbook.unfinished().map(resume).collect();
    if buttons.is_empty() {
        return Html::default();
    }
    let limit =
        (buttons.len() >= MAX_SET_ASIDE).then(|| note(count(lang, "oncall.resume.full", MAX_SET_ASIDE)));
    parent("div", "group", vec![row(buttons), limit.unwrap_or_default()])
}

fn condition(lang: Lang, goal: &Goal) -> Html {
    let series = goal.series.as_deref().unwrap_or_default();
    let wanted = format!(
        "{series} {} {}",
        if goal.at_least { "≥" } else { "≤" },
        quantity(Some(goal.bound), &goal.unit)
    );
    let (class, key, sign) =
        if goal.met { ("is-met", "oncall.met", "✓") } else { ("is-unmet", "oncall.unmet", "✗") };
    let parts = [
        html! { <span class="oc-sign" role="img" aria-label={tr(lang, key)}>{ sign }</span> },
        parent("span", "oc-metric", vec![breakable(&goal.metric), text("small", "", wanted)]),
        text("b", "", quantity(goal.value, &goal.unit)),
    ];
    tagged("li", class, "oncall-goal", parts.into_iter().collect())
}

/// A long name that may wrap between its words.
fn breakable(name: &str) -> Html {
    let mut parts = Vec::new();
    let mut start = 0;
    let mut last = ' ';
    for (at, letter) in name.char_indices() {
        if last == '_' || (last.is_lowercase() && letter.is_uppercase()) {
            parts.extend([name[start..at].into(), html! { <wbr /> }]);
            start = at;
        }
        last = letter;
    }
    parts.into_iter().chain([name[start..].into()]).collect()
}
