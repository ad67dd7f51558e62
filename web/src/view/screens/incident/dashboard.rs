//! The dashboard of a shift: one chart per metric, in sections, with one crosshair for all.

use crate::i18n::{Lang, tr};
use crate::platform::dom;
use crate::run::same::Same;
use crate::screens::incident::IncidentMsg;
use crate::screens::incident::desk::Desk;
use crate::screens::incident::units::{clock, quantity, time_ticks, value_ticks};
use crate::view::screens::Link;
use crate::widgets::memo::memo;
use crate::widgets::{self, count, note, parent, text};
use kraftscope_messages::incident::{Chart, Screen};
use yew::prelude::*;

const SECTIONS: [&str; 6] = ["overview", "cluster", "traffic", "machines", "producers", "consumers"];
/// The overview shows the metrics of the alert and the goals, then these. They are the same for every incident, so they
/// give nothing away.
const VITAL_SIGNS: [&str; 6] = [
    "UnderReplicatedPartitions",
    "TotalTimeMs",
    "kafka_consumergroup_lag_sum",
    "BytesInPerSec",
    "record-error-rate",
    "ActiveBrokerCount",
];
/// The number of series colours in the style sheet. Further series reuse them with dashes.
const COLOURS: usize = 7;
/// A longer legend shows only this many of the highest series until it is expanded.
const SHORT_LEGEND: usize = 6;

/// The indexes of a section's charts.
pub(super) fn charts_of(screen: &Screen, section: &str) -> Vec<usize> {
    if section != SECTIONS[0] {
        return (0..screen.charts.len()).filter(|at| screen.charts[*at].section == section).collect();
    }
    let goals = screen.goals.iter().map(|goal| goal.metric.as_str());
    let mut all = Vec::new();
    for name in [screen.alert_metric.as_str()].into_iter().chain(goals).chain(VITAL_SIGNS) {
        let found = screen.charts.iter().position(|chart| chart.name == name);
        all.extend(found.filter(|at| !all.contains(at) && all.len() < VITAL_SIGNS.len()));
    }
    all
}

/// `extra` goes at the end of the toolbar.
pub(super) fn dashboard(lang: Lang, screen: &Same<Screen>, desk: &Desk, extra: Html, link: &Link) -> Html {
    let section = desk.section.as_deref().unwrap_or(SECTIONS[0]);
    let title = tr(lang, "oncall.dashboard");
    let tab = |name: &'static str| {
        let label = tr(lang, &format!("oncall.section.{name}"));
        widgets::toggle(
            &format!("oncall-section-{name}"),
            "small quiet",
            label,
            name == section,
            link.on_click(IncidentMsg::Section(name)),
        )
    };
    let tabs = SECTIONS.into_iter().filter(|name| !charts_of(screen, name).is_empty()).map(tab).collect();
    html! {
        <section class="oc-dashboard" aria-label={title.clone()}>
            { parent("div", "oc-toolbar", vec![text("h3", "caps", title), parent("div", "oc-choices", tabs), extra]) }
            <div class="oc-charts" id="oncall-charts" tabindex="0" role="group" aria-label={tr(lang, "oncall.charts")}>
                { for charts_of(screen, section).into_iter().map(|index| figure(lang, screen, index, desk, link)) }
                { note(tr(lang, "oncall.marks")) }
            </div>
        </section>
    }
}

fn figure(lang: Lang, screen: &Same<Screen>, index: usize, desk: &Desk, link: &Link) -> Html {
    let chart = &screen.charts[index];
    let last = screen.times.len().saturating_sub(1);
    let is_failing = screen.goals.iter().any(|goal| goal.metric == chart.name && !goal.met);
    let time = desk.sample.and_then(|sample| screen.times.get(sample).copied());
    let onpointermove = link.0.reform(move |event: PointerEvent| {
        IncidentMsg::Point(Some((dom::share_of_width(&event) * last as f64).round() as usize)).into()
    });
    html! {
        <figure class={classes!("oc-chart", is_failing.then_some("is-failing"))} data-testid={format!("chart-{}", chart.name)}>
            <figcaption title={format!("{}\n{}", chart.name, chart.source)}>
                { text("b", "", &chart.name) }{ text("span", "note", time.map(clock).unwrap_or_default()) }
            </figcaption>
            <div class="oc-plot" aria-hidden="true" {onpointermove} onpointerleave={link.on(IncidentMsg::Point(None).into())}>
                { memo(plot, PlotProps { lang, screen: screen.clone(), index }) }
                { for time.map(|time| label("oc-cursor", String::new(), "left", x_of(screen, time))) }
            </div>
            { legend(lang, chart, desk, link) }
        </figure>
    }
}

/// A time's position, in percent of the plot's width.
fn x_of(screen: &Screen, time: u64) -> f64 {
    let from = screen.times.first().copied().unwrap_or(0);
    let to = screen.times.last().copied().unwrap_or(0);
    100.0 * time.saturating_sub(from) as f64 / (to - from).max(1) as f64
}

/// The classes that colour a series. A broker has the same colour in every chart.
fn style(name: &str, index: usize) -> String {
    let number = name
        .strip_prefix("broker-")
        .and_then(|number| number.parse::<usize>().ok()?.checked_sub(1))
        .unwrap_or(index);
    format!("oc-series-{}{}", number % COLOURS, if number >= COLOURS { " is-dashed" } else { "" })
}

/// Text at a position on an axis.
fn label(class: &'static str, words: String, side: &str, percent: f64) -> Html {
    html! { <span {class} style={format!("{side}:{percent:.2}%")}>{ words }</span> }
}

#[derive(Clone, PartialEq)]
struct PlotProps {
    lang: Lang,
    screen: Same<Screen>,
    index: usize,
}

/// The lines and axes. Coordinates are percentages, so that the plot fits any width.
fn plot(props: &PlotProps) -> Html {
    let PlotProps { lang, screen, index } = props;
    let chart = &screen.charts[*index];
    let bounds = screen.goals.iter().filter(|goal| goal.metric == chart.name).map(|goal| goal.bound);
    let values = chart.series.iter().flat_map(|(_, values)| values.iter().flatten().copied());
    let ticks = value_ticks(values.chain(bounds.clone()).fold(0.0, f64::max), &chart.unit);
    let x = |time| x_of(screen, time);
    let y = |value: f64| 100.0 - 100.0 * value / ticks[ticks.len() - 1];
    let path = |class: String, d: String| html! { <path {class} {d} /> };
    let level = |class: &str, value| path(class.to_owned(), format!("M0 {:.2}H100", y(value)));
    let mark = |class: &str, time| path(class.to_owned(), format!("M{:.2} 0V100", x(time)));
    let line = |(at, (name, values)): (usize, &(String, Vec<Option<f64>>))| {
        // A gap in the data is a gap in the line. `h0` makes a single sample visible.
        let mut points = String::new();
        let mut pen = 'M';
        for (value, time) in values.iter().zip(&screen.times) {
            points.extend(value.map(|value| format!("{pen}{:.2} {:.2}h0", x(*time), y(value))));
            pen = if value.is_some() { 'L' } else { 'M' };
        }
        // A line that repeats earlier ones is thinner, so that they remain visible around it.
        let is_repeat = chart.series[..at].iter().any(|(_, other)| other == values);
        let is_repeated = chart.series[at + 1..].iter().any(|(_, other)| other == values);
        path(
            format!(
                "oc-line {}{}",
                style(name, at),
                if is_repeated && !is_repeat { " is-under" } else { "" }
            ),
            points,
        )
    };
    let mut shapes: Vec<Html> = ticks.iter().map(|tick| level("oc-grid", *tick)).collect();
    shapes.extend(
        screen
            .entries
            .iter()
            .filter(|entry| entry.acted)
            .map(|entry| mark("oc-decided", screen.alerted + entry.at)),
    );
    shapes.push(mark("oc-alerted", screen.alerted));
    shapes.extend(bounds.map(|bound| level("oc-bound", bound)));
    shapes.extend(chart.series.iter().enumerate().map(line));
    let mut parts =
        vec![html! { <svg viewBox="0 0 100 100" preserveAspectRatio="none">{ for shapes }</svg> }];
    let amount = |tick: f64| if tick == 0.0 { "0".to_owned() } else { quantity(Some(tick), &chart.unit) };
    parts.extend(ticks.iter().map(|tick| label("oc-y", amount(*tick), "top", y(*tick))));
    let times = screen.times.first().zip(screen.times.last()).map(|(from, to)| time_ticks(*from, *to));
    parts.extend(
        times.into_iter().flatten().map(|time| label("oc-x", clock(time)[..5].to_owned(), "left", x(time))),
    );
    parts.push(label("oc-flag", tr(*lang, "oncall.alert"), "left", x(screen.alerted)));
    parts.into_iter().collect()
}

/// The series, with their values at the crosshair or else now.
fn legend(lang: Lang, chart: &Chart, desk: &Desk, link: &Link) -> Html {
    let all = &chart.series;
    let is_expanded = desk.expanded.contains(&chart.name);
    let now = |at: usize| all[at].1.last().copied().flatten().unwrap_or(-1.0);
    let rank = |at: usize| (0..all.len()).filter(|other| (now(*other), at) > (now(at), *other)).count();
    let item = |at: usize| {
        let (name, values) = &all[at];
        let value = desk.sample.map_or(values.last(), |sample| values.get(sample)).copied().flatten();
        html! { <li><i class={style(name, at)} />{ text("span", "", name) }{ " " }{ text("b", "", quantity(value, &chart.unit)) }</li> }
    };
    let more = (all.len() > SHORT_LEGEND).then(|| {
        let label = if is_expanded {
            tr(lang, "oncall.legend.fewer")
        } else {
            count(lang, "oncall.legend.more", all.len() - SHORT_LEGEND)
        };
        let onclick = link.on_click(IncidentMsg::Expand(chart.name.clone()));
        html! {
            <li>
                <button class="link-like" aria-expanded={is_expanded.to_string()} {onclick}>{ label }</button>
            </li>
        }
    });
    parent(
        "ul",
        "oc-legend",
        (0..all.len()).filter(|at| is_expanded || rank(*at) < SHORT_LEGEND).map(item).chain(more).collect(),
    )
}
