//! `kraftscope run`: runs a scenario file.

use crate::arguments::read;
use crate::decisions;
use crate::progress;
use kraftscope_core::account::Story;
use kraftscope_core::beats::{Finder, Position, Subject};
use kraftscope_core::decision::RuleKind;
use kraftscope_core::history::{Gap, History, Retention, ScriptRunner};
use kraftscope_core::id::NodeId;
use kraftscope_core::scenario::case::Case;
use kraftscope_core::scenario::{ScenarioError, check, show_note};
use kraftscope_core::world::action;
use kraftscope_core::world::words::{Names, fold_line};
use kraftscope_tools::advice::placement_warning;
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, caption, story};
use std::path::{Path, PathBuf};

/// Runs a scenario file and prints what happened, one note per line
///
/// If the file has `show` commands with no '----' line below them, their output is printed instead. If an `expect`
/// fails, the output up to that line is printed before the error.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// A scenario file, such as one exported from the page
    file: PathBuf,
    /// Also prints every event
    #[arg(long, overrides_with_all = ["json", "digest"])]
    trace: bool,
    /// Prints the final state as JSON instead
    #[arg(long, overrides_with = "digest")]
    json: bool,
    /// Prints a digest of the final state instead. Digests are comparable only within one version of kraftscope
    #[arg(long)]
    digest: bool,
    /// Prints the beats of the run instead: time, last event, kind and sentence
    #[arg(long, group = "story", conflicts_with_all = ["trace", "json", "digest"])]
    beats: bool,
    /// Prints the run as a Mermaid sequence diagram instead. With --json, prints one object per row
    #[arg(long, group = "story", conflicts_with_all = ["trace", "digest"])]
    sequence: bool,
    /// Prints what the file's actions led to instead: a verdict, a timeline and a ledger of records. The run continues
    /// until 55 s after the last action has ended. With --json, prints one object
    #[arg(long, group = "story", conflicts_with_all = ["trace", "digest", "episode", "out"])]
    outcome: bool,
    /// The scene for --beats, --sequence or --outcome: cluster (the default), 'partition orders-0', quorum,
    /// metadata, 'log orders-0', logs or 'group billing'
    #[arg(long, requires = "story")]
    scene: Option<String>,
    #[command(flatten)]
    sequence_options: crate::sequence::Options,
    /// Prints the nodes' decisions instead, with their reasons and checks. With --json, prints one object per line
    #[arg(long, conflicts_with_all = NOT_WITH_DECISIONS)]
    decisions: bool,
    /// Prints only the decisions of this node, such as controller-2. Can be repeated
    #[arg(long, requires = "decisions", conflicts_with_all = NOT_WITH_DECISIONS)]
    node: Vec<String>,
    /// Prints only the decisions of this rule, such as vote or high-watermark. Can be repeated
    #[arg(long, requires = "decisions", conflicts_with_all = NOT_WITH_DECISIONS, value_parser = decisions::parse_rule)]
    rule: Vec<RuleKind>,
    /// Prints repeated decisions instead of counting them
    #[arg(long, requires = "decisions", conflicts_with_all = NOT_WITH_DECISIONS)]
    repeats: bool,
}

/// The options that select another kind of output than `--decisions`.
const NOT_WITH_DECISIONS: [&str; 6] = ["trace", "digest", "beats", "sequence", "outcome", "scene"];

/// The start of the error for a `show` with no '----' line below it.
const UNANSWERED: &str = "a line '----' is missing";

/// The number of entries per log in the JSON output.
const CELLS: u32 = 64;
/// The number of partitions listed in an error message.
const LISTED: usize = 3;

impl Options {
    /// Whether the chosen output is derived from an account of the run.
    pub(crate) const fn needs_account(&self) -> bool {
        self.outcome || self.sequence || self.beats
    }

    /// What the chosen output reads of a run's old events, without replaying them.
    const fn retention(&self) -> Retention {
        if self.decisions {
            Retention::Everything
        } else if self.beats || self.sequence {
            Retention::Notes
        } else if self.outcome {
            Retention::Results
        } else {
            Retention::Changes
        }
    }
}

pub(crate) fn command(options: &Options) -> Result<(), String> {
    let text = read(&options.file)?;
    let named = |error: ScenarioError| format!("{}: {error}", options.file.display());
    let asks_for_notes = !(options.trace
        || options.json
        || options.digest
        || options.beats
        || options.sequence
        || options.outcome
        || options.decisions);
    if asks_for_notes && Case::parse(&text).is_err_and(|error| error.message.starts_with(UNANSWERED)) {
        warn_about_cluster(&options.file, &text);
        return print_shown_until_failure(&text).map_err(named);
    }
    let (mut history, script) = ScriptRunner::begin(&text).map_err(named)?;
    let played = crate::work::finish_script(script, &mut history, options.retention());
    warn(&options.file, &history);
    let needs_final_state =
        options.digest || (options.json && !options.decisions && !options.sequence && !options.outcome);
    if played.as_ref().is_err_and(|error| needs_final_state || !is_expectation(&text, error)) {
        return played.map_err(named);
    }
    for error in history.unplayed() {
        errln!("{}: {error}; continuing with the remaining actions", options.file.display());
    }
    progress::begin("writing the output");
    if options.decisions {
        let format = match (options.json, options.repeats) {
            (true, _) => decisions::Format::Json,
            (false, true) => decisions::Format::Unfolded,
            (false, false) => decisions::Format::Folded,
        };
        decisions::print(&history, &options.node, &options.rule, format)?;
    } else if options.beats {
        print_beats(&history, subject(&history, options)?);
    } else if options.outcome {
        let subject = subject(&history, options)?;
        crate::outcome::print(history, subject, options.json)
            .map_err(|error| format!("{}: {error}", options.file.display()))?;
    } else if options.sequence {
        crate::sequence::print(
            &history,
            subject(&history, options)?,
            options.json,
            &options.sequence_options,
        )?;
    } else if options.trace {
        print_trace(&history);
    } else if options.digest {
        outln!("{:016x}", history.digest());
    } else if options.json {
        let view = history.sim().view(CELLS);
        outln!("{}", serde_json::to_string_pretty(&view).map_err(|error| error.to_string())?);
    } else {
        print_notes(&history);
    }
    played.map_err(named)
}

/// Reports the settings and limits of a run that a real cluster would treat differently.
pub(crate) fn warn(file: &Path, history: &History) {
    // A stand-in release was reported when the file was read.
    for caveat in history.gaps().iter().filter(|gap| !matches!(gap, Gap::Release(_))) {
        errln!("{}: warning: {caveat}", file.display());
    }
    if let Some(warning) = placement_warning(history.genesis()) {
        errln!("{}: warning: {warning}", file.display());
    }
}

/// Like [`warn`], for the cluster description alone.
pub(crate) fn warn_about_cluster(file: &Path, text: &str) {
    let cluster: Vec<&str> = text.lines().take_while(|line| fold_line(line.trim()) != "----").collect();
    if let Ok(history) = History::from_text(&cluster.join("\n")) {
        warn(file, &history);
    }
}

/// Whether the error is about an `expect` line. The run up to that line is then worth printing.
fn is_expectation(text: &str, error: &ScenarioError) -> bool {
    let line = (1..).zip(text.lines()).find(|(number, _)| *number == error.line);
    line.is_some_and(|(_, line)| fold_line(line.trim()).starts_with("expect "))
}

/// Like [`print_shown`], but if a line fails, it still prints the output of the lines before it.
fn print_shown_until_failure(text: &str) -> Result<(), ScenarioError> {
    print_shown(text).inspect_err(|error| {
        let before: Vec<&str> = text.lines().take(error.line.saturating_sub(1) as usize).collect();
        // The first error is the one to report.
        let _ = print_shown(&before.join("\n"));
    })
}

/// Prints the output of the file's `show` commands, by running it as a case file with empty expected output.
fn print_shown(text: &str) -> Result<(), ScenarioError> {
    let mut case = String::new();
    let mut added = Vec::new();
    // Whether the cluster definition has ended, and whether the current block still needs its '----' line.
    let mut begun = false;
    let mut open = false;
    for (number, line) in (1..).zip(text.lines().chain([""])) {
        if line.trim().is_empty() && open {
            case.push_str("----\n");
            added.push(number);
        }
        open = begun && !line.trim().is_empty() && (open || !line.trim_start().starts_with(['#', '＃']));
        if fold_line(line.trim()) == "----" {
            begun = true;
            open = false;
        }
        case.push_str(line);
        case.push('\n');
    }
    progress::begin("simulating");
    let report = check(&case).map_err(|error| {
        let before = (1..).zip(&added).filter(|(nth, at)| *at + nth <= error.line).count() as u32;
        ScenarioError { line: error.line - before, ..error }
    })?;
    let printed = report.blocks.iter().flat_map(|block| &block.actual).filter(|line| *line != "ok");
    printed.for_each(|line| outln!("{line}"));
    Ok(())
}

/// The subject that `--scene` names.
fn subject(history: &History, options: &Options) -> Result<Subject, String> {
    let scene = options.scene.as_deref().unwrap_or("cluster");
    let names = history.names();
    let subject = Subject::parse(scene, &names).map_err(|error| format!("--scene: {error}"))?;
    let view = history.sim().view(0);
    if !subject.exists(&view) {
        let known: Vec<String> =
            Subject::choices(&view, LISTED).into_iter().map(|candidate| candidate.show(&names)).collect();
        return Err(format!("--scene: this run has no '{scene}'; choose one of: {}", known.join(", ")));
    }
    Ok(subject)
}

fn print_beats(history: &History, subject: Subject) {
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let end = Position::of(history);
    progress::begin("finding the beats");
    let mut story = Story::default();
    // As in the sandbox, a hopeless election or write gets one beat after each action.
    let finder = Finder::new(subject).without_repeats().without_routine();
    for cause in finder.between(history, (Position::default(), end), false) {
        let passage = story.passage(history, cause.from, cause.to);
        let loss = story::loss_after(words.mode, subject, &cause, &passage);
        for beat in [&cause].into_iter().chain(&loss) {
            let caption = caption::under_rule(&words, beat, history.genesis().settings.rule);
            let caption = caption.unwrap_or_else(|| caption::of(&words, beat));
            let caption = kraftscope_words::overrides::caption(&words, history, beat, caption);
            let sentence = story::tell(&words, subject, beat, caption, &passage).caption.sentence();
            let time = beat.to.time.to_string();
            outln!("{time:>12}  {:>7}  {:<13} {sentence}", beat.to.event, beat.kind.name());
        }
    }
}

fn who(node: Option<NodeId>) -> String {
    node.map_or_else(String::new, |node| node.to_string())
}

fn print_notes(history: &History) {
    let names = history.names();
    history.for_each_event(|_, _, notes| {
        for log in notes {
            let note = show_note(&log.note, &names);
            outln!("{:>12}  {:>7}  {:<13} {note}", log.time.to_string(), log.event, who(log.node));
        }
    });
}

fn print_trace(history: &History) {
    let names: Names = history.names();
    progress::begin_counted("printing events", history.event().0);
    history.for_each_event(|event, step, notes| {
        progress::advance();
        let what = match step.delivered {
            Some(message) => {
                let kind = if message.request { "request" } else { "response" };
                format!("{} {kind} from {}", message.api, message.from)
            }
            None => action::show(&step.action, &names),
        };
        let cause = step.cause.map_or_else(String::new, |cause| format!("  <- {cause}"));
        outln!("{:>12}  {event:>7}  {:<13} {what}{cause}", step.time.to_string(), who(step.node));
        for log in notes {
            outln!("{:38}{}", "", show_note(&log.note, &names));
        }
    });
}
