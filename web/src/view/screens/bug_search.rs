//! The counterexample search: the query on the left, then the button, and the result on the right.

use super::Link;
use crate::i18n::{Lang, has, t, tr};
use crate::model::mode::releases as releases_of;
use crate::screens::bug_search::{BugSearch, BugSearchMsg, SearchStatus};
use crate::widgets::grouped;
use crate::widgets::memo::memo;
use kraftscope_core::config::Acks;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use kraftscope_core::switches::SWITCHES;
use kraftscope_messages::bug_search::{FAULTS, Finding, SearchProgress, ShrinkProgress};
use yew::prelude::*;

/// The values offered for min.insync.replicas.
const MIN_ISR: [u32; 3] = [1, 2, 3];

#[derive(Clone, Debug, PartialEq)]
struct BugSearchProps {
    lang: Lang,
    search: BugSearch,
    send: Link,
}

/// The tab.
pub(crate) fn view(search: &BugSearch, lang: Lang, link: &Link) -> Html {
    memo(search_panel, BugSearchProps { lang, search: search.clone(), send: link.clone() })
}

fn search_panel(props: &BugSearchProps) -> Html {
    let BugSearchProps { lang, search, send } = props;
    html! {
        <div class="hu" data-testid="bug-search" data-stage={status_name(&search.status)}>
            <div class="hu-ask">
                <div class="hu-line">{ question(*lang, search, send) }</div>
                <div class="hu-line hu-faults" role="group" aria-label={tr(*lang, "bug-search.faults")}>
                    { faults(*lang, search, send) }
                </div>
            </div>
            <div class="hu-answer" role="status">{ answer(*lang, search, send) }</div>
        </div>
    }
}

const fn status_name(status: &SearchStatus) -> &'static str {
    match status {
        SearchStatus::Idle => "idle",
        SearchStatus::Starting => "starting",
        SearchStatus::Searching(_) => "searching",
        SearchStatus::Shrinking(_) => "shrinking",
        SearchStatus::Found(_) => "found",
        SearchStatus::Stopped(_) => "stopped",
        SearchStatus::Failed(_) => "failed",
    }
}

fn select(id: &str, label: String, disabled: bool, onchange: Callback<Event>, options: Html) -> Html {
    html! {
        <label class="hu-field"><span>{ label }</span>
            <select class="field" data-testid={format!("bug-search-{id}")} {disabled} {onchange}>{ options }</select>
        </label>
    }
}

fn question(lang: Lang, search: &BugSearch, send: &Link) -> Html {
    let query = &search.query;
    let busy = search.is_running();
    let modes = Mode::ALL
        .map(|mode| option(mode.name(), tr(lang, &format!("mode.{}", mode.name())), mode == query.mode));
    let on_mode = send.on_change(|name| BugSearchMsg::Mode(Mode::parse(&name).unwrap_or_default()));
    let releases = releases_of(query.mode)
        .into_iter()
        .map(|release| option(release.name(), release.name().to_owned(), release == query.release));
    let acks = [("all", Acks::All), ("1", Acks::One), ("0", Acks::Zero)];
    let min_isr = MIN_ISR.map(|n| option(&n.to_string(), n.to_string(), n == query.min_isr));
    let unclean = ["false", "true"].map(|on| option(on, on.to_owned(), (on == "true") == query.unclean));
    let switches = SWITCHES.iter().map(|switch| {
        let chosen = query.switch.as_ref().is_some_and(|(name, _)| name == switch.name);
        option(switch.name, format!("{} ({})", switch.name, switch.source), chosen)
    });
    let none = option("", tr(lang, "bug-search.switch.none"), query.switch.is_none());
    let on_release = send.on_change(|name| BugSearchMsg::Release(Release::parse(&name).unwrap_or_default()));
    let on_acks = send.on_change(move |name| {
        BugSearchMsg::Acks(acks.iter().find(|(known, _)| *known == name).map_or(Acks::All, |(_, acks)| *acks))
    });
    let on_min_isr = send.on_change(|n| BugSearchMsg::MinIsr(n.parse().unwrap_or(1)));
    let on_unclean = send.on_change(|on| BugSearchMsg::Unclean(on == "true"));
    html! {
        <>
            { select("mode", tr(lang, "mode"), busy, on_mode, modes.into_iter().collect()) }
            { select("release", tr(lang, "header.release"), busy, on_release, releases.collect()) }
            { select("acks", "acks".to_owned(), busy, on_acks, acks.map(|(name, value)| {
                option(name, name.to_owned(), value == query.acks)
            }).into_iter().collect()) }
            { select("min-isr", "min.insync.replicas".to_owned(), busy, on_min_isr, min_isr.into_iter().collect()) }
            { select("unclean", "unclean.leader.election.enable".to_owned(), busy, on_unclean, unclean.into_iter().collect()) }
            { select("switch", tr(lang, "bug-search.switch"), busy, send.on_change(BugSearchMsg::Switch), [none].into_iter().chain(switches).collect()) }
        </>
    }
}

fn option(value: &str, text: String, selected: bool) -> Html {
    html! { <option key={value.to_owned()} value={value.to_owned()} {selected}>{ text }</option> }
}

fn faults(lang: Lang, search: &BugSearch, send: &Link) -> Html {
    let disabled = search.is_running();
    let chip = |name: &'static str| {
        let pressed = search.query.faults.iter().any(|known| known == name);
        html! {
            <button key={name} class="button chip" data-testid={format!("bug-search-fault-{name}")} {disabled}
                aria-pressed={pressed.to_string()} title={tr(lang, &format!("fault.{name}.what"))}
                onclick={send.on_click(BugSearchMsg::Fault(name))}>{ tr(lang, &format!("fault.{name}")) }</button>
        }
    };
    html! {
        <>
            <button class="button" data-testid="bug-search-faults-all" {disabled} onclick={send.on_click(BugSearchMsg::Faults(true))}>
                { tr(lang, "bug-search.faults.all") }</button>
            <button class="button" data-testid="bug-search-faults-none" {disabled} onclick={send.on_click(BugSearchMsg::Faults(false))}>
                { tr(lang, "bug-search.faults.none") }</button>
            { for FAULTS.iter().copied().map(chip) }
        </>
    }
}

fn answer(lang: Lang, search: &BugSearch, send: &Link) -> Html {
    let button = if search.is_running() {
        html! {
            <button class="button" data-testid="bug-search-stop" onclick={send.on_click(BugSearchMsg::Stop)}>{ tr(lang, "bug-search.stop") }</button>
        }
    } else {
        html! {
            <button class="button primary" data-testid="bug-search-start" onclick={send.on_click(BugSearchMsg::Start)}>
                { tr(lang, if search.query.seed > 1 { "bug-search.again" } else { "bug-search.start" }) }</button>
        }
    };
    html! { <>{ button }<div class="hu-words" data-testid="bug-search-words">{ words(lang, &search.status, send) }</div></> }
}

fn words(lang: Lang, status: &SearchStatus, send: &Link) -> Html {
    let paragraph = |key: &str, args: &[(&str, String)]| html! { <p>{ t(lang, key, args) }</p> };
    match status {
        SearchStatus::Idle => paragraph("bug-search.idle", &[]),
        SearchStatus::Starting => paragraph("bug-search.starting", &[]),
        SearchStatus::Searching(SearchProgress { seeds, events, rate }) => {
            let rate = format!("{:.2}", rate / 1e6);
            let args = [("seeds", grouped(*seeds)), ("events", grouped(*events)), ("rate", rate)];
            html! { <>{ paragraph("bug-search.searching", &args) }<progress class="hu-bar" aria-label={tr(lang, "dock.bug-search")} /></> }
        }
        SearchStatus::Shrinking(ShrinkProgress { rule, left, tried }) => paragraph(
            "bug-search.shrinking",
            &[
                ("rule", format!("{rule} {}", invariant_text(lang, rule, "name"))),
                ("left", left.to_string()),
                ("tried", tried.to_string()),
            ],
        ),
        SearchStatus::Found(finding) => found(lang, finding, send),
        SearchStatus::Stopped(SearchProgress { seeds, events, .. }) => {
            paragraph("bug-search.stopped", &[("seeds", grouped(*seeds)), ("events", grouped(*events))])
        }
        SearchStatus::Failed(why) => paragraph("bug-search.failed", &[("what", why.clone())]),
    }
}

fn found(lang: Lang, finding: &Finding, send: &Link) -> Html {
    let headline = if finding.excuse.is_some() { "bug-search.found.loss" } else { "bug-search.found" };
    let args = [
        ("rule", finding.rule.clone()),
        ("name", invariant_text(lang, &finding.rule, "name")),
        ("seeds", grouped(finding.seeds)),
        ("steps", finding.steps.to_string()),
        ("event", finding.event.to_string()),
    ];
    html! {
        <>
            <p><strong>{ t(lang, headline, &args) }</strong></p>
            <p data-testid="bug-search-statement">{ invariant_text(lang, &finding.rule, "statement") }</p>
            { for finding.excuse.iter().map(|why| html! {
                <p data-testid="bug-search-excuse">{ tr(lang, &format!("bug-search.excuse.{why}")) }</p>
            }) }
            <p class="note">{ t(lang, "bug-search.found.how", &args) }{ " " }
                <button class="ck-link" data-testid="bug-search-open" onclick={send.on_click(BugSearchMsg::Open)}>{ tr(lang, "bug-search.open") }</button>
            </p>
        </>
    }
}

/// The name or statement of an invariant, or of a liveness goal that a healed cluster must reach.
fn invariant_text(lang: Lang, rule: &str, what: &str) -> String {
    let key = format!("check.{rule}.{what}");
    if has(lang, &key) { tr(lang, &key) } else { tr(lang, &format!("goal.{rule}.{what}")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_fault_has_a_label_in_every_language() {
        let keys = FAULTS.iter().flat_map(|fault| [format!("fault.{fault}"), format!("fault.{fault}.what")]);
        let missing: Vec<String> = keys.filter(|key| !Lang::ALL.iter().all(|lang| has(*lang, key))).collect();
        assert_eq!(missing, Vec::<String>::new());
    }
}
