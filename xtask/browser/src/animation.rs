//! `cargo xtask animation`: records the README's animation, a commit and a failover, beat by beat with captions.
//!
//! The page plays on a fake clock, so the result does not depend on the speed of the machine.
use crate::page::View;
use crate::shell;
use crate::stage::Stage;
use anyhow::{Context, Result};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use xtask::Profile;

/// The output path, relative to the project root.
const FILE: &str = ".github/beats.webp";

/// Defines `window.recording`, a generator that records one beat per call and finally returns the file in base64.
const SCRIPT: &str = include_str!("animation.js");

pub(crate) fn run(args: shell::Args) -> Result<()> {
    args.finish()?;
    let stage = Stage::new(Profile::Dev)?;
    let mut page = stage.browser()?;
    page.reset()?;
    page.look(View { width: 1280, height: 900, language: "en", ..View::default() })?;
    page.open("")?;
    page.run(SCRIPT, &[])?;
    loop {
        let next = page.run("return recording.next()", &[])?;
        let value = next["value"].as_str().context("the recording returned no text")?;
        if next["done"] == true {
            let bytes = STANDARD.decode(value)?;
            println!("{FILE}: {} kB", bytes.len() / 1000);
            return shell::write(&shell::root().join(FILE), bytes);
        }
        println!("{value}");
    }
}
