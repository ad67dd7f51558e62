//! The motion of a beat as keyframes, which `static/keyframes.js` plays without the simulator.
//!
//! A beat is drawn every `SAMPLE_MILLIS`. Each item becomes a [`Track`]: its markup with a hole for every number
//! that changes, and the few values from which that number can be interpolated. The browser only fills in the holes, so
//! it knows nothing about scenes.

mod channel;
mod footage;
mod template;
mod track;

pub use channel::Channel;
pub use footage::Footage;
pub use track::Track;

use crate::clip::Items;
use crate::{Item, Picture, svg};
use kraftscope_core::sort::Order;
use serde::Serialize;
use track::Recorder;

/// The time between two drawn frames, in milliseconds. It divides the length of every beat.
pub(crate) const SAMPLE_MILLIS: f64 = 50.0;

/// The keyframes of one beat. Times are counted in samples from its start.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Motion {
    /// Its length in milliseconds.
    pub millis: f64,
    /// The number of its last sample.
    pub last: usize,
    /// The sample from which the picture has this `viewBox`, and this many CSS pixels per unit.
    pub views: Vec<(usize, String, f64)>,
    /// The tracks, in the order in which they are painted.
    pub tracks: Vec<Track>,
}

impl Motion {
    /// The keyframes of pictures that are `SAMPLE_MILLIS` apart. Their markup is added to `items`.
    pub fn of(pictures: impl IntoIterator<Item = Picture>, items: &mut Items) -> Motion {
        let mut recorders = Vec::new();
        let mut views: Vec<(usize, String, f64)> = Vec::new();
        let mut last = 0;
        for (sample, picture) in pictures.into_iter().enumerate() {
            let view_box = svg::view_box(&picture);
            if views.last().is_none_or(|(_, known, scale)| *known != view_box || *scale != picture.scale) {
                views.push((sample, view_box, picture.scale));
            }
            record(&mut recorders, sample, picture.items);
            last = sample;
        }
        let tracks = recorders.iter().filter_map(|recorder| recorder.track(items)).collect();
        Motion { millis: last as f64 * SAMPLE_MILLIS, last, views, tracks }
    }
}

/// Adds a frame. An item starts a new track if more than its numbers has changed, or its place in the order of painting.
fn record(recorders: &mut Vec<Recorder>, sample: usize, mut items: Vec<Item>) {
    // Transparent items are included, so that a fade starts from nothing.
    items.order_by(|item| item.layer);
    let mut next = 0;
    for item in items {
        let own = recorders[next..].iter().position(|recorder| recorder.awaits(sample, &item));
        let rejected = match own {
            Some(skipped) => {
                next += skipped + 1;
                recorders[next - 1].push(item).err()
            }
            None => Some(Box::new(item)),
        };
        if let Some(item) = rejected {
            recorders.insert(next, Recorder::new(sample, *item));
            next += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::geometry::{Point, Rect};
    use crate::{Layer, Paint, Shape};

    fn picture(items: Vec<Item>) -> Picture {
        Picture { width: 100.0, height: 50.0, scale: 1.0, items, targets: Vec::new() }
    }

    fn card(key: &str, x: f64) -> Item {
        Item::new(
            key,
            Layer::Body,
            None,
            vec![Shape::rect(Rect::new(x, 5.0, 8.0, 8.0), 2.0, Paint::Record(1))],
        )
    }

    /// Each track's first and last sample, markup and channels.
    fn tracks(pictures: impl IntoIterator<Item = Picture>) -> Vec<(usize, usize, String, Vec<Channel>)> {
        let mut items = Items::default();
        let motion = Motion::of(pictures, &mut items);
        let items = items.into_list();
        let describe = |Track(first, last, item, channels)| (first, last, items[item].clone(), channels);
        motion.tracks.into_iter().map(describe).collect()
    }

    #[test]
    fn an_even_movement_needs_two_keyframes() {
        let found = tracks((0..=10).map(|step| picture(vec![card("a", f64::from(step))])));
        let markup = r#"<g><rect x="<>" y="5" width="8" height="8" rx="2" class="f-r1"/></g>"#;
        assert_eq!(found, [(0, 10, markup.to_owned(), vec![vec![0, 0, 10, 1000]])]);
    }

    #[test]
    fn a_fade_starts_at_the_last_transparent_sample() {
        let opacities = [0.0, 0.0, 0.0, 0.5, 1.0, 1.0];
        let found = tracks(opacities.map(|opacity| picture(vec![card("a", 0.0).faded(opacity)])));
        let [(2, 5, markup, channels)] = &found[..] else { panic!("{found:?}") };
        assert!(markup.starts_with(r#"<g opacity="<>">"#), "{markup}");
        assert_eq!(channels, &[vec![2, 0, 4, 100, 5, 100]]);
    }

    #[test]
    fn a_number_in_a_text_is_not_interpolated() {
        let label = |text| Shape::text(Point::default(), text, 13.0, Paint::Ink);
        let frame = |text| picture(vec![Item::new("a", Layer::Label, None, vec![label(text)])]);
        let found = tracks(["offset 1", "offset 1", "offset 9"].map(frame));
        let spans: Vec<_> = found.iter().map(|track| (track.0, track.1, track.3.len())).collect();
        assert_eq!(spans, [(0, 1, 0), (2, 2, 0)]);
    }

    #[test]
    fn items_that_change_their_order_are_painted_in_the_new_order() {
        let frames = [vec![card("a", 1.0), card("b", 2.0)], vec![card("b", 2.0), card("a", 1.0)]];
        let found = tracks(frames.map(picture));
        let order = |sample: usize| {
            let shown = found.iter().filter(|track| (track.0..=track.1).contains(&sample));
            shown.map(|track| track.2.contains(r#"x="1""#)).collect::<Vec<_>>()
        };
        assert_eq!([order(0), order(1)], [[true, false], [false, true]]);
    }
}
