//! `kraftscope drill`: prints questions about one rule, and their key.

use crate::decisions::json;
use crate::progress;
use kraftscope_core::mode::Mode;
use kraftscope_tutorials::drill::wording::{FigureNode, choice, figure, prompt, reason};
use kraftscope_tutorials::drill::{Drill, LEVELS, Question, Rule, Series};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;
use serde_json::{Value, json};

const MAX_COUNT: u32 = 1_000;

/// Prints questions in which you make one decision of a broker or a controller
///
/// Each question is a moment of a seeded run. The key follows the last question.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// vote, leader, high-watermark, isr, acknowledgement or truncation
    #[arg(long, value_parser = parse_rule)]
    rule: Rule,
    /// 1 needs only the first four lessons, and 3 covers the whole rule
    #[arg(long, value_name = "N", default_value_t = LEVELS, value_parser = parse_level, allow_negative_numbers = true)]
    level: u8,
    /// Selects the series of questions
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = parse_seed, allow_negative_numbers = true)]
    seed: u64,
    /// The number of questions, at most 1000
    #[arg(long, value_name = "N", default_value_t = 10, value_parser = parse_count, allow_negative_numbers = true)]
    count: u32,
    /// Prints one decision per line, as `run --decisions --json` does, with its question and its run
    #[arg(long)]
    json: bool,
}

fn parse_rule(name: &str) -> Result<Rule, String> {
    Rule::parse(name).ok_or_else(|| {
        format!("there is no such drill; choose one of: {}", Rule::ALL.map(Rule::name).join(", "))
    })
}

fn parse_level(text: &str) -> Result<u8, String> {
    match text.parse() {
        Ok(level @ 1..=LEVELS) => Ok(level),
        _ => Err(format!("expected a level from 1 to {LEVELS}")),
    }
}

fn parse_seed(text: &str) -> Result<u64, String> {
    text.parse().map_err(|_| format!("expected a whole number from 0 to {}", u64::MAX))
}

fn parse_count(text: &str) -> Result<u32, String> {
    match text.parse() {
        Ok(count @ 1..=MAX_COUNT) => Ok(count),
        _ => Err(format!("expected a number from 1 to {MAX_COUNT}; for more questions, use several seeds")),
    }
}

pub(crate) fn command(options: &Options) -> Result<(), String> {
    let drill = Drill { rule: options.rule, level: options.level };
    let mut series = Series::new(options.seed);
    let mut key = Vec::new();
    for index in progress::track("generating questions", 0..options.count) {
        let question = series.question(drill, index)?;
        let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &question.topics };
        if options.json {
            outln!("{}", to_json(&words, &question));
            continue;
        }
        let number = index + 1;
        outln!("{number}. {}\n", lines(&words, &question).join("\n   "));
        let reason = reason(&words, &question);
        key.push(format!("{number}. {}. {reason}", choice(&words, &question.situation, question.key)));
    }
    if !options.json {
        outln!("Key\n{}", key.join("\n"));
    }
    Ok(())
}

fn lines(words: &Words<'_>, question: &Question) -> Vec<String> {
    let Question { situation, level, .. } = question;
    let prompt = prompt(words, situation);
    let figure = figure(words, situation, *level);
    let mut lines = vec![format!("{}. {}", prompt.title, prompt.context)];
    lines.extend(figure.others.iter().chain([&figure.own]).flat_map(node_lines));
    lines.extend(figure.marks.iter().map(|mark| format!("  {}", mark.text)));
    lines.extend(figure.messages.iter().map(|message| format!("{}: {}", message.heading, message.text)));
    lines.push(prompt.question);
    if !matches!(situation.rule(), Rule::HighWatermark | Rule::Truncation) {
        lines.extend(
            situation.choices().into_iter().map(|option| format!("[ ] {}", choice(words, situation, option))),
        );
    }
    lines
}

fn node_lines(node: &FigureNode) -> Vec<String> {
    let tags: Vec<&str> = node.tags.iter().map(|tag| tag.text.as_str()).collect();
    let mut lines = vec![format!("{}: {}", node.name, tags.join(", "))];
    lines.extend(node.facts.iter().map(|fact| format!("  {fact}")));
    let epochs: Option<Vec<String>> = node
        .log
        .iter()
        .flatten()
        .map(|record| Some(format!("{}:e{}", record.offset, record.epoch?)))
        .collect();
    if let Some(epochs @ [_, ..]) = epochs.as_deref() {
        lines.push(format!("  Records (offset:epoch): {}", epochs.join(" ")));
    }
    lines
}

fn to_json(words: &Words<'_>, question: &Question) -> Value {
    let situation = &question.situation;
    let misconceptions = situation
        .misconceptions()
        .into_iter()
        .map(|(misconception, answer)| (misconception.name(), json!(answer)));
    let mut object = json::decision(words, &question.decision);
    object["level"] = json!(question.level);
    object["question"] = json!(lines(words, question).join("\n"));
    object["choices"] = json!(situation.choices());
    object["answer"] = json!(question.key);
    object["misconceptions"] = misconceptions.collect();
    object["run"] = json!(question.run);
    object
}
