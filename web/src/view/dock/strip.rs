//! The columns of all lanes at one scale, updated incrementally as the run grows. Each mark is processed once per
//! scale, so a run of 100,000 events costs nothing while paused and little while growing. Also does hit testing.

use crate::run::marks::{Column, LANES, Mark, Marks, Scale, extend_columns};
use kraftscope_core::note::NoteLane;

/// The hit radius for marks, in pixels.
const REACH: f64 = 5.0;

/// The columns of the lanes, in the order of [`LANES`].
#[derive(Clone, Debug, Default)]
pub(super) struct Strip {
    scale: Option<Scale>,
    past: u64,
    seen: [usize; 5],
    columns: [Vec<Column>; 5],
}

impl Strip {
    /// Syncs the columns with the marks and returns whether they changed.
    pub(super) fn update(&mut self, marks: &Marks, scale: Scale, past: u64) -> bool {
        let fresh = self.scale != Some(scale)
            || self.past != past
            || LANES.iter().zip(self.seen).any(|(lane, seen)| marks.lane(*lane).len() < seen);
        if fresh {
            *self = Strip { scale: Some(scale), past, ..Strip::default() };
        }
        let mut changed = fresh;
        for (place, lane) in LANES.into_iter().enumerate() {
            let all = marks.lane(lane);
            changed |= all.len() > self.seen[place];
            extend_columns(&mut self.columns[place], &all[self.seen[place]..], &scale);
            self.seen[place] = all.len();
        }
        changed
    }

    /// The columns of the lane at this index.
    pub(super) fn lane(&self, place: usize) -> &[Column] {
        &self.columns[place]
    }
}

/// The result of a hit test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Hit {
    /// The mark. A notable mark wins over a nearer ordinary one.
    pub(super) mark: Mark,
    /// The number of other marks at the same position in the lane.
    pub(super) others: u32,
}

/// The lane's mark at this pixel.
pub(super) fn hit(marks: &Marks, lane: NoteLane, scale: &Scale, x: f64) -> Option<Hit> {
    let all = marks.lane(lane);
    let left = scale.time((x - REACH).max(0.0));
    let right = scale.time((x + REACH).min(scale.width));
    let first = all.partition_point(|mark| mark.time < left);
    let near = &all[first..first + all[first..].partition_point(|mark| mark.time <= right)];
    let distance = |mark: &Mark| (scale.x(mark.time) - x).abs();
    let best =
        near.iter().min_by(|a, b| (!a.notable).cmp(&!b.notable).then(distance(a).total_cmp(&distance(b))))?;
    Some(Hit { mark: *best, others: near.len() as u32 - 1 })
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::history::History;
    use kraftscope_core::id::StepId;
    use kraftscope_core::time::Time;
    use kraftscope_core::world::genesis::Genesis;

    fn run(events: u64) -> (History, Marks) {
        let mut history = History::new(Genesis::default()).expect("the default genesis is valid");
        history.seek(StepId(events));
        let mut marks = Marks::default();
        marks.extend(&history);
        (history, marks)
    }

    fn of(marks: &Marks, scale: Scale) -> Strip {
        let mut strip = Strip::default();
        strip.update(marks, scale, 0);
        strip
    }

    #[test]
    fn incrementally_built_columns_match_a_full_rebuild() {
        let (mut history, mut marks) = run(500);
        let scale = Scale::new(Time(0), Time(20_000_000), 300.0);
        let mut strip = of(&marks, scale);
        history.seek(StepId(3000));
        marks.extend(&history);
        assert!(strip.update(&marks, scale, 0));
        assert!(!strip.update(&marks, scale, 0));
        let whole = of(&marks, scale);
        assert_eq!(strip.columns, whole.columns);
        assert_eq!(whole.lane(0), marks.columns(LANES[0], &scale));
    }

    #[test]
    fn a_new_scale_or_a_changed_past_rebuilds_the_columns() {
        let (_, marks) = run(500);
        let scale = Scale::new(Time(0), Time(20_000_000), 300.0);
        let mut strip = of(&marks, scale);
        assert!(strip.update(&marks, scale, 1));
        assert!(strip.update(&marks, Scale::new(Time(0), Time(1_000_000), 300.0), 1));
        assert!(strip.update(&Marks::default(), scale, 1));
        assert_eq!(strip.lane(0), []);
    }

    #[test]
    fn the_pointer_prefers_a_notable_mark_to_a_nearer_routine_mark() {
        let (_, marks) = run(3000);
        let scale = Scale::new(Time(0), Time(60_000_000_000), 10.0);
        let found = hit(&marks, NoteLane::Elections, &scale, 0.0).expect("elections happened");
        assert!(found.mark.notable);
        assert_eq!(found.others as usize, marks.lane(NoteLane::Elections).len() - 1);
        assert_eq!(hit(&marks, NoteLane::Elections, &scale, 9.0), None);
    }
}
