//! Common claims about Kafka, each with a verdict and the runs that demonstrate it.
//!
//! `claims/{en,zh}.md` hold the text, with one section per claim: `## 4. the claim`, a verdict in bold, the
//! explanation, and a list of runs, `- [title](file): what to look at`. A run is a case file in the same directory. It
//! states its own expected results, and the comment [`MARK`] marks the point of interest. Invariant: both languages
//! have the same claims, verdicts and runs.

use crate::markdown::{self, Line, Section, Syntax};
use crate::parse::LessonError;
use crate::prose::{self, Block, Inline};
use kraftscope_core::beats::Position;
use kraftscope_core::history::{History, play_line};
use kraftscope_core::scenario::Scenario;

/// The comment that marks where a run opens.
pub const MARK: &str = "# Look here.";

/// The verdict on a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The claim is false.
    Wrong,
    /// The claim is true only in part, or under certain conditions.
    HalfRight,
    /// The claim was true in an older release.
    NoLonger,
}

/// Each verdict with its identifier and its label in each language's file.
const VERDICTS: [(Verdict, &str, &str, &str); 3] = [
    (Verdict::Wrong, "wrong", "Wrong.", "不对。"),
    (Verdict::HalfRight, "half-right", "Half right.", "对一半。"),
    (Verdict::NoLonger, "no-longer", "No longer.", "不再如此。"),
];

impl Verdict {
    /// The verdict's identifier: `half-right`.
    pub fn name(self) -> &'static str {
        VERDICTS.iter().find(|(verdict, ..)| *verdict == self).map_or("", |(_, name, ..)| name)
    }

    fn parse(words: &str) -> Option<Verdict> {
        let found = VERDICTS.iter().find(|(_, _, english, chinese)| words == *english || words == *chinese);
        found.map(|(verdict, ..)| *verdict)
    }
}

/// One claim in one language.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claim {
    /// The claim's number, starting at 1.
    pub number: u32,
    /// The statement of the claim.
    pub said: Vec<Inline>,
    /// The verdict.
    pub verdict: Verdict,
    /// The reasons for the verdict.
    pub why: Vec<Block>,
    /// The runs that demonstrate the verdict.
    pub runs: Vec<Example>,
}

/// A claim's reference to a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Example {
    /// The file name without its extension: `05-stale-reads`.
    pub name: String,
    /// A short description of the run.
    pub title: Vec<Inline>,
    /// What to look at when it opens.
    pub look: Vec<Inline>,
}

/// Parses the introduction and the claims for one language. Errors include the line number.
pub fn read_claims(source: &str) -> Result<(Vec<Block>, Vec<Claim>), LessonError> {
    let sections = markdown::sections(source, Syntax::headings(2..=2));
    let read =
        |section: &Section<'_>| claim(section).map_err(|message| LessonError { line: section.line, message });
    let all = sections[1..].iter().map(read).collect::<Result<_, _>>()?;
    let intro = sections[0].lines().skip(1).filter(|line| !prose::is_translation(line.text));
    Ok((prose::read(&markdown::join(intro)), all))
}

fn claim(section: &Section<'_>) -> Result<Claim, String> {
    let (number, said) =
        section.title.split_once(". ").ok_or("expected a heading such as '## 4. the claim'")?;
    let number = number.parse().map_err(|_| format!("'{number}' is not a number"))?;
    let is_run = |line: &Line<'_>| line.text.starts_with("- [");
    let text = markdown::join(section.lines().filter(|line| !is_run(line)));
    let opened = text.trim().strip_prefix("**").and_then(|rest| rest.split_once("**"));
    let (verdict, why) = opened.ok_or("a claim must begin with its verdict, such as '**Wrong.** …'")?;
    let known = || VERDICTS.map(|(_, _, english, chinese)| format!("{english} {chinese}")).join(", ");
    let verdict = Verdict::parse(verdict)
        .ok_or_else(|| format!("unknown verdict '{verdict}': expected one of {}", known()))?;
    let runs: Result<Vec<Example>, String> =
        section.lines().filter(is_run).map(|line| shown(line.text)).collect();
    Ok(Claim { number, said: prose::line(said.trim()), verdict, why: prose::read(why), runs: runs? })
}

fn shown(line: &str) -> Result<Example, String> {
    let wrong = || format!("invalid run '{line}': expected '- [title](file.txt): what to look at'");
    let (title, rest) = line.strip_prefix("- [").and_then(|rest| rest.split_once("](")).ok_or_else(wrong)?;
    let (file, look) = rest.split_once(')').ok_or_else(wrong)?;
    let name = file.strip_suffix(".txt").ok_or_else(wrong)?.to_string();
    let look = look.trim_start_matches([':', '：', ' ']);
    Ok(Example { name, title: prose::line(title), look: prose::line(look) })
}

/// Runs the whole case and leaves the cursor at the point of interest.
pub fn open_run(case: &str) -> Result<History, String> {
    let scenario = Scenario::parse(case).map_err(|error| error.to_string())?;
    let mark = case.lines().position(|line| line == MARK).map_or(u32::MAX, |line| line as u32 + 1);
    let mut history = History::new(scenario.genesis).map_err(|error| error.0)?;
    let mut moment = None;
    for (number, line) in &scenario.lines {
        if *number > mark && moment.is_none() {
            moment = Some(Position::of(&history));
        }
        play_line(&mut history, line).map_err(|message| format!("line {number}: {message}"))?;
    }
    if let Some(moment) = moment {
        history.seek_position(moment);
    }
    Ok(history)
}
