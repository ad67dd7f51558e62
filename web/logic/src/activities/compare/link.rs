//! The text form of a comparison, used for links, files, plans and browser storage. It is the script, preceded by
//! comments that give the variants and the cursor. Outside the page it is an ordinary script.

use super::setup::{Setup, default_modes};
use super::{Compare, Cursor, Screen};
use crate::model::activity::OpenActivity;
use crate::model::{Context, Model};
use crate::run::variant::script;
use kraftscope_core::compare::{Dimension, Variant};
use kraftscope_core::history::seal;
use kraftscope_core::mode::Mode;
use kraftscope_core::scenario::FORMAT;
use kraftscope_core::time::Span;
use kraftscope_core::world::words::{show_span, time};
use kraftscope_tutorials::plan::Addition;

/// The time in the shown variant.
const AT: &str = "# at ";
/// How many later steps end at that time too.
const BEFORE: &str = "# before ";
/// The 1-based number of the shown variant, `result` or `scale`.
const SHOW: &str = "# show ";
/// The name of the built-in script, which gives the title.
const SCENARIO: &str = "# scenario ";

impl Compare {
    /// Serialises a comparison with its cursor.
    pub(super) fn link_text(&self, cx: &Context) -> String {
        let cursor = self.staging.as_ref().map_or_else(|| self.cursor(cx), |staging| staging.cursor);
        print(&self.setup, cursor)
    }
}

/// The topmost comparison, even if another activity has suspended it. A suspended one starts from its beginning.
pub fn latest_text(model: &Model) -> Option<String> {
    if let Some(compare) = model.activity.comparison() {
        return Some(compare.link_text(model));
    }
    let compare = model.stack().find_map(OpenActivity::comparison)?;
    Some(print(&compare.setup, Cursor::default()))
}

fn print(setup: &Setup, cursor: Cursor) -> String {
    let mut comments = vec![format!("# {}", setup.difference)];
    if !setup.name.is_empty() {
        comments.push(format!("{SCENARIO}{}", setup.name));
    }
    comments.push(match cursor.screen {
        Screen::Story => format!("{SHOW}{}", cursor.variant + 1),
        Screen::Result => format!("{SHOW}result"),
        Screen::Scale => format!("{SHOW}scale"),
    });
    comments.extend(cursor.time.map(|time| format!("{AT}{}", show_span(Span(time.0)))));
    comments.extend((cursor.steps_before > 0).then(|| format!("{BEFORE}{}", cursor.steps_before)));
    seal(format!("{}\nformat {FORMAT}\n{}", comments.join("\n"), setup.script))
}

fn comment<'a>(text: &'a str, prefix: &str) -> Option<&'a str> {
    text.lines().find_map(|line| line.strip_prefix(prefix)).map(str::trim)
}

pub(super) fn setup(text: &str) -> Result<Setup, String> {
    let name = comment(text, SCENARIO).filter(|name| script::find(name).is_some()).unwrap_or_default();
    let difference = Dimension::of_text(text).unwrap_or_else(default_modes);
    Ok(Setup { name: name.to_owned(), script: script::of_text(text)?, difference })
}

/// The last line of the cluster's description without which a variant can be built, and its number.
pub(super) fn obstructing_line<'a>(text: &'a str, variant: &Variant) -> Option<(usize, &'a str)> {
    let lines: Vec<&str> = text.lines().take_while(|line| line.trim() != "----").collect();
    let index = (0..lines.len()).rfind(|&index| {
        let rest = [&lines[..index], &lines[index + 1..]].concat().join("\n");
        script::of_text(&format!("{rest}\n----\n")).is_ok_and(|script| script.cluster(variant).is_ok())
    })?;
    Some((index + 1, lines[index].trim()))
}

pub(super) fn cursor(text: &str) -> Cursor {
    match comment(text, SHOW).unwrap_or_default() {
        "result" => Cursor::RESULT,
        "scale" => Cursor { screen: Screen::Scale, ..Cursor::RESULT },
        number => Cursor {
            screen: Screen::Story,
            variant: number.parse::<usize>().unwrap_or(1).saturating_sub(1),
            time: comment(text, AT).and_then(|moment| time(moment).ok()),
            steps_before: comment(text, BEFORE).and_then(|count| count.parse().ok()).unwrap_or_default(),
        },
    }
}

/// The comparison that a plan's step presents: an added one, or the built-in script in a name such as
/// `compare-leader-crash`. The suffix `-all` includes kafkaraft.
pub fn text_of_step(step: &str) -> Option<String> {
    if let Some(Addition::Run { text, .. }) = Addition::parse(step) {
        return Dimension::of_text(&text).is_some().then_some(text);
    }
    let name = step.strip_prefix("compare-")?;
    let setup = match name.strip_suffix("-all") {
        Some(name) => Setup::built_in(name, Dimension::Modes(Mode::ALL.to_vec()))?,
        None => Setup::built_in(name, default_modes())?,
    };
    Some(print(&setup, Cursor::default()))
}
