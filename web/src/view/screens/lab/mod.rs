//! A lab's panel: its tabs above the editor.

mod editor;

use super::Link;
use crate::activities::challenge::task::TaskMsg;
use crate::activities::exercise::ExerciseMsg;
use crate::activities::open::Open;
use crate::address::{Page, Place};
use crate::i18n::{Lang, t, tr};
use crate::model::Model;
use crate::screens::lab::notebook::{Attempt, MAX_ATTEMPTS};
use crate::screens::lab::{Lab, LabMsg, LabTab, Point};
use crate::widgets::{self, button, count, markup, note, parent, row, section, share, tagged, text};
use editor::editor;
use kraftscope_messages::lab::{Brief, Counterexample, Input, Verdict};
use kraftscope_tutorials::labs::NAMES;
use yew::prelude::*;

const TABS: [(LabTab, &str); 5] = [
    (LabTab::Task, "task"),
    (LabTab::Verdict, "verdict"),
    (LabTab::Hints, "hints"),
    (LabTab::Attempts, "attempts"),
    (LabTab::Syntax, "syntax"),
];

/// The panel.
pub(crate) fn view(lab: &Lab, model: &Model, link: &Link) -> Html {
    let lang = lab.lang;
    let brief = match &lab.brief {
        None => return widgets::busy(tr(lang, "labs.loading")),
        Some(Ok(brief)) => brief,
        Some(Err(why)) => {
            let retry =
                button("labs-retry", "primary", tr(lang, "oncall.retry"), link.on_click(LabMsg::Retry));
            return widgets::failure(lang, "labs-error", why, vec![retry]);
        }
    };
    let label = |name: &str| tr(lang, &format!("lab.tab.{name}"));
    let tab_button = |(tab, name)| {
        widgets::toggle(
            &format!("lab-tab-{name}"),
            "quiet",
            label(name),
            tab == lab.panel.tab,
            link.on_click(LabMsg::Turn(tab)),
        )
    };
    let content = match lab.panel.tab {
        LabTab::Task => task(lang, brief),
        LabTab::Verdict => verdict(lab, brief, model, link),
        LabTab::Hints => hints(lab, brief, link),
        LabTab::Attempts => attempts(lab, brief, link),
        LabTab::Syntax => vec![prose(&brief.syntax_html), note(tr(lang, "lab.keys"))],
    };
    let back = link.on_click(Place::Page(Page::Labs).open());
    let keys = link.clone();
    let is_checking = lab.checking.is_some();
    let onkeydown = move |event: KeyboardEvent| {
        match event.key().as_str() {
            _ if event.default_prevented() => return,
            "Enter" if event.ctrl_key() || event.meta_key() => keys.now(LabMsg::Check),
            "Escape" if is_checking => keys.now(LabMsg::Cancel),
            _ => return,
        }
        event.prevent_default();
    };
    html! {
        <div class="lab" data-testid="lab" {onkeydown}>
            { parent("div", "lab-head", vec![widgets::sign_button("lab-list", "‹", tr(lang, "labs.all"), Some(back)), widgets::heading(brief.title.clone())]) }
            <div class="lab-tabs" role="group" aria-label={tr(lang, "lab.tabs")}>{ for TABS.map(tab_button) }</div>
            <div class="oc-scroll" id="lab-sheet" data-testid="lab-sheet" tabindex="0" role="group" aria-label={label(TABS[lab.panel.tab as usize].1)}>{ for content }</div>
            { parent("div", "lab-desk", vec![editor(lab, link), actions(lab, link)]) }
        </div>
    }
}

/// One button starts and cancels the search, so that it keeps the focus.
fn actions(lab: &Lab, link: &Link) -> Html {
    let lang = lab.lang;
    let is_checking = lab.checking.is_some();
    let (label, keys, msg) = if is_checking {
        ("lab.cancel", "Esc", LabMsg::Cancel)
    } else {
        ("lab.check", "Ctrl ↵", LabMsg::Check)
    };
    let status = if is_checking { Some("lab.searching") } else { lab.status };
    let look = if is_checking { "note lab-status is-busy" } else { "note lab-status" };
    html! {
        <div class="lab-actions">
            <button class={classes!("button", (!is_checking).then_some("primary"))} id="lab-check" data-testid="lab-check" aria-keyshortcuts="Control+Enter"
                onclick={link.on_click(msg)}>{ tr(lang, label) }<kbd aria-hidden="true">{ keys }</kbd></button>
            { widgets::message("status", look, "lab-status", status.map(|key| tr(lang, key)).unwrap_or_default()) }
            { button("lab-share", "quiet", tr(lang, "lab.share"), link.on_click(ExerciseMsg::Share(lab.rule.clone()))) }
        </div>
    }
}

fn prose(html: &str) -> Html {
    markup("oc-prose", html)
}

/// A name and its value, with each object of a list on its own line.
fn input(name: &str, about: &str, value: &str, fields: Html) -> Html {
    let term = parent("dt", "", vec![text("code", "", name), format!(" {about}").into()]);
    parent(
        "div",
        "",
        vec![term, parent("dd", "", vec![text("code", "", value.replace("}, {", "},\n {")), fields])],
    )
}

fn task(lang: Lang, brief: &Brief) -> Vec<Html> {
    let described = |Input { name, about, example, fields }: &Input| {
        let field = |(name, meaning): &(String, String)| {
            parent("li", "", vec![text("code", "", format!(".{name}")), format!(" {meaning}").into()])
        };
        let list = (!fields.is_empty()).then(|| parent("ul", "note", fields.iter().map(field).collect()));
        input(name, about, example, list.unwrap_or_default())
    };
    let inputs =
        tagged("dl", "lab-inputs is-described", "lab-inputs", brief.inputs.iter().map(described).collect());
    vec![prose(&brief.task_html), section("oc-section", tr(lang, "lab.inputs"), vec![inputs])]
}

fn verdict(lab: &Lab, brief: &Brief, model: &Model, link: &Link) -> Vec<Html> {
    let lang = lab.lang;
    let Some((rule, verdict)) = &lab.verdict else {
        return vec![text("p", "", tr(lang, "lab.verdict.none"))];
    };
    let code = |rule: &str| text("code", "lab-code", rule);
    let mut parts =
        Vec::from_iter((rule.trim() != lab.rule.trim()).then(|| note(tr(lang, "lab.verdict.outdated"))));
    parts.push(banner(lang, verdict, link));
    if let Some(found) = &verdict.counterexample {
        parts.extend(refutation(lang, rule, found, link));
    } else if verdict.passed {
        let own = (rule.trim() != brief.solution).then(|| [note(tr(lang, "lab.rule")), code(rule)]);
        let solution = [code(&brief.solution)]
            .into_iter()
            .chain(own.into_iter().flatten())
            .chain([prose(&brief.explanation_html)]);
        let (label, msg) = match NAMES.iter().skip_while(|name| **name != lab.name).nth(1) {
            _ if model.homework_item().is_some() => (tr(lang, "homework.back"), TaskMsg::List.into()),
            Some(next) => {
                let title = tr(lang, &format!("lab.title.{next}"));
                (t(lang, "lab.next", &[("title", title)]), Place::Lab((*next).to_owned(), None).open())
            }
            None => (tr(lang, "labs.all"), Place::Page(Page::Labs).open()),
        };
        parts.push(button("lab-next", "primary lab-next", label, link.on_click(msg)));
        parts.push(section("oc-section", tr(lang, "lab.solution"), solution.collect()));
    } else {
        parts.push(code(rule));
    }
    parts
}

fn banner(lang: Lang, verdict: &Verdict, link: &Link) -> Html {
    let points = [(Point::Start, "start"), (Point::Call, "call"), (Point::Damage, "damage")];
    let moments = verdict.counterexample.as_ref().map(|found| {
        let shown = points.into_iter().filter(|(point, _)| *point != Point::Call || found.call.is_some());
        let one = |(point, name)| {
            let label = tr(lang, &format!("lab.moment.{name}"));
            button(&format!("lab-{name}"), "", label, link.on_click(LabMsg::Show(point)))
        };
        let label = tr(lang, "lab.moments");
        html! { <div class="lab-moments" role="group" aria-label={label}>{ for shown.map(one) }</div> }
    });
    html! {
        <div class="oc-verdict" data-testid="lab-verdict" data-outcome={if verdict.passed { "solved" } else { "refuted" }}>
            <h3 id="lab-outcome" data-testid="lab-outcome" tabindex="-1" aria-describedby="lab-summary">
                { tr(lang, if verdict.passed { "lab.passed.title" } else { "lab.refuted.title" }) }
            </h3>
            <p id="lab-summary" data-testid="lab-summary">{ &verdict.summary }</p>
            { for moments }
        </div>
    }
}

fn refutation(lang: Lang, rule: &str, found: &Counterexample, link: &Link) -> Vec<Html> {
    let call = found.call.as_ref().map(|call| {
        let inputs = call.inputs.iter().map(|(name, value)| input(name, "", value, Html::default()));
        let answer = parent(
            "span",
            "",
            vec![
                format!("{} ", tr(lang, "lab.answer")).into(),
                tagged("b", "", "lab-answer", call.answer.clone().into()),
            ],
        );
        let parts = vec![
            text("p", "", &call.heading),
            tagged("dl", "lab-inputs", "lab-call-inputs", inputs.collect()),
            parent("p", "lab-answer", vec![text("code", "", rule), answer]),
        ];
        section("oc-section", tr(lang, "lab.moment.call"), parts)
    });
    let mistake = found.mistake.as_ref().map(|(title, html)| {
        let parts = [text("p", "caps", tr(lang, "lab.mistake")), text("h3", "", title), prose(html)];
        tagged("section", "lab-mistake", "lab-mistake", parts.into_iter().collect())
    });
    let explore =
        button("lab-explore", "small", tr(lang, "lab.explore"), link.on_click(ExerciseMsg::Explore));
    call.into_iter().chain(mistake).chain([row(vec![explore])]).collect()
}

fn hints(lab: &Lab, brief: &Brief, link: &Link) -> Vec<Html> {
    let lang = lab.lang;
    let shown = lab.notebook.hints;
    let all = brief.hints_html.len();
    let hint = |(number, html): (usize, &String)| {
        html! {
            <div class="oc-step" id={format!("lab-hint-{number}")} data-testid="lab-hint" tabindex="-1">
                { text("h3", "caps", share(lang, "lab.hint", number, all)) }{ prose(html) }
            </div>
        }
    };
    let intro = (shown == 0).then(|| text("p", "", tr(lang, "lab.hints.what")));
    let more = (shown < all).then(|| {
        row(vec![button(
            "lab-more-hints",
            "",
            share(lang, "lab.hint.show", shown + 1, all),
            link.on_click(LabMsg::Hint),
        )])
    });
    intro.into_iter().chain((1..).zip(brief.hints_html.iter().take(shown)).map(hint)).chain(more).collect()
}

fn attempts(lab: &Lab, brief: &Brief, link: &Link) -> Vec<Html> {
    let lang = lab.lang;
    let all = &lab.notebook.attempts;
    let attempt = |Attempt { rule, passed }: &Attempt| {
        let result = passed.map_or("unchecked", |passed| if passed { "passed" } else { "refuted" });
        html! {
            <li><button class="lab-attempt" data-testid="lab-attempt" data-result={result} onclick={link.on_click(LabMsg::Use(rule.clone()))}>
                { text("code", "", rule) }{ text("span", "", tr(lang, &format!("lab.{result}"))) }
            </button></li>
        }
    };
    let intro =
        text("p", "", tr(lang, if all.is_empty() { "lab.attempts.none" } else { "lab.attempts.what" }));
    let reset =
        button("lab-reset", "small", tr(lang, "lab.reset"), link.on_click(LabMsg::Use(brief.start.clone())));
    let limit = (all.len() >= MAX_ATTEMPTS).then(|| note(count(lang, "lab.attempts.full", MAX_ATTEMPTS)));
    let list = parent("ol", "", all.iter().rev().map(attempt).collect());
    vec![parent("div", "oc-section", vec![intro, limit.unwrap_or_default(), list]), row(vec![reset])]
}
