//! Three to five voters in a circle, with a wire between each two.

use super::agreement::Agreement;
use super::logs::Logs;
use super::notes::Focus;
use super::overlap::Overlap;
use super::seating::Seating;
use super::station::Station;
use super::votes::Votes;
use super::{legend, sides, wires};
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::election::draw_steps;
use crate::parts::voter::Voter;
use kraftscope_words::Sign;

pub(super) fn draw<'a>(
    scene: &Scene<'a, '_>,
    mut canvas: Canvas<'a>,
    mut voters: Vec<Voter<'_>>,
    seating: &Seating,
) -> Canvas<'a> {
    let votes = Votes::of(scene, &voters);
    let stations = &seating.stations;
    draw_steps(scene, &mut canvas, &voters, seating.phases);
    votes.draw_majority(&mut canvas, seating.majority, seating.align);
    let tear = sides::divide_circle(scene, &mut canvas, &mut voters, seating.divide());
    for (voter, station) in voters.iter().zip(stations) {
        station.draw(scene, &mut canvas, voter, &votes);
    }
    let mut obstacles: Vec<Rect> = stations.iter().flat_map(Station::areas).collect();
    obstacles.extend([seating.phases, seating.majority].into_iter().chain(tear));
    if scene.shows(Sign::MetadataLog) {
        obstacles.extend(seating.note.into_iter().chain([seating.legend]));
        draw_logs(scene, &mut canvas, &voters, seating);
    }
    wires::draw(scene, &mut canvas, &voters, stations, obstacles, tear.map(|line| line.middle().y));
    canvas
}

fn draw_logs(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voters: &[Voter<'_>], seating: &Seating) {
    let focus = Focus::of(scene, voters);
    let agreement = Agreement::of(scene, voters);
    if agreement.is_none() {
        Logs { scene, voters, focus: &focus }.draw(canvas, &seating.stations, None);
    }
    focus.draw(canvas, seating.note.unwrap_or(seating.legend));
    if seating.note.is_some() || !focus.has_sentence() {
        legend::draw(scene, canvas, voters, agreement, seating.legend, seating.align.floor());
    }
    if let Some(overlap) = Overlap::of(scene, voters) {
        overlap.draw(canvas);
        overlap.surround(canvas, voters, &seating.stations);
    }
}
