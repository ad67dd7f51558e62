//! Tests in a real browser.
//!
//! # Adding a case
//! A case is a function `fn(&mut Page) -> Result<()>` plus an entry in its file's `CASES`, named with a sentence that
//! states the expected behaviour. Register a new file in [`AREAS`]. Each case starts on a freshly loaded page of
//! 1440×900 CSS pixels, in English and the light theme, with empty storage and a ready cluster.
//!
//! - Interact with the page as a user would, with [`Page::click`], [`Page::press`] and [`Page::text_of`]. Elements are
//!   identified by `data-testid`.
//! - Use the scripting API, `window.kraftscope`, to reach a point in the run: `page.js("kraftscope.until('new
//!   leader')")`.
//! - Wait for conditions with [`Page::wait_until`]. Never sleep.
//! - Assert with `ensure!`, and include the values in the message.
//!
//! Cases run in Chromium, except those in [`engines`], which run in Firefox and WebKit. There, [`Page`] supports only
//! standard WebDriver features. If one of those browsers cannot be installed, its cases fail in CI and are skipped
//! elsewhere.
//!
//! A case that loops over all lessons, incidents or similar takes them from [`launch::sample`], so that only a full
//! run visits every one. CI runs the [`required`] cases and a sample of the others. Test logic that needs no browser
//! natively, with the page's `TestPage`.
//!
//! A case also fails if anything is logged to `console.error` or the page panics, unless it calls
//! [`Page::expect_console_errors`]. A failed attempt leaves a screenshot and a transcript in `target/browser/`. See
//! [`verdict`] for the retry policy.
mod about;
mod accessibility;
mod actions;
mod articles;
mod assistive;
mod backup;
mod bug_search;
mod busy;
mod charts;
mod claims;
mod classroom;
mod compare;
mod controls;
mod dock;
mod downloads;
mod embed;
mod engines;
mod exam;
mod export;
mod grading;
mod groups;
mod harness;
mod homework;
mod hosts;
mod import;
mod journey;
mod keyboard;
pub(crate) mod labs;
mod learning;
mod lessons;
mod links;
mod live;
mod logs;
mod metadata;
mod modes;
mod offline;
mod oncall;
mod overrides;
mod picture;
mod plans;
mod prerendered;
mod present;
mod readability;
mod required;
mod results;
mod rounds;
mod runner;
mod running;
mod scenes;
mod scorm;
mod script_api;
mod search;
mod sequence;
mod serve;
mod shell;
mod sites;
mod size;
mod smoke;
mod stages;
mod steady;
mod storage;
mod stories;
mod tasks;
mod texts;
mod verdict;
mod viewpoint;
mod walks;
mod welcome;
mod whiteboard;
mod why;

pub(crate) use offline::wait_until_cached;
pub(crate) use runner::{Args, run};
pub(crate) use script_api::compare_with_native;

pub(crate) use stories::KNOBS;

use crate::page::{Page, View, thing};
use anyhow::Result;

/// Everything that a close-up scene draws. Unlike the scene's own box, its bounding box includes any overflow.
const SCENE_SHAPES: &str = ".sc-svg > g[aria-hidden]";

/// A test case: a sentence that states the expected behaviour, and the function that checks it.
pub(crate) struct Case {
    name: &'static str,
    run: fn(&mut Page) -> Result<()>,
}

/// The text of a script in an npm package. If the package cannot be installed, reports the check as skipped, which is an
/// error in CI, and returns `None`.
fn npm_script(folder: &str, package: &str, file: &str) -> Result<Option<String>> {
    match xtask::install::npm(folder, package, file) {
        Ok(path) => xtask::shell::read(&path).map(Some),
        Err(why) => {
            let skipped = launch::skip(&format!("a case that needs {package}"), &format!("{why:#}"));
            skipped.map(|()| None).map_err(anyhow::Error::msg)
        }
    }
}

/// The modules in this directory, in execution order.
const AREAS: &[(&str, &[Case])] = &[
    ("harness", harness::CASES),
    ("smoke", smoke::CASES),
    ("shell", shell::CASES),
    ("about", about::CASES),
    ("texts", texts::CASES),
    ("picture", picture::CASES),
    ("welcome", welcome::CASES),
    ("prerendered", prerendered::CASES),
    ("serve", serve::CASES),
    ("script_api", script_api::CASES),
    ("links", links::CASES),
    ("storage", storage::CASES),
    ("walks", walks::CASES),
    ("backup", backup::CASES),
    ("embed", embed::CASES),
    ("offline", offline::CASES),
    ("downloads", downloads::CASES),
    ("hosts", hosts::CASES),
    ("keyboard", keyboard::CASES),
    ("busy", busy::CASES),
    ("controls", controls::CASES),
    ("dock", dock::CASES),
    ("charts", charts::CASES),
    ("bug-search", bug_search::CASES),
    ("actions", actions::CASES),
    ("groups", groups::CASES),
    ("journey", journey::CASES),
    ("size", size::CASES),
    ("why", why::CASES),
    ("metadata", metadata::CASES),
    ("overrides", overrides::CASES),
    ("whiteboard", whiteboard::CASES),
    ("modes", modes::CASES),
    ("compare", compare::CASES),
    ("results", results::CASES),
    ("scenes", scenes::CASES),
    ("sequence", sequence::CASES),
    ("learning", learning::CASES),
    ("tasks", tasks::CASES),
    ("homework", homework::CASES),
    ("grading", grading::CASES),
    ("oncall", oncall::CASES),
    ("labs", labs::CASES),
    ("lessons", lessons::CASES),
    ("running", running::CASES),
    ("stories", stories::CASES),
    ("articles", articles::CASES),
    ("search", search::CASES),
    ("logs", logs::CASES),
    ("sites", sites::CASES),
    ("rounds", rounds::CASES),
    ("viewpoint", viewpoint::CASES),
    ("stages", stages::CASES),
    ("steady", steady::CASES),
    ("claims", claims::CASES),
    ("readability", readability::CASES),
    ("export", export::CASES),
    ("present", present::CASES),
    ("plans", plans::CASES),
    ("classroom", classroom::CASES),
    ("exam", exam::CASES),
    ("scorm", scorm::CASES),
    ("accessibility", accessibility::CASES),
    ("assistive", assistive::CASES),
    ("import", import::CASES),
    ("live", live::CASES),
];

/// The cases of a default run, by the start of their names: one for each main way to use the page. They need
/// neither the command nor the articles, which that run does not build.
const QUICK_CASES: [&str; 10] = [
    "lessons::every lesson can be taken",
    "smoke::the single file starts",
    "scenes::the first screen shows a failover",
    "script_api::steps forward and back",
    "actions::a broker's menu crashes it",
    "links::a share link brings back",
    "texts::a Chinese browser",
    "rounds::a drill survives a reload",
    "present::the user's run is presented",
    "serve::a screen waits for the worker",
];

/// The areas that run on `dist/` when it is built. They cover what the release build or its packaging could break: loading, the
/// simulator's results, the search worker, the service worker, the SCORM package and the articles.
const DIST_AREAS: [&str; 6] = ["smoke", "script_api", "bug-search", "offline", "scorm", "articles"];
