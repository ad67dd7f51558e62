//! Words what a comparison could not run.

use super::Compare;
use crate::i18n::{Lang, t, tr};
use crate::run::variant::title;
use kraftscope_core::compare::{Inapplicable, SkippedLine};

/// The variants that could not run, and the first line that each of the others has skipped.
pub fn problems(compare: &Compare, lang: Lang) -> Vec<String> {
    let mut problems = Vec::new();
    for (variant, why) in &compare.failures {
        let name = title(lang, variant, &compare.setup.script.base);
        problems.push(t(lang, "compare.failed", &[("name", name), ("why", why.clone())]));
    }
    for run in &compare.runs {
        problems.extend(run.skipped.first().map(|line| skipped(lang, compare.name(lang, run), line)));
        if run.skipped.len() > 1 {
            problems.push(t(lang, "compare.without.more", &[("n", (run.skipped.len() - 1).to_string())]));
        }
    }
    problems
}

fn skipped(lang: Lang, name: String, skipped: &SkippedLine) -> String {
    let why = match &skipped.why {
        Inapplicable::NotNow(why) if lang == Lang::English => why.clone(),
        why => tr(lang, &format!("compare.why.{}", why.key())),
    };
    let place = match skipped.line {
        Some(number) => t(lang, "compare.line", &[("name", name), ("n", number.to_string())]),
        None => t(lang, "compare.caption", &[("pane", name)]),
    };
    place + &t(lang, "compare.without", &[("action", skipped.text.clone()), ("why", why)])
}
