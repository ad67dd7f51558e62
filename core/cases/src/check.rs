//! Checks a case file: runs its commands and compares their output with the expected output.
//!
//! Invariants: the result depends only on the text. Checking always terminates, because the size of the input, the
//! number of events and the size of the output are bounded.

use crate::command::Command;
use crate::normalise::fold_command;
use crate::parts::{COMPONENTS, Part, cluster::Cluster, find};
use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::config::Semantics;
use kraftscope_simulator::scenario::case::{CLUSTER, Case};
use kraftscope_simulator::scenario::{ScenarioError, genesis_of, to_current_format};
use kraftscope_simulator::world::words::fold_line;

/// Placeholder for empty output, so that a block never looks unfinished.
const EMPTY_OUTPUT: &str = "ok";
/// Maximum output of one block, in bytes.
const MAX_OUTPUT_BYTES: u32 = 200_000;
/// How much of each end remains of a `show` that exceeds [`MAX_OUTPUT_BYTES`] on its own.
const EXCERPT_BYTES: usize = 20_000;
/// Maximum number of commands in one file.
const MAX_COMMANDS: usize = 5000;
/// Number of unchanged lines shown around a difference.
const CONTEXT: usize = 3;

/// The result of checking a case file.
#[derive(Clone, Debug)]
pub struct Report {
    /// The title from the file's header.
    pub title: String,
    /// The name of the component under test.
    pub component: String,
    /// One entry for each `----` in the file, in file order.
    pub blocks: Vec<Checked>,
}

/// The expected and actual output of one block.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Checked {
    /// The 1-based line number of the `----` separator.
    pub rule: u32,
    /// The output lines given in the file.
    pub expected: Vec<String>,
    /// The lines that the commands printed.
    pub actual: Vec<String>,
}

/// Runs a case file. An error identifies an invalid line or a cluster expectation that was not met.
pub fn check(text: &str) -> Result<Report, ScenarioError> {
    let text = &*to_current_format(text);
    let case = Case::parse(text)?;
    let as_typed = check_case(&case, text);
    if as_typed.is_ok() || case.component == CLUSTER || text.is_ascii() {
        return as_typed;
    }
    // A component's members and topics can have any name, so its commands are folded only if they are invalid as typed.
    let component = fold_line(case.component);
    let mut folded = Case { component: &component, ..case };
    for (_, command) in folded.blocks.iter_mut().flat_map(|block| &mut block.commands) {
        *command = fold_command(&component, command);
    }
    check_case(&folded, text)
}

fn check_case(case: &Case<'_>, text: &str) -> Result<Report, ScenarioError> {
    if let Some((line, _)) = case.blocks.iter().flat_map(|block| &block.commands).nth(MAX_COMMANDS) {
        let message = format!("the file has more than {MAX_COMMANDS} commands: split it");
        return Err(ScenarioError { line: *line, message });
    }
    let mut part = open(case, text)?;
    let mut report =
        Report { title: case.title.to_string(), component: case.component.to_string(), blocks: Vec::new() };
    for block in &case.blocks {
        let mut printed = String::new();
        for (line, text) in &block.commands {
            let said = run(case.component, part.as_mut(), *line, text)
                .map_err(|message| ScenarioError { line: *line, message })?;
            printed.push_str(&if case.component == CLUSTER { shorten(said) } else { said });
            printed.push('\n');
            if printed.len() > MAX_OUTPUT_BYTES as usize {
                let message = format!(
                    "the output of this block exceeds {MAX_OUTPUT_BYTES} bytes: print less, or split the block with a ---- line"
                );
                return Err(ScenarioError { line: *line, message });
            }
        }
        if let Some(rule) = block.rule {
            let expected = block.output.iter().map(|line| (*line).to_string()).collect();
            report.blocks.push(Checked { rule, expected, actual: lines_of(&printed) });
        }
    }
    Ok(report)
}

/// Omits the middle of the output of a `show` that would not fit into any block.
fn shorten(output: String) -> String {
    if output.len() < MAX_OUTPUT_BYTES as usize {
        return output;
    }
    let lines: Vec<&str> = output.lines().collect();
    let start = excerpt_lines(output.lines());
    let end = lines.len() - excerpt_lines(output.lines().rev());
    let notice = format!(
        "... {} lines omitted, because the output exceeds {MAX_OUTPUT_BYTES} bytes; name the partitions or notes to show",
        end - start
    );
    [&lines[..start], &[notice.as_str()], &lines[end..]].concat().join("\n")
}

/// How many of these lines fit into [`EXCERPT_BYTES`].
fn excerpt_lines<'a>(lines: impl Iterator<Item = &'a str>) -> usize {
    let totals = lines.scan(0, |bytes, line| {
        *bytes += line.len() + 1;
        Some(*bytes)
    });
    totals.take_while(|&bytes| bytes <= EXCERPT_BYTES).count()
}

fn open(case: &Case<'_>, text: &str) -> Result<Box<dyn Part>, ScenarioError> {
    if case.component == CLUSTER {
        return Ok(Box::new(Cluster::new(genesis_of(case, text, Semantics::Current)?)?));
    }
    let component = find(case.component).ok_or_else(|| {
        let known: Vec<&str> = COMPONENTS.iter().map(|component| component.name).collect();
        let message = format!(
            "unknown component '{}': expected one of {CLUSTER}, {}",
            case.component,
            known.join(", ")
        );
        ScenarioError { line: case.component_line, message }
    })?;
    Ok((component.new)())
}

fn run(component: &str, part: &mut dyn Part, line: u32, text: &str) -> Result<String, String> {
    let Some(component) = find(component) else {
        return part.run(&Command::verbatim(line, text));
    };
    let command = Command::parse(line, text)?;
    command.fits(component.verbs)?;
    part.run(&command)
}

fn lines_of(printed: &str) -> Vec<String> {
    let lines = printed.lines().map(str::trim_end).filter(|line| !line.trim().is_empty());
    let lines: Vec<String> = lines.map(ToString::to_string).collect();
    if lines.is_empty() { alloc::vec![EMPTY_OUTPUT.to_string()] } else { lines }
}

impl Report {
    /// Whether every block printed its expected output.
    pub fn passed(&self) -> bool {
        self.blocks.iter().all(|block| block.expected == block.actual)
    }

    /// Returns `text` with each block's expected output replaced by its actual output.
    pub fn blessed(&self, text: &str) -> String {
        let mut lines: Vec<&str> = text.lines().collect();
        for block in self.blocks.iter().rev() {
            let first = block.rule as usize;
            let last = (first + block.expected.len()).min(lines.len());
            lines.splice(first..last, block.actual.iter().map(String::as_str));
        }
        let mut blessed = lines.join("\n");
        blessed.push('\n');
        blessed
    }

    /// Returns a unified diff annotated with the file's line numbers, or an empty string if nothing differs.
    pub fn diff(&self, text: &str) -> String {
        let lines: Vec<&str> = text.lines().collect();
        let mut out = String::new();
        for block in self.blocks.iter().filter(|block| block.expected != block.actual) {
            hunk(&lines, block, &mut out);
        }
        out
    }
}

fn hunk(lines: &[&str], block: &Checked, out: &mut String) {
    let first = block.rule as usize;
    let from = first.saturating_sub(CONTEXT);
    let last = (first + block.expected.len()).min(lines.len());
    out.push_str(&format!("@@ line {} @@\n", first + 1));
    for (number, line) in lines.iter().enumerate().take(first).skip(from) {
        out.push_str(&format!("{:>5}   {line}\n", number + 1));
    }
    let mut number = first;
    for (sign, line) in changes(&block.expected, &block.actual) {
        match sign {
            '+' => out.push_str(&format!("{:>5} + {line}\n", "")),
            _ => {
                number += 1;
                out.push_str(&format!("{number:>5} {sign} {line}\n"));
            }
        }
    }
    for (number, line) in lines.iter().enumerate().skip(last).take(CONTEXT) {
        out.push_str(&format!("{:>5}   {line}\n", number + 1));
    }
}

/// Maximum size of the diff table, in cells. Larger blocks are shown as entirely replaced.
const MAX_DIFF_CELLS: usize = 1_000_000;

/// Diffs two texts by longest common subsequence: ` ` marks a common line, `-` an expected one, `+` an actual one.
fn changes<'a>(expected: &'a [String], actual: &'a [String]) -> Vec<(char, &'a str)> {
    let rows = expected.len();
    let columns = actual.len();
    let mut found = Vec::with_capacity(rows + columns);
    if rows.saturating_mul(columns) > MAX_DIFF_CELLS {
        found.extend(expected.iter().map(|line| ('-', line.as_str())));
        found.extend(actual.iter().map(|line| ('+', line.as_str())));
        return found;
    }
    let width = columns + 1;
    let mut common = alloc::vec![0u32; (rows + 1) * width];
    for row in (0..rows).rev() {
        for column in (0..columns).rev() {
            common[row * width + column] = if expected[row] == actual[column] {
                common[(row + 1) * width + column + 1] + 1
            } else {
                common[(row + 1) * width + column].max(common[row * width + column + 1])
            };
        }
    }
    let mut row = 0;
    let mut column = 0;
    while row < rows || column < columns {
        if row < rows && column < columns && expected[row] == actual[column] {
            found.push((' ', expected[row].as_str()));
            row += 1;
            column += 1;
        } else if row < rows
            && (column == columns || common[(row + 1) * width + column] >= common[row * width + column + 1])
        {
            found.push(('-', expected[row].as_str()));
            row += 1;
        } else {
            found.push(('+', actual[column].as_str()));
            column += 1;
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    const CASE: &str = "\
# LeaderEpochFileCacheTest
scenario: epochs
component: epoch-cache

assign 2@10 4@15   # two at once
  10@20
show
----
[2@10, 4@15]

# kept
truncate-from-end 18
----
ok
";

    fn error(text: &str) -> (u32, String) {
        let error = check(text).expect_err("the input is invalid");
        (error.line, error.message)
    }

    #[test]
    fn differences_are_shown_with_their_line_numbers() {
        let report = check(CASE).expect("runs");
        assert!(!report.passed());
        assert_eq!((report.title.as_str(), report.component.as_str()), ("epochs", "epoch-cache"));
        let wanted = "\
@@ line 9 @@
    6     10@20
    7   show
    8   ----
    9 - [2@10, 4@15]
      + [2@10, 4@15, 10@20]
   10   
   11   # kept
   12   truncate-from-end 18
";
        assert_eq!(report.diff(CASE), wanted);
    }

    #[test]
    fn blessing_replaces_the_output_and_keeps_everything_else() {
        let blessed = check(CASE).expect("runs").blessed(CASE);
        assert_eq!(blessed, CASE.replace("[2@10, 4@15]", "[2@10, 4@15, 10@20]"));
        let again = check(&blessed).expect("runs");
        assert!(again.passed() && again.diff(&blessed).is_empty());
    }

    #[test]
    fn an_invalid_line_is_reported_with_its_number() {
        let (line, message) = error("component: toaster\nheat\n----\n");
        assert_eq!(line, 1);
        assert!(message.starts_with("unknown component 'toaster': expected one of cluster, epoch-cache"));
        let (line, message) = error("component: epoch-cache\n\nshow\n\nshow\n----\n[]\n");
        assert_eq!(line, 3);
        assert!(message.starts_with("a line '----' is missing after this command"));
        assert_eq!(error("component: epoch-cache\n----\n").1, "expected a command before this '----'");
        assert_eq!(error("component: epoch-cache\n").0, 0);
        assert_eq!(
            error("component: epoch-cache\nassign 2\n----\n").1,
            "'2': expected EPOCH@START, like 2@10"
        );
        assert!(error("component: epoch-cache\nboil\n----\n").1.contains("unknown command 'boil'"));
    }

    #[test]
    fn a_diff_includes_the_common_lines() {
        let text = |lines: &[&str]| lines.iter().map(ToString::to_string).collect::<Vec<_>>();
        let expected = text(&["a", "b", "c"]);
        let actual = text(&["b", "x", "c", "d"]);
        let found = changes(&expected, &actual);
        assert_eq!(found, [('-', "a"), (' ', "b"), ('+', "x"), (' ', "c"), ('+', "d")]);
    }
}
