//! SVG charts of the measurements, readable in light and dark themes.

use super::known::ExperimentResult;
use super::scale::Point;
use crate::compare::show;
use kraftscope_core::compare::Unit;
use kraftscope_core::mode::Mode;

const STYLE: &str = "\
text { fill: #24292f } .soft { fill: #59636e } .grid { stroke: #d0d7de } .known { fill: #8c959f; fill-opacity: .28 }
.zookeeper { color: #bc4c00; fill: #bc4c00 } .kraft { color: #0969da; fill: #0969da } .kafkaraft { color: #8250df; fill: #8250df }
@media (prefers-color-scheme: dark) { text { fill: #e6edf3 } .soft { fill: #9198a1 } .grid { stroke: #3d444d }
.zookeeper { color: #f0883e; fill: #f0883e } .kraft { color: #58a6ff; fill: #58a6ff } .kafkaraft { color: #bc8cff; fill: #bc8cff } }
.line { fill: none; stroke: currentColor; stroke-width: 2 }
";

/// An SVG under construction. Each mode's colour comes from the CSS class of the same name.
struct Svg(String);

impl Svg {
    /// Starts an SVG. `label` is its description for screen readers.
    fn new(width: f64, height: f64, label: &str) -> Svg {
        Svg(format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" \
             font-family=\"system-ui, sans-serif\" font-size=\"12\" role=\"img\" aria-label=\"{label}\">\n\
             <style>\n{STYLE}</style>\n"
        ))
    }

    fn put(&mut self, element: &str) {
        self.0 += element;
        self.0.push('\n');
    }

    fn end(mut self) -> String {
        self.put("</svg>");
        self.0
    }
}

/// Plots the recovery times: one dot per run, on top of the expected range.
pub(super) fn known(all: &[ExperimentResult]) -> String {
    let (short, long): (Vec<&ExperimentResult>, Vec<&ExperimentResult>) =
        all.iter().partition(|measured| measured.to <= MILLISECONDS.end);
    let second = TOP + long.len() as f64 * ROW + 58.0;
    let height = second + short.len() as f64 * ROW + 52.0;
    let label = "Recovery times: every simulated run, on top of the range expected from Kafka's defaults";
    let mut picture = Svg::new(LEFT + WIDTH + 30.0, height, label);
    picture.put(
        "<rect class=\"known\" x=\"12\" y=\"9\" width=\"22\" height=\"12\" rx=\"2\"/><text x=\"40\" \
            y=\"19\" class=\"soft\">expected from the defaults</text><circle class=\"kraft\" cx=\"226\" \
            cy=\"15\" r=\"3\"/><text x=\"236\" y=\"19\" class=\"soft\">a simulated run; the line is the \
            median</text>",
    );
    rows(&mut picture, TOP, &SECONDS, &long);
    rows(&mut picture, second, &MILLISECONDS, &short);
    picture.end()
}

const LEFT: f64 = 250.0;
const WIDTH: f64 = 480.0;
const TOP: f64 = 34.0;
const ROW: f64 = 34.0;

/// An axis's maximum, grid spacing and unit, in microseconds.
struct Axis {
    end: u64,
    step: u64,
    unit: (u64, &'static str),
}

const SECONDS: Axis = Axis { end: 50_000_000, step: 10_000_000, unit: (1_000_000, "s") };
const MILLISECONDS: Axis = Axis { end: 100_000, step: 20_000, unit: (1000, "ms") };

fn rows(picture: &mut Svg, top: f64, axis: &Axis, rows: &[&ExperimentResult]) {
    let across = |value: u64| LEFT + value.min(axis.end) as f64 / axis.end as f64 * WIDTH;
    let bottom = top + rows.len() as f64 * ROW;
    for at in (0..=axis.end).step_by(axis.step as usize) {
        let (micros, unit) = axis.unit;
        let text = if at == 0 { "0".into() } else { format!("{} {unit}", at / micros) };
        picture.put(&format!(
            "<path class=\"grid\" d=\"M{x:.1} {top}V{bottom}\"/><text class=\"soft\" x=\"{x:.1}\" y=\"{:.1}\" \
             text-anchor=\"middle\">{text}</text>",
            bottom + 16.0,
            x = across(at)
        ));
    }
    for (place, measured) in (0..).zip(rows) {
        row(picture, top + f64::from(place) * ROW, measured, &across);
    }
}

fn row(picture: &mut Svg, y: f64, measured: &ExperimentResult, across: &dyn Fn(u64) -> f64) {
    let ExperimentResult { mode, what, why, runs, .. } = measured;
    let from = across(measured.from);
    let to = across(measured.to);
    let middle = y + ROW / 2.0;
    let time = |value: u64| show(value, Unit::Time);
    picture.put(&format!(
        "<text x=\"{}\" y=\"{:.1}\" text-anchor=\"end\">{what}</text>\n<rect class=\"known\" x=\"{from:.1}\" y=\"{:.1}\" \
         width=\"{:.1}\" height=\"{}\" rx=\"3\"><title>{} to {}: {why}</title></rect>",
        LEFT - 12.0,
        middle + 4.0,
        y + 4.0,
        (to - from).max(2.0),
        ROW - 8.0,
        time(measured.from),
        time(measured.to),
    ));
    for (n, &run) in runs.iter().enumerate() {
        // Spread the dots vertically so that equal values do not overlap.
        let off = ((n * 7 % 11) as f64 - 5.0) * 1.7;
        let x = across(run);
        let y = middle + off;
        picture.put(&format!(
            "<circle class=\"{mode}\" fill-opacity=\".55\" cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"2.6\"/>"
        ));
    }
    if let Some(&median) = measured.median() {
        picture.put(&format!(
            "<path class=\"{mode} line\" d=\"M{:.1} {:.1}v{}\"><title>median {}</title></path>",
            across(median),
            y + 3.0,
            ROW - 6.0,
            time(median)
        ));
    }
}

/// Plots the time without a controller and without a leader against the partition count, on log-log axes.
pub(super) fn scale(points: &[Point]) -> String {
    let label = "Seconds without a controller, and without a leader, by number of partitions and mode";
    let mut picture = Svg::new(EDGE + 2.0 * SIDE + GAP + 96.0, HEAD + HEIGHT + 52.0, label);
    let title = "Controller crash: time until a new one is active";
    curves(&mut picture, EDGE, title, points, |point| point.controller);
    let title = "Broker crash: time until all partitions have leaders";
    curves(&mut picture, EDGE + SIDE + GAP, title, points, |point| point.last);
    picture.end()
}

const SIDE: f64 = 340.0;
const HEIGHT: f64 = 240.0;
const EDGE: f64 = 52.0;
const HEAD: f64 = 40.0;
const GAP: f64 = 112.0;
/// The minimum distance between the labels at the ends of the curves.
const LINE: f64 = 14.0;

fn right(partitions: f64) -> f64 {
    (partitions.log10() - 1.0) / 4.0 * SIDE
}

fn up(seconds: f64) -> f64 {
    HEAD + HEIGHT - (seconds.max(0.1).log10() + 1.0) / 3.0 * HEIGHT
}

fn curves(picture: &mut Svg, x: f64, title: &str, points: &[Point], value: impl Fn(&Point) -> Option<u64>) {
    grid(picture, x, title);
    let mut names: Vec<(f64, f64, Mode)> = Vec::new();
    for (mode, dashes) in Mode::ALL.into_iter().zip(["6 3", "none", "2 3"]) {
        let of_mode = points.iter().filter(|point| point.mode == mode);
        let place =
            |point: &Point| Some((x + right(f64::from(point.partitions)), up(value(point)? as f64 / 1e6)));
        let line: Vec<(f64, f64)> = of_mode.filter_map(place).collect();
        let Some(&(end_x, end_y)) = line.last() else { continue };
        names.push((end_y, end_x, mode));
        let path: Vec<String> = line.iter().map(|(x, y)| format!("{x:.1} {y:.1}")).collect();
        let path = path.join("L");
        picture.put(&format!("<path class=\"{mode} line\" d=\"M{path}\" stroke-dasharray=\"{dashes}\"/>"));
        for (x, y) in &line {
            picture.put(&format!("<circle cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"3\" class=\"{mode}\"/>"));
        }
    }
    names.sort_by(|one, other| one.0.total_cmp(&other.0));
    let mut above = f64::MIN;
    for (y, x, mode) in names {
        above = y.max(above + LINE);
        let x = x + 7.0;
        let y = above + 4.0;
        picture.put(&format!("<text x=\"{x:.1}\" y=\"{y:.1}\" class=\"{mode}\">{mode}</text>"));
    }
}

/// Draws the grid: 0.1 to 100 seconds, and 10 to 100,000 partitions.
fn grid(picture: &mut Svg, x: f64, title: &str) {
    let bottom = HEAD + HEIGHT;
    picture.put(&format!("<text x=\"{x}\" y=\"20\" font-weight=\"600\">{title}</text>"));
    for seconds in [0.1, 1.0, 10.0, 100.0] {
        let left = x - 6.0;
        let y = up(seconds);
        picture.put(&format!("<path class=\"grid\" d=\"M{x} {y:.1}h{SIDE}\"/>"));
        let y = y + 4.0;
        picture.put(&format!("<text x=\"{left}\" y=\"{y:.1}\" text-anchor=\"end\">{seconds} s</text>"));
    }
    for (exponent, label) in (1..).zip(["10", "100", "1,000", "10,000", "100,000"]) {
        let at = x + right(10f64.powi(exponent));
        let y = bottom + 18.0;
        picture.put(&format!("<path class=\"grid\" d=\"M{at:.1} {HEAD}V{bottom}\"/>"));
        picture.put(&format!("<text x=\"{at:.1}\" y=\"{y}\" text-anchor=\"middle\">{label}</text>"));
    }
    let middle = x + SIDE / 2.0;
    let y = bottom + 38.0;
    picture.put(&format!("<text x=\"{middle}\" y=\"{y}\" text-anchor=\"middle\">partitions</text>"));
}
