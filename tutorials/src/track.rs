//! The course: the lessons, grouped into tracks in the recommended order.
//!
//! A lesson keeps its name and number wherever it is placed, because links, stored progress and the glossary refer to
//! them.

use crate::Item;
use crate::{CHAPTERS, Chapter};

/// A track's part in the course.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TrackKind {
    /// The lessons that every student takes, in order.
    Core,
    /// An optional subject that builds on the core.
    Topic,
    /// An optional subject about older releases.
    History,
}

/// A series of lessons on one subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Track {
    /// The name used in text keys: `course.track.basics`.
    pub name: &'static str,
    kind: TrackKind,
    /// The numbers of the track's lessons, in order.
    numbers: &'static [u8],
    /// The labs and incidents that practise its lessons, as homework names them.
    practice: &'static [&'static str],
}

/// All tracks, in the recommended order. Every chapter is in exactly one.
pub const TRACKS: &[Track] = &[
    Track {
        name: "basics",
        kind: TrackKind::Core,
        numbers: &[1, 3, 4, 2, 15, 9, 8],
        practice: &["lab high-watermark", "lab vote", "incident 01-missing-copies"],
    },
    Track {
        name: "consensus",
        kind: TrackKind::Topic,
        numbers: &[10, 37, 11, 12, 13],
        practice: &["incident 09-flapping"],
    },
    Track {
        name: "failures",
        kind: TrackKind::Topic,
        numbers: &[7, 14],
        practice: &["lab leader", "incident 12-two-topics-down"],
    },
    Track {
        name: "producers",
        kind: TrackKind::Topic,
        numbers: &[16, 17, 28],
        practice: &["lab acknowledgement", "lab duplicate", "incident 06-slow-checkout"],
    },
    Track {
        name: "consumers",
        kind: TrackKind::Topic,
        numbers: &[18, 19, 24, 25, 26, 27],
        practice: &["incident 02-stalled-invoices", "incident 04-busy-and-behind"],
    },
    Track {
        name: "storage",
        kind: TrackKind::Topic,
        numbers: &[21, 22, 23],
        practice: &["incident 03-running-out", "incident 11-frozen-ledger", "incident 14-small-disks"],
    },
    Track {
        name: "operations",
        kind: TrackKind::Topic,
        numbers: &[20, 29, 30, 31, 32, 33, 34, 35, 36],
        practice: &[
            "lab isr",
            "incident 07-rejected-orders",
            "incident 08-midnight-latency",
            "incident 13-before-the-power-down",
        ],
    },
    Track { name: "old-bugs", kind: TrackKind::History, numbers: &[5, 6], practice: &["lab truncation"] },
];

impl Track {
    /// The track's part in the course.
    pub fn kind(&self) -> TrackKind {
        self.kind
    }

    /// Whether this is the topic that the core course leads into. The student chooses among the others.
    pub fn follows_core(&self) -> bool {
        TRACKS.iter().find(|track| track.kind != TrackKind::Core) == Some(self)
    }

    /// What to practise after the track.
    pub fn practice(&self) -> impl Iterator<Item = Item> + use<> {
        self.practice.iter().filter_map(|item| Item::read(item).ok())
    }

    /// The track's chapters, in order.
    pub fn chapters(&self) -> impl Iterator<Item = &'static Chapter> + use<> {
        let numbers = self.numbers;
        numbers.iter().filter_map(|&number| CHAPTERS.get(usize::from(number) - 1))
    }
}

/// All chapters in the recommended order, track by track.
pub fn course() -> impl Iterator<Item = &'static Chapter> {
    TRACKS.iter().flat_map(Track::chapters)
}

impl Chapter {
    /// The chapter's number, from 1, as in its name. A custom lesson has none.
    pub fn number(&self) -> Option<usize> {
        CHAPTERS.iter().position(|chapter| chapter.name == self.name).map(|index| index + 1)
    }

    /// Whether this is the last lesson of the core course.
    pub fn ends_core_course(&self) -> bool {
        let core = TRACKS.iter().filter(|track| track.kind == TrackKind::Core);
        core.flat_map(Track::chapters).last() == Some(self)
    }

    /// Whether the student chooses a topic after this lesson, instead of being led to the next one.
    pub fn leads_to_topics(&self) -> bool {
        let sequel = TRACKS.iter().filter(|track| track.follows_core());
        sequel.flat_map(Track::chapters).last() == Some(self)
    }

    /// The next chapter in the course. The last chapter of a track is followed by the first of the next track.
    pub fn next(&self) -> Option<&'static Chapter> {
        course().skip_while(|chapter| chapter.name != self.name).nth(1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_track_names_labs_and_incidents_that_exist() {
        for track in TRACKS {
            let exists = |item: &Item| {
                [crate::incidents::INCIDENTS, &crate::labs::NAMES].concat().contains(&&*item.name)
            };
            assert_eq!(track.practice().filter(exists).count(), track.practice.len(), "{}", track.name);
        }
    }

    #[test]
    fn every_chapter_is_in_exactly_one_track() {
        let mut numbers: Vec<u8> = TRACKS.iter().flat_map(|track| track.numbers).copied().collect();
        numbers.sort_unstable();
        assert!(numbers.into_iter().map(usize::from).eq(1..=CHAPTERS.len()));
    }

    #[test]
    fn the_core_course_comes_first_and_takes_about_an_hour() {
        let core: Vec<_> = course().take(7).collect();
        assert!(core.iter().filter_map(|chapter| chapter.number()).eq([1, 3, 4, 2, 15, 9, 8]));
        assert_eq!(course().position(Chapter::ends_core_course), Some(6));
        let lessons =
            core.iter().map(|chapter| chapter.lesson(kraftscope_words::Lang::English).expect("a lesson"));
        let minutes: u32 = lessons.map(|lesson| lesson.minutes()).sum();
        assert!((50..=65).contains(&minutes), "{minutes} minutes");
    }

    #[test]
    fn the_three_designs_follow_the_core_course() {
        assert!(course().skip(7).take(5).filter_map(Chapter::number).eq([10, 37, 11, 12, 13]));
        assert_eq!(course().position(Chapter::leads_to_topics), Some(11));
    }

    #[test]
    fn a_chapters_number_matches_its_name() {
        for chapter in CHAPTERS {
            assert_eq!(chapter.number(), chapter.name[..2].parse().ok());
        }
    }

    #[test]
    fn the_next_chapter_follows_the_tracks() {
        let next = |name| Chapter::named(name).expect("a chapter").next().map(|chapter| chapter.name);
        assert_eq!(next("17-which-partition"), Some("28-batching"));
        assert_eq!(next("28-batching"), Some("18-rebalance"));
        assert_eq!(next("06-epochs-all-the-way-down"), None);
        assert_eq!(Chapter::OWN.next(), None);
    }
}
