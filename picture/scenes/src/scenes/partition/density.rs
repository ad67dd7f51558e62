//! The densities of the lanes, from the most generous to the tightest.

use crate::parts::card::CardForm;
use crate::picture::layout::space;

/// What a layout has space for.
#[derive(Clone, Copy, Debug)]
pub(super) struct Density {
    /// Between two lanes.
    pub(super) gap: f64,
    /// Between the lanes and the frame of the ISR.
    pub(super) frame: f64,
    /// The least height of a lane without its notes and gauges. Lanes share the height that is left over.
    pub(super) lane_height: f64,
    /// Whether a wide layout shows fewer records, so that its lanes can be lower.
    pub(super) is_flat: bool,
    /// The fewest records that a flat lane may show.
    pub(super) min_records: u32,
    /// The heights of optional lines, which are zero for a line that is omitted.
    pub(super) ruler: f64,
    pub(super) notes: f64,
    pub(super) outside_heading: f64,
    /// The room for a record's tally: the line below the lanes of a single column.
    pub(super) tally_line: f64,
    /// The least distance between the lanes and the cards in the corners, in which their wires have labels.
    pub(super) clearance: f64,
    /// The steps of a Raft group's election.
    pub(super) steps: f64,
    /// The line above the ruler, which has the high watermark's pill.
    pub(super) pill: f64,
    /// The forms of the cards.
    pub(super) controller: CardForm,
    pub(super) producer: CardForm,
    pub(super) consumer: CardForm,
    /// The index of a ring's height in a single column. Without one, cards take the ring's place.
    pub(super) ring: Option<usize>,
    /// The most producers, and the most consumers.
    pub(super) max_clients: usize,
}

const SPACIOUS: Density = Density {
    gap: space::LOOSE,
    frame: 10.0,
    lane_height: 90.0,
    is_flat: false,
    min_records: 5,
    ruler: 24.0,
    notes: 18.0,
    outside_heading: 26.0,
    tally_line: 0.0,
    clearance: 32.0,
    steps: 24.0,
    pill: 26.0,
    controller: CardForm::Low(2),
    producer: CardForm::Low(2),
    consumer: CardForm::Low(2),
    ring: Some(0),
    max_clients: 4,
};
const REGULAR: Density = Density {
    gap: space::NORMAL,
    frame: space::SNUG,
    lane_height: 56.0,
    ruler: 22.0,
    outside_heading: 20.0,
    clearance: space::WIDE,
    ..SPACIOUS
};
const COMPACT: Density = Density {
    gap: space::TIGHT,
    lane_height: 48.0,
    steps: 0.0,
    clearance: space::NORMAL,
    consumer: CardForm::Low(1),
    ..REGULAR
};
const LOW_CARDS: Density = Density { controller: CardForm::Low(1), ..COMPACT };
const FLAT: Density = Density { is_flat: true, ..LOW_CARDS };
const LOW_PRODUCERS: Density = Density { producer: CardForm::Low(1), outside_heading: 0.0, ..FLAT };

pub(super) const WIDE: &[Density] = &[
    Density {
        controller: CardForm::Low(3),
        producer: CardForm::Low(3),
        lane_height: 104.0,
        clearance: 44.0,
        ..SPACIOUS
    },
    SPACIOUS,
    REGULAR,
    COMPACT,
    LOW_CARDS,
    Density { producer: CardForm::Low(1), ..LOW_CARDS },
    FLAT,
    LOW_PRODUCERS,
    Density { max_clients: 2, ..LOW_PRODUCERS },
    Density { max_clients: 1, outside_heading: 0.0, ..FLAT },
    Density {
        max_clients: 1,
        outside_heading: 0.0,
        lane_height: 44.0,
        gap: space::HAIR,
        frame: space::TIGHT,
        ruler: 20.0,
        min_records: 4,
        clearance: space::HAIR,
        ..FLAT
    },
];

const COLUMN: Density = Density {
    gap: space::TIGHT,
    frame: space::TIGHT,
    lane_height: 56.0,
    ruler: 16.0,
    notes: 14.0,
    outside_heading: 16.0,
    tally_line: 24.0,
    controller: CardForm::TwoLines,
    producer: CardForm::TwoLines,
    consumer: CardForm::TwoLines,
    pill: 20.0,
    max_clients: 3,
    ..SPACIOUS
};
const SHORT_CONSUMERS: Density =
    Density { lane_height: 50.0, consumer: CardForm::OneLine, pill: 0.0, ..COLUMN };
const SHORT_CLIENTS: Density = Density { producer: CardForm::OneLine, ..SHORT_CONSUMERS };
const SHORT_CARDS: Density = Density {
    gap: space::HAIR,
    frame: 3.0,
    lane_height: 47.0,
    ruler: 14.0,
    controller: CardForm::OneLine,
    ring: Some(1),
    ..SHORT_CLIENTS
};
const NO_TALLY: Density = Density { tally_line: 0.0, steps: 0.0, outside_heading: 0.0, ..SHORT_CARDS };
const NO_NOTES: Density = Density { notes: 0.0, lane_height: 45.0, ..NO_TALLY };
const NO_RULER: Density = Density { ruler: 0.0, lane_height: 44.0, ..NO_NOTES };

pub(super) const NARROW: &[Density] = &[
    COLUMN,
    SHORT_CONSUMERS,
    SHORT_CLIENTS,
    SHORT_CARDS,
    NO_TALLY,
    NO_NOTES,
    Density { ring: Some(2), ..NO_NOTES },
    Density { ring: Some(2), max_clients: 1, ..NO_NOTES },
    Density { ring: None, max_clients: 1, ..NO_NOTES },
    Density { ring: None, max_clients: 1, ..NO_RULER },
];
