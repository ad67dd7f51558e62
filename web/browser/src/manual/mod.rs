//! `cargo xtask manual [NAME...]`: retakes the pictures of the README and the manual.
//!
//! `docs/pictures/list.txt` gives each picture's link and steps, and describes its own format.
mod list;

use crate::page::{Page, View};
use crate::stage::Stage;
use anyhow::{Context, Result, ensure};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use list::{Picture, Step};
use serde_json::json;
use xtask::Profile;
use xtask::shell;

/// The folder of the list and the pictures, relative to the project root.
const FOLDER: &str = "docs/pictures";
/// The name of the README's animation.
pub(crate) const ANIMATION: &str = "running";
/// The quality of a screenshot, out of 100.
const QUALITY: u8 = 80;

/// Defines `window.controls`.
const CONTROLS: &str = include_str!("controls.js");
/// Defines `window.recorder`.
const RECORDER: &str = concat!(include_str!("webp.js"), include_str!("recorder.js"));

/// Retakes the named pictures, or all if there is no name. A picture that fails keeps its file.
pub(crate) fn retake(names: &[String]) -> Result<()> {
    let folder = shell::root().join(FOLDER);
    let text = shell::read(&folder.join("list.txt"))?;
    let mut pictures = list::parse(&text)?;
    for name in names {
        ensure!(pictures.iter().any(|picture| picture.name == name), "{FOLDER}/list.txt has no `{name}`");
    }
    if !names.is_empty() {
        pictures.retain(|picture| names.iter().any(|name| name == picture.name));
    }

    let stage = Stage::new(Profile::Dev)?;
    let mut page = stage.browser()?;
    let mut failures = Vec::new();
    for picture in pictures {
        let file = format!("{}.webp", picture.name);
        match take(&mut page, &picture) {
            Ok(bytes) => {
                println!("{FOLDER}/{file}: {} kB", bytes.len() / 1000);
                shell::write(&folder.join(file), bytes)?;
            }
            Err(error) => {
                eprintln!("{FOLDER}/{file}: {error:#}");
                failures.push(picture.name);
            }
        }
    }
    ensure!(failures.is_empty(), "these pictures were not retaken: {}", failures.join(", "));
    Ok(())
}

/// Returns the picture as a WebP file.
fn take(page: &mut Page, picture: &Picture) -> Result<Vec<u8>> {
    let is_animated = picture.is_animated();
    page.reset()?;
    page.look(View {
        width: picture.width,
        height: picture.height,
        reduced_motion: !is_animated,
        ..View::default()
    })?;
    page.open(&format!("?newcomer{}", picture.link))?;
    page.run(CONTROLS, &[])?;
    page.js("kraftscope.pause()")?;
    if is_animated {
        page.run(RECORDER, &[])?;
    }
    settle(page)?;
    for step in &picture.steps {
        perform(page, step).with_context(|| format!("{step:?}"))?;
        settle(page)?;
    }
    if is_animated {
        return Ok(STANDARD.decode(page.js_text("recorder.file()")?)?);
    }
    page.js("controls.dismissNotice()")?;
    settle(page)?;
    page.screenshot_webp(QUALITY)
}

fn perform(page: &Page, step: &Step) -> Result<()> {
    match *step {
        Step::Load(lines) => call(page, "controls.load", &lines.replace("; ", "\n")),
        Step::Act(line) => call(page, "controls.act", line),
        Step::Scene(name) => call(page, "controls.scene", name),
        Step::Choose(label) => {
            page.wait_long_until(&format!("!!controls.find({})", json!(label)))?;
            call(page, "controls.choose", label)
        }
        Step::Click(id) => page.click(id),
        Step::Type { id, text } => {
            page.fill(id, "")?;
            page.type_into(id, text)
        }
        Step::Scroll(id) => call(page, "controls.scrollTo", id),
        Step::Press(key) => page.press(&[key]),
        Step::Forward(text) => call(page, "controls.forwardTo", text),
        Step::Expect(text) => page.wait_long_until(&format!("controls.shows({})", json!(text))),
        Step::Record(text) => call(page, "recorder.recordTo", text),
    }
}

fn call(page: &Page, function: &str, argument: &str) -> Result<()> {
    page.run(&format!("return {function}(arguments[0])"), &[json!(argument)]).map(drop)
}

fn settle(page: &Page) -> Result<()> {
    page.js("controls.settle()").map(drop)
}
