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
//! A case also fails if anything is logged to `console.error` or the page panics, unless it calls
//! [`Page::expect_console_errors`]. A failed attempt leaves a screenshot and a transcript in `target/browser/`. See
//! [`verdict`] for the retry policy.
mod access;
mod acting;
mod busy;
mod claims;
mod compare;
mod controls;
mod dock;
mod embed;
mod engines;
mod figures;
mod groups;
mod handle;
mod harness;
mod homework;
mod hunt;
mod journey;
mod keyboard;
mod labs;
mod learning;
mod lessons;
mod life;
mod links;
mod live;
mod modes;
mod offline;
mod oncall;
mod own;
mod picture;
mod plans;
mod present;
mod reading;
mod runner;
mod scenes;
mod scorm;
mod size;
mod smoke;
mod taking;
mod tasks;
mod texts;
mod trouble;
mod verdict;

pub(crate) use handle::compare_with_native;
pub(crate) use runner::run;

use crate::page::{Page, View};
use anyhow::Result;

/// Everything that a close-up scene draws. Unlike the scene's own box, its bounding box includes any overflow.
const SCENE_SHAPES: &str = ".sc-svg > g[aria-hidden]";

/// A test case: a sentence that states the expected behaviour, and the function that checks it.
pub(crate) struct Case {
    name: &'static str,
    run: fn(&mut Page) -> Result<()>,
}

/// The modules in this directory, in execution order.
const AREAS: &[(&str, &[Case])] = &[
    ("harness", harness::CASES),
    ("smoke", smoke::CASES),
    ("texts", texts::CASES),
    ("picture", picture::CASES),
    ("handle", handle::CASES),
    ("links", links::CASES),
    ("trouble", trouble::CASES),
    ("embed", embed::CASES),
    ("offline", offline::CASES),
    ("keyboard", keyboard::CASES),
    ("busy", busy::CASES),
    ("controls", controls::CASES),
    ("dock", dock::CASES),
    ("figures", figures::CASES),
    ("hunt", hunt::CASES),
    ("acting", acting::CASES),
    ("groups", groups::CASES),
    ("journey", journey::CASES),
    ("size", size::CASES),
    ("modes", modes::CASES),
    ("compare", compare::CASES),
    ("scenes", scenes::CASES),
    ("learning", learning::CASES),
    ("tasks", tasks::CASES),
    ("homework", homework::CASES),
    ("oncall", oncall::CASES),
    ("labs", labs::CASES),
    ("lessons", lessons::CASES),
    ("life", life::CASES),
    ("claims", claims::CASES),
    ("reading", reading::CASES),
    ("taking", taking::CASES),
    ("present", present::CASES),
    ("plans", plans::CASES),
    ("scorm", scorm::CASES),
    ("access", access::CASES),
    ("own", own::CASES),
    ("live", live::CASES),
];

/// The areas that also run on `dist/`. They cover what the release build or its packaging could break: loading, the
/// simulator's results, the search worker, the service worker and the SCORM package.
const DIST_AREAS: [&str; 5] = ["smoke", "handle", "hunt", "offline", "scorm"];
