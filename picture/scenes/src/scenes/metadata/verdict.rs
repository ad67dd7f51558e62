//! The label below the log: how far it is committed, or what its latest change is waiting for.

use super::Context;
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::picture::layout::space;
use crate::picture::{Layer, Paint, Shape};
use crate::state::metadata::state::LogStore;
use crate::state::metadata::wording;
use crate::text::bold_width_of;
use kraftscope_core::beats::Kind;
use kraftscope_core::id::Offset;
use kraftscope_core::view::QuorumRole;

pub(super) fn draw(context: &Context<'_>, canvas: &mut Canvas<'_>, log: &LogStore, line: Rect) {
    // Like the brokers' positions, the committed offset counts empty records.
    let last_committed = log.committed.0.checked_sub(1).map(Offset);
    let Some(latest) = log.changes.last().copied().max(last_committed) else { return };
    let stage = &context.stage;
    let controllers = &context.scene.view.controllers;
    let voters =
        log.replicas.iter().filter(|replica| controllers.iter().any(|it| it.id == replica.node && it.voter));
    let has_leader = controllers.iter().any(|it| it.id == log.owner && it.role == QuorumRole::Leader);
    let holders = voters.clone().filter(|replica| latest < replica.shared_end).count();
    let size = canvas.fonts.small;
    // A longer label would reach the controllers' wires.
    let fits = |key| bold_width_of(&stage.count(key, latest), size) + space::NORMAL <= line.w;
    let (key, ground, ink) = match (latest < log.committed, has_leader) {
        (true, _) => ("meta.committed-to", Paint::Ink, Paint::Panel),
        // The leader learns what a follower has only from its next Fetch.
        (false, true) if 2 * holders > voters.clone().count() && fits("meta.unacknowledged") => {
            ("meta.unacknowledged", Paint::WarningBed, Paint::Ink)
        }
        (false, true) => ("meta.uncommitted", Paint::WarningBed, Paint::Ink),
        (false, false) => ("meta.unconfirmed", Paint::WarningBed, Paint::Ink),
    };

    let count =
        stage.fill("meta.holders", &[("n", holders.to_string()), ("all", voters.count().to_string())]);
    let mut texts = vec![stage.count(key, latest)];
    if latest >= log.committed || context.scene.beat.is_some_and(|beat| beat.kind == Kind::LogCommit) {
        texts.push(count);
    }
    let text = wording::abridged(texts.join(wording::SEPARATOR), line.w - space::WIDE, size);
    let width = bold_width_of(&text, size);
    let padding = (line.w - width).clamp(space::NORMAL, space::WIDE);
    let area = Rect { x: line.x.max(line.right() - width - padding), w: width + padding, ..line };
    // With and without the count it is another item, because the long text would overflow the short one's ground.
    let key = if text.contains(wording::SEPARATOR) { "verdict counted" } else { "verdict" };
    let shapes = vec![
        Shape::rect(area, area.h / 2.0, ground),
        Shape::text(area.middle(), text, size, ink).bold().centred(),
    ];
    canvas.add(key, Layer::Note, None, shapes);
}
