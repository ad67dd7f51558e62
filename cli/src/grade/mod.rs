//! `kraftscope grade`: replays the answers to a task and reports who solved it.

mod score;

use crate::arguments::write;
use crate::progress;
use crate::work::{parallel_for, processors};
use kraftscope_grading::{
    Answer, FillOptions, Found, Gradebook, Grader, MAX_ARCHIVE_BYTES, Mark, Note, Target, Task, Verdict, csv,
    max_points, missed, table, with_maximum,
};
use kraftscope_oncall::Shift;
use score::Score;
use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

/// Replays students' answers to a task and reports who solved it
///
/// Tasks and answers are created in the page; see docs/homework.md. Each answer is replayed from the start of the task,
/// and any result it claims is ignored. Answers are extracted from files of any type, including emails and tables
/// exported from a learning management system. A file or ZIP archive can have at most 500 MB.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// The task's link, or a file containing its link or text
    task: String,
    /// Files and directories containing the answers; `-` reads standard input
    #[arg(required = true, value_name = "ANSWER")]
    answers: Vec<PathBuf>,
    /// Writes the results as CSV, for a spreadsheet or learning management system
    #[arg(long, value_name = "FILE")]
    csv: Option<PathBuf>,
    /// Adds the maximum points to the CSV file, as its last column
    #[arg(long, requires = "csv")]
    with_maximum: bool,
    /// Prints JSON
    #[arg(long)]
    json: bool,
    /// Also prints the questions and rules that the class got wrong, with its most common mistakes
    #[arg(long, conflicts_with = "json")]
    missed: bool,
    /// Scores a free-text reply from 0 to 1; 'Anna:2=0.5' is for Anna's reply to question 2. Repeat it for each reply
    #[arg(long, value_name = "NAME:QUESTION=POINTS")]
    score: Vec<Score>,
    /// Leaves the free-text questions out of the points and the maximum
    #[arg(long, conflicts_with = "score")]
    omit_free_text: bool,
    #[command(flatten)]
    sheet: SheetOptions,
}

/// The options for filling in a gradebook.
#[derive(Debug, clap::Args)]
struct SheetOptions {
    /// The sheet exported from Moodle, Canvas or Blackboard, in which to fill in the grades
    #[arg(long, value_name = "FILE", requires = "out")]
    sheet: Option<PathBuf>,
    /// Writes the filled-in sheet, in which only the grades differ
    #[arg(long, value_name = "FILE", requires = "sheet")]
    out: Option<PathBuf>,
    /// Part of the heading of the column to fill in; by default, the one with the task's title
    #[arg(long, value_name = "TEXT", requires = "sheet")]
    column: Option<String>,
    /// Adds a column with this heading instead
    #[arg(long, value_name = "HEADING", requires = "sheet", conflicts_with = "column")]
    add_column: Option<String>,
    /// The grade for full points; required unless the sheet states the column's maximum
    #[arg(long, value_name = "GRADE", requires = "sheet", value_parser = positive)]
    out_of: Option<f64>,
    /// Gives the answers under one name to a student in the sheet, as in 'Benny=Ito, Ben'; repeat it for each name or group member
    #[arg(long, value_name = "NAME=STUDENT", requires = "sheet")]
    assign: Vec<String>,
    /// Lets a new grade replace a higher one in the sheet
    #[arg(long, requires = "sheet")]
    allow_lower: bool,
}

fn positive(text: &str) -> Result<f64, &'static str> {
    text.parse()
        .ok()
        .filter(|grade: &f64| grade.is_finite() && *grade > 0.0)
        .ok_or("expected a number above 0")
}

fn english(key: &str, args: &[(&str, String)]) -> String {
    kraftscope_words::t(kraftscope_words::Lang::English, key, args)
}

pub(crate) fn command(options: &Options) -> Result<(), String> {
    progress::begin("preparing the task");
    let source = if is_link(&options.task) { "the task's link" } else { &options.task };
    let prepare =
        |task| Grader::with_incidents(task, Shift::grade).map_err(|error| format!("{source}: {error}"));
    let mut grader = prepare(task(&options.task, source)?)?;
    let mut found = Found::default();
    progress::begin("looking for answers");
    for path in &options.answers {
        // Keep the name of a student's Moodle directory, as in `kraftscope grade TASK submissions/*`.
        let is_student =
            path.file_name().is_some_and(|name| name.to_string_lossy().contains("_assignsubmission_"));
        let root = if is_student { path.parent().unwrap_or(path) } else { path };
        look(path, root, &mut found)?;
    }
    found.finish();
    if found.answers.is_empty() {
        return Err("no answers found: specify the files or directory that contain them".into());
    }
    // The answers may come from the task's SCORM package. Tasks among the students' files do not count.
    found.tasks.clear();
    found.quoted_tasks.clear();
    if let Some(packaged) =
        found.task(&[grader.task().text()]).filter(|task| task.items != grader.task().items)
    {
        grader = prepare(packaged)?;
    }
    let grader = grader.with_labs(kraftscope_labs::passes);
    let mut marks = grade(&grader, &found);
    options.score.iter().try_for_each(|score| score.apply(&mut marks))?;
    if options.omit_free_text {
        marks.iter_mut().for_each(Mark::omit_free_text);
    }
    if marks.iter().any(Mark::awaits_score) {
        errln!("check: answers with unscored free text get no grade: use --score, or --omit-free-text");
    }
    suggest_origins(grader.task(), &found, &marks);
    if let SheetOptions { sheet: Some(sheet), out: Some(out), .. } = &options.sheet {
        let bytes = fill(sheet, &options.sheet, grader.task(), &mut marks);
        let bytes = bytes.map_err(|error| format!("{}: {error}", sheet.display()))?;
        std::fs::write(out, bytes).map_err(|error| format!("{}: {error}", out.display()))?;
    }
    if options.json {
        outln!("{}", serde_json::to_string_pretty(&marks).map_err(|error| error.to_string())?);
    }
    let table = table(grader.task(), &marks, &english);
    if let Some(path) = &options.csv {
        let text =
            if options.with_maximum { csv(&with_maximum(&table, &marks, &english)) } else { csv(&table) };
        write(path, &text)?;
    }
    if !options.json {
        print(&table);
        let solved = marks.iter().filter(|mark| mark.verdict == Verdict::Solved).count();
        outln!("{solved} of {} solved", marks.len());
    }
    if options.missed {
        outln!("");
        let answers: Vec<String> =
            found.answers.into_iter().map(|handed| handed.text.unwrap_or_default()).collect();
        match &missed(grader.task(), &marks, &answers, kraftscope_words::Lang::English, &english)[..] {
            [_header] => outln!("{}", english("missed.none", &[])),
            rows => print(rows),
        }
    }
    Ok(())
}

/// Prints how a task file without an origin, which was corrected in an editor, can accept its earlier answers.
fn suggest_origins(task: &Task, found: &Found, marks: &[Mark]) {
    if task.origin.is_some() || task.questions.is_empty() {
        return;
    }
    let has_same_title = |mark: &Mark| mark.verdict == Verdict::Other && mark.detail == task.title;
    let others = found.answers.iter().zip(marks).filter(|(_, mark)| has_same_title(mark));
    let ids: BTreeSet<String> =
        others.filter_map(|(handed, _)| Some(Answer::read(handed.text.as_ref().ok()?).ok()?.task)).collect();
    for origin in ids.iter().filter_map(|id| task.origin_for(id)) {
        errln!(
            "check: some answers are for another task with this title. If you have only corrected its wording, add the \
             line 'origin {origin}' below the title"
        );
    }
}

/// Fills in the sheet, gives the marks the names on its roster, and prints what to check to standard error.
fn fill(path: &Path, options: &SheetOptions, task: &Task, marks: &mut [Mark]) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    std::fs::File::open(path)
        .and_then(|file| file.take(Gradebook::MAX_BYTES as u64 + 1).read_to_end(&mut bytes))
        .map_err(|error| error.to_string())?;
    let book = Gradebook::read(&bytes).map_err(|error| english(error.key(), &[]))?;
    let target = target(&book, options, task)?;
    errln!("{}", book.describe(&target, &english));
    let out_of = options
        .out_of
        .map_or_else(|| book.maximum(&target), Ok)
        .map_err(|why| format!("{} Specify the grade for full points with --out-of.", why.text(&english)))?;
    let students = book.students();
    let mut assigned = vec![Vec::new(); marks.len()];
    for pair in &options.assign {
        let (name, student) = pair.rsplit_once('=').unwrap_or_default();
        let student = students.iter().position(|listed| listed == student);
        let answers: Vec<usize> = (0..marks.len())
            .filter(|at| [&marks[*at].who, &marks[*at].from].iter().any(|person| *person == name))
            .collect();
        if student.is_none() || answers.is_empty() {
            return Err(format!(
                "cannot assign '{pair}': write an answer's name, '=', and a student's name as in the sheet"
            ));
        }
        answers.into_iter().for_each(|answer| assigned[answer].extend(student));
    }
    let recipients = book.recipients(marks, &|answer| assigned[answer].clone());
    let max = max_points(marks);
    let (filled, remarks) =
        recipients.fill(&target, FillOptions { out_of, may_lower: options.allow_lower }, &english);
    remarks.iter().for_each(|remark| errln!("check: {}", remark.text));
    if filled.notes.iter().any(|note| matches!(note, Note::Kept { .. })) {
        errln!("check: to replace the grades that were kept, use --allow-lower");
    }
    errln!("{} of {} students graded; {max} points give the grade {out_of}", filled.graded, students.len());
    Ok(filled.bytes)
}

/// The column to fill in.
fn target(book: &Gradebook, options: &SheetOptions, task: &Task) -> Result<Target, String> {
    if let Some(heading) = &options.add_column {
        return Ok(Target::New(heading.clone()));
    }
    let column = match &options.column {
        Some(text) => book.column_by_heading(text),
        None => book.column_by_title(&task.title),
    };
    column.map(|column| Target::Column(column.index)).map_err(|why| {
        let why = why.text(&english);
        let headings: String =
            book.columns().iter().map(|column| format!("\n  {}", column.heading)).collect();
        if headings.is_empty() {
            return format!("{why} You can add a column with --add-column.");
        }
        format!("{why} You can add a column with --add-column, or choose one with --column:{headings}")
    })
}

fn is_link(task: &str) -> bool {
    task.contains("task=")
}

/// Reads the task from a link or a file. `source` names it in errors.
fn task(given: &str, source: &str) -> Result<Task, String> {
    let mut found = Found::default();
    let is_link = is_link(given);
    if is_link {
        found.search(source, given.as_bytes());
    } else {
        look(Path::new(given), Path::new(given), &mut found)?;
    }
    let text = found.tasks.first().or(found.quoted_tasks.first()).ok_or_else(|| {
        let remedy =
            if is_link { "copy the whole link" } else { "the file must contain the task's link or text" };
        format!("{source}: no task found: {remedy}")
    })?;
    Task::read(text).map_err(|error| format!("{source}: {error}"))
}

/// Searches a file or directory for answers. Each answer is labelled with its path relative to `named`. A file that is
/// too large is an error if the user named it, and otherwise gets a row in the table.
fn look(path: &Path, named: &Path, found: &mut Found) -> Result<(), String> {
    let place =
        |error: std::io::Error| format!("{}: {error}: specify a readable file or directory", path.display());
    if path.as_os_str() == "-" {
        let mut bytes = Vec::new();
        let mut input = std::io::stdin().take(MAX_ARCHIVE_BYTES as u64 + 1);
        progress::wait_for_input(|| input.read_to_end(&mut bytes)).map_err(place)?;
        if bytes.len() > MAX_ARCHIVE_BYTES {
            return Err(too_large("standard input"));
        }
        found.search("-", &bytes);
        return Ok(());
    }
    if path.is_dir() {
        let entries = std::fs::read_dir(path).map_err(place)?;
        let mut inner: Vec<PathBuf> = entries.filter_map(|entry| Some(entry.ok()?.path())).collect();
        inner.sort();
        return inner.iter().try_for_each(|path| look(path, named, found));
    }
    let size = std::fs::metadata(path).map_err(place)?.len();
    let name = path.strip_prefix(named).ok().filter(|name| !name.as_os_str().is_empty()).unwrap_or(path);
    let name = name.to_string_lossy();
    progress::detail(name.to_string());
    if size <= MAX_ARCHIVE_BYTES as u64 {
        found.search(&name, &std::fs::read(path).map_err(place)?);
    } else if path == named && path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("zip")) {
        return Err(too_large(&format!("{name} ({} MB)", size.div_ceil(1_000_000))));
    } else {
        found.add_too_large(&name);
    }
    Ok(())
}

fn too_large(what: &str) -> String {
    let max = MAX_ARCHIVE_BYTES / 1_000_000;
    format!(
        "{what} is too large: the limit is {max} MB; if it is an archive, unpack it and specify the directory"
    )
}

/// Grades the answers in parallel.
fn grade(grader: &Grader, found: &Found) -> Vec<Mark> {
    let marks = Mutex::new(BTreeMap::new());
    parallel_for("grading answers", processors(), found.answers.len() as u64, |number| {
        let mark = grader.grade(&found.answers[number as usize]);
        marks.lock().unwrap_or_else(std::sync::PoisonError::into_inner).insert(number, mark);
    });
    marks.into_inner().unwrap_or_else(std::sync::PoisonError::into_inner).into_values().collect()
}

/// Prints a table with aligned columns.
fn print(table: &[Vec<String>]) {
    let width = |column: usize| table.iter().map(|row| row[column].chars().count()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..table[0].len()).map(width).collect();
    for row in table {
        let cells = row.iter().zip(&widths).map(|(cell, width)| format!("{cell:width$}"));
        outln!("{}", cells.collect::<Vec<_>>().join("  ").trim_end());
    }
}
