//! Parses a tool's arguments against its list of options, and prints its help.

use super::{Tool, table};
use std::str::FromStr;

/// Options that say where the cluster is. There is only one, so they are accepted and ignored.
const CONNECTION: [&str; 4] =
    ["--bootstrap-server", "--bootstrap-controller", "--command-config", "--consumer.config"];

/// The arguments of one command.
#[derive(Debug)]
pub(super) struct Args {
    tool: &'static Tool,
    options: Vec<(&'static str, String)>,
    /// The arguments that are not options, in order.
    pub(super) words: Vec<String>,
    /// Whether the output goes to another command or a file.
    pub(super) is_piped: bool,
}

impl Tool {
    pub(super) fn help(&self) -> String {
        let rows = self.options.iter().map(|&(option, about)| [format!("  {option}"), about.to_owned()]);
        let options = if self.options.is_empty() { String::new() } else { table(["", ""], rows) };
        let connection =
            if self.name.starts_with("kafka-") { "\n--bootstrap-server is optional here.\n" } else { "" };
        format!("{}: {}\n{options}{connection}", self.name, self.about)
    }

    /// The first word of each option and subcommand, and whether an argument follows it.
    pub(super) fn names(&self) -> impl Iterator<Item = (&'static str, bool)> {
        self.options
            .iter()
            .map(|(usage, _)| usage.split_once(' ').map_or((*usage, false), |(name, _)| (name, true)))
    }
}

impl Args {
    pub(super) fn parse(tool: &'static Tool, words: &[String], is_piped: bool) -> Result<Args, String> {
        let mut args = Args { tool, options: Vec::new(), words: Vec::new(), is_piped };
        let mut words = words.iter();
        while let Some(word) = words.next() {
            if !word.starts_with('-') {
                args.words.push(word.clone());
                continue;
            }
            let (name, attached) =
                word.split_once('=').map_or((word.as_str(), None), |(name, value)| (name, Some(value)));
            let known =
                tool.names().chain(CONNECTION.map(|name| (name, true))).find(|(known, _)| *known == name);
            let (name, has_value) =
                known.ok_or_else(|| args.usage(&format!("{name} is not supported here.")))?;
            let value = match attached {
                None if has_value => {
                    words.next().ok_or_else(|| format!("Option {name} requires an argument"))?
                }
                attached => attached.unwrap_or_default(),
            };
            args.options.push((name, value.to_owned()));
        }
        Ok(args)
    }

    /// An error, followed by what the tool supports.
    pub(super) fn usage(&self, problem: &str) -> String {
        format!("{problem}\n\n{}", self.tool.help())
    }

    /// A line that the real tool does not print. It is left out of a pipe.
    pub(super) fn remark(&self, text: &str) -> String {
        if self.is_piped { String::new() } else { format!("# {text}\n") }
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.get(name).is_some()
    }

    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.all(name).next()
    }

    /// The values of an option that may be repeated.
    pub(super) fn all<'a, 'n>(&'a self, name: &'n str) -> impl Iterator<Item = &'a str> + use<'a, 'n> {
        self.options.iter().filter(move |(known, _)| *known == name).map(|(_, value)| value.as_str())
    }

    pub(super) fn required(&self, name: &str) -> Result<&str, String> {
        self.get(name)
            .ok_or_else(|| format!("Missing required argument \"[{}]\"", name.trim_start_matches('-')))
    }

    pub(super) fn number<N: FromStr>(&self, name: &str) -> Result<N, String> {
        let text = self.required(name)?;
        text.parse()
            .map_err(|_| format!("Cannot parse argument '{text}' of option {name}: expected a whole number"))
    }

    pub(super) fn number_or<N: FromStr>(&self, name: &str, default: N) -> Result<N, String> {
        if self.has(name) { self.number(name) } else { Ok(default) }
    }

    /// Which one of these options was given.
    pub(super) fn one_of(&self, names: &[&'static str]) -> Result<&'static str, String> {
        match names.iter().filter(|name| self.has(name)).collect::<Vec<_>>()[..] {
            [one] => Ok(one),
            _ => Err(self.usage(&format!("Command must include exactly one of: {}", names.join(", ")))),
        }
    }

    pub(super) fn word_list(&self) -> Vec<&str> {
        self.words.iter().map(String::as_str).collect()
    }
}
