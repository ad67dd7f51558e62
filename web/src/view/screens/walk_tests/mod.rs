//! Seeded walks through the page, which must never forget.
//!
//! A walk starts at one of the page's places, and then uses the controls that the rendered page offers, the keys and
//! the menus of the picture. After every step it checks one of the properties in `properties`.
//!
//! `KRAFTSCOPE_WALK=START:SEED` repeats one walk, and `KRAFTSCOPE_WALKS=N` takes that many from each start.

mod cases;
mod formats;
mod properties;
mod steps;
mod teaching;

use crate::view::screens::test_page::TestPage;
use crate::{browser, storage};
use kraftscope_core::rng::Rng;
use properties::Property;
use std::panic::{AssertUnwindSafe, catch_unwind};

const STEPS_PER_WALK: usize = 24;
const WALKS_PER_START: u64 = 18;
/// How many walks the quick tests take.
const SAMPLED_WALKS: usize = 30;

/// Where walks start: a name, and links of which a walk takes one.
const STARTS: &[(&str, &[&str])] = &[
    ("first-screen", &["", "home"]),
    ("sandbox", &["sandbox"]),
    ("broken", &["sandbox"]),
    ("comparison", &["sandbox"]),
    ("lesson", &["lesson=01", "lesson=02", "lesson=03", "lesson=04", "lesson=05", "lesson=09", "lesson=14"]),
    ("task", &["lesson=03-leader-dies&card=8"]),
    ("what-if", &["lesson=03-leader-dies&card=2", "lesson=04-isr&card=2"]),
    ("passage", &["passage=04-isr&card=2", "search=leader epoch"]),
    ("challenge", &["challenge=02", "challenge=07", "challenge=16", "challenge=22"]),
    ("claim", &["claim=4", "claim=5", "claims"]),
    ("drill", &["drills"]),
    ("lab", &["lab=1", "lab=3", "labs"]),
    ("incident", &["incident=1&seed=1000001", "incident=2&seed=1000002"]),
    ("whiteboard", &["whiteboard"]),
    ("teach", &["teach", "exam", "assign", "grade"]),
    ("plan", &["plan=replication", "plan=blank"]),
    ("class", &["plan=replication", "plan=elections", "plan=designs"]),
    ("homework", &["learn"]),
    ("editor", &["lesson=03"]),
];

struct Walk {
    page: TestPage,
    rng: Rng,
    /// The steps so far, for the report of a failure.
    log: Vec<String>,
}

impl Walk {
    fn pick<T: Clone>(&mut self, all: &[T]) -> Option<T> {
        all.get(self.rng.below(all.len().max(1) as u32) as usize).cloned()
    }

    fn run(&mut self, start: &str) -> Result<(), String> {
        self.prepare(start);
        for _ in 0..STEPS_PER_WALK {
            let work = properties::Work::of(&self.page);
            let step = self.step();
            self.page.rest();
            self.page.save();
            work.check_kept(&self.page, step.as_ref())?;
            let property = self.pick(&Property::ALL).expect("a property");
            self.log.push(format!("check {property:?}"));
            property.check(&mut self.page)?;
        }
        Ok(())
    }
}

/// Returns what went wrong, with the steps that led there.
fn walk(start: usize, seed: u64) -> Option<String> {
    let (name, links) = STARTS[start];
    storage::testing::clear();
    browser::TEST_RNG.set(Some(Rng::new(seed)));
    let link = links[seed as usize % links.len()];
    let rng = Rng::new(seed * 100 + start as u64);
    let mut walk = Walk { page: TestPage::start(link), rng, log: vec![format!("open #{link}")] };
    let outcome = catch_unwind(AssertUnwindSafe(|| walk.run(name)));
    let error = outcome.unwrap_or_else(|_| Err("a panic".to_owned())).err()?;
    Some(format!("walk {name}:{seed}: {error}\n  {}", walk.log.join("\n  ")))
}

#[test]
fn the_page_forgets_nothing_on_a_random_walk() {
    let count = std::env::var("KRAFTSCOPE_WALKS").ok().map(|count| count.parse().expect("a number"));
    let seeds = 0..count.unwrap_or(WALKS_PER_START);
    let all = Vec::from_iter(seeds.flat_map(|seed| (0..STARTS.len()).map(move |start| (start, seed))));
    let walks = match std::env::var("KRAFTSCOPE_WALK") {
        Ok(chosen) => Vec::from_iter(chosen.split(',').map(|chosen| {
            let (name, seed) = chosen.split_once(':').expect("START:SEED");
            let start = STARTS.iter().position(|(start, _)| *start == name).expect("a start");
            (start, seed.parse().expect("a seed"))
        })),
        Err(_) if count.is_some() => all,
        Err(_) => Vec::from_iter(test_support::sample(&all, SAMPLED_WALKS).into_iter().copied()),
    };
    let failures = test_support::parallel::map(&walks, |(start, seed)| walk(*start, *seed));
    let failures = Vec::from_iter(failures.into_iter().flatten());
    assert!(failures.is_empty(), "{}\n{} of {} walks fail", failures.join("\n"), failures.len(), walks.len());
}
