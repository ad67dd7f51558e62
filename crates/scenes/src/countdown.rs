//! The timer that everything is waiting for: a bar that fills up to its limit, with its setting.

use crate::canvas::{Canvas, Port, TEXT};
use crate::geometry::{Point, Rect};
use crate::parts::{halo, remaining};
use crate::picture::{COUNTDOWN_KEY, Layer, Paint, Shape};
use crate::text::bold_width_of;
use kraftscope_core::beats::{Countdown, Timeout};
use kraftscope_core::id::NodeId;
use kraftscope_core::time::{Span, Time};
use kraftscope_words::caption::rounded;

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

fn read(canvas: &Canvas<'_>, countdown: Countdown, now: Time) -> Reading {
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
    let args = [("node", canvas.name(countdown.node)), ("elapsed", span(elapsed))];
    let is_random = matches!(countdown.timeout, Timeout::Election | Timeout::RaftElection);
    Reading {
        title: canvas.tell(&format!("timer.{}", countdown.timeout.name()), &args),
        limit: canvas.count(
            if is_random { "limit.random" } else { "limit" },
            canvas.stage.words.span(rounded(countdown.limit)),
        ),
        used: 1.0 - remaining(Time::ZERO, Time(countdown.limit.0), Time(elapsed.0)),
        paint: if countdown.is_trouble() { Paint::Bad } else { Paint::Blue },
    }
}

/// Draws the countdown below the scene, and frames the process that it is about.
pub(crate) fn draw(canvas: &mut Canvas<'_>, countdown: Option<Countdown>, now: Time) {
    let Some(countdown) = countdown else { return };
    let (reading, setting) = (read(canvas, countdown, now), countdown.timeout.setting());
    let is_session = matches!(countdown.timeout, Timeout::BrokerSession | Timeout::ZooKeeperSession);
    // Sessions are checked periodically, so one can outlast its limit.
    let is_overdue = is_session && now > countdown.due();
    let shapes = match canvas.grid {
        Some(_) => crate::cluster::traffic::countdown(canvas, &reading, setting, is_overdue),
        None => large(canvas, countdown.node, reading, setting),
    };
    canvas.add(COUNTDOWN_KEY, Layer::Marker, None, shapes);
    if let Some(anchor) = canvas.own(countdown.node).filter(|_| countdown.is_trouble()) {
        let frame = halo(anchor.area, anchor.port, Paint::Bad);
        canvas.add(
            format!("waited for {}", countdown.node),
            Layer::Marker,
            Some(countdown.node),
            vec![frame],
        );
    }
}

/// The countdown of a close-up. In the Quorum scene it starts below the voter that it is about.
fn large(canvas: &Canvas<'_>, node: NodeId, reading: Reading, setting: &str) -> Vec<Shape> {
    let (Reading { title, limit, used, paint }, mut area) = (reading, canvas.countdown_area());
    if let Some(voter) = canvas.own(node).filter(|it| matches!(it.port, Port::Circle) && !canvas.narrow) {
        area.w = area.w.min(420.0);
        area.x = (voter.area.x - 40.0).min(canvas.area.right() - area.w);
    }
    let bar = Rect::new(area.x, area.y + 24.0, area.w - bold_width_of(&limit, TEXT) - 10.0, 14.0);
    let title =
        Shape::text(area.at(0.0, 0.0).by(0.0, 10.0), title, if canvas.narrow { TEXT } else { 18.0 }, paint);
    vec![
        if canvas.narrow { title } else { title.bold() }.fitted(area.w),
        Shape::rect(bar, 7.0, Paint::Bed).edged(Paint::Line, 1.0),
        Shape::rect(Rect { w: bar.w * used, ..bar }, 7.0, paint),
        Shape::text(bar.at(0.0, 1.0).by(0.0, 13.0), setting, TEXT, Paint::Quiet),
        Shape::text(Point::new(area.right(), bar.middle().y), limit, TEXT, Paint::Ink).bold().aligned(1.0),
    ]
}
