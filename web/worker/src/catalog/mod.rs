//! Lists the built-in material for the page.
//!
//! The worker calls these functions when it is asked. For a static host, the build also writes the longer lists as
//! [`catalog_files`], so that a page can show them without downloading the worker.
//!
//! The npm package has those files too, and the single file embeds the passages for search. The page that `cargo
//! install --git` builds has none, because their generator would take minutes to compile.

mod passages;

pub(crate) use passages::passages;

use kraftscope_grading::Rubric;
use kraftscope_messages::catalog::Entry;
use kraftscope_messages::{Envelope, NO_REQUEST, Reply, Request, Response};
use kraftscope_oncall::Incident;
use kraftscope_tutorials::drill::{Drill, LEVELS, Rule};
use kraftscope_tutorials::incidents::{self, INCIDENTS};
use kraftscope_tutorials::plan::{PLANS, Plan};
use kraftscope_tutorials::{Block, Card, Chapter, Inline, Item, ItemKind, Lesson, TRACKS, challenges, labs};
use kraftscope_words::Lang;
use std::collections::BTreeMap;

/// The reply to every request that has a [file](Request::file), by the name of that file.
///
/// # Errors
/// Fails if a built-in text cannot be parsed.
pub fn catalog_files() -> Result<BTreeMap<String, String>, String> {
    let mut replies = Vec::new();
    for lang in Lang::WRITTEN {
        replies.push((Request::Passages(lang), Reply::Passages(passages(lang)?)));
    }
    for lang in Lang::ALL {
        replies.push((Request::Catalog(lang), Reply::Catalog(entries(lang)?)));
        replies.push((Request::Plans(lang), Reply::Plans(plans(lang)?)));
    }
    let file = |(request, reply): (Request, Reply)| {
        Some((request.file()?, Envelope::<Response> { id: NO_REQUEST, body: Ok(reply) }.to_text()))
    };
    Ok(replies.into_iter().filter_map(file).collect())
}

/// The built-in teaching plans.
pub(crate) fn plans(lang: Lang) -> Result<Vec<Plan>, String> {
    PLANS.iter().map(|name| Plan::built_in(name, lang)).collect()
}

fn entry(kind: ItemKind, name: &str, title: &str, group: &str) -> Entry {
    let item = Item { kind, name: name.to_owned() };
    Entry {
        item,
        title: title.to_owned(),
        group: group.to_owned(),
        minutes: 0,
        cards: 0,
        rubric: Rubric::Whole,
    }
}

fn lesson(name: &str, lang: Lang) -> Result<Lesson, String> {
    let chapter = Chapter::named(name).ok_or_else(|| format!("there is no lesson '{name}'"))?;
    chapter.lesson(lang).map_err(|error| error.to_string())
}

/// Everything, in the recommended order. The page has the titles of the drills and labs.
pub(crate) fn entries(lang: Lang) -> Result<Vec<Entry>, String> {
    let mut all = Vec::new();
    for (track, chapter) in
        TRACKS.iter().flat_map(|track| track.chapters().map(move |chapter| (track, chapter)))
    {
        let lesson = lesson(chapter.name, lang)?;
        all.push(Entry {
            minutes: lesson.minutes(),
            cards: lesson.cards.len(),
            rubric: Rubric::of_lesson(&lesson),
            ..entry(ItemKind::Lesson, chapter.name, &lesson.title, track.name)
        });
    }
    for level in 1..=LEVELS {
        let drills = Rule::ALL.map(|rule| Item::from(Drill { rule, level }));
        all.extend(drills.map(|item| entry(item.kind, &item.name, "", &level.to_string())));
    }
    for group in challenges(lang).map_err(|error| error.to_string())? {
        all.extend(
            group
                .challenges
                .iter()
                .map(|challenge| entry(ItemKind::Challenge, &challenge.name, &challenge.title, &group.title)),
        );
    }
    all.extend(labs::NAMES.map(|name| entry(ItemKind::Lab, name, "", "")));
    for name in INCIDENTS {
        all.push(incident(name, lang)?);
    }
    Ok(all)
}

fn incident(name: &str, lang: Lang) -> Result<Entry, String> {
    let source = incidents::builtin(name, lang).ok_or_else(|| format!("there is no incident '{name}'"))?;
    let summary = Incident::read(source, 0).map_err(|error| error.to_string())?.summary();
    let incident = entry(ItemKind::Incident, name, &summary.title, &summary.level.to_string());
    Ok(Entry { minutes: summary.minutes as u32, ..incident })
}

/// A lesson's questions with the text before them, and their answers with the correct one first. Those that quote a
/// figure of the run are left out.
pub(crate) fn questions(name: &str, lang: Lang) -> Result<Vec<(String, Vec<String>)>, String> {
    let question = |card: &Card| {
        let predict = card.predict.as_ref()?;
        let context = card.before.text.iter().map(|block| plain(Block::runs(block)));
        let asked = context.chain([plain(&predict.question)]).collect::<Vec<_>>().join(" ");
        let mut answers: Vec<_> = predict.answers.iter().collect();
        answers.sort_by_key(|answer| !answer.right);
        let answers: Vec<_> = answers
            .iter()
            .map(|answer| format!("{} :: {}", plain(&answer.text), plain(&answer.explanation)))
            .collect();
        let has_figure = answers.iter().chain([&asked]).any(|text| text.contains('{'));
        (!has_figure).then_some((asked, answers))
    };
    Ok(lesson(name, lang)?.cards.iter().filter_map(question).collect())
}

/// The text without its formatting.
pub(crate) fn plain<'a>(runs: impl IntoIterator<Item = &'a Inline>) -> String {
    runs.into_iter().map(|run| kraftscope_tutorials::without_links(run.text())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_holds_the_reply_that_the_worker_would_give() {
        let files = catalog_files().unwrap();
        let reply = |request: Request| {
            Envelope::<Response>::from_text(&files[&request.file().unwrap()]).unwrap().body
        };
        for lang in Lang::ALL {
            assert_eq!(reply(Request::Catalog(lang)), entries(lang).map(Reply::Catalog));
            assert_eq!(reply(Request::Plans(lang)), plans(lang).map(Reply::Plans));
            assert_eq!(reply(Request::Passages(lang)), passages(lang).map(Reply::Passages));
        }
    }
}
