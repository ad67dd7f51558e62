//! A small shell: quotes, `;` and `&&`, pipes into a few filters, and files. It has no expansion and no loops.

use super::args::Args;
use super::filters::{FILTERS, filter};
use super::{ACT, Printed, TOOLS, Tool, ssh, table};
use crate::logs::clock;
use crate::shift::Shift;
use kraftscope_core::time::Span;

const MAX_LINE_BYTES: usize = 20_000;
const MAX_FILES: usize = 50;
/// The commands that run another command.
pub(super) const WRAPPERS: [(&str, &str); 3] = [
    ("ssh", "Runs df, du, iostat, systemctl and more on a broker's machine: ssh broker-1 df -h."),
    ("watch", "Runs a command twice, to show what changes: watch -n 10 'COMMAND'."),
    ("kafka-run-class", "Runs one of Kafka's tools by its class name, such as kafka.tools.GetOffsetShell."),
];
/// The main class of each of Kafka's tools, without its package.
const CLASSES: [(&str, &str); 14] = [
    ("BrokerApiVersionsCommand", "kafka-broker-api-versions"),
    ("ClusterTool", "kafka-cluster"),
    ("ConfigCommand", "kafka-configs"),
    ("ConsoleConsumer", "kafka-console-consumer"),
    ("ConsumerGroupCommand", "kafka-consumer-groups"),
    ("DeleteRecordsCommand", "kafka-delete-records"),
    ("DumpLogSegments", "kafka-dump-log"),
    ("GetOffsetShell", "kafka-get-offsets"),
    ("LeaderElectionCommand", "kafka-leader-election"),
    ("LogDirsCommand", "kafka-log-dirs"),
    ("MetadataQuorumCommand", "kafka-metadata-quorum"),
    ("ReassignPartitionsCommand", "kafka-reassign-partitions"),
    ("TopicCommand", "kafka-topics"),
    ("TransactionsCommand", "kafka-transactions"),
];

pub(super) const FILES: Tool = Tool {
    name: "ls",
    about: "Lists your files. Write one with echo '…' > FILE, or with cat > FILE <<EOF.",
    options: &[("-l", "Has no effect.")],
    run: |shift, _| Ok(shift.workstation.files.keys().map(|name| format!("{name}\n")).collect()),
};

pub(super) const CAT: Tool = Tool {
    name: "cat",
    about: "Prints a file.",
    options: &[],
    run: |shift, args| args.words.iter().map(|name| shift.file(name).map(str::to_owned)).collect(),
};

pub(super) const HISTORY: Tool = Tool {
    name: "history",
    about: "Lists the commands that you have entered.",
    options: &[],
    run: |shift, _| {
        Ok((1..)
            .zip(shift.entries())
            .map(|(number, entry)| format!("{number:5}  {}\n", entry.command))
            .collect())
    },
};

impl Shift {
    pub(super) fn file(&self, name: &str) -> Result<&str, String> {
        let found = self.workstation.files.get(name.trim_start_matches("./")).map(String::as_str);
        found.ok_or_else(|| {
            format!("{name}: No such file. 'ls' lists your files; write one with echo '…' > {name}")
        })
    }

    pub(super) fn write_file(&mut self, name: &str, text: String) -> Result<(), String> {
        let files = &mut self.workstation.files;
        let name = name.trim_start_matches("./");
        if files.len() >= MAX_FILES && !files.contains_key(name) {
            return Err(format!("You already have {MAX_FILES} files; overwrite one of them."));
        }
        files.insert(name.to_owned(), text);
        Ok(())
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Token {
    Word(String),
    Operator(char),
}

/// Splits a line into words and the operators `|`, `>`, `;` and `&`.
fn tokens(line: &str) -> Result<Vec<Token>, String> {
    let mut tokens = Vec::new();
    let mut word = None::<String>;
    let mut chars = line.chars();
    while let Some(c) = chars.next() {
        match c {
            '\'' | '"' => loop {
                let word = word.get_or_insert_default();
                match chars.next().ok_or_else(|| format!("The quote {c} is not closed."))? {
                    end if end == c => break,
                    '\\' if c == '"' && chars.as_str().starts_with(['"', '\\']) => word.extend(chars.next()),
                    inside => word.push(inside),
                }
            },
            '\\' => chars
                .next()
                .filter(|&next| next != '\n')
                .into_iter()
                .for_each(|next| word.get_or_insert_default().push(next)),
            '|' | '>' | ';' | '&' | '\n' => {
                tokens.extend(word.take().map(Token::Word));
                tokens.push(Token::Operator(if c == '\n' { ';' } else { c }));
            }
            c if c.is_whitespace() => tokens.extend(word.take().map(Token::Word)),
            c => word.get_or_insert_default().push(c),
        }
    }
    tokens.extend(word.map(Token::Word));
    Ok(tokens)
}

/// Whether this text is a whole command line: it does not end in a backslash or inside a here-document.
pub fn is_complete(text: &str) -> bool {
    let first = text.lines().next().filter(|line| line.trim_start().starts_with("cat "));
    let marker = first.and_then(|line| line.split_once("<<")?.1.split_whitespace().next());
    let is_closed =
        |marker: &str| text.lines().skip(1).any(|line| line.trim_end() == marker.trim_matches(['\'', '"']));
    !text.trim_end().ends_with('\\') && marker.is_none_or(is_closed)
}

/// Runs a command line. Returns what it prints, and whether it failed. The first failure ends the line.
pub(crate) fn run(shift: &mut Shift, line: &str) -> (String, bool) {
    let mut printed = String::new();
    let failure = run_line(shift, &line.replace("\r\n", "\n"), &mut printed).err();
    printed.extend(failure.iter().map(|error| format!("{}\n", error.trim_end())));
    (printed, failure.is_some())
}

fn run_line(shift: &mut Shift, mut line: &str, printed: &mut String) -> Result<(), String> {
    if line.len() > MAX_LINE_BYTES {
        return Err(format!("The command is longer than {MAX_LINE_BYTES} bytes."));
    }
    while let Some((name, text, rest)) = here_document(line) {
        shift.write_file(name, text.to_owned() + "\n")?;
        line = rest;
    }
    let tokens = tokens(&line.replace("2>&1", "").replace("2>/dev/null", ""))?;
    for pipeline in
        tokens.split(|token| matches!(token, Token::Operator(';' | '&'))).filter(|part| !part.is_empty())
    {
        if shift.outcome().is_none() {
            *printed += &run_pipeline(shift, pipeline)?;
        }
    }
    Ok(())
}

/// The file name, the text and the following lines of `cat > FILE <<EOF`.
fn here_document(line: &str) -> Option<(&str, &str, &str)> {
    let (head, body) = line.trim_start().strip_prefix("cat ")?.split_once('\n')?;
    let (before, after) = head.split_once("<<")?;
    let marker = after.split_whitespace().next()?.trim_matches(['\'', '"']);
    let name = before.split_once('>').or_else(|| after.split_once('>'))?.1.split_whitespace().next()?;
    let (text, rest) = body.split_once(&format!("\n{marker}")).unwrap_or((body, ""));
    Some((name, text, rest))
}

/// Splits the arguments of `ssh` or `watch` again, because both hand them to another shell.
fn resplit(line: &[Token]) -> Result<Vec<Token>, String> {
    let words =
        line.iter().map_while(|token| if let Token::Word(word) = token { Some(word.as_str()) } else { None });
    let words: Vec<&str> = words.collect();
    let inner = tokens(&words.join(" "))?;
    if inner.iter().any(|token| matches!(token, Token::Operator(';' | '&'))) {
        return Err(format!("{0} runs one command or pipeline here. Repeat {0} for each of them.", words[0]));
    }
    Ok([&inner, &line[words.len()..]].concat())
}

/// Runs a pipeline twice. There is no Ctrl-C here to end a real `watch`.
fn watch(shift: &mut Shift, mut command: &[Token]) -> Printed {
    const USAGE: &str = "Usage: watch [-n SECONDS] COMMAND";
    let mut seconds = Ok(2);
    while let [Token::Word(option), rest @ ..] = command
        && option.starts_with('-')
    {
        command = rest;
        match (option.as_str(), rest) {
            ("-n", [Token::Word(value), rest @ ..]) => {
                seconds = value.parse::<u16>();
                command = rest;
            }
            ("-d" | "-t", _) => {}
            ("--help", _) => return Ok(format!("{USAGE}\n")),
            _ => seconds = option.strip_prefix("-n").ok_or(USAGE)?.parse(),
        }
    }
    let is_command = matches!(command.first(), Some(Token::Word(name)) if name != "watch");
    if !is_command {
        return Err(USAGE.into());
    }
    let seconds = seconds.map_err(|_| USAGE)?;
    let began = shift.now;
    let actions = shift.workstation.actions;
    let mut text = String::new();
    for round in 0..2 {
        if round > 0 {
            shift.pass(Span(Span::secs(seconds.into()).0.saturating_sub(shift.now.since(began).0)));
        }
        // A command that changes the cluster is not repeated.
        if shift.workstation.actions == actions && shift.outcome().is_none() {
            let printed = run_pipeline(shift, command)?;
            text += &format!("Every {seconds}.0s: {}\n\n{printed}\n", clock(shift.now));
        }
    }
    Ok(text)
}

fn run_pipeline(shift: &mut Shift, tokens: &[Token]) -> Printed {
    let tokens = match tokens.first() {
        Some(Token::Word(name)) if name == "watch" => return watch(shift, &resplit(tokens)?[1..]),
        Some(Token::Word(name)) if name == "ssh" => resplit(tokens)?,
        _ => tokens.to_vec(),
    };
    let (tokens, file) = match &tokens[..] {
        [command @ .., Token::Operator('>'), Token::Word(file)] => (command, Some(file)),
        all => (all, None),
    };
    let word = |token: &Token| match token {
        Token::Word(word) => Ok(word.clone()),
        Token::Operator(_) => Err("Only one '> FILE' at the end of a command is supported.".to_owned()),
    };
    let stages =
        tokens.split(|token| *token == Token::Operator('|')).map(|stage| stage.iter().map(word).collect());
    let stages: Vec<Vec<String>> = stages.collect::<Result<_, _>>()?;
    // A wrong filter is reported before the command spends any time.
    stages[1..].iter().try_for_each(|stage| filter(stage, "").map(drop))?;
    let text = run_command(shift, &stages[0], stages.len() > 1 || file.is_some())?;
    let text = stages[1..].iter().try_fold(text, |text, stage| filter(stage, &text))?;
    match file {
        Some(name) => shift.write_file(name, text).map(|()| String::new()),
        None => Ok(text),
    }
}

/// A command's name without its path and `.sh`.
pub(super) fn base_name(name: &str) -> &str {
    name.rsplit('/').next().unwrap_or(name).trim_end_matches(".sh")
}

pub(super) fn tool_named(name: &str) -> Option<&'static Tool> {
    let name = match base_name(name) {
        "sleep" => "wait",
        "kafkacat" => "kcat",
        name => name,
    };
    TOOLS.into_iter().find(|tool| tool.name == name)
}

/// Replaces the class name at the start of the arguments of `kafka-run-class` with the name of its tool.
pub(super) fn class_command(words: &[String]) -> Result<Vec<String>, String> {
    let class = words.first().and_then(|name| name.rsplit('.').next());
    let (_, tool) = CLASSES.iter().find(|(known, _)| Some(*known) == class).ok_or_else(|| {
        format!("kafka-run-class needs one of these classes: {}.", CLASSES.map(|(class, _)| class).join(", "))
    })?;
    Ok([&[(*tool).to_owned()], &words[1..]].concat())
}

pub(super) fn run_command(shift: &mut Shift, words: &[String], is_piped: bool) -> Printed {
    let [name, rest @ ..] = words else {
        return Err("A command is missing before '|' or '>'.".to_owned());
    };
    match (base_name(name), rest.first().and_then(|topic| tool_named(topic))) {
        ("help" | "man", Some(tool)) => return Ok(tool.help()),
        ("help" | "man" | "?", _) => return Ok(help()),
        ("echo", _) => return Ok(rest.join(" ") + "\n"),
        ("ssh", _) => return ssh::ssh(shift, rest, is_piped),
        ("kafka-run-class", _) => return run_command(shift, &class_command(rest)?, is_piped),
        _ => {}
    }
    let tool =
        tool_named(name).ok_or_else(|| format!("{name}: command not found. 'help' lists the commands."))?;
    if rest.iter().any(|word| word == "--help" || word == "-h") {
        return Ok(tool.help());
    }
    let began = shift.now;
    let actions = shift.workstation.actions;
    let printed = (tool.run)(shift, &Args::parse(tool, rest, is_piped)?);
    if shift.workstation.actions > actions {
        shift.pass(Span(ACT.0.saturating_sub(shift.now.since(began).0)));
    }
    printed
}

fn help() -> String {
    let all = TOOLS.iter().map(|tool| (tool.name, tool.about)).chain(WRAPPERS);
    let rows = all.map(|(name, about)| [format!("  {name}"), about.to_owned()]);
    format!(
        "Looking at the cluster takes 30 s and changing it a minute. Help, metrics and mistyped commands take no time.\n{}\n\
         Add --help to a command for its options. Output can be piped into {}.\n\
         Start with status, logs and changes. To act on a server or an application, use machine or app.\n\
         If you are stuck, type hint.\n",
        table(["", ""], rows),
        FILTERS.join(", ")
    )
}
