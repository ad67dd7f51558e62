//! Shows a chart, with a button over each part that leads somewhere, and as tables for screen readers.

use super::size::use_size;
use crate::platform::frame::Frames;
use crate::run::variant::bars::GrowingChart;
use crate::widgets::{markup, parent, text};
use kraftscope_core::sort::Order;
use kraftscope_core::time::Time;
use kraftscope_scenes::chart::{Chart, Entry, Part, Spot};
use kraftscope_scenes::{Picture, enlargement, svg};
use yew::prelude::*;

/// A wider stage enlarges the chart.
const USUAL_WIDTH: f64 = 1366.0;
/// On a narrower stage, a chart that is too tall scrolls instead of shrinking.
const MIN_SHRINKING_WIDTH: f64 = 700.0;
/// A slide is not enlarged beyond this width in its own units, because its labels would no longer fit.
const MIN_SLIDE_WIDTH: f64 = 900.0;
/// The least width and height of a button, in CSS pixels.
const MIN_TARGET: f64 = 24.0;
/// The scales that a slide tries, from the largest.
const SCALES: [f64; 10] = [1.4, 1.3, 1.2, 1.1, 1.0, 0.92, 0.85, 0.78, 0.72, 0.67];

/// Props of [`ChartView`].
#[derive(Clone, Debug, PartialEq, Properties)]
pub(crate) struct ChartProps {
    /// The chart.
    pub chart: GrowingChart,
    /// The time when the page was rendered.
    pub time: Time,
    /// The frame loop, whose clock makes the bars grow.
    pub frames: Frames,
    /// Whether it is on a projector, where its text may be larger than a caption.
    pub is_projected: bool,
    /// Receives the part that was clicked.
    pub on: Callback<Part>,
    /// The parts that can be clicked, in order, unless all can.
    #[prop_or_default]
    pub clickable: Option<Vec<Part>>,
}

/// The largest drawing of a chart that fits a room.
pub(crate) fn fitted(chart: &Chart, room: (f64, f64)) -> (Picture, Vec<Spot>) {
    fitted_up_to(chart, room, f64::INFINITY)
}

fn fitted_up_to(chart: &Chart, (width, height): (f64, f64), max_scale: f64) -> (Picture, Vec<Spot>) {
    let draw = |scale: f64| {
        let scale = scale.min(max_scale);
        let (picture, spots) = chart.draw(width / scale);
        (Picture { scale, ..picture }, spots)
    };
    let usual = (width / USUAL_WIDTH).max(1.0);
    if width < MIN_SHRINKING_WIDTH {
        return draw(1.0);
    }
    if !chart.is_slide {
        return draw(usual.min(width / 1000.0));
    }
    let scales =
        SCALES.into_iter().filter(|scale| *scale <= 1.0 || width / (scale * usual) >= MIN_SLIDE_WIDTH);
    let mut drawings = scales.map(|scale| draw(scale * usual));
    let fitting = drawings.find(|(picture, _)| picture.height * picture.scale <= height);
    fitting.unwrap_or_else(|| draw(SCALES[SCALES.len() - 1]))
}

/// The chart. A slide fills its parent, and any other chart takes the height that it needs.
#[component]
pub(crate) fn ChartView(props: &ChartProps) -> Html {
    let frame = use_node_ref();
    let size = use_size(&frame);
    // The clock of the latest frame, with the time of the render that it follows.
    let clock = use_state_eq(|| (props.time, props.time));
    let setter = clock.setter();
    use_effect_with((props.frames.clone(), props.time), move |(frames, rendered): &(Frames, Time)| {
        let rendered = *rendered;
        let guard = frames.subscribe(move |tick| setter.set((rendered, tick.time)));
        move || drop(guard)
    });
    let (rendered, latest) = *clock;
    let chart = props.chart.at(if rendered == props.time { latest } else { props.time });
    let mut parts = Vec::new();
    if size.0 > 0.0 {
        let max_scale = if props.is_projected { f64::INFINITY } else { enlargement(size.0) };
        let (picture, spots) = fitted_up_to(&chart, (size.0.floor(), size.1), max_scale);
        parts.push(html! { <div aria-hidden="true">{ markup("", &svg::document(&picture)) }</div> });
        parts.push(tables(&chart));
        let is_clickable =
            |spot: &Spot| props.clickable.as_ref().is_none_or(|all| all.binary_search(&spot.part).is_ok());
        parts.extend(
            spots.into_iter().filter(is_clickable).map(|spot| button(spot, picture.scale, &props.on)),
        );
    }
    html! { <div class="cmp-chart" data-testid="compare-chart" ref={frame}>{ parent("div", "cmp-drawing", parts) }</div> }
}

fn button(Spot { part, label, area }: Spot, scale: f64, on: &Callback<Part>) -> Html {
    let id = match part {
        Part::Name(bar) => format!("compare-bar-{bar}"),
        Part::Segment(bar, index) => format!("compare-bar-{bar}-{index}"),
        Part::Mark(bar, index) => format!("result-mark-{bar}-{index}"),
        Part::Entry(line, index) => format!("result-record-{line}-{index}"),
    };
    // A small part lies above its neighbours, which would otherwise cover it.
    let class = classes!("cmp-spot", (area.w <= area.h).then_some("is-marker"));
    let width = (area.w * scale).max(MIN_TARGET);
    let height = (area.h * scale).max(MIN_TARGET);
    let left = area.middle().x * scale - width / 2.0;
    let top = area.middle().y * scale - height / 2.0;
    let style = format!("left:{left:.0}px;top:{top:.0}px;width:{width:.0}px;height:{height:.0}px");
    let onclick = on.reform(move |_: MouseEvent| part);
    html! { <button {class} data-testid={id} title={label.clone()} aria-label={label} {style} {onclick} /> }
}

/// Everything that the picture says. A bar is a row of its segments and the actions between them, in order of time.
fn tables(chart: &Chart) -> Html {
    let row = |name: &str, cells: Vec<&String>| {
        html! { <tr><th scope="row">{ name }</th>{ for cells.into_iter().map(|cell| text("td", "", cell)) }</tr> }
    };
    let mut rows = Vec::new();
    let mut group = "";
    for bar in chart.bars.iter().filter(|bar| bar.progress.is_none()) {
        let mut cells = Vec::new();
        if let Some(header) = &bar.header {
            group = if header.title.is_empty() { group } else { &header.title };
            cells.extend(header.marks.iter().map(|(at, label)| (at.0, label)));
        }
        let mut start = 0;
        for segment in &bar.segments {
            cells.extend(segment.labels.first().map(|label| (start, label)));
            start += segment.span.0;
        }
        cells.extend((!bar.total.is_empty()).then_some((start, &bar.total)));
        cells.order_by(|(at, _)| *at);
        rows.push(row(
            format!("{group} {}", bar.name).trim(),
            cells.into_iter().map(|(_, label)| label).collect(),
        ));
    }
    for line in &chart.ledger {
        let entries = line.entries.iter().filter(|(entry, _)| *entry != Entry::Link);
        rows.push(row(&line.name, entries.map(|(_, text)| text).collect()));
    }
    let lines = [&chart.title, &chart.reason, &chart.heading, &chart.note].into_iter().chain(&chart.remarks);
    html! {
        <div class="hidden-words" data-testid="result-table">
            { for lines.filter(|line| !line.is_empty()).map(|line| text("p", "", line)) }
            <table>{ parent("tbody", "", rows) }</table>
            if let Some((names, rest)) = chart.table.split_first() {
                <table>
                    <thead><tr><td />{ for names.iter().skip(1).map(|name| html! { <th scope="col">{ name }</th> }) }</tr></thead>
                    <tbody>{ for rest.iter().map(|cells| row(&cells[0], cells[1..].iter().collect())) }</tbody>
                </table>
            }
        </div>
    }
}
