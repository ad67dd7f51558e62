//! The flight of a crown to a new leader.

use super::travel::Flight;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::figure::CROWN_KEY;
use crate::picture::blend::MOVE;
use crate::picture::icons::CROWN;
use crate::picture::timing::{ease, within};
use crate::picture::{Form, Item, Paint, Picture};
use crate::script::Token;
use std::f64::consts::PI;

/// The part of a change in which the crown flies.
const FLIGHT: (f64, f64) = (0.0, 0.8);
/// How much larger it is halfway, and how far it keeps from texts.
const SWELL: f64 = 0.45;
const CLEARANCE: f64 = 14.0;
/// How far its path is pulled aside, as parts of the distance. The first that passes no text is taken.
const DETOURS: [f64; 6] = [0.35, -0.35, 0.0, 0.7, -0.7, 1.0];

/// A crown that a beat puts on a figure.
#[derive(Clone, Debug)]
pub(super) struct Crowning {
    key: String,
    /// Without a free path, it grows in its place.
    path: Option<Curve>,
    /// The key of the former leader's crown, if it is that one which flies.
    former: Option<String>,
}

/// The crowns that are new at the end of a beat. One comes with the message that carries a crown, or else from the
/// former leader.
pub(super) fn find(start: &Picture, end: &Picture, flights: &[Flight]) -> Vec<Crowning> {
    let is_in = |picture: &Picture, key: &str| crowns(picture).any(|(item, _)| item.key == key);
    let new = crowns(end).filter(|(item, _)| item.shapes[0].fill == Paint::Gold && !is_in(start, &item.key));
    let crowning = |(item, goal): (&Item, Point)| {
        let orders = flights.iter().filter(|flight| {
            flight.message.token == Token::Icon(CROWN) && flight.message.trip.to.node() == item.owner
        });
        let former = crowns(start).filter(|(former, _)| !is_in(end, &former.key));
        let mut origins = orders
            .map(|order| (order.arrival(), None))
            .chain(former.map(|(former, at)| (at, Some(&former.key))));
        let found =
            origins.find_map(|(origin, former)| Some((free_path(origin, goal, [start, end])?, former)));
        Crowning {
            key: item.key.clone(),
            path: found.map(|found| found.0),
            former: found.and_then(|found| found.1.cloned()),
        }
    };
    new.map(crowning).collect()
}

fn crowns(picture: &Picture) -> impl Iterator<Item = (&Item, Point)> {
    picture.items.iter().filter(|item| item.key.starts_with(CROWN_KEY)).filter_map(|item| {
        match item.shapes.first()?.form {
            Form::Icon(_, at, ..) => Some((item, at)),
            _ => None,
        }
    })
}

fn free_path(from: Point, to: Point, pictures: [&Picture; 2]) -> Option<Curve> {
    // A positive detour leads upwards.
    let up = (to.x - from.x).signum();
    let paths = DETOURS
        .map(|detour| Curve::bent(from, to, (to.y - from.y) * detour * up, (from.x - to.x) * detour * up));
    paths.into_iter().find(|path| {
        let stops: [Point; 11] = std::array::from_fn(|stop| path.at(stop as f64 / 10.0));
        let is_inside = stops[1..10]
            .iter()
            .all(|at| at.y > CLEARANCE && (CLEARANCE..pictures[1].width - CLEARANCE).contains(&at.x));
        // At its ends, a crown is as near to the texts as a layout has put it.
        let gap = |text: Rect, at: Point| text.nearest(at).distance(at);
        let mut texts = pictures.into_iter().flat_map(|picture| &picture.items).flat_map(Item::texts);
        is_inside
            && texts.all(|(_, text)| {
                path.distance_to(text) + 0.5 >= CLEARANCE.min(gap(text, from)).min(gap(text, to))
            })
    })
}

impl Crowning {
    /// Moves the crown in a picture that shows this much of the change.
    pub(super) fn apply(&self, picture: &mut Picture, changed: f64, has_moves: bool) {
        if changed <= 0.0 || changed >= 1.0 {
            return;
        }
        picture.items.retain(|item| Some(&item.key) != self.former.as_ref());
        let Some(item) = picture.items.iter_mut().find(|item| item.key == self.key) else { return };
        let Form::Icon(_, at, scale, _) = &mut item.shapes[0].form else { return };
        let flown = ease(within(changed, FLIGHT));
        item.opacity = 1.0;
        match self.path {
            Some(path) => {
                *at = path.at(flown);
                *scale *= 1.0 + SWELL * (flown * PI).sin();
            }
            // It waits for its figure to arrive.
            None if has_moves => *scale *= within(changed, (MOVE.1, 1.0)),
            None => *scale *= flown,
        }
    }
}
