//! Extracts options and topic creation from command lines. Nothing is run or expanded.

use super::Input;
use super::server::host;
use super::settings::{self, is_placeholder};
use crate::remark;

/// How many `#` in a line are examined. Each costs a pass over the line.
const MAX_COMMENT_MARKS: usize = 20;

/// The words of a script, with quotes removed. A `;` marks the end of each command.
pub(super) fn words(script: &str) -> Vec<String> {
    let is_one_line = script.lines().count() == 1;
    let lines = script.lines().filter(|line| !line.trim_start().starts_with('#') || is_one_line);
    let script = lines.collect::<Vec<_>>().join("\n").replace("\\\n", " ");
    let mut words = Vec::new();
    for line in script.lines() {
        let line = line.replace(['"', '\''], "").replace("&&", " ; ").replace([';', '|'], " ; ");
        // A folded YAML scalar keeps the line breaks before more deeply indented options.
        if !line.trim_start().starts_with("--") {
            words.push(";".to_owned());
        }
        words.extend(line.split_whitespace().filter(|word| *word != "\\").map(str::to_owned));
    }
    words
}

/// A container's command without its comments. The first line of a script follows the shell's `-c`.
pub(super) fn without_comments(command: &str) -> String {
    const QUOTES: [char; 2] = ['"', '\''];
    let starts_comment = |before: &str| {
        let previous = before.trim_end_matches(QUOTES).split_whitespace().next_back();
        let starts_script = previous.is_none_or(|word| ["-c", "-ec", "-xc", "-exc"].contains(&word));
        starts_script || (before.ends_with([' ', '\t']) && before.matches(QUOTES).count().is_multiple_of(2))
    };
    let code = command.lines().map(|line| {
        let mut marks = line.match_indices('#').map(|(at, _)| at).take(MAX_COMMENT_MARKS);
        &line[..marks.find(|at| starts_comment(&line[..*at])).unwrap_or(line.len())]
    });
    code.collect::<Vec<_>>().join("\n")
}

/// The values of an option, written as `--name value` or `--name=value`.
pub(super) fn options<'a>(words: &'a [String], name: &'a str) -> impl Iterator<Item = &'a str> {
    words.iter().enumerate().filter_map(move |(at, word)| match word.strip_prefix(name)? {
        "" => words.get(at + 1).map(String::as_str),
        rest => rest.strip_prefix('='),
    })
}

/// Declares the topics that the script of a service creates with `kafka-topics --create`, with the configs that it
/// adds later.
pub(super) fn create_topics(service: &str, script: &str, input: &mut Input) -> bool {
    let words = words(script);
    let mut has_created = false;
    for command in
        words.split(|word| word == ";").filter(|command| command.iter().any(|word| word == "--create"))
    {
        let Some(name) = options(command, "--topic").next() else { continue };
        let option = |name| options(command, name).next();
        let partitions = option("--partitions");
        let factor = option("--replication-factor");
        if name.contains('$')
            || option("--replica-assignment").is_some()
            || [partitions, factor].into_iter().flatten().any(is_placeholder)
        {
            input.known.remarks.push(remark::computed_topics(service));
            continue;
        }
        let config = options(command, "--config").flat_map(settings::pairs).collect();
        declare(name, (partitions, factor), config, input);
        let address = option("--bootstrap-server").or(option("--zookeeper")).unwrap_or(service);
        input.targets.push((name.to_owned(), host(address).to_owned()));
        has_created = true;
    }
    let has_altered = add_configs(&words, input);
    has_created || has_altered
}

/// Applies each `kafka-configs --alter --add-config` for a topic; returns whether there was one.
fn add_configs(words: &[String], input: &mut Input) -> bool {
    let mut has_altered = false;
    for command in words.split(|word| word == ";") {
        let option = |name| options(command, name).next();
        let is_for_topic = option("--entity-type") == Some("topics");
        let name = option(if is_for_topic { "--entity-name" } else { "--topic" });
        let Some((name, added)) = name.zip(option("--add-config")) else { continue };
        if name.contains('$') {
            continue;
        }
        let config = settings::pairs(added);
        config.iter().for_each(|(key, value)| input.ledger.mark_used(key, value));
        let name = input.known.legal_name(name);
        settings::of_topic(&name, config, &mut input.known);
        has_altered = true;
    }
    has_altered
}

/// Declares a topic that a deployment creates, with its partition count and replication factor if given.
pub(super) fn declare(
    name: &str,
    (partitions, factor): (Option<&str>, Option<&str>),
    config: Vec<(String, String)>,
    input: &mut Input,
) {
    let known = &mut input.known;
    if is_placeholder(name) {
        known.left.unfilled.insert(name.to_owned());
        return;
    }
    let name = known.legal_name(name);
    let mut number = |what: &str, text: Option<&str>| {
        let text = text.filter(|text| !["", "-1"].contains(text))?;
        let number = text.parse::<u32>().ok().filter(|number| *number > 0);
        if number.is_none() {
            known.left.unfilled.insert(format!("{name}: {what}"));
        }
        number
    };
    let count = number("partitions", partitions);
    let factor = number("replicas", factor);
    config.iter().for_each(|(key, value)| input.ledger.mark_used(key, value));
    settings::of_topic(&name, config, known);
    let topic = known.topics.entry(name.clone()).or_default();
    topic.count = count.max(topic.count);
    topic.factor = factor.map(|factor| u16::try_from(factor).unwrap_or(u16::MAX)).or(topic.factor);
    input.declared.insert(name);
}
