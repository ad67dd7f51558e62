//! Extracts options and topic creation from command lines. Nothing is run or expanded.

use super::Input;
use super::server::host;
use super::settings::{self, is_placeholder};
use crate::remark;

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

/// The values of an option, written as `--name value` or `--name=value`.
pub(super) fn options<'a>(words: &'a [String], name: &'a str) -> impl Iterator<Item = &'a str> {
    words.iter().enumerate().filter_map(move |(at, word)| match word.strip_prefix(name)? {
        "" => words.get(at + 1).map(String::as_str),
        rest => rest.strip_prefix('='),
    })
}

/// Declares the topics that the script of a service creates with `kafka-topics --create`.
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
    has_created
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
