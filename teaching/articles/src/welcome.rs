//! The keyframes of the simulator's first screen, which `static/welcome.js` plays while the simulator downloads.

use crate::figure::phrases;
use crate::{Files, parallel};
use kraftscope_scenes::clip::Items;
use kraftscope_scenes::keyframes::{Footage, Motion};
use kraftscope_scenes::svg::DEFS;
use kraftscope_scenes::welcome::{Recording, Suggestion};
use kraftscope_scenes::{Stage, hold_millis};
use kraftscope_words::Lang;
use kraftscope_words::caption::Caption;
use maud::html;
use serde::Serialize;

#[derive(Debug, Serialize)]
struct File {
    defs: &'static str,
    items: Vec<String>,
    beats: Vec<Beat>,
    failovers: Vec<Vec<Beat>>,
}

#[derive(Debug, Serialize)]
struct Beat {
    motion: Motion,
    hold: f64,
    caption: String,
    suggestion: String,
}

/// A file `LANG-SIZE.bin` for each language and each of these sizes, such as `1366x514`.
///
/// # Errors
/// Fails if a size cannot be parsed.
pub fn welcome_files(sizes: &[&str]) -> Result<Files, String> {
    // A recording cannot be shared between threads.
    let files = parallel::map(&Lang::ALL, |lang| in_language(*lang, sizes));
    files.into_iter().try_fold(Files::new(), |all, own| Ok(all.into_iter().chain(own?).collect()))
}

fn in_language(lang: Lang, sizes: &[&str]) -> Result<Files, String> {
    let recording = Recording::new()?;
    let mut files = Files::new();
    for name in sizes {
        let size = parse_size(name).ok_or_else(|| format!("'{name}' is not a size, such as 1366x514"))?;
        let file = serde_json::to_string(&draw(&recording, &recording.stage(lang, size)));
        files.insert(format!("{}-{name}.bin", lang.tag()), file.map_err(|error| error.to_string())?);
    }
    Ok(files)
}

fn parse_size(name: &str) -> Option<(f64, f64)> {
    let (width, height) = name.split_once('x')?;
    Some((width.parse().ok()?, height.parse().ok()?))
}

fn draw(recording: &Recording, stage: &Stage<'_>) -> File {
    let mut items = Items::default();
    let mut draw_all =
        |beats: &Vec<Footage>| beats.iter().map(|footage| beat(footage, stage, &mut items)).collect();
    let beats = draw_all(&recording.beats);
    let failovers = recording.failovers.iter().map(draw_all).collect();
    File { defs: DEFS, items: items.into_list(), beats, failovers }
}

fn beat(footage: &Footage, stage: &Stage<'_>, items: &mut Items) -> Beat {
    let caption = stage.caption(&footage.beat);
    let suggestion = Suggestion::of(&footage.end().view, stage.subject);
    Beat {
        motion: footage.motion(stage, items),
        hold: hold_millis(&footage.beat),
        caption: markup(&caption),
        suggestion: suggestion.map(|it| it.label(&stage.words)).unwrap_or_default(),
    }
}

fn markup(caption: &Caption) -> String {
    html! { p { (phrases(caption)) } p.caption-why { (caption.why) } }.into_string()
}
