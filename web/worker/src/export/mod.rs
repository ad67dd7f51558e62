//! Generates files. A run is replayed from its text, so even a long one is exported in full and the page never blocks.

mod events;
mod handout;

use crate::learn;
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_grading::{Format, scorm};
use kraftscope_messages::files::{Export, Table};
use kraftscope_scenes::svg::html_text;
use kraftscope_tools::commands::commands;
use kraftscope_tutorials::{Chapter, Lesson};

/// The element of the single-file build after which a package has its task.
const HEAD: &str = "<meta charset=\"utf-8\">";

pub(crate) fn make(export: Export) -> Result<Vec<u8>, String> {
    match export {
        Export::Events { run, end, texts, table, shown } => {
            events::table(&run, end, learn(&texts)?, table, shown.as_deref()).map(String::into_bytes)
        }
        Export::Handout { lesson, chapter, texts } => {
            let chapter = chapter.as_deref().and_then(Chapter::named);
            handout::write(&read(&lesson)?, chapter, learn(&texts)?).map(String::into_bytes)
        }
        Export::Commands { run, end } => Ok(commands(&at(&run, end)?).into_bytes()),
        Export::Scorm { task, fragment, page } => {
            let content = html_text(&serde_json::json!([task, fragment]).to_string());
            let page = page.replacen(
                HEAD,
                &format!("{HEAD}<meta name=\"kraftscope-task\" content=\"{content}\">"),
                1,
            );
            Ok(scorm::package(&crate::grading::read(&task)?.title, page))
        }
        Export::Questions { lesson, format } => {
            let format = Format::named(&format).ok_or_else(|| format!("unknown export format '{format}'"))?;
            Ok(format.write(&[kraftscope_grading::Quiz::of(&read(&lesson)?)?]))
        }
    }
}

/// The run at this event.
fn at(run: &str, event: u64) -> Result<History, String> {
    let mut history = History::from_text(run).map_err(|error| error.to_string())?;
    if history.event() != StepId(event) {
        history.seek(StepId(event));
    }
    Ok(history)
}

fn read(lesson: &str) -> Result<Lesson, String> {
    Lesson::read_custom(lesson).map_err(|error| error.to_string())
}
