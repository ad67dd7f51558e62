//! A component command: its verb, its arguments, and the usage line they are validated against.
//!
//! The usage line is the command's complete grammar: `VALUE` is a positional argument, `key=VALUE` a named argument and
//! `word` a flag. Brackets mark an optional argument and `...` a repeatable one. A command that does not match is
//! rejected before it reaches the interpreter, and the error includes the usage line.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::id::{NODE_LIST_CAPACITY, NodeId, NodeList};
use kraftscope_protocol::time::Span;
use kraftscope_simulator::world::words;

/// A command that an interpreter supports.
#[derive(Clone, Copy, Debug)]
pub struct Verb {
    /// The name and arguments, as listed in the reference.
    pub usage: &'static str,
    /// A one-sentence description of what the command does and prints.
    pub about: &'static str,
}

impl Verb {
    /// The first word of the usage line.
    pub(crate) fn name(&self) -> &'static str {
        self.usage.split(' ').next().unwrap_or_default()
    }

    fn arguments(&self) -> impl Iterator<Item = Argument> {
        self.usage.split(' ').skip(1).filter(|word| !word.is_empty()).map(Argument::of)
    }
}

/// One word of a usage line.
struct Argument {
    /// The key of `key=VALUE`, the flag itself, or the name of a positional argument.
    name: &'static str,
    kind: ArgumentKind,
    optional: bool,
    repeats: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum ArgumentKind {
    Positional,
    Named,
    Flag,
}

impl Argument {
    fn of(word: &'static str) -> Argument {
        let optional = word.starts_with('[');
        let bare = word.trim_start_matches('[').trim_end_matches(']');
        let repeats = bare.ends_with("...");
        let bare = bare.trim_end_matches("...");
        let (name, kind) = match bare.split_once('=') {
            Some((name, _)) => (name, ArgumentKind::Named),
            None if bare.starts_with(|c: char| c.is_ascii_lowercase()) => (bare, ArgumentKind::Flag),
            None => (bare, ArgumentKind::Positional),
        };
        Argument { name, kind, optional, repeats }
    }
}

/// A command parsed from a case file.
#[derive(Clone, Debug)]
pub struct Command<'a> {
    /// The line number where the command starts.
    pub line: u32,
    /// The full text without comments. Continuation lines are joined with a space.
    pub text: &'a str,
    /// The first word.
    pub verb: &'a str,
    positional: Vec<&'a str>,
    named: Vec<(&'a str, &'a str)>,
}

impl<'a> Command<'a> {
    /// Parses a line. A double-quoted value may contain spaces.
    pub fn parse(line: u32, text: &'a str) -> Result<Command<'a>, String> {
        let mut tokens = tokens(text)?.into_iter();
        let verb = match tokens.next() {
            Some(Token { key: None, value, .. }) => value,
            _ => return Err(format!("'{text}' does not start with a command")),
        };
        let mut command = Command { line, text, verb, positional: Vec::new(), named: Vec::new() };
        for token in tokens {
            match token.key {
                None => command.positional.push(token.value),
                Some(key) => command.named.push((key, token.value)),
            }
        }
        Ok(command)
    }

    /// Wraps a line that the interpreter parses itself.
    pub(crate) fn verbatim(line: u32, text: &'a str) -> Command<'a> {
        let verb = text.split_whitespace().next().unwrap_or_default();
        Command { line, text, verb, positional: Vec::new(), named: Vec::new() }
    }

    /// Looks up the verb in `verbs` and validates the arguments against its usage line.
    pub fn fits(&self, verbs: &[Verb]) -> Result<(), String> {
        let Some(verb) = verbs.iter().find(|verb| verb.name() == self.verb) else {
            let known: Vec<&str> = verbs.iter().map(Verb::name).collect();
            return Err(format!("unknown command '{}': expected one of {}", self.verb, known.join(", ")));
        };
        self.fit(verb).map_err(|what| format!("{what}; usage: {}", verb.usage))
    }

    fn fit(&self, verb: &Verb) -> Result<(), String> {
        let arguments: Vec<Argument> = verb.arguments().collect();
        let of = |kind| arguments.iter().filter(move |argument| argument.kind == kind);
        for (number, (key, _)) in self.named.iter().enumerate() {
            let Some(argument) = of(ArgumentKind::Named).find(|argument| argument.name == *key) else {
                return Err(format!("unknown argument '{key}' for '{}'", self.verb));
            };
            if !argument.repeats && self.named[..number].iter().any(|(before, _)| before == key) {
                return Err(format!("duplicate argument '{key}'"));
            }
        }
        if let Some(missing) = of(ArgumentKind::Named)
            .find(|argument| !argument.optional && self.named.iter().all(|(key, _)| *key != argument.name))
        {
            return Err(format!("'{}=' is missing", missing.name));
        }
        let flags: Vec<&str> = of(ArgumentKind::Flag).flat_map(|argument| argument.name.split('|')).collect();
        let plain: Vec<&&str> = self.positional.iter().filter(|word| !flags.contains(word)).collect();
        let wanted = of(ArgumentKind::Positional).filter(|argument| !argument.optional).count();
        let repeats = of(ArgumentKind::Positional).any(|argument| argument.repeats);
        if plain.len() < wanted {
            let missing = of(ArgumentKind::Positional).nth(plain.len()).map_or("", |argument| argument.name);
            return Err(format!("{missing} is missing"));
        }
        let max = if repeats { plain.len() } else { of(ArgumentKind::Positional).count() };
        match plain.get(max) {
            Some(extra) => Err(format!("unexpected argument '{extra}'")),
            None => Ok(()),
        }
    }

    /// The positional argument at `index` (0-based). Flags are counted too, so put them last.
    pub(crate) fn at(&self, index: usize) -> Option<&'a str> {
        self.positional.get(index).copied()
    }

    /// All positional arguments.
    pub(crate) fn positional(&self) -> &[&'a str] {
        &self.positional
    }

    /// Whether the flag is present.
    pub(crate) fn has(&self, flag: &str) -> bool {
        self.positional.contains(&flag)
    }

    /// The value of a named argument.
    pub(crate) fn value(&self, key: &str) -> Option<&'a str> {
        self.values(key).next()
    }

    /// All values of a repeatable named argument.
    pub(crate) fn values(&self, key: &str) -> impl Iterator<Item = &'a str> {
        self.named.iter().filter(move |(name, _)| *name == key).map(|(_, value)| *value)
    }

    /// Parses the positional argument at `index` with `read`, whose error describes the expected value.
    pub(crate) fn read<T>(
        &self,
        index: usize,
        read: impl Fn(&str) -> Result<T, String>,
    ) -> Result<T, String> {
        self.at(index).map_or_else(|| Err(format!("'{}' is missing an argument", self.text)), read)
    }

    /// Parses a named argument with `read`, or returns `None` if it is absent.
    pub(crate) fn maybe<T>(
        &self,
        key: &str,
        read: impl Fn(&str) -> Result<T, String>,
    ) -> Result<Option<T>, String> {
        self.value(key).map(|value| read(value).map_err(|what| format!("{key}={value}: {what}"))).transpose()
    }

    /// Parses a named argument with `read`, or returns `default` if it is absent.
    pub(crate) fn or<T>(
        &self,
        key: &str,
        default: T,
        read: impl Fn(&str) -> Result<T, String>,
    ) -> Result<T, String> {
        Ok(self.maybe(key, read)?.unwrap_or(default))
    }

    /// Parses a required named argument with `read`.
    pub(crate) fn need<T>(&self, key: &str, read: impl Fn(&str) -> Result<T, String>) -> Result<T, String> {
        self.maybe(key, read)?.ok_or_else(|| format!("'{key}=' is missing"))
    }
}

struct Token<'a> {
    key: Option<&'a str>,
    value: &'a str,
}

fn tokens(text: &str) -> Result<Vec<Token<'_>>, String> {
    let mut found = Vec::new();
    let mut rest = text.trim_start();
    while !rest.is_empty() {
        let (token, after) = token(rest)?;
        found.push(token);
        rest = after.trim_start();
    }
    Ok(found)
}

fn token(text: &str) -> Result<(Token<'_>, &str), String> {
    let end = text.find(char::is_whitespace).unwrap_or(text.len());
    let quote = text[..end].find('"');
    let equals = text[..end].find('=').filter(|&at| quote.is_none_or(|quote| at < quote));
    let key = equals.map(|at| &text[..at]);
    let value = equals.map_or(text, |at| &text[at + 1..]);
    let Some(inside) = value.strip_prefix('"') else {
        let end = value.find(char::is_whitespace).unwrap_or(value.len());
        return Ok((Token { key, value: &value[..end] }, &value[end..]));
    };
    let Some(close) = inside.find('"') else { return Err(format!("'{text}' is missing its closing quote")) };
    Ok((Token { key, value: &inside[..close] }, &inside[close + 1..]))
}

/// Returns a parser for numbers up to the given limit, so that hostile input cannot exhaust memory.
pub(crate) fn at_most(max: u64) -> impl Fn(&str) -> Result<u64, String> {
    move |text| match words::number::<u64>(text)? {
        number if number <= max => Ok(number),
        _ => Err(format!("'{text}' is too large: the maximum is {max}")),
    }
}

/// Parses an offset or another Kafka `long`. It is bounded so that incrementing it cannot overflow.
pub(crate) fn number(text: &str) -> Result<u64, String> {
    at_most(1 << 53)(text)
}

/// Parses an epoch or another Kafka `int`. It is bounded so that its successor can be represented.
pub(crate) fn small(text: &str) -> Result<u32, String> {
    at_most(i32::MAX as u64)(text).map(|number| number as u32)
}

/// Parses `on` or `off`, `true` or `false`, `yes` or `no`.
pub(crate) fn truth(text: &str) -> Result<bool, String> {
    match text {
        "on" | "true" | "yes" => Ok(true),
        "off" | "false" | "no" => Ok(false),
        _ => Err(format!("'{text}': expected on or off")),
    }
}

/// Parses a duration.
pub(crate) fn span(text: &str) -> Result<Span, String> {
    words::span(text)
}

/// Returns a parser that maps each word in `choices` to its value.
pub(crate) fn one_of<T: Copy>(choices: &[(&'static str, T)]) -> impl Fn(&str) -> Result<T, String> {
    move |text| {
        let found = choices.iter().find(|(name, _)| *name == text).map(|(_, value)| *value);
        found.ok_or_else(|| {
            let known: Vec<&str> = choices.iter().map(|(name, _)| *name).collect();
            format!("'{text}': expected one of {}", known.join(", "))
        })
    }
}

/// Returns a parser that maps `none`, `-` and `-1` to `None` and passes anything else to `read`.
pub(crate) fn or_none<T>(
    read: impl Fn(&str) -> Result<T, String>,
) -> impl Fn(&str) -> Result<Option<T>, String> {
    move |text| match text {
        "none" | "-" | "-1" => Ok(None),
        _ => read(text).map(Some),
    }
}

/// Parses a broker id. 0 is allowed because Kafka's tests number brokers from 0.
pub(crate) fn broker(text: &str) -> Result<NodeId, String> {
    let wrong = || format!("invalid broker '{text}': expected a number from 0 to 99");
    let digits = text.strip_prefix("broker-").unwrap_or(text);
    let number: u16 = digits.parse().map_err(|_| wrong())?;
    if number < 100 { Ok(NodeId::broker(number)) } else { Err(wrong()) }
}

/// Splits `1,2,3` or `[1,2,3]` into items. `-` and `[]` are empty lists.
pub(crate) fn items(text: &str) -> Vec<&str> {
    let bare = text.strip_prefix('[').and_then(|inside| inside.strip_suffix(']')).unwrap_or(text);
    match bare.trim() {
        "" | "-" | "none" => Vec::new(),
        bare => bare.split(',').map(str::trim).collect(),
    }
}

/// Returns a parser for a list whose items are parsed with `read`.
pub(crate) fn list<T>(read: impl Fn(&str) -> Result<T, String>) -> impl Fn(&str) -> Result<Vec<T>, String> {
    move |text| items(text).into_iter().map(&read).collect()
}

/// Parses a list of brokers. Duplicates are kept, as they would be in a request to Kafka.
pub(crate) fn brokers(text: &str) -> Result<NodeList, String> {
    let ids = list(broker)(text)?;
    if ids.len() > NODE_LIST_CAPACITY as usize {
        return Err(format!("'{text}' has {} members: the maximum is {NODE_LIST_CAPACITY}", ids.len()));
    }
    Ok(NodeList::of(&ids))
}

/// Formats a broker id, or `none`.
pub(crate) fn show_broker(id: Option<NodeId>) -> String {
    id.map_or(String::from("none"), |id| id.number().to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    const VERBS: &[Verb] = &[
        Verb { usage: "assign epoch=N start=N", about: "" },
        Verb { usage: "hash KEY...", about: "" },
        Verb { usage: "show [what=NAME] [all]", about: "" },
        Verb { usage: "turn on|off", about: "" },
    ];

    fn refused(text: &str) -> String {
        let fits = Command::parse(1, text).and_then(|command| command.fits(VERBS));
        fits.expect_err("the input is invalid")
    }

    #[test]
    fn arguments_that_do_not_match_are_rejected_with_the_usage_line() {
        assert_eq!(
            refused("explode 3"),
            "unknown command 'explode': expected one of assign, hash, show, turn"
        );
        assert_eq!(refused("turn up"), "unexpected argument 'up'; usage: turn on|off");
        assert_eq!(refused("assign epoch=1"), "'start=' is missing; usage: assign epoch=N start=N");
        assert_eq!(
            refused("assign epoch=1 start=2 end=3"),
            "unknown argument 'end' for 'assign'; usage: assign epoch=N start=N"
        );
        assert_eq!(
            refused("assign epoch=1 epoch=2 start=3"),
            "duplicate argument 'epoch'; usage: assign epoch=N start=N"
        );
        assert_eq!(refused("hash"), "KEY is missing; usage: hash KEY...");
        assert_eq!(
            refused("show everything"),
            "unexpected argument 'everything'; usage: show [what=NAME] [all]"
        );
        assert_eq!(refused("hash \"open"), "'\"open' is missing its closing quote");
        assert_eq!(refused("epoch=1"), "'epoch=1' does not start with a command");
    }

    #[test]
    fn arguments_are_positional_named_quoted_or_flags() {
        let command = Command::parse(7, "show what=\"a b\" all").expect("parses");
        assert_eq!(command.fits(VERBS), Ok(()));
        assert_eq!((command.value("what"), command.has("all")), (Some("a b"), true));
        let command = Command::parse(7, "hash a \"\" \"b c=d\"").expect("parses");
        assert_eq!(command.fits(VERBS), Ok(()));
        assert_eq!(command.positional(), ["a", "", "b c=d"]);
    }

    #[test]
    fn a_list_is_bounded_and_may_be_empty() {
        assert_eq!(brokers("[3, 1,2]").map(|list| list.len()), Ok(3));
        assert_eq!(brokers("-").map(|list| list.len()), Ok(0));
        assert!(brokers("1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16").is_err());
        assert!(brokers("1,x").is_err() && brokers("100").is_err());
        assert!(at_most(5)("6").is_err() && truth("maybe").is_err());
    }
}
