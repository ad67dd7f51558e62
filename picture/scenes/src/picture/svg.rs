//! Writes pictures as SVG markup. All text is escaped here, and nowhere else.

use crate::Palette;
use crate::geometry::{Curve, Point, Rect};
use crate::picture::{Form, Item, Layer, Paint, Picture, Shape};
use kraftscope_core::id::NodeKind;
use std::fmt::{Display, Formatter, Write};

/// What every picture refers to.
pub const DEFS: &str = "<defs><pattern id=\"sc-hatch\" width=\"9\" height=\"9\" patternUnits=\"userSpaceOnUse\" \
    patternTransform=\"rotate(45)\"><path class=\"s-panel\" d=\"M4.5 0V9\" stroke-width=\"6\"/></pattern></defs>";

const USUAL_SHAPE_BYTES: usize = 128;
/// The size of an icon's path, and the greatest opacity of one layer of a glow.
const ICON_SIZE: f64 = 20.0;
const MAX_GLOW_OPACITY: f64 = 0.2;

/// The outlines of a square without its top right quarter and of a cross, in fractions of the square's side.
const NOTCHED: [(f64, f64); 6] = [(0.0, 0.0), (0.5, 0.0), (0.5, 0.5), (1.0, 0.5), (1.0, 1.0), (0.0, 1.0)];
const CROSSED: [(f64, f64); 12] = [
    (0.25, 0.0),
    (0.5, 0.25),
    (0.75, 0.0),
    (1.0, 0.25),
    (0.75, 0.5),
    (1.0, 0.75),
    (0.75, 1.0),
    (0.5, 0.75),
    (0.25, 1.0),
    (0.0, 0.75),
    (0.25, 0.5),
    (0.0, 0.25),
];
/// A hollow cross would be a blot, so it is two thin lines that meet in the middle.
const THIN_CROSS: [(f64, f64); 6] = [(0.0, 0.0), (1.0, 1.0), (0.5, 0.5), (1.0, 0.0), (0.0, 1.0), (0.5, 0.5)];
/// A smaller square stays whole, because any other outline would only make it fainter.
const MIN_SHAPED_SIDE: f64 = 5.0;

/// A whole `<svg>` element.
pub fn document(picture: &Picture) -> String {
    let size = (short(picture.width * picture.scale), short(picture.height * picture.scale));
    let mut text = format!(
        "<svg class=\"sc-svg\" width=\"{}\" height=\"{}\" viewBox=\"{}\">{DEFS}",
        size.0,
        size.1,
        view_box(picture)
    );
    for item in picture.painted() {
        text += &markup(item);
    }
    text + "</svg>"
}

/// The value of a picture's `viewBox` attribute.
pub fn view_box(picture: &Picture) -> String {
    format!("0 0 {} {}", short(picture.width), short(picture.height))
}

/// The picture without its text and labels, cropped to what is left. It takes the size of its parent.
pub fn thumbnail(picture: &Picture) -> String {
    let mut top_left = Point::new(f64::MAX, f64::MAX);
    let mut bottom_right = Point::new(f64::MIN, f64::MIN);
    let mut body = String::new();
    for item in picture.painted().into_iter().filter(|item| !matches!(item.layer, Layer::Note | Layer::Label))
    {
        let is_text = |shape: &Shape| matches!(shape.form, Form::Text { .. });
        let is_box = |shape: &Shape| matches!(shape.form, Form::Box(..));
        // A card or a pill means nothing without its text.
        if item.layer != Layer::Record
            && item.shapes.iter().any(is_text)
            && item.shapes.iter().all(|shape| is_text(shape) || is_box(shape))
            && item.owner.is_none_or(|owner| owner.kind() != NodeKind::Broker)
            && item.layer != Layer::Ground
        {
            continue;
        }
        let mut item = item.clone();
        item.shapes.retain(|shape| !is_text(shape));
        for area in item.shapes.iter().filter_map(|shape| solid_area(item.layer, shape)) {
            top_left =
                Point::new(top_left.x.min(area.x + item.shift.x), top_left.y.min(area.y + item.shift.y));
            bottom_right = Point::new(
                bottom_right.x.max(area.right() + item.shift.x),
                bottom_right.y.max(area.bottom() + item.shift.y),
            );
        }
        let _ = write!(body, "<g>{}</g>", markup(&item));
    }
    let area = Rect::spanning(top_left, bottom_right).grow(8.0);
    let view = [area.x, area.y, area.right() - area.x, area.bottom() - area.y]
        .map(|number| short(number).to_string());
    format!("<svg class=\"sc-svg\" viewBox=\"{}\">{DEFS}{body}</svg>", view.join(" "))
}

/// The area of a shape, if a thumbnail has to include it. An invisible shape or a glow would only make the rest smaller.
fn solid_area(layer: Layer, shape: &Shape) -> Option<Rect> {
    if shape.opacity <= MAX_GLOW_OPACITY || (shape.fill == Paint::None && shape.stroke.0 == Paint::None) {
        return None;
    }
    match shape.form {
        Form::Box(area, _) => Some(area),
        Form::Arc(centre, radius, _) => Some(Rect::around(centre, 2.0 * radius, 2.0 * radius)),
        Form::Icon(_, centre, scale, _) => Some(Rect::around(centre, ICON_SIZE * scale, ICON_SIZE * scale)),
        // The ends of a wire are at other things, but its middle can be beyond them all.
        Form::Curve(wire) if layer == Layer::Wire => Some(Rect::around(wire.at(0.5), 0.0, 0.0)),
        Form::Curve(_) | Form::Squares { .. } | Form::Text { .. } => None,
    }
}

/// One item as a `<g>` element.
pub fn markup(item: &Item) -> String {
    let mut text = String::with_capacity(USUAL_SHAPE_BYTES * item.shapes.len());
    text.push_str("<g");
    if item.shift != Point::default() {
        let _ = write!(text, " transform=\"translate({})\"", pair(item.shift));
    }
    if item.opacity < 1.0 {
        let _ = write!(text, " opacity=\"{}\"", opacity(item.opacity));
    }
    if let Some(owner) = item.owner {
        let _ = write!(text, " data-node=\"{owner}\"");
    }
    text.push('>');
    if !item.title.is_empty() {
        let _ = write!(text, "<title>{}</title>", html_text(item.title));
    }
    item.shapes.iter().filter(|shape| shape.opacity > 0.0).for_each(|shape| write_shape(&mut text, shape));
    text + "</g>"
}

fn write_shape(out: &mut String, shape: &Shape) {
    let _ = match &shape.form {
        Form::Box(area, radius) => write!(
            out,
            "<rect x=\"{}\" y=\"{}\" width=\"{}\" height=\"{}\" rx=\"{}\"",
            short(area.x),
            short(area.y),
            short(area.w.max(0.0)),
            short(area.h.max(0.0)),
            short(*radius)
        ),
        Form::Arc(_, _, fraction) if *fraction < 0.004 => return,
        Form::Arc(at, radius, fraction) if *fraction > 0.996 => {
            write!(out, "<circle cx=\"{}\" cy=\"{}\" r=\"{}\"", short(at.x), short(at.y), short(*radius))
        }
        Form::Arc(at, radius, fraction) => {
            let point = |part: f64| {
                let (sin, cos) = (part * fraction * std::f64::consts::TAU).sin_cos();
                pair(at.by(radius * sin, -radius * cos))
            };
            // Rounding would move the centre of a single arc whose ends nearly meet.
            let arc = |part| format!("A{0} {0} 0 0 1 {1}", short(*radius), point(part));
            write!(out, "<path d=\"M{}{}{}{}\"", point(0.0), arc(1.0 / 3.0), arc(2.0 / 3.0), arc(1.0))
        }
        Form::Curve(curve) => write!(out, "<path d=\"{}\"", path(curve)),
        Form::Squares { count: 0, .. } => return,
        &Form::Squares { corner, pitch, columns, first, count } => {
            write!(out, "<path d=\"{}\"", squares(corner, pitch, columns, first..first + count, shape))
        }
        Form::Icon(path, at, scale, turn) => write!(
            out,
            "<path d=\"{path}\" transform=\"translate({}) rotate({}) scale({})\"",
            pair(*at),
            short(*turn),
            hundredths(*scale)
        ),
        Form::Text { at, size, bold, align, .. } => {
            let anchor = ["", " text-anchor=\"middle\"", " text-anchor=\"end\""][(align * 2.0) as usize % 3];
            let weight = if *bold { " font-weight=\"650\"" } else { "" };
            write!(
                out,
                "<text x=\"{}\" y=\"{}\" font-size=\"{}\"{anchor}{weight}",
                short(at.x),
                short(at.y + (size * 0.35).round()),
                hundredths(*size)
            )
        }
    };
    out.extend([" class=\"f-", name(shape.fill)]);
    match shape.stroke {
        (Paint::None, _) => out.push('"'),
        (paint, width) => {
            out.extend([" s-", name(paint)]);
            let _ = write!(out, "\" stroke-width=\"{}\"", hundredths(width));
        }
    }
    if !shape.dashes.is_empty() {
        out.extend([" stroke-dasharray=\"", shape.dashes, "\""]);
    }
    if shape.opacity < 1.0 {
        let _ = write!(out, " opacity=\"{}\"", opacity(shape.opacity));
    }
    match &shape.form {
        Form::Text { text, .. } => out.extend([">", &html_text(text), "</text>"]),
        _ => out.push_str("/>"),
    }
}

/// The path data of a curve. Bends are rounded.
fn path(curve: &Curve) -> String {
    const RADIUS: f64 = 14.0;
    if let Curve::Smooth(points) = curve {
        let [a, b, c, d] = points.map(pair);
        return format!("M{a}C{b} {c} {d}");
    }
    let mut data = format!("M{}", pair(curve.at(0.0)));
    for ((from, bend), (_, to)) in curve.legs().zip(curve.legs().skip(1)) {
        let near = |other: Point| pair(bend.towards(other, (RADIUS / bend.distance(other)).min(0.5)));
        let _ = write!(data, "L{}Q{} {}", near(from), pair(bend), near(to));
    }
    format!("{data}L{}", pair(curve.end()))
}

fn square_side(pitch: f64) -> f64 {
    pitch - (pitch * 0.16).clamp(0.5, 3.0)
}

/// Whether squares at this distance are large enough to differ in their outlines, or to be hollow.
pub(crate) fn are_squares_shaped(pitch: f64) -> bool {
    square_side(pitch) >= MIN_SHAPED_SIDE
}

/// The path data of these places in a grid of squares. The line of a hollow square stays inside its place.
fn squares(corner: Point, pitch: f64, columns: u32, places: std::ops::Range<u32>, shape: &Shape) -> String {
    let (edge, line) = shape.stroke;
    let side = square_side(pitch) - line;
    let corner = corner.by(line / 2.0, line / 2.0);
    let outline: &[(f64, f64)] = match (shape.fill, edge) {
        _ if !are_squares_shaped(pitch) => &[],
        (Paint::Amber, _) | (_, Paint::Amber) => &NOTCHED,
        (Paint::Bad, _) => &CROSSED,
        (_, Paint::Bad) => &THIN_CROSS,
        _ => &[],
    };
    let square = |place: u32| {
        let at = corner.by(f64::from(place % columns) * pitch, f64::from(place / columns) * pitch);
        if outline.is_empty() {
            return format!("M{0}h{1}v{1}h-{1}z", pair(at), short(side));
        }
        let points: Vec<String> =
            outline.iter().map(|(x, y)| pair(at.by(x * side, y * side)).to_string()).collect();
        format!("M{}z", points.join(" "))
    };
    places.map(square).collect()
}

/// A number with at most one decimal.
fn short(value: f64) -> Hundredths {
    Hundredths(((value * 10.0).round() as i64).saturating_mul(10))
}

/// A number with at most two decimals.
fn hundredths(value: f64) -> Hundredths {
    Hundredths((value * 100.0).round() as i64)
}

/// An opacity in steps that are too small to see, so that a slow fade changes the markup less often.
fn opacity(value: f64) -> Hundredths {
    Hundredths((value * 50.0).round() as i64 * 2)
}

/// Digits are written much faster than a float.
struct Hundredths(i64);

impl Display for Hundredths {
    fn fmt(&self, out: &mut Formatter<'_>) -> std::fmt::Result {
        let mut text = [0; 24];
        let mut start = text.len();
        let mut prepend = |byte: u8| {
            start -= 1;
            text[start] = byte;
        };
        let digit = |number: u64| b'0' + (number % 10) as u8;
        let mut rest = self.0.unsigned_abs();
        if !rest.is_multiple_of(10) {
            prepend(digit(rest));
        }
        if !rest.is_multiple_of(100) {
            prepend(digit(rest / 10));
            prepend(b'.');
        }
        rest /= 100;
        prepend(digit(rest));
        while rest >= 10 {
            rest /= 10;
            prepend(digit(rest));
        }
        if self.0 < 0 {
            prepend(b'-');
        }
        out.write_str(str::from_utf8(&text[start..]).map_err(|_| std::fmt::Error)?)
    }
}

const fn pair(point: Point) -> Pair {
    Pair(point)
}

struct Pair(Point);

impl Display for Pair {
    fn fmt(&self, out: &mut Formatter<'_>) -> std::fmt::Result {
        short(self.0.x).fmt(out)?;
        out.write_char(' ')?;
        short(self.0.y).fmt(out)
    }
}

const fn name(paint: Paint) -> &'static str {
    match paint {
        Paint::None => "none",
        Paint::Paper => "paper",
        Paint::Panel => "panel",
        Paint::Bed => "bed",
        Paint::Line => "line",
        Paint::Faint => "faint",
        Paint::Quiet => "quiet",
        Paint::Ink => "ink",
        Paint::Ok => "ok",
        Paint::OkBed => "ok-bed",
        Paint::Bad => "bad",
        Paint::BadBed => "bad-bed",
        Paint::Lead => "lead",
        Paint::LeadBed => "lead-bed",
        Paint::Amber => "amber",
        Paint::Blue => "blue",
        Paint::Heart => "heart",
        Paint::Producer => "producer",
        Paint::Consumer => "consumer",
        Paint::Hatch => "hatch",
        Paint::Broker => "broker",
        Paint::Light => "light",
        Paint::Gold => "gold",
        Paint::OnGold => "on-gold",
        Paint::ZooKeeper => "zookeeper",
        Paint::Warning => "warning",
        Paint::WarningBed => "warning-bed",
        Paint::HeartBed => "heart-bed",
        Paint::ConsumerBed => "consumer-bed",
        Paint::BrokerBed => "broker-bed",
        Paint::Record(number) => {
            const NAMES: [&str; Palette::COLOURS] =
                ["r0", "r1", "r2", "r3", "r4", "r5", "r6", "r7", "r8", "r9", "r10", "r11"];
            NAMES[number as usize % NAMES.len()]
        }
    }
}

/// Escapes text for use between tags or in an attribute, dropping characters that XML forbids.
pub fn html_text(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for letter in text.chars().filter(|letter| !letter.is_control()) {
        match letter {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '"' => out.push_str("&quot;"),
            letter => out.push(letter),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_written_like_a_float() {
        for number in (-1200..1200).chain([123_456_700]) {
            assert_eq!(Hundredths(number).to_string(), (number as f64 / 100.0).to_string());
        }
    }

    fn square(pitch: f64, shape: &Shape) -> String {
        squares(Point::default(), pitch, 1, 0..1, shape)
    }

    #[test]
    fn a_hollow_square_shows_the_same_problems_within_its_place() {
        let hollow = |edge| square(23.0, &Shape::rect(Rect::default(), 0.0, Paint::None).edged(edge, 2.0));
        assert_eq!(
            [Paint::Ok, Paint::Amber, Paint::Bad].map(hollow),
            ["M1 1h18v18h-18z", "M1 1 10 1 10 10 19 10 19 19 1 19z", "M1 1 19 19 10 10 19 1 1 19 10 10z"]
        );
    }

    #[test]
    fn a_thumbnail_is_cropped_to_its_figures_but_not_to_glows_or_invisible_shapes() {
        let centre = Point::new(50.0, 50.0);
        let around = Rect::around(centre, 90.0, 90.0);
        let figure = vec![
            Shape::icon("M0 0", centre, 2.0, Paint::Heart),
            Shape::text(centre, "3", 15.0, Paint::Panel),
        ];
        let others =
            vec![Shape::rect(around, 9.0, Paint::Gold).faded(0.2), Shape::rect(around, 0.0, Paint::None)];
        let items = vec![
            Item::new("figure", Layer::Front, None, figure),
            Item::new("mark", Layer::Wire, None, others),
        ];
        let markup = thumbnail(&Picture { items, ..Picture::default() });
        assert!(markup.contains("viewBox=\"22 22 56 56\"") && markup.contains("f-heart"), "{markup}");
    }

    #[test]
    fn a_square_with_a_problem_has_its_own_outline_unless_it_is_tiny() {
        let outlines = |pitch| {
            [Paint::Ok, Paint::Amber, Paint::Bad]
                .map(|fill| square(pitch, &Shape::rect(Rect::default(), 0.0, fill)))
        };
        assert_eq!(
            outlines(23.0),
            [
                "M0 0h20v20h-20z",
                "M0 0 10 0 10 10 20 10 20 20 0 20z",
                "M5 0 10 5 15 0 20 5 15 10 20 15 15 20 10 15 5 20 0 15 5 10 0 5z"
            ]
        );
        assert_eq!(outlines(2.5), ["M0 0h2v2h-2z"; 3]);
    }
}
