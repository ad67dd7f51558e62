//! `cargo xtask picture`: generates the placeholder image of the opening cluster, which `index.html` shows while the
//! page loads.
//!
//! The page renders it once for each window size. Only the parts that are identical in every language are kept, so it
//! contains no text. Its colours come from the style sheets. A test checks that the file is up to date.
use crate::page::{Page, View};
use crate::stage::Stage;
use anyhow::{Context, Result};
use serde_json::{Value, json};
use xtask::Profile;
use xtask::shell;

/// The output path, relative to the project root.
pub(crate) const FILE: &str = "static/opening.html";

/// The CSS class of each picture, which names the size of its layout, and a window that gets that layout.
const WINDOWS: [(&str, u32, u32); 12] = [
    ("still-1248x560", 1440, 900),
    ("still-1366x514", 1366, 768),
    ("still-1260x460", 1280, 720),
    ("still-1024x482", 1024, 768),
    ("still-1260x390", 1280, 660),
    ("still-900x390", 960, 700),
    ("still-640x500", 768, 1024),
    ("still-640x342", 800, 640),
    ("still-360x510", 390, 844),
    ("still-390x370", 390, 664),
    ("still-360x330", 360, 640),
    ("still-320x330", 320, 640),
];

/// Returns the stage as a tree or, given the tree for another language, the markup that both share.
const SCRIPT: &str = include_str!("picture.js");

/// Seeks to the state in which the page opens.
pub(crate) const OPENING: &str = "kraftscope.pause(); kraftscope.seek(0); kraftscope.until('acked >= 12')";

pub(crate) fn run() -> Result<()> {
    let stage = Stage::new(Profile::Dev)?;
    shell::write(&shell::root().join(FILE), draw(&mut stage.browser()?)?)?;
    println!("updated {FILE}");
    Ok(())
}

/// The window sizes at which the placeholder is rendered.
pub(crate) fn windows() -> impl Iterator<Item = View> {
    WINDOWS.into_iter().map(|(_, width, height)| View {
        width,
        height,
        touch: width < 500,
        ..View::default()
    })
}

/// Renders the placeholder from the current page.
pub(crate) fn draw(page: &mut Page) -> Result<String> {
    let mut pictures = String::new();
    for ((class, ..), view) in WINDOWS.into_iter().zip(windows()) {
        let mut drawn = Value::Null;
        for language in ["en", "zh-CN"] {
            page.reset()?;
            page.look(View { language, ..view })?;
            page.open("?newcomer")?;
            page.run(OPENING, &[])?;
            page.wait_for_paint()?;
            drawn = page.run(SCRIPT, &[drawn, json!(class)])?;
        }
        pictures += drawn.as_str().context("the page rendered no stage")?;
    }
    Ok(pictures)
}
