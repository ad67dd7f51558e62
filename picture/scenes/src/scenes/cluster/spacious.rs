//! A replica of a small cluster: named records on a shelf, and below that their offsets and, in words, what a
//! legend would otherwise explain.

use super::frame::Flexible;
use super::replica::{ALERT, Role, SCALE, add_target};
use super::state::{Row, State};
use super::{Drawing, FONTS, LINE, SMALL, log, slot};
use crate::geometry::Rect;
use crate::parts::facts::{self, Fact};
use crate::parts::landmarks::Landmark;
use crate::parts::slots::Align;
use crate::picture::icons::CROSS;
use crate::picture::layout::space;
use crate::picture::place::Replica;
use crate::picture::{Layer, Paint, Shape};
use crate::state::partitions::{crowned, high_watermark};
use crate::text::width_of;
use kraftscope_core::view::{Health, ReplicaRole, ReplicaView};
use kraftscope_words::Sign;

/// The width of a replica with four records, and with the three that it keeps beside a wide ring.
pub(super) const MIN_WIDTH: f64 = 184.0;
pub(super) const SHORT_WIDTH: f64 = 148.0;
/// From this height, the details have a line of their own.
const TWO_LINES: f64 = 96.0;
/// The share of a shelf's height that is free above its records, and below them.
const PADDING_SHARE: f64 = 0.11;
const SIGN_WIDTH: f64 = 24.0;

/// The heights of a shelf of this width. A narrow one has two lines, of which a long label covers the second.
pub(super) fn heights(width: f64) -> Flexible {
    Flexible { min: if width < slot::ONE_LINE { TWO_LINES } else { 72.0 }, max: 112.0 }
}

/// Returns it with the area of its records.
pub(super) fn replica(
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    row: &Row<'_>,
    copy: &ReplicaView,
    area: Rect,
) -> (Replica, Rect) {
    let role = Role::of(state, row, copy);
    let mut shelf = area;
    // The label that hangs from the replica overlaps it.
    shelf.cut_bottom(space::HAIR);
    let second_line = (area.h >= TWO_LINES).then(|| shelf.cut_bottom(LINE).inset(space::SNUG, 0.0));
    let mut line = shelf.cut_bottom(LINE).inset(space::SNUG, 0.0);
    shelf.cut_bottom(log::RULER);
    // The words are on the shelf too, or they would seem to float between two rows.
    let ground = Rect { h: area.h + space::HAIR, ..area };
    let replica = add_target(drawing, row, copy, [area, ground, line]);
    let key = format!("replica {} {}", row.place(), copy.broker);
    drawing.canvas.add(&key, Layer::Body, Some(copy.broker), vec![role.edged_shelf(ground)]);
    let centre = line.cut_left(SIGN_WIDTH).middle().by(-space::HAIR, 0.0);
    let paint = if role.key == "down" && role.icon == CROSS { Paint::Bad } else { role.paint };
    Role { paint, ..role }.draw_sign(drawing, replica, centre, SCALE);
    let padding = (shelf.h * PADDING_SHARE).floor();
    log::draw(state, drawing, row, copy, shelf.inset(space::SNUG, padding), Some(shelf.bottom()));

    let mut first = vec![status(state, row, copy, role)];
    let mut texts = Vec::new();
    match second_line {
        Some(second) => texts = facts::in_line(&details(state, row, copy, role), second, SMALL),
        None => {
            // The status is abbreviated first, because "HW" explains nothing.
            let details = details(state, row, copy, role);
            let needed: f64 = details.iter().map(|fact| width_of(&fact.text, SMALL) + space::LOOSE).sum();
            first[0].text = first[0].wording(line.w - needed, SMALL).to_owned();
            first.extend(details);
        }
    }
    texts.extend(facts::in_line(&first, line, SMALL));
    let canvas = &mut drawing.canvas;
    // Only the high watermark is in the colour of its line.
    for place in texts.iter().filter(|text| text.fill == Paint::Ink).filter_map(Shape::text_area) {
        canvas.landmark(Landmark::HighWatermark(replica.partition), place);
    }
    let lowest = Rect { h: ground.h + FONTS.label_height(1) - slot::OVERLAP, ..ground };
    let slot = { lowest }.cut_bottom(slot::height(drawing.frame, area.w).unwrap_or_default());
    canvas.reserve_slot(replica, slot, Align::Bottom);
    facts::add(canvas, replica.into(), slot, texts);
    (replica, shelf)
}

fn status(state: &State<'_>, row: &Row<'_>, copy: &ReplicaView, role: Role) -> Fact {
    let stage = state.scene.stage;
    if role.key == "down" && copy.health != Health::Down {
        return Fact::new(stage.text("replica-offline"), Paint::Bad)
            .or_brief(stage.text("row.offline.short"));
    }
    let brief = stage.text(role.key);
    let both = |first: String, second: String| stage.fill("cluster.both", &[("a", first), ("b", second)]);
    let text = match role.key {
        "leader" if state.scene.shows(Sign::Epochs) && !state.scene.is_peer(copy.broker) => {
            both(brief.clone(), stage.count("epoch", copy.leader_epoch))
        }
        "row.stale" => stage.text("stale-leader"),
        "row.cut-off" if crowned(row.view) == Some(copy.broker) => stage.text("row.leader-cut-off.short"),
        // A broker that has been elected is no follower, even before it knows. It may have been behind.
        "row.synced" if row.view.leader == Some(copy.broker) => stage.text("row.elected"),
        "row.synced" if copy.role == ReplicaRole::Follower => both(stage.text("follower"), brief.clone()),
        _ => brief.clone(),
    };
    Fact::new(text, if role.key == "down" { Paint::Bad } else { role.paint }).or_brief(brief)
}

/// The meanings of a red record and the black line, and whether the replica is outside the ISR.
fn details(state: &State<'_>, row: &Row<'_>, copy: &ReplicaView, role: Role) -> Vec<Fact> {
    let stage = state.scene.stage;
    let mut facts = Vec::new();
    if copy.log.diverges_at.is_some_and(|offset| offset < copy.log.end) {
        facts.push(Fact::new(stage.text("diverges"), Paint::Bad));
    }
    if role.is_out_of_sync && role.icon != ALERT {
        facts.push(Fact::new(stage.text("outside"), Paint::Bad));
    }
    if log::has_watermark(row, copy) && state.scene.shows(Sign::HighWatermark) {
        let offset = high_watermark(row.view);
        facts.push(if state.is_raft() {
            Fact::new(stage.count("commit-index", offset), Paint::Ink)
        } else {
            Fact::new(stage.count("hw", offset), Paint::Ink).or_brief(stage.count("hw.brief", offset))
        });
    }
    if copy.in_isr
        && copy.health == Health::Down
        && !state.is_raft()
        && state.scene.shows(Sign::Isr)
        && state.scene.belief.is_none()
    {
        facts.push(Fact::new(stage.text("isr.listed"), Paint::Warning));
    }
    facts
}
