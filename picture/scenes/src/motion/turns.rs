//! Lets messages leave one after the other if their tokens would otherwise meet.

use super::travel::Flight;
use crate::geometry::Rect;
use crate::picture::layout::space;
use kraftscope_core::sort::Order;
use kraftscope_words::caption::distinct;

/// The most messages of one phase that take turns. More would be too fast to follow.
const MAX_TURNS: usize = 6;
/// The delays between two departures that are tried, as parts of one journey. With the last, no two travel together.
const HEADWAYS: [f64; 6] = [0.0, 0.2, 0.3, 0.45, 0.65, 1.0];
/// The number of moments at which tokens are compared.
const SAMPLES: u32 = 64;

/// No record leaves before `earliest`, when the logs have scrolled.
pub(super) fn stagger(flights: &mut [Flight], earliest: f64) {
    for phase in distinct(flights.iter().map(|flight| flight.message.phase)) {
        let mut group: Vec<&mut Flight> =
            flights.iter_mut().filter(|flight| flight.message.phase == phase).collect();
        let (mut from, to) = phase.span();
        if group
            .iter()
            .any(|flight| flight.message.load().is_some() && flight.message.trip.from.partition().is_some())
        {
            from = from.max(earliest);
        }
        if group.len() <= MAX_TURNS && !maybe_stagger_rows(&mut group, (from, to)) {
            stagger_group(&mut group, (from, to));
        }
    }
}

/// Lets the records of each partition take their own turns, and returns whether that keeps all tokens apart.
fn maybe_stagger_rows(group: &mut [&mut Flight], span: (f64, f64)) -> bool {
    let row =
        |flight: &&mut Flight| flight.message.trip.from.partition().and(flight.message.trip.to.partition());
    let are_records = group.iter().all(|flight| flight.message.load().is_some());
    if !are_records || distinct(group.iter().filter_map(row)).len() < 2 {
        return false;
    }
    group.order_by(row);
    for flights in group.chunk_by_mut(|first, second| row(first) == row(second)) {
        stagger_group(flights, span);
    }
    stay_apart(group, span)
}

fn stagger_group(group: &mut [&mut Flight], (from, to): (f64, f64)) {
    for headway in HEADWAYS {
        let journey = (to - from) / (1.0 + headway * (group.len() - 1) as f64);
        // Both orders are tried, because a fast token would catch up with a slow one.
        for _ in 0..2 {
            for (turn, flight) in group.iter_mut().enumerate() {
                let departure = from + turn as f64 * headway * journey;
                flight.span = (departure, departure + journey);
            }
            if group.len() == 1 || stay_apart(group, (from, to)) {
                return;
            }
            group.reverse();
        }
    }
}

fn stay_apart(group: &[&mut Flight], (from, to): (f64, f64)) -> bool {
    !(1..SAMPLES).any(|sample| meet(group, from + (to - from) * f64::from(sample) / f64::from(SAMPLES)))
}

fn meet(group: &[&mut Flight], progress: f64) -> bool {
    let areas: Vec<Rect> = group.iter().filter_map(|flight| flight.token_area(progress)).collect();
    (1..areas.len())
        .any(|index| areas[..index].iter().any(|other| other.grow(space::NORMAL).overlaps(&areas[index])))
}
