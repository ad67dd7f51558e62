//! Writes a lesson that starts from a drawing: what happens by itself, and what happens if the leader crashes.
//!
//! Its conclusions take their values from the run, so they stay true when the author changes the rows.

use super::recording::fence;
use kraftscope_tutorials::{Block, Inline, Lesson};
use kraftscope_whiteboard::{Drawing, Kind, SettledRun};
use kraftscope_words::{Lang, t, tr};

/// The lesson as an author would write it, without histories.
pub(crate) fn lesson(text: &str, title: &str, lang: Lang) -> Result<String, String> {
    let solution = kraftscope_whiteboard::lesson::solve(text).map_err(|error| error.to_string())?;
    let answers = solution.answers().ok_or("this drawing cannot be continued: try fewer flags or epochs")?;
    let title = if title.is_empty() { tr(lang, "drawn.lesson.title") } else { title.to_owned() };
    // Pasted text may have code fences of its own.
    let rows = Drawing::parse(text).map_err(|error| error.to_string())?.to_string();
    let block = fence("drawing", rows.trim_end());
    let mut parts = vec![format!("# {title}"), tr(lang, "drawn.lesson.summary")];
    parts.extend([Lesson::FORMAT_BLOCK.to_owned(), block.clone()]);
    parts.push(format!("## {}", tr(lang, "drawn.lesson.wait")));
    parts.push(tr(lang, "drawn.lesson.wait.question"));
    parts.extend(ending(&answers.continuation, lang));
    if let Some(crash) = &answers.leader_crash {
        parts.push(format!("## {}", tr(lang, "drawn.lesson.crash")));
        parts.extend([block, tr(lang, "drawn.lesson.crash.question")]);
        parts.extend(ending(crash, lang));
    }
    let rule = match solution.state.kind {
        Kind::Partition => "drawn.lesson.rule.partition",
        Kind::Raft => "drawn.lesson.rule.raft",
    };
    parts.push(format!("## {}", tr(lang, "plan.summary")));
    parts.push(format!("- {}\n- {}\n", tr(lang, rule), tr(lang, "drawn.lesson.rule.follower")));
    Ok(parts.join("\n\n"))
}

/// The lesson with a history for each of its drawings.
pub(crate) fn with_histories(lesson: &str) -> Result<String, String> {
    kraftscope_whiteboard::lesson::with_histories(lesson).map_err(|error| error.to_string())
}

/// A plan's notes on a lesson: the lines of its first drawing, if it has one.
pub(crate) fn notes(lesson: &str) -> Vec<Block> {
    let block = lesson.lines().skip_while(|line| !line.starts_with("```drawing")).skip(1);
    let lines = block.map(str::trim).take_while(|line| *line != "```").filter(|line| !line.is_empty());
    let items: Vec<_> = lines.map(|line| vec![Inline::Code(line.to_owned())]).collect();
    if items.is_empty() { Vec::new() } else { vec![Block::List(items)] }
}

/// A card's script and its conclusion.
fn ending(outcome: &SettledRun, lang: Lang) -> [String; 2] {
    let state = &outcome.state;
    let conclusion = if state.leader.is_some_and(|leader| !state.rows[leader].down) {
        let figures = ["leader", "epoch", "hw"].map(|name| (name, format!("{{{name} orders-0}}")));
        t(lang, "drawn.lesson.outcome", &figures)
    } else {
        tr(lang, "drawn.lesson.no-leader")
    };
    [fence("scenario", outcome.watch.script().trim_end()), conclusion]
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_whiteboard::EXAMPLES;

    #[test]
    fn the_lesson_about_each_example_passes_review() {
        let examples = EXAMPLES.iter().map(|example| example.frames[example.key_frame]);
        let drawings = examples.chain(["partition\n```text\n1 1 leader\n1 out down\n```"]);
        for (drawing, lang) in drawings.zip(Lang::WRITTEN.into_iter().cycle()) {
            let text = lesson(drawing, "", lang).and_then(|text| with_histories(&text)).expect("a draft");
            assert!(text.contains(Lesson::FORMAT_BLOCK), "{text}");
            let rows = Drawing::parse(drawing).expect("a drawing").to_string();
            assert!(notes(&text).iter().flat_map(Block::runs).map(Inline::text).eq(rows.lines()));
            assert_eq!(
                Lesson::read(&text).expect("a lesson").review(None, &[]),
                Vec::<String>::new(),
                "{drawing}"
            );
        }
    }
}
