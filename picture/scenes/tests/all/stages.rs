//! The sizes of the page's stages, as a browser measures them, and the choice of what to check.
//!
//! While you work on a scene, `CHECK_SCENES=partition,logs` checks only the scenes with these names, and `CHECK_EVERY=5`
//! only every fifth beat.

use kraftscope_core::beats::Subject;
use kraftscope_words::Lang;
use std::sync::LazyLock;

/// Every beat is checked on these stages in English and Chinese.
const MAIN: [&str; 3] = ["laptop-sandbox", "tablet-question", "phone-sandbox"];
/// How many other pairs of a stage and a language each beat gets. They take turns.
const OTHERS_PER_BEAT: usize = 2;

/// A stage in one language.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Screen {
    pub(crate) name: &'static str,
    pub(crate) size: (f64, f64),
    pub(crate) lang: Lang,
}

pub(crate) static SCREENS: LazyLock<Vec<Screen>> = LazyLock::new(|| {
    let mut screens = Vec::new();
    for line in include_str!("stages.txt").lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let words: Vec<&str> = line.split_whitespace().collect();
        let size = (words[1].parse().expect("a width"), words[2].parse().expect("a height"));
        for lang in [Lang::English, Lang::Chinese, Lang::Portuguese] {
            screens.push(Screen { name: words[0], size, lang });
        }
    }
    assert!(MAIN.iter().all(|name| screens.iter().any(|screen| screen.name == *name)));
    screens
});

impl Screen {
    pub(crate) fn is_pane(&self) -> bool {
        self.name.contains("pane")
    }

    pub(crate) fn is_main(&self) -> bool {
        MAIN.contains(&self.name) && self.lang != Lang::Portuguese
    }
}

/// The number of a run's first beat. It depends on no other run, so a sample checks nothing that a full run omits.
pub(crate) fn first_turn(run: &str) -> usize {
    run.bytes().map(usize::from).sum()
}

/// The screens for the beat with this number.
pub(crate) fn for_beat(number: usize) -> Vec<Screen> {
    let every =
        std::env::var("CHECK_EVERY").map_or(1, |every| every.parse().expect("CHECK_EVERY is a number"));
    if !number.is_multiple_of(every) {
        return Vec::new();
    }
    let (mut screens, others): (Vec<Screen>, Vec<Screen>) =
        SCREENS.iter().partition(|screen| screen.is_main());
    let first = number / every * OTHERS_PER_BEAT % others.len();
    screens.extend(others.iter().cycle().skip(first).take(OTHERS_PER_BEAT));
    screens
}

pub(crate) fn is_selected(subject: Subject) -> bool {
    let name = match subject {
        Subject::Cluster => "cluster",
        Subject::Partition(_) => "partition",
        Subject::Logs => "logs",
        Subject::Metadata => "metadata",
        Subject::Log(_) => "log",
        Subject::Quorum | Subject::Voters(_) => "quorum",
        Subject::Group(_) => "group",
    };
    std::env::var("CHECK_SCENES").map_or(true, |names| names.split(',').any(|selected| selected == name))
}
