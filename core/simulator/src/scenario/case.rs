//! The layout of a case file: a header, commands, `----` and the expected output.
//!
//! A block consists of one or more commands, a `----` line, and the expected output up to the next blank line. In a
//! cluster scenario the first `----` ends the genesis, and commands that print nothing do not need their own block.

use super::file::BOM;
use super::{MAX_TEXT_BYTES, ScenarioError, uncomment};
use crate::world::words::fold_line;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::normalise::{fold, split_once};

/// The line between commands and their output.
pub const RULE: &str = "----";
/// The default component of a file.
pub const CLUSTER: &str = "cluster";

const MISSING_RULE: &str =
    "a line '----' is missing after this command; add it, followed by the expected output or 'ok'";

/// A parsed case file. Line numbers start at 1.
#[derive(Clone, Debug, Default)]
pub struct Case<'a> {
    /// A description of the case.
    pub title: &'a str,
    /// The component under test.
    pub component: &'a str,
    /// The number of the line that names the component, or 0 if there is none.
    pub component_line: u32,
    /// The genesis lines of a cluster.
    pub genesis: Vec<(u32, &'a str)>,
    /// The commands and their expected output, in order.
    pub blocks: Vec<Block<'a>>,
}

/// Commands and their expected output.
#[derive(Clone, Debug, Default)]
pub struct Block<'a> {
    /// The line number and text of each command.
    pub commands: Vec<(u32, String)>,
    /// The line number of `----`, if present.
    pub rule: Option<u32>,
    /// The expected output.
    pub output: Vec<&'a str>,
}

/// Parses a header line: `scenario: title` or `component: name`.
pub fn header(line: &str) -> Option<(&str, &str)> {
    let (key, value) = split_once(line, ":")?;
    let key = ["scenario", "component"].into_iter().find(|known| fold(key) == *known)?;
    Some((key, value.trim()))
}

fn error(line: u32, message: impl Into<String>) -> ScenarioError {
    ScenarioError { line, message: message.into() }
}

impl<'a> Case<'a> {
    /// Parses a case file, in which every `show` needs its expected output.
    pub fn parse(text: &'a str) -> Result<Case<'a>, ScenarioError> {
        let case = Case::parse_scenario(text)?;
        match case.blocks.iter().find_map(Block::unanswered_show) {
            Some(line) => Err(error(line, MISSING_RULE)),
            None => Ok(case),
        }
    }

    /// Like [`Case::parse`], for a text that is run but not checked. A cluster's `show` needs no expected output.
    pub(super) fn parse_scenario(text: &'a str) -> Result<Case<'a>, ScenarioError> {
        if text.len() > MAX_TEXT_BYTES as usize {
            return Err(error(
                0,
                format!("the text is {} bytes long; the limit is {MAX_TEXT_BYTES}", text.len()),
            ));
        }
        let mut case = Case { component: CLUSTER, ..Case::default() };
        let mut lines = text.trim_start_matches(BOM).lines().zip(1u32..).peekable();
        while let Some((line, number)) = lines.peek().copied() {
            let bare = uncomment(line);
            match header(bare) {
                Some(("scenario", title)) => case.title = title,
                Some((_, name)) => {
                    case.component = if fold_line(name) == CLUSTER { CLUSTER } else { name };
                    case.component_line = number;
                }
                None if fold_line(bare).is_empty() => {}
                None => break,
            }
            lines.next();
        }
        if case.component == CLUSTER {
            for (line, number) in lines.by_ref() {
                let bare = uncomment(line);
                match &*fold_line(bare) {
                    RULE => break,
                    "" => {}
                    _ => case.genesis.push((number, bare)),
                }
            }
        }
        let mut block = Block::default();
        for (line, number) in lines {
            case.take(line, number, &mut block)?;
        }
        case.close(&mut block)?;
        if case.blocks.is_empty() && case.component != CLUSTER {
            return Err(error(
                0,
                "the case has no commands; add a command, a '----' line and the expected output",
            ));
        }
        Ok(case)
    }

    fn take(&mut self, line: &'a str, number: u32, block: &mut Block<'a>) -> Result<(), ScenarioError> {
        if line.trim().is_empty() {
            return self.close(block);
        }
        if block.rule.is_some() {
            block.output.push(line.trim_end());
            return Ok(());
        }
        let is_cluster = self.component == CLUSTER;
        let bare = if is_cluster {
            fold_line(uncomment(line))
        } else {
            uncomment_words(line, self.takes_keys(line)).into()
        };
        if fold(&bare) == RULE {
            if block.commands.is_empty() {
                return Err(error(number, "expected a command before this '----'"));
            }
            block.rule = Some(number);
        } else if !bare.is_empty() {
            match block.commands.last_mut() {
                Some((_, command)) if !is_cluster && line.starts_with(char::is_whitespace) => {
                    command.push(' ');
                    command.push_str(&bare);
                }
                _ => block.commands.push((number, bare.into_owned())),
            }
        }
        Ok(())
    }

    /// Whether the arguments of a component's command are record keys.
    fn takes_keys(&self, line: &str) -> bool {
        self.component == "murmur2" || line.starts_with("hash ")
    }

    fn close(&mut self, block: &mut Block<'a>) -> Result<(), ScenarioError> {
        let done = core::mem::take(block);
        let Some((first, _)) = done.commands.first() else { return Ok(()) };
        if done.rule.is_none() && self.component != CLUSTER {
            return Err(error(*first, MISSING_RULE));
        }
        self.blocks.push(done);
        Ok(())
    }
}

impl Block<'_> {
    /// The line of the block's last `show`, if no expected output follows.
    fn unanswered_show(&self) -> Option<u32> {
        let (line, _) = self.commands.iter().rfind(|(_, command)| command.starts_with("show"))?;
        self.rule.is_none().then_some(*line)
    }
}

/// Strips a comment, which starts at an unquoted `#` at the beginning of a word. So does `＃`, unless the word can be a
/// record key.
fn uncomment_words(line: &str, takes_keys: bool) -> &str {
    let mut quoted = false;
    let mut before = ' ';
    for (at, c) in line.char_indices() {
        match c {
            '"' => quoted = !quoted,
            '＃' if takes_keys && at > 0 => {}
            '#' | '＃' if !quoted && before.is_whitespace() => return line[..at].trim(),
            _ => {}
        }
        before = c;
    }
    line.trim()
}
