//! `kraftscope lesson`: checks lessons, challenges and incidents for problems, or exports the questions of lessons.

use crate::arguments::{one_of, read};
use crate::progress;
use kraftscope_grading::Format;
use kraftscope_oncall::Incident;
use kraftscope_scenes::storyboard::BeatName;
use kraftscope_tutorials::{
    CHAPTERS, Card, CardRun, Challenge, Chapter, FileFormat, Lesson, LessonError, Syllabus, glossary,
    on_card, review_captions,
};
use kraftscope_words::Lang;
use std::io::{IsTerminal, stdout};
use std::path::{Path, PathBuf};

/// Runs lessons and reports problems that would make them hard to follow
///
/// Reports cards that are too long, terms that a card or a caption uses before they are taught, statements that are
/// false when they are shown, questions that the run has already answered, and goals that are reached immediately,
/// never, or by an unintended action. It also reports a key beat that does not occur.
/// The exit status is 1 if there are any problems. For a challenge, it checks that
/// the solutions work. For an incident, it checks that doing nothing fails, that the mistake does harm and that the
/// solution works. A lesson can have at most 1 MB.
/// See docs/authoring.md for how to write them.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Lessons, challenges or incidents; a lesson named zh.md, or with `.zh.` in its name, is read as Chinese
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Exports the lessons' questions instead: as text, for Moodle, or for Canvas (a ZIP archive; redirect it to a
    /// file)
    #[arg(long, value_name = "FORMAT", value_parser = one_of(Format::ALL, |format| format.name().into()))]
    questions: Option<Format>,
    /// Also lists each card's beats by the names that a `beats` block uses
    #[arg(long, conflicts_with = "questions")]
    beats: bool,
    /// The number of seeds to play an incident with
    #[arg(long, value_name = "N", default_value = "3", value_parser = clap::value_parser!(u64).range(1..))]
    seeds: u64,
}

/// Returns whether all lessons are free of problems.
pub(crate) fn command(options: &Options) -> Result<bool, String> {
    if let Some(format) = options.questions {
        return questions(format, &options.files);
    }
    let mut good = true;
    for file in progress::track("checking files", options.files.iter()) {
        progress::detail(file.display().to_string());
        let found = review(file, options)?;
        good &= found.is_empty();
        found.iter().for_each(|line| outln!("{}: {line}", file.display()));
    }
    Ok(good)
}

/// Prints the questions of all the lessons as one file.
fn questions(format: Format, files: &[PathBuf]) -> Result<bool, String> {
    if format == Format::Qti && stdout().is_terminal() {
        return Err("QTI output is a ZIP archive: redirect it to a file with `> questions.zip`".into());
    }
    let quiz = |file: &PathBuf| {
        let place = |what: String| format!("{}: {what}", file.display());
        let lesson = parse(&read(file)?).map_err(|error| place(error.to_string()))?;
        kraftscope_grading::Quiz::of(&lesson).map_err(place)
    };
    let quizzes: Vec<_> =
        progress::track("running lessons", files.iter()).map(quiz).collect::<Result<_, String>>()?;
    crate::output::write(&format.write(&quizzes));
    Ok(true)
}

fn parse(text: &str) -> Result<Lesson, LessonError> {
    Lesson::read_custom(&kraftscope_whiteboard::lesson::with_histories(text)?)
}

/// Warns about a file in the format of kraftscope 0.1. `remedy` says how to upgrade it.
fn warn_about_format(file: &Path, format: FileFormat, remedy: &str) {
    if format != FileFormat::Current {
        errln!(
            "{}: warning: this file plays by the rules of kraftscope 0.1; for the current ones, {remedy}",
            file.display()
        );
    }
}

/// The problem of a file that works only with an old timing, which may well hide a mistake.
fn timing_problem(reason: &str) -> String {
    format!(
        "this file works only with the clock of kraftscope 0.1.0 or the cut links of 0.1.1; fix this: {reason}"
    )
}

fn review(file: &Path, options: &Options) -> Result<Vec<String>, String> {
    let place = |error: &dyn std::fmt::Display| format!("{}: {error}", file.display());
    let text = std::fs::read(file).map_err(|error| place(&error))?;
    let text = kraftscope_core::scenario::decode(&text).map_err(|error| place(&error))?;
    crate::arguments::warn_about_stand_ins(file, &text);
    if Incident::is_incident(&text) {
        let of_seed = |seed| {
            progress::detail(format!("{}, seed {seed} of {}", file.display(), options.seeds));
            kraftscope_oncall::review(&text, seed)
                .into_iter()
                .map(move |finding| format!("seed {seed}: {finding}"))
        };
        return Ok((1..=options.seeds).flat_map(of_seed).collect());
    }
    if Challenge::is_challenge(&text) {
        let level = match Challenge::read(&text) {
            Ok(level) => level,
            Err(error) => return Ok(vec![error.to_string()]),
        };
        warn_about_format(file, level.format, "start it with 'level 2'");
        return Ok(level
            .old_timing()
            .map(|old| old.reason)
            .as_deref()
            .map(timing_problem)
            .into_iter()
            .chain(level.review())
            .collect());
    }
    let lesson = match parse(&text) {
        Ok(lesson) => lesson,
        Err(error) => return Ok(vec![error.to_string()]),
    };
    warn_about_format(
        file,
        Lesson::format_of(&text),
        "put a 'format' block with the line '2' above its first card",
    );
    for warning in lesson.premise_warnings() {
        errln!("{}: warning: {warning}", file.display());
    }
    let (chapter, language) = match original(&lesson) {
        Some((chapter, language)) => (Some(chapter), language),
        None => (chapter(file), language(file)),
    };
    let terms = glossary(language).map_err(|error| error.to_string())?;
    let mut found = Vec::from_iter(lesson.old_timing.as_ref().map(|old| timing_problem(&old.reason)));
    found.extend(lesson.review(chapter, &terms));
    found.extend(review_captions(&lesson, chapter, &terms, language));
    found.extend(lesson.review_other_actions(chapter));
    let count = lesson.cards.len();
    let minutes = lesson.minutes();
    let unit = if minutes == 1 { "minute" } else { "minutes" };
    outln!("{}: '{}', {count} cards, about {minutes} {unit}", file.display(), lesson.title);
    if options.beats {
        // A card that does not run is among the problems.
        let _ = lesson.for_each_card_run(|card, run| {
            let step = &lesson.cards[card];
            outln!("card {} '{}'", card + 1, step.title);
            list_beats(step, run, &lesson.syllabus(card, chapter, &terms), language);
        });
    }
    Ok(found)
}

/// Prints a line for each beat: how the card shows it, its name and its caption.
fn list_beats(card: &Card, run: &CardRun, syllabus: &Syllabus, language: Lang) {
    let storyboard = run.storyboard(card).unwrap_or_default();
    let key = storyboard.key_step().map(|step| *step.covers.end());
    for (index, beat) in run.beats.iter().enumerate() {
        if index == run.script_beats {
            outln!("  solution:");
        }
        let step = storyboard.steps.iter().find(|step| step.covers.contains(&index));
        let role = match key {
            Some(key) if index == key => "key",
            Some(key) if index > key => "after",
            _ if step.is_some_and(|step| index < *step.covers.end()) => "folded",
            _ => "",
        };
        let name = BeatName::of(&run.beats, index).to_string();
        let caption = on_card(run, beat, syllabus, language);
        let line = format!("  {role:6}  {name:24}  {}  {}", caption.sentence(), caption.why);
        outln!("{}", line.trim_end());
    }
}

/// The built-in lesson that this one is a copy of, and its language. A copy has the same title, and keeps the headings of
/// most cards.
fn original(lesson: &Lesson) -> Option<(&'static Chapter, Lang)> {
    let is_kept = |card: &&Card| lesson.cards.iter().any(|own| own.title == card.title);
    let keeps_most_cards =
        |original: Lesson| 2 * original.cards.iter().filter(is_kept).count() > original.cards.len();
    CHAPTERS
        .iter()
        .flat_map(|chapter| Lang::WRITTEN.map(|language| (chapter, language)))
        .filter(|(chapter, language)| chapter.title(*language) == lesson.title)
        .find(|(chapter, language)| chapter.lesson(*language).is_ok_and(keeps_most_cards))
}

/// The chapter whose directory contains the file.
fn chapter(file: &Path) -> Option<&'static Chapter> {
    let file = file.canonicalize().ok()?;
    let folder = file.parent()?.file_name()?;
    CHAPTERS.iter().find(|chapter| folder == chapter.name)
}

fn language(file: &Path) -> Lang {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    let tags = name.split('.').find(|part| Lang::ALL.iter().any(|language| language.tag() == *part));
    tags.map_or(Lang::English, Lang::of_tag)
}
