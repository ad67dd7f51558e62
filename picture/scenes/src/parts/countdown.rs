//! The timer that everything is waiting for: a bar that fills up to its limit, with its setting.

use crate::geometry::{Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::{ground, remaining};
use crate::picture::layout::{line_height, space};
use crate::picture::{Layer, Paint, Shape};
use crate::text::{bold_width_of, width_of};
use kraftscope_core::beats::{Countdown, Timeout};
use kraftscope_core::time::{Span, Time};
use kraftscope_words::caption::rounded;

/// The key of its item.
pub(crate) const KEY: &str = "countdown";
const MAX_WIDTH: f64 = 640.0;
const BAR_HEIGHT: f64 = 9.0;
const TITLE_STEP: f64 = 60.0;
/// The height of a countdown beside its wire.
pub(crate) const HEIGHT_AT_WIRE: f64 = 47.0;

/// What a countdown shows at one moment.
#[derive(Debug)]
pub(crate) struct Reading {
    /// Whose timer it is and how long it has run.
    pub(crate) title: String,
    pub(crate) limit: String,
    /// The fraction of the limit that has passed.
    pub(crate) used: f64,
    pub(crate) paint: Paint,
}

/// Whether a timer runs because something has failed. A new group waits for members in any case.
fn is_alarming(countdown: Countdown) -> bool {
    countdown.is_trouble() && countdown.timeout != Timeout::InitialRebalance
}

/// What is left of an election timer. It is zero only when the timer has run out.
pub(crate) fn time_left(left: Span) -> String {
    match ((left.0 + 50_000) / 100_000).max(left.0.min(1)) {
        tenths @ ..100 => format!("{}.{} s", tenths / 10, tenths % 10),
        tenths => format!("{} s", tenths.div_ceil(10)),
    }
}

pub(crate) fn read(canvas: &Canvas<'_>, countdown: Countdown, now: Time) -> Reading {
    let span = |span: Span| match span.0 {
        _ if countdown.limit < Span::secs(1) && span < Span::secs(1) => format!("{} ms", span.0 / 1000),
        ..120_000_000 => format!("{:.1} s", span.0 as f64 / 1e6),
        micros => format!("{} min {} s", micros / 60_000_000, micros / 1_000_000 % 60),
    };
    // The cleaner wakes up periodically, and a wait can span several of its rounds.
    let elapsed = match (countdown.timeout, countdown.limit.0.max(1)) {
        (Timeout::Cleaner, round) if now < countdown.since => {
            Span(round - countdown.since.since(now).0 % round)
        }
        _ => now.since(countdown.since),
    };
    let args = [
        ("node", canvas.name(countdown.node)),
        ("elapsed", span(elapsed)),
        ("left", time_left(countdown.due().since(now))),
    ];
    let limit_key = match countdown.timeout {
        Timeout::Election => "limit.random",
        // A replica keeps only its deadline, so the length that it drew is not known.
        Timeout::RaftElection => "raft.random",
        Timeout::CheckQuorum => "limit.check-quorum",
        _ => "limit",
    };
    let name = match countdown.timeout {
        // An isolated voter restarts this timer after each pre-vote, so it does not measure the silence.
        Timeout::QuorumFetch if canvas.isolated.contains(&countdown.node) => "quorum-fetch.isolated",
        Timeout::BrokerSession if canvas.is_raft_group() => "former-session",
        timeout => timeout.name(),
    };
    Reading {
        title: canvas.stage.fill(&format!("timer.{name}"), &args),
        limit: canvas.stage.count(limit_key, canvas.stage.words.span(rounded(countdown.limit))),
        used: 1.0 - remaining(Time::ZERO, Time(countdown.limit.0), Time(elapsed.0)),
        paint: if is_alarming(countdown) { Paint::Bad } else { Paint::Blue },
    }
}

/// Draws the countdown on its wire or in the footer, and lights the process that it is about.
pub(crate) fn draw(canvas: &mut Canvas<'_>, countdown: Option<Countdown>, now: Time) {
    if let Some(countdown) = countdown {
        show(canvas, countdown, read(canvas, countdown, now), now);
    }
}

/// The same with a given reading.
pub(crate) fn show(canvas: &mut Canvas<'_>, countdown: Countdown, reading: Reading, now: Time) {
    let area = match canvas.tracks.timer_area(canvas, countdown) {
        Some(area) if now > countdown.since => on_wire(canvas, countdown, reading, now, area),
        _ => in_footer(canvas, countdown, reading, now),
    };
    if let Some(hit) = crate::countdown_hit(countdown) {
        let args = [
            ("name", countdown.timeout.setting().to_owned()),
            ("node", canvas.stage.words.node(countdown.node)),
        ];
        // The outline of the target must clear the texts at its edges.
        canvas.target(
            hit,
            area.inset(-space::SNUG, -space::HAIR),
            canvas.stage.words.tell("touch.countdown", &args),
        );
    }
    if is_alarming(countdown)
        && !canvas.isolated.contains(&countdown.node)
        && let Some(anchor) = canvas.own(countdown.node)
    {
        // A voter whose timer runs out has not failed itself.
        let is_voter =
            matches!(countdown.timeout, Timeout::Election | Timeout::RaftElection | Timeout::QuorumFetch);
        let tone = if is_voter { Paint::Blue } else { Paint::Bad };
        let glow = ground::glow_of(canvas, anchor.place, tone);
        canvas.add(format!("waited for {}", countdown.node), ground::GLOW, Some(countdown.node), glow);
    }
}

/// Draws the bar in `area`, which is beside its wire, and the setting in the footer. Returns the bar's target.
fn on_wire(
    canvas: &mut Canvas<'_>,
    countdown: Countdown,
    reading: Reading,
    now: Time,
    mut area: Rect,
) -> Rect {
    let size = canvas.fonts.small;
    let key = if countdown.timeout == Timeout::ReplicaLag { "on-wire.lag" } else { "on-wire.session" };
    let seconds = |span: Span| span.0 as f64 / 1e6;
    let digits = usize::from(countdown.limit < Span::secs(100));
    let args = [
        ("elapsed", format!("{:.digits$}", seconds(now.since(countdown.since)))),
        ("limit", seconds(rounded(countdown.limit)).to_string()),
    ];
    let time = if now > countdown.due() {
        canvas.stage.fill("on-wire.overdue", &args[1..])
    } else {
        canvas.stage.fill("on-wire.time", &args)
    };
    let title = area.cut_top(line_height(size));
    let below = area.cut_bottom(line_height(size));
    let bar = Rect::around(area.middle(), area.w, BAR_HEIGHT);
    let mut shapes = Vec::from(self::bar(bar, &reading));
    shapes.push(Shape::text(title.middle(), canvas.stage.text(key), size, reading.paint).bold().centred());
    shapes.push(Shape::text(below.middle(), time, size, reading.paint).centred());
    let limit = match overrun(canvas, countdown, now) {
        Some(remark) => {
            format!("{} · {remark} (+{:.1} s)", reading.limit, seconds(now.since(countdown.due())))
        }
        None => reading.limit,
    };
    let lines = canvas.stage.names_internals().then(|| [countdown.timeout.setting().to_owned(), limit]);
    for (text, line) in lines.into_iter().flatten().zip(canvas.footer.rows(2, line_height(size), 0.0)) {
        shapes.push(Shape::text(line.middle(), text, size, Paint::Quiet).centred());
    }
    canvas.add(KEY, Layer::Front, None, shapes);
    Rect { h: title.h + bar.h, ..title }
}

/// Draws all of it in the footer, and returns its area.
fn in_footer(canvas: &mut Canvas<'_>, countdown: Countdown, reading: Reading, now: Time) -> Rect {
    let size = canvas.fonts.small;
    let setting = if canvas.stage.names_internals() { countdown.timeout.setting() } else { "" };
    let mut parts = arrange(canvas.footer, size, &reading, setting);
    let limit = parts.bar.cut_right(bold_width_of(&reading.limit, size) + space::NORMAL);
    let bar = Rect::around(parts.bar.middle(), parts.bar.w, BAR_HEIGHT);
    let [track, filled] = self::bar(bar, &reading);
    let mut shapes = vec![
        Shape::text(parts.title.at(0.0, 0.5), reading.title, size, reading.paint)
            .bold()
            .fitted(parts.title.w),
        track,
        filled,
        Shape::text(limit.at(1.0, 0.5), reading.limit, size, Paint::Ink).bold().aligned(1.0),
        Shape::text(parts.setting.at(0.0, 0.5), setting, size, Paint::Quiet),
    ];
    parts.setting.cut_left(width_of(setting, size) + space::LOOSE);
    if let Some(remark) = overrun(canvas, countdown, now)
        && width_of(&remark, size) <= parts.setting.w
    {
        shapes.push(Shape::text(parts.setting.at(0.0, 0.5), remark, size, Paint::Ink));
    }
    canvas.add_to_footer(KEY, shapes);
    Rect::spanning(parts.title.at(0.0, 0.0), Point::new(limit.right(), canvas.footer.bottom()))
}

fn bar(area: Rect, reading: &Reading) -> [Shape; 2] {
    [
        Shape::rect(area, BAR_HEIGHT / 2.0, Paint::Bed).edged(Paint::Line, 1.0),
        Shape::rect(Rect { w: area.w * reading.used, ..area }, BAR_HEIGHT / 2.0, reading.paint),
    ]
}

/// Sessions and lags are checked periodically, so one can outlast its limit.
fn overrun(canvas: &Canvas<'_>, countdown: Countdown, now: Time) -> Option<String> {
    let is_periodic =
        matches!(countdown.timeout, Timeout::BrokerSession | Timeout::ZooKeeperSession | Timeout::ReplicaLag);
    (is_periodic && now > countdown.due() && !canvas.stage.is_plain())
        .then(|| canvas.stage.text("cluster.next-check"))
}

/// The areas of a countdown. The bar's includes the limit.
struct Areas {
    title: Rect,
    bar: Rect,
    setting: Rect,
}

/// Three lines, or one in a footer that is too low for that.
fn arrange(mut footer: Rect, size: f64, reading: &Reading, setting: &str) -> Areas {
    let line = footer.h / 3.0;
    if line >= size {
        let mut area = Rect::around(footer.middle(), footer.w.min(MAX_WIDTH) - space::NORMAL, footer.h);
        return Areas { title: area.cut_top(line), bar: area.cut_top(line), setting: area };
    }
    // The title's width is rounded up, so that the bar holds still while the time counts.
    let title_width = ((bold_width_of(&reading.title, size) + space::LOOSE) / TITLE_STEP).ceil() * TITLE_STEP;
    let text_width = title_width + space::LOOSE + width_of(setting, size);
    let bar_width = (footer.w - text_width).min(MAX_WIDTH / 2.0);
    footer.cut_left((footer.w - text_width - bar_width) / 2.0);
    let title = footer.cut_left(title_width);
    let bar = footer.cut_left(bar_width);
    footer.cut_left(space::LOOSE);
    Areas { title, bar, setting: footer }
}
