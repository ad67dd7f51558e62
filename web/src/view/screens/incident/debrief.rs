//! The debrief: the outcome beside the earlier attempt, the cause, each decision with what followed it, and ways to try
//! again.

use crate::address::Place;
use crate::i18n::{Lang, t, tr};
use crate::links;
use crate::screens::incident::logbook::Summary;
use crate::screens::incident::units::{clock, duration};
use crate::screens::incident::{Incident, IncidentMsg, caption};
use crate::view::screens::Link;
use crate::view::screens::homework::hand_in_form;
use crate::widgets::{self, button, markup, note, parent, row, tagged, text};
use kraftscope_messages::incident::{
    Chapter, Damage, Debrief, HARMS, IncidentResult, Moment, Period, Screen, TopicDamage,
};
use kraftscope_tutorials::incidents::INCIDENTS;
use yew::prelude::*;

/// The dashboard's sampling interval, which is the step of the branch slider.
const STEP_SECONDS: u64 = 10;

/// `back` is the button that leads to the list of the homework or of the incidents.
pub(super) fn debrief(
    incident: &Incident,
    screen: &Screen,
    result: &Debrief,
    is_homework: bool,
    back: Html,
    link: &Link,
) -> Html {
    let lang = incident.opened.1;
    let is_explained = incident.is_explained(result, is_homework);
    let mut story = if is_explained {
        story(incident, &result.story, link)
    } else {
        vec![(false, note(tr(lang, "oncall.withheld")))]
    };
    let mut parts = vec![verdict(lang, &screen.title, result)];
    parts.extend(
        incident.logbook.earlier.iter().map(|earlier| comparison(lang, earlier, &Summary::of(result))),
    );
    if let Some(task) = &incident.task {
        parts.push(hand_in_form(
            lang,
            task,
            &incident.logbook.form,
            incident.desk.has_answer_link.then(|| incident.answer_link()).flatten().as_deref(),
            link,
        ));
    } else if is_homework {
        let look = if result.outcome == IncidentResult::Solved { "primary" } else { "" };
        parts.push(row(vec![button(
            "oncall-homework",
            look,
            tr(lang, "homework.back"),
            link.on_click(crate::activities::challenge::task::TaskMsg::List),
        )]));
    }
    parts.extend(story.drain(..story.len().min(1)).map(|(_, cause)| cause));
    parts.push(decisions(incident, result, link));
    let (reading, lessons): (Vec<_>, Vec<_>) = story.into_iter().partition(|(has_links, _)| *has_links);
    parts.extend(lessons.into_iter().map(|(_, section)| section));
    parts
        .extend(is_explained.then(|| section(tr(lang, "oncall.solution"), vec![commands(&result.solution)])));
    parts.push(super::shift::other_attempts(incident, link));
    parts.push(branching(incident, screen.alerted, result.elapsed, link));
    parts.extend(reading.into_iter().map(|(_, section)| section));
    let mut footer =
        vec![back, button("oncall-again", "", tr(lang, "oncall.again"), link.on_click(IncidentMsg::Again))];
    if incident.task.is_none() && !is_homework {
        let href = links::shared_link(
            &Place::Incident(incident.name.clone(), Some(incident.progress().seed)).to_string(),
        );
        parts.push(html! { <a {href} data-testid="oncall-link">{ tr(lang, "oncall.link") }</a> });
        let next = INCIDENTS.iter().skip_while(|name| **name != incident.name).nth(1);
        footer.extend(next.map(|name| {
            button(
                "oncall-next",
                "primary",
                tr(lang, "oncall.next"),
                link.on_click(IncidentMsg::Open((*name).into())),
            )
        }));
    }
    tagged(
        "div",
        "oc-debrief",
        "oncall-debrief",
        [parent("div", "oc-scroll", parts), parent("div", "oc-footer", footer)].into_iter().collect(),
    )
}

fn section(title: String, children: Vec<Html>) -> Html {
    widgets::section("oc-section", title, children)
}

/// Command lines that wrap between their words, and not within an option.
fn commands(lines: &[String]) -> Html {
    let line = |line: &String| {
        parent(
            "code",
            "",
            line.split(' ').flat_map(|word| [" ".into(), text("span", "", word)]).skip(1).collect(),
        )
    };
    parent("div", "oc-commands", lines.iter().map(line).collect())
}

/// Each kind of damage with its name in text keys, its amount, and the amount as text.
fn amounts(lang: Lang, damage: &Damage) -> Vec<(&'static str, u64, String)> {
    let times = [("down", damage.down), ("degraded", damage.degraded)]
        .map(|(kind, it)| (kind, it, duration(lang, it)));
    times
        .into_iter()
        .chain(HARMS.into_iter().zip(damage.records).map(|(kind, it)| (kind, it, it.to_string())))
        .collect()
}

fn label(lang: Lang, kind: &str) -> String {
    tr(lang, &format!("oncall.damage.{kind}"))
}

fn topic_line(lang: Lang, key: &str, TopicDamage { harm, topic, records, limit }: &TopicDamage) -> String {
    let allowed = limit.unwrap_or(0).to_string();
    t(
        lang,
        key,
        &[
            ("harm", label(lang, HARMS[*harm])),
            ("topic", topic.clone()),
            ("n", records.to_string()),
            ("allowed", allowed),
        ],
    )
}

fn verdict(lang: Lang, title: &str, result: &Debrief) -> Html {
    let outcome = Summary::of(result).result;
    let figure = |(kind, amount, words)| {
        html! {
            <div class={(amount > 0 && kind != "degraded").then_some("is-bad")} title={label(lang, &format!("{kind}.what"))}>
                { text("dt", "", label(lang, kind)) }{ text("dd", "", words) }
            </div>
        }
    };
    let exceeded = result.exceeded.iter().map(|it| topic_line(lang, "oncall.exceeded", it));
    let weakened = result
        .weakened
        .iter()
        .map(|(of, setting)| t(lang, "oncall.weakened", &[("of", of.clone()), ("setting", setting.clone())]));
    let stopped = result.stopped.iter().map(|name| t(lang, "oncall.stopped", &[("name", name.clone())]));
    html! {
        <section class="oc-verdict" data-testid="oncall-outcome" data-outcome={outcome}>
            { text("p", "caps", format!("{} · {title}", tr(lang, "oncall.debrief"))) }
            { widgets::heading(tr(lang, &format!("oncall.result.{outcome}"))) }
            { text("p", "", t(lang, &format!("oncall.outcome.{outcome}"), &[("time", duration(lang, result.elapsed))])) }
            { parent("dl", "oc-damage", amounts(lang, &result.damage).into_iter().map(figure).collect()) }
            { text("p", "note", tr(lang, "oncall.damage.since")) }
            { for exceeded.chain(weakened).chain(stopped).map(|line| text("p", "error", line)) }
        </section>
    }
}

/// This attempt beside the one before it. The better value of each row is marked.
fn comparison(lang: Lang, earlier: &Summary, now: &Summary) -> Html {
    let line = |name: String, cells: [Html; 2]| html! { <tr><th scope="row">{ name }</th>{ for cells }</tr> };
    let pair = |name, (before, before_words): (u64, String), (after, after_words): (u64, String)| {
        let cell = |is_better, words| text("td", if is_better { "is-better" } else { "" }, words);
        line(name, [cell(before < after, before_words), cell(after < before, after_words)])
    };
    let both = [earlier, now];
    let [before, after] = both.map(|it| (it.elapsed, duration(lang, it.elapsed)));
    let mut rows = vec![
        line(
            tr(lang, "oncall.compare.result"),
            both.map(|it| text("td", "", tr(lang, &format!("oncall.result.{}", it.result)))),
        ),
        pair(tr(lang, "oncall.compare.time"), before, after),
    ];
    for ((kind, before, before_words), (_, after, after_words)) in
        amounts(lang, &earlier.damage).into_iter().zip(amounts(lang, &now.damage))
    {
        rows.extend(
            (before + after > 0)
                .then(|| pair(label(lang, kind), (before, before_words), (after, after_words))),
        );
    }
    rows.push(line(
        tr(lang, "oncall.decisions"),
        both.map(|it| parent("td", "", it.decisions.iter().map(|line| text("code", "", line)).collect())),
    ));
    let head = ["earlier", "now"].map(|name| text("th", "", tr(lang, &format!("oncall.compare.{name}"))));
    let head = parent("tr", "", [text("td", "", "")].into_iter().chain(head).collect());
    tagged(
        "table",
        "oc-compare",
        "oncall-compare",
        [parent("thead", "", vec![head]), parent("tbody", "", rows)].into_iter().collect(),
    )
}

fn moment_button(incident: &Incident, moment: &Moment, caption: String, link: &Link) -> Html {
    let is_shown = incident.desk.shows(moment);
    html! {
        <button class="button small oc-moment" data-testid="oncall-moment" aria-current={is_shown.then_some("true")}
            onclick={link.on_click(IncidentMsg::Show(moment.clone(), caption))}>{ t(incident.opened.1, "oncall.moment", &[("time", moment.clock.clone())]) }</button>
    }
}

/// The chapters under their headings, and whether each section has links.
fn story(incident: &Incident, chapters: &[Chapter], link: &Link) -> Vec<(bool, Html)> {
    let lang = incident.opened.1;
    let mut has_hinted = false;
    let chapter = |chapter: &Chapter| {
        let prose = if chapter.html.is_empty() { Html::default() } else { markup("oc-prose", &chapter.html) };
        let links = chapter.links.iter().map(|(title, href)| {
            html! { <a href={href.clone()} target="_blank" rel="noopener noreferrer">{ title }</a> }
        });
        let words = match &chapter.moment {
            Some(moment) => {
                parent("div", "oc-step", vec![moment_button(incident, moment, caption(chapter), link), prose])
            }
            None => prose,
        };
        [words].into_iter().chain(links).collect::<Html>()
    };
    let one = |group: &[Chapter]| {
        let mut parts: Vec<Html> = group.iter().map(chapter).collect();
        if group.iter().any(|it| it.moment.is_some()) && !std::mem::replace(&mut has_hinted, true) {
            parts.push(note(tr(lang, "oncall.beats")));
        }
        let title = group[0].heading.clone().unwrap_or_else(|| tr(lang, "oncall.debrief"));
        (group.iter().any(|it| !it.links.is_empty()), section(title, parts))
    };
    chapters.chunk_by(|_, next| next.heading.is_none()).map(one).collect()
}

/// The damage of one period, and what it affected.
fn period(lang: Lang, key: &str, period: &Period) -> Html {
    let times = amounts(lang, &period.damage)
        .into_iter()
        .take(2)
        .map(|(kind, _, words)| format!("{} {words}", label(lang, kind)));
    let down = period.down.iter().map(|(name, seconds)| {
        text(
            "li",
            "",
            t(lang, "oncall.breakdown.down", &[("name", name.clone()), ("time", duration(lang, *seconds))]),
        )
    });
    let topics = period.topics.iter().map(|it| match it.limit {
        Some(_) => text("li", "error", topic_line(lang, "oncall.breakdown.records.exceeded", it)),
        None => text("li", "", topic_line(lang, "oncall.breakdown.records", it)),
    });
    let total = note(t(lang, key, &[("damage", times.collect::<Vec<_>>().join(" · "))]));
    parent("div", "", vec![total, parent("ul", "note bullets", down.chain(topics).collect())])
}

fn decisions(incident: &Incident, result: &Debrief, link: &Link) -> Html {
    let lang = incident.opened.1;
    let steps = result.decisions.iter().map(|it| {
        let branch = button(
            "oncall-branch-decision",
            "small",
            tr(lang, "oncall.branch.decision"),
            link.on_click(IncidentMsg::Branch(it.at)),
        );
        let buttons = row(vec![moment_button(incident, &it.moment, String::new(), link), branch]);
        let parts =
            [buttons, commands(std::slice::from_ref(&it.command)), period(lang, "oncall.after", &it.after)];
        tagged("li", "oc-step", "oncall-decision", parts.into_iter().collect())
    });
    let before = if result.decisions.is_empty() {
        note(tr(lang, "oncall.no-decision"))
    } else {
        period(lang, "oncall.before", &result.before_first)
    };
    section(tr(lang, "oncall.decisions"), vec![before, parent("ol", "", steps.collect())])
}

/// A slider over the shift, and the button that resumes from there.
fn branching(incident: &Incident, alerted: u64, elapsed: u64, link: &Link) -> Html {
    let lang = incident.opened.1;
    let seconds = incident.desk.branch_seconds;
    let last = elapsed.saturating_sub(1) / STEP_SECONDS * STEP_SECONDS;
    let time = clock(alerted + seconds);
    let slider = html! {
        <div>
            <input type="range" data-testid="oncall-branch-time" min="0" max={last.to_string()} step={STEP_SECONDS.to_string()} value={seconds.to_string()}
                aria-label={tr(lang, "oncall.branch.time")} aria-valuetext={time.clone()} oninput={link.on_input(|text| IncidentMsg::Aim(text.parse().unwrap_or(0)))} />
            { parent("div", "oc-ends note", vec![text("span", "", format!("{} {}", tr(lang, "oncall.alert"), clock(alerted))), text("span", "", clock(alerted + last))]) }
        </div>
    };
    let start = button(
        "oncall-branch",
        "",
        t(lang, "oncall.branch.from", &[("time", time)]),
        link.on_click(IncidentMsg::Branch(seconds)),
    );
    section(tr(lang, "oncall.branch"), vec![note(tr(lang, "oncall.branch.what")), slider, row(vec![start])])
}
